// Both sites run the same Compose project, so their Patronis announce the same names and addresses.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "common/endpoint/url.h"
#include "tests/exporters/postgres-ha/replay.h"

namespace equal_sites_test {

using testing::ElementsAre;
using testing::IsEmpty;

const std::map<std::string, std::string> kHostOf = {{"on-premise", "10.0.0.1"}, {"cloud", "10.0.0.2"}};

// An exporter on the site `here`. Container names lead to that site, and each host publishes its container `primary`.
struct Observer {
  std::string here;
  std::mt19937 random;
  DataSetOptions options = TwoSites();
  std::optional<DataSet> set;
  bool announces_hosts = false;
  bool cloud_responds = true;
  double at = 0;

  Observer(std::string site, unsigned seed) : here(std::move(site)), random(seed) {
    for (auto& each : options.sites) {
      const bool by_name = each.name == here && seed % 2 == 0;
      each.members.clear();
      each.patroni = {"http://" + (by_name ? "primary" : kHostOf.at(each.name)) + ":8008"};
    }
  }
  // Empty if nothing responds there.
  std::string SiteAt(const std::string& host) const {
    if (host == "10.0.0.1") return "on-premise";
    if (host == "10.0.0.2") return cloud_responds ? "cloud" : "";
    return host == "replica" && here == "cloud" ? "" : here;
  }
  PatroniLook PatroniAt(const std::string& url) const {
    const std::string site = SiteAt(HostOfUrl(url));
    PatroniLook look;
    if (!site.empty()) {
      const std::string host = announces_hosts ? kHostOf.at(site) : "primary";
      const std::string role = site == "cloud" ? "standby_leader" : "leader";
      look = PatroniList({{"primary", role, "running", host, "http://" + host + ":8008", 5432, 1}});
    }
    if (site == "on-premise")
      look.members.push_back({"replica", "replica", "streaming", "replica", "http://replica:8008", 5432, 1});
    look.asked = HostPortOf(url);
    return look;
  }
  SqlLook ServerAt(const std::string& host) const {
    if (SiteAt(host).empty()) return Failed(Answer::kNoWay);
    if (SiteAt(host) == "cloud") return Standby(1000, 1, 30);
    return host == "replica" ? Standby(1000, 1, 20) : Primary(1000, 1, 10);
  }
  // Polls the targets that the verdict asks for, in a random order.
  ClusterSnapshot Run() {
    if (!set) set.emplace(options);
    for (const double end = at + 10; at < end; at += 0.25) {
      std::vector<Evidence> round;
      for (auto& site : options.sites)
        for (auto& url : set->members().Seeds(site))
          round.push_back(EvidenceOf(url, {site.name, ""}, at, 0, PatroniAt(url)));
      for (auto& [id, m] : set->members().all()) {
        if (const std::string& url = m.patroni.api_url; !url.empty())
          round.push_back(EvidenceOf(url, id, at, 0, PatroniAt(url)));
        if (!m.address.host.empty())
          round.push_back(EvidenceOf(PostgresEyeName(id), id, at, 0, ServerAt(m.address.host)));
      }
      std::ranges::shuffle(round, random);
      for (auto& evidence : round) Deliver(*set, evidence);
    }
    return set->Snapshot(NowAt(at));
  }
};

std::vector<std::string> Responding(const ClusterSnapshot& cluster) {
  std::vector<std::string> labels;
  for (auto& m : cluster.members)
    if (m.responds) labels.push_back(m.label);
  return labels;
}

struct EqualSites : testing::TestWithParam<unsigned> {};
INSTANTIATE_TEST_SUITE_P(Seeds, EqualSites, testing::Range(0u, 12u));

TEST_P(EqualSites, StandbySiteIsReportedUntilItsAddressesAreUnique) {
  Observer observer("on-premise", GetParam());
  const ClusterSnapshot cluster = observer.Run();
  EXPECT_EQ(cluster.state.up, true);
  EXPECT_THAT(Responding(cluster), ElementsAre("on-premise/primary", "replica"));
  EXPECT_EQ(cluster.site("cloud").unmonitored, &cause::kSharedAddresses);
  EXPECT_EQ(cluster.site("on-premise").unmonitored, nullptr);
  EXPECT_THAT(cluster.postgres.failovers(), IsEmpty());
  observer.announces_hosts = true;
  EXPECT_THAT(Responding(observer.Run()), ElementsAre("cloud/primary", "on-premise/primary", "replica"));
  EXPECT_THAT(CausesOf(observer.Run()), IsEmpty());
}

TEST_P(EqualSites, ExporterOnTheStandbySiteSeesNoOutage) {
  const ClusterSnapshot cluster = Observer("cloud", GetParam()).Run();
  EXPECT_EQ(cluster.state.up, std::nullopt);
  EXPECT_FALSE(cluster.postgres.open_outage());
  EXPECT_THAT(Responding(cluster), ElementsAre("cloud/primary"));
  EXPECT_EQ(CausesOf(cluster).at(0).cause, &cause::kSharedAddresses);
  EXPECT_EQ(CausesOf(cluster).at(0).who, "site on-premise");
}

TEST_P(EqualSites, ConfiguredMemberIsTheRemedy) {
  for (const bool announces_hosts : {false, true}) {
    Observer observer("on-premise", GetParam());
    observer.announces_hosts = announces_hosts;
    observer.options.sites[1].members = {{"primary", "10.0.0.2", 5432}};
    const ClusterSnapshot cluster = observer.Run();
    EXPECT_THAT(Responding(cluster), ElementsAre("cloud/primary", "on-premise/primary", "replica"));
    EXPECT_THAT(CausesOf(cluster), IsEmpty());
    EXPECT_FALSE(cluster.site("cloud").SharesClusterWith("on-premise"));
  }
}

TEST(SiteWithoutMember, IsReportedIfItsPatroniHasNeverResponded) {
  Observer observer("on-premise", 0);
  observer.cloud_responds = false;
  EXPECT_EQ(CausesOf(observer.Run()).at(0).cause, &cause::kSiteUndiscovered);
}

TEST(SiteWithoutMember, IsReportedIfItsConfigurationLeadsToTheOtherSite) {
  Observer observer("on-premise", 0);
  observer.options.sites[1].patroni = observer.options.sites[0].patroni;
  EXPECT_EQ(CausesOf(observer.Run()).at(0).cause, &cause::kSiteWithoutMember);
}

}  // namespace equal_sites_test
