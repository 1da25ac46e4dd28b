#pragma once
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "exporters/backup-status/page/page.h"
#include "tests/support/page.h"
#include "tests/support/times.h"

// Feeds an evaluator with observations at times that the test chooses. Times are hours after kMidnight, a midnight in
// UTC.

inline constexpr double kMidnight = 1'699'920'000;

inline BackupOptions OptionsFrom(const std::string& text) {
  Fields fields = Fields::FromText("test.yml", text);
  auto options = ReadBackups(fields);
  EXPECT_TRUE(options.ok()) << options.status();
  return options.ok() ? options->backups.at(0) : BackupOptions();
}

inline constexpr char kOrders[] = R"(
backups:
  - name: orders
    time_zone: UTC
    schedule: {cron: "0 */6 * * *", grace: 1h}
    files: {names: "orders_%Y%m%d_%H%M.sql.gz"}
    places:
      - {name: disk, target_site: onprem, directory: /var/backups/orders}
      - {name: vault, target_site: cloud, directory: /mnt/vault/orders, max_lag: 2h}
)";

inline Now HourNow(double hour) { return NowAt(kMidnight - kOrigin + hour * 3600); }

// The file of a run that began at that hour and took ten minutes.
inline BackupFile FileOf(double hour, std::int64_t bytes = 1'000'000) {
  const double start = kMidnight + hour * 3600;
  const CivilTime c = Zone().ToCivil(start);
  char name[64];
  snprintf(name, sizeof name, "orders_%04d%02d%02d_%02d%02d.sql.gz", c.year, c.month, c.day, c.hour, c.minute);
  return {name, bytes, start + 600, start, "v1"};
}

// Keeps the last observation of an eye.
class RecordingBoard : public EyeBoard<BackupEvidence> {
 public:
  Instant Begin(const std::string&, const Deadline&) override { return Clock::now(); }
  void Post(BackupEvidence seen) override { last = std::move(seen); }
  Pace pace() override { return {}; }
  std::optional<BackupEvidence> last;
};

class Watched {
 public:
  explicit Watched(const std::string& text = kOrders) : backup(OptionsFrom(text)) {}

  void List(double hour, const std::string& place, std::vector<BackupFile> files) {
    auto listing = std::make_shared<Listing>();
    listing->files = std::move(files);
    listing->space = Listing::Space{5e9, 20e9};
    listing->Sort();
    Post(hour, PlaceLook{place, absl::OkStatus(), listing});
  }
  void Fail(double hour, const std::string& place, absl::Status status) {
    Post(hour, PlaceLook{place, std::move(status), nullptr});
  }
  void Read(double hour, const BackupFile& file, FileState state = FileState::kValid,
            std::map<std::int64_t, std::string> etags = {}) {
    Post(hour, ContentsLook{file, Finding{state, 5 * file.bytes, std::move(etags)}});
  }
  void Run(double hour, const RunReport& report) { Post(hour, report); }
  // The files of the backups are intact, unless `info` says otherwise.
  void Pgbackrest(double hour, PgbackrestInfo info) {
    for (PgbackrestBackup& set : info.backups)
      if (set.data.state == FileState::kUnchecked) set.data.state = FileState::kValid;
    Post(hour, PgbackrestLook{info.status, std::make_shared<PgbackrestInfo>(info)});
  }
  // Segment n of timeline 1 was archived at hour n. The server is writing segment `written`.
  void Wal(double hour, const std::vector<std::uint64_t>& numbers, std::optional<std::uint64_t> written = {}) {
    auto archive = std::make_shared<WalArchive>();
    for (auto n : numbers) archive->segments[1][n] = kMidnight + 3600.0 * static_cast<double>(n);
    if (!numbers.empty()) archive->newest = archive->segments[1].rbegin()->second;
    archive->written = written;
    Post(hour, WalLook{absl::OkStatus(), archive});
  }
  Page Show(double hour) const {
    Samples samples;
    AddMetrics(backup.Snapshot(HourNow(hour)), HourNow(hour), samples);
    return ReadPage(RenderPage({&samples}, Format::kText));
  }

  ReportCard Card(double hour) const { return StatusCardOf(backup.Snapshot(HourNow(hour)), HourNow(hour)); }

  template <class Observation>
  void Post(double hour, Observation seen) {
    const Now now = HourNow(hour);
    backup.Step({{"eye", now.at, now.at}, std::move(seen)}, now);
  }

  Backup backup;
};
