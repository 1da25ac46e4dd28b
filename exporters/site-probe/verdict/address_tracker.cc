#include "exporters/site-probe/verdict/site_tracker.h"

#include <algorithm>

namespace {

constexpr int kFailuresUntilDown = 3;

}  // namespace

void AddressTracker::Configure(const std::vector<std::string>& addresses,
                               const std::vector<ResolverOptions>& resolvers) {
  std::erase_if(foreign_failures_,
                [&](auto& item) { return std::ranges::count(resolvers, item.first, &ResolverOptions::name) == 0; });
  std::erase_if(addresses_, [&](auto& item) { return std::ranges::count(addresses, item.first) == 0; });
  for (auto& address : addresses) addresses_[address];
  any_public_ = !std::all_of(addresses.begin(), addresses.end(), IsPrivate);
  UpdateCandidates();
}

// An address that cannot be tested from here, for example without IPv6, must not keep the others from proving an
// outage. An address that rejects the exporter does, because it may serve users.
void AddressTracker::UpdateCandidates() {
  std::set<std::string> testable;
  for (auto& [name, address] : addresses_)
    if (address.testable) testable.insert(name);
  sweep_.SetCandidates(std::move(testable));
}

bool AddressTracker::AnyUp(const std::string& except) const {
  return std::ranges::any_of(addresses_, [&](auto& item) { return item.first != except && item.second.up.IsYes(); });
}

std::optional<Attempt> AddressTracker::Observe(const std::string& address, Attempt attempt, const CheckResult& result) {
  if (addresses_.size() == 1) return attempt;
  const auto found = addresses_.find(address);
  if (found == addresses_.end()) return std::nullopt;
  Address& state = found->second;

  // This may be the address for the site's internal network, which means nothing in the exporter's network.
  const bool maybe_internal = any_public_ && !state.has_served && IsPrivate(address);
  if (maybe_internal && attempt.result == Result::kFail) attempt.result = Result::kVoid;
  const bool reached = result.outcome() != PollOutcome::kLocalError && result.outcome() != PollOutcome::kSilent;
  state.testable = attempt.result != Result::kVoid || (reached && !maybe_internal);
  state.has_served = state.has_served || attempt.result == Result::kOk;
  state.had_result = state.had_result || attempt.result != Result::kVoid;
  const bool is_inconclusive = attempt.result == Result::kVoid && (state.testable || state.had_result);
  state.inconclusive = is_inconclusive ? std::min(state.inconclusive + 1, kFailuresUntilDown) : 0;

  // If the address served this request before and another one still does, a rejection is not aimed at the exporter.
  // Rate limits are the exception, because each address may have its own.
  const bool rejects_everybody = result.forbidden() && state.has_served && AnyUp(address);
  state.failures = attempt.result == Result::kFail || rejects_everybody ? state.failures + 1 : 0;
  if (attempt.result == Result::kOk)
    state.up = true;
  else if (state.failures >= kFailuresUntilDown)
    state.up = false;
  else if (attempt.result == Result::kVoid)
    state.up = {};

  UpdateCandidates();
  if (attempt.result == Result::kVoid && !AnyUp()) return attempt;
  return sweep_.Add(address, attempt);
}

void AddressTracker::ObserveForeign(const std::string& resolver,
                                    const std::map<std::string, std::optional<CheckResult>>& results) {
  std::map<std::string, int>& failures = foreign_failures_[resolver];
  std::erase_if(failures, [&](auto& item) { return !results.contains(item.first); });
  for (auto& [address, result] : results) {
    if (!result || Classify(result->outcome(), {.reached = true}) == Result::kVoid) continue;
    // After a timeout or a refused connection, clients go on to the next address.
    const bool fails = result->reason == Reason::kDnsForeign && result->responded();
    failures[address] = fails ? failures[address] + 1 : 0;
  }
}

std::set<std::string> AddressTracker::Broken() const {
  std::set<std::string> broken;
  for (auto& [resolver, addresses] : foreign_failures_)
    for (auto& [address, failures] : addresses)
      if (failures >= kFailuresUntilDown) broken.insert(address);
  for (auto& [name, address] : addresses_)
    if (address.up.IsNo() && AnyUp()) broken.insert(name);
  return broken;
}

std::vector<std::string> AddressTracker::Unwatched() const {
  std::vector<std::string> unwatched;
  for (auto& [name, address] : addresses_)
    if (address.up.IsUnknown() && address.inconclusive == kFailuresUntilDown && AnyUp()) unwatched.push_back(name);
  return unwatched;
}

std::vector<std::pair<std::string, bool>> AddressTracker::States() const {
  std::vector<std::pair<std::string, bool>> states;
  for (auto& address : Broken())
    if (!addresses_.contains(address)) states.emplace_back(address, false);
  if (addresses_.size() == 1) return states;
  for (auto& [name, address] : addresses_)
    if (!address.up.IsUnknown()) states.emplace_back(name, address.up.IsYes());
  return states;
}
