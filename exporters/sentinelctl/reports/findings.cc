// The causes and other facts that the exporters reported when an alert began to fire.
#include <algorithm>
#include <set>

#include "common/text/json_writer.h"
#include "exporters/sentinelctl/reports/alerts.h"

namespace sentinelctl {
namespace {

constexpr std::size_t kMaxFindings = 20;

struct Finding {
  std::string_view query;
  std::string_view text;              // For each sample.
  std::set<std::string_view> alerts;  // Those that it explains.
};

// Facts other than causes.
const Finding kFindings[] = {
    {"backup_newest_file_state{} == 1", "the newest file is {{$labels.state}}", {"BackupFailed"}},
    {"backup_place_state{} == 1", "{{$labels.state}}", {"BackupPlaceUnreadable"}},
    {"ha_active{} == 1 and ignoring (holder) ha_service_up{} == 1",
     "{{$labels.holder}} accepts writes",
     {"SitesDisagreeOnLeader"}},
    {"pihole:not_resolving{}", "does not resolve names", {"PiholesDown"}},
    {"pihole:route_down{}", "no name resolves at {{$labels.route}}, which clients use", {"PiholesDown"}},
    {"pihole_api_state{} == 1", "{{$labels.state}}", {"PiholeApiDenied"}},
    {"pihole_state{} == 1", "{{$labels.state}}", {"PiholeDown"}},
    {"postgres:lost_seconds:missed{}",
     "{{$value | humanizeDuration}} of writes, more than the objective allows",
     {"PostgresDataLost"}},
    {"postgres:new_weakness:fresh{}", "it depends on {{$labels.gone}}", {"PostgresWeakened"}},
    {"postgres_ha_lock_blocker_pid{} > 0",
     "pid {{$value}} of {{$labels.application}}, {{$labels.state}}, holds a lock",
     {"PostgresClientsBlocked", "PostgresNoLeader", "PostgresOldTransaction"}},
    {"redis:failover_blocked:fresh{}", "{{$labels.reason}}", {"RedisFailoverNotPossible"}},
    {"redis:lost_seconds:missed{}",
     "{{$value | humanizeDuration}} of writes, more than the objective allows",
     {"RedisWritesLost"}},
    {"redis:new_weakness:fresh{}", "it depends on {{$labels.gone}}", {"RedisWeakened"}},
    {"site:active:fresh{}", "users are sent there", {"SiteDown"}},
    {R"(site:active:fresh{} and site:active_down:fresh{} unless on () ha_cause_info{cause="sent_to_standby"})",
     "users are sent there, but it is down",
     {"SiteUnreachable"}},
    {"site:paging_check_unknown{}", "{{$labels.check}}: {{$labels.is}}", {"SiteNobodyLooking"}},
    // Earlier releases did not record the first series.
    {"site:overdue_certificates{} or on (target_site, check) site_certificate_warning_timestamp_seconds{} < time()",
     "check {{$labels.check}}",
     {"SiteCertificateExpiring"}},
    {"site_check_cause_info{}",
     "{{$labels.check}}: {{$labels.is}}",
     {"SiteCheckDown", "SiteCheckFailsOften", "SiteCheckUnknown", "SiteDependencyDown", "SiteFailoverOverdue",
      "SiteSlow", "SiteStandbyNotReady"}},
};

// The series has the alert's subject, and agrees with it in the other labels, such as those of the environment.
bool Explains(const Series& series, const Alert& alert) {
  const std::string service = series.Label("service");
  const bool same_service = service.empty() || service == LabelOf(alert.labels, "service") ||
                            service.starts_with(LabelOf(alert.labels, "component"));
  const std::string subject = SubjectIn(series.labels);
  const bool same_subject = alert.subject.empty() || IsUnnamedSite(alert.subject) || subject == alert.subject ||
                            series.Label("who") == alert.subject;
  const auto agrees = [&](const auto& label) {
    const auto& [name, value] = label;
    const bool has_other_meaning = name == "__name__" || name == "site" || name == "service" || name == "scope";
    return has_other_meaning || !alert.labels.contains(name) || alert.labels.at(name) == value;
  };
  return same_service && same_subject && std::all_of(series.labels.begin(), series.labels.end(), agrees);
}

// Each cause names its alert, so only the rule's summary can tell whether an alert also quotes the causes of others.
std::string CausesQuery(const Alert& alert, std::string_view summary) {
  if (summary.find("ha_cause_info") != summary.npos) return "ha_cause_info{}";
  const bool takes_any_fault = alert.name.ends_with("NeedsAttention");
  const std::string matcher = takes_any_fault ? R"(cause_level!="note")" : "cause_alert=" + JsonQuote(alert.name);
  std::string query = "ha_cause_level_info{" + matcher + "}";
  // The causes of releases before 0.4.0 name no alert.
  if (summary.find("ha_cause_level_info") != summary.npos)
    query += " or (ha_cause_info{} unless on (job, instance) ha_cause_level_info{})";
  return query;
}

}  // namespace

std::vector<std::string> FindingsOf(const Alert& alert, std::string_view summary, const QueryAt& query) {
  std::vector<std::string> findings;
  const auto add = [&](const std::string& source, std::string_view text) {
    std::set<std::string> texts;  // Several exporters report the same.
    for (const Series& series : query(source)) {
      if (!Explains(series, alert)) continue;
      const std::string about = series.Label("who").empty() ? SubjectIn(series.labels) : series.Label("who");
      const bool is_named = !about.empty() && about != alert.subject;
      texts.insert((is_named ? about + ": " : "") + FillPlaceholders(text, series.labels, series.last()).text);
    }
    for (const std::string& known : findings) texts.erase(known);  // Two metrics have the causes of a check.
    findings.insert(findings.end(), texts.begin(), texts.end());
  };
  add(CausesQuery(alert, summary), "{{$labels.is}}");
  for (const Finding& finding : kFindings)
    if (finding.alerts.contains(alert.name)) add(std::string(finding.query), finding.text);
  if (const std::size_t count = findings.size(); count > kMaxFindings) {
    findings.resize(kMaxFindings);
    findings.push_back("and " + std::to_string(count - kMaxFindings) + " more");
  }
  return findings;
}

}  // namespace sentinelctl
