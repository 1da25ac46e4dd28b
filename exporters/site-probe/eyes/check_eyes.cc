#include "exporters/site-probe/eyes/check_eyes.h"

#include <algorithm>

#include "common/net/net.h"

using namespace std::chrono_literals;

Next PublicEye::Look(const Deadline& due) {
  const std::string eye = "site " + site_ + " " + address_;
  const auto [begin, deadline] = BeginPoll(*board_, eye, due);
  auto response = endpoint_->Poll(eye, deadline);
  const Instant next = endpoint_->RetryAt().value_or(schedule_.After(begin, interval_));
  if (!response || response->pending) {
    board_->Post({{eye, begin, Clock::now()}, NothingNew{}});
    return {.status = {}, .at = next, .tried = false};
  }
  absl::Status status = response->result.ToStatus();
  board_->Post(
      {{eye, response->begin, response->end}, CheckLook{site_, kPublicCheck, std::move(response->result), address_}});
  return {std::move(status), next};
}

// One echo is enough for a healthy host. After a loss, more of them make its share precise.
CheckResult CheckEye::TryCheck(const Deadline& deadline) {
  constexpr int kPollsAfterLoss = 120;  // Half an hour at the default interval.
  NetworkPolicy network = network_;
  network.first_address = failing_address_.address();
  if (!std::holds_alternative<PingCheck>(check_.what)) return Try(check_, network, deadline, &connection_, allowance_);
  CheckOptions ping = check_;
  if (lossy_polls_ > 0)
    std::get<PingCheck>(ping.what).counted_echoes = static_cast<int>(check_.interval / kEchoSpacing);
  CheckResult result = Try(ping, network, deadline);
  lossy_polls_ = result.lost_ratio > 0 ? kPollsAfterLoss : std::max(0, lossy_polls_ - 1);
  return result;
}

void CheckEye::TryOtherAddress(const CheckResult& result, const Deadline& deadline) {
  const auto* http = std::get_if<HttpCheck>(&check_.what);
  const bool has_proxy = http != nullptr && http->proxy;
  const std::string host = HostOf(check_);
  if (has_proxy || check_.name == kProviderCheck || IsNumeric(host) || result.wire.address.empty()) return;
  const auto addresses = AddressesOf(host, network_, deadline);
  if (!addresses.ok()) return;
  const auto try_at = [&](const std::string& address) {
    const std::optional<Cidr> only = ParseCidr(address);
    return only ? Try(check_, {.allow = {*only}, .deny = {}}, deadline) : CheckResult();
  };
  if (result.fails_own_check()) {
    if (const auto other = failing_address_.ChooseOther(*addresses, Clock::now()))
      failing_address_.RecordOther(try_at(*other));
  } else if (result.passed() && !std::holds_alternative<DnsCheck>(check_.what)) {
    if (const auto other = other_addresses_.Choose(*addresses, result.wire.address, Clock::now()))
      other_addresses_.Record(*other, try_at(*other));
  }
}

Next CheckEye::Look(const Deadline& deadline) {
  const Instant begin = Clock::now();
  static auto* first_polls = new FirstPolls();  // All checks share it, also those that a reload adds.
  if (!std::exchange(scheduled_, true))
    return {absl::UnimplementedError("not yet"), first_polls->Reserve(begin, schedule_.FirstSlot(begin))};
  const bool site_fails = site_endpoint_ != nullptr && site_endpoint_->RetryAt();
  const bool backs_off = site_fails && check_.name == kProviderCheck;
  if (backs_off && last_begin_ && begin - *last_begin_ < kProviderBackoffIntervals * check_.interval)
    return {.status = {}, .at = begin + std::min<Duration>(check_.interval, 1s), .tried = false};

  CheckResult result = TryCheck(deadline);
  allowance_ = result.allowance;
  Next next{result.ToStatus(), schedule_.Next(result, begin, site_fails)};
  const Instant end = Clock::now();
  // A ping with lost echoes may outlast the pause between two quick polls.
  if (std::holds_alternative<PingCheck>(check_.what) && check_.adapts_interval)
    next.at = std::max(next.at, end + kEchoSpacing);
  last_begin_ = begin;
  failing_address_.Observe(result, end);
  result.another_address_serves = failing_address_.fails_alone() && result.wire.address == failing_address_.address();
  result.failing_addresses = other_addresses_.Failing();
  std::erase(result.failing_addresses, result.wire.address);
  const bool has_resolved = !result.wire.address.empty() && check_.name != kProviderCheck;
  board_->Post({{"check " + site_ + " " + check_.name, begin, end},
                CheckLook{site_, check_.name, result},
                has_resolved ? JustResolved(HostResolvedFor(check_, network_)) : ResolvedName()});
  TryOtherAddress(result, deadline);
  return next;
}
