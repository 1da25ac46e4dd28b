// The deadlines that the manual promises, on the simulated clock. tests/README.md lists them.
#include <gtest/gtest.h>
#include <random>

#include "common/config/watched_files.h"
#include "tests/exporters/site-probe/replay.h"

namespace deadlines_test {

TEST(Deadlines, ASiteIsDownWithItsThirdConsecutiveFailure) {
  Sites sites(TwoSites());
  for (double at : {0, 5, 10}) Step(sites, Check(at, "home", "public"));
  for (double at : {15, 16}) Step(sites, Check(at, "home", "public", Reason::kStatus));
  EXPECT_EQ(Up(sites, 16.9, "home"), "1");
  Step(sites, Check(17, "home", "public", Reason::kStatus));
  EXPECT_EQ(Up(sites, 17.01, "home"), "0");
}

TEST(Deadlines, ATimeoutWaitsTenSecondsAtMostForTheAnchors) {
  Sites sites(TwoSites("anchors: [{name: x, ping: 10.0.0.7}]\n"));
  Step(sites, Anchor(0, "x", true));
  Step(sites, Check(0, "home", "public"));
  Step(sites, Check(1, "home", "public", Reason::kNoAnswer));  // It ends at 2 s.
  const auto reason_at = [&](double at) {
    Step(sites, {{"another eye", At(at), At(at)}, NothingNew{}});
    return sites.SnapshotOfCheck("home", "public", At(at)).last.value().reason;
  };
  EXPECT_EQ(reason_at(11.9), Reason::kPassed);
  EXPECT_EQ(reason_at(12.1), Reason::kNoAnswer);
}

// SiteCheckFailsOften fires once the exporter has reported the fault for two minutes.
TEST(Deadlines, ACheckThatFailsHalfOfTheTimeIsReportedWithinFourMinutes) {
  const SitesOptions options = TwoSites();
  for (unsigned seed = 0; seed < 20; ++seed) {
    std::mt19937 random(seed);
    Sites sites(options);
    for (double at = seed % 2 == 0 ? 0 : -300; at < 360; at += 5) {
      const bool fails = at >= 0 && random() % 2 == 0;
      Step(sites, Check(at, "home", "backend", fails ? Reason::kStatus : Reason::kPassed));
      if (at < 240) continue;
      ASSERT_TRUE(sites.Snapshot(NowAt(at + 1)).sites.at(0).checks.at(2).repeated_outages) << seed << " at " << at;
    }
  }
}

TEST(Deadlines, AFailoverThatOnlyCachesShowIsDueOneTtlLater) {
  const auto due = [](const SitesOptions& options) {
    Sites sites(options);
    Step(sites, Check(0, "home", kProviderCheck));
    Step(sites, Check(5, "home", kProviderCheck, Reason::kConnectRefused));
    return sites.Snapshot(NowAt(6)).sites.at(0).failover_deadline.value().unix_seconds;
  };
  SitesOptions only_caches = TwoSites();
  std::erase_if(only_caches.resolvers, [](auto& resolver) { return resolver.role == ResolverRole::kAuthoritative; });
  EXPECT_NEAR(due(only_caches) - due(TwoSites()), 20, 0.001);
}

}  // namespace deadlines_test
