#include "exporters/postgres-ha/probe/table_statistics.h"

#include <algorithm>
#include <cmath>
#include <tuple>

#include "absl/strings/str_format.h"
#include "common/system/errors.h"
#include "exporters/postgres-ha/probe/standard_series.h"

namespace {

// It is under a minute, so that each scrape reads the tables if Prometheus scrapes once a minute.
constexpr Duration kTablesInterval = std::chrono::seconds(55);
constexpr Duration kLongestOverdue = std::chrono::minutes(4);
constexpr Duration kLongestTablesSession = std::chrono::seconds(4);

// The settings are made in each transaction, because a pooler declines them at the login. A database in SQL_ASCII
// refuses to send names that are not UTF-8, unless the client's encoding is SQL_ASCII, too. Both queries must
// end within kLongestTablesSession.
constexpr Statement kTablesSetup = {
    "tables_setup",
    "select set_config('statement_timeout', '1900ms', true), set_config('lock_timeout', '200ms', true),"
    " set_config('jit', 'off', true),"
    " case when getdatabaseencoding() = 'SQL_ASCII' then set_config('client_encoding', 'SQL_ASCII', true) end"};

// The tables of pg_stat_user_tables, those with the most rows first. The lowest OID of a user's table spares a scan of
// the catalogs. The view has partitioned tables from version 14 on.
constexpr char kChosenTables[] =
    "with t as (select oid as relid, (select nspname from pg_namespace where oid = relnamespace) as schemaname,"
    "   relname, relkind, reltoastrelid from pg_class"
    "   where oid >= 16384 and relkind in ('r', 'm', 'p') and relpersistence <> 't'"
    "   and (relkind <> 'p' or current_setting('server_version_num')::int >= 140000)"
    "   and relnamespace <> 'pg_catalog'::regnamespace"
    "   and relnamespace is distinct from to_regnamespace('information_schema')"
    "   order by pg_stat_get_live_tuples(oid) + pg_stat_get_dead_tuples(oid) desc, oid limit %d)"
    " select schemaname, relname, %s";

// The columns of pg_stat_user_tables, and then those of pg_statio_user_tables, which has no partitioned tables. A new
// session would take more than twice as long for the views themselves, because it has to load and plan both.
#define LAST(WHAT) " coalesce(floor(extract(epoch from pg_stat_get_last_" WHAT "_time(relid))), 0),"
#define OF_INDEXES(COUNTER, TABLE) " sum(pg_stat_get_" COUNTER "(indexrelid)) filter (where indrelid = " TABLE ")"
// clang-format off
constexpr char kTableCounters[] =
    "pg_stat_get_numscans(relid), pg_stat_get_tuples_returned(relid), coalesce(scans, 0),"
    " coalesce(fetched + pg_stat_get_tuples_fetched(relid), 0), pg_stat_get_tuples_inserted(relid),"
    " pg_stat_get_tuples_updated(relid), pg_stat_get_tuples_deleted(relid), pg_stat_get_tuples_hot_updated(relid),"
    " pg_stat_get_live_tuples(relid), pg_stat_get_dead_tuples(relid), pg_stat_get_mod_since_analyze(relid),"
    LAST("vacuum") LAST("autovacuum") LAST("analyze") LAST("autoanalyze")
    " pg_stat_get_vacuum_count(relid), pg_stat_get_autovacuum_count(relid), pg_stat_get_analyze_count(relid),"
    " pg_stat_get_autoanalyze_count(relid),"

    " case when relkind <> 'p' then pg_stat_get_blocks_fetched(relid) - pg_stat_get_blocks_hit(relid) end,"
    " pg_stat_get_blocks_hit(relid), coalesce(blocks - hits, 0), coalesce(hits, 0),"
    " pg_stat_get_blocks_fetched(reltoastrelid) - pg_stat_get_blocks_hit(reltoastrelid),"
    " pg_stat_get_blocks_hit(reltoastrelid), coalesce(toast_blocks - toast_hits, 0), coalesce(toast_hits, 0)"

    " from t, lateral (select"
    OF_INDEXES("numscans", "relid") " as scans," OF_INDEXES("tuples_fetched", "relid") " as fetched,"
    OF_INDEXES("blocks_fetched", "relid") " as blocks," OF_INDEXES("blocks_hit", "relid") " as hits,"
    OF_INDEXES("blocks_fetched", "reltoastrelid") " as toast_blocks,"
    OF_INDEXES("blocks_hit", "reltoastrelid") " as toast_hits"
    " from pg_index where indrelid in (relid, reltoastrelid)) as indexes";
// clang-format on
#undef OF_INDEXES
#undef LAST

// The sizes are apart and last, because only they need a lock on each table and a look at its files. They leave out a
// table that a migration has locked, and the smallest ones if time runs out.
constexpr char kTableSizes[] =
    "own, of_indexes, own + of_indexes from (select *, pg_table_size(relid) as own,"
    " pg_indexes_size(relid) as of_indexes from t"
    " where clock_timestamp() < statement_timestamp() + interval '1 s' and relid not in"
    " (select coalesce(indrelid, relation) from pg_locks join pg_database as d on d.oid = database"
    "   left join pg_index on indexrelid = relation"
    "   where datname = current_database() and relation is not null and mode = 'AccessExclusiveLock')"
    " offset 0) as measured";

// One of the results of ReadTables(), which has a column for each metric.
struct TableResult {
  const char* collector;
  std::vector<ProbeMetric> metrics;
};

constexpr std::size_t kTableSizesIndex = 2;
constexpr std::size_t kNameColumns = 2;

const std::vector<TableResult>& TableResults() {
  static const auto* const kResults = new std::vector<TableResult>{
      {.collector = "stat_user_tables",
       .metrics = {Counter("pg_stat_user_tables_seq_scan", "Sequential scans."),
                   Counter("pg_stat_user_tables_seq_tup_read", "Rows read by sequential scans."),
                   Counter("pg_stat_user_tables_idx_scan", "Index scans."),
                   Counter("pg_stat_user_tables_idx_tup_fetch", "Rows read by index scans."),
                   Counter("pg_stat_user_tables_n_tup_ins", "Inserted rows."),
                   Counter("pg_stat_user_tables_n_tup_upd", "Updated rows."),
                   Counter("pg_stat_user_tables_n_tup_del", "Deleted rows."),
                   Counter("pg_stat_user_tables_n_tup_hot_upd", "Updates that changed no index."),
                   Gauge("pg_stat_user_tables_n_live_tup", "Live rows, estimated."),
                   Gauge("pg_stat_user_tables_n_dead_tup", "Dead rows, estimated."),
                   Gauge("pg_stat_user_tables_n_mod_since_analyze", "Rows changed since the last ANALYZE, estimated."),
                   Gauge("pg_stat_user_tables_last_vacuum", "When VACUUM was last run, or 0."),
                   Gauge("pg_stat_user_tables_last_autovacuum", "When autovacuum last vacuumed the table, or 0."),
                   Gauge("pg_stat_user_tables_last_analyze", "When ANALYZE was last run, or 0."),
                   Gauge("pg_stat_user_tables_last_autoanalyze", "When autovacuum last analysed the table, or 0."),
                   Counter("pg_stat_user_tables_vacuum_count", "Runs of VACUUM."),
                   Counter("pg_stat_user_tables_autovacuum_count", "Vacuums by autovacuum."),
                   Counter("pg_stat_user_tables_analyze_count", "Runs of ANALYZE."),
                   Counter("pg_stat_user_tables_autoanalyze_count", "Analyses by autovacuum.")}},
      {.collector = "statio_user_tables",
       .metrics = {Counter("pg_statio_user_tables_heap_blocks_read", "Blocks of the table that were read."),
                   Counter("pg_statio_user_tables_heap_blocks_hit", "Blocks of the table that were cached."),
                   Counter("pg_statio_user_tables_idx_blocks_read", "Blocks of its indexes that were read."),
                   Counter("pg_statio_user_tables_idx_blocks_hit", "Blocks of its indexes that were cached."),
                   Counter("pg_statio_user_tables_toast_blocks_read", "Blocks of its TOAST table that were read."),
                   Counter("pg_statio_user_tables_toast_blocks_hit", "Blocks of its TOAST table that were cached."),
                   Counter("pg_statio_user_tables_tidx_blocks_read", "Blocks of the TOAST index that were read."),
                   Counter("pg_statio_user_tables_tidx_blocks_hit", "Blocks of the TOAST index that were cached.")}},
      {.collector = "stat_user_tables",
       .metrics = {Gauge("pg_stat_user_tables_table_size_bytes", "The size of the table."),
                   Gauge("pg_stat_user_tables_index_size_bytes", "The size of its indexes."),
                   Gauge("pg_stat_user_tables_size_bytes", "The size of the table with its indexes.")}}};
  return *kResults;
}

// Takes at most `limit` rows. Each begins with the schema and the name of its table, and may end with further values.
std::shared_ptr<const ProbeTable> ToProbeTable(std::span<const ProbeMetric> metrics,
                                               const TableStatistics::Reading& reading, const Rows& rows) {
  auto table = std::make_shared<ProbeTable>(metrics);
  for (const Row& row : rows.rows) {
    if (table->size() == reading.limit) break;
    if (row.size() < kNameColumns + metrics.size() || !row[0] || !row[1]) continue;
    const ProbeLabel labels[] = {{"datname", reading.database}, {"schemaname", *row[0]}, {"relname", *row[1]}};
    std::vector<double> values;
    values.reserve(metrics.size());
    for (std::size_t i = 0; i < metrics.size(); ++i) values.push_back(ToNumber(row[kNameColumns + i]).value_or(NAN));
    table->AddRow(labels, std::move(values));
  }
  return table;
}

// Moves the columns of pg_statio_user_tables from the rows of kTableCounters into a result of their own.
Rows SplitOffBlocks(Rows& counters) {
  const std::size_t first = kNameColumns + TableResults().front().metrics.size();
  Rows blocks;
  for (Row& row : counters.rows) {
    if (row.size() <= first || !row[first]) continue;
    Row& moved = blocks.rows.emplace_back(row.begin(), row.begin() + kNameColumns);
    moved.insert(moved.end(), std::move_iterator(row.begin() + std::ptrdiff_t(first)), std::move_iterator(row.end()));
  }
  return blocks;
}

absl::Status NoTimeForTables(const std::string& database) {
  return absl::ResourceExhaustedError("table_statistics: no time is left to read database '" + database +
                                      "': name fewer databases, or use \"*\" and scrape more often");
}

}  // namespace

TableStatistics::Results ReadTables(Connection& connection, const TableStatistics::Reading& reading,
                                    const std::vector<std::string>& skipped_collectors, const Deadline& deadline) {
  const auto is_skipped = [&](std::size_t result) {
    return std::ranges::count(skipped_collectors, TableResults().at(result).collector) > 0;
  };
  const std::size_t rows = reading.limit + 1;  // One row beyond the limit shows that there are more.
  const std::string counters = absl::StrFormat(kChosenTables, rows, kTableCounters);
  const std::string sizes = absl::StrFormat(kChosenTables, is_skipped(kTableSizesIndex) ? 0 : rows, kTableSizes);
  const bool has_usual_text = reading.limit == TableStatistics::kMaxTables;
  StatementGroups groups = {{kTablesSetup, {"tables", counters.c_str(), has_usual_text}}};
  if (reading.measures_sizes) groups.push_back({kTablesSetup, {"table_sizes", sizes.c_str(), has_usual_text}});

  auto answers = connection.Run(groups, deadline.AtMost(kLongestTablesSession));
  if (!answers.ok()) return answers;
  absl::StatusOr<Rows>& counted = answers->at(1);
  absl::StatusOr<Rows> blocks = counted.ok() ? absl::StatusOr<Rows>(SplitOffBlocks(*counted)) : counted.status();
  Responses results;
  results.push_back(std::move(counted));
  results.push_back(std::move(blocks));
  if (reading.measures_sizes) results.push_back(std::move(answers->back()));
  for (std::size_t i = 0; i < results.size(); ++i)
    if (is_skipped(i)) results[i] = Rows();
  return results;
}

absl::Status TableStatistics::SetDatabases(const Rows& list, Instant now) {
  const auto is_wanted = [&](const std::string& name) { return std::ranges::count(wanted_, name) > 0; };
  std::map<std::string, Database> listed;
  for (auto& row : list.rows) {
    const std::string name = row.at(0).value_or("");
    if (!is_wanted(name) && !is_wanted("*")) continue;
    listed.insert(databases_.extract(name));
    listed.try_emplace(name, Database{.wanted = is_wanted(name) ? Wanted::kByName : Wanted::kByPattern, .due_at = now});
  }
  databases_ = std::move(listed);
  for (auto& name : wanted_)
    if (name != "*" && !databases_.contains(name))
      return absl::NotFoundError("table_statistics: the exporter cannot connect to a database '" + name + "'");
  return absl::OkStatus();
}

void TableStatistics::Hasten(const std::function<bool(const std::string&)>& is_urgent, Instant now) {
  for (auto& [name, database] : databases_)
    if (is_urgent(name)) database.due_at = std::min(database.due_at, now);
}

std::optional<TableStatistics::Reading> TableStatistics::Due(Wanted wanted, Instant now) const {
  const auto is_due = [&](const Database& database) {
    return database.wanted == wanted && database.read_at < now && (wanted == Wanted::kByName || database.due_at <= now);
  };
  const auto next = std::ranges::min_element(databases_, {}, [&](auto& item) {
    const auto& [name, database] = item;
    return std::tuple(!is_due(database), name != first_,
                      wanted == Wanted::kByName ? database.read_at : database.due_at);
  });
  if (next == databases_.end() || !is_due(next->second)) return std::nullopt;
  // A database gets what the others leave, and at least an even share. One that took more returns it at its next turn.
  std::size_t of_others = 0;
  for (auto& [name, database] : databases_)
    if (name != next->first) of_others += database.tables;
  return Reading{.database = next->first,
                 .limit = std::max(kMaxTables / databases_.size(), kMaxTables - std::min(of_others, kMaxTables)),
                 .measures_sizes = next->second.due_at <= now};
}

void TableStatistics::Record(const Reading& reading, const Results& results, Instant now) {
  Database& database = databases_.at(reading.database);
  Database read{.wanted = database.wanted, .read_at = now, .due_at = database.due_at, .status = results.status()};
  if (!reading.measures_sizes) {
    read.sizes = database.sizes;
    read.sizes_status = database.sizes_status;
  }
  for (std::size_t i = 0; results.ok() && i < results->size(); ++i) {
    const absl::StatusOr<Rows>& rows = results->at(i);
    (i == kTableSizesIndex ? read.sizes_status : read.status).Update(rows.status());
    if (!rows.ok()) continue;
    std::span<const ProbeMetric> metrics = TableResults().at(i).metrics;
    if (i == kTableSizesIndex && !has_total_size_) metrics = metrics.first(metrics.size() - 1);
    const auto table = ToProbeTable(metrics, reading, *rows);
    (i == kTableSizesIndex ? read.sizes : read.counters.emplace_back()) = table;
    read.tables = std::max(read.tables, table->size());
    read.has_more_tables = read.has_more_tables || rows->rows.size() > reading.limit;
  }
  // A passing error must not hide the series for a minute, and a lasting one must not burden the server.
  const bool is_first_failure = read.has_failed() && !database.has_failed();
  const bool awaits_login = !results.ok() && database.wanted == Wanted::kByName;
  if (reading.measures_sizes && !is_first_failure && !awaits_login) read.due_at = now + kTablesInterval;
  database = std::move(read);
}

bool TableStatistics::Database::HasExpired(Instant now) const {
  return wanted == Wanted::kByName ? read_at < now : now - due_at > kLongestOverdue;
}

absl::Status TableStatistics::AddTo(ProbePage& out, Instant now) const {
  absl::Status first_error;
  for (auto& [name, database] : databases_) {
    if (database.wanted == Wanted::kByName && database.HasExpired(now)) first_error.Update(NoTimeForTables(name));
    for (const absl::Status& status : {database.status, database.sizes_status})
      if (!status.ok()) first_error.Update(Named(name, status));
    if (database.HasExpired(now)) continue;
    for (auto& table : database.counters) out.AddTable(table);
    if (database.sizes != nullptr) out.AddTable(database.sizes);
  }
  return first_error;
}

absl::Status TableStatistics::CheckLimits(Instant now) const {
  for (auto& [name, database] : databases_) {
    if (database.has_more_tables)
      return absl::ResourceExhaustedError("table_statistics: the server has more than " + std::to_string(kMaxTables) +
                                          " tables, so the smallest of database '" + name + "' are left out");
    if (database.wanted == Wanted::kByPattern && database.HasExpired(now)) return NoTimeForTables(name);
  }
  return absl::OkStatus();
}
