#include "exporters/backup-status/schedule.h"

#include <algorithm>
#include <cmath>

namespace {

constexpr std::size_t kMaxTimes = Punctuality::kMaxTimes;
constexpr double kMaxGrace = 3600, kMaxEarly = 600;
constexpr double kClockChange = 3600;  // The other zone may change its clocks when this one does not.

double Grace(const Schedule& schedule, double interval) {
  return schedule.grace_seconds > 0 ? schedule.grace_seconds : std::min(interval / 4, kMaxGrace);
}
double Early(double interval) { return std::min(interval / 10, kMaxEarly); }

void CountByCron(const Schedule& schedule, const std::vector<GoodRun>& runs, double from, double now, double sure,
                 Punctuality& p) {
  std::vector<double> times = schedule.cron->Between(from, now, schedule.zone, kMaxTimes);
  p.is_capped = times.size() == kMaxTimes && schedule.cron->Next(from, schedule.zone) < times.front();
  times.push_back(schedule.cron->Next(now, schedule.zone));
  const double after = schedule.cron->Next(times.back(), schedule.zone);
  times.push_back(after);
  for (std::size_t i = 0; i + 1 < times.size(); ++i) {
    const double interval = times[i + 1] - times[i], grace = Grace(schedule, interval);
    const double before = i > 0 ? times[i] - times[i - 1] : interval;
    const double begin = times[i] - Early(before), end = times[i + 1] - Early(interval);
    auto run =
        std::lower_bound(runs.begin(), runs.end(), begin, [](const GoodRun& r, double t) { return r.start < t; });
    const bool done = run != runs.end() && run->start < end;
    const bool missed = !done && times[i] + grace < now && times[i] + grace >= sure;
    p.expected += done || missed;
    p.missed += missed;
    p.late += done && run->end > times[i] + grace;
  }
}

void CountByInterval(const Schedule& schedule, const std::vector<GoodRun>& runs, double from, double now, double sure,
                     Punctuality& p) {
  const double every = schedule.every_seconds, grace = Grace(schedule, every);
  double due = from + every;
  // Counts the runs as missed that should have arrived by `time`, if each may be `tolerance` late.
  auto miss_until = [&](double time, double tolerance) {
    const double unsure = std::min(sure, time) - due - tolerance;
    if (unsure > 0) due += std::ceil(unsure / every) * every;
    if (due + tolerance >= time) return;
    const double absent = std::floor((time - due - tolerance) / every + 1);
    const int times = static_cast<int>(std::min(absent, 1.0 * kMaxTimes));
    p.is_capped |= absent > times;
    p.expected += times;
    p.missed += times;
    due += times * every;
  };
  auto run = std::lower_bound(runs.begin(), runs.end(), from, [](const GoodRun& r, double t) { return r.start < t; });
  if (run != runs.begin()) {  // The scheduled times follow from the previous run.
    due = std::prev(run)->start + every;
    due += std::max(0.0, std::ceil((from - due) / every)) * every;
  }
  for (; run != runs.end(); ++run) {
    miss_until(run->start, every - Early(every));
    // A run between two scheduled times is an extra one.
    if (run->start >= due - Early(every)) {
      ++p.expected;
      if (run->end > due + grace) ++p.late;
    }
    due = run->start + every;
  }
  miss_until(now, grace);
}

// Returns how long before their scheduled times all recent runs began, or 0 if one did not. That happens if the
// schedule follows another clock than configured: the exporter runs in a container in UTC, or the timer has a random
// delay.
double Ahead(const Schedule& schedule, const std::vector<GoodRun>& runs) {
  constexpr std::size_t kRunsCompared = 3, kLeast = 2;
  constexpr double kZones = 14 * 3600;
  if (!schedule.cron || runs.size() < kLeast) return 0;
  double ahead = 0;
  for (std::size_t i = runs.size() - std::min(runs.size(), kRunsCompared); i < runs.size(); ++i) {
    const double time = TimeOf(schedule, runs[i].start), next = schedule.cron->Next(time, schedule.zone);
    const double before = next - runs[i].start;
    if (runs[i].start <= time || before > kZones || before > (next - time) / 2) return 0;
    ahead = std::max(ahead, before);
  }
  return ahead;
}

}  // namespace

double TimeOf(const Schedule& schedule, double start) {
  if (!schedule.cron) return start;
  constexpr double kYear = 367 * 86'400.0;
  const double next = schedule.cron->Next(start, schedule.zone);
  const std::vector<double> before = schedule.cron->Between(start - kYear, start, schedule.zone, 1);
  const double last = before.empty() ? start : before[0];
  return next - start <= Early(next - last) ? next : last;
}

double DueAfter(const Schedule& schedule, double start) {
  return schedule.cron ? schedule.cron->Next(TimeOf(schedule, start), schedule.zone) : start + schedule.every_seconds;
}

double NextRunAfter(const Schedule& schedule, const std::optional<GoodRun>& last, double since) {
  if (last) return DueAfter(schedule, last->start);
  return schedule.cron ? schedule.cron->Next(since, schedule.zone) : since + schedule.every_seconds;
}

double DeadlineAfter(const Schedule& schedule, const std::optional<GoodRun>& last, double since) {
  const double due = NextRunAfter(schedule, last, since);
  const double interval = schedule.cron ? schedule.cron->Next(due, schedule.zone) - due : schedule.every_seconds;
  const double grace = Grace(schedule, interval);
  if (schedule.grace_seconds > 0 || !last) return due + grace;
  return due + std::max(grace, std::min(kRunTimeMargin * (last->end - TimeOf(schedule, last->start)), interval / 2));
}

double MaxOverrunSeconds(const Schedule& schedule, double deadline) {
  return schedule.grace_seconds > 0 ? 0 : (DueAfter(schedule, deadline) - TimeOf(schedule, deadline)) / 2;
}

Punctuality JudgePunctuality(const Schedule& schedule, const std::vector<GoodRun>& runs, double from, double now,
                             double sure) {
  Punctuality p;
  const double ahead = Ahead(schedule, runs);
  std::vector<GoodRun> moved = runs;
  for (GoodRun& run : moved) run = {run.start + ahead, run.end + ahead};
  const std::optional<GoodRun> last = moved.empty() ? std::nullopt : std::optional(moved.back());
  p.due = NextRunAfter(schedule, last, from + ahead) - ahead;
  p.deadline = DeadlineAfter(schedule, last, from + ahead) - ahead;
  if (ahead > 0) p.deadline += kClockChange;
  (schedule.cron ? CountByCron : CountByInterval)(schedule, moved, from + ahead, now + ahead, sure + ahead, p);
  return p;
}
