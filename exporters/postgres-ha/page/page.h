#pragma once
#include <string>
#include <vector>

#include "common/metric.h"
#include "common/verdict/report.h"
#include "exporters/postgres-ha/verdict/diagnosis/diagnosis.h"

// Renders the snapshot of a data set.

void ShowMetrics(const ClusterSnapshot& cluster, Samples& out);

// The data set's section of the status page.
Report Describe(const ClusterSnapshot& cluster);

// The outages, failovers and incidents, for the status page and the log.
std::vector<Story> EventsOf(const ClusterSnapshot& cluster);

// The machines on which no member responds at all.
std::vector<std::string> FailedMachinesOf(const ClusterSnapshot& cluster);

// Merges the entries that have the same cause and detail: "pg1 and pg2".
std::vector<Found> Explain(const std::vector<Diagnosis>& causes, const Now& now);
// "pg1: its disk is full; pg2: does not respond in time"
std::string InWords(const std::vector<Found>& causes);
// "up to 5 s of writes would be lost"
std::string InWords(const ExpectedLoss& loss, const Now& now);
