#include "common/config/moment.h"

#include <ctime>
#include <string>

double ReadMoment(Fields& fields, std::string_view key) {
  constexpr double kAdvisedLeadSeconds = 60;  // The status page may advise a time that far ahead.
  const std::string text = fields.String(key);
  if (text.empty()) return 0;
  for (const char* format : {"%Y-%m-%dT%H:%M:%S%z", "%Y-%m-%d %H:%M:%S%z"}) {
    std::tm time{};
    const char* rest = strptime(text.c_str(), format, &time);
    const auto offset_seconds = time.tm_gmtoff;  // timegm() resets it.
    if (rest == nullptr || *rest != '\0') continue;
    const auto moment = static_cast<double>(timegm(&time) - offset_seconds);
    if (moment > Now::Read().unix_seconds + kAdvisedLeadSeconds)
      fields.Warn(key, "lies in the future, so it accepts nothing");
    return moment;
  }
  fields.Error(key, "not a time such as 2026-03-01T12:00:00Z: '" + text + "'");
  return 0;
}
