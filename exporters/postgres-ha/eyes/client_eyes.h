#pragma once
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/endpoint/host_port.h"
#include "common/scrape/scrape.h"
#include "exporters/postgres-ha/eyes/connection.h"
#include "exporters/postgres-ha/eyes/row_counter.h"
#include "exporters/postgres-ha/verdict/verdict.h"

// The sources of client_evidence.h: the application's own login, PgBouncer, and the sessions of a server.

// The server ends the application's statement after application.timeout, and its error needs time to arrive.
inline QueryTimeout TimeoutOf(const ApplicationOptions& application) {
  return {.limit = application.timeout + std::chrono::seconds(1), .key = "application.timeout"};
}

// Connects as the application does every five seconds, and runs its statement in a read-only transaction. It has at
// most one connection, and none while the cluster or its write port is down.
class ApplicationEye : public Collector {
 public:
  ApplicationEye(std::shared_ptr<DataSetBoard> board, ApplicationOptions options);
  Next Look(const Deadline& deadline) override;

 private:
  absl::StatusOr<Responses> RunStatement(const Deadline& deadline);
  absl::Status Check(const Deadline& deadline, ApplicationLook& look);
  void RecordSequence(const Rows& rows);

  const std::shared_ptr<DataSetBoard> board_;
  const ApplicationOptions options_;
  const std::string declare_cursor_;
  HostPort address_;
  std::optional<Connection> connection_;  // To `address_`.
  RowCounter rows_;
  Instant due_, sequences_due_;
  absl::Status status_;
  bool has_worked_ = false;
  bool ignores_exhaustion_ = false;
  std::optional<SequenceUse> sequence_;
};

// Returns the pools of SHOW POOLS in which clients wait, at most 20. Columns are found by name, because each release of
// PgBouncer adds some.
absl::StatusOr<std::vector<PoolerLook::Pool>> ReadWaitingPools(const Rows& show_pools);
// Fills in `last_response` from SHOW SERVERS.
void AddLastResponses(const Rows& show_servers, std::vector<PoolerLook::Pool>& pools);

// Returns PoolerLook::settings. It includes at most 100 databases.
std::map<std::string, std::string> ReadPoolerSettings(const Rows& show_config, const Rows& show_databases);

// Polls the console of one PgBouncer every two seconds, through one session that occupies no server connection.
class PoolerEye : public Collector {
 public:
  PoolerEye(std::shared_ptr<EyeBoard<Evidence>> board, const ConnectionOptions& console, Duration settings_interval);
  Next Look(const Deadline& deadline) override;

 private:
  absl::StatusOr<std::vector<PoolerLook::Pool>> Ask(const Deadline& deadline);
  void RefreshSettings(const Deadline& deadline);

  const std::shared_ptr<EyeBoard<Evidence>> board_;
  const std::string address_;
  const Duration settings_interval_;  // Zero means that they are not read.
  Connection connection_;
  Instant settings_due_;
  decltype(PoolerLook::settings) settings_;
};

// What a server reports about its other clients. No statement returns the text of a query.

// One group of statements, which therefore share one snapshot of the sessions. It takes no lock on a table or catalog.
std::vector<Statement> ActivityStatements();
// Returns nothing if a statement failed.
std::optional<Activity> ReadActivity(std::span<const absl::StatusOr<Rows>> answers);

// Finds the roles and databases that have open sessions and would admit no further one.
const Statement& LoginBarriersStatement();
std::vector<LoginBarrier> ReadLoginBarriers(const absl::StatusOr<Rows>& answer);
