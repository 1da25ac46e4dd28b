#include "exporters/backup-status/report.h"

#include <cmath>

#include "common/json.h"
#include "common/verdict/words.h"

namespace {

// Reports without newest_data_source are from a drill that, with `--to latest`, gave its own starting time in whole
// seconds as the time of the newest data.
bool IsUnmeasured(const RunReport& report, JsonView restore) {
  constexpr double kMaxStartupSeconds = 5;
  if (!report.newest_data || report.target || restore["newest_data_source"].exists()) return false;
  const double after_start = *report.newest_data - report.started;
  return after_start >= 0 && after_start <= kMaxStartupSeconds && after_start == std::floor(after_start);
}

}  // namespace

absl::StatusOr<RunReport> ReadRunReport(std::string_view json) {
  auto parsed = Json::Parse(json);
  if (!parsed.ok()) return parsed.status();
  const JsonView view = parsed->view(), restore = view["restore"];
  auto started = view["started_at"].Number();
  const bool ended = view["finished_at"].exists();
  auto exit_code = view["exit_code"].Integer();
  if (!started || *started <= 0 || (ended && (!view["finished_at"].Number() || !exit_code)))
    return absl::DataLossError("not a report: it needs started_at, and finished_at with exit_code");
  RunReport report;
  report.started = *started;
  if (ended) report.finished = *view["finished_at"].Number();
  report.exit_code = static_cast<int>(exit_code.value_or(0));
  report.signal = static_cast<int>(view["signal"].Integer().value_or(0));
  report.last_success = view["last_success_at"].Number().value_or(0);
  report.successes_in_row = static_cast<int>(view["successes_in_row"].Integer().value_or(0));
  report.lacks_recent_success = view["successes_in_row"].Integer() == 0;
  report.restore_seconds = restore["seconds"].Number();
  report.newest_data = restore["newest_data_at"].Number();
  report.target = restore["target_at"].Number();
  if (IsUnmeasured(report, restore)) report.newest_data.reset();
  report.rows = restore["rows"].Number();
  report.tables = restore["tables"].Number();
  report.public_reason = OneLine(restore["public_reason"].String().value_or(""));
  return report;
}

std::optional<RunReport> FailureBefore(const RunReport& running) {
  if (!running.lacks_recent_success || running.last_success == 0) return std::nullopt;
  return RunReport{
      .started = running.last_success + 1, .died = true, .is_replaced = true, .last_success = running.last_success};
}
