#include "common/net/server_certificates.h"

#include <gtest/gtest.h>

#include "common/app/self.h"
#include "common/http/client.h"
#include "common/net/ca_store.h"
#include "common/net/stream.h"
#include "common/system/network_fault.h"
#include "tests/support/peer.h"
#include "tests/support/tls_peer.h"

using namespace std::chrono_literals;

namespace server_certificates_test {

constexpr long kDaySeconds = 86'400;

// A TLS server whose certificate became valid an hour ago, and expires in `seconds`.
struct Server {
  explicit Server(long seconds) : certificate("IP:127.0.0.1", seconds) {}

  std::string name() const { return "127.0.0.1:" + std::to_string(peer.port()); }
  TlsOptions Trusted() const { return {certificate.cert_file(), "", "", ""}; }
  absl::Status Connect(const TlsOptions& tls) const {
    return Stream({"127.0.0.1", peer.port(), tls}).Connect(Deadline::In(30s));
  }
  absl::Status Get(const TlsOptions& tls, bool notes_certificate = true) const {
    HttpOptions options;
    options.tls = tls;
    options.notes_certificate = notes_certificate;
    return HttpClient(options).Get("https://" + name() + "/", Deadline::In(30s)).status();
  }
  CertificateExpiry Noted() const { return ServerCertificates(Now::Read()).at(name()); }

  Certificate certificate;
  Peer peer{[this](const Socket& socket) {
    TlsSession(socket, certificate).Answer("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
    shutdown(socket.fd(), SHUT_WR);
    AwaitClose(socket);
  }};
};

TEST(ServerCertificates, StreamsAndRequestsNoteThemVerifiedOrNot) {
  for (bool http : {false, true})
    for (const auto verify : {TlsOptions::Verify::kFull, TlsOptions::Verify::kNone}) {
      const Server server(5 * kDaySeconds);
      TlsOptions tls = server.Trusted();
      tls.verify = verify;
      ASSERT_TRUE((http ? server.Get(tls) : server.Connect(tls)).ok());
      EXPECT_NEAR(server.Noted().remaining_seconds, 5 * kDaySeconds, 600);
      EXPECT_NEAR(server.Noted().validity_seconds, 5 * kDaySeconds + 3600, 600);
      Samples out;
      ShowSelf(out);
      const std::string series = "sentinel_exporter_certificate_expiry_timestamp_seconds{tls_server=\"" + server.name();
      EXPECT_NE(RenderPage({&out}, Format::kText).find(series), std::string::npos);
    }
}

TEST(ServerCertificates, AnExpiredOneIsNotedAndIsTheFaultOfTheError) {
  for (bool http : {false, true}) {
    const Server server(-60);
    const absl::Status error = http ? server.Get(server.Trusted()) : server.Connect(server.Trusted());
    EXPECT_EQ(NetworkFaultOf(Named("pg1", error)), NetworkFault::kCertificateExpired) << error;
    EXPECT_LT(server.Noted().remaining_seconds, 0);
  }
}

TEST(ServerCertificates, ACallerCanJudgeThemItself) {
  const Server server(kDaySeconds);
  NoteServerCertificate(server.name(), {});  // An earlier test may have used this port.
  ASSERT_TRUE(server.Get(server.Trusted(), false).ok());
  EXPECT_EQ(server.Noted().unix_seconds, 0);
}

TEST(ServerCertificates, AnUnverifiedChainDoesNotCount) {
  PeerCertificate certificate;
  certificate.not_after_unix_seconds = 2e9;
  certificate.chain_not_after_unix_seconds = 1e9;
  NoteServerCertificate("chain:1", certificate);
  EXPECT_EQ(ServerCertificates(Now::Read()).at("chain:1").unix_seconds, 1e9);
  certificate.fault = CertificateFault::kUntrusted;
  NoteServerCertificate("chain:1", certificate);
  EXPECT_EQ(ServerCertificates(Now::Read()).at("chain:1").unix_seconds, 2e9);
}

TEST(ServerCertificates, AreBoundedInNumberAndAge) {
  // They are noted in the past, so that they displace none of another test.
  const Now then{Clock::now() - 30h, 1.7e9};
  for (int i = 0; i < 1500; ++i) NoteServerCertificate("pod" + std::to_string(i), {}, {then.at + i * 1ms, 1.7e9});
  EXPECT_EQ(ServerCertificates(then).size(), 1000u);
  EXPECT_FALSE(ServerCertificates(then).contains("pod0"));
  EXPECT_TRUE(ServerCertificates({then.at + 25h, 0}).contains("pod1499"));
  EXPECT_FALSE(ServerCertificates({then.at + 26h, 0}).contains("pod1499"));
}

TEST(CaStore, ForgetsFilesWhoseNamesComeAndGo) {
  const Server server(kDaySeconds);
  std::string file = server.certificate.cert_file();
  const std::weak_ptr<X509_STORE> first = CaStore(file).value();
  EXPECT_FALSE(first.expired());
  for (std::size_t i = 0; i < kMaxCaFiles; ++i) ASSERT_TRUE(CaStore(file.insert(0, "/")).ok());
  EXPECT_TRUE(first.expired());
}

}  // namespace server_certificates_test
