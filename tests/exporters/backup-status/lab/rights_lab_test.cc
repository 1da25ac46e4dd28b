// The exporter as systemd runs it with packaging/systemd/backup-rights.conf: a user who owns nothing, in one group.
#include <gmock/gmock.h>
#include <grp.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>

#include "tests/exporters/backup-status/dumps.h"
#include "tests/support/files.h"
#include "tests/support/program.h"
#include "tests/support/sanitizer.h"

using namespace std::chrono_literals;

namespace rights_lab_test {

std::string GroupOfTheDropIn() {
  const std::string text = SourceText("packaging/systemd/backup-rights.conf"), key = "SupplementaryGroups=";
  const std::size_t from = text.find(key) + key.size();
  const group* g = getgrnam(text.substr(from, text.find('\n', from) - from).c_str());
  EXPECT_NE(g, nullptr);
  return g == nullptr ? "" : std::to_string(g->gr_gid);
}

TEST(BackupRightsLab, ReadAccessSufficesAndItsLackIsReported) {
  if (geteuid() != 0) GTEST_SKIP() << "needs root to switch users";
  const std::string backups = GroupOfTheDropIn();
  const TemporaryDirectory directory;
  chmod(directory.path().c_str(), 0755);
  std::filesystem::copy_file(EXPORTER, directory / "exporter");
  std::string config = "backups:\n";
  for (auto& [name, folder_mode, file_mode] : std::vector<std::tuple<std::string, mode_t, mode_t>>{
           {"ours", 0750, 0640}, {"folder", 0700, 0640}, {"file", 0750, 0600}}) {
    const std::string folder = directory / name, file = folder + "/orders.sql";
    std::filesystem::create_directory(folder);
    WriteText(file, Dump());
    for (auto& [path, mode] : {std::pair(folder, folder_mode), std::pair(file, file_mode)}) {
      EXPECT_EQ(chown(path.c_str(), 0, static_cast<gid_t>(std::stoi(backups))), 0);
      chmod(path.c_str(), mode);
    }
    config += "  - {name: " + name + ", files: {settle: 0s}, places: [{name: disk, interval: 1s, directory: " + folder +
              "}]}\n";
  }
  std::filesystem::create_directory(directory / "folder/below");
  config += "  - {name: parent, places: [{name: disk, directory: " + directory / "folder/below" + "}]}\n";
  WriteText(directory / "backup.yml", config);
  const std::vector<std::string> as_service = {
      "setpriv",         "--reuid=65534", "--regid=65534", "--groups=" + backups, "--bounding-set=-all",
      "--inh-caps=-all", "--no-new-privs"};
  const std::string config_file = "--config.file=" + directory / "backup.yml";
  // The operator sees the error at once, with the command that fixes it.
  std::vector<std::string> check = as_service;
  check.insert(check.end(), {directory / "exporter", config_file, "--check-config=connect"});
  const Finished checked = RunCommand(check, Deadline::In(60s * kSlower));
  EXPECT_NE(checked.code, 0);
  EXPECT_THAT(checked.output, testing::HasSubstr("file/orders.sql: Permission denied. Run as root: setfacl"));
  EXPECT_THAT(checked.output, testing::HasSubstr("its parent folder " + directory / "folder" + ": Permission denied"));
  const Program exporter(directory / "exporter", "", {.flags = {config_file}, .wrapper = as_service});
  exporter.Await(60 * kSlower, "each has its state", [](const Page& p) {
    return p.Is("backup_newest_file_state", {{"backup", "ours"}, {"state", "valid"}}, 1) &&
           p.Is("backup_newest_file_state", {{"backup", "file"}, {"state", "unreadable"}}, 1) &&
           p.Is("backup_place_state", {{"backup", "folder"}, {"state", "denied"}}, 1);
  });
}

}  // namespace rights_lab_test
