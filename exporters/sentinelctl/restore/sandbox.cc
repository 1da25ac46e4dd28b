#include "exporters/sentinelctl/restore/workspace.h"

#include <sys/mman.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <set>

#include "exporters/sentinelctl/restore/kernel_limits.h"

namespace sentinelctl::restore {
namespace {

constexpr int kFilterDescriptor = 4;  // the first one that Streams leaves free

// What `program` needs to run. A read-only view of everything else would still expose sockets and secrets.
std::set<std::string> InstalledFiles(const std::filesystem::path& program) {
  std::set<std::string> paths = {"/etc/alternatives",    "/etc/ld.so.cache", "/etc/localtime",
                                 "/etc/ssl/openssl.cnf", "/nix/store",       "/var/cache/postgresql/dicts"};
  std::error_code ignored;
  const std::filesystem::path target = std::filesystem::weakly_canonical(program, ignored);
  const std::vector<std::filesystem::path> prefixes = {"/", "/usr", "/usr/local", program.parent_path().parent_path(),
                                                       target.parent_path().parent_path()};
  for (const auto& prefix : prefixes)
    for (const char* folder : {"bin", "lib", "lib64", "share"}) paths.insert(prefix / folder);
  return paths;
}

// The packages create the first account, which owns nothing. The last one serves a TMPDIR that only it can enter.
absl::StatusOr<Account> UnprivilegedAccount(const std::string& scratch_folder) {
  for (const char* name : {"sentinel-drill", "nobody", "postgres"}) {
    const std::optional<Account> account = FindAccount(name);
    if (!account || account->uid == 0) continue;
    if (RunToEnd({.name = "sh", .words = {"/bin/sh", "-c", ":"}, .account = account, .directory = scratch_folder}).ok())
      return *account;
  }
  return absl::FailedPreconditionError("no unprivileged user can enter " + scratch_folder + ": choose another TMPDIR");
}

}  // namespace

absl::StatusOr<Sandbox> Sandbox::Probe(const std::string& scratch_folder) {
  Sandbox sandbox;
  if (geteuid() == 0) {
    auto account = UnprivilegedAccount(scratch_folder);
    if (!account.ok()) return account.status();
    sandbox.account_ = *account;
  }
  sandbox.has_landlock_ = HasLandlock();
  sandbox.has_seccomp_ = HasSeccomp();

  const auto bubblewrap = FindProgram("bwrap");
  if (!bubblewrap.ok()) {
    sandbox.bubblewrap_failure_ = "bubblewrap is not installed";
    return sandbox;
  }
  sandbox.bubblewrap_ = *bubblewrap;
  Command trial = sandbox.Confined({"/bin/sh", "-c", ":"}, {});
  trial.name = "bubblewrap failed";
  if (auto tried = Child::Start(trial); !tried.ok() || tried->Wait() != 0) {
    sandbox.bubblewrap_.clear();
    // The trial gets neither a backup nor the caller's environment, so its error holds no secret.
    sandbox.bubblewrap_failure_ =
        tried.ok() ? trial.name + ": " + tried->ErrorLine() : std::string(tried.status().message());
  }
  return sandbox;
}

Command Sandbox::Unconfined(std::vector<std::string> words) const {
  // libpq refuses to connect while PGSERVICE names a service that does not exist. That stops dblink, postgres_fdw and
  // replication even where the kernel offers no confinement.
  std::vector<std::string> environment = {"PATH=/usr/bin:/bin", "HOME=/nonexistent", "LC_ALL=C",
                                          "PGSERVICE=the restore drill allows no connections",
                                          "PGSYSCONFDIR=/nonexistent"};
  if (const char* zone = std::getenv("TZ")) environment.push_back(std::string("TZ=") + zone);
  std::string name = std::filesystem::path(words[0]).filename();
  return {.name = std::move(name), .words = std::move(words), .environment = environment, .account = account_};
}

Command Sandbox::Confined(std::vector<std::string> words, Grants grants) const {
  const std::set<std::string> installed = InstalledFiles(words[0]);
  grants.readable.insert(grants.readable.begin(), installed.begin(), installed.end());
  Command command = Unconfined(std::move(words));
  if (isolated()) return InBubblewrap(std::move(command), grants);

  grants.readable.insert(grants.readable.end(), {"/dev/urandom", "/dev/zero"});
  grants.writable.push_back("/dev/null");
  command.confine = [grants, landlock = has_landlock_, seccomp = has_seccomp_] {
    if (landlock && !LimitFileAccess(grants.readable, grants.writable, Neighbours::kUnreachable)) return false;
    return !seccomp || ForbidConnections(!grants.may_start_programs);
  };
  return command;
}

Command Sandbox::InBubblewrap(Command command, const Grants& grants) const {
  std::vector<std::string> words = {bubblewrap_, "--unshare-all", "--die-with-parent", "--proc", "/proc",
                                    "--dev",     "/dev"};
  for (const std::string& path : grants.readable) words.insert(words.end(), {"--ro-bind-try", path, path});
  for (const std::string& path : grants.writable) words.insert(words.end(), {"--bind", path, path});
  for (const auto& [path, folder] : grants.mounts) words.insert(words.end(), {"--bind", folder, path});
  if (has_seccomp_) words.insert(words.end(), {"--seccomp", std::to_string(kFilterDescriptor)});
  words.insert(words.end(), {"--remount-ro", "/", "--"});
  command.words.insert(command.words.begin(), words.begin(), words.end());
  command.confine = [seccomp = has_seccomp_] {
    // SIGINT to the process group must shut the server down cleanly, and not end bubblewrap around it.
    std::signal(SIGINT, SIG_IGN);
    if (!seccomp) return true;
    const int filter = memfd_create("filter", 0);
    return filter == kFilterDescriptor && ExportConnectionFilter(filter) && lseek(filter, 0, SEEK_SET) == 0;
  };
  return command;
}

std::string Sandbox::Describe() const {
  const std::string user = account_ ? ", as the user " + account_->name : "";
  if (isolated()) return "isolation: full (bubblewrap" + user + ")";
  const std::string level = has_landlock_ && has_seccomp_ ? "reduced" : "minimal";
  return "isolation: " + level + " (" + (has_landlock_ ? "Landlock" : "no Landlock") + ", " +
         (has_seccomp_ ? "seccomp" : "no seccomp") + user + "), because " + bubblewrap_failure_;
}

}  // namespace sentinelctl::restore
