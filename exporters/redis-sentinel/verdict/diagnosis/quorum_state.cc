#include "exporters/redis-sentinel/verdict/diagnosis/diagnosis.h"

#include <algorithm>

#include "exporters/redis-sentinel/causes.h"
#include "exporters/redis-sentinel/verdict/failover/eligibility.h"

namespace {

// A failover takes 1 to 2 s once the master is considered down, and 10 s more if the first election fails.
constexpr Milliseconds kMaxFailoverTime = std::chrono::seconds(15);
// What a Sentinel reports as the link downtime of a replica that has never synchronized.
constexpr Milliseconds kNeverSynchronized = std::chrono::seconds(-1);

// SENTINEL REPLICAS omits replicas with replica-announced no. num-slaves counts them, and they can be promoted.
bool HidesReplicas(const MasterView& view) { return view.master.replicas > std::ssize(view.replicas); }

// Counts servers by run ID, because one may be listed both by address and by a name that no longer resolves.
int CountReplicas(const MasterView& view, bool only_eligible) {
  std::set<std::string> run_ids;
  int unidentified = 0;
  for (auto& replica : view.replicas) {
    if (only_eligible && EligibilityOf(replica, view.master) != Eligibility::kEligible) continue;
    if (replica.run_id.empty())
      ++unidentified;
    else
      run_ids.insert(replica.run_id);
  }
  return unidentified + static_cast<int>(run_ids.size());
}

// After promoting such a replica, the Sentinel reconfigures its other entry, which makes the new master a replica of
// itself. An entry without an address is harmless.
bool IsListedTwice(const MonitoredReplica& replica, const std::vector<MonitoredReplica>& replicas) {
  return std::ranges::any_of(replicas, [&](auto& other) {
    return &other != &replica && other.run_id == replica.run_id && other.address.port != 0 && replica.address.port != 0;
  });
}

// The result of SENTINEL CKQUORUM, computed here if the Sentinel did not provide it.
bool SeesQuorum(const MasterView& view) {
  if (view.quorum) return view.quorum->quorum && view.quorum->majority;
  const auto usable =
      1 + std::ranges::count_if(view.sentinels, [](auto& peer) { return !peer.flags.s_down && !peer.flags.unclear; });
  return usable >= view.master.quorum && 2 * usable > view.master.other_sentinels + 1;
}

// Counts the Sentinels that are not in TILT, by what each of them would do.
struct Electorate {
  int active = 0;
  int connected = 0;  // It sees a quorum and a majority itself.
  int ready = 0;      // It has a replica to promote.
  int unpaused = 0;   // It is ready and would start a failover now. A paused Sentinel still votes.
  int unsynced = 0;   // It would promote a replica that lacks the data.
  int uncertain = 0;  // It may have a replica to promote, but hides some or reports unknown flags.
  int overdue = 0;    // It has considered the master down for longer than a failover takes.
  int agreeing = 0;   // The most that name one address for the master.
  std::map<std::string, int> by_master;

  void Add(const MasterView& view, bool paused) {
    ++active;
    connected += SeesQuorum(view);
    overdue += view.master.s_down > kMaxFailoverTime;
    if (view.address) agreeing = std::max(agreeing, ++by_master[ToText(*view.address)]);
    const MonitoredReplica* chosen = ToBePromoted(view.replicas, view.master);
    const bool unclear =
        !view.replicas.empty() && (view.master.flags.unclear || (chosen != nullptr && chosen->flags.unclear));
    uncertain += unclear || (chosen == nullptr && HidesReplicas(view));
    if (chosen == nullptr || unclear || IsListedTwice(*chosen, view.replicas)) return;
    ++(IsUnsynced(*chosen) ? unsynced : ready);
    unpaused += !IsUnsynced(*chosen) && !paused;
  }
};

// The first obstacle to a failover, or null if there is none.
const Cause* FirstObstacle(const QuorumState& state, int quorum, const Electorate& voters, bool promotion_failed) {
  if (state.reachable == 0) return &kNoSentinel;
  if (state.reachable < quorum) return &kNoQuorum;
  if (state.reachable < state.needed) return &kNoMajority;
  if (voters.active < state.needed) return &kSentinelsInTilt;
  if (voters.connected == 0) return state.known < state.reachable ? &kSentinelsUnacquainted : &kSentinelsApart;
  if (voters.agreeing < state.needed) return &kSentinelsDisagree;
  if (voters.ready + voters.unsynced < state.needed) return &kNoEligibleReplica;
  if (voters.ready < state.needed) return &kUnsyncedReplica;
  // After a failed attempt, the pause explains the delay.
  if (2 * voters.overdue > voters.active && voters.unpaused > 0) return &kFailoverOverdue;
  if (promotion_failed) return &kNotPromoted;
  return voters.unpaused > 0 ? nullptr : &kFailoverPaused;
}

// Offsets change, so the Sentinel may choose any eligible replica with the best priority.
void AddRenamedCandidates(const WatchedNodes& nodes, const MasterView& view, std::set<std::string>& renamed) {
  const MonitoredReplica* chosen = ToBePromoted(view.replicas, view.master);
  if (chosen == nullptr) return;
  for (auto& replica : view.replicas) {
    const auto node = nodes.all.find(ToText(replica.address));
    if (node == nodes.all.end() || !node->second.renames || replica.priority != chosen->priority) continue;
    if (EligibilityOf(replica, view.master) == Eligibility::kEligible) renamed.insert(node->first);
  }
}

// Why most Sentinels have long considered a master down that accepts writes, or null. They then also find no eligible
// replica and no other Sentinel, but those are symptoms.
const Cause* WhyConsideredDown(const SetSnapshot& set) {
  const auto master = set.nodes.all.find(set.nodes.announced);
  if (master == set.nodes.all.end() || master->second.result != Result::kOk) return nullptr;
  std::size_t down = 0, rejected = 0;
  for (auto* view : set.views) {
    const MonitoredMaster& entry = view->reported.master;
    if (!(entry.s_down > kMaxFailoverTime) || !IsSame(set.nodes.all, ToText(entry.address), master->first)) continue;
    // The master may have recovered since that poll.
    if (master->second.writable_since > view->begin - kSlowResponse) continue;
    ++down;
    rejected += entry.last_ping_answer.value_or(entry.last_ok_ping) < kSlowResponse;
  }
  if (2 * down <= set.views.size()) return nullptr;
  return 2 * rejected > down ? &kSentinelsRejected : &kSentinelsCutOff;
}

}  // namespace

bool HasFailed(const SetSnapshot& set, const std::string& node, const FailedServers& failed) {
  return std::ranges::any_of(failed.nodes, [&](auto& other) { return IsSame(set.nodes.all, node, other); });
}

int HiddenCandidates(const SetSnapshot& set, const MasterView& view) {
  return static_cast<int>(
      std::max<std::ptrdiff_t>(0, view.master.replicas - std::ssize(view.replicas) - std::ssize(set.hidden_replicas)));
}

MasterView CorrectedView(const SetSnapshot& set, const SentinelView& view, const FailedServers& failed) {
  MasterView corrected = view.reported;
  corrected.master.replicas = static_cast<int>(corrected.replicas.size()) + HiddenCandidates(set, view.reported);
  // CKQUORUM counts the failed servers, but no failure restores a quorum.
  if ((!failed.nodes.empty() || !failed.sentinels.empty()) && SeesQuorum(corrected)) corrected.quorum.reset();
  std::erase_if(corrected.sentinels, [&](auto& peer) { return failed.sentinels.contains(ToText(peer.address)); });
  corrected.master.replicas -= static_cast<int>(std::erase_if(corrected.replicas, [&](auto& replica) {
    const std::string name = ToText(replica.address);
    return IsForeign(set.nodes.all, name) || set.stale_entries.contains(name) || HasFailed(set, name, failed);
  }));
  for (auto& replica : corrected.replicas) {
    auto found = set.nodes.all.find(ToText(replica.address));
    if (found == set.nodes.all.end()) continue;
    const WatchedNode& node = found->second;
    // A former master that was frozen has never followed a master, but it has the data.
    const bool has_data = node.lineage.was_announced && !node.run_id.empty() && node.run_id == node.lineage.run_id;
    if (IsUnsynced(replica) && has_data) replica.link_down = Milliseconds::zero();
    // The Sentinel's own criteria come first: it does not promote a replica that has been disconnected for too long.
    const bool eligible = EligibilityOf(replica, corrected.master) == Eligibility::kEligible;
    if (eligible && IsCopying(set.nodes, found->first)) replica.link_down = kNeverSynchronized;
  }
  return corrected;
}

QuorumState QuorumOf(const SetSnapshot& set, const FailedServers& failed) {
  QuorumState state;
  Electorate voters;
  int quorum = 0;
  bool hidden = false;
  for (auto* original : set.views) {
    if (failed.sentinels.contains(original->sentinel)) continue;
    const MasterView view = CorrectedView(set, *original, failed);
    ++state.reachable;
    state.known = std::max(state.known, view.master.other_sentinels + 1);
    state.replicas = std::max(state.replicas, CountReplicas(view, false));
    const int eligible = CountReplicas(view, true);
    state.eligible_replicas = std::min(state.eligible_replicas.value_or(eligible), eligible);
    quorum = std::max(quorum, view.master.quorum);
    hidden = hidden || HidesReplicas(view);
    AddRenamedCandidates(set.nodes, view, state.renamed);
    if (!original->tilt) voters.Add(view, set.paused_sentinels.contains(original->sentinel));
  }
  if (hidden) state.eligible_replicas.reset();
  state.needed = std::max(quorum, state.known / 2 + 1);

  const Cause* obstacle = WhyConsideredDown(set);
  if (obstacle == nullptr) obstacle = FirstObstacle(state, quorum, voters, set.promotion_failed);
  if (!state.renamed.empty() && (obstacle == &kFailoverOverdue || obstacle == &kNotPromoted))
    obstacle = &kCommandsRenamed;
  const bool depends_on_names = obstacle == nullptr && !state.renamed.empty();
  const bool depends_on_hidden = obstacle == &kNoEligibleReplica && voters.ready + voters.uncertain >= state.needed;
  // The Sentinels may respond to each other, and only not to the exporter.
  const bool depends_on_unreached = (obstacle == &kNoQuorum || obstacle == &kNoMajority) && voters.connected > 0;
  if (depends_on_names || depends_on_hidden || depends_on_unreached) return state;
  state.failover_possible = obstacle == nullptr;
  state.obstacle = obstacle;
  return state;
}
