#pragma once
#include <deque>
#include <string>

#include "exporters/postgres-ha/probe/standard_series.h"
#include "exporters/postgres-ha/query_file.h"

// The result of a custom query, in the form that AddStatistics() takes. It has the names, types, labels and values that
// postgres_exporter gives it. The CustomQuery must outlive it.
class CustomSeries {
 public:
  // `result` must have the names and types of its columns.
  CustomSeries(const CustomQuery& query, Rows result);
  CustomSeries(const CustomSeries&) = delete;
  CustomSeries& operator=(const CustomSeries&) = delete;

  // It has only the metrics for which a row has a value.
  const StatisticsQuery& query() const { return query_; }
  const Rows& rows() const { return rows_; }
  std::size_t bytes() const { return bytes_; }  // The memory of those rows.
  // Names a column that is declared as a metric and loses series, or is empty.
  const std::string& complaint() const { return complaint_; }

 private:
  void AddLabel(const std::string& name, const Rows& result);
  void AddMetric(const CustomQuery& query, std::size_t column, Rows& result);
  void AddHistogram(const ProbeMetric& metric, std::size_t column, const Rows& result);

  std::deque<std::string> names_;  // `query_` points to them.
  StatisticsQuery query_;
  Rows rows_;
  std::size_t bytes_ = 0;
  std::string complaint_;
};
