#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "common/system/network_fault.h"
#include "common/verdict/evidence_queue.h"
#include "common/verdict/eye_board.h"
#include "common/verdict/server_names.h"
#include "common/verdict/tri.h"
#include "exporters/postgres-ha/answer.h"
#include "exporters/postgres-ha/client_evidence.h"
#include "exporters/postgres-ha/data_size.h"
#include "exporters/postgres-ha/patroni_look.h"

// What the eyes of a data set post on its board.

// A member is known by the site it belongs to and its name in Patroni (or in the configuration).
struct MemberId {
  std::string site, name;
  auto operator<=>(const MemberId&) const = default;
};

// What sessions of a primary wait for.
struct CommitWaiters {
  bool for_standby = false, for_disk = false;
  std::optional<long long> flushed;    // bytes of WAL that are on its disk
  std::optional<long long> confirmed;  // and on as many synchronous standbys as commits ask for
  std::vector<std::string> standbys = {};  // to which it streams, by the names that they give their sessions
  double sender_timeout_seconds = 60;  // wal_sender_timeout; 0 means never.
  bool wait_for_replay = false;        // synchronous_commit is remote_apply.
  double retry_interval_seconds = 5;   // wal_retrieve_retry_interval
  bool ignore_standbys = false;        // synchronous_commit is off or local.
};

// One look at a member by SQL.
struct SqlLook {
  Answer answer = Answer::kTimeout;
  bool goodbye = false;  // the session ended because the server was told to stop
  std::string error = {};  // why it is not kAnswered, in the server's own words
  // Somebody else saw it, while the member's own address was silent, for this reason.
  std::string direct_path_error = {};
  // The rest is known when answer is kAnswered.
  bool in_recovery = false, read_only = false;  // read_only: default_transaction_read_only, for all
  std::string system_identifier;
  double start_unix_seconds = 0;        // of the postmaster
  int version = 0;                      // server_version_num
  // max_connections and the others that a standby may not have lower than the leader, in an order that is always the same.
  std::vector<long long> limits = {};
  std::optional<long long> position;    // bytes of WAL: written on a primary, replayed on a standby
  std::optional<long long> received;    // a standby's
  std::optional<int> timeline;          // of a standby it may be minutes old, but for the next one
  std::optional<int> receiving_timeline;  // a standby's, while it streams and we may see it
  std::optional<double> replayed_unix_seconds;  // commit time of the last replayed transaction
  std::optional<double> clock_offset_seconds;   // the server's clock minus ours, see ClockOffset
  bool commits_hang = false;            // a primary's: they wait for a synchronous standby, and none streams
  bool no_transaction_ids = false;      // a primary's: it gives out none until VACUUM has frozen old ones
  std::optional<long long> next_transaction;    // a primary's: it grows with every one that wrote
  bool archive_fed = false;  // a standby's: it is told of an archive, and of no server to stream from
  std::string rejected_functions = {};  // See OptionalFunctions. What they would have shown is absent.
  bool hides_receiver = false, hides_senders = false;  // Therefore Activity says nothing about these.
  bool hides_read_only = false;  // our role has read_only of its own, whatever all others have
  std::optional<CommitWaiters> commits = {};  // asked every second, of a primary
  bool crashed = false;          // the session ended because another one of the server crashed
  // Where its address is a name, see Lookup: when it was asked for, if there was none; and how long others may wait.
  Instant name_asked = Instant::max();
  Duration others_wait = {};
  // A pooler let this new session in, and has no server for its first question.
  bool waits_for_pool = false;
  bool has_several_addresses = false;  // The name that was dialled, see Lookup.
  std::vector<long long> heartbeats = {};  // told of since the last look: transactions of any exporter's
  double replay_delay_seconds = 0;  // a standby's recovery_min_apply_delay
  std::string synchronous_standby_names = {};  // on a standby it applies after a promotion
  bool pooled = false;                      // PgBouncer is on the way
  bool pooler_lacks_server = false;         // `error` is that of PgBouncer's own login to its server
  std::string client_address = {};          // from which the server sees the session come
  std::optional<Activity> activity = {};    // asked every two seconds
  std::optional<ServerHealth> health = {};  // asked at a scrape, and at least every 30 s
  bool lacks_details = false;               // The last request for `health` got no response.
  std::optional<DataSize> size = {};        // a primary's, see SizeSurvey
  // For a member that was found behind a name: the address that was dialled, and what the server calls itself.
  std::string address = {}, own_name = {};
  bool responded_late = false;  // The response to an earlier poll, which had timed out, has come.
  bool yields_to_pool = false;  // The session is renewed after this poll, so a new one may get its place in the pool.
  Instant last_login = Instant::max();  // After a smart shutdown: when the server last admitted a new session.
  bool is_distant = false;              // See Patience.
  bool lacks_database = false;          // The login failed because its database does not exist.
  bool database_refuses = false;        // See RefusesDatabase().
  bool uses_fallback = false;           // The session is in kFallbackDatabase, see ConnectionOptions.
  bool is_leaving = false;              // A lasting session is about to move there.
  bool bars_role = false;               // See BarsFromDatabase().
  bool defaults_to_read_only = false;   // This session's transactions do, whoever has set that.
  std::optional<LimitLook> limit = {};  // Of the configured database. It is read with the activity.
  std::string exempt_role = {};         // It may write in that database, although the server is read-only.
  // The error of each further query that this poll has made, by what the query monitors. It is empty after a success.
  std::map<std::string, std::string> errors = {};
  // Whether it has the role of the one that is written to.
  bool Writable() const { return answer == Answer::kAnswered && !in_recovery && !read_only; }
  // Whether a lasting session is known to stay in the configured database. Otherwise short logins must leave nothing there.
  bool IsConfined() const { return answer == Answer::kAnswered && !uses_fallback && !is_leaving; }
};

// One look at an anchor: something outside that shows whether our own network works.
struct AnchorLook {
  bool reached = false;
};

// One session through a route of the evidence's site. `landed` is the server it landed on, or how it
// did not get to one.
enum class RouteKind { kReadWrite, kReadOnly };
struct RouteLook {
  RouteKind route = RouteKind::kReadWrite;
  bool fresh = false;  // a new session; else the one that is kept open
  SqlLook landed;
  bool by_application = false;  // The new session was that of the application's check.
};

constexpr Duration kApplicationInterval = std::chrono::seconds(5);

// One new session at an address to which clients would be sent if a certain member led.
struct BackendLook {
  std::string name;  // See Backend.
  SqlLook landed;
};

// A server's settings, version, extensions, collations, logical slots and rules of pg_hba.conf, by name.
struct ReportedProperties {
  static constexpr char kInstalled[] = ", installed";  // Follows the version of an extension that is in use.

  std::map<std::string, std::string> values;
  std::map<std::string, std::string> defaults;  // For the settings among them. Other settings have their default.
  bool has_access_rules = false;                // The exporter may read pg_hba.conf.
};

// What makes the transactions of a new session read-only. A setting of the exporter's role does not count.
enum class ReadOnlyBy { kUnknown, kNothing, kDatabase, kServer };

// A new session to a member, beside the one that is kept: what a client meets that connects now.
struct CanaryLook {
  Answer answer = Answer::kTimeout;  // what did not get there proves nothing: the session that is kept works
  double seconds = 0;  // from connect to the answer to a query, or waited so far
  bool disk_full = false;  // the server had no room for a small temporary file
  bool waits_for_pool = false;  // see SqlLook
  std::string error = {};
  std::shared_ptr<const ReportedProperties> properties = nullptr;
  bool disk_untested = false;  // temp_file_limit forbids that file.
  bool database_refuses = false, bars_role = false;  // see SqlLook
  ReadOnlyBy read_only_by = ReadOnlyBy::kUnknown;    // It is known only on a primary, in the configured database.
  std::string damage = {};                           // The error with which the count of its rows has met damage.
  std::map<std::string, std::string> errors = {};    // see SqlLook
  std::string exempt_role = {};                      // `read_only_by` does not apply to it.
  bool meets_limit = false;                          // A connection limit of the role or the database has refused it.
  std::optional<LimitLook> limit = {};               // It is read only while the polls find the limit to be zero.
  bool disk_is_unknown = false;                      // There was no test, or it has proven nothing.
  std::string disk_error = {};
};

// A commit on a member that takes writes.
struct HeartbeatLook {
  bool committed = false;
  double seconds = 0;
  Answer answer = Answer::kTimeout;  // where it was not committed: what came instead
  std::vector<long long> transactions = {};  // that it took, where it was
};

// One look at a HAProxy: its servers (not its front and back ends).
struct HaproxyServer {
  std::string proxy, server;
  std::string status;              // UP, DOWN, "UP 2/3", MAINT, "no check", ...; DRAIN if weight is 0
  Tri up = {};                     // takes sessions
  bool spare = false;              // a backup: it takes none while others do
  Tri declined = {};               // the last check was answered with 503: Patroni says no
  std::string check_status;        // L7OK, L4CON, ...; "" without checks
  std::string address;             // host:port, where it says so
  std::optional<double> sessions, session_limit, queue;
  std::optional<double> connections_total, connection_errors_total, check_failures_total;
  std::optional<double> last_change_seconds;  // how long ago its status changed, in whole seconds
  bool weightless = false;         // It would get no sessions if it were up.
  bool unchecked = false;          // It is down, and nothing checks whether it is up again.
  std::optional<double> rise = {}, fall = {};  // How many checks in a row mark it up, and down.
};
struct HaproxyLook {
  std::string name;                // the configured URL
  bool answered = false;
  std::vector<HaproxyServer> servers;
};

// One look at a member of etcd.
struct EtcdLook {
  std::string endpoint;            // host:port
  bool answered = false;           // the rest is known, as far as it was said
  std::optional<bool> healthy;     // /health: a quorum let it commit
  std::optional<bool> has_leader, is_leader;
  std::optional<long long> database_bytes, database_used_bytes, raft_term, raft_index,
      raft_applied_index;
  std::optional<int> alarms;       // of the whole etcd
  std::string version;
  std::string member_id = {};
  bool learner = false;            // It has no vote.
  std::optional<int> voters = {};  // Of the whole etcd, according to its member list.
  std::string name = {};           // In that list.
  std::map<std::string, std::string> voter_urls = {};  // By member ID: the first URL that it announces to clients.
  bool hides_status = false;       // The user may read only its health and the member list.
};

// One connection attempt to a server of a store other than etcd.
struct StoreLook {
  std::string address;
  bool accepts = false;
};
constexpr Duration kStoreInterval = std::chrono::seconds(5);

// What etcd pushed about a scope, each at `end`.
struct DcsLook {
  enum class What {
    kConnected,        // the stream is there: what follows is complete; `name` holds the lock
    kLost,             // it ended: events may be missed
    kLockTaken,        // `name` took the leader's lock
    kLockReleased,     // deleted or expired
    kSwitchover,       // asked for by somebody, away from leader `name`
    kFailover,         // asked for without naming a leader
    kRequestCleared,
    kHistory,          // `history` is the new one
  };
  What what = What::kLost;
  std::string name;
  std::vector<Promotion> history;
  std::optional<Instant> not_before;  // kSwitchover, kFailover: scheduled for then
  bool resumed = false;               // kConnected: from where it was lost, so that nothing is missed
  bool late = false;                  // happened before `end`, while the stream was away
};

// A poll of Patroni, etcd, another store or HAProxy that says nothing about that server. It replaces the usual evidence.
struct BlindLook {
  std::string target, error;
  bool lookup_failed = false;  // Otherwise the server has rejected the exporter.
  bool hides_members = false;  // The target is a Patroni.
};

struct Evidence : Look {
  MemberId member;  // name is "" where the site is all that is known
  std::variant<SqlLook, PatroniLook, AnchorLook, RouteLook, BackendLook, CanaryLook, HeartbeatLook, HaproxyLook,
               EtcdLook, StoreLook, DcsLook, PoolerLook, ApplicationLook, NameLook, SizeLook, BlindLook>
      seen;
};

// Returns `look` as the evidence of a poll that has ended with `status`, unless the lookup of the target's name failed.
template <class Observation>
decltype(Evidence::seen) UnlessUnresolved(Observation look, const std::string& target, const absl::Status& status) {
  if (NetworkFaultOf(status) != NetworkFault::kLookupFailed) return look;
  return BlindLook{.target = target, .error = std::string(status.message()), .lookup_failed = true,
                   .hides_members = std::is_same_v<Observation, PatroniLook>};
}
