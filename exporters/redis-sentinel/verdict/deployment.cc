#include "exporters/redis-sentinel/verdict/deployment.h"

#include <algorithm>

#include "exporters/redis-sentinel/answer_error.h"
#include "exporters/redis-sentinel/verdict/diagnosis/diagnosis.h"

namespace {

constexpr std::size_t kMaxSets = 200, kMaxSentinels = 200;

// Who moves a master removes it first, and lets it be monitored again.
constexpr Duration kRetiredAfter = std::chrono::minutes(1);

// Updating the targets of /discovery takes a snapshot of every set.
constexpr Duration kDiscoveryInterval = std::chrono::seconds(5);

// Of a hundred masters events come by the hundred.
constexpr Duration kLookAgain = std::chrono::seconds(1);

// Whether Sentinels have more to tell now: since when they do not reach a master that is found
// down, or what changed in their lists.
bool AsksForLooks(const SentinelEvent& event) {
  static const std::set<std::string> kChanges = {"+monitor", "-monitor", "+reset-master", "+slave"};
  return (event.name == "+sdown" && event.instance_type == "master") ||
         event.name.starts_with("+sentinel") || kChanges.contains(event.name);
}

std::string RunId(const SentinelLook& look) { return look.info ? look.info->run_id : ""; }

std::vector<HostPort> ConfiguredNames(const DeploymentOptions& options) {
  std::vector<HostPort> names = options.servers;
  names.insert(names.end(), options.sentinels.begin(), options.sentinels.end());
  return names;
}

// A drop-in has the login of its own server only, so behind a Sentinel it polls no node.
void WatchDropInServer(bool is_sentinel, DeploymentOptions& options) {
  const HostPort& server = options.drop_in_server.value();
  options.sentinels.assign(is_sentinel ? 1 : 0, {server.host, server.port});
  options.servers.assign(is_sentinel ? 0 : 1, server);
  options.masters = is_sentinel ? options.drop_in_masters : std::set{options.name};
  options.redis_nodes = !is_sentinel;
}

}  // namespace

Deployment::Deployment(DeploymentOptions options) { Configure(std::move(options)); }

void Deployment::Configure(DeploymentOptions options) {
  options_ = std::move(options);
  if (const auto& server = options_.drop_in_server)
    WatchDropInServer(is_sentinel_.value_or(server->port == kSentinelPort), options_);
  recalled_sentinels_.clear();
  auto& masters = options_.masters;
  KeepSets([&](auto& name) { return masters.empty() || masters.count(name); });
  for (auto& [name, set] : sets_) set.Configure(options_);
  for (auto& name : masters) sets_.try_emplace(name, options_, options_.prefix + name);
  KeepConfiguredNames();
  Refresh();
  ++targets_revision_;
}

void Deployment::FollowKindOfServer(const std::string& server, bool is_sentinel) {
  if (!options_.drop_in_server || ToText(*options_.drop_in_server) != server || is_sentinel != options_.standalone()) return;
  is_sentinel_ = is_sentinel;
  KeepSets([](const std::string&) { return false; });
  discovered_.Set({});
  Configure(options_);
}

void Deployment::KeepConfiguredNames() {
  names_.KeepOnly(ConfiguredNames(options_));
  for (auto& [name, set] : sets_) set.FollowNames(names_, answered_);
}

bool Deployment::IsAmbiguous(const NodeLook& look) const {
  return std::ranges::any_of(options_.servers, [&](const HostPort& server) {
    return ToText(server) == look.node && options_.address_map.Dialled(server) == server &&
           names_.Of(server).IsAmbiguous(look.has_several_addresses, look.info.has_value());
  });
}

void Deployment::Step(const RedisEvidence& e, const Now& now) {
  if (auto* look = std::get_if<NodeLook>(&e.seen); look != nullptr && look->is_sentinel) FollowKindOfServer(look->node, true);
  if (auto* look = std::get_if<SentinelLook>(&e.seen); look != nullptr && look->is_node) FollowKindOfServer(look->sentinel, false);
  AdaptToDistance(e);
  if (auto* sentinel = std::get_if<SentinelLook>(&e.seen)) Step(e, *sentinel, now);
  if (auto* lookup = std::get_if<NameLook>(&e.seen)) {
    names_.Observe(*lookup, e.begin);
    for (auto& [name, set] : sets_) set.FollowNames(names_, e.end);
    Refresh();
  }
  if (auto* node = std::get_if<NodeLook>(&e.seen); node != nullptr && !IsAmbiguous(*node))
    for (auto& [name, set] : sets_) {
      // A host that fails takes its Sentinel with it, and a forecast must not rely on that one for another 5 s.
      const std::optional<NodeLook>& previous = set.members().nodes.Of(node->node).last;
      curious_ = curious_ || (!node->info && previous && previous->info);
      set.Step(e, *node, now);
    }
  if (options_.standalone()) {
    answered_ = std::max(answered_, e.end);
    Refresh();
    UpdateDiscoveredReplicas();
  }
  auto step_its_set = [&](auto* look) {
    if (look == nullptr) return;
    if (auto set = sets_.find(look->master_name); set != sets_.end()) set->second.Step(e, *look, now);
  };
  step_its_set(std::get_if<WriteLook>(&e.seen));
  step_its_set(std::get_if<ApplicationLook>(&e.seen));
  step_its_set(std::get_if<RouteLook>(&e.seen));
  if (auto* client = std::get_if<NewClientLook>(&e.seen))
    for (auto& [name, set] : sets_) set.Step(e, *client, now);
  if (auto* subscription = std::get_if<SubscriptionLook>(&e.seen)) {
    curious_ = curious_ || (!subscription->subscribed && heard_.of(subscription->sentinel).subscription.subscribed);
    heard_.Step(*subscription);
  }
  if (auto* event = std::get_if<EventLook>(&e.seen)) {
    heard_.Step(*event);
    sentinel_faults_.Observe(*event, e.end);
    const bool is_vote = event->event.name == "+vote-for-leader";  // it names no master
    for (auto& [name, set] : sets_)
      if (is_vote || name == event->event.master_name) set.Step(e, *event, now);
    if (AnnouncesMaster(event->event)) Refresh();
    curious_ = curious_ || AsksForLooks(event->event);
  }
  if (curious_ && e.end - curious_at_ >= kLookAgain) {
    curious_ = false;
    curious_at_ = e.end;
    ++looks_revision_;
  }
  discovered_.Expire(e.end);
  SaveChangedDatasets(e.end);
  fast_ = std::any_of(sets_.begin(), sets_.end(),
                      [&](auto& item) { return item.second.wants_fast_polls(e.end); });
}

// The polls of a distant node take longer, so their results have to count for longer.
void Deployment::AdaptToDistance(const RedisEvidence& e) {
  constexpr Duration kDistantFor = std::chrono::minutes(1);
  if (auto* look = std::get_if<NodeLook>(&e.seen); look != nullptr && look->is_distant)
    distant_until_ = e.end + kDistantFor + options_.look_interval;
  const Duration deadline = options_.query_timeout.UsualPoll(e.end < distant_until_);
  if (std::exchange(options_.look_deadline, deadline) == deadline) return;
  for (auto& [name, set] : sets_) set.ConfigureParts(options_);
}

// The size of a small data set may change with every poll, and each save rewrites the whole file.
void Deployment::SaveChangedDatasets(Instant now) {
  constexpr Duration kSaveInterval = std::chrono::seconds(5);
  if (now < datasets_due_) return;
  int revision = 0;
  for (auto& [name, set] : sets_) revision += set.dataset_revision();
  if (std::exchange(datasets_revision_, revision) == revision) return;
  ++saved_revision_;
  datasets_due_ = now + kSaveInterval;
}

void Deployment::Step(const RedisEvidence& e, const SentinelLook& look, const Now& now) {
  if (looks_.size() >= kMaxSentinels && !looks_.count(look.sentinel)) return;
  looks_[look.sentinel].See(look, e.end, kViewPatience + options_.look_deadline);
  sentinel_faults_.Observe(look, e.end);
  if (look.info) answered_ = std::max(answered_, e.end);
  if (!look.views.empty()) recalled_sentinels_.clear();
  std::set<std::string> said;
  for (auto& view : look.views) {
    ReplicationSet* set = SetOf(view.master.name);
    if (set == nullptr) continue;
    said.insert(view.master.name);
    listed_[view.master.name] = e.end;
    set->Step(e, look, &view, now);
  }
  for (auto& [name, set] : sets_)
    if (!said.count(name)) set.Step(e, look, nullptr, now);
  Recognise(look);
  if (look.status.ok())
    KeepSets([&](const std::string& name) {
      if (options_.masters.contains(name)) return true;
      const Membership& members = sets_.at(name).members();
      if (members.IsMasterOrphaned(e.end)) {
        auto is_new_name = [&](const MasterView& view) { return members.IsMaster(view.master.address); };
        if (std::ranges::any_of(look.views, is_new_name)) return false;
        listed_[name] = e.end;
      }
      // Several seeds may be one Sentinel, which is then no majority of them.
      const bool all_respond = std::ranges::all_of(sentinels_, [&](auto& sentinel) { return Answers(sentinel); });
      const bool retired = members.sentinels.MasterRemovedByMajority(e.end) || (all_respond && members.sentinels.MasterRemoved(e.end));
      return e.end - listed_[name] <= (retired ? std::min(kRetiredAfter, options_.forget_after) : options_.forget_after);
    });
  const int targets_before = targets_revision_;
  Refresh();
  const bool due = targets_revision_ != targets_before || e.end - discovered_at_ >= kDiscoveryInterval;
  if (due && (look.status.ok() || !look.views.empty())) UpdateDiscovered(now);
}

// Without Sentinel, nothing lists a server that is down. Those from the state file therefore stay until they expire.
void Deployment::UpdateDiscoveredReplicas() {
  std::set<DiscoveredServers::Server> servers;
  for (auto& node : nodes_) {
    auto is_node = [&](const HostPort& configured) { return ToText(configured) == node; };
    if (std::ranges::none_of(options_.servers, is_node)) servers.insert({MasterOf(node), node, node});
  }
  discovered_.Set(std::move(servers));
}

// A Sentinel also lists the servers that are down, so what it reports supersedes the state file.
void Deployment::UpdateDiscovered(const Now& now) {
  std::set<DiscoveredServers::Server> servers;
  bool complete = true;
  for (auto& [master, set] : sets_) {
    const SetSnapshot snapshot = set.Snapshot(now);
    complete = complete && (!snapshot.views.empty() || snapshot.removed);
    for (auto& node : MemberNodes(snapshot)) servers.insert({master, node, node});
    for (auto& sentinel : snapshot.expected_sentinels)
      if (sentinels_.contains(sentinel)) servers.insert({"", sentinel, sentinel});
  }
  discovered_.Set(std::move(servers));
  if (complete) discovered_.DropRestored();
  discovered_at_ = now.at;
}

ReplicationSet* Deployment::SetOf(const std::string& name) {
  if (auto found = sets_.find(name); found != sets_.end()) return &found->second;
  if (sets_.size() >= kMaxSets || (!options_.masters.empty() && !options_.masters.count(name)))
    return nullptr;
  ++saved_revision_;
  return &sets_.try_emplace(name, options_, options_.prefix + name).first->second;
}

// In the order of their names, so that all Sentinels are asked for the same.
int Deployment::ChooseMasters(std::vector<std::string>& monitored) const {
  if (!options_.masters.empty())
    std::erase_if(monitored, [&](auto& name) { return !options_.masters.count(name); });
  std::sort(monitored.begin(), monitored.end());
  auto unknown = std::stable_partition(monitored.begin(), monitored.end(),
                                       [&](auto& name) { return sets_.count(name) > 0; });
  const auto room = static_cast<std::ptrdiff_t>(kMaxSets - std::min(kMaxSets, sets_.size()));
  auto end = unknown + std::min(room, monitored.end() - unknown);
  const auto too_many = static_cast<int>(monitored.end() - end);
  monitored.erase(end, monitored.end());
  return too_many;
}

template <class Wanted>
void Deployment::KeepSets(Wanted wanted) {
  std::erase_if(sets_, [&](auto& item) {
    if (wanted(item.first)) return false;
    const ReplicationSet& set = item.second;
    saved_revision_ += set.saved_revision() + set.service().saved_revision() + 1;  // the sum never falls
    return true;
  });
  std::erase_if(listed_, [&](auto& item) { return !sets_.count(item.first); });
}

bool Deployment::Answers(const std::string& sentinel) const {
  auto seen = looks_.find(sentinel);
  return seen != looks_.end() && seen->second.Last()->info;
}

// Names under which the same run id answers are one Sentinel's: of two seeds, or of a seed and the
// address that it announces. It is called by the one that other Sentinels have for it.
void Deployment::Recognise(const SentinelLook& look) {
  if (!look.info) return;
  same_as_.erase(look.sentinel);
  if (look.info->run_id.empty()) return;
  std::set<std::string> listed, seeds, names;
  for (auto& seed : options_.sentinels) seeds.insert(ToText(seed));
  for (auto& [name, seen] : looks_) {
    if (RunId(*seen.Last()) == RunId(look)) names.insert(name);
    for (auto& view : seen.Last()->views)
      for (auto& other : view.sentinels) listed.insert(ToText(other.address));
  }
  auto rank = [&](auto& name) { return std::pair(!listed.contains(name), seeds.contains(name)); };
  const std::string best = *std::min_element(
      names.begin(), names.end(), [&](auto& a, auto& b) { return rank(a) < rank(b); });
  for (auto& other : names) {
    if (other == best) continue;
    for (auto& [name, is] : same_as_)
      if (is == other) is = best;
    same_as_[other] = best;
    looks_.erase(other);
    for (auto& [master, set] : sets_) set.ForgetSentinel(other);
  }
}

// As of the last answer of a Sentinel: while none answers none says that something is gone.
void Deployment::Refresh() {
  std::set<std::string> nodes, sentinels;
  for (auto& seed : options_.sentinels) sentinels.insert(ToText(seed));
  for (auto& seed : options_.sentinels)
    for (auto& address : names_.Expand(seed))
      if (sentinels.size() < kMaxSentinels) sentinels.insert(ToText(address));
  // A remembered address may belong to another deployment by now, so it is the last resort.
  auto is_down = [&](auto& seed) {
    return looks_.contains(seed) && !Answers(seed) && IsUnanswered(OutcomeOf(looks_.at(seed).Last()->status));
  };
  if (std::ranges::all_of(sentinels, is_down)) sentinels.insert(recalled_sentinels_.begin(), recalled_sentinels_.end());
  for (auto& server : options_.servers)
    for (auto& address : names_.Expand(server)) nodes.insert(ToText(address));
  for (auto& [name, set] : sets_) {
    nodes.merge(set.members().nodes.Names(set.announced(), answered_));
    nodes.merge(set.members().hidden.Names());
    for (auto& sentinel : set.members().sentinels.Known(answered_))
      if (sentinels.size() < kMaxSentinels) sentinels.insert(sentinel);
  }
  std::erase_if(same_as_, [&](auto& item) { return !sentinels.count(item.first); });
  // While it does not answer under its name it is tried under the others: it may have moved.
  for (auto& [other, name] : same_as_) {
    if (!Answers(name)) continue;
    sentinels.erase(other);
    sentinels.insert(name);
  }
  std::erase_if(looks_, [&](auto& item) { return !sentinels.count(item.first); });
  if (nodes == nodes_ && sentinels == sentinels_) return;
  nodes_ = std::move(nodes);
  sentinels_ = std::move(sentinels);
  heard_.KeepOnly(sentinels_);
  sentinel_faults_.KeepOnly(sentinels_);
  ++targets_revision_;
}

DeploymentSnapshot Deployment::Snapshot(const Now& now) const {
  DeploymentSnapshot snapshot{options_, sentinels_, looks_, heard_, {}};
  for (auto& [name, set] : sets_) snapshot.sets.emplace(name, set.Snapshot(now));
  snapshot.sentinel_tickets = sentinel_faults_.Judge(snapshot, now.at);
  for (auto& [name, set] : snapshot.sets) set.sentinel_faults = snapshot.sentinel_tickets.found;
  for (const HostPort& configured : ConfiguredNames(options_))
    if (names_.Of(configured).IsUnresolvable(now.at))
      for (auto& [name, set] : snapshot.sets) set.unresolvable.push_back(ToText(configured));
  return snapshot;
}

std::string Deployment::SeedOf(const std::string& sentinel) const {
  for (auto& seed : options_.sentinels)
    for (auto& address : names_.Expand(seed))
      if (ToText(address) == sentinel && address.host != seed.host) return ToText(seed);
  return "";
}

// A node that has left its name is still polled for a while.
std::string Deployment::ServerNameOf(const std::string& node) const {
  const std::string host = ParseHostPort(node).value_or(HostPort()).host;
  std::string found;
  for (auto& server : options_.servers) {
    const ServerName& name = names_.Of(server);
    if (ToText(server) == node && !name.IsExpanded()) return "";
    if (name.IsExpanded() && (found.empty() || name.Lists(host) || name.missing.contains(host))) found = server.host;
  }
  return found;
}

std::string Deployment::AnnouncedMaster(const std::string& name) const {
  auto set = sets_.find(name);
  return set == sets_.end() ? "" : set->second.announced();
}

std::string Deployment::ServerOf(const std::string& name) const {
  auto set = sets_.find(name);
  if (set == sets_.end()) return "";
  const Info* master = set->second.members().nodes.Of(set->second.announced()).info();
  return master == nullptr ? "" : master->run_id + "/" + master->replication_id;
}

std::string Deployment::MasterOf(const std::string& node) const {
  for (auto& [name, set] : sets_)
    if (set.members().nodes.all().contains(node) || set.members().hidden.Names().contains(node)) return name;
  return "";
}

std::vector<const Service*> Deployment::Services() const {
  std::vector<const Service*> services;
  for (auto& [name, set] : sets_) {
    services.push_back(&set.service());
    if (set.route()) services.push_back(&set.route()->service());
  }
  return services;
}

int Deployment::DetailsRevision() const {
  int revision = saved_revision_ + discovered_.revision() + names_.revision();
  for (auto& [name, set] : sets_) revision += set.saved_revision();
  return revision;
}

// Beside the services the names: a scope may have had another prefix.
JsonObject Deployment::SaveDetails(const Now& now) const {
  JsonArray masters;
  for (auto& [name, set] : sets_) {
    JsonObject master = set.Save(now);
    master.emplace(master.begin(), "name", name);
    masters.push_back(master);
  }
  return {{"masters", masters}, {"discovered", discovered_.Save(now)}, {"names_of_several", names_.Save()}};
}

// Masters that the Sentinels told an earlier process of are watched from the start: that no
// Sentinel answers this one must not hide them. One that is gone is forgotten as any other.
void Deployment::RestoreDetails(JsonView file, const Now& now) {
  for (JsonView master : file["masters"].Items()) {
    std::string name(master["name"].String().value_or(""));
    ReplicationSet* set = name.empty() ? nullptr : SetOf(name);
    if (set == nullptr) continue;
    listed_[name] = now.at;
    set->Restore(master, now);
  }
  names_.Restore(file["names_of_several"]);
  KeepConfiguredNames();
  discovered_.Restore(file["discovered"], options_.forget_after, now);
  if (std::ranges::none_of(sets_, [](auto& item) { return item.second.HasSameSeeds(); })) return;
  for (auto& server : discovered_.all())
    if (server.group.empty() && recalled_sentinels_.size() < kMaxSentinels) recalled_sentinels_.insert(server.address);
  if (!options_.standalone()) return;
  for (auto& server : discovered_.all())
    if (const auto address = ParseHostPort(server.address); address.ok() && sets_.contains(server.group))
      sets_.at(server.group).RecallNode(*address, now.at);
  Refresh();
  UpdateDiscoveredReplicas();
}

void DeploymentBoard::Post(RedisEvidence evidence) {
  constexpr Duration kKeptFor = std::chrono::hours(2);  // Longer than any poll interval.
  auto record = [&](const std::string& server, const auto& look, const std::vector<std::string>& masters) {
    last_polls_.With([&](auto& polls) {
      // Servers come and go.
      if (!polls.contains(server)) std::erase_if(polls, [&](auto& poll) { return evidence.end - poll.second.at > kKeptFor; });
      const bool is_full = look.info && look.info->max_clients && CountedClients(*look.info) >= *look.info->max_clients;
      polls[server] = {look.info ? absl::OkStatus() : look.status, masters, evidence.end, is_full};
    });
  };
  if (auto* node = std::get_if<NodeLook>(&evidence.seen)) record(node->node, *node, {});
  if (auto* sentinel = std::get_if<SentinelLook>(&evidence.seen)) record(sentinel->sentinel, *sentinel, sentinel->asked);
  Board::Post(std::move(evidence));
}

DeploymentBoard::LastPoll DeploymentBoard::LastPollOf(const std::string& server) {
  return last_polls_.With([&](auto& polls) {
    const auto found = polls.find(server);
    return found == polls.end() ? LastPoll() : found->second;
  });
}
