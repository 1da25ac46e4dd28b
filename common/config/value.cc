#include <math.h>
#include <stdlib.h>

#include <algorithm>
#include <numeric>

#include "absl/strings/str_format.h"

#include "common/config/config.h"
#include "common/config/document.h"
#include "common/text/redact.h"
#include "common/text/strings.h"
#include "common/text/typed_value.h"

namespace config_internal {
namespace {

constexpr std::size_t kMaxShownBytes = 60;
constexpr std::string_view kOrEmpty = ":-";
constexpr double kMaxSeconds = 100.0 * 365 * 86400;

struct Unit { std::string_view name; double seconds; };
constexpr Unit kUnits[] = {{"w", 7 * 86400}, {"d", 86400}, {"h", 3600},
                           {"m", 60},        {"s", 1},     {"ms", 0.001}};

constexpr double kMaxBytes = 1e18;

// Reads "", "B", "k", "kB", "Ki", "KiB" and so on up to "TiB", in any letter case.
std::optional<double> BytesOfUnit(std::string_view name) {
  std::string unit = AsciiLower(name);
  if (unit.ends_with('b')) unit.pop_back();
  if (unit.empty()) return 1;
  const std::size_t power = std::string_view("kmgt").find(unit[0]);
  if (power == unit.npos || (unit.size() > 1 && unit.substr(1) != "i")) return std::nullopt;
  return pow(unit.size() == 1 ? 1000 : 1024, static_cast<double>(power + 1));
}

// The number that `text` starts with; what follows it is left there. Digits and a point only.
absl::StatusOr<double> TakeNumber(std::string_view& text) {
  std::size_t digits = std::min(text.find_first_not_of("0123456789."), text.size());
  auto number = ParseNumber(text.substr(0, digits));
  text.remove_prefix(digits);
  return number;
}

bool IsVariableName(std::string_view name) {
  constexpr std::string_view kLetters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_";
  if (name.empty() || kLetters.find(name[0]) == kLetters.npos) return false;
  std::string allowed = std::string(kLetters) + "0123456789";
  return name.find_first_not_of(allowed) == name.npos;
}

// Variables are often called PGPASS or S3_KEY, and no harm is done if an error names one instead of its value.
bool IsSecretVariable(std::string_view name) {
  const std::string lower = AsciiLower(name);
  constexpr std::string_view kEndings[] = {"pass", "pwd", "pw", "key", "auth", "creds", "credentials"};
  return NamesSecret(name) || std::ranges::any_of(kEndings, [&](auto ending) { return lower.ends_with(ending); });
}

// The value of the variable at the start of `text`, which is "${NAME}...", "${?NAME}..." or "${NAME:-}...".
absl::StatusOr<std::string> Variable(std::string_view text) {
  std::size_t end = text.find('}');
  std::string name(text.substr(2, end == text.npos ? 0 : end - 2));
  const bool is_optional = name.starts_with('?');
  if (is_optional) name.erase(0, 1);
  const bool may_be_empty = !is_optional && name.ends_with(kOrEmpty);
  if (may_be_empty) name.resize(name.size() - kOrEmpty.size());
  if (const std::size_t at = name.find(kOrEmpty); at != name.npos && IsVariableName(name.substr(0, at)))
    return absl::InvalidArgumentError("a variable can have only the empty default, as in ${NAME:-}");
  if (!IsVariableName(name)) {
    return absl::InvalidArgumentError("'${' must be followed by NAME} (write $$ for $)");
  }
  const char* value = getenv(name.c_str());
  if (is_optional && (value == nullptr || *value == '\0')) return absl::NotFoundError(name);
  if (value == nullptr && may_be_empty) return std::string();
  if (value == nullptr) {
    return absl::InvalidArgumentError("environment variable " + name + " is not set");
  }
  return std::string(value);
}

// Levenshtein's distance.
std::size_t Distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), 0);
  for (std::size_t i = 0; i < a.size(); ++i) {
    std::size_t diagonal = i;
    row[0] = i + 1;
    for (std::size_t j = 0; j < b.size(); ++j) {
      std::size_t replaced = diagonal + (a[i] == b[j] ? 0 : 1);
      diagonal = row[j + 1];
      row[j + 1] = std::min({replaced, row[j] + 1, row[j + 1] + 1});
    }
  }
  return row.back();
}

// In "${URL}/health", the URL may have been typed with quotes, or with a slash at its end.
std::string BeforePath(const std::string& value) {
  std::string url = BareUrl(value);
  if (!url.starts_with("http://") && !url.starts_with("https://")) return value;
  if (url.ends_with('/')) url.pop_back();
  return url;
}

}  // namespace

absl::StatusOr<std::string> Expand(std::string_view text) {
  std::string out;
  absl::Status error;  // It does not count if an optional variable follows that has no value.
  while (!text.empty()) {
    std::size_t used = 1;
    if (text.substr(0, 2) == "$$") {
      used = 2;
      out += '$';
    } else if (text.substr(0, 2) == "${") {
      auto value = Variable(text);
      if (absl::IsNotFound(value.status())) return value;
      error.Update(value.status());
      used = std::min(text.find('}'), text.size() - 1) + 1;
      out += text.substr(used).starts_with('/') ? BeforePath(value.value_or("")) : value.value_or("");
    } else {
      out += text[0];
    }
    text.remove_prefix(used);
  }
  if (!error.ok()) return error;
  return out;
}

std::string SecretVariableIn(std::string_view text) {
  for (std::string_view part : Split(text, '$')) {
    const std::size_t end = std::min(part.find('}'), part.find(":-}"));
    if (part.starts_with('{') && end != part.npos && IsSecretVariable(part.substr(1, end - 1)))
      return std::string(part.substr(1, end - 1));
  }
  return "";
}

std::string MissingSecretIn(std::string_view text) {
  // Each variable is replaced by a number of its own, which is masked if it has the place of a secret.
  constexpr std::size_t kMaxVariables = 100;
  std::string filled;
  std::vector<std::pair<std::string, std::string>> missing;  // The name and the number.
  while (!text.empty() && missing.size() < kMaxVariables) {
    const bool is_variable = text.starts_with("${");
    const std::size_t used = is_variable ? std::min(text.find('}'), text.size() - 1) + 1 : text.starts_with("$$") ? 2 : 1;
    const absl::StatusOr<std::string> value = is_variable ? Variable(text) : std::string(1, text[0]);
    const std::string number = std::to_string(7'000'000'000 + missing.size());
    if (absl::IsNotFound(value.status())) missing.emplace_back(value.status().message(), number);
    filled += absl::IsNotFound(value.status()) ? number : value.value_or("x");
    text.remove_prefix(used);
  }
  const std::string redacted = Redacted(filled);
  for (const auto& [name, number] : missing)
    if (NamesSecret(name) || redacted.find(number) == redacted.npos) return name;
  return "";
}

std::string Printable(std::string_view text) {
  std::string printable;
  for (; !text.empty(); text.remove_prefix(1)) {
    const auto c = static_cast<unsigned char>(text[0]);
    if (text.starts_with(kNoBreakSpace)) {
      printable += "<no-break space>";
      text.remove_prefix(1);
    } else {
      printable += c == '\t' ? "<tab>" : std::string(1, c < 0x20 || c == 0x7f ? '?' : text[0]);
    }
  }
  return printable;
}

std::string Shown(std::string_view whole) {
  const std::string text = RedactedValue(whole);
  return "'" + Printable(text.substr(0, kMaxShownBytes)) +
         (text.size() > kMaxShownBytes ? "...'" : "'");
}

std::string WithoutValue(std::string_view key) {
  const std::string first_word = AsciiLower(key.substr(0, key.find(' ')));
  const std::size_t end = key.find_first_of(NamesSecret(first_word) || first_word == "authorization" ? ":= " : ":=");
  return end == key.npos || end + 1 == key.size() ? std::string(key) : std::string(key.substr(0, end + 1)) + "...";
}

std::string ShownKey(std::string_view key) {
  const std::size_t at = key.rfind('@');
  return Shown(at < key.find_first_of(":=") ? "..." + std::string(key.substr(at)) : WithoutValue(key));
}

absl::StatusOr<double> ParseNumber(std::string_view text) {
  if (const auto number = ParseExact<double>(text); number && isfinite(*number)) return *number;
  return absl::InvalidArgumentError("not a number: " + Shown(text));
}

std::string DurationText(Duration d) {
  for (const Unit& unit : kUnits) {
    double n = Seconds(d) / unit.seconds;
    if (n >= 1 && n == trunc(n)) return absl::StrFormat("%.0f%s", n, unit.name);
  }
  return absl::StrFormat("%gs", Seconds(d));
}

std::string DidYouMean(std::string_view word, const std::set<std::string, std::less<>>& known) {
  if (word.size() > kMaxShownBytes) return "";
  std::string best;
  std::size_t best_distance = std::min<std::size_t>(word.size() / 2, 2) + 1;
  for (const std::string& candidate : known) {
    std::size_t distance = Distance(word, candidate);
    if (distance < best_distance) {
      best = candidate;
      best_distance = distance;
    }
  }
  return best.empty() ? "" : " (did you mean '" + best + "'?)";
}

}  // namespace config_internal

absl::StatusOr<Duration> ParseDuration(std::string_view text) {
  using namespace config_internal;
  double seconds = 0;
  std::string_view rest = BareValue(text);
  const Unit* unit = std::begin(kUnits);  // the largest that may still come
  do {
    auto number = TakeNumber(rest);
    std::string_view name = rest.substr(0, rest.find_first_of("0123456789."));
    unit = std::find_if(unit, std::end(kUnits), [&](const Unit& u) { return EqualsIgnoringCase(u.name, Trim(name)); });
    const bool may_mean_months = Trim(name) == "M";
    if (!number.ok() || unit == std::end(kUnits) || may_mean_months) break;
    seconds += *number * unit++->seconds;
    rest.remove_prefix(name.size());
    if (rest.empty() && seconds <= kMaxSeconds)
      return std::chrono::round<Duration>(std::chrono::duration<double>(seconds));
  } while (!rest.empty());
  return absl::InvalidArgumentError("not a duration: " + Shown(text) +
                                    " (like 250ms, 5s, 2m, 1h)");
}

absl::StatusOr<double> ParseSize(std::string_view text) {
  text = BareValue(text);
  // The number may have an exponent, because Helm's templates print a large one as 1.073741824e+09.
  const std::size_t end = text.find_last_of("0123456789") + 1;
  const auto number = config_internal::ParseNumber(text.substr(0, end));
  const std::string_view name = text.substr(end);
  const auto unit = config_internal::BytesOfUnit(name.size() > 1 && name[0] == ' ' ? name.substr(1) : name);
  if (number.ok() && unit && !signbit(*number) && *number * *unit <= config_internal::kMaxBytes) return round(*number * *unit);
  return absl::InvalidArgumentError("not a size: " + config_internal::Shown(text) +
                                    " (like 1073741824, 512MB, 2GiB)");
}
