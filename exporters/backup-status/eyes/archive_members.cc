#include "exporters/backup-status/eyes/archive_members.h"

#include <algorithm>

#include "common/dumps/wal_names.h"
#include "common/utf8.h"
#include "exporters/backup-status/eyes/contents.h"
#include "exporters/backup-status/eyes/custom_dump.h"
#include "exporters/backup-status/eyes/kinds.h"
#include "exporters/backup-status/eyes/manifests.h"

namespace {

constexpr std::size_t kMaxMembers = 100'000;
constexpr std::size_t kMaxTocBytes = 64 << 20;

// pg_basebackup writes one archive for the data directory, one for the WAL, and one for each tablespace.
bool IsPartOfBaseBackup(std::string_view name) {
  const bool is_tablespace = name.starts_with("PG_") && name.find('/') != name.npos;
  const bool is_wal = name.find('/') == name.npos && ParseWalName(name);
  return BaseName(name) == "backup_label" || is_wal || is_tablespace;
}

// The settings in a Teleporter archive of Pi-hole 6 and 5.
bool IsPiholeSettings(std::string_view name) { return name == "etc/pihole/pihole.toml" || name == "setupVars.conf"; }

long FoldersAbove(const std::string& name) { return std::count(name.begin(), name.end(), '/'); }

}  // namespace

ArchiveMembers::ArchiveMembers(Contents wanted, int depth, MemberVisitor visitor)
    : wanted_(wanted), depth_(depth), visitor_(std::move(visitor)) {}
ArchiveMembers::~ArchiveMembers() = default;

void ArchiveMembers::Begin(std::string name) {
  name_ = name.starts_with("./") ? name.substr(2) : std::move(name);
  if (!visitor_) member_ = std::make_unique<ContentsCheck>(name_, Contents::kAuto, depth_ + 1);
  text_.clear();
  member_bytes_ = 0;
}

void ArchiveMembers::Add(std::string_view piece) {
  if (member_) member_->Add(piece);
  member_bytes_ += static_cast<std::int64_t>(piece.size());
  const std::string_view last = BaseName(name_);
  const bool is_parsed =
      last == "toc.dat" || last == "backup_label" || last == "pg_control" || last == "tablespace_map";
  if (is_parsed && text_.size() < kMaxTocBytes) text_ += piece;
}

void ArchiveMembers::End() {
  if (visitor_) return visitor_(name_, member_bytes_, text_);
  NoteStructure();
  NoteFinding(member_->Finish());
  member_.reset();
}

void ArchiveMembers::AddOpaque(std::string why, FindingKind kind) {
  opaque_ = Finding{.state = FileState::kNotCheckable, .note = std::move(why), .kind = kind};
}

void ArchiveMembers::NoteStructure() {
  const std::string folder = name_.substr(0, name_.size() - BaseName(name_).size());
  if (names_.size() < kMaxMembers) {
    names_.insert(WithoutCompression(name_));
    layout_.AddFile(name_);
  }
  if (BaseName(name_) == "toc.dat")
    for (auto& part : PartsInToc(text_)) required_parts_.insert(folder + part);
  if (BaseName(name_) == "backup_label") DescribeBaseBackup(text_, "", base_backup_);
  if (BaseName(name_) == "pg_control") DescribeBaseBackup("", text_, base_backup_);
}

void ArchiveMembers::NoteFacts(const Finding& found, Payload payload) {
  if (base_backup_.first_wal.empty() && !found.first_wal.empty()) base_backup_ = found;
  const bool is_schema = BaseName(name_) == "toc.dat" || (BaseName(name_) == "restore.sql" && !required_parts_.empty());
  if (!is_schema) data_bytes_ += found.data_bytes.value_or(found.contents_bytes);
  may_have_data_ |= !is_schema && !found.has_no_data && member_bytes_ > 0;
  data_time_ = std::max(data_time_, found.data_time);
  // The append-only file of Redis may be much newer than the snapshot beside it.
  const bool is_data = (payload != Payload::kNone && !member_->has_only_globals()) || name_.ends_with(".aof");
  has_undated_data_ |= is_data && !found.data_time;
}

Finding ArchiveMembers::Valid(std::int64_t bytes) const {
  const bool is_base_backup = !base_backup_.first_wal.empty();
  Finding finding = is_base_backup ? base_backup_ : Finding();
  finding.state = FileState::kValid;
  finding.contents_bytes = bytes;
  finding.data_bytes = data_bytes_;
  finding.has_no_data = !may_have_data_;
  if (!is_base_backup && !has_undated_data_) finding.data_time = data_time_;
  // A deeper file belongs to an application, whose users may have uploaded anything.
  if (damaged_ && !is_base_backup && layout_.IsAmongDumps(damaged_->name)) finding.damage = damaged_->finding.damage;
  return finding;
}

void ArchiveMembers::NoteDamage(const Finding& found) {
  const bool is_cut = found.state == FileState::kTruncated || found.state == FileState::kIncomplete;
  const bool is_damaged = (is_cut || found.state == FileState::kCorrupt) && !PieceOf(name_);
  if (!is_damaged && found.damage.empty()) return;
  if (damaged_ && FoldersAbove(damaged_->name) <= FoldersAbove(name_)) return;
  damaged_ = {name_, found};
  if (is_damaged) damaged_->finding.damage = Abbreviate(name_, 200) + " in it is " + FileStateWords(found.state);
}

bool ArchiveMembers::HasOnlyOtherFiles() const {
  const bool is_in_dump =
      IsNamedLikeDump(name_) || IsPartOfDirectoryDump(name_) || (member_ && member_->payload() != Payload::kNone);
  const bool has_had_dump =
      payload_ != Payload::kNone || broken_ || suspect_ || opaque_ || !layout_.FoldersWithoutToc().empty();
  return !visitor_ && !name_.empty() && !is_in_dump && !has_had_dump;
}

void ArchiveMembers::NoteFinding(Finding found) {
  if (member_->payload() == Payload::kNone || !IsBroken(found.state)) NoteDamage(found);
  // The archive is intact, so the member was cut off before it was added.
  if (found.state == FileState::kTruncated) found.state = FileState::kIncomplete;
  const bool is_failed_output = text_.empty() || found.kind == FindingKind::kErrorOutput;
  const bool is_toc = BaseName(name_) == "toc.dat" && (is_failed_output || IsToc(text_));
  const bool is_temporary = BaseName(name_).starts_with("temp-") && name_.ends_with(".rdb");  // Redis was saving.
  const Payload payload = is_temporary                          ? Payload::kNone
                          : is_toc || IsPartOfBaseBackup(name_) ? Payload::kPostgres
                                                                : member_->payload();
  if (is_toc) found.data_time = member_->dump_time();
  NoteFacts(found, payload);
  const bool is_named_so = IsNamedLikeDump(name_) || WithoutCompression(name_).ends_with(".rdb");
  const bool is_opaque = found.state == FileState::kNotCheckable && !is_toc && !IsPartOfBaseBackup(name_);
  if (is_opaque && (payload != Payload::kNone || found.kind == FindingKind::kEncrypted))
    AddOpaque("an archive in which " + name_ + " is " + found.note, found.kind);
  found.note = name_ + " in it is " + FileStateWords(found.state) + (found.note.empty() ? "" : ": " + found.note);

  if (!is_opaque) payload_ = std::max(payload_, payload);
  if (IsPiholeSettings(name_) && member_bytes_ > 0) payload_ = std::max(payload_, Payload::kPihole);
  if (!is_opaque && payload == Payload::kPostgres && !member_->has_only_globals()) layout_.AddDump(name_);
  if (!IsBroken(found.state) || is_temporary) return;
  const bool is_broken_dump = is_toc || member_->payload() != Payload::kNone;
  if (is_broken_dump || (is_named_so && found.kind == FindingKind::kErrorOutput)) {
    broken_ = found;
  } else if (is_named_so && found.state != FileState::kWrongFormat) {
    if (!suspect_ || FoldersAbove(name_) < FoldersAbove(suspect_->name)) suspect_ = {name_, found};
  } else if (IsPartOfDirectoryDump(name_) && broken_parts_.size() < kMaxMembers) {
    if (found.state == FileState::kEmpty) found.state = FileState::kIncomplete;
    broken_parts_[WithoutCompression(name_)] = found;
  }
}

std::optional<Finding> ArchiveMembers::MissingPart() const {
  for (auto& part : required_parts_)
    if (auto broken = broken_parts_.find(part); broken != broken_parts_.end()) return broken->second;
  if (names_.size() >= kMaxMembers) return std::nullopt;
  if (const auto folders = layout_.FoldersWithoutToc(); !folders.empty())
    return Finding{FileState::kIncomplete, 0, {}, folders.front() + "/toc.dat is missing"};
  for (auto& part : required_parts_)
    if (!names_.contains(part)) return Finding{FileState::kIncomplete, 0, {}, part + " is missing"};
  return std::nullopt;
}

Finding ArchiveMembers::Finish(const std::string& format, std::int64_t bytes) const {
  if (visitor_) return {FileState::kValid, bytes};
  if (broken_) return *broken_;
  if (names_.empty() && !opaque_) return {FileState::kEmpty, 0, {}, "no file is in the " + format + " archive"};
  if (auto missing = MissingPart()) return *missing;
  const bool is_base_backup = names_.contains("backup_label");
  if (suspect_ && !is_base_backup && layout_.IsAmongDumps(suspect_->name)) return suspect_->finding;
  if (names_.size() >= kMaxMembers && !required_parts_.empty())
    return {FileState::kNotCheckable, bytes, {}, "a directory-format dump in an archive of more than 100000 files"};
  const bool has_wanted_dump =
      wanted_ == Contents::kPgDump ? payload_ == Payload::kPostgres : payload_ != Payload::kNone;
  if (has_wanted_dump) return Valid(bytes);
  if (opaque_) return {.state = opaque_->state, .contents_bytes = bytes, .note = opaque_->note, .kind = opaque_->kind};
  if (wanted_ == Contents::kPgDump)
    return {FileState::kIncomplete, bytes, {}, "no PostgreSQL dump is in the " + format + " archive"};
  return {.state = FileState::kNotCheckable,
          .contents_bytes = bytes,
          .note = "an intact " + format + " archive without a database dump",
          .kind = FindingKind::kWithoutDump};
}
