#pragma once
#include <map>
#include <set>
#include <string>

#include "exporters/redis-sentinel/verdict/diagnosis/snapshot.h"

// Judges the Sentinels themselves, whichever masters they monitor.
class SentinelFaults {
 public:
  void Observe(const SentinelLook& poll, Instant at);
  void Observe(const EventLook& event, Instant at);
  void KeepOnly(const std::set<std::string>& sentinels);

  Tickets Judge(const DeploymentSnapshot& deployment, Instant now) const;

 private:
  struct History {
    Seen<bool> tilt;  // TILT lasts 30 s, which one scrape a minute may miss.
    RisingCounter rejected_connections{kRejectionsRecurWithin};
  };
  std::map<std::string, History> histories_;
};
