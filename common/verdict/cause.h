#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "common/metric.h"
#include "common/verdict/report.h"
#include "common/verdict/tri.h"

// A cause explains why a service is down or degraded. The status page, the log, the series ha_cause_info and the alerts
// that quote it all use the same text. Each exporter lists its causes in causes.cc.

// How much harm a fault does. The status page, sentinelctl, the dashboards and the alerts all follow it.
enum class FaultLevel {
  kNote,    // It is advice, or normal for such a system. There is no alert.
  kDefect,  // An operator should act on the next working day: P2.
  kDanger,  // Data is lost or unprotected, redundancy is gone, or monitoring is blind: P1.
  kOutage,  // The application is not served: P0 or P1.
};

// A fault whose level depends on the situation has an entry for each level. Such entries may share their name.
struct Cause {
  std::string_view name;     // The label `cause`, such as "disk_full".
  std::string_view is;       // Follows the name of the affected server: "pg1: the disk is full".
  std::string_view do_now;   // Advice as a full sentence. Empty if only the runbook can give it.
  std::string_view runbook;  // The name of an alert.
  FaultLevel level;
  // The alert that fires if the fault lasts. A defect without one of its own names its exporter's *NeedsAttention.
  std::string_view alert = level == FaultLevel::kNote ? std::string_view() : runbook;
};

struct Found {
  const Cause* cause;
  std::string who = {};  // The stable name of a member, node or location. Empty for the service itself.
};

// Returns kNote if nothing was found.
FaultLevel WorstLevel(const std::vector<Found>& found);

// The grade is good only if the service is proven to be up, and has no fault above a note.
Grade GradeOf(Tri works, FaultLevel worst);

// Builds the card that states whether `what` ("PostgreSQL cluster orders") is up. Causes of the same level keep their
// order. If the service is down without a known cause, the card says so and refers to the runbook. It never advises
// touching a server on a guess.
ReportCard CardOf(const std::string& what, Tri works, std::string lead, std::vector<Found> causes,
                  std::string_view runbook);

// Adds ha_cause_info and ha_cause_level_info for each cause.
void ShowCauses(std::string_view service, std::string_view scope, const std::vector<Found>& found, Samples& out);
