#include "exporters/sentinelctl/reports/outage_index.h"

namespace sentinelctl {

OutageIndex::OutageIndex(const std::vector<Outage>& outages) {
  for (const Outage& outage : outages) {
    if (IsOfCheck(outage))
      of_checks_.emplace(outage.scope, &outage);
    else
      of_services_.push_back(&outage);
  }
}

std::vector<const Outage*> OutageIndex::WithServices(const std::string& scope_of_check) const {
  std::vector<const Outage*> found = of_services_;
  for (auto [at, end] = of_checks_.equal_range(scope_of_check); at != end; ++at) found.push_back(at->second);
  return found;
}

std::vector<Outage> OutageIndex::Of(const std::string& service, const std::string& scope) const {
  std::vector<Outage> own;
  for (const Outage* outage : WithServices(scope))
    if (outage->service == service && outage->scope == scope) own.push_back(*outage);
  return own;
}

std::vector<const Outage*> OutageIndex::CandidatesFor(const Alert& alert) const {
  return WithServices(ScopeOfItsCheck(alert));
}

}  // namespace sentinelctl
