#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/verdict/outage.h"
#include "common/verdict/seen.h"
#include "common/verdict/tri.h"
#include "exporters/pihole/evidence.h"

// What one Pi-hole answered over DNS, over time.
//
// An outcome is known for three of its probe's intervals. One that was our own fault changes
// nothing.
class DnsFacts {
 public:
  struct History {
    Seen<ProbeSeen> last;
    std::optional<double> passed_unix_seconds;
    std::optional<Instant> failing_since;
    std::map<std::string_view, double> failures;  // by reason
  };
  struct Probe {
    ProbeOptions options;
    History seen;
  };
  // The exporter's own queries: by transport, those that the Pi-hole counts, and those that it blocked.
  struct Sent {
    double udp = 0, tcp = 0, counted = 0, blocked = 0;
  };

  void Configure(const std::vector<ProbeOptions>& probes, Duration chaos_interval);
  // Takes a look in, and returns what it proves: whether the Pi-hole resolves and blocks.
  // `called_healthy`: by its API, now.
  Result Step(const DnsLook& look, Instant begin, Instant end, const Now& now,
              bool called_healthy = false);
  // What was unsent was our own fault: then the outcome is not known.
  void ForgetUnsent();
  // Records that the server responded to an earlier process.
  void NoteReached() { reached_ = true; }
  // Counts queries over UDP that belong to no look of this class.
  void CountSent(int queries) {
    sent_.udp += queries;
    sent_.counted += queries;
  }

  // pihole_dns_up. Unknown also while it has never answered from here, and its API calls it healthy: it may let
  // others ask.
  Tri Resolves(Instant now) const;
  // The parts of StateFacts that DNS tells.
  StateFacts Known(Instant now) const;
  // Whether a probe fails for whose sake looks hurry (dns_pace.h).
  bool Hurries(Instant now) const;
  // How the question ended that only its upstream can answer; else that for an address.
  ProbeOutcome Upstream(Instant now) const;
  bool refuses_us() const { return refuses_us_; }  // in the last look
  // Whom it asks, as it said since it fails.
  std::vector<std::string> upstreams() const;
  // Begin of the first of the last looks, in a row, that got no answer at all.
  std::optional<Instant> silent_since() const { return silent_since_; }
  const std::vector<Probe>& probes() const { return probes_; }
  const Sent& sent() const { return sent_; }
  const ChaosCounters* chaos(Instant now) const { return chaos_.At(now); }  // Null if they are not known.

 private:
  std::vector<Probe> probes_;
  bool answered_ = false;                   // in the last look: see StateFacts
  bool reached_ = false;                    // it has ever answered
  bool unproven_ = false, refuses_us_ = false;  // the last look proves nothing, because it refuses us
  std::optional<Instant> silent_since_;
  Sent sent_;
  Duration chaos_interval_{};
  Seen<ChaosCounters> chaos_;
};
