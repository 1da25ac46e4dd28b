#include "exporters/sentinelctl/ownership.h"

#include <algorithm>
#include <map>
#include <regex>

#include "absl/strings/str_format.h"

#include "common/pages/runbooks.h"
#include "common/text/json_writer.h"
#include "common/text/strings.h"

namespace sentinelctl {
namespace {

// More instances, as pods that are often replaced leave them, would make a URL too long for common proxies.
constexpr std::size_t kMaxListedInstances = 40;

// Every exporter has the first series. The others count only in a store that keeps a selection of series without it.
const std::vector<std::vector<std::string>> kExporterSigns = {
    {"sentinel_exporter_build_info"},
    {R"(ha_service_up{service=~"postgres|redis|dns|site",scope!=""})",
     R"(ha_service_up{exported_service=~"postgres|redis|dns|site",scope!=""})",
     R"(backup_deadline_timestamp_seconds{backup!=""})", R"(backup_drill_age_objective_seconds{drill!=""})",
     R"(backup_drill_restore_seconds{drill!=""})"}};

// These alerts no longer exist, but Prometheus may have recorded them.
const std::set<std::string> kFormerAlerts = {"PiholeGravityCountDiffers", "PostgresRpoMissed",
                                             "PostgresTimelineWentBack",  "RedisCanaryLostWrites",
                                             "RedisFailoverNotTested",    "RedisRpoMissed"};

// Returns a quoted regular expression that matches exactly these values.
std::string AnyOf(const std::set<std::string>& values) {
  std::vector<std::string> patterns;
  for (const std::string& value : values) {
    std::string& pattern = patterns.emplace_back();
    for (const char c : value) {
      if (std::string_view(R"(\.+*?()|[]{}^$)").find(c) != std::string_view::npos) pattern += '\\';
      pattern += c;
    }
  }
  return JsonQuote(Join(patterns, "|"));
}

// An alert's name begins with what it watches. Those on all exporters take the component of each.
bool FitsComponent(const std::string& name, const std::string& component) {
  const std::map<std::string, std::string> prefixes = {{"postgres", "Postgres"}, {"redis", "Redis"}, {"dns", "Pihole"},
                                                       {"backup", "Backup"},     {"site", "Site"},   {"node", "Node"}};
  const auto begins_name = [&](const auto& entry) { return name.starts_with(entry.second); };
  const auto own = std::find_if(prefixes.begin(), prefixes.end(), begins_name);
  return own == prefixes.end() ? prefixes.contains(component) : own->first == component;
}

// These alerts concern node_exporter's targets, or an exporter that may never have responded.
bool MayNameAnyJob(const std::string& name) { return name.starts_with("Node") || name.find("Exporter") != name.npos; }

}  // namespace

absl::Status OwnTargets::Discover(const Query& query, const std::string& window) {
  for (const std::vector<std::string>& signs : kExporterSigns) {
    std::vector<std::string> recent;
    for (const std::string& sign : signs) recent.push_back(absl::StrFormat("last_over_time(%s[%s])", sign, window));
    const auto targets = query("count by (job, instance) (" + Join(recent, " or ") + ")");
    if (!targets.ok()) return targets.status();
    for (const Series& target : *targets) {
      jobs_.insert(target.Label("job"));
      instances_.insert(target.Label("instance"));
    }
    if (!jobs_.empty()) break;
  }
  return absl::OkStatus();
}

std::string OwnTargets::Matchers() const {
  if (jobs_.empty()) return "";
  return "job=~" + AnyOf(jobs_) + (instances_.size() > kMaxListedInstances ? "" : ",instance=~" + AnyOf(instances_));
}

bool OwnTargets::IsOwnAlert(const Labels& labels) const {
  const std::string name = LabelOf(labels, "alertname");
  if (Runbook(name).empty() && !kFormerAlerts.contains(name)) return false;
  if (!labels.contains("job") || jobs_.empty() || MayNameAnyJob(name)) return HasSuiteLabels(name, labels);
  if (!jobs_.contains(labels.at("job"))) return false;
  // A user's own rule on the suite's series names an exporter too, so the target decides only if the labels do not.
  if (labels.contains("severity")) return HasSuiteLabels(name, labels);
  if (labels.contains("component") && !FitsComponent(name, labels.at("component"))) return false;
  return instances_.contains(LabelOf(labels, "instance"));
}

bool HasSuiteLabels(const std::string& name, const Labels& labels) {
  const std::set<std::string> priorities = {"P0", "P1", "P2", "P3", "none"};
  const std::set<std::string> severities = {"critical", "warning", "info", "none"};
  return priorities.contains(LabelOf(labels, "priority")) && severities.contains(LabelOf(labels, "severity")) &&
         FitsComponent(name, LabelOf(labels, "component"));
}

std::vector<std::string> SuiteAlertsMatching(const std::string& pattern) {
  const std::regex expression(pattern);
  std::vector<std::string> names;
  for (const std::string_view name : RunbookNames())
    if (std::regex_match(name.begin(), name.end(), expression)) names.emplace_back(name);
  return names;
}

}  // namespace sentinelctl
