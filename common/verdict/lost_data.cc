#include "common/verdict/lost_data.h"

#include <fnmatch.h>

#include <algorithm>

#include "absl/strings/str_replace.h"
#include "common/text/key_variable.h"
#include "common/text/strings.h"
#include "common/text/utc_text.h"

namespace {

constexpr double kAcceptanceMarginSeconds = 60;

}  // namespace

bool IsTransient(const std::vector<std::string>& patterns, const std::string& database) {
  return std::ranges::any_of(patterns, [&](const std::string& pattern) {
    return pattern == database || fnmatch(pattern.c_str(), database.c_str(), 0) == 0;
  });
}

void Acceptance::Observe(double now) {
  if (until_ == read_until_) return;
  read_until_ = until_;
  read_at_ = now;
  ++revision_;
}

bool Acceptance::Covers(double noticed, double now) const {
  const double read_at = until_ == read_until_ ? read_at_ : now;
  return until_ > 0 && !IsAhead(now) && noticed <= std::min(until_, read_at);
}

bool Acceptance::IsAhead(double now) const { return until_ > now + kAcceptanceMarginSeconds; }

JsonValue Acceptance::Save() const {
  if (read_until_ == 0) return nullptr;
  return JsonObject{{"until", read_until_}, {"read", read_at_}};
}

void Acceptance::Restore(JsonView saved) {
  read_until_ = saved["until"].Number().value_or(0);
  read_at_ = saved["read"].Number().value_or(read_until_);
}

std::string AcceptanceTime(double noticed) {
  constexpr double kLastUnixSeconds = 253402300799;  // The year has four digits.
  return UtcText(std::clamp(noticed + kAcceptanceMarginSeconds, 0.0, kLastUnixSeconds), "%FT%TZ");
}

std::string AcceptanceAdvice(std::string_view key, double noticed) {
  const std::string time = AcceptanceTime(noticed);
  return "if that is intended, set " + std::string(key) + ": " + time + ", or " + VariableOfKey(key) + "=" + time +
         " without a file";
}

std::string TransientAdvice(std::vector<std::string> patterns, const std::vector<std::string>& databases) {
  // A comma would separate two patterns.
  for (const std::string& database : databases) patterns.push_back(absl::StrReplaceAll(database, {{",", "?"}}));
  const std::string list = Join(patterns, ",");
  return "if it may be emptied or dropped at any time, set transient: " + JsonQuote(list) + ", or " +
         VariableOfKey("transient") + "=" + list + " without a file";
}
