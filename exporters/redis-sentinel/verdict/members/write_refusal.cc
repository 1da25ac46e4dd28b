#include "exporters/redis-sentinel/verdict/members/write_refusal.h"

#include <algorithm>

#include "exporters/redis-sentinel/answer_error.h"
#include "exporters/redis-sentinel/causes.h"

using namespace std::chrono_literals;

namespace {

// Unfamiliar errors count once they have continued for kErrorsPersist, and until they have stopped for kErrorsEnded.
constexpr Duration kErrorsPersist = 3s, kErrorsEnded = 15s;

// Redis evicts keys before it refuses writes, but the volatile-* policies can evict only keys with a time to live.
bool IsOutOfMemory(const Info& info) {
  const long long limit = info.memory_max_bytes.value_or(0);
  if (limit == 0 || CountedMemoryBytes(info) <= limit) return false;
  if (info.memory_policy == "noeviction") return true;
  return info.memory_policy.starts_with("volatile-") && info.databases &&
         std::all_of(info.databases->begin(), info.databases->end(),
                     [](const Database& database) { return database.expires == 0; });
}

// The command that is rejected counts towards the limit itself, so a poll often finds the node just below it.
bool IsAlmostOutOfMemory(const Info& info) {
  constexpr double kAlmost = 0.97;
  return info.memory_max_bytes > 0 &&
         static_cast<double>(CountedMemoryBytes(info)) >= kAlmost * static_cast<double>(*info.memory_max_bytes);
}

}  // namespace

const Cause* RefusalIn(const Info& info) {
  if (info.loading.value_or(false)) return &kLoadingData;
  // INFO keeps the last error after the AOF is switched off, although writes are then accepted.
  if (info.aof_enabled.value_or(true) && !info.aof_write_ok.value_or(true)) return &kAofUnwritable;
  if (IsOutOfMemory(info)) return &kOutOfMemory;
  if (info.failover_state == "waiting-for-sync" || info.failover_state == "failover-in-progress")
    return &kInFailoverCommand;
  if (info.shutdown_in_milliseconds) return &kShuttingDown;
  if (info.paused_actions == "write" || info.paused_actions == "all") return &kClientsPaused;
  return nullptr;
}

bool WriteRefusal::HasWrittenSinceLastPoll(const Info& info) const {
  return last_ && last_->run_id == info.run_id && last_->unsaved_changes &&
         info.unsaved_changes > last_->unsaved_changes && info.rdb_last_save_unix == last_->rdb_last_save_unix;
}

void WriteRefusal::TrackErrors(const Info& info, Instant at) {
  const bool same_process = last_ && last_->run_id == info.run_id;
  const bool wrote = HasWrittenSinceLastPoll(info);
  has_written_ = same_process && (has_written_ || wrote);
  if (!same_process || wrote || (errors_ && at - errors_->last > kErrorsEnded)) errors_.reset();
  if (same_process && !wrote)
    for (auto& [code, count] : info.unfamiliar_errors) {
      auto before = last_->unfamiliar_errors.find(code);
      if (before != last_->unfamiliar_errors.end() && count <= before->second) continue;
      errors_ = {code, errors_ ? errors_->first : at, at, errors_ ? errors_->polls + 1 : 1};
      has_written_ = false;
    }
  const bool persist = errors_ && errors_->polls > 2 && errors_->last - errors_->first >= kErrorsPersist;
  unfamiliar_error_ = persist || (errors_ && errors_->code == "CLUSTERDOWN") ? errors_->code : "";
}

bool WriteRefusal::HasTooFewReplicas(const Info& info, std::optional<int> required) {
  const bool comparable = last_ && last_->run_id == info.run_id && last_->good_replicas;
  if (!info.good_replicas || !comparable) too_few_ = 0;
  if (!info.good_replicas) return false;
  if (comparable && ErrorCount(info, "NOREPLICAS") > ErrorCount(*last_, "NOREPLICAS"))
    too_few_ = std::max(too_few_, std::min(*info.good_replicas, *last_->good_replicas));
  else if (comparable && std::max(*info.good_replicas, *last_->good_replicas) <= too_few_ &&
           HasWrittenSinceLastPoll(info))
    too_few_ = 0;  // The setting has been lowered.
  if (required > 0) too_few_ = info.good_replicas < required ? *required - 1 : std::min(too_few_, *required - 1LL);
  return *info.good_replicas <= too_few_;
}

// One client that sends a value larger than the free memory does not make the node almost full, and a few rejections
// among many accepted writes are no outage. A poll that finds neither kind of write repeats the previous result.
bool WriteRefusal::RejectsWritesForMemory(const Info& info, Instant at) {
  constexpr long long kAcceptedPerRejected = 4;
  constexpr Duration kHolds = 3s;
  if (!last_ || last_->run_id != info.run_id || !IsAlmostOutOfMemory(info)) {
    rejected_for_memory_.reset();
    return false;
  }
  const long long rejected = ErrorCount(info, "OOM") - ErrorCount(*last_, "OOM");
  const long long accepted = info.unsaved_changes.value_or(0) - last_->unsaved_changes.value_or(0);
  if (rejected > 0 && rejected >= accepted / kAcceptedPerRejected)
    rejected_for_memory_ = at;
  else if (accepted > 0)
    rejected_for_memory_.reset();
  return rejected_for_memory_ && at - *rejected_for_memory_ <= kHolds;
}

// Responses from before the failed save are ignored. The majority decides, because a Sentinel with a wrong password is
// refused as well.
PollOutcome WriteRefusal::AfterFailedSave(const std::optional<absl::Status>& ping, const Pings& pings) const {
  const PollOutcome own = !ping ? PollOutcome::kRejectsExporter : ping->ok() ? PollOutcome::kWorking : OutcomeOf(*ping);
  if (own == PollOutcome::kWorking || own == PollOutcome::kRefusingWork) return own;
  int refused = 0, responses = 0;
  for (auto& response : pings()) {
    if (response.at <= *save_failed_) continue;
    ++responses;
    refused += response.refused;
  }
  if (responses == 0) return PollOutcome::kRejectsExporter;
  return 2 * refused > responses ? PollOutcome::kRefusingWork : PollOutcome::kWorking;
}

Instant WriteRefusal::last_ok() const {
  if (reason_ != &kTooFewReplicas) return Instant::max();
  Instant latest = took_writes_.value_or(Instant::min());
  for (auto& [good, begin] : seen_with_)
    if (good > too_few_) latest = std::max(latest, begin);
  return latest;
}

PollOutcome WriteRefusal::Step(const Info& info, const std::optional<absl::Status>& ping, const Pings& pings,
                               Instant begin, Instant end, std::optional<int> required_replicas) {
  const bool too_few = HasTooFewReplicas(info, required_replicas);
  const bool out_of_memory = RejectsWritesForMemory(info, end);
  TrackErrors(info, end);
  if (HasWrittenSinceLastPoll(info)) took_writes_ = last_begin_;
  if (info.good_replicas)
    seen_with_[*info.good_replicas] = begin;
  else
    took_writes_ = begin;  // No replicas are required.
  if (required_replicas && !too_few) took_writes_ = begin;
  last_begin_ = begin;
  last_ = info;
  if (info.rdb_ok.value_or(true))
    save_failed_.reset();
  else if (!save_failed_)
    save_failed_ = end;
  reason_ = nullptr;
  if (!info.role) return PollOutcome::kRejectsExporter;  // This is not a Redis node.
  if (info.role == Role::kReplica) return PollOutcome::kIdle;
  reason_ = RefusalIn(info);
  if (reason_ == nullptr && out_of_memory) reason_ = &kOutOfMemory;
  if (reason_ == nullptr && too_few) reason_ = &kTooFewReplicas;
  if (reason_ == nullptr && (unfamiliar_error_ == "CLUSTERDOWN" || info.cluster_ok == false)) reason_ = &kClusterDown;
  if (reason_ != nullptr) return PollOutcome::kRefusingWork;
  // A script may return errors of its own to clients that never write, so these prove no outage.
  if (!unfamiliar_error_.empty() || (info.cluster_enabled == true && !has_written_ && info.cluster_ok != true))
    return PollOutcome::kRejectsExporter;
  if (!info.unclear.empty()) return PollOutcome::kRejectsExporter;
  const PollOutcome outcome = save_failed_ ? AfterFailedSave(ping, pings) : PollOutcome::kWorking;
  if (outcome == PollOutcome::kRefusingWork) reason_ = &kSnapshotFailed;
  return outcome;
}
