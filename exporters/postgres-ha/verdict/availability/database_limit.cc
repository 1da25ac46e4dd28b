#include "exporters/postgres-ha/verdict/availability/database_limit.h"

#include <utility>

namespace {

bool HasGrown(std::optional<long long> before, std::optional<long long> now) { return before && now && *now > *before; }

}  // namespace

// The server does not record when the limit was set. A pool may reconnect before the next poll, so each session counts
// that is not known to be older. A pool that never reconnects shows only by its writes, and so do short sessions while
// the logins are not counted. `written_rows` needs a superuser's statement, because autovacuum adds to it, too.
bool DatabaseLimit::ShowsClient(const LimitLook& look) const {
  if (look.login_unix_seconds > open_unix_seconds_) return true;
  if (!previous_) return false;
  const bool superuser_writes =
      HasGrown(previous_->written_rows, look.written_rows) && look.statement_unix_seconds > previous_->unix_seconds;
  return superuser_writes || HasGrown(previous_->logins, look.logins) ||
         HasGrown(previous_->written_table_rows, look.written_table_rows);
}

void DatabaseLimit::Observe(const LimitLook& look, Instant end) {
  if (!look.is_zero) {
    Forget();
    open_unix_seconds_ = look.unix_seconds;
    return;
  }
  if (!zero_since_) {
    zero_since_ = end;
    ++revision_;
  }
  if (previous_ && previous_->start_unix_seconds != look.start_unix_seconds) previous_.reset();
  if (ShowsClient(look)) Admit();
  const auto written_table_rows = previous_ ? previous_->written_table_rows : std::nullopt;
  previous_ = look;
  // Only the test login reads it, and polls come in between.
  if (!look.written_table_rows) previous_->written_table_rows = written_table_rows;
}

void DatabaseLimit::ObserveLogin(Instant begin) {
  if (zero_since_ && begin > *zero_since_) Admit();
}

void DatabaseLimit::Forget() {
  if (is_zero()) ++revision_;
  zero_since_.reset();
  open_unix_seconds_.reset();
  admits_clients_ = false;
  previous_.reset();
}

void DatabaseLimit::Admit() {
  if (!std::exchange(admits_clients_, true)) ++revision_;
}

JsonValue DatabaseLimit::Save() const {
  if (!is_zero()) return JsonObject{};
  return JsonObject{{"admits_clients", admits_clients_}, {"open_at", open_unix_seconds_}};
}

void DatabaseLimit::Restore(JsonView saved, Instant now) {
  const auto admits_clients = saved["admits_clients"].Bool();
  if (!admits_clients) return;
  zero_since_ = now;
  admits_clients_ = *admits_clients;
  open_unix_seconds_ = saved["open_at"].Number();
}
