#include "exporters/site-probe/verdict/verdict.h"

#include <algorithm>

#include "common/system/state_files.h"
#include "exporters/site-probe/causes.h"
#include "exporters/site-probe/verdict/services.h"

namespace {

constexpr Duration kDowntimeSaveInterval = std::chrono::seconds(15);  // Hundreds of checks may fail in turn.
// Up to that interval, so that the outages of a few checks are logged and saved at once.
constexpr Duration kOutageSavePausePerCheck = std::chrono::milliseconds(50);
constexpr std::size_t kMaxBytesOfChecks = kMaxStateBytes * 7 / 8;  // The rest is for the sites and resolvers.
constexpr char kTunnelsScope[] = "tunnels";

// Only a missing response can be the fault of the exporter's network. A server that refuses has received the request.
bool GotNoResponse(const SiteEvidence& evidence) {
  if (auto* check = std::get_if<CheckLook>(&evidence.observation))
    return OutcomeOf(check->result.reason) == PollOutcome::kSilent;
  const PathLook& path = std::get<PathLook>(evidence.observation);
  return OutcomeOf(path.http ? path.http->reason : path.dns.reason) == PollOutcome::kSilent;
}

// A health URL may respond with 200 while it reports that users cannot be served.
void FailForLackOf(const std::string& need, CheckResult& result) {
  result.reason = Reason::kDependencyDown;
  result.detail = LackInWords(need);
}

void RequireDependencies(CheckResult& result) {
  if (result.passed() && !result.lacks.empty()) FailForLackOf(result.lacks.front(), result);
}

// The provider cannot move the clients to a standby that fails its check until the promotion.
void DropDeadlinesWithoutSuccessor(std::vector<SiteSnapshot>& sites) {
  for (SiteSnapshot& site : sites) {
    const auto is_no_successor = [&](auto& other) { return &other == &site || other.is_held_out_of_dns; };
    if (sites.size() > 1 && std::ranges::all_of(sites, is_no_successor)) site.failover_deadline.reset();
  }
}

SiteMode ModeOf(const SitesSnapshot& snapshot, const SiteList& sites, const Routing& routing) {
  using enum SiteMode;
  const std::size_t down =
      snapshot.SitesWith(false).size() + std::ranges::count_if(snapshot.sites, &SiteSnapshot::fails_users);
  if (down == snapshot.sites.size()) return kDegraded;
  const SiteSnapshot* active = snapshot.FindSite(snapshot.active_site());
  if (active == nullptr && snapshot.several_sites_in_dns) {
    // Clients are sent to every site.
    if (down > 0) return kFailingOver;
    return snapshot.SitesWith(Tri()).empty() ? kNormal : kUnknown;
  }
  if (active == nullptr || active->up.IsUnknown()) return kUnknown;
  if (routing.IsSplit(sites, snapshot.now.at)) return kSplit;
  if (active->up.IsNo() || active->fails_users) return kFailingOver;
  if (active != &snapshot.sites.front())
    return IsPreferred(sites, snapshot.record_site, active->name) ? kFailback : kTakeover;
  std::map<std::string, int> votes_elsewhere = routing.Votes(sites, snapshot.now.at);
  votes_elsewhere.erase(active->name);
  return !votes_elsewhere.empty() && snapshot.failovers.failbacks > 0 ? kFailback : kNormal;
}

}  // namespace

Sites::Sites(SitesOptions options) : clients_(options) { Configure(std::move(options)); }

void Sites::Configure(SitesOptions options) {
  options_ = std::move(options);
  clocks_.Configure(options_);
  anchors_.Configure(options_.anchors);
  reachability_.Configure(options_);
  resolved_names_.Configure(options_);
  sites_.Reconcile(options_.sites, [&](auto& site) { return SiteTracker(SiteServiceOptions(options_, site.name)); });
  for (auto& site : options_.sites) sites_.Find(site.name)->Configure(options_, site);
  ConfigureChecks(kNoSite, options_.checks, options_, standalone_checks_);
  outage_save_pause_ = std::min(kDowntimeSaveInterval, kOutageSavePausePerCheck * std::ssize(AllChecks()));
  clients_.Configure(options_);
  tunnel_downtimes_.Configure(kWireguardInterval, HoldsFor(kWireguardInterval));
  routing_.Configure(options_);
  name_servers_.Configure(options_);
  failovers_.KeepResolvers(options_.resolvers);
  provider_.Configure(options_);
  ++targets_revision_;
}

void Sites::Step(SiteEvidence evidence, const Now& now) {
  if (resolved_names_.Observe(std::move(evidence.resolved))) SaveAfter(kDowntimeSaveInterval, true, now.at);
  auto& observation = evidence.observation;
  if (auto* check = std::get_if<CheckLook>(&observation)) {
    clocks_.Correct(check->result, now);
    JudgeNeeds(*check, now.at);
    if (check->check == kPublicCheck)
      pending_.push_back(std::move(evidence));
    else
      Evaluate(evidence, *check, !anchors_.Isolated(), now);
  } else if (auto* path = std::get_if<PathLook>(&observation)) {
    if (path->http) {
      clocks_.Correct(*path->http, now);
      RequireDependencies(*path->http);
    }
    // A private address in the public record is no resolver's own entry, and users outside cannot reach it.
    if (path->http && path->http->at_doubtful_address && RecordMovedTo(path->dns.addresses, now.at))
      path->http->reason = Reason::kDnsForeign;
    pending_.push_back(std::move(evidence));
  } else if (auto* anchor = std::get_if<AnchorLook>(&observation)) {
    anchors_.Observe(*anchor, evidence.begin, evidence.end);
    reachability_.Observe(*anchor);
  } else if (auto* foreign = std::get_if<ForeignAddressLook>(&observation)) {
    for (auto& site : sites_) site.Observe(*foreign);
  } else if (auto* clock = std::get_if<ClockLook>(&observation)) {
    clocks_.Observe(*clock, evidence.end);
  } else if (auto* wireguard = std::get_if<WireguardLook>(&observation)) {
    ObserveTunnels(*wireguard, now);
  }
  EvaluatePending(now);
  for (auto& site : sites_) site.ObserveState(anchors_.Isolated(), now);
  failovers_.ObserveFormerSite(sites_);
}

void Sites::ObserveTunnels(const WireguardLook& look, const Now& now) {
  wireguard_.Observe(look, now);
  const int revision = tunnel_downtimes_.revision();
  for (auto& peer : options_.wireguard.peers) {
    const Tri up = wireguard_.Up(peer.public_key, now);
    if (peer.check.empty() && !up.IsUnknown()) tunnel_downtimes_.Add(peer.name, now.at, now.at, up.IsNo() ? 1 : 0);
  }
  SaveAfter(kDowntimeSaveInterval, tunnel_downtimes_.revision() != revision, now.at);
}

void Sites::SaveAfter(Duration pause, bool has_changed, Instant now) {
  if (has_changed) save_due_ = std::min(save_due_, last_save_ + pause);
  if (now < save_due_) return;
  save_due_ = Instant::max();
  last_save_ = now;
  ++paced_revision_;
}

std::vector<const CheckTracker*> Sites::AllChecks() const {
  std::vector<const CheckTracker*> checks;
  for (auto& site : sites_)
    for (auto& check : site.checks()) checks.push_back(&check);
  for (auto& check : standalone_checks_) checks.push_back(&check);
  return checks;
}

void Sites::EvaluatePending(const Now& now) {
  for (; !pending_.empty(); pending_.pop_front()) {
    const SiteEvidence& evidence = pending_.front();
    const Tri worked = GotNoResponse(evidence) ? anchors_.NetworkWorked(evidence.begin, evidence.end) : Tri(true);
    if (worked.IsUnknown() && now.at - evidence.end <= kMaxAnchorWait) return;
    if (auto* check = std::get_if<CheckLook>(&evidence.observation))
      Evaluate(evidence, *check, !worked.IsNo(), now);
    else
      Evaluate(evidence, std::get<PathLook>(evidence.observation), !worked.IsNo(), now);
  }
}

void Sites::Evaluate(const Look& times, const CheckLook& look, bool network_worked, const Now& now) {
  SiteTracker* site = sites_.Find(look.site);
  CheckTracker* standalone = look.site == kNoSite ? standalone_checks_.Find(look.check) : nullptr;
  const bool belongs_to_site = site != nullptr && site->checks().Find(look.check) != nullptr;
  if (standalone == nullptr && !belongs_to_site) return;  // A reload has removed it.
  const Attempt attempt{reachability_.Observe(look, {network_worked, ServedByProxy()}), times.begin, times.end};
  const CheckTracker& check = standalone != nullptr ? *standalone : *site->checks().Find(look.check);
  const int downtime_revision = check.downtimes().revision();
  const int outage_revision = check.saved_revision();
  if (standalone != nullptr) {
    standalone->CountAttempt(look, attempt, now);
    standalone->SetResult(look.result, attempt.end, network_worked, now);
  } else {
    site->Observe(look, attempt, network_worked, now);
  }
  if (check.saved_revision() != outage_revision)
    SaveAfter(outage_save_pause_, true, now.at);
  else
    SaveAfter(kDowntimeSaveInterval, check.downtimes().revision() != downtime_revision, now.at);
  if (standalone != nullptr) return;
  if (attempt.result == Result::kOk && look.site != options_.observer_site) anchors_.NoteOutsideResponse(times.begin);
  if (look.check == kProviderCheck) provider_.Observe(look.site, attempt, look.result.rejected());
}

void Sites::Evaluate(const Look& times, const PathLook& look, bool network_worked, const Now& now) {
  const ResolverTracker* resolver = routing_.resolvers().Find(look.resolver);
  if (resolver == nullptr) return;  // A reload has removed it.
  if (!network_worked) provider_.ObserveOwnNetworkDown(times.end);
  if (!look.dns.responded && !network_worked) return;  // The query itself may have been lost.

  const std::optional<RecordChange> change = routing_.Observe(look, times.begin, times.end, sites_, now);
  name_servers_.Observe(look.resolver, change, routing_, sites_, now.at);
  if (change) {
    provider_.ObserveRecordChange(change->from, change->to, IsPreferred(sites_, change->to, change->from), times.end);
    failovers_.ObserveRecordChange(*change, times.end, sites_, routing_, now);
  }
  // The first response of a resolver does not show when it followed the record.
  if (resolver->role() == ResolverRole::kClients && resolver->has_changed())
    failovers_.ObserveDestination(look.resolver, look.destination, now.Unix(times.end));

  const Attempt attempt{reachability_.Observe(look, {network_worked, ServedByProxy()}), times.begin, times.end};
  if (look.http) {
    clients_.SetMisled(std::ranges::any_of(name_servers_.Faults(routing_, sites_, now.at), [](auto& fault) {
      return fault.cause == &kNameServerKeepsFailedSite || fault.cause == &kNameServerLacksName;
    }));
    if (const auto ended = clients_.Observe(look, attempt, ExplainPath(look, attempt.result), network_worked, now))
      failovers_.ObserveRecovery(*ended, now);
  }
  failovers_.UpdateActiveSite(sites_, routing_, clients_.all(), now);
  clients_.all().SetSplitBrain(IsSplit(now.at));
}

bool Sites::RecordMovedTo(const std::vector<std::string>& addresses, Instant now) const {
  return std::ranges::any_of(routing_.resolvers(), [&](const ResolverTracker& server) {
    const bool has_left_the_sites =
        reachability_.HasLedToSite(server.name()) && server.Destination(now) == kForeignAddress;
    if (server.role() != ResolverRole::kAuthoritative || !has_left_the_sites) return false;
    return std::ranges::find_first_of(addresses, server.Response(now)->addresses) != addresses.end();
  });
}

Tri Sites::HasUsers(const std::string& site, Instant now) const {
  const std::map<std::string, int> votes = routing_.Votes(sites_, now);
  if (votes.contains(site) || routing_.LeadsToSeveralSites(now)) return true;
  return votes.empty() ? Tri() : Tri(false);
}

void Sites::JudgeNeeds(CheckLook& look, Instant now) {
  SiteTracker* site = sites_.Find(look.site);
  if (site == nullptr || look.check != kPublicCheck || !look.result.passed()) return;
  // DNS returns to the preferred site as soon as that responds.
  if (look.site == options_.sites.front().name) return RequireDependencies(look.result);
  if (const auto lost = site->needs().Observe(look.result.lacks, HasUsers(look.site, now)))
    FailForLackOf(*lost, look.result);
}

Found Sites::ExplainPath(const PathLook& look, Result result) const {
  const bool lacks_need = look.http->reason == Reason::kDependencyDown && result == Result::kFail;
  for (auto& site : sites_) {
    const bool leads_there = look.destination == site.name() || look.destination == kSeveralSites;
    if (lacks_need && leads_there && site.needs().Excuses(look.http->lacks))
      return {.cause = &kSentToStandby,
              .who = site.name(),
              .wording = "sends clients to " + site.name() + ", which " + look.http->detail};
  }
  return {CauseOfPath(look, result, reachability_.HasResponded(look.resolver))};
}

bool Sites::ServedByProxy() const {
  return std::any_of(routing_.resolvers().begin(), routing_.resolvers().end(), [&](auto& resolver) {
    return resolver.last_destination() == kForeignAddress && clients_.IsUp(resolver.name());
  });
}

SitesSnapshot Sites::Snapshot(const Now& now) const {
  SitesSnapshot snapshot{.now = now,
                         .all_clients = clients_.all(),
                         .all_clients_up = Tri(clients_.all().Summary(now).up),
                         .paths = clients_.Snapshot(now),
                         .record_site = routing_.record_site(),
                         .several_sites_in_dns = routing_.LeadsToSeveralSites(now.at),
                         .name_server_faults = name_servers_.Faults(routing_, sites_, now.at),
                         .lagging_name_servers = {name_servers_.lagging().begin(), name_servers_.lagging().end()},
                         .failovers = {failovers_.last(), failovers_.failbacks(), provider_.UnexpectedChanges()},
                         .anchors = anchors_.Snapshot(),
                         .record = options_.record,
                         .observer_site = options_.observer_site,
                         .objectives = options_.objectives,
                         .provider = options_.policy,
                         .timeout = options_.path.timeout,
                         .target_file_messages = options_.target_files.notes};
  for (auto& [path, error] : options_.target_files.first_errors) snapshot.target_file_messages.push_back(error);
  for (auto& path : snapshot.paths) path.has_responded = reachability_.HasResponded(path.resolver);
  // Once the clients are affected, their own paths have the cause.
  if (snapshot.name_server_faults.empty() && snapshot.all_clients_up.IsYes())
    snapshot.name_server_faults = name_servers_.CommonFailure(routing_, now.at);
  for (auto& options : options_.sites) {
    SiteSnapshot& site = snapshot.sites.emplace_back(sites_.Find(options.name)->Snapshot(options, now));
    site.failover_deadline = provider_.DeadlineOf(site.name, now);
    if (site.up.IsYes()) continue;
    std::optional<Found> why = reachability_.Explain(site, ServedByProxy());
    // An outage outlasts a success or two.
    if (!why && site.up.IsNo()) why = sites_.Find(site.name)->last_failure().value_or(Found{&kActiveSiteDown});
    if (!why && site.public_check().last) why = Found{&kStateUnknown};  // That result has expired.
    if (why) site.causes = {{.cause = why->cause, .who = site.name, .wording = why->wording}};
  }
  DropDeadlinesWithoutSuccessor(snapshot.sites);
  for (auto& check : standalone_checks_) snapshot.standalone_checks.push_back(check.Snapshot(now.at));
  for (const CheckTracker* check : AllChecks())
    if (const Service* outages = check->outages()) snapshot.check_outages.push_back(*outages);
  for (auto& resolver : routing_.resolvers()) snapshot.resolvers.push_back(resolver.Snapshot(now.at));
  if (!options_.wireguard.file.empty()) snapshot.wireguard = TunnelSnapshot(now);
  snapshot.mode = ModeOf(snapshot, sites_, routing_);
  AssignLevels(options_, snapshot);
  return snapshot;
}

const CheckTracker* Sites::FindCheck(const std::string& site, const std::string& name) const {
  const SiteTracker* tracker = sites_.Find(site);
  const CheckTracker* check = tracker != nullptr ? tracker->checks().Find(name) : nullptr;
  return check == nullptr && site == kNoSite ? standalone_checks_.Find(name) : check;
}

CheckSnapshot Sites::SnapshotOfCheck(const std::string& site, const std::string& name, Instant now) const {
  const CheckTracker* check = FindCheck(site, name);
  return check != nullptr ? check->Snapshot(now) : CheckSnapshot();
}

std::optional<OpenFailure> Sites::OpenFailureOf(const std::string& site, const std::string& name) const {
  const CheckTracker* check = FindCheck(site, name);
  return check != nullptr ? check->open_failure() : std::nullopt;
}

WireguardSnapshot Sites::TunnelSnapshot(const Now& now) const {
  WireguardSnapshot snapshot{wireguard_.SourceUp(now), {}};
  for (auto& peer : options_.wireguard.peers) {
    // A check through the tunnel proves more than WireGuard's counters.
    const CheckSnapshot check = SnapshotOfCheck(peer.target_site, peer.check, now.at);
    const Tri up = check.up.IsUnknown() ? wireguard_.Up(peer.public_key, now) : check.up;
    snapshot.peers.push_back({.name = peer.name,
                              .up = up,
                              .state = wireguard_.StateOf(peer.public_key),
                              .drops_large_packets = check.last && check.last->reason == Reason::kPacketTooLarge,
                              .downtime = tunnel_downtimes_.Of(peer.name, now.at)});
  }
  return snapshot;
}

std::vector<const Service*> Sites::Services() const {
  std::vector<const Service*> services = {&clients_.all()};
  for (auto& site : sites_) services.push_back(&site.service());
  for (const Service* path : clients_.PathServices()) services.push_back(path);
  return services;
}

int Sites::DetailsRevision() const {
  int revision = failovers_.saved_revision() + reachability_.saved_revision() + name_servers_.saved_revision();
  for (auto& site : sites_) revision += site.saved_revision();
  return revision + paced_revision_;
}

JsonObject Sites::SaveDetails(const Now& now) const {
  JsonObject details = reachability_.Save();
  details.emplace_back("phases", failovers_.Save());
  details.emplace_back("lagging_name_servers", name_servers_.Save());
  // The exporter's host may be about to reboot, and its site with it. So the time since which a site is up is kept only
  // while users wait for it.
  const bool users_wait = std::ranges::any_of(sites_, [](auto& site) { return site.needs().fails_users(); });
  JsonObject sites;
  for (auto& site : sites_) sites.emplace_back(site.name(), site.Save(users_wait));
  details.emplace_back("sites", sites);
  std::vector<std::pair<std::string, const Downtimes*>> downtimes = {{kTunnelsScope, &tunnel_downtimes_}};
  const std::vector<const CheckTracker*> checks = AllChecks();
  for (const CheckTracker* check : checks) downtimes.emplace_back(check->scope(), &check->downtimes());
  details.emplace_back("downtimes", SaveDowntimes(downtimes, now.at));
  std::size_t max_bytes = kMaxBytesOfChecks - details.back().second.text().size();
  details.emplace_back("resolved_names", resolved_names_.Save());
  max_bytes -= details.back().second.text().size();
  // The checks are not among the services, whose history would otherwise have to make way for theirs.
  details.emplace_back("checks", SaveChecks(checks, max_bytes, now));
  return details;
}

void Sites::RestoreDetails(JsonView file, const Now& now) {
  failovers_.Restore(file["phases"]);
  failovers_.KeepResolvers(options_.resolvers);
  name_servers_.Restore(file["lagging_name_servers"]);
  name_servers_.Configure(options_);
  reachability_.Restore(file);
  reachability_.Configure(options_);
  resolved_names_.Restore(file["resolved_names"]);
  for (auto& site : sites_) site.Restore(file["sites"][site.name()]);
  if (!options_.sites.empty()) sites_.begin()->needs().Forget();  // It may have been a standby.

  std::map<std::string_view, CheckTracker*> checks;
  for (auto& site : sites_)
    for (auto& check : site.checks()) checks[check.scope()] = &check;
  for (auto& check : standalone_checks_) checks[check.scope()] = &check;
  const std::optional<Instant> saved_at = SavedAt(file, now);
  for (JsonView saved : file["checks"].Items()) {
    const auto found = checks.find(saved["scope"].String().value_or(""));
    if (found != checks.end() && !IsBuiltInCheck(found->second->name())) found->second->Restore(saved, saved_at, now);
  }
  if (!saved_at) return;
  for (JsonView saved : file["downtimes"].Items()) {
    const std::string_view scope = saved["scope"].String().value_or("");
    if (scope == kTunnelsScope) tunnel_downtimes_.Restore(saved["parts"], *saved_at);
    if (checks.contains(scope)) checks.at(scope)->downtimes().Restore(saved["parts"], *saved_at);
  }
}
