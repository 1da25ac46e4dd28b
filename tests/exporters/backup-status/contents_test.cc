#include "exporters/backup-status/eyes/contents.h"

#include <gtest/gtest.h>

#include <map>

#include "common/gzip.h"
#include "tests/exporters/backup-status/archives.h"
#include "tests/exporters/backup-status/dumps.h"
#include "tests/support/files.h"

namespace contents_test {

// Returns the state of a file that is read in pieces of this size.
FileState Judge(const std::string& name, const std::string& bytes, std::size_t piece,
                Contents wanted = Contents::kAuto) {
  ContentsCheck check(name, wanted);
  for (std::size_t at = 0; at < bytes.size(); at += piece)
    if (!check.Add(std::string_view(bytes).substr(at, piece))) break;
  return check.Finish().state;
}

void Expect(FileState expected, const std::string& name, const std::string& bytes, Contents wanted = Contents::kAuto) {
  for (std::size_t piece : {6u, 7u, 4096u, 1u << 20})
    EXPECT_EQ(FileStateName(Judge(name, bytes, piece, wanted)), FileStateName(expected))
        << name << " in pieces of " << piece;
}

TEST(Contents, CompleteDumpsAreValid) {
  Expect(FileState::kValid, "a.sql.gz", Gzip(Dump()));
  Expect(FileState::kValid, "a.sql", Dump());
  Expect(FileState::kValid, "a.sql.gz", Gzip(Dump().substr(0, 500)) + Gzip(Dump().substr(500)));
  Expect(FileState::kValid, "a.sql.gz", Gzip(Dump()) + std::string(10'000, '\0'));
  Expect(FileState::kValid, "a.sql.gz", Gzip(ClusterDump()));
  Expect(FileState::kValid, "a.sql.gz", Gzip(Roles() + Dump()));
  Expect(FileState::kValid, "a.sql.gz", Gzip(Dump() + Dump()));
  // Scripts may append statements.
  for (std::string more :
       {"GRANT SELECT ON ALL TABLES IN SCHEMA public TO readers;\n", "ANALYZE;", "COMMIT;\n\n", "/* by cron */\n"})
    Expect(FileState::kValid, "a.sql.gz", Gzip(Dump() + more));
  Expect(FileState::kIncomplete, "a.sql.gz", Gzip(Dump() + "GRANT SELECT ON ALL TAB"));
}

TEST(Contents, AZstdFileMayEndWithAFullBlock) {
  std::string dump = Dump();
  dump.resize(128 << 10, '\n');
  const std::string frame = std::string("\x28\xb5\x2f\xfd\x00\x38\x01\x00\x10", 9) + dump;  // One raw block.
  Expect(FileState::kValid, "a.sql.zst", frame);
  Expect(FileState::kTruncated, "a.sql.zst", frame.substr(0, frame.size() - 1));
}

std::string Fixture(const std::string& name) {
  return SourceText("tests/exporters/backup-status/fixtures/dumps/" + name + ".dump");
}

TEST(Contents, CompressedContentsAreCheckedToo) {
  const std::string custom = Fixture("custom");
  for (Contents wanted : {Contents::kAuto, Contents::kPgDump}) {
    Expect(FileState::kValid, "a.dump.gz", Gzip(custom), wanted);
    Expect(FileState::kValid, "a.dump.gz.gz", Gzip(Gzip(custom)), wanted);
    Expect(FileState::kIncomplete, "a.dump.gz", Gzip(custom.substr(0, custom.size() / 2)), wanted);
  }
  Expect(FileState::kIncomplete, "a.sql.gz.gz", Gzip(Gzip(Dump()).substr(0, 900)));
  std::string flipped = custom;
  flipped[custom.find("\x78\x9c") + 20] ^= 1;
  Expect(FileState::kCorrupt, "a.dump.gz", Gzip(flipped));
}

TEST(Contents, DumpsInATarArchiveMustBeComplete) {
  const std::string dump = Dump(), custom = Fixture("custom"), half = dump.substr(0, dump.size() / 2);
  Expect(FileState::kValid, "a.tar.gz", Gzip(Tarred({{"b/orders.sql", dump}, {"b/notes.txt", "failed"}})));
  Expect(FileState::kValid, "a.tgz", Gzip(Tarred({{"orders.sql.gz", Gzip(dump)}, {"x.dump", custom}})));
  Expect(FileState::kIncomplete, "a.tar.gz", Gzip(Tarred({{"orders.sql", half}, {"zebra.sql", dump}})));
  Expect(FileState::kIncomplete, "a.tar.gz", Gzip(Tarred({{"orders.sql.gz", Gzip(half)}})));
  Expect(FileState::kIncomplete, "a.tar", Tarred({{"x.dump", custom.substr(0, custom.size() / 2)}}));
  // Whatever else is in an archive is no dump, and may be as it is.
  Expect(FileState::kValid, "a.tar",
         Tarred({{"a.sql", dump}, {"photo.gz", Gzip(std::string(900, 'x')).substr(0, 20)}}));
  std::string damaged = Tarred({{"a.sql", dump}, {"b.sql", dump}});
  damaged[damaged.find("b.sql")] = 'c';
  Expect(FileState::kCorrupt, "a.tar", damaged);
}

TEST(Contents, OtherContentsAreIdentified) {
  struct Case {
    std::string name, bytes;
    FileState state;
    std::string note;
  };
  for (auto& [name, bytes, state, note] :
       {Case{"a.sql.gz", Gzip("pg_dump: error: connection to server failed\n"), FileState::kWrongFormat,
             "an error message"},
        Case{"a.dump", "<html>504</html>\n", FileState::kWrongFormat, "a web page"},
        Case{"a.dump", std::string(100'000, '\0'), FileState::kWrongFormat, "nothing but zeros"},
        Case{"a.sql.gz", Gzip("failed\n"), FileState::kWrongFormat, "text, not a dump"},
        Case{"a.sql", std::string("\xff\xfe-\0-\0", 6), FileState::kWrongFormat,
             "saved as UTF-16, which psql cannot read"},
        Case{"a.sql.gz", Gzip("pg_dump: last built-in OID is 16383\n" + Dump()), FileState::kCorrupt,
             "program messages are mixed into the SQL"},
        Case{"a.sql.gz.gpg", "\x85\x02\x0c\x03qwertyuiop", FileState::kNotCheckable, "encrypted by GPG"},
        Case{"a.sql.gz", "Salted__12345678abc", FileState::kNotCheckable, "encrypted by OpenSSL"},
        Case{"a.sql.gz.enc", "0\x83\x0b\x52\xa5\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x07\x03", FileState::kNotCheckable,
             "encrypted by OpenSSL"},
        Case{"a.sql.gz.enc", "U2FsdGVkX1+slF/dNe02LkiqRxezWjl\n", FileState::kNotCheckable, "encrypted by OpenSSL"},
        Case{"a.sql.gz.enc", "\x8b\x01\x07 any", FileState::kNotCheckable, "in an unknown format"},
        Case{"a.sql.br", "\x8b\x01\x07 any", FileState::kNotCheckable, "in an unknown format"},
        Case{"a.sql-20261224", "\x8b\x01\x07 any", FileState::kWrongFormat, "not a dump"},
        Case{"a.sql.lzma", std::string("]\0\0\x80\0", 5), FileState::kNotCheckable, "compressed by lzma"},
        Case{"a.sql", Dump() + "done\n", FileState::kIncomplete, "an incomplete statement follows its end"},
        Case{"a.age", "age-encryption.org/v1\n-> X25519 x\n", FileState::kNotCheckable, "encrypted by age"},
        Case{"a.sql.gz", Gzip("-- MySQL dump 10.13\n"), FileState::kNotCheckable, "a MySQL dump"},
        Case{"a.zip", "PK\x03\x04....", FileState::kTruncated, "the ZIP archive has no end"},
        Case{"a.sql.aa", Dump().substr(0, 9000), FileState::kNotCheckable, "a piece of a file that was split"},
        Case{"a.sql.ab", "17\tnote\n18\tnote\n", FileState::kNotCheckable, "a piece of a file that was split"},
        Case{"a.sql.gz.b64", std::string(76, 'H') + "\n" + std::string(20, '4') + "==\n", FileState::kNotCheckable,
             "in base64"},
        Case{"a.sql.zst", "\x28\xb5\x2f\xfd\x21\x07\x05" + std::string("\x29\0\0hello", 8), FileState::kNotCheckable,
             "compressed with an external zstd dictionary"},
        Case{"a.gz", Gzip("command terminated with exit code 1\n"), FileState::kWrongFormat, "an error message"},
        Case{"a.tgz", Gzip(Tarred({{"a.sql", Dump()}, {"b.sql", "pg_dump: error: no pg_hba.conf entry\n"}})),
             FileState::kWrongFormat,
             "b.sql in it is wrong format: an error message (it says \"no pg_hba.conf entry\")"},
        Case{"a.tgz", Gzip(Tarred({{"a/", ""}}, '5')), FileState::kEmpty, "no file is in the tar archive"},
        Case{"a.gz", Gzip("anything else"), FileState::kNotCheckable, "in an unknown format"}}) {
    Expect(state, name, bytes);
    ContentsCheck check(name, Contents::kAuto);
    check.Add(bytes);
    EXPECT_EQ(check.Finish().note, note) << name;
  }
}

// A configured pattern says that matching files are backups, so a short text is an error.
TEST(Contents, ALineOfTextIsNotABackup) {
  for (std::string name : {"orders_20261224.gz", "backup.gz", "db-2026-12-24.gz"}) {
    Expect(FileState::kWrongFormat, name, Gzip("Oops: it did not work\n"), Contents::kNamed);
    Expect(FileState::kValid, name, Gzip(Dump()), Contents::kNamed);
  }
  Expect(FileState::kNotCheckable, "orders.csv.gz", Gzip("id,note\n"), Contents::kNamed);
  Expect(FileState::kNotCheckable, "orders.gz", Gzip(std::string(5000, 'x')), Contents::kNamed);
}

// What `2>&1`, or a terminal, puts between the statements comes from any program, and in the middle of a line, too.
TEST(Contents, MessagesBetweenStatementsAreDetected) {
  const std::string dump = Dump(), table = "CREATE TABLE public.orders";
  for (std::string message : {"pg_dump: NOTICE:  hypertable data are in the chunks\n",
                              "WARNING:  database \"orders\" has a collation version mismatch\n",
                              "could not change directory to \"/root\": Permission denied\n",
                              "time=\"2026-12-24T02:30:00Z\" level=warning\n", "Password: \n"}) {
    Expect(FileState::kCorrupt, "a.sql", std::string(dump).insert(dump.find(table), message));
    Expect(FileState::kCorrupt, "a.sql", message + dump);
    if (message.starts_with("pg_dump"))
      Expect(FileState::kCorrupt, "a.sql", std::string(dump).insert(dump.find(table) + 9, message));
    // In a text, and in a row, they are data.
    Expect(FileState::kValid, "a.sql",
           std::string(dump).insert(dump.find(table), "COMMENT ON DATABASE orders IS 'it''s;\n" + message + "';\n"));
    Expect(FileState::kValid, "a.sql", std::string(dump).insert(dump.find("0\tnote"), message));
  }
}

// Each statement may go on over several lines, and hold others.
TEST(Contents, ADumpMayContainAnyStatement) {
  const std::string dump = Dump(), begin = "CREATE TABLE public.orders";
  for (std::string sql :
       {"CREATE FUNCTION public.f(a integer) RETURNS integer\n    LANGUAGE sql\n    BEGIN ATOMIC\n SELECT 1;\n RETURN "
        "(a + 1);\nEND;\n",
        "CREATE RULE r AS\n    ON DELETE TO public.v DO INSTEAD ( INSERT INTO public.log VALUES (1);\n DELETE FROM "
        "public.w;\n);\n",
        "/* By hand:\nit's mine; really\n*/\nALTER TABLE a OWNER TO b; -- it's\n",
        "insert into a values\n\t(1, 'x'),\n\t(2, E'\\\\');\n",
        "CREATE OPERATOR public./ (\n    FUNCTION = public.f,\n    LEFTARG = integer\n);\n",
        "\\connect orders\n\n\\if true\n\\endif\n", "COPY public.\"a\nb\" (x) FROM stdin;\nWARNING: a row\n\\.\n\n",
        "SELECT 'CREATE DATABASE a' WHERE NOT EXISTS (SELECT 1)\\gexec\n"})
    Expect(FileState::kValid, "a.sql", std::string(dump).insert(dump.find(begin), sql));
}

TEST(Contents, ADumpMayBeginLate) {
  std::string roles;
  for (int i = 0; i < 1000; ++i) roles += "DROP ROLE IF EXISTS r" + std::to_string(i) + ";\n";
  Expect(FileState::kValid, "a.sql.gz", Gzip(roles + Dump()));
  Expect(FileState::kIncomplete, "a.sql.gz", Gzip(roles + Dump().substr(0, 9000)));
}

// The same words in a row of a table, or in a text of `pg_dump --inserts`, are data.
TEST(Contents, MessageTextMayBeData) {
  const std::string dump = Dump(), words = "pg_dump: error: x";
  Expect(FileState::kValid, "a.sql", std::string(dump).insert(dump.find("7919"), "7\tx\n" + words + "\tnote\n"));
  const std::size_t end = dump.find("--\n-- PostgreSQL database dump complete");
  auto with = [&](const std::string& text) { return std::string(dump).insert(end, text); };
  Expect(FileState::kValid, "a.sql", with("INSERT INTO log VALUES ('it''s\n" + words + "\n');\n"));
  Expect(FileState::kValid, "a.sql", with("CREATE FUNCTION f() AS $_$\n-- don't\n" + words + "\n$_$;\n"));
  Expect(FileState::kCorrupt, "a.sql", with("INSERT INTO log VALUES ('it''s');\n" + words + "\n"));
  // A terminal ends each line in its own way.
  for (std::string more : {"", "pg_dump: error: x\n"}) {
    std::string lines;
    for (char c : with(more)) lines += c == '\n' ? "\r\n" : std::string(1, c);
    Expect(more.empty() ? FileState::kValid : FileState::kCorrupt, "a.sql", lines);
  }
}

TEST(Contents, ADumpNeedsItsEndMarker) {
  const std::string dump = Dump();
  Expect(FileState::kIncomplete, "a.sql.gz", Gzip(dump.substr(0, dump.size() / 2)));
  Expect(FileState::kIncomplete, "a.sql", dump.substr(0, dump.size() / 2));
  // pg_dumpall that failed at the second database.
  Expect(FileState::kIncomplete, "a.sql.gz", Gzip(UnfinishedClusterDump()));
  // The first of two was cut off, and then the disk was full for a moment.
  Expect(FileState::kIncomplete, "a.sql.gz", Gzip(dump.substr(0, dump.size() / 2) + dump));
  Expect(FileState::kIncomplete, "a.sql", dump.substr(0, 500) + std::string(4096, '\0') + dump.substr(4596));
  // The marker's text in a table row is not the end.
  Expect(FileState::kIncomplete, "a.sql.gz",
         Gzip(dump.substr(0, dump.size() / 2) + "\n7\t-- PostgreSQL database dump complete\n"));
  Expect(FileState::kIncomplete, "a.sql.gz", Gzip("no dump"), Contents::kPgDump);
}

TEST(Contents, ATarArchiveNeedsItsEnd) {
  std::string tar = Tarred({{"a.sql", Dump()}});
  tar.resize(tar.size() - 1024);
  Expect(FileState::kIncomplete, "a.tar", tar, Contents::kPgDump);
  Expect(FileState::kIncomplete, "a.tar.gz", Gzip(tar));
  tar += std::string(1024, '\0');
  Expect(FileState::kValid, "a.tar", tar, Contents::kPgDump);
  Expect(FileState::kValid, "a.tar.gz", Gzip(tar));
}

// As pg_dump -Fc of PostgreSQL 15 wrote them: compressed, and not.
TEST(Contents, ACustomFormatDumpNeedsEveryBlock) {
  for (std::string name : {"custom", "custom-plain"}) {
    const std::string dump = Fixture(name);
    Expect(FileState::kValid, "a.dump", dump, Contents::kPgDump);
    for (std::size_t left : {dump.size() - 1, dump.size() - 40, dump.size() / 2, std::size_t{30}})
      Expect(FileState::kTruncated, "a.dump", dump.substr(0, left));
  }
  // `pg_dump -Fc tiny >tiny.dump` of PostgreSQL 17 ends with a second list of its contents.
  const std::string redirected = SourceText("tests/exporters/backup-status/fixtures/dumps/custom-redirected.dump");
  Expect(FileState::kValid, "a.dump", redirected, Contents::kPgDump);
  Expect(FileState::kValid, "a.dump",
         redirected.substr(0, redirected.size() - 1));  // pg_restore reads the first list alone
  Expect(FileState::kTrailingGarbage, "a.dump", redirected + redirected);
  std::string flipped = SourceText("tests/exporters/backup-status/fixtures/dumps/custom.dump");
  const std::size_t at = flipped.find("\x78\x9c");
  ASSERT_NE(at, flipped.npos);
  flipped[at + 20] = static_cast<char>(flipped[at + 20] ^ 1);
  Expect(FileState::kCorrupt, "a.dump", flipped);
}

TEST(Contents, EachKindOfDamageHasItsState) {
  const std::string whole = Gzip(Dump());
  Expect(FileState::kEmpty, "a.sql.gz", "");
  Expect(FileState::kEmpty, "a.sql.gz", Gzip(""));
  Expect(FileState::kTruncated, "a.sql.gz", whole.substr(0, whole.size() / 2));
  Expect(FileState::kTruncated, "a.sql.gz", whole.substr(0, whole.size() - 4));
  Expect(FileState::kTrailingGarbage, "a.sql.gz", whole + "garbage");
  Expect(FileState::kTrailingGarbage, "a.sql.gz", whole + std::string(9, '\0') + "x");
  Expect(FileState::kWrongFormat, "a.sql.gz", "<html>502 Bad Gateway</html>");
  Expect(FileState::kWrongFormat, "a.sql.gz", Dump());
  for (std::size_t at : {whole.size() / 2, whole.size() - 6}) {
    std::string flipped = whole;
    flipped[at] = static_cast<char>(flipped[at] ^ 1);
    Expect(FileState::kCorrupt, "a.sql.gz", flipped);
  }
}

}  // namespace contents_test
