#include <cstdint>
#include <string_view>

#include "exporters/sentinelctl/live/snapshot.h"
#include "exporters/sentinelctl/netrc.h"
#include "exporters/sentinelctl/reports/alerts.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  (void)ReadReportJson(text);
  (void)sentinelctl::ParseQueryResult(text);
  (void)sentinelctl::FindLogin(text, "localhost");
  const std::vector<sentinelctl::Series> found(3, {{{"scope", "orders"}}, {{1, 2}}});
  const sentinelctl::Alert alert{.name = "Any", .priority = "P1", .subject = "orders", .labels = found[0].labels};
  (void)sentinelctl::SummaryOf(alert, text, 1, [&](const std::string&) { return found; });
  return 0;
}
