#include "exporters/postgres-ha/eyes/size_survey.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "absl/strings/str_format.h"

namespace {

constexpr int kDatabasesPerStep = 10;
constexpr Duration kShortestPause = std::chrono::seconds(15), kPausePerDatabase = std::chrono::seconds(3);
// An idle server is measured every two minutes, because only a change of its files can then alter the size.
constexpr Duration kFurtherPauseWithoutWrites = std::chrono::seconds(105);
// Only further surveys show that a restore has stopped, and the count of rows follows a write with a delay.
constexpr Duration kIdleAfter = std::chrono::minutes(4);
constexpr int kMostDoublings = 4;
// An empty database exceeds template0 by its cache of the catalogs, and by the statistics on them.
constexpr double kSurplusOfEmptyBytes = 256 << 10;
constexpr std::size_t kSizeColumns = 11;
constexpr Duration kLongestMeasurement = std::chrono::seconds(2);  // DROP DATABASE waits for five.

constexpr Statement kServerStart = {"server_start", "select extract(epoch from pg_catalog.pg_postmaster_start_time())"};

// An index or a sequence takes a page even if its table is empty. A crash resets the count of live rows, while
// reltuples may be old. It also empties the unlogged tables, so those do not count. Neither do the rows of an
// extension, such as the 8,500 of PostGIS. Nothing here locks a table.
constexpr char kSizesQuery[] =
    "select oid, datname, case when has_database_privilege(oid, 'connect') or pg_has_role('pg_read_all_stats', 'usage')"
    " then pg_database_size(oid) - 8192 * coalesce(indexes, 0) end, tables, tuples, 8192 * indexes,"
    " pg_stat_get_db_tuples_inserted(oid) > pg_stat_get_db_tuples_deleted(oid), datistemplate, oldest, newest,"
    " case when tables is not null then pg_stat_get_db_tuples_inserted(oid) end"
    " from (select oid, datname, datistemplate from pg_catalog.pg_database"
    "   where oid > '%d' and (%s) order by oid limit %d) as step"
    " left join lateral (select count(*) filter (where relkind in ('i', 'S')) as indexes,"
    "   count(*) filter (where relkind = 'r') as tables,"
    "   array_to_string((array_agg(oid order by oid) filter (where relkind = 'r'))[1:1000], ' ') as oldest,"
    "   max(oid) filter (where relkind = 'r') as newest,"
    "   coalesce(sum(greatest(reltuples, pg_stat_get_live_tuples(oid))) filter (where relkind = 'r' and oid not in"
    "     (select objid from pg_catalog.pg_depend where refclassid = 'pg_catalog.pg_extension'::regclass"
    "       and classid = 'pg_catalog.pg_class'::regclass)), 0) as tuples"
    "   from pg_catalog.pg_class where datname = current_database() and oid >= 16384 and relpersistence = 'p')"
    " as own on datname = current_database() order by oid";

// The same columns for the next database, without touching its files or its catalogs.
constexpr char kNameQuery[] =
    "select oid, datname, null, null, null, null, false, datistemplate, null, null, null from pg_catalog.pg_database"
    " where oid > '%d' and (%s) order by oid limit 1";

// An empty table may have a page, and so may the index of its TOAST table. Measuring a table would wait for its lock,
// so a locked one that was never analysed may have any size.
constexpr Statement kUnanalysedBytes = {
    "unanalysed_bytes",
    "select coalesce(sum(greatest(0, case when is_locked then pg_database_size(current_database())"
    "   when relpages = 0 then pg_table_size(oid) - 2 * 8192"
    "   else pg_relation_size(oid) - 8192 * relpages::bigint end)), 0)"
    " from (select oid, relpages, oid in (select relation from pg_catalog.pg_lock_status()"
    "     where mode = 'AccessExclusiveLock' and relation is not null) as is_locked"
    "   from pg_catalog.pg_class where relkind = 'r' and oid >= 16384 and relpersistence = 'p'"
    "   order by relpages limit 1000) as tables where relpages = 0 or not is_locked",
    false};

std::optional<double> OnlyNumberOf(const absl::StatusOr<Rows>& response) {
  const bool is_one = response.ok() && response->rows.size() == 1 && response->rows[0].size() == 1;
  return is_one ? ToNumber(response->rows[0][0]) : std::nullopt;
}

// The databases that initdb creates are never half copied or half dropped, and the smallest has only the catalogs.
double EmptyBytesOf(const std::map<std::string, DatabaseSize>& databases) {
  std::vector<std::pair<bool, double>> sizes;
  for (auto& [name, database] : databases)
    if (database.bytes) sizes.emplace_back(database.oid >= kFirstUserOid, *database.bytes);
  return sizes.empty() ? 0 : std::ranges::min(sizes).second + kSurplusOfEmptyBytes;
}

}  // namespace

SizeSurvey::SizeSurvey(Duration time_limit, DataSize::Extent extent, std::optional<double> empty_bytes)
    : set_limit_(absl::StrFormat("select set_config('statement_timeout', '%.0f', true)", 1000 * Seconds(time_limit))),
      extent_(extent),
      empty_bytes_(empty_bytes),
      step_(kDatabasesPerStep),
      size_{.extent = extent} {}

bool SizeSurvey::is_rare() const { return pause_ > 3 * kShortestPause / 2; }

bool SizeSurvey::IsDue(const std::string& server, Instant now, std::optional<long long> position) {
  if (std::exchange(server_, server) != server) {
    Finish(now);
    due_ = retry_at_ = now;
    position_.reset();
    failures_ = 0;
  }
  if (is_under_way_) return true;
  if (now >= retry_at_) {
    step_ = kDatabasesPerStep;
    failed_.clear();
  }
  if (!position || std::exchange(position_, position) != position) written_ = now;
  const bool is_idle = failures_ == 0 && now - written_ > kIdleAfter;
  return now >= (is_idle ? due_ + kFurtherPauseWithoutWrites : due_);
}

std::vector<Statement> SizeSurvey::NextStep(bool doubts_rows) {
  const char* own = empty_bytes_ ? "datname = current_database()" : "oid < 16384 or datname = current_database()";
  const char* which = extent_ == DataSize::Extent::kAll ? "true" : own;
  query_ = failed_.contains(last_oid_) ? absl::StrFormat(kNameQuery, last_oid_, which)
                                       : absl::StrFormat(kSizesQuery, last_oid_, which, step_);
  std::vector<Statement> step = {{"size_limit", set_limit_.c_str(), false}, {"sizes", query_.c_str(), false}};
  if (doubts_rows) step.push_back(kUnanalysedBytes);
  return step;
}

std::optional<DataSize> SizeSurvey::RecordStep(std::span<const absl::StatusOr<Rows>> responses, Instant now) {
  if (responses.size() <= 2) return Record(responses[1], now, std::nullopt);
  // Tables that could not be measured may hold all the data.
  return Record(responses[1], now, OnlyNumberOf(responses[2]).value_or(std::numeric_limits<double>::infinity()));
}

// A failed step is repeated for one database at a time, and then for only the name of the one that fails.
std::optional<DataSize> SizeSurvey::RecordFailure(const absl::Status& error, Instant now) {
  if (now >= retry_at_) {
    failures_ = std::min(failures_ + 1, kMostDoublings);
    retry_at_ = now + kShortestPause * (1 << failures_);
  }
  if (std::exchange(step_, 1) > 1 || failed_.try_emplace(last_oid_, Failure{.error = error}).second)
    return std::nullopt;
  size_.extent = DataSize::Extent::kInterrupted;
  size_.errors[""] = ErrorOf(error);
  DataSize size = Finish(now);
  due_ = std::max(due_, retry_at_);
  return size;
}

std::optional<DataSize> SizeSurvey::Record(const absl::StatusOr<Rows>& response, Instant now,
                                           std::optional<double> unanalysed_bytes) {
  is_under_way_ = true;
  if (!response.ok()) return RecordFailure(response.status(), now);
  const auto failure = failed_.find(last_oid_);
  for (const Row& row : response->rows) {
    const auto oid = row.size() == kSizeColumns ? ToInteger(row[0]) : std::nullopt;
    if (oid <= last_oid_) return RecordFailure(absl::DataLossError("a result of an unexpected shape"), now);
    // The database that failed may have been dropped since, and then the next one must be measured.
    if (failure != failed_.end() && failure->second.oid.value_or(*oid) != *oid) {
      failed_.erase(failure);
      return std::nullopt;
    }
    last_oid_ = *oid;
    const std::string name = row[1].value_or("");
    DatabaseSize& database = size_.databases[name] = {.oid = *oid,
                                                      .bytes = ToNumber(row[2]),
                                                      .tables = ToNumber(row[3]),
                                                      .rows = ToNumber(row[4]),
                                                      .oldest_table_oids = ToIntegers(row[8].value_or("")),
                                                      .newest_table_oid = ToInteger(row[9]).value_or(0),
                                                      .index_bytes = ToNumber(row[5]).value_or(0),
                                                      .is_used = row[6] == "t",
                                                      .is_template = row[7] == "t",
                                                      .inserted_rows = ToNumber(row[10])};
    if (database.rows) database.unanalysed_bytes = std::min(unanalysed_bytes, database.bytes);
    if (failure == failed_.end()) continue;
    failure->second.oid = *oid;
    size_.errors[name] = ErrorOf(failure->second.error);
    database.is_too_large = *oid >= kFirstUserOid && absl::IsDeadlineExceeded(failure->second.error);
  }
  if (std::ssize(response->rows) == step_) return std::nullopt;
  if (step_ == kDatabasesPerStep) failures_ = 0;
  return Finish(now);
}

DataSize SizeSurvey::Finish(Instant now) {
  DataSize size = std::exchange(size_, {.extent = extent_});
  const double empty_bytes = empty_bytes_.value_or(EmptyBytesOf(size.databases));
  const auto is_of_initdb = [](auto& item) { return item.second.oid < kFirstUserOid && item.second.bytes; };
  if (size.errors.empty() && std::ranges::any_of(size.databases, is_of_initdb)) size.empty_bytes = empty_bytes;
  // Without the size of an empty database, the smallest of the others would seem to be empty.
  const auto is_unmeasured_template = [&](auto& item) {
    return item.second.oid < kFirstUserOid && item.second.is_template && size.errors.contains(item.first);
  };
  const auto unmeasured = std::ranges::find_if(size.databases, is_unmeasured_template);
  if (unmeasured != size.databases.end()) size.errors.try_emplace("", size.errors.at(unmeasured->first));
  for (auto& [name, database] : size.databases) {
    if (unmeasured != size.databases.end()) database.bytes.reset();
    if (database.bytes) database.bytes = std::max(0.0, *database.bytes - empty_bytes);
  }

  pause_ = std::max(kPausePerDatabase * std::ssize(size.databases), kShortestPause);
  due_ = now + pause_;
  last_oid_ = 0;
  is_under_way_ = false;
  return size;
}

absl::StatusOr<SizeLook> MeasureDatabase(Connection& connection, const Deadline& deadline,
                                         std::optional<double> empty_bytes, bool doubts_rows) {
  SizeSurvey survey(kLongestMeasurement / 2, DataSize::Extent::kOwnDatabase, empty_bytes);
  // A pooler sends all statements of one group to the same server.
  std::vector<Statement> group = survey.NextStep(doubts_rows);
  group.insert(group.begin(), kServerStart);
  const auto responses = connection.Run({group}, deadline.AtMost(kLongestMeasurement));
  if (!responses.ok()) return responses.status();
  const auto essential = std::span(*responses).first(responses->size() - (doubts_rows ? 1 : 0));
  if (absl::Status error = FirstErrorOf(essential); !error.ok()) return error;
  const auto start = OnlyNumberOf(responses->front());
  const DataSize measured = survey.RecordStep(std::span(*responses).subspan(1), Clock::now()).value_or(DataSize());
  for (auto& [name, size] : measured.databases)
    if (start && size.rows && size.bytes)
      return SizeLook{
          .start_unix_seconds = *start, .login_database = connection.database(), .name = name, .size = size};
  return absl::DataLossError("the server does not show the size of the database");
}
