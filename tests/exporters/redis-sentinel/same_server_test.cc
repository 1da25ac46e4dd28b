// A server counts once, however many addresses it has, and a frozen master is not a second master.
#include <cmath>

#include <gtest/gtest.h>

#include "common/system/errors.h"
#include "tests/exporters/redis-sentinel/course.h"

namespace same_server_test {

const std::string kLocal = "127.0.0.1:6379", kName = "redis-0.redis.svc:6379";

// The view of a Sentinel that has another name for k1.
MasterView Called(const std::string& name, const std::string& sentinel, const std::string& master = k1,
                  long long epoch = 0) {
  MasterView view = ViewOf(sentinel, master, epoch);
  if (master == k1) view.master.address = *(view.address = Address(name));
  for (auto& replica : view.replicas)
    if (ToText(replica.address) == k1) replica.address = Address(name);
  return view;
}

// The exporter reaches the server under both names.
void Live(Course& c, double from, double until, const std::string& name) {
  for (double t = from; t < until; t += 0.5) {
    c.Looks(t, MasterInfo(), ReplicaInfo());
    Info same = MasterInfo();
    same.run_id = RunOf(k1);
    c.Step(NodeEvidence(t + 0.1, t + 0.11, name, same));
    if (std::fmod(t, 5) != 0) continue;
    c.Step(SentinelEvidence(t + 0.2, t + 0.21, kS1, {Called(name, kS1)}));
    for (auto& s : {kS2, kS3}) c.Step(SentinelEvidence(t + 0.2, t + 0.21, s, {ViewOf(s, k1)}));
  }
}

TEST(SameServer, SecondNameIsNeitherASplitBrainNorAFailover) {
  for (auto& name : {kLocal, kName}) {
    Course c;
    Live(c, 5, 30, name);
    EXPECT_EQ(c.Value("ha_split_brain"), 0) << name;
    EXPECT_EQ(c.Value("ha_split_brain_seconds_total"), 0) << name;
    EXPECT_EQ(c.LastKind(), "") << name;
    EXPECT_EQ(c.service().holder(), k1) << name;
    // Clients that are sent to 127.0.0.1 reach their own machine.
    EXPECT_EQ(ValueOf(c.deployment, 30, "redis_sentinel_master_addresses{master_name=\"mymaster\"}"),
              name == kLocal ? 2 : 1);
  }
}

TEST(SameServer, AllSentinelsChangeTheName) {
  Course c;
  Live(c, 5, 10, kName);
  for (auto& s : {kS1, kS2, kS3}) c.Step(SentinelEvidence(10, 10.01, s, {Called(kName, s)}));
  EXPECT_EQ(c.LastKind(), "");
  EXPECT_EQ(c.service().holder(), kName);
  EXPECT_EQ(c.deployment.AnnouncedMaster("mymaster"), kName);
}

TEST(SameServer, FailoverReportedUnderTwoNamesCountsOnce) {
  Course c;
  Live(c, 5, 10, kName);
  c.Fails(10, 13);
  c.Event(13, "+switch-master", kSwitch);
  c.Views(13.1, k2, 1);
  // The role moves back, and is first reported under the name.
  for (double t : {20.0, 25.0}) {
    c.Looks(t, ReplicaInfo(), MasterInfo());
    c.Step(SentinelEvidence(t + 0.1, t + 0.11, kS1, {Called(kName, kS1, k2, 1)}));
  }
  c.Event(30, "+switch-master", "mymaster 10.88.0.12 6379 redis-0.redis.svc 6379");
  c.Event(30.1, "+switch-master", "mymaster 10.88.0.12 6379 10.88.0.11 6379");
  EXPECT_EQ(c.service().failovers().size(), 2u);
}

TEST(SameServer, TwoServersAreTwoMasters) {
  Course c;
  for (double t = 5; t < 15; t += 0.5) c.Looks(t, MasterInfo(), MasterInfo(1000, "b"));
  EXPECT_EQ(c.Value("ha_split_brain"), 1);
  EXPECT_GT(c.Value("ha_split_brain_seconds_total"), 8);
}

// Twelve clients write to a master until it freezes for 30 s. It is then a second master for 10 s. If it is partitioned
// instead, it accepts writes all the time.
double TwoMasters(int per_second, bool cut_off) {
  Course c;
  auto info = [&](double t) {
    const double wrote = cut_off ? t : std::min(t, 10.3) + std::max(0.0, std::min(t, 40.1) - 39.9);
    Info i = MasterInfo(1000 + std::lround(wrote * per_second * 50));
    i.unsaved_changes = std::lround(wrote * per_second) + (!cut_off && t > 40 ? 12 : 0);
    i.rdb_last_save_unix = 1;
    i.connected_clients = 12;
    return i;
  };
  for (double t = 5.5; t < 10; ++t) c.Looks(t, info(t), ReplicaInfo());
  const absl::Status timeout = absl::DeadlineExceededError("timeout");
  for (double t = 10.5; t < 13; t += 0.5) c.Step(NodeFailed(t, t + 0.5, k1, timeout));
  c.Event(13, "+switch-master", kSwitch);
  Info next = MasterInfo(0, "b");
  for (double t = 13.1; t < 39.5; t += 0.5) {
    c.Step(NodeFailed(t, t + 0.45, k1, timeout));
    c.Step(NodeEvidence(t + 0.46, t + 0.47, k2, next));
  }
  for (double t = 40.1; t < 50; t += 0.2) c.Looks(t, info(t), next);
  c.Looks(50.1, ReplicaInfo(3000, "b"), next);
  return c.Value("ha_split_brain_seconds_total");
}

TEST(SameServer, FrozenTimeDoesNotCountAsSplitBrain) {
  for (int per_second : {0, 5, 20, 100, 2000}) EXPECT_NEAR(TwoMasters(per_second, false), 9.7, 0.5);
  for (int per_second : {20, 100, 2000}) EXPECT_NEAR(TwoMasters(per_second, true), 36.5, 0.7);
}

// A master with 100 keys is killed, and after the failover another process answers at its address, for 10 s.
double ComesBack(const std::function<long long(double)>& keys, double ran_before = 0) {
  Course c;
  Info old = MasterInfo();
  Info next = MasterInfo(0, "b");
  Info back = MasterInfo(0, "c", "new process");
  old.databases = {{0, 100}};
  for (double t = 5.5; t < 10; ++t) c.Looks(t, old, ReplicaInfo());
  c.Fails(10, 13);
  c.Event(13, "+switch-master", kSwitch);
  c.Views(13.1, k2, 1);
  for (double t = 13.5; t < 20; t += 0.5)
    c.Step(NodeFailed(t, t + 0.01, k1)), c.Step(NodeEvidence(t, t + 0.01, k2, next));
  for (double t = 20.1; t < 30; t += 0.2) {
    back.databases = {{0, keys(t - 20)}};
    back.unsaved_changes = t < 25 ? keys(t - 20) - keys(0) : 0;  // It saves at 25 s.
    back.uptime = std::chrono::seconds(static_cast<long long>(t - 20 + ran_before));
    c.Looks(t, back, next);
  }
  c.Looks(30.1, ReplicaInfo(3000, "b"), next);
  return c.Value("ha_split_brain_seconds_total");
}

// Clients that missed the failover keep writing to it, whatever data it loaded.
TEST(SameServer, RestartedMasterIsASecondMasterWhateverItLoaded) {
  for (long long saved : {0, 3, 60, 95, 100})
    for (double per_second : {0.0, 0.3, 1.0, 40.0}) {
      const auto keys = [&](double t) { return saved + std::llround(per_second * t); };
      EXPECT_NEAR(ComesBack(keys), 9.7, 0.5) << saved << " " << per_second;
    }
  EXPECT_EQ(ComesBack([](double) { return 5000; }), 0) << "another server got its address";
  EXPECT_EQ(ComesBack([](double) { return 7; }, 3600), 0) << "it ran before";
}

// The exporter's own network fails, so every request does.
TEST(SameServer, ExporterWithoutNetworkReportsNoOutage) {
  for (int why : {ENETUNREACH, ETIMEDOUT}) {
    Course c;
    const absl::Status status = SystemError("connect 10.88.0.11:6379", why);
    for (double t = 5.5; t < 30; t += 0.5) {
      for (auto& node : {k1, k2}) c.Step(NodeFailed(t, t + 0.01, node, status));
      for (auto& s : {kS1, kS2, kS3}) c.Step(SentinelFailed(t + 0.02, t + 0.03, s));
    }
    EXPECT_EQ(c.Value("ha_outages_total"), why == ENETUNREACH ? 0 : 1) << why;
  }
}

// A restarted exporter learns of the change first, and then polls a partitioned Sentinel.
TEST(SameServer, PartitionedSentinelAddsNoFailovers) {
  Course before;
  before.Views(5, k1);
  Deployment d(OneDeployment());
  ASSERT_TRUE(d.Restore(before.deployment.Save(NowAt(6)), NowAt(8)).ok());
  auto step = [&](const RedisEvidence& e) { d.Step(e, NowAt(EndOf(e))); };
  step(EventEvidence(8, 8.4, kS2, "+switch-master", kSwitch));
  for (double t = 8.5; t < 20; ++t) {
    step(SentinelEvidence(t, t + 0.01, kS1, {ViewOf(kS1, k1)}));
    for (auto& s : {kS2, kS3}) step(SentinelEvidence(t + 0.2, t + 0.21, s, {ViewOf(s, k2, 1)}));
  }
  EXPECT_EQ(d.sets().at("mymaster").service().failovers().size(), 1u);
}

// The exporter loses its network for a minute, and the master changes meanwhile.
TEST(SameServer, DowntimeCounterNeverDecreases) {
  Course c;
  const absl::Status timeout = absl::DeadlineExceededError("timeout");
  double last = 0;
  auto grows = [&](double t) {
    const double now = c.Value("ha_unavailable_seconds_total");
    EXPECT_GE(now, last) << t;
    last = now;
  };
  for (double t = 5; t < 20; t += 0.5) c.Looks(t, MasterInfo(), ReplicaInfo());
  c.Views(19.9, k1, 3);
  for (double t = 20; t < 80; t += 0.5, grows(t)) {
    for (auto& node : {k1, k2}) c.Step(NodeFailed(t, t + 0.5, node, timeout));
    for (auto& s : {kS1, kS2, kS3}) c.Step(SentinelFailed(t, t + 0.5, s));
  }
  EXPECT_GT(last, 55);
  for (double t = 80.5; t < 100; t += 0.5, grows(t)) {
    c.Looks(t, ReplicaInfo(), MasterInfo(2000, "b"));
    c.Views(t + 0.05, k2, 4);
  }
  EXPECT_EQ(c.Value("ha_service_up"), 1);
}

}  // namespace same_server_test
