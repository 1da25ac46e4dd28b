#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

// How a backup, or a drill, went, by its own account: packaging/sentinel-backup-run writes it. Times are Unix
// seconds.
struct RunReport {
  double started = 0;
  double finished = 0;  // 0: it goes on
  int exit_code = 0;
  int signal = 0;            // the signal that ended it, if any
  bool died = false;         // it began, and is gone without a word: killed, or the machine was restarted
  bool is_replaced = false;  // See FailureBefore().
  double last_success = 0;   // when the last one that worked was over; 0: none did
  int successes_in_row = 0;

  // Of a restore:
  std::optional<double> restore_seconds{};
  std::optional<double> newest_data{};  // the time of the newest data that came back
  std::optional<double> target{};       // the time to which it was to bring the data back; none: all there is
  std::optional<double> rows{}, tables{};
  // Why a drill failed, in words that it has written for publication. No other text of a report is read.
  std::string public_reason{};

  bool lacks_recent_success = false;  // It states that the last run that ended was no success.

  bool running() const { return finished == 0 && !died; }
  bool failed() const { return died || (finished > 0 && exit_code != 0); }
  double ended() const { return died ? started : finished; }
  bool operator==(const RunReport&) const = default;
};

absl::StatusOr<RunReport> ReadRunReport(std::string_view json);

// A run replaces the report of the one before. If it shows that this one failed, the result stands in for the lost
// report. It has no exit status, and the earliest possible time.
std::optional<RunReport> FailureBefore(const RunReport& running);
