#include <thread>

#include <gtest/gtest.h>

#include "tests/common/exporting.h"

// How Main() ends, and what survives it.

using namespace std::chrono_literals;

namespace app_stop_test {

const std::string kWritable = "sentinel_exporter_state_directory_writable";

TEST(Stop, DeliversTheScrapeInFlightAndNoOther) {
  for (int signal : {SIGTERM, SIGINT}) {
    Exporting e("targets: [a]\ndelay: 1900ms\nlines: 4000\n");
    ASSERT_GT(e.port(), 0) << e.Log();
    ASSERT_TRUE(Eventually([&] { return Ask(e.port(), "/-/ready").code == 200; }));
    Answer inflight;
    Instant begin = Clock::now();
    std::thread scrape([&] { inflight = Ask(e.port(), "/metrics"); });
    // It has begun when it is the only one that has not been counted.
    ASSERT_TRUE(Eventually([&] { return Clock::now() - begin > 300ms; }));
    e.Signal(signal);
    EXPECT_TRUE(e.Says("stopping"));
    EXPECT_EQ(Ask(e.port(), "/-/ready").code, 503);
    EXPECT_EQ(Ask(e.port(), "/metrics").code, 503);
    EXPECT_EQ(Ask(e.port(), "/-/healthy").code, 200);
    EXPECT_NE(Ask(e.port(), "/health").body.find("\"draining\""), std::string::npos);
    scrape.join();
    EXPECT_EQ(e.AwaitEnd(), 0);
    EXPECT_EQ(inflight.code, 200);  // with as many bytes as it said
    EXPECT_NE(inflight.body.find("test_exporter_value{target=\"a\",line=\"3999\"}"),
              std::string::npos);
    EXPECT_LT(Clock::now() - begin, 8s);
  }
}

TEST(Stop, ComesAtOnceWhenNothingIsInFlight) {
  Exporting e("targets: [a]\n");
  ASSERT_GT(e.port(), 0) << e.Log();
  Instant begin = Clock::now();
  e.Signal(SIGTERM);
  EXPECT_EQ(e.AwaitEnd(), 0);
  EXPECT_LT(Clock::now() - begin, 3s);
}

TEST(Stop, LetsTargetsLeaveButWaitsASecondAtMost) {
  for (auto [leave, left] : {std::pair("100ms", true), std::pair("1h", false)}) {
    Exporting e("targets: [a, b, c]\nleave: " + std::string(leave) + "\n");
    ASSERT_GT(e.port(), 0) << e.Log();
    ASSERT_TRUE(Eventually([&] { return Ask(e.port(), "/-/ready").code == 200; }));
    Instant begin = Clock::now();
    e.Signal(SIGTERM);
    EXPECT_EQ(e.AwaitEnd(), 0);
    EXPECT_LT(Clock::now() - begin, 3s);
    std::string log = e.Log();
    std::size_t times = 0;
    for (std::size_t at = 0; (at = log.find("msg=left", at)) != log.npos; ++at) ++times;
    EXPECT_EQ(times, left ? 3u : 0u) << log;
  }
}

// Leave.* show that the wait ends at the deadline that it is given.
// Waits for the first look: it is under way once it has left its facts on the disk.
bool Looks(const TemporaryDirectory& state) {
  return Eventually([&] {
    return std::filesystem::exists(state / "test-exporter-the_2fgroup.json");
  });
}

TEST(Stop, AwaitsTheLookInFlight) {
  TemporaryDirectory state;
  Exporting e("targets: [a]\nlook: 3s\nleave: 1ms\n", {"--state.dir=" + state.path()});
  ASSERT_TRUE(Looks(state)) << e.Log();
  e.Signal(SIGTERM);
  EXPECT_EQ(e.AwaitEnd(), 0);
  EXPECT_NE(e.Log().find("msg=left"), std::string::npos) << e.Log();
}

TEST(Stop, EndsAtOnceWhenAskedAgainWhileItWaitsForALook) {
  for (int signal : {SIGTERM, SIGINT}) {
    TemporaryDirectory state;
    Exporting e("targets: [a]\nlook: 1h\n", {"--state.dir=" + state.path()});
    ASSERT_TRUE(Looks(state)) << e.Log();
    e.Signal(SIGTERM);
    ASSERT_TRUE(e.Says("waiting for the polls")) << e.Log();
    const Instant begin = Clock::now();
    e.Signal(signal);
    EXPECT_EQ(e.AwaitEnd(), 0);
    EXPECT_LT(Clock::now() - begin, 2s);
  }
}

TEST(Facts, SurviveARestart) {
  TemporaryDirectory state;
  {
    Exporting e("targets: [a, b, c]\n", {"--state.dir=" + state.path()});
    ASSERT_GT(e.port(), 0) << e.Log();
    ASSERT_TRUE(Eventually([&] { return Ask(e.port(), "/-/ready").code == 200; }));
    EXPECT_EQ(ValueOf(Ask(e.port(), "/metrics").body, kWritable), "1");
    e.Signal(SIGTERM);
    EXPECT_EQ(e.AwaitEnd(), 0);
  }
  EXPECT_TRUE(std::filesystem::exists(state / "test-exporter-the_2fgroup.json"));
  Exporting again("targets: [a]\n", {}, {{"STATE_DIRECTORY", state.path() + ":/elsewhere"}});
  ASSERT_GT(again.port(), 0) << again.Log();
  EXPECT_EQ(ValueOf(Ask(again.port(), "/metrics").body, "test_exporter_looks_before"), "3");
}

TEST(Facts, ThatAreDamagedAreForgotten) {
  TemporaryDirectory state;
  WriteText(state / "test-exporter-the_2fgroup.json", "{{{");
  Exporting e("targets: [a]\n", {"--state.dir=" + state.path()});
  ASSERT_GT(e.port(), 0) << e.Log();
  EXPECT_TRUE(e.Says("not a number"));
  EXPECT_EQ(ValueOf(Ask(e.port(), "/metrics").body, "test_exporter_looks_before"), "0");
  const std::string log = e.Log();
  const std::size_t kept = log.find("kept_as=") + 8;
  EXPECT_EQ(ReadText(log.substr(kept, log.find('\n', kept) - kept)), "{{{") << log;
  EXPECT_TRUE(Eventually([&] {  // and written anew
    return ReadText(state / "test-exporter-the_2fgroup.json") == "1";
  }));
}

TEST(Facts, WithoutAWritableDirectoryAreAWarningAndAMetric) {
  TemporaryDirectory state;
  WriteText(state / "file", "");
  Exporting e("targets: [a, b, c]\n", {"--state.dir=" + state / "file/below"});
  ASSERT_GT(e.port(), 0) << e.Log();
  ASSERT_TRUE(Eventually([&] { return Ask(e.port(), "/-/ready").code == 200; }));
  EXPECT_EQ(ValueOf(Ask(e.port(), "/metrics").body, kWritable), "0");
  e.Signal(SIGTERM);
  EXPECT_EQ(e.AwaitEnd(), 0);
  std::string log = e.Log();
  const std::string warning = "cannot save outages";
  std::size_t first = log.find(warning);
  ASSERT_NE(first, log.npos);
  EXPECT_EQ(log.find(warning, first + 1), log.npos) << log;
}

TEST(Facts, PassToASuccessorThatOverlaps) {
  TemporaryDirectory state;
  const std::string file = state / "test-exporter-the_2fgroup.json";
  Exporting first("targets: [a, b, c]\n", {"--state.dir=" + state.path()});
  ASSERT_TRUE(Eventually([&] { return ReadText(file) == "3"; })) << first.Log();
  Exporting second("targets: [a]\n", {"--state.dir=" + state.path()});
  ASSERT_GT(second.port(), 0) << second.Log();
  EXPECT_TRUE(second.Says("Another test-exporter saves its state in " + state.path()));
  EXPECT_NE(Ask(second.port(), "/").body.find("Another test-exporter saves"), std::string::npos);
  second.Reload("targets: [a, b]\n");
  const std::string page = second.Text();
  EXPECT_EQ(ValueOf(page, "test_exporter_looks_before"), "3");
  EXPECT_EQ(ValueOf(page, kWritable), "0");
  EXPECT_EQ(ValueOf(first.Text(), kWritable), "1");
  EXPECT_EQ(ReadText(file), "3");

  first.Terminate();
  EXPECT_TRUE(Eventually([&] { return ReadText(file) == "5"; })) << "It saves without a further change.";
  EXPECT_TRUE(second.Shows("\n" + kWritable + " 1"));
  EXPECT_EQ(Ask(second.port(), "/").body.find("Another test-exporter saves"), std::string::npos);
}

TEST(Facts, ThatASuccessorCannotReadStayWithThePredecessor) {
  TemporaryDirectory state;
  const std::string file = state / "test-exporter-the_2fgroup.json";
  Exporting first("targets: [a]\n", {"--state.dir=" + state.path()});
  ASSERT_TRUE(Looks(state)) << first.Log();
  WriteText(file, "of a later version");
  Exporting second("targets: [a]\n", {"--state.dir=" + state.path()});
  EXPECT_TRUE(second.Says("kept_as=" + file));
  EXPECT_EQ(ReadText(file), "of a later version");
}

TEST(Facts, WithoutADirectoryAreNoMetric) {
  Exporting e("targets: [a]\n");
  ASSERT_GT(e.port(), 0) << e.Log();
  EXPECT_EQ(ValueOf(Ask(e.port(), "/metrics").body, kWritable), "absent");
}

}  // namespace app_stop_test
