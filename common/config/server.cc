#include "common/config/server.h"

#include <algorithm>

#include "common/endpoint/url.h"
#include "common/http/client.h"
#include "common/text/strings.h"
#include "common/text/typed_value.h"

namespace {

constexpr int kNoPort = -1;

// Returns why the HTTP client could not use `url`, or "". libcurl gives no reason for a malformed address.
std::string UrlProblem(const std::string& url, const std::string& example) {
  const bool has_scheme = url.starts_with("http://") || url.starts_with("https://");
  const std::string address(has_scheme ? TypedAddress(url) : "");
  const auto parsed = ParseHostPort(address, kNoPort);
  // A path or query may contain "@". In a malformed URL it may follow a password, which no error must show.
  if (url.find('@') != url.npos) {
    const bool in_path = has_scheme && address.find('@') == address.npos;
    if (!in_path || !parsed.ok()) return "a URL must not contain a user or password";
  }
  if (!has_scheme) return "not a URL: '" + url + "' (like " + example + ")";
  if (url.find_first_of(kWhitespace) != url.npos)
    return "a URL must not contain a blank or a line break: write a blank as %20";
  if (!IsVisibleAscii(address)) return "write the host name in its ASCII form, with xn--: '" + address + "'";
  if (!parsed.ok() && address[0] >= '0' && address[0] <= '9') return std::string(parsed.status().message());
  if (!parsed.ok() || !IsRequestable(url)) return "not a URL with a valid host, port and path (like " + example + ")";
  return "";
}

}  // namespace

TlsOptions ReadStreamTls(Fields fields) {
  TlsOptions tls;
  tls.ca_file = fields.File("ca_file");
  tls.cert_file = fields.File("cert_file");
  tls.key_file = fields.File("key_file");
  tls.server_name = fields.String("server_name");
  if (tls.cert_file.empty() && !tls.key_file.empty())
    fields.Error("key_file", "'cert_file' and 'key_file' go together");
  tls.verify = fields.Choice(
      "verify", TlsOptions::Verify::kFull,
      {{"full", TlsOptions::Verify::kFull}, {"ca", TlsOptions::Verify::kCa}, {"none", TlsOptions::Verify::kNone}});
  // A certificate may be for "*.example.org" or "My Server", but not for a URL or a port.
  if (tls.verify == TlsOptions::Verify::kFull && tls.server_name.find_first_of(":/") != std::string::npos)
    tls.server_name = ReadHost(fields, "server_name", tls.server_name);
  return tls;
}

TlsOptions ReadTls(Fields fields) {
  TlsOptions tls = ReadStreamTls(fields);
  if (!IsRequestable("https://localhost", tls.server_name)) ReadHost(fields, "server_name", tls.server_name);
  return tls;
}

std::string ReadExactUrl(Fields& fields, std::string_view key, std::string url, const std::string& example) {
  url = BareUrl(url);
  const std::string problem = UrlProblem(url, example);
  if (problem.empty()) return url;
  fields.Error(key, problem);
  return "";
}

std::string ReadUrl(Fields& fields, std::string_view key, std::string url, const std::string& example) {
  url = ReadExactUrl(fields, key, std::move(url), example);
  if (url.find_first_of("?#") != url.npos) {
    fields.Error(key, "a query or fragment is not allowed here");
    return "";
  }
  while (url.ends_with("/")) url.pop_back();
  return url;
}

bool HasOwnCa(const TlsOptions& tls) { return !tls.ca_file.empty() && tls.verify != TlsOptions::Verify::kNone; }

bool IsPlainHttp(std::string_view url) { return UrlOf(url).scheme == "http"; }

void RequireHttps(Fields& fields, std::string_view key, const std::vector<std::string>& urls, const TlsOptions& tls,
                  const Secret& password) {
  const auto plain = std::ranges::find_if(urls, IsPlainHttp);
  if (!HasOwnCa(tls) || plain == urls.end()) return;
  if (std::ranges::all_of(urls, IsPlainHttp) || !password.empty())
    fields.Error(key, "ca_file cannot verify " + HostPortOf(*plain) + " over http: write https://, or remove ca_file");
}

std::string ReadHost(Fields& fields, std::string_view key, const std::string& text) {
  if (text.empty()) return "";
  const auto address = ParseHostPort(BareValue(text), kNoPort);
  if (address.ok() && address->port == kNoPort) return address->host;
  fields.Error(key, "not a name or an address: '" + text + "' (like 10.0.0.1)");
  return "";
}

std::optional<HostPort> ReadHostPort(Fields& fields, std::string_view key, const std::string& text) {
  const std::string_view bare = BareValue(text);
  auto address = ParseHostPort(bare);
  if (address.ok()) address = ParseHostPort(bare, kNoPort);  // This form also refuses an empty host and port 0.
  if (address.ok()) return *address;
  fields.Error(key, std::string(address.status().message()));
  return std::nullopt;
}

std::string ReadUserWithPassword(Fields& fields) {
  fields.AllowEmpty({"user"});
  const std::string user = fields.String("user");
  return fields.IsLeftEmpty("password") ? "" : user;
}

std::optional<HttpProxy> ReadProxy(Fields& parent) {
  constexpr char kExample[] = "http://proxy.example.org:3128";
  const bool given = parent.Has("proxy");
  Fields fields = parent.Map("proxy");
  if (!given) return std::nullopt;
  HttpProxy proxy{{}, ReadUserWithPassword(fields), fields.Secret("password")};
  if (proxy.user.empty() != proxy.password.empty())
    fields.Error(proxy.user.empty() ? "password" : "user", "basic authentication needs both user and password");
  std::string url = fields.Required("url");
  if (!url.empty()) url = ReadUrl(fields, "url", url, kExample);
  if (url.empty()) return std::nullopt;
  const Url parts = UrlOf(url);
  const auto address = ParseHostPort(parts.authority);
  if (parts.is_https() || !address.ok() || parts.path != "/") {
    fields.Error("url", "a proxy needs http://, a host and a port, and no path (like " + std::string(kExample) + ")");
    return std::nullopt;
  }
  proxy.address = *address;
  return proxy;
}

QueryTimeout ReadQueryTimeout(Fields& fields, QueryTimeout otherwise) {
  using namespace std::chrono_literals;
  return {.limit = fields.Time("query_timeout", otherwise.limit, 50ms, 10s),
          .is_configured = otherwise.is_configured || fields.Has("query_timeout")};
}
