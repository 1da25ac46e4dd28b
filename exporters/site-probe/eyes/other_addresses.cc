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
  if (Classify(result.own_check_outcome(), {.reached = true}) == Result::kFail)
    failures_[address] = std::min(failures_[address] + 1, kFailuresOfABrokenAddress);
  else
    failures_.erase(address);
}

std::vector<std::string> OtherAddresses::Failing() const {
  std::vector<std::string> failing;
  for (auto& [address, failures] : failures_)
    if (failures == kFailuresOfABrokenAddress) failing.push_back(address);
  return failing;
}
