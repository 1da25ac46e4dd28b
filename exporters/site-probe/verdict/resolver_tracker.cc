#include "exporters/site-probe/verdict/routing.h"

#include <algorithm>

namespace {

// This many alternations within the window indicate weighted DNS.
constexpr std::size_t kAlternations = 4;
constexpr Duration kAlternationWindow = std::chrono::minutes(30);

}  // namespace

void ResolverTracker::Configure(const SitesOptions& all, const ResolverOptions& resolver) {
  name_ = resolver.name;
  host_ = resolver.server.host;
  role_ = resolver.role;
  stale_after_ = HoldsFor(all.path.interval, all.longest_path());
}

bool ResolverTracker::Observe(const PathLook& look, Instant begin, Instant end, bool sites_stable, const Now& now) {
  until_ = begin;
  last_.See(look.dns, end, stale_after_);
  if (look.dns.reason != Reason::kPassed) ++failures_[ReasonName(look.dns.reason)];
  if (look.dns.reason == Reason::kPassed)
    without_address_since_.reset();
  else if (!without_address_since_)
    without_address_since_ = end;
  if (!look.dns.conclusive()) return false;
  max_ttl_seconds_ = std::max(max_ttl_seconds_, look.dns.ttl_seconds.value_or(0));

  if (sites_stable && !last_returned_.empty() && look.destination != last_returned_) alternations_.push_back(end);
  last_returned_ = look.destination;
  while (!alternations_.empty() && end - alternations_.front() > kAlternationWindow) alternations_.pop_front();

  const std::string destination = alternations_.size() >= kAlternations ? kSeveralSites : last_returned_;
  if (destination == destination_) return false;
  const bool is_first = destination_.empty();
  destination_ = destination;
  since_ = end;
  if (!is_first) changed_unix_seconds_ = now.Unix(end);
  return !is_first;
}

std::string ResolverTracker::Destination(Instant now) const {
  const DnsResult* last = last_.At(now);
  return last != nullptr && last->conclusive() ? destination_ : "";
}

Duration ResolverTracker::Overlap(const ResolverTracker& other) const {
  return std::min(until_, other.until_) - std::max(since_, other.since_);
}

ResolverSnapshot ResolverTracker::Snapshot(Instant now) const {
  return {.name = name_,
          .host = host_,
          .role = role_,
          .destination = Destination(now),
          .last = last_.Last() ? std::optional(*last_.Last()) : std::nullopt,
          .fresh = Response(now) != nullptr,
          .polled = last_.Last() ? std::optional(last_.end()) : std::nullopt,
          .changed_unix_seconds = changed_unix_seconds_,
          .max_ttl_seconds = max_ttl_seconds_,
          .failures = failures_};
}
