// A whole page from invented evidence at a fixed clock, compared byte by byte with
// tests/exporters/site-probe/golden.prom; `tests/run --update-golden` writes it anew.
#include "tests/support/golden.h"

#include "exporters/site-probe/page/show_targets.h"
#include "tests/exporters/site-probe/replay.h"

namespace golden_test {

// These common metrics apply only to services that store data, which a site does not.
bool NeedsData(std::string_view name) {
  return name == "ha_rpo_objective_seconds" || name.starts_with("ha_last_failover_lost") ||
         name.starts_with("ha_change_lost") || name.starts_with("ha_without_");
}

constexpr char kMore[] = R"(
observer_site: home
anchors: [{name: gateway, ping: 10.0.0.7}, {name: silent, ping: 10.0.0.8}]
wireguard: {file: /run/peers, peers: [{name: cloud, public_key: KEY}]}
)";

SiteEvidence WithDetails(SiteEvidence e) {
  auto& result = ResultIn(e);
  result.certificate = PeerCertificate{
      CertificateFault::kNone, kOrigin - 86400, kOrigin + 86400 * 60, kOrigin + 86400 * 30, 2, std::string(64, 'a')};
  result.dependencies = {{"database", true}, {"redis", false}};
  return e;
}

// Sets the address, because the cloud site has two.
SiteEvidence From(const std::string& address, SiteEvidence e) {
  std::get<CheckLook>(e.observation).address = address;
  return e;
}

SitesOptions Options() {
  SitesOptions options = TwoSites(kMore);
  options.sites.back().addresses.push_back("10.0.0.22");
  options.sites.front().checks.back().pages = true;
  options.sites.front().checks.back().labels = {{"team", "shop"}};
  return options;
}

SiteEvidence Tunnel(double at) {
  WireguardState state;
  state.peers["KEY"] = {"wg0", kOrigin + at - 40, 1000 * at, 500 * at, 25};
  state.written_unix_seconds = kOrigin + at;
  return {{"wireguard", At(at), At(at)}, WireguardLook{state}};
}

// Home fails at 60 s and the record changes at 95 s. Resolver c keeps the old address.
Samples Verdict() {
  Sites sites(Options());
  for (double at = 0; at < 120; at += 5) {
    const Reason home = at < 60 ? Reason::kPassed : Reason::kStatus;
    Step(sites, Anchor(at, "gateway", true));
    for (auto* check : {"public", "provider"}) {
      Step(sites, Check(at, "home", check, home));
      Step(sites, From("10.0.0.2", Check(at, "cloud", check)));
    }
    Step(sites, From("10.0.0.22", Check(at + 0.1, "cloud", "public", home)));
    Step(sites, WithDetails(Check(at, "home", "backend", home)));
    const std::string to = at < 95 ? "home" : "cloud";
    Step(sites, Path(at + 0.5, "record", to));
    for (auto* r : {"a", "b"}) Step(sites, Path(at + 1, r, to, to == "home" ? home : Reason::kPassed));
    Step(sites, Path(at + 1, "c", at == 30 ? "" : "home", home, 300));
    Step(sites, Tunnel(at));
  }
  // All clients are served for a while.
  for (double at = 120; at < 140; at += 5) {
    Step(sites, Path(at, "c", "cloud"));
    for (auto* r : {"a", "b"}) Step(sites, Path(at + 1, r, "cloud"));
  }
  for (double at = 125; at < 140; at += 1) Step(sites, Check(at, "home", "public"));
  Step(sites, Check(130, "home", "backend"));
  Step(sites, WithDetails(Check(139, "home", "backend", Reason::kStatus)));
  Step(sites, Check(139, "home", "provider", Reason::kStatus));
  Step(sites, From("10.0.0.2", Check(139, "cloud", "public")));
  Step(sites, Check(139, "cloud", "provider", Reason::kNoAnswer));
  for (double at = 140; at < 143; at += 1) Step(sites, Path(at, "a", "cloud", Reason::kStatus));
  Step(sites, Anchor(142, "silent", false));
  Samples samples;
  ExportMetrics(sites.Snapshot(NowAt(143)), samples);
  DeclareMachines({{"monitor"}}, "monitor");  // Otherwise the fingerprint of a tunnel differs in each process.
  ExportTargets(sites.options(), sites.resolved_names(), samples);
  DeclareMachines({});
  return samples;
}

std::string Page() {
  Samples verdict = Verdict(), self = GoldenSelf("site_check", "home public");
  return RenderPage({&verdict, &self}, Format::kText);
}

TEST(Golden, ThePageIsTheGoldenOne) { ExpectGolden("tests/exporters/site-probe/golden.prom", Page()); }

TEST(Golden, ContainsEveryMetricThatAppliesToSites) {
  const std::string page = Page();
  for (auto* metric : MetricBase::Catalogue()) {
    bool shown = page.find("# TYPE " + std::string(metric->name) + " ") != page.npos;
    EXPECT_EQ(shown, !NeedsData(metric->name)) << metric->name;
  }
}

TEST(Golden, TheDocumentedMetricsAreTheCatalogue) { ExpectDocumented("site-probe"); }

TEST(Golden, NoSeriesTwice) { ExpectNoSeriesTwice(Page()); }

}  // namespace golden_test
