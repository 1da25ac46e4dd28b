#include "tests/exporters/backup-status/archives.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/gzip.h"
#include "exporters/backup-status/eyes/contents.h"
#include "tests/exporters/backup-status/dumps.h"
#include "tests/support/dump_files.h"

namespace archives_test {

// Also checks that the state does not depend on the size of the pieces.
std::string StateOf(const std::string& name, const std::string& bytes, Contents wanted = Contents::kAuto) {
  std::set<std::string_view> states;
  for (std::size_t piece : {std::size_t{13}, bytes.size() + 1}) {
    ContentsCheck check(name, wanted);
    for (std::size_t at = 0; at < bytes.size(); at += piece) check.Add(std::string_view(bytes).substr(at, piece));
    states.insert(FileStateName(check.Finish().state));
  }
  EXPECT_EQ(states.size(), 1u) << name;
  return std::string(*states.begin());
}

const std::string kPhoto = "\xFF\xD8\xFF" + std::string(3000, '\x01') + "PK\x07\x08" + std::string(99, '\x02');
const std::string kLabel = "START WAL LOCATION: 0/6000028 (file 000000010000000000000006)\n";

TEST(Archive, IsValidOnlyWithACompleteDump) {
  struct Case {
    Members members;
    std::string state;
    std::string state_with_pg_dump;
  };
  const std::vector<Case> cases = {
      {{{"dump.sql", Dump()}, {"photo.jpg", kPhoto}}, "valid", "valid"},
      {{{"dump.sql", ""}, {"photo.jpg", kPhoto}}, "empty", "empty"},
      {{{"db/database.sql.gz", Gzip("")}, {"photo.jpg", kPhoto}}, "empty", "empty"},
      {{{"backup/db/orders.dump", ""}, {"photo.jpg", kPhoto}}, "empty", "empty"},
      {{{"a/dump.sql", Dump()}, {"b/dump.sql", ""}}, "empty", "empty"},
      {{{"dump.sql.gz", Gzip(Dump()).substr(0, 12)}, {"photo.jpg", kPhoto}}, "incomplete", "incomplete"},
      {{{"dump.sql", Dump().substr(0, 4000)}}, "incomplete", "incomplete"},
      {{{"inner.tar", Tarred({{"dump.sql", Dump()}})}}, "valid", "valid"},
      {{{"dump.sql", Dump()}, {"app/migrations/0001.sql", ""}, {"app.sqlite-wal", ""}}, "valid", "valid"},
      {{{"app/toc.dat", "chapter 1"}, {"app/book.txt", "text"}}, "not_checkable", "incomplete"},
      {{{"photo.jpg", kPhoto}}, "not_checkable", "incomplete"},
      {{{"dump.sql.age", Encrypted(900)}, {"photo.jpg", kPhoto}}, "not_checkable", "not_checkable"},
      {{{"dump.rdb", Rdb()}, {"temp-17.rdb", Rdb().substr(0, 99)}}, "valid", "incomplete"},
      {{{"etc/pihole/pihole.toml", "[dns]\n"}, {"etc/pihole/gravity.db", "SQLite format 3"}}, "valid", "incomplete"},
      {{{"setupVars.conf", "DNSSEC=false\n"}, {"adlist.json", "[]"}}, "valid", "incomplete"},
      {{{"etc/pihole/pihole.toml", ""}, {"etc/hosts", "::1"}}, "not_checkable", "incomplete"},
      {{{"dump.rdb", Rdb().substr(0, 99)}}, "incomplete", "incomplete"}};
  for (auto& [members, state, state_with_pg_dump] : cases)
    for (auto& [name, bytes] : Members{{"a.tar.gz", Gzip(Tarred(members))}, {"a.zip", Zipped(members)}}) {
      EXPECT_EQ(StateOf(name, bytes), state) << name << " with " << members.begin()->first;
      EXPECT_EQ(StateOf(name, bytes, Contents::kPgDump), state_with_pg_dump)
          << name << " with " << members.begin()->first;
    }
}

Finding FindingOf(const std::string& name, const std::string& bytes) {
  ContentsCheck check(name, Contents::kNamed);
  check.Add(bytes);
  return check.Finish();
}

TEST(Archive, ACutFileBesideTheDumpIsNotedButNotOneOfTheApplication) {
  const std::string uploads = Gzip(Tarred({{"photo.jpg", Encrypted(9000)}}));
  const std::string cut = uploads.substr(0, uploads.size() / 2);
  auto damage_with = [](const std::string& name, const std::string& bytes) {
    const Finding finding = FindingOf("a.tar", Tarred({{"app/db/shop.sql.gz", Gzip(Dump())}, {name, bytes}}));
    EXPECT_EQ(finding.state, FileState::kValid) << name;
    return finding.damage;
  };
  EXPECT_EQ(damage_with("app/files/uploads.tar.gz", cut), "app/files/uploads.tar.gz in it is truncated");
  EXPECT_EQ(damage_with("app/files/uploads.tar.gz", uploads), "");
  EXPECT_EQ(damage_with("app/files/empty.tar.gz", ""), "");
  EXPECT_EQ(damage_with("app/files/2026/upload.tar.gz", cut), "");
}

TEST(Archive, ACutOneIsWithoutADumpOnlyIfNoneHasBegun) {
  for (const auto& [member, bytes] : Members{{"photo.jpg", kPhoto}, {"dump.sql", Dump()}, {"3001.dat", kPhoto}}) {
    const Finding finding = FindingOf("a.tar", Tarred({{member, bytes}}).substr(0, 2000));
    EXPECT_EQ(finding.state, FileState::kIncomplete) << member;
    EXPECT_EQ(finding.kind == FindingKind::kWithoutDump, member == "photo.jpg") << member;
  }
}

TEST(DumpFiles, AreValidExactlyIfTheDrillRestoresThem) {
  for (const DumpFile& file : DumpFiles()) {
    const TemporaryDirectory directory;
    const Finished made = RunCommand({"env", "-C", directory.path(), "sh", "-ec", ScriptFor(file)},
                                     Deadline::In(std::chrono::seconds(60)));
    ASSERT_EQ(made.code, 0) << file.name << ": " << made.output;
    const std::filesystem::path path = std::filesystem::directory_iterator(directory.path())->path();
    const std::string state = StateOf(path.filename(), ReadText(path));
    EXPECT_EQ(state == "valid", file.restores) << file.name << " is " << state;
    EXPECT_NE(state, "not_checkable") << file.name;
  }
}

TEST(Archive, EachPartOfABaseBackupIsValid) {
  for (const Members& members : {Members{{"backup_label", kLabel}, {"base/5/1259", ""}, {"notes.sql", ""}},
                                 Members{{"000000010000000000000006", "\x10\xD1"}},
                                 Members{{"PG_15_202209061/5/16385", std::string(8192, '\0')}}})
    EXPECT_EQ(StateOf("a.tar", Tarred(members), Contents::kPgDump), "valid") << members.begin()->first;
}

TEST(Archive, ALongNameMayBeInAPaxHeader) {
  std::string pax = Tarred({{"PaxHeaders/a", "134 path=" + std::string(120, 'a') + ".sql\n"}}, 'x');
  pax.resize(pax.size() - 1024);
  EXPECT_EQ(StateOf("a.tar", pax + Tarred({{"aaaa", ""}, {"photo.jpg", kPhoto}})), "empty");
}

TEST(Archive, NestingIsLimited) {
  std::string bytes = Dump();
  for (int depth = 1; depth < 12; ++depth) {
    bytes = Tarred({{"a", bytes}});
    EXPECT_EQ(StateOf("a.tar", bytes), depth <= 4 ? "valid" : "not_checkable") << depth;
  }
}

TEST(Zip, EveryCutAndEveryFlippedDataByteIsFound) {
  for (std::string style :
       {"DEFLATED", "STORED", "DEFLATED pipe", "STORED pipe", "DEFLATED zip64", "STORED pipe zip64"}) {
    const std::string zip = Zipped({{"a.sql", Roles()}, {"empty", ""}, {"photo.jpg", kPhoto}}, style);
    EXPECT_EQ(StateOf("a.zip", zip), "valid") << style;
    for (std::size_t left : {std::size_t{20}, zip.size() / 2, zip.size() - 60, zip.size() - 1})
      EXPECT_EQ(StateOf("a.zip", zip.substr(0, left)), "truncated") << style << ", " << left;
    for (std::string member : {"a.sql", "photo.jpg"}) {
      std::string flipped = zip;
      flipped[zip.find(member) + 40] ^= 0x10;
      EXPECT_EQ(StateOf("a.zip", flipped), "corrupt") << style << ", " << member;
    }
  }
}

// Made by `zip - a.sql empty b/photo.jpg | cat` with Info-ZIP 3.0.
TEST(Zip, AStreamFromInfoZipIsValid) {
  EXPECT_EQ(StateOf("a.zip", SourceText("tests/exporters/backup-status/fixtures/dumps/info-zip.zip")), "valid");
}

TEST(Zip, MembersThatCannotBeDecodedStillNeedTheEndOfTheArchive) {
  std::string encrypted = Zipped({{"a.sql", Dump()}});
  encrypted[6] |= 1;
  for (auto& zip : {encrypted, Zipped({{"a.sql", Dump()}}, "BZIP2"), Zipped({{"a.sql", Dump()}}, "BZIP2 pipe")}) {
    EXPECT_EQ(StateOf("a.zip", zip, Contents::kPgDump), "not_checkable");
    EXPECT_EQ(StateOf("a.zip", zip.substr(0, zip.size() - 30)), "truncated");
  }
  EXPECT_EQ(StateOf("a.zip", Zipped({})), "empty");
}

TEST(Rdb, IsCheckedByItsEndAndItsChecksum) {
  const std::string rdb = Rdb();
  EXPECT_EQ(StateOf("dump.rdb", rdb), "valid");
  EXPECT_EQ(StateOf("dump.rdb.gz", Gzip(rdb)), "valid");
  EXPECT_EQ(StateOf("dump.rdb", rdb + std::string(40, 'e')), "valid");  // The delimiter of a diskless transfer.
  EXPECT_EQ(StateOf("dump.rdb", rdb, Contents::kPgDump), "wrong_format");
  for (std::size_t left = 6; left < rdb.size(); left += 7)
    EXPECT_THAT(StateOf("dump.rdb", rdb.substr(0, left)), testing::AnyOf("truncated", "corrupt")) << left;
  std::string flipped = rdb;
  flipped[rdb.size() / 2] ^= 1;
  EXPECT_EQ(StateOf("dump.rdb", flipped), "corrupt");
  EXPECT_EQ(StateOf("dump.rdb", rdb.substr(0, 200) + std::string(rdb.size() - 200, '\0')), "truncated");
}

TEST(Rdb, WithoutAChecksumIsOpaque) {
  EXPECT_EQ(StateOf("dump.rdb", Rdb().substr(0, Rdb().size() - 8) + std::string(8, '\0')), "not_checkable");
  EXPECT_EQ(StateOf("appendonly.aof", Rdb() + "*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n"), "not_checkable");
}

}  // namespace archives_test
