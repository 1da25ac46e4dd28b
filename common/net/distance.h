#pragma once
#include <algorithm>

#include "common/deadline.h"

// A default timeout suits a server on the LAN. A distant server gets an allowance on top of it, for the handshakes, the
// slow start and the retransmission of lost packets. A timeout that the user has set gets none.

inline constexpr Duration kShortestDistantRoundTrip = std::chrono::milliseconds(10);
inline constexpr Duration kMaxAllowance = std::chrono::seconds(5);

// How a request has connected, or several requests that followed each other through redirects.
struct Connecting {
  bool has_succeeded = false;
  Duration took{};  // For the TCP handshakes alone. It is zero on a kept connection.
  int connections = 1;
};

// Returns the allowance for the next request. A server that accepts no connection gets none, so that its outage is
// measured as precisely as on the LAN.
inline Duration NextAllowance(Duration allowance, const Connecting& last) {
  constexpr int kRoundTripsPerConnection = 3;
  constexpr int kFurtherRoundTrips = 7;
  if (!last.has_succeeded) return {};
  if (last.took == Duration::zero()) return allowance;
  // TCP repeats a handshake after whole seconds, also when a busy server on the LAN has dropped it.
  const Duration round_trip = last.took / last.connections % std::chrono::seconds(1);
  if (round_trip < kShortestDistantRoundTrip) return {};
  return std::min(kMaxAllowance, round_trip * (kRoundTripsPerConnection * last.connections + kFurtherRoundTrips));
}

// Whether a request that has timed out deserves a second attempt, because it has only now shown the distance.
inline bool HadTooLittleTime(Duration timeout, Duration added_allowance) { return added_allowance >= timeout / 4; }
