// The causes and other facts that the exporters reported when an alert began to fire.
#include <algorithm>
#include <set>

#include "exporters/sentinelctl/reports/alerts.h"
#include "exporters/sentinelctl/reports/placeholders.h"

namespace sentinelctl {
namespace {

constexpr std::size_t kMaxFindings = 20;

// Series that explain an alert, with a text for each sample. They are read if the rule's summary names their metric.
constexpr std::pair<std::string_view, std::string_view> kFindings[] = {
    {"ha_cause_info{}", "{{$labels.is}}"},
    {"backup_last_run_exit_code{} > 0", "exit status {{$value}}"},
    {"backup_newest_file_state{} == 1", "the newest file is {{$labels.state}}"},
    {"backup_place_state{} == 1", "{{$labels.state}}"},
    {"global:working_leader:fresh{}", "{{$labels.holder}} accepts writes"},
    {"pihole:not_resolving{}", "does not resolve names"},
    {"pihole:route_down{}", "no name resolves at {{$labels.route}}, which clients use"},
    {"pihole_api_state{} == 1", "{{$labels.state}}"},
    {"pihole_state{} == 1", "{{$labels.state}}"},
    {"postgres:loss_if_promoted_seconds{}", "promoting {{$labels.member}} loses about {{$value | humanizeDuration}}"},
    {"postgres:lost_seconds:missed{}", "{{$value | humanizeDuration}} of writes, more than the objective allows"},
    {"postgres:new_weakness:fresh{}", "it depends on {{$labels.gone}}"},
    {"postgres_ha_etcd_alarms{} > 0", "etcd has raised an alarm"},
    {"postgres_ha_lock_blocker_pid{} > 0",
     "pid {{$value}} of {{$labels.application}}, {{$labels.state}}, holds a lock"},
    {"redis:failover_blocked:fresh{}", "{{$labels.reason}}"},
    {"redis:lost_seconds:missed{}", "{{$value | humanizeDuration}} of writes, more than the objective allows"},
    {"redis:new_weakness:fresh{}", "it depends on {{$labels.gone}}"},
    {"site:active:fresh{}", "users are sent there"},
    {"site:paging_check_unknown{}", "{{$labels.check}}: {{$labels.is}}"},
    {"site_certificate_warning_timestamp_seconds{} < time()", "check {{$labels.check}}"},
    {"site_check_cause_info{}", "{{$labels.check}}: {{$labels.is}}"}};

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

}  // namespace

std::vector<std::string> FindingsOf(const Alert& alert, std::string_view summary, const QueryAt& query) {
  std::vector<std::string> findings;
  for (const auto& [selector, form] : kFindings) {
    if (summary.find(selector.substr(0, selector.find('{'))) == summary.npos) continue;
    std::set<std::string> texts;  // Several exporters report the same.
    for (const Series& series : query(std::string(selector))) {
      if (!Explains(series, alert)) continue;
      const std::string about = series.Label("who").empty() ? SubjectIn(series.labels) : series.Label("who");
      const bool is_named = !about.empty() && about != alert.subject;
      texts.insert((is_named ? about + ": " : "") + FillPlaceholders(form, series.labels, series.last()).text);
    }
    findings.insert(findings.end(), texts.begin(), texts.end());
  }
  findings.resize(std::min(findings.size(), kMaxFindings));
  return findings;
}

}  // namespace sentinelctl
