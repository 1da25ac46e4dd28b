#include "exporters/site-probe/verdict/own_host.h"

namespace {

constexpr double kMaxFileAgeSeconds = 60;
// WireGuard accepts no packet this long after a handshake (REJECT_AFTER_TIME), so a sender starts a new one first. That
// may be all that a peer without keepalives ever sends, because keepalives are not acknowledged.
constexpr double kMaxHandshakeSeconds = 180;
// Received data is acknowledged within 10 s. The file and the exporter's poll can each be another 10 s late.
constexpr double kResponseSeconds = 30;

bool IsWithin(double seconds, std::optional<Instant> event, Instant now) {
  return event && Seconds(now - *event) <= seconds;
}

}  // namespace

void WireguardTracker::Observe(const WireguardLook& look, const Now& now) {
  state_ = look.state;
  if (!state_.ok()) return;
  std::erase_if(traffic_, [&](auto& item) { return !state_->peers.contains(item.first); });
  for (auto& [key, peer] : state_->peers) {
    const auto [entry, is_new] = traffic_.try_emplace(key);
    Traffic& traffic = entry->second;
    if (is_new) {
      // Bytes received before the first poll arrived with the last handshake or later.
      if (peer.handshake_unix_seconds > 0) traffic.last_received = now.AtUnix(peer.handshake_unix_seconds);
    } else if (peer.received_bytes != traffic.received_bytes) {
      traffic.last_received = now.at;
      traffic.unanswered_since.reset();
    } else if (peer.sent_bytes > traffic.sent_bytes) {
      const bool is_acknowledgement = IsWithin(kResponseSeconds, traffic.last_received, now.at);
      if (!is_acknowledgement && !traffic.unanswered_since) traffic.unanswered_since = now.at;
    }
    traffic.received_bytes = peer.received_bytes;
    traffic.sent_bytes = peer.sent_bytes;
  }
}

bool WireguardTracker::SourceUp(const Now& now) const {
  return state_.ok() && now.unix_seconds - state_->written_unix_seconds <= kMaxFileAgeSeconds;
}

Tri WireguardTracker::Up(const std::string& public_key, const Now& now) const {
  if (!SourceUp(now)) return {};
  const std::optional<WireguardPeerState> peer = StateOf(public_key);
  if (!peer) return false;
  const Traffic& traffic = traffic_.at(public_key);
  if (peer->keepalive_seconds > 0)
    return IsWithin(kMaxHandshakeSeconds + peer->keepalive_seconds + kResponseSeconds, traffic.last_received, now.at);
  if (traffic.unanswered_since && !IsWithin(kResponseSeconds, traffic.unanswered_since, now.at)) return false;
  if (now.unix_seconds - peer->handshake_unix_seconds <= kMaxHandshakeSeconds) return true;
  return {};
}

std::optional<WireguardPeerState> WireguardTracker::StateOf(const std::string& public_key) const {
  if (!state_.ok() || !state_->peers.contains(public_key)) return std::nullopt;
  return state_->peers.at(public_key);
}
