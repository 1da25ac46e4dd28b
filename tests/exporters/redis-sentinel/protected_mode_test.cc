// Protected mode refuses every client from another host.
#include <cmath>

#include <gtest/gtest.h>

#include "exporters/redis-sentinel/answer_error.h"
#include "tests/exporters/redis-sentinel/deployed.h"
#include "tests/exporters/redis-sentinel/single_server.h"

namespace protected_mode_test {

const absl::Status kDenied = Named(k1, ErrorOf("DENIED Redis is running in protected mode"));
const std::string kOutage = "protected_mode outage RedisNoMaster";

TEST(ProtectedMode, IsAnOutageOfAServerThatUsedToRespond) {
  for (const bool exporter_restarts : {false, true}) {
    SingleServer server;
    server.Run(5);
    if (exporter_restarts) server.RestartExporter(3600);
    server.error = kDenied;
    server.Run(30);
    EXPECT_EQ(server.Faults(), kOutage);
    server.RestartExporter();
    server.Run(10);
    EXPECT_EQ(server.Faults(), kOutage);
    EXPECT_GT(server.Value("ha_open_outage_seconds"), 35);
    server.error = absl::OkStatus();
    server.Run(5);
    EXPECT_EQ(server.Status().now.grade, Grade::kGood);
  }
}

TEST(ProtectedMode, IsAnOutageAlthoughOldSessionsContinue) {
  SingleServer server;
  server.Run(5);
  server.Run(10, [&] { server.Post(NewClientLook{k1, kDenied}); });
  EXPECT_EQ(server.Value("ha_service_up"), 0);
  EXPECT_EQ(server.Faults(), kOutage);
}

TEST(ProtectedMode, IsUnknownForAServerThatHasNeverResponded) {
  SingleServer server;
  server.error = kDenied;
  server.Run(30);
  EXPECT_TRUE(std::isnan(server.Value("ha_service_up")));
  EXPECT_EQ(server.Faults(), "protected_mode danger RedisNobodyLooking");
}

TEST(ProtectedMode, OfAllSentinelsKeepsClientsFromTheMaster) {
  Replay replay;
  for (int second = 0; second < 20; ++second) {
    for (RedisEvidence poll : AllSentinels(second, k1)) {
      auto& look = std::get<SentinelLook>(poll.seen);
      if (second >= 10) look = {look.sentinel, kDenied, std::nullopt, {}};
      replay.Step(poll);
    }
    replay.Step(NodeEvidence(second + 0.1, second + 0.2, k1, MasterInfo()));
  }
  EXPECT_EQ(replay.Value("ha_service_up"), 0);
}

}  // namespace protected_mode_test
