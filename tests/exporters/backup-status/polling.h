#pragma once
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "exporters/backup-status/eyes/pgbackrest_eye.h"
#include "exporters/backup-status/eyes/place_eye.h"
#include "exporters/backup-status/eyes/read_whole.h"
#include "exporters/backup-status/eyes/wal_eye.h"
#include "exporters/backup-status/page/page.h"
#include "tests/exporters/backup-status/open_files.h"

// Runs the eyes and the reader of one backup in the calling thread, so that a test need not wait for intervals.
class Polling {
 public:
  // `keys` are those of a backup, without its name.
  explicit Polling(const std::string& keys) : board_(std::make_shared<Steps>(OptionsOf(keys))) {
    const BackupOptions& options = backup().options();
    for (const PlaceOptions& place : options.places)
      eyes_.push_back(
          std::make_unique<PlaceEye>(board_, place.name, place.source, options.files.names, place.interval, ""));
    if (options.wal) eyes_.push_back(std::make_unique<WalEye>(board_, *options.wal));
    if (options.pgbackrest) eyes_.push_back(std::make_unique<PgbackrestEye>(board_, *options.pgbackrest));
  }

  // Polls each source once, and reads all files that are due. The test fails if that leaves a file open.
  BackupSnapshot Poll() {
    const std::vector<std::string> open_before = OpenFilesBelow("/");
    for (auto& eye : eyes_) eye->Look(Deadline::In(std::chrono::seconds(120)));
    const BackupOptions& options = backup().options();
    const std::atomic<bool> stop = false;
    for (reads = 0; reads < 1000; ++reads) {
      const auto file = backup().NextToRead(Now::Read());
      if (!file) break;
      const auto source = OpenSource(options.places[0].source, options.files.names);
      const Finding finding =
          ReadWhole(*source, *file, {options.files.contents}, stop).value_or(Finding{FileState::kWriting});
      board_->Post({{"contents", Clock::now(), Clock::now()}, ContentsLook{*file, finding}});
    }
    EXPECT_EQ(OpenFilesBelow("/"), open_before);
    return backup().Snapshot(Now::Read());
  }

  // Polls, and returns the state of the newest backup, whether any is restorable, and the text of the status card.
  std::string Result() {
    const BackupSnapshot snapshot = Poll();
    const Tri restorable = snapshot.recovery.has_valid_backup;
    const ReportCard card = StatusCardOf(snapshot, Now::Read());
    std::string text(snapshot.newest_state ? FileStateName(*snapshot.newest_state) : "none");
    text += restorable.IsUnknown() ? ", unknown. " : restorable.IsYes() ? ", restorable. " : ", lost. ";
    text += card.title + ". " + card.lead;
    for (auto& [heading, row] : card.rows) text += " " + heading + ": " + row;
    return text;
  }

  Backup& backup() { return board_->backup; }
  int reads = 0;  // In the last poll.

 private:
  struct Steps : EyeBoard<BackupEvidence> {
    explicit Steps(BackupOptions options) : backup(std::move(options)) {}
    Instant Begin(const std::string&, const Deadline&) override { return Clock::now(); }
    void Post(BackupEvidence evidence) override { backup.Step(evidence, Now::Read()); }
    Pace pace() override { return {}; }
    Backup backup;
  };
  static BackupOptions OptionsOf(const std::string& keys) {
    Fields fields = Fields::FromText("test.yml", "backups: [{name: orders, " + keys + "}]");
    const auto options = ReadBackups(fields);
    if (!options.ok()) throw std::invalid_argument(std::string(options.status().message()));
    return options->backups.at(0);
  }

  const std::shared_ptr<Steps> board_;
  std::vector<std::unique_ptr<Collector>> eyes_;
};
