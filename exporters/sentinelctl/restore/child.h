#pragma once
// Starts other programs. A child inherits nothing that its Command and Streams do not name: no variable, no
// descriptor and no terminal.
#include <sys/types.h>

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/system/descriptor.h"

namespace sentinelctl::restore {

struct Account {
  std::string name;
  std::string home;
  uid_t uid = 0;
  gid_t gid = 0;
};

std::optional<Account> FindAccount(const std::string& name);
// Gives up root for good.
bool SwitchTo(const Account& account);

// Returns the absolute path of a program in PATH.
absl::StatusOr<std::string> FindProgram(const std::string& name);

struct Command {
  std::string name;                        // for error messages
  std::vector<std::string> words;          // the first is an absolute path
  std::vector<std::string> environment{};  // NAME=VALUE
  std::optional<Account> account{};        // none: the caller's
  std::string directory = "/";             // empty: the caller's
  // Runs in the child just before the program starts. If it returns false, the program does not start.
  std::function<bool()> confine{};
  // If it fails, its error goes to the drill's error output. That is wrong for a program whose errors may quote a dump.
  bool shows_errors = false;
};

// PostgreSQL's programs print local times, which are ambiguous when summer time ends.
Command InUtc(Command command);

// Descriptors 0, 1 and 3 of a child. By default the input is empty, and the output joins the child's log.
struct Streams {
  int input = -1;
  int output = -1;
  int extra = -1;
};

// A running program in a process group of its own, which is killed with this object.
class Child {
 public:
  static absl::StatusOr<Child> Start(const Command& command, const Streams& streams = {});
  Child(Child&& other) noexcept;
  ~Child();

  void Signal(int signal) const;
  bool Running();
  // Waits for the end. Returns the exit status as a shell reports it.
  int Wait();
  // Waits for the end. A failure names the program and its exit status, but does not repeat its output.
  absl::Status Finish();
  // The first line of its log that is marked as an error, or else the last line.
  std::string ErrorLine() const;
  // The last megabyte of its standard error.
  std::string Log() const;

 private:
  Child(const Command& command, pid_t pid, Descriptor log)
      : name_(command.name), shows_errors_(command.shows_errors), pid_(pid), log_(std::move(log)) {}
  void Reap(int flags);

  std::string name_;
  bool shows_errors_;
  pid_t pid_;
  Descriptor log_;
  std::optional<int> exit_status_;
};

// Runs a command to its end and returns what it printed.
absl::StatusOr<std::string> RunToEnd(const Command& command);

}  // namespace sentinelctl::restore
