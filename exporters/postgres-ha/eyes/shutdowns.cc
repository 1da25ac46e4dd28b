#include "exporters/postgres-ha/eyes/shutdowns.h"

#include <map>
#include <vector>

#include "common/guarded.h"

namespace {

constexpr Duration kAnnouncementHolds = std::chrono::hours(1);  // The longest poll interval.
// An older login would date the estimated start of the outage far back.
constexpr Duration kOldestUsefulLogin = std::chrono::minutes(1);

struct ShutdownRegistry {
  struct Parked {
    std::unique_ptr<Connection> connection;
    double start_unix_seconds = 0;
  };
  std::map<double, SmartShutdown> shutdowns;
  std::map<double, Instant> database_locks;
  std::map<const ParkedConnection*, Parked> parked;

  std::optional<SmartShutdown> Since(double start_unix_seconds, Instant since) const {
    const auto found = shutdowns.find(start_unix_seconds);
    if (found == shutdowns.end() || found->second.announced < since) return std::nullopt;
    return found->second;
  }

  std::optional<Instant> LockSince(double start_unix_seconds, Instant since) const {
    const auto found = database_locks.find(start_unix_seconds);
    if (found == database_locks.end() || found->second < since) return std::nullopt;
    return found->second;
  }

  std::vector<std::unique_ptr<Connection>> Unpark(double start_unix_seconds) {
    std::vector<std::unique_ptr<Connection>> connections;
    for (auto& [owner, entry] : parked)
      if (entry.start_unix_seconds == start_unix_seconds) connections.push_back(std::move(entry.connection));
    return connections;
  }
};

Guarded<ShutdownRegistry>& Shutdowns() {
  static auto* const registry = new Guarded<ShutdownRegistry>;
  return *registry;
}

}  // namespace

bool IsShuttingDown(Answer answer, const std::string& error) {
  return answer == Answer::kStarting && !IsStartingUp(error);
}

void AnnounceShutdown(double start_unix_seconds, Instant last_login) {
  const auto closed_after_unlocking = Shutdowns().With([&](ShutdownRegistry& registry) {
    const Instant now = Clock::now();
    std::erase_if(registry.shutdowns, [&](auto& item) { return now - item.second.announced > kAnnouncementHolds; });
    if (last_login < now - kOldestUsefulLogin) last_login = Instant::min();
    registry.shutdowns[start_unix_seconds] = {.announced = now, .last_login = last_login};
    return registry.Unpark(start_unix_seconds);
  });
}

std::optional<SmartShutdown> ShutdownSince(double start_unix_seconds, Instant since) {
  return Shutdowns().With([&](const ShutdownRegistry& registry) { return registry.Since(start_unix_seconds, since); });
}

void AnnounceDatabaseLock(double start_unix_seconds) {
  const auto closed_after_unlocking = Shutdowns().With([&](ShutdownRegistry& registry) {
    const Instant now = Clock::now();
    std::erase_if(registry.database_locks, [&](auto& item) { return now - item.second > kAnnouncementHolds; });
    registry.database_locks[start_unix_seconds] = now;
    return registry.Unpark(start_unix_seconds);
  });
}

std::optional<Instant> DatabaseLockSince(double start_unix_seconds, Instant since) {
  return Shutdowns().With(
      [&](const ShutdownRegistry& registry) { return registry.LockSince(start_unix_seconds, since); });
}

std::unique_ptr<Connection> ParkedConnection::Take() {
  taken_ = Clock::now();
  auto entry = Shutdowns().With([&](ShutdownRegistry& registry) { return registry.parked.extract(this); });
  return entry ? std::move(entry.mapped().connection) : nullptr;
}

void ParkedConnection::Park(std::unique_ptr<Connection> connection, double start_unix_seconds) {
  Shutdowns().With([&](ShutdownRegistry& registry) {
    if (!registry.Since(start_unix_seconds, taken_) && !registry.LockSince(start_unix_seconds, taken_))
      registry.parked[this] = {std::move(connection), start_unix_seconds};
  });
}
