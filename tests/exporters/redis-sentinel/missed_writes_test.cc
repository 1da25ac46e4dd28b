// A former member returns as the master, with or without the writes since it left.
#include <gtest/gtest.h>

#include "tests/exporters/redis-sentinel/single_server.h"

namespace missed_writes_test {

// `k1` is the first master. Clients write ten times a second to whichever node is.
struct TwoNodes : Replay {
  explicit TwoNodes(bool has_sentinels) : Replay(has_sentinels ? OneDeployment() : WithoutSentinel({k1, k2})) {
    nodes = {{k1, Master("a", "first")}, {k2, Replica("a", "second")}};
    Run(10);
  }
  static Info Master(const std::string& history, const std::string& process, const std::string& former_history = "") {
    Info info = MasterInfo(1000, history, process);
    info.databases = {{0, 2000, 0}};
    info.unsaved_changes = info.replication_input_bytes_total = 0;
    info.aof_size_bytes = 5000;
    info.second_replication_id = former_history;
    if (!former_history.empty()) info.second_offset_bytes = 1001;
    return info;
  }
  static Info Replica(const std::string& history, const std::string& process) {
    Info info = Master(history, process);
    info.role = Role::kReplica;
    info.link_up = true;
    return info;
  }
  void Run(int seconds) {
    for (int i = 0; i < seconds; ++i) {
      const double at = std::floor(end) + 1;
      if (nodes.contains(master) && is_busy)
        for (auto counter : {&Info::unsaved_changes, &Info::offset_bytes, &Info::aof_size_bytes})
          *(nodes.at(master).*counter) += 10;
      if (!deployment.options().standalone())
        for (const auto& sentinel : {kS1, kS2, kS3})
          Step(SentinelEvidence(at, at + 0.01, sentinel, {ViewOf(sentinel, master, epoch)}));
      for (const auto& node : {k1, k2})
        Step(nodes.contains(node) ? NodeEvidence(at + 0.1, at + 0.11, node, nodes.at(node))
                                  : NodeFailed(at + 0.1, at + 0.11, node));
    }
  }
  void Replace(const std::string& node, const Info& successor) {
    nodes.erase(master);
    Run(5);
    nodes[node] = successor;
    master = node;
    ++epoch;
    Run(20);
  }
  void FailOver() {
    Info promoted = Master("b", "second", "a");
    promoted.offset_bytes = promoted.second_offset_bytes = nodes.at(k1).offset_bytes.value() + 1;
    promoted.replication_input_bytes_total = 1;
    Replace(k2, promoted);
  }
  double LostWrites() const {
    return Value("redis_sentinel_recent_lost_writes", R"({master_name="mymaster",kind="failover"})");
  }

  std::map<std::string, Info> nodes;  // Those that run.
  std::string master = k1;
  long long epoch = 0;
  bool is_busy = true;
};

struct Case {
  std::string what;
  std::function<Info(TwoNodes&)> returning;  // It may first let something else happen.
  bool is_lost;
};

std::vector<Case> Cases() {
  const auto from_file = [](TwoNodes&) { return TwoNodes::Master("c", "third"); };
  return {{"from its snapshot", [](auto&) { return TwoNodes::Master("c", "third", "a"); }, true},
          {"from its append-only file", from_file, true},
          {"it was only frozen", [](auto&) { return TwoNodes::Master("a", "first"); }, true},
          {"its full copy has broken off",
           [](TwoNodes& two) {
             two.nodes[k1] = TwoNodes::Replica("own", "third");
             two.nodes[k1].link_up = false;
             two.Run(1);
             Info info = TwoNodes::Master("c", "third", "own");
             info.replication_input_bytes_total = 9000;
             return info;
           },
           true},
          {"from a snapshot without a history, which may be a copy",
           [=](TwoNodes& two) {
             Info info = from_file(two);
             info.aof_enabled = false;
             info.loaded_keys = 2000;
             return info;
           },
           false},
          {"it has caught up, and is restarted from its file",
           [=](TwoNodes& two) {
             two.nodes[k1] = TwoNodes::Replica("b", "caught up");
             two.Run(3);
             return from_file(two);
           },
           false},
          {"from a copy of the master's file",
           [=](TwoNodes& two) {
             Info info = from_file(two);
             info.aof_size_bytes = two.nodes.at(k2).aof_size_bytes;
             info.uptime = std::chrono::seconds(1);
             info.net_input_bytes_total = 100;
             return info;
           },
           false},
          {"MIGRATE has filled it",
           [=](TwoNodes& two) {
             Info info = from_file(two);
             info.restored_keys_total = 2000;
             return info;
           },
           false}};
}

TEST(MissedWrites, AreLostIfAFormerMemberReturnsWithoutThem) {
  for (const Case& c : Cases())
    for (const bool has_sentinels : {true, false})
      for (const bool exporter_restarts : {false, true}) {
        SCOPED_TRACE(testing::Message() << c.what << ", Sentinels " << has_sentinels << ", restart "
                                        << exporter_restarts);
        TwoNodes two(has_sentinels);
        two.FailOver();
        EXPECT_EQ(two.LostWrites(), 0);
        const Info returning = c.returning(two);
        if (exporter_restarts) two.RestartExporter();
        two.Replace(k1, returning);
        EXPECT_GE(two.LostWrites(), c.is_lost ? 100 : 0);
        EXPECT_LE(two.LostWrites(), c.is_lost ? 210 : 0);
        if (c.is_lost && !exporter_restarts) {
          EXPECT_EQ(two.Value("redis_sentinel_last_failover_lost_low_writes", kName), two.LostWrites());
        }
        two.RestartExporter(3600);
        two.Run(5);
        EXPECT_EQ(two.LostWrites(), 0);
      }
}

TEST(MissedWrites, NoneAreLostIfTheSuccessorHasAcceptedNone) {
  TwoNodes two(true);
  two.is_busy = false;
  two.FailOver();
  two.Replace(k1, TwoNodes::Master("c", "third"));
  EXPECT_EQ(two.LostWrites(), 0);
}

TEST(MissedWrites, AMasterThatRestartsLosesThemOnlyWithASnapshotOfAnEarlierHistory) {
  for (const std::string former_history : {"a", ""}) {
    TwoNodes two(true);
    two.FailOver();
    two.Replace(k2, TwoNodes::Master("c", "third", former_history));
    EXPECT_EQ(two.LostWrites() > 0, former_history == "a");
  }
}

TEST(MissedWrites, ALaterChangeOfMasterDoesNotEndTheLoss) {
  TwoNodes two(true);
  two.FailOver();
  two.Replace(k1, TwoNodes::Master("c", "third"));
  const double lost = two.LostWrites();
  Info promoted = TwoNodes::Master("d", "fourth", "c");
  promoted.offset_bytes = promoted.second_offset_bytes = two.nodes.at(k1).offset_bytes.value() + 1;
  two.Replace(k2, promoted);
  EXPECT_GT(lost, 0);
  EXPECT_EQ(two.LostWrites(), lost);
}

}  // namespace missed_writes_test
