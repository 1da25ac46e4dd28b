// The conditions of the tickets that fire on the exporter's judgement.
#include <functional>
#include <regex>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "exporters/redis-sentinel/config.h"
#include "tests/exporters/redis-sentinel/single_server.h"

namespace tickets_test {

using namespace std::chrono_literals;

// Three nodes and their Sentinels, each of which is polled once a second. A test changes what they report.
struct Servers : Replay {
  using Replay::Replay;

  void Run(int seconds) {
    for (int i = 0; i < seconds; ++i) {
      const double at = ++second;
      each_second(*this);
      for (auto& [name, info] : sentinels) {
        RedisEvidence poll = info ? SentinelEvidence(at, at, name, {ViewOf(name, k1)}) : SentinelFailed(at, at, name);
        if (auto& look = std::get<SentinelLook>(poll.seen); info) {
          info->run_id = look.info->run_id;
          look.info = info;
          change_view(name, look.views.at(0));
        }
        Step(poll);
        if (!unconfirmed.contains(name))
          Step({{"events", At(at), At(at)}, SubscriptionLook{name, !unheard.contains(name), At(at + 1)}});
      }
      double begin = at;
      for (auto& [name, info] : nodes) {
        begin += 0.1;
        Step(info ? NodeEvidence(begin, begin + 0.01, name, *info) : NodeFailed(begin, begin + 0.01, name));
      }
    }
  }

  // The values of the labels other than the master and the deployment, and that of the series: "10.88.0.12:6379 0.95".
  // `vetoes` selects the healthy subjects instead.
  std::string Conditions(const std::string& alert, bool vetoes = false) const {
    static const std::regex kNoValue(R"re(^[^,]*|(master_name|deployment)="[^"]*"|\w+=|["{},])re"),
        kBlanks("^ +| +(?= )");
    Samples samples;
    ExportDeployment(deployment, NowAt(end), samples);
    std::istringstream page(RenderPage({&samples}, Format::kText));
    std::string text;
    for (std::string line; std::getline(page, line);)
      if (line.starts_with("redis_sentinel_condition{condition=\"" + alert + "\"") && line.ends_with(" -1") == vetoes)
        text += (text.empty() ? "" : ", ") + std::regex_replace(std::regex_replace(line, kNoValue, " "), kBlanks, "");
    return text;
  }
  Info& node(const std::string& name) { return nodes.at(name).value(); }
  Info& sentinel(const std::string& name) { return sentinels.at(name).value(); }
  void Configure(const std::function<void(DeploymentOptions&)>& change) {
    DeploymentOptions options = deployment.options();
    change(options);
    deployment.Configure(options);
  }

  int second = 0;
  std::map<std::string, std::optional<Info>> nodes = {{k1, MasterInfo()}, {k2, ReplicaInfo()}, {k3, ReplicaInfo()}};
  std::map<std::string, std::optional<Info>> sentinels = {{kS1, Info()}, {kS2, Info()}, {kS3, Info()}};
  std::set<std::string> unheard, unconfirmed;
  std::function<void(const std::string& sentinel, MasterView&)> change_view = [](auto&, auto&) {};
  std::function<void(Servers&)> each_second = [](auto&) {};
};

using Change = std::function<void(Servers&)>;

void UseMemory(Info& info, int percent, int limit = 100, const std::string& policy = "noeviction") {
  info.memory_used_bytes = percent;
  info.memory_max_bytes = limit;
  info.memory_policy = policy;
}

void UseClients(Info& info, int percent, int limit = 100) {
  info.connected_clients = percent;
  info.max_clients = limit;
}

// The server that `of` selects is half full, and rejects a connection in each of these seconds.
Change Rejects(Info& (Servers::*of)(const std::string&), const std::string& name, const std::set<int>& seconds) {
  return [=](Servers& s) {
    UseClients((s.*of)(name), 50);
    (s.*of)(name).rejected_connections_total = std::distance(seconds.begin(), seconds.upper_bound(s.second));
  };
}

// The master writes 1,000 bytes a second, and must keep them for a minute.
Change KeepsBacklog(int bytes) {
  return [=](Servers& s) {
    if (s.second == 1) s.Configure([](auto& options) { options.objectives.backlog_seconds = 60; });
    for (auto& [name, info] : s.nodes) info->offset_bytes = 1000 * s.second;
    s.node(k1).backlog_size_bytes = bytes;
  };
}

// The Sentinels also list a fourth Sentinel and a third replica, both of which are down.
Change ListsGhosts(int expected_sentinels, int expected_replicas) {
  return [=](Servers& s) {
    if (s.second > 1) return;
    s.Configure([&](auto& options) {
      options.expected_sentinels = expected_sentinels;
      options.expected_replicas = expected_replicas;
    });
    s.change_view = [](auto&, MasterView& view) {
      view.master.other_sentinels = 3;
      for (Instance* ghost : std::vector<Instance*>{&view.sentinels.emplace_back(), &view.replicas.emplace_back()}) {
        ghost->address = {"10.88.0.14", ghost == &view.replicas.back() ? 6379 : 26379};
        ghost->flags.s_down = true;
      }
    };
  };
}

struct TicketCase {
  std::string name;
  Change each_second;
  std::string conditions;
};

// After 20 s. The status page has a cause of the ticket whenever its condition holds.
void ExpectConditions(const std::string& alert, const std::vector<TicketCase>& cases) {
  for (const TicketCase& c : cases) {
    Servers servers;
    servers.each_second = c.each_second;
    servers.Run(20);
    EXPECT_EQ(servers.Conditions(alert), c.conditions) << c.name;
    if (c.conditions.empty()) continue;
    EXPECT_THAT(ExportedFaults(servers.deployment, NowAt(servers.end)), testing::HasSubstr(alert)) << c.name;
    EXPECT_EQ(servers.Status().now.grade, Grade::kWarn) << c.name;
  }
}

TEST(RedisTickets, ReplicationLag) {
  const auto behind = [](int bytes) {
    return [=](Servers& s) { s.node(k1).offset_bytes = s.node(k3).offset_bytes = 1000 + bytes; };
  };
  ExpectConditions("RedisReplicationLag",
                   {{"above", behind(2 << 20), k2 + " 2097152"}, {"at the objective", behind(1 << 20), ""}});
}

TEST(RedisTickets, MemoryNearLimit) {
  const auto evicts = [](const std::string& persistence) {
    return [=](Servers& s) {
      if (s.second == 1) s.Configure([&](auto& options) { options.persistence = persistence; });
      UseMemory(s.node(k2), 95, 100, "allkeys-lru");
    };
  };
  ExpectConditions("RedisMemoryNearLimit", {{"above", [](auto& s) { UseMemory(s.node(k2), 95); }, k2 + " 0.95"},
                                            {"full", [](auto& s) { UseMemory(s.node(k2), 150); }, k2 + " 1.5"},
                                            {"at the objective", [](auto& s) { UseMemory(s.node(k2), 90); }, ""},
                                            {"no limit", [](auto& s) { UseMemory(s.node(k2), 95, 0); }, ""},
                                            {"evicts lasting keys", evicts("aof"), k2 + " 0.95"},
                                            {"a cache", evicts("none"), ""}});
}

TEST(RedisTickets, ClientsNearLimit) {
  for (auto [of, name] : {std::pair(&Servers::node, k2), std::pair(&Servers::sentinel, kS2)}) {
    const auto uses = [of = of, name = name](int clients, int limit) {
      return [=](Servers& s) { UseClients((s.*of)(name), clients, limit); };
    };
    ExpectConditions("RedisClientsNearLimit", {{"above", uses(95, 100), name + " 0.95"},
                                               {"full", uses(100, 100), name + " 1"},
                                               {"at the objective", uses(90, 100), ""},
                                               {"no limit", uses(95, 0), ""},
                                               {"rejects again", Rejects(of, name, {3, 18}), name + " 0.5"},
                                               {"one burst", Rejects(of, name, {3}), ""}});
  }
}

TEST(RedisTickets, RdbFailing) {
  const auto rewrite_fails = [](bool has_aof) {
    return [=](Servers& s) {
      s.node(k2).rdb_ok = true;
      s.node(k2).aof_enabled = has_aof;
      s.node(k2).aof_rewrite_ok = false;
    };
  };
  ExpectConditions("RedisRdbFailing", {{"snapshot", [](auto& s) { s.node(k2).rdb_ok = false; }, k2 + " 1"},
                                       {"rewrite", rewrite_fails(true), k2 + " 1"},
                                       {"the rewrite of a file that is off", rewrite_fails(false), ""}});
}

TEST(RedisTickets, BacklogTooSmall) {
  ExpectConditions("RedisBacklogTooSmall",
                   {{"below", KeepsBacklog(30'000), "30"}, {"at the objective", KeepsBacklog(60'000), ""}});
}

TEST(RedisTickets, ListedServersThatAreGoneUnlessTheyAreExpected) {
  ExpectConditions(
      "RedisGhostSentinel",
      {{"surplus", ListsGhosts(3, 0), "1"}, {"expected", ListsGhosts(4, 0), ""}, {"known", ListsGhosts(0, 0), ""}});
  const auto unlisted = [](bool lacks_one) {
    return [=](Servers& s) {
      s.node(k1).replicas = {{Address("10.88.0.20:6379"), 1000, 0}, {Address("10.88.0.21:6379"), 1000, 0}};
      s.node(k2).link_up = !lacks_one;
    };
  };
  ExpectConditions("RedisReplicaListWrong", {{"surplus", ListsGhosts(0, 2), "ghost 1"},
                                             {"expected", ListsGhosts(0, 3), ""},
                                             {"known", ListsGhosts(0, 0), ""},
                                             {"unlisted", unlisted(false), "unknown 2"},
                                             {"beside a missing one", unlisted(true), ""}});
}

TEST(RedisTickets, ConfigMismatch) {
  const Change differs = [](Servers& s) {
    s.change_view = [](const std::string& sentinel, MasterView& view) {
      if (sentinel != kS3) return;
      view.master.parallel_syncs = 5;
      view.master.failover_timeout = 9s;
    };
  };
  ExpectConditions("RedisConfigMismatch",
                   {{"two keys", differs, "failover_timeout 1, parallel_syncs 1"}, {"none", [](auto&) {}, ""}});
}

TEST(RedisTickets, EventsUnheard) {
  const auto unheard_until = [](const Change& change) {
    return [=](Servers& s) {
      s.unheard = {kS2};
      if (s.second == 5) change(s);
    };
  };
  ExpectConditions("RedisEventsUnheard",
                   {{"unheard", unheard_until([](auto&) {}), kS2 + " 1"},
                    {"silent altogether", unheard_until([](auto& s) { s.sentinels[kS2].reset(); }), ""},
                    {"no longer checked", unheard_until([](auto& s) { s.unconfirmed = {kS2}; }), ""}});
}

TEST(RedisTickets, TiltOutlastsAScrapeInterval) {
  const auto event = [](const std::string& name) {
    return [=](Servers& s) {
      if (s.second == 5) s.Step(EventEvidence(5, 5, kS2, name, "#tilt mode"));
    };
  };
  ExpectConditions("RedisSentinelTilt", {{"now", [](auto& s) { s.sentinel(kS2).tilt = true; }, kS2 + " 1"},
                                         {"only an event", event("+tilt"), kS2 + " 1"},
                                         {"another event", event("-tilt"), ""}});
  Servers servers;
  servers.each_second = [](Servers& s) { s.sentinel(kS2).tilt = s.second <= 30; };
  servers.Run(170);
  EXPECT_THAT(servers.Status().now.rows, testing::Contains(testing::Pair("Why", testing::HasSubstr("was in TILT"))));
  servers.Run(20);
  EXPECT_EQ(servers.Conditions("RedisSentinelTilt"), "");
}

TEST(RedisTickets, OnlyPresentEvidenceVetoesAnotherExporter) {
  Servers servers;
  for (auto& [name, info] : servers.nodes) info->rdb_ok = true;
  servers.each_second = KeepsBacklog(60'000);
  servers.Run(20);
  EXPECT_EQ(servers.Conditions("RedisBacklogTooSmall", true), "-1");
  servers.each_second = [](auto&) {};
  servers.nodes[k1].reset();
  servers.node(k2).rdb_ok.reset();
  servers.sentinels[kS1].reset();
  servers.unconfirmed = {kS2};
  servers.Run(10);
  EXPECT_EQ(servers.Conditions("RedisBacklogTooSmall", true), "");
  EXPECT_EQ(servers.Conditions("RedisRdbFailing", true), k3 + " -1");
  EXPECT_EQ(servers.Conditions("RedisEventsUnheard", true), kS3 + " -1");
}

TEST(RedisTickets, OutlastADipAndAnOutage) {
  Servers servers;
  const auto run_at = [&](int percent, int seconds) {
    UseMemory(servers.node(k2), percent);
    UseClients(servers.node(k2), percent);
    servers.node(k1).offset_bytes = servers.node(k3).offset_bytes = 10'000'000;
    servers.node(k2).offset_bytes = 10'000'000 - percent * 12'000;
    servers.Run(seconds);
    std::string values;
    for (const char* alert : {"RedisMemoryNearLimit", "RedisClientsNearLimit", "RedisReplicationLag"})
      values += servers.Conditions(alert) + ";";
    return std::regex_replace(values, std::regex(k2 + " "), "");
  };
  EXPECT_EQ(run_at(85, 10), ";;;");
  EXPECT_EQ(run_at(95, 300), "0.95;0.95;1140000;");
  EXPECT_EQ(run_at(85, 60), "0.85;0.85;1020000;");
  servers.node(k1).aof_write_ok = false;
  EXPECT_EQ(run_at(85, 10), "0.85;0.85;1020000;");
  EXPECT_EQ(servers.Value("ha_service_up"), 0);
  EXPECT_EQ(run_at(40, 1), ";;;");
}

TEST(RedisTickets, EachDeploymentObeysItsOwnObjectivesAlsoAfterAReload) {
  Fields fields = Fields::FromText("c.yml", R"(
objectives: {rto: 3s, rpo: 5s, clients: 0.5}
deployments:
  - {name: shop, sentinels: 10.88.0.11}
  - {name: reports, prefix: reports, sentinels: 10.88.0.12, objectives: {rto: 1m, rpo: 1m, clients: 0.9, replication_lag: 1GiB}})");
  const auto all = ReadDeployments(fields);
  ASSERT_TRUE(all.ok()) << all.status();
  const auto expect_strict = [](const Servers& servers, bool is_strict) {
    const Report report = servers.Status();
    EXPECT_EQ(report.now.grade, is_strict ? Grade::kWarn : Grade::kGood);
    EXPECT_EQ(report.unmet_objectives.size(), is_strict ? 1 : 0);
    EXPECT_EQ(report.forecasts.at(0).within_objectives, !is_strict);
    EXPECT_EQ(servers.Conditions("RedisReplicationLag"), is_strict ? k2 + " 2097152" : "");
    EXPECT_EQ(servers.Conditions("RedisClientsNearLimit"), is_strict ? kS2 + " 0.6" : "");
  };
  for (const bool is_strict : {true, false}) {
    DeploymentOptions options = all->at(is_strict ? 0 : 1), reloaded = all->at(is_strict ? 1 : 0);
    Servers servers(options);
    servers.Run(2);
    UseClients(servers.sentinel(kS2), 60);
    servers.node(k1).offset_bytes = servers.node(k3).offset_bytes = 1000 + (2 << 20);
    servers.Run(100);
    expect_strict(servers, is_strict);
    reloaded.prefix = options.prefix;
    servers.deployment.Configure(reloaded);
    expect_strict(servers, !is_strict);
  }
}

TEST(RedisTickets, EvictionsAreAKindOfTheirOwn) {
  Servers servers(WithoutSentinel({k1}));
  servers.Configure([](auto& options) { options.persistence = "aof"; });
  servers.sentinels.clear();
  servers.nodes = {{k1, MasterInfo()}};
  servers.each_second = [](Servers& s) {
    s.node(k1).databases = {{0, 1000, 0}};
    s.node(k1).evicted_keys_total = s.second;
  };
  servers.Run(60);
  EXPECT_EQ(servers.Conditions("RedisDataMayBeLost"), k1 + " evicted 1");
}

}  // namespace tickets_test
