// Judges an incident of two or three Pi-holes twice, and withholds one kind of evidence from the second exporter, which
// may also restart. Its status and its forecasts must not be better.
#include <gtest/gtest.h>

#include <deque>
#include <random>

#include "common/system/network_fault.h"
#include "exporters/pihole/eyes/dns_eye.h"
#include "tests/exporters/pihole/simulated_home.h"
#include "tests/support/less_evidence.h"
#include "tests/support/simulation_stride.h"

namespace less_evidence_property_test {

using namespace simulated_home;

enum Withheld { kNothing, kLookup, kDns, kHolder, kLogin, kApi, kBlocking, kSummary, kSettings, kEntries, kKinds };
constexpr const char* kWithheldNames[] = {
    "nothing",          "the lookup",        "polls over DNS",     "the holder",  "the API's login",
    "polls of the API", "/api/dns/blocking", "/api/stats/summary", "/api/config", "/api/clients"};

// What sets one Pi-hole apart from the others.
enum Extra { kNoExtra, kWiderListening, kClientGroup, kMoreNames, kExtras };

constexpr double kPollSeconds = 15, kLaterSeconds = 420, kRestartSeconds = 480;
constexpr double kExpirySeconds = 200;  // Until then, an earlier response may still be fresh.

struct Incident {
  std::vector<World> piholes;
  bool has_route = false;  // The first Pi-hole holds it.
  Extra extra = kNoExtra;
  std::size_t with_extra = 0;
  Withheld withheld = kNothing;
  std::size_t withheld_of = 0;  // The route comes after the Pi-holes.
  double from_seconds = 0;
  bool restarts = false;

  std::size_t addresses() const { return piholes.size() + has_route; }
  std::string NameOf(std::size_t index) const {
    return index < piholes.size() ? std::string(1, static_cast<char>('a' + index)) : "vip";
  }
  std::string Config() const {
    std::string text = has_route ? "routes: {vip: 10.0.0.53}\n" : "";
    text += "objectives: {drift: 1m}\npiholes:\n";
    for (std::size_t i = 0; i < piholes.size(); ++i)
      text += absl::StrFormat("- {name: %s, dns: 10.0.1.%d, api: {url: 'http://10.0.1.%d'}, upstreams: [10.0.2.%d]}\n",
                              NameOf(i), i + 1, i + 1, i + 1);
    return text;
  }
  std::string Words() const {
    std::string words;
    for (const World& world : piholes) words += world.Words() + "; ";
    return absl::StrFormat("%sroute %d; extra %d on %s; without %s of %s from %g s; restart %d", words, has_route,
                           extra, NameOf(with_extra), kWithheldNames[withheld], NameOf(withheld_of), from_seconds,
                           restarts);
  }
};

Incident Generate(unsigned seed) {
  std::mt19937 random(seed);
  const auto any = [&](std::size_t count) { return random() % count; };
  Incident incident;
  incident.piholes.assign(2 + any(2), World{.api = Rights::kWell});
  for (World& world : incident.piholes) {
    if (any(3) == 0) world.truth = static_cast<Truth>(any(std::size(kTruths)));
    world.from_start = any(2) == 0;
  }
  incident.has_route = any(4) == 0;
  incident.extra = static_cast<Extra>(any(kExtras));
  incident.with_extra = any(incident.piholes.size());
  incident.withheld = static_cast<Withheld>(any(kKinds));
  incident.withheld_of = any(incident.withheld <= kDns ? incident.addresses() : incident.piholes.size());
  incident.from_seconds = any(2) == 0 ? 0 : kLaterSeconds;
  incident.restarts = any(2) == 0;
  return incident;
}

class Observer {
 public:
  Observer(const Incident& incident, Withheld withheld)
      : incident_(incident), withheld_(withheld), options_(PiholesFrom(incident.Config()).value()), piholes_(options_) {
    for (std::size_t i = 0; i < incident.addresses(); ++i)
      homes_.emplace_back(incident.piholes.at(i % incident.piholes.size()));
    StartEyes();
  }

  void Restart(double at) {
    const std::string saved = piholes_.Save(NowAt(at));
    piholes_ = Piholes(options_);
    EXPECT_TRUE(piholes_.Restore(saved, NowAt(at)).ok());
    StartEyes();
  }

  void Poll(double at) {
    for (Home& home : homes_) home.now = at;
    for (std::size_t i = 0; i < incident_.piholes.size(); ++i)
      if (!Lacks(kApi, i)) piholes_.Step(ApiOf(i), NowAt(at));
    for (std::size_t i = 0; i < incident_.addresses(); ++i) {
      if (Lacks(kDns, i)) continue;
      const std::string name = incident_.NameOf(i);
      eyes_.at(i).Learn(piholes_.listed(name, At(at)), At(at), piholes_.blocks_nothing(name, At(at)));
      piholes_.Step({{name, At(at), At(at)}, name, eyes_.at(i).Ask(Deadline::In(0s), At(at))}, NowAt(at));
    }
    if (incident_.has_route && !Lacks(kHolder, incident_.withheld_of))
      piholes_.Step({{"identity", At(at), At(at)}, "", IdentityLook{{{"a", "vip"}}}}, NowAt(at));
  }

  Report ReportAt(double at) const { return StatusReport(piholes_.Snapshot(NowAt(at))); }

 private:
  bool Lacks(Withheld kind, std::size_t index) const {
    return kind == withheld_ && index == incident_.withheld_of && homes_.at(0).now >= incident_.from_seconds;
  }

  void StartEyes() {
    eyes_.clear();
    for (std::size_t i = 0; i < homes_.size(); ++i) {
      const auto ask = [this, i](auto&, auto& queries, auto&, auto transport) {
        if (!Lacks(kLookup, i)) return homes_.at(i).Ask(queries, transport);
        return std::vector(queries.size(),
                           DnsOutcome{WithFault(absl::UnavailableError(""), NetworkFault::kLookupFailed)});
      };
      eyes_.emplace_back(nullptr, incident_.NameOf(i), DnsServer(), options_.probes, 15s, 60s, ask);
    }
  }

  PiholeEvidence ApiOf(std::size_t index) const {
    World world = incident_.piholes.at(index);
    if (Lacks(kLogin, index)) world.api = Rights::kDenied;
    PiholeEvidence evidence = ApiSays(world, homes_.at(index));
    evidence.pihole = incident_.NameOf(index);
    ApiLook& look = std::get<ApiLook>(evidence.seen);
    if (look.state != ApiState::kOk) return evidence;

    const double at = homes_.at(index).now;
    const Extra extra = index == incident_.with_extra ? incident_.extra : kNoExtra;
    ApiSnapshot api = *look.snapshot;
    QuerySummary summary = *api.summary.value;
    if (extra == kMoreNames) *summary.gravity_domains *= 3;
    api.summary = PartAt(at, summary, 60s);
    api.settings = PartAt(at, PiholeSettings{{"dns.listeningMode", extra == kWiderListening ? "ALL" : "LOCAL"}}, 60s);
    ItemTexts entries = {{"lists", {"ads"}}, {"clients", {}}};
    if (extra == kClientGroup) entries["clients"] = {"10.0.0.9 children"};

    if (Lacks(kBlocking, index)) api.blocking.value = nullptr;
    if (Lacks(kSummary, index)) api.summary.value = nullptr;
    if (Lacks(kSettings, index)) api.settings.value = nullptr;
    if (Lacks(kEntries, index)) entries.erase("clients");
    for (const Withheld path : {kBlocking, kSummary, kSettings, kEntries})
      api.paths[kWithheldNames[path]] = PartAt(at, !Lacks(path, index), 60s);
    api.config = PartAt(at, FingerprintsOf(entries), 60s);
    look.snapshot = std::make_shared<const ApiSnapshot>(std::move(api));
    return evidence;
  }

  const Incident& incident_;
  const Withheld withheld_;
  const PiholesOptions options_;
  Piholes piholes_;
  std::vector<Home> homes_;
  std::deque<DnsEye> eyes_;
};

// A first poll that is still awaited is no fault, and neither is a path that has failed for less than 15 minutes. The
// headline may then be good, but the Pi-hole's own row must say what is missing.
bool AdmitsBlindness(const Incident& incident, const Report& report) {
  const bool awaits_first_poll = (incident.withheld == kDns && (incident.from_seconds == 0 || incident.restarts));
  if (incident.withheld_of >= incident.piholes.size()) return false;
  const std::vector<ReportCell>& row = report.tables.at(0).rows.at(incident.withheld_of);
  if (awaits_first_poll) return row.at(1).text.starts_with("Unknown");
  return incident.withheld == kApi ? row.at(2).text == "unknown" : incident.withheld >= kBlocking && row.at(2).bad;
}

// A Pi-hole's lists are short only beside those of another. Without that one's count, its replacements are unknown, but
// the other forecasts have no reason for doubt.
bool HidesLongerLists(const Incident& incident) {
  const bool hides_count = incident.withheld == kLogin || incident.withheld == kApi || incident.withheld == kSummary;
  return hides_count && incident.extra == kMoreNames && incident.with_extra == incident.withheld_of;
}

Improvements FirstImprovements(const Incident& incident) {
  Observer all(incident, kNothing), less(incident, incident.withheld);
  for (double at = 0; at <= kEnd; at += kPollSeconds) {
    if (incident.restarts && at == kRestartSeconds) less.Restart(at);
    all.Poll(at);
    less.Poll(at);
    const bool may_be_fresh = at >= incident.from_seconds && at < incident.from_seconds + kExpirySeconds;
    if (may_be_fresh || static_cast<int>(at) % 60 != 30) continue;
    Report better = less.ReportAt(at);
    if (AdmitsBlindness(incident, better)) better.now.grade = Grade::kUnknown;
    if (HidesLongerLists(incident)) better.forecasts.clear();
    Improvements found = ImprovementsOf(all.ReportAt(at), better);
    for (std::string& line : found) line += absl::StrFormat(" (at %g s)", at);
    if (!found.empty()) return found;
  }
  return {};
}

TEST(PiholeLessEvidence, NeverGivesABetterAnswer) {
  for (unsigned seed = 0; seed < 1300; seed += SimulationStride()) {
    const Incident incident = Generate(seed);
    EXPECT_EQ(FirstImprovements(incident), Improvements()) << "seed " << seed << ": " << incident.Words();
  }
}

}  // namespace less_evidence_property_test
