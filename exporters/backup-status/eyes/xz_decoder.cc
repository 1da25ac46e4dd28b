#include <algorithm>
#include <vector>

#include "lzma.h"

#include "exporters/backup-status/eyes/decoder.h"

namespace {

constexpr std::uint64_t kUsualMemory = 256 << 20;

class XzDecoder : public Decoder {
 public:
  XzDecoder() : buffer_(64 << 10) { Begin(); }
  ~XzDecoder() override { lzma_end(&stream_); }

  FileState Add(std::string_view piece, const Out& out) override {
    if (!usable_) return FileState::kUnreadable;
    stream_.next_in = reinterpret_cast<const std::uint8_t*>(piece.data());
    stream_.avail_in = piece.size();
    while (stream_.avail_in > 0 || full_) {
      // Streams may be followed by zero padding in multiples of four bytes.
      while (complete_ && stream_.avail_in > 0 && *stream_.next_in == 0) {
        ++stream_.next_in;
        --stream_.avail_in;
        ++padding_;
      }
      if (complete_ && stream_.avail_in == 0) break;
      if (complete_ && padding_ % 4 != 0) return FileState::kTrailingGarbage;
      if (complete_) Begin();
      stream_.next_out = buffer_.data();
      stream_.avail_out = buffer_.size();
      const lzma_ret result = lzma_code(&stream_, LZMA_RUN);
      const std::size_t got = buffer_.size() - stream_.avail_out;
      full_ = stream_.avail_out == 0;
      if (got > 0) {
        between_ = false;
        out({reinterpret_cast<char*>(buffer_.data()), got});
      }
      complete_ = result == LZMA_STREAM_END;
      full_ &= !complete_;
      between_ |= complete_;
      needs_memory_ = result == LZMA_MEMLIMIT_ERROR || result == LZMA_MEM_ERROR;
      if (needs_memory_) return FileState::kNotCheckable;
      if (result == LZMA_FORMAT_ERROR && between_) return FileState::kTrailingGarbage;
      if (result != LZMA_OK && result != LZMA_STREAM_END && result != LZMA_BUF_ERROR) return FileState::kCorrupt;
    }
    return FileState::kValid;
  }
  bool complete() const override { return complete_ && padding_ % 4 == 0; }
  std::string why() const override {
    return needs_memory_ ? "compressed with an xz dictionary that needs more memory than is available" : "";
  }

 private:
  // Starts a stream. The library leaves the rest of the input in place.
  void Begin() {
    usable_ = lzma_stream_decoder(&stream_, std::max(kUsualMemory, MemoryToUse()), 0) == LZMA_OK;
    complete_ = false;
    padding_ = 0;
  }
  std::vector<std::uint8_t> buffer_;
  lzma_stream stream_ = LZMA_STREAM_INIT;
  bool usable_ = false, complete_ = false, full_ = false, needs_memory_ = false;
  int padding_ = 0;       // Zero bytes after the last stream.
  bool between_ = false;  // A frame has ended, and no output has followed.
};

}  // namespace

std::unique_ptr<Decoder> MakeXzDecoder() { return std::make_unique<XzDecoder>(); }
