#include "exporters/redis-sentinel/verdict/members/announcement.h"

#include <gtest/gtest.h>

#include "tests/exporters/redis-sentinel/deployed.h"

namespace announcement_test {

struct Sentinels {
  Sentinels() { registry.Configure(OneDeployment()); }
  void Name(double at, const std::string& sentinel, const std::string& master, long long epoch) {
    const MasterView view = ViewOf(sentinel, master, epoch);
    const RedisEvidence e = SentinelEvidence(at, at + 0.01, sentinel, {view});
    ASSERT_NE(registry.Observe(e, std::get<SentinelLook>(e.seen), view), nullptr);
  }
  void AllName(double at, const std::string& master, long long epoch) {
    for (auto& sentinel : {kS1, kS2, kS3}) Name(at, sentinel, master, epoch);
  }
  std::optional<Announcement::Choice> Choose(double at, const NodesByName& nodes = {}) const {
    return announcement.Choose(registry, nodes, At(at));
  }
  // Applies the choice as a replication set does, and returns the time of an unseen change.
  std::optional<Instant> Follow(double at) {
    const auto choice = Choose(at);
    if (!choice) return {};
    if (!choice->same_server) announcement.Follow(choice->node, !announcement.master().empty(), At(at));
    return announcement.RecordEpoch(*choice, registry.stale_after(), At(at));
  }

  SentinelRegistry registry;
  Announcement announcement;
};

TEST(Announcement, FollowsTheMajority) {
  Sentinels sentinels;
  sentinels.Name(1, kS1, k1, 3);
  EXPECT_FALSE(sentinels.Choose(1.1));  // This Sentinel may be partitioned.
  sentinels.AllName(2, k1, 3);
  sentinels.Follow(2.1);
  EXPECT_EQ(sentinels.announcement.master(), k1);

  sentinels.AllName(3, k1, 3);
  sentinels.Name(7, kS2, k2, 4);
  sentinels.Follow(7.1);
  EXPECT_EQ(sentinels.announcement.master(), k1);
  sentinels.Name(8, kS3, k2, 4);
  const auto choice = sentinels.Choose(8.1);
  ASSERT_TRUE(choice);
  EXPECT_EQ(choice->node, k2);
  EXPECT_FALSE(choice->same_server);
  EXPECT_TRUE(choice->by_majority);
  EXPECT_EQ(choice->not_before, At(3));  // Both still named k1 at that time.
}

// A partitioned Sentinel still names the former master.
TEST(Announcement, FormerMasterNeedsANewerEpoch) {
  Sentinels sentinels;
  sentinels.AllName(1, k1, 3);
  sentinels.Follow(1.1);
  sentinels.AllName(5, k2, 4);
  sentinels.Follow(5.1);
  ASSERT_EQ(sentinels.announcement.master(), k2);
  sentinels.Name(10, kS1, k1, 3);
  EXPECT_FALSE(sentinels.Choose(10.1));
  sentinels.Name(15, kS1, k1, 5);
  sentinels.Follow(15.1);
  EXPECT_EQ(sentinels.announcement.master(), k1);
}

TEST(Announcement, TwoAddressesOfOneServerAreOneNode) {
  Sentinels sentinels;
  sentinels.AllName(1, k1, 3);
  sentinels.Follow(1.1);
  NodesByName nodes;
  nodes[k1].run_id = nodes[k2].run_id = "one";
  sentinels.AllName(5, k2, 3);
  const auto choice = sentinels.Choose(5.1, nodes);
  ASSERT_TRUE(choice);
  EXPECT_TRUE(choice->same_server);
  EXPECT_EQ(choice->node, k2);
}

TEST(Announcement, NewerEpochAfterAGapOrARestartIsAnUnseenChange) {
  Sentinels before;
  before.AllName(1, k1, 3);
  before.Follow(1.1);
  before.AllName(5, k1, 4);
  EXPECT_FALSE(before.Follow(5.1));  // There was no gap.
  before.AllName(105, k1, 5);
  EXPECT_EQ(before.Follow(105.1), At(5.1) + (At(105.1) - At(5.1)) / 2);

  for (long long epoch : {5, 6}) {
    Sentinels after;
    const auto saved = Json::Parse(before.announcement.Save().text());
    ASSERT_TRUE(saved.ok());
    after.announcement.Restore(saved->view());
    after.AllName(1, k1, epoch);
    EXPECT_EQ(after.Follow(1.1).has_value(), epoch == 6);
  }
}

TEST(SentinelRegistry, MasterIsRemovedIfNoRespondingSentinelMonitorsIt) {
  using enum SentinelRegistry::Absence;
  Sentinels sentinels;
  SentinelRegistry& registry = sentinels.registry;
  sentinels.AllName(1, k1, 3);
  registry.ObserveAbsence(kS1, kNotMonitoring, At(2));
  EXPECT_FALSE(registry.MasterRemoved(At(2)));
  registry.ObserveAbsence(kS2, kUnreachable, At(2));
  registry.ObserveAbsence(kS3, kUnreachable, At(2));
  EXPECT_TRUE(registry.MasterRemoved(At(2)));
  EXPECT_FALSE(registry.MasterRemovedByMajority(At(2)));
  registry.ObserveAbsence(kS2, kNotMonitoring, At(3));
  EXPECT_TRUE(registry.MasterRemovedByMajority(At(3)));
}

}  // namespace announcement_test
