#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/json.h"
#include "common/text/json_writer.h"
#include "exporters/backup-status/config.h"

// Compares the size of each backup with the usual size of its database. A backup that has shrunk never changes the
// usual size, unless the user accepts it. Times are Unix seconds, and are the starts of backups.

// What the normal backups of one database have shown. It is saved, because a rotation deletes those backups.
struct UsualSize {
  double bytes = 0;                 // The highest median of `recent`. It is 0 before the first backup.
  double reached_at = 0;            // When the median last was that high.
  std::vector<double> recent = {};  // The sizes of the last normal backups, oldest first.
  double from = 0;                  // The first backup that was compared.
  double until = 0;                 // The last normal one.
  bool operator==(const UsualSize&) const = default;
};
using UsualSizes = std::map<std::string, UsualSize, std::less<>>;  // By NameKeys::size_group.

// Follows the backups of one database from the oldest to the newest. `files` must outlive it.
class SizeComparison {
 public:
  // `remembered` is the result of an earlier comparison, or is empty.
  SizeComparison(const FilesOptions& files, UsualSize remembered);

  // Returns the usual size if this backup is below `min_ratio` of it. Pass false for `is_final` if the backup may yet
  // prove broken. Neither it nor a later one then changes the result.
  std::optional<double> Add(double start, double bytes, bool is_final = true);
  const UsualSize& result() const { return result_; }

 private:
  void AddNormal(double start, double bytes);

  const FilesOptions& files_;
  UsualSize usual_;
  UsualSize result_;
  bool has_passed_remembered_ = false;
  bool is_final_ = true;
};

// Whether so little is left that the backup counts as failed.
bool IsCollapse(double bytes, double usual_bytes, const FilesOptions& files);

JsonValue EncodeUsualSizes(const UsualSizes& sizes);
// Ignores anything that is not valid.
UsualSizes DecodeUsualSizes(JsonView saved);
