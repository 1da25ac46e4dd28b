#pragma once
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "common/verdict/proof.h"

// Interprets the error replies of Redis nodes and Sentinels.

// The code that a reply begins with, such as "WRONGPASS".
std::string CodeOf(const std::string& line);
// Whether the server has reached maxclients.
bool OutOfClients(const std::string& line);

// The reply from which ErrorOf() made this status, also after Named(). Empty if the error is not a server's reply.
std::string ErrorReplyOf(const absl::Status& error);
bool IsOutOfClients(const absl::Status& error);

// Whether a script or a module command blocks the server.
bool IsBusy(const absl::Status& error);
// Whether the server refuses every client that does not connect through its loopback address.
bool IsInProtectedMode(const absl::Status& error);
// Whether the server does not know the command, or knows it by another name.
bool IsUnknownCommand(const absl::Status& error);

// Whether the resolver has failed while no address was known. That says nothing about the server.
bool IsFailedLookup(const absl::Status& error);

// False for the codes with which Redis rejects one particular request or client, such as WRONGTYPE and NOPERM. Any
// other code may mean that the server rejects all writes.
bool IsUnfamiliarError(std::string_view code);

// Converts an error reply to a status:
// - Unauthenticated: NOAUTH, WRONGPASS.
// - PermissionDenied: NOPERM, DENIED, or a renamed command.
// - Unavailable: LOADING, MASTERDOWN, BUSY, or maxclients. The server cannot do its work.
// - FailedPrecondition: all others, such as MISCONF or READONLY. The server is running but declines this command.
absl::Status ErrorOf(const std::string& line);

// Whether the server did not respond at all.
inline bool IsUnanswered(PollOutcome outcome) {
  return outcome == PollOutcome::kClosed || outcome == PollOutcome::kSilent;
}

// The outcome of a poll whose session or command failed with `error`.
PollOutcome OutcomeOf(const absl::Status& error);
