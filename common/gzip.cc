#include "common/gzip.h"

#include <memory>

#include "zlib.h"

std::string GzipPieces(const TextPieces& text) {
  constexpr int kGzipWindow = 15 + 16;  // the largest window, with gzip's header
  z_stream stream{};
  if (deflateInit2(&stream, Z_BEST_SPEED, Z_DEFLATED, kGzipWindow, 8, Z_DEFAULT_STRATEGY) != Z_OK) {
    return "";
  }
  const std::unique_ptr<z_stream, decltype(&deflateEnd)> end_stream(&stream, deflateEnd);
  std::string out;
  const auto compress = [&](std::string_view piece, int flush) {
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(piece.data()));
    stream.avail_in = static_cast<uInt>(piece.size());
    char buffer[16 << 10];
    int status = Z_OK;
    do {
      stream.next_out = reinterpret_cast<Bytef*>(buffer);
      stream.avail_out = sizeof buffer;
      status = deflate(&stream, flush);
      out.append(buffer, sizeof buffer - stream.avail_out);
    } while (stream.avail_out == 0);
    return status;
  };
  text([&](std::string_view piece) { compress(piece, Z_NO_FLUSH); });
  if (compress({}, Z_FINISH) != Z_STREAM_END) return "";
  return out;
}

std::string Gzip(std::string_view text) {
  return GzipPieces([&](const TextSink& sink) { sink(text); });
}
