// The part of differences.h that only an exporter with this metric links.
#include "common/forecast/differences.h"

namespace {

const Metric kDifference("ha_difference_info", Type::kInfo,
                         "A setting or limit in which a possible successor differs from the active server. The effect "
                         "on a failover is breaking, unknown or accepted. Harmless differences have no series.",
                         "service", "scope", "successor", "setting", "effect", "active_value", "successor_value");

}  // namespace

void ShowDifferences(std::string_view service, std::string_view scope, const std::vector<ServerComparison>& comparisons,
                     Samples& out) {
  for (const ServerComparison& comparison : comparisons)
    for (std::size_t i = 0; i < comparison.differences.size() && i < kShownDifferences; ++i) {
      const Difference& difference = comparison.differences.at(i);
      out.Add(kDifference,
              {service, scope, comparison.successor, difference.name, EffectName(difference.effect),
               difference.active_value, difference.successor_value},
              1);
    }
}
