// Predicts the impact of losing a Pi-hole, an upstream in the local network, or a machine. Clients are assumed to
// use the routes, or else all Pi-holes, because the exporter cannot see their settings.
#include <algorithm>
#include <map>
#include <set>

#include "common/endpoint/cidr.h"
#include "common/endpoint/host_port.h"
#include "common/forecast/without.h"
#include "common/system/internal_error.h"
#include "exporters/pihole/forecast/forecast.h"

namespace {

// The machine of an upstream. A loopback address means the machine of the Pi-hole that uses it.
std::string MachineOfUpstream(const UpstreamUse& upstream, const PiholeSnapshot& user) {
  return MachineOf(IsLoopbackIp(upstream.host) ? user.dns_server.host : upstream.host);
}

std::string UpstreamPart(const UpstreamUse& upstream) { return "upstream " + ToText({upstream.host, upstream.port}); }

// The upstreams that are monitored Pi-holes themselves.
using PiholesByUpstream = std::map<const UpstreamUse*, const PiholeSnapshot*>;

PiholesByUpstream FindMonitoredUpstreams(const PiholesSnapshot& snapshot) {
  std::multimap<std::pair<std::string, int>, const PiholeSnapshot*> by_machine_and_port;
  for (auto& pihole : snapshot.piholes)
    by_machine_and_port.emplace(std::pair(MachineOf(pihole.dns_server.host), pihole.dns_server.port), &pihole);
  PiholesByUpstream monitored;
  for (auto& user : snapshot.piholes)
    for (auto& upstream : user.upstreams) {
      const auto [begin, end] = by_machine_and_port.equal_range({MachineOfUpstream(upstream, user), upstream.port});
      const auto other = std::find_if(begin, end, [&](auto& entry) { return entry.second != &user; });
      if (other != end) monitored.emplace(&upstream, other->second);
    }
  return monitored;
}

std::vector<ServicePart> ServicePartsOf(const PiholesSnapshot& snapshot, const PiholesByUpstream& monitored) {
  std::vector<ServicePart> parts;
  std::set<std::string> machines, upstreams;
  for (auto& pihole : snapshot.piholes) {
    const bool holds_route = std::ranges::any_of(
        snapshot.routes, [&](auto& route) { return route.holder.holder(snapshot.now.at) == pihole.name; });
    parts.push_back({pihole.name, MachineOf(pihole.dns_server.host), "",
                     holds_route ? "Pi-hole with the address" : "Pi-hole", pihole.state ? Tri(pihole.filters) : Tri(),
                     holds_route, holds_route ? "systemctl stop keepalived" : ""});
    machines.insert(LastOf(parts).machine);
  }
  for (auto& pihole : snapshot.piholes) {
    for (auto& upstream : pihole.upstreams) {
      if (IsLoopbackIp(upstream.host) || monitored.contains(&upstream)) continue;
      const bool is_local = IsNear(upstream.host) || machines.contains(MachineOf(upstream.host));
      if (is_local && upstreams.insert(UpstreamPart(upstream)).second)
        parts.push_back({UpstreamPart(upstream), MachineOf(upstream.host), ""});
    }
  }
  return parts;
}

// Whether a Pi-hole would keep a working upstream.
struct UpstreamOutlook {
  Tri kept;
  std::string evidence;
  std::string remedy = {};
  std::optional<Instant> polled = {};  // Of the upstream that decides, if the exporter polls it.
};

// Fills in the checklist for one failure.
class DnsChecklist {
 public:
  DnsChecklist(const PiholesSnapshot& snapshot, const PiholesByUpstream& monitored, const FailedSet& gone)
      : snapshot_(snapshot),
        monitored_(monitored),
        gone_(gone),
        loses_named_pihole_(std::ranges::any_of(snapshot.piholes, [&](auto& pihole) {
          return gone.Has(pihole.name) && !ParseIpAddress(pihole.dns_server.host);
        })) {}

  void Fill(Checklist& list) {
    if (!snapshot_.routes.empty())
      list.Assume("Clients use only the addresses under routes.");
    else if (snapshot_.piholes.size() > 1)
      list.Assume("Clients are configured with all Pi-holes: no shared address is listed under routes.");
    const bool loses_pihole = std::ranges::any_of(snapshot_.piholes, [&](auto& each) { return gone_.Has(each.name); });
    if (gone_.whole_machine || loses_pihole)
      list.AssumeInGeneral("Clients do not need a DHCP server there until it returns.");
    if (!snapshot_.duplicates.empty())
      list.Unknown("distinct_servers", Joined(snapshot_.duplicates) + " have led to the same server.", kListRoutes);
    const bool any_remains =
        std::ranges::any_of(snapshot_.piholes, [&](auto& pihole) { return pihole.filters && !gone_.Has(pihole.name); });
    if (snapshot_.routes.empty() || !any_remains) {
      CheckSurvivors(nullptr, list);
      return CheckSettings(nullptr, nullptr, list);
    }
    std::optional<double> move_seconds;
    for (auto& route : snapshot_.routes) move_seconds = std::max(move_seconds, CheckRoute(route, list));
    if (!move_seconds) return;
    list.Met(kQuickReboot, "A Pi-hole that returns takes its address back, which needs no manual action.",
             kFromConfiguration);
    list.ExpectFailover("The shared address moves to another Pi-hole.", move_seconds);
  }

 private:
  static constexpr char kSeeStatusPage[] =
      "Fix the cause that the status page shows, so that the exporter can verify it.";

  // Only an observed move proves that keepalived runs on the other machine. Returns how long the move takes, if there
  // is one.
  std::optional<double> CheckRoute(const RouteSnapshot& route, Checklist& list) {
    const PiholeSnapshot* holder = snapshot_.Find(route.holder.holder(snapshot_.now.at));
    if (route.resolves.IsNo()) {
      list.Failed("route_serves", route.name + " does not resolve names even now.", route.polled);
      return std::nullopt;
    }
    if (route.resolves.IsUnknown())
      list.Unknown("route_serves", "It is unknown whether " + route.name + " resolves names.", kSeeStatusPage);
    else if (!route.filters && !route.passes_ads)
      list.Unknown("route_serves", "It is unknown whether " + route.name + " blocks ads.", kSeeStatusPage);
    if (holder == nullptr) {
      list.Unknown("route_holder", "It is unknown which Pi-hole holds " + route.name + ".",
                   "Wait for the next poll, and keep intervals.chaos above 0s. A load balancer cannot be forecast.");
      return std::nullopt;
    }
    list.Met("route_holder", holder->name + " holds " + route.name + ".", route.holder.polled());
    if (!gone_.Has(holder->name)) {
      CheckSurvivors(holder, list);
      return std::nullopt;
    }
    const auto& changes = route.service.failovers();
    const auto move =
        std::find_if(changes.rbegin(), changes.rend(), [&](auto& each) { return each.from == holder->name; });
    const PiholeSnapshot* successor = move == changes.rend() ? nullptr : snapshot_.Find(move->to);
    if (successor == nullptr || (!gone_.whole_machine && !route.holder.Tracks(holder->name))) {
      const std::string when = gone_.whole_machine ? "" : " when only pihole-FTL stops";
      const std::string test =
          gone_.whole_machine ? "stop it on " + holder->name + " for a minute."
                              : "let it track pihole-FTL, and stop pihole-FTL on " + holder->name + " for two minutes.";
      list.Unknown("route_moves", route.name + " has not been seen to leave " + holder->name + when + ".",
                   "Check that keepalived runs on another Pi-hole. Then, in a maintenance window, " + test);
      CheckSettings(holder, successor, list);
      return std::nullopt;
    }
    list.Met("route_moves",
             route.name + " moved to " + successor->name + " " + AgoText(move->unix_seconds, snapshot_.now) + ".",
             std::nullopt);
    CheckSurvivors(successor, list);
    CheckSettings(holder, successor, list);
    // A move without a measured outage fell between two polls.
    return move->outage_seconds.value_or(route.service.options().look_interval_seconds);
  }

  // `only` is the Pi-hole that a route leads to, or null if clients can use any.
  void CheckSurvivors(const PiholeSnapshot* only, Checklist& list) {
    std::vector<const PiholeSnapshot*> healthy;
    std::vector<std::string> uncertain;
    for (auto& pihole : snapshot_.piholes) {
      if (gone_.Has(pihole.name) || (only != nullptr && only != &pihole)) continue;
      if (pihole.filters && !pihole.degradation.any() && !pihole.repeated_outages && !pihole.is_api_unseen)
        healthy.push_back(&pihole);
      else if (pihole.filters || !pihole.state)
        uncertain.push_back(pihole.name);
    }
    if (healthy.empty() && uncertain.empty() && only != nullptr)
      return list.Failed("pihole_remains",
                         "The address would lead to " + only->name + ", which would not resolve and block.",
                         only->polled);
    if (snapshot_.piholes.size() == 1 && gone_.Has(snapshot_.piholes.at(0).name))
      return list.Failed("pihole_remains", "It is the only Pi-hole.", std::nullopt);
    if (healthy.empty() && uncertain.empty())
      return list.Failed("pihole_remains", "No other Pi-hole resolves and blocks.", std::nullopt);
    if (healthy.empty())
      return list.Unknown("pihole_remains", "It is unknown whether " + Joined(uncertain) + " would serve all clients.",
                          kSeeStatusPage);
    CheckUpstreams(healthy, !uncertain.empty(), list);
  }

  // One Pi-hole that keeps an upstream is enough, because clients try the next one after an error.
  void CheckUpstreams(const std::vector<const PiholeSnapshot*>& healthy, bool others_uncertain, Checklist& list) {
    std::vector<std::string> survivors;
    const PiholeSnapshot* best = nullptr;
    UpstreamOutlook best_outlook;
    for (const PiholeSnapshot* pihole : healthy) {
      const UpstreamOutlook& outlook = OutlookOf(*pihole);
      if (outlook.kept.IsYes()) survivors.push_back(pihole->name);
      if (best != nullptr && Either(best_outlook.kept, outlook.kept) == best_outlook.kept) continue;
      best = pihole;
      best_outlook = outlook;
    }
    list.Met("pihole_remains", best->name + " resolves and blocks now.", best->polled);
    if (best_outlook.kept.IsUnknown())
      return list.Unknown("upstream_remains", best_outlook.evidence, best_outlook.remedy);
    if (best_outlook.kept.IsNo() && others_uncertain)
      return list.Unknown("upstream_remains", best_outlook.evidence,
                          "Fix the other Pi-holes that the status page lists.");
    if (best_outlook.kept.IsNo()) return list.Failed("upstream_remains", best_outlook.evidence, best->polled);
    list.Met("upstream_remains", best_outlook.evidence, best_outlook.polled ? best_outlook.polled : best->polled);
    list.ExpectNoFailover(Joined(survivors) +
                          (survivors.size() == 1 ? " still resolves and blocks." : " still resolve and block."));
  }

  // A client that gets "no such name" tries no other Pi-hole, so each one that remains must be able to take over.
  // Clients of a route never use an idle Pi-hole, so only its holder has to be replaced.
  void CheckSettings(const PiholeSnapshot* holder, const PiholeSnapshot* only, Checklist& list) const {
    std::vector<const PiholeSnapshot*> successors;
    for (auto& pihole : snapshot_.piholes)
      if ((pihole.filters || !pihole.state) && !gone_.Has(pihole.name) && (only == nullptr || only == &pihole))
        successors.push_back(&pihole);
    for (auto& pihole : snapshot_.piholes)
      if (gone_.Has(pihole.name) && (holder == nullptr || holder == &pihole))
        CheckReplacements(pihole, successors, snapshot_, list);
  }

  const UpstreamOutlook& OutlookOf(const PiholeSnapshot& pihole) {
    // Pi-holes may forward to each other. This entry ends the recursion, because a loop resolves nothing.
    const auto [entry, is_new] =
        outlooks_.try_emplace(&pihole, UpstreamOutlook{false, pihole.name + " forwards in a loop."});
    if (is_new) entry->second = Evaluate(pihole);
    return entry->second;
  }

  UpstreamOutlook Evaluate(const PiholeSnapshot& pihole) {
    const std::string& name = pihole.name;
    if (pihole.upstreams.empty())
      return {Tri(), "The upstreams of " + name + " are unknown.",
              "Wait for the next poll of its counters (intervals.chaos), or list them under its key upstreams "
              "(SENTINEL_UPSTREAMS)."};
    Tri all_kept = true;
    Tri any_kept = false;
    bool loses_unlisted = false;
    const UpstreamUse* verified = nullptr;
    long long busiest_kept = 0;  // The recent queries of one upstream.
    long long busiest_lost = 0;
    for (auto& upstream : pihole.upstreams) {
      const Tri kept = Remains(upstream);
      all_kept = Both(all_kept, kept);
      any_kept = Either(any_kept, kept);
      loses_unlisted = loses_unlisted || (!kept.IsYes() && !upstream.configured);
      const bool responds = upstream.responds.IsYes() || monitored_.contains(&upstream);
      if (kept.IsYes() && upstream.configured && upstream.in_use && responds) verified = &upstream;
      // The counters may be a minute old.
      if (kept.IsYes() && upstream.responds.IsNo()) continue;
      long long& busiest = kept.IsYes() ? busiest_kept : busiest_lost;
      if (upstream.configured) busiest = std::max(busiest, upstream.recent_queries);
    }
    if (all_kept.IsYes()) return {true, name + " keeps all its upstreams."};
    if (any_kept.IsNo()) return {false, name + " would lose its upstream, and resolve only cached names."};
    if (all_kept.IsUnknown())
      return {Tri(), "It is unknown whether " + name + " would keep a working upstream.",
              "Give each Pi-hole's key dns (SENTINEL_DNS) as an address, and list the upstreams under its key "
              "upstreams (SENTINEL_UPSTREAMS)."};
    // The counters do not distinguish an upstream for public names from a server for conditional forwarding.
    if (loses_unlisted)
      return {Tri(), name + " would lose an upstream that may be its only one for a local domain.",
              "List its upstreams for public names under its key upstreams (SENTINEL_UPSTREAMS). Give it its own "
              "records for local names."};
    if (verified != nullptr)
      return {true, name + " keeps " + UpstreamPart(*verified) + ", which resolves names.", "", verified->polled};
    // A dead upstream receives only the queries that go to all of them, so the busiest one works.
    if (busiest_kept > busiest_lost) return {true, name + " keeps the upstream that handles most of its queries."};
    return {Tri(), "No remaining upstream of " + name + " is both in use and responding to the exporter.",
            "Let the exporter query them, or put one of them first and set strict-order."};
  }

  Tri Remains(const UpstreamUse& upstream) {
    if (monitored_.contains(&upstream)) {
      const PiholeSnapshot& other = *monitored_.at(&upstream);
      return gone_.Has(other.name) ? Tri(false) : Both(other.resolves, OutlookOf(other).kept);
    }
    if (gone_.Has(UpstreamPart(upstream))) return false;
    // A lost Pi-hole that is configured by name may have the address of this upstream.
    return loses_named_pihole_ && IsNear(upstream.host) && !IsLoopbackIp(upstream.host) ? Tri() : Tri(true);
  }

  const PiholesSnapshot& snapshot_;
  const PiholesByUpstream& monitored_;
  const FailedSet& gone_;
  const bool loses_named_pihole_;
  std::map<const PiholeSnapshot*, UpstreamOutlook> outlooks_;
};

}  // namespace

std::vector<Forecast> Forecasts(const PiholesSnapshot& snapshot) {
  const PiholesByUpstream monitored = FindMonitoredUpstreams(snapshot);
  const auto fill = [&](const FailedSet& gone, Checklist& list) { DnsChecklist(snapshot, monitored, gone).Fill(list); };
  return ForecastEach(snapshot.all, ServicePartsOf(snapshot, monitored), snapshot.now.at, fill);
}
