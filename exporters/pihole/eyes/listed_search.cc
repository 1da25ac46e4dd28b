#include "exporters/pihole/eyes/listed_names.h"

#include <algorithm>
#include <set>

namespace {

// Only the first names are searched. The others are for Pi-holes without a usable API.
constexpr std::size_t kSearched = 48, kAtOnce = 12;

// Prefers wildcard entries, because a new name for each query proves more.
std::vector<std::string> NamesIn(const std::map<std::string, std::string>& entries) {
  std::set<std::string> names, below;
  for (auto& [name, entry] : entries) (entry == name ? names : below).insert(entry);
  const std::set<std::string>& best = below.empty() ? names : below;
  return {best.begin(), best.end()};
}

}  // namespace

std::vector<std::string> ListedSearch::Due(std::optional<double> lists_unix) {
  if (lists_unix && lists_unix != lists_unix_) {
    if (lists_unix_) asked_ = 0;
    lists_unix_ = lists_unix;
  }
  if (asked_ == 0) entries_.clear();
  const std::size_t all = kSearched;
  if (asked_ < all) {
    const auto from = kWellKnownAds.begin() + static_cast<long>(asked_);
    return {from, from + static_cast<long>(std::min(kAtOnce, all - asked_))};
  }
  if (entries_.empty()) return {};
  auto next = entries_.upper_bound(checked_);
  checked_ = (next == entries_.end() ? entries_.begin() : next)->first;
  return {checked_};
}

void ListedSearch::Found(const std::string& name, const std::optional<std::string>& entry) {
  if (asked_ == kSearched) return Publish({answer_ ? answer_->names : NamesIn(entries_), entry.has_value()});
  if (entry) entries_[name] = *entry;
  const bool all = ++asked_ == kSearched;
  if (all || (asked_ % kAtOnce == 0 && !entries_.empty())) Publish({NamesIn(entries_), true});
}

void ListedSearch::Publish(ListedAnswer answer) {
  if (!answer_ || *answer_ != answer) answer_ = std::make_shared<const ListedAnswer>(std::move(answer));
}
