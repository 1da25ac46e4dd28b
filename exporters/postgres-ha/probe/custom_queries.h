#pragma once
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "exporters/postgres-ha/probe/custom_series.h"
#include "exporters/postgres-ha/server_parameters.h"

// Runs the custom queries of one server, and keeps their results for as long as the file says.
//
// They run one at a time, and each may take all the time that the scrape has left. The costly ones come last, so that a
// query which runs out of time or room loses only its own series. Among equals, those that got no time come first. One
// that has missed several scrapes comes before all others, but with half of the time, because its cost may be outdated.
class CustomQueries {
 public:
  struct Database {
    std::string name;
    bool is_master = false;  // The user has named it. A discovered one gets only the queries without `master`.
    const ServerParameters* parameters = nullptr;  // They must outlive this object.
  };
  // Returns an open session in this database. It is valid until the next call.
  using SessionSource = std::function<absl::StatusOr<Connection*>(const std::string& database, const Deadline&)>;

  // `file` must outlive this object. `server` is its address, for the log.
  CustomQueries(const QueryFile& file, std::string server) : file_(file), server_(std::move(server)) {}

  // Runs the queries that are due, and leaves some time before `deadline` for the response.
  void Run(const std::vector<Database>& databases, const SessionSource& session_in, const Deadline& deadline);
  // Adds the series of the last run, each result whole or not at all. They replace the page's metrics of the same
  // names. If two databases yield the same series, the first one counts. Returns an error if the file is broken or a
  // query has no series.
  absl::Status AddTo(std::string_view server_label, ProbePage& out);
  // Makes every query due, because the server is another one.
  void Expire();

 private:
  // What the last run took. An excessive one has failed, although it had most of the scrape's time, or by its size.
  enum class Cost { kLow, kHigh, kExcessive };

  // One query in one database.
  struct Task {
    Database database;
    const CustomQuery* query = nullptr;
    std::unique_ptr<CustomSeries> series = nullptr;  // Null if it has failed or waits.
    Instant due_at = {};
    Cost cost = Cost::kLow;
    int missed_scrapes = 0;  // The last ones, which had no time for it.
    bool has_failed = false;
    bool is_logged = false;  // Its present problem is.
  };
  struct Turn {
    Task* task;
    Instant not_before;
    Deadline end;
  };
  // One attempt to run a task.
  struct Attempt {
    absl::StatusOr<Rows> result;
    Duration took = {};
    bool is_cut_off = false;  // The scrape's time has ended it.
  };

  void SetDatabases(const std::vector<Database>& databases);
  std::deque<Turn> TakeDueTasks(Instant end);
  void Record(Task& task, Attempt attempt, Duration time_for_all);
  void RecordFailure(Task& task, const absl::Status& error);
  void DropOversized(Task& task);
  void DropSeries(Task& task);
  void LogOnce(Task& task, std::string_view message, const std::string& error) const;

  const QueryFile& file_;
  const std::string server_;
  std::vector<Task> tasks_;
  Instant run_at_ = {};         // When the last run began.
  std::size_t held_bytes_ = 0;  // By the series of all tasks.
};
