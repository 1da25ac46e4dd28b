#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "absl/time/time.h"

// Local time, as used in schedules and file names.

struct CivilTime {
  int year = 1970, month = 1, day = 1, hour = 0, minute = 0, second = 0;
  bool operator==(const CivilTime&) const = default;
};

class Zone {
 public:
  Zone() = default;  // UTC
  // Loads "Europe/Warsaw", "UTC", or "local" for the zone of this machine. An unknown zone is InvalidArgument.
  static absl::StatusOr<Zone> Load(const std::string& name);

  // A skipped time becomes the moment of the change, and a repeated time becomes its first occurrence. Fields out of
  // range carry over, so 32 January is 1 February.
  double ToUnix(const CivilTime& t) const;
  // The same, but a repeated time becomes the occurrence that has this abbreviation, such as "CET".
  double ToUnix(const CivilTime& t, std::string_view abbreviation) const;
  CivilTime ToCivil(double unix_seconds) const;
  bool operator==(const Zone& other) const { return zone_ == other.zone_; }

 private:
  absl::TimeZone zone_ = absl::UTCTimeZone();
};

// How far a local time can lie behind UTC.
inline constexpr double kMaxZoneLagSeconds = 12 * 3600;
// Converts a text that begins like "2026-12-15 08:26:13 UTC" or "2026-12-15 08:26:13.25+01:00". Other names of zones
// are ambiguous, so the result is then the latest time that the text can mean.
std::optional<double> LatestTimeOf(std::string_view text);
