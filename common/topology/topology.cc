#include "common/topology/topology.h"

#include <map>
#include <set>
#include <tuple>

#include "common/forecast/inner_failures.h"
#include "common/topology/site_summary.h"
#include "common/topology/standby_services.h"

namespace {

// Their forecasts are unknown.
void AddServicesOfPeers(Snapshot& snapshot) {
  std::set<std::pair<std::string, std::string>> queried;
  for (const Forecast& forecast : snapshot.forecasts) queried.emplace(forecast.service, forecast.scope);
  std::set<std::tuple<std::string, std::string, std::string_view, std::string>> added;
  for (const Forecast& forecast : snapshot.peer_forecasts) {
    const bool is_new = added.emplace(forecast.service, forecast.scope, forecast.by, forecast.gone).second;
    if (!is_new || queried.contains({forecast.service, forecast.scope})) continue;
    ReportedForecast& unknown = snapshot.forecasts.emplace_back(ReportedForecast{forecast, ""});
    unknown.is_from_peer = true;
    if (snapshot.failed_exporters.empty()) continue;
    // A peer may know the failed exporter under another address, so the advice to add one could name the same.
    unknown.why = "None of the exporters that gave a report monitors it.";
    unknown.remedy = "First restore the exporter at " + Joined(snapshot.failed_exporters) + ".";
  }
}

// An exporter that is cut off from the active servers judges each failure as if the service were down already.
void DoubtForecastsBehindLinks(Topology& topology) {
  const std::set<const Report*> hidden = ReportsBehindLinks(topology.reporters, topology.site_failures);
  std::set<std::tuple<std::string, std::string, std::string>> services;
  for (const Reporter& reporter : topology.reporters)
    for (const Report& report : reporter.reports)
      if (hidden.contains(&report))
        for (const Forecast& forecast : report.forecasts)
          services.emplace(reporter.host, forecast.service, forecast.scope);
  if (services.empty()) return;
  for (ReportedForecast& forecast : topology.forecasts) {
    if (!services.contains({forecast.exporter_host, forecast.service, forecast.scope})) continue;
    forecast.after = After::kUnknown;
    forecast.why = "Its state cannot be seen from here, because the link to its site is down.";
    forecast.remedy = "Restore the link first.";
    forecast.seconds = forecast.measured_unix_seconds = forecast.lost_seconds = std::nullopt;
    forecast.within_objectives.reset();
    forecast.preconditions.clear();
    forecast.is_revised = true;
  }
}

void ExplainMilderFailures(std::vector<ReportedForecast>& forecasts) {
  std::map<std::pair<std::string, std::string>, std::vector<const Forecast*>> by_service;
  for (const ReportedForecast& forecast : forecasts)
    by_service[{forecast.exporter_host, ServiceText(forecast)}].push_back(&forecast);
  for (ReportedForecast& forecast : forecasts)
    forecast.why_milder = WhyMilder(forecast, by_service.at({forecast.exporter_host, ServiceText(forecast)}));
}

}  // namespace

Topology::Topology(Snapshot snapshot, std::size_t max_forecasts)
    : Snapshot(std::move(snapshot)),
      public_name(PublicNameOf(reporters)),
      machines(*this),
      site_failures(SiteFailuresOf(reporters, machines)) {
  AddServicesOfPeers(*this);
  has_dropped_forecasts = forecasts.size() > max_forecasts;
  if (has_dropped_forecasts) forecasts.clear();
  for (ReportedForecast& forecast : forecasts) {
    machines.Place(forecast);
    forecast.label = LabelOf(forecast);
  }
  DoubtForecastsBehindLinks(*this);
  MarkStandbyServices(forecasts);
  ExplainMilderFailures(forecasts);
}

std::string Topology::LabelOf(const Forecast& forecast) const {
  return TraitsOf(forecast).is_entry_point && forecast.scope == "all" ? public_name : ServiceLabel(forecast);
}

std::vector<std::string> Topology::Gaps(bool for_part) const {
  std::vector<std::string> all = gaps;
  if (for_part) return all;
  for (const std::string& url : silent_peers)
    all.push_back("the peer " + url +
                  " does not respond to an exporter that lists it, so its services may run anywhere");
  return all;
}
