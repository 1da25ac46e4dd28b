#pragma once
#include <map>
#include <optional>

#include "common/json.h"
#include "common/text/json_writer.h"
#include "exporters/postgres-ha/verdict/availability/canary_facts.h"
#include "exporters/postgres-ha/verdict/members/membership.h"
#include "exporters/postgres-ha/verdict/members/wal_ring.h"

// Detects hanging commits from the wait events on the leader, without a heartbeat and without writing anything. A
// waiting session is normal under load. Commits hang if WAL that was written seconds ago has still not reached the disk
// or the required synchronous standbys.
class CommitWaits {
 public:
  // `written` holds the leader's WAL positions over time.
  void Observe(const MemberId& member, const SqlLook& look, const WalRing& written, PollTime time);
  std::optional<WriteTrouble> TroubleOf(const MemberId& member, Instant now) const;
  // Until when commits are known to have completed, unless they are stuck now.
  std::optional<Instant> PassedAt(const MemberId& member, WriteTrouble::Check check) const;
  void KeepOnly(const Members& members);

 private:
  struct Waits {
    FailureRun standby;
    FailureRun disk;
    std::optional<long long> flushed;  // In the previous poll.
    Instant previous_begin;
  };
  std::map<MemberId, Waits> waits_;
};

// The checks that find a primary which responds on the open session and still fails its clients. A result applies to
// the server, whichever of its names was checked.
//
// These checks need seconds to prove a fault, and a new process has no results of them. So it carries over the trouble
// that explains an open outage, until its check has passed or has proven it again.
class WriteChecks {
 public:
  CanaryFacts canaries;
  CommitWaits commit_waits;

  std::optional<WriteTrouble> TroubleOf(const Membership& members, const MemberId& id, Instant now) const;
  // Why a primary that responds accepts no writes: one of cause::kWriteRefusals, or null if it accepts them.
  const Cause* RefusalOf(const Membership& members, const MemberId& id, Instant now) const;
  bool WasDiskFull(const MemberId& id) const;

  // Call it for each poll that the member has answered, before TroubleOf().
  void ObservePoll(const Membership& members, const MemberId& id, bool outage_is_open, Instant end);

  int revision() const { return revision_; }
  JsonValue Save(Instant now) const;
  void Restore(JsonView saved, Instant saved_at);

 private:
  std::optional<WriteTrouble> ProvenTroubleOf(const Membership& members, const MemberId& id, Instant now) const;
  bool HasPassed(const MemberId& id) const;

  std::optional<WriteTrouble> of_outage_;
  bool is_carried_ = false;
  std::optional<Instant> resumed_at_;  // The first poll of a primary after the restart.
  int revision_ = 0;
};
