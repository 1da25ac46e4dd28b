#include "exporters/pihole/eyes/api_client.h"

#include "common/net/distance.h"
#include "common/net/net.h"
#include "common/system/network_fault.h"
#include "common/text/known_secrets.h"
#include "exporters/pihole/eyes/auth_answer.h"

namespace {

// The first silence may be that of a connection that was kept, to a host that is gone since.
constexpr int kProof = 2;

HttpOptions ToHttpOptions(const ApiOptions& o, std::string user_agent) {
  HttpOptions http;
  http.tls = o.tls;
  http.user = o.proxy_user;
  http.password = o.proxy_password;
  http.user_agent = std::move(user_agent);
  http.quick_ack = true;  // FTL writes an answer in 19 pieces: 44 ms each time without
  http.one_connection = true;  // to two of its sockets at once can stop FTL's web server for good
  return http;
}

}  // namespace

ApiClient::ApiClient(const ApiOptions& options, std::string user_agent)
    : options_(options), http_(ToHttpOptions(options, std::move(user_agent))) {}

ApiState ApiClient::StateOfError(const absl::Status& status) const {
  // Every client that verifies the certificate fails, whatever CA it trusts.
  if (NetworkFaultOf(status) == NetworkFault::kCertificateExpired) return ApiState::kBadResponse;
  if (NetworkFaultOf(status) == NetworkFault::kLookupFailed) return ApiState::kUnreachable;
  switch (status.code()) {
    case absl::StatusCode::kDeadlineExceeded:
      return http_.connected() || silent_ >= kProof ? ApiState::kTimeout : ApiState::kNoConnection;
    case absl::StatusCode::kPermissionDenied:
    case absl::StatusCode::kInvalidArgument: return ApiState::kTlsError;  // its CA file
    case absl::StatusCode::kDataLoss: return ApiState::kBadResponse;
    default: break;
  }
  if (IsRefused(status)) return ApiState::kUnreachable;
  if (http_.trace().fault == HttpFault::kTls) return ApiState::kTlsError;
  if (http_.connected()) return ApiState::kBadResponse;
  // The network may report a missing machine before the connection times out. Both mean the same.
  const bool host_is_missing = absl::IsUnavailable(status) && NetworkFaultOf(status) == NetworkFault::kNone;
  return host_is_missing ? ApiState::kNoConnection : ApiState::kUnreachable;
}

// With what may be behind it, where a connection was taken and closed again.
absl::Status ApiClient::Explained(const Request& request, const absl::Status& status) const {
  const bool is_login = request.method == "POST";  // It has a fixed time limit.
  if (absl::IsDeadlineExceeded(status) && !is_login && state_ != ApiState::kUnreachable)
    return Reworded(status, std::string(status.message()) +
                                (options_.drop_in ? " (see TIMEOUT or api.timeout)" : " (see api.timeout)"));
  if (absl::IsPermissionDenied(status) && state_ == ApiState::kTlsError)
    return absl::PermissionDeniedError(std::string(status.message()) +
                                       " (a Pi-hole has its own CA: configure it as tls: {ca_file: ...} or SENTINEL_API_TLS_CA_FILE)");
  if (!absl::IsUnavailable(status) || state_ == ApiState::kUnreachable) return status;
  const char* hint = state_ == ApiState::kTlsError
                         ? " (no TLS on that port: try http://, and check that webserver.acl allows this host)"
                         : " (try https://, and check that webserver.acl allows this host)";
  return Reworded(status, std::string(status.message()) + hint);
}

absl::StatusOr<HttpReply> ApiClient::Ask(const Request& request, const Deadline& deadline) {
  HttpCall call{.method = request.method, .url = options_.url + request.path, .json = request.json};
  call.max_bytes = request.max_bytes;
  const std::string& host = request.host.empty() ? options_.host_header : request.host;
  if (!host.empty()) call.headers.push_back("Host: " + host);
  NoteSecret(request.sid);
  if (!request.sid.empty()) call.headers.push_back("X-FTL-SID: " + request.sid);
  for (auto& [name, secret] : options_.headers) {
    const auto value = secret.Read();
    if (!value.ok()) {
      state_ = ApiState::kAuthFailed;
      return absl::UnauthenticatedError(name + "_file " + std::string(value.status().message()));
    }
    call.headers.push_back(name + ": " + *value);
  }
  Instant begin = Clock::now();
  auto reply = http_.Ask(call, deadline);
  const Duration connecting = http_.trace().phases.at(static_cast<std::size_t>(HttpPhase::kConnect));
  if (options_.allows_for_distance)
    allowance_ = NextAllowance(allowance_, {.has_succeeded = http_.connected(), .took = connecting});
  ++traffic_.requests[reply.ok() ? reply->code : 0];
  if (reply.ok()) traffic_.seconds.push_back(Seconds(Clock::now() - begin));
  if (!absl::IsDeadlineExceeded(reply.status())) silent_ = 0;
  else if (http_.connected()) ++silent_;
  state_ = reply.ok() ? StateOfAnswer(reply->code, reply->body) : StateOfError(reply.status());
  if (reply.ok()) return reply;
  ++traffic_.errors[state_];
  return Explained(request, reply.status());
}

absl::Status ApiClient::Refusal(const Request& request, const HttpReply& reply) const {
  std::string path = request.path.substr(0, request.path.find('?'));
  std::string what = request.method + ' ' + options_.url + path + ": HTTP status " +
                     std::to_string(reply.code);
  switch (StateOfAnswer(reply.code, reply.body)) {
    case ApiState::kRedirect:
      return absl::FailedPreconditionError(
          what + ", a redirect: " +
          (options_.url.starts_with("http:")
               ? "configure the URL (SENTINEL_API_URL) with https:// and the same host; if that leads to a login page, another program "
                 "serves that address"
               : "configure the URL that it leads to (SENTINEL_API_URL)"));
    case ApiState::kAuthFailed: return absl::UnauthenticatedError(what + ", access denied (a reverse proxy may need basic_auth or headers: "
        "SENTINEL_API_BASIC_AUTH_USER and SENTINEL_API_BASIC_AUTH_PASSWORD, or SENTINEL_API_HEADERS)");
    case ApiState::kSeatsExhausted:
      return absl::UnavailableError(what + ": all API sessions are in use");
    case ApiState::kRateLimited:
      return absl::UnavailableError(what + ": too many logins from all clients together");
    default:
      return absl::DataLossError(what + QuotedError(reply.body));
  }
}
