#include "exporters/postgres-ha/probe/custom_queries.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "common/log.h"
#include "exporters/postgres-ha/probe/custom_transaction.h"

namespace {

constexpr Duration kSlowCustomQuery = std::chrono::milliseconds(500);
constexpr Duration kPauseWhileLocked = std::chrono::seconds(1);
constexpr Duration kLongestPauseAfterFailure = std::chrono::minutes(1);
constexpr int kMostMissedScrapes = 3;
constexpr Duration kLongestScrapeJitter = std::chrono::seconds(5);
constexpr Duration kLongestTimeForResponse = std::chrono::seconds(1);

// The names that the samples of a metric have.
std::vector<std::string> SampleNamesOf(const ProbeMetric& metric) {
  std::vector<std::string> names = {std::string(metric.name)};
  if (metric.type != ProbeType::kHistogram) return names;
  for (const std::string_view suffix : kHistogramSuffixes) names.push_back(names[0] + std::string(suffix));
  return names;
}

}  // namespace

void CustomQueries::SetDatabases(const std::vector<Database>& databases) {
  std::map<std::pair<std::string, const CustomQuery*>, Task> known;
  for (Task& task : std::exchange(tasks_, {})) {
    auto key = std::pair(task.database.name, task.query);
    known.emplace(std::move(key), std::move(task));
  }
  for (const Database& database : databases) {
    for (const CustomQuery& query : file_.queries) {
      if (query.is_master && !database.is_master) continue;
      auto kept = known.extract({database.name, &query});
      tasks_.push_back(kept ? std::move(kept.mapped()) : Task{database, &query});
    }
  }
  for (auto& [key, task] : known) DropSeries(task);
}

void CustomQueries::Expire() {
  for (Task& task : tasks_) task.due_at = {};
}

void CustomQueries::LogOnce(Task& task, std::string_view message, const std::string& error) const {
  if (std::exchange(task.is_logged, true)) return;
  Log(Level::kWarn, message,
      {{"server", server_}, {"database", task.database.name}, {"query", task.query->name}, {"error", error}});
}

void CustomQueries::DropSeries(Task& task) {
  if (task.series != nullptr) held_bytes_ -= std::exchange(task.series, nullptr)->bytes();
}

// The user's cache time spares the server a costly query also while that fails. A cheap one returns at once.
void CustomQueries::RecordFailure(Task& task, const absl::Status& error) {
  DropSeries(task);
  if (!std::exchange(task.has_failed, true)) task.is_logged = false;
  const Duration pause = std::min(task.query->cache_time, kLongestPauseAfterFailure);
  task.due_at = task.cost == Cost::kLow ? run_at_ : run_at_ + pause;
  LogOnce(task, "a custom query fails, so its series are missing", std::string(error.message()));
}

void CustomQueries::DropOversized(Task& task) {
  task.cost = Cost::kExcessive;
  RecordFailure(task, DoesNotFit("its result"));
}

void CustomQueries::Record(Task& task, Attempt attempt, Duration time_for_all) {
  const Cost measured = attempt.took >= kSlowCustomQuery ? Cost::kHigh : Cost::kLow;
  if (attempt.is_cut_off && attempt.took < time_for_all / 2) {
    task.cost = std::max(task.cost, measured);
    task.missed_scrapes = measured == Cost::kHigh ? 1 : task.missed_scrapes + 1;  // A long attempt was its turn.
    return;
  }
  task.missed_scrapes = 0;
  const bool is_oversized = attempt.took > Duration::zero() && absl::IsResourceExhausted(attempt.result.status());
  task.cost = attempt.is_cut_off || is_oversized ? Cost::kExcessive : measured;
  if (!attempt.result.ok()) return RecordFailure(task, attempt.result.status());
  task.series = std::make_unique<CustomSeries>(*task.query, *std::move(attempt.result));
  // A result that expired exactly at a scrape would last for one more by chance. The queries that have spread over
  // several scrapes would then meet in one again.
  const Duration cache_time = task.query->cache_time;
  task.due_at = run_at_ + cache_time - std::min(cache_time / 20, kLongestScrapeJitter);
  held_bytes_ += task.series->bytes();
  const auto bytes_of = [](const Task& other) { return other.series == nullptr ? 0 : other.series->bytes(); };
  while (held_bytes_ > ProbePage::kMaxBytes) DropOversized(*std::ranges::max_element(tasks_, {}, bytes_of));
}

// Their last results have expired. Ties keep the order of the databases, which saves logins.
std::deque<CustomQueries::Turn> CustomQueries::TakeDueTasks(Instant end) {
  std::deque<Turn> turns;
  for (Task& task : tasks_) {
    if (task.due_at > run_at_) continue;
    DropSeries(task);
    turns.push_back({&task, run_at_, Deadline(end)});
  }
  std::ranges::stable_sort(turns, {}, [](const Turn& turn) {
    const bool is_preferred = turn.task->cost == Cost::kLow && turn.task->database.is_master;
    return std::tuple(!is_preferred, turn.task->cost, -turn.task->missed_scrapes);
  });
  const auto starved = std::ranges::max_element(turns, {}, [](const Turn& turn) { return turn.task->missed_scrapes; });
  if (starved != turns.begin() && starved->task->missed_scrapes >= kMostMissedScrapes) {
    starved->end = Deadline(run_at_ + (end - run_at_) / 2);
    std::rotate(turns.begin(), starved, starved + 1);
  }
  return turns;
}

void CustomQueries::Run(const std::vector<Database>& databases, const SessionSource& session_in,
                        const Deadline& deadline) {
  SetDatabases(databases);
  run_at_ = Clock::now();
  const Instant end = deadline.at() - std::min<Duration>(deadline.Left() / 10, kLongestTimeForResponse);
  std::map<std::string, absl::Status> logins;  // One that has failed is not repeated.
  for (std::deque<Turn> turns = TakeDueTasks(end); !turns.empty(); turns.pop_front()) {
    const Turn turn = turns.front();
    Task& task = *turn.task;
    if (turn.not_before > Clock::now()) Deadline(turn.not_before).Sleep();
    const Deadline last_begin(turn.end.at() - 2 * kTimeForCancellation);
    absl::Status& login = logins[task.database.name];
    const absl::Status ready = last_begin.Over() ? absl::DeadlineExceededError("the scrape has no time left") : login;
    const auto session = ready.ok() ? session_in(task.database.name, Deadline(end)) : ready;
    if (ready.ok()) login = session.status();
    const Instant asked = Clock::now();
    auto result = session.ok() ? RunCustomQuery(**session, task.query->text, *task.database.parameters, turn.end)
                               : session.status();
    const Instant answered = Clock::now();
    if (HasMetLock(result.status()) && answered + kPauseWhileLocked < last_begin.at()) {
      turns.push_back({&task, answered + kPauseWhileLocked, Deadline(end)});
      continue;
    }
    const bool has_timed_out = absl::IsDeadlineExceeded(result.status()) && !HasMetLock(result.status());
    Record(task,
           {.result = std::move(result),
            .took = session.ok() ? answered - asked : Duration::zero(),
            .is_cut_off = has_timed_out && last_begin.Over()},
           end - run_at_);
  }
}

absl::Status CustomQueries::AddTo(std::string_view server_label, ProbePage& out) {
  absl::Status status;
  if (!file_.errors.empty()) status = absl::InvalidArgumentError("the file of custom queries has an error");
  struct Part {
    Task* task;
    StatisticsQuery query;
    std::string complaint;
  };
  std::vector<Part> parts;
  std::map<const CustomQuery*, std::size_t> samples;
  std::map<std::string, const CustomQuery*> owners;  // By the name of a sample.
  for (Task& task : tasks_) {
    if (task.series == nullptr) continue;
    Part& part = parts.emplace_back(Part{&task, task.series->query(), task.series->complaint()});
    samples[task.query] += task.series->rows().rows.size() * part.query.metrics.size();
    for (ProbeMetric& metric : part.query.metrics) {
      for (const std::string& name : SampleNamesOf(metric)) {
        const auto [owner, is_new] = owners.emplace(name, task.query);
        if (is_new) out.Erase(name);
        if (owner->second == task.query) continue;
        part.complaint = "the query " + owner->second->name + " yields " + name + ", too";
        metric.name = "";
      }
    }
  }
  // The largest query loses its series if the page is full.
  std::ranges::stable_sort(parts, {}, [&](const Part& part) { return samples.at(part.task->query); });
  for (Part& part : parts) {
    Task& task = *part.task;
    if (!out.AddWhole([&] { status.Update(AddStatistics(part.query, task.series->rows(), server_label, out)); })) {
      DropOversized(task);
      continue;
    }
    if (std::exchange(task.has_failed, false)) task.is_logged = false;
    if (!part.complaint.empty()) LogOnce(task, "a custom query loses series", part.complaint);
  }
  for (const Task& task : tasks_) {
    if (task.missed_scrapes > 0)
      status.Update(absl::DeadlineExceededError("the scrape has no time left for the custom query " + task.query->name +
                                                ": raise scrape_timeout, or give the slow ones cache_seconds"));
    else if (task.series == nullptr)
      status.Update(absl::UnknownError("a custom query fails: the log names it"));
  }
  return status;
}
