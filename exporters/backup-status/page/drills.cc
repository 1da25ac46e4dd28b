#include <algorithm>
#include <tuple>

#include "common/metric_table.h"
#include "common/verdict/words.h"
#include "exporters/backup-status/page/page.h"

namespace {

const Metric kLastWorked("backup_drill_last_success_timestamp_seconds", Type::kGauge,
                         "When the last successful drill ended.", "drill");

// An objective of zero is none.
std::optional<double> ObjectiveSeconds(Duration objective) {
  return objective > Duration::zero() ? std::optional(Seconds(objective)) : std::nullopt;
}

const MetricTable<DrillOptions, 1> kOfDrillOptions(
    {"drill"}, {
                   {"backup_drill_age_objective_seconds", Type::kGauge,
                    "Objective: how long ago the last successful drill may be.",
                    [](auto& drill) { return Seconds(drill.max_age); }},
                   {"backup_drill_restore_objective_seconds", Type::kGauge, "Objective: how long a restore may take.",
                    [](auto& drill) { return ObjectiveSeconds(drill.rto); }},
                   {"backup_drill_lost_objective_seconds", Type::kGauge, "Objective: how old restored data may be.",
                    [](auto& drill) { return ObjectiveSeconds(drill.rpo); }},
               });

// How old the newest restored data was.
std::optional<double> Lost(const RunReport& r) {
  if (!r.newest_data) return std::nullopt;
  return std::max(0.0, r.target.value_or(r.started) - *r.newest_data);
}

const MetricTable<RunReport, 1> kOfFinishedDrill(
    {"drill"},
    {
        {"backup_drill_success", Type::kGauge, "Whether the last completed drill succeeded.",
         [](auto& report) { return !report.failed(); }},
        {"backup_drill_timestamp_seconds", Type::kGauge, "When the last completed drill ended.", &RunReport::ended},
        {"backup_drill_successes_in_row", Type::kGauge,
         "How many drills have succeeded since the last one that failed.",
         [](auto& report) { return report.failed() ? 0 : report.successes_in_row; }},
        {"backup_drill_restore_seconds", Type::kGauge,
         "How long the restore took, from the backup to a database that was checked.", &RunReport::restore_seconds},
        {"backup_drill_lost_seconds", Type::kGauge,
         "How old the newest restored data was when the drill began, or at the time to which it restored.", Lost},
        {"backup_drill_rows", Type::kGauge, "Rows that the last drill restored.", &RunReport::rows},
        {"backup_drill_tables", Type::kGauge, "Tables that the last drill restored.", &RunReport::tables},
    });

std::optional<Problem> ObjectiveProblem(const DrillOptions& drill, const RunReport& report) {
  if (report.started == 0) return std::nullopt;
  std::optional<Problem> unmeasured;
  for (const auto& [key, objective, measured] : {std::tuple("rto", ObjectiveSeconds(drill.rto), report.restore_seconds),
                                                 std::tuple("rpo", ObjectiveSeconds(drill.rpo), Lost(report))}) {
    if (objective && measured > objective)
      return Problem{&cause::kDrillObjective,
                     "The drill " + drill.name + " exceeded its " + key,
                     "It measured " + InWords(*measured) + ", and the objective is " + InWords(*objective) + ".",
                     {}};
    if (objective && !measured)
      unmeasured = {&cause::kDrillUnmeasured,
                    "The drill " + drill.name + " did not measure its " + key,
                    "",
                    {{"Do now", "Let the drill report that figure, or remove the objective."}}};
  }
  return unmeasured;
}

}  // namespace

void AddMetrics(const std::vector<DrillSnapshot>& drills, const Now& now, Samples& out) {
  for (const DrillSnapshot& drill : drills) {
    const std::string& name = drill.options.name;
    kOfDrillOptions.Add(out, {name}, drill.options);
    if (const auto problem = ProblemOf(drill, now)) ShowCauses("backup", name, {{problem->cause}}, out);
    if (!drill.report) continue;
    if (drill.report->last_success > 0) out.Add(kLastWorked, {name}, drill.report->last_success);
    if (drill.report->started != 0) kOfFinishedDrill.Add(out, {name}, *drill.report);
  }
}

std::vector<Story> EventsOf(const std::map<std::string, RunReport>& drill_reports) {
  std::vector<Story> events;
  for (auto& [name, r] : drill_reports) {
    if (r.started == 0) continue;
    std::string text = "drill " + name + (r.failed() ? " failed" : " succeeded");
    if (r.finished > 0) text += " after " + InWords(r.finished - r.started);
    if (r.failed() && !r.message.empty()) text += ": " + r.message;
    if (!r.failed() && r.restore_seconds) text += ". The data was restored in " + InWords(*r.restore_seconds);
    if (auto lost = Lost(r); !r.failed() && lost) text += ", and lacked the last " + InWords(*lost);
    if (!r.failed() && r.rows && !r.newest_data) text += ". The age of the restored data was not measured";
    if (!r.failed() && r.successes_in_row > 1)
      text += ". " + std::to_string(r.successes_in_row) + " in a row have succeeded";
    events.push_back({r.ended(), text});
  }
  return NewestFirst(std::move(events));
}

std::optional<Problem> ProblemOf(const DrillSnapshot& drill, const Now& now) {
  const std::string name = "drill " + drill.options.name;
  const RunReport report = drill.report.value_or(RunReport());
  if (report.failed())
    return Problem{&cause::kDrillFailed,
                   "The " + name + " failed",
                   "It ended " + AgoText(report.ended(), now) + ".",
                   {{"Why", report.message.empty() ? "Unknown. See the log of the drill." : report.message}}};
  if (!drill.is_readable)
    return Problem{&cause::kDrillOverdue,
                   "The result of the " + name + " is unknown",
                   "The exporter has no current reading of its report.",
                   {}};
  if (report.last_success == 0)
    return Problem{&cause::kDrillOverdue, "The " + name + " has not succeeded yet", "", {{"Do now", "Run the drill."}}};
  if (now.unix_seconds - report.last_success <= Seconds(drill.options.max_age))
    return ObjectiveProblem(drill.options, report);
  return Problem{&cause::kDrillOverdue,
                 "The " + name + " is overdue",
                 "It last succeeded " + AgoText(report.last_success, now) + ".",
                 {{"Do now", "Run the drill."}}};
}
