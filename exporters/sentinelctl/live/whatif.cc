#include "exporters/sentinelctl/live/whatif.h"

#include <algorithm>

namespace sentinelctl {
namespace {

Result ExitStatusOf(Tri is_safe) {
  if (is_safe.IsUnknown()) return Result::kUnknown;
  return is_safe.IsYes() ? Result::kYes : Result::kNo;
}

}  // namespace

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
