#include "exporters/pihole/verdict/api_facts.h"

#include <algorithm>
#include <cmath>

namespace {

constexpr double kStartJitterSeconds = 2;
constexpr Duration kToleratedPathFailure = std::chrono::minutes(15);
constexpr std::size_t kMaxCodes = 16;  // of HTTP, of a server that is not trusted
// Why a request has no answer, see ApiClient.
constexpr ApiState kErrors[] = {ApiState::kUnreachable, ApiState::kNoConnection,
                                ApiState::kTimeout, ApiState::kTlsError, ApiState::kBadResponse};
constexpr std::string_view kLogins[] = {"ok", "refused", "no_answer"};

}  // namespace

void ApiFacts::Configure(bool enabled, Duration interval) {
  enabled_ = enabled;
  interval_ = interval;
  for (auto error : kErrors) totals_.errors.try_emplace(error);
  for (auto result : kLogins) totals_.logins.try_emplace(std::string(result));
}

void ApiFacts::Step(const ApiLook& look, Instant end, const Now& now) {
  state_.See(look.state, end, HoldsFor(interval_));
  snapshot_ = look.snapshot;
  error_ = look.error;
  if (auto& blocking = snapshot_->blocking; blocking.value)
    blocking_.See(*blocking.value, blocking.at, HoldsFor(blocking.interval));
  TakeTraffic(look.traffic);
  TakeStart(*snapshot_, now);
  for (auto& [path, succeeded] : snapshot_->paths)
    if (succeeded.value && *succeeded.value) succeeded_[path] = end;
  auto& history = snapshot_->history;
  if (!history.value || history.at == history_at_) return;
  history_at_ = history.at;
  queries_.Step(*history.value);
}

void ApiFacts::TakeTraffic(const ApiTraffic& traffic) {
  for (auto& [code, n] : traffic.requests) {
    bool full = totals_.requests.size() >= kMaxCodes && !totals_.requests.count(std::to_string(code));
    totals_.requests[full ? "other" : std::to_string(code)] += n;
  }
  for (auto& [error, n] : traffic.errors) totals_.errors[error] += n;
  for (auto& [result, n] : traffic.logins) totals_.logins[std::string(result)] += n;
  for (double seconds : traffic.seconds) {
    auto bucket = std::lower_bound(ApiTotals::kBounds.begin(), ApiTotals::kBounds.end(), seconds);
    ++totals_.duration_counts[static_cast<std::size_t>(bucket - ApiTotals::kBounds.begin())];
    totals_.duration_sum += seconds;
  }
}

// From an uptime and the time of its answer: it wavers by what that took.
void ApiFacts::TakeStart(const ApiSnapshot& snapshot, const Now& now) {
  if (!snapshot.ftl.value || !snapshot.ftl.value->uptime_seconds) return;
  restarts_.Observe(Seconds(snapshot.ftl.at - Instant()) - *snapshot.ftl.value->uptime_seconds, now.at);
  double start = now.Unix(snapshot.ftl.at) - *snapshot.ftl.value->uptime_seconds;
  if (!start_unix_seconds_ || std::abs(start - *start_unix_seconds_) > kStartJitterSeconds)
    start_unix_seconds_ = start;
}

std::optional<ApiState> ApiFacts::state(Instant now) const {
  if (!enabled_) return ApiState::kDisabled;
  const ApiState* state = state_.At(now);
  return state != nullptr ? std::optional(*state) : std::nullopt;
}

std::optional<Blocking> ApiFacts::blocking(Instant now) const {
  if (auto* last = blocking_.At(now); last != nullptr && last->blocking == Blocking::kDisabled) return last->blocking;
  auto* answer = snapshot_->blocking.Fresh(now);
  return answer ? std::optional(answer->blocking) : std::nullopt;
}

bool ApiFacts::TimerHasEnded(Instant now) const {
  const BlockingAnswer* last = blocking_.Last();
  return last != nullptr && last->timer_seconds && Seconds(now - blocking_.end()) >= *last->timer_seconds;
}

bool ApiFacts::ListsAreEmpty(Instant now) const {
  auto* summary = snapshot_->summary.Fresh(now);
  return summary != nullptr && summary->gravity_domains == 0;
}

bool ApiFacts::ListsAreUnreadable(Instant now) const {
  auto* summary = snapshot_->summary.Fresh(now);
  auto* ftl = snapshot_->ftl.Fresh(now);
  return (summary != nullptr && summary->gravity_failed) || (ftl != nullptr && ftl->gravity_failed);
}

bool ApiFacts::HasUnloadedList(Instant now) const {
  auto* lists = snapshot_->lists.Fresh(now);
  auto* summary = snapshot_->summary.Fresh(now);
  auto was_added_since_update = [&](const ListAnswer& list) {
    return summary != nullptr && summary->gravity_update_unix && list.added_unix > summary->gravity_update_unix;
  };
  return lists != nullptr && std::ranges::any_of(*lists, [&](const ListAnswer& list) {
    return list.enabled && (list.status == "unknown" || was_added_since_update(list));
  });
}

std::vector<std::string> ApiFacts::FailingLists(Instant now) const {
  std::vector<std::string> addresses;
  if (const auto* lists = snapshot_->lists.Fresh(now))
    for (const ListAnswer& list : *lists)
      if (list.enabled && list.status.starts_with("failed")) addresses.push_back(list.address);
  return addresses;
}

bool ApiFacts::KeepsFailing(const std::string& path, Instant now) const {
  const bool* succeeds = snapshot_->paths.contains(path) ? snapshot_->paths.at(path).Fresh(now) : nullptr;
  if (succeeds == nullptr || *succeeds) return false;
  return !succeeded_.contains(path) || now - succeeded_.at(path) >= kToleratedPathFailure;
}

bool ApiFacts::DefaultGroupIsOff(Instant now) const {
  auto* on = snapshot_->default_group.Fresh(now);
  return on != nullptr && !*on;
}

bool ApiFacts::BlocksNothing(Instant now) const {
  return blocking(now) == Blocking::kDisabled || ListsAreEmpty(now) || ListsAreUnreadable(now) || DefaultGroupIsOff(now);
}
