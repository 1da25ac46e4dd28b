#pragma once
#include <string>
#include <vector>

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
void ExportConditions(const PiholesSnapshot& snapshot, Samples& out);
// The label `fingerprint`, which is equal for exporters that watch the same server.
std::string TargetFingerprint(const PiholeSnapshot& pihole);
// Whether a subject of drift is one setting, such as dns.dnssec, and not a whole component.
inline bool IsSetting(std::string_view subject) { return subject.find('.') != std::string_view::npos; }

Report StatusReport(const PiholesSnapshot& snapshot);
// Its first card.
ReportCard HeadlineCard(const PiholesSnapshot& snapshot);
// Why the Pi-hole is unhealthy or its state is unknown. Empty if it is healthy.
std::string WhyOf(const PiholeSnapshot& pihole);
// The outages, for the status page and the log.
std::vector<Story> Events(const PiholesSnapshot& snapshot);

// Connects a board to the functions above.
inline Renderer<Piholes> PiholesRenderer() { return SnapshotRenderer<Piholes>(ExportMetrics, StatusReport, Events); }
