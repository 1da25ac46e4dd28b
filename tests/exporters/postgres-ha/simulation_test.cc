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

#include <cmath>
#include <functional>
#include <map>
#include <queue>
#include <set>

#include "common/forecast/next_failure.h"
#include "exporters/postgres-ha/groups.h"
#include "exporters/postgres-ha/page/page.h"
#include "exporters/postgres-ha/verdict/promotion.h"
#include "exporters/postgres-ha/verdict/verdict.h"
#include "tests/exporters/postgres-ha/plain_texts.h"
#include "tests/support/report.h"
#include "tests/support/sanitizer.h"
#include "tests/support/simulation_stride.h"
#include "tests/support/times.h"

using namespace std::chrono_literals;

namespace simulation_test {

// All faults begin at kFrom. The cluster is healthy until then.
constexpr double kFrom = 10, kTo = 55, kNever = 1e9;
constexpr double kCalm = 5;  // between new sessions through the write port, while all is well

// The true state of the cluster.
enum class Truth {
  kWell,
  kLeaderDies,
  kLeaderFreezes,
  kFailover,
  kFailoverFromFrozen,
  kSwitchover,
  kRestart,
  kNoNewSessions,
  kDiskFull,
  kReadOnly,
  kCommitsHang,
  kTwoLeaders,
  kStandbyDies,
  kAllDie,
  kTwoWithoutRoom,
  kStandbyWithoutRoom,
  kStandbyWithoutPatroni,
  kSteppedDown,
  kLeaderWithoutPatroni,
  kLongRecovery,
  kStandbyReplaced,
  kCount
};
constexpr const char* kTruths[] = {"all is well",
                                   "the leader dies",
                                   "the leader freezes",
                                   "failover",
                                   "failover from a frozen leader",
                                   "switchover",
                                   "restart",
                                   "no new sessions",
                                   "disk full",
                                   "read-only",
                                   "commits hang",
                                   "two leaders",
                                   "the standby dies",
                                   "all die",
                                   "two leaders with full disks",
                                   "the standby's disk is full",
                                   "the standby's Patroni dies",
                                   "the leader steps down for lack of its store",
                                   "the leader's Patroni dies, and another one takes over",
                                   "a long crash recovery",
                                   "the standby is copied anew"};

// Faults that affect only the exporter.
enum Own : unsigned {
  kPortDropped = 1,       // its packets to the leader's own port are dropped,
  kPortRefused = 2,       // or refused
  kNewDropped = 4,        // those of new sessions are; open ones go on
  kNameLost = 8,          // the leader's name no longer resolves
  kDenied = 16,           // the leader no longer lets it in
  kSlow = 32,             // the leader takes nearly as long as a look may
  kSuspended = 64,        // its own machine slept for ten seconds
  kOffline = 128,         // it lost its network
  kFewRights = 256,       // it may not see whom a standby follows
  kStandbyDropped = 512,  // its packets to the standby are dropped
  kNameLate = 1024,       // for eight seconds it waits for the address that the leader's name has
  kStandbyDenied = 2048,  // the standby has never let it in
  kOwns = 4096
};
constexpr const char* kOwnWords[] = {
    "port dropped", "port refused", "new sessions dropped", "name lost",       "denied",    "slow",
    "suspended",    "offline",      "few rights",           "standby dropped", "name late", "standby denied"};

// Other observers of the same servers, and variants of the configuration.
enum Beside : unsigned { kSecondName = 1, kWritePort = 2, kPatroni = 4, kStrict = 8, kOddStrict = 16 };
constexpr const char* kBesideWords[] = {"second name", "write port", "Patroni", "strict",
                                        "strict in a word that is not known"};

template <std::size_t N>
std::string Words(unsigned bits, const char* const (&words)[N]) {
  std::string text;
  for (std::size_t i = 0; i < N; ++i)
    if (bits & (1u << i)) text += (text.empty() ? "" : " + ") + std::string(words[i]);
  return text.empty() ? "-" : text;
}

struct World {
  Truth truth = Truth::kWell;
  unsigned own = 0, beside = 0;
  std::string Name() const {
    return std::string(kTruths[static_cast<int>(truth)]) + " | " + Words(own, kOwnWords) + " | " +
           Words(beside, kBesideWords);
  }
  bool Has(unsigned bits) const { return (own & bits) != 0; }
  bool Sees(unsigned bits) const { return (beside & bits) != 0; }
};

// The state of a server at one moment, as any client that reaches it sees it.
struct State {
  bool runs = true, frozen = false, standby = false, new_sessions = true, starting = false, room = true,
       read_only = false, commits = true;
  double start = 0;
  int timeline = 1;
  bool Writes() const {
    return runs && !frozen && !starting && !standby && new_sessions && room && !read_only && commits;
  }
};

// The time of the failover, if there is one.
double TakenOver(Truth truth) {
  switch (truth) {
    case Truth::kFailover:
      return kFrom + 15;
    case Truth::kFailoverFromFrozen:
      return kFrom + 30;
    case Truth::kSwitchover:
      return kFrom + 2;
    case Truth::kTwoLeaders:
    case Truth::kTwoWithoutRoom:
      return kFrom;
    case Truth::kLeaderWithoutPatroni:
      return kFrom + 30;
    default:
      return kNever;
  }
}

State Pg1(Truth truth, double t) {
  State s;
  s.start = 1;
  if (t < kFrom) return s;
  switch (truth) {
    case Truth::kLeaderDies:
    case Truth::kFailover:
    case Truth::kAllDie:
      s.runs = false;
      break;
    case Truth::kLeaderFreezes:
    case Truth::kFailoverFromFrozen:
      s.frozen = true;
      break;
    case Truth::kSwitchover:
      s.runs = t >= kFrom + 1;
      s.standby = true;
      s.start = kFrom + 1;
      s.timeline = t < kFrom + 3 ? 1 : 2;
      break;
    case Truth::kRestart:
      s.runs = t >= kFrom + 3;
      s.start = kFrom + 3;
      break;
    case Truth::kNoNewSessions:
      s.new_sessions = false;
      break;
    case Truth::kDiskFull:
      s.room = false;
      break;
    case Truth::kTwoWithoutRoom:
      s.room = t < kFrom + 5;
      break;
    case Truth::kReadOnly:
      s.read_only = true;
      break;
    case Truth::kSteppedDown:
      s.runs = t >= kFrom + 2;
      s.standby = true;
      s.start = kFrom + 2;
      break;
    case Truth::kLongRecovery:
      s.starting = t < kFrom + 25;
      s.start = kFrom;
      break;
    case Truth::kCommitsHang:
      s.commits = false;
      break;
    default:
      break;
  }
  return s;
}

State Pg2(Truth truth, double t) {
  State s;
  s.start = 2;
  s.standby = t < TakenOver(truth);
  s.timeline = s.standby ? 1 : 2;
  s.runs = t < kFrom || (truth != Truth::kStandbyDies && truth != Truth::kAllDie);
  if (truth == Truth::kStandbyReplaced && t >= kFrom) {
    s.runs = t >= kFrom + 20;
    s.start = kFrom + 20;
  }
  s.room = (truth != Truth::kStandbyWithoutRoom || t < kFrom) && (truth != Truth::kTwoWithoutRoom || t < kFrom + 5);
  return s;
}

bool HasTwoLeaders(Truth truth) {
  return truth == Truth::kTwoLeaders || truth == Truth::kTwoWithoutRoom || truth == Truth::kLeaderWithoutPatroni;
}
// Whether pg2 would lead if pg1 failed.
bool CouldTakeOver(Truth truth, double t) {
  const State two = Pg2(truth, t);
  return two.runs && two.standby && two.room && (truth != Truth::kStandbyWithoutPatroni || t < kFrom);
}

bool AnyMemberWrites(Truth truth, double t) { return Pg1(truth, t).Writes() || Pg2(truth, t).Writes(); }

SqlLook Fails(Answer answer) {
  SqlLook look;
  look.answer = answer;
  return look;
}

// The result and the duration of a poll over a working path.
std::pair<SqlLook, double> Meet(const World& w, const State& s, double t, bool new_session) {
  if (!s.runs) return {Fails(Answer::kRefused), 0.001};
  if (s.starting) return {Fails(Answer::kStarting), 0.002};
  if (s.frozen || (new_session && !s.new_sessions)) return {Fails(Answer::kTimeout), 0.5};
  SqlLook look;
  look.answer = Answer::kAnswered;
  look.system_identifier = "7000";
  look.start_unix_seconds = kOrigin + s.start;
  look.in_recovery = s.standby;
  look.read_only = s.read_only;
  look.timeline = s.timeline;
  const double quiet_since = w.truth == Truth::kReadOnly ? kFrom : kNever;
  look.position = 1'000'000 + static_cast<long long>(std::min(t, quiet_since) * 1000) + (s.timeline > 1 ? 5000 : 0);
  look.next_transaction = 1000 + static_cast<long long>(std::min(t, quiet_since) * 10);
  // What the standby has confirmed, asked once a second. Commits that hang are written all the same.
  if (!s.standby && !new_session && std::fmod(t, 1) < 0.25 && !w.Has(kFewRights))
    look.commits = CommitWaiters{true, false, look.position,
                                 *look.position - 5 - (s.commits ? 0 : static_cast<long long>((t - kFrom) * 1000))};
  const State standby = Pg2(w.truth, t);
  if (look.commits && standby.runs && standby.standby) look.commits->standbys = {"pg2"};
  const State one = Pg1(w.truth, t);
  const bool leader_gone = (!one.runs || one.standby || one.starting) && !Pg2(w.truth, t).Writes();
  if (s.standby) {
    look.received = look.position;
    if (!w.Has(kFewRights) && !leader_gone) look.receiving_timeline = s.timeline;
  }
  return {look, w.Has(kSlow) && t >= kFrom ? 0.4 : 0.002};
}

// The result and the duration of a poll over the exporter's own path to pg1.
std::pair<SqlLook, double> MeetPg1(const World& w, double t, bool new_session) {
  const State s = Pg1(w.truth, t);
  if (t < kFrom) return Meet(w, s, t, new_session);
  if (w.Has(kPortDropped) || (new_session && w.Has(kNewDropped))) return {Fails(Answer::kNoHandshake), 0.5};
  if (w.Has(kPortRefused)) return {Fails(Answer::kRefused), 0.001};
  if (new_session && w.Has(kNameLost)) return {Fails(Answer::kNoWay), 0.01};
  if (new_session && w.Has(kNameLate) && t < kFrom + 8) {
    SqlLook look = Fails(Answer::kTimeout);
    look.name_asked = At(std::min(std::floor(t), kFrom + 2));  // no more than so many questions at once
    return {look, 0.5};
  }
  auto met = Meet(w, s, t, new_session);
  if (w.Has(kDenied) && met.first.answer == Answer::kAnswered) return {Fails(Answer::kDenied), 0.002};
  return met;
}

std::pair<SqlLook, double> MeetPg2(const World& w, double t, bool new_session) {
  if (t >= kFrom && w.Has(kStandbyDropped)) return {Fails(Answer::kNoHandshake), 0.5};
  auto met = Meet(w, Pg2(w.truth, t), t, new_session);
  if (w.Has(kStandbyDenied) && met.first.answer == Answer::kAnswered) return {Fails(Answer::kDenied), 0.002};
  return met;
}

DataSetOptions Options(const World& w) {
  SiteOptions site;
  site.name = "home";
  site.look_interval = 250ms;
  site.look_deadline = 500ms;
  site.members = {{"pg1", "10.0.0.1", 5432}, {"pg2", "10.0.0.2", 5432}};
  if (w.Sees(kSecondName)) site.members.push_back({"vip", "10.0.0.9", 5432});
  if (w.Sees(kWritePort)) site.routes = {{RouteKind::kReadWrite, "10.0.0.8", 5000}};
  site.route_interval = 5s;
  site.canary_interval = 15s;
  DataSetOptions o;
  o.name = "orders";
  o.forget_after = 1h;
  o.rto_objective_seconds = 120;
  o.rpo_objective_seconds = 300;
  o.sites = {site};
  return o;
}

// Simulates the eyes. Each polls again when it is due and its last poll has ended.
class Course {
 public:
  explicit Course(const World& w) : w_(w), board_(MakeBoard(Options(w))) {
    Every(0.25, {"home", "pg1"}, "", [this](double t) {
      auto met = MeetPg1(w_, t, lost_);
      lost_ = met.first.answer != Answer::kAnswered;  // that session has to be opened anew
      return Seen{met.second, std::move(met.first)};
    });
    Every(0.25, {"home", "pg2"}, "", [this](double t) { return Direct(MeetPg2(w_, t, false)); });
    Canary("pg1", [this](double t) { return MeetPg1(w_, t, true); });
    Canary("pg2", [this](double t) { return MeetPg2(w_, t, true); });
    if (w.Sees(kSecondName)) {
      Every(0.25, {"home", "vip"}, "", [this](double t) { return Direct(Meet(w_, Pg1(w_.truth, t), t, false)); });
      Canary("vip", [this](double t) { return Meet(w_, Pg1(w_.truth, t), t, true); });
    }
    if (w.Sees(kWritePort))
      for (bool fresh : {false, true})
        Every(fresh ? kCalm : 0.25, {"home", ""}, RouteEyeName("home", RouteKind::kReadWrite, fresh),
              [this, fresh](double t) {
                auto [landed, took] =
                    Meet(w_, Pg2(w_.truth, t).Writes() ? Pg2(w_.truth, t) : Pg1(w_.truth, t), t, fresh);
                return Seen{took, RouteLook{RouteKind::kReadWrite, fresh, landed}};
              });
    if (w.Sees(kPatroni))
      for (std::string n : {"1", "2"})
        Every(2, {"home", "pg" + n}, "patroni home/10.0.0." + n + ":8008", [this, n](double t) {
          return Seen{0.01, List(n, t)};
        });
  }

  // Advances the time to `t`.
  void RunTo(double t) {
    while (true) {
      auto next = std::min_element(eyes_.begin(), eyes_.end(), [](auto& a, auto& b) { return a.due < b.due; });
      if (next->due >= t) break;
      PassOn(next->due);
      Look(*next);
    }
    PassOn(t);
  }
  template <class F>
  auto Ask(F&& f) {
    return board_->With(std::forward<F>(f));
  }

 private:
  struct Seen {
    double took;
    decltype(Evidence::seen) seen;
  };
  struct Eye {
    double due, interval;
    MemberId member;
    std::string name;
    std::function<std::optional<Seen>(double)> look;
  };
  struct Later {
    bool operator()(const std::pair<double, Evidence>& a, const std::pair<double, Evidence>& b) const {
      return a.first > b.first;
    }
  };

  void Every(double interval, MemberId member, std::string name, std::function<std::optional<Seen>(double)> look) {
    if (name.empty()) name = PostgresEyeName(member);
    const double due = 0.1 + 0.037 * static_cast<double>(eyes_.size());
    eyes_.push_back({due, interval, std::move(member), std::move(name), std::move(look)});
  }
  static Seen Direct(std::pair<SqlLook, double> met) { return {met.second, std::move(met.first)}; }
  void Canary(const std::string& member, std::function<std::pair<SqlLook, double>(double)> meet) {
    Every(1, {"home", member}, "canary home/" + member,
          [=, this, last = -100.0, failed = false](double t) mutable -> std::optional<Seen> {
            if (!Ask([&](const DataSet& d) { return d.AnswersSql({"home", member}, At(t)); })) return std::nullopt;
            const bool asked = Ask([&](const DataSet& d) { return d.IsSecondOpinionWanted({"home", member}, At(t)); });
            if (t < last + (failed || asked ? 2 : 15)) return std::nullopt;
            last = t;
            auto [look, took] = meet(t);
            const State s = member == "pg2" ? Pg2(w_.truth, t) : Pg1(w_.truth, t);
            const bool full = look.answer == Answer::kAnswered && !s.room;
            failed = full || look.answer != Answer::kAnswered;
            CanaryLook canary{look.answer, took, full};
            if (!failed) canary.properties = std::make_shared<ReportedProperties>();
            return Seen{took, canary};
          });
  }
  // Patroni's view of its store. The leader lock and each member's entry expire after 30 s.
  PatroniLook List(const std::string& n, double t) {
    PatroniLook look;
    look.asked = "10.0.0." + n + ":8008";
    const State one = Pg1(w_.truth, t), two = Pg2(w_.truth, t);
    const bool alone = w_.truth == Truth::kStandbyWithoutPatroni && t >= kFrom;  // pg1's
    if (n == "1" ? !one.runs || one.frozen : !two.runs || alone) return look;
    if (w_.truth == Truth::kLeaderWithoutPatroni && t >= kFrom && n == "1") return look;
    look.alive = true;
    if (w_.truth == Truth::kSteppedDown && t >= kFrom) return look;  // its store is gone
    look.has_cluster = true;
    look.config = PatroniConfig{30, 10, 10, 1 << 20, w_.Sees(kStrict), false};
    look.config->synchronous_strict = w_.Sees(kStrict);
    if (w_.Sees(kOddStrict)) look.config->synchronous_mode.reset();
    const bool two_leads = two.Writes() && (!HasTwoLeaders(w_.truth) || w_.truth == Truth::kLeaderWithoutPatroni);
    const bool listed = (one.runs && !one.frozen && w_.truth != Truth::kLeaderWithoutPatroni) || t < kFrom + 30;
    if (listed && !(two_leads && !one.runs))
      look.members.push_back({"pg1", two_leads ? "replica" : "leader", one.starting ? "starting" : "running",
                              "10.0.0.1", "http://10.0.0.1:8008/patroni", 5432, one.timeline});
    if (!alone || t < kFrom + 30)
      look.members.push_back({"pg2",
                              two_leads                       ? "leader"
                              : w_.Sees(kStrict | kOddStrict) ? "sync_standby"
                                                              : "replica",
                              two_leads  ? "running"
                              : two.runs ? "streaming"
                                         : "creating replica",
                              "10.0.0.2", "http://10.0.0.2:8008/patroni", 5432, two.timeline});
    return look;
  }

  void Look(Eye& eye) {
    const double t = eye.due;
    if (w_.Has(kSuspended) && t >= kFrom + 5 && t < kFrom + 15) {
      eye.due = kFrom + 15 + eye.interval / 10;
      return;
    }
    auto seen = eye.look(t);
    const bool offline = w_.Has(kOffline) && t >= kFrom;
    if (seen && offline) *seen = Offline(*seen, t);
    const bool hurries = eye.interval == kCalm && board_->pace() == Pace::kFast;
    eye.due = t + std::max(hurries ? 0.25 : eye.interval, seen ? seen->took : 0);
    if (!seen) return;
    Evidence e;
    e.eye = eye.name;
    e.member = eye.member;
    e.begin = At(t);
    e.end = At(t + seen->took);
    e.seen = std::move(seen->seen);
    under_way_.emplace(t + seen->took, std::move(e));
  }
  // The query is never sent, and the first lookups wait for a response.
  static Seen Offline(Seen seen, double t) {
    if (auto* sql = std::get_if<SqlLook>(&seen.seen)) *sql = Fails(Answer::kNoNetwork);
    if (auto* route = std::get_if<RouteLook>(&seen.seen)) route->landed = Fails(Answer::kNoNetwork);
    if (auto* canary = std::get_if<CanaryLook>(&seen.seen)) canary->answer = Answer::kNoNetwork;
    if (auto* patroni = std::get_if<PatroniLook>(&seen.seen)) *patroni = PatroniLook();
    seen.took = t < kFrom + 1 ? 0.5 : 0.001;
    return seen;
  }
  void PassOn(double t) {
    while (!under_way_.empty() && under_way_.top().first <= t) {
      const double end = under_way_.top().first;
      board_->Post(under_way_.top().second, NowAt(end));
      under_way_.pop();
    }
  }

  const World w_;
  bool lost_ = false;  // the session that is kept to pg1
  std::shared_ptr<DataSetBoard> board_;
  std::vector<Eye> eyes_;
  std::priority_queue<std::pair<double, Evidence>, std::vector<std::pair<double, Evidence>>, Later> under_way_;
};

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
