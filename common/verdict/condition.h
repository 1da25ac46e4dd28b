#pragma once
#include <string_view>
#include <vector>

#include "common/metric.h"
#include "common/verdict/cause.h"

// Many tickets fire on the exporter's judgement: their rules only merge exporters, wait and hold back. The condition is
// part of a cause (Found::condition), so the status page and the ticket cannot disagree.

// A subject that the exporter has the evidence to judge. Unless it has the ticket's condition, the exporter reports it
// as healthy, which vetoes the ticket of a second exporter.
struct CheckedSubject {
  std::string_view alert;
  TargetLabels labels;
};

// The value of such a veto. That of a condition is never negative.
inline constexpr double kVeto = -1;

// Adds one series of `metric` for each ticket and subject. Its label `condition` gets the name of the ticket, and its
// other labels come from the subject, or else from `shared`. Of several conditions on a subject, the highest counts.
void ShowConditions(const MetricBase& metric, const TargetLabels& shared, const std::vector<Found>& found,
                    const std::vector<CheckedSubject>& checked, Samples& out);
