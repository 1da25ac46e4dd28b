#include "exporters/backup-status/eyes/manifests.h"

#include <algorithm>

#include "common/dumps/wal_names.h"
#include "common/json.h"
#include "common/text/quantity.h"
#include "common/text/strings.h"
#include "common/utf8.h"
#include "exporters/backup-status/eyes/little_endian.h"
#include "exporters/backup-status/zone.h"

namespace {

constexpr std::size_t kMaxManifestLine = 1 << 20;

// Both tools write each file as one flat JSON object. Searching it takes a fraction of the time of a parser. `key`
// includes its quotes and the colon, which no value can contain unescaped.
std::string_view FlatValue(std::string_view object, std::string_view key) {
  const std::size_t at = object.find(key);
  return at == object.npos ? "" : Trim(object.substr(at + key.size()), " ");
}

std::optional<std::int64_t> FlatNumber(std::string_view object, std::string_view key) {
  const std::string_view value = FlatValue(object, key);
  // Fifteen digits are a petabyte, and keep sums far from an overflow.
  return ParseExact<std::int64_t>(value.substr(0, std::min<std::size_t>(value.find_first_not_of("0123456789"), 15)));
}

// Returns the JSON string with which `text` begins.
std::optional<std::string> LeadingString(std::string_view text) {
  if (!text.starts_with('"')) return std::nullopt;
  std::size_t end = 1;
  while (end < text.size() && text[end] != '"') end += text[end] == '\\' ? 2 : 1;
  if (end >= text.size()) return std::nullopt;
  const std::string_view inner = text.substr(1, end - 1);
  if (inner.find('\\') == inner.npos) return std::string(inner);
  const auto parsed = Json::Parse(text.substr(0, end + 1));
  if (!parsed.ok()) return std::nullopt;
  return std::string(parsed->view().String().value_or(""));
}

}  // namespace

void FileSizes::Add(std::string_view name, std::int64_t bytes) {
  sizes_.emplace_back(std::hash<std::string_view>()(name), bytes);
}

void FileSizes::Sort() {
  std::sort(sizes_.begin(), sizes_.end());
  sizes_.shrink_to_fit();
}

std::optional<std::int64_t> FileSizes::Of(std::string_view name) const {
  const std::size_t hash = std::hash<std::string_view>()(name);
  const auto found = std::lower_bound(sizes_.begin(), sizes_.end(), std::pair(hash, std::int64_t{0}));
  return found != sizes_.end() && found->first == hash ? std::optional(found->second) : std::nullopt;
}

void ManifestCheck::Add(std::string_view piece) {
  while (!piece.empty()) {
    const std::size_t end = piece.find('\n');
    const std::string_view part = piece.substr(0, end == piece.npos ? end : end + 1);
    line_ += part.substr(0, kMaxManifestLine - line_.size());
    piece.remove_prefix(part.size());
    if (end != piece.npos) TakeLastLine();
  }
}

void ManifestCheck::TakeLastLine() {
  if (!line_.empty()) Take(line_);
  line_.clear();
}

void ManifestCheck::Compare(std::string_view name, std::optional<std::int64_t> found, std::int64_t expected,
                            bool may_be_larger) {
  if (found == expected || (found > expected && may_be_larger) || faults_++ > 0) return;
  first_fault_ =
      Abbreviate(name, 200) +
      (found ? " has " + Quantity(*found, "byte", "bytes") + " instead of " + std::to_string(expected) : " is missing");
}

Finding ManifestCheck::Faults() const {
  if (faults_ == 0) return {FileState::kValid};
  const std::string more =
      faults_ > 1 ? ", and " + Quantity(faults_ - 1, "more differs", "more differ") + " from the manifest" : "";
  return {FileState::kIncomplete, 0, {}, first_fault_ + more};
}

void BaseManifestCheck::Take(std::string_view line) {
  if (line.starts_with("\"Manifest-Checksum\":")) {
    checksum_ = LeadingString(FlatValue(line, "\"Manifest-Checksum\":"));
    return;
  }
  digest_.Add(line);
  // The ranges are listed from the newest timeline to the oldest.
  if (const auto end = LeadingString(FlatValue(line, "\"End-LSN\":"))) end_lsn_ = ParseLsn(*end).value_or(0);
  // A name that is not UTF-8 has the key Encoded-Path. PostgreSQL gives no such names to its own files.
  const auto path = LeadingString(FlatValue(line, "\"Path\":"));
  const auto bytes = FlatNumber(line, "\"Size\":");
  if (!path || !bytes) return;
  // As pg_verifybackup does, this allows for a backup that has been prepared to start as a standby.
  if (*path == "postgresql.auto.conf" || path->ends_with(".signal")) return;
  Compare(*path, size_of_(*path), *bytes, path->ends_with(".conf"));
}

Finding BaseManifestCheck::Finish() {
  TakeLastLine();
  if (!checksum_) return {FileState::kIncomplete, 0, {}, "backup_manifest has no end"};
  if (*checksum_ != LowerHex(digest_.Finish()))
    return {FileState::kCorrupt, 0, {}, "the checksum of backup_manifest is wrong"};
  return Faults();
}

void PgbackrestManifestCheck::Take(std::string_view line) {
  line = Trim(line);
  if (line.starts_with('[')) {
    section_ = line;
  } else if (section_ == "[target:file]" && !line.empty()) {
    const std::size_t equals = std::min(line.rfind("={"), line.size());
    TakeFile(line.substr(0, equals), line.substr(equals));
  } else if (line == "option-compress=true") {
    ending_ = ".gz";  // Before 2.25 there was no other type.
  } else if (const auto type = LeadingString(LineAfter(line, "option-compress-type="))) {
    ending_ = *type == "none" ? "" : "." + *type;
  } else if (LeadingString(LineAfter(line, "backrest-checksum="))) {
    has_end_ = section_ == "[backrest]";
  }
}

void PgbackrestManifestCheck::TakeFile(std::string_view name, std::string_view fields) {
  const auto bytes = FlatNumber(fields, "\"size\":");
  is_damaged_ |= !bytes || !fields.ends_with('}');
  if (bytes.value_or(0) == 0) return;  // A restore creates empty files by itself.
  const std::int64_t stored_bytes = FlatNumber(fields, "\"repo-size\":").value_or(*bytes);
  const std::string label = LeadingString(FlatValue(fields, "\"reference\":")).value_or(label_);
  const bool has_block_map = FlatNumber(fields, "\"bim\":") || FlatNumber(fields, "\"bi\":");
  has_block_maps_ |= has_block_map;
  const auto bundle = FlatNumber(fields, "\"bni\":");
  const std::string stored =
      bundle ? "bundle/" + std::to_string(*bundle) : std::string(name) + (has_block_map ? ".pgbi" : ending_);
  const std::int64_t offset = bundle ? FlatNumber(fields, "\"bno\":").value_or(0) : 0;
  Compare(label + "/" + stored, size_of_(label, stored), offset + stored_bytes, bundle.has_value());
}

Finding PgbackrestManifestCheck::Finish() {
  TakeLastLine();
  if (!is_whole()) return {FileState::kIncomplete, 0, {}, "backup.manifest is missing, cut off or damaged"};
  return Faults();
}

void RepositoryListing::Add(std::string_view piece) {
  for (const char c : piece) {
    const bool begins_line = std::exchange(previous_, c) == '\n';
    // Warnings may precede the object.
    if (has_end_ || (depth_ == 0 && !(c == '{' && begins_line))) continue;
    if (depth_ > 0 && entry_.size() < kMaxManifestLine) entry_ += c;
    if (in_string_) {
      in_string_ = is_escaped_ || c != '"';
      is_escaped_ = !is_escaped_ && c == '\\';
    } else if (c == '"') {
      in_string_ = true;
    } else if (c == '{') {
      depth_ = std::min(depth_ + 1, 64);
    } else if (c == '}') {
      has_end_ = --depth_ == 0;
      if (depth_ == 1) TakeEntry();
    }
  }
}

void RepositoryListing::TakeEntry() {
  const auto name = LeadingString(Trim(entry_, ", \n"));
  const auto bytes = FlatNumber(entry_, "\"size\":");
  if (name && bytes) visit_(*name, *bytes, FlatNumber(entry_, "\"time\":").value_or(0));
  entry_.clear();
}

std::string_view LineAfter(std::string_view text, std::string_view start) {
  for (std::size_t at = text.find(start); at != text.npos; at = text.find(start, at + 1)) {
    if (at > 0 && text[at - 1] != '\n') continue;
    const std::string_view rest = text.substr(at + start.size());
    return rest.substr(0, rest.find('\n'));
  }
  return "";
}

// The offsets are those of ControlFileData from PostgreSQL 10 on. Only version 11 has the checkpoint's time elsewhere.
static std::optional<double> StandbyCheckpointTime(std::string_view control) {
  constexpr std::uint64_t kInArchiveRecovery = 5;
  constexpr std::uint64_t kYear2000 = 946'684'800;
  constexpr std::uint64_t kYear2200 = 7'258'118'400;
  if (control.size() < 112 || LittleEndian(control, 16, 4) != kInArchiveRecovery) return std::nullopt;
  const std::uint64_t time = LittleEndian(control, LittleEndian(control, 8, 4) == 1100 ? 96 : 104, 8);
  return time > kYear2000 && time < kYear2200 ? std::optional(static_cast<double>(time)) : std::nullopt;
}

void DescribeBaseBackup(std::string_view label, std::string_view control, Finding& finding) {
  if (control.size() >= 8) {
    finding.system_id = LittleEndian(control, 0, 8);
    finding.standby_checkpoint_at = StandbyCheckpointTime(control);
  }
  // START WAL LOCATION: 0/6000028 (file 000000010000000000000006)
  const std::vector<std::string_view> start = SplitWords(LineAfter(label, "START WAL LOCATION: "), " ()");
  if (start.size() != 3 || !ParseLsn(start[0]) || !ParseWalName(start[2])) return;
  finding.first_wal = start[2];
  finding.id = start[0];
  finding.parent = LineAfter(label, "INCREMENTAL FROM LSN: ");
  finding.data_time = LatestTimeOf(LineAfter(label, "START TIME: "));
}
