#include "exporters/redis-sentinel/page/page.h"

#include <algorithm>

#include "common/endpoint/host_port.h"
#include "common/forecast/next_failure.h"
#include "common/verdict/words.h"
#include "exporters/redis-sentinel/forecast/forecast.h"
#include "exporters/redis-sentinel/verdict/diagnosis/diagnosis.h"
#include "exporters/redis-sentinel/verdict/failover/eligibility.h"

namespace {

std::string_view WordsOf(Eligibility eligibility) {
  switch (eligibility) {
    case Eligibility::kEligible:
      return "yes";
    case Eligibility::kDown:
      return "no: it is down";
    case Eligibility::kDisconnected:
      return "no: a Sentinel has no connection to it";
    case Eligibility::kNoPing:
      return "no: it does not respond to a Sentinel";
    case Eligibility::kPriorityZero:
      return "no: its replica-priority is 0";
    case Eligibility::kInfoOld:
      return "no: a Sentinel has no recent INFO from it";
    case Eligibility::kLinkDown:
      return "no: it has been disconnected from the master for too long";
    case Eligibility::kItself:
      return "no: it is the master itself, at another address";
  }
  return "";
}

// "10.0.0.1:6379: it is still loading its data"
std::string InWords(const SetSnapshot& set, const Found& found) {
  const std::string is = TextOf(set.nodes, found) + (found.detail.empty() ? "" : " (" + found.detail + ")");
  return found.who.empty() ? Capitalised(is) : found.who + ": " + is;
}

// The advice of the first cause that has any, or "".
std::string AdviceOf(const std::vector<Found>& causes) {
  for (auto& found : causes)
    if (!found.cause->do_now.empty()) return std::string(found.cause->do_now);
  return "";
}

// Adds the error of the last poll of the master, or the field of INFO that could not be interpreted.
void AddMasterError(const WatchedNodes& nodes, ReportCard& card) {
  if (nodes.RecentPoll(nodes.announced) == nullptr) return;
  const NodeLook& poll = *nodes.RecentPoll(nodes.announced);
  const std::string& error = nodes.all.at(nodes.announced).refusal.unfamiliar_error();
  if (!poll.info)
    card.rows.emplace_back("Last poll", std::string(poll.status.message()) + ".");
  else if (!poll.info->unclear.empty())
    card.rows.emplace_back(
        "Last poll", "The INFO field " + std::string(poll.info->unclear) + " is missing or has an unknown value.");
  else if (!error.empty())
    card.rows.emplace_back("Last poll", "The count of " + error + " errors is rising.");
}

// Adds the error that a new client met, for the first cause that has one.
void AddClientError(const SetSnapshot& set, const std::vector<Found>& causes, ReportCard& card) {
  for (auto& found : causes)
    for (auto& trouble : set.client_troubles) {
      if (trouble.found.cause != found.cause || trouble.found.who != found.who) continue;
      card.rows.emplace_back("New client", trouble.error + ".");
      return;
    }
}

// What is known about a master that is up.
std::string MasterIsUpText(const SetSnapshot& set, const std::string& master) {
  return master + (set.options.redis_nodes ? " is the master and accepts writes"
                                           : " is the master, and the Sentinels consider it up");
}

// Unlike the other obstacles, this one stops no Sentinel.
std::string UnsyncedSuccessorText(const SetSnapshot& set) {
  std::string replica = "a replica";
  for (auto* original : set.views) {
    const MasterView view = CorrectedView(set, *original, {});
    const MonitoredReplica* chosen = ToBePromoted(view.replicas, view.master);
    if (chosen != nullptr && IsUnsynced(*chosen)) replica = ToText(chosen->address);
  }
  return "The Sentinels may promote " + replica +
         ", which has not completed its synchronization. All nodes would then lose what it lacks.";
}

// `causes` does not include `obstacle`, the reason why no failover is possible.
ReportCard DownCard(const SetSnapshot& set, const std::vector<Found>& causes, const Cause* obstacle) {
  ReportCard card{Grade::kDown,
                  "Redis " + set.nodes.master_name + " is down",
                  "No master has accepted writes " + ForSince(set.headline, set.nodes.now) + ".",
                  {},
                  "RedisNoMaster"};
  if (!set.blocking_clients.empty())
    card.lead =
        "New clients have failed " + ForSince(set.headline, set.nodes.now) + ". Connected ones may still be served.";
  else if (!set.last_failure.empty())
    card.lead =
        "Most requests have failed " + ForSince(set.headline, set.nodes.now) + ", with short successes in between.";
  else if (set.views.empty() && WhyDown(set.nodes) == &kMasterUnresponsive)
    card.lead = "The exporter has not reached the master " + ForSince(set.headline, set.nodes.now) +
                ". Clients on the other side of a broken link may still be served.";
  for (auto& found : causes) card.AddFault("Why", {found.who, InWords(set, found) + "."});
  AddClientError(set, causes, card);
  const std::string& master = set.nodes.announced;
  const bool responds = set.nodes.Answer(master) != nullptr;
  if (causes.empty() && responds && set.nodes.all.at(master).result == Result::kOk) {
    card.rows.emplace_back("Just now", master + " accepts writes. The outage ends if that continues.");
    return card;
  }
  if (causes.empty())
    card.rows.emplace_back("Why", "The cause is unknown.");
  else
    card.runbook = causes.at(0).cause->runbook;
  AddMasterError(set.nodes, card);
  if (obstacle != nullptr) {
    if (obstacle == &kNoSentinel)
      card.rows.emplace_back("Sentinels", "No Sentinel responds, so the exporter would not see a failover.");
    else if (obstacle == &kUnsyncedReplica)
      card.rows.emplace_back("Data at risk", UnsyncedSuccessorText(set));
    else
      card.rows.emplace_back("No failover", "Because " + std::string(obstacle->is) + ".");
  }
  // The Sentinels do not replace a master that responds but refuses writes.
  std::string advice = AdviceOf(causes);
  if (obstacle != nullptr && !obstacle->do_now.empty() && !responds) {
    advice = obstacle->do_now;
    card.runbook = obstacle->runbook;
  }
  const bool failover_expected = obstacle == nullptr && !set.options.standalone();
  if (failover_expected && !(responds && !advice.empty()))
    advice = "Wait for the failover. If none happens within a minute, follow the runbook.";
  card.rows.emplace_back(kAdviceHeading, advice.empty() ? "Follow the runbook to find the cause." : advice);
  return card;
}

ReportCard UnknownCard(const SetSnapshot& set, const std::vector<Found>& causes, const std::string& sentinel_errors) {
  ReportCard card{Grade::kUnknown,
                  "It is unknown whether Redis " + set.nodes.master_name + " is up",
                  "The exporter would not notice a failure.",
                  {},
                  "RedisNobodyLooking"};
  if (set.removed) {
    card.rows.emplace_back("Why", Capitalised(sentinel_errors) + ".");
    return card;
  }
  for (auto& found : causes) card.AddFault("Why", {found.who, InWords(set, found) + "."});
  AddMasterError(set.nodes, card);
  if (!sentinel_errors.empty()) {
    card.rows.emplace_back("Sentinels", sentinel_errors + ".");
    card.runbook = "RedisNoSentinelAnswers";
  }
  if (const std::string advice = AdviceOf(causes); !advice.empty()) card.rows.emplace_back(kAdviceHeading, advice);
  return card;
}

ReportCard RivalMastersCard(const SetSnapshot& set) {
  ReportCard card{
      Grade::kDown,
      "Redis " + set.nodes.master_name + " has several masters",
      "The Sentinels send clients to masters that share no data. One of them is " + set.nodes.announced + ".",
      {},
      std::string(kRivalMaster.runbook)};
  for (auto& rival : set.rival_masters) card.AddFault("Why", {rival, InWords(set, {&kRivalMaster, rival}) + "."});
  card.rows.emplace_back(kAdviceHeading,
                         "Let the data's owner choose one master. If these Sentinels belong to different "
                         "deployments, configure each deployment separately.");
  return card;
}

// Replaces the card of a master that is not down, if more is wrong with the address that clients use.
std::optional<ReportCard> RouteCard(const SetSnapshot& set) {
  const std::vector<Found> causes = CausesOfRoute(set);
  if (causes.empty() || set.headline.up == false || set.headline.split_brain) return {};
  const Headline route = set.route->service().Summary(set.nodes.now);
  if (!set.headline.up && !route.up) return {};
  const std::string lead = (set.headline.up ? MasterIsUpText(set, set.nodes.announced) : "The master may be up") +
                           (route.up ? ", but clients have not reached it " + ForSince(route, set.nodes.now) : "") +
                           ".";
  ReportCard card =
      CardOf("the address of Redis " + set.nodes.master_name, Tri(route.up), lead, causes, "RedisWriteRouteDown");
  card.title = Capitalised(card.title);
  if (!set.route->error().empty()) card.rows.emplace_back("Last poll", set.route->error() + ".");
  return card;
}

ReportCard TwoMastersCard(const SetSnapshot& set) {
  if (!set.rival_masters.empty()) return RivalMastersCard(set);
  const char* advice =
      set.options.standalone()
          ? "Unless a switchover is running, find out which one the clients use. Then follow the runbook."
          : "Wait 20 s for the Sentinels to demote the former master. If they do not, follow the runbook.";
  return {Grade::kDown,
          "Redis " + set.nodes.master_name + " has two masters",
          "Both accept writes. Those to one of them will be lost.",
          {{"Which", "The master is " + set.nodes.announced + ". Writes to " + Joined(OtherMasters(set.nodes)) +
                         " will be lost."},
           {kAdviceHeading, advice}},
          std::string(kSecondMaster.runbook)};
}

// `faults` is sorted by level, and has no notes.
std::string_view Reservation(const SetSnapshot& set, const std::vector<Found>& faults) {
  const std::string& server = faults.at(0).who;
  if (set.removed) return "clients cannot find it through the Sentinels";
  if (faults.at(0).cause == &kFailsOften || faults.at(0).cause == &kRouteFailsOften) return faults.at(0).cause->is;
  if (faults.at(0).cause->runbook == kLostData.runbook) return "data is missing";
  if (faults.at(0).cause == &kWritesLost) return "it has lost writes";
  if (faults.at(0).cause == &kUnsyncedReplica) return "a failover may lose data";
  if (server.empty()) return "no failover is possible";
  if (std::ranges::count(faults, &kNoReplicaLeft, &Found::cause) > 0) return "no replica is left";
  const bool is_only = std::ranges::count(faults, server, &Found::who) == std::ssize(faults);
  return is_only ? "one node needs attention" : "some nodes need attention";
}

ReportCard UpCard(const SetSnapshot& set, std::vector<Found> causes, const std::string& holder) {
  ReportCard card{GradeOf(true, WorstLevel(causes)),
                  "Redis " + set.nodes.master_name + " is up",
                  MasterIsUpText(set, holder) + ".",
                  {},
                  ""};
  auto is_note = [](const Found& found) { return found.fault().level == FaultLevel::kNote; };
  // A present fault is more urgent than an event of the same level.
  const auto urgency = [](const Found& found) { return std::pair(found.fault().level, found.cause != &kWritesLost); };
  std::ranges::stable_sort(causes, std::greater(), urgency);
  for (auto& found : causes) {
    if (is_note(found))
      card.rows.emplace_back("Note", InWords(set, found) + ".");
    else
      card.AddFault("Why", {found.who, InWords(set, found) + "."});
    const std::pair<std::string, std::string> advice(
        found.who.empty() ? kAdviceHeading : kAdviceHeading + (" on " + found.who), found.cause->do_now);
    if (!is_note(found) && !advice.second.empty() && std::ranges::count(card.rows, advice) == 0)
      card.rows.push_back(advice);
  }
  std::erase_if(causes, is_note);
  if (causes.empty()) return card;
  if (const Cause* worst = causes.at(0).cause; worst == &kOftenDown || worst == &kRouteOftenDown) {
    card.title = (worst == &kOftenDown ? "Redis " : "The address of Redis ") + set.nodes.master_name +
                 " is down again and again";
    card.lead = MasterIsUpText(set, holder) + " at the moment.";
  } else {
    card.title += ", but " + std::string(Reservation(set, causes));
  }
  card.runbook = causes.at(0).cause->runbook;
  AddClientError(set, causes, card);
  AddMasterError(set.nodes, card);
  return card;
}

ReportCard NowCard(const SetSnapshot& set, const std::string& sentinel_errors) {
  const Headline line = set.headline;
  const Cause* obstacle = set.quorum ? set.quorum->obstacle : nullptr;
  std::vector<Found> causes = CausesWithObstacles(set);
  // The obstacle does not explain why the service is down or unknown.
  const auto is_obstacle = [&](auto& found) { return found.cause->name == obstacle->name; };
  if (line.up != true && obstacle != nullptr && std::erase_if(causes, is_obstacle) == 0) obstacle = nullptr;
  const bool is_up = line.up == true && !line.split_brain;
  const std::optional<ReportCard> route = RouteCard(set);
  const std::vector<Found> recent = RecentFaultsOf(set);
  if (is_up) causes.insert(causes.begin(), recent.begin(), recent.end());
  ReportCard card = route              ? *route
                    : line.up == false ? DownCard(set, causes, obstacle)
                    : !line.up         ? UnknownCard(set, causes, sentinel_errors)
                    : line.split_brain ? TwoMastersCard(set)
                                       : UpCard(set, causes, line.holder);
  // These do not explain the present failure.
  if (!is_up || route)
    for (auto& found : recent) card.rows.emplace_back("Also", InWords(set, found) + ".");
  if (std::max(WorstLevel(causes), WorstLevel(recent)) == FaultLevel::kOutage) card.grade = Grade::kDown;
  if (const std::string change = set.service.RecentChange(set.nodes.now); !change.empty())
    card.rows.emplace_back("Last change", change);
  return card;
}

std::string ExpectedLoss(const Forecast& forecast) {
  if (!forecast.lost_seconds) return "The data loss is unknown.";
  return "Up to " + RoundedUpInWords(*forecast.lost_seconds) + " of writes could be lost.";
}

// Whether a replica could end the present outage. Empty if the card on the outage says why none would be promoted.
std::string SuccessorText(const SetSnapshot& set) {
  if (set.quorum && set.quorum->obstacle != nullptr) return "";
  if (!set.quorum || set.quorum->failover_possible.IsUnknown())
    return "It is unknown whether the Sentinels can promote a replica.";
  for (auto* view : set.views) {
    if (const auto unfit = UnfitSuccessor(set.nodes, view->reported))
      return "The Sentinels may promote " + unfit->who +
             ", which would refuse writes, too: " + std::string(unfit->cause->is) + ".";
    const MonitoredReplica* chosen = ToBePromoted(view->reported.replicas, view->reported.master);
    if (chosen != nullptr && set.nodes.Answer(ToText(chosen->address)) == nullptr)
      return "The Sentinels may promote " + ToText(chosen->address) +
             ", but it is unknown whether that would accept writes.";
  }
  return "The Sentinels can promote a replica.";
}

std::string_view WithoutOneSentinelText(const SetSnapshot& set) {
  Tri is_possible = true;
  for (auto* view : set.views)
    is_possible = Both(is_possible, QuorumOf(set, {.nodes = {}, .sentinels = {view->sentinel}}).failover_possible);
  if (is_possible.IsUnknown()) return "It is unknown whether the others could fail over.";
  return is_possible.IsYes() ? "The others could still fail over." : "A failover might be impossible after that.";
}

// The answer comes from the forecasts alone, so that it agrees with the map and with whatif.
SurvivalCard NextCard(const SetSnapshot& set, const std::vector<Forecast>& forecasts) {
  if (set.headline.split_brain) return {};  // The split brain has to be resolved first.
  if (set.options.standalone()) return {};  // No redundancy is intended, so its absence is not a warning.
  const auto of_master = std::ranges::find(forecasts, set.nodes.announced, &Forecast::gone);
  const std::string runbook(set.quorum && set.quorum->obstacle != nullptr ? set.quorum->obstacle->runbook : "");
  if (of_master == forecasts.end())
    return CardFor(Survival::kUnknown, {{"Why", "No Sentinel reports on this master."}}, runbook);
  // The first precondition is the present state. If that is not met, all forecasts are the same.
  SurvivalCard card = of_master->preconditions.at(0).met.IsYes()
                          ? NextFailure(forecasts, set.nodes.announced, "the master", ExpectedLoss)
                          : CardFor(SurvivalAfter(of_master->after), {{"Why", of_master->why}});
  if (!runbook.empty()) card.runbook = runbook;
  if (of_master->after == After::kTakesOver) card.rows.emplace_back("If a Sentinel fails", WithoutOneSentinelText(set));
  if (const std::string successor = set.headline.up == false ? SuccessorText(set) : ""; !successor.empty())
    card.rows.emplace_back("Failover", successor);
  return card;
}

// A replica is shown as eligible only if every Sentinel that lists it would promote it.
ReportCell EligibilityCell(const SetSnapshot& set, const std::string& name) {
  if (IsForeign(set.nodes.all, name)) return {"no: it has the data of another master", true};
  if (IsEmptied(set.nodes, name)) return {"no: it lacks most of the keys", true};
  if (set.options.standalone()) return {set.nodes.Answer(name) != nullptr ? "only manually" : "unknown"};
  ReportCell could{"unknown"};
  if (set.nodes.all.at(name).renames) return could;
  for (auto* view : set.views)
    for (auto& replica : view->reported.replicas) {
      if (!IsSame(set.nodes.all, ToText(replica.address), name)) continue;
      if (replica.flags.unclear || view->reported.master.flags.unclear) return {"unknown"};
      const Eligibility eligibility = EligibilityOf(replica, view->reported.master);
      if (eligibility != Eligibility::kEligible) return {std::string(WordsOf(eligibility)), true};
      if (IsUnsynced(replica) || IsCopying(set.nodes, name))
        return {"no: it has not completed its synchronization", true};
      could.text = "yes";
    }
  return could;
}

// For a node that reports the role master.
ReportCell MasterCell(const SetSnapshot& set, const std::string& name) {
  const WatchedNode& node = set.nodes.all.at(name);
  const bool is_announced = name == set.nodes.announced;
  if (!is_announced && IsSame(set.nodes.all, name, set.nodes.announced)) return {"The master, at another address"};
  const Cause* refusal = is_announced ? WhyDown(set.nodes) : node.refusal.reason();
  if (refusal != nullptr) return {"Master, refuses writes: " + std::string(refusal->is), true};
  if (!is_announced) return {"Second master beside " + set.nodes.announced, true};
  if (const auto blocked = std::ranges::find(set.blocking_clients, name, &Found::who);
      blocked != set.blocking_clients.end())
    return {"Master, fails new clients: " + std::string(blocked->is()), true};
  if (set.headline.up != true && node.result != Result::kOk) return {"Master, not known to accept writes", true};
  return {"Master, writable"};
}

ReportCell LagCell(const SetSnapshot& set, const std::string& name) {
  const auto lag = LagOf(set.nodes.all.at(name), set.nodes);
  if (!lag) return {"unknown"};
  return {(lag->high_seconds ? "" : "at least ") + RoundedInWords(lag->seconds)};
}

ReportCell SentinelsCell(const SetSnapshot& set) {
  if (!set.quorum || set.quorum->reachable == 0) return {"None reports on this master", true};
  const int reachable = set.quorum->reachable, known = std::max(set.quorum->known, reachable);
  return {std::to_string(reachable) + " of " + std::to_string(known) + " respond", reachable < known};
}

std::vector<ReportCell> RowOf(const SetSnapshot& set, const std::string& name) {
  const Info* info = set.nodes.Answer(name);
  const bool is_master = name == set.nodes.announced;
  if (IsRetired(set, name)) return {{name}, {"Removed: no Sentinel lists it any more"}};
  if (set.stale_entries.contains(name)) return {{name}, {"Replaced, but still listed by the Sentinels", true}};
  if (IsVouchedFor(set, name)) return {{name}, {"Replica, connected according to the master"}, {""}, {"unknown"}};
  if (info == nullptr || !info->role) {
    const NodeLook* poll = set.nodes.RecentPoll(name);
    const std::string error = poll != nullptr ? std::string(poll->status.message()) : "";
    const ReportCell state = error.empty() ? ReportCell{is_master ? "Master, not polled" : "Replica, not polled"}
                                           : ReportCell{"No data: " + error, true};
    return {{name}, state, {""}, is_master ? ReportCell{""} : EligibilityCell(set, name)};
  }
  if (info->role == Role::kMaster) return {{name}, MasterCell(set, name)};
  if (const Cause* unfit = WhyUnfit(*info))
    return {{name}, {"Replica: " + std::string(unfit->is), true}, {""}, {"no: it would refuse writes", true}};
  if (IsForeign(set.nodes.all, name))
    return {
        {name}, {"Replica of another master, " + ToText(info->master.value()), true}, {""}, EligibilityCell(set, name)};
  if (const auto master = UnknownMasterOf(set.nodes, name); master && (is_master || info->link_up != true))
    return {{name}, {"Replica of an unknown host, " + *master, true}, {""}, EligibilityCell(set, name)};
  return {{name},
          !info->link_up   ? ReportCell{"Replica"}
          : *info->link_up ? ReportCell{"Replica, connected"}
                           : ReportCell{"Replica, not connected to its master", true},
          LagCell(set, name),
          EligibilityCell(set, name)};
}

std::vector<std::string> UnmetObjectives(const SetSnapshot& set) {
  const double objective = set.service.options().rto_objective_seconds;
  const std::optional<double> down_after = ExcessiveDownAfterSeconds(set);
  if (!down_after) return {};
  return {"A failover cannot meet objectives.rto of " + RoundedInWords(objective) +
          ", because down-after-milliseconds is " + RoundedInWords(*down_after) + ". " +
          std::string(kDownAfterTooLong.do_now)};
}

std::vector<Story> StoriesOf(const SetSnapshot& set, Service service, const std::string& why) {
  ServiceOptions options = service.options();
  if (HasNoRto(set.options)) options.rto_objective_seconds = -1;
  service.Configure(std::move(options));
  return service.Stories(why);
}

}  // namespace

std::vector<Story> EventsOf(const SetSnapshot& set) {
  const Cause* cause = WhyDown(set.nodes);
  std::string why = cause != nullptr ? InWords(set, {cause, set.nodes.announced}) : "";
  for (auto* causes : {&set.blocking_clients, &set.last_failure})
    if (why.empty() && !causes->empty() && causes->at(0).cause != nullptr) why = InWords(set, causes->at(0));
  std::vector<Story> events = StoriesOf(set, set.service, why);
  if (set.route != nullptr) {
    const std::vector<Found> causes = CausesOfRoute(set);
    std::ranges::move(StoriesOf(set, set.route->service(), causes.empty() ? "" : InWords(set, causes.at(0))),
                      std::back_inserter(events));
  }
  std::ranges::move(set.incidents.Stories(set.nodes.master_name), std::back_inserter(events));
  return events;
}

Report DescribeMaster(const SetSnapshot& set, const std::string& sentinel_errors) {
  std::vector<Forecast> forecasts = ForecastsOf(set);
  ReportTable table{set.options.standalone() ? "Nodes" : "Nodes and Sentinels",
                    {"Name", "State", "Lag", set.options.standalone() ? "Can be promoted" : "Failover candidate"},
                    {},
                    ""};
  for (auto& name : set.node_names) table.rows.push_back(RowOf(set, name));
  if (!set.options.standalone()) table.rows.push_back({{"Sentinels"}, SentinelsCell(set)});
  std::vector<ReportStrip> strips = {set.service.Day("Writes", set.nodes.now)};
  if (set.route != nullptr)
    strips.push_back(set.route->service().Day("Through " + set.route->address(), set.nodes.now));
  SurvivalCard next = NextCard(set, forecasts);
  Report report{NowCard(set, sentinel_errors), std::move(next),       {std::move(table)}, std::move(strips),
                NewestFirst(EventsOf(set)),    set.nodes.master_name, "Redis masters",    std::move(forecasts)};
  report.unmet_objectives = UnmetObjectives(set);
  report.failed_machines = FailedMachinesOf(set);
  AddDifferencesTable(ComparisonsOf(set), report);
  return report;
}
