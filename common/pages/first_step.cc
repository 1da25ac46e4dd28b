#include "common/pages/first_step.h"

#include <algorithm>
#include <string>

#include "common/pages/runbooks.h"
#include "common/text/strings.h"

namespace {

constexpr std::string_view kStepsHeading = "## Do now\n";

struct FirstStep {
  std::string sentence;
  std::vector<std::string> selectors = {};  // The words that select it, in lower case.
  bool is_general = false;                  // It is item 1 of the list.
};

// Keeps the text of each link, and the backticks, which the page shows as code.
std::string WithoutMarkup(std::string text) {
  for (std::size_t middle = 0; (middle = text.find("](")) != text.npos;) {
    text.erase(middle, text.find(')', middle) + 1 - middle);
    text.erase(text.rfind('[', middle), 1);
  }
  for (std::size_t bold = 0; (bold = text.find("**")) != text.npos;) text.erase(bold, 2);
  return text;
}

std::string FirstSentenceOf(std::string_view markdown) {
  const std::string whole = WithoutMarkup(std::string(markdown));
  std::string text;
  for (const std::string_view word : SplitWords(whole)) {
    text.append(text.empty() ? "" : " ").append(word);
    if (word.ends_with('.')) break;
  }
  return text;
}

// Semicolons separate the quotations in a cell. Text in italics describes a situation, and is no quotation.
std::vector<std::string> SelectorsOf(std::string_view cell) {
  std::vector<std::string> selectors;
  for (const std::string_view part : Split(cell, ';'))
    if (const std::string_view words = Trim(part.substr(0, part.find('*'))); !words.empty())
      selectors.push_back(AsciiLower(words));
  return selectors;
}

std::vector<FirstStep> FirstStepsOf(std::string_view runbook) {
  const std::size_t heading = runbook.find(kStepsHeading);
  if (heading == runbook.npos) return {};
  const std::string_view section = runbook.substr(heading, runbook.find("\n## ", heading) - heading);
  const std::size_t list = section.find("\n1. ");
  std::vector<FirstStep> steps;
  bool is_in_body = false;
  for (const std::string_view line : Split(section.substr(0, list), '\n')) {
    const std::vector<std::string_view> cells = Split(line, '|');
    if (is_in_body && line.starts_with('|')) steps.push_back({FirstSentenceOf(cells.at(2)), SelectorsOf(cells.at(1))});
    is_in_body = line.starts_with("|-") || (is_in_body && line.starts_with('|'));
  }
  if (list != section.npos)
    steps.push_back({.sentence = FirstSentenceOf(section.substr(section.find(' ', list))), .is_general = true});
  return steps;
}

// Ignores backticks and punctuation. The placeholder NAME stands for any word.
bool BeginsWithStep(std::string_view advice, const FirstStep& step) {
  const auto is_same = [](std::string_view wanted, std::string_view given) {
    const auto bare = [](std::string_view word) {
      std::string letters(Trim(word, "`.,:"));
      std::erase(letters, '`');
      return letters;
    };
    return bare(wanted) == "NAME" || bare(wanted) == bare(given);
  };
  const std::vector<std::string_view> wanted = SplitWords(step.sentence), given = SplitWords(advice);
  return given.size() >= wanted.size() && std::equal(wanted.begin(), wanted.end(), given.begin(), is_same);
}

// From such a row on, a card has only remarks, or the faults of other services.
bool BeginsAside(const std::string& heading) { return heading == "Also" || heading == "Drill" || heading == "Note"; }

// A card names its worst fault first, so the earliest quotation wins, and then the longest.
const FirstStep* StepFor(const ReportCard& card, const std::vector<FirstStep>& steps) {
  std::string shown = card.title + "\n" + card.lead;
  for (const auto& [heading, text] : card.rows) {
    if (BeginsAside(heading)) break;
    if (!heading.starts_with(kAdviceHeading)) shown.append("\n").append(text);
  }
  shown = AsciiLower(shown);

  const FirstStep* best = nullptr;
  std::size_t best_position = shown.npos, best_size = 0;
  for (const FirstStep& step : steps)
    for (const std::string& words : step.selectors) {
      const std::size_t position = shown.find(words);
      if (position == shown.npos || position > best_position) continue;
      if (position == best_position && words.size() <= best_size) continue;
      best = &step;
      best_position = position;
      best_size = words.size();
    }
  if (best != nullptr) return best;
  const auto general = std::ranges::find_if(steps, &FirstStep::is_general);
  return general == steps.end() ? nullptr : &*general;
}

}  // namespace

void AddFirstStep(std::string_view runbook, ReportCard& card) {
  const std::vector<FirstStep> steps = FirstStepsOf(runbook);
  const auto advice = std::ranges::find_if(card.rows, [](auto& row) { return row.first.starts_with(kAdviceHeading); });
  const auto is_given = [&](const FirstStep& step) { return BeginsWithStep(advice->second, step); };
  if (advice != card.rows.end() && std::ranges::any_of(steps, is_given)) return;
  const FirstStep* step = StepFor(card, steps);
  if (step == nullptr) return;
  const auto follows_step = [](auto& row) {
    return row.first.starts_with(kAdviceHeading) || row.first.starts_with("If ") || BeginsAside(row.first);
  };
  card.rows.emplace(std::ranges::find_if(card.rows, follows_step), kAdviceHeading, step->sentence);
}

std::vector<Report> WithFirstSteps(std::vector<Report> reports) {
  for (Report& report : reports) AddFirstStep(Runbook(report.now.runbook), report.now);
  return reports;
}
