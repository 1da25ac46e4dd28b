#include "exporters/backup-status/eyes/contents.h"

#include <algorithm>

#include "common/dumps/signatures.h"
#include "exporters/backup-status/eyes/custom_dump.h"
#include "exporters/backup-status/eyes/kinds.h"
#include "exporters/backup-status/eyes/manifests.h"

namespace {

constexpr std::size_t kBeginning = 512;  // The size of a tar header.
constexpr int kMaxNesting = 4;

// The data of an empty table consists of an end marker and blank lines.
bool ContainsRows(std::string_view data) { return data.find_first_not_of("\\.\n") != data.npos; }

}  // namespace

ContentsCheck::ContentsCheck(std::string name, Contents wanted, int depth, MemberVisitor visitor)
    : name_(std::move(name)),
      wanted_(wanted),
      depth_(depth),
      visitor_(std::move(visitor)),
      is_table_data_(IsPartOfDirectoryDump(name_) && !name_.ends_with("toc.dat")) {}

void ContentsCheck::Begin() {
  begun_ = true;
  if (is_table_data_) {
    if (WithoutCompression(name_) != name_) decoder_ = DecoderFor(name_, head_);
    if (!NameFits(name_, head_)) broken_ = {FileState::kCorrupt, 0, {}, "not compressed as its name says"};
    return;
  }
  const bool may_open = depth_ < kMaxNesting;
  if (IsToc(head_)) {
    decoder_ = MakeCustomDumpDecoder();
  } else if (IsRdb(head_)) {
    rdb_.emplace();
  } else if (may_open && (IsTar(head_) || IsZip(head_))) {
    members_ = std::make_unique<ArchiveMembers>(wanted_, depth_, visitor_);
    if (IsTar(head_))
      tar_.emplace(*members_);
    else
      zip_.emplace(*members_);
  } else if ((decoder_ = DecoderFor(name_, head_)) || IsTar(head_) || IsZip(head_)) {
    if (may_open)
      inner_ = std::make_unique<ContentsCheck>(WithoutCompression(name_), wanted_, depth_ + 1, visitor_);
    else
      broken_ = {FileState::kNotCheckable, 0, {}, "nested in more than four compressions or archives"};
  }
  // Only the outermost name belongs to a real file, and an encrypted file may have any name.
  if (depth_ > 0 || NameFits(name_, head_)) return;
  const Finding is = KindOf(name_, head_, Contents::kAuto);
  const std::string note = is.state == FileState::kWrongFormat ? is.note : "not compressed as its name says";
  if (is.kind != FindingKind::kEncrypted) broken_ = {.state = FileState::kWrongFormat, .note = note};
}

void ContentsCheck::TakeTableData(std::string_view data) {
  bytes_ += static_cast<std::int64_t>(data.size());
  has_rows_ = has_rows_ || ContainsRows(data);
  tail_ += data.substr(data.size() - std::min<std::size_t>(data.size(), 2));
  if (tail_.size() > 2) tail_.erase(0, tail_.size() - 2);
}

void ContentsCheck::TakeCustomDump(std::string_view contents) {
  has_rows_ = has_rows_ || (bytes_ >= decoder_->schema_bytes() && ContainsRows(contents));
  bytes_ += static_cast<std::int64_t>(contents.size());
}

void ContentsCheck::Take(std::string_view piece) {
  if (is_table_data_ && !decoder_) return TakeTableData(piece);
  if (!decoder_) bytes_ += static_cast<std::int64_t>(piece.size());
  if (decoder_) {
    const FileState state = decoder_->Add(piece, [this](std::string_view contents) {
      if (inner_)
        inner_->Add(contents);
      else if (is_table_data_)
        TakeTableData(contents);
      else
        TakeCustomDump(contents);
    });
    if (state != FileState::kValid) broken_ = {state, 0, {}, std::string(decoder_->why())};
  } else if (tar_) {
    tar_->Add(piece);
  } else if (zip_) {
    zip_->Add(piece);
  } else if (rdb_) {
    rdb_->Add(piece);
  } else {
    dump_.Add(piece);
  }
}

bool ContentsCheck::Add(std::string_view piece) {
  if (!begun_) {
    head_.append(piece);
    if (head_.size() < kBeginning) return true;
    Begin();
    if (broken_.state == FileState::kValid) Take(head_);
  } else if (broken_.state == FileState::kValid) {
    Take(piece);
  }
  return broken_.state == FileState::kValid;
}

Finding ContentsCheck::Finish() {
  Finding found = Judge();
  if (depth_ == 0 && IsBroken(found.state) && wanted_ != Contents::kPgDump && IsArchiveWithoutDump())
    found.kind = FindingKind::kWithoutDump;
  // A single piece of a split file looks broken, because only all pieces together form the dump.
  if (depth_ > 0 || !IsBroken(found.state) || found.state == FileState::kEmpty || !PieceOf(name_)) return found;
  return {FileState::kNotCheckable, found.contents_bytes, {}, "a piece of a file that was split"};
}

Finding ContentsCheck::Judge() {
  if (!begun_) {
    if (head_.empty() && (!is_table_data_ || HasRows(name_))) return {FileState::kEmpty};
    Begin();
    if (broken_.state == FileState::kValid) Take(head_);
  }
  // The contents are finished even if their compression is broken, so that payload() recognises a dump that ends early.
  Finding in = inner_ ? inner_->Finish() : Finding();
  if (broken_.state != FileState::kValid) return broken_;
  if (decoder_ && !decoder_->complete()) return {FileState::kTruncated, bytes_};
  // pg_dump writes blank lines after the rows of each table, even of an empty one.
  if (is_table_data_ && HasRows(name_) && tail_ != "\n\n")
    return {FileState::kIncomplete, bytes_, {}, "its last rows are missing"};
  if (is_table_data_) return {.state = FileState::kValid, .contents_bytes = bytes_, .has_no_data = !has_rows_};
  if (inner_) {
    // The compression is intact, so the contents were cut off before they were compressed.
    if (in.state == FileState::kTruncated) in.state = FileState::kIncomplete;
    return in;
  }
  if (decoder_ && !IsCustomDump(head_))
    return {FileState::kNotCheckable, bytes_, {}, "the table of contents of a directory-format dump, without its data"};
  if (decoder_)
    return {.state = FileState::kValid,
            .contents_bytes = bytes_,
            .data_time = dump_time(),
            .data_bytes = bytes_ - decoder_->schema_bytes(),
            .has_no_data = !has_rows_};
  if (tar_) return tar_->Finish();
  if (zip_) return zip_->Finish();
  if (!rdb_) return JudgePlain();
  const Finding rdb = rdb_->Finish();
  if (wanted_ != Contents::kPgDump || IsBroken(rdb.state)) return rdb;
  return {FileState::kWrongFormat, bytes_, {}, "an RDB file, not a PostgreSQL dump"};
}

Finding ContentsCheck::JudgePlain() {
  dump_.Finish();
  if (dump_.has_only_zeros())
    return {.state = FileState::kWrongFormat,
            .contents_bytes = bytes_,
            .note = "nothing but zeros",
            .kind = FindingKind::kErrorOutput};
  if (dump_.IsDump()) {
    if (dump_.has_hole()) return {FileState::kIncomplete, bytes_, {}, "it contains zero bytes"};
    if (!dump_.has_end()) return {FileState::kIncomplete, bytes_};
    if (!dump_.EndsWithStatement())
      return {FileState::kIncomplete, bytes_, {}, "an incomplete statement follows its end"};
    if (dump_.has_messages()) return {FileState::kCorrupt, bytes_, {}, "program messages are mixed into the SQL"};
    // Only `pg_dump --verbose` writes the time.
    const auto started = LatestTimeOf(LineAfter(dump_.head().substr(0, 1024), "-- Started on "));
    return {.state = FileState::kValid,
            .contents_bytes = bytes_,
            .kind = dump_.has_only_globals() ? FindingKind::kOnlyRoles : FindingKind::kOther,
            .data_time = started,
            .data_bytes = dump_.data_bytes(),
            .has_no_data = !dump_.has_data()};
  }
  Finding is = KindOf(name_, dump_.head(), wanted_);
  is.contents_bytes = bytes_;
  return is;
}

bool ContentsCheck::IsArchiveWithoutDump() const {
  return inner_ ? inner_->IsArchiveWithoutDump() : members_ && members_->HasOnlyOtherFiles();
}

bool ContentsCheck::IsOpaque() const {
  return dump_.head().size() == kFormatHeadBytes && !dump_.IsDump() && !dump_.has_only_zeros() &&
         KindOf(name_, dump_.head(), wanted_).state == FileState::kNotCheckable;
}

Payload ContentsCheck::payload() const {
  if (is_table_data_) return Payload::kNone;
  if (inner_) return inner_->payload();
  if (members_) return members_->payload();
  if (rdb_) return Payload::kRedis;
  return IsCustomDump(head_) || dump_.IsDump() ? Payload::kPostgres : Payload::kNone;
}

bool ContentsCheck::has_only_globals() const { return inner_ ? inner_->has_only_globals() : dump_.has_only_globals(); }
