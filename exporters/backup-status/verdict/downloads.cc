// Downloads cost money. So in S3 the exporter reads the newest run, and goes back only as far as the verdict needs.
#include <algorithm>

#include "exporters/backup-status/layouts.h"
#include "exporters/backup-status/verdict/steps.h"

namespace {

// If a backup is opaque, those before it will be too.
bool MakesEarlierBackupsNeedless(const Item& item) {
  if (item.finding == nullptr || IsBroken(item.state) || item.lacks_wal || item.is_of_earlier_cluster) return false;
  return item.finding->state == FileState::kValid || item.finding->state == FileState::kNotCheckable;
}

bool AwaitsReading(const Item& item) { return item.state == FileState::kUnchecked && item.finding == nullptr; }

// Each place has its own recovery point, so a copy that lags makes an earlier backup matter.
void AddNewestOfEachPlace(const std::vector<const Item*>& backups, std::unordered_set<const BackupFile*>& files) {
  PlaceSet decided;
  for (auto backup = backups.rbegin(); backup != backups.rend(); ++backup) {
    const Item& item = **backup;
    if ((item.places & ~decided).none()) continue;
    files.insert(item.file);
    if (AwaitsReading(item) || MakesEarlierBackupsNeedless(item)) decided |= item.places;
  }
}

}  // namespace

bool NeedsDownload(const BackupFile& file, const BackupOptions& options) {
  const Contents contents = options.files.contents;
  if (options.places.empty() || !options.places.front().source.s3 || contents == Contents::kUnread) return false;
  const std::optional<Layout> layout = LayoutOf(file.name);
  return !layout || layout->kind == Layout::kTar ||
         (layout->kind == Layout::kBarman && contents != Contents::kMetadata);
}

void MarkFilesNotDownloaded(std::vector<Item>& items, const BackupOptions& options) {
  bool later_was_read = false;
  for (auto item = items.rbegin(); item != items.rend(); ++item) {
    const bool is_large_enough = static_cast<double>(item->file->bytes) >= options.files.min_bytes;
    item->is_not_downloaded =
        later_was_read && AwaitsReading(*item) && is_large_enough && NeedsDownload(*item->file, options);
    later_was_read |= item->finding != nullptr;
  }
}

std::unordered_set<const BackupFile*> FilesWorthDownloading(const std::vector<Item>& items, const NewestRun& run) {
  std::unordered_set<const BackupFile*> files;
  bool has_reached_run = false;
  bool seeks_parent = false;  // Only its contents reveal which backup an incremental one needs.
  for (auto item = items.rbegin(); item != items.rend(); ++item) {
    if (!item->listed) continue;
    has_reached_run |= run.Includes(*item);
    seeks_parent |=
        item->kind == FindingKind::kNeedsParent && !IsBroken(item->state) && item->state != FileState::kNotCheckable;
    if (!has_reached_run || run.Includes(*item) || seeks_parent) files.insert(item->file);
    // Its finding decides which files come next.
    if (AwaitsReading(*item) && (!has_reached_run || seeks_parent)) return files;
  }
  for (const auto& backups : run.required()) AddNewestOfEachPlace(backups, files);
  return files;
}

double DownloadBytesPerRun(const std::vector<Item>& items, const BackupOptions& options) {
  const auto newest = std::find_if(items.rbegin(), items.rend(), [](const Item& item) { return item.listed; });
  if (newest == items.rend() || !NeedsDownload(*newest->file, options)) return 0;
  const double previous_start = PreviousStart(items, *newest, options.schedule);
  double bytes = 0;
  for (auto item = newest; item != items.rend() && item->file->start > previous_start; ++item)
    if (item->listed) bytes += static_cast<double>(item->file->bytes);
  return bytes;
}
