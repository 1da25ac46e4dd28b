#include "exporters/redis-sentinel/verdict/members/sentinel_registry.h"

#include <algorithm>

namespace {

constexpr std::size_t kMaxViews = 50;
constexpr Duration kRemovalGrace = std::chrono::seconds(30);

std::set<std::string> IdentifiersOf(const SentinelLook& look, const MasterView& view) {
  std::set<std::string> identifiers = {look.sentinel};
  if (look.info) identifiers.insert(look.info->run_id);
  if (view.address) identifiers.insert(ToText(*view.address));
  auto add = [&](const Instance& instance) {
    identifiers.insert(instance.run_id);
    if (instance.address.port != 0) identifiers.insert(ToText(instance.address));
  };
  add(view.master);
  for (auto& replica : view.replicas) add(replica);
  for (auto& sentinel : view.sentinels) add(sentinel);
  std::erase_if(identifiers, [](auto& identifier) { return identifier.empty() || IsLoopback(identifier); });
  return identifiers;
}

void AddWithPeers(const SentinelView& view, std::set<std::string>& names) {
  names.insert(view.sentinel);
  for (auto& peer : view.reported.sentinels)
    if (peer.address.port != 0) names.insert(ToText(peer.address));
}

}  // namespace

void SentinelRegistry::Configure(const DeploymentOptions& options) {
  configured_ = options.sentinels.size();
  stale_after_ = kViewPatience + options.look_deadline;
  forget_after_ = options.forget_after;
}

// A foreign Sentinel is admitted only after the watched ones have been silent for so long that they are forgotten.
// Otherwise a healthy foreign deployment would end an outage of the watched one.
bool SentinelRegistry::Admit(const std::string& sentinel, const MonitoredMaster& master,
                             const std::set<std::string>& identifiers, Instant at) {
  std::erase_if(views_, [&](auto& view) { return at - view.second.end > forget_after_; });
  std::erase_if(foreign_, [&](auto& other) { return at - other.second.end() > forget_after_; });
  auto is_known = [&](const std::string& identifier) {
    return std::ranges::any_of(views_, [&](auto& view) { return view.second.identifiers.contains(identifier); });
  };
  const bool related = views_.contains(sentinel) || std::ranges::any_of(identifiers, is_known);
  const bool alone = IsForeign(sentinel) ? views_.empty() : Fresh(at).empty();
  if (related || alone)
    foreign_.erase(sentinel);
  else
    foreign_[sentinel].See(master, at, stale_after_);
  return related || alone;
}

// Sentinels in containers come back under new names, so one that no longer responds gives way.
bool SentinelRegistry::MakeRoom(Instant at) {
  if (views_.size() < kMaxViews) return true;
  const auto oldest = std::ranges::min_element(views_, {}, [](auto& view) { return view.second.end; });
  if (at - oldest->second.end < stale_after_) return false;
  views_.erase(oldest);
  return true;
}

const SentinelView* SentinelRegistry::Observe(const RedisEvidence& e, const SentinelLook& look,
                                              const MasterView& reported) {
  if (!views_.contains(look.sentinel) && !MakeRoom(e.end)) return nullptr;
  std::set<std::string> identifiers = IdentifiersOf(look, reported);
  if (!Admit(look.sentinel, reported.master, identifiers, e.end)) return nullptr;
  if (!first_response_) first_response_ = e.begin;
  not_monitoring_.erase(look.sentinel);
  removed_since_.reset();

  SentinelView& view = views_[look.sentinel];
  const MasterView& before = view.reported;
  if (before.address && reported.address && ToText(*before.address) != ToText(*reported.address))
    view.named_other = view.begin;
  const Instant previous_pong = view.begin - before.master.last_ok_ping;
  const Instant latest_pong = e.begin - reported.master.last_ok_ping;
  const bool steady = view.steady_since && before.master.address == reported.master.address &&
                      latest_pong - previous_pong < kSlowResponse;
  if (!steady) view.steady_since = latest_pong;
  view.reported_down_before = before.master.flags.s_down;
  view.sentinel = look.sentinel;
  view.identifiers = std::move(identifiers);
  view.reported = reported;
  view.begin = e.begin;
  view.end = e.end;
  view.responding = true;
  view.unreachable = false;
  view.tilt = look.info && look.info->tilt.value_or(false);
  view.simulates_failure = look.info && look.info->simulated_failures > 0;
  view.peer_rights = look.peer_rights;
  view.failed = look.failed;
  view.connections_total = look.info ? look.info->connections_total : std::nullopt;
  return &view;
}

void SentinelRegistry::ObserveAbsence(const std::string& sentinel, Absence absence, Instant at) {
  if (absence != Absence::kUnknown) last_absence_ = at;
  if (auto view = views_.find(sentinel); view != views_.end()) {
    view->second.responding = false;
    view->second.unreachable = absence == Absence::kUnreachable;
  }
  if (auto foreign = foreign_.find(sentinel); foreign != foreign_.end()) foreign->second.Forget();
  std::erase_if(not_monitoring_, [&](auto& other) { return at - other.second > forget_after_; });
  if (absence == Absence::kNotMonitoring)
    not_monitoring_[sentinel] = at;
  else
    not_monitoring_.erase(sentinel);
  if (!removed_since_ && MasterRemoved(at)) removed_since_ = at;
}

void SentinelRegistry::Forget(const std::string& sentinel) {
  views_.erase(sentinel);
  foreign_.erase(sentinel);
  not_monitoring_.erase(sentinel);
}

SentinelViews SentinelRegistry::Fresh(Instant now) const {
  SentinelViews fresh;
  for (auto& [sentinel, view] : views_)
    if (view.responding && now - view.end < stale_after_) fresh.push_back(&view);
  return fresh;
}

std::vector<std::pair<const MonitoredMaster*, Duration>> SentinelRegistry::ForeignMasters(Instant now) const {
  std::vector<std::pair<const MonitoredMaster*, Duration>> masters;
  for (auto& [sentinel, seen] : foreign_)
    if (const MonitoredMaster* master = seen.At(now)) masters.emplace_back(master, now - seen.end());
  return masters;
}

std::set<std::string> SentinelRegistry::Known(Instant now) const {
  std::set<std::string> names;
  for (auto& [sentinel, view] : views_)
    if (now - view.end <= forget_after_) AddWithPeers(view, names);
  return names;
}

std::set<std::string> SentinelRegistry::Expected(Instant now) const {
  std::set<std::string> names;
  for (auto* view : Fresh(now)) AddWithPeers(*view, names);
  return names.empty() ? Known(now) : names;
}

bool SentinelRegistry::IsMajority(std::size_t sentinels) const {
  std::size_t known = std::max<std::size_t>(configured_, 1);
  for (auto& [sentinel, view] : views_) known = std::max(known, view.reported.sentinels.size() + 1);
  return 2 * sentinels > known;
}

bool SentinelRegistry::MasterRemoved(Instant now) const {
  const auto is_recent = [&](auto& sentinel) { return now - sentinel.second < stale_after_; };
  return Fresh(now).empty() && std::ranges::any_of(not_monitoring_, is_recent);
}

bool SentinelRegistry::MasterStaysRemoved(Instant now) const {
  return removed_since_ && now - *removed_since_ >= kRemovalGrace && MasterRemoved(now);
}
