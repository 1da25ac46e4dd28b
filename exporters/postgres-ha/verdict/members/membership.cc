#include "exporters/postgres-ha/verdict/members/membership.h"

#include <algorithm>
#include <utility>

#include "common/endpoint/host_port.h"
#include "common/endpoint/url.h"
#include "exporters/postgres-ha/verdict/members/feeds.h"
#include "exporters/postgres-ha/verdict/members/patroni_against_sql.h"

namespace {

// The slowest site can delay the evaluation of all others.
Duration FreshFor(const DataSetOptions& options, const std::string& site) {
  return StaleAfter(*options.Site(site)) + LongestLookDeadline(options);
}

bool IsAt(const MemberAddress& address, const PatroniMember& listed) {
  return address.host == listed.host && address.port == listed.port;
}

bool Responds(const PatroniRecord& patroni) { return patroni.has_responded && !patroni.silent_since; }

template <class Predicate>
std::vector<MemberId> RemoveMembers(Members& members, Predicate is_obsolete) {
  std::vector<MemberId> removed;
  for (auto& [id, member] : members)
    if (is_obsolete(id, member)) removed.push_back(id);
  for (auto& id : removed) members.erase(id);
  return removed;
}

}  // namespace

std::vector<MemberId> Membership::Configure(DataSetOptions options) {
  configured_ = options_ = std::move(options);
  names_.KeepOnly(ConfiguredNames());
  lists_.KeepOnlySitesOf(options_);
  announced_.KeepOnlySitesOf(options_);
  // A member that the operator took out of the configuration is not missing, unless Patroni knows it as well.
  auto removed = RemoveMembers(members_, [&](const MemberId& id, const Member& member) {
    const SiteOptions* site = options_.Site(id.site);
    if (site == nullptr) return true;
    const bool is_configured = std::ranges::any_of(site->members, [&](auto& entry) { return entry.name == id.name; });
    const bool has_its_name = std::ranges::any_of(site->members, [&](auto& entry) {
      return entry.host == member.address.server_name && entry.port == member.address.port;
    });
    const bool was_taken_out =
        member.address.configured ? !is_configured : !member.address.server_name.empty() && !has_its_name;
    return was_taken_out && !member.patroni.entry;
  });
  for (auto& [id, member] : members_) {
    member.address.configured = false;
    member.poll.fresh_for = FreshFor(options_, id.site);
  }
  for (auto& site : options_.sites) {
    for (auto& entry : site.members) {
      if (names_.Of({entry.host, entry.port}).IsExpanded()) continue;
      MemberAddress& address = members_[{site.name, entry.name}].address;
      address = {entry.host, entry.port, true, address.reached};
    }
  }
  ExpandNames(Instant());
  ++revision_;
  return removed;
}

bool Membership::IsAlone() const {
  if (options_.sites.size() != 1 || members_.size() != 1) return false;
  const Activity* activity = members_.begin()->second.activity.Last();
  return activity != nullptr && activity->senders.empty();
}

bool Membership::AdaptPolls() {
  const Duration usual = configured_.sites.front().look_interval;
  const Duration interval = IsAlone() ? options_.lone_interval.value_or(usual) : usual;
  bool has_changed = std::exchange(options_.sites.front().look_interval, interval) != interval;
  for (SiteOptions& site : options_.sites) {
    const bool is_distant = std::ranges::any_of(members_, [&](auto& item) {
      return item.second.sql && item.second.sql->is_distant && item.first.site == site.name;
    });
    const Duration deadline = site.query_timeout.UsualPoll(is_distant);
    has_changed |= std::exchange(site.look_deadline, deadline) != deadline;
  }
  if (!has_changed) return false;
  for (auto& [id, member] : members_) member.poll.fresh_for = FreshFor(options_, id.site);
  return true;
}

ClusterIdentity::Change Membership::ObserveSql(const MemberId& id, const SqlLook& look, PollTime time,
                                               const std::string& last_leader) {
  Member& member = members_.at(id);
  if (member.sql) {
    // A longer gap means that the exporter was not polling, and belongs to no state.
    const Duration longest_gap = 3 * (time.end - time.begin) + StaleAfter(*options_.Site(id.site));
    member.poll.state_seconds[std::string(StateOf(look))] +=
        Seconds(std::min(time.end - member.poll.last.end, longest_gap));
  }
  member.poll.fresh_for = FreshFor(options_, id.site);
  RecordPoll(member, look, time);
  if (look.activity || look.answer != Answer::kAnswered) RecordFeeds(members_, time.end);
  if (look.answer != Answer::kAnswered) return ClusterIdentity::Change::kNone;
  if (look.health) RecordConnections(member, *look.health, options_.objectives, time.end);

  const auto change = identity_.Observe(id, LabelOf(members_, id) == last_leader, members_, options_, lists_, time.end);
  for (auto& [other_id, other] : members_) {
    other.server.foreign = identity_.IsForeign(other.server.system_identifier);
    if (look.commits && StreamsTo(id, *look.commits, other_id, members_, time.end)) other.wal.streamed_at = time.end;
  }
  return change;
}

std::vector<MemberId> Membership::ObserveAnnouncements(const std::string& polled_site, const PatroniLook& look) {
  if (const SiteOptions* site = options_.Site(polled_site)) announced_.Observe(*site, look);
  const std::set<std::string> known = std::exchange(ambiguous_sites_, {});
  for (auto& site : options_.sites)
    if (announced_.AreAmbiguous(site.name)) ambiguous_sites_.insert(site.name);
  if (std::ranges::includes(known, ambiguous_sites_)) return {};

  // The lists have been mixed up so far, so the discovery begins again at the configured URLs.
  ++revision_;
  lists_ = {};
  auto removed = RemoveMembers(members_, [](const MemberId&, const Member& member) {
    return !member.address.configured && member.address.server_name.empty();
  });
  for (auto& [id, member] : members_) member.patroni = {};
  return removed;
}

// A member belongs to the site in its tag `site`, else to the site whose configuration has its address, the address of
// its Patroni or its name, else to the first site that lists it. Equal names in two clusters mean nothing.
std::string Membership::SiteOf(const PatroniMember& listed, const std::string& polled_site) const {
  if (options_.sites.size() == 1 || !ambiguous_sites_.empty()) return polled_site;
  if (options_.Site(listed.site)) return listed.site;
  auto has_address = [&](const StaticMember& m) { return m.host == listed.host && m.port == listed.port; };
  auto is_own_patroni = [&](const std::string& url) { return HostPortOf(url) == HostPortOf(listed.api_url); };
  for (auto& site : options_.sites)
    if (std::ranges::any_of(site.members, has_address) || std::ranges::any_of(site.patroni, is_own_patroni))
      return site.name;
  for (auto& site : options_.sites)
    if (std::ranges::count(site.members, listed.name, &StaticMember::name) > 0 &&
        !announced_.AreSeparateClusters(site.name, polled_site))
      return site.name;
  for (auto& site : options_.sites) {
    auto known = members_.find({site.name, listed.name});
    if (site.name == polled_site || (known != members_.end() && IsAt(known->second.address, listed))) return site.name;
  }
  return polled_site;
}

std::map<std::string, PatroniLook> Membership::SplitBySite(const std::string& polled_site, PatroniLook look) {
  std::vector<PatroniMember> listed = std::exchange(look.members, {});
  if (HasAmbiguousAddresses(polled_site)) {
    if (!IsFromConfiguredUrl(*options_.Site(polled_site), look)) return {};
    for (auto& m : listed) m.host = m.api_url = "";
  }
  look.list = ++last_list_;
  std::map<std::string, PatroniLook> by_site;
  // A site of the same cluster may have no members left.
  for (auto* site : SitesOfCluster(polled_site))
    if (!announced_.AreSeparateClusters(site->name, polled_site)) by_site.emplace(site->name, look);
  for (auto& m : listed) by_site.try_emplace(SiteOf(m, polled_site), look).first->second.members.push_back(m);
  return by_site;
}

// A member was renamed if its name is no longer listed and another name has its address. Containers get a new name
// whenever they are recreated.
std::vector<Membership::Rename> Membership::FindRenames(const std::string& site, const PatroniLook& look) const {
  std::vector<Rename> renames;
  for (auto& [id, member] : members_) {
    const bool is_from_patroni = member.patroni.entry || member.address.server_name.empty();
    const bool is_listed = std::ranges::count(look.members, id.name, &PatroniMember::name) > 0;
    if (id.site != site || member.address.configured || !is_from_patroni || is_listed) continue;
    auto successor = std::ranges::find_if(
        look.members, [&address = member.address](auto& m) { return !m.host.empty() && IsAt(address, m); });
    if (successor != look.members.end()) renames.push_back({id, {site, successor->name}});
  }
  return renames;
}

void Membership::Discover(const std::string& site, const PatroniLook& look, Instant now) {
  for (auto& listed : look.members) {
    if (members_.size() >= kMaxMembers && !members_.contains({site, listed.name})) continue;
    Member& member = members_[{site, listed.name}];
    member.last_present = now;
    member.patroni.entry = listed;
    member.patroni.listed_at = now;
    member.patroni.list = look.list;
    const bool has_address = !listed.host.empty() && listed.port > 0;
    if (!member.address.configured && has_address && !IsAt(member.address, listed)) {
      member.address = {listed.host, listed.port};
      ++revision_;
    }
    if (!listed.api_url.empty() && member.patroni.api_url != listed.api_url) {
      member.patroni.api_url = listed.api_url;
      ++revision_;
    }
  }
}

void Membership::Recall(const DiscoveredServers::Server& server, Instant now) {
  const MemberId id{server.group, server.name};
  if (members_.contains(id) || members_.size() >= kMaxMembers) return;
  const auto address = ParseHostPort(server.address);
  if (!address.ok()) return;
  const bool is_taken = std::ranges::any_of(members_, [&](auto& item) {
    return item.second.address.host == address->host && item.second.address.port == address->port;
  });
  if (is_taken) return;
  Member& member = members_[id];
  member.address = {address->host, address->port};
  member.last_present = now;
  ++revision_;
}

void Membership::RecordPatroniPoll(PatroniRecord& patroni, const PatroniLook& look, PollTime time) {
  if (look.alive != Responds(patroni)) ++revision_;  // The need for the seeds may have changed.
  patroni.has_responded = patroni.has_responded || look.alive;
  patroni.alive.See(look.alive, time.end, kPatroniFresh);
  if (look.alive)
    patroni.silent_since.reset();
  else if (patroni.has_responded && !patroni.silent_since)
    patroni.silent_since = time.begin;
  patroni.watchdog_failed = look.watchdog_failed.value_or(patroni.watchdog_failed);
}

std::vector<Membership::Rename> Membership::ObservePatroni(const std::string& polled_site,
                                                           const std::map<std::string, PatroniLook>& by_site,
                                                           PollTime time) {
  std::vector<Rename> renames;
  bool has_members = false;
  for (auto& [site, look] : by_site) {
    has_members = has_members || !look.members.empty();
    for (auto& listed : look.members) {
      // The member was first assigned to the site that listed it, and is now known to belong to another.
      auto misplaced = members_.find({polled_site, listed.name});
      if (site == polled_site || misplaced == members_.end() || misplaced->second.address.configured) continue;
      renames.push_back({misplaced->first, {site, listed.name}});
      members_.erase(misplaced);
    }
  }
  for (auto& [site, look] : by_site) {
    for (auto& [from, to] : FindRenames(site, look)) {
      auto node = members_.extract(from);
      node.key() = to;
      members_.insert(std::move(node));  // This has no effect if the new name is already known.
      renames.push_back({from, to});
    }
    if (look.has_cluster) Discover(site, look, time.end);
    if (has_members) lists_.Observe(site, look, time);
    for (auto& [id, member] : members_)
      if (id.site == site && HostPortOf(member.patroni.api_url) == look.asked)
        RecordPatroniPoll(member.patroni, look, time);
    // Every Patroni has the same list, so its omission is reported once, for the leader.
    for (auto& listed : look.members)
      if (const auto found = members_.find({site, listed.name}); found != members_.end())
        found->second.failed_queries.Record("Patroni's members", listed.role.ends_with("leader") ? look.omission : "",
                                            time.end);
  }
  if (!renames.empty()) ++revision_;
  return renames;
}

std::vector<MemberId> Membership::Expire(const MemberId& leader, Instant now) {
  auto removed = RemoveMembers(members_, [&](const MemberId& id, const Member& m) {
    if (m.address.configured || (!m.address.server_name.empty() && !HasLeftName(m))) return false;
    return now - m.last_present > options_.forget_after || (HasLeftName(m) && IsGoneForGood(id, leader, now));
  });
  if (!removed.empty()) ++revision_;
  return removed;
}

std::vector<const SiteOptions*> Membership::SitesOfCluster(const std::string& site) const {
  std::vector<const SiteOptions*> sites;
  for (auto& other : options_.sites)
    if (other.name == site || lists_.ShareCluster(other.name, site)) sites.push_back(&other);
  return sites;
}

std::vector<std::string> Membership::Seeds(const SiteOptions& site) const {
  for (auto& [id, member] : members_)
    if (id.site == site.name && member.patroni.has_responded) return {};
  return site.patroni;
}

std::vector<std::string> Membership::FallbackSeeds(const SiteOptions& site) const {
  if (!Seeds(site).empty()) return {};
  std::vector<std::string> urls = site.patroni;
  for (auto& [id, member] : members_) {
    if (id.site != site.name) continue;
    if (Responds(member.patroni)) return {};
    const std::string polled = HostPortOf(member.patroni.api_url);
    std::erase_if(urls, [&](auto& url) { return HostPortOf(url) == polled; });
  }
  return urls;
}

std::vector<MemberId> Membership::OtherNames(const MemberId& id) const {
  auto own = members_.find(id);
  if (own == members_.end()) return {};
  std::vector<MemberId> others;
  for (auto& [other, m] : members_)
    if (IsSameServer(m, own->second) && other != id) others.push_back(other);
  return others;
}

bool Membership::IsAlias(const MemberId& id, Instant now) const {
  auto rank = [&](const MemberId& name) { return std::pair(!Listed(members_.at(name), {now}), name); };
  for (auto& other : OtherNames(id))
    if (members_.at(other).Answers(now) && rank(other) < rank(id)) return true;
  return false;
}

bool Membership::IsRetired(const MemberId& id, const MemberId& leader, Instant now) const {
  const Member& member = members_.at(id);
  if (id == leader || member.address.configured || !member.stop.shut_down || !lists_.WasDropped(id, member))
    return false;
  return HasWorkingStandby(id.site, now);
}

bool Membership::HasWorkingStandby(const std::string& site, Instant now) const {
  return std::any_of(members_.begin(), members_.end(), [&](auto& item) {
    const Member& other = item.second;
    const bool same_cluster = item.first.site == site || lists_.ShareCluster(item.first.site, site);
    return same_cluster && other.Answers(now) && other.sql->in_recovery && !other.server.foreign;
  });
}

std::set<DiscoveredServers::Server> Membership::Discovered(Instant now) const {
  std::set<DiscoveredServers::Server> servers;
  for (auto& [id, member] : members_) {
    if (member.address.configured || member.address.host.empty()) continue;
    const bool is_only_recalled =
        !member.patroni.entry && member.address.server_name.empty() && !member.address.reached;
    if (is_only_recalled) continue;  // It would otherwise be kept longer at each restart.
    const bool is_former_name = lists_.WasDropped(id, member) && IsAlias(id, now);
    if (!is_former_name) servers.insert({id.site, id.name, ToText(HostPort{member.address.host, member.address.port})});
  }
  return servers;
}

// A server is identified by its system identifier and its start time, whatever its address behind a route.
Landing Membership::LandedOn(const SqlLook& look) const {
  if (look.answer != Answer::kAnswered) return {};
  if (identity_.IsForeign(look.system_identifier)) return {Landing::Kind::kForeign};
  bool all_identified = true;
  for (auto& [id, m] : members_) {
    if (m.server.start_unix_seconds == look.start_unix_seconds && !m.server.foreign && !IsAlias(id, m.poll.last.end))
      return {Landing::Kind::kMember, LabelOf(members_, id), IsStandbyLeader(m) ? id.site : ""};
    all_identified = all_identified && m.server.start_unix_seconds > 0;
  }
  return {all_identified ? Landing::Kind::kUnlisted : Landing::Kind::kUnknown};
}
