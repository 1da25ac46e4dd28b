#pragma once
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "common/deadline.h"
#include "common/metric.h"

struct CanaryResults {
  double writes = 0, errors = 0, lost = 0, unavailable_seconds = 0;
  std::optional<double> duration_seconds;  // Of the newest write, if it succeeded.
};

// What a client lives through that writes now and then to the master that the Sentinels name: a
// fold over its writes. Each adds one to a number and is told the new one; when that is not higher
// than before, writes that had been acknowledged are gone. Or the key alone is: FLUSHALL and eviction delete it,
// and the server is the one that it was.
class WriteCanary {
 public:
  // The key lives for `ttl` after a write: a later one may begin at 1 again and proves no loss.
  explicit WriteCanary(Duration ttl) : ttl_(ttl) {}
  // One write: the number that it was told, or why not. Unauthenticated, PermissionDenied and a failed lookup count
  // as errors, but not as time without service: that is not the master's doing.
  // `server`: process and history behind the write, as far as is known; "": not at all.
  // Returns how many writes it has found lost.
  double Step(const absl::StatusOr<long long>& told, Instant begin, Instant end, const std::string& server = "");
  void Show(Duration interval, Samples& out) const;

 private:
  const Duration ttl_;
  CanaryResults results_;
  // Gone, and perhaps deleted: a restart is known a moment later.
  struct Gone {
    double writes;
    std::string server;
    Instant since;
  };
  std::optional<Gone> gone_;
  std::string server_;
  std::optional<long long> last_;          // told last
  Instant last_begin_ = Instant();         // of that write
  std::optional<Instant> counted_until_;   // while writes fail
};
