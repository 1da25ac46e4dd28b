#include <gtest/gtest.h>

#include <random>

#include "exporters/site-probe/verdict/own_host.h"
#include "tests/exporters/site-probe/replay.h"

namespace verdict_test {

constexpr auto kRefused = Reason::kConnectRefused, kSilent = Reason::kConnectTimeout;

// Calls `step` every `pace` seconds from `begin` to `end`.
template <class F>
void Each(double begin, double end, double pace, F&& step) {
  for (double at = begin; at < end; at += pace) step(at);
}

TEST(Sites, ASiteIsDownWhenItDoesNotServeThePublicName) {
  Sites sites(TwoSites());
  Each(0, 20, 5, [&](double at) { Step(sites, Check(at, "home", "public")); });
  EXPECT_EQ(Up(sites, 20, "home"), "1");
  Each(20, 30, 1, [&](double at) { Step(sites, Check(at, "home", "public", Reason::kStatus)); });
  EXPECT_EQ(Up(sites, 30, "home"), "0");
  Each(30, 35, 1, [&](double at) { Step(sites, Check(at, "home", "public")); });
  EXPECT_EQ(Up(sites, 35, "home"), "1");
  const std::string labels = "{service=\"site\",scope=\"home\"}";
  // It worked at 15, failed from 20 to 29, and worked again at 30.
  EXPECT_NEAR(std::stod(ValueOf(sites, 35, "ha_last_outage_low_seconds" + labels)), 9, 0.1);
  EXPECT_NEAR(std::stod(ValueOf(sites, 35, "ha_last_outage_high_seconds" + labels)), 15, 0.1);
}

TEST(Sites, OtherChecksExplainAndDoNotDecide) {
  Sites sites(TwoSites());
  Step(sites, Check(0, "home", "public"));
  Each(0, 10, 1, [&](double at) { Step(sites, Check(at, "home", "backend", kRefused)); });
  EXPECT_EQ(Up(sites, 10, "home"), "1");
  EXPECT_EQ(ValueOf(sites, 10, "site_check_up{target_site=\"home\",check=\"backend\"}"), "0");
  EXPECT_EQ(ValueOf(sites, 10,
                    "site_check_failure_info{target_site=\"home\",check=\"backend\","
                    "reason=\"connect_refused\"}"),
            "1");
}

TEST(Sites, ARejectedRequestProvesNothing) {
  Sites sites(TwoSites());
  Each(0, 20, 1, [&](double at) { Step(sites, Check(at, "home", "public", Reason::kDenied)); });
  EXPECT_EQ(Up(sites, 20, "home"), "");
  EXPECT_EQ(ValueOf(sites, 20, "site_check_up{target_site=\"home\",check=\"public\"}"), "");
}

// The file may be out of date, while users trust the site. An expired certificate is one for everybody.
TEST(Sites, ACertificateOutsideTheCaFileProvesNothing) {
  for (auto& [reason, by_ca_file, up] :
       std::vector<std::tuple<Reason, bool, std::string>>{{Reason::kCertificateUntrusted, true, ""},
                                                          {Reason::kCertificateSelfSigned, true, ""},
                                                          {Reason::kCertificateUntrusted, false, "0"},
                                                          {Reason::kCertificateExpired, true, "0"}}) {
    for (bool trusted_before : {true, false}) {
      Sites sites(TwoSites());
      if (trusted_before) Step(sites, Check(-1, "cloud", "public"));
      for (double at = 0; at < 5; ++at) {
        SiteEvidence e = Check(at, "home", "public", reason);
        ResultIn(e).by_ca_file = by_ca_file;
        Step(sites, e);
      }
      // The host's CA certificates may be old, or lack one that users have.
      EXPECT_EQ(Up(sites, 5, "home"), trusted_before || reason == Reason::kCertificateExpired ? up : "")
          << ReasonName(reason);
    }
  }
}

// A CDN serves all clients, and the site accepts only the CDN. A site that has responded before is down nevertheless,
// because the CDN's cache will not last long.
TEST(Sites, ASiteThatAcceptsOnlyItsProxyIsUnknown) {
  for (bool responded : {false, true}) {
    Sites sites(TwoSites());
    if (responded) Step(sites, Check(0, "home", "public"));
    Each(1, 40, 2, [&](double at) {
      for (auto* r : {"a", "b", "c"}) Step(sites, Path(at, r, "foreign"));
      Step(sites, Check(at + 0.1, "home", "public", kSilent));
    });
    EXPECT_EQ(Up(sites, 40, "home"), responded ? "0" : "");
    EXPECT_EQ(Up(sites, 40, "all"), "1");
  }
}

const std::string kAnchors = "anchors: [{name: x, ping: 10.0.0.7}, {name: y, ping: 10.0.0.8}]\n";

TEST(Sites, NoSiteIsDownWhileAllAnchorsTimeOut) {
  Sites sites(TwoSites(kAnchors));
  auto all = [&](double at, bool cut) {
    for (auto* anchor : {"x", "y"}) Step(sites, Anchor(at, anchor, !cut));
    for (auto* site : {"home", "cloud"}) Step(sites, Check(at + 0.1, site, "public", cut ? kSilent : Reason::kPassed));
  };
  Each(0, 10, 1, [&](double at) { all(at, false); });
  Each(10, 60, 1.5, [&](double at) { all(at, true); });
  EXPECT_EQ(ValueOf(sites, 60, "site_observer_isolated"), "1");
  EXPECT_EQ(ValueOf(sites, 60, "ha_outages_total{service=\"site\",scope=\"home\"}"), "0");
  EXPECT_EQ(Up(sites, 60, "home"), "");
  Each(61, 65, 1, [&](double at) { all(at, false); });
  EXPECT_EQ(Up(sites, 65, "home"), "1");
  EXPECT_EQ(ValueOf(sites, 65, "ha_outages_total{service=\"site\",scope=\"home\"}"), "0");
}

TEST(Sites, OneRespondingAnchorMakesATimeoutCount) {
  Sites sites(TwoSites(kAnchors));
  Each(0, 20, 1.5, [&](double at) {
    Step(sites, Anchor(at, "x", true));
    Step(sites, Anchor(at, "y", false));
    Step(sites, Check(at + 0.1, "home", "public", at < 5 ? Reason::kPassed : kSilent));
  });
  EXPECT_EQ(Up(sites, 20, "home"), "0");
}

// Otherwise, an anchor that was retired years ago could hide the failure of a site.
TEST(Sites, ARetiredAnchorHidesNoOutage) {
  Sites sites(TwoSites("anchors: [{name: x, ping: 10.0.0.7}]\n"));
  Each(0, 100, 1.5, [&](double at) {
    Step(sites, Anchor(at, "x", false));
    Step(sites, Check(at, "cloud", "public"));
    Step(sites, Check(at + 0.1, "home", "public", at < 80 ? Reason::kPassed : kSilent));
  });
  EXPECT_EQ(Up(sites, 100, "home"), "0");
}

TEST(Sites, AllClientsAreServedOnlyIfEveryRespondingResolverLeadsToAHealthySite) {
  struct Case {
    std::string what;
    Reason b;
    std::string b_leads, up;
  };
  for (const Case& c :
       {Case{"all well", Reason::kPassed, "home", "1"}, Case{"one leads to a dead site", kRefused, "home", "0"},
        Case{"one is silent: clients ask another", Reason::kNoReply, "", "1"},
        Case{"one leads nowhere", Reason::kDnsNoAddress, "none", "0"}}) {
    SCOPED_TRACE(c.what);
    Sites sites(TwoSites());
    Each(0, 20, 1, [&](double at) {
      Step(sites, Path(at, "a", "home"));
      Step(sites, Path(at + 0.1, "b", c.b_leads, c.b));
      Step(sites, Path(at + 0.2, "c", "home"));
    });
    EXPECT_EQ(Up(sites, 20, "all"), c.up);
    EXPECT_EQ(ValueOf(sites, 20, "ha_active{service=\"site\",scope=\"all\",holder=\"home\"}"), "1");
  }
}

TEST(Sites, ResolverTimeoutsCountOnceAllResolversTimeOut) {
  Sites sites(TwoSites());
  Each(0, 10, 1, [&](double at) {
    for (auto* r : {"a", "b", "c"}) Step(sites, Path(at, r, "home"));
  });
  Each(10, 30, 2, [&](double at) {
    for (auto* r : {"a", "b", "c"}) Step(sites, Path(at, r, ""));
  });
  EXPECT_EQ(Up(sites, 30, "all"), "0");
}

// One complete outage: home fails at 100 s, the record changes at 130 s and the caches follow. Home recovers at 300 s,
// and the record returns to it.
class Failover : public testing::Test {
 protected:
  // Polls everything at `at`. Each cache follows the record after its own delay.
  void Look(double at) {
    const bool home_works = at < 100 || at >= 300;
    const Reason home = home_works ? Reason::kPassed : kRefused;
    for (auto* check : {"public", "provider"}) {
      Step(sites_, Check(at, "home", check, home));
      Step(sites_, Check(at, "cloud", check));
    }
    auto leads = [&](double late) { return at < 130 + late || at >= 330 + late ? "home" : "cloud"; };
    Step(sites_, Path(at + 0.1, "record", leads(0)));
    const std::pair<std::string, double> caches[] = {{"a", 3}, {"b", 10}, {"c", 19}};
    for (auto& [resolver, late] : caches) {
      const std::string to = leads(late);
      Step(sites_, Path(at + 0.2, resolver, to, to == "home" ? home : Reason::kPassed));
    }
  }
  void RunUntil(double end) {
    for (; at_ < end; ++at_) Look(at_);
  }
  SiteMode Mode(double at) { return sites_.Snapshot(NowAt(at)).mode; }
  std::string Value(const std::string& series) { return ValueOf(sites_, at_, series); }

  Sites sites_{TwoSites()};
  double at_ = 0;
};

TEST_F(Failover, IsFollowedFromTheFirstFailureToTheReturn) {
  RunUntil(100);
  EXPECT_EQ(Mode(100), SiteMode::kNormal);
  EXPECT_EQ(Value("site_failover_expected_timestamp_seconds{target_site=\"home\"}"), "");
  RunUntil(120);
  EXPECT_EQ(Mode(120), SiteMode::kFailingOver);
  EXPECT_NEAR(std::stod(Value("site_failover_expected_timestamp_seconds{target_site=\"home\"}")), kOrigin + 131, 0.1);
  RunUntil(200);
  EXPECT_EQ(Mode(200), SiteMode::kTakeover);
  EXPECT_EQ(Value("ha_failovers_total{service=\"site\",scope=\"all\",kind=\"failover\"}"), "1");
  EXPECT_EQ(Value("ha_active{service=\"site\",scope=\"all\",holder=\"cloud\"}"), "1");
  auto phase = [&](const std::string& name) {
    return std::stod(Value("site_failover_phase_timestamp_seconds{phase=\"" + name + "\"}")) - kOrigin;
  };
  EXPECT_NEAR(phase("first_failure"), 99.5, 0.6);
  EXPECT_NEAR(phase("declared"), 102, 0.1);
  EXPECT_NEAR(phase("dns_flip"), 130.1, 0.1);
  EXPECT_NEAR(phase("restored"), 149, 0.7);
  EXPECT_NEAR(std::stod(Value("site_failover_propagation_seconds{resolver=\"c\"}")), 19, 0.2);
  // The last clients were without the service from 100 to 149.
  EXPECT_NEAR(std::stod(Value("ha_last_outage_seconds{service=\"site\",scope=\"all\"}")), 49, 1);
  EXPECT_NEAR(std::stod(Value("ha_last_outage_seconds{service=\"site_path\",scope=\"a\"}")), 33, 1);
  RunUntil(335);
  EXPECT_EQ(Mode(335), SiteMode::kFailback);
  RunUntil(400);
  EXPECT_EQ(Mode(400), SiteMode::kNormal);
  EXPECT_EQ(Value("ha_failovers_total{service=\"site\",scope=\"all\",kind=\"switchover\"}"), "1");
  EXPECT_EQ(Value("site_failbacks_total"), "1");
  EXPECT_EQ(Value("site_failovers_unexpected_total{target_site=\"cloud\"}"), "0");
  EXPECT_EQ(Value("ha_split_brain{service=\"site\",scope=\"all\"}"), "0");
}

TEST_F(Failover, SurvivesARestartInTheMiddle) {
  RunUntil(120);
  const std::string facts = sites_.Save(NowAt(120));
  Sites next(TwoSites());
  ASSERT_TRUE(next.Restore(facts, NowAt(125)).ok());
  std::swap(sites_, next);
  at_ = 125;
  RunUntil(200);
  const std::string labels = "{service=\"site\",scope=\"all\"}";
  EXPECT_LE(std::stod(Value("ha_last_outage_low_seconds" + labels)), 49);
  EXPECT_GE(std::stod(Value("ha_last_outage_high_seconds" + labels)), 49);
  EXPECT_NEAR(std::stod(Value("ha_last_outage_seconds" + labels)), 49, 1);
}

// The failover has ended before the restart.
TEST_F(Failover, ItsPhasesSurviveARestart) {
  RunUntil(200);
  auto phases = [&] {
    std::string text;
    for (auto* phase : {"first_failure", "declared", "dns_flip", "restored"})
      text += Value("site_failover_phase_timestamp_seconds{phase=\"" + std::string(phase) + "\"}") + " ";
    return text + Value("site_failover_propagation_seconds{resolver=\"c\"}");
  };
  const std::string before = phases(), facts = sites_.Save(NowAt(200));
  EXPECT_EQ(before.find("  "), before.npos) << before;
  sites_ = Sites(TwoSites());
  ASSERT_TRUE(sites_.Restore(facts, NowAt(210)).ok());
  EXPECT_EQ(phases(), before);
}

TEST_F(Failover, DatesOnlyTheResolversThatWereSeenToFollow) {
  RunUntil(200);
  SitesOptions renamed = TwoSites();
  renamed.resolvers.back().name = "d";
  sites_.Configure(renamed);
  Step(sites_, Path(200, "d", "cloud"));
  EXPECT_NE(Value("site_failover_propagation_seconds{resolver=\"b\"}"), "");
  EXPECT_EQ(Value("site_failover_propagation_seconds{resolver=\"c\"}"), "");
  EXPECT_EQ(Value("site_failover_propagation_seconds{resolver=\"d\"}"), "");
}

// Clients lost nothing when the record returned, so nothing was restored either.
TEST_F(Failover, DoesNotIncludeALaterOutage) {
  RunUntil(400);
  auto all = [&](double begin, double end, Reason home) {
    Each(begin, end, 1, [&](double at) {
      for (auto* r : {"a", "b", "c"}) Step(sites_, Path(at, r, "home", home));
    });
    at_ = end;
  };
  all(400, 410, kRefused);
  all(410, 420, Reason::kPassed);
  EXPECT_EQ(Value("ha_outages_total{service=\"site\",scope=\"all\"}"), "2");
  EXPECT_EQ(Value("site_failover_phase_timestamp_seconds{phase=\"restored\"}"), "");
}

constexpr char kUnexpectedChanges[] = "site_failovers_unexpected_total{target_site=\"cloud\"}";

// Both sites pass their checks, and the record names the destination.
void WatchHealthySites(Sites& sites, double begin, double end, const std::string& destination) {
  Each(begin, end, 1, [&](double at) {
    for (auto* site : {"home", "cloud"})
      for (auto* check : {"public", "provider"}) Step(sites, Check(at, site, check));
    for (auto* resolver : {"record", "a", "b", "c"}) Step(sites, Path(at + 0.1, resolver, destination));
  });
}

TEST(Sites, AChangeOfTheRecordWithoutAReasonIsUnexpected) {
  Sites sites(TwoSites());
  WatchHealthySites(sites, 0, 59, "home");
  WatchHealthySites(sites, 60, 90, "cloud");
  EXPECT_EQ(ValueOf(sites, 90, kUnexpectedChanges), "1");
  EXPECT_EQ(ValueOf(sites, 90, "ha_failovers_total{service=\"site\",scope=\"all\",kind=\"switchover\"}"), "1");
}

// The exporter has booted with home, and only now sees what the provider did about the reboot.
TEST(Sites, AChangeOfTheRecordSoonAfterTheStartIsNotUnexpected) {
  Sites sites(TwoSites());
  WatchHealthySites(sites, 0, 19, "home");
  WatchHealthySites(sites, 20, 49, "cloud");
  EXPECT_EQ(ValueOf(sites, 49.5, kUnexpectedChanges), "0");

  WatchHealthySites(sites, 50, 79, "home");
  WatchHealthySites(sites, 80, 90, "cloud");
  EXPECT_EQ(ValueOf(sites, 90, kUnexpectedChanges), "1");
}

// The exporter was frozen with home. Either the record or the provider's check can be its first observation afterwards.
TEST(Sites, AChangeOfTheRecordWhileTheExporterWasFrozenIsNotUnexpected) {
  for (const bool record_first : {false, true}) {
    Sites sites(TwoSites());
    WatchHealthySites(sites, 0, 100, "home");
    if (record_first) Step(sites, Path(299, "record", "cloud"));
    WatchHealthySites(sites, 300, 330, "cloud");
    EXPECT_EQ(ValueOf(sites, 330, kUnexpectedChanges), "0") << record_first;
  }
}

// The exporter is in home, which it reaches all the while. The provider does not.
TEST(Sites, AChangeOfTheRecordWhileTheOwnNetworkWasDownIsNotUnexpected) {
  Sites sites(TwoSites("anchors: [{name: outside, tcp: '192.0.2.53:53'}]\nobserver_site: home\n"));
  const auto observe = [&](double begin, double end, const std::string& destination) {
    Each(begin, end, 2, [&](double at) {
      const bool is_connected = !destination.empty();
      for (auto* check : {"public", "provider"}) {
        Step(sites, Check(at, "home", check));
        Step(sites, Check(at, "cloud", check, is_connected ? Reason::kPassed : Reason::kConnectTimeout));
      }
      for (auto* resolver : {"record", "a", "b", "c"}) Step(sites, Path(at + 0.1, resolver, destination));
      Step(sites, Anchor(at + 0.2, "outside", is_connected));
    });
  };
  observe(0, 30, "home");
  observe(32, 270, "");
  observe(272, 380, "cloud");
  EXPECT_EQ(ValueOf(sites, 381, kUnexpectedChanges), "0");

  observe(382, 600, "home");
  observe(602, 630, "cloud");
  EXPECT_EQ(ValueOf(sites, 631, kUnexpectedChanges), "1");
}

// Home passes the provider's check without its database, so the record returns too early.
TEST(Sites, AMoveToASiteThatIsDownIsNoSwitchover) {
  Sites sites(TwoSites());
  Each(0, 120, 1, [&](double at) {
    const Reason home = at < 90 ? Reason::kStatus : Reason::kPassed;
    Step(sites, Check(at, "home", "public", home));
    Step(sites, Check(at, "cloud", "public"));
    for (auto* r : {"record", "a", "b", "c"})
      Step(sites, at < 30 ? Path(at + 0.1, r, "cloud") : Path(at + 0.1, r, "home", home));
  });
  EXPECT_EQ(ValueOf(sites, 120, "ha_failovers_total{service=\"site\",scope=\"all\",kind=\"failover\"}"), "1");
  EXPECT_EQ(ValueOf(sites, 120, "ha_failovers_total{service=\"site\",scope=\"all\",kind=\"switchover\"}"), "0");
}

// A filter admits the provider but not the exporter, or this host cannot resolve the provider's URL.
TEST(Sites, AProviderCheckThatProvesNothingExpectsNoFailover) {
  const std::string expected = "site_failover_expected_timestamp_seconds{target_site=\"home\"}";
  for (auto& answer :
       std::map<Reason, int>{{Reason::kStatus, 403}, {Reason::kNameTimeout, 0}, {Reason::kNoAnswer, 0}}) {
    Sites sites(TwoSites());
    Each(0, 60, 5, [&](double at) {
      Step(sites, Check(at, "home", "public"));
      SiteEvidence provider = Check(at, "home", "provider", answer.first);
      ResultIn(provider).status = answer.second;
      Step(sites, provider);
      Step(sites, Path(at, "record", "home"));
    });
    EXPECT_EQ(ValueOf(sites, 60, expected).empty(), answer.first != Reason::kNoAnswer) << ReasonName(answer.first);
  }
}

// Weighted DNS returns the sites in turn. Each has its share of the clients, so there is no switchover.
TEST(Sites, SitesThatDnsReturnsInTurnAreAllActive) {
  Sites sites(TwoSites());
  auto changes = [&](double at) {
    return ValueOf(sites, at, "ha_failovers_total{service=\"site\",scope=\"all\",kind=\"switchover\"}");
  };
  std::string before;
  Each(0, 1200, 5, [&](double at) {
    for (auto* site : {"home", "cloud"}) Step(sites, Check(at, site, "public"));
    for (auto* r : {"record", "a", "b", "c"})
      Step(sites, Path(at + 0.1, r, static_cast<int>(at) / 60 % 2 == 0 ? "home" : "cloud"));
    if (at == 600) before = changes(at + 1);
  });
  EXPECT_EQ(changes(1200), before);
  EXPECT_EQ(sites.Snapshot(NowAt(1200)).mode, SiteMode::kNormal);
  EXPECT_EQ(ValueOf(sites, 1200, "site_dns_active{record=\"shop.example\",resolver=\"a\",target_site=\"mixed\"}"), "1");
  EXPECT_EQ(ValueOf(sites, 1200, "ha_active{service=\"site\",scope=\"all\",holder=\"home\"}"), "0");
}

TEST(Sites, ATieDoesNotChangeTheActiveSite) {
  Sites sites(TwoSites(""));
  for (auto* r : {"a", "b"}) Step(sites, Path(0, r, "home"));
  Step(sites, Path(1, "b", "cloud"));
  EXPECT_EQ(ValueOf(sites, 1, "ha_failovers_total{service=\"site\",scope=\"all\",kind=\"switchover\"}"), "0");
}

// A resolver's cache of a record that leads to home, and from `flip` on to the cloud. Other clients also query it, so a
// poll may find an entry that is already old.
struct Cache {
  double ttl, until = 0;
  std::string site = "home";

  void Ask(double at, double flip, double luck) {
    if (at < until) return;
    const double fetched = std::max(until, at - ttl * luck);
    site = fetched < flip ? "home" : "cloud";
    until = fetched + ttl;
  }
};

// Two resolvers follow a record that changes from one healthy site to another. Some cache it beyond its TTL, and the
// polls come at random times.
TEST(Split, IsNeverReportedForACleanSwitchover) {
  std::mt19937 random(1);
  auto between = [&](double low, double high) { return std::uniform_real_distribution<double>(low, high)(random); };
  const SitesOptions options = TwoSites();
  for (int run = 0; run < 10'000; ++run) {
    Sites sites(options);
    const double flip = between(10, 60);
    std::map<double, std::string> looks;  // The resolver that is polled at each time.
    std::map<std::string, Cache> caches;
    for (auto* r : {"a", "b"}) {
      looks[between(0, 5)] = r;
      const double kind = between(0, 1);
      caches[r].ttl = kind < 0.5 ? 20 : kind < 0.95 ? between(20, 60) : 300;
      caches[r].until = between(0, caches[r].ttl);
    }
    for (auto* site : {"home", "cloud"}) Step(sites, Check(0, site, "public"));
    const double end = std::max({flip, caches["a"].until, caches["b"].until}) + 80;
    while (looks.begin()->first < end) {
      auto node = looks.extract(looks.begin());
      const double at = node.key();
      Cache& cache = caches[node.mapped()];
      cache.Ask(at, flip, between(0, 1));
      Step(sites, Path(at, node.mapped(), cache.site, Reason::kPassed, static_cast<uint32_t>(cache.until - at)));
      ASSERT_FALSE(sites.IsSplit(At(at + 0.1))) << "run " << run << " at " << at;
      node.key() = at + between(4.9, 5.2);
      looks.insert(std::move(node));
    }
  }
}

TEST(Split, IsReportedWhenResolversDisagreeLongerThanTheirTtl) {
  for (uint32_t ttl : {5u, 20u, 300u}) {
    Sites sites(TwoSites());
    for (auto* site : {"home", "cloud"}) Step(sites, Check(0, site, "public"));
    Each(0, ttl + 20, 5, [&](double at) {
      Step(sites, Path(at, "a", "home", Reason::kPassed, ttl));
      Step(sites, Path(at, "b", "cloud", Reason::kPassed, 5));
      EXPECT_EQ(sites.IsSplit(At(at + 0.1)), at > ttl + 10.1) << at << " with TTL " << ttl;
    });
  }
}

// Silence over IPv6 may only mean that the exporter's host has no IPv6.
TEST(Reachability, SilenceOverIpv6CountsOnceSomethingHasRespondedOverIt) {
  const SitesOptions options = TwoSites("anchors: [{name: four, ping: 10.0.0.7}, {name: six, ping: '2001:db8::7'}]\n");
  const CheckLook silent{"home", "public", ResultFor(Reason::kConnectTimeout), "2001:db8::1"};
  for (const bool by_anchor : {true, false}) {
    Reachability reachability;
    reachability.Configure(options);
    reachability.Observe(AnchorLook{"four", true});
    reachability.Observe(AnchorLook{"six", false});
    EXPECT_EQ(reachability.Observe(silent, {}), Result::kVoid);

    const int revision = reachability.saved_revision();
    if (by_anchor)
      reachability.Observe(AnchorLook{"six", true});
    else
      reachability.Observe(CheckLook{"cloud", "public", ResultFor(Reason::kConnectRefused), "2001:db8::2"}, {});
    EXPECT_EQ(reachability.Observe(silent, {}), Result::kFail) << by_anchor;
    reachability.Observe(AnchorLook{"six", true});
    EXPECT_EQ(reachability.saved_revision(), revision + 1) << "only the first response changes the state file";
  }
}

}  // namespace verdict_test
