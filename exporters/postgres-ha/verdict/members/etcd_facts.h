#pragma once
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/deadline.h"
#include "common/verdict/seen.h"
#include "exporters/postgres-ha/config.h"
#include "exporters/postgres-ha/evidence.h"

constexpr Duration kEtcdInterval = std::chrono::seconds(5);  // between two looks at a member

struct EtcdHealth {
  // True if a member is healthy, and false if none is and none knows a leader. Absent if no member responds, or if the
  // responses contradict each other.
  std::optional<bool> quorum;
  bool stuck = false;               // The members have a leader and none can commit, as during an alarm.
  std::vector<std::string> all;     // The configured endpoints.
  std::vector<std::string> ill;     // Those that are not healthy.
  std::vector<std::string> silent;  // Those of `ill` that do not respond.
  std::vector<std::string> unseen;  // Those without a poll in the last three intervals.
  std::vector<EtcdLook> looks;      // The last poll of each of the others.
};

// What the members of etcd say, by site, and whether the servers of another store accept connections.
class EtcdFacts {
 public:
  void Step(const std::string& site, const EtcdLook& look, Instant end);
  // Of the one etcd that several sites name members of, or all of them.
  EtcdHealth HealthOf(const std::vector<const SiteOptions*>& sites, const Now& now) const;
  void Step(const StoreLook& look, Instant end);
  Tri Accepts(const std::string& address, Instant now) const;
  std::optional<Instant> OldestPoll(Instant now) const;  // Of those that are still fresh.

 private:
  const EtcdLook* Fresh(const SiteOptions& site, const std::string& endpoint, const Now& now) const;
  // By site and endpoint.
  std::map<std::pair<std::string, std::string>, std::pair<EtcdLook, Instant>> looks_;
  std::map<std::string, Seen<bool>> store_servers_;  // By address.
};
