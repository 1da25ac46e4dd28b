// Compares the clock of this host with the clocks of web servers.
#include <gtest/gtest.h>

#include "exporters/site-probe/eyes/host_eyes.h"
#include "exporters/site-probe/verdict/own_host.h"
#include "tests/support/peer.h"
#include "tests/support/times.h"
#include "tests/support/tls_peer.h"

namespace clocks_test {

using namespace std::chrono_literals;

constexpr double kDay = 86400;

// Returns the corrected reason for a certificate that is really valid from yesterday to tomorrow. `own` and `others`
// are the errors of the clocks, in days.
Reason Corrected(Reason reason, double own, const std::vector<double>& others) {
  ClockComparison clocks;
  for (std::size_t i = 0; i < others.size(); ++i)
    clocks.Observe({std::to_string(i), kOrigin + others[i] * kDay}, At(0));
  CheckResult result;
  result.reason = reason;
  result.certificate = PeerCertificate{CertificateFault::kNone, kOrigin - kDay, kOrigin + kDay, kOrigin + kDay, 2, ""};
  clocks.Correct(result, {At(100), kOrigin + 100 + own * kDay});
  return result.reason;
}

TEST(ClockComparison, DistinguishesAWrongClockFromAnInvalidCertificate) {
  const auto expired = Reason::kCertificateExpired, early = Reason::kCertificateNotYetValid, passed = Reason::kPassed;
  // This host's clock is ahead.
  EXPECT_EQ(Corrected(expired, 9, {}), expired) << "nobody says otherwise";
  EXPECT_EQ(Corrected(expired, 9, {0}), Reason::kClockWrong);
  EXPECT_EQ(Corrected(expired, 9, {0, 0}), Reason::kClockWrong);
  EXPECT_EQ(Corrected(expired, 9, {0, 9}), expired) << "most say so";
  // The certificate has expired, and one server disagrees.
  EXPECT_EQ(Corrected(expired, 3, {3, -9}), expired);
  EXPECT_EQ(Corrected(expired, 3, {3, 3, -9}), expired);
  // This host's clock is behind, so users reject a certificate that the exporter accepts.
  EXPECT_EQ(Corrected(passed, 0, {9, 9}), expired);
  EXPECT_EQ(Corrected(passed, 0, {9}), passed) << "one word against another";
  EXPECT_EQ(Corrected(passed, 0, {9, 0}), passed);
  // The certificate was issued with a future start date.
  EXPECT_EQ(Corrected(early, -3, {-3}), Reason::kCertificateEarly);
  EXPECT_EQ(Corrected(early, -3, {0}), early);
  EXPECT_EQ(Corrected(early, -3, {}), early);
}

TEST(ServerTime, IsReadFromTheHeaders) {
  auto time = [](const std::string& headers) {
    Peer server([&](const Socket& s) {
      EXPECT_TRUE(ReadRequest(s).starts_with("HEAD / "));
      Send(s, "HTTP/1.1 403 X\r\n" + headers + "\r\nContent-Length: 99999999\r\n\r\n", Deadline::In(20s));
    });
    HttpCheck check;
    check.url = "http://127.0.0.1:" + std::to_string(server.port()) + "/ready";
    return AskServerTime(check, {}, Deadline::In(20s));
  };
  EXPECT_EQ(time("Date: Sun, 06 Nov 1994 08:49:37 GMT"), 784111777);
  EXPECT_EQ(time("date:Sun, 06 Nov 1994 08:49:37 GMT\r\nAGE: 60"), 784111837) << "a copy of a cache";
  for (auto* none : {"X-Date: Sun, 06 Nov 1994 08:49:37 GMT", "Date: yesterday", "Date:", "Server: x"})
    EXPECT_EQ(time(none), std::nullopt) << none;
}

TEST(ServerTime, IsAskedWhateverTheCertificate) {
  const Certificate certificate("DNS:other.example");
  Peer server([&](const Socket& s) {
    TlsSession tls(s, certificate);
    if (tls.ok()) tls.Answer("HTTP/1.1 200 OK\r\nDate: Sun, 06 Nov 1994 08:49:37 GMT\r\nConnection: close\r\n\r\n");
    AwaitClose(s);
  });
  HttpCheck check;
  check.url = "https://shop.example:" + std::to_string(server.port()) + "/ready";
  check.addresses = {"127.0.0.1"};
  EXPECT_EQ(AskServerTime(check, {}, Deadline::In(20s)), 784111777);
}

}  // namespace clocks_test
