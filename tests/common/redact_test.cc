#include "common/text/redact.h"

#include <stdlib.h>

#include <gtest/gtest.h>

#include "common/config/config.h"
#include "common/log.h"

namespace redact_test {

TEST(Redacted, HidesCredentials) {
  for (const auto& [text, redacted] : std::vector<std::pair<std::string, std::string>>{
           {"postgres://app:S3cr3t@db:5432/shop", "postgres://app:***@db:5432/shop"},
           {"postgres://app@azure:a/b#c@d@db/shop", "postgres://app@azure:***@db/shop"},
           {"postgres://app:123/4@db", "postgres://app:***@db"},
           {"https://app:two words@web/", "https://app:***@web/"},
           {"postgres://app:cut", "postgres://app:***"},
           {"redis://:S3cr3t@[::1]", "redis://:***@[::1]"},
           {"rediss://S3cr3t@cache:6379", "rediss://***@cache:6379"},
           {"app:S3cr3t@db:5432", "app:***@db:5432"},
           {"app@azure:S3cr3t@db", "app@azure:***@db"},
           {"'-----BEGIN EC PRIVATE KEY-----\nS3cr3t", "'-----BEGIN EC PRIVATE KEY-----***"},
           {"host=db password=S3&cr3t user=app", "host=db password=*** user=app"},
           {"sslpassword = 'a \\' b' user=app", "sslpassword = *** user=app"},
           {"https://web/?a=b&access_token=S3cr3t&c=d", "https://web/?a=b&access_token=***&c=d"},
           {"GET http://a:b@web/ and http://c:d@web/", "GET http://a:***@web/ and http://c:***@web/"}}) {
    EXPECT_EQ(Redacted(text), redacted);
    EXPECT_EQ(Redacted(redacted), redacted);
  }
}

TEST(Redacted, LeavesOtherTextAlone) {
  for (const std::string text :
       {"", "@", "=", "://", "http://web:8080/@me?to=a@b", "http://[::1]:80/a@b", "postgres://app@db:5432/shop",
        "GET http://web:80: refused for ops@example.org", "mailto:ops@example.org", "/checks/token=valid",
        "password=", "bypass=1", "unix:/run/haproxy@1.sock", "redis://cache:6379/0", "'password=***' is not a host",
        "https://web/?token=***#2"})
    EXPECT_EQ(Redacted(text), text);
}

TEST(RedactedName, HidesTheLoginAndEveryValue) {
  for (const auto& [name, redacted] : std::vector<std::pair<std::string, std::string>>{
           {"https://web/a?sig=S3cr3t&b=c;d", "https://web/a?sig=***&b=***"},
           {"https://S3cr3t:x-oauth-basic@web/@me", "https://***@web/@me"},
           {"web/?S3cr3t", "web/?***"},
           {"web?key=S3cr3t", "web?key=***"},
           {"https://web/?UzNjcjN0cw==", "https://web/?***"},
           {"https://web/#S3cr3t", "https://web/#***"},
           {"'https://web/?a=S3cr3t'", "'https://web/?a=***'"},
           {"get https://web/?a=S3cr3t twice", "get https://web/?a=*** twice"}})
    EXPECT_EQ(RedactedName(name), redacted);
  for (const std::string name : {"", "?", "web #2", "up? Yes", "A?B", "api:v2@prod", "http://lb/haproxy?stats;csv"})
    EXPECT_EQ(RedactedName(name), name);
}

TEST(RedactedLocation, KeepsOnlyTheServer) {
  EXPECT_EQ(RedactedLocation("https://me:S3cr3t@web:8443/in;jsessionid=S3cr3t?a#b"), "https://web:8443/...");
  EXPECT_EQ(RedactedLocation("http://[::1]/?next=/S3cr3t"), "http://[::1]/");
  for (const char* url : {"", "S3cr3t", "app://S3cr3t", "https://me:S3cr3t/a@web", "https://"})
    EXPECT_EQ(RedactedLocation(url).find("://"), std::string::npos) << url;
}

TEST(Redacted, GuardsTheLog) {
  const std::string line =
      LogLine(LogFormat::kLogfmt, 0, Level::kWarn, "a://b:S3cr3t@c", {{"error", "password=S3cr3t"}});
  EXPECT_EQ(line.find("S3cr3t"), line.npos) << line;
}

std::string Errors(const std::string& yaml) {
  Fields top = Fields::FromText("c.yml", yaml);
  top.String("name");
  top.String("user");
  top.Integer("port", 1, 1, 9);
  top.Secret("password");
  return std::string(top.Finish().message());
}

TEST(ConfigSecrets, NoErrorRepeatsOne) {
  setenv("REDACT_TEST_PASSWORD", "it's S3cr3t", 1);
  EXPECT_EQ(Errors("port: redis://:S3cr3t@a"), "c.yml:1:7: port: not a whole number: 'redis://:***@a'");
  EXPECT_EQ(Errors("user: redis://:S3cr3t@a"),
            "c.yml:1:7: user: must not contain a password or token, because it may be shown");
  EXPECT_EQ(Errors("port: ${REDACT_TEST_PASSWORD}"), "c.yml:1:7: port: not a whole number: '${REDACT_TEST_PASSWORD}'");
  EXPECT_EQ(Errors("{password: S3,cr3t}"),
            "c.yml:1:15: unknown key after a password (a password with a comma needs quotes)");
  EXPECT_EQ(Errors("{password:S3cr3t}"), "c.yml:1:2: unknown key 'password:...' (it needs a space after its colon)");
  EXPECT_EQ(Errors("password_file: S3cr3t"),
            "c.yml:1:16: password_file: the file cannot be read: No such file or directory");
}

TEST(ConfigSecrets, NoErrorRepeatsWhatOnlyMightBeOne) {
  setenv("REDACT_TEST_PGPASS", "S3cr3t", 1);
  for (const std::string value :
       {"${REDACT_TEST_PGPASS}", "app:S3cr3t@db", "token=S3cr3t", "Bearer S3cr3t", "password: S3cr3t",
        R"({"password":"S3cr3t"})", "https://web/?sig=S3cr3t", "db:5432:shop:app:S3cr3t"}) {
    Fields top = Fields::FromText("c.yml", "host: '" + value + "'");
    top.Error("host", "not a host: '" + top.String("host").substr(1) + "'");
    const std::string errors(top.Finish().message());
    EXPECT_TRUE(errors.starts_with("c.yml:1:7: host: not a host: '")) << errors;
    EXPECT_EQ(errors.find("3cr3t"), errors.npos) << errors;
  }
  EXPECT_EQ(Errors("{password: &p S3cr3t, port: *p}"), "c.yml:1:12: port: not a whole number: '***'");
  EXPECT_EQ(Errors("password S3cr3t: a"), "c.yml:1:1: unknown key 'password ...'");
}

TEST(ConfigSecrets, AnErrorAtAKeyOfTheUsersOmitsItsValue) {
  Fields top = Fields::FromText("c.yml", "{X-Token:S3cr3t}");
  top.Error(top.Keys().at(0), "cannot be set here");
  EXPECT_TRUE(std::string(top.Finish().message()).starts_with("c.yml:1:2: X-Token:...: cannot be set here"));
}

TEST(ConfigSecrets, TextThatOnlyResemblesCredentialsIsReadAsItIs) {
  for (const std::string text : {"api:v2@prod", "project:account@example.iam", "login token=valid", "tcp://db:pg"}) {
    Fields top = Fields::FromText("c.yml", "user: " + text);
    EXPECT_EQ(top.String("user"), text);
    EXPECT_TRUE(top.Finish().ok()) << text;
  }
}

TEST(ConfigSecrets, ANameKeepsWorkingWithoutItsPassword) {
  Fields top = Fields::FromText("c.yml", "name: redis://:S3cr3t@a");
  EXPECT_EQ(top.String("name"), "redis://:***@a");
  EXPECT_TRUE(top.Finish().ok());
  EXPECT_EQ(top.Warnings(), "c.yml:1:7: warning: name: its password or token is replaced by ***");
}

TEST(ConfigSecrets, RedactedNamesStayDistinct) {
  Fields top = Fields::FromText("c.yml",
                                "all: [{name: 'http://a/?k=1'}, {name: 'http://a/?k=2'}, {name: 'http://a/?k=1'},"
                                " {name: 'http://x@a/'}, {name: 'http://y@a/'}]");
  std::vector<std::string> names;
  for (Fields& item : top.Maps("all")) names.push_back(item.Required("name"));
  EXPECT_EQ(names, (std::vector<std::string>{"http://a/?k=***", "http://a/?k=***#2", "http://a/?k=***", "http://***@a/",
                                             "http://***@a/#2"}));
}

TEST(ConfigSecrets, TheArgumentsOfACommandMayHoldOne) {
  Fields top = Fields::FromText("c.yml", "command: [env, 'https_proxy=http://a:S3cr3t@b']");
  EXPECT_EQ(top.ConfidentialStrings("command"), (std::vector<std::string>{"env", "https_proxy=http://a:S3cr3t@b"}));
  EXPECT_TRUE(top.Finish().ok());
}

TEST(ConfigSecrets, APasswordMayLookLikeAnything) {
  Fields top = Fields::FromText("c.yml", "password: a:b@c token=d");
  EXPECT_EQ(top.Secret("password").value, "a:b@c token=d");
  EXPECT_TRUE(top.Finish().ok());
}

}  // namespace redact_test
