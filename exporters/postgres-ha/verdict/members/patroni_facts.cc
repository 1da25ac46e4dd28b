#include "exporters/postgres-ha/verdict/members/patroni_facts.h"

namespace {

constexpr Duration kSettingsFresh = std::chrono::minutes(3);
constexpr Duration kLastSeenFresh = std::chrono::seconds(30);

template <class T>
std::optional<T> CopyIfFresh(const Seen<T>& seen, Instant now) {
  return seen.At(now) ? std::optional(*seen.At(now)) : std::nullopt;
}

}  // namespace

void PatroniFacts::Step(const MemberId& member, const PatroniLook& look, Instant end) {
  Site& site = sites_[member.site];
  if (look.has_cluster) site.state.See({look.paused, look.scheduled_switchover_unix_seconds}, end, kPatroniFresh);
  if (look.config) site.config.See(*look.config, end, kSettingsFresh);
  if (look.history) site.history.See(*look.history, end, kSettingsFresh);
  std::erase_if(last_seen_, [&](auto& item) { return !item.second.At(end); });
  if (look.dcs_last_seen_unix_seconds && !member.name.empty())
    last_seen_[member].See(*look.dcs_last_seen_unix_seconds, end, kLastSeenFresh);
}

void PatroniFacts::ObserveContact(const std::string& site, const PatroniLook& look, Instant end) {
  auto& alive = sites_[site].alive;
  // A poll that times out takes long, so a failure has to hold for longer.
  alive[look.asked].See(look.alive, end, look.alive ? kPatroniFresh : kLastSeenFresh);
  std::erase_if(alive, [&](auto& item) { return !item.second.At(end); });
}

void PatroniFacts::KeepOnlySitesOf(const DataSetOptions& options) {
  std::erase_if(sites_, [&](auto& item) { return options.Site(item.first) == nullptr; });
}

bool PatroniFacts::IsReadOnly(const std::string& site, const Now& now) const {
  const auto config = At(site, now.at).config;
  return config && config->read_only;
}

PatroniSite PatroniFacts::At(const std::string& site, Instant now) const {
  auto found = sites_.find(site);
  if (found == sites_.end()) return {};
  const Site& seen = found->second;
  Tri responds;
  for (auto& [address, poll] : seen.alive)
    if (const bool* alive = poll.At(now)) responds = *alive || responds.IsYes();
  return {CopyIfFresh(seen.state, now), CopyIfFresh(seen.config, now), CopyIfFresh(seen.history, now), seen.config.end(),
          responds};
}

std::optional<double> PatroniFacts::StoreContactOf(const MemberId& member, Instant now) const {
  auto found = last_seen_.find(member);
  return found == last_seen_.end() ? std::nullopt : CopyIfFresh(found->second, now);
}
