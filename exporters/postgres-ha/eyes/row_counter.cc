#include "exporters/postgres-ha/eyes/row_counter.h"

#include "exporters/postgres-ha/eyes/size_survey.h"

void PostFailedCount(const std::string& database, const absl::Status& failure, DataSetBoard& board) {
  const Instant now = Clock::now();
  board.Post({{"rows", now, now}, {}, SizeLook{.login_database = database, .error = ErrorOf(failure)}});
}

absl::Status CountRowsOf(Connection& connection, DataSetBoard& board, const Deadline& deadline) {
  const Instant begin = Clock::now();
  const auto [empty_bytes, doubts_rows] = board.With([&](const DataSet& set) {
    return std::pair(set.data().empty_bytes(), set.data().DoubtsRows(connection.database()));
  });
  const absl::StatusOr<SizeLook> measured = MeasureDatabase(connection, deadline, empty_bytes, doubts_rows);
  if (measured.ok())
    board.Post({{"rows", begin, Clock::now()}, {}, *measured});
  else
    PostFailedCount(connection.database(), measured.status(), board);
  return measured.status();
}

std::string RowCounter::Count(DataSetBoard& board, Connection& connection, const Deadline& deadline,
                              Duration early_by) {
  constexpr Duration kPauseAfterFailure = std::chrono::minutes(1);
  const Instant begin = Clock::now();
  if (begin < retry_at_ || !connection.open() || connection.answer() != Answer::kAnswered) return "";
  const auto is_due = [&](const DataSet& set) {
    return set.data().IsCountDue(connection.database(), begin + early_by);
  };
  if (!board.With(is_due)) return "";
  const absl::Status status = CountRowsOf(connection, board, deadline);
  // Only further counts show whether the damage lasts.
  if (IsDamage(status)) return ErrorOf(status);
  if (!status.ok()) retry_at_ = begin + kPauseAfterFailure;
  return "";
}
