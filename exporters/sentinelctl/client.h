#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/deadline.h"
#include "common/http/client.h"
#include "exporters/sentinelctl/netrc.h"

namespace sentinelctl {

// The credentials and TLS settings for the servers on the command line.
struct Access {
  TlsOptions tls = {};
  std::optional<Login> login = {};  // Without a login or a token, ~/.netrc applies.
  std::string bearer_token = {};
  std::vector<std::string> headers = {};  // "X-Scope-OrgID: tenant"
};

// One client for each server that requests have led to. A new connection to a distant server takes several times as
// long as a query.
using KeptClients = std::map<std::string, HttpClient>;

// Returns the body of a 2xx response. Errors name the URL and the remedy. A URL without a scheme uses HTTP.
//
// Follows up to five redirects, but never from HTTPS to HTTP. The credentials, headers and client certificate of
// `access` go only to the original server, or to HTTPS on its host. Any other server gets its own entry of ~/.netrc.
// Calls for the same server and `access` may share their `clients`.
absl::StatusOr<std::string> Fetch(const Access& access, HttpCall call, const Deadline& deadline,
                                  KeptClients* clients = nullptr);

}  // namespace sentinelctl
