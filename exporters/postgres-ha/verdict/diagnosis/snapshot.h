#pragma once
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "exporters/postgres-ha/verdict/availability/canary_facts.h"
#include "exporters/postgres-ha/verdict/availability/clients.h"
#include "exporters/postgres-ha/verdict/data/data_watch.h"
#include "exporters/postgres-ha/verdict/failover/failover_history.h"
#include "exporters/postgres-ha/verdict/members/etcd_facts.h"
#include "exporters/postgres-ha/verdict/members/patroni_facts.h"
#include "exporters/postgres-ha/verdict/routes/haproxy_facts.h"
#include "exporters/postgres-ha/verdict/routes/routes.h"

// The state of a data set at one moment, as plain data. Metrics, the status page, the diagnosis and the forecasts are
// all functions of a snapshot.

// How far a member is behind the leader, or beyond the leader's history. Absent values are unknown.
struct ReplicationLag {
  // The member does not respond to the exporter, but a server streams to it. Its lag is then unknown.
  bool is_fed_unseen = false;
  // The seconds keep growing while the standby or its link is down.
  std::optional<double> replay_seconds, replay_bytes;
  std::optional<double> receive_bytes;
  // The WAL that the member has neither received nor replayed, which a failover to it would lose.
  std::optional<double> loss_seconds, loss_bytes;
  // The member has all WAL that the exporter has seen of the leader, though the leader may be unreachable now.
  bool received_all_seen = false;
  bool replayed_all_seen = false;
  // The WAL that is not part of the leader's history. Zero means that none is proven.
  std::optional<double> diverged_bytes;
  Tri on_leaders_timeline;
  // The member responds, and may have left the leader's history anywhere. So the figures are only lower bounds.
  bool may_have_unknown_fork = false;
};

ReplicationLag LagOf(const MemberId& id, const Members& members, const FailoverHistory& history, Instant now);

struct MemberSnapshot : Member {
  MemberId id;
  std::string label;
  bool responds = false;           // A fresh SQL poll succeeded.
  bool retired = false;            // See Membership::IsRetired().
  std::string alias_of;            // The label of the member that represents the same server, if there is one.
  bool listed = false;             // Patroni's newest list is fresh, and contains it.
  Tri reported_leader;             // According to Patroni.
  Tri reported_running;            // According to Patroni.
  const Cause* refusal = nullptr;  // Why a primary accepts no writes.
  ReplicationLag lag;
  bool lags = false;  // The lag exceeds the objective by more than recovery_min_apply_delay.
  // Whether the member would be promoted automatically if the leader failed now. Absent for the leader, and for
  // aliases, foreign and retired members.
  std::optional<Prospect> prospect;
  CanaryStatus canary;
  std::optional<double> store_contact_unix_seconds;  // When its Patroni last reached the store.

  // Whether the member stands for a server of this data set that no other member stands for.
  bool IsDistinct() const { return !server.foreign && alias_of.empty(); }
  bool RespondsAsStandby() const { return responds && sql->in_recovery; }
};

struct SiteSnapshot : SiteOptions {
  PatroniSite reported;
  std::vector<std::string> cluster_sites;  // The sites of the same Patroni cluster, including this one.
  bool standby_cluster = false;
  bool awaits_list = false;                // It has a Patroni, which has not yet listed its members.
  std::optional<std::string> lock_holder;  // According to the watch on the site's etcd, while that is connected.
  bool watch_is_lost = false;              // That watch has failed.
  const Cause* unmonitored = nullptr;      // Why the exporter cannot poll the servers of this site.
  std::optional<int> failover_candidates;
  EtcdHealth own_etcd;                          // The members that this site's configuration names.
  EtcdHealth store;                             // The members that any of `cluster_sites` names.
  std::map<std::string, Tri> store_servers_up;  // For a store other than etcd, by address.
  std::optional<Instant> store_polled;          // The oldest recent poll of a server of the store.

  bool paused() const { return reported.state && reported.state->paused; }
  bool SharesClusterWith(const std::string& site) const;
};

// The writes that a failover would lose. If neither field is set, the loss is unknown.
struct ExpectedLoss {
  std::optional<double> at_most_seconds = {};
  std::optional<Instant> complete_until = {};  // The leader is unreachable, but nothing older than this is missing.
};

// A cause that applies now.
struct Diagnosis {
  struct Since {
    double unix_seconds;
  };
  struct Lag {
    double seconds;
  };
  const Cause* cause;
  std::string who = {};  // As in Found.
  // A string is an error message. It may quote a server, so only Quoting() puts it into a label.
  std::variant<std::string, ExpectedLoss, Since, Lag, StandingQueue, PoolerLook::Pool, MissingData, LostDatabase>
      detail = {};
  const Cause* judged_as = nullptr;               // As in Found.
  std::optional<TicketCondition> condition = {};  // As in Found.

  // Only the page can put the detail into words.
  Found ToFound() const { return {.cause = cause, .who = who, .judged_as = judged_as, .condition = condition}; }
};

struct FailoverPhase {
  std::string_view name;  // detect, elect, promote or route
  double seconds;
};

// Divides the last outage into phases, if it ended with a change of leader. The first three phases need `lock`, and the
// last one needs `write_port`. Either may be null.
std::vector<FailoverPhase> PhasesOfLastFailover(const Service& postgres, const Service* write_port,
                                                const LockStory* lock, const std::string& leader, const Now& now);

struct ClusterSnapshot {
  Now now;
  DataSetOptions options;
  Service postgres;
  Headline state = postgres.Summary(now);
  bool leads_elsewhere = false;           // See Availability::LeadsElsewhere().
  bool identified = false;                // See ClusterIdentity::decided().
  bool needs_operator = false;            // IsFailoverRuledOut() has held for longer than an election takes to show.
  bool has_patroni = false;               // On any site.
  bool expects_unlisted_standby = false;  // See UnlistedStandby.
  MemberId last_leader = {};
  std::string leading_site_name = {};
  std::vector<MemberSnapshot> members = {};  // Sorted by MemberId.
  std::vector<SiteSnapshot> sites = {};      // In the order of the configuration.
  RoutesStatus routes = {};
  bool write_port_has_worked = false;  // See VerifiedCheck.
  ClientsStatus clients = {};
  bool checks_application = false;             // See DataSet::AddressForClients().
  std::optional<Service> client_outages = {};  // Absent if the leader is not monitored.
  std::vector<HaproxyStatus> haproxies = {};
  std::vector<Backend> backends = {};
  std::vector<BlindLook> blind_looks = {};
  std::vector<Diagnosis> outage_causes = {};  // See OutageExplanation.
  Incidents incidents{kPostgresIncidents};
  std::optional<FailoverHistory::Demotion> demotion = {};
  std::vector<FailoverPhase> failover_phases = {};
  DataStatus data = {};
  bool login_has_worked = false;
  bool database_was_writable = false;          // See VerifiedCheck.
  bool admits_only_superusers = false;         // See DatabaseLimit::admits_clients().
  std::vector<std::string> unresolvable = {};  // See ServerNames.
  double watched_since_unix_seconds = 0;       // By this process, or by an earlier one whose state it has.

  const MemberSnapshot* leader() const;  // The last leader, or null if it is unknown or no longer a member.
  const SiteSnapshot& site(const std::string& name) const;
  const SiteSnapshot& leading_site() const { return site(leading_site_name); }
  bool FollowsLeaderElsewhere() const;  // Then it is no fault that nothing is known about writes.
  std::vector<const MemberSnapshot*> MembersInSiteOrder() const;
  int ServerCount() const;  // Members that lead to the same server count once.
  bool IsSingleServer() const { return !has_patroni && ServerCount() == 1; }
  // Without one in the configuration, every failover is assumed to be manual.
  bool HasFailoverManager() const { return has_patroni || leading_site().failover_time; }
};

// What a failover to the site's best standby would lose, in seconds. Absent if that is unknown.
std::optional<double> LeastLossOn(const ClusterSnapshot& cluster, const std::string& site);
