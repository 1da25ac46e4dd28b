#pragma once
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "common/verdict/failure_window.h"
#include "common/verdict/proof.h"
#include "common/verdict/service.h"
#include "common/verdict/tri.h"
#include "exporters/redis-sentinel/verdict/availability/clients.h"
#include "exporters/redis-sentinel/verdict/failover/failover_progress.h"
#include "exporters/redis-sentinel/verdict/members/membership.h"

// The Sentinels ping every node once a second. These functions use their results to interpret the exporter's own polls.

// How the master responds to other observers: the majority of the responding Sentinels, and the exporter's polls of the
// master's other addresses.
struct Corroboration {
  int observers = 0;
  std::optional<Instant> last_response;  // When the master last responded to most of them.
  std::optional<Instant> steady_since;   // Since then it has never kept them waiting for kSlowResponse.
  std::optional<Instant> polled;         // When the exporter last polled most of them.
  bool unreachable = false;              // Most of them consider it down, or have long been waiting for it.
  bool disconnected = false;             // Most of them have lost their connection to it.
  bool unlisted = false;                 // None of the responding Sentinels knows it.
};
Corroboration CorroborateMaster(const Membership& members, bool objectively_down, Instant now);

// The outcome of a request to `node` that failed with `error`.
PollOutcome OutcomeOfError(const Membership& members, const std::string& node, const absl::Status& error,
                           const RedisEvidence& evidence);
// What that outcome proves, given whether the exporter has ever reached the node and how the Sentinels see it.
Result ClassifyPoll(const Membership& members, const std::string& node, PollOutcome outcome, Instant now);
// The node's latest response to each Sentinel's PING.
std::vector<PingResponse> PingsOf(const Membership& members, const std::string& node, Instant now);

// Queues attempts on the master until it is clear whether they count.
//
// An unanswered poll may be the exporter's own trouble: its path to the master is blocked, the name does not resolve,
// or the master is slower than the timeout. Such a poll waits here for what the Sentinels observed, and all later
// attempts wait behind it. It then counts with its original times, or not at all.
class PendingAttempts {
 public:
  static constexpr Duration kMaxDelay = std::chrono::seconds(3);

  void Add(const Attempt& attempt) { queue_.push_back({attempt, attempt.begin}); }
  // `refused`: nothing listens at the address. If the poll was waiting for a name lookup, it only proves that the
  // master was missing when that lookup began.
  void AddUnanswered(Attempt failed, bool refused, Instant lookup_begin);
  // The master responds to the exporter again.
  void Recovered(const Corroboration& others, Instant at, bool same_process, bool outage_open);
  struct Released {
    Attempt attempt;
    bool merely_slow;  // The master responded within kSlowResponse.
  };
  // Removes and returns the attempts that count. With `flush`, another master has been announced, and nothing can wait.
  std::vector<Released> Release(const Corroboration& others, Instant now, bool flush);

  bool needs_corroboration() const;
  // Whether a recent failure was the exporter's own. Further ones are presumed so until other observers fail too.
  bool path_blocked(Instant now) const { return last_dismissed_ && now - *last_dismissed_ < std::chrono::minutes(1); }

 private:
  struct Entry {
    Attempt attempt;
    Instant polled;
    bool unanswered = false, refused = false;
    std::optional<Instant> recovered = {};
    bool merely_slow = false;
  };
  Tri IsOwnTrouble(const Entry& entry, const Corroboration& others, Instant now, bool flush) const;

  std::deque<Entry> queue_;
  std::optional<Instant> last_unanswered_;  // When the newest unanswered poll began.
  std::optional<Instant> down_since_;       // When the first of the unanswered polls that counted began.
  std::optional<Instant> last_dismissed_;
};

// Decides whether the announced master accepts writes, and measures the outages of the service.
//
// A poll of the master succeeds if it responds as a master and INFO shows no reason to refuse writes (write_refusal.h).
// A failed canary write or new client counts as well, and INFO alone cannot then end the outage. A timeout counts only
// if the Sentinels cannot reach the master either (PendingAttempts).
//
// A failover ends the outage when the new master is announced, about 0.7 s after its promotion. If it has not been seen
// writable by then, the first successful poll ends the outage. A former master that keeps working on the exporter's
// side of a network partition causes no outage.
class Availability {
 public:
  // The other parts of the replication set, which this class only reads.
  struct Context {
    const Membership& members;
    const FailoverProgress& failover;
    const NewClients& clients;
    const Now& now;
  };

  Availability(const DeploymentOptions& options, const std::string& scope);
  void Configure(const DeploymentOptions& options);

  // A poll of any node, after the node registry has recorded it.
  void ObserveNode(const RedisEvidence& evidence, const NodeLook& look, PollOutcome outcome, bool same_process,
                   const Context& context);
  void ObserveCanary(const RedisEvidence& evidence, const WriteLook& look, const Context& context);
  void ObserveFailedClient(const Attempt& attempt, const Context& context);
  // Unless the user has set an objective, it allows for the time that the Sentinels wait before they fail over.
  void FollowDownAfter(const DeploymentOptions& options, Duration down_after);
  // A Sentinel's view of the announced master.
  void ObservePings(const SentinelView& view, const Context& context);
  // Replaces ObserveNode if the exporter polls only the Sentinels.
  void ObserveSentinelMajority(const RedisEvidence& evidence, const Context& context);
  // Counts the attempts that no longer have to wait for the Sentinels.
  void Settle(Instant at, const Context& context, bool flush = false);

  // Keeps a restored outage open until the checks that may have found it have had their time. INFO alone may look well.
  void AwaitAllChecks(Instant at);

  // Called before and after the announcement changes.
  void LeaveMaster(const MasterChange& change, const Context& context);
  void EnterMaster(const MasterChange& change, bool is_first, const Context& context);
  void RenameMaster(const std::string& from, const std::string& to);

  // Polls come faster for a while after each sign of trouble, but not throughout a long outage.
  void NoteTrouble(Instant at);
  void PollFast(Instant at);
  bool wants_fast_polls(Instant now) const { return now < fast_until_; }

  bool canary_fails(Instant now) const { return canary_.failed && now - *canary_.failed <= canary_stale_after_; }
  // For how long its writes have failed in the last three minutes, apart from outages.
  Duration CanaryFailedFor(Instant now) const;
  // The error of its latest write, if that says nothing about the clients' writes.
  std::string CanaryRejection(Instant now) const { return now < canary_.rejected_until ? canary_.rejection : ""; }
  bool path_blocked(Instant now) const { return pending_.path_blocked(now); }
  bool intermittent() const { return intermittent_; }  // Failures keep recurring between successes.
  Service& service() { return service_; }
  const Service& service() const { return service_; }

 private:
  struct Canary {
    std::optional<Instant> failed;     // When the newest write ended, if it failed.
    std::optional<Instant> succeeded;  // When the newest successful write began.
    std::optional<Attempt> first_unanswered;
    std::optional<Instant> failing_until;  // Unlike `failed`, these include the failures that prove no outage.
    std::deque<std::pair<Instant, Duration>> failed_periods;  // By their ends.
    std::string rejection;
    Instant rejected_until{};
  };

  void ObserveMaster(const RedisEvidence& evidence, const NodeLook& look, PollOutcome outcome, bool same_process,
                     const Context& context);
  void TimeCanary(const Look& write, const absl::Status& status);
  Corroboration CorroboratePending(Instant at, const Context& context) const;
  void Count(const Attempt& attempt, const Context& context, bool merely_slow = false);

  Service service_;
  PendingAttempts pending_;
  FailureWindow failures_;
  bool intermittent_ = false;
  Duration down_after_{};
  Canary canary_;
  Duration canary_stale_after_{};
  std::optional<MasterChange> unconfirmed_;  // The last change, until a poll of the new master has a result.
  std::optional<Instant> fast_until_;
  std::optional<Instant> checked_by_;  // See AwaitAllChecks().
};
