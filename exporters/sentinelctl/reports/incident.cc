// Decides which outages or alerts make up the incident.
#include "exporters/sentinelctl/reports/incident.h"

#include <algorithm>
#include <cmath>
#include <concepts>
#include <limits>

#include "absl/strings/str_format.h"

#include "common/text/utc_text.h"
#include "exporters/sentinelctl/reports/checks.h"
#include "exporters/sentinelctl/reports/outage_index.h"

namespace sentinelctl {
namespace {

constexpr double kHour = 3600;
constexpr double kDay = 24 * kHour;
constexpr double kNever = std::numeric_limits<double>::infinity();
constexpr char kPagingAlerts[] = R"(priority=~"P0|P1")";
// Lost redundancy is an incident only after an hour, so that the restart of one server is none.
constexpr char kWeakenedAlerts[] = R"(alertname=~".+Weakened")";
constexpr double kWeakenedSeconds = kHour;
// Half of a period that has too few minutes for more outages than OutagesBetween() reads.
constexpr double kCrowdedSeconds = 3 * kHour;
constexpr char kNoIncident[] = "Prometheus has no record of an incident";

// Returns the start of the hour in which the latest paging alert began.
absl::StatusOr<std::optional<double>> LastPageTime(const Prometheus& prometheus, double from, double to) {
  const std::string firing = R"(count_over_time(ALERTS{alertstate="firing",)";
  const auto hours = prometheus.Between(
      from, to, kHour, firing + kPagingAlerts + "}[1h]) or " + firing + kWeakenedAlerts + "}[1h:1m]) > 50");
  if (!hours.ok()) return hours.status();
  std::optional<double> last;
  for (const Series& series : *hours) {
    if (!prometheus.own_targets().IsOwnAlert(series.labels)) continue;
    double previous = 0;
    for (auto& [time, count] : series.values) {
      if (time - previous > 1.5 * kHour) last = std::max(last.value_or(0), time - kHour);
      previous = time;
    }
  }
  return last;
}

// Returns the outages that the exporters show at `to`. If they are gone by then, it uses their last samples.
absl::StatusOr<std::vector<Outage>> LastReportedOutages(const Prometheus& prometheus, double from, double to,
                                                        double step) {
  auto scraped = prometheus.At(to, kAnyExporterQuery);
  if (scraped.ok() && scraped->empty()) scraped = prometheus.Between(from, to, step, kAnyExporterQuery);
  if (!scraped.ok()) return scraped.status();
  if (scraped->empty()) return absl::FailedPreconditionError(kNoExporterData);
  auto outages = OutagesAt(prometheus, scraped->front().last_time(), kOutageQuery);
  const auto of_checks = OngoingCheckOutages(prometheus, scraped->front().last_time());
  if (!of_checks.ok()) return of_checks;
  if (outages.ok()) outages->insert(outages->end(), of_checks->begin(), of_checks->end());
  return outages;
}

// Appends the last outage of each service that its exporter no longer shows, because that was removed or has lost its
// state, and each open one of a service whose state is unknown. Only the service and an approximate end are set.
absl::Status AddVanishedOutages(const Prometheus& prometheus, double from, double to, std::vector<Outage>& outages) {
  const auto last = [](const char* metric) {
    return absl::StrFormat("last_over_time(%s{%s}[1d])", metric, kWithoutChecks);
  };
  constexpr char kStart[] = "ha_open_outage_start_timestamp_seconds";
  constexpr char kEnd[] = "ha_last_outage_end_timestamp_seconds";
  const auto ends = prometheus.Between(
      from, to, kDay,
      absl::StrFormat("max by (service, exported_service, scope) ("
                      "(%1$s + %2$s unless %3$s unless %4$s > %1$s) or (%4$s unless %5$s)"
                      " or (%3$s{%6$s} unless ha_service_up))",
                      last(kStart), last("ha_open_outage_seconds"), kStart, last(kEnd), kEnd, kWithoutChecks));
  if (!ends.ok()) return ends.status();
  for (const Series& series : *ends)
    outages.push_back({.service = series.Label("service"),
                       .scope = series.Label("scope"),
                       .end = std::min(series.last(), series.last_time())});
  return absl::OkStatus();
}

// Returns the approximate time of the last major event, or of the last minor one if there is no other.
absl::StatusOr<double> LastEventTime(const Prometheus& prometheus, double since, double now) {
  const auto [from, to] = IncidentSearchRange(std::nullopt, now);
  auto outages = LastReportedOutages(prometheus, from, to, kHour / 4);
  if (!outages.ok()) return outages.status();
  if (const absl::Status status = AddVanishedOutages(prometheus, from, to, *outages); !status.ok()) return status;
  const auto page = LastPageTime(prometheus, from, to);
  if (!page.ok()) return page.status();
  std::optional<double> major = *page;
  if (major && *major + kHour < since) major.reset();
  std::optional<double> minor;
  for (const Outage& outage : *outages) {
    if (outage.end < since) continue;
    std::optional<double>& last = IsMajor(outage) ? major : minor;
    last = std::max(last.value_or(0), outage.end);
  }
  if (major) return *major;
  const auto of_check = EndOfLastCheckOutage(prometheus, from, to);
  if (!of_check.ok()) return of_check.status();
  if (*of_check >= since) minor = std::max(minor, *of_check);
  if (!minor) return absl::NotFoundError(kNoIncident);
  return *minor;
}

// Returns the paging alerts, and those for long-lost redundancy.
absl::StatusOr<std::vector<Alert>> PagesBetween(const Prometheus& prometheus, double from, double to, double now) {
  auto pages = AlertsBetween(prometheus, from, to, now, kPagingAlerts);
  if (!pages.ok()) return pages;
  const auto weakened = AlertsBetween(prometheus, from, to, now, kWeakenedAlerts);
  if (!weakened.ok()) return weakened;
  for (const Alert& alert : *weakened)
    if (alert.end - alert.begin >= kWeakenedSeconds) pages->push_back(alert);
  return pages;
}

// Returns how far a period is from `at`, or kNever if the operator cannot have meant it.
double Distance(double begin, double end, double at) {
  if (end < at - kAlertDelaySeconds || begin > at + kDay) return kNever;
  return begin > at ? begin - at : std::max(0.0, at - end);
}

// Returns the outages that began while whole services were down, or nearly so. Only whole services extend that period,
// so a port that is down for days belongs to the first incident alone.
std::vector<Outage> OutagesAround(const Outage& first, const std::vector<Outage>& all) {
  double begin = first.start;
  double end = IsWholeService(first.service, first.scope) ? first.end : first.start;
  for (double previous_length = -1; previous_length != end - begin;) {
    previous_length = end - begin;
    for (const Outage& outage : all) {
      const bool adjoins = outage.end >= begin - kSameIncidentSeconds && outage.start <= end + kSameIncidentSeconds;
      if (!adjoins || !IsWholeService(outage.service, outage.scope)) continue;
      begin = std::min(begin, outage.start);
      end = std::max(end, outage.end);
    }
  }
  std::vector<Outage> near;
  for (const Outage& outage : all)
    if (outage.start >= begin - kSameIncidentSeconds && outage.start <= end + kSameIncidentSeconds)
      near.push_back(outage);
  return near;
}

bool IsAlertOf(const Alert& alert, const Outage& outage) {
  if (IsOfCheck(outage))
    return alert.begin <= outage.end + kSameIncidentSeconds && alert.end >= outage.start && IsAbout(alert, outage);
  // A link that breaks often takes a resolver or a standby site along, whose outage must not hide it.
  if (alert.name == "SiteLinkDown" && !IsMajor(outage)) return false;
  const auto component = alert.labels.find("component");
  const bool same_component = component == alert.labels.end() || outage.service.starts_with(component->second);
  return same_component && alert.begin >= outage.start - 60 && alert.begin <= outage.end + kAlertDelaySeconds;
}

// Returns the item with the least distance, and that distance. The item is null if all are at kNever.
template <class T, std::invocable<const T&> DistanceOf>
std::pair<const T*, double> Nearest(const std::vector<T>& items, DistanceOf distance_of) {
  std::pair<const T*, double> nearest(nullptr, kNever);
  for (const T& item : items)
    if (const double distance = distance_of(item); distance < nearest.second) nearest = {&item, distance};
  return nearest;
}

// Chooses the nearest or latest outage or page. Parts of services, and alerts that have fired for long, rank lower.
// A check that has not paged ranks lowest.
Incident ChooseIncident(const std::vector<Outage>& outages, std::vector<Alert> pages, std::optional<double> at) {
  const bool any_page = !pages.empty();
  const OutageIndex index(outages);
  std::erase_if(pages, [&](auto& page) {
    return std::ranges::any_of(index.CandidatesFor(page), [&](auto* outage) { return IsAlertOf(page, *outage); });
  });
  const bool any_major = std::any_of(outages.begin(), outages.end(), IsMajor);
  const auto [outage, to_outage] = Nearest(outages, [&](const Outage& one) {
    const bool is_detail = IsOfCheck(one) && !one.has_paged;
    if (!at) return (any_major && !IsMajor(one)) || (any_page && is_detail) ? kNever : -one.start;
    const bool is_part = !IsWholeService(one.service, one.scope) && !one.has_paged;
    return Distance(one.link_failed.value_or(one.start), one.end, *at) + (is_part ? kAlertDelaySeconds : 0) +
           (is_detail ? kSameIncidentSeconds : 0);
  });
  const auto [page, to_page] = Nearest(pages, [&](const Alert& one) {
    if (!at) return -one.begin;
    return Distance(one.begin, one.end, *at) + (one.begin < *at - kAlertDelaySeconds ? kAlertDelaySeconds : 0);
  });
  Incident incident;
  if (outage != nullptr && to_outage <= to_page) {
    incident.outages = OutagesAround(*outage, outages);
  } else if (page != nullptr) {
    for (const Alert& other : pages)
      if (std::abs(other.begin - page->begin) <= kAlertDelaySeconds) incident.pages.push_back(other);
  }
  return incident;
}

void MarkPagedChecks(const std::vector<Alert>& pages, std::vector<Outage>& outages) {
  const OutageIndex index(outages);
  std::set<const Outage*> paged;
  for (const Alert& page : pages)
    for (const Outage* outage : index.CandidatesFor(page))
      if (IsOfCheck(*outage) && IsAlertOf(page, *outage)) paged.insert(outage);
  for (Outage& outage : outages) outage.has_paged = paged.contains(&outage);
}

void AddEarlierOutages(const std::vector<Outage>& all, Incident& incident) {
  const double begin = incident.Begin();
  std::set<std::string> listed;
  for (const Outage& own : incident.outages) listed.insert(own.Name());
  for (const Outage& outage : all) {
    if (IsOfCheck(outage) && !outage.has_paged) continue;  // Of many checks, some are always down.
    const bool lasted = outage.start < begin - kSameIncidentSeconds && outage.end > begin;
    if (outage.was_down && lasted && !listed.contains(outage.Name())) incident.earlier.push_back(outage);
  }
}

}  // namespace

bool IsMajor(const Outage& outage) {
  return !outage.was_down || IsWholeService(outage.service, outage.scope) || outage.service == "postgres_rw" ||
         outage.has_paged;
}

bool IsAbout(const Alert& alert, const Outage& outage) {
  if (!IsOfCheck(outage)) return alert.subject == outage.scope;
  return outage.scope == ScopeOfItsCheck(alert);
}

double Incident::Begin() const {
  double begin = kNever;
  for (const Outage& outage : outages) begin = std::min(begin, outage.start);
  for (const Alert& page : pages) begin = std::min(begin, page.begin);
  return begin;
}

double Incident::End() const {
  double end = 0;
  for (const Outage& outage : outages) end = std::max(end, outage.end);
  for (const Alert& page : pages) end = std::max(end, page.end);
  return end;
}

std::pair<double, double> IncidentSearchRange(std::optional<double> at, double now) {
  if (!at) return {now - 90 * kDay, now};
  // The history is read once a minute from the start. Its last step must be the end, or a recent outage would be
  // missed.
  const double to = std::min(now, *at + kDay);
  return {to - 60 * std::ceil((to - *at + kDay / 2) / 60), to};
}

absl::StatusOr<Incident> FindIncident(const Prometheus& prometheus, std::optional<double> at, double since,
                                      double now) {
  const auto about = at ? *at : LastEventTime(prometheus, since, now);
  if (!about.ok()) return about.status();
  auto [from, to] = IncidentSearchRange(*about, now);
  // Alerts can make up an incident even without any exporter.
  auto latest = LastReportedOutages(prometheus, from, to, 60);
  if (!latest.ok() && !absl::IsFailedPrecondition(latest.status())) return latest.status();
  auto history = OutagesBetween(prometheus, from, to, latest.value_or(std::vector<Outage>()), false);
  if (history.ok() && history->listed_from > *about - kCrowdedSeconds) {
    to = std::min(now, *about + kCrowdedSeconds);
    from = to - 2 * kCrowdedSeconds;
    latest = LastReportedOutages(prometheus, from, to, 60);
    history = OutagesBetween(prometheus, from, to, latest.value_or(std::vector<Outage>()), false);
  }
  if (!history.ok()) return history.status();
  std::vector<Outage>& outages = history->outages;
  auto pages = PagesBetween(prometheus, from, to, now);
  if (!pages.ok()) return pages.status();
  // Too many outages of checks must not prevent the report on a database.
  const auto of_checks = CheckOutagesBetween(prometheus, from, to, latest.value_or(std::vector<Outage>()));
  if (of_checks.ok()) {
    std::erase_if(outages, IsOfCheck);
    outages.insert(outages.end(), of_checks->begin(), of_checks->end());
  }
  std::ranges::stable_sort(outages, {}, &Outage::start);
  MarkPagedChecks(*pages, outages);
  const auto behind_link = TakeOutagesBehindLinks(prometheus, now, outages, *pages);
  if (!behind_link.ok()) return behind_link.status();
  std::erase_if(outages, [&](const Outage& outage) { return outage.end < since; });
  std::erase_if(*pages, [&](const Alert& page) { return page.end < since; });

  Incident incident = ChooseIncident(outages, *pages, at);
  if (incident.outages.empty() && incident.pages.empty()) {
    if (!latest.ok()) return latest.status();
    if (!of_checks.ok()) return of_checks.status();
    return absl::NotFoundError(at ? "no incident within a day after " + UtcText(*at, "%F %T UTC") : kNoIncident);
  }
  incident.reported = now;
  AddEarlierOutages(outages, incident);
  for (const Outage& outage : *behind_link)
    if (outage.start <= incident.End() && outage.end >= incident.Begin()) incident.behind_link.push_back(outage);
  if (const absl::Status status = AddIncidentDetails(prometheus, outages, incident); !status.ok()) return status;
  incident.partial = of_checks.ok() ? prometheus.partial() : std::string(of_checks.status().message());
  return incident;
}

}  // namespace sentinelctl
