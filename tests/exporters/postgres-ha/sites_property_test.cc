// Simulates every common two-site topology with each failure. Announced failovers must happen, advice must name the
// right member to promote, and forecasts must come true.
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "exporters/postgres-ha/forecast/forecast.h"
#include "exporters/postgres-ha/groups.h"
#include "exporters/postgres-ha/page/page.h"
#include "exporters/postgres-ha/verdict/diagnosis/diagnosis.h"
#include "tests/exporters/postgres-ha/plain_texts.h"
#include "tests/support/sanitizer.h"
#include "tests/support/simulation_stride.h"
#include "tests/support/times.h"

namespace sites_property_test {

constexpr double kFrom = 20, kExpires = 30;  // so long Patroni's store keeps what nobody renews

enum class Build { kStandbyCluster, kOnePatroni, kNoPatroni, kCount };
constexpr const char* kBuilds[] = {"a standby cluster", "one Patroni for both", "no Patroni"};
enum class Truth { kWell, kLeaderDies, kHomeLost, kOtherLost, kEtcdDies, kHomeMembersDie, kCount };
constexpr const char* kTruths[] = {"all is well",
                                   "the leader dies",
                                   "the leader's site is lost",
                                   "the other site is lost",
                                   "etcd dies",
                                   "the members of the leader's site die"};
// Deviations from a normal cluster.
enum Odd : unsigned {
  kPaused = 1,        // maintenance mode
  kNoFailover = 2,    // the standby at home is tagged so
  kForeign = 4,       // a server of another cluster is listed on the other site
  kStale = 8,         // a standby there has received nothing for minutes
  kSecondLeads = 16,  // the leader is on the site that stands second in the configuration
  kFewEtcd = 32,      // most of etcd is on the leader's site
  kNoEtcdTold = 64,   // the configuration has no etcd
  kEtcdBySite =
      128,  // each entry of the configuration names the etcd of its site, and both name one that is on neither
  kOdds = 256
};
constexpr const char* kOddWords[] = {"paused",       "nofailover",   "foreign",       "stale",
                                     "second leads", "etcd at home", "etcd not told", "etcd by site"};

struct World {
  Build build = Build::kStandbyCluster;
  Truth truth = Truth::kWell;
  unsigned odd = 0;
  bool Is(unsigned bit) const { return (odd & bit) != 0; }
  std::string Name() const {
    std::string name = std::string(kBuilds[static_cast<int>(build)]) + " | " + kTruths[static_cast<int>(truth)];
    for (int i = 0; 1u << i < kOdds; ++i)
      if (Is(1u << i)) name += std::string(" | ") + kOddWords[i];
    return name;
  }
  // Which etcd members stand where: at home, elsewhere, or on a third site.
  std::vector<std::string> Etcd() const {
    if (build == Build::kNoPatroni) return {};
    if (build == Build::kStandbyCluster || Is(kFewEtcd))
      return {"home", "home", build == Build::kStandbyCluster ? "home" : "away"};
    return {"home", "away", "third"};
  }
};

// The best candidate comes last in alphabetical order, so that sorting by name cannot find it by accident.
struct Server {
  std::string name, site, host;
};
const std::vector<Server> kServers = {{"pg1", "home", "10.0.0.1"},
                                      {"pg2", "home", "10.0.0.2"},
                                      {"a1", "away", "10.1.0.1"},
                                      {"a2", "away", "10.1.0.2"},
                                      {"a3", "away", "10.1.0.3"}};

class Site {
 public:
  explicit Site(const World& w) : w_(w), set_(Options(w)) {}

  void RunTo(double end) {
    for (; t_ < end; t_ += 1) {
      for (auto& s : kServers) {
        if (!Exists(s)) continue;
        auto [look, took] = Meet(s);
        Post(PostgresEyeName({SiteName(s.site), s.name}), {SiteName(s.site), s.name}, took, std::move(look));
      }
      if (std::fmod(t_, 2) != 0) continue;
      if (w_.build != Build::kNoPatroni)
        for (auto& s : kServers)
          if (Exists(s) && !IsForeign(s)) Post("patroni " + s.host, {SiteName(s.site), s.name}, 0.01, List(s));
      int number = 0;
      for (auto& place : w_.Etcd()) {
        EtcdLook look;
        look.endpoint = "10.9.0." + std::to_string(++number) + ":2379";
        look.answered = EtcdLives(place);
        if (look.answered) look.voters = static_cast<int>(w_.Etcd().size());
        if (look.answered) look.healthy = look.has_leader = HasMajority({});
        for (auto& site : NamedBy(place)) Post("etcd " + site + look.endpoint, {site, ""}, 0.01, look);
      }
    }
  }
  const DataSet& set() const { return set_; }
  double now() const { return t_; }

  // The true state of the cluster.
  bool HasMajority(const std::set<std::string>& gone) const {
    const auto places = w_.Etcd();
    return 2 * std::count_if(places.begin(), places.end(), [&](auto& p) { return EtcdLives(p) && !gone.contains(p); }) >
           std::ssize(places);
  }
  bool Lives(const Server& s) const {
    if (t_ < kFrom || w_.truth == Truth::kWell || w_.truth == Truth::kEtcdDies) return true;
    if (w_.truth == Truth::kLeaderDies) return s.name != "pg1";
    return w_.truth == Truth::kOtherLost ? s.site != "away" : s.site != "home";
  }
  bool Writes() const {
    return Lives(kServers[0]) &&
           (w_.truth != Truth::kEtcdDies || t_ < kFrom + 5 || w_.build == Build::kNoPatroni || w_.Is(kPaused));
  }
  // Whether the server would be promoted if the given sites and servers failed, too.
  bool TakesOver(const Server& s, const std::set<std::string>& gone) const {
    if (s.name == "pg1" || !Follows(s) || !Lives(s) || gone.contains(s.site) || gone.contains(s.name)) return false;
    if (w_.build == Build::kNoPatroni || w_.Is(kPaused) || !HasMajority(gone) || IsStale(s)) return false;
    return s.site == "home" ? !w_.Is(kNoFailover) : w_.build == Build::kOnePatroni;
  }
  bool HasAutomaticFailover(const std::set<std::string>& gone = {}) const {
    return std::any_of(kServers.begin(), kServers.end(), [&](auto& s) { return TakesOver(s, gone); });
  }
  // Whether an operator would choose this member.
  bool IsToPromote(const std::string& name) const {
    auto s = std::find_if(kServers.begin(), kServers.end(), [&](auto& server) { return server.name == name; });
    if (s == kServers.end() || s->name == "pg1" || !Follows(*s) || !Lives(*s) || IsStale(*s)) return false;
    return w_.build != Build::kStandbyCluster || s->site == "home" || s->name == "a3";  // the other two follow that one
  }
  bool Exists(const Server& s) const { return s.name != "a1" || w_.Is(kForeign); }
  // The entries of the configuration that name a member of etcd.
  std::vector<std::string> NamedBy(const std::string& place) const {
    if (w_.Is(kNoEtcdTold)) return {};
    if (w_.build == Build::kStandbyCluster) return {SiteName("home")};
    if (!w_.Is(kEtcdBySite)) return {"first"};
    return place == "third" ? std::vector<std::string>{"first", "second"} : std::vector{SiteName(place)};
  }
  std::string SiteName(const std::string& place) const {
    return (place == "home") != w_.Is(kSecondLeads) ? "first" : "second";
  }

 private:
  bool IsForeign(const Server& s) const { return s.name == "a1"; }
  bool IsStale(const Server& s) const { return s.name == "a2" && w_.Is(kStale); }
  bool Follows(const Server& s) const { return Exists(s) && !IsForeign(s); }
  bool EtcdLives(const std::string& place) const {
    if (t_ < kFrom) return true;
    if (w_.truth == Truth::kEtcdDies) return false;
    return !(w_.truth == Truth::kHomeLost && place == "home") && !(w_.truth == Truth::kOtherLost && place == "away");
  }

  DataSetOptions Options(const World& w) const {
    DataSetOptions o;
    o.name = "orders";
    o.forget_after = std::chrono::hours(1);
    o.rto_objective_seconds = 120;
    o.rpo_objective_seconds = 300;
    o.sites.resize(2);
    o.sites[0].name = "first";
    o.sites[1].name = "second";
    for (auto& site : o.sites) {
      site.look_interval = std::chrono::seconds(1);
      site.look_deadline = std::chrono::milliseconds(500);
      for (auto& s : kServers) {
        if (SiteName(s.site) != site.name || !Exists(s)) continue;
        if (w.build == Build::kNoPatroni || IsForeign(s))
          site.members.push_back({s.name, s.host, 5432});
        else
          site.patroni.push_back("http://" + s.host + ":8008");
      }
    }
    for (auto& site : o.sites) {
      if (w.build != Build::kOnePatroni) continue;
      const std::string machine = site.name + ".example";
      site.routes = {{RouteKind::kReadWrite, machine, 5000}};
      site.haproxies = {{"http://" + machine + ":7000/;csv", "primary", "replicas", {}}};
    }
    int number = 0;
    for (auto& place : w.Etcd()) {
      const std::string url = "http://10.9.0." + std::to_string(++number) + ":2379";
      for (auto& site : NamedBy(place)) o.sites[site == "first" ? 0 : 1].etcd.endpoints.push_back(url);
    }
    return o;
  }

  std::pair<SqlLook, double> Meet(const Server& s) const {
    SqlLook look;
    if (!Lives(s)) {
      const bool lost = w_.truth == Truth::kHomeLost || w_.truth == Truth::kOtherLost;
      look.answer = lost ? Answer::kTimeout : Answer::kRefused;
      return {look, lost ? 0.5 : 0.001};
    }
    const bool leader_gone = !Lives(kServers[0]);
    look.answer = Answer::kAnswered;
    look.system_identifier = IsForeign(s) ? "8000" : "7000";
    look.start_unix_seconds = kOrigin + s.host.back() + (s.site == "home" ? 0 : 0.5);
    look.in_recovery = !IsForeign(s) && (s.name != "pg1" || !Writes());
    look.position = 1'000'000 + static_cast<long long>(1000 * (IsStale(s) ? 2 : leader_gone ? kFrom : t_));
    look.timeline = 1;
    if (look.in_recovery) look.received = look.position;
    if (look.in_recovery && !leader_gone && !IsStale(s)) look.receiving_timeline = 1;
    return {look, 0.005};
  }

  PatroniLook List(const Server& of) const {
    PatroniLook look;
    look.asked = of.host + ":8008";
    const bool dead = !Lives(of) && (w_.truth == Truth::kHomeLost || w_.truth == Truth::kOtherLost || of.name == "pg1");
    if (dead) return look;
    look.alive = true;
    const bool standby_cluster = w_.build == Build::kStandbyCluster && of.site == "away";  // its etcd is another one
    if (!standby_cluster && !HasMajority({})) return look;
    look.has_cluster = true;
    look.paused = w_.Is(kPaused) && !standby_cluster;
    look.config = PatroniConfig{30, 10, 10, 1 << 20, false, standby_cluster};
    for (auto& s : kServers) {
      if (!Follows(s) || (w_.build == Build::kStandbyCluster && s.site != of.site)) continue;
      if (!Lives(s) && t_ >= kFrom + kExpires) continue;
      const bool leads = s.name == "pg1" || (standby_cluster && s.name == "a3");
      look.members.push_back({s.name,
                              !leads            ? "replica"
                              : standby_cluster ? "standby_leader"
                                                : "leader",
                              s.name == "pg1" || !Lives(s) ? "running" : "streaming", s.host,
                              "http://" + s.host + ":8008", 5432, 1});
      look.members.back().nofailover = s.name == "pg2" && w_.Is(kNoFailover);
    }
    return look;
  }

  template <class Seen>
  void Post(const std::string& eye, const MemberId& member, double took, Seen seen) {
    Evidence e;
    e.eye = eye;
    e.member = member;
    e.begin = At(t_);
    e.end = At(t_ + took);
    e.seen = std::move(seen);
    set_.Step(e, NowAt(t_ + took));
  }

  const World w_;
  DataSet set_;
  double t_ = 0;
};

// "second/a2" where two sites have that name.
std::string Named(const std::string& who) { return who.substr(who.rfind('/') + 1); }

void JudgeForecasts(const World& w, const Site& site, std::set<std::string>& faults) {
  for (auto& forecast : ForecastsOf(site.set().Snapshot(NowAt(site.now())))) {
    const bool store_unknown =
        std::any_of(forecast.preconditions.begin(), forecast.preconditions.end(),
                    [](auto& entry) { return entry.name == "store_quorum" && entry.met.IsUnknown(); });
    if (w.Is(kEtcdBySite) && store_unknown)
      faults.insert("nobody knows what follows without a " + std::string(forecast.by));
    if (forecast.by == "machine" || forecast.after == After::kUnknown || forecast.gone.starts_with("etcd") ||
        forecast.gone.starts_with("HAProxy"))
      continue;
    std::set<std::string> gone = {Named(forecast.gone)};
    if (forecast.by == "site") gone = {forecast.gone == site.SiteName("home") ? "home" : "away"};
    const bool leader_gone = gone.contains("home") || gone.contains("pg1");
    const bool goes_on = !leader_gone && (w.build == Build::kNoPatroni || site.HasMajority(gone));
    const std::string where = std::string(forecast.by) + (gone.contains("home") ? " of the leader" : "");
    if ((forecast.after == After::kWorks) != goes_on)
      faults.insert("without a " + where + " it " + (goes_on ? "works" : "does not work"));
    if (leader_gone && (forecast.after == After::kTakesOver) != site.HasAutomaticFailover(gone))
      faults.insert("without a " + where + (site.HasAutomaticFailover(gone) ? " somebody" : " nobody") + " takes over");
    if (forecast.after != After::kByHand) continue;
    const auto at = forecast.why.find("must promote ");
    const std::string who =
        at == forecast.why.npos ? "" : Named(forecast.why.substr(at + 13, forecast.why.find('.', at) - at - 13));
    if (!site.IsToPromote(who) || gone.contains(who)) faults.insert("somebody is told beforehand to promote " + who);
  }
}

std::set<std::string> FaultsOf(const World& w) {
  std::set<std::string> faults;
  Site site(w);
  site.RunTo(kFrom - 1);
  JudgeForecasts(w, site, faults);
  for (double since : {12, 25, 50, 100}) {
    site.RunTo(kFrom + since);
    const Now now = NowAt(site.now());
    const bool writes = site.Writes(), automatic = !writes && site.HasAutomaticFailover();
    if (automatic && since > kExpires) break;  // it would have
    const Headline line = site.set().postgres().Summary(now);
    if (w.build == Build::kNoPatroni)
      if (const std::string text = TextOnPatroni(site.set().Snapshot(now)); !text.empty())
        faults.insert("without Patroni: " + text);
    if (line.split_brain) faults.insert("one leader is called two");
    if (writes && line.up == false) faults.insert("down, though clients write");
    if (!writes && line.up != false) faults.insert("an outage is not reported");
    if (writes || line.up != false) continue;
    std::map<std::string, std::string> causes;
    for (auto& found : CausesOf(site.set().Snapshot(now))) causes.emplace(found.cause->name, Named(found.who));
    if (automatic && causes.contains("only_by_hand")) faults.insert("manual failover is advised, but Patroni promotes");
    if (automatic && causes.contains("nobody_takes_over")) faults.insert("a failover is missed");
    if (!automatic && (causes.contains("about_to_take_over") || causes.contains("not_taken_over")))
      faults.insert("automatic failover is announced, but does not happen");
    if (causes.contains("only_by_hand") && !site.IsToPromote(causes["only_by_hand"]))
      faults.insert("the advice is to promote the wrong member: " + causes["only_by_hand"]);
    const bool away_can = site.IsToPromote("a2") || site.IsToPromote("a3");
    if (w.truth == Truth::kHomeLost && w.build != Build::kOnePatroni && away_can && !causes.contains("only_by_hand"))
      faults.insert("nobody is told whom to promote");
    // A single command would resume automatic failover, so the advice must mention it.
    if (w.build == Build::kOnePatroni && w.Is(kPaused) && site.HasMajority({}) && !causes.contains("paused"))
      faults.insert("nobody is told that Patroni is paused");
  }
  return faults;
}

TEST(TwoSites, AdviceAndForecastsMatchTheSimulation) {
  std::map<std::string, std::vector<World>> wrong;
  int judged = 0;
  for (int build = 0; build < static_cast<int>(Build::kCount); ++build)
    for (int truth = 0; truth < static_cast<int>(Truth::kCount); ++truth)
      for (unsigned odd = 0; odd < kOdds; odd += kSlower) {
        const World w{static_cast<Build>(build), static_cast<Truth>(truth), odd};
        if (w.Is(kForeign) && w.Is(kSecondLeads)) continue;  // nobody could tell which cluster is meant
        if (w.Is(kEtcdBySite) && (w.build != Build::kOnePatroni || (odd & (kPaused | kNoEtcdTold)) != 0)) continue;
        if (w.build == Build::kNoPatroni && (odd & (kPaused | kNoFailover | kFewEtcd | kNoEtcdTold)) != 0) continue;
        if (judged++ % SimulationStride() != 0) continue;
        for (auto& fault : FaultsOf(w)) wrong[fault].push_back(w);
      }
  EXPECT_GT(judged, 1000 / kSlower);
  for (auto& [fault, where] : wrong) {
    std::string some;
    for (std::size_t i = 0; i < where.size() && i < 12; ++i) some += "\n  " + where[i].Name();
    ADD_FAILURE() << fault << " in " << where.size() << " worlds:" << some;
  }
}

}  // namespace sites_property_test
