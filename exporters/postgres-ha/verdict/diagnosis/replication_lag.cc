#include "exporters/postgres-ha/verdict/diagnosis/snapshot.h"

#include <algorithm>

namespace {

// A standby that keeps up has confirmed all WAL that is older than this.
constexpr double kKeepsUpSeconds = 5;
// The senders are read every two seconds.
constexpr Duration kFeedHolds = std::chrono::seconds(10);

// A server keeps the sender to a failed standby until wal_sender_timeout, but that sender's position stands still.
bool IsFedUnseen(const Member& m, const WalRing& written, Instant now) {
  const Feed& feed = m.feed;
  if (m.Answers(now) || !feed.seen_at || now - *feed.seen_at > kFeedHolds) return false;
  return !feed.is_measured || written.LagSeconds(feed.flushed.value_or(0), *feed.seen_at) <= kKeepsUpSeconds;
}

// The senders of a standby that does not respond are unknown, so it may feed the others on its site.
bool MayBeFedUnseen(const MemberId& id, const Members& members, const WalRing& written, Instant now) {
  return !members.at(id).Answers(now) && std::ranges::any_of(members, [&](auto& other) {
    return other.first.site == id.site && IsFedUnseen(other.second, written, now);
  });
}

// Returns where the member's history left the leader's, or nothing if they are the same as far as is known. Histories
// differ if the timelines do, or if the member is a second primary or shares a remote site with one.
std::optional<Range> ForkOf(const MemberId& id, int timeline, int leader_timeline, const Members& members,
                            const FailoverHistory& history) {
  const TimelineEnds& ends = history.wal().timeline_ends;
  if (timeline != leader_timeline) return ends.Of(std::min(timeline, leader_timeline));
  const MemberId& leader = history.leader();
  for (auto& [other, m] : members) {
    const bool is_rival = other.site == id.site && other != leader && !m.server.foreign && m.Writable() &&
                          !IsSameServer(m, members.at(leader));
    // Two timelines with the same number both began where the preceding one ended.
    if (is_rival && (id.site != leader.site || other == id)) return ends.Of(leader_timeline - 1);
  }
  return std::nullopt;
}

double NonNegative(long long bytes) { return static_cast<double>(std::max(0LL, bytes)); }

// A member that is ahead of the leader has diverged, whatever its timeline. But WAL that it has only received may be
// the rest of an earlier timeline, which it will discard.
std::optional<double> DivergedBytes(const Member& m, const Member& leader, bool shares_timeline,
                                    std::optional<Range> fork, std::optional<long long> written) {
  const bool counts_received = m.sql->in_recovery && (fork || m.sql->receiving_timeline);
  const auto position = counts_received ? std::max(m.sql->position, m.sql->received) : m.sql->position;
  if (!position) return std::nullopt;
  if (fork) return NonNegative(*position - fork->high);
  // The leader may have written the difference after its last poll.
  const Instant reached_at = m.sql->in_recovery ? m.wal.advanced_at.value_or(m.poll.last.end) : m.poll.last.end;
  const bool leader_polled_later = leader.writes.last_writable && leader.writes.last_writable->begin >= reached_at;
  if (written && leader_polled_later && position > written) return NonNegative(*position - *written);
  return shares_timeline && written ? std::optional(0.0) : std::nullopt;
}

}  // namespace

ReplicationLag LagOf(const MemberId& id, const Members& members, const FailoverHistory& history, Instant now) {
  const Member& m = members.at(id);
  const WalRing& written = history.wal().written;
  ReplicationLag lag;
  const auto leader_timeline = history.tenure() ? history.tenure()->timeline : std::nullopt;
  const auto timeline = leader_timeline ? SureTimeline(m, *leader_timeline) : std::nullopt;
  if (timeline) lag.on_leaders_timeline = timeline == leader_timeline;
  // WAL beyond a fork is no progress in the leader's history.
  const auto fork = timeline ? ForkOf(id, *timeline, *leader_timeline, members, history) : std::nullopt;
  auto shared = [&](long long position) { return fork ? std::min(position, fork->high) : position; };
  lag.may_have_unknown_fork = m.Answers(now) && !lag.on_leaders_timeline.IsYes() && !fork;
  const auto has_all_seen = [&](std::optional<long long> position) {
    return position && written.last_position() && !lag.may_have_unknown_fork &&
           shared(*position) >= written.last_position();
  };
  lag.received_all_seen = has_all_seen(m.wal.furthest());
  lag.replayed_all_seen = has_all_seen(m.wal.replayed);
  const auto found = members.find(history.leader());
  if (found == members.end() || id == history.leader() || m.server.foreign) return lag;
  const Member& leader = found->second;
  if (IsSameServer(m, leader)) return lag;  // A server cannot lag behind itself, or diverge from itself.
  lag.is_fed_unseen = IsFedUnseen(m, written, now);
  if (MayBeFedUnseen(id, members, written, now)) return lag;
  const bool leader_visible =
      leader.writes.last_writable && now - leader.writes.last_writable->end < leader.poll.fresh_for;

  auto bytes_behind = [&](long long position) { return NonNegative(*written.last_position() - shared(position)); };
  auto seconds_behind = [&](std::optional<long long> position) -> std::optional<double> {
    if (!position) return std::nullopt;
    const auto seconds = written.LagSeconds(shared(*position), m.Answers(now) ? m.poll.last.middle() : now);
    return seconds == 0 && !leader_visible ? std::nullopt : seconds;
  };

  const auto replayed = m.Answers(now) ? m.wal.replayed : std::max(m.wal.replayed, m.feed.replayed);
  const auto furthest = m.Answers(now) ? m.wal.furthest() : std::max(m.wal.furthest(), m.feed.flushed);
  lag.replay_seconds = seconds_behind(replayed);
  const bool is_fed = m.HasReceiver(now) || (m.sql && m.sql->archive_fed);
  if (lag.may_have_unknown_fork && !is_fed && lag.replay_seconds == 0) lag.replay_seconds.reset();
  if (lag.replay_seconds) {
    lag.replay_bytes = bytes_behind(*replayed);
    const bool has_responded = m.sql && m.sql->answer == Answer::kAnswered;
    if (has_responded && m.sql->received) lag.receive_bytes = bytes_behind(*m.sql->received);
  }
  lag.loss_seconds = seconds_behind(furthest);
  if (lag.may_have_unknown_fork && lag.loss_seconds == 0) lag.loss_seconds.reset();
  if (lag.loss_seconds) lag.loss_bytes = bytes_behind(*furthest);
  if (m.Answers(now) && history.tenure())
    lag.diverged_bytes = DivergedBytes(m, leader, lag.on_leaders_timeline.IsYes(), fork, written.last_position());
  return lag;
}

std::optional<double> LeastLossOn(const ClusterSnapshot& cluster, const std::string& site) {
  std::optional<double> least;
  bool has_unseen = false;
  for (auto& m : cluster.members) {
    if (m.id.site != site || m.retired) continue;
    has_unseen = has_unseen || m.lag.is_fed_unseen;
    if (const auto loss = m.lag.loss_seconds) least = std::min(*loss, least.value_or(*loss));
  }
  return has_unseen && least > kKeepsUpSeconds ? std::nullopt : least;
}
