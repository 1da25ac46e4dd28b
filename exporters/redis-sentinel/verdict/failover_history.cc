#include "exporters/redis-sentinel/verdict/set_parts.h"

#include <algorithm>

#include "common/endpoint/cidr.h"
#include "exporters/redis-sentinel/answer_error.h"

using namespace std::chrono_literals;

namespace {

// A longer gap between polls means that the exporter was not watching.
constexpr Duration kMaxPollGap = 10s;
// Each amendment rewrites the state file, so a growing loss is not amended at every poll.
constexpr Duration kAmendEvery = 5s;

// Whether the Sentinels mean two servers. A new Sentinel does not know yet which addresses belong together.
bool AreDistinct(const Membership& members, const std::string& from, const MasterChange& change) {
  const NodesByName& nodes = members.nodes.all();
  if (IsSame(nodes, from, change.to)) return false;
  if (members.master().empty() || change.event || (IsKnown(nodes, from) && IsKnown(nodes, change.to))) return true;
  return std::ranges::none_of(members.sentinels.Fresh(change.end), [&](auto* view) {
    return view->reported.address && ToText(*view->reported.address) == from;
  });
}

// A recreated container keeps its name but not its address, and does not run beside its former self.
bool MayHaveMoved(const Membership& members, const std::string& from, const MasterChange& change) {
  const WatchedNode& former = members.nodes.Of(from);
  const bool still_runs = former.info() != nullptr && former.info()->role == Role::kMaster &&
                          change.end - former.answered <= members.nodes.stale_after();
  return change.may_have_moved && !still_runs && ParseIpAddress(ParseHostPort(from).value_or(HostPort()).host);
}

// Whether this master's process has been a replica. Since Redis 7, a master that loads a snapshot also has a second
// replication ID, but it has received no replication stream.
bool WasPromoted(const Info& master) {
  return !master.second_replication_id.empty() && master.replication_input_bytes_total != 0;
}

// The middle of the bounds, but not before the former master last accepted writes.
Instant BestEstimate(const MasterChange& change, const std::optional<Outage>& outage) {
  const Instant middle = change.begin + (change.end - change.begin) / 2;
  return std::min(change.end, outage && outage->last_ok ? std::max(middle, *outage->last_ok) : middle);
}

// For how long the Sentinels had not reached the former master when they announced its successor.
ChangeFigures UnreachableFor(const FailoverProgress::State& progress, const MasterChange& change) {
  ChangeFigures figures;
  if (progress.first_lost_ping)
    figures.unreachable_low_seconds = std::max(0.0, Seconds(change.begin - *progress.first_lost_ping));
  if (progress.last_response) figures.unreachable_high_seconds = Seconds(change.end - *progress.last_response);
  return figures;
}

}  // namespace

// Whether the exporter had news of the former master until the change, from the node itself or from a Sentinel.
bool FailoverHistory::WasWatching(const Membership& members, Instant at) const {
  if (members.master().empty()) return false;
  const WatchedNode& former = members.nodes.Of(members.master());
  std::optional<Instant> last_news = former.answered;
  for (auto& [sentinel, view] : members.sentinels.all()) {
    const bool names_it = view.reported.address && members.IsMaster(*view.reported.address);
    last_news = std::max(last_news, names_it ? view.begin : view.named_other);
  }
  if (!polls_nodes_) return at - *last_news <= members.sentinels.stale_after();
  const Duration max_gap = std::max(kMaxPollGap, members.nodes.stale_after());
  return at - *last_news <= std::max(max_gap, members.sentinels.stale_after()) && at - former.end <= max_gap;
}

// A change is a switchover only if the request was observed: +try-failover before any +odown, or the flag
// force_failover on the leading Sentinel. A working former master proves nothing, because it also works on its side of
// a network partition. Without events, the flag is visible for only a second or two, so a switchover may be recorded as
// a failover. One alert too many is better than none.
bool FailoverHistory::RecordChange(const MasterChange& change, const Membership& members,
                                   const FailoverProgress::State& progress, const Now& now, Service& service) {
  const bool is_first = members.master().empty();
  const std::string from = is_first ? service.last_holder() : members.master();
  if (from.empty() || !AreDistinct(members, from, change)) return false;
  const bool watched = WasWatching(members, change.end);
  const bool saw_promotion = watched && (change.promoted || progress.requested);
  const std::string kind = !saw_promotion ? "unseen" : progress.requested ? "switchover" : "failover";
  const std::optional<Outage>& outage = service.open_outage();
  // A master that works for the exporter but not for its Sentinels failed after its last response to them.
  const std::optional<Instant> failed = outage ? outage->Start() : progress.last_response;
  Record record{.fact = {now.Unix(is_first ? change.end : BestEstimate(change, outage)), from, change.to, kind, {}},
                .phases = {kind, from, failed, members.nodes.Of(change.to).master_since, change.event}};
  if (kind == "failover") record.figures = UnreachableFor(progress, change);
  if (watched) {
    const WatchedNode& former = members.nodes.Of(from);
    record.former_master.emplace(from, former.marks);
    if (former.last && !former.last->info) record.former_master->Failed(former.refused);
  }
  if (!progress.requested && MayHaveMoved(members, from, change)) {
    unconfirmed_ = std::move(record);
    // The master may now have the address of its own predecessor, whose writes count as lost.
    figures_ = Figures();
    former_master_.reset();
    return false;
  }
  Commit(std::move(record), service);
  return true;
}

void FailoverHistory::RecordUnseenChange(const std::string& master, double unix_seconds, Service& service) {
  Commit({.fact = {unix_seconds, "unknown", master, "unseen", {}}, .phases = {"unseen", "", {}, {}, {}}}, service);
}

void FailoverHistory::Commit(Record record, Service& service) {
  service.Failover(std::move(record.fact));
  phases_.Changed(record.phases);
  figures_ = std::move(record.figures);
  former_master_ = std::move(record.former_master);
  earlier_loss_.reset();
  amended_.reset();
  unconfirmed_.reset();
}

void FailoverHistory::ObserveSuccessor(const NodeLook& look, Instant at, Service& service) {
  if (unconfirmed_ && look.info && look.info->role == Role::kMaster) {
    if (WasPromoted(*look.info)) Commit(*std::move(unconfirmed_), service);
    unconfirmed_.reset();
  }
  if (former_master_ && look.info && former_master_->Succeeded(*look.info)) AmendLoss(at, service);
}

void FailoverHistory::ObserveNode(const RedisEvidence& e, const WatchedNode& node, Service& service) {
  const NodeLook& look = *node.last;
  phases_.Looked(e, look);
  if (!former_master_ || look.node != former_master_->node()) return;
  if (!look.info) {
    former_master_->Failed(node.refused, OutcomeOf(look.status) == PollOutcome::kRejectsExporter);
    const bool has_bound = !service.failovers().empty() && service.failovers().back().loss.high_seconds;
    if (has_bound && former_master_->hides_writes()) AmendLoss(e.end, service);
    return;
  }
  const bool ended = former_master_->Answered(*look.info, e.begin, e.end);
  const bool due = former_master_->growing() && (!amended_ || e.end - *amended_ > kAmendEvery);
  if (ended || due) AmendLoss(e.end, service);
}

void FailoverHistory::ObserveLostWrites(const std::string& node, double writes, const Service& service) {
  if (writes > 0 && !service.failovers().empty() && service.failovers().back().to == node)
    figures_.lost_low_writes = writes;
}

void FailoverHistory::ResumeLoss(const Membership& members, const Service& service) {
  const Info* master = members.nodes.Of(members.master()).info();
  if (former_master_ || service.failovers().empty() || master == nullptr) return;
  const FailoverFact& change = service.failovers().back();
  Departure former(change.from, members.nodes.Of(change.from).marks);
  if (!former.Succeeded(*master)) return;
  former_master_ = std::move(former);
  earlier_loss_ = change.loss;
}

void FailoverHistory::AmendLoss(Instant at, Service& service) {
  if (!former_master_->known() || service.failovers().empty()) return;
  amended_ = at;
  FailoverFact fact = service.failovers().back();
  fact.loss = former_master_->loss();
  if (earlier_loss_)  // The writes between the two measurements are unknown, so only lower bounds remain.
    fact.loss = {.low_seconds = earlier_loss_->low_seconds.value_or(0) + fact.loss.low_seconds.value_or(0),
                 .low_bytes = std::max(earlier_loss_->low_bytes, fact.loss.low_bytes)};
  service.Amend(std::move(fact));
}

ChangeFigures FailoverHistory::Figures() const {
  ChangeFigures figures = figures_;
  figures.phase_seconds.merge(phases_.seconds());
  const auto writes = former_master_ && former_master_->known() ? former_master_->writes() : std::nullopt;
  if (!writes) return figures;
  if (earlier_loss_) {
    figures.lost_low_writes = figures_.lost_low_writes.value_or(0) + writes->low;
    figures.lost_writes = figures.lost_high_writes = {};
    return figures;
  }
  figures.lost_low_writes = std::max(writes->low, figures_.lost_low_writes.value_or(0));
  figures.lost_writes = writes->best;
  figures.lost_high_writes = writes->high;
  return figures;
}

// A loss that is still growing is only a lower bound for the next process.
JsonValue FailoverHistory::Save() const {
  ChangeFigures figures = Figures();
  if (former_master_ && former_master_->exact()) figures.lost_writes = figures.lost_high_writes = {};
  return ToJson(figures);
}
