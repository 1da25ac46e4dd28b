// Tests when the exporter advises a manual promotion, or starting a part of a site. The causes are read after every
// poll.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>
#include <map>
#include <memory>
#include <set>

#include "tests/exporters/postgres-ha/replay.h"
#include "tests/support/report.h"

namespace takeover_test {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

constexpr char kEtcd[] = "10.0.0.7:2379";

struct Server {
  std::string site, host;
  SqlLook sql;
  std::string role;  // In Patroni's list. The member is not listed if this is empty.
  std::string state = "running";
  bool patroni_responds = true;
  bool nofailover = false;
};

DataSetOptions WithPatroni(bool has_etcd = true) {
  DataSetOptions options = TwoSites();
  options.sites[0].patroni = {"http://10.0.0.1:8008", "http://10.0.0.2:8008"};
  options.sites[1].patroni = {"http://10.1.0.1:8008"};
  if (has_etcd) options.sites[0].etcd.endpoints = {std::string("http://") + kEtcd};
  return options;
}

// pg1 leads and pg2 follows it on-premise, and pgc1 leads a standby cluster in the cloud.
class Sites {
 public:
  explicit Sites(DataSetOptions options = WithPatroni()) : set_(std::make_unique<DataSet>(std::move(options))) {}

  Server& operator[](const std::string& name) { return servers_.at(name); }

  void Stop(const std::string& name, Answer answer = Answer::kNoHandshake) {
    servers_.at(name).sql = Failed(answer);
    servers_.at(name).patroni_responds = false;
  }
  void LoseFirstSite(Answer answer = Answer::kNoHandshake) {
    Stop("pg1", answer);
    Stop("pg2", answer);
    etcd_responds = false;
  }
  void PromoteCloud() {
    servers_.at("pgc1").role = "leader";
    servers_.at("pgc1").sql = Primary(2000, 2);
  }
  void RestartExporter(DataSetOptions options, bool with_state) {
    const std::string state = set_->Save(NowAt(now_));
    set_ = std::make_unique<DataSet>(std::move(options));
    if (with_state) {
      ASSERT_TRUE(set_->Restore(state, NowAt(now_)).ok());
    }
  }
  void ReportLock(DcsLook::What what, const std::string& holder) { Post(LockEvidence(now_, 0, what, holder)); }

  // Returns the names of all causes that have appeared meanwhile.
  std::set<std::string> Run(double seconds) {
    seen_.clear();
    for (const double end = now_ + seconds; now_ < end; now_ += 0.25) {
      for (auto& [name, server] : servers_)
        if (set_->members().all().contains({server.site, name})) Post(SqlEvidence(name, now_, 0, server.sql));
      if (std::fmod(now_, 2) == 0)
        for (auto& [name, server] : servers_) Post(EvidenceOf(name, {server.site, name}, now_, 0, ListOf(server)));
      if (std::fmod(now_, 5) == 0) Post(EvidenceOf("etcd", kOnPremise, now_, 0, Etcd()));
    }
    return seen_;
  }
  std::vector<std::string> Causes() const {
    std::vector<std::string> causes;
    for (auto& found : CausesOf(set_->Snapshot(NowAt(now_))))
      causes.push_back(std::string(found.cause->name) + " " + found.who);
    return causes;
  }
  Report Page() const { return Describe(*set_, NowAt(now_)); }
  std::string Advice() const { return RowOf(Page().now, "Do now"); }

  bool etcd_responds = true;

 private:
  void Post(Evidence evidence) {
    set_->Observe(evidence, NowAt(now_));
    for (auto& found : CausesOf(set_->Snapshot(NowAt(now_)))) seen_.emplace(found.cause->name);
  }
  EtcdLook Etcd() const {
    EtcdLook look;
    look.endpoint = kEtcd;
    look.answered = etcd_responds;
    if (etcd_responds) look.healthy = look.has_leader = true;
    return look;
  }
  PatroniLook ListOf(const Server& polled) const {
    PatroniLook look;
    look.asked = polled.host + ":8008";
    look.alive = polled.patroni_responds;
    look.has_cluster = look.alive && (etcd_responds || polled.site == "cloud");
    if (!look.has_cluster) return look;
    look.config = PatroniConfig{30, 10, 10, 1 << 20, false, polled.role == "standby_leader"};
    for (auto& [name, server] : servers_)
      if (server.site == polled.site && !server.role.empty())
        look.members.push_back({name, server.role, server.state, server.host, "http://" + server.host + ":8008", 5432,
                                1, false, server.nofailover});
    return look;
  }

  std::map<std::string, Server> servers_ = {{"pg1", {"on-premise", "10.0.0.1", Primary(1000), "leader"}},
                                            {"pg2", {"on-premise", "10.0.0.2", Standby(1000), "replica"}},
                                            {"pgc1", {"cloud", "10.1.0.1", Standby(1000), "standby_leader"}}};
  std::unique_ptr<DataSet> set_;
  double now_ = 0;
  std::set<std::string> seen_;
};

auto CallsForNoOperator() {
  return testing::Each(Not(testing::AnyOf("only_by_hand", "nobody_takes_over", "no_promotion_quorum", "site_silent")));
}

TEST(Takeover, SlowPromotionIsAFailoverInProgress) {
  for (const SqlLook& promoting :
       {Standby(1000), Failed(Answer::kTimeout), Failed(Answer::kRefused), Failed(Answer::kStarting)}) {
    Sites sites;
    sites.Run(10);
    sites.Stop("pg1");
    EXPECT_THAT(sites.Run(30), CallsForNoOperator());
    sites["pg1"].role = "";
    sites["pg2"].sql = promoting;
    EXPECT_THAT(sites.Run(2), CallsForNoOperator());
    sites["pg2"].role = "leader";
    EXPECT_THAT(sites.Run(60), CallsForNoOperator());
    EXPECT_THAT(sites.Causes(), Contains("about_to_take_over pg2"));
    EXPECT_EQ(sites.Page().next.title, "pg2 is being promoted");
    sites["pg2"].sql = Primary(1100, 2);
    EXPECT_THAT(sites.Run(5), CallsForNoOperator());
    EXPECT_EQ(sites.Page().now.lead, "pg2 is the leader and accepts writes.");
  }
}

TEST(Takeover, NewLeaderMayAcceptWritesBeforePatroniListsIt) {
  Sites sites;
  sites.Run(10);
  sites.Stop("pg1");
  sites["pg1"].role = "";
  sites.Run(30.5);
  sites["pg2"].sql = Primary(1100, 2);
  EXPECT_THAT(sites.Run(5), CallsForNoOperator());
}

TEST(Takeover, RestartingMembersNeedNoOperator) {
  for (bool keeps_lock : {true, false}) {
    Sites sites;
    sites.Run(10);
    for (auto* name : {"pg1", "pg2"}) {
      sites[name].sql = Failed(Answer::kRefused);
      sites[name].state = "starting";
    }
    if (!keeps_lock) sites["pg1"].role = "replica";
    EXPECT_THAT(sites.Run(90), CallsForNoOperator());
    EXPECT_THAT(sites.Causes(), Contains(keeps_lock ? "successor_unknown pg1" : "successor_unknown "));
  }
}

TEST(Takeover, IneligibleStandbyNeedsAnOperatorOnceTheLockHasBeenFree) {
  Sites sites;
  sites["pg2"].nofailover = true;
  sites.Run(10);
  sites.Stop("pg1");
  EXPECT_THAT(sites.Run(30), CallsForNoOperator());
  sites["pg1"].role = "";
  EXPECT_THAT(sites.Run(4), CallsForNoOperator());
  sites.Run(2);
  EXPECT_THAT(sites.Causes(), Contains("only_by_hand pgc1"));
  EXPECT_THAT(sites.Advice(), HasSubstr("that the old leader is off and stays off"));
}

TEST(Takeover, LockInEtcdOutweighsSilentMembers) {
  Sites sites;
  sites.ReportLock(DcsLook::What::kConnected, "pg1");
  sites.Run(10);
  sites.Stop("pg1");
  sites.Stop("pg2");
  EXPECT_THAT(sites.Run(60), CallsForNoOperator());
  sites.ReportLock(DcsLook::What::kLockReleased, "pg1");
  EXPECT_THAT(sites.Run(6), Contains("only_by_hand"));
}

TEST(Takeover, StandbyThatStillReceivesWalProvesThatTheLeaderRuns) {
  Sites sites;
  sites.Run(10);
  sites.LoseFirstSite();
  for (int second = 1; second < 60; ++second) {
    sites["pgc1"].sql = Standby(1000 + second);
    EXPECT_THAT(sites.Run(1), Not(Contains("only_by_hand")));
  }
}

// PostgresPromoteByHand fires after 15 s.
TEST(Takeover, SilentSiteIsOneCauseAndNamesTheMemberInTime) {
  for (bool has_etcd : {true, false}) {
    Sites sites(WithPatroni(has_etcd));
    sites.ReportLock(DcsLook::What::kConnected, "pg1");
    sites.Run(10.25);
    sites.LoseFirstSite();
    EXPECT_THAT(sites.Run(5), Contains("site_silent"));
    sites.Run(6);
    EXPECT_THAT(sites.Causes(), ElementsAre("site_silent on-premise", "only_by_hand pgc1"));
    EXPECT_THAT(RowOf(sites.Page().now, "Why"), HasSubstr("either the site or the link"));
    EXPECT_THAT(sites.Advice(), HasSubstr("its public address, its console or its provider"));
    EXPECT_EQ(RowOf(sites.Page().next, "If site on-premise fails"), "");
  }
}

DataSetOptions WithDiscovery() {
  DataSetOptions options = WithPatroni();
  for (auto& site : options.sites) site.members.clear();
  return options;
}

TEST(Takeover, SiteIsSilentForAnExporterThatHasNeverReachedIt) {
  Sites sites(WithDiscovery());
  sites.LoseFirstSite();
  EXPECT_THAT(sites.Run(30), Not(Contains("only_by_hand")));
  EXPECT_THAT(sites.Causes(), Contains("site_silent on-premise"));
  EXPECT_EQ(sites.Page().now.grade, Grade::kUnknown);
}

TEST(Takeover, ExporterThatRestartsWithoutAListKnowsOfNoObstacle) {
  for (const SqlLook& standby : {Standby(1000), Failed(Answer::kRefused)}) {
    Sites sites(WithDiscovery());
    sites.Run(10);
    sites.Stop("pg1");
    sites.Run(4);
    sites.RestartExporter(WithDiscovery(), true);
    sites["pg2"].sql = standby;
    sites["pg2"].patroni_responds = false;
    EXPECT_THAT(sites.Run(40), Not(Contains("only_by_hand")));
    EXPECT_EQ(sites.Page().now.grade, Grade::kDown);
  }
}

TEST(Takeover, SiteThatBootsAgainEndsTheCallForAPromotion) {
  Sites sites;
  sites.Run(10);
  sites.LoseFirstSite();
  sites.Run(50);
  sites.etcd_responds = true;
  sites["pg1"].sql = Failed(Answer::kRefused);
  sites.Run(0.5);
  EXPECT_THAT(sites.Run(3), CallsForNoOperator());
  sites["pg1"].patroni_responds = true;
  sites["pg1"].role = "replica";
  sites["pg1"].sql = Standby(1000);
  EXPECT_THAT(sites.Run(20), CallsForNoOperator());
}

TEST(Takeover, ManualPromotionEndsTheCallForIt) {
  Sites sites;
  sites.Run(10);
  sites.LoseFirstSite();
  sites.Run(30);
  sites["pgc1"].role = "leader";
  sites.Run(2);
  EXPECT_THAT(sites.Run(30), Not(Contains("only_by_hand")));
  EXPECT_THAT(sites.Causes(), ElementsAre("site_silent on-premise", "about_to_take_over pgc1"));
}

void ExpectFirstSiteToStayStopped(const Sites& sites) {
  EXPECT_THAT(sites.Causes(), Contains("former_leader_site on-premise"));
  EXPECT_THAT(sites.Causes(), testing::Each(Not(testing::ContainsRegex("etcd|site_without_standby|rpo_at_risk"))));
  EXPECT_THAT(sites.Advice(), HasSubstr("Keep the former leader's PostgreSQL and any failover manager there stopped"));
}

TEST(Takeover, FormerLeaderMustStayStoppedWhateverTheExporterRemembers) {
  for (const DataSetOptions& options : {WithPatroni(), WithDiscovery()}) {
    Sites sites(options);
    sites.Run(10);
    sites.LoseFirstSite(Answer::kRefused);
    sites.Run(30);
    sites.PromoteCloud();
    sites.Run(10);
    ExpectFirstSiteToStayStopped(sites);
    for (bool with_state : {true, false}) {
      sites.RestartExporter(options, with_state);
      sites.Run(10);
      ExpectFirstSiteToStayStopped(sites);
    }
  }
}

TEST(Takeover, DeathOfThePromotedMemberIsAnOutageWhileTheFormerSiteIsLost) {
  enum class Restart { kNone, kWithState, kWithoutState };
  for (const DataSetOptions& options : {WithPatroni(), WithDiscovery()}) {
    for (const Answer answer : {Answer::kRefused, Answer::kNoHandshake}) {
      for (const Restart restart : {Restart::kNone, Restart::kWithState, Restart::kWithoutState}) {
        SCOPED_TRACE(testing::Message() << static_cast<int>(answer) << " " << static_cast<int>(restart));
        Sites sites(options);
        sites.Run(10);
        sites.LoseFirstSite(answer);
        sites.Run(30);
        sites.PromoteCloud();
        sites.Run(600);
        if (restart != Restart::kNone) sites.RestartExporter(options, restart == Restart::kWithState);
        sites.Run(60);
        ASSERT_NE(sites.Page().now.grade, Grade::kDown);
        sites.Stop("pgc1", answer);
        sites.Run(15);
        EXPECT_EQ(sites.Page().now.grade, Grade::kDown);
        EXPECT_EQ(sites.Page().now.runbook, "PostgresNoLeader");
      }
    }
  }
}

TEST(Takeover, IsNoOlderCopyForTheExporterThatWasLostWithTheLeader) {
  Sites sites;
  sites["pg1"].sql = Primary(50'000'000);
  sites["pg1"].sql.commits = CommitWaiters{.flushed = 50'000'000, .confirmed = {}};
  sites.Run(10);
  sites.LoseFirstSite(Answer::kRefused);
  sites.PromoteCloud();
  sites["pgc1"].sql = Primary(2000, 2, 2);
  sites.RestartExporter(WithPatroni(), true);
  EXPECT_THAT(sites.Run(30), Not(Contains("older_data")));
  ExpectFirstSiteToStayStopped(sites);
}

TEST(Takeover, DemotedSiteMustNotGetItsEtcdBackUntilItIsAStandby) {
  Sites sites;
  sites.Run(10);
  sites.etcd_responds = false;
  sites["pg1"].sql = Standby(1000);
  sites["pg1"].sql.receiving_timeline.reset();
  sites.Run(20);
  EXPECT_THAT(sites.Advice(), HasSubstr("Start etcd"));

  sites.Stop("pgc1");
  sites.Run(20);
  EXPECT_THAT(sites.Advice(), HasSubstr("whether the other site has been promoted"));

  sites["pgc1"].patroni_responds = true;
  sites.PromoteCloud();
  sites.Run(10);
  ExpectFirstSiteToStayStopped(sites);

  sites.etcd_responds = true;
  sites["pg1"].role = "standby_leader";
  sites["pg2"].patroni_responds = false;
  sites.Run(10);
  EXPECT_THAT(sites.Causes(), Not(Contains("former_leader_site on-premise")));
}

TEST(Takeover, SiteThatIsTakingOverIsNoFormerLeader) {
  Sites sites;
  sites["pgc1"].sql = Failed(Answer::kDenied);
  sites.Run(10);
  sites.LoseFirstSite();
  sites.Run(30);
  sites["pgc1"].role = "leader";
  sites["pgc1"].state = "starting";
  EXPECT_THAT(sites.Run(30), Not(Contains("former_leader_site")));
  EXPECT_EQ(sites.Page().now.grade, Grade::kDown);
}

TEST(Takeover, SilentStandbySiteIsNoFormerLeader) {
  Sites sites;
  sites.Run(10);
  sites.Stop("pgc1");
  EXPECT_THAT(sites.Run(30), ElementsAre("silent", "site_without_standby"));
  EXPECT_THAT(sites.Advice(), IsEmpty());
}

}  // namespace takeover_test
