#include "exporters/redis-sentinel/verdict/failover/heard.h"

#include <algorithm>

void Heard::Step(const EventLook& look) {
  Of& of = of_[look.sentinel];
  const std::string& name = look.event.name;
  bool known = std::find(std::begin(kKnownEvents), std::end(kKnownEvents), name) != std::end(kKnownEvents);
  ++(known ? of.events[name] : of.other);
  of.late += look.late;
}

void Heard::Step(const SubscriptionLook& look) { of_[look.sentinel].subscription = look; }

std::optional<bool> Heard::Of::IsSubscribed(Instant now) const {
  constexpr Duration kGrace = std::chrono::seconds(5);  // How late the collector may be.
  if (subscription.sentinel.empty() || now > subscription.again + kGrace) return {};
  return subscription.subscribed;
}

void Heard::KeepOnly(const std::set<std::string>& sentinels) {
  std::erase_if(of_, [&](auto& item) { return !sentinels.count(item.first); });
}

const Heard::Of& Heard::of(const std::string& sentinel) const {
  static const Of kNothing;
  auto found = of_.find(sentinel);
  return found == of_.end() ? kNothing : found->second;
}
