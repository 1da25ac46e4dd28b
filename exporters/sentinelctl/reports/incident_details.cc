// Collects the context of an incident: its alerts and causes, what stayed up, and the state now.
#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"

#include "exporters/sentinelctl/reports/incident.h"
#include "exporters/sentinelctl/reports/namesakes.h"
#include "exporters/sentinelctl/reports/outage_index.h"
#include "exporters/sentinelctl/reports/watched.h"

namespace sentinelctl {
namespace {

// Returns when the whole services were up again, whatever else was still down.
double RecoveryTime(const Incident& incident) {
  std::optional<double> end;
  for (const Outage& outage : incident.outages)
    if (IsWholeService(outage.service, outage.scope)) end = std::max(end.value_or(0), outage.end);
  return end.value_or(incident.End());
}

// Runs a query in which each "%s" stands for a range that covers the incident and a scrape on each side.
absl::StatusOr<std::vector<Series>> QueryDuring(const Prometheus& prometheus, const Incident& incident,
                                                const std::string& query) {
  const std::string range = absl::StrFormat("[%ds]", static_cast<int>(incident.End() - incident.Begin()) + 30);
  return prometheus.At(std::min(incident.reported, incident.End() + 15), absl::StrReplaceAll(query, {{"%s", range}}));
}

std::string ServiceNameOf(const Series& series) { return ServiceName(series.Label("service"), series.Label("scope")); }

// Other components may fail at the same time.
void DropOtherComponents(const Incident& incident, std::vector<Alert>& alerts) {
  std::set<std::string> services;
  for (const Outage& outage : incident.outages) services.insert(outage.service);
  std::set<std::string> paged;
  for (const Alert& page : incident.pages) paged.insert(LabelOf(page.labels, "component"));
  std::erase_if(alerts, [&](const Alert& alert) {
    const std::string component = LabelOf(alert.labels, "component");
    const auto is_of_component = [&](const std::string& service) { return service.starts_with(component); };
    return !component.empty() && !paged.contains(component) && std::ranges::none_of(services, is_of_component);
  });
}

std::map<Labels, const Alert*> LastByLabels(const std::vector<Alert>& alerts) {
  std::map<Labels, const Alert*> last;
  for (const Alert& alert : alerts) last[alert.labels] = &alert;
  return last;
}

absl::Status AddAlerts(const Prometheus& prometheus, const std::vector<Outage>& all, Incident& incident) {
  // An alert that begins much later, or after the next outage, is about something else.
  const double recovered = RecoveryTime(incident);
  double until = (incident.outages.empty() ? incident.Begin() : recovered) + kAlertDelaySeconds;
  for (const Outage& outage : all)
    if (outage.start > recovered + kSameIncidentSeconds && IsMajor(outage)) until = std::min(until, outage.start);
  auto alerts = AlertsBetween(prometheus, incident.Begin() - 60, std::min(incident.reported, until), incident.reported,
                              R"(priority!="none")");
  if (!alerts.ok()) return alerts.status();
  incident.alerts = *std::move(alerts);
  DropOtherComponents(incident, incident.alerts);
  // This shorter range has a finer step than the one in which the pages were found.
  const auto finer = LastByLabels(incident.alerts);
  for (Alert& page : incident.pages)
    if (finer.contains(page.labels)) page = *finer.at(page.labels);
  for (std::vector<Alert>* list : {&incident.alerts, &incident.pages}) {
    AddSummaries(prometheus, *list);
    MergeDuplicateAlerts(*list);
  }
  return absl::OkStatus();
}

// Outages that are minutes apart are separate incidents, but their alert begins only once. Those of a single site
// have the alerts of its other faults.
absl::Status AddRepetition(const Prometheus& prometheus, Incident& incident) {
  const auto firing = AlertsFiringAt(
      prometheus, incident.Begin(), incident.reported,
      absl::StrFormat(R"(alertname=~"%s|SiteRequestsFail|SiteStandbyNotReady|SiteCheckDown")", kRepeatedOutageAlerts));
  if (!firing.ok()) return firing.status();
  const auto listed = LastByLabels(incident.alerts);
  const OutageIndex index(incident.outages);
  for (const Alert& alert : *firing) {
    const bool has_outage = std::ranges::any_of(index.CandidatesFor(alert), [&](const Outage* outage) {
      return IsAbout(alert, *outage) && IsOfCheck(*outage) == alert.labels.contains("check");
    });
    if (has_outage && !listed.contains(alert.labels)) incident.repetition.push_back(alert);
  }
  DropOtherComponents(incident, incident.repetition);
  MergeDuplicateAlerts(incident.repetition);
  return absl::OkStatus();
}

// This alert keeps firing for minutes after a promotion or an automatic failover. To follow it then would create a
// second leader.
absl::Status MarkOutdatedPromotions(const Prometheus& prometheus, Incident& incident) {
  for (std::vector<Alert>* list : {&incident.alerts, &incident.pages})
    for (Alert& alert : *list) {
      if (alert.name != "PostgresPromoteByHand" || !alert.ongoing) continue;
      const auto needed = prometheus.At(
          incident.reported,
          R"(ha_cause_info{cause="only_by_hand"} unless on (service, exported_service, scope) ha_service_up == 1)");
      if (!needed.ok()) return needed.status();
      alert.outlasts_cause =
          std::ranges::none_of(*needed, [&](auto& cause) { return cause.Label("scope") == alert.subject; });
    }
  return absl::OkStatus();
}

bool IsAllPiholes(const Outage& outage) { return outage.service == "dns" && outage.scope == "all"; }

// Prefers the causes that were found on the server that failed.
std::vector<std::string> CausesOf(const Outage& outage, const std::vector<Series>& cause_info) {
  std::set<std::string> all;
  std::set<std::string> of_failed_server;
  for (const Series& series : cause_info) {
    // DNS as a whole has the causes of each Pi-hole.
    const bool same_scope = series.Label("scope") == outage.scope || IsAllPiholes(outage);
    const std::string service = outage.service == "postgres_clients" ? "postgres" : outage.service;
    if (series.Label("service") != service || !same_scope) continue;
    const std::string server = series.Label(IsAllPiholes(outage) ? "scope" : "who");
    const std::string role = outage.service == "site" && outage.scope == "all" ? "the resolver " : "";
    const std::string text = (server.empty() ? "" : role + server + ": ") + series.Label("is");
    all.insert(text);
    if (!server.empty() && server == outage.change.from) of_failed_server.insert(text);
  }
  const std::set<std::string>& causes = of_failed_server.empty() ? all : of_failed_server;
  return {causes.begin(), causes.end()};
}

// Selects the causes that another one of the same server has outlasted, such as a brief "is stopping".
std::string OutlastedCauses(const std::string& matchers, int seconds) {
  return absl::StrFormat(
      "%1$s < ignoring (cause, is, cause_alert) group_left () max without (cause, is, cause_alert) (%1$s)",
      absl::StrFormat(R"(count_over_time(ha_cause_level_info{cause_level="outage",%s}[%ds]))", matchers, seconds));
}

// A blocked application and a failed leader may follow each other, and each has its own causes.
std::string CausesQuery(const Outage& outage, int seconds) {
  const auto during = [&](const std::string& series) {
    return absl::StrFormat("max_over_time(%s[%ds])", series, seconds);
  };
  const std::string of_application = during(R"(ha_cause_level_info{cause_alert="PostgresClientsBlocked"})");
  if (outage.service == "postgres_clients")
    return of_application + " unless " + OutlastedCauses(R"(cause_alert="PostgresClientsBlocked")", seconds);
  // Findings about failover candidates, about the ports and about repetition are consequences, not causes.
  const std::string is_cause =
      R"(cause!~"about_to_take_over|alone_afterwards|not_taken_over|only_by_hand|nobody_takes_over|)"
      R"(successor_unknown|etcd_not_watched|former_leader_site|often_down|writes_lost|.+_port_astray")";
  const std::string repetitions = absl::StrFormat(R"(ha_cause_level_info{cause_alert=~"%s"})", kRepeatedOutageAlerts);
  const std::string rivals =
      absl::StrFormat(R"(%s,cause_alert!~"PostgresClientsBlocked|%s")", is_cause, kRepeatedOutageAlerts);
  std::string unrelated = of_application + " or " + during(repetitions) + " or " + OutlastedCauses(rivals, seconds);
  // The cause of a change without an outage is a note.
  if (outage.was_down) unrelated += " or " + during(R"(ha_cause_level_info{cause_level="note"})");
  return absl::StrFormat("%s unless ignoring (cause_level, cause_alert) (%s)",
                         during("ha_cause_info{" + is_cause + "}"), unrelated);
}

absl::Status AddCauses(const Prometheus& prometheus, Incident& incident) {
  for (Outage& outage : incident.outages) {
    if (IsOfCheck(outage)) continue;                // It has been read with its cause.
    const double delay = outage.was_down ? 0 : 60;  // The cause of a change without an outage appears later.
    const int seconds = static_cast<int>(outage.end - outage.start + delay) + 15;
    const auto causes = prometheus.At(outage.end + delay, CausesQuery(outage, seconds));
    if (!causes.ok()) return causes.status();
    // The cause that the exporter kept comes first, because no scrape may have fallen into the outage.
    if (outage.causes.empty()) outage.causes = CausesOf(outage, *causes);
    if (!IsAllPiholes(outage)) continue;
    // Only the exporter that measured the outage can tell, and only if a scrape fell into it.
    const auto resolving = prometheus.At(
        outage.end, absl::StrFormat(R"(min_over_time(pihole_resolving{%1$s}[%2$ds]) > 0 and on (job, instance) )"
                                    R"(min_over_time(ha_service_up{scope="all",%1$s}[%2$ds]) == 0)",
                                    ExporterMatchers(outage.target), seconds));
    if (!resolving.ok()) return resolving.status();
    outage.only_filtering = !resolving->empty();
  }
  return absl::OkStatus();
}

// Returns the services that an exporter had during the incident or on the day before, whether it knew their state or
// not.
absl::StatusOr<std::vector<Series>> ServicesAround(const Prometheus& prometheus, const Incident& incident) {
  const double until = std::min(incident.reported, incident.End() + kSameIncidentSeconds);
  return prometheus.At(
      until,
      absl::StrFormat("group by (service, exported_service, scope) (last_over_time(ha_look_interval_seconds[%1$.0fs])"
                      " or last_over_time(ha_service_up[%1$.0fs]))",
                      until - incident.Begin() + 86'400));
}

// Sorts the services without a listed outage into those that failed, those that were watched throughout, and the rest.
absl::Status AddOtherServices(const Prometheus& prometheus, Incident& incident) {
  auto states =
      ObserveMetric(prometheus, "ha_service_up", ServiceNameOf, incident.Begin(), incident.End(), incident.reported);
  if (!states.ok()) return states.status();
  const auto services = ServicesAround(prometheus, incident);
  if (!services.ok()) return services.status();
  for (const Series& series : *services) states->try_emplace(ServiceNameOf(series), Observed::kPartly);
  // An outage between two scrapes leaves no trace in ha_service_up.
  const auto failing = QueryDuring(
      prometheus, incident, "max_over_time(ha_recent_outages%s) > 1 or increase(ha_unavailable_seconds_total%s) > 0");
  if (!failing.ok()) return failing.status();
  for (const Series& series : *failing)
    if (series.Label("service") != kServiceOfChecks) (*states)[ServiceNameOf(series)] = Observed::kBad;
  for (const std::vector<Outage>* outages : {&incident.outages, &incident.earlier, &incident.behind_link})
    for (const Outage& outage : *outages) states->erase(outage.Name());
  for (auto& [name, observed] : *states)
    if (observed == Observed::kBad) incident.also_down.push_back(name);
  // An application that was not blocked may still have lacked its leader.
  for (const Series& series : *services) states->erase(ServiceName("postgres_clients", series.Label("scope")));
  for (const Outage& outage : incident.outages)
    if (outage.service == "postgres_clients") states->erase(ServiceName("postgres", outage.scope));
  for (auto& [name, observed] : *states) {
    if (observed == Observed::kGood) incident.unaffected.push_back(name);
    if (observed == Observed::kPartly) incident.unwatched.push_back(name);
  }
  return absl::OkStatus();
}

// An exporter shows only its last outage, so of two that end between two scrapes, the first is only in its count.
// Prometheus may have been off for a while, so the count is compared between the scrapes before and after the incident.
absl::Status AddPartlyListed(const Prometheus& prometheus, Incident& incident) {
  double until = std::min(incident.reported, incident.End() + 15);
  for (const Outage& outage : incident.outages) until = std::max(until, outage.reported);
  const auto counts = prometheus.At(
      until, absl::StrFormat("min by (service, exported_service, scope) (last_over_time(%1$s[%2$.0fs])"
                             " - (last_over_time(%1$s[1d] offset %2$.0fs) or min_over_time(%1$s[%2$.0fs]))"
                             " unless resets(%1$s[%2$.0fs]) > 0)",
                             "ha_outages_total", std::max(0.0, until - incident.Begin()) + 15));
  if (!counts.ok()) return counts.status();
  const OutageIndex index(incident.outages);
  for (const Series& series : *counts) {
    const std::string name = ServiceNameOf(series);
    const auto listed =
        std::ranges::count(index.Of(series.Label("service"), series.Label("scope")), true, &Outage::was_down);
    if (listed > 0 && series.last() > static_cast<double>(listed)) incident.partly_listed.insert(name);
  }
  return absl::OkStatus();
}

absl::Status AddBackups(const Prometheus& prometheus, Incident& incident) {
  const auto is_about_backups = [](auto& page) { return page.name.starts_with("Backup"); };
  if (std::none_of(incident.pages.begin(), incident.pages.end(), is_about_backups)) return absl::OkStatus();
  const auto name_of = [](const Series& series) { return series.Label("backup"); };
  const auto restorable =
      ObserveMetric(prometheus, "backup_restorable", name_of, incident.Begin(), incident.End(), incident.reported);
  if (!restorable.ok()) return restorable.status();
  const std::map<Observed, std::string> texts = {
      {Observed::kGood, "a valid backup existed throughout"},
      {Observed::kBad, "no valid backup existed for some time"},
      {Observed::kPartly, "it is unknown whether a valid backup existed throughout"},
      {Observed::kGoodLately, "a valid backup existed in the last two days of the incident"}};
  for (auto& [name, observed] : *restorable) incident.backups.push_back(name + ": " + texts.at(observed));
  return absl::OkStatus();
}

absl::Status AddDnsEvents(const Prometheus& prometheus, Incident& incident) {
  const auto phases = prometheus.At(std::min(incident.reported, incident.End() + 60),
                                    "max by (phase, exported_phase) (site_failover_phase_timestamp_seconds) or "
                                    "max by (resolver) (site_failover_propagation_seconds)");
  if (!phases.ok()) return phases.status();
  const auto flip = std::find_if(phases->begin(), phases->end(), [&](const Series& series) {
    return series.Label("phase") == "dns_flip" && series.last() >= incident.Begin() - 5 &&
           series.last() <= RecoveryTime(incident) + kSameIncidentSeconds;
  });
  if (flip == phases->end()) return absl::OkStatus();
  incident.dns_events.push_back({flip->last(), "Users: the public name points to another site"});
  for (const Series& series : *phases)
    if (series.labels.contains("resolver"))
      incident.dns_events.push_back(
          {flip->last() + series.last(), "Users: the resolver " + series.Label("resolver") + " follows"});
  return absl::OkStatus();
}

std::set<std::string> RecoveredServices(const Incident& incident) {
  std::set<std::string> recovered;
  for (const Outage& outage : incident.outages) recovered.insert(outage.Name());
  for (const Outage& outage : incident.outages)
    if (outage.ongoing) recovered.erase(outage.Name());
  return recovered;
}

absl::Status AddStateNow(const Prometheus& prometheus, Incident& incident) {
  const auto states =
      prometheus.At(incident.reported, absl::StrFormat(R"({__name__=~"ha_service_up|(site|pihole)_target_info",%s}%s)",
                                                       kWithoutChecks, kUnlessFormerlyUp));
  if (!states.ok()) return states.status();
  const std::set<std::string> recovered = RecoveredServices(incident);
  incident.unknown_now.insert(incident.unwatched.begin(), incident.unwatched.end());
  incident.unknown_now.insert(incident.also_down.begin(), incident.also_down.end());
  for (const Outage& outage : incident.outages)
    if (!IsOfCheck(outage)) incident.unknown_now.insert(outage.Name());  // A check has no ha_service_up.
  const Fingerprints fingerprints(*states);
  std::vector<Outage> down;
  for (const Series& series : *states) {
    if (IsTargetInfo(series)) continue;
    incident.unknown_now.erase(ServiceNameOf(series));
    if (series.last() == 0)
      down.push_back(
          {.service = series.Label("service"), .scope = series.Label("scope"), .fingerprint = fingerprints.Of(series)});
  }
  DropOverruled(*states, down);
  for (const Outage& outage : down) {
    incident.down_now.insert(outage.Name());
    if (recovered.contains(outage.Name())) incident.down_again.insert(outage.Name());
  }
  const auto scraped = prometheus.At(incident.reported, kAnyExporterQuery);
  if (scraped.ok()) incident.monitored_now = !scraped->empty();
  return scraped.status();
}

// By service, and by whether a manual failover would end the outage.
using FatalParts = std::map<std::pair<std::string, bool>, std::vector<std::string>>;

absl::StatusOr<FatalParts> FatalPartsAt(const Prometheus& prometheus, double time) {
  const auto fatal = prometheus.At(
      time,
      R"(max by (service, exported_service, scope, gone, after) (ha_without{by="part",after=~"by_hand|down"}) == 1)");
  if (!fatal.ok()) return fatal.status();
  FatalParts parts;
  for (const Series& series : *fatal) {
    const std::string name = ServiceName(series.Label("service"), series.Label("scope"));
    parts[{name, series.Label("after") == "by_hand"}].push_back(series.Label("gone"));
  }
  return parts;
}

constexpr char kRedundancyAlerts[] =
    "alertname=~\"Postgres(NoFailoverCandidate|StandbyMissing|Weakened)|"
    "Redis(FailoverNotPossible|ReplicaMissing|SentinelMissing|Weakened)\"";

// A single server was a risk before the incident, too, but a standby that failed earlier has an alert. The parts are
// counted, because a failover changes their names.
absl::Status AddWeaknesses(const Prometheus& prometheus, Incident& incident) {
  auto before = FatalPartsAt(prometheus, incident.Begin() - 30);
  if (!before.ok()) return before.status();
  const auto now = FatalPartsAt(prometheus, incident.reported);
  if (!now.ok()) return now.status();
  const auto alerts = AlertsFiringAt(prometheus, incident.reported, incident.reported, kRedundancyAlerts);
  if (!alerts.ok()) return alerts.status();
  std::set<std::string> alerted;
  for (const Alert& alert : *alerts)
    alerted.insert(ServiceName(alert.name.starts_with("Redis") ? "redis" : "postgres", alert.subject));
  const std::set<std::string> recovered = RecoveredServices(incident);
  for (const auto& [key, parts] : *now) {
    const bool is_fault = parts.size() > (*before)[key].size() || alerted.contains(key.first);
    if (recovered.contains(key.first) && is_fault)
      incident.weaknesses.push_back({.service = key.first, .parts = parts, .has_manual_failover = key.second});
  }
  return absl::OkStatus();
}

absl::Status AddServersInService(const Prometheus& prometheus, Incident& incident) {
  const std::pair<const char*, const char*> queries[] = {
      {"holder", "ha_active == 1"},
      {"node", "redis_sentinel_replication_link_up == 1"},
      {"member", R"(postgres_ha_member_diverged == 0 and on (job, instance, pg_cluster, member) )"
                 R"(postgres_ha_member_state{state="standby"} == 1)"}};
  for (const auto& [label, query] : queries) {
    const auto servers = prometheus.At(incident.reported, query);
    if (!servers.ok()) return servers.status();
    for (const Series& series : *servers) incident.in_service.emplace(SubjectIn(series.labels), series.Label(label));
  }
  return absl::OkStatus();
}

absl::Status AddLinks(const Prometheus& prometheus, Incident& incident) {
  const auto links = prometheus.At(incident.reported, "sentinel:links");
  if (!links.ok() || links->empty()) return links.status();
  incident.runbooks_url = links->front().Label("runbooks");
  incident.dashboards_url = links->front().Label("dashboards");
  return absl::OkStatus();
}

}  // namespace

absl::Status AddIncidentDetails(const Prometheus& prometheus, const std::vector<Outage>& all, Incident& incident) {
  if (const absl::Status status = AddAlerts(prometheus, all, incident); !status.ok()) return status;
  for (const auto add :
       {AddRepetition, MarkOutdatedPromotions, AddCauses, AddLostSite, AddOtherServices, AddPartlyListed, AddDnsEvents,
        AddBackups, AddStateNow, AddWeaknesses, AddServersInService, AddLinks})
    if (const absl::Status status = add(prometheus, incident); !status.ok()) return status;
  return absl::OkStatus();
}

}  // namespace sentinelctl
