// What the configuration accepts as an address must be usable.
#include <gtest/gtest.h>

#include "common/config/moment.h"
#include "common/config/server.h"
#include "common/http/client.h"

namespace server_config_test {

// Returns what `read` makes of `text`, or its error.
template <class Read>
std::string Result(const std::string& text, Read read) {
  Fields fields = Fields::FromText("c.yml", "");
  const std::string value = read(fields, text);
  const absl::Status status = fields.Finish();
  return status.ok() ? value : std::string(status.message());
}

std::string Url(const std::string& text) {
  return Result(text, [](Fields& fields, auto& url) { return ReadExactUrl(fields, "url", url, "http://a"); });
}

TEST(ServerConfig, BlanksAroundAUrlDoNotCount) { EXPECT_EQ(Url(" http://web/a/ \n"), "http://web/a/"); }

TEST(ServerConfig, EveryAcceptedUrlCanBeRequested) {
  EXPECT_EQ(Url("http://web/?q=a b"),
            "c.yml:1:1: url: a URL must not contain a blank or a line break: write a blank as %20");
  for (const std::string url :
       {"http://", "http:///a", "http://:80", "http://web:0", "http://web:x", "http://web:65536", "http://a..b",
        "http://a,b", "http://[::1", "http://::1/", "http://café/", "http://a/\x01"})
    EXPECT_TRUE(Url(url).starts_with("c.yml:1:1: url: ")) << url;
  for (const std::string url :
       {"http://my_web.:8080", "https://[::1]/a?b=c@d#e", "http://web/café", "http://web/stats;csv"}) {
    EXPECT_EQ(Url(url), url);
    EXPECT_TRUE(IsRequestable(url)) << url;
  }
}

TEST(ServerConfig, ABaseUrlHasNoQuery) {
  const auto read = [](Fields& fields, auto& url) { return ReadUrl(fields, "url", url, "http://a"); };
  EXPECT_EQ(Result("http://web/api/ ", read), "http://web/api");
  EXPECT_EQ(Result("http://web/?a", read), "c.yml:1:1: url: a query or fragment is not allowed here");
}

TEST(ServerConfig, AHostIsANameOrAnAddress) {
  const auto read = [](Fields& fields, auto& host) { return ReadHost(fields, "host", host); };
  EXPECT_EQ(Result("[::1]", read), "::1");
  EXPECT_EQ(Result("db\n", read), "db");
  for (const std::string host : {"db_1.example.", "10.0.0.1", "fe80::1%eth0"}) EXPECT_EQ(Result(host, read), host);
  for (const std::string host : {"db:5432", "d\nb", "a,b", "a;b", "“db”", "*.example", "10.0.0.256", "http://db"})
    EXPECT_TRUE(Result(host, read).starts_with("c.yml:1:1: host: not a name or an address")) << host;
}

TEST(ServerConfig, OnlyHttpNeedsAHostAsServerName) {
  const auto accepts = [](auto read, const std::string& yaml) {
    Fields fields = Fields::FromText("c.yml", yaml);
    read(fields);
    return fields.Finish().ok();
  };
  for (const std::string yaml : {"server_name: '*.example.org'", "server_name: My Server"}) {
    EXPECT_TRUE(accepts(ReadStreamTls, yaml)) << yaml;
    EXPECT_FALSE(accepts(ReadTls, yaml)) << yaml;
  }
  EXPECT_FALSE(accepts(ReadStreamTls, "server_name: cache:6379"));
  EXPECT_TRUE(accepts(ReadStreamTls, "{server_name: 'cache:6379', verify: ca}"));
}

TEST(ServerConfig, AServerHasAHostAndAPort) {
  const auto read = [](Fields& fields, auto& text) {
    return ToText(ReadHostPort(fields, "rw", text).value_or(HostPort()));
  };
  EXPECT_EQ(Result("db:5432", read), "db:5432");
  for (const std::string text : {"db", ":5432", "db:0", "a,b:5432"})
    EXPECT_TRUE(Result(text, read).starts_with("c.yml:1:1: rw: ")) << text;
}

TEST(Moment, IsReadAsPeopleAndYamlToolsWriteIt) {
  for (const std::string text : {"2026-03-01T12:00:00Z", "2026-03-01 12:00:00+00:00", "2026-03-01T13:00:00+01:00"}) {
    Fields fields = Fields::FromText("c.yml", "since: " + text);
    EXPECT_EQ(ReadMoment(fields, "since"), 1772366400) << text;
    EXPECT_TRUE(fields.Finish().ok()) << text;
  }
}

}  // namespace server_config_test
