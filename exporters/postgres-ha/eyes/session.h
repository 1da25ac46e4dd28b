#pragma once
#include <algorithm>
#include <string>
#include <vector>

#include "common/net/moved_servers.h"
#include "exporters/postgres-ha/evidence.h"
#include "exporters/postgres-ha/eyes/clock_offset.h"
#include "exporters/postgres-ha/eyes/connection.h"
#include "exporters/postgres-ha/eyes/optional_functions.h"
#include "exporters/postgres-ha/eyes/renewal.h"
#include "exporters/postgres-ha/eyes/shutdowns.h"

// Reads the answer to the statement that watches. DataLoss when it does not say whether the server leads.
absl::Status ReadWatch(const Row& row, SqlLook& look);

// Identifies the server at one address of `login.host`, for NameEye.
absl::StatusOr<std::string> IdentifyPostgres(const ConnectionOptions& login, const std::string& address,
                                             const Deadline& deadline);

// A session that can tell where it is: which server, in which role, how far.
class Session {
 public:
  explicit Session(ConnectionOptions options,
                   Duration give_up_pending = std::chrono::seconds(60), bool is_route = false);

  // Looks through the session, opening it where there is none; one round trip. Whatever happens,
  // look.answer says how the server answered.
  absl::Status See(const Deadline& deadline, SqlLook& look);
  // The same, and asks `more` in the same round trip; their answers, one per statement.
  absl::StatusOr<Responses> SeeAnd(const StatementGroups& more, const Deadline& deadline, SqlLook& look);
  // Like SeeAnd(), but of the server's state `look` gets only the role. The whole poll costs a new session 3 ms of the
  // server's CPU time, because its caches of the catalogs are empty.
  absl::StatusOr<Responses> SeeRoleAnd(const StatementGroups& more, const Deadline& deadline, SqlLook& look);
  // The server's name for the configured database, which a pooler may translate.
  const std::string& database_at_server() const { return database_at_server_; }
  // For a session that is kept, after `look` has been posted: ends or renews it if an operator may be waiting for it.
  void GiveWay(const SqlLook& look, const Deadline& deadline);
  // Ends the session if the polls have announced a lock on their database since it began, and returns whether it did.
  bool LeaveLockedDatabase();
  const SessionRenewal& renewal() const { return renewal_; }
  // Whether new sessions to this address no longer reach the server that started then. A kept session follows them.
  Move MoveFrom(double start_unix_seconds) const;
  Instant asks_again() const { return std::max(connection_.asks_again(), not_before_); }  // who refused us
  Connection& connection() { return connection_; }
  const Connection& connection() const { return connection_; }

 private:
  absl::Status Resume(const Deadline& deadline);
  absl::StatusOr<Responses> Ask(const StatementGroups& more, const Deadline& deadline, SqlLook& look);
  absl::StatusOr<Responses> AskRole(StatementGroups groups, const Deadline& deadline, SqlLook& look);
  absl::StatusOr<Responses> Conclude(absl::StatusOr<Responses> answers, SqlLook& look);
  absl::StatusOr<Row> AskOneRow(const Statement& statement, std::size_t columns, const Deadline& deadline);
  absl::Status ApplyExemption(const Deadline& deadline, SqlLook& look);
  void TestForDatabaseLock(const Deadline& deadline);
  bool WaitsForDatabaseLock();
  void Identify(const Row& row);
  bool WaitsForPool() const { return connection_.open() && connection_.shares_session() && identified_ != connection_.sessions(); }

  Connection connection_;
  SessionRenewal renewal_;
  const bool is_route_;
  std::string database_at_server_;  // The configured one, whose name a pooler may translate.
  bool is_exempt_ = false;          // That database was last seen to set default_transaction_read_only to off.
  std::string exempt_role_;         // Likewise for a role.
  Instant not_before_ = Instant();  // a statement was refused: none before
  absl::Status refusal_;
  int seen_ = 0;        // the session that was answered last
  int identified_ = 0;  // the session that the facts below are of
  std::string system_identifier_, client_address_;
  double start_unix_seconds_ = 0;
  int version_ = 0;
  std::vector<long long> limits_;
  ClockOffset clock_;
  OptionalFunctions functions_;
  Instant identified_at_, asked_at_;
  const Statement* short_watch_ = nullptr;  // It stands in for the whole poll until `whole_watch_due_`.
  Instant whole_watch_due_;
  std::optional<SmartShutdown> left_for_;  // Set until a server answers again.
  std::optional<Instant> locked_since_;    // The first lock on the database that the present login has met.
};
