#pragma once
#include <optional>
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

// A cause is a constant at namespace scope. Defining one adds it to the program's catalogue, which --list-causes
// prints. It cannot be copied, so a level that depends on the situation is always set with Found::judged_as.
struct Cause {
  // The arguments are the members below, in their order. By default the alert is that of the runbook, and a note has
  // none.
  Cause(std::string_view label, std::string_view text, std::string_view advice, std::string_view runbook_name,
        FaultLevel fault_level);
  Cause(std::string_view label, std::string_view text, std::string_view advice, std::string_view runbook_name,
        FaultLevel fault_level, std::string_view alert_name);
  Cause(const Cause&) = delete;
  Cause& operator=(const Cause&) = delete;

  std::string_view name;     // The label `cause`, such as "disk_full". Several causes may share it.
  std::string_view is;       // Follows the name of the affected server: "pg1: the disk is full".
  std::string_view do_now;   // Advice as a full sentence. Empty if only the runbook can give it.
  std::string_view runbook;  // The name of an alert.
  FaultLevel level;
  // The alert that fires if the fault lasts. A defect without one of its own names its exporter's *NeedsAttention,
  // which also fires for any other cause above a note that no alert reports.
  std::string_view alert;
};

// The subject and the value of a ticket that fires on the exporter's judgement. See condition.h.
struct TicketCondition {
  TargetLabels labels;
  double value = 1;  // What the ticket's summary quotes. It is never negative.
};

// A cause that applies now.
struct Found {
  const Cause* cause;
  std::string who = {};  // The stable name of a member, node or location. Empty for the service itself.
  // The fault whose level and alert apply instead. A stopped server is a missing standby, or the reason for an outage.
  const Cause* judged_as = nullptr;
  std::string wording = {};  // Replaces the cause's text where more is known. It becomes a label, so it must be stable.
  std::string detail = {};   // Follows the text on the status page only, so it may have figures or quote a server.
  std::optional<TicketCondition> condition = {};  // For the alert of `fault()`, if that reads the exporter's judgement.

  const Cause& fault() const { return judged_as != nullptr ? *judged_as : *cause; }
  std::string_view is() const { return wording.empty() ? cause->is : wording; }
  std::string WithDetail() const;  // "its replay lags (4 min)"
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

// Returns all causes of the program as a JSON array, sorted by name.
std::string ListCauses();
