#include "exporters/backup-status/page/page.h"

#include <set>

#include "common/forecast/without.h"
#include "common/log.h"
#include "exporters/backup-status/forecast/forecast.h"

namespace {

// Logs each caveat of a backup when it appears. `logged` holds those of the previous call.
void LogNewCaveats(const BackupSnapshot& backup, std::set<std::string>& logged) {
  std::set<std::string> current;
  for (const Caveat& caveat : CaveatsOf(backup)) {
    if (caveat.log_message.empty()) continue;
    if (!logged.contains(caveat.log_message))
      Log(Level::kWarn, caveat.log_message, {{"backup", backup.options.name}, {"detail", caveat.text}});
    current.insert(caveat.log_message);
  }
  logged = std::move(current);
}

}  // namespace

void AddMetrics(const BackupSnapshot& backup, const Now& now, Samples& out) {
  AddBackupMetrics(backup, out);
  AddSourceMetrics(backup, out);
  AddCauses(backup, now, out);
  ShowForecasts(ForecastsOf(backup, now), out);
}

std::shared_ptr<BackupBoard> MakeBoard(Backup evaluator) {
  // The board's lock guards the log.
  auto metrics = [logged = std::set<std::string>()](const Backup& backup, const Now& now, Samples& out) mutable {
    const BackupSnapshot snapshot = backup.Snapshot(now);
    AddMetrics(snapshot, now, out);
    LogNewCaveats(snapshot, logged);
  };
  Renderer<Backup> renderer{metrics, [](const Backup&, const Now&) { return std::vector<Report>(); },
                            [](const Backup& backup, const Now&) { return EventsOf(backup.History()); }};
  return std::make_shared<BackupBoard>(std::move(evaluator), std::move(renderer));
}

std::shared_ptr<DrillsBoard> MakeBoard(Drills evaluator) {
  Renderer<Drills> renderer{
      [](const Drills& drills, const Now& now, Samples& out) { AddMetrics(drills.Snapshot(now), now, out); },
      [](const Drills&, const Now&) { return std::vector<Report>(); },
      [](const Drills& drills, const Now&) { return EventsOf(drills.reports()); }};
  return std::make_shared<DrillsBoard>(std::move(evaluator), std::move(renderer));
}
