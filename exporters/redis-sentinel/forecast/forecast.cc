#include "exporters/redis-sentinel/forecast/forecast.h"

#include <algorithm>
#include <cctype>

#include "absl/strings/str_format.h"

#include "common/endpoint/cidr.h"
#include "common/system/internal_error.h"
#include "common/verdict/failed_machines.h"
#include "exporters/redis-sentinel/answer_error.h"
#include "exporters/redis-sentinel/causes.h"
#include "exporters/redis-sentinel/forecast/failure_scenario.h"
#include "exporters/redis-sentinel/verdict/diagnosis/diagnosis.h"
#include "exporters/redis-sentinel/verdict/failover/eligibility.h"

namespace {

bool IsFailingOver(const SetSnapshot& set) {
  return std::ranges::any_of(set.views, [](auto* view) {
    return view->reported.master.flags.o_down || view->reported.master.flags.failover_in_progress;
  });
}

// A node that has not been polled or rejects the exporter, and that the master does not list as its replica.
std::optional<std::string> NodeOfUnknownRole(const SetSnapshot& set) {
  const Info* master = set.nodes.Answer(set.nodes.announced);
  for (auto& name : MemberNodes(set)) {
    const std::optional<NodeLook>& poll = set.nodes.all.at(name).last;
    const bool is_hidden = poll ? !poll->info && OutcomeOf(poll->status) == PollOutcome::kRejectsExporter
                                : set.options.redis_nodes && master == nullptr;
    if (name == set.nodes.announced || !is_hidden) continue;
    const auto is_it = [&](auto& replica) { return IsSame(set.nodes.all, ToText(replica.address), name); };
    if (master == nullptr || !master->replicas || std::ranges::none_of(*master->replicas, is_it)) return name;
  }
  return {};
}

// Returns false if the service is not in a state from which anything can be predicted.
bool CheckCurrentState(const Scenario& scenario, Checklist& list) {
  const SetSnapshot& set = scenario.set;
  const std::string& name = set.nodes.master_name;
  const bool failing_over = IsFailingOver(set);
  if (!set.headline.up || set.nodes.announced.empty()) {
    list.Unknown("service_up", "It is unknown whether " + name + " is up.", "See the reason on the status page.");
  } else if (!*set.headline.up) {
    list.Failed("service_up", name + " is already down.", set.nodes.now.at);
  } else if (set.removed) {
    list.Unknown("service_up", "No Sentinel monitors " + name + ", so there is no failover.",
                 "Unless it was retired, run SENTINEL MONITOR on each Sentinel.");
  } else if (const Cause* obstacle = set.quorum ? set.quorum->obstacle : nullptr; failing_over && obstacle != nullptr) {
    list.Unknown("service_up", "The Sentinels cannot complete a failover: " + std::string(obstacle->is) + ".",
                 obstacle->do_now.empty() ? "Run sentinelctl status." : std::string(obstacle->do_now));
  } else if (const auto sentinels = LoopbackAnnouncers(set); !sentinels.empty()) {
    list.Unknown("service_up", "Sentinel " + sentinels.at(0) + ": " + std::string(kLoopbackAnnounced.is) + ".",
                 std::string(kLoopbackAnnounced.do_now));
  } else if (set.headline.split_brain || failing_over || set.announced_masters.size() > 1) {
    list.Unknown("service_up", "The nodes and Sentinels do not agree on one master.",
                 "Wait 20 s for the failover to end. If that does not help, run sentinelctl status.");
  } else if (!set.clients.Unmeasured(set.nodes.announced, set.nodes.now.at).empty() ||
             scenario.NewClientTrouble(set.nodes.announced) == &kNewClientUnchecked) {
    list.Unknown("service_up", "It is unknown whether " + name + " serves new clients.",
                 "See the reason on the status page.");
  } else if (const auto node = NodeOfUnknownRole(set)) {
    list.Unknown("service_up", "The exporter cannot poll " + *node + ", which may be a second master.",
                 "See its state on the status page.");
  } else {
    list.Met("service_up", set.nodes.announced + " is the only master and is up.",
             set.options.redis_nodes ? scenario.Polled(set.nodes.announced) : scenario.ViewsPolled());
    return true;
  }
  return false;
}

// Clients need a Sentinel to find the master when they connect.
void CheckDiscovery(const Scenario& scenario, Checklist& list) {
  const SentinelViews& views = scenario.set.views;
  auto has_surviving_peer = [&](const SentinelView* view) {
    return std::ranges::any_of(view->reported.sentinels, [&](auto& peer) {
      return IsFoundUp(peer) && !scenario.failed.sentinels.contains(ToText(peer.address));
    });
  };
  if (const std::size_t remaining = scenario.RemainingViews().size(); remaining > 0)
    list.Met("discovery", absl::StrFormat("Sentinels that remain to announce the master: %d.", remaining),
             scenario.ViewsPolled());
  else if (views.empty() || std::ranges::any_of(views, has_surviving_peer))
    list.Unknown(
        "discovery", "None of the remaining Sentinels responds to the exporter.",
        "Check their connections on the status page, the Sentinels' login, and address_map (SENTINEL_ADDRESS_MAP).");
  else
    list.Failed("discovery", "No Sentinel would remain, so clients could not find the master.", scenario.ViewsPolled());
}

// Only replicas that are attached to the master itself count. A replica of a replica does not.
void CheckMinReplicas(const Scenario& scenario, Checklist& list) {
  const std::string& name = scenario.set.nodes.announced;
  const Info& master = scenario.MasterInfo();
  Instant polled = scenario.Polled(name);
  if (!master.good_replicas) return list.Met("min_replicas", "The master accepts writes without replicas.", polled);
  const auto good = static_cast<int>(*master.good_replicas);
  int verified = 0, lost = 0, attached = 0;
  for (auto& replica : master.replicas.value_or(std::vector<AttachedReplica>())) {
    if (replica.needs_full_copy) continue;
    ++attached;
    const std::string address = ToText(replica.address);
    lost += scenario.Fails(address);
    if (!scenario.KeepsReplicating(address)) continue;
    ++verified;
    polled = std::min(polled, scenario.Polled(address));
  }
  const int at_least = std::min(verified, good - lost);
  const int at_most = master.replicas ? std::min(attached - lost, good) : good;
  const std::optional<int> required = scenario.RequiredReplicas(name);
  const std::string counts =
      absl::StrFormat("%d of %d good %s would remain", at_most, good, good == 1 ? "replica" : "replicas");
  // The master accepts writes now, so it requires no more replicas than it has.
  if (at_least >= required.value_or(good))
    list.Met("min_replicas", counts + ", which satisfies min-replicas-to-write.", polled);
  else if (at_most < required.value_or(1))
    list.Failed("min_replicas", "The master would refuse writes (min-replicas-to-write): " + counts + ".", polled);
  else if (!required)
    list.Unknown("min_replicas", counts + ", and the value of min-replicas-to-write is unknown.", kMinReplicasRemedy);
  else
    list.Unknown("min_replicas", "A replica that min-replicas-to-write needs is lagging or could not be polled.",
                 "See the nodes on the status page. A replica with replica-announced no is not polled.");
}

std::string MachineOfServer(const std::string& address) {
  if (IsUnixSocket(address)) return MachineOf("localhost");
  const auto parsed = ParseHostPort(address);
  return parsed.ok() ? MachineOf(parsed->host) : "";
}

// The route is no part of the service, but it fails with a machine or a node at the same address.
void CheckRoute(const Scenario& scenario, Checklist& list) {
  const WriteRoute& route = *scenario.set.route;
  const Headline state = route.service().Summary(scenario.set.nodes.now);
  auto is_lost = [&](const std::string& address) {
    auto takes_it_along = [&](const std::string& server) {
      return server == address || (scenario.whole_machines && MachineOfServer(server) == MachineOfServer(address));
    };
    return std::ranges::any_of(scenario.failed.nodes, takes_it_along) ||
           std::ranges::any_of(scenario.failed.sentinels, takes_it_along);
  };
  const std::vector<std::string> addresses = route.FixedAddresses();
  const std::string name = "The address that clients use, " + route.address() + ",";
  if (is_lost(route.address()))
    list.Failed("write_route", name + " would fail as well.", kFromConfiguration, After::kByHand);
  else if (!addresses.empty() && std::ranges::all_of(addresses, is_lost))
    list.Unknown("write_route", name + " resolves to " + addresses.at(0) + ", which would fail as well.",
                 "Point the name at another machine, or show with sentinelctl drill that it moves.");
  else if (!state.up)
    list.Unknown("write_route", name + " could not be checked.", "See the reason on the status page.");
  else if (!*state.up)
    list.Failed("write_route", name + " is already down.", scenario.set.nodes.now.at, After::kByHand);
  else
    list.Met("write_route", name + " leads to the master.", scenario.set.nodes.now.at);
}

// The Sentinels that remain may serve only the clients that are already connected.
void CheckSentinelsAcceptClients(const Scenario& scenario, Checklist& list) {
  const SentinelViews views = scenario.RemainingViews();
  const Cause* cause = nullptr;
  std::string unchecked;
  for (auto* view : views) {
    cause = scenario.NewClientTrouble(view->sentinel);
    const bool is_unanswered = scenario.set.clients.LeavesUnanswered(view->sentinel, scenario.set.nodes.now.at);
    if (cause == nullptr && !is_unanswered) return;
    if (cause == nullptr || cause == &kNewClientUnchecked) unchecked = view->sentinel;
  }
  if (!unchecked.empty())
    return list.Unknown("discovery", "It is unknown whether Sentinel " + unchecked + " serves new clients.",
                        "Check that the exporter can open a new connection to it, and log in.");
  if (cause == nullptr) return;
  list.Failed(
      "discovery",
      "No remaining Sentinel serves new clients. " + LastOf(views)->sentinel + ": " + std::string(cause->is) + ".",
      scenario.set.nodes.now.at, After::kByHand);
}

// A Sentinel resolves names in its only thread.
void AssumePromptLookups(const Scenario& scenario, Checklist& list) {
  for (auto* servers : {&scenario.failed.nodes, &scenario.failed.sentinels})
    for (auto& server : *servers)
      if (const auto address = ParseHostPort(server); address.ok() && !ParseIpAddress(address->host))
        list.Assume("Lookups of " + address->host +
                    " return promptly while it is down. One that hangs blocks the Sentinels.");
}

void CheckScenario(const Scenario& scenario, Checklist& list) {
  if (!CheckCurrentState(scenario, list)) return;
  const SetSnapshot& set = scenario.set;
  const std::string& master = set.nodes.announced;
  const bool master_polled = set.nodes.Answer(master) != nullptr;
  if (!master_polled && !scenario.failed.nodes.empty())
    list.Unknown("master_polled", "The exporter has no current INFO from " + master + ".",
                 set.options.redis_nodes ? "Raise query_timeout (SENTINEL_QUERY_TIMEOUT), or check the path to it."
                 : set.options.drop_in_server
                     ? "A drop-in polls only the Sentinels. Run a further exporter with REDIS_SENTINELS."
                     : "Set redis_nodes: true.");
  if (set.route != nullptr)
    CheckRoute(scenario, list);
  else
    CheckSentinelsAcceptClients(scenario, list);
  if (!set.options.standalone()) AssumePromptLookups(scenario, list);
  if (scenario.Fails(master)) return CheckMasterFailure(scenario, list);
  if (!set.options.standalone()) CheckDiscovery(scenario, list);
  if (master_polled) CheckMinReplicas(scenario, list);
  list.ExpectNoFailover("No impact: " + master + " remains the master.");
}

// A switchover loses nothing only if the replica that the Sentinels choose is one of those that the master waits for.
bool IsReadyForSwitchover(const SetSnapshot& set, const Info& master) {
  // For this long after a change of master, a Sentinel may know outdated roles, and then reverts a promotion.
  constexpr double kSettleSeconds = 30;
  constexpr long long kMaxLagSeconds = 4;
  const auto& changes = set.service.failovers();
  if (!changes.empty() && set.nodes.now.unix_seconds - LastOf(changes).unix_seconds < kSettleSeconds) return false;
  const bool has_one_master = set.headline.up == true && !set.headline.split_brain && set.announced_masters.size() == 1;
  if (!has_one_master || IsFailingOver(set) || !set.quorum || !set.quorum->failover_possible.IsYes()) return false;
  auto lags = [&](auto& replica) { return replica.needs_full_copy || replica.lag_seconds > kMaxLagSeconds; };
  if (!master.replicas || std::ranges::any_of(*master.replicas, lags)) return false;
  return std::ranges::all_of(set.views, [&](auto* view) {
    return std::ranges::all_of(view->reported.replicas, [&](const MonitoredReplica& listed) {
      auto is_listed = [&](auto& attached) {
        return IsSame(set.nodes.all, ToText(attached.address), ToText(listed.address));
      };
      return EligibilityOf(listed, view->reported.master) != Eligibility::kEligible ||
             std::ranges::any_of(*master.replicas, is_listed);
    });
  });
}

// Empty if no switchover is safe now, or if a name would need quoting in a shell.
std::string SwitchoverCommand(const SetSnapshot& set) {
  const Info* info = set.nodes.Answer(set.nodes.announced);
  if (set.views.empty() || info == nullptr || info->connected_replicas.value_or(0) == 0) return "";
  if (!IsReadyForSwitchover(set, *info)) return "";
  const auto master = ParseHostPort(set.nodes.announced);
  const auto sentinel = ParseHostPort(set.views.at(0)->sentinel);
  const std::string& name = set.views.at(0)->reported.master.name;
  auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0 || std::string_view("._-:").find(static_cast<char>(c)) != std::string_view::npos;
  };
  if (!master.ok() || !sentinel.ok() || !std::ranges::all_of(name + master->host + sentinel->host, is_plain)) return "";
  // The first command stops the master's writes as soon as a replica leaves it. They would otherwise be lost.
  // Without -e, redis-cli succeeds after an error reply such as NOAUTH.
  return absl::StrFormat(
      "redis-cli -e -h %s -p %d CONFIG SET min-replicas-to-write %d && redis-cli -h %s -p %d SENTINEL FAILOVER %s  # "
      "Then "
      "restore min-replicas-to-write.",
      master->host, master->port, *info->connected_replicas, sentinel->host, sentinel->port, name);
}

std::vector<ServicePart> PartsOf(const SetSnapshot& set) {
  std::vector<ServicePart> parts;
  auto add = [&](const std::string& name, const std::string& address) -> ServicePart& {
    return parts.emplace_back(
        ServicePart{name, MachineOfServer(address), std::string(SiteOf(set.options.sites, address))});
  };
  for (auto& name : MemberNodes(set)) {
    ServicePart& part = add(name, name);
    const WatchedNode& node = set.nodes.all.at(name);
    const bool is_master = name == set.nodes.announced;
    part.role = is_master ? "master" : "replica";
    if (is_master) {
      part.healthy = Tri(set.headline.up);
      part.switchover = SwitchoverCommand(set);
    } else if (node.last) {
      part.healthy =
          Scenario{set, {}}.KeepsReplicating(name) || IsVouchedFor(set, name) || KeepsAcknowledging(set.nodes, name);
    }
  }
  if (const auto master = RememberedMaster(set)) add(*master, *master).role = "master";
  for (auto& sentinel : set.expected_sentinels)
    add(SentinelPart(sentinel), sentinel).healthy =
        std::ranges::count(set.views, sentinel, &SentinelView::sentinel) > 0;
  return parts;
}

Scenario ScenarioOf(const SetSnapshot& set, const FailedSet& gone) {
  Scenario scenario{set, {}, gone.whole_machine};
  for (auto& node : set.node_names)
    if (gone.Has(node)) scenario.failed.nodes.insert(node);
  for (auto& sentinel : set.expected_sentinels)
    if (gone.Has(SentinelPart(sentinel))) scenario.failed.sentinels.insert(sentinel);
  return scenario;
}

}  // namespace

std::vector<Forecast> ForecastsOf(const SetSnapshot& set) {
  return ForecastEach(set.service, PartsOf(set), set.nodes.now.at,
                      [&](const FailedSet& gone, Checklist& list) { CheckScenario(ScenarioOf(set, gone), list); });
}

std::vector<std::string> FailedMachinesOf(const SetSnapshot& set) {
  std::vector<ServerOnMachine> servers;
  for (auto& name : MemberNodes(set)) {
    const std::optional<NodeLook>& poll = set.nodes.all.at(name).last;
    if (!poll || IsVouchedFor(set, name)) continue;
    const bool is_silent = !poll->info && IsUnanswered(OutcomeOf(poll->status)) && !IsFailedLookup(poll->status);
    servers.push_back({MachineOfServer(name), is_silent && !KeepsAcknowledging(set.nodes, name)});
  }
  for (auto& sentinel : set.expected_sentinels)
    servers.push_back({MachineOfServer(sentinel), !set.responding_sentinels.contains(sentinel)});
  return FailedMachines(servers);
}
