// The exporter restarts while a former master still accepts writes.
#include <cmath>
#include <functional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/redis-sentinel/deployed.h"

namespace split_brain_restart_test {

using namespace std::chrono_literals;

enum class State { kKept, kReleased, kLost };  // kReleased: the file of a version that did not save the nodes.

Info Holding(long long keys, Info info) {
  info.databases = {{0, keys}};
  info.unsaved_changes = 0;
  return info;
}

// k1 is the master until k2 replaces it. It then accepts five writes a second.
struct Split : Replay {
  explicit Split(const DeploymentOptions& options = OneDeployment()) : Replay(options) {
    Run(k1, 10);
    successor = Holding(100, MasterInfo(1000, "b"));
    successor.second_replication_id = "a";
    successor.second_offset_bytes = former.offset_bytes.value() + 1;
  }

  void Run(const std::string& announced, int seconds) {
    for (int second = 0; second < seconds; ++second) {
      const double at = std::ceil(end);
      for (RedisEvidence poll : AllSentinels(at, announced, announced == k2)) {
        auto& replicas = std::get<SentinelLook>(poll.seen).views.at(0).replicas;
        if (!former_is_listed) std::erase_if(replicas, [](auto& replica) { return replica.name == k1; });
        if (!deployment.options().standalone()) Step(poll);
      }
      former.offset_bytes = former.offset_bytes.value() + 250;
      former.unsaved_changes = former.unsaved_changes.value() + 5;
      Step(former_runs ? NodeEvidence(at + 0.1, at + 0.2, k1, former) : NodeFailed(at + 0.1, at + 0.2, k1));
      Step(NodeEvidence(at + 0.3, at + 0.4, k2, successor));
    }
  }

  void Restart(State state) {
    std::string saved = deployment.Save(NowAt(end));
    if (state == State::kReleased) saved.replace(saved.find(R"("nodes")"), 7, R"("other")");
    end += 5;
    deployment = Deployment(deployment.options());
    EXPECT_TRUE(state == State::kLost || deployment.Restore(saved, NowAt(end)).ok());
    Run(k2, 30);
  }

  bool SaysForeign() const {
    return std::ranges::any_of(Status().now.rows,
                               [](auto& row) { return row.second.find("different data set") != std::string::npos; });
  }

  Info former = Holding(100, MasterInfo());
  Info successor = Holding(100, ReplicaInfo());
  bool former_runs = true;
  bool former_is_listed = true;
};

TEST(SplitBrainRestart, TheFormerMasterRemainsASecondMaster) {
  const std::map<std::string, std::function<void(Split&)>> forms = {
      {"it was cut off", [](Split&) {}},
      {"it has many more keys by now",
       [](Split& split) {
         split.former.databases = {{0, 5000}};
       }},
      {"it has restarted", [](Split& split) { split.former = Holding(100, MasterInfo(0, "c", "restarted")); }},
      {"it has restarted empty", [](Split& split) { split.former = Holding(0, MasterInfo(0, "c", "restarted")); }},
      {"its successor has forgotten it", [](Split& split) { split.successor.second_replication_id = "later"; }}};
  for (auto& [form, change] : forms)
    for (const State state : {State::kKept, State::kReleased, State::kLost}) {
      SCOPED_TRACE(form + ", state " + std::to_string(static_cast<int>(state)));
      Split split;
      split.Run(k2, 10);
      change(split);
      split.Run(k2, 30);
      split.Restart(state);
      EXPECT_EQ(split.Status().now.title, "Redis mymaster has two masters");
      EXPECT_GT(split.Value("redis_sentinel_split_brain_longest_seconds", kName), 20);
    }
}

TEST(SplitBrainRestart, AFormerMasterThatReturnedIsRememberedWhateverItHasSavedSince) {
  for (const auto& options : {OneDeployment(), WithoutSentinel({k1, k2})}) {
    Split split(options);
    split.former_runs = false;
    split.Run(k2, 10);
    split.former_runs = true;
    split.former = Holding(100, MasterInfo(0, "c", "restarted"));
    split.Run(k2, 10);
    split.former.databases = {{0, 5000}};
    split.Restart(State::kKept);
    EXPECT_EQ(split.Value("ha_split_brain"), 1) << options.standalone();
  }
}

TEST(SplitBrainRestart, ASecondMasterThatTheSentinelsHaveForgottenIsRememberedThroughSeveralRestarts) {
  Split split;
  split.Run(k2, 30);
  split.former_is_listed = false;
  split.Run(k2, 10);
  for (int restart = 0; restart < 2; ++restart) {
    split.Restart(State::kKept);
    EXPECT_EQ(split.Value("ha_split_brain"), 1) << restart;
  }
}

TEST(SplitBrainRestart, AFailoverWhileTheExporterWasStoppedLeavesTwoMasters) {
  for (const State state : {State::kKept, State::kReleased, State::kLost}) {
    Split split;
    split.Restart(state);
    EXPECT_EQ(split.Value("ha_split_brain"), 1) << static_cast<int>(state);
  }
}

TEST(SplitBrainRestart, AServerWithOtherDataRemainsForeign) {
  const std::vector<std::pair<long long, State>> cases = {
      {5000, State::kKept}, {5000, State::kReleased}, {5000, State::kLost}, {7, State::kKept}};
  for (auto& [keys, state] : cases) {
    Split split;
    split.former = Holding(keys, MasterInfo(0, "x", "another"));
    split.former.uptime = 1h;
    split.Run(k2, 10);
    split.Restart(state);
    EXPECT_EQ(split.Value("ha_split_brain"), 0) << keys;
    EXPECT_TRUE(split.SaysForeign()) << keys;
  }
}

TEST(SplitBrainRestart, TheLossKeepsGrowingAsALowerBound) {
  Split split;
  split.Run(k2, 40);
  const double seconds = split.failover().loss.low_seconds.value();
  const double writes = split.Value("redis_sentinel_last_failover_lost_low_writes", kName);
  split.Restart(State::kKept);
  EXPECT_THAT(split.failover().loss.low_seconds.value() - seconds, testing::AllOf(testing::Gt(20), testing::Lt(30)));
  EXPECT_NEAR(split.Value("redis_sentinel_last_failover_lost_low_writes", kName), writes + 145, 5);
  EXPECT_FALSE(split.failover().loss.high_seconds);
}

}  // namespace split_brain_restart_test
