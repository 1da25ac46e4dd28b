// What is often down is down. Seeded patterns of failures are played on everything that the exporter measures.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/system/state_files.h"
#include "tests/exporters/site-probe/undiagnosed.h"
#include "tests/support/downtime.h"
#include "tests/support/simulation_stride.h"

namespace repeated_outages_property_test {

using Alerts = std::set<std::string>;
using testing::ElementsAre;

constexpr char kConfig[] = R"(
public: {url: "https://shop.example/ready"}
sites:
  - {name: home, addresses: [10.0.0.1, 10.0.0.11], checks: [{name: backend, url: "http://10.0.0.1/"}]}
  - {name: cloud, addresses: 10.0.0.2, checks: [{name: vpn, ping: 10.1.0.2}]}
resolvers: [{name: a, address: 10.0.0.3}, {name: b, address: 10.0.0.4}]
checks:
  - {name: pay, url: "https://pay.example/", page: true}
  - {name: mail, tcp: "10.0.0.8:25"}
  - {name: zone, dns: 10.0.0.9, query: shop.example, page: true}
wireguard: {file: peers, peers: [{name: far, public_key: k, target_site: cloud, check: vpn}]}
)";

SitesOptions WithInterval(const std::string& config, int seconds) {
  return OptionsOf(config + "defaults: {timeout: 1s, interval: " + std::to_string(seconds) + "s}\n");
}

struct Subject {
  std::string name;
  std::set<std::string> failing;  // The polls that fail in an outage.
  std::string service, scope;     // Of its share.
  Alerts if_often, if_lasting;
};

const std::vector<Subject> kSubjects = {
    {"the active site",
     {"10.0.0.1", "10.0.0.11", "home/provider", "home/backend", "clients"},
     "site",
     "home",
     {"SiteOftenDown", "SiteRequestsFail"},
     {"ServiceFailsOften"}},
    {"the standby",
     {"10.0.0.2", "cloud/provider", "cloud/vpn"},
     "site",
     "cloud",
     {"SiteRequestsFail"},
     {"ServiceFailsOften"}},
    {"one address", {"10.0.0.11"}, "site_check", "home/public", {"SiteRequestsFail"}, {"SiteCheckFailsOften"}},
    {"a silent resolver", {"a"}, "site_path", "a", {"ServiceFailsOften"}, {"ServiceFailsOften"}},
    {"a misleading resolver", {"clients of b"}, "site_path", "b", {"SiteOftenDown"}, {"ServiceFailsOften"}},
    {"the standby's provider check",
     {"cloud/provider"},
     "site_check",
     "cloud/provider",
     {"SiteStandbyNotReady"},
     {"SiteCheckFailsOften"}},
    {"a site's check",
     {"home/backend"},
     "site_check",
     "home/backend",
     {"SiteCheckFailsOften"},
     {"SiteCheckFailsOften"}},
    {"a paging URL", {"none/pay"}, "site_check", "none/pay", {"SiteCheckDown"}, {"SiteCheckFailsOften"}},
    {"a port", {"none/mail"}, "site_check", "none/mail", {"SiteCheckFailsOften"}, {"SiteCheckFailsOften"}},
    {"a paging query", {"none/zone"}, "site_check", "none/zone", {"SiteCheckDown"}, {"SiteCheckFailsOften"}},
    {"a dependency", {"dependency"}, "site_check", "none/pay", {"SiteCheckFailsOften"}, {"SiteCheckFailsOften"}},
    {"a further address", {"address"}, "site_check", "none/pay", {"SiteCheckFailsOften"}, {"SiteCheckFailsOften"}},
    {"a tunnel", {"cloud/vpn"}, "site_check", "tunnel to far", {"SiteVpnDown"}, {"SiteVpnDown"}}};

void PollAll(Sites& sites, double at, const std::set<std::string>& failing, Reason how) {
  const auto reason_of = [&](const std::string& poll) { return failing.contains(poll) ? how : Reason::kPassed; };
  const auto step = [&](SiteEvidence evidence) {
    evidence.end = At(at + 1);
    Step(sites, evidence);
  };
  step({{"wireguard", At(at), At(at)}, WireguardLook{WireguardState{{}, kOrigin + at}}});
  for (const std::string address : {"10.0.0.1", "10.0.0.11", "10.0.0.2"})
    step(CheckAtAddress(at, address == "10.0.0.2" ? "cloud" : "home", address, reason_of(address)));
  for (const std::string poll :
       {"home/provider", "home/backend", "cloud/provider", "cloud/vpn", "none/pay", "none/mail", "none/zone"}) {
    const std::size_t slash = poll.find('/');
    SiteEvidence evidence = Check(at, poll.substr(0, slash), poll.substr(slash + 1), reason_of(poll));
    if (poll == "none/pay") ResultIn(evidence).dependencies = {{"/database", !failing.contains("dependency")}};
    if (poll == "none/pay" && failing.contains("address")) ResultIn(evidence).failing_addresses = {"192.0.2.2"};
    step(evidence);
  }
  step(Path(at, "a", failing.contains("a") ? "" : "home", reason_of("clients")));
  step(failing.contains("clients of b") ? Path(at, "b", "foreign", Reason::kDnsForeign)
                                        : Path(at, "b", "home", reason_of("clients")));
}

double ShareOf(const Sites& sites, double at, const std::string& service, const std::string& scope) {
  const std::string value =
      ValueOf(sites, at, "ha_downtime_ratio{service=\"" + service + "\",scope=\"" + scope + "\"}");
  return value.empty() ? -1 : std::stod(value);
}

void Restart(std::optional<Sites>& sites, double at) {
  const std::string saved = sites->Save(NowAt(at));
  const SitesOptions options = sites->options();
  ASSERT_TRUE(sites.emplace(options).Restore(saved, NowAt(at)).ok());
}

// Returns the first error, or "". The exporter restarts once. With long intervals, all times grow as the window does.
std::string Misjudgement(const Subject& subject, unsigned seed, int interval) {
  constexpr Reason kFailures[] = {Reason::kConnectRefused, Reason::kNoAnswer, Reason::kStatus};
  const double stretch = std::max(1.0, interval / 15.0);
  const OutagePattern pattern = PatternOf(seed, interval == 5 ? 10 : 15);
  const Alerts expected = pattern.expected == Frequency::kOften     ? subject.if_often
                          : pattern.expected == Frequency::kLasting ? subject.if_lasting
                                                                    : Alerts();
  std::optional<Sites> sites(std::in_place, WithInterval(kConfig, interval));
  int healthy_polls = 0;
  for (int poll = 0; poll * interval < pattern.end_seconds * stretch; ++poll) {
    const double at = poll * interval;
    const bool is_down = pattern.is_down(at / stretch);
    if (poll == 20 + static_cast<int>(seed % 20)) Restart(sites, at - 1);
    PollAll(*sites, at, is_down ? subject.failing : Alerts(), kFailures[seed % std::size(kFailures)]);
    healthy_polls = is_down ? 0 : healthy_polls + 1;
    if (at < std::max(pattern.settled_seconds, 30.0) * stretch || poll % 7 != 0) continue;

    const std::string when = pattern.name + ", at " + std::to_string(at) + " s: ";
    const std::string page = PageOf(*sites, at + 1);
    const std::string wrong_grade = GradeAgainstCauses(ReportAt(*sites, at + 1).now.grade, page);
    const bool has_just_restarted = poll >= 20 && poll < 43;
    if (!wrong_grade.empty() && !has_just_restarted) return when + wrong_grade;
    Alerts alerts;
    for (const Found& fault : sites->Snapshot(NowAt(at + 1)).RepeatedOutages()) alerts.emplace(fault.fault().alert);
    if (alerts != expected) return when + "the alerts are " + testing::PrintToString(alerts);
    if (!std::ranges::includes(OfCauses(page, "cause_alert"), expected)) return when + "a cause is not exported";
    if (pattern.expected != Frequency::kOften && healthy_polls > 12 && OfCauses(page, "cause_level").contains("outage"))
      return when + "a cause is an outage";
    const double share = ShareOf(*sites, at + 1, subject.service, subject.scope);
    if (!expected.empty() && std::abs(share - pattern.ratio) > 0.1)
      return when + "the share is " + std::to_string(share);
  }
  return "";
}

TEST(RepeatedOutages, HaveThePriorityOfTheirOutageAtEachInterval) {
  unsigned cases = 0;
  for (const Subject& subject : kSubjects) {
    for (const int interval : {5, 15, 60}) {
      for (unsigned seed = 0; seed < 10; ++seed) {
        if (cases++ % SimulationStride() != 0) continue;
        EXPECT_EQ(Misjudgement(subject, seed, interval), "")
            << subject.name << ", every " << interval << " s, " << seed;
      }
    }
  }
}

struct Pinged {
  int polls_with_fault = 0;
  int longest_seconds_without_fault = 0;
  double mean_share = 0;
};

// Pings a host as CheckEye does, and judges 700 polls once the windows have filled.
Pinged Ping(double loss, unsigned seed, int interval) {
  constexpr int kFirstJudged = 360, kJudged = 700;
  Sites sites(WithInterval("checks: [{name: router, ping: 10.0.0.1}]\n", interval));
  std::mt19937 random(seed);
  std::bernoulli_distribution is_lost(loss);
  Pinged pinged;
  int lossy_polls = 0, seconds_without_fault = 0;
  for (int poll = 0; poll < kFirstJudged + kJudged; ++poll) {
    const int lost[] = {is_lost(random), is_lost(random), is_lost(random)};
    const int all_lost = lost[0] + lost[1] + lost[2];
    SiteEvidence evidence =
        Check(poll * interval, kNoSite, "router", all_lost == 3 ? Reason::kNoReply : Reason::kPassed);
    if (all_lost < 3) ResultIn(evidence).lost_ratio = lossy_polls > 0 ? all_lost / 3.0 : lost[0];
    lossy_polls = ResultIn(evidence).lost_ratio > 0 ? 120 : lossy_polls - 1;
    Step(sites, evidence);
    if (poll < kFirstJudged) continue;
    const CheckSnapshot check = sites.Snapshot(NowAt(poll * interval + 1)).standalone_checks.at(0);
    pinged.polls_with_fault += check.repeated_outages.has_value();
    seconds_without_fault = check.repeated_outages ? 0 : seconds_without_fault + interval;
    pinged.longest_seconds_without_fault = std::max(pinged.longest_seconds_without_fault, seconds_without_fault);
    pinged.mean_share += check.downtime.ratio.value() / kJudged;
  }
  return pinged;
}

TEST(LostPings, AreAStandingFaultFromATenthOn) {
  constexpr int kKeepsFiringSeconds = 120;
  for (const int interval : {5, 15, 60}) {
    for (unsigned seed = 0; seed < 10; seed += SimulationStride()) {
      SCOPED_TRACE(testing::Message() << "every " << interval << " s, seed " << seed);
      for (const double loss : {0.1, 0.2, 0.33, 0.5}) {
        const Pinged pinged = Ping(loss, seed, interval);
        EXPECT_LT(pinged.longest_seconds_without_fault, kKeepsFiringSeconds) << loss;
        EXPECT_NEAR(pinged.mean_share, loss, 0.04);
      }
      for (const double loss : {0.001, 0.01}) EXPECT_EQ(Ping(loss, seed, interval).polls_with_fault, 0) << loss;
    }
  }
}

TEST(RepeatedOutages, TheCardOfAPagingCheckIsRedBetweenThemAndAfterARestart) {
  std::optional<Sites> sites(std::in_place, WithInterval("checks: [{name: web, url: 'http://a/', page: true}]\n", 5));
  for (int at = 0; at < 900; at += 5)
    Step(*sites, Check(at, kNoSite, "web", at % 90 < 70 ? Reason::kConnectRefused : Reason::kPassed));
  const ReportCard card = ReportAt(*sites, 896).now;
  EXPECT_EQ(card.grade, Grade::kDown);
  EXPECT_EQ(card.runbook, "SiteCheckDown");
  EXPECT_EQ(card.rows.at(0).second,
            "Fails again and again (77 % of the last 10 min, in 7 outages; connection refused).");
  EXPECT_GT(sites->saved_revision(), 0);

  Restart(sites, 897);
  Step(*sites, Check(898, kNoSite, "web"));
  EXPECT_EQ(ReportAt(*sites, 899).now.grade, Grade::kDown);
}

// A site is polled again a second after each failure.
TEST(RepeatedOutages, OneBrokenServerOfFivePagesWithItsTrueShare) {
  Sites sites(TwoSites());
  std::mt19937 random(1);
  double shares = 0;
  int samples = 0;
  for (int at = 0, next = 0; at < 6000; ++at) {
    if (at < next) continue;
    const bool fails = random() % 5 == 0;
    Step(sites, Check(at, "home", kPublicCheck, fails ? Reason::kStatus : Reason::kPassed));
    next = fails ? at + 1 : at - at % 5 + 5;
    if (at < 600 || at % 200 != 0) continue;
    shares += ShareOf(sites, at + 0.5, "site_check", "home/public");
    ++samples;
  }
  EXPECT_NEAR(shares / samples, 0.2, 0.03);
  EXPECT_THAT(OfCauses(PageOf(sites, 6000), "cause_alert"), testing::Contains("SiteRequestsFail"));
}

TEST(RepeatedOutages, ATunnelWithoutACheckIsJudgedByItsCounters) {
  Sites sites(
      WithInterval("checks: [{name: a, ping: 10.0.0.1}]\n"
                   "wireguard: {file: peers, peers: [{name: far, public_key: k}]}\n",
                   5));
  for (int at = 0; at < 900; at += 10) {
    WireguardState state{{}, kOrigin + at};
    if (at % 100 >= 40) state.peers["k"] = {"wg0", kOrigin + at, 1.0 * at, 1.0 * at, 25};
    Step(sites, {{"wireguard", At(at), At(at)}, WireguardLook{state}});
  }
  EXPECT_THAT(OfCauses(PageOf(sites, 891), "cause_alert"), ElementsAre("SiteVpnDown"));
  EXPECT_NEAR(ShareOf(sites, 891, "site_check", "tunnel to far"), 0.4, 0.03);
}

TEST(RepeatedOutages, OfAThousandChecksKeepTheSeriesThePageAndTheStateFileBounded) {
  constexpr int kChecks = 1000;
  constexpr int kEnd = 7200;
  const auto name_of = [](int i) { return "https://shop-" + std::to_string(i) + ".example.org/"; };
  std::string config = "checks:\n";
  for (int i = 0; i < kChecks; ++i) config += "  - {name: '" + name_of(i) + "', url: '" + name_of(i) + "'}\n";
  std::optional<Sites> sites(std::in_place, TwoSites(config));
  for (int at = 0; at < 60; ++at)
    Step(*sites, Check(at, "home", "public", at / 20 == 1 ? Reason::kStatus : Reason::kPassed));
  const int revision = sites->saved_revision();
  // Each check has an outage of a minute in every four, and they take turns.
  for (int at = 60; at < kEnd; at += 15)
    for (int i = 0; i < kChecks; ++i) {
      const Reason reason = (at / 15 + i) % 16 < 4 ? Reason::kCutBody : Reason::kPassed;
      Step(*sites, Check(at + 0.015 * i, kNoSite, name_of(i), reason));
    }
  EXPECT_LE(sites->saved_revision() - revision, kEnd / 15);
  EXPECT_LT(sites->Save(NowAt(kEnd)).size(), kMaxStateBytes);
  const auto expect_bounded = [&] {
    int outage_series = 0;
    int causes = 0;
    std::istringstream page(PageOf(*sites, kEnd));
    for (std::string line; std::getline(page, line);) {
      if (line.find("service=\"site_check\"") == line.npos) continue;
      outage_series += line.starts_with("ha_last_outage_") || line.starts_with("ha_open_outage_");
      causes += line.starts_with("ha_last_outage_cause_info");
    }
    EXPECT_EQ(causes, kChecks);
    EXPECT_LE(outage_series, 8 * kChecks);
    const Report report = ReportAt(*sites, kEnd);
    EXPECT_LE(report.events.size() + report.strips.size(), 260u);
    EXPECT_THAT(report.events.back().text, testing::StartsWith("home: no public service"));
  };
  expect_bounded();
  Restart(sites, kEnd);
  expect_bounded();
}

TEST(RepeatedOutages, HundredsOfFailingChecksFitIntoTheStateFile) {
  constexpr int kChecks = 300;
  std::string config = "checks:\n";
  for (int i = 0; i < kChecks; ++i) config += "  - {name: c" + std::to_string(i) + ", ping: 10.0.0.1}\n";
  std::optional<Sites> sites(std::in_place, WithInterval(config, 15));
  for (int at = 0; at < 3600; at += 15)
    for (int i = 0; i < kChecks; ++i)
      Step(*sites, Check(at, kNoSite, "c" + std::to_string(i), at % 45 == 0 ? Reason::kReset : Reason::kPassed));
  EXPECT_LE(sites->saved_revision(), 3600 / 15);
  EXPECT_LT(sites->Save(NowAt(3600)).size(), kMaxStateBytes);
  Restart(sites, 3600);
  EXPECT_EQ(sites->Snapshot(NowAt(3600)).RepeatedOutages().size(), kChecks);
}

}  // namespace repeated_outages_property_test
