// Names the causes of open outages, which the history keeps after their end.
#include <algorithm>

#include "exporters/pihole/verdict/verdict.h"

const PiholeCause* Piholes::CauseOfOutage(const Watched& watched, Instant now) const {
  if (!watched.state || ResolvesAndBlocks(*watched.state)) return nullptr;
  if (!watched.route) return watched.diagnosis.cause;
  const Tri resolves = watched.Resolves(now);
  if (resolves.IsYes() && IsSwitchedOff(watched, now)) return &kBlockingDisabled;
  const bool any_resolves =
      std::ranges::any_of(piholes_, [&](auto& each) { return each.second.Resolves(now).IsYes(); });
  const std::vector<Diagnosis> diagnoses =
      DiagnoseRoute({watched.diagnosis}, watched.state, resolves, {.a_pihole_resolves = any_resolves});
  return diagnoses.empty() ? nullptr : diagnoses.at(0).cause;
}

// While an address still resolves names, clients only lack its blocking.
const Cause* Piholes::CauseOfCommonOutage(Instant now) const {
  bool all_fail = true;
  for (const auto& [name, watched] : routes_.empty() ? piholes_ : routes_) {
    const Result resolving = ResolvingOf(watched, now);
    if (resolving == Result::kOk) return CauseOfOutage(watched, now);
    all_fail = all_fail && resolving == Result::kFail;
  }
  return all_fail ? &kNoDns : nullptr;
}

void Piholes::ExplainOutages(Watched& watched, const Now& now) {
  const auto explain = [&](Service& service, const Cause* cause) {
    if (cause != nullptr) service.Explain(now.unix_seconds, std::string(cause->is), cause);
  };
  if (watched.service.open_outage()) explain(watched.service, CauseOfOutage(watched, now.at));
  if (all_.open_outage()) explain(all_, CauseOfCommonOutage(now.at));
}
