// Tests the drop of the last database with data, and the declared databases that the polls do not connect to.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/postgres-ha/watched_cluster.h"
#include "tests/support/report.h"

namespace lasting_data_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr char kPage[] = "size_collapsed PostgresDataLost", kTicket[] = "size_collapsed PostgresDataMayBeLost";

// The exporter connects to an empty `postgres`, and nothing is declared. Only `shop` has data.
struct LastDatabase : testing::Test, WatchedCluster {
  using WatchedCluster::Run;

  LastDatabase() {
    options.sites[0].connection.database = "postgres";
    options.sites[0].connection.is_default_database = true;
    Begin();
  }
  void Begin() {
    set.emplace(options);
    leader() = Server("7000", 15, 0, 500'000'000);
    databases() = {{"postgres", {.oid = 5, .bytes = 0, .tables = 0, .rows = 0}}};
    Create("shop", 35e6);
  }
  void Create(const std::string& name, double size_bytes, bool is_used = true) {
    databases()[name] = {.oid = next_oid++, .bytes = size_bytes, .is_used = is_used};
  }
  void Declare(const std::string& database) {
    options.sites[0].connection.database = database;
    options.sites[0].connection.is_default_database = false;
  }
  void RefuseLogins() {
    leader() = Failed(Answer::kDenied);
    leader().lacks_database = true;
  }
  // A restarted exporter must come to the same result.
  std::set<std::string> After(int seconds) {
    Run(seconds);
    auto causes = Causes();
    StartExporter();
    Run(2);
    EXPECT_EQ(Causes(), causes);
    return causes;
  }

  long long next_oid = 20'000;
};

TEST_F(LastDatabase, PagesUntilHalfIsBack) {
  Run(1);
  databases().erase("shop");
  EXPECT_THAT(After(40), IsEmpty());
  EXPECT_THAT(After(5), ElementsAre(kPage));
  EXPECT_THAT(RowOf(Page().now, "Why"), HasSubstr("it was the last database with data"));
  Create("recovered", 35e6);
  Create("shop", 4e6);
  EXPECT_THAT(After(100), ElementsAre(kPage));
  databases()["shop"].bytes = 20e6;
  EXPECT_THAT(After(1), IsEmpty());
}

TEST_F(LastDatabase, PagesAlthoughItIsCreatedAgainAtOnce) {
  for (const double schema_bytes : {0.0, 4e6}) {
    Begin();
    Run(1);
    Create("shop", schema_bytes);
    EXPECT_THAT(After(46), ElementsAre(kPage)) << schema_bytes;
    Accept();
    EXPECT_THAT(After(1), IsEmpty());
    options.loss_accepted_unix_seconds = 0;
  }
}

TEST_F(LastDatabase, PagesIfItWasDroppedWhileTheExporterWasStopped) {
  Run(1);
  KillExporter();
  databases().erase("shop");
  Run(600);
  StartExporter();
  EXPECT_THAT(After(46), ElementsAre(kPage));
}

TEST_F(LastDatabase, OnlyOtherDataThatMustLastMakesItATicket) {
  const std::tuple<std::string, DatabaseSize, const char*> cases[] = {
      {"wiki", {.oid = 30'000, .bytes = 0.2e6, .is_used = true}, kTicket},
      {"unmeasured", {.oid = 30'000}, kTicket},
      {"postgres", {.oid = 5, .bytes = 0.2e6, .tables = 2, .rows = 500}, kTicket},
      {"postgres", {.oid = 5, .bytes = 0, .tables = 1, .rows = 1}, kPage},
      {"empty", {.oid = 30'000, .bytes = 0}, kPage},
      {"template_postgis", {.oid = 30'000, .bytes = 8e6, .is_used = true, .is_template = true}, kPage},
      {"jobs", {.oid = 30'000, .bytes = 1e9, .is_used = true}, kPage}};
  options.transient = {"jobs"};
  for (const auto& [name, size, cause] : cases) {
    Begin();
    databases()[name] = size;
    Run(1);
    databases().erase("shop");
    EXPECT_THAT(After(46), ElementsAre(cause)) << name;
  }
}

TEST_F(LastDatabase, SeveralPageIfTheyGoTogetherAndElseTheLastOne) {
  for (const int apart_seconds : {0, 20, 600}) {
    Begin();
    Create("wiki", 5e6);
    Run(1);
    databases().erase("wiki");
    Run(apart_seconds);
    databases().erase("shop");
    const std::set<std::string> together = {kPage}, apart = {kPage, kTicket};
    EXPECT_EQ(After(46), apart_seconds < 45 ? together : apart) << apart_seconds;
    Create("shop", 35e6);
    EXPECT_THAT(After(1), ElementsAre(apart_seconds < 45 ? kPage : kTicket));
  }
}

TEST_F(LastDatabase, ReloadOfTheLastOneMakesNoPageOfAnotherLoss) {
  for (const int apart_seconds : {0, 600}) {
    Begin();
    Create("wiki", 5e6);
    Run(1);
    databases().erase("wiki");
    Run(apart_seconds);
    databases().erase("shop");
    Run(30);
    Create("shop", 30e6);
    EXPECT_THAT(After(46), ElementsAre(kTicket)) << apart_seconds;
  }
}

TEST_F(LastDatabase, TinyOneCountsOnlyIfItIsTheLast) {
  Create("shop", 0);
  Create("scratch", 0);
  Run(1);
  databases().erase("scratch");
  EXPECT_THAT(After(46), IsEmpty());
  databases()["shop"].is_used = false;  // A crash has reset the statistics.
  Run(1);
  Create("shop", 0, false);
  EXPECT_THAT(After(46), ElementsAre(kPage));
  databases()["shop"].is_used = true;
  EXPECT_THAT(After(1), IsEmpty());
}

TEST_F(LastDatabase, RenamedOrSwappedOneIsNoLoss) {
  Run(1);
  databases()["store"] = databases().extract("shop").mapped();
  EXPECT_THAT(After(46), IsEmpty());
  databases()["bloated"] = databases().extract("store").mapped();
  Create("store", 10e6);
  EXPECT_THAT(After(46), IsEmpty());
}

TEST_F(LastDatabase, EmptiedOrCopiedOneIsATicket) {
  Run(1);
  databases()["shop"].bytes = 0;
  EXPECT_THAT(After(46), ElementsAre(kTicket));
  Begin();
  Run(1);
  Create("copy", 35e6);
  databases().erase("shop");
  EXPECT_THAT(After(46), ElementsAre(kTicket));
}

TEST_F(LastDatabase, ServerThatNeverHadLastingDataIsQuiet) {
  Create("shop", 0, false);
  Run(1);
  databases().erase("shop");
  Create("tests", 50e6);
  Run(600);
  databases().erase("tests");
  EXPECT_THAT(After(46), IsEmpty());
}

TEST_F(LastDatabase, TransientOneIsQuiet) {
  options.transient = {"shop"};
  Begin();
  Run(1);
  databases().erase("shop");
  EXPECT_THAT(After(46), IsEmpty());
}

TEST_F(LastDatabase, DroppedPostgresWithTinyTablesIsLostData) {
  for (const bool is_default : {false, true})
    for (const double rows : {0, 520}) {
      options.sites[0].connection.is_default_database = is_default;
      Begin();
      databases() = {{"postgres", {.oid = 5, .bytes = 0, .tables = 2, .rows = rows}}};
      Run(1);
      RefuseLogins();
      EXPECT_THAT(After(60), ElementsAre(rows > 0 ? kPage : "denied PostgresNobodyLooking")) << is_default;
    }
}

TEST_F(LastDatabase, RenamedOwnOneEndsItsPageOnceTheExporterFollows) {
  Declare("shop");
  Begin();
  databases().erase("postgres");
  Run(1);
  SqlLook server = leader();
  RefuseLogins();
  EXPECT_THAT(After(60), ElementsAre(kPage));
  server.size->databases["store"] = server.size->databases.extract("shop").mapped();
  leader() = server;
  options.sites[0].connection.database = "store";
  set->Configure(options);
  EXPECT_THAT(After(1), ElementsAre(kTicket));
}

// The database had ten tables with 1,000 rows. Its size shows nothing, because the catalogs grow.
TEST_F(LastDatabase, DeclaredOneIsLostIfMostTablesAndRowsAreReplaced) {
  struct Step {
    int kept_tables, new_tables;
    double rows;
  };
  const std::tuple<const char*, std::vector<Step>, std::set<std::string>> cases[] = {
      {"a reset, and clients write at once", {{0, 10, 100}}, {kPage}},
      {"it spares two tables, and adds many", {{2, 40, 100}}, {kPage}},
      {"the rows move to new tables", {{0, 10, 600}}, {}},
      {"empty partitions after a clean-up", {{10, 0, 300}, {10, 12, 300}}, {}},
      {"a few old partitions go with them", {{8, 9, 300}}, {}},
      {"most have gone before, as in a slow reset", {{2, 0, 100}, {2, 8, 100}}, {kTicket}},
      {"that reset leaves no table", {{0, 0, 0}, {0, 10, 100}}, {kPage}}};
  Declare("shop");
  for (const auto& [what, steps, causes] : cases) {
    Begin();
    databases().erase("postgres");
    DatabaseSize& shop = databases()["shop"];
    const auto take = [&](const Step& step) {
      std::vector<long long>& oids = shop.oldest_table_oids;
      oids.resize(step.kept_tables);
      for (int table = 0; table < step.new_tables; ++table) oids.push_back(next_oid++);
      shop.newest_table_oid = oids.empty() ? 0 : oids.back();
      shop.tables = static_cast<double>(oids.size());
      shop.rows = step.rows;
      shop.bytes = 1e6;
      After(1);
    };
    take({0, 10, 1000});
    std::ranges::for_each(steps, take);
    EXPECT_EQ(After(46), causes) << what;
  }
}

// `shop` is declared, and another session than that of the polls counts its rows. Its empty indexes take 1 MB.
struct CountedDatabase : LastDatabase {
  CountedDatabase() {
    options.table_databases = {"shop"};
    Begin();
    Create("wiki", 5e6);
  }
  void Count(double size_bytes, double rows, const std::string& login = "shop") {
    DatabaseSize size = databases().at("shop");
    databases().at("shop").bytes = size_bytes + 1e6;
    size = {.oid = size.oid, .bytes = size_bytes, .tables = 60, .rows = rows, .index_bytes = 1e6};
    const SizeLook look{.start_unix_seconds = counted_server.value_or(leader().start_unix_seconds),
                        .login_database = login,
                        .name = "shop",
                        .size = size};
    set->Observe(EvidenceOf("rows", {}, at, 0, look), NowAt(at));
    Run(15);
  }

  std::optional<double> counted_server;
};

TEST_F(CountedDatabase, ResetPagesAlthoughTheEmptyTablesRemain) {
  Run(1);
  Count(34e6, 30'000);
  for (const double rows : {10, 70, 130, 190}) Count(3e6, rows);
  EXPECT_THAT(After(200), ElementsAre(kPage));
  EXPECT_THAT(RowOf(Page().now, "Why"), HasSubstr("190 of 30000 rows"));
  Count(14e6, 12'000);
  EXPECT_THAT(RowOf(Page().now, "Why"), testing::Not(HasSubstr("nearly all")));
  Count(17e6, 15'000);
  EXPECT_THAT(After(1), IsEmpty());
}

TEST_F(CountedDatabase, EmptyIndexesNeitherFakeALossNorRepairOne) {
  databases()["shop"].bytes = 1e6;
  Run(1);
  for (int count = 0; count < 5; ++count) Count(0, 0);
  EXPECT_THAT(After(1), IsEmpty());

  Begin();
  databases()["shop"].bytes = 1.5e6;
  Run(1);
  Count(0.5e6, 2000);
  for (int count = 0; count < 4; ++count) Count(0, 0);
  EXPECT_THAT(After(100), ElementsAre(kPage));
}

TEST_F(CountedDatabase, ShrinkingHastensTheCountWhichAloneEndsTheWaitForAReload) {
  Run(1);
  Count(34e6, 30'000);
  EXPECT_FALSE(set->data().NeedsCountNow("shop"));
  databases()["shop"].bytes = 4e6;
  Run(1);
  EXPECT_TRUE(set->data().NeedsCountNow("shop"));
  Count(3e6, 0);
  EXPECT_THAT(After(60), IsEmpty());
  EXPECT_TRUE(set->data().NeedsCountNow("shop"));
  Count(20e6, 30'000);
  EXPECT_THAT(After(60), IsEmpty());
  EXPECT_FALSE(set->data().NeedsCountNow("shop"));
}

TEST_F(CountedDatabase, RemovedBloatIsQuiet) {
  Run(1);
  Count(34e6, 300);
  databases()["shop"].bytes = 0.1e6;
  Run(15);
  Count(0.1e6, 300);
  EXPECT_THAT(After(100), IsEmpty());
}

TEST_F(CountedDatabase, SizeStillDecidesWithoutCounts) {
  Run(1);
  Count(34e6, 30'000);
  databases()["shop"].bytes = 0;
  EXPECT_THAT(After(46), ElementsAre(kPage));
  databases()["shop"].bytes = 35e6;
  EXPECT_THAT(After(1), IsEmpty());
}

TEST_F(CountedDatabase, AnotherServersCountIsIgnored) {
  Run(1);
  Count(34e6, 30'000);
  counted_server = 12345;
  for (int count = 0; count < 5; ++count) Count(30e6 / 4, 0);
  EXPECT_THAT(After(1), IsEmpty());
}

TEST_F(CountedDatabase, PoolersAliasDeclaresTheDatabaseBehindIt) {
  options.table_databases = {"alias"};
  set->Configure(options);
  Run(1);
  Count(34e6, 30'000, "alias");
  for (int count = 0; count < 4; ++count) Count(3e6, 0, "alias");
  EXPECT_THAT(After(1), ElementsAre(kPage));
}

TEST_F(CountedDatabase, FallbackDoesNotDeclarePostgres) {
  options.table_databases = {};
  Declare("shop");
  set->Configure(options);
  leader().uses_fallback = true;
  databases()["postgres"] = {.oid = 5, .bytes = 5e6, .tables = 1, .rows = 5000};
  Run(1);
  EXPECT_TRUE(set->data().NeedsCount("shop"));
  databases()["postgres"] = {.oid = 5, .bytes = 0, .tables = 0, .rows = 0};
  EXPECT_THAT(After(46), ElementsAre(kTicket));
  databases().erase("shop");
  EXPECT_THAT(After(46), ElementsAre(kPage, kTicket));
}

TEST_F(CountedDatabase, IsCountedEveryFifteenSecondsByWhicheverLoginComesFirst) {
  Run(1);
  EXPECT_TRUE(set->data().IsCountDue("shop", NowAt(at).at));
  EXPECT_FALSE(set->data().IsCountDue("wiki", NowAt(at).at));
  const double counted = at;
  Count(34e6, 30'000);
  EXPECT_FALSE(set->data().IsCountDue("shop", NowAt(counted + 10).at));
  EXPECT_TRUE(set->data().IsCountDue("shop", NowAt(counted + 15).at));
}

// The dump leaves the bloat behind, so only the rows show that the data has arrived.
TEST_F(CountedDatabase, CountsBesideTheFallbackRecogniseARestoreIntoANewCluster) {
  for (const double restored_rows : {30'000, 0}) {
    options.table_databases = {};
    Declare("shop");
    Begin();
    leader().uses_fallback = true;
    Run(1);
    Count(900e6, 30'000);
    SqlLook restored = Server("8000", 15, 2e6);
    restored.uses_fallback = true;
    Replace(restored);
    Run(1);
    for (int count = 0; count < 14; ++count) Count(restored_rows > 0 ? 30e6 : 1e6, restored_rows);
    EXPECT_EQ(Causes().contains("new_cluster PostgresDataLost"), restored_rows == 0)
        << testing::PrintToString(Causes());
  }
}

}  // namespace lasting_data_test
