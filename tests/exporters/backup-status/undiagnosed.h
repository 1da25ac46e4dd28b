#pragma once
#include <string>
#include <utility>

#include "tests/exporters/backup-status/replay.h"

// The properties that hold in every simulation, once each source has been polled.

// The status card and the metrics of one moment. They share its snapshot, which is the costly part.
inline std::pair<ReportCard, Page> CardAndPageOf(const Backup& backup, const Now& now) {
  const BackupSnapshot snapshot = backup.Snapshot(now);
  Samples samples;
  AddMetrics(snapshot, now, samples);
  return {StatusCardOf(snapshot, now), ReadPage(RenderPage({&samples}, Format::kOpenMetrics))};
}

// A grade other than good has a cause above a note, and the reverse. No fault of a backup is an outage. Returns what
// is wrong, or "".
inline std::string GradeWithoutCause(const ReportCard& card, const Page& page) {
  bool has_cause = false;
  for (const Sample& cause : page.All("ha_cause_level_info", {})) {
    if (cause.labels.at("cause_level") == "outage") return "an outage: " + cause.labels.at("cause");
    has_cause |= cause.labels.at("cause_level") != "note";
  }
  if (has_cause == (card.grade != Grade::kGood)) return "";
  return (has_cause ? "good beside a cause: " : "no cause: ") + card.title;
}
