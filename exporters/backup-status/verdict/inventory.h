#pragma once
#include <bitset>
#include <deque>
#include <string_view>
#include <vector>

#include "common/verdict/lost_data.h"
#include "exporters/backup-status/verdict/file_tracker.h"
#include "exporters/backup-status/verdict/sizes.h"
#include "exporters/backup-status/verdict/snapshot.h"

// A set of indexes into BackupOptions::places. Index 0 is the primary place, where the backups are made.
using PlaceSet = std::bitset<kMaxPlaces>;

// A backup file that exists or once existed.
struct Item {
  const BackupFile* file;
  const Finding* finding;  // Null if the file has not been read.
  FileState state;
  std::string_view series;  // See NameKeys. A renamed database keeps one series and one database.
  std::string_view database;
  std::string_view size_group;
  std::string_view format;
  std::string_view name;       // Of the database, for the user.
  bool has_fixed_name;         // The name contains no time.
  bool listed;                 // The last listing of the primary place contains it, however old that listing is.
  PlaceSet places{};           // The places whose current listings contain it, unchanged.
  bool needs_archive = false;  // It does not contain the WAL that makes it consistent.
  bool lacks_wal = false;
  bool has_unseen_wal = false;  // It needs the archive, which has never been listed or has a gap near its end.
  bool is_of_earlier_cluster = false;
  const Item* parent = nullptr;  // The backup that an incremental one needs.
  FindingKind kind =
      FindingKind::kOther;            // Set if the state is not that of the finding, but due to what the file needs.
  double data_at = 0;                 // The start of the file, or the time of its data if that is earlier.
  bool has_old_data = false;          // It is a fresh copy of old data, and does not count as a run.
  bool is_dated_by_standby = false;   // `data_at` is the last checkpoint that a standby had replayed.
  bool may_have_old_data = false;     // That is too old, but the primary may have been quiet since.
  bool is_not_downloaded = false;     // It is unchecked, and stays so while later backups decide the verdict.
  std::optional<Shrink> shrink{};     // After a collapse, its state is kTooSmall.
  bool is_damaged_side_file = false;  // It is broken, but is no dump. Its state is that of an intact one.
  bool is_preview = false;            // See FileTracker::Preview().
  bool is_transient = false;          // Its database may be emptied or dropped at any time.
  Tri has_lasting_data = true;        // See MarkLastingData().

  BackupSize Size() const;
  // Whether it has been read, and is neither a dump nor encrypted.
  bool IsOtherData() const { return state == FileState::kNotCheckable && finding->kind != FindingKind::kEncrypted; }
  // Whether it counts as a backup in the checks that need no contents: schedule, size, copies and retention.
  bool IsPresumedGood() const { return state == FileState::kValid || IsUnknown(state) || is_not_downloaded; }
  bool IsRestorableFrom(PlaceSet from, bool has_archive = true) const {
    return state == FileState::kValid && !lacks_wal && !has_unseen_wal && !is_of_earlier_cluster &&
           (places & from).any() && (has_archive || !needs_archive);
  }
  FileRecord Record() const;
};

// All files of one backup at one moment, ordered by start. It points into the tracker and the listing, and so lives
// only for one evaluation.
struct Inventory {
  std::vector<Item> items;
  std::deque<NameKeys> unread_keys;  // Owns the keys of files that are not in KnownFiles.
  std::deque<std::string> database_names;
  UsualSizes usual_sizes;  // To be remembered for the next inventory.
};

// Merges the listing of the primary place, which may be null, with the files that have been read. Also follows renamed
// databases, links incremental backups, dates the data, and marks files that are too small. It leaves Item::places
// empty.
Inventory TakeInventory(const BackupOptions& options, const Listing* listing, const FileTracker& tracker,
                        const UsualSizes& usual_sizes, const Acceptance& acceptance, const RunReport* run,
                        const Now& now);

// Returns the files that have not settled, and that may show a loss of data or its end.
std::vector<const BackupFile*> FilesWorthPreviewing(const std::vector<Item>& items);

// Dates the base backups of a standby, which may have stopped replaying. `archive` may be null.
void DateStandbyBackups(std::vector<Item>& items, const BackupOptions& options, const WalArchive* archive);
