#include "exporters/postgres-ha/verdict/snapshot.h"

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
std::optional<Range> ForkOf(const MemberId& id, const Members& members, const FailoverHistory& history) {
  const auto timeline = SureTimeline(members.at(id));
  if (!timeline || !history.tenure() || !history.tenure()->timeline) return std::nullopt;
  const int leader_timeline = *history.tenure()->timeline;
  const TimelineEnds& ends = history.wal().timeline_ends;
  if (*timeline != leader_timeline) return ends.Of(std::min(*timeline, leader_timeline));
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

std::optional<double> DivergedBytes(const Member& m, const Member& leader, std::optional<Range> fork,
                                    std::optional<long long> written) {
  const auto position = m.sql->in_recovery ? std::max(m.sql->position, m.sql->received) : m.sql->position;
  if (!position || !SureTimeline(m)) return std::nullopt;
  if (fork) return NonNegative(*position - fork->high);
  // The leader may have written the difference after its last poll.
  const bool leader_polled_later = leader.writes.last_writable && leader.writes.last_writable->begin >= m.poll.last.end;
  return written && leader_polled_later ? NonNegative(*position - *written) : 0;
}

}  // namespace

ReplicationLag LagOf(const MemberId& id, const Members& members, const FailoverHistory& history, Instant now) {
  const Member& m = members.at(id);
  const WalRing& written = history.wal().written;
  ReplicationLag lag;
  lag.received_all_seen = m.wal.furthest() && m.wal.furthest() >= written.last_position();
  lag.replayed_all_seen = m.wal.replayed && m.wal.replayed >= written.last_position();
  const auto found = members.find(history.leader());
  if (found == members.end() || id == history.leader() || m.server.foreign) return lag;
  const Member& leader = found->second;
  if (IsSameServer(m, leader)) return lag;  // A server cannot lag behind itself, or diverge from itself.
  lag.is_fed_unseen = IsFedUnseen(m, written, now);
  if (MayBeFedUnseen(id, members, written, now)) return lag;
  const bool leader_visible =
      leader.writes.last_writable && now - leader.writes.last_writable->end < leader.poll.fresh_for;

  // WAL beyond a fork is no progress in the leader's history.
  const auto fork = ForkOf(id, members, history);
  auto shared = [&](long long position) { return fork ? std::min(position, fork->high) : position; };
  auto bytes_behind = [&](long long position) { return NonNegative(*written.last_position() - shared(position)); };
  auto seconds_behind = [&](std::optional<long long> position) -> std::optional<double> {
    if (!position) return std::nullopt;
    const auto seconds = written.LagSeconds(shared(*position), m.Answers(now) ? m.poll.last.middle() : now);
    return seconds == 0 && !leader_visible ? std::nullopt : seconds;
  };

  const auto replayed = m.Answers(now) ? m.wal.replayed : std::max(m.wal.replayed, m.feed.replayed);
  const auto furthest = m.Answers(now) ? m.wal.furthest() : std::max(m.wal.furthest(), m.feed.flushed);
  lag.replay_seconds = seconds_behind(replayed);
  if (lag.replay_seconds) {
    lag.replay_bytes = bytes_behind(*replayed);
    const bool has_responded = m.sql && m.sql->answer == Answer::kAnswered;
    if (has_responded && m.sql->received) lag.receive_bytes = bytes_behind(*m.sql->received);
  }
  lag.loss_seconds = seconds_behind(furthest);
  if (lag.loss_seconds) lag.loss_bytes = bytes_behind(*furthest);
  if (m.Answers(now) && history.tenure()) lag.diverged_bytes = DivergedBytes(m, leader, fork, written.last_position());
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
