#pragma once
#include <cstddef>
#include <string>
#include <string_view>

inline constexpr std::size_t kMaxLabelBytes = 128;  // Of a label's value under /metrics.
inline constexpr std::size_t kNameHashBytes = 13;   // A tilde and twelve hexadecimal digits.

// Returns `name` as valid UTF-8 of at most `max_bytes`, which must be at least kNameHashBytes. A name that has to be
// cut or repaired ends with a hash of the original, so that different names stay different. Others are unchanged.
std::string ShortName(std::string_view name, std::size_t max_bytes = kMaxLabelBytes);
