// Forecasts for the loss of a place.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/app/matching.h"
#include "common/endpoint/machines.h"
#include "exporters/backup-status/forecast/forecast.h"
#include "exporters/backup-status/page/page.h"
#include "tests/exporters/backup-status/replay.h"

namespace forecast_test {

using testing::HasSubstr;

std::string Follows(Watched& w, double hour, const std::string& gone) {
  for (auto& forecast : ForecastsOf(w.backup.Snapshot(HourNow(hour)), HourNow(hour)))
    if (forecast.gone == gone) return std::string(AfterName(forecast.after)) + ": " + forecast.why;
  return "";
}

void ReadAll(Watched& w, double hour) {
  while (auto next = w.backup.NextToRead(HourNow(hour))) w.Read(hour, *next);
}

TEST(WithoutAPlace, LosingTheLastValidCopyNeedsManualAction) {
  Watched w;
  w.List(13, "disk", {FileOf(6), FileOf(12)});
  w.List(13, "vault", {FileOf(6)});
  EXPECT_THAT(Follows(w, 13, "place vault"), HasSubstr("unknown: "));  // nothing was read yet
  ReadAll(w, 13);
  EXPECT_EQ(Follows(w, 13, "place vault"), "works: Valid backups of orders remain, as of 1 h ago.");
  EXPECT_EQ(Follows(w, 13, "place disk"), "works: Valid backups of orders remain, as of 7 h ago.");
  EXPECT_EQ(Follows(w, 13, "onprem"), Follows(w, 13, "place disk"));
  w.List(13.1, "disk", {FileOf(6), FileOf(12)});
  w.List(13.1, "vault", {});
  EXPECT_EQ(Follows(w, 13.1, "place disk"),
            "by_hand: The only valid backups of orders are there. A new backup would be needed.");
  EXPECT_THAT(Follows(w, 13.1, "cloud"), HasSubstr("works: "));
  // Asking changes nothing.
  EXPECT_TRUE(w.Show(13.1).Is("backup_restorable", {}, 1));
  EXPECT_TRUE(w.Show(13.1).Is("backup_place_files", {{"place", "disk"}}, 2));
}

// A base backup in the places `first` on db1 and `copy` on nas.
Watched BaseBackupWith(const std::string& keys, bool needs_archive = true,
                       const std::string& first = "directory: /b/meta, machine: db1") {
  Watched w("backups: [{name: a, " + keys + ", places: [{name: first, target_site: home, " + first +
            "}, {name: copy, directory: /copy, machine: nas}]}]");
  for (const char* place : {"first", "copy"}) w.List(1, place, {FileOf(0)});
  w.Wal(1, {0, 1});
  Finding finding{FileState::kValid, 5'000'000};
  finding.first_wal = finding.last_wal = WalName(1, 1, 16 << 20);
  finding.needs_archive = needs_archive;
  w.Post(1, ContentsLook{FileOf(0), finding});
  return w;
}

TEST(WithoutTheArchive, ABackupThatNeedsItIsLostWithThePlaceThatHoldsIt) {
  for (Watched w : {BaseBackupWith("wal: {directory: /b/meta/wal}"), BaseBackupWith("wal: {directory: /b/wals}"),
                    BaseBackupWith("wal: {s3: {url: 'http://db1', bucket: b, prefix: wals/}}", true,
                                   "s3: {url: 'http://db1', bucket: b, prefix: base/}")}) {
    for (const char* gone : {"place first", "db1", "home"})
      EXPECT_THAT(Follows(w, 1, gone), testing::ContainsRegex("by_hand: .* WAL archive"));
    EXPECT_THAT(Follows(w, 1, "nas"), HasSubstr("works: "));
    EXPECT_EQ(Follows(w, 1, "repository"), "");
  }
}

TEST(WithoutTheArchive, ItMayHaveAMachineOfItsOwn) {
  for (const char* keys :
       {"wal: {directory: /b/meta/wal}, stored_on: store", "wal: {s3: {url: 'http://store', bucket: b}}"}) {
    Watched w = BaseBackupWith(keys);
    EXPECT_THAT(Follows(w, 1, "store"), HasSubstr("by_hand: "));
    for (const char* gone : {"db1", "nas"}) EXPECT_THAT(Follows(w, 1, gone), HasSubstr("works: "));
  }
  // whatif gives no yes for any machine while such a part has none.
  Watched anywhere = BaseBackupWith("wal: {directory: /b/meta-wal}");
  EXPECT_THAT(Follows(anywhere, 1, "repository"), HasSubstr("by_hand: "));
}

TEST(WithoutTheArchive, ABackupWithItsOwnWalRemains) {
  Watched inside = BaseBackupWith("wal: {directory: /b/meta/wal}", false);
  EXPECT_THAT(Follows(inside, 1, "db1"), testing::ContainsRegex("works: .* WAL archive .* lost"));
  Watched anywhere = BaseBackupWith("wal: {directory: /wal}", false);
  for (const Forecast& forecast : ForecastsOf(anywhere.backup.Snapshot(HourNow(1)), HourNow(1))) {
    EXPECT_EQ(forecast.after, After::kWorks) << forecast.gone;
    EXPECT_THAT(forecast.assumptions, testing::Contains(HasSubstr("WAL archive")));
  }
}

TEST(WithoutAPlace, ADamagedOrUnlistedCopyDoesNotCount) {
  Watched w;
  w.List(13, "disk", {FileOf(12)});
  w.List(13, "vault", {FileOf(12, 999)});
  ReadAll(w, 13);
  EXPECT_THAT(Follows(w, 13, "place disk"), HasSubstr("by_hand: "));
  Watched blind;
  blind.List(13, "disk", {FileOf(12)});
  blind.Fail(13, "vault", absl::UnavailableError("no answer"));
  ReadAll(blind, 13);
  EXPECT_THAT(Follows(blind, 13, "place disk"), HasSubstr("unknown: "));
  EXPECT_THAT(Follows(blind, 13, "place vault"), HasSubstr("works: "));
}

TEST(WithoutAPlace, EachDatabaseOfARunCounts) {
  Watched w(R"(
backups:
  - name: shop
    time_zone: UTC
    schedule: {cron: "0 */6 * * *"}
    files: {names: "*_%Y%m%d_%H%M.sql.gz"}
    places: [{name: disk, directory: /var/backups/shop}, {name: vault, directory: /mnt/vault/shop}]
)");
  std::vector<BackupFile> files = {FileOf(6), FileOf(12), FileOf(6), FileOf(12)};
  for (std::size_t i : {2, 3}) files[i].name.replace(0, 6, "users");
  w.List(13, "disk", files);
  w.List(13, "vault", files);
  ReadAll(w, 13);
  EXPECT_EQ(Follows(w, 13, "place disk"), "works: Valid backups of shop remain, as of 1 h ago.");
  w.List(13, "vault", {files[0], files[1]});
  EXPECT_EQ(Follows(w, 13, "place disk"),
            "by_hand: The only valid backup of a part of shop is there. A new backup would be needed.");
}

TEST(WithoutAPlace, AnS3ServerIsAMachine) {
  Watched w(R"(
backups:
  - name: orders
    time_zone: UTC
    schedule: {cron: "0 */6 * * *"}
    files: {names: "orders_%Y%m%d_%H%M.sql.gz"}
    places:
      - {name: disk, directory: /var/backups/orders}
      - {name: bucket, s3: {url: "https://minio.example.org:9000", bucket: backups}}
)");
  w.List(13, "disk", {});
  w.List(13, "bucket", {});
  EXPECT_EQ(Follows(w, 13, "minio.example.org"),
            "by_hand: No valid backup of orders exists even now. A new backup would be needed.");
}

TEST(WithoutAPlace, AppearsOnThePageAndInTheMetrics) {
  Watched w;
  w.List(13, "disk", {FileOf(12)});
  w.List(13, "vault", {});
  ReadAll(w, 13);
  BackupsPage page({MakeBoard(w.backup)}, nullptr);
  EXPECT_EQ(page.Describe(HourNow(13)).forecasts.size(), 4u);
  const Page shown = w.Show(13);
  EXPECT_TRUE(shown.Is("ha_without",
                       {{"service", "backup"}, {"scope", "orders"}, {"gone", "place disk"}, {"after", "by_hand"}}, 1));
}

TEST(BackupForecasts, ManyBackupsWithASinglePlaceShareOneRow) {
  std::vector<std::shared_ptr<BackupBoard>> boards;
  for (int i = 0; i < 35; ++i) {
    Watched w("backups: [{name: db" + std::to_string(i) + ", places: [{name: disk, directory: /b}]}]");
    w.List(1, "disk", {FileOf(0)});
    w.Read(1, FileOf(0));
    boards.push_back(MakeBoard(std::move(w.backup)));
  }
  const std::vector<Forecast> forecasts = BackupsPage(boards, nullptr).Describe(HourNow(1)).forecasts;
  ASSERT_EQ(forecasts.size(), 1u);
  EXPECT_EQ(forecasts[0].after, After::kByHand);
  EXPECT_EQ(forecasts[0].scope, "db0 and 34 more backups");
}

TEST(BackupForecasts, ManyBackupsKeepTheirHarmlessForecasts) {
  std::vector<std::shared_ptr<BackupBoard>> boards;
  for (int i = 0; i < 35; ++i) {
    Watched w("backups: [{name: db" + std::to_string(i) +
              ", places: [{name: disk, directory: /a, target_site: home}, " + "{name: copy, directory: /b" +
              (i > 0 ? ", target_site: cloud" : "") + "}]}]");
    for (const char* place : {"disk", "copy"}) w.List(1, place, {FileOf(0)});
    w.Read(1, FileOf(0));
    boards.push_back(MakeBoard(std::move(w.backup)));
  }
  const std::vector<Forecast> forecasts = BackupsPage(boards, nullptr).Describe(HourNow(1)).forecasts;
  ASSERT_EQ(forecasts.size(), 3u + 34 * 4);
  EXPECT_EQ(forecasts[0].scope, "db0");
}

TEST(BackupSites, ABucketFailsWithTheSiteOfItsMachine) {
  DeclareMachines({{"store", "cloud", {"10.0.0.2"}}});
  Watched w("backups: [{name: a, places: [{name: s3, s3: {url: 'http://10.0.0.2:9000', bucket: b}}]}]");
  const std::vector<Forecast> forecasts = ForecastsOf(w.backup.Snapshot(HourNow(1)), HourNow(1));
  DeclareMachines({});
  EXPECT_EQ(forecasts.size(), 3u);
  for (const Forecast& forecast : forecasts) EXPECT_EQ(forecast.by == "site" ? forecast.gone : forecast.site, "cloud");
}

TEST(BackupSites, ASharedRowDoesNotSpanSites) {
  std::vector<std::shared_ptr<BackupBoard>> boards;
  for (int i = 0; i < 5; ++i) {
    Watched w("backups: [{name: db" + std::to_string(i) +
              ", places: [{name: disk, directory: /b, target_site: " + (i < 4 ? "home" : "cloud") + "}]}]");
    boards.push_back(MakeBoard(std::move(w.backup)));
  }
  EXPECT_THAT(BackupsPage(boards, nullptr).Describe(HourNow(1)).forecasts,
              testing::Contains(testing::Field(&Forecast::site, "cloud")));
}

TEST(BackupSites, FoldersFailWithTheirMachine) {
  for (const std::string machine : {"db1", "nas"}) {
    Watched w(
        "backups: [{name: a, places: [{name: disk, directory: /a, machine: DB1}, "
        "{name: copy, directory: /b, machine: " +
        machine + "}]}]");
    for (const char* place : {"disk", "copy"}) w.List(1, place, {FileOf(0)});
    ReadAll(w, 1);
    EXPECT_THAT(Follows(w, 1, "db1"), HasSubstr(machine == "db1" ? "by_hand: " : "works: "));
  }
}

TEST(BackupSites, ARepositoryHasAForecastWithOrWithoutItsMachine) {
  DeclareMachines({{"store", "cloud", {"10.0.0.2"}}});
  for (const std::string tool : {"", ", pgbackrest: {stanza: a}", ", wal: {directory: /wal}"}) {
    Watched anywhere("backups: [{name: a" + tool + "}]");
    EXPECT_THAT(Follows(anywhere, 1, "repository"), HasSubstr("unknown: "));
    Watched placed("backups: [{name: a, stored_on: 10.0.0.2" + tool + "}]");
    EXPECT_EQ(Follows(placed, 1, "repository"), "");
    for (const char* gone : {"store", "cloud"}) EXPECT_THAT(Follows(placed, 1, gone), HasSubstr("unknown: "));
  }
  DeclareMachines({});
}

TEST(BackupSites, ARepositoryMattersOnlyWhileNoPlaceHasAValidFile) {
  Watched w("backups: [{name: a, pgbackrest: {stanza: a}, places: [{name: disk, directory: /a}]}]");
  w.List(1, "disk", {});
  EXPECT_THAT(Follows(w, 1, "repository"), HasSubstr("unknown: "));
  w.List(2, "disk", {FileOf(0)});
  ReadAll(w, 2);
  EXPECT_EQ(Follows(w, 2, "repository"), "");
}

TEST(BackupSites, OnlyABucketAtAnotherSiteNeedsNoDeclaredMachine) {
  const auto is_unmatched = [](const std::string& keys) {
    Watched w("backups: [{name: a, " + keys + "}]");
    const Report report = BackupsPage({MakeBoard(w.backup)}, nullptr).Describe(HourNow(1));
    return !MatchMachines({report}, {}, {}).unmatched.empty();
  };
  DeclareMachines({{"db1", "home"}});
  EXPECT_FALSE(is_unmatched("places: [{name: s3, target_site: s3, s3: {url: 'http://nas:9000', bucket: b}}]"));
  EXPECT_TRUE(is_unmatched("places: [{name: s3, target_site: Home, s3: {url: 'http://nas:9000', bucket: b}}]"));
  EXPECT_TRUE(is_unmatched("places: [{name: disk, target_site: attic, directory: /a, machine: nas}]"));
  EXPECT_TRUE(is_unmatched("stored_on: nas"));
  EXPECT_FALSE(is_unmatched("stored_on: db1"));
  DeclareMachines({});
}

}  // namespace forecast_test
