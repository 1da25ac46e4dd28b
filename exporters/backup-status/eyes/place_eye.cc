#include "exporters/backup-status/eyes/place_eye.h"

#include <algorithm>
#include <utility>

#include "common/log.h"
#include "common/system/network_fault.h"
#include "common/text/quantity.h"

namespace {

// This leaves the time to report lost data within two minutes.
constexpr Duration kSmallFolderInterval = std::chrono::seconds(10);
constexpr int kSmallFolderFiles = 2000;

bool IsCheapToList(const Listing& listing) {
  std::int64_t files = listing.others;
  for (const BackupFile& file : listing.files) files += file.data ? file.data->files : file.files;
  return files <= kSmallFolderFiles;
}

}  // namespace

PlaceEye::PlaceEye(std::shared_ptr<EyeBoard<BackupEvidence>> board, std::string place, const SourceOptions& where,
                   const FileNames& names, Duration interval, std::string access_advice, bool may_poll_sooner)
    : board_(std::move(board)),
      place_(std::move(place)),
      source_(OpenSource(where, names)),
      is_folder_(!where.s3),
      interval_(interval),
      may_poll_sooner_(may_poll_sooner),
      access_advice_(std::move(access_advice)) {}

absl::Status PlaceEye::WithAdvice(const absl::Status& status) const {
  if (!is_folder_ || !absl::IsPermissionDenied(status) || access_advice_.empty()) return status;
  return Reworded(status, std::string(status.message()) + ". " + access_advice_);
}

// Finds problems that a successful listing hides, so that --check-config=connect and the log report them at once.
absl::Status PlaceEye::TryNewest(const Listing& listing, const Deadline& deadline) {
  if (listing.omitted > 0 && !std::exchange(limit_logged_, true))
    Log(Level::kWarn, "a place has more backup files than the limit, and the oldest are not checked",
        {{"place", place_}, {"limit", std::to_string(Listing::kMaxFiles)}});
  if (listing.too_deep > 0 && !std::exchange(depth_logged_, true))
    Log(Level::kWarn, "a place has more levels of folders than the limit, and deeper files are not found",
        {{"place", place_}, {"limit", std::to_string(FileNames::kMaxDepth)}});
  if (listing.too_deep > 0 && listing.files.empty())
    return absl::NotFoundError("no backup was found within " + std::to_string(FileNames::kMaxDepth) +
                               " levels of folders");
  if (!listing.unlisted.ok()) return WithAdvice(listing.unlisted);
  if (!listing.hint.empty()) return absl::NotFoundError("no backup was found: " + listing.hint);
  if (listing.files.empty() && listing.others + listing.links > 0)
    return absl::NotFoundError(
        "no file matches `names`: " + Quantity(listing.others, "has another name", "have other names") + ", and " +
        Quantity(listing.links, "is a symbolic link, which is", "are symbolic links, which are") + " not followed");
  if (access_advice_.empty() || listing.files.empty() || listing.files.back().version == readable_)
    return absl::OkStatus();
  const BackupFile& newest = listing.files.back();
  const absl::Status read =
      newest.data && !newest.data->status.ok() ? newest.data->status : source_->TryToRead(newest, deadline);
  if (absl::IsPermissionDenied(read)) return Reworded(read, std::string(read.message()) + ". " + access_advice_);
  if (read.ok()) readable_ = listing.files.back().version;
  return absl::OkStatus();
}

Next PlaceEye::Look(const Deadline& deadline) {
  const Instant begin = Clock::now();
  auto listing = source_->List(deadline);
  PlaceLook look{place_, WithAdvice(listing.ok() ? listing->unlisted : listing.status()), nullptr};
  const absl::Status status = listing.ok() ? TryNewest(*listing, deadline) : look.status;
  auto is_pending = [](const BackupFile& file) { return file.data && file.data->is_pending; };
  const bool has_more = listing.ok() && std::any_of(listing->files.begin(), listing->files.end(), is_pending);
  const Duration interval =
      may_poll_sooner_ && listing.ok() && IsCheapToList(*listing) ? kSmallFolderInterval : interval_;
  if (listing.ok()) look.listing = std::make_shared<const Listing>(*std::move(listing));
  board_->Post({{"place " + place_, begin, Clock::now()}, std::move(look)});
  return {status, has_more ? Clock::now() : begin + interval};
}
