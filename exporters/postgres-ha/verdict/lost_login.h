#pragma once
#include <optional>
#include <string>

#include "common/json.h"
#include "common/text/json_writer.h"
#include "exporters/postgres-ha/evidence.h"
#include "exporters/postgres-ha/verdict/verified_check.h"

// A server that comes back without its data also lacks the exporter's role, and then cannot be asked about its data.
// This class weighs that against an ordinary change of the password, which the server reports in the same words.
class LostLogin {
 public:
  enum class Suspicion {
    kNone,
    kPossible,  // The server may have been replaced, but nothing shows it.
    kLikely,    // The login worked until the server stopped, or the server says that the role does not exist.
  };

  // `login` names the exporter's role and database.
  void Configure(std::string login) { login_.Configure(std::move(login)); }
  // Both take evidence on the last leader.
  void ObservePoll(const SqlLook& look, const Now& now);
  void ObserveNewSession(Answer answer);
  Suspicion At(const Now& now) const;

  int revision() const { return revision_ + login_.revision(); }
  JsonValue Save() const;
  void Restore(JsonView saved);

 private:
  struct Signs {
    bool was_locked_out = false;  // New sessions were rejected while the open one still worked.
    bool has_stopped = false;     // The server has been down since it last responded.
    std::optional<double> rejected_unix_seconds = {};
    bool operator==(const Signs&) const = default;
  };

  VerifiedCheck login_;
  Signs signs_;
  bool has_responded_ = false;  // To this process.
  std::optional<Instant> down_since_;
  std::string rejection_;
  int revision_ = 0;
};
