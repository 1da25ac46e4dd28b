#include "common/topology/site_failure.h"

#include <algorithm>
#include <map>

namespace {

// A lost site passes for up until site-probe's requests have timed out. Its exporters are polled every 10 s, so they
// may have responded for the last time that long before the loss.
constexpr double kSiteOutlivesLinkSeconds = 20;
// If more sites are silent at once, the network of the observer is the more likely fault.
constexpr std::size_t kMaxFailedSites = 3;

// What all exporters together have observed of one site.
struct SiteEvidence {
  std::optional<double> up_unix_seconds;  // The time of the newest report in which it serves the public name.
  bool seen_down = false;
  bool serves_users = false;
  bool service_responds = false;  // A database server does, or the target of an internal check.
  bool member_responds = false;   // Of PostgreSQL.
  bool pihole_responds = false;
  bool exporter_responds = false;
  double exporter_responded_unix_seconds = 0;  // The last response of an exporter that is silent now.
  std::set<std::string> silent_servers;        // Of the databases, including etcd and HAProxy.
  std::set<std::string> exporter_urls;
  std::set<std::string> leaders;
  std::set<std::string> former_leaders;

  // Unknown also if two exporters disagree.
  Tri up() const { return up_unix_seconds.has_value() == seen_down ? Tri() : Tri(!seen_down); }
};

using EvidenceBySite = std::map<std::string, SiteEvidence>;

// The forecast for a site has the state of that site, and the one for a machine says whether an internal check gets a
// response from it.
void AddProbeEvidence(const Forecast& forecast, const Report& report, const Reporter& reporter, SiteEvidence& site) {
  if (forecast.healthy.IsUnknown()) return;
  if (forecast.by == "machine") {
    site.service_responds = site.service_responds || forecast.healthy.IsYes();
  } else if (forecast.healthy.IsNo()) {
    site.seen_down = true;
  } else {
    site.up_unix_seconds = std::max(site.up_unix_seconds.value_or(0), reporter.responded_unix_seconds);
    const bool users_arrive = report.now.grade == Grade::kGood || report.now.grade == Grade::kWarn;
    site.serves_users = site.serves_users || (users_arrive && !forecast.active_part.empty());
  }
}

void AddDatabaseEvidence(const Forecast& part, bool machine_is_silent, SiteEvidence& site) {
  const bool is_member = TraitsOf(part).needs_fencing && !part.role.empty();
  // A member that lags or refuses writes is not healthy, but it responds.
  const bool responds = part.healthy.IsYes() || (is_member && part.healthy.IsNo() && !machine_is_silent);
  site.service_responds = site.service_responds || responds;
  site.member_responds = site.member_responds || (responds && is_member);
  if (!responds && (machine_is_silent || part.healthy.IsNo())) site.silent_servers.insert(part.gone);
  if (is_member && part.role == "leader") site.leaders.insert(part.gone);
  if (is_member && part.role == kFormerLeaderRole) site.former_leaders.insert(part.gone);
}

void AddReportEvidence(const Report& report, const Reporter& reporter, EvidenceBySite& sites) {
  const std::set<std::string> silent_machines(report.failed_machines.begin(), report.failed_machines.end());
  for (const Forecast& forecast : report.forecasts) {
    const std::string name = SiteOfForecast(forecast);
    if (name.empty()) continue;
    SiteEvidence& site = sites[name];
    const ServiceKind& kind = TraitsOf(forecast);
    if (kind.is_entry_point) AddProbeEvidence(forecast, report, reporter, site);
    if (forecast.by != "part") continue;
    if (kind.is_database) AddDatabaseEvidence(forecast, silent_machines.contains(forecast.machine), site);
    if (kind.outlives_site && forecast.healthy.IsYes()) site.pihole_responds = true;
  }
}

void AddExporterEvidence(const std::vector<Reporter>& reporters, const MachineDirectory& machines,
                         EvidenceBySite& sites) {
  for (auto& reporter : reporters) {
    std::string name = machines.SiteOf(reporter.address);
    if (name.empty()) name = machines.SiteOf(reporter.host);
    if (name.empty()) continue;
    SiteEvidence& site = sites[name];
    site.exporter_urls.insert(reporter.url);
    if (reporter.responds)
      site.exporter_responds = true;
    else
      site.exporter_responded_unix_seconds =
          std::max(site.exporter_responded_unix_seconds, reporter.responded_unix_seconds);
  }
}

bool IsAlive(const SiteEvidence& site) {
  return site.service_responds || site.up().IsYes() || (site.exporter_responds && !site.seen_down);
}

bool HasTakeover(const SiteEvidence& site) { return !site.former_leaders.empty() && !site.member_responds; }

// Judges from the outside in. Returns nothing if at most parts have failed.
std::optional<FailureExtent> ExtentOf(const SiteEvidence& site, bool another_is_alive) {
  const bool is_silent = another_is_alive && !site.service_responds && !site.silent_servers.empty();
  if (is_silent && site.up().IsNo()) return FailureExtent::kSite;
  if (is_silent && !site.exporter_responds && !site.pihole_responds) {
    const bool outlives_link = site.up_unix_seconds >= site.exporter_responded_unix_seconds + kSiteOutlivesLinkSeconds;
    if (site.up().IsYes() && outlives_link) return FailureExtent::kLink;
    // A single silent server is no sign of anything larger.
    if (site.silent_servers.size() + site.exporter_urls.size() > 1) return FailureExtent::kSiteOrLink;
  }
  if (!HasTakeover(site)) return std::nullopt;
  return site.up().IsYes() ? FailureExtent::kPart : FailureExtent::kSite;
}

}  // namespace

std::string PublicNameOf(const std::vector<Reporter>& reporters) {
  std::set<std::string> names;
  for (const Reporter& reporter : reporters)
    for (const Report& report : reporter.LastReports())
      if (!report.forecasts.empty() && TraitsOf(report.forecasts.at(0)).is_entry_point) names.insert(report.name);
  names.erase("");  // An older exporter gives none.
  return names.size() == 1 ? *names.begin() : "the public name";
}

std::vector<SiteFailure> SiteFailuresOf(const std::vector<Reporter>& reporters, const MachineDirectory& machines) {
  EvidenceBySite sites;
  for (auto& reporter : reporters)
    for (auto& report : reporter.reports) AddReportEvidence(report, reporter, sites);
  AddExporterEvidence(reporters, machines, sites);

  int alive = 0;
  std::set<std::string> serving;
  for (auto& [name, site] : sites) {
    alive += IsAlive(site);
    if (site.serves_users && site.up().IsYes()) serving.insert(name);
  }
  std::vector<SiteFailure> failures;
  for (auto& [name, site] : sites) {
    const std::optional<FailureExtent> extent = ExtentOf(site, alive > (IsAlive(site) ? 1 : 0));
    if (!extent) continue;
    if (failures.size() == kMaxFailedSites) return {};
    failures.push_back({.site = name,
                        .public_name = PublicNameOf(reporters),
                        .extent = *extent,
                        .up = site.up(),
                        .leaders = site.leaders,
                        .former_leaders = HasTakeover(site) ? site.former_leaders : std::set<std::string>(),
                        .serving_sites = serving,
                        .exporter_urls = site.exporter_urls});
  }
  return failures;
}
