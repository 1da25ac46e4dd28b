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

TEST(Series, AZoneBelongsToTheTime) {
  auto keys = [](const std::string& pattern, const std::string& name) {
    return KeysOf(*FileNames::Parse(pattern), name);
  };
  for (const auto& [summer, winter] : {std::pair<std::string, std::string>("+02:00", "+01:00"),
                                       {"+0200", "+0100"},
                                       {"+02", "+01"},
                                       {"+02-00", "+01-00"},
                                       {"+01:00", "Z"},
                                       {"+00:00", "-01:00"},
                                       {"-04:00", "-05:00"},
                                       {"-0230", "-0330"},
                                       {"-03", "-04"},
                                       {"BST", "GMT"},
                                       {"CEST", "CET"}})
    for (const auto& [fields, time] : {std::pair<std::string, std::string>("%FT%T", "2026-10-24T03:00:00"),
                                       {"%Y%m%dT%H%M%S", "20261024T203000"},
                                       {"%F_%H:%M", "2026-10-24_03:00"}})
      for (const auto& [before, after] : {std::pair<std::string, std::string>("shop_", ".sql.gz"), {"", "/shop.sql"}})
        for (const std::string& part : {fields + "*", fields + "%z", fields + "%:z", fields + "%Z", std::string("*")}) {
          const std::string pattern = before + part + after;
          SCOPED_TRACE(pattern + " " + summer);
          const NameKeys first = keys(pattern, before + time + summer + after);
          EXPECT_TRUE(FileNames::Parse(pattern)->Find(before + time + summer + after));
          EXPECT_EQ(first.series, keys(pattern, before + time + winter + after).series);
          EXPECT_EQ(first.name, "shop");
        }
  for (const char* name : {"shop_2026-10-24_CEST.sql", "shop_20261024_030000_+0200.sql", "shop_20261024_0300-0500.sql",
                           "shop_24.10.2026_CET.sql"})
    EXPECT_EQ(keys("*", name).name, "shop") << name;
}

TEST(Series, OtherWordsAfterATimeAreNoZone) {
  for (const auto& [one, other] :
       {std::pair("-01", "-02"), {"-5432", "-5433"}, {"_TEST", "_PROD"}, {"_Z", "_"}, {"_CETUS", "_"}})
    EXPECT_NE(Series("db_20261024_030000" + std::string(one) + ".sql", "db_%Y%m%d_%H%M%S*"),
              Series("db_20261024_030000" + std::string(other) + ".sql", "db_%Y%m%d_%H%M%S*"))
        << one;
  EXPECT_EQ(Series("db_2026-10-24-03-00-05.sql"), Series("db_2026-10-24-03-00-59.sql"));
  EXPECT_EQ(Series("db_20261024-0300.sql"), Series("db_20261024-0301.sql"));
  EXPECT_NE(Series("EST_20261024.sql"), Series("PST_20261024.sql"));
}

TEST(Series, FormatAndRotationMakeNoOtherDatabase) {
  for (std::string name : {"daily/orders/orders_2026-12-24_06h25m.Thursday.sql.gz",
                           "weekly/orders/orders_week.51.2026-12-19_06h25m.sql.zst"})
    EXPECT_EQ(DatabaseOf(Series(name, "*ly/*/*%Y-%m-%d_%Hh%Mm.*")), "orders_orders_hm") << name;
  EXPECT_EQ(DatabaseOf("orders.sql.gz.1"), DatabaseOf("orders.sql.gz.7"));
  EXPECT_NE(DatabaseOf("shop1.sql"), DatabaseOf("shop2.sql"));
}

}  // namespace series_test
