// What a restart, a flush and an eviction raise depends on whether the data is meant to last.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "exporters/redis-sentinel/eyes/write_canary.h"
#include "tests/exporters/redis-sentinel/single_server.h"
#include "tests/support/report.h"

namespace durability_test {

using testing::HasSubstr;

const std::string kPage = "lost_data danger RedisDatasetReset";
const std::string kTicket = "undeclared_loss defect RedisNeedsAttention";
const std::string kFlushTicket = "flushed defect RedisNeedsAttention";
const std::string kNode = R"({master_name="mymaster",node=")" + k1 + R"("})";

TEST(Durability, OnlyALossThatPagesIsCounted) {
  for (const bool aof : {false, true}) {
    SingleServer server;
    server.Saves(aof, true);
    server.Run(5);
    server.RestartEmpty();
    server.Run(5);
    EXPECT_EQ(server.Faults(), aof ? kPage : kTicket);
    EXPECT_EQ(server.Value("redis_sentinel_dataset_resets_total", kNode), aof);
  }
}

TEST(Durability, ALossIsJudgedByTheSetUpBeforeIt) {
  for (const bool was_cache : {false, true})
    for (const bool exporter_restarts : {false, true}) {
      SingleServer server;
      server.Saves(!was_cache, false);
      server.Run(5);
      if (exporter_restarts) server.RestartExporter(600);
      server.RestartEmpty();
      server.Saves(was_cache, false);
      server.Run(5);
      EXPECT_EQ(server.Faults(), was_cache ? "" : kPage);
    }
}

TEST(Durability, ASingleServerThatCrashesLosesTheKeysSinceItsSnapshot) {
  struct Case {
    std::string what;
    long long expiring, changes_per_second, loaded;
    std::string faults;
  };
  for (const Case& c : std::vector<Case>{{"a crash", 0, 5, 1500, kTicket},
                                         {"a clean shutdown", 0, 5, 1995, ""},
                                         {"workers drain a queue until the shutdown", 0, 400, 1500, ""},
                                         {"keys expire just before the shutdown", 500, 5, 1500, ""}}) {
    SingleServer server;
    server.Saves(false, true);
    server.info.databases = {{0, 2000, c.expiring}};
    server.info.unsaved_changes = 500;
    server.Run(5, [&] { *server.info.unsaved_changes += c.changes_per_second; });
    server.RestartEmpty();
    server.info.loading = true;
    server.info.loaded_keys = 0;
    server.Run(2);
    server.info.loading = false;
    server.info.loaded_keys = c.loaded;
    server.info.databases = {{0, c.loaded, 0}};
    server.Run(5);
    EXPECT_EQ(server.Faults(), c.faults) << c.what;
  }
}

TEST(Durability, AServerWithAReplicaIsNoCache) {
  SingleServer server;
  server.Saves(false, false);
  server.info.connected_replicas = 1;
  server.Run(5);
  server.RestartEmpty();
  server.info.connected_replicas = 0;
  server.Run(5);
  EXPECT_EQ(server.Faults(), kPage);
}

TEST(Durability, TheTicketNamesTheKeyAndEndsAfterAnHourOrOnceThatIsSet) {
  for (const std::string persistence : {"", "none", "rdb"}) {
    SingleServer server;
    server.Saves(false, true);
    server.Run(5);
    server.RestartEmpty();
    server.Run(900);
    EXPECT_THAT(RowOf(server.Status().now, "Why"), HasSubstr("the key persistence"));
    server.Declare(persistence);
    EXPECT_EQ(server.Faults(), persistence.empty() ? kTicket : "");
    server.Run(2710);
    EXPECT_EQ(server.Faults(), "");
  }
}

TEST(Durability, ALossStaysOnThePageWhileTheServerIsDown) {
  SingleServer server;
  server.Run(5);
  server.RestartEmpty();
  server.Run(5);
  server.error = SystemError(k1, ECONNREFUSED);
  server.RestartExporter();
  server.Run(10);
  EXPECT_EQ(server.Faults(), kPage + ",not_running outage RedisNoMaster");
  EXPECT_THAT(RowOf(server.Status().now, "Also"), HasSubstr("it lost data"));
}

TEST(Durability, TheLossInAStateFileOfVersion04IsThatOfTheMaster) {
  SingleServer server;
  server.Run(5);
  std::string saved = server.deployment.Save(NowAt(server.end));
  const std::string losses = R"("losses":[])";
  saved.replace(saved.find(losses), losses.size(), R"("lost_unix_seconds":)" + std::to_string(NowAt(0).unix_seconds));
  server.deployment = Deployment(server.deployment.options());
  ASSERT_TRUE(server.deployment.Restore(saved, NowAt(server.end)).ok());
  server.Run(5);
  EXPECT_EQ(server.Faults(), kPage);
}

TEST(Durability, OnlyTheFlushOfACacheBesideTheRealDataIsQuiet) {
  struct Case {
    std::string what;
    std::vector<Database> before, after;
    bool is_reported;
  };
  const std::vector<Case> cases = {
      {"a job queue", {{0, 2000, 0}}, {{0, 3, 0}}, true},
      {"a queue in the database of the cache", {{0, 2000, 1997}, {1, 50, 50}}, {{1, 50, 50}}, true},
      {"a queue beside a larger store", {{0, 2000, 0}, {1, 50, 0}}, {{0, 2000, 0}}, true},
      {"all sessions", {{0, 2000, 2000}}, {}, true},
      {"a cache beside a queue", {{0, 5, 0}, {1, 2000, 1997}}, {{0, 4, 0}}, false},
      {"a cache beside a drained queue", {{1, 2000, 1997}}, {}, false},
      {"a cache beside a queue of one key", {{0, 1, 0}, {1, 2000, 1997}}, {{0, 1, 0}}, false},
      {"a cache beside sessions", {{0, 50, 50}, {1, 2000, 2000}}, {{0, 50, 50}}, false},
      {"an empty database", {{0, 2000, 0}}, {{0, 2000, 0}}, false}};
  for (const Case& c : cases) {
    SingleServer server("aof");
    server.info.databases = c.before;
    server.Run(5);
    server.info.databases = c.after;
    server.info.flushes_total = 1;
    server.Run(5);
    EXPECT_EQ(server.Faults(), c.is_reported ? kFlushTicket : "") << c.what;
  }
}

TEST(Durability, AQueueThatWorkersDrainIsNoLoss) {
  SingleServer server("aof");
  server.info.flushes_total = 3;
  server.Run(5);
  server.info.databases.emplace();
  server.Run(5);
  EXPECT_EQ(server.Faults(), "");
}

TEST(Durability, FlushesAreCountedByTheirCalls) {
  EXPECT_EQ(ReadFlushes("# Commandstats\r\ncmdstat_flushdb:calls=2,usec=9,rejected_calls=5\r\n"
                        "cmdstat_script|flush:calls=7\r\ncmdstat_flushall:calls=1,usec=9\r\n"),
            3);
}

TEST(Durability, AStoreThatIsAboutToEvictIsNearItsLimit) {
  for (const std::string persistence : {"", "none", "aof"}) {
    SingleServer server(persistence);
    server.info.memory_policy = "allkeys-lru";
    server.info.memory_max_bytes = 100;
    server.info.memory_used_bytes = 95;
    server.Run(5);
    EXPECT_EQ(server.Faults(), persistence == "aof" ? "memory_near_limit defect RedisMemoryNearLimit" : "");
  }
}

TEST(Durability, TheCanarysLossOfUndeclaredDataIsTheTicket) {
  WriteCanary canary(std::chrono::hours(1));
  EXPECT_FALSE(canary.Step(50, At(0), At(0.1), "one process", /*counts_loss=*/false));
  EXPECT_TRUE(canary.Step(20, At(1), At(1.1), "another", /*counts_loss=*/false));
  Samples samples;
  canary.Show(std::chrono::seconds(1), samples);
  EXPECT_EQ(ValueIn(samples, "redis_sentinel_canary_lost_writes_total"), 0);

  for (const bool snapshots : {false, true}) {
    SingleServer server;
    server.Saves(false, snapshots);
    server.Run(5);
    server.Post(WriteLook{.master_name = "mymaster", .node = k1, .status = {}, .found_loss = true});
    EXPECT_EQ(server.Faults(), snapshots ? kTicket : "");
  }
}

}  // namespace durability_test
