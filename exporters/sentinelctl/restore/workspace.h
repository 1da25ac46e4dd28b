#pragma once
// Where the drill works: its scratch folder, and the sandbox for the programs that interpret a backup, which are the
// server, pg_restore, pg_waldump and the decompressors. DRILL.md states what each level of confinement guarantees.
#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "exporters/sentinelctl/restore/child.h"

namespace sentinelctl::restore {

// What a confined program may use besides the installed programs and libraries.
struct Grants {
  std::vector<std::string> readable{};
  std::vector<std::string> writable{};
  // Maps a path that the program sees to the writable folder behind it. Only bubblewrap can do that.
  std::map<std::string, std::string> mounts{};
  // Bubblewrap always allows other programs, since they stay inside its namespaces.
  bool may_start_programs = true;
};

class Sandbox {
 public:
  // Finds out what this host offers. If root calls it, it also chooses an account that can enter `scratch_folder`.
  static absl::StatusOr<Sandbox> Probe(const std::string& scratch_folder);

  Command Confined(std::vector<std::string> words, Grants grants) const;
  // Has the same account and environment, but no confinement. It is for programs that read no backup.
  Command Unconfined(std::vector<std::string> words) const;

  bool isolated() const { return !bubblewrap_.empty(); }
  bool limits_files() const { return isolated() || has_landlock_; }
  const std::optional<Account>& account() const { return account_; }
  // One line for the operator.
  std::string Describe() const;

 private:
  Command InBubblewrap(Command command, const Grants& grants) const;

  std::optional<Account> account_;
  std::string bubblewrap_;  // empty if it does not work
  std::string bubblewrap_failure_;
  bool has_landlock_ = false;
  bool has_seccomp_ = false;
};

// Confined programs can write only to `data` and below `tablespaces`, so they cannot replace another path by a link.
struct Workspace {
  static absl::StatusOr<Workspace> Create(const std::string& folder);

  // Creates a folder that `owner` can write and the confined programs can read. None stands for the caller.
  absl::Status CreateFolder(const std::string& path, const std::optional<Account>& owner) const;
  // Creates an empty folder below `tablespaces` for the server, and returns its path.
  absl::StatusOr<std::string> CreateTablespaceFolder() const;
  // Lets the server read a file that a command of the user's has created.
  absl::Status ShareWithServer(const std::string& path) const;

  Sandbox sandbox;
  std::string root;
  std::string data = root + "/data";
  std::string tablespaces = root + "/tablespaces";
  std::string input = root + "/input";      // unpacked dumps and fetched WAL
  std::string locales = root + "/locales";  // exists only if the host lacks one
};

// Creates a scratch folder in TMPDIR and runs `work` on it in a child process. When the work ends, the timeout passes
// or a signal arrives, it ends every descendant and removes the folder. So the work may block without deadlines of its
// own. Passes the failure, if any, to `report`, and returns the exit status of the drill.
int Supervise(std::chrono::seconds timeout, const std::function<absl::Status(const std::string& folder)>& work,
              const std::function<void(const absl::Status& failure)>& report);

// An error such as "cannot create /tmp/x: No space left on device", from errno.
absl::Status FileError(const std::string& action, const std::string& path);

}  // namespace sentinelctl::restore
