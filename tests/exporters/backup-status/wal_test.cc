#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/fsuid.h>
#include <sys/stat.h>

#include <filesystem>

#include "exporters/backup-status/eyes/wal_eye.h"
#include "exporters/backup-status/eyes/wal_server.h"
#include "exporters/backup-status/wal_reach.h"
#include "tests/exporters/backup-status/replay.h"
#include "tests/exporters/backup-status/wal_server_peer.h"
#include "tests/support/dump_files.h"
#include "tests/support/files.h"
#include "tests/support/process.h"
#include "tests/support/sanitizer.h"
#include "tests/support/scoped_variables.h"
#include "tests/support/wait.h"

namespace wal_test {

TEST(WalNames, PostgresAndPgbackrestNamesAreParsed) {
  const std::string sha = "-0123456789abcdef0123456789abcdef01234567";
  for (std::string name :
       {"0000000A0000000200000006", "15-1/0000000A00000002/0000000A0000000200000006", "0000000A0000000200000006.gz"}) {
    auto wal = ParseWalName(name);
    ASSERT_TRUE(wal) << name;
    EXPECT_EQ(wal->kind, WalFile::kSegment);
    EXPECT_EQ(wal->timeline, 10u);
    EXPECT_EQ(wal->Number(16 << 20), 2u * 256 + 6);
    EXPECT_EQ(wal->Number(64 << 20), 2u * 64 + 6);
  }
  EXPECT_TRUE(ParseWalName("000000010000000000000001" + sha + ".lz4"));
  EXPECT_EQ(ParseWalName("00000002.history")->kind, WalFile::kHistory);
  EXPECT_EQ(ParseWalName("000000010000000000000006.00000028.backup")->kind, WalFile::kBackup);
  for (std::string name : {"", "000000010000000000000006.partial", "00000001000000000000000g", "archive.info",
                           "000000010000000000000006.tmp", "000000010000000000000006-12"})
    EXPECT_FALSE(ParseWalName(name)) << name;
  EXPECT_EQ(WalName(10, 2 * 256 + 6, 16 << 20), "0000000A0000000200000006");
}

TEST(WalNames, AreThoseOfTheRestoreDrill) {
  for (const auto& [file, requested] : ArchivedNames()) {
    const std::optional<WalFile> wal = ParseWalName(file);
    EXPECT_EQ(wal && wal->kind != WalFile::kBackup, !requested.empty()) << file;
  }
}

TEST(WalNames, AHistoryHasABranchInEachLine) {
  EXPECT_THAT(ParseWalHistory("1\t0/7000000\tno recovery target specified\n\n2\t1/A0\treason\n"),
              testing::ElementsAre(WalBranch{1, 0x7000000}, WalBranch{2, (std::uint64_t{1} << 32) + 0xA0}));
  EXPECT_TRUE(ParseWalHistory("nothing").empty());
}

class WalTest : public testing::Test {
 protected:
  // Segments of a timeline; each came 10 s after the one before it.
  void Have(std::uint32_t timeline, std::uint64_t first, std::uint64_t last) {
    for (std::uint64_t n = first; n <= last; ++n)
      archive_.segments[timeline][n] = 1000.0 + 10.0 * static_cast<double>(n);
  }
  WalChain Follow(const std::vector<BaseBackup>& backups = {}, double now = 1e6, double grace = 600) {
    auto chain = FollowWal(archive_, backups, grace, now);
    EXPECT_TRUE(chain);
    return chain.value_or(WalChain());
  }
  std::optional<double> Until(const BaseBackup& base, const WalChain& chain) const {
    const std::optional<WalReach> reach = ReachesOf({base}, archive_, chain, 1e6).at(0);
    return reach ? std::optional(reach->until) : std::nullopt;
  }
  WalArchive archive_;
};

TEST_F(WalTest, AnEmptyArchiveHasNoChain) { EXPECT_FALSE(FollowWal(archive_, {}, 600, 1e6)); }

TEST_F(WalTest, ACompleteChainHasNoGap) {
  Have(1, 3, 20);
  const WalChain chain = Follow({{1, 5, 1060}, {1, 12, 1130}});
  EXPECT_EQ(chain.missing, 0u);
  EXPECT_EQ(Until({1, 5}, chain), 1200);
  EXPECT_EQ(chain.window_start, 1060);
}

TEST_F(WalTest, AGapAfterTheNewestBackupEndsEveryRecovery) {
  Have(1, 3, 9);
  Have(1, 14, 20);
  const WalChain chain = Follow({{1, 5, 1060}});
  EXPECT_EQ(chain.missing, 4u);
  EXPECT_EQ(chain.first_missing, "00000001000000000000000A");
  EXPECT_EQ(Until({1, 5}, chain), 1090);
  EXPECT_EQ(chain.window_start, std::nullopt);
}

TEST_F(WalTest, AGapBeforeTheNewestBackupOnlyShortensTheWindow) {
  Have(1, 3, 9);
  Have(1, 14, 20);
  const WalChain chain = Follow({{1, 5, 1060}, {1, 15, 1160}, {1, 17, 1180}});
  EXPECT_EQ(chain.missing, 0u);
  EXPECT_EQ(chain.window_start, 1160);
}

TEST_F(WalTest, SegmentsBetweenTheBaseBackupAndTheOldestSegmentAreMissing) {
  Have(1, 18, 20);
  const WalChain chain = Follow({{1, 10, 1100}});
  EXPECT_EQ(chain.missing, 8u);
  EXPECT_EQ(chain.first_missing, "00000001000000000000000A");
  EXPECT_EQ(Until({1, 10}, chain), std::nullopt);
  EXPECT_EQ(chain.window_start, std::nullopt);
  EXPECT_EQ(Follow({{1, 10, 1100}, {1, 18, 1180}}).missing, 0u);
  EXPECT_EQ(Follow({{1, 21, 1210}}).missing, 0u);  // Its first segment is yet to be archived.
  EXPECT_EQ(Follow().missing, 0u);
}

TEST_F(WalTest, TheWholeTimelineOfTheBaseBackupMayBeDeleted) {
  Have(2, 18, 20);
  EXPECT_EQ(Follow({{1, 10, 1100}}).missing, 8u);
  archive_.branches[2] = {1, 15 * (std::uint64_t{16} << 20)};
  EXPECT_EQ(Follow({{1, 10, 1100}}).missing, 8u);
  EXPECT_EQ(Follow({{1, 10, 1100}}).first_missing, "00000001000000000000000A");
  EXPECT_GT(Follow({{1, 19, 1190}}).missing, 0u);  // It was made on the abandoned end of timeline 1.
}

TEST_F(WalTest, ATimelineContinuesWhereItBranchedOff) {
  Have(1, 3, 12);  // 10 to 12 belong to the old leader alone
  Have(2, 10, 20);
  archive_.branches[2] = {1, 10 * (std::uint64_t{16} << 20) + 77};
  EXPECT_EQ(Follow({{1, 5, 1060}}).missing, 0u);
  // A backup of the abandoned end of timeline 1 leads nowhere.
  EXPECT_EQ(Follow({{1, 11, 1120}}).window_start, std::nullopt);
  archive_.segments[2].erase(10);
  EXPECT_EQ(Follow({{1, 5, 1060}}).first_missing, "00000002000000000000000A");
  archive_.segments[1].erase(9);
  EXPECT_EQ(Follow({{1, 5, 1060}}).missing, 2u);
  EXPECT_EQ(Follow({{1, 5, 1060}}).first_missing, "000000010000000000000009");
}

// Two failovers within one segment: of the timeline between them there is only a history.
TEST_F(WalTest, ATimelineMayEndInTheSegmentInWhichItBegan) {
  Have(1, 3, 10);
  Have(3, 10, 20);
  const std::uint64_t ten = 10 * (std::uint64_t{16} << 20);
  archive_.branches = {{2, {1, ten + 77}}, {3, {2, ten + 900}}};
  EXPECT_EQ(Follow({{1, 5, 1060}}).missing, 0u);
  EXPECT_EQ(Follow({{1, 5, 1060}}).window_start, 1060);
  archive_.segments[1].erase(8);
  EXPECT_EQ(Follow({{1, 5, 1060}}).first_missing, "000000010000000000000008");
}

TEST_F(WalTest, WithAnOpaqueHistoryATimelineBeginsWithItsFirstSegment) {
  Have(1, 3, 12);
  Have(2, 10, 20);
  archive_.opaque_histories = {2};
  EXPECT_EQ(Follow({{1, 5, 1060}}).missing, 0u);
}

TEST_F(WalTest, ALostHistoryFileEndsTheRecoveryOfEarlierBackups) {
  Have(1, 3, 9);
  Have(3, 10, 20);
  archive_.branches[3] = {1, 10 * archive_.segment_bytes};
  const WalChain chain = Follow({{1, 5, 1060}});
  EXPECT_EQ(chain.missing, 1u);
  EXPECT_EQ(chain.first_missing, "00000002.history");
  EXPECT_EQ(Until({1, 5}, chain), 1090);
  EXPECT_EQ(Follow({{1, 5, 1060}}, 1201).missing, 0u) << "it may still arrive";
  EXPECT_EQ(Follow({{1, 5, 1060}, {3, 12, 1130}}).missing, 0u);
}

TEST_F(WalTest, ATimelineThatThePrimaryHasOvertakenIsADeadEnd) {
  Have(1, 3, 20);
  Have(2, 10, 11);
  archive_.branches[2] = {1, 10 * archive_.segment_bytes};
  const WalChain chain = Follow({{1, 5, 1060}});
  EXPECT_EQ(chain.dead_end, 2u);
  EXPECT_EQ(chain.missing, 1u);
  EXPECT_EQ(Until({1, 5}, chain), 1090);
  EXPECT_EQ(chain.newest, 1200);
  // After a real recovery to an earlier time, the new timeline has the latest segment.
  archive_.segments[2][12] = 1300;
  EXPECT_EQ(Follow({{1, 5, 1060}}).missing, 0u);
}

TEST_F(WalTest, AStrayHistoryFileSpoilsLaterBackups) {
  Have(1, 3, 20);
  archive_.branches[2] = {1, 10 * archive_.segment_bytes};
  EXPECT_EQ(Follow({{1, 5, 1060}}).missing, 0u);
  EXPECT_EQ(Follow({{1, 15, 1160}}).dead_end, 2u);
  EXPECT_EQ(Until({1, 15}, Follow({{1, 15, 1160}})), std::nullopt);
}

TEST_F(WalTest, SegmentsMayComeInAnyOrderForAWhile) {
  Have(1, 3, 18);
  Have(1, 20, 20);
  EXPECT_EQ(Follow({}, 1210, 600).missing, 0u);
  EXPECT_EQ(Until({1, 5}, Follow({}, 1210, 600)), 1180) << "a recovery ends there all the same";
  EXPECT_EQ(Follow({}, 1801, 600).missing, 1u);
}

// pg_upgrade restarts at timeline 1, and continues the segment numbers.
TEST_F(WalTest, AfterAnUpgradeTheNewClusterCounts) {
  Have(1, 3, 9);
  Have(5, 9, 20);
  EXPECT_EQ(Follow().timeline, 5u);
  Have(1, 21, 30);
  const WalChain chain = Follow({{5, 12, 1130}, {1, 23, 1240}});
  EXPECT_EQ(chain.timeline, 1u);
  EXPECT_EQ(chain.missing, 0u);
  EXPECT_EQ(chain.newest, 1300);
  EXPECT_EQ(chain.window_start, 1240);
}

// It always leaves some numbers out. What the new cluster writes leads on from no base backup of the old one.
TEST_F(WalTest, AnUpgradeOnTheSameTimelineNeedsANewBaseBackup) {
  Have(1, 1, 5);
  Have(1, 11, 14);  // as pg_upgrade of PostgreSQL 15 left it
  const WalChain before = Follow({{1, 4, 1040}});
  EXPECT_EQ(before.missing, 5u);
  EXPECT_EQ(Until({1, 4}, before), 1050);
  const WalChain after = Follow({{1, 4, 1040}, {1, 12, 1120}});
  EXPECT_EQ(after.missing, 0u);
  EXPECT_EQ(Until({1, 12}, after), 1140);
  EXPECT_EQ(after.window_start, 1120);
}

TEST_F(WalTest, AnOldPrimaryThatStillRunsDoesNotCount) {
  Have(1, 3, 40);
  Have(2, 9, 20);
  archive_.branches = {{2, {1, 9 * (std::uint64_t{16} << 20)}}};
  EXPECT_EQ(Follow().timeline, 2u);
}

// Polls an archive in a real folder.
class WalFolderTest : public testing::Test {
 protected:
  // Each came a second after the one before it, an hour ago. `bytes` of 0: it is compressed.
  void Put(const std::string& name, std::uint64_t bytes = 0) {
    const std::filesystem::path path = directory_ / name;
    std::filesystem::create_directories(path.parent_path());
    WriteText(path, "x");
    if (bytes > 0) std::filesystem::resize_file(path, bytes);  // sparse
    std::filesystem::last_write_time(path, begin_ + std::chrono::seconds(++files_));
  }
  WalLook Poll() {
    WalOptions options;
    options.source.directory = directory_.path();
    options.segment_bytes = 16 << 20;
    options.server = server_;
    auto recorder = std::make_shared<RecordingBoard>();
    WalEye(recorder, options).Look(Deadline::In(std::chrono::seconds(20)));
    return std::get<WalLook>(recorder->last->seen);
  }
  // What a new eye sees: missing segments, the first of them, and of how many bytes each is.
  using Seen = std::tuple<std::uint64_t, std::string, std::uint64_t>;
  Seen Look() {
    written_.reset();
    const auto archive = Poll().archive;
    auto chain = archive ? FollowWal(*archive, {}, 0, 1e12) : std::nullopt;
    EXPECT_TRUE(chain);
    if (archive) written_ = archive->written;
    return chain ? Seen{chain->missing, chain->first_missing, archive->segment_bytes} : Seen();
  }
  TemporaryDirectory directory_;
  const std::filesystem::file_time_type begin_ = std::filesystem::file_time_type::clock::now() - std::chrono::hours(1);
  int files_ = 0;
  std::string server_;
  std::optional<std::uint64_t> written_;
};

// A young archive of compressed segments shows nothing: no log has ended yet.
TEST_F(WalFolderTest, TheServersSegmentSizeTakesPrecedence) {
  for (std::uint64_t bytes = 1 << 20; bytes <= 1 << 30; bytes *= 2) {
    const WalServerPeer peer([&](const std::string&) {
      return WalServerPeer::Result({std::to_string(3 * bytes + 77), std::to_string(bytes)});
    });
    server_ = peer.server();
    for (std::uint64_t n : {1, 2}) Put(WalName(1, n, bytes) + ".zst");
    EXPECT_EQ(Look(), Seen(0, "", bytes));
    EXPECT_EQ(written_, 3u);
  }
  // The archive is still checked if the server does not respond.
  const Peer closing([](const Socket&) {});
  server_ = WalServerPeer::ServerAt(closing.port());
  EXPECT_EQ(Look(), Seen(0, "", 16 << 20));
  EXPECT_EQ(written_, std::nullopt);
}

TEST_F(WalFolderTest, AFailedQueryForTheSystemIdentifierIsReported) {
  Put(WalName(1, 1, 16 << 20) + ".zst");
  // A provider may have revoked the function, and the server then says so.
  for (const std::string may_call : {"t", "f"}) {
    const WalServerPeer peer([&](const std::string& statement) {
      if (statement.find("system_identifier") != statement.npos) return WalServerPeer::Error("no control file");
      return WalServerPeer::Result({"33554432", "16777216", "0", may_call});
    });
    server_ = peer.server();
    const WalLook look = Poll();
    EXPECT_EQ(look.server_status.ok(), may_call == "f") << look.server_status;
    EXPECT_EQ(look.archive->written, 2u);
  }
}

TEST(WalServer, APollLogsInOnceAndLogsOut) {
  const WalServerPeer peer([](const std::string& statement) {
    if (statement.find("system_identifier") != statement.npos) return WalServerPeer::Result({"-2"});
    return WalServerPeer::Result({"33554432", "16777216", "300", "t"});
  });
  const auto state = QueryWalServer(peer.server(), Deadline::In(std::chrono::minutes(1)));
  ASSERT_TRUE(state.ok()) << state.status();
  EXPECT_EQ(state->archive_timeout, std::chrono::minutes(5));
  EXPECT_EQ(state->system_id.value_or(0), std::numeric_limits<std::uint64_t>::max() - 1);
  EXPECT_EQ(peer.logins(), 1);
  EXPECT_TRUE(Eventually([&] { return peer.logouts() == 1; }));
}

TEST(WalServer, AnythingButOneRowWithAPositionIsAnError) {
  const std::vector<std::string> row = {"33554432", "16777216", "300", "f"};
  for (const std::string& response : {WalServerPeer::Result(row, 0), WalServerPeer::Result(row, 2),
                                      WalServerPeer::Result({}), WalServerPeer::Error("two\nlines")}) {
    const WalServerPeer peer([&](const std::string&) { return response; });
    const absl::Status status = QueryWalServer(peer.server(), Deadline::In(std::chrono::minutes(1))).status();
    EXPECT_THAT(std::string(status.message()), testing::MatchesRegex("wal.server: [^\n]+"));
  }
}

TEST(WalServer, AnErrorDoesNotRepeatThePassword) {
  const ScopedVariables variables(ScopedVariables::Values{{"PGPASSWORD", "Tr0ub4dor&3x"}});
  const WalServerPeer peer([](const std::string&) { return WalServerPeer::Error("Tr0ub4dor&3x has expired"); });
  EXPECT_EQ(QueryWalServer(peer.server(), Deadline::In(std::chrono::minutes(1))).status().message(),
            "wal.server: *** has expired");
}

TEST(WalServer, ASilentServerIsLeftAtTheDeadline) {
  std::atomic<bool> is_closed = false;
  const Peer before_login([&](const Socket& s) {
    AwaitClose(s);
    is_closed = true;
  });
  const WalServerPeer after_login([](const std::string&) { return ""; });
  const Instant begin = Clock::now();
  for (const std::string& server : {WalServerPeer::ServerAt(before_login.port()), after_login.server()})
    EXPECT_TRUE(
        absl::IsDeadlineExceeded(QueryWalServer(server, Deadline::In(std::chrono::milliseconds(300))).status()));
  EXPECT_TRUE(Eventually([&] { return is_closed && after_login.logouts() == 1; }));
  EXPECT_LT(Clock::now() - begin, kSlower * std::chrono::seconds(2));
}

TEST(WalServer, ASilentQueryForTheSystemIdentifierLeavesThePosition) {
  const WalServerPeer peer([](const std::string& statement) {
    const bool is_silent = statement.find("system_identifier") != statement.npos;
    return is_silent ? "" : WalServerPeer::Result({"33554432", "16777216", "0", "t"});
  });
  const auto state = QueryWalServer(peer.server(), Deadline::In(kSlower * std::chrono::milliseconds(500)));
  ASSERT_TRUE(state.ok()) << state.status();
  EXPECT_EQ(state->position_bytes, 33554432u);
  EXPECT_TRUE(absl::IsDeadlineExceeded(state->system_id.status()));
}

// A service file that is a named pipe blocks libpq, as a hanging mount does.
TEST(WalServer, StuckLoginsAreBoundedAndPollsResumeAfterThem) {
  const WalServerPeer peer([](const std::string&) { return WalServerPeer::Result({"1", "16777216", "0", "f"}); });
  const TemporaryDirectory directory;
  const std::string file = directory / "services";
  ASSERT_EQ(mkfifo(file.c_str(), 0600), 0);
  Descriptor writer(open(file.c_str(), O_RDWR | O_CLOEXEC));
  const ScopedVariables variables(ScopedVariables::Values{{"PGSERVICEFILE", file}});
  const auto poll = [&](Duration timeout) {
    return QueryWalServer("service=shop " + peer.server(), Deadline::In(timeout)).status();
  };
  for (int i = 0; i < 8; ++i)
    EXPECT_EQ(poll(std::chrono::milliseconds(20)).message(), "wal.server: login: no response");
  EXPECT_THAT(std::string(poll(std::chrono::minutes(1)).message()), testing::HasSubstr("earlier ones are stuck"));
  std::filesystem::remove(file);
  WriteText(file, "[shop]\n");
  writer.Close();
  EXPECT_TRUE(Eventually([&] { return poll(std::chrono::minutes(1)).ok(); }));
}

TEST_F(WalFolderTest, AFileThatCannotBeReadIsReported) {
  Put(WalName(1, 1, 16 << 20) + ".zst");
  EXPECT_TRUE(Poll().status.ok());
  Put("00000002.history", 5 << 20);  // It exceeds the limit for such a file.
  const WalLook look = Poll();
  EXPECT_FALSE(look.status.ok());
  EXPECT_EQ(look.archive->segments.size(), 1u);
}

TEST_F(WalFolderTest, PrivateSegmentsAreOnlyANote) {
  const std::string segment = WalName(1, 1, 16 << 20) + ".zst";
  Put(segment);
  EXPECT_FALSE(Poll().archive->is_only_listed);
  std::filesystem::permissions(directory_.path(), std::filesystem::perms::all);
  std::filesystem::permissions(directory_ / segment, std::filesystem::perms::none);
  const auto user = static_cast<uid_t>(setfsuid(65534));  // This takes away the privileges of root.
  const WalLook look = Poll();
  setfsuid(user);
  EXPECT_TRUE(look.status.ok()) << look.status;
  Watched watched("backups: [{name: a, wal: {directory: /wal}}]");
  watched.Post(1, look);
  const std::vector<Caveat> caveats = CaveatsOf(watched.backup.Snapshot(HourNow(1)));
  EXPECT_EQ(caveats.size(), 1u);
}

TEST_F(WalFolderTest, PrivateSegmentsKeepNoOtherFromBeingChecked) {
  const auto path = [&](std::uint64_t number) { return directory_ / (WalName(1, number, 16 << 20) + ".gz"); };
  for (std::uint64_t number = 1; number <= 8; ++number) WriteText(path(number), "x");
  WriteText(path(2), "\x1f\x8b\x08");
  std::filesystem::permissions(directory_.path(), std::filesystem::perms::all);
  for (std::uint64_t number = 1; number <= 8; ++number) {
    using enum std::filesystem::perms;
    std::filesystem::permissions(path(number), number >= 3 && number <= 7 ? none : all);
    std::filesystem::last_write_time(path(number), begin_ + std::chrono::seconds(number));
  }
  const auto recorder = std::make_shared<RecordingBoard>();
  WalEye eye(recorder, OptionsFrom("backups: [{name: a, wal: {directory: " + directory_.path() + "}}]").wal.value());
  const auto poll = [&] {
    const auto user = static_cast<uid_t>(setfsuid(65534));
    EXPECT_TRUE(eye.Look(Deadline::In(std::chrono::seconds(20))).status.ok());
    setfsuid(user);
    return FollowWal(*std::get<WalLook>(recorder->last->seen).archive, {}, 0, 1e12).value();
  };
  const WalChain chain = poll();
  EXPECT_EQ(chain.pending, 0u);
  EXPECT_EQ(chain.first_missing, WalName(1, 2, 16 << 20));
}

TEST_F(WalFolderTest, AnEmptyHistoryFileIsMissing) {
  Put(WalName(2, 1, 16 << 20) + ".zst");
  WriteText(directory_ / "00000002.history", "");
  EXPECT_THAT(Poll().archive->opaque_histories, testing::IsEmpty());
}

TEST_F(WalFolderTest, TheSegmentSizeIsInferredFromTheFiles) {
  for (std::uint64_t bytes = 1 << 20; bytes <= 1 << 30; bytes *= 2)
    for (bool compressed : {false, true}) {
      const std::uint64_t next_log = 3 * ((std::uint64_t{1} << 32) / bytes);
      const std::string ending = compressed ? ".gz" : "";
      for (std::uint64_t n = next_log - 3; n < next_log + 4; ++n)
        Put(WalName(1, n, bytes) + ending, compressed ? 0 : bytes);
      EXPECT_EQ(Look(), Seen(0, "", bytes)) << compressed;
      const std::string lost = WalName(1, next_log + 1, bytes);
      std::filesystem::remove(directory_ / (lost + ending));
      EXPECT_EQ(Look(), Seen(1, lost, bytes)) << compressed;
      for (auto& file : std::filesystem::directory_iterator(directory_.path())) std::filesystem::remove_all(file);
    }
}

// In each folder the same names, whatever the order in which a file system lists them.
TEST_F(WalFolderTest, ClustersOfOneStanzaStayApart) {
  constexpr std::uint64_t kBytes = 16 << 20;
  auto name = [&](std::string cluster, std::uint64_t n) {
    return cluster + "/0000000100000000/" + WalName(1, n, kBytes) + ".lz4";
  };
  for (std::string cluster : {"9.6-1", "13-2", "15-9", "18-10"}) {
    Put(cluster + "/00000001.history");
    for (std::uint64_t n : {4, 5, 7, 8}) Put(name(cluster, n));  // without the sixth
    EXPECT_EQ(Look(), Seen(1, WalName(1, 6, kBytes), kBytes)) << cluster;
    Put(name(cluster, 6));
    EXPECT_EQ(Look(), Seen(0, "", kBytes)) << cluster;
    std::filesystem::remove(directory_ / name(cluster, 7));  // the next cluster does not care
  }
}

TEST_F(WalFolderTest, DatedFoldersAreNotClusters) {
  constexpr std::uint64_t kBytes = 16 << 20;
  std::uint64_t n = 4;
  for (std::string folder : {"2026-12-30", "2026-12-31", "2027-01-01", "2027-01", "26-12", "27-01"}) {
    Put(folder + "/" + WalName(1, n++, kBytes) + ".gz");
    Put(folder + "/" + WalName(1, n++, kBytes) + ".gz");
    EXPECT_EQ(Look(), Seen(0, "", kBytes)) << folder;
  }
  std::filesystem::remove_all(directory_ / "2027-01-01");
  EXPECT_EQ(Look(), Seen(2, WalName(1, 8, kBytes), kBytes));
}

TEST_F(WalFolderTest, AnEmptyArchiveIsReported) {
  auto recorder = std::make_shared<RecordingBoard>();
  WalOptions options;
  options.source.directory = directory_.path();
  const Next next = WalEye(recorder, options).Look(Deadline::In(std::chrono::seconds(20)));
  EXPECT_TRUE(absl::IsNotFound(next.status)) << next.status;
}

TEST_F(WalFolderTest, SegmentsMayBeCompressedAndEncryptedInManyWays) {
  for (std::string ending : {".snappy", ".lzo", ".zstd", ".gz.gpg", ".zst.age"}) {
    for (std::uint64_t n : {2, 3, 5}) Put(WalName(1, n, 16 << 20) + ending);
    EXPECT_EQ(std::get<0>(Look()), 1u) << ending;
    for (auto& file : std::filesystem::directory_iterator(directory_.path())) std::filesystem::remove(file);
  }
}

TEST_F(WalFolderTest, EmptyAndShortSegmentsAreMissing) {
  constexpr std::uint64_t kBytes = 16 << 20;
  for (std::uint64_t n : {2, 6}) Put(WalName(1, n, kBytes), kBytes);
  Put(WalName(1, 3, kBytes), kBytes / 2);
  Put(WalName(1, 4, kBytes), 8192);
  WriteText(directory_ / (WalName(1, 5, kBytes) + ".gz"), "");
  EXPECT_EQ(Look(), Seen(3, WalName(1, 3, kBytes), kBytes));
  Put(WalName(1, 7, kBytes), 16'333);  // Barman has begun to compress, so short files prove nothing.
  EXPECT_EQ(Look(), Seen(1, WalName(1, 5, kBytes), kBytes));
}

TEST_F(WalFolderTest, ACompressedSegmentThatIsCutOffIsMissing) {
  constexpr std::uint64_t kBytes = 1 << 20;
  std::string plain = std::string("\x10\xD1\x02", 3) + std::string(31, '\0') + '\x10' + std::string(5, '\0');
  while (plain.size() < kBytes / 4) plain += std::to_string(plain.size());
  plain.resize(kBytes);
  const TemporaryDirectory work;
  WriteText(work / "in", plain);
  // Barman adds no ending, and a gzip file of two members does not end with its whole size.
  for (const auto& [command, ending] : {std::pair<std::string, std::string>("gzip", ".gz"),
                                        {"gzip", ""},
                                        {"cat", ""},
                                        {"(head -c 4096 | gzip; tail -c +4097 in | gzip)", ".gz"},
                                        {"zstd", ".zst"},
                                        {"lz4", ".lz4"},
                                        {"lz4 -l", ".lz4"},
                                        {"xz", ".xz"},
                                        {"bzip2", ".bz2"}}) {
    SCOPED_TRACE(command + ending);
    const std::string script = "cd " + work.path() + " && " + command + " <in >out";
    ASSERT_EQ(RunCommand({"sh", "-c", script}, Deadline::In(std::chrono::seconds(60))).code, 0);
    const std::string whole = ReadText(work / "out");
    const TemporaryDirectory archive;
    WalOptions options;
    options.source.directory = archive.path();
    options.segment_bytes = kBytes;
    const auto recorder = std::make_shared<RecordingBoard>();
    WalEye eye(recorder, options);
    const auto missing_after = [&, &ending = ending](std::uint64_t number, std::size_t bytes, double now = 1e12) {
      WriteText(archive / (WalName(1, number, kBytes) + ending), whole.substr(0, bytes));
      EXPECT_TRUE(eye.Look(Deadline::In(std::chrono::seconds(20))).status.ok());
      return FollowWal(*std::get<WalLook>(recorder->last->seen).archive, {}, 0, now).value().missing;
    };
    EXPECT_EQ(missing_after(1, whole.size()), 0u);
    EXPECT_EQ(missing_after(2, whole.size() / 2, 0), 0u) << "it is being written";
    EXPECT_EQ(missing_after(2, whole.size() / 2), 1u);
    EXPECT_EQ(missing_after(3, whole.size()), 1u);
    EXPECT_EQ(missing_after(2, whole.size() - 1), 1u);
    EXPECT_EQ(missing_after(2, whole.size()), 0u);
  }
}

TEST_F(WalFolderTest, AnEncryptedSegmentMayBeginLikeACompressedOne) {
  for (std::uint64_t n : {1, 3}) Put(WalName(1, n, 16 << 20) + ".lz4");
  WriteText(directory_ / (WalName(1, 2, 16 << 20) + ".lz4"), "\x78\x9c" + std::string(999, '\xff'));
  EXPECT_EQ(std::get<0>(Look()), 0u);
}

TEST_F(WalFolderTest, AnArchiveWithoutARecognisedSegmentIsNotOk) {
  WalOptions options;
  options.source.directory = directory_.path();
  for (auto& [name, state] :
       {std::pair("00000002.history", "not_found"), std::pair("000000010000000000000002.00000028.backup", "not_found"),
        std::pair("000000010000000000000002.new-codec", "misconfigured")}) {
    Put(name);
    const Next next = WalEye(std::make_shared<RecordingBoard>(), options).Look(Deadline::In(std::chrono::seconds(20)));
    EXPECT_EQ(SourceState(next.status), state) << name;
  }
}

}  // namespace wal_test
