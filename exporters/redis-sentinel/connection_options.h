#pragma once
#include <string>

#include "common/net/stream.h"
#include "common/secret.h"

// How to connect and log in to a Redis node or a Sentinel.
struct RedisConnectionOptions {
  StreamOptions stream;
  std::string user;                       // Empty for the default user.
  Secret password;                        // If it is empty, no AUTH is sent.
  std::size_t max_reply_bytes = 4 << 20;  // For all replies to one batch.
  bool operator==(const RedisConnectionOptions&) const = default;
};

inline bool IsDefaultUser(const RedisConnectionOptions& options) {
  return options.user.empty() || options.user == "default";
}
