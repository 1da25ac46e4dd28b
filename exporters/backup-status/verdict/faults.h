#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "exporters/backup-status/causes.h"
#include "exporters/backup-status/verdict/drills.h"
#include "exporters/backup-status/verdict/snapshot.h"

// Decides which causes apply to a backup or a drill. page/ only puts them into words.

inline constexpr std::string_view kRunReportName = "the run report";
inline constexpr std::string_view kWalServerName = "the WAL server";
inline constexpr std::string_view kWalArchiveName = "the WAL archive";
inline constexpr std::string_view kPgbackrestName = "pgBackRest";

// A cause, and the facts that the snapshot has for more than one source.
struct BackupFault {
  const Cause* cause;
  bool hides_backups = false;  // Because of it, the exporter cannot tell whether they would restore.
  std::string source = {};     // The place, repository or other source that it concerns.
  bool is_of_place = false;    // That is one of BackupOptions::places.
  SourceHealth health = {};
  CopyCounts copies = {};
  double free_bytes = 0;
  std::optional<TicketCondition> condition = {};
};

// The most urgent comes first.
std::vector<BackupFault> FaultsOf(const BackupSnapshot& backup, const Now& now);
// Whether the newest file has been unchecked for longer than after an ordinary run.
bool AwaitsCheckUnusuallyLong(const BackupSnapshot& backup, const Now& now);
bool IsPastDeadline(const BackupSnapshot& backup, const Now& now);
// Whether a restore would lack data that should be safe by now.
bool IsUnprotected(const BackupSnapshot& backup, const Cause& worst, const Now& now);

struct DrillFault {
  const Cause* cause;
  std::string_view objective = {};  // The key "rto" or "rpo", if it concerns one.
  double objective_seconds = 0;
  double measured_seconds = 0;
  std::optional<TicketCondition> condition = {};
};

// The most urgent comes first. There is none if the drill has succeeded recently enough, and within its objectives.
std::vector<DrillFault> FaultsOf(const DrillSnapshot& drill, const Now& now);
// How old the newest restored data was.
std::optional<double> LostSeconds(const RunReport& report);
