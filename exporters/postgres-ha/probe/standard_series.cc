#include "exporters/postgres-ha/probe/standard_series.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>

#include "common/metric.h"
#include "common/system/network_fault.h"
#include "common/text/strings.h"

namespace {

std::size_t ColumnsOf(const ProbeMetric& metric) {
  return metric.type == ProbeType::kHistogram ? 1 + std::size(kHistogramSuffixes) : 1;
}

// Reads "{1,2.5}". Returns nothing if an item is no number.
std::optional<std::vector<double>> ToNumberArray(const std::optional<std::string>& field) {
  std::vector<double> numbers;
  if (!field) return numbers;
  for (const std::string_view item : SplitWords(*field, "{,}")) {
    const auto number = ParseExact<double>(item);
    if (!number || std::isnan(*number)) return std::nullopt;
    numbers.push_back(*number);
  }
  return numbers;
}

bool AddHistogramRow(const ProbeMetric& metric, std::span<const Row::value_type> fields, std::vector<ProbeLabel> labels,
                     ProbePage& out) {
  const auto bounds = ToNumberArray(fields[0]);
  const auto counts = ToNumberArray(fields[1]);
  const auto sum = fields[2] ? ToNumber(fields[2]) : NAN;
  const auto count = fields[3] ? ToNumber(fields[3]) : 0;
  if (!bounds || !counts || !sum || !count) return false;
  std::map<double, double> buckets = {{INFINITY, *count}};
  for (std::size_t i = 0; i < std::min(bounds->size(), counts->size()); ++i) buckets[bounds->at(i)] = counts->at(i);
  for (const auto& [bound, below] : buckets) {
    const std::string text = NumberAsLabel(bound);
    labels.emplace_back("le", text);
    out.AddPart(metric, "_bucket", labels, below);
    labels.pop_back();
  }
  out.AddPart(metric, "_sum", labels, *sum);
  out.AddPart(metric, "_count", labels, *count);
  return true;
}

// Returns false if the columns of a histogram cannot be read.
bool AddValues(const StatisticsQuery& query, const Row& row, const std::vector<ProbeLabel>& labels, ProbePage& out) {
  bool is_readable = true;
  std::size_t next = query.labels.size();
  for (const ProbeMetric& metric : query.metrics) {
    const auto fields = std::span(row).subspan(next, ColumnsOf(metric));
    next += fields.size();
    if (metric.name.empty()) continue;
    if (metric.type == ProbeType::kHistogram)
      is_readable &= AddHistogramRow(metric, fields, labels, out);
    else if (const auto value = ToNumber(fields[0]))
      out.Add(metric, labels, *value);
  }
  return is_readable;
}

// Filling the gaps here spares the server from producing and sending many rows of zeros for each database.
void AddMissingZeros(const StatisticsQuery& query, const Rows& rows, ProbePage& out) {
  std::map<std::string, std::vector<std::string_view>> present;
  for (const Row& row : rows.rows) {
    auto& values = present[row[0].value_or("")];
    if (row[1]) values.push_back(*row[1]);
  }
  std::vector<ProbeLabel> labels;
  for (std::string_view name : query.labels) labels.emplace_back(name, "");
  for (auto& [database, values] : present) {
    labels[0].second = database;
    for (std::string_view value : query.always_present) {
      if (std::ranges::find(values, value) != values.end()) continue;
      labels[1].second = value;
      for (const ProbeMetric& metric : query.metrics) out.Add(metric, labels, 0);
    }
  }
}

}  // namespace

std::optional<StatisticsQuery> WithFormerNames(const StatisticsQuery& query) {
  static constexpr std::pair<std::string_view, std::string_view> kFormerNames[] = {
      {"pg_replication_slots_safe_wal_size_bytes", "pg_replication_slot_safe_wal_size_bytes"},
      {"pg_replication_slots_slot_confirmed_flush_lsn", "pg_replication_slot_slot_confirmed_flush_lsn"},
      {"pg_replication_slots_slot_current_wal_lsn", "pg_replication_slot_slot_current_wal_lsn"},
      {"pg_replication_slots_slot_is_active", "pg_replication_slot_slot_is_active"},
      {"pg_replication_slots_wal_status", "pg_replication_slot_wal_status"}};
  const auto former_name = [](const ProbeMetric& metric) {
    const auto* found = std::ranges::find(kFormerNames, metric.name, [](auto& names) { return names.first; });
    return found == std::end(kFormerNames) ? std::string_view() : found->second;
  };
  if (std::ranges::all_of(query.metrics, &std::string_view::empty, former_name)) return std::nullopt;
  StatisticsQuery former = query;
  for (ProbeMetric& metric : former.metrics) metric.name = former_name(metric);
  return former;
}

// pg_upgrade keeps the former version of an extension, which lacks the newer columns.
absl::Status WithCure(const StatisticsQuery& query, const absl::Status& error) {
  static constexpr std::pair<std::string_view, std::string_view> kCuresByState[] = {
      {"42703",
       "the extension is outdated, so run ALTER EXTENSION pg_stat_statements UPDATE in the configured database"},
      {"42883", "run CREATE EXTENSION pg_stat_statements in the configured database, in the role's search_path"}};
  for (const auto& [state, cure] : kCuresByState)
    if (query.collector == "stat_statements" && SqlStateOf(error) == state)
      return Reworded(error, std::string(error.message()) + ": " + std::string(cure));
  return error;
}

std::string NumberAsLabel(double number) {
  std::string text;
  char digits[32];
  if (std::isfinite(number))
    text.assign(digits, std::to_chars(digits, std::end(digits), number, std::chars_format::general).ptr);
  else
    AppendNumber(text, number);
  return text;
}

absl::Status AddStatistics(const StatisticsQuery& query, const Rows& rows, std::string_view server, ProbePage& out) {
  if (query.add_row != nullptr) {
    for (const Row& row : rows.rows) query.add_row(row, out);
    return absl::OkStatus();
  }
  std::size_t columns = query.labels.size();
  for (const ProbeMetric& metric : query.metrics) columns += ColumnsOf(metric);
  if (std::ranges::any_of(rows.rows, [&](const Row& row) { return row.size() != columns; }))
    return absl::DataLossError(std::string(query.statement.name) + ": the result has unexpected columns");

  const bool fills_zeros = !query.always_present.empty();
  bool is_readable = true;
  std::vector<ProbeLabel> labels;
  for (const Row& row : rows.rows) {
    if (fills_zeros && !row[1]) continue;
    labels.clear();
    for (std::size_t i = 0; i < query.labels.size(); ++i)
      labels.emplace_back(query.labels[i], row[i] ? std::string_view(*row[i]) : std::string_view());
    if (query.has_server_label) labels.emplace_back("server", server);
    is_readable &= AddValues(query, row, labels, out);
  }
  if (fills_zeros) AddMissingZeros(query, rows, out);
  if (is_readable) return absl::OkStatus();
  return absl::DataLossError(std::string(query.statement.name) + ": a histogram has a value that is no number");
}
