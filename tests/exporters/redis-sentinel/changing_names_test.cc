// Containers come back under new names and with new IDs, for as long as the exporter runs.
#include <string>

#include <gtest/gtest.h>

#include "common/system/network_fault.h"
#include "exporters/redis-sentinel/answer_error.h"
#include "tests/exporters/redis-sentinel/course.h"

namespace changing_names_test {

TEST(ChangingNames, ThePauseForgetsTheOldestSentinels) {
  FailoverPause pause;
  const int sentinels = FailoverPause::kMaxParticipants + 1;
  for (int i = 0; i < sentinels; ++i)
    pause.ObserveEvent(std::to_string(i), ParseSentinelEvent("+try-failover", kMaster), At(i * 0.001));
  pause.ObserveEvent("1", ParseSentinelEvent("-failover-abort-not-elected", kMaster), At(1));
  SentinelView view;
  view.reported.master.failover_timeout = Milliseconds(6000);
  view.sentinel = "0";
  EXPECT_FALSE(pause.IsPaused(view, At(2)));
  view.sentinel = "1";
  EXPECT_TRUE(pause.IsPaused(view, At(2)));
}

TEST(ChangingNames, FormerSentinelsAreNoMajority) {
  DeploymentOptions options = OneDeployment();
  options.sentinels.resize(3);
  SentinelRegistry sentinels;
  sentinels.Configure(options);
  for (int hour = 0; hour < 5; ++hour)
    sentinels.ObserveAbsence(std::to_string(hour), SentinelRegistry::Absence::kNotMonitoring, At(3600 * hour));
  EXPECT_TRUE(sentinels.MasterRemoved(At(4 * 3600)));
  EXPECT_FALSE(sentinels.MasterRemovedByMajority(At(4 * 3600)));
}

TEST(ChangingNames, NewSentinelsDisplaceThoseThatAreGone) {
  SentinelRegistry sentinels;
  sentinels.Configure(OneDeployment());
  for (int i = 0; i < 200; ++i) {
    const std::string name = "pod-" + std::to_string(i) + ":26379";
    const RedisEvidence poll = SentinelEvidence(i, i + 0.01, name, {});
    ASSERT_NE(sentinels.Observe(poll, std::get<SentinelLook>(poll.seen), ViewOf(name, k1)), nullptr) << name;
  }
  EXPECT_EQ(sentinels.all().size(), 50u);
}

TEST(ChangingNames, ASplitBrainIsFoundAfterHundredsOfRestarts) {
  Course c;
  double t = 5;
  for (; t < 200; ++t) {
    const std::string id = std::to_string(t);
    c.Views(t, k1);
    c.Step(NodeEvidence(t + 0.1, t + 0.11, k1, MasterInfo(1000, id, id)));
  }
  const std::string id = std::to_string(t - 1);
  Info promoted = MasterInfo(1000, "promoted", "new replica");
  promoted.second_replication_id = id;
  for (; t < 205; ++t) {
    c.Step(NodeEvidence(t, t + 0.01, k1, MasterInfo(1000, id, id)));
    c.Step(NodeEvidence(t + 0.5, t + 0.51, k3, promoted));
  }
  EXPECT_EQ(c.Value("ha_split_brain"), 1);
}

TEST(ErrorReplies, AreJudgedByTheWordsOfRedisAlone) {
  EXPECT_EQ(OutcomeOf(Reworded(ErrorOf("ERR max number of clients reached"), "full")), PollOutcome::kRefusingWork);
  EXPECT_EQ(OutcomeOf(absl::UnavailableError("out of clients")), PollOutcome::kSilent);
}

}  // namespace changing_names_test
