// The site of servers that only the key `machines` places, as in the Compose example.
#include <gtest/gtest.h>

#include "common/endpoint/machines.h"
#include "common/system/errors.h"
#include "tests/exporters/redis-sentinel/course.h"

namespace sites_test {

struct RedisSites : testing::Test {
  // Both hosts have the same containers, and the exporter runs on the second.
  RedisSites() {
    const std::vector<std::string> containers = {"10.88.0.0/16", "redis-master"};
    DeclareMachines({{"home-host", "home", containers}, {"cloud-host", "cloud", containers}}, "cloud-host");
  }
  ~RedisSites() override { DeclareMachines({}); }
};

void ExpectInCloud(const Replay& replay, const std::string& master) {
  const std::string labels = R"({master_name="mymaster",node=")" + master + R"(",target_site="cloud"})";
  EXPECT_EQ(replay.Value("redis_sentinel_node_site_info", labels), 1);
  const std::vector<Forecast> forecasts = replay.Status().forecasts;
  EXPECT_FALSE(forecasts.empty());
  for (auto& forecast : forecasts) EXPECT_EQ(forecast.by == "site" ? forecast.gone : forecast.site, "cloud");
}

TEST_F(RedisSites, OutlastTheContainersAndARestartOfTheExporter) {
  for (const std::string& master : {k1, std::string("redis-master:6379")}) {
    Replay replay;
    for (double at = 0; at < 8; ++at) {
      replay.Step(AllSentinels(at, master));
      replay.Step(NodeEvidence(at + 0.1, at + 0.2, master, MasterInfo()));
    }
    ExpectInCloud(replay, master);
    for (double at = 8; at < 3600; at += 5) {
      for (auto& sentinel : {kS1, kS2, kS3}) replay.Step(SentinelFailed(at, at + 0.1, sentinel));
      replay.Step(NodeFailed(at + 0.1, at + 0.2, master, absl::UnavailableError("no such name")));
    }
    ExpectInCloud(replay, master);
    replay.RestartExporter();
    ExpectInCloud(replay, master);
  }
}

}  // namespace sites_test
