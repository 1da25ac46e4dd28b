#include "exporters/sentinelctl/reports/month.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_format.h"

#include "common/pages/report_parts.h"
#include "common/text/json_writer.h"
#include "exporters/sentinelctl/reports/checks.h"
#include "exporters/sentinelctl/reports/incident.h"

namespace sentinelctl {
namespace {

constexpr double kMonthStepSeconds = 300;

// Adds the service if it is new.
ServiceMonth& ServiceIn(Month& month, const std::string& service, const std::string& scope) {
  for (ServiceMonth& known : month.services)
    if (known.service == service && known.scope == scope) return known;
  return month.services.emplace_back(ServiceMonth{service, scope});
}

void AddMonitoredSeconds(const Period& period, double seconds, ServiceMonth& service) {
  service.monitored_seconds = std::min(period.to - period.from, service.monitored_seconds + seconds);
}

// Sets `known_from` if the samples begin after the period does.
absl::Status AddServices(const Prometheus& prometheus, Month& month) {
  const Period& period = month.period;
  const auto known = prometheus.Between(
      period.from, period.to - 1, kMonthStepSeconds,
      R"(max by (service, exported_service, scope) (ha_service_up{service!~"postgres_r[wo]|site_path"}))");
  if (!known.ok()) return known.status();
  double first_sample = period.to;
  for (const Series& series : *known) {
    if (!IsWholeService(series.Label("service"), series.Label("scope"))) continue;
    AddMonitoredSeconds(period, kMonthStepSeconds * static_cast<double>(series.values.size()),
                        ServiceIn(month, series.Label("service"), series.Label("scope")));
    first_sample = std::min(first_sample, series.values.front().first);
  }
  if (!month.services.empty() && first_sample > period.from + 2 * kMonthStepSeconds) month.known_from = first_sample;
  return absl::OkStatus();
}

// If retention has removed the start of the month, this adds what the rules had summed up by the first remaining
// sample.
absl::Status AddEarlierSums(const Prometheus& prometheus, Month& month) {
  const double from = month.period.from;
  if (!month.known_from) return absl::OkStatus();
  const bool sums_cover_period =
      UtcText(from, "%d %T") == "01 00:00:00" && UtcText(from, "%Y%m") == UtcText(*month.known_from, "%Y%m");
  if (!sums_cover_period) return absl::OkStatus();
  const double evaluated = *month.known_from + kMonthStepSeconds;
  const auto sums = prometheus.At(evaluated, "max by (service, scope, is) (month:seconds)");
  if (!sums.ok()) return sums.status();
  const bool monitored_earlier = std::any_of(sums->begin(), sums->end(), [](auto& series) {
    return series.Label("is") == "watched" && series.last() > 3 * kMonthStepSeconds;
  });
  if (!monitored_earlier) return absl::OkStatus();
  month.known_from.reset();
  month.listed_from = evaluated;
  for (const Series& series : *sums) {
    ServiceMonth& service = ServiceIn(month, series.Label("service"), series.Label("scope"));
    if (series.Label("is") == "down") service.earlier_down_seconds = series.last();
    if (series.Label("is") == "planned") service.earlier_planned_seconds = series.last();
    if (series.Label("is") == "watched") AddMonitoredSeconds(month.period, series.last(), service);
  }
  return absl::OkStatus();
}

absl::Status AddOutages(const Prometheus& prometheus, Month& month) {
  auto outages = OutagesBetween(prometheus, month.period.from, month.period.to, true);
  if (!outages.ok()) return outages.status();
  month.outages = *std::move(outages);
  std::erase_if(month.outages, [&](auto& outage) { return outage.end < month.listed_from; });  // Already in the sums.
  const auto last = prometheus.At(month.period.to, kOutageQuery);
  if (!last.ok()) return last.status();
  for (const Outage& outage : OutagesIn(*last))
    if (outage.ongoing && IsWholeService(outage.service, outage.scope)) month.outages.push_back(outage);
  for (const Outage& outage : month.outages) ServiceIn(month, outage.service, outage.scope);
  std::vector<Alert> links;
  return TakeOutagesBehindLinks(prometheus, month.period.to, month.outages, links).status();
}

// It adds nothing if it fails, because a check without its outages would seem to have been up.
absl::Status AddChecks(const Prometheus& prometheus, Month& month) {
  const Period& period = month.period;
  const auto monitored = MonitoredSecondsOfChecks(prometheus, period.from, period.to);
  if (!monitored.ok() || monitored->empty()) return monitored.status();
  const auto finished = CheckOutagesBetween(prometheus, period.from, period.to);
  const auto ongoing = finished.ok() ? OngoingCheckOutages(prometheus, period.to) : finished;
  if (!ongoing.ok()) return ongoing.status();
  for (auto& [scope, seconds] : *monitored)
    AddMonitoredSeconds(period, seconds, ServiceIn(month, kServiceOfChecks, scope));
  month.outages.insert(month.outages.end(), finished->begin(), finished->end());
  month.outages.insert(month.outages.end(), ongoing->begin(), ongoing->end());
  std::ranges::stable_sort(month.outages, {}, &Outage::start);
  return absl::OkStatus();
}

// The list of outages lacks those that follow each other closely, so the report says when there were such.
absl::Status AddRepetitions(const Prometheus& prometheus, Month& month) {
  const auto firing =
      prometheus.Between(month.period.from + kMonthStepSeconds, month.period.to, kMonthStepSeconds,
                         absl::StrFormat(R"(max_over_time(ALERTS{alertstate="firing",alertname=~"%s"}[%.0fs]))",
                                         kRepeatedOutageAlerts, kMonthStepSeconds));
  if (!firing.ok()) return firing.status();
  for (const Series& series : *firing) {
    if (!prometheus.own_targets().IsOwnAlert(series.labels)) continue;
    const Alert alert{.name = series.Label("alertname"), .priority = "", .subject = SubjectIn(series.labels)};
    double& seconds = month.repetition_seconds[AlertName(alert)];  // Prometheus replicas repeat each alert.
    seconds = std::max(seconds, kMonthStepSeconds * static_cast<double>(series.values.size()));
  }
  return absl::OkStatus();
}

absl::Status ReadDrillResult(const Prometheus& prometheus, double shown_at, DrillResult& drill) {
  const auto figures = prometheus.At(
      shown_at,
      "{__name__=~\"backup_drill_(success|restore_seconds|lost_seconds)\",drill=" + JsonQuote(drill.name) + "}");
  if (!figures.ok()) return figures.status();
  for (const Series& series : *figures) {
    const std::string metric = series.Label("__name__");
    if (metric == "backup_drill_success") drill.success = series.last() == 1;
    if (metric == "backup_drill_restore_seconds") drill.restore_seconds = series.last();
    if (metric == "backup_drill_lost_seconds") drill.lost_seconds = series.last();
  }
  return absl::OkStatus();
}

absl::Status AddDrills(const Prometheus& prometheus, Month& month) {
  const Period& period = month.period;
  const auto times = prometheus.Between(period.from, period.to, kMonthStepSeconds, "backup_drill_timestamp_seconds");
  if (!times.ok()) return times.status();
  std::set<std::pair<std::string, double>> known;
  for (const Series& series : *times)
    for (auto& [shown_at, time] : series.values) {
      const std::string name = series.Label("drill");
      if (time < period.from || time > period.to || !known.insert({name, time}).second) continue;
      const absl::Status status =
          ReadDrillResult(prometheus, shown_at, month.drills.emplace_back(DrillResult{name, time}));
      if (!status.ok()) return status;
    }
  std::stable_sort(month.drills.begin(), month.drills.end(), [](auto& a, auto& b) { return a.time < b.time; });
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<Month> ReadMonth(const Prometheus& prometheus, const Period& period) {
  Month month{period};
  for (const auto add : {AddServices, AddEarlierSums, AddOutages, AddRepetitions, AddDrills})
    if (const absl::Status status = add(prometheus, month); !status.ok()) return status;
  // Too many outages of checks must not prevent the report on the other services.
  const absl::Status checks = AddChecks(prometheus, month);
  if (!checks.ok() && month.services.empty()) return checks;
  month.partial = checks.ok() ? prometheus.partial() : "the checks are left out: " + std::string(checks.message());
  return month;
}

double DownSeconds(const Month& month, const ServiceMonth& service, bool planned) {
  const Period& period = month.period;
  double sum = planned ? service.earlier_planned_seconds : service.earlier_down_seconds;
  for (const Outage& outage : month.outages) {
    if (outage.service != service.service || outage.scope != service.scope) continue;
    if ((outage.change.kind == "switchover") != planned) continue;
    const bool within_period = outage.start >= period.from && outage.end <= period.to;
    const double overlap = std::min(outage.end, period.to) - std::max(outage.start, period.from);
    sum += within_period ? outage.Seconds() : std::max(0.0, overlap);
  }
  return sum;
}

}  // namespace sentinelctl
