#include "exporters/postgres-ha/verdict/availability/clients.h"

#include <algorithm>

#include "common/text/strings.h"

namespace {

using Layer = Blockage::Layer;

// Servers and poolers report every two seconds, and a slow poll or two may come in between.
constexpr Duration kReportInterval = std::chrono::seconds(2);
constexpr Duration kReportHolds = std::chrono::seconds(10);
// A blockage is over when it has not been seen for this long. The application is checked at least this often.
constexpr Duration kOverAfter = std::chrono::seconds(15);
// A new process continues a blockage from a state file of this age, as it does an open outage.
constexpr Duration kOldestState = std::chrono::minutes(10);
// PgBouncer reads its clock once in each turn of its loop.
constexpr double kPoolerClockSlackSeconds = 0.5;

constexpr char kApplicationKey[] = "application";
constexpr char kSequenceHead[] = "sequence";

bool IsSameTransaction(const LockQueue& a, const LockQueue& b) {
  return a.pid == b.pid && a.transaction_start == b.transaction_start;
}

std::string HeadOf(const LockQueue& queue) { return std::to_string(queue.pid) + " " + queue.transaction_start; }

std::string HeadOf(const Blockage& blockage) {
  if (blockage.layer == Layer::kLocks) return HeadOf(std::get<StandingQueue>(blockage.detail));
  if (blockage.cause == &cause::kSequenceExhausted) return kSequenceHead;
  const auto* pool = std::get_if<PoolerLook::Pool>(&blockage.detail);
  return pool != nullptr ? pool->last_response : "";
}

// A queue whose head stays at query_wait_timeout moves because its clients fail.
bool DropsClients(const PoolerLook& look, const PoolerLook::Pool& pool) {
  constexpr char kSetting[] = "pgbouncer query_wait_timeout";
  constexpr double kDefaultSeconds = 120;
  constexpr double kNearRatio = 0.9;
  const bool is_known = look.settings && look.settings->contains(kSetting);
  const double limit_seconds = is_known ? ParseExact<double>(look.settings->at(kSetting)).value_or(0) : kDefaultSeconds;
  return limit_seconds > 0 && pool.longest_wait_seconds >= kNearRatio * limit_seconds;
}

const Cause* WhileItMayMove(const Cause* why) {
  if (why == &cause::kLockQueue) return &cause::kSlowLockQueue;
  return why == &cause::kPoolExhausted ? &cause::kSlowPool : why;
}

}  // namespace

const Cause* CauseOf(const ApplicationLook& look) {
  using Check = ApplicationLook::Result;
  // An error that has been there from the start is more likely one of the exporter's configuration.
  const auto once_verified = [&](const Cause& why) { return look.has_worked ? &why : &cause::kApplicationUnverified; };
  switch (look.result) {
    case Check::kWorks:
    case Check::kWaitsItsTurn:
      return nullptr;
    case Check::kNoConnection:
      return &cause::kApplicationCannotConnect;
    case Check::kTimesOut:
      return &cause::kApplicationTimesOut;
    case Check::kLoginRejected:
      return once_verified(cause::kApplicationRejected);
    case Check::kStatementFails:
      return once_verified(cause::kApplicationStatementFails);
    case Check::kReadOnly:
      return once_verified(cause::kApplicationReadOnly);
    case Check::kSequenceExhausted:
      break;
  }
  return &cause::kSequenceExhausted;
}

void BlockedClients::Configure(const DataSetOptions& options) {
  objectives_ = options.objectives;
  has_write_port_ = std::ranges::any_of(options.sites, [](auto& site) {
    return std::ranges::count(site.routes, RouteKind::kReadWrite, &RouteOptions::kind) > 0;
  });
  failed_queries_ = {};
  application_role_ = options.application ? "role " + options.application->connection.user : "";
  if (!options.application) earlier_.erase(kApplicationKey);
}

void BlockedClients::Add(const std::string& key, Span span, Blockage blockage) {
  span.begin = std::min(span.begin, TakeEarlier(key, HeadOf(blockage)).value_or(span.begin));
  Record& record = records_[key];
  const bool was_known = BlockedTime(record, span.end) >= client_wait();
  record.latest = std::move(blockage);
  while (!record.spans.empty() && record.spans.back().end >= span.begin) {
    span.begin = std::min(span.begin, record.spans.back().begin);
    span.proven = std::min(span.proven, record.spans.back().proven);
    record.spans.pop_back();
  }
  record.spans.push_back(span);
  while (span.end - record.spans.front().end > kWindow) record.spans.pop_front();
  if (!was_known && BlockedTime(record, span.end) >= client_wait()) ++revision_;
}

Duration BlockedClients::BlockedTime(const Record& record, Instant now) {
  Duration blocked{};
  for (auto& span : record.spans) blocked += std::max(Duration(), span.end - std::max(span.begin, now - kWindow));
  return blocked;
}

std::optional<Instant> BlockedClients::TakeEarlier(const std::string& key, const std::string& head) {
  const auto earlier = earlier_.find(key);
  if (earlier == earlier_.end() || earlier->second.head != head) return std::nullopt;
  return earlier_.extract(earlier).mapped().since;
}

JsonValue BlockedClients::Save(Instant now) const {
  JsonObject saved;
  const auto add = [&](const std::string& key, const std::string& head, Duration blocked) {
    saved.emplace_back(key, JsonObject{{"head", head}, {"seconds", Seconds(blocked)}});
  };
  for (auto& [key, record] : records_) {
    const Duration blocked = BlockedTime(record, now);
    // A pool has no head that could be recognised, so only its standstill is continued.
    const Duration least = record.latest.cause == &cause::kPoolExhausted ? kStandstill : client_wait();
    if (blocked >= least && now - record.spans.back().end <= kOverAfter) add(key, HeadOf(record.latest), blocked);
  }
  for (auto& [id, run] : queues_) add(run.key, HeadOf(run.queue), now - run.since);
  for (auto& [key, earlier] : earlier_) add(key, earlier.head, now - earlier.since);
  return saved;
}

void BlockedClients::Restore(JsonView saved, Instant saved_at, Instant now) {
  constexpr double kLongestSeconds = 365 * 86400;
  restored_at_ = now;
  if (now - saved_at > kOldestState) return;
  for (auto& [key, blockage] : saved.Members()) {
    const double seconds = std::clamp(blockage["seconds"].Number().value_or(0), 0.0, kLongestSeconds);
    earlier_[std::string(key)] = {std::string(blockage["head"].String().value_or("")), saved_at - FromSeconds(seconds)};
  }
  if (application_role_.empty()) earlier_.erase(kApplicationKey);
}

bool BlockedClients::AwaitsApplication() const { return earlier_.contains(kApplicationKey); }

bool BlockedClients::LackedSequence() const {
  if (AwaitsApplication()) return earlier_.at(kApplicationKey).head == kSequenceHead;
  return records_.contains(kApplicationKey) && records_.at(kApplicationKey).latest.cause == &cause::kSequenceExhausted;
}

void BlockedClients::Expire(Instant now) {
  if (now - restored_at_ > kTimeToRecognise)
    std::erase_if(earlier_, [](auto& item) { return item.first != kApplicationKey; });
  std::erase_if(records_, [&](auto& item) { return now - item.second.spans.back().end > kWindow; });
  std::erase_if(queues_, [&](auto& item) { return now - item.second.last_seen > kReportHolds; });
  std::erase_if(pools_, [&](auto& item) { return now - item.second.last_seen > kOverAfter; });
  std::erase_if(distrusted_, [&](auto& item) { return !item.second.At(now); });
  std::erase_if(poolers_, [&](auto& item) { return !item.second.At(now); });
}

void BlockedClients::ObserveQueue(const MemberId& id, const std::string& label, const SqlLook& look, PollTime time) {
  const std::optional<LockQueue>& queue = look.activity->lock_queue;
  if (const auto known = queues_.find(id); known != queues_.end())
    if (!queue || !IsSameTransaction(*queue, known->second.queue)) queues_.erase(known);
  if (!queue) return;
  if (!look.in_recovery) leader_queue_.See({id, *queue}, time.end, kWindow);
  QueueRun& run = queues_.try_emplace(id, QueueRun{*queue, time.end, time.end, {}, "queue " + label}).first->second;
  run.since = TakeEarlier(run.key, HeadOf(*queue)).value_or(run.since);
  if (run.last_seen - run.since < client_wait() && time.end - run.since >= client_wait()) ++revision_;
  run.queue = *queue;
  run.last_seen = time.end;
  if (queue->waiting < objectives_.lock_queue_sessions) return run.long_since.reset();
  const std::string key = "locks " + label;
  if (!run.long_since) run.long_since = TakeEarlier(key, HeadOf(*queue)).value_or(time.end);
  if (look.in_recovery || time.end - run.since < client_wait()) return;
  if (records_.contains(key) && !IsSameTransaction(*queue, std::get<StandingQueue>(records_.at(key).latest.detail)))
    records_.erase(key);
  Add(key, {{*run.long_since - kReportInterval / 2, time.end}, *run.long_since},
      {Layer::kLocks, &cause::kLockQueue, label, StandingQueue{*queue, Seconds(time.end - run.since)}});
}

void BlockedClients::ObserveLogin(const MemberId& where, Answer answer, const std::string& error, Instant end) {
  if (answer == Answer::kDistrusted)
    distrusted_[where].See(error, end, kWindow);
  else if (!IsTimeout(answer))
    distrusted_.erase(where);
}

bool BlockedClients::Distrusts(const MemberId& where, Instant now) const {
  const auto found = distrusted_.find(where);
  return found != distrusted_.end() && found->second.At(now) != nullptr;
}

// Clients that trust what the exporter trusts refuse a replaced certificate, too. But they may have been given the new
// CA, and then the leader counts their logins. Its count says nothing about the certificate of a pooler.
void BlockedClients::ObserveTrust(const MemberId& id, const std::string& label, const Activity& activity,
                                  PollTime time) {
  const MemberId& entrance = has_write_port_ ? kWritePort : id;
  const bool others_log_in = std::exchange(logins_, activity.logins) != activity.logins;
  if (others_log_in || !Distrusts(entrance, time.end)) return no_login_since_.reset();
  if (!no_login_since_) no_login_since_ = time.end;
  if (time.end - *no_login_since_ < client_wait()) return;
  Add("certificate", {{*no_login_since_, time.end}, *no_login_since_},
      {Layer::kConnections, &cause::kTlsDistrusted, has_write_port_ ? "write port" : label,
       *distrusted_.at(entrance).Last()});
}

void BlockedClients::Observe(const MemberId& id, const std::string& label, const SqlLook& look, PollTime time) {
  if (!look.activity) return;
  Expire(time.end);
  ObserveQueue(id, label, look, time);
  if (!look.in_recovery) ObserveTrust(id, label, *look.activity, time);
  // The exporter's own new connections succeed if its role may use the reserved ones.
  if (look.activity->slots_exhausted && !look.in_recovery)
    Add("slots " + label, {{time.begin - kReportInterval, time.end}, time.end},
        {Layer::kConnections, &cause::kOnlyReservedLeft, label});
}

BlockedClients::PoolRun BlockedClients::BeginPoolRun(const std::string& name, const PoolerLook::Pool& pool,
                                                     Instant previous_poll, Instant now) {
  const auto found = earlier_.extract(name);
  if (found.empty()) return {pool.last_response, now, now, {}, now};
  const Earlier& earlier = found.mapped();
  const bool head_has_stayed = pool.longest_wait_seconds > Seconds(kStandstill);
  return {.last_response = earlier.head,
          .silent_since = earlier.since,
          .waiting_since = earlier.since,
          .last_seen = previous_poll,
          .head_since = head_has_stayed ? earlier.since : now};
}

void BlockedClients::ObservePool(const PoolerLook& look, const PoolerLook::Pool& pool, Instant previous_poll,
                                 PollTime time) {
  const std::string name = "pool " + pool.database + "/" + pool.user + " on " + look.address;
  PoolRun& run = pools_.try_emplace(name, BeginPoolRun(name, pool, previous_poll, time.end)).first->second;
  if (std::exchange(run.last_response, pool.last_response) != pool.last_response) run.silent_since = time.end;
  if (std::exchange(run.last_seen, time.end) != previous_poll)
    run.waiting_since = run.head_since = time.end - kReportInterval / 2;

  const double growth = pool.longest_wait_seconds - std::exchange(run.longest_wait_seconds, pool.longest_wait_seconds);
  const bool has_new_head = growth < Seconds(time.begin - previous_poll) - kPoolerClockSlackSeconds;
  // After a standstill, clients also leave the queue because of query_wait_timeout.
  const bool still_stands = time.end - run.head_since > kStandstill && pool.longest_wait_seconds > Seconds(kStandstill);
  if (has_new_head && !still_stands && !DropsClients(look, pool)) run.head_since = time.end;

  const Instant last_progress = std::min(run.head_since, run.silent_since);
  if (time.end - last_progress < client_wait()) return;
  if (records_.contains(name) && records_.at(name).spans.back().end < last_progress) records_.erase(name);
  const Instant since = std::max(last_progress, run.waiting_since);
  Add(name, {{since, time.end}, since + kReportInterval / 2},
      {Layer::kConnections, &cause::kPoolExhausted, name, pool});
}

void BlockedClients::Observe(const PoolerLook& look, PollTime time) {
  Expire(time.end);
  Seen<PoolerLook>& pooler = poolers_[look.address];
  const Instant previous_poll = pooler.Last() != nullptr ? pooler.end() : time.begin - kReportInterval;
  pooler.See(look, time.end, kReportHolds);
  for (auto& pool : look.waiting_pools) ObservePool(look, pool, previous_poll, time);
}

void BlockedClients::Observe(const ApplicationLook& look, PollTime time) {
  Expire(time.end);
  const Instant since = application_.At(time.begin) ? application_.end() : time.begin;
  application_.See(look, time.end, 2 * kOverAfter);
  application_seconds_ = Seconds(time.end - time.begin);
  for (auto& [subject, error] : look.errors) failed_queries_.Record(subject, error, time.end);
  const Cause* failure = CauseOf(look);
  if (failure == nullptr || failure == &cause::kApplicationUnverified) {
    if (!look.is_local_error) earlier_.erase(kApplicationKey);
    return;
  }
  Blockage blockage{Layer::kApplication, failure, application_role_, look.error};
  // A short check may fall between two reports of the server.
  if (failure == &cause::kApplicationTimesOut && leader_queue_.Last() &&
      time.begin - leader_queue_.end() < kReportHolds) {
    blockage.cause = &cause::kApplicationLockedOut;
    blockage.detail = StandingQueue{leader_queue_.Last()->second};
  }
  Add(kApplicationKey, {{since, time.end}, time.end}, std::move(blockage));
  earlier_.erase(kApplicationKey);
}

ClientsStatus BlockedClients::Status(Instant now) const {
  ClientsStatus status;
  for (auto& [key, record] : records_) {
    const Duration blocked = BlockedTime(record, now);
    if (blocked < client_wait() || now - record.spans.back().end > kOverAfter) continue;
    Blockage& blockage = status.blockages.emplace_back(record.latest);
    blockage.seconds = Seconds(blocked);
    blockage.last_seen = record.spans.back().end;
    auto first = std::prev(record.spans.end());
    while (first != record.spans.begin() && first->begin - std::prev(first)->end <= kOverAfter) --first;
    blockage.began = {first->begin - kReportInterval, first->proven};
    if (blocked < kStandstill) blockage.cause = WhileItMayMove(blockage.cause);
    if (blockage.cause == &cause::kApplicationLockedOut)
      status.lock_queues[leader_queue_.Last()->first] = {std::get<StandingQueue>(blockage.detail), blockage.seconds};
  }
  std::ranges::stable_sort(status.blockages, {}, &Blockage::layer);
  for (auto& [id, run] : queues_)
    if (now - run.last_seen <= kReportHolds && run.last_seen - run.since >= client_wait())
      status.lock_queues[id] = {run.queue, Seconds(run.last_seen - run.since)};
  for (auto& [address, seen] : poolers_)
    if (const PoolerLook* look = seen.At(now)) status.poolers.push_back(*look);
  if (const ApplicationLook* look = application_.At(now); look != nullptr && !application_role_.empty()) {
    status.application = *look;
    status.application_seconds = application_seconds_;
    status.failed_queries = failed_queries_.Lasting(now);
  }
  return status;
}
