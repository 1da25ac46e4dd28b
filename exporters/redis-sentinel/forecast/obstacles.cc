// Turns what is known to spoil the next failover into causes. What merely could not be checked yields none.
#include <algorithm>

#include "exporters/redis-sentinel/forecast/failure_scenario.h"
#include "exporters/redis-sentinel/forecast/forecast.h"

namespace {

const Cause* CauseOfDifferences(const std::vector<Difference>& differences) {
  auto is_lacking = [](const Difference& difference) {
    return difference.effect == DifferenceEffect::kUnknown &&
           (difference.name.starts_with("user ") || difference.name.starts_with("command "));
  };
  if (std::ranges::count(differences, DifferenceEffect::kBreaking, &Difference::effect) > 0) return &kSuccessorDiffers;
  return std::ranges::any_of(differences, is_lacking) ? &kSuccessorLacksUser : nullptr;
}

void AddObstaclesOnReplicas(const SetSnapshot& set, std::vector<Found>& obstacles) {
  const Scenario scenario{set, {}};
  const auto other_replicas = std::ssize(MemberNodes(set)) - 2;
  for (const ServerComparison& comparison : ComparisonsOf(set)) {
    const std::string& name = comparison.successor;
    const NodeSettings settings = scenario.SettingsOf(name);
    if (const Cause* cause = CauseOfDifferences(comparison.differences)) obstacles.push_back({cause, name});
    if (settings.rights.state == SentinelRights::kDenied) obstacles.push_back({&kSentinelsLackRight, name});
    if (scenario.RequiredReplicas(name).value_or(1) > other_replicas)
      obstacles.push_back({&kSuccessorLacksReplicas, name});
    // Without the users, the comparison rests on requirepass, which may be outdated.
    const NodeSettings of_master = scenario.SettingsOf(comparison.active);
    if (of_master.users && HasWrongMasterPassword(settings, of_master))
      obstacles.push_back({&kWrongMasterPassword, name});
  }
}

}  // namespace

std::optional<double> ExcessiveDownAfterSeconds(const SetSnapshot& set) {
  double seconds = 0;
  for (auto* view : set.views) seconds = std::max(seconds, Seconds(view->reported.master.down_after));
  if (set.views.empty() || seconds + kElectionSeconds <= set.service.options().rto_objective_seconds) return {};
  return seconds;
}

std::vector<Found> CausesWithObstacles(const SetSnapshot& set) {
  std::vector<Found> causes = CausesOf(set);
  if (set.headline.up != true || !set.quorum || set.quorum->obstacle != nullptr) return causes;
  for (auto& name : set.quorum->renamed) causes.push_back({&kPromotionRenamed, name});
  AddObstaclesOnReplicas(set, causes);
  for (auto* view : set.views) {
    if (view->peer_rights.state == SentinelRights::kDenied) causes.push_back({&kSentinelsLackRight, view->sentinel});
    if (view->simulates_failure || view->reported.master.failover_timeout < kShortestFailoverTimeout)
      causes.push_back({&kSentinelWouldAbort, view->sentinel});
  }
  if (ExcessiveDownAfterSeconds(set)) causes.push_back({&kDownAfterTooLong, set.nodes.announced});
  return causes;
}
