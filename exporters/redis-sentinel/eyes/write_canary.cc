#include "exporters/redis-sentinel/eyes/write_canary.h"

#include "common/metric_table.h"
#include "exporters/redis-sentinel/answer_error.h"

namespace {

// A process that came back is looked at after a second at most.
constexpr Duration kKnownWithin = std::chrono::seconds(3);

const MetricTable<CanaryResults> kCanaryResults({}, {
    {"redis_sentinel_canary_writes_total", Type::kCounter,
     "Writes of the canary that the master acknowledged.",
     &CanaryResults::writes},
    {"redis_sentinel_canary_errors_total", Type::kCounter,
     "Writes of the canary that were rejected or received no response.",
     &CanaryResults::errors},
    {"redis_sentinel_canary_lost_writes_total", Type::kCounter,
     "Writes of the canary that were acknowledged and later lost.",
     &CanaryResults::lost},
    {"redis_sentinel_canary_unavailable_seconds_total", Type::kCounter,
     "How long the canary could not write, from the first failed write to the next "
     "successful one. Failures due to missing permissions do not count.",
     &CanaryResults::unavailable_seconds},
    {"redis_sentinel_canary_duration_seconds", Type::kGauge,
     "The duration of the canary's last write. Absent: the write failed.",
     &CanaryResults::duration_seconds},
});
const Metric kInterval("redis_sentinel_canary_interval_seconds", Type::kGauge,
                       "The interval between the canary's writes.");

}  // namespace

double WriteCanary::Step(const absl::StatusOr<long long>& told, Instant begin, Instant end, const std::string& server) {
  const double lost_before = results_.lost;
  if (gone_ && (gone_->server != server || end - gone_->since > kKnownWithin)) {
    if (gone_->server != server) results_.lost += gone_->writes;
    gone_.reset();
  }
  const absl::Status& status = told.status();
  bool forbidden = absl::IsUnauthenticated(status) || absl::IsPermissionDenied(status) || IsFailedLookup(status);
  if (!told.ok() && !forbidden && !counted_until_) counted_until_ = begin;
  if (counted_until_) results_.unavailable_seconds += Seconds(end - *counted_until_);
  if (counted_until_) counted_until_ = end;
  if (told.ok() || forbidden) counted_until_.reset();
  results_.duration_seconds.reset();
  if (!told.ok()) {
    ++results_.errors;
    return results_.lost - lost_before;
  }
  ++results_.writes;
  results_.duration_seconds = Seconds(end - begin);
  if (last_ && *told <= *last_ && end - last_begin_ < ttl_) {
    const auto writes = static_cast<double>(*last_ - *told + 1);
    if (server.empty() || server != server_) results_.lost += writes;
    else gone_ = {writes, server, end};
  }
  server_ = server;
  last_ = *told;
  last_begin_ = begin;
  return results_.lost - lost_before;
}

void WriteCanary::Show(Duration interval, Samples& out) const {
  out.Add(kInterval, Seconds(interval));
  kCanaryResults.Add(out, {}, results_);
}
