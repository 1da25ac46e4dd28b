#include "exporters/backup-status/verdict/drills.h"

#include <algorithm>

void Drills::Configure(std::vector<DrillOptions> options) {
  options_ = std::move(options);
  auto is_removed = [&](auto& entry) { return !IsConfigured(entry.first); };
  std::erase_if(reports_, is_removed);
  std::erase_if(read_at_, is_removed);
  ++targets_revision_;
}

bool Drills::IsConfigured(const std::string& name) const {
  return std::ranges::count(options_, name, &DrillOptions::name) > 0;
}

// A running drill has no result yet, but its report still has the time of the last success.
void Drills::Step(const DrillEvidence& e, const Now&) {
  if (!IsConfigured(e.drill)) return;  // The poll began before a reload.
  read_at_[e.drill] = e.end;
  if (!e.report) return;
  RunReport& kept = reports_[e.drill];
  if (!e.report->running())
    kept = *e.report;
  else if (kept.started == 0)
    kept = FailureBefore(*e.report).value_or(RunReport{.last_success = e.report->last_success});
}

std::vector<DrillSnapshot> Drills::Snapshot(const Now& now) const {
  constexpr Duration kReportLifetime = std::chrono::minutes(15);
  std::vector<DrillSnapshot> drills;
  for (const DrillOptions& options : options_) {
    const auto read_at = read_at_.find(options.name);
    DrillSnapshot drill{options, read_at != read_at_.end() && now.at - read_at->second <= kReportLifetime};
    // A later drill may have failed unseen, so a success expires with its report. A failure stands.
    const auto report = reports_.find(options.name);
    if (report != reports_.end() && (drill.is_readable || report->second.failed())) drill.report = report->second;
    drills.push_back(std::move(drill));
  }
  return drills;
}
