#include "common/forecast/inner_failures.h"

#include <cmath>

#include "common/forecast/next_failure.h"
#include "common/verdict/words.h"

namespace {

bool LiesWithin(const Forecast& inner, const Forecast& whole) {
  if (inner.service != whole.service || inner.scope != whole.scope) return false;
  if (whole.by == "site") return inner.by != "site" && inner.site == whole.gone;
  return whole.by == "machine" && inner.by == "part" && inner.machine == whole.gone;
}

// The pages round these figures up.
bool IsLonger(std::optional<double> inner_seconds, std::optional<double> whole_seconds) {
  return inner_seconds && whole_seconds && std::ceil(*inner_seconds) > std::ceil(*whole_seconds);
}

bool LooksWorse(const Forecast& inner, const Forecast& whole) {
  if (whole.after > After::kByHand) return false;
  const bool has_worse_outcome =
      whole.after == After::kByHand ? inner.after == After::kDown : inner.after > whole.after;
  return has_worse_outcome || IsLonger(inner.seconds, whole.seconds) ||
         IsLonger(inner.lost_seconds, whole.lost_seconds);
}

}  // namespace

std::string WhyMilder(const Forecast& whole, const std::vector<const Forecast*>& all) {
  if (whole.by == "part") return "";
  const auto rank = [](const Forecast* forecast) { return std::pair(forecast->after, forecast->by == "machine"); };
  const Forecast* worst = nullptr;
  for (const Forecast* inner : all)
    if (LiesWithin(*inner, whole) && LooksWorse(*inner, whole) && (worst == nullptr || rank(inner) > rank(worst)))
      worst = inner;
  if (worst == nullptr) return "";
  return "It may be worse if only " + PartInWords(NameOfFailure(*worst)) + " fails, and the rest of " +
         NameOfFailure(whole) + " keeps running." + (worst->why.empty() ? "" : " " + worst->why);
}
