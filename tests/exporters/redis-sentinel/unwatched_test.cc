// A measurement that fails at a server that responds is named on the status page, and raises the general ticket.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "exporters/redis-sentinel/answer_error.h"
#include "exporters/redis-sentinel/eyes/node_eye.h"
#include "tests/exporters/redis-sentinel/fake_redis.h"
#include "tests/exporters/redis-sentinel/single_server.h"
#include "tests/support/report.h"

namespace unwatched_test {

using namespace std::chrono_literals;
using testing::HasSubstr;

const std::string kTicket = "unwatched defect RedisNeedsAttention";

TEST(Unwatched, ThePartsOfInfoThatCannotBeReadAreNamed) {
  struct Case {
    std::string info, statistics, subject;
  };
  const std::string offset = "master_repl_offset:0\r\n", keyspace = "# Keyspace\r\n";
  const std::string statistics = Bulk("# Commandstats\r\ncmdstat_info:calls=1\r\n");
  const std::vector<Case> cases = {
      {offset + keyspace, statistics, ""},
      {offset + keyspace, "-ERR unsupported section\r\n", "flushes"},
      {offset + keyspace, Bulk(""), "flushes"},
      {offset, statistics, "the loss of data"},
      {keyspace, statistics, "the loss of data"},
      {offset + keyspace + "db0:garbled\r\n", statistics, "the loss of data"},
      {offset + keyspace + "connected_slaves:1\r\nslave0:garbled\r\n", statistics, "its replicas"},
      {offset + keyspace + "# Errorstats\r\nerrorstat_ERRORSTATS_DISABLED:count=1\r\n", statistics,
       "rejected requests"}};
  for (const Case& c : cases) {
    const Peer node([&](const Socket& client) {
      if (HeardCommand(client, {"INFO"}) && HeardCommand(client, {"INFO", "commandstats"}))
        Say(client, Bulk("role:master\r\n" + c.info) + c.statistics);
      AwaitClose(client);
    });
    const std::string name = "127.0.0.1:" + std::to_string(node.port());
    const auto board = std::make_shared<DeploymentBoard>(Deployment(WithoutSentinel({name})), kDeploymentRenderer);
    RedisConnectionOptions connection;
    connection.stream = {"127.0.0.1", node.port(), {}};
    NodeEye eye(board, name, connection, 1s, {30s}, /*read_settings=*/false, /*has_sentinels=*/false,
                /*counts_flushes=*/true);
    ASSERT_EQ(eye.Look(Deadline::In(30s)).status, absl::OkStatus());
    const FailedMeasurements failed = board->With(
        [&](const Deployment& d) { return d.sets().at("mymaster").members().nodes.Of(name).last.value().failed; });
    EXPECT_EQ(failed.empty() ? "" : failed.begin()->first, c.subject) << c.info;
  }
}

TEST(Unwatched, RejectedSettingsCountIfTheyWereRequestedOrHaveBeenRead) {
  for (const bool is_requested : {false, true})
    for (const bool were_read : {false, true}) {
      SettingsQuery query(/*read_settings=*/true, /*has_sentinels=*/false, is_requested);
      const auto poll = [&](Duration elapsed, const absl::StatusOr<Reply>& reply) {
        Batch batch;
        query.AddTo(batch, Instant() + elapsed);
        query.TakeFrom(Results(batch.size(), reply), Instant() + elapsed);
      };
      if (were_read) poll(0min, Reply());
      poll(1min, ErrorOf("LOADING"));
      EXPECT_TRUE(query.Failures().empty());
      poll(2min, ErrorOf("NOPERM no"));
      poll(3min, Reply());
      EXPECT_EQ(query.Failures().contains("its settings"), is_requested || were_read);
    }
}

TEST(Unwatched, TheStatusNamesTheMeasurementAndItsErrorUntilItWorksAgain) {
  SingleServer server("aof");
  server.Run(5);
  RedisEvidence poll = NodeEvidence(server.end + 0.1, server.end + 0.2, k1, server.info);
  std::get<NodeLook>(poll.seen).failed = {{"flushes", "ERR unsupported"}};
  server.Step(poll);
  EXPECT_EQ(server.Faults(), kTicket);
  EXPECT_THAT(RowOf(server.Status().now, "Why"), HasSubstr("cannot watch flushes (ERR unsupported)"));
  server.Run(1);
  EXPECT_EQ(server.Faults(), "");
}

TEST(Unwatched, ACanaryWithoutItsRightsIsReported) {
  SingleServer server("aof");
  for (const absl::Status& status : {ErrorOf("NOPERM no"), absl::OkStatus()}) {
    server.Run(5, [&] { server.Post(WriteLook{"mymaster", k1, status}); });
    EXPECT_EQ(server.Faults(), status.ok() ? "" : kTicket);
  }
}

TEST(Unwatched, LoginsThatKeepTimingOutAreReportedAlthoughOtherClientsConnect) {
  for (const bool is_application : {false, true}) {
    SingleServer server("aof");
    server.info.connections_total = 0;
    absl::Status status = absl::DeadlineExceededError("timed out");
    const auto log_in = [&] {
      ++*server.info.connections_total;
      if (is_application)
        server.Post(ApplicationLook{"mymaster", k1, status});
      else
        server.Post(NewClientLook{k1, status});
    };
    server.Run(50, log_in);
    EXPECT_EQ(server.Faults(), "");
    server.Run(20, log_in);
    EXPECT_EQ(server.Faults(), kTicket);
    status = absl::OkStatus();
    server.Run(1, log_in);
    EXPECT_EQ(server.Faults(), "");
  }
}

}  // namespace unwatched_test
