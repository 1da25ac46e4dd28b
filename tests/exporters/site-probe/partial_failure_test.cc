// Tests the failure of some requests, or of some addresses of a site.
#include <gtest/gtest.h>

#include <cmath>
#include <functional>
#include <random>

#include "exporters/site-probe/verdict/failure_streak.h"
#include "exporters/site-probe/verdict/site_tracker.h"
#include "tests/exporters/site-probe/replay.h"

namespace partial_failure_test {

Attempt Asked(double at, bool served) { return {served ? Result::kOk : Result::kFail, At(at), At(at + 0.1)}; }

constexpr char kSiteRatio[] = "site_failure_low_ratio{target_site=\"home\"}";
constexpr char kBackendRatio[] = "site_check_failure_low_ratio{target_site=\"home\",check=\"backend\"}";

// Polls home for ten minutes, faster while it fails, and returns the highest value of `series`.
double HighestRatio(const std::string& check, const std::string& series, const std::function<bool(double)>& fails) {
  Sites sites(TwoSites());
  double highest = 0;
  for (double at = 0, next_scrape = 0; at < 600;) {
    const bool failed = fails(at);
    Step(sites, Check(at, "home", check, failed ? Reason::kStatus : Reason::kPassed));
    if (at >= next_scrape) {
      highest = std::max(highest, std::stod(ValueOf(sites, at + 0.1, series)));
      next_scrape = at + 30;
    }
    at += failed && check == kPublicCheck ? 1 : 5;
  }
  return highest;
}

TEST(PartialFailure, RestartsAreNoFailureRate) {
  for (double seconds : {3, 8, 12, 20}) {
    auto once = [&](double at) { return at >= 300 && at < 300 + seconds; };
    auto every_minute = [&](double at) { return at >= 60 && at < 300 && std::fmod(at, 60) < seconds; };
    EXPECT_EQ(HighestRatio(kPublicCheck, kSiteRatio, once), 0) << seconds;
    EXPECT_EQ(HighestRatio(kPublicCheck, kSiteRatio, every_minute), 0) << seconds;
  }
}

TEST(PartialFailure, IsReportedForThePublicUrlAndForOtherChecks) {
  std::mt19937 random(1);
  for (double share : {0.25, 0.5, 0.75}) {
    auto fails = [&](double at) { return at > 0 && std::bernoulli_distribution(share)(random); };
    EXPECT_GT(HighestRatio(kPublicCheck, kSiteRatio, fails), 0.05) << share;
    EXPECT_GT(HighestRatio("backend", kBackendRatio, fails), 0.05) << share;
  }
}

// A packet is occasionally lost between responses that reject the exporter.
TEST(FailureStreak, EndsWhenTheServerRejectsTheExporter) {
  FailureStreak streak;
  auto counted = [&](Result result, bool responded) {
    int n = 0;
    for (auto& one : streak.Filter({result, At(0), At(1)}, responded)) n += one.result == Result::kFail;
    return n;
  };
  EXPECT_EQ(counted(Result::kFail, false), 1);
  for (int i = 0; i < 9; ++i) {
    EXPECT_EQ(counted(Result::kVoid, true), 0);
    EXPECT_EQ(counted(Result::kFail, false), 0);
    EXPECT_EQ(counted(Result::kVoid, false), 0) << "it may be ours";
    EXPECT_EQ(counted(Result::kFail, false), 0);
  }
  EXPECT_EQ(counted(Result::kFail, false), 3);
  EXPECT_EQ(counted(Result::kFail, false), 1);
}

// An exporter outside cannot reach a site's internal address.
TEST(AddressTracker, APrivateAddressThatNeverRespondedIsUnknown) {
  for (bool served : {false, true}) {
    AddressTracker tracker;
    tracker.Configure({"203.0.113.1", "10.0.0.5"}, {});
    auto ask = [&](double at, const std::string& address, bool works) {
      CheckResult result;
      result.reason = works ? Reason::kPassed : Reason::kConnectTimeout;
      return tracker.Observe(address, Asked(at, works), result);
    };
    if (served) ask(0, "10.0.0.5", true);
    for (double at = 1; at < 9; ++at) {
      ask(at, "203.0.113.1", true);
      ask(at + 0.5, "10.0.0.5", false);
    }
    EXPECT_EQ(tracker.Broken().size(), served) << served;
    // That address does not hide an outage of the site.
    bool down = false;
    for (double at = 9; at < 12; ++at) {
      const auto result = ask(at, "203.0.113.1", false);
      down = down || (result && result->result == Result::kFail);
      ask(at + 0.5, "10.0.0.5", false);
    }
    EXPECT_TRUE(down);
  }
}

// If one address rejects a request that another one serves, it rejects users and not just the exporter.
TEST(AddressTracker, AnAddressThatRejectsAllRequestsIsBroken) {
  AddressTracker tracker;
  tracker.Configure({"a", "b"}, {});
  double at = 0;
  auto ask = [&](const std::string& address, int status) {
    CheckResult result;
    result.reason = status == 200 ? Reason::kPassed : Reason::kDenied;
    result.status = status;
    Attempt attempt = Asked(++at, true);
    if (status != 200) attempt.result = Result::kVoid;
    tracker.Observe(address, attempt, result);
  };
  for (int status : {200, 429, 403}) {
    for (int i = 0; i < 4; ++i) {
      ask("a", 200);
      ask("b", status);
    }
    EXPECT_EQ(tracker.Broken().count("b"), status == 403 ? 1u : 0u) << status;
  }
}

TEST(AddressTracker, ASiteIsDownOnlyIfAllItsAddressesFail) {
  AddressTracker tracker;
  tracker.Configure({"10.0.0.1", "10.0.0.2", "2001:db8::1"}, {});
  double at = 0;
  // This host has no IPv6 route.
  auto ask = [&](bool first, bool second) {
    int said = 0;
    for (auto& [address, served] :
         std::map<std::string, std::optional<bool>>{{"10.0.0.1", first}, {"10.0.0.2", second}, {"2001:db8::1", {}}}) {
      Attempt attempt = Asked(++at, served.value_or(false));
      if (!served) attempt.result = Result::kVoid;
      CheckResult result;
      result.reason = !served ? Reason::kLocalError : *served ? Reason::kPassed : Reason::kStatus;
      auto of_site = tracker.Observe(address, attempt, result);
      if (of_site) said = of_site->result == Result::kOk ? 1 : -1;
    }
    return said;
  };
  for (int i = 0; i < 5; ++i) EXPECT_EQ(ask(true, true), 1);
  EXPECT_TRUE(tracker.Broken().empty());
  for (int i = 0; i < 5; ++i) EXPECT_EQ(ask(true, false), 1);
  EXPECT_EQ(tracker.Broken().count("10.0.0.2"), 1u);
  ask(false, false);
  for (int i = 0; i < 5; ++i) EXPECT_EQ(ask(false, false), -1);
  EXPECT_TRUE(tracker.Broken().empty());
}

TEST(Reload, ForgetsWhatRemovedResolversAndSitesReported) {
  Sites sites(TwoSites());
  CheckResult broken = ResultFor(Reason::kDnsForeign);
  broken.status = 500;
  for (double at : {0, 1, 2})
    Step(sites, {{"foreign c", At(at), At(at)}, ForeignAddressLook{"c", "home", {{"192.0.2.7", broken}}}});
  Step(sites, Check(2, "cloud", "provider"));
  const std::string address = "site_address_up{target_site=\"home\",address=\"192.0.2.7\"}";
  const std::string changes = "site_failovers_unexpected_total{target_site=\"cloud\"}";
  EXPECT_EQ(ValueOf(sites, 3, address) + ValueOf(sites, 3, changes), "00");
  SitesOptions fewer = TwoSites();
  fewer.resolvers.pop_back();
  fewer.sites.pop_back();
  sites.Configure(fewer);
  EXPECT_EQ(ValueOf(sites, 3, address) + ValueOf(sites, 3, changes), "");
}

// Polls home and the clients of all resolvers for five minutes, and returns the outages of the site and of all clients.
std::string OutagesOf(const std::function<bool(double)>& fails) {
  Sites sites(TwoSites());
  for (double at = 0; at < 400; at += fails(at) ? 1 : 2) {
    const Reason reason = at < 300 && fails(at) ? Reason::kStatus : Reason::kPassed;
    Step(sites, Check(at, "home", "public", reason));
    for (auto* resolver : {"a", "b", "c"}) Step(sites, Path(at + 0.1, resolver, "home", reason));
  }
  const SitesSnapshot snapshot = sites.Snapshot(NowAt(400));
  const auto longest = [](const Service& service) {
    double seconds = 0;
    for (auto& outage : service.outages()) seconds = std::max(seconds, outage.low_seconds);
    return seconds > 200 ? "long" : seconds > 0 ? "short" : "none";
  };
  return std::string(longest(snapshot.sites.front().service)) + " " + longest(snapshot.all_clients);
}

TEST(PartialFailure, FrequentFailuresAddUpToOneOutage) {
  EXPECT_EQ(OutagesOf([](double at) { return at > 10 && std::fmod(at, 18) < 10; }), "long long");
  EXPECT_EQ(OutagesOf([](double at) { return at > 10 && std::fmod(at, 100) < 10; }), "short short");
}

TEST(PartialFailure, NamesWhyAnAddressOrSomeRequestsFail) {
  SitesOptions options = TwoSites();
  options.sites[0].addresses.push_back("10.0.0.11");
  Sites sites(options);
  for (int poll = 0; poll < 60; ++poll) {
    for (const std::string address : {"10.0.0.1", "10.0.0.11"}) {
      const Reason reason = address == "10.0.0.11" && poll > 0 ? Reason::kCertificateExpired : Reason::kPassed;
      Step(sites, CheckAtAddress(5 * poll, "home", address, reason));
    }
    Step(sites, Check(5 * poll, "cloud", "public", poll % 4 == 1 ? Reason::kReset : Reason::kPassed));
  }
  const std::string page = PageOf(sites, 296);
  for (auto* labels : {R"(scope="home",who="10.0.0.11",cause="certificate_expired")", R"(who="cloud",cause="reset")"})
    EXPECT_NE(page.find(labels), page.npos) << labels;
}

}  // namespace partial_failure_test
