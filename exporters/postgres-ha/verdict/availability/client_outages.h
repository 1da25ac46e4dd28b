#pragma once
#include <optional>
#include <vector>

#include "common/verdict/service.h"
#include "exporters/postgres-ha/verdict/availability/clients.h"

// Records the times in which clients were blocked at a working leader, as outages of the service "postgres_clients".
// Its state is unknown while the leader or the write port is down, so that no time counts twice.
class ClientOutages {
 public:
  explicit ClientOutages(const DataSetOptions& options);
  void Configure(const DataSetOptions& options);

  // Call one of these after each poll round. `blockages` begins with the one that explains the others.
  // A restored outage continues while `is_awaited`, which means that its check has no result yet.
  void Observe(const std::vector<Blockage>& blockages, bool is_awaited, Instant end, const Now& now);
  void ObserveOtherOutage(Instant end, const Now& now);

  const Service& service() const { return service_; }
  // Stands for an outage from the state file, until this process has seen whether it continues.
  std::optional<Blockage> RestoredBlockage(const Now& now) const;

 private:
  bool IsRestored() const { return service_.open_outage() && !last_blocked_; }

  Service service_;
  std::optional<Instant> first_round_;
  std::optional<Instant> last_blocked_;
  Instant accounted_until_;  // The end of the last outage of any kind.
};
