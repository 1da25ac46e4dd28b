#include "exporters/site-probe/eyes/shared_endpoint.h"

#include <algorithm>
#include <vector>

using namespace std::chrono_literals;

namespace {

constexpr int kTimeoutsAwaited = 3;
// For a longer outage, the exact second of its end no longer matters.
constexpr Duration kFastRetryPeriod = 15min;
// An eye that has not polled for several of the longest intervals was removed, or leads elsewhere now.
constexpr Duration kClientForgottenAfter = 4h;

}  // namespace

SharedEndpoint::Response SharedEndpoint::State::DeliverTo(Client& client) const {
  client.response_number = response_number;
  client.failed = !last->result.passed();
  return *last;
}

// Together with the provider check, this stays below 1.5 times the normal rate.
Duration SharedEndpoint::RetryInterval(const State& state) const {
  if (state.last->result.rejected()) return 2 * check_.interval;
  if (state.sent - *state.failing_since > kFastRetryPeriod) return check_.interval;
  const auto regular_clients = std::count_if(state.clients.begin(), state.clients.end(), [&](auto& item) {
    const std::optional<Instant>& polled = item.second.last_regular_poll;
    return polled && state.sent - *polled < HoldsFor(check_.interval);
  });
  const long requests_in_two_intervals = 3 * std::max<long>(regular_clients, 1) + (state.has_provider_check ? 2 : 0);
  return std::max<Duration>(1s, 2 * check_.interval / requests_in_two_intervals);
}

std::optional<Instant> SharedEndpoint::RetryAt(const State& state) const {
  if (!state.failing_since) return std::nullopt;
  // While a request is in flight, the eyes wait for it in Poll(), so that all learn its result at once.
  return state.busy || state.connection.waits() ? state.last->end : state.sent + RetryInterval(state);
}

std::optional<Instant> SharedEndpoint::RetryAt() {
  return state_.With([&](State& state) { return RetryAt(state); });
}

void SharedEndpoint::Record(CheckResult result, KeptConnection connection, State& state) const {
  const Instant now = Clock::now();
  const bool gives_up = now - state.sent >= kTimeoutsAwaited * check_.timeout + result.allowance;
  const bool timed_out_before = state.timed_out;
  state.timed_out = connection.waits() && (timed_out_before || gives_up);
  if (gives_up) connection.client.reset();
  state.connection = std::move(connection);
  state.busy = false;
  if (result.passed())
    state.failing_since.reset();
  else if (!state.failing_since)
    state.failing_since = state.sent;
  state.last = Response{std::move(result), state.sent, now, state.connection.waits() && !timed_out_before};
  ++state.response_number;
}

std::optional<SharedEndpoint::Response> SharedEndpoint::Poll(const std::string& eye, const Deadline& deadline,
                                                             bool regular) {
  const Instant arrived = Clock::now();
  std::optional<Response> shared;
  KeptConnection connection;
  Duration allowance{};
  // The eye that polls a silent server sends its next request at once, so the others may never find the endpoint idle.
  auto has_new_failure = [&](State& state) {
    const auto client = state.clients.find(eye);
    const bool received = client != state.clients.end() && client->second.response_number == state.response_number;
    return state.failing_since && !received;
  };
  const bool sends = state_.Await(
      deadline.at(), [&](State& state) { return !state.busy || has_new_failure(state); },
      [&](State& state) {
        std::erase_if(state.clients,
                      [&](auto& item) { return arrived - item.second.last_poll > kClientForgottenAfter; });
        Client& client = state.clients[eye];
        client.last_poll = arrived;
        if (regular) client.last_regular_poll = arrived;
        if (state.busy && has_new_failure(state)) shared = state.DeliverTo(client);
        if (state.busy) return false;
        const std::optional<Instant> retry_at = RetryAt(state);
        const bool too_early = retry_at && Clock::now() < *retry_at;
        if (state.last && client.response_number != state.response_number) {
          const bool came_while_waiting = state.last->end >= arrived;
          const bool shows_recovery =
              client.failed && !state.failing_since && arrived - state.last->end < check_.interval;
          if (came_while_waiting || too_early || shows_recovery) shared = state.DeliverTo(client);
        }
        if (shared || too_early) return false;
        state.busy = true;
        connection = std::move(state.connection);
        if (state.last) allowance = state.last->result.allowance;
        if (!connection.waits()) state.sent = arrived;
        return true;
      });
  if (!sends) return shared;

  CheckResult result = Try(check_, network_, deadline, &connection, allowance);
  return state_.Change([&](State& state) {
    Record(std::move(result), std::move(connection), state);
    return state.DeliverTo(state.clients[eye]);
  });
}

std::shared_ptr<SharedEndpoint> SharedEndpointFor(const CheckOptions& check, const NetworkPolicy& network) {
  using Key = std::pair<CheckOptions, NetworkPolicy>;
  using Registry = std::vector<std::pair<Key, std::weak_ptr<SharedEndpoint>>>;
  static auto* registry = new Guarded<Registry>();
  return registry->With([&](Registry& known) {
    std::erase_if(known, [](auto& item) { return item.second.expired(); });
    for (auto& [key, endpoint] : known)
      if (auto shared = endpoint.lock(); shared && key.first == check && key.second == network) return shared;
    auto endpoint = std::make_shared<SharedEndpoint>(check, network);
    known.emplace_back(Key(check, network), endpoint);
    return endpoint;
  });
}
