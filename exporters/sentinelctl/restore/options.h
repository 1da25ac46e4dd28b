#pragma once
#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace sentinelctl::restore {

// The command line of sentinel-restore-drill. An empty string means that the option was not given.
struct Options {
  std::string name;

  std::string dumps;
  std::string names;
  std::string decrypt;

  std::string stanza;
  std::string base_backups;
  std::string fetch_command;
  std::string wal;
  std::string restore_command;
  std::string tool_user;
  std::vector<std::string> writable;
  std::string to;
  std::string superuser;

  std::string newest;
  std::string database;
  long long min_tables = 0;
  long long min_rows = 0;

  std::vector<std::string> settings;  // NAME=VALUE
  std::chrono::seconds timeout{};
  bool require_isolation = false;
  // The caller's, as NAME=VALUE. Only date(1), the decryption command and the backup tools receive it.
  std::vector<std::string> environment{};
};

std::string HelpText(const std::string& program);
absl::StatusOr<Options> ParseOptions(const std::vector<std::string_view>& words);

}  // namespace sentinelctl::restore
