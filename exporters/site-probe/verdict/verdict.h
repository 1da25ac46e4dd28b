#pragma once
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "common/json.h"
#include "common/text/json_writer.h"
#include "common/verdict/board.h"
#include "common/verdict/failure_window.h"
#include "common/verdict/service_verdict.h"
#include "exporters/site-probe/verdict/failure_streak.h"
#include "exporters/site-probe/verdict/named_list.h"
#include "exporters/site-probe/verdict/own_host.h"
#include "exporters/site-probe/verdict/resolved_names.h"
#include "exporters/site-probe/verdict/routing.h"
#include "exporters/site-probe/verdict/site_tracker.h"
#include "exporters/site-probe/verdict/snapshot.h"

// Whether clients are served, for each resolver that they use and for all of them together.
//
// The service for all clients fails while any resolver sends its clients to a place that does not serve them. A
// resolver that times out or returns an error counts only while no other one serves its clients, because they fall back
// to another resolver. A resolver that rejects the exporter proves nothing.
class ClientAvailability {
 public:
  explicit ClientAvailability(const SitesOptions& options);
  void Configure(const SitesOptions& options);

  // Takes a look that includes a request, and what it proves. `why` has a cause if the request did not pass. Returns
  // the outage of all clients that this look ended, if any.
  std::optional<Outage> Observe(const PathLook& look, const Attempt& attempt, const Found& why, bool network_worked,
                                const Now& now);

  // Whether an authoritative name server gives its share of all resolvers a response that does not serve their clients.
  void SetMisled(bool misled) { misled_ = misled; }

  bool IsUp(const std::string& resolver) const;
  const Service& all() const { return all_; }
  Service& all() { return all_; }
  std::vector<const Service*> PathServices() const;
  std::vector<PathSnapshot> Snapshot(const Now& now) const;

 private:
  enum class PathOutcome { kServed, kNotServed, kDnsError, kDnsTimeout, kUnknown };
  struct LastAttempt {
    PathOutcome outcome;
    Instant begin;
  };
  struct Path {
    Service service;
    FailureStreak streak = {};
    Found why = {nullptr};
    std::optional<LastAttempt> last = {};
    FailureWindow failure_window = {};
  };
  static PathOutcome ClassifyPath(const DnsResult& dns, Result result);
  // The attempt for all clients that follows from the newest attempt on one path, if any.
  std::optional<Attempt> Combine(PathOutcome newest, const Attempt& attempt);

  NamedList<Path> paths_;
  Service all_;
  FailureWindow all_failure_window_;
  Duration timeout_{};
  bool misled_ = false;
  std::optional<Instant> last_failure_end_;
};

// Follows clients from one site to another: which site is active, and how the last change of the record went.
class FailoverHistory {
 public:
  void KeepResolvers(const std::vector<ResolverOptions>& resolvers);

  // Starts a new timeline.
  void ObserveRecordChange(const RecordChange& change, Instant at, const SiteList& sites, const Routing& routing,
                           const Now& now);
  // Records where a resolver of clients has just sent them.
  void ObserveDestination(const std::string& resolver, const std::string& destination, double unix_seconds);
  // Records that an outage of all clients has ended.
  void ObserveRecovery(const Outage& outage, const Now& now);
  // Records whether the site that the record has left is up again.
  void ObserveFormerSite(const SiteList& sites);
  // Makes the site to which most resolvers lead the holder of `all_clients`. A tie changes nothing.
  void UpdateActiveSite(const SiteList& sites, const Routing& routing, Service& all_clients, const Now& now);

  const std::optional<FailoverPhases>& last() const { return last_; }
  double failbacks() const { return failbacks_; }

  int saved_revision() const { return saved_revision_; }
  JsonValue Save() const;
  void Restore(JsonView saved);

 private:
  std::optional<FailoverPhases> last_;
  double failbacks_ = 0;
  int saved_revision_ = 0;
};

// The verdict on the sites behind one public name. It measures three kinds of service:
//
//   service    scope       up means
//   site       a site      The site serves the public name at its own address.
//   site_path  a resolver  The clients of this resolver are served, wherever it sends them.
//   site       all         All clients are served. The holder is the site to which most resolvers lead.
//
// This class only passes each observation through its parts:
//
//   1. What does it prove?  ClockComparison, Anchors, Reachability
//   2. What is up?          SiteTracker, ClientAvailability, WireguardTracker
//   3. Where do clients go? Routing, NameServers, FailoverHistory, ProviderWatch
//
// The result is a SitesSnapshot, from which page/ renders all output.
class Sites final : public ServiceVerdict {
 public:
  using Evidence = SiteEvidence;
  explicit Sites(SitesOptions options);
  // Applies a reloaded configuration and keeps what is known.
  void Configure(SitesOptions options);
  const SitesOptions& options() const { return options_; }
  const ResolvedNames& resolved_names() const { return resolved_names_; }

  void Step(SiteEvidence evidence, const Now& now);
  SitesSnapshot Snapshot(const Now& now) const;
  // The state of one check. It has no result if there is no such check.
  CheckSnapshot SnapshotOfCheck(const std::string& site, const std::string& name, Instant now) const;
  // Absent unless the check was failing at its last poll, which may have been before a restart.
  std::optional<OpenFailure> OpenFailureOf(const std::string& site, const std::string& name) const;
  bool IsSplit(Instant now) const { return routing_.IsSplit(sites_, now); }

  // Each eye speeds up after its own failures and never wakes the others.
  Pace pace() const { return Pace::kCalm; }
  int looks_revision() const { return 0; }
  int targets_revision() const { return targets_revision_; }

 private:
  void EvaluatePending(const Now& now);
  void Evaluate(const Look& times, const CheckLook& look, bool network_worked, const Now& now);
  void Evaluate(const Look& times, const PathLook& look, bool network_worked, const Now& now);
  void ObserveTunnels(const WireguardLook& look, const Now& now);
  // Has the state file written once `pause` has passed since the last such write, if something has changed.
  void SaveAfter(Duration pause, bool has_changed, Instant now);
  // Null if there is no such check.
  const CheckTracker* FindCheck(const std::string& site, const std::string& name) const;
  // Those of the sites, and then those of no site.
  std::vector<const CheckTracker*> AllChecks() const;
  // Whether an authoritative name server has changed from a site to one of these addresses, which belong to none.
  bool RecordMovedTo(const std::vector<std::string>& addresses, Instant now) const;
  // Whether DNS sends users to the site. Unknown while it leads to no site.
  Tri HasUsers(const std::string& site, Instant now) const;
  // Fails a public check whose response lacks a need, unless the site is a standby that awaits its promotion.
  void JudgeNeeds(CheckLook& look, Instant now);
  Found ExplainPath(const PathLook& look, Result result) const;
  bool ServedByProxy() const;
  WireguardSnapshot TunnelSnapshot(const Now& now) const;
  std::vector<const Service*> Services() const override;
  int DetailsRevision() const override;
  JsonObject SaveDetails(const Now& now) const override;
  void RestoreDetails(JsonView file, const Now& now) override;

  SitesOptions options_;
  int targets_revision_ = 0;
  // A timeout proves nothing while the exporter's own network is down. It waits here for the next polls of the anchors,
  // and later results for the public URL wait behind it, so that they stay in order.
  std::deque<SiteEvidence> pending_;

  ClockComparison clocks_;
  Anchors anchors_;
  Reachability reachability_;
  ResolvedNames resolved_names_;

  SiteList sites_;
  CheckList standalone_checks_;
  ClientAvailability clients_;
  WireguardTracker wireguard_;
  Downtimes tunnel_downtimes_;  // By peer, for those without a check.

  Duration outage_save_pause_{};
  Instant last_save_ = Instant::min();
  Instant save_due_ = Instant::max();
  int paced_revision_ = 0;

  Routing routing_;
  NameServers name_servers_;
  FailoverHistory failovers_;
  ProviderWatch provider_;
};

using SitesBoard = Board<Sites>;
