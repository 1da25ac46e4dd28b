#include "common/forecast/checklist.h"

#include <gtest/gtest.h>

namespace checklist_test {

const Instant kNow = Instant() + std::chrono::hours(1);
const ForecastBasis kObjectives{30, 5};

Checklist Failover(std::optional<double> timeouts_seconds) {
  Checklist list(kNow);
  list.Met("candidate", "pg2 is eligible.", kNow - std::chrono::seconds(2));
  list.Met(kQuickReboot, "pg1 resumes as the leader.", kFromConfiguration);
  list.ExpectFailover("pg2 is promoted.", timeouts_seconds);
  list.ExpectLoss(0);
  return list;
}

Forecast Conclude(Checklist list, const ForecastBasis& basis = kObjectives) {
  return std::move(list).Conclude({"postgres", "main", "part", "pg1"}, basis);
}

TEST(Checklist, MetPreconditionsYieldTheExpectedImpact) {
  const Forecast forecast = Conclude(Failover(20));
  EXPECT_EQ(forecast.after, After::kTakesOver);
  EXPECT_EQ(forecast.why, "pg2 is promoted.");
  EXPECT_EQ(forecast.within_objectives, true);
  EXPECT_EQ(forecast.preconditions[0].age_seconds, 2);
  EXPECT_EQ(forecast.preconditions[1].age_seconds, std::nullopt);
}

TEST(Checklist, TheWorstEntryDecides) {
  Checklist list = Failover(20);
  list.Unknown("route", "The route is unknown.", "Set routes.");
  EXPECT_EQ(Conclude(list).after, After::kUnknown);
  EXPECT_EQ(Conclude(list).remedy, "Set routes.");
  EXPECT_EQ(Conclude(list).seconds, std::nullopt);
  list.Failed("pause", "Patroni is paused.", kNow, After::kByHand);
  EXPECT_EQ(Conclude(list).after, After::kByHand);
  list.Failed("quorum", "etcd loses its majority.", kNow);
  list.Failed("commits", "Commits stall.", kNow);
  list.Met("disk", "The disk has free space.", kNow);
  EXPECT_EQ(Conclude(list).after, After::kDown);
  EXPECT_EQ(Conclude(list).why, "etcd loses its majority.");
}

TEST(Checklist, AnIncompleteListIsUnknown) {
  Checklist empty(kNow);
  empty.ExpectNoFailover("No impact.");
  EXPECT_EQ(Conclude(empty).after, After::kUnknown);

  Checklist list(kNow);
  list.Met("candidate", "pg2 is eligible.", kNow);
  EXPECT_EQ(Conclude(list).after, After::kUnknown);
  list.ExpectFailover("pg2 is promoted.", 20);
  EXPECT_EQ(Conclude(list).after, After::kUnknown);
  EXPECT_EQ(Conclude(list).preconditions.back().name, kQuickReboot);
}

TEST(Checklist, DowntimeIsTheLongerOfTimeoutsAndLastFailover) {
  ForecastBasis basis = kObjectives;
  basis.last_failover = {4, 1e9};
  const Forecast slower = Conclude(Failover(31), basis);
  EXPECT_EQ(slower.seconds, 31);
  EXPECT_EQ(slower.measured_unix_seconds, std::nullopt);
  EXPECT_EQ(slower.within_objectives, false);
  const Forecast measured = Conclude(Failover(3), basis);
  EXPECT_EQ(measured.seconds, 4);
  EXPECT_EQ(measured.measured_unix_seconds, 1e9);
}

TEST(Checklist, UnknownDowntimeNamesTheDrill) {
  const Forecast forecast = Conclude(Failover(std::nullopt));
  EXPECT_EQ(forecast.within_objectives, std::nullopt);
  EXPECT_EQ(forecast.remedy, "Measure a failover with sentinelctl drill.");
}

TEST(Checklist, ACommitStallCountsAsDowntime) {
  Checklist list(kNow);
  list.Met("commits", "Patroni chooses another synchronous standby.", kNow);
  list.ExpectNoFailover("Commits stall.", 40);
  const Forecast forecast = Conclude(list);
  EXPECT_EQ(forecast.after, After::kWorks);
  EXPECT_EQ(forecast.seconds, 40);
  EXPECT_EQ(forecast.within_objectives, false);
}

}  // namespace checklist_test
