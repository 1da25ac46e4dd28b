#include "exporters/sentinelctl/restore/child.h"

#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <utility>

#include "common/dumps/known_errors.h"
#include "common/system/errors.h"
#include "common/text/strings.h"
#include "exporters/sentinelctl/restore/messages.h"

namespace sentinelctl::restore {
namespace {

constexpr off_t kMaxLogBytes = 1 << 20;

// Makes `sources` the descriptors 0, 1, ... and closes all others. -1 stands for /dev/null.
bool ArrangeDescriptors(std::vector<int> sources) {
  const int count = static_cast<int>(sources.size());
  // A source may have the number of another target, so all of them first move out of the way.
  for (int& source : sources) source = fcntl(source < 0 ? open("/dev/null", O_RDWR) : source, F_DUPFD, count);
  for (int target = 0; target < count; ++target)
    if (dup2(sources[target], target) < 0) return false;
  std::vector<int> inherited;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fd", error))
    inherited.push_back(std::atoi(entry.path().filename().c_str()));
  for (const int fd : inherited)
    if (fd >= count) close(fd);
  return !error;
}

[[noreturn]] void ExitChild(const std::string& step) {
  dprintf(STDERR_FILENO, "cannot %s: %m\n", step.c_str());
  _exit(127);
}

[[noreturn]] void Execute(const Command& command, const Streams& streams, int log) {
  setsid();
  std::signal(SIGPIPE, SIG_DFL);
  const rlimit no_core_dumps{0, 0};  // They would leave restored data outside the scratch folder.
  setrlimit(RLIMIT_CORE, &no_core_dumps);
  if (!ArrangeDescriptors({streams.input, streams.output < 0 ? log : streams.output, log, streams.extra}))
    ExitChild("pass descriptors");
  if (command.account && !SwitchTo(*command.account)) ExitChild("become the user " + command.account->name);
  prctl(PR_SET_PDEATHSIG, SIGQUIT);  // A change of user resets this.
  if (!command.directory.empty() && chdir(command.directory.c_str()) != 0) ExitChild("enter " + command.directory);
  if (command.confine && !command.confine()) ExitChild("confine the program");
  // The seccomp filter can forbid execve, which shells and popen use, because this call is a different one.
  syscall(SYS_execveat, AT_FDCWD, command.words[0].c_str(), ArgumentPointers(command.words).data(),
          ArgumentPointers(command.environment).data(), 0);
  ExitChild("start " + command.words[0]);
}

}  // namespace

std::optional<Account> FindAccount(const std::string& name) {
  const passwd* entry = getpwnam(name.c_str());
  if (entry == nullptr) return std::nullopt;
  return Account{name, entry->pw_dir, entry->pw_uid, entry->pw_gid};
}

bool SwitchTo(const Account& account) {
  return initgroups(account.name.c_str(), account.gid) == 0 && setgid(account.gid) == 0 && setuid(account.uid) == 0;
}

absl::StatusOr<std::string> FindProgram(const std::string& name) {
  const char* path = std::getenv("PATH");
  for (const std::string_view folder : Split(path != nullptr ? path : "/usr/local/bin:/usr/bin:/bin", ':')) {
    const std::string program = std::string(folder) + "/" + name;
    if (folder.starts_with('/') && access(program.c_str(), X_OK) == 0) return program;
  }
  return absl::FailedPreconditionError(name + " is not installed");
}

absl::StatusOr<Child> Child::Start(const Command& command, const Streams& streams) {
  Descriptor log(memfd_create("log", MFD_CLOEXEC));
  if (!log.open() || fcntl(log.fd(), F_SETFL, O_APPEND) != 0) return SystemError("starting " + command.name, errno);
  const pid_t pid = fork();
  if (pid < 0) return SystemError("starting " + command.name, errno);
  if (pid == 0) Execute(command, streams, log.fd());
  return Child(command, pid, std::move(log));
}

Child::Child(Child&& other) noexcept
    : name_(std::move(other.name_)),
      shows_errors_(other.shows_errors_),
      pid_(other.pid_),
      log_(std::move(other.log_)),
      exit_status_(std::exchange(other.exit_status_, 0)) {}

Child::~Child() {
  Signal(SIGKILL);
  Wait();
}

void Child::Signal(int signal) const {
  if (exit_status_) return;
  // The group does not exist until the child has called setsid.
  if (kill(-pid_, signal) != 0) kill(pid_, signal);
}

void Child::Reap(int flags) {
  if (exit_status_) return;
  int status = 0;
  const pid_t ended = TEMP_FAILURE_RETRY(waitpid(pid_, &status, flags));
  if (ended < 0) exit_status_ = 127;
  if (ended > 0) exit_status_ = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

bool Child::Running() {
  Reap(WNOHANG);
  return !exit_status_;
}

int Child::Wait() {
  Reap(0);
  return exit_status_.value_or(127);
}

absl::Status Child::Finish() {
  if (Wait() == 0) return absl::OkStatus();
  const std::string message = name_ + ": exit status " + std::to_string(Wait()) + KnownErrorIn(Log());
  return WithErrorOutput(absl::UnknownError(message), name_, shows_errors_ ? ErrorLine() : "");
}

std::string Child::ErrorLine() const {
  const std::string log = Log();
  for (const char* mark : {"ERROR: ", "error: "})
    if (auto line = TextBetween(log, mark, "\n")) return *line;
  const std::vector<std::string_view> lines = SplitWords(log, "\n");
  return lines.empty() ? "" : std::string(lines.back());
}

std::string Child::Log() const {
  const off_t size = std::max<off_t>(lseek(log_.fd(), 0, SEEK_END), 0);
  const off_t length = std::min(size, kMaxLogBytes);
  std::string text(length, '\0');
  text.resize(std::max<ssize_t>(pread(log_.fd(), text.data(), text.size(), size - length), 0));
  return text;
}

Command InUtc(Command command) {
  std::erase_if(command.environment, [](const std::string& variable) { return variable.starts_with("TZ="); });
  command.environment.push_back("TZ=UTC0");
  return command;
}

absl::StatusOr<std::string> RunToEnd(const Command& command) {
  auto child = Child::Start(command);
  if (!child.ok()) return child.status();
  if (absl::Status finished = child->Finish(); !finished.ok()) return finished;
  return child->Log();
}

}  // namespace sentinelctl::restore
