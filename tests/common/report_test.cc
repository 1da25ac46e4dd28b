#include "common/verdict/report.h"

#include <gtest/gtest.h>

#include "common/verdict/words.h"

namespace report_test {

std::vector<std::string> News(std::vector<Story> stories, std::vector<Story>& logged) {
  std::vector<std::string> texts;
  for (auto& story : TakeNews(std::move(stories), logged)) texts.push_back(story.text);
  return texts;
}

// The log reports each event once, and again when its wording changes.
TEST(Report, AnEventIsLoggedOnce) {
  using Texts = std::vector<std::string>;
  std::vector<Story> logged;
  EXPECT_EQ(News({{100, "no leader"}}, logged), Texts{"no leader"});
  EXPECT_EQ(News({{101, "no leader"}}, logged), Texts{});  // Only its time was corrected.
  EXPECT_EQ(News({{101, "no leader for 7.1 s"}}, logged), Texts{"no leader for 7.1 s"});
  EXPECT_EQ(News({{101, "no leader for 7.3 s"}, {300, "no leader"}}, logged), Texts{"no leader"});
  EXPECT_EQ(News({{300, "no leader"}}, logged), Texts{});  // Dropping the oldest event logs nothing.
}

TEST(Report, ServicesWhoseNamesDifferInADigitHaveTheirOwnEvents) {
  std::vector<Story> logged;
  News({{100, "redis-1: no master"}}, logged);
  EXPECT_EQ(News({{100, "redis-1: no master"}, {101, "redis-2: no master"}}, logged),
            std::vector<std::string>{"redis-2: no master"});
}

TEST(Report, CostsAreRoundedUp) {
  const std::pair<double, const char*> costs[] = {{0, "0 s"},      {0.4, "1 s"},         {59.9, "1 min"},
                                                  {845, "15 min"}, {11101, "3 h 6 min"}, {86401, "1 d 1 h"}};
  for (auto& [seconds, text] : costs) EXPECT_EQ(RoundedUpInWords(seconds), text);
}

TEST(Report, TimesHaveTheirZoneAndTheDateThatDiffers) {
  const Now now{Instant(), 1767323045};  // 2026-01-02T03:04:05Z
  EXPECT_EQ(ClockText(now.unix_seconds + 86400, now), "3 Jan 03:04 UTC");
  EXPECT_EQ(ExactClockText(now.unix_seconds + 86400, now), "3 Jan 03:04:05 UTC");
  EXPECT_EQ(ClockText(now.unix_seconds + 365 * 86400, now), "2 Jan 2027 03:04 UTC");
}

TEST(Report, AgesAreRounded) {
  const std::pair<double, const char*> ages[] = {
      {0.4, "0 s"}, {59.9, "59 s"}, {71.3, "1 min 11 s"}, {845, "14 min"}, {11100, "3 h 5 min"}};
  for (auto& [seconds, text] : ages) EXPECT_EQ(RoundedInWords(seconds), text);
  EXPECT_EQ(ForSince(1767323045 - 262, {Instant(), 1767323045}), "for 4 min 22 s (since 02:59:43 UTC)");
  EXPECT_EQ(Joined({"a"}), "a");
  EXPECT_EQ(Joined({"a", "b", "c"}), "a, b and c");
}

}  // namespace report_test
