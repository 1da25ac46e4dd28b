#pragma once
#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/verdict/excess.h"
#include "common/verdict/restarts.h"
#include "common/verdict/seen.h"
#include "exporters/postgres-ha/config.h"
#include "exporters/postgres-ha/evidence.h"
#include "exporters/postgres-ha/causes.h"
#include "exporters/postgres-ha/verdict/members/failed_measurements.h"

// The name of the eye on a member's PostgreSQL: the verdict waits for the evidence of these.
inline std::string PostgresEyeName(const MemberId& id) {
  return "postgres " + id.site + "/" + id.name;
}

struct PollTime {
  Instant begin, end;
  Instant middle() const { return begin + (end - begin) / 2; }
};

// Where a member is, according to the configuration, to Patroni or to DNS.
struct MemberAddress {
  std::string host;
  int port = 0;
  bool configured = false;
  bool reached = false;  // A server has responded here, if only with an error.
  std::string server_name = {};  // The configured name of several servers, if `host` was found behind one.
};

// Returns the options with which a login reaches this address.
ConnectionOptions At(ConnectionOptions login, const MemberAddress& address);

// The timing and the record of the SQL polls of a member.
struct PollRecord {
  PollTime last;
  Duration fresh_for{};     // How long the last poll describes the present.
  bool conclusive = false;  // The last poll proved that the member accepts writes, or that it does not.
  std::optional<Instant> no_network_since;  // Since then the polls have not left this machine.
  std::optional<Instant> failing_since;     // Since then no poll has succeeded at the member's own address.
  std::map<std::string, double> state_seconds;
};

// What the server last reported about itself. It is kept while the server does not respond.
struct ServerIdentity {
  std::string system_identifier;
  double start_unix_seconds = 0;
  std::vector<long long> limits;  // See SqlLook::limits.
  std::string synchronous_standby_names;
  double replay_delay_seconds = 0;
  bool foreign = false;           // The system identifier is not that of the data set.
};

// Positions in the WAL, in bytes. They are kept while the server does not respond.
struct WalProgress {
  std::optional<long long> flushed;             // On a primary. No crash can undo this much.
  std::optional<long long> replayed, received;  // On a standby.
  std::optional<long long> replayed_before_promotion;  // On a primary that was seen as a standby.
  std::optional<Instant> advanced_at;           // When furthest() last changed.
  std::optional<Instant> streamed_at;           // When the leader last listed the member as a streaming standby.
  // The timeline that was last known for certain, and the position at that time.
  int timeline = 0;
  std::optional<long long> timeline_position;
  std::optional<int> least_timeline;  // The latest that the running server has shown, if only in its last checkpoint.

  std::optional<long long> furthest() const { return std::max(received, replayed); }
};

// What the other servers report about their streams to a standby that does not respond. See RecordFeeds().
struct Feed {
  bool has_own_name = false;  // A sender has had the member's name, so no sender with another name serves it.
  std::optional<Instant> seen_at = {};  // Absent unless a stream may lead to it now.
  bool is_measured = false;        // The positions are those of that stream.
  std::optional<long long> flushed = {}, replayed = {};  // It has at least this much. They are kept when the stream ends.
};

// A member's record as a primary.
struct WriteRecord {
  std::optional<PollTime> last_writable;  // Once this is set, the member may be the leader, whatever its site.
  std::optional<PollTime> stopped;        // The first poll after `last_writable` that was not writable.
  bool stop_timed_out = false;
  Seen<CommitWaiters> commits;
  const Cause* trouble = nullptr;  // The open session works, but new sessions, rows or commits fail.
};

// The signs that distinguish a shutdown from a crash.
struct StopSigns {
  bool shut_down_as_primary = false;  // A shutdown was requested since the member was last writable.
  bool shut_down = false;             // A shutdown was requested since the member last responded.
  bool was_gone = false;              // A poll has found no server since the member last responded.
  bool crashed = false;               // A session crashed and ended all others.
};

// What Patroni reports about a member, and the state of the member's own Patroni.
struct PatroniRecord {
  std::optional<PatroniMember> entry;  // From the last member list that contained it.
  Instant listed_at;
  int list = 0;  // PatroniLook::list of that list.
  std::string api_url;
  Seen<bool> alive;
  bool has_responded = false;  // The API URL is known to work from this host.
  std::optional<Instant> silent_since;
  bool watchdog_failed = false;  // Its Patroni requires a watchdog and has none.
};

// The waiting time of PostgresConnectionsNearLimit and PostgresPoolNearLimit.
constexpr Duration kNearLimitWait = std::chrono::minutes(5);

// Everything known about one member of a data set.
struct Member {
  MemberAddress address;
  Instant last_present;        // When Patroni last listed it, or it last responded to SQL.
  std::optional<SqlLook> sql;  // The result of the last poll.
  PollRecord poll;
  ServerIdentity server;
  WalProgress wal;
  Feed feed;
  WriteRecord writes;
  StopSigns stop;
  Restarts restarts;
  PatroniRecord patroni;
  Seen<Activity> activity;
  Seen<ServerHealth> health;
  Excess connections = Excess::OfLimit(kNearLimitWait);
  std::map<std::string, Excess> pools;  // By application, for those that have sessions.
  FailedMeasurements failed_queries;  // See SqlLook::errors.

  bool Fresh(Instant now) const { return sql && now - poll.last.end < poll.fresh_for; }
  bool Answers(Instant now) const { return Fresh(now) && sql->answer == Answer::kAnswered; }
  bool Writable() const { return sql && sql->Writable(); }  // It had the role of a primary in the last poll.
  bool TakesWrites() const;                                 // Writes succeeded there, too.
  bool HasReceiver(Instant now) const;                      // It is a standby that is connected to its upstream server.
  bool MayHaveReceiver(Instant now) const { return HasReceiver(now) || (sql && sql->in_recovery && sql->hides_receiver); }
};

// Whether both members led to the same server when they last responded.
bool IsSameServer(const Member& a, const Member& b);

// The indexes of the standby's limits that are lower than the leader's. Its replay stops where the leader raised one.
std::vector<std::size_t> LowerLimits(const Member& standby, const Member& leader);

// Whether Patroni last listed the member as the leader of a standby cluster, which passes the check of /leader.
inline bool IsStandbyLeader(const Member& m) { return m.patroni.entry && m.patroni.entry->role == "standby_leader"; }

// Updates a member with the result of an SQL poll.
void RecordPoll(Member& member, const SqlLook& look, PollTime time);
void RecordConnections(Member& member, const ServerHealth& health, const Objectives& objectives, Instant at);

using Members = std::map<MemberId, Member>;

// The server that a session through a route has reached.
struct Landing {
  enum class Kind {
    kUnknown,  // No server responded, or not all members are identified yet.
    kMember,
    kUnlisted,  // A server of the data set to which no member's address leads.
    kForeign,   // A server of another data set.
  };
  Kind kind = Kind::kUnknown;
  std::string member = {};  // The label, for kMember.
  std::string standby_leader_of = {};  // The member's site, if it leads the standby cluster there.
};

// Who answers by SQL now, and whether it takes writes; nobody else is in it.
using Roles = std::map<MemberId, bool>;
Roles RolesAt(const Members& members, Instant now);

// Whether the leader has listed the member as a streaming standby in the last seconds. It goes on doing so for up to
// wal_sender_timeout after the standby's machine has failed.
bool IsStreamedTo(const Member& member, Instant now);

// The timeline that the member's WAL is of, if it is sure. A standby's last checkpoint may be minutes old, so it proves
// only that the standby has reached `leader_timeline`. That is all the evidence for one that is fed from an archive.
std::optional<int> SureTimeline(const Member& member, int leader_timeline);

// The server that answered, whatever the address: its data set and the start of its postmaster. "" if none did.
std::string ServerOf(const SqlLook& look);

// What a look met: whether writes are accepted there.
PollOutcome MetBy(const SqlLook& look);

// Whether the host responded at all, if only by refusing the connection.
bool ReachedHost(const SqlLook& look);

// What a look proves, and when. Who waits for the address that a name has proves a failure as of his question. And once
// we have it, others who asked too early may wait on: only then it works for everybody.
Attempt AttemptBy(Result result, const SqlLook& look, const Look& times);

// The state of a member as a word of the closed set kMemberStates.
extern const std::vector<std::string_view> kMemberStates;
std::string_view StateOf(const SqlLook& look);

// The name of a member for the page: its own, or site/name where two sites share it.
std::string LabelOf(const Members& members, const MemberId& id);
// The member that an earlier process knew by this label, with its site or without.
MemberId IdOf(const Members& members, const DataSetOptions& options, const std::string& label);
// The labels of the members that accept writes, one for each server.
std::vector<std::string> WriterLabels(const Members& members);
