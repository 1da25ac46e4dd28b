// What is often down is down. The real eyes poll simulated Pi-holes that fail again and again, in each way and in each
// arrangement.
#include <gtest/gtest.h>

#include <cmath>
#include <list>
#include <set>

#include "common/system/errors.h"
#include "exporters/pihole/eyes/dns_eye.h"
#include "exporters/pihole/eyes/listed_names.h"
#include "tests/exporters/pihole/agreement.h"
#include "tests/support/downtime.h"
#include "tests/support/simulation_stride.h"

namespace downtime_property_test {

using namespace std::chrono_literals;

enum class Failure { kCrash, kFreeze, kUpstream, kCrashWithoutAds, kPause };
constexpr int kFailures = 5;

struct Arrangement {
  std::string states;  // A letter for each Pi-hole: it is up, dead, or follows the pattern.
  char route;          // The same for the shared address, or 0.
  std::string page;    // The service and the level of the cause that pages if the outages are frequent.
};
const Arrangement kArrangements[] = {
    {"p", 0, "dns outage"},          {"pu", 0, ""},   {"pp", 0, "dns outage"},
    {"dp", 0, "dns outage"},         {"puu", 0, ""},  {"ppu", 0, "dns_redundancy danger"},
    {"pu", 'p', "dns_route outage"}, {"pu", 'u', ""}, {"ppp", 0, "dns outage"}};

// A Pi-hole or a route, with the exporter's eye on it.
class Server {
 public:
  Server(std::string name, std::function<bool(double)> is_down, Failure failure, const PiholesOptions& options)
      : name_(std::move(name)),
        is_down_(std::move(is_down)),
        failure_(failure),
        eye_(nullptr, name_, {}, options.probes, 15s, 0s,
             [this](auto&, auto& sent, auto& deadline, auto) { return Respond(sent, deadline); }) {}

  double next_look = 0;
  int queries = 0;

  PiholeEvidence Look() {
    const Instant begin = At(next_look);
    now_ = next_look;
    DnsLook look = eye_.Ask(Deadline::In(1h), begin);
    const Instant end = At(now_);
    next_look = std::max(now_, Seconds(eye_.NextLook(begin, end) - At(0)) + 1e-6);
    return {{"dns " + name_, begin, end}, name_, std::move(look)};
  }

  PiholeEvidence PollApi(double at) const {
    if (!is_down_(at) || failure_ == Failure::kUpstream) return Api(at, name_, ApiState::kOk, Blocking::kEnabled);
    if (failure_ == Failure::kPause) return Api(at, name_, ApiState::kOk, Blocking::kDisabled);
    return Api(at, name_, failure_ == Failure::kFreeze ? ApiState::kTimeout : ApiState::kUnreachable);
  }

 private:
  DnsOutcome Answer(const DnsQuestion& question, bool is_down) const {
    DnsAnswer answer;
    answer.message.question = question;
    const std::string& name = question.name;
    if (name.find('.') == 16) {
      answer.message.rcode = is_down && failure_ == Failure::kUpstream ? kRcodeServFail : kRcodeNxDomain;
      return {answer, 1};
    }
    const bool blocks = failure_ != Failure::kCrashWithoutAds && !(is_down && failure_ == Failure::kPause);
    const bool is_blocked = blocks && std::count(kWellKnownAds.begin(), kWellKnownAds.end(), name) > 0;
    const std::string address = "203.0.113." + std::to_string(1 + std::hash<std::string>()(name) % 250);
    answer.message.answers.push_back(
        {name, question.type, DnsClass::kInternet, 60, is_blocked ? "0.0.0.0" : address, {}});
    return {answer, 1};
  }

  std::vector<DnsOutcome> Respond(const std::vector<DnsQuery>& sent, const Deadline& deadline) {
    if (failure_ == Failure::kFreeze) {
      const double timeout = now_ + std::ceil(Seconds(deadline.Left()));
      while (now_ < timeout && is_down_(now_)) now_ += 0.1;
    }
    const bool is_down = is_down_(now_);
    now_ += 0.01;
    queries += static_cast<int>(sent.size());
    std::vector<DnsOutcome> outcomes;
    for (const DnsQuery& query : sent) {
      if (!is_down || failure_ == Failure::kUpstream || failure_ == Failure::kPause)
        outcomes.push_back(Answer(query.question, is_down));
      else if (failure_ == Failure::kFreeze)
        outcomes.push_back({absl::DeadlineExceededError("no answer in time"), 1});
      else
        outcomes.push_back({SystemError("dns", ECONNREFUSED), 1});
    }
    return outcomes;
  }

  const std::string name_;
  const std::function<bool(double)> is_down_;
  const Failure failure_;
  DnsEye eye_;
  double now_ = 0;
};

class Network {
 public:
  Network(const Arrangement& arrangement, Failure failure, OutagePattern pattern)
      : arrangement_(arrangement), failure_(failure), pattern_(std::move(pattern)) {
    std::string yaml = "piholes:\n";
    for (std::size_t i = 0; i < arrangement.states.size(); ++i) {
      const std::string host = "10.0.0." + std::to_string(i + 1);
      yaml += "  - {name: " + NameOf(i) + ", dns: " + host + ", api: {url: \"http://" + host + "\"}}\n";
    }
    options_ = PiholesFrom(yaml + (arrangement.route != 0 ? "routes: {vip: 10.0.0.53}" : "")).value();
    piholes_.emplace(options_);
    for (std::size_t i = 0; i < arrangement.states.size(); ++i) Add(NameOf(i), arrangement.states[i]);
    if (arrangement.route != 0) Add("vip", arrangement.route);
    // Paused blocking is no downtime.
    if (failure == Failure::kPause) pattern_.expected = Frequency::kRare;
  }

  // Returns the first mistake, or "". The exporter restarts once, with its state.
  std::string Play() {
    double next_api = 4, next_judgement = 1, restart = 0.7 * pattern_.end_seconds;
    for (double at = 0; at < pattern_.end_seconds;) {
      Server& server = *std::ranges::min_element(servers_, {}, &Server::next_look);
      if (next_api <= server.next_look) {
        at = std::max(at, next_api);
        next_api += 15;
        for (const Server& each : servers_) piholes_->Step(each.PollApi(at), NowAt(at));
      } else {
        const PiholeEvidence look = server.Look();
        at = std::max(at, Seconds(look.end - At(0)));
        piholes_->Step(look, NowAt(at));
      }
      if (at >= restart) {
        const std::string saved = piholes_->Save(NowAt(at));
        at += 1;
        if (!piholes_.emplace(options_).Restore(saved, NowAt(at)).ok()) return "the state does not open";
        restart = pattern_.end_seconds * 2;
        next_judgement = at + 20;
        next_api = at + 4;
        for (Server& each : servers_) each.next_look = at;
      }
      if (at < next_judgement) continue;
      next_judgement = at + 23;
      if (std::string mistake = MistakeAt(at); !mistake.empty()) return mistake + " (" + std::to_string(at) + " s)";
    }
    return "";
  }

  double QueriesPerMinute() const { return servers_.front().queries * 60 / pattern_.end_seconds; }

 private:
  static std::string NameOf(std::size_t index) { return std::string(1, static_cast<char>('a' + index)); }

  void Add(const std::string& name, char state) {
    if (state == 'p')
      servers_.emplace_back(name, pattern_.is_down, failure_, options_);
    else
      servers_.emplace_back(
          name, [state](double at) { return state == 'd' && at > 20; }, Failure::kCrash, options_);
  }

  std::string MisjudgedService(const Service& service, bool follows_pattern, double at) const {
    const Downtime downtime = service.RecentDowntime(NowAt(at));
    if (follows_pattern && failure_ != Failure::kPause) return Misjudged(pattern_, downtime, at);
    return downtime.ratio > 0 ? "a healthy service has downtime" : "";
  }

  // The causes for PiholesOftenDown, as in Arrangement::page.
  std::string Pages(double at) const {
    std::string pages;
    for (const std::string& line : Lines(*piholes_, at, "cause_alert=\"PiholesOftenDown\"")) {
      const std::size_t service = line.find("service=\"") + 9;
      pages += line.substr(service, line.find('"', service) - service);
      pages += absl::StrContains(line, "cause_level=\"outage\"") ? " outage" : " danger";
    }
    return pages;
  }

  std::string MistakeAt(double at) const {
    const PiholesSnapshot snapshot = piholes_->Snapshot(NowAt(at));
    std::string mistake = Disagreement(*piholes_, at);
    for (std::size_t i = 0; i < arrangement_.states.size(); ++i)
      if (arrangement_.states[i] != 'd')
        mistake += MisjudgedService(snapshot.piholes[i].service, arrangement_.states[i] == 'p', at);
    for (auto& route : snapshot.routes) mistake += MisjudgedService(route.service, arrangement_.route == 'p', at);
    mistake += MisjudgedService(snapshot.all, arrangement_.page.ends_with("outage"), at);

    const std::string pages = Pages(at), text = TextOf(StatusReport(snapshot).now);
    const bool is_settled = at >= pattern_.settled_seconds;
    const std::string expected = pattern_.expected == Frequency::kOften ? arrangement_.page : "";
    if (pages != expected && (is_settled || expected.empty())) mistake += "it pages for '" + pages + "'";
    if (is_settled && pattern_.expected != Frequency::kRare && !absl::StrContains(text, "% of the last 10 min"))
      mistake += "the page lacks the share";
    for (const char* blame : {"Its API", "upstream", "DNSSEC"})
      if (failure_ != Failure::kUpstream && absl::StrContains(text, blame)) mistake += "it blames " + text;
    if (failure_ != Failure::kPause && absl::StrContains(text, "nothing is blocked")) mistake += "it blames blocking";
    return mistake;
  }

  const Arrangement arrangement_;
  const Failure failure_;
  OutagePattern pattern_;
  PiholesOptions options_;
  std::optional<Piholes> piholes_;
  std::list<Server> servers_;
};

TEST(PiholeDowntime, EachPatternIsJudgedRightly) {
  constexpr unsigned kPatterns = 5, kSeeds = kPatterns * kFailures * std::size(kArrangements);
  for (unsigned seed = 0; seed < kSeeds; seed += SimulationStride()) {
    const Arrangement& arrangement = kArrangements[seed / kPatterns / kFailures];
    const unsigned failure = seed / kPatterns % kFailures;
    EXPECT_EQ(Network(arrangement, static_cast<Failure>(failure), PatternOf(seed)).Play(), "")
        << "seed " << seed << ": " << arrangement.states << ", failure " << failure;
  }
}

// Each outage is shorter than the interval, and their period is a multiple of it.
TEST(PiholeDowntime, CrashesThatKeepStepWithThePollsAreMeasured) {
  for (unsigned phase = 0; phase < 30; phase += SimulationStride()) {
    const auto is_down = [phase](double at) { return at >= 30 + phase && std::fmod(at - phase, 30) < 10; };
    Network network(kArrangements[0], Failure::kCrash, {"in step", is_down, 1.0 / 3, Frequency::kOften, 900, 1500});
    EXPECT_EQ(network.Play(), "") << "phase " << phase;
    EXPECT_LE(network.QueriesPerMinute(), 45) << "20 are normal";
  }
}

}  // namespace downtime_property_test
