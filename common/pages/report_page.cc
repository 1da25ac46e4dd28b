#include "common/pages/report_page.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "absl/strings/str_format.h"

#include "common/forecast/next_failure.h"
#include "common/pages/html.h"
#include "common/pages/report_parts.h"
#include "common/pages/restore_strip.h"
#include "common/text/quantity.h"
#include "common/topology/peer_reports.h"
#include "common/verdict/words.h"

namespace {

constexpr std::size_t kReportsOpen = 3;  // So many reports that need attention are expanded.
constexpr std::size_t kEventsShown = 20, kFailingShown = 5;
constexpr std::size_t kEventsAlwaysKept = 10;  // No verdict drops events before it has so many.
constexpr double kDaySeconds = 86400, kMinutes = 1440;
constexpr double kIdleSeconds = 120;  // A target that skips a few polls is not idle yet.

std::string TableHtml(const ReportTable& table) {
  std::vector<HtmlItem> rows;
  for (auto& row : table.rows)
    if (!row.empty())
      rows.push_back(
          {CellsHtml(row, table.columns), std::any_of(row.begin(), row.end(), [](auto& cell) { return cell.bad; })});
  std::string out = "<section>" + Tag("h2", table.title) +
                    ItemsHtml(std::move(rows), "more " + table.title, TableBegin(table.columns), kTableEnd);
  if (!table.note.empty()) out += "<p>" + Tag("small", table.note) + "</p>\n";
  return out + "</section>\n";
}

// A short outage is drawn wide enough to be visible.
std::string StripHtml(const ReportStrip& strip, const Now& now) {
  auto minute = [&](double at) {
    return std::clamp(std::round((at - now.unix_seconds) / 60 + kMinutes), 0.0, kMinutes);
  };
  std::vector<std::pair<double, double>> unknown = {{0, minute(strip.watched_since)}};
  for (auto& [begin, end] : strip.unknown) {
    const double last = std::min(kMinutes, std::max(minute(end), minute(begin) + 1));
    unknown.emplace_back(std::min(minute(begin), last - 1), last);
  }
  std::ranges::sort(unknown);
  unknown.emplace_back(kMinutes, kMinutes);
  std::string bars;
  double drawn = 0;
  for (auto [begin, end] : unknown) {
    if (begin > drawn) bars += absl::StrFormat("<rect x=%.0f y=8 width=%.0f height=3 />", drawn, begin - drawn);
    begin = std::max(begin, drawn);
    if (end > begin)
      bars += absl::StrFormat("<path class=off vector-effect=non-scaling-stroke d=\"M%.0f 10H%.0f\" />", begin, end);
    drawn = std::max(begin, end);
  }
  for (auto& [begin, end] : strip.outages) {
    if (end < now.unix_seconds - kDaySeconds) continue;
    const double width = std::max(14.0, minute(end) - minute(begin));
    bars += absl::StrFormat("<rect class=out x=%.0f width=%.0f height=12 />", std::min(minute(begin), kMinutes - width),
                            width);
  }
  return "<li>" + Tag("b", strip.name) + "<svg viewBox=\"0 0 1440 12\" preserveAspectRatio=none aria-hidden=true>" +
         bars + "</svg>" + Tag("span", strip.words) + "</li>\n";
}

// Alerts and runbooks know a cause by its name.
std::string EventTextHtml(const std::string& text, const CauseLabel& label) {
  std::string out = "<p>" + TextHtml(text);
  if (!label.name.empty()) out += " " + Tag("code", label.name);
  if (!label.runbook.empty())
    out += " <a href=\"" + RunbookUrl(label.runbook) + "\">Runbook: " + TextHtml(label.runbook) + "</a>";
  return out + "</p>";
}

std::string EventHtml(const Story& story, const Now& now) {
  std::string out = "<li><div>" + TimeHtml(story.unix_seconds, now) + " " +
                    Tag("small", AgoText(story.unix_seconds, now)) + "</div>" +
                    EventTextHtml(story.text, {story.cause_name, story.runbook});
  for (const Story::FurtherCause& cause : story.causes) out += EventTextHtml(cause.text, cause.label);
  return out + "</li>\n";
}

std::string EventsHtml(const Report& report, const Now& now) {
  std::string shown, collapsed;
  for (std::size_t i = 0; i < report.events.size(); ++i)
    (i < kEventsShown ? shown : collapsed) += EventHtml(report.events.at(i), now);
  std::string out = "<ul class=events>" + shown + "</ul>";
  if (!collapsed.empty())
    out += "<details id=\"more events " + TextHtml(report.name) + "\">" +
           Tag("summary", Quantity(report.events.size() - kEventsShown, "earlier event", "earlier events")) +
           "<ul class=events>" + collapsed + "</ul></details>";
  if (report.events.size() >= kEventsAlwaysKept)
    out += "<p>" + Tag("small", "The exporter keeps only recent events. Its log has the older ones.") + "</p>";
  return out;
}

std::string DayHtml(const Report& report, const Now& now) {
  std::vector<HtmlItem> strips;
  for (auto& strip : report.strips) {
    const bool out_today = std::any_of(strip.outages.begin(), strip.outages.end(),
                                       [&](auto& outage) { return outage.second >= now.unix_seconds - kDaySeconds; });
    strips.push_back({StripHtml(strip, now), out_today});
  }
  std::string out = "<section><h2>Last 24 hours</h2>\n";
  if (!strips.empty())
    out += ItemsHtml(std::move(strips), "more strips " + report.name, "<ul class=day>\n",
                     "<li><p><small>24 h ago</small><small>12 h</small><small>now</small></p></li></ul>\n");
  if (report.events.empty()) return out + "<p>No outage or other event has been observed.</p></section>\n";
  return out + EventsHtml(report, now) + "</section>\n";
}

// Renders everything except the headline card.
std::string DetailsHtml(const Report& report, const Now& now) {
  std::string out = (report.next.survival == Survival::kNotJudged ? "" : CardHtml(report.next, "h2")) +
                    ForecastsHtml(report, now) + RestoreRangesHtml(report.restore_ranges, now);
  for (auto& table : report.tables) out += TableHtml(table);
  return out + DayHtml(report, now);
}

bool Good(const Report& report) { return report.now.grade == Grade::kGood && WouldSurvive(report); }

// Returns the indexes of the reports, from those that are down to those that would survive the next failure.
std::vector<std::size_t> WorstFirst(const std::vector<Report>& reports) {
  auto rank = [&](std::size_t i) {
    const Grade now = reports.at(i).now.grade;
    return std::pair(now == Grade::kDown      ? 0
                     : now == Grade::kUnknown ? 1
                     : now == Grade::kWarn    ? 2
                                              : 3,
                     WouldSurvive(reports.at(i)));
  };
  std::vector<std::size_t> order(reports.size());
  std::iota(order.begin(), order.end(), 0);
  std::stable_sort(order.begin(), order.end(), [&](auto a, auto b) { return rank(a) < rank(b); });
  return order;
}

// Replaces the headline if the worst report shares a failed machine with others.
void NameFailedMachine(const std::vector<Report>& reports, const Report& worst, ReportCard& summary) {
  std::ptrdiff_t most = 1;
  for (auto& machine : worst.failed_machines) {
    const auto affected = std::ranges::count_if(
        reports, [&](auto& report) { return std::ranges::count(report.failed_machines, machine) > 0; });
    if (affected <= most) continue;
    most = affected;
    summary.title =
        absl::StrFormat("Machine %s has failed for %d of %d %s", machine, affected, reports.size(), worst.all);
    summary.lead = worst.now.title + ". " + worst.now.lead;
    if (summary.grade == Grade::kGood) summary.grade = Grade::kWarn;
  }
}

// The card at the top of the page, which the browser's tab repeats.
ReportCard HeadlineOf(const std::vector<Report>& reports, const Report& worst) {
  ReportCard summary = worst.now;
  if (reports.size() == 1) return summary;
  std::vector<std::pair<std::string, const Report*>> services;
  std::vector<std::string> others;
  bool all_down = true;  // Whether every unhealthy service is down.
  for (const Report& report : reports) {
    const bool works = report.now.grade == Grade::kGood;
    services.emplace_back(report.name, &report);
    if (!works && &report != &worst) others.push_back(report.name);
    all_down = all_down && (works || report.now.grade == Grade::kDown);
  }
  if (others.size() >= kReportsOpen) {  // The problem is not that of a single service.
    summary.title = absl::StrFormat("%d of %d %s %s", others.size() + 1, reports.size(), worst.all,
                                    all_down ? "are down" : "need attention");
    summary.lead = worst.now.title + ". " + worst.now.lead;
  }
  if (!others.empty())
    summary.rows.emplace_back("Also", Joined(others) + (others.size() == 1 ? " needs" : " need") + " attention.");
  if (summary.grade == Grade::kGood)
    summary = HealthyCard(absl::StrFormat("All %d %s are healthy", reports.size(), worst.all), services);
  NameFailedMachine(reports, worst, summary);
  return summary;
}

// A line for each of several reports. A short list keeps its order.
std::string SummaryHtml(const std::vector<Report>& reports, const std::vector<std::size_t>& worst_first) {
  std::vector<HtmlItem> lines;
  for (std::size_t line = 0; line < reports.size(); ++line) {
    const std::size_t i = reports.size() > kItemsShown ? worst_first.at(line) : line;
    const Report& report = reports.at(i);
    const bool works = report.now.grade == Grade::kGood;
    const bool down = report.now.grade == Grade::kDown;  // It has nothing more to lose.
    lines.push_back({absl::StrFormat("<tr><th scope=row><a href=\"#r%d\">%s</a></th>", i, TextHtml(report.name)) +
                         CellHtml({report.now.title, !works}, "", down ? 2 : 1) +
                         (down ? "" : CellHtml(SurvivalCell(report), "", 1)) + "</tr>\n",
                     !Good(report)});
  }
  return "<section>" + Tag("h2", "All " + reports.at(worst_first.at(0)).all) +
         ItemsHtml(std::move(lines), "more reports", "<table><tbody>\n", kTableEnd) + "</section>\n";
}

// Healthy reports are collapsed, and many of them share one section. The card of the worst one heads the page.
std::string ReportsHtml(const std::vector<Report>& reports, const std::vector<std::size_t>& worst_first,
                        const Now& now) {
  if (reports.size() == 1) return DetailsHtml(reports.at(0), now);
  const std::size_t opened = reports.size() > kItemsShown ? 1 : kReportsOpen;
  std::string shown, collapsed;
  std::size_t bad = 0;
  for (std::size_t i : worst_first) {
    const Report& report = reports.at(i);
    if (!Good(report)) ++bad;
    (!Good(report) && bad <= kItemsShown ? shown : collapsed) +=
        absl::StrFormat("<details id=r%d%s><summary><b>%s</b> %s</summary>\n", i,
                        !Good(report) && bad <= opened ? " open" : "", TextHtml(report.name),
                        TextHtml(report.now.lead)) +
        (i == worst_first.at(0) && report.now.grade != Grade::kGood ? "" : CardHtml(report.now, "h2")) +
        DetailsHtml(report, now) + "</details>\n";
  }
  if (reports.size() > kItemsShown && !collapsed.empty())
    collapsed = "<details id=well>" +
                Tag("summary", bad > kItemsShown ? "Details of the others" : "Details of the healthy services") +
                collapsed + "</details>\n";
  return SummaryHtml(reports, worst_first) + shown + collapsed;
}

std::string ConnectionHtml(const TargetState& t, const Now& now) {
  const bool failing = t.known && !t.ok;
  const double wait = t.next_try_unix_seconds - now.unix_seconds;
  const double last = t.last_success_unix_seconds;
  const bool idle = !t.tried && (!t.known || now.unix_seconds - last > kIdleSeconds);
  ReportCell state{failing ? t.error : idle ? "idle" : t.known ? "ok" : "not polled yet", failing};
  if (failing && wait >= 1) state.small = "next attempt in " + RoundedInWords(wait);
  return CellsHtml({{t.name}, {t.what.empty() ? t.kind : t.what}, state, {last > 0 ? ClockText(last, now) : "never"}},
                   {"", "", "", "Last success"});
}

// The first few failing connections are visible, and all others are collapsed.
std::string ConnectionsHtml(const std::vector<TargetState>& targets, const Now& now) {
  std::string open, collapsed;
  std::size_t ok = 0, known = 0, idle = 0, shown = 0;
  for (bool failing : {true, false})
    for (auto& t : targets) {
      if ((t.known && !t.ok) != failing) continue;
      ok += t.known && t.ok;
      known += t.known;
      idle += !t.known && !t.tried;
      (failing && shown++ < kFailingShown ? open : collapsed) += ConnectionHtml(t, now);
    }
  std::string summary = ok == known ? absl::StrFormat("All %d connections are ok", known)
                                    : absl::StrFormat("%d of %d connections are ok", ok, known);
  if (known == 1) summary = ok == 1 ? "1 connection is ok" : "1 connection is failing";
  if (idle > 0) summary += absl::StrFormat(", %d idle", idle);
  if (known + idle < targets.size()) summary += absl::StrFormat(", %d not polled yet", targets.size() - known - idle);
  const std::string head = TableBegin({"Connection", "To", "State", "Last success"});
  return (open.empty() ? "" : head + open + kTableEnd) + "<details id=connections>" + Tag("summary", summary) + head +
         collapsed + "</tbody></table></details>\n";
}

std::string ExporterHtml(const ExporterState& exporter, const Now& now) {
  std::string out = "<section id=exporter><h2>Exporter</h2>\n";
  if (!exporter.troubles.empty()) out += "<ul>";
  for (auto& [what, why] : exporter.troubles) out += "<li>" + Tag("b", what) + Tag("p class=bad", why) + "</li>\n";
  if (!exporter.troubles.empty()) out += "</ul>\n";
  out += ConnectionsHtml(exporter.targets, now);
  if (exporter.configured_unix_seconds > 0)
    out += Tag("p", "The configuration in use was read " + AgoText(exporter.configured_unix_seconds, now) + ".");
  return out + "</section>\n";
}

}  // namespace

std::string ReportPage(const std::vector<Report>& reports, const ExporterState& exporter, bool paused, const Now& now) {
  static const std::vector<Report> kNothing = {{{Grade::kUnknown, "Nothing is monitored", "", {}, ""}, {}, {}, {}, {}}};
  const std::vector<Report>& shown = reports.empty() ? kNothing : reports;
  const std::vector<std::size_t> worst_first = WorstFirst(shown);
  const Report& worst = shown.at(worst_first.at(0));
  const ReportCard headline = HeadlineOf(shown, worst);
  std::string page = LivePageHead(headline, paused) + "<header>" + Tag("b", exporter.program) + "<span>" +
                     TimeHtml(now.unix_seconds, now) + "</span>" +
                     (exporter.has_peers ? "<a href=\"service\">Service overview</a>" : "") +
                     (exporter.troubles.empty() ? "" : "<a href=\"#exporter\">Exporter problem</a>") +
                     PauseLink(paused) + "</header>\n<main>\n";
  // An outage stays at the top.
  const std::string unmatched =
      exporter.unmatched.empty() ? "" : CardHtml(UnmatchedReport(exporter.unmatched).now, "h2");
  const std::string services = CardHtml(headline, "h1") + ReportsHtml(shown, worst_first, now);
  page += worst.now.grade == Grade::kGood ? unmatched + services : services + unmatched;
  return page + ExporterHtml(exporter, now) + "</main>\n<footer>" +
         Tag("span", exporter.program + " " + exporter.version) + "<a href=\"." + TextHtml(exporter.metrics_path) +
         "\">Metrics</a><a href=\"runbooks/\">Runbooks</a></footer>\n" + PageEnd();
}
