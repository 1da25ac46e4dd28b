// The status page of the Pi-holes.
#include <algorithm>

#include "common/forecast/next_failure.h"
#include "common/system/internal_error.h"
#include "common/verdict/words.h"
#include "exporters/pihole/forecast/forecast.h"
#include "exporters/pihole/page/page.h"

namespace {

constexpr std::size_t kMaxCardRows = 6;

// Summarizes the forecasts for the Pi-holes that resolve and block, or may. NameExceptions() adds the other forecasts.
SurvivalCard NextFailureCard(const std::vector<Forecast>& forecasts, const PiholesSnapshot& snapshot) {
  const std::vector<std::string> filtering = snapshot.Filtering();
  if (filtering.empty()) return {};
  if (snapshot.piholes.size() == 1) return {};  // No redundancy is intended, so its absence is not a warning.
  CardRows rows;
  const bool many = filtering.size() > kMaxCardRows;
  After worst = After::kWorks;
  for (auto& forecast : forecasts) {
    const PiholeSnapshot* pihole = forecast.by == "part" ? snapshot.Find(forecast.gone) : nullptr;
    if (pihole == nullptr || (pihole->state && !pihole->filters)) continue;
    worst = std::max(worst, forecast.after);
    if (many && forecast.after <= After::kTakesOver) continue;
    rows.emplace_back("If " + forecast.gone + " fails", WhyAndRemedy(forecast));
  }
  if (rows.empty()) rows = {{"If one fails", "The others still resolve and block."}};
  return CardFor(SurvivalAfter(worst), rows);
}

// Only an outage dates a Pi-hole that resolves and blocks. A failure of its API or of the exporter says nothing about
// that.
std::string SinceWords(const PiholeSnapshot& pihole, const Now& now) {
  const Headline service = pihole.service.Summary(now);
  if (service.up == false) return "outage since " + ClockText(service.down_unix_seconds, now);
  if (pihole.diagnosis_of_state() != nullptr) {
    const bool is_dated = pihole.state_since_unix_seconds && pihole.diagnosis_of_state() == &pihole.diagnoses.at(0);
    return is_dated ? "since " + ClockText(*pihole.state_since_unix_seconds, now) : "";
  }
  if (pihole.service.open_outage()) return "";
  if (pihole.service.outages().empty()) return "no outage observed";
  return "last seen down " + ClockText(LastOf(pihole.service.outages()).end_unix_seconds, now);
}

std::vector<ReportCell> PiholeRow(const PiholeSnapshot& pihole, const Now& now) {
  const std::string why = WhyOf(pihole);
  ReportCell state{"Unknown: " + (pihole.error.empty() ? why : pihole.error)};
  if (pihole.state)
    state = {why.empty() ? "Resolves and blocks" : Capitalised(why), !why.empty() && !pihole.diagnoses.at(0).is_note()};
  if (pihole.state) state.small = SinceWords(pihole, now);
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
  std::vector<Story> events = snapshot.all.Stories(snapshot.all.open_cause());
  for (const PiholeSnapshot* each : snapshot.RoutesAndPiholes()) {
    const bool is_failing = each->state && !ResolvesAndBlocks(*each->state);
    std::ranges::move(each->service.Stories(is_failing ? WhyOf(*each) : each->service.open_cause()),
                      std::back_inserter(events));
  }
  return events;
}

Report StatusReport(const PiholesSnapshot& snapshot) {
  Report report{HeadlineCard(snapshot),
                {},
                {{"Pi-holes", {"Name", "State", "API"}, {}, ""}},
                {snapshot.all.Day(snapshot.piholes.size() == 1 ? "DNS" : "All Pi-holes", snapshot.now)},
                NewestFirst(Events(snapshot))};
  for (auto& pihole : snapshot.piholes) {
    report.tables.at(0).rows.push_back(PiholeRow(pihole, snapshot.now));
    report.strips.push_back(pihole.service.Day(pihole.name, snapshot.now));
  }
  for (const PiholeSnapshot* each : snapshot.RoutesAndPiholes())
    for (const Diagnosis& diagnosis : each->diagnoses)
      if (diagnosis.is_note()) report.now.rows.emplace_back("Note", each->name + ": " + Explain(diagnosis) + ".");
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
