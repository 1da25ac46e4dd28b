#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>
#include "common/http/client.h"
#include "common/json.h"
#include "exporters/site-probe/check_result.h"
#include "exporters/site-probe/config.h"
#include "exporters/site-probe/reason.h"

// The steps of an HTTP check, which http_check.cc puts together: finding the route, judging the response and its body,
// and following a redirect.

// The addresses for one request of an HTTP check. The network policy allows all of them.
struct HttpRoute {
  std::vector<std::string> addresses = {};        // Of the server. With a proxy they may be names.
  std::vector<std::string> proxy_addresses = {};  // Empty without a proxy.
  Reason reason = Reason::kPassed;                // Any other reason says why there is no route.
  std::string error = {};
};

// Resolves the names for each request, because a restarted container may have another address.
//
// A host that needs a proxy often cannot resolve outside names, so the proxy gets the server's name. If the policy
// restricts the networks, the name is resolved here and the proxy gets an allowed address.
HttpRoute FindRoute(const HttpCheck& check, const NetworkPolicy& network, const Deadline& deadline);

// Whether the check has expectations of the body, and not only of the status.
bool ReadsBody(const HttpCheck& check);

// Sets the reason, the detail and the dependencies of `result`. `reply` is null if no complete response arrived.
// Clear evidence comes first: an unexpected status decides, whatever happens to the rest of the response.
void JudgeResponse(const HttpCheck& check, const HttpTrace& trace, const HttpReply* reply, CheckResult& result);

// Redirects. The check's credentials go only to the configured server, and no redirect leads from https to http.

// Returns `location`. If that names the check's Host header, the result names the host of `url` instead.
std::string AtSameServer(const HttpCheck& check, const std::string& url, const std::string& location);

// Whether both URLs have the same host, and either the same port or a step from http to https.
bool MayFollow(const std::string& from, const std::string& to);
// Returns the check that continues at another server, where MayFollow() is false. It is absent if the check may not go
// there. It has nothing that was meant for the first server.
std::optional<HttpCheck> CheckAtOtherServer(const HttpCheck& check, const std::string& from, const std::string& to);
// Returns `first` with all its credentials if a home page returns to its own server, as after a login. The URL of
// `first` is the one from which it has left.
std::optional<HttpCheck> CheckAtFirstServer(const HttpCheck& first, const std::string& from, const std::string& to);
// Whether the page behind this redirect decides the check, even if the redirect's own status is an accepted one.
bool AsksToFollow(const HttpCheck& check, const std::string& from, const std::string& location);

// Whether a redirect leads to the same page, by https or with a trailing slash. Sites add such redirects at any time,
// and that is no outage.
bool LeadsToSamePage(const std::string& from, const std::string& to);

// The JSON response of a health URL.

// Returns the value at an RFC 6901 path such as "/checks/0/status", or an empty view.
JsonView JsonAt(JsonView view, std::string_view path);

// Whether a part of the response reports itself as healthy. Healthy values are true, words such as "ok" or "connected",
// and objects whose "status", "healthy" or "success" is one of these. Unhealthy ones are false, "down" or "error:
// timeout". A list is healthy if all its items are. The result is absent for "degraded" and for unknown words.
std::optional<bool> IsHealthy(JsonView value);

struct HealthBody {
  bool json = false;    // The response is valid JSON.
  std::string differs;  // The first unexpected value: "/status is degraded, not healthy".
  // Named by the last segment of the path, or else by the whole path.
  std::vector<std::pair<std::string, bool>> dependencies;
  std::string unreported;  // The first dependency whose state the response does not report.
  // Those of the check's `needs` that are reported as unhealthy.
  std::vector<std::string> lacks;
  // Those whose state is not reported.
  std::vector<std::string> unreported_needs;
};
HealthBody ReadHealthBody(const HttpCheck& check, const std::string& body);
