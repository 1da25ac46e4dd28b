#pragma once
#include "exporters/postgres-ha/verdict/members/members.h"

// Updates Member::feed from the WAL senders of all servers that respond, including cascading standbys.
//
// A sender has the member's name only if the member's application_name is that name. So senders and standbys are
// counted for each name, and together for all other names. A sender that no responding standby accounts for leads to
// one that does not respond.
void RecordFeeds(Members& members, Instant now);

// Whether one of the leader's senders leads to the member. Two sites may each have a member of that name. If they
// outnumber the senders, a member that does not respond is not known to have one.
bool StreamsTo(const MemberId& leader, const CommitWaiters& commits, const MemberId& member, const Members& members,
               Instant now);
