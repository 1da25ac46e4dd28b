#include "tests/support/causes.h"

namespace causes_test {

TEST(PostgresCauses, AppearInTheirRunbooks) { EXPECT_GT(ExpectRunbooksToSay("PostgresNoLeader"), 40); }

}  // namespace causes_test
