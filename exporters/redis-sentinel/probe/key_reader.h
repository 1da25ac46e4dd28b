#pragma once
#include <optional>
#include <string>
#include <vector>

#include "common/scrape/probe_page.h"
#include "exporters/redis-sentinel/probe/key_scan.h"
#include "exporters/redis-sentinel/probe/key_series.h"
#include "exporters/redis-sentinel/probe/probe_session.h"
#include "exporters/redis-sentinel/series_options.h"

// Serves the series of the watched keys and streams of one node, and reports what is missing. It reads them at each
// scrape, but looks for the matches of patterns only once a minute.
class KeyReader {
 public:
  static constexpr Duration kScanInterval = std::chrono::minutes(1);
  static constexpr Duration kLongestScan = std::chrono::seconds(2);  // For all patterns together.
  static constexpr std::size_t kMaxMatches = 30'000;                 // The patterns share them equally.

  KeyReader(ProbeSession& session, const SeriesOptions& options);
  void Read(Instant now, const Deadline& deadline, ProbePage& out);
  // Replaces Read() in a scrape that cannot read any key. It logs `cause`, if there is one.
  void ReportUnread(ProbePage& out, const absl::Status& cause = absl::OkStatus());
  // The cursors and the rights of another process, or of a node with another role, no longer apply.
  void NoteOtherServer(bool can_scan_by_type);

 private:
  // The state of one name or pattern.
  struct Entry {
    KeySource source;
    std::optional<KeyScan> scan = {};
    bool is_scan_due = true;
    bool is_scan_late = false;  // This pass has outlasted the time for one scan.
    Instant last_scan_step = {};
    absl::Status scan_error = {};
    absl::StatusCode logged = absl::StatusCode::kOk;

    const absl::Status& error() const { return source.error.ok() ? scan_error : source.error; }
  };

  void Scan(const Deadline& deadline);
  absl::Status ScanOneStep(Entry& entry, const Deadline& deadline);
  void AddCompleteness(ProbePage& out) const;
  void LogErrors();

  ProbeSession& session_;
  const SeriesOptions options_;
  std::vector<Entry> entries_;  // Sorted by database.
  Instant next_scan_{};
  bool can_scan_by_type_ = true;
};
