#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>

#include "common/verdict/failure_window.h"
#include "common/verdict/service.h"
#include "exporters/postgres-ha/verdict/availability/canary_facts.h"
#include "exporters/postgres-ha/verdict/members/membership.h"

// Decides whether any member accepts writes, and records the outages in the service "postgres".
//
// One writable member proves that the service is up. An outage needs a failed poll of every member that could be the
// leader. This class keeps a fault on the exporter's side from counting as an outage, and from hiding one.
class Availability {
 public:
  // What a completed poll round changed. Absent if the evidence did not complete a round.
  using RoundResult = std::optional<OutageWatch::Event>;

  explicit Availability(const DataSetOptions& options);
  void Configure(const DataSetOptions& options);
  void AdoptInterval(const DataSetOptions& options);  // Unlike Configure(), it forgets nothing.

  // Any response proves that the exporter's own network worked when its poll began.
  void ObserveContact(Instant poll_begin);
  void ObserveAnchor(const Evidence& evidence, bool reached);
  // Tracks whether all members follow a primary that is not configured. Call it after each SQL poll.
  void ObserveUpstream(const Membership& members, Instant poll_end, const Now& now);
  // Evaluates the last SQL poll of a member, for which Classify() returned `result`.
  RoundResult ObserveMember(const Membership& members, const MemberId& leader, const MemberId& id, Result result,
                            const std::optional<WriteTrouble>& trouble, const Now& now);
  // Evaluates the open session through a write port. `accepts_new_sessions` is the state of that port.
  RoundResult ObserveWritePort(const Membership& members, const MemberId& leader, const Look& poll,
                               const SqlLook& landed, bool accepts_new_sessions, const Now& now);
  void ObservePatroni(const Membership& members, PollTime time, const Now& now);

  // What the last SQL poll of a member proves about that member.
  Result Classify(const Membership& members, const MemberId& id) const;
  // Whether the primary is outside the configuration, as when only a standby site is monitored.
  bool LeadsElsewhere(const Membership& members, Instant now) const;
  // Whether the only server of a drop-in is a standby by design. It is saved, because a standby that is down or
  // disconnected does not show it.
  bool is_standby() const { return is_standby_; }
  void RestoreIsStandby(bool is_standby) { is_standby_ = is_standby; }
  int revision() const { return revision_; }  // Grows when is_standby() changes.

  Service& service() { return service_; }
  const Service& service() const { return service_; }

 private:
  void ObserveRole(const Membership& members, Instant poll_end);
  std::set<std::string> PossibleLeaders(const Membership& members, const MemberId& leader, Instant now) const;
  bool IsCutOff(Instant since) const;
  RoundResult Conclude(const Membership& members, Attempt round, Instant poll_end, const Now& now);

  Service service_;
  Sweep round_;
  FailureWindow window_;
  // The eyes of the write ports that last reached a writable server to which no member's address leads.
  std::set<std::string> ports_to_unknown_primary_;
  std::optional<Instant> write_port_failed_;  // The start of the last poll of a write port that found no primary.
  std::map<std::string, bool> anchors_reached_;
  std::optional<Instant> last_contact_;
  std::optional<Instant> all_follow_since_;
  bool has_foreign_upstream_ = false;  // All members have followed for too long to be following a dead leader.
  bool is_standby_ = false;
  int revision_ = 0;
};
