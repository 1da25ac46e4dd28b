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

TEST(MovedServers, TheNewPlaceMayBeABalancer) {
  EXPECT_EQ(After("a"), Move::kNone);
  for (int round = 0; round < 19; ++round) EXPECT_NE(After("bc"), Move::kCertain) << round;
  EXPECT_EQ(After("bc"), Move::kCertain);
}

TEST(MovedServers, ABalancerOverManyServersIsNoMove) {
  for (int round = 0; round < 20; ++round)
    for (const char* server : {"a", "b", "c", "d", "e", "f", "g", "h"}) EXPECT_NE(After(server), Move::kCertain);
}

// Each replacement takes the kept session to the server that the balancer then avoids.
TEST(MovedServers, ABalancerThatAvoidsTheKeptSessionIsFollowedEverMoreRarely) {
  std::string kept = "a", other = "b";
  NoteNewSession("leastconn", kept);
  int replacements = 0;
  for (int sessions = 0; sessions < 2000; ++sessions) {
    NoteNewSession("leastconn", other);
    if (MoveAwayFrom("leastconn", kept) != Move::kCertain) continue;
    std::swap(kept, other);
    ++replacements;
  }
  EXPECT_EQ(replacements, 4);
}

TEST(MovedServers, AMoveBackIsFollowedAsQuickly) { EXPECT_EQ(After("baaaaabbbbb"), Move::kCertain); }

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
