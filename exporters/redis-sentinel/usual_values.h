#pragma once
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "exporters/redis-sentinel/address.h"
#include "exporters/redis-sentinel/options.h"

// Parses values in the forms of redis_exporter. No error repeats any of the text, because it may hold a password.

struct RedisUrl {
  RedisAddress address;
  std::string user = {};  // The only word before '@' is here, although it may be meant as the password.
  std::optional<std::string> password = {};

  bool NamesSameServer(const RedisUrl& other) const;
};

// Accepts what ParseRedisAddress() does, and also a user and password, any database, tcp://, quotes around it all, and
// no host, which means localhost. The database is dropped, because no series depends on it.
absl::StatusOr<RedisUrl> ParseRedisUrl(std::string_view text);

// Parses "db2=jobs,3=a%2Cb,mail". With `may_be_patterns`, those are counted and left out.
struct KeyList {
  std::set<WatchedKey> keys;
  int patterns = 0;
};
absl::StatusOr<KeyList> ParseKeyList(std::string_view text, bool may_be_patterns);
