#include "exporters/pihole/eyes/listed_names.h"

#include <algorithm>
#include <set>

namespace {

// Only the first names are searched. The others are for Pi-holes without a usable API.
constexpr std::size_t kSearched = 48, kAtOnce = 12;

// Prefers wildcard entries, because a new name for each query proves more.
std::vector<std::string> NamesIn(const std::map<std::string, std::string>& entries) {
  std::set<std::string> all;
  std::set<std::string> wildcards;
  for (auto& [name, entry] : entries) {
    all.insert(entry);
    if (entry != name) wildcards.insert(entry);
  }
  const std::set<std::string>& best = wildcards.empty() ? all : wildcards;
  return {best.begin(), best.end()};
}

}  // namespace

std::vector<std::string> ListedSearch::Due(std::optional<double> lists_unix) {
  if (lists_unix && lists_unix != lists_unix_) {
    if (lists_unix_) asked_ = 0;
    lists_unix_ = lists_unix;
  }
  if (asked_ == 0) entries_.clear();
  if (asked_ < kSearched) {
    const auto from = kWellKnownAds.begin() + static_cast<long>(asked_);
    return {from, from + static_cast<long>(std::min(kAtOnce, kSearched - asked_))};
  }
  if (entries_.empty()) return {};
  auto next = entries_.upper_bound(checked_);
  checked_ = (next == entries_.end() ? entries_.begin() : next)->first;
  return {checked_};
}

void ListedSearch::Found(const std::string& name, const std::optional<std::string>& entry) {
  if (asked_ == kSearched) return Publish({answer_ ? answer_->names : NamesIn(entries_), entry.has_value()});
  if (entry) entries_[name] = *entry;
  ++asked_;
  const bool ends_a_batch = asked_ % kAtOnce == 0;
  if (asked_ == kSearched || (ends_a_batch && !entries_.empty())) Publish({NamesIn(entries_), true});
}

void ListedSearch::Publish(ListedAnswer answer) {
  if (!answer_ || *answer_ != answer) answer_ = std::make_shared<const ListedAnswer>(std::move(answer));
}
