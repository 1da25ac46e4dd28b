#include "exporters/redis-sentinel/usual_values.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "absl/strings/ascii.h"
#include "common/text/strings.h"

namespace {

// Compose passes on the quotes of `- NAME="value"`.
std::string_view WithoutQuotes(std::string_view text) {
  const bool is_quoted =
      text.size() > 1 && (text.front() == '"' || text.front() == '\'') && text.back() == text.front();
  return is_quoted ? text.substr(1, text.size() - 2) : text;
}

// Moves what precedes the last '@' from `rest` to `url`. So a password needs no escapes.
void TakeLogin(std::string_view& rest, RedisUrl& url) {
  const std::size_t at = rest.rfind('@');
  if (at == rest.npos) return;
  const std::string_view login = rest.substr(0, at);
  const std::size_t colon = login.find(':');
  url.user = PercentDecoded(login.substr(0, colon));
  if (colon != login.npos) url.password = PercentDecoded(login.substr(colon + 1));
  rest.remove_prefix(at + 1);
}

// An underscore must stand between two digits, or between "0x" and a digit.
bool HasMisplacedUnderscore(std::string_view number, bool is_hexadecimal) {
  const auto is_digit = [&](char c) { return is_hexadecimal ? absl::ascii_isxdigit(c) : absl::ascii_isdigit(c); };
  for (std::size_t at = number.find('_'); at != number.npos; at = number.find('_', at + 1)) {
    const bool follows_digit = at > 0 && (is_digit(number[at - 1]) || (is_hexadecimal && at == 2));
    if (!follows_digit || at + 1 == number.size() || !is_digit(number[at + 1])) return true;
  }
  return false;
}

}  // namespace

bool RedisUrl::NamesSameServer(const RedisUrl& other) const {
  return EqualsIgnoringCase(address.host, other.address.host) && address.port == other.address.port;
}

absl::StatusOr<RedisUrl> ParseRedisUrl(std::string_view text) {
  std::string_view rest = WithoutQuotes(Trim(text));
  std::string scheme = IsUnixSocket(rest) ? "unix" : "redis";
  if (const std::size_t end = rest.find("://"); end != rest.npos && end == rest.find(':')) {
    scheme = AsciiLower(rest.substr(0, end));
    rest.remove_prefix(end + 3);
  }
  if (scheme == "tcp") scheme = "redis";
  // The hosts before the last '@' would otherwise be taken for a part of the password.
  if (rest.find(",redis://") != rest.npos || rest.find(",rediss://") != rest.npos)
    return absl::InvalidArgumentError("names several servers");
  RedisUrl url;
  if (!IsUnixSocket(rest)) TakeLogin(rest, url);
  std::string server(rest.substr(0, rest.find_first_of(scheme == "unix" ? "?" : "/?#")));
  if (scheme != "unix" && server.ends_with(':') && !server.ends_with("::")) server.pop_back();
  if (scheme != "unix" && (server.empty() || server.rfind(':') == 0)) server.insert(0, "localhost");
  const auto address = ParseRedisAddress(scheme + "://" + server, kRedisPort);
  if (!address.ok())
    return absl::InvalidArgumentError("is not one address, such as redis://HOST:6379, rediss://HOST or unix:///PATH");
  url.address = *address;
  return url;
}

absl::StatusOr<std::vector<std::string>> ParseKeyList(std::string_view text) {
  std::vector<std::string> list;
  for (const std::string_view item : SplitWords(WithoutQuotes(Trim(text)), ",")) {
    const std::size_t equals = item.find('=');
    std::string_view number = equals == item.npos ? "0" : Trim(item.substr(0, equals));
    if (number.starts_with("db")) number.remove_prefix(2);
    std::string escaped(Trim(equals == item.npos ? item : item.substr(equals + 1)));
    if (number.empty() || escaped.empty()) continue;
    const std::optional<int> database = ParseExact<int>(number);
    if (!database || *database < 0) return absl::InvalidArgumentError("is not a list of keys, such as db2=jobs,mail");
    for (char& c : escaped)
      if (c == '+') c = ' ';
    list.push_back("db" + std::to_string(*database) + "=" + PercentDecoded(escaped));
  }
  return list;
}

std::optional<double> ParseKeyValue(std::string_view text) {
  std::string number = AsciiLower(text);
  if (number == "nan") return NAN;
  const double sign = number.starts_with('-') ? -1 : 1;
  if (number.starts_with('-') || number.starts_with('+')) number.erase(0, 1);
  if (number == "inf" || number == "infinity") return sign * HUGE_VAL;
  // strtod() would also accept spaces, further words, and a hexadecimal number without an exponent.
  if (number.empty() || !(absl::ascii_isdigit(number.front()) || number.front() == '.')) return std::nullopt;
  const bool is_hexadecimal = number.starts_with("0x");
  if (is_hexadecimal && number.find('p') == number.npos) return std::nullopt;
  if (HasMisplacedUnderscore(number, is_hexadecimal)) return std::nullopt;
  std::erase(number, '_');
  char* end = nullptr;
  const double value = std::strtod(number.c_str(), &end);
  if (end != number.c_str() + number.size() || std::isinf(value)) return std::nullopt;
  return sign * value;
}
