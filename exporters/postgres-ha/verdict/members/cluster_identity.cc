#include "exporters/postgres-ha/verdict/members/cluster_identity.h"

#include <algorithm>
#include <utility>

namespace {

template <class Predicate>
bool AnyHas(const Members& members, const std::string& identifier, Predicate predicate) {
  return std::any_of(members.begin(), members.end(), [&](auto& item) {
    return item.second.server.system_identifier == identifier && predicate(item.second);
  });
}

bool AnyHas(const Members& members, const std::string& identifier) {
  return AnyHas(members, identifier, [](const Member&) { return true; });
}

bool AllHaveResponded(const Members& members) { return !AnyHas(members, ""); }

bool AnyStalls(const Members& members) {
  return std::ranges::any_of(members,
                             [](auto& item) { return !item.second.sql || IsTimeout(item.second.sql->answer); });
}

}  // namespace

ClusterIdentity::Claim ClusterIdentity::ClaimOf(const std::string& identifier, const Members& members,
                                                const DataSetOptions& options) {
  // With Patroni, a lone primary that it does not list has no claim, even while Patroni is unreachable.
  const bool has_patroni =
      std::any_of(options.sites.begin(), options.sites.end(), [](auto& site) { return !site.patroni.empty(); });
  Source source = Source::kNone;
  int site_priority = 0;
  for (auto& [id, m] : members) {
    if (m.server.system_identifier != identifier) continue;
    if (!has_patroni) source = std::max(source, Source::kLonePrimary);
    if (m.wal.replayed) source = std::max(source, Source::kStandby);
    if (m.patroni.entry) source = Source::kPatroni;
    site_priority = std::max(site_priority, static_cast<int>(&options.sites.back() - options.Site(id.site)));
  }
  return {source, site_priority};
}

bool ClusterIdentity::IsContested(const Members& members, const DataSetOptions& options) const {
  if (claim_.source == Source::kPatroni) return false;
  // Standbys whose primary is not among the members may be left over from an upgrade of the other primary.
  const bool only_standbys = !has_led_ && AllHaveResponded(members);
  return std::any_of(members.begin(), members.end(), [&](auto& item) {
    const std::string& other = item.second.server.system_identifier;
    if (other == identifier_ || other == before_upgrade_ || !item.second.writes.last_writable) return false;
    return only_standbys || ClaimOf(other, members, options) >= claim_;
  });
}

// The old leader had only stalled, and no standby follows the server that was taken for its upgrade.
bool ClusterIdentity::RefutesUpgrade(const Member& member, const Members& members,
                                     const DataSetOptions& options) const {
  return upgrade_is_guess_ && member.server.system_identifier == before_upgrade_ && member.Writable() &&
         ClaimOf(identifier_, members, options).source < Source::kStandby;
}

// A standby that was initialised anew must not pass for an upgrade when the leader fails later.
bool ClusterIdentity::WasMember(const MemberId& id, const Claim& claim) const {
  return members_.contains(id) && (!unrelated_.contains(id) || claim.source >= Source::kStandby);
}

// Whether the member is a primary on the leader's site, while the data set has none.
bool ClusterIdentity::TakesLeadersPlace(const MemberId& id, const Members& members) const {
  const bool has_primary = AnyHas(members, identifier_, [](const Member& m) { return m.Writable(); });
  const bool on_leader_site = leader_site_.empty() || id.site == leader_site_;
  return !identifier_.empty() && members.at(id).Writable() && on_leader_site && !has_primary;
}

bool ClusterIdentity::YieldsTo(const std::string& reported, const Claim& claim, const Members& members) const {
  if (claim.source == Source::kNone) return false;
  // The members were replaced, by a reload or while the exporter was stopped.
  const bool is_abandoned =
      AllHaveResponded(members) && !AnyHas(members, identifier_) && claim_.source != Source::kPatroni;
  return is_abandoned || (claim > claim_ && reported != before_upgrade_);
}

void ClusterIdentity::BeginAnew(const std::string& identifier, const Claim& claim) {
  identifier_ = identifier;
  claim_ = claim;
  leader_site_.clear();
  has_led_ = false;
  members_.clear();
}

// Takes a member that has the identifier of the data set, and sorts the others by theirs.
void ClusterIdentity::Confirm(const Member& member, const Claim& claim, const Members& members) {
  claim_ = std::max(claim_, claim);
  has_led_ = has_led_ || member.Writable();
  auto next = members_.begin();  // Both are in the same order, which spares a search for each member at each poll.
  for (auto& [id, other] : members) {
    if (other.server.system_identifier == identifier_) {
      next = std::next(next != members_.end() && *next == id ? next : members_.insert(id).first);
      unrelated_.erase(id);
      if (other.Writable()) leader_site_ = id.site;
    } else if (member.Writable() && other.Writable()) {
      unrelated_.insert(id);
    }
  }
}

ClusterIdentity::Change ClusterIdentity::Observe(const MemberId& id, bool was_leader, const Members& members,
                                                 const DataSetOptions& options, const PatroniLists& lists,
                                                 Instant now) {
  const Member& member = members.at(id);
  const std::string& reported = member.server.system_identifier;
  const Claim claim = ClaimOf(reported, members, options);
  const std::pair saved(Confirmed(), has_led_);

  Change change = Change::kNone;
  if (reported != identifier_) {
    const bool belongs = (was_leader && has_led_) || WasMember(id, claim) || lists.IsLeader(id, member, now).IsYes();
    if (RefutesUpgrade(member, members, options)) {
      change = Change::kCorrection;
      identifier_ = std::exchange(before_upgrade_, "");
    } else if (belongs && TakesLeadersPlace(id, members)) {
      change = Change::kUpgrade;
      upgrade_is_guess_ = AnyStalls(members);
      before_upgrade_ = std::exchange(identifier_, reported);
    } else if (YieldsTo(reported, claim, members)) {
      change = Change::kCorrection;
      BeginAnew(reported, claim);
    }
  }
  if (reported == identifier_) Confirm(member, claim, members);

  if (!std::ranges::equal(members_, members, {}, {}, &Members::value_type::first))
    std::erase_if(members_, [&](const MemberId& known) { return !members.contains(known); });
  std::erase_if(unrelated_, [&](const MemberId& known) { return !members_.contains(known); });
  contested_ = IsContested(members, options);
  if (std::pair(Confirmed(), has_led_) != saved) ++revision_;
  return change;
}

std::string ClusterIdentity::Confirmed() const {
  return !contested_ && claim_.source >= Source::kStandby ? identifier_ : "";
}

void ClusterIdentity::Restore(std::string identifier, bool has_led) {
  if (identifier.empty()) return;
  identifier_ = std::move(identifier);
  claim_ = {Source::kStandby, 0};
  has_led_ = has_led;
}
