#include "common/app/web_config.h"

#include <gtest/gtest.h>

#include "common/http/client.h"
#include "common/net/stream.h"
#include "tests/common/exporting.h"
#include "tests/support/files.h"
#include "tests/support/tls_peer.h"

using namespace std::chrono_literals;

namespace web_config_test {

// The hash of "secret", at the lowest cost.
const std::string kHash = "$2b$04$abcdefghijklmnopqrstuu2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW";

std::string ErrorOf(const std::string& text) {
  auto read = ReadWebConfig(Fields::FromText("web.yml", text));
  return read.ok() ? "" : std::string(read.status().message());
}

TEST(WebConfig, ReadsTheFormatOfOtherExporters) {
  auto read = ReadWebConfig(Fields::FromText("web.yml", R"(
tls_server_config:
  cert_file: server.crt
  key_file: server.key
  client_auth_type: RequireAndVerifyClientCert
  client_ca_file: ca.crt
  client_allowed_sans: [prometheus.example.org]
  min_version: TLS13
  cipher_suites: [TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256]
  prefer_server_cipher_suites: false
  curve_preferences: [CurveP256, X25519]
http_server_config:
  http2: true
  headers: {X-Frame-Options: deny, Strict-Transport-Security: max-age=31536000}
basic_auth_users: {prometheus: )" + kHash + R"(}
rate_limit: {interval: 100ms, burst: 20}
)"));
  ASSERT_TRUE(read.ok()) << read.status();
  EXPECT_EQ(read->tls->client_ca.file, "ca.crt");
  EXPECT_EQ(read->tls->min_version, 13);
  EXPECT_EQ(read->tls->clients, ServerTlsOptions::Clients::kVerified);
  EXPECT_EQ(read->users.at("prometheus"), kHash);
  EXPECT_EQ(read->headers, "X-Frame-Options: deny\r\nStrict-Transport-Security: max-age=31536000\r\n");
  EXPECT_EQ(read->requests_per_second, 10);
}

TEST(WebConfig, AnEmptyVariableDoesNotLiftTheRestrictionOfClients) {
  auto read = ReadWebConfig(Fields::FromText("web.yml", R"(
tls_server_config: {cert_file: a, key_file: b, client_ca_file: c, client_auth_type: RequireAndVerifyClientCert,
                    client_allowed_sans: "${WEB_CONFIG_TEST_UNSET:-}"}
)"));
  ASSERT_TRUE(read.ok()) << read.status();
  EXPECT_EQ(read->tls->client_names, std::vector<std::string>{""});
}

TEST(WebConfig, TlsIsOptional) {
  for (auto& text : std::vector<std::string>{"", "tls_server_config: {}", "basic_auth_users: {a: " + kHash + "}"}) {
    auto read = ReadWebConfig(Fields::FromText("web.yml", text));
    ASSERT_TRUE(read.ok()) << read.status();
    EXPECT_FALSE(read->tls);
  }
}

TEST(WebConfig, ErrorsNameTheKey) {
  const std::string files = "tls_server_config:\n  cert_file: a\n  key_file: b\n";
  for (auto& [text, error] : std::vector<std::pair<std::string, std::string>>{
           {"tls_server_config: {cert_file: a}", "web.yml:1:20: 'key_file' is missing"},
           {"tls_server_config: {key_file: a}", "web.yml:1:20: 'cert_file' is missing"},
           {"tls_server_config: {cert_file: a, cert: b, key: c}",
            "web.yml:1:41: cert: give cert or cert_file, not both"},
           {files + "  client_ca_file: c",
            "web.yml:4:19: client_ca_file: needs client_auth_type: RequireAndVerifyClientCert"},
           {files + "  client_auth_type: RequireAndVerifyClientCert",
            "web.yml:4:21: client_auth_type: needs client_ca_file"},
           {files + "  client_allowed_sans: [a]",
            "web.yml:4:24: client_allowed_sans: needs client_auth_type: RequireAndVerifyClientCert"},
           {files + "  min_version: TLS14", "web.yml:4:16: min_version: not TLS10, TLS11, TLS12 or TLS13: 'TLS14'"},
           {files + "  max_version: TLS11", "web.yml:2:3: min_version: is above max_version"},
           {"http_server_config: {headers: {Server: x}}", "web.yml:1:32: unknown key 'Server'"},
           {"http_server_config: {headers: {X-Frame-Options: maybe}}",
            "web.yml:1:49: X-Frame-Options: not deny or sameorigin: 'maybe'"},
           {"basic_auth_users: {a: secret}", "web.yml:1:23: a: not a bcrypt hash (like htpasswd -nBC 10 USER prints)"}})
    EXPECT_EQ(ErrorOf(text), error) << text;
}

// Runs the test exporter with a web configuration.
class WebGuardTest : public testing::Test {
 protected:
  std::string Write(const std::string& text) const {
    WriteText(directory_ / "web.yml", text);
    return "--web.config.file=" + (directory_ / "web.yml");
  }
  static std::string Tls(const Certificate& own, const std::string& more = "") {
    return std::string("tls_server_config:\n  cert_file: ") + own.cert_file() + "\n  key_file: " + own.key_file() +
           "\n" + more;
  }
  static absl::StatusOr<HttpReply> Get(const Exporting& e, HttpOptions options) {
    return HttpClient(std::move(options))
        .Get("https://127.0.0.1:" + std::to_string(e.port()) + "/-/healthy", Deadline::In(10s));
  }
  static HttpOptions Trusting(const Certificate& ca) {
    HttpOptions options;
    options.tls.ca_file = ca.cert_file();
    return options;
  }
  TemporaryDirectory directory_;
};

TEST_F(WebGuardTest, RequiresAUserAndItsPassword) {
  Exporting e("targets: [a]\n", {Write("basic_auth_users: {prometheus: " + kHash +
                                       "}\nhttp_server_config: {headers: "
                                       "{X-Frame-Options: deny}}\n")});
  ASSERT_GT(e.port(), 0) << e.Log();
  auto refused = Ask(e.port(), "/metrics");
  EXPECT_EQ(refused.code, 401);
  EXPECT_NE(refused.head.find("WWW-Authenticate: Basic"), std::string::npos);
  EXPECT_NE(refused.head.find("X-Frame-Options: deny"), std::string::npos);
  auto with = [&](const std::string& login) {
    return Ask(e.port(), "/metrics", "GET", "Authorization: Basic " + login + "\r\n").code;
  };
  EXPECT_EQ(with("cHJvbWV0aGV1czpzZWNyZXQ="), 200);  // prometheus:secret
  EXPECT_EQ(with("cHJvbWV0aGV1czpzZWNyZXQ="), 200);
  EXPECT_EQ(with("cHJvbWV0aGV1czpTZWNyZXQ="), 401);  // prometheus:Secret
  EXPECT_EQ(with("c29tZWJvZHk6c2VjcmV0"), 401);      // somebody:secret
  EXPECT_EQ(with("cHJvbWV0aGV1cw=="), 401);          // prometheus
  EXPECT_EQ(with("???"), 401);
  // These are malformed spellings of the right login, which a lenient decoder would accept.
  for (const char* login : {"cHJvbWV0aGV1czpzZWNyZXQ", "cHJvbWV0aGV1czpzZWNyZXQ.", "cHJvbWV0    aGV1czpzZWNyZXQ=",
                            "cHJvbWV0 aGV1czpzZWNyZXQ", " cHJvbWV0aGV1czpzZWNyZXQ=", "cHJvbWV0aGV1czpzZWNyZXQ=="})
    EXPECT_EQ(with(login), 401) << login;
  Write("");  // The file is read again without a reload.
  EXPECT_EQ(Ask(e.port(), "/metrics").code, 200);
  Write("basic_auth_users: {a: b}\n");  // It is invalid, so the previous version remains in use.
  EXPECT_EQ(Ask(e.port(), "/metrics").code, 200);
}

TEST_F(WebGuardTest, ServesTlsAndLoadsARenewedCertificate) {
  Certificate first("IP:127.0.0.1"), second("IP:127.0.0.1");
  const std::string cert = directory_ / "cert", key = directory_ / "key";
  auto install = [&](const Certificate& c) {
    std::filesystem::copy_file(c.key_file(), key, std::filesystem::copy_options::overwrite_existing);
    std::filesystem::copy_file(c.cert_file(), cert, std::filesystem::copy_options::overwrite_existing);
  };
  install(first);
  Exporting e("targets: [a]\n", {Write("tls_server_config: {cert_file: " + cert + ", key_file: " + key + "}\n")});
  ASSERT_GT(e.port(), 0) << e.Log();
  EXPECT_TRUE(Get(e, Trusting(first)).ok());
  EXPECT_EQ(Get(e, Trusting(second)).status().code(), absl::StatusCode::kPermissionDenied);
  install(second);
  EXPECT_TRUE(Get(e, Trusting(second)).ok());
  EXPECT_EQ(Get(e, Trusting(first)).status().code(), absl::StatusCode::kPermissionDenied);
  EXPECT_EQ(Ask(e.port(), "/metrics").code, 0);  // Plain HTTP gets no response.
}

TEST_F(WebGuardTest, VerifiesClientCertificates) {
  Certificate own("IP:127.0.0.1"), client("DNS:prometheus"), other("DNS:prometheus"), wrong_name("DNS:other");
  WriteText(directory_ / "ca", ReadText(client.cert_file()) + ReadText(wrong_name.cert_file()));
  Exporting e("targets: [a]\n", {Write(Tls(own,
                                           "  client_auth_type: RequireAndVerifyClientCert\n"
                                           "  client_allowed_sans: [prometheus]\n  client_ca_file: " +
                                               (directory_ / "ca") + "\n"))});
  ASSERT_GT(e.port(), 0) << e.Log();
  auto as = [&](const Certificate& c) {
    HttpOptions options = Trusting(own);
    options.tls.cert_file = c.cert_file();
    options.tls.key_file = c.key_file();
    return Get(e, options).ok();
  };
  EXPECT_TRUE(as(client));
  EXPECT_FALSE(as(other));
  EXPECT_FALSE(as(wrong_name));
  EXPECT_FALSE(Get(e, Trusting(own)).ok());
}

TEST_F(WebGuardTest, CanAcceptAnyClientCertificate) {
  Certificate own("IP:127.0.0.1"), stranger("DNS:somebody");
  Exporting e("targets: [a]\n", {Write(Tls(own, "  client_auth_type: RequireClientCert\n"))});
  ASSERT_GT(e.port(), 0) << e.Log();
  HttpOptions options = Trusting(own);
  EXPECT_FALSE(Get(e, options).ok());
  options.tls.cert_file = stranger.cert_file();
  options.tls.key_file = stranger.key_file();
  EXPECT_TRUE(Get(e, options).ok());
}

TEST_F(WebGuardTest, InvalidSettingsPreventTheStartWithAReason) {
  Certificate own("IP:127.0.0.1"), other("IP:127.0.0.1");
  const std::string files = std::string("  cert_file: ") + own.cert_file() + "\n";
  for (auto& [text, reason] : std::vector<std::pair<std::string, std::string>>{
           {"tls_server_config:\n" + files + "  key_file: /nope\n",
            "'/nope' cannot be read: No such file or directory"},
           {"tls_server_config:\n" + files + "  key_file: " + other.key_file() + "\n", "is not a usable key"},
           {Tls(own, "  cipher_suites: [TLS_MADE_UP]\n"), "unknown cipher suite 'TLS_MADE_UP'"},
           {Tls(own, "  cipher_suites: [TLS_AES_128_GCM_SHA256]\n  max_version: TLS12\n"),
            "all cipher suites belong to TLS 1.3"},
           {Tls(own, "  curve_preferences: [CurveP255]\n"), "not a list of curves: P-255"},
           {"junk: 1\n", "web.yml:1:1: unknown key 'junk'"}}) {
    Process process(Words({"--check-config", Write(text)}));
    EXPECT_EQ(process.Await(), 1);
    EXPECT_NE(process.Err().find(reason), std::string::npos) << process.Err();
  }
}

TEST_F(WebGuardTest, FindsFilesBesideTheConfiguration) {
  Certificate own("IP:127.0.0.1");
  std::filesystem::copy_file(own.cert_file(), directory_ / "server.crt");
  std::filesystem::copy_file(own.key_file(), directory_ / "server.key");
  Exporting e("targets: [a]\n",
              {Write("tls_server_config: {cert_file: server.crt, key_file: server.key, "
                     "client_auth_type: VerifyClientCertIfGiven, cipher_suites: [TLS_AES_128_GCM_SHA256]}\n")});
  ASSERT_GT(e.port(), 0) << e.Log();
  EXPECT_TRUE(Get(e, Trusting(own)).ok());
}

// Half of the clients stall after the handshake, and the others in the middle of a request.
TEST_F(WebGuardTest, AHundredStalledClientsDelayNoRequestAndTimeOut) {
  Certificate own("IP:127.0.0.1");
  Exporting e("targets: [a]\n", {Write(Tls(own))});
  ASSERT_GT(e.port(), 0) << e.Log();
  const Instant begin = Clock::now();
  std::vector<std::unique_ptr<Stream>> clients;
  for (int i = 0; i < 100; ++i) {
    clients.push_back(std::make_unique<Stream>(StreamOptions{"127.0.0.1", e.port(), Trusting(own).tls}));
    // If the threads ran out, a client would wait 5 s for one.
    ASSERT_TRUE(clients.back()->Connect(Deadline::In(4s)).ok()) << i;
    if (i % 2 == 0) {
      ASSERT_TRUE(clients.back()->Send("GET /metrics HTTP/1.1\r\nHo", Deadline::In(5s)).ok());
    }
  }
  const Instant all_there = Clock::now();
  EXPECT_TRUE(Get(e, Trusting(own)).ok());
  const Instant answered = Clock::now();
  for (auto& client : clients) {
    absl::StatusOr<std::size_t> received = 1;
    char buffer[1000];
    while (received.ok()) received = client->Receive(buffer, sizeof buffer, Deadline::In(20s));
    EXPECT_EQ(received.status().code(), absl::StatusCode::kUnavailable) << received.status();
  }
  std::cout << "100 clients in " << Seconds(all_there - begin) << " s, an answer beside them in "
            << Seconds(answered - all_there) << " s, all gone " << Seconds(Clock::now() - all_there) << " s later\n";
  EXPECT_LT(Seconds(answered - all_there), 4);
}

TEST_F(WebGuardTest, LimitsRequestsAndListensOnSeveralAddresses) {
  const int one = Listen("127.0.0.1", 0, 1).port, two = Listen("127.0.0.1", 0, 1).port;
  const std::string address = "--web.listen-address=127.0.0.1:";
  Process process(Words(
      {address + std::to_string(one), address + std::to_string(two), Write("rate_limit: {interval: 1h, burst: 2}\n")}));
  EXPECT_TRUE(Eventually([&] { return Ask(one, "/-/healthy").code == 200; }));
  EXPECT_EQ(Ask(two, "/-/healthy").code, 200);
  EXPECT_EQ(Ask(two, "/-/healthy").code, 429);
}

}  // namespace web_config_test
