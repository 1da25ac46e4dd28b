#include "exporters/site-probe/check_result.h"

#include <algorithm>
#include <numeric>

bool IsDenial(int http_status) {
  // 406: a filter rejects the headers. 451: blocked in this region. 511: a captive portal requires a login.
  constexpr int kDenials[] = {401, 403, 406, 407, 429, 451, 511};
  return std::count(std::begin(kDenials), std::end(kDenials), http_status) > 0;
}

PollOutcome CheckResult::outcome() const {
  const bool outside_ca_file = HasUnknownIssuer(reason) && by_ca_file;
  // This also applies to the provider check, because a filter may admit the provider but not the exporter.
  const bool denied = reason == Reason::kStatus && IsDenial(status);
  return outside_ca_file || denied ? PollOutcome::kRejectsExporter : OutcomeOf(reason);
}

PollOutcome CheckResult::own_check_outcome() const {
  const bool is_refused = forbidden() || reason == Reason::kDnsRefused || reason == Reason::kOurCertificateRefused;
  return is_refused ? PollOutcome::kRefusingWork : OutcomeOf(reason);
}

bool CheckResult::fails_own_check() const { return Classify(own_check_outcome(), {.reached = true}) == Result::kFail; }

bool CheckResult::rejected() const {
  return reason == Reason::kDenied || reason == Reason::kDnsRefused || (!passed() && IsDenial(status));
}

bool CheckResult::forbidden() const {
  constexpr int kAimedAtTheClient[] = {407, 429, 511};
  return reason == Reason::kDenied && std::ranges::count(kAimedAtTheClient, status) == 0;
}

bool CheckResult::has_bad_certificate() const {
  return !passed() && certificate && certificate->fault != CertificateFault::kNone;
}

Duration CheckResult::took() const { return std::accumulate(phases.begin(), phases.end(), Duration::zero()); }

absl::Status CheckResult::ToStatus() const {
  if (passed()) return absl::OkStatus();
  switch (outcome()) {
    case PollOutcome::kRejectsExporter:
      return absl::PermissionDeniedError(detail);
    case PollOutcome::kLocalError:
      return absl::InternalError(detail);
    case PollOutcome::kSilent:
      return absl::DeadlineExceededError(detail);
    case PollOutcome::kClosed:
      return absl::UnavailableError(detail);
    default:
      return absl::DataLossError(detail);
  }
}
