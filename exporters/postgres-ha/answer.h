#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "common/verdict/proof.h"

// How a server answers us; the closed set behind the state metric.
enum class Answer {
  kAnswered,
  kRefused,      // nothing listens: the server is down
  kTimeout,      // no answer in time: frozen, or the way to it is
  kUnreachable,  // no route, no such name, connection lost
  kStarting,     // 57P03: starting up, shutting down, or recovering without hot standby
  kDenied,       // wrong password, pg_hba, no such database, certificates: nothing about the service
  kFull,         // 53300: no connection left for anybody
  kBroken,       // an answer that we do not understand
  kLocalError,         // no descriptors, no memory, no usable address: it says nothing about the server
  kLimited,      // 53300, too: our role or database has no connection left; "full" on the page
  kFailing,      // an error that any client would get; "broken" on the page
  kNoWay,        // no such name, or no route to its host: we did not get there; "unreachable" on the page
  kNoNetwork,    // this machine has no network at all, or none that leads there; "unreachable", too
  kNoHandshake,  // not even TCP was answered in time: its machine is gone, or the way is closed; "timeout" on the page
  kBadCertificate,  // every client that verifies its certificate refuses it; "broken" on the page
  kDistrusted,  // its TLS has changed so that we refuse it, which other clients may do, too; "denied" on the page
  kLookupFailed,  // The resolver has failed, and no address is known. That says nothing about the server.
};

// What an answer to a look means for the work of everybody. kAnswered: it works, as far as that tells.
PollOutcome MetBy(Answer answer);

inline bool IsTimeout(Answer answer) { return answer == Answer::kTimeout || answer == Answer::kNoHandshake; }

// Whether a failed poll says nothing about the server, or the path to it.
inline bool IsInconclusive(Answer answer) {
  return IsRefusal(MetBy(answer)) || answer == Answer::kLocalError || answer == Answer::kLookupFailed;
}

// Whether a login has met an error that a server gives only while it is neither starting nor stopping.
inline bool IsRefusalOfRunningServer(Answer answer) {
  return answer == Answer::kFailing || answer == Answer::kFull || answer == Answer::kLimited || answer == Answer::kDenied;
}

// The name of a state for the page: primary or standby are said by the look itself.
std::string_view AnswerName(Answer answer);

// A verbose message without its location, on one line.
std::string OneLine(std::string message);

// What the server said, without the address and the code: "password authentication failed for user ...".
// Only libpq's message about a failed login is shortened.
std::string ServerWords(std::string message);

// The five characters of the SQLSTATE in a verbose message ("FATAL:  28P01: ..."), whatever language
// the server speaks; "" when there is none. libpq 15 offers no other way to the state of a connection
// that failed.
std::string SqlState(const std::string& message);

// Classifies the verbose message of a connection that failed: by SQLSTATE, else by the words of libpq
// for a server that is not there. Whatever else libpq says is about our own settings. An error of the server affects
// every client, unless it depends on the login's identity, or concerns only a `database` that the user did not name.
Answer ConnectFailure(const std::string& message, std::string_view database = "", bool is_applications = false);

// Whether the server may not access one of its own files. That has the same SQLSTATE as a missing privilege.
bool IsDeniedItsFiles(const std::string& message);

// Whether a server that answered kStarting says that it is on its way up. Only English messages tell.
bool IsStartingUp(const std::string& message);

// Whether a pooler on the way (PgBouncer) declines what we set for a session as it begins.
bool DeclinesOptions(const std::string& message);

// Whether the server refuses a login because its database does not exist.
bool LacksDatabase(const std::string& message);

// Whether the server refuses a login for want of the privilege CONNECT or of a line in pg_hba.conf. It may then admit
// the same role to another database.
bool BarsFromDatabase(const std::string& message);

// Whether the server or a pooler refuses a login because of its database: that does not exist, is at its connection
// limit, or bars the role.
bool RefusesDatabase(const std::string& message);

// Whether PgBouncer reports that it cannot connect to its server, or log in there.
bool PoolerLacksServer(const std::string& message);

// Whether libpq does not trust the server's certificate, and whether it finds it to be for another host.
bool DistrustsCertificate(const std::string& message);
bool IsCertificateOfOtherHost(const std::string& message);
// Whether libpq requires TLS, and the server offers none.
bool LacksTls(const std::string& message);

// Classifies the SQLSTATE of a statement that failed in a session.
Answer StatementFailure(std::string_view state);

// Adds the SQLSTATE to the error of a statement, and returns it again. An error that is not the server's has "".
absl::Status WithSqlState(absl::Status error, std::string_view state);
std::string SqlStateOf(const absl::Status& error);
// Whether that state shows damaged data or a failing file system, and whether it shows a lock.
bool IsDamage(const absl::Status& error);
bool HasMetLock(const absl::Status& error);

// The server's words in an error, which are never empty. It returns an empty text for a success.
std::string ErrorOf(const absl::Status& status);

// The error that goes with an answer.
absl::Status ToStatus(Answer answer, const std::string& message);

// And back, for a question that failed in a session that is there.
Answer FailedAs(const absl::Status& status);

// The number in a field, if it is one.
std::optional<double> ToNumber(const std::optional<std::string>& field);
std::optional<long long> ToInteger(const std::optional<std::string>& field);
std::vector<long long> ToIntegers(const std::string& text);  // "7 8"
