// The rules that need no diagnosis, on seeded courses of events.
#include <random>

#include <gtest/gtest.h>

#include "exporters/redis-sentinel/answer_error.h"
#include "tests/exporters/redis-sentinel/single_server.h"
#include "tests/exporters/redis-sentinel/watcher.h"
#include "tests/support/downtime.h"

namespace undiagnosed_property_test {

TEST(RedisUndiagnosed, VanishedDataIsReportedIfItIsMeantToLast) {
  struct SetUp {
    std::string persistence;
    bool aof;
    std::optional<bool> snapshots;  // Absent if the exporter may not read the settings.
    std::string after[3];           // The cause after a restart, a flush and an eviction.
  };
  const std::vector<SetUp> set_ups = {{"", false, false, {"", "", ""}},
                                      {"", false, true, {"undeclared_loss", "flushed", "undeclared_loss"}},
                                      {"", false, std::nullopt, {"undeclared_loss", "flushed", "undeclared_loss"}},
                                      {"", true, false, {"lost_data", "flushed", "undeclared_loss"}},
                                      {"none", true, true, {"", "", ""}},
                                      {"rdb", false, true, {"lost_data", "flushed", "lost_data"}},
                                      {"aof", true, false, {"lost_data", "flushed", "lost_data"}}};
  for (unsigned seed = 0; seed < 210; ++seed) {
    std::mt19937 random(seed);
    const SetUp& set_up = set_ups.at(seed % set_ups.size());
    const unsigned removal = seed % 3;
    SingleServer server(set_up.persistence);
    server.Saves(set_up.aof, set_up.snapshots);
    const auto keys = static_cast<long long>(10 + random() % 100'000);
    server.info.databases = {{0, keys, static_cast<long long>(random() % 2) * keys / 4}};
    server.Run(10);
    ASSERT_EQ(server.Faults(), "") << "seed " << seed;

    if (random() % 2 == 0) server.RestartExporter(static_cast<double>(random() % 1000));
    if (removal == 0) server.RestartEmpty();
    if (removal == 1) server.info.flushes_total = 1;
    if (removal == 2) server.info.evicted_keys_total = keys;
    server.info.databases = {{0, 1, 0}};
    server.Run(10);
    if (random() % 2 == 0) server.RestartExporter(static_cast<double>(random() % 100));
    server.Run(static_cast<int>(kReloadSeconds) + static_cast<int>(random() % 3400));

    const std::string faults = server.Faults().substr(server.Faults().rfind(',') + 1);  // "evicted" may precede it.
    EXPECT_EQ(faults.substr(0, faults.find(' ')), set_up.after[removal]) << "seed " << seed;
    EXPECT_EQ(server.Status().now.grade, faults.empty() ? Grade::kGood : Grade::kWarn) << "seed " << seed;

    const auto ending = random() % 3;
    if (ending == 0) server.RestoreKeys({{0, keys * 2 / 3, 0}});
    if (ending == 1) server.Accept(NowAt(server.end).unix_seconds);
    if (ending == 2) server.Declare("none");
    server.Run(60);
    EXPECT_EQ(server.Faults(), "") << "seed " << seed;
    server.Declare(set_up.persistence);
    server.RestartExporter();
    server.Run(5);
    EXPECT_EQ(server.Faults(), "") << "seed " << seed;
  }
}

// Plays the pattern, and checks the share of downtime and the status page. `play` lets one second pass.
void ExpectJudged(const OutagePattern& pattern, const std::function<const Service&(int)>& play,
                  const std::function<ReportCard()>& card) {
  for (int second = 1; second <= pattern.end_seconds; ++second) {
    const Service& service = play(second);
    const Now now = NowAt(second + 0.9);
    ASSERT_EQ(Misjudged(pattern, service.RecentDowntime(now), second), "");
    if (second % 20 != 0 || second < pattern.settled_seconds || pattern.expected == Frequency::kRare) continue;
    const ReportCard shown = card();
    const bool is_red = pattern.expected == Frequency::kOften || service.Summary(now).up == false;
    ASSERT_EQ(shown.grade, is_red ? Grade::kDown : Grade::kWarn) << pattern.name << ", at " << second << " s";
    ASSERT_TRUE(!is_red || shown.title.find("is down") != std::string::npos) << shown.title;
    const auto has_share = [](auto& row) { return row.second.find("% of the last 10 min") != std::string::npos; };
    ASSERT_TRUE(std::ranges::any_of(shown.rows, has_share)) << pattern.name << ", at " << second << " s";
  }
}

TEST(RedisUndiagnosed, AServerThatIsOftenDownIsDownHoweverItFails) {
  const absl::Status full = ErrorOf("ERR max number of clients reached");
  const std::vector<absl::Status> errors = {SystemError(k1, ECONNREFUSED),
                                            absl::DeadlineExceededError("timed out"),
                                            ErrorOf("BUSY Redis is busy running a script"),
                                            ErrorOf("DENIED protected mode"),
                                            absl::OkStatus(),
                                            full};
  for (unsigned seed = 0; seed < 60; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    const OutagePattern pattern = PatternOf(seed);
    const absl::Status& error = errors.at(seed % errors.size());
    SingleServer server;
    const auto play = [&](int second) -> const Service& {
      const bool is_down = pattern.is_down(second);
      server.error = is_down && error != full ? error : absl::OkStatus();
      server.info.aof_write_ok = !is_down || !error.ok();
      server.Run(1);
      if (error == full) server.Post(NewClientLook{k1, is_down ? full : absl::OkStatus()});
      if (seed >= 30 && second == 400) server.RestartExporter();
      return server.service();
    };
    ExpectJudged(pattern, play, [&] { return server.Status().now; });
  }
}

TEST(RedisUndiagnosed, ARouteThatIsOftenDownIsDown) {
  const std::vector<absl::StatusOr<Info>> failures = {SystemError("proxy", ECONNREFUSED),
                                                      absl::DeadlineExceededError("timed out"), ReplicaInfo()};
  for (unsigned seed = 0; seed < 30; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    const OutagePattern pattern = PatternOf(seed);
    SingleServer server;
    DeploymentOptions options = server.deployment.options();
    options.routes["mymaster"] = {"proxy", 6379};
    server.deployment.Configure(options);
    const auto play = [&](int second) -> const Service& {
      server.Run(1);
      server.Post(RouteLook{"mymaster", pattern.is_down(second) ? failures.at(seed % failures.size())
                                                                : MasterInfo(1000, "a", RunOf(k1))});
      return server.deployment.sets().at("mymaster").route()->service();
    };
    ExpectJudged(pattern, play, [&] { return server.Status().now; });
  }
}

TEST(RedisUndiagnosed, AMasterThatTheSentinelsDoNotReplaceIsOftenDown) {
  for (unsigned seed = 0; seed < 10; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    const OutagePattern pattern = PatternOf(seed);
    SimulatedSite site;
    site.nodes[1].priority = site.nodes[2].priority = 0;
    Watcher watcher(site, {}, seed);
    int tick = 0;
    const auto play = [&](int second) -> const Service& {
      for (; tick * kTick < second + 0.85; ++tick) {
        const bool is_down = pattern.is_down(tick * kTick);
        site.nodes[0].frozen = is_down && seed % 2 == 0;
        site.nodes[0].alive = !is_down || seed % 2 == 0;
        site.Tick(tick * kTick);
        watcher.Tick(tick * kTick);
      }
      return watcher.set()->service();
    };
    ExpectJudged(pattern, play, [&] { return DescribeMaster(watcher.set()->Snapshot(NowAt(tick * kTick)), "").now; });
  }
}

}  // namespace undiagnosed_property_test
