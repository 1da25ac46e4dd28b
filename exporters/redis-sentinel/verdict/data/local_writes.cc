#include "exporters/redis-sentinel/verdict/data/local_writes.h"

namespace {

constexpr Duration kComparedPeriod = std::chrono::seconds(20);

// A master does not count these keys as changes, but its replicas do.
double RemovedKeys(const Info& master) {
  return static_cast<double>(master.expired_keys_total.value_or(0)) +
         static_cast<double>(master.evicted_keys_total.value_or(0));
}

// XREADGROUP is one change on the master, but an XCLAIM for each message on its replicas. The master counts the
// acknowledgement of each, and each XCLAIM takes room in the replication stream.
double MostClaims(double changes_by_clients, long long replicated_bytes) {
  constexpr double kMinClaimBytes = 128;
  return std::max(0.0, std::min(changes_by_clients, static_cast<double>(replicated_bytes) / kMinClaimBytes));
}

// A replica that is never promoted may be writable on purpose.
bool IsWritableByMistake(const Info& node) {
  return node.role == Role::kReplica && node.replica_read_only == false && !IsNeverPromoted(node);
}

}  // namespace

void LocalWrites::Observe(const Info& node, const Info* master, double canary_per_second, Instant at) {
  constexpr double kMinWrites = 4;  // On an idle server, any stray write is all of the work.
  constexpr double kMasterWritesPerLocal = 2;
  if (!IsWritableByMistake(node)) harmful_periods_ = 0;
  const bool is_comparable = IsWritableByMistake(node) && node.unsaved_changes && node.sync_in_progress != true &&
                             master != nullptr && master->role == Role::kMaster && master->unsaved_changes;
  if (!is_comparable) return period_.reset();

  if (period_) {
    period_->on_replica = MarkOf(node, at, at, &period_->on_replica);
    period_->on_master = MarkOf(*master, at, at, &period_->on_master);
    if (at - period_->begin < kComparedPeriod) return;
    const auto on_master = static_cast<double>(period_->on_master.changes.value_or(0));
    const double by_clients = on_master - canary_per_second * Seconds(at - period_->begin);
    const double removed = std::max(0.0, RemovedKeys(*master) - period_->removed_before);
    const double claims = MostClaims(by_clients, period_->on_master.offset_bytes - period_->offset_before_bytes);
    const double replicated = node.link_up == false ? 0 : on_master + removed + claims;
    const double local = static_cast<double>(period_->on_replica.changes.value_or(0)) - replicated;
    // Each save hides some of the master's changes.
    const bool is_harmful =
        period_->on_master.saves <= 1 && local >= kMinWrites && kMasterWritesPerLocal * local >= by_clients;
    harmful_periods_ = is_harmful ? harmful_periods_ + 1 : 0;
    if (is_harmful) {
      last_harmful_ = at;
      total_ += local;
    }
    period_.reset();
  }
  // A replica that catches up would count writes that the master has counted earlier.
  if (node.link_up == false || node.offset_bytes >= master->offset_bytes)
    period_ = {.begin = at,
               .on_replica = MarkOf(node, at, at, nullptr),
               .on_master = MarkOf(*master, at, at, nullptr),
               .removed_before = RemovedKeys(*master),
               .offset_before_bytes = master->offset_bytes.value_or(0)};
}

bool LocalWrites::AreHarmful(Instant now) const {
  constexpr int kPeriodsInARow = 3;
  return harmful_periods_ >= kPeriodsInARow && now - last_harmful_ <= kPeriodsInARow * kComparedPeriod;
}
