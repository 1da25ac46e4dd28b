#include "exporters/backup-status/verdict/series.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "common/dumps/names.h"
#include "common/text/strings.h"
#include "exporters/backup-status/layouts.h"

namespace {

constexpr std::string_view kRotations[] = {"hourly", "daily", "weekly", "monthly", "yearly", "last", "week"};

bool IsDigit(char c) { return c >= '0' && c <= '9'; }
bool IsLetter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

// Counts the consecutive characters at `at` that satisfy `is`.
template <class Is>
std::size_t Count(std::string_view text, std::size_t at, Is is) {
  std::size_t n = 0;
  while (at + n < text.size() && is(text[at + n])) ++n;
  return n;
}

// Parses the given number of digits.
int DigitsOf(std::string_view text, std::size_t at, std::size_t digits) {
  return ParseExact<int>(text.substr(at, digits)).value_or(0);
}

// Whether the digits are a date with an optional time, as in 20261223 or 20261223023000, or Unix seconds.
bool IsDate(std::string_view digits) {
  if (digits.size() == 10 && digits[0] == '1') return true;
  if (digits.size() < 8 || digits.size() > 14 || digits.size() % 2 != 0) return false;
  const int year = DigitsOf(digits, 0, 4), month = DigitsOf(digits, 4, 2), day = DigitsOf(digits, 6, 2);
  return year >= 1990 && year < 2100 && month >= 1 && month <= 12 && day >= 1 && day <= 31;
}
bool IsTimeOfDay(std::string_view digits) {
  if (digits.size() == 2) return DigitsOf(digits, 0, 2) < 60;  // This covers the minutes of 02h30m too.
  return (digits.size() == 4 || digits.size() == 6) && DigitsOf(digits, 0, 2) < 24 && DigitsOf(digits, 2, 2) < 60;
}

// GitLab writes 18.6.2 right after the date. A time such as 18.06.02 has no single digit.
bool IsVersionAt(std::string_view text, std::size_t at) {
  const std::string_view number = text.substr(at, Count(text, at, [](char c) { return IsDigit(c) || c == '.'; }));
  const bool runs_into_word = !number.ends_with('.') && Count(text, at + number.size(), IsLetter) > 0;
  return !runs_into_word && std::ranges::any_of(SplitWords(number, "."), [](auto part) { return part.size() == 1; });
}

// Returns the length of a date such as 2026-12-23, 23.12.2026, 20261223 or 1798000000 at `at`, or 0.
std::size_t DateAt(std::string_view text, std::size_t at) {
  const std::size_t first = Count(text, at, IsDigit);
  if (IsDate(text.substr(at, first))) return first;
  if (first != 2 && first != 4) return 0;
  const std::size_t second = at + first + 1, second_digits = Count(text, second, IsDigit);
  const std::size_t third = second + second_digits + 1, third_digits = Count(text, third, IsDigit);
  const bool is_date = second_digits == 2 && third_digits == 6 - first && text[second - 1] == text[third - 1];
  return is_date ? third + third_digits - at : 0;
}

// If a name has a date, its other digits identify something else, such as a customer or a port.
bool HasDate(std::string_view text) {
  for (std::size_t at = 0; at < text.size(); at += std::max<std::size_t>(1, Count(text, at, IsDigit)))
    if (IsDigit(text[at]) && DateAt(text, at) > 0) return true;
  return false;
}

bool IsNameOfDay(std::string_view text) {
  const std::string word = AsciiLower(text);
  for (std::string_view day :
       {"monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday", "january", "february", "march",
        "april", "june", "july", "august", "september", "october", "november", "december"})
    if (word == day || (word.size() == 3 && day.starts_with(word))) return true;
  return false;
}

std::string ReadableNameOf(std::string_view series) {
  // SeriesOf() leaves the letters of 02h30m and of ISO 8601.
  constexpr std::string_view kOfTime[] = {"hm", "hms", "T", "Z", "TZ", "week"};
  std::vector<std::string> parts;
  for (const std::string_view written : SplitWords(series, "/")) {
    std::string part = "_" + std::string(written);
    part.resize(part.size() - FormatEndingOf(part).size());
    bool counts_weeks = false;
    part = WithOnlyWords(part, [&](std::string_view word) {
      const bool is_number_of_week = std::exchange(counts_weeks, word == "week") && IsDigit(word[0]);
      return !is_number_of_week && std::ranges::count(kOfTime, word) == 0;
    });
    const bool repeats_folder = !parts.empty() && parts.back() == part;
    if (!part.empty() && !repeats_folder && std::ranges::count(kRotations, part) == 0) parts.push_back(part);
  }
  return Join(parts, "/");
}

}  // namespace

std::vector<std::string_view> WordsOfName(std::string_view name) {
  std::vector<std::string_view> words;
  for (std::size_t at = 0; at < name.size(); ++at) {
    const std::size_t length = Count(name, at, [](char c) { return IsDigit(c) || IsLetter(c) || (c & 0x80) != 0; });
    if (length > 0) words.push_back(name.substr(at, length));
    at += length;
  }
  return words;
}

std::string WithOnlyWords(std::string_view name, const std::function<bool(std::string_view)>& keeps) {
  std::string rest;
  const char* previous_end = name.data();
  for (const std::string_view word : WordsOfName(name)) {
    const char* end = word.data() + word.size();
    if (keeps(word)) rest.append(rest.empty() ? word.data() : previous_end, end);
    previous_end = end;
  }
  return rest;
}

std::string SeriesOf(const FileNames& names, const std::string& name, FileNames::Zones zones) {
  // WAL-G names a backup after its first segment, which is neither a time nor a database.
  if (const auto layout = LayoutOf(name); layout && layout->kind == Layout::kWalg)
    return std::string(FolderOf(name)) + "base";
  std::size_t clock = name.npos;  // The position after a date, where a time of day may follow.
  const std::string text = names.WithoutTime(name, &clock, zones);
  const bool has_date = text.size() < name.size() || HasDate(text);
  std::string series;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t digits = Count(text, at, IsDigit), letters = Count(text, at, IsLetter);
    std::size_t length = std::max<std::size_t>(1, std::max(digits, letters));
    if (const std::size_t date = digits > 0 ? DateAt(text, at) : 0; date > 0) {
      length = date;
      clock = at + date;
    } else if (digits > 0 && clock != name.npos && at >= clock && at <= clock + 1 &&
               IsTimeOfDay(std::string_view(text).substr(at, digits)) && !(digits == 2 && IsVersionAt(text, at))) {
      clock = at + digits;
    } else if (digits >= 6
                   ? has_date
                   : letters == 0 || !IsNameOfDay(text.substr(at, letters))) {  // Without a date, 261223 is a counter.
      series += text.substr(at, length);
    }
    at += length;
  }
  return series;
}

std::string_view FormatEndingOf(std::string_view name) {
  std::string_view series = name;
  for (bool found = true; found;) {
    // A rotation from "a.1" to "a.2" does not make another database.
    const std::size_t dot = series.rfind('.');
    found = dot != series.npos && dot > 0 && series.size() - dot <= 3 && dot + 1 < series.size() &&
            series.find_first_not_of("0123456789", dot + 1) == series.npos;
    if (found) series = series.substr(0, dot);
    auto remove = [&](std::string_view end) {
      if (series.size() <= end.size() || !series.ends_with(end)) return;
      series.remove_suffix(end.size());
      found = true;
    };
    for (const DumpEnding& ending : kDumpEndings) remove(ending.text);
    for (std::string_view end :
         {".gz", ".zst", ".xz", ".lz4", ".bz2", ".tar", ".tgz", ".zip", ".zstd", ".gpg", ".age", ".enc"})
      remove(end);
  }
  return name.substr(series.size());
}

std::string_view RotationOf(std::string_view name) {
  for (std::string_view word : SplitWords(name, "/_-."))
    if (std::ranges::count(kRotations, word) > 0) return word;
  return "";
}

std::string DatabaseOf(std::string series) {
  series.resize(series.size() - FormatEndingOf(series).size());
  // "weekly/orders_week.51" is the same database as "daily/orders".
  std::string database;
  bool counts_weeks = false;
  for (const std::string_view word : WordsOfName(series)) {
    const bool is_number_of_week = std::exchange(counts_weeks, word == "week") && IsDigit(word[0]);
    if (is_number_of_week || std::ranges::count(kRotations, word) > 0) continue;
    database += (database.empty() ? "" : "_") + std::string(word);
  }
  return database;
}

NameKeys KeysOf(const FileNames& names, const std::string& name, FileNames::Zones zones) {
  const std::string series = SeriesOf(names, name, zones);
  NameKeys keys{series, DatabaseOf(series), series, std::string(FormatEndingOf(series)), ReadableNameOf(series)};
  keys.format.erase(keys.format.find_last_not_of(".0123456789") + 1);
  if (series == name) std::erase_if(keys.size_group, IsDigit);
  // The number of the week, as in "orders_week.51", would leave each weekly backup with nothing to be compared with.
  constexpr std::string_view kWeek = "week.";
  if (const std::size_t week = keys.size_group.find(kWeek); week != std::string::npos)
    keys.size_group.erase(week + kWeek.size(), Count(keys.size_group, week + kWeek.size(), IsDigit));
  return keys;
}
