#pragma once
#include <map>
#include <set>
#include <string>

#include "common/verdict/seen.h"
#include "common/verdict/tri.h"
#include "exporters/postgres-ha/verdict/members/members.h"

// Tracks the newest member list that Patroni returned for each site. It is the only source of information about
// members that the exporter cannot poll.
class PatroniLists {
 public:
  // `look` holds the part of a list that belongs to `site`. That part may be empty while other sites have members.
  void Observe(const std::string& site, const PatroniLook& look, PollTime time);
  void KeepOnlySitesOf(const DataSetOptions& options);

  bool empty() const { return newest_.empty(); }
  bool HasList(const std::string& site) const { return newest_.contains(site); }  // Of any age.
  // The start of the poll that returned the newest list. The site must have one.
  Instant PolledAt(const std::string& site) const { return newest_.at(site).Last()->poll_begin; }
  // Whether the member is the leader and is running. Unknown without a fresh list, because the leader may have changed.
  Tri IsLeader(const MemberId& id, const Member& member, Instant now) const;
  // Whether the member is running, according to the newest list of any age.
  Tri IsRunning(const MemberId& id, const Member& member) const;
  // Whether the newest list contains the member. Unknown without a fresh list.
  Tri Contains(const MemberId& id, const Member& member, Instant now) const;
  // Whether an earlier list contained the member, and the newest one does not.
  bool WasDropped(const MemberId& id, const Member& member) const;
  // Whether the site is a standby cluster, which follows a leader that another Patroni cluster manages.
  bool IsStandbyCluster(const std::string& site) const { return standby_sites_.contains(site); }
  // Whether one Patroni cluster spans both sites, and therefore fails over between them automatically.
  bool ShareCluster(const std::string& site, const std::string& other) const;

 private:
  struct List {
    Instant poll_begin;
    int number;  // PatroniLook::list
  };
  bool IsInNewest(const MemberId& id, const Member& member) const;

  std::map<std::string, Seen<List>> newest_;  // By site.
  std::set<std::string> standby_sites_;
};
