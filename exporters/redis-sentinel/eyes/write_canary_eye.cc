#include "exporters/redis-sentinel/eyes/write_canary_eye.h"

#include <algorithm>

using namespace std::chrono_literals;

namespace {
constexpr auto kTtl = 1h;
}  // namespace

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
  const std::string expiry = std::to_string(std::chrono::milliseconds(kTtl).count());
  auto results = connection_->Poll({{"INCR", options_.key}, {"PEXPIRE", options_.key, expiry}},
                                   deadline);
  if (!results.ok()) return results.status();
  for (auto& result : *results)
    if (!result.ok()) return Named(connection_->name(), result.status());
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
  if (told.ok()) connection_->RenewIfOld(deadline);
  const Duration pause = told.ok() ? options_.interval : retry;
  return {.status = status_, .at = begin + pause,
          .asks_again = connection_->asks_again()};
}

absl::Status WriteCanaryEye::Collect(const Deadline&, Samples& out) {
  canary_.Show(options_.interval, out);
  return status_;
}
