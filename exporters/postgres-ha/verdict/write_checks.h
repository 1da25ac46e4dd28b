#pragma once
#include <map>
#include <optional>

#include "exporters/postgres-ha/verdict/canary_facts.h"
#include "exporters/postgres-ha/verdict/membership.h"
#include "exporters/postgres-ha/verdict/wal_ring.h"

// Detects hanging commits from the wait events on the leader, without a heartbeat and without writing anything. A
// waiting session is normal under load. Commits hang if WAL that was written seconds ago has still not reached the disk
// or the required synchronous standbys.
class CommitWaits {
 public:
  // `written` holds the leader's WAL positions over time.
  void Observe(const MemberId& member, const SqlLook& look, const WalRing& written, PollTime time);
  std::optional<WriteTrouble> TroubleOf(const MemberId& member, Instant now) const;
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
struct WriteChecks {
  CanaryFacts canaries;
  CommitWaits commit_waits;

  std::optional<WriteTrouble> TroubleOf(const Membership& members, const MemberId& id, Instant now) const;
  // Why a primary that responds accepts no writes: one of cause::kWriteRefusals, or null if it accepts them.
  const Cause* RefusalOf(const Membership& members, const MemberId& id, Instant now) const;
};
