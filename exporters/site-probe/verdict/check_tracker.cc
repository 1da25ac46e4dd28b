#include "exporters/site-probe/verdict/site_tracker.h"

#include <algorithm>

#include "exporters/site-probe/causes.h"

namespace {

// The names of the downtimes of a check. Those of the public check are the site's addresses.
constexpr char kWholeCheck[] = "";
constexpr char kAnyPart[] = "any part";  // It also counts a dependency or a further address that fails.

// Returns what fails although the check passes, or "".
std::string FailingPartOf(const CheckResult& result) {
  const auto is_down = [](auto& dependency) { return !dependency.second; };
  if (std::ranges::any_of(result.dependencies, is_down)) return std::string(kDependencyFails.is);
  return result.failing_addresses.empty() ? "" : std::string(kOtherAddressFails.is);
}

}  // namespace

void CheckTracker::Configure(const CheckOptions& options, const SitesOptions& all) {
  name_ = options.name;
  pages_ = options.pages;
  is_ping_ = std::holds_alternative<PingCheck>(options.what);
  dependency_host_ = IsBuiltInCheck(name_) || is_ping_ ? "" : HostOf(options);
  // The board holds the next result back while the poll of a silent resolver is running.
  const Duration held_back = all.resolvers.empty() ? Duration::zero() : all.longest_path();
  stale_after_ = std::max(HoldsFor(options.interval, options.timeout), options.interval + options.timeout + held_back);
  stale_after_ = std::max(stale_after_, options.interval + 2 * options.timeout);  // See OtherAddresses.
  certificate_objective_seconds_ = all.objectives.certificate_seconds;
  failure_ratio_.Configure(options.interval);
  // A site is polled again soon after a failure. Those polls would understate the share of one broken server of
  // several.
  downtimes_.Configure(options.interval, stale_after_, name_ == kPublicCheck ? options.interval * 9 / 10 : Duration());
  certificates_.Configure(options.interval);
}

void CheckTracker::CountAttempt(const CheckLook& look, const Attempt& attempt) {
  failure_ratio_.Add(attempt, look.address);
  certificates_.Observe(look.result, attempt.end);
  if (attempt.result != Result::kVoid) CountDowntime(look, attempt);
}

void CheckTracker::CountDowntime(const CheckLook& look, const Attempt& attempt) {
  const bool failed = attempt.result == Result::kFail;
  const double failed_ratio = failed ? 1 : look.result.lost_ratio;
  downtimes_.Add(name_ == kPublicCheck ? look.address : kWholeCheck, attempt.begin, attempt.end, failed_ratio);

  const std::string part = IsBuiltInCheck(name_) ? "" : FailingPartOf(look.result);
  if (!part.empty() || downtimes_.Has(kAnyPart))
    downtimes_.Add(kAnyPart, attempt.begin, attempt.end, part.empty() ? failed_ratio : 1);
  if (!part.empty()) last_failure_ = part;
  if (failed) last_failure_ = CauseOf(look.result.reason, look.result.status).is();
  if (is_ping_ && failed_ratio > 0) last_failure_ = "it loses packets";
}

void CheckTracker::SetResult(const CheckResult& result, Instant end, bool network_worked, const Now& now) {
  if (result.outcome() == PollOutcome::kSilent && !network_worked) {
    spoiled_ = true;
    return last_.Forget();
  }
  spoiled_ = false;
  if (result.passed())
    passed_unix_seconds_ = now.Unix(end);
  else
    ++failures_[ReasonName(result.reason)];
  last_.See(result, end, stale_after_);
}

Tri CheckTracker::Up(Instant now) const {
  const CheckResult* last = last_.At(now);
  if (last == nullptr) return {};
  const Result result =
      Classify(IsBuiltInCheck(name_) ? last->outcome() : last->own_check_outcome(), {.reached = true});
  return result == Result::kVoid ? Tri() : Tri(result == Result::kOk);
}

std::vector<Found> CheckTracker::Causes(Instant now) const {
  if (spoiled_) return {{&kOwnNetworkFails}};
  const CheckResult* last = last_.At(now);
  if (last == nullptr) return {};
  if (!last->passed()) return {CauseOf(last->reason, last->status)};
  std::vector<Found> causes;
  for (auto& address : last->failing_addresses) causes.push_back({&kOtherAddressFails, address});
  return causes;
}

CheckSnapshot CheckTracker::Snapshot(Instant now) const {
  auto [failing_part, downtime] = downtimes_.Worst(now);
  const Downtime of_whole = downtimes_.Of(kWholeCheck, now);
  const bool fails_partly =
      failing_part == kAnyPart && of_whole.frequency == Frequency::kRare && downtime.frequency != Frequency::kRare;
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
          .failures = failures_,
          .causes = Causes(now),
          .dependency_host = dependency_host_,
          .pages = pages_,
          .is_ping = is_ping_,
          .downtime = name_ == kPublicCheck || fails_partly ? downtime : of_whole,
          .failing_part = failing_part,
          .fails_partly = fails_partly,
          .last_failure = last_failure_};
}

void ConfigureChecks(const std::vector<CheckOptions>& options, const SitesOptions& all, CheckList& checks) {
  checks.Reconcile(options, [](auto&) { return CheckTracker(); });
  for (auto& check : options) checks.Find(check.name)->Configure(check, all);
}
