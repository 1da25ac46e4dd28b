#include "common/verdict/service.h"

#include <random>

#include <gtest/gtest.h>

#include "tests/common/scraping.h"
#include "tests/common/seconds.h"

namespace service_test {

using State = OutageWatch::State;

ServiceOptions Options(int fall = 2, int rise = 2) {
  ServiceOptions o;
  o.service = "postgres", o.scope = "main";
  o.patience_seconds = 1;
  o.fall = fall, o.rise = rise;
  return o;
}

Now NowAt(double seconds) { return {At(seconds), 1e9 + seconds}; }

// The value of an ha_* series at `t`, "absent" without it.
std::string Shown(const Service& service, double t, const std::string& metric,
                  const std::string& more = "") {
  Samples out;
  service.Show(NowAt(t), {"a", "b"}, out);
  return ValueOf(RenderPage({&out}, Format::kText),
                 "ha_" + metric + "{service=\"postgres\",scope=\"main\"" + more + "}");
}

void Attempted(Service& service, const std::vector<Attempt>& attempts) {
  for (auto& a : attempts) service.Attempted(a, NowAt(Since0(a.end)));
}

TEST(Service, SaysWhatIsWatchedBeforeItKnowsAnything) {
  Service service(Options());
  EXPECT_EQ(Shown(service, 1, "look_interval_seconds"), "0.25");
  EXPECT_EQ(Shown(service, 1, "rto_objective_seconds"), "120");
  EXPECT_EQ(Shown(service, 1, "rpo_objective_seconds"), "300");
  for (auto counter : {"outages_total", "short_failures_total", "unavailable_seconds_total",
                       "split_brain_seconds_total"})
    EXPECT_EQ(Shown(service, 1, counter), "0") << counter;
  for (auto kind : {"failover", "switchover", "unseen"})
    EXPECT_EQ(Shown(service, 1, "failovers_total", ",kind=\"" + std::string(kind) + "\""), "0");
  for (auto unknown : {"service_up", "last_look_timestamp_seconds", "split_brain",
                       "open_outage_start_timestamp_seconds", "last_outage_seconds",
                       "last_outage_low_seconds", "last_failover_timestamp_seconds"})
    EXPECT_EQ(Shown(service, 1, unknown), "absent") << unknown;
  EXPECT_EQ(Shown(service, 1, "active", ",holder=\"a\""), "absent");
}

TEST(Service, ShowsTheCauseOfAnOutageAfterItsEnd) {
  Service service(Options(1, 1));
  Attempted(service, {Ok(1, 2), {Result::kFail, At(3), At(4)}});
  service.Explain(NowAt(4).unix_seconds, "a: it hangs");
  Attempted(service, {Ok(5, 6)});
  EXPECT_EQ(Shown(service, 6, "last_outage_cause_info", ",is=\"a: it hangs\""), "1");
}

TEST(Service, RecordsTheCauseThatLastedLongest) {
  using Causes = std::vector<std::pair<double, std::string>>;
  Causes many = {{4, "stopped"}};
  for (int pid = 0; pid < 40; ++pid) many.emplace_back(50 + pid, "pid " + std::to_string(pid));
  const std::vector<std::pair<Causes, std::string>> cases = {
      {{{4, "stopping"}, {5, "stopped"}, {97, "starting"}}, "stopped"},
      {{{4, "stopped"}, {10, "starting"}}, "starting"},
      {{{4, "hangs"}, {5, "hangs"}, {6, "hangs"}, {7, "stopped"}}, "stopped"},  // The number of polls does not count.
      {{{4, "full"}, {34, "stopped"}, {70, "full"}}, "full"},
      {{{4, "first"}, {4, "second"}, {5, "first"}, {5, "second"}}, "first"},
      {{{4, "stopped"}, {20, "stopped"}, {10, "hangs"}}, "hangs"},  // A cause may be recognised late.
      {{{4, "hangs"}, {20, "loading"}, {4, "hangs"}}, "loading"},
      {{{40, "lock"}, {60, "full"}}, "lock"},  // The first one holds from the start.
      {many, "stopped"}};
  for (const auto& [causes, longest] : cases) {
    Service service(Options(1, 1));
    Attempted(service, {Ok(1, 2), Fail(3, 4)});
    for (const auto& [at, cause] : causes) service.Explain(NowAt(at).unix_seconds, cause);
    Attempted(service, {Fail(98, 99), Ok(99, 100)});
    EXPECT_EQ(Shown(service, 100, "last_outage_cause_info", ",is=\"" + longest + "\""), "1") << longest;
    EXPECT_TRUE(service.Stories().at(0).text.ends_with("; cause: " + longest)) << longest;
  }
}

TEST(Service, AnOpenOutageHasItsPresentCauseAndTheNextOneStartsAnew) {
  Service service(Options(1, 1));
  Attempted(service, {Ok(1, 2), Fail(3, 4)});
  service.Explain(NowAt(4).unix_seconds, "stopped");
  service.Explain(NowAt(90).unix_seconds, "starting");
  EXPECT_EQ(service.open_cause(), "starting");
  Attempted(service, {Fail(98, 99), Ok(99, 100), Fail(101, 102), Ok(103, 104)});
  EXPECT_EQ(service.outages().back().cause, "");
  service.Explain(NowAt(102).unix_seconds, "hangs");
  EXPECT_EQ(service.outages().back().cause, "hangs");
  EXPECT_EQ(service.outages().front().cause, "stopped");
}

TEST(Service, AStepOfTheWallClockLengthensNoCause) {
  Service service(Options(1, 1));
  Attempted(service, {Ok(1, 2), Fail(3, 4)});
  service.Explain(NowAt(4).unix_seconds, "stopping");
  const auto set_forward = [](double seconds) { return Now{At(seconds), 1e9 + 3600 + seconds}; };
  service.Attempted(Fail(5, 6), set_forward(6));
  service.Explain(set_forward(6).unix_seconds, "stopped");
  service.Attempted(Ok(50, 51), set_forward(51));
  EXPECT_EQ(service.outages().back().cause, "stopped");
}

// Proof that an outage lasted may be taken back when it ends: somebody worked whom nobody had asked.
TEST(Service, TheTimeWithoutItNeverGoesBack) {
  std::mt19937 random(5);
  auto uniform = [&](double a, double b) { return std::uniform_real_distribution(a, b)(random); };
  int taken_back = 0;
  for (int run = 0; run < 300; ++run) {
    Service service(Options(1 + run % 3, 1 + run % 2));
    double shown = 0, t = 0;
    for (int i = 0; i < 60; ++i) {
      t += uniform(0.1, 5);
      Attempt a{uniform(0, 1) < 0.3 ? Result::kOk : Result::kFail, At(t), At(t + 0.01)};
      if (uniform(0, 1) < 0.5) a.failed_begin = uniform(0, 1) < 0.3 ? Instant::min() : At(uniform(0, t));
      const double low = service.open_outage() ? service.open_outage()->LowSeconds() : 0;
      if (uniform(0, 1) < 0.02) service.LoseSight(NowAt(t));
      service.Attempted(a, NowAt(t + 0.01));
      taken_back += service.open_outage() && service.open_outage()->LowSeconds() < low;
      double now = std::stod(Shown(service, t, "unavailable_seconds_total"));
      ASSERT_GE(now, shown) << "run " << run << ", attempt " << i;
      ASSERT_LE(now, t) << "run " << run;
      shown = now;
    }
  }
  EXPECT_GT(taken_back, 100);
}

TEST(Service, IsUpAsLongAsTheNewestAttemptIsYoung) {
  Service service(Options());
  service.Hold("a");
  service.Looked(At(1.5));
  Attempted(service, {Ok(1, 2)});
  EXPECT_EQ(Shown(service, 2.9, "service_up"), "1");
  EXPECT_EQ(Shown(service, 2.9, "split_brain"), "0");
  EXPECT_EQ(Shown(service, 2.9, "active", ",holder=\"a\""), "1");
  EXPECT_EQ(Shown(service, 2.9, "active", ",holder=\"b\""), "0");
  EXPECT_EQ(Shown(service, 2.9, "last_look_timestamp_seconds"), "1000000001.5");
  for (auto stale : {"service_up", "split_brain"}) EXPECT_EQ(Shown(service, 3.1, stale), "absent");
  EXPECT_EQ(Shown(service, 3.1, "active", ",holder=\"a\""), "absent");
  EXPECT_EQ(Shown(service, 3.1, "last_look_timestamp_seconds"), "1000000001.5");
  Attempted(service, {Void(3, 4)});  // a void look is no news
  EXPECT_EQ(Shown(service, 4, "service_up"), "absent");
}

// A machine that starts without the time gets it later, by a jump: alerts reckon with it.
TEST(Service, AnOpenOutageFollowsAWallClockThatIsSet) {
  for (double hours : {2.0, -2.0}) {
    Service service(Options());
    Attempted(service, {Ok(0, 1), Fail(2, 3), Fail(4, 5)});
    EXPECT_EQ(Shown(service, 5, "open_outage_start_timestamp_seconds"), "1000000001.5");
    EXPECT_EQ(Shown(service, 5, "open_outage_seconds"), "3.5");
    service.Attempted(Fail(6, 7), {At(7), 1e9 + 7 + 3600 * hours});
    EXPECT_EQ(Shown(service, 7, "open_outage_start_timestamp_seconds"),
              hours > 0 ? "1000007201.5" : "999992801.5");
    EXPECT_EQ(Shown(service, 7, "open_outage_seconds"), "5.5");
  }
}

// Two switchovers in a row must not add up to a page while the second one awaits its confirmation.
TEST(Service, AnOpenOutageDoesNotAgeWhileTheServiceWorks) {
  Service service(Options(1, 1));
  auto attempt = [&](Result result, double at) {
    service.Attempted({.result = result, .begin = At(at), .end = At(at), .intermittent = true}, NowAt(at));
  };
  attempt(Result::kOk, 9);
  attempt(Result::kFail, 11);
  EXPECT_EQ(Shown(service, 15, "open_outage_seconds"), "5");
  for (int second = 19; second <= 50; ++second) attempt(Result::kOk, second);
  EXPECT_EQ(Shown(service, 50, "open_outage_seconds"), "9");
  attempt(Result::kFail, 51);
  EXPECT_EQ(Shown(service, 51, "open_outage_seconds"), "41");
}

TEST(Service, CountsAnOutageLowWhileItIsOpenAndMidWhenItIsOver) {
  Service service(Options());
  Attempted(service, {Ok(0, 1), Fail(2, 3)});
  EXPECT_EQ(Shown(service, 3, "service_up"), "1");  // not declared yet
  EXPECT_EQ(Shown(service, 3, "outages_total"), "0");
  Attempted(service, {Fail(10, 11)});
  EXPECT_EQ(Shown(service, 11, "service_up"), "0");
  EXPECT_EQ(Shown(service, 11, "outages_total"), "1");
  EXPECT_EQ(Shown(service, 11, "unavailable_seconds_total"), "7");
  EXPECT_EQ(Shown(service, 11, "open_outage_start_timestamp_seconds"), "1000000001.5");
  EXPECT_EQ(Shown(service, 11, "last_outage_seconds"), "absent");
  Attempted(service, {Ok(12, 13)});  // not over before the second
  EXPECT_EQ(Shown(service, 13, "service_up"), "0");
  EXPECT_EQ(Shown(service, 13, "unavailable_seconds_total"), "7");
  Attempted(service, {Ok(14, 15)});
  EXPECT_EQ(Shown(service, 15, "service_up"), "1");
  EXPECT_EQ(Shown(service, 15, "unavailable_seconds_total"), "10");
  EXPECT_EQ(Shown(service, 15, "open_outage_start_timestamp_seconds"), "absent");
  EXPECT_EQ(Shown(service, 15, "open_outage_seconds"), "absent");
  EXPECT_EQ(Shown(service, 15, "last_outage_seconds"), "10");
  EXPECT_EQ(Shown(service, 15, "last_outage_low_seconds"), "7");
  EXPECT_EQ(Shown(service, 15, "last_outage_high_seconds"), "13");
  EXPECT_EQ(Shown(service, 15, "last_outage_start_timestamp_seconds"), "1000000001.5");
  EXPECT_EQ(Shown(service, 15, "last_outage_end_timestamp_seconds"), "1000000011.5");
  EXPECT_EQ(Shown(service, 15, "short_failures_total"), "0");
  Attempted(service, {Fail(16, 17), Ok(18, 19)});
  EXPECT_EQ(Shown(service, 19, "short_failures_total"), "1");
  EXPECT_EQ(Shown(service, 19, "outages_total"), "1");
}

TEST(Service, KnowsNoHighBoundWhereNobodyLookedBefore) {
  Service service(Options());
  Attempted(service, {Fail(2, 3), Fail(4, 5), Ok(6, 7), Ok(8, 9)});
  EXPECT_EQ(Shown(service, 9, "last_outage_low_seconds"), "1");
  EXPECT_EQ(Shown(service, 9, "last_outage_seconds"), "absent");
  EXPECT_EQ(Shown(service, 9, "last_outage_high_seconds"), "absent");
  EXPECT_EQ(Shown(service, 9, "unavailable_seconds_total"), "1");
}

TEST(Service, CountsFailoversByKind) {
  Service service(Options());
  service.Hold("a");
  EXPECT_EQ(service.last_holder(), "a");
  service.Hold("");
  EXPECT_EQ(service.holder(), "");
  EXPECT_EQ(service.last_holder(), "a");
  FailoverFact fact;
  fact.unix_seconds = 1.5e9, fact.from = "a", fact.to = "b", fact.kind = "failover";
  fact.loss.seconds = 2, fact.loss.low_seconds = 1;
  fact.loss.bytes = 100, fact.loss.low_bytes = 0, fact.loss.high_bytes = 200;
  service.Failover(fact);
  EXPECT_EQ(service.holder(), "b");
  EXPECT_EQ(Shown(service, 1, "failovers_total", ",kind=\"failover\""), "1");
  EXPECT_EQ(Shown(service, 1, "failovers_total", ",kind=\"switchover\""), "0");
  EXPECT_EQ(Shown(service, 1, "last_failover_timestamp_seconds"), "1500000000");
  EXPECT_EQ(Shown(service, 1, "last_failover_info", ",from=\"a\",to=\"b\",kind=\"failover\""), "1");
  EXPECT_EQ(Shown(service, 1, "last_failover_lost_seconds"), "2");
  EXPECT_EQ(Shown(service, 1, "last_failover_lost_low_seconds"), "1");
  EXPECT_EQ(Shown(service, 1, "last_failover_lost_high_seconds"), "absent");  // nobody can know
  EXPECT_EQ(Shown(service, 1, "last_failover_lost_bytes"), "100");
  EXPECT_EQ(Shown(service, 1, "last_failover_lost_low_bytes"), "0");
  EXPECT_EQ(Shown(service, 1, "last_failover_lost_high_bytes"), "200");
}

TEST(Service, LearnsMoreOfTheLastFailover) {
  Service service(Options());
  service.Amend({1, "a", "b", "failover", {}});  // nothing to amend
  EXPECT_TRUE(service.failovers().empty());
  service.Failover({100, "a", "b", "failover", {}});
  EXPECT_EQ(Shown(service, 1, "last_failover_lost_bytes"), "absent");
  int revision = service.saved_revision();
  FailoverFact fact = service.failovers().back();
  fact.loss.bytes = 7;
  fact.kind = "switchover";  // has been counted as a failover
  service.Amend(fact);
  EXPECT_EQ(Shown(service, 1, "last_failover_lost_bytes"), "7");
  EXPECT_EQ(Shown(service, 1, "failovers_total", ",kind=\"failover\""), "1");
  EXPECT_EQ(Shown(service, 1, "failovers_total", ",kind=\"switchover\""), "0");
  EXPECT_GT(service.saved_revision(), revision);
}

// A leader fails at 2, and the next one is seen before or after the end of the outage is.
TEST(Service, AChangeKeepsItsOutage) {
  for (bool seen_first : {true, false}) {
    Service service(Options());
    Attempted(service, {Ok(0, 1), Fail(2, 3), Fail(4, 5)});
    if (seen_first) service.Failover({1e9 + 6, "a", "b", "failover", {}});
    EXPECT_EQ(Shown(service, 5, "last_failover_outage_seconds"), "absent");
    Attempted(service, {Ok(6, 7), Ok(8, 9)});
    if (!seen_first) service.Failover({1e9 + 6, "a", "b", "failover", {}});
    EXPECT_EQ(Shown(service, 9, "last_failover_outage_seconds"), "4");
    for (int i = 10; i < 100; i += 4)
      Attempted(service, {Fail(i, i + .1), Fail(i + .2, i + .3), Ok(i + 1, i + 1.1), Ok(i + 2, i + 2.1)});
    EXPECT_EQ(service.outages().size(), kKeptFacts);
    EXPECT_EQ(Shown(service, 200, "last_failover_outage_seconds"), "4");  // its outage is no longer kept
    service.Failover({1e9 + 300, "b", "a", "switchover", {}});
    EXPECT_EQ(Shown(service, 300, "last_failover_outage_seconds"), "absent");
    EXPECT_EQ(Shown(service, 300, "change_outage_seconds", ",seq=\"0\""), "absent");
    EXPECT_EQ(Shown(service, 300, "change_outage_seconds", ",seq=\"1\""), "4");
  }
}

TEST(Service, ShowsTheTenNewestChanges) {
  Service service(Options());
  for (int i = 0; i < 12; ++i) {
    FailoverFact fact{1e9 + i, "a", "b", "failover", {}};
    fact.loss.seconds = i, fact.loss.low_seconds = i / 2.0;
    service.Failover(fact);
  }
  auto change = [](int seq) { return ",seq=\"" + std::to_string(seq) + "\""; };
  const std::string what = ",from=\"a\",to=\"b\",kind=\"failover\"";
  EXPECT_EQ(Shown(service, 1, "change_timestamp_seconds", change(0) + what), "1000000011");
  EXPECT_EQ(Shown(service, 1, "change_timestamp_seconds", change(9) + what), "1000000002");
  EXPECT_EQ(Shown(service, 1, "change_timestamp_seconds", change(10) + what), "absent");
  EXPECT_EQ(Shown(service, 1, "change_lost_seconds", change(1)), "10");
  EXPECT_EQ(Shown(service, 1, "change_lost_low_seconds", change(1)), "5");
}

TEST(Service, WithoutAHolderHasNothingOfTheirs) {
  ServiceOptions options = Options();
  options.has_holder = false;
  Service service(options);
  Attempted(service, {Ok(1, 2)});
  Samples out;
  service.Show(NowAt(2.5), {}, out);
  std::string page = RenderPage({&out}, Format::kText);
  EXPECT_EQ(ValueOf(page, "ha_service_up{service=\"postgres\",scope=\"main\"}"), "1");
  for (auto name : {"ha_active", "ha_failovers_total", "ha_split_brain", "ha_rpo_objective"})
    EXPECT_EQ(page.find(name), page.npos) << name;
}

TEST(Service, CountsSplitBrain) {
  Service service(Options());
  Attempted(service, {Ok(1, 2)});
  service.SetSplitBrain(true);
  service.SplitBrain(1.5);
  service.SplitBrain(0.5);
  EXPECT_EQ(Shown(service, 2, "split_brain"), "1");
  EXPECT_EQ(Shown(service, 2, "split_brain_seconds_total"), "2");
}

TEST(Service, KeepsTheLastTwenty) {
  Service service(Options(1, 1));
  for (int i = 0; i < 30; ++i)
    Attempted(service, {Fail(4 * i, 4 * i + 1), Ok(4 * i + 2, 4 * i + 3)});
  FailoverFact fact;
  fact.kind = "switchover";
  for (int i = 0; i < 30; ++i) service.Failover(fact);
  EXPECT_EQ(service.outages().size(), 20u);
  EXPECT_EQ(service.failovers().size(), 20u);
  EXPECT_EQ(Shown(service, 1000, "outages_total"), "30");
  EXPECT_EQ(service.Stories().size(), 40u);
}

TEST(Service, TellsItsStories) {
  auto options = Options(1, 1);
  options.essence = "leader";
  Service service(options);
  EXPECT_FALSE(service.Summary(NowAt(0)).up);
  EXPECT_EQ(service.Day("main", NowAt(0)).words, "not monitored");
  Attempted(service, {Ok(0, 1)});
  service.Hold("a");
  EXPECT_EQ(service.Summary(NowAt(1)).up, true);
  EXPECT_EQ(service.Summary(NowAt(1)).holder, "a");
  EXPECT_FALSE(service.Summary(NowAt(1000)).up);
  EXPECT_EQ(service.Summary(NowAt(1000)).holder, "");
  Attempted(service, {Fail(2, 3)});
  service.SetSplitBrain(true);
  EXPECT_EQ(service.Summary(NowAt(3)).up, false);
  EXPECT_TRUE(service.Summary(NowAt(3)).split_brain);
  EXPECT_EQ(service.Summary(NowAt(3)).down_unix_seconds, service.Stories()[0].unix_seconds);
  EXPECT_EQ(service.Stories()[0].text, "main: no leader (ongoing)");
  EXPECT_EQ(service.Stories("its disk is full")[0].text, "main: no leader: its disk is full");
  Service found_so(options);
  Attempted(found_so, {Fail(2, 3)});
  EXPECT_EQ(found_so.Stories()[0].text, "main: no leader (ongoing); its earlier state was not observed");
  EXPECT_EQ(service.Day("main", NowAt(3)).words.substr(0, 10), "down now, ");
  EXPECT_EQ(service.Day("main", NowAt(70)).words, "down when last seen");
  Attempted(service, {Fail(4, 5), Ok(6, 7)});
  EXPECT_EQ(service.Summary(NowAt(7)).down_unix_seconds, 0);
  EXPECT_EQ(service.Day("main", NowAt(70)).words, "1 outage, 4.00 s while monitored");
  for (std::string kind : {"failover", "unseen"})
    service.Failover({5, "a", "b", kind, {2.0, 1.0, 3.0, 2000, 1000, 3000}});
  EXPECT_EQ(service.RecentChange({At(7), 125}), "Change from a to b 2 min ago.");
  EXPECT_EQ(service.RecentChange({At(7), 4000}), "");
  auto stories = service.Stories();
  ASSERT_EQ(stories.size(), 3u);
  EXPECT_EQ(stories[0].text, "main: no leader for 4.00 s (1.00 s to 7.00 s); "
                             "met the objective of 2 min");
  EXPECT_EQ(stories[1].text, "main: failover from a to b; "
                             "2.00 s of writes was lost (1.00 s to 3.00 s), 2.0 kB");
  EXPECT_EQ(stories[2].text, "main: changed from a to b while the exporter was not observing");
  service.Failover({NowAt(5).unix_seconds, "b", "a", "unseen", {}});
  EXPECT_EQ(service.RecentChange(NowAt(125)), "Change from b to a 2 min ago; the outage lasted 4.00 s.");
}

TEST(Service, TellsWhetherTheObjectiveWasMetWhenThatIsSure) {
  for (auto [objective, end] : {std::pair(0.5, "; missed the objective of 0.50 s"), {1, ""}, {6.9, ""},
                                {7, "; met the objective of 7.00 s"}}) {
    auto options = Options(1, 1);
    options.rto_objective_seconds = objective;
    Service service(options);
    Attempted(service, {Ok(0, 1), Fail(2, 3), Fail(4, 5), Ok(6, 7)});
    std::string story = service.Stories()[0].text;
    EXPECT_TRUE(story.ends_with(*end ? end : "(1.00 s to 7.00 s)")) << story;
  }
}

TEST(Service, TakesANewConfiguration) {
  Service service(Options(5, 1));
  Attempted(service, {Ok(0, 1), Fail(2, 3)});
  auto options = Options(2, 1);
  options.rto_objective_seconds = 10;
  service.Configure(options);
  EXPECT_EQ(Shown(service, 3, "rto_objective_seconds"), "10");
  Attempted(service, {Fail(4, 5)});
  EXPECT_EQ(Shown(service, 5, "outages_total"), "1");
}

TEST(Service, SavesAnOutageWhenItOpensAndNowAndThenWhileItIsOpen) {
  Service service(Options(1, 1));
  Attempted(service, {Ok(0, 1)});
  int revision = service.saved_revision();
  Attempted(service, {Fail(2, 3)});
  EXPECT_EQ(service.saved_revision(), revision + 1);
  for (int t = 4; t < 184; t += 2) Attempted(service, {Fail(t, t + 1)});
  EXPECT_EQ(service.saved_revision(), revision + 3);  // once a minute
  Attempted(service, {Ok(200, 201)});
  EXPECT_EQ(service.saved_revision(), revision + 4);
  Attempted(service, {Fail(202, 203)});
  EXPECT_EQ(service.saved_revision(), revision + 5);
}

}  // namespace service_test
