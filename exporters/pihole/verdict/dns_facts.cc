#include "exporters/pihole/verdict/dns_facts.h"

#include <algorithm>

#include "exporters/pihole/verdict/dns_pace.h"
#include "exporters/pihole/verdict/judge_look.h"

namespace {

bool Filters(const ProbeOptions& probe) { return probe.expect == ProbeExpectation::kBlocked; }

// Whether only who works can have said this. Who says of every name that there is none is no help,
// and passes where any answer is expected.
bool IsUseful(const ProbeOptions& probe, ProbeOutcome outcome) {
  if (probe.transport == DnsTransport::kTcp && !probe.mandatory) return false;  // It may be older than the failure.
  if (probe.expect != ProbeExpectation::kAddress && !Filters(probe)) return false;
  return outcome == ProbeOutcome::kPassed || outcome == ProbeOutcome::kStale ||
         outcome == ProbeOutcome::kNotBlocked || outcome == ProbeOutcome::kUnlisted ||
         outcome == ProbeOutcome::kBlocked;
}

}  // namespace

void DnsFacts::Configure(const std::vector<ProbeOptions>& options, Duration chaos_interval) {
  std::vector<Probe> probes;
  for (auto& o : options) {
    auto old = std::find_if(probes_.begin(), probes_.end(),
                            [&](auto& p) { return p.options.name == o.name; });
    Probe probe{o, old == probes_.end() ? History() : old->seen};
    for (auto reason : kProbeFailures) probe.seen.failures.try_emplace(reason);
    probes.push_back(std::move(probe));
  }
  probes_ = std::move(probes);
  chaos_interval_ = chaos_interval;
}

void DnsFacts::ForgetUnsent() {
  for (auto& probe : probes_) {
    if (probe.seen.last.Last() == nullptr || !probe.seen.last.Last()->unsent) continue;
    probe.seen.last.Forget();
    probe.seen.failing_since.reset();
  }
}

Result DnsFacts::Step(const DnsLook& look, Instant begin, Instant end, const Now& now,
                      bool called_healthy) {
  const bool ours = std::all_of(look.probes.begin(), look.probes.end(), [](auto& seen) {
    return seen.outcome == ProbeOutcome::kLocalError;
  });
  if (ours) return Result::kVoid;
  // One question that fails as before says nothing of the others.
  const bool alone = look.probes.size() == 1 && std::any_of(probes_.begin(), probes_.end(), [&](auto& probe) {
    const ProbeSeen& seen = look.probes[0];
    const ProbeSeen* last = probe.seen.last.Last();
    return probe.options.name == seen.probe && last != nullptr && last->outcome == seen.outcome;
  });
  if (!alone) answered_ = look.chaos.has_value();
  for (auto& seen : look.probes) {
    answered_ = answered_ || seen.answered;
    (seen.transport == DnsTransport::kTcp ? sent_.tcp : sent_.udp) += seen.sent;
    sent_.counted += seen.sent;
    auto probe = std::find_if(probes_.begin(), probes_.end(),
                              [&](auto& p) { return p.options.name == seen.probe; });
    if (probe != probes_.end() && probe->options.query == kOwnName) sent_.counted -= seen.sent;
    if (probe == probes_.end() || seen.outcome == ProbeOutcome::kLocalError) continue;
    probe->seen.last.See(seen, end, HoldsFor(probe->options.interval));
    probe->seen.failing_since = FailingSince(probe->seen.failing_since, seen.outcome, begin);
    if (seen.outcome == ProbeOutcome::kPassed && ::Filters(probe->options)) sent_.blocked += seen.sent;
    if (seen.outcome == ProbeOutcome::kPassed) probe->seen.passed_unix_seconds = now.Unix(end);
    else if (IsFailure(seen.outcome)) ++probe->seen.failures[ProbeOutcomeName(seen.outcome)];
    if (seen.first_failure) ++probe->seen.failures[ProbeOutcomeName(*seen.first_failure)];
  }
  if (answered_) silent_since_.reset();
  else if (!silent_since_) silent_since_ = begin;
  reached_ = reached_ || answered_;
  CountSent(look.chaos_sent);
  sent_.blocked += look.blocked_beside;
  if (look.chaos) chaos_.See(*look.chaos, end, HoldsFor(chaos_interval_));
  std::vector<ProbeOptions> probes;
  for (auto& probe : probes_) probes.push_back(probe.options);
  // After a drop-in's poll of one query, the other probes count with their last result.
  std::vector<ProbeSeen> results = look.probes;
  if (alone && look.probes[0].outcome == ProbeOutcome::kPassed)
    for (auto& probe : probes_)
      if (const ProbeSeen* last = probe.seen.last.At(end)) results.push_back(*last);
  const Result proven =
      Classify(OutcomeOfLook(probes, results), {.reached = reached_, .called_healthy = called_healthy});
  unproven_ = proven == Result::kVoid;
  refuses_us_ = OutcomeOfLook(probes, look.probes) == PollOutcome::kRejectsExporter;
  return proven;
}

StateFacts DnsFacts::Known(Instant now) const {
  StateFacts known;
  Proven proven;
  known.answered = answered_;
  for (auto& probe : probes_) {
    const ProbeSeen* last = probe.seen.last.At(now);
    if (last == nullptr || last->refuses_us) continue;
    const ProbeOutcome outcome = last->outcome;
    known.useful = known.useful || IsUseful(probe.options, outcome);
    if (probe.options.mandatory || ::Filters(probe.options)) Add(probe.options, outcome, proven);
    if (IsUncached(probe.options) && known.uncached.value_or(ProbeOutcome::kPassed) == ProbeOutcome::kPassed)
      known.uncached = outcome;
  }
  known.resolve = proven.resolve;
  known.blocked = proven.blocked;
  return known;
}

ProbeOutcome DnsFacts::Upstream(Instant now) const {
  const StateFacts known = Known(now);
  const bool failed = known.uncached && IsFailure(*known.uncached);
  return failed ? *known.uncached : known.resolve.value_or(ProbeOutcome::kPassed);
}

Tri DnsFacts::Resolves(Instant now) const {
  auto resolve = Known(now).resolve;
  const bool proves = resolve && (resolve == ProbeOutcome::kPassed || IsFailure(*resolve));
  if (!proves || (unproven_ && !reached_)) return {};
  return resolve == ProbeOutcome::kPassed;
}

bool DnsFacts::Hurries(Instant now) const {
  return std::any_of(probes_.begin(), probes_.end(), [&](auto& probe) {
    return ::Hurries(probe.options, probe.seen.failing_since, now);
  });
}

std::vector<std::string> DnsFacts::upstreams() const {
  std::vector<std::string> names;
  const bool old = std::any_of(probes_.begin(), probes_.end(), [&](auto& probe) {
    return probe.options.mandatory && probe.seen.failing_since > chaos_.end();
  });
  if (const ChaosCounters* chaos = chaos_.Last(); chaos != nullptr && chaos->upstreams && !old)
    for (auto& upstream : *chaos->upstreams) names.push_back(upstream.upstream);
  return names;
}
