// No fault of a replica is an outage, and an unknown lag is no number.
#include <cmath>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/system/errors.h"
#include "exporters/redis-sentinel/answer_error.h"
#include "tests/exporters/redis-sentinel/deployed.h"
#include "tests/support/report.h"

namespace replica_faults_test {

const absl::Status kTimeout = absl::DeadlineExceededError("timeout");

// The polls of k3 and of its Sentinel fail with `error` from the tenth second on, while the master is busy.
Replay WithFailingReplica(const absl::Status& error, bool acknowledges) {
  Replay replay;
  for (int second = 0; second < 60; ++second) {
    const double at = second;
    const long long offset = 100'000LL * second;
    const bool fails = second >= 10;
    for (auto& sentinel : {kS1, kS2, kS3})
      replay.Step(fails && sentinel == kS3 ? SentinelFailed(at, at + 0.01, sentinel)
                                           : SentinelEvidence(at, at + 0.01, sentinel, {ViewOf(sentinel, k1)}));
    Info master = MasterInfo(offset);
    master.replicas = {{Address(k2), offset, 0}, {Address(k3), offset, fails && !acknowledges ? second - 10 : 1}};
    replay.Step(NodeEvidence(at + 0.1, at + 0.2, k1, master));
    replay.Step(NodeEvidence(at + 0.3, at + 0.4, k2, ReplicaOf(k1, offset)));
    replay.Step(fails ? NodeFailed(at + 0.5, at + 0.6, k3, error)
                      : NodeEvidence(at + 0.5, at + 0.6, k3, ReplicaOf(k1, offset)));
  }
  return replay;
}

TEST(ReplicaFaults, AreNoOutageAndHaveNoLag) {
  for (const absl::Status& error :
       {kTimeout, SystemError(k3, ECONNREFUSED), ErrorOf("ERR max number of clients reached"),
        ErrorOf("BUSY Redis is busy running a script"), ErrorOf("WRONGPASS invalid username-password pair"),
        ErrorOf("DENIED Redis is running in protected mode"), ErrorOf("LOADING Redis is loading the dataset")}) {
    SCOPED_TRACE(error.message());
    const Replay replay = WithFailingReplica(error, true);
    EXPECT_EQ(replay.Status().now.grade, Grade::kWarn);
    EXPECT_EQ(replay.Value("ha_outages_total"), 0);
    const std::string labels = R"({master_name="mymaster",node=")" + k3 + R"("})";
    EXPECT_TRUE(std::isnan(replay.Value("redis_sentinel_replication_lag_seconds", labels)));
    for (auto& forecast : replay.Status().forecasts) EXPECT_LE(forecast.lost_seconds.value_or(0), 1) << forecast.gone;
  }
}

TEST(ReplicaFaults, ReplicaThatAcknowledgesHasNotFailed) {
  const Report unreached = WithFailingReplica(kTimeout, true).Status();
  EXPECT_THAT(RowOf(unreached.now, "Why"), testing::HasSubstr(k3 + ": the exporter cannot reach it"));
  EXPECT_THAT(unreached.failed_machines, testing::IsEmpty());
  const Report frozen = WithFailingReplica(kTimeout, false).Status();
  EXPECT_THAT(RowOf(frozen.now, "Why"), testing::HasSubstr(k3 + ": it does not respond"));
  EXPECT_THAT(frozen.failed_machines, testing::ElementsAre(Address(k3).host));
}

TEST(ReplicaFaults, ReplicaThatReturnsAnErrorIsNotCalledSilent) {
  const Report report = WithFailingReplica(ErrorOf("ERR max requests limit exceeded"), true).Status();
  EXPECT_THAT(RowOf(report.now, "Why"), testing::HasSubstr(k3 + ": it responds with an error of its own"));
  EXPECT_EQ(report.now.grade, Grade::kWarn);
}

}  // namespace replica_faults_test
