#pragma once
#include <array>
#include <cstdint>
#include <string>
#include <string_view>

using Sha256Digest = std::array<std::uint8_t, 32>;

// The SHA-256 of `bytes` (FIPS 180-4).
Sha256Digest Sha256(std::string_view bytes);
// The same in lower-case hexadecimal digits.
std::string HexSha256(std::string_view bytes);
