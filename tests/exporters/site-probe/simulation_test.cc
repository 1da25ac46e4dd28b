// Simulates every combination of a real state of two sites with faults that affect only the exporter. The other tests
// show how a verdict comes about. These are the rules that it must never break:
//   - Sites and clients that are served are never reported as down.
//   - Clients that are not served are never reported as served, and are reported as down if the exporter can see it.
//   - A state is unknown only if the exporter cannot determine it.
//   - The status page agrees with the metrics, and every failure has a cause.
//   - A grade other than good has a cause above a note, and the reverse. Only failing clients make a cause an outage.
#include <gtest/gtest.h>

#include <bit>

#include "tests/exporters/site-probe/undiagnosed.h"
#include "tests/support/simulation_stride.h"

namespace simulation_test {

// Everything is healthy until kFrom, and the verdict then has kSettled seconds to notice a change.
constexpr double kFrom = 40, kSettled = 30, kTo = 100, kEvery = 2;

// The real state, independent of the exporter. DNS sends clients to home.
enum class Truth {
  kWell,
  kSlow,
  kProxy,
  kDies,
  kPowerLost,
  kHangs,
  kSick,
  kExpired,
  kOneAddress,
  kEachThird,
  kThirdHangs,
  kStandbyDies,
  kBothDie,
  kRefusesAll,
  kNameGone,
  kNameError,
  kAllDenied,
  kWrongRecord,
  kBothInRecord,
  kOneOfBothSick,
  kOneAddressHalf,
  kOneAddressRefuses,
  kCount
};
constexpr const char* kTruths[] = {"all is well",
                                   "slow",
                                   "a proxy before it",
                                   "home dies",
                                   "home loses its power",
                                   "home hangs",
                                   "home is sick",
                                   "its certificate has expired",
                                   "one of its two addresses fails",
                                   "each third request fails",
                                   "each third request hangs",
                                   "the standby dies",
                                   "both die",
                                   "home refuses everybody",
                                   "the name is gone",
                                   "the name servers fail",
                                   "the resolvers deny every name",
                                   "the record leads astray",
                                   "the record names both sites",
                                   "and one of them is sick",
                                   "one of its two addresses fails each second request",
                                   "one of its two addresses refuses everybody"};

// Faults that affect only the exporter.
enum Own : unsigned {
  kRefusedByOne = 1,   // One resolver refuses its queries.
  kSilentToIt = 2,     // One resolver drops its queries.
  kRefusedBySite = 4,  // Home responds to it with 403.
  kNoAuthorities = 8,  // Its host has no CA certificates.
  kNoHairpin = 16,     // It runs inside home, and cannot reach the public address from there.
  kCutOff = 32,        // Its own network fails, including all anchors.
  kOwns = 64,
  // The following faults exist from the start.
  kNoResolverResponds = 64,  // No resolver responds to it.
  kRedirected = 128,         // Its URL redirects.
  kNoIpv6 = 256,             // Home has IPv6, and the exporter's host does not.
  kForbidden = 512,          // Its configuration allows only the sites' addresses.
  kClockLate = 1024,         // Its clock is behind and no server corrects it, so certificates are not valid yet.
  kClockAhead = 2048,        // Its clock is ahead, so certificates have expired.
  kClockSlow = 4096,         // Its clock is a day behind, so an expired certificate looks valid.
  kHomeLate = 8192,          // The clock of home is wrong.
  kOldAuthorities = 16384,   // Its host lacks the CA of all sites.
  kAllOwns = 32768
};
constexpr const char* kOwnWords[] = {"refused by one resolver",
                                     "one resolver is silent to it",
                                     "refused by home",
                                     "no CA certificates",
                                     "no hairpin NAT",
                                     "cut off",
                                     "never heard by a resolver",
                                     "redirected",
                                     "no IPv6",
                                     "may ask nobody else",
                                     "a late clock",
                                     "a clock that is ahead",
                                     "a slow clock",
                                     "a wrong clock at home",
                                     "old CA certificates"};

struct World {
  Truth truth;
  unsigned own;
  bool Has(unsigned bits) const { return (own & bits) != 0; }
  std::string Name() const {
    std::string name = kTruths[static_cast<int>(truth)];
    for (unsigned i = 0; 1u << i < kAllOwns; ++i)
      if (own & (1u << i)) name += std::string(" + ") + kOwnWords[i];
    return name;
  }
};

// The result for a user who requests a site at its first or second address.
Reason AtSite(Truth truth, const std::string& site, bool second, int request, double at) {
  if (at < kFrom) return Reason::kPassed;
  if (site == "cloud" && truth == Truth::kOneOfBothSick) return Reason::kStatus;
  if (site == "cloud")
    return truth == Truth::kStandbyDies || truth == Truth::kBothDie ? Reason::kConnectRefused : Reason::kPassed;
  switch (truth) {
    case Truth::kDies:
    case Truth::kBothDie:
      return Reason::kConnectRefused;
    case Truth::kPowerLost:
      return Reason::kConnectTimeout;
    case Truth::kHangs:
      return Reason::kNoAnswer;
    case Truth::kSick:
      return Reason::kStatus;
    case Truth::kExpired:
      return Reason::kCertificateExpired;
    case Truth::kRefusesAll:
      return Reason::kDenied;
    case Truth::kOneAddress:
      return second ? Reason::kStatus : Reason::kPassed;
    case Truth::kOneAddressRefuses:
      return second ? Reason::kDenied : Reason::kPassed;
    case Truth::kOneAddressHalf:
      return second && request % 2 == 0 ? Reason::kStatus : Reason::kPassed;
    case Truth::kThirdHangs:
      return request % 3 == 0 ? Reason::kNoAnswer : Reason::kPassed;
    case Truth::kEachThird:
      return request % 3 == 0 ? Reason::kStatus : Reason::kPassed;
    default:
      return Reason::kPassed;
  }
}

constexpr double kDay = 86400;
double ClockError(const World& world) {
  return world.Has(kClockLate) ? -90 * kDay : world.Has(kClockAhead) ? 60 * kDay : world.Has(kClockSlow) ? -kDay : 0;
}

// The certificate was issued 60 days ago for 90 days, unless the scenario lets it expire.
PeerCertificate CertificateOf(Truth truth, const std::string& site) {
  const double end = truth == Truth::kExpired && site == "home" ? kOrigin + kFrom : kOrigin + 30 * kDay;
  return {CertificateFault::kNone, kOrigin - 60 * kDay, end, end, 2, ""};
}

// The result of the same request for the exporter.
Reason ExporterReason(const World& world, const std::string& site, bool second, int request, double at) {
  const bool home = site == "home";
  if (home && world.Has(kNoHairpin)) return Reason::kConnectRefused;  // Its own router refuses, from the start.
  if (at >= kFrom && world.Has(kCutOff)) return Reason::kConnectTimeout;
  const Reason reason = AtSite(world.truth, site, second, request, at);
  const bool connects = OutcomeOf(reason) != PollOutcome::kClosed && OutcomeOf(reason) != PollOutcome::kSilent;
  if (at >= kFrom && connects && world.Has(kNoAuthorities)) return Reason::kLocalError;
  if (connects && world.Has(kOldAuthorities)) return Reason::kCertificateUntrusted;
  const double time = kOrigin + at + ClockError(world);
  const PeerCertificate certificate = CertificateOf(world.truth, site);
  if (connects && time < certificate.not_before_unix_seconds) return Reason::kCertificateNotYetValid;
  if (connects && time > certificate.not_after_unix_seconds) return Reason::kCertificateExpired;
  if (reason == Reason::kCertificateExpired) return Reason::kPassed;  // It is valid by the exporter's clock.
  if (at >= kFrom && home && reason != Reason::kCertificateExpired && connects && world.Has(kRefusedBySite))
    return Reason::kDenied;
  return reason == Reason::kPassed && world.Has(kRedirected) ? Reason::kRedirect : reason;
}

CheckResult ResultAt(const World& world, Reason reason, double at, const std::string& site = "home") {
  CheckResult result = ResultFor(reason);
  if (OutcomeOf(reason) != PollOutcome::kClosed && OutcomeOf(reason) != PollOutcome::kSilent)
    result.certificate = CertificateOf(world.truth, site);
  auto& wait = result.phases[static_cast<std::size_t>(HttpPhase::kWait)];
  if (reason == Reason::kNoAnswer) wait = FromSeconds(3);  // The request is awaited for three timeouts.
  if (reason == Reason::kPassed && world.truth == Truth::kSlow && at >= kFrom) wait = FromSeconds(1.8);
  return result;
}

SiteEvidence Lasting(SiteEvidence e, const CheckResult& result) {
  e.end = std::max(e.end, e.begin + result.took());
  return e;
}

PathLook PathLookAt(const World& world, const std::string& resolver, int request, double at) {
  const bool now = at >= kFrom;
  PathLook look;
  look.resolver = resolver;
  look.dns.responded = true;
  look.dns.reason = Reason::kPassed;
  look.destination = "home";
  if (now && world.truth == Truth::kNameGone) look.dns.reason = Reason::kNameNotFound;
  if (now && world.truth == Truth::kNameError) look.dns.reason = Reason::kDnsError;
  if (now && world.truth == Truth::kAllDenied) look.dns.reason = Reason::kDnsDeniesAll;
  if (now && resolver == "b" && world.Has(kRefusedByOne)) look.dns.reason = Reason::kDnsRefused;
  if (now && ((resolver == "c" && world.Has(kSilentToIt)) || world.Has(kCutOff))) look.dns.reason = Reason::kNoReply;
  if (world.Has(kNoResolverResponds)) look.dns.reason = Reason::kNoReply;
  look.dns.responded = look.dns.reason != Reason::kNoReply;
  if (look.dns.reason != Reason::kPassed) {
    look.destination = "none";
    look.http = ResultFor(look.dns.reason);
    return look;
  }
  Reason reason = ExporterReason(world, "home", false, request, at);
  if (now && (world.truth == Truth::kWrongRecord || world.truth == Truth::kProxy)) {
    look.destination = "foreign";
    reason = world.truth == Truth::kWrongRecord                   ? Reason::kDnsForeign
             : world.Has(kNoAuthorities) || world.Has(kClockLate) ? Reason::kLocalError
             : world.Has(kClockAhead)                             ? Reason::kCertificateExpired
             : world.Has(kOldAuthorities)                         ? Reason::kCertificateUntrusted
             : world.Has(kRedirected)                             ? Reason::kRedirect
                                                                  : Reason::kPassed;
    if (world.Has(kForbidden)) reason = Reason::kAddressDenied;
  }
  if (now && (world.truth == Truth::kBothInRecord || world.truth == Truth::kOneOfBothSick)) {
    look.destination = "mixed";
    const Reason there = ExporterReason(world, "cloud", false, request, at);
    if (OutcomeOf(reason) == PollOutcome::kClosed || reason == Reason::kPassed ||
        OutcomeOf(there) == PollOutcome::kRefusingWork)
      reason = there;
  }
  look.http = ResultAt(world, reason, at);
  return look;
}

struct Reported {
  int up = 0, down = 0, unknown = 0;
  void Add(std::optional<bool> works) { ++(works == true ? up : works == false ? down : unknown); }
};
struct Verdict {
  Reported home, all, page;
  Grade grade = Grade::kUnknown;  // At the end of the run.
  bool explained = true;          // Every failure had a cause.
  std::string wrong_grade = {};
  bool has_outage = false;  // A cause had that level.
};

Verdict Judge(const World& world) {
  const bool has_two = world.truth == Truth::kOneAddress || world.truth == Truth::kOneAddressHalf ||
                       world.truth == Truth::kOneAddressRefuses;
  const std::string two =
      std::string("[10.0.0.1") + (has_two ? ", 10.0.0.11" : "") + (world.Has(kNoIpv6) ? ", '2001:db8::1']" : "]");
  Sites sites(OptionsOf(R"(
public: {url: "https://shop.example/ready"}
sites: [{name: home, addresses: )" +
                        two + R"(}, {name: cloud, addresses: 10.0.0.2}]
resolvers: [{name: a, address: 10.0.0.3}, {name: b, address: 10.0.0.4}, {name: c, address: 10.0.0.5}]
anchors: [{name: x, ping: 10.0.0.7}]
defaults: {interval: 5s, timeout: 1s}
)" + (world.Has(kNoHairpin) ? "observer_site: home\n" : "")));
  Verdict verdict;
  int request = 0;
  auto step = [&](const SiteEvidence& e) {
    sites.Step(e, {e.end, kOrigin + Seconds(e.end - At(0)) + ClockError(world)});
  };
  for (auto* site : {"home", "cloud"})
    if (!world.Has(kClockLate))
      step({{site, At(0), At(0)},
            ClockLook{site, kOrigin - (site == std::string("home") && world.Has(kHomeLate) ? 365 * kDay : 0)}});
  for (double at = 0; at < kTo; at += kEvery) {
    std::vector<SiteEvidence> result = {Anchor(at, "x", at < kFrom || !world.Has(kCutOff))};
    ++request;
    for (std::string address : {"10.0.0.1", "10.0.0.11", "2001:db8::1", "10.0.0.2"}) {
      const bool second = address == "10.0.0.11", v6 = address == "2001:db8::1";
      if ((second && !has_two) || (v6 && !world.Has(kNoIpv6))) continue;
      const std::string site = address == "10.0.0.2" ? "cloud" : "home";
      const CheckResult http =
          ResultAt(world, v6 ? Reason::kConnectTimeout : ExporterReason(world, site, second, request, at), at, site);
      result.push_back(Lasting(
          {{"site " + address, At(at + 0.1), At(at + 0.2)}, CheckLook{site, kPublicCheck, http, address}}, http));
    }
    for (auto* resolver : {"a", "b", "c"}) {
      PathLook look = PathLookAt(world, resolver, request, at);
      const CheckResult http = *look.http;
      result.push_back(Lasting({{std::string("path ") + resolver, At(at + 0.3), At(at + 0.4)}, std::move(look)}, http));
    }
    std::stable_sort(result.begin(), result.end(), [](auto& a, auto& b) { return a.end < b.end; });
    for (auto& e : result) step(e);
    if (at < kFrom + kSettled) continue;
    const Now now = NowAt(at + kEvery);
    const std::string shown = PageOf(sites, at + kEvery);
    auto up = [&](const std::string& scope) {
      const std::string series = "ha_service_up{service=\"site\",scope=\"" + scope + "\"} ";
      const std::size_t found = shown.find(series);
      return found == shown.npos ? std::nullopt : std::optional(shown[found + series.size()] == '1');
    };
    verdict.home.Add(up("home"));
    verdict.all.Add(up("all"));
    const Report report = StatusReport(sites.Snapshot(now));
    const Grade grade = report.now.grade;
    verdict.page.Add(grade == Grade::kUnknown ? std::nullopt : std::optional(grade != Grade::kDown));
    verdict.grade = grade;
    if (verdict.wrong_grade.empty()) verdict.wrong_grade = GradeAgainstCauses(grade, shown);
    verdict.has_outage = verdict.has_outage || OfCauses(shown, "cause_level").contains("outage");
    const bool why =
        std::any_of(report.now.rows.begin(), report.now.rows.end(), [](auto& row) { return row.first == "Why"; });
    const bool names_resolver =
        world.Has(kRefusedByOne) && std::ranges::count(report.now.faults, "b", &CardFault::subject) > 0;
    verdict.explained = verdict.explained && (why || names_resolver || grade == Grade::kGood || world.Has(kCutOff));
  }
  return verdict;
}

// Describes the errors in the reported states. `works` is the truth, and `visible` is whether the exporter could see
// it.
std::string Wrong(const std::string& what, const Reported& reported, bool works, bool visible) {
  if (works && reported.down > 0) return what + " is called down, and works. ";
  if (!works && reported.up > 0) return what + " is called up, and does not work. ";
  if (visible && reported.unknown > 0) return what + " is called unknown, and could be told. ";
  return "";
}

std::string Faults(const World& world) {
  const Truth truth = world.truth;
  auto is_one_of = [&](std::initializer_list<Truth> truths) {
    return std::count(truths.begin(), truths.end(), truth) > 0;
  };
  const bool home_works = !is_one_of({Truth::kDies, Truth::kPowerLost, Truth::kHangs, Truth::kSick, Truth::kExpired,
                                      Truth::kBothDie, Truth::kRefusesAll});
  const bool dns_works = !is_one_of({Truth::kNameGone, Truth::kNameError, Truth::kAllDenied, Truth::kWrongRecord});
  const bool has_network = !world.Has(kCutOff);
  // A rejected exporter cannot know whether users are rejected, too. A server that is down rejects nothing.
  const bool connects = !is_one_of({Truth::kDies, Truth::kPowerLost, Truth::kHangs, Truth::kBothDie});
  // A redirect shows only that some server responds.
  const bool sees_home = has_network && !world.Has(kNoHairpin) && truth != Truth::kRefusesAll &&
                         !(connects && world.Has(kClockLate | kClockAhead | kOldAuthorities)) &&
                         !(world.Has(kRedirected) && home_works) && !(connects && world.Has(kNoAuthorities)) &&
                         !(connects && truth != Truth::kExpired && world.Has(kRefusedBySite));
  const bool elsewhere = truth == Truth::kProxy || truth == Truth::kWrongRecord;
  const bool sees_all =
      !world.Has(kNoResolverResponds) && !(elsewhere && world.Has(kForbidden)) &&
      (truth == Truth::kProxy
           ? has_network && !world.Has(kNoAuthorities | kClockLate | kClockAhead | kRedirected | kOldAuthorities)
       : dns_works ? sees_home
                   : has_network);
  const bool served = home_works && dns_works && truth != Truth::kOneOfBothSick;
  const bool partly = is_one_of(
      {Truth::kOneAddress, Truth::kEachThird, Truth::kThirdHangs, Truth::kOneAddressHalf, Truth::kOneAddressRefuses});
  const Verdict verdict = Judge(world);
  return Wrong("home", verdict.home, home_works, sees_home) + Wrong("the service", verdict.all, served, sees_all) +
         Wrong("the page", verdict.page, served, false) + (verdict.explained ? "" : "No cause is told. ") +
         verdict.wrong_grade + (verdict.has_outage && served && !partly ? "A cause is a false outage. " : "") +
         (partly && sees_home && verdict.grade == Grade::kGood ? "A part fails, and the page is green. " : "") +
         (world.Has(kRefusedByOne) && verdict.grade == Grade::kGood
              ? "A resolver is not watched, and the page is green. "
              : "") +
         (truth == Truth::kWell && !world.Has(kSilentToIt | kRefusedByOne) && verdict.grade == Grade::kWarn
              ? "All is well, and the page warns. "
              : "");
}

TEST(Simulation, EveryScenarioIsReportedCorrectly) {
  int worlds = 0;
  for (int truth = 0; truth < static_cast<int>(Truth::kCount); ++truth) {
    for (unsigned own = 0; own < kAllOwns; ++own) {
      // The faults that exist from the start are tried alone and with each of the others.
      if (own >= kOwns && (std::popcount(own / kOwns) > 1 || std::popcount(own % kOwns) > 1)) continue;
      const World world{static_cast<Truth>(truth), own};
      if ((world.truth == Truth::kEachThird || world.truth == Truth::kThirdHangs) &&
          world.Has(kRedirected | kOldAuthorities))
        continue;  // The exporter never sees a request succeed.
      if (worlds++ % SimulationStride() != 0) continue;
      EXPECT_EQ(Faults(world), "") << world.Name();
    }
  }
  printf("%d worlds\n", worlds);
}

}  // namespace simulation_test
