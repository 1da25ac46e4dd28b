// Tests members that are found behind one name, as the pods of a headless Service are.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/postgres-ha/replay.h"

namespace pods_test {

using testing::ElementsAre;
using testing::IsEmpty;

const HostPort kService{"main-pods", 5432};

DataSetOptions BehindService() {
  DataSetOptions options = OneSite();
  options.sites[0].members = {{"main", kService.host, kService.port}};
  options.sites[0].failover_time = std::chrono::seconds(60);
  return options;
}

SqlLook Named(const std::string& name, SqlLook look) {
  look.own_name = name;
  return look;
}

// Polls what the exporter would: each member at its present address. The name itself leads to the last pod.
struct Cluster {
  std::map<std::string, SqlLook> pods = {{"10.0.0.1", Named("main-1", Primary(1000, 1, 10))},
                                         {"10.0.0.2", Named("main-2", Standby(1000, 1, 20))},
                                         {"10.0.0.3", Named("main-3", Standby(1000, 1, 30))}};
  std::map<std::string, SqlLook> unlisted = {};  // What responds at addresses that have left the name.
  bool resolves = true;
  bool several_servers = true;
  bool has_unidentified_server = false;
  DataSet set{BehindService()};
  double t = 0;

  void Step(Evidence evidence) { set.Step(std::move(evidence), NowAt(t += 0.01)); }
  void Resolve() {
    NameLook look{kService, std::nullopt, several_servers && pods.size() > 1, has_unidentified_server};
    if (resolves) look.addresses.emplace();
    for (auto& [address, pod] : pods)
      if (resolves) look.addresses->push_back(address);
    Step({{"name", At(t), At(t)}, {}, look});
  }
  SqlLook LookAt(const MemberAddress& address) const {
    SqlLook look = Failed(Answer::kNoHandshake);
    if (address.configured) look = pods.rbegin()->second;
    for (auto* servers : {&pods, &unlisted})
      if (servers->contains(address.host)) look = servers->at(address.host);
    look.has_several_addresses = address.configured && pods.size() > 1;
    look.address = address.configured ? "" : address.host;
    return look;
  }
  void Poll() {
    const Members members = set.members().all();
    for (auto& [id, member] : members) Step(SqlEvidence(id.name, t, 0.005, LookAt(member.address)));
  }
  void Run(double seconds = 4) {
    for (const double end = t + seconds; t < end; t += 0.2) {
      Poll();
      Resolve();
    }
  }
  void ShutDown(const std::string& address) {
    pods[address] = Failed(Answer::kStarting, true);
    Run();
    pods.erase(address);
    Run();
  }
  void RestartExporter() {
    const std::string saved = set.Save(NowAt(t));
    set = DataSet(BehindService());
    ASSERT_TRUE(set.Restore(saved, NowAt(t)).ok());
  }
  Headline State() const { return set.Snapshot(NowAt(t)).state; }
  std::vector<std::string> Labels() const {
    std::vector<std::string> labels;
    for (auto& [id, member] : set.members().all()) labels.push_back(id.name);
    return labels;
  }
  std::vector<std::string> Failovers() const {
    std::vector<std::string> failovers;
    for (auto& each : set.postgres().failovers()) failovers.push_back(each.kind + " " + each.from + " " + each.to);
    return failovers;
  }
};

TEST(Pods, AreMembersUnderTheirOwnNames) {
  Cluster c;
  for (int i = 0; i < 10; ++i) c.Poll();  // The name leads to a standby, and has not been looked up yet.
  c.Run();
  EXPECT_THAT(c.Labels(), ElementsAre("main-1", "main-2", "main-3"));
  EXPECT_EQ(c.State().holder, "main-1");
  EXPECT_THAT(c.set.postgres().outages(), IsEmpty());
  const ConnectionOptions login = At(ConnectionOptions(), c.set.AddressForClients(At(c.t)).value());
  const auto parameters = ConnectionParameters(login, "", login.host, false);
  EXPECT_THAT(parameters,
              testing::IsSupersetOf({testing::Pair("host", "main-pods"), testing::Pair("hostaddr", "10.0.0.1")}));
}

TEST(Pods, OneServerWithSeveralAddressesKeepsItsConfiguredName) {
  Cluster c{.pods = {{"10.0.0.1", Primary(1000)}, {"10.1.0.1", Primary(1000)}}, .several_servers = false};
  c.Run();
  EXPECT_THAT(c.Labels(), ElementsAre("main"));
  EXPECT_EQ(c.State().holder, "main");
}

TEST(Pods, StandbyBesideAnUnidentifiedServerProvesNoOutage) {
  Cluster c{.several_servers = false, .has_unidentified_server = true};
  c.Run();
  EXPECT_EQ(c.State().up, std::nullopt);
}

// PostgresNobodyLooking pages for a cluster that has neither a verdict nor a leader elsewhere.
TEST(Pods, DeadLeaderBesideAnUnidentifiedServerIsBlindnessUntilThatIsIdentified) {
  DataSetOptions options = BehindService();
  options.sites[0].members.push_back({"leader", "10.0.0.9", 5432});
  Cluster c{.pods = {{"10.0.0.2", Standby(1000)}, {"10.1.0.2", Standby(1000)}},
            .several_servers = false,
            .has_unidentified_server = true,
            .set = DataSet(options)};
  const auto run_with_leader = [&](const SqlLook& leader) {
    for (const double end = c.t + 10; c.t < end; c.t += 0.2) {
      c.Resolve();
      c.Step(SqlEvidence("leader", c.t, 0.005, leader));
      c.Step(SqlEvidence("main", c.t, 0.005, c.LookAt(c.set.members().all().at({"on-premise", "main"}).address)));
    }
  };
  run_with_leader(Primary(1000));
  EXPECT_EQ(c.State().up, true);
  for (int i = 0; i < 12; ++i) {
    run_with_leader(Failed(Answer::kRefused));
    EXPECT_EQ(c.State().up, std::nullopt) << c.t;
    EXPECT_FALSE(c.set.Snapshot(NowAt(c.t)).leads_elsewhere) << c.t;
  }
  c.has_unidentified_server = false;
  run_with_leader(Failed(Answer::kRefused));
  EXPECT_EQ(c.State().up, false);
}

TEST(Pods, SwitchoverNamesThemAndLosesNothing) {
  Cluster c;
  c.Run();
  c.ShutDown("10.0.0.1");
  EXPECT_EQ(c.State().up, false);
  c.pods["10.0.0.3"] = Named("main-3", Primary(1000, 2, 30));
  c.Run();
  c.pods["10.0.0.4"] = Named("main-1", Standby(1000, 2, 40));
  c.Run();
  ASSERT_THAT(c.Failovers(), ElementsAre("switchover main-1 main-3"));
  EXPECT_THAT(c.Labels(), ElementsAre("main-1", "main-2", "main-3"));
  EXPECT_EQ(c.State().up, true);
}

TEST(Pods, LeaderThatReturnsAtAnotherAddressHasOnlyRestarted) {
  for (const std::string name : {"main-1", ""}) {
    Cluster c;
    c.pods["10.0.0.1"].own_name = name;
    c.Run();
    c.ShutDown("10.0.0.1");
    c.pods["10.0.0.4"] = Failed(Answer::kRefused);
    c.Run();
    EXPECT_EQ(c.State().up, false);
    c.pods["10.0.0.4"] = Named(name, Primary(1000, 1, 40));
    c.Run();
    EXPECT_EQ(c.State().holder, name.empty() ? "10.0.0.4:5432" : name);
    EXPECT_THAT(c.Failovers(), IsEmpty());
    EXPECT_EQ(c.Labels().size(), 3u);
  }
}

TEST(Pods, AfterARestartOfTheExporterOnlyANewTimelineMakesANewAddressAFailover) {
  for (const int timeline : {1, 2}) {
    Cluster c{.pods = {{"10.0.0.1", Primary(1000, 1, 10)}, {"10.0.0.2", Standby(1000, 1, 20)}}};
    c.Run();
    c.RestartExporter();
    c.pods = {{"10.0.0.1", Standby(1000, timeline, 30)}, {"10.0.0.2", Primary(1000, timeline, 40)}};
    c.Run();
    EXPECT_EQ(c.State().holder, "10.0.0.2:5432");
    EXPECT_EQ(std::ssize(c.Failovers()), timeline - 1);
  }
}

TEST(Pods, UpgradedLeaderAtAnotherAddressIsNotForeign) {
  for (const std::string name : {"main-1", ""}) {
    Cluster c;
    c.Run();
    for (auto* address : {"10.0.0.3", "10.0.0.2", "10.0.0.1"}) c.ShutDown(address);
    c.pods["10.0.0.4"] = Named(name, Primary(5, 1, 40));
    c.pods["10.0.0.4"].system_identifier = "8000";
    c.Run();
    EXPECT_EQ(c.State().up, true) << name;
  }
}

TEST(Pods, StandbyThatWasShutDownIsRetiredUnlessItIsTheLast) {
  Cluster c;
  c.Run();
  c.ShutDown("10.0.0.3");
  EXPECT_THAT(c.Labels(), ElementsAre("main-1", "main-2"));
  EXPECT_EQ(c.set.discovered().all().size(), 2u);
  c.ShutDown("10.0.0.2");
  EXPECT_THAT(c.Labels(), ElementsAre("main-1", "main-2"));
}

TEST(Pods, CrashedStandbyIsMissingUntilItIsReplaced) {
  Cluster c;
  c.Run();
  c.pods.erase("10.0.0.3");
  c.Run();
  EXPECT_THAT(c.Labels(), ElementsAre("main-1", "main-2", "main-3"));
  c.pods["10.0.0.4"] = Named("main-4", Standby(1000, 1, 40));
  c.Run();
  EXPECT_THAT(c.Labels(), ElementsAre("main-1", "main-2", "main-4"));
}

TEST(Pods, StayMembersWhileTheyRespondWhateverTheNameSays) {
  Cluster c;
  c.Run();
  c.unlisted = std::exchange(c.pods, {});
  c.Run();
  EXPECT_THAT(c.Labels(), ElementsAre("main-1", "main-2", "main-3"));
  EXPECT_EQ(c.State().up, true);
}

TEST(Pods, LookupThatKeepsFailingIsReported) {
  const auto names_it = testing::HasSubstr(R"(cause="lookup_fails")");
  Cluster c;
  c.Run();
  c.resolves = false;
  c.Run(50);
  EXPECT_THAT(PageOf(c.set, c.t), testing::Not(names_it));
  c.Run(20);
  EXPECT_THAT(PageOf(c.set, c.t), names_it);
  c.resolves = true;
  c.Run();
  EXPECT_THAT(PageOf(c.set, c.t), testing::Not(names_it));
}

TEST(Pods, SilenceIsUnknownWhileTheResolverFails) {
  Cluster c;
  c.Run();
  c.resolves = false;
  c.Run();
  EXPECT_EQ(c.State().up, true);
  c.pods.erase("10.0.0.1");
  c.Run(10);
  EXPECT_EQ(c.State().up, std::nullopt);
  c.resolves = true;
  c.Run();
  EXPECT_EQ(c.State().up, false);
}

TEST(Pods, StrangerAtAFormerAddressDoesNotHideAnOutage) {
  SqlLook foreign = Primary(5, 1, 50);
  foreign.system_identifier = "8000";
  for (const SqlLook& stranger : {foreign, Failed(Answer::kDenied)}) {
    Cluster c;
    c.Run();
    c.pods.erase("10.0.0.1");
    c.Run();
    c.unlisted["10.0.0.1"] = stranger;
    c.Run(10);
    EXPECT_EQ(c.State().up, false);
  }
}

TEST(Pods, KeepTheirNamesWhenTheyExchangeAddresses) {
  Cluster c;
  c.Run();
  c.pods["10.0.0.1"] = c.pods["10.0.0.2"] = Failed(Answer::kRefused);
  c.Run();
  c.pods["10.0.0.1"] = Named("main-2", Standby(1000, 1, 21));
  c.pods["10.0.0.2"] = Named("main-1", Primary(1000, 1, 11));
  c.Run();
  EXPECT_THAT(c.Labels(), ElementsAre("main-1", "main-2", "main-3"));
  EXPECT_EQ(c.State().holder, "main-1");
  EXPECT_THAT(c.Failovers(), IsEmpty());
}

TEST(Pods, CopiedNameDoesNotMergeThem) {
  Cluster c;
  c.pods["10.0.0.3"].own_name = "main-2";
  c.Run();
  c.pods["10.0.0.2"] = Failed(Answer::kRefused);
  c.Run();
  EXPECT_THAT(c.Labels(), ElementsAre("10.0.0.3:5432", "main-1", "main-2"));
}

TEST(Pods, NeitherASecondPodNorARestartOfTheExporterIsAFailover) {
  for (const bool restarts_first : {false, true}) {
    Cluster c;
    const auto all = c.pods;
    c.pods = {*all.begin()};
    c.Run();
    EXPECT_EQ(c.State().holder, "main");
    if (restarts_first) c.RestartExporter();
    c.pods = all;
    c.Run();
    c.set.Configure(BehindService());
    EXPECT_THAT(c.Labels(), ElementsAre("main-1", "main-2", "main-3"));
    c.pods = {*all.begin()};
    c.RestartExporter();
    c.Run();
    EXPECT_EQ(c.State().holder, "main-1");
    EXPECT_THAT(c.Failovers(), IsEmpty());
  }
}

TEST(Pods, EtcdEndpointStandsForAllMembers) {
  DataSetOptions options = BehindService();
  options.sites[0].etcd.endpoints = {"https://etcd:2379"};
  DataSet set(options);
  const NameLook look{{"etcd", 2379}, std::vector<std::string>{"fd00::1", "fd00::2"}, true};
  set.Step({{"name", At(0), At(0)}, {}, look}, NowAt(0));
  set.Configure(options);
  EXPECT_THAT(set.options().sites[0].etcd.endpoints, ElementsAre("https://[fd00::1]:2379", "https://[fd00::2]:2379"));
}

TEST(Pods, PatroniServiceIsPolledAgainWhenNoKnownPodResponds) {
  DataSetOptions options = BehindService();
  SiteOptions& site = options.sites[0];
  site.members.clear();
  site.patroni = {"http://patroni:8008"};
  DataSet set(options);
  PatroniLook look;
  look.alive = look.has_cluster = true;
  look.asked = "10.0.0.1:8008";
  look.members.emplace_back().name = "main-1";
  look.members[0].api_url = "http://10.0.0.1:8008";
  set.Step({{"patroni", At(0), At(0)}, {site.name, ""}, look}, NowAt(0));
  EXPECT_THAT(set.members().FallbackSeeds(site), IsEmpty());
  const int revision = set.targets_revision();
  look.alive = look.has_cluster = false;
  look.members.clear();
  set.Step({{"patroni", At(2), At(2)}, {site.name, "main-1"}, look}, NowAt(2));
  EXPECT_EQ(set.members().FallbackSeeds(site), site.patroni);
  EXPECT_GT(set.targets_revision(), revision);
}

}  // namespace pods_test
