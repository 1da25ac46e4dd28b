#include "exporters/sentinelctl/reports/namesakes.h"

#include <set>

#include "absl/strings/str_format.h"

#include "exporters/sentinelctl/environment.h"

namespace sentinelctl {
namespace {

std::array<std::string, 3> ExporterAndScope(const Series& series) {
  return {series.Label("job"), series.Label("instance"), series.Label("scope")};
}

}  // namespace

Fingerprints::Fingerprints(const std::vector<Series>& all) {
  for (const Series& series : all)
    if (IsTargetInfo(series)) by_exporter_and_scope_[ExporterAndScope(series)] = series.Label("fingerprint");
}

std::string Fingerprints::Of(const Series& series) const {
  if (series.Label("service") == "site") return "";  // ServiceNameConflict pages for two public names.
  const auto found = by_exporter_and_scope_.find(ExporterAndScope(series));
  return found == by_exporter_and_scope_.end() ? "" : found->second;
}

void DropOverruled(const std::vector<Series>& all, std::vector<Outage>& reports) {
  const Fingerprints fingerprints(all);
  std::set<std::array<std::string, 3>> up;
  for (const Series& series : all)
    if (series.Label("__name__") == "ha_service_up" && series.last() == 1)
      up.insert({series.Label("service"), series.Label("scope"), fingerprints.Of(series)});
  std::erase_if(reports, [&](auto& report) { return up.contains({report.service, report.scope, report.fingerprint}); });
}

std::string OfSameTarget(const std::string& query, const Outage& outage, double seconds) {
  if (outage.fingerprint.empty()) return query;
  return absl::StrFormat("((%s) and on (job, instance) last_over_time(%s_target_info{%s}[%.0fs]))", query,
                         outage.service.starts_with("dns") ? "pihole" : "site",
                         Matchers({{"scope", outage.scope}, {"fingerprint", outage.fingerprint}}), seconds);
}

}  // namespace sentinelctl
