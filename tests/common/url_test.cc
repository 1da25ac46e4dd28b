#include "common/endpoint/url.h"

#include <gtest/gtest.h>

namespace url_test {

TEST(Url, HasTheDefaultPortOfItsScheme) {
  EXPECT_EQ(HostPortOf("http://10.0.0.1:8008/patroni"), "10.0.0.1:8008");
  EXPECT_EQ(HostPortOf("http://db"), "db:80");
  EXPECT_EQ(HostPortOf("HTTPS://db/patroni"), "db:443");
  EXPECT_EQ(HostPortOf("http://[::1]:8008"), "[::1]:8008");
  EXPECT_EQ(HostPortOf("http://[::1]/x"), "[::1]:80");
}

TEST(Url, KeepsItsPathAndQueryAsWritten) {
  const Url url = UrlOf("https://shop.example:443/a/../b%20c?d=@#e");
  EXPECT_EQ(url.origin() + " " + url.path + " " + url.query, "https://shop.example:443 /a/../b%20c ?d=@");
  EXPECT_FALSE(url.has_login);
  EXPECT_EQ(UrlOf("http://db?x").path, "/");
}

TEST(Url, ALoginIsNoHost) {
  for (const char* text : {"http://trusted@db:1/x", "http://:trusted@db:1"}) {
    EXPECT_EQ(HostPortOf(text), "db:1") << text;
    EXPECT_TRUE(UrlOf(text).has_login) << text;
  }
}

TEST(Url, IsOnlyWhatTheClientCanRequest) {
  for (const char* text : {"", "db:80", "ftp://db", "http://", "http://db:65536", "http://a b/"})
    EXPECT_FALSE(ParseUrl(text)) << text;
  EXPECT_FALSE(ParseUrl(std::string_view("http://a\0b", 10)));
}

TEST(Url, LeadingZerosLeadToNoOtherHost) {
  for (const char* text : {"http://127.0.0.010", "https://010.0.0.11:9090/x", "http://user:pw@10.0.0.010/"})
    EXPECT_FALSE(ParseUrl(text)) << text;
  EXPECT_EQ(HostPortOf("http://010.example/1.2.3.04"), "010.example:80");
}

TEST(Url, GetsASchemeOnlyIfItHasNone) {
  EXPECT_EQ(WithScheme("https://db"), "https://db");
  EXPECT_EQ(WithScheme("db:8008", "https"), "https://db:8008");
  EXPECT_EQ(WithScheme("db/?next=https://other"), "http://db/?next=https://other");
}

TEST(Url, KeepsTheRestWithAnotherHost) {
  EXPECT_EQ(WithHost("https://[::1]:2379/etcd", "10.0.0.1"), "https://10.0.0.1:2379/etcd");
}

}  // namespace url_test
