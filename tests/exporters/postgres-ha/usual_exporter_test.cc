// What postgres_exporter's variables and flags mean here. drop_in_test runs the result on real servers.
#include "exporters/postgres-ha/usual_exporter.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <map>
#include <set>

#include "common/app/drop_in.h"
#include "common/text/strings.h"
#include "exporters/postgres-ha/groups.h"
#include "exporters/postgres-ha/probe/standard_series.h"
#include "tests/support/files.h"

namespace usual_exporter_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class PostgresDropIn : public testing::Test {
 protected:
  PostgresDropIn() : saved_(TakeVariables()) {}
  ~PostgresDropIn() override {
    TakeVariables();
    TakeParameterVariables();
    Set(saved_);
  }

  using Variables = std::map<std::string, std::string>;
  static void Set(const Variables& variables) {
    for (auto& [name, value] : variables) setenv(name.c_str(), value.c_str(), 1);
  }
  static Variables TakeVariables() {
    Variables taken;
    for (char** entry = environ; *entry != nullptr; ++entry) {
      const std::string name(Split(*entry, '=').front());
      if (name.starts_with("PG") || name.starts_with("SENTINEL_") || name.starts_with("DATA_SOURCE_") ||
          name == "SSL_CERT_FILE" || name == "HOME")
        taken[name] = std::getenv(name.c_str());
    }
    for (auto& [name, value] : taken) unsetenv(name.c_str());
    return taken;
  }

  std::string File(const std::string& name, const std::string& text) {
    const std::string path = folder_ / name;
    WriteText(path, text);
    return path;
  }
  // Returns the first server. The page of the usual port must exist before any poll.
  SiteOptions Configure(const Variables& variables) {
    Set(variables);
    TakeParameterVariables();
    usual_ = PostgresExporter().configuration().value();
    Fields for_groups = Fields::FromText("(environment)", usual_.yaml);
    EXPECT_THAT(usual_.targets, ElementsAre(LoadGroups(for_groups, {}).value().at(0).probes().at(0).name));
    Fields fields = Fields::FromText("(environment)", usual_.yaml);
    sets_ = ReadConfig(fields).value();
    return sets_.at(0).sites.at(0);
  }
  static std::vector<std::string> WarningsOfFlags(const std::vector<std::string>& flags) {
    const auto split =
        TakeUsualFlags({.name = "", .summary = "", .port = 0, .load = {}, .replaces = PostgresExporter()}, flags);
    EXPECT_THAT(split.value().own, IsEmpty());
    return split.value().flag_warnings;
  }

  const Variables saved_;
  TemporaryDirectory folder_;
  UsualConfiguration usual_;
  std::vector<DataSetOptions> sets_;
};

TEST_F(PostgresDropIn, TakesTheKeysThatItsAdviceNamesFromVariables) {
  const SiteOptions site = Configure({{"DATA_SOURCE_NAME", "host=db"},
                                      {"SENTINEL_ACCEPT_DATA_LOSS", "2026-03-01T12:00:00Z"},
                                      {"SENTINEL_EXPECTED_MEMBERS", "1"},
                                      {"SENTINEL_FORGET_AFTER", "5m"},
                                      {"SENTINEL_OBJECTIVES_LOCK_QUEUE", "50"},
                                      {"SENTINEL_OBJECTIVES_RTO", "10m"},
                                      {"SENTINEL_QUERY_TIMEOUT", "4s"}});
  EXPECT_EQ(sets_.at(0).loss_accepted_unix_seconds, 1772366400);
  EXPECT_EQ(site.expected_members, 1);
  EXPECT_EQ(Seconds(sets_.at(0).forget_standby_after), 300);
  EXPECT_EQ(sets_.at(0).objectives.lock_queue_sessions, 50);
  EXPECT_EQ(sets_.at(0).rto_objective_seconds, 600);
  EXPECT_EQ(Seconds(site.query_timeout.limit), 4);
}

TEST_F(PostgresDropIn, MonitorsTheServerOfTheConnectionString) {
  const SiteOptions site = Configure({{"DATA_SOURCE_NAME", "postgresql://app:${a}\\\"@db:5433/shop?sslmode=disable"}});
  EXPECT_THAT(usual_.targets, ElementsAre("db:5433/db:5433"));
  EXPECT_EQ(site.connection, (ConnectionOptions{.host = "",
                                                .user = "app",
                                                .database = "shop",
                                                .password = {"${a}\\\"", ""},
                                                .sslmode = "disable",
                                                .sslrootcert = "",
                                                .sslcert = "",
                                                .sslkey = "",
                                                .is_application_database = true,
                                                .may_fall_back = true}));
  EXPECT_THAT(site.patroni, IsEmpty());
  EXPECT_TRUE(site.probe.direct);
  EXPECT_THAT(sets_[0].table_databases, ElementsAre("shop"));
  EXPECT_THAT(usual_.warnings, IsEmpty());
}

TEST_F(PostgresDropIn, HasTheDefaultsOfTheUsualDriver) {
  const SiteOptions site = Configure({{"DATA_SOURCE_NAME", "user=app"}});
  EXPECT_EQ(site.members.at(0).name, "localhost:5432");
  EXPECT_NE(sets_[0].name, "localhost");
  EXPECT_EQ(site.connection.database, "app");
  EXPECT_EQ(site.connection.sslmode, "require");
  EXPECT_EQ(site.connection.sslrootcert, "");
  const Variables verifying = {{"DATA_SOURCE_NAME", "sslmode=verify-full"}, {"SSL_CERT_FILE", "/all.pem"}};
  EXPECT_EQ(Configure(verifying).connection.sslrootcert, "/all.pem");
}

TEST_F(PostgresDropIn, LibpqsVariablesCompleteTheConnectionString) {
  const SiteOptions site = Configure({{"DATA_SOURCE_NAME", "user=app"},
                                      {"PGUSER", "other"},
                                      {"PGHOST", "/run/db"},
                                      {"PGPORT", "5433"},
                                      {"PGDATABASE", "shop"},
                                      {"PGSSLMODE", "disable"},
                                      {"PGPASSWORD", "pw"}});
  EXPECT_EQ(site.members.at(0).name, "/run/db:5433");
  const ConnectionOptions& c = site.connection;
  EXPECT_EQ(Join({c.user, c.password.value, c.database, c.sslmode}, " "), "app pw shop disable");
}

TEST_F(PostgresDropIn, FilesWinOverVariablesAndTheNameOverBoth) {
  const SiteOptions plain =
      Configure({{"DATA_SOURCE_URI", "[::2]/shop"}, {"DATA_SOURCE_USER", "a@b"}, {"DATA_SOURCE_PASS", "%41 /"}});
  EXPECT_EQ(Join({plain.members.at(0).name, plain.connection.user, plain.connection.password.value}, " "),
            "[::2]:5432 a@b %41 /");
  const std::string password = File("password", "pw\n");
  const SiteOptions site = Configure({{"DATA_SOURCE_URI_FILE", File("uri", "two/shop\r\n")},
                                      {"DATA_SOURCE_USER_FILE", File("user", "app\n")},
                                      {"DATA_SOURCE_PASS_FILE", password}});
  EXPECT_EQ(site.members.at(0).host, "two");
  EXPECT_EQ(site.connection.user, "app");
  EXPECT_EQ(site.connection.password.file, password);

  EXPECT_TRUE(Configure({{"DATA_SOURCE_NAME", "host=three"}}).connection.password.empty());
  EXPECT_THAT(usual_.warnings, testing::Contains("DATA_SOURCE_PASS_FILE is ignored, because DATA_SOURCE_NAME is set"));
}

TEST_F(PostgresDropIn, APasswordFileMayHaveBlanksOrBeEmptyButNotBeMissing) {
  Set({{"DATA_SOURCE_URI", "db"}});
  EXPECT_EQ(Configure({{"DATA_SOURCE_PASS_FILE", File("blanks", " pw \n")}}).connection.password.value, "pw");
  EXPECT_TRUE(Configure({{"DATA_SOURCE_PASS_FILE", File("empty", "\n")}}).connection.password.empty());
  Set({{"DATA_SOURCE_PASS_FILE", "hunter2"}});
  EXPECT_EQ(PostgresExporter().configuration().status().message(),
            "DATA_SOURCE_PASS_FILE: the file cannot be read: No such file or directory");
}

TEST_F(PostgresDropIn, FurtherDatabasesAddTablesAndFurtherServersAreClusters) {
  Configure({{"DATA_SOURCE_NAME", "postgres://a/one,postgres://b/one,postgres://a:5432/two?passfile=/p"}});
  ASSERT_EQ(sets_.size(), 2u);
  EXPECT_THAT(sets_[0].table_databases, ElementsAre("one", "two"));
  EXPECT_THAT(usual_.warnings, ElementsAre("DATA_SOURCE_NAME: the parameter passfile is ignored: set PGPASSFILE",
                                           HasSubstr("scrape b:5432 through /discovery")));
}

TEST_F(PostgresDropIn, ObeysWhatShapesTheUsualSeries) {
  EXPECT_THAT(WarningsOfFlags({"--auto-discover-databases", "--exclude-databases", "a, b", "--no-collector.wal",
                               "--collector.postmaster", "--collector.locks=false", "--disable-settings-metrics",
                               "--constantLabels=env=prod, on=1,datname=x,broken"}),
              IsEmpty());
  const ProbeOptions expected{.direct = true,
                              .labels = {{"env", "prod"}, {"on", "1"}},
                              .skipped_collectors = {"locks", "wal", "settings"},
                              .skipped_databases = {"a", "b"},
                              .added_collectors = {"stat_progress_vacuum"},
                              .master_databases = {"shop"},
                              .query_databases = {"*"}};
  EXPECT_EQ(Configure({{"DATA_SOURCE_NAME", "dbname=shop"}}).probe, expected);
  EXPECT_EQ(usual_.warnings.size(), 2u);
  EXPECT_THAT(sets_[0].table_databases, ElementsAre("*", "shop"));
  Configure({{"PG_EXPORTER_INCLUDE_DATABASES", "b,c"}});
  EXPECT_THAT(sets_[0].table_databases, ElementsAre("c", "shop"));
}

TEST_F(PostgresDropIn, NamesTheSeriesThatWillBeMissing) {
  EXPECT_THAT(WarningsOfFlags({"--metric-prefix", "db", "--collector.xlog_location", "--collector.aurora_instance",
                               "--collector.future"}),
              testing::AllOf(testing::SizeIs(4), testing::Each(HasSubstr("will be missing"))));
  Configure({{"DATA_SOURCE_NAME", "postgres://one@db/a?search_path=sales,postgres://two@db/b"}});
  EXPECT_THAT(usual_.warnings, ElementsAre(HasSubstr("have no series"), HasSubstr("only to custom queries")));
}

TEST_F(PostgresDropIn, EachDatabaseHasTheSessionOfItsConnectionString) {
  const SiteOptions site =
      Configure({{"DATA_SOURCE_NAME", "postgres://db/a?search_path=$user&jit=,postgres://db/b?options=-cwork_mem=1MB"},
                 {"PG_EXPORTER_EXTEND_QUERY_PATH", File("queries.yml", "")},
                 {"PGOPTIONS", "-c search_path=other -c app.url=https://me:hunter2@api/"},
                 {"PGTZ", "UTC"}});
  EXPECT_EQ(site.probe.query_parameters.at("a"),
            (ServerParameters{{"app.url", "https://me:hunter2@api/"}, {"search_path", "$user"}, {"timezone", "UTC"}}));
  EXPECT_EQ(site.probe.query_parameters.at("b"), (ServerParameters{{"timezone", "UTC"}, {"work_mem", "1MB"}}));
  EXPECT_THAT(usual_.warnings, IsEmpty());
  for (const char* variable : {"PGOPTIONS", "PGTZ"}) EXPECT_EQ(std::getenv(variable), nullptr) << variable;
}

TEST_F(PostgresDropIn, TakesTheFlagsOfTheNewestUsualExporter) {
  const std::string password = File("password", "pw\n");
  EXPECT_THAT(WarningsOfFlags({"--datasource.uri", "one/shop", "--datasource.user-file=" + File("user", "app\n"),
                               "--datasource.pass-file", password, "--collector.long_running_transactions.threshold",
                               "1m30s", "--no-wrap-large-counters", "--no-collector.aurora_instance"}),
              IsEmpty());
  const SiteOptions site = Configure({});
  EXPECT_EQ(Join({site.members.at(0).host, site.connection.user, site.connection.password.file}, " "),
            "one app " + password);
  EXPECT_EQ(Seconds(site.probe.long_transaction), 90);
  EXPECT_THAT(WarningsOfFlags({"--datasource.uri-file", File("uri", "two/shop\n"), "--web.max-requests", "5",
                               "--web.disable-exporter-metrics", "--wrap-large-counters",
                               "--auto-discover-databases.max-concurrency=3"}),
              testing::AllOf(testing::SizeIs(4), testing::Each(HasSubstr("is ignored"))));
  EXPECT_EQ(Configure({}).members.at(0).host, "two");
}

TEST_F(PostgresDropIn, TheClusterCanBeNamed) {
  Configure({{"DATA_SOURCE_NAME", "host=postgres"}, {"PATRONI_SCOPE", "shop"}});
  EXPECT_THAT(usual_.targets, ElementsAre("shop/postgres:5432"));
}

TEST_F(PostgresDropIn, FlagsWithoutAServerAreAnError) {
  EXPECT_THAT(std::string(PostgresExporter().configuration().status().message()), HasSubstr("set DATA_SOURCE_NAME"));
}

TEST_F(PostgresDropIn, PghostAloneIsNamed) {
  Set({{"PGHOST", "db"}});
  Fields fields = Fields::FromText("(no file)", "");
  ASSERT_TRUE(ReadConfig(fields).ok());
  EXPECT_THAT(fields.Warnings(), testing::AllOf(HasSubstr("PGHOST is ignored"), HasSubstr("DATA_SOURCE_URI")));
}

TEST(ProbeCollectors, AreThoseOfTheQueries) {
  std::set<std::string_view> served = {"replication_slot", "stat_user_tables", "statio_user_tables"};
  for (const StatisticsQuery* query : StatisticsQueries(180000)) served.insert(query->collector);
  for (const char* without_flag : {"version", "stat_database_conflicts"}) served.erase(without_flag);
  for (std::string_view optional : kOptionalCollectors) EXPECT_EQ(served.erase(optional), 1u) << optional;
  EXPECT_THAT(served, testing::ElementsAreArray(kProbeCollectors));
}

}  // namespace usual_exporter_test
