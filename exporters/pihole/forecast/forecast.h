#pragma once
#include <vector>

#include "common/forecast/checklist.h"
#include "common/forecast/differences.h"
#include "common/verdict/report.h"
#include "exporters/pihole/verdict/snapshot.h"

inline constexpr char kListRoutes[] =
    "List each Pi-hole once, and a shared address under the key routes (SENTINEL_ROUTES).";

// Checks whether each of the successors is like `lost`, and states what is not compared.
void CheckReplacements(const PiholeSnapshot& lost, const std::vector<const PiholeSnapshot*>& successors,
                       const PiholesSnapshot& snapshot, Checklist& list);
// Compares each Pi-hole with the reference. Of the opposite direction it has only the breaking differences.
std::vector<ServerComparison> ComparisonsWithReference(const PiholesSnapshot& snapshot);

// Predicts the impact of losing each Pi-hole, each upstream in the local network, and their machines.
std::vector<Forecast> Forecasts(const PiholesSnapshot& snapshot);
