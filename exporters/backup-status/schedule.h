#pragma once
#include <optional>
#include <vector>

#include "exporters/backup-status/cron.h"

// Computes when backups are due, and whether they arrived on time. Times are Unix seconds.

struct Schedule {
  std::optional<Cron> cron;  // At most one of `cron` and `every_seconds` is set.
  double every_seconds = 0;  // Counted from the start of the last run.
  Zone zone;                 // The zone of `cron`.
  // How soon after its scheduled time a backup must be complete. With 0 it is a quarter of the interval, but at most an
  // hour.
  double grace_seconds = 0;
  bool given() const { return cron || every_seconds > 0; }
  bool operator==(const Schedule&) const = default;
};

// A backup that succeeded.
struct GoodRun {
  double start = 0, end = 0;
  double seconds() const { return end - start; }
  bool operator==(const GoodRun&) const = default;
};

// A run may take this many times as long as an earlier one.
inline constexpr double kRunTimeMargin = 1.25;

struct Punctuality {
  static constexpr std::size_t kMaxTimes = 2000;

  int expected = 0;        // Runs that were due, and have either a backup or no grace period left.
  int missed = 0;          // Of those, the runs without a backup.
  int late = 0;            // Of those, the runs that were complete only after the grace period.
  double deadline = 0;     // When the next run, or the first missing one, must be complete.
  bool is_capped = false;  // Some runs were not counted, because of kMaxTimes.
  double due = 0;          // When the run with that deadline is to begin.
};

// A run belongs to the latest scheduled time before it. It may also start early by a tenth of the interval, but by at
// most 10 minutes. All functions require a schedule that is given().

// The scheduled time of a run that began at `start`, and the one after it.
double TimeOf(const Schedule& schedule, double start);
double DueAfter(const Schedule& schedule, double start);

// Returns when the run after `last` is to begin or, without `last`, the first run after `since`.
double NextRunAfter(const Schedule& schedule, const std::optional<GoodRun>& last, double since);
// Returns when that run must be complete. Unless a grace period is configured, it may take a quarter longer than the
// last one.
double DeadlineAfter(const Schedule& schedule, const std::optional<GoodRun>& last, double since);

// Returns how far a run that is under way may exceed its deadline: by half an interval, unless a grace period is
// configured.
double MaxOverrunSeconds(const Schedule& schedule, double deadline);

// Counts the runs from `from` to `now`, for at most kMaxTimes scheduled times. `runs` must be ordered by start.
// An absent run counts as missed only after `sure`, because earlier ones may have been deleted.
//
// If all recent runs began hours before a scheduled time, cron is running in another zone, and the times are shifted.
Punctuality JudgePunctuality(const Schedule& schedule, const std::vector<GoodRun>& runs, double from, double now,
                             double sure = 0);
