#include "exporters/pihole/eyes/listed_names.h"

#include <algorithm>
#include <utility>

using namespace std::chrono_literals;

namespace {

constexpr Duration kForgotten = 25h;  // Every hour, FTL drops the names that were not queried for a day.
constexpr Duration kFirstRetry = 2s, kFirstRetryUnreadable = 1min, kFirstOthersPause = 30s;
constexpr std::size_t kOthers = 11, kOthersFound = 2, kCounted = 5;
constexpr int kSeveralBlocked = 3;

}  // namespace

ListedNames::ListedNames() : names_(kWellKnownAds), retry_(kFirstRetry), others_pause_(kFirstOthersPause) {}

Duration ListedNames::Turn() const { return kForgotten / names_.size(); }

// The API reports when FTL can read its lists again. Until then, it is better to save unused names than to hurry.
Duration ListedNames::FirstRetry() const { return found_ && !found_->readable ? kFirstRetryUnreadable : kFirstRetry; }

bool ListedNames::IsOpen(const std::string& name, Instant now) const {
  const auto open = open_.find(name);
  return open != open_.end() && now - open->second < kForgotten;
}

void ListedNames::Learn(std::shared_ptr<const ListedAnswer> found, Instant now) {
  if (!found || found == found_) return;
  const bool was_readable = !found_ || found_->readable;
  if (found->readable != was_readable) next_ = now;
  found_ = std::move(found);
  if (next_ == now) retry_ = FirstRetry();
  for (auto& name : found_->names) blocked_[name] = now;
  const std::vector<std::string>& names = found_->names.empty() ? kWellKnownAds : found_->names;
  if (names == names_) return;
  auto same = std::find(names.begin(), names.end(), names_[at_]);
  if (same == names.end()) {
    next_ = now;
    begun_ = true;
  }
  at_ = same == names.end() ? names.size() - 1 : static_cast<std::size_t>(same - names.begin());
  names_ = names;
}

const std::string& ListedNames::At(Instant now) {
  first_time_ = !next_ || now >= *next_;
  if (first_time_) {
    // The names change with the lists, and an expired entry counts like an absent one.
    const auto is_expired = [&](const auto& entry) { return now - entry.second >= kForgotten; };
    std::erase_if(blocked_, is_expired);
    std::erase_if(open_, is_expired);
    if (begun_) at_ = (at_ + 1) % names_.size();
    for (std::size_t i = 0; i < names_.size() && IsOpen(names_[at_], now); ++i) at_ = (at_ + 1) % names_.size();
    begun_ = true;
    next_ = now + Turn();
  } else if (!absent_.empty()) {
    ++turn_;
    const bool absent_name_is_due = turn_ % 2 == 0;
    if (absent_name_is_due) return absent_[(turn_ / 2) % absent_.size()];
  }
  return names_[at_];
}

std::vector<std::string> ListedNames::NextOnes(std::size_t most, Instant now) const {
  std::vector<std::string> others;
  auto add = [&](const std::string& name) {
    const bool known = name == names_[at_] || std::count(others.begin(), others.end(), name) > 0;
    if (!known && !IsOpen(name, now) && others.size() < most) others.push_back(name);
  };
  for (std::size_t i = 1; i < names_.size(); ++i) add(names_[(at_ + i) % names_.size()]);
  for (auto& name : kWellKnownAds) add(name);
  return others;
}

std::vector<std::string> ListedNames::Others(bool changed, Instant now) {
  if (failing_ && (!changed || (others_ && now < *others_))) return {};
  others_ = now + others_pause_;
  others_pause_ = std::min(2 * others_pause_, Turn());
  return NextOnes(found_ && !found_->names.empty() ? kOthersFound : kOthers, now);
}

void ListedNames::Judged(const std::string& name, Instant now) {
  if (name.empty()) {
    if (!failing_ || first_time_) {
      next_ = now + retry_;
      retry_ = std::min(2 * retry_, Turn());
    }
    failing_ = true;
    absent_.clear();
    return;
  }
  if (std::exchange(failing_, false)) next_ = now + Turn();
  retry_ = FirstRetry();
  others_pause_ = kFirstOthersPause;
  blocked_[name] = now;
  absent_.clear();
  // The lists were reloaded, so FTL has forgotten its decisions.
  if (open_.count(name)) open_.clear();
  const bool on_lists = found_ && !found_->names.empty();
  if (name != names_[at_] && names_.size() > 1 && !on_lists)  // The current name is on none of this Pi-hole's lists.
    names_.erase(names_.begin() + static_cast<long>(at_));
  auto found = std::find(names_.begin(), names_.end(), name);
  at_ = static_cast<std::size_t>(found - names_.begin());
  if (found == names_.end()) names_.push_back(name);
}

void ListedNames::JudgedByTheirAbsence(std::vector<std::string> names, Instant now) {
  failing_ = false;
  retry_ = FirstRetry();
  others_pause_ = kFirstOthersPause;
  for (auto& name : names) {
    blocked_[name] = now;
    open_.erase(name);
  }
  if (!names.empty()) absent_ = std::move(names);
}

bool ListedNames::ShouldBeBlocked(Instant now) const {
  if (found_ && !found_->names.empty()) return true;
  const auto lately = [&](auto& blocked) { return now - blocked.second < kForgotten; };
  return std::count_if(blocked_.begin(), blocked_.end(), lately) >= kSeveralBlocked;
}

bool ListedNames::ShouldBeBlockedAfterRestart(Instant now) const {
  const auto was_blocked = [&](const std::string& name) {
    const auto blocked = blocked_.find(name);
    return blocked != blocked_.end() && now - blocked->second < kForgotten;
  };
  return ShouldBeBlocked(now) && std::any_of(kWellKnownAds.begin(), kWellKnownAds.begin() + kOthers + 1, was_blocked);
}

std::vector<std::string> ListedNames::ToBeCounted(Instant now) {
  if (!WasUnknown(now)) {
    if (found_ || counted_) return {};
    counted_ = true;
  }
  return NextOnes(kCounted, now);
}

void ListedNames::BlockedAlone(const std::string& name, Instant now) {
  NotBlocked(name, now);
  Judged("", now);
  next_ = now;
}

void ListedNames::Count(const std::string& blocked, Instant now) {
  blocked_[blocked] = now;
  auto at = std::find(names_.begin(), names_.end(), blocked);
  if (at != names_.end()) at_ = static_cast<std::size_t>(at - names_.begin());
}
