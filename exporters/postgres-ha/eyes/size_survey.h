#pragma once
#include <optional>
#include <string>
#include <vector>

#include "exporters/postgres-ha/evidence.h"
#include "exporters/postgres-ha/eyes/connection.h"

// Measures how much data a server holds, with the rights of any role.
//
// The server has to stat each file, and the polls share the session. So each step covers only a few databases and has a
// time limit, and a survey that covers many databases is repeated less often. A database that cannot be measured is
// listed without its size, and is tried again after pauses that double up to four minutes.
class SizeSurvey {
 public:
  // With the `empty_bytes` of another survey, one of kOwnDatabase measures nothing else.
  explicit SizeSurvey(Duration time_limit, DataSize::Extent extent = DataSize::Extent::kAll,
                      std::optional<double> empty_bytes = std::nullopt);

  // `server` is the result of ServerOf(). The survey of another server begins at once. It is repeated less often while
  // the WAL position stays the same, because only a change of the files themselves can then alter the size.
  bool IsDue(const std::string& server, Instant now, std::optional<long long> position = std::nullopt);
  // The statements of the next step. They are one group, and are valid until the next call. With `doubts_rows`, a
  // further one measures DatabaseSize::unanalysed_bytes, and may fail by itself.
  std::vector<Statement> NextStep(bool doubts_rows = false);
  // Takes the responses to those statements. Returns the size once the survey is over.
  std::optional<DataSize> RecordStep(std::span<const absl::StatusOr<Rows>> responses, Instant now);
  // The same for the response that has the sizes, or the error of the connection.
  std::optional<DataSize> Record(const absl::StatusOr<Rows>& response, Instant now,
                                 std::optional<double> unanalysed_bytes = std::nullopt);
  // Whether it takes too long to report a loss in time. The exporter's own database then needs a survey of its own.
  bool is_rare() const;

 private:
  struct Failure {
    absl::Status error;
    std::optional<long long> oid = {};  // It is known once the name has been read.
  };
  std::optional<DataSize> RecordFailure(const absl::Status& error, Instant now);
  DataSize Finish(Instant now);

  const std::string set_limit_;
  const DataSize::Extent extent_;
  const std::optional<double> empty_bytes_;
  std::string query_, server_;
  Duration pause_{};
  Instant due_ = Instant::min();
  std::optional<long long> position_;
  Instant written_{};  // When that last changed.
  // Until `retry_at_`, each step covers one database, and those that have failed are only listed.
  Instant retry_at_ = Instant::min();
  int step_;
  std::map<long long, Failure> failed_;  // By the OID of the preceding database.
  int failures_ = 0;                     // Retries in a row that have failed.
  bool is_under_way_ = false;
  long long last_oid_ = 0;
  DataSize size_;  // So far, and with the catalogs.
};

// Measures the database of an open session, in one round trip and within two seconds.
absl::StatusOr<SizeLook> MeasureDatabase(Connection& connection, const Deadline& deadline,
                                         std::optional<double> empty_bytes = std::nullopt, bool doubts_rows = false);
