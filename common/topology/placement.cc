#include "common/topology/placement.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <set>

#include "common/text/strings.h"
#include "common/topology/machine_directory.h"
#include "common/verdict/words.h"

namespace {

// The forecasts of one service from one exporter. Two sites may each have a service of the same name.
using ServiceForecasts = std::vector<const ReportedForecast*>;

std::vector<ServiceForecasts> ForecastsByService(const Snapshot& snapshot) {
  std::map<std::pair<std::string, std::string>, ServiceForecasts> by_service;
  for (const ReportedForecast& forecast : snapshot.forecasts)
    if (!forecast.stale) by_service[{ServiceText(forecast), forecast.exporter_host}].push_back(&forecast);
  std::vector<ServiceForecasts> views;
  for (auto& [service, view] : by_service) views.push_back(std::move(view));
  return views;
}

// Services may have different names for one site. Two names differ for certain only if one source has servers at both.
std::set<std::string> SitesApartFrom(const std::string& site, const Snapshot& snapshot,
                                     const std::vector<ServiceForecasts>& views) {
  std::set<std::string> others;
  const auto add = [&](const auto& source, auto site_of) {
    std::set<std::string> sites;
    for (auto& entry : source) sites.insert(AsciiLower(std::invoke(site_of, entry)));
    if (sites.erase(site) > 0) others.merge(sites);
  };
  for (const MachineList& list : snapshot.machine_lists) add(list, &DeclaredMachine::site);
  for (const ServiceForecasts& view : views) add(view, &Forecast::site);
  others.erase("");
  return others;
}

bool IsBackupLocation(const ReportedForecast& forecast) {
  return TraitsOf(forecast).is_storage && forecast.by == "part";
}

// A backup folder or repository whose machine is unknown. Prometheus stores the machine of no part, so all its backup
// locations look like that.
bool IsFolder(const ReportedForecast& forecast) { return IsBackupLocation(forecast) && forecast.machine.empty(); }

// Whether valid backups remain without `folder` and without those of the `suspects` that may share its machine.
bool IsDispensable(const ReportedForecast& folder, const ServiceForecasts& suspects, const ServiceForecasts& backup) {
  bool is_alone = true;
  for (const ReportedForecast* other : suspects) {
    if (other->gone == folder.gone) continue;
    if (folder.site.empty() || other->site.empty()) return false;
    if (AsciiLower(other->site) != AsciiLower(folder.site)) continue;
    if (other->site != folder.site) return false;  // The exporter has judged each spelling as a site of its own.
    is_alone = false;
  }
  if (is_alone) return folder.after == After::kWorks;
  return std::ranges::any_of(backup, [&](auto* loss) {
    return loss->by == "site" && loss->gone == folder.site && loss->after == After::kWorks;
  });
}

// Only the backup exporter itself has all the facts, which Prometheus and its peers lack.
std::string FolderRemedy(const ReportedForecast& folder, const std::string& remedy) {
  if (folder.gone == "repository") return "; name its machine under the backup's key stored_on";
  if (folder.is_first_hand) return "; " + remedy;
  return "; name backup-status and the other exporters with --exporter, without --prometheus";
}

bool DeclaresMachines(const Snapshot& snapshot) {
  return std::ranges::any_of(snapshot.machine_lists, [](auto& list) { return !list.empty(); });
}

bool IsUndeclaredSite(const std::string& site, const Snapshot& snapshot) {
  for (const MachineList& list : snapshot.machine_lists)
    for (const DeclaredMachine& machine : list)
      if (machine.site.empty() || AsciiLower(machine.site) == AsciiLower(site)) return false;
  return !site.empty();
}

// Gaps are clauses without a full stop.
std::string UnmatchedGap(const Snapshot& snapshot, std::string_view kind) {
  const auto entry = std::ranges::find(snapshot.unmatched, kind, &Unmatched::kind);
  return entry == snapshot.unmatched.end() ? "" : std::string(Trim(entry->text, "."));
}

}  // namespace

std::string SharedAddressGap(const Snapshot& snapshot, const std::string& name,
                             const std::vector<ReportedForecast>& selected) {
  if (std::ranges::count(snapshot.unmatched, Unmatched::kMachineSharesAddress, &Unmatched::kind) == 0) return "";
  const std::string wanted = NormalHost(name);
  std::set<std::string> machines = {wanted};
  for (const ReportedForecast& forecast : selected)
    machines.insert({HostOf(forecast), NormalHost(forecast.machine_name)});
  for (const ReportedForecast& forecast : snapshot.forecasts)
    if (AsciiLower(forecast.site) == wanted) machines.insert(HostOf(forecast));
  for (const MachineList& list : snapshot.machine_lists) {
    const MachineIndex index(list);
    if (const DeclaredMachine* named = index.Find(wanted)) machines.insert(named->name);
    for (const DeclaredMachine& machine : list)
      if (AsciiLower(machine.site) == wanted) machines.insert(machine.name);
  }
  for (const Unmatched& entry : snapshot.unmatched)
    if (entry.kind == Unmatched::kMachineSharesAddress && (name.empty() || machines.contains(entry.name)))
      return std::string(Trim(entry.text, "."));
  return "";
}

std::string MachineGap(const Snapshot& snapshot) {
  const auto is_empty = [](const MachineList& list) { return list.empty(); };
  const auto is_unplaced = [&](const ReportedForecast& forecast) {
    if (forecast.by != "machine" || forecast.stale || !forecast.machine_name.empty()) return false;
    if (!TraitsOf(forecast).is_storage || std::ranges::any_of(snapshot.machine_lists, is_empty))
      return DeclaresMachines(snapshot);
    // A provider's bucket needs no machine. Its exporter names all other servers, but a peer does not pass that on.
    if (forecast.is_from_peer) return !IsUndeclaredSite(forecast.site, snapshot);
    return std::ranges::count(snapshot.unmatched, forecast.gone, &Unmatched::name) > 0;
  };
  for (const ReportedForecast& forecast : snapshot.forecasts)
    if (is_unplaced(forecast))
      return ServiceText(forecast) + " may run there, because its server at " + forecast.gone +
             " is on no declared machine; add that address or its network under the exporter's key machines";
  for (const ReportedForecast& forecast : snapshot.forecasts)
    if (forecast.stale && IsFolder(forecast))
      return "the " + PartInWords(forecast.gone) + " of " + forecast.scope +
             " may be there, and its forecast is stale; check the scrape, or raise --max-age";
  return UnmatchedGap(snapshot, Unmatched::kSiteWithoutServer);
}

std::string SiteGap(const Snapshot& snapshot, const std::string& site) {
  const std::string failed = AsciiLower(site);
  const std::vector<ServiceForecasts> views = ForecastsByService(snapshot);
  const std::set<std::string> other_sites = SitesApartFrom(failed, snapshot, views);
  for (const ServiceForecasts& view : views) {
    std::set<std::string> spellings;
    for (const ReportedForecast* forecast : view)
      if (forecast->by == "site" && AsciiLower(forecast->gone) == failed) spellings.insert(forecast->gone);
    if (spellings.size() > 1)
      return ServiceText(*view.at(0)) + " takes " + *spellings.begin() + " and " + *spellings.rbegin() +
             " for two sites; use one spelling in its configuration";
    // An exporter that forecasts this site reports the servers that it cannot place as unmatched.
    const bool has_forecast = !spellings.empty();
    for (const ReportedForecast* server : view) {
      if (other_sites.contains(AsciiLower(server->site))) continue;
      const bool lacks_site = IsBackupLocation(*server) && server->site.empty();
      if (lacks_site || (IsFolder(*server) && !has_forecast))
        return "the " + PartInWords(server->gone) + " of " + server->scope + " may be at " + site +
               FolderRemedy(*server, "set its target_site to a site that the other exporters know");
      // MachineGap() finds a bucket that is neither on a declared machine nor at a provider.
      const bool is_at_provider =
          TraitsOf(*server).is_storage && server->machine_name.empty() && DeclaresMachines(snapshot);
      if (server->by != "machine" || has_forecast || is_at_provider) continue;
      const std::string remedy = server->site.empty() ? "give the machine of " + server->gone + " its site"
                                                      : "list machines of both " + site + " and " + server->site;
      return ServiceText(*server) + " may run at " + site + "; " + remedy + " under the exporter's key machines";
    }
  }
  const std::string gap = UnmatchedGap(snapshot, Unmatched::kServerWithoutSite);
  return gap.empty() ? MachineGap(snapshot) : gap;
}

std::string LeftOutGap(const Snapshot& snapshot, const std::vector<ReportedForecast>& selected) {
  if (DeclaresMachines(snapshot)) return "";
  for (const ReportedForecast& server : snapshot.forecasts) {
    const auto is_its_service = [&](auto& forecast) { return ServiceText(forecast) == ServiceText(server); };
    if (server.by == "machine" && !server.stale && std::ranges::none_of(selected, is_its_service))
      return ServiceText(server) + " may run there, because " + HostOf(server) +
             " may be a container or another address of that machine; list all machines under the exporters' key "
             "machines";
  }
  return "";
}

std::string FolderGap(const Snapshot& snapshot, const std::vector<ReportedForecast>& selected) {
  if (std::ranges::none_of(snapshot.forecasts, IsFolder)) return "";
  const std::vector<ServiceForecasts> views = ForecastsByService(snapshot);
  std::set<std::string> hosts;
  std::set<std::string> sites;
  for (const ReportedForecast& forecast : selected) {
    hosts.insert(HostOf(forecast));
    if (!forecast.site.empty()) sites.insert(AsciiLower(forecast.site));
  }
  std::set<std::string> other_sites;
  for (const std::string& site : sites) other_sites.merge(SitesApartFrom(site, snapshot, views));
  for (const std::string& site : sites) other_sites.erase(site);
  const auto may_be_there = [&](const ReportedForecast* location) {
    if (IsFolder(*location)) return !other_sites.contains(AsciiLower(location->site));
    return location->by == "part" && hosts.contains(HostOf(*location));
  };
  for (const ServiceForecasts& view : views) {
    ServiceForecasts suspects;
    std::ranges::copy_if(view, std::back_inserter(suspects), may_be_there);
    for (const ReportedForecast* location : suspects)
      if (IsFolder(*location) && !location->harms_no_user && !IsDispensable(*location, suspects, view))
        return "the " + PartInWords(location->gone) + " of " + location->scope +
               " may be on that machine, and no valid backup is known to be elsewhere" +
               FolderRemedy(*location, "set the key machine of each folder, or keep a copy at another target_site");
  }
  return "";
}
