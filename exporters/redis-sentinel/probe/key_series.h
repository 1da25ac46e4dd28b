#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/scrape/probe_page.h"
#include "exporters/redis-sentinel/probe/probe_session.h"
#include "exporters/redis-sentinel/series_options.h"

// The keys to which the server has denied access.
struct KeyDenials {
  absl::Status error;
  Instant retry_at;
  std::map<std::string_view, std::set<std::string, std::less<>>> keys_by_command = {};
};

// One watched name or pattern, and what reading its keys has shown.
struct KeySource {
  WatchedKey key;
  std::string database_label;
  absl::Status error = {};  // The first cause for which a series is missing in this scrape.
  std::optional<KeyDenials> denials = {};
  // The streams whose entries were too long for a reply, and when that was.
  std::map<std::string, Instant, std::less<>> oversized_streams = {};
};

struct SelectedKey {
  KeySource* source;
  std::string_view name;
  // ReadKeySeries() fills these in.
  std::string type = {};
  std::optional<long long> memory_bytes = {};
  bool has_size = false;
};

// The matches of one pattern, or all named keys, sorted by database.
using KeySelection = std::vector<SelectedKey>;

// Reads the series of the keys, and sets the `error` of each source of which one is missing. The page or the time may
// not suffice, so all lengths and values come first, then all groups, and then the rest. Among each of those, the
// smallest parts come first. So a large part costs no smaller or more important one its series.
void ReadKeySeries(std::vector<KeySelection> selections, const SeriesOptions& options, ProbeSession& session,
                   Instant now, const Deadline& deadline, ProbePage& out);
