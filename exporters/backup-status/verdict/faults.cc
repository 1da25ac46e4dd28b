#include "exporters/backup-status/verdict/faults.h"

#include <algorithm>
#include <tuple>

namespace {

// These repeat the defaults of BackupWalOld and BackupUnchecked.
constexpr double kWalWaitSeconds = 900;
constexpr std::uint64_t kWalWaitingSegments = 2;
constexpr double kUncheckedSeconds = 86'400;

bool IsTooSmall(const std::optional<LastRun>& run) {
  return run && run->outcome == LastRun::kBrokenFile && run->file.state == FileState::kTooSmall;
}

using BackupFaults = std::vector<BackupFault>;

TicketCondition AtPlace(std::string_view place, const std::string& target_site, double value) {
  return {{{"place", std::string(place)}, {"target_site", target_site}}, value};
}

void AddRunFaults(const BackupSnapshot& backup, const Now& now, BackupFaults& faults) {
  const bool has_failed = backup.last_run && backup.last_run->failed();
  if (has_failed) faults.push_back({IsTooSmall(backup.last_run) ? &cause::kTooSmall : &cause::kRunFailed});
  const bool has_had_backup = backup.last_success_at || backup.last_file_at || backup.last_run;
  const bool is_overdue = IsPastDeadline(backup, now);
  const bool awaits_first = is_overdue && !has_had_backup;
  if (backup.recovery.has_valid_backup.IsNo() && !awaits_first)
    faults.push_back({&cause::kNoValidBackup});
  else if (is_overdue && !has_failed)
    faults.push_back({has_had_backup ? &cause::kRunOverdue : &cause::kFirstRunOverdue});
}

bool IsOld(const WalChain& chain, double max_age, const Now& now) {
  const double age = now.unix_seconds - chain.newest;
  const bool segments_wait = age > kWalWaitSeconds && chain.unarchived > kWalWaitingSegments;
  return chain.caught_up != true && (age > max_age || segments_wait);
}

void AddSourceFaults(const BackupSnapshot& backup, BackupFaults& faults) {
  std::vector<std::pair<std::string_view, const std::optional<SourceHealth>*>> sources;
  for (std::size_t i = 0; i < backup.places.size(); ++i)
    sources.emplace_back(backup.options.places.at(i).name, &backup.places.at(i).health);
  if (backup.options.pgbackrest) sources.emplace_back(kPgbackrestName, &backup.pgbackrest_health);
  sources.emplace_back(kRunReportName, &backup.report_health);
  sources.emplace_back(kWalArchiveName, &backup.wal_health);
  sources.emplace_back(kWalServerName, &backup.wal_server_health);
  for (std::size_t i = 0; i < sources.size(); ++i) {
    const auto& [name, field] = sources.at(i);
    const std::optional<SourceHealth>& health = *field;
    if (!health || health->status.ok()) continue;
    // AddCopiesFaults() reports an empty repository beside others.
    if (field == &backup.pgbackrest_health && absl::IsNotFound(health->status) && !backup.repositories.empty())
      continue;
    const bool is_place = i < backup.places.size();
    faults.push_back({.cause = &cause::kSourceUnreadable,
                      .hides_backups = i == 0,
                      .source = std::string(name),
                      .is_of_place = is_place,
                      .health = *health,
                      .condition = AtPlace(name, is_place ? backup.options.places.at(i).target_site : "all", 0)});
  }
}

std::optional<BackupFault> UncheckedFault(const BackupSnapshot& backup, const Now& now) {
  const BackupOptions& options = backup.options;
  if (backup.unchecked_since && now.unix_seconds - *backup.unchecked_since > kUncheckedSeconds)
    return BackupFault{.cause = &cause::kBackupUnchecked, .condition = TicketCondition()};
  const bool has_no_report = backup.report_health && backup.report_health->status.ok() && !backup.running.has_value();
  if (!options.HasOnlyReports() || options.wal || options.schedule.given() || backup.last_run || !has_no_report)
    return std::nullopt;
  return BackupFault{.cause = &cause::kNothingToCheck, .hides_backups = true};
}

void AddCopiesFaults(const BackupSnapshot& backup, BackupFaults& faults) {
  const auto add = [&](const std::string& source, const std::string& site, const CopyCounts& copies, bool is_place) {
    if (copies.late + copies.different == 0) return;
    faults.push_back({.cause = &cause::kCopiesLate,
                      .source = source,
                      .is_of_place = is_place,
                      .copies = copies,
                      .condition = AtPlace(source, site, copies.late + copies.different)});
  };
  for (std::size_t i = 0; i < backup.places.size(); ++i) {
    const PlaceOptions& place = backup.options.places.at(i);
    if (const auto& copies = backup.places.at(i).copies) add(place.name, place.target_site, *copies, true);
  }
  for (const auto& [repository, copies] : backup.repositories) add(repository, "all", copies, false);
}

void AddSpaceFaults(const BackupSnapshot& backup, BackupFaults& faults) {
  const auto add = [&](const std::string& source, std::string_view place, const std::string& site,
                       const std::optional<Listing::Space>& space) {
    if (!space || space->free_bytes >= backup.next_run_bytes.value_or(0)) return;
    faults.push_back({.cause = &cause::kNoSpace,
                      .source = source,
                      .free_bytes = space->free_bytes,
                      .condition = AtPlace(place, site, space->free_bytes)});
  };
  for (std::size_t i = 0; i < backup.places.size(); ++i) {
    const PlaceOptions& place = backup.options.places.at(i);
    if (const auto& listing = backup.places.at(i).listing)
      add(place.name, place.name, place.target_site, listing->space);
  }
  add("the repository of pgBackRest", kPgbackrestName, "all", backup.repository_space);
}

// Without the result of a run, the status is unknown.
std::optional<BackupFault> NoResultFault(const BackupSnapshot& backup) {
  if (backup.last_run) return std::nullopt;
  if (backup.unchecked_since)
    return BackupFault{.cause = &cause::kBackupUnchecked, .hides_backups = true, .condition = TicketCondition()};
  if (backup.places.empty() || !backup.places.at(0).listing || !backup.places.at(0).listing->files.empty())
    return std::nullopt;
  return BackupFault{.cause = &cause::kFirstPlaceEmpty, .hides_backups = true};
}

std::optional<DrillFault> ObjectiveFault(const DrillOptions& drill, const RunReport& report) {
  if (report.started == 0) return std::nullopt;
  std::optional<DrillFault> unmeasured;
  for (const auto& [key, objective, measured] : {std::tuple("rto", Seconds(drill.rto), report.restore_seconds),
                                                 std::tuple("rpo", Seconds(drill.rpo), LostSeconds(report))}) {
    if (objective == 0) continue;
    if (measured > objective)
      return DrillFault{&cause::kDrillObjective, key, objective, *measured, TicketCondition{{}, *measured}};
    if (!measured) unmeasured = DrillFault{&cause::kDrillUnmeasured, key};
  }
  return unmeasured;
}

}  // namespace

std::vector<BackupFault> FaultsOf(const BackupSnapshot& backup, const Now& now) {
  std::vector<BackupFault> faults;
  auto add = [&](std::optional<BackupFault> fault) {
    if (fault) faults.push_back(*std::move(fault));
  };
  AddRunFaults(backup, now, faults);
  if (backup.wal_gap) faults.push_back({&cause::kWalGap});
  if (backup.wal && IsOld(*backup.wal, backup.wal_max_age, now)) faults.push_back({&cause::kWalOld});
  AddSourceFaults(backup, faults);
  if (backup.unreadable)
    faults.push_back({.cause = &cause::kBackupUnreadable, .hides_backups = true, .condition = TicketCondition()});
  add(UncheckedFault(backup, now));
  if (!backup.shrunk.empty() && !IsTooSmall(backup.last_run)) faults.push_back({&cause::kShrunk});
  if (!backup.missing.empty()) faults.push_back({&cause::kNotDumped});
  if (!backup.without_data.empty()) faults.push_back({&cause::kNoData});
  if (backup.damaged) faults.push_back({&cause::kDamagedFile});
  AddCopiesFaults(backup, faults);
  if (backup.retained_seconds && *backup.retained_seconds < Seconds(backup.options.retention))
    faults.push_back({.cause = &cause::kShortRetention, .condition = TicketCondition{{}, *backup.retained_seconds}});
  AddSpaceFaults(backup, faults);
  if (faults.empty()) add(NoResultFault(backup));
  // Any other fault may be due to the same damage. A caveat names the backups.
  if (faults.empty() && backup.pgbackrest &&
      std::ranges::any_of(backup.pgbackrest->backups, &PgbackrestBackup::LacksFiles))
    faults.push_back({&cause::kOlderBackupBroken});
  if (backup.is_acceptance_ahead) faults.push_back({&cause::kAcceptanceAhead});
  return faults;
}

bool AwaitsCheckUnusuallyLong(const BackupSnapshot& backup, const Now& now) {
  return backup.unchecked_since && now.unix_seconds - *backup.unchecked_since > Seconds(backup.options.files.settle);
}

bool IsPastDeadline(const BackupSnapshot& backup, const Now& now) {
  return backup.punctuality && now.unix_seconds > backup.punctuality->deadline;
}

bool IsUnprotected(const BackupSnapshot& backup, const Cause& worst, const Now& now) {
  if (&worst != &cause::kRunFailed && &worst != &cause::kTooSmall) return worst.level == FaultLevel::kDanger;
  return backup.recovery.has_valid_backup.IsNo() || !backup.last_success_at || IsPastDeadline(backup, now);
}

std::vector<DrillFault> FaultsOf(const DrillSnapshot& drill, const Now& now) {
  const RunReport report = drill.report.value_or(RunReport());
  std::vector<DrillFault> faults;
  if (report.failed()) faults.push_back({.cause = &cause::kDrillFailed, .condition = TicketCondition{{}, 0}});
  const double max_age = Seconds(drill.options.max_age);
  const double age = report.last_success == 0 ? max_age : now.unix_seconds - report.last_success;
  if (report.last_success == 0 || age > max_age)
    faults.push_back({.cause = &cause::kDrillOverdue, .condition = TicketCondition{{}, age}});
  const std::optional<DrillFault> objective = ObjectiveFault(drill.options, report);
  if (objective && (objective->condition || faults.empty())) faults.push_back(*objective);
  return faults;
}

std::optional<double> LostSeconds(const RunReport& report) {
  if (!report.newest_data) return std::nullopt;
  return std::max(0.0, report.target.value_or(report.started) - *report.newest_data);
}
