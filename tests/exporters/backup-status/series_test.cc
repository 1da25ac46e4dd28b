#include "exporters/backup-status/verdict/series.h"

#include <gtest/gtest.h>

namespace series_test {

std::string Series(const std::string& name, const std::string& pattern = "*") {
  return SeriesOf(*FileNames::Parse(pattern), name);
}

TEST(Series, FilesOfOneDatabaseDifferInTheirTimeAlone) {
  for (std::string name : {"shop1_20261223_023000.sql.gz", "shop1_20261224_023001.sql.gz"}) {
    EXPECT_EQ(Series(name), "shop1__.sql.gz");
    EXPECT_EQ(Series(name, "*_%Y%m%d_%H%M%S.sql.gz"), "shop1__.sql.gz");
  }
  EXPECT_EQ(Series("shop2-2026-12-23.dump"), "shop2-.dump");
  EXPECT_EQ(Series("shop2-23.12.2026.dump"), "shop2-.dump");
  EXPECT_EQ(Series("orders_2026-12-23_02h30m.Wednesday.sql"), "orders__hm..sql");
  EXPECT_EQ(Series("db_2026-12-23_18.06.02.sql"), Series("db_2026-12-24_18.07.10.sql"));
  EXPECT_EQ(Series("db_2026-12-23_18.06.7z"), Series("db_2026-12-24_18.07.7z"));
  EXPECT_EQ(Series("2026_12_23_18.10.0_gitlab.tar"), "_18.10.0_gitlab.tar");
  EXPECT_EQ(Series("db.1798000000"), "db.");
  EXPECT_NE(Series("customer17.sql"), Series("customer18.sql"));
}

// Where a name has a date, other digits are those of a customer, a port or a year.
TEST(Series, NumbersBesideADateDistinguishDatabases) {
  for (std::string pattern : {"*", "*_%Y%m%d.sql.gz"})
    for (auto& [one, other] : {std::pair("tenant_100234", "tenant_100235"),
                               {"customer10023456", "customer10023457"},
                               {"sales_2025", "sales_2026"},
                               {"pg_5432", "pg_5433"}}) {
      const std::string of_one = Series(std::string(one) + "_20261223.sql.gz", pattern);
      EXPECT_NE(of_one, Series(std::string(other) + "_20261223.sql.gz", pattern)) << one << ", " << pattern;
      EXPECT_EQ(of_one, Series(std::string(one) + "_20261224.sql.gz", pattern)) << one << ", " << pattern;
    }
  EXPECT_EQ(Series("orders_20261223_023000.sql", "*_%Y%m%d_*.sql"),
            Series("orders_20261224_023107.sql", "*_%Y%m%d_*.sql"));
  EXPECT_NE(Series("2026-12-23_5432.sql"), Series("2026-12-23_5433.sql"));
  EXPECT_EQ(Series("orders-261223.sql"), Series("orders-261224.sql"));
}

TEST(Series, FormatAndRotationMakeNoOtherDatabase) {
  for (std::string name : {"daily/orders/orders_2026-12-24_06h25m.Thursday.sql.gz",
                           "weekly/orders/orders_week.51.2026-12-19_06h25m.sql.zst"})
    EXPECT_EQ(DatabaseOf(Series(name, "*ly/*/*%Y-%m-%d_%Hh%Mm.*")), "orders_orders_hm") << name;
  EXPECT_EQ(DatabaseOf("orders.sql.gz.1"), DatabaseOf("orders.sql.gz.7"));
  EXPECT_NE(DatabaseOf("shop1.sql"), DatabaseOf("shop2.sql"));
}

}  // namespace series_test
