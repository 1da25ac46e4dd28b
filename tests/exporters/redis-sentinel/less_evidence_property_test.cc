// Two exporters watch one incident, and one of them lacks one kind of evidence. Its answers must not be better.
#include <gtest/gtest.h>

#include "tests/exporters/redis-sentinel/truths.h"
#include "tests/exporters/redis-sentinel/watcher.h"
#include "tests/support/less_evidence.h"
#include "tests/support/simulation_stride.h"

namespace less_evidence_property_test {

using namespace truths;

// Evidence counts for up to 16 s, and an exporter that lacks some may learn of a fault later.
constexpr double kToleratedSeconds = 20, kLastSecond = 72;

const absl::Status kTimeout = absl::DeadlineExceededError("no response in time");
const absl::Status kWrongPassword = ErrorOf("WRONGPASS invalid password");
const absl::Status kFull = ErrorOf("ERR max number of clients reached");

// Changes one piece of evidence, or returns false to drop it.
using Change = std::function<bool(RedisEvidence&)>;

template <class Look>
Change Each(std::function<void(Look&)> change) {
  return [=](RedisEvidence& evidence) {
    if (auto* look = std::get_if<Look>(&evidence.seen)) change(*look);
    return true;
  };
}

template <class Look>
Change Never() {
  return [](RedisEvidence& evidence) { return !std::holds_alternative<Look>(evidence.seen); };
}

Change NodeFails(const std::string& node, const absl::Status& error) {
  return Each<NodeLook>([=](NodeLook& look) {
    if (node.empty() || look.node == node) look = {look.node, error, {}};
  });
}

Change SentinelFails(const std::string& sentinel, const absl::Status& error) {
  return Each<SentinelLook>([=](SentinelLook& look) {
    if (sentinel.empty() || look.sentinel == sentinel) look = {look.sentinel, error, {}, {}};
  });
}

// The eye names the measurement that it misses, if any.
Change InfoLacks(const std::string& measurement, const std::function<void(NodeLook&)>& remove) {
  return Each<NodeLook>([=](NodeLook& look) {
    if (!look.info) return;
    remove(look);
    if (!measurement.empty()) look.failed[measurement] = "denied";
  });
}

std::map<std::string, Change> Withholdings() {
  return {
      {"a node times out", NodeFails(k1, kTimeout)},
      {"another node rejects the exporter", NodeFails(k2, kWrongPassword)},
      {"all nodes reject the exporter", NodeFails("", kWrongPassword)},
      {"no node is polled", Never<NodeLook>()},
      {"a Sentinel times out", SentinelFails(kS2, kTimeout)},
      {"all Sentinels reject the exporter", SentinelFails("", kWrongPassword)},
      {"no events", Never<EventLook>()},
      {"the canary is denied", Each<WriteLook>([](auto& look) { look.status = ErrorOf("NOPERM no"); })},
      {"new clients time out", Each<NewClientLook>([](auto& look) { look.status = kTimeout; })},
      {"new clients are rejected", Each<NewClientLook>([](auto& look) { look.status = kWrongPassword; })},
      {"the application times out", Each<ApplicationLook>([](auto& look) { look.status = kTimeout; })},
      {"the route rejects the exporter", Each<RouteLook>([](auto& look) { look.info = kWrongPassword; })},
      {"the route is not polled", Never<RouteLook>()},
      {"no settings", InfoLacks("its settings", [](auto& look) { look.settings->all = nullptr; })},
      {"no rights", InfoLacks("the Sentinels' rights", [](auto& look) { look.settings->rights = {}; })},
      {"no keyspace", InfoLacks("the loss of data", [](auto& look) { look.info->databases.reset(); })},
      {"no offset", InfoLacks("the loss of data", [](auto& look) { look.info->offset_bytes.reset(); })},
      {"no count of changes", InfoLacks("", [](auto& look) { look.info->unsaved_changes.reset(); })},
  };
}

// A fault that the simulated site does not know, with the withholding that hides it.
struct HiddenFault {
  std::string name, hidden_by;
  Change show;
  bool has_route = false;
};

std::vector<HiddenFault> HiddenFaults() {
  const auto sentinels_are_full = Each<NewClientLook>([](NewClientLook& look) {
    if (look.server.ends_with(":26379") && look.server != kS1) look.status = kFull;
  });
  const auto rejects_application = [](const std::string& node) {
    return Each<ApplicationLook>([=](ApplicationLook& look) {
      if (look.node == node) look.status = kWrongPassword;
    });
  };
  const auto on_replica = [](const std::function<void(NodeSettings&)>& change) {
    return Each<NodeLook>([=](NodeLook& look) {
      if (look.node == k2 && look.settings) change(*look.settings);
    });
  };
  const auto other_settings = std::make_shared<const std::map<std::string, std::string>>(
      std::map<std::string, std::string>{{"requirepass", "another"}});
  const auto route_is_closed = Each<RouteLook>([](auto& look) { look.info = SystemError("proxy", ECONNREFUSED); });
  return {{"two Sentinels are full", "new clients time out", sentinels_are_full},
          {"two Sentinels are full", "new clients are rejected", sentinels_are_full},
          {"the master rejects the application", "the application times out", rejects_application(k1)},
          {"a replica rejects the application", "the application times out", rejects_application(k2)},
          {"a replica has another password", "no settings", on_replica([=](auto& s) { s.all = other_settings; })},
          {"the Sentinels may not promote a replica", "no rights", on_replica([](auto& s) {
             s.rights = {SentinelRights::kDenied, "sentinel", "SLAVEOF"};
           })},
          {"the route is closed", "the route rejects the exporter", route_is_closed, true},
          {"the route is closed", "the route is not polled", route_is_closed, true}};
}

// Adds what the simulated exporter does not poll: settings, changes, new clients, the application and the route.
std::vector<RedisEvidence> WithAllKinds(RedisEvidence evidence, SimulatedSite& site) {
  static const auto kSettings = std::make_shared<const std::map<std::string, std::string>>(
      std::map<std::string, std::string>{{"requirepass", ""}});
  std::vector<RedisEvidence> all;
  const auto add = [&](auto look) { all.push_back({{"client", evidence.begin, evidence.end}, std::move(look)}); };
  if (auto* look = std::get_if<SentinelLook>(&evidence.seen); look != nullptr && look->info)
    add(NewClientLook{look->sentinel, {}});
  if (auto* look = std::get_if<NodeLook>(&evidence.seen); look != nullptr && look->info) {
    const SimulatedNode& node = *site.At(look->node);
    look->info->unsaved_changes = node.offset / 10;
    if (!node.before.empty()) look->info->second_offset_bytes = node.fork + 1;
    look->settings.emplace().all = kSettings;
    look->settings->rights.state = SentinelRights::kGranted;
    add(NewClientLook{look->node, {}});
    add(ApplicationLook{"mymaster", look->node, {}});
    if (look->node == site.master) add(RouteLook{"mymaster", *look->info});
  }
  all.insert(all.begin(), std::move(evidence));
  return all;
}

Improvements Compare(const Watcher& all, const Watcher& less, double t) {
  if (all.set() == nullptr) return {};
  const auto report = [&](const Watcher& one) { return DescribeDeployment(one.deployment(), one.Time(t)).at(0); };
  Report with_all = report(all);
  // Lost writes are past. Nothing else can show them to an exporter that lacked the evidence at that moment.
  const auto is_past = [](const auto& fault) { return fault.text.find("writes were lost") != std::string::npos; };
  if (!with_all.now.faults.empty() && std::ranges::all_of(with_all.now.faults, is_past))
    with_all.now.grade = Grade::kGood;
  Improvements found = ImprovementsOf(with_all, report(less));
  if (less.set() == nullptr) return found;
  const auto &changes = all.set()->service().failovers(), &fewer = less.set()->service().failovers();
  if (changes.empty() || changes.size() != fewer.size()) return found;
  // The two poll at different moments, so a bound may be tighter by one interval.
  Loss loss = changes.back().loss;
  if (loss.high_seconds) *loss.high_seconds -= 1;
  std::ranges::move(ImprovementsOf(loss, fewer.back().loss), std::back_inserter(found));
  return found;
}

// Returns the improvements that outlast the withheld evidence.
Improvements LastingImprovements(const Truth& truth, const HiddenFault& fault, const Change& withhold, double from,
                                 unsigned seed) {
  SimulatedSite site;
  truth.before(site);
  Watcher all(site, {.canary = true}, seed), less(site, {.canary = true}, seed);
  for (Watcher* watcher : {&all, &less}) {
    DeploymentOptions options = watcher->deployment().options();
    if (fault.has_route) options.routes["mymaster"] = {"proxy", 6379, false};
    watcher->Configure(options);
    watcher->RewriteEvidence([&, lacks = watcher == &less](RedisEvidence polled) {
      std::vector<RedisEvidence> kept;
      for (RedisEvidence& each : WithAllKinds(std::move(polled), site)) {
        if (fault.show && EndOf(each) >= kChange) fault.show(each);
        if (!lacks || EndOf(each) < from || withhold(each)) kept.push_back(std::move(each));
      }
      return kept;
    });
  }
  double since = 0;
  for (int tick = 0; tick <= kLastSecond / kTick; ++tick) {
    const double t = tick * kTick;
    if (t >= kChange) truth.then(site, t - kChange);
    site.Tick(t);
    all.Tick(t);
    less.Tick(t);
    if (tick % 40 != 0) continue;
    const Improvements found = t > kChange ? Compare(all, less, t) : Improvements();
    if (found.empty()) since = t;
    if (t - since > kToleratedSeconds) return found;
  }
  return {};
}

TEST(RedisLessEvidence, AnIncidentLooksNoBetter) {
  std::mt19937 random(1);
  unsigned worlds = 0;
  for (const Truth& truth : Truths())
    for (const auto& [what, withhold] : Withholdings()) {
      const double from = random() % 2 == 0 ? 0 : std::uniform_real_distribution(kChange - 4, kChange + 16)(random);
      if (++worlds % SimulationStride() != 0) continue;
      for (const std::string& line : LastingImprovements(truth, {}, withhold, from, worlds))
        ADD_FAILURE() << truth.name << ", and " << what << " from " << from << " s: " << line;
    }
}

// Nothing else could show these faults, so their evidence is withheld only once they are proven.
TEST(RedisLessEvidence, AProvenFaultDoesNotEndWithItsEvidence) {
  for (const HiddenFault& fault : HiddenFaults())
    for (const std::string& line :
         LastingImprovements(Truths().front(), fault, Withholdings().at(fault.hidden_by), kChange + 10, 0))
      ADD_FAILURE() << fault.name << ", and " << fault.hidden_by << ": " << line;
}

}  // namespace less_evidence_property_test
