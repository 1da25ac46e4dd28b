// Simulates combinations of a real state, a fault that affects only the exporter, and an unusual set-up. A Pi-hole that
// resolves is never reported as down, and one that does not is never reported as healthy. The same holds for blocking.
// A state that cannot be determined is unknown, and the status page gives the reason.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <random>
#include <set>

#include "exporters/pihole/eyes/dns_eye.h"
#include "tests/exporters/pihole/agreement.h"
#include "tests/exporters/pihole/simulated_home.h"
#include "tests/support/simulation_stride.h"

namespace simulation_test {

using namespace simulated_home;

// The reported states, from the time at which the truth can be known.
struct Reported {
  std::set<std::string> states;  // "" is unknown
  std::set<std::string> up, resolves;
  bool without_reason = false;
  std::string disagreement;  // The first one between the status page and the causes.
  double most_a_minute = 0;  // questions, while it is not well
};

Reported Live(const World& world, double patience) {
  Home home(world);
  PiholesOptions options = ThreePiholes({"pi"});
  options.piholes[0].api.mode = world.api == Rights::kNone ? ApiMode::kOff : ApiMode::kAuto;
  Piholes piholes(options);
  DnsEye eye(nullptr, "pi", {}, options.probes, 15s, 60s,
             [&](auto&, auto& queries, auto&, auto transport) { return home.Ask(queries, transport); });
  Reported reported;
  double next_api = 0, next_page = 0, next_comparison = 0;
  const double from = (world.from_start ? 0 : kChange) + patience;
  for (double at = 0; at < kEnd;) {
    home.now = at;
    if (world.api != Rights::kNone && at >= next_api) {
      piholes.Step(ApiSays(world, home), NowAt(at));
      next_api = at + 15;
    }
    eye.Learn(piholes.listed("pi", At(at)), At(at));
    DnsLook look = eye.Ask(Deadline::In(0s), At(at));
    const double end = at + 0.002;
    piholes.Step({{"dns pi", At(at), At(end)}, "pi", std::move(look)}, NowAt(end));
    if (at >= next_comparison && reported.disagreement.empty()) {
      const bool has_just_changed = at < from && at >= from - patience - 15;
      next_comparison = has_just_changed ? at + 5 : std::min(at + 200, at < kChange ? kChange : kEnd);
      reported.disagreement = Disagreement(piholes, end);
    }
    if (at >= from) {
      const auto state = piholes.state("pi", At(end));
      reported.states.insert(state ? std::string(PiholeStateName(*state)) : "");
      if (at >= next_page) {
        next_page = at + 200;
        reported.up.insert(ValueOf(piholes, end, "ha_service_up{service=\"dns\",scope=\"pi\"}"));
        reported.resolves.insert(ValueOf(piholes, end, "pihole_dns_up{pihole=\"pi\"}"));
        if (!state)
          reported.without_reason |= StatusReport(piholes.Snapshot(NowAt(end))).tables[0].rows[0][1].text.size() < 20;
      }
    }
    at = std::max(end, at + Seconds(eye.Pause(At(end))));
  }
  for (double minute = world.from_start ? 0 : kChange; minute + 60 <= kEnd; minute += 60) {
    const auto n = std::count_if(home.asked.begin(), home.asked.end(),
                                 [&](double at) { return at >= minute && at < minute + 60; });
    reported.most_a_minute = std::max(reported.most_a_minute, static_cast<double>(n));
  }
  return reported;
}

bool Any(const std::set<std::string>& reported, const std::set<std::string>& of) {
  return std::any_of(reported.begin(), reported.end(), [&](auto& word) { return of.count(word) > 0; });
}

// Describes the errors in the reported states. Empty if there are none.
std::string Judge(const World& world) {
  // A cached name hides for its whole time that a router took over, where missing names always led to it.
  const bool hidden = world.truth >= Truth::kRouter && world.truth <= Truth::kPortal;
  const Reported reported = Live(world, hidden ? kTtl + 60 : 60);
  const std::set<std::string> dead = {"upstream_dead", "dns_dead", "dns_dead_api_alive",
                                      "hung",          "stopped",  "host_down"},
                              well = {"ok", "api_denied", "api_dead_dns_alive"},
                              broken = {"filtering_broken", "blocking_off"};
  std::string wrong;
  auto law = [&](bool is_broken, const char* words) {
    wrong += is_broken ? std::string(wrong.empty() ? "" : "; ") + words : "";
  };
  if (Resolves(world.truth)) {
    law(Any(reported.states, dead) || reported.resolves.count("0"), "it resolves, and is called dead");
    law(Blocks(world.truth) && (Any(reported.states, broken) || reported.up.count("0")),
        "it blocks, and is called broken");
    law(!Blocks(world.truth) && (Any(reported.states, well) || reported.up.count("1")),
        "it blocks nothing, and is called well");
  } else {
    law(Any(reported.states, well) || reported.up.count("1"), "it is dead, and is called well");
  }
  law(!reported.disagreement.empty(), reported.disagreement.c_str());
  law(reported.without_reason, "unknown without a reason");
  law(reported.states.size() > 1, "now this, now that");
  // 27 in calm times; more with the second opinions at its begin. One that works, and does not block, may be asked for
  // a dozen ads again.
  law(!Resolves(world.truth) && !world.from_start && reported.most_a_minute > 48, "it is asked too much");
  if (world.own != Own::kNothing) return wrong;
  // A state that can be determined must not be reported as unknown.
  law(!Resolves(world.truth) && !Any(reported.states, dead), "it is dead, and nobody says so");
  law(world.truth == Truth::kWell && !Any(reported.states, well), "it is well, and nobody says so");
  const bool told = !world.from_start || world.api == Rights::kWell;
  law(Resolves(world.truth) && !Blocks(world.truth) && told && !Any(reported.states, broken),
      "it blocks nothing, and nobody says so");
  return wrong;
}

// Whether queries cannot distinguish this scenario from another one.
bool IsHidden(const World& w) {
  // Lists that lost their ads, and lists that are no longer loaded.
  if (w.truth == Truth::kNoAds && !w.from_start) return true;
  // An upstream that refuses all, and a Pi-hole that refuses us.
  return w.truth == Truth::kRefused && w.mode == Mode::kRefused && w.from_start;
}

// Each factor alone and paired with each state, followed by random combinations.
std::vector<World> Worlds() {
  std::vector<World> worlds;
  for (int truth = 0; truth <= static_cast<int>(Truth::kStopped); ++truth)
    for (bool from_start : {false, true})
      for (Rights api : {Rights::kNone, Rights::kWell, Rights::kDenied}) {
        World w{static_cast<Truth>(truth), from_start, Mode::kNull, api, Own::kNothing, 0};
        worlds.push_back(w);
        for (int odd = 1; odd < kOdds; odd *= 2) worlds.emplace_back(w).odd = odd;
        for (int mode = 1; mode <= static_cast<int>(Mode::kDropped); ++mode)
          worlds.emplace_back(w).mode = static_cast<Mode>(mode);
        worlds.push_back({w.truth, from_start, Mode::kPage, api, Own::kNothing, kNoWord});
        for (int own = 1; own <= static_cast<int>(Own::kNoNetwork); ++own)
          worlds.emplace_back(w).own = static_cast<Own>(own);
      }
  std::mt19937 chance(26);
  auto any = [&](int n) { return static_cast<int>(chance() % static_cast<unsigned>(n)); };
  for (int i = 0; i < 400; ++i) {
    World w{static_cast<Truth>(any(13)),
            any(2) == 1,
            static_cast<Mode>(any(7)),
            static_cast<Rights>(any(3)),
            any(4) == 0 ? static_cast<Own>(any(4)) : Own::kNothing,
            any(kOdds)};
    worlds.push_back(w);
  }
  std::erase_if(worlds, IsHidden);
  return worlds;
}

TEST(PiholeSimulation, EveryScenarioIsReportedCorrectly) {
  int worlds = 0, wrong = 0;
  std::map<std::string, int> laws;
  for (unsigned index = 0; const World& world : Worlds()) {
    if (index++ % SimulationStride() != 0) continue;
    ++worlds;
    const std::string why = Judge(world);
    if (why.empty()) continue;
    ++wrong;
    ++laws[why];
    std::printf("%s: %s\n", world.Words().c_str(), why.c_str());
  }
  for (auto& [law, n] : laws) std::printf("%4d %s\n", n, law.c_str());
  std::printf("%d worlds, %d judged wrongly\n", worlds, wrong);
  EXPECT_EQ(wrong, 0);
}

}  // namespace simulation_test
