#include "common/scrape/scrape.h"

#include <thread>

#include <gtest/gtest.h>

#include "common/endpoint/machines.h"
#include "tests/common/scraping.h"

using namespace std::chrono_literals;

namespace scrape_test {

const Metric kValue("test_scrape_value", Type::kGauge, "A value of a fake target.", "what");

constexpr Duration kLong = 30s;  // a deadline that nothing should come near

Eye::CollectFunction Answers(double value) {
  return [value](const Deadline&, Samples& out) {
    out.Add(kValue, {"x"}, value);
    return absl::OkStatus();
  };
}

std::string Value(const std::string& target) {
  return "test_scrape_value{fake=\"" + target + "\",what=\"x\"}";
}
std::string Of(const std::string& metric, const std::string& target, const std::string& more = "") {
  return "sentinel_exporter_collector_" + metric + "{collector=\"fake\",target=\"" + target + "\"" +
         more + "}";
}

TEST(Scrape, IsCompleteWhileOneOfThreeHangs) {
  Gate gate;
  Scraper scraper;
  auto hang = [&](const Deadline&, Samples&) { return gate.Wait(), absl::OkStatus(); };
  scraper.Set({OneGroup("g", MakeTarget("a", Answers(1)), MakeTarget("b", hang),
                        MakeTarget("c", Answers(3)))});
  Instant begin = Clock::now();
  std::string page = scraper.Scrape(Deadline::In(300ms), Format::kText);
  EXPECT_GE(Clock::now() - begin, 300ms);
  EXPECT_EQ(ValueOf(page, Value("a")), "1");
  EXPECT_EQ(ValueOf(page, Value("c")), "3");
  EXPECT_EQ(ValueOf(page, Value("b")), "absent");
  EXPECT_EQ(ValueOf(page, Of("success", "a")), "1");
  EXPECT_EQ(ValueOf(page, Of("success", "b")), "0");
  EXPECT_EQ(ValueOf(page, Of("duration_seconds", "b")), "absent");  // nobody knows it yet
  EXPECT_EQ(ValueOf(page, Of("last_success_timestamp_seconds", "b")), "absent");
  gate.Open();
}

TEST(Scrape, CountsTheServersOfAGroupIfAllAreLocal) {
  absl::Status error = absl::UnavailableError("refused");
  const auto dead = [&](const Deadline&, Samples&) { return error; };
  // The group has a dead server at the first host, and perhaps one that responds.
  const auto count = [&](const std::string& host, const std::optional<std::string>& responding = {}) {
    Target a = MakeTarget("a", dead), b = MakeTarget("b", Answers(1)), c = MakeTarget("c", Answers(1));
    a.host = host;
    b.host = responding;
    c.host = "10.0.0.3";
    Scraper scraper;
    scraper.Set({OneGroup("g", std::move(a), std::move(b)), OneGroup("other", std::move(c))});
    return ValueOf(scraper.Scrape(Deadline::In(kLong), Format::kText), R"(sentinel_exporter_local_servers_up{scope="g"})");
  };
  for (auto* host : {"127.0.0.1", "localhost", "::1", "/run/postgresql", "db", "172.18.0.2"})
    EXPECT_EQ(count(host), "0") << host;
  for (auto* host : {"10.0.0.1", "db.example.org", "db.shop.svc.cluster.local"})
    EXPECT_EQ(count(host), "absent") << host;
  EXPECT_EQ(count("localhost", "db"), "1");
  EXPECT_EQ(count("localhost", "10.0.0.2"), "absent");
  DeclareMachines({{"own", "", {"db"}}, {"far"}}, "own");
  EXPECT_EQ(count("db"), "0");
  EXPECT_EQ(count("far"), "absent");
  DeclareMachines({});
  error = absl::PermissionDeniedError("wrong password");
  EXPECT_EQ(count("db"), "1");
  EXPECT_EQ(count("localhost"), "0");
}

TEST(Scrape, DoesNotWaitAgainForATargetThatDoesNotReturn) {
  Gate gate;
  std::atomic<int> calls = 0;
  Scraper scraper;
  auto hang = [&](const Deadline&, Samples&) {
    ++calls;
    gate.Wait();
    return absl::OkStatus();
  };
  scraper.Set({OneGroup("g", MakeTarget("a", Answers(1)), MakeTarget("b", hang))});
  ScrapeBrieflyUntilCalled(scraper, calls);
  Instant begin = Clock::now();
  std::string page = scraper.Scrape(Deadline::In(kLong), Format::kText);
  EXPECT_LT(Clock::now() - begin, 4s);
  EXPECT_EQ(ValueOf(page, Value("a")), "1");
  EXPECT_EQ(ValueOf(page, Of("success", "b")), "0");
  EXPECT_EQ(ValueOf(page, Of("doubted", "b")), "1");
  for (auto& state : scraper.States())
    EXPECT_EQ(state.error, state.name == "b" ? "the poll is stuck" : "");
  gate.Open();  // and it is back at the next scrape
  EXPECT_TRUE(Eventually([&] {
    return ValueOf(scraper.Scrape(Deadline::In(kLong), Format::kText), Of("success", "b")) == "1";
  }));
}

TEST(Scrape, ALateAnswerIsInNoLaterPage) {
  Gate gate;
  std::atomic<int> calls = 0;
  Scraper scraper;
  scraper.Set({OneGroup("g", MakeTarget("a", [&](const Deadline&, Samples& out) {
    int call = ++calls;
    if (call == 1) gate.Wait();
    out.Add(kValue, {call == 1 ? "old" : "x"}, call);
    return absl::OkStatus();
  }))});
  std::string first = ScrapeBrieflyUntilCalled(scraper, calls);
  EXPECT_EQ(first.find("test_scrape_value"), first.npos);
  gate.Open();
  std::string second = scraper.Scrape(Deadline::In(kLong), Format::kText);
  EXPECT_EQ(second.find("old"), second.npos);
}

// Returns whether the second scrape came soon enough to share: a busy machine may be too slow.
bool OverlappingScrapesShare() {
  Gate gate;
  std::atomic<int> calls = 0;
  Scraper scraper;
  scraper.Set({OneGroup("g", MakeTarget("a", [&](const Deadline&, Samples& out) {
    gate.Wait();
    out.Add(kValue, {"x"}, ++calls);
    return absl::OkStatus();
  }))});
  std::string one, two;
  std::thread first([&] { one = scraper.Scrape(Deadline::In(kLong), Format::kText); });
  EXPECT_TRUE(Eventually([&] { return scraper.rounds() == 1; }));
  std::thread second([&] { two = scraper.Scrape(Deadline::In(kLong), Format::kOpenMetrics); });
  bool joined = Eventually(0.9, [&] { return scraper.shared() == 1; });
  gate.Open();
  first.join();
  second.join();
  if (!joined) return false;
  EXPECT_EQ(calls, 1);
  EXPECT_EQ(ValueOf(one, Value("a")), "1");
  EXPECT_EQ(ValueOf(two, Value("a")), "1");
  EXPECT_NE(two.find("# EOF\n"), two.npos);
  EXPECT_EQ(ValueOf(two, "sentinel_exporter_scrapes_shared_total"), "1");
  EXPECT_EQ(ValueOf(scraper.Scrape(Deadline::In(kLong), Format::kText), Value("a")), "2");
  return true;
}

TEST(Scrape, ThatOverlapsSharesTheCollection) {
  bool shared = false;
  for (int attempt = 0; attempt < 10 && !shared; ++attempt) shared = OverlappingScrapesShare();
  EXPECT_TRUE(shared);
}

// What was collected long ago would be stale for a scrape that begins now.
TEST(Scrape, DoesNotShareAnOldCollection) {
  Gate gate;
  std::atomic<int> calls = 0;
  Scraper scraper;
  auto hang = [&](const Deadline&, Samples&) { return gate.Wait(), absl::OkStatus(); };
  auto count = [&](const Deadline&, Samples& out) {
    return out.Add(kValue, {"x"}, ++calls), absl::OkStatus();
  };
  scraper.Set({OneGroup("g", MakeTarget("a", count), MakeTarget("b", hang))});
  std::thread first([&] { scraper.Scrape(Deadline::In(4s), Format::kText); });
  ASSERT_TRUE(Eventually([&] { return calls == 1; }));
  Instant begin = Clock::now();
  ASSERT_TRUE(Eventually([&] { return Clock::now() - begin > 1100ms; }));
  std::string page = scraper.Scrape(Deadline::In(200ms), Format::kText);
  EXPECT_EQ(ValueOf(page, Value("a")), "2");
  gate.Open();
  first.join();
}

TEST(Scrape, DuringALookIsQueuedNotRefused) {
  Gate gate, looking;
  Scraper scraper;
  Target target = MakeTarget("a", Answers(1), [&](const Deadline&) {
    looking.Open();
    gate.Wait();
    return Next{};
  });
  target.look_deadline = kLong;
  scraper.Set({OneGroup("g", std::move(target))});
  ASSERT_TRUE(looking.Wait());
  std::string page;
  std::thread scrape([&] { page = scraper.Scrape(Deadline::In(kLong), Format::kText); });
  ASSERT_TRUE(Eventually([&] { return scraper.rounds() == 1; }));
  gate.Open();
  scrape.join();
  EXPECT_EQ(ValueOf(page, Value("a")), "1");
}

TEST(Scrape, FloodsNobody) {
  Scraper scraper;
  scraper.Set({OneGroup("g", MakeTarget("a", [](const Deadline&, Samples& out) {
    for (int i = 0; i < 20'000; ++i) out.Add(kValue, {std::to_string(i)}, i);
    return absl::OkStatus();
  }))});
  std::string page = scraper.Scrape(Deadline::In(kLong), Format::kText);
  auto series = Series(page);
  EXPECT_EQ(std::count_if(series.begin(), series.end(), [](auto& s) {
    return s.first.starts_with("test_scrape_value");
  }), 5000);
  EXPECT_EQ(series[Of("samples_dropped_total", "a")], "15000");
  EXPECT_EQ(scraper.Overflows().size(), 1u);
}

TEST(Scrape, MapsErrorsToReasons) {
  struct Case { absl::Status status; std::string reason, doubted; };
  for (const Case& c : std::vector<Case>{{absl::DeadlineExceededError("x"), "timeout", "1"},
                                         {absl::UnavailableError("x"), "unreachable", "1"},
                                         {absl::PermissionDeniedError("x"), "denied", "0"},
                                         {absl::UnauthenticatedError("x"), "denied", "0"},
                                         {absl::DataLossError("x"), "protocol", "0"},
                                         {absl::InvalidArgumentError("x"), "protocol", "0"},
                                         {absl::InternalError("x"), "internal", "0"},
                                         {absl::ResourceExhaustedError("x"), "internal", "0"}}) {
    Scraper scraper;
    scraper.Set({OneGroup("g", MakeTarget("a", [&](const Deadline&, Samples& out) {
      out.Add(kValue, {"x"}, 1);
      return c.status;
    }))});
    std::string page = scraper.Scrape(Deadline::In(kLong), Format::kText);
    EXPECT_EQ(ValueOf(page, Of("success", "a")), "0");
    EXPECT_EQ(ValueOf(page, Of("doubted", "a")), c.doubted) << c.status;
    EXPECT_EQ(ValueOf(page, Value("a")), "1");  // what it has is kept
    for (std::string reason : {"timeout", "unreachable", "denied", "protocol", "internal"})
      EXPECT_EQ(ValueOf(page, Of("failures_total", "a", ",reason=\"" + reason + "\"")),
                reason == c.reason ? "1" : "0") << c.status;
    EXPECT_EQ(scraper.States()[0].error, "x");
  }
}

struct Verdict : Judge {
  explicit Verdict(double at) : at_(at) {}
  void SetHooks(Hooks) override {}
  void Show(const Now&, Samples& out) override { out.Add(kValue, {"verdict"}, at_); }
  std::vector<Report> Reports(const Now&) override { return {{{}, {}, {}, {}, {}, std::to_string(static_cast<int>(at_))}}; }
  std::vector<Story> News() override { return {}; }
  absl::Status Restore(const std::string&, const Now&) override { return {}; }
  double at_;
};

struct LongVerdict : Verdict {
  using Verdict::Verdict;
  void Show(const Now&, Samples& out) override {
    for (int i = 0; i < at_; ++i) out.Add(kValue, {std::to_string(i)}, i);
  }
};

TEST(Scrape, ShowsTheWholeVerdictOnAHundredServices) {
  Scraper scraper;
  scraper.Set({{"g", std::make_shared<LongVerdict>(20'000), [] { return std::vector<Target>(); }}});
  std::string page = scraper.Scrape(Deadline::In(kLong), Format::kText);
  EXPECT_EQ(ValueOf(page, "test_scrape_value{what=\"19999\"}"), "19999");
}

const Metric kVerdict("ha_test_scrape_up", Type::kGauge, "A verdict of a fake service.");

struct FloodingVerdict : LongVerdict {
  using LongVerdict::LongVerdict;
  void Show(const Now& now, Samples& out) override {
    LongVerdict::Show(now, out);
    out.Add(kVerdict, 1);
  }
};

TEST(Scrape, ALimitKeepsTheVerdictAndIsReported) {
  Scraper scraper;
  Group group = OneGroup("g", MakeTarget("a", Answers(1)), MakeTarget("b", Answers(2)));
  auto verdict = std::make_shared<FloodingVerdict>(52'010);  // Each target raises the limit by 1,000.
  group.judge = verdict;
  scraper.Set({group});
  const auto value_of = [&](const std::string& series) {
    const std::string page = scraper.Scrape(Deadline::In(kLong), Format::kText);
    const std::size_t line = page.find("\n" + series + " ");
    return line == page.npos ? "absent" : ValueOf(page.substr(line + 1, 200), series);
  };
  const std::string dropped = "sentinel_exporter_collector_samples_dropped_total{collector=\"verdict\",target=\"g\"}";
  EXPECT_EQ(value_of("ha_test_scrape_up"), "1");
  EXPECT_EQ(value_of(dropped), "20");
  ASSERT_EQ(scraper.Overflows().size(), 1u);
  EXPECT_TRUE(scraper.Overflows()[0].starts_with("The last scrape lacks 10 samples of g,"));
  verdict->at_ = 10;
  EXPECT_EQ(value_of(dropped), "20");
  EXPECT_TRUE(scraper.Overflows().empty());
}

TEST(Scrape, ShowsVerdictsAndTheExportersOwn) {
  Scraper scraper([](Samples& out) { out.Add(kValue, {"self"}, 7); });
  scraper.Set({{"g", std::make_shared<Verdict>(10), [] { return std::vector<Target>(); }},
               {"h", std::make_shared<Verdict>(11), [] { return std::vector<Target>(); }}});
  std::string page = scraper.Scrape(Deadline::In(kLong), Format::kText);
  EXPECT_EQ(ValueOf(page, "test_scrape_value{what=\"self\"}"), "7");
  EXPECT_NE(page.find("test_scrape_value{what=\"verdict\"} 10\n"), page.npos);
  EXPECT_NE(page.find("test_scrape_value{what=\"verdict\"} 11\n"), page.npos);
  ASSERT_EQ(scraper.Reports({}).size(), 2u);
  EXPECT_EQ(scraper.Reports({})[1].name, "11");
}

TEST(Scrape, OfNobodyIsEmptyAndReady) {
  Scraper scraper;
  EXPECT_TRUE(scraper.ready());
  EXPECT_EQ(ValueOf(scraper.Scrape(Deadline::In(kLong), Format::kText),
                    "sentinel_exporter_scrapes_shared_total"), "0");
}

}  // namespace scrape_test
