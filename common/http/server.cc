#include "common/http/server.h"

#include <fcntl.h>
#include <netinet/tcp.h>
#include <sys/resource.h>

#include <algorithm>
#include <array>
#include <future>
#include <list>
#include <optional>
#include <semaphore>
#include <set>
#include <utility>

#ifdef __SANITIZE_THREAD__
#define BOOST_ASIO_DISABLE_FENCED_BLOCK  // ThreadSanitizer does not support fences, and the event loop's lock suffices.
#endif
#include "boost/asio/executor_work_guard.hpp"
#include "boost/asio/io_context.hpp"
#include "boost/asio/ip/tcp.hpp"
#include "boost/asio/ip/v6_only.hpp"
#include "boost/asio/post.hpp"
#include "boost/asio/ssl/stream.hpp"
#include "boost/asio/steady_timer.hpp"
#include "common/endpoint/host_port.h"
#include "common/guarded.h"
#include "common/http/handler_threads.h"
#include "common/http/messages.h"
#include "common/net/net.h"
#include "common/system/errors.h"
#include "common/system/internal_error.h"
#include "common/system/threads.h"
#include "common/text/strings.h"

using namespace std::chrono_literals;

namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using ErrorCode = boost::system::error_code;

// For a handshake, a whole request, or any progress of a response.
constexpr Duration kClientTimeout = 5s;
constexpr Duration kKeepAliveTimeout = 30s;
constexpr Duration kAcceptAgainAfter = 100ms;
// For this long, the kernel holds a connection that sends nothing.
constexpr int kDeferAcceptSeconds = 600;
constexpr int kBacklog = 4096;
constexpr std::size_t kMinGzipBytes = 1024;
// A longer page is rendered while it is sent, which occupies a thread. Only half of the threads may do that.
constexpr std::size_t kMaxBufferedBytes = 1 << 20;
// Beyond this, the responses of clients that have stopped reading are dropped.
constexpr std::size_t kMaxUnsentBytes = 16 << 20;
constexpr Duration kStalledAfter = 250ms;
std::counting_semaphore<> streaming_slots(kMaxHandlerThreads / 2);

// Clients must leave enough descriptors for the polls.
std::size_t MaxConnections() {
  constexpr rlim_t kMost = 512;
  rlimit limit{};
  return getrlimit(RLIMIT_NOFILE, &limit) == 0 ? std::min(kMost, limit.rlim_cur / 4) : kMost;
}

// Compresses the body if the client accepts that, and renders it unless it is long. Returns its length.
std::size_t PrepareBody(HttpResponse& response, const HttpRequest& request) {
  if (AcceptsGzip(request.accept_encoding) && (response.pieces || response.body.size() >= kMinGzipBytes)) {
    if (std::string small = response.pieces ? GzipPieces(response.pieces) : Gzip(response.body); !small.empty()) {
      response.body = std::move(small);
      response.pieces = nullptr;
      response.headers += "Content-Encoding: gzip\r\n";
    }
  }
  if (!response.pieces) return response.body.size();
  std::size_t bytes = 0;
  response.pieces([&](std::string_view piece) {
    bytes += piece.size();
    if (bytes <= kMaxBufferedBytes) response.body += piece;
  });
  if (bytes <= kMaxBufferedBytes)
    response.pieces = nullptr;
  else
    response.body.clear();
  return bytes;
}

class Connection;

// What the connections of a server share. Only the event loop's thread uses `connections`.
struct Loop {
  HttpServer::Handler handler;
  std::shared_ptr<ServerTls> tls;
  std::optional<asio::ssl::context> tls_context;
  const std::size_t max_connections = MaxConnections();
  std::set<Connection*> connections;
  Guarded<int> requests_in_flight{0};
  asio::io_context events{1};
};

void DropStalledResponses(Loop& loop);

// A connection lives as long as an operation or a handler refers to it. All methods but the two that say otherwise run
// in the thread of the event loop.
class Connection : public std::enable_shared_from_this<Connection> {
 public:
  Connection(Loop& loop, tcp::socket socket) : loop_(loop), socket_(std::move(socket)), timer_(loop.events) {
    loop_.connections.insert(this);
  }
  ~Connection() { loop_.connections.erase(this); }

  void Start() {
    CloseAfter(kClientTimeout);
    if (!loop_.tls_context) return Receive();
    tls_.emplace(socket_, *loop_.tls_context);
    tls_->async_handshake(asio::ssl::stream_base::server, [self = shared_from_this()](ErrorCode error) {
      if (!error) self->Receive();
    });
  }

  // Makes every operation fail, which ends the connection.
  void Close() {
    ErrorCode ignored;
    socket_.close(ignored);
    waiting_since_ = Instant::max();
    unsent_bytes_ = 0;
  }

  // The size of the response that it holds for its client.
  std::size_t unsent_bytes() const { return unsent_bytes_; }
  // Instant::max() unless the connection is waiting for its client.
  Instant waiting_since() const { return waiting_since_; }

 private:
  using Transferred = std::function<void(ErrorCode, std::size_t)>;
  using Sent = std::function<void(bool)>;

  void CloseAfter(Duration timeout) {
    waiting_since_ = Clock::now();
    timer_.expires_after(timeout);
    timer_.async_wait([weak = weak_from_this()](ErrorCode) {
      const auto self = weak.lock();
      if (self && self->timer_.expiry() <= std::chrono::steady_clock::now()) self->Close();
    });
  }

  void StopWaiting() {
    waiting_since_ = Instant::max();
    timer_.expires_at(asio::steady_timer::time_point::max());
  }

  void ReadSome(Transferred done) {
    if (tls_)
      tls_->async_read_some(asio::buffer(buffer_), std::move(done));
    else
      socket_.async_read_some(asio::buffer(buffer_), std::move(done));
  }

  void Receive() {
    ReadSome([self = shared_from_this()](ErrorCode error, std::size_t bytes) {
      if (error) return;
      self->reader_.Add({self->buffer_.data(), bytes});
      self->Parse();
    });
  }

  void Parse() {
    const bool had_begun = reader_.has_begun();
    auto parsed = reader_.Next();
    if (!parsed.ok()) return Refuse(TextResponse(400, std::string(parsed.status().message()) + "\n"));
    if (*parsed) return Dispatch(**std::move(parsed));
    if (!had_begun && reader_.has_begun()) CloseAfter(kClientTimeout);
    Receive();
  }

  void Refuse(const HttpResponse& response) {
    output_ = ResponseHead(response, response.body.size(), false) + response.body;
    Send(output_, [self = shared_from_this()](bool) { self->SayGoodbye(); });
  }

  void Dispatch(ParsedRequest parsed) {
    StopWaiting();
    parsed.request.tls = tls_.has_value();
    // Connections that are merely kept must not fill the server.
    parsed.keep_alive = parsed.keep_alive && loop_.connections.size() <= loop_.max_connections / 2;
    loop_.requests_in_flight.With([](int& requests) { ++requests; });
    keeps_loop_running_.emplace(loop_.events.get_executor());
    RunInHandlerThread([self = shared_from_this(), parsed = std::move(parsed)]() mutable {
      const bool is_complete = self->Respond(parsed);
      // The last reference must end in the event loop.
      asio::io_context& events = self->loop_.events;
      asio::post(events, [self = std::move(self), stays = is_complete && parsed.keep_alive] { self->Finish(stays); });
    });
  }

  // Runs in a handler's thread, and leaves in `output_` what remains to be sent. Returns false if the response is cut.
  bool Respond(const ParsedRequest& parsed) {
    HttpResponse response;
    std::size_t bytes = 0;
    const auto replace = [&](int code, const std::string& text) {
      response = TextResponse(code, text);
      bytes = text.size();
    };
    const absl::Status bug = Contain("serving a request", [&] {
      response = loop_.handler(parsed.request);
      bytes = PrepareBody(response, parsed.request);
    });
    if (!bug.ok()) replace(500, "internal error: see the exporter's log\n");
    if (parsed.is_head) response.pieces = nullptr;
    if (response.pieces && !streaming_slots.try_acquire()) replace(503, "too many clients are reading long responses\n");
    output_ = ResponseHead(response, bytes, parsed.keep_alive);
    if (!parsed.is_head) output_ += response.body;
    if (!response.pieces) return true;
    bool is_read = SendAndWait(std::exchange(output_, {}));
    const auto send = [&](std::string_view piece) { is_read = is_read && SendAndWait(piece); };
    const bool is_rendered = Contain("serving a request", [&] { response.pieces(send); }).ok();
    streaming_slots.release();
    return is_read && is_rendered;
  }

  // Runs in a handler's thread. The timer of Send() bounds the wait.
  bool SendAndWait(std::string_view bytes) {
    const auto result = std::make_shared<std::promise<bool>>();
    auto is_sent = result->get_future();
    asio::post(loop_.events, [this, bytes, result] { Send(bytes, [result](bool sent) { result->set_value(sent); }); });
    return is_sent.get();
  }

  // `bytes` must remain valid until `done` is called.
  void Send(std::string_view bytes, Sent done) {
    if (bytes.empty()) {
      StopWaiting();
      return done(true);
    }
    CloseAfter(kClientTimeout);
    Transferred next = [self = shared_from_this(), bytes, done = std::move(done)](ErrorCode error, std::size_t sent) {
      if (error) return done(false);
      self->Send(bytes.substr(sent), done);
    };
    if (tls_)
      tls_->async_write_some(asio::buffer(bytes.data(), bytes.size()), std::move(next));
    else
      socket_.async_write_some(asio::buffer(bytes.data(), bytes.size()), std::move(next));
  }

  void Finish(bool stays) {
    keeps_loop_running_.reset();
    unsent_bytes_ = output_.size();
    DropStalledResponses(loop_);
    Send(output_, [self = shared_from_this(), stays](bool sent) {
      std::string().swap(self->output_);
      self->unsent_bytes_ = 0;
      self->loop_.requests_in_flight.Change([](int& requests) { --requests; });
      if (!sent) return;
      if (!stays) return self->SayGoodbye();
      self->CloseAfter(kKeepAliveTimeout);
      self->Parse();
    });
  }

  // Lets the client close first. Closing with unread input would reset the connection, and could discard the response.
  void SayGoodbye() {
    CloseAfter(kClientTimeout);
    if (!tls_) return EndOutput();
    // This sends close_notify without waiting for the client's.
    SSL_set_shutdown(tls_->native_handle(), SSL_RECEIVED_SHUTDOWN);
    tls_->async_shutdown([self = shared_from_this()](ErrorCode) { self->EndOutput(); });
  }

  void EndOutput() {
    ErrorCode ignored;
    socket_.shutdown(tcp::socket::shutdown_send, ignored);
    DiscardInput();
  }

  void DiscardInput() {
    socket_.async_read_some(asio::buffer(buffer_),
                            Transferred([self = shared_from_this()](ErrorCode error, std::size_t) {
                              if (!error) self->DiscardInput();
                            }));
  }

  Loop& loop_;
  tcp::socket socket_;
  std::optional<asio::ssl::stream<tcp::socket&>> tls_;
  asio::steady_timer timer_;
  Instant waiting_since_ = Instant::max();
  std::optional<asio::executor_work_guard<asio::io_context::executor_type>> keeps_loop_running_;
  std::array<char, 2048> buffer_;
  RequestReader reader_;
  std::string output_;
  std::size_t unsent_bytes_ = 0;
};

void DropStalledResponses(Loop& loop) {
  std::size_t unsent_bytes = 0;
  for (const Connection* connection : loop.connections) unsent_bytes += connection->unsent_bytes();
  if (unsent_bytes <= kMaxUnsentBytes) return;
  const Instant long_ago = Clock::now() - kStalledAfter;
  for (Connection* connection : loop.connections)
    if (connection->unsent_bytes() > 0 && connection->waiting_since() < long_ago) connection->Close();
}

void CloseOnExec(int descriptor) { fcntl(descriptor, F_SETFD, FD_CLOEXEC); }

// Closes the connection that has waited longest for its client, so that slow clients cannot keep a scrape out. Returns
// false if every connection is waiting for its handler.
bool CloseSlowest(Loop& loop) {
  const auto slowest = std::ranges::min_element(loop.connections, {}, &Connection::waiting_since);
  if (slowest == loop.connections.end() || (*slowest)->waiting_since() == Instant::max()) return false;
  (*slowest)->Close();
  return true;
}

void Accept(Loop& loop, tcp::acceptor& acceptor) {
  acceptor.async_accept([&loop, &acceptor](ErrorCode error, tcp::socket socket) {
    if (!acceptor.is_open()) return;
    if (error) {  // The process may be out of descriptors.
      const auto pause = std::make_shared<asio::steady_timer>(loop.events, kAcceptAgainAfter);
      return pause->async_wait([&loop, &acceptor, pause](ErrorCode) { Accept(loop, acceptor); });
    }
    Accept(loop, acceptor);
    if (loop.connections.size() >= loop.max_connections && !CloseSlowest(loop)) return;
    CloseOnExec(socket.native_handle());
    socket.set_option(tcp::no_delay(true), error);
    std::make_shared<Connection>(loop, std::move(socket))->Start();
  });
}

absl::Status Bind(tcp::acceptor& acceptor, const tcp::endpoint& at, bool both_families) {
  try {
    acceptor.open(at.protocol());
    CloseOnExec(acceptor.native_handle());
    acceptor.set_option(tcp::acceptor::reuse_address(true));
    if (at.address().is_v6()) acceptor.set_option(asio::ip::v6_only(!both_families));
    acceptor.bind(at);
    acceptor.listen(kBacklog);
  } catch (const boost::system::system_error& error) {
    ErrorCode ignored;
    acceptor.close(ignored);
    const bool lacks_address = error.code() == boost::system::errc::address_not_available ||
                               error.code() == boost::system::errc::address_family_not_supported;
    const std::string reason = error.code().message();
    return lacks_address ? absl::NotFoundError(reason) : absl::UnavailableError(reason);
  }
  setsockopt(acceptor.native_handle(), IPPROTO_TCP, TCP_DEFER_ACCEPT, &kDeferAcceptSeconds, sizeof kDeferAcceptSeconds);
  return absl::OkStatus();
}

absl::Status ListenOn(tcp::acceptor& acceptor, const HostPort& at) {
  const auto port = static_cast<unsigned short>(at.port);
  // The host may lack IPv6, or a proxy may hold the port for IPv6.
  if (at.host.empty())
    return Bind(acceptor, {tcp::v6(), port}, true).ok() ? absl::OkStatus() : Bind(acceptor, {tcp::v4(), port}, false);
  const auto addresses = Resolve(at.host, Deadline::In(5s));
  if (!addresses.ok()) return absl::NotFoundError(addresses.status().message());
  const auto ipv4 = std::ranges::find_if(*addresses, [](auto& address) { return address.find(':') == address.npos; });
  ErrorCode error;
  const auto address = asio::ip::make_address(ipv4 != addresses->end() ? *ipv4 : addresses->at(0), error);
  return error ? absl::UnavailableError(error.message()) : Bind(acceptor, {address, port}, false);
}

}  // namespace

struct HttpServer::Impl {
  Loop loop;
  std::list<tcp::acceptor> acceptors;
  int port = 0;
  std::thread thread;
};

HttpServer::HttpServer(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

HttpServer::~HttpServer() {
  asio::post(impl_->loop.events, [this] {
    for (tcp::acceptor& acceptor : impl_->acceptors) acceptor.close();
    for (Connection* connection : impl_->loop.connections) connection->Close();
  });
  impl_->thread.join();
}

int HttpServer::port() const { return impl_->port; }

absl::StatusOr<std::unique_ptr<HttpServer>> HttpServer::Start(const std::string& addresses, Handler handler,
                                                              std::shared_ptr<ServerTls> tls) {
  auto impl = std::make_unique<Impl>();
  Loop& loop = impl->loop;
  for (const std::string_view address : Split(addresses, ',')) {
    const auto at = ParseHostPort(address);
    if (!at.ok()) return at.status();
    if (const absl::Status status = ListenOn(impl->acceptors.emplace_back(loop.events), *at); !status.ok())
      return Named("listen on " + std::string(address), status);
  }
  impl->port = impl->acceptors.front().local_endpoint().port();
  loop.handler = std::move(handler);
  loop.tls = std::move(tls);
  if (loop.tls) {
    auto* context = static_cast<SSL_CTX*>(loop.tls->context());
    SSL_CTX_up_ref(context);
    loop.tls_context.emplace(context);
  }
  for (tcp::acceptor& acceptor : impl->acceptors) Accept(loop, acceptor);
  StartHandlerThread();
  impl->thread = NewThread("serving requests", [&loop] {
    // An exception ends only the connection in which it occurred.
    while (!Contain("serving a connection", [&] { loop.events.run(); }).ok()) {
    }
  });
  return std::unique_ptr<HttpServer>(new HttpServer(std::move(impl)));
}

bool HttpServer::Drain(const Deadline& deadline) {
  const auto is_idle = [](int& requests) { return requests == 0; };
  return impl_->loop.requests_in_flight.Await(deadline.at(), is_idle, is_idle);
}
