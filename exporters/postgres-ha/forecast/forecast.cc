// Predicts the impact of a failure from a list of preconditions. Each must be verified for a favourable forecast.
#include <algorithm>
#include <tuple>

#include "common/text/strings.h"
#include "common/verdict/words.h"
#include "exporters/postgres-ha/forecast/failure_scenario.h"
#include "exporters/postgres-ha/forecast/forecast.h"
#include "exporters/postgres-ha/verdict/diagnosis/promotion.h"

namespace {

// The time for the promotion itself. It includes an election in the store and the switch of a route, unless they are
// slow.
constexpr double kPromotionSeconds = 10;
// A switchover within this time may coincide with a reboot that begins now.
constexpr double kSwitchoverHorizonSeconds = 1800;

// Returns a member that may be a second primary, because the exporter cannot poll it and no server streams to it.
const MemberSnapshot* PossibleRival(const ClusterSnapshot& cluster) {
  const auto found = std::ranges::find_if(cluster.members, [&](const MemberSnapshot& m) {
    const bool is_opaque = m.sql && IsInconclusive(m.sql->answer) && m.IsDistinct() && !m.retired;
    return is_opaque && !IsStreamedTo(m, cluster.now.at) && !m.lag.is_fed_unseen;
  });
  return found == cluster.members.end() ? nullptr : &*found;
}

// Returns whether the state of the cluster is clear enough for any further check.
bool CheckClusterState(const ClusterSnapshot& cluster, Checklist& list) {
  constexpr std::string_view kName = "cluster_up";
  const MemberSnapshot* leader = cluster.leader();
  if (!cluster.state.up || leader == nullptr || (*cluster.state.up && !leader->responds))
    list.Unknown(kName, "It is not known whether the cluster is up now.", "See the causes on the status page.");
  else if (!*cluster.state.up)
    list.Failed(kName, "The cluster is down already.", leader->poll.last.end);
  else if (cluster.state.split_brain)
    list.Unknown(kName, "The cluster has two leaders.", "Follow the runbook of PostgresSplitBrain.");
  else if (!leader->Writable())
    list.Unknown(kName, "Another server than " + leader->label + " accepts writes, and the exporter cannot poll it.",
                 "See the causes on the status page.");
  else if (const MemberSnapshot* rival = PossibleRival(cluster))
    list.Unknown(kName, "It is unknown whether " + rival->label + " accepts writes, too.",
                 "Check the exporter's access to it.");
  else {
    list.Met(kName, leader->label + " is the leader and accepts writes.", leader->poll.last.end);
    return true;
  }
  return false;
}

// Continues a remedy, if the exporter's role lacks pg_monitor on any member.
std::string AdviceOnGrant(const ClusterSnapshot& cluster) {
  const bool lacks_grant = std::ranges::any_of(cluster.members, [&](const MemberSnapshot& m) {
    const ServerHealth* health = m.health.At(cluster.now.at);
    return health != nullptr && health->lacks_pg_monitor;
  });
  return lacks_grant ? " Grant pg_monitor to the exporter." : "";
}

// Ends a remedy for a standby that should not be promoted.
std::string OrExcludeIt(const Scenario& s) { return s.HasPatroni() ? ", or give it the tag nofailover." : "."; }

void CheckPatroniState(const Scenario& s, Checklist& list) {
  constexpr std::string_view kName = "patroni_state";
  const MemberSnapshot& leader = *s.cluster.leader();
  const bool has_times = s.config && s.config->ttl_seconds && s.config->loop_wait_seconds;
  if (!s.site.reported.state || !has_times)
    list.Unknown(kName, "Patroni's member list or configuration is unknown.", "Check the key patroni and its access.");
  else if (!leader.reported_leader.IsYes() || leader.patroni.silent_since)
    list.Unknown(kName, "The Patroni of " + leader.label + " is not known to hold the leader lock.",
                 "Check that it runs, and that the exporter can reach it.");
  else if (const auto at = s.site.reported.state->scheduled_switchover_unix_seconds;
           at && *at < s.cluster.now.unix_seconds + kSwitchoverHorizonSeconds)
    list.Unknown(kName, "A switchover is scheduled for the next minutes.",
                 "Wait for it, or cancel it with patronictl flush.");
  else
    list.Met(kName, "Patroni reports " + leader.label + " as the leader.",
             std::min(leader.patroni.listed_at, s.site.reported.config_polled));
}

// Checks the worst of the members that may lead afterwards. Returns how long commits stall.
double CheckCommits(const Scenario& s, const MemberList& leaders, Checklist& list) {
  constexpr std::string_view kName = "commits_confirmed";
  const auto rank = [&](const MemberSnapshot* m) {
    const Tri continues = OutlookForCommits(s.cluster, *m, s.failed).continues;
    return std::tuple(continues.IsNo(), continues.IsUnknown(), SlowReplacement(s.cluster, *m, s.failed) != nullptr);
  };
  const MemberSnapshot* worst = leaders.at(0);
  for (const MemberSnapshot* other : leaders)
    if (rank(other) > rank(worst)) worst = other;
  const MemberSnapshot& leader = *worst;
  const CommitOutlook outlook = OutlookForCommits(s.cluster, leader, s.failed);
  const std::string subject = "Commits on " + leader.label;
  if (outlook.continues.IsNo())
    list.Failed(kName, subject + " wait for synchronous standbys, and too few remain.", leader.poll.last.end);
  else if (outlook.continues.IsUnknown())
    list.Unknown(kName, subject + " wait for synchronous standbys, and it is unknown whether enough remain.",
                 (s.HasPatroni() ? "Check that they stream, replay without delay, and have a running Patroni."
                                 : "Check that they stream, and give each member the name of its application_name.") +
                     AdviceOnGrant(s.cluster));
  else if (const MemberSnapshot* slow = SlowReplacement(s.cluster, leader, s.failed))
    list.Unknown(kName, subject + " may have to wait for " + slow->label + ", which does not keep up.",
                 std::string("See on the status page why it lags, or exclude it ") +
                     (s.HasPatroni() ? "with the tag nosync or " : "") + "in synchronous_standby_names.");
  else
    list.Met(kName,
             subject + (outlook.stall_seconds > 0 ? " stall until another standby confirms them." : " continue."),
             leader.poll.last.end);
  return outlook.stall_seconds;
}

void CheckLeaderKeepsLock(const Scenario& s, Checklist& list) {
  constexpr std::string_view kName = "store_quorum";
  const std::string& leader = s.cluster.leader()->label;
  const bool store_lost = StoreKeepsMajority(s).IsNo();
  // In failsafe mode the leader must reach the Patroni of every member.
  const bool all_patronis_remain = std::all_of(s.cluster.members.begin(), s.cluster.members.end(), [&](auto& m) {
    const bool counts = m.patroni.entry && !m.retired && s.site.SharesClusterWith(m.id.site);
    return !counts || (!s.failed.Has(m.label) && m.reported_running.IsYes() && !m.patroni.silent_since);
  });
  const bool relies_on_failsafe = store_lost && s.config && s.config->failsafe && all_patronis_remain;
  if (relies_on_failsafe) list.Assume("Each member's Patroni accepts requests from the leader's (restapi.allowlist).");
  if (relies_on_failsafe)
    list.Met(kName, "The store loses its majority, but failsafe_mode keeps " + leader + ".", s.site.store_polled);
  else if (store_lost && s.site.paused())  // Patroni's /primary, which HAProxy checks, may then fail.
    list.Unknown(kName,
                 "The store loses its majority while Patroni is paused, so clients may not reach " + leader + ".",
                 "Restore the store's redundancy first.");
  else
    CheckStore(s, {", so Patroni demotes the leader."}, list);
}

// Patroni demotes the leader if the store is without a leader for longer than retry_timeout. Returns the downtime then.
double DemotionSeconds(const Scenario& s) {
  const double election_seconds = StoreElectionSeconds(s);
  const bool outlasts_retries = s.config && election_seconds >= s.config->retry_timeout_seconds.value_or(
                                                                    PatroniConfig::kDefaultRetryTimeoutSeconds);
  if (!outlasts_retries || !StoreKeepsMajority(s).IsYes()) return 0;
  // The demotion restarts PostgreSQL, and the shutdown waits for the connection to a failed standby.
  const bool loses_standby =
      std::any_of(s.cluster.members.begin(), s.cluster.members.end(), [&](auto& m) { return s.failed.Has(m.label); });
  const double shutdown_seconds = loses_standby ? SenderTimeoutSeconds(s.cluster) : 0;
  return std::max({election_seconds, shutdown_seconds, FailoverSeconds(s.site)}) + kPromotionSeconds;
}

void CheckWithLeader(const Scenario& s, Checklist& list) {
  const MemberSnapshot& leader = *s.cluster.leader();
  if (s.HasPatroni()) CheckLeaderKeepsLock(s, list);
  const double commit_stall = CheckCommits(s, {&leader}, list);
  const double route_stall = CheckRoutes(s, {&leader}, list);
  const double demotion = DemotionSeconds(s);
  std::string summary = "No impact: " + leader.label + " remains the leader.";
  if (route_stall > 0) summary = leader.label + " remains the leader, but a virtual address may have to move.";
  if (commit_stall > 0)
    summary = leader.label + " remains the leader, but commits stall until the standby is replaced.";
  if (demotion > commit_stall)
    summary =
        "An election in the store may outlast retry_timeout, so Patroni may demote " + leader.label + " for a while.";
  list.ExpectNoFailover(std::move(summary), std::max({commit_stall, route_stall, demotion}));
}

void ExpectLossOfWrites(std::optional<double> seconds, Checklist& list) {
  list.ExpectLoss(seconds);
  if (seconds == 0) list.AssumeInGeneral("No role or session sets synchronous_commit to off or local.");
}

// Names the standby that an operator could promote, and expects its loss.
StoreLoss ManualFailover(const Scenario& s, bool only_other_sites, Checklist& list) {
  const MemberSnapshot* best = BestForManualPromotion(
      s.cluster, [&](auto& m) { return s.Survives(m) && !(only_other_sites && m.id.site == s.site.name); });
  if (best == nullptr) return {only_other_sites ? " No standby is left on another site." : " No standby is left."};
  ExpectLossOfWrites(MostLossSeconds(s.cluster, *best), list);
  return {" An operator must promote " + best->label + ".", After::kByHand};
}

// The members that the manager may promote, beginning with the one that lacks the least WAL. A standby that has stopped
// receiving loses the race against any other.
MemberList EligibleMembers(const Scenario& s) {
  MemberList candidates;
  for (auto& m : s.cluster.members)
    if (s.Survives(m) && WouldBePromoted(m).IsYes()) candidates.push_back(&m);
  const auto has_stopped = [](const MemberSnapshot* m) { return HasStoppedReceiving(*m); };
  if (!std::all_of(candidates.begin(), candidates.end(), has_stopped)) std::erase_if(candidates, has_stopped);
  const auto rank = [](const MemberSnapshot* m) { return std::pair(!m->lag.loss_seconds, m->lag.loss_seconds); };
  std::stable_sort(candidates.begin(), candidates.end(), [&](auto* a, auto* b) { return rank(a) < rank(b); });
  return candidates;
}

// Names each remaining standby of the leader's own cluster with its obstacle.
std::string WhyNoCandidate(const Scenario& s) {
  std::vector<std::string> obstacles;
  bool has_remote_standby = false;
  for (auto& m : s.cluster.members) {
    const Cause* why_not = s.Survives(m) && m.prospect ? m.prospect->why_not : nullptr;
    if (why_not == &cause::kNoManager) return "No failover manager is configured.";
    if (why_not == &cause::kOtherSite)
      has_remote_standby = true;
    else if (why_not != nullptr)
      obstacles.push_back(m.label + " is not eligible: " + std::string(why_not->is) + ".");
  }
  if (!obstacles.empty()) return Join(obstacles, " ");
  if (has_remote_standby) return "There is no automatic failover to another site.";
  return "There is no automatic failover from " + s.cluster.leader()->label + ".";
}

// Adds the precondition that a member is promoted, and returns whether it is met.
bool CheckCandidate(const Scenario& s, const MemberList& candidates, Checklist& list) {
  constexpr std::string_view kName = "candidate";
  const MemberSnapshot& leader = *s.cluster.leader();
  const bool has_quorum = HasPromotionQuorum(s.cluster, s.failed);
  if (!candidates.empty() && has_quorum) {
    list.Met(kName, candidates.at(0)->label + " is eligible for promotion.", candidates.at(0)->poll.last.end);
    return true;
  }
  const bool unknown =
      std::ranges::any_of(s.cluster.members, [&](auto& m) { return s.Survives(m) && WouldBePromoted(m).IsUnknown(); });
  if (unknown && has_quorum) {
    list.Unknown(kName, "It is unknown whether a standby would replace " + leader.label + ".",
                 s.HasPatroni() ? "Check the exporter's access to the standbys and their Patroni."
                                : "Check the exporter's access to the standbys, and that they stream without a delay.");
    return false;
  }
  const std::string reason = s.site.paused() ? "Patroni is paused."
                             : !has_quorum   ? "Too few quorum standbys remain for an automatic failover."
                                             : WhyNoCandidate(s);
  const StoreLoss manual = ManualFailover(s, false, list);
  list.Failed(kName, reason + manual.consequence, leader.poll.last.end, manual.after);
  return false;
}

// Why the member does not serve a new session, if that is more than a slow login or the limit of the exporter's role.
const Cause* WhyNoNewSession(const MemberSnapshot& m) {
  constexpr double kSlowLoginSeconds = 5;
  if (m.canary.disk_full) return &cause::kDiskFull;
  const std::optional<CanaryLook>& failure = m.canary.failure;
  if (!failure || failure->answer == Answer::kLimited) return nullptr;
  return IsTimeout(failure->answer) && failure->seconds < kSlowLoginSeconds ? nullptr : cause::Of(failure->answer);
}

// A standby stops its replay when the leader's max_connections or a similar limit is higher than its own.
const MemberSnapshot* StandbyThatCannotFollow(const Scenario& s, const MemberSnapshot& candidate) {
  for (auto& m : s.cluster.members)
    if (s.Survives(m) && m.responds && !LowerLimits(m, candidate).empty()) return &m;
  return nullptr;
}

// The manager may choose any eligible member, so each of them must be able to finish its promotion promptly.
void CheckCandidatesAreReady(const Scenario& s, const MemberList& candidates, Checklist& list) {
  constexpr std::string_view kName = "candidate_ready";
  const MemberSnapshot& leader = *s.cluster.leader();
  for (const MemberSnapshot* candidate : candidates) {
    const MemberSnapshot& m = *candidate;
    if (m.lag.diverged_bytes > 0 || m.lag.on_leaders_timeline.IsNo())
      return list.Unknown(kName, m.label + " may be chosen, and is not on the leader's timeline.",
                          "Wait until it streams from the leader. If it has diverged, see PostgresMemberDiverged.");
    if (m.lag.on_leaders_timeline.IsUnknown())
      return list.Unknown(
          kName, m.label + " may be chosen, and is not known to be on the leader's timeline.",
          "Wait until it streams from the leader, or has replayed a checkpoint of it. Otherwise read its log." +
              AdviceOnGrant(s.cluster));
    if (!m.lag.replay_seconds || !m.lag.loss_seconds)
      return list.Unknown(kName, m.label + " may be chosen, and its lag is unknown.", "See the status page.");
    if (HasStoppedReceiving(m))
      return list.Unknown(kName, m.label + " may be chosen, and has stopped receiving WAL.", "Check its WAL receiver.");
    if (m.lags || m.server.replay_delay_seconds > 0)
      return list.Unknown(kName, m.label + " may be chosen, and would first have to replay its backlog.",
                          "See on the status page why it lags" + OrExcludeIt(s));
    if (const Cause* why = WhyNoNewSession(m))
      return list.Unknown(kName, m.label + " may be chosen, and new sessions fail there: " + std::string(why->is) + ".",
                          "See the status page" + OrExcludeIt(s));
    if (s.site.canary_interval > Duration::zero() && m.canary.up != true && !m.canary.properties)
      return list.Unknown(kName, m.label + " may be chosen, and no new session has been tested there.",
                          "Wait for canary_interval, and check that the exporter can open new sessions there.");
    if (const MemberSnapshot* other = StandbyThatCannotFollow(s, m))
      return list.Unknown(
          kName,
          m.label + " may be chosen, and has higher limits than " + other->label + ", which could not follow it.",
          "Give all members the same max_connections, max_worker_processes, max_wal_senders, "
          "max_prepared_transactions and max_locks_per_transaction.");
  }
  for (auto& m : s.cluster.members) {
    // Without Patroni, a standby that responds is in doubt by design: it is delayed, or fed from an archive.
    const bool lacks_evidence = WouldBePromoted(m).IsUnknown() && (!m.responds || m.patroni.entry);
    if (s.Survives(m) && lacks_evidence)
      return list.Unknown(kName, "It is unknown whether " + m.label + " may be chosen, and whether it is ready.",
                          "Check the exporter's access to it" + OrExcludeIt(s));
  }
  list.Met(kName, "Every candidate is on the leader's timeline and replays promptly.", leader.poll.last.end);
}

void CheckCandidatesAreAlike(const Scenario& s, const MemberList& candidates, Checklist& list) {
  if (s.site.canary_interval == Duration::zero())
    return list.Assume("The standbys are configured like the leader: with canary_interval 0s they are not compared.");
  for (const MemberSnapshot* candidate : candidates) {
    const auto comparison = CompareWithLeader(s.cluster, *candidate);
    if (!comparison)
      return list.Unknown("successor_alike", candidate->label + " has not been compared with the leader.",
                          "Wait for canary_interval, and check that the exporter can open new sessions on both.");
    CheckDifferences(*comparison, list);
    const ReportedProperties& reported = *candidate->canary.properties;
    if (!reported.has_access_rules)
      list.Assume("Each standby's pg_hba.conf admits the clients: the exporter may not read pg_hba_file_rules.");
    if (!reported.values.contains("data_directory"))
      list.Assume("Each standby loads the leader's libraries: without pg_monitor, such settings are hidden.");
    if (reported.values.contains("restore_command"))
      list.Assume("The restore_command of " + candidate->label + " ends promptly, because its promotion waits for it.");
  }
}

// A failover that was measured here has already shown the effect of a pre_promote script.
void CheckPatroniSettings(const Scenario& s, Checklist& list) {
  constexpr std::string_view kName = "patroni_settings";
  if (s.config == nullptr) return;  // CheckPatroniState() reports that.
  const auto& failovers = s.cluster.postgres.failovers();
  const bool measured =
      std::ranges::any_of(failovers, [](auto& change) { return change.kind == "failover" && change.outage_seconds; });
  if (!s.config->has_pre_promote)
    list.Met(kName, "Patroni's configuration has no pre_promote script.", kFromConfiguration);
  else if (measured)
    list.Met(kName, "A failover of this cluster has been measured.", kFromConfiguration);
  else
    list.Unknown(kName, "The effect of Patroni's pre_promote script is unknown.",
                 "Measure a failover with sentinelctl drill.");
}

void CheckQuickReboot(const Scenario& s, Checklist& list) {
  if (s.HasPatroni())
    list.Met(kQuickReboot, "Patroni restarts the old leader while its lock lasts, and as a standby later.",
             kFromConfiguration);
  else if (s.site.demotes_old_leader)
    list.Met(kQuickReboot, "The failover manager restarts the old leader as a standby.", kFromConfiguration);
  else if (!s.failed.whole_machine)
    list.Met(kQuickReboot, "No machine is restarted.", kFromConfiguration);
  else
    list.Unknown(kQuickReboot, "The old leader may return as a second primary after a reboot.",
                 "Switch over to another member first, or set demotes_old_leader if the manager prevents that.");
}

std::string WhySlow(const Scenario& s, double promotion_seconds) {
  const std::string wait = RoundedInWords(FailoverSeconds(s.site));
  if (s.site.failover_time) return " failover_time is " + wait + ".";
  std::string why = " Patroni's ttl, loop_wait and primary_race_backoff add up to " + wait + ".";
  if (promotion_seconds > kPromotionSeconds)
    why += " The store's election, the route or a synchronous standby need " + RoundedInWords(promotion_seconds) +
           " more.";
  return why;
}

void CheckWithoutLeader(const Scenario& s, Checklist& list) {
  if (const MemberSnapshot& leader = *s.cluster.leader(); s.cluster.IsSingleServer())
    return list.Failed("candidate", leader.label + " is the only server that is configured.", leader.poll.last.end);
  list.AssumeInGeneral("No unlogged table holds data that must survive: such tables are empty after a failover.");
  const MemberList candidates = EligibleMembers(s);
  if (!CheckCandidate(s, candidates, list)) return;
  const MemberSnapshot* successor = candidates.at(0);
  ExpectLossOfWrites(MostLossSeconds(s.cluster, *successor, candidates), list);
  StoreLoss on_store_loss;
  if (StoreKeepsMajority(s).IsNo()) on_store_loss = ManualFailover(s, true, list);
  on_store_loss.consequence.insert(0, ", so there is no automatic failover.");
  CheckStore(s, on_store_loss, list);
  if (StoreKeepsMajority(s).IsNo()) return;

  list.ExpectSuccessor(successor->label);
  if (s.HasPatroni()) list.AssumeInGeneral("No local patroni.yml has a pre_promote script that fails or hangs.");
  if (candidates.size() > 1)
    list.AssumeInGeneral("The standbys may replicate from each other: their pg_hba.conf and firewalls allow it.");
  CheckCandidatesAreReady(s, candidates, list);
  CheckCandidatesAreAlike(s, candidates, list);
  CheckPatroniSettings(s, list);
  const double commit_stall = CheckCommits(s, candidates, list);
  const double route_seconds = CheckRoutes(s, candidates, list);
  CheckQuickReboot(s, list);
  const double promotion_seconds =
      std::max(kPromotionSeconds, StoreElectionSeconds(s) + std::max(route_seconds, commit_stall));
  const double failover_seconds = FailoverSeconds(s.site) + (s.site.failover_time ? 0 : promotion_seconds);
  const double seconds = std::max(failover_seconds, MarkDownSeconds(s, *successor, list));
  std::string summary = successor->label + " is promoted automatically.";
  if (seconds > s.cluster.options.rto_objective_seconds)
    summary += seconds > failover_seconds ? " HAProxy needs that long to mark the old leader down."
                                          : WhySlow(s, promotion_seconds);
  list.ExpectFailover(std::move(summary), seconds);
}

}  // namespace

std::vector<std::string> UnmetObjectives(const ClusterSnapshot& cluster) {
  const SiteSnapshot& site = cluster.leading_site();
  const MemberSnapshot* leader = cluster.leader();
  if (leader == nullptr || (cluster.members.size() < 2 && !site.failover_time)) return {};
  std::vector<std::string> sentences;
  const double rto_seconds = cluster.options.rto_objective_seconds;
  const double failover_seconds = FailoverSeconds(site) + (site.failover_time ? 0 : kPromotionSeconds);
  if ((site.failover_time || site.reported.config) && failover_seconds > rto_seconds)
    sentences.push_back("objectives.rto is " + RoundedInWords(rto_seconds) + ", but a failover takes up to " +
                        RoundedInWords(failover_seconds) +
                        (site.failover_time ? " according to failover_time." : " with Patroni's ttl and loop_wait."));
  if (cluster.options.rpo_objective_seconds == 0 && leader->server.synchronous_standby_names.empty())
    sentences.push_back("objectives.rpo is 0 s, but " + leader->label + " has no synchronous standby.");
  return sentences;
}

std::vector<Forecast> ForecastsOf(const ClusterSnapshot& cluster) {
  const std::vector<ServicePart> parts = PartsOf(cluster);
  return ForecastEach(cluster.postgres, parts, cluster.now.at, [&](const FailedSet& failed, Checklist& list) {
    if (!CheckClusterState(cluster, list)) return;
    const Scenario scenario{cluster, parts, failed};
    if (scenario.HasPatroni()) CheckPatroniState(scenario, list);
    if (!failed.Has(cluster.leader()->label) && !failed.Has(cluster.leader()->alias_of))
      CheckWithLeader(scenario, list);
    else
      CheckWithoutLeader(scenario, list);
  });
}
