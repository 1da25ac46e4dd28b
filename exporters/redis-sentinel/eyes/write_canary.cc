#include "exporters/redis-sentinel/eyes/write_canary.h"

#include <algorithm>

#include "common/metric_table.h"

namespace {

constexpr Duration kTtl = std::chrono::hours(1);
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
  bool forbidden = absl::IsUnauthenticated(status) || absl::IsPermissionDenied(status);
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

WriteCanaryEye::WriteCanaryEye(std::shared_ptr<DeploymentBoard> board, std::string master,
                               RedisConnectionOptions login, CanaryOptions options)
    : board_(std::move(board)),
      master_(std::move(master)),
      options_(std::move(options)),
      login_(std::move(login)),
      canary_(kTtl) {}

bool WriteCanaryEye::Turn() {
  auto dialled = board_->With([&](const Deployment& d) {
    node_ = d.AnnouncedMaster(master_);
    return d.options().address_map.DialledByName(node_);
  });
  if (!dialled) return false;
  StreamOptions& stream = login_.stream;
  if (connection_ && dialled->host == stream.host && dialled->port == stream.port) return true;
  stream.host = dialled->host;
  stream.port = dialled->port;
  connection_.emplace(login_);
  return true;
}

absl::StatusOr<long long> WriteCanaryEye::Write(const Deadline& deadline) {
  const std::string expiry = std::to_string(kTtl / std::chrono::milliseconds(1));
  auto results = connection_->Poll({{"INCR", options_.key}, {"PEXPIRE", options_.key, expiry}},
                                   deadline);
  if (!results.ok()) return results.status();
  if (const absl::Status error = FirstError(*results); !error.ok()) return Named(connection_->name(), error);
  const Reply& told = *results->front();
  if (told.type != Reply::kInteger)
    return absl::DataLossError(connection_->name() + ": invalid response to INCR");
  return told.integer;
}

Next WriteCanaryEye::Look(const Deadline& deadline) {
  const Instant begin = Clock::now();
  const Duration retry = std::min(options_.interval, options_.kAfterFailure);
  if (!Turn()) return {.status = {}, .at = begin + retry, .tried = false};
  auto told = Write(deadline);
  const Instant end = Clock::now();
  const std::string server = board_->With([&](const Deployment& d) { return d.ServerOf(master_); });
  const double lost_writes = canary_.Step(told, begin, end, server);
  status_ = told.status();
  board_->Post({{"canary " + master_, begin, end}, WriteLook{master_, node_, status_, lost_writes}});
  const Duration pause = told.ok() ? options_.interval : retry;
  return {.status = status_, .at = begin + pause,
          .asks_again = connection_->asks_again()};
}

absl::Status WriteCanaryEye::Collect(const Deadline&, Samples& out) {
  canary_.Show(options_.interval, out);
  return status_;
}
