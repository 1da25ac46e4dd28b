// Words an alert for a report. Prometheus does not store the text of a notification, so the report takes the plain
// beginning of the rule's summary, and adds the alert's labels and the series that explain it.
#include <algorithm>
#include <span>

#include "common/text/strings.h"
#include "exporters/sentinelctl/reports/alerts.h"
#include "exporters/sentinelctl/reports/outages.h"
#include "exporters/sentinelctl/reports/placeholders.h"

namespace sentinelctl {
namespace {

enum class ValueSign { kAny, kNegative, kZero, kPositive };

struct PlainSummary {
  std::string_view alert;  // The end of its name.
  std::string_view text;   // It follows the alert's subject.
  ValueSign sign = ValueSign::kAny;
  std::string_view kind = {};  // The alert's label of that name. Empty for any.
};

// The value of these alerts is how long the fault had lasted when the alert began, or its share of "the last ten
// minutes". Both mislead in a later report.
constexpr PlainSummary kSummariesWithoutAge[] = {
    {"BackupDrillOverdue", "a successful drill is overdue"},
    {"BackupMissed", "the backup is overdue"},
    {"BackupNeverSucceeded", "no valid backup yet, the first is overdue"},
    {"NobodyLooking", "the state of the service is unknown"},
    {"OftenDown", "down repeatedly, at first for {{$value | humanizePercentage}} of the time", ValueSign::kPositive},
    {"OftenDown", "down repeatedly"},
    {"PiholeBlockingOff", "blocking is off"},
    {"PiholeConfigDrift", "its {{$labels.settings}} differed from another Pi-hole's"},
    {"PostgresArchiverFailing", "no WAL is archived"},
    {"PostgresClientsBlocked", "clients wait or fail"},
    {"PostgresNoLeader", "no writable member"},
    {"PostgresOldTransaction", "a transaction is open for too long"},
    {"PostgresReadRouteDown", "the read port does not lead to a standby"},
    {"PostgresSplitBrain", "two members accepted writes at the same time"},
    {"PostgresWriteRouteDown", "clients cannot reach the leader"},
    {"PostgresWriteRouteReadOnly", "the write port leads to a read-only member"},
    {"RedisCanaryFailing", "the master looks healthy, but test writes fail"},
    {"RedisNoMaster", "no writable master, or new clients fail"},
    {"RedisSplitBrain", "two masters accepted writes at the same time"},
    {"RedisWriteRouteDown", "clients cannot reach the master"},
    {"ServiceFailsOften", "fails repeatedly, at first for {{$value | humanizePercentage}} of the time",
     ValueSign::kPositive},
    {"ServiceFailsOften", "fails repeatedly"},
    {"SiteDown", "the site is down"},
    {"SiteLinkDown", "the link to this site is down, and the site still serves its users"},
    {"SiteMetricsStale", "{{$labels.site}}: no metrics arrive"}};

// For the summaries that have no plain beginning. The first row that fits an alert applies.
constexpr PlainSummary kPlainSummaries[] = {
    {"BackupCopiesLate", "backups missing or different in {{$labels.place}}: {{$value}}"},
    {"BackupDrillObjective", "the last drill did not measure its RTO or RPO", ValueSign::kZero},
    {"BackupDrillObjective", "the last drill exceeded its RTO or RPO, with {{$value | humanizeDuration}}",
     ValueSign::kPositive},
    {"BackupDrillObjective", "the last drill exceeded its RTO or RPO, or did not measure them"},
    {"BackupPlaceUnreadable", "cannot read {{$labels.place}}"},
    {"BackupWalGap", "segments missing from the WAL archive: {{$value}}"},
    {"MonthBudgetBurning", "this month's remaining downtime budget of {{$value | humanizeDuration}} will not last"},
    {"NeedsAttention", "needs attention"},
    {"PiholeApiDead", "DNS is up, but its API fails"},
    {"PiholeListFailing", "lists that cannot be downloaded: {{$value}}"},
    {"PiholesDown", "names do not resolve"},
    {"PostgresDataLost", "at least {{$value | humanize1024}}B of WAL was lost", ValueSign::kPositive},
    {"PostgresDataLost", "data is missing"},
    {"PostgresDcsMemberDown", "unhealthy etcd members: {{$value}}"},
    {"PostgresDcsWithoutQuorum", "etcd has no quorum, or accepts no writes"},
    {"PostgresDetailsHidden", "a member responds, but the exporter cannot open a new session", ValueSign::kZero},
    {"PostgresDetailsHidden", "a member responds, but the exporter cannot read its statistics", ValueSign::kPositive},
    {"PostgresDetailsHidden", "a member responds, but the exporter cannot read its statistics or open a new session"},
    {"PostgresFailover", "the leader crashed {{$value}} times within an hour", ValueSign::kAny, "in_place_recovery"},
    {"PostgresFailover", "{{$labels.to}} took over from {{$labels.from}} ({{$labels.kind}})"},
    {"PostgresFailoverPaused", "Patroni is paused"},
    {"PostgresNoFailoverCandidate", "no standby can be promoted"},
    {"PostgresPromoteByHand", "no member is known to accept writes, and there is no automatic failover"},
    {"PostgresSiteWithoutStandby", "no member on site {{$labels.target_site}} follows the leader"},
    {"PostgresSlotRetention", "slot {{$labels.slot}} is lost", ValueSign::kZero},
    {"PostgresSlotRetention", "slot {{$labels.slot}} holds back {{$value | humanize1024}}B of WAL",
     ValueSign::kPositive},
    {"PostgresSlotRetention", "slot {{$labels.slot}} holds back WAL, or is lost"},
    {"PostgresStandbyMissing", "missing members: {{$value}}"},
    {"PostgresTargetSilent", "{{$labels.target}}: no exporter can check {{$labels.collector}}"},
    {"PostgresTimelineWentBack", "an older timeline became the leader again"},
    {"RedisClientsNearLimit", "{{$value | humanizePercentage}} of the allowed clients are connected"},
    {"RedisFailover", "{{$labels.node}} restarted {{$value}} times within an hour", ValueSign::kAny, "restart"},
    {"RedisFailover", "{{$labels.to}} took over from {{$labels.from}} ({{$labels.kind}})"},
    {"RedisFailoverAborted", "the Sentinels aborted a failover"},
    {"RedisFailoverNotPossible", "the Sentinels cannot fail over"},
    {"RedisGhostSentinel", "Sentinels that are gone, but still listed: {{$value}}"},
    {"RedisReplicaListWrong", "{{$labels.kind}} replicas: {{$value}}"},
    {"RedisReplicaMissing", "missing replicas: {{$value}}"},
    {"RedisSentinelMissing", "missing Sentinels: {{$value}}"},
    {"RedisWritesLost", "lost writes: at least {{$value}}"},
    // The rules of earlier releases report three faults under this name.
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
    {"SiteCheckDown", "{{$labels.check}} fails {{$value | humanizePercentage}} of the time", ValueSign::kPositive},
    {"SiteCheckDown", "{{$labels.check}} fails"},
    {"SiteCheckFailsOften", "{{$labels.check}} fails {{$value | humanizePercentage}} of the time"},
    {"SiteCheckUnknown", "the result of check {{$labels.check}} is unknown"},
    {"SiteDependencyDown", "{{$labels.check}} fails {{$value | humanizePercentage}} of the time", ValueSign::kPositive},
    {"SiteDependencyDown", "{{$labels.check}} fails"},
    {"SiteResolverDown", "this resolver is down, and others serve their clients"},
    {"SiteSlow", "{{$labels.check}} is slow", ValueSign::kZero},
    {"SiteSlow", "users wait {{$value | humanizeDuration}} for a response", ValueSign::kPositive},
    {"SiteSlow", "responses are slow"},
    {"SiteUnreachable", "No client reaches the public service"},
    {"SiteVpnDown", "{{$labels.peer}}: the VPN tunnel to this peer is down {{$value | humanizePercentage}} of the time",
     ValueSign::kPositive},
    {"SiteVpnDown", "{{$labels.peer}}: the VPN tunnel to this peer is down"},
    {"SitesDisagreeOnLeader", "{{$value}} {{$labels.service}} leaders accept writes"},
    {"SitesDown", "No site serves the public name"},
    {"Weakened", "would no longer survive a single failure"}};

// The labels that narrow down an alert's subject, or select among the sentences of its summary.
constexpr const char* kDetailLabels[] = {"member",    "node", "sentinel", "target_site", "dependency", "path",
                                         "reference", "kind", "reason",   "from",        "to"};

bool Fits(const PlainSummary& row, const Alert& alert, std::optional<double> value) {
  ValueSign sign = ValueSign::kAny;
  if (value == 0) sign = ValueSign::kZero;
  if (value && *value != 0) sign = *value < 0 ? ValueSign::kNegative : ValueSign::kPositive;
  return alert.name.ends_with(row.alert) && (row.sign == ValueSign::kAny || row.sign == sign) &&
         (row.kind.empty() || row.kind == LabelOf(alert.labels, "kind"));
}

const PlainSummary* RowFor(std::span<const PlainSummary> table, const Alert& alert, std::optional<double> value) {
  const auto row = std::ranges::find_if(table, [&](const PlainSummary& one) { return Fits(one, alert, value); });
  return row == table.end() ? nullptr : &*row;
}

// Prefers the rule's own summary, which the operator may have edited, unless it is incomplete or shows the fault's age.
FilledText Sentence(const Alert& alert, std::string_view summary, std::optional<double> value) {
  const PlainSummary* without_age = RowFor(kSummariesWithoutAge, alert, value);
  const PlainSummary* plain = without_age != nullptr ? without_age : RowFor(kPlainSummaries, alert, value);
  FilledText quoted = FillPlaceholders(summary, alert.labels, value);
  const bool shows_age = without_age != nullptr && quoted.has_value;
  if (plain == nullptr || (quoted.is_whole && !summary.empty() && !shows_age)) return quoted;
  FilledText sentence = FillPlaceholders(plain->text, alert.labels, value);
  const std::string service = LabelOf(alert.labels, alert.labels.contains("service") ? "service" : "component");
  const std::string subject = alert.subject == "all" && !service.empty() ? ServiceName(service, "all") : alert.subject;
  if (!subject.empty() && !IsUnnamedSite(subject)) sentence.text = subject + ": " + sentence.text;
  return sentence;
}

std::string Headline(const Alert& alert, std::string_view summary, std::optional<double> value) {
  const FilledText filled = Sentence(alert, summary, value);
  const std::string text(Trim(filled.text));
  if (text.empty()) return "";
  std::vector<std::string> details;
  for (const char* name : kDetailLabels) {
    const std::string detail = LabelOf(alert.labels, name);
    const bool is_new = !filled.labels.contains(name) && detail != alert.subject;
    if (is_new && !detail.empty() && !IsUnnamedSite(detail)) details.push_back(name + ("=" + detail));
  }
  return details.empty() ? text : text + " (" + Join(details, ", ") + ")";
}

}  // namespace

std::string SummaryOf(const Alert& alert, std::string_view summary, std::optional<double> value, const QueryAt& query) {
  const std::string headline = Headline(alert, summary, value);
  if (headline.empty()) return "";
  std::vector<std::string> findings = FindingsOf(alert, summary, query);
  std::erase_if(findings, [&](const std::string& finding) { return headline.ends_with(": " + finding); });
  return findings.empty() ? headline : headline + kBeforeFindings + Join(findings, "; ");
}

}  // namespace sentinelctl
