#include "exporters/postgres-ha/verdict/availability/write_checks.h"

#include <gtest/gtest.h>

#include <random>

#include "tests/exporters/postgres-ha/replay.h"

namespace commit_waits_test {

// Some session is always committing. The disk stalls at a random time.
TEST(CommitWaits, LastSuccessPrecedesDiskStall) {
  std::mt19937 random(1);
  for (int i = 0; i < 200; ++i) {
    const double frozen = std::uniform_real_distribution(3.0, 6.0)(random);
    CommitWaits waits;
    const MemberId id{"home", "pg1"};
    for (double t = 0.01; t < 20; t += 1) {
      SqlLook look = Primary(1000 + static_cast<long long>(t * 1000));
      look.commits = CommitWaiters{false, true, 1000 + static_cast<long long>(std::min(t, frozen) * 1000), {}};
      waits.Observe(id, look, WalRing(), {At(t), At(t + 0.01)});
    }
    auto trouble = waits.TroubleOf(id, At(19.1));
    ASSERT_TRUE(trouble);
    EXPECT_EQ(trouble->cause, &cause::kCommitsHang);
    EXPECT_LE(trouble->last_ok, At(frozen));
    EXPECT_GE(trouble->last_ok, At(frozen - 2.1));
    EXPECT_GE(trouble->since, At(frozen));
  }
}

}  // namespace commit_waits_test
