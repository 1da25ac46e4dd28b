#pragma once
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "exporters/backup-status/listing.h"
#include "exporters/backup-status/schedule.h"
#include "exporters/backup-status/verdict/inventory.h"
#include "exporters/backup-status/verdict/sources.h"

// The steps from the polls to a snapshot. verdict.h gives their order.

// Files that are closer together are taken to be of one run.
inline constexpr double kSameRunSeconds = 1800;

// Whether the times in the names are in UTC instead of the schedule's zone, as with `date -u` and in most containers.
// If so, the true starts are BackupFile::utc_start. `files` must be ordered by start.
bool AreNamedInUtc(const std::vector<BackupFile>& files, const Schedule& schedule);

// A new name is a new database. In these cases it is not, and the files get the same series, database and size group:
//
// - The names differ only in a version such as 2.7.4, and the old one was not written alongside the new one.
// - The name has changed with each of three runs, as with a UUID, and the new one has all its constant words.
// - The database is the same, and one format ends before the other begins.
// - The job has renamed its last dump to another fixed name.
void FollowRenames(std::vector<Item>& items, const Schedule& schedule);

// Gives all files of a database the same Item::name, which `inventory` owns, and sets Item::is_transient.
void NameDatabases(Inventory& inventory, const BackupOptions& options);

// Compares the listing of the place with this index with the originals, including those that were deleted from the
// primary place, and adds the place to Item::places of each file that it holds. The counts cover the files that the
// primary place still has and that are within the copy's retention.
CopyCounts MatchCopies(std::vector<Item>& items, std::size_t place, const PlaceOptions& options, const Listing& copies,
                       double now);

// Counts the newest backup of each of pgBackRest's repositories as a copy: late if there is none within `max_lag` of
// the stanza's newest, and different if it is broken. The result is empty for a single repository.
std::map<std::string, CopyCounts> CompareRepositories(const PgbackrestInfo& info, Duration max_lag);

// Returns the files that must be read once more, newest first, because the ETag that their copy in S3 should have is
// unknown. They were read before that place, or its part size, was configured.
std::vector<const BackupFile*> FilesWithoutEtag(const Listing& originals, const KnownFiles& known,
                                                const Listing& copies, std::int64_t part_bytes);

// When the database of this file is overdue, unless a later file arrives.
double OverdueAt(const BackupFile& last, const Schedule& schedule);

// Sets Item::has_lasting_data, which decides whether a file keeps the backup current and restorable.
//
// - Beside a database with data, it is no for the roles, other files, and databases that are empty, transient or
// retired.
// - If there is no such database, these files are the backup, and it is yes.
// - It is unknown if no known file has had data, and the user has not said that this is intended. The exporter may have
//   lost its state.
//
// The databases that were overdue by `retired_until` are retired.
void MarkLastingData(std::vector<Item>& items, const BackupOptions& options, double retired_until);

// The start of the previous run: that of the previous file in the series of `newest`, but at most one interval ago.
double PreviousStart(const std::vector<Item>& items, const Item& newest, const Schedule& schedule);

// The files of the newest run that has been checked. A run may write one file for each database, and is good only if
// all of them are.
class NewestRun {
 public:
  // Until the primary place has been listed, pass false for `is_listed`, and the remembered files count instead.
  NewestRun(const std::vector<Item>& items, const BackupOptions& options, bool is_listed, double now);

  // Returns nothing if the primary place holds no file that has been checked.
  std::optional<LastRun> Result() const;
  // The last valid file of the newest run that did not fail, or null. Files from `failing_since` on do not count.
  const Item* LastSuccess(const Schedule& schedule, double failing_since) const;
  // The time to which the data could be restored from these places: the oldest of each database's newest backup.
  std::optional<double> RecoveryPoint(PlaceSet from, bool has_archive = true) const;
  // The space that the next run may need: for each file, a tenth more than the largest of its last three.
  std::optional<double> NextRunBytes() const;
  // Whether the file, which may be unchecked, began after the previous run and not after this run's newest checked one.
  bool Includes(const Item& item) const;
  // The last file of each series.
  const std::vector<const Item*>& files() const { return files_; }
  // Those that fail the run because of their size.
  std::vector<FileRecord> TooSmallFiles() const;
  // For each database that a restore needs, its backups.
  const std::vector<std::vector<const Item*>>& required() const { return required_; }
  const std::vector<MissingDatabase>& missing() const { return missing_; }
  // See BackupSnapshot::abandoned.
  const std::vector<MissingDatabase>& abandoned() const { return abandoned_; }
  const std::vector<std::string>& not_renewed() const { return not_renewed_; }
  const std::vector<std::string>& retired_but_current() const { return retired_but_current_; }

 private:
  void FindMissingDatabases(const BackupOptions& options, double now);
  void FindLastRunWithData(const Schedule& schedule);
  void FindRequiredBackups();
  MissingDatabase Missing(const Item& last, const Schedule& schedule) const;
  const Item* BrokenFile() const;
  bool IsRegular(const Item& item) const;

  const std::vector<Item>& items_;
  const bool is_listed_;
  std::vector<const Item*> checked_;  // Of the primary place or, if that has none, of the copies.
  bool only_copies_ = false;
  double previous_start_ = 0;       // Files that began after this belong to the run.
  std::vector<const Item*> files_;  // The run's last file of each series.
  std::unordered_map<std::string_view, int> series_sizes_;
  std::unordered_set<std::string_view> stopped_;  // The databases that runs no longer include.
  std::vector<MissingDatabase> missing_;     // Those that every run had, unless they are in files.retired or transient.
  const Item* hanging_ = nullptr;            // A file that began in time, and is overdue without being complete.
  std::vector<const Item*> last_with_data_;  // Of each database in the last run that had lasting data.
  std::vector<MissingDatabase> abandoned_;
  std::vector<std::string> not_renewed_;
  std::vector<std::string> retired_but_current_;
  std::vector<std::vector<const Item*>> required_;
};

// Whether checking this file of the primary place means downloading all its data.
bool NeedsDownload(const BackupFile& file, const BackupOptions& options);
// Sets Item::is_not_downloaded.
void MarkFilesNotDownloaded(std::vector<Item>& items, const BackupOptions& options);
// Returns the files whose contents can change the verdict now. Their findings may make earlier files matter.
std::unordered_set<const BackupFile*> FilesWorthDownloading(const std::vector<Item>& items, const NewestRun& run);
// Estimates from the newest files how much is downloaded for each run.
double DownloadBytesPerRun(const std::vector<Item>& items, const BackupOptions& options);

FileRecord RecordOf(const PgbackrestBackup& backup);

// Fills in the result of the last run, the state of the newest file and the punctuality, from files, pgBackRest and the
// run's own report. No run counts as missed before `watched_since`.
void EvaluateRuns(const std::vector<Item>& items, const NewestRun& run, const Sources& sources,
                  std::optional<double> watched_since, const Now& now, BackupSnapshot& snapshot);

// Whether the backups in pgBackRest's info_file have lost their WAL to a later backup, which the file does not list.
bool IsInfoFileSuperseded(const BackupOptions& options, const Sources& sources);

// Marks the intact base backups that still would not restore the present cluster: they lack their WAL, or are of an
// earlier cluster. It also removes the places in which an incremental backup lacks its parent.
void MarkUnusableBackups(std::vector<Item>& items, const BackupOptions& options, const Sources& sources,
                         const Now& now);

// The answer is unknown as long as one of the places in `from`, or a file in it, has not been verified.
Tri HasValidFile(const std::vector<Item>& items, const std::vector<PlaceSnapshot>& places, PlaceSet from,
                 bool has_archive = true);
// Returns what remains after the loss of each backup location, and of each machine and site that has one.
std::vector<LossScenario> ScenariosOf(const std::vector<Item>& items, const NewestRun& run,
                                      const BackupSnapshot& snapshot);

// A backup that exists now, and may restore the present data.
struct StoredBackup {
  double data_at = 0;
  bool is_verified = false;
  bool is_only_copy = false;
  bool is_only_recorded = false;     // Only the archive shows it, so it may have been deleted.
  std::optional<BaseBackup> base{};  // Set if WAL can continue it.
};
// Fills in BackupSnapshot::restorable and wal_recovery_point. The WAL chain must be there already.
void EvaluateRestorable(const std::vector<StoredBackup>& backups, const std::vector<Item>& items, const NewestRun& run,
                        const Sources& sources, const Now& now, BackupSnapshot& snapshot);

// Fills in the WAL chain, the recovery points, the failure scenarios and the retention. A file counts only if a place
// holds it now, it has been read, and it is intact.
void EvaluateRecovery(const std::vector<Item>& items, const NewestRun& run, const Sources& sources,
                      std::optional<double> watched_since, const Now& now, BackupSnapshot& snapshot);
