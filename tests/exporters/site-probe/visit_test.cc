// Attempts share TLS sessions, and the requests of one attempt share cookies.
#include <gtest/gtest.h>

#include <set>

#include "exporters/site-probe/eyes/check.h"
#include "tests/exporters/site-probe/servers.h"
#include "tests/support/tls_peer.h"
#include "tests/support/wait.h"

namespace visit_test {

using namespace std::chrono_literals;

// An HTTPS server that counts full and resumed handshakes.
struct Site {
  const Certificate certificate{"IP:127.0.0.1"}, other{"IP:127.0.0.1"};
  std::atomic<int> status{200}, full{0}, resumed{0};
  std::atomic<bool> renewed{false};
  Peer peer{[this](const Socket& s) {
    TlsSession tls(s, renewed ? other : certificate);
    if (!tls.ok()) return AwaitClose(s);
    ++(tls.resumed() ? resumed : full);
    tls.Answer(HttpResponse(status));
    AwaitClose(s);
  }};

  HttpCheck Check() {
    HttpCheck check = CheckAt(peer, "https");
    check.tls.ca_file = certificate.cert_file();
    return check;
  }
};

void AMinuteLater(const KeptConnection& kept) {
  kept.verified->With([](SharedCertificate& last) { last.at -= 1min; });
}

TEST(TlsSessions, AreResumedForAMinute) {
  Site site;
  const HttpCheck check = site.Check();
  KeptConnection kept{.resumes = true};
  auto ask = [&] { return TryHttp(check, {}, Deadline::In(10s), &kept); };
  for (int i = 0; i < 3; ++i) {
    const CheckResult result = ask();
    EXPECT_TRUE(result.passed()) << result.detail;
    EXPECT_TRUE(result.certificate);
  }
  EXPECT_EQ(site.full, 1);
  EXPECT_EQ(site.resumed, 2);
  AMinuteLater(kept);
  EXPECT_TRUE(ask().passed());
  EXPECT_EQ(site.full, 2);
  // A change of the status causes a full handshake at once.
  for (int status : {503, 200, 204}) {
    site.status = status;
    const int before = site.full;
    const CheckResult first = ask(), second = ask();
    EXPECT_EQ(first.passed(), status != 503);
    EXPECT_GT(site.full, before) << status;
  }
}

// Hundreds of checks may query one server. One of them verifies it, and the others get its result.
TEST(TlsSessions, OneCheckVerifiesAServerForAll) {
  Site site;
  const HttpCheck check = site.Check();
  std::vector<KeptConnection> all(5);
  const auto ask = [&](KeptConnection& kept) { return TryHttp(check, {}, Deadline::In(10s), &kept); };
  for (auto& kept : all) {
    kept.resumes = true;
    EXPECT_TRUE(ask(kept).passed());
  }
  EXPECT_EQ(site.full, 5);
  AMinuteLater(all[0]);
  std::set<std::string> shown;
  for (auto& kept : all) shown.insert(ask(kept).certificate.value_or(PeerCertificate()).fingerprint);
  EXPECT_EQ(site.full, 6);
  EXPECT_EQ(shown.size(), 1u);
  EXPECT_FALSE(shown.count(""));

  site.renewed = true;
  for (auto& kept : all) EXPECT_TRUE(ask(kept).passed()) << "no check has seen the new certificate yet";
  AMinuteLater(all[0]);
  for (auto& kept : all) EXPECT_EQ(ReasonName(ask(kept).reason), "certificate_self_signed");

  // A check with other TLS options does its own verification.
  HttpCheck other = check;
  other.tls.ca_file = site.other.cert_file();
  KeptConnection own{.resumes = true};
  EXPECT_TRUE(TryHttp(other, {}, Deadline::In(10s), &own).passed());
  EXPECT_NE(own.verified, all[0].verified);
}

TEST(TlsSessions, AnotherIpVersionOrAProxyMayLeadToAnotherCertificate) {
  Site site;
  Peer proxy(Responds(HttpResponse(403)));
  const auto record_of = [&](int ip_version, std::optional<HttpProxy> through = {}) {
    HttpCheck check = site.Check();
    check.proxy = std::move(through);
    KeptConnection kept{.resumes = true};
    Try({"web", check, 5s, 10s, ip_version}, {}, Deadline::In(10s), &kept);
    return kept.verified;
  };
  const auto over_ipv4 = record_of(4);
  EXPECT_EQ(record_of(4), over_ipv4);
  EXPECT_NE(record_of(6), over_ipv4);
  EXPECT_NE(record_of(4, HttpProxy{{"127.0.0.1", proxy.port()}}), over_ipv4);
}

// Servers behind one address may share their ticket keys, and only one of them may have a bad certificate.
TEST(TlsSessions, AreNotResumedForAWhileAfterARejectedCertificate) {
  Site site;
  const HttpCheck check = site.Check();
  KeptConnection kept{.resumes = true};
  for (bool bad_server : {true, false, false, true, false, true}) {
    site.renewed = bad_server;
    EXPECT_EQ(TryHttp(check, {}, Deadline::In(10s), &kept).passed(), !bad_server);
  }
  EXPECT_EQ(site.resumed, 0);
}

// The server must see the end of the handshake, although no request follows it.
TEST(TlsSessions, AHandshakeWithoutARequestCompletes) {
  Site site;
  HttpCheck check = site.Check();
  check.handshake_only = true;
  KeptConnection kept{.resumes = true};
  for (int i = 1; i <= 2; ++i) {
    EXPECT_TRUE(TryHttp(check, {}, Deadline::In(10s), &kept).passed());
    EXPECT_TRUE(Eventually([&] { return site.full + site.resumed == i; }));
  }
}

// A certificate that users reject is found within a minute, although the server still accepts old sessions.
TEST(TlsSessions, HideABadCertificateForAMinuteAtMost) {
  Site site;
  const HttpCheck check = site.Check();
  KeptConnection kept{.resumes = true};
  EXPECT_TRUE(TryHttp(check, {}, Deadline::In(10s), &kept).passed());
  site.renewed = true;
  AMinuteLater(kept);
  EXPECT_EQ(ReasonName(TryHttp(check, {}, Deadline::In(10s), &kept).reason), "certificate_self_signed");
  // A check that measures outages resumes no session.
  KeptConnection none;
  EXPECT_EQ(ReasonName(TryHttp(check, {}, Deadline::In(10s), &none).reason), "certificate_self_signed");
}

TEST(Cookies, AreSentToTheTargetOfARedirect) {
  std::atomic<int> strangers = 0;
  Peer peer([&](const Socket& s) {
    const bool known = ReadRequest(s).find("\r\nCookie: seen=yes\r\n") != std::string::npos;
    strangers += !known;
    Send(s, known ? HttpResponse(200) : HttpResponse(302, "", "Set-Cookie: seen=yes; Path=/\r\nLocation: /\r\n"),
         Deadline::In(5s));
  });
  HttpCheck check = CheckAt(peer);
  check.max_redirects = 1;
  KeptConnection kept;
  for (int attempt = 1; attempt <= 2; ++attempt) {
    EXPECT_TRUE(TryHttp(check, {}, Deadline::In(10s), &kept).passed());
    EXPECT_EQ(strangers, attempt) << "each attempt is a new visitor";
  }
}

// The public name has a different address on each site, so no check may reuse another's address.
TEST(Addresses, AreNotSharedBetweenChecks) {
  Peer peer(Responds(HttpResponse(200)));
  for (std::string host : {"shop.example", "127.0.0.2"}) {
    HttpCheck check;
    check.url = "http://" + host + ":" + std::to_string(peer.port()) + "/";
    for (int again = 0; again < 2; ++again) {
      check.addresses = {"127.0.0.1"};
      EXPECT_EQ(ReasonName(TryHttp(check, {}, Deadline::In(10s)).reason), "passed");
      check.addresses = {"127.0.0.2"};
      EXPECT_EQ(ReasonName(TryHttp(check, {}, Deadline::In(10s)).reason), "connect_refused") << host;
    }
  }
}

TEST(Redirects, ToAnotherHostReportTheCertificateThatExpiresFirst) {
  const Certificate early("IP:127.0.0.1", 600), late("IP:127.0.0.1", 6000);
  for (const bool first_is_early : {true, false}) {
    const auto server = [](const Certificate& own, const std::string& reply) {
      return [&own, reply](const Socket& s) {
        TlsSession tls(s, own);
        tls.Answer(reply);
        AwaitClose(s);
      };
    };
    const Peer second(server(first_is_early ? late : early, HttpResponse(200)));
    const Peer first(server(first_is_early ? early : late,
                            HttpResponse(302, "", "Location: " + OriginOf(second, "https") + "/\r\n")));
    HttpCheck check = CheckAt(first, "https");
    check.tls.verify = TlsOptions::Verify::kNone;
    check.follows_other_hosts = true;
    check.max_redirects = 1;
    const CheckResult result = TryHttp(check, {}, Deadline::In(20s));
    ASSERT_TRUE(result.passed() && result.certificate) << result.detail;
    EXPECT_LT(result.certificate->not_after_unix_seconds - result.certificate->not_before_unix_seconds, 3600 + 1000);
  }
}

// A site may begin to redirect from http to https at any time, and its users are still served.
TEST(Redirects, AreFollowedOnRequestAlthoughTheirStatusIsAccepted) {
  Peer login(Responds(HttpResponse(502)));
  Peer front([&](const Socket& s) {
    const std::string request = ReadRequest(s);
    std::string location = "http://localhost:" + std::to_string(login.port());
    if (request.starts_with("GET /near ")) location = "/broken";
    if (request.starts_with("GET /loop ")) location = "/loop";
    const int status = request.starts_with("GET /broken ") ? 502 : 302;
    Send(s, HttpResponse(status, "", "Location: " + location + "\r\n"), Deadline::In(20s));
  });
  const auto reason = [&](const std::string& path, const std::string& keys) {
    return ReasonName(TryHttp(CheckOf(OriginOf(front) + path, keys), {}, Deadline::In(20s)).reason);
  };
  EXPECT_EQ(reason("/far", "status: [200, 302], follow_other_hosts: true"), "status");
  EXPECT_EQ(reason("/near", "status: [200, 302], redirects: 1"), "status");
  EXPECT_EQ(reason("/loop", "status: [200, 302], redirects: 3"), "redirect_loop");
  EXPECT_EQ(reason("/near", "status: [200, 302]"), "passed");
  EXPECT_EQ(reason("/far", "status: [200, 302], redirects: 1"), "passed") << "it may not follow to another server";
  EXPECT_EQ(reason("/near", "status: [302], redirects: 1"), "passed") << "only a redirect can pass";
}

TEST(Redirects, ToTheSamePageAreFollowed) {
  Site site;
  const std::string host = "127.0.0.1:" + std::to_string(site.peer.port());
  auto ask = [&](const std::string& location) {
    Peer plain(Responds(HttpResponse(301, "", "Location: " + location + "\r\n")));
    HttpCheck check = site.Check();
    check.url = OriginOf(plain) + "/ready";
    check.max_redirects = 0;  // As for the public URL.
    return std::string(ReasonName(TryHttp(check, {}, Deadline::In(20s)).reason));
  };
  EXPECT_EQ(ask("https://" + host + "/ready"), "passed");
  EXPECT_EQ(ask("https://" + host + "/ready/"), "passed");
  EXPECT_EQ(ask("https://" + host + "/login"), "redirect");
  EXPECT_EQ(ask("/login"), "redirect");
  EXPECT_EQ(ask("/ready"), "redirect") << "to itself";
  EXPECT_EQ(ask("/ready/"), "redirect") << "and so on";
  site.status = 503;
  EXPECT_EQ(ask("https://" + host + "/ready"), "status");
}

}  // namespace visit_test
