#include "exporters/backup-status/eyes/wal_eye.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <utility>

#include "common/system/errors.h"
#include "common/text/strings.h"
#include "exporters/backup-status/eyes/wal_server.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kRecheckAfter = 30s;
// Each poll checks segments for a tenth of the interval, within these limits.
constexpr Duration kShortestChecks = 1s, kLongestChecks = 30s;
constexpr int kMaxFailedChecks = 3;  // In each poll.

// pgBackRest keeps the WAL of each cluster of a stanza in a folder such as 17-2, and the old one stays for a while
// after pg_upgrade. It holds the history files and a folder for each log. Returns 0 for other layouts, such as dated
// folders.
int ClusterOf(std::string_view name, bool is_history) {
  const std::vector<std::string_view> parts = Split(name, '/');
  const std::size_t levels = is_history ? 2 : 3;
  if (parts.size() < levels || (!is_history && parts[parts.size() - 2].size() != 16)) return 0;
  const std::string_view folder = parts[parts.size() - levels];
  const std::size_t dash = folder.find('-');
  if (dash == folder.npos || dash == 0 || folder.substr(0, dash).find_first_not_of("0123456789.") != folder.npos)
    return 0;
  return ParseExact<int>(folder.substr(dash + 1)).value_or(0);
}

// Archived files are usually private, and the manual asks only for the right to list them. A bucket reports a denied
// object as missing, and one in an archive storage class as unimplemented.
bool IsClosedByDesign(const absl::Status& read) {
  return absl::IsPermissionDenied(read) || absl::IsNotFound(read) || absl::IsUnimplemented(read);
}

std::size_t FingerprintOf(const BackupFile& file) {
  return std::hash<std::string>()(file.name + " " + file.version + " " + std::to_string(file.bytes));
}

bool IsPlainName(std::string_view name) { return BaseName(name).find('.') == name.npos; }

struct SegmentGroup {
  std::vector<std::size_t> fingerprints;

  // The order of a listing does not matter.
  std::uint64_t DigestWith(SegmentState state) const {
    return std::accumulate(fingerprints.begin(), fingerprints.end(), static_cast<std::uint64_t>(state));
  }
};

// The names of a group differ only in their last two digits.
std::map<std::string_view, SegmentGroup> GroupsOf(const std::vector<ArchivedFile>& files) {
  constexpr std::size_t kSharedDigits = 22;
  std::map<std::string_view, SegmentGroup> groups;
  for (const ArchivedFile& file : files)
    if (file.bytes > 0 && file.wal.kind == WalFile::kSegment)
      groups[BaseName(file.name).substr(0, kSharedDigits)].fingerprints.push_back(file.fingerprint);
  return groups;
}

// The archived files of one cluster.
struct Cluster {
  std::vector<ArchivedFile> found;
  std::vector<BackupFile> unchecked;
  std::uint64_t plain_bytes = 0;  // The size of an uncompressed segment, if there is one.
  BackupFile latest{};            // The segment that was archived last.
  BackupFile highest{};           // The one with the highest name.

  std::uint64_t SegmentBytes(std::uint64_t configured) const;
};

std::uint64_t Cluster::SegmentBytes(std::uint64_t configured) const {
  if (plain_bytes > 0) return plain_bytes;
  constexpr std::uint64_t kLog = std::uint64_t{1} << 32, kSmallest = 1 << 20;
  std::set<std::pair<std::uint64_t, std::uint64_t>> numbers;  // The log and the segment of each file.
  std::uint64_t most = 0;
  for (const ArchivedFile& file : found) {
    numbers.emplace(file.wal.log, file.wal.segment);
    most = std::max<std::uint64_t>(most, file.wal.segment);
  }
  // Where one log ends and the next begins, the last segment number reveals the size.
  const bool can_end_a_log = std::has_single_bit(most + 1) && IsSegmentSize(kLog / (most + 1));
  for (const auto& [log, segment] : numbers)
    if (can_end_a_log && segment == most && numbers.contains({log + 1, 0})) return kLog / (most + 1);
  // Segments that are smaller than configured have higher numbers.
  while (most >= kLog / configured && configured > kSmallest) configured /= 2;
  return configured;
}

}  // namespace

WalEye::WalEye(std::shared_ptr<EyeBoard<BackupEvidence>> board, const WalOptions& options, SavedGroups saved)
    : board_(std::move(board)),
      options_(options),
      source_(OpenSource(options.source, *FileNames::Parse("**"))),
      saved_groups_(std::move(saved)),
      last_commits_(*source_, options.source.s3.has_value()) {}

void WalEye::AdoptCheckedGroups(const std::vector<ArchivedFile>& files, const std::set<std::uint64_t>& saved) {
  for (const auto& [name, group] : GroupsOf(files))
    for (const SegmentState state : {SegmentState::kWhole, SegmentState::kOpaque})
      if (saved.contains(group.DigestWith(state)))
        for (const std::size_t fingerprint : group.fingerprints) checks_[fingerprint] = {state};
}

std::set<std::uint64_t> WalEye::CheckedGroups(const std::vector<ArchivedFile>& files) const {
  constexpr std::size_t kMaxGroups = 2000;  // This keeps the state file small.
  std::set<std::uint64_t> digests;
  for (const auto& [name, group] : GroupsOf(files)) {
    const SegmentState state = checks_.at(group.fingerprints.front()).state;
    const auto is_alike = [&](std::size_t each) {
      return checks_.at(each).state == state && !checks_.at(each).is_due();
    };
    if (state != SegmentState::kBroken && digests.size() < kMaxGroups &&
        std::ranges::all_of(group.fingerprints, is_alike))
      digests.insert(group.DigestWith(state));
  }
  return digests;
}

SegmentHeader WalEye::HeaderOf(const BackupFile& segment, const Deadline& deadline) {
  for (auto& [file, known] : headers_)
    if (file == segment) return known;
  const auto header = ReadSegmentHeader(*source_, segment, deadline);
  read_status_.Update(header.status());
  if (!header.ok()) return {};
  if (headers_.size() == 4) headers_.pop_front();
  return headers_.emplace_back(segment, *header).second;
}

void WalEye::CheckSegments(std::vector<BackupFile> segments, std::uint64_t segment_bytes, const Deadline& deadline) {
  // The size suffices for a plain segment.
  std::erase_if(segments, [&](const BackupFile& segment) {
    const bool is_whole = IsPlainName(segment.name) && std::cmp_equal(segment.bytes, segment_bytes);
    SegmentCheck& check = checks_[FingerprintOf(segment)];
    if (is_whole) check = {SegmentState::kWhole};
    return !check.is_due();
  });
  // A segment that cannot be read goes to the back, so that it keeps no other from being checked.
  std::vector<std::pair<SegmentCheck*, const BackupFile*>> queue;
  queue.reserve(segments.size());
  for (const BackupFile& segment : segments) queue.emplace_back(&checks_[FingerprintOf(segment)], &segment);
  std::ranges::sort(queue, {}, [](auto& entry) { return std::pair(entry.first->failures, -entry.second->modified); });
  // The status page and --check-config=connect wait for the first poll.
  const Duration longest = std::exchange(has_checked_, true) ? kLongestChecks : kShortestChecks;
  const Duration share = std::clamp(options_.interval / 10, kShortestChecks, longest);
  const Deadline until = deadline.AtMost(std::min<Duration>(share, deadline.Left() / 2));
  int failures = 0;
  for (const auto& [check, segment] : queue) {
    if (until.Over() || failures == kMaxFailedChecks) return;
    const auto state = CheckSegment(*source_, *segment, segment_bytes, options_.source.s3.has_value(), deadline);
    if (state.ok()) {
      *check = {*state};
      continue;
    }
    const bool is_closed = IsClosedByDesign(state.status());
    // Beside a readable newest segment, each private one is tried once without delay.
    failures += !is_closed || check->failures > 0 || IsClosedByDesign(read_status_);
    *check = {is_closed ? SegmentState::kOpaque : SegmentState::kPending, check->failures + 1};
    // A file that really changes is listed as another one next time.
    const bool may_have_changed = absl::IsAborted(state.status()) && check->failures <= kMaxFailedChecks;
    if (!is_closed && !may_have_changed) check_status_.Update(state.status());
  }
}

absl::StatusOr<WalArchive> WalEye::Read(const Deadline& deadline) {
  std::map<int, Cluster> clusters;
  std::vector<std::pair<int, BackupFile>> histories;
  std::string unrecognised;  // A file that begins like a segment, but has an unknown ending.
  std::unordered_map<std::size_t, SegmentCheck> checks;  // Without the files that are gone.
  auto listed = source_->ForEach(
      [&](BackupFile* file) {
        auto wal = file ? ParseWalName(file->name) : std::nullopt;
        if (!wal) {
          const bool begins_like_segment = file && ParseWalName(file->name.substr(0, file->name.rfind('/') + 1 + 24));
          if (begins_like_segment && file->name.find(".partial") == file->name.npos) unrecognised = file->name;
          return;
        }
        const bool is_history = wal->kind == WalFile::kHistory;
        const int of = ClusterOf(file->name, is_history);
        if (is_history) {
          if (file->bytes > 0) histories.emplace_back(of, *file);
          return;
        }
        Cluster& cluster = clusters[of];
        const auto bytes = static_cast<std::uint64_t>(file->bytes);
        const bool is_plain = IsPlainName(file->name);
        const std::size_t fingerprint = FingerprintOf(*file);
        cluster.found.push_back({*wal, file->name, file->version, file->modified, bytes, is_plain, fingerprint});
        if (bytes > 0 && wal->kind == WalFile::kSegment) {
          SegmentCheck& check = checks[fingerprint];
          if (const auto known = checks_.find(fingerprint); known != checks_.end()) check = known->second;
          if (check.is_due()) cluster.unchecked.push_back(*file);
          auto age = [](const BackupFile& segment) { return std::pair(segment.modified, BaseName(segment.name)); };
          if (age(*file) > age(cluster.latest)) cluster.latest = *file;
          if (BaseName(file->name) > BaseName(cluster.highest.name)) cluster.highest = *file;
        }
        if (is_plain && IsSegmentSize(bytes)) cluster.plain_bytes = std::max(cluster.plain_bytes, bytes);
      },
      deadline);
  if (!listed.ok()) return listed;
  if (const auto unlisted = source_->unlisted(); !unlisted.empty()) return unlisted.front().status;
  std::erase_if(clusters, [](auto& entry) { return entry.second.latest.name.empty(); });  // It has no segment.
  if (clusters.empty() && !unrecognised.empty())
    return absl::InvalidArgumentError("no WAL segment was recognised: " + unrecognised + " has an unknown ending");
  if (clusters.empty()) return absl::NotFoundError("the archive holds no WAL segment");
  const int newest = clusters.rbegin()->first;
  Cluster& cluster = clusters[newest];
  // Barman compresses segments without adding an ending. Their sizes are odd, while a full disk cuts at a block.
  const bool has_hidden_compression =
      std::ranges::any_of(cluster.found, [](auto& file) { return file.is_plain && file.bytes % 512 != 0; });
  WalArchive archive;
  const SegmentHeader latest = HeaderOf(cluster.latest, deadline);
  archive.segment_bytes = server_bytes_.value_or(
      latest.segment_bytes != 0 ? latest.segment_bytes : cluster.SegmentBytes(options_.segment_bytes));
  archive.system_id = latest.system_id;
  archive.newest = cluster.latest.modified;
  archive.server_system_id = server_system_id_;
  archive.switches_in_time = switches_in_time_;
  archive.archive_timeout = archive_timeout_;
  archive.has_server = !options_.server.empty();
  // A new cluster in an old archive starts again with low numbers. The segments of the old one are of no use to it.
  const std::uint64_t highest_id = HeaderOf(cluster.highest, deadline).system_id;
  const bool is_mixed = archive.system_id != 0 && highest_id != 0 && highest_id != archive.system_id;
  checks_ = std::move(checks);
  if (const SavedGroups saved = std::exchange(saved_groups_, nullptr)) AdoptCheckedGroups(cluster.found, saved());
  CheckSegments(std::move(cluster.unchecked), archive.segment_bytes, deadline);
  if (options_.source.s3) archive.checked_groups = CheckedGroups(cluster.found);
  const bool is_closed = IsClosedByDesign(read_status_);
  const auto state_of = [&](const ArchivedFile& file) {
    // An archive command that runs into a full disk can leave an empty or short file.
    const bool is_short = file.is_plain && file.bytes < cluster.plain_bytes && !has_hidden_compression;
    if (file.bytes == 0 || is_short) return SegmentState::kBroken;
    const SegmentState state = checks_.at(file.fingerprint).state;
    return state == SegmentState::kPending && is_closed ? SegmentState::kOpaque : state;
  };
  std::vector<const ArchivedFile*> whole;
  for (const ArchivedFile& file : cluster.found) {
    if (is_mixed && file.modified <= cluster.highest.modified && file.modified < archive.newest) continue;
    const SegmentId id = {file.wal.timeline, file.wal.Number(archive.segment_bytes)};
    if (file.wal.kind == WalFile::kSegment) archive.Add(id, {state_of(file), file.modified});
    if (file.wal.kind == WalFile::kSegment && state_of(file) == SegmentState::kWhole) whole.push_back(&file);
    if (file.wal.kind == WalFile::kBackup && file.bytes > 0)
      archive.backups.push_back({id.first, id.second, file.modified});
  }
  if (archive.segments.empty()) return absl::NotFoundError("the archive holds no complete WAL segment");
  if (!is_closed) archive.last_commits = last_commits_.Of(archive, whole, deadline);
  if (std::exchange(cluster_, newest) != newest) branches_.clear();
  for (auto& [of, file] : histories) {
    const std::uint32_t timeline = ParseWalName(file.name)->timeline;
    if (newest != 0 && of != newest) continue;
    if (const auto known = branches_.find(timeline); known != branches_.end()) {
      archive.branches.insert(*known);
    } else if (auto text = source_->ReadSmall(file.name, deadline); text.ok()) {
      if (const auto history = ParseWalHistory(*text); !history.empty()) archive.branches[timeline] = history.back();
    } else {
      read_status_.Update(text.status());
    }
    if (!archive.branches.contains(timeline)) archive.opaque_histories.insert(timeline);
  }
  branches_ = archive.branches;
  archive.is_only_listed = IsClosedByDesign(read_status_);
  return archive;
}

absl::StatusOr<std::uint64_t> WalEye::QueryServer(const Deadline& deadline) {
  const auto state = QueryWalServer(options_.server, deadline);
  if (!state.ok()) return state.status();
  const std::optional<std::chrono::seconds> archive_timeout = state->archive_timeout;
  server_bytes_ = state->segment_bytes;
  switches_in_time_ = archive_timeout > 0s && archive_timeout <= options_.max_age;
  archive_timeout_ = archive_timeout ? std::optional(Seconds(*archive_timeout)) : std::nullopt;
  server_system_id_ = state->system_id.value_or(0);
  system_id_status_ = state->system_id.status();
  return state->position_bytes;
}

Next WalEye::Look(const Deadline& deadline) {
  const Instant begin = Clock::now();
  read_status_ = check_status_ = system_id_status_ = absl::OkStatus();
  // The server is queried first, so that segments archived during the listing do not count as waiting.
  absl::StatusOr<std::uint64_t> position = 0;
  if (!options_.server.empty()) position = QueryServer(deadline);
  auto archive = Read(deadline);
  WalLook look{archive.status(), nullptr, position.status()};
  if (!IsClosedByDesign(read_status_)) look.status.Update(read_status_);
  look.status.Update(check_status_);
  if (!system_id_status_.ok()) look.server_status = Named("the system identifier", system_id_status_);
  if (archive.ok() && !options_.server.empty() && position.ok()) archive->written = *position / archive->segment_bytes;
  // The first segment after an idle time may be on its way, and must be seen to arrive before BackupWalOld fires.
  const bool has_moved = archive.ok() && std::exchange(written_, archive->written) != archive->written;
  const bool has_woken = has_moved && Now::Read().unix_seconds - archive->newest > Seconds(options_.max_age);
  if (archive.ok()) look.archive = std::make_shared<const WalArchive>(*std::move(archive));
  const absl::Status status = look.status.ok() ? look.server_status : look.status;
  board_->Post({{"wal", begin, Clock::now()}, std::move(look)});
  return {status, begin + (has_woken ? std::min(options_.interval, kRecheckAfter) : options_.interval)};
}
