#include <regex>

#include "exporters/redis-sentinel/causes.h"
#include "tests/support/causes.h"

namespace causes_test {

TEST(RedisCauses, AppearInTheirRunbooks) {
  EXPECT_GT(ExpectRunbooksToSay("RedisNoMaster",
                                {&kAofFails, &kNoFailover, &kRouteFails, &kStateUnknown, &kLesserFault, &kIntended}),
            30);
}

TEST(RedisCauses, LeaveRiskyStepsToTheRunbooks) {
  const std::regex risky(
      "SENTINEL (FAILOVER|RESET|REMOVE)|NO ONE|(with|[Rr]un) REPLICAOF|CLIENT (KILL|UNPAUSE)|ABORT|protected-mode no|"
      "\\b([Pp]romote|[Rr]estart|[Ss]top|[Dd]elete) (?!no)");
  for (const ListedCause& cause : ListedCauses()) EXPECT_FALSE(std::regex_search(cause.do_now, risky)) << cause.do_now;
  EXPECT_GT(ListedCauses().size(), 50u);
}

}  // namespace causes_test
