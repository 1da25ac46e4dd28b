// Tests sites whose public URL responds with 200 while it reports that the database is down.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "tests/exporters/site-probe/replay.h"

namespace needs_test {

class Needs : public testing::Test {
 protected:
  // Polls for two minutes.
  void Poll(const std::string& destination, const std::set<std::string>& without_database) {
    const auto lacks = [&](const std::string& site) { return without_database.contains(site) ? "/database" : ""; };
    for (const int end = now_ + 120; now_ < end; now_ += 5) {
      for (const char* resolver : {"a", "b", "c"}) {
        SiteEvidence path = Path(now_, resolver, destination);
        std::get<PathLook>(path.observation).http->lacks = lacks(destination);
        Step(sites_, path);
      }
      for (const char* site : {"home", "cloud"}) {
        SiteEvidence check = Check(now_ + 1, site, kPublicCheck);
        ResultIn(check).lacks = lacks(site);
        Step(sites_, check);
      }
    }
  }

  std::string States() const {
    return "home " + Up(sites_, now_, "home") + ", cloud " + Up(sites_, now_, "cloud") + ", users " +
           Up(sites_, now_, "all");
  }
  std::string Page() const { return PageOf(sites_, now_); }

 private:
  Sites sites_{TwoSites()};
  int now_ = 0;
};

TEST_F(Needs, AnUnusedStandbyMayLackItsDatabase) {
  Poll("home", {"cloud"});
  EXPECT_EQ(States(), "home 1, cloud 1, users 1");
  EXPECT_THAT(Page(), testing::Not(testing::HasSubstr("dependency")));
}

TEST_F(Needs, TheActiveSiteIsDownUntilItsDatabaseIsBack) {
  Poll("home", {"cloud"});
  Poll("home", {"home", "cloud"});
  EXPECT_EQ(States(), "home 0, cloud 1, users 0");
  EXPECT_THAT(Page(), testing::HasSubstr("reports that its database is down"));
  Poll("home", {"cloud"});
  EXPECT_EQ(States(), "home 1, cloud 1, users 1");
}

TEST_F(Needs, AStandbyThatGetsUsersIsDownUntilItsPromotion) {
  Poll("home", {"cloud"});
  Poll("cloud", {"home", "cloud"});
  EXPECT_EQ(States(), "home 0, cloud 0, users 0");
  EXPECT_THAT(Page(), testing::Not(testing::HasSubstr("SitesDown")));
  Poll("cloud", {"home"});
  EXPECT_EQ(States(), "home 0, cloud 1, users 1");
  Poll("home", {"cloud"});
  EXPECT_EQ(States(), "home 1, cloud 1, users 1");
}

}  // namespace needs_test
