// For any reports and any silent exporters, /service answers as whatif does, and less knowledge reassures no more.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <random>

#include "common/forecast/next_failure.h"
#include "common/pages/report_json.h"
#include "common/pages/service_page.h"
#include "common/verdict/words.h"
#include "exporters/sentinelctl/live/whatif.h"

namespace sentinelctl::map_test {

using testing::HasSubstr;

const Now kNow{Instant(), 1000};
// The pages would resolve names.
const std::map<std::string, std::string> kSites = {
    {"192.0.2.1", "north"}, {"192.0.2.2", "north"}, {"192.0.2.3", "south"}};
constexpr char kWarningSign[] = "\u26a0";

enum class State { kResponds, kSilent, kNeverResponded };

struct World {
  explicit World(unsigned seed) : random(seed) {
    const bool declares_machines = Any(3) > 0;
    for (const char* service : {"postgres", "redis", "site", "dns"}) {
      PeerReports& peer = peers.emplace_back(PeerReports{std::string(service) + "-exporter", service, "monitor"});
      peer.reports = {AnyReport(service)};
      if (declares_machines)
        for (auto& [machine, site] : kSites) peer.declared_machines.push_back({machine, site, {}, machine});
    }
    peers_of_peers.resize(peers.size());
  }

  unsigned Any(unsigned count) { return random() % count; }

  Forecast AnyForecast(const std::string& service, std::string_view by, const std::string& gone) {
    Forecast forecast{service, "main", by, gone, Any(3) > 0 ? After::kWorks : static_cast<After>(Any(5)), "Why."};
    if (forecast.after > After::kTakesOver) return forecast;
    const bool has_downtime = forecast.after == After::kTakesOver || Any(10) == 0;
    forecast.seconds = has_downtime ? 0.3 + Any(60) : 0;
    forecast.lost_seconds = forecast.after == After::kTakesOver ? 0.4 * Any(9) : 0;
    forecast.within_objectives = forecast.seconds < 50;
    forecast.preconditions = {{"rto", Tri(forecast.within_objectives), "Evidence."}};
    return forecast;
  }

  Report AnyReport(const std::string& service) {
    Report report;
    report.now = {Any(8) > 0 ? Grade::kGood : static_cast<Grade>(Any(4)), service, "", {}, ""};
    report.next = CardFor(Survival::kYes);
    std::set<std::string> sites;
    for (auto& [machine, site] : kSites) {
      if (Any(4) == 0) continue;
      Forecast part = AnyForecast(service, "part", "on-" + machine);
      Forecast whole = AnyForecast(service, "machine", machine);
      if (Any(6) == 0) whole.active_part = part.gone;
      part.machine = machine;
      part.site = whole.site = site;
      report.forecasts.insert(report.forecasts.end(), {part, whole});
      if (sites.insert(site).second) report.forecasts.push_back(AnyForecast(service, "site", site));
    }
    return report;
  }

  // Each exporter but the first may list one that the page does not.
  void AddPeersOfPeers() {
    for (std::size_t i = 1; i < peers.size(); ++i) {
      if (Any(2) > 0) continue;
      PeerState far{"http://far" + std::to_string(i)};
      Report report = AnyReport("redis");
      for (Forecast& forecast : report.forecasts) forecast.scope = "far";
      if (Any(3) > 0) far.response = std::make_shared<PeerReports>(PeerReports{"far", "far", "far", {report}});
      const PeerReports passed_on = ReadReportJson(ReportJson({}, {}, kNow, {far})).value();
      peers.at(i).peer_forecasts = passed_on.peer_forecasts;
      peers.at(i).silent_peers = passed_on.silent_peers;
      peers_of_peers.at(i) = {far};
    }
  }

  // Of a silent exporter, only its own services are remembered, and not those of its peers.
  bool IsRemembered(const std::vector<State>& states) const {
    for (std::size_t i = 0; i < states.size(); ++i) {
      const bool is_lost = states.at(i) == State::kSilent && !peers.at(i).peer_forecasts.empty();
      if (is_lost || states.at(i) == State::kNeverResponded) return false;
    }
    return true;
  }

  // The first exporter serves the page, so it always responds.
  std::vector<PeerState> Polled(const std::vector<State>& states) const {
    std::vector<PeerState> polled;
    for (std::size_t i = 1; i < peers.size(); ++i) {
      PeerReports brief = peers.at(i);
      DropPreconditions(brief.reports);
      polled.push_back({"http://" + brief.id, std::make_shared<PeerReports>(brief), kNow.unix_seconds});
      if (states.at(i) != State::kResponds) polled.back().error = "refused";
      if (states.at(i) == State::kNeverResponded) polled.back().response = nullptr;
    }
    return polled;
  }

  std::string Page(const std::vector<State>& states) const {
    DeclareMachines(peers.at(0).declared_machines);
    const std::string page = ServicePage(peers.at(0).reports, Polled(states), {peers.at(0).program}, false, kNow);
    DeclareMachines({});
    return page;
  }

  // What whatif has read after querying all exporters.
  Topology Queried(const std::vector<State>& states) const {
    Snapshot snapshot;
    for (std::size_t i = 0; i < peers.size(); ++i) {
      const PeerReports& peer = peers.at(i);
      if (states.at(i) != State::kResponds) {
        snapshot.gaps.push_back("refused");
        continue;
      }
      const std::vector<PeerState> polled = i == 0 ? Polled(states) : peers_of_peers.at(i);
      DeclareMachines(peer.declared_machines);
      AddReports(peer.id, ReadReportJson(ReportJson(peer.reports, {peer.program}, kNow, polled)).value(), snapshot);
    }
    DeclareMachines({});
    return Topology(std::move(snapshot));
  }

  std::mt19937 random;
  std::vector<PeerReports> peers;
  std::vector<std::vector<PeerState>> peers_of_peers;
};

// Returns "" if the page lacks `anchor`.
std::string Between(const std::string& page, const std::string& anchor, const std::string& begin,
                    const std::string& end) {
  const std::size_t at = page.find(anchor);
  if (at == page.npos) return "";
  const std::size_t from = page.find(begin, at) + begin.size();
  return page.substr(from, page.find(end, from) - from);
}

std::string AnchorOf(const std::string& name) { return (kSites.contains(name) ? "<h4>" : "<h3>Site ") + name; }

std::string ImpactOnMap(const std::string& page, const std::string& name) {
  return Between(page, AnchorOf(name), "If it fails: <div>", "</div>");
}

std::string ImpactInTable(const std::string& page, const std::string& name) {
  return Between(page, "<th scope=row>" + name + " <small>the whole", "<td>", "</td>");
}

// Returns the line of `impact` that names the service.
std::string LineOf(const std::string& impact, const std::string& service) {
  const std::size_t at = impact.find(service);
  if (at == impact.npos) return "";
  const std::size_t begin = impact.rfind("<br>", at);
  return impact.substr(0, at).substr(begin == impact.npos ? 0 : begin);
}

void ExpectAgreement(const std::string& impact, const Selection& selection) {
  const Result result = ResultOf(selection);
  EXPECT_EQ(impact.find(kWarningSign) == impact.npos, result == Result::kYes) << impact;
  const bool is_harmless = result == Result::kYes && std::ranges::all_of(selection.forecasts, HasNoImpact);
  EXPECT_EQ(impact == "<b>no impact</b>", is_harmless) << impact;
  if (result == Result::kUnknown) {
    EXPECT_THAT(impact, HasSubstr("unknown"));
  }
  for (const ReportedForecast& forecast : selection.forecasts) {
    const std::string line = LineOf(impact, ServiceText(forecast));
    EXPECT_EQ(line.empty(), HasNoImpact(forecast)) << impact;
    if (line.empty()) continue;
    EXPECT_THAT(line, HasSubstr(ImpactText(forecast)));
    if (forecast.lost_seconds > 0) {
      EXPECT_THAT(line, HasSubstr(RoundedUpInWords(*forecast.lost_seconds) + " of writes"));
    }
  }
}

TEST(MapAndWhatIf, AgreeAndAreNeverReassuredBySilence) {
  std::map<Result, int> results;
  int planned_yes = 0;
  for (unsigned seed = 0; seed < 300 && !HasFailure(); ++seed) {
    World world(seed);
    if (seed >= 200) world.AddPeersOfPeers();
    std::vector<State> states(world.peers.size(), State::kResponds);
    std::string before;
    // The peers fall silent one after the other.
    for (std::size_t silent = 0; silent < states.size(); ++silent) {
      if (silent > 0) states.at(1 + (seed + silent) % 3) = world.Any(3) > 0 ? State::kSilent : State::kNeverResponded;
      const std::string page = world.Page(states);
      const Topology topology = world.Queried(states);
      const bool remembers_all = world.IsRemembered(states);
      for (const std::string name : {"192.0.2.1", "192.0.2.2", "192.0.2.3", "north", "south"}) {
        SCOPED_TRACE("seed " + std::to_string(seed) + ", " + std::to_string(silent) + " silent, " + name);
        const Selection selection = WhatIf(topology, {name});
        const std::string impact = ImpactOnMap(page, name);
        ++results[ResultOf(selection)];
        EXPECT_EQ(impact, ImpactInTable(page, name));
        // The map has no box for a machine that only the peer of a peer knows.
        EXPECT_EQ(impact.empty(), std::ranges::all_of(selection.forecasts, [](auto& f) { return f.scope == "far"; }));
        if (!impact.empty()) ExpectAgreement(impact, selection);
        const bool may_switch_off = ResultOf(WhatIf(topology, {.name = name, .is_planned = true})) == Result::kYes;
        planned_yes += may_switch_off;
        EXPECT_EQ(Between(page, AnchorOf(name), "Planned work: <span>", "<") == "may be switched off", may_switch_off);
        const bool is_listed = Between(page, "May be switched off now", ":", "Confirm").find(name) != page.npos;
        EXPECT_EQ(is_listed, may_switch_off && kSites.contains(name));
        if (silent == 0) continue;
        EXPECT_NE(ResultOf(selection), Result::kYes);
        if (!remembers_all) continue;
        // No service leaves the answer, and none loses its warning.
        for (const char* service : {"postgres main", "redis main", "site main", "dns main"}) {
          const std::string earlier = LineOf(ImpactOnMap(before, name), service);
          const std::string line = LineOf(impact, service);
          EXPECT_TRUE(earlier.empty() || !line.empty()) << impact;
          EXPECT_TRUE(earlier.find(kWarningSign) == earlier.npos || line.find(kWarningSign) != line.npos) << impact;
        }
      }
      before = page;
    }
  }
  for (const Result result : {Result::kYes, Result::kNo, Result::kUnknown}) EXPECT_GT(results[result], 100);
  EXPECT_GT(planned_yes, 20);
}

TEST(MapAndWhatIf, SayWhyASiteLooksSaferThanItsMachine) {
  struct Case {
    After after;
    double seconds;
    double lost_seconds;
    bool is_worse;
  };
  for (const Case& one :
       {Case{After::kTakesOver, 20, 1, false}, Case{After::kWorks, 0, 0, false}, Case{After::kTakesOver, 40, 1, true},
        Case{After::kTakesOver, 20, 11, true}, Case{After::kUnknown, 0, 0, true}, Case{After::kDown, 0, 0, true}}) {
    World world(0);
    world.peers.resize(1);
    Report& report = world.peers.at(0).reports.at(0);
    report.now.grade = Grade::kGood;
    report.forecasts = {
        {"postgres", "main", "site", "north", After::kTakesOver, "Why.", 20, {}, 1, true},
        {"postgres", "main", "machine", "192.0.2.1", one.after, "Because.", one.seconds, {}, one.lost_seconds}};
    report.forecasts.at(1).site = "north";
    const Topology topology = world.Queried({State::kResponds});
    const std::string reason = "only machine 192.0.2.1 fails, and the rest of site north keeps running. Because.";
    for (const std::string& text :
         {ReportPage({report}, {}, false, kNow), Between(world.Page({State::kResponds}), "<h3>Site north", "", "<h4>"),
          ImpactList(WhatIf(topology, {"north"}).forecasts, nullptr, 200), FailureList(topology.forecasts, 200)})
      EXPECT_EQ(text.find(reason) != text.npos, one.is_worse) << text;
  }
}

}  // namespace sentinelctl::map_test
