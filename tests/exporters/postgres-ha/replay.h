#pragma once
#include <string>
#include <vector>

#include "exporters/postgres-ha/groups.h"
#include "exporters/postgres-ha/page/page.h"
#include "exporters/postgres-ha/page/show_parts.h"
#include "tests/support/times.h"

// Recorded or invented evidence for the verdict, at times of the test's choosing.

// A data set of the static members pg1 and pg2 on-premise and pgc1 in the cloud.
DataSetOptions TwoSites();
DataSetOptions OneSite();  // Without the cloud.
inline const MemberId kOnPremise = {"on-premise", ""};

Evidence EvidenceOf(const std::string& eye, const MemberId& member, double begin, double took,
                    decltype(Evidence::seen) seen);

// A look at `member` (pgc... is of the cloud) that began at `begin` and took `took` seconds.
Evidence SqlEvidence(const std::string& member, double begin, double took, SqlLook look);
SqlLook Primary(long long position, int timeline = 1, double start = 1);
SqlLook Standby(long long position, int timeline = 1, double start = 1);
SqlLook Failed(Answer answer, bool goodbye = false);

// Patroni's list of these members.
PatroniLook PatroniList(std::vector<PatroniMember> members);
// An event of the leader lock on-premise.
Evidence LockEvidence(double at, double took, DcsLook::What what, const std::string& name);

// These pass evidence to the verdict at the moment when its poll ends.
void Deliver(DataSet& set, Evidence evidence);
void DeliverSql(DataSet& set, const std::string& member, double begin, double took, SqlLook look);

Samples MetricsOf(const DataSet& set, double at);
std::string PageOf(const DataSet& set, double at = 0);

// A recorded timeline (fixtures/timelines/NAME.csv.gz), in the order of ends.
std::vector<Evidence> Timeline(const std::string& name);

// The end of a look in seconds since the origin.
double EndOf(const Evidence& evidence);

inline Report Describe(const DataSet& set, const Now& now) { return Describe(set.Snapshot(now)); }
inline std::optional<double> LagSeconds(const DataSet& set, const MemberId& id, const Now& now) {
  return LagOf(id, set.members().all(), set.history(), now.at).replay_seconds;
}
