#include "exporters/sentinelctl/reports/month.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"

#include "common/text/json_writer.h"
#include "exporters/sentinelctl/environment.h"
#include "exporters/sentinelctl/reports/checks.h"
#include "exporters/sentinelctl/reports/incident.h"
#include "exporters/sentinelctl/reports/month_sums.h"
#include "exporters/sentinelctl/reports/outage_index.h"

namespace sentinelctl {
namespace {

constexpr double kMonthStepSeconds = 300;
constexpr double kDaySeconds = 86'400;
constexpr char kDowntimeCounters[] = R"(ha_unavailable_seconds_total{service!~"postgres_r[wo]|site_path"})";

// Adds the service if it is new.
ServiceMonth& ServiceIn(Month& month, const std::string& service, const std::string& scope) {
  for (ServiceMonth& known : month.services)
    if (known.service == service && known.scope == scope) return known;
  return month.services.emplace_back(ServiceMonth{service, scope});
}

// Reads the counters once a minute, and exactly where the period or a part of the sums begins.
absl::Status ReadCounters(const Prometheus& prometheus, const Period& period, const SummedParts& summed,
                          Readings& counters) {
  std::set<double> times = {period.from, period.to};
  for (auto& [service, parts] : summed)
    for (const SummedPart& part : parts) times.insert(part.from);
  absl::Status status =
      AddReadings(prometheus.Between(period.from, period.to, 60, ChangesOf(kDowntimeCounters)), counters);
  for (const double time : times) status.Update(AddReadings(prometheus.At(time, kDowntimeCounters), counters));
  return status;
}

// Returns the most downtime that an exporter counted beyond the listed outages and its own reports.
double UnlistedSeconds(const Readings& counters, const History& history, const ServiceMonth& service, double from,
                       double to) {
  std::optional<double> most;
  for (auto& [labels, values] : counters) {
    if (LabelOf(labels, "service") != service.service || LabelOf(labels, "scope") != service.scope) continue;
    double counted = 0;
    double last = values.begin()->second;
    for (auto& [time, value] : values) {
      if (time > from && time <= to) counted += value < last ? value : value - last;
      last = value;
    }
    std::vector<Outage> own;
    const Labels target = TargetLabels({labels, {}});
    std::ranges::copy_if(history.reports, std::back_inserter(own), [&](auto& one) { return one.target == target; });
    const double known = std::max(SecondsOf(own, service, from, to), SecondsOf(history.outages, service, from, to));
    most = std::max(most, std::optional(counted - known));
  }
  return most.value_or(0);
}

// For time that alerts/month.yml has not summed, the exporters' counters apply. The outages correct them where another
// exporter or a broken link explains a count. Each day is counted by itself, because exporters get replaced.
Totals CountedTotals(const Readings& counters, const History& history, const Month& month, const Period& part,
                     const ServiceMonth& service) {
  double unlisted = 0;
  for (double begin = part.from; begin < part.to;) {
    double end = begin + kDaySeconds;
    for (const Outage& report : history.reports)  // A counter follows its outage late, so no day ends near one.
      if (report.start < end) end = std::max(end, report.end + 2 * kMonthStepSeconds);
    unlisted += UnlistedSeconds(counters, history, service, begin, std::min(part.to, end));
    begin = end;
  }
  std::vector<Outage> switchovers;
  std::ranges::copy_if(month.outages, std::back_inserter(switchovers),
                       [](auto& outage) { return outage.change.kind == "switchover"; });
  const double planned = SecondsOf(switchovers, service, part.from, part.to);
  const double listed = SecondsOf(month.outages, service, part.from, part.to);
  return {.down_seconds = listed - planned + std::max(0.0, unlisted), .planned_seconds = planned};
}

// Reads how many minutes of each step have a sample. A step has the time of its end, and the last one ends the period.
absl::Status ReadSampledMinutes(const Prometheus& prometheus, const Period& period, const std::string& series,
                                const std::string& by, Readings& minutes) {
  const double first = period.to - kMonthStepSeconds * (std::ceil((period.to - period.from) / kMonthStepSeconds) - 1);
  return AddReadings(
      prometheus.Between(first, period.to, kMonthStepSeconds, SampledMinutesQuery(series, by, kMonthStepSeconds)),
      minutes);
}

// The missing minutes of a step count fully, even if only some of the step lies within `part`.
double KnownSeconds(const std::map<double, double>& sampled_minutes, const Period& part) {
  double seconds = 0;
  for (auto& [end, minutes] : sampled_minutes) {
    const double overlap = std::min(part.to, end) - std::max(part.from, end - kMonthStepSeconds);
    const double missing = std::max(0.0, kMonthStepSeconds - 60 * minutes);
    seconds += std::max(0.0, overlap - missing);
  }
  return seconds;
}

// Two sources describe the same time, and each may lack a part of it. So the larger one applies, and never their sum.
Totals LargerOf(const Totals& a, const Totals& b) {
  Totals larger = a.down_seconds + a.planned_seconds >= b.down_seconds + b.planned_seconds ? a : b;
  larger.watched_seconds = std::max(a.watched_seconds, b.watched_seconds);
  return larger;
}

void AddTotals(const Period& period, const Totals& totals, ServiceMonth& service) {
  service.down_seconds += std::max(0.0, totals.down_seconds);
  service.planned_seconds += std::max(0.0, totals.planned_seconds);
  service.monitored_seconds =
      std::min(period.to - period.from, service.monitored_seconds + std::max(0.0, totals.watched_seconds));
}

// An exporter shows its last outage for longer than Prometheus keeps the samples of another one that has overruled it.
// Then the sums, which cover the time from `from` to `to`, have no room for it.
bool IsOverruledBySums(const Outage& outage, const Totals& sums, double from, double to) {
  const double unwatched = std::max(0.0, to - from - sums.watched_seconds);
  const bool is_settled = sums.watched_seconds > 0 && outage.start >= from && outage.end < to - 2 * kMonthStepSeconds;
  return is_settled && outage.low_seconds > sums.down_seconds + sums.planned_seconds + unwatched + 1;
}

absl::StatusOr<History> AddOutages(const Prometheus& prometheus, Month& month) {
  const auto current = OutagesAt(prometheus, month.period.to, kOutageQuery);
  if (!current.ok()) return current.status();
  auto history = OutagesBetween(prometheus, month.period.from, month.period.to, *current, true);
  if (!history.ok()) return history;
  std::vector<Outage> outages = history->outages;
  std::vector<Alert> links;
  const absl::Status status = TakeOutagesBehindLinks(prometheus, month.period.to, outages, links).status();
  if (!status.ok()) return status;
  month.outages = std::move(outages);
  return history;
}

// Without a check of its own, the exporter notices some of an application's outages, but cannot vouch for the rest.
absl::Status MarkUncheckedApplications(const Prometheus& prometheus, Readings& states, Month& month) {
  Readings checks;
  const absl::Status status =
      ReadSampledMinutes(prometheus, month.period, "postgres_ha_application_up", "pg_cluster", checks);
  for (ServiceMonth& service : month.services) {
    if (service.service != "postgres_clients") continue;
    const auto& checked = checks[{{"pg_cluster", service.scope}}];
    const auto& known = states[{{"service", service.service}, {"scope", service.scope}}];
    service.is_unchecked = checked.empty();
    if (service.is_unchecked) continue;
    // The sums may reach back beyond the retention. That time counts as checked if the oldest samples have the check.
    const bool is_checked_from_start = !known.empty() && checked.begin()->first <= known.begin()->first;
    const double monitored = is_checked_from_start ? KnownSeconds(known, month.period) : service.monitored_seconds;
    service.unchecked_seconds =
        std::clamp(monitored - KnownSeconds(checked, month.period), 0.0, service.monitored_seconds);
  }
  return status;
}

absl::Status AddServices(const Prometheus& prometheus, Month& month) {
  const Period& period = month.period;
  auto summed = ReadSummedParts(prometheus, period);
  if (!summed.ok()) return summed.status();
  Readings states, counters;
  absl::Status status = ReadSampledMinutes(prometheus, period, R"(ha_service_up{service!~"postgres_r[wo]|site_path"})",
                                           "service, exported_service, scope", states);
  status.Update(ReadCounters(prometheus, period, *summed, counters));
  if (!status.ok()) return status;
  auto history = AddOutages(prometheus, month);
  // The totals do not need the list, which may take too long.
  if (absl::IsDeadlineExceeded(history.status())) history = History{{}, {}, period.to};
  if (!history.ok()) return history.status();
  month.listed_from = history->listed_from;
  std::erase_if(month.outages, [&](const Outage& outage) {
    const auto parts = summed->find({outage.service, outage.scope});
    if (parts == summed->end() || !outage.change.kind.empty()) return false;
    return IsOverruledBySums(outage, parts->second.front().earlier, period.from, parts->second.front().from);
  });

  const auto add_service = [&](const std::string& service, const std::string& scope) {
    if (IsWholeService(service, scope)) ServiceIn(month, service, scope);
  };
  // A service whose state was never known has only its counter.
  for (const Readings* readings : {&states, &counters})
    for (auto& [labels, values] : *readings) add_service(LabelOf(labels, "service"), LabelOf(labels, "scope"));
  for (auto& [key, parts] : *summed) add_service(key.first, key.second);
  for (const Outage& outage : month.outages) ServiceIn(month, outage.service, outage.scope);
  double first_sample = period.to;
  double first_sum = period.to;
  for (ServiceMonth& service : month.services) {
    const auto& known = states[{{"service", service.service}, {"scope", service.scope}}];
    if (!known.empty()) first_sample = std::min(first_sample, known.begin()->first);
    const auto counted = [&](const Period& part) {
      if (part.to - part.from < 1) return Totals();
      Totals totals = CountedTotals(counters, *history, month, part, service);
      totals.watched_seconds = KnownSeconds(known, part);
      return totals;
    };
    double added_until = period.from;
    for (const SummedPart& part : (*summed)[{service.service, service.scope}]) {
      const Totals before = counted({added_until, part.from});
      const bool outlives_samples = part.earlier.watched_seconds > before.watched_seconds + 2 * kMonthStepSeconds;
      first_sum = std::min(first_sum, outlives_samples ? period.from : part.from);
      AddTotals(period, LargerOf(part.earlier, before), service);
      AddTotals(period, part.totals, service);
      added_until = part.to;
    }
    AddTotals(period, counted({added_until, period.to}), service);
  }
  if (month.services.empty()) return status;
  if (first_sum < first_sample - 2 * kMonthStepSeconds)
    month.listed_from = std::max(month.listed_from, std::optional(first_sample));
  if (const double first = std::min(first_sum, first_sample); first > period.from + 2 * kMonthStepSeconds)
    month.known_from = first;
  return MarkUncheckedApplications(prometheus, states, month);
}

// Returns what the oldest sums of a check hold beyond its listed outages. They lag, so the largest difference applies.
Totals BeyondRetention(const SumsByTime& sums, const std::vector<Outage>& listed, const ServiceMonth& check,
                       double from) {
  Totals beyond{.watched_seconds = sums.begin()->second.watched_seconds};
  for (auto& [time, totals] : sums)
    beyond.down_seconds = std::max(beyond.down_seconds, totals.down_seconds - SecondsOf(listed, check, from, time));
  return beyond;
}

// It adds nothing if it fails, because a check without its outages would seem to have been up.
absl::Status AddChecks(const Prometheus& prometheus, Month& month) {
  const Period& period = month.period;
  auto monitored = MonitoredSecondsOfChecks(prometheus, period.from, period.to);
  if (!monitored.ok()) return monitored.status();
  const auto oldest = ReadOldestSumsOfChecks(prometheus, period);
  if (!oldest.ok()) return oldest.status();
  for (auto& [scope, sums] : *oldest) monitored->try_emplace(scope);
  if (monitored->empty()) return absl::OkStatus();
  const auto ongoing = OngoingCheckOutages(prometheus, period.to);
  auto outages = ongoing.ok() ? CheckOutagesBetween(prometheus, period.from, period.to, *ongoing) : ongoing;
  if (!outages.ok()) return outages.status();
  std::erase_if(*outages, [&](const Outage& outage) {
    const auto sums = oldest->find(outage.scope);
    return sums != oldest->end() &&
           IsOverruledBySums(outage, sums->second.begin()->second, period.from, sums->second.begin()->first);
  });
  const OutageIndex index(*outages);
  for (auto& [scope, seconds] : *monitored) {
    ServiceMonth& check = month.services.emplace_back(ServiceMonth{kServiceOfChecks, scope});
    // A check has no counter.
    const std::vector<Outage> listed = index.Of(check.service, scope);
    AddTotals(period, {.down_seconds = SecondsOf(listed, check, period.from, period.to), .watched_seconds = seconds},
              check);
    const auto sums = oldest->find(scope);
    if (sums == oldest->end()) continue;
    AddTotals(period, BeyondRetention(sums->second, listed, check, period.from), check);
    month.listed_from = std::max(month.listed_from, std::optional(sums->second.begin()->first));
  }
  month.outages.insert(month.outages.end(), outages->begin(), outages->end());
  std::ranges::stable_sort(month.outages, {}, &Outage::start);
  return absl::OkStatus();
}

// Very short failures are no outages, so the report says when they kept recurring.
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

// Reads the first samples from `shown_at` on, because an instant query could return a figure of the previous drill.
absl::Status ReadDrillResult(const Prometheus& prometheus, const Labels& exporter, double shown_at,
                             DrillResult& drill) {
  const auto figures = prometheus.At(shown_at + 30, absl::StrFormat(R"({__name__=~"backup_drill_.+",drill=%s,%s}[31s])",
                                                                    JsonQuote(drill.name), ExporterMatchers(exporter)));
  if (!figures.ok()) return figures.status();
  for (const Series& series : *figures) {
    const std::string metric = series.Label("__name__");
    const double value = series.values.front().second;
    if (metric == "backup_drill_success") drill.success = value == 1;
    if (metric == "backup_drill_restore_seconds") drill.restore_seconds = value;
    if (metric == "backup_drill_lost_seconds") drill.lost_seconds = value;
  }
  return absl::OkStatus();
}

// Reads each sample of the steps in which a new drill appeared, because a step may have several. Prometheus may first
// see a drill after the period.
absl::Status AddDrills(const Prometheus& prometheus, Month& month) {
  const Period& period = month.period;
  const std::string samples_of_step = absl::StrFormat("backup_drill_timestamp_seconds[%.0fs]", kMonthStepSeconds);
  const auto latest = prometheus.Between(period.from, period.to + kDaySeconds, kMonthStepSeconds,
                                         "max_over_time(" + samples_of_step + ")");
  if (!latest.ok()) return latest.status();
  std::set<double> steps;
  for (const Series& series : *latest) {
    double last = 0;
    for (auto& [step, time] : series.values)
      if (std::exchange(last, time) != time && time >= period.from) steps.insert(step);
  }
  Readings times;
  for (const double step : steps)
    if (const absl::Status status = AddReadings(prometheus.At(step, samples_of_step), times); !status.ok())
      return status;
  std::set<std::pair<std::string, double>> known;
  for (auto& [labels, values] : times)
    for (auto& [shown_at, time] : values) {
      const std::string name = LabelOf(labels, "drill");
      if (time < period.from || time > period.to || !known.insert({name, time}).second) continue;
      const absl::Status status =
          ReadDrillResult(prometheus, labels, shown_at, month.drills.emplace_back(DrillResult{name, time}));
      if (!status.ok()) return status;
    }
  std::stable_sort(month.drills.begin(), month.drills.end(), [](auto& a, auto& b) { return a.time < b.time; });
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<Month> ReadMonth(const Prometheus& prometheus, const Period& period) {
  Month month{period};
  for (const auto add : {AddRepetitions, AddDrills, AddServices})
    if (const absl::Status status = add(prometheus, month); !status.ok()) return status;
  // Too many outages of checks must not prevent the report on the other services.
  const absl::Status checks = AddChecks(prometheus, month);
  if (!checks.ok() && month.services.empty()) return checks;
  month.partial = checks.ok() ? prometheus.partial() : "the checks are left out: " + std::string(checks.message());
  return month;
}

double SecondsOf(const std::vector<Outage>& outages, const ServiceMonth& service, double from, double to) {
  double sum = 0;
  for (const Outage& outage : outages) {
    if (outage.scope != service.scope || outage.service != service.service) continue;
    const bool is_within = outage.start >= from && outage.end <= to;
    const double overlap = std::min(outage.end, to) - std::max(outage.start, from);
    sum += is_within ? outage.Seconds() : std::max(0.0, overlap);
    if (!outage.fingerprint.empty()) from = std::max(from, outage.end);
  }
  return sum;
}

}  // namespace sentinelctl
