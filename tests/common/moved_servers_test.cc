#include "common/net/moved_servers.h"

#include <gtest/gtest.h>

namespace moved_servers_test {

// Notes a session for each letter, at an address of this test's own. Returns the result for a session with server "a".
Move After(const std::string& servers) {
  const std::string address = testing::UnitTest::GetInstance()->current_test_info()->name();
  for (const char server : servers) NoteNewSession(address, std::string(1, server));
  return MoveAwayFrom(address, "a");
}

TEST(MovedServers, FiveSessionsElsewhereAreAMove) {
  EXPECT_EQ(After("aaa"), Move::kNone);
  EXPECT_EQ(After("bbbb"), Move::kPossible);
  EXPECT_EQ(After("b"), Move::kCertain);
}

TEST(MovedServers, TheNewPlaceMayHaveSeveralServers) { EXPECT_EQ(After("abcbcb"), Move::kCertain); }

TEST(MovedServers, AMoveBackAndForthIsFollowedAsQuickly) { EXPECT_EQ(After("abbbbbbaaaaabbbbb"), Move::kCertain); }

TEST(MovedServers, ALoadBalancerHasMovedOnlyAfterFortySessions) {
  EXPECT_EQ(After("aba" + std::string(39, 'b')), Move::kNone);
  EXPECT_EQ(After("b"), Move::kCertain);
}

TEST(MovedServers, ALoadBalancerIsRecognisedHoweverLongItAlternates) {
  EXPECT_EQ(After("aba"), Move::kNone);
  for (int round = 0; round < 200; ++round) {
    EXPECT_EQ(After("bcdbcdbcd"), Move::kNone) << round;
    EXPECT_EQ(After("aba"), Move::kNone) << round;
  }
}

}  // namespace moved_servers_test
