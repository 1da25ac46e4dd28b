#pragma once
#include <map>
#include <string>

#include "common/deadline.h"
#include "common/verdict/failure_window.h"
#include "common/verdict/seen.h"
#include "exporters/postgres-ha/causes.h"
#include "exporters/postgres-ha/verdict/members/members.h"

// The consecutive failures of one check.
struct FailureRun {
  std::optional<Instant> last_ok = {};  // The start of the last check that succeeded.
  std::optional<Instant> since = {};    // The first failure. Absent while the check succeeds.
  Instant last_failure = {};

  bool Continues(Instant now) const;
  bool Persists(Instant now) const;  // It continues, and has lasted too long for a spike of load.
};

// A member refuses or stalls the new sessions or the commits of all clients.
struct WriteTrouble : FailureRun {
  enum class Check { kLogins, kIntermittentLogins, kDisk, kDatabase, kHeartbeat, kStandbyWaits, kDiskWaits };
  const Cause* cause;  // One of cause::kWriteRefusals, or a variant.
  Check check;         // What has found it.
};

// The new sessions that a member refuses between others that it accepts, as at its connection limit. A slow login does
// not count, because clients survive it.
class IntermittentRefusals {
 public:
  void Observe(Answer answer, PollTime time);
  std::optional<WriteTrouble> Trouble(Instant now) const;

 private:
  FailureWindow window_;
  std::optional<Instant> first_;  // The first refusal after a minute without one.
  Instant last_poll_;
  WriteTrouble trouble_{{}, nullptr, WriteTrouble::Check::kIntermittentLogins};  // Its `since` is set once the refusals have added up.
};

// The current results of the canary and the heartbeat of one member. Absent values are unknown.
struct CanaryStatus {
  std::optional<bool> up;
  std::optional<double> session_seconds;
  // Set if the last new session failed, whether or not that proves anything about other clients.
  std::optional<CanaryLook> failure;
  bool disk_full = false, disk_untested = false;
  bool is_read_only = false;                    // The configured database is, and that is no outage.
  std::string damage, disk_error, exempt_role;  // See CanaryLook.
  std::map<std::string, std::string> failed_queries;  // With their errors.
  std::optional<double> heartbeat_failures, commit_seconds;
  std::optional<Instant> committed;
  std::shared_ptr<const ReportedProperties> properties;  // Null unless they were read recently, at `described`.
  Instant described;
};

// What the canaries and heartbeats of a data set met.
class CanaryFacts {
 public:
  // `beside_poll`: the session of the polls held its place in a pool meanwhile.
  void Step(const MemberId& member, const CanaryLook& look, Instant begin, Instant end, bool beside_poll = true);
  // Takes what a new session has found wrong with its database, or null.
  void StepDatabase(const MemberId& member, const Cause* fault, Instant begin, Instant end);
  // Whether the configured database refuses the exporter's role, which it had admitted.
  bool BarsRole(const MemberId& member) const { return seen_.contains(member) && seen_.at(member).bars_role; }
  bool HasRoom(const MemberId& member) const { return seen_.contains(member) && seen_.at(member).has_room; }
  void Step(const MemberId& member, const HeartbeatLook& look, Instant begin, Instant end);
  // Somebody else's new session to the member's server, by another name of it or through a port: `way` worked, or not.
  void HearOfSession(const MemberId& member, const std::string& way, Answer answer, Instant begin);
  // Whether new sessions to the member fail.
  bool Fails(const MemberId& member, Instant at) const;
  bool HasFailedSince(const MemberId& member, Instant since) const;
  // When the last new session ended, if it found no such database, or if the role has repeatedly had no slot for it.
  std::optional<Instant> RefusalForPolls(const MemberId& member) const;
  // What the last new session that was admitted has found.
  bool WasDiskFull(const MemberId& member) const { return seen_.contains(member) && seen_.at(member).disk.since; }
  const Cause* FaultOfDatabase(const MemberId& member) const;
  // The start of the last such check, if it has succeeded.
  std::optional<Instant> PassedAt(const MemberId& member, WriteTrouble::Check check) const;
  // Absent without one, and until it has lasted too long for a moment's load.
  std::optional<WriteTrouble> TroubleOf(const MemberId& member, Instant at) const;
  CanaryStatus StatusOf(const MemberId& member, const SiteOptions& intervals, Instant now) const;
  void KeepOnly(const Members& members);

 private:
  struct Checks {
    FailureRun sessions, commits, disk, database;
    const Cause* fault_of_database = nullptr;
    FailedMeasurements failed_queries;
    IntermittentRefusals refusals;
    Seen<CanaryLook> canary;   // The last one that got to the server.
    Seen<CanaryLook> attempt;  // The last one.
    Seen<HeartbeatLook> heartbeat;
    Seen<std::shared_ptr<const ReportedProperties>> properties;
    std::optional<Instant> committed;
    std::map<std::string, std::pair<bool, Instant>> others;  // by way: whether the last new session worked, and when
    double heartbeats_failed = 0;
    bool stays_limited = false;  // The last two attempts have met a limit.
    bool bars_role = false;
    bool has_room = false;  // for a new session beside the one that is kept
    bool Contradicted() const;  // new sessions of others work since ours fail
  };
  std::map<MemberId, Checks> seen_;
};
