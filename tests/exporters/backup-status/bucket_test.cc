#include "exporters/backup-status/eyes/bucket.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/gzip.h"
#include "exporters/backup-status/eyes/credential_process.h"
#include "exporters/backup-status/eyes/place_eye.h"
#include "exporters/backup-status/eyes/read_whole.h"
#include "exporters/backup-status/eyes/wal_eye.h"
#include "exporters/backup-status/page/page.h"
#include "tests/exporters/backup-status/archives.h"
#include "tests/exporters/backup-status/dumps.h"
#include "tests/exporters/backup-status/replay.h"
#include "tests/support/files.h"
#include "tests/support/peer.h"

namespace bucket_test {

using namespace std::chrono_literals;

std::string Reply(const std::string& code, const std::string& body) {
  return "HTTP/1.1 " + code + "\r\nConnection: close\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" +
         body;
}

std::string ListingOf(const std::vector<std::string>& keys, std::size_t bytes, const std::string& next) {
  std::string xml = "<ListBucketResult><EncodingType>url</EncodingType><IsTruncated>" +
                    std::string(next.empty() ? "false" : "true") + "</IsTruncated><NextContinuationToken>" + next +
                    "</NextContinuationToken>";
  for (auto& key : keys)
    xml += "<Contents><Key>" + key +
           "</Key><LastModified>2026-11-22T17:29:44.000Z</LastModified><ETag>\"e1\"</ETag><Size>" +
           std::to_string(bytes) + "</Size></Contents>";
  return xml + "</ListBucketResult>";
}

// A server that responds with answer(request).
class FakeS3 {
 public:
  explicit FakeS3(std::function<std::string(const std::string&)> answer)
      : peer_([answer = std::move(answer)](const Socket& s) {
          const std::string request = ReadRequest(s);
          if (!request.empty()) Send(s, answer(request), Deadline::In(20s));
        }) {}
  Bucket Open(const std::string& names = "*") { return Bucket(Options(), *FileNames::Parse(names)); }
  S3Options Options() {
    S3Options options;
    options.url = "http://127.0.0.1:" + std::to_string(peer_.port());
    options.bucket = "backups";
    options.prefix = "orders/";
    options.region = "us-east-1";
    options.access_key.value = "key";
    options.secret_key.value = "secret";
    options.timeout = 20s;
    return options;
  }
  Peer peer_;
};

bool Has(const std::string& text, const std::string& part) { return text.find(part) != text.npos; }

TEST(Bucket, ListsAllPagesBelowThePrefix) {
  FakeS3 s3([](const std::string& request) {
    const bool second = Has(request, "continuation-token=a%2Bb%3D&encoding-type=url&list-type=2&prefix=orders%2F ");
    return Reply("200 OK", second ? ListingOf({"orders%2Fc+d.gz", "orders/"}, 7, "")
                                  : ListingOf({"orders/a.gz", "orders/b.txt"}, 7, "a+b="));
  });
  Bucket bucket = s3.Open("*.gz");
  auto listing = bucket.List(Deadline::In(20s));
  ASSERT_TRUE(listing.ok()) << listing.status();
  ASSERT_EQ(listing->files.size(), 2u);
  EXPECT_EQ(listing->files[0].name, "a.gz");
  EXPECT_EQ(listing->files[1].name, "c d.gz");
  EXPECT_EQ(listing->files[1].version, "e1");
  EXPECT_EQ(listing->others, 1);
}

TEST(Bucket, APageThatFailsFailsTheListing) {
  FakeS3 s3([](const std::string& request) {
    return Has(request, "continuation-token") ? Reply("503 Slow Down", "<Error><Code>SlowDown</Code></Error>")
                                              : Reply("200 OK", ListingOf({"orders/a.gz"}, 7, "next"));
  });
  Bucket bucket = s3.Open();
  auto listing = bucket.List(Deadline::In(20s));
  EXPECT_EQ(SourceState(listing.status()), "throttled");
  EXPECT_THAT(std::string(listing.status().message()), testing::HasSubstr("bucket backups: HTTP 503, SlowDown"));
}

TEST(Bucket, ARepeatedContinuationTokenIsAnError) {
  FakeS3 s3([](const std::string&) { return Reply("200 OK", ListingOf({"orders/a.gz"}, 7, "same")); });
  Bucket bucket = s3.Open();
  EXPECT_EQ(SourceState(bucket.List(Deadline::In(20s)).status()), "bad_answer");
  EXPECT_EQ(s3.peer_.connections(), 2);
}

// Returns a page as from a server that knows only the first listing API, and does not encode keys.
std::string PageWithoutToken(const std::vector<std::string>& keys, const std::string& truncated) {
  const std::string page = ListingOf(keys, 7, "");
  return Reply("200 OK", "<ListBucketResult><MaxKeys>2</MaxKeys>" + truncated +
                             page.substr(page.find("<NextContinuationToken>")));
}

TEST(Bucket, ATruncatedListingWithoutATokenIsContinuedOrFails) {
  for (const std::string truncated : {"<IsTruncated>true</IsTruncated>", "<IsTruncated>True</IsTruncated>", ""}) {
    FakeS3 old([&](const std::string& request) {
      return Has(request, "marker=orders%2Fb%2B.gz") ? PageWithoutToken({"orders/c.gz"}, "")
                                                     : PageWithoutToken({"orders/a.gz", "orders/b+.gz"}, truncated);
    });
    const auto listing = old.Open().List(Deadline::In(20s));
    ASSERT_TRUE(listing.ok()) << listing.status();
    ASSERT_EQ(listing->files.size(), 3u) << truncated;
    EXPECT_EQ(listing->files[1].name, "b+.gz");
    FakeS3 stuck([&](const std::string&) { return PageWithoutToken({"orders/a.gz", "orders/b.gz"}, truncated); });
    EXPECT_EQ(SourceState(stuck.Open().List(Deadline::In(20s)).status()), "bad_answer") << truncated;
  }
  FakeS3 empty([](const std::string&) { return PageWithoutToken({}, "<IsTruncated>true</IsTruncated>"); });
  EXPECT_EQ(SourceState(empty.Open().List(Deadline::In(20s)).status()), "bad_answer");
}

// Like Cloudflare R2, the server rejects a parameter of the first listing API.
TEST(Bucket, TheDataOfAPlainBaseBackupIsSkippedWithoutAMarker) {
  FakeS3 s3([](const std::string& request) {
    if (Has(request, "marker=")) return Reply("501 Not Implemented", "<Error><Code>NotImplemented</Code></Error>");
    if (Has(request, "start-after=orders%2Fa%2Fbase%2F")) return Reply("200 OK", ListingOf({"orders/b.gz"}, 7, ""));
    return Reply("200 OK", ListingOf({"orders/a/backup_label", "orders/a/base/1/112"}, 7, "next"));
  });
  const auto listing = s3.Open("*.gz").List(Deadline::In(20s));
  ASSERT_TRUE(listing.ok()) << listing.status();
  EXPECT_EQ(listing->files.size(), 1u);
}

// Responds with the requested range of `stored`, which `encode` turns into a body with "Content-Encoding: gzip" if the
// request accepts that.
std::string RangeReply(const std::string& request, const std::string& stored,
                       const std::function<std::string(const std::string&)>& encode) {
  std::size_t first = 0;
  std::size_t last = 0;
  sscanf(request.c_str() + request.find("Range: "), "Range: bytes=%zu-%zu", &first, &last);
  const std::string range = stored.substr(first, last - first + 1);
  if (!Has(request, "Accept-Encoding: gzip")) return Reply("206 Partial Content", range);
  return Reply("206 Partial Content\r\nContent-Encoding: gzip", encode(range));
}

std::string StateInBucket(Bucket& bucket, const std::string& name, const std::string& stored) {
  const std::atomic<bool> stop = false;
  const auto finding = ReadWhole(bucket, {name, std::ssize(stored), 1, 1, "e1"}, {.wanted = Contents::kPgDump}, stop);
  return finding ? std::string(FileStateName(finding->state)) : "no finding";
}

constexpr char kNoSuchKey[] = "<Error><Code>NoSuchKey</Code></Error>";
constexpr char kSmallDump[] =
    "--\n-- PostgreSQL database dump\n--\nCOPY t FROM stdin;\n1\n\\.\n--\n-- PostgreSQL database dump complete\n--\n\n";

// Like Google Cloud Storage, the server unpacks the object and ignores the range, unless the client accepts gzip.
TEST(Bucket, AnObjectWithAContentEncodingIsReadAsItIsStored) {
  const std::string stored = Gzip(kSmallDump);
  FakeS3 s3([&](const std::string& request) {
    if (!Has(request, "/a.sql.gz ") && !Has(request, "/notes.txt ")) return Reply("404 Not Found", kNoSuchKey);
    if (!Has(request, "Accept-Encoding: gzip")) return Reply("200 OK", kSmallDump);
    return RangeReply(request, stored, std::identity());
  });
  Bucket bucket = s3.Open();
  EXPECT_EQ(StateInBucket(bucket, "a.sql.gz", stored), "valid");
  EXPECT_EQ(bucket.ReadStart("a.sql.gz", 10, Deadline::In(20s)).value_or(""), stored.substr(0, 10));
  EXPECT_EQ(bucket.ReadSmall("notes.txt", Deadline::In(20s)).value_or(""), kSmallDump);
}

TEST(Bucket, AnObjectIsReadThroughAProxyThatCompresses) {
  FakeS3 s3([](const std::string& request) {
    return Has(request, "/a.sql ") ? RangeReply(request, kSmallDump, Gzip) : Reply("404 Not Found", kNoSuchKey);
  });
  Bucket bucket = s3.Open();
  EXPECT_EQ(StateInBucket(bucket, "a.sql", kSmallDump), "valid");
}

TEST(Bucket, ThePartOfALongChecksumListIsNotTakenForTheWhole) {
  FakeS3 s3([](const std::string&) { return Reply("206 Partial Content", std::string((4 << 20) + 1, 'x')); });
  EXPECT_TRUE(absl::IsInvalidArgument(s3.Open().ReadSmall("SHA256SUMS", Deadline::In(20s)).status()));
}

TEST(Bucket, GoesToTheRegionThatTheServerNames) {
  FakeS3 s3([](const std::string& request) {
    if (Has(request, "/eu-west-1/s3/")) return Reply("200 OK", ListingOf({}, 0, ""));
    return Reply("400 Bad Request",
                 "<Error><Code>AuthorizationHeaderMalformed</Code><Region>eu-west-1</Region></Error>");
  });
  Bucket bucket = s3.Open();
  for (int look = 0; look < 2; ++look) EXPECT_TRUE(bucket.List(Deadline::In(20s)).ok());
  EXPECT_EQ(s3.peer_.connections(), 3);  // it remembers
}

TEST(Bucket, RereadsItsKeysForEachRequest) {
  FakeS3 s3([](const std::string& request) {
    return Has(request, "Credential=new/") ? Reply("200 OK", ListingOf({}, 0, ""))
                                           : Reply("403 Forbidden", "<Error><Code>InvalidAccessKeyId</Code></Error>");
  });
  TemporaryDirectory directory;
  S3Options options;
  options.url = "http://127.0.0.1:" + std::to_string(s3.peer_.port());
  options.bucket = "backups";
  options.region = "us-east-1";
  options.access_key.file = directory / "key";
  options.secret_key.value = "secret";
  options.timeout = 20s;
  Bucket bucket(options, *FileNames::Parse("*"));
  WriteText(options.access_key.file, "old\n");
  EXPECT_EQ(SourceState(bucket.List(Deadline::In(20s)).status()), "bad_credentials");
  WriteText(options.access_key.file, "new\n");
  EXPECT_TRUE(bucket.List(Deadline::In(20s)).ok());
}

// A command that prints the file `answer`, and counts its runs.
class CredentialProcessTest : public testing::Test {
 protected:
  void Answer(const std::string& key, const std::string& more) {
    WriteText(directory_ / "answer",
              R"({"Version":1,"AccessKeyId":")" + key + R"(","SecretAccessKey":"hush")" + more + "}");
  }
  std::string KeyAt(int minute) {
    const Now now{Clock::now(), Zone().ToUnix({2099, 1, 1, 0, minute, 0})};
    const auto keys = KeysFromProcess(command_, now, Deadline::In(20s));
    return keys.ok() ? keys->access : std::string(keys.status().message());
  }
  std::size_t runs() const { return ReadText(directory_ / "runs").size(); }

  TemporaryDirectory directory_;
  const std::vector<std::string> command_ = {
      "sh", "-c", "cd " + directory_.path() + "; echo >>runs; cat answer; cat answer >&2; test ! -e broken"};
};

TEST_F(CredentialProcessTest, KeysAreRenewedBeforeTheyExpire) {
  Answer("first", R"(,"Expiration":"2099-01-01T01:00:00Z")");
  EXPECT_EQ(KeyAt(0), "first");
  Answer("second", R"(,"Expiration":"2099-01-01T03:00:00+01:00")");
  EXPECT_EQ(KeyAt(44), "first");
  EXPECT_EQ(KeyAt(46), "second");
  EXPECT_EQ(runs(), 2u);
  WriteText(directory_ / "broken", "");
  EXPECT_EQ(KeyAt(119), "second");
  EXPECT_THAT(KeyAt(120),
              testing::AllOf(testing::HasSubstr("exited with status 1"), testing::Not(testing::HasSubstr("hush"))));
}

TEST_F(CredentialProcessTest, UnusableOutputIsAnErrorThatQuotesNothing) {
  for (const std::string more : {R"(,"Expiration":"hush")", R"(,"Expiration":"2020-01-01T00:00:00Z")",
                                 R"(,"SessionToken":"hush\r\nX: y")", "hush"}) {
    Answer("key", more);
    EXPECT_THAT(KeyAt(0),
                testing::AllOf(testing::StartsWith("credential_process: "), testing::Not(testing::HasSubstr("hush"))));
  }
}

TEST_F(CredentialProcessTest, RequestsUseTheKeysAndRejectedOnesAreReplaced) {
  FakeS3 s3([](const std::string& request) {
    return Has(request, "Credential=new/") && Has(request, "x-amz-security-token: token")
               ? Reply("200 OK", ListingOf({}, 0, ""))
               : Reply("400 Bad Request", "<Error><Code>ExpiredToken</Code></Error>");
  });
  S3Options options = s3.Options();
  options.credential_process = command_;
  auto state = [&] { return SourceState(Bucket(options, *FileNames::Parse("*")).List(Deadline::In(20s)).status()); };
  Answer("old", "");
  EXPECT_EQ(state(), "bad_credentials");
  Answer("new", R"(,"SessionToken":"token")");
  EXPECT_EQ(state(), "ok");
  EXPECT_EQ(state(), "ok");
  EXPECT_EQ(runs(), 2u);
  // A missing program must not look like a missing bucket, which would count as empty.
  options.credential_process = {directory_ / "absent"};
  EXPECT_EQ(state(), "bad_credentials");
}

TEST(Bucket, ASilentServerIsATimeoutAndAClosedPortUnreachable) {
  FakeS3 s3([](const std::string&) { return std::string(); });
  Bucket bucket = s3.Open();
  EXPECT_EQ(SourceState(bucket.List(Deadline::In(20s)).status()), "unreachable");  // closed without an answer
  Peer silent([](const Socket& s) { AwaitClose(s); });
  S3Options options;
  options.url = "http://127.0.0.1:" + std::to_string(silent.port());
  options.bucket = "backups";
  options.timeout = 100ms;
  EXPECT_EQ(SourceState(Bucket(options, *FileNames::Parse("*")).List(Deadline::In(20s)).status()), "timeout");
}

TEST(Bucket, ContentsAreReadInParts) {
  const std::string whole = Gzip(Dump());
  FakeS3 s3([&](const std::string& request) {
    if (Has(request, "GET /backups/orders/a.gz ") && Has(request, "If-Match: \"e1\"")) {
      std::size_t first = 0, last = 0;
      sscanf(request.c_str() + request.find("Range: "), "Range: bytes=%zu-%zu", &first, &last);
      return Reply("206 Partial Content", whole.substr(first, last - first + 1));
    }
    return Reply("404 Not Found", "<Error><Code>NoSuchKey</Code></Error>");
  });
  Bucket bucket = s3.Open();
  const std::atomic<bool> stop = false;
  const BackupFile file{"a.gz", static_cast<std::int64_t>(whole.size()), 1, 1, "e1"};
  auto finding = ReadWhole(bucket, file, {.wanted = Contents::kPgDump}, stop);
  ASSERT_TRUE(finding);
  EXPECT_EQ(FileStateName(finding->state), "valid");
}

// The server imitates a link that is too slow for a large range.
TEST(Bucket, RangesShrinkAfterATimeoutThatNamesItsKey) {
  std::atomic<std::size_t> limit = 4 << 20, largest = 0;
  Peer s3([&](const Socket& s) {
    const std::string request = ReadRequest(s);
    std::size_t first = 0, last = 0;
    sscanf(request.c_str() + request.find("Range: "), "Range: bytes=%zu-%zu", &first, &last);
    largest = std::max<std::size_t>(largest, last - first + 1);
    if (last - first >= limit) return AwaitClose(s);
    Send(s, Reply("206 Partial Content", std::string(last - first + 1, 'x')), Deadline::In(20s));
  });
  S3Options options = FakeS3(nullptr).Options();
  options.url = "http://127.0.0.1:" + std::to_string(s3.port());
  options.timeout = 2s;
  Bucket bucket(options, *FileNames::Parse("*"));
  const auto read_at = [&](std::int64_t offset) {
    char byte = 0;
    return bucket.Read({"a", 100 << 20, 1, 1, "e1"}, offset, &byte, 1, Deadline::In(20s)).status();
  };
  EXPECT_TRUE(read_at(0).ok());
  EXPECT_LE(largest, 512u << 10) << "the speed of the link is not known yet";
  EXPECT_TRUE(read_at(10 << 20).ok());
  EXPECT_GT(largest, 512u << 10);
  limit = 128 << 10;
  EXPECT_THAT(std::string(read_at(20 << 20).message()), testing::HasSubstr("s3.timeout"));
  EXPECT_TRUE(read_at(20 << 20).ok());
}

// Returns the status of one poll of this bucket.
absl::Status Looked(FakeS3& s3, const std::string& prefix) {
  SourceOptions where;
  where.s3 = s3.Options();
  where.s3->prefix = prefix;
  auto board = MakeBoard(Backup(BackupOptions()));
  return PlaceEye(board, "s3", where, *FileNames::Parse("*.gz"), 1s, "").Look(Deadline::In(20s)).status;
}

TEST(Bucket, AWrongPrefixGetsAHint) {
  const std::vector<std::string> keys = {"orders/a.gz", "orders/b.gz", "other/c.txt"};
  FakeS3 s3([&](const std::string& request) {
    const std::size_t at = request.find("prefix=") + 7;
    std::string prefix = request.substr(at, request.find(' ', at) - at);
    for (std::size_t slash; (slash = prefix.find("%2F")) != prefix.npos;) prefix.replace(slash, 3, "/");
    std::vector<std::string> found;
    for (auto& key : keys)
      if (key.starts_with(prefix)) found.push_back(key);
    return Reply("200 OK", ListingOf(found, 7, ""));
  });
  EXPECT_TRUE(Looked(s3, "orders/").ok());
  using testing::HasSubstr;
  EXPECT_THAT(std::string(Looked(s3, "orders").message()), HasSubstr("needs a / at its end: 'orders/'"));
  for (std::string prefix : {"/orders", "/orders/", "/"})
    EXPECT_THAT(std::string(Looked(s3, prefix).message()), HasSubstr("must not begin with a /")) << prefix;
  EXPECT_THAT(std::string(Looked(s3, "").message()), HasSubstr("set `prefix` to 'orders/'"));
  EXPECT_THAT(std::string(Looked(s3, "ord").message()), HasSubstr("set `prefix` to 'orders/'"));
  EXPECT_THAT(std::string(Looked(s3, "other/").message()), HasSubstr("1 has another name"));
}

TEST(Bucket, ARedirectNamesTheAddress) {
  FakeS3 s3([](const std::string&) {
    return "HTTP/1.1 301 Moved Permanently\r\nLocation: https://minio.example.org/x?y\r\n" + Reply("", "").substr(11);
  });
  const absl::Status status = s3.Open().List(Deadline::In(20s)).status();
  EXPECT_EQ(SourceState(status), "misconfigured");
  EXPECT_THAT(std::string(status.message()),
              testing::HasSubstr("sent to https://minio.example.org/..., and not by S3"));
}

// An object in Glacier is neither forbidden nor broken.
TEST(Bucket, AnArchivedObjectIsNotCheckable) {
  struct Case {
    std::string more, words;
  };
  for (auto& [more, words] :
       {Case{"<StorageClass>DEEP_ARCHIVE</StorageClass>", "in storage class DEEP_ARCHIVE"},
        Case{"<StorageClass>INTELLIGENT_TIERING</StorageClass><AccessTier>ARCHIVE_ACCESS</AccessTier>",
             "in storage class INTELLIGENT_TIERING, ARCHIVE_ACCESS"},
        Case{"", "in a storage class for archives"}}) {
    FakeS3 s3([more = more](const std::string& request) {
      return Has(request, "GET /backups/orders/a.gz ")
                 ? Reply("403 Forbidden", "<Error><Code>InvalidObjectState</Code>" + more + "</Error>")
                 : Reply("404 Not Found", "<Error><Code>NoSuchKey</Code></Error>");
    });
    Bucket bucket = s3.Open();
    const std::atomic<bool> stop = false;
    auto finding = ReadWhole(bucket, {"a.gz", 7, 0, 0, "e1"}, {}, stop);
    ASSERT_TRUE(finding);
    EXPECT_EQ(finding->state, FileState::kNotCheckable);
    EXPECT_EQ(finding->note, words + ": it must be restored there before it can be read");
  }
}

TEST(Bucket, ABusyServerIsNotAPermissionError) {
  struct Case {
    std::string answer;
    bool is_transient;
  };
  for (auto& [answer, is_transient] :
       {Case{Reply("503 Slow Down", "<Error><Code>SlowDown</Code></Error>"), true},
        Case{Reply("503 Service Unavailable", "<html>"), true},
        Case{Reply("500 Oops", "<Error><Code>InternalError</Code></Error>"), true},
        Case{Reply("403 Forbidden", "<Error><Code>AccessDenied</Code></Error>"), false}}) {
    FakeS3 s3([answer = answer](const std::string& request) {
      return Has(request, "GET /backups/orders/a.gz ")
                 ? answer
                 : Reply("404 Not Found", "<Error><Code>NoSuchKey</Code></Error>");
    });
    Bucket bucket = s3.Open();
    const std::atomic<bool> stop = false;
    auto finding = ReadWhole(bucket, {"a.gz", 7, 0, 0, "e1"}, {}, stop);
    ASSERT_TRUE(finding);
    EXPECT_EQ(finding->state, FileState::kUnreadable);
    EXPECT_EQ(finding->kind == FindingKind::kOther, is_transient) << answer;
  }
}

TEST(Bucket, ABucketNameInTheHostGetsAHint) {
  FakeS3 s3([](const std::string&) {
    return Reply("404 Not Found", "<Error><Code>NoSuchKey</Code><Key>backups</Key></Error>");
  });
  const absl::Status status = s3.Open().List(Deadline::In(20s)).status();
  EXPECT_EQ(SourceState(status), "misconfigured");
  EXPECT_THAT(std::string(status.message()), testing::HasSubstr("have the bucket in its host?"));
}

TEST(Bucket, TestsTheRightToReadWithOneByte) {
  FakeS3 s3([](const std::string& request) {
    const bool allowed = Has(request, "/orders/open.gz ") && Has(request, "bytes=0-0\r\n");
    return allowed ? Reply("206 Partial Content", "x")
                   : Reply("403 Forbidden", "<Error><Code>AccessDenied</Code></Error>");
  });
  Bucket bucket = s3.Open();
  const auto try_to_read = [&](const std::string& name, std::int64_t bytes) {
    return bucket.TryToRead({name, bytes, 0, 0, "e1"}, Deadline::In(20s));
  };
  EXPECT_TRUE(try_to_read("empty.gz", 0).ok());
  EXPECT_EQ(s3.peer_.connections(), 0) << "an empty object has no first byte";
  EXPECT_TRUE(try_to_read("open.gz", 7).ok());
  EXPECT_TRUE(absl::IsPermissionDenied(try_to_read("closed.gz", 7)));
}

// Serves one object in small pieces. `spoil_` may replace a response.
class DownloadTest : public testing::Test {
 protected:
  static constexpr std::size_t kPiece = 4096;

  std::optional<Finding> Download(const std::string& name, std::string contents) {
    FakeS3 s3([&](const std::string& request) {
      std::size_t first = 0, last = 0;
      sscanf(request.c_str() + request.find("Range: "), "Range: bytes=%zu-%zu", &first, &last);
      std::string reply = Reply("404 Not Found", "<Error><Code>NoSuchKey</Code></Error>");
      if (Has(request, name + " ")) reply = Reply("206 Partial Content", contents.substr(first, last - first + 1));
      if (Has(request, name + ".md5 ") && !checksum_.empty()) reply = Reply("200 OK", checksum_);
      spoil_(first / kPiece, reply);
      sent_bytes_ += reply.size();
      return reply;
    });
    Bucket bucket(s3.Options(), *FileNames::Parse("*"), kPiece);
    return ReadWhole(bucket, {name, std::ssize(contents), 1, 1, "e1"}, {.download = retries_}, stop_);
  }
  static std::string DumpOf(std::size_t pieces) {
    return Dump() + std::string(pieces * kPiece - 2 * Dump().size(), '\n') + Dump();
  }

  RetryPolicy retries_{.first_pause = 1ms, .longest_pause = 2ms};
  std::function<void(std::size_t piece, std::string& reply)> spoil_ = [](std::size_t, std::string&) {};
  std::string checksum_;
  std::size_t sent_bytes_ = 0;
  std::atomic<bool> stop_ = false;
};

TEST_F(DownloadTest, AThousandPiecesAreVerifiedAlthoughOneRequestInAHundredFails) {
  std::size_t requests = 0, failures = 0;
  spoil_ = [&](std::size_t, std::string& reply) {
    if (requests++ % 100 != 0) return;
    const std::string faults[] = {
        Reply("503 Slow Down", "<Error><Code>SlowDown</Code></Error>"), Reply("502 Bad Gateway", "<html>"),
        Reply("400 Bad Request", "<Error><Code>ExpiredToken</Code></Error>"), reply.substr(0, reply.size() - 1), ""};
    reply = faults[failures++ % std::size(faults)];
  };
  EXPECT_EQ(Download("a.sql", DumpOf(1000)).value().state, FileState::kValid);
  EXPECT_GE(failures, 10u);
  EXPECT_LE(sent_bytes_, 1100 * kPiece);
  std::cout << "downloaded " << static_cast<double>(sent_bytes_) / (1000 * kPiece) << " times the size\n";
}

TEST_F(DownloadTest, ResumesAfterAnOutage) {
  retries_.at_start = 0s;
  int failures = 0;
  spoil_ = [&](std::size_t piece, std::string& reply) {
    if (piece == 290 && ++failures < 10) reply.clear();
  };
  EXPECT_EQ(Download("a.sql", DumpOf(300)).value().state, FileState::kValid);
  EXPECT_LE(sent_bytes_, 330 * kPiece);
}

TEST_F(DownloadTest, ALastingErrorEndsIt) {
  retries_.under_way = 20ms;
  spoil_ = [](std::size_t piece, std::string& reply) {
    if (piece == 290) reply = Reply("500 Oops", "");
  };
  const Finding finding = Download("a.sql", DumpOf(300)).value();
  EXPECT_EQ(finding.note, "bucket backups: HTTP 500");
  EXPECT_TRUE(finding.has_wasted_download);
}

TEST_F(DownloadTest, AShutdownEndsTheRetries) {
  spoil_ = [&](std::size_t, std::string& reply) {
    stop_ = true;
    reply.clear();
  };
  EXPECT_FALSE(Download("a.sql", Dump()));
}

TEST_F(DownloadTest, AnEncryptedFileIsDownloadedOnlyForItsChecksum) {
  EXPECT_EQ(Download("a.age", Encrypted(100 * kPiece)).value().kind, FindingKind::kEncrypted);
  EXPECT_LT(sent_bytes_, 20 * kPiece);
  checksum_ = std::string(32, '0');
  EXPECT_EQ(Download("a.age", Encrypted(100 * kPiece)).value().state, FileState::kChecksumMismatch);
  EXPECT_GT(sent_bytes_, 100 * kPiece);
}

TEST(Bucket, AReplacedObjectIsNotReadFromTheCache) {
  FakeS3 s3([](const std::string& request) { return Reply("200 OK", Has(request, "\"old\"") ? "old" : "new"); });
  Bucket bucket = s3.Open();
  for (const std::string version : {"old", "new"}) {
    std::string text(3, ' ');
    EXPECT_TRUE(bucket.Read({"manifest", 3, 1, 1, version}, 0, text.data(), 3, Deadline::In(20s)).ok());
    EXPECT_EQ(text, version);
  }
}

TEST(Bucket, EveryKindOfRequestIsRepeatedAndAListingResumes) {
  std::atomic<int> requests = 0;
  FakeS3 s3([&](const std::string& request) {
    if (requests++ % 2 == 0) return Reply("503 Slow Down", "<Error><Code>SlowDown</Code></Error>");
    if (Has(request, "Range: ")) return Reply("206 Partial Content", "x");
    return Reply("200 OK", Has(request, "continuation-token") ? ListingOf({"orders/b"}, 1, "")
                                                              : ListingOf({"orders/a"}, 1, "next"));
  });
  Bucket bucket = s3.Open();
  const Deadline deadline = Deadline::In(20s);
  const Listing listing = bucket.List(deadline).value();
  EXPECT_EQ(listing.files.size(), 2u);
  EXPECT_EQ(requests, 4);
  EXPECT_TRUE(bucket
                  .Walk(
                      "", Source::Reach::kTree, [](const BackupFile&) {}, deadline)
                  .ok());
  EXPECT_TRUE(bucket.ReadSmall("a", deadline).ok());
  char byte = 0;
  EXPECT_TRUE(bucket.Read(listing.files.at(0), 0, &byte, 1, deadline).ok());
}

TEST(Bucket, ARestartChecksOnlyTheGroupsOfSegmentsThatHaveChanged) {
  constexpr std::uint64_t kSegmentBytes = 16 << 20;
  const std::string stored = std::string(300, 'x') + std::string("\0\0\0\1", 4);  // It ends as gzip does.
  std::vector<std::string> keys;
  const auto add = [&](std::uint64_t number) { keys.push_back("orders/" + WalName(1, number, kSegmentBytes) + ".gz"); };
  for (const std::uint64_t number : {253, 254, 255, 256}) add(number);
  std::atomic<int> checks = 0;
  std::string saved;
  const auto checks_after_start = [&] {
    FakeS3 s3([&, listing = ListingOf(keys, stored.size(), "")](const std::string& request) {
      checks += Has(request, "Range: bytes=48-");
      return Has(request, "Range: ") ? RangeReply(request, stored, std::identity()) : Reply("200 OK", listing);
    });
    Watched watched("backups: [{name: a, wal: {s3: {url: 'https://s3.example', bucket: backups}}}]");
    EXPECT_TRUE(saved.empty() || watched.backup.Restore(saved, HourNow(1)).ok());
    WalOptions options = watched.backup.options().wal.value();
    options.source.s3 = s3.Options();
    const auto board = std::make_shared<RecordingBoard>();
    WalEye(board, options, [&] { return watched.backup.checked_wal_groups(); }).Look(Deadline::In(60s));
    const auto& look = std::get<WalLook>(board->last.value().seen);
    EXPECT_TRUE(look.archive && look.archive->doubts.empty()) << look.status;
    watched.Post(1, look);
    saved = watched.backup.Save(HourNow(1));
    return checks.exchange(0);
  };
  EXPECT_EQ(checks_after_start(), 4);
  EXPECT_EQ(checks_after_start(), 0);
  add(257);
  EXPECT_EQ(checks_after_start(), 2);
}

}  // namespace bucket_test
