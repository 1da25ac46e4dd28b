#include "common/pages/service_page.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_format.h"

#include "common/forecast/next_failure.h"
#include "common/pages/combined_forecasts.h"
#include "common/pages/html.h"
#include "common/pages/report_parts.h"
#include "common/pages/reporters.h"
#include "common/pages/runbooks.h"
#include "common/pages/service_map.h"
#include "common/text/strings.h"
#include "common/topology/site_summary.h"

namespace {

constexpr std::size_t kCardsShown = 5;  // The table below the cards lists all services.

// One line of the page.
struct ServiceEntry {
  const Report& report;
  const Reporter& reporter;
};

enum class Severity { kHealthy, kNoRedundancy, kWarning, kUnknown, kDown };

Severity SeverityOf(const Report& report) {
  switch (report.now.grade) {
    case Grade::kGood:
      return WouldSurvive(report) ? Severity::kHealthy : Severity::kNoRedundancy;
    case Grade::kWarn:
      return Severity::kWarning;
    case Grade::kUnknown:
      break;
    case Grade::kDown:
      return Severity::kDown;
  }
  return Severity::kUnknown;
}

bool HasProblem(const Report& report) { return report.now.grade != Grade::kGood; }

std::vector<ServiceEntry> EntriesBySeverity(const std::vector<Reporter>& reporters) {
  std::vector<ServiceEntry> entries;
  for (Severity severity :
       {Severity::kDown, Severity::kUnknown, Severity::kWarning, Severity::kNoRedundancy, Severity::kHealthy})
    for (auto& reporter : reporters)
      for (auto& report : reporter.reports)
        if (SeverityOf(report) == severity) entries.push_back({report, reporter});
  return entries;
}

std::string NameOfService(const Report& report, const Reporter& reporter, const Topology& topology) {
  if (report.forecasts.empty()) return report.name.empty() ? "the service of " + reporter.program : report.name;
  // One report covers all backups.
  const Forecast& any = report.forecasts.at(0);
  return TraitsOf(any).is_storage ? std::string(TraitsOf(any).name_of_all) : topology.LabelOf(any);
}

// The page cannot know whether it has all exporters of a service, so its title says how many it covers.
ReportCard NoProblemCard(const Topology& topology) {
  const std::vector<Reporter>& reporters = topology.reporters;
  std::vector<std::pair<std::string, const Report*>> services;
  for (auto& reporter : reporters)
    for (auto& report : reporter.reports) services.emplace_back(NameOfService(report, reporter, topology), &report);
  ReportCard card =
      HealthyCard(reporters.size() == 1 ? "No outage reported by " + reporters.at(0).program
                                        : absl::StrFormat("No outage reported by %d exporters", reporters.size()),
                  services);
  if (reporters.size() == 1)
    card.rows.emplace_back(
        "Scope",
        "This map covers no other exporter. List the others under peers in the configuration, or in PEER_URLS.");
  return card;
}

// A card at the top of the page.
struct Problem {
  ReportCard card;
  const Reporter* reporter = nullptr;  // Null for the failure of a site or link.
};

// The failure of a site or link comes after the outages that it does not explain, and before all other problems.
std::vector<Problem> ProblemsOf(const std::vector<ServiceEntry>& entries, const std::vector<ReportCard>& site_cards) {
  std::vector<Problem> problems;
  for (auto& [report, reporter] : entries) {
    if (!HasProblem(report)) continue;
    // The exporters of two sites may report the same problem. One that was blind dates an outage late, so both are
    // shown.
    const auto same = std::ranges::find(problems, report.now.title, [](auto& problem) { return problem.card.title; });
    if (same == problems.end())
      problems.push_back({report.now, &reporter});
    else if (report.now.grade == Grade::kDown && report.now.lead != same->card.lead)
      same->card.rows.emplace(same->card.rows.begin(), "Seen from " + reporter.host, report.now.lead);
  }
  auto position = std::ranges::find_if(problems, [](auto& problem) { return problem.card.grade != Grade::kDown; });
  for (const ReportCard& card : site_cards) position = problems.insert(position, {card}) + 1;
  return problems;
}

// The card of a service has a link to the status page of its exporter.
std::string ProblemHtml(Problem problem, const std::string& heading) {
  auto& [card, reporter] = problem;
  if (!card.runbook.empty() && Runbook(card.runbook).empty()) {  // A later version has added that runbook.
    card.rows.emplace_back("Runbook", card.runbook);
    card.runbook.clear();
  }
  if (reporter == nullptr) return CardHtml(card, heading);
  const std::string link =
      "<a class=go href=\"" + EscapeHtml(reporter->url) + "\">Status page of " + TextHtml(reporter->program) + "</a>\n";
  return CardHtml(card, heading, link);
}

std::string ProblemsHtml(const std::vector<Problem>& problems) {
  std::string html;
  std::size_t services = 0;
  for (const Problem& problem : problems)
    if (problem.reporter == nullptr || ++services <= kCardsShown)
      html += ProblemHtml(problem, html.empty() ? "h1" : "h2");
  if (services > kCardsShown) html += Tag("p", absl::StrFormat("The table below has %d more.", services - kCardsShown));
  return html;
}

// Begins a row of a table.
std::string ExporterCellHtml(const Reporter& reporter) {
  return "<tr><th scope=row><a href=\"" + EscapeHtml(reporter.url) + "\">" + TextHtml(reporter.program) + "</a>" +
         (reporter.host.empty() ? "" : " " + Tag("small", reporter.host)) + "</th>";
}

// Lists the reports that the failure of a site or link explains.
std::string DetailsHtml(const std::vector<ServiceEntry>& details) {
  if (details.empty()) return "";
  std::vector<HtmlItem> rows;
  for (auto& [report, reporter] : details) {
    std::vector<std::string> reasons;
    for (auto& [heading, text] : report.now.rows) reasons.push_back(heading == "Why" ? text : heading + ": " + text);
    const ReportCell state{.text = report.now.title, .small = Join(reasons, " ")};
    rows.push_back({ExporterCellHtml(reporter) + CellHtml(state, "", 1) + "</tr>\n", HasProblem(report)});
  }
  return "<section><h2>Details</h2>" +
         ItemsHtml(std::move(rows), "more details", TableBegin({"Exporter", "Status"}), kTableEnd) + "</section>\n";
}

// Two exporters may watch one service.
std::string LastChangesHtml(const Topology& topology) {
  std::vector<HtmlItem> rows;
  std::set<std::string> listed;
  for (const Reporter& reporter : topology.reporters)
    for (const Report& report : reporter.reports) {
      const std::string change = LastChangeIn(report.now);
      const std::string service = NameOfService(report, reporter, topology);
      if (!change.empty() && listed.insert(service).second)
        rows.push_back({CellsHtml({{service}, {change}}, {}), HasProblem(report)});
    }
  if (rows.empty()) return "";
  return "<section>" + Tag("h2", kLastChangeHeading) +
         ItemsHtml(std::move(rows), "more changes", "<table><tbody>\n", kTableEnd) + "</section>\n";
}

std::string ServicesHtml(const std::vector<ServiceEntry>& entries) {
  if (entries.empty()) return "";
  std::vector<HtmlItem> rows;
  for (auto& [report, reporter] : entries) {
    rows.push_back({ExporterCellHtml(reporter) + CellHtml({report.now.title, HasProblem(report)}, "", 1) +
                        CellHtml(SurvivalCell(report), "", 1) + "</tr>\n",
                    HasProblem(report) || !WouldSurvive(report)});
  }
  return "<section><h2>Services</h2>" +
         ItemsHtml(std::move(rows), "more services",
                   TableBegin({"Exporter", "Status", "Would it survive the next failure?"}), kTableEnd) +
         "</section>\n";
}

}  // namespace

std::vector<Report> WithOutcomesOfMap(std::vector<Report> own, const std::vector<PeerState>& peers,
                                      const ExporterState& exporter, const Now& now) {
  // Only the users depend on other services, and only a service with a problem may be behind a broken link.
  const bool may_differ = TraitsOfProgram(exporter.program).is_entry_point || std::ranges::any_of(own, HasProblem);
  if (peers.empty() || !may_differ) return own;
  const Topology topology = TopologyOfMap(ReportersOf(own, peers, exporter, now));
  AdoptOutcomes(FailuresOf(topology, MappedForecastsOf(topology)), HostName(), own);
  return own;
}

std::string ServicePage(std::vector<Report> own, const std::vector<PeerState>& peers, const ExporterState& exporter,
                        bool paused, const Now& now) {
  Topology topology = TopologyOfMap(ReportersOf(std::move(own), peers, exporter, now));
  std::vector<Reporter>& reporters = topology.reporters;
  const std::vector<MappedForecast> mapped = MappedForecastsOf(topology);
  const std::vector<MappedFailure> failures = FailuresOf(topology, mapped);
  for (Reporter& reporter : reporters) AdoptOutcomes(failures, reporter.host, reporter.reports);
  // The map shows the edits of this call, because `mapped` has pointers.
  const SiteSummary sites = SummarizeSites(reporters, topology.site_failures);
  std::vector<ServiceEntry> entries;
  std::vector<ServiceEntry> details;
  for (const ServiceEntry& entry : EntriesBySeverity(reporters))
    (sites.details.contains(&entry.report) ? details : entries).push_back(entry);
  std::vector<Problem> problems = ProblemsOf(entries, sites.cards);
  if (problems.empty()) problems.push_back({NoProblemCard(topology)});
  return LivePageHead(problems.at(0).card, paused) + "<header><b>Service overview</b><span>" +
         TimeHtml(now.unix_seconds, now) + "</span><a href=\"./\">" + TextHtml(exporter.program) + "</a>" +
         PauseLink(paused) + "</header>\n<main>\n" + ProblemsHtml(problems) + DetailsHtml(details) +
         LastChangesHtml(topology) + ServiceMapHtml(mapped, failures, sites.lost_sites) + ServicesHtml(entries) +
         CombinedForecastsHtml(failures) + "</main>\n<footer><a href=\"runbooks/\">Runbooks</a></footer>\n" + PageEnd();
}
