// Each fault has one level, which depends neither on a restart nor on the order of the responses.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>
#include <set>

#include "exporters/site-probe/causes.h"
#include "tests/exporters/site-probe/undiagnosed.h"

namespace judgement_test {

constexpr char kMoreChecks[] = "checks: [{name: pay, url: 'https://pay.example/', page: true}]\n";
constexpr int kRoundSeconds = 5, kRounds = 24, kSettlingRounds = 8, kHealthyRounds = 4;
const std::vector<std::string> kPolls = {"home/public",
                                         "home/provider",
                                         "home/backend",
                                         "cloud/public",
                                         "cloud/provider",
                                         "none/pay",
                                         "record",
                                         "a",
                                         "b",
                                         "c"};

struct History {
  std::map<std::string, Reason> failures = {};  // By poll. They begin after the healthy rounds.
  std::string destination = "home";             // Of DNS, from then on.
  int first_round = 0;
  std::optional<int> restart_round = {};
};

SiteEvidence Poll(const History& history, const std::string& poll, double at) {
  const auto reason_of = [&](const std::string& name) {
    return history.failures.contains(name) ? history.failures.at(name) : Reason::kPassed;
  };
  const Reason reason = reason_of(poll);
  const std::size_t slash = poll.find('/');
  if (slash == poll.npos)
    return Path(at, poll, reason == Reason::kPassed ? history.destination : "",
                reason_of(history.destination + "/public"));
  SiteEvidence evidence = Check(at, poll.substr(0, slash), poll.substr(slash + 1), reason);
  if (reason == Reason::kStatus) ResultIn(evidence).status = 502;
  if (reason == Reason::kDenied) ResultIn(evidence).status = 403;
  return evidence;
}

// `order` is the seed for the order of the responses in each round.
SitesSnapshot Settled(const History& history, const SitesOptions& options, unsigned order = 0) {
  std::mt19937 random(order);
  std::optional<Sites> sites(std::in_place, options);
  std::vector<std::string> polls = kPolls;
  for (int round = history.first_round; round < kRounds; ++round) {
    const double at = round * kRoundSeconds;
    if (round == history.restart_round) {
      const std::string saved = sites->Save(NowAt(at - 2));
      EXPECT_TRUE(sites.emplace(options).Restore(saved, NowAt(at)).ok());
    }
    std::ranges::shuffle(polls, random);
    for (auto& poll : polls) {
      SiteEvidence evidence = Poll(round < kHealthyRounds ? History() : history, poll, at);
      evidence.end = At(at + 1);
      Step(*sites, evidence);
    }
  }
  return sites->Snapshot(NowAt(kRounds * kRoundSeconds));
}

std::set<std::string> AlertsOf(const SitesSnapshot& snapshot) {
  std::set<std::string> alerts;
  const auto add = [&](const std::vector<Found>& causes) {
    for (auto& found : causes) alerts.emplace(found.fault().alert);
  };
  for (auto& site : snapshot.sites) add(site.causes);
  add(snapshot.PathCauses(false));
  add(snapshot.other_faults);
  return alerts;
}

TEST(SiteLevels, FollowFromWhereARequestFails) {
  const std::tuple<const char*, Reason, const char*, Grade> cases[] = {
      {"cloud/public", Reason::kStatus, "SiteStandbyNotReady", Grade::kWarn},
      {"cloud/public", Reason::kDenied, "SiteNobodyLooking", Grade::kWarn},
      {"cloud/provider", Reason::kStatus, "SiteStandbyNotReady", Grade::kWarn},
      {"home/provider", Reason::kConnectTimeout, "SiteNeedsAttention", Grade::kWarn},
      {"home/backend", Reason::kDenied, "SiteDependencyDown", Grade::kWarn},
      {"none/pay", Reason::kStatus, "SiteCheckDown", Grade::kDown},
      {"a", Reason::kNoReply, "SiteResolverDown", Grade::kWarn}};
  for (auto& [poll, reason, alert, grade] : cases) {
    const SitesSnapshot snapshot = Settled({{{poll, reason}}}, TwoSites(kMoreChecks));
    EXPECT_THAT(AlertsOf(snapshot), testing::ElementsAre(alert)) << poll;
    EXPECT_EQ(StatusReport(snapshot).now.grade, grade) << poll;
  }
  EXPECT_EQ(StatusReport(Settled({}, TwoSites(kMoreChecks))).now.grade, Grade::kGood);
}

TEST(SiteLevels, ANameServerThatLacksTheNameIsRed) {
  SitesSnapshot snapshot = Settled({}, TwoSites());
  snapshot.name_server_faults = {{&kNameServerLacksName, "ns2"}};
  EXPECT_EQ(StatusReport(snapshot).now.grade, Grade::kDown);
}

TEST(SiteLevels, ACauseHasTheHttpStatus) {
  const Found cause = Settled({{{"home/public", Reason::kStatus}}}, TwoSites()).sites.at(0).causes.at(0);
  EXPECT_EQ(cause.fault().alert, "SiteDown");
  EXPECT_THAT(std::string(cause.is()), testing::HasSubstr("502"));
}

TEST(SiteLevels, ATunnelAndItsCheckHaveOneTicket) {
  const SitesOptions options =
      TwoSites("wireguard: {file: peers, peers: [{name: vpn, public_key: k, target_site: home, check: backend}]}");
  const auto alerts = AlertsOf(Settled({{{"home/backend", Reason::kNoReply}}}, options));
  EXPECT_TRUE(alerts.contains("SiteVpnDown"));
  EXPECT_FALSE(alerts.contains("SiteDependencyDown"));
}

TEST(SiteLevels, ATunnelThatPassesOnlySmallPacketsHasItsOwnCause) {
  const SitesOptions options =
      TwoSites("wireguard: {file: peers, peers: [{name: vpn, public_key: k, target_site: home, check: backend}]}");
  const SitesSnapshot snapshot = Settled({{{"home/backend", Reason::kPacketTooLarge}}}, options);
  EXPECT_EQ(std::ranges::count(snapshot.other_faults, &kTunnelTooNarrow, &Found::cause), 2);
  EXPECT_EQ(std::ranges::count(snapshot.other_faults, &kTunnelDown, &Found::cause), 0);
}

TEST(SiteLevels, ManyFailingChecksHideNoOtherCause) {
  std::string config = "checks:\n";
  for (int i = 0; i < 50; ++i) config += "  - {name: c" + std::to_string(i) + ", ping: 10.0.0.1}\n";
  Sites sites(OptionsOf(config));
  for (int i = 0; i < 50; ++i)
    Step(sites, Check(0, kNoSite, "c" + std::to_string(i), i < 49 ? Reason::kNoReply : Reason::kNameTimeout));
  EXPECT_THAT(OfCauses(PageOf(sites, 2), "cause_alert"),
              testing::ElementsAre("SiteCheckUnknown", "SiteDependencyDown"));
  EXPECT_EQ(OfCauses(PageOf(sites, 2), "who").size(), 21u);
}

TEST(SiteLevels, ASkippedTargetIsADefect) {
  SitesOptions options = TwoSites();
  options.target_files.first_errors["a.yml"] = "a.yml:1:3: wrong";
  const SitesSnapshot snapshot = Settled({}, options);
  EXPECT_THAT(AlertsOf(snapshot), testing::ElementsAre("SiteNeedsAttention"));
  EXPECT_EQ(StatusReport(snapshot).tables.back().rows.at(0).at(0).text, "a.yml:1:3: wrong");
}

History RandomHistory(std::mt19937& random) {
  constexpr Reason kReasons[] = {Reason::kStatus,         Reason::kDenied,   Reason::kConnectRefused,
                                 Reason::kConnectTimeout, Reason::kRedirect, Reason::kCertificateUntrusted};
  History history{.destination = random() % 3 == 0 ? "cloud" : "home"};
  for (auto& poll : kPolls)
    if (random() % 4 == 0) history.failures[poll] = kReasons[random() % std::size(kReasons)];
  return history;
}

std::string VerdictOf(const SitesSnapshot& snapshot) {
  return StatusReport(snapshot).now.title + " at " + snapshot.active_site() +
         testing::PrintToString(AlertsOf(snapshot));
}

TEST(SiteLevels, TheGradeFollowsTheExportedCauses) {
  const SitesOptions options = TwoSites(kMoreChecks);
  for (unsigned seed = 0; seed < 200; ++seed) {
    std::mt19937 random(seed);
    const SitesSnapshot snapshot = Settled(RandomHistory(random), options);
    Samples samples;
    ExportMetrics(snapshot, samples);
    EXPECT_EQ(GradeAgainstCauses(StatusReport(snapshot).now.grade, RenderPage({&samples}, Format::kText)), "") << seed;
  }
}

TEST(SiteMemory, ARestartWithTheStateFileChangesNothing) {
  const SitesOptions options = TwoSites(kMoreChecks);
  for (unsigned seed = 0; seed < 200; ++seed) {
    std::mt19937 random(seed);
    History history = RandomHistory(random);
    const std::string uninterrupted = VerdictOf(Settled(history, options));
    history.restart_round = 1 + random() % (kRounds - kSettlingRounds);
    EXPECT_EQ(VerdictOf(Settled(history, options)), uninterrupted) << "seed " << seed;
  }
}

TEST(SiteMemory, TheOrderOfTheFirstResponsesChangesNothing) {
  const SitesOptions options = TwoSites(kMoreChecks);
  for (unsigned seed = 0; seed < 200; ++seed) {
    std::mt19937 random(seed);
    History history = RandomHistory(random);
    history.first_round = kRounds - kSettlingRounds;
    EXPECT_EQ(VerdictOf(Settled(history, options, random())), VerdictOf(Settled(history, options))) << "seed " << seed;
  }
}

}  // namespace judgement_test
