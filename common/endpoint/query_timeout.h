#pragma once
#include <algorithm>
#include <string_view>

#include "common/deadline.h"

// The time for a whole new connection, with TLS and the login. That may take ten round trips.
inline constexpr Duration kNewConnectionTimeout = std::chrono::seconds(5);

// How long a server may take to respond. net/patience.h applies it.
struct QueryTimeout {
  Duration limit = std::chrono::milliseconds(500);
  bool is_configured = false;              // The limit for a query is then the same at any distance.
  std::string_view key = "query_timeout";  // Messages name it.
  bool operator==(const QueryTimeout&) const = default;

  QueryTimeout AtLeast(Duration shortest) const { return {std::max(limit, shortest), is_configured, key}; }
  // The deadline of a poll, which may need a new connection.
  Duration LongestPoll() const { return kNewConnectionTimeout + limit; }
  // How long a verdict expects to wait for the result of a poll. A new connection on the LAN takes no time.
  Duration UsualPoll(bool is_distant) const { return is_distant ? LongestPoll() : limit; }
};
