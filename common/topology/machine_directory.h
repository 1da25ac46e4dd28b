#pragma once
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "common/topology/forecast_snapshot.h"

// Returns a host's name and its addresses.
using Resolver = std::function<std::set<std::string>(const std::string& host)>;

// The host of a machine or part, with the exporter's host in place of "localhost". Empty if it is unknown.
std::string WrittenHostOf(const Forecast& forecast, const std::string& exporter_host);
std::string HostOf(const ReportedForecast& forecast);  // In lower case.

// Decides which machine a name means. One exporter may call it db1, another db1.example.org and a third 10.0.0.1.
// Container names and networks repeat on each host, so equal addresses are not always one machine.
class MachineDirectory {
 public:
  explicit MachineDirectory(const Snapshot& snapshot);

  // Returns the machine that any exporter declares with this name or address, or null.
  const DeclaredMachine* Declared(const std::string& host) const { return declared_.Find(host); }
  // Gives the forecast its declared machine and site, and only those addresses that identify a machine.
  void Place(ReportedForecast& forecast) const;
  // One name for the machine in all services. Returns "" for a site, and for a part whose machine is unknown.
  std::string LabelOf(const Forecast& forecast, const std::string& exporter_host) const;
  // Returns "" if the site is unknown, or if several sites use that name.
  std::string SiteOf(const std::string& host) const;

 private:
  void AddSites(const std::vector<Reporter>& reporters);
  void AddLabel(const std::string& name, std::vector<std::string> addresses);
  bool Repeats(const std::string& host) const;

  MachineIndex declared_;
  std::set<std::string> shared_addresses_;     // They are declared for several machines.
  std::set<std::string> repeated_hosts_;       // Exporters of one kind have them at different sites.
  std::map<std::string, std::string> labels_;  // By name and by address.
  std::map<std::string, std::string> sites_;
};

// Returns those of the placed `forecasts` that are for the machine of any of the `hosts`. An operator's name may be
// short, or known only to `resolve`, so this may match several labels.
std::vector<ReportedForecast> ForecastsForMachine(const std::vector<ReportedForecast>& forecasts,
                                                  const std::set<std::string>& hosts, const Resolver& resolve);
