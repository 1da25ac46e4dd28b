#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "common/scrape/probe_page.h"
#include "exporters/postgres-ha/eyes/connection.h"

// The statistics of one server, under the names, types and labels of postgres_exporter.

constexpr ProbeMetric Gauge(std::string_view name, std::string_view help) { return {name, ProbeType::kGauge, help}; }
constexpr ProbeMetric Counter(std::string_view name, std::string_view help) {
  return {name, ProbeType::kCounter, help};
}

// A histogram takes four columns: an array of upper bounds, and these. The first is an array of cumulative counts.
constexpr std::string_view kHistogramSuffixes[] = {"_bucket", "_sum", "_count"};

// A query and the series that its rows yield. A row consists of the label values, followed by one value for each
// metric. A NULL label is empty. A NULL value yields no series, and neither does a metric without a name.
struct StatisticsQuery {
  std::string_view collector;  // postgres_exporter's name for this group of series.
  Statement statement;         // Its words that begin with $ stand for fields of ProbeOptions.
  std::vector<std::string_view> labels = {};
  std::vector<ProbeMetric> metrics = {};
  // The values of the second label that every database has a series for. Those without a row are 0. A row in which that
  // label is NULL only names a database.
  std::vector<std::string_view> always_present = {};
  // The range of server_version_num that has these columns.
  int from_version = 0;
  int before_version = 0;        // 0 means no limit.
  bool lists_wal_files = false;  // It fails without the right to call pg_ls_waldir(), which pg_monitor has.
  bool has_server_label = false;
  bool needs_database = false;  // It runs in the configured database, with the role's own search_path.
  bool names_tables = false;    // It is repeated in the configured database if it returns rows, for their names.
  bool shows_texts = false;     // Its labels have the texts of statements, which may hold data.
  // Replaces `labels` and `metrics` if the names of the metrics depend on the rows.
  void (*add_row)(const Row& row, ProbePage& out) = nullptr;
};

// Returns the queries for a server with this server_version_num. They live as long as the program. For 0, which is a
// version that no poll has found yet, it returns those that every server accepts.
std::vector<const StatisticsQuery*> StatisticsQueries(int version);

// Adds the series of a query's result. `server` is the value of the label `server`. Returns DataLoss, and adds nothing,
// if the rows have the wrong number of columns.
absl::Status AddStatistics(const StatisticsQuery& query, const Rows& rows, std::string_view server, ProbePage& out);

// Returns the query with the names that postgres_exporter had for its series up to 0.19, if it has renamed any.
std::optional<StatisticsQuery> WithFormerNames(const StatisticsQuery& query);

// Adds the cure to the error of a query, if the operator must create or update an extension for it.
absl::Status WithCure(const StatisticsQuery& query, const absl::Status& error);

// Formats a number as postgres_exporter does in a label, where 1e+06 and 1000000 are different series.
std::string NumberAsLabel(double number);

// Adds pg_settings_NAME for a row of name, value and unit, as pg_settings has them. Times are converted to seconds and
// sizes to bytes, and the name ends in that unit. A value that is no number, or has an unknown unit, adds nothing.
void AddSetting(const Row& row, ProbePage& out);
