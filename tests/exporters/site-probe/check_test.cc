// Each kind of failure has its own reason. The tests run their servers on loopback.
#include "exporters/site-probe/eyes/check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <set>

#include "exporters/site-probe/eyes/http_parts.h"
#include "tests/exporters/site-probe/servers.h"
#include "tests/support/files.h"
#include "tests/support/tls_peer.h"

namespace check_test {

using namespace std::chrono_literals;

CheckResult Ask(const HttpCheck& check, Duration timeout = 10s, const NetworkPolicy& network = {}) {
  return TryHttp(check, network, Deadline::In(timeout));
}

std::string ReasonOf(const std::string& reply, HttpCheck (*change)(HttpCheck) = nullptr) {
  Peer peer(Responds(reply));
  const HttpCheck check = change == nullptr ? CheckAt(peer) : change(CheckAt(peer));
  return std::string(ReasonName(Ask(check).reason));
}

TEST(HttpCheck, JudgesTheStatus) {
  EXPECT_EQ(ReasonOf(HttpResponse(204)), "passed");
  EXPECT_EQ(ReasonOf(HttpResponse(503)), "status");
  for (int denial : {401, 403, 406, 407, 429, 451, 511}) EXPECT_EQ(ReasonOf(HttpResponse(denial)), "denied");
  auto with_path = [](HttpCheck c) { return CheckOf(c.url + "health"); };
  EXPECT_EQ(ReasonOf(HttpResponse(302, "", "Location: http://127.0.0.2/\r\n"), with_path), "redirect");
  auto teapot = [](HttpCheck c) {
    c.statuses = {418};
    return c;
  };
  EXPECT_EQ(ReasonOf(HttpResponse(418), teapot), "passed");
  EXPECT_EQ(ReasonOf(HttpResponse(200), teapot), "status");
  // A DNS provider counts a redirect to a login page as healthy, and a 403 as unhealthy.
  auto provider = [](HttpCheck c) {
    c.as_provider = true;
    c.max_redirects = 0;
    return c;
  };
  EXPECT_EQ(ReasonOf(HttpResponse(302, "", "Location: /login\r\n"), provider), "passed");
  EXPECT_EQ(ReasonOf(HttpResponse(403), provider), "status");
}

TEST(HttpCheck, FollowsARedirectToAnotherServerOnRequestAndWithoutSecrets) {
  Peer other([](const Socket& s) {
    const std::string request = ReadRequest(s);
    const bool has_secret = request.find("s3cret") != request.npos;
    Send(s, HttpResponse(has_secret ? 500 : 200, "there"), Deadline::In(20s));
  });
  const auto follow = [&](const std::string& location, bool follows, int redirects) {
    Peer first(Responds(HttpResponse(302, "", "Location: " + location + "\r\n")));
    HttpCheck check = CheckOf(OriginOf(first) + "/app");
    check.headers = {"X-Token: s3cret"};
    check.authorization.value = "s3cret";
    check.text = "there";
    check.max_redirects = redirects;
    check.follows_other_hosts = follows;
    return Ask(check);
  };
  const std::string url = CheckAt(other).url;
  EXPECT_EQ(follow("http://localhost:" + std::to_string(other.port()), false, 5).reason, Reason::kRedirect);
  EXPECT_TRUE(follow("http://localhost:" + std::to_string(other.port()), true, 5).passed());
  EXPECT_EQ(follow(url, true, 0).reason, Reason::kRedirect);
  EXPECT_EQ(follow("http://me:pw@" + url.substr(7), true, 5).reason, Reason::kRedirect);
  const CheckResult result = follow(url, true, 1);
  EXPECT_TRUE(result.passed()) << result.detail;
  EXPECT_EQ(result.wire.redirects, 1);
}

TEST(HttpCheck, ReadsDependenciesAlsoFromAnErrorResponse) {
  auto expects = [](HttpCheck c) {
    c.json = {{"/status", "healthy", false}};
    c.dependencies = {"/checks/database", "/checks/redis"};
    return c;
  };
  const std::string good = R"({"status":"healthy","checks":{"database":true,"redis":{"status":"ok"}}})";
  const std::string sick = R"({"status":"degraded","checks":{"database":"connected","redis":false}})";
  EXPECT_EQ(ReasonOf(HttpResponse(200, good), expects), "passed");
  EXPECT_EQ(ReasonOf(HttpResponse(200, sick), expects), "json_differs");
  EXPECT_EQ(ReasonOf(HttpResponse(200, "<html>"), expects), "not_json");
  EXPECT_EQ(ReasonOf(HttpResponse(200, "{}"), expects), "json_differs");
  Peer peer(Responds(HttpResponse(503, sick)));
  const CheckResult result = Ask(expects(CheckAt(peer)));
  EXPECT_EQ(ReasonName(result.reason), "status");
  EXPECT_THAT(result.dependencies,
              testing::ElementsAre(testing::Pair("database", true), testing::Pair("redis", false)));
}

TEST(HttpCheck, NamesANeededDependencyOnlyIfItIsReportedAsDown) {
  const auto lacks = [](const std::string& body) {
    Peer peer(Responds(HttpResponse(200, body)));
    HttpCheck check = CheckAt(peer);
    check.needs = {"/database", "/redis"};
    const CheckResult result = Ask(check);
    EXPECT_TRUE(result.passed()) << body;
    return Joined(result.lacks);
  };
  EXPECT_EQ(lacks(R"({"database":false,"redis":true})"), "/database");
  EXPECT_EQ(lacks(R"({"database":"ok","redis":"error: timeout"})"), "/redis");
  EXPECT_EQ(lacks(R"({"database":true,"ollama":false})"), "");
  EXPECT_EQ(lacks(R"({"database":false,"redis":false})"), "/database and /redis");
  EXPECT_EQ(lacks("ok"), "");
}

TEST(HttpCheck, NamesTheNeedsThatItsResponseDoesNotReport) {
  for (const auto& [body, unreported] : {std::pair(R"({"database":false,"redis":"ok"})", ""),
                                         {R"({"db":true,"redis":true})", "/database"},
                                         {R"({"database":true,"redis":"hmm"})", "/redis"},
                                         {"<html>", "/database and /redis"}}) {
    Peer peer(Responds(HttpResponse(200, body)));
    HttpCheck check = CheckAt(peer);
    check.needs = {"/database", "/redis"};
    EXPECT_EQ(Joined(Ask(check).unreported_needs), unreported) << body;
  }
}

// Some servers and plugins send these values, although they are no encodings.
TEST(HttpCheck, IgnoresAnUnknownContentEncoding) {
  auto expects = [](HttpCheck c) {
    c.json = {{"/status", "healthy", false}};
    return c;
  };
  for (std::string encoding : {"UTF-8", "none", "text"}) {
    Peer peer(Responds(HttpResponse(200, R"({"status":"healthy"})", "Content-Encoding: " + encoding + "\r\n")));
    EXPECT_EQ(ReasonName(Ask(expects(CheckAt(peer))).reason), "passed") << encoding;
  }
}

// Runs `preset` against a server that responds with `reply` at `path`, and with 404 elsewhere.
std::string ReasonOfPreset(const std::string& preset, const std::string& path, const std::string& reply) {
  Peer peer([=](const Socket& s) {
    const bool there = ReadRequest(s).starts_with("GET " + path + " ");
    Send(s, there ? reply : HttpResponse(404), Deadline::In(20s));
  });
  return std::string(ReasonName(Ask(CheckOf(OriginOf(peer) + "/", "preset: " + preset)).reason));
}

// The real servers gave these responses when healthy, and with one part missing.
TEST(HttpCheck, APresetNoticesThatAPartOfTheServerIsGone) {
  const std::string models = "/api/tags", disks = "/minio/health/cluster";
  EXPECT_EQ(ReasonOfPreset("ollama", models, HttpResponse(200, R"({"models":[{"name":"tiny:latest"}]})")), "passed");
  EXPECT_EQ(ReasonOfPreset("ollama", models, HttpResponse(200, R"({"models":[]})")), "json_differs");
  EXPECT_EQ(ReasonOfPreset("minio", disks, HttpResponse(200)), "passed");
  EXPECT_EQ(ReasonOfPreset("minio", disks, HttpResponse(503)), "status");
  EXPECT_EQ(ReasonOfPreset("patroni", "/health", HttpResponse(200)), "passed");
  EXPECT_EQ(ReasonOfPreset("patroni", "/health", HttpResponse(503)), "status");
}

TEST(HttpCheck, ReadsItsTokenForEachRequest) {
  Peer peer([](const Socket& s) {
    const bool right = ReadRequest(s).find("Authorization: Bearer new\r\n") != std::string::npos;
    Send(s, HttpResponse(right ? 200 : 401), Deadline::In(20s));
  });
  TemporaryDirectory directory;
  HttpCheck check = CheckAt(peer);
  check.authorization.file = directory / "token";
  WriteText(check.authorization.file, "Bearer old\n");
  EXPECT_EQ(ReasonName(Ask(check).reason), "denied");
  WriteText(check.authorization.file, "Bearer new\n");
  EXPECT_EQ(ReasonName(Ask(check).reason), "passed");
}

TEST(HttpCheck, KeepsItsConnectionIfConfigured) {
  Peer peer([](const Socket& s) {
    while (!ReadRequest(s).empty()) Send(s, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n", Deadline::In(20s));
  });
  HttpCheck check = CheckAt(peer);
  KeptConnection kept;
  for (int keeps = 0; keeps < 2; ++keeps) {
    check.keeps_connection = keeps;
    for (int i = 0; i < 3; ++i) EXPECT_TRUE(TryHttp(check, {}, Deadline::In(10s), &kept).passed());
  }
  kept.since = Clock::now() - 4min - 30s;
  EXPECT_TRUE(TryHttp(check, {}, Deadline::In(10s), &kept).passed());
  EXPECT_EQ(peer.connections(), 3 + 1);
  // An old connection is replaced, so that the certificate is verified again.
  kept.since = Clock::now() - 5min;
  EXPECT_TRUE(TryHttp(check, {}, Deadline::In(10s), &kept).passed());
  EXPECT_EQ(peer.connections(), 3 + 2);
}

TEST(HttpCheck, FindsText) {
  auto expects = [](HttpCheck c) {
    c.text = "ready";
    c.forbidden_text = "maintenance";
    return c;
  };
  EXPECT_EQ(ReasonOf(HttpResponse(200, "all ready"), expects), "passed");
  EXPECT_EQ(ReasonOf(HttpResponse(200, "all"), expects), "text_missing");
  EXPECT_EQ(ReasonOf(HttpResponse(200, "ready after maintenance"), expects), "text_forbidden");
}

// Each body below is {"status":"ok"}, in a form that servers send.
TEST(HttpCheck, AcceptsAByteOrderMarkAndGzip) {
  auto expects = [](HttpCheck c) {
    c.json = {{"/status", "ok", false}};
    return c;
  };
  EXPECT_EQ(ReasonOf(HttpResponse(200, "\xEF\xBB\xBF{\"status\":\"ok\"}"), expects), "passed");
  const std::string gzip(
      "\x1f\x8b\x08\x00\x00\x00\x00\x00\x02\xff\xab\x56\x2a\x2e\x49\x2c\x29\x2d\x56\xb2"
      "\x52\xca\xcf\x56\xaa\x05\x00\xdd\xed\x13\x1d\x0f\x00\x00\x00",
      35);
  EXPECT_EQ(ReasonOf(HttpResponse(200, gzip, "Content-Encoding: gzip\r\n"), expects), "passed");
}

TEST(HttpCheck, SendsItsHeadersAndItsPassword) {
  std::string request;
  Peer peer([&](const Socket& s) {
    request = ReadRequest(s);
    Send(s, HttpResponse(200), Deadline::In(20s));
  });
  HttpCheck check = CheckAt(peer);
  check.headers = {"X-Monitor: yes"};
  check.user_agent = "watcher";
  check.user = "me";
  check.password.value = "secret";
  EXPECT_TRUE(Ask(check).passed());
  for (auto* line : {"X-Monitor: yes\r\n", "User-Agent: watcher\r\n", "Authorization: Basic bWU6c2VjcmV0\r\n"})
    EXPECT_NE(request.find(line), request.npos) << line;
}

// Common frameworks use these words for health. Any other word means unknown.
TEST(HealthBody, KnowsGoodWordsAndBadOnes) {
  for (auto& [word, healthy] : std::map<std::string, std::optional<bool>>{{"ok", true},
                                                                          {"UP", true},
                                                                          {"Healthy", true},
                                                                          {"passing", true},
                                                                          {"SERVING", true},
                                                                          {"online", true},
                                                                          {"PONG", true},
                                                                          {"success", true},
                                                                          {"OK - 1ms", true},
                                                                          {"ok (2.5 ms)", true},
                                                                          {"DOWN", false},
                                                                          {"Unhealthy", false},
                                                                          {"NOT_SERVING", false},
                                                                          {"OUT_OF_SERVICE", false},
                                                                          {"out of service", false},
                                                                          {"critical", false},
                                                                          {"UNKNOWN", {}},
                                                                          {"Degraded", {}},
                                                                          {"warn", {}},
                                                                          {"working", true},
                                                                          {"unavailable: no route", false},
                                                                          {"ok: but old", {}},
                                                                          {"yellow", {}},
                                                                          {"xyzzy", {}},
                                                                          {"ok 2 of 3 down", {}},
                                                                          {"", {}}}) {
    auto json = Json::Parse("{\"status\":\"" + word + "\"}");
    ASSERT_TRUE(json.ok());
    EXPECT_EQ(IsHealthy(json->view()), healthy) << word;
  }
}

TEST(HealthBody, NamesDependenciesSoThatTheyDiffer) {
  HttpCheck check;
  check.dependencies = {"/database/status", "/redis/status", "/queue"};
  const HealthBody read =
      ReadHealthBody(check, R"({"database":{"status":"ok"},"redis":{"status":"down"},"queue":"xyzzy"})");
  EXPECT_THAT(read.dependencies,
              testing::ElementsAre(testing::Pair("database/status", true), testing::Pair("redis/status", false)));
  EXPECT_EQ(read.unreported, "/queue");
  EXPECT_EQ(read.differs, "");
}

TEST(HttpCheck, DistinguishesBrokenResponses) {
  const std::string head = "HTTP/1.1 200 OK\r\n";
  EXPECT_EQ(ReasonOf(""), "closed");
  EXPECT_EQ(ReasonOf("-ERR\r\n"), "not_http");
  EXPECT_EQ(ReasonOf(head + "Conte"), "cut_headers");
  EXPECT_EQ(ReasonOf(head + "Content-Length: 9\r\n\r\nx"), "cut_body");
  EXPECT_EQ(ReasonOf(head + std::string(300 << 10, 'x') + ": y\r\n\r\n"), "long_headers");
  for (auto& [reply, reason] : std::map<std::string, std::string>{
           {"", "no_answer"}, {head, "slow_headers"}, {head + "Content-Length: 9\r\n\r\nx", "slow_body"}}) {
    Peer peer(Responds(reply, true));
    EXPECT_EQ(ReasonName(Ask(CheckAt(peer), 300ms).reason), reason);
  }
}

TEST(HttpCheck, OfThePublicUrlFollowsRedirectsOnlyOnTheSameHostAndPort) {
  auto follows = [](HttpCheck c) {
    c = CheckOf(c.url, "redirects: 2");
    c.follows_related = false;
    return c;
  };
  EXPECT_EQ(ReasonOf(HttpResponse(302, "", "Location: /again\r\n"), follows), "redirect_loop");
  EXPECT_EQ(ReasonOf(HttpResponse(302, "", "Location: http://127.0.0.2/\r\n"), follows), "redirect");
  EXPECT_EQ(ReasonOf(HttpResponse(302, "", "Location: http://127.0.0.1:1/\r\n"), follows), "redirect");
  EXPECT_EQ(ReasonOf(HttpResponse(304)), "status");
  Peer away(Responds(HttpResponse(302, "", "Location: https://me:secret@login.example/in?token=secret\r\n")));
  const std::string detail = Ask(CheckAt(away)).detail;
  EXPECT_TRUE(detail.ends_with("(status 302): https://login.example/...")) << detail;
  int requests = 0;
  Peer peer([&](const Socket& s) {
    ReadRequest(s);
    Send(s, ++requests == 1 ? HttpResponse(301, "", "Location: /there\r\n") : HttpResponse(200), Deadline::In(5s));
  });
  EXPECT_TRUE(Ask(follows(CheckAt(peer))).passed());
  EXPECT_EQ(requests, 2);
}

// A server listens on 127.0.0.2, which the policy denies.
TEST(HttpCheck, ConnectsToNoAddressThatThePolicyDenies) {
  Listener listener = Listen("127.0.0.2", 0, 1);
  HttpCheck check;
  check.url = "http://127.0.0.2:" + std::to_string(listener.port) + "/";
  const NetworkPolicy network{{}, {*ParseCidr("127.0.0.2")}};
  EXPECT_EQ(ReasonName(Ask(check, 2s, network).reason), "address_denied");
  pollfd p{listener.socket.fd(), POLLIN, 0};
  EXPECT_EQ(poll(&p, 1, 0), 0) << "the check connected";
}

TEST(Resolver, IsNotQueriedIfThePolicyDeniesIt) {
  Socket server(socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  sockaddr_in at{};
  at.sin_family = AF_INET;
  inet_pton(AF_INET, "127.0.0.2", &at.sin_addr);
  socklen_t size = sizeof at;
  ASSERT_EQ(bind(server.fd(), reinterpret_cast<sockaddr*>(&at), size), 0);
  getsockname(server.fd(), reinterpret_cast<sockaddr*>(&at), &size);
  const NetworkPolicy network{{}, {*ParseCidr("127.0.0.2")}};
  const DnsResult result = QueryAddresses({"127.0.0.2", ntohs(at.sin_port)}, "shop.example", network, Deadline::In(2s));
  EXPECT_EQ(ReasonName(result.reason), "address_denied");
  pollfd p{server.fd(), POLLIN, 0};
  EXPECT_EQ(poll(&p, 1, 0), 0) << "a query arrived";
}

TEST(HttpCheck, DistinguishesCertificateFaults) {
  Certificate good("IP:127.0.0.1"), stranger("IP:127.0.0.1"), elsewhere("DNS:other.example"),
      expired("IP:127.0.0.1", -60);
  struct Case {
    const Certificate &own, &trusted;
    std::string reason;
  };
  for (const Case& c :
       {Case{good, good, "passed"}, Case{stranger, good, "certificate_self_signed"},
        Case{elsewhere, elsewhere, "certificate_wrong_name"}, Case{expired, expired, "certificate_expired"}}) {
    Peer peer([&](const Socket& s) {
      TlsSession tls(s, c.own);
      if (!tls.ok()) return AwaitClose(s);
      tls.Answer(HttpResponse(200));
    });
    HttpCheck check = CheckAt(peer, "https");
    check.tls.ca_file = c.trusted.cert_file();
    const CheckResult result = Ask(check);
    EXPECT_EQ(ReasonName(result.reason), c.reason) << result.detail;
    EXPECT_TRUE(result.certificate);
    TcpCheck tcp{{"127.0.0.1", peer.port()}, Greeting::kTls, check.tls};
    EXPECT_EQ(ReasonName(TryTcp(tcp, {}, Deadline::In(10s)).reason), c.reason);
  }
}

// An outdated ca_file may explain an unknown issuer, but not the default certificate of a proxy.
TEST(HttpCheck, ACertificateForAnotherNameFailsWhateverTheCaFile) {
  const Certificate trusted("DNS:shop.example");
  const auto outcomes = [&](const std::string& names, TlsOptions::Verify verify = TlsOptions::Verify::kFull) {
    const Certificate own(names);
    Peer peer([&](const Socket& s) {
      TlsSession tls(s, own);
      AwaitClose(s);
    });
    HttpCheck https = CheckAt(peer, "https");
    https.tls.ca_file = trusted.cert_file();
    https.tls.server_name = "shop.example";
    https.tls.verify = verify;
    const TcpCheck starttls{
        {"127.0.0.1", peer.port()}, Greeting::kNone, https.tls, {{DialogueStep::Action::kStartTls}}};
    return std::set{Ask(https).outcome(), TryTcp(starttls, {}, Deadline::In(20s)).outcome()};
  };
  EXPECT_EQ(outcomes("DNS:3d67.traefik.default"), std::set{PollOutcome::kRefusingWork});
  EXPECT_EQ(outcomes("DNS:shop.example"), std::set{PollOutcome::kRejectsExporter});
  EXPECT_EQ(outcomes("DNS:3d67.traefik.default", TlsOptions::Verify::kCa), std::set{PollOutcome::kRejectsExporter});
}

TEST(HttpCheck, ItsErrorContainsNoSecret) {
  HttpCheck check;
  check.url = "http://127.0.0.1:1/health?key=hidden";
  check.authorization.value = "Bearer hidden";
  const CheckResult result = Ask(check);
  EXPECT_EQ(ReasonName(result.reason), "connect_refused");
  EXPECT_EQ(result.detail, "http://127.0.0.1:1/health: connection refused");
}

CheckResult Meet(Greeting greeting, const std::string& reply, Duration timeout, bool waits) {
  Peer peer([&](const Socket& s) {
    char buffer[64];
    if (greeting != Greeting::kNone && recv(s.fd(), buffer, sizeof buffer, 0) <= 0) return;
    Send(s, reply, Deadline::In(5s));
    if (waits) AwaitClose(s);
  });
  TcpCheck check{{"127.0.0.1", peer.port()}, greeting, {}};
  return TryTcp(check, {}, Deadline::In(timeout));
}

std::string Greet(Greeting greeting, const std::string& reply, Duration timeout = 10s, bool waits = false) {
  return std::string(ReasonName(Meet(greeting, reply, timeout, waits).reason));
}

TEST(TcpCheck, ADialogueExpectsItsLinesInOrder) {
  using enum DialogueStep::Action;
  const auto converse = [](const std::string& banner, const std::string& reply) {
    Peer peer([&](const Socket& s) {
      Send(s, banner, Deadline::In(5s));
      char buffer[64];
      if (!reply.empty() && recv(s.fd(), buffer, sizeof buffer, 0) == 8) Send(s, reply, Deadline::In(5s));
    });
    const TcpCheck check{
        {"127.0.0.1", peer.port()}, Greeting::kNone, {}, {{kExpect, "220 "}, {kSend, "EHLO x"}, {kExpect, "250 "}}};
    return TryTcp(check, {}, Deadline::In(10s));
  };
  EXPECT_TRUE(converse("220-mail\r\n220 ready\r\n", "250-SIZE\r\n250 OK\r\n").passed());
  EXPECT_EQ(converse("", "").reason, Reason::kClosed);
  EXPECT_EQ(converse("421 busy\r\n", "").reason, Reason::kGreetingWrong);
  EXPECT_EQ(converse(std::string(100'000, 'x'), "").reason, Reason::kGreetingWrong);
  EXPECT_THAT(converse("220 ready\r\n", "550 no\r\n").detail, testing::HasSubstr("step 3 of the dialogue"));
}

TEST(TcpCheck, StartTlsJudgesTheCertificateAsHttpsDoes) {
  const Certificate good("IP:127.0.0.1"), expired("IP:127.0.0.1", -60), misnamed("DNS:other.example");
  const auto start = [](const Certificate& own, const std::string& ca_file, const Certificate* client_ca = nullptr) {
    Peer peer([&](const Socket& s) {
      TlsSession tls(s, own, client_ca);
      if (tls.ok()) tls.Write("220 ready\r\n");
      AwaitClose(s);
    });
    using enum DialogueStep::Action;
    TcpCheck check{{"127.0.0.1", peer.port()}, Greeting::kNone, {}, {{kStartTls}, {kExpect, "220 "}}};
    check.tls.ca_file = ca_file;
    return TryTcp(check, {}, Deadline::In(20s));
  };
  const CheckResult passed = start(good, good.cert_file());
  EXPECT_TRUE(passed.passed() && passed.certificate && passed.wire.tls) << passed.detail;
  const CheckResult rejected = start(expired, expired.cert_file());
  EXPECT_EQ(rejected.reason, Reason::kCertificateExpired);
  EXPECT_TRUE(rejected.certificate);
  EXPECT_EQ(start(misnamed, misnamed.cert_file()).reason, Reason::kCertificateWrongName);
  // These three say nothing about the server's other clients.
  EXPECT_EQ(start(good, misnamed.cert_file()).outcome(), PollOutcome::kRejectsExporter);
  EXPECT_EQ(start(good, good.cert_file(), &good).reason, Reason::kOurCertificateRefused);
  EXPECT_EQ(start(good, "/nonexistent/ca.pem").reason, Reason::kLocalError);
}

TEST(TcpCheck, AFailedHandshakeDoesNotProveThatTheServerLacksTls) {
  const std::string internal_error_alert("\x15\x03\x03\x00\x02\x02\x50", 7);
  for (const std::string& response : {std::string("HTTP/1.1 400 Bad Request\r\n\r\n"), internal_error_alert}) {
    Peer peer([&](const Socket& s) {
      Send(s, response, Deadline::In(20s));
      AwaitClose(s);
    });
    const TcpCheck check{{"127.0.0.1", peer.port()}, Greeting::kNone, {}, {{DialogueStep::Action::kStartTls}}};
    const CheckResult result = TryTcp(check, {}, Deadline::In(20s));
    EXPECT_EQ(ReasonWords(result.reason), "the TLS handshake fails");
  }
}

TEST(TcpCheck, AGreetingProvesThatAServerIsBehindThePort) {
  EXPECT_EQ(Greet(Greeting::kNone, ""), "passed");  // HAProxy without a backend passes, too.
  EXPECT_EQ(Greet(Greeting::kPostgres, ""), "closed");
  EXPECT_EQ(Greet(Greeting::kPostgres, "N"), "passed");
  EXPECT_EQ(Greet(Greeting::kPostgres, "HTTP/1.1 400"), "greeting_wrong");
  EXPECT_EQ(Greet(Greeting::kRedis, "+PONG\r\n"), "passed");
  EXPECT_EQ(Greet(Greeting::kRedis, "-NOAUTH Authentication required.\r\n"), "passed");
  for (std::string word : {"LOADING", "BUSY", "MASTERDOWN", "ERR", "UNHEARDOF"}) {
    const CheckResult result = Meet(Greeting::kRedis, "-" + word + " max number of clients reached\r\n", 10s, false);
    EXPECT_EQ(ReasonName(result.reason), "greeting_refused");
    EXPECT_EQ(ReasonWords(result.reason), "responds with an error") << "only the server's word tells why";
    EXPECT_TRUE(result.detail.ends_with(" (" + word + ")")) << result.detail;
  }
  EXPECT_EQ(Greet(Greeting::kRedis, "", 300ms, true), "no_answer");
  TcpCheck closed{{"127.0.0.1", 1}, Greeting::kNone, {}};
  EXPECT_EQ(ReasonName(TryTcp(closed, {}, Deadline::In(5s)).reason), "connect_refused");
}

TEST(PingCheck, ReachesLoopbackOrSaysWhyNot) {
  const CheckResult result = TryPing({"127.0.0.1"}, {}, Deadline::In(5s));
  if (!result.passed()) {
    EXPECT_EQ(ReasonName(result.reason), "ours") << result.detail;
    EXPECT_NE(result.detail.find("ping_group_range"), result.detail.npos) << result.detail;
  }
}

TEST(PingCheck, FallsBackToTheOtherIpVersionUnlessOneIsChosen) {
  EXPECT_EQ(PingAny({"::unusable", "::1", "127.0.0.1"}, {}, Deadline::In(10s)).wire.address, "127.0.0.1");
  const CheckOptions only_ipv6{"ping", PingCheck{"127.0.0.1"}, 5s, 5s, 6};
  EXPECT_EQ(Try(only_ipv6, {}, Deadline::In(10s)).detail, "127.0.0.1 has no IPv6 address");
}

TEST(PingCheck, ASourceAddressThatThisHostLacksProvesNothing) {
  EXPECT_EQ(TryPing({.host = "127.0.0.1", .source_address = "192.0.2.77"}, {}, Deadline::In(5s)).reason,
            Reason::kLocalError);
}

TEST(PingCheck, RecognisesTheReplyToItsOwnRequest) {
  const std::string v4("\0\0\0\0\0\0\0\2", 8), v6("\x81\0\0\0\0\0\1\0", 8);
  EXPECT_TRUE(IsEchoReply(v4.data(), v4.size(), false, 2));
  EXPECT_FALSE(IsEchoReply(v4.data(), v4.size(), false, 1));
  EXPECT_FALSE(IsEchoReply(v4.data(), 7, false, 2));
  EXPECT_FALSE(IsEchoReply(v4.data(), v4.size(), true, 2));
  EXPECT_TRUE(IsEchoReply(v6.data(), v6.size(), true, 256));
}

TEST(HealthBody, FollowsPaths) {
  auto json = Json::Parse(R"({"a":{"b/c":[1,{"~":"x"}]},"n":null})");
  ASSERT_TRUE(json.ok());
  EXPECT_EQ(JsonAt(json->view(), "/a/b~1c/1/~0").String(), "x");
  EXPECT_EQ(JsonAt(json->view(), "/a/b~1c/0").Integer(), 1);
  for (auto* none : {"/a/b~1c/2", "/a/b~1c/x", "/n", "/n/x", "/z"})
    EXPECT_FALSE(JsonAt(json->view(), none).exists()) << none;
}

TEST(HealthBody, ComparesValuesOfEveryType) {
  auto differs = [](const std::string& value, const std::string& expected) {
    HttpCheck check;
    check.json = {{"/x", expected, false}};
    return ReadHealthBody(check, "{\"x\":" + value + "}").differs;
  };
  for (auto& [value, expected] : std::vector<std::pair<std::string, std::string>>{
           {"[]", "[]"}, {"{}", "{}"}, {"null", "null"}, {"12345678.5", "12345678.5"}, {"0.1", "0.1"}, {"4", "4"}})
    EXPECT_EQ(differs(value, expected), "") << value;
  EXPECT_EQ(differs("[1]", "[]"), "/x is '[...]', not '[]'");
  EXPECT_EQ(differs("[1]", ""), "/x is '[...]', not ''");
  EXPECT_EQ(differs("1", "null"), "/x is '1', not 'null'");
  EXPECT_EQ(differs(R"("DOWN")", "s3cret"), "/x is 'DOWN', not the expected one");
  EXPECT_EQ(differs(R"("s3cret")", "ok"), "/x is another value, not 'ok'");
}

TEST(HealthBody, ADependencyIsTrueOrAWordOrAnObject) {
  auto json = Json::Parse(R"([true, "OK", {"status": "Healthy"}, false, "error", {"status": false}, 3, {},
      {"healthy": true}, {"success": false}, [{"status": "pass"}, true], [{"status": "pass"}, {"status": "fail"}], [{"status": "pass"}, 3], []])");
  ASSERT_TRUE(json.ok());
  std::vector<std::optional<bool>> results;
  for (auto value : json->view().Items()) results.push_back(IsHealthy(value));
  EXPECT_EQ(results, (std::vector<std::optional<bool>>{
                         true, true, true, false, false, false, {}, {}, true, false, true, false, {}, {}}));
}

}  // namespace check_test
