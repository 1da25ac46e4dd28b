#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "common/verdict/restore_range.h"
#include "common/verdict/tri.h"
#include "exporters/backup-status/config.h"
#include "exporters/backup-status/file_state.h"
#include "exporters/backup-status/listing.h"
#include "exporters/backup-status/pgbackrest.h"
#include "exporters/backup-status/report.h"
#include "exporters/backup-status/verdict/wal_faults.h"
#include "exporters/backup-status/wal_chain.h"

// The conclusions about one backup at one moment, as plain data. page/ renders them as metrics and sentences. Times are
// Unix seconds. An empty optional or a null pointer means unknown, and that includes results that have expired.

// The outcome of the last poll of a source.
struct SourceHealth {
  absl::Status status;
  std::optional<double> hung_since{};  // Set if no poll has returned in time. The status then has no message.
};

struct FileRecord {
  BackupFile file;  // Its name is empty for a run that is known only from its report.
  FileState state = FileState::kUnchecked;
  std::string note{};
  FindingKind kind = FindingKind::kOther;
  std::optional<Shrink> shrink{};
  std::string damage{};    // Set if the dump is intact, but this file beside it or a member of this archive is not.
  std::string database{};  // As the key `transient` names it. For pgBackRest, it is the stanza.
};

// A database that used to be part of every run.
struct MissingDatabase {
  FileRecord last;            // Its last backup.
  double since = 0;           // When the next one became overdue.
  std::string newest_left{};  // The name of its newest backup that still exists, or "".
};

struct LastRun {
  enum Outcome {
    kSucceeded,
    kUnverified,       // `file` is unreadable or opaque.
    kBrokenFile,       // `file` is broken.
    kDamagedPages,     // pgBackRest found page checksum errors.
    kReportedFailure,  // See BackupSnapshot::finished_report.
  };
  Outcome outcome = kSucceeded;
  double end = 0;
  FileRecord file{};
  bool has_failed_job = false;  // BackupSnapshot::finished_report is the failure of this run, whatever its outcome is.
  bool failed() const { return outcome >= kBrokenFile; }
};

struct NeededWal {
  std::string backup;
  std::string first;
  std::string last;
};

struct OldData {
  enum Judgement { kAcceptable, kUndecided, kTooOld };
  std::string file;
  double data_at = 0;
  bool is_of_standby = false;
  Judgement judgement = kTooOld;
};

// The backups of the primary place, counted by their state in a place that holds copies.
struct CopyCounts {
  int present = 0;
  int not_compared = 0;  // Of those present: the size is right, but the contents cannot be compared.
  int missing = 0;
  int late = 0;  // Of those missing: for longer than max_lag.
  int different = 0;
};

struct PlaceSnapshot {
  std::optional<SourceHealth> health{};
  std::optional<double> listed_at{};
  std::shared_ptr<const Listing> listing{};
  std::optional<CopyCounts> copies{};
};

// What could be restored from some or all of the places.
struct Recovery {
  Tri has_valid_backup{};
  std::optional<double> point{};  // Unknown unless every database of the last run has a valid backup.
};

// The times to which the data can be restored from any place.
struct Restorable {
  std::vector<RestorePeriod> periods;
  std::vector<RestorePoint> points;
  std::map<double, std::string> missing_from;       // By the start of a hole: see WalReach::missing.
  bool has_inexact_end = false;                     // See WalReach::is_exact.
  std::optional<std::uint32_t> abandoned_timeline;  // It has later WAL, which the periods leave aside.
  std::vector<double> only_copies;                  // The times of the backups that have left the primary place.
  std::size_t databases = 0;                        // Those that a restore needs.
  std::optional<double> all_databases_from;         // Each of them has a valid backup that is at least so old.
};

// What would remain if a place, an S3 server or a site failed.
struct LossScenario {
  std::string_view by;  // part, machine or site
  std::string name;
  std::string machine;  // Of a place, if it is known.
  Recovery remaining;
  std::optional<double> listed_at;  // The oldest listing of the remaining places.
  std::string site{};               // Of a place or machine, if it is known.
  Tri loses_wal{};                  // Whether the WAL archive is there.
};

struct BackupSnapshot {
  BackupOptions options;

  std::optional<LastRun> last_run;
  std::optional<double> last_file_at;     // The newest complete file, even if it has been deleted.
  std::optional<FileRecord> last_valid;   // Of the newest run that succeeded, even if it has been deleted.
  std::optional<double> last_success_at;  // Also covers pgBackRest.
  std::optional<bool> running;            // According to the run's own report.
  std::optional<RunReport> finished_report;
  std::optional<Punctuality> punctuality;
  std::vector<std::string> not_renewed;  // Old files with fixed names, which may or may not belong to every run.
  std::vector<std::string> retired_but_current;  // Files that match files.retired, although they are up to date.
  std::optional<OldData> old_data;               // Set if the newest file is, or may be, a fresh copy of old data.
  std::vector<FileRecord> shrunk;                // The backups of the newest run that have shrunk or collapsed.
  std::vector<FileRecord> too_small;             // Its files that have collapsed, or are below files.min_size.
  std::vector<MissingDatabase> missing;          // Without those that are retired, accepted or transient.
  // The databases of the last run with lasting data, if only other files have come since, or are left.
  std::vector<MissingDatabase> abandoned;
  std::vector<FileRecord> without_data;  // The files of the newest run, if no file is known to have had data.
  std::optional<FileRecord> damaged;     // A file of the newest run that has FileRecord::damage.
  bool is_acceptance_ahead = false;      // accept_sizes_until lies in the future.
  int unsaved_files = 0;                 // Listed files that do not fit into the state file.

  std::optional<FileState> newest_state;  // Of the newest file, or of a worse file of the same run.
  std::optional<FileRecord> unreadable;   // That file, if its state is kUnreadable.
  std::optional<double> unchecked_since;  // Since when that state has been pending without a break.
  std::optional<double> newest_bytes;
  std::optional<double> oldest_valid_at;
  std::optional<double> retained_seconds;
  std::optional<double> next_run_bytes;
  std::optional<Listing::Space> repository_space;  // Of pgBackRest, if `next_run_bytes` is its next backup.
  double download_bytes_per_run = 0;

  Recovery recovery;
  std::optional<NeededWal> lacked_wal;  // Set if the newest backup is intact, but the archive lacks its WAL.
  bool has_earlier_cluster = false;     // The newest intact backup is of another cluster than the present one.
  std::optional<double> offsite_recovery_point;
  std::optional<double> wal_recovery_point;  // From a base backup and the archive. No dump moves it.
  Restorable restorable;
  std::vector<LossScenario> scenarios;

  std::vector<PlaceSnapshot> places;  // In the order of options.places.
  std::optional<SourceHealth> report_health;
  std::optional<SourceHealth> pgbackrest_health;
  std::shared_ptr<const PgbackrestInfo> pgbackrest;
  std::map<std::string, CopyCounts> repositories;  // The newest backup of each, if pgBackRest has several.
  std::optional<SourceHealth> wal_health;
  std::optional<SourceHealth> wal_server_health;
  std::optional<WalChain> wal;
  std::optional<WalGap> wal_gap;          // That of `wal`, or an earlier one whose end has not been seen.
  double wal_max_age = 0;                 // In seconds: wal.max_age, or wal.grace while a completed segment is overdue.
  std::optional<double> archive_timeout;  // As in WalArchive.
  bool is_wal_only_listed = false;        // Likewise.
};

// The past of one backup, for the list of events and the availability history.
struct BackupHistory {
  std::string name;
  std::optional<double> since;    // The first file or the first poll, whichever is earlier.
  std::vector<FileRecord> files;  // Newest first: all of the last day, and at least kMinFiles if there are as many.
  std::optional<RunReport> finished_report;
  std::optional<double> listed_at = {};  // The primary place or, without one, pgBackRest.

  static constexpr std::size_t kMinFiles = 20;
  static constexpr double kDaySeconds = 86'400;
};
