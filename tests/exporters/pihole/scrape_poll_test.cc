// What a scrape of the usual series requests, and when.
#include <gtest/gtest.h>

#include "common/config/config.h"
#include "exporters/pihole/eyes/api_eye.h"
#include "exporters/pihole/page/page.h"
#include "tests/exporters/pihole/api_polls.h"

namespace scrape_poll_test {

using namespace std::chrono_literals;

TEST(ScrapePoll, ReadsOnlyTheUsualSeriesAndDoesNotPostponeTheRest) {
  FakePihole fake;
  Polls polls(fake, "");
  polls.intervals.fast = polls.intervals.slow = 5min;
  Fields fields = Fields::FromText("test.yml", "piholes: [{name: pi, dns: 127.0.0.1}]");
  const auto board = std::make_shared<PiholesBoard>(Piholes(ReadPiholes(fields).value()), PiholesRenderer());
  const auto requests = std::make_shared<PollRequests>();
  ApiEye eye(board, "pi", polls.pihole.api, polls.intervals, polls.drift, requests);
  const Instant due = eye.Look(Deadline::In(60s)).at;
  const auto before = fake.Count({"requests_total"});
  requests->Await(Deadline::In(0s));
  EXPECT_EQ(eye.Look(Deadline::In(60s)).at, due + 1s) << "the poll waits a second for the next scrape";
  EXPECT_EQ(fake.Count({"requests_total"}), before + 4);
  EXPECT_EQ(fake.Count({"requests", "GET /api/stats/summary"}), 2);
}

TEST(ScrapePoll, AScrapeWaitsOnlyForTheRequestUnderWay) {
  for (const int earlier_requests : {0, 2}) {
    SCOPED_TRACE(earlier_requests);
    FakePihole fake;
    Polls polls(fake, "");
    polls.pihole.api.timeout = 30s;
    polls.Poll();
    polls.later += 10min;  // Every request is due.
    const auto before = fake.Count({"requests_total"});
    const auto sent = [&] { return fake.Count({"requests_total"}) - before; };
    fake.Tell(R"({"bodies": {"/api/stats/summary": {"queries": {"total": 7}}}})");
    int served = 0;
    PollScrape scrape;
    scrape.take = [&] { return served == 0 && sent() >= earlier_requests; };
    scrape.report = [&](const ApiSnapshot& so_far, bool is_complete) {
      if (!is_complete) return;
      ++served;
      EXPECT_EQ(sent(), earlier_requests + 4);
      EXPECT_EQ(so_far.summary.value->total, 7);
    };
    EXPECT_TRUE(polls.poll->Poll(Deadline::In(60s), scrape).status.ok());
    EXPECT_EQ(served, 1);
    for (const char* request : {"GET /api/auth/sessions", "GET /api/config", "GET /api/history"})
      EXPECT_EQ(fake.Count({"requests", request}), 2) << request;
  }
}

TEST(ScrapePoll, ALongPollServesEachScrape) {
  FakePihole fake;
  Polls polls(fake, "");
  polls.pihole.api.timeout = 30s;
  polls.Poll();
  polls.later += 10min;
  int scrapes = 0;
  EXPECT_TRUE(polls.poll->Poll(Deadline::In(60s), {.take = [&] { return ++scrapes <= 3; }}).status.ok());
  EXPECT_EQ(fake.Count({"requests", "GET /api/stats/summary"}), 4);
  EXPECT_EQ(fake.Count({"requests", "GET /api/config"}), 2);
}

TEST(ScrapePoll, AScrapeEndsTheSearchForListedNames) {
  FakePihole fake;
  Polls polls(fake, "");
  polls.pihole.api.timeout = 30s;
  polls.Open(SessionMeans());
  const auto sent = [&] { return fake.Count({"requests_total"}); };
  std::optional<long long> before_search, when_served;
  PollScrape scrape;
  scrape.take = [&] {
    // The search follows this request.
    if (!before_search && fake.Count({"requests", "GET /api/info/system"}) > 0) before_search = sent();
    return before_search && sent() > *before_search && !when_served;
  };
  scrape.report = [&](const ApiSnapshot&, bool) { when_served = when_served.value_or(sent()); };
  EXPECT_TRUE(polls.poll->Poll(Deadline::In(60s), scrape).status.ok());
  EXPECT_EQ(when_served, before_search.value() + 2) << "one name, and the summary";
}

}  // namespace scrape_poll_test
