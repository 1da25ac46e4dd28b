// Puts into words what can be restored, and when the next backup is due.
#include <algorithm>

#include "common/system/internal_error.h"
#include "exporters/backup-status/page/page.h"

namespace {

using RangeRows = decltype(RestoreRange::rows);

constexpr char kAnyTime[] = "Any time";
constexpr std::size_t kPeriodsNamed = 6;
constexpr std::size_t kPointsNamed = 3;

std::string FromTo(double from, double to, const Now& now) {
  return "from " + ExactClockText(from, now) + " to " + ExactClockText(to, now);
}

std::string HoleInWords(const RestorePeriod& hole, const Restorable& restorable, const Now& now) {
  const std::string when =
      hole.to >= now.unix_seconds ? "after " + ExactClockText(hole.from, now) : FromTo(hole.from, hole.to, now);
  const std::string& missing = std::prev(restorable.missing_from.upper_bound(hole.from))->second;
  return when + ", because " +
         (missing.empty() ? "a recovery follows a timeline that has ended" : "the WAL archive lacks " + missing);
}

// Returns "" if no WAL is expected.
std::string WhyNoPeriod(const BackupSnapshot& backup) {
  if (!backup.options.wal) return NeedsUnwatchedWal(backup) ? "unknown, because `wal` is not configured" : "";
  if (backup.wal_health && absl::IsNotFound(backup.wal_health->status)) return "none, because the WAL archive is empty";
  if (!backup.wal) return "unknown, because the WAL archive is not being checked";
  if (backup.wal_recovery_point) return "none yet, because no transaction has been archived since the base backup";
  if (backup.recovery.has_valid_backup.IsUnknown()) return "unknown, because no base backup has been verified";
  return "none, because no base backup leads into the WAL archive";
}

void AddPeriods(const BackupSnapshot& backup, const Now& now, RangeRows& rows) {
  const Restorable& restorable = backup.restorable;
  const std::vector<RestorePeriod>& periods = restorable.periods;
  const std::size_t earlier = periods.size() > kPeriodsNamed + 1 ? periods.size() - kPeriodsNamed : 0;
  if (earlier > 0) rows.emplace_back("In parts", FromTo(periods.at(0).from, periods.at(earlier - 1).to, now));
  for (std::size_t i = earlier; i < periods.size(); ++i) {
    const RestorePeriod& period = periods.at(i);
    if (period.kind == RestorePeriod::kHole)
      rows.emplace_back("Hole", HoleInWords(period, restorable, now));
    else
      rows.emplace_back(period.kind == RestorePeriod::kVerified ? kAnyTime : "Any time, not verified",
                        FromTo(period.from, period.to, now));
  }
  if (const std::string why = WhyNoPeriod(backup); periods.empty() && !why.empty()) rows.emplace_back(kAnyTime, why);
}

std::string PointsInWords(const std::vector<double>& times, const Now& now) {
  if (times.size() > kPointsNamed)
    return std::to_string(times.size()) + " backups, " + FromTo(times.at(0), LastOf(times), now);
  std::vector<std::string> texts;
  for (const double time : times)
    if (std::string text = ExactClockText(time, now); std::ranges::count(texts, text) == 0)
      texts.push_back(std::move(text));
  return (times.size() == 1 ? "the backup of " : "the backups of ") + Joined(texts);
}

void AddPoints(const BackupSnapshot& backup, const Now& now, RangeRows& rows) {
  const Restorable& restorable = backup.restorable;
  for (const bool is_verified : {true, false}) {
    std::vector<double> times;
    for (const RestorePoint& point : restorable.points)
      if (point.is_verified == is_verified) times.push_back(point.at);
    if (!times.empty())
      rows.emplace_back(is_verified ? "Single points" : "Single points, not verified", PointsInWords(times, now));
  }
  if (restorable.databases < 2 || restorable.points.empty()) return;
  const std::string all = "All " + std::to_string(restorable.databases) + " databases";
  if (restorable.all_databases_from)
    rows.emplace_back(all, "back to " + ExactClockText(*restorable.all_databases_from, now));
  else
    rows.emplace_back(all, "not each of them has a verified backup");
}

// Names a source of backups whose contents are unknown now, or returns "".
std::string UnlistedSourceOf(const BackupSnapshot& backup) {
  for (std::size_t i = 0; i < backup.places.size(); ++i)
    if (const auto& listing = backup.places.at(i).listing; !listing || !listing->unlisted.ok())
      return "the backup location " + backup.options.places.at(i).name;
  const bool sees_repositories = backup.pgbackrest && backup.pgbackrest->IsComplete();
  return backup.options.pgbackrest && !sees_repositories ? "a repository of pgBackRest" : "";
}

void AddRemarks(const BackupSnapshot& backup, const Now& now, RangeRows& rows) {
  const Restorable& restorable = backup.restorable;
  if (!restorable.only_copies.empty()) rows.emplace_back("Only in copies", PointsInWords(restorable.only_copies, now));
  if (const std::string source = UnlistedSourceOf(backup); !source.empty())
    rows.emplace_back("Not being checked", source);
  if (backup.options.HasOnlyReports())
    rows.emplace_back("Not being checked", "the backups themselves, because no location is configured");
  if (restorable.has_inexact_end)
    rows.emplace_back("Note",
                      "The exporter has not read the last transaction, so the end is when its segment was archived. "
                      "The data ends earlier if archiving was behind.");
  if (restorable.abandoned_timeline)
    rows.emplace_back("Note", "What timeline " + std::to_string(*restorable.abandoned_timeline) +
                                  " wrote after the next one began needs `recovery_target_timeline`.");
}

std::string NextBackupInWords(const BackupSnapshot& backup, const Now& now) {
  if (!backup.options.schedule.given()) return "unknown, because no schedule is configured";
  if (!backup.punctuality) return "unknown, because the backups are not being checked";
  const std::string due = ClockText(backup.punctuality->due, now);
  const std::string deadline = ClockText(backup.punctuality->deadline, now);
  if (IsPastDeadline(backup, now)) return "was due at " + due + ", and is overdue since " + deadline;
  const bool has_passed = backup.punctuality->due < now.unix_seconds;
  return (has_passed ? "was due at " : "due at ") + due + ", and must be complete by " + deadline;
}

}  // namespace

RestoreRange RestoreRangeOf(const BackupSnapshot& backup, const Now& now) {
  RestoreRange range{
      .name = backup.options.name, .periods = backup.restorable.periods, .points = backup.restorable.points};
  if (backup.recovery.has_valid_backup.IsNo()) {
    range.rows.emplace_back("Nothing", "no valid backup exists");
  } else {
    AddPeriods(backup, now, range.rows);
    AddPoints(backup, now, range.rows);
    AddRemarks(backup, now, range.rows);
  }
  range.rows.emplace_back("Next backup", NextBackupInWords(backup, now));
  return range;
}
