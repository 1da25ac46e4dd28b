#include "exporters/pihole/verdict/snapshot.h"

#include <algorithm>
#include <utility>

namespace {

// This many switchovers between healthy Pi-holes within the window show a load balancer.
constexpr int kBalancedChanges = 4;
constexpr double kBalancedWindowSeconds = 600;
// A machine that shuts down also has a closed port for a moment.
constexpr double kStoppedAloneSeconds = 20;

}  // namespace

void RouteHolder::Observe(const std::string& pihole, bool holder_failed, const StateOfPihole& state_of, Service& route,
                          const Now& now) {
  const bool confirmed = std::exchange(candidate_, pihole) == pihole;
  if (pihole.empty() || balanced_ || (!confirmed && pihole != route.last_holder())) {
    holder_.Forget();
    return route.Hold("");
  }
  holder_.See(pihole, now.at, HoldsFor(kHolderInterval));
  const std::string former = route.last_holder();
  if (former.empty() || former == pihole) {
    route.Hold(pihole);
    return NoteTracking(state_of, route, now);
  }
  const std::optional<PiholeState> state = state_of(former);
  const bool was_healthy = !holder_failed && (state == PiholeState::kOk || state == PiholeState::kApiDenied);
  route.Failover({now.unix_seconds, former, pihole, was_healthy ? "switchover" : "failover", {}});
  abandoned_ = former;
  balanced_ = kBalancedChanges <= std::ranges::count_if(route.failovers(), [&](const FailoverFact& change) {
                return change.kind == "switchover" && now.unix_seconds - change.unix_seconds < kBalancedWindowSeconds;
              });
  NoteTracking(state_of, route, now);
}

void RouteHolder::NoteTracking(const StateOfPihole& state_of, const Service& route, const Now& now) {
  if (abandoned_ && state_of(*abandoned_) != PiholeState::kStopped) abandoned_.reset();
  if (!abandoned_ || now.unix_seconds - route.failovers().back().unix_seconds < kStoppedAloneSeconds) return;
  if (tracked_.insert(*abandoned_).second) ++saved_revision_;
}

void RouteHolder::Keep(const std::set<std::string>& piholes) {
  std::erase_if(tracked_, [&](auto& name) { return !piholes.contains(name); });
  balanced_ = false;
}

void RouteHolder::Restore(JsonView saved) {
  for (JsonView name : saved.Items()) tracked_.emplace(name.String().value_or(""));
}
