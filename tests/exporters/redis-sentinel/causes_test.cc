#include "tests/support/causes.h"

namespace causes_test {

TEST(RedisCauses, AppearInTheirRunbooks) {
  EXPECT_GT(ExpectRunbooksToSay("exporters/redis-sentinel/causes.cc", "RedisNoMaster"), 30);
}

TEST(RedisCauses, LeaveRiskyStepsToTheRunbooks) {
  const std::string source =
      std::regex_replace(SourceText("exporters/redis-sentinel/causes.cc"), std::regex(R"("\s+")"), "");
  const std::regex entry(R"re(\{\s*"\w+",\s*"[^"]+",\s*"([^"]+)")re");
  const std::regex risky(
      "SENTINEL (FAILOVER|RESET|REMOVE)|NO ONE|(with|[Rr]un) REPLICAOF|CLIENT (KILL|UNPAUSE)|ABORT|protected-mode no|"
      "\\b([Pp]romote|[Rr]estart|[Ss]top|[Dd]elete) (?!no)");
  int entries = 0;
  for (std::sregex_iterator found(source.begin(), source.end(), entry), end; found != end; ++found, ++entries)
    EXPECT_FALSE(std::regex_search(found->str(1), risky)) << found->str(1);
  EXPECT_GT(entries, 50);
}

}  // namespace causes_test
