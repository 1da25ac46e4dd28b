#pragma once
#include <compare>
#include <set>
#include <string>

#include "exporters/postgres-ha/verdict/members/patroni_lists.h"

// Decides which system identifier is that of the data set. Members with another one are foreign, such as a logical
// subscriber or a repmgr witness.
//
// The order of responses does not matter. The identifier with the strongest claim wins: that of the members that
// Patroni lists, then one that a standby has, then that of a lone primary. Of equal claims the earlier site wins, and
// on one site they leave the identity undecided. A claim does not weaken when its members fail.
class ClusterIdentity {
 public:
  enum class Change {
    kNone,
    kUpgrade,     // The same cluster has a new identifier, as after pg_upgrade.
    kCorrection,  // The previous identifier was that of another cluster.
  };

  // Considers a member that has just responded. `was_leader` says whether it is the last known leader.
  Change Observe(const MemberId& id, bool was_leader, const Members& members, const DataSetOptions& options,
                 const PatroniLists& lists, Instant now);

  bool decided() const { return !identifier_.empty() && !contested_; }
  bool IsForeign(const std::string& identifier) const {
    return decided() && !identifier.empty() && identifier != identifier_;
  }

  // The identifier for the state file, so that a restart during an outage cannot make a foreign server the leader. It
  // is empty unless Patroni or a standby has confirmed it.
  std::string Confirmed() const;
  // Whether the last known leader had this identifier. Otherwise it was a guess, which better evidence has replaced.
  bool has_led() const { return has_led_; }
  void Restore(std::string identifier, bool has_led);
  int revision() const { return revision_; }  // Grows when Confirmed() or has_led() changes.

 private:
  enum class Source { kNone, kLonePrimary, kStandby, kPatroni };
  struct Claim {
    Source source = Source::kNone;
    int site_priority = 0;  // The first site has the highest.
    auto operator<=>(const Claim&) const = default;
  };
  static Claim ClaimOf(const std::string& identifier, const Members& members, const DataSetOptions& options);
  bool IsContested(const Members& members, const DataSetOptions& options) const;
  bool RefutesUpgrade(const Member& member, const Members& members, const DataSetOptions& options) const;
  bool WasMember(const MemberId& id, const Claim& claim) const;
  bool TakesLeadersPlace(const MemberId& id, const Members& members) const;
  bool YieldsTo(const std::string& reported, const Claim& claim, const Members& members) const;
  void BeginAnew(const std::string& identifier, const Claim& claim);
  void Confirm(const Member& member, const Claim& claim, const Members& members);

  std::string identifier_;
  Claim claim_;
  bool contested_ = false;
  bool upgrade_is_guess_ = false;  // The old leader may only have stalled.
  bool has_led_ = false;
  std::string before_upgrade_;    // Members that are not upgraded yet still have this identifier.
  std::string leader_site_;       // The site on which the identifier was last writable.
  std::set<MemberId> members_;    // The members that have had the identifier of the data set at any time.
  std::set<MemberId> unrelated_;  // Those that were primaries of another cluster while the leader was up.
  int revision_ = 0;
};
