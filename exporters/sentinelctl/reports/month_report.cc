#include <algorithm>
#include <cmath>

#include "absl/strings/str_format.h"

#include "common/text/strings.h"
#include "common/text/utc_text.h"
#include "common/verdict/words.h"
#include "exporters/sentinelctl/reports/month.h"
#include "exporters/sentinelctl/reports/outage_index.h"

namespace sentinelctl {
namespace {

constexpr double kSampledStepSeconds = 60;
constexpr double kNegligibleGapSeconds = 300;       // One step of the query that measures the monitored time.
constexpr double kBestRatioWithDowntime = 0.99999;  // A higher one would be printed as 100 %.
constexpr std::ptrdiff_t kMaxListedCheckOutages = 500;

struct Availability {
  double unmonitored_seconds;
  double budget_left_seconds;
  bool is_best_case;  // The downtime is only a lower bound.
  std::optional<double> ratio = {};
};

// An application that nothing checks is of interest only if the exporter has noticed an outage anyway.
bool IsUnobservedApplication(const ServiceMonth& service) {
  return service.is_unchecked && service.down_seconds + service.planned_seconds == 0;
}

// Returns how much of a service's totals the list leaves out. It is negative if the list has more. Exporters
// differ a little, so less than a second or one percent counts as 0.
double SecondsLeftOut(const Month& month, const OutageIndex& index, const ServiceMonth& service) {
  const double listed =
      SecondsOf(index.Of(service.service, service.scope), service, month.period.from, month.period.to);
  const double left_out = service.down_seconds + service.planned_seconds - listed;
  return std::abs(left_out) < std::max(1.0, listed / 100) ? 0 : left_out;
}

// Whether an observed outage shows that the totals may lack downtime.
bool MayLackDowntime(const Month& month, const OutageIndex& index, const ServiceMonth& service) {
  const Period& period = month.period;
  const std::vector<Outage> own = index.Of(service.service, service.scope);
  if (SecondsOf(own, service, period.from, period.to) == 0) return false;
  const bool is_behind_list =
      service.down_seconds + service.planned_seconds == 0 || SecondsLeftOut(month, index, service) < 0;
  const bool has_unseen_end = std::ranges::any_of(own, &Outage::is_end_unknown);
  // A check has no counter, and only the last of its outages in a gap is listed.
  const bool is_check_with_gap =
      service.service == kServiceOfChecks && service.monitored_seconds < period.to - period.from - kSampledStepSeconds;
  return is_behind_list || has_unseen_end || is_check_with_gap;
}

Availability AvailabilityOf(const Month& month, const OutageIndex& index, const ServiceMonth& service, double target) {
  const Period& period = month.period;
  const double down = service.down_seconds;
  Availability availability{.unmonitored_seconds = std::max(0.0, period.to - period.from - service.monitored_seconds) +
                                                   service.unchecked_seconds,
                            .budget_left_seconds = (1 - target) * (period.budget_end - period.from) - down,
                            .is_best_case = MayLackDowntime(month, index, service)};
  const bool is_uncounted = availability.is_best_case && down == 0;
  if (service.monitored_seconds > 0 && !IsUnobservedApplication(service) && !is_uncounted)
    availability.ratio = std::clamp(1 - down / service.monitored_seconds, 0.0, down > 0 ? kBestRatioWithDowntime : 1);
  return availability;
}

std::string Percent(double ratio) { return absl::StrFormat("%.3f %%", 100 * ratio); }

std::string TotalText(double seconds) { return seconds > 0 ? InWords(seconds) : "none"; }

std::string LossCell(const Outage& outage) {
  if (outage.change.lost) return InWords(*outage.change.lost);
  return MayHaveLostWrites(outage) ? "unknown" : "";
}

std::string WithEnvironment(const std::string& text, const Month& month) {
  return month.environment.empty() ? text : text + " (" + month.environment + ")";
}

std::string ChangeSummary(const Change& change) {
  if (change.to.empty()) return change.kind;
  return (change.kind == "switchover" ? "planned switchover" : change.kind) + " from " +
         (change.from.empty() ? "an unknown server" : change.from) + " to " + change.to;
}

void AddAvailabilityTable(const std::vector<Month>& months, double target, Document& document) {
  std::vector<std::vector<Line>> rows;
  for (const Month& month : months)
    for (const OutageIndex index(month.outages); const ServiceMonth& service : month.services) {
      if (IsUnobservedApplication(service)) continue;
      const auto [unmonitored, budget, is_best_case, ratio] = AvailabilityOf(month, index, service, target);
      const char* counts = service.service == "postgres_clients" ? ", only while the database was up" : "";
      const std::string name = WithEnvironment(ServiceName(service.service, service.scope) + counts, month);
      const bool is_gap_negligible = unmonitored < kNegligibleGapSeconds && service.monitored_seconds > 0;
      const std::string gap = is_gap_negligible ? "-" : RoundedInWords(unmonitored);
      if (!ratio && service.down_seconds == 0) {
        const std::string planned = service.planned_seconds > 0 ? InWords(service.planned_seconds) : "unknown";
        rows.push_back({{name}, {"unknown"}, {"unknown"}, {"unknown"}, {planned}, {gap}});
        continue;
      }
      const std::string at_least = is_best_case ? "at least " : "";
      const std::string at_most = is_best_case ? "at most " : "";
      rows.push_back({{name},
                      {ratio ? Span(at_most + Percent(*ratio), "", *ratio < target) : Span("unknown")},
                      {at_least + TotalText(service.down_seconds)},
                      {budget < 0 ? Span("exceeded by " + at_least + RoundedInWords(-budget), "", true)
                                  : Span(at_most + RoundedInWords(budget))},
                      {TotalText(service.planned_seconds)},
                      {gap}});
    }
  document.Table(
      {"service", "availability", "downtime", "budget left for " + Percent(target), "in switchovers", "not monitored"},
      rows);
}

void AddDataGaps(const Month& month, Document& document) {
  if (!month.partial.empty())
    document.Paragraph({{"Data may be missing. Prometheus reports: " + month.partial, "", true}});
  if (month.known_from)
    document.Paragraph(
        {WithEnvironment(UtcText(*month.known_from, "Prometheus has no data before %-d %B %H:%M UTC"), month) + "."});
}

void AddOutageTable(const Month& month, Document& document) {
  document.Heading(WithEnvironment("Outages", month));
  if (month.listed_from)
    document.Paragraph({UtcText(*month.listed_from, "Outages before %-d %B %H:%M UTC") +
                        " are not listed: they are too many, or beyond the retention of Prometheus."});
  const OutageIndex index(month.outages);
  for (const ServiceMonth& service : month.services) {
    const double seconds = SecondsLeftOut(month, index, service);
    const std::string name = ServiceName(service.service, service.scope);
    if (seconds > 0)
      document.Paragraph({name + ": the totals include " + InWords(seconds) + " that the list leaves out."});
    if (seconds < 0)
      document.Paragraph({name + ": the list has " + InWords(-seconds) +
                          " more than the totals. They lag by up to five minutes, and may lack the last minute before "
                          "an exporter stopped."});
  }
  for (const auto& [alert, seconds] : month.repetition_seconds)
    document.Paragraph(
        {{"Outages kept recurring: alert " + alert + " fired for about " + RoundedInWords(seconds) + ".", "", true}});
  if (!month.repetition_seconds.empty())
    document.Paragraph({"The list and the totals lack failures that were too short to count as outages."});
  if (month.outages.empty()) return document.Paragraph({"Prometheus has no record of an outage."});
  std::ptrdiff_t unlisted = std::ranges::count_if(month.outages, IsOfCheck) - kMaxListedCheckOutages;
  if (unlisted > 0)
    document.Paragraph({absl::StrFormat(
        "The list has the last %d outages of checks. The totals and the CSV include all.", kMaxListedCheckOutages)});
  std::vector<std::vector<Line>> rows;
  for (const Outage& outage : month.outages) {
    if (IsOfCheck(outage) && unlisted-- > 0) continue;
    rows.push_back({{UtcText(outage.start, "%-d %B %T")},
                    {outage.Name()},
                    {Span(outage.DurationText(), "", outage.ongoing)},
                    {ChangeSummary(outage.change)},
                    {LossCell(outage)},
                    {Join(outage.causes, "; ")}});
  }
  document.Table({"start (UTC)", "service", "duration", "change", "data loss", "cause"}, rows);
}

const char* ResultText(const DrillResult& drill, const char* if_unknown) {
  if (!drill.success) return if_unknown;
  return *drill.success ? "passed" : "failed";
}

void AddDrillTable(const Month& month, Document& document) {
  document.Heading(WithEnvironment("Drills and restores", month));
  if (month.drills.empty()) return document.Paragraph({"Prometheus has no record of one."});
  std::vector<std::vector<Line>> rows;
  for (const DrillResult& drill : month.drills)
    rows.push_back({{UtcText(drill.time, "%-d %B %H:%M")},
                    {drill.name},
                    {Span(ResultText(drill, "unknown"), "", drill.success == false)},
                    {drill.restore_seconds ? InWords(*drill.restore_seconds) : "unknown"},
                    {drill.lost_seconds ? InWords(*drill.lost_seconds) : "unknown"}});
  document.Table({"time (UTC)", "drill", "result", "recovery time", "data loss"}, rows);
}

// A spreadsheet would evaluate a cell that begins like a formula.
std::string CsvQuoted(const std::string& text) {
  std::string quoted = text.find_first_of("=+-@") == 0 ? "\"'" : "\"";
  for (const char c : text) quoted += c == '"' ? "\"\"" : std::string(1, c);
  return quoted + "\"";
}

struct CsvRow {
  std::string kind;
  std::string name;
  double start;
  std::optional<double> seconds = {};
  std::optional<double> low_seconds = {};
  std::optional<double> high_seconds = {};
  std::string change = {};
  std::string result = {};
  std::optional<double> lost_seconds = {};
  std::string cause = {};
};

std::string CsvLine(const CsvRow& row, const Month& month) {
  const auto number = [](std::optional<double> value) { return value ? absl::StrFormat("%.3f", *value) : ""; };
  const bool plain_change = row.change.find_first_not_of("abcdefghijklmnopqrstuvwxyz_") == std::string::npos;
  return Join({row.kind, CsvQuoted(WithEnvironment(row.name, month)), UtcText(row.start, "%FT%TZ"), number(row.seconds),
               number(row.low_seconds), number(row.high_seconds), plain_change ? row.change : CsvQuoted(row.change),
               row.result, number(row.lost_seconds), row.cause.empty() ? "" : CsvQuoted(row.cause)},
              ",") +
         "\n";
}

const char* CsvState(const Outage& outage) {
  if (outage.ongoing) return "goes on";
  return outage.is_end_unknown ? "not known" : "over";
}

std::vector<CsvRow> CsvRows(const Month& month, double target) {
  std::vector<CsvRow> rows;
  const double from = month.period.from;
  const OutageIndex index(month.outages);
  for (const ServiceMonth& service : month.services) {
    const auto [unmonitored, budget, is_best_case, ratio] = AvailabilityOf(month, index, service, target);
    const std::string name = service.service + " " + service.scope;
    const bool is_bound = is_best_case || !ratio;
    rows.push_back({.kind = "down",
                    .name = name,
                    .start = from,
                    .seconds = service.down_seconds,
                    .result = is_bound ? "at least" : ""});
    rows.push_back({"planned", name, from, service.planned_seconds});
    if (const double seconds = SecondsLeftOut(month, index, service); seconds > 0)
      rows.push_back({"not_listed", name, from, seconds});
    rows.push_back({"not_watched", name, from, unmonitored});
    rows.push_back(
        {.kind = "budget_left", .name = name, .start = from, .seconds = budget, .result = is_bound ? "at most" : ""});
    rows.push_back({.kind = "available",
                    .name = name,
                    .start = from,
                    .result = ratio ? absl::StrFormat("%.5f", *ratio) : "not known"});
  }
  for (const Outage& outage : month.outages)
    rows.push_back({"outage", outage.service + " " + outage.scope, outage.start, outage.Seconds(), outage.low_seconds,
                    outage.high_seconds, outage.change.kind, CsvState(outage),
                    outage.change.lost.value_or(Loss()).seconds, Join(outage.causes, "; ")});
  for (const DrillResult& drill : month.drills)
    rows.push_back({.kind = "drill",
                    .name = drill.name,
                    .start = drill.time,
                    .seconds = drill.restore_seconds,
                    .result = ResultText(drill, "not known"),
                    .lost_seconds = drill.lost_seconds});
  return rows;
}

}  // namespace

Document ReportOf(const std::vector<Month>& months, double target) {
  const Period& period = months.front().period;
  Document document(UtcText(period.from, "Availability from %-d %B") + UtcText(period.to - 1, " to %-d %B %Y"));
  AddAvailabilityTable(months, target, document);
  for (const auto add : {AddDataGaps, AddOutageTable, AddDrillTable})
    for (const Month& month : months) add(month, document);
  return document;
}

std::string ToCsv(const std::vector<Month>& months, double target) {
  std::string text = "kind,name,start,seconds,low_seconds,high_seconds,change,result,lost_seconds,cause\n";
  for (const Month& month : months)
    for (const CsvRow& row : CsvRows(month, target)) text += CsvLine(row, month);
  return text;
}

}  // namespace sentinelctl
