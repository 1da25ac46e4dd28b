#include "exporters/postgres-ha/verdict/verdict.h"

#include <algorithm>
#include <utility>

#include "exporters/postgres-ha/verdict/diagnosis/takeover.h"

namespace {

// After an edge everything is looked at faster, for long enough to see the end of most failovers.
constexpr Duration kFastFor = std::chrono::seconds(120);

SqlLook PollOfLostAddress() {
  SqlLook look;
  look.answer = Answer::kUnreachable;
  look.error = "its address was reassigned";
  return look;
}

}  // namespace

DataSet::DataSet(DataSetOptions options) : availability_(options), routes_(options), client_outages_(options) {
  clients_.Configure(options);
  ConfigureChecks(options);
  members_.Configure(std::move(options));
  UpdateBackends(Instant());
}

void DataSet::Configure(DataSetOptions options) {
  if (options.sites.front().connection.database != members_.options().sites.front().connection.database) limit_.Forget();
  availability_.Configure(options);
  routes_.Configure(options);
  client_outages_.Configure(options);
  patroni_.KeepOnlySitesOf(options);
  history_.KeepOnlySitesOf(options);
  clients_.Configure(options);
  ConfigureChecks(options);
  for (auto& removed : members_.Configure(std::move(options))) history_.Forget(removed);
  UpdateDiscovered();
  DropFormerMembers();
  UpdateBackends(Instant());  // The last responses of the HAProxies count, however old they are.
}

void DataSet::ConfigureChecks(const DataSetOptions& options) {
  const auto login_of = [](const ConnectionOptions& login) { return login.user + "/" + login.database + " "; };
  std::string ports;
  for (auto& site : options.sites)
    for (auto& route : site.routes)
      if (route.kind == RouteKind::kReadWrite) ports += login_of(site.connection) + ToText({route.host, route.port}) + " ";
  write_port_.Configure(ports);
  login_.Configure(login_of(options.sites.front().connection));
  writable_database_.Configure("database " + options.sites.front().connection.database);
  data_.Configure(options);
  if (auto& check = options.application)
    application_.Configure(login_of(check->connection) + (check->writes ? "rw " : "ro ") + check->statement);
}

// Containers get a new name whenever they are recreated, so no record may outlive its member.
void DataSet::DropFormerMembers() {
  write_checks_.canaries.KeepOnly(members_.all());
  write_checks_.commit_waits.KeepOnly(members_.all());
  routes_.KeepOnly(members_.all());
  logins_.KeepOnly(members_.all());
}

void DataSet::UpdateDiscovered() {
  Instant last_poll;
  for (auto& [id, member] : members_.all()) last_poll = std::max(last_poll, member.poll.last.end);
  auto servers = members_.Discovered(last_poll);
  discovered_.Set(servers);
  std::erase_if(servers, [&](auto& server) {
    const MemberId id{server.group, server.name};
    return !members_.all().at(id).address.server_name.empty() || members_.IsRetired(id, history_.leader(), last_poll);
  });
  expected_.Set(std::move(servers));
}

void DataSet::UpdateBackends(Instant now) {
  backends_.Update(options(), members_.all(), haproxy_.Status(options(), members_.all(), {}, now));
}

void DataSet::Step(Evidence evidence, const Now& now) {
  for (const Evidence& ready : corroborator_.Add(std::move(evidence))) Observe(ready, now);
}

void DataSet::Observe(const Evidence& e, const Now& now) {
  const std::string& site = e.member.site;
  if (!site.empty() && !options().Site(site)) return;  // a reload took it away
  if (!watched_since_unix_seconds_) watched_since_unix_seconds_ = now.Unix(e.begin);
  data_.ApplyAcceptance(now);
  const int members_revision = members_.revision();
  CanaryFacts& canaries = write_checks_.canaries;
  if (auto* sql = std::get_if<SqlLook>(&e.seen)) Observe(e, *sql, now);
  if (auto* patroni = std::get_if<PatroniLook>(&e.seen)) Observe(e, *patroni, now);
  if (auto* route = std::get_if<RouteLook>(&e.seen)) Observe(e, *route, now);
  if (auto* anchor = std::get_if<AnchorLook>(&e.seen)) availability_.ObserveAnchor(e, anchor->reached);
  if (auto* canary = std::get_if<CanaryLook>(&e.seen)) Observe(e, *canary, now);
  // A commit may still have been pending when its member was removed.
  if (auto* beat = std::get_if<HeartbeatLook>(&e.seen); beat && members_.all().contains(e.member)) {
    canaries.Step(e.member, *beat, e.begin, e.end);
    logins_.ObserveHeartbeat(e.member, *beat);
    history_.IgnoreHeartbeats(e.member, beat->transactions);
  }
  if (auto* haproxy = std::get_if<HaproxyLook>(&e.seen)) {
    haproxy_.Step(site, *haproxy, e.end);
    if (auto* polled = options().Site(site)) haproxy_.Recognise(*polled, haproxy->name, members_.all());
  }
  if (auto* etcd = std::get_if<EtcdLook>(&e.seen)) {
    etcd_.Step(site, *etcd, e.end);
    const EtcdHealth health = etcd_.HealthOf(members_.SitesOfCluster(LeadingSite().name), now);
    if (!health.all.empty()) history_.ObserveStore(FailoverHistory::StoreObserver::kExporter, health.quorum == true, e.end);
  }
  if (auto* store = std::get_if<StoreLook>(&e.seen)) etcd_.Step(*store, e.end);
  if (auto* dcs = std::get_if<DcsLook>(&e.seen)) history_.ObserveLock(site, *dcs, e.end, availability_.service());
  if (auto* pooler = std::get_if<PoolerLook>(&e.seen)) clients_.Observe(*pooler, {e.begin, e.end});
  if (auto* backend = std::get_if<BackendLook>(&e.seen))
    backends_.Observe(*backend, members_.LandedOn(backend->landed), e.end);
  if (auto* application = std::get_if<ApplicationLook>(&e.seen)) Observe(e, *application, now);
  if (auto* size = std::get_if<SizeLook>(&e.seen)) data_.ObserveCount(*size, now);
  std::erase_if(blind_looks_, [&](auto& item) { return item.first == e.eye || !item.second.At(e.end); });
  if (auto* blind = std::get_if<BlindLook>(&e.seen)) {
    blind_looks_[e.eye].See(*blind, e.end, HoldsFor(kEtcdInterval, LongestLookDeadline(options())));
    if (blind->hides_members) RecallMembers(site, e.end);
  }
  if (auto* name = std::get_if<NameLook>(&e.seen))
    for (auto& removed : members_.ObserveName(*name, {e.begin, e.end})) history_.Forget(removed);
  ReportLostWrites();
  history_.Expire(e.end);
  for (auto& removed : members_.Expire(history_.leader(), e.end)) history_.Forget(removed);
  if (members_.revision() != members_revision) {
    UpdateDiscovered();
    DropFormerMembers();
  }
  if (std::holds_alternative<HaproxyLook>(e.seen) || members_.revision() != members_revision) UpdateBackends(e.end);
  discovered_.Expire(e.end);
  expected_.Expire(e.end);
  pace_ = e.end < fast_until_ ? Pace::kFast : Pace::kCalm;
  AdaptPolls();
}

void DataSet::ReportLostWrites() {
  for (const FailoverFact& change : postgres().failovers()) data_.ObserveLostWrites(change.unix_seconds, change.loss);
  for (const char* kind : {"split_brain", "timeline_regression"}) {
    const Incident& incident = history_.incidents().by_kind().at(kind);
    data_.ObserveLostWrites(incident.unix_seconds, incident.loss);
  }
}

// The eyes are woken when a standby appears, because they would sleep for the intervals of a single server.
void DataSet::AdaptPolls() {
  if (std::exchange(compared_members_, ComparesMembers()) != ComparesMembers()) ++looks_revision_;
  if (!members_.AdaptPolls()) return;
  availability_.AdoptInterval(options());
  routes_.Configure(options());
  client_outages_.Configure(options());
  ++looks_revision_;
}

void DataSet::Observe(const Evidence& e, const SqlLook& polled, const Now& now) {
  if (!members_.Describes(e.member, polled)) return;
  SqlLook look = members_.IsStranger(e.member, polled) ? PollOfLostAddress() : polled;
  const auto [former_id, id] = members_.Identify(e.member, look, e.end);
  if (former_id != id) history_.Rename(former_id, id);
  if (e.member != id) history_.Forget(e.member);
  const Member& member = members_.all().at(id);
  if (ServesExemptRole(look, e.end)) look.read_only = false;
  look.read_only |= look.hides_read_only && patroni_.IsReadOnly(id.site, now);
  const std::string database = look.uses_fallback ? kFallbackDatabase : options().Site(id.site)->connection.database;
  const PollTime time{e.begin, e.end};
  const Member before = member;
  const bool renames_leader = former_id != id && history_.leader() == id;
  const std::string last_leader = renames_leader ? LabelOf(members_.all(), id) : postgres().last_holder();
  const auto change = members_.ObserveSql(id, look, time, last_leader);
  if (change != ClusterIdentity::Change::kNone) history_.Reset(change);
  logins_.ObservePoll(id, look, e.end);
  if (!member.server.foreign) ObserveLimit(id, look.limit, e.end);
  if (ReachedHost(look)) availability_.ObserveContact(e.begin);
  availability_.ObserveUpstream(members_, e.end, now);

  write_checks_.commit_waits.Observe(id, look, history_.wal().written, time);
  if (look.answer == Answer::kAnswered) write_checks_.ObservePoll(members_, id, postgres().open_outage().has_value(), e.end);
  const auto trouble = look.answer == Answer::kAnswered ? write_checks_.TroubleOf(members_, id, e.end) : std::nullopt;
  members_.SetTrouble(id, trouble ? trouble->cause : nullptr);

  if (member.server.foreign || members_.IsAlias(id, e.end)) {
    history_.Forget(id);
  } else if (look.Writable() && !members_.identity().decided()) {
    // The member may be the leader or a foreign server, so it proves neither that writes work nor that they fail.
    history_.Forget(id);
    availability_.service().LoseSight(now);
  } else {
    if (look.activity) clients_.Observe(id, LabelOf(members_.all(), id), look, time);
    const Result result = availability_.Classify(members_, id);
    members_.SetConclusive(id, result != Result::kVoid);
    FinishRound(availability_.ObserveMember(members_, history_.leader(), id, result, trouble, now), e.end, now);
    if (history_.ObserveSql(members_, id, before, availability_.service(), now) && !availability_.is_standby()) {
      PollFaster(e.end);
      if (look.Writable()) logins_.ObserveNewLeader(e.end);
      rerouting_until_ = e.end + kFastFor;
    }
    if (look.Writable() && id == history_.leader()) {
      ReportLostWrites();
      data_.Observe(members_.all(), id, database, now);
      stuck_standbys_.Observe(members_.all(), history_, e.end);
      if (look.activity) unlisted_standby_.Observe(members_, *look.activity, now);
    }
  }
  if (LabelOf(members_.all(), id) == postgres().last_holder()) {
    if (look.answer == Answer::kAnswered) login_.Succeeded();
    data_.ObserveLogin(look, database, now);
  }
  history_.IgnoreHeartbeats(id, look.heartbeats);
  const Service* write_port = routes_.service(RouteKind::kReadWrite);
  const bool is_up = postgres().state() == OutageWatch::State::kUp && postgres().Known(now);
  if (!is_up || (write_port && write_port->open_outage())) clients_.SkipApplication();
}

// The setting also fences a former leader. Once another server has taken over, an exempt role does not make it one again.
bool DataSet::ServesExemptRole(const SqlLook& look, Instant now) const {
  const auto leads = [&](auto& item) {
    const Member& m = item.second;
    return m.Answers(now) && m.Writable() && !m.server.foreign && ServerOf(*m.sql) != ServerOf(look) &&
           m.sql->timeline >= look.timeline;
  };
  const bool is_outdated = look.timeline && *look.timeline < history_.timeline();
  return look.read_only && !look.exempt_role.empty() && !is_outdated && std::ranges::none_of(members_.all(), leads);
}

// A standby has the leader's limit, only later.
void DataSet::ObserveLimit(const MemberId& id, const std::optional<LimitLook>& look, Instant end) {
  if (id != history_.leader() && !history_.leader().name.empty()) return;
  if (!NamesDatabase(id)) return limit_.Forget();
  const bool was_zero = limit_.is_zero();
  if (look) limit_.Observe(*look, end);
  if (limit_.is_zero() != was_zero) ++looks_revision_;  // The test login must confirm it at once.
}

void DataSet::Observe(const Evidence& e, const ApplicationLook& look, const Now& now) {
  clients_.Observe(look, {e.begin, e.end});
  if (look.result == ApplicationLook::Result::kWorks) {
    application_.Succeeded();
    const auto& check = options().application;
    if (check && check->connection.database == LeadingSite().connection.database) limit_.ObserveLogin(e.begin);
  }
  if (auto login = routes_.ConfirmedBy(look, {e.begin, e.end})) Observe(*login, std::get<RouteLook>(login->seen), now);
}

void DataSet::Observe(const Evidence& e, const CanaryLook& met, const Now& now) {
  CanaryFacts& canaries = write_checks_.canaries;
  ObserveLimit(e.member, met.limit, e.end);
  CanaryLook look = met;
  look.answer = AnswerForClients(met, e.end);
  const bool beside_poll = AnswersSql(e.member, e.end) && !members_.all().at(e.member).sql->yields_to_pool;
  canaries.Step(e.member, look, e.begin, e.end, beside_poll);
  logins_.ObserveCanary(e.member, look.answer, e.end);
  clients_.ObserveLogin(e.member, look.answer, look.error, e.end);
  for (auto& other : members_.OtherNames(e.member)) canaries.HearOfSession(other, e.eye, look.answer, e.begin);
  const Cause* fault = FaultOfDatabase(e.member, look, e.end);
  const bool admits_clients = limit_.is_zero() ? limit_.admits_clients() || (look.limit && look.limit->is_superuser == false)
                                               : look.answer == Answer::kAnswered;
  if (fault != nullptr || admits_clients) canaries.StepDatabase(e.member, fault, e.begin, e.end);
  if (e.member != history_.leader()) return;
  if (look.read_only_by == ReadOnlyBy::kNothing) writable_database_.Succeeded();
  if (!look.error.empty()) data_.ObserveFailedCount(LeadingSite().connection.database, look.error, now);
}

// Most users connect to `postgres` and `template1` only because they are always there.
bool DataSet::NamesDatabase(const MemberId& id) const {
  const SiteOptions* site = options().Site(id.site);
  if (site == nullptr) return false;
  const std::string& name = site->connection.database;
  return !name.empty() && name != "template1" && (name != kFallbackDatabase || data_.IsDeclared(name));
}

Answer DataSet::AnswerForClients(const CanaryLook& look, Instant now) const {
  if (!look.meets_limit || !limit_.is_zero()) return look.answer;
  return limit_.IsClosed(now) ? Answer::kFailing : Answer::kLimited;
}

// The polls report a read-only server, unless a setting of the fallback hides it from them.
const Cause* DataSet::FaultOfDatabase(const MemberId& id, const CanaryLook& look, Instant now) const {
  const auto member = members_.all().find(id);
  if (member == members_.all().end() || !member->second.Writable() || !NamesDatabase(id)) return nullptr;
  // A pooler may also admit an ordinary role, to a session that it had opened before.
  const bool limit_applies = look.meets_limit || (look.limit && look.limit->is_superuser == true);
  if (limit_applies && limit_.IsClosed(now)) return &cause::kDatabaseClosed;
  if (!look.damage.empty()) return &cause::kDatabaseDamaged;
  if (look.answer != Answer::kAnswered || !look.exempt_role.empty()) return nullptr;
  if (look.read_only_by == ReadOnlyBy::kUnknown && canaries().FaultOfDatabase(id) == &cause::kReadOnly)
    return &cause::kReadOnly;
  const bool has_become_read_only = look.read_only_by == ReadOnlyBy::kDatabase && writable_database_.has_worked();
  return has_become_read_only || look.read_only_by == ReadOnlyBy::kServer ? &cause::kReadOnly : nullptr;
}

void DataSet::Observe(const Evidence& e, const PatroniLook& look, const Now& now) {
  const PollTime time{e.begin, e.end};
  if (look.alive) availability_.ObserveContact(e.begin);
  patroni_.ObserveContact(e.member.site, look, e.end);
  if (look.alive && e.member == history_.leader())
    history_.ObserveStore(FailoverHistory::StoreObserver::kPatroni, look.has_cluster, e.end);
  if (look.history) history_.ObserveHistory(*look.history, availability_.service());
  for (auto& removed : members_.ObserveAnnouncements(e.member.site, look)) history_.Forget(removed);
  const auto by_site = members_.SplitBySite(e.member.site, look);
  for (auto& [site, part] : by_site) patroni_.Step(site == e.member.site ? e.member : MemberId{site, ""}, part, e.end);
  for (auto& [from, to] : members_.ObservePatroni(e.member.site, by_site, time)) history_.Rename(from, to);
  availability_.ObservePatroni(members_, time, now);
  UpdateDiscovered();
  RecallMembers(e.member.site, e.end);
}

// Patroni is polled first, because it may know newer addresses than the state file.
void DataSet::RecallMembers(const std::string& site, Instant now) {
  for (auto& server : expected_.all())
    if (server.group == site) members_.Recall(server, now);
}

void DataSet::Observe(const Evidence& e, const RouteLook& polled, const Now& now) {
  const Landing landed_on = members_.LandedOn(polled.landed);
  const MemberId landed = IdOf(members_.all(), options(), landed_on.member);
  RouteLook look = routes_.Judge(e.member.site, polled, e.end);
  if (ServesExemptRole(look.landed, e.end)) look.landed.read_only = false;
  if (look.fresh) write_checks_.canaries.HearOfSession(landed, e.eye, look.landed.answer, e.begin);
  if (write_checks_.TroubleOf(members_, landed, e.end)) look.landed.commits_hang = true;
  const bool is_used = e.member.site == LeadingSite().name || LeadingSite().routes.empty();
  if (look.fresh && look.route == RouteKind::kReadWrite && is_used)
    clients_.ObserveLogin(BlockedClients::kWritePort, look.landed.answer, look.landed.error, e.end);
  if (look.fresh && look.route == RouteKind::kReadWrite && look.landed.Writable()) write_port_.Succeeded();
  const Service* write_port = routes_.service(RouteKind::kReadWrite);
  if (write_port && look.route == RouteKind::kReadWrite && !look.fresh) {
    const bool open = write_port->state() != OutageWatch::State::kDown;
    FinishRound(availability_.ObserveWritePort(members_, history_.leader(), e, look.landed, open, now), e.end, now);
  }
  const LoginPace::Route route{e.member.site, look.route};
  routes_.ObserveReadPort(e.member.site, look, members_.all(), LeadingSite().name);
  if (routes_.Step(e, look, landed_on, LeadingSite().name, now, logins_.IsMerelySlow(route, e.end))) PollFaster(e.end);
  if (const Service* port = routes_.service(look.route))
    logins_.ObserveRoute(route, look, landed, routes_.Works(e.member.site, look), port->open_outage().has_value(), {e.begin, e.end});
}

Instant DataSet::NextLogin(const LoginPace::Route& route, Instant last, Duration interval, Instant now) const {
  LoginPace::Situation situation{.interval = interval, .has_changed = pace_ == Pace::kFast};
  if (postgres().open_outage()) situation.failed_leader = history_.leader();
  return logins_.NextLogin(route, last, situation, now);
}

// A route may send its open session to a server that responds, and a new one to a server that is frozen.
LoginStall DataSet::StallOf(const LoginPace::Route& route, Instant pending_since, Instant now) const {
  const auto is_frozen = [](auto& item) { return item.second.sql && item.second.sql->answer == Answer::kTimeout; };
  const bool kept_responds = routes_.Kept(route.first, route.second).right_since < pending_since;
  if (kept_responds && std::ranges::none_of(members_.all(), is_frozen)) return LoginStall::kAtServer;
  return now < rerouting_until_ ? LoginStall::kMayHaveMoved : LoginStall::kUnknown;
}

void DataSet::FinishRound(const Availability::RoundResult& round, Instant end, const Now& now) {
  if (!round) return;
  if (round->opened || round->closed || round->short_failure) {
    PollFaster(end);
    unsteady_until_ = end + kFastFor;
  }
  if (round->opened || round->closed) aftermath_until_ = end + kFastFor;
  if (round->opened) outage_.Clear();
  if (postgres().open_outage())
    ExplainOutage(end, now);
  else
    failover_ruled_out_since_.reset();
  const Service* write_port = routes_.service(RouteKind::kReadWrite);
  if (postgres().open_outage() || (write_port && write_port->open_outage()))
    client_outages_.ObserveOtherOutage(end, now);
  else if (postgres().Summary(now).up == true)
    client_outages_.Observe(clients_.Status(end).blockages, clients_.AwaitsApplication(), end, now);
}

void DataSet::ExplainOutage(Instant end, const Now& now) {
  ClusterSnapshot cluster = Snapshot(now);
  cluster.data = {};  // An earlier loss explains no outage.
  // The servers of a site that boots respond one after the other.
  const bool is_silent = IsSilent(cluster, cluster.leading_site());
  const bool site_returns = std::exchange(site_was_silent_, is_silent) && !is_silent;
  if (site_returns || !IsFailoverRuledOut(cluster))
    failover_ruled_out_since_.reset();
  else if (!failover_ruled_out_since_)
    failover_ruled_out_since_ = end;
  const Causes causes = CausesOf(cluster);
  outage_.Update(causes, cluster.IsSingleServer());
  if (outage_.causes().empty() || causes.empty() || causes.front().cause == &cause::kWritesResume) return;
  const Found first = Quoting(causes.front());
  availability_.service().Explain(now.Unix(end), (first.who.empty() ? "" : first.who + ": ") + std::string(first.is()),
                                  first.cause);
}

void DataSet::PollFaster(Instant from) {
  // A trouble that lasts does not keep the pace up: only its edges do.
  if (postgres().open_outage() && from - postgres().open_outage()->first_fail > kFastFor) return;
  fast_until_ = std::max(fast_until_, from + kFastFor);
}

bool DataSet::PollsFast(const MemberId& id, Instant now) const {
  const auto leader = members_.all().find(history_.leader());
  const bool leader_works = leader != members_.all().end() && leader->second.TakesWrites();
  const bool is_overloaded = logins_.IsSlow(id, now) || logins_.IsSeenFull(history_.leader(), now);
  return pace_ == Pace::kFast && (!leader_works || now < aftermath_until_) && !is_overloaded;
}

std::optional<Duration> DataSet::LoneInterval(Instant now) const {
  if (!members_.IsAlone() || now < unsteady_until_) return std::nullopt;
  const auto& [id, member] = *members_.all().begin();
  const bool works = member.Answers(now) && (member.sql->in_recovery || member.TakesWrites());
  return works && !write_checks_.canaries.Fails(id, now) ? options().lone_interval : std::nullopt;
}

const SiteOptions& DataSet::LeadingSite() const {
  const SiteOptions* site = options().Site(history_.leader().site);
  if (site == nullptr && !postgres().last_holder().empty())  // The state file names it.
    site = options().Site(IdOf(members_.all(), options(), postgres().last_holder()).site);
  return site ? *site : options().sites.front();
}

bool DataSet::AnswersSql(const MemberId& id, Instant now) const {
  auto found = members_.all().find(id);
  return found != members_.all().end() && found->second.Answers(now);
}

bool DataSet::IsSecondOpinionWanted(const MemberId& id, Instant now) const {
  return std::ranges::any_of(members_.OtherNames(id), [&](auto& name) { return write_checks_.canaries.Fails(name, now); });
}

bool DataSet::MayHaveMoved(const MemberId& id) const {
  return !members_.OtherNames(id).empty() && !members_.all().at(id).patroni.entry;
}

std::optional<MemberAddress> DataSet::AddressForClients(Instant now) const {
  if (postgres().state() == OutageWatch::State::kDown || !AnswersSql(history_.leader(), now)) return std::nullopt;
  std::optional<MemberAddress> port;
  for (auto& site : options().sites)
    for (auto& route : site.routes)
      if (route.kind == RouteKind::kReadWrite && (!port || &site == &LeadingSite())) port = MemberAddress{route.host, route.port};
  if (port) return routes_.service(RouteKind::kReadWrite)->state() == OutageWatch::State::kDown ? std::nullopt : port;
  const Member& leader = members_.all().at(history_.leader());
  if (!leader.sql->direct_path_error.empty()) return std::nullopt;
  return leader.address;
}

int DataSet::DetailsRevision() const {
  return history_.incidents().revision() + outage_.revision() + members_.identity().revision() + discovered_.revision() +
         expected_.revision() + members_.names().revision() + write_port_.revision() + application_.revision() +
         data_.revision() + login_.revision() + clients_.revision() + stuck_standbys_.revision() +
         unlisted_standby_.revision() + availability_.revision() + writable_database_.revision() +
         write_checks_.revision() + limit_.revision();
}

JsonObject DataSet::SaveDetails(const Now& now) const {
  const JsonObject login = {{"verified", login_.Save()}};
  return {{"system_identifier", members_.identity().Confirmed()}, {"discovered", discovered_.Save(now)},
          {"identifier_has_led", members_.identity().has_led()}, {"names_of_several", members_.names().Save()},
          {"verified_write_port", write_port_.Save()}, {"verified_application", application_.Save()},
          {"leader_timeline", history_.Save()}, {"expected", expected_.Save(now)},
          {"data", data_.Save()}, {"login", login}, {"watched_since", watched_since_unix_seconds_},
          {"blocked_clients", clients_.Save(now.at)}, {"stuck_standbys", stuck_standbys_.Save(now.at)},
          {"unlisted_standby", unlisted_standby_.Save()}, {"is_standby", availability_.is_standby()},
          {"verified_writable", writable_database_.Save()}, {"write_trouble", write_checks_.Save(now.at)},
          {"limit_of_zero", limit_.Save()}};
}

void DataSet::RestoreDetails(JsonView file, const Now& now) {
  members_.Restore(std::string(file["system_identifier"].String().value_or("")),
                   file["identifier_has_led"].Bool().value_or(true), file["names_of_several"]);
  write_port_.Restore(file["verified_write_port"]);
  history_.Restore(file["leader_timeline"]);
  application_.Restore(file["verified_application"]);
  writable_database_.Restore(file["verified_writable"]);
  limit_.Restore(file["limit_of_zero"], now.at);
  data_.Restore(file["data"], now);
  login_.Restore(file["login"]["verified"]);
  unlisted_standby_.Restore(file["unlisted_standby"]);
  availability_.RestoreIsStandby(file["is_standby"].Bool().value_or(false));
  watched_since_unix_seconds_ = file["watched_since"].Number();
  if (const auto saved_at = SavedAt(file, now)) {
    write_checks_.Restore(file["write_trouble"], *saved_at);
    clients_.Restore(file["blocked_clients"], *saved_at, now.at);
    stuck_standbys_.Restore(file["stuck_standbys"], *saved_at, now.at);
  }
  discovered_.Restore(file["discovered"], options().forget_after, now);
  expected_.Restore(file["expected"], options().forget_after, now);
}

std::vector<const Service*> DataSet::Services() const {
  std::vector<const Service*> all = {&postgres()};
  for (RouteKind kind : {RouteKind::kReadWrite, RouteKind::kReadOnly})
    if (const Service* port = routes_.service(kind)) all.push_back(port);
  all.push_back(&client_outages_.service());
  return all;
}
