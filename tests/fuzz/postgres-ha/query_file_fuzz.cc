#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "exporters/postgres-ha/probe/custom_series.h"
#include "exporters/postgres-ha/query_file.h"

// Each query's own text stands in for the fields of its result, in every type that is converted.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const QueryFile file = ParseQueryFile("queries.yml", {reinterpret_cast<const char*>(data), size});
  for (const std::string& error : file.errors)
    if (!error.starts_with("queries.yml:")) std::abort();
  for (const CustomQuery& query : file.queries) {
    for (const unsigned type : {16u, 25u, 701u, 1082u, 1114u, 1184u}) {
      Rows result;
      for (const auto& [name, column] : query.columns) result.columns.push_back(name);
      result.types.resize(result.columns.size(), type);
      result.rows = {Row(result.columns.size(), query.text), Row(result.columns.size())};
      const CustomSeries series(query, result);
      ProbePage page;
      AddStatistics(series.query(), series.rows(), "db:5432", page).IgnoreError();
      page.Render();
    }
  }
  return 0;
}
