#include "exporters/backup-status/cron.h"

#include <algorithm>
#include <array>
#include <limits>
#include <map>
#include <optional>

#include "common/text/strings.h"
#include "common/text/typed_value.h"

namespace {

constexpr double kDay = 86'400;

struct Range {
  std::string_view what;
  int first, last;
  std::vector<std::string_view> names;  // The names of `first` and the following values.
};

const std::array<Range, 5> kRanges = {{
    {"minute", 0, 59, {}},
    {"hour", 0, 23, {}},
    {"day of the month", 1, 31, {}},
    {"month", 1, 12, {"jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"}},
    {"day of the week", 0, 7, {"sun", "mon", "tue", "wed", "thu", "fri", "sat"}},
}};

const std::map<std::string, std::string> kShort = {
    {"@yearly", "0 0 1 1 *"}, {"@annually", "0 0 1 1 *"}, {"@monthly", "0 0 1 * *"}, {"@weekly", "0 0 * * 0"},
    {"@daily", "0 0 * * *"},  {"@midnight", "0 0 * * *"}, {"@hourly", "0 * * * *"}};

std::optional<int> Value(std::string text, const Range& range) {
  text = AsciiLower(text);
  auto name = std::find(range.names.begin(), range.names.end(), text);
  if (name != range.names.end()) return range.first + static_cast<int>(name - range.names.begin());
  auto n = ParseExact<int>(text);
  return n && *n >= range.first && *n <= range.last ? n : std::nullopt;
}

// Sets the bits of one item: "*", "5", "1-5", "*/10", "8-18/2".
template <std::size_t N>
bool SetItem(const std::string& item, const Range& range, std::bitset<N>& bits) {
  const std::size_t slash = item.find('/'), dash = item.find('-');
  const std::string span = item.substr(0, slash);
  auto step = slash == item.npos ? 1 : ParseExact<int>(std::string_view(item).substr(slash + 1));
  if (!step || *step < 1) return false;
  std::optional<int> first = range.first, last = range.last;
  if (span != "*") {
    first = Value(span.substr(0, dash), range);
    if (dash < slash && dash != item.npos)
      last = Value(span.substr(dash + 1), range);
    else if (slash == item.npos)
      last = first;
  }
  if (!first || !last || *first > *last) return false;
  for (int n = *first; n <= *last; n += *step) bits.set(static_cast<std::size_t>(n) % N);
  return true;
}

template <std::size_t N>
absl::Status SetField(const std::string& field, const Range& range, std::bitset<N>& bits) {
  for (const std::string_view item : Split(field, ','))
    if (!SetItem(std::string(item), range, bits))
      return absl::InvalidArgumentError("'" + field + "' is not a valid " + std::string(range.what));
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<Cron> Cron::Parse(const std::string& text) {
  const std::string_view bare = BareValue(text);
  auto full = kShort.find(AsciiLower(bare));
  const std::vector<std::string_view> words = SplitWords(full == kShort.end() ? bare : full->second);
  const std::vector<std::string> fields(words.begin(), words.end());
  if (fields.size() != kRanges.size())
    return absl::InvalidArgumentError("not the five time fields of a crontab: '" + text + "' (like 0 */6 * * *)");
  Cron cron;
  for (auto status : {SetField(fields[0], kRanges[0], cron.minutes_), SetField(fields[1], kRanges[1], cron.hours_),
                      SetField(fields[2], kRanges[2], cron.days_), SetField(fields[3], kRanges[3], cron.months_),
                      SetField(fields[4], kRanges[4], cron.weekdays_)})
    if (!status.ok()) return status;
  cron.any_day_ = fields[2][0] == '*';
  cron.any_weekday_ = fields[4][0] == '*';
  return cron;
}

bool Cron::Matches(const CivilTime& t) const {
  if (!months_[static_cast<std::size_t>(t.month)]) return false;
  // 1 January 1970 was a Thursday.
  const double days = Zone().ToUnix({t.year, t.month, t.day, 0, 0, 0}) / kDay;
  const auto weekday = static_cast<std::size_t>((static_cast<long>(days) % 7 + 11) % 7);
  const bool day = days_[static_cast<std::size_t>(t.day)], of_week = weekdays_[weekday];
  return any_day_ || any_weekday_ ? day && of_week : day || of_week;
}

std::vector<double> Cron::TimesOn(double noon, const Zone& zone) const {
  CivilTime day = Zone().ToCivil(noon);
  if (!Matches(day)) return {};
  std::vector<int> minutes;
  for (std::size_t minute = 0; minute < minutes_.size(); ++minute)
    if (minutes_[minute]) minutes.push_back(static_cast<int>(minute));
  std::vector<double> times;
  for (day.hour = 0; day.hour < 24; ++day.hour) {
    if (!hours_[static_cast<std::size_t>(day.hour)]) continue;
    for (const int minute : minutes) {
      day.minute = minute;
      times.push_back(zone.ToUnix(day));
    }
  }
  std::ranges::sort(times);
  return times;
}

std::vector<double> Cron::Between(double from, double to, const Zone& zone, std::size_t max) const {
  std::vector<double> times;  // Newest first.
  // Stepping from noon to noon never skips a day of 23 hours or visits one of 25 hours twice.
  const CivilTime day = zone.ToCivil(to);
  double noon = Zone().ToUnix({day.year, day.month, day.day, 12, 0, 0});
  for (; times.size() < max && noon > from - 3 * kDay; noon -= kDay) {
    std::vector<double> of_day = TimesOn(noon, zone);
    std::ranges::reverse(of_day);
    for (double t : of_day)
      if (t > from && t <= to && (times.empty() || t < times.back())) times.push_back(t);
  }
  if (times.size() > max) times.resize(max);
  std::reverse(times.begin(), times.end());
  return times;
}

double Cron::Next(double from, const Zone& zone) const {
  const CivilTime start = zone.ToCivil(from);
  const double noon = Zone().ToUnix({start.year, start.month, start.day, 12, 0, 0});
  for (int days = 0; days < 5 * 366; ++days) {
    const std::vector<double> times = TimesOn(noon + days * kDay, zone);
    auto next = std::upper_bound(times.begin(), times.end(), from);
    if (next != times.end()) return *next;
  }
  return std::numeric_limits<double>::infinity();
}
