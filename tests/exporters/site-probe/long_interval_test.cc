// Tests checks with an interval of minutes, where one result says little about the time until the next.
#include <gtest/gtest.h>

#include "exporters/site-probe/eyes/check_eyes.h"
#include "tests/exporters/site-probe/replay.h"
#include "tests/exporters/site-probe/servers.h"

namespace long_interval_test {

using namespace std::chrono_literals;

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

// A lost packet must not count for five minutes, and a check that fails occasionally must not run more often.
TEST(CheckEye, ConfirmsAFailureEarlyAndSkipsTheNextPoll) {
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
  EXPECT_GT(next() - Clock::now(), 5min - 1s);
  works = false;
  EXPECT_LE(next() - Clock::now(), 31s);
  // While the check keeps failing, it polls in its regular slot.
  const Instant at = next();
  EXPECT_EQ((next() - at) % 5min, 0s);
}

}  // namespace long_interval_test
