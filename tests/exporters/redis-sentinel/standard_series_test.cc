#include "exporters/redis-sentinel/probe/standard_series.h"

#include <gtest/gtest.h>

#include "common/metric.h"
#include "tests/exporters/redis-sentinel/recorded.h"
#include "tests/support/page.h"

namespace standard_series_test {

Page SeriesOf(std::string_view info) {
  ProbePage page;
  AddInfoSeries(info, 1'800'000'000.5, page);
  return ReadPage(page.Render());
}

Page SeriesOfMaster(const MasterReplies& replies) {
  ProbePage page;
  AddMasterSeries(ParseMasters(RepliesIn(RecordedFile("redis7.0.resp")).at(1))->at(0), replies, page);
  return ReadPage(page.Render());
}

TEST(StandardSeries, EveryRecordedVersionYieldsTheMainSeries) {
  for (const std::string flavor : {"redis7.0", "redis8.0", "valkey8.1"}) {
    SCOPED_TRACE(flavor);
    const Page master = SeriesOf(RepliesIn(RecordedFile(flavor + ".resp")).at(0)->text);
    const Page replica = SeriesOf(RecordedFile(flavor + ".replica.info"));
    const Page sentinel = SeriesOf(RecordedFile(flavor + ".sentinel.info"));
    for (const Page* page : {&master, &replica, &sentinel}) EXPECT_TRUE(page->broken.empty()) << page->broken[0];
    EXPECT_TRUE(master.Is("redis_instance_info", {{"role", "master"}}, 1));
    EXPECT_EQ(master.All("redis_instance_info").at(0).labels.contains("valkey_version"), flavor == "valkey8.1");
    EXPECT_GT(master.Get("redis_memory_used_bytes"), 0);
    EXPECT_TRUE(master.Has("redis_connected_slave_offset_bytes", {{"slave_state", "online"}}));
    EXPECT_FALSE(master.Has("redis_slave_info"));
    EXPECT_TRUE(replica.Is("redis_master_link_up", {}, 1));
    EXPECT_TRUE(replica.Is("redis_aof_last_write_status", {}, 1));
    EXPECT_TRUE(sentinel.Is("redis_sentinel_master_status", {{"master_status", "ok"}}, 1));
    EXPECT_FALSE(sentinel.Has("redis_db_keys"));
  }
}

// Both kinds of names begin with redis_sentinel_, and a shared name would be counted twice by the alert rules.
TEST(StandardSeries, ShareNoNameWithTheMetricsPage) {
  const Results recorded = RepliesIn(RecordedFile("redis7.0.resp"));
  for (const Page& page : {SeriesOf(RecordedFile("redis8.0.sentinel.info")),
                           SeriesOfMaster({recorded.at(2), recorded.at(3), recorded.at(4)})})
    for (const MetricBase* metric : MetricBase::Catalogue())
      EXPECT_FALSE(page.Has(std::string(metric->name))) << metric->name;
}

TEST(StandardSeries, CommandsErrorsAndKeyspaceHaveTheUnitsOfRedisExporter) {
  const Page page = SeriesOf(
      "uptime_in_seconds:100\r\nlatest_fork_usec:2500\r\n"
      "cmdstat_config|get:calls=4,usec=500,usec_per_call=125.00,rejected_calls=1,failed_calls=2\r\n"
      "errorstat_WRONGTYPE:count=7\r\n"
      "latency_percentiles_usec_config|get:p50=8.031,p99.9=27.007\r\n"
      "# Keyspace\r\ndb20:keys=3,expires=1,avg_ttl=1500,subexpiry=9\r\n");
  const Labels cmd = {{"cmd", "config|get"}};
  EXPECT_EQ(page.Get("redis_start_time_seconds"), 1'799'999'900);
  EXPECT_EQ(page.Get("redis_latest_fork_seconds"), 0.0025);
  EXPECT_EQ(page.Get("redis_commands_total", cmd), 4);
  EXPECT_EQ(page.Get("redis_commands_duration_seconds_total", cmd), 0.0005);
  EXPECT_EQ(page.Get("redis_commands_rejected_calls_total", cmd), 1);
  EXPECT_EQ(page.Get("redis_commands_failed_calls_total", cmd), 2);
  EXPECT_EQ(page.Get("redis_errors_total", {{"err", "WRONGTYPE"}}), 7);
  EXPECT_EQ(page.Get("redis_latency_percentiles_usec", {{"quantile", "99.9"}}), 27.007);
  EXPECT_EQ(page.Get("redis_latency_percentiles_usec_sum", cmd), 500);
  EXPECT_EQ(page.Get("redis_latency_percentiles_usec_count", cmd), 4);
  EXPECT_EQ(page.Get("redis_db_avg_ttl_seconds", {{"db", "db20"}}), 1.5);
  EXPECT_EQ(page.Get("redis_db_keys", {{"db", "db15"}}), 0);
  EXPECT_EQ(page.All("redis_db_keys").size(), 17u);
}

TEST(StandardSeries, AGarbledValueCostsOnlyItsOwnSeries) {
  const Page page = SeriesOf(
      "used_memory:12x\nconnected_clients:3\nmaxclients:inf\ncmdstat_get:calls=2,usec=?\n"
      "latency_percentiles_usec_get:p50=1\nerrorstat_a\"b\\:count=1\n# Keyspace\ndb0:keys=many,expires=2\n");
  EXPECT_TRUE(page.broken.empty()) << page.broken[0];
  EXPECT_EQ(page.Get("redis_connected_clients"), 3);
  EXPECT_EQ(page.Get("redis_commands_total"), 2);
  EXPECT_EQ(page.Get("redis_errors_total"), 1);
  EXPECT_EQ(page.Get("redis_db_keys_expiring", {{"db", "db0"}}), 2);
  EXPECT_FALSE(page.Has("redis_db_keys", {{"db", "db0"}}));  // It must not appear to be empty.
  for (auto* name : {"redis_memory_used_bytes", "redis_max_clients", "redis_commands_duration_seconds_total",
                     "redis_latency_percentiles_usec"})
    EXPECT_FALSE(page.Has(name)) << name;
}

TEST(StandardSeries, AMissingQuorumIsZeroButADeniedCheckIsAbsent) {
  const Results recorded = RepliesIn(RecordedFile("redis7.0.resp"));
  const absl::StatusOr<Reply> denied = ErrorOf("NOPERM this user has no permissions");
  const absl::StatusOr<Reply> no_quorum = ErrorOf(
      "NOQUORUM 1 usable Sentinels. Not enough available Sentinels to reach the specified quorum for this master");
  const Page failed = SeriesOfMaster({denied, recorded.at(3), no_quorum});
  EXPECT_EQ(failed.Get("redis_sentinel_master_ckquorum_status"), 0);
  EXPECT_EQ(failed.Get("redis_sentinel_master_ok_sentinels"), 3);
  EXPECT_FALSE(failed.Has("redis_sentinel_master_ok_slaves"));
  EXPECT_FALSE(SeriesOfMaster({recorded.at(2), recorded.at(3), denied}).Has("redis_sentinel_master_ckquorum_status"));
}

}  // namespace standard_series_test
