#pragma once
#include <string>
#include <vector>

#include "common/forecast/differences.h"
#include "common/metric.h"
#include "common/verdict/report.h"
#include "exporters/pihole/verdict/verdict.h"

// Adds all series of the verdict. A series whose value is unknown is absent.
void ExportMetrics(const PiholesSnapshot& snapshot, Samples& out);
// The parts of ExportMetrics().
void ExportDns(const std::string& pihole, const DnsFacts& dns, const Now& now, Samples& out);
void ExportApi(const std::string& pihole, const ApiFacts& api, const Now& now, Samples& out);
void ExportCache(const std::string& pihole, const CacheFacts& cache, const Now& now, Samples& out);
void ExportDrift(const std::string& pihole, const DriftFacts& drift, const std::string& reference, const Now& now,
                 Samples& out);

Report StatusReport(const PiholesSnapshot& snapshot);
// The outages, for the status page and the log.
std::vector<Story> Events(const PiholesSnapshot& snapshot);

inline constexpr char kListRoutes[] = "List each Pi-hole once, and a shared address under the key routes.";

// Checks whether each of the successors is like `lost`, and states what is not compared.
void CheckReplacements(const PiholeSnapshot& lost, const std::vector<const PiholeSnapshot*>& successors,
                       const PiholesSnapshot& snapshot, Checklist& list);
// Compares each Pi-hole with the reference. Of the opposite direction it has only the breaking differences.
std::vector<ServerComparison> ComparisonsWithReference(const PiholesSnapshot& snapshot);

// Predicts the impact of losing each Pi-hole, each upstream in the local network, and their machines.
std::vector<Forecast> Forecasts(const PiholesSnapshot& snapshot);

// Connects a board to the functions above.
inline Renderer<Piholes> PiholesRenderer() { return SnapshotRenderer<Piholes>(ExportMetrics, StatusReport, Events); }
