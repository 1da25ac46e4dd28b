// Runs pgBackRest or the user's commands. They run outside the sandbox, because they need the network and the
// repository's credentials. Landlock keeps them from writing outside the workspace, whatever their configuration says.
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "absl/strings/str_replace.h"
#include "common/json.h"
#include "common/system/file.h"
#include "exporters/sentinelctl/restore/decode.h"
#include "exporters/sentinelctl/restore/kernel_limits.h"
#include "exporters/sentinelctl/restore/physical_backup.h"

namespace sentinelctl::restore {
namespace {

constexpr int kNotInArchive = 1;
constexpr int kNotInArchiveOfWalG = 74;
constexpr std::size_t kMaxInfoBytes = 64 << 20;

// Holds the tool's locks and temporary files.
std::string StateFolder(const Workspace& workspace) { return workspace.root + "/tool"; }

// libpq's variables would direct a tool at the real server.
std::vector<std::string> EnvironmentFor(const std::optional<Account>& account, std::vector<std::string> environment) {
  std::erase_if(environment, [&](const std::string& variable) {
    const bool is_for_libpq = variable.starts_with("PG") && !variable.starts_with("PGBACKREST_");
    const bool names_user =
        variable.starts_with("HOME=") || variable.starts_with("USER=") || variable.starts_with("LOGNAME=");
    return is_for_libpq || variable.starts_with("TMPDIR=") || (account && names_user);
  });
  if (account)
    environment.insert(environment.end(),
                       {"HOME=" + account->home, "USER=" + account->name, "LOGNAME=" + account->name});
  return environment;
}

// Returns a command without words, which can write only in `folders`. Missing ones are created for it.
absl::StatusOr<Command> ToolCommand(const std::string& name, const Options& options, const Workspace& workspace,
                                    std::vector<std::string> folders) {
  // The repository and its SSH keys belong to this user.
  const std::optional<Account> account = geteuid() == 0 ? FindAccount(options.tool_user) : std::nullopt;
  if (geteuid() == 0 && !account)
    return absl::FailedPreconditionError("there is no user " + options.tool_user +
                                         ": name the owner of the backups with --tool-user");
  folders.push_back(StateFolder(workspace));
  for (const std::string& folder : folders)
    if (access(folder.c_str(), F_OK) != 0)
      if (absl::Status created = workspace.CreateFolder(folder, account); !created.ok()) return created;
  folders.push_back("/dev/null");
  folders.insert(folders.end(), options.writable.begin(), options.writable.end());

  Command command{
      .name = name, .words = {}, .environment = EnvironmentFor(account, options.environment), .account = account};
  command.shows_errors = true;
  command.environment.push_back("TMPDIR=" + StateFolder(workspace));
  command.confine = [folders] { return !HasLandlock() || LimitFileAccess({"/"}, folders, Neighbours::kReachable); };
  return command;
}

// The drill cannot override where such a command writes, and backup tools restore a tablespace to its original place.
absl::StatusOr<Command> UserCommand(const std::string& option, const Options& options, const Workspace& workspace,
                                    std::vector<std::string> folders) {
  if (!HasLandlock())
    return absl::FailedPreconditionError(option + " needs Landlock (Linux 5.13), which keeps the command from " +
                                         "overwriting a real server's files");
  folders.push_back("/dev/shm");  // Barman's worker processes need semaphores.
  auto command = ToolCommand(option, options, workspace, std::move(folders));
  if (!command.ok()) return command;
  // If the file of `gunzip < FILE` is absent, bash exits with 1, but dash with 2.
  command->words = {"/bin/bash", "--posix", "-c"};
  if (access("/bin/bash", X_OK) != 0) command->words = {"/bin/sh", "-c"};
  command->directory = workspace.root;
  return command;
}

Command WithArguments(Command command, const std::vector<std::string>& arguments) {
  command.words.insert(command.words.end(), arguments.begin(), arguments.end());
  return command;
}

// Any other failure must not look like the end of the archive.
absl::StatusOr<bool> FetchWalWith(const Command& command, std::initializer_list<int> statuses_if_absent) {
  auto child = Child::Start(command);
  if (!child.ok()) return child.status();
  for (const int status : statuses_if_absent)
    if (child->Wait() == status) return false;
  if (absl::Status finished = child->Finish(); !finished.ok()) return finished;
  return true;
}

// As in PostgreSQL's restore_command. The path is relative, so it needs no quotes. %r names the oldest segment that the
// archive must keep, and the drill allows no removal.
std::string WithWalPlaceholders(const std::string& pattern, const std::string& name, const std::string& path) {
  return absl::StrReplaceAll(pattern, {{"%f", name}, {"%p", path}, {"%r", "000000000000000000000000"}, {"%%", "%"}});
}

absl::StatusOr<Command> PgBackRestCommand(const Options& options, const Workspace& workspace,
                                          std::vector<std::string> folders) {
  const auto program = FindProgram("pgbackrest");
  if (!program.ok()) return program.status();
  auto command = ToolCommand("pgBackRest", options, workspace, std::move(folders));
  if (!command.ok()) return command;
  command->words = {*program, "--stanza=" + options.stanza, "--log-level-file=off", "--log-level-console=off",
                    "--log-level-stderr=error"};
  return command;
}

// Redirects every path that a restore writes to. It clears the spool folder, which holds the real server's queue of
// WAL.
std::vector<std::string> RestoreArguments(const Workspace& workspace, const std::optional<RecoveryTarget>& target) {
  std::vector<std::string> arguments = {"--pg1-path=" + workspace.data,
                                        "--spool-path=" + StateFolder(workspace) + "/spool",
                                        "--tablespace-map-all=" + workspace.tablespaces,
                                        "--reset-tablespace-map",
                                        "--no-link-all",
                                        "--reset-link-map",
                                        "--reset-recovery-option",
                                        "--reset-db-include",
                                        "--reset-db-exclude",
                                        "--no-delta",
                                        target ? "--type=time" : "--type=default"};
  if (target) arguments.push_back("--target=" + target->text);
  arguments.push_back("restore");
  return arguments;
}

// archive-get reads pg_control to find the archive, but cannot enter the data folder once that is the server's.
// Since 2.51, it accepts a restored pg_control only beside a backup_label, which may be empty.
absl::Status CopyControlFile(const Workspace& workspace) {
  const std::string original = workspace.data + "/global/pg_control";
  const auto contents = ReadFile(original, 1 << 16);
  if (!contents.ok()) return absl::DataLossError("the backup's pg_control " + std::string(contents.status().message()));
  const std::string folder = workspace.root + "/global";
  const std::string copy = folder + "/pg_control";
  const bool copied = mkdir(folder.c_str(), 0700) == 0 &&
                      (std::ofstream(copy, std::ios::binary) << *contents).flush() && chmod(copy.c_str(), 0644) == 0 &&
                      chmod(folder.c_str(), 0711) == 0 && std::ofstream(workspace.root + "/backup_label");
  return copied ? absl::OkStatus() : FileError("write", copy);
}

// A stanza has an archive for each repository and for each cluster that it has ever served. The type overrides a
// PGBACKREST_TYPE that is meant for restores.
absl::StatusOr<std::vector<std::string>> NewestSegmentsOfStanza(const Command& pgbackrest) {
  const Command command = WithArguments(pgbackrest, {"--output=json", "--type=full", "info"});
  const auto text = ReadHead({"/dev/null", {command}}, kMaxInfoBytes);
  const auto info = text.ok() ? Json::Parse(*text) : text.status();
  if (!info.ok()) return info.status();
  std::vector<std::string> names;
  for (const JsonView stanza : info->view().Items())
    for (const JsonView archive : stanza["archive"].Items()) names.emplace_back(archive["max"].String().value_or(""));
  return names;
}

}  // namespace

absl::StatusOr<WalArchive> RestoreStanza(const Options& options, const Workspace& workspace,
                                         const std::optional<RecoveryTarget>& target) {
  const auto restore = PgBackRestCommand(options, workspace, {workspace.data, workspace.tablespaces});
  if (!restore.ok()) return restore.status();
  const std::vector<std::string> local = {"--reset-pg1-host", "--lock-path=" + StateFolder(workspace) + "/lock",
                                          "--neutral-umask"};
  const auto restored = RunToEnd(WithArguments(WithArguments(*restore, local), RestoreArguments(workspace, target)));
  if (!restored.ok()) return restored.status();
  if (absl::Status copied = CopyControlFile(workspace); !copied.ok()) return copied;

  const auto reader = PgBackRestCommand(options, workspace, {workspace.input});
  if (!reader.ok()) return reader.status();
  const auto fetch = [&workspace, get = WithArguments(*reader, local)](const std::string& name) {
    const std::vector<std::string> arguments = {"--pg1-path=" + workspace.root, "--no-archive-async", "archive-get",
                                                name, workspace.input + "/" + name};
    return FetchWalWith(WithArguments(get, arguments), {kNotInArchive});
  };
  // pgBackRest keeps an unfinished segment under a name of its own.
  return WalArchive{fetch, [info = *reader] { return NewestSegmentsOfStanza(info); },
                    [](const std::string&) { return true; }};
}

absl::Status RunFetchCommand(const Options& options, const Workspace& workspace,
                             const std::optional<RecoveryTarget>& target) {
  auto shell = UserCommand("--fetch-command", options, workspace, {workspace.data, workspace.tablespaces});
  if (!shell.ok()) return shell.status();
  shell->environment.insert(shell->environment.end(),
                            {"DRILL_DATA=" + workspace.data, "DRILL_TABLESPACES=" + workspace.tablespaces,
                             "DRILL_TIME=" + (target ? target->text : "")});
  return RunToEnd(WithArguments(*shell, {options.fetch_command})).status();
}

absl::StatusOr<WalArchive> OpenRestoreCommand(const Options& options, const Workspace& workspace) {
  const auto shell = UserCommand("--restore-command", options, workspace, {workspace.input});
  if (!shell.ok()) return shell.status();
  return WalArchive{
      [&workspace, shell = *shell, pattern = options.restore_command](const std::string& name) -> absl::StatusOr<bool> {
        const std::filesystem::path path = workspace.input + "/" + name;
        const std::string command = WithWalPlaceholders(pattern, name, path.lexically_relative(workspace.root));
        auto found = FetchWalWith(WithArguments(shell, {command}), {kNotInArchive, kNotInArchiveOfWalG});
        if (!found.ok() || !*found) {
          unlink(path.c_str());  // A redirection of the shell leaves an empty file.
          return found;
        }
        if (absl::Status shared = workspace.ShareWithServer(path); !shared.ok()) return shared;
        return true;
      }};
}

}  // namespace sentinelctl::restore
