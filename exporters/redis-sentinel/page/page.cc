#include "exporters/redis-sentinel/page/page.h"

#include <algorithm>

#include "exporters/redis-sentinel/answer_error.h"
#include "exporters/redis-sentinel/verdict/diagnosis/diagnosis.h"
#include "exporters/redis-sentinel/verdict/diagnosis/tickets.h"

namespace {

const Metric kSentinelUp("redis_sentinel_sentinel_up", Type::kGauge,
                         "Whether the Sentinel responds in time. Also 0 if it rejects the login.", "sentinel");
const Metric kResponding("redis_sentinel_answering_sentinels", Type::kGauge,
                         "Sentinels of the deployment that respond. 0: the state of its masters is "
                         "unknown, and unless they are configured, so are their names.",
                         "deployment");
const Metric kDeployment("redis_sentinel_deployment_info", Type::kGauge,
                         "The configured deployment to which the master belongs.", "master_name", "deployment");
const Metric kHasRto(
    "redis_sentinel_has_rto", Type::kGauge,
    "Whether the master has Sentinels or objectives.rto. If not, ha_rto_objective_seconds only delays the page.",
    "master_name");
const Metric kUnwatchedMasters("redis_sentinel_unwatched_masters", Type::kGauge,
                               "Masters of the deployment that are not monitored because there are more than "
                               "200. Choose which with the key masters.",
                               "deployment");
const Metric kEvents("redis_sentinel_events_total", Type::kCounter,
                     "Events received from the Sentinel, by name. The steps within a failover and unknown events "
                     "are counted as other.",
                     "sentinel", "event");
const Metric kLateEvents("redis_sentinel_late_events_total", Type::kCounter,
                         "Events that arrived late, all at once after a network failure. Their times are "
                         "not used.",
                         "sentinel");
const Metric kSubscribed("redis_sentinel_subscribed", Type::kGauge,
                         "Whether the exporter receives the Sentinel's events. 0: the Sentinel rejects the "
                         "subscription or does not respond, and failovers are measured by polls alone.",
                         "sentinel");
const Metric kCondition("redis_sentinel_condition", Type::kGauge,
                        "The value of a ticket whose condition holds, or -1 if the exporter finds the subject healthy.",
                        "condition", "master_name", "node", "deployment", "sentinel", "kind", "key");
const Metric kNodeSite("redis_sentinel_node_site_info", Type::kInfo,
                       "The site of a node, by the address that it announces and the keys sites and machines. Absent: "
                       "neither has that address.",
                       "master_name", "node", "target_site");
const Metric kSentinelSite("redis_sentinel_sentinel_site_info", Type::kInfo,
                           "The site of a Sentinel, by the address that it announces and the keys sites and machines. "
                           "Absent: neither has that address.",
                           "sentinel", "target_site");

void ExportSentinels(const DeploymentSnapshot& snapshot, Instant now, Samples& out) {
  int polled = 0, responding = 0, unwatched = 0;
  for (auto& [sentinel, seen] : snapshot.sentinel_polls) {
    const SentinelLook* poll = seen.At(now);
    if (poll == nullptr) continue;
    ++polled;
    responding += poll->info.has_value();
    unwatched = std::max(unwatched, poll->unwatched);
    out.Add(kSentinelUp, {sentinel}, poll->info.has_value());
  }
  if (polled > 0) out.Add(kResponding, {snapshot.options.name}, responding);
  if (responding > 0) out.Add(kUnwatchedMasters, {snapshot.options.name}, unwatched);
}

void ExportEvents(const std::string& sentinel, const Heard::Of& received, Instant now, Samples& out) {
  for (auto event : kKnownEvents) {
    auto count = received.events.find(std::string(event));
    out.Add(kEvents, {sentinel, event}, count == received.events.end() ? 0 : count->second);
  }
  out.Add(kEvents, {sentinel, "other"}, received.other);
  out.Add(kLateEvents, {sentinel}, received.late);
  if (const auto subscribed = received.IsSubscribed(now)) out.Add(kSubscribed, {sentinel}, *subscribed);
}

void ExportTickets(const DeploymentSnapshot& snapshot, Samples& out) {
  const Tickets& of_sentinels = snapshot.sentinel_tickets;
  ShowConditions(kCondition, {{"deployment", snapshot.options.name}}, of_sentinels.found, of_sentinels.checked, out);
  for (auto& [name, set] : snapshot.sets) {
    Tickets tickets = TicketsOf(set);
    std::ranges::move(set.losses.Causes(set.nodes.announced, set.nodes.now.unix_seconds),
                      std::back_inserter(tickets.found));
    ShowConditions(kCondition, {{"master_name", set.nodes.master_name}}, tickets.found, tickets.checked, out);
  }
}

void ExportSitesOfNodes(const SetSnapshot& set, Samples& out) {
  std::set<std::string> nodes = set.node_names;
  if (const auto master = RememberedMaster(set)) nodes.insert(*master);
  for (auto& node : nodes) {
    const std::string site = SiteOfServer(set.options.sites, node);
    ShowSiteOfHolder(set.service.options(), node, site, out);
    if (!site.empty()) out.Add(kNodeSite, {set.nodes.master_name, node, site}, 1);
  }
}

// The errors of all Sentinels, or "" if any poll succeeded.
std::string SentinelErrors(const DeploymentSnapshot& snapshot) {
  std::string errors;
  for (auto& [sentinel, seen] : snapshot.sentinel_polls) {
    const absl::Status& status = seen.Last()->status;
    if (status.ok()) return "";
    errors += (errors.empty() ? "" : "; ") + std::string(status.message());
  }
  return errors;
}

// Of the Sentinels, if none responds.
std::vector<Found> FailedLookups(const DeploymentSnapshot& snapshot) {
  std::vector<Found> causes;
  if (SentinelErrors(snapshot).empty()) return causes;
  for (auto& [sentinel, seen] : snapshot.sentinel_polls)
    if (IsFailedLookup(seen.Last()->status)) causes.push_back({&kResolverFails, sentinel, &kNoSentinel});
  return causes;
}

std::string MonitoredMasters(const DeploymentSnapshot& snapshot) {
  std::set<std::string> masters;
  for (auto& [sentinel, seen] : snapshot.sentinel_polls)
    masters.insert(seen.Last()->monitored.begin(), seen.Last()->monitored.end());
  return masters.empty() ? "no master" : Joined(std::vector(masters.begin(), masters.end()));
}

ReportCard NoMastersCard(const DeploymentSnapshot& snapshot, const std::string& errors, Instant now) {
  const auto responds = [&](auto& polls) {
    return polls.second.At(now) != nullptr && polls.second.At(now)->status.ok();
  };
  if (std::ranges::any_of(snapshot.sentinel_polls, responds))
    return {Grade::kWarn, "There is no Redis master to watch", "The Sentinels respond, but monitor no master.", {}, ""};
  return {Grade::kUnknown,
          "It is unknown whether Redis is up",
          "No Sentinel has reported the masters.",
          {{"Why", errors.empty() ? "None has responded recently." : errors + "."}},
          "RedisNoSentinelAnswers"};
}

}  // namespace

void ExportDeployment(const Deployment& deployment, const Now& now, Samples& out) {
  const DeploymentSnapshot snapshot = deployment.Snapshot(now);
  ExportSentinels(snapshot, now.at, out);
  ExportTickets(snapshot, out);
  for (auto& sentinel : snapshot.sentinels) {
    ExportEvents(sentinel, snapshot.events.of(sentinel), now.at, out);
    const std::string site = SiteOfServer(snapshot.options.sites, sentinel);
    if (!site.empty()) out.Add(kSentinelSite, {sentinel, site}, 1);
  }
  // Sentinels that respond and monitor nothing have no cause, because their masters were retired on purpose.
  if (snapshot.sets.empty() && !SentinelErrors(snapshot).empty())
    ShowCauses("redis", snapshot.options.name, {{&kNoSentinel}}, out);
  const std::vector<Found> failed_lookups = FailedLookups(snapshot);
  if (snapshot.sets.empty()) ShowCauses("redis", snapshot.options.name, failed_lookups, out);
  for (auto& [name, set] : snapshot.sets) {
    out.Add(kDeployment, {set.nodes.master_name, snapshot.options.name}, 1);
    out.Add(kHasRto, {set.nodes.master_name}, !HasNoRto(set.options));
    ShowSet(set, out);
    ShowCauses("redis", set.nodes.master_name, failed_lookups, out);
    ExportSitesOfNodes(set, out);
  }
}

std::vector<Report> DescribeDeployment(const Deployment& deployment, const Now& now) {
  const DeploymentSnapshot snapshot = deployment.Snapshot(now);
  const std::string errors = SentinelErrors(snapshot);
  std::vector<Report> reports;
  if (snapshot.sets.empty()) {
    Report& report = reports.emplace_back();
    report.now = NoMastersCard(snapshot, errors, now.at);
    report.name = snapshot.options.name;
    report.all = "Redis masters";
    return reports;
  }
  for (auto& [name, set] : snapshot.sets)
    reports.push_back(DescribeMaster(
        set, set.removed ? "no Sentinel monitors '" + name + "'; they monitor " + MonitoredMasters(snapshot) : errors));
  return reports;
}

std::vector<Story> EventsOfDeployment(const Deployment& deployment, const Now& now) {
  std::vector<Story> events;
  for (auto& [name, set] : deployment.sets())
    std::ranges::move(EventsOf(set.Snapshot(now)), std::back_inserter(events));
  return events;
}
