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
  if (!std::holds_alternative<PingCheck>(check_.what)) return Try(check_, network_, deadline, &connection_, allowance_);
  CheckOptions ping = check_;
  if (lossy_polls_ > 0)
    std::get<PingCheck>(ping.what).counted_echoes = static_cast<int>(check_.interval / kEchoSpacing);
  CheckResult result = Try(ping, network_, deadline);
  lossy_polls_ = result.lost_ratio > 0 ? kPollsAfterLoss : std::max(0, lossy_polls_ - 1);
  return result;
}

void CheckEye::TryOtherAddress(const std::string& served, const Deadline& deadline) {
  const auto* http = std::get_if<HttpCheck>(&check_.what);
  const bool is_direct = http != nullptr ? !http->proxy : !std::holds_alternative<DnsCheck>(check_.what);
  const std::string host = HostOf(check_);
  if (!is_direct || check_.name == kProviderCheck || IsNumeric(host)) return;
  const auto addresses = AddressesOf(host, network_, deadline);
  if (!addresses.ok()) return;
  const auto address = other_addresses_.Choose(*addresses, served, Clock::now());
  const auto only = address ? ParseCidr(*address) : std::nullopt;
  if (only) other_addresses_.Record(*address, Try(check_, {.allow = {*only}, .deny = {}}, deadline));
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
  last_begin_ = begin;
  const bool passed = result.passed();
  result.failing_addresses = other_addresses_.Failing();
  const std::string served = result.wire.address;
  board_->Post(
      {{"check " + site_ + " " + check_.name, begin, Clock::now()}, CheckLook{site_, check_.name, std::move(result)}});
  if (passed) TryOtherAddress(served, deadline);
  return next;
}
