#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <set>
#include <string>
#include <string_view>

#include "exporters/postgres-ha/eyes/haproxy_stats.h"
#include "exporters/postgres-ha/verdict/routes/haproxy_members.h"

namespace {

const std::set<std::string_view> kStates = {"",      "up",    "going_down", "down",    "going_up",
                                            "maint", "drain", "nolb",       "no_check"};

void Expect(bool holds) {
  if (!holds) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view csv(reinterpret_cast<const char*>(data), size);
  auto servers = ParseHaproxyStats(csv);
  if (!servers.ok()) {
    Expect(absl::IsDataLoss(servers.status()) && servers.status().message().size() < 200);
    return 0;
  }
  // An unreadable value in one of these columns makes an open server unknown. Quotes may occur within a column's name.
  std::string unquoted(csv);
  std::erase(unquoted, '"');
  const bool may_be_unknown = unquoted.find("weight") != unquoted.npos || unquoted.find("bck") != unquoted.npos;
  std::set<std::pair<std::string, std::string>> names;
  for (auto& s : *servers) {
    Expect(names.insert({s.proxy, s.server}).second);  // a series twice would cost the whole page
    Expect(!s.proxy.empty() && s.proxy.size() <= 128);
    std::string_view state = HaproxyStateOf(s.status);
    Expect(kStates.count(state) == 1);
    const bool is_open = state == "up" || state == "going_down" || state == "no_check";
    if (s.spare)
      Expect(s.up.IsNo());
    else if (state.empty())
      Expect(s.up.IsUnknown());
    else if (is_open)
      Expect(!s.weightless && (s.up.IsYes() || (s.up.IsUnknown() && may_be_unknown)));
    else
      Expect(s.up.IsNo());
    Expect(s.last_change_seconds.value_or(0) >= 0 && s.last_change_seconds.value_or(0) <= 1e9);
  }
  return 0;
}
