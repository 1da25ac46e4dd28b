#include "exporters/sentinelctl/client.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <stdlib.h>

#include <mutex>

#include "common/system/errors.h"
#include "common/text/json_writer.h"
#include "exporters/sentinelctl/command.h"
#include "exporters/sentinelctl/live/snapshot.h"
#include "exporters/sentinelctl/prometheus.h"
#include "tests/support/files.h"
#include "tests/support/peer.h"
#include "tests/support/tls_peer.h"

using namespace std::chrono_literals;

namespace sentinelctl::client_test {

using testing::HasSubstr;
using testing::Not;

constexpr char kOk[] = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok";

std::string Redirect(const std::string& location) {
  return "HTTP/1.1 308 Moved\r\nLocation: " + location + "\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
}

// Redirects /old to /new, gives `response` to any other request, and keeps the last request.
class Server {
 public:
  explicit Server(std::string response)
      : peer_([this, response](const Socket& socket) {
          const std::string request = ReadRequest(socket);
          {
            const std::lock_guard lock(mutex_);
            request_ = request;
          }
          Send(socket, request.starts_with("GET /old") ? Redirect("/new") : response, Deadline::In(10s));
        }) {}
  std::string Url(const std::string& host = "127.0.0.1") {
    return "http://" + host + ":" + std::to_string(peer_.port());
  }
  std::string request() {
    const std::lock_guard lock(mutex_);
    return request_;
  }

 private:
  std::mutex mutex_;
  std::string request_;
  Peer peer_;
};

class Client : public testing::Test {
 protected:
  Client() {
    setenv("HOME", (home_ / "").c_str(), 1);
    unsetenv("SENTINELCTL_LOGIN");
    unsetenv("SENTINELCTL_TOKEN");
  }
  // Returns the body, or the error message.
  static std::string Get(const std::string& url, const Access& access = {}) {
    const auto body = Fetch(access, {.url = url}, Deadline::In(10s));
    return body.ok() ? *body : std::string(body.status().message());
  }
  TemporaryDirectory home_;
};

TEST_F(Client, AdvisesOnAnUnknownCertificateAuthority) {
  Certificate own("IP:127.0.0.1");
  const Peer peer([&](const Socket& socket) { TlsSession(socket, own).Answer(kOk); });
  EXPECT_THAT(Get("https://127.0.0.1:" + std::to_string(peer.port()), {}),
              testing::EndsWith("; name its CA with --ca-file"));
}

TEST_F(Client, SendsTheLoginOverTls) {
  Certificate own("IP:127.0.0.1");
  std::string request;
  auto peer = std::make_unique<Peer>([&](const Socket& socket) { request = TlsSession(socket, own).Answer(kOk); });
  WriteText(home_ / "login", "ann:a:b\n");
  const auto command = ReadCommandLine({"--login", home_ / "login", "--ca-file", own.cert_file()}, {});
  ASSERT_TRUE(command.ok()) << command.status();
  EXPECT_EQ(Get("https://127.0.0.1:" + std::to_string(peer->port()), command->access), "ok");
  peer.reset();  // Joins the thread that writes `request`.
  EXPECT_THAT(request, HasSubstr("Authorization: Basic YW5uOmE6Yg==\r\n"));
}

TEST_F(Client, SendsTokenAndHeadersAlsoAfterARedirectOnTheSameServer) {
  WriteText(home_ / "token", "abc\n");
  const auto command =
      ReadCommandLine({"--bearer-token-file", home_ / "token", "--tenant=shop", "--header=A: b,c"}, {});
  ASSERT_TRUE(command.ok()) << command.status();
  Server server(kOk);
  EXPECT_EQ(Get(server.Url() + "/old", command->access), "ok");
  for (const char* line : {"GET /new ", "Authorization: Bearer abc\r\n", "X-Scope-OrgID: shop\r\n", "A: b,c\r\n"})
    EXPECT_THAT(server.request(), HasSubstr(line));
}

TEST_F(Client, WithholdsCredentialsFromAnotherServer) {
  Server other(kOk);
  Server first(Redirect(other.Url()));
  for (const Access& access : {Access{.login = Login{"ann", "secret"}}, Access{.bearer_token = "abc"}}) {
    EXPECT_EQ(Get(first.Url(), access), "ok");
    EXPECT_THAT(first.request(), HasSubstr("Authorization"));
    EXPECT_THAT(other.request(), Not(HasSubstr("Authorization")));
  }
}

TEST_F(Client, DoesNotFollowARedirectThatWouldLoseTheTenant) {
  Server other(kOk);
  Server first(Redirect(other.Url()));
  EXPECT_THAT(Get(first.Url(), {.headers = {"X-Scope-OrgID: shop"}}), HasSubstr("use its URL: " + other.Url()));
  EXPECT_EQ(other.request(), "");
}

TEST_F(Client, MentionsUnusedProxyVariablesIfTheServerIsUnreachable) {
  const std::string closed = Server(kOk).Url();
  setenv("all_proxy", "http://ann:secret@127.0.0.1:1", 1);
  const std::string error = Get(closed);
  unsetenv("all_proxy");
  EXPECT_THAT(error, testing::AllOf(HasSubstr("all_proxy"), Not(HasSubstr("secret"))));
}

// `status` skips a default exporter whose port is closed.
TEST_F(Client, AClosedPortIsRecognisedDespiteProxyVariables) {
  const std::string closed = Server(kOk).Url();
  setenv("all_proxy", "http://127.0.0.1:1", 1);
  const absl::Status error = Fetch({}, {.url = closed}, Deadline::In(5s)).status();
  unsetenv("all_proxy");
  EXPECT_TRUE(IsRefused(error)) << error;
}

TEST_F(Client, SendsANetrcEntryOnlyToItsHost) {
  WriteText(home_ / ".netrc", "machine 127.0.0.1 login ann password secret\ndefault login anonymous password other\n");
  Server other(kOk);
  Server first(Redirect(other.Url("localhost")));
  EXPECT_EQ(Get(first.Url()), "ok");
  EXPECT_THAT(first.request(), HasSubstr("Authorization: Basic YW5uOnNlY3JldA==\r\n"));
  EXPECT_THAT(other.request(), Not(HasSubstr("Authorization")));
}

TEST_F(Client, RejectsUnsafeAndEndlessRedirects) {
  Server plain(kOk);
  EXPECT_THAT(Get(Server(Redirect("/again")).Url()), HasSubstr("too many redirects"));
  EXPECT_THAT(Get(Server(Redirect(plain.Url("a:b@127.0.0.1"))).Url()), HasSubstr("a URL with a password"));
  Certificate own("IP:127.0.0.1");
  Peer secure([&](const Socket& socket) { TlsSession(socket, own).Answer(Redirect(plain.Url())); });
  Access access;
  access.tls.ca_file = own.cert_file();
  EXPECT_THAT(Get("https://127.0.0.1:" + std::to_string(secure.port()), access),
              HasSubstr("the redirect leads to plain HTTP: " + plain.Url()));
  EXPECT_EQ(plain.request(), "");
}

TEST_F(Client, NamesTheMissingCredential) {
  Server guarded("HTTP/1.1 401 Unauthorized\r\nContent-Length: 0\r\n\r\n");
  EXPECT_THAT(Get(guarded.Url()), HasSubstr("the server requires credentials (--login"));
  EXPECT_THAT(Get(guarded.Url(), {.bearer_token = "abc"}), HasSubstr("rejects the bearer token"));
  Server mimir("HTTP/1.1 401 Unauthorized\r\nContent-Length: 9\r\n\r\nno org id");
  EXPECT_THAT(Get(mimir.Url()), HasSubstr("requires a tenant (--tenant)"));
}

TEST_F(Client, DoesNotRepeatAMalformedLogin) {
  WriteText(home_ / "login", "secret\n");
  const std::string error(ReadCommandLine({"--login", home_ / "login"}, {}).status().message());
  EXPECT_THAT(error, HasSubstr("login is not \"user:password\""));
  EXPECT_THAT(error, Not(HasSubstr("secret")));
  EXPECT_FALSE(ReadCommandLine({"--login", home_ / "none"}, {}).ok());
}

std::string PasswordFor(std::string_view netrc) {
  return FindLogin(netrc, "localhost").value_or(Login{"", "none"}).password;
}

TEST(Netrc, IsReadAsCurlReadsItExceptForTheDefault) {
  EXPECT_EQ(PasswordFor(R"(machine localhost login a password p\q)"), R"(p\q)");
  EXPECT_EQ(PasswordFor(R"(machine localhost login a password "p \"q")"), "p \"q");
  EXPECT_EQ(PasswordFor("machine localhost password first\nmachine localhost password second"), "first");
  EXPECT_EQ(PasswordFor("machine LocalHost login \"\" password p"), "p");
  EXPECT_EQ(PasswordFor("machine other password o\nmachine localhost login a\ndefault password d"), "");
  EXPECT_EQ(PasswordFor("# machine localhost password c\nmacdef m\nmachine localhost password m\n\n"), "none");
  EXPECT_EQ(PasswordFor("default login a password d"), "none");
}

TEST_F(Client, QueriesShareOneConnectionAndAcceptCompression) {
  Peer server([](const Socket& socket) {
    const std::string body = R"({"status": "success", "data": {"resultType": "vector", "result": []}})";
    for (std::string request; !(request = ReadRequest(socket)).empty();) {
      EXPECT_THAT(request, HasSubstr("gzip"));
      Send(socket, "HTTP/1.1 200 OK\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body,
           Deadline::In(10s));
    }
  });
  const Prometheus prometheus({}, "127.0.0.1:" + std::to_string(server.port()), {}, Deadline::In(20s));
  EXPECT_TRUE(prometheus.At(1, "up").ok());
  EXPECT_TRUE(prometheus.Within({{"env", "test"}}).At(2, "up").ok());
  EXPECT_EQ(server.connections(), 1);
}

std::string ReportResponse(const std::string& program, const std::vector<std::string>& peers = {}) {
  const JsonObject report = {
      {"name", program}, {"now", JsonObject{{"grade", "good"}}}, {"next", JsonObject{{"survival", "yes"}}}};
  const JsonObject all = {{"program", program},
                          {"id", program},
                          {"reports", JsonArray(1, report)},
                          {"peers", JsonArray(peers.begin(), peers.end())}};
  return "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n" + JsonValue(all).text();
}

TEST_F(Client, FindsTheExportersOfOtherContainersAmongThePeers) {
  Server other(ReportResponse("other"));
  Server published(ReportResponse("own"));
  Server own(ReportResponse("own", {published.Url(), other.Url()}));
  const std::string closed = Server(kOk).Url();
  const auto read = [&](const std::string& program) {
    const ExporterAddress elsewhere{.url = closed, .required = true, .program_in_other_container = program};
    return ReadExportersAndPeers({}, {{.url = own.Url(), .required = true}, elsewhere}, Deadline::In(10s));
  };
  EXPECT_THAT(read("other").gaps, testing::IsEmpty());
  EXPECT_THAT(read("other").services, testing::SizeIs(2));
  EXPECT_THAT(read("no peer").gaps, testing::SizeIs(1));
  // An exporter of another host does not stand in for one that has stopped.
  EXPECT_THAT(read("").gaps, testing::SizeIs(1));
}

}  // namespace sentinelctl::client_test
