#pragma once
#include <optional>

#include "common/deadline.h"
#include "common/json.h"
#include "common/text/json_writer.h"
#include "exporters/postgres-ha/client_evidence.h"

// Decides what CONNECTION LIMIT 0 means for the application's database. Superusers are exempt from it, and the
// application may be one. So the database is closed only until some client is seen to be served in spite of the limit.
// That finding lasts as long as the limit, however idle the client is afterwards.
class DatabaseLimit {
 public:
  // Clients get this long to show up.
  static constexpr Duration kGrace = std::chrono::seconds(6);

  void Observe(const LimitLook& look, Instant end);
  // Takes a login with the application's identity that has succeeded in this database.
  void ObserveLogin(Instant begin);
  void Forget();

  bool is_zero() const { return zero_since_.has_value(); }
  bool admits_clients() const { return admits_clients_; }  // It is zero all the same.
  bool IsClosed(Instant now) const { return zero_since_ && !admits_clients_ && now >= *zero_since_ + kGrace; }

  int revision() const { return revision_; }
  JsonValue Save() const;
  void Restore(JsonView saved, Instant now);

 private:
  bool ShowsClient(const LimitLook& look) const;
  void Admit();

  std::optional<Instant> zero_since_;
  std::optional<double> open_unix_seconds_;  // When the limit was last seen not to be zero, by the server's clock.
  bool admits_clients_ = false;
  std::optional<LimitLook> previous_;
  int revision_ = 0;
};
