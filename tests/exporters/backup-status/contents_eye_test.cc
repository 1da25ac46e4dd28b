#include "exporters/backup-status/eyes/contents_eye.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>
#include <stdexcept>

#include "exporters/backup-status/eyes/folder.h"
#include "tests/exporters/backup-status/dumps.h"
#include "tests/exporters/backup-status/replay.h"
#include "tests/support/files.h"
#include "tests/support/wait.h"

namespace contents_eye_test {

using namespace std::chrono_literals;

// A folder whose reads block until `released` is set, like a hard NFS mount.
class HangingFolder : public Folder {
 public:
  HangingFolder(const std::string& path, std::shared_future<void> released)
      : Folder(path, {}), released_(std::move(released)) {}
  absl::StatusOr<std::size_t> Read(const BackupFile& file, std::int64_t offset, char* to, std::size_t size,
                                   const Deadline& deadline) override {
    released_.wait();
    return Folder::Read(file, offset, to, size, deadline);
  }

 private:
  const std::shared_future<void> released_;
};

TEST(ContentsEye, AHangingReadIsReportedAndDoesNotHoldUpOtherBackups) {
  const TemporaryDirectory hanging;
  const TemporaryDirectory healthy;
  WriteText(hanging / "a.sql", Dump());
  WriteText(healthy / "a.sql", Dump().substr(0, 5000));
  std::promise<void> release;
  const auto hanging_opens = std::make_shared<std::atomic<int>>(0);
  auto open = [path = hanging.path(), hanging_opens, released = release.get_future().share()](
                  const SourceOptions& where, const FileNames& names) -> std::unique_ptr<Source> {
    if (where.directory != path) return OpenSource(where, names);
    ++*hanging_opens;
    return std::make_unique<HangingFolder>(path, released);
  };
  std::vector<std::shared_ptr<RecordingBoard>> boards;
  std::vector<ContentsEye::Client> clients;
  // The eye begins with the second client.
  for (const std::string& folder : {healthy.path(), hanging.path()}) {
    const BackupOptions options =
        OptionsFrom("backups: [{name: a, places: [{name: disk, directory: " + folder + "}]}]");
    const BackupFile file = OpenSource({folder}, options.files.names)->List(Deadline::In(20s))->files.at(0);
    auto board = boards.emplace_back(std::make_shared<RecordingBoard>());
    clients.push_back({[=] {
                         return board->last ? std::nullopt : std::optional(ContentsEye::Task{file, options});
                       },
                       board});
  }
  ContentsEye eye(clients, 1e9, {10ms, 20ms}, open);
  auto reaches = [&](std::size_t client, FileState state) {
    return Eventually(60, [&] {
      eye.Look(Deadline::In(50ms));
      return boards[client]->last && std::get<ContentsLook>(boards[client]->last->seen).finding.state == state;
    });
  };
  EXPECT_TRUE(reaches(0, FileState::kIncomplete));
  EXPECT_TRUE(reaches(1, FileState::kUnreadable));
  EXPECT_THAT(std::string(eye.Look(Deadline::In(50ms)).status.message()), testing::HasSubstr("a.sql does not return"));
  release.set_value();
  EXPECT_TRUE(reaches(1, FileState::kValid));
  EXPECT_EQ(*hanging_opens, 1);
}

// Returns whether one poll reads a second backup while the read of the first hangs.
bool ServesAnotherBackup(Duration set_aside, Duration poll) {
  const TemporaryDirectory folder;
  const ContentsEye::Task task{
      {}, OptionsFrom("backups: [{name: a, places: [{name: disk, directory: " + folder.path() + "}]}]")};
  std::promise<void> release;
  const auto open = [released = release.get_future().share()](const SourceOptions& where, const FileNames& names) {
    released.wait();
    return OpenSource(where, names);
  };
  const auto board = std::make_shared<RecordingBoard>();
  bool served = false;
  const auto other = [&] {
    served = true;
    return std::optional<ContentsEye::Task>();
  };
  const auto hanging = [&] { return board->last ? std::nullopt : std::optional(task); };
  ContentsEye eye({{other, board}, {hanging, board}}, 1e9, {set_aside, 1h}, open);
  eye.Look(Deadline::In(poll));
  const bool served_meanwhile = served;
  release.set_value();
  EXPECT_TRUE(Eventually(60, [&] {
    eye.Look(Deadline::In(50ms));
    return static_cast<bool>(board->last);
  }));
  return served_meanwhile;
}

TEST(ContentsEye, AHangingReadDelaysOtherBackupsByTenSecondsAtMost) {
  EXPECT_FALSE(ServesAnotherBackup(1h, 20ms));
  // On a busy machine, the poll may be over first.
  EXPECT_TRUE(Eventually(60, [] { return ServesAnotherBackup(10ms, 1h); }));
}

TEST(ContentsEye, AReadThatThrowsMakesTheFileUnreadable) {
  const ContentsEye::Task task{{}, OptionsFrom("backups: [{name: a, places: [{name: disk, directory: /backups}]}]")};
  const auto board = std::make_shared<RecordingBoard>();
  const auto next = [&] { return board->last ? std::nullopt : std::optional(task); };
  const auto open = [](auto&, auto&) -> std::unique_ptr<Source> { throw std::out_of_range("a bug"); };
  ContentsEye eye({{next, board}}, 1e9, {1h, 1h}, open);
  ASSERT_TRUE(Eventually(60, [&] {
    eye.Look(Deadline::In(50ms));
    return static_cast<bool>(board->last);
  }));
  EXPECT_EQ(std::get<ContentsLook>(board->last->seen).finding.state, FileState::kUnreadable);
}

}  // namespace contents_eye_test
