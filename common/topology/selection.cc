#include "common/topology/selection.h"

#include <algorithm>
#include <iterator>
#include <tuple>

#include "common/net/net.h"
#include "common/text/strings.h"
#include "common/topology/placement.h"
#include "common/verdict/words.h"

namespace {

// "etcd 10.0.0.1:2379" and "10.0.0.1:6379" can only mean a process.
bool CouldBeHost(const std::string& name) { return IsNumeric(name) || name.find_first_of(" :/") == name.npos; }

using ForecastList = std::vector<ReportedForecast>;

bool IsSameService(const ReportedForecast& a, const ReportedForecast& b) {
  return a.service == b.service && a.scope == b.scope && a.environment == b.environment;
}

// A part also matches without its kind: "10.0.0.1:2379" for "etcd 10.0.0.1:2379".
ForecastList WithName(const ForecastList& forecasts, std::string_view by, const std::string& name) {
  ForecastList found;
  for (const ReportedForecast& forecast : forecasts) {
    if (forecast.by != by) continue;
    const std::string gone = AsciiLower(forecast.gone);
    if (gone == name || PartInWords(gone) == name || gone.ends_with(" " + name)) found.push_back(forecast);
  }
  return found;
}

// An exporter that takes two addresses of the machine for two machines has not judged their loss together.
std::string SplitMachineGap(const ForecastList& wholes, const std::string& name) {
  for (auto a = wholes.begin(); a != wholes.end(); ++a)
    for (auto b = std::next(a); b != wholes.end(); ++b) {
      const bool same_exporter = IsSameService(*a, *b) && a->exporter_host == b->exporter_host;
      if (same_exporter && a->by == "machine" && b->by == "machine" && a->gone != b->gone)
        return ServiceText(*a) + " takes " + a->gone + " and " + b->gone + " for two machines, but both are " + name +
               "; list them as its addresses under the exporter's key machines";
    }
  return "";
}

std::vector<std::string> DeclaredMachinesOf(const ForecastList& parts) {
  std::set<std::string> names;
  for (const ReportedForecast& part : parts)
    if (!part.machine_name.empty()) names.insert(part.machine_name);
  return {names.begin(), names.end()};
}

Selection MatchingForecasts(const Topology& topology, const WhatIfQuestion& question) {
  const std::string& name = question.name;
  const bool part_only = question.part_only;
  const ForecastList& forecasts = topology.forecasts;
  const std::string wanted = AsciiLower(name);
  const ForecastList parts = WithName(forecasts, "part", wanted);
  ForecastList wholes = part_only ? ForecastList() : WithName(forecasts, "site", wanted);
  const bool means_site = !wholes.empty();
  const DeclaredMachine* named = topology.machines.Declared(wanted);
  const bool means_machine = !part_only && CouldBeHost(wanted);
  if (means_machine) {
    std::set<std::string> hosts = {named != nullptr ? named->name : wanted};
    for (const ReportedForecast& part : parts)
      if (!part.machine.empty()) hosts.insert(HostOf(part));
    std::ranges::move(ForecastsForMachine(forecasts, hosts, question.resolve), std::back_inserter(wholes));
  }

  Selection selection{wholes, SplitMachineGap(wholes, name)};
  for (const ReportedForecast& part : parts) {
    const auto covers = [&](auto& whole) { return IsSameService(whole, part); };
    const auto is_as_bad = [&](auto& whole) {
      return covers(whole) && Both(IsSafe(whole), IsSafe(part)) == IsSafe(whole);
    };
    if (std::none_of(wholes.begin(), wholes.end(), is_as_bad)) selection.forecasts.push_back(part);
    if (means_machine && std::none_of(wholes.begin(), wholes.end(), covers))
      selection.gap = name + " is a part of " + ServiceText(part) +
                      ", but its machine is unknown; give the machine's address, or --part if the machine stays up";
  }
  if (means_machine && !means_site && named == nullptr)
    if (const auto machines = DeclaredMachinesOf(parts); machines.size() > 1)
      selection.gap = "there is a " + name + " on each of " + Joined(machines) + "; name one machine";
  if (const std::string gap = part_only ? "" : SharedAddressGap(topology, name, wholes); !gap.empty())
    selection.gap = gap;
  if (selection.gap.empty() && means_site) selection.gap = SiteGap(topology, name);
  if (selection.gap.empty() && means_machine && (named != nullptr || !wholes.empty()))
    selection.gap = MachineGap(topology);
  if (selection.gap.empty() && selection.forecasts.empty())
    selection.gap = (named != nullptr ? "no exporter has a server on " : "no exporter knows ") + name +
                    "; whatif without a name lists the known ones";
  if (!means_machine || means_site) return selection;
  if (selection.gap.empty()) selection.gap = LeftOutGap(topology, selection.forecasts);
  if (selection.gap.empty()) selection.gap = FolderGap(topology, selection.forecasts);
  return selection;
}

// Returns the database that decides whether `users` are served, or null if all recover by themselves.
const ReportedForecast* BlockingDatabase(const ReportedForecast& users, const ForecastList& forecasts) {
  const ReportedForecast* unknown = nullptr;
  for (const ReportedForecast& other : forecasts) {
    const bool is_needed =
        TraitsOf(other).is_database && !other.harms_no_user && other.environment == users.environment;
    if (!is_needed || other.after <= After::kTakesOver) continue;
    if (other.after != After::kUnknown) return &other;
    if (unknown == nullptr) unknown = &other;
  }
  return unknown;
}

}  // namespace

Selection WhatIf(const Topology& topology, const WhatIfQuestion& question) {
  Selection selection = MatchingForecasts(topology, question);
  if (const auto gaps = topology.Gaps(question.part_only); selection.gap.empty() && !gaps.empty())
    selection.gap = gaps.at(0);
  ApplyDependencies(selection.forecasts);
  if (question.is_planned) std::ranges::for_each(selection.forecasts, RequireNoActiveRole);
  return selection;
}

void RequireNoActiveRole(ReportedForecast& forecast) {
  if (forecast.harms_no_user) return;
  // Prometheus does not name the active part, but a failover implies one.
  if (forecast.active_part.empty() && forecast.after != After::kTakesOver) return;
  const std::string evidence =
      (forecast.active_part.empty() ? forecast.gone : forecast.active_part) + " has the active role.";
  const std::string remedy = forecast.switchover.empty() ? "Switch over first, once the service is ready for it."
                                                         : std::string(kBeforeCommand) + forecast.switchover;
  // If no successor is known to be ready, its reason matters more, and a switchover could end in an outage.
  const bool successor_is_ready = forecast.after <= After::kTakesOver;
  forecast.preconditions.push_back({kNoActiveRole, false, evidence, std::nullopt, successor_is_ready ? remedy : ""});
  if (!successor_is_ready) return;
  forecast.why = evidence;
  forecast.remedy = remedy;
}

void ApplyDependencies(ForecastList& forecasts) {
  for (ReportedForecast& users : forecasts) {
    if (!TraitsOf(users).is_entry_point || users.after > After::kTakesOver) continue;
    const ReportedForecast* database = BlockingDatabase(users, forecasts);
    if (database == nullptr) continue;
    const bool is_known = database->after != After::kUnknown;
    users.is_revised = true;
    users.why_milder.clear();
    users.after = database->after;
    users.why = "Users who need " + database->service + " " + database->scope +
                (is_known ? " are not served until it is restored." : " may not be served.");
    users.preconditions.push_back({"database_recovers", is_known ? Tri(false) : Tri(), users.why});
    users.seconds = users.measured_unix_seconds = std::nullopt;
    if (is_known || users.within_objectives == true) users.within_objectives.reset();
  }
}

Tri IsSafe(const ReportedForecast& forecast) {
  if (forecast.harms_no_user) return true;
  if (forecast.after == After::kDown || forecast.after == After::kByHand) return false;
  Tri safe = Both(Tri(forecast.within_objectives), forecast.after == After::kUnknown ? Tri() : Tri(true));
  for (const Precondition& entry : forecast.preconditions) safe = Both(safe, entry.met);
  return safe;
}

Tri IsSafe(const Selection& selection) {
  Tri safe = selection.gap.empty() && !selection.forecasts.empty() ? Tri(true) : Tri();
  for (const ReportedForecast& forecast : selection.forecasts) safe = Both(safe, IsSafe(forecast));
  return safe;
}

bool HasNoImpact(const ReportedForecast& forecast) {
  return forecast.after == After::kWorks && forecast.seconds.value_or(0) == 0 && IsSafe(forecast).IsYes();
}

std::vector<std::string> WhyMilderTexts(const ForecastList& forecasts) {
  std::set<std::string> texts;  // Two exporters may watch one service.
  for (const ReportedForecast& forecast : forecasts)
    if (!forecast.why_milder.empty()) texts.insert(ServiceText(forecast) + ": " + forecast.why_milder);
  return {texts.begin(), texts.end()};
}

std::string FailureName(const ReportedForecast& forecast) {
  if (forecast.by == "part") return PartOnMachine(forecast.gone, forecast.machine_name);
  if (forecast.by == "site") return "site " + forecast.gone;
  return "machine " + (forecast.machine_name.empty() ? HostOf(forecast) : forecast.machine_name);
}

std::vector<const ReportedForecast*> WorstFirst(const ForecastList& forecasts) {
  std::vector<const ReportedForecast*> sorted;
  for (const ReportedForecast& forecast : forecasts) sorted.push_back(&forecast);
  std::ranges::stable_sort(sorted, std::greater(), [](const ReportedForecast* forecast) {
    return std::tuple(!IsSafe(*forecast).IsYes(), forecast->after, forecast->by == "site", forecast->by == "machine",
                      forecast->seconds);
  });
  return sorted;
}

std::string ImpactText(const ReportedForecast& forecast) {
  if (forecast.harms_no_user) return TraitsOf(forecast).is_storage ? "unavailable" : "stops";
  switch (forecast.after) {
    case After::kWorks:
      return forecast.seconds > 0 ? "stalls up to " + RoundedUpInWords(*forecast.seconds) : "no impact";
    case After::kTakesOver:
      return forecast.seconds ? "down up to " + RoundedUpInWords(*forecast.seconds) : "failover";
    case After::kByHand:
      return "manual action";
    case After::kDown:
      return "DOWN";
    case After::kUnknown:
      break;
  }
  return "unknown";
}
