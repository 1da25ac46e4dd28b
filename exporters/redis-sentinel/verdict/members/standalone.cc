#include "exporters/redis-sentinel/verdict/members/membership.h"

#include <algorithm>
#include <utility>

namespace {

bool HasRole(const WatchedNode& node, Role role) { return node.info() != nullptr && node.info()->role == role; }

bool AllPolled(const NodesByName& nodes) {
  return std::ranges::all_of(nodes, [](auto& item) { return item.second.last.has_value(); });
}

// A container returns at another address. So each of `new_addresses` replaces one that has gone, the oldest first.
void ReplaceMoved(const std::string& source, std::size_t new_addresses, Instant at, Membership& members) {
  const NodesByName& nodes = members.nodes.all();
  std::vector<std::string> gone;
  for (auto& [name, node] : nodes) {
    const bool is_vacated = node.info() == nullptr || IsSame(nodes, name, source) || IsForeign(nodes, name);
    if (node.listed != at && name != members.master() && is_vacated) gone.push_back(name);
  }
  std::ranges::stable_sort(gone, {}, [&](auto& name) { return nodes.at(name).listed; });
  gone.resize(std::min(gone.size(), new_addresses));
  for (auto& name : gone) members.nodes.Find(name)->was_replaced = true;
}

// Any client of a server can run REPLICAOF, and the exporter would send its password to that address. So the master
// that `source` names is polled only if something shows that it has served this set.
bool IsPlausibleMaster(const std::string& master, const std::string& source, const std::string& last_holder,
                       const NodeRegistry& nodes) {
  if (master == last_holder || IsKnownAddress(nodes.all(), master)) return true;
  if (source == last_holder) return false;
  const Info& info = *nodes.Of(source).info();
  // Redis reports how long the link has been down only if it was up before.
  return info.link_up == true || (last_holder.empty() && info.link_down);
}

// An address that was only named as the master, and has never responded, does not become a missing replica.
void FollowNamedMaster(const std::string& named, const std::string& last_holder, Membership& members) {
  if (WatchedNode* node = members.nodes.Find(named)) node->was_replaced = false;
  const std::string before = std::exchange(members.named_master, named);
  WatchedNode* former = members.nodes.Find(before);
  if (former != nullptr && before != named && before != last_holder && !former->reached) former->was_replaced = true;
}

}  // namespace

void ListServers(const DeploymentOptions& options, const std::string& last_holder, Instant at, Membership& members) {
  NodeRegistry& nodes = members.nodes;
  std::set<std::string> expected;
  bool any_expanded = false;
  for (auto& server : options.servers) {
    const ServerName& name = members.names.Of(server);
    any_expanded = any_expanded || name.IsExpanded();
    for (auto& [address, count] : name.missing) expected.insert(ToText({address, server.port}));
    for (auto& address : members.names.Expand(server)) {
      expected.insert(ToText(address));
      nodes.List(address, "", at);
    }
  }
  if (any_expanded) return nodes.MarkReplaced(expected);
  if (options.servers.size() != 1) return;
  const std::string source = ToText(options.servers.front());
  const Info* info = nodes.Of(source).info();
  if (info == nullptr) return;
  auto list = [&](const HostPort& address) {
    // Another host's loopback address would lead the exporter to its own host.
    if (!IsLoopback(ToText(address)) || IsLoopback(source)) nodes.List(address, "", at);
  };
  const std::size_t known = nodes.all().size();
  const bool has_master = info->master && IsPlausibleMaster(ToText(*info->master), source, last_holder, nodes);
  if (has_master) list(*info->master);
  FollowNamedMaster(has_master ? ToText(*info->master) : "", last_holder, members);
  if (info->replicas) std::ranges::for_each(*info->replicas, list, &AttachedReplica::address);
  ReplaceMoved(source, nodes.all().size() - known, at, members);
}

std::optional<MasterChange> NewMaster(const Membership& members, bool master_is_down, const std::string& last_holder,
                                      Instant now) {
  const NodesByName& nodes = members.nodes.all();
  const WatchedNode& former = members.nodes.Of(members.master());
  const bool vacant = members.master().empty()
                          ? AllPolled(nodes)
                          : HasRole(former, Role::kReplica) || (master_is_down && former.info() == nullptr);
  if (!vacant) return {};
  // Until a master has been seen, there is no history by which a node could be foreign.
  const bool has_history = !former.marks.marks.empty();
  // Nor is there if the master's pod was replaced, because its successor may have kept only the data.
  const bool can_compare = has_history && !former.was_replaced;
  std::optional<std::string> successor;
  for (auto& [name, node] : nodes) {
    const bool qualifies = HasRole(node, Role::kMaster) && !(can_compare && IsForeign(nodes, name));
    if (qualifies && (!successor || name == last_holder)) successor = name;
  }
  if (!successor) return {};
  Instant begin = nodes.at(*successor).master_since.value_or(now) - members.nodes.stale_after();
  if (has_history) begin = std::max(begin, former.marks.marks.back().begin);
  MasterChange change{*successor, begin, now, std::nullopt};
  change.may_have_moved = former.was_replaced || !nodes.contains(last_holder);
  return change;
}

std::optional<std::string> PresumedMaster(const NodeRegistry& nodes, const std::string& last_holder) {
  if (nodes.all().empty() || !AllPolled(nodes.all())) return {};
  auto rank = [&](auto& item) { return std::pair(HasRole(item.second, Role::kReplica), item.first != last_holder); };
  return std::ranges::min_element(nodes.all(), {}, rank)->first;
}
