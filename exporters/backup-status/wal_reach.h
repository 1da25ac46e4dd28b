#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "exporters/backup-status/wal_chain.h"

// How far a recovery from one base backup gets with PostgreSQL's default settings. Times are Unix seconds.
struct WalReach {
  double until = 0;
  // `until` is the time of the last commit. Otherwise the last segment was archived then, which may be much later.
  bool is_exact = false;
  std::optional<double> until_pending = {};    // It stops before a segment that has yet to be checked.
  std::optional<double> until_unchecked = {};  // Also before an opaque one, or a last one that is not exact.
  bool is_cut = false;                         // The archive has later segments, which the recovery cannot reach.
  std::string missing = {};                    // The file that it then lacks. Empty if it enters a dead end.
};

// Returns the reach of each backup, or nothing for one that does not lead into the archive. A gap ends a recovery at
// once, but cuts it only if the segment after it was archived before `settled`.
std::vector<std::optional<WalReach>> ReachesOf(const std::vector<BaseBackup>& backups, const WalArchive& archive,
                                               const WalChain& chain, double settled);

// Returns the latest timeline on the way to the newest segment that has segments beyond its branch, as after a recovery
// to an earlier time. Branches before the segment `first` do not count.
std::optional<std::uint32_t> AbandonedTimeline(const WalArchive& archive, const WalChain& chain, std::uint64_t first);
