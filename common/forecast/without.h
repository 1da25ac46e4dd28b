#pragma once
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/endpoint/machines.h"
#include "common/forecast/checklist.h"
#include "common/metric.h"
#include "common/verdict/service.h"

// Forecasts: the impact of a failure that would happen now. A verdict lists the parts of its service, and fills in a
// checklist for each set of parts that can fail together: one part, all parts on a machine, or all parts at a site.

// A component that can fail by itself.
struct ServicePart {
  std::string name;     // As on the status page: "pg1", "etcd 10.0.0.1:2379". A site that is one part has its own name.
  std::string machine;  // See MachineOf(). Empty if unknown.
  std::string site;     // Empty if unknown. The declared site of its machine counts, too.
  // For the map on /service: "leader", "standby", "Sentinel". Empty if the name says it.
  std::string role = {};
  Tri healthy = {};
  // Whether clients depend on it now. The holder of the service is active without this.
  bool active = false;
  // For the active part: the command that moves its role elsewhere, such as "patronictl switchover orders".
  std::string switchover = {};
};

// The parts that fail in one scenario.
struct FailedSet {
  std::set<std::string> parts;
  bool whole_machine = false;  // A machine or site fails, including components that the exporter does not know.
  bool Has(const std::string& part) const { return parts.count(part) > 0; }
};

// Returns one forecast for each part, machine and site of `service`. `check` fills in the checklist of a scenario.
// Changes that `is_measurement` rejects say nothing about the duration of the next failover.
std::vector<Forecast> ForecastEach(const Service& service, const std::vector<ServicePart>& parts, Instant now,
                                   const std::function<void(const FailedSet& gone, Checklist& list)>& check,
                                   const std::function<bool(const FailoverFact&)>& is_measurement = nullptr);

// Adds ha_without, ha_without_seconds and ha_without_lost_seconds.
void ShowForecasts(const std::vector<Forecast>& forecasts, Samples& out);
