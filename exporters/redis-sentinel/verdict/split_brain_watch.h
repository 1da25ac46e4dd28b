#pragma once
#include <map>
#include <string>

#include "common/verdict/seen.h"
#include "common/verdict/service.h"
#include "common/verdict/split_brain.h"
#include "exporters/redis-sentinel/verdict/watched.h"

// Proves that two servers of the set accept writes at the same time. A server counts once, whatever addresses it has.
class SplitBrainWatch {
 public:
  // Whether a master that responds again after a silence was frozen meanwhile, rather than cut off from the exporter.
  // `before` holds the polls up to the end of the silence.
  static bool WasFrozen(const WatchedNode& before, const Info& info, Instant now);

  // Takes the latest poll of the node `name`.
  void Observe(const NodesByName& nodes, const std::string& name, bool was_frozen, Service& service);
  void Forget(const std::string& name);
  bool proven() const { return proof_.proven(); }
  // The longest episode that has lasted into the last five minutes, or 0.
  double LongestEpisodeSeconds(Instant now) const { return longest_.At(now) ? *longest_.At(now) : 0; }

 private:
  struct Address {
    std::string server;  // The run ID, if the server reports one.
    bool responds = false;
  };
  bool RespondsElsewhere(const Address& address) const;

  SplitBrain proof_;
  Seen<double> longest_;
  std::map<std::string, Address> addresses_;
};
