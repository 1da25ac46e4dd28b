#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/ascii.h"

#include "common/text/quantity.h"
#include "common/text/strings.h"
#include "common/verdict/words.h"
#include "exporters/sentinelctl/live/whatif.h"

namespace sentinelctl {
namespace {

constexpr std::size_t kServicesShown = 5;
constexpr std::size_t kAssumptionsShown = 3;
constexpr std::size_t kNarrowestText = 30;

using ForecastPointers = std::vector<const ReportedForecast*>;

// The exporters of two sites may say the same.
void AppendOnce(std::vector<std::string>& texts, std::string text) {
  if (std::ranges::count(texts, text) == 0) texts.push_back(std::move(text));
}

std::string Padded(std::string text, std::size_t width) {
  text.resize(std::max(width, text.size()), ' ');
  return text + "  ";
}

std::string TookOverText(const Successor& successor) {
  if (!successor.took_over_unix_seconds) return successor.name + " has not been seen to take over.";
  return successor.name + " last took over " + AgoText(*successor.took_over_unix_seconds, Now::Read()) + ".";
}

// The precondition that refuses a failure from which the service would recover, such as an objective. May be null.
const Precondition* RefusingEntry(const Forecast& forecast) {
  const Precondition* refusing = nullptr;
  for (const Precondition& entry : forecast.preconditions) {
    if (entry.name == kNoActiveRole) return &entry;
    const bool is_worse = refusing == nullptr ? !entry.met.IsYes() : entry.met.IsNo() && refusing->met.IsUnknown();
    if (is_worse) refusing = &entry;
  }
  return refusing;
}

std::vector<std::string> RefusalSentences(const Forecast& forecast, const Precondition& entry) {
  if (entry.name == kNoActiveRole) return {entry.evidence, entry.remedy};
  if (forecast.after == After::kWorks) return {entry.evidence, forecast.why, entry.remedy};
  // The first sentence of a failover's summary names the successor. Any further ones say what delays it.
  const std::size_t end = forecast.why.find(". ");
  const std::string cause = end == forecast.why.npos ? "" : forecast.why.substr(end + 2);
  const bool needs_remedy = entry.remedy.empty() && cause.empty();
  return {entry.evidence, cause,
          needs_remedy ? "Switch over first, or change the timeouts or the objective." : entry.remedy};
}

// One entry for each service. `deciding` gets no details, because the answer has them.
std::vector<std::string> ServiceLines(const ForecastPointers& forecasts, const ReportedForecast* deciding,
                                      const std::string& indent, std::size_t columns) {
  std::size_t width = 0;
  for (auto* forecast : forecasts) width = std::max(width, ServiceText(*forecast).size());
  std::vector<std::string> lines;
  for (auto* forecast : forecasts) {
    std::string details = ForecastDetails(*forecast);
    if (deciding != nullptr && (details == ForecastDetails(*deciding) || ResultOf(*forecast) == Result::kYes))
      details.clear();
    AppendOnce(lines, Wrapped(indent + Padded(ServiceText(*forecast), width),
                              ImpactText(*forecast) + (details.empty() ? "" : ": " + details), columns));
  }
  return lines;
}

std::string WhyMilderLines(const std::vector<ReportedForecast>& forecasts, std::size_t columns) {
  std::vector<std::string> texts = WhyMilderTexts(forecasts);
  if (const std::size_t count = texts.size(); count > kServicesShown + 1) {
    texts.resize(kServicesShown);
    texts.push_back("A smaller failure may be worse in " + std::to_string(count - kServicesShown) + " more cases.");
  }
  std::string lines;
  for (const std::string& text : texts) lines += Wrapped("", text, columns);
  return lines;
}

std::string OverviewSentence(const std::vector<ReportedForecast>& forecasts) {
  std::set<std::string> failures;
  std::set<std::string> unsafe;
  for (const ReportedForecast& forecast : forecasts) {
    failures.insert(FailureName(forecast));
    if (ResultOf(forecast) != Result::kYes) unsafe.insert(FailureName(forecast));
  }
  if (unsafe.empty()) return "Each of these failures would be survived within the objectives.";
  return std::to_string(unsafe.size()) + " of " + Quantity(failures.size(), "failure", "failures") +
         " would need manual action, miss an objective, or cannot be predicted.";
}

}  // namespace

std::string ForecastDetails(const ReportedForecast& forecast) {
  if (forecast.harms_no_user) return "It belongs to the standby site, and the active site has its own.";
  std::vector<std::string> sentences = {forecast.why};
  if (const Precondition* entry = RefusingEntry(forecast); entry != nullptr && forecast.after <= After::kTakesOver) {
    sentences = RefusalSentences(forecast, *entry);
  } else {
    if (forecast.lost_seconds > 0)
      sentences.push_back("Data loss: up to " + RoundedUpInWords(*forecast.lost_seconds) + " of writes.");
    // Prometheus does not store the preconditions.
    if (forecast.within_objectives == false) sentences.push_back("This exceeds the RTO or RPO.");
    sentences.push_back(RemedyOf(forecast));
  }
  std::erase(sentences, "");
  return Join(sentences, " ");
}

const ReportedForecast* DecidingForecast(Result result, const std::vector<ReportedForecast>& forecasts) {
  if (result == Result::kYes) return nullptr;
  ForecastPointers sorted = WorstFirst(forecasts);
  // The public name may only be following a database, whose forecast has the remedy.
  std::stable_partition(sorted.begin(), sorted.end(),
                        [](auto* forecast) { return !TraitsOf(*forecast).is_entry_point; });
  const auto found = std::ranges::find_if(sorted, [&](auto* forecast) { return ResultOf(*forecast) == result; });
  return found == sorted.end() ? nullptr : *found;
}

std::string Wrapped(const std::string& lead, const std::string& text, std::size_t columns) {
  const std::string indent(lead.size() + kNarrowestText > columns ? 4 : lead.size(), ' ');
  std::string lines;
  std::string line = lead;
  const std::string_view whole = text;
  const std::size_t before = whole.find(kBeforeCommand);
  const std::size_t command = before == whole.npos ? whole.size() : before + kBeforeCommand.size();
  std::vector<std::string_view> words = SplitWords(whole.substr(0, command));
  if (command < whole.size()) words.push_back(whole.substr(command));
  for (std::string_view word : words) {
    if (line.size() + word.size() > columns && !Trim(line).empty()) {
      lines += std::string(absl::StripTrailingAsciiWhitespace(line)) + "\n";
      line = indent;
    }
    line += std::string(word) + " ";
  }
  return lines + std::string(absl::StripTrailingAsciiWhitespace(line)) + "\n";
}

std::string ImpactList(const std::vector<ReportedForecast>& forecasts, const ReportedForecast* deciding,
                       std::size_t columns) {
  ForecastPointers affected = WorstFirst(forecasts);
  std::erase_if(affected, [](auto* forecast) { return HasNoImpact(*forecast); });
  std::vector<std::string> lines = ServiceLines(affected, deciding, "", columns);
  if (const std::size_t count = lines.size(); count > kServicesShown + 1) {
    lines.resize(kServicesShown);
    lines.push_back(
        Wrapped("", std::to_string(count - kServicesShown) + " more services are affected: see --json.", columns));
  }
  std::vector<std::string> unaffected;
  for (const ReportedForecast& forecast : forecasts) AppendOnce(unaffected, ServiceText(forecast));
  for (auto* forecast : affected) std::erase(unaffected, ServiceText(*forecast));
  if (!unaffected.empty()) lines.push_back(Wrapped("", "There is no impact on " + Joined(unaffected) + ".", columns));
  return Join(lines, "") + WhyMilderLines(forecasts, columns);
}

std::string AssumptionsText(const std::vector<ReportedForecast>& forecasts, std::size_t columns) {
  std::vector<std::string> shown;
  std::set<std::string> all;
  for (auto* forecast : WorstFirst(forecasts))
    for (const std::string& sentence : forecast->assumptions) {
      const bool is_general = std::ranges::count(forecast->general_assumptions, sentence) > 0;
      if (all.insert(sentence).second && !is_general && shown.size() < kAssumptionsShown) shown.push_back(sentence);
    }
  if (all.empty()) return "";
  const std::size_t rest = all.size() - shown.size();
  if (shown.empty())
    return Wrapped("", "--explain lists " + Quantity(rest, "general assumption.", "general assumptions."), columns);
  std::string text = Wrapped(
      "", "Assumed, and not checked" + (rest > 0 ? " (--explain lists " + std::to_string(rest) + " more):" : ":"),
      columns);
  for (const std::string& sentence : shown) text += Wrapped("- ", sentence, columns);
  return text;
}

std::string FailureList(const std::vector<ReportedForecast>& forecasts, std::size_t columns,
                        const std::set<std::string>& incomplete) {
  std::vector<std::string> failures;
  std::map<std::string, ForecastPointers> affected;
  for (auto* forecast : WorstFirst(forecasts)) {
    const auto [entry, is_new] = affected.try_emplace(FailureName(*forecast));
    if (is_new) failures.push_back(entry->first);
    if (!HasNoImpact(*forecast)) entry->second.push_back(forecast);
  }
  std::string text;
  std::vector<std::string> harmless;
  std::vector<std::string> unknown;
  for (const std::string& failure : failures) {
    if (affected.at(failure).empty())
      (incomplete.contains(failure) ? unknown : harmless).push_back(failure);
    else
      text += Wrapped("", "If " + failure + " fails:", columns) +
              Join(ServiceLines(affected.at(failure), nullptr, "  ", columns), "");
  }
  if (!unknown.empty()) text += Wrapped("", "Failures with an unknown impact: " + Joined(unknown) + ".", columns);
  if (!harmless.empty()) text += Wrapped("", "Failures with no impact: " + Joined(harmless) + ".", columns);
  return text + WhyMilderLines(forecasts, columns);
}

std::string Checklists(const std::vector<ReportedForecast>& forecasts, std::size_t columns) {
  std::string text;
  const auto add = [&](std::string_view state, const std::string& sentence) {
    text += Wrapped("  " + Padded(std::string(state), std::string_view("unknown").size()), sentence, columns);
  };
  for (auto* forecast : WorstFirst(forecasts)) {
    text += Wrapped("",
                    ServiceText(*forecast) + " without " + FailureName(*forecast) + ": " + ImpactText(*forecast) +
                        ". " + forecast->why,
                    columns);
    for (const Precondition& entry : forecast->preconditions) {
      const std::string age = entry.age_seconds ? " (" + RoundedInWords(*entry.age_seconds) + " ago)" : "";
      add(StateName(entry), entry.name + ": " + entry.evidence + age);
      if (!entry.remedy.empty()) add("", "Remedy: " + entry.remedy);
    }
    for (const std::string& assumption : forecast->assumptions) add("assumed", assumption);
    for (const Successor& successor : forecast->successors) add("history", TookOverText(successor));
  }
  return text;
}

std::string AnswerSentence(Result result, const std::vector<std::string>& names,
                           const std::vector<ReportedForecast>& forecasts, const std::string& gap) {
  if (names.empty()) return result == Result::kYes ? OverviewSentence(forecasts) : "Unknown: " + gap + ".";
  const std::string subject = names.size() == 1 ? names.front() : "each of " + Joined(names) + " by itself";
  if (result == Result::kYes) {
    const auto longest = std::ranges::max_element(forecasts, {}, &Forecast::seconds);
    const std::string yes = "Yes: " + subject + " may be switched off";
    const char* on_whom = std::ranges::any_of(forecasts, &ReportedForecast::harms_no_user) ? " on users" : "";
    if (longest == forecasts.end() || longest->seconds.value_or(0) == 0)
      return yes + ", without impact" + on_whom + ".";
    return yes + ". Clients of " + ServiceText(*longest) + " wait up to " + RoundedUpInWords(*longest->seconds) + ".";
  }
  const ReportedForecast* obstacle = DecidingForecast(result, forecasts);
  const std::string answer = result == Result::kNo ? "No: " : "Unknown: ";
  if (obstacle == nullptr) return answer + gap + ".";
  const std::string details = ForecastDetails(*obstacle);
  return answer + "do not switch off " + (names.size() == 1 ? subject : FailureName(*obstacle)) + " yet, because of " +
         ServiceText(*obstacle) + ": " + (details.empty() ? "The exporter has the reason: use --exporter." : details);
}

}  // namespace sentinelctl
