// The same facts give the same verdict, whenever the exporter restarts and whichever server responds first.
#include <gtest/gtest.h>

#include <random>

#include "tests/exporters/postgres-ha/replay.h"

namespace memory_test {

using Servers = std::map<std::string, SqlLook>;

constexpr int kFaultSecond = 6, kLastRestartSecond = 16;

SqlLook EmptyServer() {
  SqlLook look = Primary(5);
  look.system_identifier = "8000";
  return look;
}

struct Fault {
  const char* name;
  void (*apply)(Servers&);
  std::optional<bool> up;
  int settled_second = 22;
};

const Fault kFaults[] = {
    {"None", [](Servers&) {}, true},
    {"LeaderDies", [](Servers& s) { s["pg1"] = Failed(Answer::kRefused); }, false},
    {"ClusterFreezes", [](Servers& s) { s["pg1"] = s["pg2"] = Failed(Answer::kTimeout); }, false},
    {"LeaderIsReadOnly", [](Servers& s) { s["pg1"].read_only = true; }, false},
    {"LeaderRejectsTheExporter", [](Servers& s) { s["pg1"] = Failed(Answer::kDenied); }, std::nullopt},
    {"StandbyDies", [](Servers& s) { s["pg2"] = Failed(Answer::kRefused); }, true},
    {"StandbyLags", [](Servers& s) { s["pg2"].position = 1000; }, true, 32},
    {"StandbyIsInitialisedAnew", [](Servers& s) { s["pg2"] = EmptyServer(); }, true},
    {"SplitBrain", [](Servers& s) { s["pg2"] = Primary(*s["pg2"].position, 2); }, true},
    {"Failover",
     [](Servers& s) {
       s["pg1"] = Failed(Answer::kRefused);
       s["pg2"] = Primary(*s["pg2"].position, 2);
     },
     true},
    {"LockQueue",
     [](Servers& s) {
       s["pg1"].activity = Activity{.lock_queue = LockQueue{30, 4711}};
     },
     true, 82},
};

// With `random`, each server is slow for the first seconds of each process, and the exporter restarts once.
ClusterSnapshot Settle(const Fault& fault, bool has_empty_server, std::mt19937* random) {
  DataSetOptions options = OneSite();
  if (has_empty_server) options.sites[0].members.push_back({"pg3", "10.0.0.3", 5432});
  std::vector<StaticMember> order = options.sites[0].members;
  std::map<std::string, double> stalls_until;
  DataSet set(options);
  const double restart_at = random != nullptr ? 0.5 * static_cast<double>((*random)() % (2 * kLastRestartSecond)) : -1;
  for (double at = 0; at < fault.settled_second; at += 0.5) {
    if (at == restart_at) {
      const std::string saved = set.Save(NowAt(at));
      set = DataSet(options);
      EXPECT_TRUE(set.Restore(saved, NowAt(at)).ok());
    }
    if (random != nullptr && (at == 0 || at == restart_at)) {
      std::ranges::shuffle(order, *random);
      for (auto& member : order) stalls_until[member.name] = at + static_cast<double>((*random)() % 3);
    }
    const auto position = static_cast<long long>(1000 + 100 * at);
    Servers servers = {{"pg1", Primary(position)}, {"pg2", Standby(position)}, {"pg3", EmptyServer()}};
    if (at >= kFaultSecond) fault.apply(servers);
    for (auto& [name, server] : servers)
      if (server.Writable() && !server.activity) server.activity.emplace();
    double begin = at;
    for (auto& [name, host, port] : order) {
      DeliverSql(set, name, begin, 0.005, at < stalls_until[name] ? Failed(Answer::kTimeout) : servers.at(name));
      begin += 0.01;
    }
  }
  return set.Snapshot(NowAt(fault.settled_second));
}

auto VerdictOf(const ClusterSnapshot& cluster) {
  std::set<std::string_view> alerts;
  for (auto& found : CausesOf(cluster)) alerts.insert(found.ToFound().fault().alert);
  const Headline& state = cluster.state;
  return std::tuple(state.up, state.split_brain ? "several" : state.holder, alerts);
}

struct Memory : testing::TestWithParam<Fault> {};
INSTANTIATE_TEST_SUITE_P(Faults, Memory, testing::ValuesIn(kFaults), [](auto& each) { return each.param.name; });

TEST_P(Memory, RestartAndOrderOfFirstResponsesDoNotChangeTheVerdict) {
  for (const bool has_empty_server : {false, true}) {
    const ClusterSnapshot undisturbed = Settle(GetParam(), has_empty_server, nullptr);
    ASSERT_EQ(undisturbed.state.up, GetParam().up);
    for (unsigned seed = 0; seed < 12; ++seed) {
      std::mt19937 random(seed);
      ASSERT_EQ(VerdictOf(Settle(GetParam(), has_empty_server, &random)), VerdictOf(undisturbed))
          << "seed " << seed << ", with an empty server: " << has_empty_server;
    }
  }
}

// Polls Patroni, which lists the servers that respond, and then each member that the exporter knows.
void PollThroughPatroni(DataSet& set, const Servers& servers, double from, double to) {
  std::vector<PatroniMember> listed;
  for (auto& [name, look] : servers) {
    if (look.answer != Answer::kAnswered) continue;
    PatroniMember& member = listed.emplace_back();
    member.name = name;
    member.role = look.in_recovery ? "replica" : "leader";
    member.state = "running";
    member.host = "10.0.0." + name.substr(2);
    member.port = 5432;
  }
  for (double at = from; at < to; at += 0.5) {
    const PatroniLook look = listed.empty() ? PatroniLook() : PatroniList(listed);
    Deliver(set, EvidenceOf("patroni", {"on-premise", ""}, at, 0.001, look));
    for (auto& member : set.Snapshot(NowAt(at)).members)
      DeliverSql(set, member.id.name, at + 0.01, 0.005, servers.at(member.id.name));
  }
}

TEST(MemoryOfMembers, ThoseThatFailWhileTheExporterIsStoppedAreStillExpected) {
  constexpr double kDay = 86400;
  DataSetOptions options = OneSite();
  options.sites[0].members.clear();
  options.sites[0].patroni = {"http://10.0.0.1:8008"};
  DataSet before(options);
  PollThroughPatroni(before, {{"pg1", Primary(1000)}, {"pg2", Standby(1000)}}, 0, 5);

  for (const bool leader_survives : {true, false}) {
    DataSet set(options);
    ASSERT_TRUE(set.Restore(before.Save(NowAt(5)), NowAt(kDay)).ok());
    const SqlLook dead = Failed(Answer::kRefused);
    PollThroughPatroni(set, {{"pg1", leader_survives ? Primary(1000) : dead}, {"pg2", dead}}, kDay, kDay + 10);
    const auto [up, holder, alerts] = VerdictOf(set.Snapshot(NowAt(kDay + 10)));
    EXPECT_EQ(up, leader_survives);
    EXPECT_TRUE(alerts.contains(leader_survives ? "PostgresStandbyMissing" : "PostgresNoLeader"));
  }
}

}  // namespace memory_test
