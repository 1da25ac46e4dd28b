#include "exporters/sentinelctl/reports/incident.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_format.h"

#include "common/pages/html.h"
#include "common/text/utc_text.h"

namespace sentinelctl {
namespace {

constexpr std::size_t kMaxBars = 12;  // With more, the picture shows only the paging alerts.

// Each phase begins where the previous one ends, so their times are known only if the first one was measured.
void AddPhaseEntries(const Outage& outage, std::vector<TimelineEntry>& entries) {
  const std::map<std::string, std::string> texts = {
      {"detect", "the failure is detected"}, {"agree", "the Sentinels agree on it"},
      {"elect", "a successor is elected"},   {"promote", "the successor is promoted"},
      {"announce", "clients are notified"},  {"route", "new sessions reach the successor"}};
  const auto& phases = outage.change.phases;
  if (phases.empty() || phases.front().first != "detect") return;
  double time = outage.start;
  for (auto& [phase, seconds] : phases) {
    time += seconds;
    if (texts.contains(phase)) entries.push_back({time, outage.Name() + ": " + texts.at(phase)});
  }
}

std::vector<TimelineEntry> TimelineOf(const Incident& incident) {
  std::vector<TimelineEntry> entries = incident.dns_events;
  for (const Outage& outage : incident.outages) {
    const std::string prefix = outage.Name() + ": ";
    if (!outage.was_down) {
      entries.push_back({outage.start, prefix + ChangeText(outage.change)});
      continue;
    }
    // Beside the outage of a service, this is the only place for the cause of a check's.
    const std::string cause = IsOfCheck(outage) && !outage.causes.empty() ? "; cause: " + outage.causes.front() : "";
    entries.push_back({outage.start, prefix + "the outage begins" + cause});
    AddPhaseEntries(outage, entries);
    if (!outage.change.kind.empty()) entries.push_back({outage.change.time, prefix + outage.change.to + " is active"});
    const char* end = outage.is_end_unknown ? "the outage is seen for the last time" : "the outage ends";
    if (!outage.ongoing) entries.push_back({outage.end, prefix + end});
  }
  for (const Alert& alert : incident.alerts) {
    const std::string priority = alert.priority.empty() ? "" : ", " + alert.priority;
    const std::string text =
        alert.summary.empty() ? AlertName(alert) + priority : alert.name + priority + ": " + alert.summary;
    entries.push_back({alert.begin, "Alert " + text});
    if (!alert.ongoing && !ReportsPastEvent(alert)) entries.push_back({alert.end, "Alert " + alert.name + " ends"});
  }
  std::stable_sort(entries.begin(), entries.end(), [](auto& a, auto& b) { return a.time < b.time; });
  return entries;
}

struct Bar {
  std::string name;
  std::string css_class;
  double begin;
  double end;
};

// Positions are percentages of the width while the font size is fixed, so the picture is readable on a phone.
std::string BarsSvg(const std::vector<Bar>& bars, double begin, double end) {
  const double span = std::max(1.0, end - begin);
  const std::size_t height = 34 * bars.size() + 22;
  std::string svg = absl::StrFormat("<svg width=\"100%%\" height=\"%d\" role=img aria-label=\"Timeline\">\n", height);
  for (auto& [percent, anchor] : {std::pair{0, "start"}, {50, "middle"}, {100, "end"}})
    svg += absl::StrFormat(
        "<line x1=\"%d%%\" x2=\"%d%%\" y1=\"0\" y2=\"%d\"/><text x=\"%d%%\" y=\"%d\" text-anchor=\"%s\">%s</text>\n",
        percent, percent, height - 18, percent, height - 4, anchor, UtcText(begin + span * percent / 100, "%T"));
  const auto percent_of = [&](double time) { return 100 * std::clamp((time - begin) / span, 0.0, 1.0); };
  for (std::size_t i = 0; i < bars.size(); ++i) {
    const double left = percent_of(bars[i].begin);
    svg += absl::StrFormat(
        "<text x=\"0\" y=\"%d\">%s</text><rect class=%s x=\"%.2f%%\" y=\"%d\" width=\"%.2f%%\" height=\"10\"/>\n",
        34 * i + 14, EscapeHtml(bars[i].name), bars[i].css_class, std::min(left, 99.5), 34 * i + 19,
        std::max(0.5, percent_of(bars[i].end) - left));
  }
  return svg + "</svg>\n";
}

// Ongoing outages and long alerts are cut off, because they would dwarf the rest.
void AddPicture(const Incident& incident, Document& document) {
  std::vector<Bar> bars;
  std::optional<double> last_recovery;
  for (const Outage& outage : incident.outages) {
    bars.push_back({outage.Name() + ", " + outage.DurationText(), "down", outage.start, outage.end});
    if (!outage.ongoing) last_recovery = std::max(last_recovery.value_or(0), outage.end);
  }
  double end = last_recovery.value_or(incident.End());
  const double limit = end + 4 * (end - incident.Begin()) + 60;
  const bool crowded = incident.outages.size() + incident.alerts.size() > kMaxBars;
  for (const Alert& alert : incident.alerts) {
    if (crowded && alert.priority != "P0" && alert.priority != "P1") continue;
    bars.push_back({AlertName(alert), "alert", alert.begin, alert.end});
    end = std::max(end, std::min(alert.end, limit));
  }
  const std::size_t left_out = incident.outages.size() + incident.alerts.size() - bars.size();
  const std::string caption = absl::StrFormat(
      "<p>The picture omits the alerts that did not page (%d). The list below includes them.</p>\n", left_out);
  document.Picture(BarsSvg(bars, incident.Begin(), end) + (left_out > 0 ? caption : ""));
}

}  // namespace

std::string ChangeText(const Change& change) {
  if (change.kind == "timeline_regression") return "an older timeline became active again";
  if (change.kind == "split_brain") return "two members accepted writes at the same time, until one was demoted";
  if (change.to.empty()) return "the data went back to an earlier state without a change of leader";
  if (change.from == change.to) return change.to + " became active again";
  const std::string text = change.to + " took over from " + (change.from.empty() ? "an unknown server" : change.from);
  // The exporters call every unplanned change a failover, and cannot tell whether an operator made it.
  if (change.kind == "switchover") return text + " in a planned switchover";
  return change.kind == "unseen" ? text + " while no exporter was watching" : text;
}

bool ReportsPastEvent(const Alert& alert) {
  for (const char* suffix : {"Failover", "RtoMissed", "Lost", "Over", "WentBack", "Aborted", "Reset", "Unexpected"})
    if (alert.name.ends_with(suffix)) return true;
  return false;
}

std::string AlertName(const Alert& alert) {
  return alert.name + (alert.subject.empty() ? "" : " (" + alert.subject + ")");
}

void AddTimeline(const Incident& incident, Document& document) {
  document.Heading("Timeline (UTC)");
  AddPicture(incident, document);
  std::vector<Line> lines;
  for (const TimelineEntry& entry : TimelineOf(incident)) lines.push_back({UtcText(entry.time, "%T ") + entry.text});
  document.List(lines);
}

}  // namespace sentinelctl
