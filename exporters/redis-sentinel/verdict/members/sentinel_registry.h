#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/verdict/seen.h"
#include "exporters/redis-sentinel/evidence.h"
#include "exporters/redis-sentinel/options.h"

// A master that keeps a client waiting for less than this is slow, but not down.
constexpr Duration kSlowResponse = std::chrono::seconds(2);

// What one Sentinel last reported about a master.
struct SentinelView {
  std::string sentinel;
  MasterView reported;
  Instant begin{}, end{};               // Of the poll.
  std::set<std::string> identifiers;    // The addresses and run IDs of all servers that it knows, itself included.
  std::optional<Instant> named_other;   // The last poll in which it announced a different master.
  std::optional<Instant> steady_since;  // Since then the master has never kept it waiting for kSlowResponse.
  bool responding = false;              // False if a later poll failed.
  bool unreachable = false;             // The latest poll timed out or was refused.
  bool tilt = false;
  bool simulates_failure = false;  // It would crash during a failover that it leads.
  SentinelRights peer_rights;
  FailedMeasurements failed;
  Info::Number connections_total;
  bool reported_down_before = false;  // The previous poll had the flag s_down.
};
using SentinelViews = std::vector<const SentinelView*>;

// The Sentinels of one master, each with its latest view.
//
// Sentinels that started apart, or that belong to two deployments, have no address or run ID in common. Those on two
// sides of a network partition do, because a Sentinel never forgets a server. The first group that responds is
// followed. Sentinels of any other one are foreign: they cannot change the master or end an outage, but their master is
// a rival.
class SentinelRegistry {
 public:
  void Configure(const DeploymentOptions& options);

  // Returns the updated view, or null if the Sentinel is foreign or there are too many.
  const SentinelView* Observe(const RedisEvidence& evidence, const SentinelLook& look, const MasterView& view);
  // Why a poll of a Sentinel yielded no view of this master.
  enum class Absence { kNotMonitoring, kUnreachable, kUnknown };
  void ObserveAbsence(const std::string& sentinel, Absence absence, Instant at);
  void Forget(const std::string& sentinel);

  const std::map<std::string, SentinelView>& all() const { return views_; }  // Of any age.
  SentinelViews Fresh(Instant now) const;                                    // Of the Sentinels that respond.
  Duration stale_after() const { return stale_after_; }
  std::optional<Instant> first_response() const { return first_response_; }

  // The Sentinels that have responded recently, and those that they list.
  std::set<std::string> Known(Instant now) const;
  // The same, without those that no responding Sentinel lists any more.
  std::set<std::string> Expected(Instant now) const;
  // Whether `sentinels` are a majority of those that are configured or listed.
  bool IsMajority(std::size_t sentinels) const;
  // Whether the Sentinels that respond no longer monitor the master, and whether they are a majority.
  bool MasterRemoved(Instant now) const;
  bool MasterRemovedByMajority(Instant now) const { return MasterRemoved(now) && IsMajority(not_monitoring_.size()); }
  // Whether that has lasted for longer than an operator needs to add the master again, or to stop its servers.
  bool MasterStaysRemoved(Instant now) const;
  // Whether any Sentinel was recently found unreachable or without this master.
  bool AnyAbsent(Instant now) const { return last_absence_ && now - *last_absence_ <= stale_after_; }
  bool IsForeign(const std::string& sentinel) const { return foreign_.contains(sentinel); }
  // The masters of the foreign Sentinels that respond, each with the age of that report.
  std::vector<std::pair<const MonitoredMaster*, Duration>> ForeignMasters(Instant now) const;

 private:
  bool Admit(const std::string& sentinel, const MonitoredMaster& master, const std::set<std::string>& identifiers,
             Instant at);
  bool MakeRoom(Instant at);

  std::size_t configured_ = 0;
  Duration stale_after_{}, forget_after_{};
  std::map<std::string, SentinelView> views_;
  std::map<std::string, Seen<MonitoredMaster>> foreign_;
  std::map<std::string, Instant> not_monitoring_;  // When each Sentinel last lacked this master.
  std::optional<Instant> first_response_, last_absence_, removed_since_;
};
