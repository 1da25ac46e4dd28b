#pragma once
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/verdict/seen.h"
#include "exporters/site-probe/verdict/site_tracker.h"
#include "exporters/site-probe/verdict/snapshot.h"

// One resolver's responses for the public name over time. A response expires after three intervals.
class ResolverTracker {
 public:
  void Configure(const SitesOptions& all, const ResolverOptions& resolver);
  // Returns whether the destination changed. `sites_stable` means that no site has failed recently. If the resolver
  // alternates between sites even then, as weighted DNS does, its destination becomes kSeveralSites.
  bool Observe(const PathLook& look, Instant begin, Instant end, bool sites_stable, const Now& now);

  const std::string& name() const { return name_; }
  ResolverRole role() const { return role_; }
  // Empty if there is no fresh, conclusive response.
  std::string Destination(Instant now) const;
  const DnsResult* Response(Instant now) const { return last_.At(now); }  // Null if none is fresh.
  // The destination of the last conclusive response alone, even if the resolver alternates.
  const std::string& last_returned() const { return last_returned_; }
  const std::string& last_destination() const { return destination_; }
  bool has_changed() const { return changed_unix_seconds_.has_value(); }
  // How long both resolvers have certainly had their present destinations at the same time.
  Duration Overlap(const ResolverTracker& other) const;
  // How long it has returned no address, for whatever reason.
  Duration TimeWithoutAddress() const { return without_address_since_ ? until_ - *without_address_since_ : Duration(); }
  uint32_t max_ttl_seconds() const { return max_ttl_seconds_; }
  ResolverSnapshot Snapshot(Instant now) const;

 private:
  std::string name_;
  std::string host_;
  ResolverRole role_ = ResolverRole::kClients;
  Duration stale_after_{};
  Seen<DnsResult> last_;
  std::string last_returned_;         // The destination of the last response alone.
  std::deque<Instant> alternations_;  // When that changed while the sites were stable.
  std::string destination_;
  Instant since_, until_;  // The period in which destination_ was certainly in effect, once it is set.
  std::optional<Instant> without_address_since_;
  std::optional<double> changed_unix_seconds_;
  uint32_t max_ttl_seconds_ = 0;
  FailureCounts failures_;
};

struct RecordChange {
  std::string from, to;
};

// Where DNS sends clients. Authoritative servers show the record, and the resolvers of clients show where clients go.
// If only one of these roles is configured, it serves for both.
class Routing {
 public:
  void Configure(const SitesOptions& options);
  // Returns a change if the look shows that the record has moved from one site to another.
  std::optional<RecordChange> Observe(const PathLook& look, Instant begin, Instant end, const SiteList& sites,
                                      const Now& now);

  const NamedList<ResolverTracker>& resolvers() const { return resolvers_; }
  // The site to which the record points. Empty if that is unknown.
  const std::string& record_site() const { return record_site_; }
  // How many resolvers send clients to each site. A site without any is omitted.
  std::map<std::string, int> Votes(const SiteList& sites, Instant now) const;
  // Whether a resolver sends its clients to several sites at once.
  bool LeadsToSeveralSites(Instant now) const;
  // Whether two resolvers have sent their clients to different sites, both up, for longer than caching explains. That
  // is the largest TTL that either has returned, plus ten seconds or two intervals, whichever is longer.
  bool IsSplit(const SiteList& sites, Instant now) const;

 private:
  NamedList<ResolverTracker> resolvers_;
  ResolverRole record_role_ = ResolverRole::kAuthoritative;
  ResolverRole voting_role_ = ResolverRole::kClients;
  Duration split_margin_{};
  std::string record_site_;
};

// Compares the authoritative name servers. The resolvers of the Internet choose among them freely, so each has a share
// of the clients, whatever the configured resolvers happen to return.
class NameServers {
 public:
  void Configure(const SitesOptions& options);
  // Takes the state after a response of `server`. `change` is what Routing::Observe() returned for it.
  void Observe(const std::string& server, const std::optional<RecordChange>& change, const Routing& routing,
               const SiteList& sites, Instant now);

  // The servers that differ from a better one.
  std::vector<Found> Faults(const Routing& routing, const SiteList& sites, Instant now) const;
  // The servers that have long given no address. Without Faults(), all of them fail alike.
  std::vector<Found> CommonFailure(const Routing& routing, Instant now) const;
  // The servers that missed a change of the record or followed it late, and have not followed another one in time.
  const std::set<std::string>& lagging() const { return lagging_; }

  int saved_revision() const { return saved_revision_; }
  JsonValue Save() const { return JsonArray(lagging_.begin(), lagging_.end()); }
  // Call Configure() afterwards, because the file may name servers that have been removed.
  void Restore(JsonView saved);

 private:
  struct Server {
    std::string destination = {};
    bool overdue = false;  // It has kept this destination for too long after the record changed.
  };
  const Cause* Compare(const ResolverTracker& server, const ResolverTracker& other, const Routing& routing,
                       const SiteList& sites, Instant now) const;
  bool ReturnsFailedSite(const ResolverTracker& server, const SiteList& sites, Instant now) const;

  SiteAddresses addresses_;
  Duration margin_{};
  Duration overdue_after_{};
  std::map<std::string, Server> servers_;
  std::set<std::string> lagging_;
  int saved_revision_ = 0;
};

// Predicts the DNS provider's failover from its configured settings. The provider polls on its own schedule, so it acts
// within a window: at the earliest (failures - 1) intervals after the first failure, and at the latest after `failures`
// intervals and one timeout.
class ProviderWatch {
 public:
  void Configure(const SitesOptions& options);
  // Takes an attempt of a site's provider check. `rejected` means that the site refused the exporter, and perhaps the
  // provider as well.
  void Observe(const std::string& site, const Attempt& attempt, bool rejected);
  // While the exporter's own network is down, the provider may see a failure that the exporter does not.
  void ObserveOwnNetworkDown(Instant at) { own_network_down_ = at; }
  // Counts a change of the record as unexpected unless the provider's own rules can explain it.
  void ObserveRecordChange(const std::string& from, const std::string& to, bool is_failback, Instant at);

  // Absent while the site passes the provider check.
  std::optional<FailoverDeadline> DeadlineOf(const std::string& site, const Now& now) const;
  std::map<std::string, double> UnexpectedChanges() const;

 private:
  struct Failure {
    Instant first_end;   // The end of the first failed attempt.
    Instant last_begin;  // The start of the latest one.
  };
  struct Recovery {
    Instant failed, recovered;
  };
  struct Watched {
    Instant since, until;
  };
  struct Site {
    std::optional<Watched> watched;      // The latest series of attempts without a gap.
    std::optional<Instant> last_passed;  // The start of that attempt.
    std::optional<Failure> failure;      // The present streak of failures.
    std::optional<Recovery> recovery;    // The previous streak.
    bool rejected = false;
    double unexpected_changes = 0;
  };
  bool IsWatched(const Site& site, Instant at) const;
  bool ExplainsRemoval(const Site& site, Instant at) const;

  ProviderPolicy policy_;
  Duration cached_for_{};  // Without a name server of the zone, a change of the record shows this much later.
  Duration stale_after_{};
  std::optional<Instant> own_network_down_;  // The last such time.
  std::map<std::string, Site> sites_;
};
