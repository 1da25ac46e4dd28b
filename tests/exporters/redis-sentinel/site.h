#pragma once
// Simulates Redis nodes and their Sentinels in steps of 0.1 s, following the rules of sentinel.c. Times are seconds
// since the start.
#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tests/exporters/redis-sentinel/replay.h"

inline constexpr double kTick = 0.1, kSentinelsWait = 3, kFailoverTimeout = 6, kSlowSeconds = 0.7;

struct SimulatedNode {
  std::string address, run, history, before;  // `before` is its replication ID until it was promoted.
  bool alive = true, frozen = false, slow = false;
  bool master = false;
  bool disk_full = false, memory_full = false;
  bool obeys = true;  // It accepts REPLICAOF.
  bool ours = true;   // False for a server of another deployment.
  int priority = 100;
  long long offset = 1000;
  long long keys = 100;
  std::string follows = {};  // Set if it replicates a master of another deployment.
  long long fork = 0;        // The offset at which `before` ended.

  bool Answers() const { return alive && !frozen; }
  bool TakesWrites() const { return Answers() && master && !disk_full && !memory_full; }
};

struct SimulatedSentinel {
  struct Link {  // The Sentinel's connection to a node.
    double ok = 0;
    std::optional<double> asked;
    std::string run;
  };
  std::string address, run;
  bool alive = true, monitors = true;
  std::map<std::string, Link> links = {};

  bool Watches() const { return alive && monitors; }
};

struct SimulatedEvent {
  double at;
  std::string sentinel, name, text;
};

class SimulatedSite {
 public:
  std::vector<SimulatedNode> nodes;
  std::vector<SimulatedSentinel> sentinels;
  std::vector<std::string> listed = {k1, k2, k3};  // The nodes that the Sentinels list.
  std::map<std::string, std::string> names;        // Maps an alias to the address of its node.
  std::string master = k1;                         // The announced master.
  long long epoch = 3;
  bool may_promote = true, may_vote = true;  // The rights of the Sentinels' user.
  double down_after = kSentinelsWait;
  std::vector<SimulatedEvent> events;
  int failed_attempts = 0;

  SimulatedSite() {
    for (auto& address : {k1, k2, k3}) nodes.push_back({address, "run of " + std::string(address), "a", ""});
    nodes[0].master = true;
    for (auto& address : {kS1, kS2, kS3}) sentinels.push_back({address, "run of " + std::string(address)});
  }

  SimulatedNode* At(const std::string& address) {
    for (auto& node : nodes)
      if (node.address == address) return &node;
    auto name = names.find(address);
    return name == names.end() ? nullptr : At(name->second);
  }
  int Watching() const {
    return static_cast<int>(std::count_if(sentinels.begin(), sentinels.end(), [](auto& s) { return s.Watches(); }));
  }
  // Clients ask a Sentinel, and write to the node that it names.
  bool Writable() {
    SimulatedNode* node = At(master);
    return Watching() > 0 && node != nullptr && node->TakesWrites();
  }
  int Masters() const {
    return static_cast<int>(
        std::count_if(nodes.begin(), nodes.end(), [](auto& n) { return n.ours && n.TakesWrites(); }));
  }
  bool CouldTakeOver(const SimulatedNode& node) {
    return node.ours && node.Answers() && node.priority > 0 && node.run != At(master)->run;
  }

  void Promote(SimulatedNode& node) {
    node.master = true;
    node.fork = node.offset;
    node.before = std::exchange(node.history, "of " + node.run);
  }
  void Follow(SimulatedNode& node, const SimulatedNode& of) {
    node.master = false;
    node.history = of.history;
    node.before = of.before;
    node.fork = of.fork;
    node.keys = of.keys;
  }
  void Restart(SimulatedNode& node) {
    node.run += "'";
    node.alive = true;
    if (node.master) node.fork = node.offset;
    if (node.master) node.before = std::exchange(node.history, "of " + node.run);  // It loads its snapshot.
  }

  void Tick(double t) {
    for (auto& node : nodes)
      if (node.TakesWrites()) node.offset += 10;
    for (auto& node : nodes)
      if (!node.master && node.Answers() && At(master) && At(master)->history == node.history)
        node.offset = At(master)->offset;
    for (std::size_t i = 0; i < sentinels.size(); ++i)
      if (sentinels[i].Watches()) Ping(sentinels[i], t, 0.3 * static_cast<double>(i));
    FailOver(t);
    Demote(t);
  }
  bool FindsDown(const SimulatedSentinel& s, const std::string& address, double t) const {
    auto link = s.links.find(address);
    return link != s.links.end() && link->second.asked && t - *link->second.asked > down_after;
  }

 private:
  void Ping(SimulatedSentinel& s, double t, double phase) {
    for (auto& address : listed) {
      auto& link = s.links.try_emplace(address, SimulatedSentinel::Link{phase - 1, {}, ""}).first->second;
      SimulatedNode* node = At(address);
      if (!link.asked && t - link.ok >= 1) link.asked = t;
      if (!link.asked || node == nullptr || !node->Answers() || node->disk_full) continue;
      if (node->slow && t - *link.asked < kSlowSeconds) continue;
      link.ok = t;
      link.asked.reset();
      link.run = node->run;
    }
  }
  void Publish(double t, const std::string& name, const std::string& text) {
    for (auto& s : sentinels)
      if (s.Watches()) events.push_back({t, s.address, name, text});
  }
  std::string MasterInWords() const {
    const HostPort address = Address(master);
    return "master mymaster " + address.host + " " + std::to_string(address.port);
  }
  void Fail(double t, const std::string& name) {
    Publish(t, name, MasterInWords());
    ++failed_attempts;
    next_attempt_ = t + 2 * kFailoverTimeout;
    begun_.reset();
  }
  void FailOver(double t) {
    const auto finding = std::count_if(sentinels.begin(), sentinels.end(),
                                       [&](auto& s) { return s.Watches() && FindsDown(s, master, t); });
    if (!begun_ && (finding < 2 || !may_vote || t < next_attempt_)) return;
    if (!begun_) {
      begun_ = t;
      Publish(t, "+odown", MasterInWords());
      Publish(t, "+try-failover", MasterInWords());
      if (Watching() < 2) return Fail(t, "-failover-abort-not-elected");
    }
    SimulatedNode* best = nullptr;
    for (auto& address : listed)
      if (SimulatedNode* node = At(address); address != master && node != nullptr && CouldTakeOver(*node) &&
                                             (best == nullptr || node->offset > best->offset))
        best = node;
    if (best == nullptr) return Fail(t, "-failover-abort-no-good-slave");
    if (!may_promote) {
      if (t - *begun_ > kFailoverTimeout) Fail(t, "-failover-abort-slave-timeout");
      return;
    }
    if (t - *begun_ > 0.6 && !best->master) Promote(*best);
    if (t - *begun_ < 1) return;
    Switch(t, best->address);
  }

 public:
  void Switch(double t, const std::string& to) {
    const HostPort from = Address(master), next = Address(to);
    Publish(
        t, "+switch-master",
        "mymaster " + from.host + " " + std::to_string(from.port) + " " + next.host + " " + std::to_string(next.port));
    const std::string from_address = std::exchange(master, to);
    ++epoch;
    begun_.reset();
    switched_ = t;
    for (auto& node : nodes)
      if (node.ours && !node.master && node.Answers()) Follow(node, *At(master));
    // Every other entry is reconfigured to follow the new master, even one that is the master itself.
    for (auto& address : listed)
      if (address != master && address != from_address && At(address) == At(master)) At(master)->master = false;
  }

 private:
  // A master that is not announced is demoted after it has claimed that role for 8 s.
  void Demote(double t) {
    SimulatedNode* leader = At(master);
    for (auto& node : nodes) {
      const bool wrong = node.master && node.Answers() && &node != leader && !begun_;
      double& since = wrong_since_.try_emplace(node.run, t).first->second;
      if (!wrong) since = t;
      if (wrong && node.obeys && leader != nullptr && leader->Answers() && Watching() > 0 && t - since > 10)
        Follow(node, *leader);
    }
  }

  std::optional<double> begun_;
  double next_attempt_ = 0, switched_ = 0;
  std::map<std::string, double> wrong_since_;
};
