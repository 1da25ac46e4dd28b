// The exporter on real dumps and real damage, and whether a restore agrees with it.
#include <gtest/gtest.h>
#include <sys/resource.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <random>

#include "exporters/backup-status/eyes/contents.h"
#include "tests/exporters/backup-status/lab/labs.h"
#include "tests/support/files.h"
#include "tests/support/program.h"
#include "tests/support/sanitizer.h"

using namespace std::chrono_literals;

namespace zoo_lab_test {

const Servers& zoo = backup_lab;

// Returns the expected state of each file, by name.
std::map<std::string, std::string> Expected() {
  std::map<std::string, std::string> states;
  std::ifstream file(zoo["ZOO"] + "/expected");
  for (std::string name, state; file >> name >> state;) states[name] = state;
  return states;
}

std::string StateOf(const Page& page, const std::string& backup) {
  for (auto& sample : page.All("backup_newest_file_state", {{"backup", backup}}))
    if (sample.value == 1) return sample.labels.at("state");
  return "";
}

std::string Config() {
  std::string yaml = "backups:\n";
  for (auto& [name, state] : Expected())
    yaml += "  - {name: " + name +
            ", files: {settle: 0s, min_ratio: 0.5}, places: [{name: disk, interval: 1s, directory: " + zoo["ZOO"] +
            "/" + name + "}]}\n";
  return yaml;
}

// The thread that reads gives way to everybody, and the labs beside this one may leave it nothing.
void Hurry(const Program& exporter) {
  constexpr int kQuiet = 19;
  for (auto& thread : std::filesystem::directory_iterator("/proc/" + std::to_string(exporter.pid()) + "/task")) {
    const auto id = static_cast<id_t>(std::stoi(thread.path().filename()));
    if (getpriority(PRIO_PROCESS, id) == kQuiet) setpriority(PRIO_PROCESS, id, 0);
  }
}

TEST(BackupZooLab, EveryFileGetsItsExpectedState) {
  const auto expected = Expected();
  ASSERT_GE(expected.size(), 25u);
  Program exporter(EXPORTER, Config(), {.keeps_state = true});
  auto all_are = [&](const Page& p) {
    Hurry(exporter);
    return std::all_of(expected.begin(), expected.end(),
                       [&](auto& item) { return StateOf(p, item.first) == item.second; });
  };
  const Page page = exporter.Await(120 * kSlower, "every file has its state", all_are);
  for (auto& [name, state] : expected) {
    EXPECT_EQ(StateOf(page, name), state) << name;
    EXPECT_TRUE(page.Is("backup_last_run_success", {{"backup", name}}, state == "valid")) << name;
  }
  // After a restart, the states are known from the first poll without reading again.
  exporter.Terminate();
  exporter.Start();
  exporter.Await(60 * kSlower, "it remembers", all_are);
}

TEST(BackupZooLab, EveryValidFileRestoresCompletely) {
  int whole = 0, part = 0;
  for (auto& [name, state] : Expected()) {
    const bool restored = zoo.Run("backup", "restore", {name}).output == "whole\n";
    ++(restored ? whole : part);
    EXPECT_TRUE(restored || state != "valid") << name;
  }
  EXPECT_GT(whole, 10);
  EXPECT_GT(part, 10);
}

// Each kind of dump is checked in each container, intact and damaged at random positions.
struct Container {
  std::string ending, command;
  std::string unpack = {};  // The reverse command. Empty if the container has no checksum that would reveal a flip.
};
const std::vector<Container> kContainers = {
    {"", "cat"},
    {".gz", "gzip -c", "gzip -dc"},
    {".gz.gz", "gzip -c | gzip -1c", "gzip -dc | gzip -dc"},
    {".xz", "xz -0c", "xz -dc"},
    {".xz", "xz -0c && head -c 512 /dev/zero", "xz -dc"},
    {".zst", "zstd -qc", "zstd -qdc"},
    {".zst", "zstd -qc --long=28", "zstd -qdc --long=28"},
    {".zst", "pzstd -qc", "zstd -qdc"},
    {".lz4", "lz4 -qc", "lz4 -qdc"},
    {".lz4", "lz4 -qlc"},
    {".bz2", "bzip2 -c", "bzip2 -dc"},
    // Parallel compressors write several streams in a row.
    {".bz2", "split -b 30000 --filter 'bzip2 -c'", "bzip2 -dc"},
    {".xz", "split -b 30000 --filter 'xz -0c'", "xz -dc"},
    {".pack", "cat >\"$0.in\" && tar -cf - -C / \"${0#/}.in\""},
    {".pack.gz", "gzip -c >\"$0.in.gz\" && tar -czf - -C / \"${0#/}.in.gz\"", "tar -xzOf - | gzip -dc"}};

// Whether the real tool turns `packed` into the contents of the file `original`, without any error.
bool UnpacksTo(const std::string& unpack, const std::string& packed, const std::string& original) {
  const std::string file = zoo["ZOO"] + "/to-unpack";
  WriteText(file, packed);
  const std::string script = "{ " + unpack + "; } <\"$0\" | cmp - \"$1\"";
  return RunCommand({"bash", "-o", "pipefail", "-c", script, file, original}, Deadline::In(60s * kSlower)).code == 0;
}

FileState StateOf(const std::string& name, std::string_view bytes) {
  ContentsCheck check(name, Contents::kAuto);
  for (std::size_t at = 0; at < bytes.size() && check.Add(bytes.substr(at, 65'536)); at += 65'536) {
  }
  return check.Finish().state;
}

TEST(BackupZooLab, EveryContainerFormatWorksWithEveryDump) {
  const std::string folder = zoo["ZOO"] + "/generated";
  std::filesystem::create_directory(folder);
  std::mt19937 random(25);
  int whole = 0, damaged = 0, restored = 0;
  for (std::string kind : {"plain/d.sql", "custom/d.dump", "custom_plain/d.dump", "tar/d.tar"}) {
    const std::string source = zoo["ZOO"] + "/" + kind, name = kind.substr(kind.find('/') + 1);
    for (auto& [ending, command, unpack] : kContainers) {
      const std::string file = folder + "/" + name + ending;
      auto made = RunCommand({"sh", "-c", "{ " + command + "; } <\"$1\" >\"$0\"; rm -f \"$0\".in*", file, source},
                             Deadline::In(60s * kSlower));
      ASSERT_EQ(made.code, 0) << command << made.output;
      const std::string bytes = ReadText(file);
      EXPECT_EQ(FileStateName(StateOf(file, bytes)), "valid") << kind << " | " << command;
      const bool sums = !unpack.empty();
      EXPECT_TRUE(!sums || UnpacksTo(unpack, bytes, source)) << kind << " | " << command;
      ++whole;
      for (int i = 0; i < 4; ++i) {
        // Bytes after the last statement or block may be missing without harm.
        const std::size_t at = 64 + random() % (bytes.size() - 3000);
        EXPECT_NE(StateOf(file, bytes.substr(0, at)), FileState::kValid)
            << kind << " | " << command << ", cut at " << at;
        std::string flipped = bytes;
        flipped[at] = static_cast<char>(~flipped[at]);
        // A checksum covers the contents. A flip leaves them intact if a match then points to an equal string.
        if (sums && StateOf(file, flipped) == FileState::kValid) {
          EXPECT_TRUE(UnpacksTo(unpack, flipped, source)) << kind << " | " << command << ", flipped at " << at;
        }
        damaged += 1 + sums;
      }
      // A restore agrees.
      if (random() % 6 == 0) {
        EXPECT_EQ(zoo.Run("backup", "restore", {"generated"}).output, "whole\n") << kind << " | " << command;
        ++restored;
      }
      std::filesystem::remove(file);
    }
  }
  std::cout << whole << " whole and " << damaged << " damaged files, " << restored << " restored\n";
}

}  // namespace zoo_lab_test
