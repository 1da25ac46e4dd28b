#pragma once
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/deadline.h"
#include "common/endpoint/peer_certificate.h"
#include "common/verdict/failure_window.h"
#include "common/verdict/outage.h"
#include "common/verdict/seen.h"
#include "common/verdict/tri.h"
#include "exporters/site-probe/config.h"
#include "exporters/site-probe/evidence.h"
#include "exporters/site-probe/verdict/downtimes.h"
#include "exporters/site-probe/verdict/failure_streak.h"
#include "exporters/site-probe/verdict/frequent_failures.h"
#include "exporters/site-probe/verdict/named_list.h"
#include "exporters/site-probe/verdict/snapshot.h"

// The certificates that one check has seen lately. Several addresses, or several servers behind one address, may
// present different ones, so a later handshake must not hide a certificate that is about to expire.
class RecentCertificates {
 public:
  void Configure(Duration interval);
  // A certificate is forgotten once the server has worked without it, or has presented only others, for ten minutes or
  // ten intervals, whichever is longer.
  void Observe(const CheckResult& result, Instant at);

  // The certificate whose chain expires first. It remains available while the server is down.
  std::optional<PeerCertificate> FirstToExpire() const;
  // The first time at which one of the certificates is overdue for renewal. That is `objective_seconds` before its
  // chain expires. A short-lived certificate is routinely renewed later, so it gets at most a quarter of its lifetime.
  std::optional<double> WarningUnixSeconds(double objective_seconds) const;

 private:
  struct Entry {
    PeerCertificate certificate;
    Instant last_seen;
  };
  Duration remembered_for_{};
  std::vector<Entry> entries_;  // Ordered by the expiry of the chain.
};

// The results of one check over time. A result expires after three intervals.
class CheckTracker {
 public:
  void Configure(const std::string& site, const CheckOptions& options, const SitesOptions& all);

  // Takes every attempt, at whichever address, for the outages, the shares of failures and the certificates. `attempt`
  // is what it proves.
  void CountAttempt(const CheckLook& look, const Attempt& attempt, const Now& now);
  // Takes the result that describes the check as a whole. If it is a timeout during a failure of the exporter's own
  // network, the state of the check becomes unknown instead.
  void SetResult(const CheckResult& result, Instant end, bool network_worked, const Now& now);
  // Its site fails too, and the alerts on that site report both.
  void BlameSite() { frequent_failures_.DropSuspicion(); }

  // Unknown if the last result has expired or proves nothing.
  Tri Up(Instant now) const;
  CheckSnapshot Snapshot(Instant now) const;

  const std::string& name() const { return name_; }
  const Downtimes& downtimes() const { return downtimes_; }
  Downtimes& downtimes() { return downtimes_; }
  const std::string& scope() const { return scope_; }

  // Null until the check has had an outage, and for the built-in checks, whose outages are those of their site.
  const Service* outages() const;
  std::optional<OpenFailure> open_failure() const;
  // Grows when Save() has something new.
  int saved_revision() const;
  // Returns an item for each thing to remember: the check's lasting faults, and its `most` newest outages.
  JsonArray Save(const Now& now, std::size_t most) const;
  // Takes one of those items.
  void Restore(JsonView saved, std::optional<Instant> saved_at, const Now& now);

 private:
  Service& StartService(const Now& now);
  void CountOutage(const CheckResult& result, Attempt attempt, const Now& now);
  void CountFrequency(const CheckResult& result, const Attempt& attempt);
  void CountDuration(const CheckResult& result);
  void CountDowntime(const CheckLook& look, const Attempt& attempt);
  std::vector<Found> Causes(Instant now) const;

  std::string name_;
  std::string scope_;
  std::string dependency_host_;
  bool pages_ = false;
  bool is_ping_ = false;
  bool connects_in_turn_ = false;  // It gives each address of a name a share of the timeout.
  Duration timeout_{};
  Duration stale_after_{};
  double certificate_objective_seconds_ = 0;
  Seen<CheckResult> last_;
  bool spoiled_ = false;  // The last attempt coincided with a failure of the exporter's own network.
  std::optional<double> passed_unix_seconds_;
  FailureCounts failures_;
  FailureWindow failure_ratio_;
  Downtimes downtimes_;
  FrequentFailures frequent_failures_;  // Only of a check that pages.
  std::string last_failure_;
  std::string failed_address_;  // Of that failure.
  RecentCertificates certificates_;
  // Most checks never fail, so the service is made at the first failure, and then gets these two attempts.
  std::unique_ptr<Service> service_;
  std::optional<Attempt> first_success_, last_success_;
  int slowness_ = 0;  // See CountDuration().
  bool is_slow_ = false;
  int faults_revision_ = 0;
};

using CheckList = NamedList<CheckTracker>;
void ConfigureChecks(const std::string& site, const std::vector<CheckOptions>& options, const SitesOptions& all,
                     CheckList& checks);
// Returns a list for the state file of at most `max_bytes`. Of many checks it holds fewer outages each.
JsonValue SaveChecks(const std::vector<const CheckTracker*>& checks, std::size_t max_bytes, const Now& now);

// Combines the results from the addresses of one site. The site is up if one address is, and fails once all addresses
// fail that this host can test. A single failing address is reported, because the users sent there are not served.
class AddressTracker {
 public:
  void Configure(const std::vector<std::string>& addresses, const std::vector<ResolverOptions>& resolvers);
  // Takes an attempt at one address. Returns the attempt that follows for the site, if one does.
  std::optional<Attempt> Observe(const std::string& address, Attempt attempt, const CheckResult& result);
  // Replaces the foreign addresses that a resolver returns together with this site's.
  void ObserveForeign(const std::string& resolver, const std::map<std::string, std::optional<CheckResult>>& results);

  // The foreign addresses that fail, and the site's own that fail while another one is up.
  std::set<std::string> Broken() const;
  // The site's own addresses whose requests keep proving nothing. One that this host has never reached, for example
  // without IPv6, is not among them.
  std::vector<std::string> Unwatched() const;
  // See SiteSnapshot::address_up.
  std::vector<std::pair<std::string, bool>> States() const;

 private:
  struct Address {
    Tri up;  // Turns to no after as many consecutive failures as a site needs.
    int failures = 0;
    int inconclusive = 0;  // Consecutive attempts that should have proven something, and did not.
    bool had_result = false;
    bool has_served = false;
    bool testable = true;  // A request from this host can prove something.
  };
  void UpdateCandidates();
  bool AnyUp(const std::string& except = "") const;

  std::map<std::string, Address> addresses_;
  bool any_public_ = false;
  Sweep sweep_;
  std::map<std::string, std::map<std::string, int>> foreign_failures_;  // Consecutive ones, by resolver and address.
};

// Tells a standby that awaits its promotion from a site that has lost a dependency. A standby may go on lacking the
// `needs` that it lacked before DNS led users there, until it has had them.
class StandbyNeeds {
 public:
  // Takes what a successful response of a standby lacks, and whether DNS leads users there. Returns the first need
  // whose lack makes the site down, if any.
  std::optional<std::string> Observe(const std::vector<std::string>& lacks, Tri has_users);
  // For the preferred site, which may lack nothing.
  void Forget() { Observe({}, false); }

  // Whether the standby has lacked all of these since before DNS led users there.
  bool Excuses(const std::vector<std::string>& lacks) const { return !FirstUnexcused(lacks); }
  // The first need that the last response lacked, unless that response made the site down.
  const std::optional<std::string>& awaited() const { return awaited_; }
  // Whether DNS leads users to the standby while it awaits its promotion.
  bool fails_users() const { return awaited_ && has_users_; }

  int saved_revision() const { return saved_revision_; }
  JsonValue Save() const { return JsonArray(excused_.begin(), excused_.end()); }
  void Restore(JsonView saved);

 private:
  std::optional<std::string> FirstUnexcused(const std::vector<std::string>& lacks) const;

  std::vector<std::string> excused_;
  std::optional<std::string> awaited_;
  bool has_users_ = false;
  int saved_revision_ = 0;
};

// The availability of one site: whether it serves the public name at its own addresses. Only the public check decides
// that. The other checks help to explain a failure.
class SiteTracker {
 public:
  explicit SiteTracker(ServiceOptions options) : service_(std::move(options)) {}
  void Configure(const SitesOptions& all, const SiteOptions& site);

  // `attempt` is what the look proves, see Reachability.
  void Observe(const CheckLook& look, const Attempt& attempt, bool network_worked, const Now& now);
  void Observe(const ForeignAddressLook& look);
  // Records since when the site has been up without a break. It may seem so from inside while its connection is down,
  // so a failure of the exporter's own network (`is_isolated`) is a break, too.
  void ObserveState(bool is_isolated, const Now& now);

  const std::string& name() const { return service_.options().scope; }
  const Service& service() const { return service_; }
  Service& service() { return service_; }
  const CheckList& checks() const { return checks_; }
  CheckList& checks() { return checks_; }
  const StandbyNeeds& needs() const { return needs_; }
  StandbyNeeds& needs() { return needs_; }
  const std::optional<Found>& last_failure() const { return last_failure_; }
  std::optional<double> declared_unix_seconds() const { return declared_unix_seconds_; }
  // Whether the site is down, or recovered so recently that DNS may still react to the outage. `cached_seconds` allows
  // for a cache that keeps responses longer than the record's TTL.
  bool WasDownRecently(const Now& now, double cached_seconds = 0) const;

  // The causes cover partial failures only. Reachability explains a site that is not up.
  SiteSnapshot Snapshot(const SiteOptions& options, const Now& now) const;

  // What the state file holds besides the service.
  int saved_revision() const { return saved_revision_ + needs_.saved_revision(); }
  JsonValue Save(bool with_up_since) const;
  void Restore(JsonView saved);

 private:
  Service service_;
  Duration timeout_{};
  Duration dns_reaction_time_{};
  CheckList checks_;
  AddressTracker addresses_;
  FailureWindow failure_window_;                   // Of the site as a whole.
  std::map<std::string, FailureStreak> streaks_;   // By address.
  std::map<std::string, Found> address_failures_;  // Of the last attempt that did not pass, by address.
  std::optional<Found> last_failure_;              // At any address.
  std::optional<double> declared_unix_seconds_;
  std::optional<double> up_since_unix_seconds_;
  StandbyNeeds needs_;
  int saved_revision_ = 0;
  Duration dns_return_time_{};  // How late DNS may be in choosing the site once it passes the provider's check.
  Instant held_out_of_dns_until_ = Instant::min();
};

// The sites in the order of preference.
using SiteList = NamedList<SiteTracker>;
bool IsPreferred(const SiteList& sites, const std::string& site, const std::string& other);
