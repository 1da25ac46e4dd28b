// HTTP/2 and forward proxies, with HAProxy as the web server and Tinyproxy as the proxy.
#include <gtest/gtest.h>

#include "exporters/site-probe/eyes/check.h"
#include "exporters/site-probe/eyes/host_eyes.h"
#include "tests/support/files.h"
#include "tests/support/loopback.h"
#include "tests/support/servers.h"
#include "tests/support/tls_peer.h"

namespace protocols_lab_test {

using namespace std::chrono_literals;

class SiteProtocolsLab : public testing::Test {
 protected:
  void SetUp() override {
    WriteText(files_ / "site.pem", ReadText(certificate_.cert_file()) + ReadText(certificate_.key_file()));
    WriteText(files_ / "haproxy.cfg",
              "global\n maxconn 50\nfrontend site\n mode http\n timeout client 30s\n bind 127.0.0.1:" +
                  std::to_string(site_port_) + " ssl crt " + files_ / "site.pem" + " alpn h2,http/1.1\n" +
                  " http-request return status 200 content-type text/plain lf-string \"version %[req.ver]\""
                  " hdr Date \"Sun, 06 Nov 1994 08:49:37 GMT\"\n");
    WriteText(files_ / "tinyproxy.conf",
              "Listen 127.0.0.1\nPort " + std::to_string(proxy_port_) + "\nBasicAuth monitor secret\n");
    site_.emplace(std::vector<std::string>{"haproxy", "-db", "-f", files_ / "haproxy.cfg"});
    proxy_.emplace(std::vector<std::string>{"tinyproxy", "-d", "-c", files_ / "tinyproxy.conf"});
    for (int port : {site_port_, proxy_port_})
      ASSERT_TRUE(
          ServerEventually(30, "the servers listen", [&] { return Dial("127.0.0.1", port, Deadline::In(1s)).ok(); }));
    check_.url = "https://shop.example:" + std::to_string(site_port_) + "/";
    check_.addresses = {"127.0.0.1"};
    check_.tls.ca_file = certificate_.cert_file();
  }

  std::string_view Attempt() { return ReasonName(TryHttp(check_, {}, Deadline::In(20s), &kept_).reason); }

  const TemporaryDirectory files_;
  const Certificate certificate_{"DNS:shop.example"};
  const int site_port_ = Listen("127.0.0.1", 0, 1).port;
  const int proxy_port_ = Listen("127.0.0.1", 0, 1).port;
  std::optional<Process> site_, proxy_;
  HttpCheck check_;
  KeptConnection kept_;
};

TEST_F(SiteProtocolsLab, ChecksUseHttp2UnlessItIsSwitchedOff) {
  check_.text = "version 2.0";
  for (bool keeps : {false, true, true}) {
    check_.keeps_connection = keeps;
    EXPECT_EQ(Attempt(), "passed");
  }
  check_.keeps_connection = false;
  check_.http2 = false;
  check_.text = "version 1.1";
  EXPECT_EQ(Attempt(), "passed");
}

TEST_F(SiteProtocolsLab, AFailingProxyDiffersFromAFailingSite) {
  check_.proxy = HttpProxy{{"127.0.0.1", proxy_port_}, "monitor", {"", files_ / "password"}};
  check_.keeps_connection = true;
  WriteText(files_ / "password", "wrong\n");
  EXPECT_EQ(Attempt(), "proxy_failed");
  WriteText(files_ / "password", "secret\n");
  EXPECT_TRUE(TryHttp(check_, {}, Deadline::In(20s)).certificate);
  EXPECT_EQ(AskServerTime(check_, {}, Deadline::In(20s)), 784111777);
  EXPECT_EQ(Attempt(), "passed");
  EXPECT_EQ(Attempt(), "passed");
  site_.reset();
  EXPECT_TRUE(Eventually([&] { return Attempt() == "unreachable"; }));
  proxy_.reset();
  EXPECT_EQ(Attempt(), "proxy_failed");
}

TEST_F(SiteProtocolsLab, TheConfigurationCheckWaitsForTheFirstResultOfACheck) {
  WriteText(files_ / "checks.yml", "checks: [{name: wiki, tcp: '127.0.0.1:" + std::to_string(site_port_) + "'}]");
  const Finished checked =
      RunCommand({EXPORTER, "--check-config=connect", "--config.file=" + files_ / "checks.yml"}, Deadline::In(60s));
  EXPECT_NE(checked.output.find("1 of 1 target is ok"), std::string::npos) << checked.output;
}

}  // namespace protocols_lab_test
