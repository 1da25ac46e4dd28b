#include "exporters/postgres-ha/verdict/availability/availability.h"

#include "exporters/postgres-ha/causes.h"

#include <algorithm>
#include <utility>

namespace {

// Standbys may appear to follow a dead leader for this long.
constexpr Duration kDeadUpstreamTimeout = std::chrono::seconds(90);

ServiceOptions WriteServiceOptions(const DataSetOptions& options) {
  const Duration interval = options.sites.front().look_interval;
  return {.service = "postgres",
          .scope = options.name,
          .rto_objective_seconds = options.rto_objective_seconds,
          .rpo_objective_seconds = options.rpo_objective_seconds,
          .look_interval_seconds = Seconds(interval),
          .patience_seconds = Seconds(HoldsFor(interval, LongestLookDeadline(options))),
          .essence = "writable member",
          .outage_runbook = "PostgresNoLeader",
          .change_runbook = "PostgresFailover",
          .loss_runbook = "PostgresDataLost",
          .downtime_causes = {&cause::kFailsOften, &cause::kOftenDown}};
}

// Whether all members are standbys that receive WAL, from a stream or from an archive.
bool AllFollow(const Membership& members, Instant now) {
  auto follows = [&](const Members::value_type& item) {
    const Member& m = item.second;
    const bool recent = m.sql && now - m.poll.last.end < StaleAfter(*members.options().Site(item.first.site));
    return recent && m.sql->in_recovery && (m.MayHaveReceiver(now) || m.sql->archive_fed);
  };
  return !members.all().empty() && std::all_of(members.all().begin(), members.all().end(), follows);
}

// A name may stand for more servers than it has revealed, so only a configured address counts.
bool IsLoneMember(const Membership& members) {
  return members.all().size() == 1 && members.all().begin()->second.address.configured;
}

// A drop-in stands beside one server, whichever role that has, and its user cannot list the others.
bool IsDropIn(const Membership& members) {
  return IsLoneMember(members) && members.options().sites.front().probe.direct && members.lists().empty();
}

bool MayLead(const Membership& members, const MemberId& id, const Member& m) {
  return id.site == members.options().sites.front().name || m.writes.last_writable;
}

// Only members whose servers have the same start time can be aliases. Asking each member would take quadratic time.
bool MayHaveAliases(const Members& members) {
  std::vector<double> starts;
  starts.reserve(members.size());
  for (auto& [id, m] : members) starts.push_back(m.server.start_unix_seconds);
  std::ranges::sort(starts);
  return std::ranges::adjacent_find(starts) != starts.end();
}

// Whether SQL yields no information: the member has no address, or its last poll proved nothing.
bool IsOpaque(const Member& m) { return m.address.host.empty() || (m.sql && !m.poll.conclusive); }

// An opaque member is only known not to lead as of Patroni's last list, and the servers behind a name are only known as
// of its last lookup. The outage may have ended since.
Instant FailureProvenAt(const Membership& members, Instant round_begin, Instant now) {
  Instant proven = round_begin;
  for (auto& [id, m] : members.all()) {
    if (!MayLead(members, id, m) || m.server.foreign) continue;
    if (IsOpaque(m) && members.lists().IsLeader(id, m, now).IsNo())
      proven = std::min(proven, members.lists().PolledAt(id.site));
    const ServerName& name = members.NameOf(m);
    const bool may_have_moved = name.IsExpanded() && m.sql && MetBy(*m.sql) == PollOutcome::kSilent;
    if (may_have_moved) proven = std::min(proven, *name.resolved);
  }
  return proven;
}

std::optional<Instant> OldestPollOfFirstSite(const Membership& members) {
  std::optional<Instant> oldest;
  for (auto& [id, m] : members.all())
    if (id.site == members.options().sites.front().name && m.sql && (!oldest || m.poll.last.end < oldest))
      oldest = m.poll.last.end;
  return oldest;
}

}  // namespace

Availability::Availability(const DataSetOptions& options) : service_(WriteServiceOptions(options)) {}

void Availability::Configure(const DataSetOptions& options) {
  service_.Configure(WriteServiceOptions(options));
  anchors_reached_.clear();
  ports_to_unknown_primary_.clear();
  has_foreign_upstream_ = false;
}

void Availability::AdoptInterval(const DataSetOptions& options) { service_.Configure(WriteServiceOptions(options)); }

void Availability::ObserveContact(Instant poll_begin) {
  if (last_contact_ < poll_begin) last_contact_ = poll_begin;
}

void Availability::ObserveAnchor(const Evidence& evidence, bool reached) {
  anchors_reached_[evidence.eye] = reached;
  if (reached) ObserveContact(evidence.begin);
}

// A former primary in recovery is an outage until it streams from another server.
void Availability::ObserveRole(const Membership& members, Instant poll_end) {
  bool is_standby = false;
  if (IsDropIn(members)) {
    const Member& m = members.all().begin()->second;
    if (!m.Answers(poll_end)) return;
    is_standby = m.sql->in_recovery && (is_standby_ || service_.last_holder().empty() || m.MayHaveReceiver(poll_end));
  }
  if (std::exchange(is_standby_, is_standby) != is_standby) ++revision_;
}

// The conclusion is kept, because a broken stream or a restarted standby says nothing about the upstream server.
void Availability::ObserveUpstream(const Membership& members, Instant poll_end, const Now& now) {
  ObserveRole(members, poll_end);
  if (is_standby_) service_.LoseSight(now);
  if (!AllFollow(members, poll_end)) {
    all_follow_since_.reset();
    return;
  }
  if (!all_follow_since_) all_follow_since_ = poll_end;
  if (IsLoneMember(members) || poll_end - *all_follow_since_ >= kDeadUpstreamTimeout) has_foreign_upstream_ = true;
  // While a standby starts, nothing tells it from a primary that is down.
  if (has_foreign_upstream_ && LeadsElsewhere(members, poll_end)) service_.LoseSight(now);
}

bool Availability::LeadsElsewhere(const Membership& members, Instant now) const {
  const std::vector<SiteOptions>& sites = members.options().sites;
  if (sites.size() > 1) return false;
  if (members.lists().IsStandbyCluster(sites.front().name)) return true;
  if (IsDropIn(members)) return is_standby_;
  const bool never_led = service_.last_holder().empty();
  return never_led && (AllFollow(members, now) || (has_foreign_upstream_ && members.lists().empty()));
}

// An opaque member may be the leader, and then no outage can be proven, unless Patroni reports that it is not.
std::set<std::string> Availability::PossibleLeaders(const Membership& members, const MemberId& leader,
                                                    Instant now) const {
  if (LeadsElsewhere(members, now)) return {};
  std::set<std::string> eyes = ports_to_unknown_primary_;
  const bool may_have_aliases = MayHaveAliases(members.all());
  for (auto& [id, m] : members.all()) {
    const Tri reported_leader = members.lists().IsLeader(id, m, now);
    const bool may_lead = MayLead(members, id, m) || reported_leader.IsYes();
    const bool ruled_out = IsOpaque(m) && reported_leader.IsNo();
    const bool is_alias = may_have_aliases && members.IsAlias(id, now);
    const bool is_retired = m.stop.shut_down && members.IsRetired(id, leader, now);
    if (may_lead && !ruled_out && !m.server.foreign && !is_alias && !is_retired)
      eyes.insert(eyes.end(), PostgresEyeName(id));
  }
  return eyes;
}

Result Availability::Classify(const Membership& members, const MemberId& id) const {
  const Member& m = members.all().at(id);
  const ServerName& name = members.NameOf(m);
  const bool found_by_name = !m.address.server_name.empty();
  // The leader may be at another address of the name, or at one that the resolver does not reveal.
  if (m.address.configured && name.has_unidentified_server && m.sql->in_recovery) return Result::kVoid;
  if (found_by_name && name.lookup_fails && MetBy(*m.sql) == PollOutcome::kSilent) return Result::kVoid;
  // Without pg_monitor, only the activity shows whether a standby follows a leader, and the first poll lacks it.
  const bool may_follow = m.sql->in_recovery && m.activity.Last() == nullptr && service_.last_holder().empty();
  if (may_follow && IsLoneMember(members)) return Result::kVoid;
  // A missing route is a local error, unless another host has been reached since.
  const bool network_works = m.poll.no_network_since && last_contact_ > m.poll.no_network_since;
  // An open outage may come from the state file. The earlier process proved that the addresses work from this host.
  // Patroni's report on a member stands until a newer list replaces it, because a silent Patroni proves nothing.
  // A new server behind a name is as reachable as the leader was.
  const auto has_led = [](auto& item) { return item.second.writes.last_writable.has_value(); };
  const bool reached = m.address.reached || (found_by_name && std::ranges::any_of(members.all(), has_led));
  const Known known{.reached = reached || service_.open_outage(),
                    .called_healthy = !members.lists().IsRunning(id, m).IsNo()};
  return ::Classify(network_works ? PollOutcome::kSilent : MetBy(*m.sql), known);
}

Availability::RoundResult Availability::ObserveMember(const Membership& members, const MemberId& leader,
                                                      const MemberId& id, Result result,
                                                      const std::optional<WriteTrouble>& trouble, const Now& now) {
  const Member& member = members.all().at(id);
  const Look poll{PostgresEyeName(id), member.poll.last.begin, member.poll.last.end};
  Attempt attempt = AttemptBy(result, *member.sql, poll);
  const bool fails_clients = result == Result::kOk && trouble;
  if (fails_clients) {
    attempt.result = Result::kFail;
    attempt.begin = std::min(poll.begin, trouble->last_failure);
    attempt.last_ok = trouble->last_ok.value_or(Instant::min());
  }
  round_.SetCandidates(PossibleLeaders(members, leader, poll.end));
  RoundResult changes;
  if (auto round = round_.Add(poll.eye, attempt, poll.begin)) {
    // A failure of the exporter's own path does not prove that the member was down. A failure of the port does.
    if (!member.sql->direct_path_error.empty() && write_port_failed_)
      round->failed_begin = std::min(round->failed_begin, *write_port_failed_);
    changes = Conclude(members, *round, poll.end, now);
  }
  if (fails_clients) service_.Attempted({Result::kUnlikely, *trouble->since, *trouble->since}, now);
  return changes;
}

// A write port may lead to a primary to which no member's address leads. That is enough for clients, so the port then
// counts as a possible leader.
Availability::RoundResult Availability::ObserveWritePort(const Membership& members, const MemberId& leader,
                                                         const Look& poll, const SqlLook& landed,
                                                         bool accepts_new_sessions, const Now& now) {
  if (!landed.Writable()) write_port_failed_ = poll.begin;
  const bool reached_member = std::any_of(members.all().begin(), members.all().end(), [&](auto& item) {
    return item.second.Answers(poll.end) && ServerOf(*item.second.sql) == ServerOf(landed);
  });
  const bool writable =
      MetBy(landed) == PollOutcome::kWorking && !members.identity().IsForeign(landed.system_identifier);
  if (reached_member)
    ports_to_unknown_primary_.erase(poll.eye);
  else if (writable)
    ports_to_unknown_primary_.insert(poll.eye);
  if (!ports_to_unknown_primary_.contains(poll.eye)) return std::nullopt;

  Result result = ::Classify(MetBy(landed), {.reached = true});
  if (writable && !accepts_new_sessions) result = Result::kFail;
  round_.SetCandidates(PossibleLeaders(members, leader, poll.end));
  auto round = round_.Add(poll.eye, AttemptBy(result, landed, poll));
  if (!round) return std::nullopt;
  round->failed_begin = write_port_failed_.value_or(Instant::max());
  const RoundResult changes = Conclude(members, *round, poll.end, now);
  if (result == Result::kOk && members.LandedOn(landed).member != service_.holder())
    service_.Hold("");  // It may be any server.
  return changes;
}

// If the leader rejects the exporter, Patroni's report is the only information. It dates a later failure, and it ends
// an outage whose end the exporter cannot see.
void Availability::ObservePatroni(const Membership& members, PollTime time, const Now& now) {
  bool leader_is_opaque = LeadsElsewhere(members, time.end);
  for (auto& [id, m] : members.all()) {
    const bool rejects_exporter = IsOpaque(m) && (m.address.host.empty() || m.address.reached);
    if (!rejects_exporter || m.server.foreign || !members.lists().IsLeader(id, m, time.end).IsYes()) continue;
    service_.Attempted({Result::kLikely, time.begin, time.end}, now);
    leader_is_opaque = true;
  }
  if (leader_is_opaque) service_.LoseSight(now);
}

// Whether nothing has responded, not even the anchors. The fault is then on the exporter's side.
bool Availability::IsCutOff(Instant since) const {
  return !anchors_reached_.empty() && last_contact_ < since &&
         std::none_of(anchors_reached_.begin(), anchors_reached_.end(), [](auto& anchor) { return anchor.second; });
}

Availability::RoundResult Availability::Conclude(const Membership& members, Attempt round, Instant poll_end,
                                                 const Now& now) {
  if (round.result == Result::kFail) {
    round.begin = FailureProvenAt(members, round.begin, poll_end);
    if (IsCutOff(round.begin)) return std::nullopt;
  }
  // Outages that follow each other, as in a crash loop, are one. The stray timeouts of a busy server add up to nothing.
  if (round.result != Result::kFail || service_.open_outage()) round = window_.Merge(round);
  const OutageWatch::Event event = service_.Attempted(round, now);
  if (event.opened) service_.Hold("");
  if (auto oldest = OldestPollOfFirstSite(members)) service_.Looked(*oldest);
  return event;
}
