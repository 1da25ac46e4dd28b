#pragma once
#include <map>
#include <string>

#include "exporters/backup-status/config.h"
#include "exporters/backup-status/report.h"
#include "exporters/backup-status/verdict/known_files.h"

// Follows each file of the primary place from "being written" through "unchecked" to a finding, and decides when a
// read that gave no finding is repeated. In all methods, `run` is the latest report of a run, or null.
class FileTracker {
 public:
  void Configure(const FilesOptions& options);

  // Records the result of a read. Returns whether known() has changed.
  bool Observe(const BackupFile& file, const Finding& finding, const Now& now);
  void ForgetOldAttempts(const Now& now);

  // The state of a file that is not in known().
  FileState StateOfUnknown(const BackupFile& file, const RunReport* run, const Now& now) const;
  // Whether a file that is not in known() should be read now.
  bool IsDue(const BackupFile& file, const RunReport* run, const Now& now) const;
  // The last read of this version of the file, if it failed or found the file unfinished.
  const Finding* FailedAttempt(const BackupFile& file) const;

  // Lost data must be reported sooner than a file settles. A preview is an early read, which counts if the file's own
  // format shows that it is complete. The regular read replaces it, because a checksum file may still follow.
  bool MayPreview(const BackupFile& file, const RunReport* run, const Now& now) const;
  void BeginPreview(const BackupFile& file, const Now& now);
  const Finding* Preview(const BackupFile& file, const RunReport* run) const;

  const KnownFiles& known() const { return known_; }
  KnownFiles& known() { return known_; }

 private:
  struct Attempt {
    std::string version;
    Finding finding;
    Instant at;
    int wasted_downloads = 0;
  };
  bool IsSettled(const BackupFile& file, const Now& now) const;

  Duration settle_{};
  KnownFiles known_;
  std::map<std::string, Attempt> attempts_;  // By file name.
  std::map<std::string, Attempt> previews_;  // The same. kUnchecked during the read; then `at` ends the pause.
};
