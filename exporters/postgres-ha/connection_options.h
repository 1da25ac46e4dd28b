#pragma once
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/endpoint/query_timeout.h"
#include "common/secret.h"

// Nearly every server has this database, and every role that monitors one may connect to it.
inline constexpr char kFallbackDatabase[] = "postgres";

// The parameters of libpq that make a connection safer, besides `sslmode` and its files.
inline constexpr std::string_view kSafeguards[] = {
    "channel_binding", "gssencmode", "krbsrvname", "min_protocol_version", "require_auth",   "requirepeer",
    "ssl_min_protocol_version", "sslcertmode", "sslcrl", "sslcrldir", "sslnegotiation", "sslsni"};

// How to reach a PostgreSQL server, and as whom.
struct ConnectionOptions {
  std::string host;  // name or address; empty: libpq's default (PGHOST, the local socket)
  int port = 0;      // 0: libpq's default
  std::string user, database;  // empty: libpq's defaults (PGUSER, ...)
  Secret password;             // empty: libpq's (PGPASSWORD, ~/.pgpass)
  std::string sslmode, sslrootcert, sslcert, sslkey;  // files are read for each session
  // Whether the exporter names, configures or prepares anything. If not, the session is that of an ordinary client.
  bool session_settings = true;
  std::string server_name = {};  // If `host` is one of its addresses: the name for TLS and for .pgpass.
  std::optional<QueryTimeout> timeout = {};  // See net/patience.h.
  bool is_default_database = false;          // The user has not named `database`.
  bool is_application_database = false;      // Otherwise `database` may serve only for monitoring.
  // Lasting sessions move to the fallback, and a role that was never admitted to `database` uses only the fallback.
  bool may_fall_back = false;
  std::map<std::string, std::string> safeguards = {};  // Those of kSafeguards that are given.
  bool operator==(const ConnectionOptions&) const = default;
};

inline ConnectionOptions WithTimeout(ConnectionOptions options, QueryTimeout timeout) {
  options.timeout = timeout;
  return options;
}

// `text` as a constant in SQL, whatever standard_conforming_strings is.
std::string SqlLiteral(const std::string& text);

// A statement that returns a row only if the server's session has this process ID, and then gives it the exporter's name
// and settings. The row begins with the client's port, as the server sees it. A session that `stands_in_for` one in
// another database also gets that database's synchronous_commit, which decides whether its clients wait for a standby.
std::string ClaimStatement(int pid, const std::optional<std::string>& stands_in_for);

// Why `host` can be no address, in words for whoever wrote it; "" when it can.
std::string WhyNoHost(const std::string& host);

// The same as libpq's connection parameters, empty ones left out. `password`: as it is now. `address`: of
// the host, numeric, so that libpq looks up no names; empty for a local socket. `with_options`: also
// settings of the session, which a pooler may decline.
std::vector<std::pair<std::string, std::string>> ConnectionParameters(const ConnectionOptions& options,
                                                                      const std::string& password,
                                                                      const std::string& address,
                                                                      bool with_options);
