#pragma once
// Simulates an exporter that polls a simulated site, with faults of its own.
#include <functional>
#include <random>
#include <string>

#include "common/system/errors.h"
#include "exporters/redis-sentinel/answer_error.h"
#include "tests/exporters/redis-sentinel/site.h"

// Faults that affect only the exporter, starting at `from`. A path fault affects the master's first address, except
// that kOffline affects every address.
enum class Way { kOpen, kDropped, kRefused, kNameLost, kSlow, kDenied, kOffline };
struct Troubles {
  Way way = Way::kOpen;
  int sentinels = 3;   // How many Sentinels the exporter reaches.
  bool alias = false;  // The first Sentinel knows the first master by a second name.
  bool clock = false;  // The exporter's clock jumps back by a minute.
  bool no_events = false;
  bool canary = false;
  double from = 0;
};

inline const std::string kAlias = "redis-0.example:6379", kReplicaAlias = "redis-1.example:6379",
                         kAnySentinel = "sentinels.example:26379";

class Watcher {
 public:
  Watcher(SimulatedSite& site, const Troubles& own, unsigned seed)
      : site_(site), own_(own), random_(seed), deployment_(Options()) {
    site.names.emplace(kAlias, k1);
  }

  // Starts the polls that are due at `t`, and evaluates those that have ended.
  void Tick(double t) {
    const int pokes = static_cast<int>(deployment_.pace()) + deployment_.looks_revision();
    if (pokes != std::exchange(pokes_, pokes))
      for (auto* eyes : {&sentinel_eyes_, &node_eyes_})
        for (auto& [name, eye] : *eyes) eye.next = 0;
    const bool fast = deployment_.pace() == Pace::kFast;
    for (auto& s : deployment_.sentinels())
      if (Eye& eye = sentinel_eyes_[s]; eye.IsDue(t, fast ? 1 : 5)) eye.busy = LookAtSentinel(t, s);
    for (auto& node : deployment_.nodes())
      if (Eye& eye = node_eyes_[node]; eye.IsDue(t, fast ? 0.2 : 1)) eye.busy = LookAtNode(t, node);
    if (own_.canary && canary_.IsDue(t, 1)) canary_.busy = Write(t);
    for (; heard_ < site_.events.size(); ++heard_) {
      const SimulatedEvent& e = site_.events[heard_];
      if (!own_.no_events && Reaches(e.sentinel, t)) Post(EventEvidence(t - kTick, t, e.sentinel, e.name, e.text));
    }
    for (auto e = waiting_.begin(); e != waiting_.end() && e->first <= t; e = waiting_.erase(e))
      deployment_.Step(e->second, Time(e->first));
  }
  // Starts over with this state file, or with none. The servers first respond in a random order.
  void Restart(const std::optional<std::string>& saved, double t) {
    deployment_ = Deployment(Options());
    EXPECT_TRUE(!saved || deployment_.Restore(*saved, Time(t)).ok());
    waiting_.clear();
    heard_ = site_.events.size();
    for (auto& node : site_.nodes) node_eyes_[node.address] = {.busy = t + 2 * Random()};
    for (auto& sentinel : site_.sentinels) sentinel_eyes_[sentinel.address] = {.busy = t + 2 * Random()};
    sentinel_eyes_[kAnySentinel] = {.busy = t + 2 * Random()};
  }
  // Replaces each piece of evidence with those that `rewrite` returns.
  using Rewrite = std::function<std::vector<RedisEvidence>(RedisEvidence)>;
  void RewriteEvidence(Rewrite rewrite) { rewrite_ = std::move(rewrite); }
  void Configure(const DeploymentOptions& options) { deployment_.Configure(options); }
  // The exporter's wall clock may be wrong.
  Now Time(double t) const { return {At(t), kOrigin + t - (own_.clock && t > own_.from ? 60 : 0)}; }
  const Deployment& deployment() const { return deployment_; }
  const ReplicationSet* set() const {
    auto set = deployment_.sets().find("mymaster");
    return set == deployment_.sets().end() ? nullptr : &set->second;
  }

 private:
  static DeploymentOptions Options() {
    DeploymentOptions o = OneDeployment();
    o.sentinels.push_back({"sentinels.example", 26379, false});  // It resolves to any Sentinel that responds.
    return o;
  }
  struct Eye {
    double next = 0, busy = 0;
    bool IsDue(double t, double interval) {
      if (t < next - 1e-6 || t < busy - 1e-6) return false;
      next = t + interval;
      return true;
    }
  };
  double Random() { return std::uniform_real_distribution<double>(0, 1)(random_); }
  void Post(RedisEvidence e) {
    if (!rewrite_) return static_cast<void>(waiting_.emplace(EndOf(e), std::move(e)));
    for (RedisEvidence& each : rewrite_(std::move(e))) waiting_.emplace(EndOf(each), std::move(each));
  }

  bool IsOffline(double t) const { return own_.way == Way::kOffline && t >= own_.from; }
  struct Dialled {
    absl::Status status;
    double took;
  };
  Dialled Dial(double t, const std::string& address) {
    const SimulatedNode* node = site_.At(address);
    const absl::Status timeout = absl::DeadlineExceededError(address + ": timed out waiting for the response");
    const absl::Status refused = SystemError("connect " + address, ECONNREFUSED);
    // Requests in the first second still time out.
    if (IsOffline(t)) return {SystemError(address, ENETUNREACH), t < own_.from + 1 ? 0.5 : 0.002};
    if (t >= own_.from && address == k1) switch (own_.way) {
        case Way::kOpen:
        case Way::kOffline:
          break;
        case Way::kDropped:
          return {timeout, 0.5};
        case Way::kRefused:
          return {refused, 0.002};
        case Way::kNameLost:
          return {absl::UnavailableError("resolve " + address + ": no such name"), 0.002};
        case Way::kSlow:
          if (Random() < 0.6) return {timeout, 0.5};
          break;
        case Way::kDenied:
          return {absl::UnauthenticatedError(address + ": WRONGPASS"), 0.002};
      }
    if (node == nullptr || !node->alive) return {refused, 0.002};
    if (node->frozen) return {timeout, 0.5};
    if (!node->slow) return {absl::OkStatus(), 0.002};
    const double took = Random() * kSlowSeconds;
    return took > 0.5 ? Dialled{timeout, 0.5} : Dialled{absl::OkStatus(), took};
  }

  // This and the next two methods return the time at which the request ends.
  double LookAtNode(double t, const std::string& address) {
    const Dialled met = Dial(t, address);
    NodeLook look{address, met.status, {}};
    if (met.status.ok()) {
      const SimulatedNode& node = *site_.At(address);
      Info info = node.master ? MasterInfo(node.offset, node.history, node.run)
                              : ReplicaInfo(node.offset, node.history, node.run);
      info.second_replication_id = node.before;
      if (!node.before.empty()) info.second_offset_bytes = 1;
      if (!node.master) info.link_up = site_.At(site_.master) && site_.At(site_.master)->Answers();
      if (!node.master) info.master = Address(site_.master);
      if (!node.follows.empty()) {
        info.link_up = true;
        info.master = Address(node.follows);
      }
      info.databases = std::vector<Database>{{0, node.ours ? node.keys : 7, 0}};
      if (!node.ours) info.uptime = std::chrono::hours(1);
      info.aof_write_ok = !node.disk_full;
      info.aof_enabled = true;
      info.memory_policy = "noeviction";
      info.memory_max_bytes = 100;
      info.memory_used_bytes = node.memory_full ? 101 : 50;
      look.info = info;
    }
    Post({{"redis " + address, At(t), At(t + met.took)}, std::move(look)});
    return t + met.took;
  }

  double Write(double t) {
    const std::string address = deployment_.AnnouncedMaster("mymaster");
    if (address.empty()) return t;
    Dialled met = Dial(t, address);
    const SimulatedNode* node = site_.At(address);
    if (met.status.ok() && node->memory_full) met.status = ErrorOf("OOM command not allowed");
    if (met.status.ok() && node->disk_full) met.status = ErrorOf("MISCONF Errors writing to the AOF file");
    if (met.status.ok() && !node->master) met.status = ErrorOf("READONLY You can't write against a read only replica.");
    Post({{"canary mymaster", At(t), At(t + met.took)}, WriteLook{"mymaster", address, met.status}});
    return t + met.took;
  }

  // The exporter reaches the first `sentinels` of the three.
  bool Reaches(const std::string& sentinel, double t) const {
    if (IsOffline(t)) return false;
    for (int i = 0; i < static_cast<int>(site_.sentinels.size()); ++i)
      if (site_.sentinels[static_cast<std::size_t>(i)].address == sentinel)
        return site_.sentinels[static_cast<std::size_t>(i)].alive && (t < own_.from || i % 3 < own_.sentinels);
    return false;
  }
  std::string Resolved(const std::string& sentinel, double t) const {
    for (auto& s : site_.sentinels)
      if (sentinel == kAnySentinel && Reaches(s.address, t)) return s.address;
    return sentinel;
  }
  double LookAtSentinel(double t, const std::string& name) {
    const std::string address = Resolved(name, t);
    auto s =
        std::find_if(site_.sentinels.begin(), site_.sentinels.end(), [&](auto& i) { return i.address == address; });
    const double took = s != site_.sentinels.end() && s->alive ? 0.5 : 0.002;
    if (!Reaches(address, t)) {
      Post(SentinelFailed(t, t + took, name));
      return t + took;
    }
    std::vector<MasterView> views;
    if (s->monitors) views.push_back(View(*s, t));
    auto e = SentinelEvidence(t, t + 0.003, name, std::move(views));
    std::get<SentinelLook>(e.seen).info->run_id = s->run;
    Post(std::move(e));
    return t;
  }

  std::string Called(const SimulatedSentinel& s, const std::string& address) const {
    return own_.alias && address == k1 && &s == site_.sentinels.data() ? kAlias : address;
  }
  void Describe(const SimulatedSentinel& s, const std::string& address, double t, Instance& i) const {
    auto link = s.links.find(address);
    const SimulatedNode* node = site_.At(address);
    i.address = Address(Called(s, address));
    i.flags.disconnected = node == nullptr || !node->alive;
    i.down_after = Milliseconds(std::lround(1000 * site_.down_after));
    if (link == s.links.end()) return;
    i.run_id = link->second.run;
    i.last_ok_ping = Milliseconds(std::lround(1000 * (t - link->second.ok)));
    if (link->second.asked) i.pending_ping = Milliseconds(std::lround(1000 * (t - *link->second.asked)));
    i.flags.s_down = site_.FindsDown(s, address, t);
    if (i.flags.s_down) i.s_down = *i.pending_ping - i.down_after;
  }
  MasterView View(const SimulatedSentinel& s, double t) const {
    MasterView view;
    view.master.name = "mymaster";
    Describe(s, site_.master, t, view.master);
    view.master.config_epoch = site_.epoch;
    view.master.quorum = 2;
    view.master.failover_timeout = Milliseconds(std::lround(1000 * kFailoverTimeout));
    view.address = Address(Called(s, site_.master));
    const SimulatedNode* master = site_.At(site_.master);
    int usable = 0;
    for (auto& other : site_.sentinels) {
      usable += other.Watches();
      if (other.address == s.address || (!other.alive && other.run.ends_with("old"))) continue;
      view.sentinels.emplace_back().address = Address(other.address);
      view.sentinels.back().run_id = other.run;
      view.sentinels.back().flags.s_down = !other.alive;
    }
    view.master.other_sentinels = static_cast<int>(view.sentinels.size());
    view.quorum = QuorumCheck{usable, usable >= 2, 2 * usable > view.master.other_sentinels + 1};
    for (auto& address : site_.listed) {
      if (address == site_.master) continue;
      MonitoredReplica& replica = view.replicas.emplace_back();
      Describe(s, address, t, replica);
      replica.name = address;
      replica.info_age = replica.last_ok_ping;
      const SimulatedNode* node = site_.At(address);
      replica.priority = node != nullptr ? node->priority : 100;
      replica.offset_bytes = node != nullptr ? node->offset : 0;
      if (master != nullptr && !master->Answers() && replica.flags.s_down == false)
        replica.link_down = view.master.last_ok_ping;
    }
    view.master.replicas = static_cast<int>(view.replicas.size());
    return view;
  }

  SimulatedSite& site_;
  const Troubles own_;
  std::mt19937 random_;
  Deployment deployment_;
  std::map<std::string, Eye> sentinel_eyes_, node_eyes_;
  Eye canary_;
  Rewrite rewrite_;
  std::multimap<double, RedisEvidence> waiting_;
  std::size_t heard_ = 0;
  int pokes_ = 0;
};
