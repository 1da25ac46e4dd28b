#include "exporters/postgres-ha/eyes/login_handover.h"

#include <sys/eventfd.h>

#include <algorithm>
#include <deque>
#include <vector>

#include "common/guarded.h"
#include "common/system/descriptor.h"

namespace {

// Scrapes and test logins with the same interval differ only by the jitter of the scrapes.
constexpr Duration kScrapeJitter = std::chrono::milliseconds(500);
// This covers the last two scrapes of four Prometheus servers.
constexpr std::size_t kRememberedScrapes = 8;

struct HandoverState {
  std::deque<Instant> scrapes;
  Instant accepts_from = Instant::max();
  Instant awaited_since = Instant::max();
  Connection* offered = nullptr;  // Its owner does not touch it meanwhile.

  // Any two scrapes may be consecutive ones of the same Prometheus. Those that come more often than the test login
  // bring it forward, so it need not wait for them.
  bool ExpectsScrape(Instant now, Duration interval) const {
    const Duration shortest = std::max(interval - kScrapeJitter, kScrapeJitter);
    for (const Instant last : scrapes)
      for (const Instant previous : scrapes)
        if (last - previous >= shortest && std::chrono::abs(last + (last - previous) - now) < kScrapeJitter)
          return true;
    return false;
  }
};

}  // namespace

struct LoginHandover::Shared {
  explicit Shared(ConnectionOptions options) : login(std::move(options)) {}

  const ConnectionOptions login;
  const Descriptor requests{eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)};
  Guarded<HandoverState> state;
};

LoginHandover::LoginHandover(ConnectionOptions login) : login_(std::move(login)) {
  login_.timeout.reset();  // It does not affect the session.
}

LoginHandover::Shared& LoginHandover::shared() {
  using Registry = std::vector<std::weak_ptr<Shared>>;
  static auto* const registry = new Guarded<Registry>;
  const auto find_or_add = [&](Registry& all) {
    std::erase_if(all, [](const auto& entry) { return entry.expired(); });
    for (const auto& entry : all)
      if (auto known = entry.lock(); known && known->login == login_) return known;
    auto added = std::make_shared<Shared>(login_);
    all.push_back(added);
    return added;
  };
  if (!shared_) shared_ = registry->With(find_or_add);
  return *shared_;
}

void LoginHandover::Take(Connection& connection, const Deadline& deadline) {
  const Instant now = Clock::now();
  const auto is_decided = [&](const HandoverState& state) {
    return state.offered != nullptr || state.accepts_from > now;
  };
  const bool asks = shared().state.With([&](HandoverState& state) {
    state.scrapes.push_back(now);
    if (state.scrapes.size() > kRememberedScrapes) state.scrapes.pop_front();
    state.awaited_since = now;
    return !is_decided(state);
  });
  if (asks && eventfd_write(request_fd(), 1) == 0)
    shared().state.Await(deadline.AtMost(kLongestWait).at(), is_decided, is_decided);
  shared().state.Change([&](HandoverState& state) {
    state.awaited_since = Instant::max();
    if (state.offered != nullptr) connection.Replace(*std::exchange(state.offered, nullptr));
  });
  connection.Listen().IgnoreError();  // If the server has ended the idle session, the scrape logs in by itself.
}

void LoginHandover::AcceptRequestsFrom(Instant from) {
  shared().state.Change([&](HandoverState& state) { state.accepts_from = from; });
}

int LoginHandover::request_fd() { return shared().requests.fd(); }

bool LoginHandover::TakeRequest() {
  eventfd_t ignored = 0;
  eventfd_read(request_fd(), &ignored);
  const Instant now = Clock::now();
  return shared().state.With(
      [&](const HandoverState& state) { return state.awaited_since <= now && state.accepts_from <= now; });
}

void LoginHandover::Offer(Connection& connection, Instant begun, Duration interval, const Deadline& deadline) {
  const Instant now = Clock::now();
  const bool is_wanted = shared().state.Change([&](HandoverState& state) {
    if (state.awaited_since <= begun || state.ExpectsScrape(now, interval)) state.offered = &connection;
    return state.offered == &connection;
  });
  if (!is_wanted) return;
  shared().state.Await(
      deadline.AtMost(kScrapeJitter).at(), [&](const HandoverState& state) { return state.offered != &connection; },
      [](HandoverState& state) { state.offered = nullptr; });
}
