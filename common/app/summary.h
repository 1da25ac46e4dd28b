#pragma once
#include <string>
#include <vector>

#include "common/verdict/report.h"

// Returns what the exporter has understood of the declared machines, one sentence to a line, for --check-config. The
// servers of each machine come from `reports`.
std::vector<std::string> MachineSummary(const std::vector<Report>& reports);
