// The lists of what is blocked.
#include <algorithm>
#include <map>
#include <tuple>

#include "common/metric_table.h"
#include "exporters/pihole/page/show_details.h"

namespace {

const Metric kUp("pihole_gravity_up", Type::kGauge,
                 "Whether FTL can read its database of blocklists. If not, nothing is blocked.",
                 "pihole");
const MetricTable<QuerySummary, 1> kGravity({"pihole"}, {
    {"pihole_gravity_domains", Type::kGauge, "Names on the blocklists.", &QuerySummary::gravity_domains},
    {"pihole_gravity_last_update_timestamp_seconds", Type::kGauge,
     "When the blocklists were last updated as a whole. To see whether they are in effect, use ha_service_up.",
     &QuerySummary::gravity_update_unix},
});
const Metric kLists("pihole_lists", Type::kGauge,
                    "Lists by the result of their last download: unknown, updated, unchanged, "
                    "failed_cached (the old copy is used), failed_empty.",
                    "pihole", "type", "enabled", "status");
const Metric kOldest("pihole_lists_oldest_update_timestamp_seconds", Type::kGauge,
                     "When the enabled list with the oldest data was last updated.", "pihole");
const Metric kRules("pihole_domain_rules", Type::kGauge, "Rules for single names and patterns.",
                    "pihole", "type", "kind", "enabled");

void ShowLists(const std::string& pihole, const std::vector<ListAnswer>& lists, Samples& out) {
  std::map<std::tuple<std::string, bool, std::string>, double> counts;
  std::optional<double> oldest;
  for (auto& list : lists) {
    ++counts[{list.type, list.enabled, list.status}];
    if (list.enabled && list.update_unix)
      oldest = std::min(oldest.value_or(*list.update_unix), *list.update_unix);
  }
  for (auto& [key, n] : counts) {
    auto& [type, enabled, status] = key;
    out.Add(kLists, {pihole, type, enabled ? "true" : "false", status}, n);
  }
  if (oldest) out.Add(kOldest, {pihole}, *oldest);
}

void ShowFtl(const std::string& pihole, const FtlAnswer& ftl, Samples& out) {
  for (auto& rules : ftl.rules) {
    out.Add(kRules, {pihole, rules.type, rules.kind, "true"}, rules.enabled);
    if (rules.disabled) out.Add(kRules, {pihole, rules.type, rules.kind, "false"}, *rules.disabled);
  }
}

}  // namespace

void ShowGravity(const std::string& pihole, const ApiSnapshot& api, const Now& now, Samples& out) {
  auto* summary = api.summary.Fresh(now.at);
  auto* ftl = api.ftl.Fresh(now.at);
  if (ftl) ShowFtl(pihole, *ftl, out);
  if (auto* lists = api.lists.Fresh(now.at)) ShowLists(pihole, *lists, out);
  const bool failed = (summary && summary->gravity_failed) || (ftl && ftl->gravity_failed);
  // Without its table the count of the last time stays, and who asks for the lists gets an error.
  auto lists = api.paths.find("/api/lists");
  const bool* listed = lists == api.paths.end() ? nullptr : lists->second.Fresh(now.at);
  if (failed || (summary && summary->gravity_domains && (listed == nullptr || *listed))) out.Add(kUp, {pihole}, !failed);
  if (summary) kGravity.Add(out, {pihole}, *summary);
}
