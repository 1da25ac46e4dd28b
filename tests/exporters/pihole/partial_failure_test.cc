// A path of the API that fails loses only its own part, and only while it fails.
#include <gtest/gtest.h>

#include "tests/exporters/pihole/api_polls.h"

namespace partial_failure_test {

using namespace std::chrono_literals;

struct PollsWithTopLists : Polls {
  explicit PollsWithTopLists(const FakePihole& fake) : Polls(fake, "") {
    pihole.api.top_lists = true;
    pihole.api.top_clients = kDefaultTopEntries;
  }
  // Every request is due.
  ApiLook PollLater() {
    later += 10min;
    return Poll();
  }
};

TEST(PartialApiFailure, APathThatAProxyForbidsOrResetsFailsNoPoll) {
  for (const char* path : {"/api/info/metrics", "/api/auth/sessions", "/api/config", "/api/stats/top_domains"})
    for (const char* fault : {"403", "reset"}) {
      SCOPED_TRACE(std::string(path) + " " + fault);
      FakePihole fake(std::string(R"({"faults": {")") + path + R"(": ")" + fault + R"("}})");
      PollsWithTopLists polls(fake);
      polls.Poll();  // Its first request has no other to be compared with.
      for (int i = 0; i < 3; ++i) {
        const ApiLook look = polls.PollLater();
        EXPECT_EQ(look.state, ApiState::kOk) << look.error;
        EXPECT_TRUE(look.snapshot->summary.value && look.snapshot->top_clients.value);
        EXPECT_FALSE(*look.snapshot->paths.at(path).value);
      }
      fake.Tell(R"({"faults": {}})");
      EXPECT_TRUE(*polls.PollLater().snapshot->paths.at(path).value);
    }
}

TEST(PartialApiFailure, TopListsThatHangFailNoPollAndAreNotRepeatedForEachScrape) {
  FakePihole fake(R"({"faults": {"/api/stats/top_domains": "hang"}})");
  PollsWithTopLists polls(fake);
  const auto requests = [&] { return fake.Count({"requests", "GET /api/stats/top_domains"}); };
  EXPECT_EQ(polls.Poll().state, ApiState::kOk);
  for (int i = 0; i < 5; ++i) {
    const ApiLook look = polls.poll->Poll(Deadline::In(60s), {.is_alone = true}).look;
    EXPECT_EQ(look.state, ApiState::kOk) << look.error;
  }
  EXPECT_EQ(requests(), 2);
  EXPECT_TRUE(polls.Poll().snapshot->top_blocked_clients.value);
}

TEST(PartialApiFailure, AProxyThatForbidsEveryPathFailsThePoll) {
  FakePihole fake;
  PollsWithTopLists polls(fake);
  polls.Poll();
  fake.Tell(R"({"api": "403"})");
  for (int i = 0; i < 3; ++i) EXPECT_EQ(polls.PollLater().state, ApiState::kAuthFailed);
}

}  // namespace partial_failure_test
