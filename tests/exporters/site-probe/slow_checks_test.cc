// When one of the user's own checks counts as slow.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/site-probe/undiagnosed.h"

namespace slow_checks_test {

using namespace std::chrono_literals;
using testing::HasSubstr;

// One check with the default timeout of 10 s.
class Watched {
 public:
  explicit Watched(const std::string& keys = "url: 'https://shop.example/', page: true")
      : sites_(std::in_place, OptionsOf("checks: [{name: web, " + keys + "}]")) {}

  // Returns whether the check is slow afterwards, on which the status page and the series must agree.
  bool Poll(const CheckResult& result) {
    at_ += 15;
    Step(*sites_, {{"web", At(at_), At(at_) + result.took()}, CheckLook{kNoSite, "web", result}});
    const std::string page = PageOf(*sites_, at_ + 11);
    const bool is_slow = page.find(R"(site_check_cause_info{target_site="none",check="web",cause="slow")") != page.npos;
    EXPECT_EQ(GradeAgainstCauses(Card().grade, page), "");
    if (result.passed()) {
      EXPECT_EQ(Card().runbook == "SiteSlow", is_slow);
      EXPECT_EQ(OfCauses(page, "cause_alert").contains("SiteSlow"), is_slow);
    }
    return is_slow;
  }

  // Takes a letter for each poll: slow, fast, half of the timeout, nearly half, or timeout. Returns 1 for "slow".
  std::string Polls(const std::string& letters) {
    const std::map<char, Duration> durations = {{'s', 8s}, {'f', 50ms}, {'h', 5s}, {'n', 4900ms}, {'t', 10s}};
    std::string states;
    for (const char letter : letters) {
      CheckResult result = ResultFor(letter == 't' ? Reason::kNoAnswer : Reason::kPassed);
      result.phases = {0s, 0s, 0s, durations.at(letter), 0s};
      states += Poll(result) ? '1' : '0';
    }
    return states;
  }

  void Restart() {
    const std::string saved = sites_->Save(NowAt(at_ + 11));
    sites_.emplace(SitesOptions(sites_->options()));
    EXPECT_TRUE(sites_->Restore(saved, NowAt(at_ + 12)).ok());
  }

  ReportCard Card() const { return ReportAt(*sites_, at_ + 11).now; }

 private:
  std::optional<Sites> sites_;
  double at_ = 0;
};

TEST(SlowCheck, BeginsAfterFourSlowResponsesAndEndsAfterFourFastOnes) {
  Watched web;
  EXPECT_EQ(web.Polls("ffssssssssss"), "000001111111");
  EXPECT_EQ(web.Card().grade, Grade::kWarn) << "it is a ticket, although the check pages";
  EXPECT_THAT(web.Card().rows.at(0).second, HasSubstr("half of its timeout"));
  EXPECT_EQ(web.Polls("fssffff"), "1111110");
  EXPECT_EQ(web.Card().title, "All checks pass");
}

TEST(SlowCheck, NeedsHalfOfTheTimeoutMostOfTheTime) {
  EXPECT_EQ(Watched().Polls("hhhh"), "0001");
  for (const std::string polls : {"nnnnnnnn", "ffsfffff", "fsssfffsss", "sfsfsfsfsfsfsfsf"})
    EXPECT_EQ(Watched().Polls(polls), std::string(polls.size(), '0')) << polls;
  EXPECT_EQ(Watched("url: 'https://shop.example/', timeout: 20s").Polls("ssssss"), "000000");
}

TEST(SlowCheck, OutlastsOneTimeoutButNotAnOutage) { EXPECT_EQ(Watched().Polls("sssstsssttf"), "00011111100"); }

TEST(SlowCheck, SurvivesARestartUntilTheFirstFastResponse) {
  Watched web;
  web.Polls("sttssssssss");
  web.Restart();
  EXPECT_EQ(web.Polls("ss"), "11");
  web.Restart();
  EXPECT_EQ(web.Polls("f"), "0");
}

TEST(SlowCheck, IsNotOneThatIsFarAway) {
  // Each of three requests needs a lookup, a connection, TLS 1.2 and the response. One packet is sent again.
  constexpr Duration kRoundTrip = 300ms;
  CheckResult result = ResultFor(Reason::kPassed);
  result.phases = {kRoundTrip, 3 * kRoundTrip + 1s, 6 * kRoundTrip, 3 * kRoundTrip, 0s};
  Watched web;
  for (int poll = 0; poll < 40; ++poll) EXPECT_FALSE(web.Poll(result));
}

TEST(SlowCheck, IsNotALargePageThatIsFarAway) {
  CheckResult result = ResultFor(Reason::kPassed);
  result.phases = {0s, 300ms, 300ms, 300ms, 5s};
  result.allowance = 3s;
  Watched web;
  for (int poll = 0; poll < 10; ++poll) EXPECT_FALSE(web.Poll(result));
}

TEST(SlowCheck, IsNotOneThatWaitsForADeadAddress) {
  CheckResult connected = ResultFor(Reason::kPassed);
  connected.phases = {0s, 5001ms, 0s, 0s, 0s};
  CheckResult beside_failing = connected;
  beside_failing.failing_addresses = {"10.0.0.2"};
  const std::tuple<const char*, CheckResult, bool> cases[] = {{"tcp: 'shop.example:22'", connected, false},
                                                              {"ping: shop.example", connected, false},
                                                              {"url: 'http://shop.example/'", beside_failing, false},
                                                              {"tcp: '10.0.0.1:22'", connected, true}};
  for (auto& [keys, result, is_slow] : cases) {
    Watched web(keys);
    for (int poll = 0; poll < 5; ++poll) web.Poll(result);
    EXPECT_EQ(web.Poll(result), is_slow) << keys;
  }
}

}  // namespace slow_checks_test
