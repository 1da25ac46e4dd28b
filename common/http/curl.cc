#include "common/http/curl.h"

#include <signal.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include <map>

#include "absl/strings/escaping.h"
#include "common/endpoint/host_port.h"
#include "common/endpoint/url.h"
#include "common/guarded.h"
#include "common/net/net.h"
#include "common/net/server_certificates.h"
#include "common/system/network_fault.h"
#include "common/text/base64.h"
#include "common/text/known_secrets.h"
#include "common/text/redact.h"
#include "common/text/strings.h"

namespace {

// Other hosts are rewritten by curl (to punycode) and then looked up by itself, without a deadline.
constexpr char kHostLetters[] =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_[]:";

// For the kinds of information that are a long.
int NumberOf(CURL* easy, CURLINFO info) {
  long number = 0;
  curl_easy_getinfo(easy, info, &number);
  return static_cast<int>(number);
}

// An entry of CURLOPT_RESOLVE.
std::string ResolveEntry(const std::string& host, const std::string& port,
                         const std::vector<std::string>& addresses) {
  std::string entry = host + ":" + port + ":";
  for (const std::string& a : addresses) {
    if (entry.back() != ':') entry += ',';
    entry += Bracketed(a);
  }
  return entry;
}

absl::Status TransferError(CURLcode code, const HttpTransfer& transfer, int os_error,
                           const std::string& detail, bool certificate_rejected) {
  std::string what = transfer.shown + ": ";
  bool begun = transfer.header_bytes > 0;
  if (transfer.too_long) return absl::DataLossError(what + "the response is too long");
  switch (code) {
    case CURLE_OPERATION_TIMEDOUT:
      return absl::DeadlineExceededError(
          what + (transfer.connected ? "no complete response in time" : "no connection in time"));
    case CURLE_COULDNT_CONNECT:
      return SystemError(transfer.shown, transfer.socket_error ? transfer.socket_error : os_error);
    case CURLE_PEER_FAILED_VERIFICATION:
      return absl::PermissionDeniedError(what + detail);
    case CURLE_SSL_CACERT_BADFILE:
    case CURLE_SSL_CERTPROBLEM:
      return absl::InvalidArgumentError(what + detail);
    case CURLE_FILESIZE_EXCEEDED:
    case CURLE_OUT_OF_MEMORY:  // what curl says of a header line above 100 kB
      return absl::DataLossError(what + "the response is too long");
    case CURLE_UNSUPPORTED_PROTOCOL:  // HTTP/0.9
    case CURLE_WEIRD_SERVER_REPLY:
    case CURLE_BAD_CONTENT_ENCODING:
      return absl::DataLossError(what + "the response is not HTTP");
    default:
      if (certificate_rejected) return absl::PermissionDeniedError(what + detail);
      if (begun) return absl::DataLossError(what + "the response is cut off (" + detail + ")");
      return absl::UnavailableError(
          what + (code == CURLE_GOT_NOTHING ? "closed without a response" : detail));
  }
}

// The same as a value. `status` is that of TransferError.
HttpFault FaultOf(CURLcode code, const HttpTransfer& transfer, const absl::Status& status) {
  if (status.ok()) return HttpFault::kNone;
  if (transfer.too_long) return HttpFault::kTooLong;
  if (absl::IsResourceExhausted(status) || absl::IsInvalidArgument(status)) return HttpFault::kLocalError;
  if (absl::IsPermissionDenied(status))
    return code == CURLE_PEER_FAILED_VERIFICATION ? HttpFault::kCertificate
                                                  : HttpFault::kOurCertificate;
  switch (code) {
    case CURLE_OPERATION_TIMEDOUT: return HttpFault::kTimeout;
    case CURLE_COULDNT_CONNECT:
      if (IsReset(status)) return HttpFault::kReset;
      return IsRefused(status) ? HttpFault::kRefused : HttpFault::kUnreachable;
    case CURLE_SSL_CONNECT_ERROR: return HttpFault::kTls;
    case CURLE_FILESIZE_EXCEEDED:
    case CURLE_OUT_OF_MEMORY: return HttpFault::kTooLong;
    case CURLE_UNSUPPORTED_PROTOCOL:
    case CURLE_WEIRD_SERVER_REPLY:
    case CURLE_BAD_CONTENT_ENCODING: return HttpFault::kNotHttp;
    case CURLE_SEND_ERROR:
    case CURLE_RECV_ERROR: return HttpFault::kReset;
    default: return HttpFault::kClosed;
  }
}

// A proxy reports with a 5xx status that it cannot reach the server. That is evidence about the server, as silence is.
// Every other failure before the tunnel is open is the proxy's own.
HttpFault TunnelFault(CURLcode code, const HttpHandle& handle) {
  if (handle.proxy_code() >= 500) return HttpFault::kUnreachable;
  const bool still_connecting = code == CURLE_OPERATION_TIMEDOUT && handle.transfer->connected;
  return still_connecting && handle.proxy_code() == 0 ? HttpFault::kTimeout : HttpFault::kProxy;
}

absl::Status TunnelError(CURLcode code, const HttpHandle& handle, const std::string& detail) {
  const std::string what = handle.transfer->shown + ": ";
  const std::string status = " (status " + std::to_string(handle.proxy_code()) + ")";
  const HttpFault fault = TunnelFault(code, handle);
  if (fault == HttpFault::kUnreachable)
    return absl::UnavailableError(what + "the proxy cannot reach the server" + status);
  if (fault == HttpFault::kTimeout) return absl::DeadlineExceededError(what + "the proxy opened no tunnel in time");
  if (handle.proxy_code() == 407)
    return absl::PermissionDeniedError(what + "the proxy requires another user or password" + status);
  if (handle.proxy_code() > 0)
    return absl::PermissionDeniedError(what + "the proxy does not allow CONNECT to this address and port" + status);
  return absl::UnavailableError(what + "no connection to the proxy (" + detail + ")");
}

template <class List>
void Append(List& list, const std::string& line) {
  curl_slist* longer = curl_slist_append(list.get(), line.c_str());
  if (list == nullptr) list.reset(longer);
}

// libcurl drops a header without a value, unless it is written as "Name;".
std::string KeepingEmptyValue(const std::string& header) {
  const std::size_t colon = header.find(':');
  const bool empty = colon != header.npos && Trim(std::string_view(header).substr(colon + 1)).empty();
  return empty ? header.substr(0, colon) + ";" : header;
}

// A server may repeat a token without its scheme, or a login that it has decoded. Other schemes carry a signature.
void NoteAuthorization(std::string_view header) {
  constexpr std::string_view kName = "Authorization:";
  if (!EqualsIgnoringCase(header.substr(0, kName.size()), kName)) return;
  const std::vector<std::string_view> words = SplitWords(header.substr(kName.size()));
  if (words.empty() || words.size() > 2) return;
  NoteSecret(words.back());
  const auto login = EqualsIgnoringCase(words.front(), "Basic") ? FromBase64(words.back()) : std::nullopt;
  if (login) NoteSecret(login->substr(login->find(':') + 1));
}

// curl 8.6 gave what is too long for its buffers a code of its own, CURLE_TOO_LARGE.
CURLcode AsBefore(CURLcode code) { return code == 100 ? CURLE_OUT_OF_MEMORY : code; }

void NoteNewCertificate(HttpHandle& handle) {
  if (handle.tls_server.empty() || handle.certificate_noted || !handle.handshake.certificate) return;
  NoteServerCertificate(handle.tls_server, *handle.handshake.certificate);
  handle.certificate_noted = true;
}

// Counts the body before it is decompressed, because its last bytes may yield no text.
std::size_t ReceivedBytes(const HttpHandle& handle) {
  curl_off_t body_bytes = 0;
  curl_easy_getinfo(handle.easy, CURLINFO_SIZE_DOWNLOAD_T, &body_bytes);
  return handle.transfer->header_bytes + static_cast<std::size_t>(body_bytes);
}

bool NeedsNewConnection(const HttpHandle& handle, const HttpOptions& options) {
  return !handle.sockets.empty() && !handle.transfer && Clock::now() - handle.connected_at > options.keeps_connection_for;
}

void InitialiseOnce() {
  static const bool done = [] {
    // OpenSSL writes without MSG_NOSIGNAL, and curl is told to leave signals alone.
    signal(SIGPIPE, SIG_IGN);
    return curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK;
  }();
  (void)done;
}

// Multi handles without connections. To make and to free one costs as much as a request.
Guarded<std::vector<CURLM*>>& SpareMultis() {
  static auto* spare = new Guarded<std::vector<CURLM*>>();
  return *spare;
}

CURLM* TakeMulti() {
  return SpareMultis().With([](std::vector<CURLM*>& spare) {
    if (spare.empty()) return curl_multi_init();
    CURLM* multi = spare.back();
    spare.pop_back();
    return multi;
  });
}

void GiveBack(CURLM* multi) {
  constexpr std::size_t kSpareAtMost = 4;
  const bool kept = SpareMultis().With([&](std::vector<CURLM*>& spare) {
    if (spare.size() >= kSpareAtMost) return false;
    spare.push_back(multi);
    return true;
  });
  if (!kept) curl_multi_cleanup(multi);
}

}  // namespace

std::shared_ptr<HttpMemory> MakeHttpMemory() { return std::make_shared<HttpMemory>(); }

namespace {

absl::StatusOr<HttpUrl> Parse(const std::string& text, const std::string& server_name) {
  const std::optional<Url> url = ParseUrl(text);
  if (!url || (url->authority + server_name).find_first_not_of(kHostLetters) != text.npos) {
    // The text may hold a password: it is not shown.
    return absl::InvalidArgumentError("not an http or https URL with an ASCII host name");
  }
  const bool is_renamed = url->is_https() && !server_name.empty();
  return HttpUrl{.shown = url->origin() + url->path,
                 .authority = url->authority,
                 .host = url->server.host,
                 .port = std::to_string(url->server.port),
                 .url = is_renamed ? WithHost(text, server_name) : text,
                 .name = is_renamed ? server_name : url->server.host};
}

}  // namespace

absl::StatusOr<HttpUrl> ParseHttpUrl(const std::string& text, const std::string& server_name) {
  // The same ones are asked over and over.
  constexpr std::size_t kMostKnown = 1024;
  static auto* all = new Guarded<std::map<std::pair<std::string, std::string>, HttpUrl>>();
  const std::pair key(text, server_name);
  auto known = all->With([&](auto& urls) {
    const auto at = urls.find(key);
    return at == urls.end() ? std::nullopt : std::optional(at->second);
  });
  if (known) return *std::move(known);
  auto parsed = Parse(text, server_name);
  if (!parsed.ok()) return parsed;
  all->With([&](auto& urls) {
    if (urls.size() >= kMostKnown) urls.clear();
    urls.emplace(key, *parsed);
  });
  return parsed;
}

std::size_t TakeHttpBody(char* data, std::size_t, std::size_t size, void* user) {
  auto& transfer = *static_cast<HttpTransfer*>(user);
  const std::size_t room = transfer.max_bytes - transfer.body.size();
  transfer.body.append(data, std::min(size, room));
  if (size <= room) return size;
  (transfer.truncates ? transfer.truncated : transfer.too_long) = true;
  return 0;
}

HttpHandle::~HttpHandle() {
  End();
  curl_easy_cleanup(easy);
  if (multi != nullptr && sockets.empty() && !diverts) GiveBack(multi);
  else curl_multi_cleanup(multi);
  curl_slist_free_all(resolve);
  curl_slist_free_all(tunnel);
}

absl::StatusOr<std::unique_ptr<HttpHandle>> HttpHandle::For(const HttpUrl& url,
                                                            const HttpOptions& options,
                                                            std::unique_ptr<HttpHandle>& reused,
                                                            const Deadline& deadline) {
  InitialiseOnce();
  // The first hop is the proxy if there is one, and otherwise the server.
  const std::optional<HttpProxy>& proxy = options.proxy;
  const std::string& name = proxy ? proxy->address.host : url.name;
  const std::string port = proxy ? std::to_string(proxy->address.port) : url.port;
  const std::vector<std::string>& known = proxy ? url.proxy_addresses : url.addresses;
  auto addresses = known.empty() ? ResolveRoutable(proxy ? name : url.host, deadline) : known;
  if (!addresses.ok()) return addresses.status();
  std::string entry = ResolveEntry(name, port, *addresses);
  std::sort(addresses->begin(), addresses->end());  // the order alone means nothing
  const std::string& server = url.addresses.empty() ? url.host : url.addresses.front();
  const std::string tunnel_entry = proxy ? "::" + Bracketed(server) + ":" + url.port : "";  // of CURLOPT_CONNECT_TO
  std::string key = ResolveEntry(name, port, *addresses) + tunnel_entry;
  if (reused != nullptr && reused->addresses == key && !NeedsNewConnection(*reused, options)) return std::move(reused);
  auto handle = std::make_unique<HttpHandle>();
  handle->easy = curl_easy_init();
  handle->multi = TakeMulti();
  curl_multi_setopt(handle->multi, CURLMOPT_MAXCONNECTS, 1L);
  bool numeric = addresses->size() == 1 && (*addresses)[0] == name;
  if (!numeric) handle->resolve = curl_slist_append(nullptr, entry.c_str());
  handle->diverts = !numeric && IsNumeric(name);
  handle->several_addresses = addresses->size() > 1;
  if (proxy) handle->tunnel = curl_slist_append(nullptr, tunnel_entry.c_str());
  if (!handle->easy || !handle->multi || (handle->resolve == nullptr && !numeric) || (proxy && !handle->tunnel))
    return absl::ResourceExhaustedError("out of memory");
  handle->addresses = key;
  const bool is_https = url.shown.starts_with("https:");
  if (options.notes_certificate && is_https) handle->tls_server = Bracketed(url.host) + ":" + url.port;
  handle->SetUp(options, is_https);
  return handle;
}

absl::Status HttpHandle::Begin(const HttpCall& call, const HttpUrl& url,
                               const HttpOptions& options, const Deadline& deadline) {
  const std::string shown = call.method + ' ' + (call.follows ? RedactedLocation(url.shown) : url.shown);
  if (!options.user.empty()) {
    auto password = options.password.Read();
    if (!password.ok()) return Named(shown, password.status());
    NoteSecret(options.user + ":" + *password);  // Its Base64 is what the server receives.
    curl_easy_setopt(easy, CURLOPT_PASSWORD, password->c_str());
  }
  std::string proxy_login;
  if (options.proxy && !options.proxy->user.empty()) {
    auto password = options.proxy->password.Read();
    if (!password.ok()) return Named(shown, password.status());
    proxy_login = options.proxy->user + ":" + *password;
  }
  if (url.shown.starts_with("https:")) {
    auto authorities = CaStore(options.tls.ca_file);
    if (!authorities.ok() && options.tls.verify != TlsOptions::Verify::kNone)
      return Named(shown, authorities.status());
    trusted = authorities.ok() ? *std::move(authorities) : nullptr;
  }
  transfer = std::make_unique<HttpTransfer>();
  transfer->max_bytes = call.max_bytes > 0 ? call.max_bytes : options.max_bytes;
  transfer->url = call.url;
  transfer->shown = shown;
  transfer->connect_by = deadline;
  transfer->on_kept_connection = !sockets.empty();
  transfer->truncates = call.truncates;
  transfer->handshake_only = call.handshake_only;
  curl_easy_setopt(easy, CURLOPT_CONNECT_ONLY, call.handshake_only ? 1L : 0L);
  curl_easy_setopt(easy, CURLOPT_ACCEPT_ENCODING, call.decodes ? "" : nullptr);
  auto header = [&](const std::string& line) { Append(transfer->headers, line); };
  // CURLOPT_PROXYPASSWORD would decode a percent sign in the password.
  if (!proxy_login.empty())
    Append(transfer->proxy_headers, "Proxy-Authorization: Basic " + absl::Base64Escape(proxy_login));
  curl_easy_setopt(easy, CURLOPT_PROXYHEADER, transfer->proxy_headers.get());
  // libcurl divides this time among the addresses, so that a silent one leaves time for the next.
  if (several_addresses && !options.one_connection)
    curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(deadline.Left().count()) + 1);
  if (memory && !call.follows) curl_easy_setopt(easy, CURLOPT_COOKIELIST, "ALL");  // forgets them
  auto given = [&](const std::string& name) {
    return std::any_of(call.headers.begin(), call.headers.end(),
                       [&](const std::string& line) { return EqualsIgnoringCase(line.substr(0, name.size()), name); });
  };
  curl_easy_setopt(easy, CURLOPT_HTTPGET, 1L);
  curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, nullptr);
  if (call.method == "POST") {
    transfer->sent = call.json;
    if (!given("Content-Type:")) header("Content-Type: application/json");
    header("Expect:");  // no waiting for a 100
    curl_easy_setopt(easy, CURLOPT_POST, 1L);
    curl_easy_setopt(easy, CURLOPT_POSTFIELDS, transfer->sent.c_str());
    curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE_LARGE,
                     static_cast<curl_off_t>(transfer->sent.size()));
  } else if (call.method == "HEAD") {
    curl_easy_setopt(easy, CURLOPT_NOBODY, 1L);
  } else if (call.method != "GET") {
    curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, call.method.c_str());
  }
  for (const std::string& line : call.headers) NoteAuthorization(line);
  for (const std::string& line : call.headers) header(KeepingEmptyValue(line));
  if (options.closes) header("Connection: close");  // The server need not wake up again to notice the end.
  if (url.name != url.host && !given("Host:")) header("Host: " + url.authority);
  curl_easy_setopt(easy, CURLOPT_HTTPHEADER, transfer->headers.get());
  const bool any_length = call.truncates || call.method == "HEAD";
  curl_easy_setopt(easy, CURLOPT_MAXFILESIZE_LARGE, static_cast<curl_off_t>(any_length ? 0 : transfer->max_bytes));
  curl_easy_setopt(easy, CURLOPT_URL, url.url.c_str());
  curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, transfer->detail);
  curl_easy_setopt(easy, CURLOPT_WRITEDATA, transfer.get());
  curl_multi_add_handle(multi, easy);
  return absl::OkStatus();
}

std::optional<CURLcode> HttpHandle::Drive(const Deadline& deadline,
                                          const std::function<bool()>& enough) {
  while (true) {
    int running = 0, left = 0;
    const std::size_t bytes_before = ReceivedBytes(*this);
    CURLMcode failed = curl_multi_perform(multi, &running);
    NoteNewCertificate(*this);
    ForgetClosedSockets();
    while (CURLMsg* message = curl_multi_info_read(multi, &left))
      if (message->msg == CURLMSG_DONE) return AsBefore(message->data.result);
    if (failed != CURLM_OK) return CURLE_OUT_OF_MEMORY;
    if (deadline.Over() || (enough && enough())) return std::nullopt;
    // After the last bytes of an HTTP/2 response, libcurl 7.88 needs another call, and can lose the timer for it.
    if (ReceivedBytes(*this) != bytes_before) continue;
    // libcurl 7.88 sets no timer for the next address after it has given up a silent one.
    const bool tries_addresses = several_addresses && transfer->trace.ended == HttpPhase::kConnect;
    const Deadline wake = tries_addresses ? deadline.AtMost(std::chrono::milliseconds(50)) : deadline;
    curl_multi_poll(multi, nullptr, 0, static_cast<int>(wake.Left().count()), nullptr);
  }
}

ino_t InodeOf(int fd) {
  struct stat status {};
  return fstat(fd, &status) == 0 ? status.st_ino : 0;
}

void HttpHandle::ForgetClosedSockets() {
  // Sockets open only while connecting, so a request on a kept connection needs no system call.
  if (transfer->on_kept_connection) return;
  std::erase_if(sockets, [](const HttpSocket& socket) { return InodeOf(socket.fd) != socket.inode; });
}

bool HttpHandle::Connected() const {
  curl_off_t microseconds = 0;
  curl_easy_getinfo(easy, CURLINFO_CONNECT_TIME_T, &microseconds);
  if (microseconds > 0) return true;
  // Over a kept connection no time is spent on connecting. One that curl still tries has no peer.
  sockaddr_storage peer;
  socklen_t size = sizeof peer;
  return std::any_of(sockets.begin(), sockets.end(), [&](const HttpSocket& socket) {
    return getpeername(socket.fd, reinterpret_cast<sockaddr*>(&peer), &(size = sizeof peer)) == 0;
  });
}

bool HttpHandle::MetStaleConnection(CURLcode code) const {
  constexpr int kRequestTimeout = 408;  // Some servers send it before they close an idle connection.
  const bool got_no_response = code != CURLE_OK && transfer->header_bytes == 0;
  return transfer->on_kept_connection && (got_no_response || reply_code() == kRequestTimeout);
}

int HttpHandle::reply_code() const { return NumberOf(easy, CURLINFO_RESPONSE_CODE); }

int HttpHandle::proxy_code() const { return NumberOf(easy, CURLINFO_HTTP_CONNECTCODE); }

bool HttpHandle::AwaitsTunnel() const {
  return tunnel != nullptr && transfer->trace.ended == HttpPhase::kConnect && proxy_code() / 100 != 2;
}

std::optional<std::string> HttpHandle::Header(const std::string& name) const {
  curl_header* found = nullptr;
  if (curl_easy_header(easy, name.c_str(), 0, CURLH_HEADER, -1, &found) != CURLHE_OK) return std::nullopt;
  return found->value;
}

absl::Status HttpHandle::Error(CURLcode code) const {
  if (transfer->truncated) return absl::OkStatus();
  if (code == CURLE_OK) {
    if (transfer->handshake_only) return absl::OkStatus();
    if (transfer->headers_complete && reply_code() >= 200) return absl::OkStatus();
    return absl::DataLossError(transfer->shown + ": the response is cut off in its headers");
  }
  std::string text = transfer->detail[0] != '\0' ? transfer->detail : curl_easy_strerror(code);
  if (text.find("wrong version number") != text.npos) text += " (the server does not speak TLS: try http://)";
  if (AwaitsTunnel()) return TunnelError(code, *this, text);
  // With TLS 1.3 the server rejects a client certificate after the handshake. Its alert remains unread if the
  // connection is already closed when the request is sent.
  const bool closed_before_request = code == CURLE_SEND_ERROR && handshake.client_certificate_requested;
  const bool rejected = handshake.client_certificate_rejected || closed_before_request;
  const absl::Status error = TransferError(code, *transfer, NumberOf(easy, CURLINFO_OS_ERRNO), text, rejected);
  const bool expired = code == CURLE_PEER_FAILED_VERIFICATION && handshake.certificate &&
                       handshake.certificate->fault == CertificateFault::kExpired;
  return expired ? WithFault(error, NetworkFault::kCertificateExpired) : error;
}

HttpResponseInfo HttpHandle::ResponseInfo() const {
  HttpResponseInfo info{.body_bytes = transfer->body.size()};
  const int version = NumberOf(easy, CURLINFO_HTTP_VERSION);
  if (version == CURL_HTTP_VERSION_1_0) info.version = 1;
  if (version == CURL_HTTP_VERSION_1_1) info.version = 1.1;
  if (version == CURL_HTTP_VERSION_2_0) info.version = 2;
  curl_off_t length = -1;
  curl_easy_getinfo(easy, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &length);
  if (length >= 0) info.content_length = static_cast<double>(length);
  const auto modified = Header("Last-Modified");
  const time_t modified_at = modified ? curl_getdate(modified->c_str(), nullptr) : -1;
  if (modified_at >= 0) info.last_modified_unix_seconds = static_cast<double>(modified_at);
  return info;
}

HttpTrace HttpHandle::Trace(CURLcode code) {
  HttpTrace& trace = transfer->trace;
  trace.Enter(trace.ended, transfer->phase_began);
  trace.code = reply_code();
  // curl stops at the header that announces too long a body.
  trace.headers = transfer->headers_complete || code == CURLE_FILESIZE_EXCEEDED;
  trace.fault = AwaitsTunnel() ? TunnelFault(code, *this) : FaultOf(code, *transfer, Error(code));
  const std::optional<PeerCertificate>& certificate = handshake.certificate;
  trace.certificate = certificate;
  trace.tls = handshake.negotiated;
  if (trace.code > 0) trace.response = ResponseInfo();
  char* address = nullptr;
  curl_easy_getinfo(easy, CURLINFO_PRIMARY_IP, &address);
  if (address != nullptr) trace.address = address;
  // Who asked for the name compares it after the handshake.
  if (trace.fault == HttpFault::kCertificate && certificate &&
      certificate->fault == CertificateFault::kNone)
    trace.certificate->fault = CertificateFault::kWrongName;
  const auto location = trace.code / 100 == 3 ? Header("Location") : std::nullopt;
  if (location && !Trim(*location).empty()) trace.location = RedirectOf(transfer->url, *location);
  return trace;
}

void HttpHandle::End() {
  if (!transfer) return;
  curl_multi_remove_handle(multi, easy);
  ForgetClosedSockets();
  curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, nullptr);
  transfer = nullptr;
}
