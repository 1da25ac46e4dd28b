#pragma once
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "common/deadline.h"

struct pg_conn;
struct pg_result;

struct FreePostgresResult {
  void operator()(pg_result* result) const;
};
using PostgresResult = std::unique_ptr<pg_result, FreePostgresResult>;

inline constexpr std::size_t kMaxPostgresMessageBytes = 2000;

// The SQLSTATE of a failed statement, or "" if the error is not the server's.
std::string ResultState(const pg_result* result);
// The message of a failed statement, without secrets or values from rows.
std::string ResultMessage(const pg_result* result);

// One connection of libpq, from the start of its login until it is destroyed. One thread may use it at a time.
//
// A wait fails with DeadlineExceeded, after which it may be repeated, or with Unavailable, after which the session is
// over. Only the error of a refused login names the server.
class PostgresSession {
 public:
  using Parameters = std::vector<std::pair<std::string, std::string>>;
  // If it is given, a wait calls it every 100 ms, and ends as at its deadline once it returns false.
  using StillWanted = std::function<bool()>;

  // How the server has announced the end of the session.
  struct Ending {
    bool is_fatal = false;
    bool is_shutdown = false;  // The server was told to stop. Its postmaster has not died.
    bool is_crash = false;     // Another process of the server has crashed.
    std::string message;
  };

  // Starts the login. It blocks while libpq reads files, or looks up a `host` that has no `hostaddr`.
  // With `expands_dbname`, the value of "dbname" may be a whole connection string.
  explicit PostgresSession(const Parameters& parameters, bool expands_dbname = false);
  ~PostgresSession();
  PostgresSession(const PostgresSession&) = delete;
  PostgresSession& operator=(const PostgresSession&) = delete;

  // Completes the login, trying all of its hosts. It may block beyond the deadline: like the constructor, and for a
  // `connect_timeout` that is shorter than the deadline at each address. Its message may have several lines.
  absl::Status AwaitLogin(const Deadline& deadline);
  // Runs a statement that returns exactly one row, in which NULL is "". It uses the simple protocol, and leaves no
  // state behind a pooler. The error of the statement itself is Unknown. Any error leaves the session unusable.
  absl::StatusOr<std::vector<std::string>> QueryRow(const char* statement, const Deadline& deadline);

  // The steps of these two, for a caller that schedules them itself.

  // The events of poll(2) after which to call ContinueLogin(), or 0 once the login has succeeded or failed.
  short login_events() const { return login_events_; }
  void ContinueLogin();

  // Returns the events that have come, or 0 at the deadline.
  int Wait(short events, const Deadline& deadline, const StillWanted& wanted = {}) const;
  // Sends what libpq has queued.
  absl::Status Flush(const Deadline& deadline, const StillWanted& wanted = {});
  // Waits until TakeResult() does not block.
  absl::Status AwaitResult(const Deadline& deadline, const StillWanted& wanted = {});
  // Returns null after the last result of a command. Check IsOver() next.
  PostgresResult TakeResult();

  // Whether the connection is lost, or the server has announced its end. It has no meaning during the login.
  bool IsOver() const;
  const Ending& ending() const { return ending_; }
  // For libpq's functions that do not wait. It is null if there was no memory.
  pg_conn* conn() const { return conn_; }

 private:
  void NoteEnding(const pg_result* message);

  pg_conn* conn_;
  short login_events_ = POLLOUT;
  Ending ending_;
};
