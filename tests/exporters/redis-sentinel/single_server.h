#pragma once
// One Redis without Sentinel that is polled every second. A test changes what it reports.
#include <cmath>
#include <functional>
#include <regex>
#include <set>
#include <string>

#include "tests/exporters/redis-sentinel/replay.h"

// The exported causes above a note, such as "flushed defect RedisDataMayBeLost", joined by commas.
inline std::string ExportedFaults(const Deployment& deployment, const Now& now) {
  static const std::regex kLabels(
      R"re(cause="(\w+)",is=".*",cause_level="(defect|danger|outage)",cause_alert="(\w+)")re");
  Samples samples;
  ExportDeployment(deployment, now, samples);
  std::istringstream page(RenderPage({&samples}, Format::kText));
  std::multiset<std::string> faults;
  std::smatch found;
  for (std::string line; std::getline(page, line);)
    if (line.starts_with("ha_cause_level_info") && std::regex_search(line, found, kLabels))
      faults.insert(found.format("$1 $2 $3"));
  std::string text;
  for (auto& fault : faults) text += (text.empty() ? "" : ",") + fault;
  return text;
}

struct SingleServer : Replay {
  explicit SingleServer(const std::string& persistence = "") : Replay(WithoutSentinel({k1})) {
    Declare(persistence);
    info.databases = {{0, 2000, 0}};
    info.flushes_total = info.full_flushes_total = info.evicted_keys_total = info.restored_keys_total = 0;
  }

  void Declare(const std::string& persistence) {
    DeploymentOptions options = deployment.options();
    options.persistence = persistence;
    deployment.Configure(options);
  }
  void Transient(std::vector<std::string> patterns) {
    DeploymentOptions options = deployment.options();
    options.transient = std::move(patterns);
    deployment.Configure(options);
  }
  void Accept(double unix_seconds) {
    DeploymentOptions options = deployment.options();
    options.loss_accepted_unix_seconds = unix_seconds;
    deployment.Configure(options);
  }
  // `each_second` runs after the poll.
  void Run(int seconds, const std::function<void()>& each_second = {}) {
    for (int i = 0; i < seconds; ++i) {
      const double begin = std::floor(end) + 1;
      const double took = absl::IsDeadlineExceeded(error) ? 0.5 : 0.01;
      RedisEvidence poll =
          error.ok() ? NodeEvidence(begin, begin + took, k1, info) : NodeFailed(begin, begin + took, k1, error);
      if (error.ok()) std::get<NodeLook>(poll.seen).settings = settings;
      Step(poll);
      if (each_second) each_second();
    }
  }
  template <class Seen>
  void Post(Seen seen) {
    Step(RedisEvidence{{"client", At(end + 0.01), At(end + 0.02)}, std::move(seen)});
  }
  void Saves(bool aof, std::optional<bool> snapshots) {
    info.aof_enabled = aof;
    settings.reset();
    if (snapshots) settings.emplace().saves_snapshots = snapshots;
  }
  void RestartEmpty() {
    info.run_id += "'";
    info.replication_id += "'";
    info.databases.emplace();
  }
  // The address now leads to a server that has been running for a day.
  void SwitchServer() {
    info.run_id += "'";
    info.replication_id += "'";
    info.uptime = std::chrono::hours(24);
  }
  void PromoteReplica() {
    info.second_replication_id = info.replication_id;
    info.second_offset_bytes = info.offset_bytes.value() + 1;
    info.replication_input_bytes_total = 1;
    SwitchServer();
  }
  // As MIGRATE does from another server.
  void RestoreKeys(const std::vector<Database>& databases) {
    info.databases = databases;
    *info.restored_keys_total += KeysOf(info).value();
  }
  std::string Faults() const { return ExportedFaults(deployment, NowAt(end)); }

  Info info = MasterInfo();
  std::optional<NodeSettings> settings;
  absl::Status error;  // Polls fail with it.
};
