#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/deadline.h"
#include "common/verdict/seen.h"
#include "exporters/postgres-ha/verdict/members/members.h"
#include "exporters/postgres-ha/verdict/members/patroni_against_sql.h"

// What Patroni currently reports about one site. Each part is absent if it is unknown or stale.
struct PatroniSite {
  struct State {
    bool paused = false;
    std::optional<double> scheduled_switchover_unix_seconds;
  };
  std::optional<State> state;
  std::optional<PatroniConfig> config;
  std::optional<std::vector<Promotion>> history;
  Instant config_polled = Instant::min();
  Tri responds = {};  // Any Patroni on the site does. Unknown if none has been polled lately.

  const PatroniConfig* settings() const { return config ? &*config : nullptr; }
};

// What Patroni says of the sites of a data set, beyond their members.
// The newest word counts, whichever Patroni of the site it came from. What is too old is not shown:
// /cluster after kPatroniFresh, /config and /history after three minutes, /patroni after half a
// one.
class PatroniFacts {
 public:
  // `member`: whose Patroni was asked, "" if that is not known.
  void Step(const MemberId& member, const PatroniLook& look, Instant end);
  // Records whether the Patroni that was polled for `site` has responded.
  void ObserveContact(const std::string& site, const PatroniLook& look, Instant end);
  void KeepOnlySitesOf(const DataSetOptions& options);
  // Whether Patroni makes the servers of the site read-only.
  bool IsReadOnly(const std::string& site, const Now& now) const;
  PatroniSite At(const std::string& site, Instant now) const;
  // When the member's Patroni last reached its store, in Unix seconds.
  std::optional<double> StoreContactOf(const MemberId& member, Instant now) const;

 private:
  struct Site {
    Seen<PatroniSite::State> state;
    Seen<PatroniConfig> config;
    Seen<std::vector<Promotion>> history;
    std::map<std::string, Seen<bool>> alive;  // By address.
  };
  std::map<std::string, Site> sites_;
  std::map<MemberId, Seen<double>> last_seen_;
};
