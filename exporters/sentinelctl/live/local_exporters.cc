#include "exporters/sentinelctl/live/local_exporters.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <optional>
#include <string_view>

#include "common/system/descriptor.h"
#include "common/system/state_files.h"
#include "common/text/strings.h"

namespace sentinelctl {
namespace {

namespace fs = std::filesystem;

// Here an administrator tells systemd, SysV init, OpenRC, runit, supervisord or cron what to run. The packages' own
// units are elsewhere.
constexpr const char* kServiceFolders[] = {"etc/systemd/system", "run/systemd/system", "etc/init.d", "etc/sv",
                                           "etc/supervisor",     "etc/supervisord.d",  "etc/cron.d"};

// A link counts even if its target is hidden or missing.
bool HasEntry(const fs::path& path) {
  std::error_code ignored;
  return fs::exists(fs::symlink_status(path, ignored));
}

bool IsProgramIn(const fs::path& folder, const std::string& program) {
  return !folder.empty() && access((folder / program).c_str(), X_OK) == 0;
}

// Whether `file` is a link that `systemctl enable` makes for the program's unit, or for an instance of it.
bool EnablesUnitOf(const fs::path& file, const std::string& program) {
  const std::string name = file.filename();
  const std::string relation = file.parent_path().extension();
  const bool is_own_unit = name == program + ".service" || name.starts_with(program + "@");
  return is_own_unit && (relation == ".wants" || relation == ".requires" || relation == ".upholds");
}

// A service of any name may run the program, such as that of the exporter which it has replaced. Links are skipped,
// because a service manager makes them, and they may lead to a device.
bool RunsProgram(const fs::directory_entry& file, const std::string& program) {
  std::error_code ignored;
  if (!fs::is_regular_file(file.symlink_status(ignored))) return false;
  const std::string text = ReadFileToString(file.path()).value_or("");
  for (const std::string_view line : SplitWords(text, "\n")) {
    if (Trim(line).starts_with('#') || Trim(line).starts_with(';')) continue;
    for (const std::string_view word : SplitWords(line, " \t\r=\"'"))
      if (word == program || word.ends_with("/" + program)) return true;
  }
  return false;
}

std::optional<fs::path> FileThatStarts(const std::string& program, const fs::path& root) {
  for (const char* folder : kServiceFolders) {
    std::error_code error;
    fs::recursive_directory_iterator file(root / folder, fs::directory_options::skip_permission_denied, error);
    for (; !error && file != fs::recursive_directory_iterator(); file.increment(error))
      if (EnablesUnitOf(file->path(), program) || RunsProgram(*file, program)) return file->path();
  }
  return std::nullopt;
}

// systemd creates the state directory at the first start, and each exporter a lock file in the one that it is given.
std::optional<fs::path> StateLeftBy(const std::string& program, const LocalFolders& folders) {
  const std::string lock = program + ".lock";
  std::vector<fs::path> traces = {folders.root / "var/lib" / program, folders.root / "var/lib/sentinel" / lock};
  if (!folders.state.empty()) traces.push_back(folders.state / lock);
  for (const fs::path& trace : traces)
    if (HasEntry(trace)) return trace;
  return std::nullopt;
}

// A running exporter holds its lock. Nothing is known about the lock of another user.
bool MayBeHeld(const fs::path& lock) {
  const Descriptor file(open(lock.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  if (file.fd() < 0) return errno != ENOENT;
  return flock(file.fd(), LOCK_SH | LOCK_NB) != 0;
}

std::string AdviceOnState(const std::string& program, const fs::path& state) {
  if (MayBeHeld(state.extension() == ".lock" ? state : state / (program + ".lock")))
    return program + " has run here, as " + state.string() + " shows. If it listens elsewhere, name it with --exporter";
  return program + " has run here. If it is no longer needed, delete " + state.string();
}

// A package gives its files the time of its build, which is before they were created here.
bool WasWrittenHere(const fs::path& file) {
  struct statx found {};
  if (statx(AT_FDCWD, file.c_str(), 0, STATX_MTIME | STATX_BTIME, &found) != 0) return false;
  return (found.stx_mask & STATX_BTIME) != 0 && found.stx_mtime.tv_sec >= found.stx_btime.tv_sec;
}

// Returns why the program must respond, or "" if it need not. As in any gap, there is no final full stop.
std::string WhyRequired(const std::string& name, const LocalFolders& folders, InDoubt in_doubt) {
  const std::string program = name + "-exporter";
  const bool is_installed =
      IsProgramIn(folders.root / "usr/bin", program) || IsProgramIn(folders.root / "usr/local/bin", program);
  // Removing a package leaves its state and its links behind.
  if (!is_installed && !IsProgramIn(folders.own, program)) return "";
  if (const auto file = FileThatStarts(program, folders.root)) return program + " is enabled by " + file->string();
  if (const auto state = StateLeftBy(program, folders)) return AdviceOnState(program, *state);
  const bool has_systemd = HasEntry(folders.root / "run/systemd/system");
  if (!is_installed || has_systemd) return "";
  // Containers share a folder with the configurations of all exporters, including those that run on other hosts.
  if (const fs::path file = folders.root / "etc/sentinel" / (name + ".yml");
      folders.state.empty() && WasWrittenHere(file))
    return program + " is configured in " + file.string();
  if (in_doubt == InDoubt::kSkip) return "";
  return "Without systemd, it is unknown whether " + program + " should run. Name those that do with --exporter";
}

}  // namespace

LocalFolders FoldersOfThisProcess() {
  std::error_code ignored;
  const char* state = std::getenv("STATE_DIRECTORY");
  return {.own = fs::read_symlink("/proc/self/exe", ignored).parent_path(), .state = state == nullptr ? "" : state};
}

std::vector<ExporterAddress> LocalAddresses(const LocalFolders& folders, InDoubt in_doubt) {
  const std::vector<std::string> names = {"postgres-ha", "redis-sentinel", "pihole", "backup-status", "site-probe"};
  const auto holds_lock = [&](const std::string& name) {
    return !folders.state.empty() && MayBeHeld(folders.state / (name + "-exporter.lock"));
  };
  // Where the exporters share a state volume, it shows which of them have run.
  if (std::ranges::count_if(names, holds_lock) > 1) in_doubt = InDoubt::kSkip;
  std::vector<ExporterAddress> all;
  int port = 10061;
  for (const std::string& name : names) {
    const std::string why = WhyRequired(name, folders, in_doubt);
    all.push_back({.url = "127.0.0.1:" + std::to_string(port++), .required = !why.empty(), .why_required = why});
    if (holds_lock(name)) all.back().program_in_other_container = name + "-exporter";
  }
  return all;
}

}  // namespace sentinelctl
