#pragma once
// Invented evidence for the verdict on the Pi-holes, at times of the test's choosing.
#include <map>
#include <sstream>
#include <string>
#include <vector>

#include "exporters/pihole/verdict/verdict.h"
#include "exporters/pihole/forecast/forecast.h"
#include "exporters/pihole/page/page.h"
#include "tests/support/times.h"

inline absl::StatusOr<PiholesOptions> PiholesFrom(const std::string& yaml) {
  Fields fields = Fields::FromText("c.yml", yaml);
  return ReadPiholes(fields);
}

inline PiholesOptions ThreePiholes(std::vector<std::string> names = {"pihole1", "pihole2",
                                                                     "pihole3"}) {
  Fields fields = Fields::FromText("no file", "");
  PiholesOptions options = *ReadPiholes(fields);  // the default ones
  options.piholes.clear();
  for (auto& name : names) {
    PiholeOptions o;
    o.name = name;
    options.piholes.push_back(o);
  }
  options.drift.reference = names.empty() ? "" : names[0];
  return options;
}

// Outcomes by probe; all others passed.
using Outcomes = std::map<std::string, ProbeOutcome>;

inline bool IsAnswer(ProbeOutcome outcome) {
  using enum ProbeOutcome;
  return outcome != kTimeout && outcome != kConnectionRefused && outcome != kUnreachable &&
         outcome != kMalformed && outcome != kLocalError;
}

// A look with all the default probes, of 2 ms.
inline PiholeEvidence Dns(double begin, const std::string& pihole, const Outcomes& outcomes = {}) {
  DnsLook look;
  for (auto& probe : DefaultProbes({})) {
    auto other = outcomes.find(probe.name);
    ProbeSeen seen;
    seen.probe = probe.name;
    seen.transport = probe.transport;
    seen.outcome = other == outcomes.end() ? ProbeOutcome::kPassed : other->second;
    seen.answered = IsAnswer(seen.outcome);
    seen.stale = seen.outcome == ProbeOutcome::kStale;
    seen.sent = 1;
    if (seen.answered) seen.seconds = 0.002;
    if (seen.answered) seen.ttl_seconds = 300;
    look.probes.push_back(seen);
  }
  return {{"dns " + pihole, At(begin), At(begin + 0.002)}, pihole, look};
}

// All probes end like this.
inline Outcomes Each(ProbeOutcome outcome) {
  Outcomes all;
  for (auto& probe : DefaultProbes({})) all[probe.name] = outcome;
  return all;
}

// A look whose queries were all refused, as by a rate limit.
inline PiholeEvidence Refused(double begin, const std::string& pihole) {
  PiholeEvidence e = Dns(begin, pihole, Each(ProbeOutcome::kRefused));
  for (auto& seen : std::get<DnsLook>(e.seen).probes) seen.refused = seen.refuses_us = true;
  return e;
}

// A look of which nothing left this host.
inline PiholeEvidence Unsent(double begin, const std::string& pihole) {
  PiholeEvidence e = Dns(begin, pihole, Each(ProbeOutcome::kUnreachable));
  for (auto& seen : std::get<DnsLook>(e.seen).probes) {
    seen.unsent = true;
    seen.sent = 0;
  }
  return e;
}

// A response of the API that arrived at `at`.
template <class T>
Part<T> PartAt(double at, T value, Duration interval) {
  return {std::make_shared<const T>(std::move(value)), At(at), interval};
}

inline PiholeEvidence ApiWith(double at, const std::string& pihole, const ApiSnapshot& api) {
  return {{"api " + pihole, At(at), At(at)}, pihole, ApiLook{ApiState::kOk, {}, std::make_shared<ApiSnapshot>(api)}};
}

inline PiholeEvidence Api(double end, const std::string& pihole, ApiState state,
                          std::optional<Blocking> blocking = {}) {
  auto snapshot = std::make_shared<ApiSnapshot>();
  if (blocking) {
    auto answer = std::make_shared<BlockingAnswer>();
    answer->blocking = *blocking;
    snapshot->blocking = {answer, At(end), std::chrono::seconds(15)};
  }
  return {{"api " + pihole, At(end - 0.01), At(end)}, pihole, ApiLook{state, {}, snapshot}};
}

inline void Feed(Piholes& piholes, const PiholeEvidence& e) { piholes.Step(e, NowAt(Seconds(e.end - At(0)))); }

// The outcome of a forecast, and its first precondition that is not met: "down upstream_remains".
inline std::string OutcomeWithout(const PiholesSnapshot& snapshot, const std::string& gone) {
  for (auto& forecast : Forecasts(snapshot)) {
    if (forecast.gone != gone) continue;
    if (forecast.after == After::kUnknown && forecast.remedy.empty()) return "no remedy: " + forecast.why;
    for (auto& entry : forecast.preconditions)
      if (!entry.met.IsYes()) return std::string(AfterName(forecast.after)) + " " + entry.name;
    return std::string(AfterName(forecast.after));
  }
  return "no forecast";
}

// The page's lines with `text` in them.
inline std::vector<std::string> Lines(const Piholes& piholes, double at, const std::string& text) {
  Samples samples;
  ExportMetrics(piholes.Snapshot(NowAt(at)), samples);
  std::istringstream page(RenderPage({&samples}, Format::kText));
  std::vector<std::string> found;
  for (std::string line; std::getline(page, line);)
    if (!line.starts_with("#") && line.find(text) != line.npos) found.push_back(line);
  return found;
}
// "" if there is no such series, else the value as text.
inline std::string ValueOf(const Piholes& piholes, double at, const std::string& series) {
  for (auto& line : Lines(piholes, at, series + " ")) return line.substr(line.rfind(' ') + 1);
  return "";
}
