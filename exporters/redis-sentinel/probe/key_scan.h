#pragma once
#include <set>
#include <string>

#include "exporters/redis-sentinel/eyes/connection.h"

// The names that match one pattern. SCAN keeps no state in the server, so a pass may be continued at any later time.
class KeyScan {
 public:
  KeyScan(std::string pattern, std::size_t max_names) : pattern_(std::move(pattern)), max_names_(max_names) {}

  // With `only_streams`, which needs Redis 6, other keys use up none of the names.
  Command NextCommand(bool only_streams) const;
  // Takes the response to that command. An error ends the pass, and says why it has missed names.
  absl::Status Take(const Reply& reply);
  bool is_in_pass() const { return cursor_ != "0"; }
  void AbandonPass();

  // Those of the last whole pass, and those that have been found since.
  const std::set<std::string>& names() const { return names_; }

 private:
  absl::Status TakeNames(const Reply& reply);

  std::string pattern_;
  std::size_t max_names_;
  std::string cursor_ = "0";
  std::set<std::string> names_, of_this_pass_;
  bool has_skipped_a_name_ = false;  // In this pass.
};
