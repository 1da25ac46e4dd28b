#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "common/json.h"
#include "common/text/json_writer.h"
#include "exporters/backup-status/wal_chain.h"

// A gap as it was last seen.
struct WalGap {
  std::uint64_t missing = 0;
  std::string first_missing;  // Empty if the fault is not that of a missing file.
  double seen_at = 0;
  bool was_only_listed = false;  // As in WalArchive.
};

// What was found wrong with a WAL archive. Only evidence of a repair ends it, and neither a failed poll nor a restart
// does. Times are Unix seconds.
class WalFaults {
 public:
  // Returns the archive without the segments that were broken, and have not been checked again.
  std::shared_ptr<const WalArchive> Observe(std::shared_ptr<const WalArchive> archive, double now);
  void SetGap(std::optional<WalGap> gap);
  void ForgetServer() { awaited_.reset(); }

  const std::optional<WalGap>& gap() const { return gap_; }
  // The first poll at which the server had completed a segment that the archive lacked, if none has arrived since.
  std::optional<double> awaited_since() const { return awaited_ ? std::optional(awaited_->since) : std::nullopt; }

  // Whether something has changed since the last call that is worth saving at once.
  bool TakeChange() { return std::exchange(has_changed_, false); }
  JsonValue Save() const;
  void Restore(JsonView saved);

 private:
  struct AwaitedSegment {
    double since = 0;
    double newest = 0;  // As in WalArchive, at that time.
  };
  void WatchArchiver(const WalArchive& archive, double now);

  std::map<SegmentId, double> broken_;  // With the time at which each file was archived.
  std::optional<WalGap> gap_;
  std::optional<AwaitedSegment> awaited_;
  bool has_awaited_twice_ = false;
  bool has_changed_ = false;
};
