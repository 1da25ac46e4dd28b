// A member that cannot be polled is unknown, not down. It must not hide an outage if Patroni reports its role.
#include <cmath>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/postgres-ha/replay.h"

namespace verdict_candidates_test {

using State = OutageWatch::State;

PatroniMember Listed(const std::string& name, const std::string& role, const std::string& state = "running") {
  return {.name = name,
          .role = role,
          .state = state,
          .host = "10.0.0." + name.substr(2),
          .api_url = "",
          .port = 5432,
          .timeline = {}};
}

// One site with pg1 and pg2, which are polled every 250 ms. Its Patroni is polled every 2 s.
struct Site {
  DataSet set;
  SqlLook pg1 = Primary(1000), pg2 = Standby(1000);
  std::vector<PatroniMember> patroni = {};  // empty: there is none

  explicit Site(DataSetOptions options = TwoSites()) : set(std::move(options)) {}
  void Run(double from, double to) {
    for (double t = from; t < to - 1e-9; t += 0.25) {
      if (!patroni.empty() && std::fmod(t, 2) == 0) List(t);
      DeliverSql(set, "pg1", t, 0.005, pg1);
      DeliverSql(set, "pg2", t + 0.01, 0.005, pg2);
    }
  }
  void List(double t) {
    Deliver(set, EvidenceOf("patroni on-premise/a:1", kOnPremise, t, 0.001, PatroniList(patroni)));
  }
  bool Down(double at) const { return set.postgres().Known(NowAt(at)) && set.postgres().open_outage(); }
  bool Up(double at) const { return set.postgres().Known(NowAt(at)) && set.postgres().state() == State::kUp; }
  bool LeaderIsElsewhere(double at) const {
    return PageOf(set, at).find("leader_elsewhere{pg_cluster=\"sentinel\"} 1\n") != std::string::npos;
  }
  bool Unknown(double at) const { return !set.postgres().Known(NowAt(at)) && !set.postgres().open_outage(); }
};

const std::vector<PatroniMember> kPg1Leads = {Listed("pg1", "leader"), Listed("pg2", "replica")};
const std::vector<PatroniMember> kPg2Leads = {Listed("pg1", "replica"), Listed("pg2", "leader")};

TEST(Candidates, LeaderIsNotAssumedElsewhereWithoutMembers) {
  for (auto& options : {OneSite(), TwoSites()}) {
    Site site(options);
    EXPECT_FALSE(site.LeaderIsElsewhere(30));
    EXPECT_TRUE(site.Unknown(30));
  }
}

// Each node has its own pg_hba.conf, so the leader may reject the exporter while its standby does not.
TEST(Candidates, LeaderThatRejectsTheExporterIsNotAnOutage) {
  for (Answer refusal : {Answer::kDenied, Answer::kLimited, Answer::kBroken, Answer::kLocalError})
    for (auto& patroni : {std::vector<PatroniMember>(), kPg1Leads}) {
      SCOPED_TRACE(AnswerName(refusal));
      Site site;
      site.patroni = patroni;
      site.pg1 = Failed(refusal);
      site.Run(0, 30);
      EXPECT_TRUE(site.Unknown(30));
      EXPECT_FALSE(site.LeaderIsElsewhere(30));
      EXPECT_TRUE(site.set.postgres().outages().empty());
    }
}

TEST(Candidates, RejectingStandbyHidesNoOutageIfPatroniReportsItsRole) {
  for (bool known : {true, false}) {
    Site site;
    if (known) site.patroni = kPg1Leads;
    site.pg2 = Failed(Answer::kDenied);
    site.Run(0, 6);
    EXPECT_TRUE(site.Up(6));
    site.pg1 = Failed(Answer::kRefused);
    site.Run(6, 20);
    EXPECT_EQ(site.Down(20), known);
    EXPECT_EQ(site.Unknown(20), !known);  // it may have taken over
  }
}

// A Patroni that no longer responds says nothing about the current leader.
TEST(Candidates, PatroniReportCountsOnlyWhileFresh) {
  Site site;
  site.patroni = kPg1Leads;
  site.pg2 = Failed(Answer::kDenied);
  site.Run(0, 6);
  site.patroni.clear();
  site.Run(6, 20);
  site.pg1 = Failed(Answer::kRefused);
  site.Run(20, 30);
  EXPECT_TRUE(site.Unknown(30));
}

TEST(Candidates, RejectingNewLeaderClosesTheOutageWithUnknownEnd) {
  Site site;
  site.patroni = kPg1Leads;
  site.pg2 = Failed(Answer::kDenied);
  site.Run(0, 10);
  site.pg1 = Failed(Answer::kRefused);
  site.Run(10, 30);
  EXPECT_TRUE(site.Down(30));
  site.patroni = kPg2Leads;
  site.Run(30, 3600);
  EXPECT_TRUE(site.Unknown(3600));
  site.pg2 = Primary(2000, 2);
  site.Run(3600, 3610);
  EXPECT_TRUE(site.Up(3610));
  ASSERT_EQ(site.set.postgres().outages().size(), 1u);
  EXPECT_TRUE(site.set.postgres().outages()[0].end_unknown);
  EXPECT_NEAR(site.set.postgres().outages()[0].low_seconds, 19, 1.1);  // Patroni is asked every two seconds
  EXPECT_EQ(site.set.postgres().last_holder(), "pg2");
}

// Patroni may list a leader without host and port.
TEST(Candidates, LeaderWithoutAddressIsAnOutageOnlyIfDown) {
  for (bool runs : {true, false}) {
    DataSetOptions options = TwoSites();
    options.sites[0].members.erase(options.sites[0].members.begin());
    DataSet set(options);
    Site site(options);
    site.patroni = kPg1Leads;
    site.patroni[0].host.clear();
    site.patroni[0].port = 0;
    if (!runs) site.patroni[0].state = "crashed";
    for (double t = 0; t < 20; t += 0.25) {
      if (std::fmod(t, 2) == 0) site.List(t);
      DeliverSql(site.set, "pg2", t + 0.01, 0.005, Standby(1));
    }
    EXPECT_EQ(site.Unknown(20), runs);
    EXPECT_EQ(site.Down(20), !runs);
  }
}

// Patroni announces an address that does not work from here, as that of a container.
TEST(Candidates, HealthyLeaderThatWasNeverReachedIsNotAnOutage) {
  for (Answer answer : {Answer::kTimeout, Answer::kUnreachable, Answer::kRefused}) {
    Site site;
    site.patroni = kPg1Leads;
    site.pg1 = Failed(answer);
    site.Run(0, 30);
    EXPECT_TRUE(site.Unknown(30)) << AnswerName(answer);
    // Its lock expires, and Patroni lists it no more: it is dead after all.
    site.patroni = {Listed("pg2", "replica")};
    site.Run(30, 40);
    EXPECT_TRUE(site.Down(40)) << AnswerName(answer);
  }
}

TEST(Candidates, FailedLeaderIsDownDespiteStalePatroniReport) {
  Site site;
  site.patroni = kPg1Leads;
  site.Run(0, 10);
  site.pg1 = Failed(Answer::kTimeout);
  site.Run(10, 12);
  EXPECT_TRUE(site.Down(12));
}

// The primary of a standby cluster is outside the configuration.
TEST(Candidates, WritesAreUnknownForAStandbyClusterAlone) {
  for (bool patroni : {true, false}) {
    Site site(OneSite());
    if (patroni) site.patroni = {Listed("pg1", "standby_leader"), Listed("pg2", "replica")};
    site.pg1 = Standby(1000);
    site.Run(0, 30);
    EXPECT_TRUE(site.Unknown(30));
    EXPECT_TRUE(site.LeaderIsElsewhere(30));
    if (patroni) site.patroni = kPg1Leads;
    site.pg1 = Primary(1000, 2);
    site.Run(30, 40);
    EXPECT_TRUE(site.Up(40));
    EXPECT_FALSE(site.LeaderIsElsewhere(40));
    site.pg1 = Failed(Answer::kRefused);
    site.Run(40, 50);
    EXPECT_TRUE(site.Down(50));  // from now on it is its own
  }
}

TEST(Candidates, WritesAreUnknownForStandbysFedFromAnArchive) {
  Site site(OneSite());
  for (SqlLook* look : {&site.pg1, &site.pg2}) {
    *look = Standby(1000);
    look->receiving_timeline.reset();
    look->archive_fed = true;
  }
  site.Run(0, 30);
  EXPECT_TRUE(site.Unknown(30));
}

// The link to the primary breaks, and then a standby restarts. The primary may still accept writes.
TEST(Candidates, LosingAnUnmonitoredPrimaryIsNotAnOutage) {
  for (double known_for : {10.0, 100.0}) {
    Site site(OneSite());
    site.pg1 = Standby(1000);
    site.Run(0, known_for);
    site.pg1.receiving_timeline.reset();
    site.pg2.receiving_timeline.reset();
    site.Run(known_for, known_for + 30);
    // A standby may go on streaming from a leader that has just died.
    EXPECT_EQ(site.Down(known_for + 30), known_for < 90);
    if (known_for < 90) continue;
    site.pg1 = Failed(Answer::kRefused);
    site.Run(130, 150);
    EXPECT_TRUE(site.Unknown(150));
    site.pg1 = Primary(1000, 2);
    site.Run(150, 160);
    site.pg1 = Failed(Answer::kRefused);
    site.Run(160, 170);
    EXPECT_TRUE(site.Down(170));  // it led once
  }
}

// One of two sites should have the leader, so it is an outage if both follow.
TEST(Candidates, TwoSitesThatBothFollowAreAnOutage) {
  Site site;
  site.patroni = {Listed("pg1", "standby_leader"), Listed("pg2", "replica")};
  site.pg1 = Standby(1000);
  site.Run(0, 30);
  EXPECT_TRUE(site.Down(30));
}

}  // namespace verdict_candidates_test
