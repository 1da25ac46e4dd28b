// Simulates every combination of a cluster's true state, faults on the exporter's side, and other observers. The other
// tests give examples of how a verdict is reached. This one checks the invariants that no verdict may violate:
//   - A cluster that accepts writes is never reported as down or as split.
//   - One that does not is never reported as up for long, and is reported as down if that can be observed.
//   - The true duration of an outage lies within its bounds, and no outage is reported that clients did not have.
//   - The reported leader is the real one, and no impossible failover is announced.
//   - The status page is good only without a cause above a note, and a cause is an outage only while something fails.
//   - Without Patroni, no text mentions it.
//   - A member that only the exporter cannot reach is reported neither as hanging nor as missing.
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "common/forecast/next_failure.h"
#include "exporters/postgres-ha/page/page.h"
#include "exporters/postgres-ha/verdict/diagnosis/promotion.h"
#include "exporters/postgres-ha/verdict/verdict.h"
#include "tests/exporters/postgres-ha/plain_texts.h"
#include "tests/exporters/postgres-ha/simulated_cluster.h"
#include "tests/support/report.h"
#include "tests/support/sanitizer.h"
#include "tests/support/simulation_stride.h"
#include "tests/support/times.h"

namespace simulation_test {

using namespace simulated_cluster;

// Whether any path other than the exporter's own could have shown that pg1 works.
bool CouldBeContradicted(const World& w) { return w.Sees(kSecondName | kWritePort); }

// Whether the exporter cannot know the state. Any result except "up" is then acceptable.
bool IsBlind(const World& w) {
  return w.Has(kOffline | kDenied) || (w.Has(kStandbyDenied) && (!w.Sees(kPatroni) || w.truth == Truth::kSteppedDown));
}

// Whether the fault is invisible. Only new sessions test disk space and logins.
bool IsUnseen(const World& w) {
  // Wait events need pg_monitor and a member's own address.
  if (w.truth == Truth::kCommitsHang)
    return w.Has(kFewRights) || (w.Has(kPortDropped | kPortRefused | kDenied) && !w.Sees(kSecondName));
  if (!w.Has(kPortDropped | kPortRefused | kNewDropped | kNameLost | kDenied)) return false;
  if (w.truth == Truth::kDiskFull || w.truth == Truth::kTwoWithoutRoom) return !w.Sees(kSecondName);
  // The write port may fail for reasons of its own, and has alerts of its own.
  return w.truth == Truth::kNoNewSessions && !w.Sees(kSecondName);
}

// How long an outage may go unreported. New sessions are opened every 15 s, and their failure must last for 5 s.
double Grace(Truth truth) {
  return truth == Truth::kNoNewSessions || truth == Truth::kDiskFull || truth == Truth::kTwoWithoutRoom ? 25 : 10;
}

// Returns a contradiction between the causes, which ha_cause_info and the alerts use, and the status page. The result
// is empty if they agree.
std::string Contradiction(const DataSet& set, const Now& now) {
  const std::optional<bool> up = set.postgres().Summary(now).up;
  const ClusterSnapshot cluster = set.Snapshot(now);
  Report page = Describe(cluster);
  NameExceptions(page);
  const std::vector<Diagnosis> causes = CausesOf(cluster);
  auto has = [&](std::initializer_list<const Cause*> some) -> const Cause* {
    for (auto& c : causes)
      if (std::find(some.begin(), some.end(), c.cause) != some.end()) return c.cause;
    return nullptr;
  };
  auto with = [&](const std::string& sentence, const Cause* cause) {
    return "'" + sentence + "' and " + std::string(cause->name);
  };
  const std::string& next = page.next.title;
  const auto of_outage = {&cause::kNoLeader,   &cause::kAboutToTakeOver,  &cause::kNotTakenOver,
                          &cause::kManualOnly, &cause::kNoEligibleMember, &cause::kSuccessorUnknown,
                          &cause::kSiteSilent, &cause::kEtcdNotWatched};
  if (up == true)
    if (auto* cause = has(of_outage)) return with("it works", cause);
  FaultLevel worst = FaultLevel::kNote;
  for (auto& found : causes) worst = std::max(worst, found.ToFound().fault().level);
  bool is_failing =
      up == false || cluster.state.split_brain || cluster.client_outages.value_or(cluster.postgres).open_outage();
  for (auto& [kind, port] : cluster.routes.services) is_failing = is_failing || port.open_outage();
  if ((page.now.grade == Grade::kGood) != (worst == FaultLevel::kNote)) return "the grade does not follow the causes";
  if (worst == FaultLevel::kOutage && !is_failing) return "the level of an outage, while nothing fails";
  if (up == false && causes.empty()) return "an outage without a cause";
  if (RowOf(page.now, "Do now").find("switchover") != std::string::npos) return "a switchover is advised on a guess";
  const bool names_candidate = next.ends_with("can be promoted") && !next.starts_with("No") && !next.starts_with("It"),
             names_none = next == "No member can be promoted";
  if (names_candidate)
    if (auto* cause =
            has({&cause::kNotTakenOver, &cause::kManualOnly, &cause::kNoEligibleMember, &cause::kSuccessorUnknown}))
      return with(next, cause);
  if (names_none)
    if (auto* cause = has({&cause::kAboutToTakeOver, &cause::kNotTakenOver, &cause::kSuccessorUnknown}))
      return with(next, cause);
  if (next.starts_with("It is unknown"))
    if (auto* cause = has({&cause::kAboutToTakeOver, &cause::kManualOnly, &cause::kNoEligibleMember}))
      return with(next, cause);
  return "";
}

std::set<std::string> FaultsOf(const World& w) {
  std::set<std::string> faults;
  Course course(w);
  double writes_since = 0, stopped_since = kNever;
  bool split_said = false;
  const bool closed = w.Has(kPortDropped | kPortRefused | kNewDropped | kNameLost | kOffline);
  // The exporter's path to the new leader is blocked, so only the write port reaches it.
  const bool new_one_hidden = w.Has(kStandbyDropped) && TakenOver(w.truth) < kNever;
  const bool excused =
      (closed && !CouldBeContradicted(w) && !w.Has(kOffline)) || (new_one_hidden && !w.Sees(kWritePort));
  // Until the name has its address again, it is as if it were lost.
  const bool unheard = w.Has(kNameLate) && !CouldBeContradicted(w);
  for (double t = 5; t <= kTo; t += 1) {
    course.RunTo(t);
    const bool writes = AnyMemberWrites(w.truth, t);
    if (writes) {
      stopped_since = kNever;
      writes_since = std::min(writes_since, t);
    } else {
      writes_since = kNever;
      stopped_since = std::min(stopped_since, t);
    }
    const bool settled = writes ? t - writes_since > (w.Has(kSlow) ? 7 : 4) : t - stopped_since > Grace(w.truth);
    const Headline line = course.Ask([&](const DataSet& d) { return d.postgres().Summary(NowAt(t)); });
    split_said = split_said || line.split_brain;
    if (line.split_brain && !HasTwoLeaders(w.truth)) faults.insert("one leader is called two");
    if (const std::string what = course.Ask([&](const DataSet& d) { return Contradiction(d, NowAt(t)); });
        !what.empty())
      faults.insert("a cause against the page: " + what);
    // After a suspend the exporter needs a moment to observe the current state.
    if (!settled || (w.Has(kSuspended) && t > kFrom && t < kFrom + 18)) continue;
    if (writes && line.up == false && !excused && !(unheard && t < kFrom + 13))
      faults.insert("down, though clients write");
    if (!writes && line.up == true && !IsUnseen(w)) faults.insert("up, though nobody can write");
    if (!writes && !line.up && !IsBlind(w) && !IsUnseen(w)) faults.insert("an outage is not told");
    // A fault that only the write port can detect is reported as an outage of that port.
    if (w.truth == Truth::kNoNewSessions && !writes && w.Sees(kWritePort) && !w.Has(kOffline) &&
        course.Ask([&](const DataSet& d) {
          return d.Snapshot(NowAt(t)).routes.services.at(RouteKind::kReadWrite).Summary(NowAt(t)).up;
        }) == true)
      faults.insert("a write port is up that lets nobody in");
    const std::string leader = Pg2(w.truth, t).Writes() ? "pg2" : "pg1";
    const bool known = line.holder == leader || line.holder.empty() || (leader == "pg1" && line.holder == "vip");
    if (line.up == false &&
        !course.Ask([&](const DataSet& d) { return Describe(d.Snapshot(NowAt(t))); }).now.title.ends_with("is down"))
      faults.insert("another headline than the outage");
    if (writes && line.up == true && !HasTwoLeaders(w.truth) && !known && !excused)
      faults.insert("somebody else is said to lead");
  }
  if (w.truth == Truth::kTwoLeaders && !split_said && !closed && !new_one_hidden && !w.Has(kDenied | kStandbyDenied))
    faults.insert("two leaders are not told");
  Report last = course.Ask([&](const DataSet& d) { return Describe(d.Snapshot(NowAt(kTo))); });
  NameExceptions(last);
  const Grade next = last.next.grade;
  if (!w.Sees(kPatroni))
    if (const std::string text = course.Ask([](const DataSet& d) { return TextOnPatroni(d.Snapshot(NowAt(kTo))); });
        !text.empty())
      faults.insert("without Patroni: " + text);
  if (AnyMemberWrites(w.truth, kTo) && TakenOver(w.truth) == kNever && !CouldTakeOver(w.truth, kTo) &&
      next == Grade::kGood)
    faults.insert("who could not would take over");
  if (w.Sees(kStrict | kOddStrict) && next == Grade::kGood)
    faults.insert("two servers survive, though commits would wait for the other");
  if (w.truth == Truth::kWell && w.own == 0 && w.beside == kPatroni && next != Grade::kGood)
    faults.insert("a standby that is well would not take over");
  const std::string page = course.Ask([](const DataSet& d) {
    Samples out;
    ShowMetrics(d.Snapshot(NowAt(kTo)), out);
    return RenderPage({&out}, Format::kText);
  });
  const State one = Pg1(w.truth, kTo);
  auto says = [&](const char* series) { return page.find(series) != page.npos; };
  if (one.runs && !one.frozen && one.new_sessions &&
      says("postgres_ha_canary_up{pg_cluster=\"orders\",target_site=\"home\",member=\"pg1\"} 0"))
    faults.insert("new sessions fail, though others get in");
  if (one.Writes() && CouldTakeOver(w.truth, kTo) && !IsBlind(w) && !excused && !w.Has(kFewRights) &&
      says("postgres_ha_patroni_failover_candidates{pg_cluster=\"orders\",target_site=\"home\"} 0"))
    faults.insert("a standby that works is no candidate");

  // Compares the measurements with the true times.
  double began = kNever, ended = 0;
  for (double t = kFrom; t < kTo; t += 0.25)
    if (!AnyMemberWrites(w.truth, t)) {
      began = std::min(began, t);
      ended = t + 0.25;
    }
  const auto outages = course.Ask([](const DataSet& d) { return d.postgres().outages(); });
  if (began == kNever && !outages.empty() && !excused && !unheard) faults.insert("an outage that nobody had");
  if (began != kNever && ended < kTo - 10 && !outages.empty() && !excused && !w.Has(kSuspended | kDenied)) {
    const double truth = ended - began;
    const OutageFact& o = outages.back();
    if (outages.size() > 1 || o.low_seconds > truth + 0.01 || o.high_seconds.value_or(kNever) < truth - 0.01)
      faults.insert("the bounds exclude the truth");
  }
  return faults;
}

std::vector<World> AllWorlds() {
  std::vector<World> worlds;
  for (int truth = 0; truth < static_cast<int>(Truth::kCount); ++truth)
    for (unsigned own = 0; own < kOwns; ++own) {
      const bool rare = truth >= static_cast<int>(Truth::kSteppedDown) || (own & kStandbyDenied);
      if (__builtin_popcount(own) > (rare ? 1 : 2)) continue;
      if ((own & kPortDropped) && (own & kPortRefused)) continue;
      for (unsigned beside : {0u, 1u, 2u, 4u, 7u}) worlds.push_back({static_cast<Truth>(truth), own, beside});
      if (__builtin_popcount(own) > 1) continue;
      for (unsigned beside : {kPatroni | kStrict, kPatroni | kWritePort | kOddStrict})
        worlds.push_back({static_cast<Truth>(truth), own, beside});
    }
  return worlds;
}

// The known wrong results, with the number of affected cases. This list may only get shorter.
const std::map<std::string, std::size_t> kWrong = {};

TEST(Simulation, EveryVerdictMatchesTheSimulation) {
  const std::vector<World> worlds = AllWorlds();
  std::map<std::string, std::vector<World>> wrong;
  const unsigned stride = kSlower * SimulationStride();
  std::size_t judged = 0;
  for (std::size_t i = 0; i < worlds.size(); i += stride, ++judged)
    for (auto& fault : FaultsOf(worlds[i])) wrong[fault].push_back(worlds[i]);
  EXPECT_GT(judged, 2500u / stride);
  for (auto& [fault, where] : wrong) {
    auto known = kWrong.find(fault);
    if (known != kWrong.end() && where.size() <= known->second) continue;
    std::string some;
    for (auto& world : where) some += "\n  " + world.Name();
    ADD_FAILURE() << fault << " in " << where.size() << " worlds:" << some;
  }
}

}  // namespace simulation_test
