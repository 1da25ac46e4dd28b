// Redis without Sentinel.
#include <cmath>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "exporters/redis-sentinel/eyes/sentinel_eye.h"
#include "tests/exporters/redis-sentinel/deployed.h"
#include "tests/support/report.h"
#include "tests/support/report_words.h"

namespace standalone_test {

using testing::ElementsAre;
using testing::HasSubstr;

struct Servers : Replay {
  explicit Servers(const std::vector<std::string>& servers) : Replay(WithoutSentinel(servers)) {}

  // Polls each known node for six seconds. Those that are missing from `running` refuse the connection.
  void Run(const std::map<std::string, Info>& running) {
    for (int second = 0; second < 6; ++second) {
      ++end;
      for (auto& node : std::set(deployment.nodes())) {
        const double begin = end;
        end += 0.01;
        Step(running.contains(node) ? NodeEvidence(begin, end, node, running.at(node)) : NodeFailed(begin, end, node));
      }
    }
  }
  double Up() const { return Value("ha_service_up"); }
};

Info MasterOf(const std::string& replica) {
  Info info = MasterInfo();
  info.replicas = {{Address(replica), 1000, 0}};
  info.connected_replicas = 1;
  return info;
}

Info WithoutReplicas() {
  Info info = MasterInfo();
  info.connected_replicas = 0;
  return info;
}

Info Promoted() {
  Info info = MasterInfo(1000, "b");
  info.second_replication_id = "a";
  info.second_offset_bytes = 1001;
  return info;
}

TEST(Standalone, SingleServerIsHealthyWithoutFailover) {
  Servers servers({k1});
  servers.Run({{k1, MasterInfo()}});
  EXPECT_EQ(servers.Up(), 1);
  const Report page = servers.Status();
  EXPECT_EQ(page.now.grade, Grade::kGood);
  EXPECT_EQ(page.next.title, "");
  EXPECT_EQ(page.forecasts.at(0).after, After::kDown);
  // These two series would raise permanent alerts.
  EXPECT_TRUE(std::isnan(Possible(servers.deployment, servers.end)));
  EXPECT_TRUE(std::isnan(
      ValueOf(servers.deployment, servers.end, R"(redis_sentinel_answering_sentinels{deployment="sessions"})")));
}

TEST(Standalone, MissesOnlyAnObjectiveThatWasSet) {
  for (const bool has_rto : {true, false}) {
    Servers servers({k1});
    DeploymentOptions options = WithoutSentinel({k1});
    options.rto_follows_sentinels = !has_rto;
    servers.deployment.Configure(options);
    servers.Run({{k1, MasterInfo()}});
    for (int round = 0; round < 3; ++round) servers.Run({});
    servers.Run({{k1, MasterInfo()}});
    const auto is_missed = [](const Story& story) { return story.text.find("missed") != std::string::npos; };
    EXPECT_EQ(std::ranges::any_of(servers.Status().events, is_missed), has_rto);
    EXPECT_EQ(ValueOf(servers.deployment, servers.end, R"(redis_sentinel_has_rto{master_name="mymaster"})"),
              has_rto ? 1 : 0);
  }
}

TEST(Standalone, NoTextSpeaksOfSentinelsOrFailovers) {
  Servers servers({k1});
  const std::vector<std::map<std::string, Info>> course = {{{k1, WithoutReplicas()}},
                                                           {},
                                                           {{k1, MasterInfo(1000, "a", "restarted")}},
                                                           {{k1, MasterOf(k2)}, {k2, ReplicaOf(k1)}},
                                                           {{k1, WithoutReplicas()}},
                                                           {{k2, ReplicaOf(k1)}}};
  for (auto& running : course) {
    servers.Run(running);
    EXPECT_THAT(WordsOf(servers.Status()), testing::Not(testing::ContainsRegex("Sentinel|[Ff]ail ?over")));
  }
}

// A pair with the default configuration, whose replica is found through the master.
struct Pair : Servers {
  Pair() : Servers({k1}) {
    DeploymentOptions options = deployment.options();
    options.forget_last_replica_after = std::chrono::hours(24);
    deployment.Configure(options);
    Run({{k1, MasterOf(k2)}, {k2, ReplicaOf(k1)}});
  }
  const ReportCard& After(double seconds, const std::map<std::string, Info>& running) {
    Run(running);
    end += seconds;
    Run(running);
    return card = Status().now;
  }
  ReportCard card;
};

TEST(Standalone, PairThatLosesItsOnlyReplicaIsToldSoForADay) {
  Pair pair;
  EXPECT_EQ(pair.Status().now.grade, Grade::kGood);
  for (const double seconds : {0, 3600, 72000}) {
    EXPECT_EQ(pair.After(seconds, {{k1, WithoutReplicas()}}).title, "Redis mymaster is up, but no replica is left");
    EXPECT_EQ(pair.Value("redis_sentinel_known_replicas", kName), 1);
  }
  EXPECT_EQ(pair.After(14400, {{k1, WithoutReplicas()}}).grade, Grade::kGood);
}

TEST(Standalone, ReplicaThatWasDetachedOrIsNotTheLastIsForgottenSoon) {
  Pair detached;
  EXPECT_EQ(detached.After(700, {{k1, WithoutReplicas()}, {k2, Promoted()}}).grade, Grade::kGood);

  Pair three;
  Info master = MasterOf(k2);
  master.replicas->push_back({Address(k3), 1000, 0});
  three.Run({{k1, master}, {k2, ReplicaOf(k1)}, {k3, ReplicaOf(k1)}});
  EXPECT_THAT(three.After(0, {{k1, MasterOf(k2)}, {k2, ReplicaOf(k1)}}).title, HasSubstr("one node needs attention"));
  EXPECT_EQ(three.After(700, {{k1, MasterOf(k2)}, {k2, ReplicaOf(k1)}}).grade, Grade::kGood);
}

TEST(Standalone, MeasuresOutagesIncludingOneAtTheStart) {
  Servers servers({k1});
  servers.Run({});
  EXPECT_EQ(servers.Up(), 0);
  servers.Run({{k1, MasterInfo()}});
  servers.Run({});
  EXPECT_EQ(servers.Status().now.runbook, "RedisNoMaster");
  servers.Run({{k1, MasterInfo(1000, "b", "restarted")}});
  EXPECT_EQ(servers.Up(), 1);
  ASSERT_EQ(servers.service().outages().size(), 2u);
  EXPECT_NEAR(*servers.service().outages()[1].mid_seconds, 6, 1);
  EXPECT_TRUE(servers.service().failovers().empty());
}

TEST(Standalone, DiscoversTheReplicasOrTheMasterOfOneServer) {
  for (auto& configured : {k1, k2}) {
    Servers servers({configured});
    servers.Run({{k1, MasterOf(k2)}, {k2, ReplicaOf(k1)}});
    EXPECT_THAT(servers.deployment.nodes(), ElementsAre(k1, k2));
    EXPECT_EQ(servers.service().holder(), k1);
    EXPECT_EQ(ValueOf(servers.deployment, servers.end, "redis_sentinel_known_replicas" + kName), 1);
    EXPECT_EQ(servers.Status().forecasts.at(0).after, After::kByHand);
    EXPECT_EQ(servers.Status().forecasts.at(1).after, After::kWorks);
  }
}

TEST(Standalone, MasterThatOnlyItsReplicaReachesIsUnknown) {
  Servers servers({k2});
  servers.Run({{k2, ReplicaOf(k1)}});
  EXPECT_TRUE(std::isnan(servers.Up()));
}

TEST(Standalone, FollowsAManualPromotion) {
  for (bool demoted : {false, true}) {
    Servers servers({k1, k2});
    servers.Run({{k1, MasterOf(k2)}, {k2, ReplicaOf(k1)}});
    std::map<std::string, Info> running = {{k2, Promoted()}};
    if (demoted) running[k1] = ReplicaOf(k2);
    servers.Run(running);
    EXPECT_EQ(servers.Up(), 1);
    EXPECT_EQ(servers.service().holder(), k2);
    ASSERT_EQ(servers.service().failovers().size(), 1u);
    EXPECT_EQ(servers.service().failovers()[0].kind, demoted ? "switchover" : "failover");
  }
}

TEST(Standalone, UnrelatedServerDoesNotHideAnOutage) {
  Servers servers({k1, k2});
  servers.Run({{k1, MasterInfo()}, {k2, MasterInfo(5, "other")}});
  EXPECT_EQ(servers.Status().now.grade, Grade::kWarn);
  servers.Run({{k2, MasterInfo(5, "other")}});
  EXPECT_EQ(servers.Up(), 0);
}

TEST(Standalone, ReloadLetsGoOfARemovedServer) {
  Servers servers({k1});
  const std::map<std::string, Info> running = {{k1, MasterInfo()}, {k2, MasterInfo(5, "other")}};
  servers.Run(running);
  servers.deployment.Configure(WithoutSentinel({k2}));
  servers.Run(running);
  EXPECT_THAT(servers.deployment.nodes(), ElementsAre(k2));
  EXPECT_EQ(servers.service().holder(), k2);
}

TEST(Standalone, NodeInTheListOfSentinelsIsExplained) {
  const Results results = {Reply{Reply::kString, 0, "role:master\r\n", {}}, ErrorOf("ERR unknown command 'SENTINEL'")};
  EXPECT_THAT(std::string(TakeSentinelAnswers(results, {}).status().message()), HasSubstr("use the key 'servers'"));
}

TEST(Standalone, AReplicaThatIsDownRemainsATargetAfterARestart) {
  Servers before({k1});
  before.Run({{k1, MasterOf(k2)}, {k2, ReplicaOf(k1)}});
  Servers after({k1});
  ASSERT_TRUE(after.deployment.Restore(before.deployment.Save(NowAt(before.end)), NowAt(0)).ok());
  after.Run({{k1, MasterInfo()}});
  EXPECT_THAT(after.deployment.discovered().all(), ElementsAre(DiscoveredServers::Server{"mymaster", k2, k2}));
}

const std::string kPods = "pods:6379", kNewPod = "10.88.0.19:6379";

TEST(Standalone, ARememberedReplicaIsMissingUntilAnotherTakesItsPlace) {
  Servers servers({k1});
  servers.Run({{k1, MasterOf(k2)}, {k2, ReplicaOf(k1)}});
  servers.RestartExporter(86400);
  servers.Run({{k1, MasterInfo()}});
  EXPECT_EQ(servers.Value("redis_sentinel_known_replicas", kName), 1);
  EXPECT_EQ(servers.Status().now.grade, Grade::kWarn);
  servers.Run({{k1, MasterOf(k3)}, {k3, ReplicaOf(k1)}});
  EXPECT_EQ(servers.Status().now.grade, Grade::kGood);
}

TEST(Standalone, ContainersThatSwapOrChangeTheirAddressesLeaveNothingBehind) {
  for (bool restarts : {false, true})
    for (bool swaps : {false, true}) {
      Servers servers({k1});
      servers.Run({{k1, MasterOf(k2)}, {k2, ReplicaOf(k1)}});
      servers.Run({});
      if (restarts) servers.RestartExporter();
      std::map<std::string, Info> running = {{k1, MasterOf(k3)}, {k3, ReplicaOf(k1)}};
      if (swaps) running[k2] = MasterInfo(1000, "a", RunOf(k1));
      servers.Run(running);
      EXPECT_THAT(servers.deployment.nodes(), ElementsAre(k1, k3));
      EXPECT_EQ(servers.deployment.discovered().all().size(), 1u);
      EXPECT_EQ(servers.Status().now.grade, Grade::kGood);
    }
}

Info Holding(long long keys, Info info) {
  info.databases = {{0, keys}};
  return info;
}

TEST(Standalone, AWipedMasterIsNoticedAfterALongAbsenceAndAFurtherRestart) {
  Servers servers({k1});
  servers.Run({{k1, Holding(5000, MasterInfo())}});
  for (double away : {86400, 10, 300}) {
    servers.RestartExporter(away);
    for (const double start = servers.end; servers.end < start + kReloadSeconds + 2;)
      servers.Run({{k1, Holding(1, MasterInfo(0, "b", "restarted"))}});
    EXPECT_EQ(servers.Status().now.runbook, "RedisDatasetReset") << away;
  }
}

TEST(Standalone, TheStateOfAnotherServerIsNotApplied) {
  Servers before({k1}), after({k3});
  before.Run({{k1, Holding(5000, MasterOf(k2))}, {k2, ReplicaOf(k1)}});
  ASSERT_TRUE(after.deployment.Restore(before.deployment.Save(NowAt(before.end)), NowAt(0)).ok());
  after.Run({{k3, Holding(1, MasterInfo(0, "b"))}});
  EXPECT_EQ(after.Status().now.grade, Grade::kGood);
}

void Resolve(Servers& servers, const std::optional<std::vector<std::string>>& nodes) {
  NameLook look{Address(kPods), nodes, true};
  if (nodes)
    for (std::string& node : *look.addresses) node = Address(node).host;
  Step(servers.deployment, {{{"name", At(servers.end), At(servers.end)}, look}});
}

TEST(Standalone, NameOfSeveralNodesStandsForThemWithoutAFailover) {
  Servers servers({kPods});
  servers.Run({{kPods, MasterInfo()}});
  Resolve(servers, {{k1, k2}});
  servers.Run({{k1, MasterOf(k2)}, {k2, ReplicaOf(k1)}});
  servers.deployment.Configure(WithoutSentinel({kPods}));
  EXPECT_THAT(servers.deployment.nodes(), ElementsAre(k1, k2));
  EXPECT_EQ(servers.deployment.ServerNameOf(k2), "pods");
  EXPECT_EQ(servers.service().holder(), k1);
  EXPECT_TRUE(servers.service().failovers().empty());
  EXPECT_TRUE(servers.service().outages().empty());
}

TEST(Standalone, ReplicaBehindANameProvesNoOutageBeforeTheLookup) {
  Servers servers({kPods});
  for (int second = 1; second < 6; ++second) {
    RedisEvidence poll = NodeEvidence(second, second + 0.01, kPods, ReplicaInfo());
    std::get<NodeLook>(poll.seen).has_several_addresses = true;
    Step(servers.deployment, {poll});
  }
  EXPECT_FALSE(servers.service().open_outage());
}

TEST(Standalone, LookupThatKeepsFailingIsReported) {
  Servers servers({kPods});
  const auto run = [&](int rounds, const std::optional<std::vector<std::string>>& nodes) {
    for (int round = 0; round < rounds; ++round) {
      Resolve(servers, nodes);
      servers.Run({{k1, MasterOf(k2)}, {k2, ReplicaOf(k1)}});
    }
    std::string faults;
    for (auto& fault : servers.Status().now.faults) faults += fault.text;
    return faults;
  };
  const auto names_it = HasSubstr("no longer resolves");
  run(1, {{k1, k2}});
  EXPECT_THAT(run(5, std::nullopt), testing::Not(names_it));
  EXPECT_THAT(run(6, std::nullopt), names_it);
  EXPECT_THAT(run(1, {{k1, k2}}), testing::Not(names_it));
}

TEST(Standalone, PodIsMissingUntilItIsReplaced) {
  Servers servers({kPods});
  Resolve(servers, {{k1, k2}});
  servers.Run({{k1, MasterOf(k2)}, {k2, ReplicaOf(k1)}});
  Resolve(servers, {{k1}});
  servers.Run({{k1, MasterInfo()}});
  EXPECT_THAT(servers.deployment.nodes(), ElementsAre(k1, k2));
  Resolve(servers, {{k1, kNewPod}});
  servers.Run({{k1, MasterOf(kNewPod)}, {kNewPod, ReplicaOf(k1)}});
  EXPECT_THAT(servers.deployment.nodes(), ElementsAre(k1, kNewPod));
}

TEST(Standalone, MasterThatReturnsAtAnotherAddressEndsTheOutage) {
  Servers servers({kPods});
  Resolve(servers, {{k1, k2}});
  servers.Run({{k1, MasterOf(k2)}, {k2, ReplicaOf(k1)}});
  servers.Run({{k2, ReplicaOf(k1)}});
  EXPECT_EQ(servers.Up(), 0);
  Resolve(servers, {{k2, kNewPod}});
  Info restarted = MasterInfo(0, "c");
  restarted.run_id = "restarted";
  servers.Run({{kNewPod, restarted}, {k2, ReplicaOf(kNewPod)}});
  EXPECT_EQ(servers.Up(), 1);
  EXPECT_THAT(servers.deployment.nodes(), ElementsAre(k2, kNewPod));
  EXPECT_TRUE(servers.service().failovers().empty());
}

TEST(Standalone, SilentMasterIsUnknownWhileTheResolverFails) {
  Servers servers({kPods});
  Resolve(servers, {{k1, k2}});
  servers.Run({{k1, MasterOf(k2)}, {k2, ReplicaOf(k1)}});
  Resolve(servers, std::nullopt);
  for (double t = servers.end + 1; t < 20; ++t)
    Step(servers.deployment, {NodeFailed(t, t + 0.5, k1, absl::DeadlineExceededError("no response"))});
  EXPECT_FALSE(servers.service().open_outage());
}

const std::string kStranger = "203.0.113.7:8886";

Info CutOffFrom(const std::string& master) {
  Info info = ReplicaOf(master);
  info.link_up = false;
  return info;
}

std::string Why(const Servers& servers) { return servers.Status().now.rows.at(0).second; }

TEST(Standalone, UnknownMasterIsNamedAndNeverPolled) {
  Info copied = ReplicaOf(kStranger);
  copied.replication_id = "other";
  for (const Info& taken_over : {CutOffFrom(kStranger), copied}) {
    Servers servers({k1});
    servers.Run({{k1, MasterInfo()}});
    for (bool restarts : {false, true}) {
      if (restarts) servers.RestartExporter();
      servers.Run({{k1, taken_over}});
      EXPECT_THAT(servers.deployment.nodes(), ElementsAre(k1));
      EXPECT_EQ(servers.Up(), 0);
      const std::string text = "it has become a replica of " + kStranger + ", an unknown host";
      EXPECT_EQ(Why(servers), k1 + ": " + text + ".");
      EXPECT_EQ(servers.Value("ha_cause_info", R"({service="redis",scope="mymaster",who=")" + k1 +
                                                   R"(",cause="replica_of_unknown_host",is=")" + text + R"("})"),
                1);
    }
    servers.Run({{k1, Promoted()}});
    EXPECT_EQ(servers.Status().now.grade, Grade::kGood);
    EXPECT_EQ(servers.Value("redis_sentinel_known_replicas", kName), 0);
    EXPECT_THAT(servers.outage().cause, HasSubstr(kStranger));
  }
}

TEST(Standalone, MasterThatWasNeverConnectedIsUnknownAtAFirstStart) {
  Servers servers({k2});
  servers.Run({{k2, CutOffFrom(k1)}});
  EXPECT_THAT(servers.deployment.nodes(), ElementsAre(k2));
  EXPECT_THAT(Why(servers), HasSubstr("replica of " + k1));
  servers.Run({{k1, MasterOf(k2)}, {k2, ReplicaOf(k1)}});
  servers.Run({{k1, MasterOf(k2)}, {k2, ReplicaOf(k1)}});
  EXPECT_EQ(servers.service().holder(), k1);
  EXPECT_TRUE(servers.service().failovers().empty());
}

TEST(Standalone, MasterThatIsMerelyDownIsNoUnknownHost) {
  Info waiting = CutOffFrom(k1);
  waiting.link_down = std::chrono::seconds(30);
  for (bool has_seen_it : {false, true}) {
    Servers servers({k2});
    if (has_seen_it) servers.Run({{k1, MasterOf(k2)}, {k2, ReplicaOf(k1)}});
    servers.RestartExporter();
    servers.Run({{k2, has_seen_it ? CutOffFrom(k1) : waiting}});
    EXPECT_THAT(Why(servers), HasSubstr(k1 + ": the connection is refused")) << has_seen_it;
  }
}

TEST(Standalone, NewMasterThatContinuesTheHistoryIsFollowed) {
  Servers servers({k1});
  servers.Run({{k1, MasterInfo()}});
  Info demoted = Promoted();
  demoted.role = Role::kReplica;
  demoted.master = Address(k2);
  demoted.link_up = true;
  servers.Run({{k1, demoted}, {k2, Promoted()}});
  EXPECT_EQ(servers.service().holder(), k2);
}

TEST(Standalone, ReplicaOfAnUnknownHostLeavesNoMissingMember) {
  Info copied = ReplicaOf(kStranger);
  copied.replication_id = "other";
  Servers servers({k2});
  servers.Run({{k1, MasterOf(k2)}, {k2, ReplicaOf(k1)}});
  servers.Run({{k1, MasterInfo()}, {k2, CutOffFrom(kStranger)}});
  EXPECT_EQ(servers.Status().now.grade, Grade::kWarn);
  EXPECT_THAT(Why(servers), HasSubstr(k2 + ": it has become a replica of " + kStranger));
  servers.Run({{k1, MasterInfo()}, {k2, copied}});
  servers.Run({{k1, MasterOf(k2)}, {k2, ReplicaOf(k1)}});
  EXPECT_THAT(servers.deployment.nodes(), ElementsAre(k1, k2));
  EXPECT_EQ(servers.Status().now.grade, Grade::kGood);
}

TEST(Standalone, OddNameOfAnUnknownMasterStaysOutOfTheCause) {
  for (const std::string& host : {std::string(200, 'x'), std::string("<a>run/this")}) {
    Servers servers({k1});
    servers.Run({{k1, MasterInfo()}});
    Info info = CutOffFrom(kStranger);
    info.master = HostPort{host, 1};
    servers.Run({{k1, info}});
    EXPECT_EQ(Why(servers), k1 + ": it has become a replica of an unknown host.");
  }
}

TEST(Standalone, OnlyAServerWithoutReplicasIsStartedWithoutACheck) {
  auto advises_start = [](const std::map<std::string, Info>& before) {
    Servers servers({k1});
    servers.Run(before);
    servers.RestartExporter();
    servers.Run({});
    return RowOf(servers.Status().now, "Do now") ==
           "Start Redis there. If it already runs, check bind, port and the firewall.";
  };
  EXPECT_TRUE(advises_start({{k1, MasterInfo()}}));
  EXPECT_FALSE(advises_start({{k1, MasterOf(k2)}, {k2, ReplicaOf(k1)}}));
  EXPECT_FALSE(advises_start({}));
}

}  // namespace standalone_test
