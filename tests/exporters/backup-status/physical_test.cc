// Physical backups in small, built from the layouts of their tools. lab/physical_lab_test.cc uses the tools themselves.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/fsuid.h>

#include <filesystem>

#include "absl/strings/str_format.h"
#include "common/gzip.h"
#include "common/text/strings.h"
#include "exporters/backup-status/eyes/digest.h"
#include "tests/exporters/backup-status/archives.h"
#include "tests/exporters/backup-status/dumps.h"
#include "tests/exporters/backup-status/polling.h"
#include "tests/support/peer.h"

namespace physical_test {

namespace fs = std::filesystem;
using namespace std::chrono_literals;
using testing::AllOf;
using testing::HasSubstr;
using testing::StartsWith;

constexpr std::uint64_t kSegmentBytes = 1 << 20;
constexpr std::uint64_t kCluster = 7'700'000'000'000'000'001;

auto Says(const std::string& start, const std::string& part = "") { return AllOf(StartsWith(start), HasSubstr(part)); }
const auto kGood = Says("valid, restorable. The backup of orders is good");

std::string Bytes(std::uint64_t number, std::size_t size) {
  std::string bytes(size, '\0');
  for (std::size_t i = 0; i < std::min<std::size_t>(size, 8); ++i) bytes[i] = static_cast<char>(number >> (8 * i));
  return bytes;
}
std::string SegmentName(std::uint64_t number) { return WalName(1, number, kSegmentBytes); }
std::string Segment(std::uint64_t cluster) {
  return Bytes(0x2D110, 24) + Bytes(cluster, 8) + Bytes(kSegmentBytes, kSegmentBytes - 32);
}
std::string Lsn(std::uint64_t segment) { return absl::StrFormat("0/%X", segment * kSegmentBytes + 40); }

// A data directory whose backup begins in that segment and ends in the next.
Members Cluster(std::uint64_t segment, std::uint64_t cluster = kCluster, const std::string& more_label = "") {
  return {{"backup_label", "START WAL LOCATION: " + Lsn(segment) + " (file " + SegmentName(segment) +
                               ")\nSTART TIME: 2099-01-01 00:00:00 UTC\n" + more_label},
          {"PG_VERSION", "15\n"},
          {"global/pg_control", Bytes(cluster, 8192)},
          {"base/5/1259", std::string(8192, 'x')},
          {"base/5/16390", ""}};
}
Members OwnWal(std::uint64_t segment, const std::string& folder) {
  return {{folder + SegmentName(segment), Segment(kCluster)}, {folder + SegmentName(segment + 1), Segment(kCluster)}};
}
std::string Manifest(const Members& files, std::uint64_t segment) {
  std::string text = "{ \"PostgreSQL-Backup-Manifest-Version\": 1,\n\"Files\": [\n";
  for (auto& [name, bytes] : files)
    text += absl::StrFormat("{ \"Path\": \"%s\", \"Size\": %d },\n", name, bytes.size());
  text += "],\n\"WAL-Ranges\": [\n{ \"Timeline\": 1, \"End-LSN\": \"" + Lsn(segment + 1) + "\" }\n],\n";
  Digest digest(Digest::kSha256);
  digest.Add(text);
  return text + "\"Manifest-Checksum\": \"" + LowerHex(digest.Finish()) + "\"}\n";
}
Members PlainFormat(Members files, std::uint64_t segment) {
  files["backup_manifest"] = Manifest(files, segment);
  files.merge(OwnWal(segment, "pg_wal/"));
  return files;
}
Members TarFormat(std::uint64_t segment) {
  Members files = Cluster(segment);
  files["tablespace_map"] = "16384 /srv/fast\n";
  Members archives = {{"base.tar.gz", Gzip(Tarred(files))},
                      {"16384.tar.gz", Gzip(Tarred({{"PG_15_1/5/16385", "rows"}}))},
                      {"pg_wal.tar.gz", Gzip(Tarred(OwnWal(segment, "")))}};
  files["pg_tblspc/16384/PG_15_1/5/16385"] = "rows";
  archives["backup_manifest"] = Manifest(files, segment);
  return archives;
}
std::string BarmanInfo(const std::string& status, const std::string& more = "") {
  return "begin_wal=" + SegmentName(3) + "\nend_wal=" + SegmentName(4) + "\n" + more + "size=1\nstatus=" + status +
         "\nversion=150018\n";
}

class PhysicalTest : public testing::Test {
 protected:
  PhysicalTest() { fs::permissions(directory_.path(), fs::perms::all); }
  void Write(const std::string& folder, const Members& files, std::chrono::seconds age = 60s) {
    for (auto& [name, bytes] : files) {
      const fs::path path = directory_ / (folder + name);
      fs::create_directories(path.parent_path());
      WriteText(path, bytes);
      fs::last_write_time(path, fs::file_time_type::clock::now() - age);
    }
  }
  void Remove(const std::string& name) { ASSERT_GT(fs::remove_all(directory_ / name), 0u) << name; }
  std::string Files(const std::string& names, const std::string& folder = "b") const {
    return "files: {settle: 0s, names: '" + names + "'}, places: [{name: disk, directory: " + directory_ / folder +
           "}]";
  }
  std::string Wal(const std::string& folder = "wal") const {
    return ", wal: {grace: 0s, directory: " + directory_ / folder + "}";
  }

  // Deletes, empties and shortens each file in turn. The same exporter must notice each, and the repair.
  void ExpectEachFileToMatter(Polling& polling, const std::string& folder, const Members& files) {
    ASSERT_THAT(polling.Result(), kGood);
    for (auto& [name, bytes] : files) {
      const std::string path = directory_ / (folder + name);
      fs::rename(path, directory_ / "kept");
      EXPECT_THAT(polling.Result(), testing::Not(HasSubstr(", restorable"))) << name << " is deleted";
      for (std::size_t left : {std::size_t{0}, bytes.size() / 2}) {
        if (bytes.empty()) break;
        Write(folder, {{name, bytes.substr(0, left)}});
        EXPECT_THAT(polling.Result(), HasSubstr(", lost. The backup of orders failed"))
            << name << " is cut to " << left;
      }
      fs::rename(directory_ / "kept", path);
      EXPECT_THAT(polling.Result(), kGood) << name;
    }
  }

  // A full backup F and an incremental one, F_I, which takes one file from it and one from its bundle.
  std::string WritePgbackrest(int present_cluster = 1) {
    auto manifest = [](const std::string& files) {
      return "[backup:option]\noption-compress=true\noption-compress-type=\"zst\"\n\n[target:file]\n" + files +
             "pg_data/empty={\"size\":0}\n\n[backrest]\nbackrest-checksum=\"0\"\n";
    };
    auto shared = [](const std::string& reference) {
      return "pg_data/a={" + reference + "\"repo-size\":4,\"size\":9}\npg_data/b={\"bni\":1,\"bno\":2," + reference +
             "\"repo-size\":4,\"size\":9}\n";
    };
    Write("repo/backup/s/", {{"backup.info", "[backup:current]\nF={}\nF_I={}\n"},
                             {"F/backup.manifest", manifest(shared(""))},
                             {"F/pg_data/a.zst", "1234"},
                             {"F/bundle/1", "123456"},
                             {"F_I/backup.manifest",
                              manifest(shared("\"reference\":\"F\",") + "pg_data/c={\"repo-size\":2,\"size\":9}\n")},
                             {"F_I/pg_data/c.zst", "12"}});
    auto backup = [](const std::string& label, const std::string& references, int time) {
      return absl::StrFormat(R"({"label":"%s","reference":[%s],"database":{"id":1},"timestamp":{"start":%d,"stop":%d},)"
                             R"("archive":{"start":"%s","stop":"%s"}})",
                             label, references, time, time, SegmentName(3), SegmentName(3));
    };
    Write("",
          {{"info.json",
            absl::StrFormat(R"([{"name":"s","status":{"code":0},"db":[{"id":1},{"id":%d}],"backup":[%s,%s]}])",
                            present_cluster, backup("F", "", 1'700'000'000), backup("F_I", "\"F\"", 1'700'000'100))}});
    Write("repo/archive/s/15-1/0000000100000000/", {{SegmentName(3), Segment(kCluster)}});
    return "pgbackrest: {stanza: s, info_file: " + directory_ / "info.json" + "}";
  }

  TemporaryDirectory directory_;
};

TEST_F(PhysicalTest, APlainBaseBackupIsOneBackupWithAnyPattern) {
  const Members files = PlainFormat(Cluster(3), 3);
  Write("b/prod/", files);
  double bytes = 0;
  for (auto& [name, text] : files) bytes += static_cast<double>(text.size());
  for (const std::string names : {"prod", "*", "**", "prod/*", "prod/backup_label", "prod/backup_manifest"}) {
    Polling polling(Files(names));
    EXPECT_THAT(polling.Result(), kGood) << names;
    EXPECT_EQ(polling.Poll().places[0].listing->files.size(), 1u) << names;
    EXPECT_EQ(polling.Poll().newest_bytes, bytes) << names;
    EXPECT_EQ(polling.reads, 0) << names;
  }
  EXPECT_THAT(Polling(Files("*", "b/prod")).Result(), kGood);
  Polling polling(Files("prod"));
  ExpectEachFileToMatter(polling, "b/prod/", files);
}

TEST_F(PhysicalTest, ATarBaseBackupNeedsAllItsArchives) {
  Members files = TarFormat(3);
  Write("b/1/", files);
  for (const std::string names : {"*", "*/*", "*/*.tar.gz", "*/backup_manifest"})
    EXPECT_THAT(Polling(Files(names)).Result(), kGood) << names;
  Polling polling(Files("*/base.tar.gz"));
  files.erase("backup_manifest");  // The archives are read to their ends, so a restore does not need it.
  ExpectEachFileToMatter(polling, "b/1/", files);
  Members without_table = Cluster(3);
  without_table.erase("base/5/1259");
  Write("b/1/", {{"base.tar.gz", Gzip(Tarred(without_table))}});
  EXPECT_THAT(polling.Result(), Says("incomplete, lost", "base/5/1259 is missing"));
}

TEST_F(PhysicalTest, ASideFileIsNotTakenForTheArchiveWhoseNameItHas) {
  Write("b/1/", TarFormat(3));
  Write("b/1/", {{"base.tar.done", ""}, {"pg_wal.tar.err", "none\n"}});
  EXPECT_THAT(Polling(Files("*/base.tar.gz")).Result(), kGood);
}

TEST_F(PhysicalTest, ABaseBackupWithoutWalNeedsTheArchive) {
  Write("b/1/", TarFormat(3));
  Remove("b/1/pg_wal.tar.gz");
  EXPECT_THAT(Polling(Files("*")).Result(), Says("unreadable, unknown", "-X stream"));
  Write("wal/", OwnWal(3, ""));
  Polling polling(Files("*") + Wal());
  EXPECT_THAT(polling.Result(), kGood);
  Remove("wal/" + SegmentName(4));
  EXPECT_THAT(polling.Result(), Says("valid, lost"));
}

TEST_F(PhysicalTest, ATarWithoutAManifestNeedsAllOfItsOwnWal) {
  Members wal = OwnWal(3, "");
  wal.merge(OwnWal(5, ""));
  Polling polling(Files("*"));
  auto result_with = [&](const Members& segments) {
    Write("b/1/", {{"base.tar", Tarred(Cluster(3))}, {"pg_wal.tar", Tarred(segments)}});
    return polling.Result();
  };
  EXPECT_THAT(result_with(wal), kGood);
  wal[SegmentName(6)].resize(8192);
  EXPECT_THAT(result_with(wal), Says("incomplete, lost", SegmentName(6) + " is cut off"));
  wal.erase(SegmentName(4));
  EXPECT_THAT(result_with(wal), Says("incomplete, lost", SegmentName(4) + " is missing"));
}

TEST_F(PhysicalTest, ATarWithoutAManifestMayNeedWhatWasArchivedUntilItsEnd) {
  Write("b/1/", {{"base.tar", Tarred(Cluster(3))}}, 1h);
  Write("wal/", OwnWal(3, ""), 2h);
  for (std::uint64_t number : {5, 6, 7}) Write("wal/", {{SegmentName(number), Segment(kCluster)}});
  Polling polling(Files("*") + Wal());
  EXPECT_THAT(polling.Result(), kGood);
  Remove("wal/" + SegmentName(6));
  EXPECT_THAT(polling.Result(), Says("valid, restorable", "1 segment is missing"));
  Remove("wal/" + SegmentName(4));
  EXPECT_THAT(polling.Result(), Says("valid, unknown", "No server may start from the base backup itself"));
}

TEST_F(PhysicalTest, AnEmptyArchiveNamesThatCause) {
  Write("b/1/", PlainFormat(Cluster(3), 3));
  fs::create_directory(directory_ / "wal");
  EXPECT_THAT(Polling(Files("*") + Wal()).Result(),
              Says("valid, restorable. The exporter finds nothing in the WAL archive", "Check archive_mode"));
}

class StandbyBackupTest : public PhysicalTest {
 protected:
  // Writes a backup of the segments 3 and 4, and returns the time of its checkpoint.
  double WriteBackup(std::chrono::seconds checkpoint_age) {
    const auto time = static_cast<std::uint64_t>(Now::Read().unix_seconds) - checkpoint_age.count();
    Members files = Cluster(3);
    files["global/pg_control"] = Bytes(kCluster, 8) + Bytes(1300, 8) + Bytes(5, 88) + Bytes(time, 8192 - 104);
    Write("b/1/", PlainFormat(files, 3));
    return static_cast<double>(time);
  }
  std::string Daily(const std::string& files = "") const {
    return "schedule: {every: 1d}, files: {settle: 0s" + files +
           "}, places: [{name: disk, directory: " + directory_ / "b" + "}]";
  }
  std::string WithArchive() const { return Daily() + ", wal: {max_age: 30d, directory: " + directory_ / "wal" + "}"; }
};

TEST_F(StandbyBackupTest, TheArchiveTellsAStalledStandbyFromAQuietPrimary) {
  const double checkpoint_at = WriteBackup(100h);
  for (std::uint64_t number : {3, 4, 5}) Write("wal/", {{SegmentName(number), Segment(kCluster)}}, 99h);
  Polling polling(WithArchive());
  EXPECT_THAT(polling.Result(), kGood);
  EXPECT_GT(polling.Poll().recovery.point, checkpoint_at + 99 * 3600);
  Write("wal/", {{SegmentName(6), Segment(kCluster)}}, 1h);
  EXPECT_THAT(polling.Result(), AllOf(kGood, HasSubstr("was taken from a standby")));
  Write("wal/", {{SegmentName(6), Segment(kCluster)}}, 98h);
  EXPECT_THAT(polling.Result(),
              Says("valid, restorable. The data in the backup of orders is old", "stopped replaying"));
  EXPECT_EQ(polling.Poll().recovery.point, checkpoint_at);
}

TEST_F(StandbyBackupTest, WithoutAnArchiveAnOldCheckpointIsUndecided) {
  const double checkpoint_at = WriteBackup(100h);
  Polling before(Daily());
  before.Poll();
  Polling polling(Daily());
  ASSERT_TRUE(polling.backup().Restore(before.backup().Save(Now::Read()), Now::Read()).ok());
  EXPECT_THAT(polling.Result(), Says("valid, restorable. The backup of orders was made", "has been quiet, or"));
  const BackupSnapshot snapshot = polling.Poll();
  EXPECT_EQ(snapshot.recovery.point, checkpoint_at);
  EXPECT_GT(snapshot.punctuality.value().deadline, Now::Read().unix_seconds) << "a quiet database raises no alert";
  EXPECT_THAT(Polling(Daily(", max_data_age: 2d")).Result(), HasSubstr("The data in the backup of orders is old"));
}

TEST_F(StandbyBackupTest, ARecentCheckpointNeedsNoRemark) {
  WriteBackup(600s);
  EXPECT_THAT(Polling(Daily()).Result(), AllOf(kGood, testing::Not(HasSubstr("standby"))));
}

TEST_F(PhysicalTest, TheRecordOfABrokenBaseBackupInTheArchiveGivesNoRecoveryPoint) {
  Write("b/1/", PlainFormat(Cluster(3), 3));
  Write("wal/", OwnWal(3, ""));
  Write("wal/", {{SegmentName(3) + ".00000028.backup.gz", "x"}});
  Polling polling(Files("*") + Wal());
  EXPECT_TRUE(polling.Poll().wal_recovery_point);
  Remove("b/1/base");
  EXPECT_EQ(polling.Poll().wal_recovery_point, std::nullopt);
}

TEST_F(PhysicalTest, AnIncrementalBaseBackupNeedsItsParentInTheSamePlace) {
  const Members incremental = PlainFormat(Cluster(7, kCluster, "INCREMENTAL FROM LSN: " + Lsn(3) + "\n"), 7);
  Write("b/1/", PlainFormat(Cluster(3), 3), 2h);
  Write("b/2/", incremental);
  Write("copy/2/", incremental);
  Polling polling("files: {settle: 0s}, places: [{name: disk, directory: " + directory_ / "b" +
                  "}, {name: far, target_site: far, directory: " + directory_ / "copy" + "}]");
  EXPECT_THAT(polling.Result(), kGood);
  EXPECT_EQ(polling.Poll().offsite_recovery_point, std::nullopt);
  Write("copy/1/", PlainFormat(Cluster(3), 3));
  EXPECT_TRUE(polling.Poll().offsite_recovery_point);
  Remove("copy/1/base/5/1259");
  EXPECT_EQ(polling.Poll().offsite_recovery_point, std::nullopt);
  Remove("b/1/base/5/1259");
  EXPECT_THAT(polling.Result(), Says("incomplete, lost", "needs the backup " + Lsn(3)));
  Remove("b/1");
  EXPECT_THAT(polling.Result(), Says("incomplete, ", "needs the backup " + Lsn(3)));
}

TEST_F(PhysicalTest, BarmanDataIsComparedWithItsManifestOrItsSize) {
  Write("wal/", OwnWal(3, ""));
  for (const bool has_manifest : {true, false}) {
    Members files = Cluster(3);
    if (has_manifest) files["backup_manifest"] = Manifest(files, 3);
    Write("b/base/1/data/", files);
    Write("b/meta/", {{"1-backup.info", BarmanInfo("DONE", "size=16000\n")}});
    files.erase("backup_manifest");
    if (!has_manifest) files.erase("base/5/16390");  // The total size does not show the loss of an empty file.
    Polling polling(Files("*-backup.info", "b/meta") + Wal());
    ExpectEachFileToMatter(polling, "b/base/1/data/", files);
    Remove("b/base");
    EXPECT_THAT(polling.Result(), Says("incomplete, lost", "has been deleted"));
  }
}

TEST_F(PhysicalTest, BarmanMetadataGivesTheResultOfTheRun) {
  Write("b/1/data/", Cluster(3));
  for (auto& [status, state] :
       Members{{"DONE", "valid"}, {"WAITING_FOR_WALS", "writing"}, {"STARTED", "writing"}, {"FAILED", "incomplete"}}) {
    Write("b/1/", {{"backup.info", BarmanInfo(status)}});
    EXPECT_THAT(Polling(Files("*/backup.info")).Result(), Says(state));
  }
}

TEST_F(PhysicalTest, BarmanCloudNeedsEveryPartOfEveryArchive) {
  const Members files = {{"backup.info", BarmanInfo("DONE", "tablespaces=[('fast', 16384, '/srv/fast')]\n")},
                         {"data.tar.gz", Gzip(Tarred({{"base/1/1", "rows"}}))},
                         {"data_0001.tar.gz", Gzip(Tarred({{"base/1/2", "rows"}}))},
                         {"data_0002.tar.gz", Gzip(Tarred(Cluster(3)))},
                         {"16384.tar.gz", Gzip(Tarred({{"PG_15_1/5/16385", "rows"}}))}};
  Write("b/1/", files);
  Polling polling(Files("*/backup.info"));
  ExpectEachFileToMatter(polling, "b/1/", files);
  Polling only_listing(
      "files: {settle: 0s, names: '*/backup.info', contents: metadata}, places: [{name: disk, directory: " +
      directory_ / "b" + "}]");
  EXPECT_THAT(only_listing.Result(), Says("not_checkable, unknown"));
  Remove("b/1/16384.tar.gz");
  EXPECT_THAT(only_listing.Result(), Says("incomplete, lost"));
}

TEST_F(PhysicalTest, WhatCannotBeSeenIsNotVerified) {
  Write("", {{"wal", "not a folder"}});
  Write("b/1/data/", Cluster(3));
  Write("b/1/", {{"backup.info", BarmanInfo("DONE")}});
  EXPECT_THAT(Polling(Files("*/backup.info") + Wal()).Result(), Says("valid, unknown"));
  Write("b/1/", {{"backup.info", BarmanInfo("DONE", "size=None\n")}});
  EXPECT_THAT(Polling(Files("*/backup.info")).Result(), Says("not_checkable, unknown"));
}

TEST_F(PhysicalTest, AWalgDeltaNeedsItsArchivesAndThoseOfItsParent) {
  const std::string full = "base_" + SegmentName(3);
  const std::string delta = "base_" + SegmentName(10) + "_D_" + SegmentName(3);
  auto backup = [](const std::string& name, const std::string& more) {
    return Members{{name + "_backup_stop_sentinel.json", R"({"LSN":1,"Version":2,"CompressedSize":12)" + more + "}"},
                   {name + "/files_metadata.json", R"({"Files":{}})"},
                   {name + "/tar_partitions/part_001.tar.br", "12345678"},
                   {name + "/tar_partitions/pg_control.tar.br", "1234"}};
  };
  Write("b/", backup(full, ""), 2h);
  Write("b/", backup(delta, R"(,"DeltaFrom":")" + full + "\""));
  Polling polling(Files("base_*_backup_stop_sentinel.json"));
  ExpectEachFileToMatter(polling, "b/", backup(full, ""));
  Remove("b/" + delta + "/tar_partitions/part_001.tar.br");
  EXPECT_THAT(polling.Result(), Says("incomplete, restorable", "have 4 bytes, and WAL-G recorded 12"));
  EXPECT_TRUE(polling.Poll().recovery.point);
}

TEST_F(PhysicalTest, PgbackrestFilesAreComparedWithTheManifests) {
  Polling polling(WritePgbackrest() + Wal("repo/archive/s"));
  ExpectEachFileToMatter(polling, "repo/backup/s/F/", {{"pg_data/a.zst", "1234"}, {"bundle/1", "123456"}});
  fs::copy_file(directory_ / "repo/backup/s/F_I/backup.manifest",
                directory_ / "repo/backup/s/F_I/backup.manifest.copy");
  Write("repo/backup/s/F_I/", {{"backup.manifest", "[target:file]\n"}});
  EXPECT_THAT(polling.Result(), kGood);
  Remove("repo/backup/s/F/backup.manifest");
  EXPECT_THAT(polling.Result(), Says("valid, restorable", "F would not restore"));
  Remove("repo/backup/s/F");
  Remove("repo/backup/s/F_I");
  EXPECT_THAT(polling.Result(), Says("incomplete, lost", "its folder has been deleted"));
}

TEST_F(PhysicalTest, PgbackrestDataThatCannotBeSeenIsNotVerified) {
  EXPECT_THAT(Polling(WritePgbackrest()).Result(), Says("not_checkable, unknown", "pgbackrest.repository"));
  const std::string only_info =
      "case $* in *info) cat " + directory_ / "info.json" + " ;; *) echo Permission denied >&2; false ;; esac";
  EXPECT_THAT(Polling("pgbackrest: {stanza: s, command: [sh, -c, '" + only_info + "']}").Result(),
              Says("unreadable, unknown", "Permission denied"));
}

TEST_F(PhysicalTest, AnUpgradedStanzaHasNoBackupOfItsNewCluster) {
  Polling polling(WritePgbackrest(2) + Wal("repo/archive/s"));
  EXPECT_THAT(polling.Result(), Says("valid, lost. The present cluster of orders has no backup"));
  // A database that came back empty looks the same, and its first backups would expire the good ones.
  EXPECT_THAT(polling.Result(), HasSubstr("Do now: Check that the database has its data."));
  EXPECT_EQ(polling.Poll().wal_recovery_point, std::nullopt);
}

TEST_F(PhysicalTest, BackupsOfAnEarlierClusterDoNotProtectThePresentOne) {
  Write("b/1/", PlainFormat(Cluster(3), 3), 2h);
  for (std::uint64_t number : {3, 4, 9}) Write("wal/", {{SegmentName(number) + ".gz", Gzip(Segment(kCluster))}}, 1h);
  Polling polling(Files("*") + Wal());
  EXPECT_THAT(polling.Result(), Says("valid, restorable"));
  for (std::uint64_t number : {3, 4}) Write("wal/", {{SegmentName(number) + ".gz", Gzip(Segment(kCluster + 1))}}, 600s);
  EXPECT_THAT(polling.Result(), Says("valid, lost. The present cluster of orders has no backup"));
  EXPECT_EQ(polling.Poll().wal_recovery_point, std::nullopt);
  // The old cluster's segment 9 is no gap for the new one.
  Write("b/2/", PlainFormat(Cluster(3, kCluster + 1), 3));
  EXPECT_THAT(polling.Result(), kGood);
}

// With the default size of 16 MiB, the new timeline would seem to begin in segment 0.
TEST_F(PhysicalTest, TheSizeOfCompressedSegmentsComesFromTheirHeader) {
  Write("b/1/", PlainFormat(Cluster(3), 3), 2h);
  for (const std::string& name : {SegmentName(3), SegmentName(4), WalName(2, 5, kSegmentBytes)})
    Write("wal/", {{name + ".gz", Gzip(Segment(kCluster))}, {"00000002.history", "1\t" + Lsn(5) + "\tpromoted\n"}});
  EXPECT_THAT(Polling(Files("*") + Wal()).Result(), kGood);
}

TEST_F(PhysicalTest, ABackupWhoseWalNeverArrivedNamesThatCause) {
  Write("b/1/data/", Cluster(3), 2h);
  Write("wal/", {{SegmentName(3), Segment(kCluster)}});
  Polling waiting("files: {names: '*/backup.info'}, places: [{name: disk, directory: " + directory_ / "b" + "}]" +
                  Wal());
  // Barman keeps rewriting the file.
  for (const auto age : {70s, 10s}) {
    Write("b/1/", {{"backup.info", BarmanInfo("WAITING_FOR_WALS")}}, age);
    EXPECT_THAT(waiting.Result(), Says("incomplete, lost", "Barman has waited for the WAL"));
  }
  Write("b/1/", {{"backup.info", BarmanInfo("DONE")}});
  EXPECT_THAT(Polling(Files("*/backup.info") + Wal()).Result(),
              Says("valid, lost. No backup of orders has the WAL", SegmentName(3) + " to " + SegmentName(4)));
}

TEST_F(PhysicalTest, ATimelineFromATestRestoreIsNamedAsTheCause) {
  Write("wal/", {{WalName(2, 5, kSegmentBytes), Segment(kCluster)}, {"00000002.history", "1\t" + Lsn(5) + "\ttest\n"}},
        1h);
  for (std::uint64_t number : {3, 4, 5, 6, 7, 8}) Write("wal/", {{SegmentName(number), Segment(kCluster)}}, 600s);
  Write("b/2/", PlainFormat(Cluster(7), 7));
  Polling polling(Files("*") + Wal());
  EXPECT_THAT(polling.Result(), HasSubstr("does not lead to the newest timeline"));
  Write("b/1/", PlainFormat(Cluster(3), 3), 2h);
  EXPECT_THAT(polling.Result(), HasSubstr("does not lead to the newest timeline"));
  // The archive alone does not show which server the clients use, so its files stay where they are.
  EXPECT_THAT(polling.Result(),
              HasSubstr("A test restore or a second leader has archived timeline 2. Find that server"));
}

TEST_F(PhysicalTest, AStanzaWithoutBackupsHasNone) {
  Write("", {{"info.json", R"([{"name":"s","status":{"code":2,"message":"no valid backups"}}])"}});
  EXPECT_THAT(Polling("pgbackrest: {stanza: s, info_file: " + directory_ / "info.json" + "}").Result(),
              Says("none, lost. There is no backup of orders", "no valid backups"));
}

TEST_F(PhysicalTest, WhatWasFoundSurvivesARestart) {
  Write("b/1/", PlainFormat(Cluster(3), 3), 2h);
  Write("b/2/", PlainFormat(Cluster(7, kCluster, "INCREMENTAL FROM LSN: " + Lsn(3) + "\n"), 7));
  Polling before(Files("*"));
  before.Poll();
  Polling after(Files("*"));
  ASSERT_TRUE(after.backup().Restore(before.backup().Save(Now::Read()), Now::Read()).ok());
  EXPECT_THAT(after.Result(), kGood);
  EXPECT_EQ(after.reads, 0);
  Remove("b/1");
  EXPECT_THAT(after.Result(), Says("incomplete, lost"));
}

// Release 0.2.0 remembered each archive as a database of its own.
TEST_F(PhysicalTest, AnOldStateDoesNotMakeThePartsOfABaseBackupMissing) {
  std::vector<std::string> files;
  for (int day = 2; day < 6; ++day) {
    const auto time = static_cast<long long>(Now::Read().unix_seconds) - day * 86'400;
    for (const char* name : {"base.tar.gz", "pg_wal.tar.gz"})
      files.push_back(absl::StrFormat(R"(["%d/%s","v",900,%d000,%d000,"valid",900])", time, name, time, time));
  }
  Write(absl::StrFormat("b/%.0f/", Now::Read().unix_seconds - 100), TarFormat(3));
  Polling polling(Files("%s/*") + ", schedule: {every: 1d}");
  ASSERT_TRUE(
      polling.backup().Restore(R"({"version":1,"reader":3,"files":[)" + Join(files, ",") + "]}", Now::Read()).ok());
  EXPECT_THAT(polling.Result(), kGood);
}

TEST_F(PhysicalTest, OneUnreadableFolderDoesNotHideTheOthers) {
  Write("b/2026-01-01/", TarFormat(3), 2h);
  Write("b/2026-01-02/", TarFormat(7));
  Write("b/private/", {{"key", "x"}});
  for (const char* folder : {"b/2026-01-02", "b/private"}) fs::permissions(directory_ / folder, fs::perms::none);
  const auto user = static_cast<uid_t>(setfsuid(65534));  // This takes away the privileges of root.
  for (const std::string names : {"%F", "%F/base.tar.gz"})
    EXPECT_THAT(Polling(Files(names)).Result(), Says("unreadable, restorable", "chmod -R g+rX")) << names;
  EXPECT_THAT(Polling(Files("%F/*") + ", schedule: {every: 1s}").Result(),
              Says("valid, restorable. The exporter cannot read backup location disk"));
  EXPECT_EQ(SourceState(Polling(Files("%F") + Wal("b")).Poll().wal_health->status), "denied");
  setfsuid(user);
  for (const char* folder : {"b/2026-01-02", "b/private"}) fs::permissions(directory_ / folder, fs::perms::owner_all);
}

TEST(Surveyor, ListsTheNewestAlwaysAndTheOthersInTurn) {
  Surveyor surveyor;
  std::int64_t files = 100'000;
  auto poll = [&] {
    std::string listed;
    surveyor.Poll({"a", "b", "c", "d"}, 1, [&](std::size_t i) {
      listed += static_cast<char>('a' + i);
      return Survey{.files = files};
    });
    return listed;
  };
  for (const char* expected : {"abcd", "ab", "ac", "ad", "ab"}) EXPECT_EQ(poll(), expected);
  files = 10;
  EXPECT_EQ(poll(), "acdb");
  EXPECT_EQ(poll(), "acdb");
}

// Serves a folder as a bucket, with four objects to a page.
std::string AnswerFromFolder(const std::string& top, const std::string& request, bool can_skip) {
  auto between = [&](const std::string& start, const char* ends) {
    const std::size_t at = request.find(start);
    std::string text = at == request.npos ? "" : request.substr(at + start.size());
    text = text.substr(0, text.find_first_of(ends));
    for (std::size_t slash; (slash = text.find("%2F")) != text.npos;) text.replace(slash, 3, "/");
    return text;
  };
  auto reply = [](const std::string& code, const std::string& body) {
    return "HTTP/1.1 " + code + "\r\nConnection: close\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" +
           body;
  };
  if (const std::string key = between("GET /b/", " "); !key.empty()) {
    if (!fs::exists(top + key)) return reply("404 Not Found", "<Error><Code>NoSuchKey</Code></Error>");
    const std::size_t first = std::stoul(between("bytes=", "-"));
    return reply("206 Partial Content", ReadText(top + key).substr(first));
  }
  const std::string after = between("continuation-token=", "& ") + (can_skip ? between("start-after=", "& ") : "");
  std::map<std::string, std::uintmax_t> objects;
  for (auto& entry : fs::recursive_directory_iterator(top))
    if (const std::string key = entry.path().string().substr(top.size());
        entry.is_regular_file() && key.starts_with(between("prefix=", "& ")) && key > after)
      objects[key] = entry.file_size();
  std::string xml =
      absl::StrFormat("<ListBucketResult><IsTruncated>%s</IsTruncated>", objects.size() > 4 ? "true" : "false");
  while (objects.size() > 4) objects.erase(std::prev(objects.end()));
  for (auto& [key, bytes] : objects)
    xml += absl::StrFormat(
        "<Contents><Key>%s</Key><LastModified>2024-01-01T00:00:00Z</LastModified><ETag>e</ETag>"
        "<Size>%d</Size></Contents>",
        key, bytes);
  if (!objects.empty()) xml += "<NextContinuationToken>" + objects.rbegin()->first + "</NextContinuationToken>";
  return reply("200 OK", xml + "</ListBucketResult>");
}

TEST_F(PhysicalTest, BackupsInS3AreComparedToo) {
  Members cluster = Cluster(3);
  for (int table = 100; table < 140; ++table) cluster["base/1/" + std::to_string(table)] = "rows";
  std::vector<int> requests;
  for (const bool can_skip : {true, false}) {
    Peer server([&](const Socket& socket) {
      Send(socket, AnswerFromFolder(directory_ / "", ReadRequest(socket), can_skip), Deadline::In(20s));
    });
    auto in = [&](const std::string& prefix) {
      return "s3: {url: 'http://127.0.0.1:" + std::to_string(server.port()) + "', bucket: b, prefix: " + prefix + "}";
    };
    Write("b/prod/", PlainFormat(cluster, 3));
    Polling plain("files: {names: prod}, places: [{name: s3, " + in("b/") + "}]");
    EXPECT_THAT(plain.Result(), kGood);
    const int first_poll = server.connections();
    plain.Poll();
    requests.push_back(server.connections() - first_poll);
    Remove("b/prod/base/1/120");
    EXPECT_THAT(plain.Result(), Says("incomplete, lost", "base/1/120 is missing"));

    Write("barman/base/1/data/", Cluster(3));
    Write("barman/meta/", {{"1-backup.info", BarmanInfo("DONE")}});
    EXPECT_THAT(Polling("files: {names: '*.info'}, places: [{name: s3, " + in("barman/meta/") + "}]").Result(), kGood);

    Polling pgbackrest(WritePgbackrest() + ", wal: {" + in("repo/archive/s/") + "}");
    EXPECT_THAT(pgbackrest.Result(), Says("valid, restorable"));
    Remove("repo/backup/s/F/bundle/1");
    EXPECT_THAT(pgbackrest.Result(), Says("incomplete, lost", "F/bundle/1 is missing"));
  }
  EXPECT_LT(requests[0], requests[1]) << "the search for backups should skip their data";
}

// The fixtures were written long before the names of these copies.
TEST_F(PhysicalTest, AFreshCopyOfOldDataIsOld) {
  const std::string custom = SourceText("tests/exporters/backup-status/fixtures/dumps/custom.dump");
  std::string verbose = Dump();
  verbose.insert(verbose.find("SET "), "-- Started on 2020-02-02 02:02:02 CET\n");
  for (auto& [name, bytes] : Members{{"dump.rdb", Rdb()},
                                     {"volume.tar.gz", Gzip(Tarred({{"data/dump.rdb", Rdb()}}))},
                                     {"orders.dump.gz", Gzip(custom)},
                                     {"orders.sql", verbose}}) {
    constexpr double kCopied = 1'900'000'000;
    Write("b/", {{name, bytes}});
    const BackupFile file =
        OpenSource({directory_ / "b"}, *FileNames::Parse(name))->List(Deadline::In(20s))->files.at(0);
    const std::atomic<bool> stop = false;
    const Finding finding = ReadWhole(*OpenSource({directory_ / "b"}, {}), file, {}, stop).value();
    auto card = [&, &name = name](const std::string& more) {
      Polling polling("schedule: {every: 1d}, files: {" + more + "}, places: [{name: disk, directory: /b}]");
      const Now now{Clock::now(), kCopied + 600};
      auto listing = std::make_shared<Listing>();
      listing->files = {{name, file.bytes, kCopied, kCopied, "v"}};
      polling.backup().Step({{"place", now.at, now.at}, PlaceLook{"disk", absl::OkStatus(), listing}}, now);
      polling.backup().Step({{"contents", now.at, now.at}, ContentsLook{listing->files[0], finding}}, now);
      EXPECT_LT(polling.backup().Snapshot(now).recovery.point.value_or(kCopied), 1'810'000'000) << name;
      return StatusCardOf(polling.backup().Snapshot(now), now);
    };
    EXPECT_EQ(card("").title, "The data in the backup of orders is old") << name;
    EXPECT_EQ(card("max_data_age: 3650d").grade, name == "orders.sql" ? Grade::kWarn : Grade::kGood) << name;
  }
}

TEST_F(PhysicalTest, ASnapshotBesideAnAppendOnlyFileDoesNotDateTheArchive) {
  Write("b/", {{"a.tar", Tarred({{"appendonly.aof.1.base.rdb", Rdb()}, {"appendonly.aof.1.incr.aof", "*1\r\n"}})}});
  const BackupFile file = OpenSource({directory_ / "b"}, *FileNames::Parse("*"))->List(Deadline::In(20s))->files.at(0);
  const std::atomic<bool> stop = false;
  EXPECT_EQ(ReadWhole(*OpenSource({directory_ / "b"}, {}), file, {}, stop).value().data_time, std::nullopt);
}

TEST_F(PhysicalTest, AnEncryptedDumpNeedsNoAttentionButIsNotVerified) {
  Write("b/", {{"orders.sql.age", Encrypted(900)}});
  Polling polling(Files("*"));
  EXPECT_THAT(polling.Result(), Says("not_checkable, unknown", "Not checked: orders.sql.age is encrypted by age"));
  EXPECT_EQ(StatusCardOf(polling.Poll(), Now::Read()).grade, Grade::kGood);
}

TEST(LatestTime, IsExactOnlyWithAnUnambiguousZone) {
  const double noon = Zone().ToUnix({2026, 1, 2, 12, 0, 0});
  EXPECT_EQ(LatestTimeOf("2026-01-02 12:00:00 UTC\nmore"), noon);
  EXPECT_EQ(LatestTimeOf("2026-01-02T12:00:00.25Z"), noon);
  EXPECT_EQ(LatestTimeOf("2026-01-02 17:30:00.123456+05:30"), noon);
  EXPECT_EQ(LatestTimeOf("2026-01-02 09:00:00 -03"), noon);
  EXPECT_EQ(LatestTimeOf("2026-01-02 12:00:00 CST"), noon + kMaxZoneLagSeconds);
  EXPECT_EQ(LatestTimeOf("None"), std::nullopt);
}

}  // namespace physical_test
