#include "exporters/sentinelctl/reports/watched.h"

#include <gtest/gtest.h>

namespace sentinelctl::watched_test {

// The incident lasts from 400 s to 700 s. Samples are missing from `off` until `on`.
Series Scraped(int interval, int off = 0, int on = 0) {
  Series series;
  for (int time = 100; time <= 1000; time += interval)
    if (time < off || time >= on) series.values.emplace_back(time, 1);
  return series;
}

Observed Later(const std::vector<Series>& samples) { return Observe(samples, 400, 700, 5000); }

TEST(Observe, OneMissingScrapeAnywhereInThePeriodIsAGap) {
  for (const int interval : {15, 30, 60}) {
    EXPECT_EQ(Later({Scraped(interval)}), Observed::kGood) << interval;
    for (int off = 400; off <= 700; off += interval)
      EXPECT_EQ(Later({Scraped(interval, off, off + 1)}), Observed::kPartly) << interval << " " << off;
    EXPECT_EQ(Later({Scraped(interval, 200, 400)}), Observed::kGood) << interval;
    EXPECT_EQ(Later({Scraped(interval, 701, 2000)}), Observed::kGood) << interval;
  }
}

TEST(Observe, ExportersFillEachOthersGaps) {
  EXPECT_EQ(Later({Scraped(15, 550, 2000), Scraped(60, 0, 500)}), Observed::kGood);
  EXPECT_EQ(Later({Scraped(15, 500, 2000), Scraped(60, 0, 550)}), Observed::kPartly);
}

TEST(Observe, OngoingPeriodNeedsARecentSampleFromWithinIt) {
  EXPECT_EQ(Observe({Scraped(15, 680, 2000)}, 400, 700, 700), Observed::kGood);
  EXPECT_EQ(Observe({Scraped(15, 600, 2000)}, 400, 700, 700), Observed::kPartly);
  EXPECT_EQ(Observe({Scraped(15, 400, 2000)}, 400, 410, 410), Observed::kPartly);
}

TEST(Observe, RecentSampleDoesNotCountAfterAFailedScrape) {
  const Series series = Scraped(15, 690, 2000);
  EXPECT_EQ(Observe({series}, 400, 700, 720, {series.labels}), Observed::kPartly);
}

TEST(Observe, FailureCountsDespiteGaps) {
  EXPECT_EQ(Later({Scraped(15), {{}, {{500, 0}}}}), Observed::kBad);
  EXPECT_EQ(Later({Scraped(15), {{}, {{200, 0}}}}), Observed::kGood);
}

}  // namespace sentinelctl::watched_test
