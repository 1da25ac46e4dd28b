#include <gtest/gtest.h>

#include "tests/exporters/pihole/replay.h"

// What the verdict keeps over a reload and a restart, besides outages.

namespace verdict_facts_test {

// A SID is a key: it is not for another host.
TEST(PiholesFacts, KeepsASeatForItsHostAlone) {
  auto options = ThreePiholes({"a"});
  options.piholes[0].api.url = "http://10.0.0.1";
  Piholes piholes(options);
  auto seat = [&](const std::string& url, const std::string& sid) {
    Feed(piholes, {{"seat a", At(0), At(0)}, "a", SeatLook{url, sid}});
  };
  seat("http://10.0.0.1", "sesame");
  EXPECT_EQ(piholes.sid("a"), "sesame");
  const std::string facts = piholes.Save(NowAt(1));
  auto moved = options;
  moved.piholes[0].api.url = "http://10.0.0.2";
  piholes.Configure(moved);
  EXPECT_EQ(piholes.sid("a"), "");
  seat("http://10.0.0.2", "another");
  seat("http://10.0.0.1", "");  // the eye before this one leaves late
  EXPECT_EQ(piholes.sid("a"), "another");
  seat("http://10.0.0.2", "");
  EXPECT_EQ(piholes.sid("a"), "");
  for (auto& [o, sid] : {std::pair(options, "sesame"), std::pair(moved, "")}) {
    Piholes next(o);
    ASSERT_TRUE(next.Restore(facts, NowAt(2)).ok());
    EXPECT_EQ(next.sid("a"), sid);
  }
}

TEST(PiholesFacts, SinceWhenPiholesDifferSurvivesARestart) {
  auto settings = [](double at, const std::string& pihole, std::uint64_t list) {
    auto e = Api(at, pihole, ApiState::kOk);
    auto snapshot = std::make_shared<ApiSnapshot>();
    ConfigItems items{{"lists", {list, {list}}}};
    snapshot->config = {std::make_shared<const ConfigItems>(items), At(at),
                        std::chrono::minutes(5)};
    std::get<ApiLook>(e.seen).snapshot = snapshot;
    return e;
  };
  const std::string since = "pihole_config_drift_since_timestamp_seconds"
                            "{pihole=\"b\",component=\"lists\",reference=\"a\"}";
  Piholes piholes(ThreePiholes({"a", "b"}));
  Feed(piholes, settings(0, "a", 1));
  const int before = piholes.saved_revision();
  Feed(piholes, settings(10, "b", 2));
  EXPECT_GT(piholes.saved_revision(), before);
  EXPECT_EQ(ValueOf(piholes, 11, since), "1700000010");
  Piholes next(ThreePiholes({"a", "b"}));
  ASSERT_TRUE(next.Restore(piholes.Save(NowAt(20)), NowAt(600)).ok());
  EXPECT_EQ(ValueOf(next, 600, since), "");
  Feed(next, settings(600, "a", 1));
  Feed(next, settings(610, "b", 2));
  EXPECT_EQ(ValueOf(next, 611, since), "1700000010");
}

// Either failure is unknown for a Pi-hole that has never served the exporter.
TEST(PiholesFacts, ARestartDoesNotSilenceTheOutageOfAPiholeThatServedBefore) {
  const Outcomes all_blocked{{"resolve", ProbeOutcome::kBlocked}, {"uncached", ProbeOutcome::kBlocked}};
  const auto at_address = [](const std::string& dns) {
    return Piholes(PiholesFrom("piholes: [{name: a, dns: " + dns + ", api: {url: 'http://10.0.0.2'}}]").value());
  };
  Piholes first = at_address("10.0.0.2");
  Feed(first, Api(0, "a", ApiState::kOk, Blocking::kEnabled));
  const std::string never_served = first.Save(NowAt(0));
  const int revision = first.saved_revision();
  Feed(first, Dns(1, "a"));
  EXPECT_GT(first.saved_revision(), revision);
  const std::string served = first.Save(NowAt(2));
  first.Configure(at_address("10.0.0.3").options());
  const std::string reloaded = first.Save(NowAt(2));
  for (const Outcomes& failure : {all_blocked, Each(ProbeOutcome::kTimeout)}) {
    const auto up_after = [&](const std::string& saved, const std::string& dns) {
      Piholes next = at_address(dns);
      EXPECT_TRUE(next.Restore(saved, NowAt(10)).ok());
      Feed(next, Api(10, "a", ApiState::kOk, Blocking::kEnabled));
      for (double at : {11, 12, 13}) Feed(next, Dns(at, "a", failure));
      return ValueOf(next, 14, "ha_service_up{service=\"dns\",scope=\"all\"}");
    };
    EXPECT_EQ(up_after(served, "10.0.0.2"), "0");
    EXPECT_EQ(up_after(served, "10.0.0.3"), "") << "this is another server";
    EXPECT_EQ(up_after(reloaded, "10.0.0.3"), "") << "a reload does not make it the same";
    EXPECT_EQ(up_after(never_served, "10.0.0.2"), "");
  }
}

}  // namespace verdict_facts_test
