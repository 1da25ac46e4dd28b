#pragma once
#include <algorithm>

#include "common/forecast/next_failure.h"

// Whether the card on the next failure, as it is served, says what the map and `whatif` read from the forecasts.
inline bool CardAgreesWithForecasts(Report report) {
  NameExceptions(report);
  const auto count = [&](Survival survival) {
    return std::ranges::count(report.forecasts, survival,
                              [](const Forecast& each) { return SurvivalAfter(each.after); });
  };
  const Survival stated = report.next.survival;
  const bool has_exceptions = count(Survival::kNo) + count(Survival::kUnknown) > 0;
  if (stated == Survival::kYes || stated == Survival::kWithExceptions)
    return has_exceptions == (stated == Survival::kWithExceptions);
  return stated == Survival::kNotJudged || count(stated) > 0;
}
