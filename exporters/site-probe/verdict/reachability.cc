#include "exporters/site-probe/verdict/own_host.h"

#include <algorithm>

#include "exporters/site-probe/causes.h"

namespace {

bool IsIpv6(const std::string& address) { return IpVersionOf(address) == 6; }

bool IsConnectionFailure(PollOutcome outcome) {
  return outcome == PollOutcome::kSilent || outcome == PollOutcome::kClosed;
}

template <class Options>
void KeepConfigured(const std::vector<Options>& configured, std::set<std::string>& names) {
  std::erase_if(names, [&](auto& name) { return std::ranges::count(configured, name, &Options::name) == 0; });
}

// Reads the names under `key`. Older state files lack that key. In those, every scope of `service` counts as reached,
// unless it is down and was never observed to be up.
std::set<std::string> ReadReached(JsonView file, const char* key, std::string_view service) {
  std::set<std::string> names;
  for (auto name : file[key].Items()) names.emplace(name.String().value_or(""));
  if (file[key].exists()) return names;
  for (auto saved : file["services"].Items()) {
    const auto outages = saved["outages"].Items();
    const bool recovered_once =
        std::any_of(outages.begin(), outages.end(), [](auto outage) { return outage["end_unknown"].Bool() == false; });
    const bool was_up = !saved["open"].exists() || saved["open"]["last_ok_ago"].exists() || recovered_once;
    if (was_up && saved["service"].String() == service) names.emplace(saved["scope"].String().value_or(""));
  }
  return names;
}

}  // namespace

void Reachability::Configure(const SitesOptions& options) {
  observer_site_ = options.observer_site;
  ipv6_anchors_.clear();
  for (auto& anchor : options.anchors)
    if (IsIpv6(HostOf(anchor))) ipv6_anchors_.insert(anchor.name);
  KeepConfigured(options.sites, reached_sites_);
  KeepConfigured(options.resolvers, responsive_resolvers_);
  KeepConfigured(options.resolvers, site_resolvers_);
}

void Reachability::NoteIpv6Response() {
  if (!has_ipv6_) ++saved_revision_;
  has_ipv6_ = true;
}

void Reachability::Observe(const AnchorLook& look) {
  if (look.responded.IsYes() && ipv6_anchors_.contains(look.anchor)) NoteIpv6Response();
}

Result Reachability::Observe(const CheckLook& look, Conditions conditions) {
  if (!IsBuiltInCheck(look.check)) return ClassifyAt("", look.result.own_check_outcome(), conditions);
  const bool is_public = look.check == kPublicCheck;
  const PollOutcome outcome = is_public ? OutcomeAt(look.address, look.result) : look.result.outcome();
  if (IsIpv6(look.address) && outcome != PollOutcome::kSilent && outcome != PollOutcome::kLocalError)
    NoteIpv6Response();
  if (is_public && outcome == PollOutcome::kWorking && reached_sites_.insert(look.site).second) ++saved_revision_;
  return ClassifyAt(look.site, outcome, conditions);
}

Result Reachability::Observe(const PathLook& look, Conditions conditions) {
  if (look.dns.conclusive() && responsive_resolvers_.insert(look.resolver).second) ++saved_revision_;
  const bool is_site =
      look.destination != kSeveralSites && look.destination != kForeignAddress && look.destination != kNoAddress;
  if (is_site && site_resolvers_.insert(look.resolver).second) ++saved_revision_;
  // A resolver may serve its clients and drop queries from elsewhere.
  if (!look.http || !HasResponded(look.resolver)) return Result::kVoid;
  const std::string address = look.dns.addresses.empty() ? "" : look.dns.addresses.front();
  return ClassifyAt(is_site ? look.destination : "", OutcomeAt(address, *look.http), conditions);
}

PollOutcome Reachability::OutcomeAt(const std::string& address, const CheckResult& result) const {
  const PollOutcome outcome = result.outcome();
  if (outcome == PollOutcome::kSilent && IsIpv6(address) && !has_ipv6_) return PollOutcome::kLocalError;
  // If no site has ever passed, the configured URL may be wrong, or this host may lack a CA that users have.
  const bool maybe_misconfigured = result.reason == Reason::kRedirect || HasUnknownIssuer(result.reason);
  return maybe_misconfigured && reached_sites_.empty() ? PollOutcome::kRejectsExporter : outcome;
}

// `site` is the site whose public address was requested, or empty for any other target.
Result Reachability::ClassifyAt(const std::string& site, PollOutcome outcome, Conditions conditions) const {
  if (outcome == PollOutcome::kSilent && !conditions.network_worked) return Result::kVoid;
  const Result result = Classify(outcome, {.reached = true});
  if (result != Result::kFail || site.empty() || reached_sites_.contains(site)) return result;
  // Many routers do not forward requests from inside to their own public address, and a site may accept only its proxy.
  const bool maybe_proxy_only = conditions.served_by_proxy && IsConnectionFailure(outcome);
  return site == observer_site_ || maybe_proxy_only ? Result::kVoid : result;
}

std::optional<Found> Reachability::Explain(const SiteSnapshot& site, bool served_by_proxy) const {
  const std::optional<CheckResult>& last = site.public_check().last;
  if (!last) return site.public_check().causes.empty() ? std::nullopt : std::optional(Found{&kOwnNetworkFails});
  if (last->passed()) return std::nullopt;
  const bool reached = reached_sites_.contains(site.name);
  if (site.name == observer_site_ && !reached) return Found{&kNeverSeenFromInside};
  if (site.up.IsUnknown()) {
    const PollOutcome outcome = OutcomeAt(*std::min_element(site.addresses.begin(), site.addresses.end()), *last);
    const bool discounted = outcome != last->outcome();
    if (!reached && IsConnectionFailure(outcome) && served_by_proxy) return Found{&kBehindProxy};
    if (discounted && outcome == PollOutcome::kLocalError) return Found{&kNoIpv6};
    if (discounted && last->reason == Reason::kRedirect) return Found{&kOnlyRedirects};
  }
  return CauseOf(*last);
}

JsonObject Reachability::Save() const {
  return {{"reached", JsonArray(reached_sites_.begin(), reached_sites_.end())},
          {"heard", JsonArray(responsive_resolvers_.begin(), responsive_resolvers_.end())},
          {"led_to_site", JsonArray(site_resolvers_.begin(), site_resolvers_.end())},
          {"heard_ipv6", has_ipv6_}};
}

void Reachability::Restore(JsonView file) {
  reached_sites_.merge(ReadReached(file, "reached", "site"));
  responsive_resolvers_.merge(ReadReached(file, "heard", "site_path"));
  for (JsonView name : file["led_to_site"].Items()) site_resolvers_.emplace(name.String().value_or(""));
  has_ipv6_ = file["heard_ipv6"].Bool().value_or(false);
}
