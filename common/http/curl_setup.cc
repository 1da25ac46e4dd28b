#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>

#include "common/http/curl.h"

namespace {

constexpr std::size_t kMaxHeaderBytes = 256 << 10;  // as in browsers
constexpr long kNeverMilliseconds = 24 * 3'600'000;

// libcurl must be able to pass on all that one read yields, because no descriptor shows what it holds back. Its default
// buffer takes a whole TLS record. With HTTP/2, version 7.88 also unpacks up to 128 KiB of headers into that buffer,
// and may never finish a response that has overflowed it. A buffer as large as the threshold for mmap in app.cc costs
// only the pages that a response fills. One that just suffices would fragment the heap.
constexpr long kHttp2BufferBytes = 1 << 20;
// Requests are small, but each one holds its send buffers while it waits. libcurl's has 64 KiB by default, and
// OpenSSL's 16 KiB. A TLS record must still take a whole ClientHello, because some proxies route by the first one.
constexpr long kSendBufferBytes = 16 << 10;
constexpr long kSentRecordBytes = 4 << 10;

// A server that writes its answer in small segments waits for the acknowledgement of each, and
// Linux delays those by 40 ms on a kept connection. The switch lasts for a few segments only.
void AcknowledgeAtOnce(const HttpHandle& handle) {
  const int on = 1;
  if (!handle.quick_ack) return;
  for (auto& socket : handle.sockets) setsockopt(socket.fd, IPPROTO_TCP, TCP_QUICKACK, &on, sizeof on);
}

// Called for each line. curl takes headers that end early for complete: so we look for their end.
std::size_t OnHeader(char* data, std::size_t, std::size_t size, void* user) {
  auto& handle = *static_cast<HttpHandle*>(user);
  HttpTransfer& transfer = *handle.transfer;
  AcknowledgeAtOnce(handle);
  std::string_view line(data, size);
  if (transfer.trace.ended != HttpPhase::kTransfer)
    transfer.trace.Enter(HttpPhase::kTransfer, transfer.phase_began);
  if (line.starts_with("HTTP/")) transfer.headers_complete = false;
  if (line == "\r\n" || line == "\n") transfer.headers_complete = true;
  transfer.header_bytes += size;
  transfer.too_long = transfer.header_bytes > kMaxHeaderBytes;
  return transfer.too_long ? 0 : size;
}

// What curl tells of its work; its one use is to know when a request has just been sent.
int OnSent(CURL*, curl_infotype type, char*, std::size_t, void* user) {
  if (type == CURLINFO_HEADER_OUT || type == CURLINFO_DATA_OUT || type == CURLINFO_SSL_DATA_OUT)
    AcknowledgeAtOnce(*static_cast<HttpHandle*>(user));
  return 0;
}

curl_socket_t OnSocket(void* user, curlsocktype, curl_sockaddr* address) {
  auto& handle = *static_cast<HttpHandle*>(user);
  // libcurl connects again when a kept connection turns out to be closed.
  if (handle.transfer) handle.transfer->trace.Enter(HttpPhase::kConnect, handle.transfer->phase_began);
  if (handle.transfer) handle.transfer->on_kept_connection = false;
  int fd = socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
  if (fd < 0 && handle.transfer) handle.transfer->socket_error = errno;
  if (fd < 0) return CURL_SOCKET_BAD;
  handle.connected_at = Clock::now();
  handle.sockets.push_back({fd, InodeOf(fd)});
  return fd;
}

int OnClose(void* user, curl_socket_t fd) {
  auto& handle = *static_cast<HttpHandle*>(user);
  std::erase_if(handle.sockets, [&](const HttpSocket& socket) { return socket.fd == fd; });
  return close(fd);
}

std::atomic<int (*)(SSL*, SSL_SESSION*)> curl_keeps_session;  // The same function for every connection.

// libcurl 7.88 ends an HTTP/2 connection without a TLS shutdown, and OpenSSL then forbids resuming that connection's
// session. A copy is not affected. The result says whether the callback has taken the original.
int OnNewSession(SSL* connection, SSL_SESSION* session) {
  SSL_SESSION* copy = SSL_SESSION_dup(session);
  if (copy != nullptr && curl_keeps_session.load()(connection, copy) == 0) SSL_SESSION_free(copy);
  return 0;
}

// The connection stands, and the handshake begins.
CURLcode OnTls(CURL*, void* tls, void* user) {
  auto* context = static_cast<SSL_CTX*>(tls);
  auto& handle = *static_cast<HttpHandle*>(user);
  if (handle.trusted) SSL_CTX_set1_cert_store(context, handle.trusted.get());
  // Many small servers close without close_notify. HTTP's own framing still reveals a body that is cut off.
  SSL_CTX_set_options(context, SSL_OP_IGNORE_UNEXPECTED_EOF);
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS);  // Otherwise an idle connection holds 32 KiB.
  SSL_CTX_set_max_send_fragment(context, kSentRecordBytes);
  if (const auto keeps_session = SSL_CTX_sess_get_new_cb(context); handle.memory && keeps_session != nullptr) {
    curl_keeps_session = keeps_session;
    SSL_CTX_sess_set_new_cb(context, OnNewSession);
  }
  handle.handshake = {};
  handle.certificate_noted = false;
  ObserveHandshake(context, &handle.handshake);
  if (handle.transfer) handle.transfer->trace.Enter(HttpPhase::kTls, handle.transfer->phase_began);
  return CURLE_OK;
}

// The request can be sent.
int OnReady(void* user, char*, char*, int, int) {
  auto& handle = *static_cast<HttpHandle*>(user);
  handle.transfer->trace.Enter(HttpPhase::kWait, handle.transfer->phase_began);
  return CURL_PREREQFUNC_OK;
}

template <class T>
void Set(CURL* easy, CURLoption option, T value) {
  curl_easy_setopt(easy, option, value);
}

void SetIfGiven(CURL* easy, CURLoption option, const std::string& value) {
  if (!value.empty()) Set(easy, option, value.c_str());
}

void SetCallbacks(HttpHandle& handle) {
  Set(handle.easy, CURLOPT_WRITEFUNCTION, TakeHttpBody);
  Set(handle.easy, CURLOPT_HEADERFUNCTION, OnHeader);
  Set(handle.easy, CURLOPT_HEADERDATA, &handle);
  Set(handle.easy, CURLOPT_OPENSOCKETFUNCTION, OnSocket);
  Set(handle.easy, CURLOPT_OPENSOCKETDATA, &handle);
  Set(handle.easy, CURLOPT_CLOSESOCKETFUNCTION, OnClose);
  Set(handle.easy, CURLOPT_CLOSESOCKETDATA, &handle);
  Set(handle.easy, CURLOPT_SSL_CTX_DATA, &handle);
  Set(handle.easy, CURLOPT_PREREQFUNCTION, OnReady);
  Set(handle.easy, CURLOPT_PREREQDATA, &handle);
  if (!handle.quick_ack) return;
  Set(handle.easy, CURLOPT_VERBOSE, 1L);
  Set(handle.easy, CURLOPT_DEBUGFUNCTION, OnSent);
  Set(handle.easy, CURLOPT_DEBUGDATA, &handle);
}

void SetLimits(CURL* easy, const HttpOptions& options) {
  Set(easy, CURLOPT_NOSIGNAL, 1L);
  Set(easy, CURLOPT_PROTOCOLS_STR, "http,https");
  Set(easy, CURLOPT_HTTP_VERSION, static_cast<long>(options.http2 ? CURL_HTTP_VERSION_2TLS : CURL_HTTP_VERSION_1_1));
  Set(easy, CURLOPT_PATH_AS_IS, 1L);
  Set(easy, CURLOPT_UPLOAD_BUFFERSIZE, kSendBufferBytes);
  if (options.one_connection) Set(easy, CURLOPT_HAPPY_EYEBALLS_TIMEOUT_MS, kNeverMilliseconds);
}

void SetIdentity(CURL* easy, const HttpOptions& options) {
  Set(easy, CURLOPT_USERAGENT, options.user_agent.c_str());
  SetIfGiven(easy, CURLOPT_USERNAME, options.user);
  SetIfGiven(easy, CURLOPT_SSLCERT, options.tls.cert_file);
  SetIfGiven(easy, CURLOPT_SSLKEY, options.tls.key_file);
  Set(easy, CURLOPT_KEYPASSWD, "");  // Otherwise OpenSSL asks for the passphrase of a key on the terminal, and waits.
}

// The empty values switch off the proxy variables of the environment.
void SetProxy(const HttpHandle& handle, const std::optional<HttpProxy>& proxy) {
  Set(handle.easy, CURLOPT_PROXY, proxy ? ("http://" + ToText(proxy->address)).c_str() : "");
  if (!proxy) return;
  Set(handle.easy, CURLOPT_NOPROXY, "");
  Set(handle.easy, CURLOPT_HTTPPROXYTUNNEL, 1L);
  Set(handle.easy, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
  Set(handle.easy, CURLOPT_CONNECT_TO, handle.tunnel);
}

void SetTrust(CURL* easy, const TlsOptions& tls) {
  Set(easy, CURLOPT_SSLVERSION, static_cast<long>(CURL_SSLVERSION_TLSv1_2));
  Set(easy, CURLOPT_CAPATH, nullptr);  // curl would read them for each connection
  Set(easy, CURLOPT_CAINFO, nullptr);
  Set(easy, CURLOPT_SSL_CTX_FUNCTION, OnTls);
  Set(easy, CURLOPT_CA_CACHE_TIMEOUT, 0L);  // else the first ones would count for a day
  // A session that is resumed shows and checks no certificate: a renewed one would not count yet.
  Set(easy, CURLOPT_SSL_SESSIONID_CACHE, 0L);
  Set(easy, CURLOPT_SSL_VERIFYPEER, tls.verify == TlsOptions::Verify::kNone ? 0L : 1L);
  Set(easy, CURLOPT_SSL_VERIFYHOST, tls.verify == TlsOptions::Verify::kFull ? 2L : 0L);
}

}  // namespace

void HttpHandle::SetUp(const HttpOptions& options, bool is_https) {
  if (options.http2 && is_https) Set(easy, CURLOPT_BUFFERSIZE, kHttp2BufferBytes);
  quick_ack = options.quick_ack;
  SetLimits(easy, options);
  SetCallbacks(*this);
  SetIdentity(easy, options);
  SetTrust(easy, options.tls);
  SetProxy(*this, options.proxy);
  Set(easy, CURLOPT_RESOLVE, resolve);
  Set(easy, CURLOPT_FORBID_REUSE, options.closes ? 1L : 0L);
  memory = options.memory;
  if (!memory) return;
  if (memory->share == nullptr) {
    memory->share = curl_share_init();
    curl_share_setopt(memory->share, CURLSHOPT_SHARE, CURL_LOCK_DATA_SSL_SESSION);
    curl_share_setopt(memory->share, CURLSHOPT_SHARE, CURL_LOCK_DATA_COOKIE);
  }
  Set(easy, CURLOPT_SSL_SESSIONID_CACHE, 1L);
  Set(easy, CURLOPT_SHARE, memory->share);
  Set(easy, CURLOPT_COOKIEFILE, "");  // sends cookies, and reads no file
}
