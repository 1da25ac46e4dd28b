#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "common/scrape/probe_page.h"
#include "exporters/redis-sentinel/sentinel_replies.h"

// The series of /probe, under the names, types and labels of redis_exporter. A value that is missing or garbled costs
// only its own series.

constexpr ProbeMetric GaugeSeries(std::string_view name, std::string_view help) {
  return {name, ProbeType::kGauge, help};
}
constexpr ProbeMetric CounterSeries(std::string_view name, std::string_view help) {
  return {name, ProbeType::kCounter, help};
}

// Adds redis_up and redis_exporter_last_scrape_error, even to a full page. `status` is that of INFO ALL.
void AddUpSeries(const absl::Status& status, ProbePage& out);

// `info` is the response of a node or a Sentinel to INFO ALL.
void AddInfoSeries(std::string_view info, double now_unix_seconds, ProbePage& out, bool skips_empty_databases = false);
// Adds the error codes beyond the first 1,000, which AddInfoSeries() leaves out because they could fill the page.
void AddFurtherErrorSeries(std::string_view info, ProbePage& out);

// What such a response says about the kind of server. A Sentinel's masters are limited to the first 200.
std::vector<std::string> MonitoredMastersIn(std::string_view info);
bool IsClusterNode(std::string_view info);
// Empty if there is no such field.
std::string_view FieldOfInfo(std::string_view info, std::string_view name);

// `text` is the response to CLUSTER INFO.
void AddClusterSeries(std::string_view text, ProbePage& out);

// The responses of a Sentinel to the commands about one master.
struct MasterReplies {
  const absl::StatusOr<Reply>& replicas;
  const absl::StatusOr<Reply>& sentinels;
  const absl::StatusOr<Reply>& ckquorum;
};
void AddMasterSeries(const MonitoredMaster& master, const MasterReplies& replies, ProbePage& out);
