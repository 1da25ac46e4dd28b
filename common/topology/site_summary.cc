#include "common/topology/site_summary.h"

#include <algorithm>

#include "common/verdict/words.h"

namespace {

constexpr char kByAnotherPath[] = "by another path than the link: its console, the provider, or a person on site";
constexpr char kKeptStopped[] =
    "PostgreSQL and any failover manager until that site has been made a standby, and the application until the "
    "failback. A reboot must not start them.";
constexpr char kSiteLostProcedure[] = "procedures/site-lost";

std::string CheckSiteAdvice() { return std::string("Check whether that site is running, ") + kByAnotherPath + "."; }

// How a report with a problem relates to a failed site or link.
enum class Bearing {
  kUnrelated,
  kOwnFault,  // The failure affects the service, which also has a fault elsewhere.
  kDegraded,  // The service works on another site, and lacks its servers on this one.
  kDown,      // The service spans several sites, and depended on this one.
  kContained  // The service or exporter runs only on this site.
};

// What the affected reports contribute to the card of the failure.
struct Consequences {
  bool is_outage = false;
  bool postgres_spans_sites = false;
  bool needs_promotion = false;
  bool is_standby_site = false;            // According to a site-probe, no user was sent there when it failed.
  bool is_former_site = false;             // According to a site-probe, users were. The other may have missed that.
  std::set<std::string> on_standbys = {};  // What the exporters say about the servers that could take over.
  std::set<std::string> on_dns = {};       // The advice of site-probe.
  std::set<std::string> failed_elsewhere = {};
};

std::string ListOf(const std::set<std::string>& names) { return Joined({names.begin(), names.end()}); }

bool IsPartElsewhere(const Forecast& forecast, const std::string& site) {
  return forecast.by == "part" && !SiteOfForecast(forecast).empty() && SiteOfForecast(forecast) != site;
}

// Returns the reasons that concern a server on another site.
std::vector<std::string> ReasonsElsewhere(const Report& report, const std::string& site) {
  std::set<std::string_view> servers;
  for (auto& forecast : report.forecasts)
    if (IsPartElsewhere(forecast, site)) servers.insert(forecast.gone);
  std::vector<std::string> reasons;
  for (const CardFault& fault : report.now.faults)
    if (servers.contains(fault.subject)) reasons.push_back(fault.text);
  return reasons;
}

// A service whose state is unknown may not work on another site either, so it keeps its own card.
Bearing BearingIfNoOtherFault(const Report& report) {
  return report.now.grade == Grade::kUnknown ? Bearing::kOwnFault : Bearing::kDegraded;
}

// site-probe lists each further fault under the name of its check, which for a site's own check is "SITE/CHECK".
Bearing BearingOfProbe(const Report& report, const SiteFailure& failure) {
  const ReportCard& card = report.now;
  if (card.grade == Grade::kDown && card.runbook == "SiteDown") {
    const bool has_users = std::ranges::any_of(report.forecasts, [&](auto& forecast) {
      return SiteOfForecast(forecast) == failure.site && !forecast.active_part.empty();
    });
    return has_users && failure.up.IsNo() ? Bearing::kDown : Bearing::kUnrelated;
  }
  // Its advice is to restore any site, and that may be the one that has to stay stopped.
  if (card.runbook == "SitesDown") return Bearing::kOwnFault;
  // Its advice on a promotion, or on moving DNS back, takes no account of the databases.
  const bool users_meet_standby = std::ranges::count(card.faults, kUnpromotedStandby, &CardFault::subject) > 0;
  if (users_meet_standby && (failure.up.IsNo() || !failure.former_leaders.empty())) return Bearing::kOwnFault;
  if (card.grade == Grade::kDown && card.runbook != "SiteCheckDown") return Bearing::kUnrelated;
  bool names_site = failure.up.IsNo();
  for (const CardFault& fault : card.faults) {
    if (fault.subject != failure.site && !fault.subject.starts_with(failure.site + "/")) return Bearing::kUnrelated;
    names_site = true;
  }
  return names_site && failure.extent != FailureExtent::kPart ? BearingIfNoOtherFault(report) : Bearing::kUnrelated;
}

// A report that names no site goes with its exporter. One that still runs may well watch Pi-holes that outlive the
// site.
Bearing BearingWithoutSite(const Reporter& reporter, const SiteFailure& failure) {
  const bool watches_database = TraitsOfProgram(reporter.program).is_database;
  const bool goes_with_site = failure.exporter_urls.contains(reporter.url) && (!reporter.responds || watches_database);
  return goes_with_site && failure.extent != FailureExtent::kPart ? Bearing::kContained : Bearing::kUnrelated;
}

Bearing BearingOf(const Report& report, const Reporter& reporter, const SiteFailure& failure) {
  const auto any = [&](auto is) { return std::ranges::any_of(report.forecasts, is); };
  const auto any_elsewhere = [&](auto is) {
    return any([&](auto& forecast) { return IsPartElsewhere(forecast, failure.site) && is(forecast); });
  };
  if (!any([](auto& forecast) { return !SiteOfForecast(forecast).empty(); }))
    return BearingWithoutSite(reporter, failure);
  if (any([](auto& forecast) { return TraitsOf(forecast).is_entry_point; })) return BearingOfProbe(report, failure);

  const bool is_affected = any([&](auto& part) {
    const bool counts = failure.extent != FailureExtent::kPart || part.role == kFormerLeaderRole;
    return part.by == "part" && part.site == failure.site && !part.healthy.IsYes() && counts;
  });
  if (!is_affected) return Bearing::kUnrelated;
  if (!any_elsewhere([](auto&) { return true; })) return Bearing::kContained;
  if (report.now.grade == Grade::kDown) {
    const bool leads_elsewhere =
        any_elsewhere([](auto& part) { return part.role == "leader" || part.role == "master"; });
    return TraitsOf(report.forecasts.at(0)).is_database && !leads_elsewhere ? Bearing::kDown : Bearing::kUnrelated;
  }
  const bool fails_elsewhere =
      any_elsewhere([](auto& part) { return part.healthy.IsNo(); }) || !ReasonsElsewhere(report, failure.site).empty();
  return fails_elsewhere ? Bearing::kOwnFault : BearingIfNoOtherFault(report);
}

void AddConsequences(const Report& report, Bearing bearing, const std::string& site, Consequences& all) {
  if (report.forecasts.empty() || bearing == Bearing::kContained) return;
  const ServiceKind& kind = TraitsOf(report.forecasts.at(0));
  all.postgres_spans_sites = all.postgres_spans_sites || kind.needs_fencing;
  all.is_outage = all.is_outage || bearing == Bearing::kDown;
  all.is_standby_site = all.is_standby_site || report.now.runbook == "SiteStandbyNotReady";
  all.is_former_site = all.is_former_site || report.now.runbook == "SiteDown";
  if (kind.is_entry_point && bearing != Bearing::kOwnFault)
    for (auto& [heading, text] : report.now.rows)
      if (heading.starts_with(kAdviceHeading) && text != CheckSiteAdvice()) all.on_dns.insert(text);
  if (kind.is_entry_point || bearing != Bearing::kDown) return;
  all.needs_promotion = all.needs_promotion || report.now.runbook == "PostgresPromoteByHand";
  for (std::string& reason : ReasonsElsewhere(report, site)) all.on_standbys.insert(std::move(reason));
  // A standby without its leader may lag, which is no fault of its own.
  const std::set<std::string> silent(report.failed_machines.begin(), report.failed_machines.end());
  for (auto& part : report.forecasts)
    if (IsPartElsewhere(part, site) && part.healthy.IsNo() && (part.role.empty() || silent.contains(part.machine)))
      all.failed_elsewhere.insert(part.gone);
}

// The exporter's advice may concern the failed site. Its reasons stay wherever they may name another fault.
void WithdrawAdvice(Report& report, Bearing bearing) {
  const bool keeps_reasons = bearing == Bearing::kOwnFault || bearing == Bearing::kDegraded;
  std::erase_if(report.now.rows, [&](auto& row) {
    return row.first != kLastChangeHeading && (!keeps_reasons || row.first.starts_with(kAdviceHeading));
  });
  if (!keeps_reasons) report.now.faults.clear();
  report.now.runbook.clear();
  report.next = {};
}

bool DependsOnSite(Bearing bearing) { return bearing == Bearing::kDown || bearing == Bearing::kContained; }

// What is silent behind a broken link may well be up.
void DoubtWhatIsBehindLink(Report& report, Bearing bearing, const std::string& site) {
  for (Forecast& forecast : report.forecasts)
    if (forecast.site == site && forecast.healthy.IsNo()) forecast.healthy = Tri();
  if (report.forecasts.empty() || !DependsOnSite(bearing)) return;
  report.now = {};
  report.now.title = "The state of " + ServiceLabel(report.forecasts.at(0)) + " cannot be seen from here";
}

std::string WhoServes(const SiteFailure& failure) {
  const bool is_one = failure.serving_sites.size() == 1;
  return (is_one ? "Site " : "Sites ") + ListOf(failure.serving_sites) + (is_one ? " serves" : " serve") + " the users";
}

void AddRows(const std::string& heading, const std::set<std::string>& texts, ReportCard& card) {
  for (auto& text : texts) card.rows.emplace_back(heading, text);
}

ReportCard LinkCard(const SiteFailure& failure) {
  const std::string serves = failure.serving_sites.contains(failure.site) ? "its users" : failure.public_name;
  return {.grade = Grade::kWarn,
          .title = "The link to site " + failure.site + " is down",
          .lead = "That site still serves " + serves + ", so do not promote a standby.",
          .rows = {{"Why", "None of its database servers responds from here, but its public address does."},
                   {"Do now",
                    "Check the tunnel or network between the sites. If it works, check the database servers there."}},
          .runbook = "SiteLinkDown"};
}

ReportCard SiteOrLinkCard(const SiteFailure& failure, const Consequences& consequences) {
  return {.grade = consequences.is_outage && !failure.up.IsYes() ? Grade::kDown : Grade::kUnknown,
          .title = "Site " + failure.site + " does not respond: the site or the link to it is down",
          .lead = "Its servers may still accept writes, so do not promote a standby before you know which.",
          .rows = {{"Do now", CheckSiteAdvice()}},
          .runbook = consequences.needs_promotion ? kSiteLostProcedure : ""};
}

ReportCard LostSiteCard(const SiteFailure& failure, const Consequences& consequences) {
  ReportCard card{.grade = consequences.is_outage ? Grade::kDown : Grade::kWarn,
                  .title = "Site " + failure.site + " is down",
                  .lead = "It does not serve " + failure.public_name + ", and none of its database servers responds.",
                  .rows = {},
                  .runbook = consequences.postgres_spans_sites ? kSiteLostProcedure : "SiteDown"};
  if (!consequences.is_outage && !failure.serving_sites.empty())
    card.title = WhoServes(failure) + "; site " + failure.site + " is down";
  if (consequences.needs_promotion) {
    const std::string leader = failure.leaders.empty() ? "the old leader" : ListOf(failure.leaders);
    card.rows.emplace_back("Do now", "PostgreSQL needs a manual promotion. First confirm that " + leader + " is off, " +
                                         kByAnotherPath + ". Only then promote the standby, as the runbook describes.");
  }
  AddRows("Standby", consequences.on_standbys, card);
  AddRows("DNS", consequences.on_dns, card);
  if (consequences.postgres_spans_sites)
    card.rows.emplace_back(
        "Before it returns",
        std::string("If another site has taken over PostgreSQL, these must stay stopped there: ") + kKeptStopped);
  return card;
}

ReportCard LostStandbyCard(const SiteFailure& failure) {
  return {.grade = Grade::kWarn,
          .title = WhoServes(failure) + "; the standby site " + failure.site + " does not respond",
          .lead = "Neither its public address nor its database servers respond, so no failover to it is possible.",
          .rows = {{"Do now", CheckSiteAdvice()}},
          .runbook = "SiteStandbyNotReady"};
}

ReportCard TakeoverCard(const SiteFailure& failure, const Consequences& consequences) {
  const std::string& site = failure.site;
  const std::string former = ListOf(failure.former_leaders);
  const std::string rule = "the former leader on site " + site + " must stay stopped";
  std::string title = Capitalised(rule);
  if (failure.up.IsNo()) title = "Site " + site + " is down, and its former leader must stay stopped";
  if (!failure.serving_sites.empty()) title = WhoServes(failure) + "; " + rule;
  ReportCard card{.grade = consequences.is_outage ? Grade::kDown : Grade::kWarn,
                  .title = title,
                  .lead = "Another site has taken over PostgreSQL. " + former + " would return as a second leader.",
                  .rows = {},
                  .runbook = kSiteLostProcedure};
  // Silence from here does not prove that the former leader is off.
  if (!failure.up.IsNo() && failure.extent != FailureExtent::kPart)
    card.rows.emplace_back("Do now", "Confirm that " + former + " is off, " + kByAnotherPath + ".");
  card.rows.emplace_back("Keep stopped", "On site " + site + ": " + kKeptStopped);
  AddRows("DNS", consequences.on_dns, card);
  return card;
}

ReportCard CardOfFailure(const SiteFailure& failure, const Consequences& consequences) {
  if (!failure.former_leaders.empty()) return TakeoverCard(failure, consequences);
  if (failure.extent == FailureExtent::kLink) return LinkCard(failure);
  if (failure.extent == FailureExtent::kSiteOrLink) return SiteOrLinkCard(failure, consequences);
  const bool had_only_standbys =
      consequences.is_standby_site && !consequences.is_former_site && failure.leaders.empty();
  if (had_only_standbys && !consequences.is_outage && !failure.serving_sites.empty()) return LostStandbyCard(failure);
  return LostSiteCard(failure, consequences);
}

}  // namespace

SiteSummary SummarizeSites(std::vector<Reporter>& reporters, const std::vector<SiteFailure>& failures) {
  SiteSummary summary;
  for (const SiteFailure& failure : failures) {
    Consequences consequences;
    for (Reporter& reporter : reporters)
      for (Report& report : reporter.reports) {
        const bool is_open = report.now.grade != Grade::kGood && !summary.details.contains(&report);
        const Bearing bearing = is_open ? BearingOf(report, reporter, failure) : Bearing::kUnrelated;
        if (bearing == Bearing::kUnrelated) continue;
        AddConsequences(report, bearing, failure.site, consequences);
        WithdrawAdvice(report, bearing);
        if (failure.extent == FailureExtent::kLink) DoubtWhatIsBehindLink(report, bearing, failure.site);
        if (bearing != Bearing::kOwnFault) summary.details.insert(&report);
      }
    if (failure.extent == FailureExtent::kSite && failure.up.IsNo()) summary.lost_sites.insert(failure.site);
    ReportCard& card = summary.cards.emplace_back(CardOfFailure(failure, consequences));
    if (!consequences.failed_elsewhere.empty())
      card.rows.emplace_back("Also not healthy", ListOf(consequences.failed_elsewhere) + ".");
  }
  std::stable_partition(summary.cards.begin(), summary.cards.end(),
                        [](auto& card) { return card.grade == Grade::kDown; });
  return summary;
}

std::set<const Report*> ReportsBehindLinks(const std::vector<Reporter>& reporters,
                                           const std::vector<SiteFailure>& failures) {
  std::set<const Report*> reports;
  for (const SiteFailure& failure : failures) {
    if (failure.extent != FailureExtent::kLink) continue;
    for (const Reporter& reporter : reporters)
      for (const Report& report : reporter.reports)
        if (report.now.grade != Grade::kGood && DependsOnSite(BearingOf(report, reporter, failure)))
          reports.insert(&report);
  }
  return reports;
}
