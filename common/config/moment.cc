#include "common/config/moment.h"

#include <ctime>
#include <string>

double ReadMoment(Fields& fields, std::string_view key) {
  const std::string text = fields.String(key);
  if (text.empty()) return 0;
  for (const char* format : {"%Y-%m-%dT%H:%M:%S%z", "%Y-%m-%d %H:%M:%S%z"}) {
    std::tm time{};
    const char* rest = strptime(text.c_str(), format, &time);
    const auto offset_seconds = time.tm_gmtoff;  // timegm() resets it.
    if (rest != nullptr && *rest == '\0') return static_cast<double>(timegm(&time) - offset_seconds);
  }
  fields.Error(key, "not a time such as 2026-03-01T12:00:00Z: '" + text + "'");
  return 0;
}
