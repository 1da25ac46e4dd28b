#pragma once
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/verdict/downtime.h"

// The recent failures of things that fail separately, by name: the addresses of a site, or the VPN tunnels.
class Downtimes {
 public:
  // See DowntimeWindow. An attempt is left out if it begins less than `spacing` after the last one that counted.
  void Configure(Duration interval, Duration patience, Duration spacing = {});
  void Add(const std::string& name, Instant begin, Instant end, double failed_ratio);

  bool Has(const std::string& name) const { return entries_.contains(name); }
  Downtime Of(const std::string& name, Instant now) const;
  // The one that fails most often, with its name.
  std::pair<std::string, Downtime> Worst(Instant now) const;

  int revision() const { return revision_; }
  // Keeps the `most` newest outages of each.
  JsonValue Save(Instant now, std::size_t most) const;
  void Restore(JsonView saved, Instant saved_at);

 private:
  struct Entry {
    DowntimeWindow window;
    Instant next_counted = Instant::min();
  };

  Duration interval_{}, patience_{}, spacing_{};
  std::map<std::string, Entry> entries_;
  int revision_ = 0;
};

// Returns a list for the state file, with the members `scope` and `parts` for each scope that has failed lately. It
// takes at most half of the file, and the scopes that fail most often come first.
JsonValue SaveDowntimes(const std::vector<std::pair<std::string, const Downtimes*>>& by_scope, Instant now);
