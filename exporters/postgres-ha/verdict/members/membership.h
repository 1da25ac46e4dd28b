#pragma once
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/verdict/discovered_servers.h"
#include "exporters/postgres-ha/verdict/members/announced_addresses.h"
#include "exporters/postgres-ha/verdict/members/cluster_identity.h"
#include "exporters/postgres-ha/verdict/members/members.h"
#include "exporters/postgres-ha/verdict/members/patroni_lists.h"

// Knows which members a data set has, where they are, and what was last observed of each. Members come from the
// configuration, from Patroni's member lists, and from the names of several servers (membership_by_name.cc).
class Membership {
 public:
  using Rename = std::pair<MemberId, MemberId>;  // From, to.

  // Applies a new configuration and keeps what is known. Returns the members that it removes.
  std::vector<MemberId> Configure(DataSetOptions options);
  // Records an SQL poll of a known member. `last_leader` is a label, and may come from the state file.
  ClusterIdentity::Change ObserveSql(const MemberId& id, const SqlLook& look, PollTime time,
                                     const std::string& last_leader);
  // These add what the other parts have concluded from that poll. See WriteRecord::trouble and PollRecord::conclusive.
  void SetTrouble(const MemberId& id, const Cause* trouble) { members_.at(id).writes.trouble = trouble; }
  void SetConclusive(const MemberId& id, bool conclusive) { members_.at(id).poll.conclusive = conclusive; }
  // Checks a response of Patroni for addresses that two sites share. Call it before SplitBySite(). Returns the members
  // that it removes, because they were discovered under the wrong site.
  std::vector<MemberId> ObserveAnnouncements(const std::string& polled_site, const PatroniLook& look);
  // Records a response of Patroni, as SplitBySite() divides it. Returns the members that have a new name or site.
  std::vector<Rename> ObservePatroni(const std::string& polled_site, const std::map<std::string, PatroniLook>& by_site,
                                     PollTime time);
  // Removes and returns the discovered members that were neither listed nor reachable for `forget_after`, and those
  // that have left their name for good. A list alone removes nothing: a frozen member drops out after its ttl, and the
  // list is empty after an outage of the store.
  std::vector<MemberId> Expire(const MemberId& leader, Instant now);

  // Adds a member for each new address of a name of several servers. Returns the configured members that they replace.
  std::vector<MemberId> ObserveName(const NameLook& look, PollTime time);
  // Whether the poll is about this member. It may be of a former address, or of any of several servers.
  bool Describes(const MemberId& id, const SqlLook& look) const;
  // Whether the member's address has left its name, and now leads to a server that has nothing to do with it.
  bool IsStranger(const MemberId& id, const SqlLook& look) const;
  // Decides which member a server behind a name is, when its process first responds. Returns the former and the
  // present ID of that member.
  Rename Identify(const MemberId& polled, const SqlLook& look, Instant now);
  // What is known about the name that the member has, or behind which it was found.
  const ServerName& NameOf(const Member& member) const;
  // The URLs that are polled for one of etcd.endpoints.
  std::vector<std::string> EtcdUrls(const std::string& configured_url) const;
  // The system identifier and the names of several servers survive a restart.
  void Restore(std::string system_identifier, bool has_led, JsonView names);
  // Adds a member that Patroni listed before a restart. One that has failed meanwhile would never be listed again.
  void Recall(const DiscoveredServers::Server& server, Instant now);

  // One Patroni cluster may span several sites, and then each of its members lists all others. Returns the part of
  // the response for each of these sites.
  std::map<std::string, PatroniLook> SplitBySite(const std::string& polled_site, PatroniLook look);

  const DataSetOptions& configured() const { return configured_; }
  // Its etcd endpoints are those of EtcdUrls(), and its poll interval and deadlines are those of AdaptPolls().
  const DataSetOptions& options() const { return options_; }
  const ServerNames& names() const { return names_; }
  const Members& all() const { return members_; }
  const PatroniLists& lists() const { return lists_; }
  const ClusterIdentity& identity() const { return identity_; }
  int revision() const { return revision_; }  // Grows when the set of addresses to poll changes.

  // Whether the data set is a single server, which has reported that it streams to no standby.
  bool IsAlone() const;
  // Applies DataSetOptions::lone_interval while that is so, and lets the polls of a site with a distant member count
  // for longer. Returns whether anything has changed.
  bool AdaptPolls();

  // The members of such a site have no address, unless one is configured. See AnnouncedAddresses.
  bool HasAmbiguousAddresses(const std::string& site) const { return ambiguous_sites_.contains(site); }
  // The sites that share a Patroni cluster, and therefore a store, with `site`. The result includes `site`.
  std::vector<const SiteOptions*> SitesOfCluster(const std::string& site) const;
  // The configured Patroni URLs that still need polling. Once a member's own Patroni has responded, none do.
  std::vector<std::string> Seeds(const SiteOptions& site) const;
  // Those to poll again while no member's own Patroni responds, because all pods may have returned at new addresses.
  std::vector<std::string> FallbackSeeds(const SiteOptions& site) const;
  // The other members that lead to the same server.
  std::vector<MemberId> OtherNames(const MemberId& id) const;
  // Whether another member represents the same server. The one that Patroni lists has priority, then the first.
  bool IsAlias(const MemberId& id, Instant now) const;
  // Whether a standby was removed on purpose, and is not expected to respond: it was shut down, and Patroni no longer
  // lists it. The last standby is never retired, because no failover is possible without it.
  bool IsRetired(const MemberId& id, const MemberId& leader, Instant now) const;
  // The members that only Patroni or DNS has named, without the former names of other members. A retired member stays
  // until it is forgotten, because a clean stop does not prove that it is meant to stay away.
  std::set<DiscoveredServers::Server> Discovered(Instant now) const;
  Landing LandedOn(const SqlLook& look) const;

 private:
  // Discovery stops at this size, so that a faulty Patroni or resolver cannot create an unlimited number of targets.
  static constexpr std::size_t kMaxMembers = 200;

  std::string SiteOf(const PatroniMember& listed, const std::string& polled_site) const;
  std::vector<Rename> FindRenames(const std::string& site, const PatroniLook& look) const;
  void Discover(const std::string& site, const PatroniLook& look, Instant now);
  void RecordPatroniPoll(PatroniRecord& patroni, const PatroniLook& look, PollTime time);
  std::vector<HostPort> ConfiguredNames() const;
  std::vector<MemberId> ExpandNames(Instant now);
  void ListAddress(const std::string& site, const MemberAddress& address, Instant now);
  bool HasLeftName(const Member& member) const;
  bool IsGoneForGood(const MemberId& id, const MemberId& leader, Instant now) const;
  std::optional<MemberId> PredecessorOf(const MemberId& polled, const SqlLook& look) const;
  bool HasWorkingStandby(const std::string& site, Instant now) const;

  DataSetOptions configured_, options_;
  ServerNames names_;
  Members members_;
  PatroniLists lists_;
  AnnouncedAddresses announced_;
  std::set<std::string> ambiguous_sites_;
  ClusterIdentity identity_;
  int last_list_ = 0;  // PatroniLook::list of the newest response.
  int revision_ = 0;
};

// How long the result of an SQL poll at this site can be expected to be the newest one.
inline Duration StaleAfter(const SiteOptions& site) { return HoldsFor(site.look_interval, site.look_deadline); }
