// Words an alert for a report. Prometheus does not store the text of a notification, so the report takes the plain
// beginning of the rule's summary, and adds the alert's labels and the series that explain it.
#include <algorithm>
#include <cmath>
#include <set>

#include "absl/strings/str_format.h"

#include "common/text/strings.h"
#include "common/verdict/words.h"
#include "exporters/sentinelctl/environment.h"
#include "exporters/sentinelctl/reports/alerts.h"

namespace sentinelctl {
namespace {

constexpr std::size_t kMaxFindings = 20;

enum class ValueSign { kAny, kNegative, kZero, kPositive };

struct PlainSummary {
  std::string_view alert;  // The end of its name.
  std::string_view text;   // It follows the alert's subject.
  ValueSign sign = ValueSign::kAny;
  std::string_view kind = {};  // The alert's label of that name. Empty for any.
};

// For the summaries that have no plain beginning, or that say how long the fault had lasted when the alert began, which
// misleads in a later report. The first row that fits an alert applies.
constexpr PlainSummary kPlainSummaries[] = {
    {"BackupCopiesLate", "backups missing or different in {{$labels.place}}: {{$value}}"},
    {"BackupDrillObjective", "the last drill did not measure its RTO or RPO", ValueSign::kZero},
    {"BackupDrillObjective", "the last drill exceeded its RTO or RPO, with {{$value | humanizeDuration}}",
     ValueSign::kPositive},
    {"BackupDrillObjective", "the last drill exceeded its RTO or RPO, or did not measure them"},
    {"BackupDrillOverdue", "a successful drill is overdue"},
    {"BackupMissed", "the backup is overdue"},
    {"BackupNeverSucceeded", "no valid backup yet, the first is overdue"},
    {"BackupPlaceUnreadable", "cannot read {{$labels.place}}"},
    {"BackupWalGap", "segments missing from the WAL archive: {{$value}}"},
    {"NobodyLooking", "the state of the service is unknown"},
    {"PiholeApiDead", "DNS is up, but its API fails"},
    {"PiholeBlockingOff", "blocking is off"},
    {"PiholeConfigDrift", "its {{$labels.settings}} differed from another Pi-hole's"},
    {"PiholeListFailing", "lists that cannot be downloaded: {{$value}}"},
    {"PiholesDown", "Pi-holes do not resolve names"},
    {"PostgresArchiverFailing", "no WAL is archived"},
    {"PostgresClientsBlocked", "clients wait or fail"},
    {"PostgresDcsMemberDown", "unhealthy etcd members: {{$value}}"},
    {"PostgresDcsWithoutQuorum", "etcd has no quorum, or accepts no writes"},
    {"PostgresDetailsHidden", "a member responds, but the exporter cannot open a new session", ValueSign::kZero},
    {"PostgresDetailsHidden", "a member responds, but the exporter cannot read its statistics", ValueSign::kPositive},
    {"PostgresDetailsHidden", "a member responds, but the exporter cannot read its statistics or open a new session"},
    {"PostgresFailover", "the leader crashed {{$value}} times within an hour", ValueSign::kAny, "in_place_recovery"},
    {"PostgresFailover", "{{$labels.to}} took over from {{$labels.from}} ({{$labels.kind}})"},
    {"PostgresFailoverPaused", "Patroni is paused"},
    {"PostgresNoFailoverCandidate", "no standby can be promoted"},
    {"PostgresNoLeader", "no writable member"},
    {"PostgresOldTransaction", "a transaction is open for too long"},
    {"PostgresReadRouteDown", "the read port does not lead to a standby"},
    {"PostgresSiteWithoutStandby", "no member on site {{$labels.target_site}} follows the leader"},
    {"PostgresSlotRetention", "slot {{$labels.slot}} is lost", ValueSign::kZero},
    {"PostgresSlotRetention", "slot {{$labels.slot}} holds back {{$value | humanize1024}}B of WAL",
     ValueSign::kPositive},
    {"PostgresSlotRetention", "slot {{$labels.slot}} holds back WAL, or is lost"},
    {"PostgresSplitBrain", "two members accepted writes at the same time"},
    {"PostgresStandbyMissing", "missing members: {{$value}}"},
    {"PostgresTargetSilent", "{{$labels.target}}: no exporter can check {{$labels.collector}}"},
    {"PostgresTimelineWentBack", "an older timeline became the leader again"},
    {"PostgresWriteRouteDown", "clients cannot reach the leader"},
    {"PostgresWriteRouteReadOnly", "the write port leads to a read-only member"},
    {"RedisCanaryFailing", "the master looks healthy, but test writes fail"},
    {"RedisClientsNearLimit", "{{$value | humanizePercentage}} of the allowed clients are connected"},
    {"RedisFailover", "{{$labels.node}} restarted {{$value}} times within an hour", ValueSign::kAny, "restart"},
    {"RedisFailover", "{{$labels.to}} took over from {{$labels.from}} ({{$labels.kind}})"},
    {"RedisFailoverAborted", "the Sentinels aborted a failover"},
    {"RedisFailoverNotPossible", "the Sentinels cannot fail over"},
    {"RedisGhostSentinel", "Sentinels that are gone, but still listed: {{$value}}"},
    {"RedisNoMaster", "no writable master, or new clients fail"},
    {"RedisReplicaListWrong", "{{$labels.kind}} replicas: {{$value}}"},
    {"RedisReplicaMissing", "missing replicas: {{$value}}"},
    {"RedisSentinelMissing", "missing Sentinels: {{$value}}"},
    {"RedisSplitBrain", "two masters accepted writes at the same time"},
    {"RedisWriteRouteDown", "clients cannot reach the master"},
    {"RedisWritesLost", "lost writes: at least {{$value}}"},
    {"ReloadFailed", "{{$labels.instance}}: the exporter has internal errors", ValueSign::kNegative},
    {"ReloadFailed", "{{$labels.instance}}: the exporter rejected its new configuration", ValueSign::kZero},
    {"ReloadFailed", "{{$labels.instance}}: the exporter drops samples that exceed its limit", ValueSign::kPositive},
    {"ReloadFailed", "{{$labels.instance}}: the exporter rejected its configuration, has errors or drops samples"},
    {"ServerCertificateExpiring", "{{$labels.tls_server}}: its TLS certificate has expired", ValueSign::kNegative},
    {"ServerCertificateExpiring",
     "{{$labels.tls_server}}: its TLS certificate expires in {{$value | humanizeDuration}}", ValueSign::kPositive},
    {"ServerCertificateExpiring", "{{$labels.tls_server}}: its TLS certificate expires soon, or has expired"},
    {"SiteCertificateExpiring", "a certificate has expired", ValueSign::kNegative},
    {"SiteCertificateExpiring", "a certificate expires in {{$value | humanizeDuration}}", ValueSign::kPositive},
    {"SiteCertificateExpiring", "a certificate expires soon, or has expired"},
    {"SiteCheckDown", "{{$labels.check}} fails"},
    {"SiteCheckFailsOften", "at least {{$value | humanizePercentage}} of the attempts of {{$labels.check}} fail"},
    {"SiteCheckUnknown", "the result of check {{$labels.check}} is unknown"},
    {"SiteDependencyDown", "{{$labels.check}} fails"},
    {"SiteDown", "the site is down"},
    {"SiteMetricsStale", "{{$labels.site}}: no metrics arrive"},
    {"SiteResolverDown", "this resolver is down, and others serve their clients"},
    {"SiteUnreachable", "No client reaches the public service"},
    {"SitesDisagreeOnLeader", "{{$value}} {{$labels.service}} leaders accept writes"},
    {"SitesDown", "No site serves the public name"},
    {"Weakened", "would no longer survive a single failure"}};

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

// The labels that narrow down an alert's subject, or select among the sentences of its summary.
constexpr const char* kDetailLabels[] = {"member",    "node", "sentinel", "target_site", "dependency", "path",
                                         "reference", "kind", "reason",   "from",        "to"};

std::string ValueText(double value, std::string_view action) {
  if (action.ends_with("humanizeDuration")) return RoundedInWords(value);
  if (action.ends_with("humanizePercentage")) return absl::StrFormat("%.4g%%", 100 * value);
  if (action.ends_with("humanize1024")) {
    std::string size = BytesInWords(value);
    size.pop_back();  // The summary supplies the "B".
    return size;
  }
  return value == std::round(value) ? absl::StrFormat("%.15g", value) : absl::StrFormat("%.4g", value);
}

// Replaces {{$labels.NAME}} and {{$value}}, and ends at any other action. Adds the labels that it used to `shown`.
std::string Filled(std::string_view form, const Labels& labels, std::optional<double> value, LabelNames& shown) {
  constexpr std::string_view kLabel = "$labels.";
  std::string text;
  while (true) {
    const std::size_t begin = form.find("{{");
    const std::size_t end = form.find("}}", begin);
    text += form.substr(0, begin);
    if (end == form.npos) return text;
    const std::string_view action = Trim(form.substr(begin + 2, end - begin - 2), " -");
    form.remove_prefix(end + 2);
    if (action.starts_with(kLabel)) {
      const std::string name(action.substr(kLabel.size(), action.find_first_of(" |") - kLabel.size()));
      text += LabelOf(labels, name);
      shown.insert(name);
    } else if (action.starts_with("$value")) {
      text += value ? ValueText(*value, action) : "...";
    } else {
      return text;
    }
  }
}

// Exporters report this site if the configuration has none, or a check belongs to none.
bool IsUnnamedSite(const std::string& site) { return site == "local" || site == "none"; }

bool Fits(const PlainSummary& row, const Alert& alert, std::optional<double> value) {
  ValueSign sign = ValueSign::kAny;
  if (value == 0) sign = ValueSign::kZero;
  if (value && *value != 0) sign = *value < 0 ? ValueSign::kNegative : ValueSign::kPositive;
  return alert.name.ends_with(row.alert) && (row.sign == ValueSign::kAny || row.sign == sign) &&
         (row.kind.empty() || row.kind == LabelOf(alert.labels, "kind"));
}

// Whether the summary has only labels and a value that is no duration. An operator's own wording usually does.
bool CanBeQuoted(std::string_view summary) {
  for (std::size_t at = summary.find("{{"); at != summary.npos; at = summary.find("{{", at + 2)) {
    const std::string_view action = Trim(summary.substr(at + 2), " -");
    if (!action.starts_with("$labels.") && !action.starts_with("$value")) return false;
  }
  return !summary.empty() && summary.find("humanizeDuration") == summary.npos;
}

std::string Headline(const Alert& alert, std::string_view summary, std::optional<double> value) {
  const auto applies = [&](const PlainSummary& row) { return Fits(row, alert, value); };
  const auto plain = std::find_if(std::begin(kPlainSummaries), std::end(kPlainSummaries), applies);
  LabelNames shown;
  std::string text;
  if (plain == std::end(kPlainSummaries) || CanBeQuoted(summary)) {
    text = Trim(Filled(summary, alert.labels, value, shown));
  } else {
    const bool has_subject = !alert.subject.empty() && !IsUnnamedSite(alert.subject);
    text = (has_subject ? alert.subject + ": " : "") + Filled(plain->text, alert.labels, value, shown);
  }
  if (text.empty()) return "";
  std::vector<std::string> details;
  for (const char* name : kDetailLabels) {
    const std::string detail = LabelOf(alert.labels, name);
    const bool is_new = !shown.contains(name) && detail != alert.subject;
    if (is_new && !detail.empty() && !IsUnnamedSite(detail)) details.push_back(name + ("=" + detail));
  }
  return details.empty() ? text : text + " (" + Join(details, ", ") + ")";
}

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

std::vector<std::string> Findings(const Alert& alert, std::string_view summary, const QueryAt& query) {
  std::vector<std::string> findings;
  for (const auto& [selector, form] : kFindings) {
    if (summary.find(selector.substr(0, selector.find('{'))) == summary.npos) continue;
    std::set<std::string> texts;  // Several exporters report the same.
    for (const Series& series : query(std::string(selector))) {
      if (!Explains(series, alert)) continue;
      const std::string about = series.Label("who").empty() ? SubjectIn(series.labels) : series.Label("who");
      const bool is_named = !about.empty() && about != alert.subject;
      LabelNames shown;
      texts.insert((is_named ? about + ": " : "") + Filled(form, series.labels, series.last(), shown));
    }
    findings.insert(findings.end(), texts.begin(), texts.end());
  }
  findings.resize(std::min(findings.size(), kMaxFindings));
  return findings;
}

}  // namespace

std::string SummaryOf(const Alert& alert, std::string_view summary, std::optional<double> value, const QueryAt& query) {
  const std::string headline = Headline(alert, summary, value);
  if (headline.empty()) return "";
  const std::vector<std::string> findings = Findings(alert, summary, query);
  return findings.empty() ? headline : headline + "; at that time: " + Join(findings, "; ");
}

}  // namespace sentinelctl
