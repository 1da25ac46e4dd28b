// Tests sites whose public URL responds with 200 while it reports that the database is down.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "tests/exporters/site-probe/undiagnosed.h"

namespace needs_test {

using testing::HasSubstr;
using testing::Not;

struct Site {
  std::vector<std::string> lacks = {};
  bool is_off = false;
  int provider_status = 200;  // 0 if the provider's check is refused.
};

const Site kHealthy, kOff{.is_off = true}, kWithoutDatabase{.lacks = {"/database"}};
const Site kNotReady{.lacks = {"/database"}, .provider_status = 503};
constexpr char kSent[] = "sent_to_standby outage SiteUnreachable";
constexpr char kAwaited[] = "dns_return_awaited outage SiteUnreachable";
constexpr char kNote[] = "awaits_promotion note ";

// The provider needs 51 s to send clients back to a site. The parameter is whether the exporter restarts with its state
// before each period of polls.
class Needs : public testing::TestWithParam<bool> {
 protected:
  void Poll(const std::string& destination, const Site& home, const Site& cloud, int seconds = 120) {
    if (may_restart_ && now_ > 0) Restart();
    const std::map<std::string, Site> sites = {{"home", home}, {"cloud", cloud}};
    for (const int end = now_ + seconds; now_ < end; now_ += 5) {
      for (auto& [name, site] : sites) PollSite(name, site);
      const Site& target = sites.at(destination);
      Step(*sites_, Path(now_ + 1, "record", destination));
      for (const char* resolver : {"a", "b", "c"}) {
        SiteEvidence path = Path(now_ + 1, resolver, destination, ReasonAt(target));
        std::get<PathLook>(path.observation).http->lacks = target.lacks;
        Step(*sites_, path);
      }
    }
  }

  void Restart(int seconds_off = 0) { RestartWith(sites_->Save(NowAt(now_)), seconds_off); }
  void RestartWith(const std::string& state, int seconds_off = 0) {
    now_ += seconds_off;
    EXPECT_TRUE(sites_.emplace(options_).Restore(state, NowAt(now_)).ok());
  }

  // Loses the preferred site, and lets DNS move the users.
  void FailOverTo(const Site& cloud) {
    Poll("home", kHealthy, kWithoutDatabase);
    Poll("home", kOff, kWithoutDatabase, 30);
    const bool restarts = std::exchange(may_restart_, false);  // The exporter has to see the change of the record.
    Poll("cloud", kOff, cloud);
    may_restart_ = restarts;
  }

  std::string States() const {
    return "home " + Up(*sites_, now_, "home") + ", cloud " + Up(*sites_, now_, "cloud") + ", users " +
           Up(*sites_, now_, "all");
  }
  std::string Page() const { return PageOf(*sites_, now_); }

  // The name, level and alert of each cause with that scope.
  std::string Causes(const std::string& scope) const {
    std::set<std::string> causes;
    std::istringstream lines(Page());
    for (std::string line; std::getline(lines, line);)
      if (line.starts_with("ha_cause_level_info{") && LabelIn(line, "scope") == scope)
        causes.insert(LabelIn(line, "cause") + " " + LabelIn(line, "cause_level") + " " + LabelIn(line, "cause_alert"));
    return Joined({causes.begin(), causes.end()});
  }

  Grade StatusGrade() const { return ReportAt(*sites_, now_).now.grade; }
  std::string Status() const {
    const ReportCard card = ReportAt(*sites_, now_).now;
    EXPECT_EQ(GradeAgainstCauses(card.grade, Page()), "");
    std::string text = card.title + ". " + card.lead;
    for (auto& [heading, row] : card.rows) text += " " + heading + ": " + row;
    return text;
  }

  SitesOptions options_ = TwoSites("observer_site: home\nanchors: [{name: outside, ping: 192.0.2.1}]\n");
  std::optional<Sites> sites_{std::in_place, options_};
  int now_ = 0;
  bool may_restart_ = GetParam();

 private:
  static Reason ReasonAt(const Site& site) { return site.is_off ? Reason::kConnectRefused : Reason::kPassed; }

  void PollSite(const std::string& name, const Site& site) {
    SiteEvidence check = Check(now_, name, kPublicCheck, ReasonAt(site));
    ResultIn(check).lacks = site.lacks;
    Step(*sites_, check);
    const int status = site.is_off ? 0 : site.provider_status;
    const Reason failure = status == 0 ? Reason::kConnectRefused : Reason::kStatus;
    SiteEvidence provider = Check(now_, name, kProviderCheck, status == 200 ? Reason::kPassed : failure);
    ResultIn(provider).status = status;
    Step(*sites_, provider);
  }
};

INSTANTIATE_TEST_SUITE_P(WithAndWithoutRestarts, Needs, testing::Bool());

TEST_P(Needs, AnUnusedStandbyMayLackItsDatabase) {
  Poll("home", kHealthy, kWithoutDatabase);
  EXPECT_EQ(States(), "home 1, cloud 1, users 1");
  EXPECT_THAT(Page(), Not(HasSubstr("dependency")));
  EXPECT_THAT(Page(), HasSubstr(R"(ha_cause_info{service="site",scope="cloud",who="cloud",cause="awaits_promotion",)"
                                R"(is="reports that its database is down"} 1)"));
  EXPECT_EQ(StatusGrade(), Grade::kGood) << Status();
  Poll("home", kHealthy, kHealthy);
  EXPECT_EQ(Causes("cloud"), "");
}

TEST_P(Needs, TheActiveSiteIsDownUntilItsDatabaseIsBack) {
  Poll("home", kHealthy, kWithoutDatabase);
  Poll("home", kWithoutDatabase, kWithoutDatabase);
  EXPECT_EQ(States(), "home 0, cloud 1, users 0");
  EXPECT_EQ(Causes("home"), "dependency_down outage SiteDown");
  Poll("home", kHealthy, kWithoutDatabase);
  EXPECT_EQ(States(), "home 1, cloud 1, users 1");
}

TEST_P(Needs, AStandbyThatGetsUsersIsUpWhileTheyAreNotServed) {
  FailOverTo(kWithoutDatabase);
  Poll("cloud", kOff, kWithoutDatabase);
  EXPECT_EQ(States(), "home 0, cloud 1, users 0");
  EXPECT_EQ(Causes("cloud"), kNote);
  EXPECT_EQ(Causes("all"), kSent);
  EXPECT_EQ(Causes("checks"), "provider_check_misleads defect SiteProviderCheckMisleads");
  EXPECT_THAT(Page(), HasSubstr(R"(is="sends clients to cloud, which reports that its database is down")"));
  EXPECT_THAT(Page(), HasSubstr(R"(site_mode{mode="degraded"} 1)"));
  EXPECT_THAT(Status(), HasSubstr("wait for the lost site, or promote"));
  EXPECT_THAT(Status(), Not(testing::ContainsRegex("cloud is down|repair cloud|will not move")));

  Poll("cloud", kOff, kHealthy);
  EXPECT_EQ(States(), "home 0, cloud 1, users 1");
  EXPECT_EQ(Causes("cloud") + Causes("all") + Causes("checks"), "");
  EXPECT_THAT(sites_->Snapshot(NowAt(now_)).sites.at(1).service.outages(), testing::IsEmpty());
}

TEST_P(Needs, APromotedStandbyThatLosesItsDatabaseIsDownUntilTheFailback) {
  FailOverTo(kWithoutDatabase);
  Poll("cloud", kOff, kHealthy);
  Poll("cloud", kOff, kWithoutDatabase);
  EXPECT_EQ(States(), "home 0, cloud 0, users 0");
  EXPECT_EQ(Causes("cloud"), "dependency_down outage SiteDown");
  EXPECT_EQ(Causes("all"), "site_fails outage SiteUnreachable");

  Poll("home", kHealthy, kWithoutDatabase);
  EXPECT_EQ(States(), "home 1, cloud 1, users 1");
  Poll("cloud", kOff, kWithoutDatabase);
  EXPECT_EQ(States(), "home 0, cloud 1, users 0");
}

TEST_P(Needs, AStandbyThatWasPromotedBeforeUsersArrivedMustKeepItsDatabase) {
  Poll("home", kHealthy, kWithoutDatabase);
  Poll("home", kOff, kHealthy, 30);
  Poll("cloud", kOff, kHealthy, 5);
  Poll("cloud", kOff, kWithoutDatabase);
  EXPECT_EQ(States(), "home 0, cloud 0, users 0");
}

TEST_P(Needs, AStandbyWithUsersIsDownWhileItLacksAFurtherNeed) {
  FailOverTo(kWithoutDatabase);
  Poll("cloud", kOff, {.lacks = {"/database", "/redis"}});
  EXPECT_EQ(States(), "home 0, cloud 0, users 0");
  EXPECT_THAT(Status(), HasSubstr("reports that its redis is down"));
  Poll("cloud", kOff, kWithoutDatabase);
  EXPECT_EQ(States(), "home 0, cloud 1, users 0");
}

TEST_P(Needs, WithoutItsHistoryAStandbyWithUsersIsDown) {
  RestartWith(R"({"version":1,"boot_id":"x","saved_boot_seconds":1,"saved_unix_seconds":1,"services":[]})");
  Poll("cloud", kHealthy, kWithoutDatabase);
  EXPECT_EQ(States(), "home 1, cloud 0, users 0");
}

TEST_P(Needs, DnsIsAwaitedUntilTheUsersAreServedAgain) {
  FailOverTo(kWithoutDatabase);
  Poll("cloud", kHealthy, kWithoutDatabase, 40);
  EXPECT_EQ(States(), "home 1, cloud 1, users 0");
  EXPECT_EQ(Causes("all"), kAwaited);
  EXPECT_THAT(Status(), HasSubstr("Wait for DNS"));
  may_restart_ = false;
  Poll("home", kHealthy, kWithoutDatabase, 5);
  EXPECT_EQ(Causes("all"), kAwaited);
  Poll("home", kHealthy, kWithoutDatabase);
  EXPECT_EQ(Causes("all") + Causes("checks") + Causes("home"), "");
}

TEST_P(Needs, DnsIsNotAwaitedBeyondTheProvidersSettings) {
  FailOverTo(kWithoutDatabase);
  Poll("cloud", kHealthy, kWithoutDatabase, 40);
  Poll("cloud", kHealthy, kWithoutDatabase, 30);
  EXPECT_EQ(Causes("all"), kSent);
  EXPECT_THAT(Status(), HasSubstr("move DNS back there, and do not promote"));
}

TEST_P(Needs, DnsIsNotAwaitedIfThePreferredSiteFailsTheProvidersCheck) {
  FailOverTo(kWithoutDatabase);
  Poll("cloud", {.provider_status = 404}, kWithoutDatabase, 30);
  EXPECT_EQ(Causes("all"), kSent);
}

TEST_P(Needs, DnsIsNotAwaitedIfThePreferredSiteNeverFailed) {
  Poll("home", kHealthy, kWithoutDatabase);
  may_restart_ = false;
  Poll("cloud", kHealthy, kWithoutDatabase, 20);
  EXPECT_EQ(Causes("all"), kSent);
}

TEST_P(Needs, DnsIsAwaitedByAnExporterThatRebootedWithThePreferredSite) {
  Poll("home", kHealthy, kWithoutDatabase);
  Restart(120);
  Poll("cloud", kHealthy, kWithoutDatabase, 30);
  EXPECT_EQ(States(), "home 1, cloud 1, users 0");
  EXPECT_EQ(Causes("all"), kAwaited);
}

TEST_P(Needs, DnsIsAwaitedByAnExporterThatLostItsConnectionWithThePreferredSite) {
  Poll("home", kHealthy, kWithoutDatabase);
  may_restart_ = false;
  Step(*sites_, Anchor(now_, "outside", true));
  for (const int end = now_ + 120; now_ < end; now_ += 5) {
    Step(*sites_, Check(now_, "home", kPublicCheck));
    Step(*sites_, Anchor(now_, "outside", now_ + 5 == end));
  }
  Poll("cloud", kHealthy, kWithoutDatabase, 30);
  EXPECT_EQ(Causes("all"), kAwaited);
}

TEST_P(Needs, AStandbyMayFailTheProvidersCheckUntilItsPromotion) {
  for (int drill = 0; drill < 6; ++drill) {
    Poll("home", kHealthy, kNotReady, 60);
    EXPECT_EQ(StatusGrade(), Grade::kGood) << Status();
    Poll("home", kHealthy, kHealthy, 30);
    EXPECT_EQ(StatusGrade(), Grade::kGood) << Status();
  }
}

TEST_P(Needs, AnyOtherFailureOfTheProvidersCheckIsAFault) {
  for (const Site& cloud : {Site{.lacks = {"/database"}, .provider_status = 404},
                            Site{.lacks = {"/database"}, .provider_status = 0}, Site{.provider_status = 503}}) {
    Poll("home", kHealthy, cloud);
    EXPECT_EQ(Causes("checks"), "standby_not_ready danger SiteStandbyNotReady") << cloud.provider_status;
  }
  Poll("home", kHealthy, kNotReady);
  EXPECT_EQ(Causes("checks"), "");
}

TEST_P(Needs, NoFailoverIsDueBeforeTheStandbyPassesTheProvidersCheck) {
  Poll("home", kHealthy, kNotReady);
  Poll("home", kOff, kNotReady, 600);
  EXPECT_EQ(Causes("checks"), "");
  EXPECT_THAT(Page(), Not(HasSubstr("site_failover_expected_timestamp_seconds{")));
  EXPECT_THAT(Status(), HasSubstr("DNS moves the clients only after the promotion"));
  Poll("home", kOff, kHealthy, 25);
  EXPECT_EQ(Causes("checks"), "");
  Poll("home", kOff, kHealthy, 300);
  EXPECT_EQ(Causes("checks"), "failover_overdue outage SiteFailoverOverdue");
}

TEST_P(Needs, TheForecastNamesThePromotionWhicheverUrlTheProviderChecks) {
  FailOverTo(kHealthy);
  for (const Site& cloud : {kWithoutDatabase, kNotReady}) {
    Poll("home", kHealthy, cloud);
    for (const Forecast& forecast : Forecasts(sites_->Snapshot(NowAt(now_)))) {
      if (forecast.by != "site") continue;
      EXPECT_EQ(forecast.after, forecast.gone == "home" ? After::kUnknown : After::kWorks) << forecast.why;
      if (forecast.gone != "home") continue;
      EXPECT_THAT(forecast.why, HasSubstr("serves users only after its promotion"));
    }
  }
}

TEST_P(Needs, ASiteIsTheFormerOneOnlyDuringTheOutageInWhichItsUsersLeft) {
  FailOverTo(kHealthy);
  Poll("cloud", kOff, kHealthy);
  EXPECT_EQ(Causes("home"), "connect_refused danger SiteDown");
  Restart(3600);
  Poll("cloud", kOff, kHealthy);
  EXPECT_EQ(Causes("home"), "connect_refused danger SiteDown");
  Restart(3600);
  Poll("cloud", kHealthy, kHealthy);
  Poll("cloud", kOff, kHealthy);
  EXPECT_EQ(Causes("home"), "connect_refused danger SiteStandbyNotReady");
}

}  // namespace needs_test
