#pragma once
#include <vector>

#include "common/verdict/report.h"
#include "exporters/site-probe/verdict/snapshot.h"

// Predicts the impact of losing each site and each of its machines.
std::vector<Forecast> Forecasts(const SitesSnapshot& snapshot);
