#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "exporters/backup-status/eyes/s3_answers.h"
#include "exporters/backup-status/eyes/s3_sign.h"
#include "exporters/backup-status/listing.h"
#include "exporters/backup-status/zone.h"
#include "tests/support/files.h"

namespace s3_test {

std::string Recorded(const std::string& name) {
  return SourceText("tests/exporters/backup-status/fixtures/s3/" + name + ".xml");
}

std::string Signature(const S3Request& request) {
  const S3Keys keys{"AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", ""};
  const double time = Zone().ToUnix({2013, 5, 24});
  const std::string header = S3Sign(request, keys, "us-east-1", time).back();
  return header.substr(header.rfind('=') + 1);
}

// The examples of the documentation of Signature Version 4.
TEST(S3Sign, AgreesWithThePublishedExamples) {
  const std::string host = "examplebucket.s3.amazonaws.com";
  EXPECT_EQ(Signature({host, "/", {{"prefix", "J"}, {"max-keys", "2"}}}),
            "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7");
  EXPECT_EQ(Signature({host, "/", {{"lifecycle", ""}}}),
            "fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543");
}

TEST(S3Sign, EncodesWhatIsSigned) {
  EXPECT_EQ(S3Query({"", "", {{"prefix", "a/"}, {"continuation-token", "x+/="}, {"uploads", ""}}}),
            "continuation-token=x%2B%2F%3D&prefix=a%2F&uploads=");
}

TEST(S3Sign, TheSessionTokenIsSignedToo) {
  const auto headers = S3Sign({"h", "/", {}}, {"a", "b", "token"}, "r", 0);
  EXPECT_THAT(headers, testing::Contains("x-amz-security-token: token"));
  EXPECT_THAT(headers.back(), testing::HasSubstr("x-amz-date;x-amz-security-token,"));
}

TEST(S3Answers, BothServersListTheSameNames) {
  auto rgw = ReadS3Page(Recorded("rgw-list-v2-encoding-url"));
  auto swift = ReadS3Page(Recorded("swift-list-v2-encoding-url"));
  ASSERT_TRUE(rgw.ok() && swift.ok()) << rgw.status() << swift.status();
  ASSERT_EQ(rgw->objects.size(), 14u);
  ASSERT_EQ(swift->objects.size(), 14u);
  for (std::size_t i = 0; i < 14; ++i) {
    EXPECT_EQ(rgw->objects[i].key, swift->objects[i].key);
    EXPECT_EQ(rgw->objects[i].etag, "9dd4e461268c8034f5c8564e155c67a6");
    EXPECT_EQ(rgw->objects[i].bytes, 1);
  }
  EXPECT_EQ(rgw->objects[0].key, "amp&/k.gz");
  EXPECT_EQ(rgw->next, "");
}

TEST(S3Answers, ATruncatedPageHasAToken) {
  auto page = ReadS3Page(Recorded("swift-list-v2-truncated"));
  ASSERT_TRUE(page.ok()) << page.status();
  EXPECT_EQ(page->objects.size(), 3u);
  EXPECT_EQ(page->next, "cG9zdGdyZXMvc2VudGluZWxfYmFja3VwXzIwMjMxMTE1XzEwMTMyMC5zcWwuZ3o=");
  EXPECT_EQ(page->objects[0].modified, Zone().ToUnix({2026, 11, 22, 17, 29, 44}));
}

TEST(S3Answers, AnythingButAListingIsAnError) {
  for (const std::string& text : {std::string(), std::string("<html>hello</html>"), std::string("{}"),
                                  std::string("<ListBucketResult><Contents><Key>a</Key></Contents></ListBucketResult>"),
                                  Recorded("rgw-access-denied")})
    EXPECT_TRUE(absl::IsDataLoss(ReadS3Page(text).status())) << text;
}

TEST(S3Answers, ErrorsNameTheirCause) {
  using absl::StatusCode;
  struct Case {
    std::string file;
    int http;
    StatusCode code;
  };
  for (auto& [file, http, code] :
       {Case{"access-denied", 403, StatusCode::kPermissionDenied},
        Case{"bad-secret", 403, StatusCode::kUnauthenticated}, Case{"bad-key", 403, StatusCode::kUnauthenticated},
        Case{"no-such-bucket", 404, StatusCode::kNotFound}, Case{"skew-plus20min", 403, StatusCode::kOutOfRange}})
    for (std::string server : {"rgw-", "swift-"})
      EXPECT_EQ(ReadS3Error(http, Recorded(server + file)).status.code(), code) << server << file;
  const S3Error region = ReadS3Error(400, Recorded("swift-wrong-region"));
  EXPECT_EQ(region.status.code(), StatusCode::kFailedPrecondition);
  EXPECT_EQ(region.region, "us-east-1");
  EXPECT_EQ(ReadS3Error(500, Recorded("swift-list-bad-token")).status.code(), StatusCode::kInternal);
  EXPECT_EQ(ReadS3Error(502, "<html>").status.code(), StatusCode::kInternal);
}

std::string Error(const std::string& code, const std::string& more = "") {
  return "<?xml version=\"1.0\"?><Error><Code>" + code + "</Code>" + more + "</Error>";
}

// The responses are those of AWS, MinIO, Ceph, the gateways of Azure and Google, and proxies.
TEST(S3Answers, ThrottlingDiffersFromStartingUp) {
  using absl::StatusCode;
  const std::string busy = "<Message>Please reduce your request rate.</Message>";
  struct Case {
    int http;
    std::string xml;
    StatusCode code;
  };
  for (auto& [http, xml, code] : {Case{503, Error("SlowDown", busy), StatusCode::kResourceExhausted},
                                  Case{503, Error("SlowDownRead"), StatusCode::kResourceExhausted},
                                  Case{503, Error("ServiceUnavailable", busy), StatusCode::kResourceExhausted},
                                  Case{503, Error("ServerBusy"), StatusCode::kResourceExhausted},
                                  Case{400, Error("RequestThrottled"), StatusCode::kResourceExhausted},
                                  Case{400, Error("ThrottlingException"), StatusCode::kResourceExhausted},
                                  Case{503, Error("RequestLimitExceeded"), StatusCode::kResourceExhausted},
                                  Case{503, Error("BandwidthLimitExceeded"), StatusCode::kResourceExhausted},
                                  Case{429, Error("TooManyRequests"), StatusCode::kResourceExhausted},
                                  Case{429, "<html>", StatusCode::kResourceExhausted},
                                  Case{503, Error("XMinioServerNotInitialized"), StatusCode::kUnavailable},
                                  Case{503, Error("ServerNotInitialized"), StatusCode::kUnavailable},
                                  Case{503, Error("IAMNotInitialized"), StatusCode::kUnavailable},
                                  Case{503, Error("ServiceUnavailable"), StatusCode::kUnavailable},
                                  Case{503, "<html><body><h1>503 Service Unavailable</h1>", StatusCode::kUnavailable},
                                  Case{503, "", StatusCode::kUnavailable}})
    EXPECT_EQ(ReadS3Error(http, xml).status.code(), code) << http << xml;
}

TEST(S3Answers, AnotherRegionIsNamedWithItsEndpoint) {
  const std::string bucket = "<Bucket>backups</Bucket>", message = "<Message>Use the endpoint.</Message>";
  for (auto& [http, code] : {std::pair(301, "PermanentRedirect"), {307, "TemporaryRedirect"}, {307, "Redirect"}})
    for (std::string endpoint : {"backups.s3.eu-west-1.amazonaws.com", "s3.eu-west-1.amazonaws.com"}) {
      const std::string xml = Error(code, message + bucket + "<Endpoint>" + endpoint + "</Endpoint>");
      const absl::Status status = ReadS3Error(http, xml, "https://elsewhere/").status;
      EXPECT_EQ(SourceState(status), "wrong_region") << xml;
      EXPECT_EQ(status.message(), "HTTP " + std::to_string(http) + ", " + code +
                                      ": Use the endpoint. `url` must lead to s3.eu-west-1.amazonaws.com");
    }
  EXPECT_EQ(SourceState(ReadS3Error(400, Error("IllegalLocationConstraintException")).status), "wrong_region");
}

// MinIO and nginx respond like this to plain HTTP on an HTTPS port.
TEST(S3Answers, AServerThatRequiresTlsGetsAHint) {
  for (std::string body : {"Client sent an HTTP request to an HTTPS server.\n",
                           "<html><title>400 The plain HTTP request was sent to HTTPS port</title></html>"}) {
    const absl::Status status = ReadS3Error(400, body).status;
    EXPECT_EQ(SourceState(status), "misconfigured");
    EXPECT_EQ(status.message(), "HTTP 400: the server requires https:// in `url`");
  }
}

TEST(S3Answers, AProxyRedirectNamesItsTarget) {
  for (int http : {301, 302, 303, 307, 308})
    for (std::string body : {"", "<html>Moved</html>"}) {
      const absl::Status status = ReadS3Error(http, body, "https://minio.example.org/backups?list-type=2#x").status;
      EXPECT_EQ(SourceState(status), "misconfigured");
      EXPECT_THAT(std::string(status.message()), testing::HasSubstr("sent to https://minio.example.org/..., and"));
    }
}

}  // namespace s3_test
