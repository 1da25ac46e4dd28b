// The status page of the Pi-holes.
#include <algorithm>
#include <map>

#include "common/forecast/next_failure.h"
#include "common/system/internal_error.h"
#include "common/verdict/words.h"
#include "exporters/pihole/forecast/forecast.h"
#include "exporters/pihole/page/page.h"

namespace {

constexpr std::size_t kMaxCardRows = 6;

// Why the Pi-hole is unhealthy or its state is unknown. Empty if it is healthy.
std::string Why(const PiholeSnapshot& pihole) {
  if (pihole.diagnosis.cause != nullptr || pihole.state) return Explain(pihole.diagnosis);
  return "no response has been conclusive yet";
}

bool HasNote(const PiholeSnapshot& pihole) {
  return pihole.diagnosis.cause != nullptr && pihole.diagnosis.cause->level == FaultLevel::kNote;
}

std::vector<const PiholeSnapshot*> RoutesAndPiholes(const PiholesSnapshot& snapshot) {
  std::vector<const PiholeSnapshot*> all;
  for (auto& route : snapshot.routes) all.push_back(&route);
  for (auto& pihole : snapshot.piholes) all.push_back(&pihole);
  return all;
}

// Adds the advice for each cause. The worst cause provides the lead and the runbook.
void AddAdvice(const std::vector<const PiholeSnapshot*>& troubled, ReportCard& card) {
  auto is_worse = [](const PiholeCause* a, const PiholeCause* b) { return a->rank() > b->rank(); };
  std::map<const PiholeCause*, std::vector<std::string>, decltype(is_worse)> by_cause;
  for (const PiholeSnapshot* pihole : troubled) by_cause[pihole->diagnosis.cause].push_back(pihole->name);
  const bool one = troubled.size() == 1;
  for (auto& [cause, names] : by_cause) {
    card.rows.emplace_back(one ? "Do now" : "Do now on " + Joined(names), cause->do_now);
    if (!card.lead.empty()) continue;
    card.lead = (one ? "Its clients " : "Clients of " + Joined(names) + " ") + std::string(cause->client_impact);
    card.runbook = cause->runbook;
  }
}

// Has a row for each Pi-hole with a cause, or for each reason if there are many, followed by the advice.
ReportCard TroubleCard(const PiholesSnapshot& snapshot) {
  ReportCard card{Grade::kWarn, "", "", {}, ""};
  std::vector<const PiholeSnapshot*> troubled;
  std::vector<std::string> unhealthy, unknown;
  std::map<std::string, std::vector<std::string>> by_reason;
  for (const PiholeSnapshot* each : RoutesAndPiholes(snapshot)) {
    const PiholeSnapshot& pihole = *each;
    const PiholeCause* cause = pihole.diagnosis.cause;
    if (cause == nullptr || HasNote(pihole)) continue;
    troubled.push_back(&pihole);
    std::vector<std::string>& names = cause->is_known() ? unhealthy : unknown;
    names.push_back(pihole.name);
    std::string reason = Capitalised(Why(pihole));
    by_reason[reason].push_back(pihole.name);
    const bool dates_from_state = cause->is_known() && pihole.state != PiholeState::kOk;
    if (dates_from_state && pihole.state_since_unix_seconds)
      reason += ", " + ForSince(*pihole.state_since_unix_seconds, snapshot.now);
    card.rows.emplace_back(pihole.name, reason + ".");
  }
  if (card.rows.size() > kMaxCardRows) {
    card.rows.clear();
    for (auto& [reason, names] : by_reason) card.rows.emplace_back(Joined(names), reason + ".");
  }
  AddAdvice(troubled, card);
  if (unhealthy.empty())
    card.title = "DNS is up, but the state of " + Joined(unknown) + " is unknown";
  else
    card.title = "DNS is up, but " + Joined(unhealthy) + (unhealthy.size() == 1 ? " is" : " are") + " not healthy";
  return card;
}

// Clients know only their route, so its failure is the headline whatever the Pi-holes do. Returns whether one is down.
bool NameFailedRoutes(const PiholesSnapshot& snapshot, ReportCard& card) {
  std::vector<std::string> addresses;
  double since = snapshot.now.unix_seconds;
  for (auto& route : snapshot.routes) {
    const Headline summary = route.service.Summary(snapshot.now);
    if (summary.up != false || !route.fails_to_resolve()) continue;
    addresses.push_back(route.dns_server.host);
    since = std::min(since, summary.down_unix_seconds);
  }
  if (addresses.empty()) return false;
  card.grade = Grade::kDown;
  card.title = "DNS is down at " + Joined(addresses);
  card.lead = "Clients that use " + Joined(addresses) + " have had no DNS " + ForSince(since, snapshot.now) + ".";
  card.runbook = "PiholesDown";
  return true;
}

ReportCard HeadlineCard(const PiholesSnapshot& snapshot) {
  const std::vector<PiholeSnapshot>& piholes = snapshot.piholes;
  const bool one = piholes.size() == 1;
  const auto is_resolving = [](const PiholeSnapshot& each) { return each.resolves.IsYes(); };
  const bool resolves = snapshot.routes.empty() ? std::ranges::any_of(piholes, is_resolving)
                                                : std::ranges::any_of(snapshot.routes, is_resolving);
  ReportCard card = TroubleCard(snapshot);
  if (NameFailedRoutes(snapshot, card)) return card;
  if (snapshot.up.IsUnknown()) {
    card.grade = Grade::kUnknown;
    card.title = resolves ? "DNS is up, but it is unknown whether ads are blocked" : "It is unknown whether DNS is up";
    if (!resolves) card.lead = "The exporter would not notice a failure.";
    for (auto& pihole : piholes)
      if (pihole.diagnosis.cause == nullptr)
        card.rows.emplace_back(pihole.name, Capitalised(pihole.error.empty() ? Why(pihole) : pihole.error) + ".");
    if (card.runbook.empty()) card.runbook = "PiholeNobodyLooking";
    return card;
  }
  if (snapshot.up.IsYes() && card.rows.empty()) {
    const std::string lead =
        one ? "The Pi-hole resolves and blocks." : Joined(snapshot.Filtering()) + " resolve and block.";
    return {Grade::kGood, "DNS is up", lead, {}, ""};
  }
  if (snapshot.cause != nullptr && !one) card.runbook = snapshot.cause->runbook;
  if (snapshot.up.IsYes()) return card;
  card.grade = GradeOf(resolves, snapshot.cause != nullptr ? snapshot.cause->level : FaultLevel::kDefect);
  card.title = resolves ? "DNS is up, but nothing is blocked" : "DNS is down";
  const char* subject = one ? "The Pi-hole has not" : "No Pi-hole has";
  if (!snapshot.routes.empty()) subject = "No route has";
  card.lead = std::string(subject) + " resolved and blocked names " +
              ForSince(snapshot.all.Summary(snapshot.now).down_unix_seconds, snapshot.now) + ".";
  return card;
}

// Summarizes the forecasts for the Pi-holes that resolve and block. NameExceptions() adds the other forecasts.
SurvivalCard NextFailureCard(const std::vector<Forecast>& forecasts, const PiholesSnapshot& snapshot) {
  const std::vector<std::string> filtering = snapshot.Filtering();
  if (filtering.empty()) return {};
  CardRows rows;
  const bool many = filtering.size() > kMaxCardRows;
  After worst = After::kWorks;
  for (auto& forecast : forecasts) {
    if (forecast.by != "part" || std::count(filtering.begin(), filtering.end(), forecast.gone) == 0) continue;
    worst = std::max(worst, forecast.after);
    if (many && forecast.after <= After::kTakesOver) continue;
    rows.emplace_back("If " + forecast.gone + " fails", WhyAndRemedy(forecast));
  }
  if (rows.empty()) rows = {{"If one fails", "The others still resolve and block."}};
  return CardFor(SurvivalAfter(worst), rows);
}

std::vector<ReportCell> PiholeRow(const PiholeSnapshot& pihole, const Now& now) {
  const std::string why = Why(pihole);
  ReportCell state{"Unknown: " + (pihole.error.empty() ? why : pihole.error)};
  if (pihole.state) state = {why.empty() ? "Resolves and blocks" : Capitalised(why), !why.empty() && !HasNote(pihole)};
  if (pihole.state && pihole.state_since_unix_seconds)
    state.small = "since " + ClockText(*pihole.state_since_unix_seconds, now);
  const std::optional<ApiState> api = pihole.api.state(now.at);
  const bool api_fails = api && *api != ApiState::kOk && *api != ApiState::kDisabled;
  ReportCell api_cell{std::string(api ? ApiStateWords(*api) : "unknown"), api_fails};
  std::vector<std::string> failing_paths;
  for (auto& [path, succeeded] : pihole.api.snapshot().paths)
    if (const bool* fresh = succeeded.Fresh(now.at); fresh != nullptr && !*fresh) failing_paths.push_back(path);
  if (api == ApiState::kOk && !failing_paths.empty()) api_cell = {"fails for " + Joined(failing_paths), true};
  return {{pihole.name, false, pihole.dns_server.host}, state, api_cell};
}

ReportTable RouteTable(const PiholesSnapshot& snapshot) {
  ReportTable table{"Routes", {"Name", "State", "Held by"}, {}, ""};
  for (auto& route : snapshot.routes) {
    const std::string holder = route.holder.holder(snapshot.now.at);
    auto& row = table.rows.emplace_back(PiholeRow(route, snapshot.now));
    LastOf(row) = {holder.empty() ? "unknown" : holder};
  }
  return table;
}

}  // namespace

std::vector<Story> Events(const PiholesSnapshot& snapshot) {
  std::vector<Story> events = snapshot.all.Stories();
  for (const PiholeSnapshot* each : RoutesAndPiholes(snapshot))
    std::ranges::move(each->service.Stories(each->state ? Why(*each) : ""), std::back_inserter(events));
  return events;
}

Report StatusReport(const PiholesSnapshot& snapshot) {
  Report report{HeadlineCard(snapshot),
                {},
                {{"Pi-holes", {"Name", "State", "API"}, {}, ""}},
                {snapshot.all.Day("All Pi-holes", snapshot.now)},
                NewestFirst(Events(snapshot))};
  for (auto& pihole : snapshot.piholes) {
    report.tables.at(0).rows.push_back(PiholeRow(pihole, snapshot.now));
    if (HasNote(pihole)) report.now.rows.emplace_back("Note", pihole.name + ": " + Why(pihole) + ".");
    report.strips.push_back(pihole.service.Day(pihole.name, snapshot.now));
  }
  if (!snapshot.routes.empty()) report.tables.push_back(RouteTable(snapshot));
  for (auto& route : snapshot.routes) report.strips.push_back(route.service.Day(route.name, snapshot.now));
  if (!snapshot.duplicates.empty())
    report.now.rows.emplace_back("Configuration",
                                 Joined(snapshot.duplicates) + " have led to the same server. " + kListRoutes);
  AddDifferencesTable(ComparisonsWithReference(snapshot), report);
  report.forecasts = Forecasts(snapshot);
  report.next = NextFailureCard(report.forecasts, snapshot);
  return report;
}
