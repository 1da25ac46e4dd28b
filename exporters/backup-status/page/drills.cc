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
         "How old the newest restored data was when the drill began, or at the time to which it restored.",
         LostSeconds},
        {"backup_drill_rows", Type::kGauge, "Rows that the last drill restored.", &RunReport::rows},
        {"backup_drill_tables", Type::kGauge, "Tables that the last drill restored.", &RunReport::tables},
    });

}  // namespace

void AddMetrics(const std::vector<DrillSnapshot>& drills, const Now& now, Samples& out) {
  for (const DrillSnapshot& drill : drills) {
    const std::string& name = drill.options.name;
    kOfDrillOptions.Add(out, {name}, drill.options);
    AddCauses(drill, now, out);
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
    if (r.failed()) text += ": " + (r.public_reason.empty() ? FailureInWords(r) : r.public_reason);
    if (!r.failed() && r.restore_seconds) text += ". The data was restored in " + InWords(*r.restore_seconds);
    if (auto lost = LostSeconds(r); !r.failed() && lost) text += ", and lacked the last " + InWords(*lost);
    if (!r.failed() && r.rows && !r.newest_data) text += ". The age of the restored data was not measured";
    if (!r.failed() && r.successes_in_row > 1)
      text += ". " + std::to_string(r.successes_in_row) + " in a row have succeeded";
    events.push_back({r.ended(), text});
  }
  return NewestFirst(std::move(events));
}

Problem ProblemOf(const DrillSnapshot& drill, const DrillFault& fault, const Now& now) {
  const std::string name = "drill " + drill.options.name;
  const RunReport report = drill.report.value_or(RunReport());
  if (fault.cause == &cause::kDrillFailed) {
    Problem problem{"The " + name + " failed",
                    "It ended " + AgoText(report.ended(), now) + ".",
                    {{"Why", Capitalised(FailureInWords(report)) + "."}}};
    if (!report.public_reason.empty()) problem.rows.emplace_back("The drill reports", report.public_reason);
    problem.rows.emplace_back(kAdviceHeading, kReadTheLog);
    return problem;
  }
  if (fault.cause == &cause::kDrillObjective)
    return {"The " + name + " exceeded its " + std::string(fault.objective),
            "It measured " + InWords(fault.measured_seconds) + ", and the objective is " +
                InWords(fault.objective_seconds) + "."};
  if (fault.cause == &cause::kDrillUnmeasured)
    return {"The " + name + " did not measure its " + std::string(fault.objective),
            "",
            {{kAdviceHeading, std::string(fault.cause->do_now)}}};
  if (!drill.is_readable)
    return {"The result of the " + name + " is unknown", "The exporter has no current reading of its report."};
  if (report.last_success == 0)
    return {"The " + name + " has not succeeded yet", "", {{kAdviceHeading, "Run the drill."}}};
  return {"The " + name + " is overdue",
          "It last succeeded " + AgoText(report.last_success, now) + ".",
          {{kAdviceHeading, "Run the drill."}}};
}
