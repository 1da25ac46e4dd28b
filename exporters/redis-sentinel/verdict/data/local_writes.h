#pragma once
#include <optional>

#include "common/deadline.h"
#include "exporters/redis-sentinel/info.h"
#include "exporters/redis-sentinel/verdict/data/write_mark.h"

// Counts the writes that clients make on a writable replica, as the surplus of its changes over those of its master.
// No other node receives them, and no client sees an error.
class LocalWrites {
 public:
  // Takes a poll of the node. `master` is the master's latest response, or null. `canary_per_second` of its writes are
  // those of the exporter.
  void Observe(const Info& node, const Info* master, double canary_per_second, Instant at);

  // Whether they have been a third or more of all writes for a minute.
  bool AreHarmful(Instant now) const;
  double total() const { return total_; }  // Only of the periods in which they had that share.

 private:
  // The two nodes are polled at different moments, so only the counts of a longer period can be compared.
  struct Period {
    Instant begin;
    WriteMark on_replica, on_master;
    double removed_before;
    long long offset_before_bytes;
  };

  std::optional<Period> period_;
  int harmful_periods_ = 0;  // In a row.
  Instant last_harmful_{};
  double total_ = 0;
};
