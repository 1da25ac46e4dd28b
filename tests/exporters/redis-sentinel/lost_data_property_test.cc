// Declared data on a busy server, on seeded courses of events. The model counts as Redis does.
#include <gtest/gtest.h>

#include <array>
#include <random>
#include <utility>

#include "tests/exporters/redis-sentinel/single_server.h"

namespace lost_data_property_test {

constexpr int kQueue = 0, kCache = 1;
constexpr long long kEmptyServerBytes = 1'000'000, kValueBytes = 200, kEmptyBaseBytes = 89, kFlushBytes = 18;

// Database 0 has a long queue in few keys, and sometimes many other keys. Database 1 is a transient cache.
struct BusyServer : SingleServer {
  struct Content {
    long long keys = 0, bytes = 0;
  };

  explicit BusyServer(unsigned seed) : SingleServer("any"), random(seed) {
    Transient({"1"});
    info.aof_enabled = Chance();
    usual_keys[kQueue] = 1 + Below(Chance() ? 12 : 3000);
    usual_keys[kCache] = Chance() ? 0 : 20 + Below(3000);
    most_writes = Chance() ? Below(30) : Below(4000);
    StartProcess();
    for (const int number : {kQueue, kCache}) Write(number, usual_keys[number]);
    Write(kQueue, 30'000 + Below(30'000));
    Work(5);
  }

  long long Below(long long limit) { return static_cast<long long>(random() % static_cast<unsigned>(limit)); }
  bool Chance() { return Below(2) == 0; }

  void Write(int number, long long values) {
    if (usual_keys[number] == 0) return;
    Content& content = contents[number];
    content.keys = std::min(usual_keys[number], content.keys + values);
    content.bytes = number == kCache ? content.keys * kValueBytes : content.bytes + values * kValueBytes;
    *info.unsaved_changes += values;
    *info.aof_size_bytes += values * kValueBytes;
    *info.net_input_bytes_total += values * kValueBytes;
  }
  void Flush(int number) {
    *info.unsaved_changes += std::exchange(contents[number], {}).keys;
    *info.aof_size_bytes += kFlushBytes;
    ++*info.flushes_total;
  }
  void FlushAll() {
    for (const int number : {kQueue, kCache}) *info.unsaved_changes += std::exchange(contents[number], {}).keys;
    *info.aof_size_bytes += kFlushBytes;
    ++*info.flushes_total;
    ++*info.full_flushes_total;
  }
  void RestartCleanly() {
    const Info::Number size_bytes = info.aof_size_bytes;
    StartProcess();
    info.aof_size_bytes = size_bytes;
    info.aof_base_bytes = kEmptyBaseBytes;
    info.loaded_keys = contents[kQueue].keys + contents[kCache].keys;
  }
  void RestartWithoutFiles() {
    StartProcess();
    contents = {};
  }
  // Clients write before each poll.
  void Work(int seconds) {
    for (int second = 0; second < seconds; ++second) {
      info.databases.emplace();
      for (const int number : {kQueue, kCache}) {
        Write(number, Below(most_writes + 1));
        const long long keys = contents[number].keys;
        if (keys > 0) info.databases->push_back({number, keys, number == kCache ? keys : 0});
      }
      info.memory_used_bytes = kEmptyServerBytes + contents[kQueue].bytes + contents[kCache].bytes;
      info.uptime = std::chrono::seconds(static_cast<int>(end - started));
      Run(1);
    }
  }
  bool Pages() const { return Faults().find("RedisDatasetReset") != std::string::npos; }

  void StartProcess() {
    RestartEmpty();
    started = end;
    info.flushes_total = info.full_flushes_total = info.restored_keys_total = info.unsaved_changes = 0;
    info.loaded_keys = info.expired_keys_at_load = info.net_input_bytes_total = 0;
    info.aof_base_bytes = info.aof_size_bytes = 0;
  }

  std::mt19937 random;
  std::array<Content, 2> contents = {};
  std::array<long long, 2> usual_keys = {};
  long long most_writes = 0;  // In each database and second.
  double started = 0;
};

void Lose(BusyServer& server, unsigned way) {
  if (way == 0) server.Flush(kQueue);
  if (way == 1) server.FlushAll();
  if (way == 2) server.RestartWithoutFiles();
}

TEST(RedisLostData, AFlushOrAnEmptyRestartPagesForAnHourWhateverClientsWrite) {
  for (unsigned seed = 0; seed < 300; ++seed) {
    SCOPED_TRACE(testing::Message() << "seed " << seed);
    BusyServer server(seed);
    if (seed % 3 != 0 && server.Chance()) server.RestartExporter(static_cast<double>(server.Below(600)));
    Lose(server, seed % 3);
    const double lost_at = server.end;
    server.Work(47);
    while (server.end < lost_at + kEventSeconds) {
      ASSERT_TRUE(server.Pages()) << server.end - lost_at << " s after the loss";
      const long long event = server.Below(3);
      if (event != 0) server.RestartExporter(static_cast<double>(server.Below(900)));
      if (event != 1) server.RestartCleanly();
      server.Work(3);
    }
  }
}

TEST(RedisLostData, AnAcceptanceOrALoadEndsThePage) {
  for (unsigned seed = 0; seed < 180; ++seed) {
    SCOPED_TRACE(testing::Message() << "seed " << seed);
    BusyServer server(seed);
    const auto copy = server.contents;
    const long long copy_bytes = server.info.aof_size_bytes.value();
    Lose(server, seed % 3);
    server.Work(1);
    server.most_writes = std::min(server.most_writes, 30LL);  // Otherwise the copy would hold only the smaller part.
    server.Work(46);
    ASSERT_TRUE(server.Pages());

    const unsigned ending = seed / 3 % 3;
    if (ending == 0)
      server.Accept(NowAt(server.end).unix_seconds);
    else
      server.contents = copy;
    if (ending == 1) *server.info.restored_keys_total += copy[kQueue].keys;
    if (ending == 2) {
      server.info.aof_size_bytes = copy_bytes;
      server.RestartCleanly();
    }
    server.Work(1);
    server.RestartExporter();
    server.Work(50);
    EXPECT_EQ(server.Faults(), "");
  }
}

TEST(RedisLostData, FlushesOfTheCacheAndCleanRestartsRaiseNothing) {
  for (unsigned seed = 0; seed < 200; ++seed) {
    BusyServer server(seed);
    if (server.usual_keys[kCache] == 0) continue;
    for (int step = 0; step < 20; ++step) {
      const long long event = server.Below(4);
      if (event == 0) server.RestartCleanly();
      if (event == 1) server.RestartExporter(static_cast<double>(server.Below(600)));
      if (event != 2) server.Flush(kCache);
      server.Work(1 + static_cast<int>(server.Below(3)));
    }
    server.Work(46);
    EXPECT_EQ(server.Faults(), "") << "seed " << seed;
  }
}

}  // namespace lost_data_property_test
