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

std::optional<BackupFault> RunFault(const BackupSnapshot& backup, const Now& now) {
  if (IsTooSmall(backup.last_run)) return BackupFault{&cause::kTooSmall};
  if (backup.last_run && backup.last_run->failed()) return BackupFault{&cause::kRunFailed};
  const bool has_had_backup = backup.last_success_at || backup.last_file_at || backup.last_run;
  const bool is_overdue = IsPastDeadline(backup, now);
  const bool awaits_first = is_overdue && !has_had_backup;
  if (backup.recovery.has_valid_backup.IsNo() && !awaits_first) return BackupFault{&cause::kNoValidBackup};
  if (!is_overdue) return std::nullopt;
  return BackupFault{has_had_backup ? &cause::kRunOverdue : &cause::kFirstRunOverdue};
}

bool IsOld(const WalChain& chain, double max_age, const Now& now) {
  const double age = now.unix_seconds - chain.newest;
  const bool segments_wait = age > kWalWaitSeconds && chain.unarchived > kWalWaitingSegments;
  return chain.caught_up != true && (age > max_age || segments_wait);
}

std::optional<BackupFault> SourceFault(const BackupSnapshot& backup) {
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
    // CopiesFault() reports an empty repository beside others.
    if (field == &backup.pgbackrest_health && absl::IsNotFound(health->status) && !backup.repositories.empty())
      continue;
    return BackupFault{.cause = &cause::kSourceUnreadable,
                       .hides_backups = i == 0,
                       .source = std::string(name),
                       .is_of_place = i < backup.places.size(),
                       .health = *health};
  }
  return std::nullopt;
}

std::optional<BackupFault> UncheckedFault(const BackupSnapshot& backup, const Now& now) {
  const BackupOptions& options = backup.options;
  if (backup.unchecked_since && now.unix_seconds - *backup.unchecked_since > kUncheckedSeconds)
    return BackupFault{&cause::kBackupUnchecked};
  const bool has_no_report = backup.report_health && backup.report_health->status.ok() && !backup.running.has_value();
  if (!options.HasOnlyReports() || options.wal || options.schedule.given() || backup.last_run || !has_no_report)
    return std::nullopt;
  return BackupFault{.cause = &cause::kNothingToCheck, .hides_backups = true};
}

std::optional<BackupFault> CopiesFault(const BackupSnapshot& backup) {
  for (std::size_t i = 0; i < backup.places.size(); ++i) {
    const auto& copies = backup.places.at(i).copies;
    if (!copies || copies->late + copies->different == 0) continue;
    return BackupFault{.cause = &cause::kCopiesLate,
                       .source = backup.options.places.at(i).name,
                       .is_of_place = true,
                       .copies = *copies};
  }
  for (const auto& [repository, copies] : backup.repositories)
    if (copies.late + copies.different > 0)
      return BackupFault{.cause = &cause::kCopiesLate, .source = repository, .copies = copies};
  return std::nullopt;
}

std::optional<BackupFault> SpaceFault(const BackupSnapshot& backup) {
  const double needed_bytes = backup.next_run_bytes.value_or(0);
  for (std::size_t i = 0; i < backup.places.size(); ++i) {
    const auto& listing = backup.places.at(i).listing;
    if (!listing || !listing->space || listing->space->free_bytes >= needed_bytes) continue;
    return BackupFault{.cause = &cause::kNoSpace,
                       .source = backup.options.places.at(i).name,
                       .free_bytes = listing->space->free_bytes};
  }
  const auto& space = backup.repository_space;
  if (!space || space->free_bytes >= needed_bytes) return std::nullopt;
  return BackupFault{
      .cause = &cause::kNoSpace, .source = "the repository of pgBackRest", .free_bytes = space->free_bytes};
}

// Without the result of a run, the status is unknown.
std::optional<BackupFault> NoResultFault(const BackupSnapshot& backup) {
  if (backup.last_run) return std::nullopt;
  if (backup.unchecked_since) return BackupFault{.cause = &cause::kBackupUnchecked, .hides_backups = true};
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
    if (measured > objective) return DrillFault{&cause::kDrillObjective, key, objective, *measured};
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
  add(RunFault(backup, now));
  if (backup.wal_gap) faults.push_back({&cause::kWalGap});
  if (backup.wal && IsOld(*backup.wal, backup.wal_max_age, now)) faults.push_back({&cause::kWalOld});
  add(SourceFault(backup));
  if (backup.unreadable) faults.push_back({.cause = &cause::kBackupUnreadable, .hides_backups = true});
  add(UncheckedFault(backup, now));
  if (!backup.shrunk.empty() && !IsTooSmall(backup.last_run)) faults.push_back({&cause::kShrunk});
  if (!backup.missing.empty()) faults.push_back({&cause::kNotDumped});
  if (!backup.without_data.empty()) faults.push_back({&cause::kNoData});
  if (backup.damaged) faults.push_back({&cause::kDamagedFile});
  add(CopiesFault(backup));
  if (backup.retained_seconds && *backup.retained_seconds < Seconds(backup.options.retention))
    faults.push_back({&cause::kShortRetention});
  add(SpaceFault(backup));
  if (faults.empty()) add(NoResultFault(backup));
  // Any other fault may be due to the same damage. A caveat names the backups.
  if (faults.empty() && backup.pgbackrest &&
      std::ranges::any_of(backup.pgbackrest->backups, &PgbackrestBackup::LacksFiles))
    faults.push_back({&cause::kOlderBackupBroken});
  if (backup.is_acceptance_ahead) faults.push_back({&cause::kAcceptanceAhead});
  return faults;
}

bool IsPastDeadline(const BackupSnapshot& backup, const Now& now) {
  return backup.punctuality && now.unix_seconds > backup.punctuality->deadline;
}

bool IsUnprotected(const BackupSnapshot& backup, const Cause& worst, const Now& now) {
  if (&worst != &cause::kRunFailed && &worst != &cause::kTooSmall) return worst.level == FaultLevel::kDanger;
  return backup.recovery.has_valid_backup.IsNo() || !backup.last_success_at || IsPastDeadline(backup, now);
}

std::optional<DrillFault> FaultOf(const DrillSnapshot& drill, const Now& now) {
  const RunReport report = drill.report.value_or(RunReport());
  if (report.failed()) return DrillFault{&cause::kDrillFailed};
  const bool is_recent =
      report.last_success != 0 && now.unix_seconds - report.last_success <= Seconds(drill.options.max_age);
  if (!drill.is_readable || !is_recent) return DrillFault{&cause::kDrillOverdue};
  return ObjectiveFault(drill.options, report);
}

std::optional<double> LostSeconds(const RunReport& report) {
  if (!report.newest_data) return std::nullopt;
  return std::max(0.0, report.target.value_or(report.started) - *report.newest_data);
}
