#pragma once
#include <map>
#include <optional>
#include <string>

#include "exporters/redis-sentinel/verdict/members/membership.h"

// After an aborted failover, a Sentinel that started it or voted in it starts no other for twice failover-timeout
// (sentinelStartFailoverIfNeeded in sentinel.c). No command shows this pause, but the events imply it. SENTINEL
// FAILOVER is not delayed.
class FailoverPause {
 public:
  static constexpr std::size_t kMaxParticipants = 200;

  // Takes the events about this master, and votes, which name no master.
  void ObserveEvent(const std::string& sentinel, const SentinelEvent& event, Instant at);
  // A Sentinel that started after the attempt does not know of it.
  void ObserveStart(const std::string& sentinel, Instant at);
  bool IsPaused(const SentinelView& view, Instant now) const;

 private:
  bool TookPart(const std::string& sentinel) const;

  std::optional<Instant> last_attempt_;
  bool aborted_ = false;
  std::map<std::string, Instant> took_part_;  // When each Sentinel last started an attempt or voted.
};

// Tracks what the Sentinels are doing about the current master, from the first sign of trouble until they replace it.
class FailoverProgress {
 public:
  // Everything here starts over when another master is announced.
  struct State {
    bool objectively_down = false;  // A quorum considers the master down.
    bool requested = false;         // An operator ran SENTINEL FAILOVER.
    bool promotion_failed = false;  // The last attempt timed out although all replicas responded.
    // From the Sentinels that consider the master down: the earliest last response, and the latest first lost ping.
    std::optional<Instant> last_response, first_lost_ping;
    std::optional<Instant> promoting_since;  // From then on, a Sentinel may be sending clients to another node.
  };

  // These return true on a new sign of trouble.
  bool ObserveView(const SentinelView& view, const Membership& members);
  bool ObserveEvent(const RedisEvidence& evidence, const EventLook& look, const Membership& members);
  void ObserveSentinelStart(const std::string& sentinel, Instant at) { pause_.ObserveStart(sentinel, at); }
  void MasterChanged() { state_ = {}; }
  void RecallFailedPromotion() { state_.promotion_failed = true; }

  // The change that an event announces.
  MasterChange ChangeOf(const RedisEvidence& evidence, const SentinelEvent& event) const;
  const State& state() const { return state_; }
  const FailoverPause& pause() const { return pause_; }

 private:
  bool IsResolved(const Membership& members, Instant now) const;
  void MasterResponds();

  State state_;
  FailoverPause pause_;
  std::optional<Instant> last_event_;  // About the master.
};
