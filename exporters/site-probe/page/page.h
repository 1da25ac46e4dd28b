#pragma once
#include <optional>
#include <vector>

#include "common/metric.h"
#include "common/verdict/report.h"
#include "exporters/site-probe/verdict/snapshot.h"

// Adds all series of the verdict. A series whose value is unknown is absent.
void ExportMetrics(const SitesSnapshot& snapshot, Samples& out);
// Returns the label `check`. It is short enough for the label `scope`, which the rules join from the site and this one.
std::string LabelOfCheck(const std::string& site, const std::string& check);
// Adds the series of one check. This is a part of ExportMetrics().
void ExportCheck(const std::string& site, const CheckSnapshot& check, Samples& out);

// Values for the rows of metric tables. An empty one yields no sample.
inline std::optional<double> IfKnown(Tri value) {
  return value.IsUnknown() ? std::nullopt : std::optional<double>(value.IsYes());
}
inline std::optional<double> IfPositive(double value) { return value > 0 ? std::optional(value) : std::nullopt; }

// Whether a check is down, or has been within a day. Only these have series on their outages, and a strip on the page.
bool WasDownLately(const Service& check, const Now& now);

inline constexpr char kIsolatedLead[] = "No anchor responds: the exporter's own network may be down.";
Report StatusReport(const SitesSnapshot& snapshot);
// Null if the last result is too old to describe the present.
const CheckResult* RecentResult(const CheckSnapshot& check);
// Whether a resolver of clients leads to the site now. Without such resolvers, the name servers decide.
Tri ClientsAreSentTo(const SiteSnapshot& site, const SitesSnapshot& snapshot);
// The card that states whether the public name works now. This is a part of StatusReport().
ReportCard HeadlineCard(const SitesSnapshot& snapshot);
// The outages and failovers, for the status page and the log.
std::vector<Story> Events(const SitesSnapshot& snapshot);
