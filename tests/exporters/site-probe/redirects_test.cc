// Which redirects a user's own check follows, and what it takes along.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "exporters/site-probe/causes.h"
#include "exporters/site-probe/eyes/check.h"
#include "exporters/site-probe/eyes/http_parts.h"
#include "tests/common/isolated.h"
#include "tests/exporters/site-probe/replay.h"
#include "tests/exporters/site-probe/servers.h"
#include "tests/support/tls_peer.h"

namespace redirects_test {

using namespace std::chrono_literals;
using testing::HasSubstr;

std::string MovedTo(const std::string& location) { return HttpResponse(302, "", "Location: " + location + "\r\n"); }

std::string ReasonOf(const HttpCheck& check, KeptConnection* kept = nullptr) {
  return std::string(
      ReasonName(TryHttp(check, {.allow = {*ParseCidr("127.0.0.0/8")}, .deny = {}}, Deadline::In(20s), kept).reason));
}

// Redirects a request for /a/start, and serves any other.
std::function<void(const Socket&)> RedirectsTo(const std::string& location) {
  return [=](const Socket& s) {
    const bool is_start = ReadRequest(s).starts_with("GET /a/start ");
    Send(s, is_start ? MovedTo(location) : HttpResponse(200), Deadline::In(20s));
  };
}

TEST(OwnRedirects, AreFollowedOnTheSameHost) {
  const Peer other_port(Responds(HttpResponse(200)));
  for (const std::string& location :
       std::vector<std::string>{"/login", "login", "../login", "?lang=en", "/a/start/", OriginOf(other_port),
                                OriginOf(other_port).substr(5) + "/x"}) {
    const Peer peer(RedirectsTo(location));
    const CheckResult result = TryHttp(CheckOf(OriginOf(peer) + "/a/start"), {}, Deadline::In(20s));
    EXPECT_TRUE(result.passed()) << location << ": " << result.detail;
    EXPECT_EQ(result.wire.redirects, 1) << location;
  }
}

TEST(OwnRedirects, AreNotFollowedIfTheCheckSaysWhatItExpects) {
  const Peer login(RedirectsTo("/login")), slash(RedirectsTo("/a/start/"));
  const auto reason = [](const Peer& peer, const std::string& keys) {
    return ReasonOf(CheckOf(OriginOf(peer) + "/a/start", keys));
  };
  EXPECT_EQ(reason(login, "status: [200]"), "redirect");
  EXPECT_EQ(reason(login, "status: [301]"), "redirect");
  EXPECT_EQ(reason(login, "status: [302]"), "passed");
  EXPECT_EQ(reason(login, "status: [200], redirects: 1"), "passed");
  EXPECT_EQ(reason(login, "redirects: 0"), "redirect");
  for (const char* keys : {"redirects: 0", "status: [200]"})
    EXPECT_EQ(reason(slash, keys), "passed") << keys << ": it is still the same page";
  EXPECT_EQ(CheckOf("http://a/", "preset: prometheus").max_redirects, 0);
}

TEST(OwnRedirects, LeaveThePublicUrlAndTheAnchorsAlone) {
  const SitesOptions options = TwoSites("anchors: [{name: outside, url: 'https://outside.example/'}]");
  EXPECT_EQ(std::get<HttpCheck>(options.path.what).max_redirects, 0);
  EXPECT_EQ(std::get<HttpCheck>(options.anchors.at(0).what).max_redirects, 0);
  EXPECT_GT(std::get<HttpCheck>(options.sites.at(0).checks.at(2).what).max_redirects, 0);
}

TEST(OwnRedirects, EndInALoopBetweenTwoServers) {
  std::atomic<int> first_port = 0;
  const Peer second(
      [&](const Socket& s) { RespondWith(s, MovedTo("http://127.0.0.1:" + std::to_string(first_port))); });
  const Peer first(Responds(MovedTo(OriginOf(second))));
  first_port = first.port();
  EXPECT_EQ(ReasonOf(CheckAt(first)), "redirect_loop");
  EXPECT_EQ(first.connections() + second.connections(), 6);
}

TEST(OwnRedirects, LeadToNoOtherNameThanWww) {
  const auto follows = [](const std::string& from, const std::string& to) {
    return CheckAtOtherServer(CheckOf(from), from, to).has_value();
  };
  EXPECT_TRUE(follows("http://shop.example/", "https://www.shop.example/"));
  EXPECT_TRUE(follows("https://WWW.shop.example/", "https://Shop.example:8443/"));
  for (const char* to :
       {"https://login.shop.example/", "https://wwwshop.example/", "https://www.shop.example.net/", "https://example/",
        "http://www.shop.example/", "http://shop.example/", "https://me@www.shop.example/",
        "https://www.shop.example@other.example/", "ftp://shop.example/"})
    EXPECT_FALSE(follows("https://shop.example/", to)) << to;
  EXPECT_THAT(std::string(CauseOf(Reason::kRedirect, 301).is()), HasSubstr("follow_other_hosts"));
}

TEST(OwnRedirects, TakeNoCredentialsToWwwOrAnotherPort) {
  HttpCheck check = CheckOf("https://shop.example/", "user: me, password: secret, headers: {X-Token: secret}");
  check.tls.cert_file = check.tls.key_file = "client.pem";
  for (const char* to : {"https://www.shop.example/", "https://shop.example:8443/"})
    EXPECT_EQ(CheckAtOtherServer(check, check.url, to), CheckOf(to)) << to;
}

// Redirects the name without www to the one with it.
std::function<void(const Socket&)> AddsWww(const Certificate& certificate, const std::atomic<int>& port) {
  return [&](const Socket& s) {
    TlsSession tls(s, certificate);
    const bool has_www = tls.Read().find("Host: www.shop.example") != std::string::npos;
    const std::string authority = "www.shop.example" + (port > 0 ? ":" + std::to_string(port) : "");
    if (tls.ok()) tls.Write(has_www ? HttpResponse(200) : MovedTo("https://" + authority + "/"));
    AwaitClose(s);
  };
}

TEST(OwnRedirects, OfAVirtualHostStayAtItsAddressAndVerifyTheNewName) {
  for (const bool covers_www : {true, false}) {
    const Certificate certificate(covers_www ? "DNS:shop.example,DNS:www.shop.example" : "DNS:shop.example");
    const std::atomic<int> usual_port = 0;
    const Peer peer(AddsWww(certificate, usual_port));
    const std::string keys =
        "headers: {Host: shop.example}, tls: {ca_file: " + std::string(certificate.cert_file()) + "}";
    EXPECT_EQ(ReasonOf(CheckOf(OriginOf(peer, "https"), keys)), covers_www ? "passed" : "certificate_wrong_name");
  }
}

ISOLATED_TEST(OwnRedirectsIsolated, ResolveAndVerifyWww) {
  std::ofstream("/etc/hosts", std::ios::app) << "127.0.0.1 shop.example www.shop.example\n";
  const Certificate bare("DNS:shop.example"), both("DNS:shop.example,DNS:www.shop.example");
  for (const Certificate* certificate : {&both, &bare}) {
    std::atomic<int> port = 0;
    const Peer peer(AddsWww(*certificate, port));
    port = peer.port();
    const HttpCheck check = CheckOf("https://shop.example:" + std::to_string(port),
                                    "tls: {ca_file: " + std::string(certificate->cert_file()) + "}");
    KeptConnection kept{.resumes = true};
    CHECK_THAT(ReasonOf(check, &kept) == (certificate == &both ? "passed" : "certificate_wrong_name"));
    CHECK_THAT(kept.verifies_alone);
  }
}

TEST(KeptConnections, ReportTheCertificateAlthoughTheServerClosesThem) {
  const Certificate certificate("IP:127.0.0.1");
  const Peer peer([&](const Socket& s) { TlsSession(s, certificate).Answer(HttpResponse(200)); });
  const HttpCheck check = CheckOf(OriginOf(peer, "https"), "keep_connection: true, tls: {verify: none}");
  KeptConnection kept{.resumes = true};
  for (int attempt = 0; attempt < 3; ++attempt) EXPECT_TRUE(TryHttp(check, {}, Deadline::In(20s), &kept).certificate);
}

}  // namespace redirects_test
