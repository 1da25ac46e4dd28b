#pragma once
#include <csignal>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/system/descriptor.h"
#include "exporters/sentinelctl/ownership.h"
#include "exporters/sentinelctl/prometheus.h"

namespace sentinelctl {

// drill_kinds.cc: the drills, as data. In their queries, $scope is the cluster, master or restore drill under test,
// $start the Unix time at which the drill began, and $elapsed the duration since then.

// Something that a drill must demonstrate.
struct Criterion {
  std::string name;
  std::string measured;  // A query that has no result until the value is known.
  // A query for the objective. Without one, any result passes. Each different result is measured apart, as $limit.
  std::string limit = {};
  std::string unit = " s";
  bool at_least = false;
  // A query for the time of each scope's newest event. One that `measured` leaves out has the label `unmeasured`.
  std::string events = {};
  bool is_optional = false;  // It is skipped if `limit` has no result.
};

struct HealthCheck {
  std::string problem;  // What it means if the query has no result.
  std::string query;
};

struct DrillKind {
  std::string name;
  std::string fault;         // The instruction for causing the fault.
  std::string repair;        // The instruction for undoing it.
  std::string scopes;        // A query for the possible values of $scope. Empty if the drill has none.
  std::string scopes_label;  // The label that holds them.
  std::string alerts;        // A regular expression for the alerts that the fault causes.
  std::string alerts_label;  // Their label for $scope.
  std::vector<HealthCheck> health_checks;
  std::string fault_query;  // Has a result once the fault has occurred.
  std::vector<Criterion> criteria;
};

const std::vector<DrillKind>& DrillKinds();

// drill_servers.cc: a drill's requests to Prometheus and Alertmanager, and the signals that interrupt them.

// Blocks SIGINT, SIGTERM and SIGHUP, so that the drill can remove its silence first. A signal stays pending once it has
// arrived.
class StopSignals {
 public:
  StopSignals();
  bool ArriveWithin(Duration timeout) const;
  int fd() const { return signals_.fd(); }
  void Unblock() const;  // Before exec(), which would inherit the mask.

 private:
  sigset_t blocked_{};
  Descriptor signals_;
};

struct DrillServer {
  std::string kind;  // "Prometheus" or "Alertmanager"
  std::string url;
  Access access;
};

// Like Fetch(), with a path as the URL of `call`. Returns Cancelled if a signal arrives first. Without `stop`, the
// request always completes.
absl::StatusOr<std::string> Request(const DrillServer& server, HttpCall call, const StopSignals* stop);

// Runs the queries of one drill. All times are by the clock of Prometheus.
class DrillQueries {
 public:
  DrillQueries(DrillServer server, Labels selector, const StopSignals& stop)
      : server_(std::move(server)), selector_(std::move(selector)), stop_(stop) {}

  absl::Status Begin();       // Sets $start.
  absl::Status UpdateTime();  // Also learns of new exporters, such as a pod that the drill has replaced.
  void SetScope(const std::string& scope) { scope_ = scope; }
  // A partial response is an error, because it could hide the worst measurement.
  absl::StatusOr<std::vector<Series>> Run(const std::string& query) const;

  double now() const { return now_; }
  const OwnTargets& own_targets() const { return own_targets_; }

 private:
  absl::StatusOr<std::vector<Series>> Send(const std::string& query) const;

  DrillServer server_;
  Labels selector_;
  const StopSignals& stop_;
  OwnTargets own_targets_;
  std::string scope_;
  double start_ = 0;
  double now_ = 0;
};

// drill_score.cc: the measurements, and their comparison with the objectives.

// The worst value that was measured for one criterion.
struct Measurement {
  const Criterion* criterion = nullptr;
  std::optional<double> limit = {};
  std::optional<double> value = {};
  std::string text = "yes";  // For a criterion without a limit: "pg1 to pg2".
  // The time of each scope's first event that `value` leaves out.
  std::map<std::string, double> unmeasured = {};

  bool Known() const { return value && unmeasured.empty(); }
  bool Passed() const;
  std::string Describe() const;
};

// The results of a drill so far.
struct DrillScore {
  std::vector<Measurement> measurements;
  std::vector<std::string>
      skipped;  // Criteria without an objective, such as the RTO of a write port that does not exist.
  bool fault_seen = false;
  std::string problem = "Prometheus was not queried yet";  // Empty while the service is healthy.
  std::optional<double> healthy_since = {};

  bool Complete() const;
  // Whether the service has been healthy again for so long that no further measurement can arrive.
  bool Over(double now) const;
  std::vector<std::string> Failures() const;
};

// Returns why the service is not healthy, or "". A paging alert counts, because it would page once its silence ends.
absl::StatusOr<std::string> FindProblem(const DrillKind& kind, const DrillQueries& queries);

// Reads the objectives. Fails if one is missing that every such service has.
absl::StatusOr<DrillScore> BeginScore(const DrillKind& kind, const DrillQueries& queries);
// Runs each query once.
absl::Status UpdateScore(const DrillKind& kind, DrillQueries& queries, DrillScore& score);

}  // namespace sentinelctl
