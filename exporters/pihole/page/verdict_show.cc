// How the verdict on the Pi-holes shows itself.
#include <set>

#include "absl/strings/str_join.h"
#include "common/endpoint/fingerprint.h"
#include "common/metric_table.h"
#include "common/forecast/without.h"
#include "exporters/pihole/forecast/forecast.h"
#include "exporters/pihole/page/page.h"

namespace {

const Metric kState("pihole_state", Type::kStateSet,
                    "The state of the Pi-hole, which DNS decides and the API refines: ok, api_dead_dns_alive, "
                    "api_denied, filtering_broken, blocking_off, upstream_dead, dns_dead_api_alive, hung, stopped, "
                    "host_down, dns_dead, rate_limited.",
                    "pihole", "state");
const Metric kDnsUp("pihole_dns_up", Type::kGauge,
                    "Whether the Pi-hole resolves names for its clients: the mandatory probes for names that are not "
                    "blocked pass, and it does not refuse their router. ha_service_up also covers blocking.",
                    "pihole");
const Metric kRouteUp("pihole_route_dns_up", Type::kGauge,
                      "Whether names resolve at this shared address. ha_service_up of dns_route also covers blocking.",
                      "route");
const Metric kSince("pihole_state_since_timestamp_seconds", Type::kGauge,
                    "Since when the exporter has seen the Pi-hole in this state. Only enabled blocking ends "
                    "blocking_off.", "pihole");
const Metric kDegraded("pihole_degraded", Type::kGauge,
                       "Whether the Pi-hole has a fault that is not an outage: queries_fail (some fail while others "
                       "succeed), queries_refused (a recurring rate limit), "
                       "slow, local_name_fails, probe_fails (another optional probe), lists_not_loaded, and from "
                       "FTL's warnings client_rate_limited, network_ignored, too_many_queries, low_space.",
                       "pihole", "reason");
const Metric kTarget("pihole_target_info", Type::kInfo,
                     "What a Pi-hole, a shared address or all Pi-holes together stand for. Exporters watch the same "
                     "target only if its `fingerprint` is equal.",
                     "scope", "pihole", "route", "fingerprint");
const Metric kConfigured("pihole_configured", Type::kGauge, "How many Pi-holes are configured.");
const Metric kResolving("pihole_resolving", Type::kGauge,
                        "How many Pi-holes resolve (pihole_dns_up).");
const Metric kFiltering("pihole_filtering", Type::kGauge,
                        "How many Pi-holes resolve and block.");
const MetricTable<PiholeObjectives> kObjectives({}, {
    {"pihole_gravity_age_objective_seconds", Type::kGauge, "Objective: how old the blocklists may be.",
     &PiholeObjectives::gravity_age_seconds},
    {"pihole_blocking_off_objective_seconds", Type::kGauge, "Objective: how long blocking may be disabled.",
     &PiholeObjectives::blocking_off_seconds},
    {"pihole_drift_objective_seconds", Type::kGauge, "Objective: how long the settings of Pi-holes may differ.",
     &PiholeObjectives::drift_seconds},
    {"pihole_seats_objective_ratio", Type::kGauge, "Objective: which share of the API's sessions may be in use.",
     &PiholeObjectives::seats_ratio},
});

// A fault is exported even while the probes prove nothing, but its absence is not.
void ExportDegradation(const PiholeSnapshot& pihole, Samples& out) {
  const Degradation& degradation = pihole.degradation;
  const auto add = [&](const char* reason, bool is_present) {
    if (is_present || !pihole.resolves.IsUnknown()) out.Add(kDegraded, {pihole.name, reason}, is_present);
  };
  add("queries_refused", degradation.queries_refused);
  add("queries_fail", degradation.queries_fail);
  add("slow", degradation.slow);
  add("local_name_fails", !degradation.local_names.empty());
  add("probe_fails", !degradation.other_names.empty());
  add("lists_not_loaded", degradation.lists_not_loaded);
  add("client_rate_limited", !degradation.limited_clients.empty());
  add("network_ignored", !degradation.ignored_clients.empty());
  add("too_many_queries", degradation.too_many_queries);
  add("low_space", degradation.low_space);
}

// PiholeConfigDrift quotes the settings without the components, each of which has an alert of its own.
std::vector<std::string> SubjectLabels(const Diagnosis& diagnosis) {
  if (diagnosis.cause->alert != "PiholeConfigDrift") return {Joined(diagnosis.subjects)};
  std::vector<std::string> components, settings, labels;
  for (const std::string& name : diagnosis.subjects) (IsSetting(name) ? settings : components).push_back(name);
  if (!components.empty()) labels.push_back(Joined(components));
  if (!settings.empty()) labels.push_back(Joined(settings));
  return labels;
}

void ExportCause(std::string_view service, const PiholeSnapshot& pihole, Samples& out) {
  for (const Diagnosis& diagnosis : pihole.diagnoses)
    for (const std::string& who : SubjectLabels(diagnosis))
      ShowCauses(service, pihole.name, {{.cause = diagnosis.cause, .who = who, .judged_as = diagnosis.judged_as}}, out);
}

void ExportRoute(const RouteSnapshot& route, const PiholesSnapshot& snapshot, Samples& out) {
  std::vector<std::string> holders;
  for (auto& pihole : snapshot.piholes) holders.push_back(pihole.name);
  route.service.Show(snapshot.now, holders, out);
  if (!route.resolves.IsUnknown()) out.Add(kRouteUp, {route.name}, route.resolves.IsYes());
  ExportCause("dns_route", route, out);
}

void ExportTargets(const PiholesSnapshot& snapshot, Samples& out) {
  std::set<std::string> all;
  for (auto& pihole : snapshot.piholes) {
    const std::string fingerprint = TargetFingerprint(pihole);
    out.Add(kTarget, {pihole.name, pihole.name, "", fingerprint}, 1);
    all.insert(fingerprint);
  }
  for (auto& route : snapshot.routes) out.Add(kTarget, {route.name, "", route.name, TargetFingerprint(route)}, 1);
  out.Add(kTarget, {"all", "", "", FingerprintOf(absl::StrJoin(all, " "))}, 1);
}

}  // namespace

std::string TargetFingerprint(const PiholeSnapshot& pihole) {
  return FingerprintOf(pihole.dns_server.host, std::to_string(pihole.dns_server.port), pihole.addresses);
}

void ExportMetrics(const PiholesSnapshot& snapshot, Samples& out) {
  const Now& now = snapshot.now;
  out.Add(kConfigured, static_cast<double>(snapshot.piholes.size()));
  kObjectives.Add(out, {}, snapshot.objectives);
  ExportTargets(snapshot, out);
  snapshot.all.Show(now, {}, out);
  if (snapshot.cause != nullptr) ShowCauses("dns", "all", {{snapshot.cause}}, out);
  ShowDowntime("dns_redundancy", "all", snapshot.several_down, snapshot.several_down_causes, out);
  int known = 0, resolving = 0;
  for (auto& pihole : snapshot.piholes) {
    const std::string& name = pihole.name;
    pihole.service.Show(now, {}, out);
    if (!pihole.resolves.IsUnknown()) out.Add(kDnsUp, {name}, pihole.resolves.IsYes());
    ExportDns(name, pihole.dns, now, out);
    ExportApi(name, pihole.api, now, out);
    ExportCache(name, pihole.cache, now, out);
    ExportDrift(name, snapshot.drift, snapshot.drift_reference, now, out);
    ExportDegradation(pihole, out);
    known += !pihole.resolves.IsUnknown();
    resolving += pihole.resolves.IsYes();
    ExportCause("dns", pihole, out);
    if (!pihole.state) continue;
    out.AddState(kState, {name, ""}, kPiholeStates, PiholeStateName(*pihole.state));
    if (pihole.state_since_unix_seconds) out.Add(kSince, {name}, *pihole.state_since_unix_seconds);
  }
  for (auto& route : snapshot.routes) ExportRoute(route, snapshot, out);
  ExportConditions(snapshot, out);
  ShowDifferences("dns", "all", ComparisonsWithReference(snapshot), out);
  ShowForecasts(Forecasts(snapshot), out);
  if (known == 0) return;
  out.Add(kResolving, resolving);
  out.Add(kFiltering, static_cast<double>(snapshot.Filtering().size()));
}
