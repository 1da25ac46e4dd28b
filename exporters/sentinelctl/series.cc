#include "exporters/sentinelctl/series.h"

#include <cmath>
#include <cstdlib>
#include <set>

#include "common/json.h"
#include "common/text/known_secrets.h"
#include "common/verdict/words.h"

namespace sentinelctl {
namespace {

// A sample is [time, "value"]. Values that are not finite are skipped.
void AddSample(JsonView sample, Series& series) {
  const auto pair = sample.Items();
  if (pair.size() != 2 || !pair[0].Number()) return;
  const std::string text(pair[1].String().value_or(""));
  char* end = nullptr;
  const double value = std::strtod(text.c_str(), &end);
  if (!text.empty() && *end == '\0' && std::isfinite(value)) series.values.emplace_back(*pair[0].Number(), value);
}

// Warnings that begin with "PromQL" concern the query, not the data.
std::string PartialReason(JsonView response) {
  constexpr std::size_t kMaxWarningBytes = 1000;
  for (JsonView warning : response["warnings"].Items())
    if (const std::string text = OneLine(warning.String().value_or("")); !text.empty() && !text.starts_with("PromQL"))
      return ServerMessage(text, kMaxWarningBytes);
  return response["isPartial"].Bool() == true ? "a storage node did not respond" : "";
}

// Prometheus renames these labels of the exporters if the target has them, too. TargetLabels() ignores the target's.
void RestoreDetailLabels(Labels& labels) {
  for (const std::string name : {"kind", "phase"})
    if (auto renamed = labels.extract("exported_" + name)) labels[name] = renamed.mapped();
}

std::vector<Series> RestoreServiceLabel(std::vector<Series> all) {
  std::vector<Series> restored;
  std::set<Labels> originals;
  for (Series series : all) {
    auto renamed = series.labels.extract("exported_service");
    if (renamed.empty()) continue;
    series.labels["service"] = renamed.mapped();
    originals.insert(series.labels);
    restored.push_back(std::move(series));
  }
  for (Series& series : all)
    if (!series.labels.contains("exported_service") && !originals.contains(series.labels))
      restored.push_back(std::move(series));
  return restored;
}

}  // namespace

absl::StatusOr<QueryResult> ParseQueryResult(std::string_view text) {
  const auto json = Json::Parse(text);
  if (!json.ok()) return absl::DataLossError("the response is not JSON, so this is not a Prometheus API");
  const absl::Status malformed = absl::DataLossError("the response is not a query result");
  const JsonView data = json->view()["data"];
  if (!data["result"].IsArray()) return malformed;
  std::vector<Series> all;
  if (data["resultType"].String() == "scalar") {
    AddSample(data["result"], all.emplace_back());
    if (all[0].values.empty()) return malformed;
  }
  for (JsonView item : data["result"].Items()) {
    Series series;
    for (auto& [name, value] : item["metric"].Members())
      series.labels[std::string(name)] = OneLine(value.String().value_or(""));
    RestoreDetailLabels(series.labels);
    AddSample(item["value"], series);
    for (JsonView sample : item["values"].Items()) AddSample(sample, series);
    if (!series.values.empty()) all.push_back(std::move(series));
  }
  return QueryResult{RestoreServiceLabel(std::move(all)), PartialReason(json->view())};
}

Labels TargetLabels(const Series& series) {
  Labels labels = series.labels;
  for (const char* own : {"__name__", "service", "scope", "pg_cluster", "master_name", "from", "to", "kind", "phase",
                          "seq", "by", "gone", "after", "is"})
    labels.erase(own);
  if (labels.erase("fingerprint") > 0) {
    for (const char* own : {"pihole", "route", "target_site", "check"}) labels.erase(own);
    std::erase_if(labels, [](const auto& label) { return label.first.starts_with("check_"); });
  }
  return labels;
}

}  // namespace sentinelctl
