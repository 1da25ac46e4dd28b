#include "exporters/backup-status/verdict/file_tracker.h"

#include <algorithm>

using namespace std::chrono_literals;

namespace {

constexpr Duration kRetryUnreadable = 10min;
constexpr int kMaxDoublings = 7;  // Each wasted download doubles that wait, up to 21 hours.
constexpr Duration kRetryUnfinished = 30s;
constexpr double kPreviewAfterSeconds = 10;
// A compressor may write in bursts for hours. The pause after a preview is so many times as long as that took.
constexpr int kPreviewPauseFactor = 9;
constexpr double kMaxClockSkewSeconds = 300;

// A file without an end may still get one, because a pipe continues after its first command has exited. A compressed
// stream that has ended cannot.
bool MayStillGrow(const BackupFile& file, const Finding& finding) {
  const bool is_plain = finding.contents_bytes == file.bytes;
  return file.bytes == 0 || finding.state == FileState::kTruncated ||
         (finding.state == FileState::kIncomplete && is_plain);
}

bool IsOfActiveRun(const BackupFile& file, const RunReport* run) {
  return run != nullptr && run->running() && file.modified + 1 >= run->started;
}

}  // namespace

void FileTracker::Configure(const FilesOptions& options) {
  settle_ = options.settle;
  known_.Configure(options.names);
}

bool FileTracker::Observe(const BackupFile& file, const Finding& finding, const Now& now) {
  const auto preview = previews_.find(file.name);
  if (preview != previews_.end() && preview->second.finding.state == FileState::kUnchecked) {
    const Instant end_of_pause = now.at + kPreviewPauseFactor * (now.at - preview->second.at);
    preview->second = {file.version, finding, end_of_pause};
    return false;
  }
  previews_.erase(file.name);
  if (finding.state == FileState::kUnreadable || finding.state == FileState::kWriting) {
    const int wasted_before = FailedAttempt(file) != nullptr ? attempts_.at(file.name).wasted_downloads : 0;
    attempts_[file.name] = {file.version, finding, now.at, wasted_before + finding.has_wasted_download};
    return false;
  }
  if (MayStillGrow(file, finding) && !IsSettled(file, now)) {
    attempts_[file.name] = {file.version, {FileState::kWriting}, now.at};
    return false;
  }
  attempts_.erase(file.name);
  return known_.Add(file, finding);
}

void FileTracker::ForgetOldAttempts(const Now& now) {
  std::erase_if(previews_, [&](auto& entry) { return now.at - entry.second.at > 24h; });
  // A retry may have to wait for a large file of another backup. Until then an unreadable file must keep its state.
  std::erase_if(attempts_, [&](auto& entry) {
    const bool is_unreadable = entry.second.finding.state == FileState::kUnreadable;
    return now.at - entry.second.at > (is_unreadable ? Duration(24h) : 2 * kRetryUnreadable);
  });
}

// A modification time in the future comes from another clock, so waiting for it would prove nothing.
bool FileTracker::IsSettled(const BackupFile& file, const Now& now) const {
  const double age = now.unix_seconds - file.data_modified();
  return age >= Seconds(settle_) || age <= -kMaxClockSkewSeconds;
}

FileState FileTracker::StateOfUnknown(const BackupFile& file, const RunReport* run, const Now& now) const {
  if (IsOfActiveRun(file, run)) return FileState::kWriting;
  const auto attempt = attempts_.find(file.name);
  const bool was_unfinished = attempt != attempts_.end() && attempt->second.finding.state == FileState::kWriting;
  const Finding* failed = FailedAttempt(file);
  // A run that has ended writes no more, unless a read of this version has shown otherwise.
  const bool is_unfinished = was_unfinished && failed != nullptr;
  const bool run_has_ended = run != nullptr && !run->running() && run->ended() + 1 >= file.modified && !is_unfinished;
  const bool was_just_read = was_unfinished && now.at - attempt->second.at < kRetryUnfinished;
  if (!run_has_ended && (!IsSettled(file, now) || was_just_read)) return FileState::kWriting;
  return failed != nullptr ? failed->state : FileState::kUnchecked;
}

bool FileTracker::IsDue(const BackupFile& file, const RunReport* run, const Now& now) const {
  if (file.data && file.data->is_pending) return false;
  const FileState state = StateOfUnknown(file, run, now);
  if (state == FileState::kUnchecked) return true;
  if (FailedAttempt(file) == nullptr) return false;
  const Attempt& attempt = attempts_.at(file.name);
  const Duration waited = now.at - attempt.at;
  if (state == FileState::kUnreadable)
    return waited > kRetryUnreadable * (1 << std::min(attempt.wasted_downloads, kMaxDoublings));
  return waited >= kRetryUnfinished && IsSettled(file, now) && !(run != nullptr && run->running());
}

bool FileTracker::MayPreview(const BackupFile& file, const RunReport* run, const Now& now) const {
  const bool is_quiet = now.unix_seconds - file.modified >= kPreviewAfterSeconds && !IsOfActiveRun(file, run);
  if (!is_quiet || IsSettled(file, now) || settle_ > kDefaultSettle || file.data) return false;
  if (known_.Find(file) != nullptr || FailedAttempt(file) != nullptr) return false;
  const auto preview = previews_.find(file.name);
  return preview == previews_.end() || (preview->second.version != file.version && now.at >= preview->second.at);
}

// The version is set with the result, so a read that a reload has cancelled is repeated.
void FileTracker::BeginPreview(const BackupFile& file, const Now& now) {
  previews_[file.name] = {.version = "", .finding = {}, .at = now.at};
}

const Finding* FileTracker::Preview(const BackupFile& file, const RunReport* run) const {
  const auto preview = previews_.find(file.name);
  if (preview == previews_.end() || preview->second.version != file.version || IsOfActiveRun(file, run)) return nullptr;
  const Finding& finding = preview->second.finding;
  const bool is_whole_stream = (finding.state == FileState::kEmpty && file.bytes > 0) ||
                               (finding.state == FileState::kNotCheckable && finding.contents_bytes > file.bytes);
  return finding.state == FileState::kValid || is_whole_stream ? &finding : nullptr;
}

const Finding* FileTracker::FailedAttempt(const BackupFile& file) const {
  const auto attempt = attempts_.find(file.name);
  if (attempt == attempts_.end()) return nullptr;
  const Finding& finding = attempt->second.finding;
  return attempt->second.version == file.version || finding.kind == FindingKind::kAwaitsWal ? &finding : nullptr;
}
