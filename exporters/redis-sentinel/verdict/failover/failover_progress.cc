#include "exporters/redis-sentinel/verdict/failover/failover_progress.h"

#include <algorithm>

using namespace std::chrono_literals;

namespace {

constexpr Duration kMaxElection = 10s;
constexpr Duration kMaxEventSkew = 1s;  // Events of different Sentinels may arrive out of order.

bool AllReplicasRespond(const Membership& members, Instant now) {
  return std::ranges::all_of(members.nodes.all(), [&](auto& item) {
    auto& [name, node] = item;
    const bool responds = node.info() != nullptr && now - node.end <= members.nodes.stale_after();
    return responds || name == members.master();
  });
}

}  // namespace

bool FailoverPause::TookPart(const std::string& sentinel) const {
  auto at = took_part_.find(sentinel);
  return last_attempt_ && at != took_part_.end() && at->second >= *last_attempt_ - kMaxEventSkew &&
         at->second <= *last_attempt_ + kMaxElection;
}

void FailoverPause::ObserveEvent(const std::string& sentinel, const SentinelEvent& event, Instant at) {
  // A Sentinel in a container may come back under a new name each time.
  if (took_part_.size() >= kMaxParticipants && !took_part_.contains(sentinel))
    took_part_.erase(std::ranges::min_element(took_part_, {}, [](auto& entry) { return entry.second; }));
  if (event.name == "+try-failover") {
    last_attempt_ = took_part_[sentinel] = at;
    aborted_ = false;
  }
  // Only the first vote counts, because a later one may be about another master.
  if (event.name == "+vote-for-leader" && !TookPart(sentinel)) took_part_[sentinel] = at;
  if (event.name.starts_with("-failover-abort-")) aborted_ = true;
  if (event.name == "+switch-master" || event.name == "+reset-master") took_part_.erase(sentinel);
}

void FailoverPause::ObserveStart(const std::string& sentinel, Instant at) {
  auto took_part = took_part_.find(sentinel);
  if (took_part != took_part_.end() && took_part->second < at) took_part_.erase(took_part);
}

bool FailoverPause::IsPaused(const SentinelView& view, Instant now) const {
  return aborted_ && TookPart(view.sentinel) &&
         now - took_part_.at(view.sentinel) < 2 * view.reported.master.failover_timeout;
}

bool FailoverProgress::ObserveView(const SentinelView& view, const Membership& members) {
  const MonitoredMaster& master = view.reported.master;
  if (master.flags.force_failover && !state_.objectively_down) state_.requested = true;
  if (master.flags.o_down) state_.objectively_down = true;
  if (master.flags.s_down) {
    const Instant response = view.begin - master.last_ok_ping;
    state_.last_response = std::min(state_.last_response.value_or(response), response);
  }
  if (IsResolved(members, view.end)) {
    state_.objectively_down = state_.requested = false;
    MasterResponds();
  }
  return master.flags.s_down && !view.reported_down_before;
}

// The events that end an episode may be lost, or the exporter may not be allowed to subscribe. So it also ends when no
// Sentinel considers the master down or is replacing it, according to polls that began after the last event.
bool FailoverProgress::IsResolved(const Membership& members, Instant now) const {
  SentinelViews views = members.sentinels.Fresh(now);
  std::erase_if(views, [&](auto* view) { return !members.IsMaster(view->reported.master.address); });
  return !views.empty() && std::ranges::none_of(views, [&](auto* view) {
    const InstanceFlags& flags = view->reported.master.flags;
    return view->begin <= last_event_ || flags.s_down || flags.o_down || flags.failover_in_progress ||
           flags.force_failover;
  });
}

void FailoverProgress::MasterResponds() {
  state_.last_response.reset();
  state_.first_lost_ping.reset();
}

bool FailoverProgress::ObserveEvent(const RedisEvidence& e, const EventLook& look, const Membership& members) {
  const SentinelEvent& event = look.event;
  pause_.ObserveEvent(look.sentinel, event, e.end);
  if (event.name.starts_with("-failover-abort-") || event.name == "+failover-end-for-timeout") state_.requested = false;
  if (event.name == "-failover-abort-slave-timeout") state_.promotion_failed = AllReplicasRespond(members, e.end);
  if (!event.address) return false;
  const bool about_master = members.IsMaster(*event.address);
  // The first of these events names the old master, the second one its successor.
  if (event.name == (about_master ? "+elected-leader" : "+failover-state-wait-promotion"))
    state_.promoting_since = e.begin;
  if (look.late || !about_master || event.instance_type != "master" || AnnouncesMaster(event)) return false;

  last_event_ = std::max(last_event_, std::optional(e.end));
  auto view = members.sentinels.all().find(look.sentinel);
  if (event.name == "+sdown" && view != members.sentinels.all().end()) {
    // A Sentinel considers the master down when a ping has been unanswered for down-after.
    const std::optional<Instant> ping = e.end - view->second.reported.master.down_after;
    state_.first_lost_ping = std::max(state_.first_lost_ping, ping);
  }
  if (event.name == "-sdown") MasterResponds();
  if (event.name == "+odown") state_.objectively_down = true;
  if (event.name == "-odown") state_.objectively_down = false;
  if (event.name == "+try-failover") state_.requested = !state_.objectively_down;
  return event.name == "+sdown" || event.name == "+odown" || event.name == "+try-failover";
}

// The leader of a failover publishes +promoted-slave when it begins to send clients to the new master. The other
// Sentinels follow later, and the exporter may receive the leader's event late or never.
MasterChange FailoverProgress::ChangeOf(const RedisEvidence& e, const SentinelEvent& event) const {
  Instant begin = e.begin;
  if (event.name != "+promoted-slave")
    begin = std::min(begin, state_.promoting_since.value_or(begin - Announcement::kFollowWithin));
  return {ToText(*event.address), begin, e.end, e.end};
}
