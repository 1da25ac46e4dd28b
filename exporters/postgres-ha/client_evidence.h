#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/endpoint/host_port.h"

// Evidence about other clients than the exporter: what servers and poolers report, and what the application's role
// meets.

// A transaction that holds a lock, and the sessions that wait for it, directly or behind each other.
struct LockQueue {
  int waiting = 0;
  long long pid = 0;  // 0 stands for a prepared transaction, which has no session.
  std::string application = {};
  std::string state = {};
  std::string transaction_start = {};  // It tells two transactions of one session apart.
  std::optional<double> transaction_seconds = {};
};

// A session through which a server streams to a physical standby.
struct WalSender {
  std::string name;                                      // The standby's application_name.
  std::optional<long long> flushed = {}, replayed = {};  // As the standby has reported. Absent without pg_monitor.
};

// What the sessions of a server are doing. Without pg_monitor, only `has_receiver` and the senders' names are known.
struct Activity {
  std::optional<LockQueue> lock_queue = {};  // The longest one.
  bool slots_exhausted = false;              // Only reserved connections are left.
  bool has_receiver = false;                 // A standby is connected to its upstream server.
  bool replay_conflict = false;              // A standby's replay waits for a query.
  std::optional<long long> logins = {};      // So far. It is read only while the exporter distrusts the server.
  bool has_other_roles = false;              // Some client's session is certainly not the exporter's.
  std::vector<WalSender> senders = {};
  bool may_lock_database = false;  // A running statement may be DROP DATABASE or a similar one.
};

// Why a role or a database that has open sessions admits no further one.
struct LoginBarrier {
  enum class Reason { kConnectionLimit, kDisabled, kPasswordExpired };
  std::string subject;  // "role shop" or "database shop".
  Reason reason;
};

// Whether the application's database has CONNECTION LIMIT 0, and what its clients do then. Times are the server's.
struct LimitLook {
  bool is_zero = false;
  double unix_seconds = 0, start_unix_seconds = 0;  // Of this poll, and of the postmaster.
  // The rest is read only after the limit was found to be zero.
  std::optional<bool> is_superuser = {};  // The exporter is.
  // The latest ones among the open sessions of superusers. Exporters do not count.
  std::optional<double> login_unix_seconds = {}, statement_unix_seconds = {};
  std::optional<long long> logins = {};  // Absent if an exporter's logins would be among them.
  // With and without the catalogs. They are absent while a client that is no superuser has a session.
  std::optional<long long> written_rows = {}, written_table_rows = {};
};

// What the statistics of a server say about its health.
struct ServerHealth {
  struct Slot {
    std::string name;
    double retained_bytes = 0;
    bool lost = false;
    std::optional<double> safe_bytes = {};  // How much more it may retain. Absent without a limit.
  };
  bool archiving_fails = false;
  double archive_wait_seconds = 0;
  bool replay_paused = false;
  bool has_recovery_target = false;
  bool lacks_pg_monitor = false;
  bool lacks_sessions = false;  // The query for them, or that for their limit, has failed.
  std::vector<Slot> slots = {};
  std::vector<LoginBarrier> barriers = {};
  double connections_ratio = 0;  // Of those that are not reserved.
  bool has_clients = false;      // Other than the exporter and Patroni.
  double wraparound_ratio = 0;   // Of the way from the forced VACUUM to wraparound.
  // By application_name. Sessions without one may belong to many pools, and are left out.
  std::map<std::string, double> application_sessions = {};
  // By the server's clock.
  std::optional<double> archived_unix_seconds = {};
  std::optional<double> oldest_transaction_unix_seconds = {};
  std::optional<double> checksum_failure_unix_seconds = {};  // The last one.
};

// One poll of a PgBouncer's administration console.
struct PoolerLook {
  static constexpr std::size_t kMaxWaitingPools = 20;
  struct Pool {
    std::string database, user;
    int waiting = 0;
    double longest_wait_seconds = 0;
    std::string last_response = {};  // When a server of this pool last sent data, by PgBouncer's clock.
  };
  std::string address;
  std::optional<std::string> error = {};
  std::vector<Pool> waiting_pools = {};  // Those with waiting clients, longest wait first.
  // By name: "pgbouncer pool_mode", "pgbouncer database shop pool_size". Null if they are unknown.
  std::shared_ptr<const std::map<std::string, std::string>> settings = nullptr;
};

// The sequence that has used the largest share of its values.
struct SequenceUse {
  std::string name;
  double ratio = 0;
};

// One new connection with the application's role, database and statement.
struct ApplicationLook {
  enum class Result {
    kWorks,
    kNoConnection,
    kLoginRejected,
    kStatementFails,
    kTimesOut,
    kReadOnly,
    kWaitsItsTurn,  // The sessions whose locks it met have finished, so a client in the queue would have been served.
    kSequenceExhausted
  };
  Result result = Result::kWorks;
  std::string error = {};
  bool has_worked = false;  // The check has succeeded since it was configured.
  std::optional<SequenceUse> sequence = {};
  HostPort address = {};
  std::optional<double> writable_server = {};  // The start time of the server, if the session could have written there.
  std::map<std::string, std::string> errors = {};  // See SqlLook.
  bool is_local_error = false;                     // The check has not left the exporter's host.
};
