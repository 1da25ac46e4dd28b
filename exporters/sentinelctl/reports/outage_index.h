#pragma once
#include <map>
#include <string>
#include <vector>

#include "exporters/sentinelctl/reports/alerts.h"
#include "exporters/sentinelctl/reports/outages.h"

namespace sentinelctl {

// Finds the outages of one check without visiting those of all others, of which there may be thousands. It points into
// the list from which it was made.
class OutageIndex {
 public:
  explicit OutageIndex(const std::vector<Outage>& outages);

  // Returns the outages of one service or check.
  std::vector<Outage> Of(const std::string& service, const std::string& scope) const;
  // Returns the outages of the alert's check, and all that are of no check.
  std::vector<const Outage*> CandidatesFor(const Alert& alert) const;

 private:
  std::vector<const Outage*> WithServices(const std::string& scope_of_check) const;

  std::vector<const Outage*> of_services_;
  std::multimap<std::string, const Outage*> of_checks_;  // By scope.
};

}  // namespace sentinelctl
