#include "exporters/backup-status/eyes/read_whole.h"

#include <map>
#include <sstream>

#include "common/text/strings.h"
#include "exporters/backup-status/eyes/checksum_file.h"
#include "exporters/backup-status/eyes/contents.h"
#include "exporters/backup-status/eyes/custom_dump.h"
#include "exporters/backup-status/eyes/kinds.h"
#include "exporters/backup-status/eyes/several_files.h"

using namespace std::chrono_literals;

namespace {

constexpr std::size_t kPieceBytes = 256 << 10, kMaxTocFileBytes = 64 << 20;
constexpr Duration kPieceAtMost = 30s, kListPartsTimeout = 2min;
constexpr double kMuchBytes = 1 << 20;

// Temporary keys may expire during a download, and are then renewed.
bool MayPass(const absl::Status& error) {
  return IsBusyOrDisconnected(error) || absl::IsDeadlineExceeded(error) || absl::IsUnauthenticated(error);
}

void PauseUnlessStopped(Duration pause, const std::atomic<bool>& stop) {
  const Deadline end = Deadline::In(pause);
  while (!stop && !end.Over()) end.AtMost(100ms).Sleep();
}

using Parts = std::map<std::string, BackupFile>;

// Lists the files that make up `whole`.
absl::StatusOr<Parts> PartsOf(const BackupFile& whole, Source& source, const ReadOptions& options) {
  const bool is_folder = IsPartOfDirectoryDump(whole.name);
  const std::string common = whole.name.substr(
      0, is_folder ? whole.name.rfind('/') + 1 : whole.name.size() - PieceOf(whole.name, true)->ending.size());
  Parts parts;
  auto listed = source.ForEach(
      [&](BackupFile* file) {
        options.on_progress();
        if (file != nullptr && file->name.starts_with(common) && file->name.find('/', common.size()) == common.npos &&
            (is_folder ? IsPartOfDirectoryDump(file->name)
                       : file->name.size() == whole.name.size() && PieceOf(file->name, true)))
          parts.emplace(file->name, *file);
      },
      Deadline::In(kListPartsTimeout));
  if (!listed.ok()) return listed;
  for (const auto& folder : source.unlisted())
    if (common.starts_with(folder.name + "/")) return folder.status;
  return parts;
}

// The table of contents, which pg_dump writes last, names every file that must exist.
absl::StatusOr<Finding> ReadFolder(const BackupFile& dump, const Parts& parts, FileReader& reader) {
  const std::string folder(FolderOf(dump.name));
  const auto list = parts.find(dump.name);
  if (list == parts.end())
    return Finding{FileState::kIncomplete, dump.bytes, {}, "toc.dat is missing, which pg_dump writes last"};
  std::string text;
  auto keep = [&](std::string_view piece) { return text.append(piece).size() < kMaxTocFileBytes; };
  if (auto read = reader.Read(list->second, keep); !read.ok()) return read;
  auto toc = MakeCustomDumpDecoder();
  const FileState state = IsToc(text) ? toc->Add(text, [](std::string_view) {}) : FileState::kWrongFormat;
  if (state != FileState::kValid) return Finding{state, dump.bytes, {}, toc->why()};
  if (!toc->complete()) return Finding{FileState::kTruncated, dump.bytes};
  Finding found{.state = FileState::kValid,
                .contents_bytes = static_cast<std::int64_t>(text.size()),
                .data_time = toc->data_time(),
                .data_bytes = 0,
                .has_no_data = true};
  std::vector<std::string> names = PartsInToc(text);
  for (std::size_t i = 0; i < names.size(); ++i) {
    auto part = parts.end();
    for (std::string compression : {"", ".gz", ".lz4", ".zst"})
      if (part == parts.end()) part = parts.find(folder + names[i] + compression);
    if (part == parts.end()) return Finding{FileState::kIncomplete, dump.bytes, {}, names[i] + " is missing"};
    ContentsCheck check(part->first, Contents::kAuto);
    text.clear();
    // The list of large objects has a line such as "16400 blob_16400.dat" for each.
    const bool is_list = names[i].ends_with(".toc");
    auto read = reader.Read(part->second,
                            [&](std::string_view piece) { return (!is_list || keep(piece)) && check.Add(piece); });
    if (!read.ok()) return read;
    Finding in = check.Finish();
    if (IsBroken(in.state)) {
      in.note = names[i] + " is " + FileStateWords(in.state) + (in.note.empty() ? "" : ": " + in.note);
      if (in.state == FileState::kEmpty) in.state = FileState::kIncomplete;
      return in;
    }
    found.contents_bytes += in.contents_bytes;
    *found.data_bytes += in.contents_bytes;
    found.has_no_data &= in.has_no_data;
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);) names.push_back(line.substr(line.rfind(' ') + 1));
  }
  return found;
}

absl::StatusOr<Finding> ReadSeveralFiles(const BackupFile& file, FileReader& reader) {
  const auto parts = PartsOf(file, reader.source(), reader.options());
  if (!parts.ok()) return parts.status();
  if (IsPartOfDirectoryDump(file.name)) return ReadFolder(file, *parts, reader);
  const Piece first = *PieceOf(file.name, true);
  const std::string common = file.name.substr(0, file.name.size() - first.ending.size());
  std::vector<BackupFile> pieces;
  for (auto& [part, piece] : *parts) {
    const std::string expected = pieces.empty() ? part : common + NextEnding(pieces.back().name.substr(common.size()));
    if (part != expected) return Finding{FileState::kIncomplete, file.bytes, {}, expected + " is missing"};
    pieces.push_back(piece);
  }
  return reader.Check(first.whole, pieces);
}

absl::StatusOr<Finding> ReadBackupFile(const BackupFile& file, FileReader& reader) {
  const bool is_unread = reader.options().wanted == Contents::kUnread;
  // The metadata is read in any case: a backup that is still running may have a private folder.
  const bool has_metadata = IsMetadataFile(file.name) && file.own_bytes > 0 && !is_unread;
  if (file.data && !file.data->status.ok() && !has_metadata) return file.data->status;
  if (is_unread) return Finding{file.bytes > 0 ? FileState::kValid : FileState::kEmpty, 0};
  if (file.data) return CheckPhysicalBackup(file, reader);
  if (IsPartOfDirectoryDump(file.name) || file.files > 1) return ReadSeveralFiles(file, reader);
  return reader.Check(file.name, {file});
}

}  // namespace

// An object in an archive storage class is not unreadable. It is opaque by design until it is restored.
Finding UnreadableFinding(const absl::Status& why) {
  return {.state = absl::IsUnimplemented(why) ? FileState::kNotCheckable : FileState::kUnreadable,
          .note = std::string(why.message()),
          .kind = absl::IsPermissionDenied(why) ? FindingKind::kDenied : FindingKind::kOther};
}

FileReader::FileReader(Source& source, const ReadOptions& options, const std::atomic<bool>& stop)
    : source_(source), options_(options), stop_(stop), buffer_(kPieceBytes) {}

bool FileReader::HasDownloadedMuch() const { return options_.download && bytes_ >= kMuchBytes; }

template <class Request>
auto FileReader::WithRetries(const Request& request) {
  auto result = request(Deadline::In(kPieceAtMost));
  if (!options_.download) return result;
  const RetryPolicy& policy = *options_.download;
  const Instant failed_at = Clock::now();
  const Deadline give_up = Deadline::In(HasDownloadedMuch() ? policy.under_way : policy.at_start);
  Duration pause = policy.first_pause;
  while (MayPass(result.status()) && pause < give_up.Left()) {
    PauseUnlessStopped(pause, stop_);
    result = stop_ ? absl::AbortedError("") : request(Deadline::In(kPieceAtMost));
    pause = std::min(2 * pause, policy.longest_pause);
  }
  begin_ += Clock::now() - failed_at;  // The rate limit gives no credit for the wait.
  return result;
}

absl::Status FileReader::Read(const BackupFile& file, const std::function<bool(std::string_view)>& to,
                              std::int64_t from) {
  bool more = true;
  for (std::int64_t offset = from; more && offset < file.bytes;) {
    if (stop_) return absl::AbortedError("");
    auto got = WithRetries(
        [&](const Deadline& deadline) { return source_.Read(file, offset, buffer_.data(), buffer_.size(), deadline); });
    if (absl::IsNotFound(got.status())) return absl::AbortedError("");
    if (!got.ok()) return got.status();
    if (*got == 0) return absl::DataLossError(file.name + ": is shorter than its listed size");
    more = to(std::string_view(buffer_.data(), *got));
    offset += static_cast<std::int64_t>(*got);
    bytes_ += static_cast<double>(*got);
    Deadline(begin_ + FromSeconds(bytes_ / options_.max_rate)).Sleep();
    options_.on_progress();
  }
  return absl::OkStatus();
}

absl::StatusOr<Finding> FileReader::Check(const std::string& name, const std::vector<BackupFile>& pieces,
                                          MemberVisitor visitor) {
  ContentsCheck check(name, options_.wanted, 0, std::move(visitor));
  auto written = FindChecksum(name, [&](const std::string& file) {
    return WithRetries([&](const Deadline& deadline) { return source_.ReadSmall(file, deadline); });
  });
  if (absl::IsAborted(written.status())) return written.status();
  if (!written.ok()) {
    Finding finding = UnreadableFinding(written.status());
    if (absl::IsDataLoss(written.status())) finding.kind = FindingKind::kBadChecksumFile;
    return finding;
  }
  std::optional<Digest> digest;
  if (*written) digest.emplace((*written)->kind);
  std::optional<Etags> etags;
  if (!options_.part_sizes.empty() && pieces.size() == 1) etags.emplace(options_.part_sizes);
  bool wants_more = true;
  for (const BackupFile& part : pieces) {
    const absl::Status read = Read(part, [&](std::string_view piece) {
      if (digest) digest->Add(piece);
      if (etags) etags->Add(piece);
      const bool is_undecided = check.Add(piece) && !(options_.download && check.IsOpaque());
      // The checksums need every byte, even if the contents have turned out to be opaque.
      wants_more = is_undecided || digest || etags;
      return wants_more;
    });
    if (!read.ok()) return read;
    if (!wants_more) break;
  }
  Finding finding = check.Finish();
  const bool may_be_good = !IsBroken(finding.state) && !IsPending(finding.state);
  if (digest && (may_be_good || finding.state == FileState::kIncomplete) &&
      LowerHex(digest->Finish()) != (*written)->hex)
    return Finding{FileState::kChecksumMismatch, finding.contents_bytes};
  if (etags && may_be_good) finding.etags = etags->Finish();
  return finding;
}

std::optional<Finding> ReadWhole(Source& source, const BackupFile& file, const ReadOptions& options,
                                 const std::atomic<bool>& stop) {
  FileReader reader(source, options, stop);
  const absl::StatusOr<Finding> found = ReadBackupFile(file, reader);
  if (absl::IsAborted(found.status())) return std::nullopt;
  Finding finding = found.ok() ? *found : UnreadableFinding(found.status());
  finding.has_wasted_download = finding.state == FileState::kUnreadable && reader.HasDownloadedMuch();
  return finding;
}
