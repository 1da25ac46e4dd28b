#pragma once
#include <map>
#include <optional>
#include <unordered_map>
#include <vector>

#include "exporters/backup-status/eyes/archived_file.h"
#include "exporters/backup-status/eyes/source.h"
#include "exporters/backup-status/wal_chain.h"

// Finds the last commit before each of the latest gaps of an archive, and before its end. The time of a file is no
// substitute, because the archiver may have been behind, or the archive may have been copied.
class LastCommits {
 public:
  // With `spares_downloads`, the end of the archive is left out, because it moves at each poll.
  LastCommits(Source& source, bool spares_downloads) : source_(source), spares_downloads_(spares_downloads) {}

  // Returns WalArchive::last_commits. `whole` has the files that are known to be whole segments of `archive`. It reads
  // each file once, and begins no read after a second. A file that it cannot read only leaves its end out.
  std::map<SegmentId, double> Of(const WalArchive& archive, const std::vector<const ArchivedFile*>& whole,
                                 const Deadline& deadline);

 private:
  Source& source_;
  const bool spares_downloads_;
  std::unordered_map<std::size_t, std::optional<double>> known_;  // By fingerprint, the results of the previous call.
};
