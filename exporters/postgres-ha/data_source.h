#pragma once
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "exporters/postgres-ha/server_parameters.h"

// Reads connection strings as postgres_exporter takes them.
//
// Its driver accepts more than libpq does: an unescaped '@' in a password, '+' for a blank in a query, and any further
// parameter, which it sends to the server as a setting. So the text is first rewritten to what libpq accepts.

// What a connection string gives. The other fields are empty, and `port` is 0.
struct DataSource {
  std::string host = {};  // A name, an address without brackets, or the directory of a socket.
  int port = 0;
  std::string user = {}, password = {}, database = {};
  std::string sslmode = {}, sslrootcert = {}, sslcert = {}, sslkey = {};
  std::map<std::string, std::string> safeguards = {};  // See kSafeguards.
  std::string options = {};                            // See ParseServerOptions().
  ServerParameters server_parameters = {};             // Those that are given by name.
  // The names of the client's other parameters. One that libpq does not know may be the rest of a password, and is
  // empty.
  std::vector<std::string> other_parameters = {};
};

// Returns each parameter that the installed libpq knows, with the value that its variables or PGSERVICE give it.
std::map<std::string, std::string> LibpqDefaults();

// Parses URIs or lists of key=value that are separated by commas. A URI may lack its scheme unless `needs_scheme`.
// An error is a clause that quotes nothing, because any part of a malformed text may belong to a password.
absl::StatusOr<std::vector<DataSource>> ParseDataSources(std::string_view text, bool needs_scheme);
