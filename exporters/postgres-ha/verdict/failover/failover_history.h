#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/verdict/incidents.h"
#include "common/verdict/service.h"
#include "common/verdict/split_brain.h"
#include "exporters/postgres-ha/verdict/failover/leader_loss.h"
#include "exporters/postgres-ha/verdict/failover/lock_story.h"
#include "exporters/postgres-ha/verdict/members/cluster_identity.h"
#include "exporters/postgres-ha/verdict/members/membership.h"

// What can happen to a data set without a change of leader. The story of split_brain names
// who gave way, that of two_leaders both, and the others who leads afterwards.
inline const std::vector<IncidentKind> kPostgresIncidents = {
    {"in_place_recovery", " crashed and recovered"},
    {"restart", " was restarted"},
    {"demotion", " was demoted and promoted again"},
    {"timeline_regression", " was promoted with an older timeline than the last leader had", "PostgresDataLost", true},
    {"split_brain", " no longer accepts writes: the split brain is over", "PostgresSplitBrain", true},
    {"older_data", " came back with older data than it had", "PostgresDataLost", true},
    // Nothing is counted before one of them gives way.
    {"two_leaders", " both accept writes: SPLIT BRAIN", "PostgresSplitBrain", false, false},
};

// The WAL of a data set's successive leaders. Replication lag and data loss are measured against it.
struct WalHistory {
  WalRing written;
  TimelineEnds timeline_ends;
};

// Tracks which member is the leader, and detects failovers, incidents and split brain with the data that they lose.
// Failovers are recorded in `service`, which is the service "postgres" of the data set.
class FailoverHistory {
 public:
  // The current leader's time in office, and the identity of its server.
  struct Tenure {
    Instant since;
    double start_unix_seconds = 0;
    std::optional<int> timeline;
  };

  // Evaluates the last SQL poll of a member. `before` is the member's state before that poll. Returns whether the
  // leader has stopped or changed, so that faster polling is useful.
  bool ObserveSql(const Membership& members, const MemberId& id, const Member& before, Service& service,
                  const Now& now);
  // Records an event of the leader lock in the site's etcd.
  void ObserveLock(const std::string& site, const DcsLook& look, Instant end, Service& service);
  // Records whether the store of the leader's Patroni works, as `observer` sees it.
  enum class StoreObserver { kExporter, kPatroni };
  void ObserveStore(StoreObserver observer, bool works, Instant end);
  // Records Patroni's timeline history, which makes the last data loss exact.
  void ObserveHistory(const std::vector<Promotion>& history, Service& service);
  // Marks transactions of the member as heartbeats, which do not count as lost writes.
  void IgnoreHeartbeats(const MemberId& id, const std::vector<long long>& transactions);
  // Stops waiting for the exact position of an old data loss.
  void Expire(Instant now);
  // Drops a member that no longer represents a server of the data set.
  void Forget(const MemberId& id);
  void Rename(const MemberId& from, const MemberId& to);
  void KeepOnlySitesOf(const DataSetOptions& options);
  // Discards WAL positions and timelines, which mean nothing under a new system identifier.
  void Reset(ClusterIdentity::Change change);
  // The leader's timeline survives a restart, as a JSON number.
  long long timeline() const { return tenure_ ? tenure_->timeline.value_or(0) : saved_timeline_; }
  JsonValue Save() const { return timeline(); }
  void Restore(JsonView saved) { saved_timeline_ = saved.Integer().value_or(0); }

  const MemberId& leader() const { return leader_; }               // The last one seen.
  const std::optional<Tenure>& tenure() const { return tenure_; }  // Absent until this process has seen a leader.
  // The last leader that has stopped, if it shut down while its store was failing. That is clean, but not planned.
  struct Demotion {
    std::string member;
    Instant at;
  };
  const std::optional<Demotion>& demotion() const { return demotion_; }
  const WalHistory& wal() const { return wal_; }
  const Incidents& incidents() const { return incidents_; }
  const LockStory* LockOf(const std::string& site) const;  // Null unless the site's etcd is watched.
  // Whether a new timeline has begun whose exact start the site's Patroni has not yet reported.
  bool WantsHistory(const std::string& site) const { return open_loss_ && open_loss_->site == site; }

 private:
  // One SQL poll of one member.
  struct Poll {
    const MemberId& id;
    const std::string label;
    const Member& before;
    const Member& member;
    Service& service;
    const Now& now;
  };
  // A second primary beside the leader. Its writes are lost when it steps down.
  struct Rival {
    WalRing written;
    std::optional<int> timeline;
    bool complete = false;  // It was seen as a standby before, so `written` covers all of its writes.
  };
  // The loss of the last failover or incident. It is reported again until the point of divergence is exact.
  struct OpenLoss {
    FormerLeader departure;
    std::optional<int> ended_timeline;
    std::string site;       // Its Patroni will report where that timeline ended.
    bool failover = false;  // It is the loss of the last failover.
    std::string incident;   // Unless empty, it is the loss of the last incident of this kind.
    Instant until;          // It may become more exact until then.
  };

  bool ObserveWritable(const Membership& members, const Poll& poll);
  void DetectDemotion(const Poll& poll);
  void DetectRestart(const Poll& poll);
  void RecordRollback(const Poll& poll, bool is_failover);
  void RecordFailover(const Poll& poll, const Member* old_leader);
  void RecordTimelineEnd(const Poll& promoted);
  void TrackRival(const Poll& poll);
  void DetectEndOfRival(const Poll& poll);
  void RecordIncident(std::string_view kind, const std::string& members, const Poll& poll);
  void RecordLoss(OpenLoss loss, const Poll& poll);
  void ReportLoss(Service& service);

  MemberId leader_;
  std::optional<Tenure> tenure_;
  long long saved_timeline_ = 0;
  bool leader_was_foreign_ = false;  // The next leader then replaces no one.
  std::map<StoreObserver, Instant> store_worked_;
  Seen<bool> store_failed_;
  std::optional<Demotion> demotion_;
  WalHistory wal_;
  std::map<MemberId, Rival> rivals_;
  SplitBrain split_brain_;
  Incidents incidents_{kPostgresIncidents};
  std::optional<OpenLoss> open_loss_;
  std::map<std::string, LockStory> locks_;  // By site.
};
