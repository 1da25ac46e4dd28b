#pragma once
#include <optional>

#include "common/verdict/seen.h"
#include "exporters/pihole/api_snapshot.h"
#include "exporters/pihole/chaos.h"

// The cache of one Pi-hole: pihole_dns_cache_size, _inserted_total, _evicted_total. By its API, and
// while that does not tell (off, dead, denied) by the CHAOS counters, which are the same numbers. Of
// both only what was told last is shown, for three intervals: a counter never goes back because
// another source spoke.
class CacheFacts {
 public:
  struct Counters {
    std::optional<double> size, inserted, evicted;
  };
  void Step(const Part<ReplyCounters>& api);
  // `api`: what it told last.
  void Step(const ChaosCounters& chaos, Instant end, Duration interval,
            const Part<ReplyCounters>& api);
  const Counters* At(Instant now) const { return last_.At(now); }  // Null if they are not known.

 private:
  Seen<Counters> last_;
};
