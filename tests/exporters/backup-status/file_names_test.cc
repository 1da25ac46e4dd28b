#include "exporters/backup-status/file_names.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace file_names_test {

std::optional<FileNames::Match> Find(const std::string& pattern, const std::string& name) {
  auto names = FileNames::Parse(pattern);
  EXPECT_TRUE(names.ok()) << names.status();
  return names.ok() ? names->Find(name) : std::nullopt;
}

TEST(FileNames, TakeTheTimeFromTheName) {
  auto match = Find("orders_%Y%m%d_%H%M%S.sql.gz", "orders_20261215_082613.sql.gz");
  ASSERT_TRUE(match);
  EXPECT_EQ(match->start, Zone().ToUnix({2026, 12, 15, 8, 26, 13}));
  const Zone warsaw = *Zone::Load("Europe/Warsaw");
  EXPECT_EQ(FileNames::Parse("%F", warsaw)->Find("2026-12-15")->start, warsaw.ToUnix({2026, 12, 15}));
  EXPECT_EQ(Find("*-%F.dump", "a-b-2026-12-15.dump")->start, Zone().ToUnix({2026, 12, 15}));
  EXPECT_EQ(Find("%y%m%d-%T", "261215-08:26:13")->start, Zone().ToUnix({2026, 12, 15, 8, 26, 13}));
  EXPECT_EQ(Find("db.%s", "db.1765787173")->start, 1765787173);
  EXPECT_EQ(Find("%Y/%m/db-%F_%H.gz", "2026/12/db-2026-12-15_08.gz")->start, Zone().ToUnix({2026, 12, 15, 8}));
}

TEST(FileNames, AZoneInTheNameDecidesTheTime) {
  const Zone warsaw = *Zone::Load("Europe/Warsaw");
  for (const char* pattern : {"%FT%T*.sql", "%FT%T%z.sql", "%FT%T%Z.sql"})
    for (const auto& [zone, utc_hour] :
         {std::pair("+02:00", 0), {"+0100", 1}, {"-05", 7}, {"Z", 2}, {"CEST", 0}, {"CET", 1}}) {
      const auto match = FileNames::Parse(pattern, warsaw)->Find("2026-10-25T02:30:00" + std::string(zone) + ".sql");
      ASSERT_TRUE(match) << pattern << zone;
      EXPECT_EQ(match->start, Zone().ToUnix({2026, 10, 25, utc_hour, 30})) << pattern << zone;
    }
  EXPECT_FALSE(Find("%FT%T%z.sql", "2026-10-25T02:30:00.sql"));
}

TEST(FileNames, WithoutADateThereIsNoTime) {
  EXPECT_FALSE(Find("orders_%H.gz", "orders_08.gz")->start);
  EXPECT_FALSE(Find("*", "anything")->start);
}

TEST(FileNames, WildcardsMatchAsInAShell) {
  EXPECT_TRUE(Find("*.sql.gz", "a.sql.sql.gz"));
  EXPECT_TRUE(Find("a*b?c*", "aXXbbYcZ"));
  EXPECT_FALSE(Find("*.sql.gz", "a.sql"));
  EXPECT_FALSE(Find("*.gz", "x/a.gz"));
  EXPECT_TRUE(Find("*/*.gz", "x/a.gz"));
  EXPECT_FALSE(Find("orders_%Y.gz", "orders_20x6.gz"));
  EXPECT_TRUE(Find("100%%.gz", "100%.gz"));
  EXPECT_FALSE(Find("a", ""));
  EXPECT_EQ(FileNames::Parse("%Y/%m/*")->depth(), 2);
}

TEST(FileNames, BadPatternsAreRejected) {
  for (std::string pattern : {"", "/etc/*", "../*", "%Q", "a%"})
    EXPECT_FALSE(FileNames::Parse(pattern).ok()) << pattern;
}

}  // namespace file_names_test
