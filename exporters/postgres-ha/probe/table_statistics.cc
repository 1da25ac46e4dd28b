#include "exporters/postgres-ha/probe/table_statistics.h"

#include <algorithm>
#include <cmath>
#include <tuple>

#include "common/system/errors.h"
#include "exporters/postgres-ha/probe/standard_series.h"

namespace {

// It is under a minute, so that each scrape reads the tables if Prometheus scrapes once a minute.
constexpr Duration kTablesInterval = std::chrono::seconds(55);
constexpr Duration kLongestOverdue = std::chrono::minutes(4);
constexpr Duration kLongestTablesSession = std::chrono::seconds(4);

// The settings are made in each transaction, because a pooler declines them at the login. A database in SQL_ASCII
// refuses to send names that are not UTF-8, unless the client's encoding is SQL_ASCII, too.
constexpr Statement kTablesSetup = {
    "tables_setup",
    "select set_config('statement_timeout', '1300ms', true), set_config('lock_timeout', '200ms', true),"
    " set_config('jit', 'off', true),"
    " case when getdatabaseencoding() = 'SQL_ASCII' then set_config('client_encoding', 'SQL_ASCII', true) end"};

struct TableQuery {
  const char* collector;  // Its view has the same name, after "pg_".
  Statement columns;  // The rest of a query that has chosen rows of the view as `t`, with one column for each metric.
  std::vector<ProbeMetric> metrics;
};

constexpr std::size_t kTableSizesIndex = 2;

// The sizes are apart and last, because only they need a lock on each table and a look at its files. They leave out a
// table that a migration has locked, and the smallest ones if time runs out.
const std::vector<TableQuery>& TableQueries() {
  static const auto* const kQueries = new std::vector<TableQuery>{
      {.collector = "stat_user_tables",
       .columns = {"tables",
                   "seq_scan, seq_tup_read, coalesce(idx_scan, 0), coalesce(idx_tup_fetch, 0), n_tup_ins, n_tup_upd,"
                   " n_tup_del, n_tup_hot_upd, n_live_tup, n_dead_tup, n_mod_since_analyze,"
                   " coalesce(floor(extract(epoch from last_vacuum)), 0),"
                   " coalesce(floor(extract(epoch from last_autovacuum)), 0),"
                   " coalesce(floor(extract(epoch from last_analyze)), 0),"
                   " coalesce(floor(extract(epoch from last_autoanalyze)), 0),"
                   " vacuum_count, autovacuum_count, analyze_count, autoanalyze_count from t"},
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
       .columns = {"table_blocks",
                   "heap_blks_read, heap_blks_hit, coalesce(idx_blks_read, 0), coalesce(idx_blks_hit, 0),"
                   " coalesce(toast_blks_read, 0), coalesce(toast_blks_hit, 0), coalesce(tidx_blks_read, 0),"
                   " coalesce(tidx_blks_hit, 0) from t"},
       .metrics = {Counter("pg_statio_user_tables_heap_blocks_read", "Blocks of the table that were read."),
                   Counter("pg_statio_user_tables_heap_blocks_hit", "Blocks of the table that were cached."),
                   Counter("pg_statio_user_tables_idx_blocks_read", "Blocks of its indexes that were read."),
                   Counter("pg_statio_user_tables_idx_blocks_hit", "Blocks of its indexes that were cached."),
                   Counter("pg_statio_user_tables_toast_blocks_read", "Blocks of its TOAST table that were read."),
                   Counter("pg_statio_user_tables_toast_blocks_hit", "Blocks of its TOAST table that were cached."),
                   Counter("pg_statio_user_tables_tidx_blocks_read", "Blocks of the TOAST index that were read."),
                   Counter("pg_statio_user_tables_tidx_blocks_hit", "Blocks of the TOAST index that were cached.")}},
      {.collector = "stat_user_tables",
       .columns = {"table_sizes",
                   "own, of_indexes, own + of_indexes from (select *, pg_table_size(relid) as own,"
                   " pg_indexes_size(relid) as of_indexes from t"
                   " where clock_timestamp() < statement_timestamp() + interval '1 s' and relid not in"
                   " (select coalesce(indrelid, relation) from pg_locks join pg_database as d on d.oid = database"
                   "   left join pg_index on indexrelid = relation"
                   "   where datname = current_database() and relation is not null and mode = 'AccessExclusiveLock')"
                   " offset 0) as measured"},
       .metrics = {Gauge("pg_stat_user_tables_table_size_bytes", "The size of the table."),
                   Gauge("pg_stat_user_tables_index_size_bytes", "The size of its indexes."),
                   Gauge("pg_stat_user_tables_size_bytes", "The size of the table with its indexes.")}}};
  return *kQueries;
}

// Takes at most `limit` rows. Each begins with the schema and the name of its table, and may end with further values.
std::shared_ptr<const ProbeTable> ToProbeTable(std::span<const ProbeMetric> metrics,
                                               const TableStatistics::Reading& reading, const Rows& rows) {
  auto table = std::make_shared<ProbeTable>(metrics);
  for (const Row& row : rows.rows) {
    if (table->size() == reading.limit) break;
    if (row.size() < 2 + metrics.size() || !row[0] || !row[1]) continue;
    const ProbeLabel labels[] = {{"datname", reading.database}, {"schemaname", *row[0]}, {"relname", *row[1]}};
    std::vector<double> values;
    values.reserve(metrics.size());
    for (std::size_t i = 2; i < 2 + metrics.size(); ++i) values.push_back(ToNumber(row[i]).value_or(NAN));
    table->AddRow(labels, std::move(values));
  }
  return table;
}

absl::Status NoTimeForTables(const std::string& database) {
  return absl::ResourceExhaustedError("table_statistics: no time is left to read database '" + database +
                                      "': name fewer databases, or use \"*\" and scrape more often");
}

}  // namespace

TableStatistics::Results ReadTables(Connection& connection, const TableStatistics::Reading& reading,
                                    const std::vector<std::string>& skipped_collectors, const Deadline& deadline) {
  std::vector<std::string> texts;
  // One row beyond the limit shows that there are more. The lowest OID of a user's table spares a scan of the catalogs.
  for (auto& query : TableQueries()) {
    const std::size_t rows = std::ranges::count(skipped_collectors, query.collector) > 0 ? 0 : reading.limit + 1;
    texts.push_back(std::string("with t as (select * from pg_") + query.collector +
                    " where relid >= 16384 and schemaname !~ '^pg_temp_'"
                    " order by pg_stat_get_live_tuples(relid) + pg_stat_get_dead_tuples(relid) desc, relid limit " +
                    std::to_string(rows) + ") select schemaname, relname, " + query.columns.text);
  }
  if (!reading.measures_sizes) texts.resize(kTableSizesIndex);
  const bool has_usual_text = reading.limit == TableStatistics::kMaxTables;
  StatementGroups groups;
  for (std::size_t i = 0; i < texts.size(); ++i)
    groups.push_back({kTablesSetup, {TableQueries()[i].columns.name, texts[i].c_str(), has_usual_text}});

  auto answers = connection.Run(groups, deadline.AtMost(kLongestTablesSession));
  if (!answers.ok()) return answers;
  Responses results;
  for (std::size_t i = 1; i < answers->size(); i += 2) results.push_back(std::move(answers->at(i)));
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
    std::span<const ProbeMetric> metrics = TableQueries().at(i).metrics;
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
