#include "common/topology/placement.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "exporters/sentinelctl/live/whatif.h"

namespace sentinelctl::placement_test {

using testing::HasSubstr;

ReportedForecast Harmless(const std::string& service, const std::string& by, const std::string& gone,
                          const std::string& site = "") {
  ReportedForecast forecast{{service, "main", ByNamed(by), gone, After::kWorks}, "monitor"};
  forecast.within_objectives = true;
  forecast.is_first_hand = true;
  forecast.site = site;
  return forecast;
}

Snapshot PostgresOnTwoSites(const std::vector<ReportedForecast>& others) {
  Snapshot snapshot{{Harmless("postgres", "machine", "host1", "home"), Harmless("postgres", "site", "home"),
                     Harmless("postgres", "machine", "host2", "cloud"), Harmless("postgres", "site", "cloud")}};
  snapshot.forecasts.insert(snapshot.forecasts.end(), others.begin(), others.end());
  return snapshot;
}

Selection Ask(const Snapshot& snapshot, const std::string& name) { return WhatIf(Topology(snapshot), {name}); }

TEST(Placement, WithoutDeclaredMachinesEveryServiceNeedsAForecastForTheMachine) {
  const Snapshot snapshot = PostgresOnTwoSites({Harmless("redis", "machine", "host1")});
  EXPECT_EQ(ResultOf(Ask(snapshot, "host1")), Result::kYes);
  EXPECT_EQ(ResultOf(Ask(snapshot, "host2")), Result::kUnknown);
  EXPECT_THAT(Ask(snapshot, "host2").gap, HasSubstr("redis main may run there"));
}

TEST(Placement, AServerOnNoDeclaredMachineMayBeOnAny) {
  Snapshot snapshot = PostgresOnTwoSites({Harmless("redis", "machine", "172.18.0.5")});
  snapshot.forecasts.back().after = After::kDown;
  snapshot.machine_lists = {{{"host1"}, {"host2", "", {"redis-master"}}}};
  EXPECT_THAT(Ask(snapshot, "host2").gap, HasSubstr("redis main may run there, because its server at 172.18.0.5"));
  // Only the other exporter has the list.
  snapshot.machine_lists = {{{"host1"}, {"host2", "", {"172.18.0.0/16"}}}, {}};
  EXPECT_EQ(ResultOf(Ask(snapshot, "host2")), Result::kNo);
  EXPECT_EQ(ResultOf(Ask(snapshot, "172.18.0.9")), Result::kNo);
  EXPECT_EQ(ResultOf(Ask(snapshot, "host1")), Result::kYes);
}

TEST(Placement, AServiceWithoutAForecastForTheSiteMustBeKnownToBeElsewhere) {
  for (const char* site : {"", "local", "another name for the cloud"})
    EXPECT_THAT(Ask(PostgresOnTwoSites({Harmless("redis", "machine", "host3", site)}), "cloud").gap,
                HasSubstr("redis main may run at cloud"));
  EXPECT_EQ(Ask(PostgresOnTwoSites({Harmless("redis", "machine", "host3", "home")}), "cloud").gap, "");
  EXPECT_THAT(Ask(PostgresOnTwoSites({Harmless("backup", "part", "place disk")}), "cloud").gap,
              HasSubstr("target_site"));
  EXPECT_EQ(Ask(PostgresOnTwoSites({Harmless("backup", "part", "place disk", "home")}), "cloud").gap, "");
}

TEST(Placement, AFolderWithTheOnlyBackupsMayBeOnAnyMachineOfItsSite) {
  Snapshot snapshot = PostgresOnTwoSites({Harmless("backup", "part", "place disk")});
  snapshot.machine_lists = {{{"host1", "home"}, {"host2", "cloud"}}};
  EXPECT_EQ(ResultOf(Ask(snapshot, "host2")), Result::kYes);
  snapshot.forecasts.back().after = After::kByHand;
  EXPECT_EQ(ResultOf(Ask(snapshot, "host2")), Result::kUnknown);
  snapshot.forecasts.back().site = "home";
  EXPECT_EQ(ResultOf(Ask(snapshot, "host2")), Result::kYes);
  EXPECT_THAT(Ask(snapshot, "host1").gap, HasSubstr("backup location disk of main may be on that machine"));
}

TEST(Placement, TwoFoldersMayShareAMachineUnlessTheirSitesDiffer) {
  const auto answer = [](const std::string& site_of_copy, After without_home) {
    Snapshot snapshot = PostgresOnTwoSites({Harmless("backup", "part", "place disk", "home"),
                                            Harmless("backup", "part", "place copy", site_of_copy),
                                            Harmless("backup", "site", "home")});
    snapshot.forecasts.back().after = without_home;
    return ResultOf(Ask(snapshot, "host1"));
  };
  EXPECT_EQ(answer("", After::kWorks), Result::kUnknown);
  EXPECT_EQ(answer("Home", After::kWorks), Result::kUnknown);
  EXPECT_EQ(answer("home", After::kByHand), Result::kUnknown);
  EXPECT_EQ(answer("home", After::kWorks), Result::kYes);  // A third location is at another site.
  EXPECT_EQ(answer("cloud", After::kWorks), Result::kYes);
}

TEST(Placement, AFolderMayShareTheMachineOfABucket) {
  Snapshot snapshot =
      PostgresOnTwoSites({Harmless("backup", "machine", "host1"), Harmless("backup", "part", "place disk"),
                          Harmless("backup", "part", "place bucket")});
  snapshot.forecasts.back().machine = "host1";
  snapshot.machine_lists = {{{"host1"}, {"host2"}}};
  EXPECT_EQ(ResultOf(Ask(snapshot, "host1")), Result::kUnknown);
  EXPECT_EQ(ResultOf(Ask(snapshot, "host2")), Result::kYes);
}

TEST(Placement, ARepositoryMayBeAnywhereUntilItsMachineIsNamed) {
  Snapshot snapshot = PostgresOnTwoSites({Harmless("backup", "part", "repository")});
  snapshot.machine_lists = {{{"host1", "home"}, {"host2", "cloud"}}};
  snapshot.forecasts.back().after = After::kUnknown;
  for (const char* name : {"cloud", "host2"}) EXPECT_THAT(Ask(snapshot, name).gap, HasSubstr("stored_on"));
  snapshot.forecasts.back().by = "machine";
  snapshot.forecasts.back().gone = "host1";
  for (const char* name : {"cloud", "host2"}) EXPECT_EQ(ResultOf(Ask(snapshot, name)), Result::kYes);
  for (const char* name : {"home", "host1"}) EXPECT_EQ(ResultOf(Ask(snapshot, name)), Result::kUnknown);
}

TEST(Placement, TwoSpellingsOfASiteWereNotJudgedTogether) {
  for (const char* service : {"backup", "dns", "redis"}) {
    const Snapshot snapshot =
        PostgresOnTwoSites({Harmless(service, "site", "Cloud"), Harmless(service, "site", "cloud")});
    EXPECT_THAT(Ask(snapshot, "cloud").gap, HasSubstr("takes Cloud and cloud for two sites"));
  }
}

TEST(Placement, ABackupLocationWithAMachineStillNeedsASite) {
  Snapshot snapshot =
      PostgresOnTwoSites({Harmless("backup", "site", "cloud"), Harmless("backup", "part", "place copy")});
  snapshot.forecasts.back().machine = "nas";
  EXPECT_THAT(Ask(snapshot, "cloud").gap, HasSubstr("backup location copy of main may be at cloud"));
}

TEST(Placement, AStaleFolderMayBeAnywhere) {
  Snapshot snapshot = PostgresOnTwoSites({Harmless("backup", "part", "place disk")});
  snapshot.forecasts.back().stale = true;
  for (const char* name : {"cloud", "host2"}) EXPECT_THAT(Ask(snapshot, name).gap, HasSubstr("is stale"));
}

TEST(Placement, TheFolderOfAPeerCounts) {
  Snapshot snapshot = PostgresOnTwoSites({});
  snapshot.peer_forecasts = {{"backup", "main", "part", "place disk"}};
  for (const char* name : {"cloud", "host2"}) EXPECT_THAT(Ask(snapshot, name).gap, HasSubstr("name backup-status"));
}

TEST(Placement, APeersBackupServerNeedsAMachineUnlessItIsAtAProvider) {
  for (const std::string site : {"", "Home", "s3"}) {
    Snapshot snapshot = PostgresOnTwoSites({});
    snapshot.machine_lists = {{{"host1", "home"}, {"host2", "cloud"}}};
    snapshot.peer_forecasts = {Harmless("backup", "machine", "nas", site)};
    EXPECT_EQ(ResultOf(Ask(snapshot, "host1")), site == "s3" ? Result::kYes : Result::kUnknown) << site;
  }
}

TEST(Placement, AProvidersBucketIsAtNoDeclaredSite) {
  Snapshot snapshot = PostgresOnTwoSites({Harmless("backup", "machine", "s3.example.org", "s3")});
  snapshot.machine_lists = {{{"host1", "home"}, {"host2", "cloud"}}};
  EXPECT_EQ(Ask(snapshot, "cloud").gap, "");
  snapshot.unmatched = {{Unmatched::kServerWithoutMachine, "s3.example.org", "No machine."}};
  EXPECT_EQ(ResultOf(Ask(snapshot, "cloud")), Result::kUnknown);
}

TEST(Placement, UnmatchedSitesPreventAYes) {
  Snapshot snapshot = PostgresOnTwoSites({});
  snapshot.unmatched = {{Unmatched::kServerWithoutSite, "10.0.0.3", "No site."}};
  EXPECT_EQ(Ask(snapshot, "cloud").gap, "No site");
  EXPECT_EQ(Ask(snapshot, "host2").gap, "");
  snapshot.unmatched = {{Unmatched::kSiteWithoutServer, "cloud", "No member."}};
  for (const char* name : {"cloud", "host2"}) EXPECT_EQ(Ask(snapshot, name).gap, "No member");
}

TEST(Placement, EqualContainerNamesOnTwoHostsAreNotOneMachine) {
  const std::vector<std::string> containers = {"redis-master", "172.18.0.2"};
  Snapshot snapshot{.machine_lists = {{{"host1", "", containers}, {"host2"}}, {{"host1"}, {"host2", "", containers}}}};
  for (const char* host : {"host1", "host2"}) {
    snapshot.forecasts.emplace_back(Harmless("redis", "machine", host)).addresses = containers;
    snapshot.forecasts.emplace_back(Harmless("redis", "part", "redis-master")).machine = host;
  }
  EXPECT_EQ(Ask(snapshot, "host2").forecasts.size(), 1u);
  EXPECT_EQ(ResultOf(Ask(snapshot, "host2")), Result::kYes);
  EXPECT_THAT(Ask(snapshot, "redis-master").gap, HasSubstr("on each of host1 and host2"));
}

}  // namespace sentinelctl::placement_test
