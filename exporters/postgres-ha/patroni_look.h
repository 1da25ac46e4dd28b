#pragma once
#include <optional>
#include <string>
#include <vector>

// One look at a Patroni by REST.
struct PatroniMember {
  std::string name, role, state, host, api_url;
  int port = 0;
  std::optional<int> timeline;
  bool pending_restart = false;
  bool nofailover = false;         // tagged so: no candidate
  std::string site = {};           // its tag `site`, for a cluster that spans several
  bool nosync = false;             // tagged nosync, nostream or with sync_priority 0: never a synchronous standby
  bool cascades = false;           // tagged replicatefrom
};
// A line of /history: a leader began a new timeline.
struct Promotion {
  int ended_timeline = 0;          // the new one is the next number
  long long switch_position = 0;   // bytes of WAL at which the old one ended
  std::optional<double> unix_seconds;
};
// What is in force by /config; absent what could not be read.
struct PatroniConfig {
  static constexpr double kDefaultTtlSeconds = 30, kDefaultLoopWaitSeconds = 10, kDefaultRetryTimeoutSeconds = 10;

  std::optional<double> ttl_seconds, loop_wait_seconds, retry_timeout_seconds;
  std::optional<long long> maximum_lag_on_failover_bytes;
  std::optional<bool> synchronous_mode, standby_cluster;
  bool synchronous_strict = false;  // writes wait for a synchronous standby, also where none is left
  bool failsafe = false;           // the leader goes on without its store, as long as it reaches all members
  bool read_only = false;          // default_transaction_read_only, of all members
  bool has_pre_promote = false;              // A script may delay or prevent a promotion.
  double race_backoff_seconds = 0;           // primary_race_backoff
};
struct PatroniLook {
  bool alive = false;              // /liveness or /cluster answered
  bool has_cluster = false;        // /cluster answered: members, paused and scheduled are known
  std::string asked;               // host:port of the URL that was asked
  int list = 0;                    // counts the answers: the members of several sites may be in one
  std::vector<PatroniMember> members;
  bool paused = false;
  std::optional<double> scheduled_switchover_unix_seconds;
  // Asked now and then only.
  std::optional<std::vector<Promotion>> history;       // oldest first
  std::optional<PatroniConfig> config;
  std::optional<double> dcs_last_seen_unix_seconds;    // by the Patroni that was asked
  std::optional<bool> watchdog_failed;                 // it requires one and has none: it will not lead
  std::string omission = {};                           // Why `members` is incomplete, if it is.
};
