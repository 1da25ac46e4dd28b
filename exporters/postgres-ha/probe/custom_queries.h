#pragma once
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "exporters/postgres-ha/probe/custom_series.h"
#include "exporters/postgres-ha/server_parameters.h"

// Runs the custom queries of one server, and keeps their results for as long as the file says.
//
// They run one at a time, and each may take all the time that the scrape has left. Those that were slow come last, so
// that a query which runs out of time loses only its own series.
class CustomQueries {
 public:
  struct Database {
    std::string name;
    bool is_master = false;  // The user has named it. A discovered one gets only the queries without `master`.
    const ServerParameters* parameters = nullptr;  // They must outlive this object.
  };
  // Returns an open session in this database. It is valid until the next call.
  using SessionSource = std::function<absl::StatusOr<Connection*>(const std::string& database)>;

  // `file` must outlive this object. `server` is its address, for the log.
  CustomQueries(const QueryFile& file, std::string server) : file_(file), server_(std::move(server)) {}

  // Runs the queries that are due. If two databases yield the same series, the first one counts.
  void Run(const std::vector<Database>& databases, const SessionSource& session_in, const Deadline& deadline);
  // Adds the series of the last run. They replace the page's metrics of the same names. Returns an error if the file is
  // broken or a query has failed.
  absl::Status AddTo(std::string_view server_label, ProbePage& out);
  // Makes every query due, because the server is another one.
  void Expire();

 private:
  // One query in one database.
  struct Task {
    std::string database;
    const CustomQuery* query = nullptr;
    const ServerParameters* parameters = nullptr;
    std::unique_ptr<CustomSeries> series = nullptr;  // Null if it has failed.
    Instant due_at = {};
    Duration slow_time = {};  // What its last run took, if that was long.
    Instant cut_off_at = {};  // If its last run has used up the scrape's time. Such queries take turns at the very end.
    bool is_logged = false;   // Its present problem is.
  };

  void SetDatabases(const std::vector<Database>& databases);
  void Record(Task& task, absl::StatusOr<Rows> result, Instant begin);
  void LogOnce(Task& task, std::string_view message, const std::string& error) const;

  const QueryFile& file_;
  const std::string server_;
  std::vector<Task> tasks_;
};
