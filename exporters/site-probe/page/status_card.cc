// The card at the top of the status page: whether the public name works, why not, and what to do.
#include <algorithm>

#include "common/topology/site_failure.h"
#include "exporters/site-probe/causes.h"
#include "exporters/site-probe/page/page.h"

namespace {

using CardRow = std::pair<std::string, std::string>;

constexpr char kRemoveAddress[] = "Remove the address of the failed site from DNS.";
constexpr char kConfigureCaFile[] =
    "If users trust that certificate, configure its CA file under public: tls: {ca_file: FILE}.";

// Users may trust an issuer that only the exporter does not know.
bool MayNeedCaFile(const CheckResult* result) {
  return result != nullptr && !result->by_ca_file && HasUnknownIssuer(result->reason);
}

void AddCauses(const std::vector<Found>& causes, ReportCard& card) {
  for (auto& found : causes) card.rows.emplace_back("Why", found.who + ": " + found.WithDetail() + ".");
  if (!causes.empty() && !causes.at(0).cause->do_now.empty())
    card.rows.emplace_back(kAdviceHeading, causes.at(0).cause->do_now);
}

ReportCard CardWithCauses(Grade grade, std::string title, std::string lead, const std::vector<Found>& causes,
                          std::string_view runbook) {
  ReportCard card{grade, std::move(title), std::move(lead), {}, std::string(runbook)};
  AddCauses(causes, card);
  return card;
}

bool IsSilent(const CheckSnapshot& check) {
  return check.fresh && OutcomeOf(check.last.value().reason) == PollOutcome::kSilent;
}

// Whether the site has several checks besides the built-in ones, and none of them gets a response.
bool AllOtherChecksTimeOut(const SiteSnapshot& site) {
  int others = 0;
  for (auto& check : site.checks) {
    if (IsBuiltInCheck(check.name)) continue;
    if (!IsSilent(check)) return false;
    ++others;
  }
  return others > 1;
}

std::string WhyDown(const SiteSnapshot& site, const SitesSnapshot& snapshot) {
  const std::string& name = site.name;
  const CheckResult* last = RecentResult(site.public_check());
  std::string why = "The check of " + name + " has no recent result.";
  if (last != nullptr && last->passed())
    why = name + " has responded again. The next polls show whether it has recovered.";
  else if (last != nullptr)
    why = "The request for " + snapshot.record + " fails at " + name + ": " + std::string(CauseOf(*last).is()) + ".";
  if (MayNeedCaFile(last)) why += std::string(" ") + kConfigureCaFile;
  if (AllOtherChecksTimeOut(site) && !snapshot.anchors.isolated.IsYes())
    why += " None of its other checks gets a response either, which suggests a power or network failure there.";
  return why;
}

// Sites may be down for different reasons.
std::string WhySitesAreDown(const SitesSnapshot& snapshot) {
  std::string why;
  for (auto& site : snapshot.sites)
    if (site.up.IsNo()) why += (why.empty() ? "" : " ") + WhyDown(site, snapshot);
  return why;
}

CardRow DownSitesRow(const std::vector<std::string>& down, const SitesSnapshot& snapshot) {
  return {"Why", "Site " + Joined(down) + " is down. " + WhySitesAreDown(snapshot)};
}

// Empty if the resolver has no known destination.
std::string DestinationText(const ResolverSnapshot& resolver) {
  const std::string& destination = resolver.destination;
  if (destination == kSeveralSites) return "several sites at once";
  if (destination == kForeignAddress && !resolver.last.value().addresses.empty())
    return std::ranges::min(resolver.last->addresses) + ", which belongs to no site";
  if (destination == kForeignAddress) return "an address that belongs to no site";
  return destination == kNoAddress ? "no address" : destination;
}

std::string WhereClientsGo(const SitesSnapshot& snapshot) {
  std::map<std::string, std::vector<std::string>> by_destination;
  std::vector<std::string> unpolled;
  for (auto& resolver : snapshot.resolvers)
    if (resolver.role == ResolverRole::kClients)
      (resolver.fresh ? by_destination[DestinationText(resolver)] : unpolled).push_back(resolver.name);
  std::string text = unpolled.empty() ? "" : "There is no recent result for " + Joined(unpolled) + ".";
  for (auto& [destination, resolvers] : by_destination) {
    const bool one = resolvers.size() == 1;
    if (!text.empty()) text += " ";
    text += (one ? "Resolver " : "Resolvers ") + Joined(resolvers);
    if (destination.empty())
      text += one ? " gives no usable response." : " give no usable response.";
    else
      text += (one ? " sends clients to " : " send clients to ") + destination + ".";
  }
  return text;
}

// The exporter knows neither whether the site fails only for itself, nor whether the standby can do more than respond.
std::string ChecksBeforeManualMove(const std::string& site, const std::string& standby, const std::string& record) {
  return "Request " + record + " from another network. If that fails too, repair " + site + ". Point DNS to " +
         standby + " only if " + standby + " accepts writes.";
}

// Whether the DNS provider will move the clients of a site that is down to `standby`, and when.
std::string FailoverAdvice(const SiteSnapshot& site, const std::string& standby, const SitesSnapshot& snapshot) {
  if (!snapshot.record_site.empty() && snapshot.record_site != site.name)
    return "Wait: DNS points to " + snapshot.record_site + " already, and clients follow as their caches expire.";
  if (site.public_check().up.IsYes()) return "Wait for the next polls.";
  if (snapshot.FindSite(standby)->ProviderAwaitsPromotion())
    return "Request " + snapshot.record + " from another network. If that fails too, repair " + site.name +
           ", or promote " + standby + " as the runbook describes. DNS moves the clients only after the promotion.";
  const std::string checks = ChecksBeforeManualMove(site.name, standby, snapshot.record);
  if (auto& deadline = site.failover_deadline) {
    const std::string time = ClockText(deadline->unix_seconds, snapshot.now);
    if (deadline->missed.IsYes()) return checks + " The DNS provider should have moved the clients by " + time + ".";
    if (snapshot.FindSite(standby)->awaits_promotion)
      return "The DNS provider should send clients to " + standby + " by " + time +
             ", but that site serves them only after its promotion.";
    return "Wait: the DNS provider should send clients to " + standby + " by " + time + ".";
  }
  if (site.provider_check().passed_unix_seconds > site.declared_unix_seconds)
    return checks + " The DNS provider will not move the clients, because " + site.name + " still passes its check.";
  return checks;
}

// After a takeover, starting the other site would start a former database leader.
ReportCard AllSitesDownCard(const SitesSnapshot& snapshot) {
  const std::string advice = "Request " + snapshot.record +
                             " from another network. If that fails too, repair the site that served users last.";
  return {Grade::kDown,
          "No site serves " + snapshot.record,
          "Users are not served, wherever DNS sends them.",
          {{"Why", WhySitesAreDown(snapshot)}, {kAdviceHeading, advice}},
          "SitesDown"};
}

ReportCard ActiveSiteDownCard(const SiteSnapshot& site, const SitesSnapshot& snapshot) {
  const std::vector<std::string> up = snapshot.SitesWith(true);
  const Headline outage = site.service.Summary(snapshot.now);
  ReportCard card{Grade::kDown,
                  "Site " + site.name + " is down",
                  "It has not served " + snapshot.record + " " + ForSince(outage, snapshot.now) + ".",
                  {{"Why", WhyDown(site, snapshot)}, {"Clients", WhereClientsGo(snapshot)}},
                  "SiteDown"};
  // A name server that keeps this site has its own advice, and waiting would not help then.
  if (std::ranges::count(snapshot.name_server_faults, &kNameServerKeepsFailedSite, &Found::cause) == 0)
    card.rows.emplace_back(kAdviceHeading, up.empty() ? "Repair it." : FailoverAdvice(site, up.at(0), snapshot));
  return card;
}

// Clients are sent to a standby that awaits its promotion. The cause of their path has the advice.
ReportCard StandbyCard(const Found& why, const SitesSnapshot& snapshot) {
  const std::vector<std::string> down = snapshot.SitesWith(false);
  const Headline outage = snapshot.all_clients.Summary(snapshot.now);
  ReportCard card{Grade::kDown,
                  std::string(snapshot.AnyPathUp() ? "Some clients" : "Clients") + " of " + snapshot.record +
                      " are sent to a standby that is not promoted",
                  "They have not been served " + ForSince(outage, snapshot.now) + ".",
                  {},
                  std::string(why.fault().runbook)};
  card.AddFault("Why", {kUnpromotedStandby, "Resolver " + why.who + " " + why.WithDetail() + "."});
  if (!down.empty()) card.rows.push_back(DownSitesRow(down, snapshot));
  card.rows.emplace_back("Clients", WhereClientsGo(snapshot));
  card.rows.emplace_back(kAdviceHeading, why.cause->do_now);
  for (const Found& fault : snapshot.other_faults)
    if (fault.cause == &kProviderCheckMisleads)
      card.rows.emplace_back("Afterwards",
                             "Site " + fault.who + " " + fault.WithDetail() + ". " + std::string(fault.cause->do_now));
  return card;
}

// Clients are not served although the active site is not down.
ReportCard ClientsNotServedCard(const SitesSnapshot& snapshot) {
  const bool some_served = snapshot.several_sites_in_dns || snapshot.AnyPathUp();
  const Headline outage = snapshot.all_clients.Summary(snapshot.now);
  ReportCard card{Grade::kDown,
                  (some_served ? "Some clients do not reach " : "No client reaches ") + snapshot.record,
                  "They have not been served " + ForSince(outage, snapshot.now) + ".",
                  {},
                  "SiteUnreachable"};
  const std::vector<std::string> down = snapshot.SitesWith(false);
  if (down.empty()) {
    AddCauses(snapshot.PathCauses(false), card);
    card.rows.emplace_back("Clients", WhereClientsGo(snapshot));
    return card;
  }
  card.rows = {DownSitesRow(down, snapshot), {"Clients", WhereClientsGo(snapshot)}};
  const bool is_cached = std::ranges::any_of(snapshot.resolvers, [&](auto& resolver) {
    return resolver.role == ResolverRole::kClients && std::ranges::count(down, resolver.destination) > 0;
  });
  card.runbook = is_cached || snapshot.several_sites_in_dns ? "SiteResolverStale" : "SiteUnreachable";
  if (snapshot.several_sites_in_dns) {
    card.rows.emplace_back(kAdviceHeading, kRemoveAddress);
  } else if (!snapshot.name_server_faults.empty()) {
    card.runbook = snapshot.name_server_faults.at(0).fault().runbook;
  } else if (is_cached) {
    card.rows.emplace_back(kAdviceHeading,
                           "Flush the cache of each resolver that still points to " + Joined(down) + ".");
  } else if (std::ranges::count(snapshot.resolvers, std::string(kForeignAddress), &ResolverSnapshot::destination) > 0) {
    card.rows.emplace_back(
        kAdviceHeading,
        "Check to which site the proxy at that address sends clients. Choose another one only if it accepts writes.");
  } else {
    AddCauses(snapshot.PathCauses(false), card);
  }
  return card;
}

// Clients are served, but the state of every site is unknown.
ReportCard SitesUnknownCard(const SitesSnapshot& snapshot) {
  ReportCard card{Grade::kUnknown,
                  snapshot.record + " is up, but the state of its sites is unknown",
                  WhereClientsGo(snapshot),
                  {},
                  "SiteNobodyLooking"};
  for (auto& site : snapshot.sites) AddCauses(site.causes, card);
  return card;
}

// Nothing proves that the site to which clients are sent is up.
ReportCard ServiceUnknownCard(const SitesSnapshot& snapshot) {
  ReportCard card{Grade::kUnknown, "It is unknown whether " + snapshot.record + " is up", "", {}, "SiteNobodyLooking"};
  if (snapshot.anchors.isolated.IsYes()) {
    card.lead = kIsolatedLead;
    return card;
  }
  const SiteSnapshot* active = snapshot.FindSite(snapshot.active_site());
  card.lead = "No site has given a conclusive response recently.";
  if (active != nullptr && ClientsAreSentTo(*active, snapshot).IsYes())
    card.lead = "Clients are sent to " + active->name + ", but the exporter cannot verify that they are served there.";
  else if (active != nullptr)
    card.lead = "Clients were last sent to " + active->name + ", whose state is unknown.";
  const SiteSnapshot& site = active != nullptr ? *active : snapshot.sites.at(0);
  const CheckSnapshot& check = site.public_check();
  AddCauses(site.causes, card);
  if (MayNeedCaFile(RecentResult(check))) card.rows.emplace_back(kAdviceHeading, kConfigureCaFile);
  if (check.passed_unix_seconds)
    card.rows.emplace_back("Last success", ClockText(*check.passed_unix_seconds, snapshot.now));
  return card;
}

// Sites are up, but nothing proves that DNS sends clients to them.
ReportCard RoutingUnknownCard(const SitesSnapshot& snapshot) {
  const std::vector<std::string> up = snapshot.SitesWith(true);
  const std::string reason =
      snapshot.paths.empty() ? "configure the resolvers that they use." : "no resolver gives a conclusive response.";
  ReportCard card{Grade::kUnknown,
                  up.size() > 1 ? "Sites " + Joined(up) + " are up" : "Site " + Joined(up) + " is up",
                  "It is unknown whether clients are sent there: " + reason,
                  {},
                  "SiteNobodyLooking"};
  if (const auto down = snapshot.SitesWith(false); !down.empty()) card.rows.push_back(DownSitesRow(down, snapshot));
  AddCauses(snapshot.PathCauses(Tri()), card);
  for (auto& site : snapshot.sites)
    if (site.up.IsYes()) AddCauses(site.causes, card);
  return card;
}

// Clients are served, but another site than the active one is down.
ReportCard OtherSiteDownCard(const std::vector<std::string>& down, const SitesSnapshot& snapshot) {
  ReportCard card{Grade::kWarn,
                  snapshot.record + " is up, but site " + Joined(down) + " is down",
                  "Clients are served now.",
                  {{"Why", WhySitesAreDown(snapshot)}, {"Clients", WhereClientsGo(snapshot)}},
                  "SiteStandbyNotReady"};
  if (snapshot.several_sites_in_dns) {
    card.lead = "DNS sends some clients there, which have to retry.";
    card.rows.emplace_back(kAdviceHeading, kRemoveAddress);
    card.runbook = "SiteDown";
  } else if (std::ranges::any_of(down, [&](auto& site) { return snapshot.FailedOverFrom(site); })) {
    // The page refers to the same runbook as the alert that is still firing.
    card.lead = "Clients are served by " + snapshot.active_site() + " instead.";
    card.runbook = "SiteDown";
  } else if (down.size() == 1 && IsSilent(snapshot.FindSite(down.at(0))->public_check())) {
    card.title = snapshot.record + " is up, but the standby site " + down.at(0) + " does not respond";
  }
  return card;
}

// Clients are served and no site is down. Partial failures remain possible.
ReportCard ServiceUpCard(const SitesSnapshot& snapshot) {
  const std::string is_up = snapshot.record + " is up";
  const std::string lead = WhereClientsGo(snapshot);
  for (auto& site : snapshot.sites) {
    if (!site.up.IsYes() || site.causes.empty()) continue;
    const Cause* worst = &site.causes.at(0).fault();
    const std::string title = is_up + (worst == &kSlow ? ", but slow" : ", but not for all clients");
    return CardWithCauses(Grade::kWarn, title, lead, site.causes, worst->runbook);
  }
  if (const std::vector<Found> causes = snapshot.PathCauses(false); !causes.empty())
    return CardWithCauses(Grade::kWarn, is_up + ", but not through each resolver", lead, causes, "SiteResolverDown");
  for (auto& site : snapshot.sites)
    if (!site.causes.empty())
      return CardWithCauses(Grade::kWarn, is_up + ", but the state of " + site.name + " is unknown", lead, site.causes,
                            "SiteNobodyLooking");
  return {Grade::kGood, is_up, lead, {}, ""};
}

ReportCard ServiceCard(const SitesSnapshot& snapshot) {
  const std::vector<std::string> down = snapshot.SitesWith(false);
  const bool any_up = !snapshot.SitesWith(true).empty();
  const SiteSnapshot* active = snapshot.FindSite(snapshot.active_site());
  const Tri served = snapshot.all_clients_up;

  if (down.size() == snapshot.sites.size()) return AllSitesDownCard(snapshot);
  if (active != nullptr && active->up.IsNo()) return ActiveSiteDownCard(*active, snapshot);
  const std::vector<Found> path_causes = snapshot.PathCauses(false);
  for (const Cause* cause : {&kSentToStandby, &kDnsReturnAwaited}) {
    const auto why = std::ranges::find(path_causes, cause, &Found::cause);
    if (served.IsNo() && why != path_causes.end()) return StandbyCard(*why, snapshot);
  }
  if (served.IsNo()) return ClientsNotServedCard(snapshot);
  if (served.IsYes() && !any_up && down.empty()) return SitesUnknownCard(snapshot);
  const bool active_unproven = active != nullptr && active->up.IsUnknown() && served.IsUnknown();
  if (!any_up || active_unproven) return ServiceUnknownCard(snapshot);
  if (served.IsUnknown()) return RoutingUnknownCard(snapshot);
  if (!down.empty()) return OtherSiteDownCard(down, snapshot);
  return ServiceUpCard(snapshot);
}

}  // namespace

const CheckResult* RecentResult(const CheckSnapshot& check) { return check.fresh ? &check.last.value() : nullptr; }

// The active site is remembered while no resolver responds, so it does not show where clients go now.
Tri ClientsAreSentTo(const SiteSnapshot& site, const SitesSnapshot& snapshot) {
  const ResolverRole role = snapshot.paths.empty() ? ResolverRole::kAuthoritative : ResolverRole::kClients;
  bool go_elsewhere = false;
  for (auto& resolver : snapshot.resolvers) {
    if (resolver.role != role) continue;
    if (resolver.destination == site.name) return true;
    go_elsewhere = go_elsewhere || snapshot.FindSite(resolver.destination) != nullptr;
  }
  return go_elsewhere && !snapshot.several_sites_in_dns ? Tri(false) : Tri();
}

ReportCard HeadlineCard(const SitesSnapshot& snapshot) {
  ReportCard card = ServiceCard(snapshot);
  const std::vector<Found>& faults = snapshot.name_server_faults;
  if (faults.empty()) return card;
  const Cause* first = &faults.at(0).fault();
  const char* but = first == &kAllNameServersFail ? ", but its name servers fail" : ", but its name servers disagree";
  if (card.grade == Grade::kGood)
    return CardWithCauses(Grade::kWarn, card.title + but, card.lead, faults, first->runbook);
  AddCauses(faults, card);
  return card;
}
