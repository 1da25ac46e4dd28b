#pragma once
// Builds evidence for the verdict on the sites, at times that the test chooses.
#include <sstream>
#include <string>
#include <vector>

#include "common/http/trace.h"
#include "exporters/site-probe/forecast/forecast.h"
#include "exporters/site-probe/page/page.h"
#include "exporters/site-probe/verdict/verdict.h"
#include "tests/support/times.h"

inline SitesOptions OptionsOf(const std::string& text) {
  Fields fields = Fields::FromText("c.yml", text);
  auto options = ReadSites(fields);
  EXPECT_TRUE(options.ok()) << options.status();
  return options.ok() ? *std::move(options) : SitesOptions();
}

// Two sites, three resolvers of clients and the provider's name server. The interval is 5 s and the timeout 1 s.
inline SitesOptions TwoSites(const std::string& more = "") {
  return OptionsOf(R"(
public: {url: "https://shop.example/ready"}
sites:
  - {name: home, addresses: 10.0.0.1, checks: [{name: backend, url: "http://10.0.0.1/"}]}
  - {name: cloud, addresses: 10.0.0.2}
resolvers:
  - {name: record, address: 10.0.0.9, role: authoritative}
  - {name: a, address: 10.0.0.3}
  - {name: b, address: 10.0.0.4}
  - {name: c, address: 10.0.0.5}
defaults: {interval: 5s, timeout: 1s}
provider: {interval: 10s, failures: 3, successes: 3, timeout: 1s, ttl: 20s}
)" + more);
}

// The duration in seconds of an attempt that ends for this reason.
inline double Takes(Reason reason) { return OutcomeOf(reason) == PollOutcome::kSilent ? 1 : 0.01; }

inline CheckResult ResultFor(Reason reason) {
  CheckResult result;
  result.reason = reason;
  result.detail = reason == Reason::kPassed ? "" : std::string(ReasonWords(reason));
  result.phases[static_cast<std::size_t>(HttpPhase::kWait)] = FromSeconds(Takes(reason));
  result.status = reason == Reason::kPassed ? 200 : 0;
  return result;
}

inline SiteEvidence Check(double begin, const std::string& site, const std::string& check,
                          Reason reason = Reason::kPassed) {
  return {{"check " + site + " " + check, At(begin), At(begin + Takes(reason))},
          CheckLook{site, check, ResultFor(reason)}};
}

// The public check at one address of a site.
inline SiteEvidence CheckAtAddress(double begin, const std::string& site, const std::string& address,
                                   Reason reason = Reason::kPassed) {
  SiteEvidence evidence = Check(begin, site, kPublicCheck, reason);
  std::get<CheckLook>(evidence.observation).address = address;
  return evidence;
}

inline CheckResult& ResultIn(SiteEvidence& evidence) { return std::get<CheckLook>(evidence.observation).result; }

// A resolver's response and the result for its clients. An empty destination means that it does not respond.
inline SiteEvidence Path(double begin, const std::string& resolver, const std::string& destination,
                         Reason reason = Reason::kPassed, uint32_t ttl = 20) {
  PathLook look;
  look.resolver = resolver;
  look.dns.responded = !destination.empty();
  look.dns.reason = look.dns.responded ? Reason::kPassed : Reason::kNoReply;
  look.dns.took = FromSeconds(0.001);
  if (look.dns.responded) look.dns.ttl_seconds = ttl;
  look.destination = destination.empty() ? "none" : destination;
  if (resolver != "record") look.http = ResultFor(look.dns.responded ? reason : Reason::kNoReply);
  const double took = look.http ? Takes(look.http->reason) : 0.001;
  return {{"path " + resolver, At(begin), At(begin + took)}, std::move(look)};
}

inline SiteEvidence Anchor(double begin, const std::string& name, bool responded) {
  return {{"anchor " + name, At(begin), At(begin + (responded ? 0.01 : 1))}, AnchorLook{name, responded}};
}

inline void Step(Sites& sites, const SiteEvidence& e) { sites.Step(e, NowAt(Seconds(e.end - At(0)))); }

inline std::string PageOf(const Sites& sites, double at) {
  Samples samples;
  ExportMetrics(sites.Snapshot(NowAt(at)), samples);
  return RenderPage({&samples}, Format::kText);
}

// Returns the value of the series as text, or an empty string if it is absent.
inline std::string ValueOf(const Sites& sites, double at, const std::string& series) {
  std::istringstream page(PageOf(sites, at));
  for (std::string line; std::getline(page, line);)
    if (line.starts_with(series + " ")) return line.substr(line.rfind(' ') + 1);
  return "";
}
inline Report ReportAt(const Sites& sites, double at) { return StatusReport(sites.Snapshot(NowAt(at))); }

inline std::string Up(const Sites& sites, double at, const std::string& scope) {
  return ValueOf(sites, at, "ha_service_up{service=\"site\",scope=\"" + scope + "\"}");
}
