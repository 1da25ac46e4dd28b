#include "exporters/sentinelctl/live/status.h"

#include <algorithm>
#include <set>

#include "common/forecast/next_failure.h"
#include "common/text/redact.h"
#include "common/topology/site_summary.h"
#include "common/topology/topology.h"
#include "common/verdict/words.h"

namespace sentinelctl {
namespace {

constexpr char kIndent[] = "           ";

// Returns the urgency of a grade and its label.
std::pair<int, std::string> MarkOf(Grade grade) {
  switch (grade) {
    case Grade::kGood:
      return {0, "ok       "};
    case Grade::kWarn:
      return {1, "WARN     "};
    case Grade::kDown:
      return {3, "DOWN     "};
    case Grade::kUnknown:
      break;
  }
  return {2, "UNKNOWN  "};
}

const Forecast* FirstUnknownForecast(const Report& service) {
  for (const Forecast& forecast : service.forecasts)
    if (forecast.after == After::kUnknown) return &forecast;
  return nullptr;
}

bool IsOfBackups(const Report& service) {
  return !service.forecasts.empty() && TraitsOf(service.forecasts.front()).is_storage;
}

Result SurvivalOf(const Report& service) {
  // The exporter can neither look into some healthy backups, such as restic's, nor see where they are.
  if (IsOfBackups(service)) return service.next.survival == Survival::kNo ? Result::kNo : Result::kYes;
  if (service.next.survival == Survival::kNotJudged) return Result::kYes;  // The service has no redundancy to judge.
  if (IsUnsure(service)) return Result::kUnknown;
  if (!WouldSurvive(service)) return Result::kNo;
  return FirstUnknownForecast(service) ? Result::kUnknown : Result::kYes;
}

std::string CardRowsText(const ReportCard& card) {
  std::string text;
  for (auto& [heading, sentence] : card.rows) text += kIndent + heading + ": " + sentence + "\n";
  if (!card.runbook.empty()) text += kIndent + ("Runbook: " + card.runbook) + "\n";
  return text;
}

std::string CardText(const ReportCard& card) {
  const std::string line = MarkOf(card.grade).second + card.title + (card.lead.empty() ? "" : ". " + card.lead) + "\n";
  if (card.grade != Grade::kGood) return line + CardRowsText(card);
  const std::string change = LastChangeIn(card);
  return change.empty() ? line : line + kIndent + kLastChangeHeading + ": " + change + "\n";
}

std::string SurvivalText(const Report& service) {
  const std::string title = kIndent + service.next.title + "\n";
  if (!WouldSurvive(service)) return title + (service.now.grade == Grade::kGood ? CardRowsText(service.next) : "");
  if (SurvivalOf(service) == Result::kYes) return "";
  const Forecast& unknown = *FirstUnknownForecast(service);
  return title + kIndent + "If " + PartInWords(unknown.gone) + " fails: " + WhyAndRemedy(unknown) + "\n";
}

std::string RestoreRangesText(const Report& service) {
  std::string text;
  for (const RestoreRange& range : service.restore_ranges) {
    text += kIndent + ("What can be restored of " + range.name) + ":\n";
    for (const auto& [heading, words] : range.rows) text += kIndent + ("  " + heading) + ": " + words + "\n";
  }
  return text;
}

// Several exporters may monitor one service. Blocks that differ all stay, because either exporter may be right.
std::string JoinedOnce(const std::vector<std::string>& blocks) {
  std::set<std::string_view> seen;
  std::string text;
  for (const std::string& block : blocks)
    if (seen.insert(block).second) text += block;
  return text;
}

// A gap that quotes the title of a service adds nothing if that service's own block already rules out a yes.
bool RepeatsService(const std::string& gap, const std::vector<Report>& services) {
  return std::ranges::any_of(services, [&](const Report& service) {
    return ResultOf(service) != Result::kYes && gap.ends_with(": " + service.now.title);
  });
}

}  // namespace

std::string StatusText(std::vector<Report> services) {
  std::stable_sort(services.begin(), services.end(),
                   [](auto& a, auto& b) { return MarkOf(a.now.grade) > MarkOf(b.now.grade); });
  std::vector<std::string> blocks;
  blocks.reserve(services.size());
  for (const Report& service : services)
    blocks.push_back(CardText(service.now) + SurvivalText(service) + RestoreRangesText(service));
  return JoinedOnce(blocks);
}

std::string StatusWithSitesText(Snapshot snapshot) {
  Topology topology(std::move(snapshot));
  const SiteSummary sites = SummarizeSites(topology.reporters, topology.site_failures);
  std::vector<Report> outages;
  std::vector<Report> others;
  std::vector<std::string> details;
  for (const Reporter& reporter : topology.reporters)
    for (const Report& report : reporter.reports) {
      if (sites.details.contains(&report))
        details.push_back("detail   " + report.now.title + "\n" + CardRowsText(report.now) + RestoreRangesText(report));
      else
        (report.now.grade == Grade::kDown ? outages : others).push_back(report);
    }
  if (!topology.unmatched.empty()) others.push_back(UnmatchedReport(topology.unmatched));
  std::string text = StatusText(std::move(outages));
  for (const ReportCard& card : sites.cards) text += CardText(card);
  std::erase_if(topology.gaps, [&](const std::string& gap) { return RepeatsService(gap, topology.services); });
  return text + JoinedOnce(details) + StatusText(std::move(others)) + GapsText(topology.gaps);
}

std::string GapsText(const std::vector<std::string>& gaps) {
  std::string text;
  for (const std::string& gap : gaps) text += MarkOf(Grade::kUnknown).second + Redacted(OneLine(gap)) + "\n";
  return text;
}

Result ResultOf(const Report& service) {
  if (service.now.grade == Grade::kUnknown) return Result::kUnknown;
  return service.now.grade == Grade::kGood ? SurvivalOf(service) : Result::kNo;
}

}  // namespace sentinelctl
