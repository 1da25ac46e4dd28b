#pragma once
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/forecast/checklist.h"
#include "common/metric.h"

// Compares a server with one that may have to replace it. A list of known problems always misses the next one, so every
// difference counts unless a rule says that it is harmless, or the user has accepted it.
//
//   const ServerComparison comparison = CompareServers({"pg1", leader}, {"pg2", standby}, kRules, polled);
//   CheckDifferences(comparison, list);  // In each forecast in which pg2 could take over from pg1.

// All that a server reports about its configuration and capacity, by name: "work_mem", "module search". Leave a
// property out on both sides if one of them hides it. Values become labels, so they must not change with every poll.
using ServerProperties = std::map<std::string, std::string>;

struct ComparedServer {
  std::string name;
  const ServerProperties& properties;
};

enum class DifferenceEffect { kHarmless, kAccepted, kUnknown, kBreaking };

// The first rule that matches a difference decides. A property that a server lacks has the empty value.
struct DifferenceRule {
  std::string_view pattern;  // For the name. `*` matches any text, and `|` separates alternatives.
  DifferenceEffect effect;
  std::string_view why = {};  // For a breaking one, what would happen: "it would reject writes".
  // If it is set, the rule matches only these values, such as a limit that is lower on the successor.
  bool (*applies)(const std::string& active, const std::string& successor) = nullptr;
};

struct DifferenceRules {
  std::vector<DifferenceRule> rules;
  // Finds further values that are never shown. Passwords, tokens, keys, commands and connection strings are recognised
  // without it.
  bool (*is_secret)(const std::string& name, const std::string& value) = nullptr;
};

struct Difference {
  std::string name;
  std::string active_value, successor_value;  // As they may be shown.
  DifferenceEffect effect;
  std::string_view why = {};
};

struct ServerComparison {
  std::string active, successor;
  std::vector<Difference> differences;  // Worst first, without the harmless ones.
  std::optional<Instant> observed;      // The time of the older of the two polls.
};

ServerComparison CompareServers(const ComparedServer& active, const ComparedServer& successor,
                                const DifferenceRules& rules, std::optional<Instant> observed);

// Sets the key `accept_differences` of this process. An entry is a pattern for "NAME" or "SUCCESSOR/NAME". Only one
// without `*` accepts a breaking difference. Thread-safe.
void AcceptDifferences(std::vector<std::string> patterns);

// Adds the precondition `successor_alike`, and an assumption for accepted differences.
void CheckDifferences(const ServerComparison& comparison, Checklist& list);

// Both show the 20 worst differences of each successor. The table is left out if there is none.
void AddDifferencesTable(const std::vector<ServerComparison>& comparisons, Report& report);
// Adds ha_difference_info. A program has that metric only if it calls this function.
void ShowDifferences(std::string_view service, std::string_view scope, const std::vector<ServerComparison>& comparisons,
                     Samples& out);

// What the page and the series share.
inline constexpr std::size_t kShownDifferences = 20;
std::string_view EffectName(DifferenceEffect effect);  // harmless, accepted, unknown, breaking
