#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "exporters/backup-status/file_state.h"
#include "exporters/backup-status/listing.h"

// The output of `pgbackrest --stanza=NAME --output=json info`. It reports "ok" even with a gap in the archive, so see
// wal_chain.h too. Times are Unix seconds.

struct PgbackrestBackup {
  std::string type{};  // full, diff, incr
  int repo = 1;
  double start = 0, stop = 0;
  double repo_bytes = 0;                // What this backup added to the repository.
  bool damaged = false;                 // It has pages with wrong checksums.
  std::string first_wal{}, last_wal{};  // The segments in which it begins and ends.
  std::string label{};
  std::vector<std::string> references{};  // The labels of the earlier backups that it needs.
  std::uint64_t system_id = 0;
  bool is_of_earlier_cluster = false;  // The stanza has been upgraded since.

  // The output says nothing about these two. See eyes/pgbackrest_eye.h.
  Finding data{};                              // The result of comparing its files with its manifest.
  std::optional<std::int64_t> stored_bytes{};  // The size of the files in its own folder.

  double database_bytes = 0;  // The size of the cluster, whatever the type of the backup. It is 0 if it is unknown.
  std::optional<Shrink> shrink{};  // The verdict sets it if the cluster has shrunk.

  // Whether it counts as a run that succeeded, even if its files could not be verified.
  bool IsPresumedGood() const { return !damaged && !IsBroken(data.state); }
  bool LacksFiles() const { return IsBroken(data.state) && data.state != FileState::kTooSmall; }
};

struct PgbackrestInfo {
  // An error in pgBackRest's own words if a repository of the stanza cannot be read or has no backup.
  absl::Status status;
  std::vector<PgbackrestBackup> backups;  // Ordered by their end.
  bool running = false;                   // A backup is in progress.
  // By the number of each repository, whether it could be read. One without backups could.
  std::map<int, bool> is_readable{};
  std::optional<double> written_at{};     // Set if this comes from an info_file.
  std::optional<Listing::Space> space{};  // Of the repository, if the configuration reveals its folder.

  // Whether `backups` has the backups of all repositories.
  bool IsComplete() const { return status.ok() || absl::IsNotFound(status); }
  // The newest backup in that repository, or null.
  const PgbackrestBackup* NewestIn(int repo) const;
  // Adds what is known about further repositories.
  void Merge(const PgbackrestInfo& other);
};

absl::StatusOr<PgbackrestInfo> ReadPgbackrestInfo(const std::string& json, const std::string& stanza);
