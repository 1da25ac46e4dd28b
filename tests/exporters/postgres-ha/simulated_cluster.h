#pragma once
#include <cmath>
#include <functional>
#include <queue>

#include "exporters/postgres-ha/groups.h"
#include "exporters/postgres-ha/verdict/verdict.h"
#include "tests/support/times.h"

// A leader and its standby, the faults that they and the exporter can have, and the eyes that poll them.
namespace simulated_cluster {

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
inline double TakenOver(Truth truth) {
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

inline State Pg1(Truth truth, double t) {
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

inline State Pg2(Truth truth, double t) {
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

inline bool HasTwoLeaders(Truth truth) {
  return truth == Truth::kTwoLeaders || truth == Truth::kTwoWithoutRoom || truth == Truth::kLeaderWithoutPatroni;
}
// Whether pg2 would lead if pg1 failed.
inline bool CouldTakeOver(Truth truth, double t) {
  const State two = Pg2(truth, t);
  return two.runs && two.standby && two.room && (truth != Truth::kStandbyWithoutPatroni || t < kFrom);
}

inline bool AnyMemberWrites(Truth truth, double t) { return Pg1(truth, t).Writes() || Pg2(truth, t).Writes(); }

inline SqlLook Fails(Answer answer) {
  SqlLook look;
  look.answer = answer;
  return look;
}

// The result and the duration of a poll over a working path.
inline std::pair<SqlLook, double> Meet(const World& w, const State& s, double t, bool new_session) {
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
inline std::pair<SqlLook, double> MeetPg1(const World& w, double t, bool new_session) {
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

inline std::pair<SqlLook, double> MeetPg2(const World& w, double t, bool new_session) {
  if (t >= kFrom && w.Has(kStandbyDropped)) return {Fails(Answer::kNoHandshake), 0.5};
  auto met = Meet(w, Pg2(w.truth, t), t, new_session);
  if (w.Has(kStandbyDenied) && met.first.answer == Answer::kAnswered) return {Fails(Answer::kDenied), 0.002};
  return met;
}

inline DataSetOptions Options(const World& w) {
  SiteOptions site;
  site.name = "home";
  site.look_interval = std::chrono::milliseconds(250);
  site.look_deadline = std::chrono::milliseconds(500);
  site.members = {{"pg1", "10.0.0.1", 5432}, {"pg2", "10.0.0.2", 5432}};
  if (w.Sees(kSecondName)) site.members.push_back({"vip", "10.0.0.9", 5432});
  if (w.Sees(kWritePort)) site.routes = {{RouteKind::kReadWrite, "10.0.0.8", 5000}};
  site.route_interval = std::chrono::seconds(5);
  site.canary_interval = std::chrono::seconds(15);
  DataSetOptions o;
  o.name = "orders";
  o.forget_after = std::chrono::hours(1);
  o.rto_objective_seconds = 120;
  o.rpo_objective_seconds = 300;
  o.sites = {site};
  return o;
}

// Simulates the eyes. Each polls again when it is due and its last poll has ended.
class Course {
 public:
  // `record` receives each piece of evidence.
  explicit Course(const World& w, std::function<void(const Evidence&)> record = {})
      : w_(w), record_(std::move(record)), board_(MakeBoard(Options(w))) {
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
      if (record_) record_(under_way_.top().second);
      board_->Post(under_way_.top().second, NowAt(end));
      under_way_.pop();
    }
  }

  const World w_;
  const std::function<void(const Evidence&)> record_;
  bool lost_ = false;  // the session that is kept to pg1
  std::shared_ptr<DataSetBoard> board_;
  std::vector<Eye> eyes_;
  std::priority_queue<std::pair<double, Evidence>, std::vector<std::pair<double, Evidence>>, Later> under_way_;
};

}  // namespace simulated_cluster
