#include "common/http/server.h"

#include <dlfcn.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <time.h>

#include <filesystem>
#include <future>
#include <set>
#include <sstream>

#include "absl/strings/str_format.h"
#include "civetweb.h"
#include "common/system/internal_error.h"
#include "openssl/ssl.h"

#include "common/guarded.h"
#include "common/gzip.h"
#include "common/log.h"
#include "common/endpoint/host_port.h"
#include "common/net/net.h"

using namespace std::chrono_literals;

// CMakeLists.txt finds out whether the installed civetweb needs these two workarounds, as Debian's does.
#ifdef CIVETWEB_LOADS_OPENSSL
// It loads OpenSSL at run time, by names that only development packages have. The program is linked with both
// libraries, so it stands in for them.
extern "C" void* dlopen(const char* file, int flags) noexcept {
  using Open = void* (*)(const char*, int);
  static const Open next = reinterpret_cast<Open>(dlsym(RTLD_NEXT, "dlopen"));
  const std::string_view name = file != nullptr ? file : "";
  return next(name == "libssl.so" || name == "libcrypto.so" ? nullptr : file, flags);
}
#endif
#ifdef CIVETWEB_EXPECTS_OPENSSL_1
// It calls this function without checking that it was found. OpenSSL 3 has renamed it.
#undef SSL_get_peer_certificate
extern "C" X509* SSL_get_peer_certificate(const SSL* ssl) { return SSL_get1_peer_certificate(ssl); }
#endif

namespace {

constexpr long long kMaxBodyBytes = 64 << 10;  // of a request: read and ignored
constexpr std::size_t kMinGzipBytes = 1024;
constexpr int kMaxAddresses = 16;
constexpr int kDeferSeconds = 600;  // after that a silent connection gets its thread after all

// An idle keep-alive connection occupies one of civetweb's 104 threads. So only a limited number may stay open, and
// the others are closed after their response.
class KeepAliveSlots {
 public:
  // Whether the connection has a slot, from now until Release().
  bool Acquire(const mg_connection* connection) {
    return holders_.With([&](auto& holders) {
      if (holders.size() < kSlots) holders.insert(connection);
      return holders.contains(connection);
    });
  }
  void Release(const mg_connection* connection) {
    holders_.With([&](auto& holders) { holders.erase(connection); });
  }

 private:
  static constexpr std::size_t kSlots = 64;
  Guarded<std::set<const mg_connection*>> holders_;
};

// What civetweb complains about while this thread starts it: the only way to learn why it cannot.
thread_local std::string* start_error = nullptr;

int LogMessage(const mg_connection*, const char* message) {
  if (start_error != nullptr) {
    *start_error += (start_error->empty() ? "" : "; ") + std::string(message);
  }
  Log(Level::kDebug, "civetweb", {{"message", message}});
  return 1;
}

std::string Header(const mg_connection* connection, const char* name) {
  const char* value = mg_get_header(connection, name);
  return value != nullptr ? value : "";
}

// Reads and ignores the body, so that closing the connection does not cut off our answer. False if
// it is too long, or too slow.
bool DiscardBody(mg_connection* connection, long long content_length) {
  Deadline deadline = Deadline::In(5s);
  char buffer[4096];
  long long total = 0;
  while (total < kMaxBodyBytes && total != content_length && !deadline.Over()) {
    int n = mg_read(connection, buffer, sizeof buffer);
    if (n <= 0) return n == 0;
    total += n;
  }
  return total == content_length;
}

bool WantsToStay(const mg_connection* connection, const mg_request_info& info) {
  const char* header = mg_get_header(connection, "Connection");
  if (header != nullptr) return mg_strcasecmp(header, "keep-alive") == 0;
  return info.http_version != nullptr && std::string_view(info.http_version) == "1.1";
}

// "Thu, 24 Dec 2026 08:00:00 GMT"
std::string HttpDate() {
  const time_t now = time(nullptr);
  tm utc{};
  char text[32];
  gmtime_r(&now, &utc);
  return std::string(text, strftime(text, sizeof text, "%a, %d %b %Y %H:%M:%S GMT", &utc));
}

void Write(mg_connection* connection, const HttpResponse& response, bool gzipped, bool head,
           bool stay) {
  std::size_t bytes = response.body.size();
  if (response.pieces) response.pieces([&](std::string_view piece) { bytes += piece.size(); });
  std::string text = absl::StrFormat(
      "HTTP/1.1 %d %s\r\nDate: %s\r\nContent-Type: %s\r\nContent-Length: %d\r\nVary: Accept, Accept-Encoding\r\n"
      "%s%sConnection: %s\r\n\r\n",
      response.code, mg_get_response_code_text(connection, response.code), HttpDate(), response.content_type,
      bytes, gzipped ? "Content-Encoding: gzip\r\n" : "", response.headers,
      stay ? "keep-alive" : "close");
  if (!head) text += response.body;
  const auto send = [&](std::string_view piece) {
    return mg_write(connection, piece.data(), piece.size()) == static_cast<int>(piece.size());
  };
  bool reads = send(text);
  if (!head && response.pieces) response.pieces([&](std::string_view piece) { reads = reads && send(piece); });
}

// Returns whether the body is compressed now.
bool Compress(HttpResponse& response) {
  if (!response.pieces && response.body.size() < kMinGzipBytes) return false;
  std::string small = response.pieces ? GzipPieces(response.pieces) : Gzip(response.body);
  if (small.empty()) return false;
  response.body = std::move(small);
  response.pieces = nullptr;
  return true;
}

HttpRequest Request(const mg_connection* connection, const mg_request_info& info) {
  HttpRequest request;
  request.method = info.request_method != nullptr ? info.request_method : "";
  request.path = info.local_uri != nullptr ? info.local_uri : "";
  request.query = info.query_string != nullptr ? info.query_string : "";
  request.accept = Header(connection, "Accept");
  request.accept_encoding = Header(connection, "Accept-Encoding");
  request.authorization = Header(connection, "Authorization");
  request.scrape_timeout = Header(connection, "X-Prometheus-Scrape-Timeout-Seconds");
  request.host = Header(connection, "Host");
  request.tls = info.is_ssl != 0;
  return request;
}

void Serve(mg_connection* connection, const HttpServer::Handler& handler, KeepAliveSlots& slots) {
  const mg_request_info& info = *mg_get_request_info(connection);
  HttpRequest request = Request(connection, info);
  bool stay = WantsToStay(connection, info) && slots.Acquire(connection);
  if (info.content_length != 0 && !DiscardBody(connection, info.content_length)) stay = false;
  bool head = request.method == "HEAD";
  if (head) request.method = "GET";
  if (!stay) mg_disable_connection_keep_alive(connection);
  const absl::Status bug = Contain("serving a request", [&] {
    // The threads of civetweb have stacks of only 100 KiB, and no option changes that.
    HttpResponse response = std::async(std::launch::async, [&] { return handler(request); }).get();
    const bool gzip = AcceptsGzip(request.accept_encoding) && Compress(response);
    Write(connection, response, gzip, head, stay);
  });
  if (bug.ok()) return;
  // Write() renders the body once before it sends anything. Should it fail later, the client sees the connection close.
  mg_disable_connection_keep_alive(connection);
  Write(connection, TextResponse(500, "internal error: see the exporter's log\n"), false, head, false);
}

// How civetweb spells the address.
absl::StatusOr<std::string> ListeningPort(const HostPort& at) {
  bool has_v6 = mg_check_feature(MG_FEATURES_IPV6) != 0;
  std::string port = std::to_string(at.port);
  if (at.host.empty()) return has_v6 ? "+" + port : port;
  auto addresses = Resolve(at.host, Deadline::In(5s));
  if (!addresses.ok()) return addresses.status();
  for (const std::string& address : *addresses) {
    bool v6 = address.find(':') != address.npos;
    if (!v6 || has_v6) return ToText({address, at.port});
  }
  return absl::UnavailableError("this system's civetweb is built without IPv6");
}

bool ListensOn(int fd, int port) {
  int listening = 0;
  socklen_t size = sizeof listening;
  if (getsockopt(fd, SOL_SOCKET, SO_ACCEPTCONN, &listening, &size) != 0 || !listening) return false;
  sockaddr_in6 at{};  // the port is where sockaddr_in has it
  size = sizeof at;
  return getsockname(fd, reinterpret_cast<sockaddr*>(&at), &size) == 0 &&
         ntohs(at.sin6_port) == port;
}

// Lets the kernel keep connections until they say something: a thread each, silent ones would use
// up civetweb's threads. civetweb does not tell its socket, so we look for it.
void DeferAccept(int port) {
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fd", error)) {
    int fd = atoi(entry.path().filename().c_str());
    if (!ListensOn(fd, port)) continue;
    setsockopt(fd, IPPROTO_TCP, TCP_DEFER_ACCEPT, &kDeferSeconds, sizeof kDeferSeconds);
  }
}

}  // namespace

std::string QueryParameter(std::string_view query, std::string_view name) {
  std::string value(query.size() + 1, '\0');
  const int length = mg_get_var(query.data(), query.size(), std::string(name).c_str(), value.data(), value.size());
  value.resize(static_cast<std::size_t>(std::max(length, 0)));
  return value;
}

struct HttpServer::Impl {
  Handler handler;
  std::shared_ptr<ServerTls> tls;
  Guarded<int> serving{0};
  KeepAliveSlots keep_alive;
  mg_context* context = nullptr;
  std::vector<int> ports;

  ~Impl() {
    if (context != nullptr) mg_stop(context);
  }

  static int BeginRequest(mg_connection* connection) {
    auto* impl = static_cast<Impl*>(mg_get_user_data(mg_get_context(connection)));
    impl->serving.With([](int& n) { ++n; });
    Serve(connection, impl->handler, impl->keep_alive);
    impl->serving.Change([](int& n) { --n; });
    return 1;
  }

  static void ConnectionClosed(const mg_connection* connection) {
    static_cast<Impl*>(mg_get_user_data(mg_get_context(connection)))->keep_alive.Release(connection);
  }

  // Also asked when civetweb ends: 1 says that the context is not its own.
  static int TlsContext(void** context, void* impl) {
    *context = static_cast<Impl*>(impl)->tls->context();
    return 1;
  }

  // Starts civetweb; what it says when it cannot.
  std::string Listen(const std::string& listening_ports) {
    static const unsigned initialised = mg_init_library(MG_FEATURES_DEFAULT);
    (void)initialised;
    const char* options[] = {
        "listening_ports", listening_ports.c_str(), "num_threads", "104",
        "request_timeout_ms", "5000", "keep_alive_timeout_ms", "30000",
        "enable_keep_alive", "yes", "tcp_nodelay", "1",
        "max_request_size", "16384", "connection_queue", "256",
        "listen_backlog", "4096", "enable_auth_domain_check", "no", nullptr};
    mg_callbacks callbacks{};
    callbacks.begin_request = BeginRequest;
    callbacks.connection_close = ConnectionClosed;
    callbacks.log_message = LogMessage;
    if (tls) callbacks.external_ssl_ctx = TlsContext;
    std::string error;
    start_error = &error;
    context = mg_start(&callbacks, this, options);
    start_error = nullptr;
    mg_server_port all[kMaxAddresses] = {};
    const int count = context != nullptr ? mg_get_server_ports(context, kMaxAddresses, all) : 0;
    for (int i = 0; i < count; ++i) ports.push_back(all[i].port);
    return error;
  }
};

HttpServer::HttpServer(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
HttpServer::~HttpServer() = default;
int HttpServer::port() const { return impl_->ports.empty() ? 0 : impl_->ports[0]; }

absl::StatusOr<std::unique_ptr<HttpServer>> HttpServer::Start(const std::string& addresses, Handler handler,
                                                              std::shared_ptr<ServerTls> tls) {
  auto failed = [&](const std::string& why) {
    return absl::UnavailableError("listen on " + addresses + ": " + why);
  };
  std::string listening_ports;
  std::istringstream list(addresses + ",");
  for (std::string address; std::getline(list, address, ',');) {
    auto at = ParseHostPort(address);
    if (!at.ok()) return at.status();
    auto listening_port = ListeningPort(*at);
    if (!listening_port.ok()) return failed(std::string(listening_port.status().message()));
    listening_ports += (listening_ports.empty() ? "" : ",") + *listening_port + (tls ? "s" : "");
  }
  auto impl = std::make_unique<Impl>();
  impl->handler = std::move(handler);
  impl->tls = std::move(tls);
  std::string error = impl->Listen(listening_ports);
  if (impl->context == nullptr) return failed(error);
  for (int port : impl->ports) DeferAccept(port);
  return std::unique_ptr<HttpServer>(new HttpServer(std::move(impl)));
}

bool HttpServer::Drain(const Deadline& deadline) {
  auto idle = [](int& n) { return n == 0; };
  return impl_->serving.Await(deadline.at(), idle, idle);
}
