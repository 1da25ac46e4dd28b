#include "exporters/backup-status/eyes/custom_dump.h"

#include <algorithm>

#include "exporters/backup-status/zone.h"

namespace {

constexpr std::size_t kMaxList = 256 << 20;
constexpr int kDataBlock = 1, kBlobs = 3;

// Reads the fields of the format from a buffer. is_short() turns true when a field extends beyond its end.
class DumpFields {
 public:
  explicit DumpFields(std::string_view text) : text_(text) {}
  int Byte() {
    short_ |= at_ >= text_.size();
    return at_ >= text_.size() ? 0 : static_cast<unsigned char>(text_[at_++]);
  }
  void Skip(long long bytes) {
    if (bytes < 0 || static_cast<unsigned long long>(bytes) > text_.size() - at_)
      short_ = true;
    else
      at_ += static_cast<std::size_t>(bytes);
  }
  // A byte for the sign, then int_size bytes, the lowest first.
  long long Int() {
    const bool negative = Byte() != 0;
    long long value = 0;
    for (int i = 0; i < int_size; ++i) value |= static_cast<long long>(Byte()) << (8 * i);
    return negative ? -value : value;
  }
  // Returns false for a null string.
  bool Text(std::string* text = nullptr) {
    const long long length = Int();
    const std::size_t begin = at_;
    if (length > 0) Skip(length);
    if (text != nullptr && length > 0 && !short_) *text = text_.substr(begin, at_ - begin);
    return length >= 0;
  }
  bool is_short() const { return short_; }
  std::size_t at() const { return at_; }
  int int_size = 4;

 private:
  std::string_view text_;
  std::size_t at_ = 0;
  bool short_ = false;
};

// The header has the fields of a struct tm, in the zone of the machine on which pg_dump ran.
std::optional<double> ReadDumpTime(DumpFields& fields) {
  CivilTime t;
  for (int* field : {&t.second, &t.minute, &t.hour, &t.day, &t.month, &t.year})
    *field = static_cast<int>(std::clamp(fields.Int(), 0LL, 999LL));
  fields.Int();  // Whether it is summer time.
  t.month += 1;
  t.year += 1900;
  if (t.year < 2000) return std::nullopt;
  return Zone().ToUnix(t) + kMaxZoneLagSeconds;
}

// The format code of -Fc, and that of -Fd and -Ft, whose data is in separate files.
constexpr int kInOne = 1, kInFiles = 3;

class CustomDump : public Decoder {
 public:
  const std::vector<std::string>& parts() const { return parts_; }
  std::string why() const override { return why_; }
  std::optional<double> data_time() const override { return data_time_; }
  std::int64_t schema_bytes() const override { return static_cast<std::int64_t>(list_bytes_); }
  FileState Add(std::string_view piece, const Out& out) override {
    if (!listed_) {
      held_.append(piece);
      const FileState state = ReadList();
      if (state != FileState::kValid || !listed_) return state;
      out(std::string_view(held_).substr(0, list_bytes_));
      std::string rest = held_.substr(list_bytes_);
      held_.clear();
      return AddBlocks(rest, out);
    }
    return AddBlocks(piece, out);
  }
  // The file may end between two blocks, once every table has had its block.
  bool complete() const override { return listed_ && where_ == kBetween && held_.empty() && blocks_ == expected_; }

 private:
  // Parses the header and the table of contents, once they are complete.
  FileState ReadList() {
    DumpFields f(held_);
    f.Skip(5);  // PGDMP
    const int major = f.Byte(), minor = f.Byte();
    f.Byte();
    f.int_size = int_size_ = f.Byte();
    const int offset_size = f.Byte(), format = f.Byte();
    if (f.is_short()) return FileState::kValid;
    if (major != 1 || minor < 12 || minor > 16 || int_size_ < 4 || int_size_ > 8 || offset_size > 8 ||
        (format != kInOne && format != kInFiles)) {
      why_ = "a dump in a PostgreSQL format version that this release does not support";
      return FileState::kNotCheckable;
    }
    // Since 1.15 this is the compression method. Before, it was the level, with 0 for none.
    compression_ = minor >= 15 ? f.Byte() : static_cast<int>(f.Int()) != 0;
    data_time_ = ReadDumpTime(f);
    for (int i = 0; i < 3; ++i) f.Text();  // database and versions
    list_begin_ = f.at();
    const long long entries = f.Int();
    expected_ = 0;
    parts_.clear();
    for (long long entry = 0; entry < entries && !f.is_short(); ++entry) {
      f.Int();
      expected_ += f.Int() != 0;  // it has data
      std::string kind;
      for (int i = 0; i < 4; ++i) f.Text(&kind);  // ids, name, kind
      f.Int();
      for (int i = 0; i < (minor >= 14 ? 6 : 5); ++i) f.Text();  // statements and places
      if (minor >= 16) f.Int();
      f.Text();
      f.Text();
      while (f.Text() && !f.is_short()) {
      }  // on what it depends
      std::string part;
      if (format == kInOne) f.Skip(1 + offset_size);
      // Large objects have their own list. In a tar archive this field holds a name that no file has.
      else if (f.Text(&part) && !part.empty() && (kind != "BLOBS" || part.ends_with(".toc")))
        parts_.push_back(part);
    }
    if (f.is_short()) return held_.size() > kMaxList ? FileState::kCorrupt : FileState::kValid;
    if (format == kInFiles) expected_ = 0;
    listed_ = true;
    list_bytes_ = f.at();
    return FileState::kValid;
  }

  FileState AddBlocks(std::string_view piece, const Out& out) {
    while (!piece.empty()) {
      // pg_dump rewrites the table of contents with the offsets. Since PostgreSQL 16, `pg_dump -Fc >file` appends that
      // copy instead, without statistics, and pg_restore ignores it.
      if (complete()) {
        trailing_bytes_ += piece.size();
        return trailing_bytes_ > list_bytes_ - list_begin_ ? FileState::kTrailingGarbage : FileState::kValid;
      }
      if (where_ == kInChunk) {
        const auto taken = std::min<unsigned long long>(chunk_, piece.size());
        if (auto state = Decode(piece.substr(0, taken), out); state != FileState::kValid) return state;
        piece.remove_prefix(taken);
        chunk_ -= taken;
        if (chunk_ == 0) where_ = kChunk;
        continue;
      }
      // A field may span two pieces.
      const std::size_t needed = static_cast<std::size_t>(int_size_) + (where_ == kBetween ? 2 : 1);
      const std::size_t taken = std::min(needed - held_.size(), piece.size());
      held_.append(piece.substr(0, taken));
      piece.remove_prefix(taken);
      if (held_.size() < needed) break;
      if (!ReadField()) return FileState::kCorrupt;
      held_.clear();
    }
    return FileState::kValid;
  }

  bool ReadField() {
    DumpFields f(held_);
    f.int_size = int_size_;
    if (where_ == kBetween) {
      const int kind = f.Byte();
      blobs_ = kind == kBlobs;
      ++blocks_;
      where_ = blobs_ ? kBlob : kChunk;
      return (kind == kDataBlock || kind == kBlobs) && f.Int() > 0 && blocks_ <= expected_;
    }
    const long long value = f.Int();
    if (where_ == kBlob) {
      where_ = value == 0 ? kBetween : kChunk;
      return value >= 0;
    }
    if (value > 0) {
      chunk_ = static_cast<unsigned long long>(value);
      where_ = kInChunk;
      return true;
    }
    const bool whole = !decoder_ || decoder_->complete();
    decoder_.reset();
    where_ = blobs_ ? kBlob : kBetween;
    return value == 0 && whole;
  }

  FileState Decode(std::string_view bytes, const Out& out) {
    if (!decoder_ && compression_ == 1) decoder_ = MakeGzipDecoder();  // It also reads the zlib format.
    if (!decoder_ && compression_ == 2) decoder_ = MakeLz4Decoder();
    if (!decoder_ && compression_ == 3) decoder_ = MakeZstdDecoder();
    if (!decoder_) {
      out(bytes);
      return FileState::kValid;
    }
    const FileState state = decoder_->Add(bytes, out);
    return state == FileState::kValid || state == FileState::kNotCheckable ? state : FileState::kCorrupt;
  }

  std::string why_;
  std::optional<double> data_time_;
  std::vector<std::string> parts_;
  enum Where { kBetween, kBlob, kChunk, kInChunk } where_ = kBetween;
  std::string held_;  // until the list, or a field, is whole
  bool listed_ = false, blobs_ = false;
  std::size_t list_begin_ = 0, list_bytes_ = 0;  // where the list begins and ends
  std::size_t trailing_bytes_ = 0;
  int int_size_ = 4, compression_ = 0, expected_ = 0, blocks_ = 0;
  unsigned long long chunk_ = 0;  // what is left of it
  std::unique_ptr<Decoder> decoder_;
};

}  // namespace

std::vector<std::string> PartsInToc(std::string_view toc) {
  CustomDump dump;
  dump.Add(toc, [](std::string_view) {});
  return dump.parts();
}

std::unique_ptr<Decoder> MakeCustomDumpDecoder() { return std::make_unique<CustomDump>(); }
