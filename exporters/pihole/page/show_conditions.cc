// The conditions of the tickets that fire on the exporter's judgement, and its vetoes. See common/verdict/condition.h.
#include <algorithm>

#include "common/verdict/condition.h"
#include "exporters/pihole/page/page.h"

namespace {

const Metric kCondition("pihole_condition", Type::kGauge,
                        "The value of a ticket whose condition holds, or -1 if the exporter finds the subject healthy.",
                        "condition", "pihole", "fingerprint", "state", "reason", "path", "settings", "reference");

TargetLabels InState(PiholeState state) { return {{"state", std::string(PiholeStateName(state))}}; }

std::vector<TicketCondition> DriftConditions(const Diagnosis& diagnosis, const std::string& pihole,
                                             const PiholesSnapshot& snapshot) {
  std::vector<TicketCondition> conditions;
  for (const std::string& subject : diagnosis.subjects) {
    const std::string component = IsSetting(subject) ? kSettingsComponent : subject;
    if (const std::optional<double> since = snapshot.drift.DiffersSince(snapshot.drift_reference, pihole, component))
      conditions.push_back(
          {{{"settings", component}, {"reference", snapshot.drift_reference}}, snapshot.now.unix_seconds - *since});
  }
  return conditions;
}

// The subjects and values with which a diagnosis opens its ticket.
std::vector<TicketCondition> ConditionsOf(const Diagnosis& diagnosis, const PiholeSnapshot& pihole,
                                          const PiholesSnapshot& snapshot) {
  const std::string_view alert = diagnosis.fault().alert;
  const Upkeep& upkeep = pihole.upkeep;
  if (alert == "PiholeConfigDrift") return DriftConditions(diagnosis, pihole.name, snapshot);
  if (alert == "PiholeDegraded") return {{.labels = {{"reason", std::string(diagnosis.cause->name)}}}};
  if (alert == "PiholeBlockingOff") return {{.labels = {}, .value = pihole.blocking_off_seconds}};
  if (alert == "PiholeGravityStale") return {{.labels = {}, .value = upkeep.lists_age_seconds.value()}};
  if (alert == "PiholeSeatsLow") return {{.labels = {}, .value = upkeep.sessions}};
  if (alert == "PiholeGravityUnreadable" || (alert == "PiholeDown" && pihole.resolves.IsNo()))
    return {TicketCondition()};

  std::vector<TicketCondition> conditions;
  if (alert == "PiholeApiDead" && pihole.state == PiholeState::kOk)
    for (const std::string& path : upkeep.failing_paths) conditions.push_back({.labels = {{"path", path}}});
  else if (alert == "PiholeApiDead" || alert == "PiholeApiDenied" || alert == "PiholeUpstreamDead")
    conditions.push_back({.labels = InState(pihole.state.value())});
  return conditions;
}

// These two tickets follow the outages of the service, so that they last while ads are blocked only now and then.
std::vector<Found> BlockingFaults(const PiholeSnapshot& pihole, const Now& now) {
  const std::optional<bool> up = pihole.service.Summary(now).up;
  const bool has_other_ticket = pihole.state == PiholeState::kBlockingOff || pihole.state == PiholeState::kUpstreamDead;
  const bool lets_ads_through = pihole.resolves.IsYes() && up == false && !has_other_ticket;
  std::vector<Found> faults;
  if (lets_ads_through || pihole.state == PiholeState::kFilteringBroken)
    faults.push_back({.cause = &kAdsPass, .condition = TicketCondition()});
  if (pihole.resolves.IsYes() && !up) faults.push_back({.cause = &kBlockingUnknown, .condition = TicketCondition()});
  return faults;
}

std::vector<CheckedSubject> CheckedOverDns(const PiholeSnapshot& pihole, const Now& now) {
  const std::optional<bool> up = pihole.service.Summary(now).up;
  std::vector<CheckedSubject> checked;
  if (pihole.resolves.IsYes()) checked.push_back({"PiholeDown", {}});
  if (pihole.state) checked.push_back({"PiholeUpstreamDead", InState(PiholeState::kUpstreamDead)});
  if (up.has_value()) checked.push_back({"PiholeBlockingUnknown", {}});
  // Only an exporter with access to the API knows that blocking was disabled.
  if (up == true || pihole.state == PiholeState::kBlockingOff) checked.push_back({"PiholeFilteringBroken", {}});
  if (!pihole.resolves.IsYes() || pihole.fails_to_resolve()) return checked;
  for (const char* reason : {"queries_refused", "queries_fail", "slow", "local_name_fails", "probe_fails"})
    checked.push_back({"PiholeDegraded", {{"reason", reason}}});
  return checked;
}

void AddCheckedOverApi(const PiholeSnapshot& pihole, Instant now, std::vector<CheckedSubject>& checked) {
  const ApiSnapshot& api = pihole.api.snapshot();
  const bool is_logged_in = pihole.api.state(now) == ApiState::kOk;
  if (is_logged_in) checked.push_back({"PiholeApiDenied", InState(PiholeState::kApiDenied)});
  if (is_logged_in || pihole.state == PiholeState::kApiDenied)
    checked.push_back({"PiholeApiDead", InState(PiholeState::kApiDeadDnsAlive)});
  for (const std::string& path : pihole.upkeep.working_paths) checked.push_back({"PiholeApiDead", {{"path", path}}});
  if (pihole.upkeep.lists_age_seconds) checked.push_back({"PiholeGravityStale", {}});
  const QuerySummary* summary = api.summary.Fresh(now);
  if (summary != nullptr && summary->gravity_domains) checked.push_back({"PiholeGravityUnreadable", {}});

  if (pihole.fails_to_resolve()) return;
  if (summary != nullptr) checked.push_back({"PiholeDegraded", {{"reason", "lists_not_loaded"}}});
  if (api.messages.Fresh(now) == nullptr) return;
  for (const char* reason : {"network_ignored", "too_many_queries", "low_space"})
    checked.push_back({"PiholeDegraded", {{"reason", reason}}});
}

TargetLabels LabelsOfTarget(const PiholeSnapshot& pihole) {
  return {{"pihole", pihole.name}, {"fingerprint", TargetFingerprint(pihole)}};
}

void ExportPiholeConditions(const PiholeSnapshot& pihole, const PiholesSnapshot& snapshot, Samples& out) {
  std::vector<Found> found = BlockingFaults(pihole, snapshot.now);
  for (const Diagnosis& diagnosis : pihole.diagnoses)
    for (TicketCondition& condition : ConditionsOf(diagnosis, pihole, snapshot))
      found.push_back({.cause = &diagnosis.fault(), .condition = std::move(condition)});
  std::vector<CheckedSubject> checked = CheckedOverDns(pihole, snapshot.now);
  AddCheckedOverApi(pihole, snapshot.now.at, checked);
  ShowConditions(kCondition, LabelsOfTarget(pihole), found, checked, out);
}

// A route shares the faults of its holder, so it has a ticket only while no Pi-hole is down.
void ExportRouteConditions(const RouteSnapshot& route, const PiholesSnapshot& snapshot, Samples& out) {
  const auto is_down = [&](const PiholeSnapshot& each) { return each.service.Summary(snapshot.now).up == false; };
  std::vector<Found> found;
  std::vector<CheckedSubject> checked;
  if (route.resolves.IsYes() && is_down(route) && std::ranges::none_of(snapshot.piholes, is_down))
    found.push_back({.cause = &kAdsPass, .condition = TicketCondition()});
  if (route.service.Summary(snapshot.now).up == true) checked.push_back({"PiholeFilteringBroken", {}});
  ShowConditions(kCondition, LabelsOfTarget(route), found, checked, out);
}

}  // namespace

void ExportConditions(const PiholesSnapshot& snapshot, Samples& out) {
  for (const PiholeSnapshot& pihole : snapshot.piholes) ExportPiholeConditions(pihole, snapshot, out);
  for (const RouteSnapshot& route : snapshot.routes) ExportRouteConditions(route, snapshot, out);
}
