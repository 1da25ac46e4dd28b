#include "exporters/redis-sentinel/eyes/pause_probe.h"

#include <algorithm>
#include <utility>

namespace {

constexpr char kAbsentKey[] = "sentinel-exporter:absent";  // The manual's ACL rules name it.
constexpr Duration kHeldBackAfter = std::chrono::milliseconds(500);
constexpr Duration kProbeAgainAfter = std::chrono::seconds(5);
constexpr Duration kFailureCountsAfter = std::chrono::seconds(30);

// FAILOVER and SHUTDOWN pause the writes too, but INFO shows them. A node of a cluster would redirect the probe.
bool MayHidePause(const Info& info) {
  const bool shows_pause = !info.paused_actions.empty() || info.shutdown_in_milliseconds ||
                           (!info.failover_state.empty() && info.failover_state != "no-failover");
  return info.role == Role::kMaster && info.loading != true && info.cluster_enabled != true && !shows_pause &&
         info.blocked_clients && info.clients_with_timeout;
}

}  // namespace

absl::StatusOr<bool> PauseProbe::Step(const Info& info, bool is_incident, const Deadline& deadline) {
  const bool may_hide_pause = MayHidePause(info);
  const long long waiting = may_hide_pause ? std::max(0LL, *info.blocked_clients - *info.clients_with_timeout) : 0;
  const bool has_written = unsaved_changes_ && info.unsaved_changes > unsaved_changes_;
  if (has_written) harmless_ = waiting_;
  if (harmless_) harmless_ = std::min(*harmless_, waiting);
  unsaved_changes_ = info.unsaved_changes;
  waiting_ = waiting;

  if (sent_ && IsHeldBack()) {
    // The probe itself counts as waiting, so a connection that was cut cannot pass for a pause.
    if (waiting > 0 && !has_written) return Clock::now() - *sent_ >= kHeldBackAfter;
    End(absl::OkStatus());
  }
  const bool may_have_begun_earlier = is_incident && has_all_rights_ && !harmless_;
  if (!may_hide_pause || has_written || (waiting <= harmless_.value_or(0) && !may_have_begun_earlier)) {
    suspected_since_.reset();
    return false;
  }
  if (!suspected_since_) suspected_since_ = Clock::now();
  if (Clock::now() >= retry_at_) Send(deadline);
  if (waiting > 0 && !failure_.ok() && Clock::now() - *suspected_since_ >= kFailureCountsAfter) return failure_;
  return false;
}

// The reply to INFO proves that the server has received both commands.
void PauseProbe::Send(const Deadline& deadline) {
  connection_.BeginBatch();
  absl::Status status = connection_.Send({{"INFO", "cluster"}, {"PFCOUNT", kAbsentKey}}, deadline);
  if (status.ok()) status = connection_.Receive(deadline).status();
  if (!status.ok()) return End(status);
  sent_ = Clock::now();
  if (IsHeldBack()) failure_ = absl::OkStatus();
}

bool PauseProbe::IsHeldBack() {
  const absl::StatusOr<Reply> reply = connection_.Receive(Deadline(Clock::now()));
  if (absl::IsDeadlineExceeded(reply.status())) return true;
  End(reply.ok() && reply->type == Reply::kError ? Named("PFCOUNT", ErrorOf(reply->text)) : reply.status());
  if (failure_.ok()) harmless_ = waiting_;
  return false;
}

void PauseProbe::End(absl::Status failure) {
  connection_.Close();
  sent_.reset();
  failure_ = std::move(failure);
  // The server counts and logs each denied command.
  if (!failure_.ok()) retry_at_ = absl::IsPermissionDenied(failure_) ? Instant::max() : Clock::now() + kProbeAgainAfter;
}
