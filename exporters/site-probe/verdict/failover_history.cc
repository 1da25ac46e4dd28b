#include "exporters/site-probe/verdict/verdict.h"

#include <algorithm>

namespace {

// The state file has 0 for a phase that was not observed.
std::optional<double> ReadUnixSeconds(JsonView json) {
  constexpr double kLatest = 1e11;
  const double seconds = json.Number().value_or(0);
  return seconds > 0 && seconds <= kLatest ? std::optional(seconds) : std::nullopt;
}

// Absent if there are no votes or the leaders are tied.
std::optional<std::string> Winner(const std::map<std::string, int>& votes) {
  const auto best = std::max_element(votes.begin(), votes.end(), [](auto& a, auto& b) { return a.second < b.second; });
  const auto leaders =
      std::count_if(votes.begin(), votes.end(), [&](auto& vote) { return vote.second == best->second; });
  return leaders == 1 ? std::optional(best->first) : std::nullopt;
}

}  // namespace

void FailoverHistory::KeepResolvers(const std::vector<ResolverOptions>& resolvers) {
  if (!last_) return;
  std::erase_if(last_->followed,
                [&](auto& item) { return std::ranges::count(resolvers, item.first, &ResolverOptions::name) == 0; });
}

void FailoverHistory::ObserveRecordChange(const RecordChange& change, Instant at, const SiteList& sites,
                                          const Routing& routing, const Now& now) {
  last_ = FailoverPhases{change.from, change.to, now.Unix(at)};
  ++saved_revision_;
  const SiteTracker& former = *sites.Find(change.from);
  if (auto& outage = former.service().open_outage()) {
    last_->first_failure = now.Unix(outage->Start());
    last_->declared = former.declared_unix_seconds();
  }
  for (auto& resolver : routing.resolvers())
    if (resolver.role() == ResolverRole::kClients)
      ObserveDestination(resolver.name(), resolver.Destination(now.at), last_->dns_flip);
}

void FailoverHistory::ObserveDestination(const std::string& resolver, const std::string& destination,
                                         double unix_seconds) {
  if (!last_ || destination != last_->to) return;
  if (last_->followed.emplace(resolver, std::max(last_->dns_flip, unix_seconds)).second) ++saved_revision_;
}

void FailoverHistory::ObserveRecovery(const Outage& outage, const Now& now) {
  if (!last_ || last_->restored || now.Unix(outage.Start()) > last_->dns_flip) return;
  last_->restored = now.Unix(outage.End());
  ++saved_revision_;
}

void FailoverHistory::ObserveFormerSite(const SiteList& sites) {
  const SiteTracker* former = last_ && !last_->has_returned ? sites.Find(last_->from) : nullptr;
  if (former == nullptr) return;
  // Older state files have only the outages.
  const auto ended_later = [&](const OutageFact& outage) {
    return !outage.end_unknown && outage.end_unix_seconds > last_->dns_flip;
  };
  const Service& service = former->service();
  last_->has_returned =
      service.state() == OutageWatch::State::kUp || std::ranges::any_of(service.outages(), ended_later);
  if (last_->has_returned) ++saved_revision_;
}

void FailoverHistory::UpdateActiveSite(const SiteList& sites, const Routing& routing, Service& all_clients,
                                       const Now& now) {
  const std::map<std::string, int> votes = routing.Votes(sites, now.at);
  // If every resolver spreads its clients over several sites, none of them is the standby.
  if (votes.empty() && routing.LeadsToSeveralSites(now.at)) return all_clients.Hold("");
  // If no resolver leads to a site, the last active one remains so, also after a restart.
  const bool all_polled =
      std::ranges::all_of(routing.resolvers(), [&](auto& each) { return each.Response(now.at) != nullptr; });
  const SiteTracker* last_active = sites.Find(all_clients.last_holder());
  if (votes.empty() && all_polled && all_clients.open_outage() && last_active != nullptr)
    return all_clients.Hold(last_active->name());
  const std::optional<std::string> to = Winner(votes);
  if (!to || *to == all_clients.holder()) return;
  const std::string from = all_clients.last_holder();
  if (from.empty() || from == *to) return all_clients.Hold(*to);

  const SiteTracker* former = sites.Find(from);
  const SiteTracker* successor = sites.Find(*to);
  // A move to a site that is down begins an outage, which no poll may have confirmed yet. It must not count as planned.
  const bool failed = all_clients.open_outage() || (former != nullptr && former->WasDownRecently(now)) ||
                      (successor != nullptr && successor->service().open_outage());
  const char* observed_kind = failed ? "failover" : "switchover";
  all_clients.Failover({now.unix_seconds, from, *to, all_clients.holder().empty() ? "unseen" : observed_kind, {}});
  if (IsPreferred(sites, *to, from)) ++failbacks_;
}

JsonValue FailoverHistory::Save() const {
  const FailoverPhases phases = last_.value_or(FailoverPhases());
  return JsonObject{{"from", phases.from},
                    {"to", phases.to},
                    {"first_failure", phases.first_failure.value_or(0)},
                    {"declared", phases.declared.value_or(0)},
                    {"dns_flip", phases.dns_flip},
                    {"restored", phases.restored.value_or(0)},
                    {"returned", phases.has_returned},
                    {"followed", JsonObject(phases.followed.begin(), phases.followed.end())}};
}

void FailoverHistory::Restore(JsonView saved) {
  last_.reset();
  const std::optional<double> dns_flip = ReadUnixSeconds(saved["dns_flip"]);
  const std::string to(saved["to"].String().value_or(""));
  if (!dns_flip || to.empty()) return;
  last_ = FailoverPhases{.from = std::string(saved["from"].String().value_or("")),
                         .to = to,
                         .dns_flip = *dns_flip,
                         .first_failure = ReadUnixSeconds(saved["first_failure"]),
                         .declared = ReadUnixSeconds(saved["declared"]),
                         .restored = ReadUnixSeconds(saved["restored"]),
                         .has_returned = saved["returned"].Bool().value_or(false)};
  for (auto& [resolver, value] : saved["followed"].Members())
    if (const auto at = ReadUnixSeconds(value); at >= dns_flip) last_->followed[std::string(resolver)] = *at;
}
