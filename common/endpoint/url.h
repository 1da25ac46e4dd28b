#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "common/endpoint/host_port.h"

// HTTP and HTTPS URLs, as libcurl reads them. So the host that is named or judged is the one that gets the request.

struct Url {
  std::string scheme;     // "http" or "https".
  HostPort server;        // The port defaults to that of the scheme.
  std::string authority;  // The host, and the port if the URL has one.
  std::string path;       // It is at least "/".
  std::string query;      // It is empty, or begins with "?".
  bool has_login = false;

  bool is_https() const { return scheme == "https"; }
  std::string origin() const { return scheme + "://" + authority; }
};

std::optional<Url> ParseUrl(std::string_view text);
// For a text that has been checked, or whose parts may just as well be empty.
inline Url UrlOf(std::string_view text) { return ParseUrl(text).value_or(Url()); }

// Turns "http://10.0.0.1:8008/patroni" into "10.0.0.1:8008".
inline std::string HostPortOf(std::string_view url) { return ToText(UrlOf(url).server); }
// Returns "shop.example" for "https://shop.example:8443/ready", or an empty string for an invalid URL.
inline std::string HostOfUrl(std::string_view url) { return UrlOf(url).server.host; }

// Returns what stands between the scheme and the path, with any login, also of a malformed URL.
std::string_view TypedAddress(std::string_view url);
// Puts the scheme before an address that has none, as in "shop.example/ready".
std::string WithScheme(std::string_view address, std::string_view scheme = "http");
// Replaces the host of a valid URL. An IPv6 address needs its brackets.
std::string WithHost(const std::string& url, const std::string& host);
// Returns the absolute URL to which a response for `url` redirects, or `location` itself if that is malformed.
std::string RedirectOf(const std::string& url, const std::string& location);
