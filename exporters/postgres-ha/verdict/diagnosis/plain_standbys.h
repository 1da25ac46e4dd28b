#pragma once
#include <optional>

#include "exporters/postgres-ha/verdict/diagnosis/snapshot.h"

// What SQL alone shows about the standbys. A cluster without Patroni has no other source.

// Whether the standby responds, and is neither connected to an upstream server nor fed from an archive.
bool IsDisconnected(const ClusterSnapshot& cluster, const MemberSnapshot& member);

// Whether a member other than the leader would be promoted automatically. A standby that lacks nothing but a failover
// manager has the obstacle kNoManager. The result is absent for a member that does not respond, if the leader does not
// report its WAL senders either.
std::optional<Prospect> ProspectBySql(const ClusterSnapshot& cluster, const MemberSnapshot& member);

// How many standbys on the leader's site a manager or an operator could promote. The result is absent if that is
// unknown, and if the site is not meant to have a standby.
std::optional<int> CandidatesBySql(const ClusterSnapshot& cluster);
