// Tests the forecasts for the failure of a part, a machine or a site.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/endpoint/machines.h"
#include "exporters/postgres-ha/eyes/client_eyes.h"
#include "exporters/postgres-ha/eyes/etcd_answers.h"
#include "exporters/postgres-ha/eyes/haproxy_stats.h"
#include "exporters/postgres-ha/eyes/patroni_config.h"
#include "exporters/postgres-ha/eyes/store_eye.h"
#include "exporters/postgres-ha/forecast/forecast.h"
#include "exporters/postgres-ha/synchronous_standbys.h"
#include "tests/exporters/postgres-ha/replay.h"
#include "tests/support/loopback.h"

namespace forecast_test {

using testing::ElementsAre;
using testing::HasSubstr;

// pg1 is the leader, and pg2 and pg3 are its standbys. pgN runs on 10.0.0.N, beside a member of etcd. pgc1 is a
// standby on another site, outside the Patroni cluster.
struct Cluster {
  DataSetOptions options = TwoSites();
  PatroniLook patroni;
  std::map<std::string, SqlLook> sql = {
      {"pg1", Primary(1000)}, {"pg2", Standby(1000)}, {"pg3", Standby(1000)}, {"pgc1", Standby(1000)}};
  std::vector<std::string> senders = {"pg2", "pg3"};
  std::vector<EtcdLook> etcd;
  std::vector<StoreLook> store;
  std::vector<HaproxyLook> haproxies;
  std::map<std::string, SqlLook> backends;  // What a new session meets, by address.
  std::map<std::string, ReportedProperties> properties;
  std::map<std::string, CanaryLook> canaries;
  std::map<std::string, ServerProperties> pooler_settings;  // By host.
  CommitWaiters commits;
  std::string frozen;  // If a standby is named here, it receives nothing while the others advance for five seconds.

  Cluster() {
    site().members.push_back({"pg3", "10.0.0.3", 5432});
    site().patroni = {"http://10.0.0.1:8008"};
    site().route_interval = std::chrono::seconds(5);
    patroni.alive = patroni.has_cluster = true;
    patroni.config = PatroniConfig{30, 10, 10, 1 << 20, false, false};
    for (auto& m : site().members) {
      patroni.members.push_back({m.name, m.name == "pg1" ? "leader" : "replica", "running", m.host, "", 5432, 1});
      site().etcd.endpoints.push_back("http://" + m.host + ":2379");
      EtcdLook& look = etcd.emplace_back();
      look.endpoint = m.host + ":2379";
      look.answered = true;
      look.healthy = look.has_leader = true;
      look.voters = 3;
    }
  }
  SiteOptions& site() { return options.sites[0]; }
  PatroniMember& entry(int n) { return patroni.members.at(static_cast<std::size_t>(n - 1)); }
  void StopEtcd(std::size_t n) {
    const std::string endpoint = etcd.at(n - 1).endpoint;
    etcd[n - 1] = EtcdLook();
    etcd[n - 1].endpoint = endpoint;
  }
  void RemovePatroni() {
    site().patroni.clear();
    site().etcd.endpoints.clear();
  }
  void SetSynchronousStandbys(const std::string& setting) {
    for (auto& [name, look] : sql) look.synchronous_standby_names = setting;
  }
  void AddHaproxy(const std::string& host, const std::string& standby_status = "DOWN") {
    site().haproxies.push_back({"http://" + host + ":7000/;csv", "primary", "replicas", {}});
    haproxies.push_back({site().haproxies.back().url, true, {}});
    for (auto& m : site().members) {
      HaproxyServer& server = haproxies.back().servers.emplace_back();
      server.proxy = "primary";
      server.server = m.name;
      server.status = m.name == "pg1" ? "UP" : standby_status;
      server.up = m.name == "pg1";
    }
  }

  // The write port is a HAProxy, and a working PgBouncer stands before each member.
  void AddPoolersBehindHaproxy() {
    site().routes = {{RouteKind::kReadWrite, "10.0.0.8", 5000}};
    AddHaproxy("10.0.0.8");
    for (auto& m : site().members) {
      sql[m.name].start_unix_seconds = m.host.back();
      sql[m.name].pooled = true;
      backends[m.host + ":6432"] = sql[m.name];
    }
  }

  void Poll(DataSet& set, double at) const {
    auto post = [&](const std::string& eye, decltype(Evidence::seen) look) {
      Deliver(set, EvidenceOf(eye, kOnPremise, at, 0.01, std::move(look)));
    };
    if (!options.sites[0].patroni.empty()) post("patroni", patroni);
    for (auto [name, look] : sql) {
      if (look.Writable()) {
        look.commits = commits;
        look.commits->standbys = senders;
      }
      if (!frozen.empty() && name != frozen) *look.position += static_cast<long long>(100 * at);
      DeliverSql(set, name, at, 0.01, look);
    }
    for (auto& [name, reported] : properties) {
      const CanaryLook canary{.answer = Answer::kAnswered,
                              .properties = std::make_shared<ReportedProperties>(reported)};
      Deliver(set, EvidenceOf("canary " + name, {"on-premise", name}, at, 0.01, canary));
    }
    for (auto& [name, canary] : canaries)
      Deliver(set, EvidenceOf("canary " + name, {"on-premise", name}, at, 0.01, canary));
    for (auto& look : etcd) post("etcd " + look.endpoint, look);
    for (auto& look : store) post("store " + look.address, look);
    for (auto& look : haproxies) post("haproxy " + look.name, look);
    for (auto& [host, settings] : pooler_settings)
      post("pgbouncer " + host,
           PoolerLook{.address = host + ":6432", .settings = std::make_shared<ServerProperties>(settings)});
    for (auto& [address, landed] : backends) post("backend " + address, BackendLook{address, landed});
    post(RouteEyeName("on-premise", RouteKind::kReadWrite, true),
         RouteLook{RouteKind::kReadWrite, true, sql.at("pg1")});
  }
  Forecast Without(const std::string& gone) const {
    DataSet set(options);
    const double end = frozen.empty() ? 1 : 5;
    for (double at = 0; at < end; at += 0.25) Poll(set, at);
    for (auto& forecast : ForecastsOf(set.Snapshot(NowAt(end)))) {
      EXPECT_TRUE(forecast.after != After::kUnknown || !forecast.remedy.empty()) << forecast.why;
      if (forecast.gone == gone) return forecast;
    }
    ADD_FAILURE() << "no forecast for " << gone;
    return {};
  }
  std::string_view Impact(const std::string& gone) const { return AfterName(Without(gone).after); }
};

TEST(PostgresForecast, HealthyClusterSurvivesEachMachine) {
  const Cluster c;
  for (auto* gone : {"pg2", "10.0.0.2", "etcd 10.0.0.3:2379", "cloud"}) {
    EXPECT_EQ(c.Impact(gone), "works") << gone;
    EXPECT_EQ(c.Without(gone).seconds, 0) << gone;
  }
  const Forecast leader = c.Without("10.0.0.1");
  EXPECT_EQ(leader.why, "pg2 is promoted automatically.");
  EXPECT_EQ(leader.seconds, 50);
  EXPECT_EQ(leader.lost_seconds, 0.25);  // An asynchronous standby may lack what was written since the last poll.
  EXPECT_EQ(leader.within_objectives, true);
  EXPECT_EQ(c.Without("on-premise").why,
            "There is no automatic failover to another site. An operator must promote pgc1.");
}

TEST(PostgresForecast, LosesNothingOnlyIfCommitsWaitForTheSuccessor) {
  struct Case {
    std::string setting;
    bool loses_nothing;
    std::function<void(Cluster&)> change = [](Cluster&) {};
  };
  const auto quorum = [](Cluster& c) {
    c.patroni.config->synchronous_mode = true;
    c.entry(2).role = c.entry(3).role = "quorum_standby";
  };
  const auto paused_quorum = [&](Cluster& c) {
    quorum(c);
    c.patroni.paused = true;
  };
  const auto without_store = [&](Cluster& c) {
    quorum(c);
    c.StopEtcd(3);
  };
  const std::vector<Case> cases = {
      {"", false},
      {"2 (pg2, pg3)", true},
      {"2 (pg2, pg3)", false, [](Cluster& c) { c.commits.ignore_standbys = true; }},
      {"ANY 2 (pg2, pg3, barman)", false, [](Cluster& c) { c.senders.emplace_back("barman"); }},
      {"ANY 1 (pg2, pg3)", true, quorum},
      {"ANY 1 (pg2, pg3)", false, paused_quorum},
      {"ANY 1 (pg2, pg3)", false, without_store}};
  for (auto& [setting, loses_nothing, change] : cases) {
    Cluster c;
    c.SetSynchronousStandbys(setting);
    c.sql["pg2"].synchronous_standby_names = c.sql["pg3"].synchronous_standby_names = "";
    change(c);
    const Forecast forecast = c.Without("10.0.0.1");
    EXPECT_EQ(forecast.lost_seconds, loses_nothing ? 0 : 0.25) << setting << ": " << forecast.why;
  }
}

// Patroni may promote pg3, although commits wait only for pg2.
TEST(PostgresForecast, LosesWritesIfAnyCandidateIsAsynchronous) {
  Cluster c;
  c.sql["pg1"].synchronous_standby_names = "pg2";
  EXPECT_EQ(c.Without("pg1").lost_seconds, 0.25);
  c.entry(3).nofailover = true;
  EXPECT_EQ(c.Without("pg1").lost_seconds, 0);
}

TEST(PostgresForecast, RefusalNamesTheObstacleOfEachStandby) {
  Cluster c;
  c.entry(2).nofailover = true;
  c.patroni.config->synchronous_mode = true;
  EXPECT_THAT(
      c.Without("pg1").why,
      HasSubstr(
          "pg2 is not eligible: it has the tag nofailover. pg3 is not eligible: it is not a synchronous standby."));
  c.patroni.config->synchronous_mode = false;
  c.sql["pg1"].position = 9'000'000;
  EXPECT_THAT(c.Without("pg1").why, HasSubstr("pg3 is not eligible: it is too far behind."));
}

TEST(PostgresForecast, SlowFailoverNamesTheSettingsThatDecideIt) {
  Cluster c;
  c.options.rto_objective_seconds = 30;
  EXPECT_THAT(c.Without("pg1").why, HasSubstr("ttl, loop_wait and primary_race_backoff add up to 40 s"));
}

TEST(PostgresForecast, PartsOnOneMachineFailTogether) {
  Cluster c;
  c.StopEtcd(3);
  EXPECT_EQ(c.Impact("pg1"), "takes_over");
  EXPECT_EQ(c.Impact("etcd 10.0.0.3:2379"), "works");
  EXPECT_EQ(c.Impact("10.0.0.2"), "down");
  EXPECT_EQ(c.Impact("10.0.0.1"), "by_hand");  // The other site does not need this etcd.
  DataSet set(c.options);
  for (double at = 0; at < 1; at += 0.25) c.Poll(set, at);
  EXPECT_EQ(Describe(set.Snapshot(NowAt(1))).next.rows.at(0).first, "If PostgreSQL on pg1 fails");
}

TEST(PostgresForecast, OnlyEligibleStandbysArePromoted) {
  Cluster c;
  c.entry(2).nofailover = true;
  EXPECT_EQ(c.Without("pg1").why, "pg3 is promoted automatically.");
  c.sql["pg3"].replay_delay_seconds = 3600;
  EXPECT_EQ(c.Impact("pg1"), "unknown");
  c.sql["pg3"] = Failed(Answer::kRefused);
  c.entry(3).state = "stopped";
  EXPECT_EQ(c.Impact("pg1"), "by_hand");
}

TEST(PostgresForecast, PausedPatroniPromotesNoMember) {
  Cluster c;
  c.patroni.paused = true;
  EXPECT_EQ(c.Impact("pg1"), "by_hand");
  EXPECT_EQ(c.Impact("pg2"), "works");
  c.StopEtcd(3);
  EXPECT_EQ(c.Impact("etcd 10.0.0.2:2379"), "unknown");
}

TEST(PostgresForecast, MajorityFollowsEtcdsOwnMemberList) {
  Cluster partial;
  partial.site().etcd.endpoints.resize(1);
  EXPECT_EQ(partial.Impact("10.0.0.2"), "unknown");
  Cluster five;
  for (auto& look : five.etcd) look.voters = 5;
  EXPECT_EQ(five.Impact("10.0.0.2"), "unknown");
  Cluster learner;
  for (auto& look : learner.etcd) look.voters = 2;
  learner.etcd[2].learner = true;
  EXPECT_EQ(learner.Impact("10.0.0.2"), "down");
  Cluster duplicate;
  duplicate.etcd[0].member_id = duplicate.etcd[2].member_id = "7";
  EXPECT_EQ(duplicate.Impact("10.0.0.2"), "unknown");
  Cluster unpolled;
  unpolled.etcd.pop_back();
  EXPECT_EQ(unpolled.Impact("10.0.0.2"), "unknown");
  EXPECT_EQ(unpolled.Impact("pg2"), "works");
  EtcdLook listed;
  ReadEtcdMemberList(R"({"members":[{"ID":"1"},{"ID":"2","isLearner":true},{"ID":"3"}]})", listed);
  EXPECT_EQ(listed.voters, 2);
}

TEST(PostgresForecast, StoreWithHostNamesMayShareAMachineWithAnAddress) {
  Cluster c;
  for (std::size_t i = 0; i < 3; ++i) {
    c.etcd[i].endpoint = "etcd" + std::to_string(i) + ":2379";
    c.site().etcd.endpoints[i] = "http://" + c.etcd[i].endpoint;
  }
  EXPECT_EQ(c.Impact("10.0.0.2"), "works");
  c.StopEtcd(3);
  EXPECT_EQ(c.Impact("10.0.0.2"), "unknown");
}

TEST(PostgresForecast, EtcdMemberWithTheNameOfAMemberMayShareItsMachine) {
  Cluster c;
  c.site().etcd.endpoints = {"http://10.1.0.1:2379", "http://10.1.0.2:2379"};
  c.etcd.resize(2);
  for (std::size_t i = 0; i < 2; ++i) {
    c.etcd[i].endpoint = c.site().etcd.endpoints[i].substr(7);
    c.etcd[i].voters = 2;
  }
  EXPECT_EQ(c.Impact("10.0.0.2"), "works");
  EXPECT_THAT(c.Without("10.0.0.2").assumptions, testing::Contains(HasSubstr("under another address")));
  EtcdLook listed;
  listed.member_id = "2";
  ReadEtcdMemberList(R"({"members":[{"ID":"1","name":"pg1"},{"ID":"2","name":"pg2"}]})", listed);
  c.etcd[1].name = listed.name;
  EXPECT_THAT(c.Without("10.0.0.2").remedy, HasSubstr("in machines"));
  EXPECT_EQ(c.Impact("10.0.0.3"), "works");
}

TEST(PostgresForecast, HaproxyWhoseSessionsComeFromAMemberMayShareItsMachine) {
  Cluster c;
  c.site().routes = {{RouteKind::kReadWrite, "10.1.0.1", 5000}};
  c.AddHaproxy("10.1.0.1");
  EXPECT_EQ(c.Impact("10.0.0.1"), "takes_over");
  c.sql["pg1"].client_address = "10.0.0.1";
  EXPECT_THAT(c.Without("10.0.0.1").remedy, HasSubstr("in machines"));
  EXPECT_EQ(c.Impact("10.0.0.2"), "works");
  DeclareMachines({{"db1", "", {"10.0.0.1", "10.1.0.1"}}});
  EXPECT_EQ(c.Impact("db1"), "down");
  DeclareMachines({});
}

TEST(PostgresForecast, SessionsFromAContainerOfHaproxysMachineDoNotComeFromTheExportersMachine) {
  Cluster c;
  c.site().routes = {{RouteKind::kReadWrite, "10.1.0.1", 5000}};
  c.AddHaproxy("10.1.0.1");
  c.sql["pg1"].client_address = "172.18.0.5";
  const DeclaredMachine standby{"db2", "", {"10.0.0.2", "172.16.0.0/12"}};
  DeclareMachines({{"proxy", "", {"10.1.0.1", "172.16.0.0/12"}}, standby}, "db2");
  EXPECT_EQ(c.Impact("db2"), "works");
  DeclareMachines({{"proxy", "", {"10.1.0.1"}}, standby}, "db2");
  EXPECT_THAT(c.Without("db2").remedy, HasSubstr("in machines"));
  DeclareMachines({});
}

TEST(PostgresForecast, OtherStoresNeedStoreServers) {
  Cluster c;
  c.site().etcd.endpoints.clear();
  EXPECT_EQ(c.Impact("pg1"), "takes_over");
  EXPECT_THAT(c.Without("10.0.0.2").remedy, HasSubstr("store_servers"));
  c.site().store_servers.emplace();
  EXPECT_EQ(c.Impact("10.0.0.2"), "works");
  for (auto& m : c.site().members) {
    c.site().store_servers->push_back({m.host, 8300});
    c.store.push_back({m.host + ":8300", true});
  }
  EXPECT_EQ(c.Impact("10.0.0.1"), "takes_over");
  c.store[2].accepts = false;
  EXPECT_EQ(c.Impact("10.0.0.2"), "down");
}

TEST(PostgresForecast, FailsafeModeNeedsEveryMember) {
  Cluster c;
  c.StopEtcd(3);
  c.patroni.config->failsafe = true;
  EXPECT_EQ(c.Impact("etcd 10.0.0.2:2379"), "works");
  EXPECT_EQ(c.Impact("10.0.0.2"), "down");
}

TEST(PostgresForecast, ManualSynchronousStandbyNamesApplyWithAndWithoutPatroni) {
  for (const bool patroni : {true, false})
    for (auto [setting, impact] : {std::pair{"pg2", "down"},
                                   {"\"PG2\", other", "down"},
                                   {"2 (*)", "down"},
                                   {"ANY 2 (pg2, pg3)", "down"},
                                   {"*", "works"},
                                   {"FIRST 1 (pg2, pg3)", "works"}}) {
      Cluster c;
      c.sql.erase("pgc1");
      c.options.sites.resize(1);
      if (!patroni) c.RemovePatroni();
      c.SetSynchronousStandbys(setting);
      EXPECT_EQ(c.Impact("10.0.0.2"), impact) << setting << " " << patroni;
    }
  Cluster cascade;
  cascade.SetSynchronousStandbys("*");
  cascade.senders = {"pg2"};
  EXPECT_EQ(cascade.Impact("pg2"), "unknown");
  Cluster promoted;
  promoted.SetSynchronousStandbys("ANY 2 (pg1, pg2, pg3)");
  promoted.options.sites.resize(1);
  EXPECT_EQ(promoted.Impact("pg1"), "down");
}

TEST(PostgresForecast, LossOfTheSynchronousStandbyStallsCommits) {
  Cluster c;
  c.options.rto_objective_seconds = 15;
  c.patroni.config->synchronous_mode = true;
  c.entry(2).role = "sync_standby";
  c.sql["pg1"].synchronous_standby_names = "pg2";
  EXPECT_EQ(c.Without("pg3").seconds, 0);
  EXPECT_EQ(c.Without("pg2").seconds, 50);
  EXPECT_EQ(c.Without("pg2").within_objectives, false);
  c.patroni.config->synchronous_strict = true;
  EXPECT_EQ(c.Impact("pg2"), "works");
  c.entry(3).nosync = true;
  EXPECT_EQ(c.Impact("pg2"), "down");
  EXPECT_EQ(c.Impact("pg1"), "down");
}

TEST(PostgresForecast, SuccessorWhoseCommitsWouldWaitIsATicket) {
  for (const bool has_replacement : {true, false}) {
    Cluster c;
    c.patroni.config->synchronous_mode = c.patroni.config->synchronous_strict = true;
    c.entry(2).role = "sync_standby";
    c.entry(3).nosync = !has_replacement;
    DataSet set(c.options);
    for (double at = 0; at < 1; at += 0.25) c.Poll(set, at);
    EXPECT_EQ(std::ranges::count(CausesOf(set.Snapshot(NowAt(1))), &cause::kCommitsWouldWait, &Diagnosis::cause),
              has_replacement ? 0 : 1);
  }
}

TEST(PostgresForecast, PriorityListStallsCommitsUntilTheSenderTimesOut) {
  Cluster c;
  c.commits.sender_timeout_seconds = 45;
  for (auto [setting, seconds] :
       {std::pair{"pg2, pg3", 45}, {"*", 45}, {"pg3, pg2", 0}, {"pg3, *", 0}, {"ANY 1 (pg2, pg3)", 0}}) {
    c.SetSynchronousStandbys(setting);
    EXPECT_EQ(c.Without("10.0.0.2").seconds, seconds) << setting;
  }
  c.SetSynchronousStandbys("*");
  c.commits.sender_timeout_seconds = 0;
  EXPECT_EQ(c.Without("10.0.0.2").within_objectives, false);
}

TEST(PostgresForecast, CommitsOnANewLeaderWaitForAStandbyToReconnect) {
  Cluster strict;
  strict.patroni.config->synchronous_mode = strict.patroni.config->synchronous_strict = true;
  strict.entry(2).role = "sync_standby";
  Cluster manual;
  manual.SetSynchronousStandbys("*");
  for (Cluster c : {strict, manual}) {
    c.commits.retry_interval_seconds = 30;
    EXPECT_EQ(c.Without("pg1").seconds, 80);
  }
}

TEST(PostgresForecast, ADelayedStandbyCannotConfirmTheCommitsOfANewLeader) {
  Cluster strict;
  strict.patroni.config->synchronous_mode = strict.patroni.config->synchronous_strict = true;
  strict.entry(2).role = "sync_standby";
  Cluster manual;
  manual.SetSynchronousStandbys("*");
  manual.entry(3).nofailover = true;
  for (Cluster c : {strict, manual}) {
    EXPECT_EQ(c.Impact("pg1"), "takes_over");
    c.sql["pg3"].replay_delay_seconds = 3600;
    EXPECT_THAT(c.Without("pg1").why, HasSubstr("unknown whether enough remain"));
  }
}

TEST(PostgresForecast, ReplacementOfASynchronousStandbyMustKeepUp) {
  Cluster managed;
  managed.patroni.config->synchronous_mode = true;
  managed.entry(2).role = "sync_standby";
  managed.sql["pg1"].synchronous_standby_names = "pg2";
  Cluster quorum;
  quorum.SetSynchronousStandbys("ANY 1 (pg2, pg3)");
  for (Cluster c : {managed, quorum}) {
    c.frozen = "pg3";
    EXPECT_THAT(c.Without("pg2").why, HasSubstr("pg3, which does not keep up"));
    EXPECT_EQ(c.Impact("pg3"), "works");
    c.frozen.clear();
    c.sql["pg3"].replay_delay_seconds = 3600;
    EXPECT_EQ(c.Impact("pg2"), "works");
    c.commits.wait_for_replay = true;
    EXPECT_EQ(c.Impact("pg2"), "unknown");
  }
}

TEST(PostgresForecast, StandbyThatStoppedReceivingMattersOnlyIfItWouldBeChosen) {
  Cluster c;
  c.frozen = "pg2";
  EXPECT_EQ(c.Without("pg1").why, "pg3 is promoted automatically.");
  c.entry(3).nofailover = true;
  EXPECT_THAT(c.Without("pg1").why, HasSubstr("stopped receiving"));
}

TEST(PostgresForecast, EveryCandidateMustBeAbleToServe) {
  Cluster commits;
  commits.SetSynchronousStandbys("pg1, pg3");
  EXPECT_THAT(commits.Without("pg1").why, HasSubstr("Commits on pg3"));

  Cluster c;
  c.site().routes = {{RouteKind::kReadWrite, "10.0.0.100", 5000}};
  c.AddHaproxy("10.0.0.8");
  c.AddHaproxy("10.0.0.9");
  c.haproxies[1].servers[2].status = "MAINT";
  EXPECT_THAT(c.Without("10.0.0.1").why, HasSubstr("leads to pg3"));
  c.entry(3).nofailover = true;
  EXPECT_EQ(c.Impact("10.0.0.1"), "takes_over");
}

TEST(PostgresForecast, EveryCandidateMustAdmitNewSessions) {
  for (auto& [canary, impact] : {std::pair(CanaryLook{.answer = Answer::kFull}, "unknown"),
                                 {{.answer = Answer::kBadCertificate}, "unknown"},
                                 {{.answer = Answer::kDenied}, "unknown"},
                                 {{.answer = Answer::kAnswered, .disk_full = true}, "unknown"},
                                 {{.answer = Answer::kTimeout, .seconds = 6}, "unknown"},
                                 {{.answer = Answer::kTimeout, .seconds = 1}, "takes_over"},
                                 {{.answer = Answer::kLimited}, "takes_over"}}) {
    Cluster c;
    c.canaries["pg3"] = canary;
    EXPECT_EQ(c.Impact("10.0.0.1"), impact) << AnswerName(canary.answer);
  }
}

TEST(PostgresForecast, OtherStandbysMustBeAbleToFollowEachCandidate) {
  Cluster c;
  for (auto& [name, look] : c.sql) look.limits = {100, 8};
  EXPECT_EQ(c.Impact("pg1"), "takes_over");
  c.sql["pg3"].limits = {200, 8};
  EXPECT_THAT(c.Without("pg1").why, HasSubstr("pg3 may be chosen, and has higher limits than"));
}

TEST(PostgresForecast, SlowElectionsAndHealthChecksAddToTheDowntime) {
  Cluster c;
  c.site().store_election_timeout = std::chrono::seconds(5);
  EXPECT_EQ(c.Without("pg2").seconds, 0);
  EXPECT_THAT(c.Without("10.0.0.2").why, HasSubstr("may outlast retry_timeout"));
  EXPECT_EQ(c.Without("10.0.0.2").seconds, 70);  // The demotion also waits for wal_sender_timeout.
  EXPECT_EQ(c.Without("10.0.0.1").seconds, 55);
  c.site().routes = {{RouteKind::kReadWrite, "10.0.0.8", 5000}};
  c.site().route_switch_time = std::chrono::seconds(30);
  c.AddHaproxy("10.0.0.8");
  EXPECT_EQ(c.Without("10.0.0.1").seconds, 85);
}

TEST(PostgresForecast, DowntimeLastsUntilHaproxyMarksTheOldLeaderDown) {
  Cluster c;
  c.site().routes = {{RouteKind::kReadWrite, "10.0.0.8", 5000}};
  c.AddHaproxy("10.0.0.8");
  const auto assumes_fall = testing::Contains(HasSubstr("drops the old leader"));
  EXPECT_THAT(c.Without("10.0.0.1").assumptions, assumes_fall);

  HaproxyServer& leader = c.haproxies[0].servers[0];
  leader.fall = 3;  // Patroni's example has inter 3s fall 3 rise 2.
  leader.rise = 2;
  const Forecast usual = c.Without("10.0.0.1");
  EXPECT_EQ(usual.seconds, 50);
  EXPECT_EQ(usual.after, After::kTakesOver);
  EXPECT_EQ(usual.within_objectives, true);
  EXPECT_THAT(usual.assumptions, testing::Not(assumes_fall));
  EXPECT_THAT(usual.assumptions, testing::Contains(HasSubstr("at least every 3.00 s")));

  c.site().route_switch_time = std::chrono::seconds(10);
  leader.fall = 6;
  leader.rise = 1;
  EXPECT_EQ(c.Without("10.0.0.1").seconds, 120);
  EXPECT_EQ(c.Without("10.0.0.2").seconds, 0);

  leader.rise = 0;
  EXPECT_EQ(c.Without("10.0.0.1").seconds, 53);  // Only the election and switch_time count.
  EXPECT_THAT(c.Without("10.0.0.1").assumptions, assumes_fall);
}

TEST(PostgresForecast, WritePortWithoutStatisticsIsAssumedToDropTheOldLeader) {
  Cluster c;
  c.site().routes = {{RouteKind::kReadWrite, "10.0.0.8", 5000}};
  c.site().route_hosts.emplace();
  EXPECT_EQ(c.Impact("10.0.0.1"), "takes_over");
  EXPECT_THAT(c.Without("10.0.0.1").assumptions, testing::Contains(HasSubstr("drops the old leader")));
}

TEST(PostgresForecast, EveryFailoverAssumesThatUnloggedTablesMayBeLost) {
  const Cluster c;
  const auto assumes_unlogged = testing::Contains(HasSubstr("No unlogged table"));
  for (auto* gone : {"pg1", "10.0.0.1", "on-premise"})
    EXPECT_THAT(c.Without(gone).assumptions, assumes_unlogged) << gone;
  EXPECT_THAT(c.Without("pg2").assumptions, testing::Not(assumes_unlogged));
}

TEST(PostgresForecast, QuorumCommitNeedsEnoughStandbysForAPromotion) {
  Cluster c;
  c.patroni.config->synchronous_mode = true;
  c.entry(2).role = c.entry(3).role = "quorum_standby";
  c.sql["pg1"].synchronous_standby_names = "ANY 1 (pg2,pg3)";
  EXPECT_EQ(c.Without("pg2").seconds, 0);
  EXPECT_EQ(c.Impact("pg1"), "takes_over");

  Cluster shared = c;
  shared.site().members[1].host = "10.0.0.1";
  EXPECT_THAT(shared.Without("10.0.0.1").why, HasSubstr("Too few quorum standbys"));
  shared.sql["pg1"].synchronous_standby_names = "ANY 2 (pg2,pg3)";
  EXPECT_EQ(shared.Impact("10.0.0.1"), "takes_over");

  DataSet set(c.options);
  c.Poll(set, 0);
  c.sql["pg1"] = c.sql["pg2"] = Failed(Answer::kRefused);
  const auto causes_after = [&](double begin, double end) {
    for (double at = begin; at < end; at += 0.25) c.Poll(set, at);
    return InWords(Explain(CausesOf(set.Snapshot(NowAt(end))), NowAt(end)));
  };
  EXPECT_THAT(causes_after(1, 20), testing::Not(HasSubstr("too few quorum standbys")));
  std::erase_if(c.patroni.members, [](auto& member) { return member.name != "pg3"; });
  EXPECT_THAT(causes_after(20, 27), HasSubstr("too few quorum standbys"));
}

TEST(PostgresForecast, RouteFailsWithItsMachine) {
  for (const RouteKind kind : {RouteKind::kReadWrite, RouteKind::kReadOnly}) {
    Cluster c;
    c.site().routes = {{kind, "10.0.0.2", 6432}};
    EXPECT_EQ(c.Impact("10.0.0.2"), "down");
    EXPECT_EQ(c.Impact("10.0.0.3"), "works");
    EXPECT_EQ(c.Impact("10.0.0.1"), "unknown");  // The pooler may not follow the leader.
  }
  Cluster direct;
  direct.site().routes = {{RouteKind::kReadWrite, "10.0.0.1", 5432}};
  EXPECT_EQ(direct.Impact("pg1"), "down");
}

TEST(PostgresForecast, VirtualAddressNeedsItsHostsOrItsProxies) {
  Cluster c;
  c.site().routes = {{RouteKind::kReadWrite, "10.0.0.100", 5000}};
  EXPECT_THAT(c.Without("10.0.0.2").remedy, HasSubstr("routes.hosts"));
  Cluster declared = c;
  declared.site().route_hosts = {{"10.0.0.1"}};
  EXPECT_EQ(declared.Impact("10.0.0.1"), "down");
  declared.site().route_hosts->push_back("10.0.0.2");
  EXPECT_EQ(declared.Impact("10.0.0.1"), "takes_over");
  EXPECT_EQ(declared.Without("10.0.0.2").seconds, 5);

  Cluster disabled = c;
  disabled.AddHaproxy("10.0.0.8", "MAINT");
  EXPECT_EQ(disabled.Impact("10.0.0.1"), "unknown");
  c.AddHaproxy("10.0.0.8");
  EXPECT_EQ(c.Impact("10.0.0.1"), "takes_over");
  EXPECT_EQ(c.Impact("10.0.0.8"), "down");
  c.AddHaproxy("10.0.0.9");
  EXPECT_EQ(c.Impact("10.0.0.8"), "works");
  c.haproxies[1].answered = false;
  EXPECT_EQ(c.Impact("10.0.0.8"), "unknown");
}

TEST(PostgresForecast, WriteProxyIsRecognisedWhateverItsName) {
  Cluster c;
  c.site().routes = {{RouteKind::kReadWrite, "10.0.0.8", 5000}};
  c.AddHaproxy("10.0.0.8");
  for (auto& server : c.haproxies[0].servers) server.proxy = "postgres";
  EXPECT_EQ(c.Impact("10.0.0.1"), "takes_over");
  c.haproxies[0].servers[1].up = true;  // It also sends clients to a standby, so it is no write proxy.
  EXPECT_THAT(c.Without("10.0.0.1").remedy, HasSubstr("rw_proxy"));
}

TEST(PostgresForecast, HaproxyMustReachEachCandidate) {
  Cluster c;
  c.site().routes = {{RouteKind::kReadWrite, "10.0.0.8", 5000}};
  c.AddHaproxy("10.0.0.8");
  c.haproxies[0].servers[2].check_status = "L7STS";
  EXPECT_EQ(c.Impact("10.0.0.1"), "takes_over");
  c.haproxies[0].servers[2].check_status = "L4TOUT";
  EXPECT_THAT(c.Without("10.0.0.1").why, HasSubstr("cannot check pg3 (L4TOUT)"));
  EXPECT_EQ(c.Impact("10.0.0.2"), "works");
  c.haproxies[0].servers[2].check_status = "L7STS";
  c.haproxies[0].servers[2].declined = false;  // Such as 404, from another service on that port.
  EXPECT_EQ(c.Impact("10.0.0.1"), "by_hand");
}

TEST(PostgresForecast, HaproxyMustGiveEachCandidateTheLeadersSessions) {
  Cluster c;
  c.site().routes = {{RouteKind::kReadWrite, "10.0.0.8", 5000}};
  c.AddHaproxy("10.0.0.8");
  for (auto [fields, impact] : {std::pair("1,L7STS,503,", "takes_over"),
                                {"0,L7STS,503,", "unknown"},
                                {"1,,,", "unknown"},
                                {"1,,,other/pg3", "takes_over"}}) {
    Cluster changed = c;
    const std::string csv = "# pxname,svname,type,status,weight,check_status,check_code,tracked\nprimary,pg3,2,DOWN,";
    changed.haproxies[0].servers[2] = ParseHaproxyStats(csv + fields + "\n").value().at(0);
    EXPECT_EQ(changed.Impact("10.0.0.1"), impact) << fields;
  }
  c.haproxies[0].servers[0].sessions = 50;
  c.haproxies[0].servers[2].session_limit = 50;
  EXPECT_EQ(c.Impact("10.0.0.1"), "takes_over");
  c.haproxies[0].servers[2].session_limit = 10;
  EXPECT_THAT(c.Without("10.0.0.1").remedy, HasSubstr("maxconn"));
}

TEST(PostgresForecast, AddressThatHaproxyListsForEachCandidateIsTested) {
  Cluster c;
  c.AddPoolersBehindHaproxy();
  for (auto& server : c.haproxies[0].servers) server.address = "10.0.0." + server.server.substr(2) + ":6432";
  const SqlLook works = c.backends["10.0.0.1:6432"];
  struct Case {
    SqlLook at_leader, at_candidate;
    std::string impact;
  };
  for (const Case& each : {Case{works, c.sql["pg3"], "takes_over"},
                           {works, Failed(Answer::kRefused), "by_hand"},
                           {works, Failed(Answer::kTimeout), "by_hand"},
                           {works, Failed(Answer::kFull), "by_hand"},
                           {works, Failed(Answer::kDenied), "unknown"},
                           {works, works, "unknown"},
                           {works, c.sql["pg2"], "unknown"},
                           {Failed(Answer::kDenied), Failed(Answer::kRefused), "by_hand"},
                           {Failed(Answer::kDenied), Failed(Answer::kDenied), "takes_over"},
                           {Failed(Answer::kNoHandshake), Failed(Answer::kNoHandshake), "unknown"}}) {
    c.backends["10.0.0.1:6432"] = each.at_leader;
    c.backends["10.0.0.3:6432"] = each.at_candidate;
    EXPECT_EQ(c.Impact("10.0.0.1"), each.impact) << c.Without("10.0.0.1").why;
  }
  c.backends.erase("10.0.0.3:6432");
  EXPECT_THAT(c.Without("10.0.0.1").why, HasSubstr("10.0.0.3:6432, which is untested"));
  EXPECT_EQ(c.Impact("10.0.0.3"), "works");
}

TEST(PostgresForecast, ConfiguredPoolersAreTestedIfHaproxyShowsNoAddress) {
  Cluster c;
  c.AddPoolersBehindHaproxy();
  const auto configure = [&](const std::string& host) {
    c.site().poolers.emplace_back().host = host;
    c.site().poolers.back().port = 6432;
  };
  EXPECT_THAT(c.Without("10.0.0.1").remedy, HasSubstr("pgbouncer.addresses"));
  configure("10.0.0.1");
  configure("10.0.0.2");
  EXPECT_THAT(c.Without("10.0.0.1").why, HasSubstr("whether one leads to pg3"));
  configure("10.0.0.3");
  EXPECT_EQ(c.Impact("10.0.0.1"), "takes_over");
  c.backends["10.0.0.3:6432"] = c.sql["pg1"];
  EXPECT_THAT(c.Without("10.0.0.1").assumptions, testing::Contains(HasSubstr("10.0.0.3:6432 follows the new leader")));
  c.backends["10.0.0.3:6432"] = Failed(Answer::kRefused);
  EXPECT_EQ(c.Impact("10.0.0.1"), "by_hand");
}

TEST(PostgresForecast, ApplicationMustBeAbleToLogInAtEachCandidate) {
  Cluster c;
  c.options.application.emplace().connection.user = "shop";
  EXPECT_THAT(c.Without("pg1").why, HasSubstr("The application would reach pg2 at 10.0.0.2:5432, which is untested"));
  for (auto& m : c.site().members) c.backends["shop@" + m.host + ":5432"] = Primary(0);
  EXPECT_EQ(c.Impact("pg1"), "takes_over");
  c.backends["shop@10.0.0.3:5432"] = Failed(Answer::kDenied);
  EXPECT_EQ(c.Impact("pg1"), "unknown");
  c.backends["shop@10.0.0.1:5432"] = Failed(Answer::kDenied);  // It may only log in through a proxy.
  EXPECT_THAT(c.Without("pg1").assumptions, testing::Contains(HasSubstr("fails at the leader, too")));
}

TEST(PostgresForecast, AFailedLoginAtACandidateIsNotExcusedWhileTheLeaderIsUntested) {
  Cluster c;
  c.options.application.emplace().connection.user = "shop";
  c.backends["shop@10.0.0.2:5432"] = Primary(0);
  c.backends["shop@10.0.0.3:5432"] = Failed(Answer::kDenied);
  EXPECT_EQ(c.Impact("pg1"), "unknown");
}

TEST(PostgresForecast, OnlyAddressesOfMembersAreTestedAndNoLoopbackOfAnotherMachine) {
  Cluster c;
  c.AddPoolersBehindHaproxy();
  auto& servers = c.haproxies[0].servers;
  servers[0].address = "10.0.0.1:5432";
  servers[1].address = "127.0.0.1:6432";
  servers[2].address = "10.1.0.3:5432";
  servers.push_back(servers[2]);
  servers[3].server = "stranger";
  servers[3].address = "10.9.9.9:5432";
  DataSet set(c.options);
  c.Poll(set, 0);
  EXPECT_THAT(set.backends().all(), ElementsAre(testing::Key("10.1.0.3:5432")));
}

TEST(PostgresForecast, ReadPortNeedsAStandby) {
  Cluster c;
  c.site().routes = {{RouteKind::kReadOnly, "10.0.0.8", 5001}};
  EXPECT_EQ(c.Impact("pg2"), "works");
  EXPECT_EQ(c.Impact("pg1"), "takes_over");
  c.sql["pg3"] = Failed(Answer::kRefused);
  c.entry(3).nofailover = true;
  EXPECT_EQ(c.Without("pg2").why, "No standby remains for the read port 10.0.0.8:5001.");
  EXPECT_EQ(c.Without("pg1").why, "No standby remains for the read port 10.0.0.8:5001 once pg2 is promoted.");
  c.site().read_only_accepts_primary = true;
  EXPECT_EQ(c.Impact("pg2"), "works");
  EXPECT_EQ(c.Impact("pg1"), "takes_over");
  EXPECT_THAT(c.Without("pg1").assumptions, testing::Contains(HasSubstr("routes.ro_accepts_primary declares")));
}

TEST(PostgresForecast, ReadPortCountsOnlyTheStandbysThatHaproxyOffers) {
  for (auto* proxy : {"replicas", "standbys"}) {
    Cluster c;
    c.site().routes = {{RouteKind::kReadOnly, "10.0.0.8", 5001}};
    c.AddHaproxy("10.0.0.8");
    for (HaproxyServer server : std::vector(c.haproxies[0].servers)) {
      server.proxy = proxy;
      server.up = server.server == "pg2";  // pg3 has the tag noloadbalance.
      c.haproxies[0].servers.push_back(server);
    }
    EXPECT_EQ(c.Impact("pg3"), "works") << proxy;
    EXPECT_EQ(c.Impact("pg2"), "unknown") << proxy;
    EXPECT_EQ(c.Impact("pg1"), "unknown") << proxy;
  }
}

TEST(PostgresForecast, StatesWhatItCannotCheck) {
  const Cluster c;
  EXPECT_THAT(c.Without("10.0.0.1").assumptions,
              testing::IsSupersetOf({HasSubstr("routes is not configured"), HasSubstr("they are not compared"),
                                     HasSubstr("every server of the store"), HasSubstr("replicate from each other")}));
  Cluster failsafe;
  failsafe.patroni.config->failsafe = true;
  failsafe.StopEtcd(3);
  EXPECT_THAT(failsafe.Without("etcd 10.0.0.2:2379").assumptions, testing::Contains(HasSubstr("restapi.allowlist")));
}

TEST(PostgresForecast, EachCandidateIsComparedWithTheLeader) {
  struct Case {
    std::string name, on_leader, on_standby, impact;
  };
  for (const Case& each : {Case{"shared_buffers", "9000 x 8kB", "100 x 8kB", "takes_over"},
                           {"temp_buffers", "1024 x 8kB", "1073741823 x 8kB", "unknown"},
                           {"work_mem", "4096kB", "262144kB", "takes_over"},
                           {"work_mem", "4096kB", "4194304kB", "unknown"},
                           {"work_mem", "4194304kB", "4096kB", "takes_over"},
                           {"version", "150018", "150019", "takes_over"},
                           {"max_connections", "100", "200", "takes_over"},
                           {"extension postgis", "", "3.3", "takes_over"},
                           {"extension postgis", "3.3, installed", "", "by_hand"},
                           {"default_transaction_read_only", "off", "on", "by_hand"},
                           {"logical slot cdc", "present", "", "unknown"},
                           {"logical slot unit_cost", "present", "", "unknown"},
                           {"logical slot user_directory", "present", "", "unknown"},
                           {"logical slot user_directory", "", "present", "takes_over"},
                           {"collation en_US.utf8", "2.28", "2.36", "unknown"},
                           {"archive_mode", "on", "off", "unknown"},
                           {"archive_mode", "off", "on", "unknown"},
                           {"archive_mode", "on", "always", "takes_over"},
                           {"statement_timeout", "0ms", "100ms", "unknown"},
                           {"statement_timeout", "100ms", "0ms", "takes_over"},
                           {"temp_file_limit", "-1kB", "0kB", "unknown"},
                           {"temp_file_limit", "1024kB", "-1kB", "takes_over"},
                           {"max_stack_depth", "2048kB", "100kB", "unknown"},
                           {"ssl_ca_file", "/etc/a.crt", "", "unknown"},
                           {"ssl_ca_file", "/etc/a.crt", "/etc/b.crt", "takes_over"},
                           {"listen_addresses", "*", "10.0.0.3", "unknown"},
                           {"listen_addresses", "10.0.0.1, localhost", "10.0.0.3", "unknown"},
                           {"listen_addresses", "10.0.0.1", "10.0.0.3", "takes_over"},
                           {"unix_socket_permissions", "0777", "0700", "unknown"},
                           {"recovery_end_command", "", "/bin/fence", "unknown"},
                           {"recovery_target_time", "", "2030-01-01", "unknown"},
                           {"recovery_target_time", "2020-01-01", "", "takes_over"},
                           {"future_setting", "1", "2", "unknown"}}) {
    Cluster c;
    c.site().canary_interval = std::chrono::seconds(15);
    EXPECT_EQ(c.Impact("pg1"), "unknown");  // Nothing has been compared yet.
    c.properties["pg1"].values = c.properties["pg2"].values = {{each.name, each.on_leader}};
    c.properties["pg3"].values = {{each.name, each.on_standby}};
    EXPECT_EQ(c.Impact("pg1"), each.impact) << each.name << " " << each.on_standby;
  }
}

TEST(PostgresForecast, PoolerOfEachCandidateIsComparedWithTheLeaders) {
  const auto settings = [](const std::string& key, const std::string& value, const std::string& database) {
    return ReadPoolerSettings({{{key, value}}, {"key", "value"}}, {{{database, "20"}}, {"name", "pool_size"}});
  };
  struct Case {
    std::string key, on_leader, on_standby, impact;
  };
  for (const Case& each : {Case{"pool_mode", "transaction", "statement", "unknown"},
                           {"max_client_conn", "1000", "100", "unknown"},
                           {"max_client_conn", "100", "1000", "takes_over"},
                           {"max_db_connections", "0", "2", "unknown"},
                           {"max_db_connections", "2", "0", "takes_over"},
                           {"client_tls_ca_file", "/etc/ca.crt", "", "unknown"},
                           {"listen_addr", "10.0.0.1", "10.0.0.3", "takes_over"}}) {
    Cluster c;
    c.site().canary_interval = std::chrono::seconds(15);
    c.properties = {{"pg1", {}}, {"pg2", {}}, {"pg3", {}}};
    c.pooler_settings = {{"10.0.0.1", settings(each.key, each.on_leader, "shop")},
                         {"10.0.0.3", settings(each.key, each.on_standby, "postgres")}};
    EXPECT_EQ(c.Impact("pg1"), each.impact) << each.key << " " << each.on_standby;
  }
}

TEST(PostgresForecast, DifferencesShowNoSecret) {
  for (auto* name : {"archive_command", "ssl_passphrase_command", "anon.salt", "basebackup_to_shell.command"}) {
    Cluster c;
    c.site().canary_interval = std::chrono::seconds(15);
    c.properties = {{"pg1", {{{name, "hunter2"}}, {}}}, {"pg2", {}}, {"pg3", {}}};
    EXPECT_THAT(c.Without("pg1").why, HasSubstr(std::string(name) + " is (hidden) on pg1"));
  }
}

TEST(PostgresForecast, ExtensionsShowOnlyNumbersAndSwitches) {
  const auto is_shown = [](const std::string& name, const std::string& value) {
    Cluster c;
    c.site().canary_interval = std::chrono::seconds(15);
    c.properties = {{"pg1", {{{name, value}}, {}}}, {"pg2", {}}, {"pg3", {}}};
    return c.Without("pg1").why.find(" is " + value + " on pg1") != std::string::npos;
  };
  for (auto* value : {"on", "-1", "0.5", "200ms", "16 x 8kB"}) EXPECT_TRUE(is_shown("any.thing", value)) << value;
  for (auto* value : {"shop", "12ab34", "1 ssh", "only"}) EXPECT_FALSE(is_shown("any.thing", value)) << value;
  EXPECT_TRUE(is_shown("pg_hba.conf host all all", "present"));
}

TEST(PostgresForecast, SettingThatOneServerOmitsHasItsDefault) {
  Cluster c;
  c.site().canary_interval = std::chrono::seconds(15);
  c.properties = {{"pg1", {{{"ssl", "on"}}, {{"ssl", "off"}}}}, {"pg2", {}}, {"pg3", {}}};
  EXPECT_THAT(c.Without("pg1").why, HasSubstr("ssl is on on pg1 and off on pg2"));
}

TEST(PostgresForecast, UnknownKeysOfPatroniAreIgnoredButAScriptIsNot) {
  for (auto [json, impact] : {std::pair{R"({"ttl":30,"slots":{},"primary_start_timeout":10})", "takes_over"},
                              {R"({"initdb":["data-checksums"],"pg_hba":["host all all all md5"]})", "takes_over"},
                              {R"({"pg_cluster":"shop","pg_version":18})", "takes_over"},
                              {R"({"postgresql":{"pre_promote":"/bin/fence"}})", "unknown"}}) {
    Cluster c;
    c.patroni.config = *ParsePatroniConfig(json);
    EXPECT_EQ(c.Impact("pg1"), impact) << json;
  }
  Cluster c;
  c.patroni.config = *ParsePatroniConfig(R"({"primary_race_backoff":20})");
  EXPECT_EQ(c.Without("pg1").seconds, 70);
  c.patroni.config.reset();
  EXPECT_EQ(c.Impact("pg2"), "unknown");
}

TEST(PostgresForecast, OtherManagersNeedFailoverTime) {
  Cluster c;
  c.RemovePatroni();
  EXPECT_EQ(c.Without("pg1").why, "No failover manager is configured. An operator must promote pg2.");
  EXPECT_EQ(c.Impact("10.0.0.1"), "by_hand");
  c.site().failover_time = std::chrono::seconds(75);
  c.site().store_servers.emplace();
  EXPECT_EQ(c.Without("pg1").seconds, 75);
  EXPECT_THAT(c.Without("10.0.0.1").why, HasSubstr("second primary"));
  c.site().demotes_old_leader = true;
  EXPECT_EQ(c.Without("10.0.0.1").after, After::kTakesOver);
  c.sql["pg1"].synchronous_standby_names = "ANY 1 (pg2)";
  c.site().manages_synchronous_standbys = true;
  EXPECT_EQ(c.Without("10.0.0.2").seconds, 75);
}

TEST(PostgresForecast, SiteWithoutRoutesUsesThoseOfTheOtherSite) {
  Cluster c;
  c.options.sites[1].routes = {{RouteKind::kReadWrite, "10.0.0.2", 6432}};
  DataSet set(c.options);
  for (double at = 0; at < 1; at += 0.25) c.Poll(set, at);
  ClusterSnapshot cluster = set.Snapshot(NowAt(1));
  for (auto& site : cluster.sites) site.cluster_sites = {"on-premise", "cloud"};
  const auto forecasts = ForecastsOf(cluster);
  const auto machine = std::find_if(forecasts.begin(), forecasts.end(), [](auto& f) { return f.gone == "10.0.0.2"; });
  ASSERT_NE(machine, forecasts.end());
  EXPECT_THAT(machine->why, HasSubstr("10.0.0.2:6432, which is gone"));
}

TEST(StoreEye, FrozenServerFailsAlthoughItsKernelAcceptsConnections) {
  const Listener frozen = Listen("127.0.0.1", 0, 1);
  StoreEye eye(MakeBoard(TwoSites()), {"127.0.0.1", frozen.port});
  EXPECT_TRUE(absl::IsDeadlineExceeded(eye.Look(Deadline::In(std::chrono::milliseconds(100))).status));
}

TEST(SynchronousStandbyNames, AreParsedAsPostgresDoes) {
  const auto setting = ParseSynchronousStandbys(R"( any 2(a, "B,""(c" ) )");
  ASSERT_TRUE(setting);
  EXPECT_TRUE(setting->quorum);
  EXPECT_EQ(setting->required, 2);
  EXPECT_THAT(setting->names, ElementsAre("a", "B,\"(c"));
  EXPECT_EQ(ParseSynchronousStandbys("")->required, 0);
  EXPECT_EQ(ParseSynchronousStandbys(R"x("a(1)", b)x")->required, 1);
  for (auto* invalid : {"0 (a)", "some 1 (a)", "1 (a", "a,,b", "\"a", "(a)"})
    EXPECT_FALSE(ParseSynchronousStandbys(invalid)) << invalid;
}

}  // namespace forecast_test
