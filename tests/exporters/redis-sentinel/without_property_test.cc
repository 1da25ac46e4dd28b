// Compares each forecast with what happens in a simulation of that failure.
#include <gtest/gtest.h>

#include "exporters/redis-sentinel/forecast/forecast.h"
#include "exporters/redis-sentinel/page/page.h"
#include "tests/exporters/redis-sentinel/watcher.h"

namespace without_property_test {

constexpr double kFailure = 20, kEnd = 60;

struct Setting {
  std::string name;
  std::function<void(SimulatedSite&)> before;
};

std::vector<Setting> Settings() {
  return {
      {"all is well", [](auto&) {}},
      {"a Sentinel is dead", [](auto& s) { s.sentinels[2].alive = false; }},
      {"a replica is dead", [](auto& s) { s.nodes[2].alive = false; }},
      {"the other Sentinels are dead", [](auto& s) { s.sentinels[1].alive = s.sentinels[2].alive = false; }},
      {"no replica may be promoted", [](auto& s) { s.nodes[1].priority = s.nodes[2].priority = 0; }},
      {"one replica may be promoted", [](auto& s) { s.nodes[2].priority = 0; }},
      {"only one node is there", [](auto& s) { s.nodes[1].alive = s.nodes[2].alive = false; }},
  };
}

bool Fails(const Forecast& forecast, const std::string& part, const std::string& address) {
  return forecast.by == "part" ? forecast.gone == part
                               : forecast.by == "machine" && address.starts_with(forecast.gone + ":");
}

void SwitchOff(const Forecast& forecast, SimulatedSite& site) {
  for (auto& node : site.nodes)
    if (Fails(forecast, node.address, node.address)) node.alive = false;
  for (auto& sentinel : site.sentinels)
    if (Fails(forecast, SentinelPart(sentinel.address), sentinel.address)) sentinel.alive = false;
}

// Whether clients could write without a gap, and whether they can write at the end.
std::pair<bool, bool> WhatHappens(const Setting& setting, const Forecast& forecast) {
  SimulatedSite site;
  bool always = true;
  for (double t = 0; t < kEnd; t += kTick) {
    if (t < kTick / 2) setting.before(site);
    if (std::abs(t - kFailure) < kTick / 2) SwitchOff(forecast, site);
    site.Tick(t);
    always = always && site.Writable();
  }
  return {always, site.Writable()};
}

TEST(RedisWithout, ForecastsMatchTheSimulation) {
  int forecasts = 0, unknown = 0;
  for (auto& setting : Settings()) {
    SimulatedSite site;
    setting.before(site);
    Watcher watcher(site, {}, 1);
    for (double t = 0; t < kFailure; t += kTick) {
      site.Tick(t);
      watcher.Tick(t);
    }
    ASSERT_NE(watcher.set(), nullptr);
    for (auto& forecast : ForecastsOf(watcher.set()->Snapshot(NowAt(kFailure)))) {
      const auto [always, in_the_end] = WhatHappens(setting, forecast);
      const std::string name =
          setting.name + ", without " + std::string(forecast.by) + " " + forecast.gone + ": " + forecast.why;
      ++forecasts;
      switch (forecast.after) {
        case After::kWorks:
          EXPECT_TRUE(always) << name;
          break;
        case After::kTakesOver:
          EXPECT_TRUE(!always && in_the_end) << name;
          break;
        case After::kByHand:
        case After::kDown:
          EXPECT_FALSE(in_the_end) << name;
          break;
        case After::kUnknown:
          ++unknown;
      }
    }
  }
  EXPECT_GT(forecasts, 60);
  EXPECT_LT(unknown, forecasts / 20);
}

}  // namespace without_property_test
