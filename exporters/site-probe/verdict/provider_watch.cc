#include <algorithm>

#include "exporters/site-probe/verdict/routing.h"

void ProviderWatch::Configure(const SitesOptions& options) {
  policy_ = options.policy;
  cached_for_ = options.HasResolver(ResolverRole::kAuthoritative) ? Duration() : policy_.ttl;
  stale_after_ = HoldsFor(kProviderBackoffIntervals * options.path.interval, policy_.timeout);
  std::erase_if(sites_,
                [&](auto& item) { return std::ranges::count(options.sites, item.first, &SiteOptions::name) == 0; });
}

void ProviderWatch::Observe(const std::string& name, const Attempt& attempt, bool rejected) {
  if (attempt.result == Result::kVoid && !rejected) return;
  Site& site = sites_[name];
  site.watched = {IsWatched(site, attempt.begin) ? site.watched->since : attempt.begin, attempt.end};
  site.rejected = rejected;
  if (attempt.result == Result::kOk) {
    if (site.failure) site.recovery = {site.failure->first_end, attempt.end};
    site.failure.reset();
    site.last_passed = attempt.begin;
  } else if (attempt.result == Result::kFail) {
    site.failure = {site.failure ? site.failure->first_end : attempt.end, attempt.begin};
  }
}

bool ProviderWatch::IsWatched(const Site& site, Instant at) const {
  return site.watched && at - site.watched->until <= stale_after_;
}

bool ProviderWatch::ExplainsRemoval(const Site& site, Instant at) const {
  if (site.rejected) return true;
  // The provider may have seen a failure while the exporter was off, frozen or without a network.
  const Instant earliest_cause = at - policy_.detection_time() - policy_.ttl;
  if (!IsWatched(site, at) || site.watched->since >= earliest_cause) return true;
  if (own_network_down_ && *own_network_down_ >= earliest_cause) return true;
  // The site may have begun to fail right after the last attempt that passed.
  const Duration shortest_failure = (policy_.failures - 1) * policy_.interval;
  if (site.failure && (!site.last_passed || at - *site.last_passed >= shortest_failure)) return true;
  // The site may have recovered already, because the record lags behind.
  if (!site.recovery) return false;
  const auto [failed, recovered] = *site.recovery;
  const bool recent = at - recovered <= policy_.successes * policy_.interval + policy_.timeout;
  return recent && recovered - (failed - policy_.interval) >= shortest_failure;
}

void ProviderWatch::ObserveRecordChange(const std::string& from, const std::string& to, bool is_failback, Instant at) {
  Site& target = sites_[to];
  const bool explained = ExplainsRemoval(sites_[from], at) || (is_failback && !target.failure);
  if (!explained) ++target.unexpected_changes;
}

std::optional<FailoverDeadline> ProviderWatch::DeadlineOf(const std::string& site, const Now& now) const {
  const auto found = sites_.find(site);
  if (found == sites_.end() || !found->second.failure) return std::nullopt;
  const Failure& failure = *found->second.failure;
  const Instant deadline = failure.first_end + policy_.detection_time() + cached_for_;
  if (now.at <= deadline) return FailoverDeadline{now.Unix(deadline), false};
  // One old attempt is no proof, because the site may have recovered right after it.
  const bool proven = failure.last_begin >= deadline && now.at - failure.last_begin <= stale_after_;
  return FailoverDeadline{now.Unix(deadline), proven ? Tri(true) : Tri()};
}

std::map<std::string, double> ProviderWatch::UnexpectedChanges() const {
  std::map<std::string, double> changes;
  for (auto& [name, site] : sites_) changes[name] = site.unexpected_changes;
  return changes;
}
