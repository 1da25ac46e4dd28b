// Less evidence never gives a better answer. Each seed records an incident of the simulation, gives it a further flaw,
// and judges it twice: with all evidence, and with one kind withheld.
#include "tests/support/less_evidence.h"

#include <gtest/gtest.h>

#include <map>
#include <random>

#include "tests/exporters/postgres-ha/replay.h"
#include "tests/exporters/postgres-ha/simulated_cluster.h"
#include "tests/support/simulation_stride.h"

namespace less_evidence_property_test {

using namespace simulated_cluster;
using Observation = decltype(Evidence::seen);

// Each begins at kFrom, and concerns pg2 unless it says otherwise.
enum class Flaw {
  kNone,
  kStuck,     // It stopped receiving a little earlier.
  kDiverged,  // It runs on the previous timeline from the start, ahead of the leader.
  kThirdHasNoRoom,
  kArchivingFails,
  kLockQueue,
  kTablesGone,
  kPaused,
  kEtcdWithoutMajority,
  kProxyCannotCheck,
  kPoolStands,
  kApplicationFails,
  kCount
};

struct Case {
  World world;
  Flaw flaw;
  bool has_third;  // It is a second standby, which has pg2's fate but not its flaw.
  bool Has(Flaw one, double t) const { return flaw == one && t >= kFrom; }
};

constexpr long long kStuckPosition = 1'000'000 + 1000 * static_cast<long long>(kFrom - 3);
constexpr char kProxyUrl[] = "http://10.0.0.8:7000/;csv", kPooler[] = "10.0.0.7:6432", kEtcd[] = "10.0.0.6:2379";

DataSetOptions OptionsOf(const Case& c) {
  DataSetOptions options = Options(c.world);
  SiteOptions& site = options.sites.at(0);
  site.connection.database = "shop";
  if (c.has_third) site.members.push_back({"pg3", "10.0.0.3", 5432});
  if (c.world.Sees(kWritePort)) site.haproxies = {{kProxyUrl, "primary", "replicas", {}}};
  if (c.world.Sees(kPatroni)) site.patroni = {"http://10.0.0.1:8008"};
  if (!c.world.Sees(kPatroni)) site.failover_time = std::chrono::seconds(30);
  site.demotes_old_leader = true;
  site.etcd.endpoints = {std::string("http://") + kEtcd};
  if (c.flaw == Flaw::kApplicationFails) options.application.emplace();
  return options;
}

// Adds what the simulation's polls lack. Its first timeline becomes the second, so that there is a previous one.
void Complete(const Case& c, const std::string& member, double t, SqlLook& look) {
  look.goodbye = c.world.truth == Truth::kSwitchover && look.answer == Answer::kRefused;
  if (look.answer != Answer::kAnswered) return;
  ++*look.timeline;
  if (look.receiving_timeline) look.receiving_timeline = look.timeline;
  if (member == "pg2" && look.in_recovery && c.flaw == Flaw::kStuck)
    look.position = look.received = std::min(*look.position, kStuckPosition);
  if (member == "pg2" && look.in_recovery && c.flaw == Flaw::kDiverged) {
    look.position = look.received = 9'000'000;
    look.timeline = 1;
    if (look.receiving_timeline) look.receiving_timeline = 1;
  }
  look.activity = Activity{.has_receiver = look.receiving_timeline.has_value()};
  look.health = ServerHealth{.archiving_fails = c.Has(Flaw::kArchivingFails, t)};
  if (look.in_recovery) return;
  if (c.Has(Flaw::kLockQueue, t)) look.activity->lock_queue = LockQueue{.waiting = 9, .pid = 4711};
  const double share = c.Has(Flaw::kTablesGone, t) ? 0 : 1;
  look.size = DataSize{{{"shop", {.oid = kFirstUserOid, .bytes = 1e7 * share, .tables = share, .rows = 1e4 * share}}}};
}

void Complete(const Case& c, double t, PatroniLook& look) {
  if (!look.has_cluster) return;
  look.paused = c.Has(Flaw::kPaused, t);
  if (c.has_third)
    look.members.push_back({"pg3", "replica", "streaming", "10.0.0.3", "http://10.0.0.3:8008/patroni", 5432, 2});
  const double promoted = TakenOver(c.world.truth);
  const long long usual_end = 1'000'000 + static_cast<long long>(1000 * std::min(t, promoted));
  if (t > promoted) look.history = {{2, c.flaw == Flaw::kStuck ? kStuckPosition : usual_end, {}}};
}

// What the eyes report that the simulation does not have.
std::map<std::string, Observation> FurtherLooks(const Case& c, double t) {
  EtcdLook etcd;
  etcd.endpoint = kEtcd;
  etcd.answered = true;
  etcd.voters = 1;
  etcd.healthy = etcd.has_leader = !c.Has(Flaw::kEtcdWithoutMajority, t);
  HaproxyLook haproxy{kProxyUrl, true, {}};
  for (const std::string name : {"pg1", "pg2", "pg3"}) {
    HaproxyServer& server = haproxy.servers.emplace_back();
    server.proxy = "primary";
    server.server = name;
    server.up = name == (Pg2(c.world.truth, t).standby ? "pg1" : "pg2");
    server.status = server.up.IsYes() ? "UP" : "DOWN";
    if (name == "pg2" && c.Has(Flaw::kProxyCannotCheck, t)) server.check_status = "L4TOUT";
  }
  PoolerLook pooler{kPooler};
  if (c.Has(Flaw::kPoolStands, t)) pooler.waiting_pools = {{"shop", "app", 5, t - kFrom}};
  std::map<std::string, Observation> looks = {{"etcd", etcd}, {"haproxy", haproxy}, {"pgbouncer", pooler}};
  using Check = ApplicationLook::Result;
  if (c.flaw == Flaw::kApplicationFails)
    looks["application"] = ApplicationLook{.result = t < kFrom ? Check::kWorks : Check::kTimesOut, .has_worked = true};
  return looks;
}

std::vector<Evidence> EvidenceUntil(const Case& c, double end) {
  std::vector<Evidence> all;
  double further_due = 0;
  Course(c.world, [&](Evidence e) {
    const double t = EndOf(e);
    const bool is_canary = std::holds_alternative<CanaryLook>(e.seen);
    if (c.has_third && e.member.name == "pg2" && (is_canary || std::holds_alternative<SqlLook>(e.seen))) {
      Evidence& third = all.emplace_back(e);
      third.member.name = "pg3";
      third.eye = is_canary ? "canary home/pg3" : PostgresEyeName(third.member);
      if (is_canary) std::get<CanaryLook>(third.seen).disk_full = c.Has(Flaw::kThirdHasNoRoom, t);
      if (auto* look = std::get_if<SqlLook>(&third.seen)) {
        *look =
            Meet(c.world, {.standby = true, .start = 3, .timeline = Pg2(c.world.truth, t).timeline}, t, false).first;
        Complete(c, "pg3", t, *look);
      }
    }
    if (auto* look = std::get_if<SqlLook>(&e.seen)) Complete(c, e.member.name, t, *look);
    if (auto* look = std::get_if<PatroniLook>(&e.seen)) Complete(c, t, *look);
    all.push_back(std::move(e));
    if (t < further_due) return;
    further_due = t + 2;
    for (auto& [eye, look] : FurtherLooks(c, t)) all.push_back(EvidenceOf(eye, {"home", ""}, t, 0, look));
  }).RunTo(end);
  return all;
}

// Changes evidence of one type, of the member with this name or of any, as its eye does if it cannot get some of it.
template <class Look>
std::function<void(Evidence&)> In(std::function<void(Look&)> change, const std::string& member = "") {
  return [=](Evidence& e) {
    if (auto* look = std::get_if<Look>(&e.seen); look && (member.empty() || e.member.name == member)) change(*look);
  };
}

std::function<void(Evidence&)> PollsOf(const std::string& member, Answer answer) {
  return In<SqlLook>([=](SqlLook& look) { look = Fails(answer); }, member);
}

// A server that rejects a function has a note, because its operator may be unable to change that.
std::function<void(Evidence&)> Rejected(std::function<void(SqlLook&)> change, const std::string& member = "") {
  return In<SqlLook>(
      [=](SqlLook& look) {
        change(look);
        look.rejected_functions = "some";
      },
      member);
}

template <class Look>
std::function<void(Evidence&)> Unresolved() {
  return [](Evidence& e) {
    if (std::holds_alternative<Look>(e.seen)) e.seen = BlindLook{.target = e.eye, .error = "", .lookup_failed = true};
  };
}

struct Withheld {
  const char* name;
  std::function<void(Evidence&)> from;
  double expiry_seconds = 5;  // Earlier evidence may still count for so long, or the failure may still pass.
  // Nothing else shows some faults, so the status may be good if it says this.
  const char* admission = nullptr;
};

const std::vector<Withheld>& Kinds() {
  constexpr double kQueryKeepsFailing = 125;
  constexpr const char* kNoteOnWal = "rejects functions";
  static const auto* const kKinds = new std::vector<Withheld>{
      {"the leader's login", PollsOf("pg1", Answer::kDenied)},
      {"the leader's address", PollsOf("pg1", Answer::kLookupFailed)},
      {"the standby's login", PollsOf("pg2", Answer::kDenied)},
      {"the third's address", PollsOf("pg3", Answer::kLookupFailed)},
      {"the receiver", Rejected([](SqlLook& look) { look.receiving_timeline.reset(); }), 5, kNoteOnWal},
      {"timelines", Rejected([](SqlLook& look) { look.timeline = look.receiving_timeline = {}; }), 5, kNoteOnWal},
      {"the leader's position", Rejected([](SqlLook& look) { look.position.reset(); }, "pg1"), 5, kNoteOnWal},
      {"the standby's positions", Rejected([](SqlLook& look) { look.position = look.received = {}; }, "pg2"), 5,
       kNoteOnWal},
      {"transaction IDs", Rejected([](SqlLook& look) { look.next_transaction.reset(); })},
      {"the shutdown's message", In<SqlLook>([](SqlLook& look) { look.goodbye = false; })},
      {"waiting commits", In<SqlLook>([](SqlLook& look) { look.commits.reset(), look.errors["commits"] = "denied"; }),
       kQueryKeepsFailing},
      {"activity", In<SqlLook>([](SqlLook& look) { look.activity.reset(), look.errors["activity"] = "denied"; }),
       kQueryKeepsFailing},
      {"health", In<SqlLook>([](SqlLook& look) { look.health.emplace(), look.errors["health"] = "denied"; }),
       kQueryKeepsFailing},
      {"sizes", In<SqlLook>([](SqlLook& look) {
         look.size = DataSize{.extent = DataSize::Extent::kInterrupted, .errors = {{"", "denied"}}};
       }),
       kQueryKeepsFailing},
      {"test logins", In<CanaryLook>([](CanaryLook& look) { look = {.answer = Answer::kLimited}; }), 125},
      {"the write port", In<RouteLook>([](RouteLook& look) { look.landed = Fails(Answer::kLookupFailed); }), 20},
      {"Patroni", In<PatroniLook>([](PatroniLook& look) {
         look.alive = look.has_cluster = false, look.members = {}, look.config = {}, look.history = {};
       }),
       12},
      {"Patroni's address", Unresolved<PatroniLook>(), 12},
      {"Patroni's configuration", In<PatroniLook>([](PatroniLook& look) { look.config.reset(); }), 185},
      {"Patroni's history", In<PatroniLook>([](PatroniLook& look) { look.history.reset(); })},
      {"etcd", Unresolved<EtcdLook>(), 20},
      {"HAProxy", In<HaproxyLook>([](HaproxyLook& look) {
         look = {look.name, false, {}};
       })},
      {"HAProxy's address", Unresolved<HaproxyLook>(), 12},
      {"PgBouncer", In<PoolerLook>([](PoolerLook& look) {
         look = {look.address, "denied"};
       })},
      {"the application",
       In<ApplicationLook>([](ApplicationLook& look) { look = {ApplicationLook::Result::kLoginRejected}; })}};
  return *kKinds;
}

Improvements ImprovementsAt(double t, const DataSet& all, const DataSet& less, const Withheld& withheld) {
  Report with_less = Describe(less, NowAt(t));
  const auto admits = [&](auto& row) { return row.second.find(withheld.admission) != std::string::npos; };
  if (withheld.admission && std::ranges::any_of(with_less.now.rows, admits)) with_less.now.grade = Grade::kWarn;
  // Only the withheld evidence may show that writes fail, or a second leader. The status must then say what it lacks.
  const Headline truth = all.postgres().Summary(NowAt(t)), seen = less.postgres().Summary(NowAt(t));
  if (seen.up == true && (truth.up == false || truth.split_brain > seen.split_brain)) {
    with_less.forecasts.clear();
    with_less.next = {};
  }
  // `candidate` fails early for a proven obstacle. An unknown one is the subject of store_quorum or candidate_ready.
  for (Forecast& forecast : with_less.forecasts)
    std::erase_if(forecast.preconditions, [](auto& precondition) { return precondition.name == "candidate"; });
  Improvements found = ImprovementsOf(Describe(all, NowAt(t)), with_less);
  if (!all.postgres().failovers().empty() && !less.postgres().failovers().empty())
    std::ranges::move(ImprovementsOf(all.postgres().failovers().back().loss, less.postgres().failovers().back().loss),
                      std::back_inserter(found));
  return found;
}

// Returns the first improvement, or an empty text.
std::string FirstImprovement(const Case& c, const Withheld& withheld, double since) {
  DataSet all(OptionsOf(c)), less(OptionsOf(c));
  double due = since + withheld.expiry_seconds;
  for (Evidence& e : EvidenceUntil(c, std::max(kTo + 10, due + 5))) {
    const double t = EndOf(e);
    Deliver(all, e);
    if (t >= since) withheld.from(e);
    Deliver(less, std::move(e));
    if (t < due) continue;
    due += 2.3;
    if (const Improvements found = ImprovementsAt(t, all, less, withheld); !found.empty())
      return absl::StrFormat("at %.1f s, %s", t, found.front());
  }
  return "";
}

TEST(PostgresLessEvidence, NeverGivesABetterAnswer) {
  constexpr Truth kLosingTruths[] = {Truth::kFailover, Truth::kSwitchover, Truth::kFailoverFromFrozen};
  const auto flaws = static_cast<unsigned>(Flaw::kCount), kinds = static_cast<unsigned>(Kinds().size());
  for (unsigned seed = 0; seed < 3 * flaws * kinds; seed += SimulationStride()) {
    std::mt19937 random(seed);
    // Only a cluster that is otherwise well has good answers to lose.
    const Truth truths[] = {Truth::kWell, kLosingTruths[random() % std::size(kLosingTruths)],
                            static_cast<Truth>(random() % static_cast<unsigned>(Truth::kCount))};
    const unsigned beside = (random() % 3 > 0 ? kPatroni : 0U) | (random() % 3 > 0 ? kWritePort : 0U);
    const auto flaw = static_cast<Flaw>(seed / kinds % flaws);
    const Case c{.world = {truths[seed / kinds / flaws % 3], 0, beside},
                 .flaw = flaw,
                 .has_third = flaw == Flaw::kThirdHasNoRoom || random() % 4 == 0};
    const Withheld& withheld = Kinds()[seed % kinds];
    const double since = random() % 2 == 0 ? 0 : 3 + static_cast<double>(random() % 20);
    EXPECT_EQ(FirstImprovement(c, withheld, since), "")
        << "seed " << seed << ": " << c.world.Name() << ", flaw " << static_cast<int>(flaw) << ", without "
        << withheld.name << " from " << since << " s";
  }
}

}  // namespace less_evidence_property_test
