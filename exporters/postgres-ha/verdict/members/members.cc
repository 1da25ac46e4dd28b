#include "exporters/postgres-ha/verdict/members/members.h"

#include <algorithm>
#include <cmath>
#include <set>

const std::vector<std::string_view> kMemberStates = {"primary", "read_only", "standby",
                                                     "refused", "timeout",   "unreachable",
                                                     "starting", "denied",   "full",
                                                     "broken",  "unknown"};

ConnectionOptions At(ConnectionOptions login, const MemberAddress& address) {
  login.host = address.host;
  login.port = address.port;
  login.server_name = address.server_name;
  return login;
}

std::string ServerOf(const SqlLook& look) {
  if (look.answer != Answer::kAnswered || look.start_unix_seconds == 0) return "";
  return look.system_identifier + "/" + std::to_string(std::llround(1e6 * look.start_unix_seconds));
}

PollOutcome MetBy(const SqlLook& look) {
  if (look.answer != Answer::kAnswered) return MetBy(look.answer);
  if (look.in_recovery) return PollOutcome::kIdle;
  const bool refuses = look.read_only || look.commits_hang || look.no_transaction_ids;
  return refuses ? PollOutcome::kRefusingWork : PollOutcome::kWorking;
}

bool ReachedHost(const SqlLook& look) {
  return MetBy(look) != PollOutcome::kLocalError && MetBy(look) != PollOutcome::kSilent;
}

Attempt AttemptBy(Result result, const SqlLook& look, const Look& times) {
  Attempt attempt{result, std::min(times.begin, look.name_asked), times.end + look.others_wait};
  if (look.others_wait > Duration::zero()) attempt.likely = times.end;
  attempt.last_ok = look.last_login;
  return attempt;
}

bool Member::TakesWrites() const { return sql && MetBy(*sql) == PollOutcome::kWorking && writes.trouble == nullptr; }

// Without pg_monitor, the receiver's timeline is hidden, but its process is not.
bool Member::HasReceiver(Instant now) const {
  const Activity* sessions = activity.At(now);
  return sql && sql->in_recovery && (sql->receiving_timeline || (sessions != nullptr && sessions->has_receiver));
}

std::string_view StateOf(const SqlLook& look) {
  if (look.answer == Answer::kLocalError) return "unknown";
  if (look.answer != Answer::kAnswered) return AnswerName(look.answer);
  return look.in_recovery ? "standby" : look.read_only ? "read_only" : "primary";
}

namespace {

// How long the leader's commit settings count as current while it cannot be polled.
constexpr Duration kCommitSettingsHold = std::chrono::minutes(3);
// It is read at least every 30 s, but a busy server may miss some of these polls.
constexpr Duration kHealthHolds = std::chrono::seconds(150);

void RecordStopSigns(StopSigns& stop, const SqlLook& look) {
  const bool responded = look.answer == Answer::kAnswered;
  // A server that is starting up, and then has its old start time, has recovered from a crash.
  const bool recovering = look.answer == Answer::kStarting && !look.goodbye;
  // pg_terminate_backend() ends a session with the same error as a shutdown, but the server goes on running.
  const bool runs = IsRefusalOfRunningServer(look.answer);
  const bool never_stopped = runs && stop.shut_down && !stop.was_gone;
  stop.shut_down_as_primary = !look.Writable() && !never_stopped && (stop.shut_down_as_primary || look.goodbye);
  stop.shut_down = !responded && !runs && (stop.shut_down || look.goodbye);
  stop.was_gone = !responded && (stop.was_gone || look.answer == Answer::kRefused || !ReachedHost(look));
  stop.crashed = !responded && (stop.crashed || look.crashed || recovering);
}

void RecordWrites(WriteRecord& writes, const SqlLook& look, PollTime time) {
  const PollOutcome outcome = MetBy(look);
  const bool inconclusive = IsRefusal(outcome) || outcome == PollOutcome::kLocalError;
  if (look.Writable()) {
    writes.last_writable = time;
    writes.stopped.reset();
  } else if (!inconclusive && !writes.stopped && writes.last_writable && time.begin >= writes.last_writable->end) {
    writes.stopped = time;
    writes.stop_timed_out = IsTimeout(look.answer);
  }
  if (look.answer != Answer::kAnswered) return;
  if (look.in_recovery)
    writes.commits.Forget();
  else if (look.commits)
    writes.commits.See(*look.commits, time.end, kCommitSettingsHold);
}

void RecordWal(WalProgress& wal, const SqlLook& look) {
  if (look.in_recovery) {
    wal.flushed.reset();
    wal.replayed = look.position;
    wal.received = look.received;
  } else if (look.Writable()) {
    if (wal.replayed) wal.replayed_before_promotion = wal.replayed;
    wal.replayed.reset();
    wal.received.reset();
  }
  if (look.commits && look.commits->flushed) wal.flushed = look.commits->flushed;
  if (auto timeline = look.in_recovery ? look.receiving_timeline : look.timeline) {
    wal.timeline = *timeline;
    wal.timeline_position = std::max(look.position, look.received);
  }
}

}  // namespace

void RecordPoll(Member& m, const SqlLook& look, PollTime time) {
  m.sql = look;
  m.poll.last = time;
  if (look.answer != Answer::kNoNetwork)
    m.poll.no_network_since.reset();
  else if (!m.poll.no_network_since)
    m.poll.no_network_since = time.begin;
  if (look.answer == Answer::kAnswered && look.direct_path_error.empty())
    m.poll.failing_since.reset();
  else if (!m.poll.failing_since)
    m.poll.failing_since = time.begin;
  m.address.reached = m.address.reached || (ReachedHost(look) && MetBy(look) != PollOutcome::kClosed);
  const bool has_crashed = m.stop.crashed;
  RecordStopSigns(m.stop, look);
  RecordWrites(m.writes, look, time);
  if (look.answer != Answer::kAnswered) return;
  m.last_present = time.end;
  for (auto& [subject, error] : look.errors) m.failed_queries.Record(subject, error, time.end);
  if (look.activity) m.activity.See(*look.activity, time.end, m.poll.fresh_for + std::chrono::seconds(10));
  if (look.health) m.health.See(*look.health, time.end, kHealthHolds);
  if (m.server.system_identifier != look.system_identifier) m.wal.flushed.reset();
  const bool has_restarted = m.server.start_unix_seconds != look.start_unix_seconds;
  m.wal.least_timeline = has_restarted ? look.timeline : std::max(m.wal.least_timeline, look.timeline);
  const auto before = m.wal.furthest();
  RecordWal(m.wal, look);
  if (m.wal.furthest() != before) m.wal.advanced_at = time.end;
  m.server.system_identifier = look.system_identifier;
  m.server.start_unix_seconds = look.start_unix_seconds;
  m.restarts.Observe(look.start_unix_seconds, time.end, has_crashed);
  m.server.limits = look.limits;
  m.server.synchronous_standby_names = look.synchronous_standby_names;
  m.server.replay_delay_seconds = look.replay_delay_seconds;
}

void RecordConnections(Member& m, const ServerHealth& health, const Objectives& objectives, Instant at) {
  m.connections.Observe(health.connections_ratio, objectives.connections_ratio, at);
  const std::optional<double> limit = objectives.PoolSessions();
  std::erase_if(m.pools, [&](auto& pool) { return !limit || !health.application_sessions.contains(pool.first); });
  if (!limit) return;
  for (auto& [application, sessions] : health.application_sessions)
    m.pools.try_emplace(application, Excess::OfLimit(kNearLimitWait)).first->second.Observe(sessions, *limit, at);
}

Roles RolesAt(const Members& members, Instant now) {
  Roles roles;
  for (auto& [id, m] : members)
    if (m.Answers(now) && !m.server.foreign) roles[id] = m.sql->Writable();
  return roles;
}

std::string LabelOf(const Members& members, const MemberId& id) {
  for (auto& [other, member] : members)
    if (other.name == id.name && other.site != id.site) return id.site + "/" + id.name;
  return id.name;
}

MemberId IdOf(const Members& members, const DataSetOptions& options, const std::string& label) {
  for (auto& [id, member] : members)
    if (LabelOf(members, id) == label) return id;
  for (auto& site : options.sites)  // the first is the one that usually leads
    for (auto& [id, member] : members)
      if (id.site == site.name && (id.name == label || id.site + "/" + id.name == label)) return id;
  return {};
}

std::vector<std::string> WriterLabels(const Members& members) {
  std::vector<std::string> labels;
  std::set<std::string> servers;
  for (auto& [id, m] : members)
    if (m.TakesWrites() && !m.server.foreign && servers.insert(ServerOf(*m.sql)).second)
      labels.push_back(LabelOf(members, id));
  return labels;
}

bool IsSameServer(const Member& a, const Member& b) {
  return a.server.start_unix_seconds != 0 && a.server.start_unix_seconds == b.server.start_unix_seconds &&
         a.server.system_identifier == b.server.system_identifier;
}

std::vector<std::size_t> LowerLimits(const Member& standby, const Member& leader) {
  const std::vector<long long>& own = standby.server.limits;
  const std::vector<long long>& needed = leader.server.limits;
  std::vector<std::size_t> lower;
  for (std::size_t i = 0; own.size() == needed.size() && i < own.size(); ++i)
    if (own[i] < needed[i]) lower.push_back(i);
  return lower;
}

bool IsStreamedTo(const Member& m, Instant now) {
  constexpr Duration kHolds = std::chrono::seconds(5);  // The leader is asked every second.
  return m.wal.streamed_at && now - *m.wal.streamed_at < kHolds;
}

std::optional<int> SureTimeline(const Member& m, int leader_timeline) {
  if (!m.sql || m.sql->answer != Answer::kAnswered) return std::nullopt;
  if (!m.sql->in_recovery) return m.sql->timeline;
  if (m.sql->receiving_timeline) return m.sql->receiving_timeline;
  if (m.wal.least_timeline == leader_timeline) return leader_timeline;
  // Nothing came since it was known.
  bool same = m.wal.timeline_position && m.wal.furthest() == m.wal.timeline_position;
  return same ? std::optional<int>(m.wal.timeline) : std::nullopt;
}
