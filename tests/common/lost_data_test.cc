#include "common/verdict/lost_data.h"

#include <gtest/gtest.h>

#include "common/config/transient.h"

namespace lost_data_test {

Acceptance ReadAt(double now, double until) {
  Acceptance acceptance;
  acceptance.Configure(until);
  acceptance.Observe(now);
  return acceptance;
}

TEST(Acceptance, CoversWhatWasNoticedUntilItsTime) {
  EXPECT_TRUE(ReadAt(2000, 1000).Covers(1000, 2000));
  EXPECT_FALSE(ReadAt(2000, 1000).Covers(1001, 2000));
  EXPECT_FALSE(Acceptance().Covers(0, 2000));
}

TEST(Acceptance, AdvisedTimeHoldsAtOnceButNotForTheNextLoss) {
  EXPECT_EQ(AcceptanceTime(1000.5), "1970-01-01T00:17:40Z");
  const Acceptance acceptance = ReadAt(1001, 1060);
  EXPECT_FALSE(acceptance.IsAhead(1001));
  EXPECT_TRUE(acceptance.Covers(1000.5, 1001));
  EXPECT_FALSE(acceptance.Covers(1030, 1030));
}

TEST(Acceptance, TimeInTheFutureCoversNothing) {
  const Acceptance acceptance = ReadAt(1000, 5000);
  EXPECT_TRUE(acceptance.IsAhead(2000));
  EXPECT_FALSE(acceptance.Covers(900, 2000));
  EXPECT_FALSE(acceptance.Covers(1500, 2000));
}

TEST(Acceptance, GivenInAdvanceCoversNoLaterLossEvenAfterARestart) {
  Acceptance restarted;
  restarted.Configure(5000);
  restarted.Restore(Json::Parse(ReadAt(1000, 5000).Save().text())->view());
  restarted.Observe(6000);
  EXPECT_FALSE(restarted.IsAhead(6000));
  EXPECT_FALSE(restarted.Covers(1500, 6000));
  restarted.Configure(1560);
  EXPECT_TRUE(restarted.Covers(1500, 6000));
}

TEST(Transient, MatchesWholeNamesAndPatterns) {
  const std::vector<std::string> patterns = {"jobs", "preview*", "[1-3]", "a[b]"};
  for (const char* name : {"jobs", "preview", "preview_17", "2", "a[b]"})
    EXPECT_TRUE(IsTransient(patterns, name)) << name;
  for (const char* name : {"jobs2", "Jobs", "old_preview", "12", ""}) EXPECT_FALSE(IsTransient(patterns, name)) << name;
}

TEST(Transient, IsReadFromAListOrFromTheTextOfAVariable) {
  for (const char* yaml : {"transient: [jobs, 'preview*', 2]", "transient: 'jobs, preview*,2,'"}) {
    Fields fields = Fields::FromText("a.yml", yaml);
    EXPECT_EQ(ReadTransient(fields), (std::vector<std::string>{"jobs", "preview*", "2"}));
    EXPECT_TRUE(fields.Finish().ok());
  }
}

TEST(Transient, AdviceKeepsWhatIsConfigured) {
  EXPECT_EQ(TransientAdvice({"preview*"}, {"jobs", "a,b"}),
            R"(if it may be emptied or dropped at any time, set transient: "preview*,jobs,a?b", or )"
            "SENTINEL_TRANSIENT=preview*,jobs,a?b without a file");
}

}  // namespace lost_data_test
