#pragma once
// What happens to a simulated site.
#include <functional>
#include <string>
#include <vector>

#include "tests/exporters/redis-sentinel/watcher.h"

namespace truths {

constexpr double kChange = 12, kEnd = 52;

struct Truth {
  std::string name;
  std::function<void(SimulatedSite&)> before;        // Applied at the start.
  std::function<void(SimulatedSite&, double)> then;  // Applied at each tick from kChange on.
  // Whether no failover is possible, as far as an observer can know that many seconds after the change.
  std::function<bool(const SimulatedSite&, double)> alone = [](auto&, double) { return false; };
  bool retired = false;
  double seconds = kEnd;
};

inline void Nothing(SimulatedSite&) {}
// True in the one tick that is `at` seconds after the change.
inline bool Once(double since, double at) { return since >= at - kTick / 2 && since < at + kTick / 2; }
inline void Kill(SimulatedSite& s, std::size_t node) { s.nodes[node].alive = false; }

// These simulate containers, which get a new address at each start.
inline void StopAll(SimulatedSite& s) {
  for (auto& node : s.nodes) node.alive = false;
}
inline void StopSentinels(SimulatedSite& s) {
  for (auto& sentinel : s.sentinels) sentinel.alive = false;
}
inline void Recreate(SimulatedSite& s) {
  s.nodes.clear();
  s.listed.clear();
  for (std::string host : {"10.88.0.21", "10.88.0.22", "10.88.0.23"}) {
    s.listed.push_back(host + ":6379");
    s.nodes.push_back({s.listed.back(), "run of " + host, "b", ""});
  }
  s.nodes[0].master = true;
  s.master = s.listed[0];
}
inline void RecreateSentinels(SimulatedSite& s, bool remember) {
  const std::vector<SimulatedSentinel> before = s.sentinels;
  for (auto& sentinel : s.sentinels) sentinel.run += " old";
  int n = 20;
  for (auto& sentinel : before) {
    const std::string host = "10.88.0." + std::to_string(++n);
    s.sentinels.push_back({host + ":26379", remember ? sentinel.run : "run of S " + host});
  }
}

inline std::vector<Truth> Truths() {
  auto never = [](auto&, double) { return true; };
  return {
      {"all is well", Nothing, [](auto&, double) {}},
      {"all is well for long", Nothing, [](auto&, double) {}, [](auto&, double) { return false; }, false, 120},
      {"the master dies", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) Kill(s, 0);
       }},
      {"the master dies and comes back", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) Kill(s, 0);
         if (Once(t, 10)) s.Restart(s.nodes[0]);
       }},
      {"the master is restarted at once", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) Kill(s, 0);
         if (Once(t, 1)) s.Restart(s.nodes[0]);
       }},
      {"the master returns empty, and wipes its replicas", [](auto& s) { s.down_after = 30; },
       [](auto& s, double t) {
         if (Once(t, 0)) Kill(s, 0);
         if (!Once(t, 14)) return;
         s.Restart(s.nodes[0]);
         s.nodes[0].keys = 0;
         for (int i : {1, 2}) s.Follow(s.nodes[i], s.nodes[0]);
       }},
      {"the master freezes for 15 s", Nothing, [](auto& s, double t) { s.nodes[0].frozen = t < 15; }},
      {"the master freezes for 10 s, and nobody minds", [](auto& s) { s.down_after = 30; },
       [](auto& s, double t) { s.nodes[0].frozen = t < 10; }},
      {"the master is slow", Nothing, [](auto& s, double) { s.nodes[0].slow = true; }},
      {"the master's memory is full", Nothing, [](auto& s, double) { s.nodes[0].memory_full = true; }},
      {"the master's disk is full", Nothing, [](auto& s, double) { s.nodes[0].disk_full = true; }},
      {"master and successor die", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) Kill(s, 0);
         if (Once(t, 12)) s.At(s.master)->alive = false;
       }},
      {"a replica dies", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) Kill(s, 2);
       }},
      {"SENTINEL FAILOVER", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) {
           s.Promote(s.nodes[1]);
           s.Switch(kChange + t, k2);
         }
       }},
      {"a replica is promoted by hand", Nothing,
       [](auto& s, double t) {
         if (!Once(t, 0)) return;
         s.Promote(s.nodes[1]);
         s.nodes[1].obeys = false;
       }},
      {"no majority, and two are promoted by hand", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) {
           Kill(s, 0);
           s.sentinels[1].alive = s.sentinels[2].alive = false;
         }
         if (!Once(t, 5)) return;
         for (int i : {1, 2}) {
           s.Promote(s.nodes[i]);
           s.nodes[i].obeys = false;
         }
       },
       [](auto&, double t) { return t > 8; }},
      {"the master dies without a majority", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) s.sentinels[1].alive = s.sentinels[2].alive = false;
         if (Once(t, 10)) Kill(s, 0);
       },
       [](auto&, double t) { return t > 8; }},
      {"the master dies, and no replica may be promoted",
       [](auto& s) { s.nodes[1].priority = s.nodes[2].priority = 0; },
       [](auto& s, double t) {
         if (Once(t, 10)) Kill(s, 0);
       },
       never},
      {"the only replica is the master itself",
       [](auto& s) {
         s.nodes.resize(1);
         s.listed = {k1, k2};
         s.names.emplace(k2, k1);
       },
       [](auto& s, double t) {
         if (Once(t, 15)) Kill(s, 0);
       },
       never},
      {"the only replica has two names",
       [](auto& s) {
         s.nodes.resize(2);
         s.listed = {k1, k2, kReplicaAlias};
         s.names.emplace(kReplicaAlias, k2);
       },
       [](auto& s, double t) {
         if (Once(t, 15)) Kill(s, 0);
       },
       never},
      {"the Sentinels may not promote", [](auto& s) { s.may_promote = false; },
       [](auto& s, double t) {
         if (Once(t, 0)) Kill(s, 0);
       },
       [](auto& s, double t) { return s.failed_attempts > 0 && t > 14; }},
      {"the Sentinels may not vote", [](auto& s) { s.may_vote = false; },
       [](auto& s, double t) {
         if (Once(t, 0)) Kill(s, 0);
       },
       [](auto&, double t) { return t > 15; }},
      {"the deployment is retired", Nothing,
       [](auto& s, double t) {
         for (auto& sentinel : s.sentinels) sentinel.monitors = false;
         if (Once(t, 6)) Kill(s, 0);
         if (Once(t, 7)) {
           Kill(s, 1);
           Kill(s, 2);
         }
       },
       [](auto&, double) { return false; }, true},
      {"another team's Redis gets a replica's address", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) Kill(s, 2);
         if (Once(t, 3))
           s.nodes[2] = {k3, "run of another", "x", "", true, false, false, true, false, false, false, false};
       }},
      {"another team's Redis gets the old master's address", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) Kill(s, 0);
         if (Once(t, 15))
           s.nodes[0] = {k1, "run of another", "x", "", true, false, false, true, false, false, false, false};
       }},
      {"the replicas hold more than their own memory allows",
       [](auto& s) { s.nodes[1].memory_full = s.nodes[2].memory_full = true; },
       [](auto& s, double t) {
         if (Once(t, 10)) Kill(s, 0);
       },
       never},
      {"the last replica follows another team's master",
       [](auto& s) {
         s.nodes.resize(2);
         s.listed = {k1, k2};
       },
       [](auto& s, double t) {
         if (Once(t, 0)) {
           s.nodes[1].ours = false;
           s.nodes[1].history = "x";
           s.nodes[1].follows = "10.99.0.1:6379";
         }
         if (Once(t, 25)) Kill(s, 0);
       },
       [](auto&, double t) { return t > 8; }},
      {"all are recreated with other addresses", [](auto& s) { s.epoch = 7; },
       [](auto& s, double t) {
         if (Once(t, 0)) {
           StopAll(s);
           StopSentinels(s);
         }
         if (Once(t, 2)) {
           Recreate(s);
           RecreateSentinels(s, false);
           s.epoch = 0;
         }
       }},
      {"all are restarted, get other addresses, and remember", [](auto& s) { s.epoch = 7; },
       [](auto& s, double t) {
         if (Once(t, 0)) {
           StopAll(s);
           StopSentinels(s);
         }
         if (Once(t, 6)) {
           Recreate(s);
           RecreateSentinels(s, true);
         }
       }},
      {"all are restarted, get other addresses, and the Sentinels go back to those that they saved", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) StopAll(s);
         if (Once(t, 1)) Recreate(s);
         // Some Sentinels follow the master's name, and briefly list the new process under its old address.
         if (t > 1 && t < 4)
           for (auto& sentinel : s.sentinels) sentinel.links[k1].run = s.nodes[0].run;
         if (Once(t, 1)) s.listed.push_back(k1);
         if (Once(t, 4)) {
           s.master = k1;
           s.listed = {k1, k2, k3};
           ++s.epoch;
         }
       }},
      {"the replicas are started anew elsewhere, one after the other", Nothing,
       [](auto& s, double t) {
         for (int i : {1, 2}) {
           if (Once(t, 8 * i - 8)) Kill(s, static_cast<std::size_t>(i));
           if (!Once(t, 8 * i - 7)) continue;
           const std::string address = "10.88.0.2" + std::to_string(i) + ":6379";
           s.nodes.push_back({address, "run of " + address, "a", ""});
           s.listed.push_back(address);
         }
         if (Once(t, 25)) Kill(s, 0);
       }},
      {"somebody makes the master a replica", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) s.nodes[0].master = false;
       }},
      {"all machines sleep for 20 s", Nothing,
       [](auto& s, double t) {
         for (auto& node : s.nodes) node.frozen = t < 20;
         for (auto& sentinel : s.sentinels) sentinel.alive = t >= 20;
       }},
      {"the servers are restarted, and get other addresses", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) StopAll(s);
         if (Once(t, 1)) Recreate(s);
       }},
  };
}

}  // namespace truths
