#include "exporters/site-probe/verdict/check_tracker.h"

#include <algorithm>

void CheckTracker::Configure(const CheckOptions& options, const SitesOptions& all) {
  name_ = options.name;
  // The board holds the next result back while the poll of a silent resolver is running.
  const Duration held_back = all.resolvers.empty() ? Duration::zero() : all.longest_path();
  stale_after_ = std::max(HoldsFor(options.interval, options.timeout), options.interval + options.timeout + held_back);
  certificate_objective_seconds_ = all.objectives.certificate_seconds;
  failure_ratio_.Configure(options.interval);
  certificates_.Configure(options.interval);
}

void CheckTracker::CountAttempt(const CheckLook& look, const Attempt& attempt) {
  failure_ratio_.Add(attempt, look.address);
  if (look.result.certificate) certificates_.Add(*look.result.certificate, attempt.end);
}

void CheckTracker::SetResult(const CheckResult& result, Instant end, bool network_worked, const Now& now) {
  if (result.outcome() == PollOutcome::kSilent && !network_worked) return last_.Forget();
  if (result.passed())
    passed_unix_seconds_ = now.Unix(end);
  else
    ++failures_[ReasonName(result.reason)];
  last_.See(result, end, stale_after_);
}

Tri CheckTracker::Up(Instant now) const {
  const CheckResult* last = last_.At(now);
  const Result result = last == nullptr ? Result::kVoid : Classify(last->outcome(), {.reached = true});
  return result == Result::kVoid ? Tri() : Tri(result == Result::kOk);
}

CheckSnapshot CheckTracker::Snapshot(Instant now) const {
  return {.name = name_,
          .up = Up(now),
          .last = last_.Last() ? std::optional(*last_.Last()) : std::nullopt,
          .fresh = last_.At(now) != nullptr,
          .polled = last_.Last() ? std::optional(last_.end()) : std::nullopt,
          .failure_ratio = failure_ratio_.LowerBound(now),
          .certificate = certificates_.FirstToExpire(),
          // DNS providers accept any certificate.
          .certificate_warning_unix_seconds =
              name_ == kProviderCheck ? std::nullopt : certificates_.WarningUnixSeconds(certificate_objective_seconds_),
          .passed_unix_seconds = passed_unix_seconds_,
          .failures = failures_};
}

void ConfigureChecks(const std::vector<CheckOptions>& options, const SitesOptions& all, CheckList& checks) {
  checks.Reconcile(options, [](auto&) { return CheckTracker(); });
  for (auto& check : options) checks.Find(check.name)->Configure(check, all);
}
