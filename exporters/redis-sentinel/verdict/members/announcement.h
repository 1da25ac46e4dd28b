#pragma once
#include <optional>
#include <string>

#include "common/json.h"
#include "common/text/json_writer.h"
#include "exporters/redis-sentinel/verdict/members/sentinel_registry.h"
#include "exporters/redis-sentinel/verdict/members/watched.h"

// Tracks the announced master: the node to which the Sentinels send clients.
//
// The master changes when most Sentinels name another node, unless they are partitioned and repeat an old
// configuration. The configuration with the highest epoch is the true one, as long as any Sentinel may still follow it.
// A Sentinel's event reveals a change sooner than polls do.
class Announcement {
 public:
  // Sentinels follow the leader of a failover within a tenth of a second, and a slow one within one hello period. Until
  // then, a Sentinel that still names the old master contradicts nothing.
  static constexpr Duration kFollowWithin = std::chrono::seconds(2);

  const std::string& master() const { return master_; }  // Empty until the Sentinels have named one.

  // The node that the Sentinels currently name.
  struct Choice {
    std::string node;
    bool same_server;        // It is the announced master, possibly at another address.
    Instant not_before;      // Of another server: the earliest time at which it can have been announced.
    long long config_epoch;  // The highest epoch among the Sentinels that name it.
    bool by_majority;        // Of all known Sentinels, not only of those that respond.
  };
  // `nodes` shows which addresses belong to one server.
  std::optional<Choice> Choose(const SentinelRegistry& sentinels, const NodesByName& nodes, Instant at) const;
  // Whether the choice has the epoch of the last known master, so that the Sentinels have promoted no node since.
  bool HasSameEpoch(const Choice& choice) const { return !last_.master.empty() && choice.config_epoch == last_.epoch; }
  // Switches to another node, which has been announced since `at` at the latest. `replaced`: it succeeds a known
  // master.
  void Follow(const std::string& node, bool replaced, Instant at);
  // Switches to another address of the same server.
  void Rename(const std::string& node);
  // Records the epoch of a choice. If the epoch shows that the master was replaced and took over again while the
  // exporter was not watching, returns the approximate time of that.
  std::optional<Instant> RecordEpoch(const Choice& choice, Duration stale_after, Instant at);

  // The state that survives a restart, as a JSON object.
  JsonValue Save() const;
  void Restore(JsonView saved);
  int revision() const { return revision_; }

 private:
  // The newest configuration that named the master. Its epoch grows with every change of master, and with nothing else.
  struct Configuration {
    std::string master;  // Empty if another node has taken over and no poll has shown the new epoch yet.
    long long epoch = 0;
    std::optional<Instant> confirmed;  // Absent after a restart of the exporter.
  };

  std::string MostNamed(const SentinelViews& views, const NodesByName& nodes) const;
  Instant LastNamedByMajority(const SentinelRegistry& sentinels, const NodesByName& nodes) const;

  std::string master_;
  std::optional<Instant> announced_at_;
  std::optional<Instant> settled_at_;  // Only polls after this can contradict the announcement.
  long long min_epoch_ = -1;           // A lower bound for the epoch of the announcement.
  Configuration last_;
  int revision_ = 0;
};
