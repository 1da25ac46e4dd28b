#include "exporters/redis-sentinel/probe/key_reader.h"

#include <algorithm>
#include <deque>
#include <map>
#include <utility>

#include "common/log.h"
#include "exporters/redis-sentinel/probe/detail_series.h"

namespace {

absl::Status UnfinishedScan() {
  return absl::DeadlineExceededError(
      "the database has too many keys for one scan, so a new key may be found many minutes late: name each key");
}

}  // namespace

KeyReader::KeyReader(ProbeSession& session, const SeriesOptions& options) : session_(session), options_(options) {
  const auto patterns = static_cast<std::size_t>(std::ranges::count(options.keys, true, &WatchedKey::is_pattern));
  for (const WatchedKey& key : options.keys) {
    entries_.push_back({.source = {.key = key, .database_label = "db" + std::to_string(key.database)}});
    if (key.is_pattern) entries_.back().scan.emplace(key.name, kMaxMatches / patterns);
  }
}

void KeyReader::NoteOtherServer(bool can_scan_by_type) {
  can_scan_by_type_ = can_scan_by_type;
  next_scan_ = {};
  for (Entry& entry : entries_) {
    entry.source.denials.reset();
    if (entry.scan) entry.scan->AbandonPass();
  }
}

void KeyReader::Read(Instant now, const Deadline& deadline, ProbePage& out) {
  const bool is_scan_due = now >= next_scan_;
  if (is_scan_due) next_scan_ = now + kScanInterval;
  for (Entry& entry : entries_) {
    entry.is_scan_due = entry.is_scan_due || is_scan_due;
    entry.source.error = absl::OkStatus();
    if (entry.source.denials && now >= entry.source.denials->retry_at) entry.source.denials.reset();
  }
  Scan(deadline);
  std::vector<KeySelection> selections(1);  // The first one has all names.
  for (Entry& entry : entries_) {
    if (!entry.scan) {
      selections.front().push_back({&entry.source, entry.source.key.name});
      continue;
    }
    KeySelection& matches = selections.emplace_back();
    for (const std::string& name : entry.scan->names()) matches.push_back({&entry.source, name});
  }
  ReadKeySeries(std::move(selections), options_, session_, now, deadline, out);
  AddCompleteness(out);
  LogErrors();
}

void KeyReader::ReportUnread(ProbePage& out, const absl::Status& cause) {
  for (Entry& entry : entries_) entry.source.error = cause.ok() ? absl::UnavailableError("the server is down") : cause;
  AddCompleteness(out);
  if (!cause.ok()) LogErrors();
}

// The patterns take turns, so that one in a large database does not keep the others from finishing. One that gets no
// turn is the first in the next scrape.
void KeyReader::Scan(const Deadline& deadline) {
  const Deadline last_step = Deadline::In(std::min<Duration>(kLongestScan, deadline.Left() / 3));
  std::deque<Entry*> waiting;
  for (Entry& entry : entries_) {
    if (!entry.scan || !entry.is_scan_due) continue;
    entry.is_scan_late = entry.is_scan_late && entry.scan->is_in_pass();
    waiting.push_back(&entry);
  }
  std::ranges::stable_sort(waiting, {}, &Entry::last_scan_step);
  absl::Status failure;
  for (; !waiting.empty() && failure.ok() && !last_step.Over(); waiting.pop_front()) {
    Entry* entry = waiting.front();
    failure = ScanOneStep(*entry, deadline);
    if (!entry->is_scan_due && entry->scan->is_in_pass()) waiting.push_back(entry);
  }
  for (Entry* entry : waiting) {
    entry->scan_error = failure.ok() ? UnfinishedScan() : failure;
    entry->is_scan_due = entry->is_scan_due || !failure.ok();
    entry->is_scan_late = entry->is_scan_late || failure.ok();
  }
}

// Returns an error only if the session has failed.
absl::Status KeyReader::ScanOneStep(Entry& entry, const Deadline& deadline) {
  const WatchedKey& key = entry.source.key;
  const bool only_streams = can_scan_by_type_ && key.series == WatchedKey::kStream;
  const auto take = [&](std::size_t, const absl::StatusOr<Reply>& reply) {
    entry.is_scan_due = !reply.ok();  // The next scrape repeats the step, unless the session pauses it.
    entry.scan_error = reply.ok() ? entry.scan->Take(*reply) : reply.status();
    if (entry.is_scan_late) entry.scan_error.Update(UnfinishedScan());
  };
  entry.last_scan_step = Clock::now();
  return session_.Send(key.database, {entry.scan->NextCommand(only_streams)}, deadline, take);
}

// A pattern that is watched both for its keys and for its streams has one series.
void KeyReader::AddCompleteness(ProbePage& out) const {
  std::map<std::pair<std::string_view, std::string_view>, absl::Status> errors;
  for (const Entry& entry : entries_)
    if (entry.scan) errors[{entry.source.database_label, entry.source.key.name}].Update(entry.error());
  for (const auto& [pattern, error] : errors) AddPatternComplete({pattern.first, pattern.second}, error.ok(), out);
}

// Logs each kind of failure once, and for only one of the names, which mostly fail together. The matches of a pattern
// are never logged, because they may hold personal data.
void KeyReader::LogErrors() {
  bool has_logged_a_name = false;
  for (Entry& entry : entries_) {
    const absl::Status& error = entry.error();
    if (std::exchange(entry.logged, error.code()) == error.code() || error.ok()) continue;
    if (!entry.scan && std::exchange(has_logged_a_name, true)) continue;
    Log(Level::kWarn, entry.scan ? "cannot serve every series of a pattern" : "cannot serve every series of a key",
        {{"node", session_.server()},
         {"key", entry.source.database_label + "=" + entry.source.key.name},
         {"error", std::string(error.message())}});
  }
}
