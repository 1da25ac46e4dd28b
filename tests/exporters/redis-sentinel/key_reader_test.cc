// What happens to keys and patterns over many minutes, on a real server.
#include "exporters/redis-sentinel/probe/key_reader.h"

#include <gtest/gtest.h>

#include "exporters/redis-sentinel/answer_text.h"
#include "exporters/redis-sentinel/info.h"
#include "exporters/redis-sentinel/probe/standard_series.h"
#include "tests/exporters/redis-sentinel/responding_redis.h"
#include "tests/support/files.h"
#include "tests/support/page.h"
#include "tests/support/process.h"
#include "tests/support/wait.h"

namespace key_reader_test {

using namespace std::chrono_literals;

constexpr char kComplete[] = "redis_key_pattern_complete";

// The page has room for `free_samples` only.
Page Scrape(ProbeSession& session, KeyReader& reader, Duration since_start, Duration timeout = 60s,
            std::optional<std::size_t> free_samples = {}) {
  ProbePage page;
  for (std::size_t i = free_samples.value_or(ProbePage::kMaxSamples); i < ProbePage::kMaxSamples; ++i)
    page.Add(GaugeSeries("filler", ""), {{"number", std::to_string(i)}}, 0);
  session.BeginScrape(Clock::kBoot + since_start);
  reader.Read(Clock::kBoot + since_start, Deadline::In(timeout), page);
  EXPECT_FALSE(page.truncated());
  page.Erase("filler");
  return ReadPage(page.Render());
}

class RedisKeys : public testing::Test {
 protected:
  void SetUp() override {
    if (access("/usr/bin/redis-server", X_OK) != 0) GTEST_SKIP() << "needs redis-server";
    server_.emplace(std::vector<std::string>{"redis-server", "--port", "0", "--unixsocket", socket_, "--save", "",
                                             "--enable-debug-command", "yes", "--dir", directory_ / ""});
    ASSERT_TRUE(Eventually(60, "the server", [&] { return admin_.Run({{"PING"}}, Deadline::In(60s)).ok(); }));
    Run({"ACL", "SETUSER", "exporter", "on", ">secret", "~*", "+@all"});
    Run({"RPUSH", "queue:mail", "a", "b"});
  }

  std::string Run(const Command& command) {
    return admin_.Run({command}, Deadline::In(60s)).value().front().value().text;
  }
  std::string Count(const std::string& field, std::string_view part) {
    return std::string(Subfield(FieldOfInfo(Run({"INFO", "all"}), field), part));
  }
  KeyReader Watching(std::set<WatchedKey> keys) {
    return KeyReader(session_, {.keys = std::move(keys), .reads_details = true});
  }
  Page ReadAt(KeyReader& reader, Duration since_start) { return Scrape(session_, reader, since_start); }
  Page ReadWithRoomFor(KeyReader& reader, std::size_t samples) { return Scrape(session_, reader, 0s, 60s, samples); }
  // Each group has a lag of 1.
  void AddStream(const std::string& name, int groups, int consumers, std::size_t entry_bytes = 1) {
    Run({"XADD", name, "*", "a", std::string(entry_bytes, 'x')});
    Run({"EVAL",
         "for g = 1, ARGV[1] do redis.call('xgroup', 'create', KEYS[1], g, 0) "
         "for c = 1, ARGV[2] do redis.call('xgroup', 'createconsumer', KEYS[1], g, c) end end",
         "1", name, std::to_string(groups), std::to_string(consumers)});
  }

  const TemporaryDirectory directory_;
  const std::string socket_ = directory_ / "redis.sock";
  std::optional<Process> server_;
  RedisConnection admin_{{.stream = {socket_, 0, {}}}};
  ProbeSession session_{"node", {{socket_, 0, {}}, "exporter", {"secret", ""}}};
};

TEST_F(RedisKeys, ANewMatchAppearsAfterAMinuteAndAKnownOneAtOnce) {
  KeyReader reader = Watching({{0, "queue:*", true}});
  EXPECT_EQ(ReadAt(reader, 0s).Get("redis_key_size"), 2);
  Run({"RENAME", "queue:mail", "queue:new"});
  EXPECT_FALSE(ReadAt(reader, 15s).Has("redis_key_size"));
  Run({"RPUSH", "queue:mail", "c"});
  EXPECT_EQ(ReadAt(reader, 59s).Get("redis_key_size"), 1);
  EXPECT_EQ(Count("cmdstat_scan", "calls"), "1");
  EXPECT_EQ(ReadAt(reader, 60s).Get("redis_key_size", {{"key", "queue:new"}}), 2);
}

TEST_F(RedisKeys, AKeyThatHasGoneIsForgottenAtTheNextScan) {
  KeyReader reader = Watching({{0, "queue:*", true}});
  ReadAt(reader, 0s);
  Run({"DEL", "queue:mail"});
  EXPECT_EQ(ReadAt(reader, 60s).Get("redis_key_pattern_complete"), 1);
  EXPECT_EQ(Count("cmdstat_type", "calls"), "1");
}

TEST_F(RedisKeys, AWidePatternSaysSoAndCrowdsOutNoOther) {
  Run({"DEBUG", "POPULATE", "2000"});
  std::set<WatchedKey> patterns = {{0, "key:*", true}, {0, "queue:*", true}};
  while (patterns.size() < KeyReader::kMaxMatches / 1000) patterns.insert({0, std::to_string(patterns.size()), true});
  KeyReader reader = Watching(patterns);
  const Page page = ReadAt(reader, 0s);
  EXPECT_EQ(page.All("redis_key_size").size(), 1001u);
  EXPECT_EQ(page.Get("redis_key_pattern_complete", {{"pattern", "key:*"}}), 0);
  EXPECT_EQ(page.Get("redis_key_pattern_complete", {{"pattern", "queue:*"}}), 1);
}

TEST_F(RedisKeys, RejectedKeysCostOnlyTheirSeriesAndAreTriedAgainLater) {
  Run({"DEBUG", "POPULATE", "1000"});
  Run({"ACL", "SETUSER", "exporter", "resetkeys", "~queue:*"});
  KeyReader reader =
      Watching({{0, "denied"}, {0, "key:*", true}, {0, "queue:empty"}, {0, "queue:mail"}, {99, "queue:mail"}});
  for (const Duration time : {0min, 1min, 9min}) {
    const Page page = ReadAt(reader, time);
    EXPECT_EQ(page.All("redis_key_size").size(), 2u);
    EXPECT_EQ(page.Get("redis_key_size", {{"key", "queue:empty"}}), 0);
    EXPECT_EQ(page.Get("redis_key_pattern_complete"), 0);
    EXPECT_EQ(Count("errorstat_NOPERM", "count"), "1001");  // One for each denied key.
    EXPECT_EQ(Count("errorstat_ERR", "count"), "1");
  }
  Run({"ACL", "SETUSER", "exporter", "allkeys"});
  EXPECT_EQ(ReadAt(reader, 10min).All("redis_key_size").size(), 1003u);
}

TEST_F(RedisKeys, ADeniedCommandCostsOneErrorForAllKeys) {
  Run({"DEBUG", "POPULATE", "1000"});
  Run({"ACL", "SETUSER", "exporter", "-memory", "-strlen"});
  KeyReader reader = Watching({{0, "*", true}});
  for (const Duration time : {0min, 1min}) {
    const Page page = ReadAt(reader, time);
    EXPECT_EQ(page.Get("redis_key_size"), 2);
    EXPECT_EQ(page.Get("redis_key_pattern_complete"), 0);
  }
  EXPECT_EQ(Count("errorstat_NOPERM", "count"), "2");
}

TEST_F(RedisKeys, ALagThatTheServerDoesNotKnowIsAbsent) {
  for (const char* id : {"1", "2", "3"}) Run({"XADD", "events", id, "a", "1"});
  Run({"XGROUP", "CREATE", "events", "billing", "0"});
  KeyReader reader = Watching({{0, "events"}});
  EXPECT_EQ(ReadAt(reader, 0s).Get("redis_stream_group_lag"), 3);
  Run({"XDEL", "events", "2"});
  const Page page = ReadAt(reader, 15s);
  EXPECT_FALSE(page.Has("redis_stream_group_lag"));
  EXPECT_EQ(page.Get("redis_stream_length"), 2);
}

TEST_F(RedisKeys, ADeniedMatchCostsOnlyItsOwnSeriesAndOneError) {
  Run({"RPUSH", "queue:admin", "a"});
  Run({"ACL", "SETUSER", "exporter", "resetkeys", "~queue:mail"});
  KeyReader reader = Watching({{0, "queue:*", true}});
  for (const Duration time : {0min, 1min, 9min}) {
    const Page page = ReadAt(reader, time);
    EXPECT_EQ(page.Get("redis_key_size"), 2);
    EXPECT_EQ(page.Get(kComplete), 0);
  }
  EXPECT_EQ(Count("errorstat_NOPERM", "count"), "1");
}

TEST_F(RedisKeys, DeniedMatchesHideNeitherALaterNorANewOne) {
  Run({"DEBUG", "POPULATE", "300", "queue:admin"});
  Run({"ACL", "SETUSER", "exporter", "resetkeys", "~queue:m*"});
  KeyReader reader = Watching({{0, "queue:*", true}});
  EXPECT_EQ(ReadAt(reader, 0s).Get("redis_key_size"), 2);
  Run({"RPUSH", "queue:more", "a"});
  Run({"RPUSH", "queue:denied", "a"});
  for (const Duration time : {60s, 75s, 120s}) {
    EXPECT_EQ(ReadAt(reader, time).Get("redis_key_size", {{"key", "queue:more"}}), 1);
    EXPECT_EQ(Count("errorstat_NOPERM", "count"), "301");
  }
  EXPECT_EQ(ReadRejectedCalls(Run({"INFO", "commandstats"})).housekeeping, 301) << "they are not failing clients";
}

TEST_F(RedisKeys, ADeniedSelectCostsOnlyTheOtherDatabases) {
  Run({"ACL", "SETUSER", "exporter", "-select"});
  KeyReader reader = Watching({{0, "queue:*", true}, {2, "queue:*", true}});
  for (const Duration time : {0min, 1min}) {
    const Page page = ReadAt(reader, time);
    EXPECT_EQ(page.Get("redis_key_size"), 2);
    EXPECT_EQ(page.Get(kComplete, {{"db", "db0"}}), 1);
    EXPECT_EQ(page.Get(kComplete, {{"db", "db2"}}), 0);
  }
  EXPECT_EQ(Count("errorstat_NOPERM", "count"), "1");
}

TEST_F(RedisKeys, DeniedDetailsAreReportedAndReturnWithoutARestart) {
  AddStream("events", 1, 1);
  Run({"ACL", "SETUSER", "exporter", "-xinfo"});
  KeyReader reader = Watching({{0, "ev*", true}});
  EXPECT_EQ(ReadAt(reader, 0s).Get(kComplete), 0);
  Run({"ACL", "SETUSER", "exporter", "+xinfo"});
  const Page page = ReadAt(reader, 10min);
  EXPECT_EQ(page.Get("redis_stream_group_lag"), 1);
  EXPECT_EQ(page.Get(kComplete), 1);
}

TEST_F(RedisKeys, APatternOfKeysAndOfStreamsIsCompleteOnlyIfBothAre) {
  AddStream("events", 1, 0);
  Run({"ACL", "SETUSER", "exporter", "-xinfo"});
  KeyReader reader = Watching({{0, "*", true, WatchedKey::kSize}, {0, "*", true, WatchedKey::kStream}});
  EXPECT_EQ(ReadAt(reader, 0s).Get(kComplete), 0);
}

TEST_F(RedisKeys, OversizedStreamsTakeTurnsAndLoseOnlyTheirDetails) {
  for (const char* name : {"a", "b", "c", "d", "e", "f", "g"}) AddStream(name, 1, 1, 2'200'000);
  AddStream("h", 1, 1);
  KeyReader reader = Watching({{0, "?", true}});
  for (const Duration time : {0s, 15s}) {
    const int logins = session_.connection().sessions();
    const Page page = ReadAt(reader, time);
    for (const char* name :
         {"redis_stream_length", "redis_stream_group_lag", "redis_stream_group_consumer_idle_seconds"})
      EXPECT_EQ(page.All(name).size(), 8u) << name;
    EXPECT_EQ(page.Get("redis_stream_groups", {{"stream", "h"}}), 1);
    EXPECT_EQ(page.Get(kComplete), 0);
    EXPECT_TRUE(time == 0s || session_.connection().sessions() - logins == 5);
  }
  Run({"XTRIM", "g", "MAXLEN", "0"});
  EXPECT_EQ(ReadAt(reader, 30s).Get("redis_stream_groups", {{"stream", "g"}}), 1);
}

TEST_F(RedisKeys, AFullPageLosesTheLargestListsOfConsumers) {
  AddStream("events:a", 1, 10'000);  // No reply can hold them.
  AddStream("events:b", 1, 200);
  AddStream("events:c", 1, 2);
  AddStream("jobs", 1, 3);
  KeyReader reader = Watching({{0, "events:*", true}, {0, "j*", true}});
  const Page page = ReadWithRoomFor(reader, 200);
  EXPECT_EQ(page.All("redis_stream_group_lag").size(), 4u);
  EXPECT_EQ(page.All("redis_stream_groups").size(), 4u);
  EXPECT_EQ(page.All("redis_stream_group_consumer_idle_seconds").size(), 5u);
  EXPECT_EQ(page.Get(kComplete, {{"pattern", "events:*"}}), 0);
  EXPECT_EQ(page.Get(kComplete, {{"pattern", "j*"}}), 1);
}

TEST_F(RedisKeys, AStreamWithManyGroupsCrowdsOutNoOtherLag) {
  AddStream("events:a", 101, 0);
  AddStream("events:b", 1, 0);
  KeyReader reader = Watching({{0, "events:*", true, WatchedKey::kStream}});
  const Page page = ReadWithRoomFor(reader, 2 + 101 * 5);
  EXPECT_EQ(page.Get("redis_stream_group_lag", {{"stream", "events:b"}}), 1);
  EXPECT_EQ(page.Get(kComplete), 0);
  EXPECT_EQ(ReadAt(reader, 15s).All("redis_stream_group_lag").size(), 102u);
}

TEST_F(RedisKeys, APatternIsIncompleteWithoutRoomOrTime) {
  KeyReader reader = Watching({{0, "queue:*", true}});
  EXPECT_EQ(Scrape(session_, reader, 0s, 0s).Get(kComplete), 0);
  EXPECT_EQ(ReadWithRoomFor(reader, 0).Get(kComplete), 0);
  EXPECT_EQ(ReadAt(reader, 15s).Get(kComplete), 1);
  EXPECT_EQ(Scrape(session_, reader, 30s, 0s).Get(kComplete), 0);
}

TEST_F(RedisKeys, AMatchThatNoLabelCanHoldCostsOnlyItsOwnSeries) {
  Run({"RPUSH", "queue:" + std::string(ProbePage::kMaxLabelValueBytes, 'x'), "a"});
  KeyReader reader = Watching({{0, "queue:*", true}});
  const Page page = ReadAt(reader, 0s);
  EXPECT_EQ(page.Get("redis_key_size"), 2);
  EXPECT_EQ(page.Get(kComplete), 0);
}

TEST_F(RedisKeys, AnotherServerIsScannedAtOnce) {
  KeyReader reader = Watching({{0, "queue:*", true}});
  ReadAt(reader, 0s);
  Run({"RENAME", "queue:mail", "queue:new"});
  reader.NoteOtherServer(/*can_scan_by_type=*/true);
  EXPECT_EQ(ReadAt(reader, 15s).Get("redis_key_size", {{"key", "queue:new"}}), 2);
}

TEST_F(RedisKeys, AConfigurationFileServesNoValue) {
  Run({"SET", "workers", "8"});
  KeyReader reader = Watching({{0, "workers"}});
  EXPECT_FALSE(ReadAt(reader, 0s).Has("redis_key_value"));
  EXPECT_EQ(Count("cmdstat_get", "calls"), "");
}

std::string AboutOneQueue(const Reply& command, const std::string& cursor = "0") {
  const std::string& name = command.items.at(0).text;
  if (name == "SCAN") return "*2\r\n" + Bulk(cursor) + "*1\r\n" + Bulk("queue:mail");
  return name == "TYPE" ? "+list\r\n" : ":5\r\n";
}

// A real server cannot be made to fail each command in each way. The lab of the drop-in provokes most of these errors.
TEST(RedisKeyErrors, APassingErrorCostsOneScrape) {
  for (const std::string error :
       {"-CLUSTERDOWN The cluster is down", "-CLUSTERDOWN Hash slot not served",
        "-LOADING Redis is loading the dataset", "-BUSY Redis is busy running a script",
        "-MASTERDOWN Link with MASTER is down", "-TRYAGAIN Multiple keys request", "-MOVED 1 192.0.2.1:6379",
        "-ASK 1 192.0.2.1:6379", "-WRONGTYPE Operation", "-ERR command timed out", "?"}) {
    for (const std::string failing : {"SELECT", "SCAN", "TYPE", "LLEN", "MEMORY"}) {
      std::atomic<bool> fails = true;
      Peer node = Responding([&](const Reply& command) {
        return fails && command.items.at(0).text == failing ? error + "\r\n" : AboutOneQueue(command);
      });
      ProbeSession session("node", {.stream = {"127.0.0.1", node.port(), {}}});
      KeyReader reader(session, {.keys = {{1, "queue:*", true}, {1, "named"}}, .reads_details = true});
      EXPECT_EQ(Scrape(session, reader, 0s).Get(kComplete), 0) << failing << error;
      fails = false;
      const Page page = Scrape(session, reader, 15s);
      EXPECT_EQ(page.Get(kComplete), 1) << failing << error;
      EXPECT_EQ(page.All("redis_key_memory_usage_bytes").size(), 2u) << failing << error;
    }
  }
}

TEST(RedisKeyErrors, ANewLoginLeavesTheKeysUntouchedToo) {
  std::atomic<int> requests = 0;
  Peer node = Responding([&](const Reply& command) {
    requests += command.items.at(0).text == "CLIENT";
    return AboutOneQueue(command);
  });
  ProbeSession session("node", {.stream = {"127.0.0.1", node.port(), {}}});
  ASSERT_EQ(session.Send({}, {ProbeSession::kNoTouch}, Deadline::In(60s), [](auto, auto&) {}), absl::OkStatus());
  session.connection().Close();
  KeyReader reader(session, {.keys = {{0, "queue:mail"}}});
  EXPECT_EQ(Scrape(session, reader, 0s).Get("redis_key_size"), 5);
  EXPECT_EQ(requests, 2);
}

TEST(RedisKeyScan, AnEndlessScanStopsSaysSoAndIsContinued) {
  std::atomic<int> passes = 0;
  Peer node = Responding([&](const Reply& command) {
    const bool is_scan = command.items.at(0).text == "SCAN";
    if (is_scan) Deadline::In(500ms).Sleep();
    passes += is_scan && command.items.at(1).text == "0";
    return AboutOneQueue(command, "7");
  });
  ProbeSession session("node", {.stream = {"127.0.0.1", node.port(), {}}});
  KeyReader reader(session, {.keys = {{0, "queue:*", true}}});
  for (const Duration time : {0min, 1min}) {
    const Page page = Scrape(session, reader, time);
    EXPECT_EQ(page.Get("redis_key_pattern_complete"), 0);
    EXPECT_EQ(page.Get("redis_key_size", {{"key", "queue:mail"}}), 5);
  }
  EXPECT_EQ(passes, 1);
}

}  // namespace key_reader_test
