#include "exporters/site-probe/verdict/routing.h"

#include <algorithm>
#include <utility>

namespace {

bool Serves(const SiteTracker* site) {
  return site != nullptr && site->service().state() == OutageWatch::State::kUp && !site->needs().fails_users();
}

}  // namespace

void Routing::Configure(const SitesOptions& options) {
  resolvers_.Reconcile(options.resolvers, [](auto&) { return ResolverTracker(); });
  for (auto& resolver : options.resolvers) resolvers_.Find(resolver.name)->Configure(options, resolver);
  using enum ResolverRole;
  record_role_ = options.HasResolver(kAuthoritative) ? kAuthoritative : kClients;
  voting_role_ = options.HasResolver(kClients) ? kClients : kAuthoritative;
  // A cache may have held its response for a while when the exporter first sees it.
  split_margin_ = std::max<Duration>(std::chrono::seconds(10), 2 * options.path.interval);
}

std::optional<RecordChange> Routing::Observe(const PathLook& look, Instant begin, Instant end, const SiteList& sites,
                                             const Now& now) {
  ResolverTracker& resolver = *resolvers_.Find(look.resolver);
  const bool sites_stable = std::all_of(sites.begin(), sites.end(), [&](auto& site) {
    return Serves(&site) && !site.WasDownRecently(now, resolver.max_ttl_seconds());
  });
  const bool changed = resolver.Observe(look, begin, end, sites_stable, now);
  const bool updates_record = resolver.role() == record_role_ && (changed || record_site_.empty());
  const std::string& to = changed ? resolver.last_destination() : look.destination;
  if (!updates_record || to == record_site_ || sites.Find(to) == nullptr) return std::nullopt;
  const std::string from = std::exchange(record_site_, to);
  if (sites.Find(from) == nullptr) return std::nullopt;
  return RecordChange{from, to};
}

std::map<std::string, int> Routing::Votes(const SiteList& sites, Instant now) const {
  std::map<std::string, int> votes;
  for (auto& resolver : resolvers_) {
    const std::string destination = resolver.Destination(now);
    if (resolver.role() == voting_role_ && sites.Find(destination) != nullptr) ++votes[destination];
  }
  return votes;
}

bool Routing::LeadsToSeveralSites(Instant now) const {
  return std::any_of(resolvers_.begin(), resolvers_.end(), [&](auto& resolver) {
    return resolver.role() == voting_role_ && resolver.Destination(now) == kSeveralSites;
  });
}

bool Routing::IsSplit(const SiteList& sites, Instant now) const {
  std::vector<const ResolverTracker*> serving;
  for (auto& resolver : resolvers_) {
    if (resolver.role() != voting_role_ || !Serves(sites.Find(resolver.Destination(now)))) continue;
    for (const ResolverTracker* other : serving) {
      const std::chrono::seconds ttl(std::max(resolver.max_ttl_seconds(), other->max_ttl_seconds()));
      const bool disagree = resolver.last_destination() != other->last_destination();
      if (disagree && resolver.Overlap(*other) > ttl + split_margin_) return true;
    }
    serving.push_back(&resolver);
  }
  return false;
}
