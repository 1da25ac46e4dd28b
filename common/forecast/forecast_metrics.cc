// The part of without.h that every exporter links, including one whose service has no failovers.
#include "common/forecast/without.h"

namespace {

const Metric kWithout("ha_without", Type::kGauge,
                      "The forecast for a failure of this part, machine or site now: 1 for works, takes_over "
                      "(automatic failover), by_hand (manual action needed), down, or unknown.",
                      "service", "scope", "by", "gone", "after");
const Metric kWithoutSeconds(
    "ha_without_seconds", Type::kGauge,
    "The expected downtime after that failure, by the current timeouts or the last failover, whichever is longer. "
    "Absent if unknown or if the service would not recover automatically.",
    "service", "scope", "by", "gone");
const Metric kWithoutLost("ha_without_lost_seconds", Type::kGauge,
                          "Upper bound of the writes that this failure would lose, in seconds. Absent if unknown.",
                          "service", "scope", "by", "gone");

}  // namespace

void ShowForecasts(const std::vector<Forecast>& forecasts, Samples& out) {
  for (auto& forecast : forecasts) {
    out.Add(kWithout, {forecast.service, forecast.scope, forecast.by, forecast.gone, AfterName(forecast.after)}, 1);
    if (forecast.seconds)
      out.Add(kWithoutSeconds, {forecast.service, forecast.scope, forecast.by, forecast.gone}, *forecast.seconds);
    if (forecast.lost_seconds)
      out.Add(kWithoutLost, {forecast.service, forecast.scope, forecast.by, forecast.gone}, *forecast.lost_seconds);
  }
}
