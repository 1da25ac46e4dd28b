// Words an alert for a report. Prometheus does not store the text of a notification, so the report takes the plain
// beginning of the rule's summary, and adds the alert's labels and the series that explain it.
#include <algorithm>
#include <span>

#include "common/text/strings.h"
#include "exporters/sentinelctl/reports/alerts.h"
#include "exporters/sentinelctl/reports/outages.h"

namespace sentinelctl {
namespace {

enum class AlertValue { kAny, kUnknown, kNegative, kZero, kOne, kPositive };

struct PlainSummary {
  std::string_view alert;  // The end of its name.
  std::string_view text;   // It follows the alert's subject.
  AlertValue value = AlertValue::kAny;
};

// Defines kSummariesWithoutAge, and kPlainSummaries for the summaries that have no plain beginning.
#include "exporters/sentinelctl/reports/summaries.inc"

// The labels that narrow down an alert's subject, or select among the sentences of its summary.
constexpr const char* kDetailLabels[] = {"member",    "node", "sentinel", "target_site", "dependency", "path",
                                         "reference", "kind", "reason",   "from",        "to"};

bool FitsValue(AlertValue expected, std::optional<double> value) {
  if (expected == AlertValue::kAny) return true;
  if (!value) return expected == AlertValue::kUnknown;
  if (expected == AlertValue::kOne) return *value == 1;
  if (*value == 0) return expected == AlertValue::kZero;
  return expected == (*value < 0 ? AlertValue::kNegative : AlertValue::kPositive);
}

bool Fits(const PlainSummary& row, const Alert& alert, std::optional<double> value) {
  return alert.name.ends_with(row.alert) && FitsValue(row.value, value);
}

const PlainSummary* RowFor(std::span<const PlainSummary> table, const Alert& alert, std::optional<double> value) {
  const auto row = std::ranges::find_if(table, [&](const PlainSummary& one) { return Fits(one, alert, value); });
  return row == table.end() ? nullptr : &*row;
}

// Prefers the rule's own summary, which the operator may have edited, unless it is incomplete or shows the fault's age.
FilledText Sentence(const Alert& alert, std::string_view summary, std::optional<double> value) {
  const PlainSummary* without_age = RowFor(kSummariesWithoutAge, alert, value);
  const PlainSummary* plain = without_age != nullptr ? without_age : RowFor(kPlainSummaries, alert, value);
  FilledText quoted = FillPlaceholders(summary, alert.labels, value);
  const bool shows_age = without_age != nullptr && quoted.has_value;
  if (plain == nullptr || (quoted.is_whole && !summary.empty() && !shows_age)) return quoted;
  FilledText sentence = FillPlaceholders(plain->text, alert.labels, value);
  const std::string service = LabelOf(alert.labels, alert.labels.contains("service") ? "service" : "component");
  const std::string subject = alert.subject == "all" && !service.empty() ? ServiceName(service, "all") : alert.subject;
  if (!subject.empty() && !IsUnnamedSite(subject)) sentence.text = subject + ": " + sentence.text;
  return sentence;
}

std::string Headline(const Alert& alert, std::string_view summary, std::optional<double> value) {
  const FilledText filled = Sentence(alert, summary, value);
  const std::string text(Trim(filled.text));
  if (text.empty()) return "";
  std::vector<std::string> details;
  for (const char* name : kDetailLabels) {
    const std::string detail = LabelOf(alert.labels, name);
    const bool is_new = !filled.labels.contains(name) && detail != alert.subject;
    if (is_new && !detail.empty() && !IsUnnamedSite(detail)) details.push_back(name + ("=" + detail));
  }
  return details.empty() ? text : text + " (" + Join(details, ", ") + ")";
}

}  // namespace

std::string SummaryOf(const Alert& alert, std::string_view summary, std::optional<double> value, const QueryAt& query) {
  const std::string headline = Headline(alert, summary, value);
  if (headline.empty()) return "";
  std::vector<std::string> findings = FindingsOf(alert, summary, query);
  std::erase_if(findings, [&](const std::string& finding) { return headline.ends_with(": " + finding); });
  return findings.empty() ? headline : headline + kBeforeFindings + Join(findings, "; ");
}

}  // namespace sentinelctl
