#include "exporters/postgres-ha/verdict/members/patroni_lists.h"

#include "exporters/postgres-ha/verdict/members/patroni_against_sql.h"

void PatroniLists::Observe(const std::string& site, const PatroniLook& look, PollTime time) {
  newest_[site].See({time.begin, look.list}, time.end, kPatroniFresh);
  for (auto& m : look.members) {
    if (m.role == "standby_leader") standby_sites_.insert(site);
    if (m.role == "leader") standby_sites_.erase(site);
  }
}

void PatroniLists::KeepOnlySitesOf(const DataSetOptions& options) {
  std::erase_if(newest_, [&](auto& item) { return options.Site(item.first) == nullptr; });
  std::erase_if(standby_sites_, [&](auto& site) { return options.Site(site) == nullptr; });
}

bool PatroniLists::IsInNewest(const MemberId& id, const Member& m) const {
  auto list = newest_.find(id.site);
  return list != newest_.end() && m.patroni.entry && m.patroni.listed_at == list->second.end();
}

Tri PatroniLists::IsLeader(const MemberId& id, const Member& m, Instant now) const {
  const Tri listed = Contains(id, m, now);
  return listed.IsYes() ? Both(Runs(*m.patroni.entry), Leads(*m.patroni.entry)) : listed;
}

Tri PatroniLists::IsRunning(const MemberId& id, const Member& m) const {
  return IsInNewest(id, m) ? Runs(*m.patroni.entry) : Tri(false);
}

Tri PatroniLists::Contains(const MemberId& id, const Member& m, Instant now) const {
  auto list = newest_.find(id.site);
  return list != newest_.end() && list->second.At(now) ? Tri(IsInNewest(id, m)) : Tri();
}

bool PatroniLists::WasDropped(const MemberId& id, const Member& m) const {
  auto list = newest_.find(id.site);
  return list != newest_.end() && m.patroni.entry && m.patroni.listed_at < list->second.end();
}

bool PatroniLists::ShareCluster(const std::string& site, const std::string& other) const {
  const auto one = newest_.find(site);
  const auto two = newest_.find(other);
  return one != newest_.end() && two != newest_.end() && one->second.Last()->number == two->second.Last()->number;
}
