#include <algorithm>

#include "common/text/quantity.h"
#include "common/text/utc_text.h"
#include "common/verdict/words.h"
#include "exporters/backup-status/page/page.h"

std::string FailureInWords(const RunReport& run) {
  const std::string time = UtcText(run.ended(), "%F %T UTC");
  const std::string how =
      run.signal != 0 ? "signal " + std::to_string(run.signal) : "exit status " + std::to_string(run.exit_code);
  const std::string what = run.is_replaced ? "failed after " + time + ", and its next run has replaced the report"
                           : run.died      ? "started at " + time + ", and was killed or lost its machine"
                                           : "ended with " + how + " at " + time;
  return "the job " + what + "; see the job's own log";
}

std::vector<Story> EventsOf(const BackupHistory& history) {
  std::vector<Story> events;
  if (auto& run = history.finished_report; run && run->failed()) {
    const std::string duration = run->died ? "" : " after " + InWords(run->finished - run->started);
    events.push_back({run->ended(), history.name + ": the run failed" + duration + ": " + FailureInWords(*run),
                      std::string(cause::kRunFailed.runbook)});
  }
  for (const FileRecord& record : history.files) {
    if (events.size() == BackupHistory::kMinFiles) break;
    const BackupFile& file = record.file;
    const bool has_size = !file.name.empty() && (file.bytes > 0 || IsBroken(record.state));
    const std::string size = !has_size ? "" : " of " + BytesInWords(static_cast<double>(file.bytes));
    const std::string text = record.state == FileState::kValid
                                 ? "a backup" + size + " was made"
                                 : file.name + size + " is " + FileStateWords(record.state) +
                                       (NoteOf(record).empty() ? "" : ": " + NoteOf(record));
    const std::string damage = file.name + size + " is damaged: " + record.damage;
    events.push_back({file.modified, history.name + ": " + (record.damage.empty() ? text : damage),
                      std::string(IsBroken(record.state) ? cause::kRunFailed.runbook : "")});
  }
  return NewestFirst(std::move(events));
}

ReportStrip LastDayOf(const BackupHistory& history, bool is_listed, const Now& now) {
  const double from = now.unix_seconds - BackupHistory::kDaySeconds;
  ReportStrip strip{history.name, history.since.value_or(now.unix_seconds), {}, ""};
  std::size_t runs = 0;
  bool any_unverified = false, any_damaged = false;
  for (auto record = history.files.rbegin(); record != history.files.rend(); ++record) {
    if (record->file.modified < from) continue;
    ++runs;
    any_unverified |= IsUnknown(record->state);
    any_damaged |= !record->damage.empty();
    if (IsBroken(record->state)) strip.outages.emplace_back(record->file.start, record->file.modified);
  }
  if (auto& run = history.finished_report; run && run->failed() && run->ended() > from) {
    const bool left_file = std::any_of(history.files.begin(), history.files.end(), [&](auto& record) {
      return record.file.modified >= run->started && record.file.modified <= run->ended() + 1;
    });
    runs += !left_file;
    if (!left_file) strip.outages.emplace_back(run->started, run->ended());
  }
  // A run that leaves no file is forgotten at the next one, and so is one whose file was deleted. So only the backups
  // that still exist can be called good.
  if (!strip.outages.empty())
    strip.words = "at least " + Quantity(runs, "run", "runs") + ", " + std::to_string(strip.outages.size()) + " failed";
  else if (runs == 0)
    strip.words = "no backup seen";
  else if (any_damaged)
    strip.words = Quantity(runs, "backup", "backups") + ", with a damaged file";
  else
    strip.words = Quantity(runs, "backup", "backups") + (any_unverified ? ", not verified" : ", all good");
  if (is_listed) return strip;
  strip.unknown.emplace_back(history.listed_at.value_or(strip.watched_since), now.unix_seconds);
  strip.words += "; not being checked";
  return strip;
}
