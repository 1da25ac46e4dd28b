#pragma once
// An invented course of events: one master, two of its nodes, three Sentinels, all well for 5 s.
#include <string>

#include "tests/exporters/redis-sentinel/deployed.h"

inline const std::string kMaster = "master mymaster 10.88.0.11 6379";
inline const std::string kPromoted = "slave 10.88.0.12:6379 10.88.0.12 6379 @ mymaster 10.88.0.11 6379";
inline const std::string kSwitch = "mymaster 10.88.0.11 6379 10.88.0.12 6379";

struct Course : Replay {
  Course() {
    Views(0, k1);
    for (double t = 0.5; t < 5; ++t) Looks(t, MasterInfo(), ReplicaInfo());
  }
  void Views(double at, const std::string& master, long long epoch = 0) { Step(AllSentinels(at, master, epoch)); }
  // The Sentinels lost their connection to the master, too.
  void Disconnected(double at) {
    for (auto& s : {kS1, kS2, kS3}) {
      MasterView view = ViewOf(s, k1);
      view.master.flags.disconnected = true;
      Step(SentinelEvidence(at, at + 0.01, s, {view}));
    }
  }
  void Looks(double at, Info one, Info two) {
    Step(NodeEvidence(at, at + 0.01, k1, std::move(one)));
    Step(NodeEvidence(at, at + 0.01, k2, std::move(two)));
  }
  void Fails(double from, double until, const std::string& node = k1) {
    for (double t = from; t < until; t += 0.2) Step(NodeFailed(t, t + 0.01, node));
  }
  void Event(double at, const std::string& name, const std::string& text, bool late = false) {
    Step(EventEvidence(at - 0.1, at, kS1, name, text, late));
  }
  std::string LastKind() const { return failover().kind; }
  double Incidents(const std::string& kind) const {
    return Value("redis_sentinel_incidents_total", "{master_name=\"mymaster\",kind=\"" + kind + "\"}");
  }
};
