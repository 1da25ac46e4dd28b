// Tests which fact explains a standby that does not keep up, and what is known of one that does not respond.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "exporters/postgres-ha/eyes/client_eyes.h"
#include "tests/exporters/postgres-ha/recorded_answers.h"
#include "tests/exporters/postgres-ha/replay.h"
#include "tests/support/report.h"

namespace standby_faults_test {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

const std::vector<long long> kLimits = {100, 8, 10, 0, 64};

// pg1 leads, and pg2 and pgc1 follow it.
struct Cluster {
  explicit Cluster(DataSetOptions options) : set(std::move(options)) {
    for (auto& [name, look] : sql) {
      look.limits = kLimits;
      look.activity = Activity{.has_receiver = look.in_recovery};
    }
  }
  // The leader writes all the time.
  void Play(int seconds, const std::function<void(long long written)>& each_second) {
    for (int second = 0; second < seconds; ++second) {
      sql["pg1"].position = *sql["pg1"].position + 100;
      each_second(*sql["pg1"].position);
      for (int poll = 0; poll < 4; ++poll, at += 0.25)
        for (auto& [name, look] : sql) DeliverSql(set, name, at, 0, look);
    }
  }
  void PauseReplay(bool has_recovery_target = false) {
    sql["pg2"].health = ServerHealth{.replay_paused = true, .has_recovery_target = has_recovery_target};
    Play(20, [&](long long written) { sql["pg2"].received = written; });
  }
  std::vector<std::string> Causes() const {
    std::vector<std::string> causes;
    for (auto& found : CausesOf(set.Snapshot(NowAt(at))))
      causes.push_back(found.who + " " + std::string(found.cause->name) + " " +
                       std::string(found.ToFound().fault().alert));
    return causes;
  }
  Report Page() const { return Describe(set, NowAt(at)); }

  DataSet set;
  std::map<std::string, SqlLook> sql = {{"pg1", Primary(1000)}, {"pg2", Standby(1000)}, {"pgc1", Standby(1000)}};
  double at = 0;
};

TEST(LowerLimits, ReplaceThePauseAndNameTheSetting) {
  const std::string names[] = {"max_connections", "max_worker_processes", "max_wal_senders",
                               "max_prepared_transactions", "max_locks_per_transaction"};
  for (std::size_t limit = 0; limit < kLimits.size(); ++limit) {
    DataSetOptions options = OneSite();
    options.sites[0].failover_time = std::chrono::seconds(60);
    options.sites[0].demotes_old_leader = true;
    Cluster c(options);
    ++c.sql["pg1"].limits[limit];
    c.PauseReplay();
    EXPECT_THAT(c.Causes(), ElementsAre("pg2 data_old PostgresNoFailoverCandidate",
                                        "pg2 lower_limits PostgresNoFailoverCandidate"));
    const Report page = c.Page();
    EXPECT_THAT(RowOf(page.now, "Why"), HasSubstr(names[limit] + " is lower than on the leader"));
    EXPECT_THAT(RowOf(page.now, "Do now"), HasSubstr("Raise each of these settings"));
    EXPECT_EQ(page.next.survival, Survival::kNo);
    EXPECT_THAT(RowOf(page.next, "If PostgreSQL on pg1 fails"), Not(HasSubstr("must promote")));
  }
}

TEST(LowerLimits, HigherOnesAreNoFault) {
  Cluster c(OneSite());
  ++c.sql["pg2"].limits[0];
  c.Play(20, [&](long long written) { c.sql["pg2"].position = written; });
  EXPECT_THAT(c.Causes(), testing::IsEmpty());
}

TEST(PausedReplay, IsResumedOnlyIfNothingElseCanHavePausedIt) {
  for (const std::string_view doubt : {"", "recovery target", "leader restarted since", "limits unknown"}) {
    Cluster c(OneSite());
    c.sql["pg2"].replayed_unix_seconds = 500;
    if (doubt == "leader restarted since") c.sql["pg1"].start_unix_seconds = 600;
    if (doubt == "limits unknown") c.sql["pg1"].limits.clear();
    c.PauseReplay(doubt == "recovery target");
    EXPECT_THAT(c.Causes(), ElementsAre("pg2 replay_paused PostgresNeedsAttention")) << doubt;
    EXPECT_THAT(RowOf(c.Page().now, "Do now"),
                testing::StartsWith(doubt.empty() ? "Run `pg_wal_replay_resume()`" : "Read in its log"))
        << doubt;
  }
}

TEST(Divergence, ReplacesTheLag) {
  Cluster c(OneSite());
  c.sql["pg1"].timeline = 2;
  PatroniLook history;
  history.history = std::vector<Promotion>{{.ended_timeline = 1, .switch_position = 900, .unix_seconds = 0}};
  Deliver(c.set, EvidenceOf("patroni", kOnPremise, 0, 0, history));
  c.Play(20, [](long long) {});
  EXPECT_THAT(c.Causes(),
              ElementsAre("pg2 diverged PostgresMemberDiverged", " no_candidate PostgresNoFailoverCandidate"));
  EXPECT_EQ(c.Page().tables.at(0).rows.at(1).at(1).text, "Replica, diverged from the leader");
}

DataSetOptions WithShortRpo() {
  DataSetOptions options = TwoSites();
  options.rpo_objective_seconds = 15;
  return options;
}

void Restart(Cluster& c) {
  const std::string saved = c.set.Save(NowAt(c.at));
  c.set = DataSet(c.set.options());
  ASSERT_TRUE(c.set.Restore(saved, NowAt(c.at)).ok());
}

TEST(StuckStandby, KeepsTheObjectiveAtRiskAcrossRestartsUntilItMoves) {
  for (const bool responds : {true, false}) {
    Cluster c(WithShortRpo());
    const auto follow = [&](long long written) { c.sql["pg2"].position = written; };
    c.Play(2, follow);
    if (!responds) c.sql["pgc1"] = Failed(Answer::kRefused);
    c.Play(30, follow);
    for (int restart = 0; restart < 2; ++restart) {
      Restart(c);
      c.Play(1, follow);
      EXPECT_THAT(c.Causes(), Contains("site cloud rpo_at_risk PostgresRpoAtRisk"));
    }
    c.Play(1, [&](long long written) {
      follow(written);
      c.sql["pgc1"] = Standby(written);
    });
    EXPECT_THAT(c.Causes(), testing::IsEmpty());
  }
}

TEST(StuckStandby, StaysDivergedAcrossARestart) {
  Cluster c(OneSite());
  c.sql["pg1"].timeline = 2;
  PatroniLook history;
  history.history = std::vector<Promotion>{{.ended_timeline = 1, .switch_position = 900, .unix_seconds = 0}};
  Deliver(c.set, EvidenceOf("patroni", kOnPremise, 0, 0, history));
  c.Play(25, [](long long) {});
  Restart(c);
  c.Play(1, [](long long) {});
  EXPECT_THAT(c.Causes(),
              ElementsAre("pg2 diverged PostgresMemberDiverged", " no_candidate PostgresNoFailoverCandidate"));
}

// pgc1 stops responding, while `upstream` streams to it under the application_name `name`.
void PlayUnreached(Cluster& c, Answer answer, const std::string& upstream, const std::string& name) {
  const auto stream = [&](long long written) {
    c.sql["pg2"].position = written;
    c.sql["pg1"].activity->senders = {{name == "pgc1" ? "pg2" : name, written, written}};
    c.sql["pg2"].activity->senders.clear();
    c.sql[upstream].activity->senders.push_back({name, written, written});
  };
  c.Play(2, stream);
  c.sql["pgc1"] = Failed(answer);
  c.Play(20, stream);
}

constexpr char kLossOfCloud[] = R"(prospective_loss_seconds{pg_cluster="sentinel",target_site="cloud")";

TEST(UnreachedStandby, IsNeitherALossNorAnOutageWhateverTheAnswer) {
  for (int number = 1; number <= static_cast<int>(Answer::kLookupFailed); ++number) {
    for (auto [upstream, name] : {std::pair("pg1", "pgc1"), {"pg2", "pgc1"}, {"pg1", "walreceiver"}}) {
      SCOPED_TRACE(testing::Message() << "answer " << number << ", from " << upstream << " as " << name);
      const auto answer = static_cast<Answer>(number);
      Cluster c(WithShortRpo());
      PlayUnreached(c, answer, upstream, name);
      EXPECT_THAT(c.Causes(), ElementsAre("pgc1 " + std::string(cause::Of(answer)->name) + " PostgresStandbyMissing"));
      const Report page = c.Page();
      EXPECT_EQ(page.now.grade, Grade::kWarn);
      EXPECT_EQ(page.tables.at(0).rows.at(2).at(2).text, "");
      EXPECT_THAT(page.failed_machines, testing::IsEmpty());
      EXPECT_THAT(PageOf(c.set, c.at), Not(HasSubstr(kLossOfCloud)));
    }
  }
}

TEST(UnreachedStandby, LagsFromItsLastConfirmationOnceTheStreamStallsOrEnds) {
  for (const std::string name : {"pgc1", "walreceiver"}) {
    for (bool sender_remains : {true, false}) {
      Cluster c(WithShortRpo());
      PlayUnreached(c, Answer::kNoHandshake, "pg1", name);
      if (!sender_remains) c.sql["pg1"].activity->senders.pop_back();
      c.Play(20, [&](long long written) { c.sql["pg2"].position = written; });
      EXPECT_NEAR(LagSeconds(c.set, {"cloud", "pgc1"}, NowAt(c.at)).value_or(0), 20, 1);
      EXPECT_THAT(c.Causes(), Contains("site cloud rpo_at_risk PostgresRpoAtRisk"));
      EXPECT_THAT(PageOf(c.set, c.at), HasSubstr(kLossOfCloud));
    }
  }
}

TEST(UnreachedStandby, LagsByItsSenderBeforeItsFirstPoll) {
  for (const std::string name : {"pg2", "pgc1"}) {
    Cluster c(WithShortRpo());
    c.sql.erase(name);
    c.sql["pg1"].activity->senders = {{name, 1000, 1000}};
    c.Play(20, [](long long) {});
    EXPECT_NEAR(LagSeconds(c.set, {name == "pg2" ? "on-premise" : "cloud", name}, NowAt(c.at)).value_or(0), 20, 1);
    EXPECT_THAT(PageOf(c.set, c.at), HasSubstr("postgres_ha_replication_lag_bytes"));
    EXPECT_THAT(c.Page().now.title, HasSubstr("is up"));
  }
}

TEST(UnreachedStandby, HasNoStreamBecauseAnotherSiteHasAMemberOfItsName) {
  DataSetOptions options = TwoSites();
  options.sites[1].members.at(0).name = "pg2";
  DataSet set(options);
  SqlLook leader = Primary(1000);
  leader.commits.emplace().standbys = {"pg2"};
  const std::map<MemberId, SqlLook> looks = {{{"on-premise", "pg1"}, leader},
                                             {{"on-premise", "pg2"}, Standby(1000, 1, 20)},
                                             {{"cloud", "pg2"}, Failed(Answer::kNoHandshake)}};
  for (double at = 0; at < 10; at += 0.25)
    for (auto& [id, look] : looks) Deliver(set, EvidenceOf(PostgresEyeName(id), id, at, 0, look));
  EXPECT_THAT(CausesOf(set.Snapshot(NowAt(10))),
              Contains(testing::Field(&Diagnosis::cause, &cause::kSiteWithoutStandby)));
}

TEST(UnreachedStandby, SendersAreReadWithAndWithoutPositions) {
  Rows summary = Recorded("f|f|NULL|t|NULL|f");
  summary.rows[0][4] = "2048 1024 main standby\n-1 -1 \n-1 -1 pg3";
  const std::vector<absl::StatusOr<Rows>> answers = {summary, Recorded("")};
  EXPECT_THAT(
      ReadActivity(answers).value().senders,
      ElementsAre(testing::FieldsAre("main standby", 2048, 1024), testing::FieldsAre("", std::nullopt, std::nullopt),
                  testing::FieldsAre("pg3", std::nullopt, std::nullopt)));
}

}  // namespace standby_faults_test
