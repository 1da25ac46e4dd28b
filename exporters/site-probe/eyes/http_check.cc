#include <algorithm>
#include <map>

#include "common/endpoint/host_port.h"
#include "common/endpoint/url.h"
#include "common/http/client.h"
#include "common/net/net.h"
#include "common/text/redact.h"
#include "common/text/strings.h"
#include "exporters/site-probe/eyes/check.h"
#include "exporters/site-probe/eyes/http_parts.h"

using namespace std::chrono_literals;

namespace {

// How much of a body is read. A check of the status alone only has to see that the body begins to arrive.
constexpr std::size_t kSearchedBodyBytes = 1 << 20;
constexpr std::size_t kIgnoredBodyBytes = 64 << 10;
constexpr Duration kMaxConnectionAge = 5min;
constexpr Duration kFullHandshakeInterval = 1min;
constexpr Duration kFullHandshakeSpread = 20s;
constexpr Duration kNoResumptionAfterFailure = 10min;
constexpr Duration kMaxWait = 1h;      // The caller gives up a pending request much earlier.
constexpr int kSamePageRedirects = 2;  // One to https, and one that adds a slash.

HttpOptions ClientOptionsOf(const HttpCheck& check) {
  HttpOptions options;
  options.max_bytes = ReadsBody(check) ? kSearchedBodyBytes : kIgnoredBodyBytes;
  options.tls = check.tls;
  options.user_agent = check.user_agent.empty() ? kUserAgent : check.user_agent;
  options.user = check.user;
  options.password = check.password;
  options.http2 = check.http2 && !check.handshake_only;
  options.proxy = check.proxy;
  options.notes_certificate = false;  // A check has certificate series and an objective of its own.
  return options;
}

// One attempt of a check. It consists of several requests if it follows redirects.
class HttpAttempt {
 public:
  // `first` is the configured check, with the URL from which a redirect has left its server. It is null until then.
  HttpAttempt(const HttpCheck& check, const Deadline& deadline, std::shared_ptr<HttpMemory> memory,
              KeptConnection* kept, const HttpCheck* first = nullptr)
      : check_(check), deadline_(deadline), memory_(std::move(memory)), kept_(kept), first_(first) {}

  // `first_hop` counts the redirects that have led to this server.
  CheckResult Run(const NetworkPolicy& network, int first_hop = 0) {
    const Instant begin = Clock::now();
    route_ = FindRoute(check_, network, deadline_);
    result_.phases[0] = Clock::now() - begin;
    result_.reason = route_.reason;
    result_.detail = route_.error;
    result_.wire.redirects = first_hop;
    if (first_ != nullptr) result_.ended_at = RedactedLocation(check_.url);
    if (result_.passed()) FollowRedirects(network, first_hop);
    if (!result_.passed()) result_.detail = ErrorMessage();
    return std::move(result_);
  }

 private:
  bool waits() const { return kept_ != nullptr && kept_->waits(); }
  bool keeps() const { return kept_ != nullptr && check_.keeps_connection; }

  // All requests to the same host use the same route.
  void FollowRedirects(const NetworkPolicy& network, int first_hop) {
    std::string url = waits() ? kept_->waiting_url : check_.url;
    for (int hop = first_hop;; ++hop) {
      result_.wire.redirects = hop;
      const std::string location = AtSameServer(check_, url, Request(url, hop > 0, ReadsBody(check_)));
      if (result_.reason != Reason::kRedirect) return;
      result_.detail = RedactedLocation(location);
      const bool stays = MayFollow(url, location);
      std::optional<HttpCheck> other;
      if (!stays && first_ != nullptr) other = CheckAtFirstServer(*first_, url, location);
      if (!stays && !other) other = CheckAtOtherServer(check_, url, location);
      if (!stays && !other) return;
      const bool same_page = stays && hop < kSamePageRedirects && LeadsToSamePage(url, location);
      if (hop >= check_.max_redirects && !same_page) {
        if (check_.max_redirects > 0) result_.reason = Reason::kRedirectLoop;
        return;
      }
      if (other) return GoOnWith(*std::move(other), url, network, hop + 1);
      if (!result_.ended_at.empty() || !LeadsToSamePage(url, location)) result_.ended_at = RedactedLocation(location);
      url = location;
    }
  }

  // The address in the result stays that of this server.
  void GoOnWith(HttpCheck other, const std::string& from, const NetworkPolicy& network, int hop) {
    HttpCheck first = first_ != nullptr ? *first_ : check_;
    if (first_ == nullptr) first.url = from;
    const auto run = [&] {
      CheckResult next = HttpAttempt(other, deadline_, memory_, nullptr, &first).Run(network, hop);
      for (std::size_t i = 0; i < next.phases.size(); ++i) result_.phases[i] += next.phases[i];
      next.phases = result_.phases;
      return next;
    };
    CheckResult last = run();
    // A server with a private CA may send its visitors to a public login.
    const bool is_other_host = !EqualsIgnoringCase(HostOfUrl(other.url), HostOfUrl(first.url));
    const bool is_outside_ca_file = last.wire.redirects == hop && last.by_ca_file && HasUnknownIssuer(last.reason);
    if (other.is_home_page && is_other_host && is_outside_ca_file) {
      other.tls.ca_file.clear();
      last = run();
    }
    last.has_left_server = true;
    last.wire.address = result_.wire.address;
    // Visitors need both certificates, so the one that expires first counts. A resumed session has shown neither.
    const auto& own = result_.certificate;
    const bool expires_first =
        own && last.certificate && last.certificate->chain_not_after_unix_seconds < own->chain_not_after_unix_seconds;
    if (result_.wire.tls && !last.has_bad_certificate() && !expires_first) last.certificate = own;
    result_ = std::move(last);
  }

  // Caches keep a separate copy for browsers. Of their encodings, only gzip needs little memory whatever the server
  // does.
  bool AsksForGzip(bool decodes) const {
    const auto sets_encoding = [](auto& line) { return AsciiLower(line).starts_with("accept-encoding:"); };
    return decodes && std::ranges::none_of(check_.headers, sets_encoding);
  }

  absl::StatusOr<HttpCall> MakeCall(const std::string& url, bool redirected, bool decodes) const {
    HttpCall call{.url = url, .headers = check_.headers, .addresses = route_.addresses};
    call.proxy_addresses = route_.proxy_addresses;
    call.handshake_only = check_.handshake_only;
    call.follows = redirected;
    call.truncates = true;
    call.decodes = decodes;
    if (AsksForGzip(decodes)) call.headers.push_back("Accept-Encoding: gzip");
    if (!check_.host_header.empty()) call.headers.push_back("Host: " + check_.host_header);
    if (check_.authorization.empty()) return call;
    auto secret = check_.authorization.Read();
    if (!secret.ok()) return secret.status();
    call.headers.push_back("Authorization: " + *secret);
    return call;
  }

  std::unique_ptr<HttpClient> TakeClient() {
    const bool reusable = keeps() && kept_->client && Clock::now() - kept_->since <= kMaxConnectionAge;
    if (waits() || reusable) return std::move(kept_->client);
    HttpOptions options = ClientOptionsOf(check_);
    options.memory = memory_;
    options.closes = !keeps();
    options.keeps_connection_for = kMaxConnectionAge;
    if (kept_ != nullptr) {
      kept_->client = nullptr;
      kept_->since = Clock::now();
      if (kept_->waits_out) options.wait_out = kMaxWait;
    }
    return std::make_unique<HttpClient>(std::move(options));
  }

  // Sends one request, or waits on for the pending one, and judges the response. Returns the target of a redirect.
  std::string Request(const std::string& url, bool redirected, bool decodes) {
    result_.detail.clear();
    result_.dependencies.clear();
    result_.lacks.clear();
    const auto call = MakeCall(url, redirected, decodes);
    if (!call.ok()) {
      result_.reason = Reason::kLocalError;
      result_.detail = std::string(call.status().message());
      return "";
    }
    std::unique_ptr<HttpClient> client = TakeClient();
    const auto reply = client->waits() ? client->GoOn(deadline_) : client->Ask(*call, deadline_);
    const HttpTrace trace = client->trace();
    for (std::size_t i = 0; i < trace.phases.size(); ++i) result_.phases[i] += trace.phases[i];
    // Some servers name an encoding that does not exist, such as "UTF-8". Browsers take such a body as it is.
    if (trace.fault == HttpFault::kNotHttp && trace.headers && decodes) return Request(url, redirected, false);

    result_.status = trace.code;
    if (trace.certificate) result_.certificate = trace.certificate;
    const bool knows_server_address = !check_.proxy && !trace.address.empty();
    result_.wire.address = knows_server_address ? trace.address : route_.addresses.front();
    result_.wire.tls = trace.tls;
    result_.wire.response = trace.response;
    // blackbox_exporter asks for no compression, so /probe reports the length without it.
    if (AsksForGzip(decodes) && EqualsIgnoringCase(client->header("Content-Encoding").value_or(""), "gzip")) {
      const bool is_whole = reply.ok() && !reply->truncated;
      result_.wire.response.content_length = is_whole ? std::optional<double>(reply->body.size()) : std::nullopt;
    }
    JudgeResponse(check_, trace, reply.ok() ? &*reply : nullptr, result_);
    if (trace.code / 100 == 3 && AsksToFollow(check_, url, trace.location)) result_.reason = Reason::kRedirect;
    ExplainLocalCauses(reply.status());
    JudgeTrust(check_.tls, result_);
    // There is no need to wait for the rest of a response whose status has decided the check.
    const bool pending = client->waits() && result_.outcome() == PollOutcome::kSilent;
    if (pending) kept_->waiting_url = url;
    if (pending || (keeps() && reply.ok())) kept_->client = std::move(client);
    return trace.location;
  }

  // Separates the faults of this host and its proxy from those of the server.
  void ExplainLocalCauses(const absl::Status& status) {
    const bool unreachable = result_.reason == Reason::kUnreachable;
    const bool reported_by_proxy = result_.reason == Reason::kProxyFailed || (unreachable && check_.proxy);
    if (result_.reason == Reason::kLocalError || reported_by_proxy) {
      result_.detail = std::string(status.message());
    } else if (unreachable && !check_.addresses.empty() && !HasRoute(route_.addresses.front())) {
      result_.reason = Reason::kLocalError;
      result_.detail = "this host has no route to " + route_.addresses.front();
    }
  }

  // For example "https://shop.example/ready at 10.0.0.1: connection refused".
  std::string ErrorMessage() const {
    std::string text =
        first_ != nullptr ? RedactedLocation(check_.url) : check_.url.substr(0, check_.url.find_first_of("?#"));
    if (!check_.addresses.empty()) text += " at " + check_.addresses.front();
    text += ": " + std::string(ReasonWords(result_.reason));
    if (result_.status > 0) text += " (status " + std::to_string(result_.status) + ")";
    return result_.detail.empty() ? text : text + ": " + result_.detail;
  }

  const HttpCheck& check_;
  const Deadline deadline_;
  const std::shared_ptr<HttpMemory> memory_;
  KeptConnection* const kept_;
  const HttpCheck* const first_;
  HttpRoute route_;
  CheckResult result_;
};

// Returns the record that all checks share that reach a server by the same route, and with the same TLS options.
std::shared_ptr<Guarded<SharedCertificate>> SharedCertificateFor(const HttpCheck& check, int ip_version) {
  static auto* all = new Guarded<std::map<std::string, std::weak_ptr<Guarded<SharedCertificate>>>>();
  const TlsOptions& tls = check.tls;
  std::string server = HostPortOf(check.url) + '\n' + std::to_string(static_cast<int>(tls.verify));
  for (auto* part : {&tls.server_name, &tls.ca_file, &tls.cert_file, &tls.key_file}) server += '\n' + *part;
  server += '\n' + std::to_string(ip_version) + '\n' + (check.proxy ? ToText(check.proxy->address) : "");
  for (auto& address : check.addresses) server += '\n' + address;
  return all->With([&](auto& servers) {
    std::erase_if(servers, [](auto& item) { return item.second.expired(); });
    if (auto known = servers[server].lock()) return known;
    auto made = std::make_shared<Guarded<SharedCertificate>>();
    servers[server] = made;
    return made;
  });
}

// Whether this attempt has to verify the server's certificate, on behalf of all checks of that server.
bool TakeTurnToVerify(SharedCertificate& server, Instant now) {
  if (server.failed_at && now - *server.failed_at < kNoResumptionAfterFailure) return true;
  if (now - server.at < kFullHandshakeInterval) return false;
  // Hundreds of checks start together. Their servers get their next turn after 40 to 60 s, to spread the load.
  const auto microseconds = std::chrono::duration_cast<std::chrono::microseconds>(now.time_since_epoch()).count();
  const double arbitrary_fraction = static_cast<double>(microseconds % 1000) / 1000;
  server.at = now - FromSeconds(arbitrary_fraction * Seconds(kFullHandshakeSpread));
  return true;
}

CheckResult TryWithSession(const HttpCheck& check, const NetworkPolicy& network, const Deadline& deadline,
                           KeptConnection& kept) {
  if (!kept.verified) kept.verified = SharedCertificateFor(check, network.ip_version);
  const bool due =
      kept.verified->With([](SharedCertificate& server) { return TakeTurnToVerify(server, Clock::now()); });
  const bool resumes = kept.memory && !due;
  if (!resumes) kept.memory = MakeHttpMemory();
  CheckResult result = HttpAttempt(check, deadline, kept.memory, &kept).Run(network);
  // The server may only reject the session, which users do not have.
  if (resumes && result.reason == Reason::kTlsFailed)
    result = HttpAttempt(check, deadline, MakeHttpMemory(), &kept).Run(network);
  // Other checks of this server do not verify the server to which this one is redirected.
  if (result.has_left_server && !std::exchange(kept.verifies_alone, true))
    kept.verified = std::make_shared<Guarded<SharedCertificate>>();
  kept.verified->With([&](SharedCertificate& server) {
    if (result.has_bad_certificate() || result.reason == Reason::kTlsFailed)
      server.failed_at = Clock::now();
    else if (result.certificate)
      server.certificate = result.certificate;
    else if (result.passed())
      result.certificate = server.certificate;
  });
  const bool status_changed = std::exchange(kept.status, result.status) != result.status;
  if (!result.passed() || (resumes && status_changed)) kept.memory = nullptr;
  return result;
}

}  // namespace

CheckResult TryHttp(const HttpCheck& check, const NetworkPolicy& network, const Deadline& deadline,
                    KeptConnection* kept) {
  const bool resumes = kept != nullptr && kept->resumes && !check.keeps_connection && check.url.starts_with("https:");
  if (resumes) return TryWithSession(check, network, deadline, *kept);
  auto cookies = check.max_redirects > 0 ? MakeHttpMemory() : nullptr;
  CheckResult result = HttpAttempt(check, deadline, std::move(cookies), kept).Run(network);
  if (kept == nullptr || !check.keeps_connection) return result;
  // A kept client resumes its session when the server has closed the connection, and then sees no certificate.
  if (result.wire.tls && !result.certificate) result.certificate = kept->certificate;
  kept->certificate = result.certificate ? result.certificate : kept->certificate;
  return result;
}
