// A server is identified by what it reports about itself, not by its name in Patroni, its site or its address.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>
#include <tuple>

#include "tests/exporters/postgres-ha/replay.h"
#include "tests/support/report.h"

using namespace std::chrono_literals;

namespace verdict_names_test {

using testing::HasSubstr;

struct Server {
  std::string name, host;
  SqlLook look;
};

PatroniMember Listed(const Server& s) {
  PatroniMember m;
  m.name = s.name;
  m.role = s.look.in_recovery ? "replica" : "leader";
  m.state = s.look.in_recovery ? "streaming" : "running";
  m.host = s.host;
  m.port = 5432;
  m.api_url = "http://" + s.host + ":8008";
  return m;
}

// A cluster whose members are discovered only through Patroni.
struct Cluster {
  DataSet set;
  std::vector<Server> servers = {};    // Patroni lists them
  std::vector<std::string> gone = {};  // hosts that do not answer

  // Each site's Patroni lists all members, and each known member is polled by SQL.
  void Run(double from, double to) {
    for (double t = from; t < to - 1e-9; t += 0.25) {
      if (std::fmod(t, 2) == 0)
        for (auto& site : set.options().sites) List(site, t);
      Members known = set.members().all();
      for (auto& [id, member] : known) {
        SqlLook look = Failed(Answer::kRefused);
        for (auto& s : servers)
          if (s.host == member.address.host && !testing::Value(gone, testing::Contains(s.host))) look = s.look;
        if (look.answer == Answer::kAnswered && look.position) *look.position += static_cast<long long>(t * 100);
        Evidence e{{PostgresEyeName(id), At(t + 0.01), At(t + 0.012)}, id, look};
        set.Step(e, NowAt(t + 0.012));
      }
    }
  }
  void List(const SiteOptions& site, double t) {
    PatroniLook look;
    look.alive = look.has_cluster = true;
    look.asked = site.patroni.empty() ? "" : site.patroni[0].substr(7);
    for (auto& s : servers) look.members.push_back(Listed(s));
    set.Step({{"patroni " + site.name, At(t), At(t + 0.001)}, {site.name, ""}, look}, NowAt(t + 0.001));
  }
  std::vector<std::string> Names() const {
    std::vector<std::string> names;
    for (auto& [id, member] : set.members().all()) names.push_back(id.site + "/" + id.name);
    return names;
  }
};

DataSetOptions FoundByPatroni(std::vector<std::pair<std::string, std::string>> sites) {
  DataSetOptions options = TwoSites();
  options.sites.resize(sites.size());
  for (std::size_t i = 0; i < sites.size(); ++i) {
    options.sites[i].name = sites[i].first;
    options.sites[i].patroni = {"http://" + sites[i].second + ":8008"};
    options.sites[i].members.clear();
  }
  return options;
}

// Patroni's official image names a member after its container, so a recreated container has a new name.
TEST(Names, RecreatedAndPromotedStandbyIsOneServer) {
  Cluster c{DataSet(FoundByPatroni({{"home", "10.0.0.1"}})),
            {{"a01b", "10.0.0.1", Primary(1000, 1, 11)}, {"ffee", "10.0.0.2", Standby(1000, 1, 12)}},
            {}};
  c.Run(0, 20);
  c.servers[1] = {"e4cd", "10.0.0.2", Standby(1000, 1, 20)};
  c.Run(20, 40);
  EXPECT_EQ(c.Names(), (std::vector<std::string>{"home/a01b", "home/e4cd"}));
  c.servers[0].look = Standby(1000, 2, 41);
  c.servers[1].look = Primary(1000, 2, 20);
  c.Run(40, 60);
  const Headline line = c.set.postgres().Summary(NowAt(59.9));
  EXPECT_EQ(line.up, true);
  EXPECT_EQ(line.holder, "e4cd");
  EXPECT_FALSE(line.split_brain);
  EXPECT_EQ(c.set.postgres().failovers().size(), 1u);
}

std::vector<std::string> Targets(const DataSet& set) {
  std::vector<std::string> targets;
  for (auto& server : set.discovered().all()) targets.push_back(server.name + " " + server.address);
  return targets;
}

Cluster ThreeMembers() {
  return {DataSet(FoundByPatroni({{"home", "10.0.0.1"}})),
          {{"pg1", "10.0.0.1", Primary(1000, 1, 11)},
           {"pg2", "10.0.0.2", Standby(1000, 1, 12)},
           {"pg3", "10.0.0.3", Standby(1000, 1, 13)}},
          {}};
}

TEST(DiscoveryTargets, KeepAMemberThatCrashedOrWasStopped) {
  for (const bool shut_down : {false, true}) {
    Cluster c = ThreeMembers();
    c.Run(0, 10);
    const int revision = c.set.targets_revision();
    c.servers[2].look = Failed(Answer::kRefused, shut_down);
    c.Run(10, 12);
    c.servers.pop_back();
    c.Run(12, 20);
    EXPECT_EQ(Targets(c.set).size(), 3u);
    EXPECT_EQ(c.set.targets_revision(), revision);
  }
}

TEST(DiscoveryTargets, KeepACrashedMemberAcrossRestartsUntilItIsForgotten) {
  Cluster c = ThreeMembers();
  c.Run(0, 10);
  c.servers.pop_back();
  c.servers[1].host = "10.0.0.9";
  const double forget_after = Seconds(c.set.options().forget_after);
  for (const double at : {20.0, forget_after}) {
    const std::string saved = c.set.Save(NowAt(at));
    c.set = ThreeMembers().set;
    ASSERT_TRUE(c.set.Restore(saved, NowAt(at)).ok());
    EXPECT_EQ(Targets(c.set).size(), 3u);
    c.Run(at, at + 10);
    EXPECT_THAT(Targets(c.set), testing::ElementsAre("pg1 10.0.0.1:5432", "pg2 10.0.0.9:5432", "pg3 10.0.0.3:5432"));
  }
  c.Run(forget_after + 20, forget_after + 22);
  EXPECT_EQ(Targets(c.set).size(), 2u);
}

TEST(Names, ALeaderThatIsRenamedStaysTheLeader) {
  for (bool restarted : {false, true}) {
    Cluster c{DataSet(FoundByPatroni({{"home", "10.0.0.1"}})),
              {{"old", "10.0.0.1", Primary(1000, 1, 11)}, {"two", "10.0.0.2", Standby(1000, 1, 12)}},
              {}};
    c.Run(0, 20);
    c.servers[0] = {"new", "10.0.0.1", Primary(1000, 1, restarted ? 20 : 11)};
    c.Run(20, 40);
    const Headline line = c.set.postgres().Summary(NowAt(39.9));
    EXPECT_EQ(line.up, true);
    EXPECT_EQ(line.holder, "new");
    EXPECT_FALSE(line.split_brain);
    EXPECT_TRUE(c.set.postgres().failovers().empty());
  }
}

// One URL for each site, as the manual says; each Patroni lists the members of both.
TEST(Names, APatroniClusterOverTwoSitesHasOneLeader) {
  Cluster c{DataSet(FoundByPatroni({{"paris", "10.0.0.1"}, {"lyon", "10.1.0.1"}})),
            {{"pg1", "10.0.0.1", Primary(1000, 1, 11)},
             {"pg2", "10.0.0.2", Standby(1000, 1, 12)},
             {"pg3", "10.1.0.1", Standby(1000, 1, 13)}},
            {}};
  c.Run(0, 20);
  EXPECT_EQ(c.Names(), (std::vector<std::string>{"lyon/pg3", "paris/pg1", "paris/pg2"}));
  EXPECT_EQ(c.set.postgres().Summary(NowAt(19.9)).holder, "pg1");
  EXPECT_FALSE(c.set.postgres().Summary(NowAt(19.9)).split_brain);
  // Patroni fails over from one site to the other.
  c.gone = {"10.0.0.1", "10.0.0.2"};
  c.Run(20, 30);
  EXPECT_EQ(c.set.postgres().Summary(NowAt(29.9)).up, false);
  c.servers[2].look = Primary(1000, 2, 13);
  c.servers.erase(c.servers.begin(), c.servers.begin() + 2);
  c.Run(30, 50);
  EXPECT_EQ(c.set.postgres().Summary(NowAt(49.9)).holder, "pg3");
  EXPECT_FALSE(c.set.postgres().Summary(NowAt(49.9)).split_brain);
}

// A tag states the site of a member.
TEST(Names, TagAssignsTheSite) {
  Cluster c{DataSet(FoundByPatroni({{"paris", "10.0.0.1"}, {"lyon", "10.1.0.1"}}))};
  PatroniLook look = PatroniList({Listed({"pg2", "10.1.0.2", Standby(1)})});
  look.members[0].site = "lyon";
  c.set.Step({{"patroni paris", At(0), At(0.1)}, {"paris", ""}, look}, NowAt(0.1));
  EXPECT_EQ(c.Names(), (std::vector<std::string>{"lyon/pg2"}));
}

// pg1 fails, pg2 is promoted and fails, and pg1 returns without pg2's writes. Both leaders had timeline 2.
TEST(Names, ReusedTimelineNumberLosesTheEarlierWrites) {
  DataSet set(TwoSites());
  auto look = [&](double t, const SqlLook& pg1, const SqlLook& pg2) {
    DeliverSql(set, "pg1", t, 0.002, pg1);
    DeliverSql(set, "pg2", t + 0.01, 0.002, pg2);
  };
  auto at = [](double t) { return 1'000'000 + static_cast<long long>(t * 1000); };
  const SqlLook dead = Failed(Answer::kRefused);
  for (double t = 0; t < 60; t += 0.25) {
    if (t < 10)
      look(t, Primary(at(t)), Standby(at(t)));
    else if (t < 15)
      look(t, dead, Standby(at(10)));
    else if (t < 40)
      look(t, dead, Primary(at(t - 5), 2));
    else if (t < 45)
      look(t, dead, dead);
    else
      look(t, Primary(at(t - 35), 2, 44), dead);
  }
  const auto& failovers = set.postgres().failovers();
  ASSERT_EQ(failovers.size(), 2u);
  ASSERT_TRUE(failovers.back().loss.seconds);
  EXPECT_NEAR(*failovers.back().loss.seconds, 25, 1);
  EXPECT_EQ(set.history().incidents().by_kind().at("timeline_regression").count, 1);
}

// The postmaster outlives a session that the kernel kills, and recovers.
TEST(Names, CrashRecoveryInPlaceIsAnIncident) {
  for (bool told : {true, false}) {  // the session that crashed may have been ours
    DataSet set(TwoSites());
    for (double t = 0; t < 30; t += 0.25) {
      SqlLook look = Primary(1000);
      if (t >= 10 && t < 13) {
        look = Failed(t == 10 ? Answer::kUnreachable : Answer::kStarting);
        look.crashed = told && t == 10;
      }
      DeliverSql(set, "pg1", t, 0.002, look);
      DeliverSql(set, "pg2", t + 0.01, 0.002, Standby(1000));
    }
    EXPECT_EQ(set.history().incidents().by_kind().at("in_place_recovery").count, 1);
    EXPECT_EQ(set.postgres().outages().size(), 1u);
  }
}

// The leader comes back as the leader, from a backup, or from a snapshot of its volume.
TEST(Names, ALeaderThatComesBackWithOlderDataLostWrites) {
  for (auto& [timeline, back_to, is_new] : {std::tuple{1, 20.0, false},
                                            {2, 20.0, false},
                                            {1, 15.0, false},
                                            {2, 15.0, false},
                                            {1, 15.0, true}}) {  // the last one is a new cluster, whose WAL begins anew
    DataSet set(TwoSites());
    for (double t = 0; t < 60; t += 0.25) {
      const double wrote = t < 30 ? t : back_to + t - 30;
      SqlLook look = t < 20 || t >= 30
                         ? Primary(10'000'000 + static_cast<long long>(wrote * 100'000), timeline, t < 20 ? 1 : 29)
                         : Failed(Answer::kRefused);
      look.next_transaction = 1000 + static_cast<long long>(wrote * 100);
      if (is_new && t >= 30) look.system_identifier = "another";
      if (look.answer == Answer::kAnswered && std::fmod(t, 1) == 0.5)
        look.commits = CommitWaiters{false, false, look.position, {}};
      DeliverSql(set, "pg1", t, 0.002, look);
      DeliverSql(set, "pg2", t + 0.01, 0.002, Failed(Answer::kRefused));
    }
    const Incident& older = set.history().incidents().by_kind().at("older_data");
    ASSERT_EQ(older.count, back_to < 20 && !is_new ? 1 : 0) << timeline << " " << back_to << " " << is_new;
    if (older.count == 0) continue;
    EXPECT_LE(older.loss.low_seconds.value_or(99), 5);
    EXPECT_GE(older.loss.high_seconds.value_or(0), 5);
    EXPECT_NEAR(older.loss.low_bytes.value_or(0), 500'000, 50'000);
  }
}

// Commits hang although the leader keeps its role and responds to queries.
TEST(Names, CommitsThatHangAreAnOutageWithoutAHeartbeat) {
  enum Case { kBusy, kStandby, kDisk, kOneSessionWantsMore };
  for (Case c : {kBusy, kStandby, kDisk, kOneSessionWantsMore}) {
    SCOPED_TRACE(c);
    DataSet set(TwoSites());
    for (double t = 0; t < 40; t += 0.25) {
      const bool hangs = t >= 10 && c != kBusy && c != kOneSessionWantsMore;
      auto written = [](double at) { return 1'000'000 + static_cast<long long>(at * 1000); };
      SqlLook look = Primary(written(hangs && c == kDisk ? 10 : t));
      if (std::fmod(t, 1) == 0)
        look.commits = CommitWaiters{c != kDisk, c == kDisk || c == kBusy, written(hangs && c == kDisk ? 10 : t),
                                     written(hangs ? 10 : t - 0.01)};
      DeliverSql(set, "pg1", t, 0.002, look);
      DeliverSql(set, "pg2", t + 0.01, 0.002, Standby(1000));
    }
    const bool down = c == kStandby || c == kDisk;
    EXPECT_EQ(set.postgres().Summary(NowAt(39.9)).up, !down);
    if (!down) continue;
    EXPECT_THAT(RowOf(Describe(set, NowAt(39.9)).now, "Why"),
                HasSubstr(c == kDisk ? "commits hang" : "synchronous standby"));
    EXPECT_NEAR(set.postgres().Summary(NowAt(39.9)).down_unix_seconds - kOrigin, 10, 2);
  }
}

}  // namespace verdict_names_test
