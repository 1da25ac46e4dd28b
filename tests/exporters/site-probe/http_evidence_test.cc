// An HTTP check uses its input as written, and its own limits never override clear evidence.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/gzip.h"
#include "exporters/site-probe/config_checks.h"
#include "exporters/site-probe/eyes/check.h"
#include "tests/exporters/site-probe/servers.h"
#include "tests/support/tls_peer.h"

namespace http_evidence_test {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::StartsWith;

const std::string kLong(2 << 20, 'x');

std::string ReasonOf(const HttpCheck& check) {
  return std::string(ReasonName(TryHttp(check, {}, Deadline::In(20s)).reason));
}

std::string ReasonOf(const std::string& response, const std::string& keys = "") {
  Peer peer(Responds(response));
  return ReasonOf(CheckOf(OriginOf(peer), keys));
}

std::string RequestOf(const std::string& path, const std::string& keys = "") {
  std::string request;
  {
    Peer peer([&](const Socket& s) { request = RespondWith(s, HttpResponse(200, "ready")); });
    EXPECT_EQ(ReasonOf(CheckOf(OriginOf(peer) + path, keys)), "passed");
  }
  return request;
}

TEST(HttpInput, TheUrlIsRequestedAsWritten) {
  for (std::string path : {"/health/", "/health//", "/q?next=/", "/@me", "/q?to=a@b.example", "/a/../b", "/%2F"})
    EXPECT_THAT(RequestOf(path), StartsWith("GET " + path + " "));
  EXPECT_THAT(RequestOf("?a=b/"), StartsWith("GET /?a=b/ "));
  EXPECT_THAT(RequestOf("/base/", "preset: patroni"), StartsWith("GET /base/health "));
}

TEST(HttpInput, APasswordInTheUrlIsRejectedAndNotShown) {
  for (std::string url : {"http://me:secret@a.example/", "http://me:secret/x@a.example/", "me:secret@a.example"}) {
    Fields fields = Fields::FromText("check.yml", "{name: x, url: '" + url + "'}");
    ReadCheck(fields, {5s, 2s});
    const std::string error(fields.Finish().message());
    EXPECT_THAT(error, HasSubstr("user or password"));
    EXPECT_THAT(error, testing::Not(HasSubstr("secret")));
  }
}

TEST(HttpInput, HeadersAreSentAsWritten) {
  const std::string request = RequestOf("/", "text: ready, headers: {accept-encoding: gzip, host: shop.example}");
  EXPECT_THAT(request, HasSubstr("\r\naccept-encoding: gzip\r\n"));
  EXPECT_THAT(request, HasSubstr("\r\nHost: shop.example\r\n"));
  EXPECT_THAT(request, testing::Not(testing::AnyOf(HasSubstr("identity"), HasSubstr("127.0.0.1"))));
}

TEST(HttpInput, TheHostHeaderAlsoAppliesToTheCertificateAndToRedirects) {
  const Certificate certificate("DNS:shop.example");
  Peer peer([&](const Socket& s) {
    TlsSession tls(s, certificate);
    const std::string request = tls.Read();
    if (request.find("\r\nHost: shop.example\r\n") == request.npos) return tls.Write(HttpResponse(404));
    if (request.starts_with("GET /a ")) return tls.Write(HttpResponse(302, "", "Location: /b\r\n"));
    if (request.starts_with("GET /b ")) return tls.Write(HttpResponse(302, "", "Location: https://shop.example/c\r\n"));
    tls.Write(HttpResponse(200));
  });
  const std::string tls = "tls: {ca_file: " + std::string(certificate.cert_file()) + "}";
  EXPECT_EQ(ReasonOf(CheckOf(OriginOf(peer, "https") + "/a", "redirects: 2, headers: {Host: shop.example}, " + tls)),
            "passed");
}

TEST(HttpEvidence, TheStatusDecidesWhateverFollowsIt) {
  const std::string head = "HTTP/1.1 502 Bad Gateway\r\n";
  for (const std::string& response :
       {HttpResponse(502, kLong), head + "\r\n" + kLong, head + "Content-Length: 9\r\n\r\ncut",
        head + "X: " + kLong + "\r\n\r\n", HttpResponse(502, "no gzip", "Content-Encoding: gzip\r\n")})
    for (std::string keys : {"", "text: ready", "json: /status"}) EXPECT_EQ(ReasonOf(response, keys), "status") << keys;
  EXPECT_EQ(ReasonOf(HttpResponse(403, kLong), "text: ready"), "denied");
}

TEST(HttpEvidence, AnErrorWithAStalledBodyIsNotWaitedOut) {
  Peer peer(Responds("HTTP/1.1 503 X\r\nContent-Length: 9\r\n\r\n", true));
  KeptConnection kept{.waits_out = true};
  EXPECT_EQ(ReasonName(TryHttp(CheckOf(OriginOf(peer)), {}, Deadline::In(1s), &kept).reason), "status");
  EXPECT_FALSE(kept.waits());
}

TEST(HttpEvidence, ATextInThePartThatWasReadIsFound) {
  EXPECT_EQ(ReasonOf(HttpResponse(200, kLong)), "passed");
  EXPECT_EQ(ReasonOf(HttpResponse(200, "ready" + kLong), "text: ready"), "passed");
  EXPECT_EQ(ReasonOf(HttpResponse(200, kLong.substr(0, 500'000) + "ready"), "text: ready"), "passed");
  EXPECT_EQ(ReasonOf(HttpResponse(200, Gzip("ready" + kLong), "Content-Encoding: gzip\r\n"), "text: ready"), "passed");
  EXPECT_EQ(ReasonOf(HttpResponse(200, "sorry" + kLong), "text: ready, forbidden_text: sorry"), "text_forbidden");
  EXPECT_EQ(ReasonOf(HttpResponse(200, "<html>" + kLong), "json: /status"), "not_json");
}

TEST(HttpEvidence, ThePartThatWasNotReadIsUnknown) {
  EXPECT_EQ(ReasonOf(HttpResponse(200, kLong + "ready"), "text: ready"), "long_body");
  EXPECT_EQ(ReasonOf(HttpResponse(200, kLong + "sorry"), "forbidden_text: sorry"), "long_body");
  EXPECT_EQ(ReasonOf(HttpResponse(200, "{\"status\":\"" + kLong + "\"}"), "json: /status"), "long_body");
}

TEST(HttpEvidence, TheBodyIsTheOneThatBrowsersGetAndItsLengthIsTheDecodedOne) {
  for (const std::string& page : {kLong.substr(0, 100'000) + "ready", "ready" + kLong}) {
    Peer cache([&](const Socket& s) {
      const bool is_browser = ReadRequest(s).find("\r\nAccept-Encoding: gzip\r\n") != std::string::npos;
      const std::string packed = HttpResponse(200, Gzip(page), "Content-Encoding: gzip\r\n");
      Send(s, is_browser ? packed : HttpResponse(502), Deadline::In(20s));
    });
    const CheckResult result = TryHttp(CheckOf(OriginOf(cache), "text: ready"), {}, Deadline::In(20s));
    EXPECT_TRUE(result.passed()) << result.detail;
    const bool is_whole = page.size() < kLong.size();
    EXPECT_EQ(result.wire.response.body_bytes, is_whole ? page.size() : 1u << 20);
    EXPECT_EQ(result.wire.response.content_length, is_whole ? std::optional<double>(page.size()) : std::nullopt);
  }
}

TEST(HttpEvidence, HeadersMayBeAsLongAsBrowsersAllow) {
  std::string headers;
  for (int i = 0; i < 20; ++i) headers += "X-Long: " + std::string(7000, 'a') + "\r\n";
  EXPECT_EQ(ReasonOf(HttpResponse(200, "", headers)), "passed");
}

TEST(HttpEvidence, ARedirectWithALongBodyIsFollowed) {
  Peer peer([](const Socket& s) {
    const bool moved = ReadRequest(s).starts_with("GET /old ");
    Send(s, moved ? HttpResponse(301, kLong, "Location: /new\r\n") : HttpResponse(200), Deadline::In(20s));
  });
  EXPECT_EQ(ReasonOf(CheckOf(OriginOf(peer) + "/old", "redirects: 1")), "passed");
}

// TlsSession closes without close_notify, as Python's http.server and many devices do.
TEST(HttpEvidence, ABodyMayEndWithoutCloseNotifyUnlessItsLengthSaysOtherwise) {
  const Certificate certificate("IP:127.0.0.1");
  auto reason = [&](const std::string& response) {
    Peer peer([&](const Socket& s) { TlsSession(s, certificate).Answer(response); });
    return ReasonOf(
        CheckOf(OriginOf(peer, "https"), "text: ready, tls: {ca_file: " + std::string(certificate.cert_file()) + "}"));
  };
  EXPECT_EQ(reason("HTTP/1.0 200 OK\r\n\r\nready"), "passed");
  EXPECT_EQ(reason("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nready"), "cut_body");
}

}  // namespace http_evidence_test
