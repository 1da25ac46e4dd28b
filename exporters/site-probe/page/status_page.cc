#include <algorithm>

#include "absl/strings/str_format.h"
#include "common/forecast/next_failure.h"
#include "common/system/internal_error.h"
#include "common/text/quantity.h"
#include "common/verdict/words.h"
#include "exporters/site-probe/causes.h"
#include "exporters/site-probe/forecast/forecast.h"
#include "exporters/site-probe/page/page.h"

namespace {

constexpr std::size_t kMaxCheckEvents = 200;
constexpr std::size_t kMaxCheckStrips = 50;

// Summarizes the forecast for the active site. NameExceptions() adds the other forecasts.
SurvivalCard NextFailureCard(const std::vector<Forecast>& forecasts, const SitesSnapshot& snapshot) {
  const std::vector<std::string> up = snapshot.SitesWith(true);
  if (up.empty()) return {};
  const bool active_is_up = std::count(up.begin(), up.end(), snapshot.active_site()) > 0;
  const std::string site = active_is_up ? snapshot.active_site() : up.at(0);
  const auto found =
      std::ranges::find_if(forecasts, [&](auto& each) { return each.by == "site" && each.gone == site; });
  const Forecast& forecast = forecasts.at(found - forecasts.begin());
  return CardFor(SurvivalAfter(forecast.after), {{"If site " + site + " fails", WhyAndRemedy(forecast)}});
}

ReportCell SiteStateCell(const SiteSnapshot& site, const Now& now) {
  if (site.up.IsUnknown()) return {"Unknown"};
  if (site.up.IsNo()) return {"Down since " + ClockText(site.service.Summary(now).down_unix_seconds, now), true};
  const CheckResult* last = RecentResult(site.public_check());
  if (last == nullptr) return {"Up when last checked"};
  if (!last->passed()) return {"Up, but the last request did not pass"};
  return {absl::StrFormat("Up, responds in %.0f ms", 1000 * Seconds(last->took()))};
}

ReportCell ServesClientsCell(const SiteSnapshot& site, const SitesSnapshot& snapshot) {
  const Tri are_sent = ClientsAreSentTo(site, snapshot);
  const Tri serves = Both(are_sent, site.fails_users ? Tri(false) : site.up);
  if (serves.IsUnknown()) return {"unknown"};
  if (serves.IsYes()) return {"yes"};
  return are_sent.IsYes() ? ReportCell{"no, but they are sent there", true} : ReportCell{"no"};
}

ReportCell CandidateCell(const SiteSnapshot& site, const SitesSnapshot& snapshot) {
  if (site.up.IsUnknown()) return {"unknown"};
  if (site.up.IsNo()) {
    const CheckSnapshot& check = site.public_check();
    return {"no: " + std::string(check.up.IsNo() ? ReasonWords(check.last.value().reason) : "it is down"), true};
  }
  const Tri accepted = site.provider_check().up;
  if (site.awaits_promotion && (accepted.IsYes() || site.ProviderAwaitsPromotion()))
    return {"after its promotion: it " + site.awaits_promotion->wording};
  if (site.name == snapshot.active_site() && !site.awaits_promotion) return {""};
  if (accepted.IsNo()) return {"no: it fails the DNS provider's check", true};
  return {accepted.IsYes() ? "yes" : "unknown"};
}

std::vector<ReportCell> SiteRow(const SiteSnapshot& site, const SitesSnapshot& snapshot) {
  return {{site.name, false, site.addresses.at(0)},
          SiteStateCell(site, snapshot.now),
          ServesClientsCell(site, snapshot),
          CandidateCell(site, snapshot)};
}

// Absent if the check needs no attention.
std::optional<ReportCell> CheckProblem(const CheckSnapshot& check, const Now& now) {
  if (check.repeated_outages && check.up.IsYes()) return ReportCell{check.repeated_outages->WithDetail(), true};
  if (!check.causes.empty()) {
    std::vector<std::string> addresses;
    for (auto& found : check.causes)
      if (!found.who.empty()) addresses.push_back(found.who);
    const bool is_bad = !check.up.IsUnknown() && check.causes.at(0).cause != &kAwaitsPromotion;
    return ReportCell{std::string(check.causes.at(0).is()), is_bad, Joined(addresses)};
  }
  if (!check.last) return ReportCell{"not checked yet"};
  if (!check.fresh) return ReportCell{"no recent result"};
  const std::optional<double> warning = check.certificate_warning_unix_seconds;
  if (warning && *warning < now.unix_seconds)
    return ReportCell{
        "a certificate is valid until " + ClockText(check.certificate.value().chain_not_after_unix_seconds, now), true};
  return std::nullopt;
}

// Lists the checks that need attention, and counts the others in the note.
ReportTable CheckTable(std::string title, const std::vector<CheckSnapshot>& checks, const Now& now) {
  ReportTable table{std::move(title), {"Check", "State", "Last success"}, {}, ""};
  for (auto& check : checks) {
    const std::optional<ReportCell> problem = CheckProblem(check, now);
    if (!problem) continue;
    const std::string passed = check.passed_unix_seconds ? ClockText(*check.passed_unix_seconds, now) : "none observed";
    table.rows.push_back({{check.name}, *problem, {passed}});
  }
  const std::size_t passing = checks.size() - table.rows.size();
  if (passing > 0)
    table.note = std::to_string(passing) + (passing == 1 ? " other check passes." : " other checks pass.");
  return table;
}

// A check that passes may have ended at a login or a maintenance page.
ReportTable RedirectTable(const SitesSnapshot& snapshot) {
  ReportTable table{"Redirected checks", {"Check", "Ended at"}, {}, ""};
  const auto add = [&](const std::string& name, const CheckSnapshot& check) {
    if (check.fresh && !check.last.value().ended_at.empty()) table.rows.push_back({{name}, {check.last->ended_at}});
  };
  for (auto& site : snapshot.sites)
    for (auto& check : site.checks) add(ScopeOfCheck(site.name, check.name), check);
  for (auto& check : snapshot.standalone_checks) add(check.name, check);
  return table;
}

// The headline for a configuration without sites.
ReportCard ChecksCard(const std::vector<CheckSnapshot>& checks, Tri isolated, const Now& now) {
  std::vector<std::string> failing, unknown, degraded;
  std::string runbook = "SiteDependencyDown";
  for (auto& check : checks) {
    if (check.up.IsNo() && failing.empty()) runbook = check.causes.at(0).fault().runbook;
    if (check.up.IsNo())
      failing.push_back(check.name);
    else if (check.up.IsUnknown())
      unknown.push_back(check.name);
    else if (CheckProblem(check, now))
      degraded.push_back(check.name);
  }
  if (!failing.empty()) return {Grade::kWarn, "Failing checks: " + Joined(failing), "", {}, runbook};
  if (!unknown.empty()) {
    const std::string lead = isolated.IsYes() ? kIsolatedLead : "";
    return {Grade::kUnknown, "Checks without a result: " + Joined(unknown), lead, {}, "SiteCheckUnknown"};
  }
  if (!degraded.empty()) return {Grade::kWarn, "Checks that need attention: " + Joined(degraded), "", {}, ""};
  return {Grade::kGood, "All checks pass", "", {}, ""};
}

void AddFaultRow(const Found& found, ReportCard& card) {
  card.AddFault(found.who, {found.who, Capitalised(found.WithDetail()) + "."});
}

void AddFaultRows(const std::vector<Found>& faults, ReportCard& card) {
  constexpr std::size_t kMaxRows = 5;
  for (std::size_t i = 0; i < faults.size() && i < kMaxRows; ++i) {
    const Found& found = faults.at(i);
    AddFaultRow(found, card);
    const std::pair<std::string, std::string> advice(kAdviceHeading, found.cause->do_now);
    if (!advice.second.empty() && std::ranges::count(card.rows, advice) == 0) card.rows.push_back(advice);
  }
  if (faults.size() > kMaxRows)
    card.rows.emplace_back("Also",
                           Quantity(faults.size() - kMaxRows, "more fault is", "more faults are") + " not shown.");
}

// Gives the card the grade of the worst fault, and names the faults that its headline leaves out.
void AddOtherFaults(const SitesSnapshot& snapshot, ReportCard& card) {
  std::vector<Found> faults = snapshot.RepeatedOutages();
  if (card.grade == Grade::kDown) {
    // The advice on the present outage stays the only one.
    if (!faults.empty()) AddFaultRow(faults.at(0), card);
    return;
  }
  faults.insert(faults.end(), snapshot.other_faults.begin(), snapshot.other_faults.end());
  std::ranges::stable_sort(faults, std::greater(), [](const Found& found) { return found.fault().level; });
  const auto is_outage = [](const std::vector<Found>& causes) { return WorstLevel(causes) == FaultLevel::kOutage; };
  if (!faults.empty() && (card.grade == Grade::kGood || card.runbook.empty() || is_outage(faults))) {
    const Found& worst = faults.at(0);
    if (worst.cause == &kOftenDown || worst.cause == &kActiveSiteOftenFails)
      card.title = snapshot.record + " is down again and again";
    else if (card.grade == Grade::kGood)
      card.title += ", but " + (worst.cause == &kFailsOften ? "fails now and then" : worst.who + " needs attention");
    card.grade = GradeOf(true, WorstLevel(faults));
    card.runbook = worst.fault().runbook;
  }
  const bool dns_misleads = is_outage(snapshot.name_server_faults);
  if (dns_misleads || std::ranges::any_of(snapshot.sites, is_outage, &SiteSnapshot::causes)) card.grade = Grade::kDown;
  AddFaultRows(faults, card);
}

std::vector<Story> SiteEvents(const SitesSnapshot& snapshot) {
  std::vector<Story> events = snapshot.all_clients.Stories();
  for (auto& site : snapshot.sites) std::ranges::move(site.service.Stories(), std::back_inserter(events));
  for (auto& path : snapshot.paths) std::ranges::move(path.service.Stories(), std::back_inserter(events));
  return events;
}

// Each check gets an equal share, so that those that fail often do not displace the others. The newest event is first.
std::vector<Story> CheckEvents(const std::vector<Service>& checks) {
  std::vector<Story> events;
  for (const Service& check : checks) {
    std::vector<Story> own = NewestFirst(check.Stories(check.open_cause()));
    // The log must get an outage that has ended even if the next one has begun.
    own.resize(std::min(own.size(), std::max<std::size_t>(2, kMaxCheckEvents / checks.size())));
    std::ranges::move(own, std::back_inserter(events));
  }
  return NewestFirst(std::move(events));
}

void AddCheckOutages(const SitesSnapshot& snapshot, Report& report) {
  std::vector<Story> events = CheckEvents(snapshot.check_outages);
  events.resize(std::min(events.size(), kMaxCheckEvents));
  std::ranges::move(report.events, std::back_inserter(events));
  report.events = NewestFirst(std::move(events));

  std::vector<ReportStrip> strips;
  for (const Service& check : snapshot.check_outages)
    if (WasDownLately(check, snapshot.now))
      strips.push_back(check.Day(ScopeInWords(kCheckService, check.options().scope), snapshot.now));
  std::ranges::stable_sort(strips, std::greater(),
                           [](const ReportStrip& strip) { return LastOf(strip.outages).second; });
  if (strips.size() > kMaxCheckStrips) {
    const std::string rest = Quantity(strips.size() - kMaxCheckStrips, "more check", "more checks");
    strips.resize(kMaxCheckStrips);
    strips.push_back({rest, snapshot.now.unix_seconds, {}, "outages that are not drawn"});
  }
  std::ranges::move(strips, std::back_inserter(report.strips));
}

Report SitesReport(const SitesSnapshot& snapshot) {
  Report report{HeadlineCard(snapshot),
                {},
                {{"Sites", {"Site", "State", "Serves clients", "Failover candidate"}, {}, ""}},
                {snapshot.all_clients.Day("All clients", snapshot.now)},
                SiteEvents(snapshot)};
  for (auto& site : snapshot.sites) {
    report.tables.at(0).rows.push_back(SiteRow(site, snapshot));
    ReportTable checks = CheckTable("Checks of " + site.name, site.checks, snapshot.now);
    if (!checks.rows.empty()) report.tables.push_back(std::move(checks));
    report.strips.push_back(site.service.Day(site.name, snapshot.now));
  }
  report.name = snapshot.record;
  report.forecasts = Forecasts(snapshot);
  report.next = NextFailureCard(report.forecasts, snapshot);
  return report;
}

}  // namespace

std::vector<Story> Events(const SitesSnapshot& snapshot) {
  std::vector<Story> events = SiteEvents(snapshot);
  std::ranges::move(CheckEvents(snapshot.check_outages), std::back_inserter(events));
  return events;
}

Report StatusReport(const SitesSnapshot& snapshot) {
  Report report;
  if (snapshot.sites.empty())
    report.now = ChecksCard(snapshot.standalone_checks, snapshot.anchors.isolated, snapshot.now);
  else
    report = SitesReport(snapshot);
  AddOtherFaults(snapshot, report.now);
  if (const std::string change = snapshot.all_clients.RecentChange(snapshot.now); !change.empty())
    report.now.rows.emplace_back("Last change", change);
  AddCheckOutages(snapshot, report);
  ReportTable files{"Target files", {"Problem"}, {}, ""};
  for (auto& message : snapshot.target_file_messages) files.rows.push_back({ReportCell{message}});
  if (!files.rows.empty()) report.tables.push_back(std::move(files));
  ReportTable checks = CheckTable("Checks", snapshot.standalone_checks, snapshot.now);
  if (!checks.rows.empty()) report.tables.push_back(std::move(checks));
  ReportTable redirects = RedirectTable(snapshot);
  if (!redirects.rows.empty()) report.tables.push_back(std::move(redirects));
  return report;
}
