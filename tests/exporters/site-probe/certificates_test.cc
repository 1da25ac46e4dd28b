// Tests which certificate a check reports, when it is overdue for renewal, and by whose clock it is valid.
#include <gtest/gtest.h>

#include "exporters/site-probe/eyes/host_eyes.h"
#include "exporters/site-probe/verdict/own_host.h"
#include "tests/exporters/site-probe/replay.h"
#include "tests/exporters/site-probe/servers.h"
#include "tests/support/peer.h"
#include "tests/support/times.h"
#include "tests/support/tls_peer.h"

namespace certificates_test {

using namespace std::chrono_literals;

constexpr double kDay = 86'400;

SiteEvidence Handshake(double at, const std::string& check, double days_left, double lifetime_days = 90,
                       const std::string& address = "10.0.0.1") {
  SiteEvidence evidence = Check(at, "home", check);
  CheckLook& look = std::get<CheckLook>(evidence.observation);
  const double expiry = kOrigin + days_left * kDay;
  look.result.certificate = {CertificateFault::kNone, expiry - lifetime_days * kDay, expiry, expiry, 2, ""};
  if (check == kPublicCheck) look.address = address;
  return evidence;
}

// The days from the start of the test until the time in this series. Absent if the series is.
std::optional<double> Days(const Sites& sites, double at, const std::string& kind, const std::string& check) {
  const std::string value = ValueOf(
      sites, at, "site_certificate_" + kind + "_timestamp_seconds{target_site=\"home\",check=\"" + check + "\"}");
  return value.empty() ? std::nullopt : std::optional((std::stod(value) - kOrigin) / kDay);
}

// A check with `verify: none` passes with such a certificate.
TEST(Certificates, ThePageDoesNotPutAPastExpiryIntoTheFuture) {
  Sites sites(TwoSites());
  Step(sites, Handshake(0, "backend", -1));
  std::string cells;
  for (const ReportTable& table : ReportAt(sites, 1).tables)
    for (const auto& row : table.rows)
      for (const ReportCell& cell : row) cells += cell.text + "\n";
  EXPECT_NE(cells.find("valid until"), cells.npos) << cells;
}

TEST(Certificates, OneServerOfAPoolIsNotHiddenByTheOthers) {
  for (const std::string check : {"public", "backend"}) {
    Sites sites(TwoSites());
    for (int i = 0; i < 200; ++i) {
      Step(sites, Handshake(5 * i, check, i % 50 == 0 ? 3 : 80));
      if (i % 25 == 24) {
        EXPECT_EQ(Days(sites, 5 * i, "chain_expiry", check), 3) << check << " " << i;
      }
    }
    EXPECT_EQ(Days(sites, 1000, "warning", check), 3 - 21) << check;
  }
}

TEST(Certificates, TheObjectiveOfACheckOverridesTheExportersInMetricsAndOnThePage) {
  Sites sites(OptionsOf(R"(
public: {url: "https://shop.example/"}
sites:
  - name: home
    addresses: 10.0.0.1
    checks:
      - {name: lenient, url: "https://a.example/", objectives: {certificate: 0s}}
      - {name: strict, url: "https://a.example/", objectives: {certificate: 40d}}
      - {name: usual, url: "https://a.example/", objectives: {}}
objectives: {certificate: 10d}
)"));
  for (const auto& [check, days] : {std::pair("lenient", 0), {"strict", 40}, {"usual", 10}, {"public", 10}}) {
    Step(sites, Handshake(0, check, 30));
    EXPECT_EQ(Days(sites, 1, "warning", check), 30 - days) << check;
  }
  std::vector<std::string> overdue;
  for (const Found& fault : sites.Snapshot(NowAt(1)).other_faults)
    if (fault.fault().alert == "SiteCertificateExpiring") overdue.push_back(fault.who);
  EXPECT_EQ(overdue, std::vector<std::string>{"home/strict"});
}

// The address with the expired certificate fails, so the public check as a whole does not report its results.
TEST(Certificates, EveryAddressOfASiteCounts) {
  SitesOptions options = TwoSites();
  options.sites.front().addresses.push_back("10.0.0.11");
  Sites sites(options);
  for (double at = 0; at < 30; at += 5) {
    Step(sites, Handshake(at, "public", 80));
    SiteEvidence expired = Handshake(at + 1, "public", -1, 90, "10.0.0.11");
    ResultIn(expired).reason = Reason::kCertificateExpired;
    Step(sites, expired);
  }
  EXPECT_EQ(Days(sites, 30, "expiry", "public"), -1);
}

TEST(Certificates, ARenewalShowsAfterTenMinutesAndAnOutageForgetsNothing) {
  Sites sites(TwoSites());
  Step(sites, Handshake(0, "backend", 3));
  Step(sites, Check(5000, "home", "backend", Reason::kConnectRefused));
  EXPECT_EQ(Days(sites, 5001, "expiry", "backend"), 3);
  Step(sites, Handshake(5005, "backend", 3));
  Step(sites, Handshake(5600, "backend", 90));
  EXPECT_EQ(Days(sites, 5601, "expiry", "backend"), 3);
  Step(sites, Handshake(5610, "backend", 90));
  EXPECT_EQ(Days(sites, 5611, "expiry", "backend"), 90);
}

// The check has a new URL, or no longer redirects to HTTPS.
TEST(Certificates, AreForgottenOnceTheCheckPassesWithoutOne) {
  Sites sites(TwoSites());
  Step(sites, Handshake(0, "backend", 3));
  Step(sites, Check(595, "home", "backend"));
  EXPECT_EQ(Days(sites, 596, "expiry", "backend"), 3) << "a kept connection shows none";
  Step(sites, Check(605, "home", "backend"));
  EXPECT_EQ(Days(sites, 606, "expiry", "backend"), std::nullopt);
  EXPECT_EQ(Days(sites, 606, "warning", "backend"), std::nullopt);
}

TEST(Certificates, AShortLivedCertificateIsOverdueInItsLastQuarter) {
  const std::pair<double, double> margin_by_lifetime[] = {{0.5, 0.125}, {6, 1.5}, {44, 11}, {90, 21}, {365, 21}};
  for (auto [lifetime, margin] : margin_by_lifetime) {
    Sites sites(TwoSites());
    Step(sites, Handshake(0, "public", lifetime, lifetime));
    EXPECT_EQ(Days(sites, 1, "warning", "public"), lifetime - margin) << lifetime;
  }
}

TEST(Certificates, TheProviderCheckRaisesNoWarning) {
  Sites sites(TwoSites());
  Step(sites, Handshake(0, "provider", 3));
  EXPECT_EQ(Days(sites, 1, "expiry", "provider"), 3);
  EXPECT_EQ(Days(sites, 1, "warning", "provider"), std::nullopt);
}

// Returns the corrected reason for a certificate that is really valid from yesterday to tomorrow. `own` and `others`
// are the errors of the clocks, in days.
Reason Corrected(Reason reason, double own, const std::vector<double>& others) {
  ClockComparison clocks;
  for (std::size_t i = 0; i < others.size(); ++i)
    clocks.Observe({std::to_string(i), kOrigin + others[i] * kDay}, At(0));
  CheckResult result;
  result.reason = reason;
  result.certificate = PeerCertificate{CertificateFault::kNone, kOrigin - kDay, kOrigin + kDay, kOrigin + kDay, 2, ""};
  clocks.Correct(result, {At(100), kOrigin + 100 + own * kDay});
  return result.reason;
}

TEST(ClockComparison, DistinguishesAWrongClockFromAnInvalidCertificate) {
  const auto expired = Reason::kCertificateExpired, early = Reason::kCertificateNotYetValid, passed = Reason::kPassed;
  // This host's clock is ahead.
  EXPECT_EQ(Corrected(expired, 9, {}), expired) << "nobody says otherwise";
  EXPECT_EQ(Corrected(expired, 9, {0}), Reason::kClockWrong);
  EXPECT_EQ(Corrected(expired, 9, {0, 0}), Reason::kClockWrong);
  EXPECT_EQ(Corrected(expired, 9, {0, 9}), expired) << "most say so";
  // The certificate has expired, and one server disagrees.
  EXPECT_EQ(Corrected(expired, 3, {3, -9}), expired);
  EXPECT_EQ(Corrected(expired, 3, {3, 3, -9}), expired);
  // This host's clock is behind, so users reject a certificate that the exporter accepts.
  EXPECT_EQ(Corrected(passed, 0, {9, 9}), expired);
  EXPECT_EQ(Corrected(passed, 0, {9}), passed) << "one word against another";
  EXPECT_EQ(Corrected(passed, 0, {9, 0}), passed);
  // The certificate was issued with a future start date.
  EXPECT_EQ(Corrected(early, -3, {-3}), Reason::kCertificateEarly);
  EXPECT_EQ(Corrected(early, -3, {0}), early);
  EXPECT_EQ(Corrected(early, -3, {}), early);
}

TEST(ServerTime, IsReadFromTheHeaders) {
  auto time = [](const std::string& headers) {
    Peer server([&](const Socket& s) {
      EXPECT_TRUE(ReadRequest(s).starts_with("HEAD / "));
      Send(s, "HTTP/1.1 403 X\r\n" + headers + "\r\nContent-Length: 99999999\r\n\r\n", Deadline::In(20s));
    });
    HttpCheck check;
    check.url = "http://127.0.0.1:" + std::to_string(server.port()) + "/ready";
    return AskServerTime(check, {}, Deadline::In(20s));
  };
  EXPECT_EQ(time("Date: Sun, 06 Nov 1994 08:49:37 GMT"), 784111777);
  EXPECT_EQ(time("date:Sun, 06 Nov 1994 08:49:37 GMT\r\nAGE: 60"), 784111837) << "a copy of a cache";
  for (auto* none : {"X-Date: Sun, 06 Nov 1994 08:49:37 GMT", "Date: yesterday", "Date:", "Server: x"})
    EXPECT_EQ(time(none), std::nullopt) << none;
}

TEST(ServerTime, IsAskedWhateverTheCertificateAndCountsAsAPoll) {
  const Certificate certificate("DNS:other.example");
  Peer server([&](const Socket& s) {
    TlsSession tls(s, certificate);
    if (tls.ok()) tls.Answer("HTTP/1.1 200 OK\r\nDate: Sun, 06 Nov 1994 08:49:37 GMT\r\nConnection: close\r\n\r\n");
    AwaitClose(s);
  });
  HttpCheck check;
  check.url = "https://shop.example:" + std::to_string(server.port()) + "/ready";
  check.addresses = {"127.0.0.1"};
  const auto board = std::make_shared<RecordingBoard>();
  EXPECT_TRUE(ClockEye(board, "home", check, {}).Look(Deadline::In(20s)).tried);
  EXPECT_EQ(board->Last<ClockLook>().unix_seconds, 784111777);
}

}  // namespace certificates_test
