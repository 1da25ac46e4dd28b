#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>

#include "exporters/redis-sentinel/evidence.h"

// What tells of health, failovers and changes of the configuration.
inline constexpr std::string_view kKnownEvents[] = {
    "+sdown", "-sdown", "+odown", "-odown", "+new-epoch", "+try-failover", "+vote-for-leader",
    "+elected-leader", "+promoted-slave", "+switch-master", "+config-update-from", "+failover-end",
    "+failover-end-for-timeout", "-failover-abort-not-elected", "-failover-abort-no-good-slave",
    "-failover-abort-slave-timeout", "+role-change", "-role-change", "+convert-to-slave",
    "+fix-slave-config", "+reboot", "+tilt", "-tilt", "+slave", "+sentinel",
    "+sentinel-address-switch", "+sentinel-invalid-addr", "+reset-master", "+monitor", "-monitor",
    "+set", "-script-error", "-script-timeout"};

// What was heard of the Sentinels: their events, counted, and whether we still listen.
class Heard {
 public:
  struct Of {
    std::map<std::string, double> events;  // by name, the known ones
    double other = 0, late = 0;
    SubscriptionLook subscription;

    std::optional<bool> IsSubscribed(Instant now) const;  // Absent if that has not been confirmed in time.
  };

  void Step(const EventLook& look);
  void Step(const SubscriptionLook& look);
  const Of& of(const std::string& sentinel) const;
  void KeepOnly(const std::set<std::string>& sentinels);

 private:
  std::map<std::string, Of> of_;
};
