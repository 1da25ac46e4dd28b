// /discovery and /probe on real servers, compared with the packaged redis_exporter.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>

#include <algorithm>
#include <cmath>
#include <regex>
#include <set>

#include "tests/exporters/redis-sentinel/lab/lab.h"
#include "tests/support/loopback.h"

using namespace std::chrono_literals;
using testing::HasSubstr;

namespace probe_lab_test {

using RedisProbeLab = RedisLabTest;

// The series of redis_exporter that need more than INFO or describe that exporter itself. The manual lists them.
const std::regex kOnlyInPeer(
    "redis_(exporter_|target_scrape_|last_key_groups_|slowlog_|last_slow_|commandlog_|latency_spike_|"
    "commands_latencies_usec|config_io_threads|config_client_output_|db_keys_cached).*");
// Gauges that depend on which clients are connected at the moment, or on what the server did in the last instant.
const std::regex kMomentary(
    "redis_(memory_used_(|rss_|overhead_|dataset_)bytes|mem_.*|allocator_.*|client_recent_.*|connected_clients|"
    "instantaneous_.*|sentinel_master_last_ok_ping_reply_seconds)");

Page Get(int port, const std::string& path) { return Fetch(port, path, Deadline::In(20s)); }

Page ProbeOf(const Program& exporter, const std::string& target) {
  return Get(exporter.port(), "/probe?target=" + target);
}

Page AwaitProbe(const Program& exporter, const std::string& target, const std::function<bool(const Page&)>& condition) {
  Page page;
  EXPECT_TRUE(Eventually(60, "the probe of " + target, [&] { return condition(page = ProbeOf(exporter, target)); }))
      << page.body;
  return page;
}

bool IsUp(const Page& page) { return page.Is("redis_up", {}, 1); }

std::string TargetOf(const std::string& server) { return "lab/" + RedisLab::The().Address(server); }

// redis_exporter with its default options and all rights.
class Peer {
 public:
  explicit Peer(const std::string& server)
      : process_({"prometheus-redis-exporter", "-web.listen-address=127.0.0.1:" + std::to_string(port_),
                  "-redis.addr=" + RedisLab::The().Address(server), "-redis.user=admin", "-redis-only-metrics"},
                 {{"REDIS_PASSWORD", AdminPassword(server)}}) {}
  Page Scrape() const { return Get(port_, "/metrics"); }

 private:
  static std::string AdminPassword(const std::string& server) {
    const std::string text =
        ReadText(RedisLab::The()[server[0] == 's' ? "SENTINEL_ADMIN_PASSWORD_FILE" : "REDIS_ADMIN_PASSWORD_FILE"]);
    return text.substr(0, text.find('\n'));
  }

  const int port_ = Listen("127.0.0.1", 0, 1).port;
  Process process_;
};

// How our sample differs from the one that the peer gave before and after it, or "".
std::string Difference(const Sample& before, const Page& ours, const Page& after) {
  const std::vector<Sample> found = ours.All(before.name, before.labels);
  const std::optional<double> later = after.Get(before.name, before.labels);
  if (found.size() != 1 || !later) return "is missing";
  // Newer versions of the peer have more labels on this one.
  if (found[0].labels != before.labels && before.name != "redis_instance_info") return "has other labels";
  const auto [low, high] = std::minmax(before.value, *later);
  const double margin = std::regex_match(before.name, kMomentary) ? std::abs(high) / 2 : 0;
  const bool between = low - margin <= found[0].value && found[0].value <= high + margin;
  return between ? "" : "is " + std::to_string(found[0].value) + ", not " + std::to_string(before.value);
}

// Takes our page between two of the peer. A gauge may move back and forth meanwhile, so each series of the peer has to
// agree in one of the rounds. Returns the number of series that were compared.
std::size_t ExpectSameAsPeer(const Program& exporter, const std::string& server) {
  const Peer peer(server);
  std::set<std::pair<std::string, Labels>> agreed;
  std::string differences;
  Page before;
  Page ours;
  auto all_agree = [&] {
    before = peer.Scrape();
    ours = ProbeOf(exporter, TargetOf(server));
    const Page after = peer.Scrape();
    differences.clear();
    for (const Sample& sample : before.samples) {
      const bool sentinel_database = server[0] == 's' && sample.name.starts_with("redis_db_");
      if (sentinel_database || agreed.contains({sample.name, sample.labels}) ||
          std::regex_match(sample.name, kOnlyInPeer))
        continue;
      const std::string difference = Difference(sample, ours, after);
      if (difference.empty())
        agreed.emplace(sample.name, sample.labels);
      else
        differences += sample.name + " " + difference + "\n";
    }
    return IsUp(before) && differences.empty();
  };
  EXPECT_TRUE(Eventually(120, "agreement on " + server, all_agree)) << differences;
  for (const Sample& sample : ours.samples) {
    const std::string type = "# TYPE " + sample.name + " ";
    EXPECT_TRUE(!before.Has(sample.name) || ours.Lines(type) == before.Lines(type)) << sample.name;
  }
  return agreed.size();
}

TEST_F(RedisProbeLab, AgreesWithRedisExporter) {
  RedisExporter exporter;
  exporter.AwaitHealthy();
  const std::string master = lab.Master();
  lab.Cli(master, {"SET", "expiring", "1", "EX", "3600"});
  lab.Cli(master, {"EVAL", "redis.pcall('lpush', 'expiring', 1)", "0"});
  EXPECT_GT(ExpectSameAsPeer(exporter, master), 150u);
  EXPECT_GT(ExpectSameAsPeer(exporter, lab.Replicas()[0]), 150u);
  EXPECT_GT(ExpectSameAsPeer(exporter, "s2"), 50u);
  lab.Cli(master, {"DEL", "expiring"});
}

TEST_F(RedisProbeLab, DiscoversAllServersAndNeedsNoMoreRightsThanThePolls) {
  RedisExporter exporter("s1", {"sites: [{name: here, networks: [127.0.0.0/8]}]"});
  exporter.AwaitHealthy();
  const std::string discovery = Get(exporter.port(), "/discovery").body;
  for (auto* label : {"\"master_name\":\"mymaster\"", "\"target_site\":\"here\"", "\"server_type\":\"sentinel\""})
    EXPECT_THAT(discovery, HasSubstr(label));
  for (const std::string server : {"r1", "r2", "r3", "s1", "s2", "s3"}) {
    EXPECT_THAT(discovery, HasSubstr("\"instance\":\"" + TargetOf(server) + "\""));
    lab.Cli(server, {"ACL", "LOG", "RESET"});
    const Page page = AwaitProbe(exporter, TargetOf(server), IsUp);
    EXPECT_TRUE(page.Has("redis_instance_info", {{"tcp_port", std::to_string(lab.Port(server))}}));
    EXPECT_EQ(lab.Cli(server, {"ACL", "LOG"}).find("exporter"), std::string::npos) << server;
  }
  EXPECT_EQ(ProbeOf(exporter, "lab/127.0.0.1:1").code, 404);
}

TEST_F(RedisProbeLab, ADeniedCommandCostsOnlyItsSeries) {
  lab.Cli("s1", {"ACL", "SETUSER", "exporter", "-sentinel|ckquorum"});
  RedisExporter exporter;
  const Page page =
      AwaitProbe(exporter, TargetOf("s1"), [](const Page& p) { return p.Has("redis_sentinel_master_ok_slaves"); });
  EXPECT_TRUE(IsUp(page));
  EXPECT_FALSE(page.Has("redis_sentinel_master_ckquorum_status"));
  lab.Cli("s1", {"ACL", "SETUSER", "exporter", "+sentinel|ckquorum"});
}

TEST(RedisStandaloneProbeLab, AFrozenServerIsDownAndComesBack) {
  const TemporaryDirectory directory;
  const int port = Listen("127.0.0.1", 0, 1).port;
  const std::string address = "127.0.0.1:" + std::to_string(port);
  const Process server(
      {"redis-server", "--bind", "127.0.0.1", "--port", std::to_string(port), "--save", "", "--dir", directory / ""});
  const Program exporter(EXPORTER, "deployments: [{name: cache, servers: [\"" + address + "\"]}]\n", {});
  const std::string target = "cache/" + address;
  EXPECT_TRUE(AwaitProbe(exporter, target, IsUp).Has("redis_commands_total", {{"cmd", "info"}}));
  EXPECT_THAT(Get(exporter.port(), "/discovery").body, HasSubstr("\"master_name\":\"cache\""));

  server.Signal(SIGSTOP);
  exporter.Await(60, "a failed poll", [](const Page& page) { return page.Is("redis_sentinel_node_up", {}, 0); });
  const Page down = ProbeOf(exporter, target);
  EXPECT_TRUE(down.Is("redis_up", {}, 0));
  EXPECT_EQ(down.samples.size(), 2u);
  server.Signal(SIGCONT);
  AwaitProbe(exporter, target, IsUp);
}

TEST(RedisStandaloneProbeLab, AServerWithOnlyAUnixSocketIsWatchedLikeAnyOther) {
  const TemporaryDirectory directory;
  const std::string socket = directory / "redis.sock";
  const Process server({"redis-server", "--port", "0", "--unixsocket", socket, "--save", "", "--dir", directory / ""});
  const Program exporter(EXPORTER,
                         "deployments: [{name: cache, servers: ['unix://" + socket +
                             "'], redis_tls: {}, application: {}, canary: {enabled: true}}]\n",
                         {});
  exporter.Await(60, "all clients succeed", [](const Page& page) {
    return page.Is("ha_service_up", {}, 1) && page.Get("redis_sentinel_canary_writes_total") > 0 &&
           page.Is("sentinel_exporter_collector_success", {{"collector", "redis_application"}}, 1);
  });
  AwaitProbe(exporter, "cache/" + socket, IsUp);
  EXPECT_THAT(Get(exporter.port(), "/discovery").body, HasSubstr("\"instance\":\"cache/" + socket + "\""));

  server.Signal(SIGTERM);
  exporter.Await(60, "the outage and its cause", [&](const Page& page) {
    return page.Is("ha_service_up", {}, 0) && page.Has("ha_cause_info", {{"cause", "not_running"}});
  });
  EXPECT_TRUE(ProbeOf(exporter, "cache/" + socket).Is("redis_up", {}, 0));
}

}  // namespace probe_lab_test
