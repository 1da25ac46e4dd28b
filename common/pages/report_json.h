#pragma once
#include <string>
#include <vector>

#include "common/pages/report_page.h"
#include "common/text/json_writer.h"
#include "common/topology/peer_reports.h"

// Renders the status page as JSON, for sentinelctl and for the /service page of other exporters.
//   {"program": "pihole-exporter", "version": ..., "id": of its process, "host": its machine, "time": Unix seconds,
//    "reports": [{"name", "now": {"grade", "title", "lead", "rows": [[what, text]], "runbook",
//                                 "row_facts": for each row, [{"kind": fault, advice or other, "subject"}]},
//                 "next": likewise, and "survival": see SurvivalName(),
//                 "plugs": [{"service", "scope", "by", "gone", "after", "why", "seconds", "measured", "lost_seconds",
//                            "within_objectives", "remedy", "machine", "site", "role", "healthy", "active_part",
//                            "switchover", "assumptions": [text], "general_assumptions": [text],
//                            "successors": [{"name", "took_over"}],
//                            "preconditions": [{"name", "state", "evidence", "age_seconds", "remedy"}]}]}],
//    "machines": {"pg1": ["10.0.0.1"]}, "declared_machines": [{"name", "site", "addresses"}],
//    "unmatched": [{"kind", "name", "text"}],
//    "peer_forecasts": [{"url", "service", "scope", "by", "gone", "site"}], "silent_peers": [URL], "peers": [URL]}
// Unknown values are absent. common/topology/peer_reports.h reads it.
std::string ReportJson(const std::vector<Report>& reports, const ExporterState& exporter, const Now& now,
                       const std::vector<PeerState>& peers = {});

// For "/report?brief". The checklists are most of the document, and the page of a peer does not show them.
void DropPreconditions(std::vector<Report>& reports);

// The parts of that document that sentinelctl also prints.
JsonObject CardJson(const ReportCard& card);
JsonObject CardJson(const SurvivalCard& card);
JsonObject ForecastJson(const Forecast& forecast);
// Adds the key "restore_ranges" if the report has any.
void AddRestoreRanges(const Report& report, JsonObject& json);

// The addresses of the machines that forecasts name, as far as they are declared or resolve without delay.
Machines MachinesOf(const std::vector<Report>& reports);
// A random ID of this process. An exporter that finds it in a response has polled itself.
const std::string& ProcessId();
