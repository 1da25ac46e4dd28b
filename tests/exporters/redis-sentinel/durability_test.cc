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
    server.Run(50);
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
      server.Run(50);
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
    server.Run(50);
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
    server.Run(3500);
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
  server.RestoreKeys({store, cache});
  server.Run(1);
  EXPECT_EQ(server.Faults(), "");
}

TEST(Durability, AQueueWhoseKeysReturnAtOnceIsReportedForAnHour) {
  for (const bool flushes_all : {false, true}) {
    SingleServer server("aof");
    server.info.databases = {{0, 3, 0}};
    server.info.memory_used_bytes = flushes_all ? 1'000'000 : 2'000'000;
    server.Run(5);
    server.info.memory_used_bytes = 1'000'000;
    server.info.flushes_total = 1;
    server.info.full_flushes_total = flushes_all;
    server.Run(3595);
    EXPECT_EQ(server.Faults(), kFlushPage);
    server.Run(10);
    EXPECT_EQ(server.Faults(), "");
  }
}

TEST(Durability, APageOutlastsItsHourWhileTheKeysAreMissingButATicketDoesNot) {
  for (const std::string persistence : {"", "any"})
    for (const bool restarts : {false, true}) {
      SingleServer server(persistence);
      server.Saves(false, true);
      server.Run(5);
      if (restarts) server.RestartEmpty();
      server.info.flushes_total = !restarts;
      server.info.databases.emplace();
      server.Run(3595);
      EXPECT_NE(server.Faults(), "");
      server.Run(10);
      EXPECT_EQ(server.Faults(), persistence.empty() ? "" : restarts ? kPage : kFlushPage);
    }
}

TEST(Durability, AReloadFromAnotherServerIsNeverReported) {
  for (const bool restarts : {false, true}) {
    SingleServer server("aof");
    server.Run(5);
    if (restarts) server.RestartEmpty();
    server.info.flushes_total = server.info.full_flushes_total = !restarts;
    server.info.databases.emplace();
    const auto expect_quiet = [&] { EXPECT_EQ(server.Faults(), "") << server.end; };
    server.Run(44, expect_quiet);
    server.RestoreKeys({{0, 1500, 0}});
    server.Run(100, expect_quiet);
  }
}

TEST(Durability, UndeclaredKeysThatReturnAtOnceRaiseATicketOnlyIfTheirContentIsMissing) {
  for (const bool is_queue : {false, true}) {
    SingleServer server;
    server.info.memory_used_bytes = 9'000'000;
    server.Run(5);
    server.info.flushes_total = 1;
    if (is_queue) server.info.memory_used_bytes = 1'000'000;
    server.Run(50);
    EXPECT_EQ(server.Faults(), is_queue ? kFlushTicket : "");
  }
}

TEST(Durability, AServerThatIsFlushedAllTheTimeIsReported) {
  SingleServer server("aof");
  server.Run(100, [&] {
    server.info.databases = {{0, server.info.databases->at(0).keys == 2000 ? 3 : 2000, 0}};
    *server.info.flushes_total += server.info.databases->at(0).keys == 3;
  });
  EXPECT_EQ(server.Faults(), kFlushPage);
}

TEST(Durability, NewSessionsDoNotHideAnEmptyRestart) {
  SingleServer server("aof");
  server.info.databases = {{0, 2000, 2000}};
  server.Run(5);
  server.RestartEmpty();
  long long sessions = 0;
  const auto visitors_arrive = [&] { server.info.databases = {{0, sessions += 40, sessions}}; };
  server.Run(46, visitors_arrive);
  EXPECT_EQ(server.Faults(), kPage);
  server.Run(3500, visitors_arrive);
  EXPECT_EQ(server.Faults(), kPage);
}

TEST(Durability, TheAppendOnlyFileShowsWhatARestartHasKept) {
  struct Case {
    std::string what;
    long long base_bytes, bytes, keys;
    std::string faults;
  };
  for (const Case& c : std::vector<Case>{{"workers have drained the queue", 89, 43'940, 0, ""},
                                         {"the file is unchanged", 89, 20'536, 0, ""},
                                         {"it is a larger copy from before a rewrite", 89, 740'000, 2, kPage},
                                         {"many keys were deleted just before the shutdown", 190, 740'000, 2, ""},
                                         {"it has been cut off", 89, 300, 0, kPage},
                                         {"it is new, and has grown", 0, 43'940, 0, kPage},
                                         {"it is new, and workers have recreated the keys", 0, 300, 12, kPage},
                                         {"it was rewritten", 500, 500, 12, ""}})
    for (const bool exporter_restarts : {false, true}) {
      SingleServer server("aof");
      server.info.aof_enabled = true;
      server.info.aof_base_bytes = 200;  // Until a restart, it includes the writes during the last rewrite.
      server.info.aof_size_bytes = 20'536;
      server.info.databases = {{0, 12, 0}};
      server.Run(5);
      if (exporter_restarts) server.RestartExporter(600);
      server.RestartEmpty();
      server.info.uptime = std::chrono::seconds(0);
      server.info.aof_base_bytes = c.base_bytes;
      server.info.aof_size_bytes = c.bytes;
      if (c.keys > 0) server.info.databases = {{0, c.keys, 0}};
      server.Run(50);
      EXPECT_EQ(server.Faults(), c.faults) << c.what;
    }
}

// Producers have written the queue's three keys on the other server by the time of its first poll.
TEST(Durability, ARunningServerIsEmptyIfItHasLoadedNothingAndLacksTheMemory) {
  const std::vector<std::tuple<std::string, std::function<void(Info&)>, std::string>> cases = {
      {"a new pod", [](Info&) {}, kPage},
      {"it has been restarted while it was empty", [](Info& info) { info.aof_base_bytes = 89; }, kPage},
      {"it has only snapshots", [](Info& info) { info.aof_enabled = false; }, kPage},
      {"a script has copied the jobs", [](Info& info) { info.memory_used_bytes = 6'500'000; }, ""},
      {"MIGRATE has copied them, but no bloat", [](Info& info) { info.restored_keys_total = 3; }, kTicket},
      {"it has loaded a compact file", [](Info& info) { info.aof_base_bytes = 500'000; }, kTicket},
      {"its file is larger", [](Info& info) { info.aof_base_bytes = 89, info.aof_size_bytes = 9'000'000; }, kTicket},
      {"it was a replica, and lagged", [](Info& info) { info.second_replication_id = "a"; }, ""},
      {"it was a replica of nothing", [](Info& info) { info.second_replication_id = "other"; }, kPage},
      {"it was a replica of an empty server",
       [](Info& info) {
         info.second_replication_id = "other";
         info.replication_input_bytes_total = 200;
         info.aof_enabled = false;
       },
       kPage},
      {"it has just been restarted while it was empty",
       [](Info& info) {
         info.aof_base_bytes = 89;
         info.uptime = std::chrono::seconds(0);
       },
       kPage},
      {"it has a more compact copy, or only lacks one of several queues",
       [](Info& info) { info.memory_used_bytes = 4'500'000; }, kTicket}};
  for (const auto& [what, prepare, faults] : cases) {
    SingleServer server("any");
    server.info.databases = {{0, 3, 0}};
    server.info.memory_used_bytes = 7'000'000;
    server.info.aof_size_bytes = 6'000'000;
    server.info.aof_base_bytes = server.info.loaded_keys = server.info.expired_keys_at_load = 0;
    server.Run(5);
    server.SwitchServer();
    server.info.memory_used_bytes = 1'000'000;
    server.info.aof_size_bytes = 900;
    prepare(server.info);
    server.Run(50);
    EXPECT_EQ(server.Faults(), faults) << what;
  }
}

TEST(Durability, TheBacklogOfTheFormerServerIsNoData) {
  SingleServer server("aof");
  server.info.databases = {{0, 3, 0}};
  server.info.aof_base_bytes = 0;
  server.info.memory_used_bytes = 70'000'000;
  server.info.backlog_bytes = server.info.backlog_size_bytes = 64'000'000;
  server.Run(5);
  server.SwitchServer();
  server.info.memory_used_bytes = 6'000'000;
  server.info.backlog_bytes = 0;
  server.Run(50);
  EXPECT_EQ(server.Faults(), "");
}

// The former server has 20 MB, and a transient cache in database 1. The new one has loaded nothing.
TEST(Durability, ASmallerCopyIsATicketUnlessItLooksLikeAnEmptyServer) {
  struct Case {
    std::string what;
    std::vector<Database> before, after;
    long long bytes = 0, migrated_keys = 0;
    std::string faults = kTicket;
  };
  const Database queue{0, 3, 0}, jobs{0, 20'000, 0}, cache{1, 90'000, 90'000}, large_values{1, 25, 25};
  const std::vector<Case> cases = {
      {"a complete copy", {jobs, cache}, {jobs, cache}, 16'000'000, 0, ""},
      {"it lacks a quarter of the keys", {jobs}, {{0, 14'000, 0}}, 19'000'000},
      {"MIGRATE has copied only the jobs that are still needed", {jobs}, {{0, 500, 0}}, 2'000'000, 500},
      {"a key for each job", {jobs, cache}, {jobs}, 6'000'000},
      {"more jobs have arrived than the cache had keys", {jobs, large_values}, {{0, 20'100, 0}}, 6'000'000},
      {"MIGRATE has copied a queue", {queue, cache}, {queue}, 6'000'000, 3},
      {"a script has copied it, or producers have written its keys", {queue, cache}, {queue}, 2'000'000, 0, kTicket},
      {"a complete copy needs less memory", {jobs}, {jobs}, 12'000'000},
      {"the same, with its cache", {jobs, cache}, {jobs, cache}, 12'000'000},
      {"the same, of only a transient database", {cache}, {cache}, 12'000'000},
      {"it has all keys, but lacks most of the memory", {jobs}, {jobs}, 5'000'000, 0, kTicket},
      {"it lacks a third of the keys and of the memory", {jobs}, {{0, 13'000, 0}}, 13'000'000, 0, kTicket},
      {"only a transient database had keys, and they are missing", {cache}, {}, 1'000'000, 0, kPage},
      {"the queue is missing", {queue, cache}, {}, 1'000'000, 0, kPage},
      {"the jobs are missing, and the cache is filling",
       {jobs, cache},
       {queue, {1, 30'000, 30'000}},
       4'000'000,
       0,
       kPage},
      {"all keys are back, but not the memory", {queue, large_values}, {queue, large_values}, 2'000'000, 0, kPage}};
  for (const Case& c : cases)
    for (const bool exporter_restarts : {false, true}) {
      SingleServer server("aof");
      server.Transient({"1"});
      server.info.databases = c.before;
      server.info.memory_used_bytes = server.info.aof_size_bytes = 20'000'000;
      server.info.aof_base_bytes = server.info.expired_keys_at_load = 0;
      server.Run(5);
      if (exporter_restarts) server.RestartExporter();
      server.SwitchServer();
      server.info.databases = c.after;
      server.info.memory_used_bytes = server.info.aof_size_bytes = c.bytes;
      server.info.restored_keys_total = c.migrated_keys;
      server.Run(50);
      EXPECT_EQ(server.Faults(), c.faults) << c.what;
    }
}

TEST(Durability, AStaleServerIsATicketButARestartThatFreesMemoryIsNot) {
  struct Case {
    long long keys, bytes;
    bool is_restart;
  };
  for (const std::string persistence : {"", "any"})
    for (const Case& c : {Case{1200, 9'000'000, false}, {1900, 6'000'000, false}, {1900, 6'000'000, true}}) {
      SingleServer server(persistence);
      server.Saves(false, true);
      server.info.memory_used_bytes = 9'000'000;
      server.Run(5);
      server.SwitchServer();
      if (c.is_restart) server.info.uptime = std::chrono::seconds(0);
      server.info.databases = {{0, c.keys, 0}};
      server.info.loaded_keys = c.keys;
      server.info.memory_used_bytes = c.bytes;
      server.Run(50);
      EXPECT_EQ(server.Faults(), c.is_restart ? "" : kTicket) << persistence << c.keys;
      server.Accept(NowAt(server.end).unix_seconds);
      server.Run(1);
      EXPECT_EQ(server.Faults(), "");
    }
}

TEST(Durability, AMigrationWhileTheExporterIsStoppedDoesNotPage) {
  for (const long long keys : {2000, 500}) {
    SingleServer server("aof");
    server.Run(5);
    server.RestartExporter(600);
    server.RestartEmpty();
    server.info.uptime = std::chrono::seconds(300);
    server.info.aof_base_bytes = 0;
    server.RestoreKeys({{0, keys, 0}});
    server.Run(50);
    EXPECT_EQ(server.Faults(), keys == 2000 ? "" : kTicket);
  }
}

TEST(Durability, AFileWithoutAPreambleIsNotTakenForANewOne) {
  SingleServer server("aof");
  server.info.aof_base_bytes = 0;
  server.info.aof_size_bytes = 90'000;
  server.Run(5);
  server.RestartEmpty();
  server.info.uptime = std::chrono::seconds(0);
  server.info.databases = {{0, 2000, 0}};
  server.Run(50);
  EXPECT_EQ(server.Faults(), "");
}

TEST(Durability, HashesWhoseFieldsMayHaveExpiredAreNotLost) {
  for (const std::string detail : {"keys_with_volatile_items=3000", "keys_with_volatile_items=0"}) {
    SingleServer server("rdb");
    server.info.databases = ParseInfo("# Keyspace\r\ndb0:keys=3000,expires=0,avg_ttl=0," + detail + "\r\n")->databases;
    server.Saves(false, true);
    server.info.memory_used_bytes = 2'000'000;
    server.Run(5);
    server.RestartEmpty();
    server.info.memory_used_bytes = 900'000;
    server.info.loaded_keys = server.info.expired_keys_at_load = 0;
    server.info.uptime = std::chrono::seconds(0);
    server.Run(50);
    EXPECT_EQ(server.Faults(), detail.ends_with("=0") ? kPage : "");
  }
}

TEST(Durability, AServerThatEvictsAnyKeyIsACacheUnlessItHasAnAppendOnlyFile) {
  for (const bool aof : {false, true}) {
    SingleServer server;
    server.Saves(aof, true);
    server.info.memory_policy = "allkeys-lru";
    server.Run(5);
    server.info.databases.emplace();
    server.info.flushes_total = 1;
    server.Run(50);
    EXPECT_EQ(server.Faults(), aof ? kFlushTicket : "");
  }
}

TEST(Durability, AFlushCountsBeforeRedisReportsIt) {
  for (const bool client_waits : {true, false}) {
    SingleServer server("aof");
    server.info.databases = {{0, 5, 0}, {1, 2'000'000, 0}};
    server.Run(5);
    server.info.databases = {{1, 2'000'000, 0}};
    server.Run(5);
    server.info.databases.emplace();
    server.info.objects_to_free = 2'000'000;
    server.Run(5);
    server.info.objects_to_free = 0;
    server.info.flushes_total = server.info.full_flushes_total = client_waits;
    server.Run(45);
    EXPECT_EQ(server.Faults(), kFlushPage);
  }
}

TEST(Durability, AFlushOfAllBesideACachePagesOnceRedisReportsIt) {
  SingleServer server("aof");
  server.Transient({"1"});
  server.info.databases = {{0, 2'000'000, 0}, {1, 5000, 5000}};
  server.Run(5);
  server.info.databases.emplace();
  server.info.objects_to_free = 2'005'000;
  server.Run(5);
  server.info.objects_to_free = 0;
  server.info.flushes_total = server.info.full_flushes_total = 1;
  server.Run(45);
  EXPECT_EQ(server.Faults(), kFlushPage);
}

TEST(Durability, AFlushOfFewLargeKeysIsFoundWhenRedisCountsItLate) {
  for (const int flushed : {0, 1}) {
    SingleServer server("aof");
    server.Transient({"1"});
    server.info.databases = {{0, 1, 0}, {1, 5000, 5000}};
    server.info.memory_used_bytes = 9'000'000;
    server.info.unsaved_changes = 0;
    server.Run(5);
    server.info.unsaved_changes = server.info.objects_to_free = server.info.databases->at(flushed).keys;
    server.info.databases->erase(server.info.databases->begin() + flushed);
    server.Run(2);
    server.info.objects_to_free = 0;
    server.info.memory_used_bytes = 5'000'000;
    server.info.flushes_total = 1;
    server.Run(50);
    EXPECT_EQ(server.Faults(), flushed == 0 ? kFlushPage : "");
  }
}

TEST(Durability, AFlushOfAllIsNotTakenForThatOfOneDatabaseBeforeIt) {
  SingleServer server("aof");
  const Database store{0, 2000, 0}, cache{1, 2000, 2000};
  server.info.databases = {store, cache};
  server.Run(5);
  server.info.databases = {store};
  server.info.flushes_total = 1;
  server.Run(10);
  server.info.databases = {cache};
  server.info.flushes_total = 2;
  server.info.full_flushes_total = 1;
  server.Run(200);
  EXPECT_EQ(server.Faults(), kFlushPage + "," + kFlushTicket);
}

TEST(Durability, ASmallTransientDatabaseHidesNoEvictions) {
  SingleServer server("aof");
  server.Transient({"1"});
  server.info.databases = {{0, 2000, 0}, {1, 1, 0}};
  server.Run(5, [&] { *server.info.evicted_keys_total += 50; });
  EXPECT_EQ(server.Faults(), "evicted defect RedisDataMayBeLost");
}

TEST(Durability, ACrashThatLosesOnlyTransientKeysBlamesNoOtherDatabase) {
  SingleServer server;
  server.Transient({"1"});
  server.Saves(false, true);
  const Database saved{0, 50, 0};
  server.info.databases = {saved, {1, 100'000, 0}};
  server.Run(5);
  server.RestartEmpty();
  server.info.databases = {saved};
  server.Run(50);
  EXPECT_EQ(server.Faults(), "");
}

TEST(Durability, UnlinkingALongQueueIsNoFlush) {
  SingleServer server("aof");
  server.info.databases = {{0, 1, 0}};
  server.Run(5);
  server.info.databases.emplace();
  server.info.objects_to_free = 1;
  server.Run(50);
  EXPECT_EQ(server.Faults(), "");
}

TEST(Durability, TheAdvisedTransientEndsAFlushForGood) {
  SingleServer server("aof");
  server.Transient({"3"});
  for (int deployment = 1; deployment <= 2; ++deployment) {
    server.info.databases = {{40, 2000, 0}};
    server.info.memory_used_bytes = 1'200'000;
    server.Run(5);
    server.info.memory_used_bytes = 1'000'000;
    server.info.databases.emplace();
    server.info.flushes_total = deployment;
    server.Run(50);
    if (deployment == 1) {
      EXPECT_EQ(server.Faults(), kFlushPage);
      EXPECT_THAT(RowOf(server.Status().now, "Why"), HasSubstr("SENTINEL_TRANSIENT=3,40 "));
      server.Transient({"3", "40"});
    }
    EXPECT_EQ(server.Faults(), "");
  }
}

TEST(Durability, AnInferredDatabaseIsShownWithItsRealCountAndWithoutAdviceToMakeItTransient) {
  for (const long long keys_after : {0, 4}) {
    SingleServer server("aof");
    server.info.databases = {{0, 3, 0}};
    server.info.memory_used_bytes = 2'000'000;
    server.Run(5);
    server.info.memory_used_bytes = 1'000'000;
    server.info.databases = {{0, keys_after, 0}};
    server.info.flushes_total = 1;
    server.Run(5);
    server.RestartExporter();
    server.Run(45);
    EXPECT_EQ(server.Faults(), kFlushPage);
    const std::string why = RowOf(server.Status().now, "Why");
    EXPECT_THAT(why, HasSubstr(keys_after == 0 ? "0 of 3" : "3 before, and 4"));
    EXPECT_THAT(why, HasSubstr("inferred"));
    EXPECT_THAT(why, testing::Not(HasSubstr("transient")));
  }
}

TEST(Durability, ATicketForADoubtfulFlushHidesNoRealOne) {
  SingleServer server("aof");
  server.Transient({"1"});
  server.info.memory_used_bytes = 9'000'000;
  for (const long long keys : {3, 0, 3}) {
    server.info.databases = {{0, keys, 0}};
    *server.info.flushes_total += keys == 0;
    server.Run(5);
  }
  server.info.memory_used_bytes = 1'000'000;
  ++*server.info.flushes_total;
  server.Run(50);
  EXPECT_EQ(server.Faults(), kFlushPage + "," + kFlushTicket);
}

TEST(Durability, ATransientQueueStillPagesIfTheServerReturnsEmpty) {
  struct Case {
    std::string persistence, transient;
    bool aof;
    std::string faults;
  };
  for (const Case& c : std::vector<Case>{{"aof", "0", true, kPage},
                                         {"", "0", true, kPage},
                                         {"aof", "*", true, kPage},
                                         {"", "*", true, ""},
                                         {"", "0", false, ""}}) {
    SingleServer server(c.persistence);
    server.Transient({c.transient});
    server.Saves(c.aof, true);
    server.Run(5);
    server.RestartEmpty();
    server.Run(50);
    EXPECT_EQ(server.Faults(), c.faults) << c.persistence << c.transient;
    server.Run(3600);
    EXPECT_EQ(server.Faults(), "");
  }
}

TEST(Durability, ATransientDatabaseMayBeEvictedAndNeedNotBeRestored) {
  SingleServer server("aof");
  server.Transient({"1"});
  const Database store{0, 500, 0};
  server.info.databases = {store, {1, 90'000, 0}};
  server.Run(5);
  server.info.databases = {store, {1, 900, 0}};
  server.info.evicted_keys_total = 89'100;
  server.Run(50);
  EXPECT_EQ(server.Faults(), "");
  server.RestartEmpty();
  server.Run(110);
  EXPECT_EQ(server.Faults(), kPage);
  server.RestoreKeys({store});
  server.Run(1);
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
      server.Run(45);
    }
    EXPECT_EQ(server.Faults(), clients_delete ? "" : kPage);
  }
}

TEST(Durability, EvictionsThatKeepTheSizeAreAnEventOnlyForADeclaredStore) {
  for (const std::string persistence : {"", "aof"}) {
    SingleServer server(persistence);
    server.Run(100, [&] { *server.info.evicted_keys_total += 500; });
    EXPECT_EQ(server.Faults(), persistence.empty() ? "" : "evicted defect RedisDataMayBeLost");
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

TEST(Durability, ALossAfterTheFirstHourOfAPageIsAFurtherCause) {
  for (const int seconds_between : {600, 3700}) {
    SingleServer server("aof");
    server.Run(5);
    server.RestartEmpty();
    server.Run(5);
    const double between_losses = NowAt(server.end).unix_seconds;
    server.info.databases = {{0, 300, 0}};
    server.Run(seconds_between);
    server.RestartEmpty();
    server.Run(60);
    server.RestartExporter();
    server.Run(5);
    const std::string again = seconds_between > 3600 ? "lost_again danger RedisDatasetReset," : "";
    EXPECT_EQ(server.Faults(), again + kPage);
    // The printed time accepts both losses, so the status must show both.
    std::string status;
    const ReportCard card = server.Status().now;
    for (const auto& [heading, text] : card.rows) status += text;
    EXPECT_THAT(status, testing::AllOf(HasSubstr("0 of 2000 keys"), HasSubstr("0 of 300 keys")));
    server.Accept(between_losses);
    server.Run(5);
    EXPECT_EQ(server.Faults(), kPage);
  }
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
      info.restored_keys_total = master == k2 ? keys : 0;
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

TEST(Durability, ALossOutlastsAFailoverAndIsRestoredOnTheNewMaster) {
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
  server.Run(45);
  EXPECT_EQ(server.Faults(), kPage + ",not_running outage RedisNoMaster");
  EXPECT_THAT(RowOf(server.Status().now, "Also"), HasSubstr("0 of 2000 keys"));
}

// These files lack the earlier size, so their loss is an event.
TEST(Durability, TheLossInAReleasedStateFileStaysOpen) {
  for (const std::string release : {"0.4.0-f00b85f7", "0.5.0-93d0b4f9"}) {
    const std::string saved = SourceText("tests/compatibility/releases/" + release +
                                         "/state-with-faults/redis-sentinel/redis-sentinel-exporter-jobs.json");
    const Json file = Json::Parse(saved).value();
    const double now = file.view()["saved_unix_seconds"].Number().value();
    OpenLosses losses;
    for (JsonView master : file.view()["masters"].Items()) losses.Restore(master["data"]);
    EXPECT_EQ(losses.Causes(k1, now + 3000).at(0).cause->name, "lost_data");
    EXPECT_TRUE(losses.Causes(k1, now + 3600).empty());
  }
}

TEST(Durability, AnyFlushCountsExceptThatOfATransientDatabase) {
  struct Case {
    std::string what;
    std::vector<Database> before, after;
    std::string faults;
    std::vector<std::string> transient = {};
    bool flushes_all = false, has_canary = false;
  };
  const Database queue{0, 5, 0}, cache{1, 90'000, 90'000}, sessions{2, 2000, 2000}, canary{0, 1, 1};
  const std::vector<Case> cases = {
      {"a job queue", {{0, 2000, 0}}, {{0, 3, 0}}, kFlushPage},
      {"all sessions", {sessions}, {}, kFlushPage},
      {"sessions beside the canary", {canary, sessions}, {canary}, kFlushPage, {}, false, true},
      {"one list that expires", {{0, 1, 1}}, {}, kFlushPage, {}, true},
      {"sessions, and a counter that returns", {{0, 1, 0}, sessions}, {{0, 1, 0}}, kFlushPage, {}, true},
      {"sessions beside a cache", {cache, sessions}, {cache}, kFlushTicket},
      {"sessions beside a listed cache", {cache, sessions}, {cache}, kFlushPage, {"1"}},
      {"a queue beside a listed cache", {queue, cache}, {cache}, kFlushTicket, {"1"}},
      {"a cache beside a queue", {queue, cache}, {queue}, kFlushTicket},
      {"a listed cache beside a queue", {queue, cache}, {queue}, "", {"1"}},
      {"a listed cache while the queue drains", {queue, cache}, {}, kFlushTicket, {"1"}},
      {"sessions while a listed queue drains", {queue, sessions}, {}, kFlushTicket, {"0"}},
      {"a listed cache and the queue", {queue, cache}, {}, kFlushPage, {"1"}, true},
      {"a listed cache and the canary", {canary, cache}, {}, "", {"1"}, true, true},
      {"a store that clients have filled again", {{0, 2000, 0}}, {{0, 2000, 0}}, kFlushPage, {}, true},
      {"a busy queue", {queue}, {queue}, kFlushTicket},
      {"a busy queue beside a listed cache", {queue, cache}, {queue, cache}, kFlushTicket, {"1"}},
      {"a busy queue beside a cache", {queue, cache}, {queue, cache}, kFlushTicket},
      {"a listed cache with one key", {queue, {1, 1, 1}}, {queue}, "", {"1"}},
      {"a listed cache that is full again", {queue, {1, 9, 9}}, {queue, {1, 9, 9}}, kFlushTicket, {"1"}},
      {"the same, beside more keys than were written", {sessions, {1, 9, 9}}, {sessions, {1, 9, 9}}, "", {"1"}},
      {"an empty database", {{0, 2000, 0}}, {{0, 2000, 0}}, ""}};
  for (const Case& c : cases) {
    SingleServer server("aof");
    DeploymentOptions options = server.deployment.options();
    options.transient = c.transient;
    options.canary.interval = std::chrono::seconds(c.has_canary ? 1 : 0);
    server.deployment.Configure(options);
    server.info.databases = c.before;
    server.info.unsaved_changes = 0;
    server.info.memory_used_bytes = 1'000'000 + 200 * KeysOf(server.info).value();
    server.Run(5);
    server.info.unsaved_changes = 50 + static_cast<long long>(CountKeys(c.before).all - CountKeys(c.after).all);
    server.info.databases = c.after;
    server.info.memory_used_bytes = 1'000'000 + 200 * KeysOf(server.info).value();
    server.info.flushes_total = 1;
    server.info.full_flushes_total = c.flushes_all;
    server.Run(50);
    EXPECT_EQ(server.Faults(), c.faults) << c.what;
  }
}

// Database 0 must last, and database 1 is a transient cache. The server uses 30 MB at the first poll.
TEST(Durability, FlushdbPagesOnlyIfItIsSeenToHaveHitLastingData) {
  struct Keys {
    long long before = 0, after = 0;
  };
  struct Case {
    std::string what;
    Keys lasting = {}, cached = {};
    long long calls = 1, changes = 100, freed_mb = 0, freed_client_mb = 0;
    bool has_saved = false, is_exporter_stopped = false;
    std::string faults = kFlushTicket;
  };
  const Keys emptied{3, 0}, kept{3, 3}, sessions{20'000, 0}, full{9000, 9000}, cleared{500, 0};
  const std::vector<Case> cases = {
      {.what = "many keys", .lasting = sessions, .cached = {9000, 8990}, .has_saved = true, .faults = kFlushPage},
      {.what = "a long queue", .lasting = emptied, .cached = full, .freed_mb = 9, .faults = kFlushPage},
      {.what = "as a cached key expires", .lasting = emptied, .cached = {8, 7}, .freed_mb = 25, .faults = kFlushPage},
      {.what = "its keys are back, and no cache has any", .lasting = kept, .freed_mb = 9, .faults = kFlushPage},
      {.what = "they are back beside a cache", .lasting = kept, .cached = full, .freed_mb = 25},
      {.what = "they are back as a cache's only key expires", .lasting = kept, .cached = {1, 0}, .freed_mb = 25},
      {.what = "that key was large", .lasting = kept, .cached = {1, 0}, .changes = 1, .freed_mb = 25, .faults = ""},
      {.what = "a short queue", .lasting = emptied, .cached = full, .freed_mb = 1},
      {.what = "many keys as the cache loses its own", .lasting = sessions, .cached = cleared, .freed_mb = 25},
      {.what = "the exporter is stopped", .lasting = sessions, .freed_mb = 25, .is_exporter_stopped = true},
      {.what = "a queue drains as the cache is cleared", .lasting = emptied, .cached = cleared, .freed_mb = 20},
      {.what = "the cache's small keys are back", .lasting = emptied, .cached = {25, 20}, .freed_mb = 9},
      {.what = "it is full of tiny values", .lasting = emptied, .cached = full, .changes = 18'003, .freed_mb = 25},
      {.what = "a snapshot hides that", .lasting = emptied, .cached = full, .freed_mb = 25, .has_saved = true},
      {.what = "the application stops", .lasting = kept, .freed_mb = 9, .freed_client_mb = 9},
      {.what = "an unused database beside a busy one", .lasting = {51, 51}},
      {.what = "a snapshot may hide the changes", .lasting = kept, .changes = 0, .has_saved = true},
      {.what = "two calls, and one cleared cache", .lasting = kept, .cached = cleared, .calls = 2, .changes = 506},
      {.what = "nothing has changed", .lasting = kept, .changes = 0, .faults = ""},
      {.what = "the cache is cleared", .lasting = kept, .cached = cleared, .has_saved = true, .faults = ""},
      {.what = "twice", .lasting = kept, .cached = cleared, .calls = 2, .changes = 500, .freed_mb = 20, .faults = ""}};
  for (const Case& c : cases) {
    SingleServer server("aof");
    server.Transient({"1"});
    server.info.databases = {{0, c.lasting.before, 0}, {1, c.cached.before, 0}};
    server.info.memory_used_bytes = 30'000'000;
    server.info.client_memory_bytes = c.freed_client_mb * 1'000'000;
    server.info.unsaved_changes = 0;
    server.Run(5);
    if (c.is_exporter_stopped) server.RestartExporter();
    server.info.databases = {{0, c.lasting.after, 0}, {1, c.cached.after, 0}};
    *server.info.memory_used_bytes -= c.freed_mb * 1'000'000;
    server.info.client_memory_bytes = 0;
    server.info.unsaved_changes = c.changes;
    if (c.has_saved) server.info.rdb_last_save_unix = 1;
    server.info.flushes_total = c.calls;
    server.Run(50);
    EXPECT_EQ(server.Faults(), c.faults) << c.what;
  }
}

TEST(Durability, SmallCachesThatLoseAKeyHideNoFlushOfALongQueue) {
  SingleServer server("aof");
  server.Transient({"[123]"});
  server.info.databases = {{0, 1, 0}, {1, 9000, 9000}, {2, 5, 5}, {3, 3, 3}};
  server.info.unsaved_changes = 0;
  server.info.memory_used_bytes = 30'000'000;
  server.Run(5);
  server.info.databases = {{1, 9000, 9000}, {2, 4, 4}, {3, 2, 2}};
  server.info.memory_used_bytes = 5'000'000;
  server.info.flushes_total = 1;
  server.Run(50);
  EXPECT_EQ(server.Faults(), kFlushPage);
}

TEST(Durability, MemoryThatAnEarlierFlushOfTheCacheFreesIsNoLoss) {
  SingleServer server("aof");
  server.Transient({"1"});
  server.info.databases = {{0, 3, 0}, {1, 900'000, 0}};
  server.info.memory_used_bytes = 200'000'000;
  server.Run(5);
  server.info.databases = {{0, 3, 0}};
  server.info.objects_to_free = 900'000;
  server.info.flushes_total = 1;
  server.Run(1);
  server.info.objects_to_free = 0;
  server.info.memory_used_bytes = 1'000'000;
  server.info.flushes_total = 2;
  server.Run(50);
  EXPECT_EQ(server.Faults(), kFlushTicket);
}

TEST(Durability, MemoryThatWasBeingFreedWhenTheExporterStoppedIsNoLoss) {
  for (const long long objects_to_free : {900'000, 0}) {
    SingleServer server("aof");
    server.info.databases = {{0, 3, 0}};
    server.info.memory_used_bytes = 200'000'000;
    server.info.objects_to_free = objects_to_free;
    server.Run(5);
    server.RestartExporter(60);
    server.info.databases.emplace();
    server.info.objects_to_free = 0;
    server.info.memory_used_bytes = 2'000'000;
    server.info.flushes_total = 1;
    server.Run(50);
    EXPECT_EQ(server.Faults(), objects_to_free > 0 ? kFlushTicket : kFlushPage);
  }
}

TEST(Durability, AnotherServersFlushesAreNoProof) {
  for (const auto& [former_calls, calls] : {std::pair(2, 1), {1, 2}, {0, 3}, {2, 2}})
    for (const bool flushes_all : {false, true})
      for (const long long keys : {1, 2000}) {
        SingleServer server("aof");
        server.info.databases = {{0, keys, 0}};
        server.info.flushes_total = former_calls;
        server.info.full_flushes_total = flushes_all ? former_calls : 0;
        server.Run(5);
        server.PromoteReplica();
        server.info.databases.emplace();
        server.info.flushes_total = calls;
        server.info.full_flushes_total = flushes_all ? calls : 0;
        server.Run(50);
        EXPECT_EQ(server.Faults(), kFlushTicket) << former_calls << " " << calls;
      }
}

TEST(Durability, EvictionsCountOnlyForTheKeysThatThePolicyMayEvict) {
  for (const bool jobs_expire : {false, true}) {
    SingleServer server("aof");
    server.Transient({"1"});
    server.info.memory_policy = "volatile-lru";
    long long jobs = 2000;
    const auto shrink = [&] {
      jobs = std::max(0LL, jobs - 100);
      server.info.databases = {{0, jobs + 10, (jobs_expire ? jobs : 0) + 3}, {1, 5000, 5000}};
      *server.info.evicted_keys_total += 100;
    };
    shrink();
    server.Run(70, shrink);
    EXPECT_EQ(server.Faults(), jobs_expire ? kTicket : "");
  }
}

TEST(Durability, EvictionsBesideACacheAreATicketHoweverFewKeysAreGone) {
  for (const std::string persistence : {"", "aof"})
    for (const long long keys : {2, 5000}) {
      SingleServer server(persistence);
      server.Transient({"1"});
      server.info.memory_policy = "allkeys-lru";
      server.info.databases = {{0, keys, 0}, {1, 9000, 9000}};
      server.Run(5);
      server.info.databases = {{0, keys / 3, 0}, {1, 9000, 9000}};
      server.info.evicted_keys_total = keys;
      server.Run(5);
      server.RestartExporter();
      server.Run(50);
      EXPECT_EQ(server.Faults(), kTicket);
      EXPECT_THAT(RowOf(server.Status().now, "Why"), HasSubstr("database 0 is inferred"));
    }
}

TEST(Durability, TheEvictionsOfAFullCacheHideNoFlushOfAQueue) {
  SingleServer server("aof");
  server.Transient({"1"});
  server.info.memory_policy = "allkeys-lru";
  server.info.databases = {{0, 3, 0}, {1, 9000, 9000}};
  server.Run(5);
  server.info.databases.emplace();
  server.info.evicted_keys_total = 50;
  server.info.flushes_total = server.info.full_flushes_total = 1;
  server.Run(50);
  EXPECT_THAT(server.Faults(), HasSubstr(kFlushPage));
}

TEST(Durability, TheEvictionsOfAFullCacheDoNotAddUpWithARestartToAPage) {
  SingleServer server("aof");
  server.Transient({"1"});
  server.info.memory_policy = "allkeys-lru";
  server.info.databases = {{0, 2000, 0}, {1, 9000, 9000}};
  server.Run(5);
  server.info.databases = {{0, 1010, 0}, {1, 9000, 9000}};
  server.info.evicted_keys_total = 5000;
  server.Run(5);
  server.RestartEmpty();
  server.info.databases = {{0, 990, 0}, {1, 9000, 9000}};
  server.Run(50);
  EXPECT_EQ(server.Faults(), kTicket);
}

TEST(Durability, AKeyThatWasOnceInAnotherDatabaseChangesNothing) {
  for (const bool stays : {false, true}) {
    SingleServer server("aof");
    const Database store{0, 20'000, 0}, stray{5, 1, 0};
    server.info.databases = {store, stray};
    server.Run(5);
    if (!stays) server.info.databases = {store};
    server.Run(5);
    server.RestartExporter();
    server.info.databases->erase(server.info.databases->begin());
    server.info.flushes_total = 1;
    server.Run(50);
    EXPECT_EQ(server.Faults(), stays ? kFlushTicket : kFlushPage);
  }
}

TEST(Durability, TheMaskOfDatabasesInAStateFileOfVersion06IsRead) {
  const Json saved = Json::Parse(R"({"losses": [{"cause": "data_flushed", "node": "a", "unix_seconds": 1000,
      "durability": "presumed", "databases": 4, "had": {"keys": 2000, "permanent": 0}, "left": {}}]})")
                         .value();
  OpenLosses losses;
  losses.Restore(saved.view());
  Dataset before;
  before.databases.emplace();
  Info loaded = MasterInfo();
  loaded.databases = {{0, 2000, 0}};
  losses.DropRepaired(before, loaded, 2000);
  EXPECT_EQ(losses.Causes("a", 2000).size(), 1U);
  loaded.databases = {{2, 2000, 0}};
  losses.DropRepaired(before, loaded, 2000);
  EXPECT_TRUE(losses.Causes("a", 2000).empty());
}

TEST(Durability, AQueueMayDrainWhileTheFirstReplicaConnects) {
  SingleServer server("aof");
  server.info.replication_input_bytes_total = 0;
  server.Run(5);
  server.info.replication_id += "'";
  server.info.databases.emplace();
  server.Run(50);
  EXPECT_EQ(server.Faults(), "");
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
      "cmdstat_script|flush:calls=7\r\ncmdstat_flushall:calls=3,usec=9,failed_calls=2\r\n"
      "cmdstat_restore:calls=9,usec=9,rejected_calls=0,failed_calls=4\r\n",
      info);
  EXPECT_EQ(info.flushes_total, 3);
  EXPECT_EQ(info.full_flushes_total, 1);
  EXPECT_EQ(info.restored_keys_total, 5);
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

TEST(Durability, ATransientCacheMayBeFullIfItsKeysCanBeEvicted) {
  struct Case {
    std::string policy;
    Database store, cache;
    bool is_reported;
  };
  const Database queue{0, 5, 0}, cache{1, 4000, 4000};
  for (const Case& c : std::vector<Case>{{"volatile-lru", queue, cache, false},
                                         {"allkeys-lru", queue, {1, 4000, 0}, false},
                                         {"noeviction", queue, cache, true},
                                         {"volatile-lru", queue, {1, 4000, 0}, true},
                                         {"volatile-lru", {0, 4000, 4000}, {1, 5, 5}, true}}) {
    SingleServer server("any");
    server.Transient({"1"});
    server.info.databases = {c.store, c.cache};
    server.info.memory_policy = c.policy;
    server.info.memory_max_bytes = 100;
    server.info.memory_used_bytes = 95;
    server.Run(5);
    EXPECT_EQ(server.Faults(), c.is_reported ? "memory_near_limit defect RedisMemoryNearLimit" : "") << c.policy;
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
  server.Run(110);
  EXPECT_EQ(server.Faults(), kPage);
  server.RestartEmpty();
  server.info.databases = {{0, 2000, 0}};
  server.Post(kCanaryLoss);
  server.Run(1);
  server.Post(kCanaryLoss);
  EXPECT_EQ(server.Faults(), "");
}

}  // namespace durability_test
