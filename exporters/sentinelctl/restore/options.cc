#include "exporters/sentinelctl/restore/options.h"

#include "absl/strings/str_format.h"
#include "common/app/flags.h"
#include "common/text/strings.h"

namespace sentinelctl::restore {
namespace {

constexpr char kUsageFormat[] = R"(usage: %1$s NAME --dumps FOLDER [--names PATTERN] [--decrypt COMMAND] [OPTION...]
       %1$s NAME --stanza STANZA --to TIME [OPTION...]
       %1$s NAME --base-backups FOLDER --wal FOLDER --to TIME [OPTION...]
       %1$s NAME --fetch-command COMMAND --restore-command COMMAND --to TIME [OPTION...]

Restores a backup into a scratch PostgreSQL server and reports the result.
The first form restores the newest dump of pg_dump or pg_dumpall, which may be compressed or inside a tar or ZIP
archive. The others recover to TIME from pgBackRest, from pg_basebackup, or from another tool such as Barman. NAME is
the restore drill's name in the configuration of backup-status-exporter.

Options:
%2$s
The drill needs PostgreSQL's server programs and free space for the database in TMPDIR. Its first line of output says
how the scratch server is isolated. DRILL.md, in the documentation of backup-status-exporter, lists the guarantees.

Exit status: 0 the backup was restored, 1 the drill failed, 2 the command line is wrong.
)";

constexpr long long kMaxTimeoutSeconds = 365 * 86400;

std::vector<Flag> RestoreFlags() {
  return {
      {"dumps", "FOLDER", "holds the dumps, also in subfolders"},
      {"names", "PATTERN", "considers only backups with such a name, or such a path below FOLDER", "*"},
      {"decrypt", "COMMAND", "a shell command that decrypts standard input to standard output"},
      {"stanza", "STANZA", "the pgBackRest stanza; PGBACKREST_CONFIG names another configuration file"},
      {"base-backups", "FOLDER", "holds backups of pg_basebackup, in plain or tar format"},
      {"wal", "FOLDER", "the WAL archive; without one, the drill replays only the WAL in the base backup"},
      {"fetch-command", "COMMAND", "a shell command that restores a base backup into $DRILL_DATA"},
      {"restore-command", "COMMAND", "a shell command that copies the WAL file %f to %p, or exits with 1 if absent"},
      {"tool-user", "USER", "runs these commands and pgBackRest, if root starts the drill", "postgres"},
      {"writable", "PATH", "these commands may also write there, such as for locks; may be repeated"},
      {"to", "TIME", "a time that date(1) accepts, such as '10 minutes ago', or 'latest' for all archived WAL"},
      {"superuser", "ROLE", "a superuser of the cluster in a base backup", "postgres"},
      {"newest", "SQL", "a query for the time of the newest data [the dump file's time, or what recovery reached]"},
      {"database", "NAME", "the database for --newest, if several have tables"},
      {"tables", "N", "fails if fewer tables are restored", "1"},
      {"rows", "N", "fails if all tables together have fewer rows", "1"},
      {"setting", "NAME=VALUE", "a setting of the scratch server; may be repeated"},
      {"timeout", "SECONDS", "fails if the drill takes longer", "86400"},
      {"require-isolation", "", "fails unless bubblewrap can isolate the scratch server"}};
}

absl::StatusOr<long long> WholeNumber(const std::vector<Flag>& flags, const std::string& name) {
  const std::string& value = Value(flags, name);
  if (const long long number = ParseExact<long long>(value).value_or(-1); number >= 0) return number;
  return absl::InvalidArgumentError("--" + name + " needs a whole number, not '" + value + "'");
}

absl::Status Validate(const Options& options) {
  const int sources =
      !options.dumps.empty() + !options.stanza.empty() + !options.base_backups.empty() + !options.fetch_command.empty();
  if (sources != 1 || options.dumps.empty() == options.to.empty())
    return absl::InvalidArgumentError(
        "give either --dumps, or --to with one of --stanza, --base-backups and --fetch-command");
  const int archives = !options.wal.empty() + !options.restore_command.empty();
  const bool takes_archive = options.dumps.empty() && options.stanza.empty();
  if (archives > (takes_archive ? 1 : 0))
    return absl::InvalidArgumentError("--base-backups and --fetch-command take either --wal or --restore-command");
  if (takes_archive && archives == 0 && options.to != "latest")
    return absl::InvalidArgumentError("recovery to a time needs --wal or --restore-command");
  const bool reads_files = !options.dumps.empty() || !options.base_backups.empty() || !options.wal.empty();
  if (!reads_files && !options.decrypt.empty())
    return absl::InvalidArgumentError("--decrypt needs --dumps, --base-backups or --wal");
  if (options.timeout.count() == 0 || options.timeout.count() > kMaxTimeoutSeconds)
    return absl::InvalidArgumentError("--timeout must be between one second and one year");
  for (const std::string& setting : options.settings)
    if (setting.find('=') == setting.npos) return absl::InvalidArgumentError("--setting needs NAME=VALUE");
  return absl::OkStatus();
}

}  // namespace

std::string HelpText(const std::string& program) {
  return absl::StrFormat(kUsageFormat, program, FlagHelp(RestoreFlags()));
}

absl::StatusOr<Options> ParseOptions(const std::vector<std::string_view>& words) {
  std::vector<Flag> flags = RestoreFlags();
  const auto operands = ParseCommandLine(words, flags);
  if (!operands.ok()) return operands.status();
  if (operands->size() != 1 || operands->front().empty())
    return absl::InvalidArgumentError("give one name for the drill");
  const auto tables = WholeNumber(flags, "tables");
  const auto rows = WholeNumber(flags, "rows");
  const auto timeout = WholeNumber(flags, "timeout");
  for (const auto* number : {&tables, &rows, &timeout})
    if (!number->ok()) return number->status();

  const Options options{.name = operands->front(),
                        .dumps = Value(flags, "dumps"),
                        .names = Value(flags, "names"),
                        .decrypt = Value(flags, "decrypt"),
                        .stanza = Value(flags, "stanza"),
                        .base_backups = Value(flags, "base-backups"),
                        .fetch_command = Value(flags, "fetch-command"),
                        .wal = Value(flags, "wal"),
                        .restore_command = Value(flags, "restore-command"),
                        .tool_user = Value(flags, "tool-user"),
                        .writable = FindFlag(flags, "writable").given,
                        .to = Value(flags, "to"),
                        .superuser = Value(flags, "superuser"),
                        .newest = Value(flags, "newest"),
                        .database = Value(flags, "database"),
                        .min_tables = *tables,
                        .min_rows = *rows,
                        .settings = FindFlag(flags, "setting").given,
                        .timeout = std::chrono::seconds(*timeout),
                        .require_isolation = !Value(flags, "require-isolation").empty()};
  if (absl::Status valid = Validate(options); !valid.ok()) return valid;
  return options;
}

}  // namespace sentinelctl::restore
