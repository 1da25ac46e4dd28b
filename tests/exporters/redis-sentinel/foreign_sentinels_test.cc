// The configured Sentinels know nothing of each other, and announce different masters under the name "mymaster".
#include <cmath>
#include <string>

#include <gtest/gtest.h>

#include "tests/exporters/redis-sentinel/course.h"

namespace foreign_sentinels_test {

const std::string kB1 = "10.99.0.1:6379", kT1 = "10.99.0.1:26379", kT2 = "10.99.0.2:26379";

RedisEvidence Other(double at, const std::string& sentinel) {
  MasterView view = ViewOf(sentinel, kB1, 7);
  view.replicas.clear();
  view.sentinels.resize(1);
  view.sentinels[0].address = Address(sentinel == kT1 ? kT2 : kT1);
  view.sentinels[0].run_id = "sentinel " + ToText(view.sentinels[0].address);
  return SentinelEvidence(at, at + 0.01, sentinel, {view});
}

double Mismatch(const Course& c, double at) {
  return ValueOf(c.deployment, at, "redis_sentinel_config_mismatch{master_name=\"mymaster\",key=\"deployment\"}");
}

void Live(Course& c, double from, double until, bool fails) {
  for (double t = from; t < until; t += 0.5) {
    if (fails)
      c.Fails(t, t + 0.1);
    else
      c.Looks(t, MasterInfo(), ReplicaInfo());
    c.Step(NodeEvidence(t + 0.2, t + 0.21, kB1, MasterInfo(9000, "b")));
    if (t != std::floor(t / 5) * 5) continue;
    if (!fails) c.Views(t + 0.3, k1);
    for (auto& sentinel : {kT1, kT2}) c.Step(Other(t + 0.4, sentinel));
  }
}

TEST(ForeignSentinels, AreASplitBrainButDoNotChangeTheMaster) {
  Course c;
  EXPECT_EQ(Mismatch(c, 5), 0);
  Live(c, 5, 60, false);
  EXPECT_EQ(c.Value("ha_split_brain"), 1);
  EXPECT_NEAR(c.Value("ha_split_brain_seconds_total"), 50, 1);
  EXPECT_EQ(c.Value("ha_service_up"), 1);
  EXPECT_EQ(ValueOf(c.deployment, 60, "redis_sentinel_master_addresses{master_name=\"mymaster\"}"), 2);
  const ReportCard card = DescribeDeployment(c.deployment, NowAt(60)).at(0).now;
  EXPECT_EQ(card.title, "Redis mymaster has several masters");
  EXPECT_TRUE(card.rows.at(0).second.starts_with(kB1));
  EXPECT_EQ(Mismatch(c, 60), 1);
  c.Step(EventEvidence(60, 60.1, kT1, "+switch-master", "mymaster 10.99.0.1 6379 10.99.0.2 6379"));
  EXPECT_EQ(c.LastKind(), "");
  EXPECT_EQ(c.service().holder(), k1);
}

TEST(ForeignSentinels, TheSplitBrainEndsWithThem) {
  Course c;
  Live(c, 5, 30, false);
  for (auto& sentinel : {kT1, kT2}) c.Step(SentinelFailed(30, 30.1, sentinel));
  EXPECT_EQ(c.Value("ha_split_brain"), 0);
}

TEST(ForeignSentinels, AreFoundBehindAConfiguredName) {
  Course c;
  const auto resolves_to = [&](std::vector<std::string> addresses) {
    c.Step({{"name", At(5), At(5)}, NameLook{Address(kS1), std::move(addresses), true}});
  };
  resolves_to({Address(kT1).host, Address(kT2).host});
  EXPECT_TRUE(c.deployment.sentinels().contains(kT1));
  EXPECT_EQ(c.deployment.SeedOf(kT1), kS1);
  resolves_to({});
  EXPECT_FALSE(c.deployment.sentinels().contains(kT1));
}

// A healthy foreign deployment neither ends nor hides an outage.
TEST(ForeignSentinels, DoNotHideAnOutage) {
  Course c;
  Live(c, 5, 10, false);
  for (auto& s : {kS1, kS2, kS3}) c.Step(SentinelFailed(10, 10.1, s));
  Live(c, 11, 120, true);
  EXPECT_EQ(c.Value("ha_service_up"), 0);
  EXPECT_EQ(c.LastKind(), "");
}

// All servers are replaced at once. No former Sentinel responds, and the new ones have never been seen beside them.
TEST(ForeignSentinels, CompleteReplacementIsNotForeign) {
  Course c;
  for (auto& s : {kS1, kS2, kS3}) c.Step(SentinelFailed(10, 10.1, s));
  c.Fails(10, 20);
  for (auto& sentinel : {kT1, kT2}) c.Step(Other(20, sentinel));
  for (double t = 23; t < 30; ++t) {
    c.Step(NodeEvidence(t, t + 0.1, kB1, MasterInfo(9000, "b")));
    for (auto& sentinel : {kT1, kT2}) c.Step(Other(t + 0.2, sentinel));
  }
  EXPECT_EQ(c.deployment.AnnouncedMaster("mymaster"), kB1);
  EXPECT_EQ(c.Value("ha_service_up"), 1);
}

}  // namespace foreign_sentinels_test
