#include <gtest/gtest.h>

#include "tests/support/reload.h"

#include "exporters/redis-sentinel/groups.h"
#include "tests/exporters/redis-sentinel/replay.h"

namespace reload_test {

constexpr char kText[] = R"(
deployments:
  - name: sessions
    sentinels: ["10.88.0.11:26379"]
    sentinel_auth: {user: exporter, password: sentinel}
    redis_auth: {user: exporter, password: redis}
    sentinel_tls: {ca_file: /ca.pem, cert_file: /cert.pem, key_file: /key.pem, server_name: one, verify: ca}
    address_map: [{announced: 10.88.0.12, dialled: 192.0.2.11}]
    canary: {enabled: true, interval: 2s, name: one}
    masters: [mymaster]
    routes: {rw: proxy}
    application: {user: app, password: shop, command: GET a}
    query_timeout: 2s
    read_settings: true
watch: {interval: 500ms}
objectives: {rto: 20s}
)";

// The nodes that a Sentinel would name.
void Learn(const std::vector<Group>& groups) {
  auto board = std::dynamic_pointer_cast<DeploymentBoard>(groups.at(0).judge);
  ASSERT_TRUE(board);
  const std::string sentinel = "10.88.0.11:26379";
  auto heard = SentinelEvidence(0, 0, sentinel, {ViewOf(sentinel, kNodes[0])});
  heard.begin = heard.end = Clock::now();
  board->Post(std::move(heard));
}

TEST(RedisReload, ReplacesTheEyesThatUseAChangedKey) {
  const std::set<std::string> none, sentinels = {"sentinel", "sentinel_events", "sentinel_new_client"},
                                    nodes = {"redis", "redis_canary", "redis_new_client", "redis_route"};
  ExpectReloadsReplace(
      LoadDeployments, kText,
      {
          {"password: sentinel", "password: other", sentinels},
          {"password: redis", "password: other", nodes},
          {"ca_file: /ca.pem", "ca_file: /other.pem", sentinels},
          {"key_file: /key.pem", "key_file: /other.pem", sentinels},
          {"server_name: one", "server_name: two", sentinels},
          {"verify: ca", "verify: none", sentinels},
          {"dialled: 192.0.2.11",
           "dialled: 192.0.2.12",
           {"redis", "redis_application", "redis_new_client", "sentinel", "sentinel_events", "sentinel_new_client"}},
          {"interval: 2s", "interval: 3s", {"redis_canary"}},
          {"2s, name: one", "2s, name: two", {"redis_canary"}},
          {"query_timeout: 2s",
           "query_timeout: 3s",
           {"redis", "redis_application", "redis_canary", "redis_new_client", "redis_route", "sentinel",
            "sentinel_events", "sentinel_new_client"}},
          {"interval: 500ms", "interval: 600ms", {"redis", "redis_route"}},
          {"rw: proxy", "rw: other", {"redis_route"}},
          {"password: shop", "password: other", {"redis_application", "redis_route"}},
          {"command: GET a", "command: GET b", {"redis_application", "redis_route"}},
          {"read_settings: true", "read_settings: false", {"redis"}},
          {"read_settings: true", "read_settings: true\n    persistence: none", {"redis"}},
          {"read_settings: true", "read_settings: true\n    accept_data_loss: 2026-03-01T12:00:00Z", none},
          {"read_settings: true", "read_settings: true\n    transient: 1", none},
          {"rto: 20s", "rto: 30s", none},
          {"read_settings: true", "read_settings: true\n    objectives: {rto: 1m}", none},
      },
      Learn);
}

TEST(RedisDiscovery, PassesTheUsersLabelsOn) {
  Fields fields = Fields::FromText("test.yml", "deployments: [{name: a, servers: 10.0.0.1, labels: {service: shop}}]");
  const auto groups = LoadDeployments(fields, {});
  ASSERT_TRUE(groups.ok()) << groups.status();
  const ProbeTarget::Labels labels = groups->at(0).probes().at(0).labels;
  EXPECT_EQ(labels.back().first + "=" + labels.back().second, "service=shop");
}

}  // namespace reload_test
