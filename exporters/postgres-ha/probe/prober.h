#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "common/scrape/scrape.h"
#include "exporters/postgres-ha/eyes/connection.h"
#include "exporters/postgres-ha/probe/database_sizes.h"
#include "exporters/postgres-ha/probe/standard_series.h"
#include "exporters/postgres-ha/probe/table_statistics.h"
#include "exporters/postgres-ha/verdict/verdict.h"

// Serves /probe for one member. It has a session of its own, so that a slow statistics query never delays a poll. The
// session is opened at the first request, and only while the polls find the server up.
//
// All statistics take one round trip. A second one follows when database sizes are due.
class PostgresProber : public Prober {
 public:
  PostgresProber(std::shared_ptr<DataSetBoard> board, MemberId member, ConnectionOptions options,
                 std::vector<std::string> table_databases);
  absl::Status Probe(const Deadline& deadline, ProbePage& out) override;

 private:
  // What the polls know about the server.
  struct Polled {
    absl::Status status = {};  // An error if they find it down.
    int version = 0;
    double start_unix_seconds = 0;
    bool is_member = true;  // A server that only the state file names is not polled.
  };
  // The results of the first round trip.
  struct Results {
    double start_unix_seconds = 0;
    double server_unix_seconds = 0;
    int version = 0;
    absl::StatusOr<Rows> databases;
    std::map<const StatisticsQuery*, absl::StatusOr<Rows>> statistics;
  };

  Polled ReadPolls() const;
  absl::StatusOr<Results> Query(int version, const Deadline& deadline);
  absl::StatusOr<Results> QueryPolledServer(const Polled& polled, const Deadline& deadline);
  absl::Status AddSizes(const Results& results, const Deadline& deadline, ProbePage& out);
  absl::Status AddTables(const Deadline& deadline, ProbePage& out);
  absl::Status AddResults(const Results& results, const Deadline& deadline, ProbePage& out);

  const std::shared_ptr<DataSetBoard> board_;
  const MemberId member_;
  const std::string address_;
  const ConnectionOptions options_;
  TableStatistics tables_;
  Connection connection_;
  bool has_monitor_ = true;        // Whether the role had pg_monitor at the last request.
  double start_unix_seconds_ = 0;  // Identifies the server that `sizes_` and `tables_` describe.
  DatabaseSizes sizes_;
  double requests_ = 0;
};
