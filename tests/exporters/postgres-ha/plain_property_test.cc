// A single server or a pair without Patroni is complete, whatever its variant, and whatever then happens to it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "tests/exporters/postgres-ha/plain_servers.h"
#include "tests/exporters/postgres-ha/plain_texts.h"
#include "tests/support/simulation_stride.h"

namespace plain_property_test {

PlainServers SetUpOf(std::mt19937& random) {
  const PlainServers layouts[] = {
      PlainServers::Single(),     PlainServers::Pair(),      {{"pg1", "pgc1"}, {"pg1", "pgc1"}},
      {{"pg1", "pg2"}, {"pg1"}},  {{"pg1", "pg2"}, {"pg2"}}, PlainServers::DropIn("pg1"),
      PlainServers::DropIn("pg2")};
  PlainServers plain = layouts[random() % std::size(layouts)];
  SiteOptions& site = plain.options.sites.at(0);
  plain.has_pg_monitor = random() % 2 == 0;
  if (random() % 2 == 0) site.failover_time = std::chrono::seconds(60);
  if (random() % 2 == 0 && site.members.at(0).name == "pg1") {
    site.routes = {{RouteKind::kReadWrite, "10.0.0.9", 6432}};
    site.route_interval = std::chrono::seconds(1);
  }
  if (random() % 2 == 0 && plain.servers.size() > 1)
    for (auto& [name, server] : plain.servers) server.synchronous_standby_names = "*";
  return plain;
}

// Returns what a server reports after a random change. It may also be healthy again.
SqlLook Changed(SqlLook server, double at, std::mt19937& random) {
  constexpr Answer kFailures[] = {Answer::kRefused, Answer::kTimeout, Answer::kStarting, Answer::kDenied,
                                  Answer::kFull,    Answer::kNoWay,   Answer::kFailing};
  switch (random() % 10) {
    case 0:
    case 1:
    case 2:
      return Failed(kFailures[random() % std::size(kFailures)], random() % 2 == 0);
    case 3:
      server.start_unix_seconds = kOrigin + at;
      break;
    case 4:
      server.in_recovery = !server.in_recovery;
      server.timeline = server.in_recovery ? 1 : 2;
      [[fallthrough]];
    case 5:
      server.receiving_timeline.reset();
      server.activity.emplace();
      break;
    case 6:
      server.read_only = true;
      break;
    case 7:
      server.system_identifier = "8000";
      break;
    case 8:
      server.position = server.position.value() + 100'000;
      break;
    default:
      break;
  }
  return server;
}

TEST(PlainProperty, HealthyServersAreCompleteAndTheirPrimaryIsIndispensable) {
  for (unsigned seed = 0; seed < 200; ++seed) {
    SCOPED_TRACE(testing::Message() << "seed " << seed);
    std::mt19937 random(seed);
    PlainServers plain = SetUpOf(random);
    plain.Run(10);
    const Report page = plain.Page();
    EXPECT_EQ(page.now.grade, Grade::kGood) << page.now.title;
    EXPECT_EQ(page.next.survival, Survival::kNotJudged) << page.next.title;
    EXPECT_THAT(page.events, testing::IsEmpty());
    EXPECT_NE(plain.Candidates(), 0);
    if (plain.has_pg_monitor) {
      EXPECT_EQ(TextWith(plain.Snapshot(), {"pg_monitor"}), "");
    }
    const bool has_manager = plain.options.sites.at(0).failover_time.has_value();
    for (const Forecast& forecast : page.forecasts) {
      if (forecast.active_part.empty() || (has_manager && forecast.by == "part")) continue;
      EXPECT_GT(forecast.after, After::kTakesOver) << forecast.gone << ": " << forecast.why;
    }
  }
}

TEST(PlainProperty, NoTextSpeaksOfPartsThatTheSetUpLacks) {
  for (unsigned seed = 0; seed < 600; seed += SimulationStride()) {
    SCOPED_TRACE(testing::Message() << "seed " << seed);
    std::mt19937 random(seed);
    PlainServers plain = SetUpOf(random);
    const std::map<std::string, SqlLook> healthy = plain.servers;
    // A server that changes its role or its timeline has been promoted, and a text may say so.
    bool keeps_its_role = healthy.size() == 1 && !plain.options.sites.at(0).failover_time;
    for (int step = 0; step < 12; ++step) {
      plain.Run(1 + static_cast<int>(random() % 12));
      const ClusterSnapshot cluster = plain.Snapshot();
      ASSERT_EQ(TextOnPatroni(cluster), "") << "step " << step;
      if (keeps_its_role) {
        ASSERT_EQ(TextWith(cluster, {"failover", "fail over", "promot", "switchover"}), "") << "step " << step;
      }
      const auto& [name, original] = *std::next(healthy.begin(), static_cast<int>(random() % healthy.size()));
      plain.servers.at(name) = Changed(original, plain.at, random);
      keeps_its_role = keeps_its_role && !plain.servers.at(name).in_recovery;
      if (random() % 8 == 0) plain.RestartExporter();
    }
  }
}

}  // namespace plain_property_test
