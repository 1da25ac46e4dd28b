#include "common/endpoint/url.h"

#include <curl/curl.h>

#include <cstdlib>
#include <memory>

namespace {

using CurlUrl = std::unique_ptr<CURLU, void (*)(CURLU*)>;

// Returns null for a malformed URL.
CurlUrl ReadByCurl(const std::string& text, unsigned flags) {
  CurlUrl url(curl_url(), curl_url_cleanup);
  const bool is_cut_off = text.find('\0') != text.npos;
  if (is_cut_off || curl_url_set(url.get(), CURLUPART_URL, text.c_str(), flags) != CURLUE_OK) url.reset();
  return url;
}

std::string PartOf(const CurlUrl& url, CURLUPart part, unsigned flags = 0) {
  char* text = nullptr;
  if (curl_url_get(url.get(), part, &text, flags) != CURLUE_OK) return "";
  std::string copy = text;
  curl_free(text);
  return copy;
}

// libcurl reads 010.0.0.11 as 8.0.0.11, which would get the password.
bool HasMisspeltIpv4(std::string_view url) {
  std::string_view address = TypedAddress(url);
  address.remove_prefix(address.rfind('@') + 1);
  return IsMisspeltIpv4(std::string(address.substr(0, address.find(':'))));
}

}  // namespace

std::string_view TypedAddress(std::string_view url) {
  if (const std::size_t slashes = url.find("//"); slashes != url.npos) url.remove_prefix(slashes + 2);
  return url.substr(0, url.find_first_of("/?#"));
}

std::optional<Url> ParseUrl(std::string_view text) {
  if (HasMisspeltIpv4(text)) return std::nullopt;
  const CurlUrl url = ReadByCurl(std::string(text), CURLU_PATH_AS_IS);
  const std::string scheme = url ? PartOf(url, CURLUPART_SCHEME) : "";
  if (scheme != "http" && scheme != "https") return std::nullopt;
  const std::string host = PartOf(url, CURLUPART_HOST);
  const std::string given_port = PartOf(url, CURLUPART_PORT);
  const std::string query = PartOf(url, CURLUPART_QUERY);
  return Url{.scheme = scheme,
             .server = {.host = host.starts_with('[') ? host.substr(1, host.size() - 2) : host,
                        .port = std::atoi(PartOf(url, CURLUPART_PORT, CURLU_DEFAULT_PORT).c_str())},
             .authority = given_port.empty() ? host : host + ":" + given_port,
             .path = PartOf(url, CURLUPART_PATH),
             .query = query.empty() ? "" : "?" + query,
             .has_login = !PartOf(url, CURLUPART_USER).empty() || !PartOf(url, CURLUPART_PASSWORD).empty()};
}

std::string WithScheme(std::string_view address, std::string_view scheme) {
  const bool has_scheme = address.find("://") < address.find_first_of("/?");
  return (has_scheme ? "" : std::string(scheme) + "://") + std::string(address);
}

std::string WithHost(const std::string& url, const std::string& host) {
  const CurlUrl changed = ReadByCurl(url, CURLU_PATH_AS_IS);
  curl_url_set(changed.get(), CURLUPART_HOST, host.c_str(), 0);
  return PartOf(changed, CURLUPART_URL);
}

std::string RedirectOf(const std::string& url, const std::string& location) {
  constexpr unsigned kAsBrowsers = CURLU_NON_SUPPORT_SCHEME | CURLU_ALLOW_SPACE | CURLU_URLENCODE;
  const CurlUrl target = ReadByCurl(url, 0);
  const bool is_valid = target && curl_url_set(target.get(), CURLUPART_URL, location.c_str(), kAsBrowsers) == CURLUE_OK;
  return is_valid ? PartOf(target, CURLUPART_URL) : location;
}
