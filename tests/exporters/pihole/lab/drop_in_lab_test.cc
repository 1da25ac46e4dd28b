// The flags and series of eko/pihole-exporter 1.4, which Debian does not have.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>

#include "common/text/strings.h"
#include "tests/exporters/pihole/lab/program.h"
#include "tests/support/loopback.h"

namespace drop_in_lab_test {

using namespace std::chrono_literals;
using testing::HasSubstr;

// All of them are gauges. pihole_up is this exporter's addition.
const std::set<std::string> kSeries = {
    "pihole_ads_blocked_today{hostname}",
    "pihole_ads_last_10min{hostname}",
    "pihole_ads_percentage_today{hostname}",
    "pihole_clients_ever_seen{hostname}",
    "pihole_dns_queries_all_types{hostname}",
    "pihole_dns_queries_today{hostname}",
    "pihole_domains_being_blocked{hostname}",
    "pihole_forward_destinations{destination,destination_name,hostname}",
    "pihole_forward_destinations_responsetime{destination,destination_name,hostname}",
    "pihole_forward_destinations_responsevariance{destination,destination_name,hostname}",
    "pihole_queries_cached{hostname}",
    "pihole_queries_forwarded{hostname}",
    "pihole_queries_last_10min{hostname}",
    "pihole_querytypes{hostname,type}",
    "pihole_reply{hostname,type}",
    "pihole_request_rate{hostname}",
    "pihole_status{hostname}",
    "pihole_top_ads{domain,hostname}",
    "pihole_top_queries{domain,hostname}",
    "pihole_top_sources{hostname,source,source_name}",
    "pihole_top_sources_blocked{hostname,source,source_name}",
    "pihole_unique_clients{hostname}",
    "pihole_unique_domains{hostname}",
    "pihole_up{hostname}"};

class PiholeDropInLab : public testing::Test {
 protected:
  void Start(std::vector<std::string> flags, const FakePihole& dns) {
    flags.insert(flags.begin(), {EXPORTER, "--web.listen-address=127.0.0.1:0", "-port", std::to_string(port_)});
    exporter_.emplace(flags, Environment{{"SENTINEL_DNS", "127.0.0.1:" + std::to_string(dns.dns_port())}});
  }

  Page AwaitSeries(const std::string& name, const Labels& labels, double value) {
    Page page;
    EXPECT_TRUE(Eventually(60, name,
                           [&] {
                             page = Fetch(port_, "/metrics", Deadline::In(20s));
                             return page.Is(name, labels, value);
                           }))
        << page.body << exporter_->Output();
    return page;
  }

  const int port_ = Listen("127.0.0.1", 0, 1).port;
  std::optional<Process> exporter_;
};

TEST_F(PiholeDropInLab, TakesEveryFlagAndServesEverySeries) {
  std::string clients;
  for (int i = 0; i < 200; ++i)
    clients +=
        (i == 0 ? R"({"count": 7, "ip": "10.0.0.)" : R"(, {"count": 7, "ip": "10.0.0.)") + std::to_string(i) + "\"}";
  const FakePihole fake(R"({"password": "secret", "bodies": {"/api/stats/top_clients": {"clients": [)" + clients +
                        "]}}}");
  const TemporaryDirectory directory;
  WriteText(directory / "password", "secret\n");
  Start({"-pihole_hostname", "127.0.0.1", "-pihole_protocol", "http", "-pihole_port", std::to_string(fake.http_port()),
         "-pihole_password=", "-pihole_password_file", directory / "password", "-timeout", "10s", "-top_clients_count",
         "100", "-bind_addr", "127.0.0.1", "-skip_tls_verification", "-log_level", "warn", "-debug"},
        fake);
  const Page page = AwaitSeries("pihole_top_sources_blocked", {{"source_name", "laptop.lan"}}, 115);
  std::set<std::string> series = Shapes(page);
  std::erase_if(series, [](const std::string& each) { return !each.starts_with("pihole_"); });
  EXPECT_EQ(series, kSeries);
  for (const std::string& each : kSeries)
    EXPECT_THAT(page.body, HasSubstr("# TYPE " + each.substr(0, each.find('{')) + " gauge\n"));
  for (const std::string_view type : SplitWords("unknown no_data nx_domain cname ip domain rr_name serv_fail refused "
                                                "not_imp other dnssec none blob"))
    EXPECT_TRUE(page.Has("pihole_reply", {{"type", std::string(type)}})) << type;
  EXPECT_EQ(page.All("pihole_top_sources").size(), 100u);
  for (const char* ignored : {"-log_level of eko", "-debug of eko"}) EXPECT_THAT(exporter_->Err(), HasSubstr(ignored));
  EXPECT_EQ(RunCommand({EXPORTER, "-version"}, Deadline::In(60s)).code, 0);
}

TEST_F(PiholeDropInLab, TheHealthCheckAsksTheExporterAndNotThePihole) {
  FakePihole fake;
  const auto check = [&](const std::string& host) {
    return RunCommand({EXPORTER, "-healthcheck"}, Deadline::In(60s),
                      {{"PORT", std::to_string(port_)}, {"BIND_ADDR", host}});
  };
  EXPECT_EQ(check("").code, 1);
  Start({"-pihole_hostname=127.0.0.1", "-pihole_port=" + std::to_string(fake.http_port()), "-bind_addr=127.0.0.1"},
        fake);
  fake.Kill();
  AwaitSeries("pihole_up", {}, 0);
  for (const char* host : {"", "0.0.0.0", "::", "127.0.0.1"}) EXPECT_EQ(check(host).code, 0) << host;
  EXPECT_EQ(RunCommand({EXPORTER, "--healthcheck", "-port", std::to_string(port_)}, Deadline::In(60s)).code, 0);
  EXPECT_THAT(check("127.0.0.2").output, HasSubstr("the health check failed"));
  exporter_->Signal(SIGSTOP);
  EXPECT_EQ(check("").code, 1);
}

TEST_F(PiholeDropInLab, APiholeThatHangsLosesOnlyItsOwnSeries) {
  FakePihole first, second;
  const std::string first_port = std::to_string(first.http_port()), second_port = std::to_string(second.http_port());
  Start({"-pihole_hostname=127.0.0.1,127.0.0.1", "-pihole_port=" + first_port + "," + second_port,
         "-bind_addr=127.0.0.1"},
        second);
  const Labels of_first = {{"hostname", "127.0.0.1:" + first_port}},
               of_second = {{"hostname", "127.0.0.1:" + second_port}};
  for (const Labels& each : {of_first, of_second}) AwaitSeries("pihole_status", each, 1);
  first.Freeze();
  EXPECT_TRUE(Eventually(60, "the first Pi-hole is down", [&] {
    const Page page = Fetch(port_, "/metrics", Deadline::In(20s));
    EXPECT_EQ(page.Get("pihole_status", of_second), 1);
    return page.Is("pihole_up", of_first, 0);
  }));
  first.Thaw();
  AwaitSeries("pihole_status", of_first, 1);
}

}  // namespace drop_in_lab_test
