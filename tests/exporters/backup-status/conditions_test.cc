// The conditions on which the tickets fire.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "tests/exporters/backup-status/replay.h"

namespace conditions_test {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::UnorderedElementsAre;
using Conditions = std::vector<std::string>;

// "TICKET PLACE SITE VALUE"
Conditions ConditionsIn(const Page& page, const Labels& of) {
  Conditions conditions;
  for (const Sample& sample : page.All("backup_condition", of)) {
    std::string text = sample.labels.at("condition");
    for (const char* label : {"place", "target_site"})
      if (sample.labels.contains(label) && !sample.labels.at(label).empty()) text += " " + sample.labels.at(label);
    conditions.push_back(absl::StrCat(text, " ", static_cast<std::int64_t>(sample.value)));
  }
  return conditions;
}

Conditions ConditionsOf(const Watched& watched, double hour) {
  return ConditionsIn(watched.Show(hour), {{"backup", "orders"}});
}

TEST(BackupConditions, EachSourceThatFailsHasItsOwn) {
  Watched watched(
      "backups: [{name: orders, pgbackrest: {stanza: a}, wal: {directory: /w}, places: ["
      "{name: disk, target_site: onprem, directory: /a}, {name: vault, target_site: cloud, directory: /b}]}]");
  const absl::Status denied = absl::PermissionDeniedError("denied");
  watched.Fail(1, "disk", denied);
  EXPECT_THAT(ConditionsOf(watched, 1), ElementsAre("BackupPlaceUnreadable disk onprem 0"));
  watched.Fail(1, "vault", denied);
  watched.Post(1, PgbackrestLook{denied, nullptr});
  watched.Post(1, WalLook{absl::NotFoundError("empty"), nullptr});
  EXPECT_THAT(
      ConditionsOf(watched, 1),
      UnorderedElementsAre("BackupPlaceUnreadable disk onprem 0", "BackupPlaceUnreadable vault cloud 0",
                           "BackupPlaceUnreadable pgBackRest all 0", "BackupPlaceUnreadable the WAL archive all 0"));
  EXPECT_EQ(watched.Show(1).All("ha_cause_info", {{"cause", "source_unreadable"}}).size(), 1);
}

TEST(BackupConditions, AnEmptySecondRepositoryIsOnlyALateCopy) {
  Watched watched("backups: [{name: orders, pgbackrest: {stanza: a}}]");
  watched.Pgbackrest(1, {absl::NotFoundError("no valid backups"),
                         {{.start = kMidnight, .stop = kMidnight}},
                         false,
                         {{1, true}, {2, true}}});
  EXPECT_THAT(ConditionsOf(watched, 1), ElementsAre("BackupCopiesLate pgBackRest repo2 all 1"));
}

TEST(BackupConditions, LateAndDifferentCopiesAreAddedAndThoseOnTheirWayAreNot) {
  Watched watched;
  const std::vector<BackupFile> files = {FileOf(0), FileOf(6), FileOf(12), FileOf(18)};
  for (const BackupFile& file : files) watched.Read(19, file);
  watched.List(19, "disk", files);
  watched.List(19, "vault", {FileOf(0), FileOf(6), FileOf(12)});
  EXPECT_THAT(ConditionsOf(watched, 19), IsEmpty());
  watched.List(19, "vault", {FileOf(12, 5)});
  EXPECT_THAT(ConditionsOf(watched, 19), ElementsAre("BackupCopiesLate vault cloud 3"));
}

TEST(BackupConditions, TheNextBackupMustFitIntoEachPlace) {
  BackupSnapshot backup;
  backup.options = OptionsFrom(kOrders);
  backup.next_run_bytes = 2048;
  const auto with_free = [&](double disk_bytes, double vault_bytes) {
    backup.places.clear();
    for (const double bytes : {disk_bytes, vault_bytes}) {
      const auto listing = std::make_shared<Listing>();
      listing->space = {bytes, 1e9};
      backup.places.push_back({.listing = listing});
    }
    Samples samples;
    AddCauses(backup, HourNow(1), samples);
    return ConditionsIn(ReadPage(RenderPage({&samples}, Format::kText)), {});
  };
  EXPECT_THAT(with_free(2048, 4096), IsEmpty());
  EXPECT_THAT(with_free(1024, 0),
              UnorderedElementsAre("BackupDiskRoom disk onprem 1024", "BackupDiskRoom vault cloud 0"));
}

TEST(BackupConditions, TheBackupsMustReachBackAsFarAsTheRetention) {
  for (const auto& [retention, expected] :
       {std::pair("retention: 13h, ", Conditions()), {"", {}}, {"retention: 14h, ", {"BackupRetention 46800"}}}) {
    Watched watched(absl::StrCat("backups: [{name: orders, ", retention,
                                 "schedule: {every: 6h}, places: [{name: disk, directory: /a}]}]"));
    for (const double hour : {0, 6}) watched.Read(7, FileOf(hour));
    watched.List(7, "disk", {FileOf(0), FileOf(6)});
    EXPECT_EQ(ConditionsOf(watched, 7), expected) << retention;
  }
}

TEST(BackupConditions, ANewFileCountsOnceItIsUnreadableOrHasWaitedLongerThanUsual) {
  Watched watched("backups: [{name: orders, places: [{name: disk, directory: /a}]}]");
  watched.Read(1, FileOf(0));
  const auto poll = [&](double hour) {
    watched.List(hour, "disk", {FileOf(0), FileOf(6)});
    watched.Post(hour, ReportLook{});
    return ConditionsOf(watched, hour);
  };
  EXPECT_THAT(poll(6.2), IsEmpty());
  EXPECT_THAT(poll(6.4), ElementsAre("BackupUnchecked 1"));
  watched.Read(6.5, FileOf(6), FileState::kUnreadable);
  EXPECT_THAT(poll(6.5), ElementsAre("BackupUnreadable 1"));
  watched.Read(6.6, FileOf(6));
  EXPECT_THAT(poll(6.6), IsEmpty());
}

TEST(BackupConditions, NoFaultOfADrillHidesAnother) {
  const DrillOptions options{.name = "a", .max_age = 1h, .rto = 60s, .rpo = 600s};
  const auto report = [](double restore_seconds, double lost_seconds, int exit_code = 0) {
    return RunReport{.started = kMidnight,
                     .finished = kMidnight,
                     .exit_code = exit_code,
                     .last_success = kMidnight,
                     .restore_seconds = restore_seconds,
                     .newest_data = kMidnight - lost_seconds};
  };
  const std::vector<std::tuple<std::optional<RunReport>, double, Conditions>> cases = {
      {report(60, 600), 1, {}},
      {report(61, 600), 1, {"BackupDrillObjective 61"}},
      {report(60, 601), 1, {"BackupDrillObjective 601"}},
      {report(60, 600), 2, {"BackupDrillOverdue 7200"}},
      {std::nullopt, 2, {"BackupDrillOverdue 3600"}},
      {report(60, 600, 1), 1, {"BackupDrillFailed 0"}},
      {report(61, 600, 1), 2, {"BackupDrillFailed 0", "BackupDrillObjective 61", "BackupDrillOverdue 7200"}}};
  for (const auto& [last, hour, expected] : cases) {
    Samples samples;
    AddCauses(DrillSnapshot{options, true, last}, HourNow(hour), samples);
    EXPECT_EQ(ConditionsIn(ReadPage(RenderPage({&samples}, Format::kText)), {{"drill", "a"}}), expected);
  }
  RunReport unmeasured = report(60, 600);
  unmeasured.restore_seconds.reset();
  EXPECT_EQ(FaultsOf(DrillSnapshot{options, true, unmeasured}, HourNow(1)).at(0).cause, &cause::kDrillUnmeasured);
}

}  // namespace conditions_test
