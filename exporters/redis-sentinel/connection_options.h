#pragma once
#include <optional>
#include <string>
#include <vector>

#include "common/endpoint/query_timeout.h"
#include "common/net/stream.h"
#include "common/secret.h"

// How to connect and log in to a Redis node or a Sentinel.
struct RedisConnectionOptions {
  StreamOptions stream;
  std::string user = {};                                      // Empty for the default user.
  Secret password = {};                                       // If it is empty, no AUTH is sent.
  std::size_t max_reply_bytes = 4 << 20;                      // For all replies to one batch.
  Duration pause_after_rejection = std::chrono::seconds(30);  // The server logs each rejected login or command.
  std::optional<QueryTimeout> timeout = {};                   // See net/patience.h.
  std::optional<Duration> renew_after = {};                   // See RedisConnection::RenewIfOld().
  bool pauses_after_denied_batch = true;                      // Also if the server denies every command of a batch.
  bool operator==(const RedisConnectionOptions&) const = default;
};

inline RedisConnectionOptions WithTimeout(RedisConnectionOptions options, QueryTimeout timeout) {
  options.timeout = timeout;
  return options;
}

inline bool IsDefaultUser(const RedisConnectionOptions& options) {
  return options.user.empty() || options.user == "default";
}

// How the application logs in, and one read-only command that it depends on.
struct ApplicationOptions {
  std::string user;
  Secret password;
  int database = 0;
  std::vector<std::string> command;
  bool operator==(const ApplicationOptions&) const = default;
};
