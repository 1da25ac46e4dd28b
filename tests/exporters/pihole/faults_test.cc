// No fault hides another, and each is a fault for just as long as its alert is on its way.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>
#include <cstring>

#include "absl/strings/str_split.h"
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

  // The conditions on a Pi-hole or route, or else its vetoes, as the values of their labels: "PiholeDegraded slow".
  std::map<std::string, double> Conditions(const std::string& name = "b", bool are_vetoes = false) const {
    std::map<std::string, double> conditions;
    for (const std::string& line : Lines(*piholes_, at_ - 14, "pihole_condition{")) {
      const std::vector<std::string> parts = absl::StrSplit(line, '"');
      const double value = std::stod(line.substr(line.rfind(' ')));
      if (parts.at(3) != name || (value < 0) != are_vetoes) continue;
      std::string subject = parts.at(1);
      for (std::size_t i = 7; i < parts.size(); i += 2)
        if (!parts.at(i).empty()) subject += " " + parts.at(i);
      conditions[subject] = std::round(value);
    }
    return conditions;
  }
  Report Page() const { return StatusReport(piholes_->Snapshot(NowAt(at_))); }
  ReportCard Card() const { return Page().now; }
  void Restart() {
    const std::string saved = piholes_->Save(NowAt(at_));
    ASSERT_TRUE(piholes_.emplace(options_).Restore(saved, NowAt(at_)).ok());
  }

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
    double lists_age_seconds = 0;
    double sessions = 1;  // Of 16.
    std::vector<FtlWarning> warnings = {};
  };
  ApiSnapshot Responses(const Contents& contents) const {
    QuerySummary summary;
    summary.gravity_failed = contents.gravity_failed;
    summary.gravity_domains = 1000;
    summary.gravity_update_unix = kOrigin + at_ - contents.lists_age_seconds;
    ApiSnapshot api;
    api.seats =
        PartAt(at_, SeatsAnswer{.valid = contents.sessions, .expired = 16 - contents.sessions, .orphans = {}}, 1min);
    api.seats_max = PartAt(at_, 16.0, 1min);
    api.messages = PartAt(at_, MessagesAnswer{{}, contents.warnings}, 1min);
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
  EXPECT_EQ(Card().lead, "In the last 10 min, b has failed to resolve names.");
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
  Restart();
  DisableBlocking();
  Run(330);
  EXPECT_THAT(Causes(), ElementsAre("b blocking_off PiholeBlockingOff"));
  EXPECT_EQ(ValueOf(*piholes_, at_, since), disabled_at);
  EXPECT_THAT(Conditions(), ElementsAre(testing::Pair("PiholeBlockingOff", 946)));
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
  Restart();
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
  EXPECT_THAT(Causes(), UnorderedElementsAre("b upstream_fails PiholeDown", "b list_fails PiholeListFailing"));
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

TEST_F(PiholeFaults, AFailingPathCountsAfterFifteenMinutes) {
  for (const char* path : {"/api/config", "/api/dns/blocking", "/api/stats/summary", "/api/lists", "/api/groups",
                           "/api/auth/sessions", "/api/queries"}) {
    b_.failing_path = path;
    Run(840);
    EXPECT_THAT(Causes(), IsEmpty()) << path;
    Run(60);
    EXPECT_THAT(Causes(), ElementsAre("b api_path_fails PiholeApiDead")) << path;
    EXPECT_THAT(RowOf(Card(), "b"), HasSubstr(path));
    EXPECT_THAT(Conditions(), ElementsAre(testing::Key("PiholeApiDead " + std::string(path))));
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

TEST_F(PiholeFaults, AnOutageKeepsItsCauseAndRunbookAfterItsEnd) {
  const auto events = [&] {
    std::vector<std::string> all;
    for (const Story& event : Page().events) all.push_back(event.cause_name + " " + event.runbook);
    return all;
  };
  // The events are those of b, the route, and DNS as a whole.
  const std::tuple<Outcomes, Blocking, std::vector<std::string>> cases[] = {
      {kPassesAds, Blocking::kDisabled, std::vector<std::string>(3, "blocking_off PiholeBlockingOff")},
      {kPassesAds,
       Blocking::kEnabled,
       {"not_blocking PiholeFilteringBroken", "route_not_blocking PiholeFilteringBroken",
        "route_not_blocking PiholeFilteringBroken"}},
      {{{"uncached", kTimeout}},
       Blocking::kEnabled,
       {"upstream_silent PiholeUpstreamDead", "route_astray PiholesDown", "no_dns PiholesDown"}}};
  holder_ = "b";
  for (const auto& [outcomes, blocking, expected] : cases) {
    Configure("routes: {vip: 10.0.0.53}");
    std::tie(outcomes_, b_.blocking) = std::tuple(outcomes, blocking);
    Run(120);
    EXPECT_THAT(events(), testing::UnorderedElementsAreArray(expected));
    std::tie(outcomes_, b_) = std::tuple(Outcomes(), Contents());
    Run(60);
    Restart();
    EXPECT_THAT(events(), testing::UnorderedElementsAreArray(expected));
    for (const Story& event : Page().events) EXPECT_THAT(event.text, HasSubstr("; cause: "));
  }
}

TEST_F(PiholeFaults, AnOutageHasOneLengthAlthoughItsCauseChanges) {
  outcomes_ = {{"uncached", kTimeout}};
  Run(30);
  outcomes_ = Each(kConnectionRefused);
  Run(15);
  const Report page = Page();
  const std::string since = "since " + ClockText(page.events.at(0).unix_seconds, NowAt(at_));
  const std::string length = page.strips.at(2).words.substr(std::strlen("down now, "));
  EXPECT_THAT(RowOf(page.now, "b"), testing::EndsWith(" for " + length + " (" + since + ")."));
  EXPECT_EQ(page.tables.at(0).rows.at(1).at(1).small, "outage " + since);
}

TEST_F(PiholeFaults, OnlyAnOutageDatesAHealthyPihole) {
  const auto since = [&] { return Page().tables.at(0).rows.at(1).at(1).small; };
  EXPECT_EQ(since(), "no outage observed");
  outcomes_ = Each(kConnectionRefused);
  Run(60);
  outcomes_ = {};
  Run(700);
  const std::string recovered = since();
  EXPECT_THAT(recovered, testing::StartsWith("last seen down "));
  api_ = ApiState::kAuthFailed;
  Run(60);
  EXPECT_THAT(since(), testing::StartsWith("since ")) << "this dates the rejected password";
  api_ = ApiState::kOk;
  Run(30);
  EXPECT_EQ(since(), recovered);
  at_ += 300;  // The exporter hangs.
  Run(30);
  EXPECT_EQ(since(), recovered);
  Restart();
  b_.sessions = 16;
  Run(30);
  EXPECT_EQ(since(), recovered) << "the state does not date another fault";
}

TEST_F(PiholeFaults, NoForecastIsGoodWhileItIsUnknownWhetherTheRouteBlocks) {
  holder_ = "a";
  Configure("routes: {vip: 10.0.0.53}");
  for (auto& pihole : options_.piholes) pihole.upstreams = {{"192.0.2.53", 53}};
  piholes_->Configure(options_);
  Run(30);
  EXPECT_EQ(OutcomeWithout(piholes_->Snapshot(NowAt(at_)), "b"), "works");
  Feed(*piholes_, Dns(at_, "vip", {{"blocked", kNxdomain}, {"blocked_aaaa", kNxdomain}}));
  EXPECT_EQ(OutcomeWithout(piholes_->Snapshot(NowAt(at_ + 1)), "b"), "unknown route_serves");
}

TEST_F(PiholeFaults, NoRowOutlivesItsPolls) {
  holder_ = "b";
  Configure("routes: {vip: 10.0.0.53}");
  Run(30);
  PiholeEvidence silent = Dns(at_, "b", Each(kTimeout));
  std::get<DnsLook>(silent.seen).status = absl::DeadlineExceededError("an old error");
  Feed(*piholes_, silent);
  at_ += 3600;
  const Report page = Page();
  EXPECT_EQ(page.now.grade, Grade::kUnknown);
  ASSERT_EQ(page.tables.size(), 2U);
  for (const ReportTable& table : page.tables)
    for (const auto& row : table.rows)
      EXPECT_EQ(row.at(1).text + row.at(1).small + ", " + row.at(2).text,
                "Unknown: no recent poll has been conclusive, unknown");
}

TEST_F(PiholeFaults, EachOpensItsTicketsUntilItEnds) {
  constexpr double kObjective = 8 * 86'400;
  const Outcomes no_upstream = {{"uncached", kTimeout}};
  const Outcomes unlisted = {{"blocked", kUnlisted}, {"blocked_aaaa", kUnlisted}};
  const Contents disabled = {.blocking = Blocking::kDisabled};
  const Contents warned = {
      .warnings = {{FtlWarning::Kind::kLowSpace}, {FtlWarning::Kind::kIgnoredNetwork, "10.5.0.7"}}};
  const std::pair<std::string, double> upstream_dead("PiholeUpstreamDead upstream_dead", 1);
  const struct {
    Outcomes dns;
    Contents contents;
    std::map<std::string, double> tickets;
    ApiState api = ApiState::kOk;
  } cases[] = {
      {Each(kConnectionRefused), {}, {{"PiholeDown", 1}}, ApiState::kUnreachable},
      {Each(kTimeout), warned, {{"PiholeDown", 1}}},
      {no_upstream, warned, {upstream_dead}},
      {{}, warned, {{"PiholeDegraded low_space", 1}, {"PiholeDegraded network_ignored", 1}}},
      {{}, {.warnings = {{FtlWarning::Kind::kRateLimit, "10.0.0.7"}}}, {}},
      {kPassesAds, {}, {{"PiholeFilteringBroken", 1}}},
      {kPassesAds, {.gravity_failed = true}, {{"PiholeFilteringBroken", 1}, {"PiholeGravityUnreadable", 1}}},
      {kPassesAds, disabled, {{"PiholeBlockingOff", 946}}},
      {{{"blocked", kNotBlocked}, {"uncached", kTimeout}}, disabled, {{"PiholeBlockingOff", 946}, {"PiholeDown", 1}}},
      {unlisted, {}, {{"PiholeBlockingUnknown", 1}}},
      {{}, {}, {{"PiholeApiDead api_dead_dns_alive", 1}}, ApiState::kTimeout},
      {{}, {}, {{"PiholeApiDenied api_denied", 1}}, ApiState::kAuthFailed},
      {{}, {.failing_path = "/api/info/sensors"}, {}},
      {{}, {.lists_age_seconds = kObjective - 2}, {}},
      {{}, {.lists_age_seconds = kObjective}, {{"PiholeGravityStale", kObjective + 1}}},
      {{}, {.sessions = 12}, {}},
      {{}, {.sessions = 13}, {{"PiholeSeatsLow", 13}}},
      {{},
       {.dnssec = "true", .group = "children"},
       {{"PiholeConfigDrift dns_settings a", 946}, {"PiholeConfigDrift groups a", 946}}},
      // An outage does not interrupt the tickets on what the API still shows.
      {no_upstream,
       {.group = "children", .gravity_failed = true, .sessions = 16},
       {upstream_dead, {"PiholeConfigDrift groups a", 946}, {"PiholeGravityUnreadable", 1}, {"PiholeSeatsLow", 16}}},
      {Each(kLocalError), {}, {}, ApiState::kUnreachable},
  };
  for (const auto& each : cases) {
    SCOPED_TRACE(&each - cases);
    Configure("");
    std::tie(outcomes_, b_, api_) = std::tuple(each.dns, each.contents, each.api);
    Run(960);
    EXPECT_EQ(Conditions(), each.tickets);
    EXPECT_THAT(Conditions("a"), IsEmpty());
    std::tie(outcomes_, b_, api_) = std::tuple(Outcomes(), Contents(), ApiState::kOk);
    Run(60);
    EXPECT_THAT(Conditions(), IsEmpty());
  }
}

TEST_F(PiholeFaults, OnlyPresentEvidenceVetoesTheTicketOfAnotherExporter) {
  const std::vector<std::string> by_dns = {"PiholeDown", "PiholeUpstreamDead upstream_dead", "PiholeFilteringBroken",
                                           "PiholeBlockingUnknown", "PiholeDegraded slow"};
  const std::vector<std::string> by_api = {"PiholeApiDenied api_denied", "PiholeApiDead /api/lists",
                                           "PiholeGravityStale", "PiholeGravityUnreadable", "PiholeDegraded low_space"};
  const auto vetoed = [&](const std::vector<std::string>& tickets) {
    return std::ranges::count_if(tickets, [&](auto& ticket) { return Conditions("b", true).contains(ticket); });
  };
  EXPECT_EQ(vetoed(by_dns) + vetoed(by_api), 10);
  DisableBlocking();
  Run(60);
  EXPECT_THAT(Conditions(), IsEmpty()) << "a pause has no ticket";
  EXPECT_EQ(vetoed({"PiholeFilteringBroken"}), 1) << "an exporter without the API takes it for broken filtering";
  std::tie(outcomes_, b_, api_) = std::tuple(Outcomes(), Contents(), ApiState::kAuthFailed);
  Run(90);
  EXPECT_EQ(std::pair(vetoed(by_dns), vetoed(by_api)), std::pair(5L, 0L));
  EXPECT_EQ(vetoed({"PiholeApiDead api_dead_dns_alive"}), 1);
  outcomes_ = {{"uncached", kTimeout}};
  Run(60);
  EXPECT_EQ(vetoed({"PiholeDown", "PiholeFilteringBroken", "PiholeDegraded slow"}), 0);
  at_ += 3600;
  EXPECT_THAT(Lines(*piholes_, at_, "pihole_condition{"), IsEmpty());
}

TEST_F(PiholeFaults, TheTicketLastsWhileAdsAreBlockedOnlyNowAndThen) {
  outcomes_ = kPassesAds;
  Run(30);
  for (int i = 0; i < 6; ++i) {
    outcomes_ = i % 2 == 0 ? Outcomes() : kPassesAds;
    Run(15);
    EXPECT_THAT(Conditions(), ElementsAre(testing::Key("PiholeFilteringBroken"))) << i;
  }
}

TEST_F(PiholeFaults, AnOptionalProbeThatIsNotBlockedOpensTheTicketWithoutAnOutage) {
  Configure(R"(probes:
  - {name: resolve, query: google.com, mandatory: true}
  - {name: blocked, query: "{listed}", expect: blocked, mandatory: true}
  - {name: blocked_aaaa, query: "{listed}", type: AAAA, expect: blocked})");
  outcomes_ = {{"blocked_aaaa", kNotBlocked}};
  Run(60);
  EXPECT_EQ(Up("b"), "1");
  EXPECT_THAT(Conditions(), ElementsAre(testing::Key("PiholeFilteringBroken")));
}

TEST_F(PiholeFaults, ARouteHasATicketOnlyWhileNoPiholeExplainsItsAds) {
  Configure("routes: {vip: 10.0.0.53}");
  EXPECT_THAT(Conditions("vip", true), ElementsAre(testing::Key("PiholeFilteringBroken")));
  for (const double delay : {0, 1, 2}) Feed(*piholes_, Dns(at_ + delay, "vip", kPassesAds));
  at_ += 17;
  EXPECT_THAT(Conditions("vip"), ElementsAre(testing::Key("PiholeFilteringBroken")));
  for (const Outcomes& outcomes : {kPassesAds, Each(kTimeout)}) {
    outcomes_ = outcomes;
    Run(60);
    EXPECT_THAT(Conditions("vip"), IsEmpty());
  }
}

}  // namespace faults_test
