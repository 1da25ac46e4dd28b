// Declared data on a busy server, on seeded courses of events. The model counts as Redis does.
#include <gtest/gtest.h>

#include <array>
#include <random>
#include <utility>

#include "tests/exporters/redis-sentinel/single_server.h"
#include "tests/support/report.h"
#include "tests/support/simulation_stride.h"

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
  bool Raises(const char* alert) const { return Faults().find(alert) != std::string::npos; }
  // Beside a cache, FLUSHDB pages only if the keys of the queue stay away until the next poll.
  bool Reports(unsigned way) const {
    return Raises("RedisDatasetReset") || (way == 0 && usual_keys[kCache] > 0 && Raises("RedisDataMayBeLost"));
  }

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

TEST(RedisLostData, AFlushOrAnEmptyRestartIsReportedForAnHourWhateverClientsWrite) {
  for (unsigned seed = 0; seed < 300; ++seed) {
    SCOPED_TRACE(testing::Message() << "seed " << seed);
    BusyServer server(seed);
    if (seed % 3 != 0 && server.Chance()) server.RestartExporter(static_cast<double>(server.Below(600)));
    Lose(server, seed % 3);
    const double lost_at = server.end;
    server.Work(47);
    while (server.end < lost_at + kEventSeconds) {
      ASSERT_TRUE(server.Reports(seed % 3)) << server.end - lost_at << " s after the loss";
      const long long event = server.Below(3);
      if (event != 0) server.RestartExporter(static_cast<double>(server.Below(900)));
      if (event != 1) server.RestartCleanly();
      server.Work(3);
    }
  }
}

TEST(RedisLostData, AnAcceptanceOrALoadEndsTheAlert) {
  for (unsigned seed = 0; seed < 180; ++seed) {
    SCOPED_TRACE(testing::Message() << "seed " << seed);
    BusyServer server(seed);
    const auto copy = server.contents;
    const long long copy_bytes = server.info.aof_size_bytes.value();
    Lose(server, seed % 3);
    server.Work(1);
    server.most_writes = std::min(server.most_writes, 30LL);  // Otherwise the copy would hold only the smaller part.
    server.Work(46);
    ASSERT_TRUE(server.Reports(seed % 3));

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

TEST(RedisLostData, FlushesOfABusyCacheAndCleanRestartsNeverPage) {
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
    EXPECT_FALSE(server.Raises("RedisDatasetReset")) << "seed " << seed;
  }
}

TEST(RedisLostData, FlushesOfTheCacheBesideUntouchedDataRaiseNothing) {
  for (unsigned seed = 0; seed < 100; ++seed) {
    BusyServer server(seed);
    server.most_writes = 0;
    for (int step = 0; step < 20; ++step) {
      server.Write(kCache, server.Below(2) * server.Below(3000));
      server.Work(1);
      const long long cached_keys = server.contents[kCache].keys;
      for (long long calls = server.Below(4); calls > 0; --calls) server.Flush(kCache);
      server.Write(kCache, server.Below(cached_keys / 2 + 1));
      server.Work(1);
    }
    server.Work(46);
    EXPECT_EQ(server.Faults(), "") << "seed " << seed;
  }
}

enum class Extra { kNone, kFullCache, kExpiringSessions, kUnusedDatabase, kCopies };

// Workers empty the queue in database 0 again and again. Deployments clear the transient caches, if there are any.
class OrdinaryWork : public SingleServer {
 public:
  OrdinaryWork(unsigned seed, Extra extra) : SingleServer("aof"), random_(seed), extra_(extra) {
    caches_ = Below(3);
    if (extra == Extra::kFullCache) info.memory_policy = "allkeys-lru";
    if (extra == Extra::kExpiringSessions) info.memory_policy = "volatile-lru";
    if (caches_ > 0) Transient({caches_ == 1 ? "1" : "[12]"});
    has_key_per_job_ = Below(2) == 0;
    for (long long number = 1; number <= caches_; ++number) {
      full_keys_[number] = std::array{0, 2, 40, 5000}[Below(4)];
      value_bytes_[number] = largest_value_bytes_[number] = Below(2) == 0 ? kValueBytes : 300'000;
    }
    info.aof_size_bytes = info.aof_base_bytes = kEmptyBaseBytes;
    CountAsAnotherProcess(Below(4));
  }

  // Clients work for a second, in which one more thing may happen.
  void Step() {
    const long long event = Below(16);
    if (event == 0) Restart();
    if (event == 1) ChangeMaster();
    if (event == 2) info.replication_id += info.replication_input_bytes_total == 0 ? " with a first replica" : "";
    if (event == 3) RestartExporter(static_cast<double>(Below(600)));
    unjudged_polls_ = event == 3 ? 2 : unjudged_polls_ - 1;
    if (event == 4 && extra_ == Extra::kCopies && unjudged_polls_ <= 0) return MoveToCopy();
    if (Below(8) == 0) {
      info.rdb_last_save_unix = static_cast<long long>(end);
      info.unsaved_changes = 0;
    }
    const bool has_flushes = caches_ > 0 || extra_ == Extra::kUnusedDatabase;
    const long long calls = has_flushes && Below(3) == 0 ? 1 + Below(3) : 0;
    for (long long call = 0; call < calls; ++call)
      Clear(extra_ == Extra::kUnusedDatabase ? kUnused : 1 + Below(caches_));
    for (long long number = 1; number <= caches_; ++number) UseCache(number);
    if (extra_ == Extra::kExpiringSessions) UseSessions();
    UseQueue(/*is_calm=*/calls > 0 || (has_flushes && unjudged_polls_ > 0));
    Poll();
  }

 private:
  static constexpr long long kUnused = 3;  // This database is not transient, and never has a key.

  long long Below(long long limit) { return static_cast<long long>(random_() % static_cast<unsigned>(limit)); }

  void CountAsAnotherProcess(long long old_flushes) {
    info.flushes_total = old_flushes;
    info.full_flushes_total = Below(old_flushes + 1);
    info.expired_keys_total = old_flushes * Below(5000);
    info.evicted_keys_total = old_flushes * Below(5000);
    info.unsaved_changes = Below(1000);
    info.replication_input_bytes_total = info.net_input_bytes_total = 0;
  }
  void Restart() {
    RestartEmpty();
    CountAsAnotherProcess(0);
    info.second_replication_id.clear();
    started_ = end;
  }
  void ChangeMaster() {
    CountAsAnotherProcess(Below(4));
    PromoteReplica();
    info.aof_size_bytes = kEmptyBaseBytes + Below(1'000'000);
    started_ = end - 86'400;
  }
  // A script has copied the data, and perhaps the caches, to a version that needs another amount of memory.
  void MoveToCopy() {
    CountAsAnotherProcess(0);
    SwitchServer();
    info.second_replication_id.clear();
    info.aof_size_bytes = 1 + Below(info.aof_size_bytes.value());
    started_ = end - 86'400;
    memory_percent_ = 60 + Below(41);
    if (jobs_ > 0 && Below(2) == 0) keys_ = {keys_[kQueue]};
    Poll();
  }
  void Change(long long number, long long keys) {
    *info.unsaved_changes += std::abs(keys - std::exchange(keys_[number], keys));
  }
  void Clear(long long number) {
    ++*info.flushes_total;
    if (keys_[number] > 0 && Below(3) == 0) {  // FLUSHDB ASYNC frees the memory after the poll.
      info.objects_to_free = info.objects_to_free.value_or(0) + keys_[number];
      unfreed_bytes_ += keys_[number] * value_bytes_[number];
    }
    const long long percent = keys_[number] > 100 ? 1 + Below(100) : 80 + Below(21);
    value_bytes_[number] = largest_value_bytes_[number] * percent / 100;
    Change(number, 0);
  }
  void UseCache(long long number) {
    const long long expired = Below(keys_[number] / 20 + 1);
    keys_[number] -= expired;
    *info.expired_keys_total += expired;
    if (Below(2) == 0) Change(number, std::min(full_keys_[number], keys_[number] + Below(2 * full_keys_[number] + 1)));
    if (info.memory_policy.empty() || keys_[number] == 0) return;
    const long long replaced = Below(keys_[number] + 1);
    *info.evicted_keys_total += replaced;
    *info.unsaved_changes += replaced;
  }
  void UseSessions() {
    const long long arriving = Below(20) == 0 ? Below(2000) : 0, expired = Below(sessions_ / 4 + 1);
    sessions_ += arriving - expired;
    *info.unsaved_changes += arriving;
    *info.expired_keys_total += expired;
  }
  // Workers that take over 100 keys or a quarter of the memory at the moment of a flush look like a loss.
  void UseQueue(bool is_calm) {
    const long long calm_jobs = has_key_per_job_ ? 20 : 100;
    const long long arriving = Below(6) == 0 ? Below(3000) : Below(3);
    const long long done = std::min(jobs_ + arriving, Below(2) == 0 ? 0 : is_calm ? calm_jobs : 10'000);
    jobs_ += arriving - done;
    keys_[kQueue] = has_key_per_job_ ? jobs_ : std::min(jobs_, 3LL);
    *info.unsaved_changes += arriving + done;
    *info.aof_size_bytes += (arriving + done) * kValueBytes;
  }
  void Poll() {
    info.databases.emplace();
    long long bytes = (jobs_ + sessions_) * kValueBytes + std::exchange(unfreed_bytes_, 0);
    if (jobs_ + sessions_ > 0) info.databases->push_back({kQueue, keys_[kQueue] + sessions_, sessions_});
    for (int number = 1; number <= caches_; ++number) {
      if (keys_[number] > 0) info.databases->push_back({number, keys_[number], keys_[number]});
      bytes += keys_[number] * value_bytes_[number];
    }
    info.memory_used_bytes = kEmptyServerBytes + bytes * memory_percent_ / 100;
    info.uptime = std::chrono::seconds(static_cast<int>(end - started_));
    Run(1);
    info.objects_to_free = 0;
  }

  std::mt19937 random_;
  Extra extra_;
  long long caches_ = 0, jobs_ = 0, sessions_ = 0, unfreed_bytes_ = 0, memory_percent_ = 100;
  std::array<long long, 4> keys_ = {}, full_keys_ = {}, value_bytes_ = {}, largest_value_bytes_ = {};
  bool has_key_per_job_ = false;
  int unjudged_polls_ = 0;  // The exporter compares the second poll after its start with its state file.
  double started_ = -86'400;
};

void ExpectNoPage(Extra extra) {
  for (unsigned seed = 0; seed < 500; seed += SimulationStride()) {
    OrdinaryWork server(seed, extra);
    for (int second = 0; second < 60; ++second) server.Step();
    server.Run(46);
    EXPECT_EQ(server.Faults().find("RedisDatasetReset"), std::string::npos)
        << "seed " << seed << ": " << RowOf(server.Status().now, "Why");
  }
}

TEST(RedisLostData, OrdinaryWorkNeverPages) { ExpectNoPage(Extra::kNone); }
TEST(RedisLostData, AFullCacheThatEvictsNeverPages) { ExpectNoPage(Extra::kFullCache); }
TEST(RedisLostData, SessionsThatExpireBesideAFullCacheNeverPage) { ExpectNoPage(Extra::kExpiringSessions); }
TEST(RedisLostData, FlushesOfAnUnusedDatabaseNeverPage) { ExpectNoPage(Extra::kUnusedDatabase); }
TEST(RedisLostData, CopiesToAnotherVersionNeverPage) { ExpectNoPage(Extra::kCopies); }

}  // namespace lost_data_property_test
