#include "common/endpoint/machines.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/app/configuration.h"
#include "common/app/matching.h"
#include "common/forecast/without.h"
#include "common/pages/report_json.h"
#include "common/pages/service_page.h"
#include "tests/support/files.h"

namespace machines_test {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;

class MachinesKey : public testing::Test {
 protected:
  ~MachinesKey() override { DeclareMachines({}); }

  static absl::Status Load(const std::string& text) {
    Fields config = Fields::FromText("c.yml", text);
    ApplySharedKeys(ReadSharedKeys(config));
    return config.Finish();
  }

  // The leader pg1 and HAProxy have two addresses of one machine. Each reason lists the parts that fail.
  static std::vector<Forecast> Forecasts() {
    Service service({"postgres", "main"});
    service.Failover({1e9, "pg1", "pg2", "switchover", {}});
    service.Hold("pg1");
    std::vector<ServicePart> parts = {{"pg1", MachineOf("10.0.0.1"), "", "leader", true},
                                      {"HAProxy", MachineOf("192.168.0.1"), ""},
                                      {"pg2", MachineOf("10.0.0.2"), ""}};
    parts.front().switchover = "patronictl switchover main";
    return ForecastEach(service, parts, Instant(), [](const FailedSet& gone, Checklist& list) {
      list.Met(kQuickReboot, "It is safe.", kFromConfiguration);
      list.ExpectFailover(Joined({gone.parts.begin(), gone.parts.end()}), 30);
      list.ExpectSuccessor("pg2");
      list.ExpectSuccessor("pg3");
    });
  }
  static Forecast Find(const std::vector<Forecast>& forecasts, const std::string& gone) {
    const auto found = std::ranges::find(forecasts, gone, &Forecast::gone);
    return found == forecasts.end() ? Forecast() : *found;
  }
};

constexpr char kMachines[] =
    "machines: [{name: DB1, site: north, addresses: [10.0.0.1, 192.168.0.1, db1.example.org.]}]";

TEST_F(MachinesKey, AllServersOfAMachineFailTogether) {
  EXPECT_EQ(Find(Forecasts(), "10.0.0.1").why, "pg1");
  ASSERT_TRUE(Load(kMachines).ok());
  EXPECT_EQ(MachineOf("Db1.Example.org"), "db1");
  EXPECT_EQ(Find(Forecasts(), "db1").why, "HAProxy and pg1");
  EXPECT_EQ(Find(Forecasts(), "db1").site, "north");
  EXPECT_EQ(Find(Forecasts(), "north").why, "HAProxy and pg1");
}

TEST_F(MachinesKey, AnUndeclaredMachineIsAnAssumption) {
  ASSERT_TRUE(Load(kMachines).ok());
  EXPECT_THAT(Find(Forecasts(), "10.0.0.2").assumptions, Contains(HasSubstr("the key machines does not list it")));
  EXPECT_THAT(Find(Forecasts(), "db1").assumptions, ElementsAre(HasSubstr("The files on the servers")));
}

TEST_F(MachinesKey, TheExportersOwnMachineIsLocalhost) {
  DeclareMachines({{"db1"}, {"db2"}}, "db2.example.org");
  EXPECT_EQ(MachineOf("127.0.0.1"), "db2");
  DeclareMachines({{"db1"}, {"db2"}}, "monitor");
  EXPECT_EQ(MachineOf("127.0.0.1"), "localhost");
}

TEST_F(MachinesKey, MistakesAreNamed) {
  EXPECT_THAT(Load("machines: [{name: a, addresses: 10.0.0.1}, {name: b, addresses: 10.0.0.1}]").ToString(),
              HasSubstr("addresses: '10.0.0.1' is given twice"));
  EXPECT_THAT(Load("machines: [{name: a, addresses: '10.0.0.1:5432'}]").ToString(), HasSubstr("without a port"));
  EXPECT_THAT(Load("machines: [{site: a}]").ToString(), HasSubstr("name"));
}

TEST_F(MachinesKey, ReportsCarryRolesSuccessorsAssumptionsAndAddresses) {
  ASSERT_TRUE(Load(kMachines).ok());
  Report report;
  report.forecasts = Forecasts();
  const PeerReports peer = ReadReportJson(ReportJson({report}, {}, {Instant(), 1.7e9})).value();
  EXPECT_THAT(peer.machines.at("db1"), ElementsAre("10.0.0.1", "192.168.0.1", "db1.example.org"));
  const std::vector<Forecast>& forecasts = peer.reports.at(0).forecasts;
  const Forecast machine = Find(forecasts, "db1");
  EXPECT_EQ(machine.active_part, "pg1");
  EXPECT_EQ(machine.switchover, "patronictl switchover main");
  EXPECT_EQ(machine.assumptions.size(), 1u);
  EXPECT_EQ(machine.successors.at(0).took_over_unix_seconds, 1e9);
  EXPECT_EQ(machine.successors.at(1).took_over_unix_seconds, std::nullopt);
  EXPECT_EQ(Find(forecasts, "pg1").role, "leader");
  EXPECT_TRUE(Find(forecasts, "pg1").healthy.IsYes());
  EXPECT_TRUE(Find(forecasts, "pg2").healthy.IsUnknown());
  EXPECT_EQ(Find(forecasts, "pg2").active_part, "");
}

TEST_F(MachinesKey, TheSmallestNetworkDecides) {
  ASSERT_TRUE(Load("machines: [{name: a, addresses: [172.16.0.0/12, 172.18.0.9]},"
                   " {name: b, addresses: [172.18.0.0/16, 'fd00::/64']}]")
                  .ok());
  EXPECT_EQ(MachineOf("172.17.0.2"), "a");
  EXPECT_EQ(MachineOf("172.18.0.2"), "b");
  EXPECT_EQ(MachineOf("172.18.0.9"), "a");
  EXPECT_EQ(MachineOf("[fd00::2]"), "b");
  EXPECT_EQ(MachineOf("10.0.0.1"), "10.0.0.1");
  EXPECT_THAT(Load("machines: [{name: a, addresses: 10.0.0.0/33}]").ToString(), HasSubstr("not an address, a network"));
}

TEST_F(MachinesKey, AnAddressOfSeveralMachinesMeansTheExportersOwn) {
  const std::string containers = ", addresses: [redis, 172.18.0.0/16]}";
  ASSERT_TRUE(Load("machines: [{name: other" + containers + ", {name: " + HostName() + containers + "]").ok());
  EXPECT_EQ(MachineOf("redis"), NormalHost(HostName()));
  EXPECT_EQ(MachineOf("172.18.0.2"), NormalHost(HostName()));
  EXPECT_THAT(AmbiguousAddresses({DeclaredMachines()}), ElementsAre("172.18.0.0/16", "redis"));
  EXPECT_THAT(AmbiguousAddresses({{{"db1", "", {"10.0.0.1"}}}, {{"cache1", "", {"10.0.0.1"}}}}), ElementsAre());
}

TEST_F(MachinesKey, AnIncludedFileHoldsMachinesAndPeers) {
  const TemporaryDirectory folder;
  WriteText(folder / "c.yml", "include: shared.yml");
  Fields config = Fields::FromFile(folder / "c.yml");
  const std::string shared = folder / "shared.yml";
  WriteText(shared, std::string(kMachines) + "\npeers: {urls: ['db1:10061']}");
  SharedKeys keys = ReadSharedKeys(config);
  EXPECT_EQ(keys.machines.at(0).site, "north");
  EXPECT_THAT(keys.peers.Strings("urls"), ElementsAre("db1:10061"));
  EXPECT_EQ(config.Finish().message(), "");
  EXPECT_THAT(Load("machines: []\ninclude: " + shared).ToString(), HasSubstr("c.yml:1:11: machines: is also given"));
  EXPECT_THAT(Load("include: absent.yml").ToString(), HasSubstr("c.yml:1:10: include: 'absent.yml'"));
  WriteText(shared, "include: shared.yml");
  EXPECT_THAT(Load("include: " + shared).ToString(), HasSubstr("shared.yml:1:1: unknown key 'include'"));
}

Report ServiceOn(const std::string& machine, const std::string& site = "") {
  Report report;
  report.now.grade = Grade::kGood;
  report.forecasts = {{"redis", "main", "machine", machine}};
  report.forecasts.at(0).site = site;
  return report;
}

PeerState PeerWith(PeerReports reports) { return {"http://peer", std::make_shared<PeerReports>(std::move(reports))}; }

std::vector<std::string> UnmatchedIn(const std::vector<Report>& own, const std::vector<PeerState>& peers = {}) {
  std::vector<std::string> found;
  for (const Unmatched& entry : MatchMachines(own, peers, {}).unmatched) found.push_back(entry.kind + " " + entry.name);
  return found;
}

TEST_F(MachinesKey, OnceItIsSetEveryServerNeedsAMachineAndASite) {
  const std::vector<Report> own = {ServiceOn("db1"), ServiceOn("db2"), ServiceOn("10.0.0.3"), ServiceOn("10.0.0.3")};
  EXPECT_THAT(UnmatchedIn(own), ElementsAre());
  DeclareMachines({{"db1"}, {"db2"}});
  EXPECT_THAT(UnmatchedIn(own), ElementsAre("server_without_machine 10.0.0.3"));
  DeclareMachines({{"db1", "north"}, {"db2"}, {"10.0.0.3", "south"}});
  EXPECT_THAT(UnmatchedIn(own), ElementsAre("server_without_site db2"));
  DeclareMachines({{"db1", "north"}});
  std::vector<Report> buckets = {ServiceOn("minio", "north"), ServiceOn("s3.example.org", "provider")};
  for (Report& bucket : buckets) bucket.forecasts.at(0).service = "backup";
  EXPECT_THAT(UnmatchedIn(buckets), ElementsAre("server_without_machine minio"));
}

TEST_F(MachinesKey, AMachineHasNoServerOnlyIfAllPeersHaveReportedTheirs) {
  DeclareMachines({{"db1"}, {"db2", "", {"10.0.0.2"}}, {"db3"}});
  const PeerState peer = PeerWith({"x", "1", "h", {ServiceOn("10.0.0.2")}});
  EXPECT_THAT(UnmatchedIn({ServiceOn("db1")}, {peer}), ElementsAre("machine_without_server db3"));
  EXPECT_THAT(UnmatchedIn({ServiceOn("db1")}, {peer, {"http://silent"}}), ElementsAre());
  EXPECT_THAT(UnmatchedIn({ServiceOn("db1")}, {peer, PeerWith({"x", "2", "h", {Report()}})}), ElementsAre());
  EXPECT_THAT(UnmatchedIn({ServiceOn("db1")}), ElementsAre());
}

TEST_F(MachinesKey, TheServicePageKeepsEqualAddressesOfTwoSitesApart) {
  const auto page = [](const Report& own, const PeerReports& peer) {
    return ServicePage({own}, {PeerWith(peer)}, {}, false, {Instant(), 0});
  };
  EXPECT_THAT(page(ServiceOn("172.18.0.2", "home"), {"x", "1", "h", {ServiceOn("172.18.0.2", "cloud")}}),
              AllOf(HasSubstr("172.18.0.2 (home)"), HasSubstr("172.18.0.2 (cloud)")));
  DeclareMachines({{"R730"}, {"Rented", "", {"redis"}}});
  const ExporterState state{.unmatched = {{Unmatched::kSiteWithoutServer, "west", "West is empty."}}};
  PeerReports peer = ReadReportJson(ReportJson({ServiceOn("rented")}, state, {Instant(), 0})).value();
  peer.id = "another process";
  DeclareMachines({{"R730", "", {"redis"}}, {"Rented"}});
  EXPECT_THAT(page(ServiceOn("r730"), peer),
              AllOf(HasSubstr("R730"), HasSubstr("Rented"), HasSubstr("West is empty.")));
}

}  // namespace machines_test
