// A master is up when it accepts writes. Its role alone is not enough.
#include "exporters/redis-sentinel/verdict/members/write_refusal.h"

#include <cmath>

#include <gtest/gtest.h>

#include "absl/strings/str_format.h"
#include "common/system/errors.h"
#include "exporters/redis-sentinel/causes.h"
#include "exporters/redis-sentinel/eyes/connection.h"
#include "tests/exporters/redis-sentinel/course.h"
#include "tests/support/report.h"

namespace write_refusal_test {

const absl::Status kMisconf = ErrorOf("MISCONF Redis is configured to save RDB snapshots");
const absl::Status kNoRight = ErrorOf("NOPERM this user has no permissions to run the 'ping' command");

const auto kNoPings = [] { return std::vector<PingResponse>(); };

Info Master(const std::string& more) {
  auto info = ParseInfo("role:master\r\nrun_id:" + std::string(40, 'a') + "\r\n" + more);
  EXPECT_TRUE(info.ok()) << info.status();
  return *info;
}

std::string ReasonOf(const std::string& more) {
  WriteRefusal refusal;
  const PollOutcome met = refusal.Step(Master(more), {}, kNoPings, At(0), At(0));
  EXPECT_EQ(met == PollOutcome::kRefusingWork, refusal.reason() != nullptr) << more;
  return refusal.reason() != nullptr ? std::string(refusal.reason()->name) : "";
}

TEST(WriteRefusal, ReasonsInInfoAreRecognized) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"", ""},
      {"loading:1", "loading"},
      {"aof_enabled:1\r\naof_last_write_status:err", "aof"},
      {"aof_enabled:0\r\naof_last_write_status:err", ""},
      {"min_slaves_good_slaves:0", "replicas"},
      {"min_slaves_good_slaves:1", ""},
      {"paused_actions:write", "paused"},
      {"paused_actions:none", ""},
      {"master_failover_state:waiting-for-sync", "failover"},
      {"master_failover_state:no-failover", ""},
      {"shutdown_in_milliseconds:9000", "shutdown"}};
  for (auto& [text, reason] : cases) EXPECT_EQ(ReasonOf(text), reason) << text;
}

TEST(WriteRefusal, MemoryIsFullOnlyIfNothingCanBeEvicted) {
  auto memory = [](int used, int uncounted, int limit, const std::string& policy, int expires) {
    return "used_memory:" + std::to_string(used) + "\r\nmem_not_counted_for_evict:" + std::to_string(uncounted) +
           "\r\nmaxmemory:" + std::to_string(limit) + "\r\nmaxmemory_policy:" + policy +
           "\r\n# Keyspace\r\ndb0:keys=9,expires=" + std::to_string(expires);
  };
  EXPECT_EQ(ReasonOf(memory(101, 0, 100, "noeviction", 0)), "memory");
  EXPECT_EQ(ReasonOf(memory(100, 0, 100, "noeviction", 0)), "");
  EXPECT_EQ(ReasonOf(memory(105, 5, 100, "noeviction", 0)), "");
  EXPECT_EQ(ReasonOf(memory(101, 0, 0, "noeviction", 0)), "");
  EXPECT_EQ(ReasonOf(memory(101, 0, 100, "allkeys-lru", 0)), "");
  EXPECT_EQ(ReasonOf(memory(101, 0, 100, "volatile-lru", 3)), "");
  EXPECT_EQ(ReasonOf(memory(101, 0, 100, "volatile-lru", 0)), "memory");
}

// stop-writes-on-bgsave-error may be off, so a failed save alone proves nothing.
TEST(WriteRefusal, PingDecidesAfterAFailedSave) {
  const Info failed = Master("rdb_last_bgsave_status:err");
  auto met = [&](std::optional<absl::Status> ping, std::vector<PingResponse> pings) {
    WriteRefusal refusal;
    refusal.Step(failed, {}, kNoPings, At(10), At(10));
    return refusal.Step(
        failed, ping, [&] { return pings; }, At(12), At(12));
  };
  EXPECT_EQ(met(kMisconf, {}), PollOutcome::kRefusingWork);
  EXPECT_EQ(met(absl::OkStatus(), {{At(11), true}}), PollOutcome::kWorking);
  for (auto& ping : {std::optional<absl::Status>(), std::optional(kNoRight)}) {
    EXPECT_EQ(met(ping, {}), PollOutcome::kRejectsExporter);
    EXPECT_EQ(met(ping, {{At(9), false}}), PollOutcome::kRejectsExporter) << "from before it failed";
    EXPECT_EQ(met(ping, {{At(11), true}, {At(9), false}}), PollOutcome::kRefusingWork);
    EXPECT_EQ(met(ping, {{At(11), false}}), PollOutcome::kWorking);
    EXPECT_EQ(met(ping, {{At(11), false}, {At(11), false}, {At(11), true}}), PollOutcome::kWorking)
        << "one Sentinel that is not let in";
  }
}

// If two replicas are required and one is connected, INFO shows only the 1.
TEST(WriteRefusal, RefusedWritesRevealTooFewReplicas) {
  WriteRefusal refusal;
  auto met = [&](int good, int refused, int changes) {
    return refusal.Step(Master("min_slaves_good_slaves:" + std::to_string(good) +
                               "\r\nrdb_changes_since_last_save:" + std::to_string(changes) +
                               "\r\n# Errorstats\r\nerrorstat_NOREPLICAS:count=" + std::to_string(refused)),
                        {}, kNoPings, At(0), At(0));
  };
  EXPECT_EQ(met(2, 7, 0), PollOutcome::kWorking) << "they may be of long ago";
  EXPECT_EQ(met(1, 7, 5), PollOutcome::kWorking) << "nobody has written since";
  EXPECT_EQ(met(1, 9, 5), PollOutcome::kRefusingWork);
  EXPECT_EQ(refusal.reason(), &kTooFewReplicas);
  EXPECT_EQ(met(1, 9, 5), PollOutcome::kRefusingWork) << "as long as nothing changes";
  EXPECT_EQ(met(2, 9, 5), PollOutcome::kWorking);
  EXPECT_EQ(met(2, 9, 8), PollOutcome::kWorking);
  EXPECT_EQ(met(1, 9, 8), PollOutcome::kRefusingWork) << "it is known now";
  EXPECT_EQ(met(1, 9, 9), PollOutcome::kWorking) << "a write was taken: fewer are wanted";
  EXPECT_EQ(met(1, 9, 9), PollOutcome::kWorking);
}

const std::string kWhy = "redis_sentinel_writes_refused{master_name=\"mymaster\",reason=\"";

void Live(Course& c, double from, double until, const Info& master, const Info& other) {
  for (double t = from; t < until; t += 0.5) c.Looks(t, master, other);
}

TEST(Writability, MasterThatRefusesAllWritesIsDown) {
  Course c;
  Info master = MasterInfo();
  master.good_replicas = 0;
  Live(c, 5, 10, master, ReplicaInfo());
  EXPECT_EQ(c.Value("ha_service_up"), 0);
  EXPECT_NEAR(c.Value("ha_open_outage_start_timestamp_seconds"), kOrigin + 4.8, 0.3);
  EXPECT_EQ(ValueOf(c.deployment, 10, kWhy + "replicas\"}"), 1);
  EXPECT_EQ(ValueOf(c.deployment, 10, kWhy + "rdb\"}"), 0);
}

// Two replicas are required. One is lost at 8 s, and the first write is refused at 15 s.
TEST(Writability, BoundsHoldIfNoClientWroteWhenReplicasWereLost) {
  Course c;
  Info master = MasterInfo();
  master.errors_total = std::map<std::string, long long>{{"NOREPLICAS", 0}};
  master.good_replicas = 2;
  Live(c, 5, 8, master, ReplicaInfo());
  master.good_replicas = 1;
  Live(c, 8, 15, master, ReplicaInfo());
  (*master.errors_total)["NOREPLICAS"] = 9;
  Live(c, 15, 20, master, ReplicaInfo());
  EXPECT_EQ(c.Value("ha_service_up"), 0);
  master.good_replicas = 2;
  Live(c, 20, 25, master, ReplicaInfo());
  ASSERT_EQ(c.service().outages().size(), 1u);
  const OutageFact& outage = c.service().outages().back();
  EXPECT_LE(outage.low_seconds, 5);
  ASSERT_TRUE(outage.high_seconds);
  EXPECT_GE(*outage.high_seconds, 12);
  EXPECT_LE(*outage.high_seconds, 14);
}

// No client writes. One of two replicas is left, and the setting changes with the poll at 10 s and at 15 s.
TEST(Writability, TheSettingRevealsTooFewReplicas) {
  Course c;
  Info master = MasterInfo();
  master.good_replicas = 1;
  const auto live_with = [&](int required, double from) {
    RedisEvidence poll = NodeEvidence(from, from + 0.01, k1, master);
    std::get<NodeLook>(poll.seen).settings.emplace().min_replicas_to_write = required;
    c.Step(poll);
    Live(c, from + 0.5, from + 5, master, ReplicaInfo());
    return c.Value("ha_service_up");
  };
  EXPECT_EQ(live_with(1, 5), 1);
  EXPECT_EQ(live_with(2, 10), 0);
  EXPECT_EQ(live_with(1, 15), 1);
  ASSERT_EQ(c.service().outages().size(), 1u);
  EXPECT_NEAR(c.service().outages().back().high_seconds.value_or(0), 10, 1);

  // A planned failover requires all replicas for a moment. A replica may stop as soon as that is undone.
  master.good_replicas = 2;
  EXPECT_EQ(live_with(2, 20), 1);
  master.good_replicas = 1;
  Live(c, 25, 28, master, ReplicaInfo());
  EXPECT_EQ(c.Value("ha_outages_total"), 1);
}

// The Sentinels' PINGs decide if the exporter may not send its own.
TEST(Writability, AFailedSaveIsAnOutageIfTheSentinelsAreRefused) {
  for (bool refused : {true, false}) {
    Course c;
    Info master = MasterInfo();
    master.rdb_ok = false;
    for (double t = 5; t < 12; t += 0.5) {
      c.Looks(t, master, ReplicaInfo());
      for (auto& s : {kS1, kS2, kS3}) {
        MasterView view = ViewOf(s, k1);
        if (refused) view.master.last_ok_ping = Milliseconds(static_cast<int>((t - 4.7) * 1000));
        view.master.last_ping_answer = Milliseconds(200);
        if (std::fmod(t, 1) == 0) c.Step(SentinelEvidence(t + 0.1, t + 0.11, s, {view}));
      }
    }
    EXPECT_EQ(c.Value("ha_service_up"), !refused);
    EXPECT_EQ(c.Value("ha_outages_total"), refused);
    if (!refused) continue;
    EXPECT_NEAR(c.Value("ha_open_outage_start_timestamp_seconds"), kOrigin + 5.5, 1);
    EXPECT_EQ(ValueOf(c.deployment, 12, kWhy + "rdb\"}"), 1);
  }
}

TEST(Writability, FormerMasterThatRefusesWritesIsNoSplitBrain) {
  Course c;
  Info full = MasterInfo();
  full.aof_write_ok = false;
  Live(c, 5, 8, full, ReplicaInfo());
  c.Event(8, "+switch-master", kSwitch);
  Live(c, 8, 18, full, MasterInfo(1000, "b", "run2"));
  EXPECT_EQ(c.Value("ha_service_up"), 1);
  EXPECT_EQ(c.Value("ha_split_brain"), 0);
  EXPECT_EQ(c.Value("ha_split_brain_seconds_total"), 0);
}

// A Sentinel that has just listed it as a replica has not pinged it yet.
TEST(Writability, FormerMasterThatCannotSaveIsNoSplitBrain) {
  Course c;
  Info failed = MasterInfo();
  failed.rdb_ok = false;
  auto views = [&](double at, const std::string& master, Milliseconds pending, Milliseconds ok, Milliseconds any) {
    for (auto& s : {kS1, kS2, kS3}) {
      MasterView view = ViewOf(s, master, master == k2);
      Instance& said = master == k1 ? static_cast<Instance&>(view.master) : view.replicas.at(0);
      said.pending_ping = pending;
      said.last_ok_ping = ok;
      said.last_ping_answer = any;
      c.Step(SentinelEvidence(at, at + 0.01, s, {view}));
    }
  };
  using std::chrono::milliseconds;
  Live(c, 5, 7, failed, ReplicaInfo());
  views(7, k1, milliseconds(1500), milliseconds(2500), milliseconds(200));
  Live(c, 7.1, 8, failed, ReplicaInfo());
  c.Event(8, "+switch-master", kSwitch);
  for (double t = 8.1; t < 14; t += 1) {
    const milliseconds age(static_cast<int>((t - 8) * 1000));
    views(t, k2, age, age, t < 9 ? age : milliseconds(200));
    Live(c, t + 0.1, t + 1, failed, MasterInfo(1000, "b"));
  }
  EXPECT_EQ(c.Value("ha_service_up"), 1);
  EXPECT_EQ(c.Value("ha_split_brain_seconds_total"), 0);
}

RedisEvidence Wrote(double at, const absl::Status& status, const std::string& node = k1) {
  return {{"canary mymaster", At(at), At(at + 0.01)}, WriteLook{"mymaster", node, status}};
}

const absl::Status kHangs = absl::DeadlineExceededError("10.88.0.11:6379: timed out waiting for the response");

// An example is CLIENT PAUSE, which Redis does not show in INFO.
TEST(Writability, FailingCanaryOverridesInfo) {
  for (auto& [status, node, up] : std::vector<std::tuple<absl::Status, std::string, double>>{
           {kHangs, k1, 0},
           {kMisconf, k1, 0},
           {kNoRight, k1, 1},
           {kHangs, k2, 1},
           {Named(k1, ErrorOf("FROZEN writes are disabled")), k1, 0},
           {Named(k1, ErrorOf("NEWCODE")), k1, 0},
           {Named(k1, ErrorOf("ERR DB capacity quota exceeded")), k1, 0},
           {Named(k1, ErrorOf("ERR increment or decrement would overflow")), k1, 1},
           {Named(k1, ErrorOf("WRONGTYPE Operation against a key")), k1, 1},
           {Named(k1, ErrorOf("ERR value is not an integer")), k1, 1}}) {
    Course c;
    for (double t = 5; t < 10; ++t) {
      c.Looks(t, MasterInfo(), ReplicaInfo());
      c.Step(Wrote(t + 0.5, status, node));
    }
    EXPECT_EQ(c.Value("ha_service_up"), up) << status;
    for (double t = 10; t < 14; ++t) {
      c.Looks(t, MasterInfo(), ReplicaInfo());
      c.Step(Wrote(t + 0.5, absl::OkStatus()));
    }
    EXPECT_EQ(c.Value("ha_service_up"), 1) << status;
    EXPECT_EQ(c.Value("ha_outages_total"), 1 - up) << status;
    if (up) continue;
    // The last successful write is unknown, and INFO does not prove one.
    EXPECT_FALSE(c.service().outages().back().high_seconds) << status;
  }
}

TEST(Writability, BlockedWritesAreNoticedAtADistance) {
  Replay r;
  r.Step(AllSentinels(0, k1));
  r.Step(NodeEvidence(0.5, 0.501, k1, MasterInfo()));  // It was on the LAN at first.
  for (double t = 1; t < 10; ++t) {
    RedisEvidence poll = NodeEvidence(t, t + 0.3, k1, MasterInfo());
    std::get<NodeLook>(poll.seen).is_distant = true;
    r.Step(poll);
    r.Step(Wrote(t + 0.5, t < 3 ? absl::OkStatus() : kHangs));
  }
  EXPECT_EQ(r.Value("ha_service_up"), 0);
}

// Writes are blocked from 8.6 to 14.6 s, while INFO is still answered.
TEST(Writability, BoundsHoldIfOnlyTheCanaryFails) {
  Course c;
  for (double t = 5; t < 18; ++t) {
    c.Looks(t, MasterInfo(), ReplicaInfo());
    c.Step(Wrote(t + 0.5, t > 8 && t < 14.5 ? kHangs : absl::OkStatus()));
  }
  ASSERT_EQ(c.service().outages().size(), 1u);
  const OutageFact& outage = c.service().outages().back();
  EXPECT_LE(outage.low_seconds, 6);
  ASSERT_TRUE(outage.high_seconds);
  EXPECT_GE(*outage.high_seconds, 6);
}

// The value of ha_service_up, or -1 if it is absent, after the master has reported `info(second)` from 5 s to `until`.
double UpAfter(Course& c, const std::function<std::string(int)>& info, int until = 25) {
  for (int t = 5; t < until; ++t) {
    c.Views(t, k1);
    Info master = Master("# Errorstats\r\n" + info(t));
    master.run_id = "run";
    c.Looks(t + 0.1, master, ReplicaInfo());
  }
  const double up = c.Value("ha_service_up");
  return std::isnan(up) ? -1 : up;
}

std::string Counts(const std::string& code, int errors, int writes) {
  return absl::StrFormat("errorstat_%s:count=%d\r\nrdb_changes_since_last_save:%d\r\n", code, errors, writes);
}

TEST(Writability, MasterThatOnlyReturnsUnfamiliarErrorsIsNotUp) {
  const std::string cluster = "cluster_enabled:1\r\n";
  const std::vector<std::tuple<std::string, std::function<std::string(int)>, double>> cases = {
      {"no slots", [&](int t) { return cluster + Counts("CLUSTERDOWN", t, 0); }, 0},
      {"no slots, rare writes", [&](int t) { return cluster + Counts("CLUSTERDOWN", t / 10, 0); }, 0},
      {"cluster mode, idle", [&](int) { return cluster + Counts("ERR", 0, 0); }, -1},
      {"cluster mode with slots", [&](int t) { return cluster + Counts("CLUSTERDOWN", 3, t); }, 1},
      {"unknown code", [](int t) { return Counts("FROZEN", t, 7); }, -1},
      {"unknown code beside accepted writes", [](int t) { return Counts("RATELIMIT", t, t); }, 1},
      {"unknown code, once", [](int t) { return Counts("FROZEN", t > 12, 7); }, 1},
      {"unknown code, in the past", [](int) { return Counts("FROZEN", 9, 7); }, 1},
      {"recovered", [](int t) { return Counts("CLUSTERDOWN", std::min(t, 15), std::max(t, 15)); }, 1},
      {"errors of single requests", [](int t) { return Counts("WRONGTYPE", t, 7) + Counts("NOAUTH", t, 7); }, 1},
  };
  for (auto& [name, info, up] : cases) {
    Course c;
    EXPECT_EQ(UpAfter(c, info), up) << name;
  }
}

TEST(Writability, StatusPageNamesTheUnfamiliarError) {
  Course c;
  UpAfter(c, [](int t) { return Counts("FROZEN", t, 7); });
  const ReportCard card = DescribeDeployment(c.deployment, NowAt(25)).at(0).now;
  EXPECT_EQ(RowOf(card, "Last poll"), "The count of FROZEN errors is rising.");
}

}  // namespace write_refusal_test
