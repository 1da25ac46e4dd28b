#pragma once
#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/verdict/seen.h"
#include "common/verdict/service.h"
#include "exporters/pihole/causes.h"
#include "exporters/pihole/config.h"
#include "exporters/pihole/state.h"
#include "exporters/pihole/verdict/api_facts.h"
#include "exporters/pihole/verdict/cache_facts.h"
#include "exporters/pihole/verdict/dns_facts.h"
#include "exporters/pihole/verdict/drift_facts.h"
#include "exporters/pihole/verdict/upstream_traffic.h"

inline constexpr Duration kHolderInterval = std::chrono::seconds(30);

// Follows a shared address from one Pi-hole to another, and remembers which failures have made it move.
class RouteHolder {
 public:
  using StateOfPihole = std::function<std::optional<PiholeState>(const std::string&)>;
  // `pihole` is the one that responded at the address, or empty. A change is recorded in `route`.
  // `holder_failed` is whether the last holder has just had an outage, from which it may have recovered.
  void Observe(const std::string& pihole, bool holder_failed, const StateOfPihole& state_of, Service& route,
               const Now& now);

  // Empty if it is unknown. It is unknown for good behind a load balancer.
  std::string holder(Instant now) const { return holder_.At(now) != nullptr ? *holder_.Last() : ""; }
  Instant polled() const { return holder_.end(); }
  // Whether the address has left this Pi-hole while its machine stayed up. keepalived does that only with a check.
  bool Tracks(const std::string& pihole) const { return tracked_.contains(pihole); }

  void Keep(const std::set<std::string>& piholes);
  int saved_revision() const { return saved_revision_; }
  JsonValue Save() const { return JsonArray(tracked_.begin(), tracked_.end()); }
  void Restore(JsonView saved);

 private:
  void NoteTracking(const StateOfPihole& state_of, const Service& route, const Now& now);

  std::string candidate_;  // The result of the last poll, which the next one has to confirm.
  Seen<std::string> holder_;
  bool balanced_ = false;
  std::optional<std::string> abandoned_;  // The Pi-hole that was stopped when it lost the address, while it still is.
  std::set<std::string> tracked_;
  int saved_revision_ = 0;
};

// The verdict at one moment, as values. Metrics, the status page and forecasts are rendered from this alone.

struct PiholeSnapshot {
  std::string name;
  DnsServer dns_server;
  std::vector<std::string> addresses;  // Behind its name, as last known.
  Service service;
  std::optional<PiholeState> state;
  std::optional<double> state_since_unix_seconds;  // Absent if the state has changed only because evidence expired.
  std::vector<Diagnosis> diagnoses;                // See DiagnosesOf().
  std::optional<Diagnosis> repeated_outages;       // Its service exports this cause.
  std::string error;                               // Of a recent poll in which no query was answered.
  Tri resolves;
  bool filters = false;          // It is proven to resolve names and to block ads.
  bool passes_ads = false;       // It is proven to resolve names, and those of ads, too, or its blocking is disabled.
  bool may_be_disabled = false;  // Its API reported that last, and the ads that are blocked do not refute it.
  bool is_api_unseen = false;    // It has an API, but its blocking, warnings, lists or settings cannot be read now.
  double blocking_off_seconds = 0;
  Degradation degradation;
  Upkeep upkeep;
  bool lists_incomplete = false;       // This becomes a degradation once it has lasted for objectives.drift.
  std::optional<Instant> polled;       // When the last poll over DNS ended.
  std::vector<UpstreamUse> upstreams;  // The reported and the configured ones. Empty if they are unknown.
  // Copies of the counters and last responses.
  DnsFacts dns;
  ApiFacts api;
  CacheFacts cache;

  // The diagnosis that names its state. Null if it is healthy, its state is unknown, or a failed API is still excused.
  const Diagnosis* diagnosis_of_state() const {
    if (!state || state == PiholeState::kOk) return nullptr;
    const auto found = std::ranges::find_if(diagnoses, [&](const Diagnosis& each) {
      return !ResolvesAndBlocks(*state) || each.cause->alert.starts_with("PiholeApi");
    });
    return found == diagnoses.end() ? nullptr : &*found;
  }

  // Whether it resolves nothing, or only cached names.
  bool fails_to_resolve() const { return resolves.IsNo() || state == PiholeState::kUpstreamDead; }
};

// A shared address. It is probed like a Pi-hole without an API.
struct RouteSnapshot : PiholeSnapshot {
  RouteHolder holder;
};

struct PiholesSnapshot {
  Now now;
  Service all;
  Tri up;                               // Whether at least one route, or without any one Pi-hole, resolves and blocks.
  std::vector<PiholeSnapshot> piholes;  // In the order of the configuration.
  DriftFacts drift;
  std::string drift_reference;
  PiholeObjectives objectives;
  std::vector<RouteSnapshot> routes = {};
  std::vector<std::string> duplicates = {};  // The Pi-holes that have been seen to be the same server as another one.
  const Cause* cause = nullptr;              // Of DNS as a whole.
  Downtime several_down = {};                // The times in which two or more of three or more Pi-holes were down.
  DowntimeCauses several_down_causes = {};   // Empty while clients are often without DNS, which pages for them, too.

  std::vector<const PiholeSnapshot*> RoutesAndPiholes() const {
    std::vector<const PiholeSnapshot*> each;
    for (auto& route : routes) each.push_back(&route);
    for (auto& pihole : piholes) each.push_back(&pihole);
    return each;
  }

  // The addresses that clients use: the routes, or without any the Pi-holes.
  std::vector<const PiholeSnapshot*> FacingClients() const {
    std::vector<const PiholeSnapshot*> facing = RoutesAndPiholes();
    if (!routes.empty()) facing.resize(routes.size());
    return facing;
  }

  const PiholeSnapshot* Find(const std::string& name) const {
    const auto found = std::ranges::find(piholes, name, &PiholeSnapshot::name);
    return found == piholes.end() ? nullptr : &*found;
  }

  // The names of the Pi-holes that resolve and block.
  std::vector<std::string> Filtering() const {
    std::vector<std::string> names;
    for (auto& pihole : piholes)
      if (pihole.filters) names.push_back(pihole.name);
    return names;
  }
};
