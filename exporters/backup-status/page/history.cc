#include <algorithm>

#include "common/verdict/words.h"
#include "exporters/backup-status/page/page.h"

std::vector<Story> EventsOf(const BackupHistory& history) {
  std::vector<Story> events;
  if (auto& run = history.finished_report; run && run->failed()) {
    const std::string how = !run->died             ? "failed after " + InWords(run->finished - run->started)
                            : run->message.empty() ? "was killed"
                                                   : "failed";
    events.push_back(
        {run->ended(), history.name + ": the run " + how + (run->message.empty() ? "" : ": " + run->message)});
  }
  for (const FileRecord& record : history.files) {
    if (events.size() == BackupHistory::kMinFiles) break;
    const BackupFile& file = record.file;
    const std::string size = file.name.empty() ? "" : " of " + BytesInWords(static_cast<double>(file.bytes));
    const std::string text = record.state == FileState::kValid
                                 ? "a backup" + size + " was made"
                                 : file.name + size + " is " + FileStateWords(record.state) +
                                       (NoteOf(record).empty() ? "" : ": " + NoteOf(record));
    const std::string damage = file.name + size + " is damaged: " + record.damage;
    events.push_back({file.modified, history.name + ": " + (record.damage.empty() ? text : damage)});
  }
  return NewestFirst(std::move(events));
}

ReportStrip LastDayOf(const BackupHistory& history, const Now& now) {
  const double from = now.unix_seconds - BackupHistory::kDaySeconds;
  ReportStrip strip{history.name, history.since.value_or(now.unix_seconds), {}, ""};
  int runs = 0;
  bool any_unverified = false;
  for (auto record = history.files.rbegin(); record != history.files.rend(); ++record) {
    if (record->file.modified < from) continue;
    ++runs;
    any_unverified |= IsUnknown(record->state);
    if (IsBroken(record->state)) strip.outages.emplace_back(record->file.start, record->file.modified);
  }
  if (auto& run = history.finished_report; run && run->failed() && run->ended() > from) {
    const bool left_file = std::any_of(history.files.begin(), history.files.end(), [&](auto& record) {
      return record.file.modified >= run->started && record.file.modified <= run->ended() + 1;
    });
    runs += !left_file;
    if (!left_file) strip.outages.emplace_back(run->started, run->ended());
  }
  const std::string outcome = !strip.outages.empty() ? std::to_string(strip.outages.size()) + " failed"
                              : any_unverified       ? "not verified"
                                                     : "all good";
  strip.words = runs == 0 ? "no run" : std::to_string(runs) + (runs == 1 ? " run, " : " runs, ") + outcome;
  return strip;
}
