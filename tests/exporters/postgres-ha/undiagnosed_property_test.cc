// Checks on seeded courses of events that what is often down is down, and that vanished data is reported.
#include <gtest/gtest.h>

#include <random>

#include "tests/exporters/postgres-ha/watched_cluster.h"
#include "tests/support/downtime.h"

namespace undiagnosed_property_test {

enum class Part { kLeader, kWritePort, kReadPort, kApplication };

// Returns what is wrong with the judgement of a part that fails in this pattern, or "".
std::string MisjudgedOutages(const OutagePattern& pattern, Part part, Answer failure) {
  DataSetOptions options = OneSite();
  options.sites[0].route_interval = std::chrono::seconds(1);
  options.sites[0].routes = {{RouteKind::kReadWrite, "proxy", 5432}, {RouteKind::kReadOnly, "proxy", 5433}};
  options.application.emplace().connection.user = "shop";
  DataSet set(options);
  for (int second = 0; second < pattern.end_seconds; ++second) {
    const double at = second;
    const auto seen = [&](Part polled, const SqlLook& healthy) {
      return polled == part && pattern.is_down(at) ? Failed(failure) : healthy;
    };
    const SqlLook leader = Primary(1000, 1, 7), standby = Standby(1000, 1, 8);
    DeliverSql(set, "pg1", at, 0, seen(Part::kLeader, leader));
    DeliverSql(set, "pg2", at, 0, standby);
    for (const RouteLook& look : {RouteLook{RouteKind::kReadWrite, true, seen(Part::kWritePort, leader)},
                                  RouteLook{RouteKind::kReadOnly, true, seen(Part::kReadPort, standby)}})
      Deliver(set, EvidenceOf(RouteEyeName("on-premise", look.route, true), kOnPremise, at, 0, look));
    using Check = ApplicationLook::Result;
    const Check check = part == Part::kApplication && pattern.is_down(at) ? Check::kNoConnection : Check::kWorks;
    Deliver(set, EvidenceOf("application", kOnPremise, at, 0, ApplicationLook{check, "", true}));
    if (second % 20 != 19) continue;

    const ClusterSnapshot cluster = set.Snapshot(NowAt(at));
    const Service* services[] = {&cluster.postgres, &cluster.routes.services.at(RouteKind::kReadWrite),
                                 &cluster.routes.services.at(RouteKind::kReadOnly), &cluster.client_outages.value()};
    const Downtime downtime = services[static_cast<int>(part)]->RecentDowntime(cluster.now);
    if (std::string wrong = Misjudged(pattern, downtime, at); !wrong.empty()) return wrong;
    const Grade grade = Describe(cluster).now.grade;
    const bool pages = downtime.frequency == Frequency::kOften && part != Part::kReadPort;
    if (pages ? grade != Grade::kDown : downtime.frequency != Frequency::kRare && grade == Grade::kGood)
      return pattern.name + ": the status page is too calm at " + std::to_string(second) + " s";
  }
  return "";
}

TEST(Undiagnosed, WhatIsOftenDownIsDown) {
  constexpr Answer kFailures[] = {Answer::kRefused, Answer::kTimeout, Answer::kFull};
  for (const Part part : {Part::kLeader, Part::kWritePort, Part::kReadPort, Part::kApplication})
    for (unsigned seed = 0; seed < 15; ++seed)
      EXPECT_EQ(MisjudgedOutages(PatternOf(seed), part, kFailures[seed % 3]), "")
          << "part " << static_cast<int>(part) << ", seed " << seed;
}

TEST(Undiagnosed, LocksThatKeepBlockingClientsCountFromBeforeTheyAreRecognised) {
  WatchedCluster c;
  for (int transaction = 0; transaction < 8; ++transaction) {
    c.leader().activity = Activity{.lock_queue = LockQueue{.waiting = 30, .pid = transaction + 1}};
    c.Run(70);
    c.leader().activity = Activity{};
    c.Run(50);
  }
  const ClusterSnapshot cluster = c.set->Snapshot(NowAt(c.at));
  // The first 15 s of each queue are ordinary waiting.
  EXPECT_NEAR(cluster.client_outages.value().RecentDowntime(cluster.now).ratio.value(), 55.0 / 120, 0.03);
  EXPECT_EQ(c.Page().now.title, "PostgreSQL cluster sentinel is down again and again");
}

struct Change {
  const char* name;
  bool loses_data;
  SqlLook (*server)(const WatchedCluster&, const SqlLook& old);
  double restored_bytes_per_minute = 0;
};

const Change kChanges[] = {
    {"restart", false, [](auto&, auto& old) { return old; }},
    {"pg_upgrade", false, [](auto& c, auto& old) { return c.Server("8000", 18, old.size->bytes(), *old.position); }},
    {"logical switchover", false, [](auto& c, auto& old) { return c.Server("8000", 18, 0.7 * old.size->bytes()); }},
    {"dump and restore", false, [](auto& c, auto&) { return c.Server("8000", 18, 0); }, 30e6},
    {"empty volume", true, [](auto& c, auto&) { return c.Server("8000", 15, 0); }},
    {"empty volume of a new image", true, [](auto& c, auto&) { return c.Server("8000", 18, 0); }},
    {"empty volume of an old image", true, [](auto& c, auto&) { return c.Server("8000", 14, 0); }},
    {"emptied database", true, [](auto& c, auto& old) { return c.Server("7000", 15, 0, *old.position); }},
    {"older copy", true,
     [](auto& c, auto& old) { return c.Server("7000", 15, old.size->bytes(), *old.position - 100'000); }},
    {"recovery to an earlier time", true, [](auto& c, auto& old) {
       SqlLook look = c.Server("7000", 15, old.size->bytes(), *old.position - 100'000);
       look.timeline = 2;
       return look;
     }}};

TEST(Undiagnosed, VanishedDataPagesForGoodAndAnUpgradeDoesNot) {
  for (unsigned seed = 0; seed < 8 * std::size(kChanges); ++seed) {
    std::mt19937 random(seed);
    const Change& change = kChanges[seed % std::size(kChanges)];
    SCOPED_TRACE(testing::Message() << change.name << ", seed " << seed);
    WatchedCluster c(random() % 2 == 0);
    c.options.sites[0].connection.database = "shop";
    c.set->Configure(c.options);
    c.Run(5 + static_cast<int>(random() % 60));
    if (random() % 2 == 0) c.KillExporter();
    c.Replace(change.server(c, c.leader()));
    for (int minute = 1; minute <= 20; ++minute) {
      if (!c.set || random() % 4 == 0) c.StartExporter();
      for (int survey = 0; survey < 4; ++survey) {
        c.Run(15);
        c.bytes() += change.restored_bytes_per_minute / 4;
      }
      const auto causes = c.Causes();
      const bool pages = std::ranges::any_of(causes, [](auto& cause) { return cause.ends_with("PostgresDataLost"); });
      const bool is_quiet = std::ranges::all_of(causes, [](auto& cause) { return cause.ends_with(" "); });
      ASSERT_TRUE(change.loses_data ? pages : is_quiet) << "minute " << minute;
    }
    EXPECT_EQ(c.Causes().empty(), !change.loses_data);
  }
}

}  // namespace undiagnosed_property_test
