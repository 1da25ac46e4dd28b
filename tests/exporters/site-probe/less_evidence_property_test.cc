// Less evidence never gives a better answer. Each fault is judged with all evidence, and again without one kind of it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "tests/exporters/site-probe/replay.h"
#include "tests/support/less_evidence.h"
#include "tests/support/simulation_stride.h"

namespace less_evidence_property_test {

constexpr char kConfig[] = R"(
public: {url: "https://shop.example/ready", needs: [/database]}
sites:
  - {name: home, addresses: 10.0.0.1, checks: [{name: backend, url: "http://one.example/", dependencies: [/redis]}]}
  - {name: cloud, addresses: [10.0.0.2, 10.0.0.12], checks: [{name: backend, url: "http://10.0.0.7/", dependencies: [/redis]}]}
resolvers:
  - {name: ns1, address: 10.0.0.8, role: authoritative}
  - {name: ns2, address: 10.0.0.9, role: authoritative}
  - {name: a, address: 10.0.0.3}
  - {name: b, address: 10.0.0.4}
checks: [{name: pay, url: "https://pay.example/", page: true}]
anchors: [{name: x, ping: 10.0.0.5}, {name: y, ping: 10.0.0.6}]
wireguard: {file: peers, peers: [{name: far, public_key: k}]}
defaults: {interval: 5s, timeout: 1s}
provider: {interval: 10s, failures: 3, successes: 3, timeout: 1s, ttl: 20s}
)";

// Each of these polls and fields can show a fault, and can be withheld.
const std::vector<std::string> kEvidence = {"10.0.0.1",
                                            "10.0.0.2",
                                            "10.0.0.12",
                                            "home/provider",
                                            "cloud/provider",
                                            "home/backend",
                                            "cloud/backend",
                                            "none/pay",
                                            "ns1",
                                            "ns2",
                                            "a",
                                            "b",
                                            "anchor",
                                            "tunnel",
                                            "needs",
                                            "dependencies"};
const std::vector<std::string> kOtherFaults = {"none", "home uses a host at cloud", "the record moves", "ns2 moves"};

enum class Way { kFails, kIsRejected, kNeverComes };

struct Incident {
  std::string fault, withheld;
  Way way;
  double fault_from, withheld_from;
};

// First, home fails and DNS follows, so that the forecasts have a failover to rely on.
constexpr double kCalmFrom = 150;
bool IsHomeDown(double at) { return at >= 20 && at < 70; }
bool IsFailedOver(double at) { return at >= 50 && at < 100; }

class World {
 public:
  World(const Incident& incident, double at, Sites& sites) : incident_(incident), at_(at), sites_(sites) {}

  void PollAll() {
    PollHost();
    for (const std::string address : {"10.0.0.1", "10.0.0.2", "10.0.0.12"}) PollSite(address);
    for (const char* poll : {"home/provider", "cloud/provider", "home/backend", "cloud/backend", "none/pay"})
      PollCheck(poll);
    for (const char* resolver : {"ns1", "ns2", "a", "b"}) PollResolver(resolver);
  }

 private:
  bool Has(const std::string& fault) const { return incident_.fault == fault && at_ >= incident_.fault_from; }
  bool Lacks(const std::string& kind) const { return incident_.withheld == kind && at_ >= incident_.withheld_from; }
  Reason AtHome() const { return IsHomeDown(at_) || Has("10.0.0.1") ? Reason::kStatus : Reason::kPassed; }

  void Post(const std::string& kind, const SiteEvidence& evidence) {
    if (!Lacks(kind) || incident_.way != Way::kNeverComes) Step(sites_, evidence);
  }
  void PostCheck(const std::string& kind, SiteEvidence evidence) {
    if (Lacks(kind))
      ResultIn(evidence) = incident_.way == Way::kFails ? CheckResult{Reason::kNameTimeout}
                                                        : CheckResult{.reason = Reason::kDenied, .status = 429};
    Post(kind, evidence);
  }

  void PollHost() {
    const Look times{"host", At(at_), At(at_)};
    Post("anchor", {times, AnchorLook{"x", Lacks("anchor") ? Tri() : Tri(!Has("anchor"))}});
    Step(sites_, {times, AnchorLook{"y", true}});
    WireguardState state{{}, kOrigin + at_};
    if (!Has("tunnel")) state.peers["k"] = {"wg0", kOrigin + at_, at_, at_, 25};
    Post("tunnel", {times, Lacks("tunnel") ? WireguardLook() : WireguardLook{state}});
  }

  void PollSite(const std::string& address) {
    const bool is_home = address == "10.0.0.1";
    const Reason reason = Has(address) ? Reason::kStatus : is_home ? AtHome() : Reason::kPassed;
    SiteEvidence evidence = CheckAtAddress(at_, is_home ? "home" : "cloud", address, reason);
    if (Lacks("needs"))
      ResultIn(evidence).unreported_needs = {"/database"};
    else if (Has("needs") && !is_home)
      ResultIn(evidence).lacks = {"/database"};
    PostCheck(address, evidence);
  }

  void PollCheck(const std::string& poll) {
    const std::size_t slash = poll.find('/');
    const Reason reason = Has(poll) ? Reason::kStatus : poll == "home/provider" ? AtHome() : Reason::kPassed;
    SiteEvidence evidence = Check(at_, poll.substr(0, slash), poll.substr(slash + 1), reason);
    CheckResult& result = ResultIn(evidence);
    if (poll == "home/backend") result.wire.address = Has("home uses a host at cloud") ? "10.0.0.2" : "10.0.0.17";
    if (poll.ends_with("backend") && result.passed()) {
      if (Lacks("dependencies"))
        result.reason = Reason::kDependencyUnreported;
      else
        result.dependencies = {{"redis", !Has("dependencies")}};
    }
    PostCheck(poll, evidence);
  }

  void PollResolver(const std::string& name) {
    const bool is_name_server = name.starts_with("ns");
    const bool has_moved = IsFailedOver(at_) || (is_name_server && Has("the record moves")) || Has(name + " moves");
    SiteEvidence evidence = Path(at_, name, has_moved ? "cloud" : "home", has_moved ? Reason::kPassed : AtHome());
    PathLook& look = std::get<PathLook>(evidence.observation);
    if (Has(name) || Lacks(name)) {
      const Reason withheld = incident_.way == Way::kFails ? Reason::kLocalError : Reason::kDnsRefused;
      const Reason reason = Lacks(name) ? withheld : Reason::kNameNotFound;
      look = {name, {.reason = reason, .responded = reason != Reason::kLocalError}, kNoAddress, CheckResult{reason}};
    }
    if (is_name_server) look.http.reset();
    Post(name, evidence);
  }

  const Incident& incident_;
  const double at_;
  Sites& sites_;
};

// The eyes of anchors and addresses have a thread each, and post a result by their deadline.
bool CanOccur(const Incident& incident) {
  const bool always_posts =
      incident.withheld == "anchor" || incident.withheld == "10.0.0.2" || incident.withheld == "10.0.0.12";
  return incident.way != Way::kNeverComes || !always_posts;
}

// An address to which this host has never sent a request may be meant for others, as one of IPv6 is.
bool IsOutOfReach(const Incident& incident) {
  const bool is_one_of_two = incident.withheld == "10.0.0.2" || incident.withheld == "10.0.0.12";
  return is_one_of_two && incident.withheld_from == 0 && incident.way == Way::kFails;
}

// A poll that has never come is still awaited, and a resolver that has never responded may serve another site's
// exporter. Neither is a fault, but the forecasts must not count on them.
bool ExcusesStatus(const Incident& incident) {
  const bool is_resolver = incident.withheld == "a" || incident.withheld == "b";
  return incident.withheld_from == 0 && (incident.way == Way::kNeverComes || is_resolver);
}

Improvements ImprovementsIn(const Incident& incident) {
  constexpr double kEvidenceExpires = 75;
  const double compared_from = std::max(incident.fault_from, incident.withheld_from) + kEvidenceExpires;
  Incident with_all = incident;
  with_all.withheld.clear();
  static const SitesOptions options = OptionsOf(kConfig);
  Sites all(options), less(options);
  for (int at = 0; at < compared_from + 60; at += 5) {
    World(with_all, at, all).PollAll();
    World(incident, at, less).PollAll();
    if (at < compared_from || at % 20 != 0) continue;
    Report expected = ReportAt(all, at + 1);
    if (ExcusesStatus(incident)) expected.now = {};
    if (Improvements found = ImprovementsOf(expected, ReportAt(less, at + 1)); !found.empty()) return found;
  }
  return {};
}

TEST(LessEvidence, StartsFromAGoodStatusAndForecast) {
  Sites sites(OptionsOf(kConfig));
  for (int at = 0; at <= kCalmFrom; at += 5) World({"none", "", Way::kFails, 0, 0}, at, sites).PollAll();
  const Report report = ReportAt(sites, kCalmFrom + 1);
  EXPECT_EQ(report.now.grade, Grade::kGood) << report.now.title;
  for (const Forecast& forecast : report.forecasts)
    EXPECT_TRUE(less_evidence::IsGood(forecast.after)) << forecast.gone << ": " << forecast.why;
}

TEST(LessEvidence, NeverGivesABetterAnswer) {
  std::vector<std::string> faults = kEvidence;
  faults.insert(faults.end(), kOtherFaults.begin(), kOtherFaults.end());
  unsigned seed = 0;
  for (const std::string& fault : faults)
    for (const std::string& withheld : kEvidence)
      for (const Way way : {Way::kFails, Way::kIsRejected, Way::kNeverComes})
        for (const bool from_start : {true, false}) {
          // Withholding the very evidence of the fault is the likeliest to hide it, so the short form keeps that.
          if (++seed % SimulationStride() != 0 && withheld != fault) continue;
          std::mt19937 random(seed);
          std::uniform_real_distribution moment(kCalmFrom, kCalmFrom + 100);
          const Incident incident{fault, withheld, way, moment(random), from_start ? 0 : moment(random)};
          if (!CanOccur(incident) || IsOutOfReach(incident)) continue;
          EXPECT_THAT(ImprovementsIn(incident), testing::IsEmpty())
              << "fault: " << fault << " from " << incident.fault_from << " s; withheld: " << withheld << " from "
              << incident.withheld_from << " s, in way " << static_cast<int>(way);
        }
}

}  // namespace less_evidence_property_test
