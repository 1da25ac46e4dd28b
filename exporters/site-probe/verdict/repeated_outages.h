#pragma once
#include "exporters/site-probe/verdict/snapshot.h"

// Finds the sites, resolvers, checks and tunnels whose outages keep recurring. One incident is reported once, by the
// outermost of them that it affects.
void FindRepeatedOutages(const SitesOptions& options, SitesSnapshot& snapshot);
