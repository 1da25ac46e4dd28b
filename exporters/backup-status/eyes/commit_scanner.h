#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

// Finds the time at which the last transaction of a WAL segment ended. A recovery to a time stops at the first commit
// or abort after it, so it cannot reach a later time with this segment. The format is that of PostgreSQL 9.5 and later.
class CommitScanner {
 public:
  // Takes the next bytes of the uncompressed segment.
  void Add(std::string_view bytes);
  // Further bytes change nothing, because the records have ended, or this is no WAL.
  bool has_ended() const { return has_ended_; }
  // In Unix seconds. A record that continues in the next segment does not count.
  std::optional<double> last_commit() const { return last_commit_; }

 private:
  void ReadFirstHeader();
  void AddRecords(std::string_view bytes);
  void ReadRecordStart();

  std::uint64_t position_ = 0;  // In the segment.
  std::uint64_t page_bytes_ = 0;
  std::string start_;                  // Of the segment, and later of the current record.
  std::uint64_t bytes_to_skip_ = 0;    // The rest of that record.
  std::optional<double> record_time_;  // Set if that record ends a transaction.
  std::optional<double> last_commit_;
  bool has_ended_ = false;
};
