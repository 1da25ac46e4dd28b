// Simulates combinations of a real state, a fault that affects only the exporter, and an unusual set-up. A Pi-hole that
// resolves is never reported as down, and one that does not is never reported as healthy. The same holds for blocking.
// A state that cannot be determined is unknown, and the status page gives the reason.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <random>
#include <set>

#include "common/system/errors.h"
#include "exporters/pihole/eyes/dns_eye.h"
#include "exporters/pihole/eyes/listed_names.h"
#include "tests/exporters/pihole/agreement.h"
#include "tests/exporters/pihole/replay.h"
#include "tests/support/simulation_stride.h"

namespace simulation_test {

using namespace std::chrono_literals;

enum class Truth {
  kWell,
  kNoAds,  // blocks: its lists, or only malware
  kNotLoaded,
  kEmpty,
  kOff,  // blocks nothing: lists not in force, none there, switched off
  kSilent,
  kServfail,
  kRefused,  // what its upstream says to every question
  kRouter,
  kRouters,
  kPortal,  // the upstream gives every name its own address, near or public; or two do, by turns
  kHung,
  kStopped,
};
constexpr const char* kTruths[] = {"well",
                                   "lists without ads",
                                   "lists not loaded",
                                   "lists empty",
                                   "switched off",
                                   "upstream silent",
                                   "upstream fails",
                                   "upstream refuses",
                                   "router answers all",
                                   "two routers answer all",
                                   "portal answers all",
                                   "hung",
                                   "stopped"};
bool Resolves(Truth t) { return t < Truth::kSilent; }
bool Blocks(Truth t) { return t < Truth::kNotLoaded; }

// How a name is blocked.
enum class Mode { kNull, kNx, kNodata, kIp, kPage, kRefused, kDropped };
constexpr const char* kModes[] = {"", "NX", "NODATA", "IP", "page on the Internet", "REFUSED", "dropped"};

enum class Rights { kNone, kWell, kDenied };
constexpr const char* kRights[] = {"", "API", "API denied"};

// Faults that affect only the exporter.
enum class Own { kNothing, kLimited, kNotAllowed, kNoNetwork };
constexpr const char* kOwns[] = {"", "rate limit", "refused by address", "no network"};

// Harmless peculiarities of a network.
enum Odd {
  kKnownBlocked = 1,   // google.com is on a list of its own
  kRandomBlocked = 2,  // its upstream takes names of random letters for malware
  kAdsGone = 4,        // some well-known ads do not exist any more
  kMissingLead = 8,    // names that do not exist lead to a page of the provider, or of the router
  kKnownFails = 16,    // the servers of google.com cannot be reached
  kNoWord = 32,        // no extended error
  kOdds = 64,
};
constexpr const char* kOddNames[] = {"google.com blocked", "random names blocked",
                                     "ads gone",           "missing names lead to the router",
                                     "google.com fails",   "no extended error"};

struct World {
  Truth truth = Truth::kWell;
  bool from_start = false;  // the exporter has never seen it otherwise
  Mode mode = Mode::kNull;
  Rights api = Rights::kNone;
  Own own = Own::kNothing;
  int odd = 0;

  std::string Words() const {
    std::string words = kTruths[static_cast<int>(truth)];
    auto add = [&](const std::string& word) { words += word.empty() ? "" : ", " + word; };
    add(from_start ? "since ever" : "");
    add(kModes[static_cast<int>(mode)]);
    add(kRights[static_cast<int>(api)]);
    add(kOwns[static_cast<int>(own)]);
    for (int i = 0; 1 << i < kOdds; ++i) add(odd >> i & 1 ? kOddNames[i] : "");
    return words;
  }
};

constexpr double kChange = 300, kEnd = 900;  // seconds
constexpr double kTtl = 300, kStale = 3600;
constexpr char kRouterAddress[] = "192.168.1.1", kPortalAddress[] = "198.51.100.9", kOwnAddress[] = "10.0.0.2";

// Simulates the DNS of that network.
class Home {
 public:
  explicit Home(const World& world) : w_(world) {}
  double now = 0;
  std::vector<double> asked;  // when: one for each datagram

  std::vector<DnsOutcome> Ask(const std::vector<DnsQuery>& queries, DnsTransport transport) {
    std::vector<DnsOutcome> outcomes;
    for (auto& query : queries) outcomes.push_back(Ask(query, transport));
    return outcomes;
  }
  bool IsOver() const { return w_.from_start || now >= kChange; }  // what was before
  Truth truth() const { return IsOver() ? w_.truth : Truth::kWell; }
  bool IsListed(const std::string& name) const {
    if (truth() == Truth::kNoAds || truth() == Truth::kEmpty) return false;
    return std::count(kWellKnownAds.begin(), kWellKnownAds.end(), name) > 0;
  }

 private:
  static DnsOutcome Say(const DnsQuery& query, int rcode, const std::string& address = "",
                        std::optional<int> error = {}) {
    DnsAnswer answer;
    answer.message.response = true;
    answer.message.rcode = rcode;
    answer.message.question = query.question;
    if (!address.empty())
      answer.message.answers.push_back(
          {query.question.name, query.question.type, DnsClass::kInternet, 60, address, {}});
    if (error) answer.message.errors.push_back({*error, ""});
    answer.round_trip = 1ms;
    answer.sent = 1;
    return {answer, 1};
  }
  static DnsOutcome Nothing(const absl::Status& why, int sent) { return {why, sent}; }

  DnsOutcome Ask(const DnsQuery& query, DnsTransport transport) {
    if (w_.own == Own::kNoNetwork && IsOver()) return Nothing(SystemError("dns x udp y A", ENETUNREACH), 0);
    if (truth() == Truth::kStopped) {
      asked.push_back(now);
      return Nothing(SystemError("dns x", ECONNREFUSED), 1);
    }
    DnsOutcome outcome = truth() == Truth::kHung ? Silence() : Answer(query);
    const int sent = outcome.answer.ok() || transport == DnsTransport::kTcp ? 1 : query.sends;
    asked.insert(asked.end(), static_cast<std::size_t>(sent), now);
    outcome.sent = sent;
    return outcome;
  }
  static DnsOutcome Silence() { return Nothing(absl::DeadlineExceededError("dns x udp y A: no answer in time"), 3); }

  DnsOutcome Answer(const DnsQuery& query) {
    const std::string& name = query.question.name;
    if (w_.own == Own::kNotAllowed && IsOver()) return Say(query, kRcodeRefused);
    if (query.question.dns_class == DnsClass::kChaos) return Say(query, kRcodeRefused);
    const bool v6 = query.question.type == DnsType::kAaaa;
    if (name == kOwnName) return Say(query, kRcodeNoError, v6 ? "fd00::2" : kOwnAddress);
    if (w_.own == Own::kLimited && IsOver()) return Say(query, kRcodeRefused);
    if (IsBlocked(name)) return Blocked(query);
    return Resolve(query);
  }
  bool IsBlocked(const std::string& name) const {
    if (truth() == Truth::kOff || truth() == Truth::kNotLoaded || truth() == Truth::kEmpty) return false;
    return (w_.odd & kKnownBlocked && (name == "google.com" || name.ends_with(".google.com"))) || IsListed(name);
  }
  DnsOutcome Blocked(const DnsQuery& query) const {
    const auto error = w_.odd & kNoWord ? std::nullopt : std::optional<int>(kEdeBlocked);
    const bool v6 = query.question.type == DnsType::kAaaa;
    switch (w_.mode) {
      case Mode::kNull:
        return Say(query, kRcodeNoError, v6 ? "::" : "0.0.0.0", error);
      case Mode::kNx:
        return Say(query, kRcodeNxDomain, "", error);
      case Mode::kNodata:
        return Say(query, kRcodeNoError, "", error);
      case Mode::kIp:
        return Say(query, kRcodeNoError, v6 ? "fd00::2" : kOwnAddress, error);
      case Mode::kPage:
        return Say(query, kRcodeNoError, v6 ? "2001:db8:b::20" : "198.51.100.20", error);
      case Mode::kRefused:
        return Say(query, kRcodeRefused);
      case Mode::kDropped:
        break;
    }
    return Silence();
  }

  static bool IsRandom(const std::string& name) { return name.find('.') == 16; }
  // What the Internet says: "" is no such name.
  std::string Found(const std::string& name, bool v6) const {
    if (IsRandom(name)) return w_.odd & kMissingLead ? (v6 ? "fd00::1" : kRouterAddress) : "";
    const bool gone = std::hash<std::string>()(name) % 4 == 0 || name == kWellKnownAds[11];
    const bool ad = std::count(kWellKnownAds.begin(), kWellKnownAds.end(), name) > 0;
    if (w_.odd & kAdsGone && ad && gone) return w_.odd & kMissingLead ? (v6 ? "fd00::1" : kRouterAddress) : "";
    const std::string last = std::to_string(1 + std::hash<std::string>()(name) % 250);
    return (v6 ? "2001:db8::" : "203.0.113.") + last;
  }
  // With a cache, which gives what is too old while the upstream says nothing.
  DnsOutcome Resolve(const DnsQuery& query) {
    const std::string& name = query.question.name;
    const bool v6 = query.question.type == DnsType::kAaaa, random = IsRandom(name);
    auto say = [&](const std::string& found, std::optional<int> error = {}) {
      return Say(query, found.empty() ? kRcodeNxDomain : kRcodeNoError, found, error);
    };
    const auto key = std::make_pair(name, v6);
    const bool known = name == "google.com" && !(w_.odd & kKnownFails);
    if (known && !cache_.count(key) && !w_.from_start) cache_[key] = {Found(name, v6), now};
    auto cached = cache_.find(key);
    if (cached != cache_.end() && now - cached->second.second < kTtl) return say(cached->second.first);
    const Truth t = truth();
    const bool dead = t == Truth::kSilent || t == Truth::kServfail || t == Truth::kRefused;
    if (dead && cached != cache_.end() && now - cached->second.second < kTtl + kStale)
      return say(cached->second.first, kEdeStaleAnswer);
    if (t == Truth::kSilent) return Silence();
    if (t == Truth::kServfail) return Say(query, kRcodeServFail);
    if (t == Truth::kRefused) return Say(query, kRcodeRefused);
    std::string found = Found(name, v6);
    if (t == Truth::kRouter)
      found = v6 ? "" : kRouterAddress;
    else if (t == Truth::kRouters)
      found = v6 ? "" : asked.size() % 2 == 0 ? kRouterAddress : "192.168.8.1";
    else if (t == Truth::kPortal)
      found = v6 ? "" : kPortalAddress;
    else if (w_.odd & kKnownFails && name.ends_with("google.com"))
      return Say(query, kRcodeServFail);
    else if (w_.odd & kRandomBlocked && random && name.size() == 20)
      return say(v6 ? "::" : "0.0.0.0");
    if (!found.empty() && !random) cache_[key] = {found, now};
    return say(found);
  }

  const World w_;
  std::map<std::pair<std::string, bool>, std::pair<std::string, double>> cache_;
};

// The API's current response in that scenario.
PiholeEvidence ApiSays(const World& world, const Home& home) {
  const Truth truth = home.truth();
  const bool engine = world.own != Own::kNoNetwork || !home.IsOver();
  ApiState state = world.api == Rights::kDenied ? ApiState::kAuthFailed : ApiState::kOk;
  if (truth == Truth::kHung) state = ApiState::kTimeout;
  if (truth == Truth::kStopped || !engine) state = ApiState::kUnreachable;
  PiholeEvidence e = Api(home.now, "pi", state);
  if (state != ApiState::kOk) return e;
  auto snapshot = std::make_shared<ApiSnapshot>();
  auto part = [&](auto& where, auto value) {
    where = {std::make_shared<const decltype(value)>(std::move(value)), At(home.now), 60s};
  };
  part(snapshot->blocking, BlockingAnswer{truth == Truth::kOff ? Blocking::kDisabled : Blocking::kEnabled, {}});
  QuerySummary summary;
  summary.gravity_domains = truth == Truth::kEmpty ? 0 : 5000;
  part(snapshot->summary, summary);
  ListedAnswer listed;
  for (std::size_t i = 0; i < 48; ++i)
    if (home.IsListed(kWellKnownAds[i])) listed.names.push_back(kWellKnownAds[i]);
  part(snapshot->listed, listed);
  std::get<ApiLook>(e.seen).snapshot = snapshot;
  return e;
}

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
