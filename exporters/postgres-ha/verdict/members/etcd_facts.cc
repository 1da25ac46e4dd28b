#include "exporters/postgres-ha/verdict/members/etcd_facts.h"

#include "common/endpoint/url.h"

void EtcdFacts::Step(const std::string& site, const EtcdLook& look, Instant end) {
  looks_[{site, look.endpoint}] = {look, end};
  std::erase_if(looks_, [&](auto& item) { return end - item.second.second > std::chrono::hours(1); });
}

const EtcdLook* EtcdFacts::Fresh(const SiteOptions& site, const std::string& endpoint,
                                 const Now& now) const {
  auto found = looks_.find({site.name, endpoint});
  bool fresh = found != looks_.end() &&
               now.at - found->second.second <= HoldsFor(kEtcdInterval, site.look_deadline);
  return fresh ? &found->second.first : nullptr;
}

EtcdHealth EtcdFacts::HealthOf(const std::vector<const SiteOptions*>& sites, const Now& now) const {
  EtcdHealth health;
  std::map<std::string, const EtcdLook*> looks;  // null: nobody has looked
  for (auto* site : sites)
    for (auto& url : site->etcd.endpoints) {
      const std::string endpoint = HostPortOf(url);
      auto [known, is_new] = looks.try_emplace(endpoint, nullptr);
      if (is_new) health.all.push_back(endpoint);
      if (known->second == nullptr) known->second = Fresh(*site, endpoint, now);
    }
  bool answered = false, healthy = false, led = false;
  for (auto& endpoint : health.all) {
    const EtcdLook* look = looks.at(endpoint);
    if (look == nullptr) {
      health.unseen.push_back(endpoint);
      continue;
    }
    health.looks.push_back(*look);
    answered |= look->answered;
    healthy |= look->healthy.value_or(false);
    led |= look->has_leader.value_or(false);
    if (!look->healthy.value_or(false)) health.ill.push_back(look->endpoint);
    if (!look->answered) health.silent.push_back(look->endpoint);
  }
  if (healthy || (answered && !led)) health.quorum = healthy;
  health.stuck = answered && led && !healthy && health.unseen.empty();
  return health;
}

void EtcdFacts::Step(const StoreLook& look, Instant end) {
  store_servers_[look.address].See(look.accepts, end, HoldsFor(kStoreInterval));
  std::erase_if(store_servers_, [&](auto& item) { return !item.second.At(end); });
}

Tri EtcdFacts::Accepts(const std::string& address, Instant now) const {
  auto found = store_servers_.find(address);
  const bool* accepts = found == store_servers_.end() ? nullptr : found->second.At(now);
  return accepts ? Tri(*accepts) : Tri();
}

std::optional<Instant> EtcdFacts::OldestPoll(Instant now) const {
  std::optional<Instant> oldest;
  auto consider = [&](Instant end) {
    if (now - end <= HoldsFor(kEtcdInterval) && (!oldest || end < oldest)) oldest = end;
  };
  for (auto& [key, poll] : looks_) consider(poll.second);
  for (auto& [address, poll] : store_servers_) consider(poll.end());
  return oldest;
}
