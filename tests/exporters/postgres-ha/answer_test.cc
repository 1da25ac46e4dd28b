#include "exporters/postgres-ha/answer.h"

#include <gtest/gtest.h>

#include "absl/strings/str_replace.h"

namespace answer_test {

struct Case {
  const char* message;
  const char* state;
  Answer answer;
};

class AnswerTest : public testing::TestWithParam<Case> {};

TEST_P(AnswerTest, ClassifiesWhateverLanguageTheServerSpeaks) {
  EXPECT_EQ(SqlState(GetParam().message), GetParam().state);
  EXPECT_EQ(ConnectFailure(GetParam().message), GetParam().answer);
}

#define SERVER "connection to server at \"10.0.0.1\", port 5432 failed: "

INSTANTIATE_TEST_SUITE_P(
    Messages, AnswerTest,
    testing::Values(
        Case{SERVER "FATAL:  28P01: password authentication failed for user \"x\"", "28P01",
             Answer::kDenied},
        Case{SERVER "FATAL:  28000: no pg_hba.conf entry for host \"10.0.0.9\", user \"x\"", "28000",
             Answer::kDenied},
        Case{SERVER "FATAL:  3D000: database \"nope\" does not exist", "3D000", Answer::kDenied},
        Case{SERVER "SCHWERWIEGEND:  57P03: das Datenbanksystem startet", "57P03",
             Answer::kStarting},
        // Who is full: our role, our database, or the server for everybody.
        Case{SERVER "FATAL:  53300: zu viele\nLOCATION:  InitializeSessionUserId, miscinit.c:794\n",
             "53300", Answer::kLimited},
        Case{SERVER "FATAL:  53300: zu viele\nLOCATION:  CheckMyDatabase, postinit.c:386\n", "53300",
             Answer::kLimited},
        Case{SERVER "FATAL:  53300: zu viele\nLOCATION:  InitProcess, proc.c:360\n", "53300",
             Answer::kFull},
        Case{SERVER "could not fork new process for connection: Cannot allocate memory", "",
             Answer::kFailing},
        Case{SERVER "server sent an error response during SSL exchange", "", Answer::kFailing},
        Case{SERVER "received invalid response to SSL negotiation: H", "", Answer::kFailing},
        Case{SERVER "expected authentication request from server, but received H", "", Answer::kFailing},
        Case{SERVER "SSL error: tlsv1 alert internal error", "", Answer::kFailing},
        Case{SERVER "FATAL:  53100: could not write init file: No space left on device", "53100",
             Answer::kFailing},
        Case{SERVER "FATAL:  57P01: terminating connection due to administrator command", "57P01",
             Answer::kStarting},
        // PgBouncer: of our own login, and of the server behind it.
        Case{SERVER "FATAL:  08P01: unsupported startup parameter: options", "08P01", Answer::kDenied},
        Case{SERVER "FATAL:  08P01: no such user: x", "08P01", Answer::kDenied},
        Case{SERVER "FATAL:  08P01: server login has been failing, cached error: FATAL: password "
                    "authentication failed for user \"x\"", "08P01", Answer::kDenied},
        Case{SERVER "FATAL:  08P01: server login has been failing, cached error: connect failed",
             "08P01", Answer::kUnreachable},
        Case{SERVER "FATAL:  08P01: no more connections allowed (max_client_conn)", "08P01",
             Answer::kFull},
        Case{SERVER "FATAL:  XX000: what is this", "XX000", Answer::kFailing},
        Case{SERVER "FATAL:  XX000: md5 authentication failed", "XX000", Answer::kDenied},
        Case{SERVER "FATAL:  XX000: Tenant or user not found", "XX000", Answer::kDenied},
        Case{SERVER "FATAL:  08P01: SASL authentication failed", "08P01", Answer::kDenied},
        Case{SERVER "FATAL:  08P01: SSL required", "08P01", Answer::kDenied},
        Case{SERVER "FATAL:  08P01: pooler is shutting down", "08P01", Answer::kFailing},
        Case{SERVER "FATAL:  42501: permission denied for database \"shop\"", "42501", Answer::kDenied},
        Case{SERVER "FATAL:  42501: could not stat file \"x\": Permission denied", "42501", Answer::kFailing},
        Case{SERVER "FATAL:  42501: konnte Datei global/1262 nicht lesen: Keine Berechtigung", "42501", Answer::kFailing},
        Case{SERVER "FATAL:  42704: unrecognized configuration parameter \"jit\"", "42704", Answer::kDenied},
        Case{SERVER "FATAL:  22023: database locale is incompatible with operating system", "22023", Answer::kFailing},
        Case{SERVER "FATAL:  XX000: could not load library \"auth_delay.so\": libssl.so.3\nLOCATION:  internal_load_library, dfmgr.c:248",
             "XX000", Answer::kFailing},
        Case{SERVER "FATAL:  XX000: could not write init file", "XX000", Answer::kFailing},
        Case{SERVER "Connection refused\n\tIs the server running on that host?", "",
             Answer::kRefused},
        Case{"connection to server on socket \"/run/x/.s.PGSQL.5432\" failed: No such file or directory",
             "", Answer::kRefused},
        Case{SERVER "No route to host", "", Answer::kNoWay},
        Case{SERVER "Network is unreachable", "", Answer::kNoNetwork},
        // "Administratively prohibited", as a firewall answers over IPv6.
        Case{SERVER "Permission denied\n\tIs the server running on that host?", "", Answer::kNoWay},
        Case{"connection to server on socket \"/run/x/.s.PGSQL.5432\" failed: Permission denied", "", Answer::kDenied},
        Case{SERVER "could not open certificate file \"x\": Permission denied", "", Answer::kDenied},
        Case{SERVER "SSL SYSCALL error: EOF detected", "", Answer::kUnreachable},
        Case{SERVER "SSL SYSCALL error: Connection reset by peer", "", Answer::kUnreachable},
        // All that libpq says of our own settings, files and rights.
        Case{SERVER "SSL error: certificate verify failed", "", Answer::kDenied},
        Case{SERVER "SSL error: tlsv1 alert unknown ca", "", Answer::kDenied},
        Case{SERVER "server certificate for \"other\" does not match host name \"10.0.0.1\"", "",
             Answer::kDenied},
        Case{SERVER "server does not support SSL, but SSL was required", "", Answer::kDenied},
        Case{SERVER "root certificate file \"/x\" does not exist", "", Answer::kDenied},
        Case{SERVER "could not open certificate file \"/x\": No such file or directory", "",
             Answer::kDenied},
        Case{SERVER "private key file \"/x\" has group or world access", "", Answer::kDenied},
        Case{SERVER "GSSAPI continuation error: Unspecified GSS failure", "", Answer::kDenied},
        Case{"invalid sslmode value: \"on\"", "", Answer::kDenied},
        Case{"connection to server on socket \"/run/x/.s.PGSQL.5432\" failed: Permission denied", "",
             Answer::kDenied},
        Case{SERVER "fe_sendauth: no password supplied", "", Answer::kDenied},
        Case{"could not create socket: Too many open files", "", Answer::kLocalError},
        Case{SERVER "server closed the connection unexpectedly", "", Answer::kUnreachable},
        Case{"", "", Answer::kUnreachable}));

TEST(Answer, AFaultOfOneDatabaseIsTheServersIfTheUserNamedIt) {
  for (auto* message : {SERVER "FATAL:  55000: database \"x\" is not currently accepting connections",
                        SERVER "FATAL:  3D000: database \"x\" does not exist\nDETAIL:  The database subdirectory \"base/5\" is missing.",
                        SERVER "FATAL:  08P01: database \"x\" is disabled"}) {
    EXPECT_EQ(ConnectFailure(message, "shop"), Answer::kFailing) << message;
    EXPECT_EQ(MetBy(ConnectFailure(message, "postgres")), PollOutcome::kRejectsExporter) << message;
  }
  EXPECT_EQ(ConnectFailure(SERVER "FATAL:  3D000: database \"shpo\" does not exist", "shpo"), Answer::kDenied);
}

TEST(Answer, OnlyTheLimitOfTheApplicationsDatabaseIsTheServers) {
  const std::string full = SERVER "FATAL:  53300: too many connections for ";
  EXPECT_EQ(ConnectFailure(full + "database", "shop", true), Answer::kFailing);
  EXPECT_EQ(ConnectFailure(full + "role", "shop", true), Answer::kLimited);
  EXPECT_EQ(ConnectFailure(full + "database", "monitoring", false), Answer::kLimited);
  for (auto* database : {"", "postgres", "template1"})
    EXPECT_EQ(ConnectFailure(full + "database", database, true), Answer::kLimited) << database;
}

TEST(Answer, ADamagedCatalogIsTheServersFaultButAMissingFunctionIsNot) {
  for (auto* state : {"XX001", "XX002"}) EXPECT_EQ(StatementFailure(state), Answer::kFailing) << state;
  EXPECT_EQ(StatementFailure("42883"), Answer::kBroken);
}

// What refuses us is unknown, what refuses the work is down: nothing else decides it.
TEST(Answer, SaysWhatWasMet) {
  for (auto answer : {Answer::kDenied, Answer::kLimited, Answer::kBroken})
    EXPECT_EQ(MetBy(answer), PollOutcome::kRejectsExporter) << AnswerName(answer);
  for (auto answer : {Answer::kFull, Answer::kStarting, Answer::kFailing})
    EXPECT_EQ(MetBy(answer), PollOutcome::kRefusingWork) << AnswerName(answer);
  EXPECT_EQ(MetBy(Answer::kRefused), PollOutcome::kClosed);
  EXPECT_EQ(MetBy(Answer::kTimeout), PollOutcome::kSilent);
  EXPECT_EQ(MetBy(Answer::kUnreachable), PollOutcome::kSilent);
  EXPECT_EQ(MetBy(Answer::kLocalError), PollOutcome::kLocalError);
}

TEST(OneLine, DropsTheLocationAndLineBreaks) {
  EXPECT_EQ(OneLine("a: 28P01: b\n\tc\nLOCATION:  auth_failed, auth.c:321\n"), "a: 28P01: b c");
}

TEST(ServerWords, AreWithoutAddressAndCode) {
  const std::string server = "connection to server at \"10.0.0.1\", port 5432 failed: ";
  EXPECT_EQ(ServerWords(server + "FATAL:  28P01: password authentication failed for user \"x\""),
            "password authentication failed for user \"x\"");
  EXPECT_EQ(ServerWords(server + "server closed the connection unexpectedly This probably means the server terminated"),
            "server closed the connection unexpectedly");
  EXPECT_EQ(ServerWords("10.0.0.1:5432: no answer"), "10.0.0.1:5432: no answer");
  EXPECT_EQ(ServerWords(""), "");
  for (auto* other : {"PGDB1:5432: no response", "statement: invoice check failed: 3 are unpaid"})
    EXPECT_EQ(ServerWords(other), other);
}

TEST(Fields, NumbersAreWholeOrNothing) {
  EXPECT_EQ(ToNumber("1.5"), 1.5);
  EXPECT_FALSE(ToNumber("1.5x"));
  EXPECT_FALSE(ToNumber(""));
  EXPECT_FALSE(ToNumber(std::nullopt));
  EXPECT_EQ(ToInteger("9223372036854775807"), 9223372036854775807LL);
  EXPECT_FALSE(ToInteger("9223372036854775808"));
  EXPECT_FALSE(ToInteger("1.0"));
}

TEST(ConnectFailure, APoolersLimitOnTheExportersRoleIsNoOutage) {
  EXPECT_EQ(ConnectFailure(SERVER "FATAL:  08P01: client connections exceeded (max_user_client_connections)"), Answer::kLimited);
  EXPECT_EQ(ConnectFailure(SERVER "FATAL:  08P01: no more connections allowed (max_client_conn)"), Answer::kFull);
}

TEST(ConnectFailure, SlotsThatAreReservedForOtherRolesAreNoLimitOfTheExporters) {
  EXPECT_EQ(ConnectFailure(SERVER "FATAL:  53300: remaining connection slots are reserved for roles with the SUPERUSER attribute"),
            Answer::kFull);
  EXPECT_EQ(ConnectFailure(SERVER "FATAL:  08P01: too many connections for role \"monitor\""), Answer::kLimited);
}

TEST(ConnectFailure, DependsOnNoWordInAnAddressOrAName) {
  const std::string messages[] = {
      R"(connection to server on socket "/run/@/.s.PGSQL.5432" failed: FATAL:  42501: permission denied for database "shop")",
      R"(connection to server at "@" (10.0.0.1), port 5432 failed: FATAL:  3D000: database "@" does not exist)",
      R"(connection to server at "@" (10.0.0.1), port 5432 failed: FATAL:  53300: sorry, too many clients already)",
      R"(connection to server at "@" (10.0.0.1), port 6432 failed: FATAL:  08P01: no such database: @)",
      R"(connection to server at "@" (10.0.0.1), port 6432 failed: FATAL:  08P01: pooler is shutting down)",
      R"(connection to server at "10.0.0.1", port 5432 failed: FATAL:  42501: permission denied for database "@")"};
  for (const std::string& message : messages)
    for (const char* name : {"database/run", "my global/db", "timeout", "auth", "for role", "is disabled", "guc.c"})
      EXPECT_EQ(ConnectFailure(absl::StrReplaceAll(message, {{"@", name}}), "shop"),
                ConnectFailure(absl::StrReplaceAll(message, {{"@", "x"}}), "shop"))
          << name << " in " << message;
}

TEST(RefusesDatabase, IsNothingThatEveryDatabaseWouldRefuse) {
  EXPECT_TRUE(RefusesDatabase(R"(FATAL:  3D000: database "shop" does not exist)"));
  EXPECT_TRUE(RefusesDatabase(R"(FATAL:  53300: too many connections for database "shop")"));
  EXPECT_TRUE(RefusesDatabase("FATAL:  08P01: no such database: shop"));
  EXPECT_FALSE(RefusesDatabase(R"(FATAL:  53300: too many connections for role "no such database")"));
  EXPECT_FALSE(RefusesDatabase(R"(FATAL:  28P01: password authentication failed for user "e")"));
}

TEST(BarsFromDatabase, IsNoWrongPasswordAndNoMissingDatabase) {
  EXPECT_TRUE(BarsFromDatabase(R"(FATAL:  42501: keine Berechtigung für Datenbank »shop«)"));
  EXPECT_TRUE(BarsFromDatabase(R"(FATAL:  28000: no pg_hba.conf entry for host "10.0.0.9", user "e", database "shop")"));
  EXPECT_FALSE(BarsFromDatabase(R"(FATAL:  28P01: password authentication failed for user "e")"));
  EXPECT_FALSE(BarsFromDatabase(R"(FATAL:  3D000: database "shop" does not exist)"));
}

TEST(Damage, IsNoLackOfResources) {
  for (const char* state : {"XX001", "XX002", "58P01", "58030"})
    EXPECT_TRUE(IsDamage(WithSqlState(absl::UnavailableError("sizes"), state))) << state;
  for (const char* state : {"53100", "53200", "57014", "XX000"})
    EXPECT_FALSE(IsDamage(WithSqlState(absl::UnavailableError("sizes"), state))) << state;
}

}  // namespace answer_test
