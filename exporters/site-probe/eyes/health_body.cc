#include "exporters/site-probe/eyes/http_parts.h"

#include <algorithm>
#include <charconv>
#include <span>

#include "common/text/strings.h"

namespace {

constexpr std::string_view kHealthyWords[] = {"ok",      "up",      "healthy",   "connected",   "ready",   "true",
                                              "alive",   "running", "available", "pass",        "passing", "green",
                                              "success", "serving", "online",    "operational", "pong",    "normal",
                                              "active",  "yes",     "passed",    "working"};
constexpr std::string_view kUnhealthyWords[] = {
    "down",           "unhealthy", "disconnected", "false",    "dead",          "unavailable", "fail",    "failed",
    "failing",        "red",       "error",        "critical", "not_serving",   "offline",     "stopped", "no",
    "out_of_service", "not_ready", "timeout",      "inactive", "not_connected", "unreachable", "refused", "fatal",
    "not_ok",         "ko",        "crashed"};
// Other values that a message may quote.
constexpr std::string_view kNeutralWords[] = {"degraded", "maintenance", "starting", "unknown", "warn",
                                              "warning",  "yellow",      "",         "null",    "[]",
                                              "[...]",    "{}",          "{...}"};

bool IsAmong(std::span<const std::string_view> words, std::string_view word) {
  return std::ranges::count(words, word) > 0;
}

// "~1" is a slash in the name of a key, and "~0" a tilde.
std::string Unescaped(std::string_view part) {
  std::string key;
  for (std::size_t i = 0; i < part.size(); ++i) {
    const bool escape = part[i] == '~' && i + 1 < part.size();
    if (escape) ++i;
    key += escape ? (part[i] == '1' ? '/' : '~') : part[i];
  }
  return key;
}

JsonView Child(JsonView view, std::string_view part) {
  if (!view.IsArray()) return view[Unescaped(part)];
  const auto index = ParseExact<std::size_t>(part);
  const auto items = view.Items();
  return index && *index < items.size() ? items[*index] : JsonView();
}

std::string TextOf(JsonView value) {
  if (auto text = value.String()) return std::string(*text);
  if (auto truth = value.Bool()) return *truth ? "true" : "false";
  if (auto whole = value.Integer()) return std::to_string(*whole);
  if (auto number = value.Number()) {
    char digits[32];  // Holds the shortest form that identifies the number.
    return {digits, std::to_chars(digits, digits + sizeof digits, *number).ptr};
  }
  // A list, for example of incidents, can only be tested for being empty.
  if (value.IsArray()) return value.Items().empty() ? "[]" : "[...]";
  if (value.IsObject()) return value.Members().empty() ? "{}" : "{...}";
  return "null";
}

// Both the response and the expected value may hold a secret, so only well-known words and short numbers are quoted.
std::string QuotedIfHarmless(const std::string& value, const char* or_else) {
  constexpr std::size_t kMaxNumberBytes = 5;
  const std::string word = AsciiLower(value);
  const bool is_known = IsAmong(kHealthyWords, word) || IsAmong(kUnhealthyWords, word) || IsAmong(kNeutralWords, word);
  const bool is_short_number = value.size() <= kMaxNumberBytes && value.find_first_not_of("-.0123456789") == value.npos;
  return is_known || is_short_number ? "'" + value + "'" : or_else;
}

std::string Difference(const JsonExpectation& expected, JsonView value) {
  if (!value.exists() && (expected.any || expected.value != "null")) return expected.path + " is missing";
  if (expected.any || TextOf(value) == expected.value) return "";
  return expected.path + " is " + QuotedIfHarmless(TextOf(value), "another value") + ", not " +
         QuotedIfHarmless(expected.value, "the expected one");
}

// Spring and others use the key "status", Dropwizard "healthy", and OkComputer "success".
JsonView WordOf(JsonView value) {
  for (auto* key : {"status", "healthy", "success"})
    if (value.IsObject() && value[key].exists()) return value[key];
  return value;
}

// A list of cluster members or measurements is healthy only if all items are.
std::optional<bool> AreHealthy(const std::vector<JsonView>& values) {
  bool all_known = !values.empty();
  for (JsonView value : values) {
    const auto healthy = IsHealthy(value);
    if (healthy == false) return false;
    all_known = all_known && healthy.has_value();
  }
  return all_known ? std::optional(true) : std::nullopt;
}

// Turns "Out of service" into "out_of_service", and "OK - 1 ms" into "ok", because that suffix is only a duration.
std::string FirstWord(std::string_view text) {
  const std::size_t digits = std::min(text.find_first_of("0123456789"), text.size());
  if (text.find_first_not_of("0123456789.,: msun)", digits) != text.npos) return "";
  std::string word;
  for (const char c : AsciiLower(text.substr(0, digits))) {
    if (c >= 'a' && c <= 'z')
      word += c;
    else if (!word.empty() && word.back() != '_')
      word += '_';
  }
  return std::string(Trim(word, "_"));
}

// A dependency is named by the last segment of its path, unless another path ends in the same one.
std::string DependencyName(const std::vector<std::string>& paths, const std::string& path) {
  const std::string end = path.substr(path.rfind('/'));
  const auto same = std::count_if(paths.begin(), paths.end(), [&](auto& other) { return other.ends_with(end); });
  return same > 1 ? path.substr(1) : end.substr(1);
}

}  // namespace

JsonView JsonAt(JsonView view, std::string_view path) {
  if (path.starts_with('/'))
    for (const std::string_view part : Split(path.substr(1), '/')) view = Child(view, part);
  return view;
}

std::optional<bool> IsHealthy(JsonView value) {
  if (value.IsArray()) return AreHealthy(value.Items());
  value = WordOf(value);
  if (auto truth = value.Bool()) return truth;
  auto text = value.String();
  if (!text) return std::nullopt;
  if (IsAmong(kHealthyWords, FirstWord(*text))) return true;
  // For example "unavailable: no route to host". A healthy word does not count here, because the rest may contradict
  // it.
  return IsAmong(kUnhealthyWords, FirstWord(text->substr(0, text->find(':')))) ? std::optional(false) : std::nullopt;
}

HealthBody ReadHealthBody(const HttpCheck& check, const std::string& body) {
  HealthBody read;
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  auto json = Json::Parse(body.starts_with(kByteOrderMark) ? body.substr(kByteOrderMark.size()) : body);
  if (!json.ok()) {
    read.unreported_needs = check.needs;
    return read;
  }
  read.json = true;
  for (auto& expected : check.json) {
    read.differs = Difference(expected, JsonAt(json->view(), expected.path));
    if (!read.differs.empty()) break;
  }
  for (auto& path : check.dependencies) {
    auto healthy = IsHealthy(JsonAt(json->view(), path));
    if (healthy)
      read.dependencies.emplace_back(DependencyName(check.dependencies, path), *healthy);
    else if (read.unreported.empty())
      read.unreported = path;
  }
  for (auto& path : check.needs) {
    const std::optional<bool> healthy = IsHealthy(JsonAt(json->view(), path));
    if (healthy != true) (healthy ? read.lacks : read.unreported_needs).push_back(path);
  }
  return read;
}
