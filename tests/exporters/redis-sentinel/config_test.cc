#include "exporters/redis-sentinel/config.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <stdlib.h>

#include <fstream>

#include "tests/support/config_files.h"
#include "tests/support/files.h"

namespace config_test {

using namespace std::chrono_literals;

absl::StatusOr<std::vector<DeploymentConfig>> Read(const std::string& text) {
  Fields fields = Fields::FromText("c.yml", text);
  return ReadDeployments(fields);
}

// A file with a password, as deployments have one.
std::string PasswordFile() {
  static const TemporaryDirectory directory;
  std::string file = directory / "password";
  std::ofstream(file) << "from the file\n";
  setenv("REDIS_PASSWORD_FILE", file.c_str(), 1);
  return file;
}

TEST(RedisConfig, ADeploymentOverridesTheObjectivesKeyByKey) {
  const auto all = Read(R"(
objectives: {rpo: 1m, replication_lag: 2MiB, replication_backlog: 5m, memory: 0.8}
deployments:
  - {name: a, servers: a, objectives: {rto: 1h, replication_lag: 1GiB, replication_backlog: 0s, clients: 0.5}}
  - {name: b, servers: b, objectives: {rpo: 0s, failover_test: 1d, memory: 1}}
  - {name: c, servers: c})");
  ASSERT_TRUE(all.ok()) << all.status();
  const auto objectives = [&](std::size_t index) {
    const DeploymentConfig& o = all->at(index);
    return std::tuple(o.rto_objective_seconds, o.rto_follows_sentinels, o.rpo_objective_seconds,
                      o.objectives.replication_lag_bytes, o.objectives.backlog_seconds,
                      o.objectives.failover_test_seconds / 86400, o.objectives.memory_ratio, o.objectives.clients_ratio);
  };
  EXPECT_THAT(objectives(0), testing::FieldsAre(3600, false, 60, 1 << 30, 0, 90, 0.8, 0.5));
  EXPECT_THAT(objectives(1), testing::FieldsAre(10, true, 0, 2 << 20, 300, 1, 1, 0.9));
  EXPECT_THAT(objectives(2), testing::FieldsAre(10, true, 60, 2 << 20, 300, 90, 0.8, 0.9));
}

TEST(RedisConfig, WithoutAFileIsTheLocalSentinel) {
  auto all = Read("");
  ASSERT_TRUE(all.ok()) << all.status();
  ASSERT_EQ(all->size(), 1u);
  const DeploymentConfig& o = all->at(0);
  ASSERT_EQ(o.sentinels.size(), 1u);
  EXPECT_EQ(o.sentinels[0].host, "127.0.0.1");
  EXPECT_EQ(o.sentinels[0].port, 26379);
  EXPECT_TRUE(o.masters.empty());
  EXPECT_EQ(o.sentinel.user, "");
  EXPECT_TRUE(o.sentinel.password.empty());
  EXPECT_FALSE(o.sentinel.stream.tls);
  EXPECT_EQ(o.look_interval, 1s);
  EXPECT_EQ(o.query_timeout, QueryTimeout{.limit = 500ms});
  EXPECT_EQ(o.forget_after, 10min);
  EXPECT_EQ(o.forget_last_replica_after, 24h);
  EXPECT_EQ(o.rto_objective_seconds, 10);
  EXPECT_EQ(o.rpo_objective_seconds, 300);
  EXPECT_EQ(o.expected_sentinels, 0);
  EXPECT_EQ(o.expected_replicas, 0);
  EXPECT_EQ(o.persistence, "");
  EXPECT_EQ(o.objectives.replication_lag_bytes, 1048576);
  EXPECT_EQ(o.objectives.backlog_seconds, 0);
  EXPECT_EQ(o.objectives.failover_test_seconds, 90 * 86400);
  EXPECT_EQ(o.objectives.memory_ratio, 0.9);
  EXPECT_EQ(o.objectives.clients_ratio, 0.9);
}

TEST(RedisConfig, EveryKeyCounts) {
  const std::string file = PasswordFile();
  auto all = Read(SourceText("tests/exporters/redis-sentinel/config/everything.good.yml"));
  ASSERT_TRUE(all.ok()) << all.status();
  ASSERT_EQ(all->size(), 4u);
  EXPECT_EQ(all->at(3).drop_in_timeout, 3s);
  const DeploymentConfig& o = all->at(0);
  EXPECT_EQ(o.name, "sessions");
  ASSERT_EQ(o.sentinels.size(), 3u);
  EXPECT_FALSE(o.sentinels[0].tls);
  EXPECT_TRUE(o.sentinels[1].tls);
  EXPECT_EQ(o.sentinels[2].host, "2001:db8::5");
  EXPECT_EQ(o.masters, (std::set<std::string>{"mymaster", "cache"}));
  EXPECT_EQ(o.sentinel.password.value, "secret");
  EXPECT_EQ(o.node.user, "exporter");
  EXPECT_EQ(o.node.password, (Secret{"", file}));  // the session reads the file
  EXPECT_EQ(o.sentinel.stream.tls->ca_file, "/etc/sentinel/ca.pem");
  EXPECT_EQ(o.sentinel.stream.tls->cert_file, "/etc/sentinel/cert.pem");
  EXPECT_EQ(o.sentinel.stream.tls->key_file, "/etc/sentinel/key.pem");
  EXPECT_EQ(o.sentinel.stream.tls->server_name, "sentinel.example.org");
  EXPECT_EQ(o.sentinel.stream.tls->verify, TlsOptions::Verify::kCa);
  EXPECT_EQ(o.node.stream.tls->verify, TlsOptions::Verify::kNone);
  EXPECT_EQ(ToText(o.address_map.Dialled({"172.19.0.2", 6379})), "192.0.2.10:16379");
  EXPECT_EQ(ToText(o.address_map.Dialled({"redis-1", 6380})), "192.0.2.11:6380");
  EXPECT_EQ(ToText(o.address_map.Dialled({"172.19.0.3", 6379})), "192.0.2.12:6379");
  EXPECT_EQ(SiteOf(o.sites, "10.0.1.5:6379"), "on-premise");
  EXPECT_EQ(SiteOf(o.sites, "10.0.7.5:6379"), "cloud") << "the longest prefix";
  EXPECT_EQ(SiteOf(o.sites, "[2001:db8::5]:6379"), "on-premise");
  EXPECT_EQ(SiteOf(o.sites, "192.0.2.1:6379"), "");
  EXPECT_EQ(SiteOf(o.sites, "redis-1:6379"), "");
  EXPECT_EQ(o.expected_sentinels, 3);
  EXPECT_EQ(o.expected_replicas, 2);
  EXPECT_EQ(o.prefix, "web/");
  EXPECT_TRUE(o.redis_nodes);
  EXPECT_FALSE(all->at(1).redis_nodes);
  EXPECT_EQ(o.min_replicas_to_write, 1);
  EXPECT_EQ(o.sync_delay, Duration::zero());
  EXPECT_EQ(all->at(2).servers, (std::vector<HostPort>{{"10.0.3.5", 6379}, {"10.0.3.6", 6380}}));
  EXPECT_EQ(NodeLogin(o, "cache").user, "reader");
  EXPECT_EQ(NodeLogin(o, "mymaster").user, "exporter");
  EXPECT_TRUE(NodeLogin(o, "cache").stream.tls);
  EXPECT_EQ(o.canary.interval, 2s);
  EXPECT_EQ(o.canary.key, "ha-canary:one");
  EXPECT_EQ(all->at(1).canary.interval, 0s);
  EXPECT_EQ(o.persistence, "aof");
  EXPECT_EQ(o.objectives.replication_lag_bytes, 10 << 20);
  EXPECT_EQ(o.objectives.backlog_seconds, 300);
  EXPECT_EQ(o.objectives.failover_test_seconds, 30 * 86400);
  EXPECT_EQ(o.objectives.memory_ratio, 0.8);
  EXPECT_EQ(o.objectives.clients_ratio, 0.5);
  EXPECT_EQ(o.query_timeout, (QueryTimeout{.limit = 2s, .is_configured = true}));
  EXPECT_EQ(all->at(1).query_timeout.limit, 500ms);
  EXPECT_EQ(all->at(1).sentinels[0].port, 26379);
  for (auto& each : *all) {
    EXPECT_EQ(each.look_interval, 500ms);
    EXPECT_EQ(each.rto_objective_seconds, 20);
    EXPECT_EQ(each.rpo_objective_seconds, 60);
    EXPECT_EQ(each.forget_after, 1h);
    EXPECT_EQ(each.forget_last_replica_after, 1h);
  }
}

// The scheme of a seed says TLS for that seed; for those that are found only if all seeds say so.
TEST(RedisConfig, SchemesAskForTls) {
  auto all = Read("deployments:\n  - {name: a, sentinels: ['rediss://h']}\n"
                  "  - {name: b, sentinels: ['rediss://h2', i], prefix: b}\n");
  ASSERT_TRUE(all.ok()) << all.status();
  EXPECT_TRUE(all->at(0).sentinel.stream.tls);
  EXPECT_FALSE(all->at(1).sentinel.stream.tls);
  EXPECT_FALSE(all->at(0).node.stream.tls);
}

// As a template leaves it whose values are all comments.
TEST(RedisConfig, AnEmptyMapOfTlsIsAWarning) {
  Fields fields = Fields::FromText("c.yml", "deployments:\n  - name: a\n    sentinels: [h]\n"
                                            "    redis_tls:\n      # ca_file: x\n    sentinel_tls: {}\n");
  auto all = ReadDeployments(fields);
  ASSERT_TRUE(all.ok()) << all.status();
  EXPECT_FALSE(all->at(0).node.stream.tls);
  EXPECT_TRUE(all->at(0).sentinel.stream.tls);
  EXPECT_THAT(fields.Warnings(), testing::StartsWith("c.yml:4:5: warning: redis_tls: is empty, so"));
  EXPECT_THAT(fields.Warnings(), testing::Not(testing::HasSubstr("sentinel_tls")));
}

// What was accepted once still is, but hardly meant.
TEST(RedisConfig, SlipsAreWarnings) {
  Fields fields = Fields::FromText("c.yml", "deployments:\n  - name: a\n    sentinels: [h]\n    masters: 'shop, cache'\n"
                                            "    redis_auth: {password: \u201csecret\u201d}\n"
                                            "    address_map: [{announced: x, dialled: y}, {announced: x, dialled: z}]\n");
  ASSERT_TRUE(ReadDeployments(fields).ok());
  EXPECT_EQ(fields.Warnings(),
            "c.yml:4:14: warning: masters: 'shop, cache' is read as one name; write several as a list: [NAME, NAME]\n"
            "c.yml:5:28: warning: typographic quotes are part of the value: write \" or ' instead\n"
            "c.yml:6:59: warning: announced: 'x' is listed twice; only the first entry is used");
}

const ReadsConfig kReads = [](Fields& fields) { return ReadDeployments(fields).status(); };

TEST(RedisConfig, GoodAndBadFiles) {
  PasswordFile();
  ExpectGoodAndBadFiles("redis-sentinel", kReads);
}

TEST(RedisConfig, TheExampleIsReadAndNamesEveryKey) {
  setenv("SENTINEL_REDIS_PASSWORD", "x", 1);
  setenv("SENTINEL_SENTINEL_PASSWORD", "x", 1);
  ExpectExampleNamesEveryKey("redis-sentinel", kReads, 25);
}

}  // namespace config_test
