#pragma once
#include <algorithm>
#include <limits>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "absl/strings/str_format.h"
#include "common/verdict/loss.h"
#include "common/verdict/report.h"

// Less evidence never gives a better answer. A simulation runs one incident twice, withholds one kind of evidence from
// the second run, and expects no improvement. Each improvement is one line for the test's output.
using Improvements = std::vector<std::string>;

namespace less_evidence {

inline bool IsGood(After after) { return after == After::kWorks || after == After::kTakesOver; }
inline bool IsGood(Survival survival) { return survival == Survival::kYes || survival == Survival::kWithExceptions; }

// An unknown bound is above every known one.
inline void CompareBounds(const std::string& what, std::optional<double> all, std::optional<double> less,
                          Improvements& found) {
  constexpr double kUnbounded = std::numeric_limits<double>::infinity();
  constexpr double kRounding = 1e-6;
  if (less.value_or(kUnbounded) + kRounding < all.value_or(kUnbounded))
    found.push_back(absl::StrFormat("%s fell from %g to %g", what, all.value_or(kUnbounded), *less));
}

inline void CompareForecasts(const Forecast& all, const Forecast& less, Improvements& found) {
  const std::string what = all.service + " without " + all.gone;
  if (!IsGood(all.after) && IsGood(less.after)) found.push_back(what + " became good, although: " + all.why);
  if (all.within_objectives != true && less.within_objectives == true)
    found.push_back(what + " came within its objectives");
  if (IsGood(less.after)) CompareBounds("the loss of " + what, all.lost_seconds, less.lost_seconds, found);
  for (const Precondition& before : all.preconditions) {
    const auto after = std::ranges::find(less.preconditions, before.name, &Precondition::name);
    if (after != less.preconditions.end() && !before.met.IsYes() && after->met.IsYes())
      found.push_back(what + ": " + before.name + " became met, although: " + before.evidence);
  }
}

}  // namespace less_evidence

inline Improvements ImprovementsOf(const Loss& all, const Loss& less) {
  Improvements found;
  less_evidence::CompareBounds("the most seconds lost", all.high_seconds, less.high_seconds, found);
  less_evidence::CompareBounds("the most bytes lost", all.high_bytes, less.high_bytes, found);
  return found;
}

inline Improvements ImprovementsOf(const Report& all, const Report& less) {
  Improvements found;
  const bool has_fault = all.now.grade == Grade::kWarn || all.now.grade == Grade::kDown;
  if (has_fault && less.now.grade == Grade::kGood)
    found.push_back("the status became good, although: " + all.now.title + " " + all.now.lead);
  const bool is_in_doubt = all.next.survival == Survival::kNo || all.next.survival == Survival::kUnknown;
  if (is_in_doubt && less_evidence::IsGood(less.next.survival))
    found.push_back("it would now survive the next failure, although: " + all.next.title);
  const auto subject = [](const Forecast& forecast) {
    return std::tie(forecast.service, forecast.scope, forecast.by, forecast.gone);
  };
  for (const Forecast& before : all.forecasts) {
    const auto after = std::ranges::find(less.forecasts, subject(before), subject);
    if (after != less.forecasts.end()) less_evidence::CompareForecasts(before, *after, found);
  }
  return found;
}
