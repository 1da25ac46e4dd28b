#include "exporters/site-probe/verdict/site_tracker.h"

#include <algorithm>

#include "exporters/site-probe/causes.h"
#include "exporters/site-probe/verdict/services.h"

namespace {

constexpr double kToleratedFailureRatio = 0.05;  // The alert rules use the same threshold by default.

}  // namespace

void SiteTracker::Configure(const SitesOptions& all, const SiteOptions& site) {
  service_.Configure(SiteServiceOptions(all, site.name));
  timeout_ = all.path.timeout;
  failure_window_.Configure(all.path.interval);
  dns_reaction_time_ = all.policy.detection_time() + all.policy.ttl;
  dns_return_time_ = all.policy.return_time() + FromSeconds(all.objectives.failover_overdue_seconds);
  if (site.name == all.sites.at(0).name) needs_.Forget();  // A reload may have made a standby the preferred site.
  ConfigureChecks(site.name, site.checks, all, checks_);
  addresses_.Configure(site.addresses, all.resolvers);
  const auto is_removed = [&](auto& item) { return std::ranges::count(site.addresses, item.first) == 0; };
  std::erase_if(streaks_, is_removed);
  std::erase_if(address_failures_, is_removed);
}

void SiteTracker::Observe(const CheckLook& look, const Attempt& attempt, bool network_worked, const Now& now) {
  CheckTracker& check = *checks_.Find(look.check);
  const bool fails_as_expected = look.check == kProviderCheck && needs_.awaited() && look.result.is_server_error();
  if (fails_as_expected) held_out_of_dns_until_ = attempt.end + dns_return_time_;
  check.CountAttempt(look, fails_as_expected ? Attempt{Result::kOk, attempt.begin, attempt.end} : attempt, now);
  if (service_.open_outage() || failure_window_.LowerBound(now.at) > kToleratedFailureRatio) check.BlameSite();
  if (look.check != kPublicCheck) return check.SetResult(look.result, attempt.end, network_worked, now);

  if (!look.result.passed()) address_failures_.insert_or_assign(look.address, CauseOf(look.result));
  if (attempt.result == Result::kFail) last_failure_ = CauseOf(look.result);
  std::optional<Attempt> site_attempt;
  for (const Attempt& counted : streaks_[look.address].Filter(attempt, look.result.responded())) {
    site_attempt = addresses_.Observe(look.address, counted, look.result);
    if (!site_attempt) continue;
    const Attempt merged = failure_window_.Merge(*site_attempt, kSiteOutageShare);
    if (RecordRequest(service_, merged, look.result, timeout_, now).opened)
      declared_unix_seconds_ = now.Unix(attempt.end);
  }
  // The public check describes the site as a whole, so it ignores one failing address of several.
  if (!site_attempt) return;
  check.SetResult(look.result, attempt.end, network_worked, now);
  if (site_attempt->result != Result::kVoid) service_.Looked(attempt.end);
}

void SiteTracker::Observe(const ForeignAddressLook& look) {
  addresses_.ObserveForeign(look.resolver, look.site == name() ? look.results : decltype(look.results)());
}

void SiteTracker::ObserveState(bool is_isolated, const Now& now) {
  const std::optional<double> before = up_since_unix_seconds_;
  if (is_isolated || service_.open_outage())
    up_since_unix_seconds_.reset();
  else if (!up_since_unix_seconds_ && service_.state() == OutageWatch::State::kUp)
    up_since_unix_seconds_ = now.unix_seconds;
  if (up_since_unix_seconds_ != before) ++saved_revision_;
}

JsonValue SiteTracker::Save(bool with_up_since) const {
  JsonObject saved{{"excused_needs", needs_.Save()}};
  if (with_up_since && up_since_unix_seconds_) saved.emplace_back("up_since", *up_since_unix_seconds_);
  return saved;
}

void SiteTracker::Restore(JsonView saved) {
  needs_.Restore(saved["excused_needs"]);
  up_since_unix_seconds_ = saved["up_since"].Number();
}

bool SiteTracker::WasDownRecently(const Now& now, double cached_seconds) const {
  if (service_.open_outage()) return true;
  if (service_.outages().empty()) return false;
  return now.unix_seconds - service_.outages().back().end_unix_seconds <= Seconds(dns_reaction_time_) + cached_seconds;
}

SiteSnapshot SiteTracker::Snapshot(const SiteOptions& options, const Now& now) const {
  SiteSnapshot site{name(), options.addresses, options.machines, options.has_provider_url, service_};
  site.up = Tri(service_.Summary(now).up);
  for (auto& check : checks_) site.checks.push_back(check.Snapshot(now.at));
  site.address_up = addresses_.States();
  if (service_.Known(now)) site.failure_ratio = site.public_check().failure_ratio;
  site.declared_unix_seconds = declared_unix_seconds_;
  site.up_since_unix_seconds = up_since_unix_seconds_;
  if (!site.up.IsYes()) return site;

  if (const std::optional<std::string>& need = needs_.awaited())
    site.awaits_promotion = {.cause = &kAwaitsPromotion, .who = name(), .wording = LackInWords(*need)};
  site.fails_users = needs_.fails_users();
  site.unwatched_addresses = addresses_.Unwatched();
  site.is_held_out_of_dns = now.at < held_out_of_dns_until_;
  for (auto& address : addresses_.Broken()) {
    const auto own = address_failures_.find(address);
    site.causes.push_back({&kAddressFails, address});
    const Found why = own != address_failures_.end() ? own->second : CauseOf(Reason::kDnsForeign);
    site.causes.push_back({why.cause, address, &kAddressFails, why.wording});
  }
  if (site.public_check().failure_ratio > kToleratedFailureRatio) {
    const Downtime& downtime = site.public_check().downtime;
    const std::string share = ShareInWords(downtime);
    site.causes.push_back({.cause = &kSomeRequestsFail, .who = name(), .detail = share});
    if (last_failure_)
      site.causes.push_back({last_failure_->cause, name(), &kSomeRequestsFail, last_failure_->wording});
  }
  const std::optional<CheckResult>& last = site.public_check().last;
  if (last && last->passed() && last->took() > timeout_ + last->allowance) site.causes.push_back({&kSlow, name()});
  return site;
}

bool IsPreferred(const SiteList& sites, const std::string& site, const std::string& other) {
  for (auto& each : sites) {
    if (each.name() == other) return false;
    if (each.name() == site) return true;
  }
  return false;
}
