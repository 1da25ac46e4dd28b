#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <set>
#include <string>
#include <string_view>

#include "common/json.h"
#include "common/text/strings.h"
#include "common/utf8.h"
#include "exporters/redis-sentinel/probe/standard_series.h"

// Whatever INFO contains, each line of the page is a comment or a distinct redis_* series with a finite value.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  ProbePage out;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  AddInfoSeries(text, 1e9, out);
  AddClusterSeries(text, out);
  if (MonitoredMastersIn(text).size() > size) std::abort();
  const std::string page = out.Render();
  if (!IsUtf8(page)) std::abort();
  std::set<std::string_view> series;
  for (std::string_view line : SplitWords(page, "\n")) {
    if (line.starts_with("# ")) continue;
    const std::size_t value = line.rfind(' ');
    const bool is_number = value != line.npos && line.find_first_not_of("0123456789+-.e", value + 1) == line.npos;
    if (!line.starts_with("redis_") || !is_number || !series.insert(line.substr(0, value)).second) std::abort();
  }
  return 0;
}
