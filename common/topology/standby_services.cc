#include "common/topology/standby_services.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>

namespace {

using AllForecasts = std::vector<ReportedForecast>;

constexpr std::string_view kCopySuffix = "-copy";

// Whether the forecast is for the service `scope`, of the same kind and environment as `like`.
bool IsFor(const ReportedForecast& forecast, const ReportedForecast& like, const std::string& scope) {
  return forecast.service == like.service && forecast.scope == scope && forecast.environment == like.environment;
}

// The site that has all servers of the service, if there is one.
std::optional<std::string> OnlySiteOf(const ReportedForecast& service, const AllForecasts& all) {
  std::set<std::string> sites;
  for (const ReportedForecast& forecast : all)
    if (forecast.by == "machine" && IsFor(forecast, service, service.scope)) sites.insert(forecast.site);
  return sites.size() == 1 ? std::optional(*sites.begin()) : std::nullopt;
}

// The sites whose loss may affect users. It is empty unless site-probe rules that out for `standby`.
std::set<std::string> SitesInUseBeside(const std::string& standby, const std::string& environment,
                                       const AllForecasts& all) {
  std::set<std::string> in_use;
  bool knows_standby = false;
  for (const ReportedForecast& forecast : all) {
    if (!TraitsOf(forecast).is_entry_point || forecast.by != "site" || forecast.environment != environment) continue;
    knows_standby = knows_standby || forecast.gone == standby;
    if (forecast.after != After::kWorks) in_use.insert(forecast.gone);
  }
  return knows_standby && !in_use.contains(standby) ? in_use : std::set<std::string>();
}

std::optional<std::string> CounterpartOf(const ReportedForecast& service, const std::string& standby,
                                         const std::string& active) {
  const std::string& name = service.scope;
  const CounterpartName form = TraitsOf(service).counterpart_name;
  if (form == CounterpartName::kSitePrefix && name.starts_with(standby + "/"))
    return active + name.substr(standby.size());
  if (form == CounterpartName::kCopySuffix && name.ends_with(kCopySuffix))
    return name.substr(0, name.size() - kCopySuffix.size());
  return std::nullopt;
}

// A service that would survive some failure works now.
bool ShowsWorkingService(const ReportedForecast& forecast) {
  return forecast.service_is_healthy || forecast.after <= After::kTakesOver;
}

bool IsStandbysOwn(const ReportedForecast& service, const AllForecasts& all) {
  const std::optional<std::string> standby = OnlySiteOf(service, all);
  if (!standby) return false;
  const auto has_counterpart = [&](const std::string& active) {
    const std::optional<std::string> scope = CounterpartOf(service, *standby, active);
    const auto works = [&](auto& other) { return IsFor(other, service, *scope) && ShowsWorkingService(other); };
    return scope && std::ranges::any_of(all, works);
  };
  const std::set<std::string> in_use = SitesInUseBeside(*standby, service.environment, all);
  return !in_use.empty() && std::ranges::all_of(in_use, has_counterpart);
}

}  // namespace

void MarkStandbyServices(AllForecasts& forecasts) {
  for (ReportedForecast& forecast : forecasts) {
    const bool stops = forecast.after == After::kDown || forecast.after == After::kByHand;
    if (!stops || !IsStandbysOwn(forecast, forecasts)) continue;
    forecast.harms_no_user = true;
    if (TraitsOf(forecast).is_database)
      forecast.assumptions.push_back("No application of the active site uses " + ServiceLabel(forecast) + ".");
  }
}
