#include "exporters/backup-status/written_zone.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "common/text/strings.h"

namespace {

constexpr std::string_view kDigitCharacters = "0123456789";
constexpr std::string_view kOfUtc[] = {"Z", "UTC", "GMT"};
// Any other word may be the name of a database, such as TEST.
constexpr std::string_view kAbbreviations[] = {
    "ACDT", "ACST", "ADT", "AEDT", "AEST", "AKDT", "AKST", "AST", "AWST", "BST",  "CDT",  "CEST", "CET",  "CST",
    "EDT",  "EEST", "EET", "EST",  "HDT",  "HKT",  "HST",  "IDT", "IST",  "JST",  "KST",  "MDT",  "MEST", "MET",
    "MSK",  "MST",  "NDT", "NST",  "NZDT", "NZST", "PDT",  "PKT", "PST",  "SAST", "WEST", "WET",  "WIB"};

std::string_view DigitsAt(std::string_view name, std::size_t at) {
  name.remove_prefix(std::min(at, name.size()));
  return name.substr(0, name.find_first_not_of(kDigitCharacters));
}

bool IsMinutesOfOffset(std::string_view digits) { return digits == "00" || digits == "30" || digits == "45"; }

// A script may have replaced the colon, which some file systems refuse.
std::optional<WrittenZone> OffsetAt(std::string_view name, std::size_t at) {
  const std::string_view digits = DigitsAt(name, at + 1);
  if (digits.size() != 2 && digits.size() != 4) return std::nullopt;
  std::size_t length = 1 + digits.size();
  std::string_view minutes = digits.substr(2);
  if (minutes.empty() && IsMinutesOfOffset(DigitsAt(name, at + 4)) &&
      std::string_view(":-_.").find(name[at + 3]) != name.npos) {
    minutes = DigitsAt(name, at + 4);
    length += 3;
  }
  const int hours = ParseExact<int>(digits.substr(0, 2)).value_or(0);
  const bool is_east = name[at] == '+';
  if (hours > (is_east ? 14 : 12) || (!minutes.empty() && !IsMinutesOfOffset(minutes))) return std::nullopt;
  const double seconds = 3600.0 * hours + 60.0 * ParseExact<int>(minutes).value_or(0);
  return WrittenZone{at, name.substr(at, length), is_east ? seconds : -seconds};
}

// Returns the digits and the punctuation at the end of `text`, from their first year on if they have one.
std::string_view TimeAtEndOf(std::string_view text) {
  const std::string_view time = text.substr(text.find_last_not_of("0123456789-_:. Thms") + 1);  // npos + 1 is 0
  for (const std::string_view digits : SplitWords(time, "-_:. Thms")) {
    const bool is_year = (digits.size() == 4 || digits.size() >= 8) && digits.starts_with("20");
    if (is_year) return time.substr(static_cast<std::size_t>(digits.data() - time.data()));
  }
  return time;
}

bool FollowsTime(const WrittenZone& zone, std::string_view name) {
  constexpr int kOfShortDate = 6, kUpToMinutes = 12, kUpToSeconds = 14;
  const std::string_view before = name.substr(0, zone.at);
  const std::string_view time = TimeAtEndOf(before);
  const std::size_t gap = time.size() - (time.find_last_of(kDigitCharacters) + 1);
  const auto digits = std::ranges::count_if(time, absl::ascii_isdigit);
  const bool has_colon = time.find(':') != time.npos;
  // The year is all that is left of 24.10.2026.
  if ((digits < kOfShortDate && !time.starts_with("20")) || digits < 4 || gap > (zone.text == "Z" ? 0 : 2))
    return false;
  if (zone.text[0] != '-' || gap > 0) return true;
  // A dash also separates the fields of a time, and the number of a part from it.
  if (zone.text.size() == 5 || zone.text.find(':') != zone.text.npos) return has_colon || digits >= kUpToMinutes;
  return has_colon || (digits >= kUpToSeconds && time.find('T') != time.npos);
}

}  // namespace

std::optional<WrittenZone> ZoneAt(std::string_view name, std::size_t at) {
  if (at >= name.size()) return std::nullopt;
  if (name[at] == '+' || name[at] == '-') return OffsetAt(name, at);
  const std::string_view word = name.substr(at, name.substr(at).find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ"));
  if (std::ranges::count(kOfUtc, word) > 0) return WrittenZone{at, word, 0};
  return word.size() >= 3 ? std::optional(WrittenZone{at, word}) : std::nullopt;
}

std::vector<WrittenZone> ZonesAfterTimes(std::string_view name) {
  std::vector<WrittenZone> zones;
  for (std::size_t at = 1; at < name.size(); ++at) {
    const std::optional<WrittenZone> zone = ZoneAt(name, at);
    if (!zone) continue;
    const bool is_known = zone->offset_seconds || std::ranges::count(kAbbreviations, zone->text) > 0;
    const bool is_own_word = zone->end() == name.size() || !absl::ascii_isalnum(name[zone->end()]);
    if (!is_known || !is_own_word || absl::ascii_isupper(name[at - 1]) || !FollowsTime(*zone, name)) continue;
    zones.push_back(*zone);
    at = zone->end();
  }
  return zones;
}
