#include <algorithm>
#include <utility>

#include "exporters/site-probe/causes.h"
#include "exporters/site-probe/verdict/routing.h"

namespace {

bool HasAddress(const ResolverTracker& server, Instant now) {
  const DnsResult* response = server.Response(now);
  return response != nullptr && response->reason == Reason::kPassed;
}

}  // namespace

void NameServers::Configure(const SitesOptions& options) {
  addresses_ = options.Addresses();
  // A zone transfer takes a few seconds, and the servers are polled at different times.
  margin_ = std::max<Duration>(std::chrono::seconds(10), 2 * options.path.interval);
  overdue_after_ = std::max(margin_, FromSeconds(options.objectives.failover_overdue_seconds));
  std::map<std::string, Server> configured;
  for (auto& resolver : options.resolvers)
    if (resolver.role == ResolverRole::kAuthoritative) configured[resolver.name] = servers_[resolver.name];
  servers_ = std::move(configured);
  std::erase_if(lagging_, [&](auto& name) { return !servers_.contains(name); });
}

void NameServers::Observe(const std::string& name, const std::optional<RecordChange>& change, const Routing& routing,
                          const SiteList& sites, Instant now) {
  if (!servers_.contains(name)) return;
  const std::set<std::string> before = lagging_;
  const ResolverTracker& tracker = *routing.resolvers().Find(name);
  Server& server = servers_.at(name);
  const std::string& destination = tracker.last_destination();
  if (sites.Find(destination) != nullptr) {
    const std::string former = std::exchange(server.destination, destination);
    if (!former.empty() && former != destination && !server.overdue) lagging_.erase(name);
  }
  server.overdue = false;
  for (auto& [other_name, other] : servers_) {
    if (other_name == name) continue;
    // A server that already has the new site never left it, so it has missed the change before.
    if (change && other.destination == change->to) lagging_.insert(other_name);
    const ResolverTracker& other_tracker = *routing.resolvers().Find(other_name);
    const Cause* cause = Compare(tracker, other_tracker, routing, sites, now);
    const bool is_behind = cause == &kNameServerKeepsFailedSite || cause == &kNameServerDisagrees;
    server.overdue = server.overdue || (is_behind && tracker.Overlap(other_tracker) > overdue_after_);
  }
  if (server.overdue) lagging_.insert(name);
  if (lagging_ != before) ++saved_revision_;
}

bool NameServers::ReturnsFailedSite(const ResolverTracker& server, const SiteList& sites, Instant now) const {
  const auto is_down = [&](const std::string& name) {
    const SiteTracker* site = sites.Find(name);
    return site != nullptr && (site->service().state() == OutageWatch::State::kDown || site->needs().fails_users());
  };
  const auto leads_to_failed_site = [&](auto& address) { return is_down(SiteAt(address, addresses_)); };
  return is_down(server.last_returned()) || std::ranges::any_of(server.Response(now)->addresses, leads_to_failed_site);
}

// Returns how `server` is worse than `other`, or null. Servers that fail alike are a fault of the record instead.
const Cause* NameServers::Compare(const ResolverTracker& server, const ResolverTracker& other, const Routing& routing,
                                  const SiteList& sites, Instant now) const {
  const DnsResult* response = server.Response(now);
  if (response == nullptr || !HasAddress(other, now)) return nullptr;
  if (!HasAddress(server, now)) {
    if (server.TimeWithoutAddress() <= margin_) return nullptr;
    // Resolvers believe a denial, but try the next server after an error.
    const bool denies = response->reason == Reason::kNameNotFound || response->reason == Reason::kDnsNoAddress ||
                        response->reason == Reason::kDnsDeniesAll;
    return denies ? &kNameServerLacksName : &kNameServerFails;
  }
  if (ReturnsFailedSite(other, sites, now)) return nullptr;
  if (ReturnsFailedSite(server, sites, now)) return &kNameServerKeepsFailedSite;
  const std::string& own = server.last_destination();
  const bool is_behind = other.last_destination() == routing.record_site() && own != routing.record_site();
  return is_behind && own != kSeveralSites && server.Overlap(other) > margin_ ? &kNameServerDisagrees : nullptr;
}

std::vector<Found> NameServers::Faults(const Routing& routing, const SiteList& sites, Instant now) const {
  std::vector<Found> faults;
  for (auto& [name, server] : servers_) {
    for (auto& [other_name, other] : servers_) {
      const Cause* cause =
          Compare(*routing.resolvers().Find(name), *routing.resolvers().Find(other_name), routing, sites, now);
      if (cause == nullptr) continue;
      faults.push_back({cause, name});
      break;
    }
  }
  return faults;
}

std::vector<Found> NameServers::CommonFailure(const Routing& routing, Instant now) const {
  std::vector<Found> faults;
  for (auto& [name, server] : servers_) {
    const ResolverTracker& tracker = *routing.resolvers().Find(name);
    if (tracker.Response(now) != nullptr && tracker.TimeWithoutAddress() > margin_)
      faults.push_back({&kAllNameServersFail, name});
  }
  return faults;
}

void NameServers::Restore(JsonView saved) {
  for (JsonView name : saved.Items()) lagging_.emplace(name.String().value_or(""));
}
