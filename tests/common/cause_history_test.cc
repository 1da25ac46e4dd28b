// The history of causes, as a board keeps it for a verdict that only exports them.
#include "common/verdict/cause_history.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/system/state_files.h"
#include "common/verdict/service.h"
#include "common/verdict/service_verdict.h"
#include "tests/common/seconds.h"

namespace cause_history_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

const Cause kLag{"test_lag", "it lags", "", "PostgresReplicationLag", FaultLevel::kDanger};
const Cause kFull{"test_full", "its disk is full", "", "PostgresNoLeader", FaultLevel::kOutage};
const Cause kManual{"test_manual", "it can be promoted", "", "", FaultLevel::kOutage, "PostgresPromoteByHand"};
const Cause kBlind{"test_blind", "its state is unknown", "", "PostgresNobodyLooking", FaultLevel::kDanger};
const Cause kTicket{"test_ticket", "it is missing", "", "PostgresStandbyMissing", FaultLevel::kDefect};

constexpr double kOrigin = 1e9;
Now NowAt(int seconds) { return {At(seconds), kOrigin + seconds}; }

struct Situation {
  std::vector<Found> causes = {};
  Result result = Result::kOk;
  std::vector<Unobserved> unobserved = {};
  const Cause* explanation = nullptr;
  std::vector<Story> events = {};
};

struct Cluster final : ServiceVerdict {
  struct Evidence : Look {
    Situation situation;
  };
  void Step(const Evidence& evidence, const Now& now) {
    situation = evidence.situation;
    service.Attempted({situation.result, evidence.begin, evidence.end}, now);
    if (const Cause* cause = situation.explanation)
      service.Explain(now.unix_seconds, "pg1: " + std::string(cause->is), cause);
  }
  Pace pace() const { return Pace::kCalm; }
  int looks_revision() const { return 0; }
  int targets_revision() const { return 0; }
  std::vector<const Service*> Services() const override { return {&service}; }
  int DetailsRevision() const override { return 0; }
  JsonObject SaveDetails(const Now&) const override { return {}; }
  void RestoreDetails(JsonView, const Now&) override {}

  Service service{{.service = "postgres",
                   .scope = "shop",
                   .rto_objective_seconds = -1,
                   .patience_seconds = 5,
                   .fall = 1,
                   .rise = 1,
                   .essence = "leader",
                   .outage_runbook = "PostgresWriteRouteDown"}};
  Situation situation;
};

void ShowCluster(const Cluster& cluster, const Now& now, Samples& out) {
  cluster.service.Show(now, {}, out);
  ShowCauses("postgres", "shop", cluster.situation.causes, out);
  for (const Unobserved& causes : cluster.situation.unobserved) NoteUnobserved(causes, out);
}

std::vector<Story> EventsOfCluster(const Cluster& cluster, const Now&) {
  std::vector<Story> events = cluster.service.Stories();
  events.insert(events.end(), cluster.situation.events.begin(), cluster.situation.events.end());
  return events;
}

// A process that polls every ten seconds.
struct Process {
  explicit Process(int start = 0, const std::string& state = "") : at(start) {
    EXPECT_TRUE(state.empty() || board.Restore(state, NowAt(at)).ok());
    board.SetHooks({.save = [this](std::string file) { saved = std::move(file); },
                    .tell =
                        [this] {
                          for (const Story& story : board.News()) log.push_back(story.text);
                        }});
  }

  void Run(int seconds, const Situation& situation = {}) {
    for (const int end = at + seconds; at < end; at += 10) {
      board.Post({{"eye", At(at), At(at)}, situation}, NowAt(at));
      Samples unused;
      // The interval of the samples follows their CPU time, which is long under a sanitizer.
      if (is_scraped) board.Show(NowAt(at), unused);
    }
  }

  // Each event, and each of its further causes, as "text [name runbook]".
  std::vector<std::string> History() {
    std::vector<std::string> lines;
    for (const Story& event :
         board.WithCauses(board.With([&](auto& v) { return EventsOfCluster(v, {}); }), NowAt(at - 10))) {
      lines.push_back(event.text + " [" + event.cause_name + " " + event.runbook + "]");
      for (const auto& [text, label] : event.causes)
        lines.push_back("- " + text + " [" + label.name + " " + label.runbook + "]");
    }
    return lines;
  }

  Board<Cluster> board{Cluster(), {ShowCluster, nullptr, EventsOfCluster}};
  int at;
  bool is_scraped = true;
  std::string saved;
  std::vector<std::string> log;
};

const Situation kLagging{.causes = {{&kLag, "pg2"}}};

std::string Lag(const std::string& length) {
  return "shop: pg2: it lags" + length + " [test_lag PostgresReplicationLag]";
}

TEST(CauseHistory, KeepsACauseThatNoScrapeAndNoPageHasSeen) {
  Process process;
  process.is_scraped = false;
  process.Run(100);
  process.Run(540, {.causes = {{&kLag, "pg2"}, {&kTicket, "pg3"}, {&kFull, "pg3", &kTicket}}});
  process.Run(100);
  EXPECT_THAT(process.log, ElementsAre("shop: pg2: it lags (ongoing)", HasSubstr("shop: pg2: it lags, for about ")));
  EXPECT_THAT(process.History(), ElementsAre(HasSubstr("[test_lag PostgresReplicationLag]")));
}

TEST(CauseHistory, MissingEvidenceDoesNotEndACause) {
  const Situation kinds_of_blindness[] = {{.result = Result::kVoid},
                                          {.unobserved = {{.who = "pg2"}}},
                                          {.unobserved = {{.alert = "PostgresReplicationLag"}}},
                                          {.causes = {{&kBlind}}},
                                          {.result = Result::kFail}};
  for (const Situation& blind : kinds_of_blindness)
    for (const bool returns : {false, true}) {
      Process process;
      process.Run(100);
      process.Run(130, kLagging);
      process.Run(50, blind);
      EXPECT_EQ(process.History().back(), Lag(", for at least 2 min; it is unknown whether that continues"));
      if (returns) process.Run(60, kLagging);
      process.Run(10);
      EXPECT_EQ(process.History().back(),
                Lag(returns ? ", for about 4 min" : ", for at least 2 min; its end was not observed"));
    }
}

TEST(CauseHistory, EndsWhileOtherEvidenceIsMissing) {
  const std::vector<Unobserved> always = {{.scope = "shop"}};
  Process process;
  process.Run(100, {.unobserved = always});
  process.Run(120, {.causes = kLagging.causes, .unobserved = always});
  process.Run(10, {.unobserved = {always.at(0), {.who = "pg3"}, {.scope = "other"}, {.alert = "Other"}}});
  EXPECT_THAT(process.History(), ElementsAre(Lag(", for about 2 min")));
}

TEST(CauseHistory, UnknownStateBeforeTheFirstPollsIsNoEvent) {
  Process process;
  process.Run(10, {.causes = {{&kBlind}, {&kLag, "pg2"}}, .result = Result::kVoid});
  process.Run(20, {.causes = {{&kBlind}}, .result = Result::kVoid});
  process.Run(10);
  EXPECT_THAT(process.History(), IsEmpty());
  EXPECT_THAT(process.log, IsEmpty());
  process.Run(10, {.causes = {{&kBlind}}});
  process.Run(10);
  EXPECT_THAT(process.History(),
              ElementsAre("shop: its state is unknown, for about 10 s [test_blind PostgresNobodyLooking]"));
}

TEST(CauseHistory, FlappingCauseIsOneEventAndDisplacesNone) {
  Process process;
  process.Run(100);
  process.Run(10, {.result = Result::kFail});
  process.Run(100);
  process.Run(540, kLagging);
  process.Run(3600);
  for (int i = 0; i < 300; ++i) {
    process.Run(10, kLagging);
    process.Run(10);
  }
  EXPECT_THAT(process.History(), ElementsAre(Lag(", 300 times, for about 50 min in all"), Lag(", for about 9 min"),
                                             HasSubstr("no leader for 10.0 s")));
  EXPECT_LT(process.saved.size(), 5000);
}

TEST(CauseHistory, NamesThatComeAndGoDisplaceNoPresentCause) {
  Process process;
  process.Run(100);
  for (int i = 0; i < 200; ++i) process.Run(10, {.causes = {{&kLag, "pg2"}, {&kLag, "pod" + std::to_string(i)}}});
  EXPECT_THAT(process.History(), SizeIs(CauseHistory::kMaxCausesOfScope));
  EXPECT_EQ(process.History().back(), Lag(" (ongoing)"));
}

TEST(CauseHistory, CauseOfAnOutageIsReportedOnceWithItsRunbook) {
  for (const Cause* explanation : {&kFull, static_cast<const Cause*>(nullptr)}) {
    Process process;
    process.Run(100);
    Situation down{.causes = {{&kFull, "pg1"}}, .result = Result::kFail, .explanation = explanation};
    process.Run(40, down);
    EXPECT_THAT(process.History(),
                ElementsAre("shop: no leader (ongoing); cause: pg1: its disk is full [test_full PostgresNoLeader]"));
    down.causes.push_back({&kManual, "pg2"});
    process.Run(20, down);
    process.Run(100);
    const auto expected = ElementsAre(
        "shop: no leader for 60.0 s (50.0 s to 70.0 s); cause: pg1: its disk is full [test_full PostgresNoLeader]",
        "- pg2: it can be promoted, for about 20 s [test_manual PostgresPromoteByHand]");
    EXPECT_THAT(process.History(), expected);
    EXPECT_THAT(Process(process.at, process.saved).History(), expected);
  }
}

TEST(CauseHistory, OutageKeepsTheRunbookOfACauseThatDoesNotPage) {
  Process process;
  process.Run(100);
  process.Run(100, {.result = Result::kFail, .explanation = &kTicket});
  Process next(process.at, process.saved);
  next.Run(20);
  EXPECT_THAT(Process(next.at, next.saved).History(), ElementsAre(HasSubstr("[test_ticket PostgresStandbyMissing]")));
}

TEST(CauseHistory, CauseThatLastsUntilTheEndIsConfirmedBelongsToTheOutage) {
  Process process;
  process.Run(100);
  process.Run(60, {.result = Result::kFail, .explanation = &kFull});
  process.Run(10, {.causes = {{&kFull, "pg2"}}});
  process.Run(10);
  EXPECT_THAT(process.History(), ElementsAre(HasSubstr("no leader for"), HasSubstr("- pg2: its disk is full, for ")));
}

TEST(CauseHistory, CauseThatOutlastsAnOutageIsAnEventOfItsOwn) {
  Process process;
  process.Run(100);
  process.Run(20, {.causes = kLagging.causes, .result = Result::kFail});
  process.Run(280, kLagging);
  process.Run(10);
  EXPECT_THAT(process.History(), ElementsAre(Lag(", for about 5 min"), HasSubstr("no leader for 20.0 s")));
}

TEST(CauseHistory, CauseJoinsTheEventThatRaisedItAndOutlivesThat) {
  const std::vector<Story> events = {{kOrigin + 50, "shop: replay was paused", "PostgresReplicationLag"}};
  Process process;
  process.Run(100);
  process.Run(60, {.causes = kLagging.causes, .events = events});
  EXPECT_THAT(process.History(), ElementsAre(HasSubstr("was paused"), HasSubstr("- pg2: it lags (ongoing)")));
  process.Run(10);
  EXPECT_THAT(process.History(), ElementsAre(Lag(", for about 1 min")));
}

TEST(CauseHistory, SurvivesARestart) {
  Process first;
  first.Run(100);
  first.Run(130, kLagging);
  struct Case {
    int start;
    bool continues;
    std::string length;
  };
  const Case cases[] = {{260, true, ", for about 4 min"},
                        {260, false, "; its end was not observed"},
                        {5000, true, "; its end was not observed"}};
  for (const auto& [start, continues, length] : cases) {
    Process next(start, first.saved);
    next.Run(20);  // Its slower polls have no result yet.
    EXPECT_THAT(next.History(), ElementsAre(HasSubstr("it is unknown whether that continues")));
    next.Run(60, continues ? kLagging : Situation());
    next.Run(10);
    EXPECT_THAT(next.History(), SizeIs(start == 5000 ? 2 : 1));
    EXPECT_THAT(next.History().back(), HasSubstr(length));
  }
}

TEST(CauseHistory, EachCauseIsInOneOfSeveralReports) {
  SampledCauses causes;
  const auto render = [](Samples& out) {
    for (const char* scope : {"deployment", "queue"}) ShowCauses("redis", scope, {{&kLag}}, out);
  };
  for (const int at : {0, 100}) causes.SampleIfDue(NowAt(at), render);
  std::vector<Report> reports(2);
  reports.at(0).name = "cache";
  reports.at(1).name = "queue";
  reports = causes.AddTo(std::move(reports));
  EXPECT_THAT(reports.at(0).events, ElementsAre(testing::Field(&Story::text, HasSubstr("deployment: it lags"))));
  EXPECT_THAT(reports.at(1).events, ElementsAre(testing::Field(&Story::text, HasSubstr("queue: it lags"))));
}

TEST(CauseHistory, OpensStateFilesWithoutCausesOrWithDamagedOnes) {
  for (const char* causes :
       {"", R"(,"causes":7)", R"(,"causes":[{},{"periods":[{"begin":9,"end":1e300,"seconds":1}]}])"})
    EXPECT_THAT(Process(0, std::string(R"({"version":1,"services":[])") + causes + "}").History(), IsEmpty());
}

TEST(CauseHistory, IsBoundedAndFitsIntoAFullStateFile) {
  PresentCauses present;
  for (int i = 0; i < 2000; ++i)
    present.causes.push_back({{"redis", "master" + std::to_string(i), "", {"lag", "A"}, "it lags", "A"}, "it lags"});
  CauseHistory history;
  history.Observe(present, NowAt(0));
  history.Observe(present, NowAt(100));
  EXPECT_THAT(history.AddTo({}), SizeIs(CauseHistory::kMaxCauses));
  EXPECT_THAT(history.AddTo({}, "master7"), SizeIs(1));

  const std::string file =
      history.AddToStateFile(R"({"version":1,"files":")" + std::string(kMaxStateBytes - 1000, 'x') + "\"}\n");
  EXPECT_LE(file.size(), kMaxStateBytes);
  EXPECT_THAT(ParseState(file).value().view()["causes"].Items(), testing::Not(IsEmpty()));
}

}  // namespace cause_history_test
