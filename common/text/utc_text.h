#pragma once
#include <ctime>
#include <string>

// Formats a time in UTC with strftime. The result may have 63 bytes.
inline std::string UtcText(double unix_seconds, const char* format) {
  const auto at = static_cast<std::time_t>(unix_seconds);
  std::tm utc{};
  gmtime_r(&at, &utc);
  char text[64] = "";
  std::strftime(text, sizeof text, format, &utc);
  return text;
}
