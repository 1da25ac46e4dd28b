// The preconditions for surviving the loss of the master. The manual lists the settings that they cover.
#include <algorithm>
#include <cmath>

#include "absl/strings/str_format.h"

#include "common/text/quantity.h"
#include "common/verdict/words.h"
#include "exporters/redis-sentinel/causes.h"
#include "exporters/redis-sentinel/forecast/failure_scenario.h"
#include "exporters/redis-sentinel/forecast/forecast.h"
#include "exporters/redis-sentinel/verdict/diagnosis/diagnosis.h"
#include "exporters/redis-sentinel/verdict/failover/eligibility.h"

namespace {

constexpr double kLoadBytesPerSecond = 100e6;  // A rough rate at which Redis loads or copies its data.
constexpr int kDefaultShutdownTimeoutSeconds = 10;

// The replicas that would keep replicating, with one name for each server.
NodeNames RemainingReplicas(const Scenario& scenario) {
  NodeNames names;
  for (auto& name : scenario.set.node_names) {
    auto is_alias = [&](auto& other) { return IsSame(scenario.set.nodes.all, name, other); };
    if (scenario.KeepsReplicating(name) && std::ranges::none_of(names, is_alias)) names.insert(name);
  }
  return names;
}

// Adds a failed precondition `name`. An operator can still restore the service if a replica remains.
void FailWithoutFailover(const Scenario& scenario, std::string_view name, const std::string& reason, Checklist& list,
                         std::string_view verdict = "There would be no automatic failover") {
  const NodeNames replicas = RemainingReplicas(scenario);
  const std::string evidence = std::string(verdict) + ": " + reason + ". ";
  if (replicas.empty())
    return list.Failed(name, evidence + "No replica is known to be connected.", scenario.ViewsPolled());
  // The master may return before an operator acts. That decides only the loss, because the outcome is settled.
  Checklist of_return(scenario.set.nodes.now.at);
  const LossBound loss = CheckDataLoss(scenario, {*replicas.begin()}, of_return);
  list.Failed(
      name, evidence + "An operator would have to promote a replica, such as " + *replicas.begin() + "." + loss.excess,
      scenario.ViewsPolled(), After::kByHand);
  list.ExpectLoss(loss.seconds);
}

// The Sentinels' flags lag by down-after, but their pings show a new partition at once.
bool ReachEachOther(const Scenario& scenario, int needed) {
  auto responds = [&](const MonitoredSentinel& peer) {
    return !scenario.failed.sentinels.contains(ToText(peer.address)) && !(peer.pending_ping > kSlowResponse) &&
           peer.last_ok_ping <= kSlowResponse + std::chrono::seconds(1);
  };
  return std::ranges::any_of(scenario.RemainingViews(), [&](auto* view) {
    return 1 + std::ranges::count_if(view->reported.sentinels, responds) >= needed;
  });
}

// What the exporter may not read is assumed. What it could read before, or was told to read, is unknown instead.
void CheckMeasured(std::string_view precondition, const std::string& server, const FailedMeasurements& failed,
                   const std::string& subject, Checklist& list) {
  if (!failed.contains(subject)) return;
  list.Unknown(precondition, server + ": the exporter cannot read " + subject + ".", std::string(kUnwatched.do_now));
}

// Returns whether enough Sentinels would vote. One that the others may not ask still counts its own vote if it leads.
bool CheckVotingRights(const Scenario& scenario, int needed, Checklist& list) {
  if (needed == 1) return true;
  int granted = 0, unchecked = 0;
  std::string denial;
  for (auto* view : scenario.RemainingViews()) {
    const SentinelRights& rights = view->peer_rights;
    if (rights.state == SentinelRights::kDenied)
      denial = "the Sentinels' user " + rights.user + " may not run " + rights.command + " on " + view->sentinel;
    else
      ++(rights.state == SentinelRights::kGranted ? granted : unchecked);
  }
  const int voters = granted + unchecked;
  if (granted < needed)
    for (auto* view : scenario.RemainingViews())
      CheckMeasured("voting_rights", view->sentinel, view->failed, kOfSentinelRights, list);
  if (granted >= needed)
    list.Met("voting_rights", "The Sentinels may ask each other for their votes.", scenario.ViewsPolled());
  else if (voters >= needed)
    list.Assume(
        "The Sentinels may ask each other for their votes: in Redis 7, the exporter's rights +client|list +acl|dryrun "
        "on them would check that.");
  else if (voters + 1 == needed)
    list.Unknown("voting_rights", "Not every Sentinel could win the election: " + denial + ".",
                 "Grant that user +sentinel|is-master-down-by-addr on every Sentinel.");
  else
    FailWithoutFailover(scenario, "voting_rights", denial, list);
  return voters >= needed;
}

// A remaining Sentinel that has no replica to promote, although another has. The election then decides the outcome.
std::optional<std::string> OddSentinelWithoutReplica(const Scenario& scenario) {
  const auto views = scenario.RemainingViews();
  const auto has_replica = [&](auto* original) {
    const MasterView view = CorrectedView(scenario.set, *original, scenario.failed);
    return ToBePromoted(view.replicas, view.master) != nullptr;
  };
  const auto lacking = std::ranges::find_if_not(views, has_replica);
  if (lacking == views.end() || std::ranges::none_of(views, has_replica)) return std::nullopt;
  return (*lacking)->sentinel;
}

std::string RemainingSentinelsText(const QuorumState& quorum) {
  if (quorum.reachable == 0) return "no Sentinel would remain";
  return absl::StrFormat("%d of %s would remain, and %s needed", quorum.reachable,
                         Quantity(quorum.known, "Sentinel", "Sentinels"), Quantity(quorum.needed, "is", "are"));
}

// The text of a cause is in the present tense, so it stands alone only if the obstacle exists already.
std::string ObstacleText(const SetSnapshot& set, const QuorumState& remaining) {
  if (remaining.reachable < remaining.needed) return RemainingSentinelsText(remaining);
  const bool exists = set.quorum && set.quorum->obstacle == remaining.obstacle;
  return (exists ? "" : "after that failure, ") + std::string(remaining.obstacle->is);
}

// Returns whether the remaining Sentinels would promote a replica without delay.
bool CheckQuorum(const Scenario& scenario, Checklist& list) {
  const QuorumState quorum = QuorumOf(scenario.set, scenario.failed);
  if (quorum.failover_possible.IsYes() && !ReachEachOther(scenario, quorum.needed)) {
    list.Unknown("sentinel_quorum", "The remaining Sentinels have just stopped responding to each other.",
                 "Wait 10 s. If that does not help, check the network between them.");
    return false;
  }
  for (auto* view : scenario.RemainingViews()) {
    if (view->simulates_failure)
      list.Unknown("sentinel_quorum", "Sentinel " + view->sentinel + " is set to crash if it leads a failover.",
                   "Check that all other Sentinels are up. Then restart it, which ends SENTINEL SIMULATE-FAILURE.");
    if (view->reported.master.failover_timeout < kShortestFailoverTimeout)
      list.Unknown("sentinel_quorum",
                   "Sentinel " + view->sentinel + " may abort a failover, because its failover-timeout is below 2 s.",
                   "Raise failover-timeout with SENTINEL SET. Its unit is milliseconds.");
  }
  if (quorum.failover_possible.IsYes()) {
    list.Met("sentinel_quorum", RemainingSentinelsText(quorum) + ".", scenario.ViewsPolled());
    return CheckVotingRights(scenario, quorum.needed, list);
  }
  if (scenario.set.views.empty() || (quorum.obstacle == nullptr && quorum.reachable < quorum.needed)) {
    list.Unknown(
        "sentinel_quorum", "Too few of the remaining Sentinels respond to the exporter.",
        "Check their connections on the status page, the Sentinels' login, and address_map (SENTINEL_ADDRESS_MAP).");
    return false;
  }
  if (quorum.obstacle == nullptr && !quorum.renamed.empty()) {
    list.Unknown("candidate", RenamedCommandsText(quorum),
                 "Remove rename-command there. Or add sentinel rename-command, and prove it with sentinelctl drill.");
    return false;
  }
  if (quorum.obstacle == nullptr) {
    list.Unknown("candidate", "The replica that would be promoted is hidden, or has unknown flags.",
                 "Set replica-announced yes on it.");
    return false;
  }
  const Cause* obstacle = quorum.obstacle;
  const std::string reason = ObstacleText(scenario.set, quorum);
  if (obstacle == &kSentinelsInTilt || obstacle == &kFailoverPaused) {
    list.Unknown("sentinel_quorum", "The failover would be delayed: " + reason + ".", "Wait until that has ended.");
  } else if (obstacle == &kUnsyncedReplica) {
    list.Failed("candidate", Capitalised(reason) + ".", scenario.ViewsPolled());
  } else if (const auto sentinel = OddSentinelWithoutReplica(scenario); sentinel && obstacle == &kNoEligibleReplica) {
    FailWithoutFailover(scenario, "candidate",
                        "it has no replica to promote, as for 10 s after SENTINEL RESET or with a wrong auth-pass",
                        list, "The failover would be aborted if Sentinel " + *sentinel + " is elected");
  } else {
    FailWithoutFailover(scenario, obstacle == &kNoEligibleReplica ? "candidate" : "sentinel_quorum", reason, list);
  }
  return false;
}

// Returns false if another replica could displace the one that a Sentinel would choose now.
bool CheckRivals(const Scenario& scenario, const MasterView& view, const MonitoredReplica& chosen, Checklist& list) {
  const WatchedNodes& nodes = scenario.set.nodes;
  auto unknown = [&](const std::string& evidence, const std::string& remedy) {
    list.Unknown("candidate", evidence, remedy);
    return false;
  };
  for (auto& replica : view.replicas) {
    const std::string name = ToText(replica.address);
    const Info* info = nodes.Answer(name);
    if (info == nullptr || scenario.Fails(name)) continue;
    const Eligibility eligibility = EligibilityOf(replica, view.master);
    const bool recovering = eligibility != Eligibility::kEligible && eligibility != Eligibility::kPriorityZero &&
                            eligibility != Eligibility::kLinkDown && eligibility != Eligibility::kItself;
    const bool priority_changed = info->replica_priority.value_or(replica.priority) != replica.priority;
    if (IsForeign(nodes.all, name) && eligibility == Eligibility::kEligible && replica.priority <= chosen.priority)
      return unknown("The Sentinels may promote " + name + ", which holds different data.",
                     "Remove it from their lists, as the runbook RedisReplicaListWrong describes.");
    if (priority_changed || (recovering && replica.priority != 0 && replica.priority < chosen.priority))
      return unknown("The Sentinels have no current information about " + name + ".",
                     "Wait 10 s. If that does not help, check their connection to it.");
  }
  if (HiddenCandidates(scenario.set, view) > 0)
    return unknown("The Sentinels may promote a replica that they hide.",
                   "Set replica-announced yes or replica-priority 0 on it.");
  return true;
}

// The replicas that any remaining Sentinel may promote. Offsets change, so every connected replica with the best
// priority is a candidate. Returns none if one of them cannot take over or could not be verified.
NodeNames CheckCandidates(const Scenario& scenario, Checklist& list) {
  const WatchedNodes& nodes = scenario.set.nodes;
  NodeNames candidates;
  for (auto* original : scenario.RemainingViews()) {
    const MasterView view = CorrectedView(scenario.set, *original, scenario.failed);
    const MonitoredReplica* chosen = ToBePromoted(view.replicas, view.master);
    if (chosen == nullptr) {  // It may still win the election, and the others then wait for twice failover-timeout.
      list.Unknown("candidate", "Sentinel " + original->sentinel + " may lead the failover, and has no replica for it.",
                   "Wait 10 s. If that does not help, check its auth-pass and its connections to the replicas.");
      return {};
    }
    if (!CheckRivals(scenario, original->reported, *chosen, list)) return {};
    candidates.insert(ToText(chosen->address));
    for (auto& replica : view.replicas) {
      const std::string name = ToText(replica.address);
      const bool equal =
          replica.priority == chosen->priority && EligibilityOf(replica, view.master) == Eligibility::kEligible;
      if (equal && (scenario.KeepsReplicating(name) || nodes.Answer(name) == nullptr)) candidates.insert(name);
    }
  }
  Instant polled = nodes.now.at;
  for (auto& name : candidates) {
    const Info* info = nodes.Answer(name);
    if (info == nullptr || info->role != Role::kReplica || !info->unclear.empty() || IsCopying(nodes, name)) {
      list.Unknown("candidate", "The Sentinels may promote " + name + ", which is not known to be a working replica.",
                   "Wait 10 s. If that does not help, see its state on the status page.");
      return {};
    }
    if (const Cause* unfit = WhyUnfit(*info)) {
      list.Failed("candidate", name + " may be promoted and would refuse writes: " + std::string(unfit->is) + ".",
                  scenario.Polled(name));
      return {};
    }
    polled = std::min(polled, scenario.Polled(name));
  }
  list.Met("candidate", "The Sentinels would choose among " + Joined({candidates.begin(), candidates.end()}) + ".",
           polled);
  return candidates;
}

// Returns how many replicas the new master needs before it accepts writes.
int CheckSuccessorMinReplicas(const Scenario& scenario, const NodeNames& candidates, Checklist& list) {
  const NodeNames replicas = RemainingReplicas(scenario);
  int most_required = 0;
  for (auto& name : candidates) {
    const auto followers =
        std::ranges::count_if(replicas, [&](auto& other) { return !IsSame(scenario.set.nodes.all, name, other); });
    const auto locked_out = std::ranges::count_if(replicas, [&](auto& other) {
      return !IsSame(scenario.set.nodes.all, name, other) &&
             HasWrongMasterPassword(scenario.SettingsOf(other), scenario.SettingsOf(name));
    });
    const std::optional<int> required = scenario.RequiredReplicas(name);
    const std::string counts =
        absl::StrFormat("%s would have %d replica%s", name, followers, followers == 1 ? "" : "s");
    if (followers < required.value_or(1)) {
      list.Failed("min_replicas", "After its promotion, " + counts + " and refuse writes (min-replicas-to-write).",
                  scenario.Polled(name));
    } else if (!required) {
      list.Unknown("min_replicas", counts + ", and its min-replicas-to-write is unknown.", kMinReplicasRemedy);
    } else if (followers - locked_out < *required) {
      list.Unknown("min_replicas",
                   "The masterauth of the replicas that " + name + " would need differs from its password.",
                   "Set masterauth to the current password on every node.");
    } else if (*required > 0 && !scenario.KeepsReplicating(name)) {
      list.Unknown("min_replicas", name + " is behind, so the replicas that it requires would need a full copy.",
                   "Restore its replication, or set its replica-priority to 0.");
    } else {
      most_required = std::max(most_required, *required);
      continue;
    }
    return 0;
  }
  list.Met("min_replicas", absl::StrFormat("Enough replicas remain for min-replicas-to-write %d.", most_required),
           scenario.Polled(*candidates.begin()));
  return most_required;
}

void CheckPromotionRights(const Scenario& scenario, const std::string& name, Checklist& list) {
  const SentinelRights rights = scenario.SettingsOf(name).rights;
  CheckMeasured("promotion_rights", name, scenario.set.nodes.all.at(name).last.value().failed, kOfSentinelRights, list);
  if (rights.state == SentinelRights::kGranted)
    list.Met("promotion_rights", "The Sentinels' user may promote " + name + ".", scenario.Polled(name));
  else if (rights.state == SentinelRights::kDenied)
    list.Failed("promotion_rights",
                "The Sentinels cannot promote " + name + ": their user " + rights.user + " may not run " +
                    rights.command + " there.",
                scenario.Polled(name), After::kByHand);
  else if (rights.state == SentinelRights::kUnidentified && !scenario.HadFailover())
    list.Unknown("promotion_rights", "CLIENT LIST on " + name + " does not show which user the Sentinels have.",
                 "Wait 10 s. If that does not help, grant their user +client|setname and +subscribe.");
  else
    list.Assume(
        "The Sentinels' user may promote a replica: in Redis 7, the exporter's rights +client|list +acl|dryrun would "
        "check that.");
}

// No command shows whether a client-reconfig-script works, or how long it takes.
bool HasUnmeasuredScript(const Scenario& scenario) {
  auto has_script = [](auto* view) { return view->reported.master.has_reconfig_script; };
  auto was_measured = [](const FailoverFact& fact) { return fact.kind == "failover" && fact.outage_seconds; };
  return std::ranges::any_of(scenario.RemainingViews(), has_script) &&
         std::ranges::none_of(scenario.set.service.failovers(), was_measured);
}

// How long it takes until enough of the remaining Sentinels consider the master down.
double DetectionSeconds(const Scenario& scenario) {
  std::vector<double> seconds;
  std::size_t quorum = 1;
  for (auto* view : scenario.RemainingViews()) {
    if (view->tilt) continue;
    seconds.push_back(Seconds(view->reported.master.down_after));
    quorum = std::max<std::size_t>(quorum, view->reported.master.quorum);
  }
  std::ranges::sort(seconds);
  // A paused Sentinel does not start the failover, so it may be the slowest one that does.
  const std::size_t needed = scenario.set.paused_sentinels.empty() ? std::min(quorum, seconds.size()) : seconds.size();
  return seconds.at(needed - 1);
}

// How long min-replicas-to-write blocks writes because a master postpones the full copy that its replicas need. They
// need one if the master has restarted, or if they reconnected to it just as the failover began.
double SyncDelaySeconds(const Scenario& scenario, const NodeNames& candidates) {
  NodeNames masters = candidates;
  masters.insert(scenario.set.nodes.announced);
  double seconds = 0;
  for (auto& name : masters) {
    if (!scenario.InfoOf(name).good_replicas) continue;
    const std::optional<int> reported = scenario.SettingsOf(name).sync_delay_seconds;
    seconds = std::max(seconds, reported ? *reported : Seconds(scenario.set.options.sync_delay));
  }
  return seconds;
}

// During a clean shutdown, the master blocks writes while it waits for lagging replicas. Replicas acknowledge once a
// second and the lag is rounded, so a busy one that responds may show a few seconds without being behind.
double ShutdownSeconds(const Scenario& scenario) {
  constexpr int kBusyLagSeconds = 4;
  auto lags = [&](const AttachedReplica& replica) {
    const bool responds = scenario.set.nodes.Answer(ToText(replica.address)) != nullptr;
    return replica.needs_full_copy || replica.lag_seconds > (responds ? kBusyLagSeconds : 1);
  };
  const auto& replicas = scenario.MasterInfo().replicas;
  const bool may_lag = replicas ? std::ranges::any_of(*replicas, lags) : scenario.MasterInfo().connected_replicas > 0;
  if (!may_lag) return 0;
  return scenario.SettingsOf(scenario.set.nodes.announced)
      .shutdown_timeout_seconds.value_or(kDefaultShutdownTimeoutSeconds);
}

double LoadSeconds(const Info& master) {
  return std::round(static_cast<double>(master.memory_used_bytes.value_or(0)) / kLoadBytesPerSecond);
}

// The longer of two outages: the failover, and a restart that ends at about the time when the failover begins.
double DowntimeSeconds(const Scenario& scenario, int successor_requires, double sync_delay_seconds) {
  const std::string& name = scenario.set.nodes.announced;
  const Info& master = scenario.InfoOf(name);
  int parallel_syncs = INT32_MAX;
  for (auto* view : scenario.RemainingViews())
    parallel_syncs = std::min(parallel_syncs, std::max(1, view->reported.master.parallel_syncs));
  const double failover = kElectionSeconds + kReconnectSeconds * std::ceil(1.0 * successor_requires / parallel_syncs);

  const double load = LoadSeconds(master);
  const bool needs_replica = master.good_replicas || successor_requires > 0;
  const double restart = load + (needs_replica ? kReconnectSeconds + sync_delay_seconds + load : 0);

  return ShutdownSeconds(scenario) + DetectionSeconds(scenario) + std::max(failover, restart);
}

// Names the longest avoidable delay, or else the detection.
std::string WhyDowntimeIsLong(const Scenario& scenario, double sync_delay_seconds) {
  const double shutdown = ShutdownSeconds(scenario);
  const double load = LoadSeconds(scenario.MasterInfo());
  const double longest = std::max({shutdown, load, sync_delay_seconds});
  if (longest == 0 || ExcessiveDownAfterSeconds(scenario.set))
    return "The Sentinels wait " + RoundedInWords(DetectionSeconds(scenario)) +
           ": lower down-after-milliseconds, or raise objectives.rto (SENTINEL_OBJECTIVES_RTO).";
  const std::string delay = RoundedInWords(longest);
  if (longest == shutdown) return "A shutdown would wait " + delay + " for a lagging replica: let it catch up first.";
  if (longest == load) return "After a quick restart, loading the data takes about " + delay + ": switch over first.";
  return "After a quick restart, writes wait " + delay +
         " for a full copy to begin; repl-diskless-sync-delay 0 avoids that.";
}

// The sessions of the Sentinels and of the exporter outlive a changed address, certificate or password.
void CheckNewClients(const Scenario& scenario, const std::string& name, Checklist& list) {
  const NewClients& clients = scenario.set.clients;
  const Instant now = scenario.set.nodes.now.at;
  const Cause* cause = scenario.NewClientTrouble(name);
  const std::string may_be_promoted = name + " may be promoted, but ";
  if (cause == &kNewClientUnchecked)
    list.Unknown("new_clients", may_be_promoted + std::string(cause->is) + ".", std::string(cause->do_now));
  else if (cause != nullptr)
    list.Failed("new_clients", may_be_promoted + std::string(cause->is) + ".", now, After::kByHand);
  else if (clients.LeavesUnanswered(name, now))
    list.Unknown("new_clients", may_be_promoted + "it did not respond to a new connection.",
                 "Wait 10 s. If that does not help, check its bind, its port and its firewall.");
  else if (clients.ServesApplication(name, now))
    list.Met("new_clients", "The application's login and command succeed on " + name + ".", now);
  else if (scenario.set.options.checks_application)
    list.Assume("The application's login and command would succeed on " + name + ": they are not being checked there.");
}

void CheckSuccessors(const Scenario& scenario, const NodeNames& candidates, Checklist& list) {
  NodeNames nodes = candidates;
  nodes.insert(scenario.set.nodes.announced);
  for (auto& name : nodes)
    for (const char* subject : {kOfSettings, kOfCommands, kOfUsers})
      CheckMeasured("successor_alike", name, scenario.set.nodes.all.at(name).last.value().failed, subject, list);
  for (auto& name : candidates) {
    CheckPromotionRights(scenario, name, list);
    CheckNewClients(scenario, name, list);
    CheckDifferences(CompareWithMaster(scenario, name), list);
    list.ExpectSuccessor(name);
  }
  for (auto& name : nodes) {
    const NodeSettings settings = scenario.SettingsOf(name);
    if (!settings.all)
      list.Assume("The replicas have the master's settings and passwords: read_settings would compare them.");
    if (!settings.users || !settings.commands)
      list.Assume(
          "The replicas have the master's commands, and its ACL users with the same rights: in Redis 7, "
          "read_settings and +acl|list +command|list would compare them.");
  }
}

// What lies between the servers, or in the clients, is invisible to the exporter.
void AssumePaths(const Scenario& scenario, const NodeNames& candidates, int successor_requires, Checklist& list) {
  const SetSnapshot& set = scenario.set;
  list.AssumeInGeneral("The Sentinels have not lost each other in the last few seconds.");
  list.AssumeInGeneral("Clients that use EVALSHA load their scripts again after a NOSCRIPT error.");
  if (successor_requires > 0)
    list.AssumeInGeneral("The remaining replicas can connect to the new master, which needs them.");
  if (set.route == nullptr)
    return list.AssumeInGeneral("Clients ask the Sentinels for the new master: no route is configured.");
  const std::string route = "The proxy or Service at " + set.route->address();
  list.AssumeInGeneral(route + " follows the new master at once.");
  std::vector<std::string> untested;
  std::ranges::set_difference(candidates, set.route->masters_reached(), std::back_inserter(untested));
  if (!untested.empty())
    list.Assume(route + " knows and reaches " + Joined(untested) +
                ": it has not led there since the exporter started.");
}

}  // namespace

std::string RenamedCommandsText(const QuorumState& quorum) {
  return "SLAVEOF, CONFIG or CLIENT has another name on " + Joined({quorum.renamed.begin(), quorum.renamed.end()}) +
         ". A promotion works only if the Sentinels know that name.";
}

void CheckMasterFailure(const Scenario& scenario, Checklist& list) {
  if (scenario.set.options.standalone())
    return FailWithoutFailover(scenario, "automatic_failover", "nothing replaces the master automatically", list,
                               "Writes would fail");
  if (!CheckQuorum(scenario, list) || scenario.set.nodes.Answer(scenario.set.nodes.announced) == nullptr) return;
  const NodeNames candidates = CheckCandidates(scenario, list);
  if (candidates.empty()) return;
  const int required = CheckSuccessorMinReplicas(scenario, candidates, list);
  CheckSuccessors(scenario, candidates, list);
  AssumePaths(scenario, candidates, required, list);
  const LossBound loss = CheckDataLoss(scenario, candidates, list);
  list.ExpectLoss(loss.seconds);

  // A refusal for a missed objective quotes the sentences after the first.
  std::string summary = "The Sentinels promote a replica automatically." + loss.excess;
  if (HasUnmeasuredScript(scenario))
    return list.ExpectFailover(summary + " The client-reconfig-script has not been timed yet.", std::nullopt);
  const double sync_delay = SyncDelaySeconds(scenario, candidates);
  const double downtime = DowntimeSeconds(scenario, required, sync_delay);
  if (downtime > scenario.set.service.options().rto_objective_seconds)
    summary += " " + WhyDowntimeIsLong(scenario, sync_delay);
  list.ExpectFailover(summary, downtime);
}
