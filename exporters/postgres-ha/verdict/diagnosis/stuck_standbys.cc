#include "exporters/postgres-ha/verdict/diagnosis/stuck_standbys.h"

#include <algorithm>

namespace {

constexpr Duration kStuckUpdateInterval = std::chrono::seconds(10);
// A standby that is down may have caught up in between, if the exporter was stopped for longer.
constexpr Duration kOldestStuckState = std::chrono::minutes(10);
constexpr double kLongestLagSeconds = 365 * 86400;

std::optional<long long> ReceivedBy(const Member& m) { return std::max(m.wal.furthest(), m.feed.flushed); }
std::optional<long long> ReplayedBy(const Member& m) { return std::max(m.wal.replayed, m.feed.replayed); }

}  // namespace

ReplicationLag StuckStandbys::Lag(const MemberId& id, const Members& members, const FailoverHistory& history,
                                  Instant now) const {
  ReplicationLag lag = LagOf(id, members, history, now);
  const Member& m = members.at(id);
  const auto ahead = ahead_.find(id);
  if (ahead != ahead_.end() && m.Answers(now) && m.sql->in_recovery && !m.server.foreign)
    lag.diverged_bytes = std::max(lag.diverged_bytes.value_or(0), ahead->second.bytes);
  const auto earlier = earlier_.find(LabelOf(members, id));
  const bool is_standby = history.tenure() && id != history.leader() && !m.server.foreign && !m.Writable();
  if (earlier == earlier_.end() || !is_standby || lag.is_fed_unseen) return lag;
  const auto has_stayed = [](const std::optional<Behind>& behind, std::optional<long long> position) {
    return behind && (!position || position == behind->position);
  };
  const auto& [receipt, replay, diverged_bytes] = earlier->second;
  if (has_stayed(replay, ReplayedBy(m)))
    lag.replay_seconds = std::max(lag.replay_seconds.value_or(0), Seconds(now - replay->since));
  if (!has_stayed(receipt, ReceivedBy(m))) return lag;
  lag.loss_seconds = std::max(lag.loss_seconds.value_or(0), Seconds(now - receipt->since));
  if (m.Answers(now)) lag.diverged_bytes = std::max(lag.diverged_bytes.value_or(0), diverged_bytes);
  return lag;
}

void StuckStandbys::RememberStandbysAhead(const Members& members, const FailoverHistory& history, Instant now) {
  std::erase_if(ahead_, [&](auto& item) {
    const auto& [id, ahead] = item;
    return ahead.leader != history.leader() || !members.contains(id) || members.at(id).wal.replayed != ahead.position;
  });
  const auto written = history.wal().written.last_position();
  for (auto& [id, m] : members) {
    if (!written || m.wal.replayed <= written) continue;
    if (const auto bytes = LagOf(id, members, history, now).diverged_bytes; bytes > 0)
      ahead_.try_emplace(id, Ahead{.leader = history.leader(), .position = m.wal.replayed, .bytes = *bytes});
  }
}

void StuckStandbys::Observe(const Members& members, const FailoverHistory& history, Instant now) {
  RememberStandbysAhead(members, history, now);
  if (now < next_update_) return;
  next_update_ = now + kStuckUpdateInterval;
  std::map<std::string, Standby> stuck;
  for (auto& [id, m] : members) {
    const std::string label = LabelOf(members, id);
    const ReplicationLag lag = Lag(id, members, history, now);
    const Standby earlier = earlier_.contains(label) ? earlier_.at(label) : Standby();
    const auto behind = [&](std::optional<double> seconds, std::optional<long long> position,
                            const std::optional<Behind>& before) -> std::optional<Behind> {
      if (seconds < Seconds(kStuckUpdateInterval)) return std::nullopt;
      return Behind{position || !before ? position : before->position, now - FromSeconds(*seconds)};
    };
    const Standby standby{.receipt = behind(lag.loss_seconds, ReceivedBy(m), earlier.receipt),
                          .replay = behind(lag.replay_seconds, ReplayedBy(m), earlier.replay),
                          .diverged_bytes = lag.diverged_bytes.value_or(earlier.diverged_bytes)};
    if (standby.receipt || standby.replay)
      stuck.emplace(label, standby);
    else
      earlier_.erase(label);
  }
  if (!stuck.empty() || !present_.empty()) ++revision_;
  present_ = std::move(stuck);
}

JsonValue StuckStandbys::Save(Instant now) const {
  const auto save = [&](const std::optional<Behind>& behind) -> JsonValue {
    if (!behind) return nullptr;
    return JsonObject{{"position", behind->position}, {"seconds", Seconds(now - behind->since)}};
  };
  JsonObject saved;
  for (auto& [label, standby] : present_)
    saved.emplace_back(label, JsonObject{{"receipt", save(standby.receipt)},
                                         {"replay", save(standby.replay)},
                                         {"diverged_bytes", standby.diverged_bytes}});
  return saved;
}

void StuckStandbys::Restore(JsonView saved, Instant saved_at, Instant now) {
  if (now - saved_at > kOldestStuckState) return;
  const auto restore = [&](JsonView behind) -> std::optional<Behind> {
    const auto seconds = behind["seconds"].Number();
    if (!seconds) return std::nullopt;
    return Behind{behind["position"].Integer(), saved_at - FromSeconds(std::clamp(*seconds, 0.0, kLongestLagSeconds))};
  };
  for (auto& [label, standby] : saved.Members())
    earlier_[std::string(label)] = {.receipt = restore(standby["receipt"]),
                                    .replay = restore(standby["replay"]),
                                    .diverged_bytes = standby["diverged_bytes"].Number().value_or(0)};
  present_ = earlier_;
}
