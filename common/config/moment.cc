#include "common/config/moment.h"

#include <string>

#include "common/text/utc_text.h"

double ReadMoment(Fields& fields, std::string_view key) {
  constexpr double kAdvisedLeadSeconds = 60;  // The status page may advise a time that far ahead.
  const std::string text = fields.String(key);
  if (text.empty()) return 0;
  if (const std::optional<double> moment = ParseIsoTime(text)) {
    if (*moment > Now::Read().unix_seconds + kAdvisedLeadSeconds)
      fields.Warn(key, "lies in the future, so it accepts nothing");
    return *moment;
  }
  fields.Error(key, "not a time such as 2026-03-01T12:00:00Z: '" + text + "'");
  return 0;
}
