#pragma once
#include "exporters/site-probe/verdict/snapshot.h"

// Gives the causes of the sites and paths the level that follows from their role, and fills in `other_faults`.
void AssignLevels(const SitesOptions& options, SitesSnapshot& snapshot);
