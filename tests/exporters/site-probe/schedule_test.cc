// Tests configurations with hundreds of checks, or with intervals of minutes.
#include <gtest/gtest.h>

#include "exporters/site-probe/eyes/check_eyes.h"
#include "tests/exporters/site-probe/replay.h"
#include "tests/exporters/site-probe/servers.h"

namespace schedule_test {

using namespace std::chrono_literals;

// The first polls of `count` checks that start together, in seconds after the start and in order.
std::vector<double> FirstPollsOf(int count, Duration interval, Instant start, FirstPolls& first_polls) {
  std::vector<double> seconds;
  for (int i = 0; i < count; ++i) {
    const Instant regular = PollSchedule("none c" + std::to_string(i)).After(start, interval);
    seconds.push_back(Seconds(first_polls.Reserve(start, regular) - start));
  }
  std::ranges::sort(seconds);
  return seconds;
}

// The longest wait at a server that handles one request after the other.
double LongestWaitSeconds(const std::vector<double>& arrivals, double requests_per_second) {
  double free_at = 0;
  double longest = 0;
  for (double arrival : arrivals) {
    free_at = std::max(free_at, arrival) + 1 / requests_per_second;
    longest = std::max(longest, free_at - arrival);
  }
  return longest;
}

TEST(FirstPolls, DoNotOverloadAServerWithThreeTimesTheNeededCapacity) {
  for (const auto& [count, interval] : {std::pair(500, 30s), std::pair(2000, 60s), std::pair(100, 30s)}) {
    FirstPolls first_polls;
    for (const Instant start_or_reload : {At(0), At(1000.7)}) {
      const std::vector<double> polls = FirstPollsOf(count, interval, start_or_reload, first_polls);
      EXPECT_LT(LongestWaitSeconds(polls, 3 * count / Seconds(interval)), 2) << count;
      EXPECT_LE(polls.back(), Seconds(interval));
    }
  }
}

TEST(FirstPolls, OfAShortListDoNotWaitForALongInterval) {
  FirstPolls first_polls;
  EXPECT_LE(FirstPollsOf(10, 1h, At(0), first_polls).back(), 5);
  EXPECT_EQ(FirstPollsOf(1, 1h, At(60), first_polls).back(), 0);
}

TEST(ManyChecks, ALimitDropsTheChecksAndKeepsTheSites) {
  std::string checks = "checks:\n";
  for (int i = 0; i < 100; ++i) checks += "  - {name: c" + std::to_string(i) + ", ping: 10.0.0.1}\n";
  Sites sites(TwoSites(checks));
  Step(sites, Check(0, "home", "public"));
  for (int i = 0; i < 100; ++i) Step(sites, Check(0, kNoSite, "c" + std::to_string(i)));
  Samples samples({}, 300);
  ExportMetrics(sites.Snapshot(NowAt(1)), samples);
  EXPECT_GT(samples.dropped(), 0);
  const std::string page = RenderPage({&samples}, Format::kText);
  for (const char* kept : {"\nha_service_up{", "\nsite_mode{", "\nsite_check_up{target_site=\"home\""})
    EXPECT_NE(page.find(kept), page.npos) << kept;
}

constexpr char kExpected[] = "site_failover_expected_timestamp_seconds{target_site=\"home\"}";

// The provider should act 31 s after the first failure. Only the next poll shows whether the site still failed then.
TEST(ProviderWatch, OneOldFailureDoesNotMakeAFailoverOverdue) {
  for (bool fails_again : {false, true}) {
    Sites sites(TwoSites());
    Step(sites, Path(0, "record", "home"));
    Step(sites, Check(0, "home", "provider"));
    Step(sites, Check(300, "home", "provider", Reason::kStatus));
    EXPECT_NE(ValueOf(sites, 320, kExpected), "");
    EXPECT_EQ(ValueOf(sites, 400, kExpected), "");
    Step(sites, Check(600, "home", "provider", fails_again ? Reason::kStatus : Reason::kPassed));
    EXPECT_EQ(ValueOf(sites, 601, kExpected) != "", fails_again);
    EXPECT_EQ(ValueOf(sites, 5000, kExpected), "") << "nobody has looked since";
  }
}

// The provider may have acted, and a name server or cache may only be behind.
TEST(ProviderWatch, AnOverdueFailoverStatesWhatDnsReturns) {
  Sites sites(TwoSites());
  for (int at = 0; at <= 400; at += 5) {
    Step(sites, Path(at, "record", "home"));
    for (const char* check : {"public", "provider"}) {
      Step(sites, Check(at, "home", check, at < 20 ? Reason::kPassed : Reason::kStatus));
      Step(sites, Check(at, "cloud", check));
    }
  }
  EXPECT_NE(PageOf(sites, 401).find(R"(cause="failover_overdue",is="is down, and DNS still returns it)"),
            std::string::npos);
}

// Each poll seems to have waited 20 s for the board's lock.
struct BusyBoard : RecordingBoard {
  Instant Begin(const std::string&, const Deadline&) override { return Clock::now() - 20s; }
};

TEST(PublicEye, WaitingForTheBoardIsNoTimeout) {
  Peer server(Responds(HttpResponse(200)));
  const auto board = std::make_shared<BusyBoard>();
  const auto endpoint = std::make_shared<SharedEndpoint>(CheckOptions{"public", CheckAt(server), 5s, 40s});
  PublicEye(board, "home", "127.0.0.1", 5s, endpoint).Look(Deadline::In(-1s));
  ASSERT_EQ(board->posted.size(), 1u);
  EXPECT_TRUE(std::get<CheckLook>(board->posted[0].observation).result.passed());
}

// A lost packet must not count for five minutes, and a relapse must not wait for ten.
TEST(CheckEye, ConfirmsAFailureEarlyAndKeepsItsInterval) {
  bool works = true;
  Peer server([&](const Socket& s) {
    ReadRequest(s);
    Send(s, HttpResponse(works ? 200 : 503), Deadline::In(20s));
  });
  CheckEye eye(std::make_shared<RecordingBoard>(), "home", {"backend", CheckAt(server), 5min, 40s}, {}, nullptr);
  auto next = [&] { return eye.Look(Deadline::In(100s)).at; };
  next();  // The first call only schedules the poll.
  works = false;
  EXPECT_LE(next() - Clock::now(), 31s);
  works = true;
  EXPECT_LE(next() - Clock::now(), 5min);
  works = false;
  EXPECT_LE(next() - Clock::now(), 31s);
  // While the check keeps failing, it polls in its regular slot.
  const Instant at = next();
  EXPECT_EQ((next() - at) % 5min, 0s);
}

}  // namespace schedule_test
