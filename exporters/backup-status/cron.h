#pragma once
#include <bitset>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "exporters/backup-status/zone.h"

// The time fields of a line of crontab(5).
class Cron {
 public:
  // Parses "0 */6 * * *", "30 2 * * mon-fri", "15,45 8-18/2 1 jan,jul *" or "@daily". An error names the wrong field.
  static absl::StatusOr<Cron> Parse(const std::string& text);

  // Returns the `max` latest times in (from, to], in order. When the clocks go forward, a skipped time is due at the
  // change. When they go back, the repeated hour counts once.
  std::vector<double> Between(double from, double to, const Zone& zone, std::size_t max) const;
  // Returns the next time after `from`, or infinity if there is none within five years, as for 30 February.
  double Next(double from, const Zone& zone) const;
  bool operator==(const Cron&) const = default;

 private:
  bool Matches(const CivilTime& day) const;
  // Returns the times of the day whose noon in UTC is given, in order.
  std::vector<double> TimesOn(double noon, const Zone& zone) const;
  std::bitset<60> minutes_;
  std::bitset<24> hours_;
  std::bitset<32> days_;
  std::bitset<13> months_;
  std::bitset<7> weekdays_;
  // As in cron, a day has to match only one of the two fields if both are restricted.
  bool any_day_ = true, any_weekday_ = true;
};
