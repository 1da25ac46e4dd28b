#pragma once
#include <array>
#include <map>
#include <string>
#include <vector>

#include "exporters/sentinelctl/reports/outages.h"

// Exporters may use one name for different checks, resolvers or Pi-holes. As in the alert rules, one exporter overrules
// another only about a target with the same fingerprint.

namespace sentinelctl {

inline bool IsTargetInfo(const Series& series) { return series.Label("__name__").ends_with("_target_info"); }

// The fingerprints that site_target_info and pihole_target_info give in a query's result.
class Fingerprints {
 public:
  explicit Fingerprints(const std::vector<Series>& all);

  // Returns that of the service which an ha_* series describes, or "" if its name alone identifies it.
  std::string Of(const Series& series) const;

 private:
  std::map<std::array<std::string, 3>, std::string> by_exporter_and_scope_;
};

// Whether two reports on one name concern the same target. The fingerprint of a local one changes with each restart.
inline bool IsSameTarget(const Outage& a, const Outage& b) {
  return a.fingerprint == b.fingerprint || a.target == b.target;
}

// Drops the reports on each target for which `all` has an ha_service_up of 1.
void DropOverruled(const std::vector<Series>& all, std::vector<Outage>& reports);

// Restricts a query to the exporters that have watched the target of an outage within the last `seconds`.
std::string OfSameTarget(const std::string& query, const Outage& outage, double seconds);

}  // namespace sentinelctl
