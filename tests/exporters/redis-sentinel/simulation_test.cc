// Combines each scenario with each fault of the exporter, and checks these properties: a writable service is never
// reported as down or split, an unwritable one is never reported as up, a promised failover is possible, failovers are
// dated correctly, and the causes agree with the status page.
#include <cstdlib>
#include <iostream>

#include <gtest/gtest.h>

#include "exporters/redis-sentinel/page/page.h"
#include "exporters/redis-sentinel/verdict/diagnosis/diagnosis.h"
#include "tests/exporters/redis-sentinel/truths.h"
#include "tests/exporters/redis-sentinel/watcher.h"
#include "tests/support/simulation_stride.h"

namespace simulation_test {

using namespace truths;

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
  if (line.up == true && causes.empty() && page.next.title == "It would not survive the next failure")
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
