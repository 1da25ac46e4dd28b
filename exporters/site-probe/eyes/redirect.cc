#include "common/endpoint/url.h"
#include "exporters/site-probe/eyes/http_parts.h"

#include <algorithm>

#include "common/endpoint/host_port.h"
#include "common/text/strings.h"

namespace {

bool DiffersByWww(const std::string& a, const std::string& b) {
  return EqualsIgnoringCase("www." + a, b) || EqualsIgnoringCase(a, "www." + b);
}

// No redirect leads from https to http, or to another server with a user in the URL.
bool MayLeaveFor(const std::string& from, const std::string& to) {
  const std::optional<Url> target = ParseUrl(to);
  return target && !target->has_login && (target->is_https() || !UrlOf(from).is_https());
}

}  // namespace

std::string AtSameServer(const HttpCheck& check, const std::string& url, const std::string& location) {
  if (check.host_header.empty()) return location;
  const Url own = UrlOf(url);
  const Url target = UrlOf(location);
  const std::optional<Url> named = ParseUrl(WithScheme(check.host_header, target.scheme));
  if (!named || !EqualsIgnoringCase(target.server.host, named->server.host)) return location;
  const bool same_port = target.scheme == own.scheme && target.server.port == named->server.port;
  const HostPort server{own.server.host, same_port ? own.server.port : target.server.port};
  return target.scheme + "://" + ToText(server) + target.path + target.query;
}

bool MayFollow(const std::string& from, const std::string& to) {
  const Url source = UrlOf(from);
  const Url target = UrlOf(to);
  const bool upgrades = !source.is_https() && target.is_https();
  const bool same_origin = source.scheme == target.scheme && source.server.port == target.server.port;
  return EqualsIgnoringCase(source.server.host, target.server.host) && (upgrades || same_origin);
}

std::optional<HttpCheck> CheckAtOtherServer(const HttpCheck& check, const std::string& from, const std::string& to) {
  if (!MayLeaveFor(from, to)) return std::nullopt;
  HttpCheck other = check;
  other.url = to;
  other.ForgetSecrets();
  other.tls.cert_file.clear();
  other.tls.key_file.clear();
  const std::string host = HostOfUrl(to);
  if (check.follows_related && EqualsIgnoringCase(host, HostOfUrl(from))) return other;  // Only the port differs.

  const bool is_virtual_host = !check.host_header.empty();
  const std::string own_name = HostOfUrl(is_virtual_host ? WithScheme(check.host_header) : from);
  const bool is_related = check.follows_related && DiffersByWww(own_name, host);
  if (!is_related && !check.follows_other_hosts && !check.is_home_page) return std::nullopt;
  other.addresses.clear();
  other.host_header.clear();
  other.tls.server_name.clear();
  if (!is_virtual_host || !is_related || check.follows_other_hosts) return other;

  // The check tests one server. The name with www may resolve to another one, which would hide a failure of this one.
  other.host_header = UrlOf(to).authority;
  other.tls.server_name = host;
  other.url = AtSameServer(other, from, to);
  return other;
}

std::optional<HttpCheck> CheckAtFirstServer(const HttpCheck& first, const std::string& from, const std::string& to) {
  HttpCheck again = first;
  again.url = AtSameServer(first, first.url, to);
  if (!first.is_home_page || !MayLeaveFor(from, to) || !MayFollow(first.url, again.url)) return std::nullopt;
  return again;
}

bool AsksToFollow(const HttpCheck& check, const std::string& from, const std::string& location) {
  const bool expects_redirect =
      !check.statuses.empty() && std::ranges::all_of(check.statuses, [](int status) { return status / 100 == 3; });
  if (location.empty() || expects_redirect) return false;
  if (check.follows_other_hosts) return true;
  const std::string to = AtSameServer(check, from, location);
  return check.max_redirects > 0 && (MayFollow(from, to) || CheckAtOtherServer(check, from, to));
}

bool LeadsToSamePage(const std::string& from, const std::string& to) {
  auto page = [](const std::string& text) {
    const Url url = UrlOf(text);
    const std::string path = url.path + url.query;
    return path.substr(0, path.find_last_not_of('/') + 1);
  };
  return from != to && page(from) == page(to);
}
