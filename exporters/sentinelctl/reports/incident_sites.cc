// Judges an incident from the outside in: the failure of a site or of a link explains what happened to its parts.
#include <algorithm>
#include <cmath>
#include <set>

#include "absl/strings/str_format.h"

#include "exporters/sentinelctl/reports/incident.h"

namespace sentinelctl {
namespace {

// How long after the link has failed its alert may begin. The rule waits for 30 s by default.
constexpr double kLinkAlertDelaySeconds = 300;
// How much earlier than the outage that alert may seem to end, because its history is read in steps.
constexpr double kLinkAlertEarlySeconds = 60;

// Returns "postgres" or "redis" for a database and for its ports, and otherwise "".
std::string DatabaseOf(const Outage& outage) {
  for (const char* database : {"postgres", "redis"})
    if (outage.service.starts_with(database)) return database;
  return "";
}

bool IsOfDatabase(const Series& series, const Outage& outage) {
  return series.Label("service") == DatabaseOf(outage) && series.Label("scope") == outage.scope;
}

// A real outage differs in its times, ends with a new leader, or was seen by an exporter on the site itself.
bool CoincidesWith(const Outage& outage, const Alert& link) {
  const bool began_with = outage.start <= link.begin && outage.start >= link.begin - kLinkAlertDelaySeconds;
  const bool ended_with =
      outage.ongoing ? link.ongoing : outage.end >= link.begin && outage.end <= link.end + kLinkAlertEarlySeconds;
  return began_with && ended_with && outage.change.kind.empty() && LabelOf(outage.target, "site") != link.subject;
}

// The alert on a link keeps firing for minutes after the site itself has failed.
bool SiteFailedDuring(const Outage& outage, const std::string& site, const std::vector<Outage>& all) {
  return std::ranges::any_of(all, [&](auto& other) {
    const bool overlaps = other.start <= outage.end && outage.start <= other.end;
    return other.service == "site" && other.scope == site && other.was_down && overlaps;
  });
}

absl::StatusOr<bool> WasActiveOn(const Prometheus& prometheus, const Outage& outage, const std::string& site) {
  const auto holders =
      prometheus.At(outage.start,
                    "group by (service, exported_service, scope, target_site) (ha_holder_info and on (instance, "
                    "service, exported_service, scope, holder) max_over_time(ha_active[1m]) == 1)");
  if (!holders.ok()) return holders.status();
  return std::ranges::any_of(
      *holders, [&](auto& holder) { return IsOfDatabase(holder, outage) && holder.Label("target_site") == site; });
}

// Returns the outage of a site for which SiteLost fired, or null.
const Outage* OutageOfLostSite(const Incident& incident, const std::vector<Series>& lost) {
  for (const Outage& outage : incident.outages)
    for (const Series& series : lost)
      if (outage.service == "site" && outage.scope == series.Label("target_site")) return &outage;
  return nullptr;
}

// `presences` has a series for each site of each database.
void BlameLostSite(const LostSite& lost, const std::vector<Series>& presences, Outage& outage) {
  std::set<std::string> sites;
  for (const Series& series : presences)
    if (IsOfDatabase(series, outage)) sites.insert(series.Label("gone"));
  const bool is_other_site = IsOfCheck(outage)
                                 ? !outage.scope.starts_with(lost.name + "/")
                                 : outage.service == "site" && outage.scope != "all" && outage.scope != lost.name;
  const bool depends_on_site = sites.contains(lost.name) || (outage.service.starts_with("site") && !is_other_site);
  if (!depends_on_site || std::abs(outage.start - lost.begin) > kSameIncidentSeconds) return;
  outage.causes = {"the loss of site " + lost.name};
  outage.lost_with_site = sites.size() == 1;
}

}  // namespace

absl::StatusOr<std::vector<Outage>> TakeOutagesBehindLinks(const Prometheus& prometheus, double now,
                                                           std::vector<Outage>& outages, std::vector<Alert>& pages) {
  std::vector<Outage> unseen;
  std::optional<double> first_start;
  double last_start = 0;
  for (const Outage& outage : outages) {
    if (!outage.was_down || DatabaseOf(outage).empty()) continue;
    first_start = std::min(first_start.value_or(outage.start), outage.start);
    last_start = std::max(last_start, outage.start);
  }
  if (!first_start) return unseen;
  // An outage may have begun before the period in which `pages` were searched.
  const auto links = AlertsBetween(prometheus, *first_start - kLinkAlertDelaySeconds,
                                   std::min(now, last_start + kAlertDelaySeconds), now, R"(alertname="SiteLinkDown")");
  if (!links.ok()) return links.status();
  for (const Alert& link : *links) {
    std::vector<Outage> kept;
    for (const Outage& outage : outages) {
      const bool is_suspect = outage.was_down && !DatabaseOf(outage).empty() && CoincidesWith(outage, link) &&
                              !SiteFailedDuring(outage, link.subject, outages);
      const auto is_behind_link = is_suspect ? WasActiveOn(prometheus, outage, link.subject) : false;
      if (!is_behind_link.ok()) return is_behind_link.status();
      (*is_behind_link ? unseen : kept).push_back(outage);
    }
    const bool is_listed = std::ranges::any_of(pages, [&](auto& page) {
      return page.labels == link.labels && page.begin <= link.end && link.begin <= page.end;
    });
    if (kept.size() < outages.size() && !is_listed) pages.push_back(link);
    outages = std::move(kept);
  }
  return unseen;
}

absl::Status AddLostSite(const Prometheus& prometheus, Incident& incident) {
  if (std::ranges::count(incident.outages, "site", &Outage::service) == 0) return absl::OkStatus();
  const double end = std::min(incident.reported, incident.End() + 60);
  const int seconds = static_cast<int>(end - incident.Begin()) + 60;
  const auto during = [&](const char* labels, const char* series) {
    return prometheus.At(end, absl::StrFormat("group by (%s) (max_over_time(%s[%ds]))", labels, series, seconds));
  };
  const auto lost = during("target_site", R"(ALERTS{alertname="SiteLost",alertstate="firing"})");
  if (!lost.ok()) return lost.status();
  const Outage* site = OutageOfLostSite(incident, *lost);
  if (site == nullptr) return absl::OkStatus();
  const auto presences = during("service, exported_service, scope, gone", R"(ha_without{by="site"})");
  if (!presences.ok()) return presences.status();
  incident.lost_site = {.name = site->scope, .begin = site->start, .end = site->end, .ongoing = site->ongoing};
  for (Outage& outage : incident.outages) {
    BlameLostSite(*incident.lost_site, *presences, outage);
    // The exporter calls every unplanned change a failover, which the report would describe as automatic.
    const bool was_manual = std::ranges::any_of(incident.alerts, [&](auto& alert) {
      return alert.name == "PostgresPromoteByHand" && alert.subject == outage.scope;
    });
    if (outage.service == "postgres" && outage.change.kind == "failover" && was_manual)
      outage.change.kind = "promotion";
  }
  return absl::OkStatus();
}

const Alert* BrokenLinkOf(const Incident& incident) {
  const auto link = std::ranges::find(incident.pages, "SiteLinkDown", &Alert::name);
  if (link == incident.pages.end()) return nullptr;
  // The alert keeps firing for a while after the site has been lost, too.
  const bool is_lost = incident.lost_site && incident.lost_site->ongoing && incident.lost_site->name == link->subject;
  return is_lost ? nullptr : &*link;
}

bool IsDetailOfSite(const Alert& alert, const Incident& incident) {
  const std::set<std::string_view> outermost = {
      "PostgresNoLeader", "PostgresPromoteByHand", "PostgresSplitBrain", "RedisSplitBrain",
      "SiteDown",         "SiteFailoverOverdue",   "SitesDown"};
  if (outermost.contains(alert.name) || alert.name.starts_with("Pihole")) return false;
  const std::string site = LabelOf(alert.labels, alert.labels.contains("target_site") ? "target_site" : "site");
  // These name no site, but fire for any cluster that has lost one.
  const bool is_about_redundancy = alert.name == "PostgresWeakened" || alert.name == "PostgresTargetSilent";
  if (const Alert* link = BrokenLinkOf(incident); link != nullptr && link->ongoing)
    return alert.name != link->name && (site == link->subject || is_about_redundancy);
  if (!incident.lost_site || !incident.lost_site->ongoing) return false;
  const bool is_of_lost_service = std::ranges::any_of(
      incident.outages, [&](auto& outage) { return outage.lost_with_site && outage.scope == alert.subject; });
  return site == incident.lost_site->name || is_about_redundancy || is_of_lost_service;
}

}  // namespace sentinelctl
