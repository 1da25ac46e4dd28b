#include "common/text/utc_text.h"

#include "absl/time/time.h"

std::string UtcText(double unix_seconds, const char* format) {
  return absl::FormatTime(format, absl::UnixEpoch() + absl::Seconds(unix_seconds), absl::UTCTimeZone());
}

std::optional<double> ParseTime(std::string_view text, std::initializer_list<const char*> formats) {
  for (const char* format : formats) {
    absl::Time time;
    if (!absl::ParseTime(format, std::string(text), &time, nullptr)) continue;
    const bool is_finite = absl::InfinitePast() < time && time < absl::InfiniteFuture();
    if (is_finite) return absl::ToDoubleSeconds(time - absl::UnixEpoch());
  }
  return std::nullopt;
}

std::optional<double> ParseIsoTime(std::string_view text) {
  return ParseTime(text, {"%E4Y-%m-%d%ET%H:%M:%E*S %E*z", "%E4Y-%m-%d %H:%M:%E*S %E*z"});
}
