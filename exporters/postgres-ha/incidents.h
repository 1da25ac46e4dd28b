#pragma once
#include "common/verdict/incidents.h"

// What can happen to a data set without a change of leader. The story of split_brain names
// who gave way, that of two_leaders both, and the others who leads afterwards.
inline const std::vector<IncidentKind> kPostgresIncidents = {
    {"in_place_recovery", " crashed and recovered"},
    {"restart", " was restarted"},
    {"demotion", " was demoted and promoted again"},
    {"timeline_regression", " was promoted with an older timeline than the last leader had",
     "PostgresDataLost", true},
    {"split_brain", " no longer accepts writes: the split brain is over", "PostgresSplitBrain", true},
    {"older_data", " came back with older data than it had", "PostgresDataLost", true},
    // Nothing is counted before one of them gives way.
    {"two_leaders", " both accept writes: SPLIT BRAIN", "PostgresSplitBrain", false, false},
};
