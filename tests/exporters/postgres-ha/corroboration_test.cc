// A failed connection counts only if no other path saw the server work meanwhile.
#include "exporters/postgres-ha/verdict/availability/corroboration.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "tests/exporters/postgres-ha/replay.h"

namespace corroboration_test {

// Servers are identified by their start times.
constexpr int kUnreachable = 0;

Evidence Poll(const std::string& path, double begin, int server, double took = 0.01) {
  const SqlLook look = server == kUnreachable ? Failed(Answer::kRefused) : Primary(100, 1, server);
  return {{path, At(begin), At(begin + took)}, {"home", path}, look};
}

const SqlLook& SqlOf(const Evidence& evidence) { return std::get<SqlLook>(evidence.seen); }

class Corroboration : public testing::Test {
 protected:
  void Add(std::vector<Evidence> polls) {
    for (auto& poll : polls)
      for (auto& ready : corroborator_.Add(std::move(poll))) released_.push_back(std::move(ready));
  }

  Corroborator corroborator_;
  std::vector<Evidence> released_;
};

TEST_F(Corroboration, WorkingPathStandsInForFailedPath) {
  Add({Poll("a", 0, 1), Poll("b", 0.1, 1), Poll("a", 1, kUnreachable)});
  EXPECT_EQ(released_.size(), 2u);
  Add({Poll("b", 1.1, 1)});
  ASSERT_EQ(released_.size(), 4u);
  EXPECT_EQ(released_[3].eye, "a");
  EXPECT_TRUE(SqlOf(released_[3]).Writable());
  EXPECT_EQ(SqlOf(released_[3]).direct_path_error, "connection refused");
  Add({Poll("a", 2, 1)});
  EXPECT_EQ(SqlOf(released_.back()).direct_path_error, "");
}

TEST_F(Corroboration, OutageOnAllPathsIsReleasedUnchanged) {
  Add({Poll("a", 0, 1), Poll("b", 0.1, 1), Poll("a", 1, kUnreachable), Poll("b", 1.1, kUnreachable)});
  ASSERT_EQ(released_.size(), 4u);
  EXPECT_EQ(released_[2].begin, At(1));
  EXPECT_EQ(SqlOf(released_[2]).answer, Answer::kRefused);
  Add({Poll("a", 1.2, kUnreachable)});
  EXPECT_EQ(released_.size(), 5u);  // No working path is left to wait for.
}

TEST_F(Corroboration, OtherOrRestartedServerDoesNotExcuseFailure) {
  Add({Poll("a", 0, 1), Poll("b", 0.1, 2), Poll("a", 1, kUnreachable)});
  EXPECT_EQ(released_.size(), 3u);
  Add({Poll("b", 2, 3), Poll("a", 2.1, kUnreachable)});
  EXPECT_EQ(SqlOf(released_.back()).answer, Answer::kRefused);
}

TEST_F(Corroboration, FailureIsHeldForTwoSecondsAtMost) {
  Add({Poll("a", 0, 1), Poll("b", 0.9, 1), Poll("a", 1, kUnreachable)});
  for (double t = 1.1; t < 3.2; t += 0.1) Add({Poll("c", t, 3)});
  EXPECT_EQ(released_.size(), 2u + 1 + 21);
}

// One path and the server fail independently. The released evidence must follow the server.
TEST_F(Corroboration, FollowsTheServerAndNotThePathInRandomHistories) {
  std::mt19937 random(5);
  auto uniform = [&](double a, double b) { return std::uniform_real_distribution(a, b)(random); };
  for (int run = 0; run < 100; ++run) {
    const double stopped = uniform(10, 12);
    const double restarted = stopped + uniform(2, 5);
    const double blocked = uniform(3, 8);
    const double unblocked = blocked + uniform(0, 20);
    std::vector<Evidence> polls;
    for (std::string path : {"a", "b"})
      for (double t = uniform(0, 0.25); t < 30; t += 0.25) {
        const bool server_down = t >= stopped && t < restarted;
        const bool path_down = path == "a" && t >= blocked && t < unblocked;
        polls.push_back(Poll(path, t, server_down || path_down ? kUnreachable : t < restarted ? 1 : 2, 0.002));
      }
    std::sort(polls.begin(), polls.end(), [](auto& x, auto& y) { return x.end < y.end; });
    corroborator_ = {};
    released_.clear();
    Add(std::move(polls));
    for (auto& evidence : released_) {
      const double t = Seconds(evidence.begin - At(0));
      if (t >= stopped && t < restarted) {
        ASSERT_FALSE(SqlOf(evidence).Writable()) << run;
      } else if (t < stopped - 0.3) {
        ASSERT_TRUE(SqlOf(evidence).Writable()) << run << " at " << t;
      }
    }
  }
}

}  // namespace corroboration_test
