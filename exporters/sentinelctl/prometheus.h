#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "exporters/sentinelctl/client.h"
#include "exporters/sentinelctl/ownership.h"
#include "exporters/sentinelctl/series.h"

namespace sentinelctl {

// A recording or alerting rule. `summary` is the template of an alert's annotation.
struct Rule {
  std::string name;
  std::string query;
  std::string summary;
  Labels labels = {};  // Only component, priority and severity.
};

// A client of the Prometheus query API. All queries share one deadline, and see only the series that match `selector`.
// Times are Unix seconds. Copies share a connection, so they belong to one thread.
class Prometheus {
 public:
  Prometheus(Access access, std::string url, Labels selector, const Deadline& deadline)
      : access_(std::move(access)), url_(std::move(url)), selector_(std::move(selector)), deadline_(deadline) {}

  // Returns a client that is also restricted to `environment`.
  Prometheus Within(const Labels& environment) const;

  // From now on, queries see only the series of the suite's exporters that were scraped in this period or recently.
  absl::Status IgnoreForeignTargets(double from, double to);
  const OwnTargets& own_targets() const { return own_targets_; }

  // Without a time, the server uses its own clock.
  absl::StatusOr<std::vector<Series>> At(std::optional<double> time, const std::string& query) const;
  // Runs a query that comes from a rule, and therefore ignores the selector.
  absl::StatusOr<std::vector<Series>> RuleQueryAt(double time, const std::string& query) const;
  // The step must be at least a minute if the range exceeds 11,000 steps.
  absl::StatusOr<std::vector<Series>> Between(double begin, double end, double step, const std::string& query) const;
  absl::StatusOr<std::vector<Rule>> Rules() const;

  // Why some response was partial. Empty if all were complete.
  const std::string& partial() const { return partial_; }

 private:
  absl::StatusOr<std::vector<Series>> Query(const std::string& path) const;

  Access access_;
  std::string url_;
  Labels selector_;
  Deadline deadline_;
  std::shared_ptr<KeptClients> clients_ = std::make_shared<KeptClients>();
  OwnTargets own_targets_;
  mutable std::string partial_;
};

}  // namespace sentinelctl
