// Combines each scenario with each fault of the exporter, and checks these properties: a writable service is never
// reported as down or split, an unwritable one is never reported as up, a promised failover is possible, failovers are
// dated correctly, and the causes agree with the status page.
#include <cstdlib>
#include <iostream>

#include <gtest/gtest.h>

#include "exporters/redis-sentinel/page/page.h"
#include "exporters/redis-sentinel/verdict/diagnosis.h"
#include "tests/exporters/redis-sentinel/watcher.h"
#include "tests/support/simulation_stride.h"

namespace simulation_test {

constexpr double kChange = 12, kEnd = 52;

struct Truth {
  std::string name;
  std::function<void(SimulatedSite&)> before;        // Applied at the start.
  std::function<void(SimulatedSite&, double)> then;  // Applied at each tick from kChange on.
  // Whether no failover is possible, as far as an observer can know that many seconds after the change.
  std::function<bool(const SimulatedSite&, double)> alone = [](auto&, double) { return false; };
  bool retired = false;
  double seconds = kEnd;
};

void Nothing(SimulatedSite&) {}
// True in the one tick that is `at` seconds after the change.
bool Once(double since, double at) { return since >= at - kTick / 2 && since < at + kTick / 2; }
void Kill(SimulatedSite& s, std::size_t node) { s.nodes[node].alive = false; }

// These simulate containers, which get a new address at each start.
void StopAll(SimulatedSite& s) {
  for (auto& node : s.nodes) node.alive = false;
}
void StopSentinels(SimulatedSite& s) {
  for (auto& sentinel : s.sentinels) sentinel.alive = false;
}
void Recreate(SimulatedSite& s) {
  s.nodes.clear();
  s.listed.clear();
  for (std::string host : {"10.88.0.21", "10.88.0.22", "10.88.0.23"}) {
    s.listed.push_back(host + ":6379");
    s.nodes.push_back({s.listed.back(), "run of " + host, "b", ""});
  }
  s.nodes[0].master = true;
  s.master = s.listed[0];
}
void RecreateSentinels(SimulatedSite& s, bool remember) {
  const std::vector<SimulatedSentinel> before = s.sentinels;
  for (auto& sentinel : s.sentinels) sentinel.run += " old";
  int n = 20;
  for (auto& sentinel : before) {
    const std::string host = "10.88.0." + std::to_string(++n);
    s.sentinels.push_back({host + ":26379", remember ? sentinel.run : "run of S " + host});
  }
}

std::vector<Truth> Truths() {
  auto never = [](auto&, double) { return true; };
  return {
      {"all is well", Nothing, [](auto&, double) {}},
      {"all is well for long", Nothing, [](auto&, double) {}, [](auto&, double) { return false; }, false, 120},
      {"the master dies", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) Kill(s, 0);
       }},
      {"the master dies and comes back", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) Kill(s, 0);
         if (Once(t, 10)) s.Restart(s.nodes[0]);
       }},
      {"the master is restarted at once", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) Kill(s, 0);
         if (Once(t, 1)) s.Restart(s.nodes[0]);
       }},
      {"the master returns empty, and wipes its replicas", [](auto& s) { s.down_after = 30; },
       [](auto& s, double t) {
         if (Once(t, 0)) Kill(s, 0);
         if (!Once(t, 14)) return;
         s.Restart(s.nodes[0]);
         s.nodes[0].keys = 0;
         for (int i : {1, 2}) s.Follow(s.nodes[i], s.nodes[0]);
       }},
      {"the master freezes for 15 s", Nothing, [](auto& s, double t) { s.nodes[0].frozen = t < 15; }},
      {"the master freezes for 10 s, and nobody minds", [](auto& s) { s.down_after = 30; },
       [](auto& s, double t) { s.nodes[0].frozen = t < 10; }},
      {"the master is slow", Nothing, [](auto& s, double) { s.nodes[0].slow = true; }},
      {"the master's memory is full", Nothing, [](auto& s, double) { s.nodes[0].memory_full = true; }},
      {"the master's disk is full", Nothing, [](auto& s, double) { s.nodes[0].disk_full = true; }},
      {"master and successor die", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) Kill(s, 0);
         if (Once(t, 12)) s.At(s.master)->alive = false;
       }},
      {"a replica dies", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) Kill(s, 2);
       }},
      {"SENTINEL FAILOVER", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) {
           s.Promote(s.nodes[1]);
           s.Switch(kChange + t, k2);
         }
       }},
      {"a replica is promoted by hand", Nothing,
       [](auto& s, double t) {
         if (!Once(t, 0)) return;
         s.Promote(s.nodes[1]);
         s.nodes[1].obeys = false;
       }},
      {"no majority, and two are promoted by hand", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) {
           Kill(s, 0);
           s.sentinels[1].alive = s.sentinels[2].alive = false;
         }
         if (!Once(t, 5)) return;
         for (int i : {1, 2}) {
           s.Promote(s.nodes[i]);
           s.nodes[i].obeys = false;
         }
       },
       [](auto&, double t) { return t > 8; }},
      {"the master dies without a majority", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) s.sentinels[1].alive = s.sentinels[2].alive = false;
         if (Once(t, 10)) Kill(s, 0);
       },
       [](auto&, double t) { return t > 8; }},
      {"the master dies, and no replica may be promoted",
       [](auto& s) { s.nodes[1].priority = s.nodes[2].priority = 0; },
       [](auto& s, double t) {
         if (Once(t, 10)) Kill(s, 0);
       },
       never},
      {"the only replica is the master itself",
       [](auto& s) {
         s.nodes.resize(1);
         s.listed = {k1, k2};
         s.names.emplace(k2, k1);
       },
       [](auto& s, double t) {
         if (Once(t, 15)) Kill(s, 0);
       },
       never},
      {"the only replica has two names",
       [](auto& s) {
         s.nodes.resize(2);
         s.listed = {k1, k2, kReplicaAlias};
         s.names.emplace(kReplicaAlias, k2);
       },
       [](auto& s, double t) {
         if (Once(t, 15)) Kill(s, 0);
       },
       never},
      {"the Sentinels may not promote", [](auto& s) { s.may_promote = false; },
       [](auto& s, double t) {
         if (Once(t, 0)) Kill(s, 0);
       },
       [](auto& s, double t) { return s.failed_attempts > 0 && t > 14; }},
      {"the Sentinels may not vote", [](auto& s) { s.may_vote = false; },
       [](auto& s, double t) {
         if (Once(t, 0)) Kill(s, 0);
       },
       [](auto&, double t) { return t > 15; }},
      {"the deployment is retired", Nothing,
       [](auto& s, double t) {
         for (auto& sentinel : s.sentinels) sentinel.monitors = false;
         if (Once(t, 6)) Kill(s, 0);
         if (Once(t, 7)) {
           Kill(s, 1);
           Kill(s, 2);
         }
       },
       [](auto&, double) { return false; }, true},
      {"another team's Redis gets a replica's address", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) Kill(s, 2);
         if (Once(t, 3))
           s.nodes[2] = {k3, "run of another", "x", "", true, false, false, true, false, false, false, false};
       }},
      {"another team's Redis gets the old master's address", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) Kill(s, 0);
         if (Once(t, 15))
           s.nodes[0] = {k1, "run of another", "x", "", true, false, false, true, false, false, false, false};
       }},
      {"the replicas hold more than their own memory allows",
       [](auto& s) { s.nodes[1].memory_full = s.nodes[2].memory_full = true; },
       [](auto& s, double t) {
         if (Once(t, 10)) Kill(s, 0);
       },
       never},
      {"the last replica follows another team's master",
       [](auto& s) {
         s.nodes.resize(2);
         s.listed = {k1, k2};
       },
       [](auto& s, double t) {
         if (Once(t, 0)) {
           s.nodes[1].ours = false;
           s.nodes[1].history = "x";
           s.nodes[1].follows = "10.99.0.1:6379";
         }
         if (Once(t, 25)) Kill(s, 0);
       },
       [](auto&, double t) { return t > 8; }},
      {"all are recreated with other addresses", [](auto& s) { s.epoch = 7; },
       [](auto& s, double t) {
         if (Once(t, 0)) {
           StopAll(s);
           StopSentinels(s);
         }
         if (Once(t, 2)) {
           Recreate(s);
           RecreateSentinels(s, false);
           s.epoch = 0;
         }
       }},
      {"all are restarted, get other addresses, and remember", [](auto& s) { s.epoch = 7; },
       [](auto& s, double t) {
         if (Once(t, 0)) {
           StopAll(s);
           StopSentinels(s);
         }
         if (Once(t, 6)) {
           Recreate(s);
           RecreateSentinels(s, true);
         }
       }},
      {"all are restarted, get other addresses, and the Sentinels go back to those that they saved", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) StopAll(s);
         if (Once(t, 1)) Recreate(s);
         // Some Sentinels follow the master's name, and briefly list the new process under its old address.
         if (t > 1 && t < 4)
           for (auto& sentinel : s.sentinels) sentinel.links[k1].run = s.nodes[0].run;
         if (Once(t, 1)) s.listed.push_back(k1);
         if (Once(t, 4)) {
           s.master = k1;
           s.listed = {k1, k2, k3};
           ++s.epoch;
         }
       }},
      {"the replicas are started anew elsewhere, one after the other", Nothing,
       [](auto& s, double t) {
         for (int i : {1, 2}) {
           if (Once(t, 8 * i - 8)) Kill(s, static_cast<std::size_t>(i));
           if (!Once(t, 8 * i - 7)) continue;
           const std::string address = "10.88.0.2" + std::to_string(i) + ":6379";
           s.nodes.push_back({address, "run of " + address, "a", ""});
           s.listed.push_back(address);
         }
         if (Once(t, 25)) Kill(s, 0);
       }},
      {"somebody makes the master a replica", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) s.nodes[0].master = false;
       }},
      {"all machines sleep for 20 s", Nothing,
       [](auto& s, double t) {
         for (auto& node : s.nodes) node.frozen = t < 20;
         for (auto& sentinel : s.sentinels) sentinel.alive = t >= 20;
       }},
      {"the servers are restarted, and get other addresses", Nothing,
       [](auto& s, double t) {
         if (Once(t, 0)) StopAll(s);
         if (Once(t, 1)) Recreate(s);
       }},
  };
}

struct World {
  const Truth& truth;
  Troubles own;
  std::string Name() const {
    static const char* kWays[] = {"open", "dropped", "refused", "name lost", "slow", "denied", "offline"};
    return truth.name + " | path " + kWays[static_cast<int>(own.way)] + ", " + std::to_string(own.sentinels) +
           " Sentinels" + (own.alias ? ", second name" : "") + (own.clock ? ", clock" : "") +
           (own.no_events ? ", no events" : "") + (own.canary ? ", canary" : "");
  }
};

// Measures for how long a condition has held.
struct Lasting {
  double since = 0;
  double For(bool holds, double t) {
    if (!holds) since = t;
    return holds ? t - since : -1;
  }
};

// Describes a contradiction between the causes and the status page, or returns "".
std::string Contradiction(const ReplicationSet& set, const Now& now) {
  const Headline line = set.service().Summary(now);
  const Report page = DescribeMaster(set.Snapshot(now), "");
  const std::vector<Found> causes = CausesOf(set.Snapshot(now));
  for (auto& found : causes) {
    const bool is_block = std::ranges::count(kFailoverObstacles, found.cause) > 0;
    const bool is_outage =
        found.cause == &kNotRunning || found.cause == &kMasterUnresponsive || found.cause == &kIsReplica;
    if (is_block && page.next.grade == Grade::kGood) return "it would survive, and " + std::string(found.cause->name);
    if (is_outage && line.up == true) return "it works, and " + std::string(found.cause->name);
  }
  if (causes.empty() && page.next.title == "It would not survive the next failure")
    return "it would not survive, and no cause";
  if (line.up == true && page.now.grade == Grade::kGood && WorstLevel(causes) != FaultLevel::kNote)
    return "it works, and " + std::string(causes[0].cause->name);
  const FaultLevel worst =
      std::max(WorstLevel(ExportedCausesOf(set.Snapshot(now))), WorstLevel(RecentFaultsOf(set.Snapshot(now))));
  if ((page.now.grade == Grade::kGood) != (worst == FaultLevel::kNote))
    return "only one of them has a fault: " + page.now.title;
  if ((page.now.grade == Grade::kDown) != (worst == FaultLevel::kOutage))
    return "only one of them has an outage: " + page.now.title;
  const bool is_failing =
      line.up == false || line.split_brain || set.service().RecentDowntime(now).frequency == Frequency::kOften;
  if (worst == FaultLevel::kOutage && !is_failing) return "nothing fails, and a cause is an outage";
  return "";
}

// Returns the properties that the exporter violated.
std::set<std::string> Judge(const World& world, unsigned seed) {
  SimulatedSite site;
  world.truth.before(site);
  Watcher watcher(site, world.own, seed);
  std::set<std::string> broken;
  Lasting writable, down, one, two, alone;
  double named = 0;  // Until then, clients were sent to the first master.
  bool replaced = false;
  std::vector<std::pair<double, double>> outages;
  const Troubles& own = world.own;
  const bool path_blocked = own.way != Way::kOpen && own.way != Way::kDenied;
  const bool traced = std::getenv("TRACE_WORLD") != nullptr && world.Name() == std::getenv("TRACE_WORLD");
  for (int tick = 0; tick < world.truth.seconds / kTick; ++tick) {
    const double t = tick * kTick;
    if (t >= kChange) world.truth.then(site, t - kChange);
    site.Tick(t);
    watcher.Tick(t);
    const bool works = site.Writable(), retired = world.truth.retired && t > kChange;
    if (site.master == k1 && site.Watching() > 0 && !replaced) named = t;
    replaced = replaced || site.master != k1;
    const double works_for = writable.For(works, t), down_for = down.For(!works && !retired, t);
    if (!works && (outages.empty() || outages.back().second < t - 1.5 * kTick)) outages.push_back({t, t});
    if (!works) outages.back().second = t;
    const double one_for = one.For(site.Masters() < 2, t), two_for = two.For(site.Masters() > 1, t);
    const double alone_for = alone.For(t > 6 && world.truth.alone(site, t - kChange), t);
    if (tick % 10 != 0 || t < 6 || watcher.set() == nullptr) continue;
    const Now now = watcher.Time(t);
    const Headline line = watcher.set()->service().Summary(now);
    // Without another observer, a timeout counts as down.
    const bool announced = watcher.deployment().AnnouncedMaster("mymaster") == site.master;
    const bool nobody_else =
        own.sentinels == 0 && own.way != Way::kOffline && (retired || path_blocked || !announced || site.nodes[0].slow);
    if (traced)
      std::cout << t << " works " << works << ", masters " << site.Masters() << ", said "
                << (line.up ? *line.up ? "up" : "down" : "unknown") << " "
                << watcher.deployment().AnnouncedMaster("mymaster") << "\n";
    if (traced && std::getenv("PAGE"))
      for (auto& r : DescribeDeployment(watcher.deployment(), now)) {
        std::cout << "   " << r.now.title << " | " << r.now.lead;
        for (auto& [a, b] : r.now.rows) std::cout << " | " << a << ": " << b;
        std::cout << "\n   -> " << r.next.title;
        for (auto& [a, b] : r.next.rows) std::cout << " | " << a << ": " << b;
        std::cout << "\n";
      }
    // The end of an outage is invisible through a blocked path. The state becomes unknown a moment later.
    if (line.up == false && (works_for > (path_blocked || !announced ? 10 : 5) || retired) && !nobody_else)
      broken.insert("down though clients write");
    if (line.up == true && down_for > 8) broken.insert("up though nobody can write");
    if (line.up != false && down_for > 10 && own.way == Way::kOpen && own.sentinels == 3)
      broken.insert("an outage is not reported");
    if (line.split_brain && one_for > 5) broken.insert("two masters where there is one");
    if (!line.split_brain && two_for > 8 && line.up == true && own.way == Way::kOpen)
      broken.insert("two masters is not reported");
    if (line.up == false &&
        DescribeMaster(watcher.set()->Snapshot(now), "").now.title.find("down") == std::string::npos)
      broken.insert("another headline than the outage");
    // For a moment, the Sentinels' views are newer than the polls of the nodes.
    const bool just_offline = own.way == Way::kOffline && t >= own.from && t < own.from + 6;
    if (const std::string what = Contradiction(*watcher.set(), now); !what.empty())
      broken.insert("the causes contradict the page: " + what);
    if (own.sentinels == 3 && own.way == Way::kOpen && works_for > 8 && !retired)
      for (auto& found : CausesOf(watcher.set()->Snapshot(now)))
        if (found.cause == &kNodeUnresponsive && site.At(found.who) == nullptr)
          broken.insert("a node that is gone is missed");
    if (alone_for > 6 && own.sentinels > 0 && !just_offline &&
        DescribeMaster(watcher.set()->Snapshot(now), "").next.grade == Grade::kGood)
      broken.insert("a successor that is none");
  }
  if (watcher.set() == nullptr) return broken;
  const auto& reported = watcher.set()->service().outages();
  if (own.way == Way::kOpen && own.sentinels == 3 && !world.truth.retired && outages.size() == 1 &&
      reported.size() == 1 && !reported[0].end_unknown) {
    const double truth = outages[0].second - outages[0].first + kTick;
    if (traced)
      std::cout << "outage of " << truth << ", said " << reported[0].low_seconds << " to "
                << reported[0].high_seconds.value_or(-1) << "\n";
    if (reported[0].low_seconds > truth + 1.5 * kTick || reported[0].high_seconds.value_or(1e9) < truth - 1.5 * kTick)
      broken.insert("the bounds exclude the truth");
  }
  for (auto& change : watcher.set()->service().failovers()) {
    const double at = change.unix_seconds - watcher.Time(0).unix_seconds;
    if (traced) std::cout << change.kind << " from " << change.from << " to " << change.to << " at " << at << "\n";
    // If a single Sentinel reports a name of its own, a restarted server may look like another one.
    const bool unsure = own.alias && own.sentinels == 1 && own.way != Way::kOpen;
    if (site.epoch == 0 && change.kind != "unseen") broken.insert("a new address is called a failover");
    if (!replaced && !unsure) broken.insert("a change of master that nobody made");
    if (replaced && !own.clock && at < named - 3) broken.insert("a change of master is dated before it");
  }
  return broken;
}

class RedisSimulation : public testing::TestWithParam<int> {};

// SHOW_WORLDS="path open, 3 Sentinels" prints the matching combinations that fail.
TEST_P(RedisSimulation, ReportsMatchTheSimulation) {
  const char* shown = std::getenv("SHOW_WORLDS");
  const Truth truth = Truths()[static_cast<std::size_t>(GetParam())];
  std::map<std::string, int> wrong;
  unsigned worlds = 0;
  for (Way way : {Way::kOpen, Way::kDropped, Way::kRefused, Way::kNameLost, Way::kSlow, Way::kDenied, Way::kOffline})
    for (int sentinels : {3, 1, 0})
      for (int bits = 0; bits < 8; ++bits) {
        World world{
            truth,
            {way, sentinels, (bits & 1) != 0, ((worlds ^ worlds / 8) & 1) != 0, (bits & 2) != 0, (bits & 4) != 0}};
        world.own.from = kChange - 3 * (worlds % 3);
        if ((++worlds + GetParam()) % SimulationStride() != 0) continue;
        for (auto& law : Judge(world, worlds)) {
          ++wrong[truth.name + ": " + law];
          if (shown != nullptr && world.Name().find(shown) != std::string::npos)
            std::cout << world.Name() << ": " << law << "\n";
        }
      }
  for (auto& [what, n] : wrong) ADD_FAILURE() << what << ", in " << n << " worlds";
}
INSTANTIATE_TEST_SUITE_P(All, RedisSimulation, testing::Range(0, static_cast<int>(Truths().size())));

// The exporter is killed at one time, and starts again at another.
struct Absence {
  double from, until;
  bool keeps_state;
};

// Whether the service is up, its master, and the grade of its status, well after the last change.
std::string SettledVerdict(const Truth& truth, std::optional<Absence> absence, unsigned seed) {
  constexpr double kSettled = 100;
  SimulatedSite site;
  truth.before(site);
  Watcher watcher(site, {}, seed);
  std::optional<std::string> state_file;
  int saved_revision = 0;
  for (int tick = 0; tick < kSettled / kTick; ++tick) {
    const double t = tick * kTick;
    if (t >= kChange) truth.then(site, t - kChange);
    site.Tick(t);
    if (absence && t >= absence->until) {
      watcher.Restart(absence->keeps_state ? state_file : std::nullopt, t);
      absence.reset();
    }
    if (absence && t >= absence->from) continue;
    watcher.Tick(t);
    const int revision = watcher.deployment().saved_revision();
    if (std::exchange(saved_revision, revision) != revision) state_file = watcher.deployment().Save(watcher.Time(t));
  }
  if (watcher.set() == nullptr) return "no master";
  const SetSnapshot set = watcher.set()->Snapshot(watcher.Time(kSettled));
  const ReportCard card = DescribeMaster(set, "").now;
  return testing::PrintToString(
      std::tuple(set.headline.up, set.headline.split_brain, set.nodes.announced, static_cast<int>(card.grade)));
}

TEST(RedisMemory, ARestartWithTheStateFileDoesNotChangeTheSettledVerdict) {
  std::mt19937 random(1);
  for (const Truth& truth : Truths()) {
    const std::string expected = SettledVerdict(truth, std::nullopt, 0);
    for (unsigned seed = 0; seed < 6; ++seed) {
      const double until = std::uniform_real_distribution(kChange, 38.0)(random);
      const double from = std::uniform_real_distribution(kChange - 4, until)(random);
      EXPECT_EQ(SettledVerdict(truth, Absence{from, until, true}, seed), expected)
          << truth.name << ", absent from " << from << " until " << until;
    }
  }
}

TEST(RedisMemory, TheOrderOfTheFirstResponsesDoesNotChangeTheSettledVerdict) {
  for (const Truth& truth : Truths()) {
    const Absence late{0, kChange + 32, false};
    const std::string expected = SettledVerdict(truth, late, 0);
    for (unsigned seed = 1; seed < 6; ++seed) EXPECT_EQ(SettledVerdict(truth, late, seed), expected) << truth.name;
  }
}

}  // namespace simulation_test
