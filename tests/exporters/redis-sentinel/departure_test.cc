#include "exporters/redis-sentinel/verdict/data/departure.h"

#include <gtest/gtest.h>

#include "common/verdict/words.h"
#include "tests/exporters/redis-sentinel/replay.h"

namespace departure_test {

Info Wrote(long long offset, long long changes, long long saved = 1) {
  Info info = MasterInfo(offset, "old");
  info.unsaved_changes = changes;
  info.rdb_last_save_unix = saved;
  return info;
}

Info Successor(long long has_up_to) {
  Info info = MasterInfo(has_up_to + 10, "new", "successor");
  info.second_replication_id = "old";
  info.second_offset_bytes = has_up_to + 1;
  return info;
}

// An old master that wrote 10 changes and 1,000 bytes a second until 1.
Departure Departed() {
  WriteMarks marks;
  for (int i = 0; i <= 5; ++i) {
    double at = 0.2 * i;
    Remember(Wrote(200 * i, 2 * i), At(at), At(at + 0.01), marks);
  }
  return Departure("10.0.0.1:6379", marks);
}

TEST(Departure, NothingIsKnownBeforeTheFork) {
  Departure d = Departed();
  EXPECT_FALSE(d.known());
  EXPECT_FALSE(d.loss().low_bytes);
  EXPECT_FALSE(d.Succeeded(MasterInfo(1000, "new")));
  Info other = Successor(900);
  other.second_replication_id = "another";
  EXPECT_FALSE(d.Succeeded(other));
  EXPECT_TRUE(d.Succeeded(Successor(900)));
  EXPECT_FALSE(d.Succeeded(Successor(900)));
}

// The master restarted just before its replica was promoted, so the replica continues the history of the earlier process.
TEST(Departure, WritesToAMasterThatRestartedDuringTheFailoverAreLost) {
  Departure d = Departed();
  Info successor = Successor(900);
  successor.second_replication_id = "before the restart";
  d.Answered(Wrote(1200, 12), At(1.2), At(1.21));
  EXPECT_FALSE(d.Succeeded(successor));
  d.Answered(Wrote(1400, 14), At(2), At(2.01));
  d.Answered(Wrote(1600, 14), At(3), At(3.01));
  EXPECT_FALSE(d.known()) << "nothing was written since the promotion";
  d.Answered(Wrote(5000, 54), At(11), At(11.01));
  ASSERT_TRUE(d.known());
  EXPECT_EQ(d.writes()->low, 40);
  EXPECT_FALSE(d.writes()->high);
}

TEST(Departure, ExactWhileTheOldMasterAnswers) {
  Departure d = Departed();
  d.Succeeded(Successor(900));
  EXPECT_EQ(d.loss().low_bytes, 100);
  EXPECT_EQ(d.loss().high_bytes, 100);
  for (int i = 6; i <= 15; ++i)
    EXPECT_FALSE(d.Answered(Wrote(200 * i, 2 * i), At(0.2 * i), At(0.2 * i + 0.01)));
  EXPECT_EQ(d.loss().bytes, 2100);
  ASSERT_TRUE(d.writes());
  EXPECT_EQ(d.writes()->low, 20);
  EXPECT_EQ(d.writes()->high, 22);
  EXPECT_EQ(d.writes()->best, 21);
  EXPECT_NEAR(*d.loss().low_seconds, 1.59, 1e-6);   // 1.21 to 2.8
  EXPECT_NEAR(*d.loss().high_seconds, 2.21, 1e-6);  // 0.8 to 3.01
}

// Of the 50 writes between two looks 30 were replicated. Then came 2,000 bytes of hellos at once.
TEST(Departure, WhatIsNoWriteAroundTheForkDoesNotCount) {
  WriteMarks marks;
  for (int i = 0; i <= 5; ++i) Remember(Wrote(5000 * i, 50 * i), At(i), At(i + 0.01), marks);
  Departure d("10.0.0.1:6379", marks);
  d.Answered(Wrote(25'000 + 2000 + 5000, 300), At(20), At(20.01));
  ASSERT_TRUE(d.Succeeded(Successor(28'000)));
  EXPECT_EQ(d.writes()->low, 0);
  EXPECT_EQ(d.writes()->best, 20);
  EXPECT_EQ(d.writes()->high, 50);
}

// Nothing was written before the last look: what there was since is all that one can go by.
TEST(Departure, AMasterThatWasIdleBefore) {
  WriteMarks marks;
  for (int i = 0; i <= 5; ++i) Remember(Wrote(100 * i, 7), At(i), At(i + 0.01), marks);
  Departure d("10.0.0.1:6379", marks);
  d.Answered(Wrote(4500, 47), At(6), At(6.01));
  ASSERT_TRUE(d.Succeeded(Successor(1500)));
  EXPECT_EQ(d.writes()->best, 30);
}

TEST(Departure, OnlyLowBoundsOnceItFollows) {
  Departure d = Departed();
  d.Succeeded(Successor(900));
  d.Answered(Wrote(1200, 12), At(1.2), At(1.21));
  EXPECT_TRUE(d.Answered(ReplicaInfo(5000, "new"), At(1.4), At(1.41)));
  EXPECT_FALSE(d.growing());
  EXPECT_EQ(d.loss().low_bytes, 300);
  EXPECT_FALSE(d.loss().high_bytes);
  EXPECT_FALSE(d.writes()->high);
  EXPECT_EQ(d.writes()->low, 2);
  EXPECT_NEAR(*d.loss().high_seconds, 0.61, 1e-6);
  EXPECT_LE(*d.loss().low_seconds, *d.loss().seconds);
}

TEST(Departure, GoneForGood) {
  Departure silent = Departed();
  silent.Failed(std::nullopt);
  silent.Succeeded(Successor(900));
  EXPECT_EQ(silent.loss().low_bytes, 100);
  EXPECT_FALSE(silent.loss().bytes);
  EXPECT_FALSE(silent.loss().high_seconds);
  EXPECT_FALSE(silent.writes()->high);
  Departure refused = Departed();
  refused.Failed(At(1.3));
  refused.Failed(At(9));
  refused.Succeeded(Successor(1000));
  EXPECT_EQ(refused.loss().low_bytes, 0);
  EXPECT_NEAR(*refused.loss().high_seconds, 0.3, 1e-6);
}

// It comes back empty of marks: what a client with its address writes then has no offset.
// Between the last look and the end anything may have been lost, and most often nothing was.
TEST(Departure, WhereNoLostWriteWasSeenThereMayBeNone) {
  Departure d = Departed();
  d.Succeeded(Successor(1000));
  d.Failed(At(1.5));
  EXPECT_EQ(d.loss().seconds, 0);
  EXPECT_NEAR(d.loss().high_seconds.value_or(0), 0.5, 1e-6);
  EXPECT_EQ(InWords(d.loss()), "data loss: between 0 and 0.50 s of writes");
}

TEST(Departure, WhatIsWrittenToOneThatCameBackIsLostToo) {
  Departure d = Departed();
  d.Failed(At(1.1));
  d.Succeeded(Successor(1000));
  EXPECT_EQ(d.writes()->low, 0);
  auto back = [&](double at, long long changes, long long saved = 2) {
    Info info = MasterInfo(0, "third", "run2");
    info.unsaved_changes = changes;
    info.rdb_last_save_unix = saved;
    return d.Answered(info, At(at), At(at + 0.01));
  };
  Info loading = MasterInfo(0, "third", "run2");
  loading.loading = true;
  loading.unsaved_changes = 0;
  EXPECT_TRUE(d.Answered(loading, At(9), At(9.01)));
  EXPECT_FALSE(back(10, 50)) << "from its file, or unknown";
  EXPECT_TRUE(d.returned());
  EXPECT_EQ(d.returned_writes(), 0);
  back(11, 60);
  back(12, 70);
  back(13, 4, 3);
  EXPECT_EQ(d.returned_writes(), 24) << "a save between two looks: at least what came after it";
  EXPECT_EQ(d.writes()->low, 24);
  EXPECT_FALSE(d.writes()->high);
  EXPECT_NEAR(*d.loss().low_seconds, 0.99, 1e-6);  // 11.01 to 12
  EXPECT_GE(*d.loss().high_seconds, *d.loss().low_seconds);
  d.Failed(std::nullopt);
  EXPECT_FALSE(d.returned());
  EXPECT_TRUE(d.Answered(ReplicaInfo(5000, "new"), At(20), At(20.01)));
  EXPECT_FALSE(d.Answered(ReplicaInfo(5000, "new"), At(21), At(21.01)));
  EXPECT_FALSE(d.growing());
  EXPECT_EQ(d.writes()->low, 24);
}

// A successor that tells where it forked only after the old master follows it.
TEST(Departure, TheForkMayBecomeKnownLast) {
  Departure d = Departed();
  EXPECT_TRUE(d.Answered(ReplicaInfo(5000, "new"), At(1.4), At(1.41)));
  EXPECT_TRUE(d.Succeeded(Successor(900)));
  EXPECT_EQ(d.loss().low_bytes, 100);
}

// PING and hellos are in the log of an idle master: a difference in bytes, and nothing lost.
TEST(Departure, NoiseIsNoLostWrite) {
  Departure d = Departed();
  d.Succeeded(Successor(1000));
  for (int i = 6; i <= 50; ++i)
    d.Answered(Wrote(1000 + 40 * i, 10), At(0.2 * i), At(0.2 * i + 0.01));
  EXPECT_EQ(d.loss().low_bytes, 2000);
  EXPECT_EQ(d.writes()->high, 0);
  EXPECT_EQ(d.loss().high_seconds, 0);
}

// It takes off what had been changed when it began.
TEST(Departure, ASaveHidesNoLoss) {
  Departure d = Departed();
  d.Succeeded(Successor(900));
  d.Answered(Wrote(1200, 1, 2), At(1.2), At(1.21));
  EXPECT_EQ(d.writes()->low, 1) << "it began and ended between two looks";
  EXPECT_FALSE(d.writes()->high);
  Info saving = Wrote(1400, 5, 2);
  saving.rdb_saving = true;
  d.Answered(saving, At(1.4), At(1.41));
  saving = Wrote(1600, 9, 2);
  saving.rdb_saving = true;
  d.Answered(saving, At(1.6), At(1.61));
  d.Answered(Wrote(1800, 10, 3), At(1.8), At(1.81));
  EXPECT_EQ(d.writes()->low, 1 + 4 + 4 + 2) << "of 10 at least 8 were there before";
  EXPECT_EQ(d.loss().low_bytes, 900);
  EXPECT_GT(*d.loss().low_seconds, 0.3);
}

// The only replica had lost its master for hours when that died: all that was seen since is lost.
TEST(Departure, WhatAReplicaLacksThatWasAwayForLong) {
  WriteMarks marks;
  for (int i = 0; i <= 7200; ++i) Remember(Wrote(5000 * i, 50 * i), At(i), At(i + 0.01), marks);
  EXPECT_EQ(marks.marks.size(), kMarksKept);
  for (int away : {10, 80, 1000, 7000}) {
    Departure d("10.0.0.1:6379", marks);
    d.Failed(At(7200.5));
    ASSERT_TRUE(d.Succeeded(Successor(5000 * (7200 - away))));
    EXPECT_LE(d.writes()->low, 50 * away);
    EXPECT_GE(d.writes()->low, 50 * away * 0.6);
    EXPECT_NEAR(*d.writes()->best, 50 * away, away);
    EXPECT_LE(*d.loss().low_seconds, away);
    EXPECT_GE(*d.loss().low_seconds, away * 0.5);
    EXPECT_NEAR(*d.loss().seconds, away, 1 + 0.02 * away);
  }
}

TEST(Departure, AForkThatIsOlderThanAllThatWasSeen) {
  WriteMarks marks;
  for (int i = 100; i <= 160; ++i) Remember(Wrote(5000 * i, 50 * i), At(i), At(i + 0.01), marks);
  Departure d("10.0.0.1:6379", marks);
  d.Failed(At(160.5));
  ASSERT_TRUE(d.Succeeded(Successor(5000 * 90)));
  EXPECT_EQ(d.writes()->low, 50 * 60);
  EXPECT_NEAR(*d.writes()->best, 50 * 70, 1);
  EXPECT_FALSE(d.writes()->high);
  EXPECT_NEAR(*d.loss().low_seconds, 58, 0.1);
  EXPECT_FALSE(d.loss().high_seconds);
}

// Its time until it gave way is a bound, and no estimate, if nobody wrote.
TEST(Departure, NothingIsLostWhereNothingWasWritten) {
  Departure idle = Departed();
  idle.Succeeded(Successor(1000));
  for (int i = 6; i <= 50; ++i)
    idle.Answered(Wrote(1000 + 40 * i, 10), At(0.2 * i), At(0.2 * i + 0.01));
  EXPECT_TRUE(idle.Answered(ReplicaInfo(5000, "new"), At(10.2), At(10.21)));
  EXPECT_EQ(idle.loss().seconds, 0);
  EXPECT_GT(*idle.loss().high_seconds, 9);
  Departure hung = Departed();  // two writes waited until it went on
  hung.Failed(std::nullopt);
  hung.Succeeded(Successor(1000));
  for (int i = 50; i <= 100; ++i)
    hung.Answered(Wrote(1000 + 40 * i, 12), At(0.2 * i), At(0.2 * i + 0.01));
  EXPECT_TRUE(hung.Answered(ReplicaInfo(5000, "new"), At(20.2), At(20.21)));
  EXPECT_LT(*hung.loss().seconds, 0.3);
}

TEST(Departure, AMasterThatWasOutOfReachHasOnlyBounds) {
  Departure d = Departed();
  d.Failed(std::nullopt);
  d.Succeeded(Successor(1000));
  d.Failed(At(151));
  EXPECT_FALSE(d.loss().seconds);
  EXPECT_GE(d.loss().high_seconds, 150);
}

TEST(Departure, AnotherIncarnationIsTheEnd) {
  Departure d = Departed();
  d.Succeeded(Successor(900));
  EXPECT_TRUE(d.Answered(MasterInfo(0, "restarted"), At(5), At(5.1)));
}

TEST(Departure, WritesUnderANameThatLeadsToTheSuccessorAreNotLost) {
  for (const bool is_successor : {true, false}) {
    Departure d = Departed();
    d.Succeeded(Successor(1000));
    for (int second = 2; second < 10; ++second) {
      Info polled = Wrote(1000 * second, 10 * second);
      polled.replication_id = "new";
      polled.run_id = is_successor ? "successor" : "restarted";
      d.Answered(polled, At(second), At(second + 0.01));
    }
    EXPECT_EQ(d.writes().value().low > 0, !is_successor);
    EXPECT_EQ(d.growing(), !is_successor);
  }
}

}  // namespace departure_test
