#include "exporters/pihole/state.h"

#include <algorithm>

namespace {

template <class State>
struct NamedState {
  State state;
  std::string_view name;
  std::string_view words = {};  // For the status page.
};

constexpr NamedState<ApiState> kApiNames[] = {
    {ApiState::kOk, "ok", "up"},
    {ApiState::kUnreachable, "unreachable", "not reachable"},
    {ApiState::kNoConnection, "no_connection", "not reachable"},
    {ApiState::kTimeout, "timeout", "no response in time"},
    {ApiState::kTlsError, "tls_error", "its certificate is not trusted, or it does not speak TLS"},
    {ApiState::kRedirect, "redirect", "redirects to another address"},
    {ApiState::kAuthFailed, "auth_failed", "wrong password, or access denied"},
    {ApiState::kTotpRequired, "totp_required", "requires a second factor: use an app password"},
    {ApiState::kSeatsExhausted, "seats_exhausted", "all its sessions are in use"},
    {ApiState::kRateLimited, "rate_limited", "too many logins"},
    {ApiState::kHttpError, "http_error", "returns no usable response"},
    {ApiState::kBadResponse, "bad_response", "returns no usable response"},
    {ApiState::kSessionRejected, "session_rejected",
     "does not know its own new sessions, so several Pi-holes may share this address"},
    {ApiState::kDisabled, "disabled", "not configured"},
};
constexpr NamedState<PiholeState> kStateNames[] = {
    {PiholeState::kOk, "ok"},
    {PiholeState::kApiDeadDnsAlive, "api_dead_dns_alive"},
    {PiholeState::kApiDenied, "api_denied"},
    {PiholeState::kFilteringBroken, "filtering_broken"},
    {PiholeState::kBlockingOff, "blocking_off"},
    {PiholeState::kUpstreamDead, "upstream_dead"},
    {PiholeState::kDnsDeadApiAlive, "dns_dead_api_alive"},
    {PiholeState::kHung, "hung"},
    {PiholeState::kStopped, "stopped"},
    {PiholeState::kHostDown, "host_down"},
    {PiholeState::kDnsDead, "dns_dead"},
    {PiholeState::kRateLimited, "rate_limited"},
};

template <class Table, class State>
NamedState<State> EntryOf(const Table& table, State state) {
  const auto entry = std::ranges::find(table, state, &NamedState<State>::state);
  return entry != std::end(table) ? *entry : NamedState<State>{state, ""};
}

template <class Table>
std::vector<std::string_view> Names(const Table& table) {
  std::vector<std::string_view> names;
  for (auto& entry : table) names.push_back(entry.name);
  return names;
}

bool Passed(const std::optional<ProbeOutcome>& o) { return o == ProbeOutcome::kPassed; }
bool Failed(const std::optional<ProbeOutcome>& o) {
  return o && IsFailure(*o);
}

// The few errors that keep the exporter from logging in. All others are failures of the API itself.
bool DeniesLogin(ApiState api) {
  using enum ApiState;
  constexpr ApiState kStates[] = {kTlsError,       kRedirect,    kAuthFailed,     kTotpRequired,
                                  kSeatsExhausted, kRateLimited, kSessionRejected};
  return std::ranges::count(kStates, api) > 0;
}

// An error may come from a reverse proxy, which outlives FTL. FTL reports a failed DNS engine without a login.
bool FtlResponds(const StateFacts& f) {
  return f.api == ApiState::kOk || (f.api && DeniesLogin(*f.api) && f.blocking == Blocking::kFailure);
}

// DNS gave no message at all. Queries to a machine without power time out and find no route by turns.
PiholeState SilentState(const StateFacts& f) {
  if (FtlResponds(f)) return PiholeState::kDnsDeadApiAlive;
  const bool is_closed = f.resolve == ProbeOutcome::kConnectionRefused;
  if (f.api == ApiState::kTimeout && !f.unsent) return is_closed ? PiholeState::kDnsDead : PiholeState::kHung;
  if (is_closed) return PiholeState::kStopped;
  return f.unsent || f.api == ApiState::kNoConnection ? PiholeState::kHostDown : PiholeState::kDnsDead;
}

// It answers, and does not resolve.
PiholeState NotResolving(const StateFacts& f) {
  if (f.useful) return PiholeState::kUpstreamDead;
  return FtlResponds(f) ? PiholeState::kDnsDeadApiAlive : PiholeState::kDnsDead;
}

// It resolves and blocks.
PiholeState WorkingState(const StateFacts& f) {
  const ApiState api = f.api.value_or(ApiState::kOk);
  if (api == ApiState::kOk || api == ApiState::kDisabled) return PiholeState::kOk;
  return DeniesLogin(api) ? PiholeState::kApiDenied : PiholeState::kApiDeadDnsAlive;
}

}  // namespace

const std::vector<std::string_view> kApiStates = Names(kApiNames);
const std::vector<std::string_view> kPiholeStates = Names(kStateNames);
std::string_view ApiStateName(ApiState state) { return EntryOf(kApiNames, state).name; }
std::string_view ApiStateWords(ApiState state) { return EntryOf(kApiNames, state).words; }
std::string_view PiholeStateName(PiholeState state) { return EntryOf(kStateNames, state).name; }

std::optional<PiholeState> StateOf(const StateFacts& f) {
  const bool failed = f.blocking == Blocking::kFailure;
  if (!f.resolve || f.resolve == ProbeOutcome::kLocalError)
    return failed && f.answered ? std::optional(PiholeState::kDnsDeadApiAlive) : std::nullopt;
  if (!f.answered) return SilentState(f);
  const bool off = f.blocking == Blocking::kDisabled;
  // Proven, and told so: that the upstream fails now and then must not date it anew.
  if (off && f.blocked == ProbeOutcome::kNotBlocked) return PiholeState::kBlockingOff;
  if (Failed(f.resolve)) return NotResolving(f);
  // Blocking needs no upstream: that it is off, or broken, is the worse news. Who answers there while the
  // engine has failed is not FTL.
  if (f.blocked == ProbeOutcome::kNotBlocked)
    return failed ? PiholeState::kDnsDeadApiAlive : off ? PiholeState::kBlockingOff : PiholeState::kFilteringBroken;
  // An ad that is not blocked has to be asked for.
  if (Failed(f.uncached)) return PiholeState::kUpstreamDead;
  // A blocked ad does not refute the API: FTL passes on what its upstream blocks as if it had blocked that itself.
  if (off) return PiholeState::kBlockingOff;
  if (!Passed(f.resolve) || (f.blocked && !Passed(f.blocked))) return {};
  return WorkingState(f);
}
