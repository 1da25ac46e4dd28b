#include "common/dumps/known_errors.h"

#include "common/text/strings.h"

namespace {

// The first one that occurs is reported, so causes come before their symptoms.
constexpr std::string_view kKnownErrors[] = {
    // The operating system.
    "No space left on device", "Disk quota exceeded", "Read-only file system", "Input/output error",
    "Cannot allocate memory", "out of memory", "Permission denied", "Operation not permitted", "command not found",
    // The network.
    "Connection refused", "Connection timed out", "timeout expired", "No route to host", "Network is unreachable",
    "could not translate host name", "unable to get address", "certificate verify failed",
    "unable to verify certificate", "Host key verification failed", "403 (Forbidden)", "404 (Not Found)",
    // PostgreSQL.
    "authentication failed", "no password supplied", "no pg_hba.conf entry", "pg_hba.conf rejects",
    "not permitted to log in", "too many clients", "connection slots are reserved", "is starting up",
    "is shutting down", "server version mismatch", "server closed the connection", "invalid connection option",
    "unrecognized configuration parameter", "invalid value for parameter", "insufficient parameter settings",
    "could not locate required checkpoint", "WAL ends before", "is not a child of this server's history",
    // pgBackRest.
    "invalid option", "requires option", "in key/value", "outside of section", "cipher header invalid",
    "unable to find backup set", "no backup set found", "unable to load info file",
    // Damaged backups.
    "unsupported version", "checksum mismatch", "checksum verification failed", "in the manifest but not on disk",
    "invalid compressed data", "data is corrupt", "could not uncompress", "could not decompress", "bad decrypt",
    "end of file", "end of input", "not appear to be a valid archive",
    // These may be part of any of the above.
    "No such file or directory", "does not exist"};

}  // namespace

std::string KnownErrorIn(std::string_view output) {
  const std::string lower = AsciiLower(output);
  for (const std::string_view phrase : kKnownErrors)
    if (lower.find(AsciiLower(phrase)) != std::string::npos) return " (it says \"" + std::string(phrase) + "\")";
  return "";
}
