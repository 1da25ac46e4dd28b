// Whether /service blames the site, the link or a part, in the set-up of packaging/compose.
#include "common/topology/site_failure.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <map>

#include "absl/strings/str_replace.h"

#include "common/forecast/next_failure.h"
#include "common/forecast/without.h"
#include "common/pages/report_json.h"
#include "common/pages/service_page.h"
#include "common/topology/selection.h"
#include "tests/support/files.h"

namespace site_failure_test {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

constexpr double kNow = 1'800'000'000;
constexpr char kHome[] = "on-premise";
constexpr char kCloud[] = "cloud";
const std::map<std::string, std::string> kAddresses = {{kHome, "10.0.0.1"}, {kCloud, "10.0.0.2"}};

Report ReportOf(const std::string& service, const std::string& scope, const std::vector<ServicePart>& parts,
                ReportCard now) {
  ServiceOptions options;
  options.service = service;
  options.scope = scope;
  Report report;
  report.now = std::move(now);
  report.next = CardFor(Survival::kYes);
  report.forecasts = ForecastEach(Service(options), parts, Instant(), [](const FailedSet&, Checklist& list) {
    list.Met("up", "It is up.", kFromConfiguration);
    list.ExpectNoFailover("No impact.");
  });
  return report;
}

// The state of one site, as the exporters that respond see it.
struct Site {
  bool serves = true;
  bool has_users = false;
  std::string role = "standby";
  bool member_responds = true;
  bool member_lags = false;
  bool etcd_responds = true;
  bool redis_responds = true;
  bool check_responds = true;
  bool exporters_respond = true;

  void StopProject() { member_responds = etcd_responds = redis_responds = check_responds = false; }
  void CutOff() {
    StopProject();
    exporters_respond = false;
  }
};

// Each site has a Redis and exporters of its own, and PostgreSQL spans both.
struct World {
  Site home{.has_users = true, .role = "leader"};
  Site cloud;
  ReportCard postgres{Grade::kGood, "PostgreSQL cluster shop is up", "", {}, ""};
  ReportCard probe{Grade::kGood, "shop.test is up", "", {}, ""};
  bool has_probe = true;
  bool is_reworded = false;     // The peers have other headings and sentences.
  double silent_seconds = 120;  // Since the last response of the exporters that are silent.

  const Site& At(const std::string& name) const { return name == kHome ? home : cloud; }

  Report Postgres() const {
    std::vector<ServicePart> parts;
    std::vector<std::string> failed_machines;
    for (auto& [name, address] : kAddresses) {
      const Site& site = At(name);
      const bool healthy = site.member_responds && !site.member_lags;
      parts.push_back({name + "/pg", address, name, site.role, healthy, site.role == "leader" && healthy});
      parts.push_back({"etcd " + address + ":2379", address, name, "", site.etcd_responds});
      if (!site.member_responds) failed_machines.push_back(address);
    }
    Report report = ReportOf("postgres", "shop", parts, postgres);
    report.failed_machines = failed_machines;
    if (postgres.grade != Grade::kDown) return report;
    for (Forecast& forecast : report.forecasts) {
      forecast.after = After::kDown;
      forecast.why = "The cluster is down already.";
      forecast.within_objectives = false;
      forecast.preconditions = {{"leader", false, forecast.why}};
    }
    return report;
  }

  Report Redis(const std::string& name) const {
    const bool up = At(name).redis_responds;
    ReportCard card{Grade::kGood, "Redis " + name + " is up", "", {}, ""};
    if (!up)
      card = {Grade::kDown, "Redis " + name + " is down", "", {{"Do now", "Start the master."}}, "RedisNoMaster"};
    return ReportOf("redis", name, {{"172.18.0.2:6379", kAddresses.at(name), name, "master", up, true}}, card);
  }

  Report Probe() const {
    std::vector<ServicePart> parts;
    for (auto& [name, address] : kAddresses) {
      const Site& site = At(name);
      const std::string role = site.has_users ? "active site" : "standby site";
      parts.push_back({name, address, name, role, site.serves, site.has_users});
    }
    Report report = ReportOf("site", "all", parts, probe);
    for (Forecast& forecast : report.forecasts)
      if (forecast.by == "machine" && At(forecast.site).check_responds) forecast.healthy = true;
    return report;
  }

  PeerState Peer(const std::string& site, const std::string& program, const Report& report) const {
    std::string json = ReportJson({report}, {program}, {Instant(), kNow});
    if (is_reworded)
      json = absl::StrReplaceAll(json, {{"Why", "Cause"}, {"Do now", "Next"}, {"cloud/pg: ", "On pg, "}});
    PeerReports response = ReadReportJson(json).value();
    response.id = site + program;
    response.host = site + "-host";
    const bool responds = At(site).exporters_respond;
    return {"http://" + kAddresses.at(site) + ":1/" + program, std::make_shared<PeerReports>(std::move(response)),
            responds ? kNow : kNow - silent_seconds, responds ? "" : "timed out"};
  }

  // What sentinelctl whatif answers on the cloud site.
  Selection WhatIf(const std::string& name) const {
    Snapshot snapshot;
    for (const PeerState& peer :
         {Peer(kCloud, "postgres-ha-exporter", Postgres()), Peer(kCloud, "redis-sentinel-exporter", Redis(kCloud)),
          Peer(kCloud, "site-probe-exporter", Probe())})
      AddReports(peer.url, *peer.response, snapshot);
    return ::WhatIf(Topology(std::move(snapshot)), {name});
  }

  // MAP_PAGES names a directory in which the pages are kept, to look at them.
  std::string Page() const {
    std::vector<PeerState> peers;
    for (auto& [site, address] : kAddresses) {
      peers.push_back(Peer(site, "postgres-ha-exporter", Postgres()));
      peers.push_back(Peer(site, "redis-sentinel-exporter", Redis(site)));
      if (has_probe) peers.push_back(Peer(site, "site-probe-exporter", Probe()));
    }
    Report own;
    own.now = {Grade::kGood, "All backups are valid", "", {}, ""};
    const std::string page = ServicePage({own}, peers, {"backup-status-exporter"}, false, {Instant(), kNow});
    const std::string test = testing::UnitTest::GetInstance()->current_test_info()->name();
    if (const char* directory = std::getenv("MAP_PAGES")) WriteText(directory + ("/" + test + ".html"), page);
    return page;
  }
};

// Returns the cards at the top of the page.
std::vector<std::string> CardsOf(const World& world) {
  const std::string page = world.Page();
  constexpr char kBegin[] = "<section class=\"card";
  std::vector<std::string> cards;
  for (std::size_t at = page.find(kBegin); at != page.npos; at = page.find(kBegin, at + 1))
    cards.push_back(page.substr(at, page.find("</section>", at) - at));
  return cards;
}

const ReportCard kLeaderSilent = [] {
  ReportCard card{Grade::kDown,
                  "PostgreSQL cluster shop is down",
                  "No member has accepted writes for 2 min.",
                  {},
                  "PostgresPromoteByHand"};
  card.AddFault("Why", {"on-premise/pg", "on-premise/pg: does not respond in time."});
  card.AddFault("Why", {"cloud/pg", "cloud/pg: this member can be promoted manually (nothing would be lost)."});
  card.rows.emplace_back("Do now", "Promote that member.");
  return card;
}();
const ReportCard kOtherSiteSilent{Grade::kWarn,
                                  "PostgreSQL cluster shop is up, but degraded",
                                  "",
                                  {{"Why", "Etcd does not respond."}, {"Do now", "Start etcd."}},
                                  "PostgresDcsWithoutQuorum"};

World BrokenLink() {
  World world;
  world.home.CutOff();
  world.postgres = kLeaderSilent;
  world.probe = {Grade::kWarn, "shop.test is up, but on-premise/backend needs attention", "", {}, "SiteDependencyDown"};
  world.probe.AddFault("on-premise/backend", {"on-premise/backend", "The connection times out."});
  return world;
}

World LostSite(bool exporters_respond) {
  World world;
  world.home.StopProject();
  world.home.serves = false;
  world.home.exporters_respond = exporters_respond;
  world.postgres = kLeaderSilent;
  world.probe = {Grade::kDown, "Site on-premise is down", "", {{"Do now", "Wait for the DNS provider."}}, "SiteDown"};
  return world;
}

World Takeover(bool exporters_respond) {
  World world = LostSite(exporters_respond);
  world.home.has_users = false;
  world.home.role = kFormerLeaderRole;
  world.cloud = {.has_users = true, .role = "leader"};
  world.postgres = kOtherSiteSilent;
  world.probe = {Grade::kWarn, "shop.test is up, but site on-premise is down", "", {}, "SiteDown"};
  return world;
}

TEST(SiteFailure, HealthySitesHaveNoDetails) {
  EXPECT_THAT(World().Page(), AllOf(HasSubstr("<h1>No outage reported"), Not(HasSubstr("<h2>Details"))));
}

TEST(SiteFailure, ABrokenLinkIsTheOnlyCardAndNoOutage) {
  const World world = BrokenLink();
  EXPECT_THAT(CardsOf(world), testing::ElementsAre(AllOf(HasSubstr("<h1>The link to site on-premise is down"),
                                                         HasSubstr("do not promote"), HasSubstr("card warn"))));
  const std::string page = world.Page();
  EXPECT_THAT(page, HasSubstr("The state of postgres shop cannot be seen from here"));
  for (const char* wrong :
       {"shop is down", "can be promoted", "Promote that", "not healthy", "down already", "DOWN</b>"})
    EXPECT_THAT(page, Not(HasSubstr(wrong)));
}

TEST(SiteFailure, WhatIfIsUnknownBehindABrokenLinkButNoForALostSite) {
  for (const auto& [site, address] : kAddresses)
    for (const std::string& name : {site, address}) {
      EXPECT_TRUE(IsSafe(BrokenLink().WhatIf(name)).IsUnknown()) << name;
      EXPECT_TRUE(IsSafe(LostSite(false).WhatIf(name)).IsNo()) << name;
    }
  EXPECT_THAT(LostSite(false).Page(), HasSubstr("down already"));
}

TEST(SiteFailure, TheLeadersSiteSeesTheBrokenLinkToo) {
  World world;
  world.cloud.CutOff();
  world.postgres = kOtherSiteSilent;
  EXPECT_THAT(CardsOf(world), testing::ElementsAre(
                                  AllOf(HasSubstr("<h1>The link to site cloud is down"), HasSubstr("do not promote"))));
  EXPECT_THAT(world.Page(), Not(HasSubstr("Start etcd")));
}

TEST(SiteFailure, DoesNotStandInForAServiceWhoseStateIsUnknown) {
  World world;
  world.cloud.CutOff();
  world.postgres = {Grade::kUnknown, "It is unknown whether shop is up", "", {}, ""};
  EXPECT_THAT(CardsOf(world), testing::Contains(HasSubstr("It is unknown whether shop is up")));
}

TEST(SiteFailure, AnyResponseOverTheLinkMakesItAPart) {
  for (bool Site::*responds : {&Site::exporters_respond, &Site::etcd_responds, &Site::check_responds}) {
    World world = BrokenLink();
    world.home.*responds = true;
    EXPECT_THAT(world.Page(), AllOf(HasSubstr("shop is down</h"), Not(HasSubstr("link to"))));
  }
}

TEST(SiteFailure, AStandbyThatLagsIsNotBehindABrokenLink) {
  World world;
  world.cloud.CutOff();
  world.cloud.member_responds = world.cloud.member_lags = true;
  world.postgres = kOtherSiteSilent;
  EXPECT_THAT(world.Page(), Not(HasSubstr("link to")));
}

// A site that has just lost its power is still up in the last report of site-probe.
TEST(SiteFailure, TheSiteMustHaveOutlivedTheLink) {
  World world = BrokenLink();
  world.silent_seconds = 12;
  EXPECT_THAT(CardsOf(world).at(0), HasSubstr("the site or the link to it is down"));
}

TEST(SiteFailure, WithoutSiteProbeItIsTheSiteOrTheLink) {
  World world = BrokenLink();
  world.has_probe = false;
  EXPECT_THAT(CardsOf(world),
              testing::ElementsAre(AllOf(HasSubstr("on-premise does not respond: the site or the link to it is down"),
                                         HasSubstr("by another path"), HasSubstr("do not promote"))));
}

TEST(SiteFailure, ALostSiteIsTheOnlyCardAndNamesThePromotionAfterItsCheck) {
  for (const bool exporters_respond : {false, true}) {
    const World world = LostSite(exporters_respond);
    const std::vector<std::string> cards = CardsOf(world);
    ASSERT_THAT(cards, testing::ElementsAre(AllOf(HasSubstr("card down"), HasSubstr("<h1>Site on-premise is down"))));
    EXPECT_THAT(cards.at(0),
                testing::ContainsRegex("confirm that on-premise/pg is off, by another path.*then promote"));
    EXPECT_THAT(cards.at(0), HasSubstr("cloud/pg: this member can be promoted manually (nothing would be lost)."));
    EXPECT_THAT(cards.at(0), HasSubstr("Wait for the DNS provider."));
    EXPECT_THAT(world.Page(), Not(HasSubstr("Start the master")));
    EXPECT_THAT(world.Page(), AllOf(HasSubstr("Site on-premise is down</h3>"), HasSubstr("<h3>Site cloud</h3>")));
  }
}

TEST(SiteFailure, ALostSiteNeedsNoPromotionIfTheFailoverIsAutomatic) {
  World world = LostSite(false);
  world.postgres.runbook = "PostgresNoLeader";
  world.postgres.rows.clear();
  world.postgres.faults.clear();
  world.postgres.AddFault("Why", {"cloud/pg", "cloud/pg: Patroni can promote it."});
  EXPECT_THAT(CardsOf(world),
              testing::ElementsAre(AllOf(HasSubstr("Patroni can promote it"), Not(HasSubstr("then promote")))));
}

TEST(SiteFailure, ASiteWhoseDatabaseRespondsIsNotLost) {
  World world;
  world.home.serves = world.home.check_responds = false;
  world.probe = LostSite(true).probe;
  EXPECT_THAT(CardsOf(world), testing::ElementsAre(HasSubstr("Status page of site-probe-exporter")));
  EXPECT_THAT(world.Page(), HasSubstr("<h3>Site on-premise</h3>"));
}

TEST(SiteFailure, ALostStandbySiteIsNoOutage) {
  World world;
  world.cloud.CutOff();
  world.cloud.serves = false;
  world.postgres = kOtherSiteSilent;
  world.probe = {Grade::kWarn, "shop.test is up, but site cloud is down", "", {}, "SiteStandbyNotReady"};
  EXPECT_THAT(CardsOf(world), testing::ElementsAre(AllOf(
                                  HasSubstr("serves the users; the standby site cloud does not respond"),
                                  HasSubstr("card warn"), Not(HasSubstr("promot")), Not(HasSubstr("stay stopped")))));
}

TEST(SiteFailure, ALostSiteThatHadTheUsersOrTheLeaderIsNoMereStandby) {
  World had_users = Takeover(false);
  had_users.home.role = "standby";
  EXPECT_THAT(CardsOf(had_users), testing::ElementsAre(HasSubstr("stay stopped")));
  World had_leader = Takeover(false);
  had_leader.home.role = "leader";
  had_leader.probe.runbook = "SiteStandbyNotReady";
  EXPECT_THAT(CardsOf(had_leader), testing::ElementsAre(HasSubstr("stay stopped")));
}

TEST(SiteFailure, UsersAtAnUnpromotedStandbyGetTheAdviceOfTheOutermostFailure) {
  const auto with_users_at_standby = [](World world) {
    world.home.has_users = false;
    world.cloud.has_users = true;
    world.probe = {Grade::kDown, "Clients are sent to a standby", "", {{"Do now", "Wait for DNS."}}, "SiteUnreachable"};
    world.probe.AddFault("Why", {kUnpromotedStandby, "It reports that its database is down."});
    return world.Page();
  };
  const auto blames_standby = testing::ContainsRegex("cloud is down|cloud serves the users");
  EXPECT_THAT(with_users_at_standby(LostSite(false)),
              AllOf(HasSubstr("Only then promote"), HasSubstr("its database is down"), Not(HasSubstr("Wait for DNS")),
                    Not(blames_standby)));
  EXPECT_THAT(with_users_at_standby(World()), AllOf(HasSubstr("Wait for DNS"), Not(blames_standby)));
  World returned_after_takeover = Takeover(true);
  returned_after_takeover.home.serves = true;
  EXPECT_THAT(with_users_at_standby(returned_after_takeover),
              AllOf(HasSubstr("Keep stopped"), Not(HasSubstr("Wait for DNS"))));
}

TEST(SiteFailure, ATakeoverLeadsWithWhoServesAndWhatStaysStopped) {
  for (const bool exporters_respond : {false, true}) {
    const World world = Takeover(exporters_respond);
    EXPECT_THAT(CardsOf(world),
                testing::ElementsAre(AllOf(HasSubstr("<h1>Site cloud serves the users"), HasSubstr("must stay stopped"),
                                           HasSubstr("manager"), HasSubstr("application"),
                                           HasSubstr("runbooks/procedures/site-lost"))));
    EXPECT_THAT(world.Page(), Not(HasSubstr("Start ")));
  }
}

TEST(SiteFailure, TheFormerLeaderStaysStoppedWhileTheRestOfItsSiteReturns) {
  World world = Takeover(true);
  world.home.etcd_responds = true;
  EXPECT_THAT(CardsOf(world), testing::ElementsAre(HasSubstr("Keep stopped")));
  world.home.serves = world.home.redis_responds = true;
  world.probe = World().probe;
  EXPECT_THAT(CardsOf(world), testing::ElementsAre(HasSubstr("Keep stopped")));
}

TEST(SiteFailure, APromotionDuringABrokenLinkNeedsTheFormerLeaderChecked) {
  World world = BrokenLink();
  world.home.role = kFormerLeaderRole;
  world.cloud.role = "leader";
  world.postgres = kOtherSiteSilent;
  EXPECT_THAT(CardsOf(world), testing::ElementsAre(HasSubstr("Confirm that on-premise/pg is off, by another path")));
}

TEST(SiteFailure, AFormerLeaderThatRespondsAgainLeavesTheSplitBrainOnTop) {
  World world = Takeover(true);
  world.home = {};
  world.postgres = {Grade::kDown, "PostgreSQL cluster shop has two leaders", "", {{"Do now", "Block one."}}, ""};
  world.probe = World().probe;
  EXPECT_THAT(CardsOf(world), testing::ElementsAre(HasSubstr("Block one.")));
}

TEST(SiteFailure, AnOutageOnTheSurvivingSiteComesFirstWithItsAdvice) {
  World world = Takeover(true);
  world.cloud.redis_responds = false;
  world.postgres = {Grade::kDown, "PostgreSQL cluster shop is down", "", {{"Do now", "Free space."}}, ""};
  EXPECT_THAT(CardsOf(world), testing::ElementsAre(HasSubstr("Free space."), HasSubstr("Redis cloud is down"),
                                                   HasSubstr("Keep stopped")));
}

TEST(SiteFailure, NoAdviceToRestoreAnySiteAfterATakeover) {
  World world = Takeover(false);
  world.cloud.serves = false;
  world.probe = {Grade::kDown, "No site serves shop.test", "", {{"Do now", "Restore the easier site."}}, "SitesDown"};
  EXPECT_THAT(CardsOf(world), testing::ElementsAre(AllOf(HasSubstr("No site serves"), Not(HasSubstr("Restore"))),
                                                   HasSubstr("Keep stopped")));
}

TEST(SiteFailure, LesserFaultsOfTheSurvivingSiteKeepTheirCards) {
  World world = Takeover(false);
  world.postgres.AddFault("Why", {"cloud/pg", "cloud/pg: archiving of WAL fails or hangs."});
  world.postgres.rows.emplace_back("Do now on on-premise/pg", "Start it.");
  world.probe.AddFault("on-premise/backend", {"on-premise/backend", "Reports that a dependency is down."});
  world.probe.AddFault("cloud/backend", {"cloud/backend", "Reports that a dependency is down."});
  for (const bool is_reworded : {false, true}) {
    world.is_reworded = is_reworded;
    EXPECT_THAT(CardsOf(world),
                testing::ElementsAre(HasSubstr("Keep stopped"), AllOf(HasSubstr("archiving"), Not(HasSubstr("Start"))),
                                     HasSubstr("cloud/backend")));
  }
}

TEST(SiteFailure, TheAdviceOnALostSiteDoesNotDependOnTheWording) {
  World world = LostSite(false);
  world.is_reworded = true;
  EXPECT_THAT(CardsOf(world),
              testing::ElementsAre(AllOf(HasSubstr("then promote"), HasSubstr("<dt>Standby</dt><dd>On pg"),
                                         HasSubstr("<dt>DNS</dt><dd>Wait"))));
}

TEST(SiteFailure, ABrokenLinkDoesNotHideAServerThatFailedHere) {
  World world = BrokenLink();
  world.cloud.etcd_responds = false;
  EXPECT_THAT(CardsOf(world).at(0), HasSubstr("<dt>Also not healthy</dt><dd>etcd 10.0.0.2:2379."));
}

TEST(SiteFailure, OneStoppedServerOrOneSiteAloneIsNoSiteFailure) {
  const auto failures = [](const std::vector<ServicePart>& parts) {
    Report report = ReportOf("postgres", "shop", parts, kOtherSiteSilent);
    report.failed_machines = {"db1", "db2"};
    return Topology({.reporters = {{"./", "postgres-ha-exporter", "watch", {report}}}}).site_failures.size();
  };
  const ServicePart first{"pg1", "db1", "north", "standby", false};
  const ServicePart second{"pg2", "db2", "north", "standby", false};
  const ServicePart remote{"pg3", "db3", "south", "leader", true};
  EXPECT_EQ(failures({first, remote}), 0u);
  EXPECT_EQ(failures({first, second}), 0u);
  EXPECT_EQ(failures({first, second, remote}), 1u);
}

}  // namespace site_failure_test
