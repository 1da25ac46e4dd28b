#include "exporters/redis-sentinel/answer_error.h"

#include <algorithm>

#include "common/system/errors.h"
#include "common/system/network_fault.h"
#include "common/text/known_secrets.h"
#include "common/text/strings.h"

std::string CodeOf(const std::string& line) { return line.substr(0, line.find(' ')); }

namespace {

constexpr std::string_view kMaxClientsReply = "ERR max number of clients";
constexpr std::string_view kUnknownCommandReply = "ERR unknown command";
constexpr std::size_t kMaxShownBytes = 200;

// The reply travels with its status in the key of an empty payload, so that no decision depends on the message.
constexpr std::string_view kReplyKey = "redis/reply/";

constexpr std::string_view kRequestErrors[] = {
    "ERR",        "WRONGTYPE", "NOSCRIPT",   "EXECABORT", "BUSYKEY",  "BUSYGROUP",    "NOGROUP",   "NOTBUSY",
    "UNKILLABLE", "UNBLOCKED", "INVALIDOBJ", "NOPROTO",   "NOAUTH",   "NOPERM",       "WRONGPASS", "DENIED",
    "CROSSSLOT",  "MOVED",     "ASK",        "TRYAGAIN",  "REDIRECT", "NOMASTERLINK", "IOERR",     "BUSY"};

// Whether an error depends on the exporter's login or command. Every client would get any other error.
bool ConcernsExporter(const std::string& reply) {
  constexpr std::string_view kWords[] = {"auth",        "password", "user",     "permission", "not allowed",
                                         "command",     "argument", "syntax",   "not know",   "not support",
                                         "unsupported", "invalid",  "protocol", "integer",    "overflow"};
  const std::string code = CodeOf(reply);
  const bool has_own_code = code != "ERR" && std::ranges::all_of(code, [](char c) { return c >= 'A' && c <= 'Z'; });
  if (has_own_code) return !IsUnfamiliarError(code) || reply.find("AUTH") != reply.npos;
  // Proxies and providers use ERR for everything, or no code at all.
  const std::string text = AsciiLower(reply);
  return std::ranges::any_of(kWords, [&](std::string_view word) { return text.find(word) != text.npos; });
}

// Makes a line from a server safe for the log.
std::string Shown(std::string line) {
  line = ServerMessage(line, kMaxShownBytes);
  for (char& c : line)
    if (static_cast<unsigned char>(c) < 0x20 || static_cast<unsigned char>(c) > 0x7e) c = '?';
  return line;
}

absl::StatusCode StatusCodeOf(const std::string& line) {
  const std::string code = CodeOf(line);
  if (code == "NOAUTH" || code == "WRONGPASS") return absl::StatusCode::kUnauthenticated;
  if (code == "NOPERM" || code == "DENIED" || line.starts_with(kUnknownCommandReply))
    return absl::StatusCode::kPermissionDenied;
  if (code == "LOADING" || code == "MASTERDOWN" || code == "BUSY" || OutOfClients(line))
    return absl::StatusCode::kUnavailable;
  return absl::StatusCode::kFailedPrecondition;
}

}  // namespace

bool OutOfClients(const std::string& line) { return line.starts_with(kMaxClientsReply); }

std::string ErrorReplyOf(const absl::Status& error) {
  std::string reply;
  error.ForEachPayload([&](auto payload_key, auto&) {
    const std::string key(payload_key);
    if (key.starts_with(kReplyKey)) reply = key.substr(kReplyKey.size());
  });
  return reply;
}

bool IsOutOfClients(const absl::Status& error) { return OutOfClients(ErrorReplyOf(error)); }

bool IsBusy(const absl::Status& error) { return CodeOf(ErrorReplyOf(error)) == "BUSY"; }

bool IsInProtectedMode(const absl::Status& error) { return CodeOf(ErrorReplyOf(error)) == "DENIED"; }

bool IsUnknownCommand(const absl::Status& error) { return ErrorReplyOf(error).starts_with(kUnknownCommandReply); }

bool IsFailedLookup(const absl::Status& error) { return NetworkFaultOf(error) == NetworkFault::kLookupFailed; }

bool IsUnfamiliarError(std::string_view code) { return std::ranges::count(kRequestErrors, code) == 0; }

absl::Status ErrorOf(const std::string& line) {
  const std::string shown = Shown(line);
  absl::Status error(StatusCodeOf(line), OutOfClients(line) ? "out of clients (" + shown + ")" : shown);
  error.SetPayload(std::string(kReplyKey) + shown, {});
  return error;
}

PollOutcome OutcomeOf(const absl::Status& error) {
  if (NetworkFaultOf(error) == NetworkFault::kCertificateExpired) return PollOutcome::kRefusingWork;
  const std::string reply = ErrorReplyOf(error);
  switch (error.code()) {
    case absl::StatusCode::kFailedPrecondition:
      return reply.empty() || ConcernsExporter(reply) ? PollOutcome::kRejectsExporter : PollOutcome::kRefusingWork;
    case absl::StatusCode::kUnavailable:
      if (!reply.empty()) return PollOutcome::kRefusingWork;
      return IsRefused(error) ? PollOutcome::kClosed : PollOutcome::kSilent;
    case absl::StatusCode::kDeadlineExceeded:
      return PollOutcome::kSilent;
    case absl::StatusCode::kResourceExhausted:
    case absl::StatusCode::kInternal:
      return PollOutcome::kLocalError;
    default:
      return PollOutcome::kRejectsExporter;
  }
}
