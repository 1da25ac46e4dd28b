#pragma once
#include <string>
#include <string_view>

#include "absl/strings/ascii.h"

// The variable that sets a key where there is no configuration file: SENTINEL_OBJECTIVES_RTO for "objectives.rto".
inline std::string VariableOfKey(std::string_view key) {
  std::string variable = "SENTINEL_";
  for (const char c : key) variable += c == '.' ? '_' : absl::ascii_toupper(static_cast<unsigned char>(c));
  return variable;
}
