#include "exporters/sentinelctl/live/whatif.h"

#include <algorithm>

namespace sentinelctl {
namespace {

Result ExitStatusOf(Tri is_safe) {
  if (is_safe.IsUnknown()) return Result::kUnknown;
  return is_safe.IsYes() ? Result::kYes : Result::kNo;
}

}  // namespace

void RequireNoActiveRole(ReportedForecast& forecast) {
  if (forecast.harms_no_user) return;
  // Prometheus does not name the active part, but a failover implies one.
  if (forecast.active_part.empty() && forecast.after != After::kTakesOver) return;
  const std::string evidence =
      (forecast.active_part.empty() ? forecast.gone : forecast.active_part) + " has the active role.";
  const std::string remedy = forecast.switchover.empty() ? "Switch over first, once the service is ready for it."
                                                         : std::string(kBeforeCommand) + forecast.switchover;
  // If no successor is known to be ready, its reason matters more, and a switchover could end in an outage.
  const bool successor_is_ready = forecast.after <= After::kTakesOver;
  forecast.preconditions.push_back({kNoActiveRole, false, evidence, std::nullopt, successor_is_ready ? remedy : ""});
  if (!successor_is_ready) return;
  forecast.why = evidence;
  forecast.remedy = remedy;
}

Result ResultOf(const ReportedForecast& forecast) { return ExitStatusOf(IsSafe(forecast)); }

Result ResultOf(const Selection& selection) { return ExitStatusOf(IsSafe(selection)); }

bool AwaitsPoll(const Forecast& forecast, Duration since_question) {
  // This covers the longest default interval at which a server is checked, 15 s, and a poll that then times out.
  constexpr double kMaxAgeSeconds = 30;
  return std::any_of(forecast.preconditions.begin(), forecast.preconditions.end(), [&](auto& entry) {
    return entry.age_seconds > Seconds(since_question) && entry.age_seconds < kMaxAgeSeconds;
  });
}

}  // namespace sentinelctl
