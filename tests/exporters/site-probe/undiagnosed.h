#pragma once
// Reads the metrics and the status page, as an operator and the alerts that need no diagnosis do.
#include <set>
#include <sstream>
#include <string>

#include "tests/exporters/site-probe/replay.h"

// The value of a label in a line of the metrics page.
inline std::string LabelIn(const std::string& line, const std::string& label) {
  const std::size_t begin = line.find(label + "=\"") + label.size() + 2;
  return line.substr(begin, line.find('"', begin) - begin);
}

// The values of `label` that the causes above a note have.
inline std::set<std::string> OfCauses(const std::string& page, const std::string& label) {
  std::set<std::string> values;
  std::istringstream lines(page);
  for (std::string line; std::getline(lines, line);)
    if (line.starts_with("ha_cause_level_info{") && LabelIn(line, "cause_level") != "note")
      values.insert(LabelIn(line, label));
  return values;
}

// Returns how the grade differs from the causes on the metrics page, or "".
inline std::string GradeAgainstCauses(Grade grade, const std::string& page) {
  const std::set<std::string> levels = OfCauses(page, "cause_level");
  if (grade != Grade::kGood && levels.empty()) return "The status is not good, but has no cause. ";
  if (grade == Grade::kGood && !levels.empty()) return "The status is good despite a cause. ";
  return levels.contains("outage") && grade != Grade::kDown ? "A cause is an outage, but the status is not red. " : "";
}
