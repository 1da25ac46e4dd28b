#include <gtest/gtest.h>

#include <atomic>
#include <cmath>
#include <future>

#include "common/app/probe_routes.h"
#include "common/gzip.h"
#include "common/http/client.h"
#include "common/scrape/probe_page.h"
#include "common/scrape/probe_set.h"
#include "tests/common/exporting.h"
#include "tests/support/files.h"
#include "tests/support/tls_peer.h"

using namespace std::chrono_literals;

namespace probe_test {

constexpr ProbeMetric kCommits{"db_commits", ProbeType::kCounter, "Commits."};

TEST(ProbePage, GroupsSamplesByName) {
  constexpr ProbeMetric kLatency{"db_latency", ProbeType::kSummary, "Latency."};
  ProbePage page;
  page.Add(kCommits, {{"db", "a"}}, 1);
  page.Add(kLatency, {{"quantile", "0.5"}}, 0.25);
  page.Add({"db_age", ProbeType::kUntyped, "Age."}, 3);
  page.Add(kCommits, {{"db", "b"}, {"user", ""}}, 2);
  page.AddPart(kLatency, "_count", {}, 4);
  EXPECT_EQ(page.Render(),
            "# HELP db_age Age.\n# TYPE db_age untyped\ndb_age 3\n"
            "# HELP db_commits Commits.\n# TYPE db_commits counter\n"
            "db_commits{db=\"a\"} 1\ndb_commits{db=\"b\",user=\"\"} 2\n"
            "# HELP db_latency Latency.\n# TYPE db_latency summary\n"
            "db_latency{quantile=\"0.5\"} 0.25\ndb_latency_count 4\n");
}

TEST(ProbePage, StaysValidWhateverAServerReports) {
  ProbePage page;
  page.Add({"1st.setting\n", ProbeType::kGauge, "Two\nlines."}, {{"v", "a\"\n\xff"}}, 1);
  page.Add({"1st-setting ", ProbeType::kCounter, "Other."}, {{"v", "a\"\n\xff"}}, 2);
  EXPECT_EQ(page.Render(),
            "# HELP _1st_setting_ Two\\nlines.\n# TYPE _1st_setting_ gauge\n"
            "_1st_setting_{v=\"a\\\"\\n\xef\xbf\xbd~53b339bf11df\"} 1\n");
}

TEST(ProbePage, CommonLabelsYieldToThoseOfASample) {
  ProbePage page;
  page.SetCommonLabels({{"db", "all"}, {"env", "\""}});
  page.Add(kCommits, 1);
  page.Add(kCommits, {{"db", "a"}}, 2);
  EXPECT_TRUE(page.Render().ends_with("db_commits{db=\"all\",env=\"\\\"\"} 1\ndb_commits{db=\"a\",env=\"\\\"\"} 2\n"));
}

TEST(ProbePage, LongNamesStayDifferent) {
  ProbePage page;
  for (const char* end : {"1", "2"}) page.Add(kCommits, {{"db", std::string(2000, 'x') + end}}, 1);
  EXPECT_EQ(ReadPage(page.Render()).samples.size(), 2u);
}

TEST(ProbePage, LimitsSamplesAndLabelValues) {
  ProbePage page;
  page.Add(kCommits, {{"db", std::string(2000, 'x')}}, 1);
  EXPECT_EQ(ReadPage(page.Render()).samples.at(0).labels.at("db").size(), ProbePage::kMaxLabelValueBytes);
  for (std::size_t i = 1; i < ProbePage::kMaxSamples; ++i) page.Add(kCommits, {{"db", std::to_string(i)}}, 1);
  EXPECT_FALSE(page.truncated());
  page.Add(kCommits, 1);
  EXPECT_TRUE(page.truncated());
}

TEST(ProbePage, LimitsBytes) {
  ProbePage page;
  const std::string padding(1000, 'x');
  for (int i = 0; i < 70'000; ++i) page.Add(kCommits, {{"db", std::to_string(i) + padding}}, 1);
  EXPECT_TRUE(page.truncated());
  EXPECT_NEAR(static_cast<double>(page.Render().size()), ProbePage::kMaxBytes, 1100);
}

TEST(ProbePage, APartThatDoesNotFitLeavesNoTrace) {
  constexpr ProbeMetric kAge{"db_age", ProbeType::kGauge, "Age."};
  ProbePage page;
  page.Add(kCommits, {{"db", "kept"}}, 1);
  const std::string before = page.Render();
  EXPECT_FALSE(page.AddWhole([&] {
    page.Add(kCommits, {{"db", "kept"}}, 2);
    EXPECT_TRUE(page.AddWhole([&] { page.Add(kAge, 3); }));
    for (std::size_t i = 0; i < ProbePage::kMaxSamples; ++i) page.Add(kCommits, {{"db", std::to_string(i)}}, 1);
  }));
  EXPECT_EQ(page.Render(), before);
  EXPECT_FALSE(page.truncated());
  EXPECT_TRUE(page.AddWhole([&] { page.Add(kAge, 4); }));
  EXPECT_THAT(page.Render(), testing::HasSubstr("\ndb_age 4\n"));
}

TEST(ProbePage, AFullPageStillReportsAnOmission) {
  ProbePage page;
  for (std::size_t i = 0; i < ProbePage::kMaxSamples; ++i) page.Add(kCommits, {{"db", std::to_string(i)}}, 1);
  page.AddAlways({"db_complete", ProbeType::kGauge, "Complete."}, {{"db", "a"}}, 0);
  EXPECT_THAT(page.Render(), testing::HasSubstr("\ndb_complete{db=\"a\"} 0\n"));
}

TEST(ProbePage, TablesJoinTheFamiliesOfTheirMetrics) {
  constexpr ProbeMetric kMetrics[] = {kCommits, {"db_age", ProbeType::kGauge, "Age."}};
  const auto table = std::make_shared<ProbeTable>(kMetrics);
  table->AddRow(std::vector<ProbeLabel>{{"db", "b"}}, {2, 3});
  table->AddRow(std::vector<ProbeLabel>{{"db", "b"}}, {4, 5});
  table->AddRow(std::vector<ProbeLabel>{{"db", "c"}}, {NAN, 6});
  ProbePage page;
  page.AddTable(table);
  page.Add(kCommits, {{"db", "a"}}, 1);
  EXPECT_EQ(page.Render(),
            "# HELP db_age Age.\n# TYPE db_age gauge\ndb_age{db=\"b\"} 3\ndb_age{db=\"c\"} 6\n"
            "# HELP db_commits Commits.\n# TYPE db_commits counter\n"
            "db_commits{db=\"a\"} 1\ndb_commits{db=\"b\"} 2\n");
}

TEST(ProbePage, LargeTableIsWrittenAndCompressedInPieces) {
  const auto table = std::make_shared<ProbeTable>(std::span(&kCommits, 1));
  for (int i = 0; i < 20'000; ++i) table->AddRow(std::vector<ProbeLabel>{{"db", std::to_string(i)}}, {1.0 * i});
  ProbePage page;
  page.AddTable(table);
  const std::string text = page.Render();
  EXPECT_EQ(std::ranges::count(text, '{'), 20'000);
  page.Write([&](std::string_view piece) { EXPECT_LT(piece.size(), text.size() / 2); });
  EXPECT_EQ(Gunzip(GzipPieces([&](const TextSink& sink) { page.Write(sink); })), text);
}

// Lets a test decide when a probe ends.
struct Gate {
  std::atomic<int> calls = 0;
  std::atomic<bool> open = false;
};

class GatedProber : public Prober {
 public:
  explicit GatedProber(std::shared_ptr<Gate> gate) : gate_(std::move(gate)) {}
  absl::Status Probe(const Deadline&, ProbePage& out) override {
    out.Add(kCommits, ++gate_->calls);
    EXPECT_TRUE(Eventually(120, [&] { return gate_->open.load(); }));
    return absl::OkStatus();
  }

 private:
  const std::shared_ptr<Gate> gate_;
};

Group GatedGroup(const std::string& name, const std::shared_ptr<Gate>& gate) {
  return {name, nullptr, nullptr, [=] {
            std::vector<ProbeTarget> targets(1);
            targets[0].name = name;
            targets[0].Make<GatedProber>(gate);
            return targets;
          }};
}

TEST(ProbeSet, ARunningProbeIsNotRepeatedAndBlocksNothingElse) {
  const auto slow = std::make_shared<Gate>();
  const auto quick = std::make_shared<Gate>();
  quick->open = true;
  ProbeSet probes;
  probes.Set({GatedGroup("slow", slow), GatedGroup("quick", quick)});
  auto first = std::async(std::launch::async, [&] { return probes.Probe("slow", Deadline::In(120s)); });
  ASSERT_TRUE(Eventually(60, [&] { return slow->calls == 1; }));

  EXPECT_TRUE(absl::IsDeadlineExceeded(probes.Probe("slow", Deadline::In(1ms)).status()));
  EXPECT_TRUE(probes.Probe("quick", Deadline::In(60s)).ok());
  probes.Set({});
  EXPECT_TRUE(absl::IsNotFound(probes.Probe("slow", Deadline::In(60s)).status()));

  slow->open = true;
  EXPECT_EQ(ReadPage(first.get().value()->Render()).Get("db_commits"), 1);
  EXPECT_EQ(slow->calls, 1);
}

TEST(ProbeSet, ConcurrentRequestsAllGetAPage) {
  const auto gate = std::make_shared<Gate>();
  ProbeSet probes;
  probes.Set({GatedGroup("a", gate)});
  std::vector<std::future<absl::StatusOr<ProbeSet::SharedPage>>> requests;
  for (int i = 0; i < 8; ++i)
    requests.push_back(std::async(std::launch::async, [&] { return probes.Probe("a", Deadline::In(120s)); }));
  EXPECT_TRUE(Eventually(60, [&] { return gate->calls > 0; }));
  gate->open = true;
  for (auto& request : requests) EXPECT_TRUE(ReadPage(request.get().value()->Render()).Has("db_commits"));
}

TEST(ProbeSet, TheFirstTargetOfANameCounts) {
  const auto first = std::make_shared<Gate>();
  const auto second = std::make_shared<Gate>();
  first->open = true;
  second->open = true;
  ProbeSet probes;
  probes.Set({GatedGroup("a", first), GatedGroup("a", second)});
  EXPECT_TRUE(probes.Probe("a", Deadline::In(60s)).ok());
  EXPECT_EQ(first->calls, 1);
  EXPECT_EQ(second->calls, 0);
}

bool Discovers(const Exporting& exporter, const std::string& name) {
  return Eventually(60, [&] {
    return Ask(exporter.port(), "/discovery").body.find("\"instance\":\"" + name + "\"") != std::string::npos;
  });
}

TEST(Discovery, ListsEachTargetAtTheRequestedAddress) {
  Exporting exporter("targets: ['main/a \"b\"']\n");
  ASSERT_TRUE(Eventually(60, [&] { return Ask(exporter.port(), "/discovery").code == 200; })) << exporter.Log();
  const Answer answer = Ask(exporter.port(), "/discovery");
  EXPECT_NE(answer.head.find("Content-Type: application/json\r\n"), std::string::npos);
  EXPECT_EQ(answer.body,
            R"([{"targets":["localhost"],"labels":{"__metrics_path__":"/probe","__param_target":"main/a \"b\"",)"
            R"("instance":"main/a \"b\"","group":"the/group"}}])"
            "\n");
  EXPECT_EQ(Ask(exporter.port(), "/probe?module=x&target=main%2Fa+%22b%22").code, 200);
}

TEST(Discovery, AcceptsOnlyAnAddressAsHost) {
  Exporting exporter("targets: [a]\n");
  ASSERT_TRUE(Discovers(exporter, "a"));
  const auto response_for = [&](const std::string& host_line) {
    const Deadline deadline = Deadline::In(60s);
    auto socket = Dial("127.0.0.1", exporter.port(), deadline).value();
    Send(socket, "GET /discovery HTTP/1.0\r\n" + host_line + "\r\n", deadline);
    std::string text;
    Receive(socket, text, deadline, [](auto&) { return false; });
    return text;
  };
  for (const std::string host : {"monitor-1.example.org:10061", "[::1]:10061", "my_exporter"})
    EXPECT_NE(response_for("Host: " + host + "\r\n").find("[\"" + host + "\"]"), std::string::npos) << host;
  for (const char* line : {"", "Host: a/b\r\n", "Host: a\"b\r\n", "Host: user@a\r\n", "Host: :1\r\n", "Host: a:x\r\n"})
    EXPECT_TRUE(response_for(line).starts_with("HTTP/1.1 400")) << line;
}

TEST(Discovery, FollowsDiscoveryAndReloads) {
  Exporting exporter("targets: [a, b]\ndiscover: true\n");
  ASSERT_TRUE(Discovers(exporter, "discovered"));
  const auto calls = [&] { return ReadPage(Ask(exporter.port(), "/probe?target=a").body).Get("usual_probes"); };
  EXPECT_EQ(calls(), 1);

  exporter.Configure("targets: [a, c]\n");
  exporter.Signal(SIGHUP);
  ASSERT_TRUE(Discovers(exporter, "c"));
  EXPECT_EQ(Ask(exporter.port(), "/probe?target=b").code, 404);
  EXPECT_EQ(calls(), 2);  // The prober was kept.

  exporter.Configure("targets: [a, d]\nlines: 2\n");
  exporter.Signal(SIGHUP);
  ASSERT_TRUE(Discovers(exporter, "d"));
  EXPECT_EQ(calls(), 1);  // Its arguments have changed.
}

TEST(Discovery, ServesNoIncompleteListWhileStarting) {
  Exporting exporter("targets: [a]\nlook: 1h\n");
  EXPECT_EQ(Ask(exporter.port(), "/discovery").code, 503);
  EXPECT_EQ(Ask(exporter.port(), "/probe?target=later").code, 503);
  EXPECT_EQ(Ask(exporter.port(), "/probe?target=a").code, 200);  // A probe does not wait for the poll.
  exporter.Kill();
}

TEST(Discovery, ServesNoEmptyList) {
  HttpRequest request;
  request.host = "exporter:10061";
  EXPECT_EQ(DiscoveryResponse(ProbeSet(), request, /*discovering=*/false).code, 503);
}

TEST(Discovery, RespectsTheWebConfiguration) {
  const Certificate certificate("IP:127.0.0.1");
  const TemporaryDirectory directory;
  WriteText(directory / "web.yml",
            std::string("tls_server_config: {cert_file: ") + certificate.cert_file() +
                ", key_file: " + certificate.key_file() +
                "}\n"
                "basic_auth_users: {prometheus: $2b$04$abcdefghijklmnopqrstuu2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW}\n");
  Exporting exporter("targets: [a]\n", {"--web.config.file=" + (directory / "web.yml")});
  const std::string address = "127.0.0.1:" + std::to_string(exporter.port());
  HttpOptions options;
  options.tls.ca_file = certificate.cert_file();
  const auto get = [&](const std::string& path) {
    return HttpClient(options).Get("https://" + address + path, Deadline::In(60s)).value();
  };
  EXPECT_EQ(get("/discovery").code, 401);
  EXPECT_EQ(get("/probe?target=a").code, 401);
  options.user = "prometheus";
  options.password = {"secret", ""};
  ASSERT_TRUE(Eventually(60, [&] { return get("/discovery").code == 200; }));
  const std::string body = get("/discovery").body;
  EXPECT_NE(body.find("[\"" + address + "\"]"), std::string::npos) << body;
  EXPECT_NE(body.find("\"__scheme__\":\"https\""), std::string::npos) << body;
  EXPECT_EQ(get("/probe?target=a").code, 200);
}

TEST(Probe, ExplainsAWrongRequest) {
  Exporting exporter("targets: [a]\n");
  ASSERT_TRUE(Discovers(exporter, "a"));
  for (const char* path : {"/probe", "/probe?target=", "/probe?other=a"})
    EXPECT_EQ(Ask(exporter.port(), path).code, 400) << path;
  const Answer unknown = Ask(exporter.port(), "/probe?target=postgres://app:hunter2@db");
  EXPECT_EQ(unknown.code, 404);
  EXPECT_EQ(unknown.body, "unknown target: /discovery lists the targets\n");
  EXPECT_EQ(Ask(exporter.port(), "/probe?target=a", "POST").code, 405);
}

TEST(Probe, IsSeparateFromMetrics) {
  Exporting exporter("targets: [a]\nlines: 200\n");
  EXPECT_EQ(exporter.Text().find("usual_"), std::string::npos);
  const Answer answer = Ask(exporter.port(), "/probe?target=a", "GET", "Accept: application/openmetrics-text\r\n");
  EXPECT_NE(answer.head.find("Content-Type: text/plain; version=0.0.4"), std::string::npos);
  EXPECT_EQ(ReadPage(answer.body).Get("usual_probes"), 1);  // The scrape of /metrics did not call the prober.
  EXPECT_EQ(answer.body.find("test_exporter_"), std::string::npos);
  EXPECT_EQ(exporter.Text().find("usual_"), std::string::npos);
  const Answer compressed = Ask(exporter.port(), "/probe?target=a", "GET", "Accept-Encoding: gzip\r\n");
  EXPECT_NE(compressed.head.find("Content-Encoding: gzip"), std::string::npos);
}

TEST(Probe, EndsAtTheScrapeTimeoutAndReportsTheError) {
  Exporting exporter("targets: [a]\ndelay: 5s\n");
  const Answer answer = Ask(exporter.port(), "/probe?target=a", "GET", "X-Prometheus-Scrape-Timeout-Seconds: 0.1\r\n");
  EXPECT_EQ(answer.code, 200);
  EXPECT_TRUE(answer.body.starts_with("# error: \"no response\\nin time\"\n# HELP")) << answer.body;
  EXPECT_EQ(ReadPage(answer.body).Get("usual_up"), 0);
  EXPECT_TRUE(exporter.Says("probe failed"));
}

}  // namespace probe_test
