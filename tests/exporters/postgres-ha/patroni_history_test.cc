#include "exporters/postgres-ha/eyes/patroni_history.h"

#include "tests/support/files.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace patroni_history_test {

std::string Recorded(const std::string& name) {
  return SourceText("tests/exporters/postgres-ha/fixtures/history/" + name + ".json");
}

struct Case {
  const char* file;
  std::size_t lines;
  Promotion last;
};

class HistoryTest : public testing::TestWithParam<Case> {};

TEST_P(HistoryTest, ReadsTheRecordedAnswer) {
  const Case& c = GetParam();
  auto history = ParseHistory(Recorded(c.file));
  ASSERT_TRUE(history.ok()) << history.status();
  ASSERT_EQ(history->size(), c.lines);
  if (c.lines == 0) return;
  for (std::size_t i = 0; i < c.lines; ++i)
    EXPECT_EQ((*history)[i].ended_timeline, static_cast<int>(i) + 1);
  EXPECT_EQ(history->back().switch_position, c.last.switch_position);
  ASSERT_TRUE(history->back().unix_seconds);
  EXPECT_NEAR(*history->back().unix_seconds, *c.last.unix_seconds, 1e-6);
}

INSTANTIATE_TEST_SUITE_P(
    Recorded, HistoryTest,
    testing::Values(
        Case{"normal.pg1", 0, {}},
        Case{"etcd_frozen.pg1", 14, {14, 185617776, 1795369841.506539}},
        Case{"ka1", 4, {4, 117642120, 1795368582.238496}},
        Case{"kl1", 13, {13, 185292432, 1795369769.598537}},
        Case{"kp1", 7, {7, 134217888, 1795368847.814505}},
        Case{"site_cloud_after_promote.pgc1", 17, {17, 202379216, 1795371028.614580}},
        Case{"spat1", 10, {10, 184549536, 1795369032.582512}},
        Case{"sw1", 1, {1, 83886240, 1795368433.738491}}));

TEST(History, InheritedLinesHaveNeitherTimeNorLeader) {
  auto history = ParseHistory(Recorded("site_cloud_after_promote.pgc1"));
  ASSERT_TRUE(history.ok());
  EXPECT_EQ((*history)[15].unix_seconds, std::nullopt);
  EXPECT_EQ((*history)[15].switch_position, 201858624);
}

TEST(History, KeepsTheLastThousand) {
  std::string body = "[";
  for (int i = 1; i <= 1500; ++i) body += (i > 1 ? ",[" : "[") + std::to_string(i) + ",7,\"\"]";
  auto history = ParseHistory(body + "]");
  ASSERT_TRUE(history.ok());
  ASSERT_EQ(history->size(), 1000u);
  EXPECT_EQ(history->front().ended_timeline, 501);
  EXPECT_EQ(history->back().ended_timeline, 1500);
}

TEST(History, DamagedAnswersAreDataLoss) {
  for (auto* body : {"", "{}", "[", "null", "[1]", "[[]]", "[[1,2]]", R"([["1",2,""]])",
                     R"([[0,2,""]])", R"([[-1,2,""]])", R"([[2147483647,2,""]])",
                     R"([[1,"2",""]])", R"([[1,-2,""]])", R"([[1,2.5,""]])",
                     R"([[2,2,""],[1,2,""]])", R"([[1,2,""],[1,2,""]])", R"([[1,2,""],{}])"})
    EXPECT_EQ(ParseHistory(body).status().code(), absl::StatusCode::kDataLoss) << body;
}

TEST(History, WhatCannotBeReadIsAbsent) {
  auto history = ParseHistory(R"([[1,2,"",null,null],[2,3,"","yesterday",7,"more"]])");
  ASSERT_TRUE(history.ok()) << history.status();
  for (auto& promotion : *history) {
    EXPECT_EQ(promotion.unix_seconds, std::nullopt);
  }
}

}  // namespace patroni_history_test
