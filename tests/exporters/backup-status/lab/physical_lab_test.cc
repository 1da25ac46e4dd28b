// Deletes, empties or shortens one file of a real physical backup, or of the backup that it depends on. If the exporter
// then still calls the backup good, a real restore must succeed.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <random>

#include "tests/exporters/backup-status/polling.h"
#include "tests/support/files.h"
#include "tests/support/servers.h"

namespace physical_lab_test {

namespace fs = std::filesystem;

Servers lab("physical");

struct Sample {
  std::string kind;  // As in tests/lab/physical.
  int damages;
};

std::string KeysFor(const std::string& kind) {
  const std::string home = lab["HOME"];
  const std::string top = home + "/" + kind;
  auto files = [](const std::string& names, const std::string& folder) {
    return "files: {settle: 0s, names: '" + names + "'}, places: [{name: disk, directory: " + folder + "}]";
  };
  auto wal = [](const std::string& folder) {
    return ", wal: {grace: 0s, segment_size: 1MiB, directory: " + folder + "}";
  };
  if (kind.starts_with("pgbackrest"))
    return "pgbackrest: {stanza: orders, command: [pgbackrest, '--config=" + top + ".conf']}" +
           wal(top + "/archive/orders");
  // Barman 3.13.2 has moved its metadata.
  if (kind.starts_with("barman") && fs::exists(top + "/orders/meta"))
    return files("*-backup.info", top + "/orders/meta") + wal(top + "/orders/wals");
  if (kind.starts_with("barman")) return files("*/backup.info", top + "/orders/base") + wal(top + "/orders/wals");
  if (kind == "walg") return files("base_*_backup_stop_sentinel.json", top) + wal(home + "/wal");
  return files("?", top);
}

// Nearly all files are those of tables, so the others form a group of their own.
std::array<std::vector<fs::path>, 2> FilesOf(const std::string& kind) {
  std::array<std::vector<fs::path>, 2> groups;
  const std::string below = kind.starts_with("pgbackrest") ? "/backup"
                            : kind.starts_with("barman")   ? "/orders/base"
                                                           : "";
  for (const auto& entry : fs::recursive_directory_iterator(lab["HOME"] + "/" + kind + below)) {
    const std::string path = entry.path();
    if (!entry.is_regular_file() || entry.is_symlink() || path.find("backup.history") != path.npos) continue;
    const std::string parent = entry.path().parent_path().parent_path().filename();
    const bool is_table = std::isdigit(BaseName(path)[0]) && (parent == "base" || FolderOf(path).ends_with("/global/"));
    groups[is_table].push_back(path);
  }
  for (auto& group : groups) std::sort(group.begin(), group.end());
  return groups;
}

// The manual's list of what only a drill finds: of a copy by rsync, Barman records only the total size.
bool OnlyADrillFinds(const std::string& kind, std::uintmax_t lost_bytes) {
  return kind == "barman_rsync" && lost_bytes < 1000;
}

class PhysicalBackupLab : public testing::TestWithParam<Sample> {
 protected:
  static void SetUpTestSuite() { ASSERT_TRUE(lab.Start()) << "the lab does not start"; }
  static void TearDownTestSuite() { lab.End(); }
};

TEST_P(PhysicalBackupLab, IsGoodOnlyIfARealRestoreSucceeds) {
  const std::string kind = GetParam().kind;
  lab.Run("physical", "make", {kind});
  Polling polling(KeysFor(kind));
  auto is_good = [&] {
    const BackupSnapshot snapshot = polling.Poll();
    return snapshot.recovery.has_valid_backup.IsYes() && snapshot.last_run &&
           snapshot.last_run->outcome == LastRun::kSucceeded;
  };
  auto restore = [&] { return lab.Run("physical", "restore", {kind}).output; };
  ASSERT_TRUE(is_good()) << polling.Result();
  ASSERT_THAT(restore(), testing::HasSubstr("whole\n"));
  const BackupSnapshot intact = polling.Poll();
  EXPECT_EQ(intact.wal_recovery_point.has_value(), intact.options.wal.has_value());
  EXPECT_THAT(RestoreRangeOf(intact, Now::Read()).rows.at(0).first, testing::AnyOf("Any time", "Single points"));

  const auto groups = FilesOf(kind);
  const std::string kept = lab["HOME"] + "/kept";
  std::mt19937 random(53);
  int noticed = 0;
  int excused = 0;
  for (int round = 0; round < GetParam().damages; ++round) {
    const auto& group = groups[round % 4 == 3 && !groups[1].empty()];
    const fs::path file = group[random() % group.size()];
    const std::uintmax_t bytes = fs::file_size(file);
    const bool deletes = round % 3 == 0 || bytes == 0;
    const std::uintmax_t left = deletes || round % 3 == 1 ? 0 : random() % bytes;
    SCOPED_TRACE(file.string() + (deletes ? " is deleted" : " is cut to " + std::to_string(left)));
    fs::rename(file, kept);
    if (!deletes) {
      ASSERT_EQ(RunCommand({"cp", "-p", kept, file}, Deadline::In(std::chrono::seconds(60))).code, 0);
      fs::resize_file(file, left);
    }
    if (!is_good()) {
      ++noticed;
    } else if (OnlyADrillFinds(kind, bytes - left)) {
      ++excused;
    } else {
      EXPECT_THAT(restore(), testing::HasSubstr("whole\n"));
    }
    fs::rename(kept, file);
  }
  EXPECT_TRUE(is_good()) << polling.Result();
  EXPECT_GT(noticed, 0);
  std::cout << kind << ": of " << GetParam().damages << " damages, " << noticed << " were noticed and " << excused
            << " are left to a drill\n";
}

class StandbyBackupLab : public PhysicalBackupLab {};

TEST_F(StandbyBackupLab, AStalledStandbyYieldsOldData) {
  const double checkpoint_at = std::stod(lab.Run("physical", "make", {"standby"}).output);
  const std::string place = "places: [{name: disk, directory: " + lab["HOME"] + "/standby}]";
  const std::string wal = ", wal: {directory: " + lab["HOME"] + "/wal}";
  EXPECT_EQ(Polling("files: {settle: 0s}, " + place).Poll().recovery.point, checkpoint_at);
  const BackupSnapshot snapshot =
      Polling("schedule: {every: 1d}, files: {settle: 0s, max_data_age: 1s}, " + place + wal).Poll();
  EXPECT_EQ(snapshot.recovery.point, checkpoint_at);
  ASSERT_TRUE(snapshot.old_data);
  EXPECT_EQ(snapshot.old_data->judgement, OldData::kTooOld);
}

std::vector<Sample> Samples(const std::vector<std::string>& kinds, int damages) {
  std::vector<Sample> samples;
  for (const std::string& kind : kinds) samples.push_back({kind, damages});
  return samples;
}
std::string SampleName(const testing::TestParamInfo<Sample>& sample) { return sample.param.kind; }

INSTANTIATE_TEST_SUITE_P(Daily, PhysicalBackupLab,
                         testing::ValuesIn(Samples({"plain", "tar", "pgbackrest", "barman", "walg"}, 4)), SampleName);
INSTANTIATE_TEST_SUITE_P(Release, PhysicalBackupLab,
                         testing::ValuesIn(Samples({"plain", "tar", "pgbackrest", "pgbackrest_bundled", "barman",
                                                    "barman_gzip", "barman_rsync", "walg"},
                                                   36)),
                         SampleName);

}  // namespace physical_lab_test
