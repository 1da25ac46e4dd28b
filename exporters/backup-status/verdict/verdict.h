#pragma once
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "exporters/backup-status/config.h"
#include "exporters/backup-status/evidence.h"
#include "exporters/backup-status/verdict/file_tracker.h"
#include "exporters/backup-status/verdict/inventory.h"
#include "exporters/backup-status/verdict/snapshot.h"
#include "exporters/backup-status/verdict/sources.h"

// Evaluates one backup: whether it could be restored, how old the data would be, and whether every run was on time.
//
// It keeps the latest poll results (sources.h), what was found in the files (file_tracker.h), and the usual sizes
// (sizes.h). A snapshot is computed from them in these steps, each in time linear in the number of files:
//
//   inventory.h     lists all files with their states, follows renames (renames.cc) and compares sizes
//   copies.cc       finds each file in the other places
//   lasting_data.cc tells the dumps with data from those of roles, and of empty or transient databases
//   newest_run.cc   groups the files of the newest run
//   runs.cc         judges the last run and the schedule (schedule.h)
//   recovery.cc     computes what could be restored, also with the WAL archive (wal_chain.h)
//   restorable.cc   finds the periods and single points that a restore can reach (wal_reach.h)
//   locations.cc    computes what remains after the loss of a location, machine or site
//
// faults.h then finds the causes in the snapshot.
class Backup {
 public:
  using Evidence = BackupEvidence;
  explicit Backup(BackupOptions options);
  // Applies a reload, and keeps what is known.
  void Configure(BackupOptions options);
  const BackupOptions& options() const { return options_; }

  void Step(const BackupEvidence& evidence, const Now& now);
  BackupSnapshot Snapshot(const Now& now) const;
  BackupHistory History() const;
  // Returns the file of the primary place that should be read next. New files come first, the newest of them first.
  // From S3 it takes only those that matter (downloads.cc).
  std::optional<BackupFile> NextToRead(const Now& now);
  // As in the last WalArchive, which may be from before a restart.
  const std::set<std::uint64_t>& checked_wal_groups() const { return checked_wal_groups_; }

  std::string Save(const Now& now) const;
  absl::Status Restore(const std::string& saved, const Now& now);

  Pace pace() const { return Pace::kCalm; }
  // Grows when the listings may be out of date: a run has ended, WAL was deleted, or a deadline has passed.
  int looks_revision() const { return looks_revision_; }
  int targets_revision() const { return targets_revision_; }
  int saved_revision() const { return saved_revision_ + acceptance_.revision(); }

 private:
  void ObserveRun(const RunReport& run, const Now& end);
  void ObserveContents(const ContentsLook& look, const Now& end);
  void ObservePgbackrest(PgbackrestLook look, Instant begin, const Now& end);
  void MarkSmallBackups(PgbackrestInfo& info, const Now& now);
  double RetiredUntil(const Now& now) const;
  void RememberUsualSizes(const Now& now);
  void ObserveWal(const WalLook& look, const Now& end);
  void ReleaseHeldWal(Instant backups_listed_from);
  void WatchDeadlines(const Now& now);
  void RequestSaveIfDue(const Now& now);
  std::vector<const BackupFile*> FilesToRead(const Now& now) const;
  std::optional<BackupFile> NextToPreview(const Now& now);
  Inventory CurrentInventory(const Now& now) const;
  void RemoveNeedlessDownloads(std::vector<const BackupFile*>& files, const Now& now) const;
  // Runs the steps that concern single files, and fills in `places`.
  Inventory JudgeFiles(const Now& now, std::vector<PlaceSnapshot>& places) const;

  BackupOptions options_;
  Sources sources_;
  FileTracker files_;
  Acceptance acceptance_;
  double retired_until_ = 0;  // The latest acceptance. It outlasts the key for the databases that were missing by then.
  UsualSizes file_sizes_;
  UsualSizes cluster_sizes_;  // By the stanza of pgBackRest.
  // Points into the primary listing, with the next file last. It spares a search through all files after each read.
  std::vector<const BackupFile*> read_queue_;
  // A listing of the archive after an expire, with its end. It waits for a later listing of the backups.
  std::optional<std::pair<WalLook, Now>> held_wal_;
  std::set<std::uint64_t> checked_wal_groups_;
  std::optional<double> next_deadline_;  // Infinity if there is none. It is unset when it must be computed anew.
  std::optional<double> deadlines_checked_at_;
  std::optional<double> unchecked_since_;
  std::optional<double> watched_since_;
  Now last_step_{};
  std::size_t unsaved_files_ = 0;
  std::optional<Instant> saved_at_;
  int looks_revision_ = 0;
  int targets_revision_ = 0;
  int saved_revision_ = 0;
  // The state file has more than was restored from it, such as a job's output, and is replaced at the first poll.
  bool is_state_outdated_ = false;
};
