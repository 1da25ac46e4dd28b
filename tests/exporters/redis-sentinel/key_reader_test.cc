// What happens to keys and patterns over many minutes, on a real server.
#include "exporters/redis-sentinel/probe/key_reader.h"

#include <gtest/gtest.h>

#include "exporters/redis-sentinel/answer_text.h"
#include "exporters/redis-sentinel/probe/standard_series.h"
#include "tests/exporters/redis-sentinel/fake_redis.h"
#include "tests/support/files.h"
#include "tests/support/page.h"
#include "tests/support/process.h"
#include "tests/support/wait.h"

namespace key_reader_test {

using namespace std::chrono_literals;

Page ReadAt(KeyReader& reader, Duration since_start) {
  ProbePage page;
  reader.Read(Clock::kBoot + since_start, Deadline::In(60s), page);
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
    EXPECT_EQ(Count("errorstat_NOPERM", "count"), "251");  // The name, and one batch of the pattern.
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

TEST(RedisKeyScan, AnEndlessScanStopsSaysSoAndIsContinued) {
  std::atomic<int> passes = 0;
  Peer node([&](const Socket& client) {
    RespReader reader(1 << 30);
    char buffer[4096];
    for (ssize_t size = 0; (size = recv(client.fd(), buffer, sizeof buffer, 0)) > 0;) {
      reader.Feed({buffer, static_cast<std::size_t>(size)}).IgnoreError();
      while (const std::optional<Reply> command = reader.Next().value()) {
        const std::string& name = command->items.at(0).text;
        if (name == "SCAN") Deadline::In(500ms).Sleep();
        passes += name == "SCAN" && command->items.at(1).text == "0";
        Say(client, name == "SCAN" ? "*2\r\n" + Bulk("7") + "*1\r\n" + Bulk("queue:mail")
                                   : std::string(name == "TYPE" ? "+list\r\n" : ":5\r\n"));
      }
    }
  });
  ProbeSession session("node", {.stream = {"127.0.0.1", node.port(), {}}});
  KeyReader reader(session, {.keys = {{0, "queue:*", true}}});
  for (const Duration time : {0min, 1min}) {
    const Page page = ReadAt(reader, time);
    EXPECT_EQ(page.Get("redis_key_pattern_complete"), 0);
    EXPECT_EQ(page.Get("redis_key_size", {{"key", "queue:mail"}}), 5);
  }
  EXPECT_EQ(passes, 1);
}

}  // namespace key_reader_test
