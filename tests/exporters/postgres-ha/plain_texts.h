#pragma once
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "exporters/postgres-ha/page/page.h"

// Every sentence that the status page, /report, the log and the alerts can take from this snapshot.
inline std::vector<std::string> TextsOf(const ClusterSnapshot& cluster) {
  const Report report = Describe(cluster);
  std::vector<std::string> texts = report.unmet_objectives;
  for (const ReportCard& card : {report.now, ReportCard(report.next)}) {
    texts.insert(texts.end(), {card.title, card.lead});
    for (auto& [heading, text] : card.rows) texts.insert(texts.end(), {heading, text});
  }
  for (const ReportTable& table : report.tables) {
    texts.insert(texts.end(), {table.title, table.note});
    texts.insert(texts.end(), table.columns.begin(), table.columns.end());
    for (auto& row : table.rows)
      for (const ReportCell& cell : row) texts.insert(texts.end(), {cell.text, cell.small});
  }
  for (const Story& event : report.events) texts.push_back(event.text);
  for (const Forecast& forecast : report.forecasts) {
    texts.insert(texts.end(), {forecast.why, forecast.remedy, forecast.switchover});
    texts.insert(texts.end(), forecast.assumptions.begin(), forecast.assumptions.end());
    for (const Precondition& entry : forecast.preconditions) texts.insert(texts.end(), {entry.evidence, entry.remedy});
  }
  for (const Diagnosis& found : CausesOf(cluster)) texts.emplace_back(found.cause->do_now);
  return texts;
}

// Returns a text that has one of these lower-case words, or "".
inline std::string TextWith(const ClusterSnapshot& cluster, const std::vector<std::string>& words) {
  for (const std::string& text : TextsOf(cluster))
    for (const std::string& word : words)
      if (absl::StrContains(absl::AsciiStrToLower(text), word)) return text;
  return "";
}

inline std::string TextOnPatroni(const ClusterSnapshot& cluster) {
  return TextWith(cluster, {"patroni", "etcd", " ttl", "loop_wait", "nofailover", "nosync", "synchronous_mode"});
}
