#include "exporters/site-probe/verdict/verdict.h"

#include <algorithm>
#include <map>

#include "exporters/site-probe/verdict/services.h"

ClientAvailability::ClientAvailability(const SitesOptions& options) : all_(AllClientsServiceOptions(options)) {}

void ClientAvailability::Configure(const SitesOptions& options) {
  std::vector<ResolverOptions> resolvers = options.resolvers;
  std::erase_if(resolvers, [](auto& resolver) { return resolver.role != ResolverRole::kClients; });
  paths_.Reconcile(resolvers,
                   [&](auto& resolver) { return Path{Service(PathServiceOptions(options, resolver.name))}; });
  for (auto& path : paths_) {
    path.service.Configure(PathServiceOptions(options, path.service.options().scope));
    path.failure_window.Configure(options.path.interval);
  }
  all_failure_window_.Configure(options.path.interval);
  all_.Configure(AllClientsServiceOptions(options));
  timeout_ = options.path.timeout;
}

ClientAvailability::PathOutcome ClientAvailability::ClassifyPath(const DnsResult& dns, Result result) {
  if (result == Result::kOk) return PathOutcome::kServed;
  if (result == Result::kVoid) return PathOutcome::kUnknown;
  if (!dns.responded) return PathOutcome::kDnsTimeout;
  return dns.reason == Reason::kDnsError ? PathOutcome::kDnsError : PathOutcome::kNotServed;
}

std::optional<Outage> ClientAvailability::Observe(const PathLook& look, const Attempt& attempt, const Found& why,
                                                  bool network_worked, const Now& now) {
  Path* path = paths_.Find(look.resolver);
  if (path == nullptr) return std::nullopt;
  if (why.cause != nullptr) path->why = why;
  // A failure of the exporter's own network leaves what is known about the path unchanged.
  if (attempt.result == Result::kVoid && !network_worked) return std::nullopt;

  std::optional<Outage> ended;
  for (const Attempt& counted : path->streak.Filter(attempt, look.http->responded())) {
    RecordRequest(path->service, path->failure_window.Merge(counted, kSiteOutageShare), *look.http, timeout_, now);
    if (counted.result != Result::kVoid) path->service.Looked(counted.end);
    path->last = {ClassifyPath(look.dns, counted.result), counted.begin};
    const std::optional<Attempt> combined = Combine(path->last->outcome, counted);
    if (!combined) continue;
    const Attempt merged = all_failure_window_.Merge(*combined, kSiteOutageShare);
    ended = RecordRequest(all_, merged, *look.http, timeout_, now).closed;
    all_.Looked(combined->begin);
  }
  // An old failure must not explain why the path is unknown later.
  if (why.cause == nullptr && path->service.state() == OutageWatch::State::kUp) path->why = why;
  return ended;
}

std::optional<Attempt> ClientAvailability::Combine(PathOutcome newest, const Attempt& attempt) {
  using enum PathOutcome;
  // Each path is polled at its own time, so all are known to have worked only from the start of the oldest attempt.
  Instant oldest_begin = attempt.begin;
  std::map<PathOutcome, int> count;
  int total = 0;
  for (auto& path : paths_) {
    if (!path.last) return std::nullopt;
    ++total;
    ++count[path.last->outcome];
    if (path.last->outcome != kUnknown) oldest_begin = std::min(oldest_begin, path.last->begin);
  }
  if (newest == kServed && misled_) newest = kNotServed;
  if (newest == kServed && count[kNotServed] == 0) return Attempt{Result::kOk, oldest_begin, attempt.end};

  const bool no_fallback = (newest == kDnsError && count[kServed] == 0) || count[kDnsTimeout] == total;
  if (newest != kNotServed && !no_fallback) return std::nullopt;
  // Several eyes may report the same failure, or even the same request. It counts once.
  if (last_failure_end_ && attempt.begin < *last_failure_end_) return std::nullopt;
  last_failure_end_ = attempt.end;
  return Attempt{Result::kFail, attempt.begin, attempt.end};
}

bool ClientAvailability::IsUp(const std::string& resolver) const {
  const Path* path = paths_.Find(resolver);
  return path != nullptr && path->service.state() == OutageWatch::State::kUp;
}

std::vector<const Service*> ClientAvailability::PathServices() const {
  std::vector<const Service*> services;
  for (auto& path : paths_) services.push_back(&path.service);
  return services;
}

std::vector<PathSnapshot> ClientAvailability::Snapshot(const Now& now) const {
  std::vector<PathSnapshot> snapshots;
  for (auto& path : paths_)
    snapshots.push_back({path.service.options().scope, path.service, Tri(path.service.Summary(now).up), path.why});
  return snapshots;
}
