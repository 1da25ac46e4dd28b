#include "exporters/pihole/eyes/dns_eye.h"

#include "common/net/distance.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kSlownessRememberedFor = 15min;
constexpr Duration kLongWaitRetryInterval = 1min;

}  // namespace

void ReplyWait::BeginLook(Instant now) {
  const bool was_slow = last_late_ && now - *last_late_ < kSlownessRememberedFor;
  const bool retry_due = !last_extended_ || now - *last_extended_ >= kLongWaitRetryInterval;
  // A slow upstream may lose a query as well, so it gets one more chance.
  const bool may_be_slow = timeouts_ <= (was_slow ? 2 : 1);
  extended_ = responsive_ && (timeouts_ == 0 ? was_slow : may_be_slow || retry_due);
  if (extended_) last_extended_ = now;
}

Duration ReplyWait::RoundTrip(const DnsLook& look) const {
  std::optional<double> fastest;
  for (const ProbeSeen& probe : look.probes)
    if (probe.seconds) fastest = std::min(*probe.seconds, fastest.value_or(*probe.seconds));
  return fastest ? FromSeconds(*fastest) : round_trip_;
}

void ReplyWait::EndLook(const DnsLook& look, Instant now) {
  bool any_response = false;
  bool timed_out = false;
  for (const ProbeSeen& probe : look.probes) {
    if (probe.transport != DnsTransport::kUdp) continue;
    any_response = any_response || probe.answered;
    timed_out = timed_out || probe.outcome == ProbeOutcome::kTimeout;
    if (probe.late) last_late_ = now;
  }
  round_trip_ = RoundTrip(look);
  if (any_response && round_trip_ < kShortestDistantRoundTrip) last_near_ = now;
  if (any_response && look.probes.size() > 1) is_distant_ = !last_near_ || now - *last_near_ > 1min;
  if (look.probes.size() > 1) responsive_ = any_response;
  timeouts_ = timed_out ? timeouts_ + 1 : 0;
}
