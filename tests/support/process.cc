#include "tests/support/process.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <set>
#include <sstream>

#include "tests/support/files.h"
#include "tests/support/wait.h"

namespace {

// What was written to a file that has no name.
std::string ReadAll(const Descriptor& file) {
  return ReadText("/proc/self/fd/" + std::to_string(file.fd()));
}

pid_t Spawn(const std::vector<std::string>& command, int out, int err,
            const Environment& environment) {
  std::vector<char*> argv;
  for (auto& word : command) argv.push_back(const_cast<char*>(word.c_str()));
  argv.push_back(nullptr);
  // Made before the fork: a lock that another thread holds then is never released in the child.
  std::map<std::string, std::string> variables;  // by name: the whole text
  for (char** variable = environ; *variable != nullptr; ++variable)
    variables[std::string(*variable, strcspn(*variable, "="))] = *variable;
  for (auto& [key, value] : environment) variables[key] = key + "=" + value;
  std::vector<char*> envp;
  for (auto& [name, text] : variables) envp.push_back(text.data());
  envp.push_back(nullptr);
  int copy[2];  // is open until the child is no copy of this process, with its sockets, any more
  if (pipe2(copy, O_CLOEXEC) != 0) return -1;
  Descriptor begin(copy[0]), end(copy[1]);
  pid_t pid = fork();
  if (pid != 0) {
    end.Close();
    Deadline::In(std::chrono::minutes(1)).Wait(begin.fd(), POLLIN);
    return pid;
  }
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  dup2(out, STDOUT_FILENO);
  dup2(err, STDERR_FILENO);
  execvpe(argv[0], argv.data(), envp.data());
  dprintf(STDERR_FILENO, "cannot start %s: %m\n", argv[0]);
  _exit(127);
}

// Whether the process ended by the deadline.
bool AwaitEnd(pid_t pid, const Deadline& deadline) {
  int fd = static_cast<int>(syscall(SYS_pidfd_open, pid, 0));
  if (fd < 0) return true;
  bool ended = deadline.Wait(fd, POLLIN) != 0;
  close(fd);
  return ended;
}

int Reap(pid_t pid) {
  int status = 0;
  waitpid(pid, &status, 0);
  return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

int Entries(const std::string& directory) {
  std::error_code error;
  int n = 0;
  for (auto& entry : std::filesystem::directory_iterator(directory, error))
    n += !entry.path().empty();
  return n;
}

// The inodes of the sockets that the process holds.
std::set<std::string> Sockets(pid_t pid) {
  std::set<std::string> inodes;
  std::error_code error;
  for (auto& entry :
       std::filesystem::directory_iterator("/proc/" + std::to_string(pid) + "/fd", error)) {
    std::string target = std::filesystem::read_symlink(entry.path(), error);
    if (target.starts_with("socket:[")) inodes.insert(target.substr(8, target.size() - 9));
  }
  return inodes;
}

// Calls f(local port, remote port, state) for each TCP socket of the process, see proc(5).
void EachTcpSocket(pid_t pid, const std::function<void(int, int, const std::string&)>& f) {
  auto inodes = Sockets(pid);
  for (const char* family : {"tcp", "tcp6"}) {
    std::ifstream table("/proc/" + std::to_string(pid) + "/net/" + family);
    std::string line, number, local, remote, state, skip, inode;
    std::getline(table, line);
    while (std::getline(table, line)) {
      std::istringstream fields(line);
      fields >> number >> local >> remote >> state >> skip >> skip >> skip >> skip >> skip >> inode;
      auto port = [](const std::string& address) {
        return std::stoi(address.substr(address.find(':') + 1), nullptr, 16);
      };
      // The kernel may list a socket several times while other processes open and close theirs.
      if (inodes.erase(inode)) f(port(local), port(remote), state);
    }
  }
}

// A file without a name, to whose end threads write: without O_APPEND they overwrite each other's lines.
Descriptor Paper(const char* name) {
  Descriptor file(memfd_create(name, MFD_CLOEXEC));
  fcntl(file.fd(), F_SETFL, O_APPEND);
  return file;
}

}  // namespace

Process::Process(const std::vector<std::string>& command, const Environment& environment)
    : out_(Paper("out")),
      err_(Paper("err")),
      pid_(Spawn(command, out_.fd(), err_.fd(), environment)) {}

Process::~Process() {
  Signal(SIGKILL);
  if (running()) Reap(pid_);
}

void Process::Signal(int signal) const {
  if (running()) kill(pid_, signal);
}

int Process::Await(const Deadline& deadline) {
  if (running() && AwaitEnd(pid_, deadline)) code_ = Reap(pid_);
  return code_.value_or(-1);
}

std::string Process::Out() const { return ReadAll(out_); }
std::string Process::Err() const { return ReadAll(err_); }

bool Process::Says(const std::string& text) const {
  return Eventually([&] { return Err().find(text) != std::string::npos; });
}

Finished RunCommand(const std::vector<std::string>& command, const Deadline& deadline,
                    const Environment& environment) {
  Process process(command, environment);
  int code = process.Await(deadline);
  return {code, process.Output()};
}

std::vector<std::string> WithResolver(const std::string& sources, const std::string& server,
                                      const std::string& directory) {
  std::string script = "echo 'hosts: " + sources + "' >" + directory + "/nsswitch.conf && " +
                       "echo 'nameserver " + server + "' >" + directory + "/resolv.conf && " +
                       "mount --bind " + directory + "/resolv.conf /etc/resolv.conf && " +
                       "mount --bind " + directory + "/nsswitch.conf /etc/nsswitch.conf && " +
                       "exec \"$@\"";
  std::vector<std::string> command = {"unshare", "--mount"};
  if (geteuid() != 0) command.push_back("--map-root-user");
  command.insert(command.end(), {"sh", "-c", script, "sh"});
  return command;
}

std::vector<std::string> SilentNameServer(const std::string& address) {
  return {"python3", "-c",
          "import socket; s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)\n"
          "s.bind(('" + address + "', 53)); print('bound', flush=True)\n"
          "while True: print(len(s.recv(512)), flush=True)"};
}

int Threads(pid_t pid) { return Entries("/proc/" + std::to_string(pid) + "/task"); }
int Descriptors(pid_t pid) { return Entries("/proc/" + std::to_string(pid) + "/fd"); }

int ResidentKib(pid_t pid) {
  std::istringstream pages(ReadText("/proc/" + std::to_string(pid) + "/statm"));
  long all = 0, resident = 0;
  pages >> all >> resident;
  return static_cast<int>(resident * (sysconf(_SC_PAGESIZE) / 1024));
}

int Connections(pid_t pid, int port) {
  int n = 0;
  EachTcpSocket(pid, [&](int, int remote, const std::string&) { n += remote == port; });
  return n;
}

int ListeningPort(pid_t pid) {
  int port = 0;
  EachTcpSocket(pid, [&](int local, int, const std::string& state) {
    if (state == "0A") port = local;
  });
  return port;
}
