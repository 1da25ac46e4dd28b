// When a Pi-hole is asked what over DNS, on a clock of the test's.
#include "exporters/pihole/verdict/dns_pace.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/pihole/replay.h"

namespace dns_pace_test {

using namespace std::chrono_literals;
using enum ProbeOutcome;
using testing::ElementsAre;

// One look after the other at an eye's pace. What is not answered takes its look a second, and is
// sent twice, unless the silence is known.
class Looks {
 public:
  explicit Looks(const std::vector<ProbeOptions>& probes = DefaultProbes(15s))
      : pace_(probes, 15s, 60s) {}

  // From now on probes end like this; the others pass.
  void Become(Outcomes outcomes) { outcomes_ = std::move(outcomes); }
  // Looks until `seconds`; how many began.
  int Until(double seconds) {
    int looks = 0;
    for (; at_ < At(seconds); ++looks) Look();
    return looks;
  }
  int sent() const { return sent_; }
  const std::vector<std::string>& asked() const { return asked_; }  // by the last look
  const DnsPace& pace() const { return pace_; }

 private:
  void Look() {
    DnsLook look;
    asked_.clear();
    bool silent = false;
    auto ask = [&](const ProbeOptions* probe) {
      if (probe->transport == DnsTransport::kTcp && std::ranges::none_of(look.probes, &ProbeSeen::answered)) return;
      ProbeSeen seen;
      seen.probe = probe->name;
      auto other = outcomes_.find(probe->name);
      seen.outcome = other == outcomes_.end() ? kPassed : other->second;
      seen.answered = IsAnswer(seen.outcome);
      seen.refuses_us = seen.outcome == kRefused;
      seen.sent = seen.answered || look.probes.empty() || pace_.was_silent() ? 1 : 2;
      look.probes.push_back(seen);
      asked_.push_back(probe->name);
      sent_ += seen.sent;
      silent = silent || !seen.answered;
    };
    const ProbeOptions* knock = pace_.Knock(at_);
    if (knock != nullptr) ask(knock);
    const bool alone = knock != nullptr && pace_.EndsAsBefore(look.probes[0]);
    const bool counters = !alone && pace_.CountersDue(at_);
    if (!alone)
      for (auto* probe : pace_.Due(at_))
        if (probe != knock) ask(probe);
    if (counters) asked_.push_back("counters"), look.chaos_sent = 7;
    sent_ += look.chaos_sent;
    pace_.Looked(look, counters, at_);
    const Instant end = at_ + (silent ? 1s : 2ms);
    at_ = std::max(at_ + pace_.Pause(end), end);
  }

  DnsPace pace_;
  Instant at_ = At(0);
  Outcomes outcomes_;
  std::vector<std::string> asked_;
  int sent_ = 0;
};

TEST(PiholeDnsPace, SoonerForTheFirstFiveMinutesOfFailing) {
  Looks looks;
  EXPECT_EQ(looks.Until(60), 4);
  looks.Become(Each(kTimeout));
  EXPECT_EQ(looks.Until(62), 2);  // the second look comes at once
  EXPECT_NEAR(looks.Until(360), 140, 10);  // every two seconds
  EXPECT_THAT(looks.asked(), ElementsAre("resolve"));  // Whole polls are rare.
  EXPECT_EQ(looks.Until(960), 40);  // for good
  looks.Become({});
  looks.Until(975);
  EXPECT_THAT(looks.asked(), ElementsAre("resolve", "blocked", "blocked_aaaa", "local", "uncached",
                                         "tcp"));
  EXPECT_EQ(looks.Until(1035), 4);
  looks.Become(Each(kTimeout));  // and again
  EXPECT_NEAR(looks.Until(1335), 140, 10);
}

TEST(PiholeDnsPace, CalmsDownWithTheFirstLookThatPasses) {
  Looks looks;
  looks.Until(15);
  looks.Become({{"resolve", kServfail}});
  EXPECT_GE(looks.Until(45), 4);
  looks.Become({});
  looks.Until(60);
  EXPECT_EQ(looks.Until(120), 4);
}

// What never works here is known after five minutes, and hides no other failure.
TEST(PiholeDnsPace, OneThatFailsForGoodDoesNotHideAnother) {
  Looks looks;
  const Outcomes closed{{"local", kNxdomain}, {"tcp", kTimeout}, {"uncached", kTimeout}};
  looks.Become(closed);
  EXPECT_GT(looks.Until(300), 35);
  EXPECT_EQ(looks.Until(1200), 60);
  looks.Become(Each(kTimeout));
  EXPECT_GT(looks.Until(1500), 90);
}

TEST(PiholeDnsPace, WhatTellsOnlyDetailsHurriesNobody) {
  Looks looks;
  looks.Become({{"local", kNxdomain}, {"tcp", kTimeout}});
  EXPECT_EQ(looks.Until(600), 40);
}

// Who limits how often we ask is not asked more often for it.
TEST(PiholeDnsPace, ARefusalHurriesNobody) {
  Looks looks;
  looks.Until(15);
  looks.Become(Each(kRefused));
  EXPECT_EQ(looks.Until(615), 40);
}

// Failing now and then costs one look more each time.
TEST(PiholeDnsPace, FlappingHurriesWhileItFails) {
  Looks looks;
  int all = 0;
  for (int i = 0; i < 40; ++i) {
    looks.Become({{"uncached", kTimeout}});
    all += looks.Until(60 * i + 1);
    looks.Become({});
    all += looks.Until(60 * i + 60);
  }
  EXPECT_LE(all, 40 * 5);
}

TEST(PiholeDnsPace, OverTcpAndTheCountersNowAndThen) {
  Looks looks;
  looks.Until(1);
  EXPECT_THAT(looks.asked(), ElementsAre("resolve", "blocked", "blocked_aaaa", "local", "uncached",
                                         "tcp"));
  int tcp = 0, counters = 0;
  for (int at = 15; at < 1215; at += 15) {
    EXPECT_EQ(looks.Until(at + 1), 1);
    for (auto& name : looks.asked()) tcp += name == "tcp", counters += name == "counters";
  }
  EXPECT_EQ(tcp, 4);
  EXPECT_EQ(counters, 20);
}

// A probe with a longer interval comes along while it may tell why others fail.
TEST(PiholeDnsPace, OthersComeAlongWhileItFailsAndAnswers) {
  auto probes = DefaultProbes(15s);
  for (auto& probe : probes)
    if (probe.name == "local") probe.interval = 5min;
  Looks looks(probes);
  looks.Until(16);
  EXPECT_THAT(looks.asked(),
              ElementsAre("resolve", "blocked", "blocked_aaaa", "uncached", "counters"));
  looks.Become({{"resolve", kServfail}});
  looks.Until(32);
  EXPECT_THAT(looks.asked(), ElementsAre("resolve"));
  double at = 32;
  while (looks.asked().size() == 1) looks.Until(++at);
  EXPECT_LE(at, 75);  // before what the others told is too old
  EXPECT_THAT(looks.asked(),
              ElementsAre("resolve", "blocked", "blocked_aaaa", "local", "uncached"));
}

// Whichever probes are answered, and whichever not.
TEST(PiholeDnsPace, AsksNoMoreThanHalfAsMuchAgainHoweverItFails) {
  const auto probes = DefaultProbes(15s);
  int most = 0;
  for (unsigned unanswered = 0; unanswered < 1u << probes.size(); ++unanswered) {
    Outcomes outcomes;
    for (std::size_t i = 0; i < probes.size(); ++i)
      outcomes[probes[i].name] = unanswered >> i & 1 ? kTimeout : kServfail;
    Looks looks;
    looks.Until(15);
    looks.Become(outcomes);
    const int before = looks.sent();
    looks.Until(75);
    most = std::max(most, looks.sent() - before);
  }
  std::printf("at most %d questions within 60 s\n", most);
  EXPECT_LE(most, 1.5 * 27.2 + 1);
}

}  // namespace dns_pace_test
