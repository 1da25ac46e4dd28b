#pragma once
#include <set>
#include <string>

// What /probe and the drop-in serve of a node, besides the series from INFO.

// A key such as a job queue, or a pattern for SCAN.
struct WatchedKey {
  // redis_key_*, and redis_stream_* if the key is a stream. Only kSize, which is --check-keys, has redis_key_value.
  enum Series { kSizeAndStream, kSize, kStream };

  int database = 0;
  std::string name;
  bool is_pattern = false;
  Series series = kSizeAndStream;
  auto operator<=>(const WatchedKey&) const = default;
};

struct SeriesOptions {
  std::set<WatchedKey> keys = {};
  // Whether to send the commands that need further rights: those for the slow log, latency, the memory of keys and
  // the groups of streams.
  bool reads_details = false;
  // The switches of redis_exporter that turn series off.
  bool skips_slow_log = false, skips_command_log = false, skips_latency = false, skips_consumers = false;
  bool skips_keys_on_master = false, skips_values = false, skips_empty_databases = false;
  bool operator==(const SeriesOptions&) const = default;
};
