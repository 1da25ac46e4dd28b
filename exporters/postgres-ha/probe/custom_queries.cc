#include "exporters/postgres-ha/probe/custom_queries.h"

#include <algorithm>
#include <deque>
#include <utility>

#include "common/log.h"
#include "exporters/postgres-ha/probe/custom_transaction.h"

namespace {

constexpr Duration kSlowCustomQuery = std::chrono::milliseconds(500);
constexpr Duration kPauseWhileLocked = std::chrono::seconds(1);
constexpr Duration kLongestPauseAfterFailure = std::chrono::minutes(1);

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
    auto key = std::pair(task.database, task.query);
    known.emplace(std::move(key), std::move(task));
  }
  for (const Database& database : databases) {
    for (const CustomQuery& query : file_.queries) {
      if (query.is_master && !database.is_master) continue;
      auto kept = known.extract({database.name, &query});
      tasks_.push_back(kept ? std::move(kept.mapped()) : Task{database.name, &query, database.parameters});
    }
  }
}

void CustomQueries::Expire() {
  for (Task& task : tasks_) task.due_at = {};
}

void CustomQueries::LogOnce(Task& task, std::string_view message, const std::string& error) const {
  if (std::exchange(task.is_logged, true)) return;
  Log(Level::kWarn, message,
      {{"server", server_}, {"database", task.database}, {"query", task.query->name}, {"error", error}});
}

void CustomQueries::Record(Task& task, absl::StatusOr<Rows> result, Instant begin) {
  const bool had_failed = task.series == nullptr;
  if (had_failed == result.ok()) task.is_logged = false;
  if (!result.ok()) {
    task.series = nullptr;
    task.due_at = begin + std::min(task.query->cache_time, kLongestPauseAfterFailure);
    return LogOnce(task, "a custom query fails, so its series are missing", std::string(result.status().message()));
  }
  task.series = std::make_unique<CustomSeries>(*task.query, *std::move(result));
  task.due_at = begin + task.query->cache_time;
  if (!task.series->complaint().empty()) LogOnce(task, "a custom query loses series", task.series->complaint());
}

void CustomQueries::Run(const std::vector<Database>& databases, const SessionSource& session_in,
                        const Deadline& deadline) {
  SetDatabases(databases);
  const Instant begin = Clock::now();
  struct Turn {
    Task* task;
    Instant not_before;
  };
  std::deque<Turn> turns;
  for (Task& task : tasks_)
    if (task.due_at <= begin) turns.push_back({&task, begin});
  std::ranges::stable_sort(turns, {},
                           [](const Turn& turn) { return std::pair(turn.task->cut_off_at, turn.task->slow_time); });

  const Instant last_begin = deadline.at() - 2 * kTimeForCancellation;
  std::map<std::string, absl::Status> logins;  // One that has failed is not repeated.
  for (; !turns.empty(); turns.pop_front()) {
    Task& task = *turns.front().task;
    if (turns.front().not_before > Clock::now()) Deadline(turns.front().not_before).Sleep();
    absl::Status& login = logins[task.database];
    if (Clock::now() > last_begin) login.Update(absl::DeadlineExceededError("the scrape has no time left for it"));
    const auto session = login.ok() ? session_in(task.database) : login;
    login = session.status();
    const Instant asked = Clock::now();
    auto result = session.ok() ? RunCustomQuery(**session, task.query->text, *task.parameters, deadline) : login;
    const Instant answered = Clock::now();
    const bool is_slow = answered - asked >= kSlowCustomQuery;
    if (session.ok()) {
      task.slow_time = is_slow ? answered - asked : Duration::zero();
      task.cut_off_at = !result.ok() && answered > last_begin ? answered : Instant();
    }
    if (HasMetLock(result.status()) && answered + kPauseWhileLocked < last_begin)
      turns.push_back({&task, answered + kPauseWhileLocked});
    else
      Record(task, std::move(result), begin);
  }
}

absl::Status CustomQueries::AddTo(std::string_view server_label, ProbePage& out) {
  absl::Status status;
  if (!file_.errors.empty()) status = absl::InvalidArgumentError("the file of custom queries has an error");
  std::map<std::string, const CustomQuery*> owners;  // By the name of a sample.
  for (Task& task : tasks_) {
    if (task.series == nullptr) {
      status.Update(absl::UnknownError("a custom query fails: the log names it"));
      continue;
    }
    StatisticsQuery query = task.series->query();
    for (ProbeMetric& metric : query.metrics) {
      for (const std::string& name : SampleNamesOf(metric)) {
        const auto [owner, is_new] = owners.emplace(name, task.query);
        if (is_new) out.Erase(name);
        if (owner->second == task.query) continue;
        LogOnce(task, "a custom query loses series", "the query " + owner->second->name + " yields " + name + ", too");
        metric.name = "";
      }
    }
    status.Update(AddStatistics(query, task.series->rows(), server_label, out));
  }
  return status;
}
