// No fault hides another, and each is a fault for just as long as its alert is on its way.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "exporters/pihole/eyes/api_answers.h"
#include "tests/exporters/pihole/agreement.h"
#include "tests/exporters/pihole/api_polls.h"
#include "tests/support/report.h"

namespace faults_test {

using namespace std::chrono_literals;
using enum ProbeOutcome;
using testing::ElementsAre, testing::HasSubstr, testing::IsEmpty, testing::Not, testing::UnorderedElementsAre;

const Outcomes kPassesAds = {{"blocked", kNotBlocked}, {"blocked_aaaa", kNotBlocked}};

// The members describe Pi-hole b. The reference a is healthy, and a route leads to b.
class PiholeFaults : public testing::Test {
 protected:
  void Configure(const std::string& more) {
    options_ = PiholesFrom(R"(piholes:
  - {name: a, dns: 10.0.0.2, api: {url: "http://10.0.0.2"}}
  - {name: b, dns: 10.0.0.3, api: {url: "http://10.0.0.3"}}
objectives: {drift: 1m}
)" + more)
                   .value();
    piholes_.emplace(options_);
    Run(30);
  }
  void SetUp() override { Configure(""); }

  void Run(double seconds) {
    for (const double end = at_ + seconds; at_ < end; at_ += 15) {
      Feed(*piholes_, ApiWith(at_, "a", Responses(a_)));
      Feed(*piholes_, Dns(at_, "a"));
      Feed(*piholes_, api_ == ApiState::kOk ? ApiWith(at_, "b", Responses(b_)) : Api(at_, "b", api_));
      for (const char* name : {"b", "vip"}) Feed(*piholes_, Dns(at_, name, outcomes_));
      if (!holder_.empty())
        Feed(*piholes_, {{"identity", At(at_), At(at_ + 0.1)}, "", IdentityLook{{{holder_, "vip"}}}});
      ASSERT_EQ(Disagreement(*piholes_, at_ + 1), "") << at_;
    }
  }

  // Each as "SCOPE CAUSE ALERT". A note has no alert.
  std::vector<std::string> Causes() const {
    std::vector<std::string> causes;
    for (const std::string& line : Lines(*piholes_, at_, "ha_cause_level_info{")) {
      const auto label = [&](const std::string& name) {
        const std::size_t begin = line.find("," + name + "=\"") + name.size() + 3;
        return line.substr(begin, line.find('"', begin) - begin);
      };
      const bool is_note = absl::StrContains(line, "cause_level=\"note\"");
      causes.push_back(label("scope") + " " + label("cause") + (is_note ? "" : " " + label("cause_alert")));
    }
    return causes;
  }
  ReportCard Card() const { return StatusReport(piholes_->Snapshot(NowAt(at_))).now; }

  std::string Up(const std::string& scope, const std::string& service = "dns") const {
    return ValueOf(*piholes_, at_, "ha_service_up{service=\"" + service + "\",scope=\"" + scope + "\"}");
  }

  struct Contents {
    Blocking blocking = Blocking::kEnabled;
    std::vector<ListAnswer> lists = {};
    std::string dnssec = "false", group = "Default";
    std::string failing_path = {};
    bool gravity_failed = false;
    double started_at = -1000;
    std::optional<double> timer_seconds = {};
  };
  ApiSnapshot Responses(const Contents& contents) const {
    QuerySummary summary;
    summary.gravity_failed = contents.gravity_failed;
    ApiSnapshot api;
    api.summary = PartAt(at_, summary, 15s);
    api.blocking = PartAt(at_, BlockingAnswer{contents.blocking, contents.timer_seconds}, 15s);
    FtlAnswer ftl;
    ftl.uptime_seconds = at_ - contents.started_at;
    api.ftl = PartAt(at_, ftl, 1min);
    api.lists = PartAt(at_, contents.lists, 1min);
    api.settings = PartAt(at_, PiholeSettings{{"dns.dnssec", contents.dnssec}}, 5min);
    api.config = PartAt(at_, FingerprintsOf({{"groups", {contents.group}}}), 5min);
    for (const char* path : {"/api/config", "/api/dns/blocking", "/api/stats/summary", "/api/lists", "/api/groups",
                             "/api/auth/sessions", "/api/queries", "/api/info/sensors", "/api/network/gateway"})
      api.paths[path] = PartAt(at_, path != contents.failing_path, 5min);
    return api;
  }

  void RestartAndRun(double seconds) {
    b_.started_at = at_;
    Run(seconds);
  }

  void DisableBlocking() {
    b_.blocking = Blocking::kDisabled;
    outcomes_ = kPassesAds;
  }

  PiholesOptions options_;
  std::optional<Piholes> piholes_;
  double at_ = 0;
  Outcomes outcomes_;
  ApiState api_ = ApiState::kOk;
  Contents a_, b_;
  std::string holder_;  // Of the route. Empty if it is unknown.
};

TEST_F(PiholeFaults, ARejectedPasswordHidesNoFailedQueries) {
  api_ = ApiState::kAuthFailed;
  for (int i = 0; i < 6; ++i) {
    outcomes_ = {{"uncached", kServfail}};
    Run(15);
    outcomes_ = {};
    Run(60);
  }
  EXPECT_THAT(Causes(), testing::IsSupersetOf({"b queries_fail PiholeDegraded", "b api_denied PiholeApiDenied"}));
  EXPECT_THAT(TextOf(Card()), Not(HasSubstr("not affected")));
}

TEST_F(PiholeFaults, TheApiIsBlamedOnlyIfItStaysDownAfterAFreeze) {
  api_ = ApiState::kTimeout;
  outcomes_ = Each(kTimeout);
  Run(30);
  outcomes_ = {};
  Run(60);
  EXPECT_THAT(Causes(), IsEmpty());
  Run(45);
  EXPECT_THAT(Causes(), ElementsAre("b api_silent PiholeApiDead"));
  EXPECT_THAT(Card().lead, testing::StartsWith("In the last 10 min, b did not resolve names for 3"));
  Run(600);
  EXPECT_THAT(Card().lead, HasSubstr("not affected"));
}

TEST_F(PiholeFaults, AnErrorThatAnyClientGetsIsQuotedAsTheServers) {
  for (const auto& [code, words] : {std::pair("500", "Failed to read /etc/pihole/versions"), {"502", "status 502"}}) {
    const FakePihole fake(R"({"api": ")" + std::string(code) + R"("})");
    api_ = ApiState::kHttpError;
    Run(45);
    Feed(*piholes_, {{"api b", At(at_), At(at_)}, "b", Polls(fake).Poll()});
    EXPECT_THAT(Causes(), ElementsAre("b api_fails PiholeApiDead"));
    EXPECT_THAT(TextOf(Card()), testing::AllOf(HasSubstr(words), Not(HasSubstr("password"))));
  }
  api_ = ApiState::kSeatsExhausted;
  Run(15);
  EXPECT_THAT(TextOf(Card()), testing::AllOf(HasSubstr("every new login"), Not(HasSubstr("password"))));
  api_ = ApiState::kOk;
  Run(15);
  EXPECT_THAT(Causes(), IsEmpty());
}

TEST_F(PiholeFaults, DisabledBlockingIsANoteUntilTheObjectiveHasPassed) {
  Configure("routes: {vip: 10.0.0.53}");
  DisableBlocking();
  Run(840);
  EXPECT_THAT(Causes(), UnorderedElementsAre("b blocking_off", "vip route_not_blocking"));
  EXPECT_EQ(Card().title, "DNS is up, but nothing is blocked");
  EXPECT_THAT(TextOf(Card()), HasSubstr("b: blocking is disabled."));
  Run(90);
  EXPECT_THAT(Causes(),
              UnorderedElementsAre("b blocking_off PiholeBlockingOff", "vip route_not_blocking PiholeBlockingOff"));
}

TEST_F(PiholeFaults, OnlyEnabledBlockingRestartsTheObjective) {
  const std::string since = R"(pihole_state_since_timestamp_seconds{pihole="b"})";
  DisableBlocking();
  Run(600);
  const std::string disabled_at = ValueOf(*piholes_, at_, since);
  outcomes_ = Each(kConnectionRefused);
  Run(30);
  const std::string saved = piholes_->Save(NowAt(at_));
  ASSERT_TRUE(piholes_.emplace(options_).Restore(saved, NowAt(at_)).ok());
  DisableBlocking();
  Run(330);
  EXPECT_THAT(Causes(), ElementsAre("b blocking_off PiholeBlockingOff"));
  EXPECT_EQ(ValueOf(*piholes_, at_, since), disabled_at) << "the alert reads it";
  b_ = {};
  outcomes_ = {};
  Run(15);
  DisableBlocking();
  Run(30);
  EXPECT_THAT(Causes(), ElementsAre("b blocking_off"));
}

// An upstream that filters may respond with a zero address, which passes, or in a way that proves nothing.
TEST_F(PiholeFaults, DisabledBlockingIsBelievedWhateverTheUpstreamDoesWithAds) {
  for (const ProbeOutcome ads : {kPassed, kNxdomain, kRefused}) {
    b_.blocking = Blocking::kDisabled;
    outcomes_ = {{"blocked", ads}, {"blocked_aaaa", ads}};
    Run(840);
    EXPECT_THAT(Causes(), ElementsAre("b blocking_off")) << "a pause is a note";
    EXPECT_EQ(Up("a") + Up("b") + Up("all"), "101");
    EXPECT_EQ(Card().lead, "a resolves and blocks.");
    EXPECT_EQ(ValueOf(*piholes_, at_, R"(ha_outages_total{service="dns",scope="all"})"), "0");
    EXPECT_THAT(OutcomeWithout(piholes_->Snapshot(NowAt(at_)), "a"), testing::StartsWith("down"));
    Run(90);
    EXPECT_THAT(Causes(), ElementsAre("b blocking_off PiholeBlockingOff"));
    b_ = {};
    outcomes_ = {};
    Run(30);
    EXPECT_THAT(Causes(), IsEmpty());
    EXPECT_EQ(Up("b"), "1");
  }
}

TEST_F(PiholeFaults, AllPiholesDisabledBehindAFilteringUpstreamBlockNothing) {
  a_.blocking = b_.blocking = Blocking::kDisabled;
  Run(930);
  EXPECT_EQ(Up("all") + ValueOf(*piholes_, at_, "pihole_filtering") + ValueOf(*piholes_, at_, "pihole_resolving"),
            "002");
  EXPECT_EQ(Card().title, "DNS is up, but nothing is blocked");
  EXPECT_THAT(Causes(), ElementsAre("a blocking_off PiholeBlockingOff", "b blocking_off PiholeBlockingOff"));
  a_ = {};
  Run(30);
  EXPECT_EQ(Up("all"), "1");
}

TEST_F(PiholeFaults, ARouteFollowsItsDisabledHolderBehindAFilteringUpstream) {
  holder_ = "a";
  Configure("routes: {vip: 10.0.0.53}");
  b_.blocking = Blocking::kDisabled;
  Run(60);
  EXPECT_EQ(Up("vip", "dns_route") + Up("all"), "11");
  holder_ = "b";
  Run(90);
  EXPECT_EQ(Up("vip", "dns_route") + Up("all"), "00");
  EXPECT_THAT(Causes(), UnorderedElementsAre("b blocking_off", "vip route_not_blocking"));
  Run(780);
  EXPECT_THAT(Causes(),
              UnorderedElementsAre("b blocking_off PiholeBlockingOff", "vip route_not_blocking PiholeBlockingOff"));
  b_ = {};
  Run(30);
  EXPECT_EQ(Up("vip", "dns_route") + Up("all"), "11");
  EXPECT_THAT(Causes(), IsEmpty());
}

TEST_F(PiholeFaults, ARouteWithoutAKnownHolderIsDisabledOnlyIfAllPiholesAre) {
  Configure("routes: {vip: 10.0.0.53}");
  b_.blocking = Blocking::kDisabled;
  Run(60);
  EXPECT_EQ(Up("vip", "dns_route"), "1");
  a_.blocking = Blocking::kDisabled;
  Run(60);
  EXPECT_EQ(Up("vip", "dns_route"), "0");
}

TEST_F(PiholeFaults, AnApiThatFailsNowAndThenDoesNotHideDisabledBlocking) {
  b_.blocking = Blocking::kDisabled;
  for (int i = 0; i < 31; ++i) {
    api_ = ApiState::kOk;
    Run(15);
    api_ = ApiState::kHttpError;
    Run(15);
    ASSERT_EQ(Up("b"), "0") << i;
  }
  EXPECT_THAT(Causes(), ElementsAre("b blocking_off PiholeBlockingOff"));
}

TEST_F(PiholeFaults, AFilteringUpstreamDoesNotRestartTheObjectiveWhileTheApiIsDown) {
  b_.blocking = Blocking::kDisabled;
  Run(600);
  api_ = ApiState::kAuthFailed;
  Run(300);
  EXPECT_THAT(Causes(), ElementsAre("b api_denied PiholeApiDenied"));
  EXPECT_EQ(Card().lead, "Blocking was disabled on b when the API last responded, and may still be.");
  const std::string saved = piholes_->Save(NowAt(at_));
  ASSERT_TRUE(piholes_.emplace(options_).Restore(saved, NowAt(at_)).ok());
  Run(30);
  api_ = ApiState::kOk;
  Run(15);
  EXPECT_THAT(Causes(), ElementsAre("b blocking_off PiholeBlockingOff"));
}

TEST_F(PiholeFaults, ATimerOrAdsThatAreBlockedAgainEndAPauseWhileTheApiIsDown) {
  for (const bool has_timer : {true, false}) {
    b_.blocking = Blocking::kDisabled;
    b_.timer_seconds = has_timer ? std::optional(300.0) : std::nullopt;
    outcomes_ = has_timer ? Outcomes() : kPassesAds;
    Run(60);
    api_ = ApiState::kAuthFailed;
    outcomes_ = {};
    Run(900);
    EXPECT_THAT(Card().lead, HasSubstr("not affected")) << has_timer;
    api_ = ApiState::kOk;
    Run(30);
    EXPECT_THAT(Causes(), ElementsAre("b blocking_off")) << "this is a new pause";
    b_ = {};
    Run(30);
  }
}

TEST_F(PiholeFaults, AnApiThatLagsBehindTheProbesDoesNotLengthenAPause) {
  DisableBlocking();
  Run(60);
  const double enabled_at = at_;
  for (const double delay : {0, 2, 4}) Feed(*piholes_, Dns(enabled_at + delay, "b"));
  EXPECT_EQ(Up("b"), "0");
  at_ += 5;
  b_ = {};
  outcomes_ = {};
  Run(30);
  const PiholesSnapshot snapshot = piholes_->Snapshot(NowAt(at_));
  ASSERT_EQ(snapshot.Find("b")->service.outages().size(), 1u);
  EXPECT_LT(snapshot.Find("b")->service.outages().back().end_unix_seconds, kOrigin + enabled_at);
}

TEST_F(PiholeFaults, APauseHidesNoOtherFault) {
  DisableBlocking();
  b_.lists = {{"block", true, "failed_cached", {}}};
  Run(30);
  EXPECT_THAT(Causes(), UnorderedElementsAre("b blocking_off", "b list_fails PiholeListFailing"));
  outcomes_["uncached"] = kServfail;
  Run(30);
  EXPECT_THAT(Causes(), ElementsAre("b upstream_fails PiholeDown"));
}

TEST_F(PiholeFaults, ThePageNamesADeadListWithoutItsSecrets) {
  const auto json = Json::Parse(R"({"lists": [
      {"type": "block", "enabled": true, "status": 4, "address": "https://me:se/cret@lists.example/gone.txt?key=secret"},
      {"type": "block", "enabled": true, "status": 3, "address": "https://cdn.example/ads@latest/\u001b<b>"},
      {"type": "block", "enabled": false, "status": 4, "address": "https://disabled.example/"},
      {"type": "block", "enabled": true, "status": 1, "address": "https://healthy.example/"}]})");
  b_.lists = ReadLists(json->view()).value();
  Run(15);
  EXPECT_EQ(RowOf(Card(), "b"),
            "One of its lists cannot be downloaded (lists.example/gone.txt and cdn.example/ads@latest/%1B%3Cb%3E).");
  EXPECT_THAT(Lines(*piholes_, at_, ".example"), IsEmpty()) << "an address is no label";
}

TEST_F(PiholeFaults, DifferingSettingsAndComponentsAreExportedApart) {
  b_.dnssec = "true";
  b_.group = "children";
  Run(45);
  EXPECT_THAT(Causes(), IsEmpty()) << "the next sync may still come";
  Run(45);
  EXPECT_THAT(Lines(*piholes_, at_, "ha_cause_info{"),
              UnorderedElementsAre(HasSubstr("who=\"groups\""), HasSubstr("who=\"dns.dnssec\"")));
  EXPECT_EQ(RowOf(Card(), "b"), "It differs from the reference (groups and dns.dnssec).");
}

TEST_F(PiholeFaults, AFailingPathCountsAfterFifteenMinutesAsInItsRule) {
  for (const char* path : {"/api/config", "/api/dns/blocking", "/api/stats/summary", "/api/lists", "/api/groups",
                           "/api/auth/sessions", "/api/queries"}) {
    b_.failing_path = path;
    Run(840);
    EXPECT_THAT(Causes(), IsEmpty()) << path;
    Run(60);
    EXPECT_THAT(Causes(), ElementsAre("b api_path_fails PiholeApiDead")) << path;
    EXPECT_THAT(RowOf(Card(), "b"), HasSubstr(path));
  }
}

TEST_F(PiholeFaults, AContainerMayLackSensorsAndRoutes) {
  for (const char* path : {"/api/info/sensors", "/api/network/gateway"}) {
    b_.failing_path = path;
    Run(1200);
    EXPECT_THAT(Causes(), IsEmpty()) << path;
  }
}

TEST_F(PiholeFaults, UnreadableListsCountWhileCachedNamesAreStillBlocked) {
  b_.gravity_failed = true;
  Run(15);
  EXPECT_THAT(Causes(), ElementsAre("b lists_unreadable PiholeGravityUnreadable"));
  EXPECT_THAT(RowOf(Card(), "Do now"), testing::ContainsRegex("sync.*backup.*pihole -g"));
}

TEST_F(PiholeFaults, AnotherResolverOnItsPortIsNoOutage) {
  b_.blocking = Blocking::kFailure;
  outcomes_ = kPassesAds;
  Run(30);
  EXPECT_THAT(Causes(), ElementsAre("b other_server_responds PiholeDnsEngineFailed"));
}

TEST_F(PiholeFaults, APiholeWithoutConclusivePollsHasACause) {
  outcomes_ = Each(kLocalError);
  Run(1200);
  EXPECT_THAT(Causes(), ElementsAre("b inconclusive PiholeNeedsAttention"));
}

TEST_F(PiholeFaults, APiholeThatKeepsFailingIsNoSafeSuccessor) {
  for (int i = 0; i < 6; ++i) {
    outcomes_ = Each(kConnectionRefused);
    Run(30);
    outcomes_ = {};
    Run(30);
  }
  EXPECT_THAT(Causes(), ElementsAre("b fails_often ServiceFailsOften"));
  EXPECT_EQ(OutcomeWithout(piholes_->Snapshot(NowAt(at_)), "a"), "unknown pihole_remains");
}

TEST_F(PiholeFaults, RestartsThatNoPollNoticesAreReportedUntilTheyEnd) {
  for (int i = 0; i < 3; ++i) RestartAndRun(60);
  EXPECT_THAT(Causes(), IsEmpty());
  RestartAndRun(60);
  EXPECT_THAT(Causes(), ElementsAre("b restarting PiholeNeedsAttention"));
  Run(300);
  EXPECT_THAT(Causes(), IsEmpty());
}

TEST_F(PiholeFaults, ASyncEveryQuarterOfAnHourMayRestartItTwice) {
  for (int i = 0; i < 4; ++i) {
    RestartAndRun(15);
    RestartAndRun(15);
    EXPECT_THAT(Causes(), IsEmpty());
    Run(870);
  }
}

}  // namespace faults_test
