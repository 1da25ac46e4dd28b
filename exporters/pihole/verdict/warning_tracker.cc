#include <algorithm>
#include <utility>

#include "exporters/pihole/verdict/degradation.h"

namespace {

constexpr Duration kLimitWindow = std::chrono::minutes(5);
constexpr int kMinLimitsInWindow = 3;
constexpr double kMinRefusedSeconds = 60;
// An ordinary client may have gone silent since its limit began, which looks the same as being refused.
constexpr Duration kClientReportedFor = std::chrono::minutes(15);

}  // namespace

void WarningTracker::Configure(const PiholesOptions& options) { routers_ = options.routers; }

void WarningTracker::Observe(const ApiSnapshot& api, Instant now) {
  messages_ = api.messages;
  limited_ = api.limited;
  if (!messages_.value) return;
  auto before = std::exchange(warnings_, {});
  for (const FtlWarning& message : messages_.value->warnings) {
    const std::pair key(message.kind, message.address);
    if (warnings_.contains(key)) continue;
    Warning& warning = warnings_[key];
    warning = std::move(before[key]);
    const bool is_new = std::exchange(warning.unix_seconds, message.unix_seconds) != message.unix_seconds;
    if (is_new && has_read_) warning.recent.push_back({now, message.limited_seconds});
    while (!warning.recent.empty() && now - warning.recent.front().seen > kClientReportedFor)
      warning.recent.pop_front();
    if (const auto* limited = limited_.Fresh(now))
      for (auto& client : *limited)
        if (client.address == message.address) warning.is_router = client.is_router;
    warning.is_router = warning.is_router || std::ranges::count(routers_, message.address) > 0;
  }
  has_read_ = true;
}

bool WarningTracker::IsRefused(const std::string& address, Instant now) const {
  const auto* limited = limited_.Fresh(now);
  return limited != nullptr &&
         std::ranges::any_of(*limited, [&](auto& client) { return client.address == address && client.refused; });
}

// A warning that keeps recurring stays recent if one poll misses it.
bool WarningTracker::IsRecent(const Warning& warning, Instant now) const {
  return !warning.recent.empty() && now - warning.recent.back().seen <= 5 * messages_.interval / 2;
}

std::vector<std::string> WarningTracker::RefusedRouters(Instant now) const {
  std::vector<std::string> routers;
  for (auto& [key, warning] : warnings_) {
    const auto& [kind, address] = key;
    if (kind != FtlWarning::Kind::kRateLimit || !warning.is_router) continue;
    int limits = 0;
    double refused_seconds = 0;
    for (auto& [seen, limited_seconds] : warning.recent) {
      if (now - seen > kLimitWindow) continue;
      ++limits;
      refused_seconds += limited_seconds;
    }
    const bool recurs = IsRecent(warning, now) && limits >= kMinLimitsInWindow && refused_seconds >= kMinRefusedSeconds;
    if (recurs || IsRefused(address, now)) routers.push_back(address);
  }
  return routers;
}

void WarningTracker::AddTo(Degradation& degradation, Instant now) const {
  if (messages_.Fresh(now) == nullptr) return;
  for (auto& [key, warning] : warnings_) {
    const auto& [kind, address] = key;
    switch (kind) {
      case FtlWarning::Kind::kRateLimit:
        if (IsRecent(warning, now) || (!warning.recent.empty() && IsRefused(address, now)))
          degradation.limited_clients.push_back(address);
        if (warning.is_router && IsRecent(warning, now) && std::ssize(warning.recent) >= kMinLimitsInWindow)
          degradation.queries_refused = true;
        break;
      case FtlWarning::Kind::kIgnoredNetwork:
        degradation.ignored_clients.push_back(address);
        break;
      case FtlWarning::Kind::kTooManyQueries:
        degradation.too_many_queries = IsRecent(warning, now);
        break;
      case FtlWarning::Kind::kLowSpace:
        degradation.low_space = true;
        break;
    }
  }
}
