#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"

// The contents of a place. Times are Unix seconds.

// A summary of the files of a physical backup, which may be too many to remember.
struct Survey {
  absl::Status status{};    // Why they could not be listed.
  bool is_pending = false;  // Their turn has not come yet.
  std::int64_t files = 0;
  std::int64_t bytes = 0;
  double modified = 0;            // Of the newest.
  std::uint64_t fingerprint = 0;  // Changes with any name, size or version.

  bool is_complete() const { return status.ok() && !is_pending; }
  bool operator==(const Survey&) const = default;
};

struct BackupFile {
  std::string name;  // Relative to the folder or prefix.
  std::int64_t bytes = 0;
  double modified = 0;
  double start = 0;                   // From the name if it has a time, otherwise `modified`.
  std::string version{};              // Changes whenever the contents may have changed. For an object, its ETag.
  std::optional<double> utc_start{};  // The start if the name were in UTC, where that is possible and differs.
  int files = 1;                      // The number of files that it consists of. See eyes/several_files.h.
  bool is_dated_back = false;         // The date in its name is before the day on which it was written.
  // Set if the file stands for a physical backup, or for a folder that cannot be listed. The size and the version above
  // then cover all files of the backup.
  std::optional<Survey> data{};
  std::int64_t own_bytes = 0;  // With `data`: the size of this file alone.

  bool has_known_size() const { return !data || data->is_complete(); }
  // Barman rewrites its metadata every minute while it waits for WAL, so that time says nothing.
  double data_modified() const { return data && data->files > 0 ? data->modified : modified; }
  std::string_view own_version() const { return std::string_view(version).substr(0, version.find(' ')); }
  bool operator==(const BackupFile&) const = default;
};

struct Listing {
  static constexpr std::size_t kMaxFiles = 10'000;
  struct Space {
    double free_bytes = 0;
    double total_bytes = 0;
  };

  std::vector<BackupFile> files;  // The newest kMaxFiles files with a matching name, ordered by start.
  int omitted = 0;                // Older files with a matching name.
  double omitted_bytes = 0;
  std::optional<double> oldest_omitted_start;
  int others = 0;    // Files with other names.
  int links = 0;     // Symbolic links, which are not followed.
  int too_deep = 0;  // Folders that the pattern reaches, but that lie below FileNames::kMaxDepth.
  std::string hint;  // If there is no backup: what may be wrong with the configuration.
  std::optional<Space> space;
  absl::Status unlisted;  // The error of a subfolder that may hold further backups.

  void Add(BackupFile file);
  void Sort();  // Must be called after the last Add().
};

// Returns the label for the status of a source, which is one of kSourceStates.
std::string_view SourceState(const absl::Status& status);
extern const std::vector<std::string_view> kSourceStates;
