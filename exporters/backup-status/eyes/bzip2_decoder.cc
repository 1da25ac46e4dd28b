#include <vector>

#include "bzlib.h"

#include "exporters/backup-status/eyes/decoder.h"

namespace {

class Bzip2Decoder : public Decoder {
 public:
  Bzip2Decoder() : buffer_(64 << 10) { usable_ = BZ2_bzDecompressInit(&stream_, 0, 0) == BZ_OK; }
  ~Bzip2Decoder() override { BZ2_bzDecompressEnd(&stream_); }

  FileState Add(std::string_view piece, const Out& out) override {
    if (!usable_) return FileState::kUnreadable;
    stream_.next_in = const_cast<char*>(piece.data());
    stream_.avail_in = static_cast<unsigned>(piece.size());
    bool full = false;
    while (stream_.avail_in > 0 || full) {
      if (complete_ && !BeginAgain()) return FileState::kUnreadable;
      stream_.next_out = buffer_.data();
      stream_.avail_out = static_cast<unsigned>(buffer_.size());
      const int result = BZ2_bzDecompress(&stream_);
      const std::size_t got = buffer_.size() - stream_.avail_out;
      if (got > 0) {
        between_ = false;
        out({buffer_.data(), got});
      }
      if (result == BZ_MEM_ERROR) return FileState::kUnreadable;
      if (result == BZ_DATA_ERROR_MAGIC && between_) return FileState::kTrailingGarbage;
      if (result != BZ_OK && result != BZ_STREAM_END) return FileState::kCorrupt;
      complete_ = result == BZ_STREAM_END;
      between_ = between_ || complete_;
      full = stream_.avail_out == 0 && !complete_;
    }
    return FileState::kValid;
  }
  bool complete() const override { return complete_; }

 private:
  // Starts the next stream. The library leaves the rest of the input in place.
  bool BeginAgain() {
    BZ2_bzDecompressEnd(&stream_);
    usable_ = BZ2_bzDecompressInit(&stream_, 0, 0) == BZ_OK;
    complete_ = false;
    return usable_;
  }
  std::vector<char> buffer_;
  bz_stream stream_{};
  bool usable_ = false, complete_ = false;
  bool between_ = false;  // A frame has ended, and no output has followed.
};

}  // namespace

std::unique_ptr<Decoder> MakeBzip2Decoder() { return std::make_unique<Bzip2Decoder>(); }
