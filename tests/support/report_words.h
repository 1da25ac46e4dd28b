#pragma once
#include <string>

#include "common/verdict/report.h"

// Returns all sentences and headings of a report, one on each line.
inline std::string WordsOf(const Report& report) {
  std::string words;
  const auto add = [&](const std::string& text) { words += text + "\n"; };
  for (const ReportCard& card : {report.now, ReportCard(report.next)}) {
    add(card.title + "\n" + card.lead);
    for (auto& [heading, text] : card.rows) add(heading + ": " + text);
  }
  for (auto& table : report.tables) {
    add(table.title);
    for (auto& column : table.columns) add(column);
    for (auto& row : table.rows)
      for (auto& cell : row) add(cell.text);
  }
  for (auto& strip : report.strips) add(strip.name + ": " + strip.words);
  for (auto& event : report.events) add(event.text);
  for (auto& forecast : report.forecasts) {
    add(forecast.why + "\n" + forecast.remedy);
    for (auto& precondition : forecast.preconditions) add(precondition.evidence + "\n" + precondition.remedy);
    for (auto& assumption : forecast.assumptions) add(assumption);
  }
  return words;
}
