// Tests write proxies that check Patroni's /leader, which a standby leader passes too.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "tests/exporters/postgres-ha/replay.h"

namespace standby_site_test {

constexpr char kUrl[] = "http://proxy:7000/;csv";

struct Judgement {
  bool has_mismatch = false;
  std::map<std::string, RouteState> write_ports = {};  // By site.
};

// pg1 leads, and pgc1 is the standby leader of pgc2. `reached` has the members to which each site's write proxy leads.
Judgement Judge(const std::map<std::string, std::vector<std::string>>& reached) {
  DataSetOptions options = TwoSites();
  options.sites[1].members.push_back({"pgc2", "10.1.0.2", 5432});
  for (auto& site : options.sites) {
    site.route_interval = std::chrono::seconds(5);
    if (!reached.contains(site.name)) continue;
    site.routes = {{RouteKind::kReadWrite, "proxy", 5432}};
    site.haproxies = {{kUrl, "primary", "replicas", {}}};
  }
  DataSet set(options);
  const std::map<std::string, SqlLook> servers = {
      {"pg1", Primary(1000, 1, 11)}, {"pgc1", Standby(1000, 1, 12)}, {"pgc2", Standby(1000, 1, 13)}};
  const PatroniLook list = PatroniList({{"pgc1", "standby_leader", "running", "10.1.0.1", "", 5432, 1},
                                        {"pgc2", "replica", "running", "10.1.0.2", "", 5432, 1}});
  Deliver(set, EvidenceOf("patroni", {"cloud", ""}, 0, 0, list));
  for (auto& [name, look] : servers) DeliverSql(set, name, 0, 0, look);
  for (auto& [site, names] : reached) {
    HaproxyLook proxy{.name = kUrl, .answered = true, .servers = {}};
    for (auto& name : names) {
      HaproxyServer& server = proxy.servers.emplace_back();
      server.proxy = "primary";
      server.server = name;
      server.status = "UP";
      server.up = true;
    }
    Deliver(set, EvidenceOf("haproxy " + site, {site, ""}, 0, 0, proxy));
    Deliver(set, EvidenceOf(RouteEyeName(site, RouteKind::kReadWrite, true), {site, ""}, 0, 0,
                            RouteLook{RouteKind::kReadWrite, true, servers.at(names.at(0))}));
  }
  const ClusterSnapshot cluster = set.Snapshot(NowAt(0));
  Judgement judgement;
  for (auto& haproxy : cluster.haproxies)
    for (auto& server : haproxy.servers) judgement.has_mismatch |= server.mismatch.value();
  for (auto& session : cluster.routes.sessions)
    if (session.fresh) judgement.write_ports[session.site] = session.state.value();
  return judgement;
}

TEST(StandbySite, ItsWriteProxyMayLeadToItsStandbyLeader) {
  const Judgement judgement = Judge({{"on-premise", {"pg1"}}, {"cloud", {"pgc1"}}});
  EXPECT_FALSE(judgement.has_mismatch);
  EXPECT_EQ(judgement.write_ports.at("cloud"), RouteState::kOk);
}

TEST(StandbySite, ItsWriteProxyMustNotLeadToAReplica) {
  const Judgement judgement = Judge({{"on-premise", {"pg1"}}, {"cloud", {"pgc2"}}});
  EXPECT_TRUE(judgement.has_mismatch);
  EXPECT_EQ(judgement.write_ports.at("cloud"), RouteState::kWrongRole);
}

TEST(StandbySite, LeadingSitesProxyMustNotLeadThere) {
  const Judgement judgement = Judge({{"on-premise", {"pgc1"}}});
  EXPECT_TRUE(judgement.has_mismatch);
  EXPECT_EQ(judgement.write_ports.at("on-premise"), RouteState::kWrongRole);
}

TEST(StandbySite, OnlyWritePortMustNotAlternateBetweenBothLeaders) {
  const Judgement judgement = Judge({{"cloud", {"pgc1", "pg1"}}});
  EXPECT_TRUE(judgement.has_mismatch);
  EXPECT_EQ(judgement.write_ports.at("cloud"), RouteState::kWrongRole);
}

}  // namespace standby_site_test
