#include "common/endpoint/url.h"
#include "exporters/site-probe/verdict/site_tracker.h"

#include <algorithm>

#include "exporters/site-probe/causes.h"
#include "exporters/site-probe/verdict/services.h"

namespace {

// The names of the downtimes of a check. Those of the public check are the site's addresses.
constexpr char kWholeCheck[] = "";
constexpr char kAnyPart[] = "any part";  // It also counts a dependency or a further address that fails.

// A slow response adds one to the slowness of a check, and a fast one takes more away.
constexpr int kSlownessPerFastResponse = 2;
constexpr int kSlownessIfSlow = 4;
constexpr int kMaxSlowness = 8;
// Frequent failures are taken to have continued during a restart that took no longer.
constexpr Duration kLongestRestart = std::chrono::minutes(10);

constexpr std::size_t kConnectPhase = 1;
static_assert(kCheckPhases[kConnectPhase] == "connect");

// Returns what fails although the check passes, or "".
std::string FailingPartOf(const CheckResult& result) {
  const auto is_down = [](auto& dependency) { return !dependency.second; };
  if (std::ranges::any_of(result.dependencies, is_down)) return std::string(kDependencyFails.is);
  return result.failing_addresses.empty() ? "" : std::string(kOtherAddressFails.is);
}

std::string FailureInWords(const CheckResult& result) {
  const std::string cause(CauseOf(result).is());
  return result.another_address_serves ? cause + " at " + result.wire.address : cause;
}

std::string CauseOfOutage(const CheckResult& result) {
  const std::string cause = FailureInWords(result);
  return result.has_left_server ? cause + ", after a redirect to " + HostPortOf(result.ended_at) : cause;
}

}  // namespace

void CheckTracker::Configure(const std::string& site, const CheckOptions& options, const SitesOptions& all) {
  name_ = options.name;
  scope_ = ScopeOfCheck(site, name_);
  pages_ = options.pages;
  is_ping_ = std::holds_alternative<PingCheck>(options.what);
  connects_in_turn_ = std::holds_alternative<TcpCheck>(options.what) && !ParseIpAddress(HostOf(options));
  timeout_ = options.timeout;
  dependency_host_ = IsBuiltInCheck(name_) || is_ping_ ? "" : HostOf(options);
  // The board holds the next result back while the poll of a silent resolver is running.
  const Duration held_back = all.resolvers.empty() ? Duration::zero() : all.longest_path();
  stale_after_ = std::max(HoldsFor(options.interval, options.timeout), options.interval + options.timeout + held_back);
  stale_after_ = std::max(stale_after_, options.interval + 2 * options.timeout);  // See OtherAddresses.
  certificate_objective_seconds_ = options.certificate_objective_seconds.value_or(all.objectives.certificate_seconds);
  failure_ratio_.Configure(options.interval);
  // A site or a check that pages is polled again soon after a failure. Those polls would understate the share of one
  // broken server of several.
  Duration spacing{};
  if (name_ == kPublicCheck) spacing = options.interval * 9 / 10;
  if (pages_ && options.adapts_interval) spacing = options.interval * 5 / 12;  // Its interval is halved, and drifts.
  downtimes_.Configure(options.interval, stale_after_, spacing);
  if (!pages_) frequent_failures_ = {};
  certificates_.Configure(options.interval);
  if (service_) service_->Configure(CheckServiceOptions(scope_, pages_, stale_after_));
}

void CheckTracker::CountAttempt(const CheckLook& look, const Attempt& attempt, const Now& now) {
  certificates_.Observe(look.result, attempt.end);
  if (attempt.result != Result::kVoid) CountDowntime(look, attempt);
  if (IsBuiltInCheck(name_)) return failure_ratio_.Add(attempt, look.address);
  CountOutage(look.result, failure_ratio_.Merge(attempt, kSiteOutageShare), now);
  CountFrequency(look.result, attempt);
  CountDuration(look.result);
}

void CheckTracker::CountFrequency(const CheckResult& result, const Attempt& attempt) {
  if (!pages_ || attempt.result == Result::kVoid) return;
  const bool were_proven = frequent_failures_.are_proven();
  frequent_failures_.Add(result.fails_mostly(), attempt.begin, attempt.end);
  if (frequent_failures_.are_proven() != were_proven) ++faults_revision_;
}

// A single failure changes nothing, so that the ticket of a check near its timeout lasts. An outage ends it.
void CheckTracker::CountDuration(const CheckResult& result) {
  // The wait for an address that this host cannot reach, or for a lost echo, says nothing about the server.
  Duration took = is_ping_ ? result.wire.round_trip : result.took();
  if (connects_in_turn_) took -= result.phases.at(kConnectPhase);
  const int step = 2 * took >= timeout_ + result.allowance ? 1 : -kSlownessPerFastResponse;
  if (result.passed()) slowness_ = std::clamp(slowness_ + step, 0, kMaxSlowness);
  if (service_ && service_->open_outage()) slowness_ = 0;
  const bool is_slow = slowness_ >= (is_slow_ ? 1 : kSlownessIfSlow);
  if (std::exchange(is_slow_, is_slow) != is_slow) ++faults_revision_;
}

// The share of downtime is in `downtimes_`, so the service gets no result for it.
Service& CheckTracker::StartService(const Now& now) {
  service_ = std::make_unique<Service>(CheckServiceOptions(scope_, pages_, stale_after_));
  if (!first_success_ || !last_success_) return *service_;
  // One attempt stands for all successes in a row, so that the time between them is not taken for a gap.
  service_->Attempted({Result::kOk, first_success_->begin, last_success_->begin}, now, Result::kVoid);
  service_->Attempted(*last_success_, now, Result::kVoid);
  return *service_;
}

void CheckTracker::CountOutage(const CheckResult& result, Attempt attempt, const Now& now) {
  if (attempt.result == Result::kOk) {
    if (!last_success_ || attempt.begin - last_success_->end > stale_after_) first_success_ = attempt;
    last_success_ = attempt;
    if (service_) service_->Attempted(attempt, now, Result::kVoid);
  }
  if (attempt.result != Result::kFail) return;
  if (!result.wire.address.empty()) failed_address_ = result.wire.address;
  // In these cases an alert can fire without two failures in a row. After a rejection, the next poll is left out.
  const bool fails_often = downtimes_.Of(kWholeCheck, attempt.end).frequency != Frequency::kRare;
  attempt.intermittent = attempt.intermittent || fails_often || result.rejected();
  Service& service = service_ ? *service_ : StartService(now);
  service.Attempted(attempt, now, Result::kVoid);
  // A timeout is noticed at the end of the attempt, but the server was probably down when the attempt began.
  service.Attempted({Result::kUnlikely, attempt.begin, attempt.end}, now);
  if (service.open_outage()) service.Explain(now.Unix(attempt.end), CauseOfOutage(result));
}

const Service* CheckTracker::outages() const {
  return service_ && (service_->open_outage() || !service_->outages().empty()) ? service_.get() : nullptr;
}

std::optional<OpenFailure> CheckTracker::open_failure() const {
  const bool is_down = service_ && service_->open_outage();
  if (!is_down && !frequent_failures_.are_proven()) return std::nullopt;
  return OpenFailure{failed_address_};
}

int CheckTracker::saved_revision() const { return faults_revision_ + (service_ ? service_->saved_revision() : 0); }

JsonArray CheckTracker::Save(const Now& now, std::size_t most) const {
  JsonArray items;
  JsonObject faults{{"scope", scope_}};
  if (is_slow_) faults.emplace_back("is_slow", true);
  if (frequent_failures_.are_proven()) faults.emplace_back("fails_frequently", true);
  if (open_failure() && !failed_address_.empty()) faults.emplace_back("failed_address", failed_address_);
  if (faults.size() > 1) items.push_back(faults);
  if (outages() != nullptr) items.push_back(service_->Save(now, most));
  return items;
}

void CheckTracker::Restore(JsonView saved, std::optional<Instant> saved_at, const Now& now) {
  if (saved["service"].exists()) {
    StartService(now).Restore(saved, saved_at ? std::optional(Seconds(now.at - *saved_at)) : std::nullopt, now);
    return;
  }
  if (saved["is_slow"].Bool() == true) {
    is_slow_ = true;
    slowness_ = kSlownessPerFastResponse;  // The file may be old, so the first response decides.
  }
  const bool is_recent = saved_at && now.at - *saved_at <= kLongestRestart;
  if (pages_ && is_recent && saved["fails_frequently"].Bool() == true) frequent_failures_.Resume();
  failed_address_ = saved["failed_address"].String().value_or("");
}

void CheckTracker::CountDowntime(const CheckLook& look, const Attempt& attempt) {
  const bool failed = attempt.result == Result::kFail;
  const double failed_ratio = failed ? 1 : look.result.lost_ratio;
  downtimes_.Add(name_ == kPublicCheck ? look.address : kWholeCheck, attempt.begin, attempt.end, failed_ratio);

  const std::string part = IsBuiltInCheck(name_) ? "" : FailingPartOf(look.result);
  if (!part.empty() || downtimes_.Has(kAnyPart))
    downtimes_.Add(kAnyPart, attempt.begin, attempt.end, part.empty() ? failed_ratio : 1);
  if (!part.empty()) last_failure_ = part;
  if (failed) last_failure_ = FailureInWords(look.result);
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
  if (last == nullptr) {
    // A check that only awaits its first poll has no fault. The cause of the public check is that of its site.
    const bool is_overdue = (last_.Last() != nullptr || open_failure()) && name_ != kPublicCheck;
    return is_overdue ? std::vector<Found>{{&kCheckIsUnknown}} : std::vector<Found>();
  }
  if (!last->passed()) {
    Found why = CauseOf(*last);
    if (last->another_address_serves) why.who = last->wire.address;
    return {why};
  }
  std::vector<Found> causes;
  if (frequent_failures_.are_suspected()) {
    const std::string wording = last_failure_.empty() ? "" : last_failure_ + ", while other attempts pass";
    causes.push_back({.cause = &kPagingCheckFailsInTurn, .wording = wording});
  }
  for (auto& address : last->failing_addresses) causes.push_back({&kOtherAddressFails, address});
  return causes;
}

CheckSnapshot CheckTracker::Snapshot(Instant now) const {
  auto [failing_part, downtime] = downtimes_.Worst(now);
  const Downtime of_whole = downtimes_.Of(kWholeCheck, now);
  const bool fails_partly =
      failing_part == kAnyPart && of_whole.frequency == Frequency::kRare && downtime.frequency != Frequency::kRare;
  std::vector<Found> causes = Causes(now);
  // A failing address or repeated failures have a ticket of their own, and may be what takes the time.
  const bool has_result = !Up(now).IsUnknown();
  if (is_slow_ && has_result && last_.Last()->failing_addresses.empty() && downtime.frequency == Frequency::kRare)
    causes.push_back({&kCheckIsSlow});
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
          .causes = std::move(causes),
          .dependency_host = dependency_host_,
          .pages = pages_,
          .is_ping = is_ping_,
          .downtime = name_ == kPublicCheck || fails_partly ? downtime : of_whole,
          .failing_part = failing_part,
          .fails_partly = fails_partly,
          .last_failure = last_failure_};
}

void ConfigureChecks(const std::string& site, const std::vector<CheckOptions>& options, const SitesOptions& all,
                     CheckList& checks) {
  checks.Reconcile(options, [](auto&) { return CheckTracker(); });
  for (auto& check : options) checks.Find(check.name)->Configure(site, check, all);
}

JsonValue SaveChecks(const std::vector<const CheckTracker*>& checks, std::size_t max_bytes, const Now& now) {
  for (std::size_t most = kKeptFacts;; most /= 2) {
    JsonArray list;
    std::size_t bytes = 0;
    for (auto check = checks.begin(); check != checks.end() && bytes <= max_bytes; ++check)
      for (JsonValue& item : (*check)->Save(now, most)) {
        bytes += item.text().size() + 1;
        if (bytes <= max_bytes) list.push_back(std::move(item));
      }
    if (bytes <= max_bytes || most == 1) return list;
  }
}
