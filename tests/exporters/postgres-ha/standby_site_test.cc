// Tests the proxies of a standby site. Its leader passes Patroni's check /leader, but not /replica.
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

// Both sites have a read port, and pgc1 is the cloud's only member.
class StandbyReadPort : public testing::Test {
 protected:
  explicit StandbyReadPort(bool accepts_primary = true) : set_(Options(accepts_primary)) {}

  static DataSetOptions Options(bool accepts_primary) {
    DataSetOptions options = TwoSites();
    for (auto& site : options.sites) {
      site.route_interval = std::chrono::seconds(5);
      site.routes = {{RouteKind::kReadOnly, "proxy", 5433}};
      site.read_only_accepts_primary = accepts_primary;
    }
    return options;
  }

  void Pass(bool has_home, const std::string& cloud_role, const SqlLook& cloud_port) {
    const SqlLook gone = Failed(Answer::kRefused);
    const auto poll_port = [&](const std::string& site, const SqlLook& landed) {
      Deliver(set_, EvidenceOf(RouteEyeName(site, RouteKind::kReadOnly, true), {site, ""}, at_, 0,
                               RouteLook{RouteKind::kReadOnly, true, landed}));
    };
    for (int poll = 0; poll < 120; ++poll) {
      at_ += 0.25;
      Deliver(set_, EvidenceOf("patroni", {"cloud", ""}, at_, 0,
                               PatroniList({{"pgc1", cloud_role, "running", "10.1.0.1", "", 5432, 1}})));
      DeliverSql(set_, "pg1", at_, 0, has_home ? Primary(1000, 1, 11) : gone);
      DeliverSql(set_, "pg2", at_, 0, has_home ? Standby(1000, 1, 12) : gone);
      DeliverSql(set_, "pgc1", at_, 0, cloud_role == "leader" ? promoted_ : Standby(1000, 1, 13));
      poll_port("on-premise", has_home ? Standby(1000, 1, 12) : gone);
      poll_port("cloud", cloud_port);
    }
  }

  std::optional<bool> IsUp() const {
    return set_.Snapshot(NowAt(at_)).routes.services.at(RouteKind::kReadOnly).Summary(NowAt(at_)).up;
  }
  bool HasHint() const {
    return std::ranges::any_of(CoverageGapsOf(set_), [](auto& gap) {
      return !gap.commands.empty() && gap.commands.at(0).ends_with("/read-only");
    });
  }
  bool AsksForKey() const {
    return std::ranges::any_of(
        CoverageGapsOf(set_), [](auto& gap) { return gap.why.find("routes.ro_accepts_primary") != std::string::npos; });
  }

  const SqlLook closed_ = Failed(Answer::kUnreachable);
  const SqlLook promoted_ = Primary(1000, 2, 13);
  DataSet set_;
  double at_ = 0;
};

TEST_F(StandbyReadPort, WithoutServerGetsAHintAndIsNotDownAfterThePromotion) {
  Pass(true, "standby_leader", closed_);
  EXPECT_TRUE(HasHint());
  EXPECT_EQ(IsUp(), true);
  Pass(false, "standby_leader", closed_);
  EXPECT_EQ(IsUp(), false);
  Pass(false, "leader", closed_);
  EXPECT_EQ(IsUp(), std::nullopt);
  // This cause keeps PostgresNobodyLooking quiet.
  EXPECT_THAT(PageOf(set_, at_), testing::HasSubstr(R"(who="read port",cause="route_unverified")"));
  EXPECT_THAT(PageOf(set_, at_), testing::Not(testing::HasSubstr(R"(ha_open_outage_seconds{service="postgres_ro")")));
  Pass(false, "leader", promoted_);
  EXPECT_EQ(IsUp(), true);
  EXPECT_FALSE(HasHint());
}

TEST_F(StandbyReadPort, HintDoesNotAskForTheKeyThatIsSet) {
  Pass(true, "standby_leader", closed_);
  EXPECT_TRUE(HasHint());
  EXPECT_FALSE(AsksForKey());
}

class ReplicaOnlyReadPort : public StandbyReadPort {
 protected:
  ReplicaOnlyReadPort() : StandbyReadPort(false) {}
};

TEST_F(ReplicaOnlyReadPort, HintAsksForTheMissingKey) {
  Pass(true, "standby_leader", closed_);
  EXPECT_TRUE(AsksForKey());
}

TEST_F(StandbyReadPort, IsDownIfItStopsServing) {
  Pass(false, "leader", promoted_);
  Pass(false, "leader", closed_);
  EXPECT_EQ(IsUp(), false);
}

TEST_F(StandbyReadPort, IsDownIfItsProxyIs) {
  Pass(false, "leader", closed_);
  Pass(false, "leader", Failed(Answer::kRefused));
  EXPECT_EQ(IsUp(), false);
}

TEST_F(StandbyReadPort, HasNoExcuseBesideAReplica) {
  Pass(true, "replica", closed_);
  EXPECT_FALSE(HasHint());
}

}  // namespace standby_site_test
