#include "exporters/postgres-ha/probe/short_logins.h"

#include <utility>

namespace {

constexpr Duration kLongestShortLogin = std::chrono::seconds(4);
constexpr std::size_t kMostAbandonedLogins = 2;  // One locked database must not cost the others their series.

}  // namespace

void ShortLogins::Begin(Connection& statistics, bool is_in_the_way) {
  statistics_ = &statistics;
  is_in_the_way_ = is_in_the_way;
}

// Continues the login to this database, or ends the one to another database.
absl::StatusOr<Connection*> ShortLogins::LoginTo(const std::string& database, const Deadline& deadline) {
  if (current_ != nullptr && current_->database() == database) return current_;
  End(deadline);
  // The pool may have no second session.
  if (statistics_->shares_session()) statistics_->EndLogin(is_in_the_way_, deadline);
  std::erase_if(logins_, [](auto& item) { return !item.second.HasAbandonedLogin(); });
  if (logins_.contains(database) || logins_.size() >= kMostAbandonedLogins)
    return absl::DeadlineExceededError(statistics_->Where() + ": an earlier login still waits at the server");
  if (auto allowed = may_log_in_(); !allowed.ok()) return allowed;
  ConnectionOptions login = options_;
  login.database = database;
  login.may_fall_back = false;
  login.session_settings = !statistics_->shares_session();  // PgBouncer would log a refused connection each time.
  current_ = &logins_.try_emplace(database, std::move(login)).first->second;
  const bool is_barred = statistics_->uses_fallback() && !statistics_->stands_in();
  if (!is_barred) current_->Imitate(*statistics_);  // The name may have several addresses.
  current_->NoteStall(LoginStall::kAtServer);
  return current_;
}

// The database of the statistics' session needs no further login, which would cost the server more than the queries do.
absl::StatusOr<Connection*> ShortLogins::SessionIn(const std::string& database, const Deadline& deadline) {
  if (database != statistics_->database()) return LoginTo(database, deadline);
  End(deadline);
  return statistics_;
}

absl::Status ShortLogins::Open(Connection& session, const Deadline& deadline) {
  absl::Status opened = session.Open(deadline.AtMost(kLongestShortLogin));
  lacks_slot_ |= is_direct_ && session.answer() == Answer::kLimited;
  return opened;
}

absl::StatusOr<Connection*> ShortLogins::OpenDisposable(const std::string& database, const Deadline& deadline) {
  const bool ends_anyway = is_in_the_way_ || statistics_->shares_session() || lacks_slot_;
  const auto session = ends_anyway ? SessionIn(database, deadline) : LoginTo(database, deadline);
  const absl::Status opened = session.ok() ? Open(**session, deadline) : session.status();
  return opened.ok() ? session : opened;
}

// A pooler may have lent its session in the configured database from the application.
void ShortLogins::End(const Deadline& deadline) {
  if (current_ == nullptr) return;
  if (current_->database() == options_.database) current_->EndLogin(/*spares_database=*/true, deadline);
  std::exchange(current_, nullptr)->CloseAtServer();
}

void ShortLogins::EndDisposable(const Deadline& deadline) {
  End(deadline);
  if (is_in_the_way_ || lacks_slot_) statistics_->EndLogin(is_in_the_way_, deadline);
}
