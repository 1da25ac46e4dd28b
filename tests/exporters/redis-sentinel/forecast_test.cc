// Each precondition of a forecast, in states where it is met, fails or is unknown.
#include "exporters/redis-sentinel/forecast/forecast.h"
#include "exporters/redis-sentinel/page/page.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/forecast/differences.h"
#include "exporters/redis-sentinel/answer_error.h"
#include "tests/exporters/redis-sentinel/deployed.h"

namespace forecast_test {

using namespace std::chrono_literals;

Reply ListOf(const std::vector<std::string>& texts) {
  Reply list{Reply::kArray, 0, "", {}};
  for (auto& text : texts) list.items.push_back({Reply::kString, 0, text, {}});
  return list;
}

// Three hosts with a node and a Sentinel each. k1 is the master, and a failover has succeeded before.
struct Hosts {
  DeploymentOptions options = OneDeployment();
  std::map<std::string, Info> info = {{k1, MasterInfo()}, {k2, ReplicaInfo()}, {k3, ReplicaInfo()}};
  std::optional<NodeSettings> settings = NodeSettings{0, true, true, false, 0, 10};
  std::function<void(MasterView&)> adjust = [](auto&) {};
  std::set<std::string> in_tilt, set_to_crash, just_reset;
  std::map<std::string, SentinelRights> peer_rights;  // By Sentinel.
  std::map<std::string, ServerProperties> config;     // What CONFIG GET returns on each node.
  std::optional<Info> behind_route;
  std::map<std::string, std::vector<std::string>> commands, users;  // What COMMAND LIST and ACL LIST return.
  std::function<std::vector<std::string>(double at)> route_hosts = [](double) { return std::vector<std::string>(); };
  std::map<std::string, absl::Status> new_clients, applications;  // By server.
  bool was_diskless = false;  // Only the first poll finds a diskless load configured.

  Hosts() { Attach({k2, k3}); }
  void Attach(const std::vector<std::string>& replicas) {
    info[k1].replicas.emplace();
    for (auto& replica : replicas) info[k1].replicas->push_back({Address(replica), 1000, 0});
  }
  void RequireReplicas(int required) {
    for (auto& [name, node] : info) node.good_replicas = name == k1 ? std::ssize(*node.replicas) : 0;
    settings->min_replicas_to_write = required;
  }
  void UseSnapshots(int age_seconds, int unsaved_changes) {
    info[k1].aof_enabled = false;
    info[k1].rdb_last_save_unix = 1000;
    info[k1].server_time_microseconds = (1000LL + age_seconds) * 1'000'000;
    info[k1].unsaved_changes = unsaved_changes;
  }

  Deployment Polled() const {
    Deployment d(options);
    for (double at = 0; at < 4; ++at) {
      for (auto& e : options.standalone() ? std::vector<RedisEvidence>() : AllSentinels(at, k1, 1)) {
        auto& poll = std::get<SentinelLook>(e.seen);
        poll.info->tilt = in_tilt.contains(poll.sentinel);
        poll.info->simulated_failures = set_to_crash.contains(poll.sentinel);
        if (peer_rights.contains(poll.sentinel)) poll.peer_rights = peer_rights.at(poll.sentinel);
        if (just_reset.contains(poll.sentinel)) {
          poll.views[0].replicas.clear();
          poll.views[0].master.replicas = 0;
        }
        adjust(poll.views[0]);
        Step(d, {e});
      }
      double begin = at;
      for (auto& [name, response] : info) {
        begin += 0.1;
        RedisEvidence e = NodeEvidence(begin, begin + 0.01, name, response);
        std::get<NodeLook>(e.seen).settings = settings;
        if (was_diskless) std::get<NodeLook>(e.seen).settings->loads_diskless = at == 0;
        if (config.contains(name))
          std::get<NodeLook>(e.seen).settings->all = std::make_shared<ServerProperties>(config.at(name));
        if (commands.contains(name)) ReadCommands(ListOf(commands.at(name)), *std::get<NodeLook>(e.seen).settings);
        if (users.contains(name)) ReadUsers(ListOf(users.at(name)), *std::get<NodeLook>(e.seen).settings);
        if (options.redis_nodes) Step(d, {e});
      }
      const Look client{"client", At(at + 0.5), At(at + 0.6)};
      if (behind_route) Step(d, {{client, RouteLook{"mymaster", *behind_route, std::nullopt, route_hosts(at)}}});
      for (auto& [server, status] : new_clients) Step(d, {{client, NewClientLook{server, status}}});
      for (auto& [server, status] : applications) Step(d, {{client, ApplicationLook{"mymaster", server, status}}});
    }
    return d;
  }
  std::set<std::string_view> Causes() const {
    const Deployment d = Polled();
    std::set<std::string_view> names;
    for (auto& found : CausesWithObstacles(d.sets().at("mymaster").Snapshot(NowAt(4)))) names.insert(found.cause->name);
    return names;
  }
  // The forecast for the host of `node`, or for the node as a part. Every unknown precondition must name a remedy.
  Forecast Without(const std::string& node, std::string_view by = "machine") const {
    const Deployment d = Polled();
    for (auto& forecast : ForecastsOf(d.sets().at("mymaster").Snapshot(NowAt(4)))) {
      if (forecast.by != by || forecast.gone != (by == "machine" ? Address(node).host : node)) continue;
      for (auto& entry : forecast.preconditions) {
        EXPECT_EQ(entry.remedy.empty(), !entry.met.IsUnknown()) << entry.name;
        EXPECT_LT(entry.evidence.size(), 256u);
      }
      return forecast;
    }
    ADD_FAILURE() << "no forecast for " << node;
    return {};
  }
  // "yes", or the first precondition that is not met, as "min_replicas failed" or "rto unknown".
  std::string Answer(const std::string& node) const {
    const Forecast forecast = Without(node);
    for (auto& entry : forecast.preconditions)
      if (!entry.met.IsYes()) return entry.name + (entry.met.IsNo() ? " failed" : " unknown");
    return forecast.within_objectives == true ? "yes" : "no objectives";
  }
};

TEST(RedisForecast, HealthyHostsMayEachBeSwitchedOff) {
  Hosts hosts;
  for (int required : {0, 1}) {
    if (required > 0) hosts.RequireReplicas(required);
    for (auto& node : kNodes) EXPECT_EQ(hosts.Answer(node), "yes") << node << required;
  }
  EXPECT_EQ(hosts.Without(k1).after, After::kTakesOver);
  EXPECT_EQ(hosts.Without(k2).after, After::kWorks);
}

TEST(RedisForecast, ALowerLimitMattersOnlyBelowThePresentUse) {
  Hosts hosts;
  for (auto& [name, node] : hosts.info) {
    node.memory_policy = "allkeys-lru";
    node.memory_used_bytes = 500;
    node.memory_max_bytes = name == k1 ? 0 : 600;
    node.connected_clients = name == k1 ? 80 : 5;
    node.max_clients = name == k1 ? 10000 : 100;
  }
  EXPECT_EQ(hosts.Answer(k1), "yes");
  hosts.info[k3].max_clients = 85;
  EXPECT_EQ(hosts.Answer(k1), "successor_alike failed");
  hosts.info[k3].max_clients = 100;
  hosts.info[k3].memory_max_bytes = 400;
  EXPECT_THAT(hosts.Without(k1).why, testing::HasSubstr("maxmemory is 0 on " + k1 + " and 400 on " + k3));
  EXPECT_EQ(hosts.Answer(k2), "yes");
  hosts.options.persistence = "none";
  EXPECT_EQ(hosts.Answer(k1), "yes");
}

TEST(RedisForecast, EveryUnlistedDifferenceCounts) {
  const std::pair<std::string, std::string> cases[] = {{"dir", "yes"},
                                                       {"io-threads", "yes"},
                                                       {"appendonly", "yes"},
                                                       {"notify-keyspace-events", "successor_alike unknown"},
                                                       {"a-future-setting", "successor_alike unknown"},
                                                       {"requirepass", "successor_alike failed"}};
  for (auto& [setting, answer] : cases) {
    Hosts hosts;
    for (auto& node : kNodes) hosts.config[node] = {{setting, node == k3 ? "2" : "1"}, {"only on " + node, "1"}};
    EXPECT_EQ(hosts.Answer(k1), answer) << setting;
  }
}

TEST(RedisForecast, SomeDifferencesAreHarmlessOnlyInOneDirection) {
  struct Case {
    std::string setting, generous, strict;
  };
  for (const Case& c : std::vector<Case>{{"tls-port", "6380", "0"},
                                         {"bind", "10.88.0.11 -::1", "127.0.0.1 -::1"},
                                         {"protected-mode", "no", "yes"},
                                         {"timeout", "0", "300"},
                                         {"timeout", "600", "300"},
                                         {"repl-timeout", "60", "1"},
                                         {"proto-max-bulk-len", "536870912", "1048576"},
                                         {"maxmemory-clients", "0", "5%"}}) {
    Hosts hosts;
    for (auto& node : kNodes) hosts.config[node] = {{c.setting, node == k3 ? c.strict : c.generous}};
    EXPECT_EQ(hosts.Answer(k1), "successor_alike unknown") << c.setting;
    for (auto& node : kNodes) hosts.config[node] = {{c.setting, node == k3 ? c.generous : c.strict}};
    EXPECT_EQ(hosts.Answer(k1), "yes") << c.setting;
  }
}

TEST(RedisForecast, OnlyTheOutputBuffersOfClientsCount) {
  Hosts hosts;
  for (auto& node : kNodes)
    hosts.config[node] = {{"client-output-buffer-limit", "normal 0 0 0 slave 9 9 60 pubsub 9 9 60"}};
  hosts.config[k3].begin()->second = "normal 0 0 0 slave 5 5 60 pubsub 9 9 60";
  EXPECT_EQ(hosts.Answer(k1), "yes");
  hosts.config[k3].begin()->second = "normal 0 0 0 slave 9 9 60 pubsub 5 5 60";
  EXPECT_EQ(hosts.Answer(k1), "successor_alike unknown");
}

TEST(RedisForecast, APasswordIsNeverShownAsADifference) {
  auto settings_with = [](const std::string& password) {
    Reply reply{Reply::kArray, 0, "", {}};
    for (auto* name : {"requirepass", "masterauth", "tls-key-file-pass", "search.api-token"})
      for (const std::string& word : {std::string(name), password})
        reply.items.push_back({Reply::kString, 0, word, {}});
    NodeSettings settings;
    ReadSettings(reply, settings);
    return *settings.all;
  };
  Hosts hosts;
  for (auto& node : kNodes) hosts.config[node] = settings_with(node == k3 ? "hunter3" : "hunter2");
  EXPECT_THAT(hosts.Without(k1).why, testing::HasSubstr("requirepass is (hidden) on " + k1 + " and (hidden)"));
  for (auto& node : kNodes) hosts.config[node].erase("requirepass");
  EXPECT_THAT(hosts.Without(k1).why, testing::HasSubstr("search.api-token is (hidden) on " + k1 + " and (hidden)"));
}

TEST(RedisForecast, ASuccessorNeedsTheModulesAndNoOlderVersion) {
  Hosts hosts;
  for (auto& [name, node] : hosts.info) node.version = name == k1 ? "7.2.4" : name == k2 ? "7.2.1" : "7.10.0";
  hosts.info[k2].modules = ParseInfo("role:slave\nmodule:name=search,ver=20815,api=1")->modules;
  EXPECT_EQ(hosts.Answer(k1), "yes");
  hosts.info[k2].version = "7.0.15";
  EXPECT_EQ(hosts.Answer(k1), "successor_alike unknown");
  hosts.info[k2].version = "7.2.4";
  hosts.info[k1].modules = {{"search", "20815"}};
  EXPECT_EQ(hosts.Answer(k1), "successor_alike failed");
}

TEST(RedisForecast, RequiredReplicasNeedTheCurrentPassword) {
  Hosts hosts;
  for (auto& node : kNodes) hosts.config[node] = {{"requirepass", "new"}, {"masterauth", "old"}};
  EXPECT_EQ(hosts.Answer(k1), "yes");
  hosts.RequireReplicas(1);
  EXPECT_EQ(hosts.Answer(k1), "min_replicas unknown");
  for (auto& node : kNodes) hosts.config[node]["masterauth"] = "new";
  EXPECT_EQ(hosts.Answer(k1), "yes");
}

TEST(RedisForecast, TheUsersPasswordsSupersedeRequirepass) {
  Hosts hosts;
  hosts.RequireReplicas(1);
  for (auto& node : kNodes) {
    hosts.config[node] = {{"requirepass", node == k3 ? "b2" : "a1"}, {"masterauth", "b2"}};
    hosts.users[node] = {"user default on #b2 #c3 ~* +@all"};
  }
  EXPECT_EQ(hosts.Answer(k1), "yes");
  EXPECT_THAT(hosts.Causes(), testing::IsEmpty());
  hosts.config[k2]["masterauth"] = "a1";
  EXPECT_EQ(hosts.Answer(k1), "min_replicas unknown");
  EXPECT_THAT(hosts.Causes(), testing::ElementsAre("wrong_masterauth"));
}

TEST(RedisForecast, AKnownObstacleIsACauseButAnUnreadSettingIsNot) {
  Hosts hosts;
  hosts.RequireReplicas(2);
  hosts.settings->rights = {SentinelRights::kDenied, "sentinel", "CONFIG REWRITE"};
  hosts.set_to_crash = {kS2};
  for (auto& node : kNodes) hosts.users[node] = {"user default on nopass +@all"};
  hosts.users[k1].push_back("user shop on #a1 +@all");
  EXPECT_THAT(hosts.Causes(), testing::UnorderedElementsAre("successor_lacks_replicas", "sentinels_lack_right",
                                                            "sentinel_would_abort", "successor_lacks_user"));
  Hosts unread;
  unread.RequireReplicas(1);
  unread.settings.reset();
  EXPECT_EQ(unread.Answer(k1), "min_replicas unknown");
  EXPECT_THAT(unread.Causes(), testing::IsEmpty());
}

TEST(RedisForecast, ANewPartitionOfTheSentinelsCountsBeforeTheirFlagsShowIt) {
  Hosts hosts;
  hosts.adjust = [](MasterView& view) {
    for (auto& peer : view.sentinels)
      if (ToText(peer.address) != kS1) peer.pending_ping = 2500ms;
  };
  EXPECT_EQ(hosts.Answer(k1), "sentinel_quorum unknown");
}

TEST(RedisForecast, TheRouteFailsWithItsMachine) {
  Hosts hosts;
  hosts.options.routes["mymaster"] = {Address(k2).host, 6380};
  EXPECT_EQ(hosts.Answer(k3), "write_route unknown");
  hosts.behind_route = MasterInfo(1000, "a", RunOf(k1));
  EXPECT_EQ(hosts.Answer(k1), "yes");
  EXPECT_EQ(hosts.Answer(k2), "write_route failed");
  EXPECT_EQ(hosts.Without(k2, "part").after, After::kWorks);
}

TEST(RedisForecast, ARouteWhoseNameResolvesToTheFailedMachineMustBeSeenToMove) {
  Hosts hosts;
  hosts.options.routes["mymaster"] = {"redis.example", 6379};
  hosts.behind_route = MasterInfo(1000, "a", RunOf(k1));
  hosts.route_hosts = [](double) { return std::vector{Address(k1).host}; };
  EXPECT_EQ(hosts.Answer(k1), "write_route unknown");
  EXPECT_EQ(hosts.Answer(k2), "yes");
  hosts.route_hosts = [](double at) { return std::vector{Address(at == 0 ? k2 : k1).host}; };
  EXPECT_EQ(hosts.Answer(k1), "yes");
  EXPECT_THAT(hosts.Without(k1).assumptions, testing::Contains(testing::HasSubstr("reaches " + k2 + " and " + k3)));
}

TEST(RedisForecast, ASuccessorMustServeNewClients) {
  const std::pair<absl::Status, std::string> cases[] = {
      {absl::OkStatus(), "yes"},
      {ErrorOf("ERR max number of clients reached"), "new_clients failed"},
      {ErrorOf("WRONGPASS"), "new_clients unknown"},
      {absl::DeadlineExceededError("timed out"), "new_clients unknown"}};
  for (auto& [status, answer] : cases) {
    Hosts hosts;
    hosts.new_clients[k3] = status;
    EXPECT_EQ(hosts.Answer(k1), answer) << status;
    EXPECT_EQ(hosts.Answer(k2), "yes") << status;
  }
}

TEST(RedisForecast, ASuccessorMustServeTheApplication) {
  Hosts hosts;
  const auto is_unchecked = testing::Contains(testing::HasSubstr("they are not being checked there"));
  hosts.options.checks_application = true;
  EXPECT_THAT(hosts.Without(k1).assumptions, is_unchecked);
  for (auto& node : kNodes) hosts.applications[node] = absl::OkStatus();
  EXPECT_EQ(hosts.Answer(k1), "yes");
  EXPECT_THAT(hosts.Without(k1).assumptions, testing::Not(is_unchecked));
  hosts.applications[k3] = ErrorOf("WRONGPASS");
  EXPECT_EQ(hosts.Answer(k1), "new_clients failed");
  EXPECT_EQ(hosts.Answer(k2), "yes");
}

TEST(RedisForecast, ASuccessorNeedsTheMastersCommandsAndUsers) {
  const auto assumes_users = testing::Contains(testing::HasSubstr("ACL users with the same rights"));
  EXPECT_THAT(Hosts().Without(k1).assumptions, assumes_users);
  Hosts hosts;
  for (auto& node : kNodes) {
    hosts.commands[node] = {"get", "eval"};
    hosts.users[node] = {"user shop on #a1 #b2 ~* +@all"};
  }
  hosts.commands[k2].push_back("hexpire");
  hosts.users[k2] = {"user shop on sanitize-payload #b2 #a1 ~* resetchannels +@all", "user reports on #c3 +@read"};
  EXPECT_EQ(hosts.Answer(k1), "yes");
  EXPECT_THAT(hosts.Without(k1).assumptions, testing::Not(assumes_users));

  const std::pair<std::string, std::string> cases[] = {
      {"user shop on #a1 #b2 ~* +@all -@write", "and on ~* +@all -@write on " + k3},
      {"user shop on #a1 ~* +@all", "user shop passwords is (hidden) on " + k1 + " and (hidden)"},
      {"user other on nopass", "user shop is on ~* +@all on " + k1 + " and (none)"}};
  for (auto& [line, difference] : cases) {
    hosts.users[k3] = {line};
    EXPECT_EQ(hosts.Answer(k1), "successor_alike unknown");
    EXPECT_THAT(hosts.Without(k1).why, testing::HasSubstr(difference));
  }
  hosts.users[k3] = hosts.users[k1];
  hosts.commands[k3] = {"get"};
  EXPECT_THAT(hosts.Without(k1).why, testing::HasSubstr("command eval is available on " + k1 + " and (none)"));
}

TEST(RedisForecast, TheOrderOfAUsersCommandsIsNoDifference) {
  Hosts hosts;
  for (auto& node : kNodes) hosts.users[node] = {"user shop on -@all +ping -get +@read"};
  hosts.users[k3] = {"user shop on -@all -get +ping +@read"};
  EXPECT_EQ(hosts.Answer(k1), "yes");
  hosts.users[k3] = {"user shop on -@all +ping +@read -get"};
  EXPECT_EQ(hosts.Answer(k1), "successor_alike unknown");
}

TEST(RedisForecast, UsersAndCommandsAreNotTakenForHarmlessSettingsWithSimilarNames) {
  for (const std::string name : {"profile", "authz", "file", "dump-dir"}) {
    Hosts hosts;
    for (auto& node : kNodes) hosts.users[node] = {"user default on nopass ~* +@all"};
    hosts.users[k1].push_back("user " + name + " on nopass ~* +@all");
    EXPECT_EQ(hosts.Answer(k1), "successor_alike unknown") << name;
  }
  Hosts hosts;
  for (auto& node : kNodes) hosts.commands[node] = {"get"};
  hosts.commands[k1].push_back("ft.profile");
  EXPECT_EQ(hosts.Answer(k1), "successor_alike unknown");
}

TEST(RedisForecast, ASentinelMustRemainThatServesNewClients) {
  Hosts hosts;
  hosts.new_clients[kS1] = hosts.new_clients[kS2] = ErrorOf("ERR max number of clients reached");
  EXPECT_EQ(hosts.Answer(k3), "discovery failed");
  EXPECT_EQ(hosts.Answer(k2), "yes");
}

TEST(RedisForecast, AssumesTheLookupsAndLinksThatItCannotSee) {
  Hosts hosts;
  hosts.RequireReplicas(1);
  EXPECT_THAT(hosts.Without(k1).assumptions,
              testing::Contains(testing::HasSubstr("replicas can connect to the new master")));
  hosts.adjust = [](MasterView& view) { view.sentinels.emplace_back().address = {"redis-4", 26379}; };
  EXPECT_THAT(hosts.Without("Sentinel redis-4:26379", "part").assumptions,
              testing::Contains(testing::HasSubstr("Lookups of redis-4 return promptly")));
}

TEST(RedisForecast, AFailoverTimeoutMeantAsSecondsMayAbortEveryAttempt) {
  Hosts hosts;
  hosts.adjust = [](MasterView& view) { view.master.failover_timeout = 60ms; };
  EXPECT_THAT(hosts.Without(k1).remedy, testing::HasSubstr("failover-timeout"));
  hosts.adjust = [](MasterView& view) { view.master.failover_timeout = 2s; };
  EXPECT_THAT(hosts.Without(k1).remedy, testing::Not(testing::HasSubstr("failover-timeout")));
}

TEST(RedisForecast, SaysWhatItAssumesAndHowToSwitchOver) {
  Hosts hosts;
  hosts.info[k1].connected_replicas = 2;
  const Forecast forecast = hosts.Without(k1);
  EXPECT_THAT(forecast.assumptions, testing::Contains(testing::HasSubstr("no route is configured")));
  EXPECT_THAT(forecast.assumptions, testing::Contains(testing::HasSubstr("read_settings")));
  EXPECT_THAT(forecast.assumptions, testing::Contains(testing::HasSubstr("NOSCRIPT")));
  EXPECT_THAT(forecast.switchover, testing::HasSubstr("-p 6379 CONFIG SET min-replicas-to-write 2 && redis-cli -h "
                                                      "10.88.0.11 -p 26379 SENTINEL FAILOVER mymaster "));
}

TEST(RedisForecast, GivesNoSwitchoverThatWouldLoseOrBlockWrites) {
  const std::map<std::string, std::function<void(Hosts&)>> faults = {
      {"a full copy", [](Hosts& hosts) { hosts.info[k1].replicas->at(1).needs_full_copy = true; }},
      {"a frozen replica", [](Hosts& hosts) { hosts.info[k1].replicas->at(1).lag_seconds = 20; }},
      {"a detached candidate", [](Hosts& hosts) { hosts.Attach({k2}); }},
      {"a second master", [](Hosts& hosts) { hosts.info[k3] = MasterInfo(); }},
      {"TILT",
       [](Hosts& hosts) {
         hosts.in_tilt = {kS1, kS2};
       }},
      {"a failover",
       [](Hosts& hosts) { hosts.adjust = [](MasterView& view) { view.master.flags.failover_in_progress = true; }; }}};
  Hosts healthy;
  healthy.info[k1].connected_replicas = 2;
  EXPECT_THAT(healthy.Without(k1).switchover, testing::StartsWith("redis-cli -e "));
  for (auto& [fault, cause] : faults) {
    Hosts hosts = healthy;
    cause(hosts);
    EXPECT_EQ(hosts.Without(k1).switchover, "") << fault;
  }
}

TEST(RedisForecast, MinReplicasMustBeSatisfiedAfterwards) {
  Hosts hosts;
  hosts.RequireReplicas(2);
  for (auto& node : kNodes) EXPECT_EQ(hosts.Answer(node), "min_replicas failed") << node;

  Hosts only_on_one_replica;
  only_on_one_replica.RequireReplicas(2);
  only_on_one_replica.info[k1].good_replicas.reset();
  only_on_one_replica.info[k2].good_replicas.reset();
  EXPECT_EQ(only_on_one_replica.Answer(k1), "min_replicas failed");
  EXPECT_EQ(only_on_one_replica.Answer(k3), "yes");
}

TEST(RedisForecast, UnreadableMinReplicasIsSettledByAKey) {
  Hosts hosts;
  hosts.RequireReplicas(1);
  hosts.settings.reset();
  for (auto& node : kNodes) EXPECT_EQ(hosts.Answer(node), "min_replicas unknown") << node;
  EXPECT_THAT(hosts.Without(k2).remedy, testing::HasSubstr("expected.min_replicas_to_write"));
  hosts.options.min_replicas_to_write = 1;
  for (auto& node : kNodes) EXPECT_EQ(hosts.Answer(node), "yes") << node;
}

TEST(RedisForecast, OnlyDirectReplicasThatRespondCountForTheMaster) {
  Hosts chain;
  chain.Attach({k2});
  chain.RequireReplicas(1);
  EXPECT_EQ(chain.Answer(k2), "min_replicas failed");
  EXPECT_EQ(chain.Answer(k3), "yes");

  // The master counts a replica whose host has lost power for min-replicas-max-lag.
  Hosts just_failed;
  just_failed.RequireReplicas(1);
  just_failed.info.erase(k3);
  EXPECT_EQ(just_failed.Answer(k2), "min_replicas unknown");
  EXPECT_EQ(just_failed.Answer(k1), "candidate unknown");
}

TEST(RedisForecast, DowntimeFollowsTheCurrentTimeouts) {
  EXPECT_EQ(Hosts().Without(k1).seconds, 3.5);
  Hosts slow_detection;
  slow_detection.adjust = [](auto& view) { view.master.down_after = 30s; };
  EXPECT_EQ(slow_detection.Answer(k1), "rto failed");
  EXPECT_THAT(slow_detection.Without(k1).why, testing::HasSubstr("lower down-after"));
  Hosts slow_load;
  slow_load.info[k1].memory_used_bytes = 2'000'000'000;
  EXPECT_EQ(slow_load.Answer(k1), "rto failed");
  EXPECT_THAT(slow_load.Without(k1).why, testing::HasSubstr("loading the data"));
  Hosts slow_copy;
  slow_copy.RequireReplicas(1);
  slow_copy.settings->sync_delay_seconds = 20;
  EXPECT_EQ(slow_copy.Answer(k1), "rto failed");
  Hosts slow_shutdown;
  slow_shutdown.info[k1].replicas->back().lag_seconds = 2;
  EXPECT_EQ(slow_shutdown.Answer(k1), "yes");
  slow_shutdown.info[k1].replicas->back().lag_seconds = 5;
  EXPECT_EQ(slow_shutdown.Answer(k1), "rto failed");
  EXPECT_THAT(slow_shutdown.Without(k1).why, testing::HasSubstr("lagging replica"));
}

TEST(RedisForecast, DetectionTakesAsLongAsTheSlowestSentinelThatTheQuorumNeeds) {
  Hosts hosts;
  int polls = 0;
  hosts.adjust = [&](auto& view) {
    if (++polls % 3 == 0) view.master.down_after = 30s;
  };
  EXPECT_EQ(hosts.Answer(k1), "rto failed");
  hosts.adjust = [&, slow = hosts.adjust](auto& view) {
    slow(view);
    view.master.quorum = 1;
  };
  EXPECT_EQ(hosts.Answer(k1), "yes");
}

TEST(RedisForecast, MinReplicasAddsTheDelayOfAFullCopy) {
  Hosts hosts;
  hosts.RequireReplicas(1);
  hosts.adjust = [](auto& view) { view.master.down_after = 5s; };
  EXPECT_EQ(hosts.Answer(k1), "yes");
  hosts.settings->sync_delay_seconds = 5;
  EXPECT_EQ(hosts.Without(k1).seconds, 12);
  EXPECT_THAT(hosts.Without(k1).why, testing::HasSubstr("repl-diskless-sync-delay 0"));

  hosts.settings.reset();
  hosts.options.min_replicas_to_write = 1;
  EXPECT_EQ(hosts.Without(k1).seconds, 12);
  hosts.options.sync_delay = 0s;
  EXPECT_EQ(hosts.Answer(k1), "yes");
}

TEST(RedisForecast, AMasterThatReturnsDuringTheFailoverLosesWrites) {
  Hosts hosts;
  hosts.options.rpo_objective_seconds = 5;
  EXPECT_THAT(hosts.Without(k1).why, testing::HasSubstr("returns during the failover"));
  EXPECT_EQ(hosts.Answer(k1), "rpo failed");
  hosts.RequireReplicas(1);
  EXPECT_EQ(hosts.Answer(k1), "yes");
}

TEST(RedisForecast, APromotedMasterWithoutAConfigurationFileMayRestartAsAReplica) {
  Hosts hosts;
  hosts.info[k1].has_config_file = ParseInfo("config_file:\r\nrole:master\r\n")->has_config_file;
  EXPECT_EQ(hosts.Answer(k1), "quick_reboot unknown");
  hosts.adjust = [](auto& view) { view.master.config_epoch = 0; };
  EXPECT_EQ(hosts.Answer(k1), "yes");
}

TEST(RedisForecast, EveryRemainingSentinelNeedsAReplicaToPromote) {
  Hosts hosts;
  int polls = 0;
  hosts.adjust = [&](auto& view) {
    if (++polls % 3 != 1) return;  // Only the Sentinel on the master's host has an outdated password.
    for (auto& replica : view.replicas) replica.flags.s_down = true;
  };
  EXPECT_EQ(hosts.Answer(k1), "yes");
  EXPECT_EQ(hosts.Without(k1, "part").after, After::kUnknown);
}

TEST(RedisForecast, LossIsThatOfTheReplicaThatSentinelPrefers) {
  Hosts hosts;
  hosts.options.rpo_objective_seconds = 11;
  hosts.info[k2].link_up = false;
  hosts.info[k2].link_down = 12s;
  hosts.adjust = [](auto& view) { view.replicas[1].offset_bytes = 1000; };
  EXPECT_EQ(hosts.Answer(k1), "yes");
  hosts.adjust = [](auto& view) { view.replicas[0].priority = 10; };
  EXPECT_EQ(hosts.Answer(k1), "rpo failed");
  EXPECT_EQ(hosts.Without(k1).lost_seconds, 12);
  EXPECT_THAT(hosts.Without(k1).why, testing::HasSubstr("is behind"));
}

TEST(RedisForecast, AFailureOfTheMasterNeverLosesNothing) {
  Hosts cache;
  cache.options.persistence = "none";
  EXPECT_EQ(cache.Without(k1).lost_seconds, 1);
  cache.options.look_interval = 5s;
  EXPECT_EQ(cache.Without(k1).lost_seconds, 5);
  cache.adjust = [](auto& view) { view.master.quorum = 3; };
  EXPECT_EQ(cache.Without(k1).after, After::kByHand);
  EXPECT_EQ(cache.Without(k1).lost_seconds, 5);
}

TEST(RedisForecast, AManualFailoverRisksTheSameLossAsAnAutomaticOne) {
  Hosts hosts;
  hosts.options.sites = {{"north", {*ParseRedisNetwork("10.88.0.11/32"), *ParseRedisNetwork("10.88.0.12/32")}}};
  EXPECT_EQ(hosts.Without(k1).lost_seconds, 11);
  EXPECT_EQ(hosts.Without("north", "site").after, After::kByHand);
  EXPECT_EQ(hosts.Without("north", "site").lost_seconds, 11);

  Hosts pair;
  pair.options = WithoutSentinel({k1, k2, k3});
  pair.UseSnapshots(400, 5);
  EXPECT_EQ(pair.Without(k1).lost_seconds, 400);
  EXPECT_THAT(pair.Without(k1).why, testing::HasSubstr("since the last snapshot"));
}

TEST(RedisForecast, AnObstacleThatOnlyTheFailureCausesIsNoPresentFault) {
  Hosts hosts;
  hosts.adjust = [](auto& view) { view.master.quorum = 3; };
  EXPECT_THAT(
      hosts.Without(k1).why,
      testing::StartsWith("There would be no automatic failover: 2 of 3 Sentinels would remain, and 3 are needed."));
  hosts.adjust = [](auto&) {};
  hosts.in_tilt = {kS2};
  EXPECT_THAT(hosts.Without(k1).why, testing::HasSubstr(": after that failure, the Sentinels are in TILT"));
  hosts.in_tilt = {kS2, kS3};
  EXPECT_THAT(hosts.Without(k1).why, testing::HasSubstr(": the Sentinels are in TILT"));
}

TEST(RedisForecast, NoFailureRestoresAQuorum) {
  Hosts hosts;
  hosts.adjust = [](auto& view) { view.quorum = QuorumCheck{1, false, false}; };
  EXPECT_EQ(hosts.Without(k1, "part").after, After::kByHand);
}

TEST(RedisForecast, EveryReplicaThatMayBeChosenMustBeVerified) {
  Hosts unfit;
  unfit.info[k3].aof_write_ok = false;
  EXPECT_EQ(unfit.Answer(k1), "candidate failed");
  Hosts new_priority;
  new_priority.info[k3].replica_priority = 1;
  EXPECT_EQ(new_priority.Answer(k1), "candidate unknown");
  Hosts hidden;
  hidden.adjust = [](auto& view) { view.master.replicas = 3; };
  EXPECT_EQ(hidden.Answer(k1), "candidate unknown");
  Hosts preferred_is_returning;
  preferred_is_returning.adjust = [](auto& view) {
    view.replicas[1].priority = 1;
    view.replicas[1].flags.disconnected = true;
  };
  EXPECT_EQ(preferred_is_returning.Answer(k1), "candidate unknown");
  Hosts foreign;
  foreign.info[k3].replication_id = "other";
  foreign.info[k3].master = Address("10.99.0.1:6379");
  EXPECT_EQ(foreign.Answer(k1), "candidate unknown");
  Hosts copying;
  copying.info[k2].sync_in_progress = copying.info[k3].sync_in_progress = true;
  EXPECT_EQ(copying.Answer(k1), "candidate failed");
}

TEST(RedisForecast, NamesTheSentinelThatWouldAbortTheFailover) {
  Hosts hosts;
  hosts.just_reset = {kS2};
  EXPECT_EQ(hosts.Answer(k1), "candidate failed");
  EXPECT_EQ(hosts.Without(k1).after, After::kByHand);
  EXPECT_THAT(hosts.Without(k1).why, testing::HasSubstr("if Sentinel " + kS2 + " is elected"));
  // If only the node fails, enough Sentinels have a replica, but the other one can still win the election.
  EXPECT_EQ(hosts.Without(k1, "part").after, After::kUnknown);
  EXPECT_THAT(hosts.Without(k1, "part").why, testing::HasSubstr(kS2));
  hosts.just_reset = {kS2, kS3};
  EXPECT_THAT(hosts.Without(k1).why, testing::HasSubstr("no replica is eligible"));
}

TEST(RedisForecast, AfterADisklessLoadOnlyANewerSnapshotCounts) {
  Hosts hosts;
  hosts.settings->loads_diskless = true;
  hosts.UseSnapshots(20, 5);
  EXPECT_EQ(hosts.Answer(k1), "quick_reboot unknown");
  hosts.UseSnapshots(1, 5);  // The node has been polled as the master for 3 s.
  EXPECT_EQ(hosts.Answer(k1), "yes");
}

TEST(RedisForecast, ADisklessLoadIsRememberedAfterTheSettingChanges) {
  Hosts hosts;
  hosts.UseSnapshots(20, 5);
  EXPECT_EQ(hosts.Answer(k1), "yes");
  hosts.was_diskless = true;
  EXPECT_EQ(hosts.Answer(k1), "quick_reboot unknown");
}

TEST(RedisForecast, AnAppendOnlyFileCountsOnlyAfterItsRewrite) {
  Hosts hosts;
  hosts.info[k1].aof_rewriting = true;
  EXPECT_EQ(hosts.Answer(k1), "quick_reboot unknown");
  hosts.info[k1].aof_rewriting = hosts.info[k1].aof_rewrite_ok = false;
  EXPECT_EQ(hosts.Answer(k1), "quick_reboot unknown");
  hosts.info[k1].aof_rewrite_ok = true;
  EXPECT_EQ(hosts.Answer(k1), "yes");
}

TEST(RedisForecast, QuickRebootNeedsPersistence) {
  Hosts hosts;
  hosts.UseSnapshots(20, 5);
  EXPECT_EQ(hosts.Answer(k1), "yes");
  EXPECT_EQ(hosts.Without(k1).lost_seconds, 20);
  hosts.UseSnapshots(400, 5);
  EXPECT_EQ(hosts.Answer(k1), "rpo failed");
  EXPECT_THAT(hosts.Without(k1).why, testing::HasSubstr("run BGSAVE on the master first"));
  hosts.UseSnapshots(400, 0);
  EXPECT_EQ(hosts.Answer(k1), "yes");

  hosts.settings->saves_snapshots = false;
  EXPECT_EQ(hosts.Answer(k1), "quick_reboot failed");
  EXPECT_EQ(hosts.Answer(k2), "yes");
  hosts.options.persistence = "rdb";  // The node's own setting takes precedence.
  EXPECT_EQ(hosts.Answer(k1), "quick_reboot failed");
  hosts.options.persistence = "none";
  EXPECT_EQ(hosts.Answer(k1), "yes");

  hosts.settings.reset();
  hosts.options.persistence = "";
  EXPECT_EQ(hosts.Answer(k1), "quick_reboot unknown");
  hosts.options.persistence = "rdb";
  EXPECT_EQ(hosts.Answer(k1), "yes");
}

TEST(RedisForecast, TheSentinelsRightsAreCheckedOrAssumed) {
  const auto assumes_rights = testing::Contains(testing::HasSubstr("may promote a replica"));
  Hosts hosts;
  hosts.settings->rights = {SentinelRights::kDenied, "sentinel", "CONFIG REWRITE"};
  EXPECT_EQ(hosts.Answer(k1), "promotion_rights failed");
  EXPECT_THAT(hosts.Without(k1).why, testing::HasSubstr("sentinel may not run CONFIG REWRITE"));
  hosts.adjust = [](auto& view) { view.master.config_epoch = 0; };
  hosts.settings->rights = {SentinelRights::kUnidentified};
  EXPECT_EQ(hosts.Answer(k1), "promotion_rights unknown");
  hosts.settings->rights = {SentinelRights::kGranted};
  EXPECT_EQ(hosts.Answer(k1), "yes");
  EXPECT_THAT(hosts.Without(k1).assumptions, testing::Not(assumes_rights));
  hosts.settings.reset();
  hosts.options.rpo_objective_seconds = 300;
  EXPECT_EQ(hosts.Answer(k1), "yes");
  EXPECT_THAT(hosts.Without(k1).assumptions, assumes_rights);
}

TEST(RedisForecast, EnoughSentinelsMustLetTheOthersAskForTheirVote) {
  const auto assumes_rights = testing::Contains(testing::HasSubstr("may ask each other"));
  const SentinelRights denied{SentinelRights::kDenied, "peer", "SENTINEL IS-MASTER-DOWN-BY-ADDR"};
  Hosts hosts;
  EXPECT_THAT(hosts.Without(k1).assumptions, assumes_rights);
  hosts.peer_rights = {{kS1, denied}, {kS2, {SentinelRights::kGranted}}, {kS3, {SentinelRights::kGranted}}};
  EXPECT_EQ(hosts.Answer(k1), "yes");
  EXPECT_THAT(hosts.Without(k1).assumptions, testing::Not(assumes_rights));
  hosts.peer_rights[kS2] = denied;
  EXPECT_EQ(hosts.Answer(k1), "voting_rights unknown");
  hosts.peer_rights[kS3] = denied;
  EXPECT_EQ(hosts.Without(k1).after, After::kByHand);
  EXPECT_THAT(hosts.Without(k1).why, testing::HasSubstr("peer may not run SENTINEL IS-MASTER-DOWN-BY-ADDR"));
  EXPECT_EQ(hosts.Answer(k2), "yes");
}

TEST(RedisForecast, AScriptOfTheSentinelsNeedsAMeasuredFailover) {
  Hosts hosts;
  hosts.adjust = [](auto& view) { view.master.has_reconfig_script = true; };
  EXPECT_EQ(hosts.Answer(k1), "rto unknown");
}

TEST(RedisForecast, SentinelsMustBeAbleToActAtOnce) {
  Hosts tilt;
  tilt.in_tilt = {kS2};
  EXPECT_EQ(tilt.Answer(k1), "sentinel_quorum unknown");
  Hosts rehearsal;
  rehearsal.set_to_crash = {kS2};
  EXPECT_EQ(rehearsal.Answer(k1), "sentinel_quorum unknown");
  Hosts high_quorum;
  high_quorum.adjust = [](auto& view) { view.master.quorum = 3; };
  EXPECT_EQ(high_quorum.Without(k1).after, After::kByHand);
  Hosts busy;
  busy.adjust = [](auto& view) { view.master.flags.failover_in_progress = true; };
  EXPECT_EQ(busy.Answer(k2), "service_up unknown");
}

TEST(RedisForecast, NodesThatAreNotPolledCannotBeVerified) {
  Hosts hosts;
  hosts.options.redis_nodes = false;
  for (auto& node : kNodes) EXPECT_EQ(hosts.Answer(node), "master_polled unknown") << node;
}

}  // namespace forecast_test
