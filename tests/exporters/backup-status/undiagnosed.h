#pragma once
#include <string>

#include "tests/exporters/backup-status/replay.h"

// The properties that hold in every simulation, once each source has been polled.

// A grade other than good has a cause above a note, and the reverse. No fault of a backup is an outage. Returns what
// is wrong, or "".
inline std::string GradeWithoutCause(const Watched& watched, double hour) {
  const ReportCard card = watched.Card(hour);
  bool has_cause = false;
  for (const Sample& cause : watched.Show(hour).All("ha_cause_level_info", {})) {
    if (cause.labels.at("cause_level") == "outage") return "an outage: " + cause.labels.at("cause");
    has_cause |= cause.labels.at("cause_level") != "note";
  }
  if (has_cause == (card.grade != Grade::kGood)) return "";
  return (has_cause ? "good beside a cause: " : "no cause: ") + card.title;
}
