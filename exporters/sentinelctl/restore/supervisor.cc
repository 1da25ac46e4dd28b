#include "exporters/sentinelctl/restore/workspace.h"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "common/deadline.h"
#include "common/system/errors.h"
#include "exporters/sentinelctl/restore/messages.h"

namespace sentinelctl::restore {
namespace {

// Returns one of the blocked `signals`, or -1 at the deadline.
int AwaitSignal(const sigset_t& signals, const Deadline& deadline) {
  const auto milliseconds = deadline.Left().count();
  const timespec left{milliseconds / 1000, milliseconds % 1000 * 1'000'000};
  return sigtimedwait(&signals, nullptr, &left);
}

void SignalChildren(int signal) {
  const std::string parent_line = "PPid:\t" + std::to_string(getpid());
  std::error_code ignored;
  for (const auto& process : std::filesystem::directory_iterator("/proc", ignored)) {
    const pid_t pid = std::atoi(process.path().filename().c_str());
    if (pid <= 0) continue;
    std::ifstream status(process.path() / "status");
    for (std::string line; std::getline(status, line);)
      if (line == parent_line) kill(pid, signal);
  }
}

// Orphans become children of this process, so repeated rounds reach every descendant. SIGQUIT comes first, because it
// lets PostgreSQL release its shared memory.
void EndDescendants(const sigset_t& signals) {
  using namespace std::chrono_literals;
  for (const int signal : {SIGQUIT, SIGKILL}) {
    for (const Deadline deadline = Deadline::In(5s); !deadline.Over();) {
      pid_t ended = 0;
      do {
        ended = waitpid(-1, nullptr, WNOHANG);
      } while (ended > 0);
      if (ended < 0) return;
      SignalChildren(signal);
      AwaitSignal(signals, deadline.AtMost(100ms));
    }
  }
}

// Returns the exit status of the worker, or an error if the worker could not report its result.
absl::StatusOr<int> AwaitWorker(pid_t worker, const sigset_t& signals, std::chrono::seconds timeout) {
  absl::Status failure =
      absl::DeadlineExceededError("the drill did not end within " + std::to_string(timeout.count()) + " s (--timeout)");
  for (const Deadline deadline = Deadline::In(timeout); !deadline.Over();) {
    const int signal = AwaitSignal(signals, deadline);
    if (signal > 0 && signal != SIGCHLD) {
      failure = absl::CancelledError(std::string("the drill was stopped: ") + strsignal(signal));
      break;
    }
    int status = 0;
    if (waitpid(worker, &status, WNOHANG) != worker) continue;
    if (WIFEXITED(status)) return WEXITSTATUS(status);
    return absl::AbortedError(std::string("the drill was stopped: ") + strsignal(WTERMSIG(status)));
  }
  kill(worker, SIGKILL);
  return failure;
}

absl::StatusOr<std::string> CreateScratchFolder() {
  const char* variable = std::getenv("TMPDIR");
  const std::string parent = variable != nullptr && *variable != '\0' ? variable : "/tmp";
  std::error_code error;
  std::string folder = std::filesystem::canonical(parent, error) / "restore-drill.XXXXXX";
  if (error || mkdtemp(folder.data()) == nullptr)
    return absl::UnavailableError("cannot create a folder in " + parent + ": " +
                                  (error ? error.message() : std::strerror(errno)));
  return folder;
}

}  // namespace

int Supervise(std::chrono::seconds timeout, const std::function<absl::Status(const std::string& folder)>& work,
              const std::function<void(const absl::Status& failure)>& report) {
  sigset_t signals;
  sigemptyset(&signals);
  for (const int signal : {SIGCHLD, SIGINT, SIGQUIT, SIGTERM}) sigaddset(&signals, signal);
  // A blocked signal is delivered even if it is ignored, which would defeat nohup.
  struct sigaction hangup {};
  sigaction(SIGHUP, nullptr, &hangup);
  if (hangup.sa_handler != SIG_IGN) sigaddset(&signals, SIGHUP);
  sigprocmask(SIG_BLOCK, &signals, nullptr);
  std::signal(SIGCHLD, SIG_DFL);
  prctl(PR_SET_CHILD_SUBREAPER, 1);

  const auto folder = CreateScratchFolder();
  if (!folder.ok()) {
    report(folder.status());
    return 1;
  }
  const pid_t worker = fork();
  if (worker == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    std::signal(SIGQUIT, SIG_DFL);  // A shell starts background jobs with this signal ignored.
    sigprocmask(SIG_UNBLOCK, &signals, nullptr);
    const absl::Status result = work(*folder);
    if (!result.ok()) report(result);
    _exit(result.ok() ? 0 : 1);
  }
  const absl::StatusOr<int> status = worker < 0 ? SystemError("fork", errno) : AwaitWorker(worker, signals, timeout);
  EndDescendants(signals);
  std::error_code error;
  std::filesystem::remove_all(*folder, error);
  if (error) PrintProgress("cannot remove " + *folder + ": " + error.message());
  if (!status.ok()) report(status.status());
  return status.value_or(1);
}

}  // namespace sentinelctl::restore
