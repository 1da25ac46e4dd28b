#include "exporters/postgres-ha/data_source.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/text/strings.h"

namespace data_source_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

// Returns "user|password|host|port|database|sslmode" for each source, or the error.
std::string Parsed(std::string_view text, bool needs_scheme = true) {
  const auto sources = ParseDataSources(text, needs_scheme);
  if (!sources.ok()) return "error: " + std::string(sources.status().message());
  std::vector<std::string> lines;
  for (const DataSource& s : *sources)
    lines.push_back(Join({s.user, s.password, s.host, std::to_string(s.port), s.database, s.sslmode}, "|"));
  return Join(lines, "\n");
}

TEST(DataSource, UsualFormsMeanTheSame) {
  for (const char* text :
       {"postgresql://app:pw@db_1:5433/shop?sslmode=disable",
        "postgres://app:pw@db_1:5433/shop?application_name=a@b&&sslmode=disable&",
        "\"postgresql://app:pw@db_1:5433/shop?sslmode=disable\"\n",
        "postgresql://db_1:5433/shop?user=app&password=pw&sslmode=disable",
        "postgresql:///?host=db_1&port=5433&dbname=shop&user=app&password=pw&sslmode=disable",
        "host=db_1 port=5433 user=app password=pw dbname=shop sslmode=disable",
        "'host = db_1\n port= 5433 user='app' password=pw TimeZone='a b' dbname=shop sslmode=disable'"})
    EXPECT_EQ(Parsed(text), "app|pw|db_1|5433|shop|disable") << text;
}

TEST(DataSource, PasswordsNeedNoEscapes) {
  for (const std::string password :
       {"p@ss", "a/b", "12/b", "a?b", "a#b", "a:b", "a,b", "a b", "100%", "a+b=$c&'\"", "ü"})
    EXPECT_EQ(Parsed("postgresql://app:" + password + "@db/shop?sslmode=disable"),
              "app|" + password + "|db|0|shop|disable");
  EXPECT_EQ(Parsed("postgresql://app%40azure:a%2Fb%25@db/my%20shop"), "app@azure|a/b%|db|0|my shop|");
  EXPECT_EQ(Parsed("postgresql://app@azure:pw@db"), "app@azure|pw|db|0||");
  EXPECT_EQ(Parsed("postgresql://db?password=a+b%2B=@c"), "|a b+=@c|db|0||");
  EXPECT_EQ(Parsed(R"(password='a \'b,c=d' host=db)"), "|a 'b,c=d|db|0||");
}

TEST(DataSource, HostsMayBeSocketsOrIpv6) {
  EXPECT_EQ(Parsed("postgresql://[2001:db8::1]:5433"), "||2001:db8::1|5433||");
  EXPECT_EQ(Parsed("host=::1"), "||::1|0||");
  EXPECT_EQ(Parsed("hostaddr=10.0.0.1"), "||10.0.0.1|0||");
  EXPECT_EQ(Parsed("postgresql://app@:5433/shop?host=/run/postgresql"), "app||/run/postgresql|5433|shop|");
  EXPECT_EQ(Parsed("postgresql://%2Frun%2Fpostgresql/shop"), "||/run/postgresql|0|shop|");
}

TEST(DataSource, OnlyTheUriVariableMayLackTheScheme) {
  for (const char* text : {"db:5433/shop", "postgresql://db:5433/shop"})
    EXPECT_EQ(Parsed(text, false), "||db|5433|shop|");
  EXPECT_EQ(Parsed("app:pw@db?sslmode=disable", false), "app|pw|db|0||disable");
  EXPECT_THAT(Parsed("db:5433/shop"), HasSubstr("neither with postgresql://"));
}

TEST(DataSource, CommasSeparateSeveral) {
  EXPECT_EQ(Parsed("postgresql://a/one?sslmode=disable, postgres://b/two"), "||a|0|one|disable\n||b|0|two|");
  EXPECT_EQ(Parsed("port=5432,port=6432,"), "|||5432||\n|||6432||");
}

TEST(DataSource, AnEmptyValueDoesNotSwallowThePassword) {
  EXPECT_EQ(Parsed("host=db user= password=hunter2 dbname="), "|hunter2|db|0||");
}

TEST(DataSource, ParametersAreForTheServerUnlessTheyAreTheClients) {
  for (const char* text :
       {R"(host=db connect_timeout=5 search_path='a, "b\'"' TimeZone=UTC options=-cjit=off binary_parameters=yes )"
        "sslpassword=hunter2 application_name=me",
        "postgres://db?connect_timeout=5&search_path=a,+%22b'%22&TimeZone=UTC&options=-cjit%3Doff&binary_parameters=yes"
        "&sslpassword=hunter2&application_name=me"}) {
    const DataSource source = ParseDataSources(text, true).value().at(0);
    EXPECT_EQ(source.server_parameters,
              (ServerParameters{{"application_name", "me"}, {"search_path", "a, \"b'\""}, {"timezone", "UTC"}}));
    EXPECT_EQ(source.options, "-cjit=off");
    EXPECT_THAT(source.other_parameters, ElementsAre("connect_timeout", "", "sslpassword"));
  }
}

TEST(DataSource, AParameterThatMayBePartOfThePasswordIsNotNamed) {
  const DataSource source = ParseDataSources("postgres://db?password=ab&c!d=ef&sslgh=ij", true).value().at(0);
  EXPECT_THAT(source.other_parameters, ElementsAre("", ""));
  EXPECT_THAT(source.server_parameters, testing::IsEmpty());
}

TEST(ServerOptions, AreReadAsTheServerReadsThem) {
  const ServerOptions options =
      ParseServerOptions(R"( -c search_path=a,\ b  -cjit=on --Work-Mem=8MB -c jit=off -c app.path=c:\\x=y -c role=)");
  EXPECT_EQ(options.parameters,
            (ServerParameters{
                {"app.path", "c:\\x=y"}, {"jit", "off"}, {"role", ""}, {"search_path", "a, b"}, {"work_mem", "8MB"}}));
  EXPECT_FALSE(options.has_other_words);
  for (const char* text : {"-e", "-c", "-c jit", "jit=off", "-c a'b=c"})
    EXPECT_TRUE(ParseServerOptions(text).has_other_words) << text;
}

TEST(DataSource, ErrorsQuoteNothing) {
  for (const char* text :
       {"hunter2", "mysql://app:hunter2@db", "postgresql://app:hunter2", "postgresql://app:hunter2@[::1",
        "postgresql://app:hunter2@db:99999", "postgresql://app:hunter2@a,b/shop", "postgresql://app:hunter2%00@db",
        "password='hunter2", "password=a hunter2", "host=app:hunter2@db", "''"}) {
    EXPECT_THAT(Parsed(text), testing::StartsWith("error: ")) << text;
    EXPECT_THAT(Parsed(text), Not(HasSubstr("hunter2")));
  }
}

}  // namespace data_source_test
