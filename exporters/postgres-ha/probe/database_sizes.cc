#include "exporters/postgres-ha/probe/database_sizes.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "common/system/errors.h"

namespace {

constexpr ProbeMetric kDatabaseSize{"pg_database_size_bytes", ProbeType::kGauge,
                                    "Size of the database's files. It is measured at most once a minute."};

constexpr Duration kSizeInterval = std::chrono::minutes(1);
constexpr Duration kSizeIntervalAfterTimeout = std::chrono::minutes(10);
constexpr Duration kSizeLifetime = std::chrono::minutes(15);
constexpr double kSizeBudgetSeconds = 1;

}  // namespace

void DatabaseSizes::SetDatabases(const Rows& list) {
  std::map<long long, Database> listed;
  for (const Row& row : list.rows) {
    const auto oid = row.size() == 2 ? ToInteger(row[0]) : std::nullopt;
    if (!oid) continue;
    listed.insert(databases_.extract(*oid));
    listed[*oid].name = row[1].value_or("");
  }
  databases_ = std::move(listed);
}

std::vector<DatabaseSizes::Query> DatabaseSizes::DueQueries(Instant now, double server_unix_seconds) const {
  std::vector<Query> due;
  for (auto& [oid, database] : databases_) {
    if (database.due_at > now) continue;
    due.push_back({oid, absl::StrFormat("select pg_database_size(oid) from pg_database"
                                        " where oid = '%d' and statement_timestamp() < to_timestamp(%.3f)",
                                        oid, server_unix_seconds + kSizeBudgetSeconds)});
  }
  std::ranges::stable_sort(due, {}, [&](const Query& query) { return databases_.at(query.oid).due_at; });
  return due;
}

void DatabaseSizes::Record(const Query& query, const absl::StatusOr<Rows>& result, Instant now) {
  const bool skipped = result.ok() && result->rows.empty();
  if (skipped) return;
  Database& database = databases_.at(query.oid);
  // A passing error must not hide the size for long, and a lasting one must not burden the server.
  const bool is_first_failure = !result.ok() && database.status.ok();
  const bool is_slow = absl::IsDeadlineExceeded(result.status()) && !HasMetLock(result.status());
  database.status = result.status();
  database.bytes = result.ok() && result->rows[0].size() == 1 ? ToNumber(result->rows[0][0]) : std::nullopt;
  database.measured_at = now;
  database.due_at = is_first_failure ? now : now + (is_slow ? kSizeIntervalAfterTimeout : kSizeInterval);
}

absl::Status DatabaseSizes::AddTo(ProbePage& out, Instant now) const {
  absl::Status first_error;
  for (auto& [oid, database] : databases_) {
    if (database.bytes && now - database.measured_at < kSizeLifetime)
      out.Add(kDatabaseSize, {{"datname", database.name}}, *database.bytes);
    if (!database.status.ok()) first_error.Update(Named(database.name, database.status));
  }
  return first_error;
}
