#pragma once
#include <optional>
#include <string>
#include <vector>

#include "common/json.h"
#include "common/text/json_writer.h"
#include "common/verdict/report.h"

// How long each cause of one outage has lasted. A cause lasts until another one is named. Times are seconds since the
// start of the outage, so that they outlive the process and a change of the wall clock.
class OutageCauses {
 public:
  // Of several causes for one moment, the first counts. One that predates the last change is ignored. Returns whether
  // the cause is new to this outage.
  bool Name(double at_seconds, const std::string& cause, const CauseLabel& label = {});

  // Both return "" if no cause was named. Among equals, the earlier cause is the longest.
  const std::string& current() const { return current_; }
  std::string Longest(double end_seconds) const;
  CauseLabel LabelOf(const std::string& cause) const;

  // Returns null for a single cause, because a thousand checks may share one file.
  JsonValue Save() const;
  // `only_cause` and its label apply if `saved` is null.
  void Restore(JsonView saved, const std::string& only_cause, const CauseLabel& label = {});

 private:
  struct Total {
    std::string cause;
    double seconds = 0;  // Without the time since `changed_seconds_`.
    CauseLabel label = {};
  };
  Total& TotalOf(const std::string& cause);

  std::vector<Total> totals_;  // In the order of their first appearance.
  std::string current_;
  double changed_seconds_ = 0;
  std::optional<double> named_seconds_;  // Of the last call that counted.
};

// The members "cause_name" and "runbook" of an object in a state file. An empty label has none.
void WriteLabel(const CauseLabel& label, JsonObject& json);
CauseLabel ReadLabel(JsonView json);
