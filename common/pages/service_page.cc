#include "common/pages/service_page.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "absl/strings/str_format.h"

#include "common/endpoint/host_port.h"
#include "common/endpoint/machines.h"
#include "common/forecast/next_failure.h"
#include "common/pages/html.h"
#include "common/pages/report_json.h"
#include "common/pages/report_parts.h"
#include "common/pages/runbooks.h"
#include "common/pages/site_summary.h"
#include "common/text/quantity.h"
#include "common/text/strings.h"
#include "common/verdict/words.h"

namespace {

constexpr std::size_t kCardsShown = 5;  // The table below the cards lists all services.
constexpr double kFreshSeconds = 60;    // How long the response of a peer counts. Peers are polled every 10 s.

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

Report UnknownReport(std::string title, std::string lead = "") {
  Report report;
  report.now = {Grade::kUnknown, std::move(title), std::move(lead), {}, ""};
  return report;
}

// Describes a peer without a fresh response: why there is none, and what the peer reported last.
Reporter UnresponsivePeer(const PeerState& peer, const Now& now) {
  if (!peer.response && peer.error.empty())
    return {peer.url + "/", peer.url, "", {UnknownReport(peer.url + " has not been polled yet")}};
  Report report = UnknownReport(peer.url + " does not respond", "It has never responded.");
  if (!peer.error.empty()) report.now.rows.emplace_back("Why", peer.error);
  if (!peer.response) return {peer.url + "/", peer.url, "", {std::move(report)}};
  const PeerReports& last = *peer.response;
  report.now.title = last.program + " on " + last.host + " does not respond";
  report.now.lead = "Its last response arrived " + AgoText(peer.responded_unix_seconds, now) + ".";
  for (auto& old : last.reports) report.now.rows.emplace_back("Last report", old.now.title + ". " + old.next.title);
  return {peer.url + "/", last.program, last.host, {std::move(report)}};
}

// A service that is down has nothing more to lose, but no failure is harmless then: it may hit the server that is about
// to take over.
void DoubtForecastsDuringOutage(Report& report) {
  if (report.now.grade != Grade::kDown) return;
  for (Forecast& forecast : report.forecasts) {
    forecast.after = After::kUnknown;
    forecast.why = "It is down already or keeps failing, and its recovery may be delayed.";
  }
}

// Each process appears once, even if the configuration lists it twice or lists this exporter.
std::vector<Reporter> ReportersOf(std::vector<Report> own, const std::vector<PeerState>& peers,
                                  const ExporterState& exporter, const Now& now) {
  std::vector<Reporter> reporters;
  Machines machines = MachinesOf(own);
  reporters.push_back({"./", exporter.program, HostName(), std::move(own), std::move(machines), DeclaredMachines(),
                       exporter.unmatched});
  reporters.at(0).responded_unix_seconds = now.unix_seconds;
  std::set<std::string> ids = {ProcessId()};
  for (auto& peer : peers) {
    const PeerReports* last = peer.response.get();
    if (last != nullptr && last->id == ProcessId()) reporters.at(0).address = HostOfUrl(peer.url);
    if (last != nullptr && !last->id.empty() && !ids.insert(last->id).second) continue;
    const bool fresh =
        last != nullptr && peer.error.empty() && now.unix_seconds - peer.responded_unix_seconds < kFreshSeconds;
    Reporter& reporter =
        reporters.emplace_back(fresh ? Reporter{peer.url + "/", last->program, last->host, last->reports,
                                                last->machines, last->declared_machines, last->unmatched}
                                     : UnresponsivePeer(peer, now));
    reporter.address = HostOfUrl(peer.url);
    reporter.responds = fresh;
    reporter.responded_unix_seconds = peer.responded_unix_seconds;
  }
  for (Reporter& reporter : reporters) {
    std::ranges::for_each(reporter.reports, DoubtForecastsDuringOutage);
    if (reporter.reports.empty()) {
      const std::string& name = reporter.program.empty() ? reporter.url : reporter.program;
      reporter.reports.push_back(UnknownReport(name + " reports no service", "Check its configuration."));
    }
    if (!reporter.unmatched.empty()) reporter.reports.push_back(UnmatchedReport(reporter.unmatched));
  }
  return reporters;
}

std::vector<ServiceEntry> EntriesBySeverity(const std::vector<Reporter>& reporters) {
  std::vector<ServiceEntry> entries;
  for (Severity severity :
       {Severity::kDown, Severity::kUnknown, Severity::kWarning, Severity::kNoRedundancy, Severity::kHealthy})
    for (auto& reporter : reporters)
      for (auto& report : reporter.reports)
        if (SeverityOf(report) == severity) entries.push_back({report, reporter});
  return entries;
}

// A service that is meant to have no redundancy has no card on the next failure, but still has forecasts.
bool FailsByDesign(const Report& report) {
  const auto needs_action = [](const Forecast& forecast) {
    return forecast.after == After::kDown || forecast.after == After::kByHand;
  };
  return report.next.survival == Survival::kNotJudged &&
         std::any_of(report.forecasts.begin(), report.forecasts.end(), needs_action);
}

// The page cannot know whether it has all exporters of a service, so its title says how many it covers.
ReportCard NoProblemCard(const std::vector<Reporter>& reporters) {
  bool weak = false, unsure = false, exceptions = false;
  for (auto& reporter : reporters)
    for (auto& report : reporter.reports) {
      if (!WouldSurvive(report)) (IsUnsure(report) ? unsure : weak) = true;
      exceptions = exceptions || HasExceptions(report) || FailsByDesign(report);
    }
  ReportCard card;
  card.grade = weak || unsure ? Grade::kWarn : Grade::kGood;
  card.title = reporters.size() == 1 ? "No outage reported by " + reporters.at(0).program
                                     : absl::StrFormat("No outage reported by %d exporters", reporters.size());
  card.lead = weak         ? "But not every service below would survive the next failure."
              : unsure     ? "It is unknown whether every service below would survive the next failure."
              : exceptions ? "The services below would survive the next failure, with the exceptions listed."
                           : "The services below would survive the next failure.";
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
    rows.push_back({ExporterCellHtml(reporter) + CellHtml(state, "", 1) + "</tr>\n"});
  }
  return "<section><h2>Details</h2>" +
         ItemsHtml(std::move(rows), "more details", TableBegin({"Exporter", "Status"}), kTableEnd) + "</section>\n";
}

std::string ServicesHtml(const std::vector<ServiceEntry>& entries) {
  if (entries.empty()) return "";
  std::vector<HtmlItem> rows;
  for (auto& [report, reporter] : entries) {
    rows.push_back({ExporterCellHtml(reporter) + CellHtml({report.now.title, HasProblem(report)}, "", 1) +
                        CellHtml({report.next.title, !WouldSurvive(report)}, "", 1) + "</tr>\n",
                    HasProblem(report) || !WouldSurvive(report)});
  }
  return "<section><h2>Services</h2>" +
         ItemsHtml(std::move(rows), "more services",
                   TableBegin({"Exporter", "Status", "Would it survive the next failure?"}), kTableEnd) +
         "</section>\n";
}

// One failure, with its impact on all services that have a part in it.
struct CombinedForecast {
  std::string by;
  std::string gone;
  After worst = After::kWorks;
  std::vector<std::string> impacts = {};  // A sentence for each affected service, worst first.
  std::optional<double> seconds = {};
  std::optional<double> lost_seconds = {};
};

// Gives each machine one name, because one exporter may call it db1, another db1.example.org and a third 10.0.0.1.
// Container names and networks repeat on each host, so equal addresses are not always one machine.
class MachineLabels {
 public:
  explicit MachineLabels(const std::vector<Reporter>& reporters) {
    std::vector<MachineList> lists;
    for (auto& reporter : reporters) lists.push_back(reporter.declared_machines);
    declared_ = CombineMachines(lists);
    ambiguous_ = AmbiguousAddresses(lists);
    ambiguous_.insert("localhost");
    AddHostsOfSeveralSites(reporters);
    for (auto& reporter : reporters)
      for (auto& [name, addresses] : reporter.machines) Add(name, addresses);
  }
  // Returns "" for a site, and for a part whose machine is unknown.
  std::string Of(const Forecast& forecast, const Reporter& reporter) const {
    std::string host = forecast.by == "machine" ? forecast.gone : forecast.machine;
    if (host == "localhost") host = reporter.host;
    if (const DeclaredMachine* machine = declared_.Find(host))
      return labels_.contains(machine->name) ? labels_.at(machine->name) : machine->written_name;
    if (ambiguous_.contains(host)) return host + " (" + (forecast.site.empty() ? reporter.host : forecast.site) + ")";
    return labels_.contains(host) ? labels_.at(host) : host;
  }

 private:
  // Different kinds of service may have different names for one site, so each kind is compared only with itself.
  void AddHostsOfSeveralSites(const std::vector<Reporter>& reporters) {
    std::map<std::pair<std::string, std::string>, std::pair<std::string, const Reporter*>> first_seen;
    for (auto& reporter : reporters)
      for (auto& report : reporter.reports)
        for (auto& forecast : report.forecasts) {
          if (forecast.by != "machine" || forecast.site.empty()) continue;
          const auto& [site, observer] =
              first_seen.try_emplace({forecast.service, forecast.gone}, forecast.site, &reporter).first->second;
          if (site != forecast.site && observer != &reporter) ambiguous_.insert(forecast.gone);
        }
  }

  void Add(const std::string& name, std::vector<std::string> addresses) {
    std::erase_if(addresses, [&](auto& address) { return ambiguous_.contains(address); });
    if (addresses.empty()) return;
    const DeclaredMachine* machine = declared_.Find(name);
    std::string label = machine != nullptr ? machine->written_name : name + " (" + addresses.at(0) + ")";
    addresses.push_back(name);
    for (const std::string& address : addresses)
      if (const auto known = labels_.find(address); known != labels_.end()) label = known->second;
    for (const std::string& address : addresses) labels_.emplace(address, label);
  }

  MachineIndex declared_;
  std::set<std::string> ambiguous_;
  std::map<std::string, std::string> labels_;  // By name and by address.
};

std::vector<MappedForecast> MappedForecastsOf(const std::vector<Reporter>& reporters) {
  const MachineLabels labels(reporters);
  std::vector<MappedForecast> mapped;
  for (auto& reporter : reporters)
    for (auto& report : reporter.reports)
      for (auto& forecast : report.forecasts) {
        mapped.push_back({&forecast, labels.Of(forecast, reporter), report.now.grade == Grade::kDown});
      }
  return mapped;
}

std::vector<CombinedForecast> CombineForecasts(const std::vector<MappedForecast>& mapped) {
  std::map<std::pair<std::string, std::string>, std::vector<const Forecast*>> together;
  for (const MappedForecast& one : mapped) {
    const Forecast& forecast = *one.forecast;
    const std::string gone = forecast.by == "machine" ? one.machine
                             : forecast.by == "site"  ? forecast.gone
                                                      : PartOnMachine(forecast.gone, one.machine);
    together[{std::string(forecast.by), gone}].push_back(&forecast);
  }
  std::vector<CombinedForecast> all;
  for (auto& [failure, forecasts] : together) {
    const auto& [by, gone] = failure;
    CombinedForecast combined{by, gone};
    std::stable_sort(forecasts.begin(), forecasts.end(), [](auto* a, auto* b) { return a->after > b->after; });
    combined.worst = forecasts.at(0)->after;
    std::set<std::string> listed;  // Two exporters may watch one service.
    for (auto* forecast : forecasts) {
      const std::string sentence = ScopeInWords(forecast->service, forecast->scope) + ": " + forecast->why;
      const bool affected = forecast->after != After::kWorks || forecast->seconds > 0;
      if (affected && listed.insert(sentence).second) combined.impacts.push_back(sentence);
      combined.seconds = std::max(combined.seconds, forecast->seconds);
      combined.lost_seconds = std::max(combined.lost_seconds, forecast->lost_seconds);
    }
    // The figures of the services that recover by themselves would understate the impact.
    if (combined.worst > After::kTakesOver) combined.seconds = combined.lost_seconds = std::nullopt;
    if (std::ranges::any_of(forecasts, [](auto* forecast) { return !forecast->lost_seconds; }))
      combined.lost_seconds.reset();
    all.push_back(std::move(combined));
  }
  const auto rank = [](const CombinedForecast& combined) {
    return std::tuple(combined.worst, combined.by == "site", combined.by == "machine");
  };
  std::stable_sort(all.begin(), all.end(), [&](auto& a, auto& b) { return rank(a) > rank(b); });
  return all;
}

// TextHtml() limits the length of a text, so each sentence is converted by itself.
std::string ImpactsHtml(const std::vector<std::string>& impacts) {
  if (impacts.empty()) return "No impact.";
  std::string html;
  for (std::size_t i = 0; i < impacts.size() && i < kItemsShown; ++i)
    html += (i > 0 ? "<br>" : "") + TextHtml(impacts.at(i));
  if (impacts.size() > kItemsShown)
    html += "<br>" + Quantity(impacts.size() - kItemsShown, "more service is", "more services are") + " affected.";
  return html;
}

HtmlItem CombinedForecastRow(const CombinedForecast& combined) {
  const bool bad = combined.worst > After::kTakesOver;
  const auto figure = [](std::optional<double> seconds, const std::string& column) {
    return CellHtml({seconds > 0 ? RoundedUpInWords(*seconds) : ""}, column, 1);
  };
  const std::string extent = combined.by == "part" ? "" : " " + Tag("small", "the whole " + combined.by);
  return {"<tr><th scope=row>" + TextHtml(combined.gone) + extent + (bad ? "</th><td class=bad>" : "</th><td>") +
              ImpactsHtml(combined.impacts) + "</td>" + figure(combined.seconds, "Downtime") +
              figure(combined.lost_seconds, "Data loss") + "</tr>\n",
          bad};
}

std::string CombinedForecastsHtml(const std::vector<MappedForecast>& mapped) {
  std::vector<HtmlItem> rows;
  for (const CombinedForecast& combined : CombineForecasts(mapped)) rows.push_back(CombinedForecastRow(combined));
  if (rows.empty()) return "";
  const auto bad = std::count_if(rows.begin(), rows.end(), [](auto& row) { return row.bad; });
  const std::string summary = bad == 0 ? "None of these failures needs manual action."
                                       : absl::StrFormat("%d of %s would need manual action or cannot be predicted.",
                                                         bad, Quantity(rows.size(), "failure", "failures"));
  return "<section><details id=forecasts>" + Tag("summary", "What if one machine, site or part fails? " + summary) +
         ItemsHtml(std::move(rows), "more forecasts", TableBegin({"If this fails", "Impact", "Downtime", "Data loss"}),
                   kTableEnd) +
         "</details></section>\n";
}

}  // namespace

std::string ServicePage(std::vector<Report> own, const std::vector<PeerState>& peers, const ExporterState& exporter,
                        bool paused, const Now& now) {
  std::vector<Reporter> reporters = ReportersOf(std::move(own), peers, exporter, now);
  const SiteSummary sites = SummarizeSites(reporters);
  std::vector<ServiceEntry> entries;
  std::vector<ServiceEntry> details;
  for (const ServiceEntry& entry : EntriesBySeverity(reporters))
    (sites.details.contains(&entry.report) ? details : entries).push_back(entry);
  std::vector<Problem> problems = ProblemsOf(entries, sites.cards);
  if (problems.empty()) problems.push_back({NoProblemCard(reporters)});
  const std::vector<MappedForecast> mapped = MappedForecastsOf(reporters);
  return LivePageHead(problems.at(0).card, paused) + "<body>\n<header><b>Service overview</b><span>UTC " +
         TimeHtml(now.unix_seconds, now) + "</span><a href=\"./\">" + TextHtml(exporter.program) + "</a>" +
         PauseLink(paused) + "</header>\n<main>\n" + ProblemsHtml(problems) + DetailsHtml(details) +
         ServiceMapHtml(mapped) + ServicesHtml(entries) + CombinedForecastsHtml(mapped) +
         "</main>\n<footer><a href=\"runbooks/\">Runbooks</a><span>All times are UTC.</span></footer>\n" + PageEnd();
}
