#include "exporters/postgres-ha/probe/custom_series.h"

#include <algorithm>

#include "absl/time/time.h"

namespace {

// The OIDs of the types whose text postgres_exporter does not take as it is.
enum ColumnType : unsigned {
  kBoolType = 16,
  kFloat4Type = 700,
  kFloat8Type = 701,
  kDateType = 1082,
  kTimestampType = 1114,
  kTimestampWithZoneType = 1184,
};

// Returns the whole seconds of a date or timestamp, and any other text as it is. A time without a zone counts as UTC.
std::string WithUnixTime(std::string text, unsigned type) {
  const char* format = type == kDateType                ? "%Y-%m-%d"
                       : type == kTimestampType         ? "%Y-%m-%d %H:%M:%E*S"
                       : type == kTimestampWithZoneType ? "%Y-%m-%d %H:%M:%E*S%E*z"
                                                        : nullptr;
  absl::Time time;
  if (format == nullptr || !absl::ParseTime(format, text, &time, nullptr)) return text;
  return std::to_string(absl::ToUnixSeconds(time));
}

std::string CustomLabelText(const std::optional<std::string>& field, unsigned type) {
  if (!field) return "";
  if (type == kBoolType) return *field == "t" ? "true" : "false";
  const auto number = type == kFloat4Type || type == kFloat8Type ? ToNumber(field) : std::nullopt;
  return number ? NumberAsLabel(*number) : WithUnixTime(*field, type);
}

std::string CustomValueText(std::optional<std::string> field, unsigned type) {
  if (!field) return "NaN";
  if (type == kBoolType) return *field == "t" ? "1" : "0";
  return WithUnixTime(*std::move(field), type);
}

std::optional<std::size_t> IndexOfColumn(const Rows& result, const std::string& name) {
  for (std::size_t i = result.columns.size(); i-- > 0;)
    if (result.columns[i] == name) return i;
  return std::nullopt;
}

bool IsPartOfHistogram(const CustomQuery& query, const std::string& name) {
  return std::ranges::any_of(kHistogramSuffixes, [&](std::string_view suffix) {
    if (!name.ends_with(suffix)) return false;
    const auto whole = query.columns.find(name.substr(0, name.size() - suffix.size()));
    return whole != query.columns.end() && whole->second.usage == CustomColumn::Usage::kHistogram;
  });
}

}  // namespace

CustomSeries::CustomSeries(const CustomQuery& query, Rows result)
    : query_{.collector = query.name, .statement = {query.name.c_str(), query.text.c_str()}} {
  if (result.columns.empty()) return;
  rows_.rows.resize(result.rows.size());
  for (Row& row : rows_.rows) row.reserve(result.columns.size());
  for (const auto& [name, column] : query.columns)
    if (column.usage == CustomColumn::Usage::kLabel) AddLabel(name, result);
  query_.has_server_label = std::ranges::count(query_.labels, "server") == 0;
  for (std::size_t column = 0; column < result.columns.size(); ++column)
    if (!IsPartOfHistogram(query, result.columns[column])) AddMetric(query, column, result);
  for (const Row& row : rows_.rows) bytes_ += BytesOfRow(row);
}

// As in postgres_exporter, a label that the result lacks gets the first column.
void CustomSeries::AddLabel(const std::string& name, const Rows& result) {
  query_.labels.push_back(names_.emplace_back(ValidProbeName(name)));
  const std::size_t column = IndexOfColumn(result, name).value_or(0);
  for (std::size_t i = 0; i < result.rows.size(); ++i)
    rows_.rows[i].push_back(CustomLabelText(result.rows[i].at(column), result.types.at(column)));
}

// A column that the file does not list is untyped, and yields a series wherever it has a number.
void CustomSeries::AddMetric(const CustomQuery& query, std::size_t column, Rows& result) {
  using enum CustomColumn::Usage;
  const std::string& name = result.columns[column];
  const auto declared = query.columns.find(name);
  const bool is_declared = declared != query.columns.end();
  const CustomColumn::Usage usage = is_declared ? declared->second.usage : kGauge;
  if (usage == kDiscard || usage == kLabel) return;
  const std::string suffix = usage == kDuration ? "_milliseconds" : "";
  ProbeMetric metric{names_.emplace_back(ValidProbeName(query.name + "_" + name + suffix)), ProbeType::kUntyped,
                     "A column that the file of queries does not describe."};
  if (is_declared) {
    metric.type = usage == kCounter ? ProbeType::kCounter : ProbeType::kGauge;
    metric.help = declared->second.description;
  }
  if (usage == kHistogram) return AddHistogram({metric.name, ProbeType::kHistogram, metric.help}, column, result);

  std::size_t numbers = 0;
  for (std::size_t i = 0; i < result.rows.size(); ++i) {
    rows_.rows[i].push_back(CustomValueText(std::move(result.rows[i].at(column)), result.types.at(column)));
    if (ToNumber(rows_.rows[i].back())) ++numbers;
  }
  if (is_declared && numbers < result.rows.size()) complaint_ = "the column " + name + " has a value that is no number";
  if (numbers > 0) return query_.metrics.push_back(metric);
  for (Row& row : rows_.rows) row.pop_back();
}

void CustomSeries::AddHistogram(const ProbeMetric& metric, std::size_t column, const Rows& result) {
  std::vector<std::size_t> parts = {column};
  for (const std::string_view suffix : kHistogramSuffixes) {
    const std::string name = result.columns[column] + std::string(suffix);
    const auto part = IndexOfColumn(result, name);
    if (!part) {
      complaint_ = "the column " + name + " is missing";
      return;
    }
    parts.push_back(*part);
  }
  if (!result.rows.empty()) query_.metrics.push_back(metric);
  for (std::size_t i = 0; i < result.rows.size(); ++i)
    for (const std::size_t part : parts) rows_.rows[i].push_back(result.rows[i].at(part));
}
