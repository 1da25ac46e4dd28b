#include "exporters/pihole/probe/prober.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <regex>

#include "common/metric.h"
#include "exporters/pihole/eyes/api_answers.h"
#include "tests/exporters/pihole/recorded_answers.h"
#include "tests/support/page.h"

using namespace std::chrono_literals;

namespace standard_series_test {

const Instant kPolled = Instant() + 1h;

template <class T>
Part<T> Polled(const absl::StatusOr<T>& value) {
  return {std::make_shared<const T>(value.value()), kPolled, 15s};
}

ApiSnapshot RecordedApi() {
  ApiSnapshot api;
  api.summary = Polled(ReadQuerySummary(Answer::Recorded("v6/nopw_stats_summary")));
  api.blocking = Polled(ReadBlocking(Answer::Recorded("v6/blocking_disabled")));
  api.upstreams = Polled(ReadUpstreams(Answer::Recorded("v6/nopw_stats_upstreams")));
  return api;
}

Page SeriesOf(const ApiSnapshot& api, Instant now = kPolled, double unix_seconds = 0) {
  ProbePage page;
  AddStandardSeries("10.0.0.2", api, {now, unix_seconds}, page);
  return ReadPage(page.Render());
}

TEST(StandardSeries, HaveTheValuesOfTheRecordedResponses) {
  const Page page = SeriesOf(RecordedApi());
  for (auto& sample : page.samples) EXPECT_EQ(sample.labels.at("hostname"), "10.0.0.2") << sample.name;
  EXPECT_EQ(page.Get("pihole_status"), 0);
  EXPECT_EQ(page.Get("pihole_domains_being_blocked"), 100007);
  EXPECT_EQ(page.Get("pihole_dns_queries_today"), 338);
  EXPECT_EQ(page.Get("pihole_ads_blocked_today"), 115);
  EXPECT_NEAR(page.Get("pihole_ads_percentage_today").value_or(0), 34.02367, 1e-4);
  EXPECT_EQ(page.Get("pihole_querytypes", {{"type", "AAAA"}}), 39);
  EXPECT_EQ(page.Get("pihole_reply", {{"type", "nx_domain"}}), 7);
  EXPECT_EQ(page.Get("pihole_reply", {{"type", "ip"}}), 272);
  EXPECT_EQ(page.Get("pihole_forward_destinations", {{"destination", "blocklist"}}), 115);
  EXPECT_EQ(page.Get("pihole_forward_destinations", {{"destination", "cache"}}), 165);
  const Labels upstream = {{"destination", "10.99.0.1"}, {"destination_name", ""}};
  EXPECT_EQ(page.Get("pihole_forward_destinations", upstream), 57);
  EXPECT_NEAR(page.Get("pihole_forward_destinations_responsevariance", upstream).value_or(0), 0.000155, 1e-6);
}

TEST(StandardSeries, ExpireWithTheirPoll) { EXPECT_TRUE(SeriesOf(RecordedApi(), kPolled + 1min).samples.empty()); }

TEST(StandardSeries, TheLastTenMinutesAreTheLastSlotThatWasOverAtThePoll) {
  ApiSnapshot api;
  api.history = Polled(ReadHistory(Answer(R"({"history": [{"timestamp": 300, "total": 10, "blocked": 1},
      {"timestamp": 900, "total": 20, "blocked": 2}, {"timestamp": 1500, "total": 0, "blocked": 0}]})")));
  const auto queries = [&](Instant now, double unix_seconds) {
    return SeriesOf(api, now, unix_seconds).Get("pihole_queries_last_10min");
  };
  EXPECT_EQ(queries(kPolled, 599), std::nullopt);
  EXPECT_EQ(queries(kPolled, 1199), 10) << "FTL adds the next slot a minute early";
  EXPECT_EQ(queries(kPolled + 10s, 1205), 10) << "the second slot was still in progress when it was read";
  EXPECT_EQ(queries(kPolled, 1200), 20);
  EXPECT_EQ(queries(kPolled, 9000), 20) << "the Pi-hole's clock is behind";
  EXPECT_EQ(SeriesOf(api, kPolled, 1200).Get("pihole_ads_last_10min"), 2);
}

TEST(StandardSeries, AddUpUpstreamsOnOneHost) {
  ApiSnapshot api;
  api.upstreams = Polled(ReadUpstreams(
      Answer(R"({"upstreams": [{"ip": "::1", "port": 5335, "count": 3}, {"ip": "::1", "port": 5053, "count": 4}]})")));
  EXPECT_EQ(SeriesOf(api).Get("pihole_forward_destinations", {{"destination", "::1"}}), 7);
}

TEST(StandardSeries, ListsThatThePrivacyLevelHidesAreEmptyAndNoError) {
  EXPECT_TRUE(ReadTopDomains(Answer(R"({"top_domains": []})")).value().empty());
  EXPECT_TRUE(ReadTopClients(Answer(R"({"top_clients": []})")).value().empty());
  EXPECT_FALSE(ReadTopDomains(Answer(R"({"error": {}})")).ok());
}

// A query would count a name twice that both /metrics and /probe have, unless it selects by the label `pihole`.
TEST(StandardSeries, AreNotSelectedByTheRulesAndDashboards) {
  const Page page = SeriesOf(RecordedApi());
  std::string shared;
  for (const MetricBase* metric : MetricBase::Catalogue())
    if (page.Has(std::string(metric->name))) shared += (shared.empty() ? "" : "|") + std::string(metric->name);
  ASSERT_EQ(shared, "pihole_queries_cached|pihole_queries_forwarded");
  const std::regex unselective(R"(^pihole_queries_(cached|forwarded)\b(?!\{pihole!=))");
  for (auto* folder : {SOURCE_DIR "/alerts", SOURCE_DIR "/dashboards"})
    for (auto& file : std::filesystem::directory_iterator(folder)) {
      if (file.path().extension() != ".yml" && file.path().extension() != ".json") continue;
      const std::string text = ReadText(file.path());
      for (std::size_t at = 0; (at = text.find("pihole_queries_", at)) != text.npos; ++at)
        EXPECT_FALSE(std::regex_search(text.substr(at, 60), unselective)) << file.path();
    }
}

}  // namespace standard_series_test
