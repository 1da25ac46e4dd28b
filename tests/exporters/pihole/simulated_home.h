#pragma once
// A simulated Pi-hole with its network: its true state, the exporter's own faults, and unusual set-ups.
#include <algorithm>
#include <map>

#include "common/system/errors.h"
#include "exporters/pihole/eyes/listed_names.h"
#include "tests/exporters/pihole/replay.h"

namespace simulated_home {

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
inline constexpr const char* kTruths[] = {"well",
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
inline bool Resolves(Truth t) { return t < Truth::kSilent; }
inline bool Blocks(Truth t) { return t < Truth::kNotLoaded; }

// How a name is blocked.
enum class Mode { kNull, kNx, kNodata, kIp, kPage, kRefused, kDropped };
inline constexpr const char* kModes[] = {"", "NX", "NODATA", "IP", "page on the Internet", "REFUSED", "dropped"};

enum class Rights { kNone, kWell, kDenied };
inline constexpr const char* kRights[] = {"", "API", "API denied"};

// Faults that affect only the exporter.
enum class Own { kNothing, kLimited, kNotAllowed, kNoNetwork };
inline constexpr const char* kOwns[] = {"", "rate limit", "refused by address", "no network"};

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
inline constexpr const char* kOddNames[] = {"google.com blocked", "random names blocked",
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

inline constexpr double kChange = 300, kEnd = 900;  // seconds
inline constexpr double kTtl = 300, kStale = 3600;
inline constexpr char kRouterAddress[] = "192.168.1.1", kPortalAddress[] = "198.51.100.9", kOwnAddress[] = "10.0.0.2";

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
inline PiholeEvidence ApiSays(const World& world, const Home& home) {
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

}  // namespace simulated_home
