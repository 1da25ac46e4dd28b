#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "exporters/pihole/evidence.h"

// When a Pi-hole is asked what over DNS: a fold over the looks, at times of the caller's.
//
// While all is well the looks are `interval` apart, and each asks the probes that are due. When a probe that
// decides begins to fail they come every two seconds, for five minutes or until it passes again, and ask that
// question alone: the others have their turn now and then, for what they tell lasts three intervals. So a
// failure costs no more than half as many questions again as calm times do, whatever fails, and its end is
// seen within two seconds. Who refuses us is asked less: mostly one question each interval. Each such probe has five
// minutes of its own: one that fails for good (no upstream, ever) costs nothing more after them, and does not
// hide the failure of another.

// Whether it tells how the Pi-hole is: it is mandatory, for an ad, or for what no cache has. The
// others (names of its own, TCP) tell details.
bool Decides(const ProbeOptions& probe);
// Since when it fails, given that before, and how it ended at `at`.
std::optional<Instant> FailingSince(std::optional<Instant> before, ProbeOutcome outcome,
                                    Instant at);
// Whether looks have to hurry for its sake.
bool Hurries(const ProbeOptions& probe, const std::optional<Instant>& failing_since, Instant now);

// A name that was stale is asked again after each of these, within the look.
constexpr std::chrono::milliseconds kStalePauses[] = {std::chrono::milliseconds(250), std::chrono::milliseconds(750)};
// The timeout of the slowest probe over `transport`.
Duration SlowestProbe(const std::vector<ProbeOptions>& probes, DnsTransport transport);
// How long a look may take: over UDP and then over TCP, each as long as its slowest probe may, once more
// for what was stale, and twice for other listed names.
Duration DnsLookDeadline(const std::vector<ProbeOptions>& probes);

// How much earlier or later than after `interval` a poll may come (eyes/poll_times.h).
constexpr Duration PollScatter(Duration interval) { return interval / 10; }

class DnsPace {
 public:
  DnsPace(std::vector<ProbeOptions> probes, Duration interval, Duration counters_interval);

  // What a look that begins now asks: what is mandatory, and what was not asked for its interval.
  // While one that decides fails, the others over UDP come along: they tell why.
  std::vector<const ProbeOptions*> Due(Instant now) const;
  // What to ask first, and nothing else as long as it ends as it did: while that one fails, or nothing is
  // answered, or all is refused. Null if a whole poll is due, because one query does not show that the cause has changed.
  const ProbeOptions* Knock(Instant now) const;
  // A drop-in sends most probes rarely. Returns the one that is enough for this poll if it passes, or null.
  const ProbeOptions* Sufficient(Instant now) const;
  bool has_rare_probes() const;
  bool EndsAsBefore(const ProbeSeen& seen) const;
  bool refused_us() const { return refused_us_; }  // in the last look
  bool was_silent() const { return looked_ && !answered_; }
  // Whether the CHAOS counters come along: at their interval, half as often while it fails.
  bool CountersDue(Instant now) const;
  void Looked(const DnsLook& look, bool counters, Instant begin);
  bool IsHurried(Instant now) const { return Hurried(now) != nullptr && !refused_us_; }
  // From the begin of a look to that of the next.
  Duration Pause(Instant now) const;

 private:
  struct Asked {
    Instant at;
    ProbeOutcome outcome = ProbeOutcome::kPassed;
    std::optional<Instant> failing_since;
  };
  bool Failing() const;
  bool IsOver(const ProbeOptions& probe, Instant now) const;  // Its interval has passed.
  const ProbeOptions* Hurried(Instant now) const;  // the first one for whose sake looks hurry

  const std::vector<ProbeOptions> probes_;
  const Duration interval_, counters_interval_;
  const int most_a_minute_;  // questions, while something fails
  std::map<std::string, Asked> asked_;  // by probe
  std::optional<Instant> counters_asked_;
  Instant whole_ = Instant();   // begin of the last look that asked more than one question
  Instant minute_ = Instant();  // of the failure; and what was sent in it
  int sent_ = 0;
  // Of the last look:
  bool looked_ = false, answered_ = false, refused_us_ = false;
  int failures_ = 0;  // with the looks before it, in a row
};
