#include "exporters/redis-sentinel/probe/prober.h"

#include <future>

#include <gtest/gtest.h>

#include "common/scrape/probe_page.h"
#include "exporters/redis-sentinel/page/page.h"
#include "tests/exporters/redis-sentinel/responding_redis.h"
#include "tests/support/page.h"

using namespace std::chrono_literals;

namespace prober_test {

// Probes a scripted node after one poll of it, which failed unless `poll` is OK.
Page ProbeAfter(const absl::Status& poll, int port, absl::Status& status, Duration poll_timeout = 10s) {
  const HostPort address{"127.0.0.1", port};
  DeploymentOptions options;
  options.servers = {address};
  options.masters = {"cache"};
  auto board = std::make_shared<DeploymentBoard>(Deployment(options), kDeploymentRenderer);
  const NodeLook look{ToText(address), poll, poll.ok() ? std::optional(Info()) : std::nullopt};
  board->Post({{"redis", Clock::now(), Clock::now()}, look});
  RedisConnectionOptions connection;
  connection.stream = {address.host, port, {}};
  ProbePage page;
  status = ServerProber(board, ToText(address), connection, {poll_timeout}).Probe(Deadline::In(30s), page);
  return ReadPage(page.Render());
}

void ServeInfo(const Socket& client) {
  if (HeardCommand(client, {"INFO", "ALL"})) Say(client, Bulk("connected_clients:7\r\n"));
}

TEST(ServerProber, SendsOnlyInfoToANode) {
  Peer node(ServeInfo);
  absl::Status status;
  const Page page = ProbeAfter(absl::OkStatus(), node.port(), status);
  EXPECT_TRUE(status.ok()) << status;
  EXPECT_EQ(page.Get("redis_up"), 1);
  EXPECT_EQ(page.Get("redis_connected_clients"), 7);
}

TEST(ServerProber, WaitsThreeQueryTimeoutsAtMost) {
  Peer node([](const Socket& client) { AwaitClose(client); });  // It hangs up before the request's own deadline.
  absl::Status status;
  EXPECT_EQ(ProbeAfter(absl::OkStatus(), node.port(), status, 5ms).Get("redis_up"), 0);
  EXPECT_TRUE(absl::IsDeadlineExceeded(status)) << status;
}

TEST(ServerProber, ReportsAFailedPollWithoutContactingTheNode) {
  Peer node(ServeInfo);
  absl::Status status;
  const Page page = ProbeAfter(absl::DeadlineExceededError("the poll timed out"), node.port(), status);
  EXPECT_EQ(status.message(), "the poll timed out");
  EXPECT_EQ(page.Get("redis_up"), 0);
  EXPECT_EQ(page.Get("redis_exporter_last_scrape_error", {{"err", "no response"}}), 1);
  EXPECT_EQ(page.samples.size(), 2u);
  EXPECT_EQ(node.connections(), 0);
}

TEST(ServerProber, AsksASentinelOnlyAboutTheWatchedMastersOfItsLastPoll) {
  std::atomic<bool> heard_all = false;
  Peer sentinel([&](const Socket& client) {
    const Batch expected = {{"INFO", "ALL"},
                            {"SENTINEL", "MASTERS"},
                            {"SENTINEL", "REPLICAS", "cache"},
                            {"SENTINEL", "SENTINELS", "cache"},
                            {"SENTINEL", "CKQUORUM", "cache"}};
    heard_all = std::ranges::all_of(expected, [&](auto& command) { return HeardCommand(client, command); });
    Say(client, Bulk("") + "*0\r\n*0\r\n*0\r\n+OK\r\n");
    AwaitClose(client);
  });
  const HostPort address{"127.0.0.1", sentinel.port()};
  DeploymentOptions options;
  options.sentinels = {{address.host, address.port, false}};
  options.masters = {"cache"};
  auto board = std::make_shared<DeploymentBoard>(Deployment(options), kDeploymentRenderer);
  RedisConnectionOptions connection;
  connection.stream = {address.host, address.port, {}};
  const auto probe_after = [&](const SentinelLook& poll) {
    board->Post({{"sentinel", Clock::now(), Clock::now()}, poll});
    ProbePage page;
    return ServerProber(board, ToText(address), connection, {10s}).Probe(Deadline::In(30s), page);
  };
  const absl::Status timeout = absl::DeadlineExceededError("the poll timed out");
  EXPECT_EQ(probe_after({ToText(address), timeout, std::nullopt, {}}).message(), timeout.message());
  EXPECT_EQ(sentinel.connections(), 0);
  EXPECT_EQ(probe_after({ToText(address), absl::OkStatus(), Info(), {}, 0, {"billing", "cache"}, {"cache"}}),
            absl::OkStatus());
  EXPECT_TRUE(heard_all);
}

// Probes a scripted server twice as a drop-in does, after a poll that has failed. Returns the second page.
Page ProbeAsDropIn(int port) {
  auto board = std::make_shared<DeploymentBoard>(Deployment(DeploymentOptions()), kDeploymentRenderer);
  board->Post({{"redis", Clock::now(), Clock::now()}, NodeLook{"node", absl::DeadlineExceededError("slow"), {}}});
  RedisConnectionOptions connection;
  connection.stream = {"127.0.0.1", port, {}};
  ServerProber prober(board, "node", connection, {1ns}, {}, 30s);
  ProbePage first, second;
  prober.Probe(Deadline::In(30s), first).IgnoreError();
  EXPECT_EQ(prober.Probe(Deadline::In(30s), second), absl::OkStatus());
  return ReadPage(second.Render());
}

TEST(ServerProber, ADropInLogsInForEachRequestEvenAfterARejection) {
  std::atomic<int> logins = 0;
  Peer node([&](const Socket& client) {
    if (++logins > 1) return ServeInfo(client);
    if (HeardCommand(client, {"INFO", "ALL"})) Say(client, "-NOAUTH Authentication required.\r\n");
  });
  EXPECT_EQ(ProbeAsDropIn(node.port()).Get("redis_up"), 1);
  EXPECT_EQ(logins, 2);
}

TEST(ServerProber, ADropInServesTheStateOfACluster) {
  Peer node([](const Socket& client) {
    if (HeardCommand(client, {"INFO", "ALL"})) Say(client, Bulk("# Cluster\r\ncluster_enabled:1\r\n"));
    if (HeardCommand(client, {"CLUSTER", "INFO"}))
      Say(client, Bulk("cluster_state:fail\r\ncluster_stats_messages_sent:9\r\n"));
    AwaitClose(client);
  });
  const Page page = ProbeAsDropIn(node.port());
  EXPECT_EQ(page.Get("redis_cluster_state"), 0);
  EXPECT_EQ(page.Get("redis_cluster_messages_sent_total"), 9);
}

TEST(ServerProber, AnEndlessListOfOneMasterCostsNoOtherItsSeries) {
  const auto master = [](const std::string& name) {
    Command fields = {"name", name, "ip", "192.0.2.1", "runid", "", "flags", "master"};
    for (const char* field :
         {"port", "quorum", "last-ping-sent", "last-ok-ping-reply", "info-refresh", "config-epoch",
          "down-after-milliseconds", "num-slaves", "num-other-sentinels", "failover-timeout", "parallel-syncs"})
      fields.insert(fields.end(), {field, "1"});
    return FormatCommand(fields);
  };
  Peer sentinel = Responding([&](const Reply& command) -> std::string {
    const std::string& subcommand = command.items.at(1).text;
    if (subcommand == "ALL") return Bulk("#\r\nsentinel_masters:2\r\nmaster0:name=a\r\nmaster1:name=b\r\n");
    if (subcommand == "MASTERS") return "*2\r\n" + master("a") + master("b");
    return subcommand == "REPLICAS" && command.items.at(2).text == "a" ? "*1000000\r\n" : "*0\r\n";
  });
  const Page page = ProbeAsDropIn(sentinel.port());
  EXPECT_EQ(page.All("redis_sentinel_master_setting_ckquorum").size(), 2u);
  EXPECT_EQ(page.Get("redis_sentinel_master_ok_slaves", {{"master_name", "b"}}), 0);
}

TEST(ServerProber, DoesNotWaitForTheVerdict) {
  Peer node(ServeInfo);
  auto board = std::make_shared<DeploymentBoard>(Deployment(DeploymentOptions()), kDeploymentRenderer);
  RedisConnectionOptions connection;
  connection.stream = {"127.0.0.1", node.port(), {}};
  ServerProber prober(board, "node", connection, {10s});
  ProbePage page;
  std::future<absl::Status> probed;
  board->With([&](const Deployment&) {
    probed = std::async(std::launch::async, [&] { return prober.Probe(Deadline::In(30s), page); });
    EXPECT_EQ(probed.wait_for(60s), std::future_status::ready);
  });
  EXPECT_EQ(probed.get(), absl::OkStatus());
}

}  // namespace prober_test
