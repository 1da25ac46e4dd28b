// Tests a configuration that has only a list of checks, and its series under /probe. lab/blackbox_lab_test.cc compares
// the series that need a server with those of blackbox_exporter.
#include <gtest/gtest.h>

#include "exporters/site-probe/eyes/check_eyes.h"
#include "exporters/site-probe/groups.h"
#include "exporters/site-probe/probe/prober.h"
#include "tests/exporters/site-probe/replay.h"
#include "tests/support/page.h"

namespace standalone_checks_test {

using namespace std::chrono_literals;

constexpr char kChecks[] = "checks: [{name: wiki, url: 'https://wiki.example/'}, {name: gateway, ping: 10.0.0.1}]\n";

TEST(StandaloneChecks, NeedNoOtherKey) {
  Fields fields = Fields::FromText("c.yml", kChecks);
  const auto groups = LoadSites(fields, {});
  ASSERT_TRUE(groups.ok()) << groups.status();
  EXPECT_TRUE(fields.Warnings().empty());
  EXPECT_EQ(groups->front().targets().size(), 2u);
}

TEST(StandaloneChecks, WaitLongerThanThePublicUrlUnlessATimeoutIsGiven) {
  const std::string text =
      std::string(kChecks) + "public: {url: 'https://shop.example/'}\nsites: [{name: home, addresses: 10.0.0.1}]\n";
  EXPECT_GT(OptionsOf(text).checks.at(0).timeout, 3 * OptionsOf(text).path.timeout);
  const SitesOptions given = OptionsOf(text + "defaults: {timeout: 3s}");
  EXPECT_EQ(given.checks.at(0).timeout, 3s);
  EXPECT_EQ(given.path.timeout, 3s);
}

TEST(StandaloneChecks, PassTheirLabelsOn) {
  Fields fields = Fields::FromText("c.yml", "checks: [{name: a, ping: 10.0.0.1, labels: {team: shop}}]");
  EXPECT_EQ(LoadSites(fields, {}).value().at(0).probes().at(0).labels,
            (TargetLabels{{"target_site", "none"}, {"check", "a"}, {"team", "shop"}}));
  for (const std::string name : {"check", "instance", "__address__", "1st", "a-b"}) {
    fields = Fields::FromText("c.yml", "checks: [{name: a, ping: 10.0.0.1, labels: {" + name + ": x}}]");
    EXPECT_FALSE(ReadSites(fields).ok()) << name;
  }
}

// The rules join `target_site` and `check` to find the series of a check's outages by their `scope`.
TEST(StandaloneChecks, WithLongNamesHaveTheirOwnSeriesAndMatchingLabels) {
  for (const std::size_t length : {122u, 126u, 500u}) {
    const std::string start(length, 'x');
    const std::string config =
        "checks: [{name: " + start + "1, ping: 10.0.0.1}, {name: " + start + "2, ping: 10.0.0.2}]";
    Sites sites(OptionsOf(config));
    for (const double at : {0, 15, 30}) {
      Step(sites, Check(at, kNoSite, start + "1"));
      Step(sites, Check(at + 1, kNoSite, start + "2", at > 0 ? Reason::kStatus : Reason::kPassed));
    }
    Fields fields = Fields::FromText("c.yml", config);
    const auto probes = LoadSites(fields, {}).value().at(0).probes();
    const std::string passing = probes.at(0).labels.at(1).second;
    const std::string failing = probes.at(1).labels.at(1).second;
    EXPECT_EQ(ValueOf(sites, 32, "site_check_up{target_site=\"none\",check=\"" + passing + "\"}"), "1") << length;
    EXPECT_EQ(ValueOf(sites, 32, "site_check_up{target_site=\"none\",check=\"" + failing + "\"}"), "0") << length;
    EXPECT_NE(ValueOf(sites, 32, "ha_open_outage_seconds{service=\"site_check\",scope=\"none/" + failing + "\"}"), "");
    EXPECT_EQ(probes.at(1).name, start + "2");
  }
}

TEST(StandaloneChecks, AreReportedWithoutAnySeriesOfSites) {
  Sites sites(OptionsOf(kChecks));
  auto headline = [&](double at) { return ReportAt(sites, at).now.title; };
  Step(sites, Check(0, kNoSite, "wiki"));
  EXPECT_EQ(headline(1), "Checks without a result: gateway");
  Step(sites, Check(1, kNoSite, "gateway"));
  EXPECT_EQ(headline(2), "All checks pass");
  Step(sites, Check(5, kNoSite, "wiki", Reason::kStatus));
  EXPECT_EQ(headline(6), "Failing checks: wiki");
  EXPECT_EQ(ValueOf(sites, 6, "site_check_up{target_site=\"none\",check=\"wiki\"}"), "0");
  EXPECT_NE(ValueOf(sites, 6, "site_down_objective_seconds"), "") << "the rules recognize the exporter by it";
  for (auto* absent : {"service=\"site\"", "site_mode"})
    EXPECT_EQ(PageOf(sites, 6).find(absent), std::string::npos) << absent;
}

// The state of the check `wiki` on the status page, which its series must repeat.
std::string StateOfWiki(const Sites& sites, double at) {
  const ReportCell cell = ReportAt(sites, at).tables.at(0).rows.at(0).at(1);
  EXPECT_NE(PageOf(sites, at).find("is=\"" + cell.text + "\",address=\"" + cell.small + "\"} 1"), std::string::npos);
  return cell.text;
}

TEST(StandaloneChecks, NameTheExportersOwnNetwork) {
  Sites sites(OptionsOf(std::string(kChecks) + "anchors: [{name: outside, ping: 192.0.2.1}]"));
  Step(sites, Check(0, kNoSite, "wiki"));
  Step(sites, Anchor(1, "outside", false));
  for (const Reason reason : {Reason::kConnectTimeout, Reason::kNameFails}) {
    Step(sites, Check(3, kNoSite, "wiki", reason));
    EXPECT_EQ(StateOfWiki(sites, 5), "no anchor responds either, so the exporter's own network may be down");
  }
  EXPECT_EQ(ReportAt(sites, 5).now.lead, "No anchor responds: the exporter's own network may be down.");
}

TEST(StandaloneChecks, FailWithTheirZoneButNotWithTheResolver) {
  Sites sites(OptionsOf(kChecks));
  const std::string up = "site_check_up{target_site=\"none\",check=\"wiki\"}";
  Step(sites, Check(0, kNoSite, "wiki", Reason::kNameFails));
  EXPECT_EQ(ValueOf(sites, 2, up), "0");
  Step(sites, Check(5, kNoSite, "wiki", Reason::kNameTimeout));
  EXPECT_EQ(ValueOf(sites, 6, up), "");
}

TEST(StandaloneChecks, FailOnAWrongResponseWithoutAnEarlierSuccess) {
  const std::tuple<Reason, int, const char*> cases[] = {
      {Reason::kDenied, 401, "0"},   {Reason::kDenied, 403, "0"}, {Reason::kCertificateUntrusted, 0, "0"},
      {Reason::kDnsRefused, 0, "0"}, {Reason::kDenied, 429, ""},  {Reason::kDenied, 511, ""}};
  for (auto& [reason, status, up] : cases) {
    Sites sites(OptionsOf(kChecks));
    SiteEvidence evidence = Check(0, kNoSite, "wiki", reason);
    ResultIn(evidence).status = status;
    ResultIn(evidence).by_ca_file = true;
    Step(sites, evidence);
    EXPECT_EQ(ValueOf(sites, 1, R"(site_check_up{target_site="none",check="wiki"})"), up)
        << ReasonName(reason) << status;
  }
}

TEST(StandaloneChecks, ReportADeadAddressBesideOneThatServes) {
  OtherAddresses others;
  std::vector<std::string> addresses = {"10.0.0.1", "10.0.0.2", "10.0.0.3", "2001:db8::1"};
  std::string tried;
  for (double at = 0; at < 125; at += 5) {
    const auto address = others.Choose(addresses, "10.0.0.1", At(at));
    if (!address) continue;
    tried += address->back();
    others.Record(*address, ResultFor(address == "10.0.0.3" ? Reason::kConnectRefused : Reason::kPassed));
  }
  EXPECT_EQ(tried, "23332");

  Sites sites(OptionsOf(kChecks));
  SiteEvidence evidence = Check(0, kNoSite, "wiki");
  ResultIn(evidence).failing_addresses = others.Failing();
  Step(sites, evidence);
  Step(sites, Check(0, kNoSite, "gateway"));
  EXPECT_EQ(StateOfWiki(sites, 1), "one address of its name fails, while another one serves");
  EXPECT_EQ(ReportAt(sites, 1).now.title, "Checks that need attention: wiki");

  others.Record("10.0.0.3", ResultFor(Reason::kLocalError));
  EXPECT_FALSE(others.Failing().empty()) << "that is no repair";

  addresses = {"10.0.0.1"};
  EXPECT_EQ(others.Choose(addresses, "10.0.0.1", At(200)), std::nullopt);
  EXPECT_TRUE(others.Failing().empty());
}

CheckResult ResultAt(const std::string& address, Reason reason) {
  CheckResult result = ResultFor(reason);
  result.wire.address = address;
  return result;
}

TEST(FailingAddress, FailsAloneOnlyWhileAnotherOneServes) {
  const std::vector<std::string> addresses = {"2001:db8::1", "10.0.0.3", "10.0.0.2", "10.0.0.1"};
  FailingAddress failing;
  std::vector<std::string> tried;
  for (int at = 0; at < 200; at += 15) {
    failing.Observe(ResultAt("10.0.0.1", Reason::kStatus), At(at));
    if (const auto other = failing.ChooseOther(addresses, At(at))) {
      tried.push_back(*other);
      failing.RecordOther(ResultFor(other == "10.0.0.3" && at < 180 ? Reason::kPassed : Reason::kStatus));
    }
    EXPECT_EQ(failing.fails_alone(), at >= 60 && at < 180) << at;
  }
  EXPECT_EQ(Joined(tried), Joined({"10.0.0.2", "10.0.0.3", "10.0.0.3", "10.0.0.3"}));
  failing.Observe(ResultAt("", Reason::kNameTimeout), At(210));
  EXPECT_EQ(failing.address(), "10.0.0.1");
  failing.Observe(ResultAt("10.0.0.1", Reason::kPassed), At(225));
  EXPECT_EQ(failing.address(), "");
}

TEST(FailingAddress, IsNamedAndRememberedAcrossARestart) {
  Sites sites(OptionsOf(kChecks));
  for (const double at : {0, 15}) {
    SiteEvidence evidence = Check(at, kNoSite, "wiki");
    ResultIn(evidence) = ResultAt("10.0.0.1", Reason::kCutBody);
    ResultIn(evidence).another_address_serves = true;
    Step(sites, evidence);
  }
  EXPECT_EQ(StateOfWiki(sites, 16), "the response is cut off");
  const Report report = ReportAt(sites, 16);
  for (const std::string& text :
       {report.tables.at(0).rows.at(0).at(1).small, report.now.rows.at(0).second, report.events.at(0).text})
    EXPECT_NE(text.find("10.0.0.1"), text.npos) << text;

  Sites restarted(sites.options());
  ASSERT_TRUE(restarted.Restore(sites.Save(NowAt(20)), NowAt(30)).ok());
  EXPECT_EQ(restarted.OpenFailureOf(kNoSite, "wiki"), OpenFailure{"10.0.0.1"});
  Step(restarted, Check(30, kNoSite, "wiki"));
  EXPECT_EQ(restarted.OpenFailureOf(kNoSite, "wiki"), std::nullopt);
}

TEST(StandaloneChecks, MayStandBesideSites) {
  Sites sites(TwoSites(kChecks));
  Step(sites, Check(0, "home", "public"));
  Step(sites, Check(0, kNoSite, "wiki", Reason::kStatus));
  EXPECT_EQ(Up(sites, 1, "home"), "1");
  EXPECT_EQ(ReportAt(sites, 1).tables.back().rows[0][0].text, "wiki");
}

TEST(StandaloneChecks, AResultOutlastsThePollOfASilentResolver) {
  const SitesOptions options = TwoSites("checks: [{name: wiki, tcp: '10.0.0.9:80', interval: 1s, timeout: 1s}]\n");
  Sites sites(options);
  Step(sites, Check(0, kNoSite, "wiki"));
  const double held_back = Seconds(options.longest_path());
  const std::string series = "site_check_up{target_site=\"none\",check=\"wiki\"}";
  EXPECT_EQ(ValueOf(sites, held_back + 1, series), "1");
  EXPECT_EQ(ValueOf(sites, held_back + 3, series), "");
}

Page ProbeAt(const Sites& sites, double at) {
  const CheckOptions& check = sites.options().checks.front();
  ProbePage page;
  ExportAsBlackbox(check, sites.SnapshotOfCheck(kNoSite, check.name, NowAt(at).at), page);
  return ReadPage(page.Render());
}

TEST(BlackboxSeries, AreAbsentWithoutARecentResult) {
  Sites sites(OptionsOf("checks: [{name: wiki, url: 'https://wiki.example/'}]"));
  EXPECT_EQ(ProbeAt(sites, 0).body, "");
  Step(sites, Check(0, kNoSite, "wiki"));
  EXPECT_EQ(ProbeAt(sites, 1).Get("probe_success"), 1);
  EXPECT_EQ(ProbeAt(sites, 60).body, "");
}

TEST(BlackboxSeries, CountEveryFailedAttemptAsFailure) {
  Sites sites(OptionsOf("checks: [{name: wiki, url: 'https://wiki.example/'}]"));
  Step(sites, Check(0, kNoSite, "wiki", Reason::kProxyFailed));
  EXPECT_EQ(ProbeAt(sites, 1).Get("probe_success"), 0);
  Step(sites, Check(5, kNoSite, "wiki", Reason::kJsonDiffers));
  EXPECT_EQ(ProbeAt(sites, 6).Get("probe_failed_due_to_cel"), 1);
  EXPECT_EQ(ProbeAt(sites, 6).Get("probe_failed_due_to_regex"), 0);
}

TEST(BlackboxSeries, DescribeAPingOverIpv6) {
  Sites sites(OptionsOf("checks: [{name: gateway, ping: '2001:db8::1'}]"));
  SiteEvidence evidence = Check(0, kNoSite, "gateway");
  ResultIn(evidence).wire = {.address = "2001:db8::1", .round_trip = 250ms};
  Step(sites, evidence);
  const Page page = ProbeAt(sites, 1);
  EXPECT_EQ(page.Get("probe_ip_protocol"), 6);
  EXPECT_EQ(page.Get("probe_icmp_duration_seconds", {{"phase", "rtt"}}), 0.25);
  EXPECT_FALSE(page.Has("probe_http_status_code"));
}

}  // namespace standalone_checks_test
