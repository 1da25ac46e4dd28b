// The members that are found behind a name of several servers. Such a member is called by its address until its server
// has reported a name, under which it keeps its history when it returns at another address.
#include <algorithm>

#include "common/endpoint/url.h"
#include "exporters/postgres-ha/verdict/members/membership.h"

namespace {

MemberId IdByAddress(const std::string& site, const MemberAddress& address) {
  return {site, ToText({address.host, address.port})};
}

bool HasFailed(const Member& member) { return member.sql && member.sql->answer != Answer::kAnswered; }

}  // namespace

std::vector<HostPort> Membership::ConfiguredNames() const {
  std::vector<HostPort> names;
  for (auto& site : configured_.sites) {
    for (auto& entry : site.members) names.push_back({entry.host, entry.port});
    for (auto& url : site.etcd.endpoints) names.push_back(UrlOf(url).server);
  }
  return names;
}

void Membership::Restore(std::string system_identifier, bool has_led, JsonView names) {
  identity_.Restore(std::move(system_identifier), has_led);
  names_.Restore(names);
  names_.KeepOnly(ConfiguredNames());
}

const ServerName& Membership::NameOf(const Member& member) const {
  const MemberAddress& address = member.address;
  return names_.Of({address.server_name.empty() ? address.host : address.server_name, address.port});
}

std::vector<std::string> Membership::EtcdUrls(const std::string& configured_url) const {
  const ServerName& name = names_.Of(UrlOf(configured_url).server);
  if (!name.IsExpanded() || name.addresses.empty()) return {configured_url};
  std::vector<std::string> urls;
  for (auto& address : name.addresses) urls.push_back(UrlAt(configured_url, address));
  return urls;
}

std::vector<MemberId> Membership::ObserveName(const NameLook& look, PollTime time) {
  const int before = names_.revision();
  names_.Observe(look, time.begin);
  if (names_.revision() != before) ++revision_;
  return names_.Of(look.name).IsExpanded() ? ExpandNames(time.end) : std::vector<MemberId>();
}

std::vector<MemberId> Membership::ExpandNames(Instant now) {
  std::vector<MemberId> replaced;
  for (std::size_t i = 0; i < options_.sites.size(); ++i) {
    SiteOptions& site = options_.sites[i];
    site.etcd.endpoints.clear();
    for (auto& configured_url : configured_.sites[i].etcd.endpoints)
      for (auto& url : EtcdUrls(configured_url))
        if (std::ranges::count(site.etcd.endpoints, url) == 0) site.etcd.endpoints.push_back(url);
    for (auto& entry : site.members) {
      const ServerName& name = names_.Of({entry.host, entry.port});
      if (!name.IsExpanded()) continue;
      const MemberId entry_id{site.name, entry.name};
      if (const auto whole = members_.find(entry_id); whole != members_.end() && whole->second.address.configured) {
        members_.erase(entry_id);
        replaced.push_back(entry_id);
      }
      for (auto& address : name.addresses) ListAddress(site.name, {address, entry.port, false, false, entry.host}, now);
    }
  }
  return replaced;
}

void Membership::ListAddress(const std::string& site, const MemberAddress& address, Instant now) {
  auto found = std::ranges::find_if(members_, [&](auto& item) {
    return item.second.address.host == address.host && item.second.address.port == address.port;
  });
  if (found == members_.end()) {
    if (members_.size() >= kMaxMembers) return;
    found = members_.try_emplace(IdByAddress(site, address)).first;
    found->second.address = address;
    ++revision_;
  }
  Member& member = found->second;
  member.last_present = std::max(member.last_present, now);
  // A server may move from one name to another, as from that of the standbys to that of the primary.
  if (!HasLeftName(member)) return;
  member.address.server_name = address.server_name;
  ++revision_;
}

bool Membership::HasLeftName(const Member& member) const {
  return !member.address.server_name.empty() && !NameOf(member).Lists(member.address.host);
}

// A crashed server also leaves most names, so its absence alone does not retire it. As under Patroni, the last standby
// remains missing even after a shutdown.
bool Membership::IsGoneForGood(const MemberId& id, const MemberId& leader, Instant now) const {
  const Member& member = members_.at(id);
  if (id == leader || !HasLeftName(member) || member.patroni.entry) return false;
  if (member.server.foreign) return true;
  const bool was_replaced = !NameOf(member).missing.contains(member.address.host);
  return HasFailed(member) && (was_replaced || (member.stop.shut_down && HasWorkingStandby(id.site, now)));
}

bool Membership::Describes(const MemberId& id, const SqlLook& look) const {
  const auto found = members_.find(id);
  if (found == members_.end()) return false;
  const MemberAddress& address = found->second.address;
  if (!look.direct_path_error.empty()) return true;
  if (!address.server_name.empty() || !look.address.empty()) return look.address == address.host;
  return !address.configured ||
         !NameOf(found->second).IsAmbiguous(look.has_several_addresses, look.answer == Answer::kAnswered);
}

bool Membership::IsStranger(const MemberId& id, const SqlLook& look) const {
  const Member& member = members_.at(id);
  if (!HasLeftName(member) || NameOf(member).addresses.empty()) return false;
  if (look.answer != Answer::kAnswered) return IsRefusal(MetBy(look));
  return identity_.IsForeign(look.system_identifier);
}

// A server without a name is still recognised if it led before: only a promotion begins a new timeline.
std::optional<MemberId> Membership::PredecessorOf(const MemberId& polled, const SqlLook& look) const {
  const bool may_be_old_leader = look.own_name.empty() && look.Writable() && !members_.at(polled).wal.replayed;
  for (auto& [id, m] : members_) {
    if (id == polled || id.site != polled.site || m.address.server_name.empty() || !HasFailed(m)) continue;
    const bool led = m.writes.last_writable && !m.wal.replayed;
    const bool is_upgraded = m.server.system_identifier != look.system_identifier;
    const bool continues = is_upgraded ? HasLeftName(m) : m.wal.timeline == look.timeline;
    if (id.name == look.own_name || (may_be_old_leader && led && continues)) return id;
  }
  return std::nullopt;
}

Membership::Rename Membership::Identify(const MemberId& polled, const SqlLook& look, Instant now) {
  Member& member = members_.at(polled);
  const bool is_new_process = look.answer == Answer::kAnswered && look.direct_path_error.empty() &&
                              look.start_unix_seconds != member.server.start_unix_seconds;
  if (member.address.server_name.empty() || !is_new_process || look.own_name == polled.name) return {polled, polled};

  const MemberId by_address = IdByAddress(polled.site, member.address);
  MemberId from = polled;
  if (const auto predecessor = PredecessorOf(polled, look)) {
    from = *predecessor;
    // Two servers may have exchanged their addresses.
    std::swap(member.address, members_.at(from).address);
    if (polled == by_address) members_.erase(polled);
    ++revision_;
  }
  // A name that another server has, because it was copied with the configuration, identifies neither.
  MemberId to = {polled.site, look.own_name};
  if (to.name.empty() || (to != from && members_.contains(to))) to = by_address;
  if (to != from && !members_.contains(to)) {
    auto node = members_.extract(from);
    node.key() = to;
    members_.insert(std::move(node));
    ++revision_;
  } else {
    to = from;
  }
  ExpandNames(now);  // The predecessor's former address may still be listed.
  return {from, to};
}
