#pragma once
#include <memory>
#include <optional>
#include <string>

#include "common/scrape/scrape.h"
#include "exporters/redis-sentinel/probe/key_reader.h"
#include "exporters/redis-sentinel/verdict/deployment.h"

// Serves /probe for one node or Sentinel with one batch of commands, all of which the polls need the right to as well.
// What SeriesOptions adds takes further batches and rights, and its failure costs only its own series.
// It has its own connection, opened at the first request, so it never delays a poll. It does not contact a server whose
// last poll failed.
class ServerProber : public Prober {
 public:
  // The batch is longer than that of a poll. A slower server also fails its polls.
  static constexpr int kPollTimeoutsPerProbe = 3;

  // `server` is the name that the verdict uses. `poll_timeout` is the key query_timeout.
  // With `drop_in_timeout` it acts as redis_exporter does: it ignores the polls, logs in for each request, and waits
  // for that long.
  ServerProber(std::shared_ptr<DeploymentBoard> board, std::string server, RedisConnectionOptions options,
               QueryTimeout poll_timeout, SeriesOptions series = {}, std::optional<Duration> drop_in_timeout = {});
  absl::Status Probe(const Deadline& deadline, ProbePage& out) override;

 private:
  // These return the response to INFO ALL.
  absl::StatusOr<std::string> Query(const Deadline& deadline, ProbePage& out);
  absl::StatusOr<std::string> QueryWithoutPolls(const Deadline& deadline, ProbePage& out);
  absl::StatusOr<std::string> QueryInfo(const std::vector<std::string>& masters, const Deadline& deadline,
                                        ProbePage& out);
  void QueryNode(std::string_view info, const Deadline& deadline, ProbePage& out);
  void QueryMasters(const std::vector<std::string>& names, const Deadline& deadline, ProbePage& out);
  void QueryDetails(std::string_view info, const Deadline& deadline, ProbePage& out);

  const std::shared_ptr<DeploymentBoard> board_;
  const bool is_drop_in_;
  const Duration timeout_;
  const SeriesOptions series_;
  ProbeSession session_;
  KeyReader keys_;
  std::string run_id_and_role_;
};
