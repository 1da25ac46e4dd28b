#include "exporters/backup-status/zone.h"

#include <algorithm>
#include <cmath>
#include <cstdio>

#include "common/text/strings.h"
#include "common/text/typed_value.h"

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

absl::StatusOr<double> ParseRfc3339(const std::string& text) {
  absl::Time time;
  std::string error;
  if (!absl::ParseTime(absl::RFC3339_full, text, &time, &error))
    return absl::InvalidArgumentError("not a time: '" + text + "'");
  return absl::ToDoubleSeconds(time - absl::UnixEpoch());
}

std::optional<double> LatestTimeOf(std::string_view text) {
  const std::string line(text.substr(0, std::min<std::size_t>(text.find('\n'), 64)));
  CivilTime t;
  int length = 0;
  const int fields = std::sscanf(line.c_str(), "%4d-%2d-%2d%*1[ T]%2d:%2d:%2d%n", &t.year, &t.month, &t.day, &t.hour,
                                 &t.minute, &t.second, &length);
  if (fields != 6 || t.year < 2000) return std::nullopt;
  const double as_utc = Zone().ToUnix(t);
  std::string zone = line.substr(std::min(line.find_first_not_of(".0123456789 ", length), line.size()));
  std::erase_if(zone, [](char c) { return c == ':' || c == '\r'; });
  if (zone == "UTC" || zone == "GMT" || zone == "Z") return as_utc;
  char sign[2] = "";
  unsigned hours = 0;
  unsigned minutes = 0;
  if (std::sscanf(zone.c_str(), "%1[+-]%2u%2u", sign, &hours, &minutes) < 2) return as_utc + kMaxZoneLagSeconds;
  return as_utc - (sign[0] == '+' ? 1 : -1) * (3600.0 * hours + 60.0 * minutes);
}

std::string BasicUtc(double unix_seconds) {
  return absl::FormatTime("%E4Y%m%dT%H%M%SZ", absl::FromUnixSeconds(static_cast<std::int64_t>(unix_seconds)),
                          absl::UTCTimeZone());
}

std::string Rfc3339Utc(double unix_seconds) {
  return absl::FormatTime("%E4Y-%m-%dT%H:%M:%SZ", absl::FromUnixSeconds(static_cast<std::int64_t>(unix_seconds)),
                          absl::UTCTimeZone());
}
