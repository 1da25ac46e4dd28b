// The servers respond to the exporter's old sessions, and clients fail all the same.
#include <cmath>
#include <functional>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/system/errors.h"
#include "common/system/network_fault.h"
#include "exporters/redis-sentinel/answer_error.h"
#include "exporters/redis-sentinel/eyes/client_eyes.h"
#include "exporters/redis-sentinel/forecast/forecast.h"
#include "exporters/redis-sentinel/verdict/diagnosis/diagnosis.h"
#include "tests/exporters/redis-sentinel/course.h"
#include "tests/exporters/redis-sentinel/fake_redis.h"
#include "tests/exporters/redis-sentinel/single_server.h"

namespace clients_test {

const absl::Status kFull = ErrorOf("ERR max number of clients reached");
const absl::Status kTimeout = absl::DeadlineExceededError("timed out");
const absl::Status kExpired = WithFault(absl::PermissionDeniedError("tls"), NetworkFault::kCertificateExpired);

// Three nodes and their Sentinels, each of which is polled once a second. A test changes what they report.
class Clients : public testing::Test, protected Replay {
 protected:
  // Lets time pass. `each_second` runs after the regular polls.
  void Run(
      int seconds, const std::function<void()>& each_second = [] {}) {
    for (int i = 0; i < seconds; ++i) {
      ++second;
      for (auto& sentinel : sentinels) {
        MasterView view = ViewOf(sentinel, k1);
        change_view(view);
        Step(SentinelEvidence(second, second + 0.01, sentinel, {view}));
      }
      for (auto& [node, info] : nodes) {
        RedisEvidence poll = info.ok() ? NodeEvidence(second + 0.1, second + 0.11, node, *info)
                                       : NodeFailed(second + 0.1, second + 0.11, node, info.status());
        std::get<NodeLook>(poll.seen).renames = renames;
        std::get<NodeLook>(poll.seen).rejected = rejected_calls;
        Step(poll);
      }
      each_second();
    }
  }
  template <class Seen>
  void Post(Seen seen) {
    Step(RedisEvidence{{"client", At(second + 0.5), At(second + 0.51)}, std::move(seen)});
  }
  void Configure(const std::function<void(DeploymentOptions&)>& change) {
    DeploymentOptions options = deployment.options();
    change(options);
    deployment.Configure(options);
  }
  void UseRoute() {
    Configure([](auto& options) { options.routes["mymaster"] = {"proxy", 6379}; });
  }
  void WithoutSentinels() {
    sentinels.clear();
    deployment.Configure(WithoutSentinel({k1}));
  }

  double Value(const std::string& name, const std::string& of = "redis") const {
    return ValueOf(deployment, second + 0.9, name + "{service=\"" + of + "\",scope=\"mymaster\"}");
  }
  // Such as "10.88.0.11:6379 no_room", joined by commas.
  std::string Causes() const {
    const SetSnapshot set = deployment.sets().at("mymaster").Snapshot(NowAt(second + 0.9));
    std::string text;
    for (auto& causes : {CausesWithObstacles(set), CausesOfRoute(set)})
      for (auto& found : causes)
        text += (text.empty() ? "" : ",") + (found.who.empty() ? "" : found.who + " ") + std::string(found.cause->name);
    return text;
  }
  Report Status() const { return DescribeDeployment(deployment, NowAt(second + 0.9)).at(0); }
  std::string StatusRows() const {
    std::string rows;
    for (const Report report = Status(); auto& [heading, text] : report.now.rows) rows += heading + ": " + text + "\n";
    return rows;
  }
  // Several faults give this observation. The status states it, and does not state `guess`.
  void ExpectSeen(const std::string& observation, const std::string& guess) const {
    EXPECT_THAT(StatusRows(), testing::ContainsRegex(observation));
    EXPECT_THAT(StatusRows(), testing::Not(testing::ContainsRegex(guess)));
  }
  Info& master() { return *nodes.at(k1); }

  int second = 0;
  bool renames = false;
  RejectedCalls rejected_calls;
  std::vector<std::string> sentinels = {kS1, kS2, kS3};
  std::map<std::string, absl::StatusOr<Info>> nodes = {{k1, MasterInfo()}, {k2, ReplicaInfo()}, {k3, ReplicaInfo()}};
  std::function<void(MasterView&)> change_view = [](MasterView&) {};
};

TEST_F(Clients, AFullClientTableIsOneOutage) {
  Run(5, [&] { Post(NewClientLook{k1, {}}); });
  Run(40, [&] { Post(NewClientLook{k1, kFull}); });
  EXPECT_EQ(Value("ha_service_up"), 0);
  EXPECT_EQ(Causes(), k1 + " no_room");
  EXPECT_EQ(Status().now.grade, Grade::kDown);
  Run(5, [&] { Post(NewClientLook{k1, {}}); });
  EXPECT_EQ(Value("ha_service_up"), 1);
  EXPECT_EQ(Value("ha_outages_total"), 1);
  EXPECT_NEAR(Value("ha_last_outage_seconds"), 40, 1.5);
}

TEST_F(Clients, ATableThatIsMostlyFullIsOneOutageWithItsCause) {
  Run(5);
  Run(120, [&] { Post(NewClientLook{k1, second % 10 < 4 ? absl::OkStatus() : kFull}); });
  Run(8, [&] { Post(NewClientLook{k1, second < 130 ? kFull : absl::OkStatus()}); });
  EXPECT_GT(Value("ha_open_outage_seconds"), 90);
  EXPECT_EQ(Causes(), k1 + " no_room");
}

TEST_F(Clients, AStormThatMostClientsSurviveIsNoLongOutage) {
  Run(5);
  Run(120, [&] {
    Post(NewClientLook{k1, second % 10 < 2 ? kFull : absl::OkStatus()});
    EXPECT_FALSE(Value("ha_open_outage_seconds") > 10) << second;
  });
}

TEST_F(Clients, AFullReplicaOrSentinelOnlyDegradesTheService) {
  Run(20, [&] {
    for (auto& server : {k2, kS1, kS2}) Post(NewClientLook{server, kFull});
  });
  EXPECT_EQ(Value("ha_service_up"), 1);
  EXPECT_EQ(Causes(), kS1 + " no_room," + kS2 + " no_room," + k2 + " no_room");
}

TEST_F(Clients, FullSentinelsAreAnOutageUnlessClientsUseARoute) {
  auto all_full = [&] {
    for (auto& server : sentinels) Post(NewClientLook{server, kFull});
  };
  Run(20, all_full);
  EXPECT_EQ(Value("ha_service_up"), 0);
  EXPECT_EQ(Causes(), kS1 + " no_room," + kS2 + " no_room," + kS3 + " no_room");
  UseRoute();
  Run(5, all_full);
  EXPECT_EQ(Value("ha_service_up"), 1);
}

TEST_F(Clients, AnExpiredCertificateIsAnOutageWithOrWithoutAnOldSession) {
  Run(10, [&] { Post(NewClientLook{k1, kExpired}); });
  EXPECT_EQ(Causes(), k1 + " certificate_expired");
  nodes[k1] = kExpired;
  Run(30);
  EXPECT_EQ(Value("ha_service_up"), 0);
  EXPECT_EQ(Causes(), k1 + " certificate_expired");
}

TEST_F(Clients, TheExportersOwnPasswordIsNoOutage) {
  Run(20, [&] { Post(NewClientLook{k1, ErrorOf("WRONGPASS")}); });
  EXPECT_EQ(Value("ha_service_up"), 1);
  EXPECT_EQ(Causes(), k1 + " new_client_unchecked");
}

TEST_F(Clients, UnansweredConnectionsCountOnlyIfNoOtherClientConnects) {
  Run(20, [&] {
    master().connections_total = second;
    Post(NewClientLook{k1, kTimeout});
  });
  EXPECT_EQ(Value("ha_outages_total") + Value("ha_short_failures_total"), 0);
  Run(10, [&] { Post(NewClientLook{k1, kTimeout}); });
  EXPECT_EQ(Value("ha_service_up"), 0);
  EXPECT_EQ(Causes(), k1 + " not_accepting");
}

TEST_F(Clients, AMeasurementThatFailsAtASentinelIsACause) {
  Run(5);
  RedisEvidence poll = SentinelEvidence(second + 0.5, second + 0.51, kS2, {ViewOf(kS2, k1)});
  std::get<SentinelLook>(poll.seen).failed = {{"its quorum check", "NOPERM"}};
  Step(poll);
  EXPECT_EQ(Causes(), kS2 + " unwatched");
}

TEST_F(Clients, TheApplicationsLoginAndCommandCount) {
  Run(10, [&] { Post(ApplicationLook{"mymaster", k1, ErrorOf("WRONGPASS")}); });
  EXPECT_EQ(Causes(), k1 + " application_rejected");
  Run(10, [&] { Post(ApplicationLook{"mymaster", k1, ErrorOf("NOPERM no key")}); });
  EXPECT_EQ(Causes(), k1 + " application_fails");
  EXPECT_EQ(Value("ha_service_up"), 0);
  Run(5, [&] { Post(ApplicationLook{"mymaster", k1, {}}); });
  EXPECT_EQ(Value("ha_service_up"), 1);
}

TEST_F(Clients, TheRouteIsAServiceOfItsOwnAndNoServer) {
  UseRoute();
  const std::pair<absl::StatusOr<Info>, std::string> cases[] = {
      {SystemError("proxy", ECONNREFUSED), "route_refused"},
      {kTimeout, "route_silent"},
      {ReplicaInfo(), "route_to_replica"},
      {MasterInfo(0, "b", "another process"), "route_to_other_master"},
      {kFull, "no_room"}};
  for (auto& [behind, cause] : cases) {
    const RouteLook broken{"mymaster", behind};
    Run(70, [&] { Post(RouteLook{"mymaster", MasterInfo(1000, "a", RunOf(k1))}); });
    EXPECT_EQ(Value("ha_service_up", "redis_rw"), 1);
    Run(10, [&] { Post(broken); });
    EXPECT_EQ(Value("ha_service_up", "redis_rw"), 0);
    EXPECT_EQ(Value("ha_service_up"), 1);
    EXPECT_EQ(Causes(), "proxy:6379 " + cause);
    EXPECT_EQ(Status().now.title, "The address of Redis mymaster is down");
    EXPECT_EQ(Status().events.at(0).runbook, "RedisWriteRouteDown");
  }
  EXPECT_EQ(deployment.nodes().size(), 3u);
}

TEST_F(Clients, AFirewallBeforeTheRouteIsNotTakenForAMissingServer) {
  UseRoute();
  Run(10, [&] { Post(RouteLook{"mymaster", MasterInfo(1000, "a", RunOf(k1))}); });
  Run(10, [&] { Post(RouteLook{"mymaster", SystemError("proxy", ECONNREFUSED)}); });
  ExpectSeen("refuses connections.*proxy.*firewall", "no proxy|no endpoint");
  Run(10, [&] { Post(RouteLook{"mymaster", kTimeout}); });
  ExpectSeen("no response", "[Nn]o server");
}

TEST_F(Clients, ARefusedConnectionDoesNotProveAStoppedMaster) {
  Run(5);
  nodes.at(k1) = SystemError("master", ECONNREFUSED);
  change_view = [](MasterView& view) { view.master.flags.s_down = view.master.flags.o_down = true; };
  Run(30);
  ExpectSeen("connection is refused", "not running");
}

TEST_F(Clients, AFailedSnapshotDoesNotProveAFullDisk) {
  Run(5);
  master().rdb_ok = false;
  change_view = [](MasterView& view) {
    view.master.last_ok_ping = Milliseconds(4000);
    view.master.last_ping_answer = Milliseconds(200);
  };
  Run(15);
  ExpectSeen("space, permissions or memory", "Free space");
}

TEST_F(Clients, ASurplusSentinelThatIsSilentMayOnlyBeCutOff) {
  Configure([](auto& options) { options.expected_sentinels = 2; });
  Run(5);
  sentinels.pop_back();
  Run(60);
  ExpectSeen("does not report.*majority.*cut off", "Sentinel is gone");
}

TEST_F(Clients, ARouteThatSpreadsOverAllNodesIsOneOutage) {
  UseRoute();
  Run(120, [&] { Post(RouteLook{"mymaster", second % 2 == 0 ? MasterInfo(1000, "a", RunOf(k1)) : ReplicaInfo()}); });
  EXPECT_GT(Value("ha_open_outage_seconds", "redis_rw"), 100);
  EXPECT_EQ(Causes(), "proxy:6379 route_to_replica");
}

TEST_F(Clients, AProxyWithoutInfoIsUnknownUnlessTheApplicationWorks) {
  UseRoute();
  const absl::Status unsupported = ErrorOf("ERR unknown command 'INFO'");
  Run(10, [&] { Post(RouteLook{"mymaster", unsupported}); });
  EXPECT_EQ(Status().now.grade, Grade::kUnknown);
  Run(10, [&] { Post(RouteLook{"mymaster", ParseInfo("redis_version:7.0.0")}); });
  EXPECT_EQ(Status().now.grade, Grade::kUnknown);
  Run(10, [&] { Post(RouteLook{"mymaster", unsupported, absl::OkStatus()}); });
  EXPECT_EQ(Value("ha_service_up", "redis_rw"), 1);
}

TEST_F(Clients, ARouteThatIsDownIsRedAlsoIfTheMasterRejectsTheExporter) {
  UseRoute();
  Run(5);
  nodes[k1] = ErrorOf("WRONGPASS");
  Run(15, [&] { Post(RouteLook{"mymaster", SystemError("proxy", ECONNREFUSED)}); });
  EXPECT_EQ(Status().now.title, "The address of Redis mymaster is down");
}

TEST_F(Clients, AMasterThatIsAloneNeedsNoMajorityOfSentinels) {
  nodes = {{k1, MasterInfo()}};
  sentinels = {kS1};
  change_view = [](MasterView& view) {
    view.replicas.clear();
    view.master.quorum = 1;
    for (auto& peer : view.sentinels) peer.flags.s_down = true;
  };
  Run(5);
  EXPECT_EQ(ExportedFaults(deployment, NowAt(end)),
            "sentinel_missing defect RedisSentinelMissing,sentinel_missing defect RedisSentinelMissing");
}

TEST_F(Clients, SentinelsThatHaveNeverRespondedAreACause) {
  Step(SentinelFailed(1, 1.5, kS1));
  EXPECT_EQ(ExportedFaults(deployment, NowAt(end)), "no_sentinel danger RedisNoSentinelAnswers");
}

TEST_F(Clients, ACertificateThatOnlyTheExporterDistrustsIsNoFailureOfTheApplication) {
  UseRoute();
  const absl::Status untrusted = absl::PermissionDeniedError("tls proxy:6379: unknown issuer");
  Run(10, [&] { Post(RouteLook{"mymaster", untrusted, untrusted}); });
  EXPECT_EQ(Status().now.grade, Grade::kUnknown);
  EXPECT_EQ(Value("ha_outages_total", "redis_rw"), 0);
}

TEST(NewClient, ConnectsOnlyWhileTheServerRespondsToPolls) {
  Peer server([](const Socket& s) {
    if (HeardCommand(s, {"INFO", "server"})) Say(s, Bulk("connected_clients:1\r\n"));
  });
  RedisConnectionOptions options;
  options.stream = {"127.0.0.1", server.port(), {}};
  auto board = std::make_shared<DeploymentBoard>(Deployment(WithoutSentinel({k1})), kDeploymentRenderer);
  NewClientEye eye(board, k1, options);
  auto look = [&] { return eye.Look(Deadline::In(std::chrono::minutes(1))); };
  auto poll = [&](const NodeLook& result) { board->Post({{"redis", Clock::now(), Clock::now()}, result}); };
  EXPECT_FALSE(look().tried);
  poll({k1, kTimeout, std::nullopt});
  EXPECT_FALSE(look().tried);
  poll({k1, absl::OkStatus(), MasterInfo()});
  const Next next = look();
  EXPECT_TRUE(next.tried);
  EXPECT_EQ(next.status, absl::OkStatus());
}

TEST(NewClient, RetriesAFullServerOnlyOnceThePollsShowAFreeSlot) {
  Peer server([](const Socket& s) {
    if (HeardCommand(s, {"INFO", "server"})) Say(s, "-ERR max number of clients reached\r\n");
  });
  RedisConnectionOptions options;
  options.stream = {"127.0.0.1", server.port(), {}};
  auto board = std::make_shared<DeploymentBoard>(Deployment(WithoutSentinel({k1})), kDeploymentRenderer);
  NewClientEye eye(board, k1, options);
  auto look_when_due = [&, due = Instant::min()](long long clients) mutable {
    Info info = MasterInfo();
    info.connected_clients = clients;
    info.max_clients = 100;
    board->Post({{"redis", Clock::now(), Clock::now()}, NodeLook{k1, absl::OkStatus(), info}});
    while (Clock::now() < due) Deadline(due).Sleep();
    const Next next = eye.Look(Deadline::In(std::chrono::minutes(1)));
    due = next.at;
    return next;
  };
  const Instant begin = Clock::now();
  EXPECT_TRUE(IsOutOfClients(look_when_due(100).status));
  EXPECT_TRUE(!look_when_due(100).tried || Clock::now() - begin >= kNewClientInterval);
  EXPECT_TRUE(look_when_due(99).tried);
}

class FullMemory : public Clients {
 protected:
  void Write(int percent_used, int accepted, int rejected) {
    master().memory_policy = "noeviction";
    master().memory_max_bytes = 100;
    master().memory_used_bytes = percent_used;
    master().unsaved_changes = master().unsaved_changes.value_or(0) + accepted;
    master().errors_total = {{"OOM", ErrorCount(master(), "OOM") + rejected}};
  }
};

TEST_F(FullMemory, AJobQueueAtItsLimitIsOneOutage) {
  Run(5, [&] { Write(90, 20, 0); });
  Run(120, [&] { Write(second % 4 == 0 ? 101 : 99, 2, second % 9 == 0 ? 0 : 19); });
  EXPECT_EQ(Value("ha_outages_total"), 1);
  EXPECT_GT(Value("ha_open_outage_seconds"), 110);
  EXPECT_EQ(Causes(), k1 + " memory");
}

TEST_F(FullMemory, OneNoisyClientIsNoOutage) {
  Run(30, [&] { Write(60, 0, 50); });
  Run(30, [&] { Write(99, 500, 5); });
  EXPECT_EQ(Value("ha_outages_total"), 0);
}

TEST(FullCache, EvictsIfItsPolicyCoversMostKeys) {
  Info info;
  info.databases = std::vector<Database>{{0, 100, 10}};
  for (std::string policy : {"noeviction", "volatile-lru", "allkeys-lfu"}) {
    info.memory_policy = policy;
    EXPECT_EQ(EvictsKeys(info), policy == "allkeys-lfu");
  }
  info.memory_policy = "volatile-lru";
  info.databases->front().expires = 90;
  EXPECT_TRUE(EvictsKeys(info));
}

using KnownCauses = Clients;

TEST_F(KnownCauses, SentinelsWithOneIdDoNotKnowEachOther) {
  change_view = [](MasterView& view) {
    view.sentinels.clear();
    view.master.other_sentinels = 0;
  };
  Run(5);
  EXPECT_EQ(Causes(), "sentinels_unacquainted");
}

TEST_F(KnownCauses, SentinelsConsiderAWorkingMasterDown) {
  Run(5);
  Milliseconds last_answer(300);
  change_view = [&](MasterView& view) {
    view.replicas.clear();
    view.master.flags.s_down = view.master.flags.o_down = true;
    view.master.s_down = view.master.last_ok_ping = Milliseconds(30'000);
    view.master.last_ping_answer = last_answer;
  };
  Run(5);
  EXPECT_EQ(Value("ha_service_up"), 1);
  EXPECT_EQ(Causes(), "sentinels_rejected");
  ExpectSeen("rejects the Sentinels", "is (missing|wrong)");  // An ACL or protected mode rejects them too.
  EXPECT_NE(Status().forecasts.at(0).remedy.find("auth-pass"), std::string::npos);
  last_answer = Milliseconds(30'000);
  Run(1);
  EXPECT_EQ(Causes(), "sentinels_cut_off");
}

TEST_F(KnownCauses, AFailoverThatIsStuckOnRenamedCommands) {
  renames = true;
  Run(5);
  EXPECT_EQ(Causes(), k2 + " promotion_renamed," + k3 + " promotion_renamed");
  const Forecast forecast = Status().forecasts.at(0);
  EXPECT_EQ(forecast.after, After::kUnknown);
  EXPECT_NE(forecast.why.find("another name on " + k2 + " and " + k3), std::string::npos) << forecast.why;

  nodes[k1] = SystemError(k1, ECONNREFUSED);
  const int failed = second;
  change_view = [&](MasterView& view) {
    view.master.flags.s_down = view.master.flags.o_down = true;
    view.master.s_down = view.master.last_ok_ping = std::chrono::seconds(second - failed);
  };
  Run(10);
  EXPECT_EQ(Causes(), k1 + " not_running");
  Run(10);
  EXPECT_EQ(Causes(), k1 + " not_running,commands_renamed");
  Step(EventEvidence(second + 0.6, second + 0.7, kS1, "-failover-abort-slave-timeout",
                     "master mymaster 10.88.0.11 6379"));
  nodes[k1] = MasterInfo();
  change_view = [](MasterView&) {};
  Run(10);
  EXPECT_EQ(Causes(), "commands_renamed");
  RestartExporter();
  Run(10);
  EXPECT_EQ(Causes(), "commands_renamed");
}

TEST_F(KnownCauses, APromotionProvesRenamedCommandsAlsoForTheNextProcess) {
  renames = true;
  Run(5);
  std::swap(nodes[k1], nodes[k2]);
  Step(EventEvidence(second + 0.6, second + 0.7, kS1, "+switch-master", kSwitch));
  change_view = [](MasterView& view) { view = ViewOf(kS1, k2, 1); };
  Run(5);
  RestartExporter();
  Run(10);
  EXPECT_EQ(Causes(), "");
}

TEST_F(KnownCauses, ASentinelThatAnnouncesALoopbackAddress) {
  const std::string loopback = "127.0.1.1:6379";
  nodes[loopback] = SystemError(loopback, ECONNREFUSED);
  int polls = 0;
  change_view = [&](MasterView& view) {
    if (++polls % 3 == 1) view.address = view.master.address = Address(loopback);
  };
  Run(10);
  EXPECT_EQ(Causes(), kS1 + " loopback_announced");
  EXPECT_EQ(Status().now.runbook, "RedisSentinelsDisagree");
  EXPECT_NE(Status().forecasts.at(0).remedy.find("SENTINEL MONITOR"), std::string::npos);
}

TEST_F(KnownCauses, AReplicaThatRejectsTheExporterHasResponded) {
  nodes[k2] = Named(k2, ErrorOf("DENIED Redis is running in protected mode"));
  nodes[k3] = ErrorOf("WRONGPASS invalid username-password pair");
  Run(5);
  EXPECT_EQ(Causes(), k2 + " protected_mode," + k3 + " refuses_exporter");
}

TEST_F(KnownCauses, AReplicaWithAnotherPasswordLocksOutTheSentinelsToo) {
  nodes[k2] = ErrorOf("WRONGPASS invalid username-password pair");
  nodes[k3] = ErrorOf("WRONGPASS invalid username-password pair");
  change_view = [](MasterView& view) {
    for (auto& replica : view.replicas) replica.flags.s_down = ToText(replica.address) == k2;
  };
  Run(5);
  EXPECT_EQ(Causes(), k2 + " other_password," + k3 + " refuses_exporter");
}

class RemovedMaster : public Clients {
 protected:
  void SetUp() override { Run(5); }
  // Lets time pass while the Sentinels monitor nothing, or the same servers as `new_name`.
  void RunRemoved(int seconds, const std::string& new_name = "") {
    const std::vector<std::string> all = std::exchange(sentinels, {});
    Run(seconds, [&] {
      for (auto& sentinel : all) {
        std::vector<MasterView> views;
        if (!new_name.empty()) views.emplace_back(ViewOf(sentinel, k1)).master.name = new_name;
        Step(SentinelEvidence(second + 0.2, second + 0.21, sentinel, views));
      }
    });
    sentinels = all;
  }
  void StopServers() {
    for (auto& [node, info] : nodes) info = SystemError(node, ECONNREFUSED);
  }
};

TEST_F(RemovedMaster, MayBeAddedAgainWithoutAnOutage) {
  for (int i = 0; i < 2; ++i) {
    RunRemoved(25);
    EXPECT_EQ(Causes(), k1 + " not_monitored");
    EXPECT_EQ(Status().now.title, "Redis mymaster is up, but clients cannot find it through the Sentinels");
    EXPECT_NE(Status().forecasts.at(0).remedy.find("SENTINEL MONITOR"), std::string::npos);
    Run(5);
  }
  EXPECT_EQ(Value("ha_outages_total"), 0);
}

TEST_F(RemovedMaster, IsDownForAsLongAsItKeepsRunning) {
  RunRemoved(100);
  nodes[k1] = kTimeout;
  RunRemoved(2);
  nodes[k1] = MasterInfo();
  RunRemoved(600);  // Longer than forget_after.
  EXPECT_EQ(Value("ha_service_up"), 0);
  EXPECT_GT(Value("ha_open_outage_seconds"), 660);
  EXPECT_EQ(Causes(), k1 + " not_monitored");
  EXPECT_EQ(Status().now.runbook, "RedisNoMaster");
  Run(10);
  EXPECT_EQ(Value("ha_service_up"), 1);
  EXPECT_EQ(Causes(), "");
}

TEST_F(RemovedMaster, IsRetiredIfItsServersStop) {
  RunRemoved(25);
  StopServers();
  RunRemoved(30);
  EXPECT_FALSE(service().open_outage());
  RunRemoved(10);
  EXPECT_TRUE(deployment.sets().empty());
  EXPECT_EQ(ExportedFaults(deployment, NowAt(end)), "");  // Any would raise RedisNeedsAttention.
}

TEST_F(RemovedMaster, IsAlsoRetiredIfItsServersStopLate) {
  RunRemoved(40);
  StopServers();
  RunRemoved(10);
  EXPECT_TRUE(std::isnan(Value("ha_service_up")));  // RedisNoMaster needs it to be 0.
  RunRemoved(55);
  EXPECT_TRUE(deployment.sets().empty());
}

TEST_F(RemovedMaster, IsStillDownAfterARestartOfTheExporter) {
  RunRemoved(100);
  RestartExporter();
  RunRemoved(100);
  EXPECT_EQ(deployment.nodes(), std::set{k1});
  EXPECT_EQ(Value("ha_service_up"), 0);
  EXPECT_GT(Value("ha_open_outage_seconds"), 160);
  EXPECT_EQ(Causes(), k1 + " not_monitored");
  Run(10);
  EXPECT_EQ(Value("ha_service_up"), 1);
  EXPECT_TRUE(service().failovers().empty());
}

TEST_F(RemovedMaster, IsDownIfItWasRemovedWhileTheExporterWasStopped) {
  RestartExporter();
  RunRemoved(100);
  EXPECT_EQ(Value("ha_service_up"), 0);
}

TEST_F(RemovedMaster, IsRetiredIfItsServersStoppedWhileTheExporterWas) {
  RestartExporter();
  StopServers();
  RunRemoved(55);
  EXPECT_EQ(Value("ha_outages_total"), 0);
  RunRemoved(10);
  EXPECT_TRUE(deployment.sets().empty());
}

TEST_F(RemovedMaster, IsRetiredOnceTheConfigurationNamesOtherMasters) {
  RunRemoved(100);
  Configure([](auto& options) { options.masters = {"other"}; });
  Configure([](auto& options) { options.masters.clear(); });
  RestartExporter();
  RunRemoved(40);
  EXPECT_FALSE(deployment.sets().contains("mymaster"));
}

TEST_F(RemovedMaster, IsRetiredIfTheExporterRestartsWithOtherSentinels) {
  Configure([](auto& options) { options.sentinels = {{"10.99.0.1", 26379, false}}; });
  sentinels = {"10.99.0.1:26379"};
  RestartExporter();
  RunRemoved(55);
  EXPECT_EQ(Value("ha_outages_total"), 0);
  RunRemoved(700);  // Longer than forget_after.
  EXPECT_TRUE(deployment.sets().empty());
}

TEST_F(RemovedMaster, MayHaveBeenRenamed) {
  RunRemoved(35, "sessions");
  EXPECT_FALSE(deployment.sets().contains("mymaster"));
}

TEST_F(RemovedMaster, IsDownAfterARenamingIfTheConfigurationNamesIt) {
  Configure([](auto& options) { options.masters = {"mymaster"}; });
  RunRemoved(40, "sessions");
  EXPECT_EQ(Value("ha_service_up"), 0);
}

TEST_F(RemovedMaster, StaysUpIfClientsUseARouteButCannotFailOver) {
  auto possible = [&] { return Replay::Value("redis_sentinel_failover_possible", kName); };
  UseRoute();
  RunRemoved(25);
  EXPECT_TRUE(std::isnan(possible()));
  RunRemoved(75);
  EXPECT_EQ(Value("ha_service_up"), 1);
  EXPECT_EQ(possible(), 0);
  EXPECT_EQ(Causes(), k1 + " not_monitored,not_monitored");
  EXPECT_NE(Status().next.grade, Grade::kGood);
  Run(5);
  EXPECT_EQ(possible(), 1);
}

TEST_F(KnownCauses, AScriptOrAVanishedName) {
  WithoutSentinels();
  Run(5);
  nodes[k1] = Named(k1, ErrorOf("BUSY Redis is busy running a script"));
  Run(5);
  EXPECT_EQ(Causes(), k1 + " busy");
  nodes[k1] = WithFault(absl::UnavailableError("lookup"), NetworkFault::kNoSuchName);
  Run(5);
  EXPECT_EQ(Causes(), k1 + " name_unresolved");
}

TEST_F(KnownCauses, AScriptIsNamedAlsoIfRedisAdmitsToItOnlyAfterTheFailover) {
  Run(5);
  nodes[k1] = kTimeout;
  change_view = [](MasterView& view) { view.master.flags.s_down = true; };
  Run(4);
  nodes[k2] = MasterInfo();
  Step(EventEvidence(second + 0.6, second + 0.7, kS1, "+switch-master", kSwitch));
  change_view = [](MasterView& view) { view = ViewOf(kS1, k2, 1); };
  Run(4);
  ASSERT_EQ(Value("ha_service_up"), 1);
  nodes[k1] = ErrorOf("BUSY Redis is busy running a script");
  Run(1);
  EXPECT_TRUE(Causes().starts_with(k1 + " busy")) << Causes();
  Deployment restarted(OneDeployment());
  ASSERT_TRUE(restarted.Restore(deployment.Save(NowAt(second + 1)), NowAt(second + 2)).ok());
  const std::string event = restarted.sets().at("mymaster").service().Stories().at(0).text;
  EXPECT_TRUE(event.ends_with("; cause: " + k1 + ": a script or a module command blocks it")) << event;
}

TEST_F(KnownCauses, AScriptThatOnlyOtherClientsWereToldOf) {
  WithoutSentinels();
  Run(5);
  const auto healthy = std::exchange(nodes[k1], kTimeout);
  Run(6);
  nodes[k1] = healthy;
  master().busy_errors_total = ParseInfo("# Errorstats\nerrorstat_BUSY:count=3")->busy_errors_total;
  Run(5);
  EXPECT_NE(service().outages().at(0).cause.find("a script"), std::string::npos);
}

TEST_F(KnownCauses, EachOutageKeepsOnlyItsOwnCause) {
  WithoutSentinels();
  Run(5);
  Run(10, [&] { Post(NewClientLook{k1, kFull}); });
  Run(100, [&] { Post(NewClientLook{k1, {}}); });
  const auto healthy = std::exchange(nodes[k1], kTimeout);
  Run(10);
  nodes[k1] = healthy;
  Run(5);
  const auto& outages = service().outages();
  ASSERT_EQ(outages.size(), 2u);
  EXPECT_NE(outages[0].cause.find("maxclients"), std::string::npos);
  EXPECT_EQ(outages[1].cause, k1 + ": it does not respond (see query_timeout)");
}

TEST_F(KnownCauses, TheMastersCountersExplainADisconnectedReplica) {
  nodes[k2]->link_up = false;
  Run(5, [&] { master().errors_total = {{"NOAUTH", second}}; });
  EXPECT_EQ(Causes(), k2 + " replica_rejected");
  nodes[k2]->sync_in_progress = true;
  Run(20, [&] { master().full_syncs_total = second / 5; });
  EXPECT_TRUE(Causes().starts_with(k2 + " repeated_full_copies")) << Causes();
}

TEST_F(KnownCauses, ClientsThatKeepWritingToAReplica) {
  auto write = [&] { nodes[k2]->errors_total = {{"READONLY", second}}; };
  Run(30, write);
  EXPECT_EQ(Causes(), "");
  Run(40, write);
  EXPECT_EQ(Causes(), k2 + " writes_to_replica");
}

TEST_F(KnownCauses, AWritableReplicaPagesOnlyIfItAcceptsALargeShareOfTheWrites) {
  struct Case {
    std::string what;
    int on_master, on_replica, expired;  // In a second.
    int delay_seconds;                   // The replica catches up in the course of the test.
    std::string cause;
  };
  for (const Case& c : std::vector<Case>{{"all writes", 0, 1, 0, 0, "writes_stay_on_replica"},
                                         {"half of the writes", 50, 50, 0, 0, "writes_stay_on_replica"},
                                         {"a few writes", 50, 1, 0, 0, "writable_replica"},
                                         {"keys expire", 50, 0, 50, 0, "writable_replica"},
                                         {"it catches up", 50, 0, 0, 100, "writable_replica"}}) {
    RestartExporter();
    nodes[k2]->replica_read_only = false;
    const int begin = second;
    Run(90, [&] {
      const int replicated = std::min(second, 2 * second - begin - c.delay_seconds) + 100;
      master().unsaved_changes = master().offset_bytes = c.on_master * (second + 100);
      master().expired_keys_total = c.expired * second;
      nodes[k2]->offset_bytes = nodes[k3]->offset_bytes = c.on_master * replicated;
      nodes[k2]->unsaved_changes = (c.on_master + c.expired) * replicated + c.on_replica * second;
    });
    EXPECT_EQ(Causes(), k2 + " " + c.cause) << c.what;
    master().unsaved_changes.reset();
  }
}

TEST_F(KnownCauses, TheClaimsOfConsumerGroupsAreNoWritesToAReplica) {
  nodes[k2]->replica_read_only = false;
  // Each second, two groups read and acknowledge 20 new messages.
  Run(90, [&] {
    master().unsaved_changes = 62 * second;
    nodes[k2]->unsaved_changes = 100 * second;
    for (auto& [name, info] : nodes) info->offset_bytes = 10'000 * second;
  });
  EXPECT_EQ(Causes(), k2 + " writable_replica");
}

TEST_F(KnownCauses, RejectionsCountByTheirShareOfTheWorkFromTheStart) {
  struct Case {
    std::string node, error;
    int rejected, writes, reads;  // In a minute.
    std::string cause;
  };
  for (const Case& c : std::vector<Case>{{k1, "WRONGPASS", 30, 300, 0, "some_clients_rejected"},
                                         {k1, "WRONGPASS", 30, 0, 300, "some_clients_rejected"},
                                         {k1, "WRONGPASS", 30, 0, 0, "many_clients_rejected"},
                                         {k1, "NOPERM", 300, 300, 0, "many_clients_rejected"},
                                         {k1, "OOM", 60, 6000, 0, "some_writes_rejected"},
                                         {k1, "OOM", 60, 60, 6000, "many_writes_rejected"},
                                         {k2, "READONLY", 1, 0, 0, "some_writes_to_replica"},
                                         {k2, "READONLY", 600, 60000, 0, "some_writes_to_replica"},
                                         {k2, "READONLY", 600, 600, 60000, "writes_to_replica"}}) {
    RestartExporter();
    auto work = [&] {
      nodes[c.node]->errors_total = {{c.error, c.rejected * second / 60}};
      master().unsaved_changes = c.writes * second / 60;
      master().hits_total = c.reads * second / 60;
    };
    work();
    Run(130, work);
    EXPECT_EQ(Causes(), c.node + " " + c.cause) << c.error;
    EXPECT_EQ(Status().now.grade, Grade::kWarn);
    Run(100);
    EXPECT_EQ(Causes(), "");
  }
}

TEST_F(KnownCauses, OneLargeDeletionDoesNotOutweighManyRejectedWrites) {
  Run(80, [&] {
    master().errors_total = {{"OOM", 10 * second}};
    master().unsaved_changes = 1000 * second;
    master().commands_total = 2 * second;
  });
  EXPECT_EQ(Causes(), k1 + " many_writes_rejected");
}

TEST_F(KnownCauses, SuccessfulReadsDoNotOutweighDeniedWrites) {
  for (const std::string command : {"keys", "set"}) {
    RestartExporter();
    Run(200, [&] {
      master().errors_total = {{"NOPERM", second}};
      master().hits_total = 100 * second;
      rejected_calls = ReadRejectedCalls("cmdstat_" + command + ":calls=0,rejected_calls=" + std::to_string(second));
    });
    EXPECT_EQ(Causes(), k1 + (command == "set" ? " many_clients_rejected" : " some_clients_rejected"));
  }
}

TEST_F(KnownCauses, RejectedHealthChecksAndGreetingsAreNoFault) {
  Run(100, [&] {
    master().errors_total = {{"NOAUTH", second}, {"NOPERM", second + 7}};
    const std::string counts = ":calls=0,rejected_calls=" + std::to_string(second) + ",failed_calls=0\r\n";
    rejected_calls = ReadRejectedCalls("cmdstat_ping" + counts + "cmdstat_client|setinfo" + counts +
                                       "cmdstat_get:calls=0,rejected_calls=7");
  });
  EXPECT_EQ(rejected_calls.housekeeping, 200);
  EXPECT_EQ(Causes(), "");
}

TEST_F(KnownCauses, HelloBeforeAuthIsNoFaultIfTheLoginFollows) {
  struct Case {
    std::string error;
    int logins;  // For each HELLO that fails.
    std::string cause;
  };
  const std::string rejected = k1 + " many_clients_rejected";
  for (const Case& c : std::vector<Case>{{"NOAUTH", 1, ""}, {"NOAUTH", 0, rejected}, {"WRONGPASS", 1, rejected}}) {
    RestartExporter();
    Run(100, [&] {
      master().errors_total = {{c.error, 5 * second}};
      rejected_calls =
          ReadRejectedCalls("cmdstat_hello:calls=9,rejected_calls=0,failed_calls=" + std::to_string(5 * second) +
                            "\r\ncmdstat_auth:calls=" + std::to_string(5 * second * c.logins) + ",failed_calls=0");
    });
    EXPECT_EQ(Causes(), c.cause) << c.error << ", " << c.logins;
  }
}

TEST_F(KnownCauses, AReplicaThatIsNeverPromotedMayBeWritableAndUnsaved) {
  Configure([](auto& options) { options.persistence = "aof"; });
  nodes[k2]->replica_read_only = nodes[k2]->aof_enabled = false;
  Run(5);
  EXPECT_EQ(Causes(), k2 + " writable_replica," + k2 + " persistence_off");
  EXPECT_EQ(Status().now.runbook, "RedisPersistenceOff");
  nodes[k2]->replica_priority = 0;
  Run(1);
  EXPECT_EQ(Status().now.grade, Grade::kGood);
}

TEST_F(KnownCauses, AShortBacklogIsANoteUnlessItHasAnObjective) {
  master().backlog_size_bytes = 1 << 20;
  Run(20, [&] {
    for (auto& [name, info] : nodes) info->offset_bytes = 50'000 * second;
  });
  EXPECT_EQ(Causes(), k1 + " short_backlog");
  EXPECT_EQ(Status().now.grade, Grade::kGood);
  Configure([](auto& options) { options.objectives.backlog_seconds = 60; });
  EXPECT_EQ(Status().now.runbook, "RedisBacklogTooSmall");
}

TEST_F(KnownCauses, ACanaryThatOftenTimesOutWithoutAnOutage) {
  auto write = [&] { Post(WriteLook{"mymaster", k1, second % 2 == 0 ? kTimeout : absl::OkStatus()}); };
  Run(100, write);
  EXPECT_EQ(Causes(), "");
  Run(30, write);
  EXPECT_EQ(Causes(), k1 + " canary_often_fails");
}

TEST_F(KnownCauses, BurstsThatFillTheClientTableBetweenPolls) {
  Run(70, [&] { master().rejected_connections_total = second / 20; });
  EXPECT_EQ(Causes(), k1 + " refused_connections");
}

TEST_F(KnownCauses, AMissingSentinelOrALoopIsNotOk) {
  sentinels.pop_back();
  nodes[k2]->master = Address(k2);
  Run(5, [&] { Step(SentinelFailed(second + 0.2, second + 0.7, kS3)); });
  EXPECT_EQ(Causes(), k2 + " replication_loop," + kS3 + " sentinel_missing");
}

TEST_F(KnownCauses, AMasterThatReturnsEmptyAndAsAReplica) {
  for (auto& [node, info] : nodes) info->databases = std::vector<Database>{{0, 5357, 0}};
  Run(5);
  nodes[k1] = ReplicaInfo(0, "b", "restarted");
  master().link_up = false;
  master().databases.emplace();
  Run(5);
  EXPECT_TRUE(Causes().starts_with(k1 + " emptied," + k1 + " is_replica")) << Causes();
  EXPECT_EQ(Status().tables.at(0).rows.at(0).back().text, "no: it lacks most of the keys");
}

TEST_F(Clients, RememberedSentinelsArePolledOnlyIfTheConfiguredOneIsDown) {
  Run(10);
  RestartExporter();
  EXPECT_EQ(deployment.sentinels(), std::set{kS1});
  Step(SentinelFailed(second + 0.2, second + 0.7, kS1));
  EXPECT_EQ(deployment.sentinels(), (std::set{kS1, kS2, kS3}));
  sentinels = {kS2, kS3};
  Run(10);
  EXPECT_EQ(Causes(), kS1 + " sentinel_missing");
}

TEST_F(Clients, AProvidersReplicaIsNotMissing) {
  WithoutSentinels();
  master().replicas = {{Address(k2), 1000, 0}};
  nodes[k2] = kTimeout;
  Run(10);
  EXPECT_EQ(Status().now.grade, Grade::kGood);
  EXPECT_EQ(ValueOf(deployment, second + 0.9,
                    "redis_sentinel_replication_link_up{master_name=\"mymaster\",node=\"" + k2 + "\"}"),
            1);
  master().replicas->clear();
  Run(2);
  EXPECT_EQ(Causes(), k2 + " node_silent");
}

TEST_F(Clients, AMachineHasFailedIfAllItsServersAreSilent) {
  Run(5);
  nodes[k3] = kTimeout;
  Run(2);
  EXPECT_TRUE(Status().failed_machines.empty());
  sentinels.pop_back();
  Run(2, [&] { Step(SentinelFailed(second + 0.2, second + 0.7, kS3)); });
  EXPECT_EQ(Status().failed_machines, std::vector<std::string>{"10.88.0.13"});
  nodes[k3] = kFull;
  Run(1);
  EXPECT_TRUE(Status().failed_machines.empty());
}

TEST_F(Clients, FailuresOfDifferentMastersDoNotAddUp) {
  Run(5);
  Run(20, [&] { Post(NewClientLook{k1, second % 10 < 3 ? absl::OkStatus() : kFull}); });
  EXPECT_EQ(Value("ha_service_up"), 0);
  nodes[k2] = MasterInfo();
  Step(EventEvidence(second + 0.6, second + 0.7, kS1, "+switch-master", kSwitch));
  change_view = [](MasterView& view) { view = ViewOf(kS1, k2, 1); };
  Run(4);
  EXPECT_EQ(Value("ha_service_up"), 1);
}

TEST_F(Clients, OnlyTheDefaultObjectiveFollowsTheSentinels) {
  change_view = [](MasterView& view) { view.master.down_after = Milliseconds(60'000); };
  Run(5);
  EXPECT_EQ(Value("ha_rto_objective_seconds"), 10);
  EXPECT_EQ(Status().unmet_objectives.size(), 1u);
  Configure([](auto& options) { options.rto_follows_sentinels = true; });
  EXPECT_EQ(Value("ha_rto_objective_seconds"), 68);
  EXPECT_TRUE(Status().unmet_objectives.empty());
}

}  // namespace clients_test
