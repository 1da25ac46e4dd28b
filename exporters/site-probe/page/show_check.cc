#include <algorithm>

#include "common/metric_table.h"
#include "common/short_name.h"
#include "common/system/internal_error.h"
#include "exporters/site-probe/causes.h"
#include "exporters/site-probe/page/page.h"

namespace {

const MetricTable<CheckResult, 2> kLastAttempt(
    {"target_site", "check"}, {
                                  {"site_check_duration_seconds", Type::kGauge, "How long the last attempt took.",
                                   [](const CheckResult& last) { return Seconds(last.took()); }},
                                  {"site_http_status_code", Type::kGauge, "The HTTP status of the last response.",
                                   [](const CheckResult& last) { return IfPositive(last.status); }},
                              });
const Metric kCheckPhase("site_check_phase_seconds", Type::kGauge,
                         "The phases of the last attempt, which add up to its duration: resolve, connect, tls, "
                         "wait (for the first byte), transfer. The one in which it failed has the rest.",
                         "target_site", "check", "phase");
const Metric kCheckFailures("site_check_failures_total", Type::kCounter, "Failed attempts.", "target_site", "check",
                            "reason");
const Metric kCheckFailureRatio(
    "site_check_failure_low_ratio", Type::kGauge,
    "Lower bound of the share of recent attempts that failed while others passed. Consecutive failures count once. "
    "For the public check, see site_failure_low_ratio.",
    "target_site", "check");
const Metric kFailureReason("site_check_failure_info", Type::kInfo, "Why the last attempt failed. Absent: it passed.",
                            "target_site", "check", "reason");
const Metric kCheckCause("site_check_cause_info", Type::kInfo,
                         "Why the check fails, is unknown or needs attention, in the words of the status page. "
                         "`address` is set if only that address of its name fails.",
                         "target_site", "check", "cause", "is", "address");
const MetricTable<CheckSnapshot, 2> kCheck(
    {"target_site", "check"},
    {
        {"site_check_last_success_timestamp_seconds", Type::kGauge, "When the check last passed.",
         &CheckSnapshot::passed_unix_seconds},
        {"site_certificate_warning_timestamp_seconds", Type::kGauge,
         "When a recently seen certificate becomes overdue for renewal: objectives.certificate before its chain "
         "expires, or at most a quarter of its lifetime if that is below 80 days.",
         &CheckSnapshot::certificate_warning_unix_seconds},
        {"site_check_pages", Type::kGauge, "Present if a failure of the check pages, as its key `page` says.",
         [](const CheckSnapshot& check) { return IfPositive(check.pages); }},
        {"site_check_up", Type::kGauge,
         "Whether the check passes. One that pages stays 0 between frequent failures. Absent if unknown, or if the "
         "server rejects the exporter.",
         [](const CheckSnapshot& check) {
           const bool fails_in_turn = std::ranges::count(check.causes, &kPagingCheckFailsInTurn, &Found::cause) > 0;
           return IfKnown(fails_in_turn ? Tri(false) : check.up);
         }},
    });
const MetricTable<PeerCertificate, 2> kCertificate(
    {"target_site", "check"},
    {
        {"site_certificate_expiry_timestamp_seconds", Type::kGauge,
         "When the certificate expires, even if the check rejects it. If the check has seen several in the last ten "
         "minutes, all certificate series describe the one whose chain expires first.",
         &PeerCertificate::not_after_unix_seconds},
        {"site_certificate_start_timestamp_seconds", Type::kGauge, "When the certificate becomes valid.",
         &PeerCertificate::not_before_unix_seconds},
        {"site_certificate_chain_expiry_timestamp_seconds", Type::kGauge,
         "The earliest expiry in the certificate chain that clients need to verify the server.",
         &PeerCertificate::chain_not_after_unix_seconds},
        {"site_certificate_chain_certificates", Type::kGauge,
         "How many certificates the server sends. 1: the intermediate one may be missing.",
         &PeerCertificate::chain_length},
    });
const Metric kDependency("site_dependency_up", Type::kGauge,
                         "Whether a dependency is healthy, according to the response of a health URL.", "target_site",
                         "check", "dependency");

}  // namespace

bool WasDownLately(const Service& check, const Now& now) {
  constexpr double kLatelySeconds = 86'400;
  return check.open_outage() || now.unix_seconds - LastOf(check.outages()).end_unix_seconds < kLatelySeconds;
}

std::string LabelOfCheck(const std::string& site, const std::string& check) {
  constexpr std::size_t kLongestPrefix = kMaxLabelBytes - 2 * kNameHashBytes;
  return ShortName(check, kMaxLabelBytes - std::min(ScopeOfCheck(site, "").size(), kLongestPrefix));
}

void ExportCheck(const std::string& site, const CheckSnapshot& check, Samples& out) {
  const std::string name = LabelOfCheck(site, check.name);
  for (auto& [reason, count] : check.failures) out.Add(kCheckFailures, {site, name, reason}, count);
  kCheck.Add(out, {site, name}, check);
  if (check.certificate) kCertificate.Add(out, {site, name}, *check.certificate);
  for (auto& found : check.causes) out.Add(kCheckCause, {site, name, found.cause->name, found.is(), found.who}, 1);
  const std::string scope = ScopeOfCheck(site, name);
  ShowDowntime(kCheckService, scope, check.downtime, {}, out);
  if (check.repeated_outages) ShowCauses(kCheckService, scope, {*check.repeated_outages}, out);
  if (!check.fresh) return;
  if (name != kPublicCheck) out.Add(kCheckFailureRatio, {site, name}, check.failure_ratio);
  const CheckResult& last = check.last.value();
  if (!last.passed()) out.Add(kFailureReason, {site, name, ReasonName(last.reason)}, 1);
  kLastAttempt.Add(out, {site, name}, last);
  for (std::size_t i = 0; i < last.phases.size(); ++i)
    if (last.phases.at(i) > Duration::zero())
      out.Add(kCheckPhase, {site, name, kCheckPhases.at(i)}, Seconds(last.phases.at(i)));
  for (auto& [dependency, up] : last.dependencies) out.Add(kDependency, {site, name, dependency}, up);
}
