#include "exporters/postgres-ha/data_source.h"

#include <libpq-fe.h>

#include <algorithm>
#include <cctype>
#include <memory>

#include "common/endpoint/host_port.h"
#include "common/text/strings.h"
#include "exporters/postgres-ha/connection_options.h"

namespace {

constexpr std::string_view kUriSchemes[] = {"postgresql://", "postgres://"};
constexpr std::string_view kKeyCharacters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.";
constexpr std::string_view kObeyedKeys[] = {"host",   "hostaddr", "port",        "user",    "password",
                                            "dbname", "sslmode",  "sslrootcert", "sslcert", "sslkey"};
// The keys of postgres_exporter's driver, of Prisma, and of newer versions of libpq that the installed one may not
// know.
constexpr std::string_view kClientKeyPrefixes[] = {"binary_parameters",
                                                   "disable_prepared_binary_result",
                                                   "gss",
                                                   "krb",
                                                   "load_balance_hosts",
                                                   "max_protocol_version",
                                                   "oauth_",
                                                   "pgbouncer",
                                                   "scram_client_key",
                                                   "scram_server_key",
                                                   "ssl"};

constexpr char kMalformedSource[] = "a quote, bracket or escape is malformed";

bool IsSafeguard(std::string_view key) { return std::ranges::count(kSafeguards, key) > 0; }

bool IsObeyedKey(std::string_view key) { return std::ranges::count(kObeyedKeys, key) > 0 || IsSafeguard(key); }

// Frees `options`, which may be null.
std::map<std::string, std::string> TakeValues(PQconninfoOption* options) {
  const std::unique_ptr<PQconninfoOption, decltype(&PQconninfoFree)> owner(options, PQconninfoFree);
  std::map<std::string, std::string> values;
  for (const PQconninfoOption* option = options; option != nullptr && option->keyword != nullptr; ++option)
    values[option->keyword] = option->val == nullptr ? "" : option->val;
  return values;
}

std::size_t SchemeLength(std::string_view text) {
  for (std::string_view scheme : kUriSchemes)
    if (text.starts_with(scheme)) return scheme.size();
  return 0;
}

std::string_view SkipBlanks(std::string_view text) {
  return text.substr(std::min(text.find_first_not_of(kWhitespace), text.size()));
}

// Returns the key if the text begins with "key=", or else nothing.
std::string_view LeadingKey(std::string_view text) {
  const std::string_view key = text.substr(0, text.find_first_not_of(kKeyCharacters));
  return SkipBlanks(text.substr(key.size())).starts_with('=') ? key : "";
}

// Compose keeps the quotes of `- NAME="value"` as part of the value.
std::string_view WithoutOuterQuotes(std::string_view text) {
  text = Trim(text);
  const bool is_quoted = text.size() > 1 && (text[0] == '"' || text[0] == '\'') && text.back() == text[0];
  return is_quoted ? Trim(text.substr(1, text.size() - 2)) : text;
}

// A comma separates only if a connection string follows it, so a password may contain one.
std::vector<std::string_view> SplitDataSources(std::string_view text) {
  std::vector<std::string_view> sources;
  std::size_t begin = 0;
  for (std::size_t comma = text.find(','); comma != text.npos; comma = text.find(',', comma + 1)) {
    const std::string_view next = SkipBlanks(text.substr(comma + 1));
    if (SchemeLength(next) == 0 && !IsObeyedKey(LeadingKey(next))) continue;
    sources.push_back(Trim(text.substr(begin, comma - begin)));
    begin = comma + 1;
  }
  sources.push_back(Trim(text.substr(begin)));
  return sources;
}

// Escapes what is not escaped yet.
std::string EscapedForUri(std::string_view text, std::string_view keep) {
  const auto is_hex = [&](std::size_t i) {
    return i < text.size() && std::isxdigit(static_cast<unsigned char>(text[i])) != 0;
  };
  std::string escaped;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool begins_escape = text[i] == '%' && is_hex(i + 1) && is_hex(i + 2);
    escaped += begins_escape ? "%" : PercentEncoded(text.substr(i, 1), keep);
  }
  return escaped;
}

// A connection string that has only obeyed parameters, and the keys of all that were given, in their order.
struct LibpqText {
  std::string text;
  std::vector<std::string_view> keys = {};
  // The other parameters, each as a connection string in which `options` has its value. So libpq decodes them, too.
  std::vector<std::pair<std::string_view, std::string>> others = {};
};

// A password may contain any character, so it ends at the last '@' that is not in the value of a parameter.
std::size_t EndOfLogin(std::string_view uri) {
  std::size_t query = uri.find('?');
  while (query != uri.npos && LeadingKey(uri.substr(query + 1)).empty()) query = uri.find('?', query + 1);
  return uri.substr(0, query).rfind('@');
}

// `uri` has no scheme.
LibpqText RewriteUri(std::string_view uri) {
  LibpqText rewritten{"postgresql://"};
  if (const std::size_t at = EndOfLogin(uri); at != uri.npos) {
    rewritten.text += EscapedForUri(uri.substr(0, at), ":") + "@";
    uri.remove_prefix(at + 1);
  }
  const std::size_t query = std::min(uri.find('?'), uri.size());
  rewritten.text += EscapedForUri(uri.substr(0, query), ":/[],");
  char separator = '?';
  for (std::string_view parameter : SplitWords(uri.substr(std::min(query + 1, uri.size())), "&")) {
    const std::string_view key = parameter.substr(0, parameter.find('='));
    rewritten.keys.push_back(key);
    std::string value(parameter.substr(std::min(key.size() + 1, parameter.size())));
    std::ranges::replace(value, '+', ' ');
    if (!IsObeyedKey(key)) {
      rewritten.others.emplace_back(key, "postgresql://?options=" + EscapedForUri(value, ""));
      continue;
    }
    rewritten.text += std::exchange(separator, '&');
    rewritten.text.append(key).append("=").append(EscapedForUri(value, ""));
  }
  return rewritten;
}

// Returns the value at the start of the text, with its quotes and backslashes.
std::string_view LeadingValue(std::string_view text) {
  const bool is_quoted = text.starts_with('\'');
  const std::string_view ends = is_quoted ? "'" : kWhitespace;
  std::size_t end = is_quoted ? 1 : 0;
  while (end < text.size() && ends.find(text[end]) == ends.npos) end += text[end] == '\\' ? 2 : 1;
  return text.substr(0, is_quoted ? end + 1 : end);
}

absl::StatusOr<LibpqText> RewriteKeywords(std::string_view text) {
  LibpqText rewritten;
  while (!text.empty()) {
    const std::string_view key = LeadingKey(text);
    if (key.empty()) return absl::InvalidArgumentError("a word is not key=value; a value with blanks needs 'quotes'");
    rewritten.keys.push_back(key);
    text.remove_prefix(text.find('=') + 1);
    // After "user=$UNSET password=secret", libpq would take the password for the name of the user.
    const bool is_left_empty = SkipBlanks(text) != text && IsObeyedKey(LeadingKey(SkipBlanks(text)));
    text = SkipBlanks(text);
    const std::string_view value = is_left_empty ? "" : LeadingValue(text);
    if (IsObeyedKey(key) && !value.empty()) rewritten.text.append(" ").append(key).append("=").append(value);
    if (!IsObeyedKey(key)) rewritten.others.emplace_back(key, "options=" + std::string(value));
    text = SkipBlanks(text.substr(value.size()));
  }
  return rewritten;
}

// The driver sends the server every parameter that is not its own. libpq knows application_name only to send it, too.
bool IsForServer(const std::string& key) {
  const auto begins_key = [&](std::string_view prefix) { return key.starts_with(prefix); };
  const bool is_for_client = LibpqDefaults().contains(key) || std::ranges::any_of(kClientKeyPrefixes, begins_key);
  return key == "application_name" || !is_for_client;
}

absl::Status AddOtherParameters(const LibpqText& rewritten, DataSource& source) {
  for (const auto& [written_key, text] : rewritten.others) {
    const auto values = TakeValues(PQconninfoParse(text.c_str(), nullptr));
    if (values.empty()) return absl::InvalidArgumentError(kMalformedSource);
    const std::string key = IsParameterName(written_key) ? AsciiLower(written_key) : "";
    if (key == "options")
      source.options = values.at("options");
    else if (key.empty() || !IsForServer(key))
      source.other_parameters.push_back(LibpqDefaults().contains(key) ? key : "");
    else if (!values.at("options").empty())  // An unset variable leaves an empty value, which the driver drops.
      source.server_parameters[key] = values.at("options");
  }
  return absl::OkStatus();
}

absl::StatusOr<DataSource> ParseByLibpq(const LibpqText& rewritten) {
  if (std::ranges::count(rewritten.keys, "service") > 0)
    return absl::InvalidArgumentError("a service is not read: write its parameters, such as host and sslmode");
  for (const std::string_view key : rewritten.keys)
    if (IsSafeguard(key) && !LibpqDefaults().contains(std::string(key)))
      return absl::InvalidArgumentError("the installed libpq is too old to obey " + std::string(key));
  // libpq's own error would quote the text.
  const auto values = TakeValues(PQconninfoParse(rewritten.text.c_str(), nullptr));
  if (values.empty()) return absl::InvalidArgumentError(kMalformedSource);
  const auto value = [&](const std::string& key) { return values.at(key); };
  DataSource source{.host = value("host").empty() ? value("hostaddr") : value("host"),
                    .user = value("user"),
                    .password = value("password"),
                    .database = value("dbname"),
                    .sslmode = value("sslmode"),
                    .sslrootcert = value("sslrootcert"),
                    .sslcert = value("sslcert"),
                    .sslkey = value("sslkey")};
  if (auto added = AddOtherParameters(rewritten, source); !added.ok()) return added;
  for (const auto& [key, given] : values)
    if (IsSafeguard(key) && !given.empty()) source.safeguards[key] = given;
  if (!value("hostaddr").empty() && value("hostaddr") != source.host) source.other_parameters.push_back("hostaddr");
  if (source.host.find(',') != std::string::npos)
    return absl::InvalidArgumentError("it lists several hosts; write a whole connection string for each");
  if (const std::string port = value("port"); !port.empty()) {
    source.port = ParseExact<std::uint16_t>(port).value_or(0);
    if (source.port == 0) return absl::InvalidArgumentError("its port is not a number from 1 to 65535");
  }
  if (source.host.empty() || source.host.starts_with('/')) return source;
  constexpr int kWithoutPort = -1;
  const auto address = ParseHostPort(source.host, kWithoutPort);
  if (!address.ok() || address->port != kWithoutPort)
    return absl::InvalidArgumentError("its host is not a name, an address or the directory of a socket");
  source.host = address->host;
  return source;
}

absl::StatusOr<LibpqText> RewriteForLibpq(std::string_view text, bool needs_scheme) {
  if (!LeadingKey(text).empty()) return RewriteKeywords(text);
  const std::size_t scheme = SchemeLength(text);
  if (scheme == 0 && (needs_scheme || text.empty() || text.find("://") != text.npos))
    return absl::InvalidArgumentError("it begins neither with postgresql:// nor with key=value");
  return RewriteUri(text.substr(scheme));
}

}  // namespace

std::map<std::string, std::string> LibpqDefaults() { return TakeValues(PQconndefaults()); }

absl::StatusOr<std::vector<DataSource>> ParseDataSources(std::string_view text, bool needs_scheme) {
  std::vector<DataSource> sources;
  for (std::string_view one : SplitDataSources(Trim(WithoutOuterQuotes(text), ","))) {
    const auto rewritten = RewriteForLibpq(one, needs_scheme);
    if (!rewritten.ok()) return rewritten.status();
    auto source = ParseByLibpq(*rewritten);
    if (!source.ok()) return source.status();
    sources.push_back(*std::move(source));
  }
  return sources;
}
