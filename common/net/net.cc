#include "common/net/net.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "common/endpoint/host_port.h"
#include "common/net/half_open.h"
#include "common/system/network_fault.h"

namespace {

constexpr std::size_t kMaxErrorsTold = 3;  // in one message: a name may have many addresses
constexpr Duration kTryAgainAfter = std::chrono::milliseconds(20);

// A port of our own may be what connect(2) picks for the source: then the socket talks to itself.
bool IsConnectedToItself(int fd) {
  sockaddr_storage self{}, peer{};
  socklen_t self_size = sizeof self, peer_size = sizeof peer;
  return getsockname(fd, reinterpret_cast<sockaddr*>(&self), &self_size) == 0 &&
         getpeername(fd, reinterpret_cast<sockaddr*>(&peer), &peer_size) == 0 &&
         self_size == peer_size && memcmp(&self, &peer, self_size) == 0;
}

// The error of the connection under way on `fd`, 0 once it stands.
int ConnectionError(int fd) {
  int error = 0;
  socklen_t size = sizeof error;
  if (getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size) != 0) return errno;
  return error == 0 && IsConnectedToItself(fd) ? ECONNREFUSED : error;
}

enum class TcpHandshake { kComplete, kHalfOpen };

// Linux then reports the connection at the server's SYN-ACK as usual, but holds back its own ACK for 200 ms. Closing
// the socket within that time sends a reset in its place.
void WithholdLastAck(int fd) {
  const int off = 0;
  const linger reset{.l_onoff = 1, .l_linger = 0};
  setsockopt(fd, IPPROTO_TCP, TCP_QUICKACK, &off, sizeof off);
  setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
}

// A socket on its way to `address`.
absl::StatusOr<Socket> BeginConnect(const std::string& address, int port, TcpHandshake handshake,
                                    const std::string& what) {
  addrinfo hints{}, *to = nullptr;
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
  int error = getaddrinfo(address.c_str(), std::to_string(port).c_str(), &hints, &to);
  if (error == EAI_MEMORY) return SystemError(what, ENOMEM);
  if (error != 0) return absl::UnavailableError(what + ": " + gai_strerror(error));
  Socket s(socket(to->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  error = s.open() ? 0 : errno;
  int on = 1;
  if (s.open()) setsockopt(s.fd(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  if (s.open() && handshake == TcpHandshake::kHalfOpen) WithholdLastAck(s.fd());
  if (s.open() && connect(s.fd(), to->ai_addr, to->ai_addrlen) != 0) error = errno;
  freeaddrinfo(to);
  if (error != 0 && error != EINPROGRESS && error != EINTR) return SystemError(what, error);
  return s;
}

std::string Connecting(const std::string& address, int port) { return "connect " + ToText({address, port}); }

absl::StatusOr<Socket> ConnectTo(const std::string& address, int port, TcpHandshake handshake,
                                 const Deadline& deadline) {
  const std::string what = Connecting(address, port);
  auto begun = BeginConnect(address, port, handshake, what);
  if (!begun.ok()) return begun;
  if (deadline.Wait(begun->fd(), POLLOUT) == 0) return absl::DeadlineExceededError(what + ": no response in time");
  if (const int error = ConnectionError(begun->fd()); error != 0) return SystemError(what, error);
  return begun;
}

absl::StatusOr<Socket> ConnectToAny(const std::string& host, int port, TcpHandshake handshake,
                                    const Deadline& deadline) {
  auto addresses = ResolveRoutable(host, deadline);
  if (!addresses.ok()) return addresses.status();
  std::string errors;
  NetworkFault fault = NetworkFault::kNone;  // Of the last error in the message.
  for (std::size_t i = 0; i < addresses->size(); ++i) {
    auto share = (deadline.at() - Clock::now()) / static_cast<int>(addresses->size() - i);
    auto socket = ConnectTo((*addresses)[i], port, handshake, deadline.AtMost(share));
    if (socket.ok() || absl::IsResourceExhausted(socket.status())) return socket;
    if (i >= kMaxErrorsTold) continue;
    errors += (i > 0 ? "; " : "") + std::string(socket.status().message());
    fault = NetworkFaultOf(socket.status());
  }
  if (addresses->size() > kMaxErrorsTold)
    errors = std::to_string(addresses->size()) + " addresses failed, beginning with " + errors;
  InvalidateAddress(host);
  return deadline.Over() ? absl::DeadlineExceededError(errors) : WithFault(absl::UnavailableError(errors), fault);
}

}  // namespace

absl::StatusOr<Socket> Dial(const std::string& host, int port, const Deadline& deadline) {
  return ConnectToAny(host, port, TcpHandshake::kComplete, deadline);
}

absl::Status DialHalfOpen(const std::string& host, int port, const Deadline& deadline) {
  return ConnectToAny(host, port, TcpHandshake::kHalfOpen, deadline).status();
}

// A peer that has no room for a further connection says EAGAIN, and nothing tells when it has: so it is
// tried again. A frozen one comes to that.
absl::StatusOr<Socket> Dial(const std::string& path, const Deadline& deadline) {
  const std::string what = "connect " + path;
  sockaddr_un to{};
  to.sun_family = AF_UNIX;
  if (path.size() >= sizeof to.sun_path)
    return absl::InvalidArgumentError(what + ": a socket path is limited to 107 bytes");
  path.copy(to.sun_path, path.size());
  Socket s(socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!s.open()) return SystemError(what, errno);
  while (connect(s.fd(), reinterpret_cast<sockaddr*>(&to), sizeof to) != 0) {
    if (errno == EACCES) return absl::PermissionDeniedError(what + ": denied");
    // A server removes its socket when it stops.
    if (errno == ENOENT) return WithFault(SystemError(what, ENOENT), NetworkFault::kRefused);
    if (errno != EAGAIN && errno != EINTR) return SystemError(what, errno);
    if (deadline.Over()) return absl::DeadlineExceededError(what + ": the server is too busy to accept a connection");
    deadline.AtMost(kTryAgainAfter).Sleep();
  }
  return s;
}
