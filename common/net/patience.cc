#include "common/net/patience.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <utility>

#include "common/net/by_address.h"
#include "common/net/net.h"
#include "common/system/network_fault.h"

namespace {

constexpr Duration kDistantTimeout = std::chrono::seconds(2);
constexpr Duration kNearResponse = std::chrono::milliseconds(20);
// A near server that is busy for less than this keeps its short timeout.
constexpr Duration kSlowUntilDistant = std::chrono::seconds(30);

struct ServerDistance {
  std::optional<bool> is_near;
  std::optional<Instant> slow_since;  // No response has been quick since then.
};

bool IsNear(const std::string& server) {
  return WithRecordOf<ServerDistance>(server, [](ServerDistance& known) { return known.is_near == true; });
}

}  // namespace

Patience::Patience(std::string server, std::optional<QueryTimeout> timeout)
    : server_(std::move(server)), timeout_(timeout) {}

Deadline Patience::ForConnectionStep(const Deadline& poll) const {
  if (!timeout_) return poll;
  return poll.AtMost(IsNear(server_) ? timeout_->limit : std::max(timeout_->limit, kDistantTimeout));
}

Deadline Patience::ForQuery(const Deadline& poll) const {
  return timeout_ && timeout_->is_configured ? poll.AtMost(timeout_->limit) : ForConnectionStep(poll);
}

Deadline Patience::ForDialling(const std::string& host, const Deadline& poll) const {
  const Deadline for_one = ForConnectionStep(poll);
  if (!timeout_ || host.starts_with('/')) return for_one;
  const auto addresses = ResolveRoutable(host, for_one);
  if (!addresses.ok() || addresses->size() == 1) return for_one;
  const Deadline for_all = poll.AtMost(std::min(std::ssize(*addresses) * timeout_->limit, kDistantTimeout));
  return Deadline(std::max(for_one.at(), for_all.at()));
}

bool Patience::IsDistant() const {
  return WithRecordOf<ServerDistance>(server_, [](ServerDistance& known) { return known.is_near == false; });
}

void Patience::NoteConnection(int fd) const {
  tcp_info info{};
  socklen_t size = sizeof info;
  if (!timeout_ || getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &size) != 0) return;
  if (std::chrono::microseconds(info.tcpi_rtt) <= kNearResponse) return;
  WithRecordOf<ServerDistance>(server_, [](ServerDistance& known) { known.is_near = false; });
}

void Patience::NoteResponse(Duration took, Instant now) const {
  if (!timeout_) return;
  WithRecordOf<ServerDistance>(server_, [&](ServerDistance& known) {
    if (took <= kNearResponse) {
      known = {.is_near = true, .slow_since = std::nullopt};
      return;
    }
    known.slow_since = known.slow_since.value_or(now);
    const bool was_quick_lately = known.is_near == true && now - *known.slow_since < kSlowUntilDistant;
    known.is_near = was_quick_lately;
  });
}

absl::Status Patience::NoteResult(absl::Status status, const Deadline& poll) const {
  if (!timeout_ || !absl::IsDeadlineExceeded(status)) return status;
  // A server that is silent from the start must not keep every poll waiting. A wait that was cut short shows nothing.
  if (!poll.Over())
    WithRecordOf<ServerDistance>(server_, [](ServerDistance& known) { known.is_near = known.is_near.value_or(true); });
  if (NetworkFaultOf(status) == NetworkFault::kLookupFailed) return status;  // A longer limit repairs no resolver.
  return Reworded(status, std::string(status.message()) + " (see " + std::string(timeout_->key) + ")");
}
