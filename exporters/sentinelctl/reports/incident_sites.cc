// Judges an incident from the outside in: the failure of a site or of a link explains what happened to its parts.
#include <algorithm>
#include <cmath>
#include <iterator>
#include <set>

#include "absl/strings/str_format.h"

#include "common/text/json_writer.h"
#include "exporters/sentinelctl/reports/incident.h"

namespace sentinelctl {
namespace {

// How long after the link has failed its alert may begin. The rule waits for 30 s by default.
constexpr double kLinkAlertDelaySeconds = 300;
// How much earlier than the outage that alert may seem to end, because its history is read in steps.
constexpr double kLinkAlertEarlySeconds = 60;
// Two exporters date one failure up to this far apart. The rules assume the same.
constexpr double kSameFailureSeconds = 15;

// The site that had the active server while it was out of reach, and the last time at which it served its users.
struct HiddenSite {
  std::string name;
  double until = 0;
};

// Returns "postgres" or "redis" for a database and for its ports, and otherwise "".
std::string DatabaseOf(const Outage& outage) {
  for (const char* database : {"postgres", "redis"})
    if (outage.service.starts_with(database)) return database;
  return "";
}

bool IsOfDatabase(const Series& series, const Outage& outage) {
  return series.Label("service") == DatabaseOf(outage) && series.Label("scope") == outage.scope;
}

bool BeganWith(const Outage& outage, const Alert& link) {
  return outage.start <= link.begin && link.begin <= std::min(outage.end, outage.start + kLinkAlertDelaySeconds);
}

// For a store without the rules' records, and for the Prometheus on the hidden site, which saw the service work.
absl::StatusOr<std::optional<HiddenSite>> HiddenSiteOfAlert(const Prometheus& prometheus, const Outage& outage,
                                                            const Alert* link) {
  if (link == nullptr) return std::nullopt;
  const auto holders =
      prometheus.At(outage.start,
                    "group by (service, exported_service, scope, target_site) (ha_holder_info and on (instance, "
                    "service, exported_service, scope, holder) max_over_time(ha_active[1m]) == 1)");
  if (!holders.ok()) return holders.status();
  const auto holder = std::ranges::find_if(*holders, [&](auto& series) { return IsOfDatabase(series, outage); });
  if (holder == holders->end() || holder->Label("target_site") == LabelOf(outage.target, "site")) return std::nullopt;
  if (holder->Label("target_site") != link->subject) {
    const auto up = prometheus.At(link->begin, "ha_service_up == 1");
    if (!up.ok()) return up.status();
    const auto is_same = [&](auto& series) {
      return series.Label("service") == outage.service && series.Label("scope") == outage.scope;
    };
    if (std::ranges::none_of(*up, is_same)) return std::nullopt;
  }
  return HiddenSite{.name = holder->Label("target_site"), .until = link->end};
}

// Where the rules have recorded `behind_link`, whose values are times, it alone decides from when and until when.
absl::StatusOr<std::optional<HiddenSite>> HiddenSiteOf(const Prometheus& prometheus, const Outage& outage,
                                                       const Alert* link) {
  const std::string window = absl::StrFormat("[%.0fs]", outage.end - outage.start + 1);
  const std::string hidden = DatabaseOf(outage) + ":behind_link{scope=" + JsonQuote(outage.scope) + "}" + window;
  const auto since = prometheus.At(outage.end, "min(min_over_time(" + hidden + "))");
  if (!since.ok()) return since.status();
  const auto until = prometheus.At(outage.end, "max(max_over_time(" + hidden + "))");
  if (!until.ok()) return until.status();
  if (since->empty() || until->empty()) return HiddenSiteOfAlert(prometheus, outage, link);
  if (since->at(0).last() >= outage.start + kSameIncidentSeconds) return std::nullopt;
  const auto sites = prometheus.At(outage.end, "group by (target_site) (last_over_time(" + DatabaseOf(outage) +
                                                   ":unreached_sites{}" + window + "))");
  if (!sites.ok()) return sites.status();
  if (sites->size() == 1) return HiddenSite{.name = sites->at(0).Label("target_site"), .until = until->at(0).last()};
  // In a store for both sites, each one is out of the other's reach.
  const auto of_alert = HiddenSiteOfAlert(prometheus, outage, link);
  if (!of_alert.ok()) return of_alert.status();
  std::optional<HiddenSite> site = *of_alert;
  if (site) site->until = until->at(0).last();
  return site;
}

// Prometheus may learn of both outages only after they have ended.
absl::StatusOr<std::vector<Outage>> SiteOutagesDuring(const Prometheus& prometheus, const std::string& site,
                                                      const Outage& outage) {
  const double until = outage.reported + (outage.ongoing ? 0 : kSameIncidentSeconds);
  const auto history = OutagesBetween(prometheus, outage.start, until, {}, false);
  if (!history.ok()) return history.status();
  std::vector<Outage> found = history->outages;
  const auto last = prometheus.At(until, kOutageQuery);
  if (!last.ok()) return last.status();
  // The shortest report may be that of the lost site's own exporter, which dates the outage from its boot.
  std::ranges::move(OutagesByExporter(*last), std::back_inserter(found));
  std::erase_if(found, [&](const Outage& other) {
    return other.service != "site" || other.scope != site || !other.was_down || other.start > outage.end ||
           other.end < outage.start;
  });
  return found;
}

// The bounds widen, because another exporter has dated the new edges.
void Shorten(double start, double end, Outage& outage) {
  if (start < outage.start + kSameFailureSeconds) start = outage.start;
  if (end > outage.end - kSameFailureSeconds) end = outage.end;
  const double cut_seconds = (outage.end - outage.start) - (end - start);
  if (cut_seconds == 0) return;
  if (start > outage.start) outage.link_failed = outage.start;
  outage.start = start;
  outage.end = end;
  outage.low_seconds = std::max(0.0, outage.low_seconds - cut_seconds - (outage.mid_seconds ? kSameFailureSeconds : 0));
  if (outage.mid_seconds) *outage.mid_seconds -= cut_seconds;
  if (outage.high_seconds) *outage.high_seconds -= cut_seconds - kSameFailureSeconds;
}

// A database behind a broken link is down only while its site is. Returns whether anything is left of the outage.
bool DeductHiddenTime(const HiddenSite& site, const std::vector<Outage>& of_site, Outage& outage) {
  const bool has_failed_over = !outage.change.kind.empty() && outage.change.kind != "unseen";
  const bool is_hidden_at_end = site.until >= outage.end - kLinkAlertEarlySeconds;
  if (of_site.empty()) return !is_hidden_at_end || has_failed_over;
  const double lost = std::ranges::min(of_site, {}, &Outage::start).start;
  const double back = std::ranges::max(of_site, {}, &Outage::end).end;
  const bool returned_unseen = is_hidden_at_end && !has_failed_over && back < site.until - kLinkAlertEarlySeconds;
  Shorten(lost <= site.until + kLinkAlertEarlySeconds ? lost : outage.start, returned_unseen ? back : outage.end,
          outage);
  outage.ongoing = outage.ongoing && !returned_unseen;
  return true;
}

// Returns the same. `link` is the alert with which the outage began, or null.
absl::StatusOr<bool> DeductBrokenLink(const Prometheus& prometheus, const Alert* link, Outage& outage) {
  if (!outage.was_down || DatabaseOf(outage).empty()) return true;
  const auto found = HiddenSiteOf(prometheus, outage, link);
  if (!found.ok()) return found.status();
  const std::optional<HiddenSite>& site = *found;
  if (!site) return true;
  const auto of_site = SiteOutagesDuring(prometheus, site->name, outage);
  if (!of_site.ok()) return of_site.status();
  return DeductHiddenTime(*site, *of_site, outage);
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
  std::vector<Outage> kept;
  for (Outage outage : outages) {
    const auto found = std::ranges::find_if(*links, [&](auto& alert) { return BeganWith(outage, alert); });
    const Alert* link = found == links->end() ? nullptr : &*found;
    const auto remains = DeductBrokenLink(prometheus, link, outage);
    if (!remains.ok()) return remains.status();
    (*remains ? kept : unseen).push_back(outage);
    if (*remains || link == nullptr) continue;
    const bool is_listed = std::ranges::any_of(pages, [&](auto& page) {
      return page.labels == link->labels && page.begin <= link->end && link->begin <= page.end;
    });
    if (!is_listed) pages.push_back(*link);
  }
  std::ranges::stable_sort(kept, {}, &Outage::start);
  outages = std::move(kept);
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
  for (Outage& outage : incident.outages) BlameLostSite(*incident.lost_site, *presences, outage);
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
