#pragma once
#include <vector>

#include "common/verdict/condition.h"
#include "exporters/postgres-ha/verdict/diagnosis/diagnosis.h"

// The causes of the tickets that fire on the exporter's judgement. They are judged in every state of the cluster, so
// that an outage neither ends a ticket nor restarts its waiting time.
struct Tickets {
  Causes causes;     // One that is reported for several subjects appears once for each.
  Causes tentative;  // A ticket begins to wait for these, but the status page names them only once they have lasted.
  std::vector<CheckedSubject> checked;
};

Tickets TicketsOf(const ClusterSnapshot& cluster);

// Names the configured Patronis of each site whose members respond, if none of them has ever listed those members.
Causes OfSilentSeeds(const ClusterSnapshot& cluster);
