#pragma once
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "common/scrape/scrape.h"
#include "exporters/redis-sentinel/eyes/connection.h"
#include "exporters/redis-sentinel/verdict/deployment.h"

// Serves /probe for one node or Sentinel with one batch of commands, all of which the polls need the right to as well.
// The lengths of keys take two more batches, and their own rights.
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
               QueryTimeout poll_timeout, std::set<WatchedKey> keys = {}, std::optional<Duration> drop_in_timeout = {});
  absl::Status Probe(const Deadline& deadline, ProbePage& out) override;

 private:
  absl::Status Query(const Deadline& deadline, ProbePage& out);
  absl::Status QueryWithoutPolls(const Deadline& deadline, ProbePage& out);
  absl::StatusOr<Results> QueryInfo(const std::vector<std::string>& masters, const Deadline& deadline, ProbePage& out);
  absl::Status QueryKeys(const Deadline& deadline, ProbePage& out);

  const std::shared_ptr<DeploymentBoard> board_;
  const std::string server_;
  const bool is_drop_in_;
  const Duration timeout_;
  const std::set<WatchedKey> keys_;
  RedisConnection connection_;
  bool keys_failed_ = false;
};
