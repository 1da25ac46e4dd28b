#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "exporters/redis-sentinel/address.h"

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

// Converts "db2=jobs,3=a%2Cb,mail" to the form of a configuration: "db2=jobs", "db3=a,b" and "db0=mail".
absl::StatusOr<std::vector<std::string>> ParseKeyList(std::string_view text);

// Reads the value of a key as Go's ParseFloat does. So "1_000", "0x1p4" and "NaN" are numbers, but " 1" is not.
std::optional<double> ParseKeyValue(std::string_view text);
