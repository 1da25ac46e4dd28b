#include "exporters/postgres-ha/answer.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <iterator>
#include <sstream>
#include <utility>

#include "absl/strings/cord.h"
#include "common/text/strings.h"

namespace {

constexpr char kSqlStatePayload[] = "sentinel/postgres-sqlstate";

// data_corrupted, index_corrupted, and the errors of the system below the server, such as a file that is gone.
bool ShowsDamage(std::string_view state) { return state == "XX001" || state == "XX002" || state.starts_with("58"); }

// An address or the name of a role or a database may contain any word, so this empties what stands in quotes. The paths
// within a data directory stay, because they are the same in every language.
std::string WithoutNames(const std::string& message) {
  std::string words;
  bool is_quoted = false;
  for (const std::string_view part : Split(message, '"')) {
    const bool is_path = part.starts_with("base/") || part.starts_with("global/") || part.starts_with("pg_tblspc/");
    if (!is_quoted || is_path) words += part;
    words += '"';
    is_quoted = !is_quoted;
  }
  // PgBouncer does not quote the name.
  for (const std::string_view lead : {"no such database:", "no such user:"})
    if (const std::size_t at = words.find(lead); at != words.npos) words.resize(at + lead.size());
  return words;
}

bool Says(const std::string& message, std::initializer_list<std::string_view> words) {
  const std::string text = WithoutNames(message);
  return std::any_of(words.begin(), words.end(), [&](auto word) { return text.find(word) != std::string::npos; });
}

// The place in the server's source tells whose limit it is, in whatever language it speaks.
bool IsOurLimit(const std::string& message) {
  return Says(message, {"InitializeSessionUserId", "CheckMyDatabase", "connections for role", "for database",
                        "max_user_client_connections"});
}

// Poolers and proxies have no SQLSTATE of their own for a rejected user, database, certificate or option.
bool ProxyRejectsIdentity(const std::string& message) {
  if (Says(message, {"dfmgr.c"})) return false;  // The server cannot load a library, which may have any name.
  return Says(AsciiLower(ServerWords(OneLine(message))),
              {"auth", "password", "user ", "user:", "role ", "login rejected", "not allowed", "no such", "not found",
               "ssl", "tls", "certificate", "unsupported", "parameter", "config error"});
}

// The database is closed or half dropped, or its directory is gone.
bool ConcernsOneDatabase(const std::string& state, const std::string& message) {
  if (state == "3D000") return Says(message, {"base/", "pg_tblspc/"});
  return state == "55000" || Says(message, {"is disabled", "does not allow connections"});
}

// PgBouncer has one SQLSTATE for nearly all it has to say, and repeats what the server told it.
Answer FromPooler(const std::string& message) {
  if (Says(message, {"password authentication failed", "pg_hba.conf", "does not exist"}))
    return Answer::kDenied;
  if (IsOurLimit(message)) return Answer::kLimited;
  if (Says(message, {"no more connections"})) return Answer::kFull;
  if (Says(message, {"connect to server", "connect failed", "server login", "server conn",
                     "timeout", "the database system is"}))
    return Answer::kUnreachable;
  return ProxyRejectsIdentity(message) ? Answer::kDenied : Answer::kFailing;
}

Answer FromSqlState(const std::string& state, const std::string& message, std::string_view database, bool is_applications) {
  // Shutting down and crashed as seen by who is about to log in.
  if (state == "57P03" || state == "57P01" || state == "57P02") return Answer::kStarting;
  if (state.starts_with("28")) return Answer::kDenied;
  // Most users connect to these databases only because they are always there.
  const bool is_named = !database.empty() && database != "postgres" && database != "template1";
  if (ConcernsOneDatabase(state, message)) return is_named ? Answer::kFailing : Answer::kDenied;
  const bool database_is_full = state == "53300" && Says(message, {"CheckMyDatabase", "for database"});
  if (database_is_full && is_named && is_applications) return Answer::kFailing;
  if (state == "53300") return IsOurLimit(message) ? Answer::kLimited : Answer::kFull;
  if (state.starts_with("08")) return FromPooler(message);
  const bool rejects_setting = Says(message, {"parameter \"", "guc.c", "command-line"}) || state == "0A000";
  if (state == "3D000" || rejects_setting || (state == "XX000" && ProxyRejectsIdentity(message))) return Answer::kDenied;
  const Answer answer = StatementFailure(state);
  return answer == Answer::kBroken || IsDeniedItsFiles(message) ? Answer::kFailing : answer;
}

// What libpq says when it lost the server or never had it; the rest of it is the text of an errno.
bool IsLost(const std::string& message) {
  for (int error : {ETIMEDOUT, ECONNRESET, ECONNABORTED, EPIPE, ENOTCONN})
    if (Says(message, {std::strerror(error)})) return true;
  return Says(message, {"server closed the connection", "SSL SYSCALL error: EOF", "unexpected eof",
                        "SSL connection has been closed"});
}

}  // namespace

PollOutcome MetBy(Answer answer) {
  switch (answer) {
    case Answer::kAnswered: return PollOutcome::kWorking;
    case Answer::kRefused: return PollOutcome::kClosed;
    case Answer::kTimeout:
    case Answer::kNoHandshake:
    case Answer::kNoWay:
    case Answer::kUnreachable: return PollOutcome::kSilent;
    case Answer::kStarting:
    case Answer::kFull:
    case Answer::kBadCertificate:
    case Answer::kFailing: return PollOutcome::kRefusingWork;
    case Answer::kDenied:
    case Answer::kDistrusted:
    case Answer::kLimited:
    case Answer::kBroken: return PollOutcome::kRejectsExporter;
    case Answer::kNoNetwork:
    case Answer::kLookupFailed:
    case Answer::kLocalError: break;
  }
  return PollOutcome::kLocalError;
}

std::string_view AnswerName(Answer answer) {
  constexpr std::pair<Answer, std::string_view> kNames[] = {
      {Answer::kAnswered, "answered"}, {Answer::kRefused, "refused"},   {Answer::kTimeout, "timeout"},
      {Answer::kUnreachable, "unreachable"}, {Answer::kStarting, "starting"}, {Answer::kDenied, "denied"},
      {Answer::kFull, "full"},         {Answer::kBroken, "broken"},     {Answer::kLocalError, "ours"},
      {Answer::kLimited, "full"},      {Answer::kFailing, "broken"},    {Answer::kNoWay, "unreachable"},
      {Answer::kNoNetwork, "unreachable"}, {Answer::kNoHandshake, "timeout"},
      {Answer::kBadCertificate, "broken"}, {Answer::kDistrusted, "denied"},
      {Answer::kLookupFailed, "unknown"}};
  static_assert([&] {
    for (std::size_t i = 0; i < std::size(kNames); ++i)
      if (kNames[i].first != static_cast<Answer>(i)) return false;
    return std::size(kNames) == static_cast<std::size_t>(Answer::kLookupFailed) + 1;
  }());
  return kNames[static_cast<std::size_t>(answer)].second;
}

std::string OneLine(std::string s) {
  s = s.substr(0, s.find("\nLOCATION"));
  for (char& c : s)
    if (c == '\n' || c == '\t') c = ' ';
  s.erase(std::unique(s.begin(), s.end(), [](char a, char b) { return a == ' ' && b == ' '; }), s.end());
  while (!s.empty() && s.back() == ' ') s.pop_back();
  return s;
}

std::string ServerWords(std::string message) {
  if (!message.starts_with("connection to server ")) return message;
  for (std::string before : {"FATAL: ", "PANIC: ", "failed: "})
    if (auto at = message.find(before); at != message.npos) message.erase(0, at + before.size());
  message.erase(0, std::min(message.find_first_not_of(' '), message.size()));
  const std::string state = message.substr(0, 5);
  const bool coded = message.size() > 7 && message[5] == ':' &&
                     state.find_first_not_of("0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ") == state.npos;
  if (coded) message.erase(0, 7);
  return message.substr(0, message.find(" This probably means"));  // libpq's guess
}

std::string SqlState(const std::string& message) {
  for (std::size_t i = message.find(": "); i != std::string::npos; i = message.find(": ", i + 1)) {
    std::size_t begin = message.find_first_not_of(' ', i + 1);
    if (begin == std::string::npos || begin + 5 >= message.size() || message[begin + 5] != ':')
      continue;
    std::string state = message.substr(begin, 5);
    auto valid = [](char c) { return (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z'); };
    // Every SQLSTATE has a digit; FATAL, five capitals before a colon, has none.
    bool has_digit = state.find_first_of("0123456789") != std::string::npos;
    if (has_digit && std::all_of(state.begin(), state.end(), valid)) return state;
  }
  return "";
}

absl::Status ToStatus(Answer answer, const std::string& message) {
  switch (answer) {
    case Answer::kTimeout:
    case Answer::kNoHandshake: return absl::DeadlineExceededError(message);
    case Answer::kDenied:
    case Answer::kDistrusted:
    case Answer::kLimited: return absl::PermissionDeniedError(message);
    case Answer::kLocalError: return absl::ResourceExhaustedError(message);
    case Answer::kBroken: return absl::DataLossError(message);
    default: return absl::UnavailableError(message);
  }
}

Answer StatementFailure(std::string_view state) {
  if (state == "42501") return Answer::kDenied;    // insufficient_privilege
  if (state == "53400") return Answer::kLimited;   // configuration_limit_exceeded: of our role
  if (state == "57014" || state == "55P03") return Answer::kTimeout;  // query_canceled, lock_not_available
  if (state.starts_with("53") || ShowsDamage(state)) return Answer::kFailing;  // 53 is for insufficient resources.
  return Answer::kBroken;
}

absl::Status WithSqlState(absl::Status error, std::string_view state) {
  error.SetPayload(kSqlStatePayload, absl::Cord(std::string(state)));
  return error;
}

std::string SqlStateOf(const absl::Status& error) {
  return std::string(error.GetPayload(kSqlStatePayload).value_or(absl::Cord()));
}

bool IsDamage(const absl::Status& error) { return ShowsDamage(SqlStateOf(error)); }

bool HasMetLock(const absl::Status& error) { return SqlStateOf(error) == "55P03"; }  // lock_not_available

std::string ErrorOf(const absl::Status& status) {
  const std::string words = ServerWords(std::string(status.message()));
  return words.empty() && !status.ok() ? "it has failed" : words;
}

Answer FailedAs(const absl::Status& status) {
  switch (status.code()) {
    case absl::StatusCode::kOk: return Answer::kAnswered;
    case absl::StatusCode::kPermissionDenied: return Answer::kDenied;
    case absl::StatusCode::kDeadlineExceeded: return Answer::kTimeout;
    case absl::StatusCode::kUnavailable: return Answer::kFailing;
    default: return Answer::kBroken;
  }
}

Answer ConnectFailure(const std::string& message, std::string_view database, bool is_applications) {
  std::string state = SqlState(message);
  if (!state.empty()) return FromSqlState(state, message, database, is_applications);
  // A postmaster that cannot make a process for a session says so without an SQLSTATE.
  if (Says(message, {"could not fork", "sent an error response"})) return Answer::kFailing;
  // The port does not speak PostgreSQL's protocol, or its TLS fails before any identity is known.
  if (Says(message, {"invalid response to", "expected authentication request", "alert internal error"}))
    return Answer::kFailing;
  for (int error : {EMFILE, ENFILE, ENOMEM, ENOBUFS, EADDRNOTAVAIL})
    if (Says(message, {std::strerror(error)})) return Answer::kLocalError;
  if (Says(message, {std::strerror(ECONNREFUSED)})) return Answer::kRefused;
  if (Says(message, {std::strerror(ENETUNREACH), std::strerror(ENETDOWN)})) return Answer::kNoNetwork;
  if (Says(message, {std::strerror(EHOSTUNREACH), std::strerror(EHOSTDOWN)})) return Answer::kNoWay;
  // A route or a firewall that forbids it says so in these words, of an address. Of a socket or a file they are our rights.
  for (int error : {EACCES, EPERM, EINVAL})
    if (Says(message, {std::string("failed: ") + std::strerror(error)}) && !Says(message, {"on socket"})) return Answer::kNoWay;
  // A socket that is not there; of a certificate's file libpq says the same.
  if (Says(message, {"on socket"}) && Says(message, {std::strerror(ENOENT)})) return Answer::kRefused;
  return message.empty() || IsLost(message) ? Answer::kUnreachable : Answer::kDenied;
}

bool IsDeniedItsFiles(const std::string& message) {
  // The paths are the same in every language.
  return Says(message, {std::strerror(EACCES), std::strerror(EPERM), std::strerror(EROFS), "global/", "base/"});
}

bool IsStartingUp(const std::string& message) {
  return Says(message, {"starting up", "recovery mode", "accepting connections"});
}

bool DeclinesOptions(const std::string& message) {
  return Says(message, {"unsupported startup parameter"});
}

bool PoolerLacksServer(const std::string& message) {
  return Says(message, {"server login", "connect failed", "cannot connect to server"});
}

bool LacksDatabase(const std::string& message) {
  // PgBouncer repeats the server's words under an SQLSTATE of its own.
  return SqlState(message) == "3D000" || (Says(message, {"database \""}) && Says(message, {"\" does not exist"}));
}

bool BarsFromDatabase(const std::string& message) {
  const bool lacks_privilege = SqlState(message) == "42501" && !IsDeniedItsFiles(message);
  return lacks_privilege || Says(message, {"permission denied for database", "pg_hba.conf"});
}

bool RefusesDatabase(const std::string& message) {
  return LacksDatabase(message) || BarsFromDatabase(message) ||
         Says(message, {"no such database", "CheckMyDatabase", "connections for database"});
}

bool DistrustsCertificate(const std::string& message) { return Says(message, {"certificate verify failed"}); }

bool IsCertificateOfOtherHost(const std::string& message) {
  return Says(message, {"server certificate for"}) && Says(message, {"does not match host name"});
}

bool LacksTls(const std::string& message) { return Says(message, {"server does not support SSL"}); }

std::optional<double> ToNumber(const std::optional<std::string>& field) {
  return field ? ParseExact<double>(*field) : std::nullopt;
}

std::vector<long long> ToIntegers(const std::string& text) {
  std::vector<long long> numbers;
  std::istringstream words(text);
  for (long long number; words >> number;) numbers.push_back(number);
  return numbers;
}

std::optional<long long> ToInteger(const std::optional<std::string>& field) {
  return field ? ParseExact<long long>(*field) : std::nullopt;
}
