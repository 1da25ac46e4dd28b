#include "exporters/postgres-ha/probe/standard_series.h"

#include <algorithm>
#include <map>

namespace {

void AddValues(const StatisticsQuery& query, const Row& row, std::span<const ProbeLabel> labels, ProbePage& out) {
  for (std::size_t i = 0; i < query.metrics.size(); ++i)
    if (auto value = ToNumber(row[query.labels.size() + i])) out.Add(query.metrics[i], labels, *value);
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

absl::Status AddStatistics(const StatisticsQuery& query, const Rows& rows, std::string_view server, ProbePage& out) {
  if (query.add_row != nullptr) {
    for (const Row& row : rows.rows) query.add_row(row, out);
    return absl::OkStatus();
  }
  const std::size_t columns = query.labels.size() + query.metrics.size();
  if (std::ranges::any_of(rows.rows, [&](const Row& row) { return row.size() != columns; }))
    return absl::DataLossError(std::string(query.statement.name) + ": the result has unexpected columns");

  const bool fills_zeros = !query.always_present.empty();
  std::vector<ProbeLabel> labels;
  for (const Row& row : rows.rows) {
    if (fills_zeros && !row[1]) continue;
    labels.clear();
    for (std::size_t i = 0; i < query.labels.size(); ++i)
      labels.emplace_back(query.labels[i], row[i] ? std::string_view(*row[i]) : std::string_view());
    if (query.has_server_label) labels.emplace_back("server", server);
    AddValues(query, row, labels, out);
  }
  if (fills_zeros) AddMissingZeros(query, rows, out);
  return absl::OkStatus();
}
