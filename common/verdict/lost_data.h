#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "common/json.h"
#include "common/text/json_writer.h"

// What PostgreSQL, Redis and backups share of the rule on lost data, which alerts/METHOD.md states. Each exporter has
// its own evidence. Times are Unix seconds.

// An event, such as a failover that lost writes, is a cause for so long. A state lasts until it is repaired or
// accepted.
inline constexpr double kEventSeconds = 3600;

// Data that is back within this time was only reloaded. A longer wait would delay the notification beyond two minutes.
inline constexpr double kReloadSeconds = 45;

// Whether the user has said that this database may be emptied or dropped at any time. The patterns of the key
// `transient` are those of the shell.
bool IsTransient(const std::vector<std::string>& patterns, const std::string& database);

// Whether a loss is repaired. A dump leaves the bloat behind, and keys expire, so half counts as all.
constexpr bool IsBack(double amount, double earlier_amount) { return amount >= earlier_amount / 2; }

// The operator's word that the losses up to some time are intended. It never covers a loss that was noticed after the
// exporter first read it, so it cannot be given in advance.
class Acceptance {
 public:
  // Takes the configured time, or 0 if there is none.
  void Configure(double until) { until_ = until; }
  // Call it with each piece of evidence, before judging that.
  void Observe(double now);

  bool Covers(double noticed, double now) const;
  // Whether the time lies in the future. It then covers nothing, which the exporter must report.
  bool IsAhead(double now) const;

  int revision() const { return revision_; }
  JsonValue Save() const;
  void Restore(JsonView saved);

 private:
  double until_ = 0;
  double read_until_ = 0, read_at_ = 0;  // The last time that was configured, and when it was first observed.
  int revision_ = 0;
};

// The time that accepts a loss, such as "2026-03-01T12:00:00Z". It is a minute later, because a second exporter notices
// the same loss at another moment.
std::string AcceptanceTime(double noticed);
// "if that is intended, set accept_data_loss: TIME, or SENTINEL_ACCEPT_DATA_LOSS=TIME without a file"
std::string AcceptanceAdvice(std::string_view key, double noticed);
// "if it may be emptied or dropped at any time, set transient: "jobs", or SENTINEL_TRANSIENT=jobs without a file".
// The value keeps the patterns that are already configured.
std::string TransientAdvice(std::vector<std::string> patterns, const std::vector<std::string>& databases);
