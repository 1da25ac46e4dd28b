#include "exporters/pihole/verdict/dns_pace.h"

#include <algorithm>

using namespace std::chrono_literals;

namespace {

constexpr Duration kResolveMargin = 100ms;  // for looking the name up
constexpr Duration kFirstPause = 1s, kPause = 2s, kHurryFor = 5min;
constexpr Duration kEarly = 100ms;  // a look that is late must not put off the next by a whole one
constexpr double kCounterQuestions = 7;

int MostAMinute(const std::vector<ProbeOptions>& probes, Duration interval, Duration counters_interval) {
  const double minute = 60;
  double calm = counters_interval > 0s ? kCounterQuestions * minute / Seconds(counters_interval) : 0;
  for (auto& probe : probes)
    calm += minute / Seconds(std::max(probe.mandatory ? interval : probe.interval, interval));
  return static_cast<int>(1.4 * calm);  // and half as many in all, with second opinions
}

}  // namespace

bool Decides(const ProbeOptions& probe) {
  return probe.mandatory || probe.expect == ProbeExpectation::kBlocked || IsUncached(probe);
}

std::optional<Instant> FailingSince(std::optional<Instant> before, ProbeOutcome outcome,
                                    Instant at) {
  if (outcome == ProbeOutcome::kLocalError) return before;
  if (!IsFailure(outcome)) return {};
  return before ? before : at;
}

bool Hurries(const ProbeOptions& probe, const std::optional<Instant>& failing_since, Instant now) {
  return Decides(probe) && failing_since && now - *failing_since < kHurryFor;
}

Duration SlowestProbe(const std::vector<ProbeOptions>& probes, DnsTransport transport) {
  Duration slowest{};
  for (auto& probe : probes)
    if (probe.transport == transport) slowest = std::max(slowest, probe.timeout);
  return slowest;
}

Duration DnsLookDeadline(const std::vector<ProbeOptions>& probes) {
  const Duration udp = SlowestProbe(probes, DnsTransport::kUdp);
  const Duration tcp = SlowestProbe(probes, DnsTransport::kTcp);
  return udp + tcp + kStalePauses[0] + kStalePauses[1] + std::max(udp, tcp) + 2 * udp + kResolveMargin;
}

DnsPace::DnsPace(std::vector<ProbeOptions> probes, Duration interval, Duration counters_interval)
    : probes_(std::move(probes)),
      interval_(interval),
      counters_interval_(counters_interval),
      most_a_minute_(MostAMinute(probes_, interval, counters_interval)) {}

bool DnsPace::Failing() const {
  return std::any_of(probes_.begin(), probes_.end(), [&](auto& probe) {
    auto asked = asked_.find(probe.name);
    return Decides(probe) && asked != asked_.end() && asked->second.failing_since;
  });
}

bool DnsPace::IsOver(const ProbeOptions& probe, Instant now) const {
  const auto asked = asked_.find(probe.name);
  return asked == asked_.end() || now - asked->second.at >= probe.interval - kEarly - PollScatter(interval_);
}

bool DnsPace::has_rare_probes() const {
  return std::ranges::any_of(probes_, [&](auto& probe) { return probe.mandatory && probe.interval > interval_; });
}

const ProbeOptions* DnsPace::Sufficient(Instant now) const {
  const ProbeOptions* frequent = ProbeOfSpotChecks(probes_);
  const auto can_wait = [&](const ProbeOptions& probe) {
    if (!probe.mandatory) return true;
    if (!asked_.contains(probe.name) || (&probe != frequent && IsOver(probe, now))) return false;
    const ProbeOutcome outcome = asked_.at(probe.name).outcome;
    return outcome == ProbeOutcome::kPassed || outcome == ProbeOutcome::kUnlisted;
  };
  return has_rare_probes() && std::ranges::all_of(probes_, can_wait) ? frequent : nullptr;
}

std::vector<const ProbeOptions*> DnsPace::Due(Instant now) const {
  const bool failing = Failing();
  std::vector<const ProbeOptions*> due;
  for (auto& probe : probes_) {
    const bool along = (failing || has_rare_probes()) && probe.transport == DnsTransport::kUdp;
    if (probe.mandatory || IsOver(probe, now) || along) due.push_back(&probe);
  }
  return due;
}

const ProbeOptions* DnsPace::Hurried(Instant now) const {
  auto hurries = [&](auto& probe) {
    auto asked = asked_.find(probe.name);
    return asked != asked_.end() && Hurries(probe, asked->second.failing_since, now);
  };
  // No cache hides the end of that one's failure.
  auto first = std::find_if(probes_.begin(), probes_.end(), [&](auto& p) { return IsUncached(p) && hurries(p); });
  if (first == probes_.end()) first = std::find_if(probes_.begin(), probes_.end(), hurries);
  return first == probes_.end() ? nullptr : &*first;
}

const ProbeOptions* DnsPace::Knock(Instant now) const {
  const bool others_expire = now - whole_ >= 5 * interval_ / 2;
  if (!looked_ || others_expire) return nullptr;
  if (answered_ && !refused_us_) {
    const ProbeOptions* hurried = Hurried(now);
    return hurried != nullptr && hurried->transport == DnsTransport::kUdp ? hurried : nullptr;
  }
  auto first = std::find_if(probes_.begin(), probes_.end(), [](auto& probe) {
    return probe.mandatory && probe.transport == DnsTransport::kUdp;
  });
  return first == probes_.end() ? nullptr : &*first;
}

bool DnsPace::EndsAsBefore(const ProbeSeen& seen) const {
  auto asked = asked_.find(seen.probe);
  return asked != asked_.end() && asked->second.outcome == seen.outcome && seen.outcome != ProbeOutcome::kPassed;
}

bool DnsPace::CountersDue(Instant now) const {
  const Duration interval = Failing() ? 2 * counters_interval_ : counters_interval_;
  return counters_interval_ > 0s && answered_ && (!counters_asked_ || now - *counters_asked_ >= interval - kEarly - 2 * PollScatter(interval_));
}

void DnsPace::Looked(const DnsLook& look, bool counters, Instant begin) {
  looked_ = true;
  refused_us_ = false;
  // One question that fails as before says nothing of the others.
  if (look.probes.size() != 1 || !EndsAsBefore(look.probes[0])) answered_ = false;
  int sent = look.chaos_sent;
  for (auto& seen : look.probes) {
    Asked& asked = asked_[seen.probe];
    asked = {begin, seen.outcome, FailingSince(asked.failing_since, seen.outcome, begin)};
    answered_ = answered_ || seen.answered;
    refused_us_ = refused_us_ || seen.refuses_us;
    sent += seen.sent;
  }
  if (look.probes.size() > 1) whole_ = begin;
  failures_ = Failing() ? failures_ + 1 : 0;
  if (failures_ == 1 || begin - minute_ >= 1min) minute_ = begin, sent_ = 0;
  sent_ += sent;
  if (counters) counters_asked_ = begin;
}

// What the minute has left is spread over the rest of it.
Duration DnsPace::Pause(Instant now) const {
  if (!IsHurried(now)) return interval_;
  if (failures_ == 1) return std::min(interval_, kFirstPause);
  const Instant end = minute_ + 1min;
  int left = most_a_minute_ - sent_;
  // What is still to come in it.
  if (answered_ && whole_ + 5 * interval_ / 2 < end) left -= static_cast<int>(probes_.size());
  if (answered_ && counters_asked_ && *counters_asked_ + 2 * counters_interval_ < end) left -= static_cast<int>(kCounterQuestions);
  return std::min(interval_, std::max(kPause, (end - now) / std::max(1, left)));
}
