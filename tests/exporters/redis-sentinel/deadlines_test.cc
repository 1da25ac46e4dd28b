// The deadlines that the manual promises, on the simulated clock. tests/README.md lists them.
#include <gtest/gtest.h>

#include <cmath>

#include "exporters/redis-sentinel/connection_options.h"
#include "tests/exporters/redis-sentinel/course.h"

namespace deadlines_test {

struct Deadlines : testing::Test, Course {
  void Responds(double at) { Step(NodeEvidence(at, at, k1, MasterInfo())); }
  void TimesOut(double begin, double until) { Step(NodeFailed(begin, until, k1, absl::DeadlineExceededError(""))); }
  void SentinelsMonitorNothing(double at) {
    for (auto& sentinel : {kS1, kS2, kS3}) Step(SentinelEvidence(at, at, sentinel, {}));
  }
};

TEST_F(Deadlines, AMasterThatNoSentinelMonitorsIsDownAfterThirtySeconds) {
  for (double at = 5; at < 35; at += 0.5) {
    SentinelsMonitorNothing(at);
    Responds(at);
  }
  // An outage takes two failed polls.
  for (double at : {34.998, 34.999}) Responds(at);
  EXPECT_EQ(Value("ha_service_up"), 1);
  for (double at : {35.0, 35.001}) Responds(at);
  EXPECT_EQ(Value("ha_service_up"), 0);
  EXPECT_EQ(service().open_outage().value().first_fail, At(35));
}

TEST_F(Deadlines, AFailedMasterThatNoSentinelMonitorsDisappearsAfterAMinute) {
  for (auto& sentinel : {kS1, kS2, kS3}) Step(SentinelEvidence(5, 5, sentinel, {ViewOf(sentinel, k1)}));
  for (double at = 5.5; at <= 65; at += 0.5) {
    Step(NodeFailed(at, at, k1));
    SentinelsMonitorNothing(at);
  }
  EXPECT_FALSE(deployment.sets().empty());
  SentinelsMonitorNothing(65.001);
  EXPECT_TRUE(deployment.sets().empty());
}

TEST_F(Deadlines, ATimeoutWaitsThreeSecondsAtMostForTheSentinels) {
  for (double at = 5; at < 8; at += 0.5) TimesOut(at, at + 0.5);  // The first ends at 5.5 s.
  TimesOut(8, 8.499);
  EXPECT_EQ(Value("ha_service_up"), 1);
  TimesOut(8.499, 8.5);
  EXPECT_EQ(Value("ha_service_up"), 0);
  EXPECT_LE(service().open_outage().value().first_fail, At(5.5));
}

// If the Sentinels respond, their pings decide whether a slightly longer silence is an outage.
TEST_F(Deadlines, AMasterThatRespondsWithinTwoSecondsWasOnlySlow) {
  const auto is_outage = [](double silence, bool sentinels_respond) {
    Course c;
    if (!sentinels_respond)
      for (auto& sentinel : {kS1, kS2, kS3}) c.Step(SentinelFailed(4.6, 5, sentinel));
    for (double at : {5.0, 5.5, 6.0}) c.Step(NodeFailed(at, at + 0.5, k1, absl::DeadlineExceededError("")));
    c.Step(NodeEvidence(6.5, 5 + silence, k1, MasterInfo()));
    if (sentinels_respond) c.Views(7.1, k1);
    EXPECT_EQ(c.Value("ha_short_failures_total") + c.Value("ha_outages_total"), 1);
    return c.Value("ha_outages_total") == 1;
  };
  EXPECT_FALSE(is_outage(1.999, true));
  EXPECT_FALSE(is_outage(1.999, false));
  EXPECT_TRUE(is_outage(2, false));
}

TEST_F(Deadlines, AnUnknownErrorCodeCountsAfterThreeSecondsAndThenTheLastResultExpires) {
  Info info = MasterInfo();
  const auto rejects = [&](double at) {
    ++info.unfamiliar_errors["FROZEN"];
    Step(NodeEvidence(at, at, k1, info));
  };
  // The poll at 7.999 s is the last success. It lasts for three intervals of 1 s, a timeout of 0.5 s, and 3 s.
  for (double at : {5.0, 6.0, 7.0, 7.999, 8.0, 14.4985}) rejects(at);
  EXPECT_EQ(Value("ha_service_up"), 1);
  rejects(14.4995);
  EXPECT_TRUE(std::isnan(Value("ha_service_up")));
}

// Connection.* show that the server is left alone during this pause.
TEST_F(Deadlines, ARejectedLoginIsRetriedAfterThirtySeconds) {
  EXPECT_EQ(RedisConnectionOptions().pause_after_rejection, std::chrono::seconds(30));
}

}  // namespace deadlines_test
