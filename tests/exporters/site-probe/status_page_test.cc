// Tests the text of the status page.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/site-probe/replay.h"
#include "tests/support/report.h"

namespace status_page_test {

// `late` is a resolver that still leads to home.
void Look(Sites& sites, double at, Reason home, Reason cloud, const std::string& leads, const std::string& late = "") {
  Step(sites, Check(at, "home", "public", home));
  Step(sites, Check(at, "cloud", "public", cloud));
  Step(sites, Path(at, "record", leads));
  for (auto* r : {"a", "b", "c"}) {
    const std::string to = r == late ? "home" : leads;
    Step(sites, Path(at + 0.1, r, to, to == "home" ? home : cloud));
  }
}

Report After(Reason home, Reason cloud, const std::string& leads = "home") {
  Sites sites(TwoSites());
  for (double at = 0; at < 10; ++at) Look(sites, at, Reason::kPassed, Reason::kPassed, "home");
  for (double at = 10; at < 20; ++at) Look(sites, at, home, cloud, leads);
  return ReportAt(sites, 20);
}

constexpr auto kWell = Reason::kPassed, kDead = Reason::kConnectRefused;
const std::string kChecksFirst =
    "Request shop.example from another network. If that fails too, repair home. Point DNS to cloud only if cloud "
    "accepts writes.";

TEST(SitesReport, StatesAvailabilityAndRedundancy) {
  const Report well = After(kWell, kWell);
  EXPECT_EQ(well.now.grade, Grade::kGood);
  EXPECT_EQ(well.now.title, "shop.example is up");
  EXPECT_EQ(well.now.lead, "Resolvers a, b and c send clients to home.");
  EXPECT_EQ(well.next.title, "It is unknown whether it would survive the next failure");
  EXPECT_EQ(
      RowOf(well.next, "If site home fails"),
      "No automatic DNS failover from home has been observed. Measure a failover from home with sentinelctl drill.");
  EXPECT_EQ(well.tables.size(), 3u);  // The provider check has never run.
}

TEST(SitesReport, NamesTheSiteThatIsDownAndWhy) {
  const Report down = After(kDead, kWell);
  EXPECT_EQ(down.now.grade, Grade::kDown);
  EXPECT_EQ(down.now.title, "Site home is down");
  EXPECT_EQ(down.now.lead.substr(0, 41), "It has not served shop.example for 9.50 s");
  EXPECT_EQ(RowOf(down.now, "Why"), "The request for shop.example fails at home: connection refused.");
  EXPECT_EQ(RowOf(down.now, "Do now"), kChecksFirst);
  EXPECT_EQ(down.now.runbook, "SiteDown");
  EXPECT_EQ(down.next.title, "It would not survive the next failure");
}

TEST(SitesReport, NamesTheLastChange) {
  EXPECT_EQ(RowOf(After(kWell, kWell).now, "Last change"), "");
  EXPECT_THAT(RowOf(After(kWell, kWell, "cloud").now, "Last change"),
              testing::StartsWith("Switchover from home to cloud"));
}

// The state, whether the site serves clients, and whether it could take over.
std::string SiteCells(const Report& report, std::size_t site) {
  const std::vector<ReportCell>& row = report.tables.at(0).rows.at(site);
  return row.at(1).text.substr(0, row.at(1).text.find(" since")) + " | " + row.at(2).text + " | " + row.at(3).text;
}

TEST(SitesReport, TheRowOfASiteFollowsItsLastPolls) {
  Sites sites(TwoSites());
  double at = 0;
  const auto after = [&](int polls, Reason home, const std::string& leads, const std::string& late = "") {
    for (int i = 0; i < polls; ++i) Look(sites, at += 2, home, kWell, leads, late);
    return SiteCells(ReportAt(sites, at + 1.5), 0);
  };
  EXPECT_EQ(after(5, kWell, "home"), "Up, responds in 10 ms | yes | ");
  EXPECT_EQ(after(1, kDead, "home"), "Up, but the last request did not pass | yes | ");
  EXPECT_EQ(after(5, kDead, "home"), "Down | no, but they are sent there | no: connection refused");
  EXPECT_EQ(after(5, kDead, "cloud", "c"), "Down | no, but they are sent there | no: connection refused");
  EXPECT_EQ(after(1, kWell, "cloud"), "Down | no | no: it is down");
  EXPECT_EQ(after(9, kWell, "cloud", "c"), "Up, responds in 10 ms | yes | unknown");
}

TEST(SitesReport, NoRowOutlivesItsCheck) {
  Sites sites(TwoSites());
  for (double at = 0; at < 10; ++at) Look(sites, at, kWell, kWell, "home");
  for (double at = 10; at < 300; at += 5)
    for (auto* site : {"home", "cloud"}) Step(sites, Check(at, site, "public"));
  EXPECT_EQ(SiteCells(ReportAt(sites, 300), 0), "Up, responds in 10 ms | unknown | ") << "no resolver is polled";
  const Report expired = ReportAt(sites, 900);
  for (const std::size_t site : {0U, 1U}) EXPECT_EQ(SiteCells(expired, site), "Unknown | unknown | unknown");
  EXPECT_EQ(expired.now.lead, "Clients were last sent to home, whose state is unknown.");
  for (double at = 900; at < 910; ++at) Step(sites, Check(at, "home", "public", kDead));
  EXPECT_EQ(RowOf(ReportAt(sites, 910).now, "Clients"), "There is no recent result for a, b and c.");
}

// This happens at the first start with a private CA.
TEST(SitesReport, ExplainsHowToTrustACertificate) {
  for (const Reason reason :
       {Reason::kCertificateUntrusted, Reason::kCertificateSelfSigned, Reason::kCertificateExpired}) {
    const bool may_help = reason != Reason::kCertificateExpired;
    auto helps = [](const std::string& words) {
      return words.find("public: tls: {ca_file: FILE}") != std::string::npos;
    };
    EXPECT_EQ(helps(RowOf(After(reason, reason).now, "Why")), may_help);
    Sites sites(TwoSites());
    Step(sites, Check(0, "home", "public", reason));
    EXPECT_EQ(helps(RowOf(ReportAt(sites, 0).now, "Do now")), may_help);
  }
}

// The provider polls every 10 s and acts on the third failure.
TEST(SitesReport, StatesWhetherDnsWillFailOver) {
  auto says = [](Reason provider, double until) {
    Sites sites(TwoSites());
    for (double at = 0; at < until; ++at) {
      Look(sites, at, at < 10 ? kWell : kDead, kWell, "home");
      Step(sites, Check(at, "home", "provider", at < 10 ? kWell : provider));
    }
    return RowOf(ReportAt(sites, until).now, "Do now");
  };
  EXPECT_THAT(says(kDead, 20), testing::StartsWith("Wait: the DNS provider should send clients to cloud by "));
  EXPECT_THAT(says(kDead, 60),
              testing::StartsWith(kChecksFirst + " The DNS provider should have moved the clients by "));
  EXPECT_EQ(says(kWell, 20),
            kChecksFirst + " The DNS provider will not move the clients, because home still passes its check.");
}

// After a restart of the web server, the provider's check passes before the site counts as up again.
TEST(SitesReport, DoesNotMoveClientsFromASiteThatHasRespondedAgain) {
  Sites sites(TwoSites());
  for (double at = 0; at <= 20; ++at) {
    const Reason home = at < 10 || at == 20 ? kWell : kDead;
    Look(sites, at, home, kWell, "home");
    Step(sites, Check(at + 0.2, "home", "provider", home));
  }
  const ReportCard card = ReportAt(sites, 20.5).now;
  EXPECT_EQ(card.title, "Site home is down");
  EXPECT_EQ(RowOf(card, "Do now"), "Wait for the next polls.");
}

TEST(SitesReport, DoesNotLeaveTheChoiceOfASiteToConvenience) {
  EXPECT_EQ(RowOf(After(kDead, kDead).now, "Do now"),
            "Request shop.example from another network. If that fails too, repair the site that served users last.");
}

// The record holds the addresses of both.
TEST(SitesReport, ReportsARecordWithSeveralSites) {
  EXPECT_EQ(After(kWell, kWell, "mixed").now.lead, "Resolvers a, b and c send clients to several sites at once.");
  const Report half = After(kWell, kDead, "mixed");
  EXPECT_EQ(half.now.title, "Some clients do not reach shop.example");
  EXPECT_EQ(RowOf(half.now, "Do now"), "Remove the address of the failed site from DNS.");
}

TEST(SitesReport, DistinguishesTheRemainingStates) {
  EXPECT_EQ(After(kDead, kDead).now.title, "No site serves shop.example");
  EXPECT_EQ(After(kWell, kDead).now.title, "shop.example is up, but site cloud is down");
  EXPECT_EQ(After(kWell, Reason::kConnectTimeout).now.title,
            "shop.example is up, but the standby site cloud does not respond");
  EXPECT_EQ(After(kDead, kWell, "cloud").now.title, "shop.example is up, but site home is down");
  Sites sites(TwoSites());
  for (double at = 0; at < 10; ++at) Look(sites, at, kWell, kWell, "home");
  for (double at = 10; at < 20; ++at) Look(sites, at, kDead, kWell, "cloud", "c");
  const Report stale = ReportAt(sites, 20);
  EXPECT_EQ(stale.now.title, "Some clients do not reach shop.example");
  EXPECT_EQ(RowOf(stale.now, "Why"),
            "Site home is down. The request for shop.example fails at home: connection refused.");
  EXPECT_EQ(RowOf(stale.now, "Do now"), "Flush the cache of each resolver that still points to home.");
  EXPECT_EQ(StatusReport(Sites(TwoSites()).Snapshot(NowAt(0))).now.grade, Grade::kUnknown);
}

// A CDN reports an error because its origin is down, and no resolver points to any site.
TEST(SitesReport, DoesNotBlameCachesBehindAProxy) {
  Sites sites(TwoSites());
  for (double at = 0; at < 20; ++at) {
    Step(sites, Check(at, "home", "public", at < 10 ? kWell : kDead));
    Step(sites, Check(at, "cloud", "public"));
    for (auto* resolver : {"a", "b", "c"})
      Step(sites, Path(at + 0.1, resolver, kForeignAddress, at < 10 ? kWell : Reason::kDnsForeign));
  }
  const ReportCard card = ReportAt(sites, 20).now;
  EXPECT_EQ(
      RowOf(card, "Do now"),
      "Check to which site the proxy at that address sends clients. Choose another one only if it accepts writes.");
  EXPECT_EQ(card.runbook, "SiteUnreachable");
}

// The sites accept only their proxy, so the exporter has never reached one.
TEST(SitesReport, SaysThatClientsAreServedAlthoughNoSiteIsKnown) {
  Sites sites(TwoSites());
  for (double at = 0; at < 20; ++at) {
    for (auto* resolver : {"a", "b", "c"}) Step(sites, Path(at, resolver, kForeignAddress));
    for (auto* site : {"home", "cloud"}) Step(sites, Check(at + 0.1, site, "public", kDead));
  }
  const ReportCard card = ReportAt(sites, 20).now;
  EXPECT_EQ(card.grade, Grade::kUnknown);
  EXPECT_EQ(card.title, "shop.example is up, but the state of its sites is unknown");
  EXPECT_THAT(RowOf(card, "Why"), testing::HasSubstr("proxy"));
  EXPECT_EQ(card.runbook, "SiteNobodyLooking");
}

TEST(SitesReport, GivesTheReasonOfEachSiteIfAllAreDown) {
  Sites sites(TwoSites());
  for (double at = 0; at < 30; at += 5) {
    Step(sites, Check(at, "home", "public", at == 0 ? Reason::kPassed : Reason::kCertificateExpired));
    Step(sites, Check(at, "cloud", "public", at == 0 ? Reason::kPassed : Reason::kConnectRefused));
  }
  EXPECT_EQ(RowOf(ReportAt(sites, 26).now, "Why"),
            "The request for shop.example fails at home: the certificate has expired. "
            "The request for shop.example fails at cloud: connection refused.");
}

TEST(SitesReport, APrivateAddressIsAnOutageOnlyIfThePublicRecordHasIt) {
  Sites sites(TwoSites());
  const auto poll = [&](double at, const std::string& resolver, bool is_private) {
    SiteEvidence evidence =
        Path(at, resolver, is_private ? kForeignAddress : "home", is_private ? Reason::kLocalError : Reason::kPassed);
    PathLook& look = std::get<PathLook>(evidence.observation);
    look.dns.addresses = {is_private ? "192.168.0.10" : "10.0.0.1"};
    if (look.http) look.http->at_doubtful_address = is_private;
    Step(sites, evidence);
  };
  for (double at = 0; at < 200; at += 5) {
    for (auto* site : {"home", "cloud"}) Step(sites, Check(at, site, "public"));
    poll(at, "record", at > 150);
    for (auto* resolver : {"a", "b", "c"}) poll(at + 0.1, resolver, at > 10);
    if (at != 150) continue;
    EXPECT_EQ(Up(sites, 151, "all"), "");
    EXPECT_THAT(PageOf(sites, 151), testing::HasSubstr("sends clients to a private address"));
  }
  EXPECT_EQ(Up(sites, 196, "all"), "0");
  const ReportCard card = ReportAt(sites, 196).now;
  EXPECT_EQ(RowOf(card, "Do now"), "Correct the record, and the DNS updater that wrote it.");
  EXPECT_THAT(RowOf(card, "Clients"), testing::HasSubstr("192.168.0.10, which belongs to no site"));

  const std::string saved = sites.Save(NowAt(200));
  sites = Sites(TwoSites());
  ASSERT_TRUE(sites.Restore(saved, NowAt(205)).ok());
  for (double at = 205; at < 230; at += 5)
    for (auto* resolver : {"record", "a", "b", "c"}) poll(at, resolver, true);
  EXPECT_EQ(Up(sites, 226, "all"), "0") << "a restart must not silence the outage";
}

TEST(SitesReport, AnOldFailureIsNotTheCauseOfALaterUnknownState) {
  Sites sites(TwoSites("anchors: [{name: outside, ping: 192.0.2.1}]"));
  for (double at = 0; at < 60; at += 5) {
    Step(sites, Anchor(at, "outside", true));
    for (auto* resolver : {"a", "b", "c"})
      Step(sites, Path(at + 0.1, resolver, "home", at == 10 ? Reason::kStatus : Reason::kPassed));
  }
  EXPECT_THAT(PageOf(sites, 300), testing::Not(testing::HasSubstr("site_fails")));
  for (double at = 300; at < 320; at += 2) Step(sites, Anchor(at, "outside", false));
  EXPECT_THAT(PageOf(sites, 320), testing::HasSubstr(R"(scope="all",who="all",cause="own_network_fails")"));
}

}  // namespace status_page_test
