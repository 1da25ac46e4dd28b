#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "exporters/sentinelctl/reports/document.h"
#include "exporters/sentinelctl/reports/outages.h"

// The availability of each service in a period, with its outages and drills. Times are Unix seconds.

namespace sentinelctl {

struct Period {
  double from = 0;
  double to = 0;
  double budget_end = 0;  // The error budget covers the whole month, even while that lasts.
};

struct ServiceMonth {
  std::string service;
  std::string scope;
  double monitored_seconds = 0;  // How long an exporter knew the state.
  double down_seconds = 0;       // Without the planned downtime.
  double planned_seconds = 0;    // From switchovers.
  bool is_unchecked = false;     // For an application: no exporter has tried its login and statement.
  double unchecked_seconds = 0;  // For any other application: the monitored time in which no exporter tried them.
};

struct DrillResult {
  std::string name;
  double time = 0;
  std::optional<bool> success = {};
  std::optional<double> restore_seconds = {};
  std::optional<double> lost_seconds = {};
};

struct Month {
  Period period;
  std::vector<ServiceMonth> services = {};
  std::vector<Outage> outages = {};  // In order.
  std::vector<DrillResult> drills = {};
  std::optional<double> listed_from = {};  // Set if the totals include earlier outages than the list.
  std::optional<double> known_from = {};   // Set if nothing at all is known of the time before.
  std::string partial = {};                // Why data may be missing, according to Prometheus.
  std::string environment = {};            // Set if Prometheus holds several with services of the same name.
  // How long each alert on repeated outages fired, by its name and subject.
  std::map<std::string, double> repetition_seconds = {};
};

// The result has no services if Prometheus has no data for the period.
absl::StatusOr<Month> ReadMonth(const Prometheus& prometheus, const Period& period);

// Returns how long the outages of a service lasted between two times. They must be in order. Time in which several
// targets of its name were down counts once.
double SecondsOf(const std::vector<Outage>& outages, const ServiceMonth& service, double from, double to);

// `months` has one entry for each environment, and at least one. `target` is an availability such as 0.999.
Document ReportOf(const std::vector<Month>& months, double target);
// A header, and rows for each service, outage and drill.
std::string ToCsv(const std::vector<Month>& months, double target);

}  // namespace sentinelctl
