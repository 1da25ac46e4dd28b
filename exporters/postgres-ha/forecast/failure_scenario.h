#pragma once
#include <string>
#include <vector>

#include "common/forecast/without.h"
#include "exporters/postgres-ha/verdict/diagnosis/snapshot.h"

using MemberList = std::vector<const MemberSnapshot*>;

// The failure of some parts of a data set, for which a forecast is made.
struct Scenario {
  const ClusterSnapshot& cluster;
  const std::vector<ServicePart>& parts;
  const FailedSet& failed;
  const SiteSnapshot& site = cluster.leading_site();
  const PatroniConfig* config = site.reported.settings();  // Null if unknown.

  bool Survives(const MemberSnapshot& member) const { return !failed.Has(member.label) && member.IsDistinct(); }
  bool HasPatroni() const;
  bool LosesHaproxy(const std::string& name) const;
  // Whether the scenario switches off the machine of this host.
  bool LosesMachine(const std::string& host) const;
  // Whether a part of the data set is known to run on the machine of this host.
  bool KnowsMachine(const std::string& host) const;
};

// The members, store servers and HAProxies of a data set, with their machines and sites.
std::vector<ServicePart> PartsOf(const ClusterSnapshot& cluster);

// Adds the precondition that the failover manager's store keeps its majority.
// `on_loss` describes the consequence if it does not.
struct StoreLoss {
  std::string consequence;
  After after = After::kDown;
};
void CheckStore(const Scenario& scenario, const StoreLoss& on_loss, Checklist& list);
Tri StoreKeepsMajority(const Scenario& scenario);

// How long the store may be without a leader. It is zero unless one of its servers fails.
double StoreElectionSeconds(const Scenario& scenario);

// Adds the preconditions that the configured routes survive, and that the write route leads to whichever of `leaders`
// leads afterwards. Returns how long clients have to wait for the route to follow.
double CheckRoutes(const Scenario& scenario, const MemberList& leaders, Checklist& list);

// How long after the leader's failure HAProxy may still send clients to it. It is zero if that is unknown.
double MarkDownSeconds(const Scenario& scenario, const MemberSnapshot& successor, Checklist& list);

// Adds the preconditions that clients would get through to each candidate. `site` is the one whose routes they use.
void CheckWaysToCandidates(const Scenario& scenario, const SiteOptions& site, const MemberList& candidates,
                           Checklist& list);
// Adds the precondition that a server remains for the read route, whichever of `leaders` leads afterwards.
void CheckReaders(const Scenario& scenario, const SiteOptions& site, const RouteOptions& route,
                  const MemberList& leaders, Checklist& list);
