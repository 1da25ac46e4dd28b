#include "common/app/app.h"

#include <gtest/gtest.h>

#include "common/json.h"
#include "tests/common/exporting.h"

// Main() as a real process: tests/common/test_exporter.cc.

using namespace std::chrono_literals;

namespace app_test {

const std::string kSuccess = "sentinel_exporter_config_last_reload_successful";

TEST(App, AnswersQuestions) {
  Process help(Words({"-h"})), version(Words({"--version"})), list(Words({"--list-metrics"})),
      json(Words({"--list-metrics=json"}));
  EXPECT_EQ(help.Await(), 0);
  for (auto flag : {"--web.listen-address", "--web.telemetry-path", "--web.enable-lifecycle",
                    "--config.file", "--check-config", "--list-metrics[=json]", "--state.dir",
                    "--log.level", "--log.format", "--version"})
    EXPECT_NE(help.Out().find(flag), std::string::npos) << flag;
  EXPECT_NE(help.Out().find("print this help and exit\n"), std::string::npos) << help.Out();  // off by default
  EXPECT_TRUE(help.Out().ends_with("  TEST_TARGETS  their names\n  TEST_LINES    how many\n")) << help.Out();
  EXPECT_EQ(version.Await(), 0);
  EXPECT_TRUE(version.Out().starts_with("test-exporter 0.10.0 (revision ")) << version.Out();
  EXPECT_EQ(list.Await(), 0);
  EXPECT_NE(list.Out().find("| `test_exporter_value` | gauge | line | Lines of a target. |\n"),
            std::string::npos);
  EXPECT_NE(list.Out().find("`sentinel_exporter_scrape_duration_seconds` | histogram"),
            std::string::npos);
  EXPECT_EQ(json.Await(), 0);
  EXPECT_TRUE(Json::Parse(json.Out()).ok());
}

TEST(App, RefusesAWrongCommandLine) {
  for (auto& [argument, error] : std::vector<std::pair<std::string, std::string>>{
           {"--web.config=x", "unknown flag --web.config"},
           {"stray", "unexpected argument 'stray'"},
           {"--log.level=loud", "--log.level must be debug, info, warn or error, not 'loud'"},
           {"--log.format=xml", "--log.format must be logfmt or json, not 'xml'"},
           {"--check-config=all", "--check-config takes connect or no value, not 'all'"},
           {"--list-metrics=xml", "takes json or no value"},
           {"--web.telemetry-path=metrics", "must begin with /"}}) {
    Process process(Words({argument}));
    EXPECT_EQ(process.Await(), 2) << argument;
    EXPECT_NE(process.Err().find(error), std::string::npos) << process.Err();
    EXPECT_EQ(process.Out(), "");
  }
}

TEST(App, ChecksAConfiguration) {
  TemporaryDirectory directory;
  WriteText(directory / "good.yml", "targets: [a]\n");
  WriteText(directory / "bad.yml", "tragets: [a]\ndelay: often\n");
  Process good(Words({"--check-config", "--config.file=" + directory / "good.yml"}));
  Process bad(Words({"--check-config", "--config.file=" + directory / "bad.yml"}));
  Process none(Words({"--check-config", "--config.file=" + directory / "none.yml"}));
  Process empty(Words({"--check-config"}));
  EXPECT_EQ(good.Await(), 0);
  EXPECT_EQ(bad.Await(), 1);
  EXPECT_NE(bad.Err().find("bad.yml:1:1: unknown key 'tragets'"), std::string::npos) << bad.Err();
  EXPECT_NE(bad.Err().find("bad.yml:2:8: delay: not a duration"), std::string::npos) << bad.Err();
  EXPECT_EQ(none.Await(), 1);
  EXPECT_EQ(empty.Await(), 0);
}

TEST(App, SaysWhatAConfigurationWatchesAndWhatItAnswers) {
  TemporaryDirectory directory;
  WriteText(directory / "fine.yml", "targets: [a, b]\ndiscover: yes\n");
  WriteText(directory / "refused.yml", "targets: [a]\nrefused: yes\n");
  const std::string fine = "--config.file=" + directory / "fine.yml";
  Process watched(Words({"--config.check", fine})), asked(Words({"--check-config=connect", fine})),
      refused(Words({"--check-config=connect", "--config.file=" + directory / "refused.yml"}));
  EXPECT_EQ(watched.Await(), 0);
  EXPECT_EQ(watched.Out(),
            "  a\n  b\n"
            "the configuration is valid; --check-config=connect also queries the servers\n");
  EXPECT_EQ(asked.Await(), 0);
  EXPECT_EQ(asked.Out(),
            "  a\n  b\n\n  test  a: ok\n  test  b: ok\n  test  discovered: ok\n"
            "  It works\n3 of 3 targets are ok: the configuration is valid\n");
  EXPECT_EQ(refused.Await(), 1);
  EXPECT_EQ(refused.Out(),
            "  a\n\n  test  a: wrong password\n  It works\n0 of 1 target is ok: the configuration is valid, but see the problems above\n");
}

TEST(App, SaysWhatItDidNotAskAndWhatFollows) {
  TemporaryDirectory directory;
  WriteText(directory / "idle.yml", "targets: [a]\nidle: yes\n");
  WriteText(directory / "down.yml", "targets: [a]\ndown: yes\n");
  Process idle(Words({"--check-config=connect", "--config.file=" + directory / "idle.yml"})),
      down(Words({"--check-config=connect", "--config.file=" + directory / "down.yml"}));
  EXPECT_EQ(idle.Await(), 0);
  EXPECT_EQ(idle.Out(), "  a\n\n  test  a: not polled\n  It works\n0 of 1 target is ok, 1 was not polled: the configuration is valid\n");
  EXPECT_EQ(down.Await(), 1);
  EXPECT_EQ(down.Out(),
            "  a\n\n  test  a: ok\n  It works\n1 of 1 target is ok: the configuration is valid, but see the problems above\n");
}

TEST(App, TheCheckFailsOnlyForTimeoutsThatLast) {
  TemporaryDirectory directory;
  WriteText(directory / "busy.yml", "targets: [a]\ntimeouts: 5\n");
  WriteText(directory / "hung.yml", "targets: [a]\ntimeouts: 1000\n");
  Process busy(Words({"--check-config=connect", "--config.file=" + directory / "busy.yml"}));
  Process hung(Words({"--check-config=connect", "--config.file=" + directory / "hung.yml"}));
  EXPECT_EQ(busy.Await(), 0) << busy.Out();
  EXPECT_EQ(hung.Await(Deadline::In(60s)), 1) << hung.Out();
}

TEST(App, ReadsVariablesIfThereIsNoFile) {
  const Environment given = {{"TEST_TARGETS", " a$b, \"c\"d , 'e',"}, {"TEST_LINES", ""}};
  Process checked(Words({"--check-config"}), given);
  EXPECT_EQ(checked.Await(), 0);
  EXPECT_TRUE(checked.Out().starts_with("  a$b\n  \"c\"d\n  e\n")) << checked.Out();
}

TEST(App, DoesNotStartWithoutAGoodConfigurationOrAPort) {
  TemporaryDirectory directory;
  WriteText(directory / "bad.yml", "x: 1\ny: 2\n");
  Process bad(
      Words({"--config.file=" + directory / "bad.yml", "--web.listen-address=127.0.0.1:0"}));
  EXPECT_EQ(bad.Await(), 1);
  EXPECT_NE(bad.Err().find("unknown key 'x'"), std::string::npos);
  EXPECT_NE(bad.Err().find("unknown key 'y'"), std::string::npos);
  Listener taken = Listen("127.0.0.1", 0, 1);
  Process second(Words({"--web.listen-address=127.0.0.1:" + std::to_string(taken.port)}));
  EXPECT_EQ(second.Await(), 1);
  EXPECT_NE(second.Err().find(std::to_string(taken.port)), std::string::npos) << second.Err();
}

TEST(App, HasItsRoutes) {
  Exporting e("targets: [a]\n", {"--web.telemetry-path=/m"});
  ASSERT_GT(e.port(), 0) << e.Log();
  EXPECT_TRUE(Eventually([&] { return Ask(e.port(), "/-/ready").code == 200; }));
  EXPECT_EQ(Ask(e.port(), "/health/ready").code, 200);
  EXPECT_EQ(Ask(e.port(), "/-/healthy").code, 200);
  EXPECT_EQ(Ask(e.port(), "/health/live").code, 200);
  EXPECT_EQ(Ask(e.port(), "/m", "HEAD").code, 200);
  EXPECT_EQ(Ask(e.port(), "/m", "POST").code, 405);
  EXPECT_EQ(Ask(e.port(), "/m", "DELETE").code, 405);
  EXPECT_NE(Ask(e.port(), "/m", "POST").head.find("\r\nAllow: GET, HEAD\r\n"), std::string::npos);
  EXPECT_NE(Ask(e.port(), "/m").head.find("\r\nVary: Accept, Accept-Encoding\r\n"), std::string::npos);
  EXPECT_EQ(Ask(e.port(), "/metrics").code, 404);
  EXPECT_EQ(Ask(e.port(), "/unheard-of", "POST").code, 405);
  auto health = Ask(e.port(), "/health");
  EXPECT_TRUE(health.body.starts_with("{\"status\":\"ok\",\"version\":\"0.10.0\",\"revision\":\"")) << health.body;
  EXPECT_NE(health.head.find("application/json"), std::string::npos);
  auto status = Ask(e.port(), "/");
  EXPECT_NE(status.head.find("text/html"), std::string::npos);
  EXPECT_NE(status.body.find("a &lt;b&gt;story&lt;/b&gt;"), std::string::npos);
  for (auto* name : {"/runbooks/PostgresNoLeader", "/runbooks/PostgresNoLeader.md"})
    EXPECT_TRUE(Ask(e.port(), name).body.starts_with("# PostgresNoLeader\n")) << name;
  EXPECT_TRUE(Ask(e.port(), "/runbooks/procedures/site-lost.md").body.starts_with("# A site is lost"));
  EXPECT_EQ(Ask(e.port(), "/runbooks/nonsense").code, 404);
  EXPECT_NE(Ask(e.port(), "/runbooks/").body.find("\nPostgresNoLeader\n"), std::string::npos);
  auto text = Ask(e.port(), "/m");
  EXPECT_NE(text.head.find("text/plain; version=0.0.4"), std::string::npos);
  auto open = Ask(e.port(), "/m", "GET", "Accept: application/openmetrics-text;version=1.0.0\r\n");
  EXPECT_NE(open.head.find("application/openmetrics-text; version=1.0.0"), std::string::npos);
  EXPECT_TRUE(open.body.ends_with("# EOF\n"));
}

TEST(App, CountsRequestsByBoundedNames) {
  Exporting e("targets: [a]\n");
  ASSERT_GT(e.port(), 0) << e.Log();
  for (auto path : {"/one", "/two", "/three"}) Ask(e.port(), path, path[1] == 'o' ? "GET" : "POST");
  Ask(e.port(), "/-/healthy");
  e.Text();
  auto page = e.Text();
  std::string requests = "sentinel_exporter_http_requests_total";
  EXPECT_EQ(ValueOf(page, requests + "{handler=\"/metrics\",code=\"200\"}"), "1");
  EXPECT_EQ(ValueOf(page, requests + "{handler=\"/-/healthy\",code=\"200\"}"), "1");
  EXPECT_EQ(ValueOf(page, requests + "{handler=\"other\",code=\"404\"}"), "1");
  EXPECT_EQ(ValueOf(page, requests + "{handler=\"other\",code=\"405\"}"), "2");
  EXPECT_EQ(page.find("\"/two\""), page.npos);
  EXPECT_EQ(ValueOf(page, "sentinel_exporter_scrape_duration_seconds_count"), "1");
}

TEST(App, IsNotReadyBeforeTheFirstLooksAndObeysTheScrapeTimeout) {
  Exporting e("targets: [a, b]\ndelay: 30s\n");
  ASSERT_GT(e.port(), 0) << e.Log();
  EXPECT_TRUE(Eventually([&] { return Ask(e.port(), "/-/ready").code == 200; }));
  Instant begin = Clock::now();
  auto answer = Ask(e.port(), "/metrics", "GET", "X-Prometheus-Scrape-Timeout-Seconds: 1\r\n");
  EXPECT_LT(Clock::now() - begin, 5s);
  EXPECT_GE(Clock::now() - begin, 900ms);
  EXPECT_EQ(answer.code, 200);
  EXPECT_EQ(
      ValueOf(answer.body, "sentinel_exporter_collector_success{collector=\"test\",target=\"a\"}"),
      "0");
}

TEST(App, ReloadsBySignalAndKeepsTheOldSetWhenItMust) {
  Exporting e("targets: [a]\n");
  ASSERT_GT(e.port(), 0) << e.Log();
  EXPECT_TRUE(e.Shows("test_exporter_value{target=\"a\""));
  e.Configure("targets: [a, b]\n");
  e.Signal(SIGHUP);
  EXPECT_TRUE(e.Shows("test_exporter_value{target=\"b\""));
  EXPECT_EQ(ValueOf(e.Text(), kSuccess), "1");
  EXPECT_EQ(ValueOf(e.Text(), "test_exporter_loads"), "2");  // the judge lives on
  e.Configure("targets: [c]\nnonsense: 1\nrubbish: 2\n");
  e.Signal(SIGHUP);
  EXPECT_TRUE(e.Says("unknown key 'nonsense'"));
  EXPECT_TRUE(e.Says("unknown key 'rubbish'"));
  EXPECT_TRUE(e.Shows(kSuccess + " 0"));
  EXPECT_NE(Ask(e.port(), "/").body.find("unknown key &#39;rubbish&#39;"), std::string::npos);
  EXPECT_NE(e.Text().find("test_exporter_value{target=\"b\""), std::string::npos);
  EXPECT_EQ(e.Text().find("test_exporter_value{target=\"c\""), std::string::npos);
}

TEST(App, ReloadsByPostIfAllowed) {
  Exporting e("targets: [a]\n", {"--web.enable-lifecycle"});
  ASSERT_GT(e.port(), 0) << e.Log();
  EXPECT_EQ(Ask(e.port(), "/-/reload").code, 405);
  e.Configure("targets: [b]\n");
  EXPECT_EQ(Ask(e.port(), "/-/reload", "POST").code, 200);
  EXPECT_NE(e.Text().find("test_exporter_value{target=\"b\""), std::string::npos);
  e.Configure("targets: [b]\nnonsense: 1\n");
  auto bad = Ask(e.port(), "/-/reload", "POST");
  EXPECT_EQ(bad.code, 500);
  EXPECT_NE(bad.body.find("config.yml:2:1: unknown key 'nonsense'"), std::string::npos) << bad.body;
  EXPECT_EQ(ValueOf(e.Text(), kSuccess), "0");
  e.Configure("targets: [b]\n");
  EXPECT_EQ(Ask(e.port(), "/-/reload", "POST").code, 200);
  EXPECT_EQ(ValueOf(e.Text(), kSuccess), "1");
  Exporting forbidden("targets: [a]\n");
  EXPECT_EQ(Ask(forbidden.port(), "/-/reload", "POST").code, 403);
}

TEST(App, WatchesWhatItsJudgesDiscover) {
  Exporting e("targets: [a]\ndiscover: true\n");
  ASSERT_GT(e.port(), 0) << e.Log();
  EXPECT_TRUE(e.Shows("test_exporter_value{target=\"discovered\""));
  EXPECT_TRUE(e.Says("targets=2"));
}

TEST(App, LogsWhatItWatchesAndWhatHappened) {
  Exporting e("targets: [a, b]\n");
  ASSERT_GT(e.port(), 0) << e.Log();
  EXPECT_TRUE(e.Says("config.yml targets=2 state=")) << e.Log();
  EXPECT_TRUE(e.Says("level=warn msg=\"a <b>story</b>\" at=\"9 Sep 2001 01:46 UTC\""));
}

}  // namespace app_test
