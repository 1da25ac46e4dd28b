#include "common/scrape/name_eye.h"

#include <algorithm>

#include "common/system/network_fault.h"

namespace {

constexpr Duration kLookupInterval = std::chrono::seconds(5);
constexpr Duration kFastLookupInterval = std::chrono::seconds(1);
constexpr Duration kLookupTimeout = std::chrono::seconds(3);
// A server logs each login that it rejects.
constexpr Duration kPauseAfterRejection = std::chrono::seconds(30);

}  // namespace

Next NameEye::Look(const Deadline& deadline) {
  const Instant begin = Clock::now();
  // The name of a single server costs no more lookups than its connections need anyway.
  const Duration max_age = several_servers_ ? kFastLookupInterval / 2 : Duration::max();
  const auto addresses = ResolveServers(name_.host, max_age, deadline.AtMost(kLookupTimeout));
  NameLook look{name_};
  if (addresses.ok()) {
    if (!several_servers_ && begin >= compare_from_) Compare(*addresses, deadline);
    look.addresses = *addresses;
  } else if (NetworkFaultOf(addresses.status()) == NetworkFault::kNoSuchName) {
    look.addresses.emplace();
  }
  look.several_servers = several_servers_;
  look.has_unidentified_server = has_unidentified_server_;
  const Pace pace = post_({"name " + ToText(name_), begin, Clock::now()}, look);
  return {addresses.status(), begin + (pace == Pace::kFast ? kFastLookupInterval : kLookupInterval)};
}

void NameEye::Compare(std::vector<std::string> addresses, const Deadline& deadline) {
  std::erase_if(one_server_, [&](auto& address) { return std::ranges::count(addresses, address) == 0; });
  has_unidentified_server_ = false;
  if (addresses.size() < 2) return;
  const auto first = static_cast<std::ptrdiff_t>(first_address_++ % addresses.size());
  std::rotate(addresses.begin(), addresses.begin() + first, addresses.end());
  const Duration timeout = deadline.Left() / 3;
  for (auto& address : addresses) {
    if (several_servers_ || one_server_.contains(address)) continue;
    const absl::Status status =
        deadline.Over() ? absl::DeadlineExceededError("no time is left") : CompareWithKnown(address, timeout, deadline);
    has_unidentified_server_ = has_unidentified_server_ || !(status.ok() || absl::IsUnavailable(status));
    if (absl::IsPermissionDenied(status) || absl::IsUnauthenticated(status))
      compare_from_ = Clock::now() + kPauseAfterRejection;
  }
}

// A restart changes what a server reports. Two servers are therefore proven only if one of them reports the same
// before and after the other.
absl::Status NameEye::CompareWithKnown(const std::string& address, Duration timeout, const Deadline& deadline) {
  const auto server = identify_(address, deadline.AtMost(timeout));
  if (!server.ok()) return server.status();
  if (!one_server_.empty()) {
    const auto known = identify_(*one_server_.begin(), deadline.AtMost(timeout));
    if (!known.ok()) {
      one_server_ = {address};
      return known.status();
    }
    if (*known != *server) {
      const auto again = identify_(address, deadline.AtMost(timeout));
      several_servers_ = again.ok() && *again == *server;
      return again.status();
    }
  }
  one_server_.insert(address);
  return absl::OkStatus();
}
