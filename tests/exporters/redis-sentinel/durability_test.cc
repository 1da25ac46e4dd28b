// What a restart, a flush and an eviction raise depends on whether the data is meant to last.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/redis-sentinel/single_server.h"
#include "tests/support/files.h"
#include "tests/support/report.h"

namespace durability_test {

using testing::HasSubstr;

const std::string kPage = "lost_data danger RedisDatasetReset";
const std::string kTicket = "undeclared_loss defect RedisDataMayBeLost";
const std::string kFlushTicket = "flushed defect RedisDataMayBeLost";
const std::string kFlushPage = "flushed danger RedisDatasetReset";
const std::string kWritesPage = "writes_lost danger RedisWritesLost";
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

TEST(Durability, AServerWithAReplicaIsACacheOnlyIfItEvictsAnyKey) {
  for (const std::string policy : {"noeviction", "volatile-lru", "allkeys-lru"}) {
    SingleServer server;
    server.Saves(false, false);
    server.info.memory_policy = policy;
    server.info.connected_replicas = 1;
    server.Run(5);
    server.RestartEmpty();
    server.info.connected_replicas = 0;
    server.Run(5);
    EXPECT_EQ(server.Faults(), policy == "allkeys-lru" ? "" : kPage);
  }
}

TEST(Durability, TheKeyPersistenceSettlesTheTicket) {
  for (const auto& [persistence, faults] :
       std::map<std::string, std::string>{{"", kTicket}, {"none", ""}, {"rdb", kPage}}) {
    SingleServer server;
    server.Saves(false, true);
    server.Run(5);
    server.RestartEmpty();
    server.Run(4000);
    EXPECT_THAT(RowOf(server.Status().now, "Do now on " + k1), HasSubstr("SENTINEL_PERSISTENCE=none"));
    server.Declare(persistence);
    EXPECT_EQ(server.Faults(), faults);
  }
}

TEST(Durability, OtherKeysRepairNoLoss) {
  SingleServer server("aof");
  server.Run(5);
  server.RestartEmpty();
  server.Run(5);
  for (const Database& other : {Database{0, 900, 0}, Database{0, 9000, 9000}, Database{1, 9000, 0}}) {
    server.info.databases = {other};
    server.Run(100);
    EXPECT_EQ(server.Faults(), kPage);
  }
}

TEST(Durability, ALargeCacheThatFillsAgainDoesNotRepairTheStoreBesideIt) {
  SingleServer server("aof");
  const Database store{0, 500, 0}, cache{1, 90'000, 90'000};
  server.info.databases = {store, cache};
  server.Run(5);
  server.RestartEmpty();
  server.Run(5);
  server.info.databases = {cache};
  server.Run(100);
  EXPECT_EQ(server.Faults(), kPage);
  server.info.databases = {store, cache};
  server.Run(1);
  EXPECT_EQ(server.Faults(), "");
}

TEST(Durability, AQueueWhoseKeysReturnAtOnceIsReportedForAMinute) {
  SingleServer server("aof");
  server.info.databases = {{0, 3, 0}};
  server.Run(5);
  server.info.flushes_total = server.info.full_flushes_total = 1;
  server.Run(55);
  EXPECT_EQ(server.Faults(), kFlushPage);
  server.Run(10);
  EXPECT_EQ(server.Faults(), "");
}

TEST(Durability, AQuickRestoreEndsTheLoss) {
  SingleServer server("aof");
  server.Run(5);
  server.RestartEmpty();
  server.Run(1);
  server.info.databases = {{0, 2000, 0}};
  server.Run(15);
  EXPECT_EQ(server.Faults(), kPage);
  server.Run(10);
  EXPECT_EQ(server.Faults(), "");
}

TEST(Durability, StepsDownAddUpUnlessClientsMakeThem) {
  for (const bool clients_delete : {false, true}) {
    SingleServer server("aof");
    server.Run(5);
    for (const long long keys : {1400, 1100, 800}) {
      EXPECT_EQ(server.Faults(), "");
      if (!clients_delete || keys != 1100) server.RestartEmpty();
      server.info.databases = {{0, keys, 0}};
      server.Run(5);
      server.RestartExporter();
      server.Run(5);
    }
    EXPECT_EQ(server.Faults(), clients_delete ? "" : kPage);
  }
}

TEST(Durability, EvictionsThatKeepTheSizeAreAnEventOnlyForADeclaredStore) {
  for (const std::string persistence : {"", "aof"}) {
    SingleServer server(persistence);
    server.Run(100, [&] { *server.info.evicted_keys_total += 500; });
    EXPECT_EQ(server.Faults(), persistence.empty() ? "" : "evicted defect RedisMemoryNearLimit");
    server.Run(3610);
    EXPECT_EQ(server.Faults(), "");
  }
}

TEST(Durability, AnAcceptanceCoversNoLaterLoss) {
  SingleServer server("aof");
  server.Accept(NowAt(1000).unix_seconds);
  server.Run(5);
  EXPECT_EQ(server.Faults(), "acceptance_ahead defect RedisNeedsAttention");
  server.RestartEmpty();
  server.Run(2000);
  server.RestartExporter();
  server.Run(5);
  EXPECT_EQ(server.Faults(), kPage);
}

// The server `k1` has 2000 keys and a busy client until `k2` takes over. That lacks the writes of the last seconds.
struct Pair : Replay {
  explicit Pair(const std::string& persistence) {
    DeploymentOptions options = deployment.options();
    options.persistence = persistence;
    deployment.Configure(options);
  }
  void Run(int seconds, const std::string& master, long long keys) {
    for (int i = 0; i < seconds; ++i) {
      const double at = std::floor(end) + 1;
      const auto count = static_cast<long long>(at);
      Step(SentinelEvidence(at, at + 0.01, "10.88.0.11:26379", {ViewOf("10.88.0.11:26379", master, master == k2)}));
      Info info = MasterInfo(count * 1000, master, master);
      info.unsaved_changes = count * 10;
      info.rdb_last_save_unix = 1;
      info.databases = {{0, keys, 0}};
      info.flushes_total = keys == 0;
      if (master == k2) {
        info.second_replication_id = k1;
        info.second_offset_bytes = 15'001;
      }
      Step(NodeEvidence(at + 0.1, at + 0.11, master, info));
    }
  }
  bool Has(const std::string& fault) const { return ExportedFaults(deployment, NowAt(end)).find(fault) != fault.npos; }
};

TEST(Durability, WritesLostInAFailoverAreACauseForAnHourExceptInACache) {
  for (const std::string persistence : {"", "none", "aof"}) {
    Pair pair(persistence);
    pair.Run(20, k1, 2000);
    pair.Run(5, k2, 2000);
    for (const double away : {1, 3500, 100}) {
      pair.RestartExporter(away);
      pair.Run(5, k2, 2000);
      const bool pages = persistence != "none" && pair.end < 3620;
      EXPECT_EQ(pair.Has(kWritesPage), pages);
      EXPECT_EQ(pair.Value("redis_sentinel_recent_lost_writes", R"({master_name="mymaster",kind="failover"})") > 0,
                pages);
    }
  }
}

TEST(Durability, ALossOutlastsAFailoverAndIsRepairedOnTheNewMaster) {
  Pair pair("aof");
  pair.Run(5, k1, 2000);
  pair.Run(10, k1, 0);
  pair.Run(100, k2, 0);
  EXPECT_TRUE(pair.Has(kFlushPage));
  EXPECT_FALSE(pair.Has(kWritesPage));
  pair.Run(1, k2, 1000);
  EXPECT_FALSE(pair.Has(kFlushPage));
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
  EXPECT_THAT(RowOf(server.Status().now, "Also"), HasSubstr("0 of 2000 keys"));
}

// These files lack the earlier size, so their loss is an event.
TEST(Durability, TheLossInAReleasedStateFileStaysOpen) {
  for (const std::string release : {"f00b85f7", "93d0b4f9"}) {
    const std::string saved =
        SourceText("tests/released/" + release + "/state-with-faults/redis-sentinel/redis-sentinel-exporter-jobs.json");
    const Json file = Json::Parse(saved).value();
    const double now = file.view()["saved_unix_seconds"].Number().value();
    OpenLosses losses;
    for (JsonView master : file.view()["masters"].Items()) losses.Restore(master["data"]);
    EXPECT_EQ(losses.Causes(k1, now + 3000).at(0).cause->name, "lost_data");
    EXPECT_TRUE(losses.Causes(k1, now + 3600).empty());
  }
}

TEST(Durability, OnlyTheFlushOfACacheBesideTheRealDataIsQuiet) {
  struct Case {
    std::string what;
    std::vector<Database> before, after;
    std::string faults;
    bool flushes_all = false;
  };
  const std::vector<Case> cases = {
      {"a job queue", {{0, 2000, 0}}, {{0, 3, 0}}, kFlushPage},
      {"a job queue beside a cache", {{0, 500, 0}, {1, 2000, 1997}}, {{1, 2000, 1997}}, kFlushPage},
      {"all sessions", {{1, 2000, 2000}}, {}, kFlushPage},
      {"sessions beside the canary", {{0, 1, 1}, {1, 2000, 2000}}, {{0, 1, 1}}, kFlushPage},
      {"sessions, and a counter that returns", {{0, 1, 0}, {1, 2000, 2000}}, {{0, 1, 0}}, kFlushPage, true},
      {"a queue in the database of the cache", {{0, 2000, 1997}, {1, 50, 50}}, {{1, 50, 50}}, kFlushTicket},
      {"a store beside a large cache", {{0, 90'000, 90'000}, {1, 500, 0}}, {{0, 90'000, 90'000}}, kFlushPage},
      {"a few lists beside a cache", {{0, 5, 0}, {1, 2000, 2000}}, {{1, 2000, 2000}}, kFlushTicket},
      {"a store beside a larger one", {{0, 2000, 0}, {1, 500, 0}}, {{0, 2000, 0}}, kFlushTicket},
      {"sessions beside a few locks", {{0, 5, 5}, {1, 2000, 2000}}, {{0, 5, 5}}, kFlushTicket},
      {"a cache beside a few lists", {{0, 5, 0}, {1, 2000, 1997}}, {{0, 4, 0}}, ""},
      {"a large cache beside a store", {{0, 500, 0}, {1, 90'000, 90'000}}, {{0, 500, 0}}, ""},
      {"a cache without expiry", {{0, 5000, 0}, {1, 500, 0}}, {{0, 5000, 0}}, ""},
      {"a small cache without expiry beside sessions", {{1, 5000, 5000}, {2, 20, 0}}, {{1, 5000, 5000}}, ""},
      {"a store that is already restored", {{0, 2000, 0}}, {{0, 2000, 0}}, "", true},
      {"a cache beside a queue", {{0, 50, 0}, {1, 2000, 1997}}, {{0, 40, 0}}, ""},
      {"a small cache without expiry", {{0, 5000, 0}, {1, 20, 0}}, {{0, 5000, 0}}, ""},
      {"a cache beside sessions", {{0, 50, 50}, {1, 2000, 2000}}, {{0, 50, 50}}, ""},
      {"an empty database", {{0, 2000, 0}}, {{0, 2000, 0}}, ""}};
  for (const Case& c : cases) {
    SingleServer server("aof");
    server.info.databases = c.before;
    server.Run(5);
    server.info.databases = c.after;
    server.info.flushes_total = 1;
    server.info.full_flushes_total = c.flushes_all;
    server.Run(5);
    EXPECT_EQ(server.Faults(), c.faults) << c.what;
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
  Info info;
  ReadFlushes(
      "# Commandstats\r\ncmdstat_flushdb:calls=2,usec=9,rejected_calls=5\r\n"
      "cmdstat_script|flush:calls=7\r\ncmdstat_flushall:calls=1,usec=9\r\n",
      info);
  EXPECT_EQ(info.flushes_total, 3);
  EXPECT_EQ(info.full_flushes_total, 1);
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

const WriteLook kCanaryLoss{.master_name = "mymaster", .node = k1, .status = {}, .lost_writes = 3};

TEST(Durability, TheCanarysLossIsJudgedLikeAnyOther) {
  for (const auto& [persistence, faults] :
       std::map<std::string, std::string>{{"", kTicket}, {"none", ""}, {"rdb", kWritesPage}}) {
    SingleServer server(persistence);
    server.Saves(false, true);
    server.Run(5);
    server.Post(kCanaryLoss);
    server.RestartExporter(3500);
    server.Run(5);
    EXPECT_EQ(server.Faults(), faults);
    server.Run(100);
    EXPECT_EQ(server.Faults(), "");
  }
}

TEST(Durability, TheCanaryAddsNothingToAnEmptyRestartOrToItsRepair) {
  SingleServer server("aof");
  server.Run(5);
  server.Post(kCanaryLoss);
  server.RestartEmpty();
  server.Run(100);
  EXPECT_EQ(server.Faults(), kPage);
  server.RestartEmpty();
  server.info.databases = {{0, 2000, 0}};
  server.Post(kCanaryLoss);
  server.Run(1);
  server.Post(kCanaryLoss);
  EXPECT_EQ(server.Faults(), "");
}

}  // namespace durability_test
