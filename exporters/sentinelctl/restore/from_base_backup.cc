// Recovers a base backup with its WAL, whichever tool has made them.
#include <algorithm>
#include <array>

#include "common/system/errors.h"
#include "common/system/file.h"
#include "common/text/strings.h"
#include "common/text/utc_text.h"
#include "exporters/sentinelctl/restore/census.h"
#include "exporters/sentinelctl/restore/locales.h"
#include "exporters/sentinelctl/restore/messages.h"
#include "exporters/sentinelctl/restore/restored.h"
#include "exporters/sentinelctl/restore/wal.h"

namespace sentinelctl::restore {
namespace {

// What the backup says about itself.
struct ControlData {
  int major_version = 0;
  WalFormat wal;
  std::uint32_t timeline = 0;
  double checkpoint_at = 0;
};

struct Recovery {
  bool reached_target = false;
  std::uint64_t last_lsn = 0;
  std::optional<std::string> last_transaction_at{};  // as PostgreSQL has logged it
};

// Returns nothing for "latest".
absl::StatusOr<std::optional<RecoveryTarget>> ParseTarget(const std::string& to,
                                                          const std::vector<std::string>& environment) {
  if (to == "latest") return std::nullopt;
  const auto date = FindProgram("date");
  if (!date.ok()) return date.status();
  const auto output = RunToEnd({"date", {*date, "-d", to, "+%s"}, environment});
  if (!output.ok()) return absl::InvalidArgumentError("--to is not a time: " + to);
  const double seconds = std::strtod(output->c_str(), nullptr);
  if (seconds > Now::Read().unix_seconds) return absl::InvalidArgumentError("--to is in the future: " + to);
  return RecoveryTarget{seconds, UtcText(seconds, "%F %T+00")};
}

absl::StatusOr<WalArchive> FetchBackup(const Options& options, const Workspace& workspace,
                                       const std::optional<RecoveryTarget>& target) {
  if (!options.stanza.empty()) return RestoreStanza(options, workspace, target);
  const auto fetch = options.fetch_command.empty() ? CopyBaseBackup : RunFetchCommand;
  if (absl::Status fetched = fetch(options, workspace, target); !fetched.ok()) return fetched;
  if (!options.wal.empty()) return OpenWalFolder(options, workspace);
  if (!options.restore_command.empty()) return OpenRestoreCommand(options, workspace);
  if (absl::Status created = workspace.CreateFolder(workspace.input, std::nullopt); !created.ok()) return created;
  return WalArchive{};
}

absl::StatusOr<ControlData> ReadControlData(const Workspace& workspace) {
  const auto version = ReadFile(workspace.data + "/PG_VERSION", 16);
  if (!version.ok()) return Named("the backup's PG_VERSION", version.status());
  const int major_version = std::atoi(version->c_str());
  const auto programs = FindServerPrograms(std::to_string(major_version));
  if (!programs.ok()) return programs.status();
  const auto output = RunToEnd(InUtc(
      workspace.sandbox.Confined({*programs + "/pg_controldata", workspace.data}, {.readable = {workspace.data}})));
  if (!output.ok()) return output.status();
  const auto field = [&](const char* name) { return std::string(Trim(TextBetween(*output, name, "\n").value_or(""))); };
  const std::uint64_t segment_bytes = ParseExact<std::uint32_t>(field("Bytes per WAL segment:")).value_or(0);
  const std::optional<double> checkpoint_at = ParseTime(field("Time of latest checkpoint:"), {"%c"});
  if (segment_bytes == 0 || !checkpoint_at) return absl::DataLossError("the backup's pg_control is damaged");
  return ControlData{.major_version = major_version,
                     .wal = {*programs, segment_bytes},
                     .timeline = ParseExact<std::uint32_t>(field("Latest checkpoint's TimeLineID:")).value_or(1),
                     .checkpoint_at = *checkpoint_at};
}

// Recovery stops at a tablespace that was created after the backup, because the sandbox hides its location. It resumes
// with a scratch folder mounted there.
absl::Status Replay(const Workspace& workspace, ScratchServer& server, ScratchServer::Launch& launch,
                    Recovery& recovery) {
  while (true) {
    const absl::Status started = server.Start(launch);
    const std::string log = server.Log();
    recovery.reached_target = log.find("recovery stopping before") != log.npos;
    if (auto time = TextBetween(log, "last completed transaction was at log time ", "\n"))
      recovery.last_transaction_at = time;
    if (const auto lsn = ParseLsn(TextBetween(log, "redo done at ", "\n").value_or(""))) recovery.last_lsn = *lsn;
    if (started.ok() || !workspace.sandbox.isolated()) return started;
    const auto location = TextBetween(log, "FATAL:  directory \"", "\" does not exist");
    if (!location || !location->starts_with('/') || launch.mounts.contains(*location)) return started;
    const auto folder = workspace.CreateTablespaceFolder();
    if (!folder.ok()) return folder.status();
    launch.mounts[*location] = *folder;
  }
}

// The rest of an unfinished segment holds zeros, or the pages of the file's earlier use.
bool EndsAtUnwrittenWal(const std::string& log) {
  return std::ranges::any_of(std::array{", got 0\n", "invalid magic number 0000 ", "unexpected pageaddr "},
                             [&](const char* words) { return log.find(words) != log.npos; });
}

// PostgreSQL reaches a target only at a later commit. It reports the end of the archive in the same words as a gap.
absl::StatusOr<Recovery> Recover(const Workspace& workspace, ScratchServer& server, ScratchServer::Launch& launch,
                                 WalFeed& wal) {
  Recovery recovery;
  const absl::Status replayed = Replay(workspace, server, launch, recovery);
  const bool lacks_commit = server.Log().find("recovery ended before configured recovery target") != std::string::npos;
  if (!replayed.ok() && !lacks_commit) {
    const bool lacks_wal = server.Log().find("WAL ends before") != std::string::npos ||
                           server.Log().find("could not locate required checkpoint") != std::string::npos;
    const std::optional<std::string> missing = wal.MissingSegment();
    if (!lacks_wal || !missing) return replayed;
    return absl::DataLossError("the backup cannot become consistent without the WAL segment " + *missing);
  }
  if (recovery.reached_target) return recovery;
  if (absl::Status confirmed = wal.ConfirmEnd(EndsAtUnwrittenWal(server.Log())); !confirmed.ok()) return confirmed;
  if (!lacks_commit) return recovery;
  launch.settings.push_back("recovery_target_time=");
  if (absl::Status finished = Replay(workspace, server, launch, recovery); !finished.ok()) return finished;
  return recovery;
}

absl::Status SupplyLocales(const Workspace& workspace, ScratchServer& server, const ScratchServer::Launch& launch) {
  while (true) {
    const absl::Status connected = ForEachDatabase(server, "postgres", [](Session&) { return absl::OkStatus(); });
    const std::optional<std::string> locale = MissingLocale(std::string(connected.message()));
    if (!locale) return connected;
    if (absl::Status supplied = SupplyLocale(workspace, *locale); !supplied.ok()) return supplied;
    if (absl::Status restarted = server.Start(launch); !restarted.ok()) return restarted;
  }
}

// Recovery that stopped at its target has everything up to that time, even if the last transaction is much older.
absl::StatusOr<DataTime> RecoveredUntil(const ScratchServer& server, const Recovery& recovery,
                                        const ControlData& control, const std::optional<RecoveryTarget>& target) {
  if (target && recovery.reached_target) return DataTime{target->unix_seconds, "recovery_target"};
  if (!recovery.last_transaction_at) return DataTime{control.checkpoint_at, "base_backup"};
  auto session = server.Connect("postgres");
  if (!session.ok()) return session.status();
  const auto seconds = session->QueryValue("SELECT extract(epoch FROM " +
                                           session->QuoteLiteral(*recovery.last_transaction_at) + "::timestamptz)");
  if (!seconds.ok()) return seconds.status();
  return DataTime{std::strtod(seconds->value_or("0").c_str(), nullptr), "last_transaction"};
}

absl::Status PrepareRecovery(const Options& options, const Workspace& workspace, const ControlData& control,
                             const std::optional<RecoveryTarget>& target) {
  // PostgreSQL notices this only if a transaction committed during the backup.
  if (target && control.checkpoint_at > target->unix_seconds)
    return absl::FailedPreconditionError("the base backup of " + UtcText(control.checkpoint_at, "%F %T UTC") +
                                         " is newer than --to, and recovery cannot go back in time");
  // Other tools change files as they restore them, and have checksums of their own.
  if (!options.base_backups.empty())
    if (absl::Status verified = VerifyManifest(workspace, control.wal.programs); !verified.ok()) return verified;
  std::string settings = std::string("restore_command = '") + ScratchServer::kRestoreCommand + "'\n";
  if (target) settings += "recovery_target_time = '" + target->text + "'\nrecovery_target_action = promote\n";
  // Before version 12, recovery stays on the backup's timeline by default.
  settings += "recovery_target_timeline = 'latest'\n";
  // In a backup of pg_basebackup, a choice of timeline is left over from an earlier recovery of the real server.
  if (options.base_backups.empty()) settings += TimelineSetting(workspace, control.major_version);
  return ReplaceConfiguration(workspace, control.major_version, settings);
}

}  // namespace

absl::StatusOr<Restored> RestoreBaseBackup(const Options& options, const Workspace& workspace, ScratchServer& server) {
  const auto target = ParseTarget(options.to, options.environment);
  if (!target.ok()) return target.status();
  PrintProgress("recovering " + (options.stanza.empty() ? "" : options.stanza + " ") + "to " + options.to);

  const Instant began = Clock::now();
  const auto archive = FetchBackup(options, workspace, *target);
  if (!archive.ok()) return archive.status();
  if (absl::Status adopted = AdoptRestoredFiles(workspace); !adopted.ok()) return adopted;
  const auto control = ReadControlData(workspace);
  if (!control.ok()) return control.status();
  if (absl::Status prepared = PrepareRecovery(options, workspace, *control, *target); !prepared.ok()) return prepared;

  WalFeed wal(workspace, *archive, control->wal);
  if (absl::Status taken = wal.TakeBundledSegments(); !taken.ok()) return taken;
  ScratchServer::Launch launch{.programs = control->wal.programs,
                               .superuser = options.superuser,
                               .settings = options.settings,
                               .wal_source = [&wal](const std::string& name) { return wal.Fetch(name); }};
  const auto recovery = Recover(workspace, server, launch, wal);
  if (!recovery.ok()) return recovery.status();
  if (absl::Status supplied = SupplyLocales(workspace, server, launch); !supplied.ok()) return supplied;
  const auto newest_data = RecoveredUntil(server, *recovery, *control, *target);
  if (!newest_data.ok()) return newest_data.status();
  if (const auto timeline = wal.DefaultTimeline(); timeline > control->timeline) {
    const RecoveredPath path{control->timeline, *timeline, recovery->last_lsn, newest_data->at};
    if (absl::Status checked = CheckOtherTimelines(workspace, *archive, control->wal, path); !checked.ok())
      return checked;
  }
  if (*target && !recovery->reached_target)
    PrintProgress("found no gap in the WAL, and no commit after " + UtcText(newest_data->at, "%F %T UTC") +
                  ": the database was quiet since then, or its later WAL is not archived yet");
  launch.wal_source = nullptr;  // It refers to the feed, which ends here.
  return Restored{.began = began,
                  .default_database = "postgres",
                  .newest_data = *newest_data,
                  .target_at = *target ? std::optional((*target)->unix_seconds) : std::nullopt,
                  .verify = [&workspace, &server, launch] { return VerifyCluster(workspace, server, launch); }};
}

}  // namespace sentinelctl::restore
