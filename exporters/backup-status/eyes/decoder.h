#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "common/dumps/signatures.h"
#include "exporters/backup-status/file_state.h"

// Decompresses a stream piece by piece, and detects damage.
class Decoder {
 public:
  using Out = std::function<void(std::string_view)>;
  virtual ~Decoder() = default;
  // Passes the contents of `piece` to `out`. Any result other than kValid is final.
  virtual FileState Add(std::string_view piece, const Out& out) = 0;
  // Whether the file may end here.
  virtual bool complete() const = 0;
  // Details of the error, or "".
  virtual std::string why() const { return ""; }
  // See Finding::data_time.
  virtual std::optional<double> data_time() const { return std::nullopt; }
  // How much of the output is a dump's table of contents.
  virtual std::int64_t schema_bytes() const { return 0; }
};

// Decodes gzip (RFC 1952) with any number of members. Zero padding after the last one, as on tapes, is allowed.
std::unique_ptr<Decoder> MakeGzipDecoder();

// Decoders for the other compressions, each based on its library. A file may have several frames.
std::unique_ptr<Decoder> MakeZstdDecoder();
std::unique_ptr<Decoder> MakeXzDecoder();
std::unique_ptr<Decoder> MakeLz4Decoder();
std::unique_ptr<Decoder> MakeOldLz4Decoder();
std::unique_ptr<Decoder> MakeBzip2Decoder();

// Returns a decoder for a stream that begins with `head`, or null if CompressionOf() does not recognise it.
std::unique_ptr<Decoder> DecoderFor(std::string_view name, std::string_view head);

// The memory that a decoder may use: half of what the machine or container has left.
std::uint64_t MemoryToUse();
