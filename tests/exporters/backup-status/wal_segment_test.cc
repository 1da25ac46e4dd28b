// A segment that is cut off is found with few and small requests, and stays a gap until it is seen to be whole.
#include "exporters/backup-status/eyes/wal_segment.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "tests/exporters/backup-status/replay.h"
#include "tests/support/files.h"
#include "tests/support/process.h"

namespace wal_segment_test {

using enum SegmentState;
using testing::Contains;
using testing::HasSubstr;
using testing::Pair;

constexpr std::uint64_t kBytes = 1 << 20;

// One object. Like a bucket, it may return fewer bytes than were requested.
class StoredSegment : public Source {
 public:
  explicit StoredSegment(std::string stored) : Source(*FileNames::Parse("**")), stored_(std::move(stored)) {}
  SegmentState Check() {
    const BackupFile file{"segment", std::ssize(stored_), 1, 1, "e1"};
    return CheckSegment(*this, file, kBytes, true, Deadline::In(std::chrono::minutes(1))).value();
  }
  std::size_t bytes_read = 0;

 private:
  absl::StatusOr<std::size_t> Read(const BackupFile&, std::int64_t offset, char* to, std::size_t size,
                                   const Deadline&) override {
    const std::size_t got = stored_.copy(to, std::min<std::size_t>(size, 100'000), static_cast<std::size_t>(offset));
    bytes_read += got;
    return got;
  }
  absl::StatusOr<std::string> ReadStart(const std::string&, std::size_t bytes, const Deadline&) override {
    bytes_read += bytes;
    return stored_.substr(0, bytes);
  }
  absl::Status ForEach(const Visit&, const Deadline&) override { return {}; }
  absl::Status TryToRead(const BackupFile&, const Deadline&) override { return {}; }
  absl::Status Walk(const std::string&, Reach, const VisitFile&, const Deadline&) override { return {}; }

  const std::string stored_;
};

// The server fills the rest of a segment with zeros when it switches early.
std::string SegmentWith(std::size_t used_bytes) {
  std::string plain = std::string("\x10\xD1\x02", 3) + std::string(31, '\0') + '\x10' + std::string(5, '\0');
  std::mt19937 random(1);
  while (plain.size() < used_bytes) plain += std::to_string(random());
  plain.resize(kBytes);
  return plain;
}

std::string Piped(const std::string& input, const std::string& command) {
  const TemporaryDirectory work;
  WriteText(work / "in", input);
  const std::string script = "cd " + work.path() + " && " + command + " <in >out";
  EXPECT_EQ(RunCommand({"sh", "-c", script}, Deadline::In(std::chrono::seconds(60))).code, 0);
  return ReadText(work / "out");
}

TEST(WalSegment, ItsEndShowsThatItIsWhole) {
  for (const std::string command :
       {"gzip", "zstd", "zstd --no-check", "lz4", "lz4 --no-frame-crc", "xz -0", "bzip2", "cat"})
    for (const std::size_t used_bytes : {kBytes / 4, kBytes}) {
      SCOPED_TRACE(command + " " + std::to_string(used_bytes));
      const std::string whole = Piped(SegmentWith(used_bytes), command);
      StoredSegment segment(whole);
      EXPECT_EQ(segment.Check(), kWhole);
      EXPECT_LT(segment.bytes_read, command.starts_with("zstd") && used_bytes == kBytes ? 263'000 : 300);
      for (const std::size_t bytes : {std::size_t{100}, whole.size() / 2, whole.size() / 2 + 1, whole.size() - 20})
        EXPECT_EQ(StoredSegment(whole.substr(0, bytes)).Check(), kBroken) << bytes;
    }
}

TEST(WalSegment, OneWithoutContentsIsBroken) {
  for (const std::string command : {"gzip", "zstd", "lz4", "xz", "bzip2"})
    EXPECT_EQ(StoredSegment(Piped("", command)).Check(), kBroken) << command;
  EXPECT_EQ(StoredSegment(std::string(5000, '\0')).Check(), kBroken);
}

TEST(WalSegment, AnEncryptedOneIsOpaqueAndNotDownloaded) {
  StoredSegment segment("Salted__" + std::string(kBytes / 2, '\x55'));
  EXPECT_EQ(segment.Check(), kOpaque);
  EXPECT_LT(segment.bytes_read, 300);
}

// The base backup begins in segment 1. Segment n was archived at hour n, and the third is in the given state.
class WalDoubts : public testing::Test {
 protected:
  static constexpr char kConfig[] = "backups: [{name: a, pgbackrest: {stanza: a}, wal: {directory: /wal}}]";

  void Poll(double hour, std::optional<SegmentState> third, std::uint64_t base = 1) {
    auto archive = std::make_shared<WalArchive>();
    for (std::uint64_t n = 1; n <= 5; ++n) {
      const double archived = kMidnight + 3600.0 * static_cast<double>(n);
      archive->Add({1, n}, n == 3 ? SegmentFile{third.value_or(kWhole), archived + third_delay_seconds_}
                                  : SegmentFile{kWhole, archived});
    }
    watched_.Post(hour, third ? WalLook{{}, archive} : WalLook{absl::UnavailableError("no response"), nullptr});
    const std::string first = WalName(1, base, 16 << 20);
    const double start = kMidnight + 3600.0 * static_cast<double>(base) - 60;
    watched_.Pgbackrest(hour, {{}, {{.start = start, .stop = start + 1, .first_wal = first}}});
    watched_.Post(hour, ReportLook{});
  }
  void Restart(double hour) {
    const std::string saved = watched_.backup.Save(HourNow(hour));
    watched_ = Watched(kConfig);
    ASSERT_TRUE(watched_.backup.Restore(saved, HourNow(hour)).ok());
  }
  std::optional<double> Missing(double hour) const { return watched_.Show(hour).Get("backup_wal_missing_segments"); }
  double HourOfRecovery(double hour) const {
    return (watched_.backup.Snapshot(HourNow(hour)).wal_recovery_point.value() - kMidnight) / 3600;
  }

  Watched watched_{kConfig};
  double third_delay_seconds_ = 0;
};

TEST_F(WalDoubts, AnUncheckedSegmentHasNotPassed) {
  for (const auto& [state, words, hour] : {std::tuple(kPending, "yet to be read", 2), {kOpaque, "encrypted", 5}}) {
    Poll(6, state);
    EXPECT_EQ(watched_.Card(6).title, "The backup of a was made");
    EXPECT_THAT(watched_.Card(6).rows, Contains(Pair("Not checked", HasSubstr(words))));
    EXPECT_EQ(HourOfRecovery(6), hour);
    EXPECT_EQ(Missing(6), 0);
  }
  Poll(6, kPending, 4);
  EXPECT_EQ(watched_.Card(6).title, "The backup of a is good") << "the newest base backup does not need it";
}

TEST_F(WalDoubts, ABrokenSegmentStaysAGapUntilItIsWhole) {
  Poll(6, kBroken);
  EXPECT_THAT(watched_.Card(6).lead, HasSubstr("cut off"));
  double hour = 6;
  for (const std::optional<SegmentState> state : {std::optional(kPending), {kOpaque}, {}}) {
    Restart(++hour);
    EXPECT_EQ(Missing(hour), 1);
    Poll(hour, state);
    EXPECT_EQ(Missing(hour), 1);
    EXPECT_EQ(watched_.Card(hour).runbook, "BackupWalGap");
  }
  Poll(10, kWhole);
  EXPECT_EQ(Missing(10), 0);
  EXPECT_EQ(HourOfRecovery(10), 5);
}

TEST_F(WalDoubts, APrivateSegmentMayBeEmptyWhileItIsWritten) {
  Poll(6, kBroken);
  third_delay_seconds_ = 1;
  Poll(7, kOpaque);
  EXPECT_EQ(Missing(7), 0);
}

TEST_F(WalDoubts, ALaterBaseBackupEndsAGapInAnArchiveThatCannotBeRead) {
  Poll(6, kBroken);
  Poll(7, std::nullopt);
  EXPECT_EQ(Missing(7), 1);
  Poll(8, std::nullopt, 8);
  EXPECT_EQ(Missing(8), std::nullopt);
}

}  // namespace wal_segment_test
