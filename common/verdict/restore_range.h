#pragma once
#include <array>
#include <string>
#include <utility>
#include <vector>

// The times to which the data of one backup can be restored, as plain data. Times are Unix seconds.

struct RestorePeriod {
  enum Kind {
    kVerified,    // A base backup and WAL restore every time in it.
    kUnverified,  // They exist, but one of them has not been checked.
    kHole,        // WAL is missing, so only a RestorePoint in it can be restored.
  };
  static constexpr std::array kKindNames = {"verified", "unverified", "hole"};

  Kind kind = kUnverified;
  double from = 0;
  double to = 0;
  bool operator==(const RestorePeriod&) const = default;
};

// A backup that restores only its own moment: a dump, a snapshot, or a base backup without later WAL.
struct RestorePoint {
  double at = 0;
  bool is_verified = false;
  bool operator==(const RestorePoint&) const = default;
};

struct RestoreRange {
  std::string name = {};
  std::vector<RestorePeriod> periods = {};                     // Oldest first. They do not overlap.
  std::vector<RestorePoint> points = {};                       // Oldest first.
  std::vector<std::pair<std::string, std::string>> rows = {};  // The same facts in words, like the rows of a card.
  bool needs_attention = false;
};
