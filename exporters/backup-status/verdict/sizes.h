#pragma once
#include <array>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/json.h"
#include "common/text/json_writer.h"
#include "exporters/backup-status/file_state.h"

// Compares the size of each backup with the usual size of its database. A backup that has shrunk never changes the
// usual size, unless the user accepts it. Times are Unix seconds, and are the starts of backups.

// A database with less is as good as empty, and its few rows may come and go.
inline constexpr double kFewBytes = 10'000;

using BackupSize = std::array<std::optional<double>, kMeasureCount>;  // In bytes, by Measure.

// The normal backups of one database, in one measure.
struct Baseline {
  double bytes = 0;                 // The highest median of `recent`.
  double reached_at = 0;            // When the median last was that high.
  std::vector<double> recent = {};  // The last sizes, oldest first. It is empty if the measure is unknown.
  bool operator==(const Baseline&) const = default;
};

// What the normal backups of one database have shown. It is saved, because a rotation deletes those backups.
struct UsualSize {
  std::array<Baseline, kMeasureCount> baselines{};
  double from = 0;           // The first backup that was compared.
  double until = 0;          // The last normal one.
  BackupSize before_rise{};  // The usual size before a sudden rise, such as an import.
  double rose_at = 0;

  BackupSize Size() const;
  bool operator==(const UsualSize&) const = default;
};
using UsualSizes = std::map<std::string, UsualSize, std::less<>>;  // By NameKeys::size_group.

struct MeasuredBackup {
  std::string_view name;
  double start = 0;
  BackupSize size{};
  std::string_view format{};  // The ending of its name.
  bool is_accepted = false;
  bool is_final = true;  // If it may yet prove broken, neither it nor a later one changes the result.
};

// Follows the backups of one database from the oldest to the newest.
class SizeComparison {
 public:
  // `remembered` is the result of an earlier comparison, or is empty.
  SizeComparison(double min_ratio, UsualSize remembered);

  // Returns nothing if the backup is normal. `accepted` may be the comparison of the same database in another folder,
  // in which the user has accepted a size.
  std::optional<Shrink> Add(const MeasuredBackup& backup, const SizeComparison* accepted = nullptr);
  const UsualSize& result() const { return result_; }
  std::optional<double> accepted_at() const { return accepted_at_; }

 private:
  void ResumeRemembered(double start);
  std::optional<Shrink> Compare(const MeasuredBackup& backup, const BackupSize& usual) const;
  bool Fits(const MeasuredBackup& backup, const BackupSize& usual) const;
  bool IsAccepted(const MeasuredBackup& backup, const SizeComparison* accepted) const;
  void NoteRise(const MeasuredBackup& backup);
  void AddNormal(const MeasuredBackup& backup);

  const double min_ratio_;
  UsualSize usual_;
  UsualSize result_;
  std::optional<std::string> format_;  // Of the last normal backup.
  std::string last_normal_;
  std::optional<double> accepted_at_;
  bool has_passed_remembered_ = false;
  bool is_final_ = true;
};

JsonValue EncodeUsualSizes(const UsualSizes& sizes);
// Ignores anything that is not valid.
UsualSizes DecodeUsualSizes(JsonView saved);
