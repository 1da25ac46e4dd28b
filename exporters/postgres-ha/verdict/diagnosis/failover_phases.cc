#include "exporters/postgres-ha/verdict/diagnosis/snapshot.h"

#include <algorithm>

std::vector<FailoverPhase> PhasesOfLastFailover(const Service& postgres, const Service* write_port,
                                                const LockStory* lock, const std::string& leader, const Now& now) {
  if (postgres.outages().empty() || postgres.failovers().empty()) return {};
  const OutageFact& outage = postgres.outages().back();
  const double changed = postgres.failovers().back().unix_seconds;
  if (outage.end_unknown || changed < outage.start_unix_seconds || changed > outage.end_unix_seconds + 1) return {};

  std::vector<FailoverPhase> phases;
  auto add = [&](std::string_view name, double seconds) { phases.push_back({name, std::max(0.0, seconds)}); };
  if (lock != nullptr) {
    const Instant start = now.AtUnix(outage.start_unix_seconds);
    const Instant end = now.AtUnix(outage.end_unix_seconds);
    const Instant earliest = start - std::chrono::seconds(2);  // The lock may be released before the last session ends.
    const auto released = lock->Released(earliest, end);
    const auto taken = lock->Taken(leader, earliest, end + std::chrono::seconds(1));
    if (released && taken) {
      add("detect", Seconds(*released - start));
      add("elect", Seconds(*taken - *released));
      add("promote", Seconds(end - *taken));
    }
  }
  if (write_port != nullptr) {
    auto overlapping = std::find_if(write_port->outages().begin(), write_port->outages().end(), [&](auto& port) {
      return port.start_unix_seconds < outage.end_unix_seconds + 1 &&
             port.end_unix_seconds >= outage.start_unix_seconds;
    });
    if (overlapping != write_port->outages().end())
      add("route", overlapping->end_unix_seconds - outage.end_unix_seconds);
  }
  return phases;
}
