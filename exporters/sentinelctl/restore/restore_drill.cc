// sentinel-restore-drill restores a backup into a scratch server, counts what came back, and reports it. Its manual is
// exporters/backup-status/DRILL.md.
//
// The drill treats a backup as untrusted. The programs that interpret one run in a sandbox, and receive it through
// pipes or the scratch folder (workspace.h). Only the drill itself, the decryption command and the backup tools see the
// backups, the network and the caller's environment.
//
// The message of a failure is published in the report. It may name files, databases and tables, but must not repeat a
// row, the server's error on a statement, or the output of a program.
//
//   from_dumps.cc        dump_folder -> dump_reader -> dump_stream -> sql_script -> dump_policy
//   from_base_backup.cc  base_backup or backup_tools -> data_folder -> wal_feed -> timelines, integrity
//   both                 server, session, census; supervisor enforces the timeout and cleans up
#include <unistd.h>

#include <cmath>
#include <csignal>
#include <filesystem>
#include <fstream>

#include "absl/strings/str_format.h"
#include "common/text/json_writer.h"
#include "common/text/quantity.h"
#include "common/text/strings.h"
#include "exporters/sentinelctl/command.h"
#include "exporters/sentinelctl/public_reason.h"
#include "exporters/sentinelctl/restore/census.h"
#include "exporters/sentinelctl/restore/messages.h"
#include "exporters/sentinelctl/restore/restored.h"
#include "exporters/sentinelctl/restore/workspace.h"

namespace sentinelctl::restore {
namespace {

// Runs the drill again under sentinel-backup-run, which writes the report. Returns only if that fails.
void RunUnderReporter(const std::string& name, const std::vector<std::string_view>& words) {
  std::error_code ignored;
  const std::filesystem::path self = std::filesystem::read_symlink("/proc/self/exe", ignored);
  const std::string beside = self.parent_path() / "sentinel-backup-run";
  const std::string reporter = access(beside.c_str(), X_OK) == 0 ? beside : "sentinel-backup-run";
  // A copy of the program under the drill's own name takes no subcommand.
  std::vector<std::string> command = {reporter, name, "--", self};
  if (self.filename() != "sentinel-restore-drill") command.push_back("restore-drill");
  command.insert(command.end(), words.begin(), words.end());
  std::signal(SIGPIPE, SIG_DFL);
  execvp(reporter.c_str(), ArgumentPointers(command).data());
  PrintFailure(FileError("start", reporter));
}

// On NFS with root_squash, root cannot read the backups that postgres has written.
void BecomePostgresIfDenied(const std::string& dumps) {
  if (geteuid() != 0 || dumps.empty()) return;
  const auto is_denied = [](const std::string& path) { return access(path.c_str(), R_OK) != 0 && errno == EACCES; };
  bool denied = is_denied(dumps);
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(dumps, ignored))
    denied = denied || is_denied(entry.path());
  const std::optional<Account> postgres = FindAccount("postgres");
  if (denied && postgres && SwitchTo(*postgres))
    PrintProgress("running as postgres, because root cannot read " + dumps);
}

// Removes libpq's variables from this process, and returns the environment as it was.
std::vector<std::string> DetachEnvironment() {
  std::vector<std::string> original;
  for (char** variable = environ; *variable != nullptr; ++variable) original.emplace_back(*variable);
  for (const std::string& variable : original)
    if (variable.starts_with("PG")) unsetenv(variable.substr(0, variable.find('=')).c_str());
  return original;
}

absl::Status CheckMinimum(long long count, long long minimum, const char* one, const char* several) {
  if (count >= minimum) return absl::OkStatus();
  return absl::DataLossError("restored " + Quantity(count, one, several) + ", but at least " +
                             Quantity(minimum, "is", "are") + " required");
}

std::string DatabaseForNewest(const Options& options, const Restored& restored, const Census& census) {
  if (!options.database.empty()) return options.database;
  return census.databases_with_tables.size() == 1 ? census.databases_with_tables[0] : restored.default_database;
}

// A time in the future comes from a wrong clock, time zone or column. It would be reported as a loss of no data.
void DiscardFutureTime(std::optional<DataTime>& time) {
  const double ahead_seconds = time ? time->at - Now::Read().unix_seconds : 0;
  if (ahead_seconds <= 0) return;
  PrintProgress(
      absl::StrFormat("the age of the restored data is unknown: its time (from the %s) is %.0f s in the future",
                      time->source, ahead_seconds));
  time.reset();
}

// The "restore" object of the report. It leaves out what was not measured.
std::string DetailsJson(double seconds, const Restored& restored, const Census& census) {
  JsonObject details = {{"seconds", std::ceil(seconds * 10) / 10}, {"target_at", restored.target_at}};
  if (const auto& newest = restored.newest_data)
    details.insert(details.end(), {{"newest_data_at", newest->at}, {"newest_data_source", newest->source}});
  details.insert(details.end(), {{"tables", census.tables}, {"rows", census.rows}});
  return JsonValue(details).text();
}

absl::Status PerformDrill(Options options, const std::string& folder, std::ostream& details) {
  options.environment = DetachEnvironment();
  const auto workspace = Workspace::Create(folder);
  if (!workspace.ok()) return workspace.status();
  PrintProgress(workspace->sandbox.Describe());
  if (options.require_isolation && !workspace->sandbox.isolated())
    return absl::FailedPreconditionError("--require-isolation is not met; " + workspace->sandbox.Describe());

  ScratchServer server(*workspace);
  auto restored =
      options.to.empty() ? RestoreDumps(options, *workspace, server) : RestoreBaseBackup(options, *workspace, server);
  if (!restored.ok()) return restored.status();
  const auto census = TakeCensus(server, restored->default_database);
  if (!census.ok()) return census.status();
  const double seconds = Seconds(Clock::now() - restored->began);
  if (absl::Status enough = CheckMinimum(census->tables, options.min_tables, "table", "tables"); !enough.ok())
    return enough;
  if (absl::Status enough = CheckMinimum(census->rows, options.min_rows, "row", "rows"); !enough.ok()) return enough;

  if (!options.newest.empty()) {
    const auto newest = QueryNewestData(server, DatabaseForNewest(options, *restored, *census), options.newest);
    if (!newest.ok()) return newest.status();
    if (restored->target_at && *newest > *restored->target_at)
      return absl::DataLossError(
          absl::StrFormat("data from %.1f s after %s was restored", *newest - *restored->target_at, options.to));
    restored->newest_data = DataTime{*newest, "query"};
  }
  if (absl::Status verified = restored->verify ? restored->verify() : absl::OkStatus(); !verified.ok()) return verified;
  DiscardFutureTime(restored->newest_data);
  if (!restored->newest_data && options.newest.empty()) PrintProgress("--newest would measure the age of the data");
  if (!(details << DetailsJson(seconds, *restored, *census) << std::endl))
    return FileError("write", "the file that SENTINEL_REPORT_DETAILS names");
  PrintProgress(absl::StrFormat("restored %s with %s in %.1f s", Quantity(census->tables, "table", "tables"),
                                Quantity(census->rows, "row", "rows"), seconds));
  return absl::OkStatus();
}

}  // namespace
}  // namespace sentinelctl::restore

namespace sentinelctl {

int RunRestoreDrill(const std::string& program, const std::vector<std::string_view>& words) {
  if (!words.empty() && (words[0] == "--help" || words[0] == "-h")) {
    std::fputs(restore::HelpText(program).c_str(), stdout);
    return std::fflush(stdout) == 0 ? 0 : 1;
  }
  const auto options = restore::ParseOptions(words);
  if (!options.ok()) {
    std::fputs(restore::HelpText(program).c_str(), stderr);
    restore::PrintFailure(options.status());
    return 2;
  }
  const char* details_file = std::getenv("SENTINEL_REPORT_DETAILS");
  if (details_file == nullptr || *details_file == '\0') {
    restore::RunUnderReporter(options->name, words);
    return 1;
  }
  std::signal(SIGPIPE, SIG_IGN);
  std::ofstream details(details_file);
  restore::BecomePostgresIfDenied(options->dumps.empty() ? options->base_backups : options->dumps);
  const auto perform = [&](const std::string& folder) { return restore::PerformDrill(*options, folder, details); };
  const auto report = [&](const absl::Status& failure) {
    restore::PrintFailure(failure);
    details << FailureDetails(std::string(failure.message())) << std::endl;
  };
  return restore::Supervise(options->timeout, perform, report);
}

}  // namespace sentinelctl
