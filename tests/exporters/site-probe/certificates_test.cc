// Tests which certificate a check reports, and when it is overdue for renewal.
#include <gtest/gtest.h>

#include "tests/exporters/site-probe/replay.h"

namespace certificates_test {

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

}  // namespace certificates_test
