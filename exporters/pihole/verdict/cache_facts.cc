#include "exporters/pihole/verdict/cache_facts.h"

void CacheFacts::Step(const Part<ReplyCounters>& api) {
  if (!api.value || !api.value->cache_inserted || api.at <= last_.end()) return;
  last_.See({api.value->cache_size, api.value->cache_inserted, api.value->cache_evicted}, api.at, HoldsFor(api.interval));
}

void CacheFacts::Step(const ChaosCounters& chaos, Instant end, Duration interval,
                      const Part<ReplyCounters>& api) {
  auto* replies = api.Fresh(end);
  if ((replies && replies->cache_inserted) || end <= last_.end()) return;
  last_.See({chaos.cache_size, chaos.insertions, chaos.evictions}, end, HoldsFor(interval));
}
