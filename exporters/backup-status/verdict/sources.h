#pragma once
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "common/verdict/seen.h"
#include "exporters/backup-status/config.h"
#include "exporters/backup-status/evidence.h"
#include "exporters/backup-status/verdict/snapshot.h"
#include "exporters/backup-status/verdict/wal_faults.h"

// The results of polling one source. A poll can block forever in a system call, for example on a hanging mount, and
// then reports nothing. So both the status and the value expire, and a source without a recent result has timed out.
template <class T>
class Polled {
 public:
  void SetInterval(Duration interval) { lifetime_ = HoldsFor(interval, std::chrono::minutes(1)); }

  // Starts the wait for the first result, which may never arrive. Later calls have no effect.
  void Expect(const Now& now) {
    if (!status_.Last()) status_.See(std::nullopt, now.at, lifetime_);
  }

  // Records a poll that ended at `end`. Without a value, the previous one remains until it expires.
  void Observe(absl::Status status, std::shared_ptr<const T> value, const Now& end) {
    status_.See(std::move(status), end.at, lifetime_);
    if (!value) return;
    value_.See(std::move(value), end.at, lifetime_);
    read_at_ = end.unix_seconds;
  }

  // Returns nothing while the first poll is still within its time.
  std::optional<SourceHealth> Health(const Now& now) const {
    if (!status_.Last()) return std::nullopt;
    const std::optional<absl::Status>* status = status_.At(now.at);
    if (status == nullptr) return SourceHealth{absl::DeadlineExceededError(""), now.Unix(status_.end())};
    if (!*status) return std::nullopt;
    return SourceHealth{**status};
  }

  // Whether polls have failed or hung for so long that no current value is left.
  bool IsUnavailable(const Now& now) const { return Health(now) && !Current(now); }

  // Whether the polls have failed since before that deadline, so that something may have arrived in time.
  bool HasPassedUnseen(double deadline, const Now& now) const {
    const std::optional<SourceHealth> health = Health(now);
    const bool fails = health && !health->status.ok() && !absl::IsNotFound(health->status);
    return fails && read_at_ < deadline && deadline < now.unix_seconds;
  }

  std::shared_ptr<const T> Current(const Now& now) const { return value_.At(now.at) ? Last() : nullptr; }
  std::shared_ptr<const T> Last() const { return value_.Last() ? *value_.Last() : nullptr; }
  std::optional<double> read_at() const { return read_at_; }

 private:
  Duration lifetime_{};
  Seen<std::optional<absl::Status>> status_;
  Seen<std::shared_ptr<const T>> value_;
  std::optional<double> read_at_;
};

// The latest results from everything that is polled for one backup.
struct Sources {
  std::vector<Polled<Listing>> places;  // In the order of BackupOptions::places.
  Polled<PgbackrestInfo> pgbackrest;
  std::optional<double> pgbackrest_success_at;  // The end of its newest valid backup, even if that is gone.
  Polled<WalArchive> wal;
  absl::Status wal_server;
  WalFaults wal_faults;
  Polled<RunReport> report;                  // The latest run, which may be in progress.
  std::optional<RunReport> finished_report;  // The latest run that has ended.
  // From before a restart. It counts until the report can be read, and if the next run has replaced that.
  std::optional<RunReport> saved_failure;
  std::optional<double> failing_since;  // All runs that have reported since then have failed.

  // Applies a reload. The results of a source are kept only if it is still the same source.
  void Configure(const BackupOptions& before, const BackupOptions& after);
  // Starts the wait for the first result of each configured source.
  void Expect(const BackupOptions& options, const Now& now);

  void Observe(const PlaceLook& look, const BackupOptions& options, const Now& end);
  void Observe(const PgbackrestLook& look, const Now& end);
  void Observe(const WalLook& look, const Now& end);
  void Observe(const ReportLook& look, const BackupOptions& options, const Now& end);
  void Observe(const RunReport& run, const Now& end);

  // The last listing of the primary place at any age, or null.
  const Listing* primary() const { return places.empty() ? nullptr : places.front().Last().get(); }
  // The latest report, or null. A claim that the run is in progress expires if the report can no longer be read.
  const RunReport* Run(const Now& now) const;
};
