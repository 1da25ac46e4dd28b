#include "exporters/redis-sentinel/verdict/failover/change_figures.h"

#include "exporters/redis-sentinel/verdict/failover/failover_phases.h"

namespace {

// Each single figure: its name in the file, its place.
const std::pair<const char*, std::optional<double> ChangeFigures::*> kFigures[] = {
    {"lost_writes", &ChangeFigures::lost_writes},
    {"lost_low_writes", &ChangeFigures::lost_low_writes},
    {"lost_high_writes", &ChangeFigures::lost_high_writes},
    {"unreachable_low_seconds", &ChangeFigures::unreachable_low_seconds},
    {"unreachable_high_seconds", &ChangeFigures::unreachable_high_seconds},
};

std::optional<double> Sensible(JsonView json) {
  constexpr double kMost = 1e18;
  auto number = json.Number();
  return number && *number >= 0 && *number <= kMost ? number : std::nullopt;
}

}  // namespace

JsonValue ToJson(const ChangeFigures& figures) {
  JsonObject json;
  for (auto& [key, field] : kFigures) json.emplace_back(key, figures.*field);
  json.emplace_back("phase_seconds", JsonObject(figures.phase_seconds.begin(), figures.phase_seconds.end()));
  return json;
}

ChangeFigures ReadChange(JsonView json) {
  ChangeFigures figures;
  for (auto& [key, field] : kFigures) figures.*field = Sensible(json[key]);
  for (auto phase : kFailoverPhases)
    if (auto seconds = Sensible(json["phase_seconds"][phase]))
      figures.phase_seconds[std::string(phase)] = *seconds;
  return figures;
}
