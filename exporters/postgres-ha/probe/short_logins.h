#pragma once
#include <functional>
#include <map>
#include <string>

#include "exporters/postgres-ha/eyes/connection.h"

// The sessions through which a probe reads what only one database shows. They end with the request, because a lasting
// session there would make a restore fail. At most one is open, beside the probe's session for the server's statistics.
class ShortLogins {
 public:
  // `may_log_in` returns why the server must get no further login now.
  ShortLogins(ConnectionOptions options, bool is_direct, std::function<absl::Status()> may_log_in)
      : options_(std::move(options)), is_direct_(is_direct), may_log_in_(std::move(may_log_in)) {}

  // Begins a request. `statistics` must outlive it. It `is_in_the_way` if it is in the application's database, and so
  // ends with the request, too.
  void Begin(Connection& statistics, bool is_in_the_way);

  // Both return a session in the database, which is valid until the next call. The first leaves the login to the
  // caller. The second never returns a session that lasts, so the caller may leave settings or locks in it.
  absl::StatusOr<Connection*> SessionIn(const std::string& database, const Deadline& deadline);
  absl::StatusOr<Connection*> OpenDisposable(const std::string& database, const Deadline& deadline);
  // Logs in, and notes whether the role had a slot for that.
  absl::Status Open(Connection& session, const Deadline& deadline);

  // Ends the short login, if one is open.
  void End(const Deadline& deadline);
  // Ends every session that OpenDisposable() may have returned.
  void EndDisposable(const Deadline& deadline);
  // Forgets the logins that still wait, because the server is another one.
  void Forget() { logins_.clear(); }

  // Whether the role's connection limit has refused a login of a direct probe, which then uses only one session.
  bool lacks_slot() const { return lacks_slot_; }

 private:
  absl::StatusOr<Connection*> LoginTo(const std::string& database, const Deadline& deadline);

  const ConnectionOptions options_;
  const bool is_direct_;
  const std::function<absl::Status()> may_log_in_;
  Connection* statistics_ = nullptr;
  bool is_in_the_way_ = false;
  std::map<std::string, Connection> logins_;  // By database. Between requests it has only abandoned ones.
  Connection* current_ = nullptr;
  bool lacks_slot_ = false;
};
