#include <fcntl.h>

#include <gtest/gtest.h>

#include "common/http/client.h"
#include "tests/common/isolated.h"
#include "tests/support/peer.h"

// A name with an address of each family.

using namespace std::chrono_literals;

namespace http_client_family_test {

sockaddr_in6 Loopback6(int port) {
  sockaddr_in6 at{};
  at.sin6_family = AF_INET6;
  at.sin6_port = htons(static_cast<uint16_t>(port));
  at.sin6_addr = in6addr_loopback;
  return at;
}

// Listens on [::1] and takes no connection any more: its backlog is full.
struct Silent6 {
  explicit Silent6(int port) {
    sockaddr_in6 at = Loopback6(port);
    auto* address = reinterpret_cast<sockaddr*>(&at);
    able = bind(listener.fd(), address, sizeof at) == 0 && listen(listener.fd(), 0) == 0;
    for (Socket& s : waiting) {
      fcntl(s.fd(), F_SETFL, O_NONBLOCK);
      connect(s.fd(), address, sizeof at);
    }
  }
  bool able = false;
  Socket listener{socket(AF_INET6, SOCK_STREAM, 0)};
  Socket waiting[2] = {Socket(socket(AF_INET6, SOCK_STREAM, 0)),
                       Socket(socket(AF_INET6, SOCK_STREAM, 0))};
};

ISOLATED_TEST(HttpClientFamily, AreAskedOneAfterTheOtherIfToldTo) {
  std::ofstream("/etc/hosts") << "::1 dual\n127.0.0.1 dual\n";
  Peer peer([](const Socket& s) {
    if (!ReadRequest(s).empty())
      Send(s, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n", Deadline::In(10s));
  });
  const std::string url = "http://dual:" + std::to_string(peer.port());
  auto get = [&](bool one_connection) {
    HttpOptions options;
    options.one_connection = one_connection;
    // With two connections, libcurl also watches the deadline, and does so on the real clock.
    return HttpClient(options).Get(url, Deadline::In(one_connection ? 1s : 60s)).status();
  };
  {
    Silent6 silent(peer.port());
    if (!silent.able) {
      std::cout << "[  SKIPPED ] needs IPv6" << std::endl;  // GoogleTest does not watch this process.
      return;
    }
    const Instant begin = Clock::now();
    CHECK_THAT(get(false).ok());
    CHECK_THAT(Clock::now() - begin < 1s);
    CHECK_THAT(peer.connections() == 1);
    CHECK_THAT(absl::IsDeadlineExceeded(get(true)));
    CHECK_THAT(peer.connections() == 1);
  }
  CHECK_THAT(get(true).ok());  // the first refuses
  CHECK_THAT(peer.connections() == 2);
}

TEST(HttpClientFamily, ASilentAddressLeavesTimeForTheNext) {
  Peer peer([](const Socket& s) {
    if (!ReadRequest(s).empty()) Send(s, "HTTP/1.1 204 No Content\r\n\r\n", Deadline::In(10s));
  });
  const Listener silent = Listen("127.0.0.2", peer.port(), 0);
  const auto fills_backlog = Dial("127.0.0.2", peer.port(), Deadline::In(10s));
  HttpCall call{.url = "http://pool.example:" + std::to_string(peer.port())};
  call.addresses = {"127.0.0.2", "127.0.0.1"};
  const auto reply = HttpClient().Ask(call, Deadline::In(3s));
  EXPECT_TRUE(reply.ok()) << reply.status();
}

}  // namespace http_client_family_test
