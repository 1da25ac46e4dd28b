#pragma once
#include <functional>
#include <string>
#include <string_view>

// `text` in gzip format (RFC 1952) at zlib's fastest level; "" if zlib has no memory.
std::string Gzip(std::string_view text);

// A text that is too large to hold. Each call passes all of it to `sink`, piece by piece.
using TextSink = std::function<void(std::string_view)>;
using TextPieces = std::function<void(const TextSink& sink)>;
std::string GzipPieces(const TextPieces& text);
