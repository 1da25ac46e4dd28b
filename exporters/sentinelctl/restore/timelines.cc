#include "exporters/sentinelctl/restore/wal.h"

#include <unistd.h>

#include <algorithm>

#include "absl/strings/str_format.h"
#include "common/system/errors.h"
#include "common/system/file.h"
#include "common/text/strings.h"
#include "common/text/utc_text.h"
#include "exporters/sentinelctl/restore/messages.h"

namespace sentinelctl::restore {
namespace {

constexpr std::uint64_t kLogBytes = std::uint64_t{1} << 32;
constexpr std::size_t kMaxHistoryBytes = 16 << 20;

// Parses "... lsn: 0/06000028, prev 0/05000100, desc: COMMIT 2026-01-02 03:04:05.678901 UTC", if it is from `from_lsn`
// on. COMMIT_PREPARED has the transaction's number and a colon before the time.
std::optional<double> CommitTimeIn(std::string_view record, std::uint64_t from_lsn) {
  const auto lsn = ParseLsn(TextBetween(record, "lsn: ", ",").value_or(""));
  const auto words = TextBetween(record, "desc: COMMIT", " UTC");
  if (!lsn || *lsn < from_lsn || !words) return std::nullopt;
  const std::size_t colon = words->find(": ");
  return ParseTime(words->substr(colon == words->npos ? 0 : colon + 1), {"%Y-%m-%d %H:%M:%E*S"});
}

// Reads the WAL that recovery has not replayed. It keeps no segment, because each may have a gigabyte.
struct BranchReader {
  const Workspace& workspace;
  const WalArchive& archive;
  const WalFormat& format;

  absl::StatusOr<bool> Has(const Segment& segment) const {
    const auto found = archive.fetch(format.Name(segment));
    unlink((workspace.input + "/" + format.Name(segment)).c_str());
    return found;
  }

  // Not every archive can be listed, so the steps double until a segment is absent, and then halve.
  absl::StatusOr<Segment> LastAfter(Segment last) const {
    bool is_growing = true;
    for (std::uint64_t step = 1; step > 0; step = is_growing ? step * 2 : step / 2) {
      const auto found = Has({last.timeline, last.number + step});
      if (!found.ok()) return found.status();
      if (*found) last.number += step;
      is_growing = is_growing && *found && step < kLogBytes;
    }
    return last;
  }

  absl::StatusOr<std::optional<double>> LastCommitIn(const Segment& segment, std::uint64_t from_lsn) const {
    const std::string name = format.Name(segment);
    const auto found = archive.fetch(name);
    if (!found.ok()) return found.status();
    if (!*found) return std::nullopt;
    const auto records = DumpWal(workspace, format, "Transaction", name, name);
    unlink((workspace.input + "/" + name).c_str());
    if (!records.ok()) return records.status();
    std::optional<double> last;
    for (const std::string_view record : SplitWords(records->text, "\n"))
      last = std::max(last, CommitTimeIn(record, from_lsn));
    return last;
  }

  absl::StatusOr<std::optional<double>> LastCommitOn(std::uint32_t timeline, std::uint64_t from_lsn) const {
    const std::uint64_t first = from_lsn / format.segment_bytes;
    const auto last = LastAfter({timeline, first});
    if (!last.ok()) return last.status();
    for (std::uint64_t number = last->number;; --number) {
      const auto commit = LastCommitIn({timeline, number}, from_lsn);
      if (!commit.ok() || *commit || number == first) return commit;
    }
  }
};

}  // namespace

Segment WalFormat::Parse(std::string_view name) const {
  const std::optional<WalFile> file = ParseWalName(name);
  return file ? Segment{file->timeline, file->Number(segment_bytes)} : Segment();
}

std::string WalFormat::Name(const Segment& segment) const {
  return WalName(segment.timeline, segment.number, segment_bytes);
}

absl::StatusOr<WalRecords> DumpWal(const Workspace& workspace, const WalFormat& format, const std::string& manager,
                                   const std::string& first, const std::string& last) {
  const std::string folder = workspace.input + "/";
  auto waldump = Child::Start(InUtc(workspace.sandbox.Confined(
      {format.programs + "/pg_waldump", "--rmgr=" + manager, "--path=" + folder, first, last},
      {.readable = {folder}})));
  if (!waldump.ok()) return waldump.status();
  const absl::Status finished = waldump->Finish();
  WalRecords records{.text = waldump->Log(), .is_whole = finished.ok()};
  const auto says = [&](const char* words) { return records.text.find(words) != std::string::npos; };
  // It fails where valid WAL ends, and at a record that continues in the next segment.
  if (finished.ok() || says("error in WAL record") || says("could not find a valid record")) return records;
  return finished;
}

absl::StatusOr<std::vector<Fork>> FetchForks(const Workspace& workspace, const WalArchive& archive,
                                             std::uint32_t timeline) {
  std::vector<Fork> forks;
  const auto found = timeline > 1 ? archive.fetch(HistoryName(timeline)) : false;
  if (!found.ok()) return found.status();
  if (!*found) return forks;
  const auto text = ReadFile(workspace.input + "/" + HistoryName(timeline), kMaxHistoryBytes);
  if (!text.ok()) return Named(HistoryName(timeline), text.status());
  for (const WalBranch& branch : ParseWalHistory(*text)) {
    if (!forks.empty()) forks.back().to = branch.parent;
    forks.push_back({.from = branch.parent, .to = timeline, .lsn = branch.position});
  }
  return forks;
}

absl::Status CheckOtherTimelines(const Workspace& workspace, const WalArchive& archive, const WalFormat& format,
                                 const RecoveredPath& path) {
  auto taken = FetchForks(workspace, archive, path.last_timeline);
  if (!taken.ok()) return taken.status();
  // The first segment of a timeline also holds the WAL before the fork, where recovery may have stopped.
  while (!taken->empty() && taken->back().lsn > path.last_lsn) taken->pop_back();
  if (taken->empty()) return absl::OkStatus();
  const std::uint32_t followed = taken->back().to;
  const BranchReader reader{workspace, archive, format};
  for (std::uint32_t next = followed; next > path.first_timeline; --next) {
    const std::uint32_t timeline = next - 1;
    // Of an ancestor, the part after the fork was not replayed. Of any other timeline, nothing was.
    const auto left = std::ranges::find(*taken, timeline, &Fork::from);
    const auto own = left != taken->end() ? std::vector{*left} : FetchForks(workspace, archive, timeline);
    if (!own.ok()) return own.status();
    if (own->empty()) continue;
    const auto commit = reader.LastCommitOn(timeline, own->back().lsn);
    if (!commit.ok()) return commit.status();
    if (commit->value_or(0) <= path.until) continue;
    return absl::DataLossError(absl::StrFormat(
        "recovery followed timeline %d until %s, but timeline %d has a commit at %s. If a test restore has archived "
        "timeline %d, move its files out of the archive. Otherwise choose one with --setting "
        "recovery_target_timeline=N",
        followed, UtcText(path.until, "%F %T UTC"), timeline, UtcText(**commit, "%F %T UTC"), followed));
  }
  return absl::OkStatus();
}

}  // namespace sentinelctl::restore
