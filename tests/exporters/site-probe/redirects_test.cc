// Which redirects a user's own check follows, and what it takes along.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "exporters/site-probe/causes.h"
#include "exporters/site-probe/eyes/check.h"
#include "exporters/site-probe/eyes/http_parts.h"
#include "tests/common/isolated.h"
#include "tests/exporters/site-probe/replay.h"
#include "tests/exporters/site-probe/servers.h"
#include "tests/support/files.h"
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

TEST(OwnRedirects, OfAPathLeadToNoOtherNameThanWww) {
  const auto follows = [](const std::string& origin, const std::string& to) {
    return CheckAtOtherServer(CheckOf(origin + "app"), origin + "app", to).has_value();
  };
  EXPECT_TRUE(follows("http://shop.example/", "https://www.shop.example/"));
  EXPECT_TRUE(follows("https://WWW.shop.example/", "https://Shop.example:8443/"));
  for (const char* to :
       {"https://login.shop.example/", "https://wwwshop.example/", "https://www.shop.example.net/", "https://example/",
        "http://www.shop.example/", "http://shop.example/", "https://me@www.shop.example/",
        "https://www.shop.example@other.example/", "ftp://shop.example/"})
    EXPECT_FALSE(follows("https://shop.example/", to)) << to;
  EXPECT_THAT(std::string(CauseOf(Reason::kRedirect).is()), HasSubstr("follow_other_hosts"));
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

bool MayLeadTo(const HttpCheck& check, const std::string& to = "https://login.example/in") {
  return check.max_redirects > 0 && CheckAtOtherServer(check, check.url, to).has_value();
}

// The same server as OriginOf(), but another host for the client.
std::string ByName(const Peer& peer, const std::string& scheme = "http") {
  return scheme + "://localhost:" + std::to_string(peer.port());
}

TEST(HomePage, IsAnyUrlWithoutAPath) {
  for (const char* end : {"", "/", ":8443", ":8443/", "?next=/app", "/?next=/app", "/#/app"})
    EXPECT_TRUE(MayLeadTo(CheckOf("https://shop.example" + std::string(end)))) << end;
  for (const char* end : {"/a", "/app/", "//", "/index.html?x"})
    EXPECT_FALSE(MayLeadTo(CheckOf("https://shop.example" + std::string(end)))) << end;
}

TEST(HomePage, KeepsTheMeaningOfEachKey) {
  for (const char* keys : {"redirects: 5", "status: [200]", "follow_other_hosts: false", "preset: loki"})
    EXPECT_FALSE(MayLeadTo(CheckOf("https://shop.example/", keys))) << keys;
  for (const char* keys : {"text: Shop", "follow_other_hosts: true", "headers: {Host: app.example}"})
    EXPECT_TRUE(MayLeadTo(CheckOf("https://shop.example/", keys))) << keys;
  for (const char* to : {"http://login.example/", "https://me@login.example/", "ftp://login.example/"})
    EXPECT_FALSE(MayLeadTo(CheckOf("https://shop.example/"), to)) << to;
}

TEST(HomePage, OfASiteOrAnAnchorStaysAtItsServer) {
  const SitesOptions options = OptionsOf(R"(
public: {url: "https://shop.example/", redirects: 2}
sites:
  - name: home
    addresses: 10.0.0.1
    checks: [{name: a, url: "http://10.0.0.1/"}, {name: b, url: "http://10.0.0.1/", follow_other_hosts: true}]
anchors: [{name: outside, url: "https://outside.example/"}]
)");
  const auto& checks = options.sites.at(0).checks;
  for (const CheckOptions& check : {options.path, options.anchors.at(0), checks.at(0), checks.at(1), checks.at(2)})
    EXPECT_FALSE(MayLeadTo(std::get<HttpCheck>(check.what))) << check.name;
  EXPECT_TRUE(MayLeadTo(std::get<HttpCheck>(checks.at(3).what)));
}

TEST(HomePage, IsRecognizedInATargetFile) {
  const TemporaryDirectory directory;
  const std::string file = directory / "web.yml";
  std::ofstream(file) << "- targets: [shop.example/app, shop.example, 'https://shop.example/']";
  std::vector<bool> lead_anywhere;
  for (const CheckOptions& check : OptionsOf("target_files: [{files: ['" + file + "']}]").checks)
    lead_anywhere.push_back(MayLeadTo(std::get<HttpCheck>(check.what)));
  EXPECT_THAT(lead_anywhere, testing::ElementsAre(false, true, true));
}

TEST(HomePage, TakesNoCredentialsToAnotherHost) {
  HttpCheck check =
      CheckOf("https://10.0.0.1/", "user: me, password: secret, headers: {Cookie: a=b, Host: shop.example}");
  check.authorization.value = "Bearer secret";
  check.tls.cert_file = check.tls.key_file = "client.pem";
  EXPECT_EQ(CheckAtOtherServer(check, check.url, "https://login.example/"), CheckOf("https://login.example/"));
}

TEST(HomePage, HasItsCredentialsAgainWhenALoginReturnsToIt) {
  for (const std::string host : {"", "shop.example"}) {
    std::string at_login, at_return;
    {
      std::atomic<int> port = 0;
      const Peer login([&](const Socket& s) {
        const std::string authority = host.empty() ? "127.0.0.1:" + std::to_string(port) : host;
        const std::string back = "Location: http://" + authority + "/back\r\nSet-Cookie: login=own\r\n";
        at_login = RespondWith(s, HttpResponse(302, "", back));
      });
      const Peer shop([&](const Socket& s) {
        const std::string request = ReadRequest(s);
        const bool is_back = request.starts_with("GET /back ");
        if (is_back) at_return = request;
        const std::string away = "Location: " + ByName(login) + "/in\r\nSet-Cookie: session=secret\r\n";
        Send(s, is_back ? HttpResponse(200) : HttpResponse(302, "", away), Deadline::In(20s));
      });
      port = shop.port();
      const std::string headers = "headers: {X-Token: secret" + (host.empty() ? "}" : ", Host: " + host + "}");
      // Only loopback is allowed, so the virtual host is reached at its configured address or not at all.
      EXPECT_EQ(ReasonOf(CheckOf(OriginOf(shop), "user: me, password: pw, " + headers)), "passed") << host;
    }
    EXPECT_THAT(at_login, testing::StartsWith("GET /in "));
    for (const char* secret : {"Authorization: Basic", "X-Token: secret", "session=secret"}) {
      EXPECT_THAT(at_login, testing::Not(HasSubstr(secret))) << host;
      EXPECT_THAT(at_return, HasSubstr(secret)) << host;
    }
    EXPECT_THAT(at_return, testing::Not(HasSubstr("login=own")));
  }
}

TEST(HomePage, HasNoCredentialsAtAnotherPortOrWithoutTls) {
  const HttpCheck first = CheckOf("https://shop.example/", "user: me, password: secret");
  EXPECT_TRUE(CheckAtFirstServer(first, "https://login.example/", "https://shop.example/back"));
  for (const char* to : {"https://shop.example:8443/", "http://shop.example/", "https://www.shop.example/"})
    EXPECT_FALSE(CheckAtFirstServer(first, "https://login.example/", to)) << to;
  EXPECT_FALSE(CheckAtFirstServer(CheckOf(first.url + "app"), "https://www.shop.example/", first.url));
}

ISOLATED_TEST(HomePageIsolated, WithAPrivateCaMayLeadToAPublicLogin) {
  const Certificate own("IP:127.0.0.1"), trusted("DNS:localhost"), untrusted("DNS:localhost");
  setenv("SSL_CERT_FILE", std::string(trusted.cert_file()).c_str(), 1);
  for (const Certificate* certificate : {&trusted, &untrusted}) {
    const Peer login([&](const Socket& s) { TlsSession(s, *certificate).Answer(HttpResponse(200)); });
    const Peer shop([&](const Socket& s) { TlsSession(s, own).Answer(MovedTo(ByName(login, "https"))); });
    const HttpCheck check = CheckOf(OriginOf(shop, "https"), "tls: {ca_file: " + std::string(own.cert_file()) + "}");
    CHECK_THAT(ReasonOf(check) == (certificate == &trusted ? "passed" : "certificate_self_signed"));
  }
}

TEST(HomePage, FailsWithTheHostThatItLeadsTo) {
  const Peer broken(Responds(HttpResponse(502)));
  const Peer moved(Responds(MovedTo(ByName(broken) + "/new")));
  const CheckResult result = TryHttp(CheckAt(moved), {}, Deadline::In(20s));
  EXPECT_EQ(result.status, 502);
  EXPECT_EQ(result.ended_at, ByName(broken) + "/...");
  EXPECT_EQ(result.wire.redirects, 1);
}

TEST(OwnRedirects, AreShownWithTheServerAtWhichTheyEnded) {
  const Peer login(Responds(HttpResponse(200)));
  const Peer moved(Responds(MovedTo(ByName(login) + "/in?state=secret")));
  const Peer maintenance(RedirectsTo("/maintenance.html")), slash(RedirectsTo("/a/start/"));
  const std::pair<std::string, std::string> cases[] = {
      {OriginOf(moved), ByName(login) + "/..."},
      {OriginOf(maintenance) + "/a/start", OriginOf(maintenance) + "/..."},
      {OriginOf(slash) + "/a/start", ""}};
  for (auto& [url, end] : cases) {
    Sites sites(OptionsOf("checks: [{name: web, url: '" + url + "'}]"));
    SiteEvidence evidence = Check(0, kNoSite, "web");
    ResultIn(evidence) = Try(sites.options().checks.at(0), {}, Deadline::In(20s));
    Step(sites, evidence);
    const Report report = ReportAt(sites, 1);
    EXPECT_EQ(report.now.title, "All checks pass");
    EXPECT_EQ(report.tables.empty() ? "" : report.tables.at(0).rows.at(0).at(1).text, end);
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
