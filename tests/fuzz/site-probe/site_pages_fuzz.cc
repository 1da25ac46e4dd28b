#include <gtest/gtest.h>

#include "exporters/site-probe/groups.h"
#include "tests/exporters/site-probe/replay.h"
#include "tests/fuzz/pages.h"

namespace {

// The bytes at the end of the input that make no whole change select one of these. Evidence about anything that it
// lacks is like that of an eye which a reload has removed.
const std::string kConfigurations[] = {
    R"(
public: {url: "http://shop.example/ready"}
observer_site: cloud
sites:
  - {name: home, addresses: 10.0.0.1, machines: [db], checks: [{name: backend, url: "http://10.0.0.2/"}]}
  - {name: cloud, addresses: [10.0.0.2, "2001:db8::2"]}
checks: [{name: wiki, url: "http://wiki.example/", page: true}]
resolvers:
  - {name: record, address: 10.0.0.9, role: authoritative}
  - {name: ns2, address: 10.0.0.1, role: authoritative}
  - {name: a, address: 10.0.0.3}
  - {name: b, address: 10.0.0.4}
anchors: [{name: gateway, ping: 10.0.0.7}]
wireguard: {file: /run/peers, peers: [{name: vpn, public_key: KEY, target_site: home, check: backend}]}
defaults: {interval: 5s, timeout: 1s}
provider: {interval: 10s, failures: 3, successes: 3, timeout: 1s, ttl: 20s}
)",
    R"({public: {url: "http://shop.example/"}, sites: [{name: home, addresses: 10.0.0.1}]})",
    R"({checks: [{name: wiki, url: "http://wiki.example/"}], anchors: [{name: gateway, ping: 10.0.0.7}]})"};

PeerCertificate ExpiringIn(double days) {
  PeerCertificate certificate;
  certificate.not_after_unix_seconds = kOrigin + days * 86'400;
  certificate.chain_not_after_unix_seconds = certificate.not_after_unix_seconds;
  return certificate;
}

struct Checked {
  void Change(Changes& changes) {
    changes.Vary(reason, {Reason::kPassed, Reason::kStatus, Reason::kNoAnswer, Reason::kConnectRefused});
    changes.VaryUpTo(reason, Reason::kLocalError);
    changes.Vary(status, {200, 0, 403, 429, 503});
    changes.Vary(certificate, {std::nullopt, ExpiringIn(-1), ExpiringIn(3), ExpiringIn(80)});
    for (bool* flag : {&polled, &slow, &fails_in_part, &alternates}) changes.Vary(*flag);
  }

  void Poll(FuzzedExporter<SitesBoard>& exporter, double at, int turn) const {
    if (!polled) return;
    SiteEvidence evidence = Check(at, site, name, alternates && turn % 2 == 0 ? Reason::kPassed : reason);
    CheckLook& look = std::get<CheckLook>(evidence.observation);
    look.address = address;
    look.result.status = status;
    look.result.certificate = certificate;
    if (slow) look.result.phases[0] = std::chrono::seconds(3);
    look.result.dependencies = {{"database", !fails_in_part}};
    if (fails_in_part) look.result.failing_addresses = {"10.0.0.8"};
    exporter.Post(std::move(evidence));
  }

  std::string site;
  std::string name;
  std::string address = {};
  Reason reason = Reason::kPassed;
  int status = 200;
  std::optional<PeerCertificate> certificate = {};
  bool polled = true;
  bool slow = false;
  bool fails_in_part = false;
  bool alternates = false;
};

struct Resolver {
  void Change(Changes& changes) {
    changes.Vary(destination, {"home", "cloud", kSeveralSites, kForeignAddress, kNoAddress, ""});
    changes.Vary(denial, {Reason::kNameNotFound, Reason::kDnsError, Reason::kDnsRefused, Reason::kDnsDeniesAll});
    changes.Vary(reason, {Reason::kPassed, Reason::kStatus, Reason::kNoAnswer, Reason::kLocalError});
    changes.VaryUpTo(reason, Reason::kLocalError);
    changes.Vary(polled);
    changes.Vary(returns_old_server);
  }

  void Poll(FuzzedExporter<SitesBoard>& exporter, double at) const {
    if (!polled) return;
    SiteEvidence evidence = Path(at, name, destination, destination == kNoAddress ? denial : reason);
    PathLook& look = std::get<PathLook>(evidence.observation);
    if (!has_clients) look.http.reset();
    if (destination == kNoAddress) look.dns.reason = denial;
    if (destination == kSeveralSites) look.dns.addresses = {"10.0.0.1", "10.0.0.2"};
    if (destination == kForeignAddress) look.dns.addresses = {"192.168.0.10"};
    if (look.http) look.http->at_doubtful_address = destination == kForeignAddress && reason == Reason::kLocalError;
    exporter.Post(std::move(evidence));

    ForeignAddressLook foreign{name, destination, {}};
    if (returns_old_server) foreign.results["192.0.2.7"].emplace(ResultFor(Reason::kDnsForeign)).status = 404;
    exporter.Post({{"foreign " + name, At(at), At(at)}, foreign});
  }

  std::string name;
  bool has_clients;
  std::string destination = "home";
  Reason denial = Reason::kNameNotFound;
  Reason reason = Reason::kPassed;
  bool polled = true;
  bool returns_old_server = false;
};

struct OwnHost {
  void Change(Changes& changes) {
    changes.Vary(anchor_responds, {Tri(true), Tri(false), Tri()});
    changes.Vary(clock_error_seconds, {0, 1e6, -1e6});
    changes.Vary(keepalive_seconds, {0, 25});
    for (bool* flag : {&tunnels_readable, &has_peer, &receives}) changes.Vary(*flag);
  }

  void Poll(FuzzedExporter<SitesBoard>& exporter, double at) const {
    exporter.Post({{"anchor", At(at), At(at)}, AnchorLook{"gateway", anchor_responds}});
    for (auto* server : {"home", "cloud"})
      exporter.Post({{"clock", At(at), At(at)}, ClockLook{server, kOrigin + at + clock_error_seconds}});
    WireguardState tunnels{.peers = {}, .written_unix_seconds = kOrigin + at};
    if (has_peer) tunnels.peers["KEY"] = {"wg0", kOrigin, receives ? at : 0, at, keepalive_seconds};
    exporter.Post({{"wireguard", At(at), At(at)}, tunnels_readable ? WireguardLook{tunnels} : WireguardLook()});
    exporter.Post({{"waiting", At(at), At(at)}, NothingNew{}});
  }

  Tri anchor_responds = true;
  double clock_error_seconds = 0;
  int keepalive_seconds = 25;
  bool tunnels_readable = true;
  bool has_peer = true;
  bool receives = true;
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
  FuzzedExporter<SitesBoard> exporter(LoadSites, kConfigurations[size % 3]);
  std::vector<Checked> checks = {
      {"home", "public", "10.0.0.1"},     {"home", "provider"},  {"home", "backend"}, {"cloud", "public", "10.0.0.2"},
      {"cloud", "public", "2001:db8::2"}, {"cloud", "provider"}, {kNoSite, "wiki"}};
  std::vector<Resolver> resolvers = {{"record", false}, {"ns2", false}, {"a", true}, {"b", true}};
  OwnHost host;
  double at = 0;
  for (Changes changes(data, size); changes.Next(); exporter.EndStep(changes)) {
    host.Change(changes);
    for (Checked& check : checks) check.Change(changes);
    for (Resolver& resolver : resolvers) resolver.Change(changes);
    for (int i = 0; i < kPollsPerChange; ++i) {
      at += 1 + changes.interval_seconds();
      for (const Checked& check : checks) check.Poll(exporter, at, i);
      for (const Resolver& resolver : resolvers) resolver.Poll(exporter, at);
      host.Poll(exporter, at);
    }
  }
  return 0;
}
