#include "exporters/postgres-ha/eyes/size_survey.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"

namespace {

constexpr int kDatabasesPerStep = 10;
constexpr Duration kShortestPause = std::chrono::seconds(15), kPausePerDatabase = std::chrono::seconds(3);
// An idle server is measured every two minutes, because only a change of its files can then alter the size.
constexpr Duration kFurtherPauseWithoutWrites = std::chrono::seconds(105);
// Only further surveys show that a restore has stopped, and the count of rows follows a write with a delay.
constexpr Duration kIdleAfter = std::chrono::minutes(4);
constexpr int kMostDoublings = 9;
// An empty database exceeds template0 by its cache of the catalogs, and by the statistics on them.
constexpr double kSurplusOfEmptyBytes = 256 << 10;
constexpr std::size_t kSizeColumns = 10;
constexpr Duration kLongestMeasurement = std::chrono::seconds(2);  // DROP DATABASE waits for five.

constexpr Statement kServerStart = {"server_start", "select extract(epoch from pg_catalog.pg_postmaster_start_time())"};

// An index takes a page even if its table is empty. A crash resets the count of live rows, while reltuples may be old.
// It also empties the unlogged tables, so those do not count. Neither do the rows of an extension, such as the 8,500 of
// PostGIS. Nothing here locks a table.
constexpr char kSizesQuery[] =
    "select oid, datname, case when has_database_privilege(oid, 'connect') or pg_has_role('pg_read_all_stats', 'usage')"
    " then pg_database_size(oid) - 8192 * coalesce(indexes, 0) end, tables, tuples, 8192 * indexes,"
    " pg_stat_get_db_tuples_inserted(oid) > pg_stat_get_db_tuples_deleted(oid), datistemplate, oldest, newest"
    " from (select oid, datname, datistemplate from pg_catalog.pg_database"
    "   where oid > '%d' and (%s) order by oid limit %d) as step"
    " left join lateral (select count(*) filter (where relkind = 'i') as indexes,"
    "   count(*) filter (where relkind = 'r') as tables,"
    "   array_to_string((array_agg(oid order by oid) filter (where relkind = 'r'))[1:1000], ' ') as oldest,"
    "   max(oid) filter (where relkind = 'r') as newest,"
    "   coalesce(sum(greatest(reltuples, pg_stat_get_live_tuples(oid))) filter (where relkind = 'r' and oid not in"
    "     (select objid from pg_catalog.pg_depend where refclassid = 'pg_catalog.pg_extension'::regclass"
    "       and classid = 'pg_catalog.pg_class'::regclass)), 0) as tuples"
    "   from pg_catalog.pg_class where datname = current_database() and oid >= 16384 and relpersistence = 'p')"
    " as own on datname = current_database() order by oid";

// The databases that initdb creates are never half copied or half dropped, and the smallest has only the catalogs.
double EmptyBytesOf(const std::map<std::string, DatabaseSize>& databases) {
  std::vector<std::pair<bool, double>> sizes;
  for (auto& [name, database] : databases)
    if (database.bytes) sizes.emplace_back(database.oid >= kFirstUserOid, *database.bytes);
  return sizes.empty() ? 0 : std::ranges::min(sizes).second + kSurplusOfEmptyBytes;
}

}  // namespace

SizeSurvey::SizeSurvey(Duration time_limit, DataSize::Extent extent)
    : set_limit_(absl::StrFormat("select set_config('statement_timeout', '%.0f', true)", 1000 * Seconds(time_limit))),
      extent_(extent) {}

bool SizeSurvey::is_rare() const { return pause_ > 3 * kShortestPause / 2; }

bool SizeSurvey::IsDue(const std::string& server, Instant now, std::optional<long long> position) {
  if (std::exchange(server_, server) != server) {
    Finish(true, now);
    due_ = now;
    position_.reset();
  }
  const bool is_under_way = last_oid_ != 0;
  if (is_under_way) return true;
  if (!position || std::exchange(position_, position) != position) written_ = now;
  const bool is_idle = failures_ == 0 && now - written_ > kIdleAfter;
  return now >= (is_idle ? due_ + kFurtherPauseWithoutWrites : due_);
}

std::vector<Statement> SizeSurvey::NextStep() {
  const char* which = extent_ == DataSize::Extent::kAll ? "true" : "oid < 16384 or datname = current_database()";
  query_ = absl::StrFormat(kSizesQuery, last_oid_, which, kDatabasesPerStep);
  return {{"size_limit", set_limit_.c_str(), false}, {"sizes", query_.c_str(), false}};
}

std::optional<DataSize> SizeSurvey::Record(const absl::StatusOr<Rows>& response, Instant now) {
  if (!response.ok()) return Finish(false, now);
  for (const Row& row : response->rows) {
    const auto oid = row.size() == kSizeColumns ? ToInteger(row[0]) : std::nullopt;
    if (oid <= last_oid_) return Finish(false, now);
    last_oid_ = *oid;
    databases_[row[1].value_or("")] = {.oid = *oid,
                                       .bytes = ToNumber(row[2]),
                                       .tables = ToNumber(row[3]),
                                       .rows = ToNumber(row[4]),
                                       .oldest_table_oids = ToIntegers(row[8].value_or("")),
                                       .newest_table_oid = ToInteger(row[9]).value_or(0),
                                       .index_bytes = ToNumber(row[5]).value_or(0),
                                       .is_used = row[6] == "t",
                                       .is_template = row[7] == "t"};
  }
  if (std::ssize(response->rows) == kDatabasesPerStep) return std::nullopt;
  return Finish(true, now);
}

DataSize SizeSurvey::Finish(bool is_complete, Instant now) {
  DataSize size{.databases = std::exchange(databases_, {}),
                .extent = is_complete ? extent_ : DataSize::Extent::kInterrupted};
  const double empty_bytes = EmptyBytesOf(size.databases);
  for (auto& [name, database] : size.databases)
    if (database.bytes) database.bytes = std::max(0.0, *database.bytes - empty_bytes);

  failures_ = is_complete ? 0 : std::min(failures_ + 1, kMostDoublings);
  pause_ = std::max(kPausePerDatabase * std::ssize(size.databases), kShortestPause * (1 << failures_));
  due_ = now + pause_;
  last_oid_ = 0;
  return size;
}

absl::StatusOr<SizeLook> MeasureDatabase(Connection& connection, const Deadline& deadline) {
  SizeSurvey survey(kLongestMeasurement / 2, DataSize::Extent::kOwnDatabase);
  // A pooler sends all statements of one group to the same server.
  std::vector<Statement> group = survey.NextStep();
  group.insert(group.begin(), kServerStart);
  const auto responses = connection.Run({group}, deadline.AtMost(kLongestMeasurement));
  if (!responses.ok()) return responses.status();
  for (const auto& response : *responses)
    if (!response.ok()) return response.status();
  const std::vector<Row>& server = responses->front()->rows;
  const auto start = server.size() == 1 && server[0].size() == 1 ? ToNumber(server[0][0]) : std::nullopt;
  const DataSize measured = survey.Record(responses->back(), Clock::now()).value_or(DataSize());
  for (auto& [name, size] : measured.databases)
    if (start && size.rows && size.bytes)
      return SizeLook{
          .start_unix_seconds = *start, .login_database = connection.database(), .name = name, .size = size};
  return absl::DataLossError("the server does not show the size of the database");
}
