#include "exporters/postgres-ha/eyes/row_counter.h"

#include "exporters/postgres-ha/eyes/size_survey.h"

void RowCounter::Count(DataSetBoard& board, Connection& connection, const Deadline& deadline) {
  constexpr Duration kPauseAfterFailure = std::chrono::minutes(1);
  const Instant begin = Clock::now();
  if (begin < retry_at_ || !connection.open() || connection.answer() != Answer::kAnswered) return;
  if (!board.With([&](const DataSet& set) { return set.data().IsCountDue(connection.database(), begin); })) return;
  auto measured = MeasureDatabase(connection, deadline);
  if (measured.ok())
    board.Post({{"rows", begin, Clock::now()}, {}, *std::move(measured)});
  else
    retry_at_ = begin + kPauseAfterFailure;
}
