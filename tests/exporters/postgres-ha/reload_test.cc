#include <gtest/gtest.h>

#include <algorithm>

#include "tests/support/reload.h"

#include "exporters/postgres-ha/groups.h"

namespace reload_test {

constexpr char kText[] = R"(
defaults: {user: exporter, password: secret, database: postgres, sslmode: prefer, query_timeout: 500ms}
watch: {interval: 250ms, route_interval: 5s, canary_interval: 15s, disk_test: true}
heartbeat: {enabled: true, interval: 1s}
clusters:
  - name: sentinel
    site: on-premise
    patroni: "https://10.0.0.11:8008"
    patroni_tls: {ca_file: /patroni.pem}
    members: [{name: pg1, host: 10.0.0.13, port: 5432}]
    routes: {rw: "10.0.0.10:5432", ro_accepts_primary: true, ro: "10.0.0.10:5433"}
    haproxy: [{url: "http://10.0.0.10:7000/;csv", rw_proxy: primary, user: stats, password: proxy}]
    etcd: {endpoints: "https://10.0.0.21:2379", watch: true, scope: main, ca_file: /etcd.pem}
    sslrootcert: /root.pem
objectives: {rto: 120s}
anchors: ["10.0.0.1:53"]
)";

TEST(PostgresReload, ReplacesTheEyesThatUseAChangedKey) {
  const std::set<std::string> none, etcd = {"etcd", "etcd_watch"}, routes = {"route_fresh", "route_kept"},
                                    sql = {"postgres", "canary", "route_fresh", "route_kept"};
  ExpectReloadsReplace(LoadGroups, kText,
                       {
                           {"user: exporter", "user: other", sql},
                           {"password: secret", "password: other", sql},
                           {"database: postgres", "database: other", sql},
                           {"sslmode: prefer", "sslmode: verify-full", sql},
                           {"sslrootcert: /root.pem", "sslrootcert: /other.pem", sql},
                           {"interval: 250ms", "interval: 300ms", {"postgres"}},
                           {"route_interval: 5s", "route_interval: 6s", {"route_fresh"}},
                           {"canary_interval: 15s", "canary_interval: 16s", {"canary"}},
                           {"disk_test: true", "disk_test: false", {"canary"}},
                           {"interval: 1s", "interval: 2s", {"canary"}},
                           {"patroni: \"https://10.0.0.11:8008\"", "patroni: \"https://10.0.0.12:8008\"", {"patroni"}},
                           {"/patroni.pem", "/other.pem", {"patroni"}},
                           {"host: 10.0.0.13", "host: 10.0.0.14", {"postgres", "canary"}},
                           {"port: 5432", "port: 5433", {"postgres", "canary"}},
                           {"rw: \"10.0.0.10:5432\"", "rw: \"10.0.0.10:5434\"", routes},
                           {"ro_accepts_primary: true", "ro_accepts_primary: false", routes},
                           {"rw_proxy: primary", "rw_proxy: writes", {"haproxy"}},
                           {"user: stats", "user: other", {"haproxy"}},
                           {"password: proxy", "password: other", {"haproxy"}},
                           {"scope: main", "scope: other", {"etcd_watch"}},
                           {"/etcd.pem", "/other.pem", etcd},
                           {"10.0.0.1:53", "10.0.0.2:53", {"anchor"}},
                           {"rto: 120s", "rto: 60s", none},
                       });
}

TEST(PostgresReload, ReplacesTheEyesOnOtherClients) {
  ExpectReloadsReplace(LoadGroups, R"(
clusters:
  - members: [{host: 10.0.0.13}]
    accept_data_loss: 2026-03-01T12:00:00Z
    transient: jobs
    objectives: {replication_lag: 5m}
    pgbouncer: {addresses: "10.0.0.13:6432", user: stats}
    application: {user: shop, statement: select 2}
objectives: {lock_queue: 5}
)",
                       {{"user: stats", "user: other", {"pgbouncer"}},
                        {"select 2", "select 3", {"application"}},
                        {"2026-03-01", "2026-03-02", {}},
                        {"replication_lag: 5m", "replication_lag: 1m", {}},
                        {"lock_queue: 5", "lock_queue: 6", {}}});
}

TEST(PostgresDiscovery, PassesLabelsOnToEachSite) {
  Fields config = Fields::FromText("test.yml", R"(
clusters:
  - {site: a, members: [{name: pg1, host: 10.0.0.1}], labels: {team: shop, zone: a}}
  - {site: b, members: [{name: pg2, host: 10.0.0.2}], labels: {zone: b}}
)");
  const auto groups = LoadGroups(config, {});
  ASSERT_TRUE(groups.ok()) << groups.status();
  const ProbeTarget::Labels expected = {
      {"pg_cluster", "postgres"}, {"target_site", "b"}, {"member", "pg2"}, {"team", "shop"}, {"zone", "b"}};
  EXPECT_EQ(groups->at(0).probes().at(1).labels, expected);
}

TEST(PostgresTargets, SitesThatShareAnEtcdLookItsNameUpOnce) {
  Fields config = Fields::FromText("test.yml", R"(
clusters:
  - {site: a, patroni: "http://10.0.0.1:8008", etcd: {endpoints: ["http://etcd.test:2379"]}}
  - {site: b, patroni: "http://10.0.0.2:8008", etcd: {endpoints: ["http://etcd.test:2379"]}}
)");
  const auto groups = LoadGroups(config, {});
  ASSERT_TRUE(groups.ok()) << groups.status();
  EXPECT_EQ(std::ranges::count(groups->at(0).targets(), "etcd_name", &Target::kind), 1);
}

}  // namespace reload_test
