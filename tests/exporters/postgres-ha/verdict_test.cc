// The verdict on recorded failovers and on invented ones.
#include "exporters/postgres-ha/verdict/verdict.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <tuple>

#include "exporters/postgres-ha/verdict/diagnosis/diagnosis.h"
#include "tests/exporters/postgres-ha/replay.h"

using namespace std::chrono_literals;

namespace verdict_test {

using testing::HasSubstr;
using testing::Not;

// Feeds looks every `every` seconds from `from` up to `to`, of all three members.
struct Feed {
  DataSet& set;
  double every = 0.25;
  SqlLook pg1 = Primary(1000), pg2 = Standby(1000), pgc1 = Standby(1000);
  void Run(double from, double to) {
    for (double t = from; t < to - 1e-9; t += every) {
      Step("pg1", t, pg1);
      Step("pg2", t + 0.01, pg2);
      Step("pgc1", t + 0.02, pgc1);
    }
  }
  void Step(const std::string& member, double t, const SqlLook& look) {
    DeliverSql(set, member, t, 0.005, look);
  }
};

DataSet Replay(const std::string& timeline) {
  DataSet set(TwoSites());
  for (auto& evidence : Timeline(timeline)) Deliver(set, evidence);
  return set;
}

// What a recorded timeline must say. `seconds` is the time without a writable member as the poll of
// the recording saw it (first writable minus last writable, at 100 ms).
struct Recorded {
  const char* timeline;
  int outages;
  double seconds;
  const char *kind, *from, *to;  // of the failover; "" for none
  const char* incident;
};

class RecordedTest : public testing::TestWithParam<Recorded> {};

TEST_P(RecordedTest, GivesTheRecordedKindAndDuration) {
  const Recorded& want = GetParam();
  DataSet set = Replay(want.timeline);
  auto& outages = set.postgres().outages();
  ASSERT_EQ(outages.size(), static_cast<std::size_t>(want.outages));
  if (want.outages) {
    auto& outage = outages.back();
    ASSERT_TRUE(outage.mid_seconds && outage.high_seconds);
    EXPECT_NEAR(*outage.mid_seconds, want.seconds, 0.3);
    EXPECT_LE(outage.low_seconds, want.seconds);
    EXPECT_GE(*outage.high_seconds, want.seconds);
  }
  auto& failovers = set.postgres().failovers();
  ASSERT_EQ(failovers.size(), *want.kind ? 1u : 0u);
  if (*want.kind) {
    EXPECT_EQ(failovers.back().kind, want.kind);
    EXPECT_EQ(failovers.back().from, want.from);
    EXPECT_EQ(failovers.back().to, want.to);
  }
  for (auto& [kind, incident] : set.history().incidents().by_kind())
    EXPECT_EQ(incident.count, kind == want.incident) << kind;
}

INSTANTIATE_TEST_SUITE_P(
    Timelines, RecordedTest,
    testing::Values(Recorded{"sw1", 1, 1.4, "switchover", "pg1", "pg2", ""},
                    Recorded{"ka1", 1, 23.2, "failover", "pg2", "pg1", ""},
                    Recorded{"kl1", 1, 24.6, "failover", "pg1", "pg2", ""},
                    Recorded{"idle1", 1, 21.3, "failover", "pg2", "pg1", ""},
                    Recorded{"kp1", 1, 11.0, "", "", "", "in_place_recovery"},
                    Recorded{"spat1", 0, 0, "", "", "", "timeline_regression"},
                    Recorded{"site", 1, 9.4, "failover", "pg1", "pgc1", ""}),
    [](auto& p) { return std::string(p.param.timeline); });

TEST(Verdict, RecordedSplitBrainsAreCounted) {
  for (auto [timeline, seconds, tolerance] :
       {std::tuple("spat1", 11.4, 0.5), std::tuple("site", 58.0, 3.0), std::tuple("sw1", 0.0, 0.0)}) {
    std::string page = PageOf(Replay(timeline), 0);
    std::string name = "ha_split_brain_seconds_total{service=\"postgres\",scope=\"sentinel\"} ";
    auto at = page.find(name);
    ASSERT_NE(at, std::string::npos);
    EXPECT_NEAR(std::stod(page.substr(at + name.size())), seconds, tolerance) << timeline;
  }
}

TEST(Verdict, SilenceIsUnknownNotUpOrDown) {
  DataSet set(TwoSites());
  Feed{set}.Run(0, 10);
  EXPECT_THAT(PageOf(set, 10.1), HasSubstr("ha_service_up{service=\"postgres\",scope=\"sentinel\"} 1"));
  std::string late = PageOf(set, 20);
  EXPECT_THAT(late, Not(HasSubstr("ha_service_up{")));
  EXPECT_THAT(late, Not(HasSubstr("postgres_ha_member_up{")));
  EXPECT_THAT(late, HasSubstr("ha_look_interval_seconds{service=\"postgres\",scope=\"sentinel\"} 0.25"));
}

TEST(Verdict, MembersOfAStandbyClusterCountOnceTheyWereWritable) {
  DataSet set(TwoSites());
  Feed feed{set};
  feed.Run(0, 5);
  // pgc1 is frozen and never answers: the on-premise members alone decide.
  feed.pgc1 = Failed(Answer::kTimeout);
  feed.pg1 = feed.pg2 = Failed(Answer::kRefused);
  feed.Run(5, 10);
  EXPECT_TRUE(set.postgres().open_outage());
}

TEST(Verdict, AHolderThatDoesNotLetUsInLeavesTheStateUnknown) {
  DataSet set(TwoSites());
  Feed feed{set};
  feed.Run(0, 5);
  feed.pg1 = Failed(Answer::kDenied);
  feed.Run(5, 15);
  EXPECT_FALSE(set.postgres().open_outage());
  EXPECT_FALSE(set.postgres().Known(NowAt(15)));
}

TEST(Verdict, AllSilentWithTheAnchorsIsOurOwnFault) {
  for (bool anchored : {true, false}) {
    DataSet set(TwoSites());
    Feed feed{set};
    auto anchor = [&](double t, bool reached) {
      if (anchored) Deliver(set, EvidenceOf("anchor 10.0.0.9:53", {}, t, 0.01, AnchorLook{reached}));
    };
    for (int t = 0; t < 5; ++t) anchor(t, true), feed.Run(t, t + 1);
    feed.pg1 = feed.pg2 = feed.pgc1 = Failed(Answer::kTimeout);
    for (int t = 5; t < 15; ++t) anchor(t, false), feed.Run(t, t + 1);
    EXPECT_EQ(set.postgres().open_outage().has_value(), !anchored);
    EXPECT_EQ(set.postgres().Known(NowAt(15)), !anchored);
  }
}

TEST(Verdict, RestartsOfTheLeaderAreIncidentsNotFailovers) {
  struct Case {
    const char* kind;
    bool goodbye;
    int timeline;
  };
  for (auto& c : {Case{"in_place_recovery", false, 2}, Case{"in_place_recovery", false, 1},
                  Case{"restart", true, 1}, Case{"demotion", true, 2}}) {
    DataSet set(TwoSites());
    Feed feed{set};
    feed.Run(0, 5);
    feed.pg1 = Failed(c.goodbye ? Answer::kStarting : Answer::kRefused, c.goodbye);
    feed.Run(5, 5.25);
    feed.pg1 = Failed(Answer::kRefused);
    feed.Run(5.25, 8);
    feed.pg1 = Standby(1000, 1, 7);
    feed.Run(8, 9);
    feed.pg1 = Primary(1000, c.timeline, 7);
    feed.Run(9, 12);
    EXPECT_TRUE(set.postgres().failovers().empty());
    EXPECT_EQ(set.postgres().outages().size(), 1u);
    for (auto& [kind, incident] : set.history().incidents().by_kind())
      EXPECT_EQ(incident.count, kind == c.kind) << kind;
  }
}

TEST(Verdict, ReportsACleanShutdownOnlyOfTheLeader) {
  for (bool clean : {true, false}) {
    DataSet set(TwoSites());
    Feed feed{set};
    feed.Run(0, 5);
    feed.pg1 = Failed(Answer::kStarting, clean);
    feed.pg2 = Failed(Answer::kStarting, true);
    feed.Run(5, 6);
    feed.pg1 = Failed(Answer::kTimeout);
    feed.Run(6, 60);
    const std::string causes = InWords(Explain(CausesOf(set.Snapshot(NowAt(60))), NowAt(60)));
    EXPECT_EQ(causes.find("shut down cleanly") != std::string::npos, clean) << causes;
  }
}

TEST(Verdict, AGoodbyeBeforeTheLastWritableLookDoesNotCount) {
  DataSet set(TwoSites());
  Feed feed{set};
  feed.Run(0, 2);
  feed.Step("pg1", 2, Failed(Answer::kStarting, true));  // our session was ended by hand
  feed.Run(2.25, 5);
  feed.pg1 = Failed(Answer::kRefused);
  feed.Run(5, 8);
  feed.pg2 = Primary(2000, 2);
  feed.Run(8, 12);
  ASSERT_EQ(set.postgres().failovers().size(), 1u);
  EXPECT_EQ(set.postgres().failovers()[0].kind, "failover");
}

TEST(Verdict, AnOlderHistoryThatTakesOverIsATimelineRegression) {
  DataSet set(TwoSites());
  Feed feed{set};
  feed.pg1 = Primary(1000, 12);
  feed.Run(0, 5);
  feed.pg1 = Failed(Answer::kRefused);
  feed.Run(5, 6);
  feed.pg2 = Primary(900, 11);
  feed.Run(6, 10);
  EXPECT_EQ(set.history().incidents().by_kind().at("timeline_regression").count, 1);
  EXPECT_EQ(set.postgres().failovers().back().kind, "failover");
}

TEST(Verdict, AChangeThatNobodyWatchedIsUnseen) {
  DataSet set(TwoSites());
  Feed feed{set};
  feed.Run(0, 5);
  feed.pg1 = Standby(3000, 2);
  feed.pg2 = Primary(3000, 2);
  feed.Run(100, 105);  // 95 s without a look
  ASSERT_EQ(set.postgres().failovers().size(), 1u);
  EXPECT_EQ(set.postgres().failovers()[0].kind, "unseen");
}

TEST(Verdict, ARestartInsideAnOutageCoversAllOfItAndCountsOnlyWhatItSaw) {
  DataSet before(TwoSites());
  Feed feed{before};
  feed.Run(0, 5);
  feed.pg1 = Failed(Answer::kRefused);
  feed.Run(5, 10);
  ASSERT_TRUE(before.postgres().open_outage());
  std::string facts = before.Save(NowAt(10));

  DataSet after(TwoSites());
  ASSERT_TRUE(after.Restore(facts, NowAt(12)).ok());
  Feed again{after};
  again.pg1 = Failed(Answer::kRefused);
  again.Run(12, 20);
  again.pg2 = Primary(1000, 2);
  again.Run(20, 25);
  auto& outage = after.postgres().outages().back();
  EXPECT_NEAR(*outage.mid_seconds, 15, 0.3);
  EXPECT_LE(outage.low_seconds, 15);
  std::string page = PageOf(after, 25);
  EXPECT_THAT(page, HasSubstr("ha_outages_total{service=\"postgres\",scope=\"sentinel\"} 0"));
  std::string name = "ha_unavailable_seconds_total{service=\"postgres\",scope=\"sentinel\"} ";
  EXPECT_NEAR(std::stod(page.substr(page.find(name) + name.size())), 8, 0.3);
  EXPECT_EQ(after.postgres().failovers().back().kind, "unseen");
}

TEST(Verdict, AForeignMemberIsLeftOutOfEveryVerdict) {
  DataSet set(TwoSites());
  Feed feed{set};
  feed.pgc1 = Primary(5);
  feed.pgc1.system_identifier = "8000";
  feed.Run(0, 5);
  EXPECT_EQ(set.postgres().last_holder(), "pg1");
  std::string page = PageOf(set, 5);
  EXPECT_THAT(page, HasSubstr("postgres_ha_writable_members{pg_cluster=\"sentinel\"} 1"));
  EXPECT_THAT(page, HasSubstr("ha_split_brain{service=\"postgres\",scope=\"sentinel\"} 0"));
  EXPECT_THAT(page, HasSubstr("postgres_ha_member_foreign{pg_cluster=\"sentinel\",target_site="
                              "\"cloud\",member=\"pgc1\"} 1"));
}

// A major upgrade: both are stopped, the new leader has a new identifier, the old one waits for a clone.
TEST(Verdict, WhoLeadsAfterAMajorUpgradeBringsTheNewIdentifier) {
  DataSet set(TwoSites());
  Feed feed{set};
  feed.Run(0, 5);
  feed.pg1 = feed.pg2 = Failed(Answer::kRefused);
  feed.Run(5, 10);
  feed.pg2 = Primary(5, 1, 9);
  feed.pg2.system_identifier = "7001";
  feed.Run(10, 15);
  EXPECT_EQ(set.postgres().state(), OutageWatch::State::kUp);
  EXPECT_EQ(set.postgres().holder(), "pg2");
  EXPECT_FALSE(set.postgres().failovers().back().loss.bytes);
  feed.pg1 = Standby(5, 1, 14);
  feed.pg1.system_identifier = "7001";
  feed.Run(15, 20);
  EXPECT_THAT(PageOf(set, 20), HasSubstr("postgres_ha_member_foreign{pg_cluster=\"sentinel\",target_site="
                                         "\"on-premise\",member=\"pg1\"} 0"));
}

// The death of the leader makes no leader of a server that never belonged here.
TEST(Verdict, AForeignMemberDoesNotTakeOver) {
  DataSet set(TwoSites());
  Feed feed{set};
  feed.pg2 = Primary(5);
  feed.pg2.system_identifier = "8000";
  feed.Run(0, 5);
  EXPECT_EQ(set.postgres().holder(), "pg1");
  feed.pg1 = Failed(Answer::kRefused);
  feed.Run(5, 10);
  EXPECT_TRUE(set.postgres().open_outage());
}

TEST(Verdict, ALeaderWithoutTransactionIdsIsAnOutage) {
  DataSet set(TwoSites());
  Feed feed{set};
  feed.Run(0, 5);
  feed.pg1.no_transaction_ids = true;
  feed.Run(5, 10);
  EXPECT_TRUE(set.postgres().open_outage());
  EXPECT_THAT(PageOf(set, 10), HasSubstr("member=\"pg1\",reason=\"transaction_ids\"} 1"));
}

TEST(Verdict, ALeaderWhoseCommitsHangIsAnOutageAndStaysTheHolder) {
  DataSet set(TwoSites());
  Feed feed{set};
  feed.Run(0, 5);
  feed.pg1.commits_hang = true;
  feed.Run(5, 10);
  EXPECT_TRUE(set.postgres().open_outage());
  EXPECT_EQ(set.postgres().holder(), "pg1");
  EXPECT_THAT(PageOf(set, 10), HasSubstr("postgres_ha_writable_members{pg_cluster=\"sentinel\"} 0"));
  feed.pg1.commits_hang = false;
  feed.Run(10, 15);
  ASSERT_EQ(set.postgres().outages().size(), 1u);
  EXPECT_NEAR(*set.postgres().outages()[0].mid_seconds, 5, 0.3);
  EXPECT_TRUE(set.postgres().failovers().empty());
}

// What a canary or a heartbeat meets decides once it lasts, and only if it is so for everybody.
TEST(Verdict, ACanaryAndAHeartbeatDecideToo) {
  struct Case {
    const char* name;
    decltype(Evidence::seen) seen;
    bool down;
  };
  for (auto& c : {Case{"a hung postmaster", CanaryLook{Answer::kTimeout, 1}, true},
                  Case{"no connection left", CanaryLook{Answer::kFull, 0.01}, true},
                  Case{"none for our role", CanaryLook{Answer::kLimited, 0.01}, false},
                  Case{"wrong password", CanaryLook{Answer::kDenied, 0.01}, false},
                  Case{"a full disk", CanaryLook{Answer::kAnswered, 0.01, true}, true},
                  Case{"hanging commits", HeartbeatLook{false, 1, Answer::kTimeout}, true},
                  Case{"no space left", HeartbeatLook{false, 0.01, Answer::kFailing}, true},
                  Case{"no right to commit", HeartbeatLook{false, 0.01, Answer::kDenied}, false}}) {
    SCOPED_TRACE(c.name);
    auto options = TwoSites();
    for (auto& site : options.sites) site.canary_interval = 1s;
    DataSet set(options);
    Feed feed{set};
    auto post = [&](double t, decltype(Evidence::seen) seen) {
      Evidence e = SqlEvidence("pg1", t, 0.01, {});
      e.eye = "canary on-premise/pg1";
      e.seen = std::move(seen);
      set.Step(e, NowAt(t + 0.01));
    };
    bool commits = std::holds_alternative<HeartbeatLook>(c.seen);
    auto well = commits ? decltype(Evidence::seen)(HeartbeatLook{true, 0.01})
                        : decltype(Evidence::seen)(CanaryLook{Answer::kAnswered, 0.01});
    for (int t = 0; t < 10; ++t) post(t, well), feed.Run(t + 0.02, t + 1);
    post(10, c.seen), feed.Run(10.02, 11);
    post(11, well), feed.Run(11.02, 12);  // a moment's load
    EXPECT_TRUE(set.postgres().outages().empty());
    for (int t = 12; t < 30; ++t) post(t, c.seen), feed.Run(t + 0.02, t + 1);
    EXPECT_EQ(set.postgres().open_outage().has_value(), c.down);
    // PostgresHungPostmaster fires by it: who refuses us alone does not hang.
    const auto* canary = std::get_if<CanaryLook>(&c.seen);
    const std::string silent =
        "postgres_ha_canary_up{pg_cluster=\"sentinel\",target_site=\"on-premise\",member=\"pg1\"} 0";
    EXPECT_EQ(PageOf(set, 30).find(silent) != std::string::npos, canary && c.down && !canary->disk_full);
    for (int t = 30; t < 35; ++t) post(t, well), feed.Run(t + 0.02, t + 1);
    EXPECT_EQ(set.postgres().outages().size(), c.down);
    if (!c.down) continue;
    const OutageFact& outage = set.postgres().outages()[0];  // between 11 and 12 it began
    EXPECT_NEAR(*outage.mid_seconds, 18.3, 0.8);
    EXPECT_GE(*outage.high_seconds, 18);
    EXPECT_LE(outage.low_seconds, 18);
  }
}

TEST(Verdict, HeartbeatsOfAnIdleLeaderAreNoDataLost) {
  // Of our own heartbeats, and of those that another exporter told us of; and without either.
  for (auto [ours, told] : {std::pair(true, true), {true, false}, {false, true}, {false, false}}) {
    DataSet set(TwoSites());
    Feed feed{set};
    feed.pg1.next_transaction = 100;
    for (int t = 0; t < 20; ++t) {
      Evidence beat = SqlEvidence("pg1", t, 0.01, {});
      beat.eye = "canary on-premise/pg1";
      beat.seen = HeartbeatLook{true, 0.01, Answer::kAnswered, {*feed.pg1.next_transaction}};
      if (told) feed.pg1.heartbeats = {*feed.pg1.next_transaction};
      ++*feed.pg1.next_transaction;
      feed.pg1.position = *feed.pg1.position + 100;
      if (ours) set.Step(beat, NowAt(t + 0.01));
      if (t < 15) feed.pg2.position = feed.pg2.received = feed.pg1.position;
      feed.Run(t + 0.02, t + 1);
    }
    feed.pg1 = Failed(Answer::kRefused);
    feed.Run(20, 25);
    feed.pg2 = Primary(*feed.pg2.position + 50, 2);
    feed.Run(25, 30);
    ASSERT_EQ(set.postgres().failovers().size(), 1u);
    const Loss& loss = set.postgres().failovers()[0].loss;
    EXPECT_EQ(*loss.low_bytes > 0, !ours && !told);
    EXPECT_EQ(*loss.low_seconds > 0, !ours && !told);
  }
}

// A setting of our own role hides that of the server, but not what Patroni sets for all.
TEST(Verdict, AReadOnlyServerIsAnOutageBehindAReadOnlyRole) {
  for (bool read_only : {false, true}) {
    DataSet set(TwoSites());
    Evidence e = SqlEvidence("pg1", 0, 0.01, {});
    e.eye = "patroni on-premise/a:1";
    PatroniLook look;
    look.alive = true;
    look.config.emplace().read_only = read_only;
    e.seen = look;
    set.Step(e, NowAt(0.01));
    Feed feed{set};
    feed.pg1.hides_read_only = true;
    feed.Run(1, 10);
    EXPECT_EQ(set.postgres().open_outage().has_value(), read_only);
    EXPECT_EQ(PageOf(set, 10).find("member=\"pg1\",reason=\"read_only\"} 1") != std::string::npos, read_only);
    EXPECT_EQ(PageOf(set, 10).find("cause=\"read_only_hidden\"") != std::string::npos, !read_only);
  }
}

TEST(Verdict, LagGrowsWhenTheStandbyIsGone) {
  DataSet set(TwoSites());
  Feed feed{set};
  for (int i = 0; i < 40; ++i) {
    feed.pg1.position = 1000 + 100 * i;
    if (i < 20) feed.pgc1.position = feed.pg1.position;
    if (i == 30) feed.pgc1 = Failed(Answer::kTimeout);
    feed.Run(i * 0.25, i * 0.25 + 0.25);
  }
  MemberId pgc1{"cloud", "pgc1"};
  EXPECT_NEAR(*LagSeconds(set, pgc1, NowAt(10)), 5.1, 0.2);
  EXPECT_NEAR(*LagSeconds(set, pgc1, NowAt(30)), 25.1, 0.2);
}

TEST(Verdict, AMemberMissingFromTheListStaysUntilItIsForgotten) {
  DataSet set(TwoSites());
  auto list = [&](double t, std::vector<PatroniMember> members) {
    Deliver(set, EvidenceOf("patroni on-premise/a:1", kOnPremise, t, 0.01, PatroniList(std::move(members))));
  };
  PatroniMember pg9;
  pg9.name = "pg9";
  pg9.host = "10.0.0.9";
  pg9.port = 5432;
  int before = set.targets_revision();
  list(0, {pg9});
  EXPECT_GT(set.targets_revision(), before);
  list(1, {});
  list(3500, {});
  EXPECT_EQ(set.members().all().count({"on-premise", "pg9"}), 1u);
  list(3700, {});
  EXPECT_EQ(set.members().all().count({"on-premise", "pg9"}), 0u);
  EXPECT_EQ(set.members().all().size(), 3u);  // the configured ones stay for ever
}

TEST(Verdict, PaceIsFastAfterAnEdgeAndCalmAgain) {
  DataSet set(TwoSites());
  Feed feed{set};
  feed.Run(0, 5);
  EXPECT_EQ(set.pace(), Pace::kCalm);
  feed.pg1 = Failed(Answer::kRefused);
  feed.Run(5, 6);
  EXPECT_EQ(set.pace(), Pace::kFast);
  feed.Run(6, 400);
  EXPECT_EQ(set.pace(), Pace::kCalm);
}

}  // namespace verdict_test
