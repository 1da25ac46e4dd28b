#pragma once
// Three hosts with a node and a Sentinel each, and what their Sentinels say.
#include <string>
#include <vector>

#include "tests/exporters/redis-sentinel/replay.h"

inline std::vector<RedisEvidence> AllSentinels(double at, const std::string& master,
                                               long long epoch = 0) {
  std::vector<RedisEvidence> all;
  for (auto& s : {kS1, kS2, kS3})
    all.push_back(SentinelEvidence(at, at + 0.01, s, {ViewOf(s, master, epoch)}));
  return all;
}

inline void Step(Deployment& d, const std::vector<RedisEvidence>& all) {
  for (auto& e : all) d.Step(e, NowAt(EndOf(e)));
}

// The reason for which no failover is possible, or "".
inline std::string Blocked(const Deployment& d, double at) {
  for (auto* reason : {"no_sentinel", "no_quorum", "no_majority", "tilt", "disagreement",
                       "no_eligible_replica", "unsynced_replica", "pause"})
    if (ValueOf(d, at, std::string("redis_sentinel_failover_blocked{master_name=\"mymaster\",") +
                           "reason=\"" + reason + "\"}") == 1)
      return reason;
  return "";
}

inline double Possible(const Deployment& d, double at) {
  return ValueOf(d, at, "redis_sentinel_failover_possible" + kName);
}
