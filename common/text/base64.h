#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "absl/strings/escaping.h"

// Decodes only what absl::Base64Escape() would write. Abseil alone also accepts white space and missing padding.
inline std::optional<std::string> FromBase64(std::string_view text) {
  std::string bytes;
  if (!absl::Base64Unescape({text.data(), text.size()}, &bytes) || absl::Base64Escape(bytes) != text) return std::nullopt;
  return bytes;
}
