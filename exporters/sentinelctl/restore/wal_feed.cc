#include "exporters/sentinelctl/restore/wal.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "absl/strings/str_format.h"
#include "exporters/sentinelctl/restore/decode.h"
#include "exporters/sentinelctl/restore/messages.h"

namespace sentinelctl::restore {
namespace {

// Where the feed looks for later segments in an archive that it cannot list, in segments after the end.
constexpr std::uint64_t kLaterSegmentSteps[] = {1, 2, 3, 4, 6, 8, 16, 32, 64, 256, 1024};

std::string BundledFolder(const Workspace& workspace) { return workspace.root + "/bundled-wal"; }

}  // namespace

absl::Status WalFeed::TakeBundledSegments() const {
  std::error_code ignored;
  const bool is_online_backup = std::filesystem::exists(workspace_.data + "/backup_label", ignored);
  if (!is_online_backup) return absl::OkStatus();
  const std::filesystem::path bundled = BundledFolder(workspace_);
  if (absl::Status created = workspace_.CreateFolder(bundled, std::nullopt); !created.ok()) return created;
  for (const auto& file : std::filesystem::directory_iterator(workspace_.data + "/pg_wal", ignored)) {
    const std::string name = file.path().filename();
    if (!IsSegmentName(name)) continue;
    // The feed reads these files with the caller's rights, and the server could redirect a link meanwhile.
    if (file.is_symlink(ignored)) return absl::DataLossError("the backup's WAL segment " + name + " is a link");
    if (rename(file.path().c_str(), (bundled / name).c_str()) != 0) return FileError("move", file.path());
  }
  return absl::OkStatus();
}

absl::StatusOr<bool> WalFeed::Fetch(const std::string& name) {
  const std::optional<WalFile> file = ParseWalName(name);
  if (file && name == HistoryName(file->timeline) && archive_.fetch) return FetchHistory(file->timeline);
  if (!IsSegmentName(name)) return false;
  const Segment segment = format_.Parse(name);
  const bool is_new = segment.number > last_served_.number;
  if (has_ended_ && is_new) return false;
  // The server requests each segment on the newest timeline first.
  if (segment.number > last_requested_.number) last_requested_ = segment;

  const auto archived = archive_.fetch ? archive_.fetch(name) : false;
  if (!archived.ok()) return archived;
  archive_has_served_ = archive_has_served_ || *archived;
  if (!*archived) {
    const std::string bundled = BundledFolder(workspace_) + "/" + name;
    if (access(bundled.c_str(), F_OK) != 0) return false;
    if (absl::Status copied = CopyContents({bundled}, workspace_.input + "/" + name); !copied.ok()) return copied;
  }
  if (!workspace_.sandbox.isolated())
    if (absl::Status inspected = Inspect(segment); !inspected.ok()) return inspected;
  if (previous_ != Segment() && previous_ != segment)
    unlink((workspace_.input + "/" + format_.Name(previous_)).c_str());
  previous_ = segment;
  if (!is_new) return true;
  last_served_ = segment;
  last_is_archived_ = *archived;
  const bool bypasses = segment.number == last_requested_.number && segment != last_requested_;
  if (bypasses && first_bypassed_ == Segment()) first_bypassed_ = last_requested_;
  return true;
}

// The server chooses its timeline before it requests a segment. To find the newest, it continues until a file is
// absent.
absl::StatusOr<bool> WalFeed::FetchHistory(std::uint32_t timeline) {
  const auto found = archive_.fetch(HistoryName(timeline));
  if (!found.ok() || last_requested_ != Segment()) return found;
  if (*found) target_timeline_ = std::max(target_timeline_, timeline);
  seeks_newest_timeline_ = seeks_newest_timeline_ || !*found;
  return found;
}

std::optional<std::string> WalFeed::MissingSegment() const {
  return last_requested_.number > last_served_.number ? std::optional(format_.Name(last_requested_)) : std::nullopt;
}

std::optional<std::uint32_t> WalFeed::DefaultTimeline() const {
  return seeks_newest_timeline_ && archive_has_served_ ? std::optional(last_served_.timeline) : std::nullopt;
}

bool WalFeed::LiesAhead(const Segment& segment) const {
  if (segment.timeline == last_requested_.timeline) return segment.number > last_requested_.number;
  // If the newest timeline has no segments, recovery stays on its parent.
  const bool stays_on_parent = first_bypassed_ != Segment() && segment.timeline == last_served_.timeline;
  if (stays_on_parent) return segment.number > last_requested_.number;
  const bool is_followed =
      segment.timeline > last_requested_.timeline && (seeks_newest_timeline_ || segment.timeline <= target_timeline_);
  // A newer timeline begins in the segment in which the older one ends.
  return is_followed && segment.number >= last_served_.number;
}

// They follow the end, or begin a newer timeline: one that the history names, or one whose history file is lost.
absl::StatusOr<std::vector<std::string>> WalFeed::LikelyLaterSegments() const {
  std::vector<std::string> names;
  for (const std::uint64_t steps : kLaterSegmentSteps)
    names.push_back(format_.Name({last_requested_.timeline, last_requested_.number + steps}));
  const auto forks = FetchForks(workspace_, archive_, target_timeline_);
  if (!forks.ok()) return forks.status();
  std::vector<Segment> beginnings = {{std::max(target_timeline_, last_requested_.timeline) + 1, last_served_.number}};
  for (const Fork& fork : *forks) beginnings.push_back({fork.to, fork.lsn / format_.segment_bytes});
  for (const Segment& first : beginnings)
    for (const std::uint64_t steps : {0, 1}) names.push_back(format_.Name({first.timeline, first.number + steps}));
  return names;
}

// A listed name must also be fetched, because pgBackRest lists the segments of a stanza's earlier clusters too.
absl::StatusOr<std::optional<Segment>> WalFeed::FindLaterSegment() const {
  const auto names = archive_.newest_segments ? archive_.newest_segments() : LikelyLaterSegments();
  if (!names.ok()) return names.status();
  for (const std::string& name : *names) {
    if (!IsSegmentName(name) || !LiesAhead(format_.Parse(name))) continue;
    const auto found = archive_.fetch(name);
    if (!found.ok()) return found.status();
    if (*found) return format_.Parse(name);
  }
  // The segment of a new timeline does not continue that of the old one.
  const bool has_jumped = first_bypassed_ != Segment() && last_served_.timeline == first_bypassed_.timeline;
  return has_jumped ? std::optional(last_served_) : std::nullopt;
}

absl::Status WalFeed::ExplainGap(const Segment& later) const {
  const std::string consequence = ", so recovery cannot reach " + format_.Name(later);
  if (later.timeline > last_requested_.timeline) {
    const auto has_history = archive_.fetch(HistoryName(later.timeline));
    if (!has_history.ok()) return has_history.status();
    if (!*has_history) return absl::DataLossError("the archive lacks " + HistoryName(later.timeline) + consequence);
  }
  std::optional<std::string> missing = MissingSegment();
  if (missing && later.timeline < last_requested_.timeline)
    missing = format_.Name({later.timeline, last_requested_.number});
  if (later.timeline == first_bypassed_.timeline) missing = format_.Name(first_bypassed_);
  // The real server may have archived both since the request.
  const auto has_arrived = missing ? archive_.fetch(*missing) : false;
  if (!has_arrived.ok() || *has_arrived) return has_arrived.status();
  const std::string gap =
      missing ? "the archive lacks the segment " + *missing
              : "the segment " + format_.Name(last_served_) + " is damaged or belongs to another cluster";
  return absl::DataLossError("the WAL has a gap: " + gap + consequence);
}

// Recovery reads a finished segment to its end, and then requests the next one.
absl::Status WalFeed::CheckLastSegment(bool ended_at_unwritten) const {
  if (MissingSegment() || !last_is_archived_) return absl::OkStatus();
  const std::string name = format_.Name(last_served_);
  if (archive_.is_finished ? archive_.is_finished(name) : !ended_at_unwritten)
    return absl::DataLossError("the WAL segment " + name + " is damaged or belongs to another cluster");
  if (!archive_.is_finished)
    PrintProgress("not checked: the WAL ends in empty space inside the segment " + name +
                  ", which is damaged unless --restore-command supplies unfinished segments");
  return absl::OkStatus();
}

absl::Status WalFeed::ConfirmEnd(bool ended_at_unwritten) {
  has_ended_ = true;
  if (!archive_.fetch || last_requested_ == Segment()) return absl::OkStatus();
  const auto later = FindLaterSegment();
  if (!later.ok()) return later.status();
  if (*later) return ExplainGap(**later);
  const std::string last = format_.Name(last_served_);
  const bool is_online_backup = access(BundledFolder(workspace_).c_str(), F_OK) == 0;
  if (is_online_backup && !archive_has_served_)
    return absl::DataLossError("the archive has none of this backup's WAL, such as the segment " + last);
  if (absl::Status checked = CheckLastSegment(ended_at_unwritten); !checked.ok()) return checked;
  if (!archive_.newest_segments)
    PrintProgress(absl::StrFormat(
        "not checked: whether %s is the newest segment. --restore-command cannot list the archive, and found none of "
        "%d samples among the next %d, so a long gap would look the same",
        last, std::size(kLaterSegmentSteps), *std::rbegin(kLaterSegmentSteps)));
  return absl::OkStatus();
}

absl::Status WalFeed::Inspect(const Segment& segment) {
  const std::string folder = workspace_.input + "/";
  const std::string name = format_.Name(segment);
  std::vector<std::string> first_segments = {name};
  if (previous_ != Segment() && previous_.number + 1 == segment.number) {
    // pg_waldump reads a single timeline.
    const std::string old_path = folder + format_.Name(previous_);
    previous_.timeline = segment.timeline;
    if (rename(old_path.c_str(), (folder + format_.Name(previous_)).c_str()) != 0) return FileError("rename", old_path);
    first_segments.insert(first_segments.begin(), format_.Name(previous_));
  }
  // If valid WAL ends in the previous segment, a second run reads only the new one.
  for (const std::string& first : first_segments) {
    const auto records = DumpWal(workspace_, format_, "Tablespace", first, name);
    if (!records.ok()) return records.status();
    if (const auto location = TextBetween(records->text, " \"/", "\"\n");
        location && records->text.find("desc: CREATE") != std::string::npos)
      return absl::FailedPreconditionError("WAL segment " + name + " creates a tablespace in /" + *location +
                                           ", which only bubblewrap can redirect: install it, or take a new backup");
    if (records->is_whole) break;
  }
  return absl::OkStatus();
}

}  // namespace sentinelctl::restore
