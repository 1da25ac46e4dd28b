#include "exporters/backup-status/eyes/command.h"

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>

#include "common/dumps/known_errors.h"
#include "common/system/descriptor.h"
#include "common/text/strings.h"

using namespace std::chrono_literals;

namespace {

constexpr std::size_t kMaxErrors = 64 << 10;
constexpr Duration kToEnd = 1s;  // Between SIGTERM and SIGKILL.

struct Pipe {
  Descriptor read, write;
  Pipe() {
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0) return;
    read = Descriptor(ends[0]);
    write = Descriptor(ends[1]);
    fcntl(read.fd(), F_SETFL, O_NONBLOCK);
  }
};

// Starts the program in its own process group. Returns its pid, or a negated errno.
pid_t Spawn(const std::vector<std::string>& command, int out, int errors) {
  const std::vector<char*> words = ArgumentPointers(command);
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_addopen(&files, 0, "/dev/null", O_RDONLY, 0);
  posix_spawn_file_actions_adddup2(&files, out, 1);
  posix_spawn_file_actions_adddup2(&files, errors, 2);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  sigset_t none, usual;
  sigemptyset(&none);
  sigemptyset(&usual);
  sigaddset(&usual, SIGPIPE);
  posix_spawnattr_setsigmask(&attributes, &none);
  posix_spawnattr_setsigdefault(&attributes, &usual);
  posix_spawnattr_setpgroup(&attributes, 0);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  pid_t pid = 0;
  const int error = posix_spawnp(&pid, words[0], &files, &attributes, words.data(), environ);
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
  return error == 0 ? pid : -error;
}

using Sink = std::function<void(std::string_view)>;

// Keeps at most one byte more than `max`.
Sink AppendingTo(std::string& text, std::size_t max) {
  return [&text, max](std::string_view piece) { text += piece.substr(0, max + 1 - text.size()); };
}

// Passes on some of the available bytes. Returns false at the end of the pipe.
bool Drain(const Descriptor& pipe, const Sink& sink) {
  char buffer[64 << 10];
  const ssize_t n = read(pipe.fd(), buffer, sizeof buffer);
  if (n > 0) sink({buffer, static_cast<std::size_t>(n)});
  return n > 0 || (n < 0 && (errno == EAGAIN || errno == EINTR));
}

// Reads both pipes until they end or `deadline`; returns whether they did.
bool ReadAll(const Descriptor& out, const Descriptor& errors, const Sink& to_out, const Sink& to_errors,
             const Deadline& deadline) {
  bool more_out = true, more_errors = true;
  while (more_out || more_errors) {
    if (deadline.Over()) return false;
    pollfd fds[] = {{more_out ? out.fd() : -1, POLLIN, 0}, {more_errors ? errors.fd() : -1, POLLIN, 0}};
    poll(fds, 2, static_cast<int>(deadline.Left().count()));
    if (fds[0].revents) more_out = Drain(out, to_out);
    if (fds[1].revents) more_errors = Drain(errors, to_errors);
  }
  return true;
}

// Leaves the process unreaped, so that its group can still be signalled. It polls, because Linux before 5.3 has no
// pidfd. The process has closed its output by now, so the wait is usually short.
bool AwaitExit(pid_t pid, const Deadline& deadline) {
  while (true) {
    siginfo_t info{};
    if (waitid(P_PID, static_cast<id_t>(pid), &info, WEXITED | WNOHANG | WNOWAIT) != 0 || info.si_pid != 0) return true;
    if (deadline.Over()) return false;
    deadline.AtMost(10ms).Sleep();
  }
}

// Waits for the process. If it is still running at the deadline, it gets SIGTERM and then SIGKILL.
int Reap(pid_t pid, const Deadline& deadline) {
  if (!AwaitExit(pid, deadline)) {
    kill(-pid, SIGTERM);
    AwaitExit(pid, Deadline::In(kToEnd));
  }
  kill(-pid, SIGKILL);  // This also ends any children that it left behind.
  int status = 0;
  while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
  }
  return status;
}

// The error names the program and how it ended, but quotes nothing.
absl::Status RunWithSinks(const std::vector<std::string>& command, const Sink& to_out, const Sink& to_errors,
                          const Deadline& deadline) {
  const std::string& name = command.at(0);
  Pipe out, errors;
  if (!out.read.open() || !errors.read.open()) return absl::UnknownError(name + ": " + std::strerror(errno));
  const pid_t pid = Spawn(command, out.write.fd(), errors.write.fd());
  if (pid == -ENOENT) return absl::NotFoundError(name + ": no such program");
  if (pid == -EACCES) return absl::PermissionDeniedError(name + ": no permission to run it");
  if (pid < 0) return absl::UnknownError(name + ": " + std::strerror(-pid));
  out.write.Close();
  errors.write.Close();
  const bool whole = ReadAll(out.read, errors.read, to_out, to_errors, deadline);
  const int status = Reap(pid, deadline);
  if (!whole) return absl::DeadlineExceededError(name + ": did not finish in time");
  if (WIFEXITED(status) && WEXITSTATUS(status) == 0) return absl::OkStatus();
  return absl::UnknownError(name + (WIFEXITED(status) ? ": exited with status " + std::to_string(WEXITSTATUS(status))
                                                      : ": was killed by signal " + std::to_string(WTERMSIG(status))));
}

absl::Status WithKnownError(const absl::Status& status, std::string_view output) {
  if (!absl::IsUnknown(status)) return status;
  return absl::UnknownError(std::string(status.message()) + KnownErrorIn(output) +
                            ". Run it by hand to see its messages");
}

}  // namespace

absl::StatusOr<std::string> RunProgram(const std::vector<std::string>& command, std::size_t max_bytes,
                                       const Deadline& deadline) {
  std::string text;
  std::string errors;
  const absl::Status status =
      RunWithSinks(command, AppendingTo(text, max_bytes), AppendingTo(errors, kMaxErrors), deadline);
  if (text.size() > max_bytes && !absl::IsDeadlineExceeded(status))
    return absl::DataLossError(command[0] + ": its output is too large");
  // Some programs write their errors to standard output.
  if (!status.ok()) return WithKnownError(status, errors.empty() ? text : errors);
  return text;
}

absl::Status StreamProgram(const std::vector<std::string>& command, const Sink& output, const Deadline& deadline) {
  std::string errors;
  const absl::Status status = RunWithSinks(command, output, AppendingTo(errors, kMaxErrors), deadline);
  return WithKnownError(status, errors);
}
