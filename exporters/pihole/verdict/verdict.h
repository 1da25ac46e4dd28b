#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/verdict/service_verdict.h"
#include "exporters/pihole/causes.h"
#include "exporters/pihole/config.h"
#include "exporters/pihole/evidence.h"
#include "exporters/pihole/verdict/degradation.h"
#include "exporters/pihole/verdict/snapshot.h"
#include "exporters/pihole/verdict/upstream_traffic.h"

// The judgement on the Pi-holes: service dns. For each of them (scope = its name) up means that it
// resolves and blocks: its mandatory probes passed, a new name and a listed one among them. For scope
// "all" it means that at least one does: an outage of that is what every client feels. Nobody holds a role
// here. What a failed probe proves is said by common/verdict/proof.h.
//
// A route is a shared address in front of the Pi-holes, with the service dns_route. Clients use nothing else then, so
// the routes decide "all" instead.
//
// Questions that never leave this host (no route, a name that is not found) are a failure of their
// Pi-hole as long as those to others do leave. If none does it is our own network that is down:
// such looks prove nothing, and nothing is known.
//
// The state of a Pi-hole: state.h; what a probe proves: probe.h, judge_look.h; when it is sent: dns_pace.h. How
// Pi-holes differ, and since when: drift.h, drift_facts.h. The API and its sessions: eyes/api_answers.h,
// eyes/api_session.h, eyes/login_pace.h.
//
// The API decides that only where it shows that blocking is disabled, or that the clients' router is refused. It tells why
// (see StateOf), and details, which are shown as long as they are fresh: three intervals after the last good answer a
// detail is gone, not repeated.
class Piholes final : public ServiceVerdict {
 public:
  using Evidence = PiholeEvidence;
  // `installation`: what this one is called until a saved name replaces it.
  explicit Piholes(PiholesOptions options, std::string installation = {});
  void Configure(PiholesOptions options);  // a reload; what is known stays known

  void Step(const PiholeEvidence& evidence, const Now& now);
  PiholesSnapshot Snapshot(const Now& now) const;  // page/ renders all output from this.
  Pace pace() const { return troubled_ ? Pace::kFast : Pace::kCalm; }
  int looks_revision() const { return 0; }
  int targets_revision() const { return targets_revision_; }

  const PiholesOptions& options() const { return options_; }
  // Kept from before, for the URL of its API: no other host is to see it. "" = none.
  std::string sid(const std::string& pihole) const;
  std::map<std::string, std::shared_ptr<const ConfigItems>> compared_with(
      const std::string& pihole, Instant now) const {
    return drift_.ComparedWith(pihole, options_.drift.reference, now);
  }
  std::optional<PiholeState> state(const std::string& pihole, Instant now) const;
  // Absent if no Pi-hole has this name.
  std::optional<ApiFacts> api_facts(const std::string& pihole) const {
    return piholes_.contains(pihole) ? std::optional(piholes_.at(pihole).api) : std::nullopt;
  }
  // Whether the API tells how its cache is.
  bool tells_cache(const std::string& pihole, Instant now) const;
  bool blocks_nothing(const std::string& pihole, Instant now) const;  // By its API, or that of a route's holder.
  // What the API found on the lists of the Pi-hole; null: not known now.
  std::shared_ptr<const ListedAnswer> listed(const std::string& pihole, Instant now) const;
  // The same as long as the state directory is; without one, as the machine and the address that it listens on.
  const std::string& installation() const { return installation_; }

 private:
  struct Watched {
    Service service;
    DnsFacts dns;
    ApiFacts api;
    CacheFacts cache;  // by both
    bool unsent = false;  // all of the last look
    std::string error;    // of the last look, if nothing was answered
    std::optional<PiholeState> state;  // at the last step
    double state_since_unix_seconds = 0;
    Diagnosis diagnosis;  // Of the state, at the last step. A change is logged.
    DegradationTracker degradation = {};
    UpstreamTraffic upstreams = {};
    std::optional<Instant> polled = {};  // Over DNS.
    WarningTracker warnings = {};
    std::optional<Instant> lists_incomplete_since = {};  // Also before a restart.
    std::optional<double> blocking_off_unix_seconds = {};  // Since when. Neither an outage nor a restart resets it.
    std::optional<Instant> passed_ads = {};  // The last poll in which an ad was not blocked.
    // When the API began to fail, until it fails again after a poll over DNS. That poll may have missed a short crash.
    std::optional<Instant> unconfirmed_api_failure = {};
    std::string address = {};        // Of its DNS server.
    // Those behind its name at the last successful lookup, also before a restart. They are sorted.
    std::vector<std::string> addresses = {};
    bool lookup_failed = false;      // In the last poll.
    bool has_resolved = false;       // For the exporter, also before a restart.
    bool blocks_everything = false;  // Even the names that it used to resolve.
    double blocked_ads_unix_seconds = 0;  // When its lists last blocked well-known ads, also before a restart.
    std::optional<RouteHolder> route = {};  // Present for a route.

    // Whether its clients get their names resolved, which the probes alone do not show.
    Tri Resolves(Instant now) const;
  };
  Degradation DegradationOf(const Watched& watched, Instant now) const;
  Upkeep UpkeepOf(const std::string& pihole, const ApiFacts& facts, const Now& now) const;
  Tri HasIncompleteLists(const std::string& pihole, Instant now) const;
  // Adds what the API shows to what the probes of a look prove.
  Attempt AsClientsMeetIt(Attempt attempt, Watched& watched, const Now& now);
  // Whether the Pi-hole is in the state blocking_off. For a route, whether the Pi-holes that may serve it are.
  bool IsSwitchedOff(const Watched& watched, Instant now) const;
  // What a poll proves that has found no failure while blocking is disabled.
  Attempt WhileSwitchedOff(Attempt attempt, const Watched& watched) const;
  // Whether it resolves names, for the share of downtime. Blocking that is paused again and again is no fault.
  Result ResolvingOf(const Watched& watched, Instant now) const;
  // The result of a group that fails if `count` of its members do, after a poll of one of them with the result `polled`.
  Result ResolvingOf(const std::map<std::string, Watched>& group, std::size_t count, Result polled, Instant now) const;
  void Record(const std::string& name, const Attempt& attempt, Result resolving, Watched& watched, const Now& now);
  PiholeSnapshot SnapshotOf(const PiholeOptions& options, const Watched& watched, const Now& now) const;
  Watched Configured(const PiholeOptions& options, bool is_route);
  void Step(const IdentityLook& look, const Now& now);
  const Watched* HolderOf(const Watched& route, Instant now) const;
  Watched* Find(const std::string& pihole);
  std::optional<PiholeState> StateOfWatched(const Watched& watched, Instant now) const;
  void Step(const PiholeEvidence& evidence, const DnsLook& look, Watched& watched, const Now& now);
  CauseFacts CauseFactsOf(const Watched& watched, const Now& now) const;  // Without the upkeep.
  void NoteAddresses(std::vector<std::string> addresses, Watched& watched);
  void NoteBlockingOff(Watched& watched, const Now& now);
  void NoteState(Watched& watched, const Now& now);
  // These two return null if the last polls explain no outage.
  const PiholeCause* CauseOfOutage(const Watched& watched, Instant now) const;
  const Cause* CauseOfCommonOutage(Instant now) const;
  void ExplainOutages(Watched& watched, const Now& now);
  // The look as it counts: our own fault, when no question to any of them leaves this host.
  DnsLook Judged(const DnsLook& look, Watched& watched, const Now& now);
  std::vector<const Service*> Services() const override;
  int DetailsRevision() const override;
  // Seats (SIDs: the file is for the owner only), drift, which servers have resolved names and blocked ads, and the
  // name of this installation.
  JsonObject SaveDetails(const Now& now) const override;
  void RestoreDetails(JsonView file, const Now& now) override;

  PiholesOptions options_;
  std::map<std::string, Watched> piholes_, routes_;
  std::vector<std::pair<std::string, std::string>> same_server_;  // In the last IdentityLook.
  std::set<std::string> duplicates_;
  Service all_;
  Sweep sweep_;                               // over all routes, or else all Pi-holes
  DowntimeWindow several_down_;               // Two or more Pi-holes at once.
  DriftFacts drift_;
  std::string installation_;                  // kept over restarts
  bool saved_ = false;                        // installation_ is on its way to the disk
  struct Seat { std::string url, sid; };
  std::map<std::string, Seat> seats_;         // by Pi-hole
  bool troubled_ = false;                     // one of them has begun to fail
  int targets_revision_ = 0, own_saved_revision_ = 0;
};

using PiholesBoard = Board<Piholes>;
