#include "exporters/backup-status/forecast/forecast.h"

#include "common/forecast/checklist.h"

std::vector<Forecast> ForecastsOf(const BackupSnapshot& backup, const Now& now) {
  constexpr std::string_view kName = "valid_backup_remains";
  const std::string& name = backup.options.name;
  const Recovery& today = backup.recovery;
  std::vector<Forecast> forecasts;
  for (const LossScenario& scenario : backup.scenarios) {
    const Recovery& remaining = scenario.remaining;
    const auto observed = scenario.listed_at ? std::optional(now.AtUnix(*scenario.listed_at)) : std::nullopt;
    Checklist list(now.at);
    if (remaining.has_valid_backup.IsYes() && (remaining.point || !today.point)) {
      const std::string evidence =
          "Valid backups of " + name + " remain" +
          (remaining.point ? ", as of " + AgoText(*remaining.point, now) : "") + "." +
          (scenario.loses_wal.IsYes() ? " The WAL archive with the later changes would be lost." : "");
      list.Met(kName, evidence, observed);
      list.ExpectNoFailover(evidence);
      if (backup.options.wal && scenario.loses_wal.IsUnknown())
        list.Assume("The changes since the last backup of " + name + " may be lost, if its WAL archive is there.");
    } else if (backup.options.places.empty() && remaining.has_valid_backup.IsUnknown()) {
      list.Unknown(kName, "No backup of " + name + " is known outside its repository.",
                   backup.options.stored_on.empty()
                       ? "Name the repository's machine under the key stored_on."
                       : "The exporter cannot see further repositories, so check them by hand.");
    } else if (today.has_valid_backup.IsUnknown() || remaining.has_valid_backup.IsUnknown()) {
      list.Unknown(kName, "It is unknown whether another valid backup of " + name + " remains.",
                   "Keep a copy that the exporter can list and verify in another place.");
    } else {
      const std::string there = scenario.loses_wal.IsYes() ? " there, or would need the WAL archive there." : " there.";
      const std::string evidence = today.has_valid_backup.IsNo() ? "No valid backup of " + name + " exists even now."
                                   : remaining.has_valid_backup.IsNo()
                                       ? "The only valid backups of " + name + " are" + there
                                       : "The only valid backup of a part of " + name + " is" + there;
      list.Failed(kName, evidence + " A new backup would be needed.", observed, After::kByHand);
    }
    Forecast forecast{"backup", name, scenario.by, scenario.name};
    forecast.machine = scenario.machine;
    forecast.site = scenario.site;
    forecasts.push_back(std::move(list).Conclude(std::move(forecast)));
  }
  return forecasts;
}
