// A server that closes idle connections is healthy, however it closes them.
#include <netinet/tcp.h>
#include <poll.h>

#include <semaphore>
#include <tuple>

#include <gtest/gtest.h>

#include "common/http/client.h"
#include "common/http/stream.h"
#include "tests/support/peer.h"
#include "tests/support/tls_peer.h"

using namespace std::chrono_literals;

namespace http_client_idle_test {

constexpr int kPolls = 9;  // libcurl gives up at the sixth closed connection of a handle.

enum class Closing {
  kCloseNotify,
  kOnlyCloseNotify,  // The TCP connection stays open.
  kOnlyFin,
  kReset,
  kFarewell,        // Sends the status 408 or a GOAWAY frame first.
  kResetOnRequest,  // A firewall has forgotten the connection.
  kCloseOnRequest,  // The timeout ends while the next request is on its way.
};

enum FrameType : char { kData = 0, kHeaders = 1, kSettings = 4, kGoAway = 7 };
constexpr char kEndStream = 1, kEndHeaders = 4;

// An HTTP/2 frame with a payload of less than 128 bytes.
std::string Frame(FrameType type, char flags, char stream, const std::string& payload = "") {
  return std::string{0, 0, static_cast<char>(payload.size()), type, flags, 0, 0, 0, stream} + payload;
}

bool IsCompleteHttp2Request(std::string_view bytes) {
  constexpr std::size_t kPreface = 24, kFrameHeader = 9;
  for (std::size_t at = kPreface; at + kFrameHeader <= bytes.size();) {
    const bool is_of_request = bytes[at + 3] == kData || bytes[at + 3] == kHeaders;
    if (is_of_request && (bytes[at + 4] & kEndStream) != 0) return true;
    at += kFrameHeader + static_cast<unsigned char>(bytes[at + 2]);
  }
  return false;
}

bool IsCompleteHttp1Request(std::string_view bytes) {
  return bytes.ends_with(bytes.starts_with("POST") ? "{}" : "\r\n\r\n");
}

// Serves one request on each connection, and closes that when the test has received the response.
class ImpatientServer {
 public:
  ImpatientServer(Closing closing, bool http2) : closing_(closing), http2_(http2) {}

  std::string url() const { return "https://127.0.0.1:" + std::to_string(peer_.port()) + "/"; }
  HttpOptions ClientOptions() const {
    HttpOptions options;
    options.tls.ca_file = certificate_.cert_file();
    options.http2 = http2_;
    return options;
  }
  int connections() const { return peer_.connections(); }
  int resumed() const { return resumed_; }

  bool LetTimeoutPass() {
    idle_.release();
    return closed_.try_acquire_for(20s);
  }

 private:
  void Serve(const Socket& socket) {
    // Without this, the closing might wait for an acknowledgement, and arrive before or after the next request.
    const int on = 1;
    setsockopt(socket.fd(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    TlsSession tls(socket, certificate_, nullptr, http2_);
    resumed_ += tls.resumed();
    const auto is_complete = http2_ ? IsCompleteHttp2Request : IsCompleteHttp1Request;
    for (std::string request; !is_complete(request);) {
      const std::string piece = tls.Read();
      if (piece.empty()) return;
      request += piece;
    }
    const std::string status_200 = "\x88";
    tls.Write(http2_ ? Frame(kSettings, 0, 0) + Frame(kHeaders, kEndHeaders, 1, status_200) +
                           Frame(kData, kEndStream, 1, "ok\n")
                     : "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nok\n");
    if (idle_.try_acquire_for(20s)) Close(socket, tls);
  }

  void Close(const Socket& socket, TlsSession& tls) {
    using enum Closing;
    char unread[4096];
    while (recv(socket.fd(), unread, sizeof unread, MSG_DONTWAIT) > 0) {
    }
    if (closing_ == kFarewell)
      tls.Write(http2_ ? Frame(kGoAway, 0, 0, {0, 0, 0, 1, 0, 0, 0, 0})
                       : "HTTP/1.1 408 Request Timeout\r\nConnection: close\r\nContent-Length: 0\r\n\r\n");
    if (closing_ == kCloseNotify || closing_ == kOnlyCloseNotify || closing_ == kFarewell) tls.SendCloseNotify();
    if (closing_ == kCloseNotify || closing_ == kOnlyFin || closing_ == kFarewell) shutdown(socket.fd(), SHUT_WR);
    if (closing_ == kReset) Reset(socket);
    closed_.release();
    // The next request comes on this connection or on a new one. libcurl 8 may keep this one open meanwhile.
    pollfd either[] = {{socket.fd(), POLLIN, 0}, {peer_.listening_fd(), POLLIN, 0}};
    poll(either, 2, 20'000);
    if (closing_ == kResetOnRequest) Reset(socket);
    if (closing_ == kCloseOnRequest) tls.SendCloseNotify();
  }

  static void Reset(const Socket& socket) {
    const sockaddr nowhere{.sa_family = AF_UNSPEC, .sa_data = {}};
    EXPECT_EQ(connect(socket.fd(), &nowhere, sizeof nowhere), 0);
  }

  const Closing closing_;
  const bool http2_;
  const Certificate certificate_{"IP:127.0.0.1"};
  std::counting_semaphore<> idle_{0}, closed_{0};
  std::atomic<int> resumed_ = 0;
  Peer peer_{[this](const Socket& socket) { Serve(socket); }};
};

class IdleConnections : public testing::TestWithParam<std::tuple<Closing, bool>> {
 protected:
  void ExpectEveryPollToPass(const HttpOptions& options, const std::string& method) {
    HttpClient client(options);
    for (int poll = 1; poll <= kPolls; ++poll) {
      const auto reply = client.Ask({.method = method, .url = server_.url(), .json = "{}"}, Deadline::In(10s));
      ASSERT_TRUE(reply.ok()) << "poll " << poll << ": " << reply.status();
      ASSERT_EQ(reply->code, 200) << "poll " << poll;
      EXPECT_EQ(client.trace().response.version, options.http2 ? 2 : 1.1);
      ASSERT_TRUE(server_.LetTimeoutPass());
    }
    EXPECT_EQ(server_.connections(), kPolls);
  }

  ImpatientServer server_{std::get<Closing>(GetParam()), std::get<bool>(GetParam())};
};

TEST_P(IdleConnections, FailNoGet) { ExpectEveryPollToPass(server_.ClientOptions(), "GET"); }

TEST_P(IdleConnections, FailNoPost) { ExpectEveryPollToPass(server_.ClientOptions(), "POST"); }

TEST_P(IdleConnections, KeepTheirTlsSession) {
  HttpOptions options = server_.ClientOptions();
  options.memory = MakeHttpMemory();
  ExpectEveryPollToPass(options, "GET");
  EXPECT_EQ(server_.resumed(), kPolls - 1);
}

TEST_P(IdleConnections, FailNoStream) {
  HttpStream stream(server_.ClientOptions());
  for (int poll = 1; poll <= kPolls; ++poll) {
    const absl::Status opened = stream.Open(server_.url(), "{}", Deadline::In(10s));
    ASSERT_TRUE(opened.ok()) << "poll " << poll << ": " << opened;
    EXPECT_EQ(stream.ReadLines(Deadline::In(10s)).value_or(std::vector<std::string>()), std::vector<std::string>{"ok"});
    ASSERT_TRUE(server_.LetTimeoutPass());
  }
}

INSTANTIATE_TEST_SUITE_P(HttpClient, IdleConnections,
                         testing::Combine(testing::Values(Closing::kCloseNotify, Closing::kOnlyCloseNotify,
                                                          Closing::kOnlyFin, Closing::kReset, Closing::kFarewell,
                                                          Closing::kResetOnRequest, Closing::kCloseOnRequest),
                                          testing::Bool()));

// The server is broken after its first response. Only the kept connection earns another try.
TEST(HttpClientIdle, AFailureOnANewConnectionIsNotRepeated) {
  for (const std::string failure : {"", "HTTP/1.1 408 Request Timeout\r\nContent-Length: 0\r\n\r\n"}) {
    bool is_first = true;
    Peer peer([&](const Socket& socket) {
      ReadRequest(socket);
      if (std::exchange(is_first, false)) {
        Send(socket, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n", Deadline::In(10s));
        ReadRequest(socket);
      }
      Send(socket, failure, Deadline::In(10s));
    });
    HttpClient client;
    const std::string url = "http://127.0.0.1:" + std::to_string(peer.port()) + "/";
    ASSERT_TRUE(client.Get(url, Deadline::In(10s)).ok());
    const auto reply = client.Get(url, Deadline::In(10s));
    EXPECT_EQ(reply.ok() ? reply->code : 0, failure.empty() ? 0 : 408);
    EXPECT_EQ(peer.connections(), 2);
  }
}

TEST(HttpClientIdle, AnOldConnectionIsReplaced) {
  for (const auto& [kept_for, connections] :
       {std::pair<Duration, int>{std::chrono::hours(1), 1}, {Duration::zero(), 3}}) {
    Peer peer([](const Socket& s) {
      while (!ReadRequest(s).empty()) Send(s, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n", Deadline::In(20s));
    });
    HttpOptions options;
    options.keeps_connection_for = kept_for;
    HttpClient client(options);
    for (int i = 0; i < 3; ++i)
      EXPECT_TRUE(client.Get("http://127.0.0.1:" + std::to_string(peer.port()), Deadline::In(20s)).ok());
    EXPECT_EQ(peer.connections(), connections);
  }
}

}  // namespace http_client_idle_test
