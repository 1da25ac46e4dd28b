// The deadlines that the manual promises, on the simulated clock. tests/README.md lists them.
#include <gtest/gtest.h>

#include "exporters/backup-status/groups.h"
#include "exporters/backup-status/verdict/sources.h"
#include "tests/support/times.h"

namespace deadlines_test {

TEST(Deadlines, ASourceTimesOutAfterThreeIntervalsAndAMinute) {
  Polled<int> source;
  source.SetInterval(std::chrono::seconds(100));
  source.Observe(absl::OkStatus(), std::make_shared<int>(1), NowAt(0));
  EXPECT_FALSE(source.IsUnavailable(NowAt(360)));
  EXPECT_TRUE(source.IsUnavailable(NowAt(360.001)));
}

TEST(Deadlines, AListingGetsTwoMinutes) {
  Fields fields = Fields::FromText("c.yml", "backups: [{name: a, places: [{name: disk, directory: /backups}]}]");
  const std::vector<Group> groups = LoadBackups(fields, {}).value();
  const std::vector<Target> targets = groups.at(0).targets();
  const auto place = std::ranges::find(targets, "backup_place", &Target::kind);
  ASSERT_TRUE(place != targets.end());
  EXPECT_EQ(place->look_deadline, std::chrono::minutes(2));
}

}  // namespace deadlines_test
