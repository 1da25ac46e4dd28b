#include "exporters/backup-status/zone.h"

#include <cmath>

#include "common/text/strings.h"
#include "common/text/typed_value.h"
#include "common/text/utc_text.h"

absl::StatusOr<Zone> Zone::Load(const std::string& name) {
  Zone zone;
  const std::string bare(EqualsIgnoringCase(BareValue(name), "UTC") ? "UTC" : BareValue(name));
  if (EqualsIgnoringCase(bare, "local")) {
    zone.zone_ = absl::LocalTimeZone();
    return zone;
  }
  // Abseil would treat an empty name as UTC, and would open any path.
  if (bare.empty() || bare[0] == '/' || bare.find("..") != bare.npos || !absl::LoadTimeZone(bare, &zone.zone_))
    return absl::InvalidArgumentError("unknown time zone: '" + name + "' (like Europe/Warsaw or UTC)");
  return zone;
}

double Zone::ToUnix(const CivilTime& t) const {
  auto info = zone_.At(absl::CivilSecond(t.year, t.month, t.day, t.hour, t.minute, t.second));
  const bool skipped = info.kind == absl::TimeZone::TimeInfo::SKIPPED;
  return absl::ToDoubleSeconds((skipped ? info.trans : info.pre) - absl::UnixEpoch());
}

double Zone::ToUnix(const CivilTime& t, std::string_view abbreviation) const {
  const auto info = zone_.At(absl::CivilSecond(t.year, t.month, t.day, t.hour, t.minute, t.second));
  const bool is_second =
      info.kind == absl::TimeZone::TimeInfo::REPEATED && zone_.At(info.post).zone_abbr == abbreviation;
  return is_second ? absl::ToDoubleSeconds(info.post - absl::UnixEpoch()) : ToUnix(t);
}

CivilTime Zone::ToCivil(double unix_seconds) const {
  const auto seconds = static_cast<std::int64_t>(std::floor(unix_seconds));
  const absl::CivilSecond s = absl::ToCivilSecond(absl::FromUnixSeconds(seconds), zone_);
  return {static_cast<int>(s.year()), s.month(), s.day(), s.hour(), s.minute(), s.second()};
}

std::optional<double> LatestTimeOf(std::string_view text) {
  constexpr double kYear2000 = 946684800;  // WAL-G writes the year 1 for an unknown time.
  constexpr std::size_t kLocalTimeBytes = std::string_view("2026-12-15 08:26:13").size();
  const std::string_view line = Trim(text.substr(0, text.find('\n')));
  const auto as_utc = ParseTime(line.substr(0, kLocalTimeBytes), {"%Y-%m-%d %H:%M:%S", "%Y-%m-%dT%H:%M:%S"});
  if (!as_utc || *as_utc < kYear2000) return std::nullopt;
  if (line.ends_with(" UTC") || line.ends_with(" GMT")) return as_utc;
  return std::floor(ParseIsoTime(line).value_or(*as_utc + kMaxZoneLagSeconds));
}
