#include "exporters/site-probe/eyes/http_parts.h"

#include <algorithm>

#include "common/endpoint/host_port.h"
#include "common/text/strings.h"

namespace {

std::string SchemeOf(const std::string& url) { return url.substr(0, url.find(':')); }

// Everything after the host and port.
std::string PathOf(const std::string& url) {
  return url.substr(std::min(url.find_first_of("/?#", url.find("//") + 2), url.size()));
}

bool DiffersByWww(const std::string& a, const std::string& b) {
  return EqualsIgnoringCase("www." + a, b) || EqualsIgnoringCase(a, "www." + b);
}

// No redirect leads from https to http, or to another server with a user in the URL.
bool MayLeaveFor(const std::string& from, const std::string& to) {
  if (!to.starts_with("https://") && !(to.starts_with("http://") && SchemeOf(from) == "http")) return false;
  return to.substr(0, to.size() - PathOf(to).size()).find('@') == to.npos;
}

}  // namespace

std::string AtSameServer(const HttpCheck& check, const std::string& url, const std::string& location) {
  if (check.host_header.empty()) return location;
  const std::string scheme = SchemeOf(location);
  const auto target = ParseHostPort(HostPortOf(location));
  const auto named = ParseHostPort(HostPortOf(scheme + "://" + check.host_header));
  if (!target.ok() || !named.ok() || !EqualsIgnoringCase(target->host, named->host)) return location;
  const bool same_port = scheme == SchemeOf(url) && target->port == named->port;
  return scheme + "://" + (same_port ? HostPortOf(url) : ToText({HostOfUrl(url), target->port})) + PathOf(location);
}

bool MayFollow(const std::string& from, const std::string& to) {
  const bool upgrades = SchemeOf(from) == "http" && SchemeOf(to) == "https";
  const bool same_origin = SchemeOf(from) == SchemeOf(to) && EqualsIgnoringCase(HostPortOf(from), HostPortOf(to));
  return EqualsIgnoringCase(HostOfUrl(from), HostOfUrl(to)) && (upgrades || same_origin);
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
  const std::string own_name = HostOfUrl(is_virtual_host ? check.host_header : from);
  const bool is_related = check.follows_related && DiffersByWww(own_name, host);
  if (!is_related && !check.follows_other_hosts && !check.is_home_page) return std::nullopt;
  other.addresses.clear();
  other.host_header.clear();
  other.tls.server_name.clear();
  if (!is_virtual_host || !is_related || check.follows_other_hosts) return other;

  // The check tests one server. The name with www may resolve to another one, which would hide a failure of this one.
  const std::size_t authority = to.find("//") + 2;
  other.host_header = to.substr(authority, to.size() - PathOf(to).size() - authority);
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
  auto page = [](const std::string& url) {
    const std::string path = PathOf(url);
    return path.substr(0, path.find_last_not_of('/') + 1);
  };
  return from != to && page(from) == page(to);
}
