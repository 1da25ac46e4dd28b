#include "exporters/sentinelctl/restore/server.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <random>

#include "absl/strings/str_format.h"
#include "common/deadline.h"
#include "common/dumps/known_errors.h"
#include "common/system/errors.h"
#include "common/system/file.h"
#include "exporters/sentinelctl/restore/messages.h"

namespace sentinelctl::restore {
namespace {

constexpr const char* kDefaultSettings[] = {"fsync=off", "full_page_writes=off", "max_wal_size=4GB",
                                            "max_prepared_transactions=1000"};

// With these, the server does nothing of its own accord and keeps its files in the data folder. The relative socket
// folder also keeps a long TMPDIR from exceeding the length limit of a socket's path.
constexpr const char* kIsolatingSettings[] = {"listen_addresses=",
                                              "port=5432",
                                              "unix_socket_directories=.",
                                              "dynamic_shared_memory_type=mmap",
                                              "archive_mode=off",
                                              "hot_standby=off",
                                              "max_logical_replication_workers=0",
                                              "max_wal_senders=0",
                                              "autovacuum=off",
                                              "logging_collector=off",
                                              "log_destination=stderr",
                                              "log_min_error_statement=panic",
                                              "lc_messages=C"};

std::string RandomClusterName() {
  std::random_device random;
  return absl::StrFormat("restore-drill-%08x%08x", random(), random());
}

absl::Status AnswerWalRequest(int socket, const ScratchServer::WalSource& wal_source) {
  std::string name(128, '\0');
  const ssize_t length = recv(socket, name.data(), name.size(), 0);
  if (length <= 0) return absl::OkStatus();
  name.resize(length - 1);  // without the newline
  const auto found = wal_source ? wal_source(name) : false;
  if (!found.ok()) return found.status();
  const std::string_view answer = *found ? "yes\n" : "no\n";
  send(socket, answer.data(), answer.size(), MSG_NOSIGNAL);
  return absl::OkStatus();
}

}  // namespace

int MajorVersionOf(const std::string& programs) {
  const auto output = RunToEnd({.name = "initdb", .words = {programs + "/initdb", "--version"}});
  return std::atoi(TextBetween(output.value_or("") + "\n", ") ", "\n").value_or("").c_str());
}

absl::StatusOr<std::string> FindServerPrograms(const std::string& version) {
  std::map<double, std::string> installed;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator("/usr/lib/postgresql", ignored)) {
    const std::string name = entry.path().filename();
    if ((version.empty() || name == version) && std::filesystem::exists(entry.path() / "bin/initdb", ignored))
      installed[std::strtod(name.c_str(), nullptr)] = entry.path() / "bin";
  }
  if (const auto initdb = FindProgram("initdb"); initdb.ok()) {
    const std::string programs = std::filesystem::canonical(*initdb, ignored).parent_path();
    const int major = MajorVersionOf(programs);
    if (version.empty() || version == std::to_string(major)) installed.try_emplace(major, programs);
  }
  if (!installed.empty()) return installed.rbegin()->second;
  return absl::FailedPreconditionError("the server programs of PostgreSQL" + (version.empty() ? "" : " " + version) +
                                       " are not installed");
}

ScratchServer::~ScratchServer() {
  if (!postmaster_) return;
  wal_requests_.Close();
  postmaster_->Signal(SIGQUIT);
  postmaster_->Wait();
}

Command ScratchServer::PostgresCommand(const Launch& launch) const {
  std::vector<std::string> settings(std::begin(kDefaultSettings), std::end(kDefaultSettings));
  settings.insert(settings.end(), launch.settings.begin(), launch.settings.end());
  // A preloaded library must not start its background workers. Without one, the workers only build indexes.
  const bool preloads = std::any_of(settings.begin(), settings.end(), [](const std::string& setting) {
    return strcasestr(setting.c_str(), "preload") != nullptr;
  });
  if (preloads) settings.push_back("max_worker_processes=0");
  // From version 17 on, an event trigger can run at each login.
  if (std::atoi(ReadFile(workspace_.data + "/PG_VERSION", 16).value_or("").c_str()) >= 17)
    settings.push_back("event_triggers=off");
  settings.insert(settings.end(), std::begin(kIsolatingSettings), std::end(kIsolatingSettings));
  settings.push_back("data_directory=" + workspace_.data);
  settings.push_back("cluster_name=" + address_.cluster_name);

  std::vector<std::string> words = {launch.programs + "/postgres", "-D", workspace_.data};
  for (const std::string& setting : settings) words.insert(words.end(), {"-c", setting});
  Command command = workspace_.sandbox.Confined(words, {.readable = {workspace_.input, workspace_.locales},
                                                        .writable = {workspace_.data, workspace_.tablespaces},
                                                        .mounts = launch.mounts,
                                                        .may_start_programs = launch.wal_source != nullptr});
  // This variable hides the host's archive of locales, so it is set only once one is missing.
  if (access(workspace_.locales.c_str(), F_OK) == 0) command.environment.push_back("LOCPATH=" + workspace_.locales);
  return command;
}

void ScratchServer::Stop() {
  if (!postmaster_) return;
  postmaster_->Signal(SIGINT);
  postmaster_->Wait();
  postmaster_.reset();
}

absl::Status ScratchServer::Start(const Launch& launch) {
  Stop();
  data_folder_ = Descriptor(open(workspace_.data.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!data_folder_.open()) return FileError("open", workspace_.data);
  address_ = {"/proc/self/fd/" + std::to_string(data_folder_.fd()), RandomClusterName(), launch.superuser};

  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return SystemError("socketpair", errno);
  wal_requests_ = Descriptor(ends[0]);
  const Descriptor server_end(ends[1]);
  auto started = Child::Start(PostgresCommand(launch), {.extra = server_end.fd()});
  if (!started.ok()) return started.status();
  postmaster_.emplace(*std::move(started));
  return AwaitReady(launch.wal_source);
}

absl::Status ScratchServer::AwaitReady(const WalSource& wal_source) {
  while (postmaster_->Running()) {
    // pg_ctl reads the state from this file, too.
    const auto pid_file = ReadFile(workspace_.data + "/postmaster.pid", 1 << 16);
    if (pid_file.ok() && pid_file->find("\nready") != std::string::npos) return absl::OkStatus();
    if (Deadline::In(std::chrono::milliseconds(20)).Wait(wal_requests_.fd(), POLLIN) == 0) continue;
    if (absl::Status answered = AnswerWalRequest(wal_requests_.fd(), wal_source); !answered.ok()) return answered;
  }
  // The server has run no statement yet, so its log has no rows.
  const std::string log = Log();
  const std::string reason = TextBetween(log, "FATAL:  ", "\n")
                                 .value_or(TextBetween(log, "PANIC:  ", "\n").value_or(postmaster_->ErrorLine()));
  return WithErrorOutput(absl::UnavailableError("the scratch server does not start" + KnownErrorIn(reason)), "postgres",
                         reason);
}

}  // namespace sentinelctl::restore
