#pragma once
#include <bitset>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "common/verdict/failure_window.h"
#include "exporters/pihole/causes.h"
#include "exporters/pihole/config.h"
#include "exporters/pihole/evidence.h"

// Finds the faults that clients notice although the Pi-hole counts as up.
class DegradationTracker {
 public:
  void Configure(const std::vector<ProbeOptions>& probes, Duration interval);
  void Observe(const DnsLook& look, Instant begin, Instant end);

  // `resolves` is whether the mandatory probes pass now. For `upstreams_keep_failing`, see UpstreamTraffic.
  Degradation At(Instant now, bool resolves, bool upstreams_keep_failing) const;

 private:
  std::map<std::string, ProbeOptions> probes_;  // Those that do not test blocking, by name.
  FailureWindow failure_ratio_;
  bool is_refused_ = false;
  std::optional<Instant> last_refusal_, previous_refusal_;  // When the Pi-hole began to refuse the exporter.
  std::bitset<8> late_;                                     // Which of the last successful looks had a late response.
  std::map<std::string, int> optional_failures_;            // Consecutive ones, by the name of an optional probe.
};

// Decides which of FTL's own warnings describe the present. FTL keeps a message until it is dismissed, and dates it by
// its own clock, so a message counts as new when it has appeared or changed between two polls.
class WarningTracker {
 public:
  void Configure(const PiholesOptions& options);
  void Observe(const ApiSnapshot& api, Instant now);

  // The routers whose queries are refused: now, or for a fifth of the last five minutes. Their clients have no DNS.
  std::vector<std::string> RefusedRouters(Instant now) const;
  // Fills in the part of `degradation` that comes from the warnings.
  void AddTo(Degradation& degradation, Instant now) const;

 private:
  struct Recurrence {
    Instant seen;
    double limited_seconds;
  };
  struct Warning {
    double unix_seconds = 0;
    std::deque<Recurrence> recent = {};  // The newest is last.
    bool is_router = false;
  };
  bool IsRefused(const std::string& address, Instant now) const;
  bool IsRecent(const Warning& warning, Instant now) const;

  std::vector<std::string> routers_;
  Part<MessagesAnswer> messages_;
  Part<std::vector<LimitedClient>> limited_;
  bool has_read_ = false;
  std::map<std::pair<FtlWarning::Kind, std::string>, Warning> warnings_;  // Those of the last poll, by kind and client.
};
