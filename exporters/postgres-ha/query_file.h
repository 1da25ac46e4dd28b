#pragma once
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/deadline.h"

// Reads a file of custom queries in the format of postgres_exporter's --extend.query-path.
//
// Whatever that exporter accepts means the same here. What it silently ignores, such as an unknown key, is a warning.

struct CustomColumn {
  enum class Usage { kDiscard, kLabel, kCounter, kGauge, kDuration, kHistogram };
  Usage usage = Usage::kDiscard;
  std::string description = {};
  bool operator==(const CustomColumn&) const = default;
};

struct CustomQuery {
  std::string name;  // The names of its metrics begin with it.
  std::string text;
  std::map<std::string, CustomColumn> columns = {};  // The result may have further ones.
  bool is_master = false;                            // It does not run in discovered databases.
  Duration cache_time = {};
  bool operator==(const CustomQuery&) const = default;
};

struct QueryFile {
  std::string path = {};                  // Empty if there is no file.
  std::string sha256 = {};                // Empty if it cannot be read.
  std::vector<CustomQuery> queries = {};  // Those without an error.
  // Each begins with the path, and with the line if there is one.
  std::vector<std::string> errors = {};
  std::vector<std::string> warnings = {};
  bool operator==(const QueryFile&) const = default;
};

QueryFile ParseQueryFile(const std::string& path, std::string_view text);
QueryFile ReadQueryFile(const std::string& path);
