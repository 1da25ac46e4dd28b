// The line of a service under "Last 24 hours".
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/verdict/service.h"
#include "tests/common/seconds.h"

namespace service_day_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Pair;

constexpr double kOrigin = 1e9;
constexpr int kHour = 3600;
constexpr int kDay = 24 * kHour;

Now NowAt(int seconds) { return {At(seconds), kOrigin + seconds}; }

Service NewService() {
  return Service({.service = "redis", .scope = "shop", .patience_seconds = 30, .fall = 1, .rise = 1});
}

// Polls every ten seconds, without the end.
void Poll(Service& service, int from, int to, Result result) {
  for (int at = from; at < to; at += 10) service.Attempted({result, At(at), At(at)}, NowAt(at));
}

// The first outage takes 30 s, and each other one 10 s. They begin every 100 s, and the last poll is before 2600 s.
Service After25Outages() {
  Service service = NewService();
  Poll(service, 0, 100, Result::kOk);
  for (int begin = 100; begin <= 2500; begin += 100) {
    const int end = begin + (begin == 100 ? 30 : 10);
    Poll(service, begin, end, Result::kFail);
    Poll(service, end, begin + 100, Result::kOk);
  }
  return service;
}

Service Restarted(const JsonValue& saved, int at) {
  Service service = NewService();
  const auto json = Json::Parse(saved.text());
  service.Restore(json->view(), 0, NowAt(at));
  Poll(service, at, at + 10, Result::kOk);
  return service;
}

TEST(ServiceDay, CountsTheOutagesThatTheListHasDropped) {
  const ReportStrip strip = After25Outages().Day("", NowAt(2600));
  EXPECT_EQ(strip.words, "25 outages, 4 min 30 s while monitored");
  EXPECT_THAT(strip.unknown, ElementsAre(Pair(kOrigin + 95, kOrigin + 505)));
}

TEST(ServiceDay, TimeWithoutPollsAtTheEndOfAnOutageIsNotCounted) {
  Service service = NewService();
  Poll(service, 0, 100, Result::kOk);
  Poll(service, 100, 130, Result::kFail);
  Poll(service, 400, 500, Result::kOk);
  EXPECT_THAT(service.Day("", NowAt(500)).words, testing::MatchesRegex("at least 1 outage, 20(.0)? s while monitored"));
  EXPECT_THAT(service.Stories().at(0).text, HasSubstr("for at least 20.0 s, and at most 5 min 10 s"));
}

// A queue behind a lock counts as gone only after it has not been seen for a while.
TEST(ServiceDay, OutageWhoseEndIsConfirmedLateHasOneLength) {
  Service service({.service = "postgres_clients", .scope = "shop", .patience_seconds = 3, .fall = 1, .rise = 1});
  service.Attempted({Result::kOk, At(0), At(0)}, NowAt(0));
  for (int at = 9; at <= 59; ++at) service.Attempted({Result::kFail, At(std::min(at, 44)), At(at)}, NowAt(at));
  EXPECT_THAT(ForSince(service.Summary(NowAt(59)), NowAt(59)), testing::StartsWith("for 39.5 s (since "));
  EXPECT_EQ(service.Day("", NowAt(59)).words, "down now, 39.5 s");

  service.Failover({.unix_seconds = kOrigin + 20, .from = "a", .to = "b", .kind = "failover", .loss = {}});
  service.Attempted({.result = Result::kOk, .begin = At(60), .end = At(60), .likely = At(44)}, NowAt(60));
  EXPECT_THAT(service.Stories().at(0).text, HasSubstr("for 39.5 s (35.0 s to 60.0 s)"));
  EXPECT_THAT(service.RecentChange(NowAt(60)), HasSubstr("the outage lasted 39.5 s"));
  EXPECT_EQ(service.Day("", NowAt(60)).words, "1 outage, 39.5 s while monitored");
}

TEST(ServiceDay, OutageDoesNotGrowWhileSuccessesConfirmItsEnd) {
  Service service({.service = "redis", .scope = "shop", .patience_seconds = 30, .fall = 1, .rise = 3});
  Poll(service, 0, 100, Result::kOk);
  Poll(service, 100, 130, Result::kFail);
  Poll(service, 130, 150, Result::kOk);
  EXPECT_EQ(service.Day("", NowAt(149)).words, "down now, 30.0 s");
  Poll(service, 150, 160, Result::kOk);
  EXPECT_EQ(service.Day("", NowAt(150)).words, "1 outage, 30.0 s while monitored");
}

TEST(ServiceDay, SlowPollsAreNoGap) {
  Service service = NewService();
  for (int at = 0; at <= 200; at += 25)
    service.Attempted({at == 100 || at == 125 ? Result::kFail : Result::kOk, At(at), At(at)}, NowAt(at));
  EXPECT_THAT(service.Day("", NowAt(200)).words, testing::MatchesRegex("1 outage, 50(.0)? s while monitored"));
}

TEST(ServiceDay, DroppedOutagesAreALowerBoundWhileTheyLeaveTheDay) {
  Service service = After25Outages();
  Poll(service, 2600, kDay + 200, Result::kOk);
  EXPECT_EQ(service.Day("", NowAt(kDay + 200)).words, "at least 20 outages, 3 min 20 s");
  Poll(service, kDay + 200, kDay + 550, Result::kOk);
  EXPECT_EQ(service.Day("", NowAt(kDay + 550)).words, "20 outages, 3 min 20 s");
  Poll(service, kDay + 550, kDay + 2600, Result::kOk);
  EXPECT_EQ(service.Day("", NowAt(kDay + 2600)).words, "no outage");
}

TEST(ServiceDay, TotalSurvivesARestartHoweverFewOutagesAreSaved) {
  for (const std::size_t most : {kKeptFacts, std::size_t{5}, std::size_t{0}}) {
    const ReportStrip strip = Restarted(After25Outages().Save(NowAt(2600), most), 2700).Day("", NowAt(2700));
    EXPECT_EQ(strip.words, "25 outages, 4 min 30 s while monitored") << most;
    EXPECT_EQ(strip.watched_since, kOrigin + 2700);
  }
}

TEST(ServiceDay, FullListOfAnEarlierReleaseIsALowerBound) {
  JsonArray outages;
  for (int i = 1; i <= 20; ++i)
    outages.push_back(JsonObject{
        {"start", kOrigin + 100 * i}, {"end", kOrigin + 100 * i + 10}, {"low_seconds", 9}, {"mid_seconds", 10}});
  EXPECT_EQ(Restarted(JsonObject{{"outages", outages}}, 2700).Day("", NowAt(2700)).words,
            "at least 20 outages, 3 min 20 s while monitored");
}

TEST(ServiceDay, TimeWithoutAResultIsUnknown) {
  Service service = NewService();
  Poll(service, 0, kDay + 10, Result::kOk);
  EXPECT_THAT(service.Day("", NowAt(kDay)).unknown, IsEmpty());
  Poll(service, kDay + 10, kDay + kHour, Result::kVoid);
  for (const bool has_returned : {false, true}) {
    if (has_returned) Poll(service, kDay + kHour, kDay + kHour + 10, Result::kOk);
    const ReportStrip strip = service.Day("", NowAt(kDay + kHour));
    EXPECT_EQ(strip.words, "no outage while monitored");
    EXPECT_THAT(strip.unknown, ElementsAre(Pair(kOrigin + kDay, kOrigin + kDay + kHour)));
  }
  EXPECT_EQ(service.Day("", NowAt(3 * kDay)).words, "not monitored");
}

TEST(ServiceDay, EveryGapStaysUnknownHoweverManyThereAre) {
  Service service = NewService();
  for (int at = 100; at <= 10'000; at += 100) Poll(service, at, at + 10, Result::kOk);
  double unknown_seconds = 0;
  for (auto& [begin, end] : service.Day("", NowAt(10'000)).unknown) unknown_seconds += end - begin;
  EXPECT_EQ(unknown_seconds, 9900);
}

TEST(ServiceDay, OutageCountsOnlyAsFarAsItWasSeenWithinTheDay) {
  Service service = NewService();
  Poll(service, 0, 100, Result::kFail);
  EXPECT_THAT(service.Day("", NowAt(kHour)).outages, ElementsAre(Pair(kOrigin, kOrigin + 90)));
  Poll(service, 100, 200, Result::kOk);
  EXPECT_EQ(service.Day("", NowAt(200)).words, "at least 1 outage, 90.0 s while monitored");
  Poll(service, 200, 2 * kDay, Result::kFail);
  Poll(service, 2 * kDay, 2 * kDay + 12 * kHour, Result::kOk);
  EXPECT_EQ(service.Day("", NowAt(2 * kDay + 12 * kHour - 5)).words, "1 outage, 12 h");
}

}  // namespace service_day_test
