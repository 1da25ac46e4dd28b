#pragma once
#include <vector>

#include "common/verdict/board.h"
#include "common/verdict/discovered_servers.h"
#include "common/verdict/service_verdict.h"
#include "exporters/postgres-ha/login_stall.h"
#include "exporters/postgres-ha/verdict/availability/availability.h"
#include "exporters/postgres-ha/verdict/availability/client_outages.h"
#include "exporters/postgres-ha/verdict/availability/corroboration.h"
#include "exporters/postgres-ha/verdict/availability/database_limit.h"
#include "exporters/postgres-ha/verdict/diagnosis/diagnosis.h"
#include "exporters/postgres-ha/verdict/failover/failover_history.h"
#include "exporters/postgres-ha/verdict/routes/login_pace.h"
#include "exporters/postgres-ha/verdict/diagnosis/snapshot.h"
#include "exporters/postgres-ha/verdict/diagnosis/stuck_standbys.h"
#include "exporters/postgres-ha/verdict/members/unlisted_standby.h"
#include "exporters/postgres-ha/verdict/availability/verified_check.h"
#include "exporters/postgres-ha/verdict/availability/write_checks.h"

// The verdict on one data set: all members of all sites that share a system identifier. It passes each piece of
// evidence to the parts that need it, and combines their results in a snapshot, from which page/ renders everything.
//
//   Membership        which members exist, and what was last observed of each
//   Availability      whether any member accepts writes
//   WriteChecks       whether new sessions and commits work on a primary
//   DatabaseLimit     whether CONNECTION LIMIT 0 keeps the application out
//   FailoverHistory   which member leads, and what failovers and incidents lost
//   StuckStandbys     which lag and divergence an earlier process knew
//   UnlistedStandby   whether the only member should have a standby
//   DataWatch         whether the leader still has the data
//   VerifiedCheck     whether a login has ever worked
//   BlockedClients    whether other clients wait or fail all the same
//   ClientOutages     for how long they did
//   Routes            whether the ports that clients use lead to the right server
//   LoginPace         when each check may log in at a server
//   *Facts            what Patroni, HAProxy and etcd report
class DataSet final : public ServiceVerdict {
 public:
  using Evidence = ::Evidence;
  explicit DataSet(DataSetOptions options);
  void Configure(DataSetOptions options);  // a reload; what is known stays known

  // Passes the evidence through the Corroborator, and evaluates what that releases with Observe().
  void Step(Evidence evidence, const Now& now);
  void Observe(const Evidence& evidence, const Now& now);
  ClusterSnapshot Snapshot(const Now& now) const;

  Pace pace() const { return pace_; }
  int looks_revision() const { return looks_revision_; }
  int targets_revision() const { return members_.revision() + discovered_.revision() + backends_.revision(); }

  const DataSetOptions& options() const { return members_.options(); }
  const Membership& members() const { return members_; }
  const DiscoveredServers& discovered() const { return discovered_; }
  const Service& postgres() const { return availability_.service(); }
  const HaproxyFacts& haproxy() const { return haproxy_; }
  const BlockedClients& clients() const { return clients_; }
  const DataWatch& data() const { return data_; }
  bool ApplicationHasWorked() const { return application_.has_worked(); }
  const LoginPace& logins() const { return logins_; }
  Instant NextLogin(const LoginPace::Route& route, Instant last, Duration interval, Instant now) const;
  // Whether more polls of the member narrow any bounds: while the leader fails, and for a while after an outage.
  bool PollsFast(const MemberId& id, Instant now) const;
  // The longer interval of a single server. Absent while its checks fail, and for a while after a failed poll.
  std::optional<Duration> LoneInterval(Instant now) const;
  bool ComparesMembers() const { return members_.all().size() > 1; }
  const Backends& backends() const { return backends_; }
  const FailoverHistory& history() const { return history_; }
  // Whether the member answered by SQL a moment ago: then what runs SQL elsewhere will not hang.
  bool AnswersSql(const MemberId& id, Instant now) const;
  const CanaryFacts& canaries() const { return write_checks_.canaries; }
  const Routes& routes() const { return routes_; }
  LoginStall StallOf(const LoginPace::Route& route, Instant pending_since, Instant now) const;
  // Whether new sessions fail by another name of the member's server: then this one is to try, too.
  bool IsSecondOpinionWanted(const MemberId& id, Instant now) const;
  // Whether the configured database is the application's, and not merely one to log in to.
  bool NamesDatabase(const MemberId& id) const;
  const DatabaseLimit& limit() const { return limit_; }
  // What this new session means for the clients, who may or may not be exempt from the limit that it has met.
  Answer AnswerForClients(const CanaryLook& look, Instant now) const;
  // Why the application's database accepts no writes, as far as this new session shows, or null.
  const Cause* FaultOfDatabase(const MemberId& id, const CanaryLook& look, Instant now) const;
  bool WasDiskFull(const MemberId& id) const { return write_checks_.WasDiskFull(id); }
  // Whether the member's address may have moved while its session stayed open: Patroni does not list the member, and
  // another one leads to the same server.
  bool MayHaveMoved(const MemberId& id) const;
  // Where clients connect in order to write: the write port, or else the leader. Absent while that is down or unknown.
  std::optional<MemberAddress> AddressForClients(Instant now) const;

 private:
  void Observe(const Evidence& evidence, const SqlLook& look, const Now& now);
  void Observe(const Evidence& evidence, const PatroniLook& look, const Now& now);
  void Observe(const Evidence& evidence, const RouteLook& look, const Now& now);
  void Observe(const Evidence& evidence, const CanaryLook& look, const Now& now);
  void Observe(const Evidence& evidence, const ApplicationLook& look, const Now& now);
  void ObserveLimit(const MemberId& id, const std::optional<LimitLook>& look, Instant end);
  bool ServesExemptRole(const SqlLook& look, Instant now) const;
  void RecallMembers(const std::string& site, Instant now);
  void FinishRound(const Availability::RoundResult& round, Instant end, const Now& now);
  void ReportLostWrites();
  void PollFaster(Instant from);
  void AdaptPolls();
  void ConfigureChecks(const DataSetOptions& options);
  void UpdateDiscovered();
  void UpdateBackends(Instant now);
  void DropFormerMembers();
  const SiteOptions& LeadingSite() const;  // The site of the last leader, or else the first one.
  SiteSnapshot SnapshotOfSite(const SiteOptions& options, const Roles& roles, const Now& now) const;
  MemberSnapshot SnapshotOfMember(const MemberId& id, const Now& now) const;
  void ExplainOutage(Instant end, const Now& now);
  std::vector<const Service*> Services() const override;
  int DetailsRevision() const override;
  JsonObject SaveDetails(const Now& now) const override;
  void RestoreDetails(JsonView file, const Now& now) override;

  Corroborator corroborator_;
  Availability availability_;
  Routes routes_;
  ClientOutages client_outages_;
  LoginPace logins_;
  Membership members_;
  DiscoveredServers discovered_;
  DiscoveredServers expected_;  // Those of them that Patroni has listed, and that are not retired.
  WriteChecks write_checks_;
  DatabaseLimit limit_;
  BlockedClients clients_;
  FailoverHistory history_;
  StuckStandbys stuck_standbys_;
  UnlistedStandby unlisted_standby_;
  DataWatch data_;
  VerifiedCheck login_;
  std::optional<double> watched_since_unix_seconds_;
  PatroniFacts patroni_;
  HaproxyFacts haproxy_;
  Backends backends_;
  EtcdFacts etcd_;
  std::map<std::string, Seen<BlindLook>> blind_looks_;  // By eye.
  VerifiedCheck write_port_, application_, writable_database_;
  OutageExplanation outage_;
  std::optional<Instant> failover_ruled_out_since_;
  bool site_was_silent_ = false;
  Instant rerouting_until_, fast_until_, aftermath_until_, unsteady_until_;
  bool compared_members_ = false;
  int looks_revision_ = 0;
  Pace pace_ = Pace::kCalm;
};

using DataSetBoard = Board<DataSet>;
