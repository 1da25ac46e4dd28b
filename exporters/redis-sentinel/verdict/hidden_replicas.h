#pragma once
#include <map>
#include <set>
#include <string>

#include "exporters/redis-sentinel/verdict/sentinel_registry.h"
#include "exporters/redis-sentinel/verdict/watched.h"

// The Sentinels count a replica with replica-announced no, and may promote it, but do not list it. Only its own INFO
// shows whether its priority rules that out. It is polled for that purpose alone, and is no member of the set.
class HiddenReplicas {
 public:
  // Takes a poll of any node, also of one that the node registry does not know.
  void Observe(const NodeLook& look, const std::string& master, const SentinelRegistry& sentinels, Instant at);

  std::set<std::string> Names() const;
  std::set<std::string> NeverPromoted() const;

 private:
  std::map<std::string, bool> is_never_promoted_;
};
