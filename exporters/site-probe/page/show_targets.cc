#include "exporters/site-probe/page/show_targets.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/endpoint/fingerprint.h"
#include "common/endpoint/machines.h"
#include "common/endpoint/url.h"
#include "common/text/strings.h"
#include "exporters/site-probe/page/page.h"
#include "exporters/site-probe/verdict/snapshot.h"

namespace {

const Metric kTarget(
    "site_target_info", Type::kInfo,
    "What a check, a resolver, a tunnel or the public name stands for. Exporters watch the same target only if "
    "its `fingerprint` is equal. Each of a check's own labels follows as `check_NAME`.",
    "service", "scope", "target_site", "check", "fingerprint");

// Two observers of one target may each have credentials of their own.
bool IsCredentialHeader(const std::string& lower_name) {
  constexpr std::string_view kParts[] = {"auth",       "cookie",    "token",   "secret",          "passw",
                                         "jwt",        "apikey",    "api-key", "api_key",         "session",
                                         "credential", "signature", "access-", "subscription-key"};
  return std::ranges::any_of(kParts, [&](auto part) { return lower_name.find(part) != lower_name.npos; });
}

// The headers that may select what is served, such as a tenant, in one order and spelling.
std::set<std::string> SelectingHeadersOf(const HttpCheck& check) {
  std::set<std::string> headers;
  for (const std::string& line : check.headers) {
    const std::string name = AsciiLower(line.substr(0, line.find(':')));
    if (!IsCredentialHeader(name)) headers.insert(name + line.substr(name.size()));
  }
  return headers;
}

// The query, the headers, the expected values and a dialogue may be secrets. One byte of their hash tells most checks
// apart, and cannot confirm a guess.
std::string ConfidentialByteOf(const HttpCheck& check) {
  std::string text = UrlOf(check.url).query + "\n" + check.text + "\n" + check.forbidden_text;
  for (const JsonExpectation& one : check.json) absl::StrAppend(&text, "\n", one.path, "=", one.value);
  for (const std::string& header : SelectingHeadersOf(check)) absl::StrAppend(&text, "\n", header);
  return FingerprintOf(text).substr(0, 2);
}

std::string ConfidentialByteOf(const TcpCheck& check) {
  std::string text;
  for (const DialogueStep& step : check.dialogue) absl::StrAppend(&text, step.text, "\n");
  return FingerprintOf(text).substr(0, 2);
}

// What a check requests from its host, and what it requires of the response.
struct Request {
  std::string operator()(const HttpCheck& check) const {
    const Url url = UrlOf(check.url);
    std::string text =
        absl::StrCat("http ", url.server.port, " ", url.path, " ", check.host_header, " ", check.tls.server_name, "\n",
                     absl::StrJoin(check.statuses, ","), "\n", ConfidentialByteOf(check));
    for (const std::string& address : check.addresses) absl::StrAppend(&text, "\n", FingerprintOf(address, ""));
    return text;
  }
  std::string operator()(const TcpCheck& check) const {
    return absl::StrCat("tcp ", check.address.port, " ", static_cast<int>(check.greeting), " ", check.tls.server_name,
                        "\n", ConfidentialByteOf(check));
  }
  std::string operator()(const PingCheck& check) const { return absl::StrCat("ping ", check.bytes); }
  std::string operator()(const DnsCheck& check) const {
    return absl::StrCat("dns ", check.server.port, " ", check.query);
  }
};

// Under their own names, Prometheus would rename these labels wherever the exporter's target has them, too.
TargetLabels OwnLabelsOf(const CheckOptions& check) {
  TargetLabels labels;
  for (const auto& [name, value] : check.labels)
    if (!value.empty()) labels.emplace_back("check_" + name, value);
  return labels;
}

void ExportChecks(const std::string& site, const std::vector<CheckOptions>& checks, const NetworkPolicy& network,
                  const ResolvedNames& names, Samples& out) {
  for (const CheckOptions& check : checks) {
    if (site != kNoSite && IsBuiltInCheck(check.name)) continue;
    const std::string request = absl::StrCat(check.ip_version, " ", std::visit(Request(), check.what));
    const std::string name = LabelOfCheck(site, check.name);
    const std::string fingerprint =
        FingerprintOf(HostOf(check), request, names.AddressesOf(HostResolvedFor(check, network)));
    out.Add(kTarget, {kCheckService, ScopeOfCheck(site, name), site, name, fingerprint}, 1, OwnLabelsOf(check));
  }
}

}  // namespace

void ExportTargets(const SitesOptions& options, const ResolvedNames& names, Samples& out) {
  if (!options.sites.empty()) out.Add(kTarget, {"site", "all", "", "", FingerprintOf(NormalHost(options.record))}, 1);
  for (const ResolverOptions& resolver : options.resolvers) {
    const std::string& host = resolver.server.host;
    const std::string fingerprint = FingerprintOf(host, absl::StrCat(resolver.server.port), names.AddressesOf(host));
    out.Add(kTarget, {"site_path", resolver.name, "", "", fingerprint}, 1);
  }
  // A tunnel begins on the exporter's own machine. Its ticket also reports the check that tests it.
  for (const WireguardPeer& peer : options.wireguard.peers) {
    const CheckOptions* check = options.CheckOf(peer);
    out.Add(kTarget, {kCheckService, ScopeOfTunnel(peer.name), "", "", FingerprintOf("localhost", peer.public_key)}, 1,
            check != nullptr ? OwnLabelsOf(*check) : TargetLabels());
  }
  for (const SiteOptions& site : options.sites) ExportChecks(site.name, site.checks, options.network, names, out);
  ExportChecks(kNoSite, options.checks, options.network, names, out);
}
