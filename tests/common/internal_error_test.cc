#include "common/system/internal_error.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <stdexcept>

#include "common/forecast/without.h"
#include "common/http/server.h"
#include "tests/common/exporting.h"
#include "tests/common/scraping.h"

using namespace std::chrono_literals;

namespace internal_error_test {

using testing::HasSubstr;

const Metric kRendered("test_internal_error_rendered", Type::kGauge, "Rendered by a judge.", "group");

[[noreturn]] void Bug() { throw std::out_of_range("vector::at"); }

TEST(InternalError, IsCountedAndLoggedOnce) {
  const long before = InternalErrorCount();
  testing::internal::CaptureStderr();
  EXPECT_EQ(Contain("testing", Bug), absl::InternalError("internal error while testing: vector::at"));
  EXPECT_TRUE(absl::IsInternal(Contain("testing", [] { throw 7; })));
  const std::string log = testing::internal::GetCapturedStderr();
  EXPECT_THAT(log, HasSubstr("level=error msg=\"internal error while testing\" error=vector::at"));
  EXPECT_THAT(log, testing::Not(HasSubstr("unknown exception")));
  EXPECT_TRUE(Contain("testing", [] {}).ok());
  EXPECT_EQ(InternalErrorCount(), before + 2);
}

TEST(InternalError, IsTheResultOfReadingTheEndOfAnEmptyList) {
  std::vector<int> list = {1, 2};
  EXPECT_EQ(&LastOf(list), &list.back());
  list.clear();
  EXPECT_TRUE(absl::IsInternal(Contain("reading a list", [&] { LastOf(list) = 3; })));
}

TEST(InternalError, MakesOnlyItsOwnForecastUnknown) {
  const auto check = [](const FailedSet& gone, Checklist& list) {
    list.Met("leader", "pg3 is the leader.", kFromConfiguration);
    list.ExpectNoFailover("No impact.");
    if (gone.Has("pg1")) Bug();
  };
  const auto forecasts =
      ForecastEach(Service({"postgres", "main"}), {{"pg1", "", ""}, {"pg2", "", ""}}, Instant(), check);
  EXPECT_EQ(forecasts.at(0).after, After::kUnknown);
  EXPECT_THAT(forecasts.at(0).why, HasSubstr("internal error"));
  EXPECT_EQ(forecasts.at(1).after, After::kWorks);
}

TEST(InternalError, FailsAPollWhichIsThenRepeated) {
  Gate repeated;
  int looks = 0;
  const auto look = [&](const Deadline&) {
    if (++looks == 1) Bug();
    repeated.Open();
    return Next();
  };
  Scraper scraper;
  scraper.Set({OneGroup("g", MakeTarget(
                                 "a", [](const Deadline&, Samples&) -> absl::Status { Bug(); }, look))});
  ASSERT_TRUE(repeated.Wait());
  const std::string page = scraper.Scrape(Deadline::In(1min), Format::kText);
  EXPECT_EQ(
      ValueOf(page, R"(sentinel_exporter_collector_failures_total{collector="fake",target="a",reason="internal"})"),
      "2");
}

struct TestJudge : Judge {
  explicit TestJudge(std::string group) : name(std::move(group)) {}
  void SetHooks(Hooks) override {}
  void Show(const Now&, Samples& out) override {
    if (name == "buggy") Bug();
    out.Add(kRendered, {name}, 1);
  }
  std::vector<Report> Reports(const Now&) override {
    if (name == "buggy") Bug();
    Report report;
    report.now.grade = Grade::kGood;
    return {report};
  }
  std::vector<Story> News() override { return {}; }
  absl::Status Restore(const std::string&, const Now&) override { return {}; }
  std::string name;
};

TEST(InternalError, MakesOnlyThePagesOfItsOwnGroupUnknown) {
  const auto no_targets = [] { return std::vector<Target>(); };
  Scraper scraper;
  scraper.Set({{"buggy", std::make_shared<TestJudge>("buggy"), no_targets},
               {"fine", std::make_shared<TestJudge>("fine"), no_targets}});
  EXPECT_EQ(ValueOf(scraper.Scrape(Deadline::In(1min), Format::kText), R"(test_internal_error_rendered{group="fine"})"),
            "1");
  const std::vector<Report> reports = scraper.Reports(Now::Read());
  ASSERT_EQ(reports.size(), 2u);
  EXPECT_EQ(reports[0].now.grade, Grade::kUnknown);
  EXPECT_EQ(reports[0].next.survival, Survival::kUnknown);
  EXPECT_EQ(reports[1].now.grade, Grade::kGood);
}

TEST(InternalError, IsAnsweredWithStatus500) {
  const auto server = HttpServer::Start("127.0.0.1:0", [](const HttpRequest& request) {
    if (request.path == "/") Bug();
    return HttpResponse{.body = "", .pieces = [](const TextSink&) { Bug(); }};
  });
  ASSERT_TRUE(server.ok()) << server.status();
  const int port = (*server)->port();
  EXPECT_EQ(Ask(port, "/").code, 500);
  EXPECT_EQ(Ask(port, "/pieces").code, 500);
  EXPECT_EQ(Ask(port, "/pieces", "GET", "Accept-Encoding: gzip\r\n").code, 500);
}

TEST(InternalError, MakesAReportUnknownInTheConfigurationCheck) {
  TemporaryDirectory directory;
  WriteText(directory / "bug.yml", "targets: [a]\nbug: reports\n");
  Process check(Words({"--check-config=connect", "--config.file=" + directory / "bug.yml"}));
  EXPECT_EQ(check.Await(), 1);
  EXPECT_THAT(check.Out(), HasSubstr("a: ok\n  the/group: The state of the/group is unknown"));
}

TEST(InternalError, RejectsAConfigurationAtTheStartAndInItsCheck) {
  TemporaryDirectory directory;
  WriteText(directory / "bug.yml", "bug: load\n");
  for (const char* flag : {"--check-config", "--web.listen-address=127.0.0.1:0"}) {
    Process exporter(Words({flag, "--config.file=" + directory / "bug.yml"}));
    EXPECT_EQ(exporter.Await(), 1) << flag;
    EXPECT_THAT(exporter.Err(), HasSubstr("internal error")) << flag;
  }
}

TEST(InternalError, CountsAsAFailedReload) {
  Exporting exporter("targets: [a]\n", {"--web.enable-lifecycle"});
  exporter.Configure("bug: load\n");
  EXPECT_EQ(Ask(exporter.port(), "/-/reload", "POST").code, 500);
  EXPECT_EQ(ValueOf(exporter.Text(), "sentinel_exporter_config_last_reload_successful"), "0");
}

}  // namespace internal_error_test
