#include "exporters/backup-status/eyes/folder.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>

#include "common/gzip.h"
#include "common/text/strings.h"
#include "exporters/backup-status/eyes/digest.h"
#include "exporters/backup-status/eyes/place_eye.h"
#include "exporters/backup-status/eyes/read_whole.h"
#include "exporters/backup-status/page/page.h"
#include "tests/exporters/backup-status/dumps.h"
#include "tests/exporters/backup-status/open_files.h"
#include "tests/support/files.h"

namespace folder_test {

using namespace std::chrono_literals;

class FolderTest : public testing::Test {
 protected:
  absl::StatusOr<Listing> List(const std::string& names = "*") { return Open(names)->List(Deadline::In(20s)); }
  std::unique_ptr<Source> Open(const std::string& names = "*") {
    return OpenSource({directory_.path()}, *FileNames::Parse(names));
  }
  std::vector<std::string> Names(const std::string& names) {
    auto listing = List(names);
    EXPECT_TRUE(listing.ok()) << listing.status();
    std::vector<std::string> found;
    if (listing.ok())
      for (auto& file : listing->files) found.push_back(file.name);
    return found;
  }
  std::optional<Finding> Read(const std::string& name) {
    auto source = Open();
    auto listing = source->List(Deadline::In(20s));
    const std::atomic<bool> stop = false;
    for (auto& file : listing->files)
      if (file.name == name) return ReadWhole(*source, file, {}, stop);
    ADD_FAILURE() << name << " is not listed";
    return std::nullopt;
  }
  void Write(const std::string& name, const std::string& text) { WriteText(directory_ / name, text); }

  TemporaryDirectory directory_;
};

TEST_F(FolderTest, ListsFilesWithMatchingNames) {
  Write("orders_20261215_0600.gz", "1");
  Write("orders_20261215_0000.gz", "12");
  Write("orders_20261215_1200.gz.partial", "1");
  Write("notes.txt", "1");
  mkdir((directory_ / "orders_20261215_1800.gz").c_str(), 0755);
  ASSERT_EQ(symlink("notes.txt", (directory_ / "orders_20261216_0000.gz").c_str()), 0);
  auto listing = List("orders_%Y%m%d_%H%M.gz");
  ASSERT_TRUE(listing.ok()) << listing.status();
  ASSERT_EQ(listing->files.size(), 2u);
  EXPECT_EQ(listing->files[0].name, "orders_20261215_0000.gz");
  EXPECT_EQ(listing->files[0].bytes, 2);
  EXPECT_EQ(listing->others, 2);
  ASSERT_TRUE(listing->space);
  EXPECT_GT(listing->space->total_bytes, listing->space->free_bytes);
}

// A log that keeps growing must not hide that the dumps have stopped.
TEST_F(FolderTest, TheDefaultPatternExcludesLogsAndScripts) {
  for (std::string name :
       {"orders.sql.gz", "backup.log", "backup.log.1", "backup.log-20261224", "backup.sh", "dump.err", "README.md"})
    Write(name, "1");
  EXPECT_THAT(Names("*"), testing::ElementsAre("orders.sql.gz"));
  EXPECT_EQ(Names("backup*").size(), 4u);
}

// Hidden files are those of rsync, of file managers and of trash cans; others belong to a backup, and are none.
TEST_F(FolderTest, HiddenAndCompanionFilesAreNotBackups) {
  Write("orders.sql.gz", "1");
  for (std::string folder : {".Trash-1000", "a", "a/.snapshots"})
    std::filesystem::create_directory(directory_ / folder);
  for (std::string name :
       {".orders.sql.gz.a1B2c3", ".DS_Store", "._orders.sql.gz", ".Trash-1000/old.sql.gz", "a/.snapshots/b.sql.gz",
        "orders.sql.gz.sha1", "orders.sql.gz.sha256sum", "orders.sql.gz.in_progress", "B2SUMS", "orders.sql.gz.sig"})
    Write(name, "1");
  for (std::string names : {"*", "**", "*.gz*"})
    EXPECT_THAT(Names(names), testing::ElementsAre("orders.sql.gz")) << names;
  EXPECT_THAT(Names(".Trash-*/*"), testing::ElementsAre(".Trash-1000/old.sql.gz"));
}

TEST_F(FolderTest, DescendsOnlyAsDeepAsThePattern) {
  mkdir((directory_ / "a").c_str(), 0755);
  mkdir((directory_ / "a/b").c_str(), 0755);
  for (std::string name : {"1.gz", "a/2.gz", "a/b/3.gz"}) Write(name, "x");
  EXPECT_THAT(Names("*.gz"), testing::ElementsAre("1.gz"));
  EXPECT_THAT(Names("*/*.gz"), testing::ElementsAre("a/2.gz"));
  EXPECT_THAT(Names("a/b/?.gz"), testing::ElementsAre("a/b/3.gz"));
}

TEST_F(FolderTest, AFailedListingNamesItsCause) {
  auto absent = OpenSource({directory_ / "absent"}, {})->List(Deadline::In(20s));
  EXPECT_EQ(SourceState(absent.status()), "not_found");
  EXPECT_THAT(std::string(absent.status().message()), testing::HasSubstr("absent: No such file"));
  Write("file", "");
  EXPECT_EQ(SourceState(OpenSource({directory_ / "file"}, {})->List(Deadline::In(20s)).status()), "misconfigured");
}

TEST_F(FolderTest, ReadingAFileYieldsItsFinding) {
  Write("good.sql.gz", Gzip(Dump()));
  Write("half.sql.gz", Gzip(Dump().substr(0, 9000)));
  EXPECT_EQ(Read("good.sql.gz"),
            (Finding{.state = FileState::kValid, .contents_bytes = std::ssize(Dump()), .data_bytes = 19782}));
  EXPECT_EQ(Read("half.sql.gz"), (Finding{FileState::kIncomplete, 9000, {}}));
}

TEST_F(FolderTest, ChecksumFilesAreVerified) {
  const std::string bytes = Gzip(Dump());
  Digest sha(Digest::kSha256), md5(Digest::kMd5);
  sha.Add(bytes);
  md5.Add(bytes);
  const std::string right = LowerHex(sha.Finish()), wrong = std::string(64, '0');
  for (std::string name : {"a", "b", "c", "d", "e"}) Write(name, bytes);
  Write("a.sha256", right + "  /tmp/a\n");
  Write("b.sha256", wrong + "\n");
  Write("c.md5", LowerHex(md5.Finish()) + " *c\r\n");
  Write("SHA256SUMS", wrong + "  other\n" + wrong + "  d\n" + right + "  e\n");
  EXPECT_EQ(Read("a")->state, FileState::kValid);
  EXPECT_EQ(Read("b")->state, FileState::kChecksumMismatch);
  EXPECT_EQ(Read("c")->state, FileState::kValid);
  EXPECT_EQ(Read("d")->state, FileState::kChecksumMismatch);
  EXPECT_EQ(Read("e")->state, FileState::kValid);
  // As BSD and macOS write it; and lists of any length.
  for (std::string name : {"f", "g", "h"}) Write(name, bytes);
  Write("f.sha256", "SHA256 (f) = " + wrong + "\n");
  std::string long_list;
  while (long_list.size() < 200'000) long_list += right + "  another\n";
  Write("SHA256SUMS", long_list + wrong + "  g\n");
  EXPECT_EQ(Read("f")->state, FileState::kChecksumMismatch);
  EXPECT_EQ(Read("g")->state, FileState::kChecksumMismatch);
  // As OpenSSL writes it, and under the names that people give.
  for (const std::string& line : {"SHA2-256(i)= " + wrong, "SHA256(i)= " + wrong, wrong + "  ./i"}) {
    Write("i", bytes);
    Write("i.sha256sum", line + "\n");
    EXPECT_EQ(Read("i")->state, FileState::kChecksumMismatch) << line;
  }
  Write("j", bytes);
  Write("j.sha1", std::string(40, '0') + "  j\n");
  EXPECT_EQ(Read("j")->state, FileState::kChecksumMismatch);
  // One that cannot be used is no reason to do without.
  Write("h.sha256", "?\n");
  EXPECT_EQ(Read("h")->state, FileState::kUnreadable);
  EXPECT_EQ(Read("h")->note, "h.sha256: holds no checksum of h");
  EXPECT_EQ(Read("h")->kind, FindingKind::kBadChecksumFile);
  // An opaque file is compared too, even if its decoder gives up after the first bytes.
  for (std::string head : {"age-encryption.org/v1\n", "\x28\xb5\x2f\xfd\x21\x07\x05"}) {
    const std::string opaque = head + std::string(600'000, 'x');
    sha.Add(opaque);
    Write("k", opaque);
    Write("k.sha256", LowerHex(sha.Finish()));
    EXPECT_EQ(Read("k")->state, FileState::kNotCheckable);
    Write("k.sha256", wrong);
    EXPECT_EQ(Read("k")->state, FileState::kChecksumMismatch);
  }
}

TEST(Listing, CountsTheFilesThatItOmits) {
  Listing listing;
  constexpr int kFiles = 25'000;
  for (int i = 0; i < kFiles; ++i) listing.Add({std::to_string(i), 2, 1.0 * i, 1.0 * i, ""});
  listing.Sort();
  EXPECT_EQ(listing.files.size(), Listing::kMaxFiles);
  EXPECT_EQ(listing.files.back().name, "24999");
  EXPECT_EQ(listing.omitted + static_cast<int>(listing.files.size()), kFiles);
  EXPECT_EQ(listing.oldest_omitted_start, 0);
  EXPECT_EQ(listing.omitted_bytes, 2.0 * listing.omitted);
}

// As AWS computes them: `md5sum`, and of parts the MD5 of their binary MD5s.
TEST(Etags, MatchThoseOfSingleAndMultipartUploads) {
  Etags etags({4, 100});
  for (std::string piece : {"0", "12345", "6789"}) etags.Add(piece);
  EXPECT_THAT(etags.Finish(), testing::ElementsAre(testing::Pair(0, "781e5e245d69b566979b86e28d23f2c7"),
                                                   testing::Pair(4, "61e3716e3a7767581863b67c4e785584-3"),
                                                   testing::Pair(100, "8e938564cd1410f0ec1c1781466a6738-1")));
}

TEST_F(FolderTest, AFileThatChangesIsNotJudged) {
  Write("a.sql", Dump());
  auto source = Open();
  auto listing = source->List(Deadline::In(20s));
  ASSERT_TRUE(listing.ok() && listing->files.size() == 1);
  Write("a.sql", Dump() + Dump());
  const std::atomic<bool> stop = false;
  EXPECT_FALSE(ReadWhole(*source, listing->files[0], {}, stop));
}

// The rate limit pauses a read between two pieces.
TEST_F(FolderTest, NoFileStaysOpenBetweenTwoPiecesOrAfterACall) {
  Write("a.sql", std::string(1 << 20, 'x'));
  const auto source = Open();
  const BackupFile file = source->List(Deadline::In(20s)).value().files.at(0);
  EXPECT_TRUE(source->TryToRead(file, Deadline::In(20s)).ok());
  EXPECT_THAT(OpenFilesBelow(directory_.path()), testing::IsEmpty());
  EXPECT_TRUE(source->ReadStart(file.name, 1, Deadline::In(20s)).ok());
  EXPECT_THAT(OpenFilesBelow(directory_.path()), testing::IsEmpty());
  int pieces = 0;
  const auto expect_closed = [&](std::string_view) {
    EXPECT_THAT(OpenFilesBelow(directory_.path()), testing::IsEmpty());
    ++pieces;
    return true;
  };
  const ReadOptions options;
  const std::atomic<bool> stop = false;
  EXPECT_TRUE(FileReader(*source, options, stop).Read(file, expect_closed).ok());
  EXPECT_GT(pieces, 1);
}

TEST_F(FolderTest, AFileThatIsRotatedDuringTheReadIsNotJudged) {
  for (const bool is_replaced : {false, true}) {
    std::string dump = Dump();
    dump.insert(dump.find('\n') + 1, std::string(1 << 20, '\n'));
    Write("a.sql", dump);
    const auto source = Open("a.sql");
    const BackupFile file = source->List(Deadline::In(20s)).value().files.at(0);
    ReadOptions options;
    options.on_progress = [&] {
      std::filesystem::rename(directory_ / "a.sql", directory_ / "old");
      if (is_replaced) Write("a.sql", dump);
    };
    const std::atomic<bool> stop = false;
    EXPECT_FALSE(ReadWhole(*source, file, options, stop)) << is_replaced;
  }
}

// Both --check-config=connect and the page describe what the folder holds instead.
TEST_F(FolderTest, APatternThatMatchesNothingIsReported) {
  auto look = [&](const std::string& names) {
    BackupOptions options;
    options.name = "orders";
    options.files.names = *FileNames::Parse(names);
    options.places.emplace_back();
    options.places[0].name = "disk";
    options.places[0].source.directory = directory_.path();
    auto board = MakeBoard(Backup(options));
    const Next next =
        PlaceEye(board, "disk", options.places[0].source, options.files.names, 1s, "").Look(Deadline::In(20s));
    const ReportCard card =
        board->With([](const Backup& backup) { return StatusCardOf(backup.Snapshot(Now::Read()), Now::Read()); });
    return std::string(next.status.message()) + " | " + (card.rows.empty() ? "" : card.rows[0].second);
  };
  using testing::AllOf, testing::HasSubstr;
  EXPECT_THAT(look("*.gz"), AllOf(testing::StartsWith(" | "), HasSubstr("disk is empty")));  // a new one
  for (std::string folder : {"lost+found", "2026", "2026/12"}) {
    EXPECT_EQ(look("*"), look("*.gz"));
    EXPECT_THAT(look("*"),
                HasSubstr(folder == "2026/12" ? "only folders, and `names` does not search them" : "disk is empty"));
    std::filesystem::create_directory(directory_ / folder);
  }
  EXPECT_THAT(look("%Y"), HasSubstr("append a pattern such as '/*.dump'"));
  for (int i = 0; i < 3; ++i) {
    const std::string name = "latest" + std::to_string(i) + ".gz";
    ASSERT_EQ(symlink("elsewhere", (directory_ / name).c_str()), 0);
    EXPECT_THAT(look("*.gz"),
                AllOf(HasSubstr("0 have other names, and " + std::to_string(i + 1) +
                                (i == 0 ? " is a symbolic link" : " are symbolic links")),
                      HasSubstr("has only symbolic links, which are not followed (" + std::to_string(i + 1))));
  }
  for (int i = 0; i < 3; ++i) {
    Write("dump" + std::to_string(i) + ".sql", "x");
    EXPECT_THAT(look("*.gz"), HasSubstr(std::to_string(i + 1) + (i == 0 ? " has another name" : " have other names") +
                                        ", and 3 are symbolic links"));
    EXPECT_THAT(look("*.xz"),
                HasSubstr("other names than configured (" + std::to_string(i + 1) + ") and symbolic links"));
  }
  EXPECT_THAT(look("*.sql"), testing::StartsWith(" | "));
}

}  // namespace folder_test
