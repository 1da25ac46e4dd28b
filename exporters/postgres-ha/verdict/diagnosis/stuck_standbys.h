#pragma once
#include <map>
#include <optional>
#include <string>

#include "common/json.h"
#include "common/text/json_writer.h"
#include "exporters/postgres-ha/verdict/diagnosis/snapshot.h"

// Carries the lag and the divergence of a standby across a restart of the exporter, for as long as that standby has
// not moved. A new process knows neither when the leader wrote its WAL, nor the position of a standby that is down.
class StuckStandbys {
 public:
  // Notes the standbys that are behind or have diverged. Call it after each poll of the leader.
  void Observe(const Members& members, const FailoverHistory& history, Instant now);
  // Returns LagOf(), raised to what an earlier process knew.
  ReplicationLag Lag(const MemberId& id, const Members& members, const FailoverHistory& history, Instant now) const;

  int revision() const { return revision_; }
  JsonValue Save(Instant now) const;
  void Restore(JsonView saved, Instant saved_at, Instant now);

 private:
  struct Ahead {
    MemberId leader;
    std::optional<long long> position;
    double bytes = 0;
  };
  void RememberStandbysAhead(const Members& members, const FailoverHistory& history, Instant now);

  // A standby has been behind since then, and was at this position.
  struct Behind {
    std::optional<long long> position;
    Instant since;
  };
  struct Standby {
    std::optional<Behind> receipt, replay;
    double diverged_bytes = 0;
  };

  std::map<std::string, Standby> present_, earlier_;  // By label.
  Instant next_update_ = Instant::min();
  // Standbys that were ahead of the leader. That proof would vanish once the leader has written as much.
  std::map<MemberId, Ahead> ahead_;
  int revision_ = 0;
};
