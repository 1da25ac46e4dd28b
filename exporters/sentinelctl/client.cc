#include "exporters/sentinelctl/client.h"

#include "absl/strings/str_format.h"

#include "common/endpoint/cidr.h"
#include "common/endpoint/host_port.h"
#include "common/endpoint/url.h"
#include "common/json.h"
#include "common/system/network_fault.h"
#include "common/text/known_secrets.h"
#include "common/text/redact.h"
#include "common/text/strings.h"
#include "common/verdict/words.h"

namespace sentinelctl {
namespace {

constexpr int kMaxRedirects = 5;
constexpr std::size_t kMaxResponseBytes = 64 << 20;
constexpr std::size_t kMaxReasonBytes = 300;

struct Origin {
  bool https = false;
  HostPort server;
  bool operator==(const Origin&) const = default;
};

// Returns nothing for a URL with user information, which could disguise the host: "http://trusted@other/".
std::optional<Origin> OriginOf(std::string_view text) {
  const std::optional<Url> url = ParseUrl(AsciiLower(text));
  return url && !url->has_login ? std::optional(Origin{url->is_https(), url->server}) : std::nullopt;
}

std::string WithoutQuery(std::string_view url) { return OneLine(url.substr(0, url.find('?'))); }

bool IsRedirect(int code) { return code == 301 || code == 302 || code == 303 || code == 307 || code == 308; }

bool MayReceiveCredentials(const Origin& original, const Origin& target) {
  const bool upgrade = !original.https && target.https && original.server.host == target.server.host;
  return target == original || upgrade;
}

// Returns the part of `access` that `target` may receive, completed from ~/.netrc.
Access AccessTo(const Origin& target, const Origin& original, Access access) {
  if (!MayReceiveCredentials(original, target)) {
    Access anonymous;
    anonymous.tls.ca_file = access.tls.ca_file;
    access = std::move(anonymous);
  }
  if (!access.login && access.bearer_token.empty()) access.login = NetrcLogin(target.server.host);
  return access;
}

HttpOptions HttpOptionsOf(const Access& access) {
  HttpOptions options;
  options.max_bytes = kMaxResponseBytes;
  options.user_agent = "sentinelctl";
  options.tls = access.tls;
  if (access.login) {
    options.user = access.login->user;
    options.password.value = access.login->password;
  }
  return options;
}

HttpCall WithHeaders(HttpCall call, const Access& access) {
  call.headers.insert(call.headers.end(), access.headers.begin(), access.headers.end());
  if (!access.bearer_token.empty()) call.headers.push_back("Authorization: Bearer " + access.bearer_token);
  return call;
}

absl::Status WithTlsRemedy(const absl::Status& error, const HttpTrace& trace) {
  const std::string text(error.message());
  const CertificateFault fault = trace.certificate ? trace.certificate->fault : CertificateFault::kNone;
  const bool is_untrusted = fault == CertificateFault::kSelfSigned || fault == CertificateFault::kUntrusted;
  const bool unknown_ca = trace.fault == HttpFault::kCertificate && is_untrusted;
  if (unknown_ca) return absl::PermissionDeniedError(text + "; name its CA with --ca-file");
  if (trace.fault == HttpFault::kOurCertificate)
    return absl::PermissionDeniedError(text + "; check --cert-file and --key-file");
  return error;
}

absl::Status WithProxyNotice(const absl::Status& error) {
  const std::string variables = UnusedProxyVariables();
  const bool is_unreachable = absl::IsUnavailable(error) || absl::IsDeadlineExceeded(error);
  if (variables.empty() || !is_unreachable) return error;
  return Reworded(error, std::string(error.message()) + "; sentinelctl uses no proxy, and ignores " + variables);
}

// Prometheus explains an error in a JSON field.
std::string ReasonIn(const std::string& body) {
  const auto json = Json::Parse(body);
  const std::string reason = json.ok() ? OneLine(json->view()["error"].String().value_or("")) : "";
  return reason.empty() ? "" : ": " + ServerMessage(reason, kMaxReasonBytes);
}

std::string DescribeRefusal(const HttpReply& reply, const Access& sent, bool credentials_withheld) {
  if (reply.code != 401 && reply.code != 403)
    return absl::StrFormat("HTTP status %d%s", reply.code, ReasonIn(reply.body));
  if (credentials_withheld)
    return "access denied after a redirect to another server, which gets no credentials; use its URL directly";
  if (reply.body.find("no org id") != reply.body.npos) return "the server requires a tenant (--tenant)";
  if (!sent.bearer_token.empty()) return "the server rejects the bearer token";
  if (sent.login) return "the server rejects the user or password";
  return "the server requires credentials (--login, --bearer-token-file or ~/.netrc)";
}

}  // namespace

absl::StatusOr<std::string> Fetch(const Access& access, HttpCall call, const Deadline& deadline, KeptClients* clients) {
  KeptClients own_clients;
  if (clients == nullptr) clients = &own_clients;
  call.decodes = true;  // Over a distant link, a large response takes many round trips.
  // The CA may be meant only for Prometheus, while the exporters on this machine have no TLS.
  const bool demands_tls = !access.tls.ca_file.empty() && !IsLoopbackIp(HostOfUrl(WithScheme(call.url)));
  call.url = WithScheme(call.url, demands_tls ? "https" : "http");
  const std::optional<Origin> original = OriginOf(call.url);
  if (!original) return absl::InvalidArgumentError(WithoutQuery(call.url) + ": not an HTTP or HTTPS URL");
  Origin target = *original;
  for (int redirects = 0;; ++redirects) {
    const auto failure = [&](const std::string& why) {
      return absl::UnavailableError((call.follows ? RedactedLocation(call.url) : WithoutQuery(call.url)) + ": " + why);
    };
    const Access sent = AccessTo(target, *original, access);
    const std::string server = (target.https ? "https://" : "http://") + ToText(target.server);
    HttpClient& client = clients->try_emplace(server, HttpOptionsOf(sent)).first->second;
    auto reply = client.Ask(WithHeaders(call, sent), deadline);
    if (!reply.ok()) return WithProxyNotice(WithTlsRemedy(reply.status(), client.trace()));
    if (reply->code / 100 == 2) return std::move(reply->body);

    const std::string location = client.trace().location;
    if (!IsRedirect(reply->code) || location.empty())
      return failure(DescribeRefusal(*reply, sent, !MayReceiveCredentials(*original, target)));
    const std::optional<Origin> next = OriginOf(location);
    if (!next) return failure("the redirect leads to a URL with a password or with another protocol than HTTP");
    if (target.https && !next->https) return failure("the redirect leads to plain HTTP: " + RedactedLocation(location));
    if (redirects == kMaxRedirects) return failure("too many redirects, the last one to " + RedactedLocation(location));
    // 303 says that the request was processed, so repeating a POST could create a second silence.
    if (reply->code == 303 && call.method != "GET")
      return failure("HTTP status 303, see " + RedactedLocation(location));
    // Without the tenant's header, a store may respond with the data of its default tenant.
    if (!access.headers.empty() && !MayReceiveCredentials(*original, *next))
      return failure("--tenant and --header are not sent to another server; use its URL: " +
                     RedactedLocation(location));
    call.url = location;
    call.follows = true;
    target = *next;
  }
}

}  // namespace sentinelctl
