// The default interval of a user's own checks spares their servers, and hides no fault. The clock is simulated.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <random>

#include "common/config/watched_files.h"
#include "exporters/site-probe/eyes/check_schedule.h"
#include "tests/exporters/site-probe/replay.h"
#include "tests/support/files.h"

namespace default_interval_test {

using namespace std::chrono_literals;

constexpr char kHttp[] = "checks: [{name: a, url: 'http://10.0.0.1/', page: true}]\n";
constexpr char kHttpWithoutPage[] = "checks: [{name: a, url: 'http://10.0.0.1/'}]\n";
constexpr char kPort[] = "checks: [{name: a, tcp: '10.0.0.1:2222', page: true}]\n";
constexpr char kSsh[] = "checks: [{name: a, tcp: '10.0.0.1:22', page: true}]\n";
constexpr char kSite[] =
    "public: {url: 'https://shop.example/'}\n"
    "sites: [{name: home, addresses: 10.0.0.1, checks: [{name: ssh, tcp: '10.0.0.1:22'}]}]\n";
constexpr int kPhases = 30;

using IsDown = std::function<bool(double)>;

// The times of the polls in the first hour. Each `phase` has another slot, and starts at another point of the drift.
std::vector<double> PollsOf(const std::string& config, int phase, const IsDown& is_down, bool site_fails = false) {
  CheckSchedule schedule(std::to_string(phase), OptionsOf(config).checks.at(0));
  const Instant start = At(phase * 20.3);
  std::vector<double> polls;
  for (Instant at = start; at < start + 1h && polls.size() < 3600;) {
    polls.push_back(Seconds(at - start));
    const CheckResult result = ResultFor(is_down(polls.back()) ? Reason::kConnectRefused : Reason::kPassed);
    at = schedule.Next(result, at, site_fails);
  }
  return polls;
}

TEST(LongInterval, IsKeptAfterARecovery) {
  for (const double outage_seconds : {20, 130, 400})
    for (int phase = 0; phase < kPhases; ++phase) {
      const auto polls = PollsOf("checks: [{name: a, url: 'http://10.0.0.1/', interval: 2m}]\n", phase,
                                 [&](double at) { return at >= 600 && at < 600 + outage_seconds; });
      for (std::size_t i = 1; i < polls.size(); ++i) ASSERT_LE(polls[i] - polls[i - 1], 120.001) << phase;
    }
}

std::ptrdiff_t MostInThirtySeconds(const std::vector<double>& polls) {
  std::ptrdiff_t most = 0;
  for (auto poll = polls.begin(); poll != polls.end(); ++poll)
    most = std::max(most, std::ranges::upper_bound(polls, *poll + 30) - poll);
  return most;
}

// The times, in order, until the failures of the check reach this frequency. There is one for each phase.
std::vector<double> SecondsUntil(Frequency frequency, const std::string& config, const IsDown& is_down) {
  std::vector<double> seconds;
  for (int phase = 0; phase < kPhases; ++phase) {
    Sites sites(OptionsOf(config));
    std::vector<bool> failed;
    const auto polls = PollsOf(config, phase, [&](double at) { return failed.emplace_back(is_down(at + phase * 7)); });
    seconds.push_back(3600);
    for (std::size_t i = 0; i < polls.size() && polls[i] < seconds.back(); ++i) {
      Step(sites, Check(polls[i], kNoSite, "a", failed[i] ? Reason::kConnectRefused : Reason::kPassed));
      if (sites.SnapshotOfCheck(kNoSite, "a", At(polls[i] + 1)).downtime.frequency >= frequency)
        seconds.back() = polls[i];
    }
  }
  std::ranges::sort(seconds);
  return seconds;
}

IsDown DownFor(double seconds, double of_every) {
  return [=](double at) { return std::fmod(at, of_every) < seconds; };
}

IsDown AtRandom(double ratio) {
  return [ratio, random = std::mt19937(1)](double) mutable { return std::bernoulli_distribution(ratio)(random); };
}

TEST(DefaultInterval, AppliesToAllOwnChecksButNotToThePublicUrl) {
  const TemporaryDirectory directory;
  WriteText(directory / "t.json", R"([{"targets": ["10.0.0.2:22"]}])");
  const std::string config =
      std::string(kSsh) + kSite + "target_files: [{files: " + directory / "t.json" + ", kind: tcp}]\n";
  for (const bool is_chosen : {false, true}) {
    const SitesOptions all = OptionsOf(config + (is_chosen ? "defaults: {interval: 9s}" : "defaults: {timeout: 3s}"));
    const std::vector<CheckOptions>& of_site = all.sites.at(0).checks;
    for (const CheckOptions& own : {all.checks.at(0), all.checks.at(1), of_site.at(2)}) {
      EXPECT_EQ(own.interval, is_chosen ? 9s : 15s) << own.name;
      EXPECT_EQ(own.adapts_interval, !is_chosen) << own.name;
    }
    for (const CheckOptions& built_in : {all.path, of_site.at(0), of_site.at(1)}) {
      EXPECT_EQ(built_in.interval, is_chosen ? 9s : 5s) << built_in.name;
      EXPECT_FALSE(built_in.adapts_interval);
    }
  }
}

TEST(DefaultInterval, IsKeptWhileACheckOnlyPassesOrOnlyFails) {
  for (const bool is_down : {false, true}) {
    const std::vector<double> polls = PollsOf(is_down ? kHttpWithoutPage : kHttp, 1, [&](double) { return is_down; });
    EXPECT_NEAR(static_cast<double>(polls.size()), 240, 2);
    for (std::size_t i = 2; i < polls.size(); ++i) EXPECT_NEAR(polls[i] - polls[i - 1], 15, 0.76);
  }
}

TEST(DefaultInterval, GivesWayToAChosenOne) {
  const auto polls = PollsOf("checks: [{name: a, ping: 10.0.0.1, interval: 15s}]", 1, DownFor(20, 60), true);
  for (std::size_t i = 2; i < polls.size(); ++i) EXPECT_NEAR(polls[i] - polls[i - 1], 15, 0.001);
}

// `ufw limit` refuses the sixth connection in 30 s.
TEST(DefaultInterval, NeverTripsARateLimitAndLeavesRoomForTheAdministrator) {
  for (int phase = 0; phase < kPhases; ++phase) {
    for (const IsDown& is_down : {DownFor(0, 1), DownFor(1, 1), DownFor(20, 400), AtRandom(0.5)}) {
      for (const bool site_fails : {false, true}) {
        EXPECT_LE(MostInThirtySeconds(PollsOf(kSsh, phase, is_down, site_fails)), 3);
        EXPECT_LE(MostInThirtySeconds(PollsOf(kHttpWithoutPage, phase, is_down, site_fails)), 5);
        EXPECT_LE(MostInThirtySeconds(PollsOf(kHttp, phase, is_down, site_fails)), 18);
      }
    }
  }
}

TEST(DefaultInterval, OfAnAnchorSparesSshAndAShortOneIsWarnedOf) {
  EXPECT_EQ(OptionsOf(std::string(kHttp) + "anchors: [{name: x, tcp: '192.0.2.1:22'}]").anchors.at(0).interval, 8s);
  for (const std::string interval : {"5s", "10s"}) {
    Fields fields = Fields::FromText("c.yml", std::string(kSsh) + "defaults: {interval: " + interval + "}");
    EXPECT_EQ(ReadSites(fields).value().checks.at(0).interval, interval == "5s" ? 5s : 10s);
    EXPECT_EQ(fields.Warnings().find("ufw limit ssh") != std::string::npos, interval == "5s");
  }
}

TEST(DefaultInterval, IsHalvedWhileTheSiteFails) {
  EXPECT_NEAR(static_cast<double>(PollsOf(kHttp, 1, DownFor(0, 1), true).size()), 480, 3);
}

TEST(DefaultInterval, ShowsFailuresOfHalfOfTheTimeWithinFourMinutesOrSixForTcp) {
  EXPECT_LE(SecondsUntil(Frequency::kLasting, kHttp, AtRandom(0.5)).at(kPhases * 2 / 3), 240);
  EXPECT_LE(SecondsUntil(Frequency::kLasting, kSsh, AtRandom(0.5)).at(kPhases * 2 / 3), 360);
}

TEST(DefaultInterval, PagesForACrashLoopAlmostAsSoonAsFiveSecondsDo) {
  const std::string every_five_seconds = std::string(kHttp) + "defaults: {interval: 5s}";
  for (const IsDown& is_down : {DownFor(40, 60), DownFor(70, 90), DownFor(20, 60)}) {
    const double soonest = SecondsUntil(Frequency::kOften, every_five_seconds, is_down).back();
    EXPECT_LE(SecondsUntil(Frequency::kOften, kHttp, is_down).back(), soonest + 90);
  }
}

// Polls that are exactly 15 s apart may never meet these outages.
TEST(DefaultInterval, MissesNoOutageThatKeepsStepWithIt) {
  for (const char* config : {kHttp, kSsh}) {
    EXPECT_LE(SecondsUntil(Frequency::kLasting, config, DownFor(10, 60)).back(), 660) << config;
    EXPECT_LE(SecondsUntil(Frequency::kLasting, config, DownFor(10, 30)).back(), 420) << config;
    EXPECT_LT(SecondsUntil(Frequency::kOften, config, DownFor(5, 15)).back(), 3600) << config;
  }
}

TEST(DefaultInterval, MakesNoFaultOfOneRestartOrAFewFailures) {
  for (const IsDown& is_down : {DownFor(300, 7200), DownFor(50, 1500), DownFor(2, 400)})
    EXPECT_EQ(SecondsUntil(Frequency::kLasting, kHttp, is_down).front(), 3600);
}

TEST(QuickPolls, AreFewForAServerThatIsDownRejectsOrLimitsTheRate) {
  EXPECT_LE(PollsOf(kHttp, 1, DownFor(1, 1)).size(), 255u);
  EXPECT_LE(MostInThirtySeconds(PollsOf(kPort, 1, DownFor(20, 400))), 3);
  // After a restart, this server returns 503 to a request that comes within 6 s of the last one that it has served.
  double served = 0, last_failure = 0;
  PollsOf(kHttp, 1, [&](double at) {
    const bool fails = at > 100 && (at < 116 || at < served + 6);
    (fails ? last_failure : served) = at;
    return fails;
  });
  EXPECT_LT(last_failure, 140);

  CheckSchedule schedule("a", OptionsOf(kHttp).checks.at(0));
  Instant at = schedule.Next(ResultFor(Reason::kStatus), At(0));
  for (const Reason reason : {Reason::kDenied, Reason::kPassed, Reason::kStatus}) {
    const Instant begin = std::exchange(at, schedule.Next(ResultFor(reason), at));
    EXPECT_GE(at - begin, 7s) << ReasonName(reason);
  }
}

bool LooksDown(const Sites& sites, double at) {
  const CheckSnapshot check = sites.SnapshotOfCheck(kNoSite, "a", At(at));
  return check.up.IsNo() || WorstLevel(check.causes) == FaultLevel::kOutage;
}

struct Paged {
  std::vector<double> from, until;  // In seconds after the start of the fault, for the phases that page.
};

// Follows SiteCheckDown without its part on repeated outages: scrapes every 15 s, `for: 105s` and `keep_firing_for:
// 1m`.
Paged PagesOf(const std::string& config, const IsDown& is_down) {
  constexpr double kFaultFrom = 300, kEnd = 1800;
  Paged paged;
  for (int phase = 0; phase < kPhases; ++phase) {
    Sites sites(OptionsOf(config));
    std::vector<bool> failed;
    const auto polls = PollsOf(config, phase, [&](double at) {
      return failed.emplace_back(at >= kFaultFrom && at < kEnd && is_down(at - kFaultFrom));
    });
    int bad_scrapes = 0, good_scrapes = 0;
    bool fires = false;
    std::size_t i = 0;
    for (double at = phase / 2.0; at < kEnd + 600; at += 15) {
      for (; polls.at(i) < at - 0.1; ++i)
        Step(sites, Check(polls[i], kNoSite, "a", failed[i] ? Reason::kStatus : Reason::kPassed));
      bad_scrapes = LooksDown(sites, at) ? bad_scrapes + 1 : 0;
      good_scrapes = bad_scrapes == 0 ? good_scrapes + 1 : 0;
      const bool fired = std::exchange(fires, fires ? good_scrapes <= 4 : bad_scrapes == 8);
      if (fires != fired) (fires ? paged.from : paged.until).push_back(at - kFaultFrom);
    }
  }
  std::ranges::sort(paged.from);
  std::ranges::sort(paged.until);
  return paged;
}

// Each of the first four regular polls misses the fault with a chance of a half, so a few pages come later.
TEST(FrequentFailures, OfHalfOfTheRequestsPageOnceWithinThreeMinutesAndUntilTheRepair) {
  for (const auto& [config, seconds] : {std::pair<std::string, int>(kHttp, 170),
                                        {std::string(kHttp) + "defaults: {interval: 5s}", 170},
                                        {kPort, 270}}) {
    const Paged paged = PagesOf(config, AtRandom(0.5));
    ASSERT_EQ(paged.from.size(), std::size_t{kPhases}) << config;
    EXPECT_LE(paged.from.at(kPhases * 3 / 4), seconds) << config;
    ASSERT_EQ(paged.until.size(), paged.from.size()) << config;
    EXPECT_GT(paged.until.front(), 1500) << config;
  }
}

TEST(FrequentFailures, AreNotSeenInDeploymentsRestartsOrRareFailures) {
  const auto until = [](double end, IsDown is_down) -> IsDown {
    return [=](double at) { return at < end && is_down(at); };
  };
  const IsDown cases[] = {DownFor(15, 3600),
                          DownFor(85, 3600),
                          until(160, DownFor(8, 32)),
                          until(270, DownFor(50, 90)),
                          until(40, AtRandom(0.5)),
                          AtRandom(0.05),
                          [](double at) { return at < 10 || (at >= 13 && at < 61); }};
  for (std::size_t i = 0; i < std::size(cases); ++i)
    EXPECT_THAT(PagesOf(kHttp, cases[i]).from, testing::IsEmpty()) << i;
}

TEST(FrequentFailures, OutlastARestartAndAreLeftToASiteThatFailsToo) {
  for (const bool site_fails : {false, true}) {
    Sites sites(
        OptionsOf("public: {url: 'https://shop.example/'}\n"
                  "sites: [{name: home, addresses: 10.0.0.1, checks: [{name: a, ping: 10.0.0.2, page: true}]}]"));
    for (int at = 0; at < 200; at += 2) {
      Step(sites, Check(at, "home", kPublicCheck, site_fails && at % 8 == 4 ? Reason::kStatus : Reason::kPassed));
      SiteEvidence ping = Check(at, "home", "a");
      ResultIn(ping).lost_ratio = at % 4 == 2 ? 2.0 / 3 : 0;
      Step(sites, ping);
    }
    Sites restarted(sites.options());
    ASSERT_TRUE(restarted.Restore(sites.Save(NowAt(200)), NowAt(210)).ok());
    Step(restarted, Check(210, "home", "a"));
    for (const Sites* one : {&sites, &restarted})
      EXPECT_EQ(ValueOf(*one, 211, R"(site_check_up{target_site="home",check="a"})"), site_fails ? "1" : "0");
  }
}

}  // namespace default_interval_test
