#pragma once
#include "exporters/postgres-ha/verdict/members.h"

// Updates Member::feed from the WAL senders of all servers that respond, including cascading standbys.
//
// A sender has the member's name only if the member's application_name is that name. So senders and standbys are
// counted for each name, and together for all other names. A sender that no responding standby accounts for leads to
// one that does not respond.
void RecordFeeds(Members& members, Instant now);
