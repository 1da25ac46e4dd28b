#pragma once
#include <cstddef>
#include <map>
#include <string>

#include "common/guarded.h"

template <class Record>
Guarded<std::map<std::string, Record>>& RecordsByAddress() {
  static auto* const all = new Guarded<std::map<std::string, Record>>;
  return *all;
}

// Calls `use` with the one Record that the process keeps for a server's address, under a lock. Addresses may come and
// go, so all records are forgotten when there are too many.
template <class Record, class Use>
auto WithRecordOf(const std::string& address, Use use) {
  constexpr std::size_t kMaxAddresses = 10'000;
  return RecordsByAddress<Record>().With([&](std::map<std::string, Record>& all) {
    if (all.size() > kMaxAddresses) all.clear();
    return use(all[address]);
  });
}
