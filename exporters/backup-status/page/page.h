#pragma once
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/metric.h"
#include "common/verdict/board.h"
#include "common/verdict/report.h"
#include "exporters/backup-status/verdict/drills.h"
#include "exporters/backup-status/verdict/faults.h"
#include "exporters/backup-status/verdict/snapshot.h"
#include "exporters/backup-status/verdict/verdict.h"

// Renders the snapshots of backups and drills: their metrics, and the texts for the status page and the log.

using BackupBoard = Board<Backup>;
using DrillsBoard = Board<Drills>;

// These boards render no report, because BackupsPage reports on all of them together.
std::shared_ptr<BackupBoard> MakeBoard(Backup backup);
std::shared_ptr<DrillsBoard> MakeBoard(Drills drills);

void AddMetrics(const std::vector<DrillSnapshot>& drills, const Now& now, Samples& out);
// Adds the three groups below, and the forecasts.
void AddMetrics(const BackupSnapshot& backup, const Now& now, Samples& out);

// Runs, files and recovery points.
void AddBackupMetrics(const BackupSnapshot& backup, Samples& out);
// Places, copies, pgBackRest and the WAL archive.
void AddSourceMetrics(const BackupSnapshot& backup, Samples& out);
// The causes, and the conditions of their tickets.
void AddCauses(const BackupSnapshot& backup, const Now& now, Samples& out);
void AddCauses(const DrillSnapshot& drill, const Now& now, Samples& out);

// Something that the exporter does not check, and that raises no alert.
struct Caveat {
  std::string heading;
  std::string text;
  std::string log_message{};  // The same for all caveats of a kind. Empty if it is logged elsewhere.
};
std::vector<Caveat> CaveatsOf(const BackupSnapshot& backup);
// Whether a recovery needs segments that may be cut off. A caveat then says why.
bool HasUncheckedWal(const BackupSnapshot& backup);
// Whether the backups restore only with an archive that is not configured.
bool NeedsUnwatchedWal(const BackupSnapshot& backup);
// States how much is downloaded from S3, and how to avoid it. It is empty if nothing is.
std::string DownloadNoticeOf(const BackupSnapshot& backup, const Now& now);
// States why stopped WAL archiving would not be noticed within minutes, and the remedy. It is empty if it would.
std::string ArchivingNoticeOf(const BackupSnapshot& backup);

// The details of a fault and the advice on it, for the status page.
struct Problem {
  std::string title;
  std::string lead = {};
  decltype(ReportCard::rows) rows = {};

  ReportCard Card(const Cause& cause, Tri is_protected = true) const;
};

// Describes the most urgent problem and what to do about it. The rows of a good card are remarks.
ReportCard StatusCardOf(const BackupSnapshot& backup, const Now& now);
// Returns a more precise text that replaces that of the cause in alerts, or "". It changes at most once for each run.
std::string WordingOf(const BackupSnapshot& backup, const BackupFault& fault);
// Names each database whose backup is too small, if there are several. The page on the failed run stands for a single
// one, and would hide the next.
std::vector<Found> EmptiedDatabasesOf(const BackupSnapshot& backup);
// Returns the details of the state of a file, or "".
std::string NoteOf(const FileRecord& file);
// States how and when a job failed, and where to look. The status page, the log and the alerts all use these words.
std::string FailureInWords(const RunReport& run);
inline constexpr char kReadTheLog[] = "Read the job's log: the journal of its unit, cron's mail, or its log file.";
// Explains why the last run failed.
std::string FailureReasonOf(const BackupSnapshot& backup);

RestoreRange RestoreRangeOf(const BackupSnapshot& backup, const Now& now);

std::vector<Story> EventsOf(const BackupHistory& history);
// `is_listed` says whether the exporter would notice a new backup now.
ReportStrip LastDayOf(const BackupHistory& history, bool is_listed, const Now& now);

// One event for the last report of each drill.
std::vector<Story> EventsOf(const std::map<std::string, RunReport>& drill_reports);
Problem ProblemOf(const DrillSnapshot& drill, const DrillFault& fault, const Now& now);

// The status page for all backups and drills, with the most urgent problem first. Their boards provide the metrics and
// the log.
class BackupsPage : public Judge {
 public:
  BackupsPage(std::vector<std::shared_ptr<BackupBoard>> boards, std::shared_ptr<DrillsBoard> drills)
      : boards_(std::move(boards)), drills_(std::move(drills)) {}
  Report Describe(const Now& now);
  std::vector<Report> Reports(const Now& now) override { return {Describe(now)}; }

  void SetHooks(Hooks) override {}
  void Show(const Now&, Samples&) override {}
  std::vector<Story> News() override { return {}; }
  absl::Status Restore(const std::string&, const Now&) override { return absl::OkStatus(); }

 private:
  const std::vector<std::shared_ptr<BackupBoard>> boards_;
  const std::shared_ptr<DrillsBoard> drills_;  // Null if no drill is configured.
};
