#include "common/forecast/differences.h"

#include <algorithm>

#include "common/guarded.h"
#include "common/system/internal_error.h"
#include "common/text/known_secrets.h"
#include "common/text/quantity.h"
#include "common/text/redact.h"
#include "common/text/strings.h"
#include "common/utf8.h"
#include "common/verdict/words.h"

namespace {

constexpr std::string_view kAlike = "successor_alike";
constexpr std::size_t kMaxShownValueBytes = 120;
// Commands and connection strings often contain credentials.
constexpr std::string_view kSecretNames =
    "*pass*|*pwd*|*pwhash*|*secret*|*token*|*credential*|*auth|*key|*conninfo*|*_command|*dsn*";
constexpr std::string_view kSecretValues = "*password*|*passwd*|*secret*|*token*|*key=*|*://*@*";

Guarded<std::vector<std::string>>& AcceptedPatterns() {
  static auto* const patterns = new Guarded<std::vector<std::string>>;
  return *patterns;
}

bool MatchesGlob(std::string_view glob, std::string_view text) {
  const std::vector<std::string_view> pieces = Split(glob, '*');
  if (pieces.size() == 1) return glob == text;
  if (!text.starts_with(pieces.at(0))) return false;
  text.remove_prefix(pieces.at(0).size());
  for (std::size_t i = 1; i + 1 < pieces.size(); ++i) {
    const std::size_t at = text.find(pieces.at(i));
    if (at == text.npos) return false;
    text.remove_prefix(at + pieces.at(i).size());
  }
  return text.ends_with(LastOf(pieces));
}

// Ignores the letter case.
bool MatchesPattern(std::string_view pattern, std::string_view text) {
  const std::string globs = AsciiLower(pattern);
  const std::string lower = AsciiLower(text);
  return std::ranges::any_of(SplitWords(globs, "|"), [&](std::string_view glob) { return MatchesGlob(glob, lower); });
}

bool IsAccepted(const Difference& difference, const std::string& successor) {
  return AcceptedPatterns().With([&](const std::vector<std::string>& patterns) {
    return std::ranges::any_of(patterns, [&](const std::string& pattern) {
      if (difference.effect == DifferenceEffect::kBreaking && pattern.find('*') != pattern.npos) return false;
      return MatchesPattern(pattern, difference.name) || MatchesPattern(pattern, successor + "/" + difference.name);
    });
  });
}

bool MayHoldSecret(const std::string& value) {
  return MatchesPattern(kSecretValues, value) || ServerMessage(value, value.size()) != value;
}

// Returns the difference with the values that may be shown.
Difference JudgeDifference(const std::string& name, const std::string& active, const std::string& successor,
                           const DifferenceRules& rules) {
  const auto hides = [&](const std::string& value) {
    return MayHoldSecret(value) || (rules.is_secret != nullptr && rules.is_secret(name, value));
  };
  const bool is_secret = NamesSecret(name) || MatchesPattern(kSecretNames, name) || hides(active) || hides(successor);
  const auto shown = [&](const std::string& value) -> std::string {
    if (value.empty()) return "(none)";
    return is_secret ? "(hidden)" : OneLine(Abbreviate(value, kMaxShownValueBytes));
  };
  const auto rule = std::ranges::find_if(rules.rules, [&](const DifferenceRule& each) {
    return MatchesPattern(each.pattern, name) && (each.applies == nullptr || each.applies(active, successor));
  });
  if (rule == rules.rules.end()) return {name, shown(active), shown(successor), DifferenceEffect::kUnknown};
  return {name, shown(active), shown(successor), rule->effect, rule->why};
}

std::vector<std::string> NamesWithEffect(const ServerComparison& comparison, DifferenceEffect effect) {
  std::vector<std::string> names;
  for (const Difference& difference : comparison.differences)
    if (difference.effect == effect) names.push_back(difference.name);
  return names;
}

// "work_mem is 4MB on pg1 and 1MB on pg2".
std::string DifferenceText(const ServerComparison& comparison, const Difference& difference) {
  return difference.name + " is " + difference.active_value + " on " + comparison.active + " and " +
         difference.successor_value + " on " + comparison.successor;
}

std::string EffectText(const Difference& difference) {
  if (difference.effect == DifferenceEffect::kAccepted) return "accepted";
  if (difference.effect == DifferenceEffect::kUnknown) return "unknown";
  return difference.why.empty() ? "it would not work" : std::string(difference.why);
}

}  // namespace

std::string_view EffectName(DifferenceEffect effect) {
  switch (effect) {
    case DifferenceEffect::kHarmless:
      return "harmless";
    case DifferenceEffect::kAccepted:
      return "accepted";
    case DifferenceEffect::kBreaking:
      return "breaking";
    case DifferenceEffect::kUnknown:
      break;
  }
  return "unknown";
}

void AcceptDifferences(std::vector<std::string> patterns) {
  AcceptedPatterns().With([&](std::vector<std::string>& accepted) { accepted = std::move(patterns); });
}

ServerComparison CompareServers(const ComparedServer& active, const ComparedServer& successor,
                                const DifferenceRules& rules, std::optional<Instant> observed) {
  ServerComparison comparison{active.name, successor.name, {}, observed};
  const auto compare = [&](const std::string& name, const std::string& active_value,
                           const std::string& successor_value) {
    if (active_value == successor_value) return;
    Difference difference = JudgeDifference(name, active_value, successor_value, rules);
    if (difference.effect == DifferenceEffect::kHarmless) return;
    if (IsAccepted(difference, successor.name)) difference.effect = DifferenceEffect::kAccepted;
    comparison.differences.push_back(std::move(difference));
  };
  const std::string none;
  for (auto& [name, value] : active.properties) {
    const auto other = successor.properties.find(name);
    compare(name, value, other == successor.properties.end() ? none : other->second);
  }
  for (auto& [name, value] : successor.properties)
    if (!active.properties.contains(name)) compare(name, none, value);
  std::stable_sort(comparison.differences.begin(), comparison.differences.end(),
                   [](const Difference& a, const Difference& b) { return a.effect > b.effect; });
  return comparison;
}

void CheckDifferences(const ServerComparison& comparison, Checklist& list) {
  if (const auto accepted = NamesWithEffect(comparison, DifferenceEffect::kAccepted); !accepted.empty())
    list.Assume("The accepted differences of " + comparison.successor + " do no harm: " + Joined(accepted) + ".");
  const Difference* worst = comparison.differences.empty() ? nullptr : &comparison.differences.at(0);
  if (worst == nullptr || worst->effect == DifferenceEffect::kAccepted) {
    list.Met(kAlike, comparison.successor + " differs from " + comparison.active + " in nothing that matters.",
             comparison.observed);
  } else if (worst->effect == DifferenceEffect::kBreaking) {
    list.Failed(kAlike,
                comparison.successor + " cannot replace " + comparison.active + ": " +
                    DifferenceText(comparison, *worst) + ", so " + EffectText(*worst) + ".",
                comparison.observed, After::kByHand);
  } else {
    list.Unknown(kAlike,
                 "It is unknown whether " + comparison.successor + " can replace " + comparison.active + ": " +
                     DifferenceText(comparison, *worst) + ".",
                 "Make them equal, or list " + Joined(NamesWithEffect(comparison, DifferenceEffect::kUnknown)) +
                     " under accept_differences (SENTINEL_ACCEPT_DIFFERENCES).");
  }
}

void AddDifferencesTable(const std::vector<ServerComparison>& comparisons, Report& report) {
  ReportTable table{"Differences from the active server",
                    {"Setting", "Active server", "Successor", "After a failover"},
                    {},
                    "The key accept_differences (SENTINEL_ACCEPT_DIFFERENCES) accepts a difference."};
  std::size_t omitted = 0;
  for (const ServerComparison& comparison : comparisons) {
    const std::size_t shown = std::min(comparison.differences.size(), kShownDifferences);
    omitted += comparison.differences.size() - shown;
    for (std::size_t i = 0; i < shown; ++i) {
      const Difference& difference = comparison.differences.at(i);
      table.rows.push_back({{difference.name},
                            {difference.active_value, false, "on " + comparison.active},
                            {difference.successor_value, false, "on " + comparison.successor},
                            {EffectText(difference), difference.effect != DifferenceEffect::kAccepted}});
    }
  }
  if (omitted > 0) table.note += " " + Quantity(omitted, "more is", "more are") + " not shown.";
  if (!table.rows.empty()) report.tables.push_back(std::move(table));
}
