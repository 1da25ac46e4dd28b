#include "common/text/redact.h"

#include <algorithm>
#include <optional>

#include "common/endpoint/host_port.h"
#include "common/text/strings.h"

namespace {

constexpr std::string_view kMask = "***";
constexpr std::string_view kWordCharacters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.-";
constexpr std::string_view kPrivateKeyMark = "PRIVATE KEY-----";
constexpr std::size_t kNone = std::string_view::npos;
constexpr std::size_t kMaxUrlBytes = 4096;  // Bounds the search from each "://", which keeps the work linear.

struct Span {
  std::size_t begin;
  std::size_t end;
};

// Returns the word that ends just before `end`.
std::string_view WordBefore(std::string_view text, std::size_t end) {
  const std::string_view before = text.substr(0, end);
  return before.substr(before.find_last_not_of(kWordCharacters) + 1);
}

// Finds the password in what follows "scheme://". People rarely escape it, so it may contain any character.
std::optional<Span> PasswordOfUrl(std::string_view scheme, std::string_view rest) {
  const std::string_view word = rest.substr(0, rest.find_first_of(kWhitespace));
  const std::string_view authority = word.substr(0, word.find_first_of("/?#"));
  const bool is_http = scheme.starts_with("http");
  if (const std::size_t colon = authority.find(':'); colon != kNone && authority.find('[') > colon) {
    const std::string_view after = authority.substr(colon + 1);
    const bool is_port = after.find_first_not_of("0123456789") == kNone;
    const std::size_t at = word.rfind('@');
    if (at != kNone && at > colon && !(is_port && is_http)) return Span{colon + 1, at};
    if (at == kNone && !after.empty() && (after[0] < '0' || after[0] > '9')) {
      // A blank in the password has ended the word, or YAML has cut the URL at a comma or a comment.
      if (const std::size_t later = rest.find('@'); later != kNone) return Span{colon + 1, later};
      if (!is_http && after.find(':') == kNone) return Span{colon + 1, word.size()};
    }
  }
  // These schemes allow a password or token in the place of the user.
  const std::size_t at = authority.rfind('@');
  if (at != kNone && at > 0 && (is_http || scheme.starts_with("redis"))) return Span{0, at};
  return std::nullopt;
}

std::string WithoutUrlPasswords(std::string_view text) {
  std::string redacted;
  for (std::size_t mark; (mark = text.find("://")) != kNone;) {
    const std::string scheme = AsciiLower(WordBefore(text, mark));
    redacted += text.substr(0, mark + 3);
    text.remove_prefix(mark + 3);
    if (const auto password = PasswordOfUrl(scheme, text.substr(0, kMaxUrlBytes))) {
      redacted.append(text.substr(0, password->begin)).append(kMask);
      text.remove_prefix(password->end);
    }
  }
  return redacted.append(text);
}

// Handles a text that is a URL without a scheme.
std::string WithoutLeadingPassword(std::string_view text) {
  const std::string_view word = text.substr(0, text.find_first_of(kWhitespace));
  const std::size_t colon = word.find_first_not_of(std::string(kWordCharacters) + '@');  // A user may be "app@azure".
  const std::size_t at = word.rfind('@');
  const bool has_password = at != kNone && colon < at && word[colon] == ':' && word[colon + 1] != '/' &&
                            word.find("://") == kNone && !word.starts_with("mailto:");
  if (!has_password) return std::string(text);
  return std::string(text.substr(0, colon + 1)).append(kMask).append(text.substr(at));
}

// Returns the length of the parameter value at the start of `text`, with libpq's quotes and escapes.
std::size_t ParameterLength(std::string_view text, bool in_query) {
  const bool quoted = text.starts_with('\'') || text.starts_with('"');
  const std::string_view ends = quoted ? text.substr(0, 1) : in_query ? " \t\r\n&" : kWhitespace;
  std::size_t end = quoted ? 1 : 0;
  while (end < text.size() && ends.find(text[end]) == kNone) end += text[end] == '\\' ? 2 : 1;
  return std::min(text.size(), quoted ? end + 1 : end);
}

std::string WithoutSecretParameters(std::string_view text) {
  std::string redacted;
  for (std::size_t equals; (equals = text.find('=')) != kNone;) {
    const std::size_t name_end = text.substr(0, equals).find_last_not_of(' ') + 1;
    const std::string_view name = WordBefore(text, name_end);
    const char before = name_end > name.size() ? text[name_end - name.size() - 1] : ' ';
    const std::size_t value = std::min(text.find_first_not_of(' ', equals + 1), text.size());
    redacted += text.substr(0, value);
    text.remove_prefix(value);
    // After a slash, the name is part of a path. A mask before a quote is that of a value which a message quotes,
    // and one before "#" that of a NumberedName().
    if (!NamesSecret(name) || before == '/' || text.starts_with("***'") || text.starts_with("***#")) continue;
    const std::size_t length = ParameterLength(text, before == '?' || before == '&');
    if (length > 0) redacted += kMask;
    text.remove_prefix(length);
  }
  return redacted.append(text);
}

// Returns where the password of "host:port:database:user:password" begins.
std::size_t PasswordOfPgpass(std::string_view line) {
  const std::vector<std::string_view> parts = Split(line, ':');
  const bool may_be_ipv6 = line.substr(0, line.find('%')).find_first_not_of("0123456789abcdefABCDEF:.[]/") == kNone;
  if (parts.size() < 5 || may_be_ipv6 || parts[1].empty() || parts[1].find_first_not_of("0123456789*") != kNone)
    return kNone;
  return parts[0].size() + parts[1].size() + parts[2].size() + parts[3].size() + 4;
}

// Returns where a secret may begin in a value in which Redacted() has found none.
std::size_t PossibleSecret(std::string_view value) {
  std::size_t first = PasswordOfPgpass(value);
  const std::size_t query = value.find('?');
  if (query != kNone && value.find('=', query) != kNone) first = std::min(first, query + 1);
  for (std::size_t begin = 0; (begin = value.find_first_of(kWordCharacters, begin)) < first;) {
    const std::size_t end = value.find_first_not_of(kWordCharacters, begin);
    if (end == kNone) break;
    const std::string word = AsciiLower(value.substr(begin, end - begin));
    const std::string_view rest = value.substr(end);
    const bool is_scheme = (word == "bearer" || word == "basic") && rest.starts_with(' ');
    const bool is_key = NamesSecret(word) && (rest.starts_with(": ") || rest.starts_with("\":"));
    if (is_scheme || is_key) return end + 1;
    begin = end;
  }
  return first;
}

// A parameter without a value stays if it is a word, such as HAProxy's "stats;csv".
std::string WithoutParameterValue(std::string_view parameter) {
  constexpr std::size_t kLongestFlagBytes = 12;
  const std::size_t equals = parameter.find('=');
  const bool has_value = parameter.find_first_not_of('=', equals) != kNone;  // Base64 ends in "=".
  if (has_value) return std::string(parameter.substr(0, equals + 1)).append(kMask);
  const bool is_word = parameter.find_first_not_of("abcdefghijklmnopqrstuvwxyz_;") == kNone;
  return std::string(is_word && parameter.size() <= kLongestFlagBytes ? parameter : kMask);
}

// Returns where the user and password before the host of an HTTP URL are. They may be a token and a fixed word.
std::optional<Span> LoginOfUrl(std::string_view url) {
  const std::size_t mark = url.find("://");
  if (mark == kNone || !AsciiLower(WordBefore(url, mark)).starts_with("http")) return std::nullopt;
  const std::size_t at = url.substr(0, url.find_first_of("/?# ", mark + 3)).rfind('@');
  return at != kNone && at > mark ? std::optional(Span{mark + 3, at}) : std::nullopt;
}

}  // namespace

bool NamesSecret(std::string_view name) {
  constexpr std::string_view kEndings[] = {"password", "passwd",     "passphrase", "_pass", "_pwd",
                                           "_pw",      "_auth",      "secret",     "token", "apikey",
                                           "api_key",  "secret_key", "access_key"};
  const std::string lower = "_" + AsciiLower(name);
  return std::any_of(std::begin(kEndings), std::end(kEndings), [&](auto ending) { return lower.ends_with(ending); });
}

std::string Redacted(std::string_view text) {
  if (const std::size_t key = text.find(kPrivateKeyMark); key != kNone)
    return Redacted(text.substr(0, key)).append(kPrivateKeyMark).append(kMask);
  return WithoutSecretParameters(WithoutUrlPasswords(WithoutLeadingPassword(text)));
}

std::string RedactedValue(std::string_view value) {
  const std::string redacted = Redacted(value);
  const std::size_t secret = redacted.find(kMask) == kNone ? PossibleSecret(value) : kNone;
  return secret == kNone ? redacted : std::string(value.substr(0, secret)).append(kMask);
}

std::string RedactedName(std::string_view name) {
  std::string text(name);
  if (const auto login = LoginOfUrl(text)) text.replace(login->begin, login->end - login->begin, kMask);
  const std::size_t scheme = text.find("://");
  const std::size_t mark = scheme == kNone ? text.find('?') : text.find_first_of("?#", scheme);
  if (mark == kNone) return text;
  const std::size_t closing_quotes = text.find_last_not_of("'\"") + 1;
  const std::size_t end = std::min(text.find_first_of(kWhitespace, mark), closing_quotes);
  const bool is_url = text.find_first_of("/=", text.find_last_of(kWhitespace, mark) + 1) < end;
  if (!is_url) return text;
  std::vector<std::string> parameters;
  for (const std::string_view parameter : Split(std::string_view(text).substr(mark + 1, end - mark - 1), '&'))
    parameters.push_back(WithoutParameterValue(parameter));
  return text.substr(0, mark + 1) + Join(parameters, "&") + text.substr(end);
}

std::string NumberedName(const std::string& name, std::size_t number) {
  return number > 1 ? name + "#" + std::to_string(number) : name;
}

std::string RedactedLocation(std::string_view url) {
  constexpr std::size_t kMaxAuthorityBytes = 260;
  constexpr int kAnyPort = 80;
  const std::size_t mark = url.find("://");
  const std::string scheme = mark == kNone ? "" : AsciiLower(url.substr(0, mark));
  if (scheme != "http" && scheme != "https") return "a URL of another protocol than HTTP";
  const std::string_view rest = url.substr(mark + 3, url.find_first_of("?#", mark) - mark - 3);
  const std::string_view path = rest.substr(std::min(rest.find('/'), rest.size()));
  std::string_view authority = rest.substr(0, rest.size() - path.size());
  authority.remove_prefix(authority.rfind('@') + 1);
  if (authority.size() > kMaxAuthorityBytes || !ParseHostPort(authority, kAnyPort).ok()) return "an invalid URL";
  return scheme + "://" + std::string(authority) + (path.size() > 1 ? "/..." : std::string(path));
}

bool HoldsCredentials(std::string_view value) {
  const std::size_t at = value.rfind('@');
  const bool in_url = at != kNone && WithoutUrlPasswords(value) != value;
  const bool has_port_or_path = at != kNone && value.find_first_of(":/", at) != kNone;
  const bool before_address = has_port_or_path && WithoutLeadingPassword(value) != value;
  const bool has_parameters = value.find('?') != kNone || std::count(value.begin(), value.end(), '=') > 1;
  const bool in_parameter = has_parameters && WithoutSecretParameters(value) != value;
  return in_url || before_address || in_parameter || value.find(kPrivateKeyMark) != kNone;
}
