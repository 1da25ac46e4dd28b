#include "exporters/pihole/verdict/degradation.h"

#include <algorithm>
#include <utility>

namespace {

constexpr double kToleratedFailureRatio = 0.03;
constexpr int kFailuresOfALostName = 2;
// A rate limit begins once a minute, and the polls may miss one. Two limits alone end before the alert has waited.
constexpr Duration kRefusalWindow = std::chrono::seconds(200);

// Two of the default probes are left out: other resolvers do not know pi.hole, and many firewalls block DNS over TCP.
bool IsReportedWhenFailing(const ProbeOptions& probe) {
  return probe.query != kOwnName && probe.transport == DnsTransport::kUdp;
}

}  // namespace

void DegradationTracker::Configure(const std::vector<ProbeOptions>& probes, Duration interval) {
  probes_.clear();
  for (auto& probe : probes)
    if (probe.expect != ProbeExpectation::kBlocked) probes_[probe.name] = probe;
  std::erase_if(optional_failures_,
                [&](auto& item) { return !probes_.contains(item.first) || probes_[item.first].mandatory; });
  failure_ratio_.Configure(interval);
}

void DegradationTracker::Observe(const DnsLook& look, Instant begin, Instant end) {
  const bool was_refused = std::exchange(is_refused_, std::ranges::any_of(look.probes, &ProbeSeen::refuses_us));
  if (is_refused_ && !was_refused) previous_refusal_ = std::exchange(last_refusal_, end);
  bool passed = false;
  bool failed = false;
  bool late = false;
  for (const ProbeSeen& result : look.probes) {
    const auto found = probes_.find(result.probe);
    if (found == probes_.end() || result.refuses_us || result.outcome == ProbeOutcome::kLocalError) continue;
    const ProbeOptions& probe = found->second;
    if (probe.mandatory) {
      passed = passed || result.outcome == ProbeOutcome::kPassed;
      failed = failed || IsFailure(result.outcome) || result.first_failure;
      late = late || result.late;
    } else if (IsReportedWhenFailing(probe)) {
      int& failures = optional_failures_[probe.name];
      failures = IsFailure(result.outcome) ? failures + 1 : 0;
    }
  }
  // A Pi-hole that responds to nothing is down, and neither its upstream nor DNSSEC is to blame.
  if ((!passed && !failed) || std::ranges::none_of(look.probes, &ProbeSeen::answered)) return;
  failure_ratio_.Add({failed ? Result::kFail : Result::kOk, begin, end});
  if (failed) return;
  late_ <<= 1;  // This forgets the oldest look.
  late_[0] = late;
}

Degradation DegradationTracker::At(Instant now, bool resolves, bool upstreams_keep_failing) const {
  Degradation degradation;
  // The probes are few, so the Pi-hole's own counters show a problem sooner. Those alone prove nothing, because a
  // client that keeps querying a broken domain raises them, too.
  const bool corroborated = upstreams_keep_failing && failure_ratio_.Episodes(now) >= 2;
  degradation.queries_fail = corroborated || failure_ratio_.LowerBound(now) > kToleratedFailureRatio;
  degradation.slow = 2 * late_.count() >= late_.size();
  degradation.queries_refused = previous_refusal_ && now - *previous_refusal_ < kRefusalWindow;
  if (!resolves) return degradation;
  for (auto& [name, failures] : optional_failures_) {
    if (failures < kFailuresOfALostName) continue;
    const ProbeOptions& probe = probes_.at(name);
    std::vector<std::string>& names = IsLocalName(probe) ? degradation.local_names : degradation.other_names;
    names.push_back(probe.query);
  }
  return degradation;
}
