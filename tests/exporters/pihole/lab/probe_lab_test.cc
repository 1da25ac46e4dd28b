// /discovery and /probe of pihole-exporter.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/pihole/lab/program.h"

using namespace std::chrono_literals;
using testing::HasSubstr;

namespace probe_lab_test {

std::string ConfigOf(const FakePihole& fake, const std::string& more_api_keys) {
  return "piholes:\n" + EntryOf("pi", fake, "secret" + more_api_keys) + "intervals: {fast: 1s, slow: 1s}\n";
}

Page AwaitProbe(const Program& program, const std::string& series, double value) {
  Page page;
  EXPECT_TRUE(Eventually(60, series, [&] {
    page = Fetch(program.port(), "/probe?target=pi", Deadline::In(20s));
    return page.Is(series, {{"hostname", "127.0.0.1"}}, value);
  })) << page.body;
  return page;
}

TEST(PiholeProbeLab, ReadsTopListsOnlyIfConfiguredAndReportsAStoppedPihole) {
  FakePihole fake(R"({"password": "secret"})");
  PiholeProgram program(ConfigOf(fake, ""));
  program.Await(60, "a complete poll", [](const Page& page) { return page.Has("pihole_config_items"); });
  EXPECT_FALSE(AwaitProbe(program, "pihole_status", 1).Has("pihole_top_queries"));
  EXPECT_EQ(fake.Count({"requests", "GET /api/stats/top_domains"}), 0);
  EXPECT_EQ(fake.Count({"requests", "GET /api/stats/top_clients"}), 0);
  const std::string discovery = Fetch(program.port(), "/discovery", Deadline::In(20s)).body;
  EXPECT_THAT(discovery, HasSubstr("\"instance\":\"pi\""));
  EXPECT_THAT(discovery, testing::Not(HasSubstr("\"pihole\":")));

  program.Reload(ConfigOf(fake, ", top_lists: true"));
  EXPECT_TRUE(AwaitProbe(program, "pihole_top_queries", 60).Has("pihole_top_queries", {{"domain", "example.org"}}));
  EXPECT_TRUE(AwaitProbe(program, "pihole_top_ads", 40).Has("pihole_top_ads", {{"domain", "ads.example.org"}}));
  EXPECT_TRUE(
      AwaitProbe(program, "pihole_top_sources", 338).Has("pihole_top_sources", {{"source_name", "laptop.lan"}}));
  EXPECT_GT(fake.Count({"requests", "GET /api/stats/top_domains"}), 0);
  EXPECT_EQ(program.Scrape().body.find("laptop.lan"), std::string::npos);

  fake.Kill();
  EXPECT_EQ(AwaitProbe(program, "pihole_up", 0).samples.size(), 1u);
}

TEST(PiholeProbeLab, AScrapeReadsTheStatisticsAlsoAfterAReload) {
  FakePihole fake(R"({"password": "secret"})");
  const auto config = [&](const std::string& more_api_keys) {
    return "piholes:\n" + EntryOf("pi", fake, "secret, top_lists: true" + more_api_keys) +
           "intervals: {fast: 1h, slow: 1h}\n";
  };
  PiholeProgram program(config(""));
  int count = 1000;
  for (const char* more_api_keys : {"", ", timeout: 9s", ", timeout: 9s"}) {
    program.Reload(config(more_api_keys));
    AwaitProbe(program, "pihole_up", 1);
    const std::string text = std::to_string(++count);
    fake.Tell(R"({"bodies": {"/api/stats/summary": {"queries": {"total": )" + text +
              R"(}}, "/api/stats/top_clients": {"clients": [{"ip": "10.0.0.7", "count": )" + text + "}]}}}");
    AwaitProbe(program, "pihole_dns_queries_today", count);
    AwaitProbe(program, "pihole_top_sources", count);
  }
  EXPECT_EQ(fake.Count({"connections_most_open"}), 1);
}

TEST(PiholeProbeLab, ATopListThatHangsDelaysNoOtherSeries) {
  FakePihole fake(R"({"password": "secret"})");
  PiholeProgram program("piholes:\n" + EntryOf("pi", fake, "secret, top_lists: true, timeout: 30s") +
                        "intervals: {fast: 1h, slow: 1h}\n");
  AwaitProbe(program, "pihole_top_sources_blocked", 115);
  fake.Tell(
      R"({"faults": {"/api/stats/top_clients": "hang"}, "bodies": {"/api/stats/summary": {"queries": {"total": 7}}}})");
  Page page;
  ASSERT_TRUE(Eventually(60, "a poll hangs", [&] {
    page = Fetch(program.port(), "/probe?target=pi", Deadline::In(20s));
    return fake.Count({"statuses", "hang"}) > 0;
  }));
  EXPECT_EQ(page.Get("pihole_dns_queries_today"), 7);
  fake.Kill();  // The exporter need not wait for the timeout before it exits.
}

}  // namespace probe_lab_test
