// The texts of the status page.
#include <cmath>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "exporters/redis-sentinel/answer_error.h"
#include "tests/exporters/redis-sentinel/course.h"
#include "tests/support/report.h"

namespace status_page_test {

using testing::HasSubstr;

// The report after `seconds` with k1 as the master. `nodes` returns the polls of the nodes for each second.
template <class Nodes>
Report After(Nodes nodes, double seconds = 8) {
  Deployment d(OneDeployment());
  for (double at = 0; at < seconds; ++at) {
    Step(d, AllSentinels(at, k1));
    Step(d, nodes(at + 0.1));
  }
  return DescribeDeployment(d, NowAt(seconds)).at(0);
}

std::vector<RedisEvidence> Healthy(double at) {
  return {NodeEvidence(at, at + 0.01, k1, MasterInfo()), NodeEvidence(at + 0.02, at + 0.03, k2, ReplicaInfo()),
          NodeEvidence(at + 0.04, at + 0.05, k3, ReplicaInfo())};
}

TEST(RedisReport, ShowsAHealthyDeployment) {
  const Report well = After(Healthy);
  EXPECT_EQ(well.now.title, "Redis mymaster is up");
  EXPECT_EQ(well.now.lead, k1 + " is the master and accepts writes.");
  EXPECT_EQ(well.next.title, "It would survive the next failure");
  EXPECT_EQ(RowOf(well.next, "If the master fails"),
            "The Sentinels promote a replica automatically. Up to 30 s of writes could be lost.");
  const auto& rows = well.tables[0].rows;
  ASSERT_EQ(rows.size(), 4u);
  EXPECT_EQ(rows[0][1].text, "Master, writable");
  EXPECT_EQ(rows[1][1].text, "Replica, connected");
  EXPECT_EQ(rows[1][2].text, "0 s");
  EXPECT_EQ(rows[1][3].text, "yes");
  EXPECT_EQ(rows[3][1].text, "3 of 3 respond");
}

// The cells of one row of the table, joined by " | ".
std::string TableRow(const Report& report, const std::string& name) {
  std::string text;
  for (auto& row : report.tables.at(0).rows)
    for (std::size_t i = 1; row.at(0).text == name && i < row.size(); ++i) text += (i > 1 ? " | " : "") + row[i].text;
  return text;
}

TEST(RedisReport, CallsAMasterWritableOnlyWhileItsChecksPass) {
  const auto state_with = [](auto failure) {
    const Report report = After(
        [&](double at) {
          auto polls = Healthy(at);
          if (at >= 2) failure(Look{"client", At(at + 0.1), At(at + 0.2)}, polls);
          return polls;
        },
        20);
    EXPECT_NE(report.now.grade, Grade::kGood);
    return TableRow(report, k1);
  };
  EXPECT_EQ(state_with([](Look poll, auto& polls) {
              polls.push_back({poll, ApplicationLook{"mymaster", k1, ErrorOf("WRONGPASS")}});
            }),
            "Master, fails new clients: it rejects the application's user or password");
  EXPECT_THAT(state_with([](Look poll, auto& polls) {
                polls.push_back({poll, WriteLook{"mymaster", k1, ErrorOf("OOM")}});
              }),
              testing::StartsWith("Master, refuses writes"));
  EXPECT_EQ(state_with([](Look, auto& polls) { std::get<NodeLook>(polls[0].seen).info->unclear = "loading"; }),
            "Master, not known to accept writes");
}

TEST(RedisReport, NoRowOutlivesItsPolls) {
  Course course;
  course.Step(NodeFailed(4.6, 4.7, k3));
  EXPECT_THAT(TableRow(course.Status(), k3), testing::StartsWith("No data: "));
  course.Fails(5, 6);
  course.end = 60;
  const Report report = course.Status();
  EXPECT_EQ(TableRow(report, k1), "Master, not polled |  | ");
  for (auto& replica : {k2, k3}) EXPECT_EQ(TableRow(report, replica), "Replica, not polled |  | unknown");
  EXPECT_EQ(TableRow(report, "Sentinels"), "None reports on this master");
  EXPECT_EQ(RowOf(report.now, "Last poll"), "");
}

TEST(RedisReport, ForgetsThePollsOfNodesThatAReloadStopsPolling) {
  Course course;
  course.Fails(5, 6, k2);
  DeploymentOptions options = OneDeployment();
  options.redis_nodes = false;
  course.deployment.Configure(options);
  course.Fails(6, 6.1, k2);
  for (double at = 7; at < 12; ++at) course.Views(at, k1);
  const Report report = course.Status();
  EXPECT_EQ(report.now.lead, k1 + " is the master, and the Sentinels consider it up.");
  EXPECT_EQ(TableRow(report, k2), "Replica, not polled |  | yes");
  for (auto& forecast : report.forecasts)
    if (forecast.gone == k2) {
      EXPECT_TRUE(forecast.healthy.IsUnknown());
    }
}

TEST(RedisReport, ALagThatPredatesThePollsIsOnlyALowerBound) {
  const Report report = After([](double at) {
    auto polls = Healthy(at);
    for (int replica : {1, 2}) std::get<NodeLook>(polls[replica].seen).info->offset_bytes = 500;
    return polls;
  });
  EXPECT_EQ(TableRow(report, k2), "Replica, connected | at least 7 s | yes");
  EXPECT_THAT(RowOf(report.next, "If the master fails"), HasSubstr("The data loss is unknown"));
}

TEST(RedisReport, TheCardGivesTheForecastOnceDuringAndAfterAnOutage) {
  Course course;
  course.Disconnected(5);
  course.Fails(5, 9);
  course.Step(NodeEvidence(9, 9.01, k2, ReplicaInfo()));
  const Report down = course.Status();
  EXPECT_THAT(down.forecasts, testing::Each(testing::Field(&Forecast::after, ::After::kDown)));
  EXPECT_EQ(down.next.survival, Survival::kNo);
  EXPECT_THAT(down.next.rows, testing::ElementsAre(testing::Pair("Why", "mymaster is already down."),
                                                   testing::Pair("Failover", "The Sentinels can promote a replica.")));
  EXPECT_EQ(TableRow(down, k2), "Replica, connected | unknown | yes");

  for (double at = 10; at < 13; ++at) {
    for (auto& sentinel : {kS1, kS2}) course.Step(SentinelEvidence(at, at + 0.01, sentinel, {ViewOf(sentinel, k2, 1)}));
    course.Step(SentinelEvidence(at, at + 0.01, kS3, {ViewOf(kS3, k1)}));
    course.Step(NodeEvidence(at + 0.1, at + 0.11, k2, MasterInfo(1000, "b")));
  }
  EXPECT_EQ(course.Status().next.survival, Survival::kUnknown);
  EXPECT_THAT(course.Status().next.rows, testing::ElementsAre(testing::Pair("Why", HasSubstr("do not agree"))));
}

TEST(RedisReport, ASentinelInTiltIsNoSpare) {
  Course course;
  EXPECT_EQ(RowOf(course.Status().next, "If a Sentinel fails"), "");  // k3 has not been polled.
  course.Step(Healthy(4.6));
  EXPECT_EQ(RowOf(course.Status().next, "If a Sentinel fails"), "The others could still fail over.");
  RedisEvidence poll = SentinelEvidence(4.7, 4.8, kS3, {ViewOf(kS3, k1)});
  std::get<SentinelLook>(poll.seen).info->tilt = true;
  course.Step(poll);
  EXPECT_EQ(RowOf(course.Status().next, "If a Sentinel fails"), "A failover might be impossible after that.");
}

TEST(RedisReport, ShowsNoForecastDuringASplitBrain) {
  const Report two = After([](double at) {
    auto looks = Healthy(at);
    looks[1] = NodeEvidence(at + 0.02, at + 0.03, k2, at < 2 ? ReplicaInfo() : MasterInfo(1000, "b"));
    return looks;
  });
  EXPECT_EQ(two.now.title, "Redis mymaster has two masters");
  EXPECT_EQ(two.next.title, "");
}

TEST(RedisReport, NamesTheReasonForWhichWritesAreRefused) {
  const Report full = After([](double at) {
    auto looks = Healthy(at);
    Info info = MasterInfo();
    info.aof_write_ok = at < 2;
    looks[0] = NodeEvidence(at, at + 0.01, k1, info);
    return looks;
  });
  EXPECT_EQ(full.now.grade, Grade::kDown);
  EXPECT_EQ(full.now.title, "Redis mymaster is down");
  EXPECT_THAT(RowOf(full.now, "Why"), HasSubstr("the disk is full"));
  EXPECT_EQ(full.now.runbook, "RedisAofWriteFailing");
  EXPECT_THAT(full.events[0].text, HasSubstr("mymaster: no writable master: " + k1 + ": it cannot write"));
  EXPECT_EQ(full.events[0].runbook, "RedisAofWriteFailing");
}

// Sentinel fails over a master that cannot write to its disk, so the cause is then found on a replica.
TEST(RedisReport, NamesTheFullDiskAlsoAfterTheFailover) {
  const Report after = After([](double at) {
    auto looks = Healthy(at);
    Info info = ReplicaInfo();
    info.aof_write_ok = info.link_up = false;
    looks[1] = NodeEvidence(at + 0.02, at + 0.03, k2, info);
    return looks;
  });
  EXPECT_EQ(after.now.grade, Grade::kWarn);
  EXPECT_THAT(RowOf(after.now, "Why"),
              HasSubstr(k2 + ": it cannot write its append-only file, most often because the disk is full"));
  EXPECT_THAT(RowOf(after.now, "Do now on " + k2), HasSubstr("Free space on its disk, but delete no"));
  EXPECT_EQ(after.now.runbook, "RedisAofWriteFailing");
}

// This is the most common mistake in a new installation.
TEST(RedisReport, SaysThatThePasswordIsWrong) {
  const Report denied = After([](double at) {
    const auto status = absl::UnauthenticatedError(k1 + ": does not accept the password (WRONGPASS)");
    return std::vector<RedisEvidence>{NodeFailed(at, at + 0.01, k1, status), NodeFailed(at, at + 0.01, k2, status)};
  });
  EXPECT_EQ(denied.now.grade, Grade::kUnknown);
  EXPECT_EQ(RowOf(denied.now, "Why"), k1 + ": it rejects the exporter's login or command.");
  EXPECT_EQ(RowOf(denied.now, "Last poll"), k1 + ": does not accept the password (WRONGPASS).");
  EXPECT_EQ(RowOf(denied.now, "Do now"), "Correct the exporter's user or password for Redis.");
  EXPECT_TRUE(denied.tables[0].rows[0][1].bad);
}

TEST(RedisReport, WarnsOfAnUnresponsiveReplica) {
  const Report report = After([](double at) {
    auto looks = Healthy(at);
    looks[1] = NodeFailed(at, at + 0.01, k2);
    return looks;
  });
  EXPECT_EQ(report.now.grade, Grade::kWarn);
  EXPECT_THAT(RowOf(report.now, "Why"), HasSubstr(k2 + ": it does not respond"));
}

TEST(RedisReport, SaysWhyNothingIsKnownWithoutASentinel) {
  Deployment d(OneDeployment());
  Step(d, {SentinelFailed(0, 1, kS1)});
  const Report report = DescribeDeployment(d, NowAt(1)).at(0);
  EXPECT_EQ(report.now.grade, Grade::kUnknown);
  EXPECT_EQ(RowOf(report.now, "Why"), "timeout.");
}

// A Sentinel promotes with SLAVEOF and CONFIG REWRITE in one transaction. Only a successful failover shows that it
// knows their new names.
TEST(RedisReport, RenamedCommandsMakeFailoverUnknown) {
  Deployment d(OneDeployment());
  auto look = [&](double at, const std::string& master) {
    Step(d, AllSentinels(at, master, master == k2));
    for (auto& node : {k1, k2, k3}) {
      RedisEvidence e = NodeEvidence(at + 0.1, at + 0.11, node, node == master ? MasterInfo() : ReplicaInfo());
      std::get<NodeLook>(e.seen).renames = true;
      Step(d, {e});
    }
  };
  for (double at = 0; at < 8; ++at) look(at, k1);
  const Report before = DescribeDeployment(d, NowAt(8)).at(0);
  EXPECT_EQ(before.next.title, "It is unknown whether it would survive the next failure");
  EXPECT_THAT(RowOf(before.next, "If the master fails"), HasSubstr(k2 + " and " + k3));
  EXPECT_TRUE(std::isnan(ValueOf(d, 8, "redis_sentinel_failover_possible" + kName)));
  for (double at = 8; at < 20; ++at) look(at, k2);
  EXPECT_EQ(ValueOf(d, 20, "redis_sentinel_failover_possible" + kName), 1);
}

// Like a replica that lost its data, it has not followed any master since it started.
TEST(RedisReport, FrozenFormerMasterIsNotUnsynced) {
  for (bool restarted : {false, true}) {
    Deployment d(OneDeployment());
    for (double at = 0; at < 16; ++at) {
      const bool thawed = at >= 8;
      for (auto& s : {kS1, kS2, kS3}) {
        MasterView view = ViewOf(s, thawed ? k2 : k1, thawed);
        if (thawed) {
          std::erase_if(view.replicas, [](auto& replica) { return replica.name != k1; });
          view.replicas[0].link_down = Milliseconds(-1000);
        }
        Step(d, {SentinelEvidence(at, at + 0.01, s, {view})});
      }
      const Info one = thawed && restarted ? MasterInfo(0, "new", "another") : MasterInfo();
      Step(d, {NodeEvidence(at + 0.1, at + 0.11, k1, one),
               NodeEvidence(at + 0.12, at + 0.13, k2, thawed ? MasterInfo() : ReplicaInfo())});
    }
    EXPECT_EQ(ValueOf(d, 16, "redis_sentinel_failover_blocked{master_name=\"mymaster\",reason=\"unsynced_replica\"}"),
              restarted ? 1 : 0);
  }
}

// With two machines, each with a node and a Sentinel, no majority survives the loss of one.
TEST(RedisReport, TwoMachinesDoNotSurviveTheLossOfOne) {
  Deployment d(OneDeployment());
  for (double at = 0; at < 8; ++at) {
    for (auto& s : {kS1, kS2}) {
      MasterView view = ViewOf(s, k1);
      view.sentinels.resize(1);
      view.master.other_sentinels = 1;
      Step(d, {SentinelEvidence(at, at + 0.01, s, {view})});
    }
    Step(d, Healthy(at + 0.1));
  }
  const Report report = DescribeDeployment(d, NowAt(8)).at(0);
  EXPECT_EQ(report.next.grade, Grade::kWarn);
  EXPECT_EQ(report.next.title, "It would not survive the loss of one machine");
}

TEST(RedisReport, NamesTheMastersThatAreMonitoredInsteadOfAMisspeltOne) {
  DeploymentOptions o = OneDeployment();
  o.masters = {"sohp"};
  Deployment d(o);
  RedisEvidence e = SentinelEvidence(0, 0.01, kS1, {});
  std::get<SentinelLook>(e.seen).monitored = {"shop"};
  Step(d, {e});
  const Report report = DescribeDeployment(d, NowAt(1)).at(0);
  EXPECT_EQ(report.now.grade, Grade::kUnknown);
  EXPECT_EQ(RowOf(report.now, "Why"), "No Sentinel monitors 'sohp'; they monitor shop.");
  EXPECT_NE(report.next.grade, Grade::kGood);

  e = SentinelEvidence(1, 1.01, kS1, {});
  for (int i = 10; i < 40; ++i) std::get<SentinelLook>(e.seen).monitored.push_back("m" + std::to_string(i));
  Step(d, {e});
  EXPECT_EQ(RowOf(DescribeDeployment(d, NowAt(2)).at(0).now, "Why"),
            "No Sentinel monitors 'sohp'; they monitor m10, m11, m12, m13 and 26 others.");
}

// This happens with resolve-hostnames but without announce-hostnames, after the master's container was restarted.
TEST(RedisReport, WarnsOfASentinelThatWillNotStartAgain) {
  Deployment d(OneDeployment());
  for (double at = 0; at < 8; ++at) {
    auto views = AllSentinels(at, k1);
    for (auto& e : views) {
      auto& view = std::get<SentinelLook>(e.seen).views[0];
      view.replicas.push_back(view.replicas[0]);
      view.replicas.back().address = {"", 0};
      view.master.replicas = 3;
    }
    Step(d, views);
    Step(d, Healthy(at + 0.1));
  }
  EXPECT_THAT(RowOf(DescribeDeployment(d, NowAt(8)).at(0).now, "Why"), HasSubstr(k2 + ": a Sentinel lists it twice"));
  EXPECT_EQ(ValueOf(d, 8, "redis_sentinel_known_replicas" + kName), 2);
}

TEST(RedisReport, WarnsAfterAllNodesLostTheirData) {
  const auto lose_all_keys = [](double at) {
    auto polls = Healthy(at);
    for (auto& poll : polls) {
      Info& info = *std::get<NodeLook>(poll.seen).info;
      info.databases = {{0, at < 3 ? 250 : 0}};
      if (at > 3) info.replication_id = "empty";
    }
    return polls;
  };
  const Report report = After(lose_all_keys, 8 + kReloadSeconds);
  EXPECT_EQ(report.now.grade, Grade::kWarn);
  EXPECT_EQ(report.now.runbook, "RedisDatasetReset");
}

TEST(RedisReport, ReplicaThatNeedsAFullCopyCannotTakeOver) {
  using Change = std::function<void(Info & master, Info & replica)>;
  const std::vector<Change> phases = {
      [](Info& master, Info&) {
        master.replicas =
            ParseInfo("connected_slaves:1\nslave0:ip=10.88.0.12,port=6379,state=wait_bgsave,offset=0,lag=0")->replicas;
      },
      [](Info&, Info& replica) { replica.sync_in_progress = true; },
      [](Info&, Info& replica) { replica.loading = true; },
      [](Info&, Info& replica) { replica.async_loading = true; },
  };
  for (auto& phase : phases)
    for (bool has_second_replica : {false, true}) {
      Deployment d(OneDeployment());
      Info master = MasterInfo();
      Info replica = ReplicaInfo();
      replica.link_up = false;
      phase(master, replica);
      for (auto& sentinel : {kS1, kS2, kS3}) {
        MasterView view = ViewOf(sentinel, k1);
        view.replicas[0].link_down = Milliseconds(4000);
        view.replicas[1].offset_bytes = 1000;
        if (!has_second_replica) view.replicas.pop_back();
        Step(d, {SentinelEvidence(0, 0.01, sentinel, {view})});
      }
      Step(d, {NodeEvidence(1, 1.01, k1, master), NodeEvidence(1, 1.02, k2, replica)});
      EXPECT_EQ(Blocked(d, 2), has_second_replica ? "" : "unsynced_replica");
    }
}

TEST(RedisReport, NamesAServerThatKeepsRestartingUntilItIsStable) {
  Deployment d(WithoutSentinel({k1}));
  int at = 0;
  const auto restart_and_run = [&](int seconds) {
    Info info = MasterInfo(1000, "a", "run since " + std::to_string(at));
    for (int uptime = 0; uptime < seconds; ++uptime, ++at) {
      info.uptime = std::chrono::seconds(uptime);
      Step(d, {NodeEvidence(at, at + 0.01, k1, info)});
    }
    return DescribeDeployment(d, NowAt(at - 0.9)).at(0).now;
  };
  for (int i = 0; i < 4; ++i) EXPECT_EQ(restart_and_run(60).grade, Grade::kGood);
  const ReportCard card = restart_and_run(60);
  EXPECT_EQ(card.grade, Grade::kWarn);
  EXPECT_THAT(RowOf(card, "Why"), HasSubstr(k1 + ": it keeps restarting"));
  EXPECT_EQ(restart_and_run(310).grade, Grade::kGood);
}

TEST(RedisReport, WarnsThatAnEmptyReplicaMayStillBePromoted) {
  Replay replay;
  for (int at = 0; at < 8; ++at) {
    replay.Step(AllSentinels(at, k1));
    replay.Step(Healthy(at + 0.1));
  }
  for (int at = 8; at < 20; ++at) {
    for (auto& sentinel : {kS1, kS2, kS3}) {
      MasterView view = ViewOf(sentinel, k1);
      view.master.flags.s_down = true;
      view.master.last_ok_ping = Milliseconds(10'000);
      view.replicas.pop_back();
      view.replicas.at(0).link_down = Milliseconds(-1000);
      replay.Step(SentinelEvidence(at, at + 0.01, sentinel, {view}));
    }
    for (auto& node : kNodes) replay.Step(NodeFailed(at, at + 0.5, node, absl::DeadlineExceededError("timeout")));
  }
  const ReportCard card = replay.Status().now;
  EXPECT_THAT(card.rows, testing::Not(testing::Contains(testing::Key("No failover"))));
  EXPECT_THAT(RowOf(card, "Data at risk"), HasSubstr("may promote " + k2));
  EXPECT_THAT(RowOf(card, "Do now"), HasSubstr("replica-priority 0"));
}

TEST(RedisReport, DeniesNoFailoverBetweenThePromotionAndItsAnnouncement) {
  for (const bool is_promoted : {false, true}) {
    Replay replay;
    for (int at = 0; at < 8; ++at) {
      replay.Step(AllSentinels(at, k1));
      replay.Step(Healthy(at + 0.1));
    }
    for (int at = 8; at < 14; ++at) {
      for (auto& sentinel : {kS1, kS2, kS3}) {
        MasterView view = ViewOf(sentinel, k1);
        view.master.flags.s_down = true;
        view.master.last_ok_ping = Milliseconds(10'000);
        for (auto& replica : view.replicas) replica.flags.s_down = true;
        replay.Step(SentinelEvidence(at, at + 0.01, sentinel, {view}));
      }
      replay.Step(NodeFailed(at, at + 0.1, k1, absl::DeadlineExceededError("timeout")));
      replay.Step(NodeEvidence(at + 0.2, at + 0.3, k2, is_promoted && at == 13 ? MasterInfo() : ReplicaInfo()));
    }
    const ReportCard card = replay.Status().now;
    EXPECT_EQ(std::ranges::count(card.rows, "No failover", [](auto& row) { return row.first; }), is_promoted ? 0 : 1);
    EXPECT_EQ(RowOf(card, "Do now").starts_with("Wait for the failover."), is_promoted);
  }
}

TEST(RedisReport, SilentSiteMayOnlyBeBehindABrokenLink) {
  Replay replay;
  for (double at = 0; at < 8; ++at) {
    replay.Step(AllSentinels(at, k1));
    replay.Step(Healthy(at + 0.1));
  }
  for (double at = 8; at < 40; ++at) {
    for (auto& sentinel : {kS1, kS2, kS3}) replay.Step(SentinelFailed(at, at + 0.5, sentinel));
    for (auto& node : kNodes) replay.Step(NodeFailed(at, at + 0.5, node, absl::DeadlineExceededError("timeout")));
  }
  const ReportCard card = replay.Status().now;
  EXPECT_THAT(card.lead, HasSubstr("broken link"));
  EXPECT_THAT(RowOf(card, "Do now"), HasSubstr("Check from its console"));
}

TEST(RedisReport, ReplicaThatAwaitsItsAnnouncementIsNoSecondMaster) {
  Course course;
  course.Disconnected(5);
  course.Fails(5, 9);
  course.Step(NodeEvidence(9, 9.01, k2, MasterInfo(1000, "b")));
  const Report report = course.Status();
  EXPECT_EQ(report.now.grade, Grade::kDown);
  for (auto& [name, text] : report.now.rows) EXPECT_THAT(text, testing::Not(HasSubstr(k2)));
}

}  // namespace status_page_test
