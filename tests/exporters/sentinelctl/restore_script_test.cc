// How the restore drill reads a dump, and what it lets the dump do.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "exporters/sentinelctl/restore/dump_policy.h"
#include "exporters/sentinelctl/restore/options.h"
#include "exporters/sentinelctl/restore/unpack.h"
#include "tests/support/files.h"

namespace restore_script_test {

using namespace sentinelctl::restore;
using testing::ElementsAre;

struct Parsed {
  std::vector<ScriptItem> items;
  std::vector<std::string> texts;  // of the items and of COPY data
  bool complete = false;
};

Parsed Parse(std::string text, bool standard_strings = true) {
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(fmemopen(text.data(), text.size(), "r"), std::fclose);
  SqlScript script(file.get());
  Parsed parsed;
  while (const auto item = script.Next(standard_strings)) {
    parsed.items.push_back(*item);
    parsed.texts.push_back(item->text);
    if (TreatmentOf(*item, true) != Treatment::kCopyIn) continue;
    while (const auto line = script.NextCopyLine()) parsed.texts.emplace_back(*line);
  }
  parsed.complete = script.complete();
  return parsed;
}

ScriptItem Item(const std::string& text) { return Parse(text).items.at(0); }

TEST(SqlScript, EndsAStatementOnlyAtItsOwnSemicolon) {
  for (const std::string statement :
       {"SELECT 'a;''\n\\! b';", "SELECT 'a\\';", "SELECT E'a\\';', e'\\\\';", "SELECT \"a;\"\"b\";",
        "SELECT a$b$, $1;", "SELECT $x$ ; $$ \n\\connect a\n $x$;",
        "CREATE RULE r AS ON INSERT TO t DO (SELECT 1; SELECT 2);",
        "CREATE OR REPLACE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT 1; SELECT CASE WHEN a THEN 1 END; END;",
        "CREATE FUNCTION public.atomic(begin int) RETURNS int AS 'x';", "BEGIN;"})
    EXPECT_THAT(Parse(statement + " SELECT 2;\n").texts, ElementsAre(statement, "SELECT 2;"));
  EXPECT_THAT(Parse("SELECT 'a\\';';\n", false).texts, ElementsAre("SELECT 'a\\';';"));
}

TEST(SqlScript, DropsComments) {
  EXPECT_THAT(Parse("-- a; '\n/* b; /* c; */\n ' */ SELECT/**/1 -- d;\n;").texts, ElementsAre("SELECT 1 \n;"));
}

TEST(SqlScript, DoesNotInterpretCopyData) {
  EXPECT_THAT(Parse("COPY t (a) FROM stdin;\n\\! id\n';\n\\.\r\nSELECT 1;").texts,
              ElementsAre("COPY t (a) FROM stdin;", "\\! id\n", "';\n", "SELECT 1;"));
}

TEST(SqlScript, IsIncompleteWhereverItIsCut) {
  const std::string dump =
      "-- PostgreSQL database cluster dump\n-- PostgreSQL database dump\nCOPY t FROM stdin;\n"
      "-- PostgreSQL database dump complete\n\\.\nSELECT '\n-- PostgreSQL database dump complete\n';\n"
      "-- PostgreSQL database dump complete\n-- PostgreSQL database cluster dump complete";
  EXPECT_TRUE(Parse(dump).complete);
  for (std::size_t length = 1; length < dump.size(); ++length) {
    EXPECT_FALSE(Parse(dump.substr(0, length)).complete) << length;
    EXPECT_FALSE(Parse(dump.substr(0, length) + '\0' + dump.substr(length)).complete) << length;
  }
}

TEST(DumpPolicy, ConnectYieldsOnlyADatabaseName) {
  const auto database = [](const std::string& command) { return DatabaseNameIn(Item(command).words.back()); };
  EXPECT_EQ(database("\\connect shop\n"), "shop");
  EXPECT_EQ(database("\\connect \"Shop \"\"a\"\"\"\r\n"), "Shop \"a\"");
  EXPECT_EQ(database("\\connect -reuse-previous=on \"dbname='a=\\'b\\''\""), "a='b'");
  EXPECT_EQ(database("\\c 'service=real host=/run dbname=shop'"), "shop");
  EXPECT_EQ(database("\\c postgresql://real.invalid/shop"), "shop");
  EXPECT_EQ(database("\\c service=real"), std::nullopt);
}

TEST(DumpPolicy, NothingThatActsOutsideIsExecuted) {
  for (const char* text : {"\\!id", "\\o |id", "copy t to program 'id';", "COPY (SELECT 1 FROM t) TO E'/x';",
                           "/**/COPY/**/t TO $$/x$$;", "alter\nsystem set a = 1;", "DROP SUBSCRIPTION s;",
                           "ALTER SUBSCRIPTION s REFRESH PUBLICATION;", "COMMENT ON SUBSCRIPTION s IS 'a';"})
    EXPECT_EQ(TreatmentOf(Item(text), true), Treatment::kSkip) << text;
  for (const char* text : {"\\i other.sql", "\\copy t from program 'id'", "SELECT 1 \\g |id", "\\gexec", "\\",
                           "COPY t FROM PROGRAM 'id';", "COPY t FROM '/x' WHERE a IS DISTINCT FROM stdin;"})
    EXPECT_EQ(TreatmentOf(Item(text), true), Treatment::kRefuse) << text;
  for (const char* text : {"COPY program FROM stdin;", "COPY public.\"to\" (\"from\") FROM stdin;"})
    EXPECT_EQ(TreatmentOf(Item(text), true), Treatment::kCopyIn) << text;
}

TEST(DumpPolicy, WithoutFileLimitsOnlyStatementsOfPgDumpRun) {
  for (const char* text :
       {"DO $$ $$;", "CALL p();", "LOAD 'x';", "SELECT f();", "SELECT pg_catalog.LO_EXPORT(1, '/x');"}) {
    EXPECT_EQ(TreatmentOf(Item(text), false), Treatment::kRefuse) << text;
    EXPECT_EQ(TreatmentOf(Item(text), true), Treatment::kExecute) << text;
  }
  EXPECT_EQ(TreatmentOf(Item("REFRESH MATERIALIZED VIEW v;"), false), Treatment::kSkip);
  EXPECT_EQ(TreatmentOf(Item("SELECT pg_catalog.setval('s', 1);"), false), Treatment::kExecute);
}

TEST(DumpPolicy, AMissingObjectIsHarmlessOnlyWhenItIsToBeRemoved) {
  const SqlError missing{"42P01", "relation \"t\" does not exist"};
  EXPECT_TRUE(IsHarmless(Item("DROP TABLE t;"), missing, true));
  EXPECT_TRUE(IsHarmless(Item("ALTER TABLE ONLY t ALTER COLUMN a DROP DEFAULT;"), missing, true));
  EXPECT_TRUE(IsHarmless(Item("CREATE OR REPLACE VIEW v AS SELECT NULL::t;"), missing, false));
  EXPECT_FALSE(IsHarmless(Item("CREATE OR REPLACE VIEW v AS SELECT NULL::t;"), missing, true));
  EXPECT_FALSE(IsHarmless(Item("ALTER TABLE t ADD PRIMARY KEY (\"drop\");"), missing, false));
  EXPECT_FALSE(IsHarmless(Item("COPY t FROM stdin;"), missing, false));
  EXPECT_FALSE(IsHarmless(Item("DROP TABLE t;"), {"53100", "no space left"}, false));
}

TEST(DumpPolicy, OnlyAViewMayLackAFileOutside) {
  const ScriptItem refresh = Item("REFRESH MATERIALIZED VIEW v;");
  EXPECT_TRUE(NeedsRemoteServer(refresh, {"58P01", "could not open file"}));
  EXPECT_TRUE(NeedsRemoteServer(refresh, {"42501", "could not open file"}));
  EXPECT_TRUE(NeedsRemoteServer(refresh, {"HV00L", "failed to connect"}));
  EXPECT_FALSE(NeedsRemoteServer(refresh, {"42501", "permission denied for table t"}));
  EXPECT_FALSE(NeedsRemoteServer(refresh, {"53100", "could not extend file"}));
  EXPECT_FALSE(NeedsRemoteServer(Item("CREATE EXTENSION e;"), {"58P01", "could not open extension control file"}));
}

TEST(DumpPolicy, MessagesDoNotQuoteArguments) {
  EXPECT_EQ(KindOf(Item("\\!PGPASSWORD=secret psql")), "\\!");
  EXPECT_EQ(KindOf(Item("CREATE SUBSCRIPTION s CONNECTION 'password=secret';")), "CREATE SUBSCRIPTION");
  EXPECT_EQ(KindOf(Item("CREATE UNIQUE INDEX i ON t (a);")), "CREATE INDEX");
  // These are rows of a damaged dump.
  EXPECT_EQ(KindOf(Item("secret\t7;")), "a statement");
  EXPECT_EQ(KindOf(Item("drop secret;")), "DROP");
  EXPECT_EQ(KindOf(Item("\\nsecret")), "a backslash command");
}

TEST(UnpackDumps, AListOfLargeObjectsAlsoGetsItsNameInTheTableOfContents) {
  const TemporaryDirectory folder;
  WriteText(folder.path() + "/blobs_7.toc", "1 blob_1.dat\n");
  const std::string command = "tar -C '" + folder.path() + "' -cf - blobs_7.toc";
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> archive(popen(command.c_str(), "r"), pclose);
  ASSERT_TRUE(UnpackDumps(archive.get(), folder.path()).ok());
  EXPECT_EQ(ReadText(folder.path() + "/0/7.dat"), "1 blob_1.dat\n");
}

TEST(RestoreOptions, AcceptsTheReleasedForms) {
  const auto dumps = ParseOptions({"a", "--dumps", "/d", "--names", "*.gz", "--newest", "select 1=1", "--database", "b",
                                   "--tables", "2", "--rows", "0"});
  ASSERT_TRUE(dumps.ok()) << dumps.status();
  EXPECT_EQ(dumps->newest, "select 1=1");
  EXPECT_EQ(dumps->min_tables, 2);
  EXPECT_EQ(dumps->min_rows, 0);
  EXPECT_TRUE(ParseOptions({"a", "--stanza", "s", "--to", "-10 minutes"}).ok());
}

TEST(RestoreOptions, RejectsIncompleteAndContradictoryOptions) {
  for (const std::vector<std::string_view>& words :
       std::vector<std::vector<std::string_view>>{{},
                                                  {"a"},
                                                  {"--dumps", "/d"},
                                                  {"a", "--dumps"},
                                                  {"a", "--stanza", "s"},
                                                  {"a", "--dumps", "/d", "--to", "latest"},
                                                  {"a", "--dumps", "/d", "--rows", "many"},
                                                  {"a", "--dumps", "/d", "--timeout=0"},
                                                  {"a", "--dumps", "/d", "--x", "1"}})
    EXPECT_FALSE(ParseOptions(words).ok()) << testing::PrintToString(words);
}

}  // namespace restore_script_test
