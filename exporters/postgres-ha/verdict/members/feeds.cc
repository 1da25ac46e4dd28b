#include "exporters/postgres-ha/verdict/members/feeds.h"

#include <algorithm>
#include <cstdlib>
#include <set>

namespace {

// The senders and the standbys that share a name.
struct Streams {
  std::vector<const WalSender*> senders;
  Instant seen_at = Instant::max();  // Of the oldest report.
  std::vector<Member*> unreached;
};

std::optional<long long> LeastOf(const Streams& streams, std::optional<long long> WalSender::*position) {
  const auto position_of = [&](const WalSender* sender) { return sender->*position; };
  return position_of(std::ranges::min(streams.senders, {}, position_of));
}

// A standby that responds accounts for the sender whose position is closest to its own.
void RemoveSenderOf(const Member& standby, Streams& streams) {
  const auto distance = [&](const WalSender* sender) {
    return std::abs(sender->flushed.value_or(0) - standby.wal.furthest().value_or(0));
  };
  if (!streams.senders.empty()) streams.senders.erase(std::ranges::min_element(streams.senders, {}, distance));
}

void RecordFeed(Feed& feed, const Streams& streams) {
  feed.seen_at = streams.senders.empty() ? std::nullopt : std::optional(streams.seen_at);
  feed.is_measured = streams.senders.size() >= streams.unreached.size() && LeastOf(streams, &WalSender::flushed);
  if (!feed.is_measured) return;
  feed.flushed = LeastOf(streams, &WalSender::flushed);
  feed.replayed = LeastOf(streams, &WalSender::replayed);
}

}  // namespace

void RecordFeeds(Members& members, Instant now) {
  std::set<std::string> names;
  for (auto& [id, m] : members) names.insert(id.name);

  std::map<std::string, Streams> by_name;
  std::set<const Member*> connected;
  std::set<std::string> servers;  // Two members may lead to one server.
  for (auto& [id, m] : members) {
    const Activity* activity = m.activity.At(now);
    if (!m.Answers(now) || m.server.foreign || activity == nullptr || !servers.insert(ServerOf(*m.sql)).second)
      continue;
    if (activity->has_receiver) connected.insert(&m);
    for (const WalSender& sender : activity->senders) {
      Streams& streams = by_name[names.contains(sender.name) ? sender.name : ""];
      streams.senders.push_back(&sender);
      streams.seen_at = std::min(streams.seen_at, m.activity.end());
    }
  }
  for (auto& [id, m] : members)
    m.feed.has_own_name = m.feed.has_own_name || m.patroni.entry || by_name.contains(id.name);
  for (auto& [id, m] : members) {
    Streams& streams = by_name[m.feed.has_own_name ? id.name : ""];
    if (connected.contains(&m)) RemoveSenderOf(m, streams);
    if (m.Answers(now))
      m.feed = {.has_own_name = m.feed.has_own_name};
    else
      streams.unreached.push_back(&m);
  }
  for (auto& [name, streams] : by_name)
    for (Member* m : streams.unreached) RecordFeed(m->feed, streams);
}

bool StreamsTo(const MemberId& leader, const CommitWaiters& commits, const MemberId& member, const Members& members,
               Instant now) {
  const auto senders = std::ranges::count(commits.standbys, member.name);
  const auto namesakes = std::ranges::count_if(
      members, [&](auto& other) { return other.first != leader && other.first.name == member.name; });
  return senders > 0 && (senders >= namesakes || members.at(member).Answers(now));
}
