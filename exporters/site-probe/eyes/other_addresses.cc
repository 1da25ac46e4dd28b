#include <algorithm>

#include "exporters/site-probe/eyes/check_eyes.h"

namespace {

constexpr Duration kOtherAddressInterval = std::chrono::minutes(1);
constexpr int kFailuresOfABrokenAddress = 3;

}  // namespace

std::optional<std::string> OtherAddresses::Choose(std::vector<std::string> addresses, const std::string& served,
                                                  Instant now) {
  // The other IP version is left out, because this host may lack it.
  std::erase_if(addresses,
                [&](auto& address) { return address == served || IpVersionOf(address) != IpVersionOf(served); });
  std::erase_if(failures_, [&](auto& item) { return std::ranges::count(addresses, item.first) == 0; });
  for (auto& [address, failures] : failures_)
    if (failures < kFailuresOfABrokenAddress) return address;
  if (addresses.empty() || now < next_turn_) return std::nullopt;
  next_turn_ = now + kOtherAddressInterval;
  std::ranges::sort(addresses);
  const auto next = std::ranges::upper_bound(addresses, last_chosen_);
  last_chosen_ = next == addresses.end() ? addresses.front() : *next;
  return last_chosen_;
}

void OtherAddresses::Record(const std::string& address, const CheckResult& result) {
  int& failures = failures_[address];
  if (result.fails_own_check())
    failures = std::min(failures + 1, kFailuresOfABrokenAddress);
  else if (result.passed() || failures < kFailuresOfABrokenAddress)  // An inconclusive result is no repair.
    failures_.erase(address);
}

std::vector<std::string> OtherAddresses::Failing() const {
  std::vector<std::string> failing;
  for (auto& [address, failures] : failures_)
    if (failures == kFailuresOfABrokenAddress) failing.push_back(address);
  return failing;
}

void FailingAddress::Observe(const CheckResult& result, Instant now) {
  if (result.passed()) address_.clear();
  if (result.passed() && now >= next_turn_) other_serves_ = false;
  if (result.fails_own_check() && !result.wire.address.empty()) address_ = result.wire.address;
}

std::optional<std::string> FailingAddress::ChooseOther(std::vector<std::string> addresses, Instant now) {
  std::erase(addresses, address_);
  // The other IP version comes last, because this host may lack it.
  const auto rank = [&](const std::string& one) { return std::pair(IpVersionOf(one) != IpVersionOf(address_), one); };
  std::ranges::sort(addresses, {}, rank);
  auto other = std::ranges::find(addresses, other_);
  if (other == addresses.end()) other_serves_ = false;
  if (addresses.empty() || now < next_turn_) return std::nullopt;
  next_turn_ = now + kOtherAddressInterval;
  if (other != addresses.end() && !other_serves_) ++other;
  other_ = other != addresses.end() ? *other : addresses.front();
  return other_;
}
