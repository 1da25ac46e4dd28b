#pragma once
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/scrape/probe_page.h"
#include "exporters/redis-sentinel/probe/key_scan.h"
#include "exporters/redis-sentinel/probe/probe_session.h"
#include "exporters/redis-sentinel/series_options.h"

// Serves the series of the watched keys and streams of one node. It reads them at each scrape, but looks for the
// matches of patterns only once a minute. It never reads a value, and a key that cannot be read has no series.
class KeyReader {
 public:
  static constexpr Duration kScanInterval = std::chrono::minutes(1);
  static constexpr Duration kLongestScan = std::chrono::seconds(2);  // For all patterns together.
  static constexpr std::size_t kMaxMatches = 30'000;                 // The patterns share them equally.

  KeyReader(ProbeSession& session, const SeriesOptions& options);
  void Read(Instant now, const Deadline& deadline, ProbePage& out);
  // The cursors and the rights of another process, or of a node with another role, no longer apply.
  void NoteOtherServer();

 private:
  // The state of one name or pattern.
  struct Entry {
    WatchedKey key;
    std::optional<KeyScan> scan = {};
    absl::Status scan_error = {}, read_error = {};
    Instant paused_until = {};  // After the server has rejected one of its keys.
    absl::StatusCode logged = absl::StatusCode::kOk;
  };
  struct Key {
    Entry* entry;
    std::string name;
    std::string type = {};  // Empty while it is unknown.
  };

  std::optional<int> ToSelect(int database) const;
  void Scan(const Deadline& deadline);
  // These return an error only if no further key can be read in this scrape.
  absl::Status ReadNames(const Deadline& deadline, ProbePage& out);
  absl::Status ReadMatches(Entry& entry, const Deadline& deadline, ProbePage& out);
  absl::Status ReadKeys(std::span<Key> keys, const Deadline& deadline, ProbePage& out);
  absl::Status ReadTypes(std::span<Key> keys, const Deadline& deadline);
  absl::Status ReadLengths(std::span<const Key> keys, const Deadline& deadline, ProbePage& out);
  absl::Status ReadMemory(std::span<const Key> keys, const Deadline& deadline, ProbePage& out);
  absl::Status ReadStreams(std::span<const Key> streams, const Deadline& deadline, ProbePage& out);
  void Report(ProbePage& out);

  ProbeSession& session_;
  const SeriesOptions options_;
  std::vector<Entry> entries_;  // Sorted by database.
  Instant now_{}, next_scan_{};
  std::vector<Key> streams_;  // Those of this scrape whose details are still to be read.
};
