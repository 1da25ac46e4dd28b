#include "common/verdict/outage_causes.h"

#include <algorithm>
#include <cmath>

#include "common/short_name.h"

namespace {

constexpr std::size_t kMaxCauses = 8;  // A text may name a session or an address, and those come and go.
constexpr std::size_t kMaxSavedCauseBytes = 256;

double RoundedToMilliseconds(double seconds) { return std::round(seconds * 1e3) / 1e3; }

}  // namespace

bool OutageCauses::Name(double at_seconds, const std::string& cause, const CauseLabel& label) {
  const bool is_explained = !current_.empty() && (at_seconds <= changed_seconds_ || at_seconds == named_seconds_);
  if (is_explained || cause.empty()) return false;
  named_seconds_ = at_seconds;
  if (cause == current_) return false;
  const bool is_new = std::ranges::count(totals_, cause, &Total::cause) == 0;
  // An outage is recognised late, so the first cause also gets the time before it was named.
  TotalOf(current_.empty() ? cause : current_).seconds += std::max(0.0, at_seconds - changed_seconds_);
  TotalOf(cause).label = label;
  current_ = cause;
  changed_seconds_ = at_seconds;
  return is_new;
}

OutageCauses::Total& OutageCauses::TotalOf(const std::string& cause) {
  if (const auto known = std::ranges::find(totals_, cause, &Total::cause); known != totals_.end()) return *known;
  if (totals_.size() == kMaxCauses) totals_.erase(std::ranges::min_element(totals_, {}, &Total::seconds));
  return totals_.emplace_back(Total{cause});
}

std::string OutageCauses::Longest(double end_seconds) const {
  const auto seconds_of = [&](const Total& total) {
    return total.seconds + (total.cause == current_ ? std::max(0.0, end_seconds - changed_seconds_) : 0);
  };
  return totals_.empty() ? "" : std::ranges::max_element(totals_, {}, seconds_of)->cause;
}

CauseLabel OutageCauses::LabelOf(const std::string& cause) const {
  const auto total = std::ranges::find(totals_, cause, &Total::cause);
  return total == totals_.end() ? CauseLabel() : total->label;
}

JsonValue OutageCauses::Save() const {
  if (totals_.size() < 2) return nullptr;
  JsonArray saved;
  for (const Total& total : totals_) {
    JsonObject item = {{"cause", total.cause}, {"seconds", RoundedToMilliseconds(total.seconds)}};
    if (total.cause == current_) item.emplace_back("since", RoundedToMilliseconds(changed_seconds_));
    WriteLabel(total.label, item);
    saved.push_back(item);
  }
  return saved;
}

void OutageCauses::Restore(JsonView saved, const std::string& only_cause, const CauseLabel& label) {
  *this = {};
  for (JsonView item : saved.Items()) {
    const std::string cause = ShortName(item["cause"].String().value_or(""), kMaxSavedCauseBytes);
    const std::optional<double> seconds = item["seconds"].Number();
    if (cause.empty() || !seconds) continue;
    TotalOf(cause) = {cause, *seconds, ReadLabel(item)};
    if (const std::optional<double> since = item["since"].Number()) {
      current_ = cause;
      changed_seconds_ = *since;
    }
  }
  if (current_.empty()) Name(0, only_cause, label);
}

void WriteLabel(const CauseLabel& label, JsonObject& json) {
  if (!label.name.empty()) json.emplace_back("cause_name", label.name);
  if (!label.runbook.empty()) json.emplace_back("runbook", label.runbook);
}

CauseLabel ReadLabel(JsonView json) {
  const auto text = [&](const char* key) { return ShortName(json[key].String().value_or(""), kMaxSavedCauseBytes); };
  return {text("cause_name"), text("runbook")};
}
