#pragma once
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "exporters/sentinelctl/restore/session.h"
#include "exporters/sentinelctl/restore/workspace.h"

namespace sentinelctl::restore {

// Returns the folder with PostgreSQL's server programs of a major version, or of the newest one if `version` is empty.
absl::StatusOr<std::string> FindServerPrograms(const std::string& version);
// Returns the major version of the programs in that folder, or 0.
int MajorVersionOf(const std::string& programs);

// The scratch server. It runs in the sandbox, on the data folder of the workspace.
class ScratchServer {
 public:
  // Puts the named WAL file into the workspace's input folder. Returns false if the archive does not have the file.
  using WalSource = std::function<absl::StatusOr<bool>(const std::string& name)>;

  struct Launch {
    std::string programs;
    std::string superuser;
    std::vector<std::string> settings;  // NAME=VALUE; they cannot override those that isolate the server
    std::map<std::string, std::string> mounts{};
    WalSource wal_source{};
  };

  // The restore_command that requests files from the WalSource. The server itself has no access to the repository.
  static constexpr char kRestoreCommand[] =
      "echo %f >&3 && read -r found <&3 || exit 126; test $found = yes || exit 1; cp ../input/%f %p || exit 126";

  explicit ScratchServer(const Workspace& workspace) : workspace_(workspace) {}
  ~ScratchServer();

  // Starts or restarts the server, and waits until it has finished recovery.
  absl::Status Start(const Launch& launch);
  // Shuts the server down cleanly.
  void Stop();
  absl::StatusOr<Session> Connect(const std::string& database) const { return Session::Open(address_, database); }
  // Runs one statement in a session of its own. See Session::QueryValue().
  absl::StatusOr<std::optional<std::string>> QueryValue(const std::string& database,
                                                        const std::string& statement) const {
    auto session = Connect(database);
    return session.ok() ? session->QueryValue(statement) : session.status();
  }

  // The end of the log since the last start.
  std::string Log() const { return postmaster_ ? postmaster_->Log() : ""; }

 private:
  Command PostgresCommand(const Launch& launch) const;
  absl::Status AwaitReady(const WalSource& wal_source);

  const Workspace& workspace_;
  Descriptor data_folder_;
  Descriptor wal_requests_;
  ServerAddress address_;
  std::optional<Child> postmaster_;
};

}  // namespace sentinelctl::restore
