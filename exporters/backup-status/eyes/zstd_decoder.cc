#include <vector>

#include "zstd.h"
#include "zstd_errors.h"

#include "exporters/backup-status/eyes/decoder.h"

namespace {

class ZstdDecoder : public Decoder {
 public:
  ZstdDecoder() : buffer_(ZSTD_DStreamOutSize()), stream_(ZSTD_createDStream()) {
    // `zstd --long=31` has a window of 2 GiB, and decompressing takes that much memory.
    constexpr int kUsual = 27, kLongest = 31;
    int window = kUsual;
    while (window < kLongest && (std::uint64_t{2} << window) <= MemoryToUse()) ++window;
    if (stream_ != nullptr) ZSTD_DCtx_setParameter(stream_, ZSTD_d_windowLogMax, window);
  }
  ~ZstdDecoder() override { ZSTD_freeDStream(stream_); }

  FileState Add(std::string_view piece, const Out& out) override {
    if (stream_ == nullptr) return FileState::kUnreadable;
    ZSTD_inBuffer in{piece.data(), piece.size(), 0};
    ZSTD_outBuffer to{};
    do {
      to = {buffer_.data(), buffer_.size(), 0};
      const std::size_t left = ZSTD_decompressStream(stream_, &to, &in);
      const ZSTD_ErrorCode error = ZSTD_getErrorCode(left);
      needs_memory_ = error == ZSTD_error_frameParameter_windowTooLarge || error == ZSTD_error_memory_allocation;
      needs_dictionary_ = error == ZSTD_error_dictionary_wrong;
      if (needs_memory_ || needs_dictionary_) return FileState::kNotCheckable;
      if (ZSTD_isError(left)) return between_ ? FileState::kTrailingGarbage : FileState::kCorrupt;
      if (to.pos > 0) {
        between_ = false;
        out({buffer_.data(), to.pos});
      }
      complete_ = left == 0;
      between_ = between_ || complete_;
    } while (in.pos < in.size || (to.pos == to.size && !complete_));
    return FileState::kValid;
  }
  bool complete() const override { return complete_; }
  std::string why() const override {
    if (needs_dictionary_) return "compressed with an external zstd dictionary";
    return needs_memory_ ? "compressed with zstd --long, and there is too little memory to decompress it" : "";
  }

 private:
  std::vector<char> buffer_;
  ZSTD_DStream* stream_;
  bool complete_ = false, needs_memory_ = false, needs_dictionary_ = false;
  bool between_ = false;  // A frame has ended, and no output has followed.
};

}  // namespace

std::unique_ptr<Decoder> MakeZstdDecoder() { return std::make_unique<ZstdDecoder>(); }
