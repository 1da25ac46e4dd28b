#include "exporters/backup-status/config.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include "exporters/backup-status/groups.h"
#include "tests/support/config_files.h"
#include "tests/support/reload.h"

namespace config_test {

using namespace std::chrono_literals;

const ReadsConfig kReads = [](Fields& fields) { return ReadBackups(fields).status(); };

TEST(BackupConfig, GoodAndBadFiles) { ExpectGoodAndBadFiles("backup-status", kReads); }

TEST(BackupConfig, TheExampleIsReadAndNamesEveryKey) { ExpectExampleNamesEveryKey("backup-status", kReads, 50); }

TEST(BackupConfig, AFolderMayEndWithASlash) {
  Fields fields = Fields::FromText("c.yml", R"(backups: [{name: a, files: {names: "a_%F/"}, pgbackrest: {stanza: a},
      wal: {directory: /repo/archive/a//},
      places: [{name: disk, directory: /b/}, {name: root, directory: /},
               {name: s3, s3: {url: "https://s3.example.org/", bucket: b, prefix: a/}}]}])");
  const auto all = ReadBackups(fields);
  ASSERT_TRUE(all.ok()) << all.status();
  const BackupOptions& backup = all->backups.at(0);
  EXPECT_TRUE(backup.files.names.Find("a_2026-10-24"));
  EXPECT_EQ(backup.places.at(0).source.directory, "/b");
  EXPECT_EQ(backup.places.at(1).source.directory, "/");
  EXPECT_EQ(backup.places.at(2).source.s3->prefix, "a/");
  EXPECT_EQ(backup.pgbackrest->repository->directory, "/repo/");
}

TEST(BackupConfig, EveryKeyIsRead) {
  Fields fields = Fields::FromText("c.yml", SourceText("tests/exporters/backup-status/config/everything.good.yml"));
  auto all = ReadBackups(fields);
  ASSERT_TRUE(all.ok()) << all.status();
  ASSERT_EQ(all->backups.size(), 2u);
  const BackupOptions &orders = all->backups[0], &users = all->backups[1];
  EXPECT_EQ(orders.schedule.cron, *Cron::Parse("0 */6 * * *"));
  EXPECT_EQ(orders.schedule.grace_seconds, 2700);
  EXPECT_EQ(orders.schedule.zone, *Zone::Load("Europe/Warsaw"));
  EXPECT_EQ(orders.retention, 24h * 7);
  EXPECT_EQ(orders.files.contents, Contents::kPgDump);
  EXPECT_EQ(orders.files.min_bytes, 1e6);
  EXPECT_TRUE(orders.files.IsRetired("old_orders.sql.gz"));
  EXPECT_EQ(orders.files.settle, 5min);
  ASSERT_EQ(orders.places.size(), 3u);
  const S3Options s3 = orders.places[2].source.s3.value_or(S3Options());
  EXPECT_EQ(s3.url, "https://minio.example.org:9000");
  EXPECT_EQ(s3.bucket + " " + s3.prefix + " " + s3.region, "backups orders/ eu-west-1");
  EXPECT_TRUE(s3.virtual_host);
  EXPECT_EQ(s3.access_key.value, "key");
  EXPECT_EQ(s3.secret_key.value, "secret");
  EXPECT_EQ(s3.session_token.value, "secret");
  EXPECT_EQ(s3.tls.ca_file, "/etc/sentinel/minio.pem");
  EXPECT_EQ(s3.timeout, 10s);
  EXPECT_EQ(s3.part_bytes, 15 << 20);
  ASSERT_TRUE(orders.wal && orders.pgbackrest && users.pgbackrest);
  EXPECT_EQ(orders.wal->segment_bytes, 64u << 20);
  EXPECT_EQ(orders.wal->interval, 30s);
  EXPECT_EQ(orders.wal->grace, 5min);
  EXPECT_EQ(orders.wal->max_age, 10min);
  EXPECT_EQ(orders.wal->server, "host=10.0.0.11");
  EXPECT_EQ(orders.pgbackrest->command, (std::vector<std::string>{"sudo", "pgbackrest"}));
  EXPECT_EQ(orders.pgbackrest->timeout, 20s);
  EXPECT_EQ(users.pgbackrest->info_file, "/run/pgbackrest/info.json");
  ASSERT_EQ(all->drills.size(), 1u);
  EXPECT_EQ(all->drills[0].rto, 30min);
  EXPECT_EQ(all->drills[0].rpo, 6h);
  EXPECT_EQ(all->reports, "/srv/reports");
  EXPECT_EQ(orders.places[0].retention, 24h * 7);
  EXPECT_EQ(orders.places[1].retention, 24h * 30);
  EXPECT_EQ(orders.places[1].max_lag, 6h);
  EXPECT_EQ(orders.places[1].target_site, "cloud");
  EXPECT_EQ(users.schedule.every_seconds, 6 * 3600);
  EXPECT_EQ(users.files.contents, Contents::kAuto);
  EXPECT_EQ(all->max_read_rate, 50e6);
}

TEST(BackupReload, ReplacesTheEyesThatUseAChangedKey) {
  const std::string text = SourceText("tests/exporters/backup-status/config/everything.good.yml");
  const std::set<std::string> none, places = {"backup_place"}, reader = {"backup_contents"}, wal = {"backup_wal"},
                                    pgbackrest = {"backup_pgbackrest"}, reports = {"backup_report"};
  ExpectReloadsReplace(LoadBackups, text,
                       {
                           {"grace: 45m", "grace: 50m", none},
                           {"retention: 7d", "retention: 8d", none},
                           {"directory: /var/backups/orders", "directory: /srv/orders", places},
                           {"orders_%Y", "users_%Y", places},
                           {"interval: 1m", "interval: 2m", places},
                           {"max_read_rate: 50MB", "max_read_rate: 10MB", reader},
                           {"region: eu-west-1", "region: eu-west-2", places},
                           {"grace: 5m", "grace: 6m", wal},
                           {"host=10.0.0.11", "host=10.0.0.12", wal},
                           {"stanza: orders", "stanza: other", pgbackrest},
                           {"/srv/reports", "/srv/other", reports},
                           {"rto: 30m", "rto: 40m", none},
                       });
}

std::string WithS3(const std::string& url, const std::string& bucket) {
  Fields fields = Fields::FromText(
      "c.yml", "backups: [{name: a, places: [{name: b, s3: {url: '" + url + "', bucket: '" + bucket + "'}}]}]");
  return std::string(ReadBackups(fields).status().message());
}

// Providers show addresses with the bucket in them. Signed like that, every key would seem to be wrong.
TEST(BackupConfig, ABucketBelongsIntoItsOwnKey) {
  for (std::string host : {"http://127.0.0.1:9000", "https://minio.example.org", "https://[::1]:9000"}) {
    for (std::string good : {"", "/", "//"}) EXPECT_EQ(WithS3(host + good, "backups"), "") << host << good;
    for (std::string path : {"/backups", "/backups/", "/backups/orders", "//backups", "?x=1", "/?x=1", "#backups"})
      EXPECT_THAT(WithS3(host + path, "backups"), testing::HasSubstr("url")) << host << path;
    for (std::string bucket : {"backups/orders", "/backups", "backups/"})
      EXPECT_THAT(WithS3(host, bucket), testing::HasSubstr("belong in the key prefix")) << bucket;
  }
}

TEST(BackupConfig, WalGetsTooOldAfterADay) {
  Fields fields = Fields::FromText("c.yml", "backups: [{name: a, wal: {directory: /wal}}]");
  auto all = ReadBackups(fields);
  ASSERT_TRUE(all.ok()) << all.status();
  EXPECT_EQ(all->backups.at(0).wal->max_age, 26h);
}

TEST(BackupConfig, ReportsAreExpectedWhereThereIsNoOtherEvidence) {
  auto expected = [](const std::string& text) {
    Fields fields = Fields::FromText("c.yml", text);
    auto all = ReadBackups(fields);
    EXPECT_TRUE(all.ok()) << all.status();
    return all.ok() && all->reports_expected;
  };
  const std::string folder = "backups: [{name: a, places: [{name: b, directory: /c}]}]\n";
  EXPECT_FALSE(expected(folder));
  EXPECT_TRUE(expected(folder + "reports: /srv/reports"));
  EXPECT_TRUE(expected(folder + "drills: [{name: d}]"));
  EXPECT_TRUE(expected("backups: [{name: restic}]"));
  EXPECT_FALSE(expected("backups: [{name: a, pgbackrest: {stanza: a}}]"));
  EXPECT_FALSE(expected("backups: [{name: a, wal: {directory: /wal}}]"));
}

std::string Warnings(const std::string& backup, const std::string& more = "") {
  Fields fields = Fields::FromText("c.yml", "backups: [{name: a, " + backup + "}]\n" + more);
  EXPECT_TRUE(ReadBackups(fields).ok()) << backup;
  return fields.Warnings();
}

TEST(BackupConfig, AKeyWithoutEffectGivesAWarning) {
  const std::string disk = "places: [{name: disk, directory: /a}]";
  auto s3 = [](const std::string& keys) {
    return "places: [{name: s3, s3: {url: 'http://s3', bucket: b, " + keys + "}}]";
  };
  for (auto& [key, backup] : std::vector<std::pair<std::string, std::string>>{
           {"files", "files: {min_size: 1MB}"},
           {"retention", "retention: 7d"},
           {"transient", "transient: jobs"},
           {"grace", "schedule: {grace: 1h}"},
           {"time_zone", "time_zone: UTC, schedule: {every: 1d}"},
           {"time_zone", "files: {names: '%s.sql', time_zone: UTC}, " + disk},
           {"retired", "files: {retired: a}, " + disk},
           {"max_data_age", "files: {max_data_age: 1h}, " + disk},
           {"max_lag", "places: [{name: disk, directory: /a, max_lag: 1h}]"},
           {"retention", "places: [{name: disk, directory: /a, retention: 1h}]"},
           {"part_size", s3("part_size: 8MiB")},
           {"tls", s3("tls: {verify: none}")},
           {"session_token", s3("session_token: x")},
           {"timeout", "pgbackrest: {stanza: a, info_file: /a, timeout: 5s}"}})
    EXPECT_THAT(Warnings(backup), testing::HasSubstr(key + ": has no effect")) << backup;
  EXPECT_THAT(Warnings("pgbackrest: {stanza: a}", "max_read_rate: 1MB"), testing::HasSubstr("has no effect"));
  EXPECT_EQ(Warnings("time_zone: UTC, retention: 7d, files: {names: 'a_%F.sql', min_size: 1MB}, " + disk), "");
}

TEST(BackupConfig, MaxLagNeedsALongerRetention) {
  auto warnings = [](const std::string& retention) {
    return Warnings("places: [{name: a, directory: /a}, {name: b, directory: /b, max_lag: 6h, retention: " + retention +
                    "}]");
  };
  for (std::string retention : {"5h", "6h"})
    EXPECT_THAT(warnings(retention), testing::HasSubstr("max_lag: has no effect on any but the newest backup"));
  EXPECT_EQ(warnings("7h"), "");
}

// It applies until the server has responded.
TEST(BackupConfig, SegmentSizeBesideAServerGivesNoWarning) {
  EXPECT_EQ(Warnings("wal: {directory: /wal, segment_size: 64MiB, server: host=db}"), "");
}

TEST(BackupConfig, ANoBreakSpaceIsNamedWhereverItBreaksTheSyntax) {
  for (std::string text :
       {"backups: [{name: a, schedule:\u00A0{every: 1d}}]", "backups:\n- schedule: {every: 1d}\u00A0\n",
        "backups:\n- name: a\n  schedule:\u00A0{cron: \"0 1 * * *\"}\n"}) {
    Fields fields = Fields::FromText("c.yml", text);
    EXPECT_THAT(std::string(ReadBackups(fields).status().message()), testing::HasSubstr("no-break space")) << text;
  }
}

// Opening a pipe without a writer blocks, as opening a file on a hanging mount does.
TEST(BackupConfig, ReadingItOpensNothingThatMayHang) {
  const TemporaryDirectory directory;
  ASSERT_EQ(mkfifo((directory / "info.json").c_str(), 0600), 0);
  EXPECT_EQ(Warnings("pgbackrest: {stanza: a, info_file: " + directory / "info.json" + "}"), "");
}

TEST(BackupConfig, TheAdvisedCommandTakesTheFolderAsOneWord) {
  Fields fields = Fields::FromText("test.yml", R"(backups: [{name: a, places: [{name: b, directory: "/my b'; x"}]}])");
  const auto options = ReadBackups(fields);
  ASSERT_TRUE(options.ok()) << options.status();
  EXPECT_THAT(options->backups[0].access_advice, testing::HasSubstr(R"( '/my b'\''; x')"));
}

}  // namespace config_test
