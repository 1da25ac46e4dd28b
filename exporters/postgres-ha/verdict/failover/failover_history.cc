#include "exporters/postgres-ha/verdict/failover/failover_history.h"

#include <algorithm>
#include <cmath>

namespace {

// A longer gap between two polls means that the exporter did not observe what happened in it.
constexpr Duration kMaxPollGap = std::chrono::seconds(10);
// How long a data loss waits for the exact position from Patroni's history.
constexpr Duration kHistoryTimeout = std::chrono::seconds(60);
// Patroni demotes its leader within this time of losing the store. An older failure is one of the path to it.
constexpr Duration kMaxTimeToDemotion = std::chrono::minutes(2);
// A demotion that has begun continues although the store returns.
constexpr Duration kStoreFailureHolds = std::chrono::seconds(10);
// A Patroni that runs and has its store returns a member list within two of its polls.
constexpr double kListOverdueSeconds = 4;

// Whether the last poll proves that a member which is not writable has stopped writing. A timeout does not.
bool HasStopped(const Member& m) {
  const Answer answer = m.sql->answer;
  return answer == Answer::kAnswered || answer == Answer::kRefused || answer == Answer::kStarting;
}

std::string IncarnationOf(const SqlLook& look) {
  return std::to_string(std::llround(1e6 * look.start_unix_seconds)) + " " + std::to_string(look.timeline.value_or(0));
}

// Whether both timelines are known, and the first is the later one.
bool IsLater(std::optional<int> timeline, std::optional<int> other) { return other && timeline > other; }

// The last timeline that two histories share. Two with the same number both began where the preceding one ended.
std::optional<int> LastSharedTimeline(std::optional<int> one, std::optional<int> other) {
  if (!one || !other) return std::nullopt;
  return std::min(*one, *other) - (one == other ? 1 : 0);
}

// Earlier samples would pass for the end of the WAL, once the server hides its position.
void RecordPosition(WalRing& written, const SqlLook& look, PollTime time) {
  if (look.position)
    written.Add(time.middle(), *look.position, look.next_transaction);
  else
    written = {};
}

// `current` stands in for the poll that found the member stopped, if there was none.
FormerLeader FormerLeaderOf(WalRing written, const WriteRecord& writes, PollTime current) {
  const PollTime stopped = writes.stopped.value_or(current);
  const PollTime last = writes.last_writable.value_or(stopped);
  return {std::move(written), last.begin,  last.end,
          stopped.begin,      stopped.end, writes.stopped && writes.stop_timed_out};
}

// Whether the exporter was polling when the old leader stopped, and still was when the new one appeared.
bool ObservedStop(const Member& old_leader, Instant now) {
  const WriteRecord& writes = old_leader.writes;
  return writes.stopped && now - old_leader.poll.last.end < kMaxPollGap &&
         writes.stopped->begin - writes.last_writable->end < kMaxPollGap;
}

// Whether the server was already running when the member was last writable with another start time. The member's
// address then leads to a different server, as a service name does after a failover.
bool IsAnotherServer(const Member& before, const Member& member, const Now& now) {
  const SqlLook& look = *member.sql;
  if (!look.clock_offset_seconds || !before.writes.last_writable) return false;
  const double uptime = now.unix_seconds + *look.clock_offset_seconds - look.start_unix_seconds;
  return uptime > Seconds(now.at - before.writes.last_writable->begin) + 1;
}

// Whether the member was started from the old leader's own data directory, as on a shared disk. It is no promoted
// standby, did not run beside the old leader, and has all WAL that the old leader had flushed.
bool ContinuesOnSameDisk(const Member& old_leader, const Member& before, const Member& member, const Now& now) {
  const SqlLook& look = *member.sql;
  const auto& last_writable = old_leader.writes.last_writable;
  if (before.wal.replayed || !last_writable || !old_leader.wal.flushed) return false;
  const double started = look.start_unix_seconds - look.clock_offset_seconds.value_or(0);
  return started >= now.Unix(last_writable->begin) && look.position >= old_leader.wal.flushed;
}

}  // namespace

bool FailoverHistory::ObserveSql(const Membership& members, const MemberId& id, const Member& before, Service& service,
                                 const Now& now) {
  const Member& member = members.all().at(id);
  const Poll poll{id, LabelOf(members.all(), id), before, member, service, now};
  const auto [begin, end] = member.poll.last;
  const bool was_split = split_brain_.proven();
  if (auto seconds =
          split_brain_.Step(PostgresEyeName(id), IncarnationOf(*member.sql), member.TakesWrites(), begin, end))
    service.SplitBrain(*seconds);
  if (split_brain_.proven() && !was_split) RecordIncident("two_leaders", Joined(WriterLabels(members.all())), poll);
  service.SetSplitBrain(split_brain_.proven());

  if (member.Writable()) return ObserveWritable(members, poll);
  if (id == leader_) {
    DetectDemotion(poll);
    return true;
  }
  DetectEndOfRival(poll);
  return false;
}

void FailoverHistory::ObserveStore(StoreObserver observer, bool works, Instant end) {
  if (works)
    store_worked_[observer] = end;
  else if (store_worked_.contains(observer) && end - store_worked_.at(observer) < kMaxTimeToDemotion)
    store_failed_.See(true, end, kStoreFailureHolds);
}

void FailoverHistory::DetectDemotion(const Poll& poll) {
  const Instant now = poll.member.poll.last.end;
  if (poll.before.Writable()) demotion_.reset();
  const bool begins_shutdown = poll.member.stop.shut_down_as_primary && !poll.before.stop.shut_down_as_primary;
  if (begins_shutdown && store_failed_.At(now) != nullptr) demotion_ = Demotion{poll.label, now};

  // Patroni may respond from its cache until it gives up. It then restarts the server as a standby, and has no list.
  const SqlLook& look = *poll.member.sql;
  const auto listed = store_worked_.find(StoreObserver::kPatroni);
  if (!look.in_recovery || !poll.member.stop.shut_down_as_primary || listed == store_worked_.end()) return;
  const double uptime = poll.now.unix_seconds + look.clock_offset_seconds.value_or(0) - look.start_unix_seconds;
  const Duration without_list = now - listed->second;
  if (std::min(uptime, Seconds(without_list)) > kListOverdueSeconds && without_list < kMaxTimeToDemotion)
    demotion_ = Demotion{poll.label, now};
}

// Returns whether the member has replaced another leader.
bool FailoverHistory::ObserveWritable(const Membership& members, const Poll& poll) {
  const SqlLook& look = *poll.member.sql;
  const PollTime time = poll.member.poll.last;
  // The leader's server may respond under another name, such as a virtual address, which may see its restart first.
  const double leader_start = tenure_ ? tenure_->start_unix_seconds : 0;
  const bool is_leaders_server =
      look.start_unix_seconds == leader_start || poll.before.server.start_unix_seconds == leader_start;
  if (leader_start > 0 && is_leaders_server) leader_ = poll.id;

  // The label from the state file is only a fallback, because labels change when another site has the same name.
  const std::string& last_holder = poll.service.last_holder();
  const MemberId previous = tenure_ ? leader_ : IdOf(members.all(), members.options(), last_holder);
  // An earlier process may have known all servers behind a name only by that name.
  const bool led_under_its_name =
      !tenure_ && std::ranges::any_of(members.options().Site(poll.id.site)->members, [&](auto& entry) {
        return entry.name == last_holder && entry.host == poll.member.address.server_name;
      });
  // A member that is known only by its address may have moved. A promotion would have begun a new timeline.
  const bool is_nameless = !poll.member.address.server_name.empty() && look.own_name != poll.id.name;
  const bool has_moved = !tenure_ && is_nameless && look.timeline == saved_timeline_;
  const bool replaces_leader =
      previous != poll.id && !last_holder.empty() && !leader_was_foreign_ && !led_under_its_name && !has_moved;
  if (replaces_leader) {
    auto found = members.all().find(previous);
    const Member* old = found == members.all().end() ? nullptr : &found->second;
    // While both are writable, the older one remains the leader, and SplitBrain decides whether they overlapped.
    if (old && old->Fresh(time.begin) && old->Writable() && !old->server.foreign) {
      TrackRival(poll);
      return false;
    }
    RecordFailover(poll, old);
  } else if (previous == poll.id && tenure_) {
    DetectRestart(poll);
  }

  poll.service.Hold(poll.label);
  leader_ = poll.id;
  leader_was_foreign_ = false;
  rivals_.erase(poll.id);
  const Instant since = tenure_ && previous == poll.id ? tenure_->since : time.end;
  tenure_ = Tenure{since, look.start_unix_seconds, look.timeline};
  if (poll.before.sql && !poll.before.Writable()) wal_.written.Rest(poll.before.poll.last.begin);
  RecordPosition(wal_.written, look, time);
  return replaces_leader;
}

// The leader is the same member as before, but its server may have restarted.
void FailoverHistory::DetectRestart(const Poll& poll) {
  const SqlLook& look = *poll.member.sql;
  const bool restarted = look.start_unix_seconds != tenure_->start_unix_seconds;
  const bool promoted = IsLater(look.timeline, tenure_->timeline);
  if (IsLater(tenure_->timeline, look.timeline)) RecordIncident("timeline_regression", poll.label, poll);

  // The postmaster survives the crash of a session, and recovers with the same start time.
  if (!restarted && poll.before.stop.crashed) return RecordIncident("in_place_recovery", poll.label, poll);
  if (!restarted && !promoted) return;
  const bool replaced = restarted && promoted && IsAnotherServer(poll.before, poll.member, poll.now);
  if (replaced) RecordFailover(poll, &poll.before);
  if (restarted && look.position && look.position < poll.before.wal.flushed) return RecordRollback(poll, replaced);
  if (replaced) return;
  if (!poll.before.stop.shut_down_as_primary) return RecordIncident("in_place_recovery", poll.label, poll);
  RecordIncident(promoted ? "demotion" : "restart", poll.label, poll);
}

// WAL that had been flushed is gone: a backup or a snapshot was restored, or the disk did not keep its promise.
void FailoverHistory::RecordRollback(const Poll& poll, bool is_failover) {
  constexpr long long kMaxBytesSinceStart = 1 << 20;
  const long long position = *poll.member.sql->position;
  if (tenure_->timeline)
    wal_.timeline_ends.Saw(*tenure_->timeline, {std::max(0LL, position - kMaxBytesSinceStart), position});
  RecordIncident("older_data", poll.label, poll);
  FormerLeader former = FormerLeaderOf(wal_.written, poll.before.writes, poll.member.poll.last);
  RecordLoss({std::move(former), tenure_->timeline, poll.id.site, is_failover, "older_data", {}}, poll);
}

void FailoverHistory::RecordFailover(const Poll& poll, const Member* old_leader) {
  const PollTime time = poll.member.poll.last;
  const bool observed = tenure_ && old_leader && ObservedStop(*old_leader, time.begin);
  // Each promotion begins a new timeline. A promoted server with the old leader's number never received that leader's
  // WAL: both began where the preceding timeline ended.
  const std::optional<int> timeline = poll.member.sql->timeline;
  const bool keeps_timeline = tenure_ && timeline && timeline == tenure_->timeline;
  const bool has_same_disk =
      keeps_timeline && old_leader && ContinuesOnSameDisk(*old_leader, poll.before, poll.member, poll.now);
  const bool regressed = tenure_ && timeline && timeline <= tenure_->timeline && !has_same_disk;
  const char* kind = "unseen";
  if (observed) {
    // Requests and lock changes from before the old leader's tenure concerned another leader.
    const Instant from = std::max(old_leader->writes.last_writable->end - kMaxPollGap, tenure_->since);
    const bool requested = locks_[poll.id.site].Requested(from, time.end) == true;
    if (requested) demotion_.reset();
    const bool is_planned = (old_leader->stop.shut_down_as_primary && !demotion_) || requested;
    kind = is_planned && !regressed ? "switchover" : "failover";
  }
  const PollTime promotion{poll.before.sql ? poll.before.poll.last.begin : time.begin, time.end};
  poll.service.Failover({poll.now.Unix(promotion.middle()), poll.service.last_holder(), poll.label, kind, {}});
  open_loss_.reset();
  if (!tenure_ || has_same_disk) return;

  if (regressed) RecordIncident("timeline_regression", poll.label, poll);
  if (!observed) return;
  if (IsLater(timeline, tenure_->timeline)) RecordTimelineEnd(poll);

  FormerLeader former = FormerLeaderOf(wal_.written, old_leader->writes, time);
  former.goodbye = old_leader->stop.shut_down_as_primary;
  // An unreachable leader may have gone on writing until the promotion, even if it has stopped by now. So may one that
  // seems to have crashed on another site, because a broken link can reset and refuse connections in the same way.
  const bool was_unreachable = !HasStopped(*old_leader) || former.silent;
  const bool may_be_cut_off = !former.goodbye && leader_.site != poll.id.site;
  if (was_unreachable || may_be_cut_off) former.stopped_end = std::max(former.stopped_end, time.end);
  former.was_out_of_sight = was_unreachable && (may_be_cut_off || (!former.goodbye && !old_leader->patroni.entry));
  const auto ended_timeline = LastSharedTimeline(timeline, tenure_->timeline);
  RecordLoss({std::move(former), ended_timeline, poll.id.site, true, regressed ? "timeline_regression" : "", {}}, poll);
}

// The old timeline ended between the last position that the promoted member replayed and the first that it wrote. The
// received position is no lower bound, because it may lie within a record.
void FailoverHistory::RecordTimelineEnd(const Poll& promoted) {
  const auto replayed = promoted.before.wal.replayed;
  const auto written = promoted.member.sql->position;
  if (replayed && written) wal_.timeline_ends.Saw(*tenure_->timeline, {*replayed, std::max(*replayed, *written)});
}

void FailoverHistory::TrackRival(const Poll& poll) {
  const SqlLook& look = *poll.member.sql;
  Rival& rival = rivals_[poll.id];
  if (!poll.before.Writable()) {
    const auto as_standby = poll.before.wal.furthest();
    rival = {.written = {}, .timeline = {}, .complete = as_standby.has_value()};
    // The WAL of the promotion itself holds no client's work.
    if (as_standby) rival.written.Add(poll.before.poll.last.begin, *as_standby, look.next_transaction);
    if (tenure_ && tenure_->timeline && look.timeline == *tenure_->timeline + 1) RecordTimelineEnd(poll);
  }
  rival.timeline = look.timeline;
  RecordPosition(rival.written, look, poll.member.poll.last);
}

// A rival has stepped down once it responds as a standby or is down.
void FailoverHistory::DetectEndOfRival(const Poll& poll) {
  auto found = rivals_.find(poll.id);
  if (found == rivals_.end() || found->second.written.size() == 0 || !HasStopped(poll.member)) return;
  Rival rival = std::move(found->second);
  rivals_.erase(found);
  const auto leader_timeline = tenure_ ? tenure_->timeline : std::nullopt;
  const bool had_newer_history = IsLater(rival.timeline, leader_timeline);
  const std::string kind = had_newer_history ? "timeline_regression" : "split_brain";
  RecordIncident(kind, had_newer_history ? poll.service.last_holder() : poll.label, poll);

  FormerLeader former = FormerLeaderOf(std::move(rival.written), poll.member.writes, poll.member.poll.last);
  former.whole = rival.complete;
  const auto ended_timeline = LastSharedTimeline(rival.timeline, leader_timeline);
  RecordLoss({std::move(former), ended_timeline, poll.id.site, false, kind, {}}, poll);
}

void FailoverHistory::RecordIncident(std::string_view kind, const std::string& members, const Poll& poll) {
  incidents_.Happened(kind, members, poll.now.Unix(poll.member.poll.last.end));
}

void FailoverHistory::RecordLoss(OpenLoss loss, const Poll& poll) {
  loss.until = poll.member.poll.last.end + kHistoryTimeout;
  open_loss_ = std::move(loss);
  ReportLoss(poll.service);
}

void FailoverHistory::ReportLoss(Service& service) {
  if (!open_loss_ || !open_loss_->ended_timeline) return;
  const auto fork = wal_.timeline_ends.Of(*open_loss_->ended_timeline);
  if (!fork) return;
  const Loss loss = LossOf(open_loss_->departure, *fork);
  if (open_loss_->failover && !service.failovers().empty()) {
    FailoverFact fact = service.failovers().back();
    fact.loss = loss;
    service.Amend(std::move(fact));
  }
  if (!open_loss_->incident.empty()) incidents_.Lost(open_loss_->incident, loss);
  if (fork->exact()) open_loss_.reset();
}

void FailoverHistory::Expire(Instant now) {
  if (open_loss_ && now > open_loss_->until) open_loss_.reset();
}

void FailoverHistory::ObserveHistory(const std::vector<Promotion>& history, Service& service) {
  wal_.timeline_ends.Learn(history);
  ReportLoss(service);
}

void FailoverHistory::ObserveLock(const std::string& site, const DcsLook& look, Instant end, Service& service) {
  locks_[site].Step(look, end);
  ObserveHistory(look.history, service);
}

const LockStory* FailoverHistory::LockOf(const std::string& site) const {
  auto lock = locks_.find(site);
  return lock == locks_.end() ? nullptr : &lock->second;
}

void FailoverHistory::IgnoreHeartbeats(const MemberId& id, const std::vector<long long>& transactions) {
  for (long long transaction : transactions)
    (id == leader_ ? wal_.written : rivals_[id].written).Disregard(transaction);
}

void FailoverHistory::Forget(const MemberId& id) {
  split_brain_.Forget(PostgresEyeName(id));
  rivals_.erase(id);
}

void FailoverHistory::Rename(const MemberId& from, const MemberId& to) {
  if (auto rival = rivals_.find(from); rival != rivals_.end()) rivals_[to] = std::move(rival->second);
  Forget(from);
  if (leader_ == from) leader_ = to;
}

void FailoverHistory::KeepOnlySitesOf(const DataSetOptions& options) {
  std::erase_if(locks_, [&](auto& item) { return options.Site(item.first) == nullptr; });
}

void FailoverHistory::Reset(ClusterIdentity::Change change) {
  if (!tenure_) return;
  leader_was_foreign_ = change == ClusterIdentity::Change::kCorrection;
  if (leader_was_foreign_) leader_ = {};
  tenure_.reset();
  wal_ = {};
  open_loss_.reset();
}
