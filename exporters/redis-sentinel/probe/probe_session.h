#pragma once
#include <map>
#include <optional>
#include <string>

#include "exporters/redis-sentinel/eyes/connection.h"

// A prober's connection, which does not repeat a command that the server has denied. Redis would count each attempt as
// an error and put it into its ACL log, and the polls would take many of them for failing clients.
class ProbeSession {
 public:
  // The operator has asked for the keys, and may still grant the rights to them.
  static constexpr Duration kRetryKeysAfter = std::chrono::minutes(10);
  enum class Retry { kLater, kAfterRestart };

  ProbeSession(std::string server, RedisConnectionOptions options);

  RedisConnection& connection() { return connection_; }
  const std::string& server() const { return server_; }

  // Sends the commands in one batch, after a SELECT if there is a `database`. If that fails, each result is its error.
  absl::StatusOr<Results> Send(std::optional<int> database, Batch commands, const Deadline& deadline);
  // Like Send(), but a command that is known to be denied only gets that error again. The first use of a command is
  // sent by itself, so that a denial costs one error, and not one for each key. A denial is logged once.
  absl::StatusOr<Results> SendAllowed(std::optional<int> database, Batch commands, Retry retry,
                                      const Deadline& deadline);
  void ForgetDenials() { outcomes_.clear(); }

 private:
  struct Outcome {
    absl::Status denial;  // OK if the command is allowed.
    Instant retry_at = Instant::max();
  };
  void Record(const std::string& name, const absl::Status& status, Retry retry);

  const std::string server_;
  RedisConnection connection_;
  std::map<std::string, Outcome> outcomes_;  // By the name of the command.
};
