#pragma once
#include <optional>
#include <string_view>
#include <vector>

#include "exporters/pihole/probe.h"

// From what DNS and the API say to one word about a Pi-hole.

// How the last poll of the API ended; label `state` of pihole_api_state. A closed set.
enum class ApiState {
  kOk, kUnreachable, kNoConnection, kTimeout, kTlsError, kRedirect, kAuthFailed, kTotpRequired,
  kSeatsExhausted, kRateLimited, kHttpError, kBadResponse, kSessionRejected, kDisabled,
};
std::string_view ApiStateName(ApiState state);
std::string_view ApiStateWords(ApiState state);
extern const std::vector<std::string_view> kApiStates;

// Label `state` of pihole_state: one is 1. By DNS first; the API only tells why.
//   ok                    resolves and blocks, and the API, if it is configured, answers
//   api_dead_dns_alive    resolves and blocks; the API is silent or closed, or returns an error to any client
//   api_denied            resolves and blocks; the API refuses the login (password, seats, TLS), or redirects
//   filtering_broken      resolves, and an ad is not blocked although blocking is on
//   blocking_off          blocking was switched off on purpose, and an ad is not blocked, whatever
//                         else fails; or it resolves, whatever becomes of the ad
//   upstream_dead         what it knows or has cached works; what it must ask for does not
//   dns_dead_api_alive    DNS says nothing of use, the API answers: the DNS engine failed, another
//                         has port 53 (which may resolve, but does not block), or it lets nobody ask from
//                         where we are
//   hung                  takes connections and says nothing, DNS neither
//   stopped               the DNS port is closed, and FTL's API does not respond
//   host_down             nothing comes back at all
//   dns_dead              DNS says nothing of use, and the API cannot tell more
//   rate_limited          serves the exporter, but refuses the router that forwards for its clients
// "Nothing of use": no question is answered, or those for ads and local names fail like all others.
enum class PiholeState {
  kOk, kApiDeadDnsAlive, kApiDenied, kFilteringBroken, kBlockingOff, kUpstreamDead,
  kDnsDeadApiAlive, kHung, kStopped, kHostDown, kDnsDead, kRateLimited,
};
std::string_view PiholeStateName(PiholeState state);
extern const std::vector<std::string_view> kPiholeStates;
inline bool ResolvesAndBlocks(PiholeState state) {
  return state == PiholeState::kOk || state == PiholeState::kApiDeadDnsAlive || state == PiholeState::kApiDenied;
}

enum class Blocking { kEnabled, kDisabled, kFailure, kUnknown };

struct StateFacts {
  // The newest outcomes; absent: not known now.
  std::optional<ProbeOutcome> resolve;   // the first mandatory probe that failed, else passed
  std::optional<ProbeOutcome> blocked;   // of those for ads: that it does not block, if one proves
                                         // that; else as above
  std::optional<ProbeOutcome> uncached;
  bool answered = false;                 // any probe of the last look, by any DNS message
  bool useful = false;                   // and one, lately, by what was to be known: an address, a block
  std::optional<ApiState> api;           // absent: not known
  std::optional<Blocking> blocking;      // by the API
  bool unsent = false;                   // No query left this host, for lack of a route or an address.
};
// Absent as long as DNS has not been looked at, while it refuses us alone (dns.rateLimit), and while it resolves but does not say whether it
// blocks: the questions for ads get no answer, and only they.
std::optional<PiholeState> StateOf(const StateFacts& facts);
