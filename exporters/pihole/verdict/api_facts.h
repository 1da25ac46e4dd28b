#pragma once
#include <array>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/verdict/restarts.h"
#include "common/verdict/seen.h"
#include "exporters/pihole/evidence.h"
#include "exporters/pihole/verdict/query_counters.h"

// The exporter's requests to one API since it started.
struct ApiTotals {
  static constexpr std::array kBounds{.001, .0025, .005, .01, .025, .05, .1, .5, 1.};  // In seconds.
  std::map<std::string, double> requests;  // By HTTP status code.
  std::map<ApiState, double> errors;
  std::map<std::string, double, std::less<>> logins;
  std::array<double, kBounds.size() + 1> duration_counts{};  // By bucket. The last one is above all bounds.
  double duration_sum = 0;
};

// What one Pi-hole's API told, over time. Drift takes several Pi-holes: drift_facts.h.
class ApiFacts {
 public:
  // `interval`: between two polls; the state of the client is known for three of them. Without an
  // API its state is "disabled", and everything else absent.
  void Configure(bool enabled, Duration interval);
  void Step(const ApiLook& look, Instant end, const Now& now);

  // For StateFacts: absent when not known now.
  std::optional<ApiState> state(Instant now) const;
  // "disabled" holds for three intervals even if a poll fails meanwhile, because the probes may be unable to show it.
  std::optional<Blocking> blocking(Instant now) const;
  // Whether the timer in the last response on blocking has run out, however old that response is.
  bool TimerHasEnded(Instant now) const;
  // Whether it says that nothing is blocked: it is switched off, or has no lists.
  bool BlocksNothing(Instant now) const;
  bool ListsAreEmpty(Instant now) const;
  bool ListsAreUnreadable(Instant now) const;
  // Whether an enabled list has never been downloaded here. A sync may have copied the status of another Pi-hole.
  bool HasUnloadedList(Instant now) const;
  // The addresses of the enabled lists whose last download failed.
  std::vector<std::string> FailingLists(Instant now) const;
  // Whether requests for this path fail, and none has succeeded for 15 minutes.
  bool KeepsFailing(const std::string& path, Instant now) const;
  bool DefaultGroupIsOff(Instant now) const;
  const std::string& error() const { return error_; }  // Of the last poll.
  // Whether the last look ended after `at`; one without an API need not look.
  bool LookedSince(Instant at) const { return !enabled_ || state_.end() >= at; }
  const ApiSnapshot& snapshot() const { return *snapshot_; }  // empty before the first look
  const Restarts& restarts() const { return restarts_; }
  const ApiTotals& totals() const { return totals_; }
  std::optional<double> start_unix_seconds() const { return start_unix_seconds_; }  // Of FTL.
  const std::optional<ObservedQueries>& observed_queries() const { return queries_.counted(); }

 private:
  void TakeTraffic(const ApiTraffic& traffic);
  void TakeStart(const ApiSnapshot& snapshot, const Now& now);

  bool enabled_ = true;
  Duration interval_{};
  std::shared_ptr<const ApiSnapshot> snapshot_ = std::make_shared<ApiSnapshot>();
  Seen<ApiState> state_;
  Seen<BlockingAnswer> blocking_;
  std::string error_;
  std::optional<double> start_unix_seconds_;
  Restarts restarts_{std::chrono::minutes(12)};  // Each sync restarts FTL, and one every 15 minutes is usual.
  QueryCounters queries_;
  Instant history_at_ = Instant();  // of the history that was counted last
  ApiTotals totals_;
  std::map<std::string, Instant> succeeded_;  // When each path last did.
};
