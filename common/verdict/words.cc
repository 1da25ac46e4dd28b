#include "common/verdict/words.h"

#include <algorithm>
#include <cctype>
#include <cmath>

#include "absl/strings/str_format.h"

namespace {

constexpr double kMinute = 60, kHour = 3600, kDay = 86400;

std::string Two(double seconds, double big, const char* big_name, double small,
                const char* small_name) {
  double whole = std::floor(seconds / big);
  double rest = std::floor((seconds - whole * big) / small);
  if (rest == 0) return absl::StrFormat("%.0f %s", whole, big_name);
  return absl::StrFormat("%.0f %s %.0f %s", whole, big_name, rest, small_name);
}

// " (27.0 s to 27.5 s)", "" where both bounds read the same.
std::string Between(double low_seconds, double high_seconds) {
  std::string low = InWords(low_seconds), high = InWords(high_seconds);
  return low == high ? "" : " (" + low + " to " + high + ")";
}

// From two minutes on, InWords() drops the smallest unit.
std::string UpperBoundInWords(double seconds) { return seconds < 2 * kMinute ? InWords(seconds) : RoundedUpInWords(seconds); }

}  // namespace

std::string InWords(double seconds) {
  if (seconds < 10) return absl::StrFormat("%.2f s", seconds);
  if (seconds < 2 * kMinute) return absl::StrFormat("%.1f s", seconds);
  if (seconds < kHour) return Two(seconds, kMinute, "min", 1, "s");
  if (seconds < kDay) return Two(seconds, kHour, "h", kMinute, "min");
  return Two(seconds, kDay, "d", kHour, "h");
}

std::string RoundedInWords(double seconds) {
  if (seconds < kMinute) return absl::StrFormat("%.0f s", std::floor(seconds));
  if (seconds >= 10 * kMinute && seconds < kHour) return absl::StrFormat("%.0f min", std::floor(seconds / kMinute));
  return seconds < 2 * kMinute ? Two(seconds, kMinute, "min", 1, "s") : InWords(seconds);
}

std::string RoundedUpInWords(double seconds) {
  const double unit_seconds = seconds > kDay ? kHour : seconds > 10 * kMinute ? kMinute : 1;
  return RoundedInWords(std::ceil(seconds / unit_seconds) * unit_seconds);
}

std::string RunningInWords(double seconds) { return seconds < kMinute ? InWords(seconds) : RoundedInWords(seconds); }

std::string InWords(double low_seconds, std::optional<double> mid_seconds,
                    std::optional<double> high_seconds) {
  if (!mid_seconds || !high_seconds) return "at least " + InWords(low_seconds);
  return InWords(*mid_seconds) + Between(low_seconds, *high_seconds);
}

std::string Capitalised(std::string text) {
  if (!text.empty()) text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return text;
}

std::string OneLine(std::string_view text) {
  std::string line(text);
  std::replace_if(line.begin(), line.end(), [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
  return line;
}

std::string BytesInWords(double bytes) {
  if (bytes < 1000) return absl::StrFormat("%.0f B", bytes);
  const char* unit = "kMGT";
  for (bytes /= 1000; bytes >= 1000 && unit[1]; bytes /= 1000) ++unit;
  return absl::StrFormat("%.1f %cB", bytes, *unit);
}

std::string InWords(const Loss& lost) {
  if (!lost.seconds && !lost.low_seconds) return "the data loss is unknown";
  if (lost.high_seconds && *lost.high_seconds == 0 && lost.bytes.value_or(0) == 0)
    return "nothing was lost";
  std::string bytes = lost.bytes.value_or(0) > 0 ? ", " + BytesInWords(*lost.bytes) : "";
  // A lower bound that would be printed as 0.00 s proves no loss.
  if (!lost.high_seconds && lost.low_seconds.value_or(0) < 0.005 && bytes.empty())
    return "no data loss was observed, but the last writes could not be checked";
  if (!lost.high_seconds)
    return "at least " + InWords(lost.low_seconds.value_or(0)) + " of writes was lost" + bytes;
  if (lost.low_seconds.value_or(0) == 0)
    return "data loss: between 0 and " +
           (*lost.high_seconds > 0 ? UpperBoundInWords(*lost.high_seconds) + " of writes" : BytesInWords(*lost.bytes));
  if (!lost.seconds)
    return "data loss: between " + InWords(*lost.low_seconds) + " and " + UpperBoundInWords(*lost.high_seconds) + " of writes";
  return InWords(*lost.seconds) + " of writes was lost" +
         Between(lost.low_seconds.value_or(0), *lost.high_seconds) + bytes;
}
